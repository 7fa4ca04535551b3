"""Whose board a member of staff starts from."""

from __future__ import annotations

from flask import url_for

from micro_projects.community.next_steps.scope import get_roles
from micro_projects.kernel.actor import Actor
from micro_projects.portal import current_community
from micro_projects.portal.rules import MANAGING_ROLES


def list_own_areas(actor: Actor) -> list[str]:
    """Return the codes of the areas whose boards are the actor's: those they manage first, then the widest."""
    return list(
        dict.fromkeys(_list_areas(actor, MANAGING_ROLES) + _list_areas(actor, get_roles("front.board")))
    )


def suggest_start_page(actor: Actor) -> str:
    """Return the board's URL for a moderator, worker or officer; otherwise an empty string."""
    codes = _list_areas(actor, MANAGING_ROLES)
    return url_for("front.show_board", place=codes[0]) if codes else ""


def _list_areas(actor: Actor, roles: frozenset[str]) -> list[str]:
    return [
        path.split("/")[-2]
        for path in sorted(actor.paths(*roles), key=lambda path: (path.count("/"), path))
        if any(place.path.startswith(path) for place in current_community.load_communities().values())
    ]
