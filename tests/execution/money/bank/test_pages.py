"""The bank pages, from confirming an account to printing a receipt."""

from __future__ import annotations

import io
import re
from typing import TYPE_CHECKING

import pytest
from sqlalchemy import select

from builders.bank import NUMBERS, OWN, Bank, Entry, csv_of, name
from builders.page_navigation import PageNavigator
from builders.projects import credit
from builders.visitors import Visits
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from support.founded import PASSWORD
from support.statements import record_statements

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]
OPENING = Money.yuan(2_000_000)
HERE = "/c/FT-LH/bank"


def signed_in(client: Client, login: str) -> Client:
    client.post("/sign-out")
    client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})
    return client


def text(client: Client, path: str, status: int = 200) -> str:
    answer = client.get(path)
    assert answer.status_code == status, path
    return re.sub(r"\?v=\w+", "", answer.get_data(as_text=True))  # a file's fingerprint may hold any digits


def upload(client: Client, data: bytes, **more: str):  # type: ignore[no-untyped-def]
    file = (io.BytesIO(data), "statement.csv")
    return client.post(f"{HERE}/statements/new", data={"file": file, **more})


def test_payment_flow_from_account_entry_to_receipt(bank: Bank, client: Client) -> None:
    bank.to_execution().paid("advance", 4_000)
    payment = f"/projects/{bank.code}/payments/1"
    contractor = signed_in(client, "contractor1")
    assert "填写本单位收款账户" in text(contractor, "/desk")
    account = {"holder": name(1), "bank": "建设银行青禾支行", "number": NUMBERS[1], "bank_code": ""}
    assert contractor.post("/contractor/account", data=account | {"holder": "张三"}).status_code == 422
    assert contractor.post("/contractor/account", data=account).status_code == 303
    shown = text(contractor, "/contractor/account")
    assert "尾号1111" in shown
    assert NUMBERS[1] not in shown

    finance = signed_in(client, "finance")
    assert "1笔款项无法支付" in text(finance, "/desk")
    own = {"holder": "莲花社区居委会", "bank": "工商银行莲花支行", "number": OWN, "bank_code": "102584000002"}
    assert finance.post(f"{HERE}/account", data=own).status_code == 303
    assert "回拨电话" in text(finance, "/desk")
    call = f"/contractors/{credit(1)}/account"
    assert finance.post(call, data={"called": "0000-1", "heard": NUMBERS[2]}).status_code == 422
    assert finance.post(call, data={"called": "0000-1", "heard": NUMBERS[1]}).status_code == 303

    assert "将1笔款项提交银行" in text(finance, "/desk")
    assert "尚未支付" in text(finance, payment)
    assert finance.post(f"{HERE}/orders/new", data={"payments": f"{bank.code}-P1"}).status_code == 303
    page = text(finance, f"{HERE}/orders/1")
    assert NUMBERS[1] not in page
    downloads = re.findall(r'<form [^>]*/orders/1/file"[^>]*>', page)
    assert [("data-once" in form) for form in downloads] == [False] * 4  # the page stays: each works again
    file = finance.post(f"{HERE}/orders/1/file", data={"form": "csv"})
    assert NUMBERS[1] in file.get_data().decode("gb18030")
    assert file.headers["Cache-Control"] == "no-store"
    assert finance.post(f"{HERE}/orders/1/sent").status_code == 303

    data = csv_of([Entry(bank.today(), Money.yuan(-4_000), text=f"{bank.code}-P1")], OPENING)
    assert upload(finance, data).status_code == 303
    assert "已匹配" in text(finance, f"{HERE}/statements/1")
    assert "银行" in text(finance, payment)

    contractor = signed_in(client, "contractor1")
    assert "确认收到" in text(contractor, payment)
    assert contractor.post(f"{payment}/received").status_code == 303
    receipt = contractor.get(f"{payment}/receipt.pdf")
    assert receipt.mimetype == "application/pdf"
    assert receipt.get_data()[:5] == b"%PDF-"


def test_only_finance_sees_a_confirmed_number_in_full_and_is_audited(bank: Bank, client: Client) -> None:
    bank.to_execution().entered()
    call = f"/contractors/{credit(1)}/account"
    reveal = f"{call}/number"
    finance = signed_in(client, "finance")
    assert finance.post(reveal).status_code == 409
    assert finance.post(call, data={"called": "0000-1", "heard": NUMBERS[1]}).status_code == 303
    page = text(finance, call)
    assert reveal in page
    assert NUMBERS[1] not in page

    shown = finance.post(reveal)
    assert NUMBERS[1] in shown.text
    assert "no-store" in shown.headers["Cache-Control"]
    assert signed_in(client, "worker1").post(reveal).status_code == 403
    assert len(db.session.scalars(select(AuditEntry).filter_by(act="bank.reveal_account")).all()) == 1


def test_invalid_statement_reports_lines_and_imports_nothing(bank: Bank, client: Client) -> None:
    bank.with_account()
    finance = signed_in(client, "finance")
    answer = upload(finance, "日期,支出,收入,余额\n2026-03-05,x,,1\n昨天,1,,1\n".encode())
    page = answer.get_data(as_text=True)
    assert answer.status_code == 422
    assert "第 2 行：" in page
    assert "第 3 行：" in page
    assert upload(finance, b"<!DOCTYPE x><a/>").status_code == 422
    assert "尚未导入对账单" in text(finance, HERE)


def test_statement_is_previewed_before_import(bank: Bank, client: Client) -> None:
    bank.with_account()
    finance = signed_in(client, "finance")
    entry = Entry(bank.today(), Money.yuan(-4_000), "青禾一号工程有限公司", text="预付款")
    page = upload(finance, csv_of([entry], OPENING), look="1").get_data(as_text=True)
    assert "尚未导入" in page
    assert "青禾一号工程有限公司" in page
    assert "尚未导入对账单" in text(finance, HERE)
    token = re.search('name="token" value="([^"]+)"', page)[1]
    done = finance.post(f"{HERE}/statements/new", data={"token": token})
    assert done.headers["Location"].endswith("/statements/1")
    assert finance.post(f"{HERE}/statements/new", data={"token": token}).status_code in (404, 409)
    again = upload(finance, csv_of([entry], OPENING), look="1").get_data(as_text=True)
    assert re.search(r"此前已导入</dt>\s*<dd[^>]*>1<", again)
    assert "交易日期" in finance.get(f"{HERE}/statements/sample.csv").get_data(as_text=True)


def test_public_reconciliation_shows_differences_without_payees(bank: Bank, client: Client) -> None:
    public = "/c/FT-LH/2026/bank"
    assert "暂时无法核对" in text(client, public)
    bank.paid_advance()
    bank.pass_days(8)
    bank.imported(csv_of([Entry(bank.today(), Money(-1234), "张三丰", "6222000011112222", "借款")], OPENING))
    page = text(client, public)
    assert "有3笔不一致" in page  # the grant, the advance, and what the ledger does not know
    assert "¥12.34" in page
    assert "预付款" not in page
    for private in ("张三丰", "2222", "借款"):
        assert private not in page
    assert "张三丰" in text(signed_in(client, "finance"), f"{HERE}/lines")
    assert "张三丰" not in text(signed_in(client, "auditor"), f"{HERE}/lines")


def test_bank_pages_refuse_other_roles_and_communities(bank: Bank, client: Client) -> None:
    bank.paid_advance().ordered(1)
    for login in ("worker1", "contractor1", "resident01", "worker9"):
        other = signed_in(client, login)
        for path in (HERE, f"{HERE}/orders/1", f"{HERE}/lines", f"{HERE}/orders/new"):
            assert other.get(path).status_code == 403, (login, path)
        assert other.post(f"{HERE}/orders/1/file", data={"form": "csv"}).status_code == 403
    auditor = signed_in(client, "auditor")
    assert auditor.get(f"{HERE}/orders/1").status_code == 200
    assert auditor.post(f"{HERE}/orders/1/file", data={"form": "csv"}).status_code == 403


def test_query_count_does_not_grow_with_bank_lines(bank: Bank, client: Client) -> None:
    bank.paid_advance()
    finance = signed_in(client, "finance")
    query_counts = []
    for count in (1, 25):
        entries = [Entry(bank.today(), Money(-n), "甲", serial=f"{count}-{n}") for n in range(1, count + 1)]
        bank.imported(csv_of(entries, OPENING))
        for path in (f"{HERE}/lines", "/c/FT-LH/2026/bank"):
            finance.get(path)
            with record_statements() as statements:
                text(finance, path)
            query_counts.append(len(statements))
    assert query_counts[:2] == query_counts[2:]
    assert max(query_counts) <= 12


def test_monthly_reconciliation_is_disclosed_once_with_difference_count(bank: Bank) -> None:
    bank.paid_advance()
    bank.pass_days(45)
    query = select(LogEntry.sentence_facts).where(LogEntry.kind == "bank.reconciled").order_by(LogEntry.index)
    facts = db.session.scalars(query).all()
    assert facts
    assert '"count":2' in facts[-1]  # the grant and the advance: no statement came
    bank.pass_days(1)
    assert len(db.session.scalars(query).all()) == len(facts)


def test_unknown_columns_can_be_mapped_manually(bank: Bank, client: Client) -> None:
    bank.with_account()
    finance, day = signed_in(client, "finance"), bank.today().isoformat()
    lines = f"哪天,付了,收了,余额,对方户名,摘要,网点\n{day},4000.00,,96000.00,青禾一号工程有限公司,预付款,莲花支行\n"
    page = upload(finance, lines.encode(), look="1").get_data(as_text=True)
    assert "指定各列内容" in page
    token = re.search('name="token" value="([^"]+)"', page)[1]
    column_mapping = {"heading": ["哪天", "付了", "收了", "网点"], "column": ["on", "out", "in", ""]}
    page = finance.post(f"{HERE}/statements/new", data={"token": token, "look": "1", **column_mapping}).text
    assert "¥4,000.00" in page
    assert "以下列的列名无法识别" not in page
    done = finance.post(f"{HERE}/statements/new", data={"token": token, **column_mapping})
    assert done.headers["Location"].endswith("/statements/1")


def test_stale_form_cannot_reject_newer_account(bank: Bank, client: Client) -> None:
    bank.to_execution().entered()
    people = PageNavigator(client).as_("finance")
    stale = people.follow("/desk", "回拨电话", "核实不通过")
    assert "尾号1111" in stale.heading
    bank.entered(1, NUMBERS[2])
    assert "已被新登记的账户（尾号2222）替换" in people.send(stale, status=409, reason="对方不知道").text
    form = people.follow("/desk", "回拨电话", "核实不通过")
    message = "尾号2222的账户未通过核实电话没有人接"
    assert message in people.send(form, reason="电话没有人接").text
    assert message in people.as_("contractor1").follow("/desk", "填写本单位收款账户").text
    bank.entered()
    assert "未通过核实" not in people.get("/contractor/account")


def test_cancelled_or_rejected_order_frees_its_payments(bank: Bank, client: Client) -> None:
    bank.paid_advance().ordered(1)
    people = PageNavigator(client).as_("finance")
    assert "作废理由列错了" in people.send(people.follow(f"{HERE}/orders/1", "作废"), reason="列错了").text
    bank.ordered(1)
    form = people.follow(people.send(people.follow(f"{HERE}/orders/2", "已提交银行")), "银行未支付")
    assert "所列款项银行均未支付" in people.send(form, payments=f"{bank.code}-P1", reason="余额不足").text
    assert "将1笔款项提交银行" in people.get("/desk")


def test_rematching_reports_new_match_count(bank: Bank, client: Client) -> None:
    bank.to_execution().with_account()
    bank.imported(csv_of([Entry(bank.today(), Money.yuan(-4_000), text=f"{bank.code}-P1")], OPENING))
    people = PageNavigator(client).as_("finance")
    page = people.send(people.open(f"{HERE}/lines"), "/match")
    assert "无新增匹配" in page.text
    bank.paid("advance", 4_000)
    page = people.send(page, "/match")
    assert "新匹配1笔" in page.text
    assert "流水均已核对" in page.text


def test_receipt_is_unavailable_after_bank_match_is_undone(bank: Bank, client: Client) -> None:
    out = Entry(bank.paid_advance().today(), Money.yuan(-4_000), text=f"{bank.code}-P1")
    bank.imported(csv_of([out], Money.yuan(90_000)))
    people, page = Visits(bank.app, bank.clock), f"/projects/{bank.code}/payments/1"
    people.sends("contractor1", f"{page}/received")
    assert "收款收据" in people.sees("", page)
    people.sends("finance", "/c/FT-LH/bank/statements/1/1/undo", reason="对错了")
    assert "收款收据" not in people.sees("", page)
    assert "已到账：银行" not in people.sees("", page)
    assert client.get(f"{page}/receipt.pdf").status_code == 404
