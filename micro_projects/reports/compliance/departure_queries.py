"""Load a year's departures from the plan, and find the projects that each concerns."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence

from sqlalchemy import and_, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.council.sessions.models import AgendaItem
from micro_projects.disclosure.departures.queries import Departure, list_matching
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.reports.rules import group_rows
from micro_projects.reports.scope import Scope


def load_departures(scope: Scope) -> list[Departure]:
    """Return the departures of the year's projects and meetings, and of other meetings on its proposals."""
    on_proposals = select(AgendaItem.session_id).where(
        AgendaItem.subject_id.in_(scope.select_subjects("proposal"))
    )
    owners = (
        ("project", scope.select_subjects("project")),
        ("session", scope.select_subjects("session")),
        ("session", on_proposals),
    )
    return list_matching(
        or_(*(and_(LogEntry.subject_kind == kind, LogEntry.subject_id.in_(ids)) for kind, ids in owners))
    )


def group_by_project(departures: Sequence[Departure]) -> dict[str, list[Departure]]:
    """Return departures by project code. A meeting's concern everything that it decided."""
    query = (
        select(SubjectRow.code, AgendaItem.subject_code)
        .join_from(SubjectRow, AgendaItem, AgendaItem.session_id == SubjectRow.id)
        .where(
            SubjectRow.kind == "session", SubjectRow.code.in_({departure.code for departure in departures})
        )
        .where(AgendaItem.state == "decided")
    )
    decided = group_rows(db.session.execute(query).all() if departures else [], lambda row: row[0])
    grouped: dict[str, list[Departure]] = defaultdict(list)
    for departure in departures:
        for code in {departure.code, *(row[1] for row in decided.get(departure.code, ()))}:
            grouped[code].append(departure)
    return grouped
