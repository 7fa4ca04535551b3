"""Test helpers that start and end staff roles as the administrator."""

from __future__ import annotations

from datetime import timedelta

from micro_projects.community.people import actions, queries
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write


def end_staff_role(founded, login: str, role: str, in_days: int = 0) -> None:
    """End the role of `login` in `in_days` days."""
    with begin_write() as now:
        for held in queries.holdings(founded.actor(login, now).id, now):
            if held.role == role:
                term = queries.holding(held.id)
                place, today = place_queries.by_id(term.place_id), now.astimezone(ZONE).date()
                actions.end_role(founded.actor("admin", now), place, term, today + timedelta(in_days), now)
    db.session.expire_all()


def takes_office(founded, login: str, role: str, place: str, in_days: int = 0) -> None:
    """Give `login` an open-ended role in the area coded `place`, starting in `in_days` days."""
    with begin_write() as now:
        by, who = founded.actor("admin", now), founded.actor(login, now).id
        first = now.astimezone(ZONE).date() + timedelta(days=in_days)
        actions.give_role(by, place_queries.place(place), who, role, first, None, now)
    db.session.expire_all()
