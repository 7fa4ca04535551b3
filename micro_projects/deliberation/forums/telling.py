"""Names and people's own words in a forum's entries, each a part of its own."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from micro_projects.deliberation.forums.models import ForumPoint
from micro_projects.disclosure.facts.own_parts import person, said


def called(hosts: Iterable[tuple[str, str]], invited: Iterable[tuple[str, str]]) -> dict[str, Any]:
    """Of the call: (part, name) and (who, why)."""
    return {
        "hosts": [{"name": person(name), "part": part} for part, name in hosts],
        "invited": [{"reason": said(why), "guest": person(who)} for who, why in invited],
    }


def made(points: Iterable[ForumPoint]) -> list[dict[str, Any]]:
    """The points, when it was held."""
    return [
        {"name": person(p.name), "number": p.number, "text": said(p.text), "voice": p.voice} for p in points
    ]


def answered(points: Iterable[ForumPoint]) -> list[dict[str, Any]]:
    """The points with their feedback; one that is withheld keeps its part, without its words."""
    return [
        {
            "reason": said(p.why),
            "became_of_it": p.outcome,
            "number": p.number,
            "text": said(p.text_told),
        }
        for p in points
    ]
