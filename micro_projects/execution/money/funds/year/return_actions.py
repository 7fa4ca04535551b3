"""Record that a closed year's unspent money was returned, and remind staff of it before the closing."""

from __future__ import annotations

from datetime import date, datetime

from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.execution.money.funds import real_days, rules
from micro_projects.execution.money.funds.actions import post
from micro_projects.execution.money.funds.year import queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

_RETURNED = N_("财务登记：%(cycle)s的未使用结余%(amount)s已于%(day)s退回财政。")
_REMINDER = N_(
    "%(year)d年度尚有%(amount)s未安排。结账时按实施细则结转下年%(carried)s，"
    "其余公开为未使用结余，实际退回后由财务登记日期和凭证号。"
)
_TOO_MUCH = Refusal(
    "more_than_unspent",
    N_("该年度的未使用结余为%(balance)s，退回金额不能超过此数。"),
    N_("请按转账凭证核对金额。年度结账前退回的款项，请在结账后按实际日期登记。"),
    422,
)
_NO_PROOF = Refusal(
    "return_proof",
    N_("须填写凭证号。"),
    N_("请在实际退回后，按转账凭证填写。"),
    422,
)


def record_return(
    by: Actor, cycle: Cycle, amount: Money, day: date | None, voucher: str, now: datetime
) -> None:
    """Post and publish one transfer of the year's unspent money, taking it from the oldest batch first."""
    permit(by, "funds.record_return", cycle.place_id, cycle.path)
    people_actions.require_independent_signer(by, now)
    batches = [row for row in queries.list_unspent([cycle.place_id]) if row[0].year == cycle.year]
    unspent = Money.sum(balance for _batch, balance in batches)
    require(amount > ZERO, rules.NOTHING_TO_MOVE)
    require(amount <= unspent, _TOO_MUCH, balance=unspent)
    require(voucher.strip(), _NO_PROOF)
    sent_on = check_real_day(day, real_days.to_day(now), date(cycle.year, 1, 1))
    happened_at = real_days.to_happened_at(sent_on, now)
    facts = {
        "added_by": mark_person_name(by.name),
        "reference": mark_user_text(voucher.strip()),
        "sent_on": sent_on.isoformat(),
    }
    for batch, balance in batches:
        part = min(balance, amount)
        amount -= part
        message = build_message(_RETURNED, cycle=batch.code, amount=part, day=sent_on.isoformat())
        moves = [("unspent", "returned", part)]
        post(by, "remit", batch.subject, moves, message, now, facts=facts, happened_at=happened_at)


def remind_of_closing(cycle: Cycle, now: datetime) -> None:
    """Tell finance, the officers and the moderators what will become of the year's unallocated money."""
    if left := queries.load_year_totals(cycle.place_id, cycle.year).unallocated:
        carried = cycle.pack.share(cycle.pack.carry_over, left)
        holders = people_queries.holders(cycle.path, now, ("finance", "officer", "moderator"))
        message = build_message(_REMINDER, year=cycle.year, amount=left, carried=carried)
        page = f"/c/{cycle.code.rpartition('-')[0]}/{cycle.year}/batches"
        inbox.send_notification({holder.person_id for holder in holders}, message, page, now)
