"""A service's activities, and signing up for them. Nothing here names a participant."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import datetime
from typing import Any

from flask_babel import gettext as _
from marshmallow import Schema, fields

from micro_projects.api.authentication import has_scope, require_token
from micro_projects.api.blueprint import v1
from micro_projects.api.errors import reject_fields
from micro_projects.api.idempotency import write_once
from micro_projects.api.v1.paging import PageQuery, build_page, define_page
from micro_projects.api.v1.schemas import (
    Body,
    Choice,
    Flag,
    SiteUrl,
    describe,
    describe_optional,
)
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.activities import participation_actions, rules
from micro_projects.execution.activities.queries import (
    Listing,
    list_for_community,
    list_for_person,
    list_for_project,
)
from micro_projects.execution.project import queries as project_queries
from micro_projects.kernel.refusal import require_found
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now


class Participation(Schema):
    """The resident's part in an activity."""

    signed_up = fields.Boolean()
    attended = fields.Boolean()
    can_cancel = fields.Boolean()
    can_rate = fields.Boolean()
    satisfied = fields.Boolean(allow_none=True)


class Activity(Schema):
    """One session of a service."""

    project = fields.String(attribute="activity.project.code")
    number = fields.Integer(attribute="activity.number")
    title = fields.String(attribute="activity.name")
    starts_at = fields.DateTime(attribute="activity.starts_at")
    ends_at = fields.DateTime(attribute="activity.ends_at")
    moved_from = fields.DateTime(attribute="activity.moved_from", allow_none=True)
    venue = fields.String(attribute="activity.venue_told")
    contact = fields.String(allow_none=True, **describe("Null once it is over."))
    state = Choice(
        ["open", "full", "drop_in", "started", "ended", "cancelled"], **describe("drop_in needs no sign-up.")
    )
    reason = fields.String(**describe("Why it was changed or cancelled; usually empty."))
    capacity = fields.Integer(attribute="activity.capacity", allow_none=True)
    places_left = fields.Integer(allow_none=True, **describe("Null without a limit."))
    attendance = fields.Integer(attribute="activity.attendance", allow_none=True)
    ratings = fields.Integer(allow_none=True, **describe("Null while there are too few to be anonymous."))
    satisfied = fields.Integer(allow_none=True, **describe("How many of the ratings."))
    own = fields.Nested(Participation, **describe_optional("Only with the attend scope."))
    url = SiteUrl(attribute="activity.url")


ActivityPage = define_page(Activity)


class SignUp(Body):
    """Whether the resident wants a place."""

    attending = Flag(load_default=True)


class ActivityRating(Body):
    """A participant's rating."""

    satisfied = Flag(required=True)


@v1.get("/communities/<place>/activities")
@allow("project.read")
@v1.arguments(PageQuery, location="query")
@v1.response(200, ActivityPage)
def list_coming_activities(query: dict[str, Any], place: str) -> dict[str, Any]:
    """List a community's coming activities, earliest first.

    With the attend scope, it also has the resident's own that were cancelled or await their rating.
    """
    return _build_page(list_for_community(place_queries.community(place).id, _get_reader_id(), now()), query)


@v1.get("/projects/<code>/activities")
@allow("project.read")
@v1.arguments(PageQuery, location="query")
@v1.response(200, ActivityPage)
def list_project_activities(query: dict[str, Any], code: str) -> dict[str, Any]:
    """List all of a project's activities, earliest first."""
    return _build_page(list_for_project(project_queries.project(code), _get_reader_id(), now()), query)


@v1.get("/me/activities")
@allow("api.use")
@require_token("attend")
@v1.arguments(PageQuery, location="query")
@v1.response(200, ActivityPage)
def list_my_activities(query: dict[str, Any]) -> dict[str, Any]:
    """List the activities that the resident signed up for or came to, earliest first."""
    return _build_page(list_for_person(get_actor().id, now()), query)


@v1.get("/projects/<code>/activities/<int:number>")
@allow("project.read")
@v1.response(200, Activity)
def get_activity(code: str, number: int) -> dict[str, Any]:
    """Get an activity."""
    return _present_activity(_get_listing(code, number))


@v1.post("/projects/<code>/activities/<int:number>/sign-up")
@allow("project.join_activity")
@require_token("attend")
@v1.arguments(SignUp, required=False)
@v1.response(204)
def set_attending(body: dict[str, Any], code: str, number: int) -> None:
    """Sign up for an activity, or give up the place."""
    activity = _get_listing(code, number).activity

    def change(at: datetime) -> None:
        """Take or free the place; repeating either changes nothing."""
        if body["attending"]:
            participation_actions.sign_up(get_actor(), activity, at)
        else:
            participation_actions.cancel_sign_up(get_actor(), activity, at)

    write_once(change)


@v1.post("/projects/<code>/activities/<int:number>/rating")
@allow("project.join_activity")
@require_token("attend")
@v1.arguments(ActivityRating)
@v1.response(204)
def rate_activity(body: dict[str, Any], code: str, number: int) -> None:
    """Rate an activity that the resident came to, or change the rating."""
    activity = _get_listing(code, number).activity
    write_once(
        lambda at: participation_actions.rate_activity(get_actor(), activity, at, satisfied=body["satisfied"])
    )


def _get_reader_id() -> int | None:
    return get_actor().id if has_scope("attend") else None


def _get_listing(code: str, number: int) -> Listing:
    listings = list_for_project(project_queries.project(code), _get_reader_id(), now())
    return require_found(
        next((row for row in listings if row.activity.number == number), None), rules.NOT_FOUND
    )


def _build_cursor(listing: Listing) -> str:
    """Return 28 digits that sort like the list."""
    return f"{round(listing.activity.starts_at.timestamp() * 10**6):018}{listing.activity.id:010}"


def _build_page(listings: list[Listing], query: dict[str, Any]) -> dict[str, Any]:
    cursor = query.get("cursor", "")
    if cursor and not re.fullmatch("[0-9]{28}", cursor):
        reject_fields({"cursor": ["Not a next_cursor of this list."]})
    page = build_page([row for row in listings if _build_cursor(row) > cursor], query, _build_cursor)
    return page | {"items": [*map(_present_activity, page["items"])]}


def _present_activity(listing: Listing) -> dict[str, Any]:
    activity = listing.activity
    own = listing.own
    row: dict[str, Any] = {
        "activity": activity,
        "contact": None if listing.is_over else activity.contact,
        "state": replace(listing, own=None).status,
        "reason": _(rules.CAUSES[activity.cause]) if activity.cause else activity.reason_told,
        "places_left": listing.places_left,
        "ratings": listing.rated if listing.shows_ratings else None,
        "satisfied": listing.satisfied if listing.shows_ratings else None,
    }
    if has_scope("attend"):
        row["own"] = {
            "signed_up": own is not None and own.signed_up_at is not None,
            "attended": listing.attended,
            "can_cancel": listing.can_withdraw,
            "can_rate": listing.can_rate,
            "satisfied": own.satisfied if own else None,
        }
    return row
