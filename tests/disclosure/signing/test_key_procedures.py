"""The procedures in docs/admin/keys.md: key rotation, key loss, restoring and witnesses."""

from __future__ import annotations

import io
import json
import shutil
import sqlite3
import time
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner, Result
from flask import Flask
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from micro_projects.app import create_app
from micro_projects.cli.main import register_commands
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure import integrity
from micro_projects.disclosure.log import writer
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry
from micro_projects.disclosure.signing import integrity as signing_integrity
from micro_projects.disclosure.signing import keys as signing_keys
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.disclosure.signing.actions import MOST_OF_ONE
from micro_projects.disclosure.signing.models import LogCheckpoint, LogCosignature, LogKey
from micro_projects.disclosure.signing.signer import sign_due, verify_extension
from micro_projects.disclosure.signing.succession import after_loss, after_move
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock, clock_from
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.tlog import cosignature, note
from micro_projects.kernel.tlog.checkpoint import Checkpoint
from micro_projects.ops import backup
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.ballot import stamp_newest_migration
from support.concurrency import TIMEOUT
from support.databases import Databases

pytestmark = [pytest.mark.founded, pytest.mark.integration]

NAME, SEED = "witness.example/w1", b"\x05" * 32
WITNESS = cosignature.Verifier(NAME, note.public_of(SEED))


@pytest.fixture(autouse=True)
def newest(database_url: str) -> None:
    """These databases are made from the models, without a migration's mark."""
    stamp_newest_migration(database_url)


@pytest.fixture
def folder(inside: Flask) -> Path:
    """The signer's."""
    found: Path = inside.extensions["settings"].keys
    return found


@pytest.fixture
def application(inside: Flask) -> Flask:
    """A log of a few entries, signed."""
    append_and_sign(inside, 3)
    return inside


@pytest.fixture
def run(environment: dict[str, str]) -> Any:
    """The command line, as somebody who operates the machine."""

    def command(*args: str) -> Result:
        db.session.rollback()
        done = CliRunner().invoke(register_commands(), args, env=environment)
        db.session.rollback()
        return done

    return command


def append_and_sign(app: Flask, count: int = 1) -> None:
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
    sign_due(app)
    db.session.rollback()


def head() -> LogCheckpoint:
    newest = signing_queries.head()
    assert newest is not None
    return signing_queries.checkpoint(newest.id, newest.signed)


def newest_facts() -> dict[str, Any]:
    entry = db.session.scalars(
        select(LogEntry).order_by(LogEntry.log_id.desc(), LogEntry.index.desc()).limit(1)
    ).one()
    part = db.session.get_one(ContentPart, (entry.log_id, entry.index, "facts"))
    return {"kind": entry.kind, **json.loads(part.body or b"{}")}


def begun_facts() -> dict[str, Any]:
    """Of the newest log's first entry."""
    log = db.session.scalars(select(Log.id).order_by(Log.id.desc())).first()
    entry = db.session.get_one(LogEntry, (log, 0))
    part = db.session.get_one(ContentPart, (log, 0, "facts"))
    return {"kind": entry.kind, **json.loads(part.body or b"{}")}


def check_initial_state_entries(code: str) -> int:
    """What a log says of how things stood when it began, right after its first entry; how many entries that are."""
    summaries = []
    query = select(LogEntry).join(Log, Log.id == LogEntry.log_id).where(Log.code == code)
    for entry in db.session.scalars(query.order_by(LogEntry.index)):
        part = db.session.get_one(ContentPart, (entry.log_id, entry.index, "facts"))
        facts = json.loads(part.body or b"{}")
        summaries.append((entry.kind, facts.get("place"), facts.get("size"), len(facts.get("holders", ()))))
    rest = [
        summary for summary in summaries if summary[0] in ("calendar.version", "people.holders", "roll.size")
    ]
    assert summaries[1][0] == "calendar.version"
    assert rest == summaries[1 : len(rest) + 1]
    rolls = {place: size for kind, place, size, _ in rest if kind == "roll.size"}
    assert rolls == {
        community.code: people_queries.roll_size(community.id) for community in place_queries.communities()
    }
    held = {place: count for kind, place, _, count in rest if kind == "people.holders"}
    assert held.keys() >= {"QH", "FT", "FT-LH"}
    assert all(held.values())
    return len(rest)


def findings() -> list[str]:
    db.session.rollback()
    every = (integrity.log_findings, *signing_integrity.CHECKS)
    return [found.what for check in every for found in check()]


def signed_by(row: LogCheckpoint) -> list[bytes]:
    known = signing_queries.verifiers(
        signing_queries.by_id(row.log_id).origin, signing_queries.keys(row.log_id)
    )
    return [key.public for key in note.open_note(row.note, known).keys]  # type: ignore[attr-defined]


# -- rotation ----------------------------------------------------------------------------------------------


def test_both_keys_sign_until_the_rotation_is_finished(
    application: Flask, run: Any, folder: Path, client: Any
) -> None:
    old = head()
    assert run("log", "rotate", "--finish").exit_code == 1
    begun = run("log", "rotate")
    assert begun.exit_code == 0, begun.output
    assert run("log", "rotate").exit_code == 1, "one at a time"
    assert run("log", "rotate", "--finish").exit_code == 1, "the new key has not signed yet"
    assert newest_facts()["kind"] == "log.key_added"
    sign_due(application)
    db.session.rollback()
    first, second = db.session.scalars(select(LogKey.public).order_by(LogKey.number))
    assert signed_by(old) == [first]
    assert signed_by(head()) == [first, second]
    assert client.get("/log/QH/key").get_data(as_text=True).count("\n") == 2
    assert client.get(f"/log/QH/key?size={old.size}").get_data(as_text=True).count("\n") == 1

    finished = run("log", "rotate", "--finish")
    assert finished.exit_code == 0, finished.output
    assert [path.name for path in signing_keys.files(folder)] == ["log-QH-2.key", "log-QH.checkpoint"]
    assert newest_facts() == {
        "kind": "log.key_ended",
        "key": 1,
        "log": "QH",
        "signed_size": head().size,
    }
    sign_due(application)
    db.session.rollback()
    assert signed_by(head()) == [second]
    assert findings() == []
    page = client.get("/log/QH").get_data(as_text=True)
    assert note.fingerprint(first) in page
    assert note.fingerprint(second) in page


def test_key_rotation_finishes_only_after_witness_cosigns(application: Flask, run: Any) -> None:
    assert run("log", "witness", "add", WITNESS.line, "社区法律服务所").exit_code == 0
    assert run("log", "rotate").exit_code == 0
    sign_due(application)
    refused = run("log", "rotate", "--finish")
    assert refused.exit_code == 1
    assert "见证人" in refused.output
    post_cosignature(application.test_client(), head())
    assert run("log", "rotate", "--finish").exit_code == 0


# -- loss of the key ---------------------------------------------------------------------------------------


@pytest.mark.logs_errors
def test_a_lost_key_is_followed_by_a_new_log(application: Flask, run: Any, folder: Path, client: Any) -> None:
    assert run("log", "succeed", "--lost-key").exit_code == 1, "it is not lost"
    old = head()
    shutil.rmtree(folder)
    append_and_sign(application)  # disclosed, and signed by nobody
    assert head().size == old.size
    done = run("log", "succeed", "--lost-key")
    assert done.exit_code == 0, done.output
    assert begun_facts() | {"origin": ""} == {
        "kind": "log.begun",
        "why": "lost_key",
        "log": "QH-2",
        "origin": "",
        "predecessor": "QH",
        "predecessor_origin": signing_queries.by_id(old.log_id).origin,
        "signed_size": old.size,
        "signed_root": old.root.hex(),
        "held_size": old.size + 1,
        "lost_first": None,
        "lost_last": None,
    }
    append_and_sign(application)
    assert head().size == (size := 2 + check_initial_state_entries("QH-2"))
    assert findings() == []
    first, second = client.get("/log").json
    assert (first["id"], first["current"], first["successor"]) == ("QH", False, "QH-2")
    assert (second["id"], second["current"], second["size"]) == ("QH-2", True, size)
    assert "QH-2" in client.get("/log/QH").get_data(as_text=True)
    assert client.get("/log/QH/checkpoint").get_data(as_text=True) == old.note, "still there to be checked"
    assert client.get("/disclosures/QH-2/0/parts/leaves").data == (
        db.session.get_one(LogEntry, (old.log_id, old.size)).leaf
    ), "what was signed by nobody is named"
    assert "密钥丢失" in client.get("/disclosures/QH-2/0").get_data(as_text=True)
    with pytest.raises(DBAPIError, match="log_succeeded"):
        db.session.execute(text("UPDATE log SET size = size + 1 WHERE code = 'QH'"))
    db.session.rollback()


@pytest.mark.parametrize("with_key", [True, False])
def test_stale_signer_state_is_treated_as_lost(
    application: Flask, run: Any, folder: Path, with_key: bool
) -> None:
    """The machine is gone; its key folder was copied once, long before the last back-up."""
    copy = (folder / "log-QH.checkpoint").read_bytes()
    append_and_sign(application, 2)
    last = head()
    (folder / "log-QH.checkpoint").write_bytes(copy)
    if not with_key:
        (folder / "log-QH-1.key").unlink()
    done = run("log", "succeed", "--lost-key")
    assert done.exit_code == 0, done.output
    assert (begun_facts()["signed_size"], begun_facts()["signed_root"]) == (last.size, last.root.hex())
    append_and_sign(application)
    assert (newest_log(), findings()) == ("QH-2", [])
    assert (folder / "log-QH.checkpoint.old").read_bytes() == copy


def test_forked_signer_state_is_not_treated_as_stale(application: Flask, run: Any, folder: Path) -> None:
    body, _lines = note.split(head().note)
    origin, size, _root = body.splitlines()
    other = note.sign(Checkpoint(origin, int(size), b"\x07" * 32).text(), signing_keys.signers(folder, "QH"))
    append_and_sign(application, 2)
    signing_keys.save_checkpoint(folder, "QH", other)
    assert run("log", "succeed", "--lost-key").exit_code == 1
    assert (newest_log(), signing_keys.read_checkpoint(folder, "QH")) == ("QH", other)


@pytest.mark.parametrize("copied", [True, False])
def test_unsigned_checkpoint_does_not_make_signer_state_stale(
    application: Flask, run: Any, folder: Path, copied: bool
) -> None:
    """A row written past the program: with the note of another head, or one that no key of the log signed."""
    last, memory = head().note, signing_keys.read_checkpoint(folder, "QH")
    place = place_queries.place("QH")
    with begin_write() as now:
        facts = {"cycle": "FT-LH-2026", "year": 2026}
        writer.disclose(
            "cycle.ended", build_message("一条"), place_id=place.id, path=place.path, at=now, facts=facts
        )
    newest = signing_queries.head()
    forged = Checkpoint(newest.origin, newest.size, verify_extension(newest, None))
    signed = last if copied else note.sign(forged.text(), [note.Signer(newest.origin, SEED)])
    with begin_write() as now:
        db.session.add(
            LogCheckpoint(log_id=newest.id, size=forged.size, root=forged.root, note=signed, signed_at=now)
        )
    assert run("log", "succeed", "--lost-key").exit_code == 1
    assert (newest_log(), signing_keys.read_checkpoint(folder, "QH")) == ("QH", memory)


def test_stale_signer_state_is_kept_unless_new_log_starts(application: Flask, folder: Path) -> None:
    copy = signing_keys.read_checkpoint(folder, "QH")
    append_and_sign(application, 2)
    signing_keys.save_checkpoint(folder, "QH", copy)
    db.session.execute(
        text("CREATE TRIGGER no_room BEFORE INSERT ON log BEGIN SELECT RAISE(ABORT, 'full'); END")
    )
    db.session.commit()
    with pytest.raises(DBAPIError, match="full"):
        after_loss(folder, "https://projects.example")
    assert (newest_log(), signing_keys.read_checkpoint(folder, "QH")) == ("QH", copy)


def test_repeated_succeed_command_starts_only_one_new_log(application: Flask, run: Any, folder: Path) -> None:
    shutil.rmtree(folder)
    assert [run("log", "succeed", "--lost-key").exit_code for _twice in range(2)] == [0, 1]
    append_and_sign(application)
    assert (newest_log(), findings()) == ("QH-2", [])


@pytest.mark.logs_errors
def test_no_signature_is_promised_in_a_log_that_has_ended(
    application: Flask, run: Any, folder: Path, client: Any
) -> None:
    shutil.rmtree(folder)
    append_and_sign(application)
    unsigned = f"/disclosures/QH/{head().size}"
    assert "两秒内即可完成" in client.get(unsigned).get_data(as_text=True)
    assert run("log", "succeed", "--lost-key").exit_code == 0
    folder.chmod(0o755)  # others may read it: the new log is never signed
    append_and_sign(application)
    folder.chmod(0o700)
    assert run("log", "succeed", "--lost-key").exit_code == 0
    for address in (unsigned, "/log/QH-2"):
        page = client.get(address).get_data(as_text=True)
        assert ("两秒内即可完成" in page, "不再补签" in page) == (False, True)


def test_second_loss_increments_log_number(application: Flask, run: Any, folder: Path) -> None:
    for code in ("QH-2", "QH-3"):
        shutil.rmtree(folder)
        assert run("log", "succeed", "--lost-key").exit_code == 0
        append_and_sign(application)
        assert newest_log() == code
    assert findings() == []


def newest_log() -> str:
    db.session.rollback()
    return db.session.scalars(select(Log.code).order_by(Log.id.desc())).first() or ""


# -- a change of domain ------------------------------------------------------------------------------------


def test_move_signs_what_waits_and_begins_a_log_with_the_new_host(
    application: Flask, run: Any, environment: dict[str, str], client: Any
) -> None:
    assert (run("log", "succeed", "--moved").exit_code, newest_log()) == (0, "QH"), "nothing has moved"
    place = place_queries.place("QH")
    with begin_write() as now:
        facts = {"cycle": "FT-LH-2026", "year": 2026}
        writer.disclose(
            "cycle.ended", build_message("一条"), place_id=place.id, path=place.path, at=now, facts=facts
        )
    size = signing_queries.head().size
    environment["MICRO_PROJECTS_BASE_URL"] = "https://new.example"
    assert [run("log", "succeed", "--moved").exit_code for _twice in range(2)] == [0, 0]
    begun = begun_facts()
    assert (begun["why"], begun["origin"]) == ("moved", "new.example/log/QH-2")
    assert (begun["signed_size"], begun["held_size"], begun["lost_first"]) == (size, size, None)
    append_and_sign(application)
    assert (newest_log(), findings()) == ("QH-2", [])
    assert "网址更换" in client.get("/disclosures/QH-2/0").text


@pytest.mark.logs_errors
@pytest.mark.parametrize("loss", ["key", "checkpoint", "entries"])
def test_move_cannot_cover_up_a_loss(application: Flask, folder: Path, loss: str) -> None:
    if loss == "entries":  # the signer has signed more than the database holds
        longer = Checkpoint(signing_queries.head().origin, head().size + 1, b"\x07" * 32)
        signing_keys.save_checkpoint(
            folder, "QH", note.sign(longer.text(), signing_keys.signers(folder, "QH"))
        )
    else:
        (folder / {"key": "log-QH-1.key", "checkpoint": "log-QH.checkpoint"}[loss]).unlink()
    with pytest.raises(Refused) as refused:
        after_move(folder, "https://new.example")
    assert (refused.value.refusal.code, newest_log()) == ("not_only_moved", "QH")


# -- an older back-up --------------------------------------------------------------------------------------


@pytest.mark.each_database
def test_restoring_old_backup_starts_new_log_disclosing_loss(
    application: Flask,
    databases: Databases,
    database_kind: str,
    clock: ManualClock,
    tmp_path: Path,
) -> None:
    backup.back_up(application, tmp_path / "copy")
    held = head().size
    append_and_sign(application, 4)
    lost = head()
    db.session.remove()
    settings = replace(application.extensions["settings"], database_url=databases.bare(database_kind))
    elsewhere = create_app(settings, clock)
    with elsewhere.app_context():
        begun = backup.restore(elsewhere, tmp_path / "copy")
        assert begun is not None
        assert begun_facts() | {"origin": "", "predecessor_origin": ""} == {
            "kind": "log.begun",
            "why": "restored",
            "log": "QH-2",
            "origin": "",
            "predecessor": "QH",
            "predecessor_origin": "",
            "signed_size": lost.size,
            "signed_root": lost.root.hex(),
            "held_size": held,
            "lost_first": held,
            "lost_last": lost.size - 1,
        }
        append_and_sign(elsewhere)
        assert head().size == 2 + check_initial_state_entries("QH-2")
        assert findings() == []
        db.session.remove()
        db.engine.dispose()


def test_restoring_current_backup_continues_same_log(
    application: Flask, databases: Databases, clock: ManualClock, tmp_path: Path, run: Any
) -> None:
    backup.back_up(application, tmp_path / "copy")
    before = head()
    db.session.remove()
    settings = replace(application.extensions["settings"], database_url=databases.bare("sqlite"))
    elsewhere = create_app(settings, clock)
    with elsewhere.app_context():
        assert backup.restore(elsewhere, tmp_path / "copy") is None
        append_and_sign(elsewhere)
        assert (newest_log(), head().size) == ("QH", before.size + 1)
        assert findings() == []
        db.session.remove()
        db.engine.dispose()


@pytest.mark.parametrize("since", [0, 1])
@pytest.mark.logs_errors
def test_signing_stops_after_manual_restore_until_succeed_command(
    application: Flask, run: Any, since: int
) -> None:
    """The database file was put back by hand: the signer refuses, until somebody says what happened.

    What was disclosed `since` does not count among what is left of the signed entries.
    """
    url = application.extensions["settings"].database_url.removeprefix("sqlite:///")
    db.session.remove()
    db.engine.dispose()
    held = head().size
    db.session.remove()
    db.engine.dispose()
    shutil.copyfile(url, f"{url}.copy")
    append_and_sign(application, 2)
    db.session.remove()
    db.engine.dispose()
    for end in ("-wal", "-shm"):
        Path(url + end).unlink(missing_ok=True)
    shutil.copyfile(f"{url}.copy", url)
    application.extensions.pop("signer_at_rest", None)
    append_and_sign(application, since)
    assert sign_due(application) == 0
    assert any("shrunk" in what for what in findings())
    done = run("log", "succeed", "--restored")
    assert done.exit_code == 0, done.output
    facts = begun_facts()
    assert (facts["held_size"], facts["lost_first"], facts["lost_last"]) == (held + since, held, held + 1)
    assert f"只剩前{held}条" in application.test_client().get("/disclosures/QH-2/0").get_data(as_text=True)
    append_and_sign(application)
    assert findings() == []
    assert run("log", "succeed", "--restored").exit_code == 1, "nothing is missing now"


def test_restoring_same_database_twice_starts_new_log_each_time(application: Flask, run: Any) -> None:
    url = application.extensions["settings"].database_url.removeprefix("sqlite:///")
    with closing(sqlite3.connect(":memory:")) as copy, closing(sqlite3.connect(url)) as running:
        running.backup(copy)
        for code in ("QH-2", "QH-3"):
            append_and_sign(application, 2)
            db.session.remove()
            copy.backup(running)
            assert f"successor log {code}" in run("log", "succeed", "--restored").output
    append_and_sign(application)
    assert head().size == 2 + check_initial_state_entries("QH-3")


@pytest.mark.logs_errors
def test_retired_log_never_resumes_and_its_lost_successor_is_named(application: Flask, run: Any) -> None:
    url = application.extensions["settings"].database_url.removeprefix("sqlite:///")
    with (
        closing(sqlite3.connect(":memory:")) as older,
        closing(sqlite3.connect(":memory:")) as newer,
        closing(sqlite3.connect(url)) as running,
    ):
        running.backup(older)
        append_and_sign(application)
        running.backup(newer)
        db.session.remove()
        older.backup(running)
        assert "successor log QH-2" in run("log", "succeed", "--restored").output
        append_and_sign(application, 2)
        lost = head()
        db.session.remove()
        newer.backup(running)
    signed_size = head().size
    append_and_sign(application)
    assert head().size == signed_size
    assert "successor log QH-3" in run("log", "succeed", "--restored").output
    facts = begun_facts()
    assert (facts["predecessor"], facts["signed_root"]) == ("QH-2", lost.root.hex())
    assert (facts["lost_first"], facts["lost_last"]) == (0, lost.size - 1)
    append_and_sign(application)
    assert findings() == []


# -- witnesses ---------------------------------------------------------------------------------------------


def post_cosignature(
    client: Any, row: LogCheckpoint, line: str | None = None, size: int | None = None
) -> Any:
    text, _lines = note.split(row.note)
    line = line or cosignature.sign(text, NAME, SEED, int(row.signed_at.timestamp()) + 5)
    return client.post(f"/log/QH/cosignatures?size={size or row.size}", data=line.encode())


def test_known_witness_cosignature_is_stored_and_shown(application: Flask, run: Any, client: Any) -> None:
    assert post_cosignature(application.test_client(), head()).status_code == 422, "not named yet"
    named = run("log", "witness", "add", WITNESS.line, "社区法律服务所")
    assert named.exit_code == 0, named.output
    assert run("log", "witness", "add", WITNESS.line, "又一次").exit_code == 1
    assert run("log", "witness", "add", head().note.split("\n")[0], "不是").exit_code == 2
    assert newest_facts()["witness"] == NAME
    row = head()
    assert "尚未见证" in client.get("/log/QH").get_data(as_text=True)
    assert post_cosignature(application.test_client(), row).status_code == 201
    assert post_cosignature(application.test_client(), row).status_code == 200, (
        "the same again changes nothing"
    )
    db.session.rollback()
    kept = db.session.scalars(select(LogCosignature)).one()
    shown = client.get("/log/QH/checkpoint").get_data(as_text=True)
    assert shown == row.note + kept.line
    known = signing_queries.verifiers(
        signing_queries.by_id(row.log_id).origin, signing_queries.keys(row.log_id)
    )
    assert note.open_note(shown, [*known, WITNESS]).verified[-1] == NAME
    page = client.get("/log/QH").get_data(as_text=True)
    assert "社区法律服务所" in page
    assert "尚未见证" not in page
    assert f"{row.size} entries" in run("log", "witness", "list").output
    assert findings() == []


def test_invalid_cosignature_is_rejected_and_not_stored(application: Flask, run: Any) -> None:
    run("log", "witness", "add", WITNESS.line, "社区法律服务所")
    sign_due(application)
    row = head()
    client = application.test_client()
    text, _lines = note.split(row.note)
    ahead = int(row.signed_at.timestamp()) + 3600
    other = cosignature.sign(text.replace(f"\n{row.size}\n", f"\n{row.size + 1}\n"), NAME, SEED, ahead - 3600)
    for line in (
        "",
        "x",
        row.note.split("\n")[-2],
        cosignature.sign(text, NAME, b"\x06" * 32, 1_700_000_000),
        cosignature.sign(text, NAME, SEED, ahead),
        cosignature.sign(text, NAME, SEED, 2**60),
        other,
        "— " + "x" * 20_000,
    ):
        assert post_cosignature(client, row, line or "\n").status_code == 422, line
    assert post_cosignature(client, row, size=row.size + 1).status_code == 404, "only signed heads"
    db.session.rollback()
    assert db.session.scalars(select(LogCosignature)).all() == []


def test_cosignature_timestamp_is_checked_against_real_time_in_demo(application: Flask, run: Any) -> None:
    run("log", "witness", "add", WITNESS.line, "社区法律服务所")
    sign_due(application)
    row, client = head(), application.test_client()
    application.extensions["clock"] = clock_from(row.signed_at.isoformat())
    text, _lines = note.split(row.note)
    for ahead, status in ((3600, 422), (0, 201)):
        line = cosignature.sign(text, NAME, SEED, int(time.time()) + ahead)
        assert post_cosignature(client, row, line).status_code == status


def test_cosignatures_per_witness_and_checkpoint_are_capped(application: Flask, run: Any) -> None:
    run("log", "witness", "add", WITNESS.line, "社区法律服务所")
    sign_due(application)
    row, client = head(), application.test_client()
    text, _lines = note.split(row.note)
    at = int(row.signed_at.timestamp())
    lines = [cosignature.sign(text, NAME, SEED, at - n).removesuffix("\n") for n in range(MOST_OF_ONE + 1)]
    assert post_cosignature(client, row, "\n".join(lines[:MOST_OF_ONE])).status_code == 201
    assert post_cosignature(client, row, lines[-1]).status_code == 200, (
        "an hourly witness of an idle log is not refused"
    )
    assert post_cosignature(client, row, lines[-1][:-6] + "AAAA==").status_code == 422
    assert post_cosignature(client, row, lines[0]).status_code == 200, "what is known is known"
    db.session.rollback()
    assert len(db.session.scalars(select(LogCosignature)).all()) == MOST_OF_ONE


def test_cosignature_request_body_is_size_limited(application: Flask) -> None:
    class Endless(io.RawIOBase):
        taken = 0

        def readable(self) -> bool:
            return True

        def readinto(self, buffer: Any) -> int:
            self.taken += len(buffer)
            buffer[:] = b"x" * len(buffer)
            return len(buffer)

    body = Endless()
    sent = {"wsgi.input": body, "CONTENT_LENGTH": str(12 * 1024 * 1024)}
    answer = application.test_client().post("/log/QH/cosignatures", environ_overrides=sent)
    assert answer.status_code == 413
    assert body.taken < 64 * 1024


# -- the signer's own command ------------------------------------------------------------------------------


def test_standalone_signer_signs_and_exits_on_sigterm(
    application: Flask, environment: dict[str, str], home: Path
) -> None:
    import os
    import signal
    import subprocess
    import sys

    from support.code import ROOT
    from support.serving import COMMAND

    place = place_queries.place("QH")
    with begin_write() as now:
        writer.disclose(
            "cycle.ended",
            build_message("又一条"),
            place_id=place.id,
            path=place.path,
            at=now,
            facts={"cycle": "FT-LH-2026", "year": 2026},
        )
    waiting = head().size + 1
    db.session.rollback()
    with (home / "signer.log").open("wb") as out:
        process = subprocess.Popen(
            [sys.executable, "-c", COMMAND, "signer"], cwd=ROOT, env=os.environ | environment, stderr=out
        )
    until = time.monotonic() + TIMEOUT
    while head().size < waiting and time.monotonic() < until:
        db.session.rollback()
        assert process.poll() is None, (home / "signer.log").read_text()
        time.sleep(0.05)
    assert head().size == waiting
    process.send_signal(signal.SIGTERM)
    assert process.wait(TIMEOUT) == 0


def test_exposed_keys_stop_every_command_with_one_line(application: Flask, run: Any, folder: Path) -> None:
    (folder / "log-QH-1.key").chmod(0o644)
    for args in (("signer",), ("log", "rotate"), ("log", "succeed", "--lost-key")):
        refused = run(*args)
        assert refused.exit_code == 2
        assert "chmod 600" in refused.output
    from micro_projects.server.supervisor import serve

    assert serve(application) == 2
