"""Every cycle rule is configurable, explained and used, and stored rule sets keep their meaning."""

from __future__ import annotations

import inspect
import re
from dataclasses import fields, replace
from datetime import date
from typing import Any

import pytest
from flask import Flask

from micro_projects.cycles.forms import PlanCycle, build_initial_data, inputs
from micro_projects.cycles.ruleset import display, validation
from micro_projects.cycles.ruleset.definition import ALWAYS_ON, Ruleset
from micro_projects.cycles.ruleset.groups import ENTRIES, GROUPS
from micro_projects.cycles.ruleset.rule_spec import LINES, MONEY, ONE, SEVERAL, SHARE, TEXT, YES, RuleSpec
from support.code import ROOT

RULES = [f.name for f in fields(Ruleset) if f.name != "name"]
CHOSEN = [name for name in RULES if name not in ALWAYS_ON]


def non_default_value(entry: RuleSpec) -> tuple[str, Any]:
    """Something else than usual that may be typed, and what the pack then holds."""
    value = getattr(Ruleset(), entry.name)
    if entry.unit == TEXT:
        return " 社区党委 ", "社区党委"
    if entry.unit == LINES:
        return "旅游\r\n\r\n 发放现金\r\n旅游", "旅游\n发放现金"
    if entry.unit == YES:
        return ("" if value else "y"), not value
    if entry.unit in (ONE, SEVERAL):
        other = next(code for code in entry.words if code not in value.split()[1:] and code != value)
        return other, other
    number = next(iter(value.values())) if entry.parts else value
    other = number + 1 if number < entry.high else number - 1
    return {MONEY: f"{other / 100:.2f}", SHARE: f"{other / 100:g}%"}.get(entry.unit, str(other)), other


@pytest.mark.parametrize("name", CHOSEN)
def test_every_rule_can_be_set_in_planning_form(app: Flask, name: str) -> None:
    entry, standard = ENTRIES[name], Ruleset()
    typed, wanted = non_default_value(entry)
    field = inputs(entry)[0]
    sent = {field.name: typed} if typed else {"year": "2026"}
    if standard.receipts and name != "receipts":
        sent["receipts"] = "y"
    if name != "channels":
        sent["channels"] = standard.channels.split()
    with app.test_request_context(method="POST", data=sent):
        form = PlanCycle(data=build_initial_data(2026, date(2026, 3, 16)))
        form.validate()
        assert not form[field.name].errors
        ruleset = form.pack()
    value = {**getattr(standard, name), field.part: wanted} if entry.parts else wanted
    assert ruleset == replace(standard, **{name: value}, **ALWAYS_ON)


READ = re.compile(r"(?:pack|ruleset)(?:(?:_of)?\((?:[^()]|\([^()]*\))*\))?\.(\w+)|\"(\w+_days)\"")


def test_every_rule_is_read_by_enforcing_code() -> None:
    read = {"caps"} if "cycle.pack.cap(" in _code() else set()
    read |= {name for match in READ.findall(_code()) for name in match}
    if re.search(r"\.for_procedure\(\w+\)\.get_notice_days\(", _code()):
        read |= {"notice_days", *re.findall(r"self\.(\w+)", inspect.getsource(Ruleset.for_procedure))}
    assert set(CHOSEN) <= read


def _code() -> str:
    own = ROOT / "micro_projects"
    kept = (
        p for p in own.rglob("*.py") if not {"cycles", "demo", "translations"} & set(p.relative_to(own).parts)
    )
    return "\n".join(path.read_text() for path in kept)


def test_rule_table_lists_every_rule_once_with_explanation() -> None:
    names = [entry.name for group in GROUPS for entry in group.entries]
    assert sorted(names) == sorted(RULES)
    assert all(entry.says.endswith("。") for entry in ENTRIES.values())


def test_default_ruleset_is_consistent() -> None:
    assert validation.faults(Ruleset()) == []


def test_validation_error_names_the_rule_and_the_reason() -> None:
    (fault,) = validation.faults(Ruleset(rule="none"))
    assert (fault.rule, fault.why) == ("rule", "请从列表中选择。")


def test_ruleset_is_compared_with_previous_year(app: Flask) -> None:
    last, this = Ruleset(), replace(Ruleset(), seconders=3, speech_seconds=120, ballot_form="points")
    with app.test_request_context():
        changed = {line.label: (line.value, line.before) for line in display.changed(this, last)}
        parts = display.parts(this, before=last)
    assert changed["附议人数"] == ("3 人", "5 人")
    assert changed["每次发言时限"] == ("120 秒", "180 秒")
    assert {part.title: part.changed for part in parts}["提案和讨论"] == 1
    points = next(line for part in parts for line in part.lines if line.label == "每张选票总分")
    assert points.before == "无此规则"
    assert all(line.says and line.source for part in parts for line in part.lines)


def test_ruleset_frozen_before_new_rule_still_loads() -> None:
    kept = {"name": "shenzhen", "pool": 100, "notice_days": {"D1": 7}}
    ruleset = Ruleset.said(kept)
    assert (ruleset.pool, ruleset.penalty, ruleset.notice_days["D1"], ruleset.notice_days["E1"]) == (
        100,
        0,
        7,
        3,
    )


@pytest.mark.parametrize("majority", [5000, 6667])
def test_majority_is_displayed_as_more_than_its_share(app: Flask, majority: int) -> None:
    """以上 includes the figure, and exactly that share loses."""
    with app.test_request_context():
        assert display.format_value("majority", majority).startswith("超过")


def test_minimum_quotations_text_refers_to_award() -> None:
    """They are opened at the time that was named, however few came."""
    assert "方可确定中选单位" in ENTRIES["quotations"].says
    assert "再次邀请；仍不足的" in ENTRIES["quotations"].says


@pytest.mark.parametrize(("rule", "phrase"), [("advance", "超过一半"), ("min_score_share", "过半")])
def test_error_for_rules_capped_at_half_says_more_than_half(rule: str, phrase: str) -> None:
    assert (ENTRIES[rule].high, phrase in ENTRIES[rule].why) == (5_000, True)
