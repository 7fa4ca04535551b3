"""Count a round file (Pabulib or this application's JSON) under the rule and parameters it names."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import cached_property
from types import MappingProxyType
from typing import Any

from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.voting.counting.explanations.explain import explain
from micro_projects.voting.counting.explanations.explanation_data import Explanation, as_plain
from micro_projects.voting.counting.figures import json_number, parse_exact
from micro_projects.voting.counting.pabulib.problems import note
from micro_projects.voting.counting.pabulib.reading import differences, read
from micro_projects.voting.counting.round_data import Number
from micro_projects.voting.counting.round_file import Note, RoundFile
from micro_projects.voting.counting.round_json import is_json, read_json
from micro_projects.voting.counting.rule_types import Rule
from micro_projects.voting.counting.rules import RULES, Count, count
from micro_projects.voting.counting.ties import Tie, TieRule, Ties

META_RULES: Mapping[str, str] = MappingProxyType(
    {
        "greedy": "greedy",
        "greedy-no-skip": "greedy_no_skip",
        "greedy-threshold": "greedy_threshold",
        "equalshares": "mes",
        "equalshares/add1": "mes_add1",
    }
)
"""Pabulib META rule names → names in `RULES`. Any other rule is treated as unknown."""

FILE_TIES: tuple[TieRule, ...] = ("file", "cost", "id", "lot")
LEAST = "min_project_score_threshold"
NOT_A_BUDGET = Refusal(
    "not_a_budget",
    N_("“%(value)s”不是有效的预算金额。"),
    N_("请填写不小于 0 的数字，可含小数点，不得含逗号。"),
    422,
)
NOT_A_LEAST = Refusal(
    "not_a_threshold",
    N_("META 中 min_project_score_threshold 的值“%(value)s”不是数字。"),
    N_("请改正文件后重新计票。"),
    422,
)
UNKNOWN_TIES = Refusal(
    "unknown_ties", N_("同分规则“%(ties)s”不存在。"), N_("可选值：file、cost、id、lot。"), 422
)
NO_LOT = Refusal(
    "no_lot_told",
    N_("文件中没有公开抽签的顺序，无法按抽签（lot）确定并列项目的先后。"),
    N_("请改用 file、cost 或 id。"),
    422,
)


@dataclass(frozen=True)
class FileCount:
    file: RoundFile
    count: Count
    explained: Mapping[str, Explanation] | None
    """Precomputed explanations; if None, `explanations` computes them on first use."""
    notes: tuple[Note, ...]

    @cached_property
    def explanations(self) -> Mapping[str, Explanation]:
        """Why each project was or was not funded. Computed lazily, because it takes longer than the count."""
        return explain(self.count) if self.explained is None else self.explained


def read_file(source: bytes) -> RoundFile:
    return read_json(source) if is_json(source) else read(source)


def count_file(
    source: bytes, rule: str | None = None, ties: str | None = None, budget: str | int | None = None
) -> FileCount:
    """Count a round file. `rule`, `ties` and `budget` override the file's own.

    If neither `ties` nor the file names a tie-breaking rule, greedy rules use file order and Equal Shares uses
    lower cost. Raises `Refused` for an unreadable file, an unknown rule or tie-breaking rule, or an invalid budget.
    """
    file = read_file(source)
    notes = list(file.notes)
    counting_rule = _choose_rule(file, rule, notes)
    result = count(file.data(budget_of(budget)), counting_rule, _choose_tie_rule(file, ties, counting_rule))
    notes += differences(file, result.votes, result.scores)
    return FileCount(file, result, None, tuple(notes))


def read_declared_rules(file: RoundFile) -> tuple[Rule, Ties, list[Note]]:
    """Return the counting rule and tie-breaking rule that a file names, and the warnings about the file."""
    notes = list(file.notes)
    rule = _choose_rule(file, None, notes)
    return rule, _choose_tie_rule(file, None, rule), notes


def _choose_tie_rule(file: RoundFile, requested: str | None, rule: Rule) -> Ties:
    """Return the tie-breaking rule: the one asked for, else the file's, else the counting rule's default."""
    require(requested is None or requested in FILE_TIES, UNKNOWN_TIES, ties=requested)
    if requested is None and file.told is not None:
        return file.told.ties
    if requested == "lot":
        require(file.told is not None and file.told.ties.rule == "lot", NO_LOT)
        assert file.told is not None
        return file.told.ties
    order = requested or ("file" if rule.name.startswith("greedy") else "cost")
    return Ties(next(tie_rule for tie_rule in FILE_TIES if tie_rule == order))


def _choose_rule(file: RoundFile, requested: str | None, notes: list[Note]) -> Rule:
    """Use the rule asked for, else the file's, else `greedy` with a warning; the file sets its terms."""
    file_rule = file.meta.get("rule", "")
    name = META_RULES.get(requested, requested) if requested else META_RULES.get(file_rule, file_rule)
    declared = file.told.rule if file.told is not None else None
    if declared is not None:
        name = name if requested else declared.name
    elif requested is None and name not in RULES:
        notes.append(note("unknown_rule", rule=file_rule) if file_rule else note("no_rule"))
        name = "greedy"
    assert name is not None
    min_score = (
        None
        if name == "greedy"
        else declared.min_score
        if declared
        else _parse_min_score(file.meta.get(LEAST, ""))
    )
    if min_score is None and name == "greedy_threshold":
        notes.append(note("no_threshold"))
        min_score = 0
    return replace(declared, name=name, min_score=min_score) if declared else Rule(name, min_score)


def _parse_min_score(text: str) -> Number | None:
    if not text:
        return None
    try:
        return parse_exact(text)
    except ValueError:
        raise Refused(NOT_A_LEAST, value=text[:40]) from None


def budget_of(asked: str | int | None) -> Number | None:
    if asked is None:
        return None
    try:
        value = parse_exact(str(asked))
    except ValueError:
        raise Refused(NOT_A_BUDGET, value=str(asked)[:40]) from None
    require(value >= 0, NOT_A_BUDGET, value=asked)
    return value


def as_json(counted: FileCount) -> dict[str, Any]:
    result = counted.count
    return {
        "rule": result.rule.name,
        "budget": json_number(result.data.budget),
        "ballots": result.data.cast,
        "votes": dict(result.votes),
        "scores": {project: json_number(score) for project, score in result.scores.items()},
        "winners": list(result.winners),
        "spent": json_number(result.spent),
        "ties": [to_json_dict(tie) for tie in result.ties],
        "explanations": {
            project: to_json_dict(explanation) for project, explanation in counted.explanations.items()
        },
        "notes": [
            {"code": warning.code, "text": warning.say(), **warning.facts} for warning in counted.notes
        ],
    }


def to_json_dict(value: Tie | Explanation) -> dict[str, Any]:
    data: dict[str, Any] = as_plain(value, json_number)
    return data
