"""Pure parser for ISO 20022 camt.053 bank statements, versions .02 and later.

https://www.iso20022.org/iso-20022-message-definitions (BankToCustomerStatement)
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from datetime import date
from decimal import Decimal

from micro_projects.execution.money.bank.rules import digits, says_sent_back
from micro_projects.execution.money.bank.statements.columns import MOST
from micro_projects.execution.money.bank.statements.csv import ZERO_LINES
from micro_projects.execution.money.bank.statements.rules import (
    ParseResult,
    Statement,
    StatementLine,
    require_balanced,
)
from micro_projects.execution.money.bank.statements.xml_parser import Element, parse
from micro_projects.kernel import text
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.tables import Note, html_tables
from micro_projects.tables.reading import TOO_MANY_ROWS
from micro_projects.tables.rows import Fault
from micro_projects.tables.workbook import LARGEST, TOO_BIG

NAMESPACE = "urn:iso:std:iso:20022:tech:xsd:camt.053.001."
VERSIONS = tuple(f"{number:02}" for number in range(2, 100))
"""Later versions only add elements, and the balance check catches a misreading."""
NOT_CAMT = Refusal(
    "not_camt",
    N_("该 XML 文件不是对账单（camt.053），未导入。"),
    N_("请从网银下载 camt.053 或 CSV 格式的“账户对账单”。"),
    422,
)
INTRADAY = Refusal(
    "intraday_report",
    N_("该文件为当日账户报告（camt.052），不是对账单，未导入。"),
    N_("请从网银下载 camt.053 格式的“账户对账单”；如无此格式，请选择 Excel 或 CSV。"),
    422,
)
NO_ACCOUNT = Refusal(
    "statement_without_account",
    N_("对账单缺少账号，无法确定所属账户，未导入。"),
    N_("请从网银重新下载该账户的对账单。"),
    422,
)
BAD_AMOUNT = N_("“%(typed)s”不是人民币金额。")
BAD_DATE = N_("无法识别日期“%(typed)s”。")
NO_BALANCE = N_("对账单缺少期初或期末余额。")
NO_OPENING = N_("对账单缺少期初余额（OPBD）。")
NO_CLOSING = N_("对账单缺少期末余额（CLBD）。")
_MOST_FEN = 10**15
_ENTRY = re.compile(rb"<(?:\w+:)?Ntry[\s>]")


class _InvalidElement(Exception):  # noqa: N818 - becomes a line of the answer
    def __init__(self, at: Element, why: str, typed: str = "") -> None:
        """`at` is the faulty element, `why` the message and `typed` the offending text."""
        super().__init__(why)
        self.fault = Fault(at.line, why, {"typed": typed[:40]})


def is_xml(data: bytes) -> bool:
    """Return whether a file is XML other than a table saved as a web page."""
    start = data[:2000].replace(b"\0", b"").lstrip(b"\xef\xbb\xbf\xff\xfe \r\n\t")
    return start.startswith(b"<") and not html_tables.is_markup(start.decode("latin-1"))


def read(data: bytes) -> ParseResult:
    """Parse a camt.053 file into statements, oldest first, or into faults."""
    require(len(data) <= LARGEST, TOO_BIG, most=LARGEST // 1024 // 1024)
    entries = len(_ENTRY.findall(data.replace(b"\0", b"")))
    require(entries <= MOST, TOO_MANY_ROWS, rows=entries, most=MOST)
    namespace, root = parse(data)
    require("camt.052" not in namespace, INTRADAY)
    require(namespace.removeprefix(NAMESPACE) in VERSIONS, NOT_CAMT)
    statements = []
    faults = []
    zero_lines = []
    for statement in root.all("BkToCstmrStmt/Stmt"):
        lines: list[StatementLine] = []
        for entry in statement.all("Ntry"):
            try:
                lines += _parse_entry(entry)
            except _InvalidElement as error:
                faults.append(error.fault)
        zero_lines += [str(line.line) for line in lines if not line.amount]
        try:
            statements.append(_parse_statement(statement, [line for line in lines if line.amount]))
        except _InvalidElement as error:
            faults.append(error.fault)
    if faults:
        return ParseResult(faults=tuple(sorted(faults, key=lambda fault: fault.line)))
    require(statements, NOT_CAMT)
    for parsed in statements:
        require(re.search("[0-9]{4}", parsed.account), NO_ACCOUNT)
        require_balanced(parsed)
    notes = (Note(ZERO_LINES, {"rows": "、".join(zero_lines)}),) if zero_lines else ()
    return ParseResult(
        tuple(sorted(statements, key=lambda parsed: (parsed.since, parsed.until))), notes=notes
    )


def _parse_statement(element: Element, lines: list[StatementLine]) -> Statement:
    """Parse a `Stmt` element. Raises `_InvalidElement` if a balance is missing or invalid."""
    opening, closing = _find_balances(list(element.all("Bal")))
    if opening is None or closing is None:
        raise _InvalidElement(
            element, NO_BALANCE if opening is closing else NO_OPENING if opening is None else NO_CLOSING
        )
    days = [line.on for line in lines]
    ends = _parse_date(closing, "Dt/Dt", "Dt/DtTm")
    lacks_start = re.match(
        r"$|[01]\d{3}-", element.find_text("FrToDt/FrDtTm")
    )  # dates before 2000 are placeholders
    since = ends if lacks_start else _parse_date(element, "FrToDt/FrDtTm")
    return Statement(
        tuple(sorted(lines, key=lambda line: line.on)),
        _parse_amount(opening),
        _parse_amount(closing),
        min([*days, ends, since]),
        max([*days, ends]),
        digits(element.find_text("Acct/Id/Othr/Id", "Acct/Id/IBAN")),
    )


def _find_balances(balances: list[Element]) -> tuple[Element | None, Element | None]:
    """Return the (opening, closing) balance elements, falling back to interim balances; None where missing."""
    by_kind = {balance.find_text("Tp/CdOrPrtry/Cd"): balance for balance in reversed(balances)}
    interim = [balance for balance in balances if balance.find_text("Tp/CdOrPrtry/Cd") == "ITBD"]
    opening = by_kind.get("OPBD", by_kind.get("PRCD"))
    closing = by_kind.get("CLBD")
    if opening is None and interim:
        opening = interim.pop(0)
    return opening, closing or (interim[-1] if interim else None)


def _parse_amount(element: Element, default: Element | None = None) -> Money:
    """Return whole fen of CNY, positive if incoming; `default` gives the direction if there is none."""
    amount_element = next(iter([*element.all("Amt"), *element.all("AmtDtls/TxAmt/Amt")]), None)
    if amount_element is None:
        raise _InvalidElement(element, BAD_AMOUNT)
    try:
        fen = Decimal(amount_element.text) * 100
        whole_fen = int(fen) if 0 <= fen < _MOST_FEN else -1
    except (ArithmeticError, ValueError) as error:
        raise _InvalidElement(amount_element, BAD_AMOUNT, amount_element.text) from error
    if whole_fen != fen or amount_element.attributes.get("Ccy") != "CNY":
        raise _InvalidElement(
            amount_element, BAD_AMOUNT, f"{amount_element.attributes.get('Ccy', '')} {amount_element.text}"
        )
    direction = element.find_text("CdtDbtInd") or (default.find_text("CdtDbtInd") if default else "")
    if direction not in ("CRDT", "DBIT"):
        raise _InvalidElement(element, BAD_AMOUNT, f"{direction} {amount_element.text}")
    return Money(whole_fen if direction == "CRDT" else -whole_fen)


def _parse_date(element: Element, *paths: str) -> date:
    """Use the first date at one of `paths`; a missing, invalid or placeholder date is an error."""
    raw = element.find_text(*paths)
    try:
        day = date.fromisoformat(raw[:10])
    except ValueError as error:
        raise _InvalidElement(element, BAD_DATE, raw) from error
    if not 2000 <= day.year < 2200:  # a placeholder for "no date"
        raise _InvalidElement(element, BAD_DATE, raw)
    return day


def _parse_entry(entry: Element) -> Iterator[StatementLine]:
    """Yield a line for a booked `Ntry`, or one per transaction if a batch itemises its amounts."""
    if entry.find_text("Sts/Cd", "Sts") != "BOOK":
        return
    on = _parse_date(entry, "BookgDt/Dt", "BookgDt/DtTm", "ValDt/Dt", "ValDt/DtTm")
    total = _parse_amount(entry)
    details = list(entry.all("NtryDtls/TxDtls"))
    if len(details) > 1 and all(
        any([*detail.all("Amt"), *detail.all("AmtDtls/TxAmt/Amt")]) for detail in details
    ):
        amounts = [_parse_amount(detail, entry) for detail in details]
        if Money.sum(amounts) == total:
            for detail, amount in zip(details, amounts, strict=True):
                yield _build_line(entry, detail, on, amount)
            return
    yield _build_line(entry, details[0] if len(details) == 1 else None, on, total)


def _build_line(entry: Element, detail: Element | None, on: date, amount: Money) -> StatementLine:
    element = detail or entry
    counterparty = "Cdtr" if amount < Money(0) else "Dbtr"
    memo_parts = [
        entry.find_text("AddtlNtryInf"),
        *(node.text for node in element.all("RmtInf/Ustrd")),
        element.find_text("AddtlTxInf"),
        element.find_text("Refs/EndToEndId"),
        element.find_text("RtrInf/AddtlInf"),
    ]
    returned = entry.find_text("RvslInd") == "true" or any(element.all("RtrInf"))
    memo = text.clean_line(" ".join(dict.fromkeys(part for part in memo_parts if part)))
    return StatementLine(
        element.line,
        on,
        amount,
        name=text.clean_line(
            element.find_text(f"RltdPties/{counterparty}/Nm", f"RltdPties/{counterparty}/Pty/Nm")
        ),
        number=digits(
            element.find_text(
                f"RltdPties/{counterparty}Acct/Id/Othr/Id", f"RltdPties/{counterparty}Acct/Id/IBAN"
            )
        ),
        text=memo,
        serial=text.clean_line(
            element.find_text("Refs/AcctSvcrRef") or entry.find_text("AcctSvcrRef", "NtryRef")
        ),
        sent_back=amount > Money(0) and (returned or says_sent_back(memo)),
    )
