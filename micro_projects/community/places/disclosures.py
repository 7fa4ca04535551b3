"""Disclosure kinds about the calendar; higher packages write the entries."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "calendar.version",
        N_("工作日历"),
        N_("启用新版工作日历时，公开各年度的依据、是否暂定、放假日期和周末上班日期，可据此重新推算公示期。"),
        facts={
            "names": Fact(N_("节假日名称")),
            "provisional": Fact(N_("暂定年份")),
            "sources": Fact(N_("依据")),
            "version": Fact(N_("版本号")),
            "years": Fact(N_("年度")),
            "zone": Fact(N_("时区")),
        },
    ),
)
