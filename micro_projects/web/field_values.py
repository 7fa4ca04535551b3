"""Compare and describe the stored values that a form edits."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime
from decimal import Decimal

from flask_babel import gettext as _
from wtforms import BooleanField, Field, FormField, SelectField


def flatten_values(values: Mapping[str, object], prefix: str = "") -> dict[str, object]:
    """Return form data with that of its subforms under their full names."""
    flat: dict[str, object] = {}
    for name, value in values.items():
        if isinstance(value, Mapping):
            flat |= flatten_values(value, f"{prefix}{name}-")
        else:
            flat[prefix + name] = value
    return flat


def iter_fields(
    fields: Iterable[Field], prefix: str = "", group: str = ""
) -> Iterator[tuple[str, str, Field]]:
    """Yield (name, label, field), named as by `flatten_values`."""
    for field in fields:
        label = f"{group}{field.label.text}"
        if isinstance(field, FormField):
            yield from iter_fields(field, f"{prefix}{field.short_name}-", f"{label} · ")
        else:
            yield prefix + field.short_name, label, field


def spell_value(value: object) -> str:
    """Return a value as text that is the same whether it was stored or typed."""
    match value:
        case None | False:
            return ""
        case list() | tuple() | set():
            return " ".join(sorted(map(str, value)))
        case datetime():
            return f"{value:%Y-%m-%d %H:%M}"
        case Decimal():
            return str(value.normalize())
    return str(value)


def describe_value(field: Field, value: object) -> str:
    """Return a stored value in the words of its field."""
    if isinstance(field, BooleanField):
        return str(_("已勾选") if value else _("未勾选"))
    if isinstance(value, datetime):
        return spell_value(value)
    typed = field.raw_data, field.data
    fill_field(field, value)
    if isinstance(field, SelectField):
        text = _("、").join(str(choice.label) for choice in field.iter_choices() if choice.selected)
    else:
        text = field._value()
    field.raw_data, field.data = typed
    return str(text)


def fill_field(field: Field, value: object) -> None:
    """Make a submitted field show a stored value."""
    field.raw_data = None
    field.process_data(value)
