"""Projects that release 1.5.0 began with forms which no longer exist finish on paper."""

from datetime import timedelta

import pytest
from sqlalchemy import select

from builders import papers
from builders.corrections import CorrectionForms
from builders.old_purchases import accept_purchase, receipt, release_claim, store_purchase
from builders.paper_pages import PaperPages
from builders.projects import Works
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.visitor import Stuck
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.facts.queries import load_facts
from micro_projects.execution.money.funds.queries import balance
from micro_projects.execution.on_screen.payments.actions import release_payment
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.queries import list_papers
from micro_projects.execution.project import award_queries, queries, task_actions
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.upgrades import run_upgrade_steps

pytestmark = [pytest.mark.founded, pytest.mark.integration]
COST = Money.yuan(6_000)


@pytest.fixture
def works(inside, clock, founded):
    return Works(inside, clock, founded, overseen=True).begin(Ruleset(procedure="simplified", by_kind=True))


def list_drafts(works):
    return list_papers(Paper.project_id == works.project.id, Paper.confirmed_at.is_(None))


def assert_waits_for_papers(works):
    """However long the upgrade took, nobody is late, and the worker's desk leads to the papers."""
    works.clock.forward(timedelta(days=90))
    run_upgrade_steps()
    works.pass_days(0.01)
    assert list(queries.list_open_tasks(works.project.id)) == []
    assert "project.overdue" not in db.session.scalars(select(LogEntry.kind)).all()
    assert f"/projects/{works.code}/papers" in CorrectionForms(works).read("/desk", "worker1").html


@pytest.mark.each_database
def test_an_accepted_purchase_is_paid_once_from_its_drafted_claim(works, tmp_path):
    works.born(COST, "service")
    accept_purchase(
        store_purchase(works, receipt(5_000), receipt(900, "白云超市", number="", share=Money.yuan(800)))
    )
    assert_waits_for_papers(works)
    with pytest.raises(Refused, match="not_for_purchase"), begin_write() as now:
        release_payment(works.as_("finance"), works.project, queries.payment(works.project.id, 1), now)
    (draft,) = list_drafts(works)
    assert (draft.kind, draft.day, draft.signers, len(draft.scans)) == ("reimbursement", None, [], 2)

    pages = PaperPages(works)
    pages.type(pages.open(query=f"?draft={draft.id}"), reimbursement1={"day": works.today(), "scans": []})
    pages.confirm(pages.open("finance"))
    db.session.rollback()
    assert (draft.amount, draft.payee_id, len(draft.scans)) == (Money.yuan(5_800), works.as_("worker1").id, 2)
    assert [(line.name, line.share) for line in draft.lines] == [
        ("街坊茶点铺", None),
        ("白云超市", Money.yuan(800)),
    ]
    papers.record(works, papers.paper(works, "account", yuan=5_800))
    kinds = sorted(fact.kind for fact in load_facts([works.project.id])[works.project.id])
    assert kinds == [
        "acceptance",
        "account",
        "delivery",
        *["inspection"] * kinds.count("inspection"),
        "reimbursement",
    ]
    assert (works.project.state, list_drafts(works)) == ("settled", [])
    held = [balance(works.project.id, kind) for kind in ("paid", "contracted", "committed")]
    assert held == [Money.yuan(5_800), ZERO, ZERO]
    CorrectionForms(works).assert_sound(tmp_path)


def test_an_unchecked_claim_for_a_seller_becomes_a_payment_and_the_old_steps_refuse(works):
    store_purchase(works.born(COST, "goods"), pays_seller=True)
    assert_waits_for_papers(works)
    (draft,) = list_drafts(works)
    assert (draft.kind, draft.party, draft.payee_id) == ("payment", "街坊茶点铺", None)
    forms = CorrectionForms(works)
    for login, tail in (("officer", "/acceptance/accept"), ("finance", "/settle")):
        with pytest.raises(Stuck, match="凭票报销的项目"):
            forms.open(login, tail)
    for tail in ("", "/payments/1", "/delivery", "/acceptance"):
        assert "/verify" not in forms.open("worker2", tail).html


def test_a_released_claim_is_not_drafted_again(works):
    release_claim(accept_purchase(store_purchase(works.born(COST, "service"))))
    assert_waits_for_papers(works)
    assert list_drafts(works) == []
    papers.record(works, papers.paper(works, "account", yuan=5_800))
    assert (works.project.state, balance(works.project.id, "paid")) == ("settled", Money.yuan(5_800))


def test_the_task_to_record_a_purchase_gives_way_to_papers(works):
    works.born(COST, "service")
    with begin_write() as now:
        task_actions.open_task(works.project, "purchase", "worker", now, due=now + timedelta(days=30))
    assert_waits_for_papers(works)
    assert list_drafts(works) == []


def test_a_paper_suppliers_claim_is_drafted_only_when_it_can_no_longer_be_released(works):
    works.born(
        Money.yuan(21_000), "works"
    ).registered().procuring().quoted().awarded().contracted().executing()
    works.requested("advance", 4_000)
    with begin_write():
        award_queries.contractor_of(works.as_("contractor1").id).on_paper = True
    run_upgrade_steps()
    assert [task.what for task in queries.list_open_tasks(works.project.id)] == ["verify_payment"]
    assert list_drafts(works) == []
    assert f"/projects/{works.code}/papers" in CorrectionForms(works).read("/desk", "worker1").html
    papers.record(works, papers.paper(works, "delivery"))
    (draft,) = list_drafts(works)
    assert (draft.kind, draft.amount, draft.party) == ("payment", Money.yuan(4_000), works.firm(1).name)


def test_a_paper_supplier_gets_no_task_from_a_step_taken_after_the_upgrade(works):
    works.born(Money.yuan(21_000), "works").registered().procuring().quoted().awarded().contracted()
    with begin_write():
        award_queries.contractor_of(works.as_("contractor1").id).on_paper = True
    run_upgrade_steps()
    works.executing()
    with begin_write() as now:
        task_actions.open_task(works.project, "rectify", "contractor", now)
    assert list(queries.list_open_tasks(works.project.id)) == []
