"""Tampering with a log by its server, in transit or by a forger is detected and named."""

from __future__ import annotations

import json
from hashlib import sha256
from pathlib import Path
from typing import Any

import pytest
from verification.verifying.bench import OTHER, SIGNER, LogBuilder, with_manifest, zipped
from verification.verifying.conftest import Ask, finding_codes, finding_locations, run_verifier
from verification.verifying.story import build_sample_log

from micro_projects.kernel.tlog import cosignature, note

pytestmark = pytest.mark.integration

NOTE, KEY = "logs/QH/checkpoint", "logs/QH/key"
WITNESS = sha256(b"a witness's key").digest()


def read_disclosure(files: dict[str, bytes], index: int) -> dict[str, Any]:
    value: dict[str, Any] = json.loads(files[f"logs/QH/disclosures/{index}.json"])
    return value


def replace_disclosure(files: dict[str, bytes], index: int, value: dict[str, Any]) -> dict[str, bytes]:
    raw = json.dumps(value, ensure_ascii=False).encode()
    return with_manifest({**files, f"logs/QH/disclosures/{index}.json": raw})


@pytest.mark.parametrize("seed", [0, 1])
def test_bit_flip_in_any_file_is_detected_and_file_named(tmp_path: Path, seed: int) -> None:
    files = build_sample_log().files()
    missed = []
    for number, path in enumerate(sorted(files)):
        body = bytearray(files[path])
        at = (number * 7919 + seed * len(body) // 2) % len(body)
        body[at] ^= 1 << (number + seed) % 7
        status, report = run_verifier(zipped({**files, path: bytes(body)}, tmp_path / "flipped.zip"))
        if status == 2:
            right = report["unreadable"]["where"] == path
        else:
            lines = [f"{line['where']} {line['what']}" for line in report["findings"]]
            right = status == 1 and any(path in line for line in lines)
        if not right:
            missed.append((path, at))
    assert missed == []


def test_bit_flip_in_any_manifest_byte_is_detected(tmp_path: Path) -> None:
    bench = LogBuilder(of="FT-LH/2026")
    bench.add(
        "money.open", {"postings": [], "cycle": "FT-LH-2026"}, "cycle:FT-LH-2026", "2026-01-06T09:00:00+08:00"
    )
    files = bench.files()
    manifest, missed = files["manifest.json"], []
    for at in range(len(manifest)):
        body = bytearray(manifest)
        body[at] ^= 1
        if run_verifier(zipped({**files, "manifest.json": bytes(body)}, tmp_path / "flipped.zip"))[0] in (
            0,
            3,
        ):
            missed.append((at, bytes(body[max(0, at - 9) : at + 9])))
    assert missed == []


def test_altered_entry_fails_leaf_check(ask: Ask) -> None:
    files = build_sample_log().files()
    value = read_disclosure(files, 1)
    value["entry"] = value["entry"].replace("2026-01-06", "2026-01-07")
    status, report = ask(replace_disclosure(files, 1, value))
    assert (status, finding_codes(report)) == (1, {("leaf", "other_leaf")})
    assert finding_locations(report) == ["logs/QH/disclosures/1.json"]


def test_altered_text_fails_content_check(ask: Ask) -> None:
    files = build_sample_log().files()
    value = read_disclosure(files, 1)
    value["parts"]["text"]["text"] = "something else!!!!!"
    assert finding_codes(ask(replace_disclosure(files, 1, value))[1]) == {("content", "other_part")}


def test_altered_text_with_updated_part_hash_fails_content_check(ask: Ask) -> None:
    files = build_sample_log().files()
    value = read_disclosure(files, 1)
    part = value["parts"]["text"]
    part["text"] = "x" * part["size"]
    manifest = json.loads(value["manifest"])
    digest = sha256(bytes.fromhex(part["salt"]) + part["text"].encode()).hexdigest()
    next(line for line in manifest["parts"] if line["name"] == "text")["hash"] = digest
    value["manifest"] = json.dumps(manifest, separators=(",", ":"), sort_keys=True)
    assert finding_codes(ask(replace_disclosure(files, 1, value))[1]) == {("content", "other_content")}


@pytest.mark.parametrize("what", ["removed", "reordered", "changed"])
def test_rewritten_log_under_old_checkpoint_fails_root_check(ask: Ask, what: str) -> None:
    bench = build_sample_log()
    signed = bench.note().encode()
    if what == "removed":
        bench.entries.pop()
        bench.told.pop()
    elif what == "reordered":
        bench.entries[3], bench.entries[4] = bench.entries[4], bench.entries[3]
    else:
        bench.entries[3] = bench.entries[3].replace(b"2026-03", b"2026-04")
        bench.told[3]["entry"] = bench.entries[3].decode()
    status, report = ask(with_manifest({**bench.files(), NOTE: signed}))
    assert status == 1
    expected = ("root", "missing") if what == "removed" else ("root", "other_root")
    assert expected in finding_codes(report)


def test_validly_signed_fork_is_detected_with_earlier_checkpoint(ask: Ask, tmp_path: Path) -> None:
    bench = build_sample_log()
    known = tmp_path / "known"
    known.write_text(bench.note(20))
    fork = build_sample_log(
        entry_edits={("money.open", 0): lambda e: e.update(issued_at="2026-01-06T08:00:00+08:00")}
    )
    assert ("consistency", "forked") not in finding_codes(ask(fork.files())[1])  # by itself it looks right
    _, report = ask(fork.files(), "--at-least", str(known))
    assert ("consistency", "forked") in finding_codes(report)
    assert ask(bench.files(), "--at-least", str(known))[0] == 3


def test_replayed_older_log_fails_against_known_checkpoint(ask: Ask, tmp_path: Path) -> None:
    bench = build_sample_log()
    known = tmp_path / "known"
    known.write_text(bench.note())
    old = LogBuilder()
    old.entries, old.told = bench.entries[:20], bench.told[:20]
    old.attached = {key: body for key, body in bench.attached.items() if key[0] < 20}
    status, report = ask(old.files(), "--at-least", str(known))
    assert status == 1
    assert finding_codes(report) == {("consistency", "older")}


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        ({}, set()),
        ({"h": "00" * 32}, {("consistency", "sheet_content")}),
        ({"r": "00" * 32}, {("consistency", "forked")}),
        ({"k": "00" * 8}, {("consistency", "sheet_key")}),
        ({"s": "500"}, {("consistency", "older")}),
    ],
)
def test_bundle_is_checked_against_printed_qr_link(
    ask: Ask, change: dict[str, str], expected: set[tuple[str, str]]
) -> None:
    bench = build_sample_log()
    link_fields = {
        "h": json.loads(bench.entries[9])["content"].removeprefix("sha256:"),
        "s": "15",
        "r": bench.tree.root(15).hex(),
        "k": sha256(SIGNER.verifier.public).hexdigest()[:16],
    }
    fragment = "&".join(f"{key}={value}" for key, value in {**link_fields, **change}.items())
    _, report = ask(bench.files(), "--at-least", f"https://example.org/v/QH/9#{fragment}")
    assert finding_codes(report) == expected


@pytest.mark.parametrize(
    "given", ["12", "12:zz", "https://example.org/v/QH/9", "no-such-file", "/v/QH/9#h=1&s=1"]
)
def test_malformed_known_checkpoint_is_unreadable(ask: Ask, given: str) -> None:
    status, report = ask(build_sample_log().files(), "--at-least", given)
    assert (status, report["unreadable"]["code"]) == (2, "known_unreadable")


def test_printed_link_for_another_log_fails(ask: Ask) -> None:
    sheet = f"https://example.org/v/XX/1#h={'0' * 64}&s=1&r={'0' * 64}&k={'0' * 16}"
    assert ("consistency", "known_log_missing") in finding_codes(
        ask(build_sample_log().files(), "--at-least", sheet)[1]
    )


def test_checkpoint_signed_by_another_key_fails(ask: Ask) -> None:
    forged = build_sample_log(signers=(OTHER,)).files() | {KEY: f"{SIGNER.line}\n".encode()}
    assert finding_codes(ask(with_manifest(forged))[1]) == {("signature", "bad_signature")}


def test_forged_log_with_own_key_is_reported_as_unproved(ask: Ask) -> None:
    """Everything in it fits, for whoever forged it made the key as well: only what comes from elsewhere tells."""
    forged, true = build_sample_log(signers=(OTHER,)), build_sample_log()
    unproved = ("consistency", "key_unproved")

    def sheet(bench: LogBuilder, key: note.Signer) -> str:
        digits = sha256(key.verifier.public).hexdigest()[:32]
        content = json.loads(bench.entries[3])["content"].removeprefix("sha256:")
        root = bench.tree.root(9).hex()
        return f"https://example.org/v/QH/3#h={content}&s=9&r={root}&k={digits}"

    status, report = ask(forged.files())
    assert (status, unproved in finding_codes(report, "cannot")) == (3, True)
    message = next(line["what"] for line in report["cannot"] if line["code"] == "key_unproved")
    assert note.fingerprint(OTHER.verifier.public) in message
    assert unproved in finding_codes(
        ask(forged.files(), "--at-least", f"9:{forged.tree.root(9).hex()}")[1], "cannot"
    )
    status, report = ask(forged.files(), "--at-least", sheet(forged, SIGNER))
    assert (
        status,
        ("consistency", "sheet_key") in finding_codes(report),
        unproved in finding_codes(report, "cannot"),
    ) == (
        1,
        True,
        True,
    )
    status, report = ask(true.files(), "--at-least", sheet(true, SIGNER))
    assert (status, unproved in finding_codes(report, "cannot")) == (3, False)


def test_listing_genuine_key_next_to_forgers_key_does_not_pass(ask: Ask, tmp_path: Path) -> None:
    """Anybody can go on with the true log under a key of their own: the true one is public."""
    true, forged = build_sample_log(), build_sample_log(signers=(OTHER,)).files()
    forged = with_manifest(forged | {KEY: f"{SIGNER.line}\n{OTHER.line}\n".encode()})
    digits, content = sha256(SIGNER.verifier.public).hexdigest()[:32], json.loads(true.entries[3])["content"]
    sheet = f"https://example.org/v/QH/3#h={content[7:]}&s=9&r={true.tree.root(9).hex()}&k={digits}"
    assert finding_codes(ask(forged, "--at-least", sheet)[1]) == {("consistency", "sheet_key")}
    (tmp_path / "note").write_text(true.note(9), encoding="utf-8")
    assert finding_codes(ask(forged, "--at-least", str(tmp_path / "note"))[1]) == {
        ("consistency", "known_other_key")
    }


def test_signature_copied_to_another_checkpoint_fails(ask: Ask) -> None:
    files = build_sample_log().files()
    lines = files[NOTE].split(b"\n")
    lines[1] = b"27"
    found_ = finding_codes(ask(with_manifest({**files, NOTE: b"\n".join(lines)}))[1])
    assert ("signature", "bad_signature") in found_


def test_key_with_another_origin_name_fails(ask: Ask) -> None:
    stranger = note.Signer("elsewhere.example/log", SIGNER.private)
    bench = build_sample_log()
    text = bench.note().partition("\n\n")[0] + "\n"
    files = bench.files() | {KEY: f"{stranger.line}\n".encode(), NOTE: note.sign(text, [stranger]).encode()}
    assert finding_codes(ask(with_manifest(files))[1]) == {("signature", "other_origin")}


def test_checkpoint_of_another_log_id_fails(ask: Ask) -> None:
    other = note.Signer("example.org/log/QH-2", SIGNER.private)
    assert finding_codes(ask(build_sample_log(signers=(other,)).files())[1]) == {("signature", "other_log")}


def test_known_checkpoint_signed_by_another_key_fails(ask: Ask, tmp_path: Path) -> None:
    known = tmp_path / "known"
    known.write_text(build_sample_log(signers=(OTHER,)).note(20))
    assert finding_codes(ask(build_sample_log().files(), "--at-least", str(known))[1]) == {
        ("consistency", "known_other_key")
    }


def test_both_signatures_are_checked_during_key_rotation(ask: Ask) -> None:
    status, report = ask(build_sample_log(signers=(SIGNER, OTHER)).files())
    assert (status, report["checked"]["signature"]) == (3, 2)


def test_earlier_checkpoint_is_accepted_during_and_after_key_rotation(ask: Ask, tmp_path: Path) -> None:
    (tmp_path / "note").write_text(build_sample_log().note(9), encoding="utf-8")
    for signers, proved in (((SIGNER, OTHER), True), ((OTHER,), False)):
        bench = build_sample_log(signers=signers)
        bench.add("log.key_added", {"key_line": OTHER.line}, "place:QH", "2026-12-02T09:00:00+08:00")
        status, report = ask(bench.files(), "--at-least", str(tmp_path / "note"))
        assert (status, ("consistency", "key_unproved") not in finding_codes(report, "cannot")) == (3, proved)


def test_cosignature_file_is_checked_against_witness_key(tmp_path: Path) -> None:
    bench = build_sample_log()
    path = zipped(bench.files(), tmp_path / "b.zip")
    text = bench.note().partition("\n\n")[0] + "\n"
    line = cosignature.sign(text, "witness.example", WITNESS, 1_790_000_000)
    key = cosignature.Verifier("witness.example", note.public_of(WITNESS)).line
    beside = tmp_path / "b.zip.cosignatures"
    beside.write_text(line)
    _, report = run_verifier(path)
    assert ("signature", "unknown_witness") in finding_codes(report, "cannot")
    assert ("consistency", "key_unproved") in finding_codes(report, "cannot")
    status, report = run_verifier(path, "--witness", key)
    assert (status, report["checked"]["signature"]) == (3, 2)
    assert ("consistency", "key_unproved") not in finding_codes(report, "cannot")
    beside.write_text(
        cosignature.sign(bench.note(20).partition("\n\n")[0] + "\n", "witness.example", WITNESS, 1)
    )
    assert finding_codes(run_verifier(path, "--witness", key)[1]) == {("signature", "bad_cosignature")}


def test_witness_files_may_have_bom_and_crlf(tmp_path: Path) -> None:
    bench = build_sample_log()
    path = zipped(bench.files(), tmp_path / "b.zip")
    line = cosignature.sign(bench.note().partition("\n\n")[0] + "\n", "witness.example", WITNESS, 1)
    key = cosignature.Verifier("witness.example", note.public_of(WITNESS)).line
    for name, text in (("b.zip.cosignatures", line), ("keys", f"{key} \n\n")):
        (tmp_path / name).write_text(text, "utf-8-sig", newline="\r\n")
    status, report = run_verifier(path, "--witness", str(tmp_path / "keys"))
    assert (status, report["checked"]["signature"]) == (3, 2)


def test_wrong_or_truncated_tile_fails_root_check(ask: Ask) -> None:
    bench = LogBuilder()
    for number in range(300):
        bench.add("session.called", {"n": number}, "cycle:FT-LH-2026", "2026-01-06T09:00:00+08:00")
    files = bench.files()
    assert ask(files)[0] == 3
    path = "logs/QH/tile/1/000.p/1"
    status, report = ask(with_manifest({**files, path: bytes(32)}))
    assert (status, finding_codes(report), finding_locations(report)) == (1, {("root", "tile_other")}, [path])
    short = with_manifest({**files, "logs/QH/tile/0/000": files["logs/QH/tile/0/000"][:-32]})
    assert ("root", "tile_length") in finding_codes(ask(short)[1])


def test_wrong_inclusion_proof_fails_root_check(ask: Ask) -> None:
    files = build_sample_log().files()
    path = "logs/QH/proofs/4.json"
    value = json.loads(files[path])
    value["proof"].reverse()
    status, report = ask(with_manifest({**files, path: json.dumps(value).encode()}))
    assert (status, finding_codes(report), finding_locations(report)) == (1, {("root", "bad_proof")}, [path])


def test_extra_and_missing_bundle_files_are_reported(ask: Ask) -> None:
    files = build_sample_log().files()
    _, report = ask({**files, "data/more.csv": b"x"})
    assert (finding_codes(report), finding_locations(report)) == ({("files", "file_more")}, ["data/more.csv"])
    _, report = ask({p: b for p, b in files.items() if p != "index.html"})
    assert (finding_codes(report), finding_locations(report)) == ({("files", "missing")}, ["index.html"])


@pytest.mark.parametrize("wrong", ["size", "root", "more", "of"])
def test_manifest_with_wrong_log_or_scope_fails(ask: Ask, wrong: str) -> None:
    files = build_sample_log().files()
    logs = json.loads(files["manifest.json"])["logs"]
    of = ""
    if wrong == "size":
        logs["QH"]["size"] += 1
    elif wrong == "root":
        logs["QH"]["root"] = "00" * 32
    elif wrong == "more":
        logs["XX"] = logs["QH"]
    else:
        of = "FT-LH/2031"
    expected = "manifest_of" if wrong == "of" else "manifest_log"
    assert finding_codes(ask(with_manifest(files, of, logs))[1]) == {("files", expected)}


def _make_bundle_with_successor(root: str) -> tuple[LogBuilder, dict[str, bytes]]:
    """A log after the loss of its key: the old one, and the new one whose first entry names its root."""
    first = build_sample_log()
    second = LogBuilder("QH-2", (note.Signer("example.org/log/QH-2", SIGNER.private),))
    facts = {
        "log": "QH-2",
        "predecessor": "QH",
        "predecessor_origin": SIGNER.name,
        "signed_size": len(first.entries),
        "signed_root": root or first.tree.root(len(first.entries)).hex(),
    }
    second.add("log.begun", facts, "place:QH", "2026-12-02T09:00:00+08:00")
    read = {"index.html": first.page() + second.page(), "data/ledger.csv": first.ledger()}
    files = first.files() | second.files() | read
    logs = {
        bench.log: {"size": len(bench.entries), "root": bench.tree.root(len(bench.entries)).hex()}
        for bench in (first, second)
    }
    return first, with_manifest(files, "", logs)


def test_successor_log_is_checked_against_predecessor_root(ask: Ask) -> None:
    first, files = _make_bundle_with_successor("")
    status, report = ask(files, "--at-least", f"9:{first.tree.root(9).hex()}")
    assert (status, report["findings"], sorted(report["logs"])) == (3, [], ["QH", "QH-2"])
    assert finding_codes(ask(_make_bundle_with_successor("ab" * 32)[1])[1]) == {
        ("consistency", "predecessor_root")
    }
    alone = with_manifest(
        {p: b for p, b in files.items() if p.startswith("logs/QH-2/")}
        | {"manifest.json": files["manifest.json"]},
        "QH",
        {"QH-2": json.loads(files["manifest.json"])["logs"]["QH-2"]},
    )
    status, report = ask(
        alone, "--at-least", f"https://x.org/v/QH/1#h={'0' * 64}&s=1&r={'0' * 64}&k={'0' * 16}"
    )
    assert status == 3
    assert {("consistency", "predecessor_missing"), ("consistency", "known_log_missing")} <= finding_codes(
        report, "cannot"
    )


def test_cosignature_of_successor_log_is_not_checked_against_predecessor(tmp_path: Path) -> None:
    files = _make_bundle_with_successor("")[1]
    path = zipped(files, tmp_path / "b.zip")
    text = files["logs/QH-2/checkpoint"].decode().partition("\n\n")[0] + "\n"
    (tmp_path / "b.zip.cosignatures").write_text(cosignature.sign(text, "witness.example", WITNESS, 1))
    _, report = run_verifier(
        path, "--witness", cosignature.Verifier("witness.example", note.public_of(WITNESS)).line
    )
    assert (report["findings"], report["checked"]["signature"]) == ([], 3)
