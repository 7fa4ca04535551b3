"""Redacted facts are reported as uncheckable, not forged, and do not mask other forgeries."""

from __future__ import annotations

import json
from datetime import datetime, timedelta
from typing import Any

import pytest
from verification.verifying.bench import LogBuilder, with_manifest
from verification.verifying.conftest import Ask, finding_codes
from verification.verifying.story import (
    CALENDAR,
    CYCLE,
    HANDS,
    PROJECT,
    build_sample_log,
    compute_period,
    period,
)
from verification.verifying.test_carry_over import build_two_year_log
from verification.verifying.test_tampered import put

from micro_projects.deliberation.forums import draw_rules
from micro_projects.disclosure.extensions.rules import ExtendedPeriod, by_days

pytestmark = pytest.mark.integration


def redact_facts(bench: LogBuilder, index: int) -> LogBuilder:
    facts = {"redaction": f"R{index}", "log": "QH", "index": index, "parts": ["facts"], "ground": "personal"}
    facts["offices"] = ["officer", "district"]
    bench.add("redaction", facts, json.loads(bench.entries[index])["subject"], "2027-01-04T10:00:00+08:00")
    bench.withhold(index, "facts")
    return bench


def files_with_redacted(bench: LogBuilder, kind: str) -> dict[str, bytes]:
    """Its files, without the facts of the first entry of a kind."""
    return redact_facts(bench, [json.loads(raw)["kind"] for raw in bench.entries].index(kind)).files()


def test_redacting_any_notice_objection_or_money_entry_causes_no_failure(ask: Ask) -> None:
    wrong = {}
    for index, raw in enumerate(build_sample_log().entries):
        kind = json.loads(raw)["kind"]
        if not kind.startswith(("money.", "notice.", "objection.")):
            continue
        if faults := finding_codes(ask(redact_facts(build_sample_log(), index).files())[1]):
            wrong[index, kind] = faults
    assert wrong == {}


@pytest.mark.parametrize("kind", ["notice.letter_box", "notice.extended", "objection.received"])
def test_redacting_other_entries_does_not_hide_upheld_objection(ask: Ask, kind: str) -> None:
    bench = build_sample_log({("objection.settled", 0): put("upheld", "state")})
    assert finding_codes(ask(files_with_redacted(bench, kind))[1]) == {("gate", "held")}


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
def test_only_redacted_step_that_can_end_objection_excuses_release(
    ask: Ask, known: str, level: int, step: str, held: bool
) -> None:
    def last_known(facts: dict[str, object]) -> None:
        facts.update(state=known, level=level)

    bench = build_sample_log(
        {("objection.received", 0): last_known}, {("objection.settled", 0): put(f"objection.{step}", "kind")}
    )
    settled = next(
        disclosure["index"]
        for disclosure in bench.told
        if '"state":"settled"' in disclosure["parts"]["facts"]["text"]
    )
    report = ask(redact_facts(bench, settled).files())[1]
    assert finding_codes(report) == ({("gate", "held")} if held else set())
    assert ("gate", "rests_withheld") in finding_codes(report, "cannot")


@pytest.mark.parametrize("kind", ["notice.letter_box", "notice.extended", "objection.settled"])
def test_redaction_does_not_excuse_release_before_notice_period_ends(ask: Ask, kind: str) -> None:
    bench = build_sample_log({("notice.released", 0): put("2026-04-29T12:00:00+08:00", "gate_at")})
    assert finding_codes(ask(files_with_redacted(bench, kind))[1]) == {("gate", "time_wrong")}


def test_twice_extended_notice_passes_with_first_extension_redacted(ask: Ask) -> None:
    bench, code, at = build_sample_log(), f"{CYCLE}-D2", "2026-09-01T10:00:00+08:00"
    bench.add("notice.D2", {"notice": code, "period": period(at, 3)}, f"cycle:{code}", at)
    ends, indices = compute_period(at, 3).ends, []
    for _ in range(2):
        ended, ends = ends, by_days(ends, 3, CALENDAR).ends
        facts = {"notice": code, "calendar": "3", "extended_for": "unposted"}
        facts |= {"ended_at": ended.isoformat(), "ends_at": ends.isoformat()}
        indices.append(bench.add("notice.extended", facts, f"cycle:{code}", ended.isoformat()))
    assert finding_codes(ask(redact_facts(bench, indices[0]).files())[1]) == set()


@pytest.mark.parametrize(("last", "wrong"), [(9, set()), (11, {("period", "time_wrong")})])
def test_second_holiday_extension_is_checked_with_first_redacted(
    ask: Ask, last: int, wrong: set[tuple[str, str]]
) -> None:
    bench, code, at = build_sample_log(), f"{CYCLE}-D2", "2026-09-01T10:00:00+08:00"
    bench.add("notice.D2", {"notice": code, "period": period(at, 3)}, f"cycle:{code}", at)
    edition, ends, indices = facts_of(bench, "calendar.version"), compute_period(at, 3).ends.isoformat(), []
    for version, off, until in (("4", "2026-09-02", 8), ("5", "2026-09-03", last)):
        edition = edition | {"version": version, "days": edition["days"] | {off: False}}
        bench.add("calendar.version", edition, "place:FT", at)
        ended, ends = ends, f"2026-09-{until:02}T00:00:00+08:00"
        facts = {"notice": code, "calendar": version, "extended_for": "calendar"}
        facts |= {"ended_at": ended, "ends_at": ends}
        indices.append(bench.add("notice.extended", facts, f"cycle:{code}", at))
    assert finding_codes(ask(bench.files())[1]) == wrong
    assert finding_codes(ask(redact_facts(bench, indices[0]).files())[1]) == wrong


@pytest.mark.parametrize("kind", ["money.pay", "money.release_retention"])
def test_redacted_payment_does_not_excuse_overpayment(ask: Ask, kind: str) -> None:
    bench = build_sample_log({("money.pay", 1): put(9_000_000, "postings", 0, "fen")})
    assert ("payment", "overpaid") in finding_codes(ask(files_with_redacted(bench, kind))[1])


def test_later_redacted_entry_does_not_excuse_wrong_final_account(ask: Ask) -> None:
    more = {"act": "contract", "fen": 1, "from": "committed", "number": 99, "to": "pool"}
    bench = build_sample_log({("notice.E4", 0): lambda facts: facts["postings"].append(more)})
    assert ("ledger", "final_postings") in finding_codes(
        ask(files_with_redacted(bench, "money.release_retention"))[1]
    )


@pytest.mark.parametrize("kind", ["money.month", "money.frozen"])
def test_redacted_entry_moving_no_money_does_not_excuse_wrong_annual_statement(ask: Ask, kind: str) -> None:
    bench, at = build_sample_log(), "2027-01-01T08:00:00+08:00"
    index = bench.add(kind, {"cycle": CYCLE, "balances": {}, "postings": []}, f"cycle:{CYCLE}", at)
    bench.add("money.year", {"cycle": CYCLE, "balances": {"pool": 1}}, f"cycle:{CYCLE}", at)
    assert ("ledger", "year_other") in finding_codes(ask(redact_facts(bench, index).files())[1])


@pytest.mark.parametrize("number", ["002", "999"])
def test_project_bundle_relabelled_as_another_project_fails(ask: Ask, number: str) -> None:
    files = {
        name: body
        for name, body in build_sample_log(of=PROJECT).files().items()
        if not name.startswith("data/")
    }
    assert finding_codes(ask(with_manifest(files, f"{CYCLE}-{number}"))[1]) == {("files", "manifest_of")}


@pytest.mark.parametrize("kind", ["money.commit", "money.frozen", "money.penalty", "money.contribute"])
def test_redacted_entry_not_raising_contract_does_not_excuse_overpayment(ask: Ask, kind: str) -> None:
    edits = {("money.pay", 1): put(9_000_000, "postings", 0, "fen")}
    bench = build_sample_log(edits, {("money.commit", 0): put(kind, "kind")})
    assert ("payment", "overpaid") in finding_codes(ask(files_with_redacted(bench, kind))[1])


@pytest.mark.parametrize(
    ("kind", "excused"), [("money.commit", False), ("money.frozen", False), ("money.contribute", True)]
)
def test_only_redacted_extra_funding_excuses_contract_above_approved_cost(
    ask: Ask, kind: str, excused: bool
) -> None:
    edits = {("money.contract", 0): put(8_000_000, "postings", 0, "fen")}
    bench = build_sample_log(edits, {("money.commit", 0): put(kind, "kind")})
    assert (
        ("payment", "over_resolved") in finding_codes(ask(files_with_redacted(bench, kind))[1])
    ) is not excused


def test_final_account_may_add_only_ledger_entries_of_redacted_kind(ask: Ask) -> None:
    more = {"act": "contract", "fen": 1, "from": "committed", "number": 99, "to": "pool"}
    bench = build_sample_log({("notice.E4", 0): lambda facts: facts["postings"].append(more)})
    assert ("ledger", "final_postings") in finding_codes(
        ask(files_with_redacted(bench, "money.supplement"))[1]
    )


LATE = "2027-01-02T10:00:00+08:00"


def index_of(bench: LogBuilder, kind: str, nth: int = 0) -> int:
    return [n for n, raw in enumerate(bench.entries) if json.loads(raw)["kind"] == kind][nth]


def facts_of(bench: LogBuilder, kind: str, nth: int = 0) -> Any:
    return json.loads(bench.told[index_of(bench, kind, nth)]["parts"]["facts"]["text"])


def repeat_entry(bench: LogBuilder, kind: str, nth: int = 0, **changed: Any) -> int:
    """An entry of the story once more, at its end."""
    subject = json.loads(bench.entries[index_of(bench, kind, nth)])["subject"]
    return bench.add(kind, facts_of(bench, kind, nth) | changed, subject, LATE)


def faults(ask: Ask, bench: LogBuilder, *hidden: int) -> list[str]:
    for index in hidden:
        redact_facts(bench, index)
    return [line["code"] for line in ask(bench.files())[1]["findings"]]


def extend_notice(bench: LogBuilder, ended: datetime) -> ExtendedPeriod:
    """D3 of the story runs once more."""
    more = by_days(ended, 5, CALENDAR)
    dates = {"ended_at": ended.isoformat(), "ends_at": more.ends.isoformat()}
    repeat_entry(bench, "notice.extended", **dates, extended_for="unposted")
    return more


@pytest.mark.parametrize("hide", ["the box", "the extension"])
def test_extension_voids_objection_box_report_even_if_either_is_redacted(ask: Ask, hide: str) -> None:
    bench = build_sample_log()
    gate = extend_notice(
        bench, datetime.fromisoformat(facts_of(bench, "notice.extended")["ends_at"])
    ).gate_confirmed
    repeat_entry(bench, "notice.released", gate_at=gate.isoformat(), released_at=gate.isoformat())
    index = index_of(bench, "notice.letter_box" if hide == "the box" else "notice.extended", -1)
    assert faults(ask, bench, index) == ["letter_box"]


def test_unchanged_release_time_after_redacted_extension_fails(ask: Ask) -> None:
    bench = build_sample_log()
    hidden = repeat_entry(bench, "notice.extended")
    repeat_entry(bench, "notice.letter_box")
    repeat_entry(bench, "notice.released")
    assert faults(ask, bench, hidden) == ["time_wrong"]


def test_redacted_extension_excuses_nothing_after_next_visible_extension(ask: Ask) -> None:
    bench = build_sample_log()
    ends = extend_notice(bench, datetime.fromisoformat(facts_of(bench, "notice.extended")["ends_at"])).ends
    extend_notice(bench, ends + timedelta(days=7))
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
def test_redacted_step_ends_at_most_one_objection(ask: Ask, steps: str, held: int) -> None:
    """A, B: a step that is known, 2 at the last level; -: a withheld one; *: of another notice."""
    bench, hidden = build_sample_log(), []
    for step in steps.split():
        other = {"notice": f"{CYCLE}-D2", "letter_box": False} if "*" in step else {}
        if step.startswith("open"):
            repeat_entry(bench, "notice.released", **other)
        elif step.startswith("-"):
            hidden.append(bench.add(f"objection.{step[1:]}", {}, f"proposal:{PROJECT}", LATE))
        else:
            level = 2 if "2" in step else 0
            repeat_entry(
                bench, "objection.received", objection=step[0], state="acknowledged", level=level, **other
            )
    assert faults(ask, bench, *hidden) == held * ["held"]


def add_posting(bench: LogBuilder, number: int, act: str, gives: str, receives: str, **facts: Any) -> int:
    posting = {"act": act, "fen": 1, "from": gives, "number": number, "to": receives}
    entry_facts = {"cycle": CYCLE, "postings": [posting], **facts}
    return bench.add(f"money.{act}", entry_facts, f"project:{PROJECT}", LATE)


@pytest.mark.parametrize(("invoices", "twice"), [(["001"], 0), (["001", "002"], 1), (["001", "001"], 1)])
def test_redacted_reversal_allows_one_invoice_to_be_reused(ask: Ask, invoices: list[str], twice: int) -> None:
    bench = build_sample_log()
    hidden = add_posting(bench, 13, "reverse", "paid", "contracted")
    for number, invoice in enumerate(invoices, 14):
        named = {"issuer": "91440300DEMO000031", "number": invoice}
        add_posting(bench, number, "pay", "contracted", "paid", hands=HANDS, invoice=named)
    assert faults(ask, bench, hidden) == twice * ["invoice_twice"]


@pytest.mark.parametrize("kind", ["money.pay", "money.release_retention"])
def test_redacted_payment_does_not_excuse_wrong_refund_to_partner(ask: Ask, kind: str) -> None:
    bench = build_sample_log(
        {("money.settle", 0): lambda facts: facts.update(given_back=[{"fen": 5, "number": 1}])}
    )
    assert faults(ask, bench, index_of(bench, kind)) == ["sum_other"]


@pytest.mark.parametrize(("until", "wrong"), [("2027-01-01", set()), ("2027-02-01", {"sum_other"})])
def test_monthly_balances_may_include_redacted_entry_made_after_month_end(
    ask: Ask, until: str, wrong: set[str]
) -> None:
    bench = build_sample_log()
    hidden = add_posting(bench, 13, "supplement", "variation_reserve", "contracted")
    balances = facts_of(bench, "money.month", 1)["balances"]
    balances |= {"paid": 7_300_000, "retention": 0, "variation_reserve": 499_999, "contracted": 1}
    month = {"since": "2026-12-01T00:00:00+08:00", "until": f"{until}T00:00:00+08:00"}
    repeat_entry(bench, "money.month", balances=balances, postings=[], **month)
    assert set(faults(ask, bench, hidden)) == wrong


def test_brought_forward_funds_pass_when_carry_over_is_redacted(ask: Ask) -> None:
    assert faults(ask, build_two_year_log(), 1, 2) == []


def test_monthly_statement_may_add_only_ledger_entries_of_redacted_kind(ask: Ask) -> None:
    bench = build_sample_log()
    posting = {"act": "return", "fen": 1, "from": "pool", "number": 99, "to": "returned"}
    repeat_entry(bench, "money.month", postings=[posting | {"subject": f"cycle:{CYCLE}"}])
    assert faults(ask, bench, index_of(bench, "money.pay")) == ["posting_unsaid"]


def test_final_account_must_match_monthly_statement_on_redacted_entry(ask: Ask) -> None:
    def more(facts: dict[str, Any]) -> None:
        facts["postings"][-1]["fen"] = facts["remainder"] = 1

    bench = build_sample_log({("notice.E4", 0): more})
    assert faults(ask, bench, index_of(bench, "money.settle")) == ["final_postings"]


def test_supervisor_seating_passes_after_redacted_seating_entry(ask: Ask) -> None:
    bench = build_sample_log()
    repeat_entry(bench, "supervision.seats", 1, passed_over=[])  # who could not take over is free again
    assert faults(ask, bench, index_of(bench, "supervision.seats", 1)) == []


@pytest.mark.parametrize(("hide", "wrong"), [(True, []), (False, ["seated_other"])])
def test_supervisors_may_come_from_redacted_second_draw(ask: Ask, hide: bool, wrong: list[str]) -> None:
    bench = build_sample_log()
    hidden = repeat_entry(bench, "supervision.population", lot="ab79")
    everybody = list(facts_of(bench, "supervision.population")["tiers"])
    repeat_entry(bench, "supervision.seats", in_office=["f" * 16], left_office=everybody)
    assert faults(ask, bench, *hide * [hidden]) == wrong


def test_forum_replacement_passes_after_redacted_replacement(ask: Ask) -> None:
    bench = build_sample_log()
    first, drawn = facts_of(bench, "forum.replaced"), facts_of(bench, "forum.drawn")["drawn"]
    cells = {
        code: (cell["sex"],)
        for cell in facts_of(bench, "forum.population")["cells"]
        for code in cell["codes"]
    }
    order, limits = facts_of(bench, "lot.drawn", 1)["order"], draw_rules.quotas(cells, ("sex",), 4)
    asked = draw_rules.replacement(order, cells, ("sex",), limits, drawn[1:], [*drawn, first["asked_next"]])
    repeat_entry(bench, "forum.replaced", gone=first["asked_next"], asked_next=asked)
    assert faults(ask, bench, index_of(bench, "forum.replaced")) == []


@pytest.mark.parametrize(("nth", "wrong"), [(1, []), (0, ["not_quoted"])])
def test_award_is_checked_only_against_latest_quotations(ask: Ask, nth: int, wrong: list[str]) -> None:
    bench = build_sample_log()
    repeat_entry(bench, "project.opened", quotations=[])
    repeat_entry(bench, "notice.E1", fen=1)
    assert faults(ask, bench, index_of(bench, "project.opened", nth)) == wrong
