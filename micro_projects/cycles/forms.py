"""Forms for planning and opening a cycle. The rule fields are generated from `ruleset.groups`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import date, datetime
from decimal import Decimal, InvalidOperation
from typing import Any, NamedTuple

from flask_babel import lazy_gettext as _l
from wtforms import (
    BooleanField,
    DateField,
    DecimalField,
    IntegerField,
    RadioField,
    SelectField,
    SelectMultipleField,
    StringField,
    SubmitField,
    TextAreaField,
)
from wtforms.fields import SelectChoice
from wtforms.validators import InputRequired, NumberRange, StopValidation
from wtforms.widgets import CheckboxInput, ListWidget

from micro_projects.cycles import schedule
from micro_projects.cycles.ruleset.definition import ALWAYS_ON, Ruleset
from micro_projects.cycles.ruleset.groups import ENTRIES
from micro_projects.cycles.ruleset.rule_spec import LINES, MONEY, ONE, SEVERAL, SHARE, TEXT, YES, RuleSpec
from micro_projects.cycles.ruleset.validation import Fault
from micro_projects.kernel.clock import YEARS
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.web.forms import Form, MoneyField, reject_personal_numbers
lazy from micro_projects.cycles.presets import refit_limits
lazy from micro_projects.cycles.ruleset.display import format_fault

_REQUIRED = InputRequired(_l("请填写此项。"))
_DATE_ERROR = _l("请填写日期，例如 2026-03-02。")
_INTEGER_ERROR = _l("请填写整数。")
_PERCENT_ERROR = _l("请填写 0 至 100 之间的数值（最多两位小数），也可填写分数，如 2/3。")


class _DateField(DateField):  # type: ignore[misc]  # the library has no types
    def process_formdata(self, valuelist: list[str]) -> None:
        """Parse the date, replacing WTForms' error message with ours."""
        try:
            super().process_formdata(valuelist)
        except ValueError as error:
            raise ValueError(str(_DATE_ERROR)) from error


class _IntegerField(IntegerField):  # type: ignore[misc]  # the library has no types
    def process_formdata(self, valuelist: list[str]) -> None:
        try:
            super().process_formdata(valuelist)
        except ValueError as error:
            raise ValueError(str(_INTEGER_ERROR)) from error


class _PercentField(DecimalField):  # type: ignore[misc]  # the library has no types
    """A percentage field whose data is in basis points."""

    def process_formdata(self, valuelist: list[str]) -> None:
        """Parse ``5``, ``5%`` or ``2/3`` into basis points. Raises `ValueError` on invalid input."""
        if valuelist:
            self.data = None
            self.data = _parse_basis_points(valuelist[0])

    def _value(self) -> str:
        """Return the submitted text, or else the stored basis points as a percentage."""
        if self.raw_data:
            return str(self.raw_data[0])
        return "" if self.data is None else f"{(Decimal(self.data) / 100).normalize():f}"


def _parse_basis_points(raw: str) -> int | None:
    """Accept a percentage or a fraction from 0 to 100%, in steps of 0.01%; a blank gives None."""
    text = raw.strip().rstrip("%％").strip()
    if not text:
        return None
    numerator, slash, denominator = text.partition("/")
    try:
        share = Decimal(numerator) * 100
        if slash:
            share = (share * 100 / Decimal(denominator)).to_integral_value()
        if not 0 <= share <= 10_000 or share != int(share):
            raise ValueError(text)
    except (InvalidOperation, ArithmeticError, ValueError) as error:
        raise ValueError(str(_PERCENT_ERROR)) from error
    return int(share)


class _RequiredIfSubmitted:
    """A validator that rejects a blank field but keeps the initial value of a field that was not submitted."""

    field_flags = {"required": True}

    def __call__(self, form: Any, field: Any) -> None:
        if not field.raw_data:
            field.data = field.object_data
            raise StopValidation
        _REQUIRED(form, field)


class Input(NamedTuple):
    """One form field: the rule it sets and, for a multi-part rule, which part."""

    name: str
    entry: RuleSpec
    part: str = ""


_PREFIX = {"caps": "cap_", "notice_days": "days_"}
DECIDERS = {"residents": N_("居民投票决定"), "council": N_("议事会表决决定")}
QUESTIONS = {
    "simplified_resolve_by": N_("小额项目（简易程序）由谁决定？"),
    "resolve_by": N_("一般项目由谁决定？"),
}
"""The rules that the plan asks outright, instead of folding them away."""
CHOICES = [entry for name, entry in ENTRIES.items() if name not in ALWAYS_ON]
"""The rules that a plan chooses."""


def inputs(entry: RuleSpec) -> list[Input]:
    """Return one input per sub-value (such as each category's cost cap), or a single one."""
    if not entry.parts:
        return [Input(entry.name, entry)]
    return [Input(_PREFIX[entry.name] + part.lower(), entry, part) for part in entry.parts]


def _build_rule_field(rule_input: Input) -> Any:
    entry = rule_input.entry
    if entry.name in QUESTIONS:
        deciders = [SelectChoice(code, _l(decider)) for code, decider in DECIDERS.items()]
        return RadioField(_l(QUESTIONS[entry.name]), choices=deciders)
    label = _l(entry.label)
    if rule_input.part:
        label = _l("%(rule)s：%(part)s", rule=label, part=_l(entry.parts[rule_input.part]))
    choices = [SelectChoice(code, _l(choice_label)) for code, choice_label in entry.words.items()]
    if entry.unit == YES:
        return BooleanField(label)
    if entry.unit in (TEXT, LINES):
        return (StringField if entry.unit == TEXT else TextAreaField)(label, [reject_personal_numbers])
    if entry.unit == ONE:
        return SelectField(label, choices=choices)
    if entry.unit == SEVERAL:
        widgets = {"widget": ListWidget(prefix_label=False), "option_widget": CheckboxInput()}
        return SelectMultipleField(label, [_REQUIRED], choices=choices, **widgets)
    field_class = {MONEY: MoneyField, SHARE: _PercentField}.get(entry.unit, _IntegerField)
    return field_class(label, [_RequiredIfSubmitted()])


class PlanCycle(Form):
    """The cycle planning form: year, earliest phase dates and one field per rule (added below)."""

    year = _IntegerField(_l("年份"), [_REQUIRED, NumberRange(2020, 2100, _l("请填写年份，例如 2026。"))])
    proposing_from = _DateField(_l("提案征集开始日期"), [_REQUIRED])
    proposing_to = _DateField(_l("提案征集截止日期"), [_REQUIRED])
    deliberating_from = _DateField(_l("商议最早开始日期"), [_REQUIRED])
    voting_from = _DateField(_l("投票最早开始日期"), [_REQUIRED])
    executing_from = _DateField(_l("实施最早开始日期"), [_REQUIRED])
    preview = SubmitField(_l("预览拟公布内容"))
    confirm = SubmitField(_l("确认并提交议事会表决"))
    back = SubmitField(_l("返回修改"))

    def take(self, faults: Sequence[Fault]) -> bool:
        """Attach rule validation errors to their fields and return whether there were any."""
        for fault in faults:
            rule_inputs = inputs(ENTRIES[fault.rule])
            field: Any = self[
                next(
                    (rule_input.name for rule_input in rule_inputs if rule_input.part == fault.part),
                    rule_inputs[0].name,
                )
            ]
            field.errors = [*field.errors, format_fault(fault)]
        return bool(faults)

    def pack(self) -> Ruleset:
        return Ruleset(**{entry.name: self._rule(entry) for entry in CHOICES}).for_new_batch()

    def _read_suggested_rules(self) -> Ruleset:
        suggested = {field.name: field.object_data for field in self}
        return PlanCycle(formdata=None, data=suggested, meta={"csrf": False}).pack()

    def follow_cut_off(self) -> None:
        """Move the dates that were left at their earliest to suit the cut-off and the rules as submitted."""
        suggested = schedule.find_later_days(self.proposing_to.object_data, self._read_suggested_rules(), {})
        chosen = {name: self[name].data for name in suggested if self[name].data != suggested[name]}
        if all(day.year in YEARS for day in (self.proposing_to.data, *chosen.values())):
            # The page sends the suggestion back, so that the dates also follow a second change.
            for name, day in schedule.find_later_days(self.proposing_to.data, self.pack(), chosen).items():
                self[name].data = day

    def follow_budget(self) -> None:
        """After the budget or a reserve was changed, refit the limits that were left as suggested."""
        earlier = self._read_suggested_rules()
        planned = self.pack()
        if planned.round_budget() == earlier.round_budget():
            return
        for name, fitted in ruleset_to_form_data(refit_limits(earlier, planned)):
            field = self[name]
            if isinstance(fitted, Money) and fitted != field.data and fitted.fen > 0:
                # The page sends the suggestion back, so that the limit also follows a second change.
                field.raw_data = [field.data.plain()]
                field.data = fitted

    def _rule(self, entry: RuleSpec) -> Any:
        """Return a dict if the rule has several values, such as a cost cap per category."""
        values = {rule_input.part: self.typed(rule_input) for rule_input in inputs(entry)}
        return values if entry.parts else values[""]

    def typed(self, one: Input) -> Any:
        """Return the value as the rules store it (fen, space-separated choices), or None if unparsable."""
        data = self[one.name].data
        if one.entry.unit in (TEXT, LINES):
            # Items pasted from a document end in punctuation, and pages add their own.
            items = (line.strip().rstrip("；;。 ") for line in (data or "").splitlines())  # zh only
            lines = dict.fromkeys(filter(None, items))
            return ("\n" if one.entry.unit == LINES else " ").join(lines)
        if one.entry.unit == SEVERAL:
            return " ".join(code for code in one.entry.words if code in (data or ()))
        return data.fen if isinstance(data, Money) else data

    def dates(self) -> dict[str, tuple[datetime, datetime | None]]:
        """Return each phase's (start, end) as local midnights. Only proposing has an end."""
        return schedule.build_phases(self.data)


for _entry in CHOICES:
    for _rule_input in inputs(_entry):
        setattr(PlanCycle, _rule_input.name, _build_rule_field(_rule_input))


class NextBatch(Form):
    """The form that opens a year's next batch under unchanged rules."""

    cut_off = _DateField(_l("提案征集截止日期"), [_REQUIRED])


class OpenCycle(Form):
    submit = SubmitField(_l("预览将公开的内容"))


def build_initial_data(year: int, earliest: date, pack: Ruleset | None = None) -> dict[str, Any]:
    """Return the planning form's initial data: the earliest dates and the rules of `pack` (default rules if None)."""
    pack = pack or Ruleset()
    return {"year": year, **schedule.suggest_days(year, earliest, pack), **dict(ruleset_to_form_data(pack))}


def ruleset_to_form_data(pack: Ruleset) -> Iterator[tuple[str, Any]]:
    for entry in CHOICES:
        value = getattr(pack, entry.name)
        for rule_input in inputs(entry):
            number = value[rule_input.part] if rule_input.part else value
            if entry.unit == MONEY:
                number = Money(number)
            yield rule_input.name, number.split() if entry.unit == SEVERAL else number
