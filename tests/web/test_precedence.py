"""While an act has the turn, the other threads of its process stand back; never for long."""

from __future__ import annotations

import sys
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from sqlalchemy import event, select
from sqlalchemy.engine import Engine

from micro_projects import precedence
from micro_projects.extensions import db
from micro_projects.web.acting import act

pytestmark = [pytest.mark.each_database, pytest.mark.database_specific]
LONG = 30


@pytest.fixture
def given():
    before = precedence.is_given()
    precedence.give()
    yield
    if not before:
        event.remove(Engine, "before_cursor_execute", precedence.give_way)


def read(app, asking: threading.Event) -> bool:
    """Whether an act was going on when the answer came."""
    with app.app_context():
        asking.set()
        assert db.session.scalar(select(1)) == 1
        return precedence._going is not None


def test_a_reader_waits_until_the_act_is_over(inside, given, monkeypatch) -> None:
    monkeypatch.setattr(precedence, "PATIENCE", LONG)
    asking, usual = threading.Event(), sys.getswitchinterval()
    with ThreadPoolExecutor() as others:
        with act():
            assert sys.getswitchinterval() < usual
            reading = others.submit(read, inside, asking)
            assert asking.wait(LONG)
            for _ in range(200):  # each lets the other thread run
                db.session.scalar(select(1))
            assert not reading.done()
        assert reading.result(LONG) is False
    assert sys.getswitchinterval() == usual


def test_an_act_that_waits_for_a_reader_gets_its_answer(inside, given) -> None:
    with ThreadPoolExecutor() as others, act():
        assert others.submit(read, inside, threading.Event()).result(LONG) is True


def test_a_refused_act_leaves_nobody_waiting(inside, given, monkeypatch) -> None:
    monkeypatch.setattr(precedence, "PATIENCE", 2 * LONG)
    with pytest.raises(KeyError), act():
        raise KeyError
    with ThreadPoolExecutor() as others:
        assert others.submit(read, inside, threading.Event()).result(LONG) is False


def test_ballots_go_first_only_where_they_keep_others_out(inside, given) -> None:
    with ThreadPoolExecutor() as others, act(shared=True):
        went_first = others.submit(read, inside, threading.Event()).result(LONG)
    assert went_first == (db.engine.dialect.name == "sqlite")
