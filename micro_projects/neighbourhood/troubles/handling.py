"""The additional actions offered on a service request's page, by viewer."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from sqlalchemy import select

from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.neighbourhood.exchange.queries import time_to_propose
from micro_projects.neighbourhood.lists import queries as lists
from micro_projects.neighbourhood.lists.rules import LEVELS
from micro_projects.neighbourhood.service_requests import page_queries, queries
from micro_projects.neighbourhood.service_requests.dispatching import answers_as
from micro_projects.neighbourhood.service_requests.forms import Reason
from micro_projects.neighbourhood.service_requests.models import Matter, MatterTurn
from micro_projects.neighbourhood.troubles.forms import Help, Part, Sort, Urgent
from micro_projects.neighbourhood.troubles.rules import open_parts
from micro_projects.web.access import may
from micro_projects.web.context import now


def helps(who: Actor, matter: Matter, turns: Sequence[MatterTurn]) -> bool:
    """Return whether the actor has an open request to assist with this service request and is not one of its
    reporters.
    """
    asked = matter.state == "dispatched" and any(answers_as(who, one, matter) for one in open_parts(turns))
    return asked and who.id not in queries.reporters(matter)


def offers(
    matter: Matter, who: Actor | None, turns: Sequence[MatterTurn], *, handles: bool, in_cycle: bool = True
) -> dict[str, Any]:
    """Return the extra blank forms the viewer may use on a service request (classify, ask for help, request funding
    and so on), by name. `handles` means the viewer is its handler; `in_cycle` that an open cycle has urgent reserve
    money.
    """
    found: dict[str, Any] = {}
    if who is None:
        return found
    if handles and matter.about_id is None:
        if matter.line_id is None and (duties := lists.duties(matter.home)):
            found["sort"] = Sort(formdata=None, prefix="sort-", duties=duties)
        asked = {matter.office, *(turn.office for turn in turns if turn.act == "invite")}
        levels = [level for level in LEVELS if level not in asked and (level != "grid" or matter.grid_id)]
        if levels:
            found["help"] = Help(formdata=None, prefix="help-", levels=levels)
    prices = matter.kind != "defect" and matter.office != "contractor"
    if handles and prices and may(who, "matter.price", matter.place_id, matter.path):
        found["price"] = Reason(formdata=None, prefix="price-")
    orders = matter.about_id is None and may(who, "proposal.urge", matter.place_id, matter.path)
    if orders and in_cycle and matter.state in ("dispatched", "costly"):
        found["urgent"] = Urgent(formdata=None, prefix="urgent-")
    if helps(who, matter, turns):
        found["part"] = Part(formdata=None, prefix="part-")
    if matter.state == "costly" and _proposes(who, matter):
        in_time = db.session.scalar(select(time_to_propose(matter.place_id, now())))
        found["propose" if in_time else "propose_later"] = True
    return found


def _proposes(who: Actor, matter: Matter) -> bool:
    """Return whether the actor may make the request a proposal: a resident on the roll, or a worker who knows the
    reporter.
    """
    if not may(who, "matter.propose", matter.place_id, matter.path):
        return False
    return who.roll_entry(matter.place_id) is not None or page_queries.knows_reporter(who.id, matter)
