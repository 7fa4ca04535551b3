"""A large roll is imported in short transactions and takes effect atomically."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import timedelta
from io import BytesIO
from typing import Any

import pytest
from flask import Flask
from sqlalchemy import func, select

from builders.rolls import roll_lines
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import queries
from micro_projects.community.people.models import Person, RollEntry
from micro_projects.community.people.roll import (
    batched_import,
    import_actions,
    import_comparison,
    import_worker,
    importer,
    search,
)
from micro_projects.community.people.roll.actions import remove_from_roll
from micro_projects.community.people.roll.batched_import import BatchedImport
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.audits.flags import audit_trail_queries
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.founded import PASSWORD
from support.lookups import list_roll_entries
from support.statements import record_statements

pytestmark = [pytest.mark.founded, pytest.mark.integration]
MANY = 1100


class ProcessKilled(BaseException):
    """The process is killed."""


def people(count: int = MANY) -> list[RollLine]:
    return [RollLine(n, "杨军", f"NEW{n:07d}", f"138{n:08d}", f"{n // 4}栋", None) for n in range(count)]


def import_roll(place: Place, lines: list[RollLine], report: object = None) -> None:
    importer.run_import(
        CLOCK_ACTOR,
        place,
        lines,
        import_actions.renew,
        leave=True,
        arrivals=lambda _: True,
        chain=BatchedImport(CLOCK_ACTOR, place, report=report),  # type: ignore[arg-type]
    )


def size(place: Place) -> int:
    db.session.rollback()
    return queries.roll_size(place.id)


@pytest.mark.each_database
def test_imported_entries_take_effect_together(inside: Flask, founded: Any) -> None:
    place = founded.place()
    there = roll_lines(place.id)
    gone, moved, called = there[0], there[1], there[2]
    comes = RollLine(9000, "", "DEMO90000001", "13900000001", "77", None)
    comes = replace(
        comes, name=queries.secret(queries.person_with("national_id", comes.national_id) or 0, "name")
    )
    next_year = [
        replace(moved, household="9栋"),
        replace(called, phone="13900000000"),
        *there[3:],
        comes,
        *people(),
    ]
    sizes = []
    import_roll(place, next_year, lambda done, of: sizes.append((done, of, size(place))))
    assert sizes == [
        (done, MANY + 1, 300) for done in (*range(batched_import.LOT, MANY + 1, batched_import.LOT), MANY + 1)
    ]
    assert size(place) == 300 - 1 + 1 + MANY
    assert queries.entry_of(queries.person_with("national_id", gone.national_id) or 0) is None
    theirs = queries.entry_of(queries.person_with("national_id", moved.national_id) or 0)
    assert theirs is not None
    assert theirs.household == "9栋"
    assert queries.person_with("phone", "13900000000") == queries.person_with(
        "national_id", called.national_id
    )
    assert queries.person_with("phone", "13900000001") == queries.person_with("national_id", "DEMO90000001")
    again = import_comparison.compare_with_roll(place, next_year).comparison
    assert (again.new, again.gone, again.changed, again.older) == ([], [], [], [])
    assert batched_import.under_way(place.id) is None
    assert search.search(place.id, "NEW0000007").hits[0].name == "杨**"


@pytest.mark.each_database
def test_final_import_step_checks_only_recent_changes(inside: Flask, founded: Any) -> None:
    place = founded.place()
    found = import_comparison.compare_with_roll(place, people())
    ready = BatchedImport(CLOCK_ACTOR, place).write_ahead(found, leave=False, arrivals=False)
    assert db.session.scalar(select(func.count()).where(AuditEntry.id > ready.renewal.seen)) == 0


@pytest.mark.each_database
def test_roll_changed_during_import_is_compared_again(inside: Flask, founded: Any) -> None:
    place = founded.place()
    lines, leaves = [*roll_lines(place.id), *people()], list_roll_entries(place.id)[-1]

    def meanwhile(done: int, of: int) -> None:
        if (done, of) == (500, MANY):
            with begin_write() as now:
                remove_from_roll(founded.actor("worker1", now), place, leaves, "不在新导入的名册里", now)

    import_roll(place, lines, meanwhile)
    assert queries.entry_of(leaves.person_id).id == leaves.id
    assert size(place) == 300 + MANY, "the file names them"


def test_interrupted_import_is_invisible_and_restartable(inside: Flask, founded: Any) -> None:
    place = founded.place()
    before = db.session.scalar(select(func.count(Person.id))) or 0

    def stop(done: int, of: int) -> None:
        if done == 1000:
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        import_roll(place, people(), stop)
    assert size(place) == 300
    assert batched_import.under_way(place.id) is None
    import_roll(place, people())
    assert size(place) == MANY
    assert db.session.scalar(select(func.count(Person.id))) == before + MANY, "nobody twice"


def large_csv(lines: list[RollLine]) -> bytes:
    """A file that is too large to be taken over before the page is answered."""
    rows = [f"{x.name},{x.national_id},{x.phone},{x.household},{'旧房改造登记' * 10}" for x in lines]
    return "\n".join(["姓名,证件号码,电话,户号,备注", *rows]).encode()


def test_import_resumes_after_process_crash(client: Client, app: Flask, founded: Any) -> None:
    """Agreed to in the browser, begun by a process that is killed, ended by another: nobody is written twice."""
    client.post("/sign-in", data={"login": "worker1", "password": PASSWORD, "next": ""})
    file = (BytesIO(large_csv(people())), "roll.csv")
    page = client.post("/c/FT-LH/roll/import", data={"file": file}).get_data(as_text=True)
    agreed = dict(re.findall(r'name="(token|shown)" type="hidden" value="([^"]*)"', page))
    answer = client.post("/c/FT-LH/roll/confirm", data=agreed | {"submit": "1"})
    progress = answer.headers["Location"]
    assert "正在核对文件" in client.get(progress).get_data(as_text=True)
    assert "看进度" in client.get("/c/FT-LH/roll").get_data(as_text=True)
    again = client.post("/c/FT-LH/roll/confirm", data=agreed | {"submit": "1"})
    assert again.headers["Location"] == progress
    with app.app_context():
        place = founded.place()
        with pytest.raises(Refused) as refused:
            import_roll(place, people())
        assert refused.value.refusal.code == "roll_under_way"

        def die(done: int, of: int) -> None:
            if done == 500:
                raise ProcessKilled

        pending = batched_import.under_way(place.id)
        assert pending is not None
        first = BatchedImport(CLOCK_ACTOR, place, pending.id, die)
        assert first.take()
        with pytest.raises(ProcessKilled):
            first.write_ahead(
                import_comparison.compare_with_roll(place, people()), leave=False, arrivals=False
            )
    assert "已处理 500 人" in client.get(progress).get_data(as_text=True)
    assert import_worker.run_pending_imports(app) == 0, "the first may still be at it"
    app.extensions["clock"].forward(batched_import.ALONE + timedelta(seconds=1))
    assert import_worker.run_pending_imports(app) == 1
    assert "新列入 1100 人" in client.get(progress).get_data(as_text=True)
    with app.app_context():
        assert queries.roll_size(founded.place().id) == 300 + MANY
        entries = select(func.count()).where(RollEntry.household == "0栋")
        assert db.session.scalar(entries) == 4


@pytest.mark.each_database
@pytest.mark.parametrize("new", [1, MANY])
def test_auditor_sees_residents_removed_and_updated_by_import(inside: Flask, founded: Any, new: int) -> None:
    place = founded.place()
    _gone, moved, *stay = roll_lines(place.id)
    person = queries.person_with("national_id", "DEMO90000001")
    left = db.session.get_one(Place, queries.entry_of(person).place_id)
    comes = RollLine(9000, queries.secret(person, "name"), "DEMO90000001", "", "77", None)
    import_roll(place, [replace(moved, household="9栋"), *stay, comes, *people(new)])

    def read(where: Place) -> list[str]:
        acts = (line.act for line in audit_trail_queries.list_entries([where.path], 0, 50, act="people."))
        return sorted(act for act in acts if act in ("people.mend_resident", "people.remove_from_roll"))

    assert read(place) == ["people.mend_resident", "people.remove_from_roll"]
    assert read(left) == ["people.remove_from_roll"]


def test_roll_of_only_new_people_is_compared_once(inside: Flask, founded: Any) -> None:
    with record_statements() as asked:
        import_roll(founded.place(), people())
    assert (
        sum("person_key.wrapped" in statement and "roll_entry.place_id" in statement for statement in asked)
        == 1
    )
    assert size(founded.place()) == MANY
    assert batched_import.under_way(founded.community) is None


def test_resumed_import_without_id_numbers_writes_nobody_again(
    inside: Flask, founded: Any, clock: Any
) -> None:
    place = founded.place()
    lines = [RollLine(n, "司马" + chr(0x6C40 + n), "", "", f"{n}栋101", None) for n in range(250)]
    with begin_write():
        place.needs_id_number = False
    before = db.session.scalar(select(func.count(Person.id)))

    def die(done: int, of: int) -> None:
        raise ProcessKilled

    first = BatchedImport(CLOCK_ACTOR, place, report=die)
    with pytest.raises(ProcessKilled):
        first.write_ahead(import_comparison.compare_with_roll(place, lines), leave=False, arrivals=False)
    clock.forward(batched_import.ALONE + timedelta(seconds=1))
    second = BatchedImport(CLOCK_ACTOR, place, first.key)
    assert second.take()
    ready = second.write_ahead(import_comparison.compare_with_roll(place, lines), leave=False, arrivals=False)
    with begin_write() as now:
        import_actions.renew(CLOCK_ACTOR, ready, now)
    assert size(place) == 300 + len(lines)
    assert db.session.scalar(select(func.count(Person.id))) == before + len(lines)
