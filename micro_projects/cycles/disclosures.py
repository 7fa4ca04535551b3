"""The kinds of public log entry about cycles. Higher-level packages write the entries."""

from __future__ import annotations

from micro_projects.cycles.rules import PHASES
from micro_projects.cycles.ruleset.definition import KINDS as KINDS_OF_PROPOSAL
from micro_projects.cycles.ruleset.definition import PROCEDURES
from micro_projects.cycles.ruleset.validation import RESOLVE_BY, RULES, UNITS
from micro_projects.kernel.disclosure import DisclosureKind
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "cycle.postponed",
        N_("年度顺延"),
        N_("如实施细则公示占用了提案征集时间，各阶段日期相应顺延并予公开。"),
    ),
    DisclosureKind(
        "cycle.ended",
        N_("年度结束"),
        N_("本批次的提案和项目全部办结后公开。"),
    ),
)

CODES = {
    "kind": KINDS_OF_PROPOSAL,
    "phase": PHASES,
    "procedure": {"simplified": PROCEDURES[True], "standard": PROCEDURES[False]},
    "resolve_by": RESOLVE_BY,
    "rule": RULES,
    "simplified_resolve_by": RESOLVE_BY,
    "unit": UNITS,
}
"""Labels for the codes in these entries' facts, by fact key (`kernel.disclosure.Codes`)."""
