"""The kinds of public log entry that forums write."""

from __future__ import annotations

from micro_projects.deliberation.forums import rules
from micro_projects.kernel.disclosure import DisclosureKind
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "forum.called",
        N_("协商会通知"),
        N_("发布协商会通知时，公开议题、时间、地点、反馈责任方、参加人及其产生方式。"),
        "forum.call",
        days="convene_days",
    ),
    DisclosureKind(
        "forum.population",
        N_("协商会抽签名单"),
        N_("抽签前公开全部签号、合并后的分组和各组名额，不含姓名。"),
        "forum.prepare_draw",
    ),
    DisclosureKind(
        "forum.drawn",
        N_("协商会抽签结果"),
        N_("抽签后公开中签签号和名额缺口。"),
        "lot.enter_number",
    ),
    DisclosureKind(
        "forum.replaced",
        N_("协商会递补"),
        N_("中签居民不参加时公开递补人的签号。"),
        "forum.reply",
    ),
    DisclosureKind("forum.cancelled", N_("协商会取消"), N_("协商会取消时公开理由。"), "forum.cancel"),
    DisclosureKind(
        "forum.held",
        N_("协商会举行"),
        N_("协商会结束时公开到场人数、提出的意见和反馈期限。"),
        "forum.hold",
    ),
    DisclosureKind(
        "forum.feedback",
        N_("协商会反馈"),
        N_("逐条公开意见是否采纳和理由。"),
        "forum.feedback",
        days="feedback_days",
    ),
    DisclosureKind(
        "forum.overdue",
        N_("协商会反馈逾期"),
        N_("反馈逾期未发布时，公开责任方。"),
        "forum.overdue",
        days="feedback_days",
    ),
)

CODES = {
    "forum_form": rules.FORMS,
    "chosen_by": rules.CHOSEN,
    "responsible": rules.RESPONSIBLE,
    "part": rules.PARTS,
    "voice": rules.VOICES,
    "became_of_it": rules.OUTCOMES,
    "balanced_by": rules.DIMENSIONS,
    "balanced": rules.DIMENSIONS,
    "age": {**rules.AGES, **rules.MERGED},
    "sex": {**rules.SEXES, **rules.MERGED},
    "grid": rules.MERGED,
    "category": {**rules.AGES, **rules.SEXES, **rules.MERGED},
    "gone_because": {
        "decline": N_("答复不参加"),
        "leave": N_("确认参加后退出"),
        "pass": N_("到期未登记答复"),
    },
}
"""Display labels for the codes in these entries' facts, by fact key (see `kernel.disclosure.Codes`)."""
