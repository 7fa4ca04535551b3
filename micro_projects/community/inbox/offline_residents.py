"""Ask community workers to visit residents who face a deadline but cannot be notified electronically."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.inbox import actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.activation.rules import ADDRESSES
from micro_projects.community.people.models import RollEntry
from micro_projects.extensions import db
from micro_projects.web.i18n.messages import Sentence


def without_address(person_ids: Sequence[int]) -> list[int]:
    """Return the people whom no message can reach.

    Only configured channels count. An account does not, as nobody visits its inbox unprompted.
    """
    reached = activation_queries.reached_by(person_ids, ADDRESSES)
    return [person_id for person_id in dict.fromkeys(person_ids) if person_id not in reached]


def unreached(person_ids: Sequence[int], place_id: int) -> dict[int, str]:
    """Return the roll entry codes, by person id, of those who cannot be notified."""
    unreachable_ids = without_address(person_ids)
    query = select(RollEntry.person_id, RollEntry.code).where(
        RollEntry.person_id.in_(unreachable_ids),
        RollEntry.place_id == place_id,
        RollEntry.removed_at.is_(None),
    )
    return dict(db.session.execute(query).all()) if unreachable_ids else {}


def ask_workers(path: str, told: Iterable[tuple[Sentence, str]], now: datetime) -> None:
    """Send each (message, URL) in `told` as an urgent notification to the community workers of the area at `path`."""
    workers = [holder.person_id for holder in people_queries.holders(path, now, ["worker"])]
    with actions.batch_notifications():
        for sentence, url in told:
            actions.send_notification(workers, sentence, url, now, at_once=True)
