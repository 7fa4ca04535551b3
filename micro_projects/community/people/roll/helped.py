"""Whom a worker helps on a page of another package: the resident whose code came along from the counter."""

from __future__ import annotations

from sqlalchemy import select

from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll import search
from micro_projects.community.people.roll.search import Hit
from micro_projects.community.people.rules import NO_ENTRY
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.web.access import may
from micro_projects.web.context import get_actor_or_none


@bp.app_template_global("helped")
def helped(code: str | None) -> Hit | None:
    """The entry of that code, when its roll is mine to keep; nobody else is told whose code it is."""
    if not code:
        return None
    query = select(RollEntry.place_id, Place.path).join(Place, Place.id == RollEntry.place_id)
    row = db.session.execute(query.where(RollEntry.code == code, RollEntry.removed_at.is_(None))).first()
    if row is None or not may(get_actor_or_none(), "people.roll", row.place_id, row.path):
        return None
    return search.listed(row.place_id, code)


def still_helped(code: str | None) -> Hit | None:
    """The same when the form comes back: what was for somebody who left the roll is not done for the worker."""
    return require_found(helped(code), NO_ENTRY) if code else None
