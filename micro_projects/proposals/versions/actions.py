"""Correcting a submitted proposal before screening. Earlier versions stay readable."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.proposal import hidden_text, queries
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.actions import add_version, validate_text
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.text_fields import Text
from micro_projects.proposals.proposal.transitions import require_author
from micro_projects.proposals.versions import queries as version_queries
from micro_projects.proposals.versions import rules
from micro_projects.web.access import permit


def correct(by: Actor, proposal: Proposal, words: Text, now: datetime) -> None:
    """Store a corrected text as a new version.

    Once a proposal is seconded, only small typo fixes are allowed, counted cumulatively.
    """
    permit(by, "proposal.correct", proposal.place_id, proposal.path)
    behalf = require_author(by, proposal)
    require(proposal.state in rules.STATES, rules.TOO_LATE)
    old = hidden_text.read_original(queries.version(proposal.id, proposal.version))
    words = validate_text(proposal, words)
    require(words != old, rules.UNCHANGED)
    if proposal.seconds:
        seconded = hidden_text.read_original(version_queries.first_seconded(proposal.id))
        seconded = replace(seconded, kind=old.kind, estimate=old.estimate)  # staff may have filled them in
        require(rules.is_typo_fix(seconded, words), rules.MORE_THAN_TYPING, most=rules.MOST)
    add_version(proposal, words, proposal.author_id, now)
    proposal_hookspecs.review_new_version(by, proposal, now)
    audit_trail.write_audit_entry(
        by, "proposal.correct", proposal.ref, now, on_behalf_of=behalf, version=proposal.version
    )


def fill_open_fields(
    by: Actor, proposal: Proposal, now: datetime, *, kind: str = "", estimate: Money | None = None
) -> None:
    """Store the category or estimate that the author left to staff as a new version. Other values are ignored."""
    permit(by, "proposal.fill_in", proposal.place_id, proposal.path)
    kind = proposal.kind or kind or ""
    estimate = proposal.estimate or estimate or ZERO
    if (kind, estimate) == (proposal.kind, proposal.estimate):
        return
    require(proposal.state in rules.STATES, WRONG_STATE)
    text = replace(queries.version(proposal.id, proposal.version).words, kind=kind, estimate=estimate)
    require(proposal_rules.is_submittable(text, KINDS), proposal_rules.OPEN_FIELDS)
    add_version(proposal, text, by.id, now, is_change=False)
    audit_trail.write_audit_entry(by, "proposal.fill_in", proposal.ref, now, version=proposal.version)


def require_filled(proposal: Proposal) -> None:
    require(not proposal_rules.list_open_fields(proposal), proposal_rules.OPEN_FIELDS)
