"""Who may confirm or send back a report. The actions and the page both ask here."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.appointments.queries import load_unproven
from micro_projects.community.people.appointments.rules import CONFIRMERS
from micro_projects.community.people.deaths import rules
from micro_projects.community.people.deaths.queries import NamedReport
from micro_projects.community.people.leave import queries as leave_queries
from micro_projects.kernel.actor import Actor


def may_confirm(by: Actor, report: NamedReport, now: datetime) -> bool:
    """Return whether an office holder counts as a report's second person."""
    staff = leave_queries.load_staff(people_queries.list_ancestor_paths(report.place.path), now)
    return by.id in rules.find_confirmers(
        [by, *(staff.actors[key] for key in staff.available - {by.id})],
        report.place.path,
        person_id=report.row.person_id,
        reporter_id=report.row.reported_by,
        unproven=load_unproven([by.id, report.row.reported_by], now),
    )


def may_decline(by: Actor, report: NamedReport) -> bool:
    """Return whether somebody can send a report back. Its subject cannot: a stranger may have their password."""
    is_concerned = by.id == report.row.reported_by or by.holds(CONFIRMERS, report.place.path)
    return is_concerned and by.id != report.row.person_id
