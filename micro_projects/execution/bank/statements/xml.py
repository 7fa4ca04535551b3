"""Pure parser for ISO 20022 camt.053 bank statements, versions .02 and later.

https://www.iso20022.org/iso-20022-message-definitions (BankToCustomerStatement)
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from datetime import date
from decimal import Decimal

from micro_projects.execution.bank.rules import digits, says_sent_back
from micro_projects.execution.bank.statements.columns import MOST
from micro_projects.execution.bank.statements.csv import ZERO_LINES
from micro_projects.execution.bank.statements.rules import Line, Read, Statement, add_up
from micro_projects.execution.bank.statements.xml_reading import Element, parse
from micro_projects.kernel import text
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.tables import Note
from micro_projects.tables.reading import TOO_MANY_ROWS
from micro_projects.tables.rows import Fault
from micro_projects.tables.workbook import LARGEST, TOO_BIG

NAMESPACE = "urn:iso:std:iso:20022:tech:xsd:camt.053.001."
VERSIONS = tuple(f"{number:02}" for number in range(2, 100))
"""Later versions only add elements, and the balance check catches a misreading."""
NOT_CAMT = Refusal(
    "not_camt",
    N_("这个 XML 文件不是对账单（camt.053），没有导入。"),
    N_("请在网银里下载“账户对账单”，格式选 camt.053 或 CSV。"),
    422,
)
INTRADAY = Refusal(
    "intraday_report",
    N_("这是当日的账户报告（camt.052），不是对账单，没有导入。"),
    N_("请在网银里下载“账户对账单”，格式选 camt.053；没有的话，选 Excel 或 CSV。"),
    422,
)
NO_ACCOUNT = Refusal(
    "statement_without_account",
    N_("对账单里没有账号，看不出是哪个账户的，没有导入。"),
    N_("请在网银里重新下载这个账户的对账单。"),
    422,
)
BAD_AMOUNT = N_("“%(typed)s”不是人民币金额。")
BAD_DATE = N_("日期“%(typed)s”读不出来。")
NO_BALANCE = N_("对账单缺少期初或期末余额。")
NO_OPENING = N_("对账单缺少期初余额（OPBD）。")
NO_CLOSING = N_("对账单缺少期末余额（CLBD）。")
_MOST_FEN = 10**15
_ENTRY = re.compile(rb"<(?:\w+:)?Ntry[\s>]")


class _Wrong(Exception):  # noqa: N818 - becomes a line of the answer
    def __init__(self, at: Element, why: str, typed: str = "") -> None:
        """Record an error at element `at` of an XML bank statement: `why` is the message, `typed` the offending
        text.
        """
        super().__init__(why)
        self.fault = Fault(at.line, why, {"typed": typed[:40]})


def read(data: bytes) -> Read:
    """Parse a camt.053 file into statements, oldest first, or into faults.

    Raises `Refused` if it is too large, not camt.053 or unbalanced.
    """
    require(len(data) <= LARGEST, TOO_BIG, most=LARGEST // 1024 // 1024)
    entries = len(_ENTRY.findall(data.replace(b"\0", b"")))
    require(entries <= MOST, TOO_MANY_ROWS, rows=entries, most=MOST)
    namespace, root = parse(data)
    require("camt.052" not in namespace, INTRADAY)
    require(namespace.removeprefix(NAMESPACE) in VERSIONS, NOT_CAMT)
    found, faults, zero = [], [], []
    for statement in root.all("BkToCstmrStmt/Stmt"):
        lines: list[Line] = []
        for entry in statement.all("Ntry"):
            try:
                lines += _lines(entry)
            except _Wrong as wrong:
                faults.append(wrong.fault)
        zero += [str(line.line) for line in lines if not line.amount]
        try:
            found.append(_statement(statement, [line for line in lines if line.amount]))
        except _Wrong as wrong:
            faults.append(wrong.fault)
    if faults:
        return Read(faults=tuple(sorted(faults, key=lambda fault: fault.line)))
    require(found, NOT_CAMT)
    for one in found:
        require(re.search("[0-9]{4}", one.account), NO_ACCOUNT)
        add_up(one)
    notes = (Note(ZERO_LINES, {"rows": "、".join(zero)}),) if zero else ()
    return Read(tuple(sorted(found, key=lambda one: (one.since, one.until))), notes=notes)


def _statement(of: Element, lines: list[Line]) -> Statement:
    """Build a `Statement` from a ``Stmt`` element and its parsed lines.

    Raises `_Wrong` if a balance is missing or invalid.
    """
    opening, closing = _balances(list(of.all("Bal")))
    if opening is None or closing is None:
        raise _Wrong(of, NO_BALANCE if opening is closing else NO_OPENING if opening is None else NO_CLOSING)
    days = [line.on for line in lines]
    ends = _day(closing, "Dt/Dt", "Dt/DtTm")
    unsaid = re.match(r"$|[01]\d{3}-", of.said("FrToDt/FrDtTm"))  # dates before 2000 are placeholders
    since = ends if unsaid else _day(of, "FrToDt/FrDtTm")
    return Statement(
        tuple(sorted(lines, key=lambda line: line.on)),
        _amount(opening),
        _amount(closing),
        min([*days, ends, since]),
        max([*days, ends]),
        digits(of.said("Acct/Id/Othr/Id", "Acct/Id/IBAN")),
    )


def _balances(given: list[Element]) -> tuple[Element | None, Element | None]:
    """Return the (opening, closing) balance elements, falling back to interim balances; None where missing."""
    by_kind = {balance.said("Tp/CdOrPrtry/Cd"): balance for balance in reversed(given)}
    interim = [balance for balance in given if balance.said("Tp/CdOrPrtry/Cd") == "ITBD"]
    opening = by_kind.get("OPBD", by_kind.get("PRCD"))
    closing = by_kind.get("CLBD")
    if opening is None and interim:
        opening = interim.pop(0)
    return opening, closing or (interim[-1] if interim else None)


def _amount(of: Element, default: Element | None = None) -> Money:
    """Return a camt.053 bank statement element's signed amount (positive is incoming), taking the direction from
    `default` if it has none.

    Raises `_Wrong` unless it is CNY in whole fen.
    """
    said = next(iter([*of.all("Amt"), *of.all("AmtDtls/TxAmt/Amt")]), None)
    if said is None:
        raise _Wrong(of, BAD_AMOUNT)
    try:
        fen = Decimal(said.text) * 100
        whole = int(fen) if 0 <= fen < _MOST_FEN else -1
    except (ArithmeticError, ValueError) as wrong:
        raise _Wrong(said, BAD_AMOUNT, said.text) from wrong
    if whole != fen or said.attributes.get("Ccy") != "CNY":
        raise _Wrong(said, BAD_AMOUNT, f"{said.attributes.get('Ccy', '')} {said.text}")
    way = of.said("CdtDbtInd") or (default.said("CdtDbtInd") if default else "")
    if way not in ("CRDT", "DBIT"):
        raise _Wrong(of, BAD_AMOUNT, f"{way} {said.text}")
    return Money(whole if way == "CRDT" else -whole)


def _day(of: Element, *paths: str) -> date:
    """Parse the first date found at one of `paths`. Raises `_Wrong` if it is missing, invalid or a placeholder."""
    typed = of.said(*paths)
    try:
        day = date.fromisoformat(typed[:10])
    except ValueError as wrong:
        raise _Wrong(of, BAD_DATE, typed) from wrong
    if not 2000 <= day.year < 2200:  # a placeholder for "no date"
        raise _Wrong(of, BAD_DATE, typed)
    return day


def _lines(entry: Element) -> Iterator[Line]:
    """Yield the bank statement lines of a camt.053 entry (``Ntry``): one per transaction if a batch itemises its
    amounts, otherwise one; none unless it is booked.
    """
    if entry.said("Sts/Cd", "Sts") != "BOOK":
        return
    on, whole = _day(entry, "BookgDt/Dt", "BookgDt/DtTm", "ValDt/Dt", "ValDt/DtTm"), _amount(entry)
    details = list(entry.all("NtryDtls/TxDtls"))
    if len(details) > 1 and all(any([*d.all("Amt"), *d.all("AmtDtls/TxAmt/Amt")]) for d in details):
        amounts = [_amount(detail, entry) for detail in details]
        if Money.sum(amounts) == whole:
            for detail, amount in zip(details, amounts, strict=True):
                yield _line(entry, detail, on, amount)
            return
    yield _line(entry, details[0] if len(details) == 1 else None, on, whole)


def _line(entry: Element, detail: Element | None, on: date, amount: Money) -> Line:
    """Build a `Line` with counterparty, memo and serial number from an entry and its optional transaction details."""
    of = detail or entry
    other = "Cdtr" if amount < Money(0) else "Dbtr"
    words = [
        entry.said("AddtlNtryInf"),
        *(one.text for one in of.all("RmtInf/Ustrd")),
        of.said("AddtlTxInf"),
        of.said("Refs/EndToEndId"),
        of.said("RtrInf/AddtlInf"),
    ]
    returned = entry.said("RvslInd") == "true" or any(of.all("RtrInf"))
    said = text.clean_line(" ".join(dict.fromkeys(word for word in words if word)))
    return Line(
        of.line,
        on,
        amount,
        name=text.clean_line(of.said(f"RltdPties/{other}/Nm", f"RltdPties/{other}/Pty/Nm")),
        number=digits(of.said(f"RltdPties/{other}Acct/Id/Othr/Id", f"RltdPties/{other}Acct/Id/IBAN")),
        text=said,
        serial=text.clean_line(of.said("Refs/AcctSvcrRef") or entry.said("AcctSvcrRef", "NtryRef")),
        sent_back=amount > Money(0) and (returned or says_sent_back(said)),
    )
