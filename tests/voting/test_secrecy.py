"""Invariant 6: ballots are encrypted until closing, and never linked to voters."""

from __future__ import annotations

import json
import logging
import re
import shutil
import sqlite3
import stat
from pathlib import Path

import pytest
from flask import url_for
from nacl.exceptions import CryptoError
from nacl.public import PrivateKey
from sqlalchemy import event, insert, inspect, select, text
from sqlalchemy.exc import DBAPIError
from sqlalchemy.orm import Session

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.extensions import db
from micro_projects.kernel import sealing
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.ops import backup
from micro_projects.voting import integrity
from micro_projects.voting.codes import printing as code_printing
from micro_projects.voting.decryption import actions as decryption_actions
from micro_projects.voting.rounds import queries, record_content
from micro_projects.voting.rounds.models import CastVoteRecord, Round
from micro_projects.voting.trustees import mnemonics as trustee_mnemonics
from micro_projects.web.transactions import begin_write
from support import trustees
from support.trustees import freeze_with_trustees, open_with_shares
from support.voting import VotingScenario

pytestmark = pytest.mark.essential


def key_file(story: VotingScenario) -> Path:
    return story.app.extensions["settings"].keys / "rounds" / f"{story.round.code}.key"


def dump_tables(but: set[str] = frozenset()) -> dict[str, str]:
    """Every table's rows as one text each."""
    names = set(inspect(db.engine).get_table_names()) - but
    return {name: repr(db.session.execute(text(f'SELECT * FROM "{name}"')).all()) for name in names}


def test_casting_stores_only_equal_length_ciphertexts(voting: VotingScenario) -> None:
    a, b, c = voting.codes
    with begin_write() as now:  # from here on the story's acts are done here, not copied from another test
        audit_trail.write_audit_entry(CLOCK_ACTOR, "test.begins", None, now)
    before = dump_tables({"ballot_box", "roll_mark", "journal"})
    voting.cast("resident01", a)
    voting.cast("resident02", a, b, c)
    assert dump_tables({"ballot_box", "roll_mark", "journal"}) == before
    sealed = queries.sealed(voting.round.id)
    assert len({len(body) for body in sealed}) == 1
    assert not any(code.encode() in body for body in sealed for code in (a, b, c))
    rows = db.session.scalars(select(AuditEntry).where(AuditEntry.act == "ballot.cast")).all()
    assert [row.facts for row in rows] == ["{}", "{}"]


def test_the_same_choice_sealed_twice_looks_different(voting: VotingScenario) -> None:
    voting.cast("resident01", voting.codes[0])
    voting.cast("resident02", voting.codes[0])
    assert len(set(queries.sealed(voting.round.id))) == 2


def test_round_key_is_private_file_destroyed_after_count(voting: VotingScenario) -> None:
    path = key_file(voting)
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    key = path.read_bytes()
    assert len(key) == 32
    assert repr(key)[2:-1] not in " ".join(dump_tables().values())
    voting.cast_many([[voting.codes[0]]] * 16)
    round_ = voting.close()
    assert round_.state == "counted"
    assert not path.exists()
    assert round_.key_destroyed_at is not None


def test_no_table_links_voter_to_choice_after_decryption(voting: VotingScenario) -> None:
    a, b, _ = voting.codes
    voting.cast_many([[a]] * 10 + [[b]] * 10)
    round_ = voting.close()
    assert db.session.execute(text("SELECT count(*) FROM ballot_box")).scalar() == 0
    columns = {column["name"] for column in inspect(db.engine).get_columns("cast_vote_record")}
    assert columns == {"round_id", "id", "content"}
    ids = [id_ for id_, _ in queries.records(round_.id)]
    assert ids == sorted(ids)
    assert len(set(ids)) == 20


def test_ballot_records_have_no_sqlite_rowid(voting: VotingScenario) -> None:
    database = voting.app.extensions["settings"].database_url.removeprefix("sqlite:///")
    voting.cast_many([[voting.codes[0]]] * 16)
    voting.close()
    with sqlite3.connect(database) as connection, pytest.raises(sqlite3.OperationalError, match="rowid"):
        connection.execute("SELECT rowid FROM cast_vote_record")


def test_the_order_of_records_is_not_the_order_of_casting(voting: VotingScenario) -> None:
    a, b, _ = voting.codes
    cast = [[a]] * 15 + [[b]] * 15
    voting.cast_many(cast)
    round_ = voting.close()
    stored = [json.loads(content)["choices"] for _, content in queries.records(round_.id)]
    assert sorted(stored) == sorted(cast)
    assert stored != cast  # by chance once in 155 million


def test_voter_and_ballot_roots_are_logged_before_decryption(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 16)
    voting.close()
    entries = db.session.execute(text('SELECT kind, "index" FROM log_entry')).all()
    at = {row[0]: row[1] for row in entries}
    assert at["round.closed"] < at["round.reconciled"] < at["round.counted"]
    closed = db.session.execute(
        text(
            'SELECT body FROM content_part p JOIN log_entry e ON e.log_id = p.log_id AND e."index" = p."index" '
            "WHERE e.kind = 'round.closed' AND p.name = 'facts'"
        )
    ).scalar()
    assert closed is not None
    facts = json.loads(closed)
    assert facts["mark_root"] == voting.round.mark_root.hex()
    assert facts["sealed_root"] == voting.round.sealed_root.hex()
    assert db.session.query(CastVoteRecord).count() == 16


def test_choices_appear_in_neither_notifications_nor_audit_trail(voting: VotingScenario) -> None:
    a = voting.codes[0]
    tables = ("letter", "journal")
    before = {
        t: db.session.execute(text(f"SELECT count(*) FROM {t} WHERE facts LIKE '%{a}%'")).scalar()
        for t in tables
    }
    voting.cast_many([[a]] * 5)
    after = {
        t: db.session.execute(text(f"SELECT count(*) FROM {t} WHERE facts LIKE '%{a}%'")).scalar()
        for t in tables
    }
    assert before == after


# -- on the disk -----------------------------------------------------------------------------------------

PLAIN = (b'"choices":', b'"receipt":')
"""How every ballot reads before it is sealed and after it is opened (`record_content`)."""


def on_disk(*folders: Path) -> dict[str, bytes]:
    """Every file below these folders: database, WAL, back-up, keys, logs."""
    return {
        str(file): file.read_bytes() for folder in folders for file in folder.rglob("*") if file.is_file()
    }


def database(story: VotingScenario) -> Path:
    return Path(story.app.extensions["settings"].database_url.removeprefix("sqlite:///"))


def test_database_error_message_omits_parameter_values(voting: VotingScenario) -> None:
    """What goes wrong is logged whole: what was being written or looked for must not stand in it."""
    with pytest.raises(DBAPIError) as wrong:
        db.session.execute(
            insert(CastVoteRecord), [{"round_id": voting.round.id, "id": "x", "content": "a choice"}]
        )
    db.session.rollback()
    assert "cast_vote_record" in str(wrong.value)
    assert "a choice" not in str(wrong.value)


def test_no_file_contains_plaintext_choices_during_vote(
    voting: VotingScenario, home: Path, tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.DEBUG)
    with begin_write() as now:  # from here on no state is kept: keeping one would empty the WAL
        audit_trail.write_audit_entry(CLOCK_ACTOR, "made.up", None, now)
    voting.cast_many([[voting.codes[n % 3]] for n in range(20)])
    backup.back_up(voting.app, tmp_path / "backup")
    kept = on_disk(home, tmp_path / "backup")
    stored = database(voting)
    for file in (stored, stored.with_name(stored.name + "-wal")):
        kept[str(file)] = file.read_bytes()
    sealed = queries.sealed(voting.round.id)
    assert any(sealed[0] in body for body in kept.values())
    for where, body in kept.items():
        assert not any(plain in body for plain in PLAIN), where
    assert not any(plain.decode() in caplog.text for plain in PLAIN)
    voting.close()  # and the same search finds them once they are opened
    ours = stored.parent.glob(f"{stored.name}*")  # not what other tests keep beside it
    assert any(PLAIN[0] in file.read_bytes() for file in ours)


def test_without_trustees_the_key_opens_the_box_but_is_in_no_backup(
    voting: VotingScenario, tmp_path: Path
) -> None:
    voting.cast("resident01", voting.codes[2])
    backup.back_up(voting.app, tmp_path)
    (sealed,) = queries.sealed(voting.round.id)
    content = record_content.opened(
        sealing.unseal(PrivateKey(key_file(voting).read_bytes()), sealed), voting.round.frozen_hash
    )
    assert content.ballot.projects == (voting.codes[2],)
    assert not any(file.suffix == ".key" for file in tmp_path.rglob("*"))
    with pytest.raises(CryptoError):
        sealing.unseal(PrivateKey.generate(), sealed)


@pytest.mark.parametrize("has_keepers", [False, True])
def test_pages_and_letters_say_who_can_open_the_ballots(
    story: VotingScenario, client, sign_in, has_keepers
) -> None:
    if has_keepers:
        trustees.open_with_shares(trustees.freeze_with_trustees(story))
    else:
        story.open_cycle()
        story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
        story.freeze()
        story.to(story.round.opens_at)
    true, false = ("须合并其中两人的份额才能开启", "运维人员在技术上可以开启")[:: 1 if has_keepers else -1]
    story.cast_many([[story.codes[0]]], first=2)
    with story.app.test_request_context():
        pages = [
            (login, url_for(f"voting.{page}", code=story.round.code))
            for login, page in (
                ("resident01", "round"),
                ("resident01", "vote"),
                ("resident01", "find"),
                ("resident02", "recorded"),
            )
        ]
        letter = " ".join(code_printing._build_common_texts(story.round, story.clock.now())["notes"])
    texts = [letter]
    for login, url in pages:
        sign_in(login)
        texts.append(client.get(url).text)
    for page in texts:
        assert (true in page, false in page, "/ballot-secrecy" in page) == (True, False, True)
    sign_in("resident01")
    for page in (*texts, client.get("/").text):
        assert not re.search("没有人能(看到|打开)|谁也(看不到|打不开)|对不上是谁", page)
    client.post("/sign-out")
    assert "可能推断出您的选择" in client.get("/ballot-secrecy").text


def test_without_trustees_no_page_claims_ballots_are_unreadable(voting: VotingScenario, sees) -> None:
    with voting.app.test_request_context():
        pages = url_for("voting.vote", code=voting.round.code), url_for("front.own_data_page")
    for page in pages:
        page_text = sees("resident01", page)
        assert ("加密封存" in page_text, "谁也打不开" in page_text, "从来对不上" in page_text) == (
            True,
            False,
            False,
        )


def test_with_trustees_backup_and_key_folder_hold_no_key_material(
    story: VotingScenario, tmp_path: Path
) -> None:
    shares = open_with_shares(freeze_with_trustees(story))
    story.cast("resident01", story.codes[2])
    backup.back_up(story.app, tmp_path / "backup")
    shutil.copytree(story.app.extensions["settings"].keys, tmp_path / "keys")
    assert not [file for file in (tmp_path / "keys" / "rounds").rglob("*") if file.is_file()]
    kept = b"".join(on_disk(tmp_path).values())
    for share in shares.values():
        assert " ".join(trustee_mnemonics.words(share)).encode() not in kept
    secret = trustee_mnemonics.combine(list(shares.values())[:2])
    assert secret not in kept
    with pytest.raises(ValueError, match="number of mnemonics"):
        trustee_mnemonics.combine([shares["moderator"]])


@pytest.mark.postgres
def test_postgresql_row_metadata_does_not_reveal_casting_order(voting: VotingScenario) -> None:
    a, b, _ = voting.codes
    voting.cast_many([[a]] * 10 + [[b]] * 10)
    voting.close()
    assert voting.round.state == "counted"
    rows = db.session.execute(text("SELECT id, xmin, content FROM cast_vote_record ORDER BY ctid")).all()
    assert len({row.xmin for row in rows}) == 1  # one transaction wrote them all
    assert [row.id for row in rows] == sorted(row.id for row in rows)  # on the disk by random id
    assert [json.loads(row.content)["choices"] for row in rows] != [[a]] * 10 + [[b]] * 10


@pytest.mark.each_database
def test_sealed_ballots_are_deleted_in_crash_safe_batches(voting: VotingScenario, monkeypatch) -> None:
    """After each of them the process may be lost: doctor finds nothing, and the next tick goes on."""
    a, b, _ = voting.codes
    voting.cast_many([[a]] * 15 + [[b]] * 7)
    monkeypatch.setattr(decryption_actions, "AT_ONCE", 5)
    round_id, seen = voting.round.id, []

    def look(session) -> None:
        round_ = session.get_one(Round, round_id)
        seen.append((queries.sealed_count(round_id), round_.ballots, round_.opened_at is not None))
        assert not [*integrity.keys(), *integrity.one_ballot(), *integrity.roots(), *integrity.reconciled()]

    event.listen(Session, "before_commit", look)
    try:
        round_ = voting.close()
    finally:
        event.remove(Session, "before_commit", look)
    under_way = [(left, 22, False) for left in (22, 0)]
    assert list(dict.fromkeys(seen)) == [(22, None, False), *under_way, (0, 22, True)]
    assert round_.state == "counted"
    assert [line.tally.votes for line in queries.result(round_id)] == [15, 7, 0]
