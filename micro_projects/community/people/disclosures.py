"""Disclosure kinds about people and roles; higher packages write the entries."""

from __future__ import annotations

from micro_projects.community.people.rules import ROLES, ROLL_WAYS
from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "roll.size",
        N_("名册人数"),
        N_("录入名册时公开人数，不公开姓名。"),
        facts={"size": Fact(N_("名册现有人数"))},
    ),
    DisclosureKind(
        "roll.grown",
        N_("名册增加情况"),
        N_("居民列入名册时，公开人数、列入方式和经办人员，不公开居民姓名。"),
        facts={"roll_way": Fact(N_("加入方式")), "size": Fact(N_("名册现有人数"))},
    ),
    DisclosureKind(
        "people.holders",
        N_("岗位名单"),
        N_("启动年度工作时，公开辖区内各岗位的任职人员和任期；以监督员等身份参与的居民不列姓名。"),
    ),
    DisclosureKind(
        "people.role_given",
        N_("岗位任职"),
        N_("人员到任时，公开姓名、岗位和任期。"),
        facts={"name": Fact(N_("姓名"))},
    ),
    DisclosureKind(
        "people.substitute_named",
        N_("岗位代理"),
        N_("因事项无人办理而指定代理人时，公开代理人、岗位、期限、原因和指定人。"),
        facts={"name": Fact(N_("姓名"))},
    ),
    DisclosureKind(
        "people.role_ended",
        N_("岗位卸任"),
        N_("人员卸任时，公开姓名、岗位和最后任职日期。"),
        facts={"name": Fact(N_("姓名"))},
    ),
    DisclosureKind(
        "people.record_examined",
        N_("核实个人记录"),
        N_("以个人名义所作的记录由两位成员核实，或查实有误但无法更正时，公开结果和核查人，不公开反映人。"),
        facts={"examined_by": Fact(N_("核查人"))},
    ),
    DisclosureKind(
        "people.death_confirmed",
        N_("任职人员去世"),
        N_("任职人员去世经确认后，公开其姓名、登记人和确认人。"),
    ),
    DisclosureKind(
        "people.death_reversed",
        N_("撤销去世登记"),
        N_("去世登记有误并经确认撤销后，公开其姓名、申请人和确认人。"),
    ),
    DisclosureKind(
        "people.password_reset",
        N_("重设密码"),
        N_("管理员重设任职人员的登录密码时，公开其姓名和岗位；此人数日内不得经手付款。"),
    ),
)

CODES = {
    "role": ROLES,
    "roll_way": ROLL_WAYS,
}
"""Display labels for the codes in these disclosures, by fact key (see `kernel.disclosure.Codes`)."""

FACTS = {"added": Fact(N_("本次录入人数")), "place": Fact(N_("辖区"))}
