"""Rejected and reversed payments over HTTP, against independently calculated totals."""

from __future__ import annotations

import io
from typing import TYPE_CHECKING

import pytest

from builders.bank import Bank, Entry, csv_of
from micro_projects.execution.money.bank import queries
from micro_projects.kernel.money import Money
from support.people import People

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.fast]
HERE = "/c/FT-LH/bank"
OPENING = 90_000


def upload_statement(people: People, bank: Bank, opening: int, **paid: int) -> None:
    """What the bank says it paid, in yuan, by the payment's number."""
    lines = [
        Entry(bank.today(), Money.yuan(-yuan), text=f"{bank.code}-{number}", serial=f"S{opening}{number}")
        for number, yuan in paid.items()
    ]
    file = (io.BytesIO(csv_of(lines, Money.yuan(opening))), "statement.csv")
    answer = people.client.post(f"{HERE}/statements/new", data={"file": file})
    assert answer.status_code == 303, answer.text


@pytest.mark.each_database
def test_partly_rejected_order_is_reordered_and_paid(bank: Bank, client: Client) -> None:
    """¥1,000 + ¥2,000 + ¥500 = ¥3,500 go out; ¥1,000 come back and go out once more; ¥86,500 are left of ¥90,000."""
    bank.to_execution()
    bank.advanced(1_000, 2_000, 500).with_account().confirmed()
    people, first = People(client).as_("finance"), f"{HERE}/orders/1"
    codes = [f"{bank.code}-P{number}" for number in (1, 2, 3)]
    people.post(f"{HERE}/orders/new", payments=codes)
    assert "共3笔，合计¥3,500.00" in people.get(first)

    assert people.client.head(f"{first}/sent").status_code == 200, "asking for its headers does nothing"
    asked = people.get(f"{first}/sent")
    assert "¥3,500.00" in asked
    assert queries.order(bank.place.id, 1).state == "made"  # reading what follows does nothing yet
    people.post(f"{first}/sent")
    assert "其中3笔暂无对应流水" in people.get(first)
    again = people.client.post(f"{first}/file", data={"form": "csv"})
    assert all(code in again.get_data().decode("gb18030") for code in codes)

    upload_statement(people, bank, OPENING, P3=500)
    refused = people.post(f"{first}/not-paid", 422, payments=[codes[0]], reason="")
    assert codes[0] in refused
    people.post(f"{first}/not-paid", payments=[codes[0]], reason="户名不符")
    page = people.get(first)
    assert "银行未支付：户名不符" in page
    assert "其中1笔暂无对应流水" in page
    left = people.client.post(f"{first}/file", data={"form": "csv"}).get_data().decode("gb18030")
    assert [code in left for code in codes] == [False, True, False]

    people.post(f"{HERE}/orders/new", payments=[codes[0]])
    assert "共1笔，合计¥1,000.00" in people.get(f"{HERE}/orders/2")
    people.post(f"{HERE}/orders/2/sent")
    upload_statement(people, bank, OPENING - 500, P1=1_000, P2=2_000)
    for order in (1, 2):
        assert "暂无对应流水" not in people.get(f"{HERE}/orders/{order}")
    page = people.get(HERE)
    assert "流水均已核对" in page
    assert "¥86,500.00" in page


def test_undone_match_is_not_rematched_automatically(bank: Bank, client: Client) -> None:
    """The program takes ¥4,000 for the advance; finance knows that it is another sum, and one press more changes nothing."""
    bank.paid_advance()
    people = People(client).as_("finance")
    upload_statement(people, bank, OPENING, P1=4_000)
    assert "流水均已核对" in people.get(HERE)
    people.post(f"{HERE}/statements/1/1/undo", reason="是另一笔同额的款")
    people.post(f"{HERE}/match")
    page = people.get(f"{HERE}/lines")
    assert "¥4,000.00" in page
    assert "1笔流水待核对" in people.get(HERE)
