"""Handling of expired drafts."""

from __future__ import annotations

from datetime import datetime

from flask import abort, redirect, render_template, url_for
from flask_babel import gettext as _

from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.text_fields import FIELD_SPECS, Text


def over(cycle: Cycle, now: datetime) -> bool:
    ends = cycle_queries.phases(cycle.id)["proposing"].ends_at
    return cycle.state != "open" or (ends is not None and ends <= now)


def unsent(proposal: Proposal, now: datetime) -> bool:
    """Return whether the proposal is a draft that can no longer be submitted."""
    return proposal.state == "lapsed" and not proposal.is_public


def redirect_if_expired(proposal: Proposal, now: datetime) -> None:
    """Abort with a redirect to the proposal's page if it is a draft that can no longer be submitted."""
    if unsent(proposal, now):
        abort(redirect(url_for("proposals.proposal", code=proposal.code), 303))


def find_cycle_for_reuse(proposal: Proposal, now: datetime) -> Cycle | None:
    """Return the cycle in which the text of an expired draft can be used again."""
    return cycle_queries.find_for_new_proposal(proposal.place_id, now)


def page(words: Text, cycle: Cycle, now: datetime, kept: Proposal | None = None) -> tuple[str, int]:
    """Show the unsaved text for copying on a 409 page; `kept` is the stored draft, if any."""
    sections = [(_(field.label), getattr(words, name)) for name, field in FIELD_SPECS.items()]
    if words.estimate:
        sections.append((_("估算"), str(words.estimate)))
    html = render_template(
        "proposals/late.html",
        cycle=cycle,
        kept=kept,
        words="\n\n".join(f"{label}\n{value}" for label, value in sections if value),
    )
    return html, 409
