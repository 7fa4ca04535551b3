"""The kinds of public log entry that evaluations write."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "evaluation.asked",
        N_("评价开始"),
        N_("居民评价开始时公开抽到了哪些签号，任何人可以按抽签顺序核对。"),
        "evaluation.begin",
    ),
    DisclosureKind(
        "evaluation.invited",
        N_("评价开始"),
        N_("小额项目的居民评价开始时，公开是全部邀请还是由系统抽样，以及人数。"),
        "evaluation.begin",
    ),
    DisclosureKind(
        "notice.E5",
        N_("评价公开"),
        N_("居民评价结束后公开请了几人、几人回答、几人说已解决、满意度和推算范围；人数太少的不公布比例。"),
        "evaluation.close",
    ),
)
