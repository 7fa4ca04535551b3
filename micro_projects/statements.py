"""Statements that are put together once: building one with SQLAlchemy takes longer than asking the database."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import lru_cache, wraps
from inspect import signature
from typing import Any, ParamSpec, TypeVar, cast

from sqlalchemy import ColumnElement, Executable, bindparam, false, func, or_

from micro_projects.kernel.actor import Actor, Holding, OnRoll

P = ParamSpec("P")
S = TypeVar("S", bound=Executable)
_Kind = tuple[tuple[str, ...], int]

KINDS_OF_PEOPLE = 16
"""For so many a statement is kept."""


def built_once(build: Callable[P, S]) -> Callable[P, tuple[S, dict[str, Any]]]:
    """Call what `build` makes with values: ``db.session.execute(*_below(path, now))``.

    `build` itself is called once, with a parameter to bind where each value goes: it may compare them, not look.
    Of an argument named ``actor`` it may look at the roles and count the rolls: it is called once for each such kind
    of person, with parameters in the place of their id, places and entries.
    """
    expects = signature(build)

    @lru_cache(maxsize=KINDS_OF_PEOPLE)
    def statement(kind: _Kind | None) -> S:
        places: dict[str, Any] = {name: bindparam(name) for name in expects.parameters}
        return cast(Callable[..., S], build)(**(places | {"actor": _anybody(*kind)} if kind else places))

    @wraps(build)
    def given(*args: P.args, **kwargs: P.kwargs) -> tuple[S, dict[str, Any]]:
        values = expects.bind(*args, **kwargs).arguments
        actor = values.pop("actor", None)
        if actor is None:
            return statement(None), values
        kind = tuple(holding.role for holding in actor.holdings), len(actor.rolls)
        return statement(kind), values | _of(actor)

    return given


def _anybody(roles: tuple[str, ...], rolls: int) -> Actor:
    def one(name: str) -> Any:
        return bindparam(f"actor_{name}")

    return Actor(
        one("id"),
        "",
        tuple(Holding(role, one(f"place_{n}"), one(f"path_{n}")) for n, role in enumerate(roles)),
        tuple(OnRoll(one(f"entry_{n}"), one(f"home_{n}"), one(f"home_path_{n}")) for n in range(rolls)),
    )


def _of(actor: Actor) -> dict[str, Any]:
    values: dict[str, Any] = {"actor_id": actor.person_id}
    for n, holding in enumerate(actor.holdings):
        values |= {f"actor_place_{n}": holding.place_id, f"actor_path_{n}": holding.path}
    for n, roll in enumerate(actor.rolls):
        values |= {f"actor_entry_{n}": roll.entry_id, f"actor_home_{n}": roll.place_id}
        values[f"actor_home_path_{n}"] = roll.path
    return values


def starts_with(column: Any, value: Any) -> ColumnElement[bool]:
    """`column.startswith`, for a value that is bound later: every character in it means itself."""
    return cast(ColumnElement[bool], func.substr(column, 1, func.length(value)) == value)


def in_or_below(column: Any, paths: Iterable[Any]) -> ColumnElement[bool]:
    """That the path in `column` is one of these places', or lies below one."""
    return or_(false(), *(starts_with(column, path) for path in paths))
