"""Pure rules for a list without ID numbers: which lines repeat somebody, and which staff must decide about."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from micro_projects.community.people.roll.blind_index_rules import plain
from micro_projects.community.people.roll.comparison_rules import Comparison, CurrentResident, ImportedLine
from micro_projects.community.people.roll.flat_rules import FlatMatch, compare_flats, folded
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.kernel.refusal import N_
from micro_projects.tables.rows import Fault

SOMEBODY_ELSE = "new"
"""The answer that a line is none of its candidates."""
_MOST_NAMESAKES = 30
_UNDECIDED = N_("“%(name)s”可能重复登记，请在导入页面确认是否为同一人。")
_TOO_COMMON = N_("名为“%(name)s”的居民超过%(most)d人，无法区分。请核对姓名列，或为他们填写证件号码。")


class Candidate(NamedTuple):
    """Somebody whom a line may be. `kind` says what `number` is: an ``entry``, a ``line`` or a ``person``."""

    kind: str
    number: int
    flat: str = ""
    phone: bytes | None = None
    has_id_number: bool = False

    @property
    def answer(self) -> str:
        """The value of `RollLine.same_as` that chooses this candidate."""
        return f"{self.kind}:{self.number}"


class Doubt(NamedTuple):
    """A new line that may be somebody already listed."""

    line: RollLine
    candidates: Sequence[Candidate]


def drop_repeated_lines(lines: Sequence[RollLine]) -> list[RollLine]:
    """Return the lines without those that say nothing but an earlier line's name, flat and phone."""
    phones: defaultdict[tuple[str, str], set[str]] = defaultdict(set)
    kept = []
    for line in lines:
        earlier_phones = phones[plain(line.name), folded(line.household)]
        if line.national_id or not line.household or line.phone not in earlier_phones:
            kept.append(line)
        earlier_phones |= {line.phone, ""}
    return kept


def link_officials(
    new: Sequence[ImportedLine], officials: Mapping[str, Sequence[Candidate]]
) -> dict[bytes, int]:
    """Return, by line key, the ids of the office holders whom staff recognised; each is used once."""
    keys = {
        official.number: imported.key
        for imported in reversed(new)
        for official in officials.get(plain(imported.line.name), ())
        if official.answer == imported.line.same_as
    }
    return {key: person_id for person_id, key in keys.items()}


def settle_namesakes(
    comparison: Comparison,
    on_roll: Sequence[CurrentResident],
    officials: Mapping[str, Sequence[Candidate]],
    known: Container[bytes],
) -> tuple[Comparison, list[Doubt]]:
    """Drop the new lines that staff said are listed already, and return a doubt, with a fault, for each undecided one.

    `officials` are the office holders on no roll, by name. `known` holds the keys of lines matched to a person.
    """
    listed: defaultdict[str, list[Candidate]] = defaultdict(list)
    for resident in on_roll:
        listed[plain(resident.name)].append(
            Candidate("entry", resident.entry_id, resident.household, resident.phone, bool(resident.number))
        )
    missing = {f"entry:{resident.entry_id}" for resident in comparison.gone}
    new = []
    doubts = []
    faults = list(comparison.faults)
    for imported in comparison.new:
        line = imported.line
        namesakes = listed[plain(line.name)]
        if len(namesakes) >= _MOST_NAMESAKES and not imported.number:
            faults.append(Fault(line.line, _TOO_COMMON, {"name": line.name, "most": _MOST_NAMESAKES}))
            continue
        candidates = list(_filter_candidates(imported, namesakes[:_MOST_NAMESAKES], missing))
        if any(candidate.answer == line.same_as for candidate in candidates):
            continue
        if imported.key not in known:
            candidates += officials.get(plain(line.name), ())
        is_decided = line.same_as == SOMEBODY_ELSE or (
            line.same_as.startswith("person:") and imported.key in known
        )
        if candidates and not is_decided:
            doubts.append(Doubt(line, candidates))
            faults.append(Fault(line.line, _UNDECIDED, {"name": line.name}))
        new.append(imported)
        namesakes.append(Candidate("line", line.line, line.household, imported.phone, bool(imported.number)))
    # a resident whom several lines repeat is paired with none of them, and must not be removed
    answers = {imported.line.same_as for imported in comparison.new}
    gone = [resident for resident in comparison.gone if f"entry:{resident.entry_id}" not in answers]
    same = comparison.same + len(comparison.gone) - len(gone)
    return replace(comparison, new=new, gone=gone, same=same, faults=faults), doubts


def _filter_candidates(
    imported: ImportedLine, namesakes: Sequence[Candidate], missing: Container[str]
) -> Iterator[Candidate]:
    """Yield the namesakes whom a line may be. One who is `missing` from the file may have moved."""
    for namesake in namesakes:
        if not (imported.number and namesake.has_id_number) and (
            namesake.answer in missing
            or (imported.phone and imported.phone == namesake.phone)
            or compare_flats(imported.line.household, namesake.flat) is not FlatMatch.DIFFERENT
        ):
            yield namesake
