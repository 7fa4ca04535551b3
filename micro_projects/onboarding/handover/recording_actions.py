"""Record a re-election: find or register the people whom it names, and check their seats and duties."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from datetime import date, datetime

from flask_babel import gettext as _

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import directory, office_queries
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.deaths import queries as death_queries
from micro_projects.community.people.deaths.rules import DECEASED
from micro_projects.community.people.identity import Newcomer, person_for
from micro_projects.community.people.independence import overlap
from micro_projects.community.people.matching import bare
from micro_projects.community.people.role_conflict_queries import list_barring_terms
from micro_projects.community.people.role_conflicts import BARRED_BY_LAW, SUPERVISES_ITSELF
from micro_projects.community.people.sign_in.resident_queries import rests_on_phone
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.refusals import WRONG_CHOICE
from micro_projects.deliberation.council.seats import queries as seat_queries
from micro_projects.deliberation.council.sessions.rules import CHOSEN
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.onboarding.handover import queries, rules
from micro_projects.onboarding.handover.models import (
    Handover,
    HandoverDuty,
    HandoverPerson,
    HandoverSharedDuty,
)
from micro_projects.onboarding.wizard.rules import (
    ALL_DUTIES,
    SIMILAR_NAMES,
    Member,
    find_similar_names,
    list_separate_duties,
)
from micro_projects.web import slips
from micro_projects.web.access import NOT_ALLOWED, permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

RECORDED = N_("%(name)s已登记议事会换届，尚待确认。如与选举结果不符，请立即告知居务监督。")
NAMESAKE = N_(
    "系统中已有同名人员%(name)s，但手机号或房号不同，将按新人员登记。如为同一人，请返回并仅填写姓名。"
)
_TAKEN_AS = N_(
    "名单中的%(name)s将视为已登记的“%(person)s”，所填手机号或房号无从核对。如为另一人，请先将其列入名册，再填写姓名和房号。"
)
_LEAVERS = N_("%(names)s未列入“%(role)s”的名单，交接后将卸任。如其留任，请返回补填。")
SCAN_TITLE = N_("选举记录")


def record_election(
    by: Actor, place: Place, election: rules.Election, scan: StoredUpload, now: datetime
) -> Handover:
    """Store a re-election for a second person to confirm, and tell the outgoing council."""
    permit(by, "council.record_handover", place.id, place.path)
    today = now.astimezone(ZONE).date()
    require(all(row.confirmed for row in queries.list_open([place.id], now)), rules.AWAITS_DECISION)
    require(election.held_on <= min(today, election.from_on), rules.WRONG_DATES)
    require(election.until_on > max(today, election.from_on), rules.WRONG_DATES)
    require(election.kind in CHOSEN, WRONG_CHOICE)
    require(
        election.holders.keys() <= set(rules.list_duties(is_top_area=place.parent_id is None)), NOT_ALLOWED
    )
    person_ids = _identify_people(by, place, election, now)
    held = queries.load_held_roles(place, now)
    _check_seats(place, election.members, person_ids, today)
    duties = list(dict.fromkeys((role, person_ids[member]) for role, member in election.duties))
    _check_duties(place, duties, held, today)
    _warn_of_leavers(place, duties, now)
    _warn_of_misspellings(person_ids, held)
    handover = Handover(
        place_id=place.id,
        election_kind=election.kind,
        held_on=election.held_on,
        from_on=election.from_on,
        until_on=election.until_on,
        scan_id=attach_file(by, scan, None, place.id, place.path, alt=SCAN_TITLE, now=now, public=False).id,
        recorded_by=by.id,
        recorded_at=now,
    )
    db.session.add(handover)
    db.session.flush()
    positions = {person_ids[member]: position for position, member in enumerate(election.members, 1)}
    for person_id in set(person_ids.values()):
        db.session.add(
            HandoverPerson(
                handover_id=handover.id,
                person_id=person_id,
                position=positions.get(person_id),
                needs_slip=_needs_slip(person_id, in_office=person_id in held),
            )
        )
    for role, person_id in duties:
        model = HandoverDuty if person_id == person_ids[election.holders[role]] else HandoverSharedDuty
        db.session.add(model(handover_id=handover.id, role=role, person_id=person_id))
    audit_trail.write_audit_entry(by, "council.record_handover", None, now, place=place.id)
    outgoing = {
        key for key, roles in held.items() if roles & {"council_member", "affairs", *election.holders}
    }
    people_hookspecs.notify_people.emit(
        outgoing - {by.id}, build_message(RECORDED, name=by.name), f"/c/{place.code}/council/handover", now
    )
    return handover


def _identify_people(by: Actor, place: Place, election: rules.Election, now: datetime) -> dict[Member, int]:
    """Return the person behind each line. A duty with a member's name means that member, unless its details differ."""
    person_ids: dict[Member, int] = {}
    for member in (*election.members, *(holder for _role, holder in election.duties)):
        same = {
            person_id
            for other, person_id in person_ids.items()
            if bare(other.name) == bare(member.name)
            and member.phone in ("", other.phone)
            and member.household in ("", other.household)
        }
        require(len(same) < 2, directory.AMBIGUOUS_NAME, name=member.name)
        person_ids[member] = same.pop() if same else _find_or_add_person(by, place, member, now)
    return person_ids


def _find_or_add_person(by: Actor, place: Place, member: Member, now: datetime) -> int:
    known = directory.find_person(place, member.name, phone=member.phone, household=member.household)
    if known:
        is_checked = (member.phone and known.phone) or (member.household and known.household)
        if (member.phone or member.household) and not is_checked:
            slips.warn(build_message(_TAKEN_AS, name=member.name, person=known.label))
        return known.id
    has_died = any(
        report.row.confirmed
        and overlap(report.place.path, place.path)
        and bare(report.name) == bare(member.name)
        for report in death_queries.list_open()
    )
    require(not has_died or member.phone or member.household, DECEASED, name=member.name)
    if has_died or directory.list_namesakes(place, member.name):
        slips.warn(build_message(NAMESAKE, name=member.name))
    person_id = person_for(by, Newcomer(member.name, phone=member.phone), now)
    if member.household and not activation_queries.list_past_and_present_places(person_id):
        people_actions.keep_secret(person_id, "address", member.household)  # for the roll, once confirmed
    return person_id


def _needs_slip(person_id: int, *, in_office: bool) -> bool:
    """Return whether a person has no password, or one that staff typed, which lapses with their first office."""
    if activation_queries.without_password([person_id]) or rests_on_phone(person_id):
        return True
    return not in_office and office_queries.password_typed_by_other(person_id) is not None


def _check_seats(
    place: Place, members: Sequence[Member], person_ids: Mapping[Member, int], today: date
) -> None:
    seats_taken = Counter(person_ids[member] for member in members)
    for member in members:
        require(seats_taken[person_ids[member]] == 1, rules.LISTED_TWICE, name=member.name)
    for seat, member in zip(seat_queries.seats(place.id, today), members, strict=False):
        if seat.kind != "group":
            entry = people_queries.entry_of(person_ids[member])
            lives_there = entry and entry.place_id == place.id and seat.grid_id in (None, entry.grid_id)
            require(lives_there, rules.OUTSIDE_CONSTITUENCY, name=member.name, seat=seat.name)


def _check_duties(
    place: Place, duties: Sequence[tuple[str, int]], held: Mapping[int, set[str]], today: date
) -> None:
    """Refuse a new duty that must check another which its holder takes or keeps."""
    named_roles = dict(duties)
    for role, person_id in duties:
        present = held.get(person_id, set())
        taken = {duty for duty, holder_id in duties if holder_id == person_id}
        barring = list_barring_terms(person_id, role, place.path, today, None)
        is_relieved = all(term.place_id == place.id and term.role in named_roles for term in barring)
        require(is_relieved and BARRED_BY_LAW.get(role) not in taken, SUPERVISES_ITSELF)
        for other in list_separate_duties(role):
            if role not in present and other in taken | present.difference(named_roles):
                raise Refused(
                    rules.CLASH,
                    name=directory.load_people([person_id])[person_id].name,
                    first=_(ALL_DUTIES[role].label),
                    second=_(ALL_DUTIES[other].label),
                )


def _warn_of_leavers(place: Place, duties: Sequence[tuple[str, int]], now: datetime) -> None:
    """Warn if a duty will have fewer holders, as when only the new one was typed."""
    successors = Counter(role for role, _person_id in duties)
    present = Counter(
        holder.role for holder in people_queries.holders(place.path, now) if holder.path == place.path
    )
    for role, leavers in queries.list_leavers(place, duties, now).items():
        if successors[role] < present[role]:
            names = "、".join(holder.name for holder in leavers)
            slips.warn(build_message(_LEAVERS, names=names, role=build_message(ALL_DUTIES[role].label)))


def _warn_of_misspellings(person_ids: Mapping[Member, int], holder_ids: Collection[int]) -> None:
    new_names = [member.name for member, person_id in person_ids.items() if person_id not in holder_ids]
    for first, second in find_similar_names(new_names, people_queries.names(list(holder_ids)).values()):
        slips.warn(build_message(SIMILAR_NAMES, first=first, second=second))
