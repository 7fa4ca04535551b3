"""Evidence bundles are reproducible, verify, and contain only public data."""

from __future__ import annotations

import hashlib
import io
import json
import os
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest
from flask import current_app

from micro_projects.disclosure.log import writer
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.signing import signer as signing_signer
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.tlog import merkle
from micro_projects.verification.evidence import bundle, queries
from micro_projects.verification.evidence.tree import Tree
from micro_projects.verification.verifying.command import run as verify
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.statements import record_statements

pytestmark = pytest.mark.integration

YEAR = "FT-LH/2026"
PROJECT = "FT-LH-2026-001"
RUN = "from micro_projects.cli.main import main; main()"
LAW = "《中华人民共和国个人信息保护法》第四十七条"


def _make_bundle(code: str, size: int | None = None) -> bytes:
    db.session.rollback()
    return b"".join(bundle.make(code, size))


def _open(data: bytes) -> zipfile.ZipFile:
    return zipfile.ZipFile(io.BytesIO(data))


@pytest.mark.played
def test_year_and_project_bundles_verify_and_are_reproducible(
    inside, founded, client, environment, tmp_path, capsys
):
    """One walk through a whole year, because playing it is what takes the time."""
    year = _make_bundle(YEAR)
    _assert_documented_format(year, YEAR)
    _assert_matches_public_urls(year, client)
    for name, data in (("year.zip", year), ("project.zip", _make_bundle(PROJECT))):
        (tmp_path / name).write_bytes(data)
        assert verify([str(tmp_path / name)]) == 3, capsys.readouterr().out
    _assert_same_in_another_process(year, environment, tmp_path)
    _assert_same_after_log_grows(year, founded)
    _assert_download_matches(client)
    _assert_redaction_removes_text(founded, tmp_path, capsys)


def _assert_documented_format(data: bytes, scope: str) -> None:
    """docs/reference/evidence-bundle.md: stored, sorted, one time stamp; the manifest names every file but itself."""
    opened = _open(data)
    members = opened.infolist()
    names = [member.filename for member in members]
    assert names == sorted(names)
    assert len(set(names)) == len(names)
    assert {member.compress_type for member in members} == {zipfile.ZIP_STORED}
    assert {member.date_time for member in members} == {(1980, 1, 1, 0, 0, 0)}
    manifest = json.loads(opened.read("manifest.json"))
    assert (manifest["v"], manifest["of"]) == (1, scope)
    hashes = {name: hashlib.sha256(opened.read(name)).hexdigest() for name in names}
    assert manifest["files"] == {name: digest for name, digest in hashes.items() if name != "manifest.json"}
    page = opened.read("index.html").decode()
    assert "<script" not in page
    assert "http://" not in page
    assert "object at 0x" not in page
    assert any(name.startswith("data/rounds/") and name.endswith(".pb") for name in names)


def _assert_matches_public_urls(data: bytes, client) -> None:
    """Each entry of the bundle is, but for where its files are, what the page gives a stranger."""
    opened = _open(data)
    for name in opened.namelist():
        if name.startswith("logs/QH/disclosures/"):
            index = name.rpartition("/")[2].removesuffix(".json")
            there = client.get(f"/disclosures/QH/{index}.json").data.decode()
            assert opened.read(name).decode() == there.replace('"file":"parts/', f'"file":"parts/{index}/')
        elif name.startswith("logs/QH/parts/"):
            index, part = name.split("/")[-2:]
            assert opened.read(name) == client.get(f"/disclosures/QH/{index}/parts/{part}").data
        elif name.startswith("logs/QH/proofs/"):
            proof = json.loads(opened.read(name))
            address = f"/log/QH/proof/inclusion?index={proof['index']}&size={proof['size']}"
            assert proof == json.loads(client.get(address).data)
        elif name.startswith("logs/QH/tile/"):
            assert opened.read(name) == client.get(f"/log/QH/{name.removeprefix('logs/QH/')}").data


def _assert_same_in_another_process(data: bytes, environment: dict[str, str], folder: Path) -> None:
    command = [sys.executable, "-c", RUN, "evidence", YEAR, "-o", str(folder / "again.zip")]
    subprocess.run(command, check=True, capture_output=True, env=os.environ | environment, timeout=600)
    assert (folder / "again.zip").read_bytes() == data


def _assert_same_after_log_grows(data: bytes, founded) -> None:
    size = queries.heads(queries.scope(YEAR))[-1].checkpoint.size
    place = founded.place()
    with begin_write() as now:
        writer.disclose(
            "deliberation.agenda_opinion",
            build_message("又一条"),
            place_id=place.id,
            path=place.path,
            at=now,
            facts={"cycle": "FT-LH-2026", "silent": True, "text": ""},
        )
    _sign()
    assert queries.heads(queries.scope(YEAR))[-1].checkpoint.size > size
    assert _make_bundle(YEAR, size) == data
    assert _make_bundle(YEAR) != data


def _sign() -> None:
    """The signer's turn."""
    signing_signer.sign_due(current_app._get_current_object())
    db.session.rollback()


def _assert_download_matches(client) -> None:
    for address, code in (("/evidence/FT-LH/2026.zip", YEAR), (f"/evidence/{PROJECT}.zip", PROJECT)):
        with record_statements() as asked:
            answer = client.get(
                address, buffered=True
            )  # read to its end where it was begun, as a server does
        assert answer.data == _make_bundle(code)
        assert len(asked) < 60
        again = client.get(address, headers={"If-None-Match": answer.headers["ETag"]})
        assert (again.status_code, again.data) == (304, b"")
    assert client.get("/evidence/FT-LH/1999.zip").status_code == 404
    assert client.get("/evidence/FT-LH-2026-999.zip").status_code == 404


def _assert_redaction_removes_text(founded, folder: Path, capsys) -> None:
    """Withheld: gone from every file; all else is as before and verifies; older heads are refused."""
    before = _open(_make_bundle(YEAR))
    size = queries.heads(queries.scope(YEAR))[-1].checkpoint.size
    index, part = _find_unique_comment(before)
    text = json.loads(before.read(f"logs/QH/disclosures/{index}.json"))["parts"][part]["text"]
    entry, log = redaction_queries.entry("QH", index)
    with begin_write() as now:
        asked = redaction_actions.request(
            founded.actor("officer", now), entry, log, [part], "personal", LAW, now
        )
    with begin_write() as now:
        row = redaction_queries.case(asked.code).redaction
        redaction_actions.confirm(founded.actor("district", now), row, log, now)
    _sign()
    with pytest.raises(Refused) as refused:
        _make_bundle(YEAR, size)
    assert refused.value.refusal.code == "before_redaction"
    data = _make_bundle(YEAR)
    for name in _open(data).namelist():
        if name.startswith(("logs/", "index.html")):
            assert text.encode() not in _open(data).read(name), name
    assert LAW in _open(data).read("index.html").decode()
    (folder / "redacted.zip").write_bytes(data)
    assert verify([str(folder / "redacted.zip")]) == 3, capsys.readouterr().out


def _find_unique_comment(opened: zipfile.ZipFile) -> tuple[int, str]:
    """Somebody's own words that are said once only: withheld here, the same words elsewhere stay."""
    logs = [name for name in opened.namelist() if name.startswith("logs/QH/disclosures/")]
    every = {name: opened.read(name).decode() for name in logs}
    for body in every.values():
        disclosure = json.loads(body)
        if json.loads(disclosure["entry"])["kind"] == "notice.D2":
            for part, shown in disclosure["parts"].items():
                if part.startswith("said-") and "".join(every.values()).count(shown["text"]) == 1:
                    return disclosure["index"], part
    raise AssertionError("no words said once in D2")


@pytest.mark.founded
def test_bundle_is_404_before_anything_is_signed(inside):
    with pytest.raises(Refused) as refused:
        _make_bundle("FT-LH/2026")
    assert refused.value.refusal.status == 404


def test_bundle_merkle_tree_matches_log_root_proofs_and_tiles():
    leaves = [hashlib.sha256(bytes([n % 256, n // 256])).digest() for n in range(700)]
    tree = Tree(leaves)
    assert tree.root == merkle.root_of(leaves)
    for index in (0, 255, 256, 511, 699):
        assert merkle.verify_inclusion(leaves[index], index, 700, tree.proof(index), tree.root)
    tiles = dict(tree.tiles())
    assert list(tiles) == sorted(tiles)
    assert tiles["tile/0/002.p/188"] == b"".join(leaves[512:])
    assert tiles["tile/1/000.p/2"] == tree.node(8, 0) + tree.node(8, 1)
