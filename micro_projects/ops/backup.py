"""Consistent backup of a running system, and restore. Keys and open ballot boxes are deliberately left out.

SQLite uses its online backup API, PostgreSQL `pg_dump` in custom format. Stored files are copied after the
database, so every file it references is included.
"""

from __future__ import annotations

import fcntl
import filecmp
import os
import shutil
import sqlite3
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from datetime import datetime
from functools import partial
from hashlib import sha256
from pathlib import Path
from urllib.parse import quote

import click
from flask import Flask, current_app
from sqlalchemy import create_engine, func, inspect, select
from sqlalchemy.engine import Engine
from sqlalchemy.exc import DatabaseError
from sqlalchemy.orm import Session

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.files import queries, storage, storage_copy
from micro_projects.community.files.models import File
from micro_projects.community.files.protections import list_withheld
from micro_projects.community.files.storage_backends import Folder, Store
from micro_projects.community.people import protection_record
from micro_projects.disclosure.extensions.uptime_models import Heartbeat
from micro_projects.disclosure.integrity import log_findings
from micro_projects.disclosure.log.models import Log
from micro_projects.disclosure.redactions import external_record
from micro_projects.disclosure.signing import succession as signing_succession
from micro_projects.extensions import db
from micro_projects.kernel.clock import is_rehearsal
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.ops import (
    kept_checks,
    kept_votes,
    migrations,
    new_server,
    old_databases,
    open_boxes,
    pg_dump,
    rehearsal,
    restore_notice,
    startup,
    upgrades,
)
from micro_projects.ops.damage import find_damage
from micro_projects.ops.old_databases import KEPT, OldDatabase
from micro_projects.settings import Settings
from micro_projects.voting import backup_recovery
from micro_projects.web import hookspecs as web_hookspecs
from micro_projects.web.context import now as read_clock
from micro_projects.web.transactions import CLOCK_LEAPT, begin_write, measure_clock_jump

NOT_EMPTY = Refusal(
    "not_empty",
    N_("目标数据库中已有数据，未执行恢复。"),
    N_("如确要用备份替换，请先停止服务，再加上 --replace 重新运行。原数据库将另行保留34天。"),
)
IN_USE = Refusal(
    "database_in_use",
    N_("数据库正在使用中，未执行恢复。"),
    N_("请先停止各主机上的服务和独立签名程序，再重新运行。"),
)
NO_BACKUP = Refusal("no_backup", N_("该文件夹中没有备份。"), N_("请指定由 backup 命令生成的文件夹。"), 422)
NOTHING_THERE = Refusal(
    "nothing_to_back_up",
    N_("数据库为空，未执行备份。"),
    N_("请核对 MICRO_PROJECTS_HOME 和 MICRO_PROJECTS_DATABASE_URL，两者须与运行中系统的设置一致。"),
)
FOLDER_USED = Refusal(
    "backup_folder_used", N_("该文件夹中已有备份，未执行备份。"), N_("每次备份请使用新的文件夹。")
)
DAMAGED = Refusal(
    "database_damaged",
    N_("数据库已损坏，本次备份不能用于恢复：%(what)s"),
    N_("请保留以往的备份，并运行 micro-projects doctor。损坏的副本保存在 %(file)s。"),
)
NOT_WHOLE = Refusal("not_whole", N_("备份不完整，未执行恢复：%(what)s"), N_("请改用其他备份。"))

OTHER_KIND = Refusal(
    "other_kind",
    N_("该备份与当前数据库的类型（SQLite 或 PostgreSQL）不同，无法恢复。"),
    N_("请将 MICRO_PROJECTS_DATABASE_URL 指向与备份时相同类型的数据库，再执行恢复。"),
    422,
)
UNREADABLE = Refusal(
    "backup_unreadable",
    N_("无法读取备份文件，未执行恢复：%(what)s"),
    N_("请改用其他备份，或先复制到本机磁盘再恢复。"),
    422,
)

SQLITE = "database.sqlite3"
POSTGRES = "database.dump"
KINDS = (SQLITE, POSTGRES)
POSITION = "position"
"""The file that says how far this server's record of protections had got."""
NEWER_UPLOADS = "newer-uploads"
_LOST_CHECK = (
    "the lists and answers of its vote check or audit samples since this backup could not all be kept. This is "
    "published, and the council and auditors are told"
)


def back_up(app: Flask, folder: Path, *, with_files: bool = True) -> None:
    """Copy the database and stored files into `folder`. Raises `Refused` if that is in use or the database is empty.

    Only a complete, undamaged copy gets the name that `restore` and the off-site job look for. A damaged one is kept
    for salvage; a failed one is removed, because it may share a disk with the live database.
    """
    engine = db.engine
    is_new_folder = not folder.exists()
    startup.require_no_restore()
    require(not migrations.is_empty(engine), NOTHING_THERE)
    require(is_new_folder or not any(any(folder.glob(name)) for name in ("database.*", "files")), FOLDER_USED)
    if engine.dialect.name == "sqlite":
        startup.check_database()  # a database that was moved to PostgreSQL is stale
    folder.mkdir(parents=True, exist_ok=True)
    backup_file = folder / (SQLITE if engine.dialect.name == "sqlite" else POSTGRES)
    unfinished = backup_file.with_name(f"{backup_file.name}.part")
    try:
        _write_position(folder)
        damage = _copy_database(engine, unfinished)
        if with_files:
            _copy_files(storage.store(), Folder(folder / "files"), engine)
    except BaseException:
        unfinished.unlink(missing_ok=True)
        (folder / open_boxes.CLOSED_BOXES).unlink(missing_ok=True)
        (folder / POSITION).unlink(missing_ok=True)
        shutil.rmtree(folder if is_new_folder else folder / "files", ignore_errors=True)
        raise
    if damage:
        raise Refused(DAMAGED, what=damage[0], file=str(unfinished.replace(f"{backup_file}.damaged")))
    unfinished.replace(backup_file)


def _write_position(folder: Path) -> None:
    try:
        position = protection_record.read_position()
    except (OSError, sqlite3.Error) as error:  # the database matters more
        click.echo(
            f"keys/{protection_record.FILE}: {error}. This backup restores as on a new server", err=True
        )
    else:
        (folder / POSITION).write_text(f"{position}\n", encoding="ascii")


def _read_protections(folder: Path) -> tuple[list[protection_record.Entry], bool]:
    """Return the protections recorded since this backup, and whether they are all of them."""
    position = 0
    with suppress(FileNotFoundError, ValueError):  # made by 1.5.0 or earlier
        position = int((folder / POSITION).read_bytes())
    try:
        return protection_record.read_entries(position)
    except (OSError, sqlite3.Error) as error:
        click.echo(f"keys/{protection_record.FILE}: {error}. Restoring as on a new server", err=True)
        return [], False


def _copy_database(engine: Engine, file: Path) -> list[str]:
    """Copy the live database and return its damage. A dump cannot be checked without loading it, so its source is."""
    if engine.dialect.name == "postgresql":
        pg_dump.dump(engine, file, open_boxes.BOX)
        open_boxes.save_closed(engine, file.parent)
        return find_damage(engine)
    with closing(_open_sqlite(engine)) as source, closing(sqlite3.connect(file)) as target:
        source.backup(target)
        open_boxes.strip_copy(target)
        target.execute("PRAGMA journal_mode=DELETE")  # a single file, readable on any medium
    with _open_copy(file) as copy:
        return find_damage(copy)


def find_restore_fault(folder: Path) -> str:
    """Return why `restore` would refuse this backup, or "".

    A PostgreSQL dump cannot be read without loading it, so the live database is checked instead.
    """
    try:
        if db.engine.dialect.name == "sqlite":
            with _open_copy(folder / SQLITE) as copy:
                _check_log(copy)
        else:
            _check_log(db.engine.execution_options(one_moment=True))
    except Refused as refused:
        return str(refused.facts["what"])
    return ""


def restore(app: Flask, folder: Path, ended_roles: str | None = None, *, replace: bool = False) -> Log | None:
    """Verify a backup, restore it and migrate it. Raises `Refused` if it is unsuitable, or would replace data unasked.

    Votes, redactions and protections since the backup are kept. Without a full record of the latter, the operator is
    asked for `ended_roles`, and staff enrol again. Returns the successor log, if the signer has signed more than the
    backup holds. On any failure the database is left as it was.
    """
    is_sqlite = db.engine.dialect.name == "sqlite"
    backup_file = folder / (SQLITE if is_sqlite else POSTGRES)
    require(
        backup_file.is_file(), OTHER_KIND if any((folder / name).is_file() for name in KINDS) else NO_BACKUP
    )
    has_data = old_databases.has_data()
    require(replace or not has_data, NOT_EMPTY)
    require(measure_clock_jump(app) is None, CLOCK_LEAPT)  # the steps after the copy need write transactions
    settings = app.extensions["settings"]
    mark = settings.home / startup.RESTORING
    settings.home.mkdir(parents=True, exist_ok=True)
    with ExitStack() as held:
        if replace:
            _require_stopped(held, settings.home, has_data)
        (_verify_sqlite if is_sqlite else _verify_postgres)(backup_file)
        entries, is_same_server = _read_protections(folder)
        held.enter_context(protection_record.pause_recording())
        with _all_or_nothing(mark, has_data) as replaced:
            if is_same_server:
                old_databases.take_over_moved_file(read_clock())
            (_restore_sqlite if is_sqlite else _restore_postgres)(db.engine, backup_file)
            startup.upgrade()
            since = _get_backup_time()
            rehearsal.resume(app)
            ended = set() if is_same_server else new_server.ask_ended_roles(ended_roles, read_clock())
            successor_log = _start_successor_log(app)
            open_boxes.load_closed(folder)
            votes = kept_votes.keep_votes()  # first, so that erasures and hiding reach what it copies
            lost_checks = kept_checks.keep_checks()
            votes.warnings += [f"{round_.code}: {_LOST_CHECK}" for round_ in lost_checks]
            external_record.reapply_all(settings.common)
            with begin_write() as now:
                for failure in protection_record.reapply(entries, now):
                    click.echo(f"repeat this change by hand: {failure}", err=True)
                staff = [] if is_same_server else new_server.end_access(ended, now)
            _keep_newer_uploads(folder, settings, list_withheld(entries))
            upgrades.finish()  # late, so that they publish to the successor log and repeat nothing hidden
            if since is not None:
                with begin_write() as now:
                    web_hookspecs.backup_restored.emit(since, now)
                    backup_recovery.restored(since, votes.whole_ids, votes.lost_codes, now)
                    for round_ in lost_checks:
                        backup_recovery.tell_of_lost_check(round_, since, now)
                    restore_notice.tell_office_holders(since, now)
        kept_votes.finish(votes, is_same_server=is_same_server)
        mark.unlink()
        if replaced in old_databases.list_set_aside():
            click.echo(f"the old database is in {replaced}, and is deleted after {KEPT.days} days")
        if staff:
            new_server.print_slips(staff)
    return successor_log


def _require_stopped(held: ExitStack, home: Path, has_data: bool) -> None:
    """Raise `Refused` while anything uses the database, and keep a server from starting until `held` closes."""
    try:
        held.enter_context(startup.lock_home(home, fcntl.LOCK_EX | fcntl.LOCK_NB))
    except BlockingIOError:
        raise Refused(IN_USE) from None
    require(not (has_data and old_databases.is_in_use()), IN_USE)


@contextmanager
def _all_or_nothing(mark: Path, has_data: bool) -> Iterator[OldDatabase | None]:
    """Set any data aside, and put it back if the block fails.

    `mark` keeps the server from starting until the caller removes it. After a kill, the next restore sets the
    half-restored database aside too, and looks for ballots in both.
    """
    was_unfinished = mark.exists()
    mark.touch()
    replaced, is_begun = None, False
    try:
        replaced = old_databases.set_aside(read_clock()) if has_data else None
        is_begun = True
        yield replaced
    except BaseException:
        db.session.rollback()
        if is_begun and db.engine.dialect.name == "postgresql":
            migrations.clear(db.engine)
        elif is_begun:
            old_databases.delete_sqlite_files()
        if replaced:
            old_databases.put_back(replaced)
        if not was_unfinished and old_databases.has_data() == has_data:
            mark.unlink()
        raise


def _keep_newer_uploads(folder: Path, settings: Settings, withheld: set[str]) -> None:
    """Copy the uploads that the backup in `folder` lacks out of the scheduler's reach, except withheld ones.

    They are also compared by content, since a form that was never saved can leave a copy under another token.
    """
    withheld |= {
        token for line in external_record.lines(settings.common) for token in line.get("files", "").split()
    }
    newer = queries.find_orphaned_tokens() - set(Folder(folder / "files").tokens()) - withheld
    hashes = set(db.session.scalars(select(File.sha256).where(File.sealed_alt.is_not(None))))
    db.session.rollback()
    store, kept = storage.store(), Folder(settings.home / NEWER_UPLOADS)
    hashes.update(digest for token in (withheld if newer else ()) for digest in _hash_parts(store, token))
    newer = {token for token in newer if hashes.isdisjoint(_hash_parts(store, token))}
    for token in newer - set(kept.tokens()):
        kept.write(token, {part: store.read(token, part) for part in store.parts(token)})
        os.utime(kept.place(token), (read_clock().timestamp(),) * 2)
    if newer:
        click.echo(
            f"{len(newer)} stored files are not in this backup. They are kept in {kept.root} for {KEPT.days} days. "
            "Before starting the server, look for a newer backup and check that no running district uses this "
            "MICRO_PROJECTS_STORAGE_URL",
            err=True,
        )


def _hash_parts(store: Store, token: str) -> Iterator[bytes]:
    return (sha256(store.read(token, part)).digest() for part in store.parts(token))


def remove_expired(app: Flask) -> None:
    """Delete the databases and uploads that restores set aside, once they are as old as a backup may be."""
    if measure_clock_jump(app) is not None:
        return  # a wrong date would expire them all
    now = read_clock()
    old_databases.remove_expired(now)
    uploads = Folder(app.extensions["settings"].home / NEWER_UPLOADS)
    for name in list(uploads.old((now - KEPT).timestamp())):
        uploads.discard_old(name)


def _get_backup_time() -> datetime | None:
    times = [db.session.scalar(select(func.max(column))) for column in (AuditEntry.at, Heartbeat.seen_at)]
    db.session.rollback()
    return max(filter(None, times), default=None)


def say_restored(app: Flask, begun: Log | None) -> None:
    """Print the restore's outcome: any new log, and a warning if serving would send real messages."""
    click.echo("restored")
    if is_rehearsal(app.extensions["clock"]):
        click.echo("this is a rehearsal: its clock was moved, and its data cannot be used in production")
    if begun:
        click.echo(
            f"the backup lacks entries that were already signed: the new log {begun.code} records what is missing"
        )
    if channels := ", ".join(sorted(app.extensions["settings"].channels)):
        click.echo(
            f"once the server starts, residents get real messages ({channels}). For a trial restore, see "
            "docs/admin/backup-and-restore.md"
        )


def say_lost() -> bool:
    """Print how many referenced files are missing; return True if some are and the storage looks never used."""
    if lost := queries.lost():
        click.echo(
            f"{len(lost)} of the files recorded in the database are missing; micro-projects doctor lists them",
            err=True,
        )
    store = storage.store()  # a local store retains the subdirectories of deleted files
    return bool(lost) and not any(store.root.glob("??") if isinstance(store, Folder) else store.tokens())


def say_damaged(store: Store) -> None:
    """Print a warning for each file in `store` whose hash is wrong, while an older backup may still have it intact."""
    for token, part, expected_hash in queries.list_recorded_files():
        with suppress(FileNotFoundError):  # lost, or uploaded after the copy
            if sha256(store.read(token, part)).digest() != expected_hash:
                click.echo(
                    f"the file {token}/{part} is damaged; an older backup may have an intact copy", err=True
                )


def _copy_files(source: Store, target: Store, engine: Engine) -> None:
    """Copy stored files without their permissions (the source may be read-only), never overwriting an intact copy."""
    if not (isinstance(source, Folder) and isinstance(target, Folder)):
        storage_copy.copy(source, target, partial(_choose_intact_copy, engine))
        return
    pending = [Path()]
    while pending:
        path = pending.pop()
        source_path = source.root / path
        target_path = target.root / path
        with suppress(FileNotFoundError):  # the upload's transaction was rolled back in the meantime
            if source_path.is_dir():
                target_path.mkdir(parents=True, exist_ok=True)
                pending += [path / child.name for child in source_path.iterdir()]
            elif target_path.exists() and filecmp.cmp(source_path, target_path, shallow=False):
                continue
            elif not target_path.exists() or _should_replace_copy(
                engine, target_path.parent.name, source_path.read_bytes(), target_path.read_bytes()
            ):
                shutil.copyfile(source_path, target_path)
            else:
                click.echo(
                    f"{source_path} may be damaged: it differs from {target_path}, which is kept", err=True
                )


def _choose_intact_copy(engine: Engine, token: str, name: str, new: bytes, old: bytes) -> bytes:
    """Choose `new` if it repairs `old`, else `old`, with a warning if they differ."""
    if new == old or _should_replace_copy(engine, token, new, old):
        return new
    click.echo(f"{token}/{name} may be damaged: it differs from the existing copy, which is kept", err=True)
    return old


def _should_replace_copy(engine: Engine, token: str, new: bytes, old: bytes) -> bool:
    """Replace `old` if it fails the recorded hash, and `new` matches that hash or extends `old`."""
    with engine.connect() as connection:
        hashes = {part.sha256 for part in queries.read_recorded_files(connection, File.token == token)}
    return sha256(old).digest() not in hashes and (sha256(new).digest() in hashes or new.startswith(old))


def _restore_files(backup_file: Path, engine: Engine) -> None:
    """Copy the stored files from beside the database backup `backup_file` into the configured storage."""
    _copy_files(Folder(backup_file.with_name("files")), storage.store(), engine)


def _start_successor_log(app: Flask) -> Log | None:
    """Start a successor if the restored log is shorter than what was already signed."""
    settings = app.extensions["settings"]
    if not settings.signer:
        return None  # the operator with the keys runs `log succeed --restored`
    return signing_succession.after_restore(settings.keys, settings.base_url)


def _open_sqlite(engine: Engine) -> sqlite3.Connection:
    return sqlite3.connect(str(engine.url.database))


def _connect_read_only(backup_file: Path) -> sqlite3.Connection:
    # A database that was copied by hand has this file, and SQLite then needs to write beside it.
    wal_file = Path(f"{backup_file}-wal")
    has_no_wal = not wal_file.exists() or not wal_file.stat().st_size
    uri = f"file:{quote(str(backup_file.resolve()))}?mode=ro{'&immutable=1' if has_no_wal else ''}"
    return sqlite3.connect(uri, uri=True)


@contextmanager
def _open_copy(backup_file: Path) -> Iterator[Engine]:
    """Yield a read-only engine for a SQLite backup. Raises `Refused` if the block cannot read it."""
    copy = create_engine("sqlite://", creator=partial(_connect_read_only, backup_file))
    try:
        yield copy
    except DatabaseError as error:
        raise Refused(UNREADABLE, what=str(error.orig)) from error
    finally:
        copy.dispose()


def _verify_sqlite(backup_file: Path) -> None:
    with _open_copy(backup_file) as copy:
        if damage := find_damage(copy):
            raise Refused(UNREADABLE, what=damage[0])
        _check_log(copy)
        rehearsal.require_no_conflict(current_app.extensions["settings"], copy)


def _restore_sqlite(engine: Engine, backup_file: Path) -> None:
    with _open_copy(backup_file) as copy:
        _restore_files(backup_file, copy)
    with closing(_connect_read_only(backup_file)) as source, closing(_open_sqlite(engine)) as target:
        source.backup(target)


@contextmanager
def _blame_dump() -> Iterator[None]:
    try:
        yield
    except Refused as failed:
        if failed.refusal is not pg_dump.FAILED:
            raise
        raise Refused(NOT_WHOLE, what=failed.facts["what"]) from failed


def _verify_postgres(backup_file: Path) -> None:
    with _blame_dump():
        pg_dump.read_through(backup_file)


def _restore_postgres(engine: Engine, backup_file: Path) -> None:
    """Load a dump and verify its log, which cannot be read before."""
    with _blame_dump():
        pg_dump.restore(engine, backup_file)
    with engine.begin() as connection:  # a dump has no planner statistics
        tables = map(engine.dialect.identifier_preparer.quote, inspect(connection).get_table_names())
        connection.exec_driver_sql(
            f"ANALYZE {', '.join(tables)}"
        )  # not those set aside, which may be damaged
    _check_log(engine)
    rehearsal.require_no_conflict(current_app.extensions["settings"], engine)
    _restore_files(backup_file, engine)


def _check_log(engine: Engine) -> None:
    with Session(engine) as session:
        for finding in log_findings(session):
            raise Refused(NOT_WHOLE, what=finding.what)
