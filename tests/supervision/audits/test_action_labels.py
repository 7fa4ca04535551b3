"""Every audited action has a readable label."""

from __future__ import annotations

import ast
import re
import sys
from collections.abc import Iterator

from flask import Flask

from micro_projects.kernel.audit_labels import AUDIT_LABELS, AUDIT_TOPICS
from micro_projects.kernel.state_machine import Machine
from support.code import ROOT, import_all, nodes

ACT = re.compile(r"[a-z_]+\.[a-z_]+")


def find_audited_actions() -> Iterator[str]:
    """The acts named where the journal is written to."""
    for path in (ROOT / "micro_projects").rglob("*.py"):
        if "write_audit_entry" not in path.read_text(encoding="utf-8"):
            continue
        for node in nodes(path.relative_to(ROOT)):
            if isinstance(node, ast.Call) and getattr(node.func, "attr", "") == "write_audit_entry":
                for part in node.args:
                    if isinstance(part, ast.Constant) and ACT.fullmatch(str(part.value)):
                        yield str(part.value)


def find_transition_actions() -> Iterator[str]:
    """The acts of every transition table of the application."""
    import_all()
    ours = [module for name, module in sys.modules.items() if name.startswith("micro_projects.")]
    for found in (value for module in ours for value in vars(module).values()):
        if type(found) is Machine:
            yield from (f"{found.kind}.{step.act}" for step in found.steps)


def test_every_audited_action_has_a_label(app: Flask) -> None:
    acts = {*find_audited_actions(), *find_transition_actions()}
    assert len(acts) > 150
    assert "proposal.ratify" in acts
    assert sorted(acts - AUDIT_LABELS.keys()) == [], "Add these to AUDIT_LABELS in the package's access.py"


def test_every_audited_action_belongs_to_a_topic(app: Flask) -> None:
    silent = ("delivery.", "letters.", "places.", "requirement.")
    assert [a for a in AUDIT_LABELS if not a.startswith((*AUDIT_TOPICS, *silent))] == [], (
        "Add their prefix to AUDIT_TOPICS in the package's access.py"
    )


def test_labels_of_actions_subdistrict_may_also_take_do_not_name_council(app: Flask) -> None:
    either = "cycle.carry cycle.drop cycle.replan variation.carry variation.lose project.termination_decided"
    assert [act for act in either.split() if "议事会" in AUDIT_LABELS[act]] == []
