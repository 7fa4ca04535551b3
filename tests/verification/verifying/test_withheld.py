"""What was withheld by law cannot be checked; nothing that rests on it is called a forgery, and it hides no other."""

from __future__ import annotations

import json

import pytest
from verification.verifying.bench import Bench, with_manifest
from verification.verifying.conftest import Ask, found
from verification.verifying.story import CALENDAR, CYCLE, PROJECT, counted, period, story
from verification.verifying.test_tampered import put

from micro_projects.disclosure.periods.rules import by_days


def withheld(bench: Bench, index: int) -> Bench:
    facts = {"redaction": f"R{index}", "log": "QH", "index": index, "parts": ["facts"], "ground": "personal"}
    facts["offices"] = ["officer", "district"]
    bench.add("redaction", facts, json.loads(bench.entries[index])["subject"], "2027-01-04T10:00:00+08:00")
    bench.withhold(index, "facts")
    return bench


def without(bench: Bench, kind: str) -> dict[str, bytes]:
    """Its files, without the facts of the first entry of a kind."""
    return withheld(bench, [json.loads(raw)["kind"] for raw in bench.entries].index(kind)).files()


def test_the_facts_of_any_notice_objection_or_posting_may_be_withheld(ask: Ask) -> None:
    wrong = {}
    for index, raw in enumerate(story().entries):
        kind = json.loads(raw)["kind"]
        if not kind.startswith(("money.", "notice.", "objection.")):
            continue
        if faults := found(ask(withheld(story(), index).files())[1]):
            wrong[index, kind] = faults
    assert wrong == {}


@pytest.mark.parametrize("kind", ["notice.letter_box", "notice.extended", "objection.received"])
def test_an_objection_that_is_known_to_hold_is_not_hidden_by_other_facts(ask: Ask, kind: str) -> None:
    bench = story({("objection.settled", 0): put("upheld", "state")})
    assert found(ask(without(bench, kind))[1]) == {("gate", "held")}


@pytest.mark.parametrize(
    ("known", "level", "step", "held"),
    [
        ("received", 0, "acknowledged", True),
        ("acknowledged", 1, "decided", True),
        ("acknowledged", 2, "decided", False),
        ("acknowledged", 0, "withdrawn", False),
        ("upheld", 0, "settled", True),
    ],
)
def test_only_a_step_that_can_end_an_objection_leaves_its_gate_untold(
    ask: Ask, known: str, level: int, step: str, held: bool
) -> None:
    def last_known(facts: dict[str, object]) -> None:
        facts.update(state=known, level=level)

    bench = story(
        {("objection.received", 0): last_known}, {("objection.settled", 0): put(f"objection.{step}", "kind")}
    )
    settled = next(one["index"] for one in bench.told if '"state":"settled"' in one["parts"]["facts"]["text"])
    report = ask(withheld(bench, settled).files())[1]
    assert found(report) == ({("gate", "held")} if held else set())
    assert ("gate", "rests_withheld") in found(report, "cannot")


@pytest.mark.parametrize("kind", ["notice.letter_box", "notice.extended", "objection.settled"])
def test_no_withheld_facts_let_a_gate_open_before_the_period_that_is_known(ask: Ask, kind: str) -> None:
    bench = story({("notice.released", 0): put("2026-04-29T12:00:00+08:00", "gate_at")})
    assert found(ask(without(bench, kind))[1]) == {("gate", "time_wrong")}


def test_a_period_made_longer_twice_stands_without_the_facts_of_the_first_time(ask: Ask) -> None:
    bench, code, at = story(), f"{CYCLE}-D2", "2026-09-01T10:00:00+08:00"
    bench.add("notice.D2", {"notice": code, "period": period(at, 3)}, f"cycle:{code}", at)
    ends, indices = counted(at, 3).ends, []
    for _ in range(2):
        ended, ends = ends, by_days(ends, 3, CALENDAR).ends
        facts = {"notice": code, "calendar": "3", "extended_for": "unposted"}
        facts |= {"ended_at": ended.isoformat(), "ends_at": ends.isoformat()}
        indices.append(bench.add("notice.extended", facts, f"cycle:{code}", ended.isoformat()))
    assert found(ask(withheld(bench, indices[0]).files())[1]) == set()


@pytest.mark.parametrize("kind", ["money.pay", "money.release_retention"])
def test_a_withheld_payment_does_not_excuse_paying_too_much(ask: Ask, kind: str) -> None:
    bench = story({("money.pay", 1): put(9_000_000, "postings", 0, "fen")})
    assert ("payment", "overpaid") in found(ask(without(bench, kind))[1])


def test_what_is_withheld_after_a_final_account_does_not_excuse_it(ask: Ask) -> None:
    more = {"act": "contract", "fen": 1, "from": "committed", "number": 99, "to": "pool"}
    bench = story({("notice.E4", 0): lambda facts: facts["postings"].append(more)})
    assert ("ledger", "final_postings") in found(ask(without(bench, "money.release_retention"))[1])


@pytest.mark.parametrize("kind", ["money.month", "money.frozen"])
def test_what_moves_no_money_does_not_excuse_the_years_statement(ask: Ask, kind: str) -> None:
    bench, at = story(), "2027-01-01T08:00:00+08:00"
    index = bench.add(kind, {"cycle": CYCLE, "balances": {}, "postings": []}, f"cycle:{CYCLE}", at)
    bench.add("money.year", {"cycle": CYCLE, "balances": {"pool": 1}}, f"cycle:{CYCLE}", at)
    assert ("ledger", "year_other") in found(ask(withheld(bench, index).files())[1])


@pytest.mark.parametrize("number", ["002", "999"])
def test_a_projects_bundle_does_not_pass_for_anothers(ask: Ask, number: str) -> None:
    files = {name: body for name, body in story(of=PROJECT).files().items() if not name.startswith("data/")}
    assert found(ask(with_manifest(files, f"{CYCLE}-{number}"))[1]) == {("files", "manifest_of")}


@pytest.mark.parametrize("kind", ["money.commit", "money.frozen", "money.penalty", "money.contribute"])
def test_what_adds_nothing_to_a_contract_does_not_excuse_paying_too_much(ask: Ask, kind: str) -> None:
    edits = {("money.pay", 1): put(9_000_000, "postings", 0, "fen")}
    bench = story(edits, {("money.commit", 0): put(kind, "kind")})
    assert ("payment", "overpaid") in found(ask(without(bench, kind))[1])


@pytest.mark.parametrize(
    ("kind", "excused"), [("money.commit", False), ("money.frozen", False), ("money.contribute", True)]
)
def test_only_what_gave_a_project_more_excuses_a_contract_beyond_the_resolution(
    ask: Ask, kind: str, excused: bool
) -> None:
    edits = {("money.contract", 0): put(8_000_000, "postings", 0, "fen")}
    bench = story(edits, {("money.commit", 0): put(kind, "kind")})
    assert (("payment", "over_resolved") in found(ask(without(bench, kind))[1])) is not excused


def test_a_final_account_may_add_only_postings_of_the_kind_that_is_withheld(ask: Ask) -> None:
    more = {"act": "contract", "fen": 1, "from": "committed", "number": 99, "to": "pool"}
    bench = story({("notice.E4", 0): lambda facts: facts["postings"].append(more)})
    assert ("ledger", "final_postings") in found(ask(without(bench, "money.supplement"))[1])
