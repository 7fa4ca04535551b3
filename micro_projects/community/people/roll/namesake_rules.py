"""Pure rules for which lines of a list repeat somebody or bring somebody back, and which staff must decide about."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Container, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from micro_projects.community.people.roll.comparison_rules import (
    Comparison,
    CurrentResident,
    ImportedLine,
    simplify_name,
)
from micro_projects.community.people.roll.flat_rules import FlatMatch, compare_flats, folded
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.kernel.refusal import N_

SOMEBODY_ELSE = "new"
"""The answer that a line is none of its candidates."""
LEAVE_OUT = "skip"
"""The answer that somebody who was removed stays off the roll."""
ALL_SAME = "same"
SAME_IF_ALIKE = "alike"
"""With `ALL_SAME`, the answers for all namesakes at once. Here only a phone or a similar flat makes them one person."""
_MOST_NAMESAKES = 30
_REMOVED = N_("“%(name)s”曾被移出名册，请确认是否恢复。")
_UNDECIDED = N_("“%(name)s”可能重复登记，请在导入页面确认是否为同一人。")
_TOO_COMMON = N_("名为“%(name)s”的居民超过%(most)d人，无法区分。请核对姓名列，或为他们填写证件号码。")


class Candidate(NamedTuple):
    """Somebody whom a line may be. `kind` says what `number` is: ``entry``, ``removed``, ``line`` or ``person``."""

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


def answer_for_all(doubt: Doubt, phone: bytes | None) -> str:
    """Return what the answer for all namesakes means for one line with this phone hash; "" if it does not apply."""
    line = doubt.line
    if line.same_as not in (ALL_SAME, SAME_IF_ALIKE) or not is_about_namesakes(doubt):
        return ""
    alike = [
        candidate.answer
        for candidate in doubt.candidates
        if (phone and phone == candidate.phone)
        or compare_flats(line.household, candidate.flat) is not FlatMatch.DIFFERENT
    ]
    return next(iter(alike), doubt.candidates[0].answer if line.same_as == ALL_SAME else SOMEBODY_ELSE)


def is_about_namesakes(doubt: Doubt) -> bool:
    """Return whether a line can only be a listed resident or another line, and no office holder or removed person."""
    return all(candidate.kind in ("entry", "line") for candidate in doubt.candidates)


def drop_repeated_lines(lines: Sequence[RollLine]) -> list[RollLine]:
    """Return the lines without those that say nothing but an earlier line's name, flat and phone."""
    phones: defaultdict[tuple[str, str], set[str]] = defaultdict(set)
    kept = []
    for line in lines:
        earlier_phones = phones[simplify_name(line.name), folded(line.household)]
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
        for official in officials.get(simplify_name(imported.line.name), ())
        if official.answer == imported.line.same_as
    }
    return {key: person_id for person_id, key in keys.items()}


def settle_namesakes(
    comparison: Comparison,
    on_roll: Sequence[CurrentResident],
    officials: Mapping[str, Sequence[Candidate]],
    known: Container[bytes],
    removed: Mapping[bytes, Sequence[Candidate]] | None = None,
) -> tuple[Comparison, list[Doubt]]:
    """Drop the new lines that staff said are listed already, and return a doubt, with a fault, for each undecided one.

    `officials` are the office holders on no roll, by name. `known` holds the keys of lines matched to a person.
    `removed` holds, by line key, the removed entries about which staff have not decided.
    """
    listed: defaultdict[str, list[Candidate]] = defaultdict(list)
    for resident in on_roll:
        listed[simplify_name(resident.name)].append(
            Candidate("entry", resident.entry_id, resident.household, resident.phone, bool(resident.number))
        )
    new = []
    doubts = []
    faults = list(comparison.faults)
    for imported in comparison.new:
        line = imported.line
        namesakes = listed[simplify_name(line.name)]
        if len(namesakes) >= _MOST_NAMESAKES and not imported.number:
            faults.append(line.build_fault(_TOO_COMMON, name=line.name, most=_MOST_NAMESAKES))
            continue
        candidates = [
            each for each in namesakes[:_MOST_NAMESAKES] if not (imported.number and each.has_id_number)
        ]
        if line.same_as == LEAVE_OUT or any(candidate.answer == line.same_as for candidate in candidates):
            continue
        if imported.key not in known:
            candidates += officials.get(simplify_name(line.name), ())
        returning = (removed or {}).get(imported.key, ())
        is_decided = line.same_as == SOMEBODY_ELSE or (
            line.same_as.startswith(("person:", "removed:")) and imported.key in known
        )
        if returning or (candidates and not is_decided):
            doubts.append(Doubt(line, [*returning, *candidates]))
            faults.append(line.build_fault(_REMOVED if returning else _UNDECIDED, name=line.name))
        new.append(imported)
        namesakes.append(Candidate("line", line.line, line.household, imported.phone, bool(imported.number)))
    # a resident whom several lines repeat is paired with none of them, and must not be removed
    answers = {imported.line.same_as for imported in comparison.new}
    gone = [resident for resident in comparison.gone if f"entry:{resident.entry_id}" not in answers]
    same = comparison.same + len(comparison.gone) - len(gone)
    return replace(comparison, new=new, gone=gone, same=same, faults=faults), doubts
