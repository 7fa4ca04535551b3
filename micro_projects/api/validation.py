"""Validate JSON with the form of the matching page, so that the two cannot drift apart."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from werkzeug.datastructures import MultiDict

from micro_projects.api.errors import reject_fields
from micro_projects.web.forms import Form, reject_personal_numbers


def as_submission(body: Mapping[str, Any], **overrides: Any) -> dict[str, Any]:
    """Return the keyword arguments that fill a form with the body's text values, and with `overrides`."""
    values = {name: value for name, value in {**body, **overrides}.items() if isinstance(value, str)}
    return {"formdata": MultiDict(values), "meta": {"csrf": False}}


def spell_boolean(value: bool | None) -> str | None:
    """Return the value of the matching yes/no radio button."""
    return None if value is None else "yes" if value else "no"


def require_valid(form: Form, public: Iterable[str] = ()) -> None:
    """Abort with the form's field errors, if it has any.

    The actions refuse phone and ID numbers in the `public` fields too; checking here names the field.
    """
    if not form.validate({name: [reject_personal_numbers] for name in public}):
        reject_fields(form.errors)
