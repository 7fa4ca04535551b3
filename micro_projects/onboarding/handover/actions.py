"""Confirm or return a re-election, issue its slips, and pass each duty on once its successor can sign in."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.models import File
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people import term_queries
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.activation import revocation
from micro_projects.community.people.deaths.queries import load_deceased
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.people.roll import households
from micro_projects.community.people.roll.growth import record_growth
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.refusals import EMPTY_REASON
from micro_projects.deliberation.council.seats import renewal_actions
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.disclosure.log.writer import disclose, has_log
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.onboarding.handover import queries, rules
from micro_projects.onboarding.handover.conditions import load_conditions
from micro_projects.onboarding.handover.models import Handover
from micro_projects.onboarding.handover.queries import Successor
from micro_projects.onboarding.plan_builder import EVERYBODY
from micro_projects.web.access import NOT_ALLOWED, permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

REELECTED = N_("居民议事会于%(on)s换届，新一届成员%(count)d人今天就任；各项职务在接任人开通账号后交接。")
CONFIRMED = N_("议事会换届已确认，各项职务将在接任人开通账号后交接。")
RETURNED = N_("您登记的换届被退回：%(reason)s")


def confirm_election(by: Actor, place: Place, handover_id: int, now: datetime) -> None:
    """Publish a re-election, seat its members and pass on the duties whose successors have accounts."""
    permit(by, "council.confirm_handover", place.id, place.path)
    conditions = load_conditions(by, place, now)
    handover = conditions.get_handover(handover_id, confirmed=False)
    require(by.id in conditions.find_confirmers(handover), rules.NOT_CONFIRMER)
    if obstacle := conditions.find_obstacle(handover):
        raise obstacle
    people = conditions.successors[handover.id]
    outgoing = conditions.scope.find_holders("council_member", place.id)
    for superseded in conditions.handovers:
        superseded.closes_at = now
    handover.confirmed = True
    handover.decided_by = by.id
    handover.decided_at = now
    handover.closes_at = now + rules.TIME_TO_ACTIVATE
    audit_trail.write_audit_entry(by, "council.confirm_handover", None, now, place=place.id)
    revocation.end_codes([person.id for person in people if person.row.needs_slip], now)
    _disclose_election(by, place, handover, people, now)
    _enrol_newcomers(by, place, people, now)
    renewal_actions.replace_members(
        by,
        place,
        [person.id for person in people if person.row.position],
        chosen=handover.election_kind,
        until_on=handover.until_on,
        seat_name=EVERYBODY,
        now=now,
    )
    _pass_duties(handover, now)
    recipients = {handover.recorded_by, *outgoing, *(person.id for person in people)} - {by.id}
    people_hookspecs.notify_people.emit(
        recipients, build_message(CONFIRMED), f"/c/{place.code}/council/handover", now
    )


def _disclose_election(
    by: Actor, place: Place, handover: Handover, people: Sequence[Successor], now: datetime
) -> None:
    names = {person.id: people_actions.unmask_name(person.id) for person in people}
    if not has_log():
        return
    held_on = handover.held_on.isoformat()
    disclose(
        "member.reelected",
        build_message(
            REELECTED, on={"day": held_on}, count=sum(bool(person.row.position) for person in people)
        ),
        place_id=place.id,
        path=place.path,
        at=now,
        facts={
            "added_by": mark_person_name(people_queries.names([handover.recorded_by])[handover.recorded_by]),
            "chosen": handover.election_kind,
            "confirmed_by": mark_person_name(by.name),
            "held_on": held_on,
            "holders": [
                {"name": mark_person_name(names[person.id]), "role": duty.role}
                for person in people
                for duty in person.duties
            ],
            "sha256": db.session.get_one(File, handover.scan_id).sha256.hex(),
            "until_on": handover.until_on.isoformat(),
        },
    )


def _enrol_newcomers(by: Actor, place: Place, people: Sequence[Successor], now: datetime) -> None:
    """Put new people whose household was given on the roll, unless that takes an ID number."""
    if place.needs_id_number:
        return
    homes = people_queries.secrets([person.id for person in people], "address")
    newcomers = [key for key in homes if not activation_queries.list_past_and_present_places(key)]
    for person_id in newcomers:
        people_actions.enrol(
            place.id, None, person_id, households.match_household(place.id, homes[person_id])[0], now
        )
    if newcomers:
        record_growth(place, by.id, "counter", len(newcomers), now)


def return_election(by: Actor, place: Place, handover_id: int, reason: str, now: datetime) -> None:
    """Withdraw one's own record of a re-election, or return somebody else's with a reason."""
    permit(by, "council.return_handover", place.id, place.path)
    conditions = load_conditions(by, place, now)
    handover = conditions.get_handover(handover_id, confirmed=False)
    if by.id != handover.recorded_by:
        require(by.id in conditions.find_confirmers(handover), rules.NOT_CONFIRMER)
        require(reason, EMPTY_REASON)
        people_hookspecs.notify_people.emit(
            [handover.recorded_by],
            build_message(RETURNED, reason=reason),
            f"/c/{place.code}/council/handover",
            now,
        )
    handover.decided_by = by.id
    handover.decided_at = now
    handover.closes_at = now
    audit_trail.write_audit_entry(by, "council.return_handover", None, now, place=place.id)


def issue_slips(
    by: Actor, place: Place, handover_id: int, tokens: Collection[str], now: datetime
) -> dict[int, str]:
    """Issue activation codes to the newcomers with these person tokens, and return them by person id."""
    permit(by, "council.hand_over", place.id, place.path)
    conditions = load_conditions(by, place, now)
    handover = conditions.get_handover(handover_id, confirmed=True)
    require(by.id in conditions.find_issuers(handover) and not by.resting, NOT_ALLOWED)
    require(tokens, rules.NOBODY_CHOSEN)
    chosen = [person for person in conditions.successors[handover.id] if person.token in tokens]
    require(chosen and not any(person.is_activated for person in chosen), rules.NOT_OPEN)
    require(conditions.may_issue(handover, by.id, chosen), rules.NOT_ISSUER)
    codes = activation_actions.generate_codes([person.id for person in chosen])
    activation_actions.put_in_force(by, place.id, codes, now)
    return codes


def pass_awaited_duties(person_id: int, now: datetime) -> None:
    """Pass on the duties that waited for a person to activate their account."""
    for handover in queries.list_awaiting(person_id, now):
        _pass_duties(handover, now)


def _pass_duties(handover: Handover, now: datetime) -> None:
    """Start each ready successor's term. The first in a duty relieves those who were not named for it."""
    place = db.session.get_one(Place, handover.place_id)
    people = queries.load_successors([handover])[handover.id]
    deceased = load_deceased([person.id for person in people])
    duties = {(duty.role, person.id): duty for person in people for duty in person.duties}
    begun = {duty.role for duty in duties.values() if duty.passed_at}
    activated = {person.id for person in people if person.is_activated}.difference(deceased)
    ready = [key for key, duty in duties.items() if not duty.passed_at and duty.person_id in activated]
    today = now.astimezone(ZONE).date()
    for role, person_id in rules.find_passing_holders(ready, queries.load_held_roles(place, now)):
        terms = term_queries.list_unexpired(place.id, role, today)
        replaced = [term for term in terms if term.person_id == person_id]
        if role not in begun:
            replaced += [term for term in terms if (role, term.person_id) not in duties]
        _replace_terms(handover, role, person_id, replaced, now)
        duties[role, person_id].passed_at = now
        begun.add(role)
    if all(duty.passed_at or duty.person_id in deceased for duty in duties.values()):
        handover.closes_at = now


def _replace_terms(
    handover: Handover, role: str, person_id: int, terms: Sequence[RoleHolding], now: datetime
) -> None:
    """Start the successor's term and end `terms`, substitutes' included. Two people have already decided this."""
    today = now.astimezone(ZONE).date()
    kept = [
        term for term in terms if term.person_id == person_id and term.from_on <= today and not term.until_on
    ]
    if not kept:
        people_actions.add_role_holding(
            CLOCK_ACTOR,
            handover.place_id,
            person_id,
            role,
            from_on=today,
            until_on=None,
            now=now,
            confirmed_by=handover.decided_by,
        )
    for term in terms:
        if term not in kept and not (kept and term.acting):
            people_actions.end_role_holding(CLOCK_ACTOR, term, max(today, term.from_on), now)
