"""Former definitions of `micro_projects.execution`."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from flask_babel import gettext as _
from sqlalchemy import func, select

from micro_projects.execution.bank.models import BankLine, BankStatement
from micro_projects.execution.bank.statements.queries import unmatched
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.funds.top_ups.queries import PendingTopUp, to_confirm
from micro_projects.execution.payments import queries as payment_queries
from micro_projects.execution.payments.conditions import advance_left
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.project.page_queries import ProjectPage
from micro_projects.execution.project.queries import VOID_PAYMENTS
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_
from micro_projects.web.formatting import day, format_yuan

# From execution.bank.statements.queries


def is_known(account_id: int, digest: bytes) -> int | None:
    """Return the number of the account's statement imported from a file with this digest, or None."""
    return db.session.scalar(
        select(BankStatement.number).where(
            BankStatement.account_id == account_id, BankStatement.digest == digest
        )
    )


def count_undecided(account_id: int) -> int:
    """Return the number of unmatched bank lines in an account."""
    return counted_undecided([account_id]).get(account_id, 0)


def counted_undecided(accounts: Collection[int]) -> dict[int, int]:
    """Return the number of unmatched bank lines by account id."""
    query = select(BankLine.account_id, func.count()).where(BankLine.account_id.in_(accounts), unmatched())
    return {row[0]: row[1] for row in db.session.execute(query.group_by(BankLine.account_id))}


# From execution.ending.retention_queries


def asked(mending_id: int) -> Money:
    """Return the total of a repair's payment requests, excluding returned and reversed ones."""
    query = select(func.sum(PaymentRequest.amount)).where(
        PaymentRequest.mending_id == mending_id, PaymentRequest.state.not_in(VOID_PAYMENTS)
    )
    return db.session.scalar(query) or ZERO


# From execution.funds.top_ups.queries


def waiting() -> Sequence[PendingTopUp]:
    """Return the pending budget top-ups of active cycles, oldest first."""
    return [one for one, strike in to_confirm() if strike is None]


# From execution.payments.advance_actions

CAME_BACK = N_("项目%(code)s“%(title)s”：换下的承接单位退回没有挣得的预付款%(amount)s。")
"""Former wording, retained so that stored log entries can still be translated."""


# From execution.payments.conditions


def left_to_ask(contract: Contract) -> Money:
    """Return what a contractor may still claim after the contract ended: verified work plus its share of the
    advance.
    """
    return advance_left(contract) + Money.sum(left for _, left in payment_queries.payables(contract.id))


# From execution.payments.reversal_actions

TO_POOL = N_("项目%(code)s“%(title)s”决算后冲回的%(amount)s不用再付，退回年度资金。")
"""Former wording, retained so that stored log entries can still be translated."""


# From execution.project.notifications

ALL_APART_BEFORE = N_(
    "项目“%(title)s”有一步要由%(holder)s办理，但现任的%(holder)s都是提案人或与承接单位有关联，要回避：请管理员再登记一位。"
)
"""No longer sent; retained so that stored notifications can still be translated."""


# From execution.project.news


def list_milestones(page: ProjectPage) -> list[dict[str, str]]:
    """Return timeline items for the stages that a project has reached, newest first."""
    project = page.project
    has_started = project.state not in ("approved", "funded", "procuring", "contracted", "terminated")
    started_on = page.contract.starts_on if page.contract and has_started and not project.purchase else None
    budget = format_yuan(project.approved)
    cost = format_yuan(page.contracted_now - page.advances_owed)
    milestones = (
        (None if project.is_imported else project.born_at, _("已立项，预算%(amount)s", amount=budget)),
        (started_on, _("项目开始实施")),
        (page.pause.at if page.pause else None, _("项目暂停实施")),
        (page.acceptance.confirmed_at if page.acceptance else None, _("项目完成，验收合格")),
        (project.state_since if project.state == "terminated" else None, _("项目已终止")),
        (page.settlement.at if page.settlement else None, _("决算完成，实际花费%(amount)s", amount=cost)),
        (page.result.closed_at if page.result else None, _("居民评价结果公布")),
    )
    return [{"when": day(at, weekday=False), "title": title} for at, title in reversed(milestones) if at]
