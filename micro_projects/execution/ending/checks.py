"""Integrity checks of acceptances and final accounts against invariants 8 and 9."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import and_, exists, func, or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.journal.models import SubjectRow
from micro_projects.execution.acceptance.models import Acceptance, CheckItem, CheckTurn
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.funds.models import Posting
from micro_projects.execution.settlement.models import Settlement
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.kernel.money import ZERO, Money

LEDGER, PEOPLE = "8 ledger", "9 three people"


def lists() -> Iterator[Finding]:
    """Yield integrity findings for project acceptances co-signed with open checklist items, and items passed by the
    person who did the work.
    """
    query = select(SubjectRow.code, Acceptance.number).join(
        SubjectRow, SubjectRow.id == Acceptance.project_id
    )
    open_ = exists().where(
        CheckItem.acceptance_id == Acceptance.id, CheckItem.state.not_in(("passed", "not_applicable"))
    )
    for code, number in db.session.execute(query.where(Acceptance.cosigned_by.is_not(None), open_)):
        yield Finding(PEOPLE, f"project {code}: acceptance {number} was signed with an item that is not good")
    mended = aliased(CheckTurn)
    own = (
        select(SubjectRow.code, CheckItem.number)
        .join(Acceptance, Acceptance.project_id == SubjectRow.id)
        .join(CheckItem, CheckItem.acceptance_id == Acceptance.id)
        .join(CheckTurn, and_(CheckTurn.item_id == CheckItem.id, CheckTurn.kind == "passed"))
        .outerjoin(
            mended,
            and_(mended.item_id == CheckItem.id, mended.kind == "answered", mended.by_id == CheckTurn.by_id),
        )
        .where(or_(mended.id.is_not(None), CheckTurn.by_id == Acceptance.requested_by))
    )
    for code, number in db.session.execute(own):
        yield Finding(PEOPLE, f"project {code}: item {number} was passed by whoever had done it")


def penalties() -> Iterator[Finding]:
    """Yield findings for late penalties that differ from the ledger or exceed the contract's cap."""
    taken = (
        select(func.sum(Posting.amount))
        .where(Posting.subject_id == Settlement.project_id, Posting.act == "penalty")
        .correlate(Settlement)
        .scalar_subquery()
    )
    query = (
        select(SubjectRow.code, Settlement.penalty, taken, Contract.amount, Contract.penalty_most)
        .join(SubjectRow, SubjectRow.id == Settlement.project_id)
        .join(Contract, and_(Contract.project_id == Settlement.project_id, Contract.ended_at.is_(None)))
    )
    for code, said, posted, amount, most in db.session.execute(query):
        posted = posted if isinstance(posted, Money) else Money(int(posted or 0))
        if said != posted:
            yield Finding(LEDGER, f"project {code}: {posted.fen} fen of penalty were taken, not {said.fen}")
        if posted > ZERO and posted.fen * 10_000 > amount.fen * most:
            yield Finding(LEDGER, f"project {code}: the penalty passes what its contract says")


CHECKS = (lists, penalties)
