"""Formatting of cycle rules for display, with each rule's explanation, source and previous value."""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import dataclass, replace
from decimal import Decimal
from typing import Any

from flask_babel import gettext as _

from micro_projects.cycles.presets import build_ruleset
from micro_projects.cycles.ruleset.definition import LABELS, SHARED_PERIODS, SOURCE, Ruleset
from micro_projects.cycles.ruleset.groups import ENTRIES, GROUPS
from micro_projects.cycles.ruleset.rule_spec import LINES, MONEY, ONE, SEVERAL, SHARE, TEXT, YES
from micro_projects.cycles.ruleset.validation import OUTSIDE, Fault, in_points, rule_applies
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_

_DEFAULTS = (Ruleset(), build_ruleset())
"""Both count as the system's defaults: those of older cycles, and those offered to a new community."""
_YES = N_("是")
_NO = N_("否")
_POINTS = N_("%(n)s 分")
_PER_BALLOT = N_("每张选票 %(n)s 分")
"""The minimum share when scores are points: 1% of the ballots is 0.01 point per ballot."""
SHENZHEN = N_("深圳市2015—2016年的公开指引")
"""The published guidance behind the defaults listed in `definition.SOURCE`."""
OWN, GUIDANCE, DEFAULT = N_("本社区自定"), N_("公开的政府指引"), N_("系统默认")
"""Labels for a rule's source, in display order."""


@dataclass(frozen=True, slots=True)
class RuleRow:
    """One rule formatted for display. `default` is set only where the value differs from it."""

    label: str
    value: str
    source: str
    default: str = ""
    says: str = ""
    """A one-sentence explanation of the rule."""
    before: str = ""
    """The value in the previous rules, if different."""


@dataclass(frozen=True, slots=True)
class RuleSection:
    title: str
    says: str
    lines: list[RuleRow]

    @property
    def changed(self) -> int:
        """The number of rules in this group that differ from the previous cycle's."""
        return sum(bool(line.before) for line in self.lines)


def lines(pack: Ruleset, only: Collection[str] = (), before: Ruleset | None = None) -> list[RuleRow]:
    """Return the rules that apply, or `only` those named, noting changes from the rules `before`."""
    return [
        _build_rule_row(pack, name, before)
        for name in LABELS
        if (not only or name in only) and rule_applies(pack, name)
    ]


def parts(pack: Ruleset, only: Collection[str] = (), before: Ruleset | None = None) -> list[RuleSection]:
    """Group the rules that apply, or `only` those named, noting changes from the rules `before`."""
    sections = []
    for group in GROUPS:
        names = [entry.name for entry in group.entries if not only or entry.name in only]
        if rows := lines(pack, names, before) if names else []:
            sections.append(RuleSection(_(group.title), _(group.says), rows))
    return sections


def changed(pack: Ruleset, before: Ruleset | None = None) -> list[RuleRow]:
    """Format the applicable rules that differ from `before`, or from the defaults if it is None."""
    others = (before,) if before else _DEFAULTS
    differs = [
        name for name in LABELS if all(getattr(pack, name) != getattr(other, name) for other in others)
    ]
    return [_build_rule_row(pack, name, before) for name in differs if rule_applies(pack, name)]


def _build_rule_row(ruleset: Ruleset, name: str, before: Ruleset | None = None) -> RuleRow:
    value = getattr(ruleset, name)
    standard = getattr(Ruleset(), name)
    row = RuleRow(_(LABELS[name]), format_rule(ruleset, name), usual_source(name), says=_(ENTRIES[name].says))
    if all(value != getattr(default, name) for default in _DEFAULTS):
        row = replace(row, source=_(OWN), default=format_value(name, standard))
    if before is not None and (not rule_applies(before, name) or getattr(before, name) != value):
        previous_value = format_rule(before, name) if rule_applies(before, name) else _("无此规则")
        row = replace(row, before=previous_value) if previous_value != row.value else row
    return row


def usual_source(name: str) -> str:
    """Return the translated source of a rule's default: government guidance or system default."""
    return str(_(GUIDANCE if name in SOURCE else DEFAULT))


_SCORES = {"min_score_floor", "min_score_share"}


def format_rule(pack: Ruleset, name: str) -> str:
    """Format the pack's value for rule `name`, expressing minimum scores in points where the ballot type needs it."""
    value = getattr(pack, name)
    return (
        _format_in_points(name, value) if name in _SCORES and in_points(pack) else format_value(name, value)
    )


def _format_in_points(name: str, value: int) -> str:
    if name == "min_score_floor":
        return str(_(_POINTS, n=value))
    return str(_(_PER_BALLOT, n=f"{(Decimal(value) / 10_000).normalize():f}"))


def notice_ground(pack: Ruleset, kind: str, *, simplified: bool = False) -> str:
    """Return a sentence citing the rule, and any guidance, that sets the period for notices of `kind`."""
    kind = SHARED_PERIODS.get(kind, kind)
    days = pack.notice_days.get(kind)
    standard = Ruleset().notice_days.get(kind)
    if days is None:
        return str(_("本年度实施细则没有给这一类规定公示期，公布即可，不等期满"))
    if simplified and pack.simplified_notice_days < days:
        return str(
            _("本年度实施细则“简易程序公示期”：%(line)s", line=format_rule(pack, "simplified_notice_days"))
        )
    line = _format_rule_part("notice_days", kind, days)
    if days == standard and "notice_days" in SOURCE:
        return str(_("本年度实施细则“公示工作日”：%(line)s（%(guidance)s）", line=line, guidance=_(SHENZHEN)))
    return str(_("本年度实施细则“公示工作日”：%(line)s", line=line))


_EXACT = {
    ("quorum", 6667): N_("成员的 ⅔"),
    ("majority", 5000): N_("超过到会有权表决人数的一半"),
    ("majority", 6667): N_("超过到会有权表决人数的 ⅔"),
}
"""Percentages that are displayed as the fraction they stand for."""


def format_value(name: str, value: Any) -> str:
    entry = ENTRIES[name]
    if entry.parts:
        return str(_("；")).join(_format_rule_part(name, part, value[part]) for part in sorted(value))
    if entry.unit in (TEXT, LINES):
        return str(_("；").join(value.splitlines()) or _("不设"))
    if entry.unit == SEVERAL:
        return str(_("、")).join(_(entry.words.get(choice, choice)) for choice in value.split())
    if entry.unit == ONE:
        return str(_(entry.words.get(value, value)))
    if (name, value) in _EXACT:
        return str(_(_EXACT[name, value]))
    return amount(entry.unit, value)


def percent(basis_points: int) -> str:
    return f"{(Decimal(basis_points) / 100).normalize():f}%"


_UNITS: dict[str, Callable[[int], str]] = {
    MONEY: lambda value: str(Money(value)),
    SHARE: percent,
    YES: lambda value: str(_(_YES if value else _NO)),
}


def amount(unit: str, value: int) -> str:
    return _UNITS[unit](value) if unit in _UNITS else str(_(unit, n=value))


def _format_rule_part(name: str, part: str, value: int) -> str:
    """Format one of a rule's several values, such as one category's cost cap: `工程 ¥400,000.00`."""
    entry = ENTRIES[name]
    label = _(entry.parts.get(part, part))
    return str(_("%(what)s %(amount)s", what=label, amount=amount(entry.unit, value)))


def format_fault(fault: Fault) -> str:
    facts = {key: _(value) if isinstance(value, str) else str(value) for key, value in fault.facts.items()}
    if fault.why == OUTSIDE:
        entry = ENTRIES[fault.rule]
        low = amount(entry.unit, entry.low)
        high = amount(entry.unit, entry.high)
        facts = {"low": low, "high": high, "why": _(entry.why)}
    return str(_(fault.why, **facts))
