"""Fuzzy comparison of names, and keyed hashes for matching names, phone numbers and addresses."""

from __future__ import annotations

from collections.abc import Collection
from difflib import SequenceMatcher
from functools import lru_cache

from micro_projects.community.people.encrypted_field_queries import sealed_fields
from micro_projects.community.people.queries import vault
from micro_projects.community.people.roll.blind_index_rules import initials
from micro_projects.kernel.chinese import to_simplified
from micro_projects.kernel.rare_characters import fold_letters

KINDS = ("name", "phone", "address")


def bare(value: str) -> str:
    """Return only the letters and digits, case- and width-folded, so that ``0755-1`` equals ``０７５５ 1``."""
    return fold_letters(value)


@lru_cache(maxsize=4096)
def fold_name(name: str) -> str:
    """Return a `bare` name in simplified characters."""
    return bare(to_simplified(name))


@lru_cache(maxsize=4096)
def spell_name(name: str) -> str:
    """Return a name's pinyin without tones, which names that sound alike share."""
    from pypinyin import lazy_pinyin  # imported lazily to keep start-up fast

    return "".join(lazy_pinyin(fold_name(name)))


def may_be_one_name(typed: str, known: str) -> bool:
    """Return whether two names could be the same person's: most of the shorter matches, ignoring masks and rare
    characters.

    Names of equal length must also share their pinyin initials, since siblings often differ in one character.
    """
    name_a = bare(typed).replace("某", "")  # zh only
    name_b = bare(known).replace("某", "")  # zh only
    matching_count = sum(block.size for block in SequenceMatcher(None, name_a, name_b).get_matching_blocks())
    rare_count = 0
    if not (name_a + name_b).isascii():  # GB 2312 encodes only the common simplified characters
        rare_count = max(
            sum(len(char.encode("gb2312", "ignore")) < 2 for char in name) for name in (name_a, name_b)
        )
    if name_a and name_b and 2 * (matching_count + rare_count) <= min(len(name_a), len(name_b)):
        return False
    return (
        bool(rare_count)
        or name_a == name_b
        or len(name_a) != len(name_b)
        or _have_same_initials(name_a, name_b)
    )


def _have_same_initials(name_a: str, name_b: str) -> bool:
    """Return whether two names share their pinyin initials; true if either has none."""
    initials_a = initials(name_a)
    initials_b = initials(name_b)
    return not (initials_a and initials_b) or bool(initials_a & initials_b)


def mark(kind: str, value: str) -> bytes:
    """Return the keyed hash of a value normalised by `bare`."""
    return vault().index(f"alike:{kind}", bare(value))


def marks_of(person_ids: Collection[int]) -> dict[int, frozenset[tuple[str, bytes]]]:
    """Return (kind, keyed hash) pairs for name, phone and address; erased people have none."""
    marks_by_person: dict[int, set[tuple[str, bytes]]] = {person_id: set() for person_id in person_ids}
    for person_id, kind, ciphertext, wrapped in sealed_fields(list(marks_by_person), KINDS):
        if value := vault().open(wrapped, kind, ciphertext):
            marks_by_person[person_id].add((kind, mark(kind, value)))
    return {person_id: frozenset(marks) for person_id, marks in marks_by_person.items()}
