"""The kinds of public log entry that evaluations write."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "evaluation.asked",
        N_("评价开始"),
        N_("居民评价开始时公开抽中的签号，任何人均可按抽签顺序核对。"),
        "evaluation.begin",
    ),
    DisclosureKind(
        "evaluation.invited",
        N_("评价开始"),
        N_("不公开抽签的居民评价开始时，公开邀请方式（全部邀请或系统抽样）和人数。"),
        "evaluation.begin",
    ),
    DisclosureKind(
        "notice.E5",
        N_("评价公开"),
        N_(
            "居民评价结束后，公开邀请人数、回答人数、认为已解决的人数、满意度和推算范围。人数过少时不公布比例。"
        ),
        "evaluation.close",
    ),
)
