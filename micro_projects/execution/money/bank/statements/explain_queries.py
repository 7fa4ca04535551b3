"""Queries for bank lines unrelated to projects, and for the saved rules that explain them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from sqlalchemy import ColumnElement, Executable, func, or_, select, true

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import starts_with
from micro_projects.db.query_cache import built_once
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.bank import queries, rules
from micro_projects.execution.money.bank.accounts import encryption
from micro_projects.execution.money.bank.accounts.encryption import LineText
from micro_projects.execution.money.bank.accounts.queries import select_engaged_contractors
from micro_projects.execution.money.bank.models import BankLine, BankMatch, PayeeAccount
from micro_projects.execution.money.bank.refusals import NO_SUCH
from micro_projects.execution.money.bank.statements import ledger_queries, review_queries
from micro_projects.execution.money.bank.statements import queries as statement_queries
from micro_projects.execution.money.bank.statements.models import BankReview, BankRule
from micro_projects.execution.money.funds.income_reversals.filter_queries import struck_sums
from micro_projects.execution.money.funds.income_reversals.queries import could_match_line
from micro_projects.execution.money.funds.pledges.models import Pledge, PledgeMove
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import require_found

MOST_NAMED = 2000
"""The maximum number of line ids listed in one SQL statement."""


class UnrelatedLine(NamedTuple):
    line: BankLine
    statement: int
    words: LineText

    @property
    def key(self) -> str:
        """The value that identifies this bank line in a form: statement number and line number."""
        return f"{self.statement}-{self.line.number}"


def list_unrelated_lines(place: Place, *conditions: ColumnElement[bool]) -> list[UnrelatedLine]:
    """Return the area's unreconciled bank statement lines that cannot be project money, oldest first; `only` adds
    filters.

    Excludes lines that name a payment or a local contractor, are returns, or equal an unmatched ledger movement or
    a posting cancelled around that time. Those need individual decisions.
    """
    accounts = queries.accounts(place.id)
    ids = [account.id for account in accounts]
    rows = statement_queries.undecided_of(ids, only=(*conditions, ~review_queries.is_pending()))
    if not rows:
        return []
    movements = ledger_queries.movements(place.path)
    lump_sums = [
        order for account_id in ids for order in ledger_queries.lump_sum_orders(account_id, movements)
    ]
    sums = {movement.amount for movement in movements + lump_sums}
    contractor_indexes = _load_contractor_indexes(place.path)
    decryptors = {wrapped: encryption.reader(wrapped) for wrapped in {row.wrapped for row in rows}}
    candidates = [
        UnrelatedLine(row.line, row.statement, decryptors[row.wrapped](row.line.sealed))
        for row in rows
        if not row.line.codes
        and row.line.returned_id is None
        and row.line.amount not in sums
        and not contractor_indexes & {row.line.name_index, row.line.number_index}
    ]
    if not any(candidate.line.amount > ZERO for candidate in candidates):
        return candidates
    refunds = _load_refunded_names(place.path)
    reversed_income = struck_sums(place.path)
    return [
        candidate
        for candidate in candidates
        if not _is_possible_returned_refund(candidate.words, refunds.get(candidate.line.amount, []))
        and not any(could_match_line(candidate.line, amount, at) for amount, at in reversed_income)
    ]


def _load_refunded_names(path: str) -> dict[Money, list[str]]:
    """Return the names of refunded contributors in and below an area, keyed by refund amount."""
    query = (
        select(PledgeMove.amount, Pledge.name)
        .join(Pledge, Pledge.id == PledgeMove.pledge_id)
        .join(SubjectRow, SubjectRow.id == Pledge.project_id)
        .where(SubjectRow.path.startswith(path, autoescape=True), PledgeMove.act != "contribute")
    )
    names: dict[Money, list[str]] = {}
    for amount, name in db.session.execute(query):
        names.setdefault(amount, []).append(name)
    return names


def _is_possible_returned_refund(line_text: LineText, refunded: Sequence[str]) -> bool:
    """A line may be a returned refund if its memo says so or it names one of those `refunded`."""
    return any(
        rules.says_sent_back(line_text.text) or rules.same_name(name, line_text.name) for name in refunded
    )


def build_line_filter(fitting: Sequence[UnrelatedLine], read: Sequence[UnrelatedLine]) -> ColumnElement[bool]:
    """Return an SQL condition selecting the bank lines in `fitting` plus any imported after those in `read`; always
    true if there are too many to list.

    Lines are immutable, so this safely narrows the re-check under the write lock.
    """
    if len(fitting) > MOST_NAMED:
        return true()
    newest = max((item.line.id for item in read), default=0)
    return or_(BankLine.id.in_([item.line.id for item in fitting]), BankLine.id > newest)


def has_counterparty(names: Sequence[str]) -> ColumnElement[bool]:
    """Return the SQL condition that a line's counterparty is one of `names`; an empty name matches anyone."""
    if not all(map(rules.plain_name, names)):
        return true()
    return BankLine.name_index.in_([encryption.name_index(name) for name in names])


def _load_contractor_indexes(path: str) -> frozenset[bytes]:
    """Return the blind indexes of the names and account numbers of contractors that worked in an area."""
    rows = db.session.execute(*_select_area_contractors(path)).all()
    return frozenset([*(encryption.name_index(row[0]) for row in rows), *(row[1] for row in rows if row[1])])


@built_once
def _select_area_contractors(path: str) -> Executable:
    engagements = select_engaged_contractors(starts_with(SubjectRow.path, path))
    return (
        select(Contractor.name, PayeeAccount.number_index)
        .join(engagements, engagements.c.contractor_id == Contractor.id)
        .outerjoin(PayeeAccount, PayeeAccount.contractor_id == Contractor.id)
        .distinct()
    )


def undone(line_ids: Sequence[int]) -> set[int]:
    """Return the ids whose explanation was undone or rejected; saved rules skip them."""
    span = (min(line_ids, default=0), max(line_ids, default=0))
    taken_back = select(BankMatch.line_id).where(
        BankMatch.line_id.between(*span), BankMatch.undone_at.is_not(None), BankMatch.posting_id.is_(None)
    )
    rejected = select(BankReview.line_id).where(
        BankReview.line_id.between(*span), BankReview.rejected_reason.is_not(None)
    )
    query = taken_back.union(rejected)
    return set(db.session.scalars(query)) & set(line_ids) if line_ids else set()


class SavedRule(NamedTuple):
    rule: BankRule
    like: LineText
    lines: int

    def fits(self, words: LineText) -> bool:
        is_lost = people_queries.vault().is_lost(self.rule.wrapped)
        return not is_lost and rules.matches_pattern(self.like.name, self.like.text, words.name, words.text)


def list_saved_rules(place_id: int, *, ended: bool = False) -> list[SavedRule]:
    """Return an area's saved explanation rules, newest first, including deactivated ones if `ended`."""
    lines = select(func.count()).where(BankMatch.rule_id == BankRule.id, BankMatch.undone_at.is_(None))
    query = select(BankRule, lines.correlate(BankRule).scalar_subquery()).where(BankRule.place_id == place_id)
    if not ended:
        query = query.where(BankRule.ended_at.is_(None))
    rows = db.session.execute(query.order_by(BankRule.number.desc()))
    return [
        SavedRule(row[0], encryption.decrypt_rule_pattern(row[0].wrapped, row[0].sealed), row[1])
        for row in rows
    ]


def rule(place_id: int, number: int) -> BankRule:
    query = select(BankRule).where(BankRule.place_id == place_id, BankRule.number == number)
    return require_found(db.session.scalar(query), NO_SUCH)


def next_number(place_id: int) -> int:
    return (
        db.session.scalar(select(func.max(BankRule.number)).where(BankRule.place_id == place_id)) or 0
    ) + 1
