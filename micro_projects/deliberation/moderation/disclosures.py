"""The kinds of public log entry that moderation writes."""

from __future__ import annotations

from micro_projects.deliberation.moderation.rules import GROUNDS, REVIEWERS
from micro_projects.deliberation.moderation.rules import KINDS as SAID
from micro_projects.kernel.disclosure import DisclosureKind
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "conduct.hidden",
        N_("隐藏一条发言"),
        N_(
            "隐藏居民的一条发言时公开：哪一类、什么理由、由谁决定、到什么时候可以申诉；不含发言内容和写的人。"
        ),
        "conduct.decide",
        days="report_days",
    ),
    DisclosureKind(
        "conduct.suspended",
        N_("先行隐藏一项内容"),
        N_("复核以前先隐藏时公开：哪一类、什么理由、由谁隐藏、由谁在什么时候以前复核；不含内容和写的人。"),
        "conduct.hide",
        days="report_days",
    ),
    DisclosureKind(
        "conduct.released",
        N_("先行隐藏的内容恢复显示"),
        N_("复核认为不该隐藏时公开：由谁决定，以及理由。"),
        "conduct.decide",
        days="report_days",
    ),
    DisclosureKind(
        "conduct.appeal_decided",
        N_("对隐藏发言的申诉有了决定"),
        N_("决定对隐藏发言的申诉时公开：成立的恢复显示，不成立的仍然隐藏，以及理由。"),
        "conduct.decide_appeal",
        days="report_days",
    ),
    DisclosureKind(
        "conduct.overdue",
        N_("发言举报逾期"),
        N_("对发言的举报或申诉到期没有处理时公开：由谁处理、应在什么时候处理、转给谁。"),
        "conduct.note_overdue",
        days="report_days",
    ),
)

CODES = {
    "words": SAID,
    "conduct.ground": GROUNDS,
    "conduct.decided_by": REVIEWERS,
    "conduct.held_by": REVIEWERS,
    "conduct.passed_to": REVIEWERS,
    "conduct.step": {"report": N_("举报"), "appeal": N_("申诉"), "hold": N_("先审后发")},
}
"""Display labels for the codes in these entries' facts (see `kernel.disclosure.Codes`)."""
