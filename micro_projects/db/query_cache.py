"""SQL helpers, and a cache of query objects for measured hot paths. Ordinary queries use plain `select()`."""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache, wraps
from inspect import signature
from typing import Any, cast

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

_ActorShape = tuple[tuple[str, ...], int]

KINDS_OF_PEOPLE = 16
"""Maximum cached variants of one statement."""
_ALIASES: dict[tuple[Any, str], Any] = {}


def built_once[**P, S: Executable](build: Callable[P, S]) -> Callable[P, tuple[S, dict[str, object]]]:
    """Decorate a query builder to cache its statement: ``db.session.execute(*_below(path, now))``.

    The decorated function returns (statement, parameters). Use it only where a profile shows that building the
    query matters; otherwise write a plain `select()`.

    `build` receives bind parameters instead of values, so it cannot branch on them. There are three exceptions,
    each cached per variant: the roles and number of rolls of an argument named ``actor``, the length of one named
    ``below`` (area paths), and the values of keyword-only arguments.
    """
    build_signature = signature(build)
    names = tuple(build_signature.parameters)
    keyword_names = tuple(
        name
        for name, parameter in build_signature.parameters.items()
        if parameter.kind is parameter.KEYWORD_ONLY
    )

    @lru_cache(maxsize=KINDS_OF_PEOPLE)
    def build_variant(kind: _ActorShape | None, paths: int | None, *keyword_values: Any) -> S:
        """Roles, number of paths and keyword values fix the variant; the other arguments are bound."""
        arguments: dict[str, Any] = {name: bindparam(name) for name in names}
        arguments.update(zip(keyword_names, keyword_values, strict=True))
        if kind:
            arguments["actor"] = _build_placeholder_actor(*kind)
        if paths is not None:
            arguments["below"] = [bindparam(f"below_{index}") for index in range(paths)]
        return _precompute_cache_key(cast(Callable[..., S], build)(**arguments))

    @wraps(build)
    def bind_arguments(*args: P.args, **kwargs: P.kwargs) -> tuple[S, dict[str, object]]:
        values: dict[str, Any] = dict(zip(names, args, strict=False), **kwargs)
        if len(args) + len(kwargs) != len(names):
            build_signature.bind(*args, **kwargs)  # raises TypeError for a wrong call
        kind = paths = None
        if (actor := values.pop("actor", None)) is not None:
            kind = tuple(holding.role for holding in actor.holdings), len(actor.rolls)
            values |= _build_actor_parameters(actor)
        if (below := values.pop("below", None)) is not None:
            paths = len(below)
            values |= {f"below_{index}": path for index, path in enumerate(below)}
        return build_variant(kind, paths, *map(values.pop, keyword_names)), values

    return bind_arguments


def _precompute_cache_key[S: Executable](statement: S) -> S:
    """Compute the statement's cache key before other threads can see it, and return the statement.

    If it were computed while another thread adds a `where`, both statements could share one key and run each
    other's SQL.
    """
    cast(Any, statement)._generate_cache_key()
    return statement


def _build_placeholder_actor(roles: tuple[str, ...], rolls: int) -> Actor:
    """Return an `Actor` with these roles whose ids and paths are bind parameters."""

    def bind_field(name: str) -> Any:
        return bindparam(f"actor_{name}")

    return Actor(
        bind_field("id"),
        "",
        tuple(
            Holding(role, bind_field(f"place_{index}"), bind_field(f"path_{index}"))
            for index, role in enumerate(roles)
        ),
        tuple(
            OnRoll(
                bind_field(f"entry_{index}"), bind_field(f"home_{index}"), bind_field(f"home_path_{index}")
            )
            for index in range(rolls)
        ),
    )


def _build_actor_parameters(actor: Actor) -> dict[str, Any]:
    """Return an actor's ids and area paths as values for the ``actor_*`` bind parameters of a cached query."""
    values: dict[str, Any] = {"actor_id": actor.person_id}
    for index, holding in enumerate(actor.holdings):
        values |= {f"actor_place_{index}": holding.place_id, f"actor_path_{index}": holding.path}
    for index, roll in enumerate(actor.rolls):
        values |= {f"actor_entry_{index}": roll.entry_id, f"actor_home_{index}": roll.place_id}
        values[f"actor_home_path_{index}"] = roll.path
    return values


def get_alias[M](model: type[M], part: str) -> type[M]:
    """Return an alias of `model`.

    An alias costs as much as a small query, so the same `part` always gives the same cached one.
    """
    if (model, part) not in _ALIASES:
        alias = aliased(model)
        inspect(alias).selectable.c  # noqa: B018 - its columns are made before another thread sees it
        _ALIASES.setdefault((model, part), alias)  # if two threads race, both get the first alias
    return cast("type[M]", _ALIASES[model, part])


def as_text(build: Callable[..., SelectBase], dialect: Dialect, **types: TypeEngine[Any]) -> Executable:
    """Precompile a long query of plain columns that runs on every request; `types` names parameters."""
    query = build(**{name: literal_column(f":{name}", type_) for name, type_ in types.items()})
    sql = text(str(query.compile(dialect=dialect, compile_kwargs={"literal_binds": True})))
    bound = sql.bindparams(*(bindparam(name, type_=type_) for name, type_ in types.items()))
    return bound.columns(*(literal_column(f"c{index}") for index in range(len(query.selected_columns))))
