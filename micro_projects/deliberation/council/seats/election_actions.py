"""Commands for by-elections (补选): announce, count, certify or void.

Whoever enters the count cannot certify it. The system computes the winner; a tie or no votes makes the by-election
void. A random draw is seeded by a public number and the log's root hash after the candidates were published.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date, datetime

from flask_babel import gettext as _

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.models import File
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.appointments.queries import load_unproven
from micro_projects.community.people.appointments.rules import are_two_people
from micro_projects.community.people.rules import TERM_OF_NO_DAY
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.paper_notices.rules import LONGEST_NOTICE, TIME_TO_REGISTER
from micro_projects.deliberation.council.seats import member_actions, queries
from micro_projects.deliberation.council.seats import rules as seat_rules
from micro_projects.deliberation.council.seats.change_records import add_seat_subject, disclose_about_seat
from micro_projects.deliberation.council.seats.models import ByElection, Candidate, CouncilSeat
from micro_projects.deliberation.council.seats.queries import NamedCandidate
from micro_projects.deliberation.council.seats.rules import BY_ELECTION
from micro_projects.deliberation.council.sessions import rules
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.disclosure.log import writer
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, Refused, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.i18n.messages import build_message

ANNOUNCED = N_(
    "居民议事会第%(number)d席（%(seat)s）补选定于%(on)s在%(venue)s举行，候选人%(n)d人，居民可以到场监督。"
)
ANNOUNCED_LOT = N_(
    "居民议事会第%(number)d席（%(seat)s）补选定于%(on)s在%(venue)s公开抽签，候选人%(n)d人，居民可以到场监督。"
    "公开号码是当场掷六次骰子的点数。"
)
"""Names the source of the draw's number before anyone can know its value."""
_REGISTERED = N_(
    "补录：居民议事会第%(number)d席（%(seat)s）补选于%(noticed)s以纸面方式通知，%(on)s在%(venue)s举行，"
    "候选人%(n)d人；结果经居务监督委员会确认后生效。"
)
CERTIFIED = N_("居民议事会第%(number)d席（%(seat)s）补选结果：%(name)s当选，由居务监督委员会确认。")
VOID = N_("居民议事会第%(number)d席（%(seat)s）的补选无效，须重新举行：%(reason)s")
CALLED_OFF = N_("居民议事会第%(number)d席（%(seat)s）的补选取消：%(reason)s")
SUPERSEDED = N_("议事会已经换届。")
_REINSTATED = N_("原成员已恢复任职。")
TIED = N_("没有一位候选人的票数多于其他所有人。")
SYSTEM_REASONS = (SUPERSEDED, _REINSTATED, TIED)


def announce(
    by: Actor,
    place: Place,
    seat: CouncilSeat,
    how: str,
    held_on: date,
    venue: str,
    until_on: date,
    logins: Sequence[str],
    now: datetime,
    *,
    announced_on: date | None = None,
    scan: StoredUpload | None = None,
) -> ByElection:
    """Create, publish and return a by-election for a vacant seat. `logins` are the candidates' account names.

    One that was already held needs the day and the `scan` of its paper notice. It is counted and certified like
    any other, and its winner sits from then.
    """
    permit(by, "seat.announce", place.id, place.path)
    today = now.astimezone(ZONE).date()
    vacancy = require_found(queries.open_vacancy(seat.id), seat_rules.NOT_VACANT)
    require(queries.running(vacancy.id) is None, seat_rules.BY_ELECTION_RUNS)
    require(how in rules.CHOSEN, refusals.WRONG_CHOICE)
    if held_on > today:
        require(announced_on is None, seat_rules.NOT_YET_HELD)
    else:
        require(how != "lot", seat_rules.DRAWN_ELSEWHERE)
        require(scan, seat_rules.HELD_IN_PAST)
        _check_paper_days(seat, require_found(announced_on, seat_rules.HELD_IN_PAST), held_on, today)
    require(until_on > max(held_on, today), TERM_OF_NO_DAY)
    candidates = _validate_candidates(place, seat, logins, today)
    file = _attach_scan(by, place, scan, now) if scan and announced_on else None
    row = ByElection(
        place_id=place.id,
        seat_id=seat.id,
        vacancy_id=vacancy.id,
        how=how,
        held_on=held_on,
        announced_on=announced_on,
        notice_scan_id=file.id if file else None,
        venue=venue,
        until_on=until_on,
        announced_by=by.id,
        state=BY_ELECTION.start,
        state_since=now,
    )
    db.session.add(row)
    db.session.flush()
    for number, person_id in enumerate(candidates, 1):
        db.session.add(Candidate(by_election_id=row.id, person_id=person_id, number=number))
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "seat.announce", None, now, seat=seat.number, place=place.id, by_election=row.id
    )
    nominees = queries.candidates(row.id)
    days = {"on": {"day": held_on.isoformat()}}
    msgid = ANNOUNCED_LOT if how == "lot" else ANNOUNCED
    paper_facts = {}
    if file:
        msgid = _REGISTERED
        days["noticed"] = {"day": str(announced_on)}
        paper_facts = {"announced_on": str(announced_on), "document": file.sha256.hex()}
    disclose_about_seat(
        "seat.by_election",
        build_message(msgid, number=seat.number, seat=seat.name, venue=venue, n=len(nominees), **days),
        place,
        seat,
        now,
        candidates=[
            {
                "lot_code": nominee.token if how == "lot" else None,
                "number": nominee.row.number,
                "person": mark_person_name(nominee.name),
            }
            for nominee in nominees
        ],
        chosen=how,
        held_on=held_on.isoformat(),
        until_on=until_on.isoformat(),
        venue=venue,
        **paper_facts,
    )
    if how == "lot":
        row.log_root = writer.root(writer.current_log())
        db.session.flush()
    return row


def _check_paper_days(seat: CouncilSeat, announced_on: date, held_on: date, today: date) -> None:
    """The vacancy is no limit, since it counts only from the day on which the leaving was typed."""
    earliest = max(
        today - TIME_TO_REGISTER,
        seat.from_on,
        *(term.from_on for term in queries.terms(seat.id) if term.from_on <= today),
    )
    check_real_day(held_on, today, earliest, seat_rules.HELD_LONG_AGO)
    require(announced_on <= held_on, seat_rules.NOTICE_AFTER_ELECTION)
    check_real_day(announced_on, held_on, held_on - LONGEST_NOTICE)


def _attach_scan(by: Actor, place: Place, scan: StoredUpload, now: datetime) -> File:
    """Store it privately: a screenshot of a group chat shows names."""
    with force_chinese():
        title = _("补选的纸面通知")
    return attach_file(by, scan, None, place.id, place.path, title, now, public=False)


def _validate_candidates(place: Place, seat: CouncilSeat, logins: Sequence[str], on: date) -> list[int]:
    """Return the candidates' person ids in order."""
    require(logins, seat_rules.NO_CANDIDATES)
    sitting = queries.in_office(place.id, on, None)
    person_ids: list[int] = []
    for line, login in enumerate(logins, 1):
        account = people_queries.account(login)
        entry = people_queries.entry_of(account.person_id) if account else None
        is_eligible = entry is not None and entry.place_id == place.id
        if seat.kind == "grid":
            is_eligible = is_eligible and entry is not None and entry.grid_id == seat.grid_id
        if seat.kind == "group":
            is_eligible = account is not None
        person_id = account.person_id if account else 0
        is_new = person_id not in sitting and person_id not in person_ids
        require(is_eligible and is_new, seat_rules.NOT_ELIGIBLE, line=line)
        person_ids.append(person_id)
    return person_ids


def enter_result(
    by: Actor,
    place: Place,
    row: ByElection,
    entitled: int,
    took_part: int,
    votes: Mapping[int, int],
    number: str,
    now: datetime,
    *,
    happened_on: date | None = None,
) -> bool:
    """Enter a by-election's result and find its winner.

    Return False if nobody wins, voiding it. `votes` is by candidate number; a draw uses `number`.
    """
    permit(by, "seat.count", place.id, place.path)
    require(now.astimezone(ZONE).date() >= row.held_on, seat_rules.NOT_HELD_YET)
    require(row.state == "announced", seat_rules.NOT_ITS_TURN)
    row.happened_on = check_real_day(happened_on or row.held_on, now.astimezone(ZONE).date(), row.held_on)
    nominees = queries.candidates(row.id)
    if row.how == "lot":
        require(seat_rules.is_six_dice(number), seat_rules.NOT_SIX_DICE)
        assert row.log_root is not None
        drawn_token = seat_rules.drawn([nominee.token for nominee in nominees], row.log_root, number)
        winner: int | None = next(
            nominee.row.person_id for nominee in nominees if nominee.token == drawn_token
        )
        row.lot_number = number
    else:
        cast = {nominee.row.person_id: votes.get(nominee.row.number, 0) for nominee in nominees}
        require(seat_rules.counts_right(entitled, took_part, list(cast.values())), seat_rules.COUNTS_WRONG)
        for candidate in nominees:
            candidate.row.votes = cast[candidate.row.person_id]
        row.entitled = entitled
        row.took_part = took_part
        winner = seat_rules.winner(cast)
    row.counted_by = by.id
    row.winner_id = winner
    db.session.flush()
    if winner is None:
        _void_election(by, place, row, TIED, now)
        return False
    audit_trail.apply_transition(row, BY_ELECTION, "count", by=by, at=now, place=place.id)
    return True


def certify(by: Actor, place: Place, row: ByElection, now: datetime) -> None:
    """Publish the result and seat the winner; neither the winner nor whoever counted may certify."""
    permit(by, "seat.certify", place.id, place.path)
    require(row.state == "counted", seat_rules.NOT_ITS_TURN)
    if refusal := seat_rules.bar_certifiers(row.counted_by, row.winner_id).get(by.id):
        raise Refused(refusal)
    assert row.winner_id is not None
    row.certified_by = by.id
    audit_trail.apply_transition(row, BY_ELECTION, "certify", by=by, at=now, place=place.id)
    seat = db.session.get_one(CouncilSeat, row.seat_id)
    nominees = queries.candidates(row.id)
    name = next(nominee.name for nominee in nominees if nominee.row.person_id == row.winner_id)
    disclose_about_seat(
        "seat.result",
        build_message(CERTIFIED, number=seat.number, seat=seat.name, name=name),
        place,
        seat,
        now,
        **_build_result_facts(row, nominees),
        certified_by=mark_person_name(by.name),
        winner=mark_person_name(name),
    )
    vacancy = queries.open_vacancy(seat.id)
    today = now.astimezone(ZONE).date()
    since = max(today, vacancy.since_on) if vacancy else today
    assert row.counted_by is not None
    # The winner needs no probation, unless an administrator could have invented the certifier.
    is_second = are_two_people(row.counted_by, by, load_unproven([row.counted_by, by.id], now))
    member_actions.seat_member(
        by,
        place,
        row.winner_id,
        seat,
        row.how,
        from_on=since,
        until_on=row.until_on,
        now=now,
        confirmed_by=by.id if is_second else None,
    )


def void(by: Actor, place: Place, row: ByElection, reason: str, now: datetime) -> None:
    """Void an announced or counted by-election and publish the reason, so that it can be held again."""
    act = "seat.count" if row.state == "announced" else "seat.certify"
    if act == "seat.count":
        permit(by, "seat.count", place.id, place.path)
    else:
        permit(by, "seat.certify", place.id, place.path)
        require(by.id != row.counted_by, seat_rules.SAME_CERTIFIER)
    require(reason, refusals.EMPTY_REASON)
    _void_election(by, place, row, reason, now)


def _void_election(by: Actor, place: Place, row: ByElection, reason: str, now: datetime) -> None:
    """Void a by-election and publish the reason; raises `Refused` if `by` is a candidate in it."""
    nominees = queries.candidates(row.id)
    refusal = seat_rules.OWN_VOID if row.state == "announced" else seat_rules.OWN_ELECTION
    require(all(nominee.row.person_id != by.id for nominee in nominees), refusal)
    _record_void(by, place, row, reason, now)


def void_superseded(by: Actor, place: Place, now: datetime) -> None:
    """Void a community's running by-elections because the whole council was re-elected."""
    for _place, row, _number in queries.waiting_in([place.path]):
        _record_void(by, place, row, SUPERSEDED, now, msgid=CALLED_OFF)


def void_for_reinstatement(by: Actor, place: Place, vacancy_id: int, now: datetime) -> None:
    """Void a vacancy's running by-election, if any, because the member is back."""
    if row := queries.running(vacancy_id):
        _record_void(by, place, row, _REINSTATED, now, msgid=CALLED_OFF)


def _record_void(
    by: Actor, place: Place, row: ByElection, reason: str, now: datetime, msgid: str = VOID
) -> None:
    nominees = queries.candidates(row.id)
    row.reason = reason
    audit_trail.apply_transition(row, BY_ELECTION, "void", by=by, at=now, place=place.id)
    seat = db.session.get_one(CouncilSeat, row.seat_id)
    if reason not in SYSTEM_REASONS:
        add_seat_subject(place, seat)
    disclose_about_seat(
        "seat.by_election_void",
        build_message(msgid, number=seat.number, seat=seat.name, reason=reason),
        place,
        seat,
        now,
        **_build_result_facts(row, nominees),
        reason=mark_user_text(reason),
    )


def _build_result_facts(row: ByElection, nominees: Sequence[NamedCandidate]) -> dict[str, object]:
    return {
        "chosen": row.how,
        "counts": [
            {
                "number": nominee.row.number,
                "person": mark_person_name(nominee.name),
                "votes": nominee.row.votes,
            }
            for nominee in nominees
        ],
        "entitled": row.entitled,
        "held_on": (row.happened_on or row.held_on).isoformat(),
        "log_root": row.log_root.hex() if row.log_root else None,
        "lot_number": row.lot_number,
        "took_part": row.took_part,
    }
