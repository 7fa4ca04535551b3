"""Definitions of all cycle rules, one module per display group.

The planning form, validation and rule pages are generated from `GROUPS`. Read `cycles/ruleset/rule_spec.py` first.
"""

from __future__ import annotations

from micro_projects.cycles.ruleset.groups.contracts import CONTRACTS
from micro_projects.cycles.ruleset.groups.council import COUNCIL
from micro_projects.cycles.ruleset.groups.local import LOCAL
from micro_projects.cycles.ruleset.groups.money import MONEY_RULES
from micro_projects.cycles.ruleset.groups.notices import NOTICE_RULES
from micro_projects.cycles.ruleset.groups.proposing import PROPOSING
from micro_projects.cycles.ruleset.groups.simplified import SIMPLIFIED
from micro_projects.cycles.ruleset.groups.voting import VOTING
from micro_projects.cycles.ruleset.groups.works import WORKS
from micro_projects.cycles.ruleset.rule_spec import Group, RuleSpec

GROUPS: tuple[Group, ...] = (
    MONEY_RULES,
    SIMPLIFIED,
    PROPOSING,
    LOCAL,
    NOTICE_RULES,
    COUNCIL,
    VOTING,
    CONTRACTS,
    WORKS,
)
ENTRIES: dict[str, RuleSpec] = {entry.name: entry for group in GROUPS for entry in group.entries}
"""All rule definitions by name, in display order."""
