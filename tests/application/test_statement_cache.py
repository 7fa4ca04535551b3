"""Cached statements use each call's own parameter values."""

import sys
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from inspect import signature
from itertools import count
from threading import Barrier
from types import FunctionType

import pytest
from sqlalchemy import literal, select

from micro_projects.db.expressions import in_or_below, starts_with
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.db.types import UtcDateTime
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor, Holding, OnRoll
from micro_projects.proposals.proposal.models import Proposal
from support.code import import_all


def test_cached_statement_is_built_once_and_bound_per_call(inside):
    built = []

    @built_once
    def longer(than, by=1):
        built.append(than)
        return select(literal(10) - than - by)

    assert [db.session.scalar(*longer(1, 2)), db.session.scalar(*longer(4, by=1))] == [7, 5]
    assert len(built) == 1
    with pytest.raises(TypeError, match="than"):
        longer()


@pytest.mark.each_database
@pytest.mark.parametrize(
    ("path", "found"),
    [("", True), ("a_", True), ("a%", False), ("A_", False), ("a_b/", True), ("a_b/c", False)],
)
def test_prefix_match_treats_like_wildcards_literally(inside, path, found):
    below = built_once(lambda path: select(starts_with(literal("a_b/"), path)))
    assert bool(db.session.scalar(*below(path))) is found


@pytest.mark.each_database
def test_actors_with_same_roles_share_statement_but_not_values(inside):
    built = []

    @built_once
    def theirs(actor):
        built.append(actor)
        homes = literal(7).in_([roll.place_id for roll in actor.rolls])
        return select(in_or_below(literal("A/B/"), actor.paths("worker")), literal(1) == actor.id, homes)

    def asked(person, role, path, home):
        actor = Actor(person, "", (Holding(role, 1, path),), (OnRoll(1, home, path),))
        return [bool(value) for value in db.session.execute(*theirs(actor)).one()]

    assert asked(1, "worker", "A/", 7) == [True, True, True]
    assert asked(2, "worker", "A/C/", 8) == [False, False, False]
    assert len(built) == 1
    assert asked(1, "officer", "A/", 7) == [False, True, True]
    assert len(built) == 2


@pytest.mark.each_database
def test_statement_is_cached_per_path_count_and_keyword_value(inside):
    built = []

    @built_once
    def there(below, *, turned):
        built.append((len(below), turned))
        inside = in_or_below(literal("A/B/"), below)
        return select(~inside if turned else inside)

    asked = [(["A/"], False), (["C/"], False), (["C/", "A/"], False), (["A/"], True), (["B/", "C/"], False)]
    found = [bool(db.session.scalar(*there(paths, turned=turned))) for paths, turned in asked]
    assert found == [True, False, True, False, False]
    assert built == [(1, False), (2, False), (1, True)]


def test_datetime_parameters_of_cached_statements_are_bound_as_utc(inside):
    """A parameter has the type of what it is compared with. Without one, SQLite would get local time for UTC."""
    import_all()
    code = built_once(select).__code__
    modules = [module for name, module in list(sys.modules.items()) if name.startswith("micro_projects.")]
    functions = {
        value for module in modules for value in vars(module).values() if type(value) is FunctionType
    }
    anybody = {"actor": Actor(1, "", (Holding("worker", 1, "A/"),), (OnRoll(1, 1, "A/"),)), "below": ["A/"]}
    seen, untyped = 0, set()
    for build in (function for function in functions if function.__code__ is code):
        takes = signature(build).parameters
        instants = {
            name
            for name, parameter in takes.items()
            if parameter.annotation in ("datetime", "datetime | None")
        }
        if instants and all(
            parameter.annotation == "bool"
            for parameter in takes.values()
            if parameter.kind is parameter.KEYWORD_ONLY
        ):
            statement, _ = build(**{name: anybody.get(name, True) for name in takes})
            for bound, name in statement.compile(db.engine).bind_names.items():
                seen += name in instants
                if name in instants and not isinstance(bound.type, UtcDateTime):
                    untyped.add(f"{build.__module__}.{build.__name__}: {name}")
    assert seen
    assert not untyped


def run_in_threads(work, threads=8):
    """Return the results of threads that start together and are switched as often as possible."""
    together, usual = Barrier(threads), sys.getswitchinterval()

    def run(_):
        together.wait()
        return work()

    sys.setswitchinterval(1e-6)
    try:
        with ThreadPoolExecutor(threads) as pool:
            return list(pool.map(run, range(threads)))
    finally:
        sys.setswitchinterval(usual)


def test_concurrent_get_alias_calls_return_same_object():
    for number in range(60):
        aliases = run_in_threads(partial(get_alias, Proposal, f"first named {number}"))
        assert all(alias is get_alias(Proposal, f"first named {number}") for alias in aliases)


def test_concurrent_first_use_of_alias_resolves_its_own_columns():
    """This covers every shared alias, including those in cached statements and SQLAlchemy's own."""
    *_, last = Proposal.__table__.c
    for _ in range(60):
        alias = Proposal.__table__.alias("other")
        own = alias.c[last.name]
        assert all(column is own for column in run_in_threads(partial(alias.corresponding_column, last)))


def test_adding_filter_during_concurrent_first_execution_keeps_queries_distinct(inside):
    """A thread switch is tried after each call of a built-in function."""
    subquery = select(literal(1).label("n")).subquery()
    nothing = subquery.c.n > 1

    def narrowed_and_whole(turn):
        query, _ = built_once(lambda: select(subquery.c.n))()
        calls = count()

        def other(frame, event, called):
            if event == "c_return" and next(calls) == turn:
                db.session.execute(query).all()

        usual = sys.getprofile()
        sys.setprofile(other)
        try:
            narrowed = query.where(nothing)
        finally:
            sys.setprofile(usual)
        return db.session.scalars(narrowed).all(), db.session.scalars(query).all()

    assert [narrowed_and_whole(turn) for turn in range(20)] == [([], [1])] * 20
