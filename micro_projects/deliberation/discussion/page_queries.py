"""The single query behind the discussion and ballot conditions shown on a proposal's page."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import Any, NamedTuple

from sqlalchemy import Executable, Integer, Select, String, cast, exists, func, literal, select, union_all

from micro_projects.community.people.models import Person
from micro_projects.community.places.models import CalendarVersion
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.discussion.comments.models import Comment
from micro_projects.deliberation.discussion.models import Merge, MergePart
from micro_projects.deliberation.discussion.opinions.models import Opinion
from micro_projects.deliberation.discussion.questions.models import Answer, Question
from micro_projects.deliberation.discussion.site_visits import queries as site_visit_queries
from micro_projects.deliberation.discussion.site_visits.models import SiteVisit, VisitReport
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals.conditions import rules as condition_rules
from micro_projects.proposals.conditions import union_rows
from micro_projects.proposals.conditions.rules import ConditionRecord, ConditionStatus
from micro_projects.proposals.conditions.union_rows import Row
from micro_projects.proposals.proposal.models import Proposal


class Summary(NamedTuple):
    """Counts of a proposal's comments and questions, and the token of any open merge offer."""

    comments: int
    questions: int
    unanswered: int
    merge: str | None
    hidden: int = 0
    """Number of hidden comments and questions."""
    answer_due: datetime | None = None
    """Earliest deadline among the unanswered questions."""
    is_joint: bool = False
    """Whether other proposals were merged into it."""


class Visits(NamedTuple):
    """The number of visits reported, the next start, and the start of the oldest unreported one."""

    reported: int = 0
    next: datetime | None = None
    past: datetime | None = None
    due: datetime | None = None
    """Deadline of the earliest outstanding visit report."""


class OpinionSummary(NamedTuple):
    """Summary of the latest opinion of one kind, on any version."""

    version: int
    favourable: bool
    who: str
    at: datetime
    price: Money | None
    happened_on: date | None


class DiscussionOverview(NamedTuple):
    """Summary of a proposal's discussion, opinions, ballot conditions and site visits."""

    said: Summary
    opinions: dict[str, OpinionSummary]
    lines: list[ConditionStatus]
    """The proposal's ballot conditions and their status."""
    first_d2: datetime | None
    visits: Visits = Visits()
    calendar: int = 0
    """Id of the current version of the working-day calendar."""


def load_overview(proposal: Proposal, now: datetime) -> DiscussionOverview:
    assert proposal.cycle_id is not None
    summary = Summary(0, 0, 0, None)
    opinions = {}
    conditions = {}
    first_notice_at = None
    visits = Visits()
    calendar = 0
    for row in (
        Row(*values) for values in db.session.execute(*_select_overview(now, proposal.id, proposal.cycle_id))
    ):
        row_type, _, kind = row.kind.partition("/")
        if row_type == "said":
            summary = Summary(
                *(row.version, row.score, row.worst, row.note or None), row.amount, row.at, bool(row.good)
            )
        elif row_type == "opinion":
            assert row.at is not None
            price = Money(row.amount) if row.amount != union_rows.NONE else None
            happened_on = date.fromisoformat(row.note) if row.note else None
            opinions[kind] = OpinionSummary(row.version, bool(row.good), row.who, row.at, price, happened_on)
            if kind == "legality":
                conditions[kind] = ConditionRecord(kind, row.version, bool(row.good), row.who, row.at)
        elif row_type == "D2":
            first_notice_at = row.at
            calendar = row.version
        elif row_type == "visit":
            visits = visits._replace(**({"reported": row.version} if kind == "reported" else {kind: row.at}))
        else:
            conditions[row_type] = union_rows.to_condition_record(row)
    return DiscussionOverview(
        summary,
        opinions,
        condition_rules.list_statuses(conditions, proposal.version),
        first_notice_at,
        visits,
        calendar,
    )


@built_once
def _select_overview(now: datetime, proposal_id: int, cycle_id: int) -> Executable:
    """Build one union query for the summary on a proposal's page."""
    ids = [proposal_id]
    return union_all(
        _select_summary(proposal_id),
        _select_latest_opinions(proposal_id),
        union_rows.risks(ids),
        union_rows.promises(ids),
        _select_first_d2(proposal_id, cycle_id),
        *_select_visit_summaries(proposal_id, now),
    )


def _select_summary(proposal_id: int) -> Select[*tuple[Any, ...]]:
    """Build the query for a proposal's numbers of comments, questions, unanswered questions and hidden posts, its
    next answer deadline and any open merge offer, as one row of the proposal page's union query.
    """
    comment_count = select(func.count()).where(Comment.proposal_id == Proposal.id)
    question_count = select(func.count()).where(Question.proposal_id == Proposal.id)
    answered = exists().where(Answer.question_id == Question.id).correlate(Question)
    is_hidden = {
        kind: table.id.in_(moderation_queries.hidden_ids(kind))
        for kind, table in (("comment", Comment), ("question", Question))
    }
    open_ = question_count.where(~answered, ~is_hidden["question"])
    due = select(func.min(Question.answer_by)).where(
        Question.proposal_id == Proposal.id, ~answered, ~is_hidden["question"]
    )
    offer = (
        select(func.max(Merge.token))
        .join(MergePart, MergePart.merge_id == Merge.id)
        .where(MergePart.proposal_id == Proposal.id, Merge.outcome == inline_literal("open"))
    )
    hidden_too = (comment_count.where(is_hidden["comment"]), question_count.where(is_hidden["question"]))
    comments, questions, unanswered, *hidden = (
        query.correlate(Proposal).scalar_subquery()
        for query in (comment_count, question_count, open_, *hidden_too)
    )
    return select(
        *union_rows.columns(
            Proposal.id,
            literal("said"),
            version=comments,
            good=exists().where(get_alias(Proposal, "part").merged_into_id == Proposal.id),
            score=questions,
            worst=unanswered,
            amount=union_rows.amount(hidden[0] + hidden[1]),
            at=due.correlate(Proposal).scalar_subquery(),
            note=func.coalesce(offer.correlate(Proposal).scalar_subquery(), ""),
        )
    ).where(Proposal.id == proposal_id)


def _select_latest_opinions(proposal_id: int) -> Select[*tuple[Any, ...]]:
    """Select the latest opinion of each kind, as rows of the proposal page's union query."""
    newest = select(func.max(Opinion.id)).where(Opinion.proposal_id == proposal_id).group_by(Opinion.kind)
    return (
        select(
            *union_rows.columns(
                Opinion.proposal_id,
                literal("opinion/").concat(Opinion.kind),
                version=Opinion.version,
                good=Opinion.favourable,
                who=func.coalesce(func.nullif(Opinion.given_by_told, ""), Person.public_name),
                at=Opinion.at,
                note=func.coalesce(cast(Opinion.happened_on, String), ""),
                amount=union_rows.amount(Opinion.price),
            )
        )
        .join(Person, Person.id == Opinion.by_id)
        .where(Opinion.id.in_(newest))
    )


def legality_rows(ids: Sequence[int]) -> Select[*tuple[Any, ...]]:
    """Build the query for each proposal's latest legality opinion, as rows of the ballot conditions checklist."""
    newest = select(func.max(Opinion.id)).where(Opinion.proposal_id.in_(ids), Opinion.kind == "legality")
    columns = {"version": Opinion.version, "good": Opinion.favourable, "who": Opinion.given_by_told}
    row = union_rows.columns(Opinion.proposal_id, Opinion.kind, at=Opinion.at, **columns)
    return select(*row).where(Opinion.id.in_(newest.group_by(Opinion.proposal_id)))


def _select_first_d2(proposal_id: int, cycle_id: int) -> Select[*tuple[Any, ...]]:
    """Select the standard procedure's first D2 time and the latest calendar version, as a union row."""
    first = func.min(Notice.posted_at)
    calendar = select(func.coalesce(func.max(CalendarVersion.id), 0)).scalar_subquery()
    row = union_rows.columns(cast(proposal_id, Integer), literal("D2"), at=first, version=calendar)
    return select(*row).where(Notice.cycle_id == cycle_id, Notice.kind == "D2", ~Notice.simplified)


def _select_visit_summaries(proposal_id: int, now: datetime) -> list[Select[*tuple[Any, ...]]]:
    """Select the number reported, next start, oldest unreported start and earliest report deadline."""

    def select_row(kind: str, **aggregates: Any) -> Select[*tuple[Any, ...]]:
        """Select the aggregates `given` as a row tagged `visit/<kind>` in the proposal page's union."""
        columns = union_rows.columns(cast(proposal_id, Integer), literal(f"visit/{kind}"), **aggregates)
        return select(*columns).where(SiteVisit.proposal_id == proposal_id)

    unreported = site_visit_queries.open_visits()
    begun = SiteVisit.starts_at <= now
    reported = exists().where(VisitReport.visit_id == SiteVisit.id).correlate(SiteVisit)
    return [
        select_row("reported", version=func.count()).where(reported),
        select_row("next", at=func.min(SiteVisit.starts_at)).where(unreported, ~begun),
        select_row("past", at=func.min(SiteVisit.starts_at)).where(unreported, begun),
        select_row("due", at=func.min(SiteVisit.report_due_at)).where(unreported, begun),
    ]
