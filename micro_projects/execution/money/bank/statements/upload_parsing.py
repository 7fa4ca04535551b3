"""Parsing, encrypting and fingerprinting an uploaded statement before the write transaction begins."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any

from micro_projects.community.people import queries as people_queries
from micro_projects.execution.money.bank import refusals, rules
from micro_projects.execution.money.bank.accounts import encryption
from micro_projects.execution.money.bank.accounts.encryption import LineText
from micro_projects.execution.money.bank.models import PayingAccount
from micro_projects.execution.money.bank.statements import csv, known_queries, ledger_queries, queries, xml
from micro_projects.execution.money.bank.statements.rules import (
    ParseResult,
    Statement,
    StatementLine,
    digest_after,
    legacy_fingerprints,
    line_fingerprints,
    matches_account_number,
)
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require


@dataclass(frozen=True, slots=True)
class PreparedStatement:
    """A parsed statement with its lines encrypted, ready to insert."""

    statement: Statement
    digest: bytes
    wrapped: bytes
    lines: Sequence[dict[str, Any]]
    """`BankLine` column values, except ids."""
    corrects: bool = False
    """Whether this re-imports a known file with corrected typed balances."""


def read(
    data: bytes,
    today: date,
    opening: Money | None,
    closing: Money | None,
    told: Mapping[str, str] | None = None,
) -> ParseResult:
    """Parse an uploaded statement as camt.053 XML or as a table. `told` maps table headings to columns by hand."""
    return xml.read(data) if xml.is_xml(data) else csv.read(data, today, opening, closing, told)


def prepare(account: PayingAccount, data: bytes, found: Sequence[Statement]) -> list[PreparedStatement]:
    """Encrypt and fingerprint parsed statements for import. Raises `Refused` if one belongs to another account."""
    require_same_account(account, found)
    movements = ledger_queries.movements(account.path)  # compile these queries before taking the write lock
    ledger_queries.lump_sum_orders(account.id, movements)
    prepared = []
    for n, statement in enumerate(found):
        wrapped = people_queries.vault().new_key()
        # empty statement files are identical every month
        day = b"" if statement.lines else statement.until.isoformat().encode()
        digest = hashlib.sha256(hashlib.sha256(data).digest() + bytes([n % 256, n // 256]) + day).digest()
        lines = [
            _build_line_columns(wrapped, line, mark, number)
            for number, (line, mark) in enumerate(
                zip(statement.lines, _compute_line_fingerprints(account, statement), strict=True), 1
            )
        ]
        # balances are typed only for single statements
        import_digest = _choose_import_digest(account, statement, digest) if len(found) == 1 else digest
        prepared.append(PreparedStatement(statement, import_digest, wrapped, lines, import_digest != digest))
    return prepared


def _choose_import_digest(account: PayingAccount, statement: Statement, digest: bytes) -> bytes:
    """Return the duplicate-detection digest under which to import a bank statement file: its latest one, or a new
    one if the opening balance was corrected.

    A known file that now parses to different lines keeps its first digest, so it is rejected as a duplicate.
    """
    first = digest
    last: tuple[bytes, Money | None] = digest, None
    while (opening := known_queries.opening(account.id, digest)) is not None:
        last = (digest, opening)
        digest = digest_after(digest)
    if last[1] in (None, statement.opening):
        return last[0]
    return digest if count_imported_lines(account, [statement]) == len(statement.lines) else first


def count_imported_lines(account: PayingAccount, found: Sequence[Statement]) -> int:
    return len(
        queries.known_marks(
            account.id,
            [mark for statement in found for mark in _compute_line_fingerprints(account, statement)],
        )
    )


def _compute_line_fingerprints(account: PayingAccount, statement: Statement) -> list[bytes]:
    """Keyed fingerprints identify lines across imports; a legacy one is used where already stored."""
    index = people_queries.vault().index
    fingerprints, *former = [
        [index(encryption.LINE, mark) for mark in variant]
        for variant in (line_fingerprints(statement.lines), *legacy_fingerprints(statement))
    ]
    if not former:
        return fingerprints
    stored = known_queries.line_fingerprints(account.id, statement.since, statement.until)
    taken = stored.intersection(fingerprints)
    for variant in former:
        for position, mark in enumerate(variant):
            if fingerprints[position] not in stored and mark in stored and mark not in taken:
                fingerprints[position] = mark
                taken.add(mark)
    return fingerprints


def account_of(accounts: Sequence[PayingAccount], found: Sequence[Statement], chosen: str) -> PayingAccount:
    """Return the account the statements belong to: the one named in the file, else the `chosen` id, else the first.

    Among records with the same number, uses the one with the newest statement, or else the oldest.
    """
    numbers = {
        account.id: encryption.details(account.wrapped, encryption.OWN, account.sealed).number
        for account in accounts
    }
    selected = next((account for account in accounts if str(account.id) == chosen), accounts[0])
    matching = (
        account
        for account in (selected, *accounts)
        if all(matches_account_number(statement.account, numbers[account.id]) for statement in found)
    )
    number = numbers[next(matching, selected).id]
    same_number = {account.id: account for account in accounts if numbers[account.id] == number}
    return same_number[
        (len(same_number) > 1 and known_queries.last_used(list(same_number))) or min(same_number)
    ]


def require_same_account(account: PayingAccount, found: Sequence[Statement]) -> None:
    details = encryption.details(account.wrapped, encryption.OWN, account.sealed)
    for statement in found:
        file_tail = encryption.tail(statement.account)
        require(
            matches_account_number(statement.account, details.number),
            refusals.OTHER_ACCOUNT,
            tail=file_tail,
            ours=account.tail,
        )


def _build_line_columns(
    wrapped: bytes, line: StatementLine, fingerprint: bytes, number: int
) -> dict[str, Any]:
    """Return a parsed line's `BankLine` column values, with its text encrypted and blind-indexed."""
    line_text = LineText(line.name, line.number, line.text, line.serial)
    return {
        "number": number,
        "mark": fingerprint,
        "booked_on": line.on,
        "amount": line.amount,
        "sealed": encryption.seal(wrapped, encryption.LINE, line_text),
        "codes": " ".join(sorted(rules.codes_in(f"{line.text} {line.serial}"))),
        "name_index": encryption.name_index(line.name) if line.name else None,
        "number_index": encryption.number_index(line.number) if line.number.isdigit() else None,
        "sent_back": line.sent_back,
    }
