"""The kinds of entry that voting writes to the public log."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind
from micro_projects.kernel.refusal import N_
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
        "round.post_result",
        days="notice_days.D3",
    ),
    DisclosureKind(
        "round.frozen",
        N_("投票冻结"),
        N_("投票开始前，冻结并公开项目、价格、预算、规则、名册人数和加密公钥。"),
        "round.freeze",
    ),
    DisclosureKind(
        "round.opened",
        N_("开始投票"),
        N_("投票开始时公开。"),
        "round.open",
    ),
    DisclosureKind(
        "round.extended",
        N_("投票延长"),
        N_("投票期限因投票率不足而按规则延长（限一次），或因系统无法访问而顺延时，予以公开。"),
        "round.extend",
    ),
    DisclosureKind(
        "round.paper_printed",
        N_("纸质选票已印制"),
        N_("每批纸质选票印制并清点后，公开张数和全部票号的校验值。"),
        "paper.print",
    ),
    DisclosureKind(
        "round.closed",
        N_("投票结束"),
        N_("投票截止时，公开投票人数，以及密封选票和名册登记的总校验值。"),
        "round.close",
    ),
    DisclosureKind(
        "round.booth_closed",
        N_("提前关闭投票点"),
        N_("投票点提前关闭时公开。"),
        "booth.close",
    ),
    DisclosureKind(
        "round.booth_opened",
        N_("公布投票点"),
        N_("社区工作者设置投票点后，公开地点和开放时间。"),
        "booth.open",
    ),
    DisclosureKind(
        "round.codes_issued",
        N_("印发投票信"),
        N_("每批投票信打印后，公开打印数量、作废旧码数和投票码的总校验值，不公开收信人。"),
        "code.issue",
    ),
    DisclosureKind(
        "round.paper_entered",
        N_("纸质选票录入完成"),
        N_("投票截止且纸质选票录入完成后，公开已发选票的去向、票箱内张数和无效票数。"),
        "paper.finish",
        days="entering_days",
    ),
    DisclosureKind(
        "round.reconciled",
        N_("票数核对"),
        N_("开票前，核对名册登记数与选票数，并公开核对结果。"),
        "round.reconcile",
    ),
    DisclosureKind(
        "round.difference",
        N_("票数有差异"),
        N_("如选票数与名册登记不符，或已发选票数与去向记录不符，先公开差异，再作书面说明。"),
        "round.differ",
    ),
    DisclosureKind(
        "round.explained",
        N_("票数差异的说明"),
        N_("社区书面说明票数差异时公开说明原文。"),
        "round.explain",
    ),
    DisclosureKind(
        "round.overdue",
        N_("投票环节逾期"),
        N_("纸质选票未按期录入完成，或差异未按期说明时公开。"),
        "round.overdue",
        days="entering_days",
    ),
    DisclosureKind(
        "round.proven",
        N_("差异对结果的影响"),
        N_("计票后公开系统的验证结论，说明缺少或多出的选票是否可能改变入选项目。"),
        "round.prove",
    ),
    DisclosureKind(
        "round.too_few",
        N_("改由议事会决议"),
        N_("延长后投票率仍不足或无有效选票，改由议事会决议时公开。"),
        "round.too_few",
    ),
    DisclosureKind(
        "round.tie",
        N_("同票抽签"),
        N_("票数相同、须抽签决定先后时，公开各签号对应的项目。"),
        "round.count",
    ),
    DisclosureKind(
        "round.counted",
        N_("计票结果"),
        N_("计票完成时公开各项目的得票、名次和入选情况。"),
        "round.count",
    ),
    DisclosureKind(
        "round.adopted",
        N_("结果确认"),
        N_("议事会确认结果、逐项表决完毕，或者街道代为确认、决定时公开。"),
        "round.adopt",
    ),
    DisclosureKind(
        "round.voided",
        N_("宣布投票作废"),
        N_("投票因程序原因作废时公开依据。"),
        "round.void",
    ),
    DisclosureKind(
        "round.void_roots",
        N_("作废投票的校验值"),
        N_("如投票中途作废且已有较多居民投票，立即公开选票和名册登记的总校验值。"),
        "round.fix_void",
    ),
    DisclosureKind(
        "round.not_repeated",
        N_("作废后不再重新表决"),
        N_(
            "投票作废后不再重新表决时公开。适用于两种情形：剩余资金不足以实施任何提案，且不再等待资金退回；"
            "待表决的提案均无法审定。"
        ),
        "round.freeze",
    ),
    DisclosureKind(
        "round.keepers",
        N_("开票密钥分开保管"),
        N_("开票密钥分为三份，经各保管人核对并从服务器销毁后公开。"),
        "round.give_up_key",
    ),
    DisclosureKind(
        "round.key_returned",
        N_("开票密钥交回"),
        N_("投票截止后，两名保管人交回份额并合成密钥时公开。"),
        "round.restore_key",
    ),
    DisclosureKind(
        "round.keepers_late",
        N_("密钥保管人逾期"),
        N_("保管人逾期未领取或未交回密钥份额时，公开其席位。"),
        "round.keepers_late",
    ),
    DisclosureKind(
        "round.marks_sampled",
        N_("名册登记抽查结果"),
        N_("抽查或核查已登记的投票人后，公开抽查、确认、否认和未联系上的人数，不公开姓名。"),
        "sample.report",
    ),
    DisclosureKind(
        "round.imported",
        N_("导入的投票"),
        N_("导入外部公开的投票文件并重新计票时，予以公开。"),
        "round.import",
    ),
)

CODES = {
    "channels": CHANNELS,
    "form": FORMS,
    "overdue_step": reconciliation_rules.STEPS,
    "pile": reconciliation_rules.PILES,
    "round.held_by": {"worker": N_("社区工作人员")},
    "round.ground": GROUNDS,
    "round.step": STEPS,
    "rule_by": {"points": N_("按得分计，不按选票张数计")},
    "ties": TIE_RULE,
    "vote_check": sample_rules.CHECK_OUTCOMES,
    "vote_checker": sample_rules.CHECKERS,
}
"""Display names for the codes in those entries' facts, by fact key (`kernel.disclosure.Codes`)."""
