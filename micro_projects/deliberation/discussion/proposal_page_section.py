"""The discussion section of a proposal's page."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import render_template
from markupsafe import Markup

from micro_projects.deliberation.discussion import page_queries, rules
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.deliberation.discussion.comments import display
from micro_projects.deliberation.discussion.comments.forms import CommentOrQuestionForm
from micro_projects.deliberation.discussion.opinions import rules as opinion_rules
from micro_projects.deliberation.discussion.site_visits import queries as site_visit_queries
from micro_projects.kernel.actor import Actor
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.conditions import rules as condition_rules
from micro_projects.proposals.hookspecs import DeliberationSections
from micro_projects.proposals.proposal import authorship, procedure
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.rules import OPEN_TO_SUPPORT
from micro_projects.web.access import may

_URGENT = ("urgent", "ratified", "not_ratified")
_WITH_CONDITIONS = (*condition_rules.OPEN, "on_ballot")
_TAKES_VISITS = (*OPEN_TO_SUPPORT, "on_ballot", "selected", "reconsidering")


def render_deliberation(proposal: Proposal, actor: Actor | None, now: datetime) -> DeliberationSections:
    """Render a proposal's discussion and assessments; a draft or an urgent project has neither."""
    if not proposal.is_public or proposal.state in _URGENT:
        return DeliberationSections()
    overview = page_queries.load_overview(proposal, now)
    has_posts = bool(overview.said.comments or overview.said.questions or overview.said.is_joint)
    context = display.build_discussion_context(
        proposal, actor, display.COMMENTS_ON_PROPOSAL, has_posts=has_posts, is_joint=overview.said.is_joint
    )
    price = overview.opinions.get("price")
    return DeliberationSections(
        discussion=_render_discussion(proposal, actor, overview, context, now)
        if has_posts or context["takes_comments"]
        else "",
        assessments=_render_assessments(proposal, actor, overview, now),
        price=price.price if price and price.version == proposal.version else None,
        takes_questions=context["takes_questions"],
        may_post=context["may_post"],
    )


def _render_discussion(
    proposal: Proposal,
    actor: Actor | None,
    overview: page_queries.DiscussionOverview,
    context: dict[str, Any],
    now: datetime,
) -> Markup:
    form = CommentOrQuestionForm(formdata=None) if context["may_post"] else None
    if form is not None and not context["takes_questions"]:
        form.drop_questions()
    elif form is not None and display.lacks_committee(proposal, now):
        form.drop_committee()
    if (
        form is not None
        and actor is not None
        and actor.id == proposal.author_id
        and not context["may_assist"]
    ):
        form.drop_role("author")
    acts_as_author = actor is not None and (authorship.is_author(actor, proposal) or context["may_assist"])
    may_merge = acts_as_author and amendment_actions.may_merge(proposal)
    return Markup(  # nosec B704 - a template of ours, escaped there
        render_template(
            "deliberation/discussion/_part.html",
            **context,
            form=form,
            errors=[],
            merge_token=overview.said.merge,
            awaits_summary=procedure.awaits_summary(proposal, context["cycle"]),
            may_amend=may_merge or (acts_as_author and rules.may_speak(proposal.state)),
            may_merge=may_merge,
        )
    )


def _render_assessments(
    proposal: Proposal, actor: Actor | None, overview: page_queries.DiscussionOverview, now: datetime
) -> Markup:
    cycle = proposal_queries.cycle_of(proposal)
    is_deliberating = rules.may_speak(proposal.state)
    shows_conditions = proposal.state in _WITH_CONDITIONS
    return Markup(  # nosec B704 - a template of ours, escaped there
        render_template(
            "deliberation/discussion/_assessments.html",
            proposal=proposal,
            at=now,
            is_deliberating=is_deliberating,
            visits=overview.visits,
            may_visit=proposal.state in _TAKES_VISITS
            and actor is not None
            and site_visit_queries.may_record(actor, proposal),
            opinions=overview.opinions,
            conditions=overview.lines if shows_conditions else [],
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
            may_opine=is_deliberating
            and may(actor, "deliberation.opinion", proposal.place_id, proposal.path),
        )
    )


def _may_record(actor: Actor | None, proposal: Proposal) -> bool:
    """Return whether the actor may record ballot conditions for the proposal in its current state."""
    recording = condition_rules.can_record(proposal.state)
    return recording and may(actor, "proposal.condition", proposal.place_id, proposal.path)
