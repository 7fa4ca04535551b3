"""Conflict-of-interest checks for staff who take up or leave a role, or declare an interest, after an award (X3)."""

from __future__ import annotations

from collections.abc import Collection
from datetime import date, datetime

from sqlalchemy import Executable, Select, case, exists, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.people.queries import in_force
from micro_projects.community.places.models import Place
from micro_projects.db import bulk
from micro_projects.db.expressions import starts_with
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.contractors import conflict_queries
from micro_projects.execution.on_screen.procurement import queries as procurement_queries
from micro_projects.execution.on_screen.procurement.models import Award, BidderTie, Procurement, Quotation
from micro_projects.execution.on_screen.procurement.opening_actions import note_ties
from micro_projects.execution.project import award_queries, queries, task_actions
from micro_projects.execution.project.models import ProjectTask
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE

MOST_ASKED = 3
"""The most tasks to request a substitute for at once; a new appointee can take the others too."""


def record_new_holder_conflicts(holding: RoleHolding, now: datetime) -> None:
    """Record a new role holder's conflicts of interest with contractors that won awards in their area."""
    person_id = holding.person_id
    role = holding.role
    ties = conflict_queries.own_ties(person_id, role, now) if role in conflict_queries.OFFICES else []
    if not ties:
        return
    db.session.flush()
    path = db.session.get_one(Place, holding.place_id).path
    awards = db.session.execute(*_select_awards([tie.firm for tie in ties], path)).all()
    stored_query = select(BidderTie.procurement_id, BidderTie.contractor_id, BidderTie.why)
    stored_ties = {
        tuple(row) for row in db.session.execute(stored_query.filter_by(person_id=person_id, role=role))
    }
    new_ties = {
        (invitation_id, contractor_id, tie.why)
        for tie in ties
        for invitation_id, contractor_id in awards
        if contractor_id == tie.firm
    } - stored_ties
    if new_ties:
        rows = [(*row, person_id, role, bulk.encode_instant(now)) for row in sorted(new_ties)]
        bulk.insert_rows(BidderTie, "procurement_id contractor_id why person_id role at", rows)
        _request_substitutes(role, {row[0] for row in new_ties}, now)


def record_declared_conflicts(place_id: int, person_id: int, now: datetime) -> None:
    """Record a member's conflicts of interest with the bidders already opened in their community."""
    opened = select(Procurement).join(SubjectRow, SubjectRow.id == Procurement.project_id)
    opened = opened.where(SubjectRow.place_id == place_id, Procurement.opened_at.is_not(None))
    changed = set()
    for invitation in db.session.scalars(opened).all():
        firms = [firm for _quotation, firm in award_queries.quotations(invitation.id)]
        known = len(procurement_queries.ties(invitation.id))
        if (
            len(note_ties(queries.by_id(invitation.project_id), invitation, firms, now, only=person_id))
            > known
        ):
            changed.add(invitation.id)
    for role in conflict_queries.OFFICES if changed else ():
        _request_substitutes(role, changed, now)


def after_leaving(holding: RoleHolding, now: datetime) -> None:
    """Ask for a substitute if only conflicted holders remain; task deadlines cover a later term end."""
    today = now.astimezone(ZONE).date()
    if holding.role not in conflict_queries.OFFICES or (holding.until_on or date.max) > today:
        return
    with_ties = (
        select(BidderTie.procurement_id)
        .join(Procurement, Procurement.id == BidderTie.procurement_id)
        .join(ProjectTask, (ProjectTask.project_id == Procurement.project_id) & ProjectTask.met_at.is_(None))
        .join(SubjectRow, SubjectRow.id == Procurement.project_id)
        .where(BidderTie.role == holding.role)
        .where(starts_with(SubjectRow.path, db.session.get_one(Place, holding.place_id).path))
    )
    if invitations := set(db.session.scalars(with_ties)):
        _request_substitutes(holding.role, invitations, now)


@built_once
def _select_awards(firms: Collection[int], path: str) -> Executable:
    return (
        select(Quotation.procurement_id, Quotation.contractor_id)
        .join(Award, Award.quotation_id == Quotation.id)
        .join(SubjectRow, SubjectRow.id == Award.project_id)
        .where(Quotation.contractor_id.in_(firms), starts_with(SubjectRow.path, path))
    )


def _request_substitutes(role: str, invitations: set[int], now: datetime) -> None:
    """Ask administrators for another holder of `role` where every current one is recused from a task."""
    today = now.astimezone(ZONE).date()
    for task in db.session.scalars(*_select_open_tasks(role, list(invitations), today)).unique().all():
        task_actions.request_substitute(
            queries.by_id(task.project_id), task.what, task.holder, now, task.ref_id
        )


@built_once
def _select_open_tasks(role: str, invitations: Collection[int], today: date) -> Select[ProjectTask]:
    """Select up to `MOST_ASKED` tasks, first those in which every role holder has a conflict."""
    parent_place = get_alias(Place, "above")
    has_conflict = exists().where(
        BidderTie.person_id == RoleHolding.person_id, BidderTie.procurement_id == Procurement.id
    )
    has_free_holder = exists().where(
        RoleHolding.place_id.in_([Place.id, Place.parent_id, parent_place.parent_id]),
        RoleHolding.role == role,
        in_force(today),
        ~has_conflict.correlate(RoleHolding, Procurement),
    )
    return (
        select(ProjectTask)
        .join(Procurement, Procurement.project_id == ProjectTask.project_id)
        .join(SubjectRow, SubjectRow.id == ProjectTask.project_id)
        .join(Place, Place.id == SubjectRow.place_id)
        .outerjoin(parent_place, parent_place.id == Place.parent_id)
        .where(Procurement.id.in_(invitations), ProjectTask.met_at.is_(None))
        .where(ProjectTask.what.in_((*task_actions.OF_OFFICES, "reclaim")))
        .where(case((ProjectTask.what == "reclaim", "finance"), else_=ProjectTask.holder) == role)
        .order_by(has_free_holder, ProjectTask.id)
        .limit(MOST_ASKED)
    )
