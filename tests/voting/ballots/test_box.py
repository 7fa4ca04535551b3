"""No single copy shows which ballot in the box came when (invariant 6)."""

import random
import secrets
import sqlite3
from collections import Counter
from contextlib import closing
from pathlib import Path

import pytest
from sqlalchemy import text

from micro_projects.db import sqlite
from micro_projects.deliberation.ballot_box import actions, queries
from micro_projects.deliberation.ballot_box.models import SLOTS
from micro_projects.extensions import db
from micro_projects.ops import migrations
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.web.transactions import begin_write
from support.one_migration import downgrade_alone

SIZE = 300
REVISION = next((migrations.FOLDER / "versions").glob("*_ballot_box.py")).name[:4]


def fill(box_id, count, at_once=1):
    ballots = [random.Random(n).randbytes(SIZE - 1) + b"\0" for n in range(count)]
    for start in range(0, count, at_once):
        with begin_write(shared=True):
            actions.put(box_id, ballots[start : start + at_once])
    return ballots


@pytest.mark.each_database
def test_box_keeps_every_ballot_and_is_emptied_by_whole_parts(voting):
    box_id = voting.cycle.id  # any subject's: a round's box cannot be emptied while it is open
    ballots = fill(box_id, 3 * SLOTS + 5, at_once=7)
    stored = queries.list_ballots(box_id)
    assert (sorted(stored), queries.count_ballots(box_id)) == (sorted(ballots), len(ballots))
    with begin_write():
        actions.discard(box_id, keep=2 * SLOTS + 1)
    assert queries.list_ballots(box_id) == stored[: 2 * SLOTS]


def test_every_order_is_equally_likely(voting, monkeypatch):
    monkeypatch.setattr(secrets, "randbelow", random.Random(1).randrange)
    box_id, orders = voting.cycle.id, Counter()
    with begin_write():
        for _ in range(300):
            for ballot in (b"a", b"b", b"c"):
                actions.put(box_id, [ballot])
            orders[b"".join(queries.list_ballots(box_id))] += 1
            actions.discard(box_id)
    assert len(orders) == 6
    assert all(30 < times < 70 for times in orders.values())


def test_sqlite_folder_holds_each_ballot_once_and_no_earlier_box(voting):
    box_id, file = voting.round.id, Path(db.engine.url.database)
    ballots = fill(box_id, 3 * SLOTS + 5)
    assert Path(f"{file}-wal").stat().st_size == 0
    content = file.read_bytes()
    # A page boundary may cut one of the two pieces.
    assert {max(content.count(ballot[:16]), content.count(ballot[-16:])) for ballot in ballots} == {1}


def test_log_that_a_reader_held_is_emptied_afterwards(voting, monkeypatch):
    monkeypatch.setattr(actions, "WAIT_MS", 0)
    box_id, file = voting.round.id, db.engine.url.database
    with closing(sqlite3.connect(file, isolation_level=None)) as reader:
        reader.execute("BEGIN")
        reader.execute("SELECT * FROM round").fetchall()
        fill(box_id, 2)
        assert Path(f"{file}-wal").stat().st_size
    sqlite.empty_log(db.engine)
    assert Path(f"{file}-wal").stat().st_size == 0


@pytest.mark.postgres
def test_postgresql_dump_order_does_not_depend_on_where_ballots_went(voting, monkeypatch):
    orders = []
    for box_id, choose in ((voting.round.id, lambda end: 0), (voting.cycle.id, lambda end: end // 2)):
        monkeypatch.setattr(secrets, "randbelow", choose)
        fill(box_id, 4 * SLOTS, at_once=32)
        query = text("SELECT part, xmin::text FROM ballot_box WHERE subject_id = :id ORDER BY ctid")
        rows = db.session.execute(query, {"id": box_id}).all()
        assert len({xmin for _, xmin in rows}) == 1
        orders.append([part for part, _ in rows])
    assert orders == [[0, 1, 2, 3]] * 2


@pytest.mark.each_database
def test_round_that_is_open_during_the_upgrade_keeps_its_ballots(voting):
    a, b, _ = voting.codes
    voting.cast_many([[a]] * 10 + [[b]] * 6)
    downgrade_alone(REVISION)
    assert db.session.scalar(text("SELECT count(DISTINCT entry_id) FROM sealed_ballot")) == 16
    db.session.rollback()
    migrations.upgrade(db.engine, REVISION)
    voting.cast("resident17", b)
    assert [line.tally.votes for line in round_queries.result(voting.close().id)] == [10, 7, 0]


def test_log_is_not_emptied_beside_a_write(voting):
    file = Path(db.engine.url.database)
    with begin_write():
        voting.round.title = "in the log only"
    before = file.read_bytes()
    with begin_write():
        sqlite.empty_log(db.engine)
    assert file.read_bytes() == before
    sqlite.empty_log(db.engine)
    assert file.read_bytes() != before
