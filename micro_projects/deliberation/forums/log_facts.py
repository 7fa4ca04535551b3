"""Build facts for forums' log entries, marking each name and user text so that it can be redacted separately."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from micro_projects.deliberation.forums.models import ForumPoint
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text


def build_announcement_facts(
    hosts: Iterable[tuple[str, str]], invited: Iterable[tuple[str, str]]
) -> dict[str, Any]:
    """Return the log facts for a forum's organisers, as (role, name), and invitees, as (name, reason)."""
    return {
        "hosts": [{"name": mark_person_name(name), "part": part} for part, name in hosts],
        "invited": [
            {"reason": mark_user_text(reason), "guest": mark_person_name(guest)} for guest, reason in invited
        ],
    }


def build_point_facts(points: Iterable[ForumPoint]) -> list[dict[str, Any]]:
    return [
        {
            "name": mark_person_name(point.name),
            "number": point.number,
            "text": mark_user_text(point.text),
            "voice": point.voice,
        }
        for point in points
    ]


def build_feedback_facts(points: Iterable[ForumPoint]) -> list[dict[str, Any]]:
    """Return the log facts for a forum's points with their feedback. A point redacted earlier stays masked."""
    return [
        {
            "reason": mark_user_text(point.why),
            "became_of_it": point.outcome,
            "number": point.number,
            "text": mark_user_text(point.text_told),
        }
        for point in points
    ]
