"""Patterns in exceptions, each of which is allowed on its own."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.exceptions.rows import ExceptionRecord
from micro_projects.supervision.audits.flags.contracts.rows import (
    Dealings,
    Handling,
    UrgentOrder,
)
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.peers.rows import format_fen
from micro_projects.supervision.audits.flags.spending import text_rules
from micro_projects.supervision.audits.flags.spending.rows import Observation
from micro_projects.supervision.audits.flags.spending.text_rules import find_word

_NEAR_LIMIT = 0.95
_WINDOW_DAYS = 90
_SEVERAL = 3
_NOTABLE_PENALTY = 300_00
_PAID_ON = ("contract", "photos", "quantities", "receipt")
"""The correctable records on which a payment rests."""
_CRITICISM = ("finding", "inspection", "supervisor_report", "impression", "milestone_check", "check_note")

_NOT_DANGEROUS = N_("应急立项仅适用于来不及表决的险情，但本项目所依据的问题未登记为险情。")
_COSMETIC = N_("应急立项仅适用于来不及表决的险情，但本项目的内容是“%(word)s”。")
_OWN_REPORT = N_("应急立项一般由一人反映、另一人批准，但本项目由同一人反映并批准。")
_UNDER_LIMIT = N_("金额超过%(limit)s须适用更严格的程序，而本应急项目的金额恰好定为%(amount)s。")
_REFUSED = N_("应急立项应经议事会追认，但本项目未获追认或已被叫停。")
_SAME_PROVIDER = N_("应急立项应属个别情况，但90天内有%(count)d项交给同一家单位，合计%(amount)s。")
_SAME_OFFICER = N_("应急立项应属个别情况，但同一人90天内在本社区批准了%(count)d项，合计%(amount)s。")
_NOT_DUE = N_("欠款应先追讨，但%(amount)s欠款在%(until)s到期以前，已于%(day)s核销。")
_BY_HIRER = N_("核销应由未参与采购的人决定，但%(amount)s由定标或签约的人同意核销。")
_STILL_TRADING = N_("无法收回的欠款才能核销，但核销%(amount)s时，%(firm)s还有其他合同未到期。")
_WAIVED = N_("逾期应按合同扣违约金，但%(firm)s获减免%(amount)s。")
_CORRECTED_LATE = N_("验收和付款的依据应保持不变，但合同、票据或佐证于%(day)s作了事后更正。")
_CORRECTED_OFTEN = N_("更正应属个别情况，但本项目的合同、票据或佐证更正了%(count)d次。")
_CHOSEN_PAYER = N_("付款各环节应相互独立，但第%(number)d号付款由本项目经办人指定的代理人签字。")
_HIDDEN = N_("监督意见应当公开，但本项目有%(count)d条被隐藏。")
_MANY_KINDS = N_("项目一般按常规程序办理，但本项目有%(count)d类例外事项。")
_HABITS = {
    "overrun": N_("报销一般不超过批准金额，但本社区90天内有%(count)d个项目超支追加。"),
    "departure": N_("应先立项后支出，但本社区90天内有%(count)d个项目提前支出。"),
}


def _sum_fen(records: Iterable[ExceptionRecord]) -> int:
    return sum(record.amount.fen for record in records if record.amount)


def _observe(record: ExceptionRecord, message: str, **facts: object) -> Observation:
    fen = _sum_fen([record])
    return Observation(
        record.code, message, {"amount": format_fen(fen), "day": record.day, **facts}, amount=fen
    )


def _find_series(
    record: ExceptionRecord, alike: Sequence[ExceptionRecord], least: int, message: str
) -> Observation | None:
    """Return an observation if some window around the record holds those of at least `least` projects."""
    windows = (
        [other for other in alike if 0 <= (other.day - first.day).days <= _WINDOW_DAYS]
        for first in alike
        if 0 <= (record.day - first.day).days <= _WINDOW_DAYS
    )
    series: list[ExceptionRecord] = max(windows, key=len, default=[])
    codes = {other.code for other in series}
    if len(codes) < least:
        return None
    found = _observe(record, message, count=len(codes), amount=format_fen(_sum_fen(series)))
    return found._replace(others=tuple(sorted(codes - {record.code})))


def find_doubtful_urgency(dealings: Dealings) -> Iterator[Observation]:
    """Yield urgent orders that may only be a way around the vote."""
    if not dealings.orders:
        return
    providers = {
        deal.code: text_rules.normalize_name(deal.firm) for deal in (*dealings.deals, *dealings.on_paper)
    } | {
        claim.code: max(claim.expenses, key=lambda expense: expense.charged).seller_key
        for claim in dealings.claims
        if claim.expenses
    }
    by_community = group_by((order.record for order in dealings.orders), lambda record: record.path)
    for order in dealings.orders:
        yield from _judge_order(order)
        record = order.record
        local = by_community[record.path]
        supplied = [other for other in local if providers.get(other.code) == providers.get(record.code, "")]
        ordered = [other for other in local if other.approver_id == record.approver_id]
        if series := _find_series(record, supplied, 2, _SAME_PROVIDER) or _find_series(
            record, ordered, _SEVERAL, _SAME_OFFICER
        ):
            yield series


def _judge_order(order: UrgentOrder) -> Iterator[Observation]:
    record = order.record
    if not find_word("hazard", record.title):
        if word := find_word("cosmetic", record.title):
            yield _observe(record, _COSMETIC, word=word)
        elif not order.is_dangerous:
            yield _observe(record, _NOT_DANGEROUS)
    if order.is_own_report:
        yield _observe(record, _OWN_REPORT)
    if order.is_refused:
        yield _observe(record, _REFUSED)
    for limit in order.limits:
        if _NEAR_LIMIT * limit <= _sum_fen([record]) <= limit:
            yield _observe(record, _UNDER_LIMIT, limit=format_fen(limit))


def find_forgiven_money(dealings: Dealings) -> Iterator[Observation]:
    """Yield debts given up too readily, and penalties waived in earnest or repeatedly."""
    deals = {deal.contract_id: deal for deal in dealings.deals if deal.contract_id}
    due = {debt.contract_id: debt.due_on for debt in dealings.arrears}
    records = [
        (record, deals[record.contract_id])
        for record in dealings.exceptions
        if record.contract_id and record.contract_id in deals
    ]
    waivers = Counter(
        (record.path, deal.firm_id) for record, deal in records if record.kind == "penalty_waiver"
    )
    for record, deal in records:
        if record.kind == "penalty_waiver" and (
            _sum_fen([record]) >= deal.scale * _NOTABLE_PENALTY or waivers[record.path, deal.firm_id] > 1
        ):
            yield _observe(record, _WAIVED, firm=deal.firm)
        if record.kind != "write_off":
            continue
        if record.day < (due_on := due.get(record.contract_id or 0, record.day)):
            yield _observe(record, _NOT_DUE, until=due_on)
        if record.approver_id in deal.hirer_ids:
            yield _observe(record, _BY_HIRER)
        if any(
            other is not deal
            and other.firm_id == deal.firm_id
            and other.signed_on
            and other.ends_on
            and other.signed_on <= record.day <= other.ends_on
            for other in deals.values()
        ):
            yield _observe(record, _STILL_TRADING, firm=deal.firm)


def find_exception_patterns(dealings: Dealings) -> Iterator[Observation]:
    """Yield exceptions that weaken a project's checks, pile up on it, or have become a community's habit."""
    for code, records in group_by(dealings.exceptions, lambda record: record.code).items():
        yield from _judge_project(code, records, dealings.handling[code])
    reimbursed = {claim.code for claim in dealings.claims if claim.expenses}
    habitual = (
        record for record in dealings.exceptions if record.kind in _HABITS and record.code in reimbursed
    )
    for alike in group_by(habitual, lambda record: (record.path, record.kind)).values():
        yield from filter(
            None, (_find_series(record, alike, _SEVERAL, _HABITS[record.kind]) for record in alike)
        )


def _judge_project(
    code: str, records: Sequence[ExceptionRecord], handling: Handling
) -> Iterator[Observation]:
    by_kind = group_by(records, lambda record: record.kind)
    corrections = [record for record in by_kind.get("correction", ()) if record.topic in _PAID_ON]
    for record in corrections:
        # A corrected count is judged by its figures, before and after: see `short_delivery` and `attendance`.
        if record.topic == "quantities":
            continue
        if record.approver_id and handling.relied_at and record.at >= handling.relied_at:
            yield _observe(record, _CORRECTED_LATE)
    for record in by_kind.get("substitute", ()):
        if record.number and record.asker_id in handling.person_ids:
            yield _observe(record, _CHOSEN_PAYER, number=record.number)
    hidden = sum(record.topic in _CRITICISM for record in by_kind.get("hiding", ()))
    for message, count, least in (
        (_CORRECTED_OFTEN, len(corrections), _SEVERAL),
        (_HIDDEN, hidden, 1),
        (_MANY_KINDS, len(by_kind), _SEVERAL),
    ):
        if count >= least:
            yield Observation(code, message, {"count": count})
