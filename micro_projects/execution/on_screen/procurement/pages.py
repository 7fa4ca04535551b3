"""Template data for the side-by-side comparison of quotations."""

from __future__ import annotations

from dataclasses import dataclass, field

from flask_babel import gettext as _

from micro_projects.community.people import queries as people_queries
from micro_projects.execution.contractors import performance_records, tie_rules
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.providers.origin_queries import Origin, load_origins
from micro_projects.execution.contractors.rules import NEW, PerformanceRecord
from micro_projects.execution.on_screen.procurement import queries, rules
from micro_projects.execution.on_screen.procurement.models import BidderTie, Procurement, Quotation
from micro_projects.execution.project import award_queries
from micro_projects.kernel.money import ZERO, Money


@dataclass(frozen=True, slots=True)
class QuotationRow:
    quotation: Quotation
    firm: Contractor
    amount: Money
    above_lowest: Money
    record: PerformanceRecord
    fell: bool
    """Whether its award was cancelled before a contract was signed."""
    replaced: bool = False
    """Whether its bidder signed a contract and was later replaced."""
    suspended: bool = False
    """Whether its award was cancelled because the bidder was suspended."""


@dataclass(frozen=True, slots=True)
class Comparison:
    lines: list[QuotationRow]
    independent: int
    ties: list[str]
    """Descriptions of the detected relationships."""
    rest: Money | None = None
    """The budget for the remaining work after a replacement; None if the invitation covers the entire project."""
    origins: dict[int, Origin] = field(default_factory=dict)
    """By contractor id, for the bidders that staff invited."""

    @property
    def has_shared_inviter(self) -> bool:
        """Whether one person entered the details of several bidders."""
        return len({origin.inviter_id for origin in self.origins.values()}) < len(self.origins)

    @property
    def lowest(self) -> Money:
        return self.lines[0].amount if self.lines else ZERO


def comparison(invitation: Procurement | None) -> Comparison:
    """List opened quotations, lowest first, in a fixed number of queries; empty before the opening."""
    quotations = award_queries.quotations(invitation.id) if invitation and invitation.opened_at else []
    if not quotations or invitation is None:
        return Comparison([], 0, [])
    ties = queries.ties(invitation.id)
    contractors = {contractor.id: contractor for _quotation, contractor in quotations}
    names = people_queries.names([tie.person_id for tie in ties if tie.person_id is not None])
    records = performance_records.records(contractors, invitation.opened_at)
    cancelled_ids = queries.awarded_before(invitation.id)
    replaced = queries.replaced(invitation.id) if cancelled_ids else set()
    suspended = queries.find_cancelled_by_suspension(invitation.id) if cancelled_ids - replaced else set()
    remaining_budget = queries.get_remaining_budget(invitation) if invitation.number > 1 else None
    lowest = quotations[0][0].amount or ZERO
    lines = [
        QuotationRow(
            quotation,
            contractor,
            quotation.amount or ZERO,
            (quotation.amount or ZERO) - lowest,
            records.get(contractor.id, NEW),
            quotation.id in cancelled_ids - replaced,
            quotation.id in replaced,
            quotation.id in suspended,
        )
        for quotation, contractor in quotations
    ]
    bidder_ties = [tie_rules.Tie(tie.contractor_id, tie.why, other=tie.other_id) for tie in ties]
    tie_descriptions = [_describe_tie(tie, contractors, names) for tie in ties]
    return Comparison(
        lines,
        tie_rules.independent(list(contractors), bidder_ties),
        tie_descriptions,
        remaining_budget,
        load_origins(list(contractors)),
    )


def _describe_tie(tie: BidderTie, contractors: dict[int, Contractor], names: dict[int, str]) -> str:
    reason = _(tie_rules.WHYS[tie.why])
    contractor = contractors[tie.contractor_id].name
    if tie.other_id is not None:
        return str(
            _(
                "%(firm)s和%(other)s：%(why)s",
                firm=contractor,
                other=contractors[tie.other_id].name,
                why=reason,
            )
        )
    role = _(tie_rules.OVERSEERS[str(tie.role)])
    name = names.get(tie.person_id or 0, "")
    return str(_("%(firm)s和%(role)s%(name)s：%(why)s", firm=contractor, role=role, name=name, why=reason))


def lede(invitation: Procurement | None, compared: Comparison, winner: str, award: Money | None) -> str:
    quotation_count = len(compared.lines)
    if invitation is None:
        return str(_("尚未邀请报价。"))
    if invitation.awaits_opening:
        return ""  # The template shows the formatted deadline instead.
    if invitation.void_why == rules.WITHDRAWN:
        return str(_("第%(n)d次报价邀请已撤回", n=invitation.number))
    if invitation.void_at is not None:
        reason = _(rules.VOID[str(invitation.void_why)])
        return str(_("本次邀请的报价已作废（%(why)s），将重新邀请。", why=reason))
    if award is not None:
        return str(
            _("收到%(n)d份报价，%(firm)s中选，金额%(amount)s。", n=quotation_count, firm=winner, amount=award)
        )
    if any(line.replaced for line in compared.lines):
        return str(_("原中选单位不再承接本项目，剩余工作须重新邀请报价。"))
    if not quotation_count:
        return str(_("截至报价开启时，未收到任何报价。"))
    return str(
        _("收到%(n)d份报价，最低%(amount)s，正在确定中选单位。", n=quotation_count, amount=compared.lowest)
    )


def lede_when_over(invitation: Procurement | None, came: int) -> str:
    if invitation is not None and invitation.awaits_opening:
        return str(_("项目已终止，不再接收报价。已收到的报价不予开启，网站不向任何人显示金额。"))
    if came:
        return str(_("收到%(n)d份报价。项目已终止，不再确定中选单位。", n=came))
    return str(_("项目已终止，不再邀请报价。"))


def format_percent_difference(amount: Money, of: Money) -> str:
    """Format the percentage by which `amount` differs from `of`, such as `−4%`; empty if `of` is zero."""
    if not of:
        return ""
    percent = round((amount - of).fen * 100 / of.fen)
    return f"{percent:+d}%".replace("-", "−") if percent else "0%"


def describe_track_record(record: PerformanceRecord) -> str:
    if not record.contracts:
        return str(_("首次承接"))
    facts = {"n": record.contracts, "share": record.on_time, "replaced": record.replaced}
    if record.on_time is None:
        if record.replaced:
            return str(_("承接过%(n)d个项目，其中%(replaced)d个中途更换承接单位", **facts))
        return str(_("承接过%(n)d个项目", **facts))
    if record.replaced:
        return str(_("承接过%(n)d个项目，按时完成率%(share)d%%，其中%(replaced)d个中途更换承接单位", **facts))
    return str(_("承接过%(n)d个项目，按时完成率%(share)d%%", **facts))
