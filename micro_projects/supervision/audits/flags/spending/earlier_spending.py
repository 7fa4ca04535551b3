"""Claims and receipts as they were before their corrections."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import NamedTuple

from micro_projects.community.files.models import File
from micro_projects.execution.money.invoices.contents import load_contents
from micro_projects.execution.money.invoices.identity import is_same_number
from micro_projects.execution.on_screen.milestones.models import EvidenceFile
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.earlier_queries import load_files
from micro_projects.supervision.audits.flags.earlier_rules import Rewind, Undone, list_rewinds
from micro_projects.supervision.audits.flags.spending.rows import Claim, Expense, Spending
from micro_projects.supervision.audits.flags.spending.text_rules import normalize_name
from micro_projects.web.formatting import ZONE

_Files = Mapping[int, tuple[File, EvidenceFile | None]]


class StoredReceipt(NamedTuple):
    """A receipt with the ids by which corrections refer to it."""

    id: int
    payment_id: int
    file_id: int
    stands: bool
    """False if its claim was returned or reversed, as a corrected amount returns it."""
    expense: Expense


def iter_earlier_spending(
    claims: Sequence[Claim], receipts: Sequence[StoredReceipt], history: Sequence[Undone]
) -> Iterator[tuple[frozenset[str], Spending]]:
    """Yield each rewind's changed projects, with only the claims and receipts that a rule could relate to them."""
    corrected = {row.record_id for row in history if row.kind == "receipt"}
    files = load_files(
        {receipt.file_id for receipt in receipts if receipt.id in corrected}
        | {
            old
            for row in history
            for name, old in row.values.items()
            if name.startswith(("file_id", "photo:"))
        }
    )
    for rewind in list_rewinds(history, "contract", "photos", "quantities", "receipt", "title"):
        by_code = {
            code: _rewind_receipts(rows, rewind.undone.get(code, ()), files)
            for code, rows in group_by(receipts, lambda receipt: receipt.expense.code).items()
        }
        marks = {
            mark for code in rewind.changed for row in by_code.get(code, ()) for mark in _list_marks(row)
        }
        expenses = [
            row for rows in by_code.values() for row in rows if not marks.isdisjoint(_list_marks(row))
        ]
        codes = {expense.code for expense in expenses}
        paths = {claim.path for claim in claims if claim.code in rewind.changed}
        related = [
            _rewind_claim(claim, by_code.get(claim.code, []), rewind, files)
            if claim.code in rewind.undone
            else claim
            for claim in claims
            if claim.path in paths or claim.code in codes
        ]
        if related:
            yield rewind.changed, Spending(related, expenses)


def _list_marks(expense: Expense) -> tuple[object, ...]:
    """Return what the matching rules group receipts by: the seller, the sale and the run of numbers."""
    return expense.seller_key, (expense.total, expense.day), expense.number[:-3] or expense.seller_key


def _rewind_receipts(
    receipts: Sequence[StoredReceipt], undone: Sequence[Undone], files: _Files
) -> list[Expense]:
    """Return the receipts of the claim that a project had then."""
    oldest = {row.record_id: row for row in undone if row.kind == "receipt"}
    payment_id = min((receipt.payment_id for receipt in receipts if receipt.id in oldest), default=None)
    return [
        _rewind_receipt(receipt, oldest[receipt.id], files) if receipt.id in oldest else receipt.expense
        for receipt in receipts
        if (receipt.payment_id == payment_id if payment_id else receipt.stands)
    ]


def _rewind_receipt(receipt: StoredReceipt, undone: Undone, files: _Files) -> Expense:
    values = undone.values
    current = receipt.expense
    scan, _evidence = files[values.get("file_id", receipt.file_id)]
    expense = current._replace(
        seller=undone.shown.get("seller", current.seller),
        seller_key=normalize_name(values["seller"]) if "seller" in values else current.seller_key,
        title=undone.shown.get("title", current.title),
        number=values.get("number", current.number),
        day=date.fromisoformat(values["issued_on"]) if "issued_on" in values else current.day,
        picture=scan.perceptual_hash or "",
    )
    if values.keys() == {"title"}:
        return expense
    invoice = load_contents(scan.invoice_reading)
    if invoice is None:
        return expense._replace(items="", seller_code="", buyer="", differs=False)
    agrees = (
        is_same_number(invoice.full_number, expense.number)
        and invoice.issued_on in (None, expense.day)
        and (not invoice.total or invoice.total.fen == expense.total)
        and normalize_name(invoice.seller) in ("", expense.seller_key)
    )
    return expense._replace(
        items="\n".join(invoice.items),
        seller_code=invoice.seller_code,
        buyer=invoice.buyer,
        differs=not agrees,
    )


def _rewind_claim(claim: Claim, expenses: list[Expense], rewind: Rewind, files: _Files) -> Claim:
    code = claim.code
    expenses = [*expenses, *(expense for expense in claim.expenses if expense.is_on_paper)]
    quantities = {name.partition(":")[2]: old for name, old in rewind.read(code, "quantities").items()}
    replaced = (files[old][1] for name, old in rewind.read(code, "photos").items() if ":" in name)
    taken = [row.taken_at.astimezone(ZONE).date() for row in replaced if row and row.taken_at]
    spent = claim.spent + rewind.read(code, "contract").get("amount", claim.contracted) - claim.contracted
    charged = sum(expense.charged for expense in expenses)
    if charged != sum(expense.charged for expense in claim.expenses):
        spent = min(charged, claim.contracted)
    return replace(
        claim,
        title=rewind.read_title(code, claim.title),
        spent=spent,
        first_photo_on=min(filter(None, [claim.first_photo_on, *taken]), default=None),
        expenses=expenses,
        lines=[
            line._replace(quantity=quantities.get(str(line_id), line.quantity))
            for line_id, line in zip(claim.line_ids, claim.lines, strict=True)
        ],
        related_sellers=set(),
        suspended_sellers=set(),
    )
