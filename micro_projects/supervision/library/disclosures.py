"""The kinds of public log entry that the library writes."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "library.lesson",
        N_("项目经验"),
        N_("评价结束后，社区工作者记录项目经验和完成数量，供其他社区参考。"),
        facts={
            "lesson": Fact(N_("经验"), "prose"),
            "unit": Fact(N_("计量单位")),
            "what": Fact(N_("实施内容")),
        },
    ),
)
