"""Open data agrees with the application on changed dates, overturned acceptances and delays."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any

import pytest
from disclosure.open_data.test_corrections import CYCLE, ROUND, build_accepted_log
from disclosure.open_data.test_edge_cases import signed
from disclosure.open_data.test_project_lifecycle import (
    CODE,
    Log,
    assert_files_valid,
    compile_ocds_record,
    rows,
)

from micro_projects.disclosure.open_data.ocds import merge, oc4ids, releases
from micro_projects.disclosure.open_data.tables import tables
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.value_formats import instant
from micro_projects.disclosure.open_data.tables.versions import Version


def build_first_version(log: Log) -> Dataset:
    return replace(log.data, version=Version.V0_1)


def get_implementation(data: Dataset) -> dict[str, Any]:
    (contract,) = merge.compiled(releases.of_project(data, CODE))["contracts"]
    return dict(contract["implementation"])


def get_milestone_due_dates(data: Dataset) -> list[list[str]]:
    """Month and day of the milestones, in OC4IDS and in OCDS."""
    (project,) = json.loads(oc4ids.projects(data) or "")["projects"]
    both = (project["contractingProcesses"][0]["summary"], get_implementation(data))
    return [[milestone["dueDate"][5:10] for milestone in section["milestones"]] for section in both]


def test_milestone_due_dates_include_pauses_and_variations() -> None:
    log = signed().tell("project.suspend").tell("project.resume", days=3, reason="天晴")
    assert get_milestone_due_dates(log.data) == [["03-21", "03-31"]] * 2
    log.tell("project.variation", number=1, fen=0, days=7, scope=False, milestone=1)
    assert get_milestone_due_dates(log.data) == [["03-28", "03-31"]] * 2
    log.tell("project.milestone", milestone=1, percent=50).tell("project.resume", days=2, reason="天晴")
    assert get_milestone_due_dates(log.data) == [["03-28", "04-02"]] * 2
    assert_files_valid(log.data, "moved")
    assert get_milestone_due_dates(build_first_version(log)) == [["03-18", "03-28"]] * 2


def certificates(data: Dataset) -> list[str]:
    kinds = {
        document["title"]: document.get("documentType") for document in get_implementation(data)["documents"]
    }
    return [title for title, kind in kinds.items() if kind == "completionCertificate"]


@pytest.mark.parametrize("became", ["acceptance", "rectifying"])
def test_overturned_acceptance_is_not_a_completion_certificate(became: str) -> None:
    log = build_accepted_log().tell("notice.E3", notice=f"{CODE}-E3.2", number=1)
    log.tell("project.moved", text="验收不算数", became=became, was="accepted")
    assert certificates(log.data) == []
    (contract,) = compile_ocds_record(log)["contracts"]
    for document in contract["implementation"]["documents"]:
        assert (document["description"], "documentType" in document) == ("验收不算数", False)
    log.tell("notice.E3", notice=f"{CODE}-E3.3", number=2)
    log.tell("project.moved", became="settling", was="accepted")
    assert certificates(log.data) == [f"{CODE}-E3.3"]
    data = build_first_version(log)
    assert len(certificates(data)) == 3
    assert len(releases.of_project(data, CODE)) == len(releases.of_project(log.data, CODE)) - 1


def test_overdue_table_lists_each_step_with_responsible_role() -> None:
    of_round: dict[str, Any] = {"about": ROUND, "of": "round"}
    log = Log().tell("forum.overdue", about=f"{CYCLE}-T01", of="forum", responsible="committee")
    log.tell("round.overdue", held_by="worker", overdue_step="entering", **of_round)
    trustees = [{"role": "affairs"}, {"role": "auditor"}]
    log.tell("round.keepers_late", keepers=trustees, step="return", **of_round)
    log.tell("round.keepers_late", **of_round)
    assert [(row["step"], row["holder"]) for row in rows(log, "overdue")] == [
        ("forum", "committee"),
        ("entering", "worker"),
        ("return", "affairs auditor"),
        ("round.keepers_late", ""),
    ]
    data = build_first_version(log)
    steps = [(row["step"], row["holder"]) for row in tables.rows(data, "overdue")]
    assert steps == [("forum", None), ("round", "worker")]


@pytest.mark.parametrize("since", [(), ("round.voided",)])
def test_low_turnout_round_is_exported_as_resolved_by_council(
    since: tuple[str, ...],
) -> None:
    of_round: dict[str, Any] = {"about": ROUND, "of": "round"}
    log = Log().tell("round.frozen", resolve_by="residents", **of_round).tell("round.closed", **of_round)
    assert [row["resolve_by"] for row in rows(log, "rounds")] == ["residents"]
    for kind in ("round.too_few", *since):
        log.tell(kind, **of_round)
    assert [row["resolve_by"] for row in rows(log, "rounds")] == ["council"]
    data = build_first_version(log)
    assert [row["resolve_by"] for row in tables.rows(data, "rounds")] == ["residents"]


@pytest.mark.parametrize("again", [False, True])
def test_letter_box_time_counts_only_after_latest_notice_extension(again: bool) -> None:
    log, notice = Log(), f"{CODE}-E1"
    for kind in ("notice.E1", "notice.letter_box"):
        log.tell(kind, notice=notice)
    first = rows(log, "notices")[0]["letter_box_at"]
    for kind in ("notice.extended", "notice.letter_box")[: 1 + again]:
        log.tell(kind, notice=notice)
    last = instant(log.data.newest) if again else ""
    assert rows(log, "notices")[0]["letter_box_at"] == last != first
    data = build_first_version(log)
    assert next(tables.rows(data, "notices"))["letter_box_at"] == first


def test_version_2_0_still_ends_the_contract_of_a_party_with_a_longer_name() -> None:
    log = Log()
    papers = (("contract", "王建国", 15_000), ("contract", "王建", 3_000), ("ending", "王建", 0))
    for number, (kind, party, yuan) in enumerate(papers, 1):
        facts = {"paper_kind": kind, "counterparty": party, "fen": yuan * 100}
        log.tell("project.paper", number=number, happened_on=f"2026-03-0{number}", **facts)
    assert log.data.lives[CODE].sum_contracts() == (1_500_000, 0)
    assert replace(log.data, version=Version.V2_0).lives[CODE].sum_contracts() == (300_000, 0)
