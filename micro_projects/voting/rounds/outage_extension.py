"""Extend voting by the days lost to an outage, and handle requests until the extension is applied."""

from __future__ import annotations

import json
from datetime import datetime, timedelta

from micro_projects.disclosure.extensions import outage_deadlines
from micro_projects.disclosure.extensions.rules import DAYS_OWED
from micro_projects.kernel.refusal import Refused, require
from micro_projects.voting.rounds import keys, queries, rules
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.queries import CastingRound
from micro_projects.voting.trustees import queries as trustee_queries
from micro_projects.web.formatting import ZONE


def after_outages(round_: Round, now: datetime) -> datetime | None:
    """Return the round's closing time after making up for outages, or None if no extension is due.

    It starts from the frozen dates plus any trustee delay. A round already extended for low turnout, or whose key
    or box is lost, is not extended.
    """
    if round_.extended_from is not None or round_.has_lost_box or keys.is_lost(round_):
        return None
    delay = timedelta(days=trustee_queries.late_days(round_))
    closes = datetime.fromisoformat(json.loads(round_.frozen_json)["closes_at"])
    calendar = rules.EveryDay({}, frozenset(), frozenset(), ZONE, "")
    return outage_deadlines.later_end(round_.opens_at + delay, closes + delay, now, calendar)


def seems_closed(round_: Round | CastingRound, now: datetime) -> bool:
    """Return whether the round is past its closing time but is about to be extended for an outage."""
    if round_.state != "open" or now < round_.closes_at:
        return False
    try:
        return after_outages(queries.by_id(round_.id), now) is not None
    except Refused:  # The outage is still going on.
        return True


def require_in_time(round_: Round | CastingRound, now: datetime) -> None:
    """Raise `Refused` unless the round accepts ballots now; a pending outage extension is not reported as closed."""
    require(not round_.has_lost_box or round_.state == "void", rules.BOX_LOST)
    require(not seems_closed(round_, now), DAYS_OWED)
    rules.require_in_time(round_.state, round_.opens_at, round_.closes_at, now)
