"""The base form class, shared fields and validators.

Forms check format only; business rules are checked by actions.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from datetime import date, datetime, timedelta
from decimal import Decimal
from functools import cache
from typing import Any

from babel import Locale
from babel.support import NullTranslations, Translations
from flask import g
from flask_babel import lazy_gettext as _l
from flask_wtf import FlaskForm
from werkzeug.datastructures import FileStorage
from wtforms import (
    DateField,
    Field,
    FieldList,
    FormField,
    PasswordField,
    StringField,
    TelField,
    TextAreaField,
)
from wtforms.fields.core import UnboundField
from wtforms.i18n import messages_path
from wtforms.validators import DataRequired, InputRequired, Length, Optional, StopValidation, ValidationError
from wtforms.widgets import TextInput

from micro_projects.kernel import pii, text
from micro_projects.kernel.clock import YEARS
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web import formatting
from micro_projects.web.context import now
from micro_projects.web.errors import format_refusal
from micro_projects.web.i18n.locale import LOCALES, catalogue, language

YEARS_AHEAD = {datetime: 1, date: 6}
"""How many years ahead an appointment (datetime) or term (date) may be; anything later is taken as a mistyped year.
"""


class Form(FlaskForm):  # type: ignore[misc]  # the library has no types
    """Base class of all forms: adds CSRF protection, text cleaning and date sanity checks."""

    OPEN_ENDED: tuple[str, ...] = ()
    """Names of date fields exempt from `YEARS_AHEAD`."""

    class Meta(FlaskForm.Meta):  # type: ignore[misc]
        """Clean text fields, and record long texts (not pasted rows or secrets) for redisplay on error."""

        def get_translations(self, form: Any) -> Any:
            """Return cached translations; Flask-WTF would reload its file on every request."""
            return _load_form_translations(language())

        def render_field(self, field: Any, render_kw: dict[str, Any]) -> Any:
            """Render a length limit for `text_counter.js`, because ``maxlength`` cuts pasted text silently."""
            is_text = isinstance(field, TextAreaField) or field.type in ("StringField", "AltField")
            if is_text and field.flags.maxlength and "maxlength" not in render_kw:
                g.has_text_limit = True
                render_kw = render_kw | {"maxlength": False, "data-limit": field.flags.maxlength}
            return super().render_field(field, render_kw)

        def bind_field(self, form: Any, unbound_field: Any, options: dict[str, Any]) -> Any:
            filters = unbound_field.kwargs.get("filters", [])
            cleaner = next(
                (clean for kind, clean in _CLEANERS if issubclass(unbound_field.field_class, kind)), None
            )
            if cleaner:
                filters = [cleaner, *filters]
            field = unbound_field.bind(form=form, filters=filters, **options)
            if _is_redisplayed_long_text(unbound_field):
                g.setdefault("long_texts", {}).setdefault(field.name, field)
            return field

    def validate(self, extra_validators: Any = None) -> bool:
        """Validate the fields, treating non-finite decimals as empty and rejecting implausible years."""
        for field in self:
            if isinstance(field.data, Decimal) and not field.data.is_finite():
                field.data = None
        is_valid: bool = super().validate(extra_validators)
        for field in self:
            if isinstance(field.data, date) and field.data.year not in YEARS:
                field.errors = [*field.errors, field.gettext("请核对年份。")]
                is_valid = False
            elif (
                not field.errors and field.short_name not in self.OPEN_ENDED and _is_too_far_ahead(field.data)
            ):
                max_years = YEARS_AHEAD[type(field.data)]
                field.errors = [_l("请核对年份，日期不得晚于%(years)d年后。", years=max_years)]
                is_valid = False
        return is_valid


def _is_secret_text(field: UnboundField) -> bool:
    attributes = field.kwargs.get("render_kw") or {}
    return issubclass(field.field_class, TextAreaField) and attributes.get("autocomplete") == "off"


def _is_redisplayed_long_text(field: UnboundField) -> bool:
    return issubclass(field.field_class, TextAreaField) and not (
        _is_secret_text(field) or issubclass(field.field_class, RowsField)
    )


def list_long_text_names(kind: type[Form] = Form) -> set[str]:
    """Return the long text fields of `kind` that may be shown again.

    This serves requests that built no form. A name that any subclass uses for a secret is left out.
    """
    fields = list(_iter_declared_fields(kind))
    secret_names = {name for name, field in fields if _is_secret_text(field)}
    return {name for name, field in fields if _is_redisplayed_long_text(field)} - secret_names


def _iter_declared_fields(kind: type[Form]) -> Iterator[tuple[str, UnboundField]]:
    yield from ((name, field) for name, field in vars(kind).items() if isinstance(field, UnboundField))
    for subclass in kind.__subclasses__():
        yield from _iter_declared_fields(subclass)


def _is_too_far_ahead(value: object) -> bool:
    if not isinstance(value, date):
        return False
    day = value.date() if isinstance(value, datetime) else value
    return day > now().astimezone(formatting.ZONE).date() + timedelta(days=366 * YEARS_AHEAD[type(value)])


def iter_errors(fields: Iterable[Field]) -> Iterator[tuple[Field, object]]:
    for field in fields:
        if isinstance(field, FormField | FieldList):
            yield from iter_errors(field)
        else:
            yield from ((field, error) for error in field.errors)


def format_errors(form: Form) -> list[str]:
    """Return the form's errors as "label: error" lines, for templates that render the fields by hand."""
    return [f"{field.label.text}{_l('：')}{error}" for field, error in iter_errors(form)]


@cache
def _load_form_translations(lang: str) -> NullTranslations:
    if lang == "en":
        return catalogue()  # untranslated messages keep WTForms' English
    return Translations.load(messages_path(), [Locale.parse(LOCALES[lang])], domain="wtforms")


def _clean_line(value: Any) -> Any:
    return text.clean_line(value) if isinstance(value, str) else _discard_file(value)


def to_half_width(value: Any) -> Any:
    """Convert full-width characters to ASCII and clean the line; a field filter for codes and numbers."""
    return _clean_line(text.normalize_width(value) if isinstance(value, str) else value)


def capitals(value: Any) -> Any:
    """Upper-case a code and convert it to half-width ASCII; a field filter."""
    return to_half_width(value.upper() if isinstance(value, str) else value)


def _clean_paragraphs(value: Any) -> Any:
    return text.clean_paragraphs(value) if isinstance(value, str) else _discard_file(value)


def _discard_file(value: Any) -> Any:
    """Replace a file uploaded under a text field's name with ""."""
    return "" if isinstance(value, FileStorage) else value


def _keep_unchanged(value: Any) -> Any:
    return value


class RowsField(TextAreaField):  # type: ignore[misc]  # the library has no types
    """A text area for rows pasted from a spreadsheet; not cleaned, because tabs delimit cells."""


# Passwords and pasted rows are left exactly as typed. The first matching field class wins.
_CLEANERS = (
    ((PasswordField, RowsField), _keep_unchanged),
    (TextAreaField, _clean_paragraphs),
    (TelField, to_half_width),
    (StringField, _clean_line),
)


class _Required(DataRequired):  # type: ignore[misc]  # the library has no types
    """`DataRequired` that reports unparsable input and zero as such, rather than as missing."""

    allows_zero = False

    def __call__(self, form: Any, field: Any) -> None:
        if field.process_errors and any(isinstance(raw, str) and raw.strip() for raw in field.raw_data):
            raise StopValidation
        if isinstance(field.data, int | Decimal | Money) and field.data is not False and not field.data:
            if self.allows_zero:
                return
            raise StopValidation(_l("请填写大于零的数字。"))
        super().__call__(form, field)


def required(message: Any = None, *, allow_zero: bool = False) -> DataRequired:
    validator = _Required(message or _l("请填写此项。"))
    validator.allows_zero = allow_zero
    return validator


def require_choice(message: Any = None) -> InputRequired:
    return InputRequired(message or _l("请选择一项。"))


def at_most(n: int) -> Length:
    return Length(max=n, message=_l("最多 %(max)d 个字。"))


def reject_personal_numbers(_form: Any, field: Field) -> None:
    try:
        pii.require_no_personal_numbers(field.data or "")
    except Refused as refused:
        raise ValidationError(format_refusal(refused)) from refused


def between(field: Field, first: datetime, last: datetime, if_earlier: str = "") -> None:
    """Require a date from `first` to `last`.

    A wrong year would stay in the public log; `if_earlier` advises on a true date before `first`.
    """
    since, until = (at.astimezone(formatting.ZONE).date() for at in (first, last))

    def check_date_range(_form: Any, typed: Field) -> None:
        if typed.data and not since <= typed.data <= until:
            days = {
                "first": formatting.day(since, weekday=False),
                "last": formatting.day(until, weekday=False),
            }
            message = _l("请核对日期，须在%(first)s至%(last)s之间。", **days)
            raise ValidationError(f"{message} {if_earlier}" if if_earlier and typed.data < since else message)

    field.validators = [*field.validators, check_date_range]


class RealDayField(DateField):  # type: ignore[misc]  # the library has no types
    """The day on which something happened away from the site. The action checks it with `check_real_day`."""

    def __init__(self, label: Any = None, **options: Any) -> None:
        options.setdefault("description", _l("补录的，请改为实际日期。录入日期会一并公开。"))
        super().__init__(
            label or _l("实际日期"),
            [Optional()],
            default=lambda: now().astimezone(formatting.ZONE).date(),
            **options,
        )


class MoneyField(Field):  # type: ignore[misc]  # the library has no types
    """A field for an amount in yuan; its data is `Money`. The raw input is preserved on redisplay."""

    widget = TextInput()

    def _value(self) -> str:
        if self.raw_data:
            return str(self.raw_data[0])
        return self.data.plain() if isinstance(self.data, Money) else ""

    def process_formdata(self, valuelist: list[str]) -> None:
        self.data = None
        if not valuelist or not valuelist[0].strip():
            return
        try:
            self.data = Money.parse(valuelist[0])
        except Refused as refused:
            raise ValueError(
                self.gettext("请填写金额（元），最多保留两位小数，例如 12000、12,000.50 或 1.2万。")
            ) from refused


__all__ = ["Form", "MoneyField", "StopValidation", "ValidationError", "at_most", "require_choice", "required"]


class FileOrRows:
    """Require a file unless rows were pasted (`pasted_rows`) or a `token` names an earlier upload."""

    def __init__(self, message: Any) -> None:
        self.message = message

    def __call__(self, form: Any, field: Any) -> None:
        if not field.data and not form.pasted.data and not form.data.get("token"):
            raise StopValidation(self.message)


def pasted_rows() -> RowsField:
    return RowsField(
        _l("粘贴表格内容"),
        [at_most(200_000)],
        description=_l("请在表格软件中连同列名一起复制，再粘贴到此处。如同时选择了文件，则只读取文件。"),
    )
