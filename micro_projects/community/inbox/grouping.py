"""Grouping of an inbox page by subject."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, field

from flask_babel import gettext as _

from micro_projects.community.inbox import queries
from micro_projects.community.inbox.queries import InboxRow
from micro_projects.web.i18n.locale import language
from micro_projects.web.i18n.messages import format_message

_SUBJECT_URL = re.compile(r"/(?:proposals|projects|matters|rounds|sessions|notices|objections)/([\w-]+)")


@dataclass(slots=True)
class Group:
    """The notifications about one subject, newest first."""

    title: str
    messages: dict[tuple[str, str], list[InboxRow]] = field(default_factory=dict)
    """By (text, URL), so that identical ones are shown once."""
    unread: list[int] = field(default_factory=list)
    followed: InboxRow | None = None
    """A notification that came from following the subject."""


def group_by_subject(rows: Sequence[InboxRow]) -> list[Group]:
    """Group notifications, given newest first. Groups with unread ones come first."""
    urls = queries.list_urls([row.id for row in rows])
    keys = [row.code or _find_key(urls[row.id]) for row in rows]
    titles = queries.find_titles(set(keys))
    by_title = {title: code for code, title in titles.items()}
    groups: dict[str, Group] = {}
    for row, own_key in zip(rows, keys, strict=True):
        # News of a notice or session links to that, and names the proposal only by its title.
        mentioned_title = str(row.facts.get("title") or row.facts.get("subject"))
        key = own_key if own_key in titles else by_title.get(mentioned_title, own_key)
        group = groups.setdefault(key, Group(titles.get(key, "")))
        text = format_message(_(row.msgid), row.facts, language())
        group.messages.setdefault((text, urls[row.id]), []).append(row)
        if row.read_at is None:
            group.unread.append(row.id)
        if row.kind:
            group.followed = group.followed or row
    return sorted(groups.values(), key=lambda group: not group.unread)


def _find_key(url: str) -> str:
    """Return the code of the subject that a URL belongs to, or else the URL."""
    match = _SUBJECT_URL.match(url)
    return match[1] if match else url
