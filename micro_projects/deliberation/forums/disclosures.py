"""The kinds of public log entry that forums write."""

from __future__ import annotations

from micro_projects.deliberation.forums import rules
from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "forum.called",
        N_("协商会通知"),
        N_("发布协商会通知时，公开议题、时间、地点、反馈责任方、参加人及其产生方式。"),
        days="convene_days",
        facts={
            "chosen_by": Fact(N_("参加人产生方式")),
            "forum_form": Fact(N_("形式")),
            "guest": Fact(N_("邀请对象")),
            "hosts": Fact(N_("组织人员")),
            "invited": Fact(N_("邀请名单")),
        },
    ),
    DisclosureKind(
        "forum.population",
        N_("协商会抽签名单"),
        N_("抽签前公开全部签号、合并后的分组和各组名额，不含姓名。"),
        facts={
            "age": Fact(N_("年龄段")),
            "cells": Fact(N_("抽样分组")),
            "quotas": Fact(N_("各组名额")),
            "sex": Fact(N_("性别")),
        },
    ),
    DisclosureKind(
        "forum.drawn",
        N_("协商会抽签结果"),
        N_("抽签后公开中签签号和名额缺口。"),
        facts={"unmet": Fact(N_("未达到的名额要求"))},
    ),
    DisclosureKind(
        "forum.replaced",
        N_("协商会递补"),
        N_("中签居民不参加时公开递补人的签号。"),
        facts={"asked_next": Fact(N_("递补的签号")), "gone_because": Fact(N_("不参加的原因"))},
    ),
    DisclosureKind("forum.cancelled", N_("协商会取消"), N_("协商会取消时公开理由。")),
    DisclosureKind(
        "forum.held",
        N_("协商会举行"),
        N_("协商会结束时公开到场人数、提出的意见和反馈期限。"),
        facts={
            "came": Fact(N_("到场人数")),
            "points_made": Fact(N_("提出的意见")),
            "voice": Fact(N_("意见提出方")),
        },
    ),
    DisclosureKind(
        "forum.feedback",
        N_("协商会反馈"),
        N_("逐条公开意见是否采纳和理由。"),
        days="feedback_days",
        facts={"became_of_it": Fact(N_("结果")), "points_answered": Fact(N_("逐条反馈"))},
    ),
    DisclosureKind(
        "forum.overdue",
        N_("协商会反馈逾期"),
        N_("反馈逾期未发布时，公开责任方。"),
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

FACTS = {
    "at_least": Fact(N_("人数下限")),
    "at_most": Fact(N_("人数上限")),
    "balanced": Fact(N_("名额分配依据")),
    "balanced_by": Fact(N_("名额分配依据")),
    "category": Fact(N_("分类")),
    "forum": Fact(N_("协商会")),
    "responsible": Fact(N_("反馈责任方")),
}
