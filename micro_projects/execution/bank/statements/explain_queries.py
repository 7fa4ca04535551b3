"""Lines that have nothing to do with the projects, as far as anybody can tell; and the rules that explain them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from sqlalchemy import ColumnElement, Executable, func, or_, select, true

from micro_projects.community.journal.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import starts_with
from micro_projects.db.query_cache import built_once
from micro_projects.execution.bank import queries, rules
from micro_projects.execution.bank.accounts import seals
from micro_projects.execution.bank.accounts.queries import working
from micro_projects.execution.bank.accounts.seals import Words
from micro_projects.execution.bank.models import BankLine, BankMatch, BankRule, PayeeAccount
from micro_projects.execution.bank.refusals import NO_SUCH
from micro_projects.execution.bank.statements import ledger_queries, review_queries
from micro_projects.execution.bank.statements import queries as statement_queries
from micro_projects.execution.bank.statements.models import BankReview
from micro_projects.execution.firms.models import Contractor
from micro_projects.execution.funds.pledges.models import Pledge, PledgeMove
from micro_projects.execution.funds.strikes.queries import may_be
from micro_projects.execution.funds.strikes.standing_queries import struck_sums
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import require_found

MOST_NAMED = 2000
"""Lines that one statement names by their keys."""


class Foreign(NamedTuple):
    """An undecided line of which the ledger has nothing, in clear."""

    line: BankLine
    statement: int
    words: Words

    @property
    def key(self) -> str:
        """What a form calls it."""
        return f"{self.statement}-{self.line.number}"


def foreign(place: Place, *only: ColumnElement[bool]) -> list[Foreign]:
    """Undecided lines that surely are no payment of a project, oldest first; `only`: which are looked at.

    Left to people, one by one: what names a payment or a firm that works here, came back, or is as much as something
    the bank has not shown yet, or as something struck at about that time.
    """
    accounts = queries.accounts(place.id)
    ids = [one.id for one in accounts]
    rows = statement_queries.undecided_of(ids, only=(*only, ~review_queries.is_pending()))
    if not rows:
        return []
    single = ledger_queries.movements(place.path)
    whole = [order for one in ids for order in ledger_queries.whole_orders(one, single)]
    sums = {movement.amount for movement in single + whole}
    firms = _firms(place.path)
    read = {wrapped: seals.reader(wrapped) for wrapped in {row.wrapped for row in rows}}
    found_ = [
        Foreign(row.line, row.statement, read[row.wrapped](row.line.sealed))
        for row in rows
        if not row.line.codes
        and row.line.returned_id is None
        and row.line.amount not in sums
        and not firms & {row.line.name_index, row.line.number_index}
    ]
    if not any(one.line.amount > ZERO for one in found_):
        return found_
    refunds, struck = _refunds(place.path), struck_sums(place.path)
    return [
        one
        for one in found_
        if not _came_back(one.words, refunds.get(one.line.amount, []))
        and not any(may_be(one.line, amount, at) for amount, at in struck)
    ]


def _refunds(path: str) -> dict[Money, list[str]]:
    """To whom each sum went back, of what was contributed in a place and below it."""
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


def _came_back(words: Words, refunded: Sequence[str]) -> bool:
    """Whether a line may be the return of what went to one of these: it says so, or names them."""
    return any(rules.says_sent_back(words.text) or rules.same_name(name, words.name) for name in refunded)


def among(fitting: Sequence[Foreign], read: Sequence[Foreign]) -> ColumnElement[bool]:
    """For an act: the lines found `fitting` among those `read` before it, and all that came since. No line changes."""
    if len(fitting) > MOST_NAMED:
        return true()
    newest = max((one.line.id for one in read), default=0)
    return or_(BankLine.id.in_([one.line.id for one in fitting]), BankLine.id > newest)


def naming(names: Sequence[str]) -> ColumnElement[bool]:
    """The lines that name one of these; an empty name stands for anybody."""
    if not all(map(rules.plain_name, names)):
        return true()
    return BankLine.name_index.in_([seals.name_index(name) for name in names])


def _firms(path: str) -> frozenset[bytes]:
    """The keyed names and accounts of the firms that worked in a place."""
    rows = db.session.execute(*_firms_in(path)).all()
    return frozenset([*(seals.name_index(row[0]) for row in rows), *(row[1] for row in rows if row[1])])


@built_once
def _firms_in(path: str) -> Executable:
    worked = working(starts_with(SubjectRow.path, path))
    return (
        select(Contractor.name, PayeeAccount.number_index)
        .join(worked, worked.c.contractor_id == Contractor.id)
        .outerjoin(PayeeAccount, PayeeAccount.contractor_id == Contractor.id)
        .distinct()
    )


def undone(line_ids: Sequence[int]) -> set[int]:
    """Lines whose explanation somebody took back or rejected: no rule gives it to them again."""
    span = (min(line_ids, default=0), max(line_ids, default=0))
    taken_back = select(BankMatch.line_id).where(
        BankMatch.line_id.between(*span), BankMatch.undone_at.is_not(None), BankMatch.posting_id.is_(None)
    )
    rejected = select(BankReview.line_id).where(
        BankReview.line_id.between(*span), BankReview.rejected_reason.is_not(None)
    )
    query = taken_back.union(rejected)
    return set(db.session.scalars(query)) & set(line_ids) if line_ids else set()


class Remembered(NamedTuple):
    """A rule, whom and what it speaks of, and how many lines it explained."""

    rule: BankRule
    like: Words
    lines: int

    def fits(self, words: Words) -> bool:
        """Whether it speaks of a line that says this."""
        return rules.is_like(self.like.name, self.like.text, words.name, words.text)


def remembered(place_id: int, *, ended: bool = False) -> list[Remembered]:
    """A place's rules, the newest first; with those that were ended, when asked."""
    lines = select(func.count()).where(BankMatch.rule_id == BankRule.id, BankMatch.undone_at.is_(None))
    query = select(BankRule, lines.correlate(BankRule).scalar_subquery()).where(BankRule.place_id == place_id)
    if not ended:
        query = query.where(BankRule.ended_at.is_(None))
    rows = db.session.execute(query.order_by(BankRule.number.desc()))
    return [Remembered(row[0], seals.likeness(row[0].wrapped, row[0].sealed), row[1]) for row in rows]


def rule(place_id: int, number: int) -> BankRule:
    """One rule; refused (404) when there is none."""
    query = select(BankRule).where(BankRule.place_id == place_id, BankRule.number == number)
    return require_found(db.session.scalar(query), NO_SUCH)


def next_number(place_id: int) -> int:
    """The number of a place's next rule."""
    return (
        db.session.scalar(select(func.max(BankRule.number)).where(BankRule.place_id == place_id)) or 0
    ) + 1
