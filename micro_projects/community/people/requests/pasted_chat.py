"""Keep a pasted chat while staff work through it, and show whom it names."""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass

from flask import render_template, request

from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people import pending_files
from micro_projects.community.people.requests import join_queries, join_rules
from micro_projects.community.people.requests.forms import PastedChat
from micro_projects.community.people.roll.flat_rules import read_building
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.converters import parse_integer
from micro_projects.web.errors import format_refusal_lines


@dataclass(frozen=True, slots=True)
class KeptChat:
    lines: str
    is_reviewed: bool = False
    """Whether they have submitted their ticks. Whoever they left out is then never ticked for them again."""


def keep_chat(place: Place, chat: KeptChat) -> str:
    """Store a chat, encrypted and for an hour, and return its token. Call it before the write, which a full disk
    must not leave without a page.
    """
    permit(get_actor(), "people.decide_request", place.id, place.path)
    return pending_files.keep(json.dumps(asdict(chat)), f"chat {place.id}")


def find_chat(place: Place) -> KeptChat | None:
    """Return the chat that the request's value `chat` names, unless it has expired."""
    try:
        kept = pending_files.load_pending_file(request.values.get("chat", ""), f"chat {place.id}")
    except Refused:
        return None
    return KeptChat(**json.loads(kept))


def render_chat(place: Place, chat: KeptChat, refused: Refused | None = None) -> str:
    permit(get_actor(), "people.decide_request", place.id, place.path)
    is_voting = people_hookspecs.check_vote_under_way(place.id)
    return render_template(
        "community/people/requests/matches.html",
        place=place,
        form=PastedChat(None, lines=chat.lines),
        reading=join_queries.match_chat(place, chat.lines, now()),
        choices=read_choices(),
        is_voting=is_voting,
        ticks_in_advance=not (is_voting or chat.is_reviewed),
        confirmed=parse_integer(request.args.get("confirmed", "")),
        buildings=join_queries.list_buildings(place.id),
        read_building=read_building,
        reasons=join_rules.SET_APART | join_rules.LINE_FAULTS,
        extra=format_refusal_lines(refused),
    )


def read_choices() -> set[str]:
    """Return the ticks, and the answers about applicants who each have a question of their own."""
    names = [name for name in request.form if name.startswith("chosen")]
    return {choice for name in names for choice in request.form.getlist(name) if choice}
