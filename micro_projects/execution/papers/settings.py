"""Load what went on around a project's papers: its rules, notices, holds and votes."""

from collections.abc import Sequence
from datetime import date, datetime
from typing import Any

from sqlalchemy import Select, case, literal, select, union_all

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.motions.models import Motion
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.objections.models import OPEN_STATES, Objection
from micro_projects.execution import hookspecs
from micro_projects.execution.facts.case import Period, Setting
from micro_projects.execution.money.funds.freezes.models import MoneyFreeze
from micro_projects.execution.money.funds.queries import sum_overspent
from micro_projects.execution.money.funds.real_days import to_day
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.rules import method
from micro_projects.execution.project.size_rules import is_small
from micro_projects.extensions import db


def to_period(since: datetime, until: datetime | None) -> Period:
    return Period(to_day(since), to_day(until) if until else date.max)


def load_settings(project_ids: Sequence[int]) -> dict[int, Setting]:
    query = (
        select(Project, Cycle.pack_json)
        .join_from(Project, SubjectRow, SubjectRow.id == Project.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(Project.id.in_(project_ids))
    )
    settings = {}
    for project, frozen_rules in db.session.execute(query):
        ruleset = Ruleset.thawed(frozen_rules.encode())
        is_minor = is_small(project.paperwork, project.procedure_amount, ruleset)
        is_single = is_minor or method(project.procedure_amount, ruleset.quotations_from) == "single"
        settings[project.id] = Setting(
            ruleset.for_procedure(project.simplified),
            project.approved,
            to_day(project.born_at),
            quotations=1 if is_single else ruleset.quotations,
            is_small=is_minor,
            is_urgent=project.urgent_start,
            is_imported=project.is_imported,
            is_terminated=project.state == "terminated",
        )
    for project_id, what, period in list_periods(project_ids):
        if what == "vote":
            settings[project_id].votes.append(period.since)
        else:
            settings[project_id].periods.setdefault(what, []).append(period)
    for project_id, overspent in sum_overspent(project_ids).items():
        settings[project_id].overspent = overspent
    return settings


def list_periods(project_ids: Sequence[int]) -> list[tuple[int, str, Period]]:
    """Return (project id, what, period). `what` is ``vote`` or a key of `Setting.periods`."""
    others = (part for parts in hookspecs.select_project_periods.emit(project_ids) for part in parts)
    rows = db.session.execute(union_all(*_select_periods(project_ids), *others))
    return [(project_id, what, to_period(since, until)) for project_id, what, since, until in rows]


def _select_periods(project_ids: Sequence[int]) -> list[Select[*tuple[Any, ...]]]:
    """Select (project id, what, since, until) for the notices, objections, freezes and votes of the projects."""
    is_about = NoticeSubject.subject_id.in_((Project.id, Project.proposal_id))
    what = case((Notice.kind == "E1", "award_notice"), else_="hold")
    closed_at = case((Objection.state.not_in(OPEN_STATES), Objection.state_since))
    notices, objections = (
        select(Project.id, *columns)
        .join_from(Project, NoticeSubject, is_about)
        .join(Notice, Notice.id == NoticeSubject.notice_id)
        .where(
            Project.id.in_(project_ids),
            (Notice.kind == "E1") | (Project.urgent_start & (Notice.kind == "E8")),
        )
        for columns in (
            (what, Notice.posted_at, Notice.ends_at),
            (literal("objection"), Objection.received_at, closed_at),
        )
    )
    thawed_at = case((MoneyFreeze.state == "thawed", MoneyFreeze.state_since))
    return [
        notices,
        objections.join(Objection, Objection.notice_id == Notice.id),
        select(SubjectRow.id, literal("hold"), MoneyFreeze.confirmed_at, thawed_at)
        .join(MoneyFreeze, MoneyFreeze.owner_id.in_((SubjectRow.id, SubjectRow.cycle_id)))
        .where(SubjectRow.id.in_(project_ids), MoneyFreeze.state.not_in(("asked", "declined"))),
        select(AgendaItem.subject_id, literal("vote"), CouncilSession.starts_at, CouncilSession.ended_at)
        .join_from(AgendaItem, CouncilSession, CouncilSession.id == AgendaItem.session_id)
        .join(Motion, Motion.item_id == AgendaItem.id)
        .where(AgendaItem.subject_id.in_(project_ids), AgendaItem.purpose == "project.vary")
        .where(Motion.kind == "main", Motion.state.in_(("carried", "granted"))),
    ]
