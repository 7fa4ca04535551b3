"""The kinds of public log entry that this package publishes."""

from __future__ import annotations

from micro_projects.disclosure.boards import rules as board_rules
from micro_projects.disclosure.departures import rules as departure_rules
from micro_projects.disclosure.facts import shared_keys
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.objections import rules as objection_rules
from micro_projects.disclosure.redactions import rules as redaction_rules
from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "notice.C1",
        N_("实施细则公示"),
        N_("批次启动时，公开已锁定的实施细则全文、各阶段最早日期和名册人数。"),
        days="notice_days.C1",
        facts={"pack": Fact(N_("实施细则"))},
    ),
    DisclosureKind(
        "notice.posted",
        N_("公示已张贴"),
        N_("社区工作者报告公示已张贴到公告栏时，公开张贴地点。"),
        facts={"photo": Fact(N_("照片校验值")), "sheet": Fact(N_("公示单校验值"))},
    ),
    DisclosureKind(
        "notice.posting_confirmed",
        N_("张贴日期已证明"),
        N_("按时张贴而事后登记的，经第二人对照照片确认后，公开实际张贴日期和确认人。"),
    ),
    DisclosureKind(
        "notice.down",
        N_("张贴的公示缺失"),
        N_("社区工作者确认张贴的公示缺失或字迹不清时，公开地点和起算时间。"),
        facts={"damage": Fact(N_("问题类型"))},
    ),
    DisclosureKind(
        "notice.letter_box",
        N_("意见箱核对"),
        N_("公示期满并核对意见箱后，公开核对情况。"),
    ),
    DisclosureKind(
        "notice.unconfirmed",
        N_("意见箱未核对"),
        N_("公示期满后三个工作日内未核对意见箱的，按规则照常进入下一环节，并公开该情况。"),
    ),
    DisclosureKind(
        "notice.released",
        N_("公示生效"),
        N_(
            "公示期满且无未办结异议的，可进入下一环节。届时公开所涉公示和事项，以及应生效时间和实际生效时间。"
        ),
        facts={
            "gate_at": Fact(N_("应生效时间")),
            "letter_box": Fact(N_("意见箱已核对")),
            "released_at": Fact(N_("放行时间")),
        },
    ),
    DisclosureKind(
        "notice.extended",
        N_("公示期顺延"),
        N_("因系统故障、未按时张贴或工作日调整为假日而顺延公示期时，公开顺延前后的截止时间及原因。"),
        facts={
            "ended_at": Fact(N_("原截止时间"), "deadline"),
            "extended_for": Fact(N_("期限顺延原因")),
            "outage": Fact(N_("系统无法访问")),
        },
    ),
    DisclosureKind(
        "uptime.outage",
        N_("系统故障"),
        N_("系统无法访问超过五分钟的，恢复后公开故障起止时间。"),
        facts={"minutes": Fact(N_("分钟"))},
    ),
    DisclosureKind(
        "objection.received",
        N_("收到异议"),
        N_("收到异议时，公开所涉公示、事项和办理期限，不公开提出人。"),
        days="acknowledge_days",
    ),
    DisclosureKind(
        "objection.acknowledged",
        N_("受理异议"),
        N_("办理部门受理异议时公开答复期限。"),
        days="decide_days",
    ),
    DisclosureKind(
        "objection.decided",
        N_("异议答复"),
        N_("答复异议时公开结论、办理部门和答复全文。"),
        days="decide_days",
        facts={"due_at": Fact(N_("复核申请截止时间")), "level": Fact(N_("已复核次数"))},
    ),
    DisclosureKind(
        "objection.extended",
        N_("复核期限顺延"),
        N_("因系统故障或放假顺延复核申请期限时，公开新的期限。"),
        facts={"due_at": Fact(N_("复核申请截止时间")), "level": Fact(N_("已复核次数"))},
    ),
    DisclosureKind(
        "objection.appealed",
        N_("申请复核"),
        N_("异议提出人对答复不服、申请复核时，公开申请情况。"),
        days="appeal_days",
    ),
    DisclosureKind(
        "objection.settled",
        N_("异议办结"),
        N_("异议不成立或意见已采纳，提出人接受答复或逾期未申请复核的，予以办结并公开。"),
    ),
    DisclosureKind(
        "objection.withdrawn",
        N_("异议撤回"),
        N_("提出人撤回异议时，公开撤回情况。"),
    ),
    DisclosureKind(
        "objection.undecided",
        N_("异议未决"),
        N_("因抽签产生的小组未形成多数意见而重新抽签，或因回避、卸任而更换办理人时，公开有关情况。"),
    ),
    DisclosureKind(
        "objection.overdue",
        N_("异议逾期"),
        N_("异议未按期受理或答复，转上一级办理时，公开逾期情况。"),
    ),
    DisclosureKind(
        "correction",
        N_("更正"),
        N_("更正已公开的记录时，公开更正原因、更正前后的内容、更正人和确认人。"),
        facts={
            "changes": Fact(N_("更正的内容")),
            "clerical": Fact(N_("仅属笔误")),
            "corrected_by": Fact(N_("更正人")),
            "corrected_record": Fact(N_("更正的记录")),
            "correctors": Fact(N_("更正人和确认人的代号")),
            "field": Fact(N_("数据项")),
            "field_label": Fact(N_("具体事项")),
            "field_of": Fact(N_("针对事项")),
            "new_value": Fact(N_("更正后")),
            "old_value": Fact(N_("更正前")),
        },
    ),
    DisclosureKind(
        "departure",
        N_("与计划不符事项"),
        N_("会议或开支与计划不符，但按规则仍可登记的，公开实际情况、原因和说明人。"),
        facts={
            "absent_told": Fact(N_("已事先告知的缺席成员")),
            "announced_at": Fact(N_("原定开会时间")),
            "announced_on": Fact(N_("纸面通知日期")),
            "box_empty": Fact(N_("已查看意见箱，没有异议")),
            "departure": Fact(N_("与计划不符事项")),
            "started_at": Fact(N_("实际开始时间")),
            "stated_by": Fact(N_("说明人")),
            "voted_on": Fact(N_("表决通过日期")),
        },
    ),
    DisclosureKind(
        "redaction",
        N_("遮盖"),
        N_("遮盖部分公开内容时，公开所涉条目、遮盖范围、依据及作出决定的两个部门，不复述被遮盖的内容。"),
    ),
    DisclosureKind(
        "mask",
        N_("改用占位文字"),
        N_("公开记录引用的内容被隐藏时，公开涉及的记录条数和公示。"),
        facts={"masked_notices": Fact(N_("改用占位文字的公示"))},
    ),
    DisclosureKind(
        "mask.copies",
        N_("替代副本"),
        N_("含已隐藏文字的部分改用、更换或停用副本时，公开每份副本的校验值和依据。"),
        facts={
            "copy_hash": Fact(N_("副本校验值")),
            "mask_causes": Fact(N_("隐藏或遮盖编号")),
            "masked_copies": Fact(N_("替代副本")),
            "masked_part": Fact(N_("被替代的部分")),
        },
    ),
    DisclosureKind(
        "replacement",
        N_("替代文本"),
        N_("对已隐藏的内容进行遮盖时，删去有关文字，重新公开该部分的其余内容。"),
    ),
    DisclosureKind(
        "redaction.appealed",
        N_("遮盖申诉"),
        N_("有人对遮盖决定提出申诉时，公开申诉情况。"),
    ),
    DisclosureKind(
        "redaction.appeal_overdue",
        N_("遮盖申诉逾期"),
        N_("遮盖申诉逾期未裁决时，公开所涉申诉、期限和裁决方。"),
    ),
    DisclosureKind(
        "redaction.appeal_decided",
        N_("遮盖申诉裁决"),
        N_("对遮盖申诉作出裁决时公开结果。申诉成立的，被遮盖部分恢复公开。"),
    ),
    DisclosureKind(
        "redaction.destroyed",
        N_("遮盖原文销毁"),
        N_("申诉期满后销毁被遮盖部分的原文时，公开销毁情况。"),
    ),
    DisclosureKind(
        "lot.prepared",
        N_("抽签准备"),
        N_("抽签前，公布全部签号和事先约定的公开号码来源。"),
        facts={"number_due_at": Fact(N_("号码产生时间")), "population": Fact(N_("签号校验值"))},
    ),
    DisclosureKind(
        "lot.drawn",
        N_("抽签结果"),
        N_("抽签后，公布所用号码、随机种子和抽签顺序，任何人均可验算。"),
        facts={"number": Fact(N_("公开号码")), "population": Fact(N_("签号校验值"))},
    ),
    DisclosureKind(
        "log.begun",
        N_("启用接续日志"),
        N_(
            "因密钥丢失或恢复备份而启用新日志时，在首条记录中注明原日志的名称、已签名条数、校验值和暂缺条目。"
        ),
        facts={
            "held_size": Fact(N_("现有条数")),
            "lost_first": Fact(N_("暂缺条目起始序号")),
            "lost_last": Fact(N_("暂缺条目截止序号")),
            "origin": Fact(N_("日志名称")),
            "predecessor": Fact(N_("原日志")),
            "predecessor_origin": Fact(N_("原日志名称")),
            "signed_root": Fact(N_("已签名的根校验值")),
        },
    ),
    DisclosureKind(
        "log.key_added",
        N_("启用签名密钥"),
        N_("更换签名密钥时，在旧密钥停用前公开新公钥及其校验值。"),
    ),
    DisclosureKind(
        "log.key_ended",
        N_("停用签名密钥"),
        N_("新密钥完成签名后，停用旧密钥，并注明用旧密钥签名的最后一条记录。"),
    ),
    DisclosureKind(
        "log.witness_named",
        N_("指定见证人"),
        N_("指定日志见证人时，公开其名称和用于见证的公钥。"),
        facts={"witness": Fact(N_("见证人"))},
    ),
)

CODES = {
    "corrected_record": {
        "attendance": N_("到会名单"),
        "author": N_("提案人"),
        "contract": N_("合同金额和日期"),
        "location": N_("地点"),
        "wording": N_("代录的提案内容"),
        "meeting": N_("会议时间和地点"),
        "minutes": N_("会议纪要"),
        "proceedings": N_("会议经过"),
        "rebuilding": N_("有关公示和纪要"),
        "note": N_("补充说明"),
        "notice": N_("公示文字"),
        "posting": N_("张贴报告"),
        "price": N_("核定价格"),
        "receipt": N_("报销票据"),
        "title": N_("标题"),
        "year_account": N_("全年决算"),
        "instalment": N_("拨款到账"),
        "money_day": N_("账目的实际日期"),
        "category": N_("类别"),
        "delay": N_("逾期天数"),
        "description": N_("公开说明"),
        "photos": N_("现场照片"),
        "quantities": N_("数量"),
        "scan": N_("签字记录扫描件"),
        "votes": N_("投票记录"),
        "voted_price": N_("核定价格"),
        "promise": N_("书面同意或维护承诺"),
        "risk": N_("风险评估"),
        "opinion": N_("专业意见"),
        "screening": N_("初审理由"),
        "decision": N_("审定决定"),
        "visit": N_("现场踏勘"),
        "answer": N_("异议答复"),
        "explanation": N_("书面说明"),
        "fault": N_("须整改的问题"),
        "update": N_("项目进展"),
        "finding": N_("发现事项"),
        "outside_inspection": N_("上级检查"),
        "leaving_reason": N_("离任原因"),
        "void_reason": N_("无效原因"),
        "reply": N_("对提问的答复"),
    },
    "cast": {
        "yes": N_("赞成"),
        "no": N_("反对"),
        "abstain": N_("弃权"),
        "none": N_("未表态"),
        "absent": N_("缺席"),
    },
    "cause": {"all": N_("系统全面中断"), "pages": N_("网页无法访问")},
    "departure": departure_rules.KINDS,
    "damage": board_rules.WHAT,
    "extended_for": {
        "calendar": N_("工作日改为放假"),
        "outage": N_("系统无法访问"),
        "posted_late": N_("张贴登记晚于规定时间"),
        "corrected": N_("内容有实质性更正"),
        "taken_down": N_("张贴件缺失"),
        "unposted": N_("未张贴"),
    },
    "log.why": {
        "differs": N_("恢复后的内容与已签名内容不一致"),
        "lost_key": N_("密钥丢失"),
        "moved": N_("网址更换"),
        "restored": N_("恢复了较早的备份"),
    },
    "lot.purpose": random_draws.PURPOSES,
    "objection.against": {"procedure": N_("程序")},
    "objection.channel": objection_rules.CHANNELS,
    "objection.office": objection_rules.OFFICES,
    "objection.outcome": objection_rules.OUTCOMES,
    "objection.state": objection_rules.STATES,
    "redaction.ground": redaction_rules.GROUNDS,
    "redaction.offices": redaction_rules.OFFICES,
}
"""Labels for the coded values in these entries, by fact key (see `kernel.disclosure.Codes`)."""

FACTS = shared_keys.FACTS | {
    "against": Fact(N_("针对事项")),
    "board": Fact(N_("张贴地点")),
    "channel": Fact(N_("渠道")),
    "index": Fact(N_("日志条目序号")),
    "key": Fact(N_("密钥序号")),
    "key_line": Fact(N_("公钥")),
    "log": Fact(N_("日志")),
    "objection": Fact(N_("异议")),
    "office": Fact(N_("办理部门")),
    "parts": Fact(N_("被遮盖的部分")),
    "received_at": Fact(N_("收到时间")),
    "redaction": Fact(N_("遮盖编号")),
    "signed_size": Fact(N_("已签名的条数")),
}
