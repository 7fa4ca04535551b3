"""Names and people's own words in a forum's entries, each a part of its own."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from micro_projects.deliberation.forums.models import ForumPoint
from micro_projects.disclosure.facts.own_parts import mark_person_name, mark_user_text


def called(hosts: Iterable[tuple[str, str]], invited: Iterable[tuple[str, str]]) -> dict[str, Any]:
    """Of the call: (part, name) and (who, why)."""
    return {
        "hosts": [{"name": mark_person_name(name), "part": part} for part, name in hosts],
        "invited": [{"reason": mark_user_text(why), "guest": mark_person_name(who)} for who, why in invited],
    }


def made(points: Iterable[ForumPoint]) -> list[dict[str, Any]]:
    """The points, when it was held."""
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
    """The points with their feedback; one that is withheld keeps its part, without its words."""
    return [
        {
            "reason": mark_user_text(p.why),
            "became_of_it": p.outcome,
            "number": p.number,
            "text": mark_user_text(p.text_told),
        }
        for p in points
    ]
