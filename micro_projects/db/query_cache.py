"""SQL helpers, and a cache of query objects for measured hot paths. Ordinary queries use plain `select()`."""

from __future__ import annotations

import json
import os
import threading
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import datetime
from functools import cache, lru_cache, wraps
from inspect import signature
from typing import Any, ParamSpec, TypeVar, cast

from sqlalchemy import (
    ColumnElement,
    Connection,
    Dialect,
    Executable,
    SelectBase,
    Table,
    and_,
    bindparam,
    false,
    func,
    inspect,
    literal_column,
    or_,
    text,
)
from sqlalchemy.dialects import sqlite
from sqlalchemy.orm import aliased
from sqlalchemy.sql import WriteableColumnCollection
from sqlalchemy.types import TypeEngine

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


def another(model: type[M], part: str) -> type[M]:
    """`aliased`, made once for each `part` that the table plays: making one takes as long as a small query.

    Two pieces of one statement that name the same part mean the same row.
    """
    if (model, part) not in _ALIASES:
        made = aliased(model)
        inspect(made).selectable.c  # noqa: B018 - its columns are made before another thread sees it
        _ALIASES.setdefault((model, part), made)  # of two made at once, everybody gets the first
    return cast("type[M]", _ALIASES[model, part])


def _one_at_a_time(find: Callable[P, M]) -> Callable[P, M]:
    """An alias or subquery indexes its columns when it is first asked for one, and threads share them.

    Another thread that asks meanwhile is told that there is none. SQLAlchemy then takes the table's own column, warns,
    and keeps that: a statement asks about the wrong row for as long as the process lives.
    """
    lock = threading.RLock()
    os.register_at_fork(before=lock.acquire, after_in_parent=lock.release, after_in_child=lock.release)

    @wraps(find)
    def locked(*args: P.args, **kwargs: P.kwargs) -> M:
        with lock:
            return find(*args, **kwargs)

    return locked


WriteableColumnCollection.corresponding_column = _one_at_a_time(  # type: ignore[method-assign]
    WriteableColumnCollection.corresponding_column
)


def as_text(build: Callable[..., SelectBase], dialect: Dialect, **types: TypeEngine[Any]) -> Executable:
    """What `build` makes of parameters with these names and types, written out with all its constants.

    For a long statement of plain columns that every request asks: there is less to bind and to look up each time.
    """
    built = build(**{name: literal_column(f":{name}", type_) for name, type_ in types.items()})
    said = text(str(built.compile(dialect=dialect, compile_kwargs={"literal_binds": True})))
    bound = said.bindparams(*(bindparam(name, type_=type_) for name, type_ in types.items()))
    return bound.columns(*(literal_column(f"c{n}") for n in range(len(built.selected_columns))))


def insert_few(
    connection: Connection, table: Any, rows: Sequence[Mapping[str, Any]], key: tuple[str, ...] = ()
) -> None:
    """Insert the rows of acts that are done together, in their order; each in place of one with the same `key`.

    PostgreSQL gets them as one value, so that it is the same statement however many they are.
    """
    if connection.dialect.name == "sqlite":
        connection.execute(_into_sqlite(table, tuple(rows[0]), key), rows)
    else:
        last = {tuple(row[name] for name in key): row for row in rows}.values() if key else rows
        said = json.dumps(list(last), default=_as_postgresql_reads)
        connection.execute(_into_postgresql(table, tuple(rows[0]), key), {"rows": said})


@cache
def _into_sqlite(table: Table, columns: tuple[str, ...], key: tuple[str, ...]) -> Executable:
    into = sqlite.insert(table).inline().values({name: bindparam(name) for name in columns})
    others = {name: into.excluded[name] for name in columns if name not in key}
    return into.on_conflict_do_update(index_elements=key, set_=others) if key else into


@cache
def _into_postgresql(table: Table, columns: tuple[str, ...], key: tuple[str, ...]) -> Executable:
    names = ", ".join(columns)
    rows = f"json_populate_recordset(CAST(NULL AS {table.name}), CAST(:rows AS json))"
    into = f"INSERT INTO {table.name} ({names}) SELECT {names} FROM {rows}"  # noqa: S608  # nosec B608 - names of ours
    others = ", ".join(f"{name} = excluded.{name}" for name in columns if name not in key)
    instead = f" ON CONFLICT ({', '.join(key)}) DO UPDATE SET {others}"  # nosec B608 - names of ours
    return text(into + instead if key else into)


def _as_postgresql_reads(value: bytes | datetime) -> str:
    return rf"\x{value.hex()}" if isinstance(value, bytes) else value.isoformat()


def fixed(value: int | str) -> ColumnElement[Any]:
    """A number or a word of ours, written into the statement.

    Bound, and compared as in the condition of an `index_where`, it has SQLite plan the whole statement at every use.
    """
    return literal_column(str(value) if isinstance(value, int) else "'" + value.replace("'", "''") + "'")


def few_after(column: Any, since: Any) -> ColumnElement[bool]:
    """`column > since`, where the years before are many.

    Of a bound that it cannot see PostgreSQL expects a third of all rows, and reads them all; of a range, one in 200.
    """
    return and_(column > since, column < fixed("9999-01-01"))


def starts_with(column: Any, value: Any) -> ColumnElement[bool]:
    """`column.startswith`, for a value that is bound later: every character in it means itself."""
    return cast(ColumnElement[bool], func.substr(column, 1, func.length(value)) == value)


def in_or_below(column: Any, paths: Iterable[Any]) -> ColumnElement[bool]:
    """That the path in `column` is one of these places', or lies below one."""
    return or_(false(), *(starts_with(column, path) for path in paths))
