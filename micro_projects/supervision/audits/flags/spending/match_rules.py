"""Receipts and sessions against each other, across projects."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import pairwise, permutations
from statistics import median

from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.peers.photo_rules import ALIKE_BITS
from micro_projects.supervision.audits.flags.peers.rows import format_fen
from micro_projects.supervision.audits.flags.rules import titles_alike
from micro_projects.supervision.audits.flags.spending.rows import Expense, Observation, Spending
from micro_projects.supervision.audits.flags.spending.text_rules import PATTERNS

HISTORY_DAYS = 365
"""Receipts further apart are not compared."""
# So many of one seller's numbers, each within this of the last, are a run.
RUN = 3
RUN_GAP = 3
BOOK = 50
"""Numbers this close come from one book, so their dates should be in order."""
INVOICE_DIGITS = 8
SPLIT_DAYS = 7
NEIGHBOURS = 20
"""The most later rows that a row is compared with."""
DEARER = 2.5
_SERIAL = re.compile("(.*?)([0-9]+)")

CONSECUTIVE = N_("“%(seller)s”的%(count)d张票据连号或几乎连号：%(first)s至%(last)s。")
ONE_BOOK = N_("%(count)d张票据来自不同商家，但号码相连：%(first)s至%(last)s。")
OUT_OF_ORDER = N_("“%(seller)s”的票据%(first)s号码在%(last)s之前，但开票日期在其之后。")
SIMILAR_PICTURE = N_("两张票据的日期（%(day)s）和金额（%(amount)s）相同，图片也相似。")
SAME_PURCHASE = N_("“%(seller)s”有两张%(amount)s的票据，可能是同一笔开支。")
SAME_NUMBER = N_("号码为%(number)s的票据出现了两次，商家却不同。")
SAME_SESSION = N_("%(day)s的“%(title)s”在另一项目中也有登记。")
SAME_SHEET = N_("“%(title)s”的签到表在另一个项目中重复使用。")
SPLIT_PURCHASE = N_("多个项目一周内向“%(seller)s”采购合计%(amount)s，超过凭票报销限额%(limit)s。")
DEAR_ITEM = N_("“%(title)s”平均单价为%(amount)s，本社区其他项目为%(usual)s。")


def _observe_all(receipts: Mapping[Expense, int], message: str, **facts: object) -> Iterator[Observation]:
    """Yield one observation for each project of the receipts, naming the others."""
    by_code = group_by(receipts.items(), lambda entry: entry[0].code)
    for code, own in sorted(by_code.items()):
        yield Observation(code, message, facts, tuple(sorted(by_code.keys() - {code})), receipts=dict(own))


def _pair_rows[T](groups: Iterable[Sequence[T]]) -> Iterator[tuple[T, T]]:
    """Yield the pairs within each group, boundedly."""
    for rows in groups:
        for start, first in enumerate(rows[:-1], 1):
            yield from ((first, other) for other in rows[start : start + NEIGHBOURS])


def _count_days(one: Expense, other: Expense) -> int:
    return abs((one.day - other.day).days)


def _list_runs(expenses: Iterable[Expense], gap: int) -> list[list[Expense]]:
    """Return the groups of several receipts whose numbers each lie within `gap` of the one before."""
    serials = sorted(
        (match[1], int(match[2]), expense)
        for expense in expenses
        if (match := _SERIAL.fullmatch(expense.number))
    )
    runs: list[list[Expense]] = []
    for (prefix, serial, earlier), (next_prefix, next_serial, later) in pairwise(serials):
        if (
            prefix == next_prefix
            and next_serial - serial <= gap
            and _count_days(earlier, later) <= HISTORY_DAYS
        ):
            if not runs or runs[-1][-1] is not earlier:
                runs.append([earlier])
            runs[-1].append(later)
    return runs


def _describe_run(run: Sequence[Expense], message: str) -> Iterator[Observation]:
    return _observe_all(
        dict.fromkeys(run, 0),
        message,
        seller=run[0].seller,
        count=len({expense.number for expense in run}),
        first=run[0].number,
        last=run[-1].number,
    )


def find_consecutive_numbers(spending: Spending) -> Iterator[Observation]:
    """Yield numbers that suggest receipts written in one sitting, or a seller with no other customers."""
    for expenses in group_by(spending.expenses, lambda expense: expense.seller_key).values():
        for book in _list_runs(expenses, BOOK):
            for run in _list_runs(book, RUN_GAP):
                count = len({expense.number for expense in run})
                is_invoice = len(run[0].number) >= INVOICE_DIGITS
                if count >= RUN or (count > 1 and is_invoice and _count_days(run[0], run[-1]) >= 7):
                    yield from _describe_run(run, CONSECUTIVE)
            for earlier, later in pairwise(book):
                if earlier.day > later.day and len(earlier.number) >= INVOICE_DIGITS:
                    yield from _describe_run((earlier, later), OUT_OF_ORDER)
    invoices = (expense for expense in spending.expenses if len(expense.number) >= INVOICE_DIGITS)
    for run in _list_runs(invoices, 1):
        if (
            len({expense.number for expense in run}) >= RUN
            and len({expense.seller_key for expense in run}) > 1
        ):
            yield from _describe_run(run, ONE_BOOK)


def _look_alike(one: Expense, other: Expense) -> bool:
    """Return whether either scan resembles the other or one of its crops."""
    return any(
        (int(whole, 16) ^ int(view, 16)).bit_count() <= ALIKE_BITS
        for first, second in ((one, other), (other, one))
        for whole in first.picture.split()[:1]
        for view in second.picture.split()
    )


def find_repeated_receipts(spending: Spending) -> Iterator[Observation]:
    """Yield receipts that may be one expense claimed twice. Openly shared receipts are not.

    `papers.repeats` compares receipts on paper, since it knows their files, sheets and refunds.
    """
    expenses = sorted((row for row in spending.expenses if not row.is_on_paper), key=lambda row: row.day)
    same_day = group_by(expenses, lambda expense: (expense.total, expense.day))
    same_seller = group_by(expenses, lambda expense: (expense.total, expense.seller_key))
    for one, other in _pair_rows([*same_day.values(), *same_seller.values()]):
        if one.number == other.number and one.charged + other.charged <= one.total:
            continue
        receipts = {one: 0, other: other.charged}  # the first claim stands
        amount = format_fen(one.total)
        if one.day == other.day and _look_alike(one, other):
            yield from _observe_all(receipts, SIMILAR_PICTURE, day=one.day, amount=amount)
        elif _may_be_one_seller(one, other) and _is_same_purchase(one, other):
            yield from _observe_all(receipts, SAME_PURCHASE, seller=one.seller, amount=amount)
    invoices = (
        expense for expense in expenses if len(expense.number) >= INVOICE_DIGITS and not expense.share
    )
    for one, other in _pair_rows(group_by(invoices, lambda expense: expense.number).values()):
        if one.seller_key != other.seller_key and _count_days(one, other) <= HISTORY_DAYS:
            yield from _observe_all({one: 0, other: 0}, SAME_NUMBER, number=one.number)


def _may_be_one_seller(one: Expense, other: Expense) -> bool:
    """A name is easily varied, so across projects only two numbers tell receipts of one day and amount apart."""
    is_unnumbered = one.day == other.day and one.code != other.code and not (one.number and other.number)
    return is_unnumbered or one.seller_key == other.seller_key


def _is_same_purchase(one: Expense, other: Expense) -> bool:
    """Judge two receipts of one seller and amount. Round fees, and a course's weekly supplies, recur honestly."""
    if one.day == other.day:
        return one.code != other.code or one.title == other.title
    is_odd = one.total % 100_00 != 0
    return is_odd and one.code != other.code and one.title == other.title and _count_days(one, other) <= 30


def find_repeated_sessions(spending: Spending) -> Iterator[Observation]:
    """Yield a session or delivery that two projects of a community record, and reused sign-in sheets."""
    lines = [(claim, line) for claim in spending.claims for line in claim.lines]
    by_day = group_by(lines, lambda entry: (entry[0].path, entry[0].kind, entry[1].day))
    for (claim, line), (other_claim, other) in _pair_rows(by_day.values()):
        if claim is other_claim:
            continue
        title, other_title = (PATTERNS["ordinal"].sub("", row.title) for row in (line, other))
        if (claim.sessions and title and line.title == other.title) or (
            line.quantity == other.quantity and titles_alike(title, other_title)
        ):
            for code, other_code in permutations(sorted((claim.code, other_claim.code))):
                yield Observation(code, SAME_SESSION, {"day": line.day, "title": line.title}, (other_code,))
    for claim, line in lines:
        if line.sheet_used_in:
            yield Observation(
                claim.code, SAME_SHEET, {"title": line.title}, (line.sheet_used_in,), shows_loss=True
            )


def find_split_purchases(spending: Spending) -> Iterator[Observation]:
    """Yield a community's purchases from one seller that, as one project, would have needed a contract."""
    entries = (
        (claim, expense) for claim in spending.claims for expense in claim.expenses if expense.seller_key
    )
    for group in group_by(entries, lambda entry: (entry[0].path, entry[1].seller_key)).values():
        reported: set[str] = set()
        for claim, first in sorted(group, key=lambda entry: entry[1].day):
            week = [expense for _, expense in group if 0 <= (expense.day - first.day).days <= SPLIT_DAYS]
            total = sum(expense.charged for expense in week)
            codes = {expense.code for expense in week}
            if total > claim.limit and len(codes) > 1 and not codes <= reported:
                reported |= codes
                amount = format_fen(total)
                limit = format_fen(claim.limit)
                yield from _observe_all(
                    dict.fromkeys(week, 0), SPLIT_PURCHASE, seller=first.seller, amount=amount, limit=limit
                )


def find_dear_items(spending: Spending) -> Iterator[Observation]:
    """Yield purchases of a single item at a multiple of what the community paid for it in other projects."""
    single = (
        claim
        for claim in spending.claims
        if claim.kind == "goods" and claim.is_complete and len(claim.lines) == 1
    )
    for claims in group_by(single, lambda claim: (claim.path, claim.lines[0].title)).values():
        for claim in claims if len(claims) > 1 else ():
            price = claim.spent / claim.delivered
            usual = median(other.spent / other.delivered for other in claims if other is not claim)
            if price >= DEARER * usual > 0:
                facts = {
                    "title": claim.lines[0].title,
                    "amount": format_fen(price),
                    "usual": format_fen(usual),
                }
                yield Observation(claim.code, DEAR_ITEM, facts)
