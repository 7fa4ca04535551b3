"""Witnesses and `verify` trust a new key once a trusted key has signed a tree that discloses it."""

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
from verification.verifying.conftest import finding_codes, run_verifier
from verification.witnessing.test_http_server import body
from verification.witnessing.test_polling import BASE, TamperingTransport, alarm, disclose, poll_log

from builders.projects import Works
from micro_projects.disclosure.signing import actions, queries, succession
from micro_projects.disclosure.signing import keys as signing_keys
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.tlog import note
from micro_projects.verification.evidence import bundle
from micro_projects.verification.witnessing.http_server import handle_add_checkpoint
from micro_projects.verification.witnessing.polling import witness_log
from micro_projects.verification.witnessing.state_store import WitnessState
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
HEAD, KEY, HANDOVERS = "/log/QH/checkpoint", "/log/QH/key", "/log/QH/handovers"


def begin_rotation(app: Flask) -> None:
    folder, log = app.extensions["settings"].keys, queries.signed("QH").log
    with begin_write() as now:
        actions.add_key(
            CLOCK_ACTOR, log, lambda n: signing_keys.make(folder, "QH", n, log.origin).verifier.public, now
        )
    disclose(app)


def finish_rotation(app: Flask) -> None:
    with begin_write() as now:
        actions.end_key(CLOCK_ACTOR, queries.signed("QH").log, now)
    disclose(app)


def rotate(app: Flask) -> None:
    begin_rotation(app)
    finish_rotation(app)


def get_text(app: Flask, path: str) -> str:
    db.session.rollback()
    return app.test_client().get(path).get_data(as_text=True)


def forge_checkpoint(app: Flask) -> tuple[note.Signer, str]:
    """Somebody who answers for the server, and the newest head signed by them alone."""
    text, (line, *_) = note.split(get_text(app, HEAD))
    signer = note.Signer(line.name, bytes(32))
    return signer, note.sign(text, [signer])


def forge_with_retired_key(app: Flask, number: int) -> tuple[note.Signer, dict[str, bytes]]:
    """A key that has ended; the newest head signed by it alone, with its own old disclosure for a handover."""
    signer = signing_keys.read(app.extensions["settings"].keys, "QH", number)
    assert signer is not None
    head, handover = (
        get_text(app, HEAD),
        json.loads(get_text(app, HANDOVERS))["handovers"][max(number - 2, 0)],
    )
    proof = json.loads(get_text(app, f"/log/QH/proof/inclusion?index={handover['disclosure']['index']}"))[
        "proof"
    ]
    back = handover | {"checkpoint": head, "keys": get_text(app, KEY).split(), "proof": proof}
    return signer, {
        HEAD: note.sign(note.split(head)[0], [signer]).encode(),
        KEY: signer.line.encode(),
        HANDOVERS: json.dumps({"handovers": [back]}).encode(),
    }


def printed_link(app: Flask) -> str:
    head, content = queries.signed("QH").checkpoint, json.loads(get_text(app, "/disclosures/QH/0.json"))
    digits = note.fingerprint(note.parse_key(get_text(app, KEY).split()[-1]).public).replace(" ", "")
    return f"/v/QH/0#h={json.loads(content['entry'])['content'][7:]}&s={head.size}&r={head.root.hex()}&k={digits}"


def test_extra_signature_on_checkpoint_does_not_make_key_trusted(inside: Flask, memory: WitnessState) -> None:
    disclose(inside)
    poll_log(inside, memory)
    signer, alone = forge_checkpoint(inside)
    beside = get_text(inside, HEAD) + note.split(alone)[1][0].line
    keys = f"{get_text(inside, KEY)}{signer.line}\n".encode()
    poll_log(inside, memory, changes={HEAD: beside.encode(), KEY: keys})
    assert alarm(inside, memory, {HEAD: alone.encode(), KEY: keys}) == "unsigned"


def test_witness_follows_key_rotations_however_rarely_it_polls(
    inside: Flask, memory: WitnessState, tmp_path: Path
) -> None:
    disclose(inside)
    first = get_text(inside, KEY).strip()
    once, twice, late = (WitnessState(tmp_path / name, name) for name in ("once", "twice", "late"))
    for witness in (memory, once, twice):
        poll_log(inside, witness)
    begin_rotation(inside)
    poll_log(inside, memory)
    finish_rotation(inside)
    assert poll_log(inside, memory, changes={HANDOVERS: b""}).size == poll_log(inside, once).size
    for _first_look_and_a_later_one in range(2):
        rotate(inside)
        with httpx.Client(transport=TamperingTransport(inside)) as http:
            assert (
                witness_log(late, BASE, lambda: 1, key=first, client=http).size == queries.signed("QH").size
            )
    assert poll_log(inside, twice).size == queries.signed("QH").size
    settings = inside.extensions["settings"]
    signing_keys.destroy(settings.keys, "QH", 4)
    succession.after_loss(settings.keys, settings.base_url)
    disclose(inside)
    seen = poll_log(inside, twice)
    assert (seen.log, len(seen.trusted)) == ("QH-2", 1)


def test_tampered_handover_does_not_make_key_trusted(inside: Flask, memory: WitnessState) -> None:
    disclose(inside)
    poll_log(inside, memory)
    rotate(inside)
    (signer, alone), true = forge_checkpoint(inside), get_text(inside, HANDOVERS)
    (handover,) = json.loads(true)["handovers"]
    own = note.sign(note.split(handover["checkpoint"])[0], [signer])
    for forged in (
        true.replace(get_text(inside, KEY).strip(), signer.line),
        true,
        "null",
        '{"handovers":[1]}',
    ):
        assert alarm(inside, memory, {HEAD: alone.encode(), HANDOVERS: forged.encode()}) == "unsigned"
    for change in ({"proof": handover["proof"][1:]}, {"checkpoint": own, "keys": [signer.line]}):
        forged = json.dumps({"handovers": [handover | change]})
        assert alarm(inside, memory, {HANDOVERS: forged.encode()}) == "unsigned"


def test_witness_rejects_retired_key_even_with_replayed_handover(
    inside: Flask, memory: WitnessState, tmp_path: Path
) -> None:
    disclose(inside)
    away, late, earlier = (WitnessState(tmp_path / name, name) for name in ("away", "late", "earlier"))
    for witness in (memory, away, earlier):
        poll_log(inside, witness)
    for _ in range(2):
        rotate(inside)
        poll_log(inside, memory)
        poll_log(inside, earlier)
    (kept,) = earlier.folder.glob("logs/*/keys")  # as earlier versions left it: every key there ever was
    kept.write_text("".join(f"{forge_with_retired_key(inside, number)[0].line}\n" for number in (1, 2, 3)))
    kept.with_name("since").unlink(missing_ok=True)
    for witness in (memory, away, late, earlier):
        size = poll_log(inside, witness).size
        for number in (1, 2):
            changes = forge_with_retired_key(inside, number)[1]
            assert alarm(inside, witness, changes) == "unsigned"
            assert (
                handle_add_checkpoint(witness, body(size, [], changes[HEAD].decode()), lambda: 1).status
                == 403
            )


def test_serving_witness_learns_new_key_by_polling_and_drops_old_one(
    inside: Flask, memory: WitnessState
) -> None:
    def sent(raw: str) -> int:
        old = memory.log(raw.partition("\n")[0]).last.size
        proof = json.loads(get_text(inside, f"/log/QH/proof/consistency?from={old}"))["proof"]
        return handle_add_checkpoint(
            memory, body(old, list(map(bytes.fromhex, proof)), raw), lambda: 1
        ).status

    disclose(inside)
    poll_log(inside, memory)
    begin_rotation(inside)
    assert sent(get_text(inside, HEAD)) == 200
    poll_log(inside, memory, changes={HANDOVERS: b""})
    poll_log(inside, memory)
    assert sent(forge_with_retired_key(inside, 1)[1][HEAD].decode()) == 200, (
        "both sign: the new one is not forgotten"
    )
    finish_rotation(inside)
    assert sent(get_text(inside, HEAD)) == 200
    assert sent(forge_with_retired_key(inside, 1)[1][HEAD].decode()) == 403


def test_inconsistent_checkpoint_does_not_update_trusted_keys(inside: Flask, memory: WitnessState) -> None:
    disclose(inside)
    poll_log(inside, memory)
    (kept,), first = memory.folder.glob("logs/*/keys"), get_text(inside, KEY)
    rotate(inside)
    assert alarm(inside, memory, {"/log/QH/proof/consistency": b'{"proof":[]}'}) == "inconsistent"
    assert kept.read_text() == first


def test_witness_follows_rotation_started_before_previous_one_is_signed(
    inside: Flask, memory: WitnessState
) -> None:
    disclose(inside)
    poll_log(inside, memory)
    begin_rotation(inside)
    with begin_write() as now:
        actions.end_key(CLOCK_ACTOR, queries.signed("QH").log, now)
    rotate(inside)
    assert poll_log(inside, memory).size == queries.signed("QH").size


def test_witness_refuses_changed_origin_at_same_url(inside: Flask, memory: WitnessState) -> None:
    disclose(inside)
    poll_log(inside, memory)
    text = note.split(get_text(inside, HEAD))[0].partition("\n")[2]
    signer = note.Signer("other.example/log/QH", bytes(32))
    head, key = note.sign(f"{signer.name}\n{text}", [signer]).encode(), signer.line.encode()
    assert alarm(inside, memory, {HEAD: head, KEY: key}) == "origin"
    elsewhere = {"/log": b'[{"id":"X","current":true}]', "/log/X/checkpoint": head, "/log/X/key": key}
    assert alarm(inside, memory, elsewhere) == "origin"


def test_printed_link_and_checkpoint_from_mid_rotation_stay_valid(
    inside: Flask, clock: Any, founded: Any, tmp_path: Path
) -> None:
    Works(inside, clock, founded).begin()
    sign_due(inside)
    begin_rotation(inside)
    (tmp_path / "note").write_text(get_text(inside, HEAD), encoding="utf-8")
    known = ("--at-least", printed_link(inside), "--at-least", str(tmp_path / "note"))
    for step in (finish_rotation, begin_rotation, finish_rotation):
        step(inside)
        (tmp_path / "b.zip").write_bytes(b"".join(bundle.make("FT-LH/2026")))
        status, report = run_verifier(tmp_path / "b.zip", *known)
        assert (status, [line for line in finding_codes(report, "cannot") if line[0] == "consistency"]) == (
            0,
            [],
        )


def test_bundle_proves_handover_from_key_on_old_printout(
    inside: Flask, clock: Any, founded: Any, tmp_path: Path
) -> None:
    Works(inside, clock, founded).begin()
    sign_due(inside)
    (tmp_path / "note").write_text(get_text(inside, HEAD), encoding="utf-8")
    sheet = printed_link(inside)
    rotate(inside)
    rotate(inside)
    signer, alone = forge_checkpoint(inside)
    with ZipFile(io.BytesIO(b"".join(bundle.make("FT-LH/2026")))) as opened:
        true = {name: opened.read(name) for name in opened.namelist()}
    forged = true | {"logs/QH/checkpoint": alone.encode(), "logs/QH/key": signer.line.encode()}
    stripped = {name: body for name, body in true.items() if "handovers.json" not in name}
    earlier = {name: body for name, body in true.items() if "/handovers." not in name}

    def verified(files: dict[str, bytes], known: str) -> tuple[int, set[str]]:
        status, report = run_verifier(zipped(with_manifest(files), tmp_path / "b.zip"), "--at-least", known)
        lines = finding_codes(report) | finding_codes(report, "cannot")
        return status, {code for check, code in lines if check == "consistency"}

    for known, code in ((sheet, "sheet_key"), (str(tmp_path / "note"), "known_other_key")):
        assert verified(forged, known) == (1, {code, "key_unproved"})
        assert verified(true, known) == (0, set())
        assert verified(stripped, known) == (1, {"no_handover", "key_unproved"})
        assert verified(earlier, known) == (3, {"no_handover", "key_unproved"})

    (tmp_path / "note").write_text(get_text(inside, HEAD), encoding="utf-8")
    paths = {HEAD: "checkpoint", KEY: "key", HANDOVERS: "handovers.json"}
    back = true | {
        f"logs/QH/{paths[path]}": given for path, given in forge_with_retired_key(inside, 2)[1].items()
    }
    for known, code in ((printed_link(inside), "sheet_key"), (str(tmp_path / "note"), "known_other_key")):
        assert verified(back, known) == (1, {code, "key_unproved"}), "no key hands over to an older one"
