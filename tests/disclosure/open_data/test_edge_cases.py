"""Open data for paused work, replaced contractors and redacted facts."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any

import pytest
from disclosure.open_data.test_corrections import (
    CYCLE,
    add_proposal_notice,
    build_accepted_log,
    build_equal_advances_log,
    build_replacement_log,
)
from disclosure.open_data.test_project_lifecycle import (
    CODE,
    A,
    B,
    Log,
    assert_files_valid,
    compile_ocds_record,
    rows,
)

from micro_projects.disclosure.open_data.ocds import merge, oc4ids, releases
from micro_projects.disclosure.open_data.tables import tables
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.versions import Version


def withheld(log: Log, kind: str, number: int = 1) -> Log:
    """The facts of one entry of a kind."""
    target = [entry for entry in log.told if entry.kind == kind][number - 1]
    log.told[target.index] = replace(target, facts={})
    return log


def overview(log: Log) -> dict[str, Any]:
    return json.loads(oc4ids.projects(log.data) or "")["projects"][0]


def legacy_column(log: Log, table: str, column: str) -> list[Any]:
    """What a bundle of release 0.1.0 holds."""
    return [row[column] for row in tables.rows(replace(log.data, version=Version.V0_1), table)]


def signed() -> Log:
    """Its milestones are due in 10 and 20 days."""
    return Log().proposed().awarded(A, 1).contracted(A, "合1")


@pytest.mark.parametrize(("contract", "firm"), [(1, B), (2, A)])
def test_advance_refund_is_assigned_to_named_contract(contract: int, firm: dict) -> None:
    log = build_equal_advances_log("money.replace").move(
        "money.reclaim", ("paid", "pool", 1_000), contract=contract
    )
    assert log.data.lives[CODE].transactions[-1].firm == firm


def test_paused_days_do_not_make_milestone_late() -> None:
    log = signed().tell("project.milestone", after=12, milestone=1, percent=50)
    log.tell("project.suspend").tell("project.resume", after=30, days=30, reason="天晴")
    log.tell("project.milestone", after=7, milestone=2, percent=100)
    assert [row["days_late"] for row in rows(log, "milestones")] == ["2", "0"]
    assert rows(log, "projects")[0]["milestones_late"] == "1"
    assert legacy_column(log, "milestones", "days_late") == [2, 30]


def test_variation_extension_does_not_make_last_milestone_late() -> None:
    log = signed().tell("project.milestone", milestone=1, percent=50)
    log.tell("project.variation", number=1, fen=0, days=7, scope=False)
    log.tell("project.milestone", after=26, milestone=2, percent=100)
    assert [row["days_late"] for row in rows(log, "milestones")] == ["0", "1"]


def test_ended_contract_adds_no_project_delay() -> None:
    log = signed().move("money.replace", ("contracted", "committed", 9_000)).tell("project.invite", after=90)
    assert rows(log, "projects")[0]["days_late"] == ""
    assert legacy_column(log, "projects", "days_late") == [61]


def test_losing_quotation_stays_unchosen_when_its_bidder_wins_later() -> None:
    log = Log().proposed().awarded(A, 1)
    log.told[-2].facts["quotations"].append({"contractor": B["credit_code"], "fen": 950_000})
    log.contracted(A, "合1").move("money.replace", ("contracted", "committed", 9_000)).awarded(B, 2)
    assert [row["chosen"] for row in rows(log, "quotations")] == ["true", "false", "true"]
    assert legacy_column(log, "quotations", "chosen") == [True] * 3


def test_corrected_award_notice_is_exported_as_award_update() -> None:
    log = Log().proposed().awarded(A, 1).tell("project.award_cancelled", outcome="substance").awarded(B, 2)
    log.tell("notice.E1", notice=f"{CODE}-E1.3", contractor=B, fen=900_000)
    tags = [release["tag"][0] for release in releases.of_project(log.data, CODE) if "awards" in release]
    assert tags == ["award", "awardCancellation", "award", "awardUpdate"]


@pytest.mark.parametrize("number", [1, 2])
def test_payments_under_redacted_contract_stay_with_their_contractor(number: int) -> None:
    def paid(log: Log) -> tuple[dict[str, str], str]:
        by_contractor = {row["contractor_credit_code"]: row["paid_cny"] for row in rows(log, "firms")}
        return by_contractor, rows(log, "projects")[0]["paid_cny"]

    log = build_replacement_log().tell("project.milestone", milestone=2, percent=50)
    log.told[-2].facts["contract"] = 1
    before = paid(log)
    assert paid(withheld(log, "money.contract", number)) == before
    (left,) = compile_ocds_record(log)["contracts"]
    assert left["id"] == f"{CODE}-C{3 - number}"
    assert sum(bool(row["verified_at"]) for row in rows(log, "milestones")) == 1
    assert_files_valid(log.data, "a contract withheld")


def settled(**more: int) -> Log:
    return build_accepted_log().tell("notice.E4", notice=f"{CODE}-E4", paid=500_000, retention=10_000, **more)


def test_final_value_includes_unclaimed_amount() -> None:
    project = overview(settled(owed=390_000))
    assert project["completion"]["finalValue"]["amount"] == 9_000
    assert project["contractingProcesses"][0]["summary"]["finalValue"]["amount"] == 9_000


def test_redacted_facts_are_not_exported_as_zero_or_failure() -> None:
    log = settled().tell("project.moved", became="evaluating").tell("notice.E5", good=True)
    withheld(withheld(log, "notice.E4"), "notice.E5")
    assert "finalValue" not in overview(log)["completion"]
    assert rows(log, "projects")[0]["stage"] == "evaluating"


def test_items_added_to_an_agenda_are_counted() -> None:
    about = {"about": f"{CYCLE}-S01", "of": "session"}
    log = Log().tell("session.called", agenda=[{"number": 1}], **about)
    log.tell("session.supplemented", agenda=[{"number": 2}, {"number": 3}], **about)
    assert rows(log, "sessions")[0]["items"] == "3"
    assert legacy_column(log, "sessions", "items") == [1]


def test_reposted_notice_keeps_screening_outcome() -> None:
    log = add_proposal_notice(
        add_proposal_notice(Log(), "D1", "screened_in"), "D1", "deliberating", version=2
    )
    row = rows(log, "proposals")[0]
    assert (row["screening"], row["stage"], row["version"]) == ("screened_in", "deliberating", "2")
    assert legacy_column(log, "proposals", "screening")[0] == "deliberating"


@pytest.mark.parametrize(("named", "late"), [(1, ["3", "4"]), (2, ["10", "0"])])
def test_variation_extends_deadline_of_named_milestone(named: int, late: list[str]) -> None:
    log = signed().tell("project.variation", number=1, fen=0, days=7, scope=False, milestone=named)
    log.tell("project.milestone", after=19, milestone=1, percent=50)
    log.tell("project.milestone", after=4, milestone=2, percent=100)
    assert [row["days_late"] for row in rows(log, "milestones")] == late


def statuses(data: Dataset) -> list[list[str]]:
    """Of the milestones, in OC4IDS and in OCDS."""
    (project,) = json.loads(oc4ids.projects(data) or "")["projects"]
    (contract,) = merge.compiled(releases.of_project(data, CODE))["contracts"]
    both = (project["contractingProcesses"][0]["summary"], contract["implementation"])
    return [[milestone["status"] for milestone in section["milestones"]] for section in both]


@pytest.mark.parametrize("ending", ["money.terminate", "project.terminated", "money.replace"])
def test_ended_contracts_unfinished_milestone_is_exported_as_not_met(ending: str) -> None:
    log = signed().tell("project.milestone", milestone=1, percent=50).tell(ending)
    assert statuses(log.data) == [["met", "notMet"]] * 2
    assert_files_valid(log.data, ending)
    assert statuses(replace(log.data, version=Version.V0_1)) == [["met", "scheduled"]] * 2
    assert "notMet" not in str(statuses(withheld(log, "project.milestone").data))


def test_submitted_milestone_is_not_late_until_it_is_sent_back() -> None:
    log = signed()
    for number in (1, 2):
        log.tell("project.milestone_submitted", milestone=number, days_late=0)
    log.tell("project.overdue", after=200, what="inspect")
    assert [int(row["days_late"]) for row in (*rows(log, "milestones"), *rows(log, "projects"))] == [0, 0, 0]
    log.tell("project.milestone_returned", milestone=2)
    assert [int(row["days_late"]) > 0 for row in rows(log, "milestones")] == [False, True]
