"""The catalogue of red flags and their evaluation for the auditor's dashboard."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.kernel.garbage_collection import pause_collection
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits import stored_results
from micro_projects.supervision.audits.flags import (
    cap_queries,
    import_queries,
    money_queries,
    money_rules,
    paper_leads,
    queries,
    rules,
)
from micro_projects.supervision.audits.flags.check import LOW, Check
from micro_projects.supervision.audits.flags.contracts import catalogue as contract_catalogue
from micro_projects.supervision.audits.flags.contracts.queries import load_dealings
from micro_projects.supervision.audits.flags.earlier_queries import load_history
from micro_projects.supervision.audits.flags.earlier_rules import (
    Rewind,
    Undone,
    keep_earlier_leads,
    list_rewinds,
)
from micro_projects.supervision.audits.flags.limit_queries import list_splits
from micro_projects.supervision.audits.flags.money_checks import CHECKS as MONEY
from micro_projects.supervision.audits.flags.paper_queries import PaperWork, load_paper_works
from micro_projects.supervision.audits.flags.peers.catalogue import RULES, find_leads
from micro_projects.supervision.audits.flags.peers.queries import load_records
from micro_projects.supervision.audits.flags.peers.rows import Lead
from micro_projects.supervision.audits.flags.period import ALL_TIME, Period, SubjectLocation, locate_subjects
from micro_projects.supervision.audits.flags.role_queries import CombinedRoles, list_combined_roles
from micro_projects.supervision.audits.flags.row_keys import list_codes
from micro_projects.supervision.audits.flags.rows import Project
from micro_projects.supervision.audits.flags.scope import within
from micro_projects.supervision.audits.flags.spending import catalogue as spending_catalogue
from micro_projects.supervision.audits.flags.spending.queries import load_spending

PROJECT = ("title", N_("项目"), "text")


CHECKS = (
    *MONEY,
    *spending_catalogue.RULES,
    *contract_catalogue.RULES,
    *paper_leads.CHECKS,
    Check(
        "near_cap",
        N_("估算金额接近上限"),
        N_("估算金额达到同类上限的97%%以上，且同一年度有名称相近的提案，可能存在拆分工程的情况。"),
        (
            ("title", N_("提案"), "text"),
            ("code", N_("编号"), "text"),
            ("estimate", N_("估算"), "money"),
            ("cap", N_("上限"), "money"),
            ("percent", N_("占上限的百分比"), "number"),
            ("others", N_("名称相近的提案"), "text"),
        ),
        sentence=N_(
            "单个项目的造价不得超过%(cap)s，但本提案估算%(estimate)s，同批还有名称相近的%(others)s。"
        ),
    ),
    Check(
        "limit_split",
        N_("疑似拆分提案以适用简易程序"),
        N_(
            "同一社区同一年度有多件提案适用简易程序，合计金额超过限额。这些提案名称相近，或提案人和地点均相同。"
        ),
        (
            ("title", N_("提案"), "text"),
            ("codes", N_("编号"), "text"),
            ("total", N_("金额合计"), "money"),
            ("limit", N_("简易程序限额"), "money"),
        ),
        sentence=N_("简易程序限额为%(limit)s，但相互关联的%(codes)s合计%(total)s。"),
    ),
    Check(
        "same_firm",
        N_("同一单位多次承接"),
        N_("同一承接单位在同一社区签订五份以上合同，金额占当地合同总额四分之三以上。"),
        (
            ("firm", N_("承接单位"), "text"),
            ("place", N_("社区"), "text"),
            ("contracts", N_("合同"), "number"),
            ("total", N_("金额合计"), "money"),
            ("percent", N_("占当地合同总额的百分比"), "number"),
            ("codes", N_("项目"), "text"),
        ),
        sentence=N_(
            "项目一般由多家单位承接，但%(firm)s在%(place)s签订了%(contracts)d份合同，占合同总额的%(percent)s%%。"
        ),
        seriousness=LOW,
        section="award",
    ),
    Check(
        "split",
        N_("可能拆分合同"),
        N_(
            "同一单位60天内在同一社区未经比价签订多份合同，且类别相同、名称相近。各合同金额均低于比价起点，"
            "但合计已达到起点。"
        ),
        (
            ("firm", N_("承接单位"), "text"),
            ("codes", N_("项目"), "text"),
            ("total", N_("金额合计"), "money"),
            ("limit", N_("比价起点"), "money"),
            ("first_on", N_("最早签订"), "day"),
            ("last_on", N_("最晚签订"), "day"),
        ),
        sentence=N_(
            "达到%(limit)s的采购应当比价，但%(firm)s未经比价承接了内容相近的%(codes)s，合计%(total)s。"
        ),
        section="award",
    ),
    Check(
        "varied",
        N_("变更较多"),
        N_(
            "已生效变更占合同金额的比例（增减均计入）接近须提交议事会审议的标准（达到九成但未超过），"
            "或达到该标准的三倍。"
        ),
        (
            PROJECT,
            ("contract", N_("合同金额"), "money"),
            ("varied", N_("变更合计"), "money"),
            ("percent", N_("占合同的百分比"), "number"),
            ("variations", N_("次数"), "number"),
        ),
        sentence=N_("合同金额为%(contract)s，但累计变更%(varied)s，占合同金额的%(percent)s%%。"),
        section="contract",
    ),
    Check(
        "dear",
        N_("价格高于同类项目"),
        N_(
            "与名称相近的同类项目（至少两个）相比，单价达到中位数的1.5倍以上。如无法确定数量，"
            "则以总价达到中位数的2.5倍为准。"
        ),
        (
            PROJECT,
            ("contract", N_("合同金额"), "money"),
            ("median", N_("同类中位数"), "money"),
            ("percent", N_("占中位数的百分比"), "number"),
            ("similar", N_("可比项目"), "number"),
        ),
        sentence=N_("同类项目一般为%(median)s，但本项目的合同金额为%(contract)s。"),
        section="contract",
    ),
    Check(
        "paper",
        N_("纸质票比例高"),
        N_(
            "某轮投票中纸质票和现场票的占比达到其他各轮的两倍以上；无可比轮次时，达到四成以上（至少100人投票）。"
            "仅检查同时开放网上和线下投票的轮次。"
        ),
        (
            ("round", N_("投票"), "text"),
            ("votes", N_("投票人数"), "number"),
            ("paper", N_("纸质票和现场票"), "number"),
            ("percent", N_("所占百分比"), "number"),
            ("others", N_("其他各轮的百分比"), "number"),
        ),
        sentence=N_(
            "开放网上投票时，纸质票和现场票一般较少，但%(round)s的%(votes)d票中，此类选票有%(paper)d票。"
        ),
        seriousness=LOW,
    ),
    Check(
        "late",
        N_("公示张贴不及时"),
        N_("公示未在一个工作日内张贴并登记。"),
        (
            ("notice", N_("公示"), "text"),
            ("posted_at", N_("发布"), "moment"),
            ("due_at", N_("张贴期限"), "until"),
            ("on_board_at", N_("登记张贴"), "moment"),
        ),
        sentence=N_(
            "%(posted_at)s发布的公示%(notice)s最迟应于%(due_at)s张贴，实际于%(on_board_at)s登记张贴，逾期%(days)d天。"
        ),
        seriousness=LOW,
    ),
    Check(
        "last_minute",
        N_("截止前一小时集中办理"),
        N_("征集截止前一小时内收到的提案和附议不少于20件，且占总数一半以上。"),
        (
            ("cycle", N_("年度"), "text"),
            ("ends_at", N_("征集截止"), "moment"),
            ("steps", N_("件数"), "number"),
        ),
        sentence=N_("提案和附议一般分散在整个征集期，但%(cycle)s有%(steps)d件集中在截止前一小时。"),
        seriousness=LOW,
    ),
    Check(
        "same_origin",
        N_("同一网络开通多个账号"),
        N_(
            "90天内，通过同一网络开通账号或重设密码10次以上。在社区活动室办理也会出现此情况，"
            "请抽取部分居民核实是否为本人操作。"
        ),
        (
            ("place", N_("社区"), "text"),
            ("accounts", N_("账号"), "number"),
            ("first_at", N_("第一次"), "moment"),
            ("last_at", N_("最后一次"), "moment"),
        ),
        sentence=N_("账号应由居民本人开通，但%(place)s有%(accounts)d个账号通过同一网络开通或重设密码。"),
    ),
    Check(
        "combined_roles",
        N_("一人兼任不相容的角色"),
        N_("同一人在同一辖区同时担任应相互制约的角色，如管理员、财务和审计员。已结束的兼任一并列出。"),
        (
            ("name", N_("姓名"), "text"),
            ("first", N_("角色"), "text"),
            ("second", N_("兼任的角色"), "text"),
            ("from_on", N_("兼任开始"), "day"),
            ("until_on", N_("兼任结束"), "day"),
        ),
        sentence=N_(
            "相互制约的岗位应由不同的人担任，但%(name)s自%(from_on)s起兼任“%(first)s”和“%(second)s”。"
        ),
    ),
    Check(
        "apart",
        N_("验收结果与居民评价差距较大"),
        N_(
            "项目一次验收合格，但认为问题已解决的居民比例低于实施细则的要求。代录的回答抬高了比例的，只计居民本人的回答。"
        ),
        (PROJECT, ("answers", N_("回答"), "number"), ("percent", N_("认为已解决的百分比"), "number")),
        sentence=N_("验收合格的项目应当解决问题，但%(answers)d位居民中只有%(percent)s%%认为已解决。"),
        section="delivery",
    ),
    import_queries.CHECK,
    *RULES,
)
"""All red flags: the fixed rules of `_apply_fixed_rules` and the spending flags, then the peer comparisons."""
LEFT = ("bank", "hasty")
"""Flags about money that has already been paid out."""


@dataclass(frozen=True, slots=True)
class Flag:
    """A red-flag check with the rows it found; no rows means nothing stood out."""

    check: Check
    rows: Sequence[Any]

    @property
    def is_full(self) -> bool:
        """Whether the rows fill the space that the dashboard gives a flag."""
        return len(self.rows) >= rules.MOST


@dataclass(frozen=True, slots=True)
class FlagResults:
    """The evaluated flags, and the district's subjects by code."""

    flags: list[Flag]
    subjects: Mapping[str, SubjectLocation]
    compared_at: datetime
    """When the peer comparisons were computed."""


@pause_collection()
def evaluate_flags(
    paths: Sequence[str],
    now: datetime,
    period: Period = ALL_TIME,
    only: str = "",
    *,
    reuse_comparisons: bool = False,
) -> FlagResults:
    """Evaluate every red flag, or the flag `only`, for the areas and period, using a fixed number of queries.

    Peer comparisons read the whole district, so the stored results of its areas can share them.
    """
    checks = [check for check in CHECKS if only in ("", check.code)]
    subjects = locate_subjects(period)
    active = {code for code, location in subjects.items() if location.active}
    rows: dict[str, Sequence[Any]] = {}
    compared_at = now
    history = load_history() if any(location.is_corrected for location in subjects.values()) else []
    on_paper = load_paper_works(within(SubjectRow.path, paths))
    if any(check in paper_leads.CHECKS for check in checks):
        rows.update(paper_leads.find_leads(paths, on_paper, now))
    reads_contracts = any(check in contract_catalogue.RULES for check in checks)
    if reads_contracts or any(check in spending_catalogue.RULES for check in checks):
        spending = load_spending(paths, history, on_paper)
        rows.update(spending_catalogue.find_leads(spending))
        if reads_contracts:
            dealings = load_dealings(paths, spending.claims, history, on_paper)
            rows.update(contract_catalogue.find_leads(dealings, history))
    if any(check not in RULES and check.code not in rows for check in checks):
        rows.update(_apply_fixed_rules(paths, now, period, history, on_paper))
    if period != ALL_TIME:
        for code, flag_rows in rows.items():
            rows[code] = [row for row in flag_rows if _is_in_period(row, period, active)]
    if any(check in RULES for check in checks):
        audited = {code: subjects[code] for code in active if subjects[code].path.startswith(tuple(paths))}

        def compare() -> dict[str, list[Lead]]:
            return find_leads(load_records(history), active)

        everywhere, compared_at = (
            stored_results.load_or_compute(("peers", period), compare, now)
            if reuse_comparisons
            else (compare(), now)
        )
        for code, leads in everywhere.items():
            rows[code] = [linked for lead in leads if (linked := _link_lead(lead, audited))]
    flags = sorted((Flag(check, rows[check.code]) for check in checks), key=_rank_flag)
    return FlagResults(flags, subjects, compared_at)


def _link_lead(lead: Lead, audited: Mapping[str, SubjectLocation]) -> Lead | None:
    for code in lead.subjects:
        if location := audited.get(code):
            return (
                lead._replace(about=code)
                if location.kind == "cycle"
                else lead._replace(url=f"/{location.kind}s/{code}")
            )
    return None


def _is_in_period(row: Any, period: Period, active: set[str]) -> bool:
    """Return whether a fixed rule's row falls in the period, by its own date or else by its subjects."""
    for name in ("booked_on", "released_at", "posted_at", "ends_at", "last_at"):
        if when := getattr(row, name, None):
            return period.includes(when)
    if isinstance(row, money_rules.ExplainedMonth):
        return f"{period.since:%Y-%m}" <= row.month[-7:] <= f"{period.until:%Y-%m}"
    if isinstance(row, CombinedRoles):
        return row.from_on <= period.until and (row.until_on or period.until) >= period.since
    return not active.isdisjoint(list_codes(row))


def _apply_fixed_rules(
    paths: Sequence[str],
    now: datetime,
    period: Period,
    history: Sequence[Undone],
    on_paper: Mapping[str, PaperWork],
) -> dict[str, Sequence[Any]]:
    """Return the rows of the flags with fixed thresholds, which read only the audited areas."""
    rulesets, windows = queries.cycles(paths)
    projects, with_earlier_costs, signed = queries.load_projects_and_contracts(paths, rulesets, on_paper)
    money = money_queries.load_financial_rows(paths, now)
    channels, last_minute = queries.counts(paths, windows)
    notices = queries.list_notice_postings(paths, now)
    late, posted_last_minute = queries.find_late_postings(notices, now)
    return {
        "bank": money.lines,
        "explained": money_queries.find_explained_months(paths),
        "hung": posted_last_minute,
        "near_cap": cap_queries.near_cap(paths, rulesets, history),
        "limit_split": list_splits(paths, rulesets, history),
        **apply_project_rules(signed, with_earlier_costs, money, history),
        "paper": rules.find_high_paper_shares(channels),
        "late": late,
        "last_minute": last_minute,
        "same_origin": queries.same_origin(paths, period.ends_at, period.starts_at),
        "unusual_import": import_queries.list_unusual_imports(paths),
        "combined_roles": list_combined_roles(paths),
        "apart": rules.find_accepted_but_unsolved(projects),
    }


def apply_project_rules(
    signed: list[Project],
    with_earlier_costs: list[Project],
    money: money_queries.FinancialRows,
    history: Sequence[Undone],
) -> dict[str, list[Any]]:
    """Return the rows of the fixed rules on contracts, quotations and payments."""
    about_contracts = _apply_contract_rules(signed, with_earlier_costs)
    for rewind in list_rewinds(history, "contract", "title"):
        earlier = _apply_contract_rules(
            _rewind_projects(signed, rewind), _rewind_projects(with_earlier_costs, rewind)
        )
        keep_earlier_leads(about_contracts, earlier, rewind.changed)
    return {
        **about_contracts,
        "hasty": money_rules.hasty(money.payments),
        "same_ratio": money_rules.same_ratio(money.bids),
        "in_turn": money_rules.find_bid_rotations(money.bids),
    }


def _apply_contract_rules(signed: list[Project], with_earlier_costs: list[Project]) -> dict[str, list[Any]]:
    return {
        "same_firm": rules.find_dominant_contractors(signed),
        "split": rules.split(signed),
        "varied": rules.find_suspicious_variations(signed),
        "dear": rules.find_expensive_projects(with_earlier_costs),
    }


def _rewind_projects(projects: list[Project], rewind: Rewind) -> list[Project]:
    newest = {row.code: row for row in projects if row.code in rewind.undone}
    return [
        row._replace(
            title=rewind.read_title(row.code, row.title),
            contract=Money(rewind.read(row.code, "contract").get("amount", row.contract.fen)),
            signed_on=rewind.read_signing_date(row.code) or row.signed_on,
        )
        if row.contract and newest.get(row.code) is row
        else row
        for row in projects
    ]


def _rank_flag(flag: Flag) -> tuple[int, float]:
    """Return a sort key: flags about paid-out money first, by amount, then the others by deviation from peers."""
    paid = max((abs(row.amount.fen) for row in flag.rows if flag.check.code in LEFT), default=0)
    return -paid, -max((getattr(row, "deviation", None) or 0 for row in flag.rows), default=0)


_PAGE = re.compile(r"/(project|proposal|round)s/([^/]+)(?:/payments/([0-9]+))?")
_PAYMENT = re.compile(r"(.+)-P([0-9]+)")
_OF_CYCLE = ("-C1", "-D1", "-D2", "-D3", "-E8", "-E9")
"""Code suffixes of notices that belong to a cycle rather than a project."""


def subject(row: Any) -> dict[str, str]:
    """Return the URL arguments that prefill a finding about this row; empty if it has no subject."""
    if page := _PAGE.match(getattr(row, "url", "")):
        url_args = {"kind": page[1], "code": page[2]}
        return url_args | ({"payment": page[3]} if page[3] else {})
    if payment := _PAYMENT.match(getattr(row, "names", "").partition(" ")[0]):
        return {"kind": "project", "code": payment[1], "payment": payment[2]}
    if notice := getattr(row, "notice", ""):
        of_project = notice.removeprefix(row.owner).partition(".")[0] not in _OF_CYCLE
        return {"kind": "project" if of_project else "cycle", "code": row.owner}
    code = getattr(row, "about", "") or getattr(row, "cycle", "")
    return {"kind": "cycle", "code": code} if code else {}
