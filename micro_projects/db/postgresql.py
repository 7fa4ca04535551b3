"""PostgreSQL as acts rely on it, whatever the server, the role, the database or a pooler in between are set to.

Behind a pooler, which may hand connections round after every transaction, settings go with each transaction and nothing
is prepared on the server. A connection to the server itself is told once, and may prepare (docs/postgresql.md).
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from functools import partial
from typing import Any, NamedTuple

import psycopg
import sqlalchemy as sa

from micro_projects.db.advisory_locks import ACTS

LOCK_SECONDS = 30
"""Longest wait for another's act; nginx gives a page up after 300."""
IDLE_SECONDS = 60
"""An act that is silent for so long has lost its machine: the server ends it, and the next one has its turn."""
READING_SECONDS = 600
"""The same for whoever only reads, and keeps nobody waiting."""
ASKING_SECONDS = 15
"""How long the server is asked what became of a COMMIT that it did not answer."""
PREPARE_AFTER = 5
"""Executions after which a direct connection prepares a statement (psycopg's default); a rollback forgets them."""

NETWORK = {
    "connect_timeout": 10,
    "keepalives_idle": 15,
    "keepalives_interval": 5,
    "keepalives_count": 3,
    "tcp_user_timeout": 30_000,  # milliseconds
    "target_session_attrs": "primary",  # of several servers, the one that can be written
}
"""A server that is lost is noticed within half a minute; what DATABASE_URL says goes first."""
_AND_BACK = """
SET tcp_keepalives_idle = 15;
SET tcp_keepalives_interval = 5;
SET tcp_keepalives_count = 3;
SET tcp_user_timeout = 30000
"""
"""So does the server notice a machine of ours; shared by a pooler, it harms nobody."""

_ALWAYS = """
SET LOCAL search_path = public, pg_temp;
SET LOCAL timezone = 'UTC';
SET LOCAL datestyle = 'ISO, YMD';
SET LOCAL intervalstyle = 'postgres';
SET LOCAL extra_float_digits = 1;
SET LOCAL standard_conforming_strings = on;
SET LOCAL statement_timeout = 0;
SET LOCAL jit = off;
SELECT set_config('synchronous_commit', 'on', true) WHERE current_setting('synchronous_commit') = 'off';
"""
"""`synchronous_commit`: what is acknowledged is on the disk; whether on a second machine too is the server's say.
`jit`: with a district's rows the server would compile a statement for five seconds that it answers in half of one."""
_QUICK_TO_PACK = """
SELECT set_config(name, 'lz4', false) FROM pg_settings
WHERE name = 'default_toast_compression' AND 'lz4' = ANY(enumvals)
"""
"""Where the server has it: its usual way takes 50 ms over the megabyte of a large lot or result, within the act."""


def begin(write: bool, *, direct: bool = False, one_moment: bool = False) -> str:
    """What a transaction begins with: one message to the server. A `direct` connection was told how to read.

    With `one_moment` a reader sees nothing that is written after its first statement, as always on SQLite.
    Never an act: its first statement waits for the turn.
    """
    level = "REPEATABLE READ" if one_moment and not write else "READ COMMITTED"
    begun = f"BEGIN ISOLATION LEVEL {level} READ WRITE;"
    if direct:
        return begun + _patience(IDLE_SECONDS) * write
    return begun + _told(IDLE_SECONDS if write else READING_SECONDS)


def _told(idle: int) -> str:
    return _ALWAYS + _patience(idle)


def _patience(idle: int) -> str:
    return f"SET LOCAL lock_timeout = '{LOCK_SECONDS}s';SET LOCAL idle_in_transaction_session_timeout = '{idle}s'"


class Turn(NamedTuple):
    """By what an act is known again: its number, which server gave it, and when."""

    number: str
    server: str
    began: str


def acquire_write_lock(connection: sa.Connection, shared: bool) -> None:
    """Wait for the one lock of all acts; the connection knows from now on what it is writing.

    Shared acts find rows by their keys: left to itself, the server would plan their statements anew for each value.
    """
    how = "_shared" if shared else ""
    plans = ", set_config('plan_cache_mode', 'force_generic_plan', true)" if shared else ""
    row = connection.exec_driver_sql(
        f"SELECT pg_advisory_xact_lock{how}({ACTS}), pg_current_xact_id()::text,"
        f" pg_postmaster_start_time()::text, clock_timestamp()::text{plans}"
    ).one()
    driver = connection.connection.driver_connection
    assert isinstance(driver, Connection)
    driver.turn = Turn(*row[1:4])


class Unanswered(psycopg.OperationalError):
    """The connection was lost at COMMIT, and nobody could say what became of it: written, or not."""

    unanswered = True


class Connection(psycopg.Connection[Any]):
    """One that finds out what became of an act whose COMMIT was not answered."""

    turn: Turn | None = None
    again: Callable[[], psycopg.Connection[Any]]
    """Connects anew, to the same."""
    direct = False
    """Whether no pooler stands in between: one would not let us know the server's process by its own number."""

    @classmethod
    def to(cls, arguments: dict[str, Any]) -> Connection:
        """Connect. We say BEGIN ourselves; what is prepared on a server is not there behind a pooler."""
        given = {**NETWORK, "application_name": "micro-projects", **arguments}
        given |= {"client_encoding": "utf8", "autocommit": True, "prepare_threshold": None}
        try:
            made = cls.connect(**given)
        except psycopg.ProgrammingError as wrong:  # an option that there is not: told like a wrong host
            raise psycopg.OperationalError(str(wrong)) from wrong
        made.direct = made.execute(f"SELECT pg_backend_pid();{_AND_BACK}").fetchone() == (
            made.info.backend_pid,
        )
        if made.direct:
            made.execute(
                _told(READING_SECONDS).replace("SET LOCAL", "SET").replace("'on', true", "'on', false")
            )
            made.execute(_QUICK_TO_PACK)
            made.prepare_threshold = PREPARE_AFTER
        made.again = partial(psycopg.connect, **given)
        return made

    def commit(self) -> None:
        """Commit; an answer that is lost is asked for again, and what is written is a success."""
        turn, self.turn = self.turn, None
        try:
            super().commit()
        except psycopg.Error:
            if turn is None or not self.closed or not is_written(turn, self.again):
                raise

    def rollback(self) -> None:
        """Roll back, and forget the transaction's id."""
        self.turn = None
        super().rollback()


def is_written(turn: Turn, connect: Callable[[], psycopg.Connection[Any]]) -> bool:
    """What became of an act; `Unanswered` when nobody says so in time."""
    until = time.monotonic() + ASKING_SECONDS
    while time.monotonic() < until:
        try:
            with connect() as asked:
                found = _ask(asked, turn)
        except Unanswered:
            raise
        except psycopg.OperationalError:
            found = None  # the server, or the way to it, is not back yet
        if found is not None:
            return found
        time.sleep(0.2)
    raise Unanswered("the connection was lost at COMMIT, and the server does not say what became of it")


_ASK = """
SELECT pg_xact_status(%(number)s::xid8),
       pg_postmaster_start_time() = %(server)s::timestamptz
       AND coalesce(pg_stat_get_bgwriter_stat_reset_time() < %(began)s::timestamptz, true)
"""
"""The second: the server ran all the while. One that crashed, or took another's place, may give a number again."""

_END = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_xid = (%(number)s::xid8)::xid"


def _ask(asked: psycopg.Connection[Any], turn: Turn) -> bool | None:
    known = turn._asdict()
    try:
        state, same = asked.execute(_ASK, known).fetchone() or (None, False)
    except psycopg.errors.InvalidParameterValue:
        return False  # a number not given yet: this server never had it
    if state == "in progress" and same:
        asked.execute(
            _END, known
        )  # its COMMIT never came, or is being done: in a moment it is one or the other
        return None
    if state is None or (state == "committed" and not same):
        raise Unanswered("the server was started anew at COMMIT, and cannot say what became of it")
    return bool(state == "committed")


# -- what no setting of ours can mend -------------------------------------------------------------------

_LOOK = """
SELECT current_setting('server_encoding') AS encoding,
       current_setting('server_version_num')::int AS version,
       current_setting('session_replication_role') AS replication,
       current_user AS role,
       current_database() AS name,
       coalesce(has_schema_privilege(to_regnamespace('public')::oid, 'CREATE'), false) AS makes,
       (SELECT min(n.nspname) FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.relname = 'alembic_version' AND to_regclass('public.alembic_version') IS NULL) AS elsewhere,
       (SELECT min(tableowner) FROM pg_tables
        WHERE schemaname = 'public' AND NOT pg_has_role(tableowner, 'USAGE')) AS owner,
       current_setting('fsync')::bool AND current_setting('full_page_writes')::bool AS safe
"""


def faults(connection: sa.Connection, *, making: bool) -> Iterator[str]:
    """Why this database cannot be used as it is, and what mends it; `making`: tables are to be made or changed."""
    at = connection.exec_driver_sql(_LOOK).one()
    if at.version < 130000:
        yield f"PostgreSQL {at.version // 10000} is too old; 13 or newer is needed"
    if at.encoding != "UTF8":
        yield (
            f"the database {at.name} is encoded in {at.encoding}, which cannot hold what people write; make one with: "
            f"createdb --encoding=UTF8 --locale=C.UTF-8 --template=template0 --owner={at.role} NAME"
        )
    if at.replication != "origin":
        yield (
            f"session_replication_role is {at.replication}, so the guards in the database are asleep; "
            f"reset it for the role {at.role} and the database {at.name}"
        )
    if at.elsewhere:
        yield f"the tables are in the schema {at.elsewhere}; they belong in public: ALTER TABLE … SET SCHEMA public"
    if making and at.owner:
        yield (
            f"tables belong to the role {at.owner}, so {at.role} cannot change them; connect as {at.owner}, "
            f"or let its owner say: REASSIGN OWNED BY {at.owner} TO {at.role}"
        )
    if making and not at.makes:
        yield (
            f"the role {at.role} may not make tables in the schema public; let the owner of the database say: "
            f"ALTER DATABASE {at.name} OWNER TO {at.role}, and on PostgreSQL 14 or older: "
            f"GRANT ALL ON SCHEMA public TO {at.role}"
        )


def loses_data(connection: sa.Connection) -> bool:
    """Whether the server was told not to wait for its disk: a power cut may then destroy the database."""
    return not connection.exec_driver_sql(_LOOK).one().safe
