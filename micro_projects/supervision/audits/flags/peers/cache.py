"""Reuse of a large district's peer comparisons, which take seconds, while an auditor works through them."""

from __future__ import annotations

from collections.abc import Container
from datetime import datetime, timedelta
from typing import NamedTuple

from flask import current_app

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


def compare_district(period: Period, in_period: Container[str], now: datetime) -> Comparison:
    """Return the district's leads, from this process's cache if the district is large and they are recent."""
    stored: dict[Period, Comparison] = current_app.extensions.get("peer_comparisons", {})
    recent = {key: cached for key, cached in stored.items() if cached.at <= now < cached.at + LIFETIME}
    if period in recent:
        return recent[period]
    records = load_records()
    comparison = Comparison(find_leads(records, in_period), now)
    if len(records.works) >= FROM_PROJECTS:
        current_app.extensions["peer_comparisons"] = recent | {
            period: comparison
        }  # replaced, as threads share it
    return comparison
