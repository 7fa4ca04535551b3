"""The fields and checks that a paper's form and its rows share."""

from typing import Any

from flask_babel import gettext as _
from flask_babel.speaklater import LazyString
from wtforms import (
    DecimalField,
    Field,
    HiddenField,
    RadioField,
    SelectMultipleField,
    StringField,
)
from wtforms.validators import NumberRange, Optional, ValidationError
from wtforms.widgets import CheckboxInput, ListWidget

from micro_projects.execution.papers import refusals
from micro_projects.kernel import pii
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.errors import format_refusal
from micro_projects.web.forms import Form, MoneyField, at_most


def build_text_field(label: LazyString, length: int = 60, **options: Any) -> StringField:
    return StringField(label, [at_most(length)], default="", **options)


def build_money_field(label: LazyString, **options: Any) -> MoneyField:
    return MoneyField(label, [Optional(), _reject_negative], **options)


def _reject_negative(_form: Form, field: Field) -> None:
    if field.data and field.data < ZERO:
        raise ValidationError(_("请填写大于零的数字。"))


def build_share_field(label: LazyString) -> DecimalField:
    return DecimalField(label, [Optional(), NumberRange(0, 100), _require_basis_points], places=None)


def _require_basis_points(_form: Form, field: Field) -> None:
    if field.data and not field.errors and field.data * 100 % 1:
        raise ValidationError(_("最多保留两位小数。"))


def build_checkboxes(label: LazyString) -> SelectMultipleField:
    widgets = {"widget": ListWidget(prefix_label=False), "option_widget": CheckboxInput()}
    return SelectMultipleField(label, coerce=int, choices=[], **widgets)


def is_filled(field: Field) -> bool:
    return bool(field.data) or any(isinstance(raw, str) and raw.strip() for raw in field.raw_data or ())


def require_filled(*fields: Field) -> None:
    for field in fields:
        if field.data in (None, "") and not field.errors:
            field.errors = [_("请选择一项。") if isinstance(field, RadioField) else _("请填写此项。")]


def reject_private_numbers(form: Form) -> None:
    for field in form:
        is_typed = isinstance(field, StringField | MoneyField) and not isinstance(field, HiddenField)
        text = field.data.plain() if isinstance(field.data, Money) else field.data
        if is_typed and not field.errors and (found := pii.numbers(text or "")):
            field.errors = [format_refusal(Refused(refusals.PRIVATE_NUMBER, number=pii.shorten(found[0])))]


class Part(Form):
    class Meta(Form.Meta):
        csrf = False
