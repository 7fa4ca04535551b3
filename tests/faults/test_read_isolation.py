"""A reader sees a consistent snapshot when a write commits between two of its queries."""

from __future__ import annotations

import io
import re
from typing import Any

import pytest

from builders.council import Council, FakeAgendaSource
from builders.pictures import picture
from builders.projects import Works
from micro_projects.community.files import actions as file_actions
from micro_projects.community.files import integrity as file_integrity
from micro_projects.community.files import queries as file_queries
from micro_projects.community.files import storage
from micro_projects.db.transactions import begin_snapshot
from micro_projects.demo.founding import Founded
from micro_projects.disclosure.signing import integrity as signing_integrity
from micro_projects.disclosure.signing import keys as signing_keys
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.disclosure.signing import signer
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.kernel.tlog import note
from micro_projects.kernel.tlog.checkpoint import Checkpoint
from micro_projects.ops import doctor
from micro_projects.web.transactions import begin_write
from support.ballot import stamp_newest_migration
from support.founded import PASSWORD
from support.interleaving import run_before_statement

pytestmark = pytest.mark.founded
AT = "/sessions/FT-LH-2026-S01"


def poll(client: Any, tag: str = "") -> Any:
    return client.get(f"{AT}/state", headers={"If-None-Match": f'"{tag}"'})


@pytest.mark.each_database
@pytest.mark.parametrize("watched", [False, True], ids=["alone", "a wall asks meanwhile"])
def test_vote_called_during_page_render_is_delivered_by_next_poll(
    council: tuple[Council, FakeAgendaSource], watched: bool
) -> None:
    sitting, _waiting = council
    sitting.convene()
    sitting.open(16)
    sitting.open_item()
    member, wall = sitting.app.test_client(), sitting.app.test_client()
    member.post("/sign-in", data={"login": "council01", "password": PASSWORD})

    def call() -> None:
        sitting.call(1)
        if watched:
            poll(wall)

    with run_before_statement(call, at="FROM attendance"):
        page = member.get(f"{AT}/seat").text
    [tag] = re.findall(r'data-tag="([^"]+)"', page)
    assert 'name="choice"' not in page
    assert poll(member, tag).status_code == 200
    assert 'name="choice"' in member.get(f"{AT}/seat").text


@pytest.mark.postgres
def test_doctor_reports_no_ledger_fault_for_concurrent_posting(works: Works, database_url: str) -> None:
    stamp_newest_migration(database_url)
    with run_before_statement(works.born, at="posting.number, posting.act"):
        found = doctor.examine(works.app)
    assert [finding for finding in found if finding.check == "8 ledger"] == []


@pytest.mark.each_database
def test_doctor_reports_no_fault_for_concurrently_signed_checkpoint(works: Works) -> None:
    sign_due(works.app)

    def sign() -> None:
        works.born()
        assert sign_due(works.app)

    with run_before_statement(sign, at="log_checkpoint.note"):
        assert list(signing_integrity.signer()) == []


@pytest.mark.each_database
def test_doctor_is_not_blocked_by_signer_storing_checkpoint(works: Works) -> None:
    sign_due(works.app)
    works.born()
    with run_before_statement(
        lambda: list(signing_integrity.signer()), at="INSERT INTO log_checkpoint"
    ) as looked:
        assert sign_due(works.app)
    assert looked[0].result() == []


@pytest.mark.parametrize("memory", ["old", "damaged", "of more than is here"])
def test_doctor_reports_mismatched_signer_state_without_creating_files(works: Works, memory: str) -> None:
    folder = works.app.extensions["settings"].keys
    sign_due(works.app)
    [code] = signing_keys.list_checkpointed_logs(folder)
    old = signing_keys.read_checkpoint(folder, code)
    works.born()
    sign_due(works.app)
    last = signer.saved_checkpoint(signing_queries.head(), folder)
    more = Checkpoint(last.origin, last.size + 1, last.root).text()
    signer_state = {"old": old, "damaged": "?"}.get(memory) or note.sign(
        more, signing_keys.signers(folder, code)
    )
    signing_keys.save_checkpoint(folder, code, signer_state)
    (folder / "log.lock").unlink()  # as in a copy; one made under sudo would keep the signer out
    before = sorted(folder.iterdir())
    assert [
        "saved checkpoint is missing or differs" in finding.what for finding in signing_integrity.signer()
    ] == [True]
    assert sorted(folder.iterdir()) == before


def two_photos(founded: Founded) -> list[str]:
    place = founded.place()
    for _ in range(2):
        ready = file_actions.prepare(io.BytesIO(picture()))
        with begin_write() as now:
            file_actions.attach_file(
                founded.actor("officer", now), ready, None, place.id, place.path, "公告栏", now
            )
    begin_snapshot()
    return [file.token for file in file_queries.list_recorded_files()]


def destroy(token: str) -> None:
    with begin_write():
        file_actions.seal(row := file_queries.file(token))
    with begin_write():
        file_actions.destroy(row)


@pytest.mark.each_database
def test_doctor_reports_missing_file_but_not_concurrently_destroyed_file(inside, founded) -> None:
    lost, destroyed = two_photos(founded)
    storage.discard(lost)
    with run_before_statement(lambda: destroy(destroyed), at="file.token"):
        assert [lost in str(finding) for finding in file_integrity.check_files_exist()] == [True]


def test_file_content_check_skips_file_destroyed_mid_scan(inside, founded) -> None:
    damaged, destroyed = two_photos(founded)
    hashed_parts = {file.token: file.part for file in file_queries.list_recorded_files()}
    storage.store().sendable(damaged, hashed_parts[damaged]).write_bytes(b"damaged")
    reading = file_integrity.check_file_hashes()
    assert damaged in str(next(reading))
    destroy(destroyed)
    assert list(reading) == []
