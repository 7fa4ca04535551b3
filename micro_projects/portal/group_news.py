"""The steps that concern residents now, so that staff can pass them on to the residents' chat group.

They are read from the records' states, because the scheduler takes some of these steps and people take others.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from flask_babel import gettext as _
from sqlalchemy import (
    ColumnElement,
    Executable,
    Select,
    SQLColumnExpression,
    case,
    exists,
    func,
    literal,
    null,
    select,
    tuple_,
    union_all,
)
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.db.expressions import in_or_below, inline_literal
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.masks.rules import PLACEHOLDERS
from micro_projects.execution.on_screen.acceptance.models import Acceptance
from micro_projects.execution.papers.facts import STANDS
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project.card_queries import FINISHED
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.oversight.visits.models import Inspection
from micro_projects.voting.rounds.models import Round
lazy from micro_projects.voting.freezing.queries import find_join_deadline

WEEK = timedelta(days=7)
_OCCASIONS = {
    "call": ("call", N_("征集提案")),
    "join": ("join", N_("投票前请先加入")),
    "meeting": ("meeting", N_("议事会会议")),
    "cancelled": ("meeting", N_("议事会会议取消")),
    "vote": ("round", N_("居民投票")),
    "result": ("round", N_("表决结果")),
    "finished": ("proposal", N_("已办成：%(title)s")),
    "rating": ("proposal", N_("请评价：%(title)s")),
    "update": ("photo", N_("进展：%(title)s")),
    "week": ("week", N_("一周动态")),
}
"""The share page's kind and the heading, by occasion."""


class News(NamedTuple):
    """A step that concerns residents; `code` is its record's."""

    occasion: str
    code: str
    since: datetime
    title: str

    @property
    def kind(self) -> str:
        """The kind of its share page."""
        return _OCCASIONS[self.occasion][0]

    @property
    def heading(self) -> str:
        """What it is about, in a few words."""
        return str(_(_OCCASIONS[self.occasion][1], title=self.title))


def list_news(paths: Sequence[str], now: datetime) -> list[News]:
    """Return what concerns residents in or below these areas, newest first and once for each share page."""
    newest: dict[tuple[str, str], News] = {}
    for occasion, code, since, title, subject_id in db.session.execute(*_select_news(paths, now, now - WEEK)):
        news = News(occasion, code, since or now - WEEK, title)
        if news.occasion != "join" or find_join_deadline(cycle_queries.by_id(subject_id)):
            newest.setdefault((news.kind, news.code), news)
    return list(newest.values())


@built_once
def _select_news(below: Sequence[str], now: datetime, week_ago: datetime) -> Executable:
    def select_occasion(
        occasion: str,
        since: SQLColumnExpression[datetime | None] | SQLColumnExpression[datetime],
        *conditions: ColumnElement[bool],
        title: SQLColumnExpression[str] | None = None,
    ) -> Select[*tuple[Any, ...]]:
        """Select the records that meet `conditions`, which must tie them to `SubjectRow`."""
        shown_title = literal("") if title is None else title
        query: Select[*tuple[Any, ...]] = select(
            literal(occasion), SubjectRow.code, since.label("since"), shown_title, SubjectRow.id
        )
        return query.where(in_or_below(SubjectRow.path, below), *conditions)

    is_open_cycle = (Cycle.id == SubjectRow.id) & (Cycle.state == "open")
    rules_notice_end = select(func.max(Notice.gate_confirmed_at)).where(
        Notice.cycle_id == Cycle.id,
        Notice.kind == "C1",
        Notice.gate_confirmed_at.between(Phase.starts_at, now),
    )
    proposals_opened_at = case(
        (Phase.starts_at.between(Cycle.state_since, now), Phase.starts_at), else_=Cycle.state_since
    )
    is_round = Round.id == SubjectRow.id
    is_finished = (
        (Project.id == SubjectRow.id)
        & Project.state.in_(FINISHED)
        & Project.stopped_at.is_(None)
        & Project.proposal_id.is_not(None)
    )
    later = aliased(Inspection)
    is_superseded = exists().where(
        later.project_id == Inspection.project_id,
        later.shows != inline_literal(""),
        tuple_(later.visited_on, later.id) > tuple_(Inspection.visited_on, Inspection.id),
    )
    update = select(literal("update"), Inspection.code, Inspection.at, Project.title, Project.id).where(
        (Inspection.project_id == Project.id) & (Project.id == SubjectRow.id),
        in_or_below(SubjectRow.path, below),
        (Inspection.shows != inline_literal("")) & (Inspection.at > week_ago),
        Inspection.told.not_in([*map(inline_literal, PLACEHOLDERS)]),
        Project.state != inline_literal("terminated"),
        ~is_superseded,
    )
    news = union_all(
        select_occasion(
            "call",
            func.coalesce(rules_notice_end.scalar_subquery(), proposals_opened_at),
            is_open_cycle & (Phase.cycle_id == Cycle.id) & (Phase.name == "proposing"),
            Phase.ends_at > now,
        ),
        select_occasion(
            "join",
            Notice.posted_at,
            is_open_cycle & (Notice.cycle_id == Cycle.id) & Notice.kind.in_(("D1", "D2")),
            Notice.ends_at > now,
        ),
        select_occasion(
            "meeting",
            CouncilSession.convened_at,
            (CouncilSession.id == SubjectRow.id) & (CouncilSession.state == "convened"),
            CouncilSession.starts_at > now,
        ),
        select_occasion(
            "cancelled",
            CouncilSession.state_since,
            (CouncilSession.id == SubjectRow.id) & (CouncilSession.state == "cancelled"),
            CouncilSession.starts_at > now,
        ),
        select_occasion(
            "vote",
            Round.state_since,
            is_round & (Round.state == "open") & (Round.resolve_by == "residents") & ~Round.has_lost_box,
            Round.closes_at > now,
        ),
        select_occasion(
            "result", Round.state_since, is_round & (Round.state == "adopted"), Round.state_since > week_ago
        ),
        select_occasion(
            "finished",
            Acceptance.confirmed_at,
            is_finished & (Acceptance.project_id == Project.id),
            Acceptance.confirmed_at > week_ago,
            title=Project.title,
        ),
        select_occasion(
            "finished",
            Paper.confirmed_at,
            is_finished & (Paper.project_id == Project.id) & (Paper.kind == "acceptance"),
            STANDS & Paper.is_passed.is_(True) & (Paper.confirmed_at > week_ago),
            title=Project.title,
        ),
        select_occasion(
            "rating",
            Evaluation.opens_at,
            is_finished & (Evaluation.project_id == Project.id) & Evaluation.closed_at.is_(None),
            Evaluation.closes_at > now,
            title=Project.title,
        ),
        update,
        select(literal("week"), Place.code, null(), literal(""), Place.id).where(
            in_or_below(Place.path, below), Place.level == "community"
        ),
    )
    return news.order_by(news.selected_columns.since.desc().nulls_last())
