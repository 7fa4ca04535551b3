"""Entries that a log never signed: the next log names their leaves; where it does not, that is said."""

from __future__ import annotations

import json
from collections.abc import Mapping

import pytest
from verification.verifying.bench import SIGNER, Bench, Edit, with_manifest
from verification.verifying.conftest import Ask, found
from verification.verifying.story import CYCLE, story
from verification.verifying.test_tampered import put

from micro_projects.kernel.tlog import note

AT = "2026-12-02T09:00:00+08:00"


def succeeded(
    *, named: bool, edits: Mapping[tuple[str, int], Edit] | None = None, year: int = 2026, cut: int = 0
) -> dict[str, bytes]:
    """The story, whose key was lost before its supplement; its final account stands in the next log.

    `cut`: so many signed entries are left out too.
    """
    whole = story(edits)
    kinds = [json.loads(raw)["kind"] for raw in whole.entries]
    signed, held = kinds.index("money.supplement"), kinds.index("notice.E4")
    first = Bench(entries=whole.entries[: signed - cut], told=whole.told[: signed - cut])
    first.attached = {key: body for key, body in whole.attached.items() if key[0] < signed}
    second = Bench("QH-2", (note.Signer("example.org/log/QH-2", SIGNER.private),))
    facts = {"log": "QH-2", "predecessor": "QH", "predecessor_origin": SIGNER.name, "held_size": held}
    facts |= {"signed_size": signed, "signed_root": whole.tree.root(signed).hex()}
    leaves = {"leaves": ("application/octet-stream", whole.tree.levels[0][32 * signed : 32 * held])}
    second.add("log.begun", facts, "place:QH", f"{year}{AT[4:]}", parts=leaves if named else None)
    account = whole.told[held]
    subject = json.loads(account["entry"])["subject"]
    second.add("notice.E4", json.loads(account["parts"]["facts"]["text"]), subject, AT)
    files = {
        path: body for path, body in (first.files() | second.files()).items() if path.startswith("logs/")
    }
    for told in whole.told[signed:held] if named and not cut else ():
        files[f"logs/QH/disclosures/{told['index']}.json"] = json.dumps(told).encode()
    logs = {
        bench.log: {"size": len(bench.entries), "root": bench.tree.root(len(bench.entries)).hex()}
        for bench in (first, second)
    }
    return with_manifest(files, CYCLE, logs)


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


def test_what_rests_on_entries_that_no_log_signed_cannot_be_told(ask: Ask) -> None:
    status, report = ask(succeeded(named=False))
    assert status == 0
    assert {("consistency", "unsigned_missing"), ("ledger", "rests_unsigned")} <= found(report, "cannot")


@pytest.mark.parametrize(
    ("edits", "year", "wrong"),
    [
        ({("notice.E4", 0): put(1, "paid")}, 2026, ("ledger", "sum_other")),
        ({("objection.settled", 0): put("upheld", "state")}, 2026, ("gate", "held")),
        ({}, 2024, ("ledger", "final_postings")),
    ],
)
def test_they_excuse_nothing_before_them_in_a_later_cycle_or_wrong_in_itself(
    ask: Ask, edits: Mapping[tuple[str, int], Edit], year: int, wrong: tuple[str, str]
) -> None:
    assert found(ask(succeeded(named=False, edits=edits, year=year))[1]) == {wrong}
