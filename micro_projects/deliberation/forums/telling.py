"""Build facts for forums' log entries, marking each name and user text so that it can be redacted separately."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from micro_projects.deliberation.forums.models import ForumPoint
from micro_projects.disclosure.facts.own_parts import mark_person_name, mark_user_text


def called(hosts: Iterable[tuple[str, str]], invited: Iterable[tuple[str, str]]) -> dict[str, Any]:
    """Return the log facts for a forum's organisers, as (role, name), and invitees, as (name, reason)."""
    return {
        "hosts": [{"name": mark_person_name(name), "part": part} for part, name in hosts],
        "invited": [{"reason": mark_user_text(why), "guest": mark_person_name(who)} for who, why in invited],
    }


def made(points: Iterable[ForumPoint]) -> list[dict[str, Any]]:
    """Return the log facts for the points raised at a forum."""
    return [
        {
            "name": mark_person_name(p.name),
            "number": p.number,
            "text": mark_user_text(p.text),
            "voice": p.voice,
        }
        for p in points
    ]


def answered(points: Iterable[ForumPoint]) -> list[dict[str, Any]]:
    """Return the log facts for a forum's points with their feedback. A point redacted earlier stays masked."""
    return [
        {
            "reason": mark_user_text(p.why),
            "became_of_it": p.outcome,
            "number": p.number,
            "text": mark_user_text(p.text_told),
        }
        for p in points
    ]
