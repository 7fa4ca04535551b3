"""An eventful project's releases add up to its final state, and its bundle verifies."""

from __future__ import annotations

import json
from datetime import datetime, timedelta
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from verification.verifying.conftest import run_verifier

from builders.project_pages import ProjectPages
from builders.projects import Works, credit
from micro_projects.disclosure.open_data import export
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.pledges import actions as pledge_actions
from micro_projects.execution.on_screen.contracts import pause_actions, variation_actions
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.payments import reversal_actions
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.execution.project import queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.verification.evidence import bundle
from micro_projects.web.transactions import begin_write
from support import published_schemas as schemas

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.clock import ManualClock

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def works(inside: Flask, clock: ManualClock, founded: Founded) -> Works:
    """Paid by two sources, paid twice since the bank sent it back, stopped, varied, late, settled."""
    works = Works(inside, clock, founded)
    works.begin()
    works.oversee()
    works.registered().born()
    _contributed(works, 1_000)
    works.procuring().quoted(contractor1=16_000, contractor2=17_000).awarded().contracted().executing()
    works.paid("advance", 4_000)
    _reverse_payment(works, 1)
    works.paid("advance", 4_000)
    _stopped(works, 10)
    _varied(works, 1_000, 7)
    works.verified(1).paid("milestone", 3_000, 1).pass_days(90)
    works.verified(2).accepted()
    contract = queries.contract(works.project.id)
    assert contract is not None
    penalty = settlement_queries.penalty(contract, works.now).stands
    assert penalty > Money(0)
    works.paid("milestone", 8_000 - -(-penalty.fen // 100), 2)
    return works.settled()


def _contributed(works: Works, yuan: int) -> None:
    terms = pledge_actions.Terms("organisation", "莲花药店", Money.yuan(yuan), "", "莲社出资1")
    with begin_write() as now:
        number = pledge_actions.agree(works.as_("worker1"), works.project.subject, terms, now).number
    with begin_write() as now:
        finance = works.as_("finance")
        pledge_actions.contribute(finance, works.project.subject, number, Money.yuan(yuan), "回单1", now)


def _reverse_payment(works: Works, number: int) -> None:
    with begin_write() as now:
        request = queries.payment(works.project.id, number)
        reversal_actions.propose_reversal(
            works.as_("finance"), works.project, request, "bank", "账号写错，银行退回", now
        )
    with begin_write() as now:
        request = queries.payment(works.project.id, number)
        reversal_actions.confirm_reversal(works.as_("officer"), works.project, request, now)


def _stopped(works: Works, days: int) -> None:
    with begin_write() as now:
        until = works.today() + timedelta(days=days)
        pause_actions.suspend(works.as_("officer"), works.project, "雨季", until, now)
    works.pass_days(days)
    with begin_write() as now:
        pause_actions.resume(works.as_("officer"), works.project, "天晴", now)


def _varied(works: Works, yuan: int, days: int) -> None:
    with begin_write() as now:
        last = queries.milestone(works.project.id, 2)
        variation_actions.propose_variation(
            works.as_("worker1"), works.project, last, Money.yuan(yuan), days, False, "地基比预计深", now
        )
    with begin_write() as now:
        variation_actions.confirm_variation(works.as_("officer"), works.project, now)


def test_releases_sum_to_final_state_and_bundle_verifies(works: Works, inside: Flask, tmp_path: Path) -> None:
    files = export.files_of_project(works.code)
    for name, schema in (
        ("ocds-releases.json", "release-package-schema.json"),
        ("ocds-records.json", "record-package-schema.json"),
        ("oc4ids.json", "oc4ids-project-package-schema.json"),
    ):
        assert schemas.faults(schema, json.loads(files[name])) == []
    (record,) = json.loads(files["ocds-records.json"])["records"]
    _assert_release_order(record["releases"])
    _assert_matches_final_state(works, record["compiledRelease"])
    (project,) = json.loads(files["oc4ids.json"])["projects"]
    _assert_oc4ids_matches_ocds(project, record["compiledRelease"])
    (row,) = json.loads(files["projects.json"])["rows"]
    assert (row["contributed_cny"], row["extension_days"]) == ("1000.00", 17)
    assert row["penalty_cny"] > "0"
    paid = json.loads(files["payments.json"])["rows"]
    assert [bool(payment["reversed_at"]) for payment in paid] == [True, False, False, False]

    sign_due(inside)
    (tmp_path / "project.zip").write_bytes(b"".join(bundle.make(works.code)))
    status, report = run_verifier(tmp_path / "project.zip")
    assert (status, report["findings"]) == (3, [])
    assert report["checked"]["payment"] >= 5


def test_payment_to_rehired_contractor_is_exported_under_original_contract(
    inside: Flask, clock: ManualClock, founded: Founded, tmp_path: Path
) -> None:
    works = Works(inside, clock, founded)
    works.begin()
    works.oversee()
    works.to_execution(advance=0).verified(1)
    done = queries.milestone(works.project.id, 1).id
    ProjectPages(works.replaced()).next_firm("contractor1", 9_000)
    with begin_write() as now:
        first = queries.contracts(works.project.id)[0]
        asked_for = (db.session.get_one(Milestone, done), Money.yuan(3_000), (credit(1), "1"), now)
        payment_actions.request_payment(
            works.as_("contractor1"), works.project, "milestone", *asked_for, under=first
        )
    for login, action in (
        ("worker1", payment_actions.verify_payment),
        ("finance", payment_actions.release_payment),
    ):
        with begin_write() as now:
            action(works.as_(login), works.project, queries.payment(works.project.id, 1), now)
    (record,) = json.loads(export.files_of_project(works.code)["ocds-records.json"])["records"]
    contracts = record["compiledRelease"]["contracts"]
    assert [len(contract["implementation"].get("transactions", ())) for contract in contracts] == [1, 0]

    sign_due(inside)
    (tmp_path / "project.zip").write_bytes(b"".join(bundle.make(works.code)))
    status, report = run_verifier(tmp_path / "project.zip")
    assert (status, report["findings"]) == (3, [])


def _assert_release_order(releases: list[dict[str, Any]]) -> None:
    dates = [datetime.fromisoformat(release["date"]) for release in releases]
    assert dates == sorted(dates)
    tags = list(dict.fromkeys(tag for release in releases for tag in release["tag"]))
    assert tags == [
        "planning",
        "planningUpdate",
        "tender",
        "tenderUpdate",
        "award",
        "awardUpdate",
        "contract",
        "implementation",
        "contractAmendment",
        "implementationUpdate",
        "contractTermination",
    ]


def _assert_matches_final_state(works: Works, compiled: dict[str, Any]) -> None:
    """What the releases add up to is what the application itself has."""
    signed = queries.contracts(works.project.id)[-1]
    budget = compiled["planning"]["budget"]
    assert [item["amount"]["amount"] for item in budget["budgetBreakdown"]] == [18_000, 1_000]
    assert budget["amount"]["amount"] == 19_000
    assert (compiled["tender"]["status"], compiled["tender"]["numberOfTenderers"]) == ("complete", 2)
    assert all(item["name"].startswith("青禾") for item in compiled["tender"]["tenderers"])
    (contract,) = compiled["contracts"]
    assert (contract["status"], contract["value"]["amount"]) == ("terminated", 17_000)
    assert contract["period"]["endDate"].startswith(signed.ends_on.isoformat())
    stopped, varied = contract["amendments"]
    assert stopped["rationale"] == "天晴"
    assert "地基比预计深" in varied["rationale"]
    done = contract["implementation"]
    assert {item["status"] for item in done["milestones"]} == {"met"}
    due = [item.due_on.isoformat() for item in queries.milestones(signed.id)]
    assert [item["dueDate"][:10] for item in done["milestones"]] == due
    amounts = [item["value"]["amount"] for item in done["transactions"]]
    assert amounts[:3] == [4_000, -4_000, 4_000], "what the bank sent back is a transaction of its own"
    assert round(sum(amounts) * 100) == funds_queries.balance(works.project.id, "paid").fen


def _assert_oc4ids_matches_ocds(project: dict[str, Any], compiled: dict[str, Any]) -> None:
    (process,) = project["contractingProcesses"]
    (contract,) = compiled["contracts"]
    summary = process["summary"]
    assert [item["value"] for item in summary["transactions"]] == [
        item["value"] for item in contract["implementation"]["transactions"]
    ]
    assert [item["type"] for item in summary["modifications"]] == ["duration", "value"]
    assert summary["modifications"][-1]["newContractValue"] == contract["value"]
    assert summary["modifications"][-1]["newContractPeriod"]["endDate"] == contract["period"]["endDate"]
    assert project["budget"]["amount"] == compiled["planning"]["budget"]["amount"]
