"""Reuse of a large compliance report between its pages and readers."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.reports.compliance.queries import ComplianceReport, load_report
from micro_projects.reports.scope import Scope
from micro_projects.supervision.audits import stored_results
from micro_projects.web.i18n.locale import get_wording_key

LIFETIME = timedelta(minutes=5)


def load_recent_report(
    scope: Scope, now: datetime, lifetime: timedelta = LIFETIME
) -> tuple[ComplianceReport, datetime]:
    """Return the report and when it was computed; a small one is always current. Do not change it."""
    return stored_results.load_or_compute(
        ("compliance", scope.place.id, scope.year, get_wording_key()),
        lambda: load_report(scope, now),
        now,
        lifetime,
        is_worth_storing=lambda report: len(report.rows) >= stored_results.FROM_PROJECTS,
    )
