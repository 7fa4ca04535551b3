"""The bank page shows a dozen orders and statements, and links to all earlier ones."""

from __future__ import annotations

import html
import re

import pytest

from builders.bank import Bank, Entry, csv_of
from builders.visitors import Visits
from micro_projects.execution.money.bank.orders import actions as order_actions
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
HERE, MANY = "/c/FT-LH/bank", 14


def numbers(page: str, kind: str) -> list[int]:
    return [int(number) for number in re.findall(rf'href="{HERE}/{kind}/(\d+)"', page)]


def find_next_page_links(page: str) -> list[str]:
    return [html.unescape(to).partition("#")[0] for to in re.findall(r'href="([^"]+)" rel="next"', page)]


def test_bank_page_paginates_all_orders_and_statements(bank: Bank) -> None:
    bank.paid_advance()
    for n in range(MANY):
        order = bank.ordered(1)
        with begin_write() as now:
            order_actions.call_off(bank.as_("finance"), bank.place, order, "列错了。", now)
        bank.imported(csv_of([Entry(bank.today(), Money.yuan(1), text="利息")], Money.yuan(100 + n)))
        bank.pass_days(1)
    finance, newest = Visits(bank.app, bank.clock).browser("finance"), list(range(MANY, 2, -1))

    def read_page(address: str) -> tuple[list[int], list[int], list[str]]:
        page = finance.get(address).text
        return numbers(page, "orders"), numbers(page, "statements"), find_next_page_links(page)

    *first, next_links = read_page(HERE)
    assert (first, len(next_links)) == ([newest, newest], 2)
    assert read_page(next_links[1])[:2] == (newest, [2, 1])
    *second, [next_link] = read_page(next_links[0])
    assert second == [[2, 1], newest]
    assert read_page(next_link) == ([2, 1], [2, 1], [])
    assert "尚未导入对账单" not in finance.get(f"{HERE}?statements=1&orders=x").text
