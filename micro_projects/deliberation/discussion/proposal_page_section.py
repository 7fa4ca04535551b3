"""The discussion section of a proposal's page."""

from __future__ import annotations

from datetime import datetime

from flask import render_template
from markupsafe import Markup

from micro_projects.deliberation.discussion import page_queries, rules
from micro_projects.deliberation.discussion.opinions import rules as opinion_rules
from micro_projects.deliberation.discussion.site_visits import queries as site_visit_queries
from micro_projects.kernel.actor import Actor
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.conditions import rules as condition_rules
from micro_projects.proposals.proposal import authorship, procedure
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import is_worker
from micro_projects.web.access import may

_EARLY = ("pooled", "submitted", "seconded", "not_seconded", "screened_in", "screened_out")
_URGENT = ("urgent", "ratified", "not_ratified")
_WITH_CONDITIONS = (*condition_rules.OPEN, "on_ballot")


def render_section(proposal: Proposal, actor: Actor | None, now: datetime) -> Markup:
    """Render the discussion section of a proposal's page; empty for a draft or an urgent project."""
    if not proposal.is_public or proposal.state in _URGENT:
        return Markup("")
    awaits_summary = proposal.simplified and procedure.awaits_summary(
        proposal, proposal_queries.cycle_of(proposal)
    )
    if proposal.state in _EARLY and not awaits_summary:
        return _render_comments(proposal, now)
    acts_as_author = actor is not None and (
        authorship.is_author(actor, proposal) or is_worker(actor, proposal.path)
    )
    is_deliberating = rules.may_speak(proposal.state)
    overview, cycle = page_queries.load_overview(proposal, now), proposal_queries.cycle_of(proposal)
    has_activity = overview.opinions or any(overview.said) or any(overview.visits)
    if proposal.state == "withdrawn" and not has_activity:
        return Markup("")
    shows_conditions = proposal.state in _WITH_CONDITIONS
    return Markup(  # nosec B704 - a template of ours, escaped there
        render_template(
            "deliberation/discussion/_part.html",
            proposal=proposal,
            activity=overview.said,
            visits=overview.visits,
            may_visit=is_deliberating and actor is not None and site_visit_queries.may_plan(actor, proposal),
            at=now,
            opinions=overview.opinions,
            lines=overview.lines if shows_conditions else [],
            freeze_days=cycle.pack.freeze_days,
            freeze_by=condition_queries.freezes(cycle, overview.first_d2, overview.calendar)
            if shows_conditions
            else None,
            condition_names=condition_rules.CONDITIONS,
            condition_states=condition_rules.STATES,
            levels=condition_rules.LEVELS,
            may_record=_may_record(actor, proposal),
            kinds=opinion_rules.KINDS,
            verdicts=opinion_rules.VERDICTS,
            speaking=is_deliberating,
            summary_cycle=cycle if awaits_summary else None,
            commenting=rules.may_comment(proposal.state),
            may_amend=acts_as_author and is_deliberating,
            may_merge=acts_as_author and proposal.state == "deliberating",
            may_opine=is_deliberating
            and may(actor, "deliberation.opinion", proposal.place_id, proposal.path),
            may_quote=is_deliberating
            and may(actor, "deliberation.quotation", proposal.place_id, proposal.path),
        )
    )


def _render_comments(proposal: Proposal, now: datetime) -> Markup:
    """Render the link to a proposal's comments; empty if there are none and none can be added."""
    comments, commenting = (
        page_queries.load_overview(proposal, now).said.comments,
        rules.may_comment(proposal.state),
    )
    if not (comments or commenting):
        return Markup("")
    return Markup(  # nosec B704 - a template of ours, escaped there
        render_template(
            "deliberation/discussion/_comments.html",
            proposal=proposal,
            comments=comments,
            commenting=commenting,
        )
    )


def _may_record(actor: Actor | None, proposal: Proposal) -> bool:
    """Return whether the actor may record ballot conditions for the proposal in its current state."""
    recording = condition_rules.can_record(proposal.state, proposal.simplified)
    return recording and may(actor, "proposal.condition", proposal.place_id, proposal.path)
