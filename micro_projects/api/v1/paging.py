"""Cursor pagination. A cursor is the last row's sort key, so new rows never shift a later page."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from operator import itemgetter
from typing import Any

from marshmallow import Schema, fields
from marshmallow.validate import Range

from micro_projects.api.errors import reject_fields
from micro_projects.api.v1.schemas import Code, describe
from micro_projects.web import paging
from micro_projects.web.converters import parse_integer

MAX_LIMIT = 100
_GET_ID = itemgetter("id")


class PageQuery(Schema):
    """The parameters of every list."""

    cursor = Code(**describe("The previous page's next_cursor."))
    limit = fields.Integer(load_default=paging.SIZE, validate=Range(1, MAX_LIMIT))


class CommunityQuery(PageQuery):
    """The parameters of a list that can be narrowed to one community."""

    community = Code()


class BatchQuery(CommunityQuery):
    """The parameters of a list that can also be narrowed to one batch."""

    batch = Code()


def define_page(item: type[Schema]) -> type[Schema]:
    """Return the schema of a page of `item`."""
    members = {
        "items": fields.List(fields.Nested(item), required=True),
        "next_cursor": fields.String(required=True, allow_none=True, **describe("Null on the last page.")),
    }
    return type(f"{item.__name__}Page", (Schema,), members)


def read_cursor(query: Mapping[str, Any]) -> int:
    """Return a numeric cursor; 0 for the first page."""
    cursor = parse_integer(query.get("cursor", "0"))
    if cursor is None:
        reject_fields({"cursor": ["Not a next_cursor of this list."]})
    return cursor


def build_page(
    rows: Sequence[Any], query: Mapping[str, Any], key: Callable[[Any], object] = _GET_ID
) -> dict[str, Any]:
    """Return a page of `rows`, which were loaded with one more than the limit."""
    items = rows[: query["limit"]]
    return {"items": items, "next_cursor": str(key(items[-1])) if len(rows) > len(items) else None}
