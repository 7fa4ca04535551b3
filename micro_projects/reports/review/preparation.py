"""Store what a large district's auditors and reviewers will open, before they do."""

from __future__ import annotations

from itertools import product

from flask import Flask
from sqlalchemy import select

from micro_projects.community.people.models import RoleHolding
from micro_projects.community.people.queries import actor
from micro_projects.extensions import db
from micro_projects.reports.compliance.cache import load_recent_report
from micro_projects.reports.review.glance import is_large
from micro_projects.reports.review.glance_views import choose_grid
from micro_projects.supervision.audits import stored_results
from micro_projects.supervision.audits.flags.audit_trail_queries import outermost
from micro_projects.supervision.audits.flags.period import ALL_TIME
from micro_projects.supervision.audits.queue.leads import load_last_leads
from micro_projects.web.context import now
from micro_projects.web.i18n.locale import LOCALES


def prepare_results(app: Flask) -> bool:
    """Delete this host's outdated results, and store one area's in one language, so that no job waits long.

    Return whether more remain.
    """
    with app.app_context():
        stamp = stored_results.read_stamp()
        stored_results.remove_outdated(stamp)
        planned_for, waiting = app.extensions.get("results_to_prepare", ("", []))
        if planned_for != stamp:
            waiting = list(product(_list_areas(), LOCALES)) if stored_results.is_district_large() else []
            app.extensions["results_to_prepare"] = (stamp, waiting)
    if not waiting:
        return False
    paths, language = waiting.pop(0)  # first, so that a failing search is not repeated on every pass
    with app.app_context(), app.test_request_context(headers={"Accept-Language": language}):
        load_last_leads(None, paths, ALL_TIME, now())
        if (grid := choose_grid(paths)) and is_large(grid.scope):
            load_recent_report(grid.scope, now())
    return bool(waiting)


def _list_areas() -> list[tuple[str, ...]]:
    """Return the paths that each auditor and reviewer sees by default, the widest first."""
    query = select(RoleHolding.person_id, RoleHolding.role).distinct()
    holders = db.session.execute(query.where(RoleHolding.role.in_(("auditor", "district")))).all()
    areas = {
        tuple(sorted(set(outermost(holder.paths(role)))))
        for person_id, role in holders
        if (holder := actor(person_id, now()))
    }
    return sorted(filter(None, areas), key=lambda paths: (len(paths[0]), paths))
