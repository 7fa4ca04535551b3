"""PostgreSQL connection settings and commit recovery, independent of server, role or pooler defaults.

Behind a transaction pooler, settings are sent with each transaction and statements are not prepared. A direct
connection is configured once and may prepare statements.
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
"""Longest wait for the write lock; nginx times out after 300 seconds."""
IDLE_SECONDS = 60
"""Idle timeout of a write transaction, so that a failed host releases the write lock."""
READING_SECONDS = 600
"""Idle timeout of a read transaction, which blocks nobody."""
ASKING_SECONDS = 15
"""How long to try to learn the outcome of an unacknowledged COMMIT."""
PREPARE_AFTER = 5
"""Executions after which a direct connection prepares a statement (psycopg's default); a rollback forgets them."""

NETWORK = {
    "connect_timeout": 10,
    "keepalives_idle": 15,
    "keepalives_interval": 5,
    "keepalives_count": 3,
    "tcp_user_timeout": 30_000,  # milliseconds
    "target_session_attrs": "primary",  # with several hosts, connect to the writable one
}
"""Client keep-alives that detect a lost server within half a minute. Options in DATABASE_URL take precedence."""
_SERVER_KEEPALIVE_SQL = """
SET tcp_keepalives_idle = 15;
SET tcp_keepalives_interval = 5;
SET tcp_keepalives_count = 3;
SET tcp_user_timeout = 30000
"""
"""Server-side keep-alives that detect a lost client; harmless on a pooled connection."""

_COMMON_SETTINGS_SQL = """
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
"""`synchronous_commit`: an acknowledged write is on disk; replication is left to the server's configuration.
`jit`: on a district's data, compiling takes five seconds for a query that runs in half of one.
"""
_COMPRESSION_SQL = """
SELECT set_config(name, 'lz4', false) FROM pg_settings
WHERE name = 'default_toast_compression' AND 'lz4' = ANY(enumvals)
"""
"""Use lz4 where available: the default compression holds the write lock 50 ms for a large draw or result."""


def begin(write: bool, *, direct: bool = False, one_moment: bool = False) -> str:
    """Return the SQL that begins a transaction in one round trip; a `direct` connection already has its settings.

    `one_moment` gives a reader one snapshot, as on SQLite. It is ignored for writers, whose snapshot would predate
    the write lock.
    """
    level = "REPEATABLE READ" if one_moment and not write else "READ COMMITTED"
    begin_sql = f"BEGIN ISOLATION LEVEL {level} READ WRITE;"
    if direct:
        return begin_sql + _build_timeout_sql(IDLE_SECONDS) * write
    return begin_sql + _build_settings_sql(IDLE_SECONDS if write else READING_SECONDS)


def _build_settings_sql(idle_seconds: int) -> str:
    """Return the `SET LOCAL` statements for a transaction; the idle timeout is in seconds."""
    return _COMMON_SETTINGS_SQL + _build_timeout_sql(idle_seconds)


def _build_timeout_sql(idle_seconds: int) -> str:
    return (
        f"SET LOCAL lock_timeout = '{LOCK_SECONDS}s';"
        f"SET LOCAL idle_in_transaction_session_timeout = '{idle_seconds}s'"
    )


class TransactionId(NamedTuple):
    """Identifies a write transaction after reconnecting: its id, the server's start time and when it began."""

    number: str
    server: str
    began: str


def acquire_write_lock(connection: sa.Connection, shared: bool) -> None:
    """Wait for the global write lock, exclusive or `shared`, and record the transaction's id on the connection.

    Shared transactions look rows up by key, so they use generic plans instead of replanning for each value.
    """
    lock_suffix = "_shared" if shared else ""
    plans = ", set_config('plan_cache_mode', 'force_generic_plan', true)" if shared else ""
    row = connection.exec_driver_sql(
        f"SELECT pg_advisory_xact_lock{lock_suffix}({ACTS}), pg_current_xact_id()::text,"
        f" pg_postmaster_start_time()::text, clock_timestamp()::text{plans}"
    ).one()
    driver = connection.connection.driver_connection
    assert isinstance(driver, Connection)
    driver.turn = TransactionId(*row[1:4])


class CommitOutcomeUnknown(psycopg.OperationalError):
    """The connection was lost during COMMIT and the outcome could not be determined."""

    unanswered = True


class Connection(psycopg.Connection[Any]):
    """A psycopg connection that determines the outcome of an unacknowledged COMMIT."""

    turn: TransactionId | None = None
    again: Callable[[], psycopg.Connection[Any]]
    """Opens a new connection to the same database."""
    direct = False
    """Whether there is no pooler in between, detected by comparing backend process ids."""

    @classmethod
    def to(cls, arguments: dict[str, Any]) -> Connection:
        """Open a connection.

        Connect in autocommit, as BEGIN is sent explicitly; statements are prepared only if direct.
        """
        options = {**NETWORK, "application_name": "micro-projects", **arguments}
        options |= {"client_encoding": "utf8", "autocommit": True, "prepare_threshold": None}
        try:
            connection = cls.connect(**options)
        # report an unknown option like any other connection failure
        except psycopg.ProgrammingError as error:
            raise psycopg.OperationalError(str(error)) from error
        connection.direct = connection.execute(
            f"SELECT pg_backend_pid();{_SERVER_KEEPALIVE_SQL}"
        ).fetchone() == (connection.info.backend_pid,)
        if connection.direct:
            connection.execute(
                _build_settings_sql(READING_SECONDS)
                .replace("SET LOCAL", "SET")
                .replace("'on', true", "'on', false")
            )
            connection.execute(_COMPRESSION_SQL)
            connection.prepare_threshold = PREPARE_AFTER
        connection.again = partial(psycopg.connect, **options)
        return connection

    def commit(self) -> None:
        """Commit. If the connection is lost, reconnect and treat a transaction that did commit as a success."""
        transaction = self.turn
        self.turn = None
        try:
            super().commit()
        except psycopg.Error:
            if transaction is None or not self.closed or not is_written(transaction, self.again):
                raise

    def rollback(self) -> None:
        self.turn = None
        super().rollback()


def is_written(turn: TransactionId, connect: Callable[[], psycopg.Connection[Any]]) -> bool:
    """Reconnect and return whether `turn` committed, or raise `CommitOutcomeUnknown`."""
    until = time.monotonic() + ASKING_SECONDS
    while time.monotonic() < until:
        try:
            with connect() as connection:
                committed = _query_commit_status(connection, turn)
        except CommitOutcomeUnknown:
            raise
        except psycopg.OperationalError:
            committed = None  # the server or network is still down
        if committed is not None:
            return committed
        time.sleep(0.2)
    raise CommitOutcomeUnknown(
        "the connection was lost at COMMIT, and the server does not say what became of it"
    )


_TRANSACTION_STATUS_SQL = """
SELECT pg_xact_status(%(number)s::xid8),
       pg_postmaster_start_time() = %(server)s::timestamptz
       AND coalesce(pg_stat_get_bgwriter_stat_reset_time() < %(began)s::timestamptz, true)
"""
"""The second column is whether the server ran throughout; after a crash or failover, transaction ids may be reused.
"""

_TERMINATE_SQL = (
    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_xid = (%(number)s::xid8)::xid"
)


def _query_commit_status(asked: psycopg.Connection[Any], turn: TransactionId) -> bool | None:
    """Return None while the transaction is still in progress. May raise `CommitOutcomeUnknown`."""
    parameters = turn._asdict()
    try:
        state, same_server = asked.execute(_TRANSACTION_STATUS_SQL, parameters).fetchone() or (None, False)
    except psycopg.errors.InvalidParameterValue:
        return False  # the id is in the future, so this server never saw the transaction
    if state == "in progress" and same_server:
        asked.execute(
            _TERMINATE_SQL, parameters
        )  # end the backend to force a commit or an abort, then check again
        return None
    if state is None or (state == "committed" and not same_server):
        raise CommitOutcomeUnknown("the server was started anew at COMMIT, and cannot say what became of it")
    return bool(state == "committed")


# Server problems that session settings cannot fix

_SERVER_INFO_SQL = """
SELECT current_setting('server_encoding') AS encoding,
       current_setting('server_version_num')::int AS version,
       current_setting('session_replication_role') AS replication,
       current_user AS role,
       current_database() AS name,
       coalesce(has_schema_privilege(to_regnamespace('public')::oid, 'CREATE'), false) AS makes,
       (SELECT min(n.nspname) FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.relname = 'alembic_version' AND NOT starts_with(n.nspname, 'set_aside_')
        AND to_regclass('public.alembic_version') IS NULL) AS elsewhere,
       (SELECT min(tableowner) FROM pg_tables
        WHERE schemaname = 'public' AND NOT pg_has_role(tableowner, 'USAGE')) AS owner,
       current_setting('fsync')::bool AND current_setting('full_page_writes')::bool AS safe
"""


def faults(connection: sa.Connection, *, making: bool) -> Iterator[str]:
    """Yield why the database is unusable, with fixes; `making` also checks the right to alter it."""
    server = connection.exec_driver_sql(_SERVER_INFO_SQL).one()
    if server.version < 130000:
        yield f"PostgreSQL {server.version // 10000} is too old; 13 or newer is needed"
    if server.encoding != "UTF8":
        yield (
            f"the database {server.name} is encoded in {server.encoding}, "
            f"which cannot store all characters; create a new one with: "
            f"createdb --encoding=UTF8 --locale=C.UTF-8 --template=template0 --owner={server.role} NAME"
        )
    if server.replication != "origin":
        yield (
            f"session_replication_role is {server.replication}, so the database's triggers are disabled; "
            f"reset it for the role {server.role} and the database {server.name}"
        )
    if server.elsewhere:
        yield f"the tables are in the schema {server.elsewhere}; they belong in public: ALTER TABLE … SET SCHEMA public"
    if making and server.owner:
        yield (
            f"tables belong to the role {server.owner}, "
            f"so {server.role} cannot change them; connect as {server.owner}, "
            f"or have that role run: REASSIGN OWNED BY {server.owner} TO {server.role}"
        )
    if making and not server.makes:
        yield (
            f"the role {server.role} may not create tables in the schema public; have the database's owner run: "
            f"ALTER DATABASE {server.name} OWNER TO {server.role}, and on PostgreSQL 14 or older: "
            f"GRANT ALL ON SCHEMA public TO {server.role}"
        )


def loses_data(connection: sa.Connection) -> bool:
    """Return whether fsync or full_page_writes is off, so that a power cut could corrupt the database."""
    return not connection.exec_driver_sql(_SERVER_INFO_SQL).one().safe
