"""A resident's notifications."""

from __future__ import annotations

import json
from typing import Any

from flask_babel import gettext as _
from marshmallow import Schema, fields
from marshmallow.validate import Length, Range

from micro_projects.api.authentication import require_token
from micro_projects.api.blueprint import v1
from micro_projects.api.idempotency import write_once
from micro_projects.api.v1 import own_queries
from micro_projects.api.v1.paging import MAX_LIMIT, PageQuery, build_page, define_page
from micro_projects.api.v1.schemas import (
    Body,
    SiteUrl,
    describe,
)
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.inbox import queries as inbox_queries
from micro_projects.community.inbox.headings import build_headings
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.i18n.locale import language
from micro_projects.web.i18n.messages import format_message


class NotificationQuery(PageQuery):
    """Filters for notifications."""

    unread = fields.Boolean(**describe("If true, only unread ones."))


class Notification(Schema):
    """A message in the resident's inbox."""

    id = fields.Integer()
    heading = fields.String(**describe("The community and the record's title; may be empty."))
    text = fields.String()
    about = fields.String(allow_none=True, **describe("The code of the record."))
    sent_at = fields.DateTime(attribute="at")
    read_at = fields.DateTime(allow_none=True)
    url = SiteUrl(allow_none=True)


class ReadNotifications(Body):
    """The notifications that the resident has seen."""

    ids = fields.List(
        fields.Integer(strict=True, validate=Range(1, 2**31 - 1)),
        required=True,
        validate=Length(max=MAX_LIMIT),
    )


@v1.get("/me/notifications")
@allow("letters.read")
@require_token("records")
@v1.arguments(NotificationQuery, location="query")
@v1.response(200, define_page(Notification))
def list_my_notifications(query: dict[str, Any]) -> dict[str, Any]:
    """List the resident's notifications, newest first.

    Those about voting rounds, project evaluations and staff work are left out.
    """
    rows = own_queries.list_notifications(get_actor().id, query)
    headings = build_headings({row.about or row.url for row in rows})
    pages = inbox_queries.pages({row.subject_id for row in rows if row.subject_id and not row.url})
    items = [
        {
            **row._asdict(),
            "heading": headings.get(row.about or row.url, ""),
            "text": format_message(_(row.msgid), json.loads(row.facts), language()),
            "url": row.url or pages.get(row.subject_id),
        }
        for row in rows
    ]
    return build_page(items, query)


@v1.post("/me/notifications/read")
@allow("letters.mark_read")
@require_token("records")
@v1.arguments(ReadNotifications)
@v1.response(204)
def mark_notifications_read(body: dict[str, Any]) -> None:
    """Mark notifications as read. Ids that are not in the list are ignored."""
    ids = own_queries.filter_notification_ids(get_actor().id, body["ids"])
    write_once(lambda at: inbox.mark_group_read(get_actor(), ids, at))
