"""Views for the inbox and for following subjects."""

from __future__ import annotations

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import actions, hookspecs, queries
from micro_projects.community.inbox.blueprint import bp
from micro_projects.community.inbox.grouping import count_rows_on_page, group_by_subject
from micro_projects.web import paging
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.converters import parse_integer
from micro_projects.web.security import same_site
from micro_projects.web.transactions import begin_write

PAGE_SIZE = 100
"""Notifications per page: enough for a year's news of one subject to form one group."""
MOST_ROWS = 500
"""Notifications read for a page, including the reminders that a later one replaces."""


@bp.get("/letters")
@allow("letters.read")
def inbox() -> str:
    """Show a resident's open tasks, then the user's notifications by subject."""
    rows = queries.inbox(get_actor().id, paging.after_id(), MOST_ROWS + 1)
    page = paging.page(rows, lambda row: row.id, count_rows_on_page(rows[:MOST_ROWS], PAGE_SIZE))
    return render_template(
        "community/inbox.html",
        page=page,
        groups=group_by_subject(page.rows),
        unread=get_actor().unread,
        after=paging.after(),
    )


@bp.post("/letters/<int:number>/open")
@allow("letters.mark_read")
def open_letter(number: int) -> ResponseReturnValue:
    """Mark a notification and the rest of its ``group`` as read, and redirect to its target."""
    group = [parse_integer(raw_id) or 0 for raw_id in request.form.get("group", "").split()[:PAGE_SIZE]]
    with begin_write() as now:
        notification = queries.get_notification(get_actor().id, number)
        actions.mark_read(get_actor(), notification, now)
        actions.mark_group_read(get_actor(), group, now)
        if group:
            actions.mark_topic_read(get_actor(), notification, now)
    if notification.url or notification.subject_id is None:
        return redirect(same_site(notification.url, url_for("letters.inbox")), 303)
    return redirect(_get_subject_url(queries.subject(notification.subject_id)), 303)


@bp.post("/letters/read")
@allow("letters.mark_read")
def read_all() -> ResponseReturnValue:
    """Mark all notifications as read, up to the newest one that the page showed."""
    raw_id = request.form.get("up_to", "")
    with begin_write() as now:
        actions.mark_all_read(get_actor(), parse_integer(raw_id) or 0, now)
    return redirect(url_for("letters.inbox"), 303)


@bp.post("/follow/<kind>/<code>")
@allow("letters.follow")
def follow(kind: str, code: str) -> ResponseReturnValue:
    with begin_write() as now:
        subject = queries.followed_subject(kind, code)
        actions.follow(get_actor(), subject, now)
    return redirect(_get_return_url(subject), 303)


@bp.post("/unfollow/<kind>/<code>")
@allow("letters.unfollow")
def unfollow(kind: str, code: str) -> ResponseReturnValue:
    with begin_write() as now:
        subject = queries.followed_subject(kind, code)
        actions.unfollow(get_actor(), subject, now)
    return redirect(_get_return_url(subject), 303)


def _get_return_url(subject: SubjectRow) -> str:
    return same_site(request.form.get("next"), _get_subject_url(subject))


def _get_subject_url(subject: SubjectRow) -> str:
    descriptions = (
        hookspecs.describe_subjects(subject.kind, [subject.id])
        if hookspecs.describe_subjects.is_implemented(subject.kind)
        else {}
    )
    return str(descriptions[subject.id].url) if subject.id in descriptions else url_for("letters.inbox")
