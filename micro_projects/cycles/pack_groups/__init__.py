"""Definitions of all cycle rules, one module per display group.

The planning form, validation and rule pages are generated from `GROUPS`. Read `cycles/pack_entry.py` first.
"""

from __future__ import annotations

from micro_projects.cycles.pack_entry import Group, RuleSpec
from micro_projects.cycles.pack_groups.contracts import CONTRACTS
from micro_projects.cycles.pack_groups.council import COUNCIL
from micro_projects.cycles.pack_groups.money import MONEY_RULES
from micro_projects.cycles.pack_groups.notices import NOTICE_RULES
from micro_projects.cycles.pack_groups.proposing import PROPOSING
from micro_projects.cycles.pack_groups.simplified import SIMPLIFIED
from micro_projects.cycles.pack_groups.voting import VOTING
from micro_projects.cycles.pack_groups.works import WORKS

GROUPS: tuple[Group, ...] = (
    MONEY_RULES,
    SIMPLIFIED,
    PROPOSING,
    NOTICE_RULES,
    COUNCIL,
    VOTING,
    CONTRACTS,
    WORKS,
)
ENTRIES: dict[str, RuleSpec] = {entry.name: entry for group in GROUPS for entry in group.entries}
"""All rule definitions by name, in display order."""
