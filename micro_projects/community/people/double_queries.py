"""Find people who are probably registered twice although no stored number is equal."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from itertools import combinations

from sqlalchemy import exists, select

from micro_projects.community.people import queries
from micro_projects.community.people.models import PersonSecret, RollEntry
from micro_projects.community.people.roll.blind_index_rules import PART, plain
from micro_projects.community.people.roll.comparison_rules import CurrentResident
from micro_projects.community.people.roll.flat_rules import FlatMatch, compare_flats
from micro_projects.community.people.roll.import_comparison import load_current_residents
from micro_projects.community.people.roll.rules import is_none
from micro_projects.extensions import db


def find_doubles_by_flat() -> Iterator[tuple[int, int]]:
    """Yield pairs of namesakes on one roll whose flats may be the same, unless ID numbers tell them apart."""
    has_number = exists().where(
        PersonSecret.person_id == RollEntry.person_id, PersonSecret.kind == "national_id"
    )
    communities = select(RollEntry.place_id).where(RollEntry.removed_at.is_(None), ~has_number).distinct()
    for community_id in db.session.scalars(communities).all():
        by_name: defaultdict[str, list[CurrentResident]] = defaultdict(list)
        for resident in sorted(load_current_residents(community_id), key=lambda resident: resident.person_id):
            if resident.name and not is_none(resident.household):
                by_name[plain(resident.name)].append(resident)
        for namesakes in by_name.values():
            for one, other in combinations(namesakes, 2):
                if not (one.number and other.number) and (
                    compare_flats(one.household, other.household) is not FlatMatch.DIFFERENT
                ):
                    yield one.person_id, other.person_id


def find_doubles_by_id_form() -> Iterator[tuple[int, int]]:
    """Yield pairs of namesakes of whom one seems to be stored under the 15-digit form of the other's ID number.

    Only the last four digits of that form can be read, and the longer form has them before its check character.
    """
    numbered = db.session.scalars(select(PersonSecret.person_id).filter_by(kind="national_id")).all()
    parts = queries.secrets(numbered, "national_id")
    short_tails = {part for part in parts.values() if len(part) < PART}
    tails = {person_id: part[-5:-1] if len(part) == PART else part for person_id, part in parts.items()}
    suspects = [person_id for person_id, tail in tails.items() if tail in short_tails]
    groups: defaultdict[tuple[str, str], list[int]] = defaultdict(list)
    for person_id, name in sorted(queries.secrets(suspects, "name").items()):
        groups[plain(name), tails[person_id]].append(person_id)
    for group in groups.values():
        for one, other in combinations(group, 2):
            if len(parts[one]) != len(parts[other]):
                yield one, other
