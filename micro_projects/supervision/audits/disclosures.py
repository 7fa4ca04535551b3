"""The kinds of public log entry that audits write."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.population_queries import POPULATIONS
from micro_projects.supervision.audits.rules import KEPT, OUTCOMES

KINDS = (
    DisclosureKind(
        "audit.opened",
        N_("审计开始"),
        N_("审计开始时公开审计范围和期限。"),
        facts={
            "ends_at": Fact(N_("审计结束时间")),
            "since": Fact(N_("审计范围起始日期")),
            "until": Fact(N_("审计范围截止日期")),
        },
    ),
    DisclosureKind("audit.extended", N_("审计延期"), N_("延长审计期限时公开。")),
    DisclosureKind(
        "audit.sampled",
        N_("审计抽样"),
        N_("随机抽样时公开件数和校验值，样本清单随报告公开。"),
        facts={"digest": Fact(N_("抽样校验值"))},
    ),
    DisclosureKind(
        "audit.reported",
        N_("审计报告"),
        N_("征求意见后公开报告、抽样情况、被审计单位意见和查看实名的次数。"),
        facts={
            "findings": Fact(N_("发现事项")),
            "log_size": Fact(N_("日志条数")),
            "samples": Fact(N_("抽样")),
            "secret": Fact(N_("抽样密钥")),
        },
    ),
    DisclosureKind("audit.ended", N_("审计终止"), N_("审计终止且未出具报告时公开理由。")),
    DisclosureKind(
        "audit.followed_up",
        N_("后续检查"),
        N_("对已办结的发现事项进行后续检查时公开结果。"),
    ),
)

CODES = {
    "audit.outcome": OUTCOMES | KEPT,
    "audit.what": {kind: population.name for kind, population in POPULATIONS.items()},
}
"""Labels for the codes in these entries' facts, by fact key (`kernel.disclosure.Codes`)."""

FACTS = {
    "audit": Fact(N_("审计")),
    "commitment": Fact(N_("抽样密钥的校验值")),
    "unmasked": Fact(N_("查看实名和不公开文件的次数")),
}
