"""View models for the cycle planning form: each field's explanation, default and previous value."""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import cache
from typing import Any

from flask import get_template_attribute
from flask_babel import gettext as _

from micro_projects.cycles.forms import CHOICES, QUESTIONS, Input, PlanCycle, inputs, ruleset_to_form_data
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.presets import build_ruleset
from micro_projects.cycles.ruleset.definition import ALWAYS_ON, Ruleset
from micro_projects.cycles.ruleset.display import amount, format_value, usual_source
from micro_projects.cycles.ruleset.groups import GROUPS
from micro_projects.cycles.ruleset.rule_spec import LINES, MONEY, ONE, SEVERAL, SHARE, TEXT, YES, RuleSpec
from micro_projects.web.i18n.locale import get_wording_key

_DEFAULT_RULESET = build_ruleset()


@dataclass(frozen=True, slots=True)
class FieldHelp:
    name: str
    says: str
    usual: str
    was: str
    """The previous cycle's value, if it differs from the default or from the field."""
    differs: bool
    """Whether the field's value differs from the previous cycle's."""
    unit: str
    """The unit displayed after the number."""
    when: tuple[str, ...]
    written: str = ""
    """Pre-rendered HTML, set when the field is untouched and holds the default."""


@dataclass(frozen=True, slots=True)
class FieldGroup:
    title: str
    says: str
    lines: list[FieldHelp]
    open: bool

    @property
    def changed(self) -> int:
        """The number of fields that differ from the previous cycle."""
        return sum(line.differs for line in self.lines)


def build_field_groups(form: PlanCycle, before: Cycle | None) -> list[FieldGroup]:
    """Return the form's rule fields by group.

    Leave out the budget and who decides. Groups with errors start expanded.
    """
    previous = before.pack if before else None
    groups = []
    for group in GROUPS:
        lines = [
            _build_field_help(form, rule_input, previous)
            for entry in group.entries
            for rule_input in inputs(entry)
            if entry.name not in ("pool", "carry_over", *QUESTIONS, *ALWAYS_ON)
        ]
        has_errors = any(form[line.name].errors for line in lines)
        groups.append(FieldGroup(_(group.title), _(group.says), lines, has_errors))
    return groups


def _build_field_help(form: PlanCycle, rule_input: Input, previous: Ruleset | None) -> FieldHelp:
    """Compare with the previous cycle's rules; an untouched default reuses cached HTML."""
    line = _get_default_help(get_wording_key())[rule_input.name]
    previous_value = _get_rule_value(previous or _DEFAULT_RULESET, rule_input)
    differs = previous is not None and form.typed(rule_input) not in (None, previous_value)
    if differs or previous_value != _get_rule_value(_DEFAULT_RULESET, rule_input):
        return replace(line, was=_format_field_value(rule_input, previous_value), differs=differs)
    field = form[rule_input.name]
    if field.raw_data is None and not field.errors:
        data, prerendered = _prerender_default_fields(get_wording_key())[rule_input.name]
        return prerendered if field.data == data else line
    return line


@cache
def _prerender_default_fields(wording: str) -> dict[str, tuple[Any, FieldHelp]]:
    """Return (default value, pre-rendered help) by field name, cached per `wording`."""
    form = PlanCycle(formdata=None, data=dict(ruleset_to_form_data(_DEFAULT_RULESET)), meta={"csrf": False})
    rule = get_template_attribute("cycles/_rules.html", "rule")
    return {
        name: (form[name].data, replace(line, written=rule(form[name], line, None)))
        for name, line in _get_default_help(wording).items()
    }


@cache
def _get_default_help(wording: str) -> dict[str, FieldHelp]:
    """Return the help texts by field name, cached per `wording`."""
    return {
        rule_input.name: _build_default_help(rule_input) for entry in CHOICES for rule_input in inputs(entry)
    }


def _build_default_help(rule_input: Input) -> FieldHelp:
    entry = rule_input.entry
    default = _format_field_value(rule_input, _get_rule_value(_DEFAULT_RULESET, rule_input))
    first = not rule_input.part or next(iter(entry.parts)) == rule_input.part
    default_text = _("默认为%(value)s（%(source)s）", value=default, source=usual_source(entry.name))
    return FieldHelp(
        rule_input.name,
        _(entry.says) if first else "",
        default_text,
        "",
        False,
        _format_unit(entry),
        entry.when,
    )


def _get_rule_value(ruleset: Ruleset, rule_input: Input) -> Any:
    value = getattr(ruleset, rule_input.entry.name)
    return value[rule_input.part] if rule_input.part else value


def _format_field_value(rule_input: Input, value: Any) -> str:
    return (
        amount(rule_input.entry.unit, value)
        if rule_input.part
        else format_value(rule_input.entry.name, value)
    )


def _format_unit(entry: RuleSpec) -> str:
    """Return the unit label to display after a rule's input; empty for money, text, choices and booleans."""
    if entry.unit in (MONEY, ONE, SEVERAL, YES, TEXT, LINES):
        return ""
    return "%" if entry.unit == SHARE else _(entry.unit, n="").strip()
