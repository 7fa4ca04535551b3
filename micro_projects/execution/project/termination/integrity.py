"""Integrity checks of acceptances and final accounts against invariants 8 and 9."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import and_, exists, func, or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.on_screen.acceptance.models import Acceptance, CheckItem, CheckItemEvent
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.debts.integrity import check_debts
from micro_projects.execution.on_screen.settlement.models import Settlement
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.kernel.money import ZERO, Money

LEDGER = "8 ledger"
PEOPLE = "9 three people"


def checklists() -> Iterator[Finding]:
    """Report acceptances co-signed with open items, and items passed by whoever did the work."""
    query = select(SubjectRow.code, Acceptance.number).join(
        SubjectRow, SubjectRow.id == Acceptance.project_id
    )
    has_open_item = exists().where(
        CheckItem.acceptance_id == Acceptance.id, CheckItem.state.not_in(("passed", "not_applicable"))
    )
    for code, number in db.session.execute(query.where(Acceptance.cosigned_by.is_not(None), has_open_item)):
        yield Finding(
            PEOPLE, f"project {code}: acceptance {number} was signed with an unresolved checklist item"
        )
    rectification = aliased(CheckItemEvent)
    self_passed = (
        select(SubjectRow.code, CheckItem.number)
        .join(Acceptance, Acceptance.project_id == SubjectRow.id)
        .join(CheckItem, CheckItem.acceptance_id == Acceptance.id)
        .join(CheckItemEvent, and_(CheckItemEvent.item_id == CheckItem.id, CheckItemEvent.kind == "passed"))
        .outerjoin(
            rectification,
            and_(
                rectification.item_id == CheckItem.id,
                rectification.kind == "answered",
                rectification.by_id == CheckItemEvent.by_id,
            ),
        )
        .where(or_(rectification.id.is_not(None), CheckItemEvent.by_id == Acceptance.requested_by))
    )
    for code, number in db.session.execute(self_passed):
        yield Finding(
            PEOPLE, f"project {code}: checklist item {number} was passed by the person who did the work"
        )


def penalties() -> Iterator[Finding]:
    posted_sum = (
        select(func.sum(Posting.amount))
        .where(Posting.subject_id == Settlement.project_id, Posting.act == "penalty")
        .correlate(Settlement)
        .scalar_subquery()
    )
    query = (
        select(SubjectRow.code, Settlement.penalty, posted_sum, Contract.amount, Contract.penalty_most)
        .join(SubjectRow, SubjectRow.id == Settlement.project_id)
        .join(Contract, and_(Contract.project_id == Settlement.project_id, Contract.ended_at.is_(None)))
    )
    for code, recorded, posted, amount, cap in db.session.execute(query):
        posted = posted if isinstance(posted, Money) else Money(int(posted or 0))
        if recorded != posted:
            yield Finding(
                LEDGER,
                f"project {code}: a penalty of {posted.fen} fen was posted, but the final account has "
                f"{recorded.fen}",
            )
        if posted > ZERO and posted.fen * 10_000 > amount.fen * cap:
            yield Finding(LEDGER, f"project {code}: the penalty exceeds the contract's cap")


CHECKS = (checklists, penalties, check_debts)
