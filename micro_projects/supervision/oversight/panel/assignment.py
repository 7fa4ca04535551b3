"""Assigning a formed panel's members to projects in rotation. Callers check permission."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime
from typing import NamedTuple

from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.household_queries import with_households
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.execution.contractors.conflict_queries import tied_to_winner
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.announce_actions import can_purchase
from micro_projects.execution.project.hook_queries import list_recused_people
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.supervision.oversight import queries as oversight_queries
from micro_projects.supervision.oversight.findings import review_handover
from micro_projects.supervision.oversight.machine import SEAT
from micro_projects.supervision.oversight.models import Supervisor
from micro_projects.supervision.oversight.panel import messages, queries, rules
from micro_projects.supervision.oversight.panel.models import SupervisorPanel
from micro_projects.supervision.oversight.rules import SEATS
from micro_projects.supervision.oversight.supervisors import seating
from micro_projects.supervision.oversight.supervisors.seat_queries import find_at_capacity
from micro_projects.supervision.oversight.supervisors.supervision_actions import build_message_params, url
from micro_projects.web.i18n.messages import Sentence, build_message


class Shortlist(NamedTuple):
    """The people of one tier, a key of `messages.TIERS`, who are free to supervise a project."""

    tier: str
    people: list[int]


def assign_projects(by: Actor, panel: SupervisorPanel, projects: Sequence[Project], now: datetime) -> None:
    """Fill the projects' vacancies. Each gets one supervisor, then a volunteer, before any gets a second volunteer."""
    lacking = [project for project in projects if len(oversight_queries.serving(project.id)) < SEATS]
    for wanted in range(1, SEATS + 1):
        for project in sorted(lacking, key=_has_volunteer):
            serving = oversight_queries.serving(project.id)
            if len(serving) >= wanted:
                continue
            if shortlist := find_shortlist(panel, project, now, stand_ins=not serving):
                with review_handover.hand_over_reviews(project.id, now):
                    _assign_next(by, panel, project, shortlist, now)
    for project in projects:
        record_vacancy(project, now)


def replace_supervisor(
    by: Actor, panel: SupervisorPanel, seat: Supervisor, reason: str, now: datetime
) -> None:
    """End a supervisor's term on one project for `reason`, and give it to the next in turn."""
    project = project_queries.by_id(seat.project_id)
    with review_handover.hand_over_reviews(project.id, now):
        seating.end_seat(by, seat, reason, now)
        serving = len(oversight_queries.serving(project.id))
        sentence = build_message(messages.LEFT, **build_message_params(project), serving=serving)
        disclose_about(project, "supervision.vacancy", sentence, at=now, facts={"serving": serving})
        if project.state not in rules.FINISHED:
            if panel.formed_at and (shortlist := find_shortlist(panel, project, now, stand_ins=not serving)):
                _assign_next(by, panel, project, shortlist, now)
            record_vacancy(project, now)
    panel.review_at = now  # whoever left may now be free for another project


def replace_unavailable(by: Actor, panel: SupervisorPanel, project: Project, now: datetime) -> None:
    """Replace supervisors who have acquired an interest, and those who missed a deadline if anybody can take over."""
    for person_id in sorted(oversight_queries.serving(project.id) & list_recused_people(project.id)):
        replace_supervisor(by, panel, oversight_queries.seat_of(project.id, person_id), "conflict", now)
    for seat in list_silent_seats(project, now):
        if find_shortlist(panel, project, now, stand_ins=True):
            replace_supervisor(by, panel, seat, "silent", now)


def notify_organisers(project: Project, sentence: Sentence, now: datetime) -> None:
    """Notify the workers and moderators, with a link to the project's supervision page."""
    holders = people_queries.holders(project.path, now, ("worker", "moderator"))
    send_notification({holder.person_id for holder in holders}, sentence, url(project), now)


def _has_volunteer(project: Project) -> bool:
    return any(
        seat.state == "serving" and seat.tier == "resident" for seat in oversight_queries.seats(project.id)
    )


def list_silent_seats(project: Project, now: datetime) -> list[Supervisor]:
    """Return the supervisors of a project with an overdue inspection who have had the full time for it."""
    if all(task.holder != "supervisor" for task in project_queries.list_overdue_tasks(project.id, now)):
        return []
    days = get_ruleset(project).inspect_days
    return [
        seat
        for seat in oversight_queries.seats(project.id)
        if seat.state == "serving" and place_queries.due_after(seat.state_since, days) <= now
    ]


def _iter_tiers(
    panel: SupervisorPanel, project: Project, now: datetime, stand_ins: bool
) -> Iterator[Shortlist]:
    """Yield the members, the reserves and, with `stand_ins`, the council and the neighbouring councils."""
    volunteers = queries.list_volunteers(project, now)
    yield Shortlist("member", volunteers[: panel.seats])
    yield Shortlist("reserve", volunteers[panel.seats :])
    if stand_ins:
        yield Shortlist("council", queries.list_account_holders(oversight_queries.council(project.path, now)))
        neighbours = oversight_queries.neighbouring_council(project.path, now)
        yield Shortlist("neighbour", queries.list_account_holders(neighbours))


def find_shortlist(
    panel: SupervisorPanel, project: Project, now: datetime, *, stand_ins: bool
) -> Shortlist | None:
    """Return the first tier in which somebody is impartial and below the limit on projects.

    Council members are `stand_ins` only for a project that would have nobody, so a seat stays open for a volunteer.
    """
    excluded = _find_excluded_people(project, now)
    load = oversight_queries.supervision(project.id).load
    for tier, people in _iter_tiers(panel, project, now, stand_ins):
        if free := set(people) - excluded:
            free -= find_at_capacity(free, load) | tied_to_winner(project.id, free, now)
        if free:
            return Shortlist(tier, [person_id for person_id in people if person_id in free])
    return None


def _find_excluded_people(project: Project, now: datetime) -> set[int]:
    """Return who has a conflict of interest in the project, or has already had it."""
    excluded = seating.find_barred_people(project, now) | list_recused_people(project.id)
    if can_purchase(project) and (workers := people_queries.holders(project.path, now, ("worker",))):
        # Whichever worker pays, these people would be checking their own household's receipts.
        excluded |= set.intersection(*(with_households([worker.person_id]) for worker in workers))
    return excluded | {seat.person_id for seat in oversight_queries.seats(project.id)}


def _assign_next(
    by: Actor, panel: SupervisorPanel, project: Project, shortlist: Shortlist, now: datetime
) -> None:
    """Seat whoever's turn it is, and publish what the choice followed from."""
    serving = oversight_queries.serving(project.id)
    turns = queries.count_turns(panel)
    housemates = with_households(serving)
    people = {queries.get_member_code(panel, person_id): person_id for person_id in shortlist.people}
    candidates = [
        rules.RotationCandidate(code, turns[person_id], person_id in housemates)
        for code, person_id in people.items()
    ]
    chosen = rules.choose_next(candidates).member_code
    tier = "resident" if shortlist.tier in ("member", "reserve") else shortlist.tier
    seat = add_seat(project, people[chosen], tier, now)
    seating.seat_supervisor(by, project, seat, now, messages.YOUR_TURN)
    facts = {
        "member_code": chosen,
        "member_tier": shortlist.tier,
        "rotation": [candidate._asdict() for candidate in candidates],
    }
    sentence = build_message(messages.ASSIGNED, **build_message_params(project), serving=len(serving) + 1)
    disclose_about(project, "supervision.assigned", sentence, at=now, facts=facts)


def add_seat(project: Project, person_id: int, tier: str, now: datetime) -> Supervisor:
    """Store a seat that is yet to be taken."""
    seat = Supervisor(
        project_id=project.id,
        person_id=person_id,
        tier=tier,
        rank=len(oversight_queries.seats(project.id)) + 1,
        state=SEAT.start,
        state_since=now,
    )
    db.session.add(seat)
    return seat


def record_vacancy(project: Project, now: datetime, *, has_prospect: bool = False) -> None:
    """Publish it once. A project `has_prospect` if somebody will be seated when the call ends."""
    call = oversight_queries.supervision(project.id)
    is_vacant = not has_prospect and not oversight_queries.serving(project.id)
    if not is_vacant and call.vacant_since is None:
        return
    if not is_vacant:
        call.vacant_since = None
    elif call.vacant_since is None:
        call.vacant_since = now
        sentence = build_message(messages.VACANT, **build_message_params(project))
        notify_organisers(project, sentence, now)
        disclose_about(project, "supervision.vacancy", sentence, at=now, facts={"serving": 0})
