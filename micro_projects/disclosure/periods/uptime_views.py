"""The public uptime page."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from flask import render_template

from micro_projects.disclosure.blueprint import bp
from micro_projects.disclosure.periods import rules as extension_rules
from micro_projects.disclosure.periods import uptime_queries
from micro_projects.disclosure.periods.actions import WHY
from micro_projects.web.access import allow
from micro_projects.web.context import now


@bp.get("/uptime")
@allow("uptime.read")
def uptime() -> Any:
    """Show the outages, the notice extensions and how uptime is measured."""
    total, gaps = uptime_queries.total(), uptime_queries.outages()
    extensions = uptime_queries.extensions(uptime_queries.MOST_EXTENSIONS + 1)
    return render_template(
        "disclosure/uptime.html",
        total=total,
        share=_share(total),
        gaps=gaps,
        times=len(gaps) if len(gaps) < uptime_queries.MOST_OUTAGES else uptime_queries.times_down(),
        extensions=extensions[: uptime_queries.MOST_EXTENSIONS],
        more_extensions=len(extensions) > uptime_queries.MOST_EXTENSIONS,
        why=WHY,
        rules=extension_rules,
        at=now(),
    )


def _share(total: uptime_queries.Sum) -> str:
    """Format the uptime as a percentage rounded down to two decimals; empty if nothing was measured."""
    if total.since is None or total.seen_at is None or total.seen_at <= total.since:
        return ""
    whole = (total.seen_at - total.since) // timedelta(seconds=1)
    served = max(whole - total.seconds, 0) * 10000 // max(whole, 1)
    return f"{served // 100}.{served % 100:02d}%"
