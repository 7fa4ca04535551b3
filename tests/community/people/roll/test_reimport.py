"""Reimporting a roll applies exactly its additions, removals, moves and changes, atomically."""

from __future__ import annotations

from dataclasses import replace

import pytest
from sqlalchemy import select

from builders.rolls import roll_lines
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import queries
from micro_projects.community.people.models import Person, RollEntry
from micro_projects.community.people.roll import (
    import_actions,
    import_comparison,
    import_encryption,
    importer,
    search,
)
from micro_projects.community.people.roll.blind_index_rules import part_of
from micro_projects.community.people.roll.comparison_rules import CurrentResident, ImportedLine, compare
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.lookups import list_roll_entries

YANG = RollLine(3, "杨军", "999999196903077224", "13867962541", "2栋0102", None, "50_64", "female")
FAN = RollLine(4, "范飞怡", "999999198601155003", "", "3栋0103", None, "35_49", "female")
FANG = RollLine(5, "方云华", "999999195901232740", "13888981279", "4栋0104", None, "65_up", "female")


def existing_entry(line, key=1, **other):
    """Somebody on the roll as this line said it."""
    known = CurrentResident(
        key,
        key,
        line.name,
        line.national_id.encode(),
        line.phone.encode() or None,
        part_of(line.national_id),
        line.household,
        line.grid_id,
        line.age_band,
        line.sex,
    )
    return replace(known, **other)


def imported_row(line):
    return ImportedLine(line, line.national_id.encode() or None, line.phone.encode() or None)


def differences(line, was):
    """What a comparison of one with one says."""
    found = compare([imported_row(line)], [was])
    return [
        *(["new"] if found.new else []),
        *(["gone"] if found.gone else []),
        *(sorted(found.changed[0].what) if found.changed else []),
        *(["fault"] if found.faults else []),
    ]


@pytest.mark.parametrize(
    ("line", "was", "what"),
    [
        (YANG, existing_entry(YANG), []),
        (replace(YANG, household="9栋0901"), existing_entry(YANG), ["moved"]),
        (replace(YANG, phone="13900000000"), existing_entry(YANG), ["phone"]),
        (replace(YANG, phone=""), existing_entry(YANG), []),
        (replace(YANG, name="杨君"), existing_entry(YANG), ["name"]),
        # the number was copied wrongly, or is missing: the same name in the same household
        (replace(YANG, national_id="999999196903077216"), existing_entry(YANG), ["national_id"]),
        (replace(YANG, national_id=""), existing_entry(YANG), []),
        (YANG, existing_entry(YANG, number=None, part=""), ["national_id"]),
        # moved, and the last digits copied wrongly: birthday and telephone are the same
        (
            replace(YANG, national_id="999999196903079999", household="9栋"),
            existing_entry(YANG),
            ["moved", "national_id"],
        ),
        # father and son of one name in one household are two
        (replace(YANG, national_id="999999199508139999"), existing_entry(YANG), ["new", "gone"]),
        # somebody of that name elsewhere
        (
            replace(YANG, national_id="999999199508139999", household="8栋"),
            existing_entry(YANG),
            ["new", "gone"],
        ),
        (replace(YANG, national_id="", household="8栋"), existing_entry(YANG), ["gone", "fault"]),
    ],
)
def test_reimport_matches_rows_to_existing_residents(line, was, what):
    assert differences(line, was) == what


@pytest.mark.parametrize("none", ["", "集体户"])
@pytest.mark.parametrize(
    ("number", "phone", "had", "what"),
    [
        ("E7654321", "13900000000", "E1234567", ["new", "gone"]),
        (YANG.national_id, "", "", ["new", "gone"]),
        ("", "13900000000", YANG.national_id, ["gone", "fault"]),
        ("", "", YANG.national_id, []),
        ("E7654321", YANG.phone, "E1234567", ["national_id"]),
        ("999999196903077216", "", YANG.national_id, ["national_id"]),
    ],
)
def test_name_alone_without_household_changes_no_id_number_or_phone(none, number, phone, had, what):
    was = existing_entry(replace(YANG, national_id=had, household=none), number=had.encode() or None)
    assert differences(replace(YANG, national_id=number, phone=phone, household=none), was) == what


def test_ambiguous_matches_are_not_guessed():
    first, second = existing_entry(YANG, number=None, part=""), existing_entry(YANG, 2, number=None, part="")
    found = compare([imported_row(YANG)], [first, second])
    assert (len(found.new), len(found.gone)) == (1, 2)


def renew(place, lines, leave=True):
    return importer.run_import(
        CLOCK_ACTOR, place, lines, import_actions.renew, leave=leave, arrivals=lambda _: True
    )


@pytest.mark.founded
@pytest.mark.each_database
def test_reimport_applies_only_differences_and_keeps_history(inside, founded):
    place = founded.place()
    lines = roll_lines(place.id)
    found = import_comparison.compare_with_roll(place, lines).comparison
    assert (found.new, found.gone, found.changed, found.same) == ([], [], [], 300)

    before = {entry.person_id: entry.id for entry in list_roll_entries(place.id)}
    gone = queries.person_with("national_id", "DEMO00000299")
    arrived = queries.person_with("national_id", "DEMO90000001")
    comes = RollLine(900, queries.secret(arrived, "name"), "DEMO90000001", "13900000001", "77", None)
    next_year = [
        replace(lines[0], household="9栋"),
        replace(lines[1], phone="13900000000"),
        *lines[2:299],
        YANG,
        comes,
    ]
    ready = renew(place, next_year)
    db.session.rollback()
    assert (len(ready.newcomers), len(ready.renewal.comparison.gone)) == (2, 1)
    assert queries.roll_size(place.id) == 301
    assert queries.roll_size(founded.other) == 9
    moved = queries.entry_of(queries.person_with("national_id", "DEMO00000000"))
    assert (moved.id, moved.household) == (before[moved.person_id], "9栋")
    assert queries.person_with("phone", "13900000000") == queries.person_with("national_id", "DEMO00000001")
    assert queries.entry_of(arrived).place_id == place.id
    left = db.session.scalars(select(RollEntry).where(RollEntry.person_id == gone)).one()
    assert left.removed_reason == "不在新导入的名册里"
    assert search.search(place.id, YANG.national_id).hits[0].name == "杨**"
    again = import_comparison.compare_with_roll(place, next_year).comparison
    assert (again.new, again.gone, again.changed) == ([], [], [])

    people = db.session.scalars(select(Person.id)).all()
    renew(place, lines)
    db.session.rollback()
    assert queries.entry_of(gone).id == left.id, "a new entry could support a proposal again"
    assert len(db.session.scalars(select(Person.id)).all()) == len(people)


@pytest.mark.founded
def test_reimport_is_refused_if_roll_changed_since_preview(inside, founded):
    place = founded.place()
    ready = import_encryption.prepare_import(
        import_comparison.compare_with_roll(place, [YANG]), leave=True, arrivals=False
    )
    with begin_write() as now:
        audit_trail.write_audit_entry(CLOCK_ACTOR, "people.add_resident", None, now, place=place.id)
    with pytest.raises(Refused) as refused, begin_write() as now:
        import_actions.renew(CLOCK_ACTOR, ready, now)
    assert refused.value.refusal.code == "roll_moved"
    db.session.rollback()
    assert queries.roll_size(place.id) == 300


@pytest.mark.founded
def test_resident_is_notified_when_import_changes_name_or_phone(inside, founded):
    place = founded.place()
    lines = roll_lines(place.id)
    comes = RollLine(900, "王", "DEMO90000001", "13900000001", "77", None)
    changed = [replace(lines[0], name="改名"), replace(lines[1], phone="13900000000"), comes]
    renew(place, [*changed, replace(lines[2], household="9栋"), *lines[3:], YANG])
    db.session.rollback()
    notified = db.session.scalars(
        select(Notification.person_id).where(Notification.url == "/account/data")
    ).all()
    assert sorted(notified) == sorted(
        queries.person_with("national_id", line.national_id) for line in changed
    )
