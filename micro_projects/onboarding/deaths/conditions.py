"""Who may confirm or send back a report. The actions and the page both ask here."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import exists, func, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.appointments.queries import load_linked, load_unproven
from micro_projects.community.people.appointments.rules import CONFIRMERS, SAME_HANDS, are_two_people
from micro_projects.community.people.deaths import rules
from micro_projects.community.people.deaths.models import DeathReport
from micro_projects.community.people.deaths.queries import NamedReport
from micro_projects.community.people.leave import queries as leave_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused


def find_obstacle(by: Actor, report: NamedReport, now: datetime) -> Refused | None:
    """Return why an office holder does not count as a report's second person."""
    row = report.row
    if by.id in (row.person_id, row.reported_by):
        return Refused(rules.NOT_SECOND)
    staff = leave_queries.load_staff(people_queries.list_ancestor_paths(report.place.path), now)
    colleagues = [by, *(staff.actors[key] for key in staff.available - {by.id})]
    if by.id not in rules.find_confirmers(
        colleagues, report.place.path, person_id=row.person_id, reporter_id=row.reported_by, unproven=()
    ):
        return Refused(rules.LOWER_LEVEL)
    if by.id in load_linked(row.reported_by, row.reported_at):
        return Refused(SAME_HANDS)
    unproven = load_unproven([by.id, row.reported_by], now)
    if are_two_people(row.reported_by, by, unproven):
        return None
    if by.id in unproven:
        return Refused(rules.TOO_NEW, until=unproven[by.id])
    return Refused(rules.REPORTER_TOO_NEW, until=unproven[row.reported_by])


def may_decline(by: Actor, report: NamedReport) -> bool:
    """Return whether somebody can send a report back.

    Its subject can, but not a second colleague's as well: a stranger may have a dead person's password.
    """
    row = report.row
    if by.id != row.person_id:
        return by.id == row.reported_by or by.holds(CONFIRMERS, report.place.path)
    has_objected = exists().where(
        DeathReport.person_id == by.id,
        DeathReport.decided_by == by.id,
        DeathReport.reported_by != row.reported_by,
        DeathReport.decided_at > row.reported_at - rules.OBJECTION_MEMORY,
    )
    return not db.session.scalar(select(has_objected))


def find_last_activity(report: NamedReport) -> datetime | None:
    """Return when the subject's account last signed in or acted since the report, or sent an earlier one back."""
    row = report.row
    has_objected = (AuditEntry.act == "people.decline_death") & (
        AuditEntry.at > row.reported_at - rules.OBJECTION_MEMORY
    )
    query = select(func.max(AuditEntry.at)).where(
        AuditEntry.person_id == row.person_id, (AuditEntry.at >= row.reported_at) | has_objected
    )
    return db.session.scalar(query)
