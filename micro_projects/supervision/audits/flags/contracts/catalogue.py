"""The catalogue of flags on single awards, contracts and exceptions. To add one, add its rule to `RULES`."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from datetime import date

from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.flags.check import HIGH, Check
from micro_projects.supervision.audits.flags.contracts import (
    award_rules,
    contract_rules,
    exception_rules,
    payment_rules,
)
from micro_projects.supervision.audits.flags.contracts.rows import Deal, Dealings
from micro_projects.supervision.audits.flags.earlier_rules import (
    Rewind,
    Undone,
    keep_earlier_leads,
    list_rewinds,
)
from micro_projects.supervision.audits.flags.spending.catalogue import COLUMNS, SpendingLead
from micro_projects.supervision.audits.flags.spending.rows import Observation

_Rule = Callable[[Dealings], Iterable[Observation]]
_PAGES = {
    "award": "/procurement",
    "contract": "/plan",
    "delivery": "/plan",
    "payments": "/payments",
    "exceptions": "",
}


def _apply_to_each(*rules: Callable[[Deal], Iterable[Observation]]) -> _Rule:
    return lambda dealings: (found for deal in dealings.deals for rule in rules for found in rule(deal))


def _apply_to_all(*rules: Callable[[Deal], Iterable[Observation]]) -> _Rule:
    """Combine rules that need no milestones, and so read contracts on paper too."""
    return lambda dealings: (
        found for deal in (*dealings.deals, *dealings.on_paper) for rule in rules for found in rule(deal)
    )


RULES: dict[Check, _Rule] = {
    Check(
        "arranged_bids",
        N_("报价可能事先串通"),
        N_("各单位报价相同、过于接近或呈规律性差异，报价说明雷同，或落选报价彼此接近且全部超出预算。"),
        COLUMNS,
        section="award",
    ): _apply_to_all(award_rules.find_arranged_bids),
    Check(
        "tied_award",
        N_("报价单位存在关联"),
        N_("报价单位之间，或者中选单位与有关人员之间有关联。"),
        COLUMNS,
        section="award",
    ): _apply_to_each(award_rules.find_ties),
    Check(
        "dearer_winner",
        N_("较高报价中选"),
        N_("中选价比其他报价高一成以上，或虽仅略高，但中选理由不充分。"),
        COLUMNS,
        section="award",
    ): _apply_to_all(award_rules.find_dearer_winner),
    Check(
        "weak_competition",
        N_("采购竞争不足"),
        N_("报价单位数量不足、金额接近限额或预算，或采购要求具有排他性。"),
        COLUMNS,
        section="award",
    ): _apply_to_all(award_rules.find_weak_competition),
    Check(
        "doubtful_winner",
        N_("中选单位需要核实"),
        N_("中选单位报价异常偏低，或有欠款未还。"),
        COLUMNS,
        section="award",
    ): award_rules.find_doubtful_winners,
    Check(
        "reversed_order",
        N_("可能先实施后补手续"),
        N_("签约、开工或照片拍摄日期早于前置手续的办理日期。"),
        COLUMNS,
        section="contract",
    ): _apply_to_each(contract_rules.find_reversed_order),
    Check(
        "generous_terms",
        N_("合同条件过于宽松"),
        N_("付款明显超前于进度，或者工期远长于报价时的承诺。"),
        COLUMNS,
        section="contract",
    ): _apply_to_each(contract_rules.find_generous_terms),
    Check(
        "doubtful_variation",
        N_("合同变更需要核实"),
        N_(
            "合同变更存在以下情形之一：抵消了比价节约的资金、变更时间异常、全程由一人办理、降低要求却未核减价款。"
        ),
        COLUMNS,
        section="contract",
    ): _apply_to_all(contract_rules.find_doubtful_rises, contract_rules.find_concessions),
    Check(
        "doubtful_completion",
        N_("完工情况需要核实"),
        N_("完工过快、缺少佐证、数量不足、疑似转包，或存在问题仍通过验收。"),
        COLUMNS,
        section="delivery",
    ): _apply_to_each(contract_rules.find_doubtful_completion),
    Check(
        "doubtful_invoice",
        N_("发票与合同不符"),
        N_("发票的日期、销售方或内容与合同不一致。"),
        COLUMNS,
        section="payments",
    ): _apply_to_all(payment_rules.find_doubtful_invoices),
    Check(
        "doubtful_account",
        N_("收款账户需要核实"),
        N_("收款账户在履约期间更换，或与工作人员的账户相同。"),
        COLUMNS,
        section="payments",
    ): _apply_to_each(payment_rules.find_doubtful_accounts),
    Check(
        "reused_invoice",
        N_("同一票据重复付款"),
        N_("两笔付款依据同一份文件或同一个票据号码，合计超过票面金额。"),
        COLUMNS,
        seriousness=HIGH,
        section="payments",
    ): payment_rules.find_reused_invoices,
    Check(
        "doubtful_urgency",
        N_("应急立项需要核实"),
        N_("应急立项无险情记录、全程由一人办理、金额接近限额、未获追认或过于频繁。"),
        COLUMNS,
        section="exceptions",
    ): exception_rules.find_doubtful_urgency,
    Check(
        "forgiven_money",
        N_("核销或减免需要核实"),
        N_("欠款核销过早或缺少独立审核，或者违约金减免较多。"),
        COLUMNS,
        section="exceptions",
    ): exception_rules.find_forgiven_money,
    Check(
        "exception_pattern",
        N_("例外事项需要核实"),
        N_("存在事后更正记录、自行指定代理人、隐藏监督意见等情形，或例外事项集中出现。"),
        COLUMNS,
        section="exceptions",
    ): exception_rules.find_exception_patterns,
}


def find_leads(dealings: Dealings, history: Sequence[Undone] = ()) -> dict[str, list[SpendingLead]]:
    """Return each flag's distinct leads, the largest first, then those that a correction would have removed."""
    titles = {record.code: record.title for record in dealings.exceptions}
    titles |= {claim.code: claim.title for claim in dealings.claims}
    titles |= {deal.code: deal.title for deal in (*dealings.deals, *dealings.on_paper)}
    leads = _apply_rules(dealings, titles)
    for rewind in list_rewinds(history, "contract", "title"):
        earlier = Dealings(
            deals=[_rewind_deal(deal, rewind) for deal in dealings.deals if deal.code in rewind.changed],
            orders=[
                order._replace(
                    record=replace(
                        order.record, title=rewind.read_title(order.record.code, order.record.title)
                    )
                )
                for order in dealings.orders
                if order.record.code in rewind.changed
            ],
        )
        keep_earlier_leads(
            leads,
            _apply_rules(earlier, titles),
            rewind.changed,
            lambda row: (row.observation.code, row.observation.message),
        )
    return leads


def _apply_rules(dealings: Dealings, titles: dict[str, str]) -> dict[str, list[SpendingLead]]:
    leads = {}
    on_paper = {deal.code for deal in dealings.on_paper}
    for check, rule in RULES.items():
        rows = (
            SpendingLead(
                titles[found.code],
                found,
                amount=found.amount,
                page="" if found.code in on_paper else _PAGES[check.section],
            )
            for found in rule(dealings)
            if found.code in titles
        )
        distinct = {(row.codes, row.key): row for row in rows}
        leads[check.code] = sorted(distinct.values(), key=lambda row: -row.amount)
    return leads


def _rewind_deal(deal: Deal, rewind: Rewind) -> Deal:
    days = {
        name: date.fromisoformat(value)
        for row in rewind.undone[deal.code]
        if (row.kind, row.record_id) == ("contract", deal.contract_id)
        for name, value in row.values.items()
        if name in ("signed_on", "starts_on", "ends_on")
    }
    return replace(
        deal,
        title=rewind.read_title(deal.code, deal.title),
        signed_on=days.get("signed_on", deal.signed_on),
        starts_on=days.get("starts_on", deal.starts_on),
        ends_on=days.get("ends_on", deal.ends_on),
    )
