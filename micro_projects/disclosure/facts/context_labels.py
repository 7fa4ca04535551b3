"""Context-specific labels and formats for fact keys: `number` differs between an invoice and a draw.

Top-level keys are looked up by entry kind, nested keys by their parent key.
"""

from __future__ import annotations

from collections.abc import Mapping

from micro_projects.disclosure.facts import completion_labels
from micro_projects.kernel.refusal import N_

_SEAT = {"name": N_("席位"), "number": N_("席位序号")}
_FINDING = {"answers": N_("答复次数"), "finding": N_("编号")}
LABELS_AT: Mapping[str, Mapping[str, str]] = completion_labels.AT | {
    "audit.opened": {
        "ends_at": N_("审计结束时间"),
        "since": N_("审计范围起始日期"),
        "until": N_("审计范围截止日期"),
    },
    "by_project": {"back": N_("累计退回"), "paid": N_("已拨付")},
    "calendar.version": {"provisional": N_("暂定年份"), "version": N_("版本号")},
    "committee.set": {"members": N_("成员"), "until_on": N_("到期日（当日起失效）")},
    "finding.answered": _FINDING,
    "finding.closed": _FINDING,
    "finding.dropped": _FINDING,
    "finding.hold": _FINDING,
    "finding.hold_lifted": _FINDING,
    "finding.overdue": _FINDING,
    "finding.raised": _FINDING,
    "finding.sent_back": _FINDING,
    "given_back": {"number": N_("出资约定序号")},
    "hands": {
        "confirmed": N_("冲回确认人的代号"),
        "proposed": N_("冲回提出人的代号"),
        "released": N_("放行人的代号"),
        "requested": N_("付款申请人的代号"),
        "verified": N_("核对人的代号"),
    },
    "conduct.hidden": {"ground": N_("理由"), "reason": N_("说明")},
    "conduct.suspended": {"ground": N_("理由"), "reason": N_("说明")},
    "conduct.released": {"reason": N_("说明")},
    "conduct.appeal_decided": {"reason": N_("说明")},
    "invoice": {"number": N_("发票号码")},
    "library.lesson": {"unit": N_("计量单位"), "what": N_("实施内容")},
    "list.published": {"number": N_("版本号")},
    "lot.drawn": {"number": N_("公开号码"), "population": N_("签号校验值")},
    "lot.prepared": {"population": N_("签号校验值")},
    "matter.closed": {"became": N_("对应项目")},
    "member.left": _SEAT,
    "member.seated": _SEAT,
    "money.opening": {"number": N_("合同编号")},
    "money.contract": {"number": N_("合同编号")},
    "money.contribute": {"number": N_("出资约定序号")},
    "money.pay": {"kind": N_("款项类别"), "number": N_("付款申请序号")},
    "money.pledge_ended": {"number": N_("出资约定序号")},
    "money.refund_sent": {"number": N_("出资约定序号")},
    "money.pledged": {"number": N_("出资约定序号")},
    "project.sending": {"number": N_("付款申请序号")},
    "money.reclaim": {"reference": N_("银行回单号")},
    "money.reverse": {"cause": N_("冲回原因"), "number": N_("付款申请序号")},
    "money.release_retention": {"kind": N_("款项类别"), "number": N_("付款申请序号")},
    "notice.D3": {"budget": N_("本轮预留资金")},
    "round.frozen": {"budget": N_("本轮预留资金")},
    "proposal.condition": {"starts_on": N_("管养起始日期")},
    "notice.E1": {"quotations": N_("收到报价份数")},
    "notice.E3": {"number": N_("验收序号")},
    "notice.E2": {"paid": N_("拨付和暂扣合计")},
    "project.account_drafted": {"paid": N_("拨付和暂扣合计")},
    "notice.E4": {"paid": N_("已拨付"), "text": N_("决算说明")},
    "evaluation.asked": {
        "gone": N_("因已不在名册而跳过的签号"),
        "number": N_("评价序号"),
    },
    "evaluation.invited": {"number": N_("评价序号")},
    "notice.E5": {
        "asked": N_("邀请人数"),
        "number": N_("评价序号"),
        "open_findings": N_("未办结的发现事项"),
        "satisfaction": N_("平均满意度（满分5分）"),
        "yes": N_("认为已解决的人数"),
    },
    "not_drawn": {
        "satisfaction": N_("平均满意度（满分5分）"),
        "yes": N_("认为已解决的人数"),
    },
    "notice.E6": {
        "fen": N_("金额变化"),
        "days": N_("工期变化（天）"),
        "number": N_("变更序号"),
        "scope": N_("实施内容是否改变"),
    },
    "people.role_ended": {"name": N_("姓名")},
    "people.substitute_named": {"name": N_("姓名")},
    "people.role_given": {"name": N_("姓名")},
    "partner.ended": {"partner": N_("共建协议")},
    "partner.signed": {
        "from_on": N_("起始日期"),
        "partner": N_("共建协议"),
        "terms": N_("双方约定事项"),
        "until_on": N_("到期日（当日起失效）"),
    },
    "project.resume": {"days": N_("暂停天数"), "reason": N_("说明")},
    "checks": {"text": N_("检查内容")},
    "quotations": {"contractor": N_("统一社会信用代码"), "days": N_("工期（天）"), "text": N_("包含内容")},
    "comments": {"text": N_("意见内容")},
    "decided": {"text": N_("表决事项"), "code": N_("对象编号")},
    "projects": {"cost": N_("金额"), "code": N_("提案编号"), "score": N_("得分")},
    "objection.decided": {"due_at": N_("复核申请截止时间"), "level": N_("已复核次数")},
    "objection.extended": {"due_at": N_("复核申请截止时间"), "level": N_("已复核次数")},
    "roll.grown": {"size": N_("名册现有人数")},
    "roll.size": {"size": N_("名册现有人数")},
    "round.paper_entered": {"late": N_("是否超过录入时限"), "missing": N_("未登记去向的张数")},
    "seat.by_election": _SEAT | {"until_on": N_("当选人任期结束日（当天起不再任职）")},
    "seat.by_election_void": _SEAT,
    "seat.made": _SEAT | {"from_on": N_("设立日期")},
    "seat.result": _SEAT,
    "seat.vacant": _SEAT | {"due_on": N_("补选期限")},
    "seat.vacant_overdue": _SEAT | {"due_on": N_("补选期限")},
    "session.minutes": {"reservation": N_("签署人是否有保留意见")},
    "tied": {"name": N_("单位名称")},
}
"""Overrides of the default labels in `labels.LABELS`."""

ENDS = frozenset("appeal_until closes closes_at due_at ended_at ends_at reply_until until".split())
"""Keys that hold deadlines. Midnight is shown as 24:00 on the last day."""
SHARES = frozenset(
    (
        "least_share min_turnout overshoot penalty_most_share penalty_share retention_share "
        "share_high share_low solved_from"
    ).split()
)
"""Keys whose integers are hundredths of a per cent."""
CHANGES = frozenset({("notice.E6", "fen"), ("variations", "fen"), ("withdrawn_awards", "price_change")})
"""(context, key) pairs whose amounts are increases or decreases."""
TENTHS = frozenset({"satisfaction"})
"""Keys whose integers are tenths."""

COLUMNS: Mapping[str, tuple[str, ...]] = {
    "activities": ("number", "title", "starts_at", "ends_at", "venue", "places"),
    "aspects": ("aspect", "likelihood", "severity", "affected", "harm", "measure"),
    "by_act": ("act", "fen", "from", "to"),
    "by_project": ("project", "public", "others", "paid", "retention", "back"),
    "decided": (
        *("text", "choice", "yes", "no", "abstain", "needed"),
        *("entitled", "quorum", "base", "recused", "item", "purpose", "code"),
    ),
    "expenses": ("title", "seller", "issued_on", "receipt_number", "fen", "project_share", "reimbursed"),
    "figures": ("figure", "fen"),
    "open_items": ("project", "figure", "fen"),
    "holders": ("name", "role", "place", "from_on", "until_on"),
    "items": ("priced", "quantity", "measured_in", "unit_price", "amount"),
    "invoice": ("issuer", "number"),
    "hands": ("requested", "verified", "released"),
    "milestones": ("number", "title", "state", "due_on", "weight", "amount", "evidence"),
    "notice.E1": ("contractor", "fen", "reason", "quotations", "independent"),
    "notice.E2": ("month", "percent", "paid_this_month", "paid", "as_of"),
    "notice.E4": (
        *("contracted", "supplements", "done_on", "entered_on", "days_late", "penalty", "paid", "retention"),
        *("owed", "remainder", "signing_savings", "reply", "text"),
    ),
    "notice.E5": (
        *("number", "asked", "answers", "yes", "satisfaction", "share_low", "share_high", "solved_from"),
        *("good", "open_findings", "marks", "least_answers"),
    ),
    "notice.E6": ("number", "fen", "days", "scope", "council"),
    "phases": ("phase", "opens", "opens_at", "starts_at", "closes", "closes_at", "ends_at"),
    "postings": ("act", "subject", "amount", "from", "to", "number"),
    "projects": ("title", "code", "funded", "score", "votes", "cost", "group", "text_hash"),
    "quotations": ("name", "contractor", "fen", "days", "text", "receipt", "salt"),
    "withdrawn_awards": ("name", "fen", "price_change", "reason"),
    "tied": ("name", "why", "other", "role", "person"),
    "vote": ("yes", "no", "abstain"),
}
"""The display order of keys by context, where it differs from the default."""
