"""Format-independent types and pure checks for parsed bank statements (对账单)."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from datetime import date

from micro_projects.execution.money.bank.rules import digits, plain_name
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.tables import Layout, Note
from micro_projects.tables.rows import Fault

NOT_BALANCED = Refusal(
    "statement_not_balanced",
    N_("期初余额%(opening)s加收支净额%(sum)s与期末余额%(closing)s不符，对账单未导入。"),
    N_("文件可能有缺行或改动。请直接上传网银下载的原文件，勿先用表格软件打开并保存。"),
    422,
)


@dataclass(frozen=True, slots=True)
class StatementLine:
    """A parsed statement line (流水). Positive amounts are incoming."""

    line: int
    """The row number in the file."""
    on: date
    amount: Money
    balance: Money | None = None
    """The running balance after this line, if the file gives it."""
    name: str = ""
    number: str = ""
    text: str = ""
    serial: str = ""
    """The bank's transaction number."""
    sent_back: bool = False
    """Whether the bank marks it as a returned payment."""


@dataclass(frozen=True, slots=True)
class Statement:
    """A parsed statement: an account's lines, oldest first, between two balances."""

    lines: tuple[StatementLine, ...]
    opening: Money
    closing: Money
    since: date
    until: date
    account: str = ""
    """The account number as written in the file, possibly masked with asterisks."""
    either_side: bool = False
    """Whether it has combined payee/payer columns, which older releases did not read (see `legacy_fingerprints`)."""
    former: tuple[tuple[StatementLine, ...], ...] = field(default=(), compare=False)
    """The same lines as they read without guessed or manually mapped columns."""


@dataclass(frozen=True, slots=True)
class ParseResult:
    """The result of parsing a file. If there are faults, nothing is imported."""

    statements: tuple[Statement, ...] = ()
    faults: tuple[Fault, ...] = ()
    notes: tuple[Note, ...] = ()
    """Warnings for the user, such as skipped rows."""
    unread: Sequence[str] = ()
    """Unrecognised headings of columns that contain data."""
    layouts: Sequence[Layout] = field(default=(), compare=False)


def require_balanced(statement: Statement) -> None:
    """Raise `Refused` (422) unless the opening balance plus all lines equals the closing balance."""
    total = Money.sum(line.amount for line in statement.lines)
    require(
        statement.opening + total == statement.closing,
        NOT_BALANCED,
        opening=statement.opening,
        sum=total,
        closing=statement.closing,
    )


def matches_account_number(given: str, number: str) -> bool:
    """Return whether two account numbers agree. The number `given` in a file may be masked or empty."""
    visible_parts = re.split(r"[*xX•]+", digits(given))
    if len(visible_parts) == 1:
        return visible_parts[0] in ("", number)
    return number.startswith(visible_parts[0]) and number.endswith(visible_parts[-1])


def line_fingerprints(lines: Sequence[StatementLine]) -> list[str]:
    """Return a fingerprint for each line that is the same in every file containing it.

    Uses date, amount and the bank's serial number or, without one, all other fields. Identical lines are numbered
    in order.
    """
    occurrences: dict[str, int] = {}
    fingerprints = []
    for line in lines:
        fields = [line.on.isoformat(), str(line.amount.fen)]
        if line.serial:
            fields.append(line.serial)
        else:
            fields += [
                line.balance.plain() if line.balance else "",
                plain_name(line.name),
                digits(line.number),
            ]
            fields.append(plain_name(line.text))
        key = "|".join(fields)
        occurrences[key] = occurrences.get(key, 0) + 1
        fingerprints.append(f"{key}|{occurrences[key]}")
    return fingerprints


def legacy_fingerprints(of: Statement) -> list[list[str]]:
    """Return other fingerprints that these lines may be stored under.

    Older releases missed or misread the counterparty, and so may have stored other fingerprints.
    """
    plain = [line_fingerprints(lines) for lines in of.former if lines != of.lines]
    if not of.either_side or all(line.serial for line in of.lines):
        return plain
    nameless = [replace(line, name="") for line in of.lines]
    others = [(nameless, ""), (nameless, of.account), (of.lines, "")]
    return [
        line_fingerprints(nameless),
        *(line_fingerprints([replace(line, number=number) for line in lines]) for lines, number in others),
        *plain,
    ]


@dataclass(frozen=True, slots=True)
class CoveredPeriod:
    since: date
    until: date
    opening: Money
    closing: Money


def digest_after(digest: bytes) -> bytes:
    """Return the digest for a re-import with corrected balances, which supersedes that of `digest`."""
    return hashlib.sha256(digest).digest()


def gap_after(statements: Sequence[CoveredPeriod], since: date = date.min) -> date | None:
    """Return the last day covered before the first gap in an account's bank statements, or None if there is no gap.

    A gap is where the next statement does not open with the previous closing balance. Gaps that end before `since`
    are ignored.
    """
    opened: dict[date, set[Money]] = {}
    closed: dict[date, set[Money]] = {}
    for period in statements:
        opened.setdefault(period.since, set()).add(period.opening)
        closed.setdefault(period.until, set()).add(period.closing)
    last: date | None = None
    for period in sorted(statements, key=lambda period: period.since):
        if last and period.since > last and period.since >= since and not opened[period.since] & closed[last]:
            return last
        last = max(last or period.until, period.until)
    return None
