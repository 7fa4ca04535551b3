"""A bank's statement (对账单) as read, whatever its format: its lines, and whether they add up. Pure."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date

from micro_projects.execution.bank.rules import digits, plain_name
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.tables import Note
from micro_projects.tables.rows import Fault

NOT_BALANCED = Refusal(
    "statement_not_balanced",
    N_("期初余额%(opening)s加上全部流水%(sum)s，不等于期末余额%(closing)s，没有导入。"),
    N_("可能少了几行，或者改动过。请直接上传网银下载的原文件，不要先用表格软件打开保存。"),
    422,
)


@dataclass(frozen=True, slots=True)
class Line:
    """One line (流水): above zero came in, below zero went out."""

    line: int
    """Where it stands in the file."""
    on: date
    amount: Money
    balance: Money | None = None
    """What the account held after it, where the file says so."""
    name: str = ""
    number: str = ""
    text: str = ""
    serial: str = ""
    """The bank's own number of it."""
    sent_back: bool = False
    """Whether the bank says that money it had sent came back."""


@dataclass(frozen=True, slots=True)
class Statement:
    """All lines of an account between two balances, oldest first."""

    lines: tuple[Line, ...]
    opening: Money
    closing: Money
    since: date
    until: date
    account: str = ""
    """The account's number as the file gives it; stars may hide a part."""
    either_side: bool = False
    """Whether its columns of the other side are such as were not always read: see `former_marks`."""


@dataclass(frozen=True, slots=True)
class Read:
    """What a file holds. With a fault in it nothing of it is used."""

    statements: tuple[Statement, ...] = ()
    faults: tuple[Fault, ...] = ()
    notes: tuple[Note, ...] = ()
    """What a person should know, such as lines left out."""
    unread: Sequence[str] = ()
    """Headings that nobody knows, with something written below them."""


def add_up(statement: Statement) -> None:
    """Refuse a statement whose lines do not lead from its opening balance to its closing one."""
    total = Money.sum(line.amount for line in statement.lines)
    require(
        statement.opening + total == statement.closing,
        NOT_BALANCED,
        opening=statement.opening,
        sum=total,
        closing=statement.closing,
    )


def is_of(given: str, number: str) -> bool:
    """Whether an account as a file writes it, perhaps with stars, is the one of this number."""
    shown = re.split(r"[*xX•]+", digits(given))
    if len(shown) == 1:
        return shown[0] in ("", number)
    return number.startswith(shown[0]) and number.endswith(shown[-1])


def marks(lines: Sequence[Line]) -> list[str]:
    """What tells each line from every other of the account, the same in every file that holds it.

    The bank's number where there is one; else all that is known. Equal ones are counted in their order.
    """
    seen: dict[str, int] = {}
    found = []
    for line in lines:
        known = [line.on.isoformat(), str(line.amount.fen)]
        if line.serial:
            known.append(line.serial)
        else:
            known += [
                line.balance.plain() if line.balance else "",
                plain_name(line.name),
                digits(line.number),
            ]
            known.append(plain_name(line.text))
        key = "|".join(known)
        seen[key] = seen.get(key, 0) + 1
        found.append(f"{key}|{seen[key]}")
    return found


def former_marks(of: Statement) -> list[list[str]]:
    """Other marks that its lines may be kept under: without the other side, a part of it, or the own account as it."""
    if not of.either_side or all(line.serial for line in of.lines):
        return []
    nameless = [replace(line, name="") for line in of.lines]
    others = [(nameless, ""), (nameless, of.account), (of.lines, "")]
    return [marks(nameless), *(marks([replace(one, number=said) for one in lines]) for lines, said in others)]


@dataclass(frozen=True, slots=True)
class Covered:
    """The stretch one imported statement covers."""

    since: date
    until: date
    opening: Money
    closing: Money


def digest_after(digest: bytes) -> bytes:
    """Under which a file is kept that is brought again with other balances: then the earlier counts no more."""
    return hashlib.sha256(digest).digest()


def gap_after(statements: Sequence[Covered], since: date = date.min) -> date | None:
    """The day after which lines are missing: the next statement begins with more or less than was left.

    Several may end or begin on one day; it is enough that one goes on from another.
    What can only be missing before `since` does not count.
    """
    opened: dict[date, set[Money]] = {}
    closed: dict[date, set[Money]] = {}
    for one in statements:
        opened.setdefault(one.since, set()).add(one.opening)
        closed.setdefault(one.until, set()).add(one.closing)
    last: date | None = None
    for one in sorted(statements, key=lambda s: s.since):
        if last and one.since > last and one.since >= since and not opened[one.since] & closed[last]:
            return last
        last = max(last or one.until, one.until)
    return None
