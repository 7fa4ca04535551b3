"""A later key counts, for a witness and for `verify`, when a trusted one signed a tree that discloses it."""

from __future__ import annotations

import io
import json
from pathlib import Path
from typing import Any
from zipfile import ZipFile

import httpx
import pytest
from flask import Flask
from verification.verifying.bench import with_manifest, zipped
from verification.verifying.conftest import asked, found
from verification.witnessing.test_answering import body
from verification.witnessing.test_server import BASE, Line, alarm, disclose, looked

from makers.projects import Works
from micro_projects.disclosure.signing import actions, queries, succession
from micro_projects.disclosure.signing import keys as log_keys
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.tlog import note
from micro_projects.verification.evidence import bundle
from micro_projects.verification.witnessing.answering import answer
from micro_projects.verification.witnessing.memory import Memory
from micro_projects.verification.witnessing.watching import look
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
HEAD, KEY, HANDOVERS = "/log/QH/checkpoint", "/log/QH/key", "/log/QH/handovers"


def begin_rotation(app: Flask) -> None:
    folder, log = app.extensions["settings"].keys, queries.signed("QH").log
    with begin_write() as now:
        actions.add_key(
            CLOCK_ACTOR, log, lambda n: log_keys.make(folder, "QH", n, log.origin).verifier.public, now
        )
    disclose(app)


def finish_rotation(app: Flask) -> None:
    with begin_write() as now:
        actions.end_key(CLOCK_ACTOR, queries.signed("QH").log, now)
    disclose(app)


def rotate(app: Flask) -> None:
    begin_rotation(app)
    finish_rotation(app)


def said(app: Flask, path: str) -> str:
    db.session.rollback()
    return app.test_client().get(path).get_data(as_text=True)


def stranger(app: Flask) -> tuple[note.Signer, str]:
    """Somebody who answers for the server, and the newest head signed by them alone."""
    text, (line, *_) = note.split(said(app, HEAD))
    signer = note.Signer(line.name, bytes(32))
    return signer, note.sign(text, [signer])


def stolen(app: Flask, number: int) -> tuple[note.Signer, dict[str, bytes]]:
    """A key that has ended; the newest head signed by it alone, with its own old disclosure for a handover."""
    signer = log_keys.read(app.extensions["settings"].keys, "QH", number)
    assert signer is not None
    head, handover = said(app, HEAD), json.loads(said(app, HANDOVERS))["handovers"][max(number - 2, 0)]
    proof = json.loads(said(app, f"/log/QH/proof/inclusion?index={handover['disclosure']['index']}"))["proof"]
    back = handover | {"checkpoint": head, "keys": said(app, KEY).split(), "proof": proof}
    return signer, {
        HEAD: note.sign(note.split(head)[0], [signer]).encode(),
        KEY: signer.line.encode(),
        HANDOVERS: json.dumps({"handovers": [back]}).encode(),
    }


def sheet_of(app: Flask) -> str:
    head, content = queries.signed("QH").checkpoint, json.loads(said(app, "/disclosures/QH/0.json"))
    digits = note.fingerprint(note.parse_key(said(app, KEY).split()[-1]).public).replace(" ", "")
    return f"/v/QH/0#h={json.loads(content['entry'])['content'][7:]}&s={head.size}&r={head.root.hex()}&k={digits}"


def test_a_signature_added_beside_the_true_one_teaches_no_key(inside: Flask, memory: Memory) -> None:
    disclose(inside)
    looked(inside, memory)
    signer, alone = stranger(inside)
    beside = said(inside, HEAD) + note.split(alone)[1][0].line
    keys = f"{said(inside, KEY)}{signer.line}\n".encode()
    looked(inside, memory, changes={HEAD: beside.encode(), KEY: keys})
    assert alarm(inside, memory, {HEAD: alone.encode(), KEY: keys}) == "unsigned"


def test_a_witness_follows_a_new_key_whenever_it_looks(inside: Flask, memory: Memory, tmp_path: Path) -> None:
    disclose(inside)
    first = said(inside, KEY).strip()
    once, twice, late = (Memory(tmp_path / name, name) for name in ("once", "twice", "late"))
    for witness in (memory, once, twice):
        looked(inside, witness)
    begin_rotation(inside)
    looked(inside, memory)
    finish_rotation(inside)
    assert looked(inside, memory, changes={HANDOVERS: b""}).size == looked(inside, once).size
    for _first_look_and_a_later_one in range(2):
        rotate(inside)
        with httpx.Client(transport=Line(inside)) as http:
            assert look(late, BASE, lambda: 1, key=first, client=http).size == queries.signed("QH").size
    assert looked(inside, twice).size == queries.signed("QH").size
    settings = inside.extensions["settings"]
    log_keys.destroy(settings.keys, "QH", 4)
    succession.after_loss(settings.keys, settings.base_url)
    disclose(inside)
    seen = looked(inside, twice)
    assert (seen.log, len(seen.trusted)) == ("QH-2", 1)


def test_a_handover_that_was_changed_teaches_no_key(inside: Flask, memory: Memory) -> None:
    disclose(inside)
    looked(inside, memory)
    rotate(inside)
    (signer, alone), true = stranger(inside), said(inside, HANDOVERS)
    (handover,) = json.loads(true)["handovers"]
    own = note.sign(note.split(handover["checkpoint"])[0], [signer])
    for forged in (true.replace(said(inside, KEY).strip(), signer.line), true, "null", '{"handovers":[1]}'):
        assert alarm(inside, memory, {HEAD: alone.encode(), HANDOVERS: forged.encode()}) == "unsigned"
    for change in ({"proof": handover["proof"][1:]}, {"checkpoint": own, "keys": [signer.line]}):
        forged = json.dumps({"handovers": [handover | change]})
        assert alarm(inside, memory, {HANDOVERS: forged.encode()}) == "unsigned"


def test_a_key_that_ended_signs_nothing_for_a_witness_and_does_not_come_back(
    inside: Flask, memory: Memory, tmp_path: Path
) -> None:
    disclose(inside)
    away, late, earlier = (Memory(tmp_path / name, name) for name in ("away", "late", "earlier"))
    for witness in (memory, away, earlier):
        looked(inside, witness)
    for _ in range(2):
        rotate(inside)
        looked(inside, memory)
        looked(inside, earlier)
    (kept,) = earlier.folder.glob("logs/*/keys")  # as earlier versions left it: every key there ever was
    kept.write_text("".join(f"{stolen(inside, number)[0].line}\n" for number in (1, 2, 3)))
    kept.with_name("since").unlink(missing_ok=True)
    for witness in (memory, away, late, earlier):
        size = looked(inside, witness).size
        for number in (1, 2):
            changes = stolen(inside, number)[1]
            assert alarm(inside, witness, changes) == "unsigned"
            assert answer(witness, body(size, [], changes[HEAD].decode()), lambda: 1).status == 403


def test_a_waiting_witness_learns_a_key_by_a_look_and_drops_the_old_one_by_itself(
    inside: Flask, memory: Memory
) -> None:
    def sent(raw: str) -> int:
        old = memory.log(raw.partition("\n")[0]).last.size
        proof = json.loads(said(inside, f"/log/QH/proof/consistency?from={old}"))["proof"]
        return answer(memory, body(old, list(map(bytes.fromhex, proof)), raw), lambda: 1).status

    disclose(inside)
    looked(inside, memory)
    begin_rotation(inside)
    assert sent(said(inside, HEAD)) == 200
    looked(inside, memory, changes={HANDOVERS: b""})
    looked(inside, memory)
    assert sent(stolen(inside, 1)[1][HEAD].decode()) == 200, "both sign: the new one is not forgotten"
    finish_rotation(inside)
    assert sent(said(inside, HEAD)) == 200
    assert sent(stolen(inside, 1)[1][HEAD].decode()) == 403


def test_a_head_that_raises_an_alarm_teaches_no_key(inside: Flask, memory: Memory) -> None:
    disclose(inside)
    looked(inside, memory)
    (kept,), first = memory.folder.glob("logs/*/keys"), said(inside, KEY)
    rotate(inside)
    assert alarm(inside, memory, {"/log/QH/proof/consistency": b'{"proof":[]}'}) == "inconsistent"
    assert kept.read_text() == first


def test_a_rotation_begun_before_the_end_of_the_last_is_signed_is_followed(
    inside: Flask, memory: Memory
) -> None:
    disclose(inside)
    looked(inside, memory)
    begin_rotation(inside)
    with begin_write() as now:
        actions.end_key(CLOCK_ACTOR, queries.signed("QH").log, now)
    rotate(inside)
    assert looked(inside, memory).size == queries.signed("QH").size


def test_a_log_under_another_name_at_the_same_address_is_not_a_new_one(inside: Flask, memory: Memory) -> None:
    disclose(inside)
    looked(inside, memory)
    text = note.split(said(inside, HEAD))[0].partition("\n")[2]
    signer = note.Signer("other.example/log/QH", bytes(32))
    head, key = note.sign(f"{signer.name}\n{text}", [signer]).encode(), signer.line.encode()
    assert alarm(inside, memory, {HEAD: head, KEY: key}) == "origin"
    elsewhere = {"/log": b'[{"id":"X","current":true}]', "/log/X/checkpoint": head, "/log/X/key": key}
    assert alarm(inside, memory, elsewhere) == "origin"


def test_a_sheet_and_a_note_taken_while_two_keys_sign_hold_ever_after(
    inside: Flask, clock: Any, founded: Any, tmp_path: Path
) -> None:
    Works(inside, clock, founded).begin()
    sign_due(inside)
    begin_rotation(inside)
    (tmp_path / "note").write_text(said(inside, HEAD), encoding="utf-8")
    known = ("--at-least", sheet_of(inside), "--at-least", str(tmp_path / "note"))
    for step in (finish_rotation, begin_rotation, finish_rotation):
        step(inside)
        (tmp_path / "b.zip").write_bytes(b"".join(bundle.make("FT-LH/2026")))
        status, report = asked(tmp_path / "b.zip", *known)
        assert (status, [line for line in found(report, "cannot") if line[0] == "consistency"]) == (0, [])


def test_a_bundle_proves_that_the_key_of_an_old_sheet_handed_over(
    inside: Flask, clock: Any, founded: Any, tmp_path: Path
) -> None:
    Works(inside, clock, founded).begin()
    sign_due(inside)
    (tmp_path / "note").write_text(said(inside, HEAD), encoding="utf-8")
    sheet = sheet_of(inside)
    rotate(inside)
    rotate(inside)
    signer, alone = stranger(inside)
    with ZipFile(io.BytesIO(b"".join(bundle.make("FT-LH/2026")))) as opened:
        true = {name: opened.read(name) for name in opened.namelist()}
    forged = true | {"logs/QH/checkpoint": alone.encode(), "logs/QH/key": signer.line.encode()}
    stripped = {name: body for name, body in true.items() if "handovers.json" not in name}
    earlier = {name: body for name, body in true.items() if "/handovers." not in name}

    def verified(files: dict[str, bytes], known: str) -> tuple[int, set[str]]:
        status, report = asked(zipped(with_manifest(files), tmp_path / "b.zip"), "--at-least", known)
        lines = found(report) | found(report, "cannot")
        return status, {code for check, code in lines if check == "consistency"}

    for known, code in ((sheet, "sheet_key"), (str(tmp_path / "note"), "known_other_key")):
        assert verified(forged, known) == (1, {code, "key_unproved"})
        assert verified(true, known) == (0, set())
        assert verified(stripped, known) == (1, {"no_handover", "key_unproved"})
        assert verified(earlier, known) == (0, {"no_handover", "key_unproved"})

    (tmp_path / "note").write_text(said(inside, HEAD), encoding="utf-8")
    paths = {HEAD: "checkpoint", KEY: "key", HANDOVERS: "handovers.json"}
    back = true | {f"logs/QH/{paths[path]}": given for path, given in stolen(inside, 2)[1].items()}
    for known, code in ((sheet_of(inside), "sheet_key"), (str(tmp_path / "note"), "known_other_key")):
        assert verified(back, known) == (1, {code, "key_unproved"}), "no key hands over to an older one"
