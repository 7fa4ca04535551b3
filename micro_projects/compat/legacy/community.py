"""Former definitions of `micro_projects.community`."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from typing import IO
from unicodedata import normalize

from sqlalchemy import select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.files import decoder_sandbox, rules
from micro_projects.community.files.exif import NOTHING, ExifData, parse_tags
from micro_projects.community.files.models import File
from micro_projects.community.files.rules import NOT_A_PHOTO
from micro_projects.community.people import queries
from micro_projects.community.people.activation.message_actions import record_delivery
from micro_projects.community.people.identity import Newcomer
from micro_projects.community.people.models import Account
from micro_projects.community.people.requests import rules as request_rules
from micro_projects.community.people.requests.join_rules import ChatLine
from micro_projects.community.people.roll import import_actions, import_comparison, import_encryption
from micro_projects.community.people.roll import rules as roll_rules
from micro_projects.community.people.roll.file_columns import ROLL
from micro_projects.community.people.roll.file_parser import ParsedRoll, read
from micro_projects.community.people.roll.flat_rules import folded
from micro_projects.community.people.roll.household_rules import prefix_door_number
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.community.people.staff_import import TABLE
from micro_projects.community.places.calendar_rules import Period
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.chinese import to_simplified
from micro_projects.kernel.refusal import N_, Refused
from micro_projects.kernel.subject import Subject
from micro_projects.tables.rows import Fault
from micro_projects.web.access import permit

# From community.files.exif


def told(stream: IO[bytes]) -> ExifData:
    """Return the EXIF details of the photo in `stream` (`NOTHING` if it is not a photo), and rewind the stream."""
    try:
        return parse_tags(decoder_sandbox.read_exif(stream.read(rules.MOST_BYTES)))
    except Refused:
        return NOTHING
    finally:
        stream.seek(0)


# From community.files.queries


def of_subject(subject_id: int, *, public_only: bool = True) -> Sequence[File]:
    """Return a subject's files, oldest first."""
    query = select(File).where(File.subject_id == subject_id)
    if public_only:
        query = query.where(File.public)
    return db.session.scalars(query.order_by(File.id)).all()


# From community.files.rules

HEIC = replace(NOT_A_PHOTO, code="heic")
"""For programs of the first release, which rejected HEIC photos."""


# From community.journal.queries


def took_part(person_id: int, ref: Subject) -> bool:
    """Return whether the audit trail has any entry by this person on the subject."""
    query = select(AuditEntry.id).where(
        AuditEntry.subject_id == ref.id,
        AuditEntry.subject_kind == ref.kind,
        AuditEntry.person_id == person_id,
    )
    return db.session.scalar(query.limit(1)) is not None


# From community.people.account_file

SAMPLE = TABLE.sample

COLUMNS = TABLE.headings

NEEDED = ("name", "login", "role", "place", "from")
"""Required columns for `csv_file.rows`, which leaves dates as text."""


# From community.people.activation.message_actions


def note(activation_id: int, now: datetime, *, arrived: bool) -> None:
    """Record whether an activation message was delivered.

    An undelivered code is cancelled so that a slip can replace it.
    """
    record_delivery([activation_id], now, arrived=arrived)


# From community.people.requests.actions

RENEWED = N_("您的密码刚刚凭姓名、证件号码和手机号重设过。不是您本人，请马上带身份证到社区服务窗口。")
"""No longer sent; notifications stored by earlier releases still need its translation."""


def get_in(
    by: Actor, person_id: int, said: Newcomer, login: str, password_hash: str, origin: str, now: datetime
) -> Account:
    """Always raise `Refused`; retained for existing callers. Use `send_code` or `ask`.

    Name, ID number and phone number are known to relatives, so they must not be enough to set a password.
    """
    raise Refused(request_rules.PROOF_NEEDED)


# From community.people.roll.actions


def import_roll(by: Actor, place: Place, lines: Sequence[RollLine], now: datetime) -> int:
    """Check the actor's permission, add all `lines` to a community's roll atomically, and return their count."""
    permit(by, "people.import_roll", place.id, place.path)
    return enrol_all(by, place, lines, now)


def enrol_all(by: Actor, place: Place, lines: Sequence[RollLine], now: datetime) -> int:
    """Add `lines` to the roll without a permission check, reusing known people, and return their count.

    Raises `Refused` if anyone is already on a roll.
    """
    known = queries.find_by_national_ids([line.national_id for line in lines])
    there = queries.rolls_of(list(known.values()))
    listed = {number: there[person] for number, person in known.items() if person in there}
    faults = already(lines, listed, place.id)
    if faults:
        raise Refused(roll_rules.WRONG_ROLL, count=len(faults))
    ready = import_encryption.prepare_import(
        import_comparison.compare_with_roll(place, lines, by), leave=False, arrivals=False
    )
    import_actions.renew(by, ready, now)
    return len(lines)


# From community.people.roll.file


def check(place: Place, data: bytes, now: datetime) -> ParsedRoll:
    """Check a roll of new people: anyone without an ID number, or already on a roll, is a fault."""
    checked = read(place, data, now)
    lines = checked.lines
    known = queries.find_by_national_ids([line.national_id for line in lines if line.national_id])
    there = queries.rolls_of(list(known.values()))
    listed = {number: there[person] for number, person in known.items() if person in there}
    faults = [
        *checked.faults,
        *roll_rules.without_number(lines),
        *already(lines, listed, place.id),
    ]
    return replace(checked, faults=sorted(faults, key=lambda fault: fault.line))


# From community.people.roll.rules

ROLL_COLUMNS = ROLL.headings
ROLL_NEEDED = ROLL.needed

_HERE = N_("此人已在本社区名册中。")

_ELSEWHERE = N_("此人已列入%(place)s名册，每人只能列入一个社区的名册。")


def already(lines: Sequence[RollLine], listed: Mapping[str, tuple[int, str]], place_id: int) -> list[Fault]:
    """Return a fault for each line whose person is already on a roll.

    `listed` maps ID numbers to that roll's area (id, name).
    """
    faults = []
    for line in lines:
        if line.national_id in listed:
            there, name = listed[line.national_id]
            facts = {} if there == place_id else {"place": name}
            faults.append(Fault(line.line, _HERE if there == place_id else _ELSEWHERE, facts))
    return faults


# From community.places.calendar_rules


def never_shorter(kept: Period, fresh: Period) -> Period:
    """Merge a stored notice period with one recomputed after a calendar change, taking the later of each deadline.

    Raises `ValueError` if their starts differ.
    """
    if kept.starts != fresh.starts:
        raise ValueError("two periods of different notices")
    return replace(
        fresh,
        ends=max(kept.ends, fresh.ends),
        gate_confirmed=max(kept.gate_confirmed, fresh.gate_confirmed),
        gate_unconfirmed=max(kept.gate_unconfirmed, fresh.gate_unconfirmed),
        last_day=max(kept.last_day, fresh.last_day),
    )


# From community.places.models

LEVELS = ("district", "subdistrict", "community", "grid")


def _build_name_pattern(name: str) -> re.Pattern[str]:
    letters = r"\s*".join(map(re.escape, "".join(to_simplified(normalize("NFKC", name)).split())))
    return re.compile(rf"(?<![^\W\d_]){letters}(?![^\W\d_])", re.IGNORECASE)


def names_applicant(line: ChatLine, name: str) -> bool:
    """Return whether a chat line gives this name as a word of its own."""
    return bool(_build_name_pattern(name).search(line.words))


def is_plain(line: ChatLine, name: str, flat: str) -> bool:
    """Return whether a chat line holds only numbering, the name, the flat and the ready line's own words."""
    words = re.sub(r"^\(?[0-9]{1,4}(?:[.、):]| (?![0-9]))", "", line.words)
    own_words = re.compile("核对号|check number|[,:;.。、]", re.IGNORECASE)  # zh only
    rest = own_words.sub(" ", _build_name_pattern(name).sub(" ", words, count=1)).strip()
    return not rest or folded(rest) == folded(own_words.sub(" ", to_simplified(flat)).strip())


# From community.people.roll.household_rules


def with_buildings(lines: Iterable[RollLine]) -> Iterator[RollLine]:
    """Yield the lines with the estate, building and staircase prefixed to their door numbers.

    A repeated door without those columns takes the previous row's, as the cells were probably merged.
    """
    previous = ("", "")
    for line in lines:
        door = line.household
        is_repeated = door == previous[0] and not any(line.home[:3])
        full_number = previous[1] if is_repeated else prefix_door_number(door, line.home)
        previous = (door, full_number)
        if (
            full_number != door
            and len(full_number) <= roll_rules.LONGEST_HOUSEHOLD
            and not roll_rules.is_none(door)
        ):
            yield replace(line, household=full_number, door=door)
        else:
            yield replace(line, bare=True) if re.fullmatch("[0-9]+[室房号]?", door) else line  # zh only
