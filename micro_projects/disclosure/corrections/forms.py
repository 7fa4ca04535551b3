"""The correction form, built from a record's fields."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import (
    BooleanField,
    DateField,
    IntegerField,
    RadioField,
    SelectChoice,
    StringField,
    TextAreaField,
    TimeField,
)
from wtforms.validators import NumberRange

from micro_projects.community.files.forms import PhotoField, UploadField
from micro_projects.disclosure.corrections import rules
from micro_projects.disclosure.corrections.records import Field
from micro_projects.web.forms import (
    Form,
    MoneyField,
    at_most,
    reject_personal_numbers,
    required,
)

PREFIX = "new-"


class DecideCorrectionForm(Form):
    choice = RadioField(choices=[SelectChoice("confirm", ""), SelectChoice("decline", "")])
    note = StringField(_l("退回原因"), [at_most(rules.MAX_REASON)])


def build_correction_form(fields: Sequence[Field], *, is_draft: bool, allows_clerical: bool = True) -> Any:
    """Return a form with the current values filled in. An unpublished record needs no reason."""
    inputs = {PREFIX + field.name: _build_input(field) for field in fields}
    if not is_draft:
        inputs["reason"] = StringField(
            _("更正原因"),
            [required(), at_most(rules.MAX_REASON), reject_personal_numbers],
            description=_("更正原因将与更正前后的内容一并公开。"),
        )
        if allows_clerical and any(field.type in ("line", "text") for field in fields):
            inputs["is_material"] = BooleanField(_("改动虽小，但改变了原意，须由另一人确认"))
    return type("CorrectionForm", (Form,), inputs)()


def _build_input(field: Field) -> Any:
    label = f"{field.about} {_(field.label)}".strip()
    match field.type:
        case "photo":
            return PhotoField(label)
        case "file":
            return (field.input_class or UploadField)(label)
        case "flag":
            return BooleanField(label, default=field.value)
        case "choice":
            choices = [SelectChoice(value, _(name)) for value, name in field.choices]
            return RadioField(label, [required()], choices=choices, default=field.value)
        case "count":
            return IntegerField(label, [required(), NumberRange(1, rules.MAX_COUNT)], default=field.value)
        case "date":
            return DateField(label, [required()], default=field.value)
        case "time":
            return TimeField(label, [required()], default=field.value)
        case "money":  # an optional amount may be zero
            return MoneyField(label, [required(allow_zero=field.optional)], default=field.value)
    validators: list[Any] = [] if field.optional else [required()]
    validators.append(at_most(max(field.max_length, len(field.value))))
    return (TextAreaField if field.type == "text" else StringField)(label, validators, default=field.value)
