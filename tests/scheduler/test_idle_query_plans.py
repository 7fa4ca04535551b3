"""An idle tick's query plans do not depend on the number of residents."""

from __future__ import annotations

import inspect
import re
from datetime import timedelta

from flask import Flask
from sqlalchemy import event

from micro_projects.extensions import db
from micro_projects.kernel.jobs import Due, Job
from micro_projects.server import scheduler

LARGE = {"person", "person_key", "person_secret", "roll_entry", "roll_clue", "letter", "journal", "log_entry"}
LARGE |= {"notice", "lot", "minutes", "posting", "subject"}
"""Tables with a row for each resident or act, or that grow with every year."""


ALL_OF_A_SORT = re.compile(r"^SCAN (?!CONSTANT|\(subquery)|\((kind|subject_kind|state|job|act)=\?\)")


def explain_due_query() -> list[tuple[int, int, int, str]]:
    """How SQLite answers the question whether anything is due: each step's number, that of its parent, its words."""
    scheduler.list_candidate_jobs()
    asked: list[tuple[str, object]] = []
    event.listen(db.engine, "before_cursor_execute", lambda *args: asked.append((args[2], args[3])))
    scheduler.list_candidate_jobs()
    question, parameters = max(asked, key=lambda statement: len(statement[0]))
    return db.session.connection().exec_driver_sql(f"EXPLAIN QUERY PLAN {question}", parameters).all()


def test_scheduler_scans_no_large_table(inside: Flask) -> None:
    walked = {
        re.sub(r"_\d+$", "", step.split()[1])
        for *_ids, step in explain_due_query()
        if step.startswith("SCAN")
    }
    assert "announcement" in walked  # so the plan does say it
    assert sorted(walked & LARGE) == []


def test_no_query_runs_full_scan_per_row(inside: Flask) -> None:
    steps = explain_due_query()
    again = {number for number, _parent, _, step in steps if step.startswith("CORRELATED")}
    each = [step for _number, parent, _, step in steps if parent in again]
    assert len(each) > 20
    assert [step for step in each if ALL_OF_A_SORT.search(step)] == []


def test_correlated_subqueries_run_with_few_tables_open(inside: Flask) -> None:
    steps = [step for *_ids, step in explain_due_query()]
    last = max(n for n, step in enumerate(steps) if step.startswith("CORRELATED"))
    assert sum(step.startswith(("SCAN", "SEARCH")) for step in steps[last:]) > 80


def test_jobs_on_open_cycles_come_first_in_due_query(inside: Flask) -> None:
    ordered_jobs, _question, _names = scheduler._compile_precondition_query("sqlite")
    of_cycles = ["cycle.state = " in str(scheduler._build_precondition(job)) for job in ordered_jobs]
    assert of_cycles[0]
    assert of_cycles == sorted(of_cycles, reverse=True)


def test_sent_announcements_are_skipped(inside: Flask) -> None:
    read = [step for *_ids, step in explain_due_query() if step.split()[:2] == ["SCAN", "announcement"]]
    assert read == ["SCAN announcement USING INDEX ix_announcement_open"]


def test_subjects_of_notices_without_period_are_skipped(inside: Flask) -> None:
    unreleased = {
        step.partition(" USING ")[2] for *_ids, step in explain_due_query() if "released_at=?" in step
    }
    assert unreleased == {"INDEX ix_notice_subject_waiting (released_at=? AND gated>? AND gated<?)"}


def test_finished_work_of_past_years_is_skipped(inside: Flask) -> None:
    steps = [step for *_ids, step in explain_due_query()]
    assert not {"SCAN supervisor", "SCAN ledger_account"} & set(steps)
    assert sum("ix_ledger_account_with_money (kind=?)" in step for step in steps) == 2


def test_idle_job_is_rechecked_after_change_or_next_hour(inside, clock) -> None:
    due_of, hour = inspect.unwrap(scheduler.due_of), clock.now().replace(minute=0, second=0)
    asked, waiting, newest = [], [], [1]
    job = Job("years", lambda at: asked.append(at) or waiting, print, turns_on=lambda _at: newest[0])

    def minutes_asked(*minutes: int) -> list[int]:
        asked.clear()
        assert all(due_of(job, hour + timedelta(minutes=minute)) == waiting for minute in minutes)
        return [(at - hour) // timedelta(minutes=1) for at in asked]

    assert minutes_asked(0, 30, 59, 60, 61) == [0, 60]
    newest[0] += 1
    waiting.append(Due("refused for now", hour))
    assert minutes_asked(62, 63) == [62, 63]
    waiting.clear()
    assert minutes_asked(64, 65) == [64]
