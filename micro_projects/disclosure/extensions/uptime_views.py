"""The public uptime page."""

from __future__ import annotations

from datetime import timedelta

from flask import render_template

from micro_projects.disclosure.blueprint import bp
from micro_projects.disclosure.extensions import rules, uptime_queries
from micro_projects.disclosure.extensions.actions import WHY
from micro_projects.web.access import allow
from micro_projects.web.context import now


@bp.get("/uptime")
@allow("uptime.read")
def uptime() -> str:
    total = uptime_queries.total()
    outages = uptime_queries.outages()
    extensions = uptime_queries.extensions(uptime_queries.MOST_EXTENSIONS + 1)
    return render_template(
        "disclosure/uptime.html",
        total=total,
        share=_format_uptime_percent(total),
        gaps=outages,
        times=len(outages) if len(outages) < uptime_queries.MOST_OUTAGES else uptime_queries.times_down(),
        extensions=extensions[: uptime_queries.MOST_EXTENSIONS],
        more_extensions=len(extensions) > uptime_queries.MOST_EXTENSIONS,
        why=WHY,
        rules=rules,
        at=now(),
    )


def _format_uptime_percent(total: uptime_queries.UptimeTotals) -> str:
    """Format the uptime as a percentage rounded down to two decimals; empty if nothing was measured."""
    if total.since is None or total.seen_at is None or total.seen_at <= total.since:
        return ""
    total_seconds = (total.seen_at - total.since) // timedelta(seconds=1)
    basis_points = max(total_seconds - total.seconds, 0) * 10000 // max(total_seconds, 1)
    return f"{basis_points // 100}.{basis_points % 100:02d}%"
