"""One clerk cannot explain money away: above a limit it takes a second person, and the auditor sees it."""

import json
from dataclasses import replace
from datetime import date

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from builders.bank import Entry, csv_of
from builders.visitors import Visits
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.execution.money.bank.differences.queries import comparison
from micro_projects.execution.money.bank.rules import find_months_above
from micro_projects.execution.money.bank.statements import review_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.supervision.audits.flags.money_queries import find_explained_months
from support.client import read_refusal
from support.lookups import list_undecided_lines

pytestmark = [pytest.mark.founded, pytest.mark.integration]
HERE = "/c/FT-LH/bank"
REVIEWS = f"{HERE}/reviews"
TASK = "复核1笔银行流水的说明"
FLAG = "未经复核的金额"
REASON = "银行年度服务费"


def import_payments(bank, *yuan):
    entries = [
        Entry(bank.today(), Money.yuan(-amount), "张三", "6222000000000088", "劳务费") for amount in yuan
    ]
    bank.with_account().imported(csv_of(entries, Money.yuan(90_000)))
    return Visits(bank.app, bank.clock)


def explain(people, number):
    people.sends("finance", f"{HERE}/statements/1/{number}", what="fee", reason=REASON)


def pending(bank):
    db.session.rollback()
    return [row.review.id for row in review_queries.list_pending(bank.place.id)]


def unexplained(bank):
    db.session.rollback()
    return [-row.line.amount.fen // 100 for row in list_undecided_lines(bank.account.id)]


@pytest.mark.each_database
def test_explaining_large_line_needs_second_person_and_is_flagged(bank):
    people = import_payments(bank, 18_000)
    explain(people, 1)
    assert [difference.amount for difference in comparison(bank.cycle).not_in_ledger] == [Money.yuan(-18_000)]
    assert "待第二人复核" in people.sees("finance", f"{HERE}/lines")
    assert "核对1笔银行流水" not in people.sees("finance", "/desk")
    leads = people.opens("auditor", "/audit")
    assert "大额流水标注为非项目款：共1条" in leads.text
    assert FLAG in people.sees("auditor", leads.link("/flags/explained"))
    (review,) = pending(bank)
    assert read_refusal(people.sends("finance", REVIEWS, 403, reviews=review)) == "own_bank_explanation"
    for login in ("worker1", "auditor"):
        people.sends(login, REVIEWS, 403, reviews=review)

    assert TASK in people.sees("officer", "/desk")
    assert TASK not in people.sees("district", "/desk")
    page = people.opens("officer", REVIEWS)
    assert all(phrase in page.text for phrase in ("¥18,000.00", "张三", "劳务费", REASON))
    people.presses("officer", page, "/reviews")
    assert unexplained(bank) == []
    assert TASK not in people.sees("officer", "/desk")
    people.sends("officer2", REVIEWS, 409, reviews=review)
    (month,) = find_explained_months([bank.place.path])
    assert (month.total, month.unconfirmed) == (Money.yuan(18_000), ZERO)


def test_auditor_access_to_line_details_is_recorded_in_audit_trail(bank):
    people = import_payments(bank, 18_000)
    explain(people, 1)
    bank.confirm_explanations()
    (month,) = find_explained_months([bank.place.path])
    page = people.opens("auditor", month.url)
    assert "张三" not in page.text
    details = people.presses("auditor", page, "/details").text
    assert all(phrase in details for phrase in ("张三", "劳务费", REASON, "已复核"))
    db.session.rollback()
    entry = db.session.scalars(select(AuditEntry).where(AuditEntry.act == "bank.read_lines")).first()
    (line,) = json.loads(entry.facts)["lines"]
    assert (entry.person_id, entry.place_id) == (bank.as_("auditor").id, bank.place.id)
    people.sends("auditor", "/c/FT-XM/bank/lines/details", 404, lines=line)
    people.sends("worker1", f"{HERE}/lines/details", 403, lines=line)


def test_small_lines_add_up_towards_monthly_review_limit(bank):
    people = import_payments(bank, 300, 200, 1)
    explain(people, 1)
    explain(people, 2)
    assert (unexplained(bank), find_explained_months([bank.place.path])) == ([1], [])
    explain(people, 3)
    assert unexplained(bank) == [1]
    (month,) = find_explained_months([bank.place.path])
    assert (month.lines, month.total, month.largest) == (3, Money.yuan(501), Money.yuan(300))


def test_review_limit_sums_absolute_amounts_per_month():
    lines = [
        (date(2026, 1, 31), Money(-400)),
        (date(2026, 2, 1), Money(-400)),
        (date(2026, 2, 28), Money(400)),
    ]
    assert find_months_above(Money(500), lines) == {date(2026, 2, 1)}


def test_lowering_review_limit_flags_earlier_explanations(bank, monkeypatch):
    people, settings = import_payments(bank, 18_000), bank.app.extensions["settings"]
    monkeypatch.setitem(bank.app.extensions, "settings", replace(settings, bank_review_above=20_000))
    explain(people, 1)
    assert unexplained(bank) == []
    monkeypatch.setitem(bank.app.extensions, "settings", settings)
    assert [month.unconfirmed for month in find_explained_months([bank.place.path])] == [Money.yuan(18_000)]


def test_rejected_explanation_returns_to_finance_and_rules_skip_it(bank):
    people = import_payments(bank, 18_000)
    rule = {"lines": "1-1", "ground": "fee", "reason": REASON, "remember": "y", "words": "劳务费"}
    people.sends("finance", f"{HERE}/lines/explain", **rule)
    assert (
        read_refusal(people.sends("officer", REVIEWS, 422, reviews=pending(bank), reject=1))
        == "bank_rejection_needs_reason"
    )
    people.sends("officer", REVIEWS, reviews=pending(bank), reject=1, reason="收款人不是银行")
    people.sends("finance", f"{HERE}/match")
    assert (pending(bank), unexplained(bank)) == ([], [18_000])
    assert "收款人不是银行" in people.sees("finance", f"{HERE}/lines")
    assert "核对1笔银行流水" in people.sees("finance", "/desk")


def test_stale_review_form_cannot_confirm_changed_explanation(bank):
    people = import_payments(bank, 18_000)
    explain(people, 1)
    shown = pending(bank)
    people.sends("finance", f"{HERE}/statements/1/1", what="other_money", reason="另一个理由")
    people.sends("officer", REVIEWS, 409, reviews=shown)
    assert (len(pending(bank)), unexplained(bank)) == (1, [18_000])


def test_pending_review_ends_when_line_matches_payment(bank):
    bank.to_execution().with_account()
    bank.imported(
        csv_of([Entry(bank.today(), Money.yuan(-4_000), text=f"{bank.code}-P1")], Money.yuan(90_000))
    )
    people = Visits(bank.app, bank.clock)
    explain(people, 1)
    bank.paid("advance", 4_000)
    people.sends("finance", f"{HERE}/match")
    assert (pending(bank), unexplained(bank)) == ([], [])


def test_database_rejects_review_by_explanation_author(bank):
    people = import_payments(bank, 15, 18_000)
    explain(people, 1)
    explain(people, 2)
    own = "UPDATE bank_review SET decided_by = by_id, decided_at = at, match_id = (SELECT id FROM bank_match)"
    with pytest.raises(DBAPIError, match="second_person"):
        db.session.execute(text(own))
    db.session.rollback()
