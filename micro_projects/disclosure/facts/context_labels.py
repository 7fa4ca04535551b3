"""Context-specific labels and formats for fact keys: `number` differs between an invoice and a draw.

Top-level keys are looked up by entry kind, nested keys by their parent key.
"""

from __future__ import annotations

from collections.abc import Mapping

from micro_projects.disclosure.facts import completion_labels
from micro_projects.kernel.refusal import N_

_SEAT = {"name": N_("席位"), "number": N_("第几席")}
LABELS_AT: Mapping[str, Mapping[str, str]] = completion_labels.AT | {
    "audit.opened": {
        "ends_at": N_("审计到什么时候结束"),
        "since": N_("从哪天的事看起"),
        "until": N_("看到哪天的事"),
    },
    "by_project": {"back": N_("累计退回"), "paid": N_("已拨付")},
    "calendar.version": {"provisional": N_("哪些年份是暂定的"), "version": N_("第几版")},
    "committee.set": {"members": N_("成员"), "until_on": N_("期限（当天不再有效）")},
    "given_back": {"number": N_("第几笔出资约定")},
    "hands": {
        "confirmed": N_("确认冲回的人的代号"),
        "proposed": N_("提出冲回的人的代号"),
        "released": N_("放行人的代号"),
        "requested": N_("付款申请人的代号"),
        "verified": N_("核对人的代号"),
    },
    "conduct.hidden": {"ground": N_("理由"), "reason": N_("说明")},
    "conduct.suspended": {"ground": N_("理由"), "reason": N_("说明")},
    "conduct.released": {"reason": N_("说明")},
    "conduct.appeal_decided": {"reason": N_("说明")},
    "invoice": {"number": N_("发票号码")},
    "library.lesson": {"unit": N_("计量单位"), "what": N_("做了什么")},
    "list.published": {"number": N_("第几版")},
    "lot.drawn": {"number": N_("公开号码"), "population": N_("签号校验值")},
    "lot.prepared": {"population": N_("签号校验值")},
    "matter.closed": {"became": N_("成为哪个项目")},
    "member.left": _SEAT,
    "member.seated": _SEAT,
    "money.opening": {"number": N_("合同编号")},
    "money.contract": {"number": N_("合同编号")},
    "money.contribute": {"number": N_("第几笔出资约定")},
    "money.pay": {"kind": N_("哪一种款"), "number": N_("第几号付款申请")},
    "money.pledge_ended": {"number": N_("第几笔出资约定")},
    "money.refund_sent": {"number": N_("第几笔出资约定")},
    "money.pledged": {"number": N_("第几笔出资约定")},
    "project.sending": {"number": N_("第几号付款申请")},
    "money.reclaim": {"reference": N_("银行回单号")},
    "money.reverse": {"cause": N_("为什么冲回"), "number": N_("第几号付款申请")},
    "money.release_retention": {"kind": N_("哪一种款"), "number": N_("第几号付款申请")},
    "notice.E1": {"quotations": N_("收到几份报价")},
    "notice.E3": {"number": N_("第几次验收")},
    "notice.E2": {"paid": N_("拨付和暂扣合计")},
    "project.account_drafted": {"paid": N_("拨付和暂扣合计")},
    "notice.E4": {"paid": N_("已拨付"), "text": N_("决算说明")},
    "evaluation.asked": {
        "gone": N_("抽到时已离开名册、跳过的签号"),
        "number": N_("第几次评价"),
    },
    "evaluation.invited": {"number": N_("第几次评价")},
    "notice.E5": {
        "asked": N_("邀请人数"),
        "number": N_("第几次评价"),
        "open_findings": N_("还没有了结的发现事项"),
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
        "number": N_("第几号变更"),
        "scope": N_("做的内容是否改变"),
    },
    "people.role_ended": {"name": N_("姓名")},
    "people.substitute_named": {"name": N_("姓名")},
    "people.role_given": {"name": N_("姓名")},
    "partner.ended": {"partner": N_("共建协议")},
    "partner.signed": {
        "from_on": N_("从哪天起"),
        "partner": N_("共建协议"),
        "terms": N_("双方约定的事"),
        "until_on": N_("期限（当天不再有效）"),
    },
    "project.resume": {"days": N_("停了几天"), "reason": N_("说明")},
    "checks": {"text": N_("查什么")},
    "quotations": {"days": N_("工期（天）"), "text": N_("包含什么")},
    "comments": {"text": N_("说了什么")},
    "decided": {"text": N_("表决的事情"), "code": N_("对象编号")},
    "projects": {"cost": N_("金额"), "code": N_("提案编号"), "score": N_("得分")},
    "objection.decided": {"due_at": N_("可以申请复核到"), "level": N_("经过几次复核")},
    "objection.extended": {"due_at": N_("可以申请复核到"), "level": N_("经过几次复核")},
    "roll.grown": {"size": N_("名册现有人数")},
    "roll.size": {"size": N_("名册现有人数")},
    "round.paper_entered": {"late": N_("是否过了录入时限"), "missing": N_("没有登记去向的张数")},
    "seat.by_election": _SEAT | {"until_on": N_("当选人的任期结束（当天不再任职）")},
    "seat.by_election_void": _SEAT,
    "seat.made": _SEAT | {"from_on": N_("从哪天起设立")},
    "seat.result": _SEAT,
    "seat.vacant": _SEAT | {"due_on": N_("最晚哪天补选")},
    "seat.vacant_overdue": _SEAT | {"due_on": N_("最晚哪天补选")},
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
CHANGES = frozenset({("notice.E6", "fen"), ("variations", "fen")})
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
        *("contracted", "supplements", "days_late", "penalty", "paid", "retention", "owed", "remainder"),
        *("reply", "text"),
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
    "tied": ("name", "why", "other", "role", "person"),
    "vote": ("yes", "no", "abstain"),
}
"""The display order of keys by context, where it differs from the default."""
