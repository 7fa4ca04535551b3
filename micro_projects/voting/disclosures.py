"""The kinds of entry that voting writes to the public log."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_
from micro_projects.voting.counting import doubt
from micro_projects.voting.counting.messages.texts import TIE_RULE
from micro_projects.voting.reconciliation import rules as reconciliation_rules
from micro_projects.voting.rounds.rules import CHANNELS, FORMS, GROUNDS
from micro_projects.voting.samples import rules as sample_rules
from micro_projects.voting.trustees.rules import STEPS

KINDS = (
    DisclosureKind(
        "notice.D3",
        N_("决议公开"),
        N_("结果确认后公开入选项目、得票、投票率、每个项目的结果说明和匿名投票记录。"),
        days="notice_days.D3",
        facts={
            "budget": Fact(N_("本轮预留资金")),
            "differences": Fact(N_("票数差异（已证明不影响入选项目）")),
            "frozen_hash": Fact(N_("冻结内容校验值")),
            "funded": Fact(N_("是否入选")),
            "is_voted_again": Fact(N_("是否重新表决"), "flag"),
            "roll_added": Fact(N_("本批次开始后列入或改名的人数")),
            "roll_recovered": Fact(N_("投票期间找回账号")),
            "roll_removed": Fact(N_("本批次开始后移出名册的人数")),
            "rule_by": Fact(N_("规则中“得票”的含义")),
        },
    ),
    DisclosureKind(
        "round.frozen",
        N_("投票冻结"),
        N_("投票开始前，冻结并公开项目、价格、预算、规则、名册人数和加密公钥。"),
        facts={
            "budget": Fact(N_("本轮预留资金")),
            "closes_at": Fact(N_("截止时间"), "deadline"),
            "form": Fact(N_("投票方式")),
            "frozen_at": Fact(N_("冻结时间")),
            "group": Fact(N_("互斥项目组")),
            "hash": Fact(N_("冻结内容校验值")),
            "least_floor": Fact(N_("最低得票数")),
            "least_share": Fact(N_("最低得票占比"), "percent"),
            "most": Fact(N_("每票最多可选项数")),
            "public_key": Fact(N_("加密公钥")),
            "roll_size": Fact(N_("名册人数")),
            "ties": Fact(N_("同票排序依据")),
        },
    ),
    DisclosureKind(
        "round.opened",
        N_("开始投票"),
        N_("投票开始时公开。"),
    ),
    DisclosureKind(
        "round.extended",
        N_("投票延长"),
        N_("投票期限因投票率不足而按规则延长（限一次），或因系统无法访问而顺延时，予以公开。"),
    ),
    DisclosureKind(
        "round.paper_printed",
        N_("纸质选票已印制"),
        N_("每批纸质选票印制并清点后，公开张数和全部票号的校验值。"),
        facts={
            "first_stub": Fact(N_("起始存根号")),
            "last_stub": Fact(N_("截止存根号")),
            "printed": Fact(N_("累计印制")),
            "serials_hash": Fact(N_("全部票号的校验值")),
            "sheets": Fact(N_("张数")),
        },
    ),
    DisclosureKind(
        "round.closed",
        N_("投票结束"),
        N_("投票截止时，公开投票人数，以及密封选票和名册登记的总校验值。"),
    ),
    DisclosureKind(
        "round.booth_closed",
        N_("提前关闭投票点"),
        N_("投票点提前关闭时公开。"),
    ),
    DisclosureKind(
        "round.booth_opened",
        N_("公布投票点"),
        N_("社区工作者设置投票点后，公开地点和开放时间。"),
    ),
    DisclosureKind(
        "round.codes_issued",
        N_("印发投票信"),
        N_("每批投票信打印后，公开打印数量、作废旧码数和投票码的总校验值，不公开收信人。"),
        facts={"cancelled": Fact(N_("作废")), "letters": Fact(N_("投票信数量")), "root": Fact(N_("根值"))},
    ),
    DisclosureKind(
        "round.paper_entered",
        N_("纸质选票录入完成"),
        N_("投票截止且纸质选票录入完成后，公开已发选票的去向、票箱内张数和无效票数。"),
        days="entering_days",
        facts={
            "because": Fact(N_("未按时办理的原因")),
            "handed_out": Fact(N_("发出张数")),
            "in_box": Fact(N_("票箱清点数")),
            "late": Fact(N_("是否超过录入时限")),
            "missing": Fact(N_("未登记去向的张数")),
            "returned": Fact(N_("退回张数")),
            "spoiled": Fact(N_("填错作废张数")),
            "used": Fact(N_("收到张数")),
        },
    ),
    DisclosureKind(
        "round.reconciled",
        N_("票数核对"),
        N_("开票前，核对名册登记数与选票数，并公开核对结果。"),
        facts={
            "checkins": Fact(N_("现场码发放数")),
            "checkins_lapsed": Fact(N_("未使用的现场码")),
            "checkins_used": Fact(N_("已用于投票的现场码")),
            "letters_cancelled": Fact(N_("其中作废的投票信")),
            "letters_issued": Fact(N_("投票信印制数")),
            "letters_used": Fact(N_("已用于投票的投票信")),
            "voting_codes": Fact(N_("投票码和现场码")),
        },
    ),
    DisclosureKind(
        "round.difference",
        N_("票数有差异"),
        N_("如选票数与名册登记不符，或已发选票数与去向记录不符，先公开差异，再作书面说明。"),
    ),
    DisclosureKind(
        "round.explained",
        N_("票数差异的说明"),
        N_("社区书面说明票数差异时公开说明原文。"),
        facts={"explained_by": Fact(N_("说明人")), "explanations": Fact(N_("书面说明"))},
    ),
    DisclosureKind(
        "round.overdue",
        N_("投票环节逾期"),
        N_("纸质选票未按期录入完成，或差异未按期说明时公开。"),
        days="entering_days",
        facts={"overdue_step": Fact(N_("逾期环节"))},
    ),
    DisclosureKind(
        "round.proven",
        N_("差异对结果的影响"),
        N_("计票后公开系统的验证结论，说明缺少或多出的选票是否可能改变入选项目。"),
        facts={
            "choices": Fact(N_("所选项目")),
            "could_change": Fact(N_("是否可能改变结果")),
            "if_so": Fact(N_("导致结果改变的情形示例")),
            "proven": Fact(N_("是否已证明")),
            "removed": Fact(N_("假设剔除的张数")),
            "supposed": Fact(N_("缺失选票的假设选项")),
            "undecided": Fact(N_("是否仍需抽签")),
        },
    ),
    DisclosureKind(
        "round.too_few",
        N_("改由议事会决议"),
        N_("延长后投票率仍不足或无有效选票，改由议事会决议时公开。"),
    ),
    DisclosureKind(
        "round.tie",
        N_("同票抽签"),
        N_("票数相同、须抽签决定先后时，公开各签号对应的项目。"),
    ),
    DisclosureKind(
        "round.counted",
        N_("计票结果"),
        N_("计票完成时公开各项目的得票、名次和入选情况。"),
        facts={"result": Fact(N_("计票结果")), "scores": Fact(N_("得分"))},
    ),
    DisclosureKind(
        "round.checked",
        N_("投票核查结果"),
        N_("计票后核查完毕时，公开核查数字、存疑选票的张数和不受其影响的入选项目，不公开姓名。"),
        facts={
            "asked": Fact(N_("核查的选票")),
            "ballot_margin": Fact(N_("改变结果至少需要的虚假选票"), "count"),
            "check_rule": Fact(N_("核查规则")),
            "confirmed_later": Fact(N_("其中由复核人联系上并确认"), "count"),
            "denials_upheld": Fact(N_("经复核成立的否认"), "count"),
            "denied": Fact(N_("否认曾投票")),
            "doubt": Fact(N_("存疑选票"), "count"),
            "exempt_ballots": Fact(N_("无需核查的选票"), "count"),
            "most_false": Fact(N_("虚假选票上限（置信度九成五）"), "count"),
            "others_asked": Fact(N_("未抽中而声明没有投过票的人数"), "count"),
            "others_upheld": Fact(N_("其中经复核成立"), "count"),
            "safe_winners": Fact(N_("不受影响的入选项目")),
            "unreached": Fact(N_("未能取得联系")),
            "unseated_by": Fact(N_("去掉多少张选票可能落选"), "count"),
            "winner_margins": Fact(N_("各入选项目的票差")),
        },
    ),
    DisclosureKind(
        "round.adopted",
        N_("结果确认"),
        N_("议事会确认结果、逐项表决完毕，或者街道代为确认、决定时公开。"),
        facts={"voted_again": Fact(N_("重新表决的项目"))},
    ),
    DisclosureKind(
        "round.restored",
        N_("恢复备份造成的缺失"),
        N_("恢复备份后，如选票或核查记录未能保留，予以公开。"),
        facts={"backup_at": Fact(N_("备份时间")), "restore_loss": Fact(N_("未能保留的内容"))},
    ),
    DisclosureKind(
        "round.voided",
        N_("宣布投票作废"),
        N_("投票因程序原因作废时公开依据。"),
    ),
    DisclosureKind(
        "round.void_roots",
        N_("作废投票的校验值"),
        N_("如投票中途作废且已有较多居民投票，立即公开选票和名册登记的总校验值。"),
    ),
    DisclosureKind(
        "round.not_repeated",
        N_("作废后不再重新表决"),
        N_(
            "投票作废后不再重新表决时公开。适用于两种情形：剩余资金不足以实施任何提案，且不再等待资金退回；"
            "待表决的提案均无法审定。"
        ),
    ),
    DisclosureKind(
        "round.keepers",
        N_("开票密钥分开保管"),
        N_("开票密钥分为三份，经各保管人核对并从服务器销毁后公开。"),
    ),
    DisclosureKind(
        "round.key_returned",
        N_("开票密钥交回"),
        N_("投票截止后，两名保管人交回份额并合成密钥时公开。"),
    ),
    DisclosureKind(
        "round.keepers_late",
        N_("密钥保管人逾期"),
        N_("保管人逾期未领取或未交回密钥份额时，公开其席位。"),
    ),
    DisclosureKind(
        "round.marks_sampled",
        N_("名册登记抽查结果"),
        N_("抽查或核查已登记的投票人后，公开抽查、确认、否认和未联系上的人数，不公开姓名。"),
        facts={
            "denied": Fact(N_("否认曾投票")),
            "no_such_adult": Fact(N_("其中查无此人")),
            "unreached": Fact(N_("未能取得联系")),
            "vote_checker": Fact(N_("核查方")),
        },
    ),
    DisclosureKind(
        "round.imported",
        N_("导入的投票"),
        N_("导入外部公开的投票文件并重新计票时，予以公开。"),
        facts={"file": Fact(N_("原始文件"))},
    ),
)

CODES = {
    "channels": CHANNELS,
    "check_rule": {doubt.RULE: N_("按各入选项目的票差分别判断")},
    "form": FORMS,
    "overdue_step": reconciliation_rules.STEPS,
    "pile": reconciliation_rules.PILES,
    "restore_loss": {"box": N_("整个票箱"), "ballots": N_("备份后的选票"), "check": N_("备份后的核查记录")},
    "round.held_by": {"worker": N_("社区工作人员")},
    "round.ground": GROUNDS,
    "round.step": STEPS,
    "rule_by": {"points": N_("按得分计，不按选票张数计")},
    "ties": TIE_RULE,
    "vote_check": sample_rules.CHECK_OUTCOMES,
    "vote_checker": sample_rules.CHECKERS,
}
"""Display names for the codes in those entries' facts, by fact key (`kernel.disclosure.Codes`)."""

FACTS = {
    "actual": Fact(N_("实有")),
    "ballots": Fact(N_("有效票数")),
    "closes": Fact(N_("截止时间"), "deadline"),
    "ends": Fact(N_("结束时间")),
    "expected": Fact(N_("应有")),
    "fingerprint": Fact(N_("密钥份额校验值")),
    "invalid": Fact(N_("无效票")),
    "keepers": Fact(N_("密钥保管人")),
    "missing_ballots": Fact(N_("声明没有投过票的人数")),
    "least": Fact(N_("入选门槛")),
    "mark_root": Fact(N_("名册登记记录的总校验值")),
    "missing": Fact(N_("尚缺份数")),
    "over": Fact(N_("多出张数")),
    "pile": Fact(N_("选票类别")),
    "piles": Fact(N_("逐类核对")),
    "points": Fact(N_("分数")),
    "projects": Fact(
        N_("投票结果"),
        labels={"cost": N_("金额"), "code": N_("提案编号"), "score": N_("得分")},
        order=("title", "code", "funded", "score", "votes", "cost", "group", "text_hash"),
    ),
    "round": Fact(N_("投票轮次")),
    "run": Fact(N_("批次")),
    "score": Fact(N_("最低分")),
    "sealed_root": Fact(N_("密封选票的总校验值")),
    "shift": Fact(N_("投票点序号")),
    "short": Fact(N_("缺少张数")),
    "spent": Fact(N_("入选金额"), "money"),
    "starts": Fact(N_("开始时间")),
    "turnout": Fact(N_("投票情况")),
    "voted": Fact(N_("投票人数")),
    "winners": Fact(N_("入选项目")),
}
