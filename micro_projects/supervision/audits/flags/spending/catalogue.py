"""The catalogue of spending flags. To add one, write its rule and add it to `RULES`."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import NamedTuple

from flask_babel import gettext as _

from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.flags.check import HIGH, LOW, Check
from micro_projects.supervision.audits.flags.earlier_rules import (
    keep_earlier_leads,
)
from micro_projects.supervision.audits.flags.spending import delivery_rules, match_rules, receipt_rules
from micro_projects.supervision.audits.flags.spending.first_wordings import FIRST_WORDINGS
from micro_projects.supervision.audits.flags.spending.rows import Claim, Observation, Spending

Rule = Callable[[Spending], Iterable[Observation]]
COLUMNS = (("title", N_("项目"), "text"), ("sentence", N_("实际情况"), "text"))


class SpendingLead(NamedTuple):
    """A flag row: an observation about a project."""

    title: str
    observation: Observation
    is_corrected: bool = False
    amount: int = 0
    """The money in doubt, in fen."""
    page: str = "/delivery"

    @property
    def url(self) -> str:
        """The project's page with the evidence."""
        return f"/projects/{self.observation.code}{self.page}"

    @property
    def codes(self) -> str:
        return "、".join((self.observation.code, *self.observation.others))

    @property
    def key(self) -> str:
        """The evidence, whatever the reader's language or the current wording."""
        message = self.observation.message
        return FIRST_WORDINGS.get(message, message) % self.observation.facts

    @property
    def sentence(self) -> str:
        """The observation in the reader's language, as plain text."""
        sentence = str(_(self.observation.message, **self.observation.facts))
        if others := self.observation.others:
            sentence += " " + _("另见%(codes)s。", codes=_("、").join(others[:5]))
        return sentence


def _apply_to_each(*rules: Callable[[Claim], Iterable[Observation]]) -> Rule:
    """Combine rules that read one project at a time."""
    return lambda spending: (found for claim in spending.claims for rule in rules for found in rule(claim))


RULES: dict[Check, Rule] = {
    Check(
        "short_delivery",
        N_("少做多报"),
        N_("场次、件数或人数明显少于批准数量或票面数量，但支出未相应减少。"),
        COLUMNS,
        seriousness=HIGH,
        section="delivery",
    ): _apply_to_each(delivery_rules.find_short_delivery, delivery_rules.find_overbilling),
    Check(
        "barred_item",
        N_("可能属于禁止性开支"),
        N_("开支涉及烟酒、购物卡、现金福利、宴请或本社区负面清单所列事项。"),
        COLUMNS,
        seriousness=HIGH,
        section="payments",
    ): _apply_to_each(receipt_rules.find_barred_items),
    Check(
        "off_purpose",
        N_("可能超范围开支"),
        N_("采购内容不在批准范围内，或金额远超核定的明细价格。"),
        COLUMNS,
        section="payments",
    ): _apply_to_each(receipt_rules.find_unapproved_items, receipt_rules.find_substitutions),
    Check(
        "doubtful_seller",
        N_("商家需要核实"),
        N_("商家可能是关联方，或已被暂停资格。"),
        COLUMNS,
        sentence=N_("应向正常经营、没有关联的商家购买：%(found)s"),
        section="payments",
    ): _apply_to_each(receipt_rules.find_doubtful_sellers),
    Check(
        "consecutive_receipts",
        N_("票据连号或号码异常"),
        N_("三张以上票据连号、两张连号票据的日期相隔一周以上，或票号与日期顺序不符。"),
        COLUMNS,
        sentence=N_("票据应随每次交易分别开具：%(found)s"),
        section="payments",
    ): match_rules.find_consecutive_numbers,
    Check(
        "repeated_receipt",
        N_("可能重复报销"),
        N_("两张票据疑似同一笔开支，已公开分摊的票据除外。"),
        COLUMNS,
        sentence=N_("一笔开支只能报销一次：%(found)s"),
        seriousness=HIGH,
        section="payments",
    ): match_rules.find_repeated_receipts,
    Check(
        "weak_receipt",
        N_("票据不足以证明开支"),
        N_("大额开支缺少发票号码或明细，或填报内容与发票不符。"),
        COLUMNS,
        sentence=N_("报销应有内容相符的正规票据：%(found)s"),
        section="payments",
    ): _apply_to_each(receipt_rules.find_weak_receipts),
    Check(
        "arranged_amounts",
        N_("可能拆票或凑票"),
        N_(
            "三张以上票据存在以下情形之一：由同一商家同日开具、金额均为整千元、金额均略低于整数限额、"
            "合计恰好等于立项金额。"
        ),
        COLUMNS,
        sentence=N_("票据应按实际交易金额开具：%(found)s"),
        section="payments",
    ): _apply_to_each(receipt_rules.find_arranged_amounts),
    Check(
        "split_purchase",
        N_("可能拆分采购"),
        N_("同一社区一周内向同一商家多次采购，按合计金额本应签订合同。"),
        COLUMNS,
        section="payments",
    ): match_rules.find_split_purchases,
    Check(
        "dear_item",
        N_("同类物品价格偏高"),
        N_("单价达到本社区其他项目的2.5倍。"),
        COLUMNS,
        section="payments",
    ): match_rules.find_dear_items,
    Check(
        "mistimed_spending",
        N_("开支时间不符"),
        N_("可能先支后批，或开票日期与活动、到货日期相隔过久。"),
        COLUMNS,
        sentence=N_("开支应发生在项目实施期间：%(found)s"),
        section="payments",
    ): _apply_to_each(receipt_rules.find_mistimed_spending),
    Check(
        "attendance",
        N_("参加人数不合常理"),
        N_("参加人数超过名册人数、远超预计、每场相同，或人均费用过高。请核对签到表。"),
        COLUMNS,
        sentence=N_("参加人数应与活动规模相称：%(found)s"),
        seriousness=LOW,
        section="delivery",
    ): _apply_to_each(delivery_rules.find_implausible_attendance),
    Check(
        "session_dates",
        N_("活动日期不合常理"),
        N_("场次重复、过于集中，或者与预告和照片的日期不符。"),
        COLUMNS,
        sentence=N_("活动应按计划举办并如实登记：%(found)s"),
        seriousness=LOW,
        section="delivery",
    ): _apply_to_each(delivery_rules.find_implausible_sessions),
    Check(
        "repeated_session",
        N_("可能一事多报"),
        N_("同一场活动、同一批货物或同一份签到表出现在两个项目里。"),
        COLUMNS,
        sentence=N_("一场活动或一批货物只能计入一个项目：%(found)s"),
        section="delivery",
    ): match_rules.find_repeated_sessions,
}


def find_leads(spending: Spending) -> dict[str, list[SpendingLead]]:
    """Return each flag's distinct leads about the claims, the largest claim first, then the corrected ones."""
    claims = {claim.code: claim for claim in spending.claims}
    leads = {}
    for check, rule in RULES.items():
        distinct: dict[tuple[str, str], SpendingLead] = {}
        for seen in (seen for seen in rule(spending) if seen.code in claims):
            row = SpendingLead(claims[seen.code].title, seen, amount=seen.amount or claims[seen.code].spent)
            row = row._replace(page="") if claims[seen.code].is_on_paper else row
            # Receipts that read alike share one lead.
            receipts = dict(distinct.get((row.codes, row.key), row).observation.receipts)
            receipts |= {key: max(fen, receipts.get(key, 0)) for key, fen in seen.receipts.items()}
            distinct[row.codes, row.key] = row._replace(observation=seen._replace(receipts=receipts))
        leads[check.code] = sorted(distinct.values(), key=lambda row: -claims[row.observation.code].spent)
    for changed, earlier in spending.earlier:
        found = {
            flag: [row._replace(title=claims[row.observation.code].title) for row in flag_rows]
            for flag, flag_rows in find_leads(earlier).items()
        }
        keep_earlier_leads(leads, found, changed, lambda row: (row.codes, row.key))
    return leads
