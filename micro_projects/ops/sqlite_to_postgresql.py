"""Move a live district from SQLite to PostgreSQL, atomically and with verification.

Schema, rows and verification share one PostgreSQL transaction. Meanwhile SQLite serves reads and refuses writes;
afterwards it refuses writes permanently (`sqlite.lock_for_move`).
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import Any, NamedTuple

import psycopg
import sqlalchemy as sa
from alembic import command
from sqlalchemy.engine import Connection, Engine
from sqlalchemy.exc import ArgumentError, DBAPIError

from micro_projects.db import sqlite
from micro_projects.db.engine import create_engine
from micro_projects.disclosure.log.models import Log, LogEntry
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.kernel.tlog import merkle
from micro_projects.ops import migrations, schema

NOT_FROM_HERE = Refusal(
    "not_sqlite",
    N_("当前数据库不是 SQLite 文件，无法迁移至 PostgreSQL。"),
    N_("在 PostgreSQL 数据库之间迁移，请使用 backup 和 restore。"),
    422,
)
NOT_NEWEST = Refusal(
    "not_newest",
    N_("当前数据库结构不是最新版本，未执行迁移。"),
    N_("请先运行 micro-projects init，再执行迁移。"),
)
NEWER_RELEASE = Refusal(
    "newer_release",
    N_("当前数据库曾由较新版本的程序使用，本版本无法完整迁移其数据，未执行迁移。"),
    N_("请先安装较新版本的程序，再执行迁移。"),
)
NOT_THERE = Refusal(
    "not_there",
    N_("新数据库不可用，未执行迁移：%(what)s"),
    N_("请按 docs/admin/postgresql.md 创建空的 PostgreSQL 数据库，再执行迁移。"),
    422,
)
NOT_EMPTY = Refusal("moved_over", N_("新数据库中已有数据，未执行迁移。"), N_("请改用空数据库进行迁移。"))
MOVED_BEFORE = Refusal(
    "moved_before",
    N_("该数据库已迁移至 PostgreSQL，无需再次迁移。"),
    N_("请将 MICRO_PROJECTS_DATABASE_URL 改为迁移后的地址，再重新启动。"),
)
NOT_MOVED = Refusal(
    "not_moved",
    N_("迁移失败，新数据库中的改动已全部回滚：%(what)s"),
    N_("原数据库可照常使用。请根据错误信息处理后重新迁移。"),
)

AT_ONCE = 1000
LONG = 256
"""Binary values longer than this are hashed directly; their `repr` would take ten times as long."""


class VerifiedItem(NamedTuple):
    """A verified item that is equal in both databases: its name, count, and checksum or total."""

    what: str
    many: int
    value: str


def move(source: Engine, url: str) -> list[VerifiedItem]:
    """Move into the empty database at `url` and return what was verified; failure changes neither."""
    database = source.url.database
    require(source.dialect.name == "sqlite" and database, NOT_FROM_HERE)
    require(not sqlite.has_moved(database), MOVED_BEFORE)
    require(not sqlite.is_closed(database), sqlite.MOVING)
    require(schema.is_newest(source), NOT_NEWEST)
    require(not schema.is_later(source), NEWER_RELEASE)
    with source.connect() as source_connection:
        for fault in sqlite.list_foreign_key_violations(
            source_connection
        ):  # PostgreSQL would report this only after the full copy
            require(False, NOT_MOVED, what=fault)
    target = _create_target_engine(url)
    try:
        for fault in schema.faults(target):
            require(False, NOT_THERE, what=fault)
        require(migrations.is_empty(target), NOT_EMPTY)
        with target.connect() as target_connection:
            target_connection.begin()  # so that Alembic commits nothing
            command.upgrade(migrations.config(target_connection), "head")
            with sqlite.lock_for_move(str(database)):
                with source.connect().execution_options(write=True) as source_connection:
                    verified = _copy_and_verify(source_connection, target_connection)
                target_connection.commit()
            return verified
    except (DBAPIError, psycopg.Error) as error:
        raise Refused(NOT_MOVED, what=" ".join(str(getattr(error, "orig", error)).split())) from error
    finally:
        target.dispose()


def _create_target_engine(url: str) -> Engine:
    if url.startswith("postgresql+psycopg://"):
        with suppress(ArgumentError, ValueError):
            return create_engine(url, hide_parameters=True)
    raise Refused(NOT_THERE, what="postgresql+psycopg://USER:PASSWORD@HOST:PORT/NAME")


def _copy_and_verify(source: Connection, target: Connection) -> list[VerifiedItem]:
    """Copy all tables from SQLite (`source`) to PostgreSQL (`target`) and return the table checksums, ledger totals and
    log roots; raises `Refused` if they differ.

    Triggers are disabled meanwhile, because each row was validated when first written.
    """
    tables = [table for _, table in sorted(Base.metadata.tables.items())]
    keys = target.exec_driver_sql(_KEYS).all()
    _execute_for_each(target, "ALTER TABLE {} DROP CONSTRAINT {}", [(table, name) for table, name, _ in keys])
    _execute_for_each(
        target, "ALTER TABLE {} DISABLE TRIGGER USER", [(_quote_table(target, table),) for table in tables]
    )
    before = [_copy_table(source, target, table) for table in tables]
    _execute_for_each(target, "ALTER TABLE {} ADD CONSTRAINT {} {}", keys)
    _execute_for_each(
        target, "ALTER TABLE {} ENABLE TRIGGER USER", [(_quote_table(target, table),) for table in tables]
    )
    for table in tables:
        advance_sequence(target, table)
    before += [*_iter_ledger_totals(source), *_iter_log_roots(source)]
    after = [
        *(_checksum_table(target, table) for table in tables),
        *_iter_ledger_totals(target),
        *_iter_log_roots(target),
    ]
    for expected, actual in zip(before, after, strict=True):
        require(expected == actual, NOT_MOVED, what=f"{expected.what} ≠ {actual.what}")
    target.exec_driver_sql(f"ANALYZE {', '.join(_quote_table(target, table) for table in tables)}")
    return after


_KEYS = """
SELECT conrelid::regclass::text, quote_ident(conname), pg_get_constraintdef(oid)
FROM pg_constraint WHERE contype = 'f' AND connamespace = 'public'::regnamespace ORDER BY 1, 2
"""
"""Lists the foreign keys.

They are dropped for the copy because some are circular; recreating them checks every row.
"""


def _execute_for_each(target: Connection, statement: str, name_rows: Sequence[Sequence[str]]) -> None:
    for names in name_rows:
        target.exec_driver_sql(statement.format(*names))


def _quote_table(target: Connection, table: sa.Table) -> str:
    return target.dialect.identifier_preparer.format_table(table)


def _copy_table(source: Connection, target: Connection, table: sa.Table) -> VerifiedItem:
    columns = ", ".join(target.dialect.identifier_preparer.format_column(column) for column in table.columns)
    driver = target.connection.driver_connection
    assert driver is not None
    checksum = _TableChecksum(table.name)
    with driver.cursor().copy(f"COPY {_quote_table(target, table)} ({columns}) FROM STDIN") as copy:
        for row in _iter_rows(source, table):
            checksum.add(row)
            copy.write_row(row)
    return checksum.proved()


def _checksum_table(connection: Connection, table: sa.Table) -> VerifiedItem:
    checksum = _TableChecksum(table.name)
    for row in _iter_rows(connection, table):
        checksum.add(row)
    return checksum.proved()


def _iter_rows(connection: Connection, table: sa.Table) -> Iterator[list[Any]]:
    """Yield a table's rows as plain values that are identical for both databases."""
    for row in connection.execute(sa.select(table), execution_options={"yield_per": AT_ONCE}):
        yield [value.fen if isinstance(value, Money) else value for value in row]


class _TableChecksum:
    """An order-independent table checksum: the row count and the sum of the row hashes."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.count = 0
        self.sum = 0

    def add(self, row: list[Any]) -> None:
        self.count += 1
        short = [
            hashlib.sha256(value).digest() if type(value) is bytes and len(value) > LONG else value
            for value in row
        ]
        self.sum += int.from_bytes(hashlib.sha256(repr(short).encode()).digest())

    def proved(self) -> VerifiedItem:
        return VerifiedItem(self.name, self.count, f"{self.sum % 2**256:064x}")


def advance_sequence(target: Connection, table: sa.Table) -> None:
    key = table.autoincrement_column
    if key is not None:
        sequence = sa.func.pg_get_serial_sequence(_quote_table(target, table), key.name)
        target.execute(sa.select(sa.func.setval(sequence, sa.func.max(key))))


def _iter_ledger_totals(connection: Connection) -> Iterator[VerifiedItem]:
    moved, fen = connection.execute(sa.select(sa.func.count(), sa.func.sum(Posting.amount))).one()
    yield VerifiedItem("ledger: moved", moved, str(fen or Money(0)))
    query = sa.select(LedgerAccount.kind, sa.func.count(), sa.func.sum(LedgerAccount.balance))
    for kind, count, balance in sorted(connection.execute(query.group_by(LedgerAccount.kind)).all()):
        yield VerifiedItem(f"ledger: {kind}", count, str(balance))


def _iter_log_roots(connection: Connection) -> Iterator[VerifiedItem]:
    for key, code in connection.execute(sa.select(Log.id, Log.code).order_by(Log.id)).all():
        entries = sa.select(LogEntry.entry).where(LogEntry.log_id == key).order_by(LogEntry.index)
        leaves = [merkle.leaf_hash(entry) for entry in connection.execute(entries).scalars()]
        yield VerifiedItem(f"log {code}: root", len(leaves), merkle.root_of(leaves).hex())
