"""Office holders as the choices of a form."""

from __future__ import annotations

from collections.abc import Sequence

from flask_babel import gettext as _
from wtforms import SelectChoice

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.rules import ROLES
from micro_projects.kernel.actor import Actor


def format_holder(holder: Actor) -> str:
    return " · ".join([holder.name, *(_(label) for role, label in ROLES.items() if role in holder.roles)])


def build_choices(holders: Sequence[Actor]) -> dict[int, SelectChoice]:
    """Return a choice for each person, by id and in the given order. Its value is the person's URL token."""
    tokens = {person.id: person.token for person in people_queries.persons([holder.id for holder in holders])}
    return {holder.id: SelectChoice(tokens[holder.id], format_holder(holder)) for holder in holders}
