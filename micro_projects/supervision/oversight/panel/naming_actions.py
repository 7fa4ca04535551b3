"""The last resort for a project without a supervisor: naming a council member whose office would bar them."""

from __future__ import annotations

import json
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.household_queries import with_households
from micro_projects.community.people.leave import queries as leave_queries
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.execution.contractors.conflict_queries import tied_to_winner
from micro_projects.execution.project import parties
from micro_projects.execution.project.hook_queries import list_recused_people
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.supervision.oversight import queries as oversight_queries
from micro_projects.supervision.oversight.findings import review_handover
from micro_projects.supervision.oversight.models import Supervision, Supervisor
from micro_projects.supervision.oversight.panel import assignment, messages, queries, rules
from micro_projects.supervision.oversight.panel.models import SupervisorPanel
from micro_projects.supervision.oversight.rules import NAMED_TIER, NEVER_FREE, NOT_FREE, SEATS
from micro_projects.supervision.oversight.supervisors import seating
from micro_projects.supervision.oversight.supervisors.seat_queries import find_at_capacity
from micro_projects.supervision.oversight.supervisors.supervision_actions import (
    build_message_params,
    find_recused_members,
    related,
)
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message


def needs_stand_in(project: Project, now: datetime) -> bool:
    """Return whether a project has no supervisor, or one who is silent, and its panel can supply nobody."""
    panel = oversight_queries.supervision(project.id).panel
    if panel is None or project.state in rules.FINISHED:
        return False
    serving = len(oversight_queries.serving(project.id))
    if serving >= SEATS or serving > len(assignment.list_silent_seats(project, now)):
        return False
    return assignment.find_shortlist(panel, project, now, stand_ins=True) is None


def find_candidates(project: Project, appointer_id: int, now: datetime) -> set[int]:
    """Return the office holders on the council with no part in the project; auditors only if nobody else is left."""
    holders = people_queries.holders(project.path, now, sorted(NOT_FREE))
    people = {holder.person_id for holder in holders} & oversight_queries.council(project.path, now)
    people -= with_households([appointer_id, *(row.person_id for row in holders if row.role in NEVER_FREE)])
    people -= (
        related(project)
        | find_recused_members(project)
        | list_recused_people(project.id)
        | _find_handlers(project)
    )
    people -= {seat.person_id for seat in oversight_queries.seats(project.id)}
    people -= find_at_capacity(people, oversight_queries.supervision(project.id).load)
    people = leave_queries.find_available(people - tied_to_winner(project.id, people, now), now)
    return people - {holder.person_id for holder in holders if holder.role == "auditor"} or people


def name_stand_in(by: Actor, project: Project, person_id: int, now: datetime) -> None:
    """Seat one of the candidates on this project and on the rest of its batch."""
    permit(by, "supervision.name_stand_in", project.place_id, project.path)
    parties.require_no_conflict_of_interest(by, project)
    require(needs_stand_in(project, now), messages.NO_STAND_IN_NEEDED)
    require(person_id in find_candidates(project, by.id, now), messages.NOT_A_CANDIDATE)
    audit_trail.write_audit_entry(by, "supervision.name_stand_in", project.ref, now, person=person_id)
    _seat_named(by, project, person_id, now)
    if panel := oversight_queries.supervision(project.id).panel:
        extend_namings(by, panel, now)


def extend_namings(by: Actor, panel: SupervisorPanel, now: datetime) -> None:
    """Seat a batch's named members on its other unsupervised projects. The caller checks permission.

    Each project passes the checks of a naming of its own, for the member and for whoever named them.
    """
    for appointer_id, person_id in _list_namings(panel):
        for project in queries.list_unfinished_projects(panel):
            if (
                not oversight_queries.serving(project.id)
                and needs_stand_in(project, now)
                and appointer_id not in list_recused_people(project.id)
                and person_id in find_candidates(project, appointer_id, now)
            ):
                _seat_named(by, project, person_id, now)


def _list_namings(panel: SupervisorPanel) -> list[tuple[int, int]]:
    """Return who named whom in a batch, without members who have since left a project early."""
    project_ids = select(Supervision.project_id).filter_by(panel_id=panel.cycle_id)
    seats = db.session.scalars(
        select(Supervisor).where(Supervisor.project_id.in_(project_ids), Supervisor.tier == NAMED_TIER)
    ).all()
    if not seats:
        return []
    departed = {seat.person_id for seat in seats if seat.state == "ended" and seat.left_for != "finished"}
    entries = select(AuditEntry.person_id, AuditEntry.facts).where(
        AuditEntry.about_id.in_(project_ids), AuditEntry.act == "supervision.name_stand_in"
    )
    return [
        (appointer_id, person_id)
        for appointer_id, facts in db.session.execute(entries.order_by(AuditEntry.id))
        if appointer_id and (person_id := json.loads(facts)["person"]) not in departed
    ]


def _seat_named(by: Actor, project: Project, person_id: int, now: datetime) -> None:
    with review_handover.hand_over_reviews(project.id, now):
        seat = assignment.add_seat(project, person_id, NAMED_TIER, now)
        seating.seat_supervisor(by, project, seat, now, messages.YOU_ARE_NAMED)
    assignment.record_vacancy(project, now)
    sentence = build_message(messages.NAMED, **build_message_params(project))
    facts = {"serving": len(oversight_queries.serving(project.id))}
    disclose_about(project, "supervision.vacancy", sentence, at=now, facts=facts)


def _find_handlers(project: Project) -> set[int]:
    """Return who has acted on the project, its work or its payments, for example as a substitute."""
    query = select(AuditEntry.person_id).where(
        AuditEntry.about_id == project.id,
        ~AuditEntry.act.startswith("supervision."),
        ~AuditEntry.act.startswith("supervisor."),
    )
    return {person_id for person_id in db.session.scalars(query.distinct()) if person_id}
