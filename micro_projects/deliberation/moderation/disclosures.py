"""The kinds of public log entry that moderation writes."""

from __future__ import annotations

from micro_projects.deliberation.moderation.rules import GROUNDS, REVIEWERS
from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "conduct.hidden",
        N_("发言被隐藏"),
        N_("隐藏居民发言时公开类别、理由、决定方和申诉期限，不含发言内容和作者。"),
        days="report_days",
        facts={"ground": Fact(N_("理由")), "reason": Fact(N_("说明"))},
    ),
    DisclosureKind(
        "conduct.suspended",
        N_("先行隐藏内容"),
        N_("内容在复核前被先行隐藏时，公开其类别、隐藏理由、决定方、复核方和复核期限，不公开原文和作者。"),
        days="report_days",
        facts={"ground": Fact(N_("理由")), "reason": Fact(N_("说明"))},
    ),
    DisclosureKind(
        "conduct.released",
        N_("先行隐藏的内容恢复显示"),
        N_("内容经复核恢复显示时，公开决定方和理由。"),
        days="report_days",
        facts={"reason": Fact(N_("说明"))},
    ),
    DisclosureKind(
        "conduct.appeal_decided",
        N_("发言被隐藏后的申诉结果"),
        N_("作者对发言被隐藏提出申诉的，处理后公开结果和理由。申诉成立则恢复显示，不成立则维持隐藏。"),
        days="report_days",
        facts={"reason": Fact(N_("说明"))},
    ),
    DisclosureKind(
        "conduct.overdue",
        N_("发言举报处理逾期"),
        N_("对发言的举报或申诉逾期未处理时，公开责任方、处理期限和转交对象。"),
        days="report_days",
    ),
)

CODES = {
    "conduct.ground": GROUNDS,
    "conduct.decided_by": REVIEWERS,
    "conduct.held_by": REVIEWERS,
    "conduct.passed_to": REVIEWERS,
    "conduct.step": {"report": N_("举报"), "appeal": N_("申诉"), "hold": N_("先审后发")},
}
"""Display labels for the codes in these entries' facts (see `kernel.disclosure.Codes`)."""

FACTS = {"review": Fact(N_("举报处理编号")), "words": Fact(N_("发言类别"))}
