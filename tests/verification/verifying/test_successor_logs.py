"""Unsigned entries are accepted only if the successor log lists their leaves."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
from verification.verifying.bench import SIGNER, Edit, LogBuilder, with_manifest, zipped
from verification.verifying.conftest import Ask, finding_codes
from verification.verifying.story import CYCLE, SUBJECT, build_sample_log
from verification.verifying.test_tampered import put

from micro_projects.kernel import random_draw as kernel_random_draw
from micro_projects.kernel.tlog import note
from micro_projects.verification.verifying.command import lines, verify

AT = "2026-12-02T09:00:00+08:00"
Edits = Mapping[tuple[str, int], Edit]


def successor_log(
    before: LogBuilder,
    name: str = "QH-2",
    *,
    leaves: bytes = b"",
    late: bool = False,
    host: str = "example.org",
    **facts: Any,
) -> LogBuilder:
    """A log that says it goes on from `before`; `late`: not in its first entry."""
    successor, size = (
        LogBuilder(name, (note.Signer(f"{host}/log/{name}", SIGNER.private),)),
        len(before.entries),
    )
    predecessor = {"why": "lost_key", "predecessor": before.log, "predecessor_origin": before.signers[0].name}
    signed = {"signed_size": size, "signed_root": before.tree.root(size).hex(), "held_size": size}
    if late:
        successor.add("session.called", {}, f"cycle:{CYCLE}", AT)
    parts = {"leaves": ("application/octet-stream", leaves)} if leaves else None
    successor.add("log.begun", predecessor | signed | facts, "place:QH", AT, parts=parts)
    return successor


def bundle_logs(*benches: LogBuilder) -> dict[str, bytes]:
    """One bundle of several logs."""
    files = {path: body for log in benches for path, body in log.files().items() if path.startswith("logs/")}
    logs = {log.log: {"size": log.tree.size, "root": log.tree.root(log.tree.size).hex()} for log in benches}
    return with_manifest(files, CYCLE, logs)


def bundle_after_key_loss(
    *, named: bool, edits: Edits | None = None, cut: int = 0, **facts: Any
) -> dict[str, bytes]:
    """The story, whose key was lost before its supplement; its final account stands in the next log.

    `cut`: so many signed entries are left out too.
    """
    full_log = build_sample_log(edits)
    kinds = [json.loads(raw)["kind"] for raw in full_log.entries]
    signed, held = kinds.index("money.supplement"), kinds.index("notice.E4")
    first = LogBuilder(entries=full_log.entries[: signed - cut], told=full_log.told[: signed - cut])
    first.attached = {key: body for key, body in full_log.attached.items() if key[0] < signed}
    signed_facts = {"signed_size": signed, "signed_root": full_log.tree.root(signed).hex(), "held_size": held}
    leaves = full_log.tree.levels[0][32 * signed : 32 * held] if named else b""
    second = successor_log(first, leaves=leaves, **(signed_facts | facts))
    account = full_log.told[held]
    subject = json.loads(account["entry"])["subject"]
    second.add("notice.E4", json.loads(account["parts"]["facts"]["text"]), subject, AT)
    files = bundle_logs(first, second)
    for disclosure in full_log.told[signed:held] if named and not cut else ():
        files[f"logs/QH/disclosures/{disclosure['index']}.json"] = json.dumps(disclosure).encode()
    return with_manifest(files)


def test_unsigned_entries_listed_by_successor_are_fully_checked(ask: Ask) -> None:
    status, report = ask(bundle_after_key_loss(named=True))
    assert (status, ("consistency", "unsigned_named") in finding_codes(report, "cannot")) == (3, True)
    edits = {("money.pay", 1): put("001", "invoice", "number")}
    assert finding_codes(ask(bundle_after_key_loss(named=True, edits=edits))[1]) == {
        ("payment", "invoice_twice")
    }


def test_altered_unsigned_entry_listed_by_successor_fails(ask: Ask) -> None:
    other = bundle_after_key_loss(named=True, edits={("money.settle", 0): put(1, "postings", 0, "fen")})
    files = bundle_after_key_loss(named=True) | {
        path: body for path, body in other.items() if path.startswith("logs/QH/")
    }
    assert ("leaf", "other_leaf") in finding_codes(ask(with_manifest(files))[1])


def test_outdated_checkpoint_of_predecessor_log_fails(ask: Ask) -> None:
    assert ("consistency", "older") in finding_codes(ask(bundle_after_key_loss(named=True, cut=1))[1])


def test_unsigned_and_unlisted_entries_are_reported_missing(ask: Ask) -> None:
    report = ask(bundle_after_key_loss(named=False))[1]
    assert ("consistency", "unsigned_missing") in finding_codes(report, "cannot")
    assert finding_codes(report) == {("ledger", "final_postings")}


@pytest.mark.parametrize("facts", [{"held_size": 46}, {"predecessor": "QH-0", "signed_size": 0}])
def test_declaring_entries_missing_does_not_excuse_other_failures(ask: Ask, facts: dict[str, Any]) -> None:
    first = build_sample_log()
    paid = next(
        disclosure for disclosure in first.told if json.loads(disclosure["entry"])["kind"] == "money.pay"
    )
    first.withhold(paid["index"], "text")
    second = successor_log(first, **facts)
    again = json.loads(paid["parts"]["facts"]["text"])
    again["postings"][0]["number"] = 14
    second.add("money.pay", again, json.loads(paid["entry"])["subject"], AT)
    status, report = ask(bundle_logs(first, second))
    assert status == 1
    assert finding_codes(report) == {
        ("content", "part_gone"),
        ("payment", "invoice_twice"),
        ("payment", "overpaid"),
    }


def test_only_first_entry_of_direct_successor_may_list_unsigned_entries(ask: Ask) -> None:
    first = build_sample_log()
    more: dict[str, Any] = {"leaves": bytes(32), "held_size": len(first.entries) + 1}
    assert ask(bundle_logs(first, successor_log(first, **more)))[0] == 3
    for later in (
        [successor_log(first, late=True, **more)],
        [successor_log(first), successor_log(first, "QH-3", **more)],
        [successor_log(first, "QA", **more)],
    ):
        assert finding_codes(ask(bundle_logs(first, *later))[1]) == {("consistency", "begun_elsewhere")}


def test_listed_entries_cannot_silently_replace_signed_ones(ask: Ask) -> None:
    true = build_sample_log()
    size = [json.loads(raw)["kind"] for raw in true.entries].index("notice.E4")
    signed: dict[str, Any] = {"signed_size": size, "signed_root": true.tree.root(size).hex()}
    edits = {("money.pay", 1): put("009", "invoice", "number")}
    assert finding_codes(ask(bundle_after_key_loss(named=True, edits=edits, **signed))[1]) == {
        ("consistency", "predecessor_root")
    }
    status, report = ask(bundle_after_key_loss(named=True, edits=edits, why="differs", **signed))
    assert (status, ("consistency", "signed_lost") in finding_codes(report, "cannot")) == (3, True)
    status, report = ask(bundle_after_key_loss(named=True, **signed))
    assert (status, ("consistency", "signed_lost") in finding_codes(report, "cannot")) == (3, False)


@pytest.mark.parametrize(
    ("claims", "faults"),
    [
        ({}, set()),
        ({"signed_root": "00" * 32}, {("consistency", "predecessor_root")}),
        ({"signed_size": 1000}, {("consistency", "predecessor_root")}),
    ],
)
def test_move_must_cite_what_was_signed(ask: Ask, claims: dict[str, Any], faults: set[Any]) -> None:
    first = build_sample_log()
    second = successor_log(first, why="moved", host="new.example", **claims)
    assert finding_codes(ask(bundle_logs(first, second))[1]) == faults


def test_move_cannot_replace_signed_entries_with_listed_ones(ask: Ask) -> None:
    true = build_sample_log()
    size = [json.loads(raw)["kind"] for raw in true.entries].index("notice.E4")
    files = bundle_after_key_loss(
        named=True,
        edits={("money.pay", 1): put("009", "invoice", "number")},
        why="moved",
        host="new.example",
        signed_size=size,
        signed_root=true.tree.root(size).hex(),
    )
    assert finding_codes(ask(files)[1]) == {("consistency", "predecessor_root")}


def test_move_to_the_same_host_fails_whatever_the_entry_claims(ask: Ask) -> None:
    first = build_sample_log()
    old_host = first.signers[0].name.partition("/")[0]
    second = successor_log(first, why="moved", host=old_host, origin="new.example/log/QH-2")
    assert finding_codes(ask(bundle_logs(first, second))[1]) == {("consistency", "not_moved")}


def bundle_without_first_checkpoint(
    first: LogBuilder, second: LogBuilder, *, kept: str = "logs/QH/disclosures/"
) -> dict[str, bytes]:
    """A bundle by which the first log was never signed."""
    files = {
        path: body
        for path, body in bundle_logs(first, second).items()
        if not path.startswith("logs/QH/") or path.startswith((kept, "logs/QH/parts/"))
    }
    logs = json.loads(files["manifest.json"])["logs"] | {"QH": {"size": 0, "root": first.tree.root(0).hex()}}
    return with_manifest(files, logs=logs)


def test_log_with_known_checkpoint_cannot_pass_as_never_signed(ask: Ask, tmp_path: Path) -> None:
    true, other = build_sample_log(), build_sample_log({("money.pay", 1): put("009", "invoice", "number")})
    files = bundle_without_first_checkpoint(
        other, successor_log(other, leaves=other.tree.levels[0], signed_size=0, signed_root=None)
    )
    size, root = true.tree.size, true.tree.root(true.tree.size).hex()
    (tmp_path / "note").write_text(true.note(), encoding="utf-8")
    assert ask(files)[0] == 3
    for known in (
        f"/v/QH/0#h={'0' * 64}&s={size}&r={root}&k={'0' * 16}",
        f"{size}:{root}",
        tmp_path / "note",
    ):
        assert ("consistency", "older") in finding_codes(ask(files, "--at-least", str(known))[1])


def test_missing_checkpoint_fails_unless_successor_lists_all_entries(ask: Ask) -> None:
    first = build_sample_log()
    report = ask(bundle_without_first_checkpoint(first, successor_log(first), kept="logs/QH/tile/"))[1]
    assert ("consistency", "missing") in finding_codes(report)


@pytest.mark.parametrize(("later", "faults"), [(0, set()), (1, {("lot", "lot_root")})])
def test_draw_in_successor_log_must_use_predecessor_root(
    ask: Ask, later: int, faults: set[tuple[str, str]]
) -> None:
    first = build_sample_log(without=frozenset({"lot.drawn"}))
    index = [json.loads(raw)["kind"] for raw in first.entries].index("lot.prepared")
    facts, root = json.loads(first.told[index]["parts"]["facts"]["text"]), first.tree.root(index + 1 + later)
    drawn, second = kernel_random_draw.draw(facts["codes"], root, "042"), successor_log(first)
    result = {"log_root": root.hex(), "number": "042", "order": list(drawn.order), "seed": drawn.seed.hex()}
    second.add(
        "lot.drawn", {key: facts[key] for key in ("lot", "population", "purpose")} | result, SUBJECT, AT
    )
    report = ask(bundle_logs(first, second))[1]
    assert {
        line for line in finding_codes(report) | finding_codes(report, "cannot") if line[0] == "lot"
    } == faults


def test_logs_are_ordered_numerically(ask: Ask) -> None:
    logs = [build_sample_log()]
    for number in range(2, 11):
        logs.append(successor_log(logs[-1], f"QH-{number}"))
    status, report = ask(bundle_logs(*logs))
    assert (status, list(report["logs"])) == (3, [log.log for log in logs])


def test_summary_line_mentions_omitted_and_unsigned_entries(tmp_path: Path) -> None:
    def last(files: dict[str, bytes]) -> str:
        report = verify(str(zipped(with_manifest(files), tmp_path / "b.zip")))
        return lines(report, "en")[-2 if report.ok else -1]  # without a fault, advice follows

    complete, gone = build_sample_log().files(), ("/1.json", "/2.json", "index.html", "ledger.csv")
    assert "left out" not in last(complete)
    assert "left out" in last({path: body for path, body in complete.items() if not path.endswith(gone)})
    assert "unsigned entries from an old log" in last(bundle_after_key_loss(named=False))
