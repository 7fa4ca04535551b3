"""CPU of `init`, the common pages and an old community beside another checkout (`pages.py --everyday`)."""

# ruff: noqa: S608 - every name in a statement comes from our own schema
from __future__ import annotations

import os
import sqlite3
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from contextlib import ExitStack, closing
from functools import partial
from itertools import product
from pathlib import Path

from checkouts import ROOT, prepare_interpreter
from page_comparison import Timer, build_environment, find_archive, read_answer, start_timer, time_request

from machine import Times, progress, table

COMMON_PAGES = (
    "/",
    "/c/FT-LH",
    "/c/FT-LH/2026",
    "/c/FT-LH/2026/proposals",
    "/proposals/FT-LH-2026-001",
    "/c/FT-LH/projects",
    "/projects/FT-LH-2026-001",
    "/notices/FT-ZY-2026-D1",
    "/rounds/FT-LH-2026B2-R1/vote",
    "/sessions/FT-ML-2026-S02",
    "/me",
    "/desk",
    "/board/FT-LH",
)
COMMUNITY_PAGES = ("/c/FT-LH", "/c/FT-LH/projects", "/c/FT-LH/2026", "/desk", "/board/FT-LH")
LOGINS = ("resident01", "officer")
INIT_RUNS = 3
CLOSED_PROJECTS = 500
OVERDUE_TASKS = 750
"""Elsewhere in the district; as many as in `board.py`'s 100 communities."""


def compare_everyday(other: Path, runs: int) -> None:
    """Print the figures of both checkouts, measured in turns after a warm-up."""
    archive = find_archive(other)
    checkouts = (other, ROOT)
    rows = [
        ["13 pages in rotation, mean", *_format_ratio(*_time_rotation(checkouts, archive, runs)), "0.85 ×"],
        ["`init`", *_format_ratio(*_time_inits(checkouts)), "1.3 ×"],
    ]
    print("CPU on SQLite: least / median / most.\n")
    print(table(["what", "other checkout", "this checkout", "ratio", "target"], rows))
    print(f"\nWithout and with {CLOSED_PROJECTS} more closed projects. Target: 1.5 ×.\n")
    heads = ["page", "other: without", "with", "ratio", "this: without", "with", "ratio"]
    print(table(heads, _time_closed_projects(checkouts, archive, runs)))


def _format_ratio(baseline: Times, measured: Times) -> list[str]:
    return [str(baseline), str(measured), f"{measured.median / baseline.median:.2f} ×"]


def _summarise_turns(turns: Sequence[Sequence[float]]) -> list[Times]:
    """Return each side's times without the first turn, which warms up."""
    return [Times(side, warm_up=1) for side in zip(*turns[1:], strict=True)]


def _time_inits(checkouts: Sequence[Path]) -> list[Times]:
    progress("init")
    return _summarise_turns([[_time_init(checkout) for checkout in checkouts] for _ in range(1 + INIT_RUNS)])


def _time_init(checkout: Path) -> float:
    """Return the CPU seconds of the whole command in an empty data folder."""
    command = [prepare_interpreter(checkout, "run"), checkout / "scripts" / "console.py", "init"]
    with tempfile.TemporaryDirectory() as home:
        before = os.times()
        subprocess.run(command, env=build_environment(checkout, home), stdout=subprocess.DEVNULL, check=True)
        after = os.times()
    return after.children_user + after.children_system - before.children_user - before.children_system


def _time_rotation(checkouts: Sequence[Path], archive: Path, runs: int) -> list[Times]:
    """Request one page after another, as a server sees them; repeating one page flatters every cache."""
    progress("common pages")
    requests = [
        request for request in product(LOGINS, COMMON_PAGES) if request != ("resident01", "/board/FT-LH")
    ]
    with ExitStack() as stack:
        timers = [stack.enter_context(start_timer(checkout, archive, LOGINS)) for checkout in checkouts]
        for timer in timers:
            read_answer(timer)
        turns = []
        for _ in range(1 + runs):
            pages = [_time_page(timers, login, path) for login, path in requests]
            turns.append([statistics.mean(side) for side in zip(*pages, strict=True)])
    return _summarise_turns(turns)


def _time_page(timers: Sequence[Timer], login: str, path: str) -> list[float]:
    answers = [time_request(timer, login, path) for timer in timers]
    if not all(answers):
        sys.exit(f"{path} does not open for {login}; compare with a checkout that has the demo of 1a2058a")
    return [cpu for cpu, _size in answers]


def _time_closed_projects(checkouts: Sequence[Path], archive: Path, runs: int) -> list[list[str]]:
    progress("closed projects")
    rows = []
    with ExitStack() as stack:
        timers = [
            stack.enter_context(start_timer(checkout, archive, ["officer"], partial(_add_history, count)))
            for checkout, count in product(checkouts, (0, CLOSED_PROJECTS))
        ]
        for timer in timers:
            read_answer(timer)
        for path in COMMUNITY_PAGES:
            times = _summarise_turns([_time_page(timers, "officer", path) for _ in range(1 + runs)])
            rows.append([f"`{path}`", *_format_ratio(*times[:2]), *_format_ratio(*times[2:])])
    return rows


def _add_history(closed_projects: int, database: Path) -> None:
    """Copy one of Lianhua's closed projects, and give another community overdue tasks."""
    with closing(sqlite3.connect(database)) as connection, connection:
        connection.row_factory = sqlite3.Row
        triggers = connection.execute("SELECT name, sql FROM sqlite_master WHERE type = 'trigger'").fetchall()
        for trigger in triggers:
            connection.execute(f"DROP TRIGGER {trigger['name']}")
        projects = "SELECT id FROM project JOIN subject USING (id)"
        [closed] = connection.execute(f"{projects} WHERE code LIKE 'FT-LH-%' AND state = 'closed'").fetchone()
        for number in range(closed_projects):
            _copy_project(connection, closed, f"FT-LH-2025-{100 + number}")
        elsewhere = _copy_project(connection, closed, "FT-ML-2025-100")
        connection.execute(
            "UPDATE subject SET (place_id, path) = (SELECT id, path FROM place WHERE code = 'FT-ML') WHERE id = ?",
            (elsewhere,),
        )
        [task] = connection.execute(
            "SELECT id FROM project_wait WHERE project_id = ? AND due_at IS NOT NULL", (elsewhere,)
        ).fetchone()
        for number in range(OVERDUE_TASKS):
            _copy_rows(connection, "project_wait", f"id = {task}", met_at=None, ref_id=number)
        for trigger in triggers:
            connection.execute(trigger["sql"])


def _copy_project(connection: sqlite3.Connection, source: int, code: str) -> int:
    """Copy a project with its contract, milestones, acceptance and finished tasks; return the copy's id."""
    [copy] = _copy_rows(connection, "subject", f"id = {source}", code=code)
    _copy_rows(connection, "project", f"id = {source}", id=copy, proposal_id=None)
    own = f"project_id = {source}"
    [contract] = _copy_rows(connection, "contract", own, project_id=copy, award_id=None)
    _copy_rows(connection, "milestone", own, project_id=copy, contract_id=contract)
    _copy_rows(connection, "acceptance", own, project_id=copy)
    _copy_rows(connection, "project_wait", own, project_id=copy)
    return copy


def _copy_rows(connection: sqlite3.Connection, name: str, condition: str, **changes: object) -> list[int]:
    """Insert changed copies of a table's matching rows and return their ids."""
    ids = []
    for row in connection.execute(f"SELECT * FROM {name} WHERE {condition}").fetchall():
        values = dict(row) | {"id": None} | changes
        insert = f"INSERT INTO {name} VALUES ({', '.join('?' * len(values))})"
        ids.append(connection.execute(insert, tuple(values.values())).lastrowid)
    return ids
