"""Reuse of a large compliance report between its pages and readers."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import NamedTuple

from flask import current_app
from sqlalchemy import func, select

from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.masks.queries import select_cache_stamp
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.extensions import db
from micro_projects.reports.compliance.queries import ComplianceReport, load_report
from micro_projects.reports.scope import Scope
from micro_projects.web.i18n.locale import get_wording_key

LIFETIME = timedelta(minutes=5)
LARGE_REPORT = 200
"""A report with fewer projects is computed for every request."""


class DatedReport(NamedTuple):
    """A report and when it was computed."""

    report: ComplianceReport
    at: datetime


def load_recent_report(scope: Scope, now: datetime) -> DatedReport:
    """Return the report, from this process's cache if it is large and recent. Do not change it."""
    stamp = _read_stamp()
    stored: dict[tuple[object, ...], DatedReport] = current_app.extensions.get("compliance_reports", {})
    valid = {
        key: kept for key, kept in stored.items() if key[0] == stamp and kept.at <= now < kept.at + LIFETIME
    }
    key = (stamp, scope.place.id, scope.year, get_wording_key())
    if key in valid:
        return valid[key]
    computed = DatedReport(load_report(scope, now), now)
    if len(computed.report.rows) >= LARGE_REPORT:
        current_app.extensions["compliance_reports"] = valid | {
            key: computed
        }  # replaced, as threads share it
    return computed


def _read_stamp() -> tuple[object, ...]:
    """Return values that change when any process hides, redacts, restores or corrects something."""
    corrections = select(func.count()).where(Correction.accepted.is_(True)).scalar_subquery()
    superseding = select(func.count()).where(LogEntry.supersedes.is_not(None)).scalar_subquery()
    withdrawn = select(func.count(ImportedProject.withdrawn_at)).scalar_subquery()
    return tuple(db.session.execute(select(corrections, superseding, withdrawn, *select_cache_stamp())).one())
