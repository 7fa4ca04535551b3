"""An idle tick's work, measured in SQLite steps, does not grow with history."""

from __future__ import annotations

import inspect
import sqlite3
from collections.abc import Callable
from contextlib import closing
from datetime import timedelta
from itertools import count

import pytest
from flask import Flask

from micro_projects.extensions import db
from micro_projects.server import scheduler
from micro_projects.supervision.audits.flags.queries import same_origin
from micro_projects.web.context import now
from support.statements import record_statements

pytestmark = pytest.mark.integration

PAST = "2020-01-01 00:00:00.000000"
OWN = object()
"""The row's number, which is also the key of the rows that belong to it."""
ADOPTED = {
    "state": "adopted",
    "imported": 0,
    "simplified": 0,
    "mark_root": b"-",
    "public_key": b"-",
    "key_destroyed_at": PAST,
}
OVER = {
    "rounds": {
        "round": ADOPTED,
        "notice": {"kind": "D3"},
        "notice_subject": {"released_at": PAST},
        "turnout_cell": {},
        "key_split": {"restored_at": PAST},
    },
    "conversations": {
        "conversation": {"state": "closed"},
        "log_entry": {"kind": "conversation.closed", "subject_kind": "conversation", "subject_id": OWN},
    },
    "questions": {"question": {}, "answer": {}, "words_review": {"state": "kept"}},
    "proposals": {
        "proposal_count": {"in_state": "submitted", "proposals": 0},
        "rerun": {"settled_at": PAST},
        "screening_appeal": {"decided_at": PAST},
        "merge_offer": {"outcome": "agreed"},
    },
    "seats": {
        "council_seat": {"until_on": "2021-01-01"},
        "council_member": {},
        "role_holding": {"until_on": "2025-01-01"},
    },
    "requests": {"person_request": {"decided_at": PAST}},
    "reports": {"supervisor": {"holding_id": OWN, "asked_at": PAST}, "supervisor_report": {}},
    "supervision": {
        "supervision": {},
        "finding": {"state": "closed"},
        "audit_follow_up": {"done_at": PAST},
        "evaluation": {"closed_at": PAST},
    },
}


def insert_rows(numbers: range, tables: dict[str, dict[str, object]]) -> None:
    """Rows in bulk, past every guard: what is not said and must be given is long ago, or the row's number."""
    db.session.rollback()
    with closing(sqlite3.connect(str(db.engine.url.database))) as connection, connection:
        connection.execute("PRAGMA ignore_check_constraints = ON")
        connection.execute("BEGIN")
        triggers = connection.execute("SELECT name, tbl_name FROM sqlite_master WHERE type = 'trigger'")
        for name in [name for name, table in triggers if table in tables]:
            connection.execute(f'DROP TRIGGER "{name}"')
        for table, values in tables.items():
            columns = connection.execute(f'PRAGMA table_info("{table}")').fetchall()
            long_ago = {"DATETIME": PAST, "DATE": PAST[:10]}
            row = {name: long_ago.get(kind, OWN) for _, name, kind, needed, *_ in columns if needed} | values
            names, marks = '", "'.join(row), ", ".join("?" * len(row))
            connection.executemany(
                f'INSERT INTO "{table}" ("{names}") VALUES ({marks})',
                [[n if value is OWN else value for value in row.values()] for n in numbers],
            )


def due() -> list[tuple[str, str]]:
    """What a tick finds, without the tests' own second look."""
    awake, due_of = inspect.unwrap(scheduler.list_candidate_jobs), inspect.unwrap(scheduler.due_of)
    return [(job.name, item.key) for job in awake() for item in due_of(job, now())]


def count_sqlite_steps(work: Callable[[], object] = due) -> int:
    """Of the second time that it finds nothing: of the second tick of an hour."""
    assert work() == []
    connection, taken = db.session.connection().connection.driver_connection, count()
    connection.set_progress_handler(lambda: next(taken) < 0, 1)
    try:
        assert work() == []
    finally:
        connection.set_progress_handler(None, 1)
    return next(taken)


@pytest.mark.parametrize("what", OVER)
def test_finished_records_add_no_cost_to_idle_tick(inside: Flask, clock, what: str) -> None:
    insert_rows(range(1, 3), OVER[what])
    few = count_sqlite_steps()
    insert_rows(range(3, 300), OVER[what])
    clock.forward(timedelta(hours=1))
    assert 1_000 < count_sqlite_steps() <= few


def steps_for_each(name: str, tables: dict[str, dict[str, object]]) -> float:
    """What it costs a kind of work to pass one more of these by."""
    (job,) = (candidate for candidate in scheduler.jobs() if candidate.name == name)
    insert_rows(range(1, 3), tables)
    few = count_sqlite_steps(lambda: list(job.due(now())))
    insert_rows(range(3, 103), tables)
    return (count_sqlite_steps(lambda: list(job.due(now()))) - few) / 100


def test_cycle_end_job_cheaply_skips_cycle_with_active_project(inside: Flask) -> None:
    under_way = {
        "cycle": {"state": "open"},
        "phase": {"name": "proposing", "ends_at": PAST},
        "notice": {"kind": "D1", "cycle_id": OWN},
        "subject": {"kind": "project", "cycle_id": OWN},
        "project": {"state": "executing"},
    }
    assert 0 < steps_for_each("cycle.end", under_way) <= 30


def cycle_with(phase: dict[str, object], **more: dict[str, object]) -> dict[str, dict[str, object]]:
    return {"cycle": {"state": "open"}, "phase": phase, **more}


FAR = "2090-01-01 00:00:00.000000"
D1 = {"kind": "D1", "cycle_id": OWN, "number": 2}
WAITING = {
    "for ideas": (105, cycle_with({"name": "proposing", "starts_at": FAR, "ends_at": FAR})),
    "for seconds": (
        115,
        cycle_with(
            {"name": "proposing", "starts_at": FAR, "ends_at": FAR},
            proposal_count={"in_state": "submitted", "proposals": 1},
        ),
    ),
    "for deliberation": (
        105,
        cycle_with(
            {"name": "deliberating", "starts_at": FAR},
            proposal_count={"in_state": "screened_in", "proposals": 1},
        ),
    ),
    "for its projects": (
        165,
        cycle_with(
            {"name": "proposing", "ends_at": PAST},
            notice=D1,
            agenda_opinion={},
            subject={"kind": "project", "cycle_id": OWN},
            project={"state": "noticed"},
        ),
    ),
    "after its vote": (
        120,
        cycle_with({"name": "voting"}, subject={"kind": "round", "cycle_id": OWN}, round=ADOPTED),
    ),
    "after its simplified vote": (
        130,
        cycle_with(
            {"name": "voting"}, subject={"kind": "round", "cycle_id": OWN}, round=ADOPTED | {"simplified": 1}
        ),
    ),
}
"""What an open cycle waits for: the most steps that it may cost every tick, and its rows."""


@pytest.mark.parametrize("what", WAITING)
def test_an_open_cycle_with_nothing_due_costs_every_tick_few_steps(inside: Flask, what: str) -> None:
    """Each kind of work that looks at all open cycles adds to it, once for every community."""
    most, tables = WAITING[what]

    def of_cycles() -> list[str]:
        awake = inspect.unwrap(scheduler.list_candidate_jobs)()
        return [job.name for job in awake if job.name.startswith(("cycle.", "proposal.", "round.freeze"))]

    insert_rows(range(1, 3), tables)
    few = count_sqlite_steps(of_cycles)
    insert_rows(range(3, 103), tables)
    assert 0 < (count_sqlite_steps(of_cycles) - few) / 100 <= most


YEARS = """
INSERT INTO notice (id, code, owner_code, kind, number, place_id, path, cycle_id, log_id, log_index, posted_at,
                    ends_at, gate_confirmed_at, gate_unconfirmed_at, provisional, calendar_version)
SELECT n, n, n, CASE WHEN n <= 100 THEN 'D1' ELSE 'E1' END, 1, 1, '', mod(n, 100), 1, n, at - interval '7 days',
       gate, gate, gate, false, '1'
FROM generate_series(1, 4000) AS n, LATERAL (SELECT timestamptz '2010-01-01' + n * interval '1 day') AS a (at),
     LATERAL (SELECT at WHERE mod(n, 3) > 0 UNION ALL SELECT NULL WHERE mod(n, 3) = 0) AS b (gate);
INSERT INTO notice_subject SELECT id, id, ends_at, ends_at IS NOT NULL FROM notice;
INSERT INTO posting_report (notice_id, by_id, at, board)
SELECT id, 1, posted_at, '' FROM notice WHERE ends_at IS NOT NULL;
ANALYZE notice, notice_subject, posting_report
"""
"""Notices that were let go, and a third without a period, which never are."""


@pytest.mark.postgres
@pytest.mark.parametrize("plans", ["force_generic_plan", "force_custom_plan"])
def test_postgresql_reads_no_notice_of_past_years(inside: Flask, plans: str) -> None:
    ask, awake = db.session.connection().exec_driver_sql, inspect.unwrap(scheduler.list_candidate_jobs)
    ask(f"SET LOCAL session_replication_role = replica; SET LOCAL plan_cache_mode = {plans}; {YEARS}")
    read = "SELECT sum(seq_tup_read + idx_tup_fetch) FROM pg_stat_xact_user_tables WHERE starts_with(relname, 'notice')"
    for _ in range(3):  # from then on the statement is prepared
        awake()
    before = ask(read).scalar_one()
    awake()
    assert before > 0
    assert ask(read).scalar_one() - before < 100


def test_data_shared_by_jobs_is_read_once(inside: Flask) -> None:
    insert_rows(range(1, 3), OVER["rounds"] | OVER["questions"])
    scheduler.tick(inside)
    with record_statements() as asked:
        assert scheduler.tick(inside) == 0
    moved = [statement for statement in asked if statement.startswith("SELECT id, ")]
    assert len(moved) == len(set(moved)) == 2


def test_auditor_query_skips_old_assisted_actions(inside: Flask) -> None:
    helped = {"journal": {"on_behalf_of": OWN}}
    insert_rows(range(1, 3), helped)
    few = count_sqlite_steps(lambda: same_origin([""], now()))
    insert_rows(range(3, 300), helped)
    assert count_sqlite_steps(lambda: same_origin([""], now())) <= few


def test_question_history_is_not_read_when_none_is_pending(inside: Flask) -> None:
    insert_rows(range(1, 3), OVER["questions"])
    jobs = [job for job in scheduler.jobs() if job.name.startswith("deliberation.answer_")]
    with record_statements() as asked:
        assert [list(job.due(now())) for job in jobs] == [[], []]
    assert len(asked) == 2


@pytest.mark.parametrize(
    ("job", "table", "row"),
    [
        ("round.result", "round", ADOPTED),
        ("round.turnout", "round", ADOPTED),
        ("conversation.cut", "conversation", {"state": "closed"}),
    ],
)
class TestAmongFinishedRecords:
    @pytest.fixture(autouse=True)
    def years(self, inside: Flask) -> None:
        insert_rows(range(1, 9), OVER["rounds"] | OVER["conversations"])
        insert_rows(range(9, 10), {"subject": {}})

    def test_what_was_left_undone_long_ago_is_found(self, job, table, row) -> None:
        insert_rows(range(9, 10), {table: row})
        assert job in dict(due())

    def test_a_step_is_found_at_once_also_by_a_clock_that_was_behind_it(self, clock, job, table, row) -> None:
        assert due() == []
        soon = clock.now() + timedelta(seconds=1)
        insert_rows(range(9, 10), {table: row | {"state_since": f"{soon:%Y-%m-%d %H:%M:%S.%f}"}})
        due()
        clock.move_to(soon)
        assert job in dict(due())
