"""Staff's health page, and the endpoint that Prometheus scrapes."""

from __future__ import annotations

from hmac import compare_digest

from flask import Response, abort, current_app, render_template, request

from micro_projects import __version__
from micro_projects.monitoring import health
from micro_projects.monitoring.blueprint import bp
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor


@bp.get("/admin/health")
@allow("monitoring.read_health")
def show_health() -> str:
    readings = health.check_health(current_app.extensions["settings"])
    return render_template(
        "monitoring/health.html",
        readings=sorted(readings, key=lambda reading: not reading.failed),
        labels=health.LABELS,
        remedies=health.REMEDIES,
        version=__version__,
        is_admin="admin" in get_actor().roles,
    )


@bp.get("/metrics")
@allow("monitoring.read")
def show_metrics() -> Response:
    """Send the metrics to the bearer of METRICS_TOKEN; without that setting there is no such page."""
    token = current_app.extensions["settings"].metrics_token
    if not token:
        abort(404)
    if not compare_digest(request.headers.get("Authorization", "").encode(), f"Bearer {token}".encode()):
        return Response("a bearer token is required\n", 401, {"WWW-Authenticate": "Bearer"}, "text/plain")
    from micro_projects.monitoring.metrics import render_metrics

    return Response(render_metrics(), content_type="text/plain; version=0.0.4; charset=utf-8")
