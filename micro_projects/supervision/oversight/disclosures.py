"""The kinds of public log entry that supervision writes."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.oversight.findings.rules import OFFICES
from micro_projects.supervision.oversight.machine import FINDING_STATES
from micro_projects.supervision.oversight.outside.rules import RESULTS
from micro_projects.supervision.oversight.panel.messages import TIERS
from micro_projects.supervision.oversight.rules import ALL_CHECKS, FOUND, SEVERITIES, TIER_NAMES

KINDS = (
    DisclosureKind(
        "supervision.open",
        N_("征集监督员"),
        N_("项目立项后征集居民监督员时公开。"),
        is_news=True,
    ),
    DisclosureKind(
        "supervision.population",
        N_("监督员抽签名单"),
        N_("监督员抽签准备就绪时，公开各签号所属的人员类别。"),
        facts={
            "households": Fact(N_("同户标记")),
            "in_grid": Fact(N_("项目所在网格居民的签号")),
            "tiers": Fact(N_("签号类别")),
        },
    ),
    DisclosureKind(
        "supervision.seats",
        N_("监督员就位"),
        N_("监督员产生或更换时，公开人数，不公开姓名。"),
        facts={
            "in_office": Fact(N_("在任人员的签号")),
            "left": Fact(N_("离任人数")),
            "left_office": Fact(N_("已卸任人员的签号")),
            "passed_over": Fact(N_("无法就任人员的签号")),
            "reserve": Fact(N_("候补人数")),
            "seated": Fact(N_("新任人数")),
        },
    ),
    DisclosureKind(
        "supervision.panel",
        N_("监督小组成立"),
        N_("各批次的居民监督小组成立时，公开名额和签号顺序。"),
        facts={"panel_order": Fact(N_("监督小组的签号顺序"))},
    ),
    DisclosureKind(
        "supervision.assigned",
        N_("轮流安排监督员"),
        N_("为项目安排监督员时，公开可任职人员和本次轮值人员的签号。"),
        facts={
            "member_code": Fact(N_("签号")),
            "member_tier": Fact(N_("签号类别")),
            "rotation": Fact(N_("符合条件的人员（按顺序）")),
            "same_household": Fact(N_("与在任监督员同户")),
            "turns": Fact(N_("已轮值次数")),
        },
    ),
    DisclosureKind(
        "supervision.vacancy",
        N_("监督员空缺"),
        N_("轮值监督员卸任、无人可担任或指定成员代任时公开。"),
    ),
    DisclosureKind(
        "supervision.overdue",
        N_("监督员抽签逾期"),
        N_("未按期抽取监督员时公开。"),
    ),
    DisclosureKind(
        "supervision.report",
        N_("监督小结"),
        N_("验收确认或任期结束后，公开监督员本人撰写的三句话小结。"),
        facts={"visits": Fact(N_("现场查看次数"))},
    ),
    DisclosureKind(
        "inspection",
        N_("监督员查看"),
        N_("居民监督员到现场查看后公开逐项结果和照片校验值。"),
        facts={
            "found": Fact(N_("逐项结果")),
            "visit": Fact(N_("现场查看编号")),
            "visited_on": Fact(N_("查看日期")),
        },
    ),
    DisclosureKind(
        "inspection.photo",
        N_("项目进展"),
        N_("社区工作者或居民监督员用一句话发布进展，可附照片；不改变合同期限。"),
        facts={
            "by_staff": Fact(N_("由工作人员发布")),
            "repair_of": Fact(N_("已确认修复的报修事项")),
            "taken_on": Fact(N_("拍摄日期")),
            "visit": Fact(N_("现场查看编号")),
        },
        is_news=True,
    ),
    DisclosureKind(
        "outside_inspection",
        N_("上级检查"),
        N_("上级单位的检查记录或整改通知，经一人录入、另一人对照原件确认后公开。"),
        facts={
            "entered_on": Fact(N_("录入日期")),
            "inspected_projects": Fact(N_("受检查的项目")),
            "inspecting_office": Fact(N_("检查单位")),
            "inspection_result": Fact(N_("检查结果")),
            "typed_by": Fact(N_("录入人")),
        },
    ),
    DisclosureKind(
        "finding.raised",
        N_("发现事项"),
        N_("监督员、审计员、居务监督委员会提出发现事项时公开。"),
        facts={
            "answers": Fact(N_("答复次数")),
            "finding": Fact(N_("编号")),
            "responsible_office": Fact(N_("责任方")),
        },
        is_news=True,
    ),
    DisclosureKind(
        "finding.answered",
        N_("答复发现事项"),
        N_("书面答复发现事项时公开。"),
        facts={
            "answers": Fact(N_("答复次数")),
            "finding": Fact(N_("编号")),
            "given_on": Fact(N_("实际答复日期")),
        },
    ),
    DisclosureKind(
        "finding.closed",
        N_("发现事项办结"),
        N_("提出人或接办人认可答复时公开。"),
        facts={"answers": Fact(N_("答复次数")), "finding": Fact(N_("编号"))},
    ),
    DisclosureKind(
        "finding.sent_back",
        N_("发现事项退回"),
        N_("提出人或接办人不认可答复、要求重新答复时公开。"),
        facts={"answers": Fact(N_("答复次数")), "finding": Fact(N_("编号"))},
    ),
    DisclosureKind(
        "finding.dropped",
        N_("发现事项撤回"),
        N_("撤回误提的发现事项时，公开撤回理由。"),
        facts={"answers": Fact(N_("答复次数")), "finding": Fact(N_("编号"))},
    ),
    DisclosureKind(
        "finding.hold",
        N_("暂缓拨付"),
        N_("监督员因发现事项暂缓下一笔拨付时公开。"),
        facts={"answers": Fact(N_("答复次数")), "finding": Fact(N_("编号"))},
    ),
    DisclosureKind(
        "finding.hold_lifted",
        N_("恢复拨付"),
        N_("暂缓拨付解除时公开。"),
        facts={"answers": Fact(N_("答复次数")), "finding": Fact(N_("编号"))},
    ),
    DisclosureKind(
        "finding.overdue",
        N_("发现事项逾期"),
        N_("发现事项未按期答复或复查时公开。"),
        facts={"answers": Fact(N_("答复次数")), "finding": Fact(N_("编号"))},
    ),
)

CODES = {
    "addressees": OFFICES,
    "responsible_office": OFFICES,
    "check": ALL_CHECKS,
    "found": FOUND,
    "inspection_result": RESULTS,
    "member_tier": TIERS,
    "severity": SEVERITIES,
    "state": FINDING_STATES,
    "tiers": TIER_NAMES,
}
"""Labels for the codes in these entries' facts, by fact key (`kernel.disclosure.Codes`)."""

FACTS = {
    "addressees": Fact(N_("答复方")),
    "rectify_by": Fact(N_("整改期限")),
    "serving": Fact(N_("在任人数")),
}
