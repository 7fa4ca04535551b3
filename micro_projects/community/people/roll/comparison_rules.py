"""Pure comparison of an imported roll with the current one: who is new, gone, moved or changed.

People are matched by ID number. If it is missing or different, they are matched by name together with the
household, or with the phone number and, where known, the birth date.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from micro_projects.community.people.roll.clue_rules import PART, part_of, plain
from micro_projects.community.people.roll.rules import RollLine, is_none
from micro_projects.kernel.refusal import N_
from micro_projects.tables.rows import Fault

NO_NUMBER = N_("没有证件号码，名册上也没有同名同户的人；新列入的居民要填证件号码。")
NUMBER_OF_ANOTHER = N_(
    "名册上同名的那一位不是这个证件号码，它登记在另一个人名下。请核对证件；同一个人登记了两次的，请先把名册上那一条移出。"
)
MISTYPED = 2
"""Characters of the birth date and last four digits that may differ in a miscopied ID number."""
NAME, NUMBER, PHONE, MOVED = "name", "national_id", "phone", "moved"


@dataclass(frozen=True, slots=True)
class Standing:
    """A current resident. `number` (the ID number) and `phone` are keyed hashes."""

    entry_id: int
    person_id: int
    name: str
    number: bytes | None
    phone: bytes | None
    part: str
    household: str
    grid_id: int | None
    age_band: str | None
    sex: str | None


@dataclass(frozen=True, slots=True)
class Brought:
    """A line of the file with the hashes of its ID and phone numbers, None where blank."""

    line: RollLine
    number: bytes | None
    phone: bytes | None


@dataclass(frozen=True, slots=True)
class Changed:
    """A matched resident and what differs: a set of `NAME`, `NUMBER`, `PHONE` and `MOVED`."""

    was: Standing
    now: Brought
    what: frozenset[str]


@dataclass(frozen=True, slots=True)
class Comparison:
    """The differences between a file and a roll."""

    new: list[Brought]
    gone: list[Standing]
    changed: list[Changed]
    older: list[Changed]
    """Residents with only a new age band or previously unknown details; updated but not reported."""
    same: int
    faults: list[Fault]

    @property
    def corrected(self) -> list[Changed]:
        """Return the residents whose name, ID number or phone differs in the imported roll, leaving out those who
        only moved.
        """
        return [one for one in self.changed if one.what != {MOVED}]

    def of(self, what: str) -> list[Changed]:
        """Return the residents whose change in the imported roll includes `what` (`NAME`, `NUMBER`, `PHONE` or
        `MOVED`).
        """
        return [one for one in self.changed if what in one.what]


def compare(brought: Sequence[Brought], standing: Sequence[Standing]) -> Comparison:
    """Match the file's lines to the current residents and classify the differences."""
    pairs, new, left = _by_number(brought, standing)
    for fits in (_is_same, _may_be_same):
        again, new, left = _by_name(new, left, fits)
        pairs += again
    found = Comparison([], left, [], [], 0, [])
    for one in new:
        if one.number is None:
            found.faults.append(Fault(one.line.line, NO_NUMBER))
        else:
            found.new.append(one)
    same = 0
    for was, now in pairs:
        what = _what_changed(was, now)
        if what:
            found.changed.append(Changed(was, now, what))
        elif _grew(was, now):
            found.older.append(Changed(was, now, what))
        else:
            same += 1
    return replace(found, same=same)


_Pairs = list[tuple[Standing, Brought]]


def _by_number(
    brought: Sequence[Brought], standing: Sequence[Standing]
) -> tuple[_Pairs, list[Brought], list[Standing]]:
    """Pair imported lines and current residents by ID number; return (pairs, unmatched lines, unmatched residents)."""
    there = {one.number: one for one in standing if one.number}
    pairs = [(there[one.number], one) for one in brought if one.number in there]
    met = {was.entry_id for was, _ in pairs}
    new = [one for one in brought if one.number not in there]
    return pairs, new, [one for one in standing if one.entry_id not in met]


def _by_name(
    new: Sequence[Brought], left: Sequence[Standing], fits: Callable[[Standing, Brought], bool]
) -> tuple[_Pairs, list[Brought], list[Standing]]:
    """Pair imported lines with residents of the same name where `fits` gives a unique match; return (pairs,
    unmatched lines, unmatched residents).
    """
    if not left:
        return [], [*new], []
    named = defaultdict(list)
    for was in left:
        named[plain(was.name)].append(was)
    meant: Mapping[int, list[Standing]] = {
        n: [was for was in named[plain(one.line.name)] if fits(was, one)] for n, one in enumerate(new)
    }
    wanted = Counter(was.entry_id for fitting in meant.values() for was in fitting)
    sure = {n: fit[0] for n, fit in meant.items() if len(fit) == 1 and wanted[fit[0].entry_id] == 1}
    met = {was.entry_id for was in sure.values()}
    return (
        [(was, new[n]) for n, was in sure.items()],
        [one for n, one in enumerate(new) if n not in sure],
        [was for was in left if was.entry_id not in met],
    )


def _is_same(was: Standing, now: Brought) -> bool:
    """Return whether a resident and a line with the same name are one person whose ID number was missing or
    miscopied.
    """
    part = part_of(now.line.national_id) if now.number else ""
    dated = len(was.part) == PART == len(part)
    same_phone = bool(was.phone) and was.phone == now.phone
    if dated and was.part[:8] == part[:8] and same_phone:
        return True
    if is_none(was.household) and (now.number or now.phone) and not (dated or same_phone):
        return False  # a name alone must not change an account's ID or phone number
    return plain(was.household) == plain(now.line.household) and may_be_one(was.part, part)


def may_be_one(part: str, other: str) -> bool:
    """Return whether two partial ID numbers could be one person's, allowing for `MISTYPED` copying errors."""
    dated = len(part) == PART == len(other)
    return not dated or sum(a != b for a, b in zip(part, other, strict=True)) <= MISTYPED


def _may_be_same(was: Standing, now: Brought) -> bool:
    """Return whether a resident without an ID number matches the line, also by phone alone; tried last, as families
    share one.
    """
    return was.number is None and (_is_same(was, now) or (bool(was.phone) and was.phone == now.phone))


def _what_changed(was: Standing, now: Brought) -> frozenset[str]:
    """Return which of `NAME`, `NUMBER`, `PHONE` and `MOVED` differ between a resident and their line."""
    line = now.line
    return frozenset(
        _true(
            (NAME, plain(was.name) != plain(line.name)),
            (NUMBER, now.number is not None and was.number != now.number),
            (PHONE, now.phone is not None and was.phone != now.phone),
            (MOVED, was.household != line.household or line.grid_id not in (None, was.grid_id)),
        )
    )


def _true(*told: tuple[str, bool]) -> Iterable[str]:
    """Yield the labels whose condition is true."""
    return (what for what, is_so in told if is_so)


def _grew(was: Standing, now: Brought) -> bool:
    """Return whether an imported line gives a resident another age band, sex or partial ID number than the stored
    one.
    """
    line = now.line
    known = part_of(line.national_id) if now.number else ""
    return (
        line.age_band not in (None, was.age_band)
        or line.sex not in (None, was.sex)
        or (bool(known) and known != was.part)
    )
