"""Fuzzy comparison of names, and keyed hashes for matching names, phone numbers and addresses."""

from __future__ import annotations

from collections.abc import Collection
from difflib import SequenceMatcher

from micro_projects.community.people.queries import vault
from micro_projects.community.people.roll.clue_rules import initials
from micro_projects.community.people.sealed_queries import sealed_fields
from micro_projects.kernel.rare_characters import fold_letters

KINDS = ("name", "phone", "address")


def bare(value: str) -> str:
    """Return only the letters and digits, case- and width-folded, so that ``0755-1`` equals ``０７５５ 1``."""
    return fold_letters(value)


def may_be_one_name(typed: str, known: str) -> bool:
    """Return whether two names could be the same person's: most of the shorter matches, ignoring masks and rare
    characters.

    Names of equal length must also share their pinyin initials, since siblings often differ in one character.
    """
    one, other = bare(typed).replace("某", ""), bare(known).replace("某", "")  # zh only
    agree = sum(block.size for block in SequenceMatcher(None, one, other).get_matching_blocks())
    rare = 0
    if not (one + other).isascii():  # GB 2312 encodes only the common simplified characters
        rare = max(sum(len(c.encode("gb2312", "ignore")) < 2 for c in name) for name in (one, other))
    if one and other and 2 * (agree + rare) <= min(len(one), len(other)):
        return False
    return bool(rare) or one == other or len(one) != len(other) or _read_alike(one, other)


def _read_alike(one: str, other: str) -> bool:
    """Return whether two names share their pinyin initials; true if either has none."""
    these, those = initials(one), initials(other)
    return not (these and those) or bool(these & those)


def mark(kind: str, value: str) -> bytes:
    """Return the keyed hash of a value normalised by `bare`."""
    return vault().index(f"alike:{kind}", bare(value))


def marks_of(person_ids: Collection[int]) -> dict[int, frozenset[tuple[str, bytes]]]:
    """Return the (kind, keyed hash) pairs of each person's name, phone and address, in one query; empty for erased
    people.
    """
    found: dict[int, set[tuple[str, bytes]]] = {person_id: set() for person_id in person_ids}
    for person_id, kind, ciphertext, wrapped in sealed_fields(list(found), KINDS):
        found[person_id].add((kind, mark(kind, vault().open(wrapped, kind, ciphertext))))
    return {person_id: frozenset(marks) for person_id, marks in found.items()}
