"""Entries that a log never signed: the next log names their leaves; where it does not, that excuses nothing."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
from verification.verifying.bench import SIGNER, Bench, Edit, with_manifest, zipped
from verification.verifying.conftest import Ask, found
from verification.verifying.story import CYCLE, SUBJECT, story
from verification.verifying.test_tampered import put

from micro_projects.kernel import lot as lots
from micro_projects.kernel.tlog import note
from micro_projects.verification.verifying.command import lines, verify

AT = "2026-12-02T09:00:00+08:00"
Edits = Mapping[tuple[str, int], Edit]


def going_on(
    before: Bench, name: str = "QH-2", *, leaves: bytes = b"", late: bool = False, **facts: Any
) -> Bench:
    """A log that says it goes on from `before`; `late`: not in its first entry."""
    successor, size = (
        Bench(name, (note.Signer(f"example.org/log/{name}", SIGNER.private),)),
        len(before.entries),
    )
    predecessor = {"why": "lost_key", "predecessor": before.log, "predecessor_origin": before.signers[0].name}
    signed = {"signed_size": size, "signed_root": before.tree.root(size).hex(), "held_size": size}
    if late:
        successor.add("session.called", {}, f"cycle:{CYCLE}", AT)
    parts = {"leaves": ("application/octet-stream", leaves)} if leaves else None
    successor.add("log.begun", predecessor | signed | facts, "place:QH", AT, parts=parts)
    return successor


def together(*benches: Bench) -> dict[str, bytes]:
    """One bundle of several logs."""
    files = {path: body for log in benches for path, body in log.files().items() if path.startswith("logs/")}
    logs = {log.log: {"size": log.tree.size, "root": log.tree.root(log.tree.size).hex()} for log in benches}
    return with_manifest(files, CYCLE, logs)


def succeeded(*, named: bool, edits: Edits | None = None, cut: int = 0, **facts: Any) -> dict[str, bytes]:
    """The story, whose key was lost before its supplement; its final account stands in the next log.

    `cut`: so many signed entries are left out too.
    """
    full_log = story(edits)
    kinds = [json.loads(raw)["kind"] for raw in full_log.entries]
    signed, held = kinds.index("money.supplement"), kinds.index("notice.E4")
    first = Bench(entries=full_log.entries[: signed - cut], told=full_log.told[: signed - cut])
    first.attached = {key: body for key, body in full_log.attached.items() if key[0] < signed}
    signed_facts = {"signed_size": signed, "signed_root": full_log.tree.root(signed).hex(), "held_size": held}
    leaves = full_log.tree.levels[0][32 * signed : 32 * held] if named else b""
    second = going_on(first, leaves=leaves, **(signed_facts | facts))
    account = full_log.told[held]
    subject = json.loads(account["entry"])["subject"]
    second.add("notice.E4", json.loads(account["parts"]["facts"]["text"]), subject, AT)
    files = together(first, second)
    for disclosure in full_log.told[signed:held] if named and not cut else ():
        files[f"logs/QH/disclosures/{disclosure['index']}.json"] = json.dumps(disclosure).encode()
    return with_manifest(files)


def test_entries_that_the_next_log_names_are_checked_like_all_others(ask: Ask) -> None:
    status, report = ask(succeeded(named=True))
    assert (status, ("consistency", "unsigned_named") in found(report, "cannot")) == (0, True)
    edits = {("money.pay", 1): put("001", "invoice", "number")}
    assert found(ask(succeeded(named=True, edits=edits))[1]) == {("payment", "invoice_twice")}


def test_another_entry_in_the_place_of_one_that_the_next_log_names_is_a_fault(ask: Ask) -> None:
    other = succeeded(named=True, edits={("money.settle", 0): put(1, "postings", 0, "fen")})
    files = succeeded(named=True) | {
        path: body for path, body in other.items() if path.startswith("logs/QH/")
    }
    assert ("leaf", "other_leaf") in found(ask(with_manifest(files))[1])


def test_an_older_head_of_the_log_before_is_a_fault(ask: Ask) -> None:
    assert ("consistency", "older") in found(ask(succeeded(named=True, cut=1))[1])


def test_entries_that_no_log_signed_or_names_are_said_to_be_missing(ask: Ask) -> None:
    report = ask(succeeded(named=False))[1]
    assert ("consistency", "unsigned_missing") in found(report, "cannot")
    assert found(report) == {("ledger", "final_postings")}


@pytest.mark.parametrize("facts", [{"held_size": 46}, {"predecessor": "QH-0", "signed_size": 0}])
def test_saying_that_entries_are_missing_excuses_nothing(ask: Ask, facts: dict[str, Any]) -> None:
    first = story()
    paid = next(
        disclosure for disclosure in first.told if json.loads(disclosure["entry"])["kind"] == "money.pay"
    )
    first.withhold(paid["index"], "text")
    second = going_on(first, **facts)
    again = json.loads(paid["parts"]["facts"]["text"])
    again["postings"][0]["number"] = 14
    second.add("money.pay", again, json.loads(paid["entry"])["subject"], AT)
    status, report = ask(together(first, second))
    assert status == 1
    assert found(report) == {("content", "part_gone"), ("payment", "invoice_twice"), ("payment", "overpaid")}


def test_only_the_first_entry_of_the_next_log_can_name_entries(ask: Ask) -> None:
    first = story()
    more: dict[str, Any] = {"leaves": bytes(32), "held_size": len(first.entries) + 1}
    assert ask(together(first, going_on(first, **more)))[0] == 0
    for later in (
        [going_on(first, late=True, **more)],
        [going_on(first), going_on(first, "QH-3", **more)],
        [going_on(first, "QA", **more)],
    ):
        assert found(ask(together(first, *later))[1]) == {("consistency", "begun_elsewhere")}


def test_named_entries_do_not_pass_for_others_that_were_signed_in_their_place(ask: Ask) -> None:
    true = story()
    size = [json.loads(raw)["kind"] for raw in true.entries].index("notice.E4")
    signed: dict[str, Any] = {"signed_size": size, "signed_root": true.tree.root(size).hex()}
    edits = {("money.pay", 1): put("009", "invoice", "number")}
    assert found(ask(succeeded(named=True, edits=edits, **signed))[1]) == {
        ("consistency", "predecessor_root")
    }
    status, report = ask(succeeded(named=True, edits=edits, why="differs", **signed))
    assert (status, ("consistency", "signed_lost") in found(report, "cannot")) == (0, True)
    status, report = ask(succeeded(named=True, **signed))
    assert (status, ("consistency", "signed_lost") in found(report, "cannot")) == (0, False)


def headless(first: Bench, second: Bench, *, kept: str = "logs/QH/disclosures/") -> dict[str, bytes]:
    """A bundle by which the first log was never signed."""
    files = {
        path: body
        for path, body in together(first, second).items()
        if not path.startswith("logs/QH/") or path.startswith((kept, "logs/QH/parts/"))
    }
    logs = json.loads(files["manifest.json"])["logs"] | {"QH": {"size": 0, "root": first.tree.root(0).hex()}}
    return with_manifest(files, logs=logs)


def test_a_log_known_to_be_signed_does_not_pass_for_one_that_never_was(ask: Ask, tmp_path: Path) -> None:
    true, other = story(), story({("money.pay", 1): put("009", "invoice", "number")})
    files = headless(other, going_on(other, leaves=other.tree.levels[0], signed_size=0, signed_root=None))
    size, root = true.tree.size, true.tree.root(true.tree.size).hex()
    (tmp_path / "note").write_text(true.note(), encoding="utf-8")
    assert ask(files)[0] == 0
    for known in (
        f"/v/QH/0#h={'0' * 64}&s={size}&r={root}&k={'0' * 16}",
        f"{size}:{root}",
        tmp_path / "note",
    ):
        assert ("consistency", "older") in found(ask(files, "--at-least", str(known))[1])


def test_a_log_lacks_its_checkpoint_unless_the_next_names_all_its_entries(ask: Ask) -> None:
    first = story()
    report = ask(headless(first, going_on(first), kept="logs/QH/tile/"))[1]
    assert ("consistency", "missing") in found(report)


@pytest.mark.parametrize(("later", "faults"), [(0, set()), (1, {("lot", "lot_root")})])
def test_a_lot_drawn_in_the_next_log_is_bound_to_the_root_of_the_one_before(
    ask: Ask, later: int, faults: set[tuple[str, str]]
) -> None:
    first = story(without=frozenset({"lot.drawn"}))
    index = [json.loads(raw)["kind"] for raw in first.entries].index("lot.prepared")
    facts, root = json.loads(first.told[index]["parts"]["facts"]["text"]), first.tree.root(index + 1 + later)
    drawn, second = lots.draw(facts["codes"], root, "042"), going_on(first)
    result = {"log_root": root.hex(), "number": "042", "order": list(drawn.order), "seed": drawn.seed.hex()}
    second.add(
        "lot.drawn", {key: facts[key] for key in ("lot", "population", "purpose")} | result, SUBJECT, AT
    )
    report = ask(together(first, second))[1]
    assert {line for line in found(report) | found(report, "cannot") if line[0] == "lot"} == faults


def test_the_tenth_log_comes_after_the_ninth(ask: Ask) -> None:
    logs = [story()]
    for number in range(2, 11):
        logs.append(going_on(logs[-1], f"QH-{number}"))
    status, report = ask(together(*logs))
    assert (status, list(report["logs"])) == (0, [log.log for log in logs])


def test_the_last_line_says_what_the_verdict_does_not_cover(tmp_path: Path) -> None:
    def last(files: dict[str, bytes]) -> str:
        return lines(verify(str(zipped(with_manifest(files), tmp_path / "b.zip"))), "en")[-1]

    complete, gone = story().files(), ("/1.json", "/2.json", "index.html", "ledger.csv")
    assert "left out" not in last(complete)
    assert "left out" in last({path: body for path, body in complete.items() if not path.endswith(gone)})
    assert "never signed" in last(succeeded(named=False))
