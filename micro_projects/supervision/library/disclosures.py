"""The kinds of public log entry that the library writes."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "library.lesson",
        N_("项目经验"),
        N_("评价以后社区工作者写下这个项目的经验，连同做了多少，供别的社区参考。"),
        "library.write_lesson",
    ),
)
