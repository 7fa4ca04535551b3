"""The kinds of public log entries that this package writes."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.conditions import rules as condition_rules
from micro_projects.proposals.prior_review.rules import RESULTS
from micro_projects.proposals.proposal import grounds
from micro_projects.proposals.proposal.machine import STATES
from micro_projects.proposals.screening import overdue_actions

KINDS = (
    DisclosureKind(
        "notice.E8",
        N_("应急立项公示"),
        N_("街道应急立项时，公示项目内容和金额上限，资金从应急预备金列支，由议事会下次会议决定是否追认。"),
        days="notice_days.E8",
    ),
    DisclosureKind(
        "notice.D1",
        N_("提议公开"),
        N_("初审结束后公开全部提案的文本、附议人数、初审结论和理由。申诉、异议成立后的补充公示也属此类。"),
        days="notice_days.D1",
    ),
    DisclosureKind(
        "prior_review.recorded",
        N_("前置审议记录"),
        N_("实施细则指定的机构审议一批提案后，公开各提案的审议结果（同意提交或退回）及理由。"),
        days="screening_days",
        facts={"review_entered_by": Fact(N_("审议结果登记人")), "reviewed_proposals": Fact(N_("审议的提案"))},
    ),
    DisclosureKind(
        "prior_review.overdue",
        N_("前置审议逾期"),
        N_("前置审议未按期办结时，公开逾期情况；相关提案仍须审议。"),
    ),
    DisclosureKind(
        "proposal.withdrawn",
        N_("提案撤回"),
        N_("提案人撤回已提交的提案时，公开撤回情况。"),
    ),
    DisclosureKind(
        "proposal.condition",
        N_("表决条件"),
        N_("登记或收回场地产权方的书面同意、管养单位的承诺时公开。"),
        facts={"met": Fact(N_("是否具备")), "site": Fact(N_("场地")), "starts_on": Fact(N_("管养起始日期"))},
    ),
    DisclosureKind(
        "risk.assessed",
        N_("风险评估"),
        N_("评估、确认或重新评估提案风险时，公开影响对象、可能出现的问题、防范措施和风险等级。"),
        facts={
            "affected": Fact(N_("影响对象")),
            "aspect": Fact(N_("评估方面")),
            "aspects": Fact(
                N_("各方面风险"), order=("aspect", "likelihood", "severity", "affected", "harm", "measure")
            ),
            "assessed_by": Fact(N_("评估方")),
            "confirms_earlier": Fact(N_("确认原评估仍然有效")),
            "harm": Fact(N_("可能出现的问题")),
            "hearing": Fact(N_("听证会")),
            "likelihood": Fact(N_("可能性（1 至 3，0 为不涉及）")),
            "measure": Fact(N_("防范措施")),
        },
    ),
    DisclosureKind(
        "proposal.approved",
        N_("立项审定决定"),
        N_("街道或区审定立项时公开会议文号和文本校验值。"),
        days="approval_days",
    ),
    DisclosureKind(
        "proposal.refused",
        N_("不予审定的决定"),
        N_("街道或区不予审定时公开依据、理由和会议文号。"),
        days="approval_days",
    ),
    DisclosureKind(
        "proposal.refused_finally",
        N_("不予审定的最终决定"),
        N_("区里复议后仍不予审定，或期限内未提请复议时，公开最终决定。"),
        days="refusal_days",
    ),
    DisclosureKind(
        "proposal.overdue",
        N_("提案环节逾期"),
        N_("未按期完成初审、出具专业意见、审定、处理初审申诉或决定是否提请复议时，公开责任方。"),
    ),
    DisclosureKind(
        "procedure.changed",
        N_("转为一般程序"),
        N_("提案或项目的金额超过简易程序限额时，公开转为一般程序的情况。"),
    ),
    DisclosureKind(
        "proposal.moved",
        N_("提案进展"),
        N_("提案状态变更且无其他公开记录时，公开变更前后的状态。"),
    ),
)

CODES = {
    "aspect": condition_rules.ASPECTS,
    "condition": condition_rules.CONDITIONS,
    "condition_state": condition_rules.STATES,
    "ground": grounds.NEGATIVE_LIST | grounds.LEGAL_GROUNDS | grounds.LOCAL_GROUNDS,
    "prior_review": RESULTS,
    "held_by": {"council": N_("居民议事会"), "officer": N_("街道"), "district": N_("区")},
    "level": condition_rules.LEVELS,
    "notice.kind": {"": N_("未提供")},
    "outcome": STATES,
    "proposal.became": STATES,
    "proposal.was": STATES,
    "party": condition_rules.PARTIES,
    "step": overdue_actions.STEPS | {"appeal": N_("提案人申诉")},
    "supplement": {
        "outgrown": N_("转为一般程序"),
        "readmitted": N_("申诉成立，重新列入"),
        "fact": N_("事实有误"),
        "substance": N_("实质内容"),
        "procedure": N_("程序"),
        "late_seconds": N_("附议人数已补足"),
    },
}
"""Display labels for the codes in log entry facts, by fact key."""

FACTS = {
    "approved": Fact(N_("是否审定立项")),
    "handed_in_on": Fact(N_("收到日期")),
    "meeting": Fact(N_("会议文号")),
    "meeting_on": Fact(N_("会议日期")),
    "review_body": Fact(N_("前置审议机构")),
    "screened_on": Fact(N_("初审日期")),
}
