"""The page of a batch's open discussion, with the summary form and the request for a session."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from flask import render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.summaries import actions, queries, rules
from micro_projects.deliberation.council.summaries.forms import SummaryForm
from micro_projects.deliberation.discussion.comments import queries as comment_queries
from micro_projects.deliberation.discussion.questions.rules import ROLES_ASKED
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.preview import add_warning, publish


@bp.get("/c/<place>/<cycle:year>/summary")
@allow("deliberation.read")
def show_summary(place: str, year: Slug) -> str:
    return _render_page(cycle_queries.cycle(place, year), SummaryForm())


@bp.post("/c/<place>/<cycle:year>/summary")
@allow("deliberation.summarise")
def publish_summary(place: str, year: Slug) -> ResponseReturnValue:
    cycle = cycle_queries.cycle(place, year)
    form = SummaryForm()

    def save_summary(at: datetime) -> None:
        """Publish the summary, and have its preview name the proposals that stay behind."""
        actions.publish_summary(get_actor(), cycle, form.text.data, at)
        if left_out := queries.list_open_proposals(cycle, at):
            add_warning(_describe_left_out(cycle, left_out))

    return handle_form(
        form,
        save_summary,
        lambda refused: _render_page(cycle, form, refused),
        url_for("council.show_summary", **cycle.url_args),
        within=publish,
    )


@bp.post("/c/<place>/<cycle:year>/summary/request-session")
@allow("deliberation.request_session")
def request_deliberation(place: str, year: Slug) -> ResponseReturnValue:
    cycle = cycle_queries.cycle(place, year)
    return handle_form(
        None,
        lambda at: actions.request_session(get_actor(), cycle, at),
        lambda _refused: _render_page(cycle, SummaryForm()),
        url_for("council.show_summary", **cycle.url_args),
        within=publish,
    )


def _describe_left_out(cycle: Cycle, rows: Sequence[queries.OpenProposal]) -> str:
    """Name the proposals that a summary leaves out, and say what may happen to them."""
    names = _("、").join(f"{row.proposal.code} {row.proposal.title}" for row in rows)
    if cycle.pack.simplified_resolve_by == "council":
        return str(
            _(
                "小结不包括：%(proposals)s。这些提案须另写小结、另行公示；如未能列入本次会议，"
                "在资金充足时可由本批次的后续会议表决。",
                proposals=names,
            )
        )
    return str(
        _(
            "小结不包括：%(proposals)s。这些提案须另写小结、另行公示；如本次小结生效时尚未办结，可能顺延至下一批次。",
            proposals=names,
        )
    )


def _render_page(cycle: Cycle, form: SummaryForm, refused: Refused | None = None) -> str:
    actor = get_actor_or_none()
    rows = queries.list_open_proposals(cycle, now())
    is_open = any(row.status != "missed" for row in rows)
    context: dict[str, Any] = {"writers": None, "covered": []}
    if actor and is_open and may(actor, "deliberation.summarise", cycle.place_id, cycle.path):
        writers = queries.load_writers(cycle, rows, now())
        context = {
            "writers": writers,
            "covered": writers.select_for(actor.id, rows),
            "requester_ids": queries.list_requester_ids(cycle.id) & writers.council.member_ids,
            "requests_needed": rules.count_requests_needed(len(writers.council.member_ids)),
        }
    covered_ids = [row.proposal.id for row in context["covered"]]
    if covered_ids and queries.has_views(covered_ids):
        form.text.description = _(
            "请概括提案页上的评论和提问，以及踏勘、入户走访、协商会和观点征集中的意见，包括反对意见。"
        )
    elif covered_ids and not form.is_submitted():
        form.text.data = rules.NO_COMMENTS
        form.text.description = _("因无人评论或提问，系统已草拟小结。如通过其他渠道收到意见，请补充。")
    counts = comment_queries.arguments([row.proposal.id for row in rows]) if rows else {}
    asked_ids = [proposal_id for proposal_id, count in counts.items() if count.get("unanswered")]
    return render_template(
        "deliberation/council/summary.html",
        place=place_queries.place(cycle.url_args["place"]),
        cycle=cycle,
        rows=rows,
        is_open=is_open,
        due_at=queries.find_summary_deadline(rows),
        counts=counts,
        awaited_answers=queries.list_awaited_answers(asked_ids) if asked_ids else {},
        roles=ROLES_ASKED,
        left_out=_describe_left_out(cycle, [row for row in rows if row not in context["covered"]]),
        statuses=rules.STATUSES,
        summaries=queries.list_summaries(cycle.id),
        is_moderator=actor is not None and actor.holds(frozenset({"moderator"}), cycle.path),
        form=form,
        extra=format_refusal_lines(refused),
        **context,
    )
