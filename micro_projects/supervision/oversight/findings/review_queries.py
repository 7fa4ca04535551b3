"""The single definition of who reviews a finding's answer, used by commands, task lists and notifications."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from functools import partial
from typing import Any

from sqlalchemy import ColumnElement, Executable, Select, and_, case, exists, literal, or_, select, union_all

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.independence import HANDLES
from micro_projects.community.people.leave import queries as leave_queries
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.people.queries import in_force
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import starts_with
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.project.hook_queries import has_interest, list_recused_people
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.supervision.oversight.findings.models import FindingAnswer, FindingReview
from micro_projects.supervision.oversight.models import Finding, Supervisor
from micro_projects.supervision.oversight.rules import RAISING_ROLES, TAKE_OVER
from micro_projects.web.formatting import ZONE

_AWAITS_REVIEW = (Finding.state == "answered") & Finding.outside_id.is_(None)
"""An outside office reviews its own notice, away from the site."""


def get_reviewer_role(finding: Finding, now: datetime) -> str:
    """Return `raiser`, `supervisor`, `auditor` or `affairs` (the supervisory committee)."""
    return str(db.session.scalars(*_select_reviewer_role(finding.id, day(now))).one())


@built_once
def _select_reviewer_role(finding_id: int, today: date) -> Select[str]:
    query = (
        select(_build_reviewer_role_case(today))
        .select_from(Finding)
        .join(SubjectRow, SubjectRow.id == Finding.id)
    )
    return query.where(Finding.id == finding_id)


def reviewers(finding: Finding, now: datetime) -> set[int]:
    """Return the ids of the people responsible for reviewing a finding's answer, including recused ones."""
    if finding.outside_id:
        return set()
    role = get_reviewer_role(finding, now)
    if role == "raiser":
        return {finding.raised_by}
    query = _select_role_holders(role, day(now)).where(Finding.id == finding.id, SubjectRow.id == Finding.id)
    return set(db.session.scalars(query))


def list_recused_reviewers(finding: Finding) -> set[int]:
    """Return the ids of the people who may not review a finding.

    An auditor or committee member may still review their own finding.
    """
    people = list_recused_people(finding.about_id) if finding.about_kind == "project" else set()
    return people if finding.raised_as == "supervisor" else people - {finding.raised_by}


def list_eligible_reviewers(finding: Finding, now: datetime) -> set[int]:
    return reviewers(finding, now) - list_recused_reviewers(finding)


def answered(about_id: int) -> Sequence[Finding]:
    query = select(Finding).where(Finding.about_id == about_id, _AWAITS_REVIEW)
    return db.session.scalars(query.order_by(Finding.id)).all()


def waits_for(person_id: int, today: date) -> ColumnElement[bool]:
    """Match findings awaiting this person's review. The query must join the finding's `SubjectRow`."""
    holds_role = {office: _holds_role(office, today, person_id) for office in RAISING_ROLES}
    is_reviewer = case(
        {"raiser": Finding.raised_by == person_id, **holds_role}, value=_build_reviewer_role_case(today)
    )
    own = and_(Finding.raised_by == person_id, Finding.raised_as != "supervisor")
    interested = select(Project.id).where(Project.id == Finding.about_id, has_interest(person_id)).exists()
    return and_(_AWAITS_REVIEW, is_reviewer, or_(own, ~interested))


def day(now: datetime) -> date:
    return now.astimezone(ZONE).date()


def _build_reviewer_role_case(today: date) -> ColumnElement[str]:
    """Return the SQL expression for who reviews a finding's answer: the person who raised it while still in their
    role, else that role's other holders, else the supervisory committee or an auditor.
    """
    select_holders = partial(_select_role_holders, today=today)
    stays = [
        and_(Finding.raised_as == role, _holds_role(role, today, Finding.raised_by)) for role in RAISING_ROLES
    ]
    same = [(and_(Finding.raised_as == role, select_holders(role).exists()), role) for role in RAISING_ROLES]
    others = [(select_holders(role).exists(), role) for role in TAKE_OVER]
    # The committee may have signed or confirmed a disputed paper.
    same.append((and_(Finding.raised_as == "paper", select_holders("auditor").exists()), "auditor"))
    return case((or_(*stays), "raiser"), *same, *others, else_=TAKE_OVER[0])


def _holds_role(office: str, today: date, person_id: Any) -> ColumnElement[bool]:
    """Return the SQL condition that the person is an eligible reviewer of the outer finding in role `office`."""
    holders = _select_role_holders(office, today)
    return holders.where(holders.selected_columns[0] == person_id).exists()


def _select_role_holders(office: str, today: date) -> Select[int]:
    """Select the available holders of `office`, except the authors of the finding's latest answers."""
    if office == "supervisor":
        query = select(Supervisor.person_id).where(
            Supervisor.project_id == Finding.about_id, Supervisor.state == "serving"
        )
    else:
        query = (
            select(RoleHolding.person_id)
            .join(Place, Place.id == RoleHolding.place_id)
            .where(RoleHolding.role == office, in_force(today), starts_with(SubjectRow.path, Place.path))
        )
    query = query.where(leave_queries.is_available(query.selected_columns[0], today))
    if office == "auditor":
        own = and_(Finding.raised_as == office, Finding.raised_by == RoleHolding.person_id)
        query = query.where(or_(own, ~_has_operational_role(today)))
    reviewed = exists().where(
        FindingReview.finding_id == FindingAnswer.finding_id, FindingReview.number >= FindingAnswer.number
    )
    wrote = exists().where(
        FindingAnswer.finding_id == Finding.id,
        or_(FindingAnswer.number == Finding.answers, ~reviewed.correlate_except(FindingReview)),
        FindingAnswer.by_id == query.selected_columns[0],
    )
    return query.where(~wrote.correlate_except(FindingAnswer)).correlate(Finding, SubjectRow)


def _has_operational_role(today: date) -> ColumnElement[bool]:
    """Return the SQL condition that an auditor also has an operational role.

    An auditor with an operational role in the finding's area is not independent.
    """
    also = get_alias(RoleHolding, "also")
    where = get_alias(Place, "handled")
    query = exists().where(
        also.person_id == RoleHolding.person_id,
        also.role.in_(sorted(HANDLES)),
        also.from_on <= today,
        or_(also.until_on.is_(None), also.until_on > today),
        where.id == also.place_id,
        or_(starts_with(SubjectRow.path, where.path), starts_with(where.path, SubjectRow.path)),
    )
    return query.correlate_except(also, where)


def load_reviewers(findings: Sequence[Finding], now: datetime) -> dict[int, tuple[str, set[int]]]:
    """Return, by finding id, the role that reviews its answer and the people in it, including recused ones."""
    rows = (
        db.session.execute(*_select_reviewers([finding.id for finding in findings], day(now))).all()
        if findings
        else []
    )
    roles = {finding_id: role for person_id, finding_id, role in rows if not person_id}
    found = {
        finding.id: (finding.raised_as, {finding.raised_by})
        if roles[finding.id] == "raiser"
        else (roles[finding.id], set())
        for finding in findings
    }
    for person_id, finding_id, role in rows:
        if person_id and role == roles[finding_id]:
            found[finding_id][1].add(person_id)
    return found


@built_once
def _select_reviewers(finding_ids: Sequence[int], today: date) -> Executable:
    """Select (person id, finding id, role) of each possible reviewer; person 0 names the responsible role."""
    chosen = (Finding.id.in_(finding_ids), SubjectRow.id == Finding.id)
    holders = (
        _select_role_holders(role, today).add_columns(Finding.id, literal(role)).where(*chosen)
        for role in RAISING_ROLES
    )
    return union_all(
        select(literal(0), Finding.id, _build_reviewer_role_case(today)).where(*chosen), *holders
    )
