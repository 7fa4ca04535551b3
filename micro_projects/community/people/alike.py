"""Whether two are alike in a name, a telephone or an address: compared by keyed hashes, nothing is read in clear."""

from __future__ import annotations

from collections.abc import Collection
from difflib import SequenceMatcher
from unicodedata import normalize

from micro_projects.community.people.queries import vault
from micro_projects.community.people.roll.clue_rules import initials
from micro_projects.community.people.sealed_queries import sealed_fields

KINDS = ("name", "phone", "address")


def bare(value: str) -> str:
    """Without spaces, marks, width and case: ``0755-1`` and ``０７５５ 1`` are the same."""
    return "".join(c for c in normalize("NFKC", value).casefold() if c.isalnum())


def may_be_one_name(typed: str, known: str) -> bool:
    """Whether most of the shorter name agrees with the other. Masks and other ways of writing agree with anything.

    Two whole names of one length must also be read with the same initials: brothers differ in one character.
    """
    one, other = bare(typed).replace("某", ""), bare(known).replace("某", "")  # zh only
    agree = sum(block.size for block in SequenceMatcher(None, one, other).get_matching_blocks())
    rare = 0
    if not (one + other).isascii():  # GB 2312 has two bytes for the common simplified characters alone
        rare = max(sum(len(c.encode("gb2312", "ignore")) < 2 for c in name) for name in (one, other))
    if one and other and 2 * (agree + rare) <= min(len(one), len(other)):
        return False
    return bool(rare) or one == other or len(one) != len(other) or _read_alike(one, other)


def _read_alike(one: str, other: str) -> bool:
    these, those = initials(one), initials(other)
    return not (these and those) or bool(these & those)


def mark(kind: str, value: str) -> bytes:
    """The keyed hash of a value, as `bare` leaves it."""
    return vault().index(f"alike:{kind}", bare(value))


def marks_of(person_ids: Collection[int]) -> dict[int, frozenset[tuple[str, bytes]]]:
    """By person, the marks of what is known of them: one statement. Erased people have none."""
    found: dict[int, set[tuple[str, bytes]]] = {person_id: set() for person_id in person_ids}
    for person_id, kind, ciphertext, wrapped in sealed_fields(list(found), KINDS):
        found[person_id].add((kind, mark(kind, vault().open(wrapped, kind, ciphertext))))
    return {person_id: frozenset(marks) for person_id, marks in found.items()}
