"""The board for ``micro-projects status``."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from micro_projects.community.next_steps.collector import build_area_scope
from micro_projects.community.places import queries as place_queries
from micro_projects.portal.board import queries
from micro_projects.portal.board.display import describe_rows, export_row


def list_status(place: str, now: datetime) -> list[dict[str, Any]]:
    """Return the board's rows for the area with this code or name; "" is the whole installation."""
    scope = build_area_scope(place_queries.named(place, "").path if place else "", now)
    rows = [row for row in queries.list_rows(scope) if row.is_open]
    return [export_row(shown) for shown in describe_rows(rows, None, now, named=True)]


def format_status(row: Mapping[str, Any]) -> str:
    flag = "STUCK" if row["stuck"] else "LATE" if row["late"] else ""
    fields = [row[key] for key in ("code", "title", "stage", "next_step", "waits_for", "due")]
    return "\t".join(" ".join((field or "-").split()) for field in (*fields, flag, row.get("remedy")))
