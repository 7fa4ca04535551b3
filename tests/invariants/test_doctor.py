"""`doctor` passes a simulated year, and names exactly the invariant that each corruption breaks."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
import sqlalchemy as sa
from flask import Flask

from micro_projects import registry
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.ops import doctor
from support.ballot import stamp_newest_migration
from support.work_counter import line_budget

pytestmark = [pytest.mark.played, pytest.mark.slow]

CORRUPTIONS: dict[str, str] = {
    # what somebody with the database file could write once the guards are gone
    "1 transitions": "UPDATE proposal SET state = 'withdrawn' WHERE state = 'not_seconded'",
    "1 transitions, the role": (
        "UPDATE journal SET person_id = (SELECT person_id FROM account WHERE login = 'resident09') "
        "WHERE act = 'proposal.screen_out'"
    ),
    "1 transitions, the journal": (
        "DELETE FROM journal WHERE id = (SELECT MAX(id) FROM journal WHERE act = 'project.close')"
    ),
    "1 seconds": "UPDATE proposal SET seconds = seconds + 1 WHERE state = 'not_seconded'",
    "2 gates": (
        "UPDATE notice_subject SET released_at = (SELECT posted_at FROM notice n WHERE n.id = notice_id) "
        "WHERE notice_id = (SELECT id FROM notice WHERE kind = 'E1' LIMIT 1)"
    ),
    "2 gates, a step too early": (
        "UPDATE journal SET at = (SELECT MIN(at) FROM journal) WHERE id = (SELECT MIN(id) FROM journal "
        "WHERE act = 'project.begin_settling')"
    ),
    "3 text": "UPDATE proposal_version SET wish = wish || '另建停车场。' WHERE number = 1",
    "3 text, on the ballot": "UPDATE round_project SET text_hash = mark_root FROM round WHERE round_project.place = 1",
    "3 text, in D3": (
        "UPDATE disclosed_text SET text_hash = (SELECT frozen_hash FROM round) WHERE kind = 'D3' AND "
        "proposal_id = (SELECT MIN(proposal_id) FROM disclosed_text WHERE kind = 'D3')"
    ),
    "4 one ballot": (
        "INSERT INTO roll_mark (round_id, entry_id, channel, salt) SELECT v.round_id, v.entry_id, 'web', "
        "x'00' FROM round_voter v WHERE v.entry_id NOT IN (SELECT entry_id FROM roll_mark) LIMIT 1"
    ),
    "4 one ballot, the frozen roll": (
        "DELETE FROM round_voter WHERE entry_id = (SELECT MAX(entry_id) FROM round_voter v "
        "WHERE v.entry_id NOT IN (SELECT entry_id FROM roll_mark))"
    ),
    "4 one ballot, what was reconciled": "UPDATE round_account SET actual = actual - 1 WHERE pile = 'sealed'",
    "4 one ballot, marks of a channel": "UPDATE round_account SET expected = 0, actual = 0 WHERE pile = 'sealed'",
    "4 one ballot, a difference nobody explained": (
        "UPDATE round_account SET expected = expected + 1 WHERE pile = 'sheets'"
    ),
    "4 one ballot, a stub that says otherwise": "UPDATE paper_stub SET ended = 'returned' WHERE number = 1",
    "4 one ballot, a sheet slipped in": (
        "INSERT INTO paper_serial (round_id, serial, run_id, cancelled) "
        "SELECT round_id, '11111111', NULL, 0 FROM paper_run LIMIT 1"
    ),
    "4 one ballot, settled by who had read it": (
        "UPDATE paper_settlement SET by_id = (SELECT MIN(by_id) FROM paper_entry)"
    ),
    "5 recount": "UPDATE tally SET votes = votes + 1, score = score + 1 WHERE project_id = 1",
    "5 recount, the winners": "UPDATE allocation SET funded = 1 WHERE funded = 0",
    "5 recount, a record": (
        "UPDATE cast_vote_record SET content = '{\"choices\":[]}' "
        "WHERE id = (SELECT MIN(id) FROM cast_vote_record)"
    ),
    "5 groups, two of one funded": "UPDATE round_project SET exclusive_group = 'A' WHERE id IN "
    "(SELECT project_id FROM allocation WHERE funded)",
    "5 recount, the roots": "UPDATE round SET sealed_root = mark_root",
    "6 secrecy": ("INSERT INTO ballot_box (subject_id, part, sealed) SELECT id, 0, zeroblob(64) FROM round"),
    "6 secrecy, the journal": (
        'UPDATE journal SET facts = \'{"choices":["FT-LH-2026-001"]}\' '
        "WHERE id = (SELECT MIN(id) FROM journal WHERE act = 'ballot.cast')"
    ),
    "7 council votes": "UPDATE motion SET ayes = ayes + 1, noes = noes - 1 WHERE id = (SELECT MAX(id) FROM motion)",
    "7 council votes, the quorum": "UPDATE motion SET entitled = 5 WHERE id = 1",
    "7 council votes, a recused member": (
        "INSERT INTO recusal (item_id, person_id, source, ground, reason, at) SELECT m.item_id, v.person_id, 'found', "
        "'kin', '', s.convened_at FROM council_vote v JOIN motion m ON m.id = v.motion_id "
        "JOIN council_session s ON s.id = m.session_id WHERE v.person_id NOT IN (SELECT person_id FROM speech) LIMIT 1"
    ),
    "7 council votes, a typed result": (
        "UPDATE agenda_item SET subject_id = (SELECT MIN(id) FROM cycle) WHERE purpose = 'result.adopt'"
    ),
    "8 ledger": "UPDATE ledger_account SET balance = balance + 100 WHERE kind = 'pool'",
    "8 ledger, a posting": "DELETE FROM posting WHERE act = 'supplement'",
    "8 ledger, the cap": "UPDATE project SET cap = approved - 1 WHERE id = (SELECT MIN(id) FROM project)",
    "9 three people": "UPDATE payment_request SET released_by = verified_by WHERE number = 1 AND kind = 'advance'",
    "9 three people, the work": "UPDATE milestone SET verified_by = inspected_by WHERE number = 1",
    "9 three people, a supervisor": (
        "UPDATE project SET author_id = (SELECT s.person_id FROM supervisor s WHERE s.project_id = project.id LIMIT 1)"
    ),
    "10 log": 'UPDATE log_node SET hash = (SELECT frozen_hash FROM round) WHERE level = 2 AND "index" = 3',
    "10 log, an entry": "UPDATE log SET size = size + 1",
    "11 clock": "UPDATE journal SET person_id = NULL WHERE act = 'proposal.approve'",
    "11 silence": "DELETE FROM decision WHERE id = (SELECT MAX(id) FROM decision)",
    "12 disclosed": (
        "UPDATE content_part SET body = CAST('别的话。' AS BLOB) WHERE name = 'text' AND \"index\" = 20"
    ),
    "12 disclosed, what a page shows": "UPDATE log_entry SET sentence = '没有这回事。' WHERE \"index\" = 20",
    "12 disclosed, a lot": "UPDATE lot_place SET rank = 3 - rank WHERE lot_id = 1 AND rank < 3",
    "13 once": (
        "INSERT INTO journal (at, person_id, act, subject_kind, subject_id, facts) SELECT at, person_id, act, "
        "subject_kind, subject_id, facts FROM journal WHERE act = 'proposal.approve' LIMIT 1"
    ),
    "13 once, a payment lost": "UPDATE posting SET voucher_id = NULL WHERE act = 'pay' AND number % 2 = 0",
    "14 stuck": "UPDATE proposal SET state = 'limbo' WHERE state = 'not_seconded'",
    "14 stuck, nobody's turn": (
        "UPDATE project_wait SET met_at = NULL, holder = 'nobody' WHERE id = (SELECT MAX(id) FROM project_wait)"
    ),
}


def group_by_invariant(findings: Iterable[Finding]) -> dict[str, list[str]]:
    """What doctor finds, by the invariant it names."""
    found: dict[str, list[str]] = {}
    for finding in findings:
        if finding.check == "holidays":  # nobody brought the next year's
            continue
        found.setdefault(finding.check.split()[0], []).append(finding.what)
    return found


def run_data_checks() -> dict[str, list[str]]:
    """doctor's checks of the data alone: comparing the tables with the models first takes longer than all of them."""
    return group_by_invariant(
        found for module in registry.modules("integrity") for check in module.CHECKS for found in check()
    )


@pytest.fixture
def examined(inside: Flask, database_url: str) -> Callable[[], dict[str, list[str]]]:
    """doctor, on a database that is marked as migrated: these are made from the models."""
    stamp_newest_migration(database_url)
    return lambda: group_by_invariant(doctor.examine(inside))


@contextmanager
def triggers_disabled() -> Iterator[None]:
    """As somebody with the file would: every guard dropped, no check asked; afterwards the guards are put back."""
    trigger_source = (
        "sqlite_master WHERE type = 'trigger' AND name NOT LIKE 'proposal_listed%'"  # these refuse nothing
    )
    saved_triggers = [
        dict(row) for row in db.session.execute(sa.text(f"SELECT * FROM {trigger_source}")).mappings()
    ]
    db.session.execute(sa.text("PRAGMA ignore_check_constraints = ON"))
    rewrite_schema(f"DELETE FROM {trigger_source}")
    yield
    rewrite_schema(
        "INSERT INTO sqlite_master VALUES (:type, :name, :tbl_name, :rootpage, :sql)", saved_triggers
    )
    db.session.remove()


def rewrite_schema(statement: str, rows: list[dict[str, object]] | None = None) -> None:
    version = db.session.scalar(sa.text("PRAGMA schema_version"))
    db.session.execute(sa.text("PRAGMA writable_schema = ON"))
    db.session.execute(sa.text(statement), rows)
    db.session.execute(sa.text(f"PRAGMA schema_version = {version + 1}"))
    db.session.execute(sa.text("PRAGMA writable_schema = RESET"))
    db.session.commit()


@pytest.mark.each_database
def test_doctor_finds_nothing_after_simulated_year(examined: Callable[[], dict[str, list[str]]]) -> None:
    assert examined() == {}
    with line_budget(5_000_000):
        assert run_data_checks() == {}


@pytest.mark.parametrize("broken", CORRUPTIONS)
def test_doctor_reports_exactly_the_corrupted_invariant(broken: str, inside: Flask) -> None:
    with triggers_disabled():
        changed = db.session.execute(sa.text(CORRUPTIONS[broken]))
        assert changed.rowcount > 0, "nothing was corrupted"  # type: ignore[attr-defined]
    found = run_data_checks()
    assert set(found) == {broken.split()[0]}, found


def test_every_invariant_has_corruption_case() -> None:
    assert {int(name.split()[0]) for name in CORRUPTIONS} == set(range(1, 15))


def test_doctor_reports_round_key_that_should_be_destroyed(
    examined: Callable[[], dict[str, list[str]]], home: Path
) -> None:
    code = db.session.scalar(sa.text("SELECT code FROM subject WHERE kind = 'round'"))
    folder = home / "keys" / "rounds"
    folder.mkdir(parents=True, exist_ok=True)
    key = folder / f"{code}.key"
    key.write_bytes(bytes(32))
    key.chmod(0o600)
    assert set(examined()) == {"6"}


def test_doctor_reports_notice_that_took_effect_despite_open_objection(
    examined: Callable[[], dict[str, list[str]]],
) -> None:
    with triggers_disabled():
        db.session.execute(
            sa.text(
                "INSERT INTO objection (code, number, notice_id, subject_id, person_id, shielded, objector, standing, "
                "affected, channel, text, received_at, entered_at, level, office, state, state_since) "
                "SELECT code || '-O1', 1, id, NULL, (SELECT MIN(id) FROM person), 0, '张**', 'roll', '', 'web', '不对。', "
                "posted_at, posted_at, 0, 'officer', 'received', posted_at FROM notice WHERE kind = 'D3'"
            )
        )
    assert set(examined()) == {"2"}
