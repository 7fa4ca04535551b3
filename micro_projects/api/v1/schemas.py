"""Fields and schemas shared by the resources. Input schemas check types; the pages' forms check content."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from flask import current_app, url_for
from flask_babel import gettext as _
from marshmallow import Schema, fields, pre_load
from marshmallow.utils import get_value
from marshmallow.validate import OneOf, Range, Regexp

from micro_projects.community.places.coordinates import SYSTEMS, convert_to_wgs84
from micro_projects.disclosure.corrections.queries import list_notes

MICRODEGREES = 1_000_000
OPTIONAL = "x-optional"


def describe(text: str) -> dict[str, Any]:
    """Return the keyword arguments that give a field its description."""
    return {"metadata": {"description": text}}


def describe_optional(text: str) -> dict[str, Any]:
    """Describe a field that a response may lack. All others are documented as always present."""
    return {"metadata": {"description": text, OPTIONAL: True}}


def describe_text(limit: int, text: str = "") -> dict[str, Any]:
    """Describe a text field. Its limit is no ``maxLength``, because the form counts after cleaning the text."""
    return describe(
        f"{text} At most {limit} characters, not counting invisible ones and extra spaces.".strip()
    )


def build_url(endpoint: str, **values: Any) -> str:
    """Return an absolute URL under the configured address."""
    return f"{current_app.extensions['settings'].base_url}{url_for(endpoint, **values)}"


class Body(Schema):
    """A JSON request object, in which null means the same as leaving a field out."""

    @pre_load
    def drop_nulls(self, data: Any, **kwargs: Any) -> Any:
        """Remove the nulls of known fields, so that their defaults apply."""
        if not isinstance(data, dict):
            return data
        return {name: value for name, value in data.items() if value is not None or name not in self.fields}


class Code(fields.String):
    """A public code, such as ``FT-LH-2026-001``."""

    def __init__(self, **kwargs: Any) -> None:
        """Accept only what either database can look up."""
        super().__init__(validate=Regexp(r"^[^\x00]{1,100}$"), **kwargs)


class Choice(fields.String):
    """One of a fixed set of strings."""

    def __init__(self, choices: Collection[str], **kwargs: Any) -> None:
        """List the choices in the OpenAPI document and enforce them on input."""
        super().__init__(validate=OneOf(list(choices)), **kwargs)


class Flag(fields.Boolean):
    """A JSON boolean; 1 and "yes" are refused."""

    def _deserialize(self, value: Any, *args: Any, **kwargs: Any) -> bool:
        """Return the value if it is a boolean."""
        if not isinstance(value, bool):
            raise self.make_error("invalid")
        return value


class Degrees(fields.Float):
    """A JSON number; numeric strings are refused."""

    def _deserialize(self, value: Any, *args: Any, **kwargs: Any) -> float:
        """Return the value if it is a finite number."""
        if isinstance(value, str):
            raise self.make_error("invalid")
        return super()._deserialize(value, *args, **kwargs)


class StateLabel(fields.Function):
    """The state in the reader's language."""

    def __init__(self, labels: Mapping[str, str]) -> None:
        """Look the object's state up in `labels`."""
        super().__init__(lambda row: _(labels[get_value(row, "state")]), metadata={"type": "string"})


class Label(fields.String):
    """A coded value in the reader's language."""

    def __init__(self, labels: Mapping[str, str], attribute: str, **kwargs: Any) -> None:
        """Look the object's `attribute` up in `labels`."""
        super().__init__(**kwargs)
        self.labels = labels
        self.source = attribute

    def get_value(self, obj: Any, *args: Any, **kwargs: Any) -> str | None:  # type: ignore[override]
        """Return the label, or None without a value."""
        code = get_value(obj, self.source)
        return str(_(self.labels[code])) if code else None


class SiteUrl(fields.String):
    """The URL of a web page, given its path."""

    def _serialize(self, value: Any, attr: str | None, obj: Any, **kwargs: Any) -> str | None:
        """Return the URL, or None without a page."""
        return f"{current_app.extensions['settings'].base_url}{value}" if value else None


class PageUrl(fields.Function):
    """The URL of the object's web page."""

    def __init__(self, endpoint: str, argument: str = "code") -> None:
        """Pass the object's code to `endpoint` as `argument`."""
        super().__init__(
            lambda row: build_url(endpoint, **{argument: get_value(row, "code")}),
            metadata={"type": "string", "description": "The web page."},
        )


class Notes(fields.Function):
    """The notes published on a record."""

    def __init__(self) -> None:
        """Read them by the object's code."""
        description = (
            "Notes that two people published beside it, oldest first. They change no text or figure."
        )
        super().__init__(
            lambda row: [text for text, _published in list_notes(get_value(row, "code"))],
            metadata={"type": "array", "items": {"type": "string"}, "description": description},
        )


class PhotoUrl(fields.String):
    """The URL of a photo, given its file token."""

    def _serialize(self, value: Any, attr: str | None, obj: Any, **kwargs: Any) -> str | None:
        """Return the URL, or None without a photo."""
        return build_url("api_v1.get_photo", token=value) if value else None


class PublicPhoto(PhotoUrl):
    """The URL of a photo, given its file."""

    def _serialize(self, value: Any, attr: str | None, obj: Any, **kwargs: Any) -> str | None:
        """Return the URL, or None unless anybody may open the photo."""
        is_public = value is not None and value.is_photo and value.public and not value.is_withheld
        return super()._serialize(value.token if is_public else None, attr, obj)


class Position(Body):
    """A point on the community's map."""

    longitude = Degrees(required=True, validate=Range(-180, 180), **describe("Degrees."))
    latitude = Degrees(required=True, validate=Range(-90, 90))
    coordinate_system = Choice(
        SYSTEMS, **describe("By default wgs84. WeChat, Tencent and Amap maps give gcj02; Baidu's gives bd09.")
    )


def read_position(body: Mapping[str, Any]) -> tuple[int, int] | None:
    """Return the body's position in WGS-84, in millionths of a degree, if it has one."""
    if (point := body.get("position")) is None:
        return None
    longitude, latitude = convert_to_wgs84(
        point["longitude"], point["latitude"], point.get("coordinate_system", "wgs84")
    )
    return round(longitude * MICRODEGREES), round(latitude * MICRODEGREES)


class Reference(Schema):
    """Another record."""

    code = fields.String()
    title = fields.String()


class Event(Schema):
    """An entry in a record's history."""

    title = fields.String()
    at = fields.DateTime(allow_none=True, **describe("Null for a link to a later stage."))
    url = SiteUrl(allow_none=True)

    def get_attribute(self, obj: Any, attr: str, default: Any) -> Any:
        """Read what a page's timeline leaves out as null."""
        return obj.get(attr)


class Created(Schema):
    """A new record."""

    code = fields.String()
    url = fields.String(**describe("The web page."))


class Problem(Schema):
    """An error (RFC 9457)."""

    type = fields.String(required=True, **describe("A stable URN that ends in the error's code."))
    title = fields.String(required=True, **describe("What went wrong, for the resident."))
    detail = fields.String(required=True, **describe("What to do next."))
    status = fields.Integer(required=True)
    request_id = fields.String(required=True)
    errors = fields.Dict(fields.String(), fields.List(fields.String()), **describe("Messages by field."))
    similar = fields.List(fields.Nested(Reference), **describe("Proposals to show before submitting again."))
    error = fields.String(**describe("The OAuth error code, from the token endpoints."))
    error_description = fields.String(**describe("The OAuth error, explained for the developer."))
