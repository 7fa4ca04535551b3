"""The kinds of public log entry about seats, members, interests and the standing committee."""

from __future__ import annotations

from micro_projects.deliberation.council.recusals import interest_rules
from micro_projects.deliberation.council.seats import rules
from micro_projects.deliberation.council.sessions.rules import CHOSEN
from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "seat.made",
        N_("议事会席位"),
        N_("设立议事会席位时公开编号和代表的范围。"),
        facts={"from_on": Fact(N_("设立日期")), "name": Fact(N_("席位")), "number": Fact(N_("席位序号"))},
    ),
    DisclosureKind(
        "member.seated",
        N_("议事会成员任职"),
        N_("成员就任时公开姓名、席位、产生方式和任期。"),
        facts={"name": Fact(N_("席位")), "number": Fact(N_("席位序号"))},
    ),
    DisclosureKind(
        "member.left",
        N_("议事会成员离任"),
        N_("成员提前离任时公开原因和日期。"),
        facts={
            "last_on": Fact(N_("卸任生效日期")),
            "letter_on": Fact(N_("辞职信日期")),
            "name": Fact(N_("席位")),
            "number": Fact(N_("席位序号")),
        },
    ),
    DisclosureKind(
        "member.reelected",
        N_("议事会换届"),
        N_("换届确认后公开选举日期、任期、职责分工、登记人、确认人和选举记录的校验值。"),
    ),
    DisclosureKind(
        "member.interests",
        N_("利害关系申报"),
        N_("成员更新利害关系申报时公开现有申报内容，房产位置和亲属身份不公开。"),
        facts={"interest_kind": Fact(N_("利害关系类别")), "interests": Fact(N_("利害关系申报"))},
    ),
    DisclosureKind(
        "seat.vacant",
        N_("席位空缺"),
        N_("席位空缺时公开空缺起始日期和补选期限。"),
        days="vacancy_days",
        facts={"due_on": Fact(N_("补选期限")), "name": Fact(N_("席位")), "number": Fact(N_("席位序号"))},
    ),
    DisclosureKind(
        "seat.vacant_overdue",
        N_("补选逾期"),
        N_("空缺席位未按期补选时公开责任方。"),
        days="vacancy_days",
        facts={"due_on": Fact(N_("补选期限")), "name": Fact(N_("席位")), "number": Fact(N_("席位序号"))},
    ),
    DisclosureKind(
        "seat.by_election",
        N_("补选公告"),
        N_("公告补选时公开日期、地点、方式和候选人。"),
        facts={
            "announced_on": Fact(N_("发出通知的日期")),
            "candidates": Fact(N_("候选人")),
            "lot_code": Fact(N_("签号")),
            "name": Fact(N_("席位")),
            "number": Fact(N_("席位序号")),
            "until_on": Fact(N_("当选人任期结束日（当天起不再任职）")),
        },
    ),
    DisclosureKind(
        "seat.result",
        N_("补选结果"),
        N_("补选结果确认后公开各候选人票数和确认人。"),
        facts={
            "certified_by": Fact(N_("确认人")),
            "name": Fact(N_("席位")),
            "number": Fact(N_("席位序号")),
            "winner": Fact(N_("当选人")),
        },
    ),
    DisclosureKind(
        "seat.by_election_void",
        N_("补选无效"),
        N_("补选无效、须重新举行时公开原因。"),
        facts={"name": Fact(N_("席位")), "number": Fact(N_("席位序号"))},
    ),
    DisclosureKind(
        "committee.set",
        N_("常务委员会"),
        N_("议事会设立或改组常务委员会时公开成员、可以决定的事项、金额上限和期限。"),
        facts={
            "members": Fact(N_("成员")),
            "purposes": Fact(N_("可决定事项")),
            "until_on": Fact(N_("到期日（当日起失效）")),
        },
    ),
)

CODES = {
    "chosen": CHOSEN,
    "interest_kind": interest_rules.KINDS,
    "seat_kind": rules.SEAT_KINDS,
    "member.why": rules.LEFT,
    "left_why": rules.LEFT,
}
