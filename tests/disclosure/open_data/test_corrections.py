"""Open data reflects steps that were undone, repeated or late."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from disclosure.open_data.test_project_lifecycle import CODE, A, B, Log, compile_ocds_record, rows

from micro_projects.disclosure.open_data.export import PAYING
from micro_projects.disclosure.open_data.tables import tables
from micro_projects.disclosure.open_data.tables.versions import Version
from micro_projects.execution.on_screen.payments.advance_actions import CAME_BACK_UNDER

CYCLE, ROUND, RIVAL, THIRD = "FT-LH-2026", "FT-LH-2026-R1", "FT-LH-2026-002", "FT-LH-2026-003"
CODES = (CODE, RIVAL, THIRD)


def build_replacement_log() -> Log:
    """B had an advance and did half; it is paid, and gives back, only after A has signed."""
    log = Log().proposed().awarded(B, 1).contracted(B, "合1")
    pay(log, B, 1, "advance", 2_000).tell("project.milestone", milestone=1, percent=50)
    log.move("money.replace", ("contracted", "committed", 3_500))
    log.awarded(A, 2, 3_500).contracted(A, "合2", 3_500, 0)
    pay(pay(log, A, 2, "advance", 700), B, 3, "milestone", 3_500)
    return log.move("money.reclaim", ("paid", "pool", 1_000))


def pay(log: Log, contractor: dict[str, str], number: int, kind: str, yuan: int) -> Log:
    invoice = {"issuer": contractor["credit_code"], "number": str(number)}
    return log.move("money.pay", ("contracted", "paid", yuan), kind=kind, number=number, invoice=invoice)


def test_replaced_contractor_keeps_own_payments_and_refunds() -> None:
    log = build_replacement_log()
    assert [(row["kind"], row["contract"], row["contractor_name"]) for row in rows(log, "payments")] == [
        ("advance", "合1", B["name"]),
        ("advance", "合2", A["name"]),
        ("milestone", "合1", B["name"]),
        ("repaid_advance", "合1", B["name"]),
    ]
    log.move("money.terminate", ("contracted", "pool", 2_800)).move("money.reclaim", ("paid", "pool", 700))
    paid_by_contractor = {row["contractor_name"]: row["paid_cny"] for row in rows(log, "firms")}
    assert paid_by_contractor == {A["name"]: "0.00", B["name"]: "4500.00"}
    sums = [
        [transaction["value"]["amount"] for transaction in contract["implementation"]["transactions"]]
        for contract in compile_ocds_record(log)["contracts"]
    ]
    assert sums == [[2_000, 3_500, -1_000], [700, -700]]


def build_accepted_log() -> Log:
    """On the contract's last day."""
    log = Log().proposed().awarded(A, 1).contracted(A, "合1")
    return log.tell("notice.E3", after=30, notice=f"{CODE}-E3", in_use_on="2026-04-07", number=1)


def test_corrected_acceptance_notice_does_not_make_project_late() -> None:
    log = build_accepted_log()
    (before,) = rows(log, "projects")
    log.tell("notice.E3", after=14, notice=f"{CODE}-E3.2", in_use_on="2026-04-07", number=1)
    (after,) = rows(log, "projects")
    assert (after["days_late"], after["accepted_at"]) == ("0", before["accepted_at"])


def test_overturned_acceptance_clears_dates_and_stage_follows_later_steps() -> None:
    log = build_accepted_log().tell("project.moved", became="rectifying", was="accepted")
    (row,) = rows(log, "projects")
    assert (row["stage"], row["accepted_at"], row["in_use_on"]) == ("rectifying", "", "")
    for kind, stage in (
        ("project.rectified", "acceptance"),
        ("notice.E3", "accepted"),
        ("project.account_drafted", "settling"),
    ):
        assert rows(log.tell(kind), "projects")[0]["stage"] == stage


@pytest.mark.parametrize("became", ["acceptance", "rectifying"])
def test_acceptance_overturned_during_settlement_resets_stage_and_date(became: str) -> None:
    log = (
        build_accepted_log()
        .tell("project.account_drafted")
        .tell("project.moved", became=became, was="settling")
    )
    (row,) = rows(log, "projects")
    assert (row["stage"], row["accepted_at"]) == (became, "")
    log.tell("notice.E3", after=14, notice=f"{CODE}-E3.2", in_use_on="2026-04-21", number=2)
    (row,) = rows(log.tell("project.moved", became="settling", was="accepted"), "projects")
    assert (row["stage"], row["in_use_on"], row["days_late"]) == ("settling", "2026-04-21", "16")


def test_corrected_acceptance_notice_keeps_settling_stage() -> None:
    log = (
        build_accepted_log()
        .tell("project.account_drafted")
        .tell("notice.E3", notice=f"{CODE}-E3.2", number=1)
    )
    assert rows(log, "projects")[0]["stage"] == "settling"


def test_district_and_year_tables_attribute_repayment_to_same_contractor() -> None:
    log = Log().proposed().awarded(B, 1).contracted(B, "合1")
    log.move("money.replace", ("contracted", "committed", 9_000)).awarded(A, 2).contracted(A, "合2")
    pay(log, A, 1, "advance", 2_000).move("money.terminate", ("contracted", "pool", 7_000))
    of_year = rows(log.move("money.reclaim", ("paid", "pool", 2_000)), "firms")
    log.told = [disclosure for disclosure in log.told if disclosure.kind in PAYING]
    assert rows(log, "firms") == of_year


def add_proposal_notice(log: Log, kind: str, outcome: str, **more: Any) -> Log:
    lines = [{"proposal": code, "outcome": outcome, "text": {"title": code}, **more} for code in CODES]
    return log.tell(f"notice.{kind}", about=CYCLE, of="cycle", notice=f"{CYCLE}-{kind}", proposals=lines)


def stages(log: Log) -> list[str]:
    return [row["stage"] for row in rows(log, "proposals")]


@pytest.mark.parametrize(
    ("choice", "stage"), [("lose", "not_advanced"), ("defer", "deferred"), ("refer", "referred")]
)
def test_proposal_not_advanced_by_council_leaves_deliberating_stage(choice: str, stage: str) -> None:
    log = add_proposal_notice(Log(), "D1", "deliberating").tell(
        "proposal.withdrawn", about=RIVAL, of="proposal"
    )
    decided = [{"purpose": "proposal.advance", "code": code, "choice": choice} for code in (CODE, RIVAL)]
    log.tell("session.minutes", about=f"{CYCLE}-S01", of="session", decided=decided)
    assert stages(log) == [stage, "withdrawn", "deliberating"]


def test_corrected_notice_keeps_council_vote_counts() -> None:
    log = add_proposal_notice(Log(), "D2", "advanced", vote={"yes": 15, "no": 2, "abstain": 1})
    assert [row["council_yes"] for row in rows(add_proposal_notice(log, "D2", "advanced"), "proposals")] == [
        "15"
    ] * 3


def test_voided_council_vote_is_omitted_from_later_outcome() -> None:
    log = add_proposal_notice(Log(), "D2", "advanced", vote={"yes": 15, "no": 2, "abstain": 1})
    log.tell("proposal.moved", of="proposal", became="deliberating", was="advanced")
    decided = [{"purpose": "proposal.advance", "code": CODE, "choice": "lose"}]
    log.tell("session.minutes", about=f"{CYCLE}-S02", of="session", decided=decided)
    outcomes = [(row["stage"], row["council_yes"], row["council_no"]) for row in rows(log, "proposals")]
    assert outcomes[:2] == [("not_advanced", "", ""), ("advanced", "15", "2")]
    assert next(tables.rows(replace(log.data, version=Version.V0_1), "proposals"))["council_yes"] == 15


def add_result_notice(log: Log) -> Log:
    lines = [{"code": code, "funded": code != RIVAL, "votes": 9} for code in CODES]
    return log.tell("notice.D3", about=CYCLE, of="cycle", notice=f"{CYCLE}-D3", round=ROUND, projects=lines)


def build_counted_round_log() -> Log:
    """Two of three are funded, and the first, which excludes the second, is approved."""
    lines = [{"code": code, "cost": 1, "group": "" if code == THIRD else "1"} for code in CODES]
    result = {"order": CODES, "votes": dict.fromkeys(CODES, 9), "winners": [CODE, THIRD]}
    log = add_proposal_notice(Log(), "D2", "advanced").tell(
        "round.frozen", about=ROUND, of="round", projects=lines
    )
    log.tell("round.counted", about=ROUND, of="round", result=result)
    return add_result_notice(log).tell("proposal.approved", of="proposal")


def test_corrected_result_notice_keeps_approved_stage() -> None:
    assert stages(add_result_notice(build_counted_round_log())) == ["approved", "not_funded", "selected"]


def test_voided_round_is_marked_and_only_approved_proposals_stay_funded() -> None:
    log = build_counted_round_log()
    assert [row["void"] for row in rows(log, "rounds")] == ["false"]
    log.tell("round.voided", about=ROUND, of="round")
    assert {row["void"] for row in rows(log, "rounds") + rows(log, "results")} == {"true"}
    assert [(row["stage"], row["funded"]) for row in rows(log, "proposals")] == [
        ("approved", "true"),
        ("not_funded", "false"),
        ("on_ballot", ""),
    ]


def test_round_is_exported_without_opening_facts() -> None:
    assert len(rows(build_counted_round_log().tell("round.opened", about=ROUND, of="round"), "rounds")) == 1


def test_voiding_round_keeps_stages_if_no_proposal_returns_to_ballot() -> None:
    log = build_counted_round_log().tell(
        "proposal.moved", about=THIRD, of="proposal", became="deferred", was="selected"
    )
    assert stages(log.tell("round.voided", about=ROUND, of="round")) == ["approved", "not_funded", "deferred"]


def test_progress_resets_when_contractor_is_replaced() -> None:
    log = build_replacement_log()
    (row,) = rows(log, "projects")
    assert (row["contractor_name"], row["progress_percent"]) == (A["name"], "")
    assert replace(log.data, version=Version.V0_1).lives[CODE].percent == 50
    assert (
        rows(log.tell("project.milestone", milestone=1, percent=40), "projects")[0]["progress_percent"]
        == "40"
    )


def build_equal_advances_log(ending: str) -> Log:
    """B is replaced, then A's contract ends too: each owes the same advance."""
    log = Log().proposed().awarded(B, 1).contracted(B, "合1")
    pay(log, B, 1, "advance", 1_000).move("money.replace", ("contracted", "committed", 8_000))
    pay(log.awarded(A, 2, 8_000).contracted(A, "合2", 8_000, 0), A, 2, "advance", 1_000)
    return log.move(ending, ("contracted", "committed", 7_000))


@pytest.mark.parametrize(
    ("ending", "words", "number", "firm"),
    [
        ("money.replace", CAME_BACK_UNDER, "合1", B),
        ("money.replace", CAME_BACK_UNDER, "合2", A),
        ("money.terminate", "项目%(code)s“%(title)s”：换下的承接单位退回没有挣得的预付款%(amount)s。", "", B),
        ("money.terminate", "预付款已追回。", "", A),
    ],
    ids=["first", "second", "replaced", "terminated"],
)
def test_refund_of_equal_advances_is_attributed_by_entry_text(
    ending: str, words: str, number: str, firm: dict[str, str]
) -> None:
    text = words % {"code": CODE, "title": "长椅", "amount": "¥1,000", "number": number}
    log = build_equal_advances_log(ending).move("money.reclaim", ("paid", "pool", 1_000), text=text)
    assert [row["contractor_name"] for row in rows(log, "firms") if row["paid_cny"] == "0.00"] == [
        firm["name"]
    ]


def test_pending_proposals_are_not_funded_if_voided_round_is_not_repeated() -> None:
    log = build_counted_round_log().tell("round.voided", about=ROUND, of="round")
    log.tell("round.not_repeated", about=ROUND, of="round")
    assert stages(log) == ["approved", "not_funded", "not_funded"]


def test_repayment_of_equal_advances_goes_to_the_terminated_contract() -> None:
    log = build_equal_advances_log("money.terminate").move("money.reclaim", ("paid", "pool", 1_000))
    assert log.data.lives[CODE].transactions[-1].firm == A


def test_advance_counts_as_owed_again_after_repayment_is_reversed() -> None:
    """B owes ¥1,000 and A ¥800; neither entry says whose advance it was."""
    log = Log().proposed().awarded(B, 1).contracted(B, "合1")
    pay(log, B, 1, "advance", 1_000).move("money.replace", ("contracted", "committed", 8_000))
    pay(log.awarded(A, 2, 8_000).contracted(A, "合2", 8_000, 0), A, 2, "advance", 800)
    log.move("money.replace", ("contracted", "committed", 7_200))
    log.move("money.reclaim", ("paid", "pool", 1_000))
    log.move("money.strike", ("pool", "paid", 1_000), struck=[log.posting])
    log.move("money.reclaim", ("paid", "pool", 1_000))
    paid_by_contractor = {row["contractor_name"]: row["paid_cny"] for row in rows(log, "firms")}
    assert paid_by_contractor == {A["name"]: "800.00", B["name"]: "0.00"}
