"""Reuse of a large district's peer comparisons, which take seconds, while an auditor works through them."""

from __future__ import annotations

from collections.abc import Container, Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from flask import current_app
from sqlalchemy import select

from micro_projects.disclosure.masks.queries import select_cache_stamp
from micro_projects.extensions import db
from micro_projects.supervision.audits.flags.earlier_rules import (
    Undone,
)
from micro_projects.supervision.audits.flags.peers.catalogue import find_leads
from micro_projects.supervision.audits.flags.peers.queries import load_records
from micro_projects.supervision.audits.flags.peers.rows import Lead
from micro_projects.supervision.audits.flags.period import Period

FROM_PROJECTS = 300
LIFETIME = timedelta(minutes=10)


class Comparison(NamedTuple):
    """The whole district's leads by flag, and when they were computed."""

    leads: dict[str, list[Lead]]
    at: datetime


def compare_district(
    period: Period, in_period: Container[str], now: datetime, history: Sequence[Undone] | None = None
) -> Comparison:
    """Return the district's leads, from this process's cache if the district is large and they are recent."""
    stored: dict[tuple[object, ...], Comparison] = current_app.extensions.get("peer_comparisons", {})
    recent = {key: cached for key, cached in stored.items() if cached.at <= now < cached.at + LIFETIME}
    if recent and (reusable := recent.get(_build_key(period))):
        return reusable
    records = load_records(history)
    comparison = Comparison(find_leads(records, in_period), now)
    if len(records.works) >= FROM_PROJECTS:
        current_app.extensions["peer_comparisons"] = recent | {
            _build_key(period): comparison
        }  # replaced, as threads share it
    return comparison


def _build_key(period: Period) -> tuple[object, ...]:
    """Return a cache key that changes when a title is hidden or redacted."""
    return (period, *db.session.execute(select(*select_cache_stamp())).one())
