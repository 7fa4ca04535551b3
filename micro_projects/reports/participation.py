"""What the reports say about a year's proposals, meetings and objections."""

from __future__ import annotations

from collections import Counter
from datetime import date, datetime

from flask_babel import gettext as _
from sqlalchemy import ColumnElement, SQLColumnExpression, case, func, select

from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.forums.models import Forum
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections.models import Objection
from micro_projects.disclosure.objections.rules import HEEDED
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.proposals.listing.queries import IS_URGENT_ORDER
from micro_projects.proposals.notice_queries import is_provisional
from micro_projects.proposals.proposal.machine import STATES
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.status_labels import PROVISIONAL
from micro_projects.reports.scope import Scope
from micro_projects.reports.word_document import Draft
from micro_projects.web.formatting import ZONE


def add_participation(draft: Draft, scope: Scope) -> None:
    """Add the chapter. Proposals and objections are those of the year's batches; meetings go by their date."""
    draft.add_heading(_("%(year)d年居民参与情况", year=scope.year))
    draft.add_heading(_("提案情况"), 2)
    _add_proposals(draft, scope)
    draft.add_heading(_("会议情况"), 2)
    _add_meetings(draft, scope)
    draft.add_heading(_("异议办理情况"), 2)
    _add_objections(draft, scope)


def _add_proposals(draft: Draft, scope: Scope) -> None:
    proposals = (
        select(case((is_provisional(), "provisional"), else_=Proposal.state).label("state"), Proposal.seconds)
        .where(Proposal.id.in_(scope.select_subjects("proposal")), Proposal.version > 0, ~IS_URGENT_ORDER)
        .subquery()
    )
    query = (
        select(proposals.c.state, func.count(), func.sum(proposals.c.seconds))
        .group_by(proposals.c.state)
        .order_by(func.count().desc(), proposals.c.state)
    )
    labels = {**STATES, "provisional": PROVISIONAL}
    groups = db.session.execute(query).all()
    total = sum(count for _state, count, _support in groups)
    support = sum(support for _state, _count, support in groups)
    draft.add_text(_("各批次共收到提案%(n)d件，居民附议%(support)d人次。", n=total, support=support))
    if groups:
        draft.add_table(
            [_("状态"), _("提案件数")],
            [*([_(labels[state]), count] for state, count, _support in groups), [_("合计"), total]],
            caption=_("提案办理结果"),
            widths=(2, 1),
            figures=(1,),
            totals=(len(groups),),
        )


def _add_meetings(draft: Draft, scope: Scope) -> None:
    def is_in_year(at: SQLColumnExpression[datetime]) -> ColumnElement[bool]:
        return (at >= midnight(date(scope.year, 1, 1), ZONE)) & (
            at < midnight(date(scope.year + 1, 1, 1), ZONE)
        )

    sessions = select(CouncilSession.form, CouncilSession.without_quorum).where(
        CouncilSession.id.in_(place_queries.subjects_below(CouncilSession.KIND, [scope.place.path])),
        CouncilSession.opened_at.is_not(None) | CouncilSession.without_quorum,
        is_in_year(CouncilSession.starts_at),
    )
    forums = select(func.count(Forum.id)).where(
        Forum.id.in_(place_queries.subjects_below(Forum.KIND, [scope.place.path])),
        Forum.held_at.is_not(None),
        is_in_year(Forum.starts_at),
    )
    held = Counter("failed" if has_failed else form for form, has_failed in db.session.execute(sessions))
    draft.add_sentences(
        _(
            "年内召开居民议事会会议%(n)d次，举行协商会%(forums)d场。",
            n=held["council"],
            forums=db.session.scalar(forums),
        ),
        _("常务委员会召开会议%(n)d次。", n=held["committee"]) if held["committee"] else "",
        _("另有%(n)d次会议因未达法定人数而未能议事。", n=held["failed"]) if held["failed"] else "",
    )


def _add_objections(draft: Draft, scope: Scope) -> None:
    query = select(Objection.state, Objection.outcome, Objection.missed_at).join(
        Notice, Notice.id == Objection.notice_id
    )
    objections = db.session.execute(query.where(Notice.cycle_id.in_(scope.select_cycles()))).all()
    if not objections:
        draft.add_text(_("各项公示均未收到异议。"))
        return
    states = Counter(HEEDED if row.outcome == HEEDED else row.state for row in objections)
    late = sum(objection.missed_at is not None for objection in objections)
    draft.add_sentences(
        _(
            "共收到异议%(n)d件，其中成立%(upheld)d件，不成立%(rejected)d件，撤回%(withdrawn)d件，正在办理%(open)d件。",
            n=len(objections),
            upheld=states["upheld"],
            rejected=states["rejected"] + states["settled"],
            withdrawn=states["withdrawn"],
            open=states["received"] + states["acknowledged"],
        ),
        _("其余%(n)d件的意见已采纳，所涉事项继续办理。", n=states[HEEDED]) if states[HEEDED] else "",
        _("有%(n)d件未按期受理或答复。", n=late) if late else "",
    )
