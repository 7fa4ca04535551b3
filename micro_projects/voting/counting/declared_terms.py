"""Serialise a round's full counting parameters for a file: the rule, its parameters, tie-breaking and the draw.

Pabulib's META holds only a rule and a threshold. The rest is stored as JSON in its comment after `MARK`, or under
``terms`` in a JSON round file, so that an independent recount gives the same result.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from fractions import Fraction
from typing import Any

from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.voting.counting.round_data import Number
from micro_projects.voting.counting.rule_types import Rule
from micro_projects.voting.counting.ties import TieRule, Ties

MARK = "Counting terms as JSON: "
BAD_TERMS = Refusal(
    "pb_bad_terms",
    N_("无法识别自第 %(line)s 行起的计票条件：%(what)s。"),
    N_("请改正该处后重新计票，计票条件的格式见 docs/reference/round-files.md。"),
    422,
)
_TIES: Mapping[str, TieRule] = {"file": "file", "cost": "cost", "id": "id", "lot": "lot"}
_KNOWN_KEYS = frozenset(
    "rule min_score exclusive overshoot step whole ties lot borda_top empty beyond".split()
)


@dataclass(frozen=True, slots=True)
class DeclaredTerms:
    """The counting parameters that a file declares, with amounts in the file's currency.

    `borda_top`: the Borda score of a first preference. `empty`: the number of empty ballots, which have no ``.pb``
    rows. `beyond`: project → real cost, for projects over the budget that a ``.pb`` lists at the marker cost.
    """

    rule: Rule
    ties: Ties
    borda_top: int | None = None
    empty: int = 0
    beyond: Mapping[str, Number] = field(default_factory=dict)


def serialize_terms(told: DeclaredTerms) -> dict[str, Any]:
    """Convert the counting parameters to a JSON-serialisable dict, omitting defaults."""
    rule = told.rule
    data: dict[str, Any] = {"rule": rule.name, "ties": told.ties.rule}
    if told.ties.lot:
        data["lot"] = sorted(told.ties.lot, key=lambda project: told.ties.lot[project])
    if rule.min_score is not None:
        data["min_score"] = str(Fraction(rule.min_score))
    if rule.exclusive:
        data["exclusive"] = {name: sorted(rule.exclusive[name]) for name in sorted(rule.exclusive)}
    if rule.overshoot:
        data["overshoot"] = str(rule.overshoot)
    if rule.name.startswith("mes_add1"):
        data["step"] = str(Fraction(1 if rule.step is None else rule.step))
        data["whole"] = str(Fraction(rule.whole))
    if told.borda_top is not None:
        data["borda_top"] = told.borda_top
    if told.empty:
        data["empty"] = told.empty
    if told.beyond:
        data["beyond"] = {project: str(Fraction(told.beyond[project])) for project in sorted(told.beyond)}
    return data


def comment(told: DeclaredTerms) -> str:
    """Encode the counting parameters for a ``.pb`` comment: `MARK` followed by JSON."""
    return MARK + json.dumps(serialize_terms(told), sort_keys=True, separators=(",", ":"))


def from_comment(text: str, line: int) -> DeclaredTerms | None:
    """Parse the counting parameters in a `.pb` comment; return None if it has none."""
    _, mark, rest = text.partition(MARK)
    if not mark:
        return None
    try:
        value, _ = json.JSONDecoder().raw_decode(rest)
    except ValueError, RecursionError:
        raise Refused(BAD_TERMS, line=line, what="JSON") from None
    return parse_terms(value, line)


def parse_terms(value: Any, line: int) -> DeclaredTerms:
    """Parse the rule, its settings and tie-breaking; a refusal names the unknown or invalid key."""
    require(isinstance(value, dict) and isinstance(value.get("rule"), str), BAD_TERMS, line=line, what="rule")
    for key in value:
        require(key in _KNOWN_KEYS, BAD_TERMS, line=line, what=key[:40])
    reader = _TermsReader(value, line)
    overshoot = reader.figure("overshoot", 0)
    step = reader.figure("step", None)
    rounding_unit = reader.figure("whole", 1)
    require(overshoot is not None and overshoot >= 0, BAD_TERMS, line=line, what="overshoot")
    require(step is None or step > 0, BAD_TERMS, line=line, what="step")
    require(rounding_unit is not None and rounding_unit > 0, BAD_TERMS, line=line, what="whole")
    assert overshoot is not None
    assert rounding_unit is not None
    rule = Rule(
        value["rule"],
        reader.figure("min_score", None),
        {name: frozenset(members) for name, members in reader.lists("exclusive").items()},
        Fraction(overshoot),
        step,
        rounding_unit,
    )
    draw_order = reader.strings("lot", value.get("lot", []))
    require(len(set(draw_order)) == len(draw_order), BAD_TERMS, line=line, what="lot")
    ties = _TIES.get(str(value.get("ties", "file")))
    require(ties is not None, BAD_TERMS, line=line, what="ties")
    assert ties is not None
    return DeclaredTerms(
        rule,
        Ties(ties, {project: rank for rank, project in enumerate(draw_order)}),
        reader.read_count("borda_top"),
        reader.read_count("empty") or 0,
        reader.figures("beyond"),
    )


@dataclass(frozen=True, slots=True)
class _TermsReader:
    """Reads typed values from the parameters dict, raising `Refused` with `line` for an invalid one."""

    value: Mapping[str, Any]
    line: int

    def _need(self, condition: object, key: str) -> None:
        require(condition, BAD_TERMS, line=self.line, what=key)

    def figure(self, key: str, default: Number | None) -> Number | None:
        """Parse a string such as `7/2` or `12.5` exactly; return `default` if `key` is absent."""
        if key not in self.value:
            return default
        return self._exact(self.value[key], key)

    def _exact(self, text: object, key: str) -> Number:
        self._need(isinstance(text, str) and len(text) <= 60 and "e" not in text.lower(), key)
        try:
            value = Fraction(str(text))
        except ValueError, ZeroDivisionError:
            raise Refused(BAD_TERMS, line=self.line, what=key) from None
        return value.numerator if value.denominator == 1 else value

    def figures(self, key: str) -> dict[str, Number]:
        mapping = self.value.get(key, {})
        self._need(isinstance(mapping, dict), key)
        return {project: self._exact(text, key) for project, text in mapping.items()}

    def read_count(self, key: str) -> int | None:
        """Return the positive integer under `key`, or None if it is absent."""
        number = self.value.get(key)
        self._need(number is None or (type(number) is int and 0 < number <= 10**9), key)
        return number

    def strings(self, key: str, found: object) -> list[str]:
        self._need(isinstance(found, list) and all(isinstance(item, str) for item in found), key)
        assert isinstance(found, list)
        return found

    def lists(self, key: str) -> dict[str, list[str]]:
        mapping = self.value.get(key, {})
        self._need(isinstance(mapping, dict), key)
        return {name: self.strings(key, members) for name, members in mapping.items()}
