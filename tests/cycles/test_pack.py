"""Every rule of a pack can be set, is explained, and is read by the code that keeps it; what an old pack said stays."""

from __future__ import annotations

import inspect
import re
from dataclasses import fields, replace
from datetime import date
from typing import Any

import pytest
from flask import Flask

from micro_projects.cycles import pack_rules, pack_table
from micro_projects.cycles.forms import PlanCycle, inputs, starting
from micro_projects.cycles.pack import Pack
from micro_projects.cycles.pack_entry import MONEY, ONE, SEVERAL, SHARE, YES, Entry
from micro_projects.cycles.pack_groups import ENTRIES, GROUPS
from support.code import ROOT

RULES = [f.name for f in fields(Pack) if f.name != "name"]


def another(entry: Entry) -> tuple[str, Any]:
    """Something else than usual that may be typed, and what the pack then holds."""
    value = getattr(Pack(), entry.name)
    if entry.unit == YES:
        return ("" if value else "y"), not value
    if entry.unit in (ONE, SEVERAL):
        other = next(code for code in entry.words if code not in value.split()[1:] and code != value)
        return other, other
    number = next(iter(value.values())) if entry.parts else value
    other = number + 1 if number < entry.high else number - 1
    return {MONEY: f"{other / 100:.2f}", SHARE: f"{other / 100:g}%"}.get(entry.unit, str(other)), other


@pytest.mark.parametrize("name", RULES)
def test_a_community_sets_every_rule(app: Flask, name: str) -> None:
    entry, standard = ENTRIES[name], Pack()
    typed, wanted = another(entry)
    field = inputs(entry)[0]
    sent = {field.name: typed} if typed else {"year": "2026"}
    if standard.receipts and name != "receipts":
        sent["receipts"] = "y"
    if name != "channels":
        sent["channels"] = standard.channels.split()
    with app.test_request_context(method="POST", data=sent):
        form = PlanCycle(data=starting(2026, date(2026, 3, 2)))
        form.validate()
        assert not form[field.name].errors
        ruleset = form.pack()
    value = {**getattr(standard, name), field.part: wanted} if entry.parts else wanted
    assert ruleset == replace(standard, **{name: value})


READ = re.compile(r"pack(?:_of\((?:[^()]|\([^()]*\))*\))?\.(\w+)|\"(\w+_days)\"")


def test_every_rule_is_read_where_it_is_kept() -> None:
    read = {"caps"} if "cycle.pack.cap(" in _code() else set()
    read |= {name for match in READ.findall(_code()) for name in match}
    if re.search(r"\.for_procedure\(\w+\)\.notice_days", _code()):
        read |= {"notice_days", *re.findall(r"self\.(\w+)", inspect.getsource(Pack.for_procedure))}
    assert set(RULES) <= read


def _code() -> str:
    own = ROOT / "micro_projects"
    kept = (
        p for p in own.rglob("*.py") if not {"cycles", "demo", "translations"} & set(p.relative_to(own).parts)
    )
    return "\n".join(path.read_text() for path in kept)


def test_the_table_has_every_rule_once_with_its_sentence() -> None:
    names = [entry.name for group in GROUPS for entry in group.entries]
    assert sorted(names) == sorted(RULES)
    assert all(entry.says.endswith("。") for entry in ENTRIES.values())


def test_the_default_contradicts_nothing() -> None:
    assert pack_rules.faults(Pack()) == []


def test_faults_are_pairs_of_rule_and_words_as_they_were_released() -> None:
    assert dict(pack_rules.faults(Pack(rule="none"))) == {"rule": "请从列表里选择。"}


def test_a_pack_is_compared_with_the_year_before(app: Flask) -> None:
    last, this = Pack(), replace(Pack(), seconders=3, speech_seconds=120, ballot_form="points")
    with app.test_request_context():
        changed = {line.label: (line.value, line.before) for line in pack_table.changed(this, last)}
        parts = pack_table.parts(this, before=last)
    assert changed["附议人数"] == ("3 人", "5 人")
    assert changed["每次发言时限"] == ("120 秒", "180 秒")
    assert {part.title: part.changed for part in parts}["提案和讨论"] == 1
    points = next(line for part in parts for line in part.lines if line.label == "每张选票共有几分")
    assert points.before == "没有这一条"
    assert all(line.says and line.source for part in parts for line in part.lines)


def test_a_pack_frozen_before_a_rule_existed_still_reads() -> None:
    kept = {"name": "shenzhen", "pool": 100, "notice_days": {"D1": 7}}
    ruleset = Pack.said(kept)
    assert (ruleset.pool, ruleset.penalty, ruleset.notice_days["D1"], ruleset.notice_days["E1"]) == (
        100,
        0,
        7,
        3,
    )


@pytest.mark.parametrize("majority", [5000, 6667])
def test_the_majority_is_said_as_more_than_its_share(app: Flask, majority: int) -> None:
    """以上 includes the figure, and exactly that share loses."""
    with app.test_request_context():
        assert pack_table.shown("majority", majority).startswith("超过")


def test_the_least_number_of_quotations_is_said_of_the_award_not_of_the_opening() -> None:
    """They are opened at the time that was named, however few came."""
    assert "才开启" not in ENTRIES["quotations"].says
    assert "第二次" in ENTRIES["quotations"].says


@pytest.mark.parametrize("rule", ["advance", "min_score_share"])
def test_where_half_is_allowed_the_refusal_speaks_of_more_than_half(rule: str) -> None:
    assert (ENTRIES[rule].high, "超过一半" in ENTRIES[rule].why) == (5_000, True)
