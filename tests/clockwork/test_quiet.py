"""Seeing that nothing is due costs the same with a hundred residents and with a million."""

from __future__ import annotations

import re

from flask import Flask
from sqlalchemy import event

from micro_projects import clockwork
from micro_projects.extensions import db

LARGE = {"person", "person_key", "person_secret", "roll_entry", "roll_clue", "letter", "journal", "log_entry"}
LARGE |= {"notice", "lot", "minutes", "posting", "subject"}
"""Tables with a row for each resident or act, or that grow with every year."""


ALL_OF_A_SORT = re.compile(r"^SCAN (?!CONSTANT|\(subquery)|\((kind|subject_kind|state|job|act)=\?\)")


def plan() -> list[tuple[int, int, int, str]]:
    """How SQLite answers the question whether anything is due: each step's number, that of its parent, its words."""
    clockwork.awake()
    asked: list[tuple[str, object]] = []
    event.listen(db.engine, "before_cursor_execute", lambda *said: asked.append((said[2], said[3])))
    clockwork.awake()
    question, told = max(asked, key=lambda one: len(one[0]))
    return db.session.connection().exec_driver_sql(f"EXPLAIN QUERY PLAN {question}", told).all()


def test_the_clock_walks_through_no_large_table(inside: Flask) -> None:
    walked = {re.sub(r"_\d+$", "", step.split()[1]) for *_ids, step in plan() if step.startswith("SCAN")}
    assert "question" in walked  # so the plan does say it
    assert sorted(walked & LARGE) == []


def test_nothing_is_read_whole_for_each_row_of_something_else(inside: Flask) -> None:
    steps = plan()
    again = {number for number, _parent, _, step in steps if step.startswith("CORRELATED")}
    each = [step for _number, parent, _, step in steps if parent in again]
    assert len(each) > 20
    assert [step for step in each if ALL_OF_A_SORT.search(step)] == []
