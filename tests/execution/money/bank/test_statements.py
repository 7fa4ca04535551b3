"""Bank lines are matched to postings automatically when certain, otherwise by staff."""

from __future__ import annotations

import io
from datetime import timedelta
from typing import TYPE_CHECKING

import pytest
from sqlalchemy import select

from builders.bank import NUMBERS, OWN, Bank, Entry, csv_of, name, refused
from builders.visitors import Visits
from micro_projects.community.inbox.models import Notification
from micro_projects.execution.money.bank import notifications
from micro_projects.execution.money.bank.differences import queries as difference_queries
from micro_projects.execution.money.bank.models import BankLine, PayingAccount
from micro_projects.execution.money.bank.orders import actions as order_actions
from micro_projects.execution.money.bank.statements import actions as statement_actions
from micro_projects.execution.money.bank.statements import match_actions, upload_parsing
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.lookups import list_undecided_lines
from support.people import People
from support.statements import record_statements

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.integration, pytest.mark.founded]
OPENING = Money.yuan(2_000_000)
ADVANCE = Money.yuan(-4_000)


def undecided(bank: Bank) -> list[Money]:
    return [row.line.amount for row in list_undecided_lines(bank.account.id)]


def get_latest_line(bank: Bank) -> BankLine:
    return db.session.scalars(select(BankLine).order_by(BankLine.id.desc())).first()  # type: ignore[return-value]


def decide_latest_line(bank: Bank, choice: str, reason: str = "看过回单") -> None:
    with begin_write() as now:
        match_actions.settle(
            bank.as_("finance"), bank.place, bank.account, get_latest_line(bank), choice, reason, now
        )
    bank.confirm_explanations()


@pytest.mark.fast
def test_line_with_payment_code_is_matched_automatically(bank: Bank) -> None:
    bank.paid_advance()
    bank.imported(csv_of([Entry(bank.today(), ADVANCE, text=f"转账 {bank.code}-P1")], OPENING))
    assert undecided(bank) == []
    query = select(Notification.url).where(Notification.msgid == notifications.SENT)
    notification_url = db.session.scalars(query).one()
    assert notification_url == f"/projects/{bank.code}/payments/1"


def test_line_without_code_matches_by_unique_name_and_amount(bank: Bank) -> None:
    bank.paid_advance()
    bank.imported(csv_of([Entry(bank.today(), ADVANCE, name(1))], OPENING))
    assert undecided(bank) == []


def test_equal_payments_without_code_need_manual_matching(bank: Bank) -> None:
    bank.to_execution()
    bank.advanced(2_000, 2_000).with_account().confirmed()
    sum_ = Money.yuan(-2_000)
    bank.imported(csv_of([Entry(bank.today(), sum_, name(1)), Entry(bank.today(), sum_, name(1))], OPENING))
    assert undecided(bank) == [sum_, sum_]
    first, second = (m.key for m in match_actions.open_movements(bank.account) if m.act == "pay")
    with refused("bank_reason_needed"):
        decide_latest_line(bank, first, " ")
    decide_latest_line(bank, first)
    assert undecided(bank) == [sum_]
    with refused("line_decided"):
        decide_latest_line(bank, second)


def test_manual_match_requires_equal_amount(bank: Bank) -> None:
    bank.paid_advance()
    bank.imported(csv_of([Entry(bank.today(), Money(-400_001), name(1))], OPENING))
    (key,) = (m.key for m in match_actions.open_movements(bank.account) if m.act == "pay")
    with refused("not_equal"):
        decide_latest_line(bank, key)
    decide_latest_line(bank, "other_money")
    assert undecided(bank) == []


def test_undoing_match_requires_reason(bank: Bank) -> None:
    bank.paid_advance()
    bank.imported(csv_of([Entry(bank.today(), ADVANCE, name(1))], OPENING))
    with refused("bank_reason_needed"), begin_write() as now:
        match_actions.undo_match(bank.as_("finance"), bank.place, get_latest_line(bank), "", now)
    with begin_write() as now:
        match_actions.undo_match(bank.as_("finance"), bank.place, get_latest_line(bank), "看错了", now)
    assert undecided(bank) == [ADVANCE]
    decide_latest_line(bank, "fee")


def test_undone_match_can_only_be_restored_manually(bank: Bank) -> None:
    """The program takes the line for the advance; finance knows better, and the same press says so no more."""
    bank.paid_advance()
    bank.imported(csv_of([Entry(bank.today(), ADVANCE, text=f"{bank.code}-P1")], OPENING))
    with begin_write() as now:
        match_actions.undo_match(
            bank.as_("finance"), bank.place, get_latest_line(bank), "是另一笔同额的款", now
        )
    with begin_write() as now:
        assert match_actions.match_lines(bank.as_("finance"), bank.place, bank.account, now) == 0
    assert undecided(bank) == [ADVANCE]
    key = next(m.key for m in match_actions.open_movements(bank.account) if m.act == "pay")
    decide_latest_line(bank, key, "查清楚了，就是这一笔")
    assert undecided(bank) == []


def test_replaced_account_keeps_open_lines_and_accepts_final_statement(bank: Bank, client: Client) -> None:
    """One line is undecided and the advance on its way when the account changes: both stay, in their own account."""
    bank.paid_advance()
    people, here = People(client), "/c/FT-LH/bank"
    bank.imported(csv_of([Entry(bank.today(), Money(-1_234), text="借款")], OPENING))
    old = bank.account
    new = {"holder": "莲花社区居委会", "bank": "农业银行莲花支行", "number": "62280000000099998888"}
    people.as_("finance").post(f"{here}/account", **new, bank_code="")
    assert bank.account.id != old.id
    page = people.get(here)
    assert "1笔流水待核对" in page
    assert "流水均已核对" not in page
    assert "借款" in people.get(f"{here}/lines")
    assert "核对1笔银行流水" in people.get("/desk")
    last = csv_of([Entry(bank.today(), ADVANCE, text=f"{bank.code}-P1")], OPENING - Money(1_234))
    sent = people.client.post(f"{here}/statements/new", data={"file": (io.BytesIO(last), "last.csv")})
    assert sent.status_code == 303
    assert get_latest_line(bank).account_id == old.id
    assert undecided_in(old) == [Money(-1_234)]
    people.post(f"{here}/statements/1/1", what="other_money", reason="看过回单")
    assert "流水均已核对" in people.get(here)


def undecided_in(account: PayingAccount) -> list[Money]:
    return [row.line.amount for row in list_undecided_lines(account.id)]


def test_grant_can_be_matched_manually(bank: Bank) -> None:
    bank.with_account()
    bank.imported(csv_of([Entry(bank.today(), OPENING, "区财政局")], Money(0)))
    (grant,) = (m for m in match_actions.open_movements(bank.account) if m.amount == OPENING)
    assert grant.act == "open"
    decide_latest_line(bank, grant.key)
    assert undecided(bank) == []


def test_batch_line_matches_entire_order(bank: Bank) -> None:
    bank.to_execution()
    bank.advanced(1_500, 2_500).with_account().confirmed()
    order = bank.ordered(1, 2)
    with begin_write() as now:
        order_actions.send_order(bank.as_("finance"), bank.place, order, now)
    bank.imported(csv_of([Entry(bank.today(), ADVANCE, text="代付 FT-LH-F1")], OPENING))
    assert undecided(bank) == []


def test_duplicate_statements_and_lines_are_not_imported_twice(bank: Bank) -> None:
    bank.with_account()
    days = [bank.today() - timedelta(days=n) for n in (3, 2, 1)]
    entry1, entry2, entry3 = (Entry(day, Money(-n), "甲", serial=f"S{n}") for n, day in enumerate(days, 1))
    first = csv_of([entry1, entry2], OPENING)
    bank.imported(first)
    with refused("known_statement"):
        bank.imported(first)
    with refused("nothing_new"):
        bank.imported(csv_of([entry1, entry2], OPENING, title="另一次下载"))
    overlapping = bank.imported(csv_of([entry2, entry3], OPENING - Money(1)))
    assert overlapping.repeated == Money(-2)
    assert undecided(bank) == [Money(-1), Money(-2), Money(-3)]


@pytest.mark.each_database
def test_statement_can_be_reimported_with_corrected_balances(bank: Bank, client: Client) -> None:
    bank.with_account()
    bank.imported(csv_of([Entry(bank.today() - timedelta(days=1), Money.yuan(-1))], Money.yuan(101)))
    people, file = People(client).as_("finance"), f"交易日期,金额,摘要\n{bank.today()},-5.00,手续费".encode()

    def has_gap(opening: int) -> bool:
        typed = {"opening": str(opening), "closing": str(opening - 5)}
        people.post("/c/FT-LH/bank/statements/new", file=(io.BytesIO(file), "a.csv"), **typed)
        db.session.rollback()
        return difference_queries.coverage(bank.place.path).gap_after is not None

    assert [has_gap(opening) for opening in (1_000, 100, 1_000, 100)] == [True, False, True, False]
    assert undecided(bank) == [Money.yuan(-1), Money.yuan(-5)]
    read = upload_parsing.read(file, bank.today(), Money.yuan(100), Money.yuan(95))
    ready = upload_parsing.prepare(bank.account, file, read.statements)
    with refused("known_statement"), begin_write() as now:
        statement_actions.import_statement(bank.as_("finance"), bank.place, bank.account, ready, now)


@pytest.mark.parametrize("afternoon", [-1, -2])
def test_two_statements_for_same_day_leave_no_gap(bank: Bank, afternoon: int) -> None:
    bank.with_account()
    held = Money.yuan(100)
    for n, (ago, yuan) in enumerate([(2, -1), (1, -1), (1, afternoon), (0, -1)]):
        entry = Entry(bank.today() - timedelta(days=ago), Money.yuan(yuan), serial=f"S{n}")
        bank.imported(csv_of([entry], held))
        held += entry.amount
        assert difference_queries.coverage(bank.place.path).gap_after is None


def test_a_statement_of_another_account_is_refused(bank: Bank) -> None:
    bank.with_account()
    entries = [Entry(bank.today(), Money(-1))]
    with refused("statement_of_other_account"):
        bank.imported(csv_of(entries, OPENING, title="账号：4000021209200009999"))


def test_returned_line_matches_once_payment_is_reversed(bank: Bank) -> None:
    """退汇: named when it comes in, matched once the ledger has taken the payment back."""
    bank.paid_advance()
    out = Entry(bank.today(), ADVANCE, text=f"{bank.code}-P1")
    back = Entry(bank.today(), -ADVANCE, name(1), NUMBERS[1], "退汇 户名不符")
    bank.imported(csv_of([out, back], OPENING))
    assert undecided(bank) == [-ADVANCE]
    (came_back,) = (row.line for row in list_undecided_lines(bank.account.id))
    assert came_back.returned_id is not None
    bank.taken_back()
    with begin_write() as now:
        assert match_actions.match_lines(bank.as_("finance"), bank.place, bank.account, now) == 1
    assert undecided(bank) == []


def test_counterparty_name_is_stored_encrypted(bank: Bank) -> None:
    bank.with_account()
    bank.imported(csv_of([Entry(bank.today(), Money(-1), "张三丰", "6222000011112222")], OPENING))
    stored_line = get_latest_line(bank)
    assert "张三丰".encode() not in stored_line.sealed
    assert stored_line.name_index is not None


@pytest.mark.each_database
def test_file_of_daily_statements_imports_each_line_once(bank: Bank) -> None:
    """The last day stands in it twice, with one more line the second time."""
    bank.with_account()
    days = [Entry(bank.today() - timedelta(days=30 - n), Money.yuan(n + 1), "某公司") for n in range(30)]
    files = [csv_of([entry], OPENING) for entry in days]
    files.append(csv_of([days[-1], Entry(days[-1].on, Money.yuan(77), "某公司")], OPENING))
    read = [
        statement
        for data in files
        for statement in upload_parsing.read(data, bank.today(), None, None).statements
    ]
    ready, by, place, account = (
        upload_parsing.prepare(bank.account, b"", read),
        bank.as_("finance"),
        bank.place,
        bank.account,
    )
    with record_statements() as executed, begin_write() as now:
        last = statement_actions.import_statement(by, place, account, ready, now)
    assert (last.number, last.repeated, last.whole) == (31, Money.yuan(30), True)
    assert sorted(undecided(bank)) == [Money.yuan(n) for n in (*range(1, 31), 77)]
    assert sum(sql.startswith("SELECT") for sql in executed) < 20
    with refused("known_statement"), begin_write() as now:
        statement_actions.import_statement(by, place, account, ready, now)


def test_file_of_daily_statements_skips_imported_days(bank: Bank) -> None:
    bank.with_account()
    days = [Entry(bank.today() - timedelta(days=3 - n), Money.yuan(n), "某公司") for n in (1, 2, 3)]
    files = [csv_of([entry], OPENING) for entry in days]
    read = [upload_parsing.read(data, bank.today(), None, None).statements[0] for data in files]

    def import_days(file: bytes, since: int, until: int) -> int:
        ready = upload_parsing.prepare(bank.account, file, read[since:until])
        with begin_write() as now:
            given = (bank.as_("finance"), bank.place, bank.account, ready, now)
            return statement_actions.import_statement(*given).number

    assert import_days(b"first", 0, 2) == 2
    assert import_days(b"second", 1, 3) == 3
    assert undecided(bank) == [Money.yuan(n) for n in (1, 2, 3)]
    with refused("nothing_new"):
        import_days(b"third", 0, 3)


def test_reentering_same_paying_account_does_not_duplicate_lines(bank: Bank, client: Client) -> None:
    """Finance corrects the name of the branch: at the bank it is the same account."""
    bank.to_execution().advanced(1_500, 2_500).with_account().confirmed()
    fee, people = Entry(bank.today(), Money(-500), text="手续费"), People(client).as_("finance")
    bank.imported(csv_of([fee], OPENING))
    people.post("/c/FT-LH/bank/account", holder="莲花社区居委会", bank="工商银行莲花北支行", number=OWN)
    bank.ordered(1, 2)
    people.post("/c/FT-LH/bank/orders/1/sent")
    file = csv_of([fee, Entry(bank.today(), ADVANCE, text="批量代付")], OPENING)
    people.post("/c/FT-LH/bank/statements/new", file=(io.BytesIO(file), "statement.csv"))
    assert "2笔流水待核对" in people.get("/c/FT-LH/bank")
    people.post("/c/FT-LH/bank/statements/2/2", what="FT-LH-F1", reason="看过回单")


def test_reentered_account_needs_statements_until_last_closing_day(bank: Bank, client: Client) -> None:
    people, here = People(client), "/c/FT-LH/bank"

    def enter_account(number: str) -> None:
        bank.clock.forward(timedelta(days=1))
        people.as_("finance").post(f"{here}/account", holder="莲花社区居委会", bank="工商银行", number=number)

    def upload_statement(opening: Money) -> None:
        file = csv_of([Entry(bank.today(), Money(-500), text="手续费")], opening)
        people.post(f"{here}/statements/new", file=(io.BytesIO(file), "a.csv"), account=str(again))

    def read_gap_status() -> tuple[bool, bool]:
        coverage = difference_queries.coverage(bank.place.path)
        return coverage.gap_after is not None, "尚需导入截至停用之日的对账单" in people.get(here)

    enter_account(OWN)
    enter_account(OWN)
    again = bank.account.id
    upload_statement(OPENING)
    assert read_gap_status() == (False, False)
    enter_account("44000000000000000009")
    assert read_gap_status() == (True, True)
    upload_statement(OPENING - Money(500))
    assert read_gap_status() == (False, False)


@pytest.mark.each_database
@pytest.mark.parametrize(
    ("first", "told"),
    [("账号", {"收(付)方名称": ""}), ("本方账号", {"收(付)方名称": ""}), ("账号", {})],
)
def test_line_first_imported_without_counterparty_is_not_duplicated(
    bank: Bank, first: str, told: dict[str, str]
) -> None:
    bank.paid_advance()
    day = bank.today()
    first_csv = f"{first},交易日,借方金额,贷方金额,余额,收(付)方名称,收(付)方账号\n{OWN},{day},25,,975,供电局,75590001\n"
    read = upload_parsing.read(first_csv.encode(), day, None, None, {"收(付)方账号": "", **told})
    ready = upload_parsing.prepare(bank.account, first_csv.encode(), read.statements)
    with begin_write() as now:
        statement_actions.import_statement(bank.as_("finance"), bank.place, bank.account, ready, now)
    both = f"{first_csv}{OWN},{day},25,,950,供电局,75590001\n".encode()
    assert (
        upload_parsing.count_imported_lines(
            bank.account, upload_parsing.read(both, day, None, None).statements
        )
        == 1
    )
    assert bank.imported(both).repeated == Money.yuan(-25)
    assert undecided(bank) == [Money.yuan(-25)] * 2


def test_stale_form_cannot_undo_newer_match(bank: Bank) -> None:
    bank.paid_advance()
    bank.imported(csv_of([Entry(bank.today(), ADVANCE, name(1))], OPENING))
    at, visits = f"/c/{bank.place.code}/bank/statements/1/1/undo", Visits(bank.app, bank.clock)
    tab = visits.opens("finance", at)
    visits.presses("finance", at, "/undo", reason="对错了")
    decide_latest_line(
        bank, next(m.key for m in match_actions.open_movements(bank.account) if m.act == "pay")
    )
    assert (
        read_refusal(visits.presses("finance", tab, "/undo", 409, reason="不是这笔")) == "changed_since_shown"
    )
    assert undecided(bank) == []
