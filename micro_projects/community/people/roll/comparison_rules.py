"""Pure comparison of an imported roll with the current one: who is new, gone, moved or changed.

People are matched by ID number. If it is missing or different, they are matched by name together with the
household, or with the phone number and, where known, the birth date.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from micro_projects.community.people.roll.blind_index_rules import PART, part_of, plain
from micro_projects.community.people.roll.flat_rules import folded
from micro_projects.community.people.roll.rules import RollLine, is_none
from micro_projects.kernel.chinese import to_simplified
from micro_projects.kernel.refusal import N_
from micro_projects.tables.rows import Fault

NO_NUMBER = N_("未填写证件号码，名册中也无同名同户的居民。新增居民须填写证件号码。")
NUMBER_OF_ANOTHER = N_(
    "该证件号码已登记在他人名下，与名册中的同名居民不符。请核对证件；如属重复登记，请先移出名册中的该条记录。"
)
MISTYPED = 2
"""Characters of the birth date and last four digits that may differ in a miscopied ID number."""
NAME = "name"
NUMBER = "national_id"
PHONE = "phone"
MOVED = "moved"


@dataclass(frozen=True, slots=True)
class CurrentResident:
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
class ImportedLine:
    """A line of the file with the hashes of its ID and phone numbers, None where blank."""

    line: RollLine
    number: bytes | None
    phone: bytes | None

    @property
    def key(self) -> bytes:
        """What identifies the line within its file: the hash of its ID number, or else its row."""
        return self.number or f"row {self.line.label}".encode()


@dataclass(frozen=True, slots=True)
class ResidentChange:
    """A matched resident and what differs: a set of `NAME`, `NUMBER`, `PHONE` and `MOVED`."""

    was: CurrentResident
    now: ImportedLine
    what: frozenset[str]


@dataclass(frozen=True, slots=True)
class Comparison:
    new: list[ImportedLine]
    gone: list[CurrentResident]
    changed: list[ResidentChange]
    older: list[ResidentChange]
    """Residents with only a new age band or previously unknown details; updated but not reported."""
    same: int
    faults: list[Fault]

    @property
    def corrected(self) -> list[ResidentChange]:
        """Return those whose name, ID number or phone differs, leaving out those who only moved."""
        return [change for change in self.changed if change.what != {MOVED}]

    def of(self, what: str) -> list[ResidentChange]:
        """Return the residents whose change includes `what` (`NAME`, `NUMBER`, `PHONE` or `MOVED`)."""
        return [change for change in self.changed if what in change.what]


def simplify_name(name: str) -> str:
    """Return the form in which names are compared: their letters, in simplified characters."""
    return plain(to_simplified(name))


def compare(
    brought: Sequence[ImportedLine], standing: Sequence[CurrentResident], *, needs_id_number: bool = True
) -> Comparison:
    """Match the file's lines to the current residents and classify the differences."""
    pairs, new, unmatched = _pair_by_id_number(brought, standing)
    for fits in (_is_same_person, _may_be_same_person, _is_recognized):
        name_pairs, new, unmatched = _pair_by_name(new, unmatched, fits)
        pairs += name_pairs
    comparison = Comparison([], unmatched, changed=[], older=[], same=0, faults=[])
    for newcomer in new:
        if newcomer.number is None and needs_id_number:
            comparison.faults.append(newcomer.line.build_fault(NO_NUMBER))
        else:
            comparison.new.append(newcomer)
    unchanged_count = 0
    for resident, imported in pairs:
        changed_fields = _find_changed_fields(resident, imported)
        if changed_fields:
            comparison.changed.append(ResidentChange(resident, imported, changed_fields))
        elif _has_new_demographics(resident, imported):
            comparison.older.append(ResidentChange(resident, imported, changed_fields))
        else:
            unchanged_count += 1
    return replace(comparison, same=unchanged_count)


_Pairs = list[tuple[CurrentResident, ImportedLine]]


def _pair_by_id_number(
    imported_lines: Sequence[ImportedLine], residents: Sequence[CurrentResident]
) -> tuple[_Pairs, list[ImportedLine], list[CurrentResident]]:
    """Pair imported lines and current residents by ID number; return (pairs, unmatched lines, unmatched residents)."""
    by_number = {resident.number: resident for resident in residents if resident.number}
    pairs = [
        (by_number[imported.number], imported) for imported in imported_lines if imported.number in by_number
    ]
    matched_ids = {resident.entry_id for resident, _ in pairs}
    new = [imported for imported in imported_lines if imported.number not in by_number]
    return pairs, new, [resident for resident in residents if resident.entry_id not in matched_ids]


def _pair_by_name(
    imported_lines: Sequence[ImportedLine],
    residents: Sequence[CurrentResident],
    fits: Callable[[CurrentResident, ImportedLine], bool],
) -> tuple[_Pairs, list[ImportedLine], list[CurrentResident]]:
    """Return (pairs, unmatched lines, unmatched residents); a pair needs a unique match by `fits`."""
    if not residents:
        return [], [*imported_lines], []
    by_name = defaultdict(list)
    for resident in residents:
        by_name[simplify_name(resident.name)].append(resident)
    candidates: Mapping[int, list[CurrentResident]] = {
        index: [
            resident for resident in by_name[simplify_name(imported.line.name)] if fits(resident, imported)
        ]
        for index, imported in enumerate(imported_lines)
    }
    match_counts = Counter(resident.entry_id for fitting in candidates.values() for resident in fitting)
    unique_matches = {
        index: fit[0]
        for index, fit in candidates.items()
        if len(fit) == 1 and match_counts[fit[0].entry_id] == 1
    }
    matched_ids = {resident.entry_id for resident in unique_matches.values()}
    return (
        [(resident, imported_lines[index]) for index, resident in unique_matches.items()],
        [imported for index, imported in enumerate(imported_lines) if index not in unique_matches],
        [resident for resident in residents if resident.entry_id not in matched_ids],
    )


def _is_same_person(resident: CurrentResident, now: ImportedLine) -> bool:
    """Return whether two namesakes are one person whose ID number was missing or miscopied."""
    part = part_of(now.line.national_id) if now.number else ""
    dated = len(resident.part) == PART == len(part)
    same_phone = bool(resident.phone) and resident.phone == now.phone
    if dated and resident.part[:8] == part[:8] and same_phone:
        return True
    if is_none(resident.household) and (now.number or now.phone) and not (dated or same_phone):
        return False  # a name alone must not change an account's ID or phone number
    flat = now.line.household
    is_same_flat = plain(resident.household) == plain(flat) or folded(resident.household) == folded(flat)
    return is_same_flat and may_be_one(resident.part, part)


def _is_recognized(resident: CurrentResident, now: ImportedLine) -> bool:
    """Return whether staff said that the line is this resident, and no ID number contradicts them."""
    return now.line.same_as == f"entry:{resident.entry_id}" and not (resident.number and now.number)


def may_be_one(part: str, other: str) -> bool:
    """Return whether two partial ID numbers could be one person's, allowing for `MISTYPED` copying errors."""
    dated = len(part) == PART == len(other)
    return (
        not dated
        or sum(digit != other_digit for digit, other_digit in zip(part, other, strict=True)) <= MISTYPED
    )


def _may_be_same_person(resident: CurrentResident, now: ImportedLine) -> bool:
    """Match a resident with no ID number, even by phone alone; it comes last, as families share one."""
    return resident.number is None and (
        _is_same_person(resident, now) or (bool(resident.phone) and resident.phone == now.phone)
    )


def _find_changed_fields(resident: CurrentResident, imported: ImportedLine) -> frozenset[str]:
    line = imported.line
    return frozenset(
        _filter_true_labels(
            (NAME, plain(resident.name) != plain(line.name)),
            (NUMBER, imported.number is not None and resident.number != imported.number),
            (PHONE, imported.phone is not None and resident.phone != imported.phone),
            (MOVED, resident.household != line.household or line.grid_id not in (None, resident.grid_id)),
        )
    )


def _filter_true_labels(*pairs: tuple[str, bool]) -> Iterable[str]:
    return (label for label, condition in pairs if condition)


def _has_new_demographics(resident: CurrentResident, imported: ImportedLine) -> bool:
    """Return whether the line changes the age band, sex or partial ID number."""
    line = imported.line
    partial_id = part_of(line.national_id) if imported.number else ""
    return (
        line.age_band not in (None, resident.age_band)
        or line.sex not in (None, resident.sex)
        or (bool(partial_id) and partial_id != resident.part)
    )
