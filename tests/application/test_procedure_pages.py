"""The procedure pages state the defaults, steps and roles that the code has."""

import re
from dataclasses import asdict
from decimal import Decimal

import pytest

from micro_projects.community.people.rules import ROLES
from micro_projects.cycles.presets import build_ruleset
from micro_projects.cycles.ruleset.definition import ALWAYS_ON, Ruleset
from micro_projects.cycles.ruleset.groups import ENTRIES
from micro_projects.cycles.ruleset.rule_spec import WORKING_DAYS
from support.code import ROOT

pytestmark = pytest.mark.parametrize("suffix", [".md", ".zh-CN.md"])


def read_page(name, suffix):
    return (ROOT / "docs" / "procedure" / f"{name}{suffix}").read_text()


def parse_default(cell):
    """Return a table cell as the rule set stores it: yuan in fen, percentages in basis points."""
    if cell.startswith("`"):
        return {"`True`": True, "`False`": False, '`""`': ""}.get(cell, cell.strip("`"))
    number = Decimal(re.search(r"[\d,.]+", cell)[0].replace(",", ""))
    return number * 100 if "¥" in cell or "%" in cell else number


def test_documented_defaults_equal_default_ruleset(suffix):
    documented = {"name": Ruleset().name, **ALWAYS_ON}
    rows = re.findall(r"^\| `(\w+)\.?(\w*)` \|.*\| (.+) \|$", read_page("default-rules", suffix), re.M)
    for rule, part, cell in rows:
        if part:
            documented.setdefault(rule, {})[part] = parse_default(cell)
        else:
            documented[rule] = parse_default(cell)
        assert bool(re.search("working day|工作日", cell)) == (ENTRIES[rule].unit == WORKING_DAYS), rule
    assert documented == asdict(build_ruleset()), f"Update docs/procedure/default-rules{suffix}"


def test_every_procedure_step_is_documented_once(suffix):
    names = ("cycle", "proposals", "deliberation", "voting", "execution")
    steps = re.findall(r"^\| \*\*(\w+)\*\*", "".join(read_page(name, suffix) for name in names), re.M)
    assert steps == [
        f"{letter}{n + 1}" for letter, last in (("C", 3), ("P", 14), ("X", 11)) for n in range(last)
    ]


def test_every_role_is_described(suffix):
    assert set(ROLES) <= set(re.findall(r"`(\w+)`", read_page("roles", suffix)))
