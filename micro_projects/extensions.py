"""The database as everybody here uses it: the session, column types, and guards inside the database."""

from __future__ import annotations

import sqlite3
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

import sqlalchemy as sa
from flask import has_request_context
from flask_sqlalchemy import SQLAlchemy
from sqlalchemy import event
from sqlalchemy.engine import Connection, Dialect, Engine
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import DeclarativeBase, QueryableAttribute, Session, registry

from micro_projects.db import sqlite
from micro_projects.db.sqlite import PRAGMAS as PRAGMAS  # where other programs look for it
from micro_projects.kernel.money import Money
from micro_projects.kernel.state_machine import Machine


class UtcDateTime(sa.types.TypeDecorator[datetime]):
    """An aware instant, kept as UTC. SQLite gives naive datetimes back; a naive one is refused."""

    impl = sa.DateTime(timezone=True)
    cache_ok = True

    def process_bind_param(self, value: datetime | None, dialect: Dialect) -> datetime | None:
        """To the database, in UTC."""
        if value is None:
            return None
        if value.tzinfo is None:
            raise ValueError("an instant needs its zone")
        utc = value.astimezone(UTC)
        return utc.replace(tzinfo=None) if dialect.name == "sqlite" else utc

    def process_result_value(self, value: datetime | None, dialect: Dialect) -> datetime | None:
        """From the database, aware."""
        if value is None:
            return None
        return value.replace(tzinfo=UTC) if value.tzinfo is None else value.astimezone(UTC)


class MoneyType(sa.types.TypeDecorator[Money]):
    """Whole fen in a BIGINT."""

    impl = sa.BigInteger
    cache_ok = True

    def process_bind_param(self, value: Money | None, dialect: Dialect) -> int | None:
        """To the database."""
        return None if value is None else value.fen

    def process_result_value(self, value: int | None, dialect: Dialect) -> Money | None:
        """From the database."""
        return None if value is None else Money(int(value))


class Base(DeclarativeBase):
    """Every table's base: named constraints, so that migrations can name them on both databases."""

    registry = registry(
        metadata=sa.MetaData(
            naming_convention={
                "ix": "ix_%(table_name)s_%(column_0_N_name)s",
                "uq": "uq_%(table_name)s_%(column_0_N_name)s",
                "ck": "ck_%(table_name)s_%(constraint_name)s",
                "fk": "fk_%(table_name)s_%(column_0_N_name)s",
                "pk": "pk_%(table_name)s",
            }
        ),
        type_annotation_map={
            datetime: UtcDateTime(),
            Money: MoneyType(),
            str: sa.Text(),
            bytes: sa.LargeBinary(),
        },
    )


db = SQLAlchemy(model_class=Base, session_options={"expire_on_commit": False})


def index_of_given(name: str, *columns: str) -> sa.Index:
    """An index of the rows in which the first of `columns` is not NULL."""
    return index_where(name, f"{columns[0]} IS NOT NULL", *columns)


def index_where(name: str, condition: str, *columns: str) -> sa.Index:
    """An index of the rows of which `condition` holds."""
    return sa.Index(name, *columns, sqlite_where=sa.text(condition), postgresql_where=sa.text(condition))


def by_thousands(*columns: QueryableAttribute[Any]) -> None:
    """Thousands of rows come with each new value of these: PostgreSQL is to list one value of them, not a hundred.

    What is not on a whole list it takes for absent, and joins row by row: half a minute for a round's turnout.
    """
    for one in columns:
        said = f"ALTER TABLE {one.table.name} ALTER COLUMN {one.name} SET STATISTICS 1"
        told = sa.DDL(said)  # type: ignore[no-untyped-call]
        event.listen(one.table, "after_create", told.execute_if(dialect="postgresql"))


# -- one writer at a time -----------------------------------------------------------------------------


@contextmanager
def write_transaction(session: Session, *, shared: bool = False) -> Iterator[None]:
    """One write transaction on `session`. Writers are serial; shared ones (ballots) only exclude the others.

    SQLite: a fair queue (flock) before BEGIN IMMEDIATE, because its busy handler starves writers.
    PostgreSQL: one advisory lock. Either way, reads inside the transaction see the latest data.
    """
    session.rollback()
    session.expire_all()  # a rollback does not expire objects left by an earlier commit
    engine = session.get_bind()
    assert isinstance(engine, Engine)
    configure_engine(engine)  # the caller may have brought an engine of its own
    with _queue(engine):
        try:
            connection = _begin(session, engine, shared)
            if connection.dialect.name == "postgresql":
                _postgresql().take_turn(connection, shared)
            yield
            session.commit()
        except BaseException:
            session.rollback()
            raise
    if engine.dialect.name == "sqlite" and not shared:
        sqlite.checkpoint(engine)


def _begin(session: Session, engine: Engine, shared: bool) -> Connection:
    """Begin to write. A SQLite connection opened while the disk was read-only stays so: those are opened anew."""
    options = {"write": True, "shared": shared}
    try:
        return session.connection(execution_options=options)
    except OperationalError as error:
        if not getattr(error.orig, "sqlite_errorname", "").startswith("SQLITE_READONLY"):
            raise
        session.rollback()
        engine.dispose()
        return session.connection(execution_options=options)


@contextmanager
def _queue(engine: Engine) -> Iterator[None]:
    if engine.dialect.name != "sqlite":
        yield
        return
    with sqlite.queue(engine.url.database):
        yield


def create_engine(url: str | sa.URL, **options: Any) -> Engine:
    """Create an engine that connects and begins transactions as the application's does."""
    return configure_engine(sa.create_engine(url, **options))


def configure_engine(engine: Engine) -> Engine:
    """Attach our connection settings and BEGIN statements to `engine`, once. Other engines are left alone."""
    if not engine.get_execution_options().get("configured"):
        engine.dispose()  # connections pooled so far lack the settings
        event.listen(engine, "do_connect", _connect)
        event.listen(engine, "connect", _connected)
        event.listen(engine, "begin", _begun)
        engine.update_execution_options(configured=True)
    return engine


def _connect(dialect: Dialect, record: Any, given: list[Any], named: dict[str, Any]) -> Any:
    if dialect.name == "sqlite":
        sqlite.before_connecting(given[0])
        return None  # as always
    return _postgresql().Connection.to(named)


def _connected(connection: Any, record: Any) -> None:
    if isinstance(connection, sqlite3.Connection):
        sqlite.prepare(connection)


def _begun(connection: Connection) -> None:
    options = connection.get_execution_options()
    write, sqlite_ = bool(options.get("write")), connection.dialect.name == "sqlite"
    if options.get("alone") and (sqlite_ or connection.connection.direct):
        return
    if sqlite_:
        sqlite.before_beginning(connection.connection, write=write, shared=bool(options.get("shared")))
        connection.exec_driver_sql("BEGIN IMMEDIATE" if write else "BEGIN")
    else:
        direct, one_moment = connection.connection.direct, options.get("one_moment", has_request_context())
        connection.exec_driver_sql(_postgresql().begin(write, direct=direct, one_moment=one_moment))


def read_one_moment() -> None:
    """Begin to read anew, as a page does: until the next rollback, no act comes between two statements."""
    db.session.rollback()
    db.session.connection(execution_options={"one_moment": True})


def read_alone(question: sa.Executable, values: Mapping[str, Any]) -> Sequence[Any]:
    """One statement without a transaction around it, for who will begin an act next: a third of the messages."""
    with db.engine.connect().execution_options(alone=True) as connection:
        return connection.execute(question, values).all()


def _postgresql() -> Any:
    """Loaded where it is spoken with: its driver takes half a second, and SQLite waits for nobody."""
    from micro_projects.db import postgresql

    return postgresql


_LATER = "once the act is written"


def once_written(do: Callable[[], None]) -> None:
    """Run `do` when the act in hand is committed; never when it is rolled back: a key goes only with its last use."""
    db.session().info.setdefault(_LATER, []).append(do)


@event.listens_for(db.session, "after_commit")
def _written(session: Session) -> None:
    for do in session.info.pop(_LATER, ()):
        do()


@event.listens_for(db.session, "after_soft_rollback")
def _rolled_back(session: Session, previous: Any) -> None:
    session.info.pop(_LATER, None)


# -- guards inside the database -----------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class Trigger:
    """One guard the database itself keeps, in both dialects. `sqlite` and `postgresql` are full statements."""

    name: str
    table: str
    sqlite: tuple[str, ...]
    postgresql: tuple[str, ...]


TRIGGERS: dict[str, Trigger] = {}
MACHINES: dict[str, Machine] = {}
"""The transition table of each table with a state."""


def guard(
    name: str, table: str, *, when: str, sqlite_if: str, postgres_if: str | None = None, columns: str = ""
) -> None:
    """Refuse `when` (``UPDATE``, ``DELETE``, ``INSERT``) on `table` if the condition on NEW/OLD holds."""
    of = f" OF {columns}" if columns else ""
    message = f"{name} refused"
    returned = "OLD" if when == "DELETE" else "NEW"
    add_trigger(
        name,
        table,
        f"CREATE TRIGGER {name} BEFORE {when}{of} ON {table} WHEN {sqlite_if} "
        f"BEGIN SELECT RAISE(ABORT, '{message}'); END",
        f"BEGIN IF {postgres_if or sqlite_if} THEN RAISE EXCEPTION '{message}'; END IF; RETURN {returned}; END",
        f"BEFORE {when}{of} ON {table} FOR EACH ROW",
    )


def add_trigger(name: str, table: str, sqlite: str, postgres_body: str, postgres_when: str) -> None:
    """A trigger of one's own: the SQLite statement; the PL/pgSQL body (``BEGIN … END``) and when it runs."""
    TRIGGERS[name] = Trigger(
        name,
        table,
        (sqlite,),
        (
            f"CREATE FUNCTION {name}() RETURNS trigger LANGUAGE plpgsql AS $$ {postgres_body} $$",
            f"CREATE TRIGGER {name} {postgres_when} EXECUTE FUNCTION {name}()",
        ),
    )


def append_only(table: str) -> None:
    """Rows of `table` are written once: no update, no delete (invariant 12)."""
    guard(f"{table}_no_update", table, when="UPDATE", sqlite_if="1=1", postgres_if="TRUE")
    guard(f"{table}_no_delete", table, when="DELETE", sqlite_if="1=1", postgres_if="TRUE")


def never_deleted(table: str) -> None:
    """Rows of `table` stay."""
    guard(f"{table}_no_delete", table, when="DELETE", sqlite_if="1=1", postgres_if="TRUE")


def only_steps(table: str, machine: Machine) -> None:
    """`table.state` moves along `machine` only, and starts at its start (invariant 1)."""
    MACHINES[table] = machine
    pairs = ", ".join(f"'{a}>{b}'" for a, b in machine.pairs())
    guard(
        f"{table}_steps",
        table,
        when="UPDATE",
        columns="state",
        sqlite_if=f"NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ({pairs})",
    )
    guard(f"{table}_start", table, when="INSERT", sqlite_if=f"NEW.state <> '{machine.start}'")
