"""The catalogue of spending flags. To add one, write its rule and add it to `RULES`."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import NamedTuple

from flask_babel import gettext as _

from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tuples import unpacks_until
from micro_projects.supervision.audits.flags.check import Check
from micro_projects.supervision.audits.flags.earlier_rules import (
    keep_earlier_leads,
)
from micro_projects.supervision.audits.flags.spending import delivery_rules, match_rules, receipt_rules
from micro_projects.supervision.audits.flags.spending.rows import Claim, Observation, Spending

Rule = Callable[[Spending], Iterable[Observation]]
_COLUMNS = (("title", N_("项目"), "text"), ("sentence", N_("实际情况"), "text"))


@unpacks_until("observation")
class SpendingLead(NamedTuple):
    """A flag row: an observation about a project."""

    title: str
    observation: Observation
    is_corrected: bool = False

    @property
    def url(self) -> str:
        """The page with the project's receipts and sessions."""
        return f"/projects/{self.observation.code}/delivery"

    @property
    def codes(self) -> str:
        """The projects concerned, this one first."""
        return "、".join((self.observation.code, *self.observation.others))

    @property
    def key(self) -> str:
        """The evidence, whatever the reader's language."""
        return self.observation.message % self.observation.facts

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
    Check(code, name, why, _COLUMNS): rule
    for code, name, why, rule in (
        (
            "short_delivery",
            N_("做得少，报得多"),
            N_("场次、件数或人数明显少于批准的或票据上的，用款却没有相应减少。"),
            _apply_to_each(delivery_rules.find_short_delivery, delivery_rules.find_overbilling),
        ),
        (
            "barred_item",
            N_("可能是禁止的开支"),
            N_("烟酒、购物卡、现金福利、宴请，或者本社区负面清单上的内容。"),
            _apply_to_each(receipt_rules.find_barred_items),
        ),
        (
            "off_purpose",
            N_("可能超范围开支"),
            N_("买的东西不在批准的内容里，或者远超核定的价格明细。"),
            _apply_to_each(receipt_rules.find_unapproved_items, receipt_rules.find_substitutions),
        ),
        (
            "doubtful_seller",
            N_("商家需要核实"),
            N_("商家可能是关联方、已被暂停资格，或者不经营这类东西。"),
            _apply_to_each(receipt_rules.find_doubtful_sellers),
        ),
        (
            "consecutive_receipts",
            N_("票据连号或号码异常"),
            N_("三张以上连号，两张连号却相隔一周以上，或者号码与日期的先后相反。"),
            match_rules.find_consecutive_numbers,
        ),
        (
            "repeated_receipt",
            N_("可能重复报销"),
            N_("两张票据像是同一笔开支。公开分摊的票据不算。"),
            match_rules.find_repeated_receipts,
        ),
        (
            "weak_receipt",
            N_("票据不足以证明开支"),
            N_("大额开支没有发票号码或明细，或者填写的与发票不符。"),
            _apply_to_each(receipt_rules.find_weak_receipts),
        ),
        (
            "arranged_amounts",
            N_("可能拆票或凑票"),
            N_("三张以上票据同店同日、都是整千元、都略低于整数限额，或者正好凑足立项金额。"),
            _apply_to_each(receipt_rules.find_arranged_amounts),
        ),
        (
            "split_purchase",
            N_("可能拆分采购"),
            N_("同一社区一周内向同一商家的采购，合起来本应签合同。"),
            match_rules.find_split_purchases,
        ),
        (
            "dear_item",
            N_("同样的东西买贵了"),
            N_("每件的花费达到本社区其他项目的2.5倍。"),
            match_rules.find_dear_items,
        ),
        (
            "mistimed_spending",
            N_("开支的时间不符"),
            N_("可能先支后批，或者开票日期离活动、到货太远。"),
            _apply_to_each(receipt_rules.find_mistimed_spending),
        ),
        (
            "attendance",
            N_("参加人数不合常理"),
            N_("人数多于名册或远多于预计，场场相同，或者人均花费过高。请对照签到表。"),
            _apply_to_each(delivery_rules.find_implausible_attendance),
        ),
        (
            "session_dates",
            N_("活动日期不合常理"),
            N_("场次重复、过于集中，或者与预告和照片的日期不符。"),
            _apply_to_each(delivery_rules.find_implausible_sessions),
        ),
        (
            "repeated_session",
            N_("可能一事多报"),
            N_("同一场活动、同一批货物或同一份签到表出现在两个项目里。"),
            match_rules.find_repeated_sessions,
        ),
    )
}


def find_leads(spending: Spending) -> dict[str, list[SpendingLead]]:
    """Return each flag's distinct leads about the claims, the largest claim first, then the corrected ones."""
    claims = {claim.code: claim for claim in spending.claims}
    leads = {}
    for check, rule in RULES.items():
        rows = (
            SpendingLead(claims[found.code].title, found) for found in rule(spending) if found.code in claims
        )
        distinct = {(row.codes, row.key): row for row in rows}
        leads[check.code] = sorted(distinct.values(), key=lambda row: -claims[row.observation.code].spent)
    for changed, earlier in spending.earlier:
        found = {
            flag: [row._replace(title=claims[row.observation.code].title) for row in flag_rows]
            for flag, flag_rows in find_leads(earlier).items()
        }
        keep_earlier_leads(leads, found, changed, lambda row: (row.codes, row.key))
    return leads
