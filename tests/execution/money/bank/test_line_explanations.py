"""Unrelated lines of a general account are explained in bulk or by rule, and published only as a total."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import TYPE_CHECKING

import pytest
from sqlalchemy import select

from builders.bank import NUMBERS, Bank, Entry, csv_of
from micro_projects.execution.money.bank import refusals
from micro_projects.execution.money.bank.models import BankMatch
from micro_projects.execution.money.bank.statements import explain_actions, explain_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.lookups import list_undecided_lines
from support.people import People

if TYPE_CHECKING:
    from support.client import Client

pytestmark = pytest.mark.founded
OPENING = Money.yuan(2_000_000)
LINES = "/c/FT-LH/bank/lines"
EXPLANATION = {"ground": "other_money", "reason": "居委会工资，见工资表"}


def import_wage_statement(bank: Bank, month: int) -> None:
    """Three wages, one bill, and money that may be a project's."""
    today, text = bank.today(), f"2026{month:02d}工资"
    entries = [
        *(Entry(today, Money(-n), who, text=text) for n, who in ((610_011, "张三丰"), (620_022, "李四"))),
        Entry(
            today, Money.yuan(-4_000), "王五", text=text
        ),  # as much as the advance that the bank has not shown
        Entry(
            today, Money(-8_800), "青禾1号", NUMBERS[1], text=text
        ),  # the account of a firm that works here
        Entry(today, Money(-45_600), "青禾供电局", text="电费"),
    ]
    lines = [replace(entry, serial=f"{month}-{n}") for n, entry in enumerate(entries)]
    bank.imported(csv_of(lines, OPENING))


def list_undecided_amounts(bank: Bank) -> list[Money]:
    return [row.line.amount for row in list_undecided_lines(bank.account.id)]


def find_checked_lines(page: str) -> list[str]:
    return [
        key
        for tag in re.findall(r'<input[^>]*name="lines"[^>]*>', page)
        if "checked" in tag
        for key in re.findall(r'value="([^"]+)"', tag)
    ]


@pytest.mark.each_database
def test_bulk_explanation_creates_rule_for_future_lines(bank: Bank, client: Client) -> None:
    bank.paid_advance()
    import_wage_statement(bank, 3)
    finance = People(client).as_("finance")
    explain = f"{LINES}/explain"
    assert find_checked_lines(finance.get(explain)) == []
    page = finance.post(explain, 200, look=1, who="", words="工资")
    assert "张三丰" in page
    assert "王五" not in page
    both = find_checked_lines(page)
    assert len(both) == 2
    assert "请填写此项" in finance.post(
        explain, 422, lines=both, **EXPLANATION | {"reason": ""}, words="工资"
    )
    assert (
        read_refusal(finance.post(explain, 422, lines=both, **EXPLANATION, remember="y", words=""))
        == "bank_rule_too_wide"
    )
    assert len(list_undecided_amounts(bank)) == 5
    one_left = finance.post(explain, 422, lines=both[:1], **EXPLANATION, remember="y", words="工资")
    assert "有1笔同类流水未勾选" in one_left
    finance.post(explain, lines=both, **EXPLANATION, remember="y", words="工资", who="")
    bank.confirm_explanations()
    assert list_undecided_amounts(bank) == [Money.yuan(-4_000), Money(-8_800), Money(-45_600)]
    finance.post(explain, 409, lines=both, **EXPLANATION)

    import_wage_statement(bank, 4)
    assert len(list_undecided_amounts(bank)) == 8  # a rule does not replace the second person
    bank.confirm_explanations()
    assert len(list_undecided_amounts(bank)) == 6
    assert "已按规则说明" in finance.get("/c/FT-LH/bank/statements/2")
    rules = "/c/FT-LH/bank/rules"
    assert "摘要含“工资”" in finance.get(rules)
    finance.post(f"{rules}/1/end")
    finance.post(f"{rules}/1/end", 409)
    import_wage_statement(bank, 5)
    assert len(list_undecided_amounts(bank)) == 11
    assert "工资”" not in finance.as_("auditor").get(rules)
    finance.get(explain, 403)

    public = finance.nobody().get("/c/FT-LH/2026/bank")
    assert "¥24,600.66" in public  # both wages of two months, together
    for private in ("¥6,100.11", "¥6,200.22", "张三丰", "工资"):
        assert private not in public


def test_rule_skips_line_whose_explanation_was_undone(bank: Bank, client: Client) -> None:
    bank.with_account()
    import_wage_statement(bank, 3)
    finance = People(client).as_("finance")
    page = finance.get(f"{LINES}/explain?like=1-5")
    assert 'value="电费"' in page
    finance.post(
        f"{LINES}/explain",
        lines=find_checked_lines(page),
        **EXPLANATION,
        remember="y",
        who="青禾供电局",
        words="电费",
    )
    assert Money(-45_600) not in list_undecided_amounts(bank)
    finance.post("/c/FT-LH/bank/statements/1/5/undo", reason="是活动室的电费，要另算")
    finance.post("/c/FT-LH/bank/match")
    assert Money(-45_600) in list_undecided_amounts(bank)


@pytest.mark.each_database
def test_new_rule_accounts_for_lines_imported_after_form_was_loaded(bank: Bank) -> None:
    bank.with_account()
    import_wage_statement(bank, 3)
    read = explain_queries.list_unrelated_lines(bank.place)
    like = [line for line in read if line.words.text == "电费"]
    keys, only = [line.key for line in like], explain_queries.build_line_filter(like, read)
    import_wage_statement(bank, 4)
    finance, rule_args = bank.as_("finance"), (("青禾 供电局", ""), "other_money", "电费")
    with pytest.raises(Refused) as refused, begin_write() as now:
        explain_actions.save_rule(finance, bank.place, keys, *rule_args, now, only)
    assert refused.value.refusal is refusals.RULE_TAKES_MORE
    with begin_write() as now:
        explain_actions.save_rule(finance, bank.place, [*keys, "2-5"], *rule_args, now, only)
    import_wage_statement(bank, 5)
    bank.confirm_explanations()
    assert (len(list_undecided_amounts(bank)), Money(-45_600) in list_undecided_amounts(bank)) == (12, False)
    matches = db.session.execute(
        select(BankMatch.by_hand, BankMatch.sent_back, BankMatch.reason, BankMatch.at)
    ).all()
    assert matches == [(False, False, "电费", bank.clock.now())] * 3
