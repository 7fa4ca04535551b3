"""The kinds of public log entry that the council writes."""

from __future__ import annotations

from micro_projects.community.inbox.disputes.rules import STATUSES as DISPUTE_OUTCOMES
from micro_projects.deliberation.council.seats import disclosures as seat_disclosures
from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

KINDS = (
    *seat_disclosures.KINDS,
    DisclosureKind(
        "deliberation.session_required",
        N_("改为开会商议"),
        N_("召集人或三分之一的成员要求开会商议小额提案时公开。"),
    ),
    DisclosureKind(
        "session.called",
        N_("会议通知"),
        N_("召集会议时公开时间、地点、议题和材料校验值。"),
        days="convene_days",
        facts={"left_out": Fact(N_("本次未列入的事项")), "happened_on": Fact(N_("纸面通知日期"))},
    ),
    DisclosureKind(
        "session.disputed",
        N_("有成员提出记录不实"),
        N_("成员反映纸面记录不实时公开，不含成员姓名。"),
    ),
    DisclosureKind(
        "session.dispute_decided",
        N_("纸面记录核查结果"),
        N_("纸面记录核查完毕后，公开核查结果和核查人。"),
        facts={
            "dispute_outcome": Fact(N_("核查结果")),
            "agreed_by": Fact(N_("共同核查人")),
            "still_disputed": Fact(N_("是否仍有意见未办结"), "flag"),
        },
    ),
    DisclosureKind(
        "session.supplemented",
        N_("会议补充议题"),
        N_("会议通知后补充议题时公开，仅列出新增议题。"),
        days="convene_days",
    ),
    DisclosureKind(
        "session.cancelled",
        N_("会议取消"),
        N_("会议取消时公开理由。"),
    ),
    DisclosureKind(
        "session.adjourned",
        N_("会议休会"),
        N_("会议因到会人数不足休会，或超过一天仍未结束而自动休会时公开。"),
    ),
    DisclosureKind(
        "session.unrecorded",
        N_("无会议记录"),
        N_("会议未在系统中召开，且期限内无经确认的纸面记录时公开。"),
    ),
    DisclosureKind(
        "session.minutes",
        N_("会议纪要"),
        N_("会议纪要生效时公开全文、每项表决的票数和更正意见。"),
        days="minutes_days",
        facts={
            "choice": Fact(N_("表决结论")),
            "corrections": Fact(N_("更正")),
            "note": Fact(N_("处理说明")),
            "paragraph": Fact(N_("段落编号")),
            "recused": Fact(N_("回避人数")),
            "reservation": Fact(N_("签署人是否有保留意见")),
            "signer_rotation": Fact(N_("纪要签署轮值表")),
            "signers": Fact(N_("签署")),
            "unsigned_by": Fact(N_("到期未签的成员")),
        },
    ),
    DisclosureKind(
        "session.required",
        N_("联名要求开会"),
        N_("五分之一以上成员或规定人数的居民联名要求开会时公开。"),
    ),
    DisclosureKind(
        "session.requirement_overdue",
        N_("会议到期未登记召集"),
        N_("联名要求的会议未按期召集时公开。"),
    ),
    DisclosureKind(
        "motion.to_residents",
        N_("直接进入商议公开"),
        N_("因回避后可表决成员不足5人，提案直接进入商议结果公示时公开。"),
    ),
    DisclosureKind(
        "motion.to_office",
        N_("交街道决定"),
        N_("因回避后可表决成员不足5人，动议交街道决定时公开。"),
    ),
    DisclosureKind(
        "motion.decided_in_office",
        N_("街道代为决定"),
        N_("街道对移交的动议作出决定时公开理由。"),
    ),
)

CODES = {
    "dispute_outcome": DISPUTE_OUTCOMES,
    **seat_disclosures.CODES,
    "choice": {
        "carry": N_("通过"),
        "lose": N_("未通过"),
        "defer": N_("顺延"),
        "refer": N_("转为诉求办理"),
        "grant": N_("街道同意"),
        "deny": N_("街道不同意"),
        "to_residents": N_("直接进入商议公开"),
        "to_office": N_("交街道决定"),
        "void": N_("表决无效"),
    },
    "purpose": {
        "cycle.open": N_("启动年度工作"),
        "proposal.advance": N_("提案交付表决"),
        "proposal.readmit": N_("经申诉恢复提案"),
        "proposal.ask_district": N_("提请区里复议"),
        "proposal.resolve": N_("逐项决议"),
        "result.adopt": N_("确认投票结果"),
        "result.void": N_("宣布投票作废"),
        "committee.set": N_("设立常务委员会"),
        "committee.report": N_("听取常务委员会报告"),
        "project.vary": N_("项目变更"),
        "project.terminate": N_("终止项目"),
        "motion.repeat": N_("重新表决"),
        "proposal.ratify": N_("追认应急项目"),
        "free": N_("其他议题"),
    },
    "required_by": {"members": N_("议事会成员"), "moderator": N_("召集人"), "residents": N_("居民")},
    "session.kind": {"ordinary": N_("例行召集"), "third": N_("两次会议未达法定人数，由街道召集")},
    "session.state": {"open": N_("待处理"), "accepted": N_("已采纳"), "rejected": N_("不成立")},
}
"""Display labels for the codes in these entries' facts, by fact key (see `kernel.disclosure.Codes`)."""

FACTS = {
    "agenda": Fact(N_("议题")),
    "base": Fact(N_("应到人数（扣除回避）")),
    "chosen": Fact(N_("产生办法")),
    "decided": Fact(
        N_("表决结果"),
        labels={"text": N_("表决事项"), "code": N_("对象编号")},
        order=(
            *("text", "choice", "yes", "no", "abstain", "needed"),
            *("entitled", "quorum", "base", "recused", "item", "purpose"),
            *("code",),
        ),
    ),
    "entitled": Fact(N_("有权表决人数")),
    "lot_number": Fact(N_("公开号码")),
    "members": Fact(N_("应到成员数")),
    "needed": Fact(N_("所需人数")),
    "papers": Fact(N_("材料校验值")),
    "required_by": Fact(N_("要求方")),
    "reservation": Fact(N_("保留意见说明"), "prose"),
    "seat_kind": Fact(N_("席位类别")),
    "signed": Fact(N_("联名人数")),
    "since_on": Fact(N_("起始日期")),
}
