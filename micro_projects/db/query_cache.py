"""SQL helpers, and a cache of query objects for measured hot paths. Ordinary queries use plain `select()`."""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache, wraps
from inspect import signature
from typing import Any, ParamSpec, TypeVar, cast

from sqlalchemy import (
    Dialect,
    Executable,
    SelectBase,
    bindparam,
    inspect,
    literal_column,
    text,
)
from sqlalchemy.orm import aliased
from sqlalchemy.types import TypeEngine

from micro_projects.db import patches  # noqa: F401
from micro_projects.kernel.actor import Actor, Holding, OnRoll

M = TypeVar("M")
P = ParamSpec("P")
S = TypeVar("S", bound=Executable)
_Kind = tuple[tuple[str, ...], int]

KINDS_OF_PEOPLE = 16
"""For so many a statement is kept."""
_ALIASES: dict[tuple[Any, str], Any] = {}


def built_once(build: Callable[P, S]) -> Callable[P, tuple[S, dict[str, object]]]:
    """Call what `build` makes with values: ``db.session.execute(*_below(path, now))``.

    Use it only where a profile shows that building the query matters; otherwise write a plain `select()`.

    `build` itself is called once, with a parameter to bind where each value goes: it may compare them, not look.
    Of an argument named ``actor`` it may look at the roles and count the rolls: it is called once for each such kind
    of person, with parameters in the place of their id, places and entries. Of ``below``, the paths of places, it may
    see how many they are. What it takes by keyword only it may look at: it is called once for each such value.
    """
    expects = signature(build)
    names = tuple(expects.parameters)
    seen = tuple(name for name, one in expects.parameters.items() if one.kind is one.KEYWORD_ONLY)

    @lru_cache(maxsize=KINDS_OF_PEOPLE)
    def statement(kind: _Kind | None, paths: int | None, *shown: Any) -> S:
        places: dict[str, Any] = {name: bindparam(name) for name in names}
        places.update(zip(seen, shown, strict=True))
        if kind:
            places["actor"] = _anybody(*kind)
        if paths is not None:
            places["below"] = [bindparam(f"below_{n}") for n in range(paths)]
        return _keyed(cast(Callable[..., S], build)(**places))

    @wraps(build)
    def given(*args: P.args, **kwargs: P.kwargs) -> tuple[S, dict[str, object]]:
        values: dict[str, Any] = dict(zip(names, args, strict=False), **kwargs)
        if len(args) + len(kwargs) != len(names):
            expects.bind(*args, **kwargs)  # it says what is wrong, if anything
        kind = paths = None
        if (actor := values.pop("actor", None)) is not None:
            kind = tuple(holding.role for holding in actor.holdings), len(actor.rolls)
            values |= _of(actor)
        if (below := values.pop("below", None)) is not None:
            paths = len(below)
            values |= {f"below_{n}": path for n, path in enumerate(below)}
        return statement(kind, paths, *map(values.pop, seen)), values

    return given


def _keyed(statement: S) -> S:
    """With the key under which its SQL is kept, made before another thread sees it.

    Made while another thread adds a `where`, the key is copied along, and each of the two is answered as the other.
    """
    cast(Any, statement)._generate_cache_key()
    return statement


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


def get_alias(model: type[M], part: str) -> type[M]:
    """`aliased`, made once for each `part` that the table plays: making one takes as long as a small query.

    Two pieces of one statement that name the same part mean the same row.
    """
    if (model, part) not in _ALIASES:
        made = aliased(model)
        inspect(made).selectable.c  # noqa: B018 - its columns are made before another thread sees it
        _ALIASES.setdefault((model, part), made)  # of two made at once, everybody gets the first
    return cast("type[M]", _ALIASES[model, part])


def as_text(build: Callable[..., SelectBase], dialect: Dialect, **types: TypeEngine[Any]) -> Executable:
    """What `build` makes of parameters with these names and types, written out with all its constants.

    For a long statement of plain columns that every request asks: there is less to bind and to look up each time.
    """
    built = build(**{name: literal_column(f":{name}", type_) for name, type_ in types.items()})
    said = text(str(built.compile(dialect=dialect, compile_kwargs={"literal_binds": True})))
    bound = said.bindparams(*(bindparam(name, type_=type_) for name, type_ in types.items()))
    return bound.columns(*(literal_column(f"c{n}") for n in range(len(built.selected_columns))))
