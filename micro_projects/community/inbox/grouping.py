"""Grouping of an inbox page by subject."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime

from flask_babel import gettext as _

from micro_projects.community.inbox import queries, rules
from micro_projects.community.inbox.headings import build_headings
from micro_projects.community.inbox.queries import InboxRow
from micro_projects.web.i18n.locale import language
from micro_projects.web.i18n.messages import format_message


@dataclass(slots=True)
class Group:
    """The notifications about one subject, newest first."""

    title: str
    messages: dict[tuple[str, str], list[InboxRow]] = field(default_factory=dict)
    """By the (text, URL) of the latest, which replaces its repetitions."""
    unread: list[int] = field(default_factory=list)
    followed: InboxRow | None = None
    """A notification that came from following the subject."""


def count_rows_on_page(rows: Sequence[InboxRow], size: int) -> int:
    """Return how many of the rows it takes to show `size` different messages."""
    seen = set()
    for position, row in enumerate(rows):
        seen.add(_build_repeat_key(row))
        if len(seen) > size:
            return position
    return len(rows)


def group_by_subject(rows: Sequence[InboxRow]) -> list[Group]:
    """Group notifications, given newest first. Groups with unread ones come first."""
    topics = [row.topic or row.code or rules.find_topic(row.url) or row.url for row in rows]
    headings = build_headings(set(topics))
    groups: dict[str, Group] = {}
    latest_texts: dict[str, str] = {}
    for row, topic in zip(rows, topics, strict=True):
        is_own_record = "dispute" in row.facts  # later news must not fold it away
        group = groups.setdefault(str(row.id) if is_own_record else topic, Group(headings.get(topic, "")))
        if (key := _build_repeat_key(row)) not in latest_texts:
            latest_texts[key] = format_message(_(row.msgid), row.facts, language())
        group.messages.setdefault((latest_texts[key], row.url), []).append(row)
        if row.read_at is None:
            group.unread.append(row.id)
        if row.kind:
            group.followed = group.followed or row
    return sorted(groups.values(), key=lambda group: not group.unread)


def list_public_news(person_id: int) -> list[tuple[datetime, str, str]]:
    """Return the time, text and page of the latest news of proposals and projects, for a phone without an inbox."""
    return [
        (row.at, format_message(_(row.msgid), row.facts, language()), row.url or f"/{row.kind}s/{row.code}")
        for row in queries.list_public_rows(person_id, 10)
    ]


def _build_repeat_key(row: InboxRow) -> str:
    return rules.build_repeat_key(row.msgid, row.facts, row.code or row.url)
