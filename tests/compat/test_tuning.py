"""Programs that use the performance tuning of 0.2.0 get the same results without it."""

import sys
from functools import partial
from importlib import import_module

import pytest
from sqlalchemy import func, select

from micro_projects.community.people.models import RollEntry
from micro_projects.extensions import db

pytestmark = [
    pytest.mark.filterwarnings("ignore:micro_projects.* is now:DeprecationWarning"),
    pytest.mark.fast,
]


def load(module):
    return import_module(f"micro_projects.{module}")


def extend_household(suffix, now):
    db.session.get_one(RollEntry, 1).household += suffix
    return True


@pytest.mark.founded
def test_rows_offered_early_are_written_exactly_once(inside):
    early, act = load("early"), load("web.acting").act
    before = db.session.get_one(RollEntry, 1).household
    with act(first=partial(extend_household, "a")) as now:
        assert early.written(extend_household, "a") is None
        extend_household("a", now)
    with load("extensions").write_transaction(db.session(), early=pytest.fail):
        early.write(partial(extend_household, "b"), now)
        assert early.written(extend_household, "b") is True
    with pytest.raises(load("extensions").Overtaken), act():
        early.write(partial(extend_household, "unclaimed"), now)
    assert db.session.get_one(RollEntry, 1).household == before + "ab"


@pytest.mark.founded
def test_let_in_activates_staged_roll_entries(inside, founded):
    place = founded.place()
    line = load("community.people.roll.rules").RollLine(1, "杨军", "NEW0000001", "13812340001", "1栋", None)
    renewal = load("community.people.roll.comparing").renewal(place, [line])
    chain = load("community.people.roll.chain").Chain(load("kernel.actor").CLOCK_ACTOR, place)
    staged = chain.write_ahead(renewal, leave=False, arrivals=False).ahead
    active = select(func.count()).where(RollEntry.removed_at.is_(None))
    before = db.session.scalar(active)
    with load("web.acting").act() as now:
        assert load("community.people.roll.renewal_actions").let_in(place.id, staged, now)
    assert db.session.scalar(active) == before + 1


def test_job_takes_the_positions_of_the_release_that_its_path_belongs_to():
    old, current = load("kernel.due").Job(*range(9)), load("kernel.jobs").Job(*range(7))
    assert (old.first, old.piece_first, old.turns_on, current.turns_on) == (6, 7, 8, 6)
    assert isinstance(old, type(current))


def test_html_helpers_escape_their_values():
    assert (
        load("web.forms").attributes(class_='a"<', required=True, hidden=False)
        == 'class="a&#34;&lt;" required'
    )
    assert [load("web.templating").as_text(value) for value in ("<", 5, None)] == ["&lt;", "5", "None"]


def test_process_helpers_give_their_results_and_leave_the_interpreter_alone():
    precedence, interval = load("precedence"), sys.getswitchinterval()
    precedence.give()
    with precedence.taken():
        assert (precedence.is_given(), sys.getswitchinterval()) == (True, interval)
    assert load("kernel.workshop").done_there(len)("abc") == 3
    assert [load("cores").core_for({0, 1}, workers, [0]) for workers in (2, 3)] == [1, None]
