"""What was withheld by law cannot be checked; nothing that rests on it is called a forgery, and it hides no other."""

from __future__ import annotations

import json
from datetime import datetime, timedelta
from typing import Any

import pytest
from verification.verifying.bench import Bench, with_manifest
from verification.verifying.conftest import Ask, found
from verification.verifying.story import CALENDAR, CYCLE, HANDS, PROJECT, counted, period, story
from verification.verifying.test_tampered import put
from verification.verifying.test_years import years

from micro_projects.deliberation.forums import draw_rules
from micro_projects.disclosure.periods.rules import Lengthened, by_days

pytestmark = pytest.mark.integration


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
    settled = next(
        disclosure["index"]
        for disclosure in bench.told
        if '"state":"settled"' in disclosure["parts"]["facts"]["text"]
    )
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


@pytest.mark.parametrize(("last", "wrong"), [(9, set()), (11, {("period", "time_wrong")})])
def test_holidays_entered_twice_stand_without_the_facts_of_the_first_time(
    ask: Ask, last: int, wrong: set[tuple[str, str]]
) -> None:
    bench, code, at = story(), f"{CYCLE}-D2", "2026-09-01T10:00:00+08:00"
    bench.add("notice.D2", {"notice": code, "period": period(at, 3)}, f"cycle:{code}", at)
    edition, ends, indices = facts_of(bench, "calendar.version"), counted(at, 3).ends.isoformat(), []
    for version, off, until in (("4", "2026-09-02", 8), ("5", "2026-09-03", last)):
        edition = edition | {"version": version, "days": edition["days"] | {off: False}}
        bench.add("calendar.version", edition, "place:FT", at)
        ended, ends = ends, f"2026-09-{until:02}T00:00:00+08:00"
        facts = {"notice": code, "calendar": version, "extended_for": "calendar"}
        facts |= {"ended_at": ended, "ends_at": ends}
        indices.append(bench.add("notice.extended", facts, f"cycle:{code}", at))
    assert found(ask(bench.files())[1]) == wrong
    assert found(ask(withheld(bench, indices[0]).files())[1]) == wrong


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


LATE = "2027-01-02T10:00:00+08:00"


def index_of(bench: Bench, kind: str, nth: int = 0) -> int:
    return [n for n, raw in enumerate(bench.entries) if json.loads(raw)["kind"] == kind][nth]


def facts_of(bench: Bench, kind: str, nth: int = 0) -> Any:
    return json.loads(bench.told[index_of(bench, kind, nth)]["parts"]["facts"]["text"])


def again(bench: Bench, kind: str, nth: int = 0, **changed: Any) -> int:
    """An entry of the story once more, at its end."""
    subject = json.loads(bench.entries[index_of(bench, kind, nth)])["subject"]
    return bench.add(kind, facts_of(bench, kind, nth) | changed, subject, LATE)


def faults(ask: Ask, bench: Bench, *hidden: int) -> list[str]:
    for index in hidden:
        withheld(bench, index)
    return [line["code"] for line in ask(bench.files())[1]["findings"]]


def longer(bench: Bench, ended: datetime) -> Lengthened:
    """D3 of the story runs once more."""
    more = by_days(ended, 5, CALENDAR)
    dates = {"ended_at": ended.isoformat(), "ends_at": more.ends.isoformat()}
    again(bench, "notice.extended", **dates, extended_for="unposted")
    return more


@pytest.mark.parametrize("hide", ["the box", "the extension"])
def test_a_letter_box_counts_no_more_after_an_extension_whichever_is_withheld(ask: Ask, hide: str) -> None:
    bench = story()
    gate = longer(bench, datetime.fromisoformat(facts_of(bench, "notice.extended")["ends_at"])).gate_confirmed
    again(bench, "notice.released", gate_at=gate.isoformat(), released_at=gate.isoformat())
    index = index_of(bench, "notice.letter_box" if hide == "the box" else "notice.extended", -1)
    assert faults(ask, bench, index) == ["letter_box"]


def test_a_gate_does_not_keep_its_time_over_a_withheld_extension(ask: Ask) -> None:
    bench = story()
    hidden = again(bench, "notice.extended")
    again(bench, "notice.letter_box")
    again(bench, "notice.released")
    assert faults(ask, bench, hidden) == ["time_wrong"]


def test_a_withheld_extension_excuses_nothing_after_the_next_that_is_known(ask: Ask) -> None:
    bench = story()
    ends = longer(bench, datetime.fromisoformat(facts_of(bench, "notice.extended")["ends_at"])).ends
    longer(bench, ends + timedelta(days=7))
    assert set(faults(ask, bench, index_of(bench, "notice.extended"))) == {"time_wrong"}


@pytest.mark.parametrize(
    ("steps", "held"),
    [
        ("A B -withdrawn -withdrawn open", 0),
        ("A -withdrawn B -withdrawn open open", 0),
        ("A2 -withdrawn B2 -decided open", 0),
        ("A2 B -withdrawn -decided open", 0),
        ("A B -withdrawn open", 1),
        ("-withdrawn A B -withdrawn open", 1),
        ("A B -decided -withdrawn open", 1),
        ("A* B -withdrawn open* open", 1),
        ("A -withdrawn open A", 1),
    ],
)
def test_a_withheld_step_ends_one_objection_at_most(ask: Ask, steps: str, held: int) -> None:
    """A, B: a step that is known, 2 at the last level; -: a withheld one; *: of another notice."""
    bench, hidden = story(), []
    for step in steps.split():
        other = {"notice": f"{CYCLE}-D2", "letter_box": False} if "*" in step else {}
        if step.startswith("open"):
            again(bench, "notice.released", **other)
        elif step.startswith("-"):
            hidden.append(bench.add(f"objection.{step[1:]}", {}, f"proposal:{PROJECT}", LATE))
        else:
            level = 2 if "2" in step else 0
            again(bench, "objection.received", objection=step[0], state="acknowledged", level=level, **other)
    assert faults(ask, bench, *hidden) == held * ["held"]


def moved(bench: Bench, number: int, act: str, gives: str, receives: str, **facts: Any) -> int:
    posting = {"act": act, "fen": 1, "from": gives, "number": number, "to": receives}
    entry_facts = {"cycle": CYCLE, "postings": [posting], **facts}
    return bench.add(f"money.{act}", entry_facts, f"project:{PROJECT}", LATE)


@pytest.mark.parametrize(("invoices", "twice"), [(["001"], 0), (["001", "002"], 1), (["001", "001"], 1)])
def test_a_withheld_reversal_frees_one_invoice(ask: Ask, invoices: list[str], twice: int) -> None:
    bench = story()
    hidden = moved(bench, 13, "reverse", "paid", "contracted")
    for number, invoice in enumerate(invoices, 14):
        named = {"issuer": "91440300DEMO000031", "number": invoice}
        moved(bench, number, "pay", "contracted", "paid", hands=HANDS, invoice=named)
    assert faults(ask, bench, hidden) == twice * ["invoice_twice"]


@pytest.mark.parametrize("kind", ["money.pay", "money.release_retention"])
def test_a_withheld_payment_does_not_excuse_what_goes_back_to_a_partner(ask: Ask, kind: str) -> None:
    bench = story({("money.settle", 0): lambda facts: facts.update(given_back=[{"fen": 5, "number": 1}])})
    assert faults(ask, bench, index_of(bench, kind)) == ["sum_other"]


@pytest.mark.parametrize(("until", "wrong"), [("2027-01-01", set()), ("2027-02-01", {"sum_other"})])
def test_a_months_balances_may_hold_a_withheld_posting_made_after_its_end(
    ask: Ask, until: str, wrong: set[str]
) -> None:
    bench = story()
    hidden = moved(bench, 13, "supplement", "variation_reserve", "contracted")
    balances = facts_of(bench, "money.month", 1)["balances"]
    balances |= {"paid": 7_300_000, "retention": 0, "variation_reserve": 499_999, "contracted": 1}
    month = {"since": "2026-12-01T00:00:00+08:00", "until": f"{until}T00:00:00+08:00"}
    again(bench, "money.month", balances=balances, postings=[], **month)
    assert set(faults(ask, bench, hidden)) == wrong


def test_what_is_brought_in_stands_without_the_facts_of_what_was_carried_over(ask: Ask) -> None:
    assert faults(ask, years(), 1, 2) == []


def test_a_month_repeats_only_postings_of_the_act_that_is_withheld(ask: Ask) -> None:
    bench = story()
    posting = {"act": "return", "fen": 1, "from": "pool", "number": 99, "to": "returned"}
    again(bench, "money.month", postings=[posting | {"subject": f"cycle:{CYCLE}"}])
    assert faults(ask, bench, index_of(bench, "money.pay")) == ["posting_unsaid"]


def test_a_final_account_says_of_a_withheld_posting_what_the_month_says(ask: Ask) -> None:
    def more(facts: dict[str, Any]) -> None:
        facts["postings"][-1]["fen"] = facts["remainder"] = 1

    bench = story({("notice.E4", 0): more})
    assert faults(ask, bench, index_of(bench, "money.settle")) == ["final_postings"]


def test_supervisors_are_seated_on_after_withheld_seats(ask: Ask) -> None:
    bench = story()
    again(bench, "supervision.seats", 1, passed_over=[])  # who could not take over is free again
    assert faults(ask, bench, index_of(bench, "supervision.seats", 1)) == []


@pytest.mark.parametrize(("hide", "wrong"), [(True, []), (False, ["seated_other"])])
def test_supervisors_may_come_from_a_second_lot_that_is_withheld(
    ask: Ask, hide: bool, wrong: list[str]
) -> None:
    bench = story()
    hidden = again(bench, "supervision.population", lot="ab79")
    everybody = list(facts_of(bench, "supervision.population")["tiers"])
    again(bench, "supervision.seats", in_office=["f" * 16], left_office=everybody)
    assert faults(ask, bench, *hide * [hidden]) == wrong


def test_a_forum_asks_on_after_a_withheld_replacement(ask: Ask) -> None:
    bench = story()
    first, drawn = facts_of(bench, "forum.replaced"), facts_of(bench, "forum.drawn")["drawn"]
    cells = {
        code: (cell["sex"],)
        for cell in facts_of(bench, "forum.population")["cells"]
        for code in cell["codes"]
    }
    order, limits = facts_of(bench, "lot.drawn", 1)["order"], draw_rules.quotas(cells, ("sex",), 4)
    asked = draw_rules.replacement(order, cells, ("sex",), limits, drawn[1:], [*drawn, first["asked_next"]])
    again(bench, "forum.replaced", gone=first["asked_next"], asked_next=asked)
    assert faults(ask, bench, index_of(bench, "forum.replaced")) == []


@pytest.mark.parametrize(("nth", "wrong"), [(1, []), (0, ["not_quoted"])])
def test_an_award_is_held_against_the_last_quotations_alone(ask: Ask, nth: int, wrong: list[str]) -> None:
    bench = story()
    again(bench, "project.opened", quotations=[])
    again(bench, "notice.E1", fen=1)
    assert faults(ask, bench, index_of(bench, "project.opened", nth)) == wrong
