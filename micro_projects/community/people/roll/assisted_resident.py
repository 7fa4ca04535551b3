"""Assisted service: resolve the resident on whose behalf a worker uses another package's page."""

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
    """Return the resident with this roll entry code, or None if there is none or the user may not manage that roll."""
    if not code:
        return None
    query = select(RollEntry.place_id, Place.path).join(Place, Place.id == RollEntry.place_id)
    row = db.session.execute(query.where(RollEntry.code == code, RollEntry.removed_at.is_(None))).first()
    if row is None or not may(get_actor_or_none(), "people.roll", row.place_id, row.path):
        return None
    return search.get_by_code(row.place_id, code)


def require_assisted_resident(code: str | None) -> Hit | None:
    """Return the resident whom a submitted form assists.

    Return None without a code; refuse if they left the roll, lest the worker act as themselves.
    """
    return require_found(helped(code), NO_ENTRY) if code else None
