"""The signer signs only extensions of its last checkpoint, and a crash loses or duplicates nothing."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import product
from pathlib import Path
from typing import Any

import pytest
from flask import Flask
from sqlalchemy import event, select, text
from sqlalchemy.exc import DBAPIError

from micro_projects.community.places import queries as place_queries
from micro_projects.db.triggers import TRIGGERS
from micro_projects.disclosure import integrity
from micro_projects.disclosure.log import writer
from micro_projects.disclosure.log.models import Log, LogEntry, LogNode
from micro_projects.disclosure.signing import integrity as signing_integrity
from micro_projects.disclosure.signing import keys as signing_keys
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.disclosure.signing.models import LogAlarm, LogCheckpoint
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.tlog import merkle, note
from micro_projects.kernel.tlog.checkpoint import Checkpoint, parse
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.statements import record_statements

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def disclose(count: int = 1) -> None:
    place = place_queries.place("QH")
    for n in range(count):
        with begin_write() as now:
            writer.disclose(
                "cycle.ended",
                build_message(f"第{n}条"),
                place_id=place.id,
                path=place.path,
                at=now,
                facts={"cycle": "FT-LH-2026", "year": 2026},
            )


def heads() -> list[LogCheckpoint]:
    db.session.rollback()
    return list(db.session.scalars(select(LogCheckpoint).order_by(LogCheckpoint.size)))


def alarms() -> list[tuple[str, bool]]:
    db.session.rollback()
    return [(a.what, a.over_at is None) for a in db.session.scalars(select(LogAlarm).order_by(LogAlarm.id))]


def log() -> Log:
    db.session.rollback()
    return db.session.scalars(select(Log).order_by(Log.id)).all()[-1]


def findings() -> list[str]:
    db.session.rollback()
    return [found.what for check in signing_integrity.CHECKS for found in check()]


def execute_without_triggers(statement: str, **values: Any) -> None:
    """As somebody with the file could write."""
    db.session.rollback()
    db.session.execute(text("PRAGMA foreign_keys = OFF"))
    for name in TRIGGERS:
        db.session.execute(text(f"DROP TRIGGER IF EXISTS {name}"))
    db.session.execute(text(statement), values)
    db.session.commit()


@pytest.fixture
def folder(inside: Flask) -> Path:
    """The signer's."""
    found: Path = inside.extensions["settings"].keys
    return found


@pytest.fixture
def signed(inside: Flask) -> list[LogCheckpoint]:
    """A log of a few entries, signed."""
    disclose(3)
    assert sign_due(inside) == 1
    return heads()


# -- what is signed ----------------------------------------------------------------------------------------


@pytest.mark.fast
def test_new_entries_are_signed_once_and_checkpoint_is_saved(
    inside: Flask, folder: Path, signed: list[LogCheckpoint]
) -> None:
    head = signed[-1]
    entries = db.session.scalars(select(LogEntry.entry).order_by(LogEntry.index)).all()
    keys = signing_queries.verifiers(log().origin, signing_queries.keys(head.log_id))
    opened = note.open_note(head.note, keys)
    assert parse(opened.text) == Checkpoint(
        log().origin, len(entries), merkle.root_of(map(merkle.leaf_hash, entries))
    )
    assert signing_keys.read_checkpoint(folder, "QH") == head.note
    assert sign_due(inside) == 0
    disclose()
    assert sign_due(inside) == 1
    assert [h.size for h in heads()] == [*(h.size for h in signed), head.size + 1]
    assert findings() == []


def test_empty_log_is_not_signed(inside: Flask) -> None:
    with begin_write() as now:
        writer.begin_log("QH-9", "127.0.0.1", now)
    assert sign_due(inside) == 0
    assert alarms() == []


def test_idle_signer_pass_runs_one_query(inside: Flask, signed: list[LogCheckpoint]) -> None:
    sign_due(inside)
    with record_statements() as statements:
        assert sign_due(inside) == 0
    assert len(statements) == 1


# -- what is refused ---------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    "told", [None, {"signed_size": 1}, {"predecessor": "XX"}, {"signed_root": "00" * 32}]
)
@pytest.mark.logs_errors
def test_signer_refuses_successor_log_without_valid_first_entry(
    inside: Flask, folder: Path, signed: list[LogCheckpoint], told: dict[str, Any] | None
) -> None:
    """Who may write to the database leaves the log that was signed, and goes on in one of their own."""
    head, place, origin = signed[-1], place_queries.place("QH"), log().origin
    with begin_write() as now:
        begun = writer.begin_log("QH-2", "127.0.0.1", now)
        right = {
            "predecessor": "QH",
            "predecessor_origin": origin,
            "signed_size": head.size,
            "signed_root": head.root.hex(),
            "log": "QH-2",
            "origin": begun.origin,
            "why": "lost_key",
            "held_size": head.size,
            "lost_first": None,
            "lost_last": None,
        }
        if told is not None:
            writer.disclose(
                "log.begun",
                build_message("新的日志开始了。"),
                place_id=place.id,
                path=place.path,
                at=now,
                facts={**right, **told},
            )
    if told is None:
        disclose()
    assert sign_due(inside) == 0
    assert alarms() == [("fork", True)]
    assert signing_keys.signers(folder, "QH-2") == []
    assert heads() == signed


@pytest.mark.logs_errors
@pytest.mark.fast
def test_forked_tree_is_not_signed_until_repaired(inside: Flask, signed: list[LogCheckpoint]) -> None:
    right = list(db.session.execute(select(LogNode.level, LogNode.hash).where(LogNode.index == 0)))
    execute_without_triggers('UPDATE log_node SET hash = :h WHERE "index" = 0', h=bytes(32))
    disclose()
    assert sign_due(inside) == 0
    assert sign_due(inside) == 0
    assert heads() == signed
    assert alarms() == [("fork", True)], "said once"
    assert any("signing stopped" in what for what in findings())
    for level, digest in right:
        execute_without_triggers(
            'UPDATE log_node SET hash = :h WHERE level = :l AND "index" = 0', h=digest, l=level
        )
    assert sign_due(inside) == 1
    assert alarms() == [("fork", False)]


@pytest.mark.logs_errors
def test_tree_not_matching_entries_is_not_signed(inside: Flask, signed: list[LogCheckpoint]) -> None:
    disclose(2)
    execute_without_triggers('UPDATE log_entry SET entry = :e WHERE "index" = :i', e=b"{}", i=signed[-1].size)
    assert sign_due(inside) == 0
    assert alarms() == [("entries", True)]
    assert heads() == signed


@pytest.mark.logs_errors
@pytest.mark.fast
def test_a_shorter_log_is_not_signed(inside: Flask, signed: list[LogCheckpoint], client: Any) -> None:
    size = signed[-1].size
    execute_without_triggers("UPDATE log SET size = :s", s=size - 1)
    execute_without_triggers("DELETE FROM log_checkpoint WHERE size = :s", s=size)
    assert sign_due(inside) == 0
    assert alarms() == [("shrunk", True)]
    inside.extensions["settings"].home.joinpath("last_tick").touch()
    assert client.get("/readyz").status_code == 503
    page = client.get("/log/QH").get_data(as_text=True)
    assert "签名已中断" in page
    assert "已签名的内容有缺失" in page


@pytest.mark.logs_errors
def test_checkpoint_of_another_log_is_rejected(
    inside: Flask, folder: Path, signed: list[LogCheckpoint]
) -> None:
    key = signing_keys.read(folder, "QH", 1)
    assert key is not None
    other = Checkpoint("elsewhere.example/log/QH", signed[-1].size, signed[-1].root)
    signing_keys.save_checkpoint(folder, "QH", note.sign(other.text(), [key]))
    disclose()
    assert sign_due(inside) == 0
    assert alarms() == [("fork", True)]


@pytest.mark.logs_errors
def test_stale_signer_state_is_rejected(inside: Flask, folder: Path, signed: list[LogCheckpoint]) -> None:
    old = signing_keys.read_checkpoint(folder, "QH")
    disclose()
    sign_due(inside)
    assert old is not None
    signing_keys.save_checkpoint(folder, "QH", old)  # the folder of keys came back from a copy
    disclose()
    assert sign_due(inside) == 0
    assert alarms() == [("memory", True)]


@pytest.mark.parametrize("lost", ["memory", "key"])
@pytest.mark.logs_errors
def test_nothing_is_signed_without_key_or_signer_state(
    inside: Flask, folder: Path, signed: list[LogCheckpoint], lost: str
) -> None:
    (folder / ("log-QH.checkpoint" if lost == "memory" else "log-QH-1.key")).unlink()
    disclose()
    assert sign_due(inside) == 0
    assert alarms() == [(lost, True)]
    assert not (folder / "log-QH-2.key").exists(), "no new key by itself"
    assert heads() == signed


@pytest.mark.parametrize("by", [b"\n1\n", b"\n\xff\n"])
@pytest.mark.logs_errors
def test_overwritten_signer_state_is_rejected(
    inside: Flask, folder: Path, signed: list[LogCheckpoint], by: bytes
) -> None:
    kept = folder / "log-QH.checkpoint"
    kept.write_bytes(kept.read_bytes().replace(b"\n%d\n" % signed[-1].size, by))
    disclose()
    assert sign_due(inside) == 0
    assert alarms() == [("memory", True)]


@pytest.mark.parametrize(
    ("name", "mode"), [("log-QH-1.key", 0o640), ("log-QH.checkpoint", 0o604), (".", 0o750)]
)
@pytest.mark.logs_errors
def test_signer_files_readable_by_others_are_refused(
    inside: Flask, folder: Path, signed: list[LogCheckpoint], name: str, mode: int
) -> None:
    (folder / name).chmod(mode)
    assert "chmod" in signing_keys.exposed(folder)
    disclose()
    assert sign_due(inside) == 0
    assert alarms() == [("key", True)]
    (folder / name).chmod(0o700 if name == "." else 0o600)
    assert sign_due(inside) == 1
    assert alarms() == [("key", False)]


def test_key_files_are_readable_only_by_owner(folder: Path, signed: list[LogCheckpoint]) -> None:
    assert folder.stat().st_mode & 0o777 == 0o700
    assert {path.name: path.stat().st_mode & 0o777 for path in signing_keys.files(folder)} == {
        "log-QH-1.key": 0o600,
        "log-QH.checkpoint": 0o600,
    }
    assert folder.stat().st_uid == os.geteuid()


# -- crashes -----------------------------------------------------------------------------------------------


class PowerLoss(BaseException):
    """It went."""


@contextmanager
def power_loss_at(step: str, target: str) -> Iterator[None]:
    """The power goes as soon as the system is asked for that step with such a file, or the database with such a row."""
    real = getattr(os, step, None)

    def system(path: Any, *more: Any, **named: Any) -> Any:
        if str(path).endswith(f".{target}.new"):
            raise PowerLoss
        return real(path, *more, **named)

    def database(connection: Any, cursor: Any, statement: str, *more: Any) -> None:
        if statement.startswith(f"INSERT INTO {target} "):
            raise PowerLoss

    if real:
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(os, step, system)
            yield
        return
    event.listen(db.engine, step, database)
    try:
        yield
    finally:
        event.remove(db.engine, step, database)


@pytest.mark.parametrize(
    ("step", "of"),
    [
        *product(("open", "replace"), ("key", "checkpoint")),
        *product(("before_cursor_execute", "after_cursor_execute"), ("log_checkpoint",)),
    ],
)
@pytest.mark.parametrize("first", [True, False], ids=["the first head", "a later head"])
def test_signer_recovers_from_crash_at_any_step(
    inside: Flask, folder: Path, step: str, of: str, first: bool
) -> None:
    if first:
        execute_without_triggers("DELETE FROM log_checkpoint")
        execute_without_triggers("DELETE FROM log_key")
        for path in signing_keys.files(folder):
            path.unlink()
    disclose()
    before = heads()
    with power_loss_at(step, of):
        if of == "key" and not first:
            assert sign_due(inside) == 1
        else:
            with pytest.raises(PowerLoss):
                sign_due(inside)
            assert heads() == before, "nobody saw what was not remembered"
    disclose()
    remembered = signing_keys.read_checkpoint(folder, "QH")
    while sign_due(inside):
        pass
    assert [h.note for h in heads()][-1] == signing_keys.read_checkpoint(folder, "QH")
    if remembered is not None:
        assert remembered in [h.note for h in heads()], "what was signed is published"
    assert heads()[-1].size == log().size
    assert findings() == []
    assert alarms() == []


# -- doctor ------------------------------------------------------------------------------------------------

BROKEN = {
    "another root": ("UPDATE log_checkpoint SET root = :x", {"x": bytes(32)}, "do not match the signed root"),
    "another note": (
        "UPDATE log_checkpoint SET note = replace(note, 'log/QH', 'log/QX')",
        {},
        "no known key",
    ),
    "another key": ("UPDATE log_key SET public = :x", {"x": bytes(32)}, "no known key"),
    "no key": ("UPDATE log_key SET from_size = 9999", {}, "no known key"),
    "a head lost": (
        "DELETE FROM log_checkpoint WHERE size = (SELECT MAX(size) FROM log_checkpoint)",
        {},
        "saved checkpoint",
    ),
}


@pytest.mark.parametrize("how", BROKEN)
def test_doctor_reports_invalid_checkpoint(signed: list[LogCheckpoint], how: str) -> None:
    assert findings() == []
    statement, values, expected = BROKEN[how]
    execute_without_triggers(statement, **values)
    assert any(expected in what for what in findings())


def test_doctor_reports_entries_left_unsigned(signed: list[LogCheckpoint], clock: Any) -> None:
    disclose(2)
    assert findings() == []
    clock.move_to(clock.now() + signing_queries.PATIENCE * 2)
    assert [what for what in findings() if "2 entries have been waiting" in what]


def test_signed_log_passes_integrity_checks(signed: list[LogCheckpoint]) -> None:
    assert list(integrity.log_findings()) == []


# -- guards of the database --------------------------------------------------------------------------------

FORBIDDEN = [
    "UPDATE log_checkpoint SET note = 'x'",
    "DELETE FROM log_checkpoint",
    "INSERT INTO log_checkpoint SELECT log_id, size + 1, root, note, signed_at FROM log_checkpoint LIMIT 1",
    "INSERT INTO log_checkpoint SELECT log_id, 1, root, note, signed_at FROM log_checkpoint LIMIT 1",
    "INSERT INTO log_checkpoint SELECT log_id, 0, root, note, signed_at FROM log_checkpoint LIMIT 1",
    "UPDATE log_key SET from_size = 5",
    "DELETE FROM log_key",
]


@pytest.mark.each_database
def test_database_rejects_changes_to_signing_records(inside: Flask) -> None:
    disclose(3)
    sign_due(inside)
    assert heads()
    for statement in FORBIDDEN:
        with pytest.raises(DBAPIError):
            db.session.execute(text(statement))
        db.session.rollback()
