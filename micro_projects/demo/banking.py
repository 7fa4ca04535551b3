"""Demo steps for banking (X7): account checks, payment orders and statement matching."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date

from micro_projects.community.places import queries as place_queries
from micro_projects.demo.casting import Cast
from micro_projects.demo.executing import FIRMS, Work
from micro_projects.demo.founding import COMMUNITY
from micro_projects.demo.stage import Stage
from micro_projects.execution.money.bank.rules import Movement
from micro_projects.execution.money.bank.statements import ledger_queries
from micro_projects.execution.money.bank.statements import queries as statement_queries
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.formatting import ZONE

OWN = "4000000000000000888"
NUMBERS = {login: f"75590000000000{n}0001" for n, login in enumerate(FIRMS, 1)}
CONTRIBUTOR = "7559000000000900002"
HEADINGS = "交易日期,借方金额,贷方金额,余额,对方户名,摘要,用途,流水号"
FEE = Money(1_500)
CODES = {
    "item": "民生微实事项目经费",
    "functional": "2120399",
    "economic": "50502",
    "department": "30299",
}


def open_paying_account(stage: Stage) -> None:
    """Demo step: register the account from which the community pays."""
    stage.by("finance").submit(
        f"/c/{stage.cast.code}/bank/account",
        holder=f"{stage.cast.name}民生微实事专户",
        bank="示范银行青禾支行",
        number=OWN + stage.cast.number,
        bank_code="000000000000",
    )


def open_accounts(stage: Stage, works: Sequence[Work]) -> None:
    """Demo step: register the community's and contractors' bank accounts, and have finance verify the latter."""
    finance = stage.by("finance")
    open_paying_account(stage)
    year = works[0].code.rpartition("-")[0].rpartition("-")[2]
    page = finance.submit(f"/c/{COMMUNITY}/{year}/money/codes", "/codes", **CODES)
    stage.step("X7", "财务照预算批复填写拨款的预算科目", page)
    for login in sorted({work.contractor for work in works}):
        name, credit_code, _address, phone, *_ = FIRMS[login]
        stage.by(login).submit(
            "/contractor/account", holder=name, bank="示范银行工业路支行", number=NUMBERS[login]
        )
        page = finance.submit(
            f"/contractors/{credit_code}/account", "/account", called=phone, heard=NUMBERS[login]
        )
        stage.step("X7", "财务回拨电话，核实收款账户", page)


def open_contributors(stage: Stage, work: Work, name: str) -> None:
    """Demo step: register and verify a contributor's bank account for refunds."""
    page = f"/projects/{work.code}/sources/1/account"
    stage.by("worker1").submit(page, holder=name, bank="示范银行莲花支行", number=CONTRIBUTOR)
    checked = stage.by("finance").submit(f"{page}/check", "/check", heard=CONTRIBUTOR)
    stage.step("X7", f"财务回拨电话，核实{name}的收款账户", checked)


def hand_over(stage: Stage) -> None:
    """Demo step: send the released payments to the bank in one order and import the resulting statement."""
    send_order(stage)
    bring_statement(stage)


def send_order(stage: Stage) -> None:
    """Demo step: send the released payments to the bank in one order."""
    finance = stage.by("finance")
    page = finance.submit(f"/c/{stage.cast.code}/bank/orders/new", "/new")
    page = finance.submit(page.link("/sent"), "/sent")
    stage.step("X7", "付款单交给银行", page)


def bring_statement(stage: Stage, fee: Money = ZERO) -> None:
    """Demo step: import a generated bank statement and match the lines without a payment code.

    A `fee` is left unmatched, to demonstrate a discrepancy.
    """
    finance = stage.by("finance")
    today = stage.clock.at.astimezone(ZONE).date()
    with stage.app.app_context():
        file, without_code = _build_statement_csv(stage.cast, today, fee)
    preview = finance.submit(
        f"/c/{stage.cast.code}/bank/statements/new",
        "/new",
        files={"file": ("statement.csv", file, "text/csv")},
    )
    page = finance.send(preview, "/new")
    stage.step("X7", "导入银行对账单，逐笔核对", page)
    for number, movement in without_code:
        finance.submit(f"{page.path}/{number}", what=movement.key, reason="与拨款通知书核对一致。")


def confirm_receipts(stage: Stage, works: Sequence[Work]) -> None:
    """Demo step: have each contractor confirm the payments that a statement shows."""
    for work in works:
        contractor = stage.by(work.contractor)
        for number in range(1, work.payments + 1):
            page = contractor.get(f"/projects/{work.code}/payments/{number}")
            if any(form.action.endswith("/received") for form in page.forms):
                contractor.send(page, "/received")


def _build_statement_csv(cast: Cast, today: date, fee: Money) -> tuple[bytes, list[tuple[int, Movement]]]:
    """Build the demo's CSV bank statement from the ledger.

    Return the file and (line number, ledger movement) for each line without a payment code.
    """
    place = place_queries.place(cast.code)
    last = next(iter(statement_queries.statements(place.id, limit=1)), None)
    balance = last.closing if last else ZERO
    movements = sorted(
        ledger_queries.movements(place.path), key=lambda movement: movement.on if not movement.code else today
    )
    rows = []
    without_code = []
    for number, movement in enumerate(movements, 1):
        balance += movement.amount
        if not movement.code:
            without_code.append((number, movement))
        debit, credit = (-movement.amount, ZERO) if movement.amount < ZERO else (ZERO, movement.amount)
        on = today if movement.code else movement.on
        rows.append(
            _format_csv_row(on, debit, credit, balance, "转账", movement.code, f"{today:%Y%m%d}{number:03d}")
        )
    if fee:
        rows.append(_format_csv_row(today, fee, ZERO, balance - fee, "账户管理费", "", f"{today:%Y%m%d}900"))
    return "\n".join([f"账号：{OWN}{cast.number}", HEADINGS, *rows]).encode("gb18030"), without_code


def _format_csv_row(
    on: date, debit: Money, credit: Money, balance: Money, text: str, code: str, serial: str
) -> str:
    """Format one CSV line of the demo's bank statement."""
    return f"{on},{debit.plain()},{credit.plain()},{balance.plain()},,{text},{code},{serial}"
