"""Names and people's own words in a forum's entries, each a part of its own; and which of them are withheld."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from micro_projects.deliberation.forums import queries
from micro_projects.deliberation.forums.models import Forum, ForumPoint
from micro_projects.disclosure.facts.own_parts import person, said, take_apart
from micro_projects.disclosure.redactions.queries import select_withheld_of
from micro_projects.disclosure.redactions.telling import WITHHELD
from micro_projects.extensions import db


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


def answered(points: Iterable[ForumPoint], gone: Iterable[str] = ()) -> list[dict[str, Any]]:
    """The points with their feedback; one that is `gone` keeps its part, without its words."""
    return [
        {
            "reason": said(p.why),
            "became_of_it": p.outcome,
            "number": p.number,
            "text": said(WITHHELD if p.text in gone else p.text),
        }
        for p in points
    ]


def withheld(forum: Forum) -> set[str]:
    """The texts withheld from any of its entries. Their bytes are gone there: the same facts number them alike."""
    if not (names := db.session.execute(select_withheld_of(Forum.KIND, forum.id)).all()):
        return set()
    points = queries.points(forum.id)
    hosts = [(one.part, one.name) for one in queries.parts(forum.id)]
    invited = [(one.row.name, one.row.why) for one in queries.participants(forum.id) if one.row.name]
    facts = {
        "forum.called": called(hosts, invited),
        "forum.cancelled": {"reason": said(forum.cancelled_reason)},
        "forum.held": {"points": made(points)},
        "forum.feedback": {"points": answered(points)},
    }
    texts = {(kind, name): text for kind, told in facts.items() for name, text in take_apart(told)[1].items()}
    return {texts[kind, name] for kind, name in names if (kind, name) in texts}
