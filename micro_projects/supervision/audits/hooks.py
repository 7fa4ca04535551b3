"""What audits answer and hear."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.subject import Described
from micro_projects.supervision.audits import follow_up_actions, queries, rules
from micro_projects.supervision.audits.desk import desk
from micro_projects.supervision.audits.flags import desk_reading
from micro_projects.supervision.audits.models import Audit


def describe(ids: Sequence[int]) -> dict[int, Described]:
    """Audits as others speak of them."""
    rows = db.session.scalars(select(Audit).where(Audit.id.in_(ids)))
    return {a.id: Described(_("审计%(code)s", code=a.code), f"/audits/{a.code}") for a in rows}


def covers(by: Actor, path: str, now: datetime) -> bool:
    """Whether somebody audits a place that they do not handle, within an audit's term: they see what is not public."""
    apart = rules.independent(path, [(h.role, h.path) for h in by.bound_by])
    return apart and queries.covering(by, path, now) is not None


def begins_at(who: Actor) -> str:
    """Whoever does nothing but audit begins at the red flags, not at a list of what to do."""
    return url_for("audits.desk") if who.roles == {"auditor"} else ""


ANSWERS = {
    ("audit_covers", "place"): covers,
    ("describe", "audit"): describe,
    ("desk", "audits"): desk,
    ("file_only_for", "audit"): queries.attachment_only_for,
    ("unmasked", "place"): desk_reading.unmasked,
}
LISTENS = (
    ("begins_at", "person", begins_at),
    ("finding_raised", "finding", follow_up_actions.belongs),
)
