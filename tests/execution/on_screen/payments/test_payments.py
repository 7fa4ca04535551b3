"""Payments (X7, X11): each unmet condition blocks one, invoices are used once, and returns are reversed."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest
from sqlalchemy import insert, select

from builders.project_pages import ProjectPages
from builders.projects import SUPERVISOR, Works, credit
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.rules import NO_ACCOUNT
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.contractors import actions as contractor_actions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.payments import advance_actions, reversal_actions
from micro_projects.execution.on_screen.payments import conditions as payment_conditions
from micro_projects.execution.on_screen.payments import queries as payment_queries
from micro_projects.execution.on_screen.payments import rules as payment_rules
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.project import hook_queries, queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.supervision.oversight.findings import actions as finding_actions
from micro_projects.web.transactions import begin_write
from support.statements import record_statements
from support.task_lists import list_named_steps

pytestmark = [pytest.mark.integration, pytest.mark.founded]


def refused(code: str, action: Callable[[Any], Any]) -> str:
    """`action(now)` inside an act is refused with `code`; what was said."""
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(now)
    assert caught.value.refusal.code == code
    return str(caught.value.facts.get("conditions", ""))


def not_payable(works: Works, yuan: int) -> str:
    """Why the retention is not asked for yet."""
    with pytest.raises(Refused, match="not_payable") as caught:
        works.requested("retention", yuan)
    return str(caught.value.facts["conditions"])


def list_unmet_conditions(works: Works, number: int, login: str = "finance") -> list[str]:
    """What the payment's page says is missing."""
    request = queries.payment(works.project.id, number)
    conditions = payment_conditions.to_release(works.project, request, works.as_(login), works.now)
    return [payment_conditions.format_condition(condition) for condition in payment_rules.unmet(conditions)]


def verify_payment(works: Works, number: int, login: str = "worker1") -> None:
    with begin_write() as now:
        payment_actions.verify_payment(
            works.as_(login), works.project, queries.payment(works.project.id, number), now
        )


def release_payment(works: Works, now: Any, number: int, login: str = "finance") -> None:
    request = queries.payment(works.project.id, number)
    payment_actions.release_payment(works.as_(login), works.project, request, now)


# -- conditions -----------------------------------------------------------------------------------------


@pytest.mark.fast
def test_unverified_request_cannot_be_released(works: Works) -> None:
    number = works.to_execution().requested("advance", 4_000)
    assert list_unmet_conditions(works, number) == ["尚未经监督员或社区工作者核对。"]
    assert "尚未经监督员" in refused("payment_blocked", lambda now: release_payment(works, now, number))
    verify_payment(works, number)
    assert list_unmet_conditions(works, number) == []


@pytest.mark.fast
def test_finding_with_payment_hold_blocks_release(works: Works) -> None:
    number = works.to_execution().requested("advance", 4_000)
    verify_payment(works, number)
    with begin_write() as now:
        by = works.as_(SUPERVISOR)
        finding = finding_actions.raise_finding(by, works.project.subject, "defect", "椅背松动", now)
        finding_actions.hold_payments(by, finding, now)
    (held,) = list_unmet_conditions(works, number)
    assert f"{finding.code}“椅背松动”暂缓付款" in held
    assert refused("payment_blocked", lambda now: release_payment(works, now, number)) == held


@pytest.mark.fast
def test_verifier_cannot_release_same_payment(works: Works) -> None:
    number = works.to_execution().requested("advance", 4_000)
    with begin_write() as now:
        worker = works.as_("worker1").id
        people_actions.add_role_holding(
            works.as_("admin"), works.founded.subdistrict, worker, "finance", works.today(), None, now
        )
    verify_payment(works, number)
    assert list_unmet_conditions(works, number, "worker1") == [
        "您已经手该款项，申请、核对、拨付须由三人分别办理。"
    ]
    assert list_unmet_conditions(works, number, "resident05") == []
    refused("own_work", lambda now: release_payment(works, now, number, "worker1"))


@pytest.mark.fast
def test_conflicted_officer_cannot_release_payment(works: Works) -> None:
    works.born().registered()
    with begin_write() as now:
        details = works.firm(1, holders=(works.as_("finance").name,))
        contractor_actions.register_contractor(works.as_("contractor1"), details, now)
    works.procuring().quoted().awarded().contracted().executing()
    number = works.requested("advance", 4_000)
    verify_payment(works, number)
    refused("has_interest", lambda now: release_payment(works, now, number))


def test_admin_and_recently_reset_account_cannot_release_payment(works: Works) -> None:
    """The administrator could sign in as finance: everybody reads it, and the owner has a week to notice."""
    works.to_execution()
    number = works.requested("advance", 4_000)
    verify_payment(works, number)
    with begin_write() as now:
        account = require_found(people_queries.account("finance"), NO_ACCOUNT)
        people_actions.reset_password(works.as_("admin"), works.founded.place(), account, "x", now)
    log_entry = db.session.scalars(select(LogEntry).order_by(LogEntry.index.desc()).limit(1)).one()
    assert log_entry.kind == "people.password_reset"
    assert works.as_("finance").name in log_entry.sentence_facts
    refused("not_yet_theirs", lambda now: release_payment(works, now, number))
    with begin_write() as now:
        place_id, today = works.founded.community, works.today()
        people_actions.add_role_holding(
            works.as_("admin"), place_id, works.as_("admin").id, "finance", today, None, now
        )
    refused("gives_accounts", lambda now: release_payment(works, now, number, "admin"))
    works.pass_days(7)
    with begin_write() as now:
        release_payment(works, now, number)


def test_only_finance_can_return_verified_request(works: Works) -> None:
    works.to_execution()
    number = works.requested("advance", 4_000)
    verify_payment(works, number)

    def return_request_as(login: str) -> Callable[[Any], None]:
        request = queries.payment(works.project.id, number)
        return lambda now: payment_actions.return_payment(
            works.as_(login), works.project, request, "金额不对", now
        )

    refused("with_finance", return_request_as("worker1"))
    with begin_write() as now:
        return_request_as("finance")(now)
    assert queries.payment(works.project.id, number).state == "returned"


def test_payment_cannot_exceed_contract_balance(works: Works) -> None:
    left = payment_rules.money_there(Money.yuan(10), Money.yuan(9))
    assert not left.met
    assert payment_rules.money_there(Money.yuan(9), Money.yuan(9)).met
    assert payment_conditions.format_condition(left) == "合同未付余额仅¥9.00，不足以支付本笔¥10.00。"


def test_payment_form_queries_open_variation_once(works: Works, pages: ProjectPages) -> None:
    works.to_execution().verified(1)
    pages.vary(-500)
    works.verified(2)
    with record_statements() as statements:
        form = pages.read("contractor1", "/payments/new")
    assert "节点“第1步”，尚可申请¥3,000.00" in form
    assert "节点“第2步”，尚可申请¥6,500.00" in form
    assert (
        sum("FROM variation" in statement and "variation.state IN" in statement for statement in statements)
        == 1
    )


def test_retention_is_payable_only_after_warranty_with_no_open_findings(works: Works) -> None:
    works.to_execution().verified(1, 2).paid("milestone", 3_000, 1).paid("milestone", 7_000, 2)
    early = not_payable(works, 300)
    assert early == "项目尚未验收，质保期未起算。"
    works.accepted().paid("advance", 4_000).settled()
    assert "质保期未满" in not_payable(works, 300)
    works.pass_days(400)
    assert "余额仅¥300.00" in not_payable(works, 301)
    by = works.as_("affairs")
    with begin_write() as now:
        finding = finding_actions.raise_finding(by, works.project.subject, "defect", "椅背松动", now)
    assert (
        not_payable(works, 300) == f"发现事项{finding.code}尚未办结。尚有1件发现事项或质保期内的问题未办结。"
    )
    with begin_write() as now:
        finding_actions.drop(by, finding, "看错了", now)
    works.paid("retention", 300)
    assert funds_queries.balance(works.project.id, "retention") == Money(0)


# -- invoices -------------------------------------------------------------------------------------------


def request_advance(works: Works, invoice: tuple[str, str], yuan: int = 500) -> None:
    with begin_write() as now:
        payment_actions.request_payment(
            works.as_("contractor1"), works.project, "advance", None, Money.yuan(yuan), invoice, now
        )


def test_duplicate_invoice_check_ignores_number_prefix(works: Works) -> None:
    works.to_execution()
    request_advance(works, (credit(1), "No. 26442000000012345678"))
    for typed in ("26442000000012345678", "№26442000000012345678", "2644-2000-0000-1234-5678"):
        with pytest.raises(Refused, match="invoice_used"):
            request_advance(works, (credit(1), typed), 600)


@pytest.mark.each_database
@pytest.mark.parametrize(
    "kept", ["NO.26442000000012345678", "2644-2000-0000-1234-5678", "26442000000012345678号"]
)
def test_duplicate_invoice_check_covers_legacy_numbers(works: Works, kept: str) -> None:
    request_advance(works.to_execution(), (credit(1), "A-1"))
    with begin_write():
        row = db.session.execute(select(PaymentRequest.__table__)).mappings().one()
        older = {name: row[name] for name in row if name != "id"} | {"number": 2, "invoice_number": kept}
        db.session.execute(insert(PaymentRequest).values(older))
    with pytest.raises(Refused, match="invoice_used"):
        request_advance(works, (credit(1), "26442000000012345678"), 600)
    with pytest.raises(Refused, match="invoice_used"):
        request_advance(works, (credit(1), "12345678"), 600)
    request_advance(works, (credit(1), "12345679"), 600)


def test_invoice_number_is_normalized_before_duplicate_check(works: Works) -> None:
    works.to_execution()
    own = credit(1)
    request_advance(works, (own, "０４４ab 001"))
    assert queries.payment(works.project.id, 1).invoice_number == "044AB001"
    with pytest.raises(Refused) as again:
        request_advance(works, (own.lower(), "044AB001"), 600)
    assert again.value.refusal.code == "invoice_used"
    assert (again.value.facts["code"], again.value.facts["number"]) == (works.code, 1)
    with pytest.raises(Refused) as missing:
        request_advance(works, (own, "　 "))
    assert missing.value.refusal.code == "invoice_missing"


def test_invoice_issued_by_another_contractor_is_refused(works: Works) -> None:
    works.to_execution()
    with pytest.raises(Refused) as other:
        request_advance(works, (credit(2), "1"))
    assert other.value.refusal.code == "invoice_not_theirs"


# -- reversals ------------------------------------------------------------------------------------------


def propose_reversal(works: Works, number: int, cause: str = "bank", login: str = "finance") -> None:
    with begin_write() as now:
        request = queries.payment(works.project.id, number)
        reversal_actions.propose_reversal(
            works.as_(login), works.project, request, cause, "账号写错，当天退回", now
        )


def confirm(works: Works, now: Any, number: int, login: str = "officer") -> None:
    reversal_actions.confirm_reversal(
        works.as_(login), works.project, queries.payment(works.project.id, number), now
    )


def get_project_balances(works: Works) -> dict[str, int]:
    balances = funds_queries.balances(works.project.id)
    return {kind: balances.get(kind, Money(0)).fen // 100 for kind in ("contracted", "retention", "paid")}


def test_reversed_payment_can_be_requested_again(works: Works) -> None:
    works.to_execution().verified(1).paid("milestone", 3_000, 1)
    before = {"contracted": 13_000, "retention": 90, "paid": 2_910}
    assert get_project_balances(works) == before
    refused("no_reversal", lambda now: confirm(works, now, 1))
    propose_reversal(works, 1)
    assert get_project_balances(works) == before
    refused("reversal_same_person", lambda now: confirm(works, now, 1, "finance"))
    with pytest.raises(Refused, match="reversal_open"):
        propose_reversal(works, 1)
    with begin_write() as now:
        confirm(works, now, 1)
    assert get_project_balances(works) == {"contracted": 16_000, "retention": 0, "paid": 0}
    assert queries.payment(works.project.id, 1).state == "reversed"
    assert [w.what for w in queries.list_open_tasks(works.project.id) if w.holder == "contractor"].count(
        "request_again"
    ) == 1
    with pytest.raises(Refused, match="not_released"):
        propose_reversal(works, 1)
    works.paid("milestone", 3_000, 1)  # with the same invoice
    assert get_project_balances(works) == before
    assert "request_again" not in {w.what for w in queries.list_open_tasks(works.project.id)}
    assert funds_queries.reconcile() == []


def test_reversal_confirmation_shows_net_amount(works: Works, pages: ProjectPages) -> None:
    """Of ¥3,000 the retention of ¥90 never went to the firm."""
    propose_reversal(works.to_execution().verified(1).paid("milestone", 3_000, 1), 1)
    assert "查实¥2,910.00已退回" in pages.read("officer", "/payments/1/reverse/confirm")


def test_reversing_twice_reports_payment_already_reversed(works: Works) -> None:
    propose_reversal(works.to_execution().paid("advance", 4_000), 1)
    with begin_write() as now:
        confirm(works, now, 1)
    with pytest.raises(Refused, match="not_released") as error:
        propose_reversal(works, 1)
    assert "已冲回" in error.value.refusal.why


def test_declined_reversal_leaves_payment_released(works: Works) -> None:
    works.to_execution().paid("advance", 4_000)
    propose_reversal(works, 1)
    with begin_write() as now:
        request = queries.payment(works.project.id, 1)
        reversal_actions.decline_reversal(works.as_("officer"), works.project, request, "账上没有", now)
    assert queries.payment(works.project.id, 1).state == "released"
    propose_reversal(works, 1, "mistake")
    with begin_write() as now:
        confirm(works, now, 1)
    assert get_project_balances(works)["contracted"] == 16_000


def advance_to_settled(works: Works) -> Works:
    works.to_execution().paid("advance", 4_000).verified(1, 2)
    return works.paid("milestone", 3_000, 1).accepted().paid("milestone", 7_000, 2).settled()


def test_payment_returned_by_bank_after_settlement_stays_claimable(works: Works) -> None:
    advance_to_settled(works)
    propose_reversal(works, 3)
    with begin_write() as now:
        confirm(works, now, 3)
    assert get_project_balances(works) == {"contracted": 7_000, "retention": 90, "paid": 6_910}
    works.paid("milestone", 7_000, 2)
    assert get_project_balances(works) == {"contracted": 0, "retention": 300, "paid": 13_700}


def test_mistaken_payment_reversed_after_settlement_returns_to_budget(works: Works) -> None:
    advance_to_settled(works)
    pool = funds_queries.balance(works.cycle_id, "pool")
    propose_reversal(works, 1, "mistake")
    with begin_write() as now:
        confirm(works, now, 1)
    assert get_project_balances(works)["contracted"] == 0
    assert funds_queries.balance(works.cycle_id, "pool") == pool + Money.yuan(4_000)
    db.session.rollback()
    assert funds_queries.reconcile() == []


def test_retention_payout_must_be_reversed_before_its_source_payment(works: Works) -> None:
    advance_to_settled(works).pass_days(400)
    works.paid("retention", 300)
    with pytest.raises(Refused, match="retention_gone"):
        propose_reversal(works, 3)
    propose_reversal(works, 4)
    with begin_write() as now:
        confirm(works, now, 4)
    assert get_project_balances(works)["retention"] == 300


def test_pending_reversal_counts_as_open_payment(works: Works) -> None:
    works.to_execution().paid("advance", 4_000)
    propose_reversal(works, 1)
    assert queries.open_payments(works.project.id) == 1


# -- a firm that was replaced ----------------------------------------------------------------------------


def test_replaced_contractor_must_repay_unearned_advance(works: Works) -> None:
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1).replaced()
    owed = payment_queries.advance_owed(works.project.id)
    assert owed is not None
    assert owed.amount == Money.yuan(2_800)  # 70 % of the work was not done
    assert list_named_steps("debts", works.as_("contractor1"), "debt.repay")
    assert not list_named_steps("debts", works.as_("contractor2"), "debt.repay")
    assert hook_queries.is_unfinished(works.cycle_id)
    paid = funds_queries.balance(works.project.id, "paid")
    with begin_write() as now:
        advance_actions.record_advance(works.as_("finance"), works.project, now)
    assert funds_queries.balance(works.project.id, "paid") == paid - Money.yuan(2_800)
    with pytest.raises(Refused, match="advance_reclaimed"):
        propose_reversal(works, 1)
    with pytest.raises(Refused, match="nothing_to_reclaim"), begin_write() as now:
        advance_actions.record_advance(works.as_("finance"), works.project, now)
    assert funds_queries.reconcile() == []
