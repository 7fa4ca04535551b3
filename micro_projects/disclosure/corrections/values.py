"""A field's value as it is stored while a correction waits, and as it is published."""

from __future__ import annotations

from datetime import date, time
from typing import Any

from micro_projects.community.files.models import File
from micro_projects.disclosure.corrections.records import FILE_TYPES, TEXT_TYPES, Field
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.extensions import db
from micro_projects.kernel.money import Money


def encode_value(value: Any) -> Any:
    if isinstance(value, Money):
        return value.fen
    return value.isoformat() if isinstance(value, date | time) else value


def decode_value(field: Field, stored: Any) -> Any:
    if field.type == "money":
        return Money(stored)
    if field.type == "time":
        return time.fromisoformat(stored)
    return date.fromisoformat(stored) if field.type == "date" else stored


def describe_change(field: Field, new: Any) -> dict[str, Any]:
    """Return the log's facts for one changed field. Each text is a part that can be redacted on its own."""
    return {
        "field": field.name.partition(":")[0],
        "field_label": field.label,
        "old_value": _describe_value(field, field.value),
        "new_value": _describe_value(field, new),
        **({"field_of": mark_user_text(field.about)} if field.about else {}),
        **({"fen": new.fen} if field.type == "money" else {}),
    }


def _describe_value(field: Field, value: Any) -> Any:
    if field.type in TEXT_TYPES:
        return mark_user_text(value)
    if field.type in FILE_TYPES:
        return db.session.get_one(File, value).sha256.hex() if value else ""
    if field.type == "time":
        return f"{value:%H:%M}"
    return str(value) if field.type == "money" else encode_value(value)
