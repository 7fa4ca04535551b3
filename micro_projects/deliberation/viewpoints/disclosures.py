"""The kinds of public log entry that viewpoint surveys write."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "conversation.closed",
        N_("观点征集结果"),
        N_("观点征集结束时公开观点、参加人数、各组人数和分组统计，少于5人的数据不予显示。"),
        facts={
            "answers_hash": Fact(N_("回答校验值")),
            "conversation": Fact(N_("观点征集")),
            "groups": Fact(N_("各组")),
            "participants": Fact(N_("参加人数")),
            "pass": Fact(N_("说不准")),
            "sizes": Fact(N_("各组人数")),
            "statement": Fact(N_("观点序号")),
            "statements": Fact(N_("观点")),
            "total": Fact(N_("全体")),
            "ungrouped": Fact(N_("因回答过少未分组的人数")),
        },
    ),
)
