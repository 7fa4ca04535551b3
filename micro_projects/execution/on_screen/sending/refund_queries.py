"""Which refunds to contributors were sent. The SQL expressions refer to the enclosing query's `PledgeMove`."""

from __future__ import annotations

from sqlalchemy import ColumnElement, ScalarSelect, SQLColumnExpression, exists, func, select

from micro_projects.execution.money.bank.models import BankMatch, OrderedPayment, PaymentOrder
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.money.funds.pledges.models import Pledge, PledgeMove
from micro_projects.execution.money.funds.pledges.queries import STANDS
from micro_projects.execution.on_screen.sending.models import RefundSending
from micro_projects.kernel.money import Money


def is_sent_by_hand() -> ColumnElement[bool]:
    """Return the SQL condition that finance recorded paying the refund without a payment order."""
    return exists().where(RefundSending.refund_id == PledgeMove.id).correlate_except(RefundSending)


def is_on_its_way() -> ColumnElement[bool]:
    """Return the SQL condition that the refund was sent, is in a payment order or matches a statement line."""
    is_ordered = exists().where(
        OrderedPayment.refund_id == PledgeMove.id, OrderedPayment.dropped_at.is_(None)
    )
    return is_sent_by_hand() | is_ordered | _is_booked()


def _is_booked() -> ColumnElement[bool]:
    return (
        exists()
        .where(
            Posting.voucher_id == PledgeMove.id,
            Posting.act == PledgeMove.act,
            BankMatch.posting_id == Posting.id,
            BankMatch.undone_at.is_(None),
        )
        .correlate_except(Posting, BankMatch)
    )


def select_unsent_sum(project_id: SQLColumnExpression[int]) -> ScalarSelect[Money]:
    """Select the total of a project's refunds that are not known to have left the account; NULL if none."""
    is_with_bank = exists().where(
        OrderedPayment.refund_id == PledgeMove.id,
        OrderedPayment.dropped_at.is_(None),
        PaymentOrder.id == OrderedPayment.order_id,
        PaymentOrder.state.concat("") == "sent",  # start from the refund, not from all such orders
    )
    return (
        select(func.sum(PledgeMove.amount))
        .join_from(PledgeMove, Pledge)
        .where(Pledge.project_id == project_id, PledgeMove.act != "contribute", STANDS)
        .where(~is_sent_by_hand(), ~is_with_bank, ~_is_booked())
        .scalar_subquery()
    )
