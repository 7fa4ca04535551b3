"""Mention a recent outage in log entries that report a missed deadline. Outages do not extend staff deadlines."""

from __future__ import annotations

from datetime import datetime, timedelta

from sqlalchemy import Select, or_, select

from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.extensions import rules
from micro_projects.disclosure.extensions.uptime_models import Outage
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import Sentence, build_message

KINDS = ("overdue", "_late")
"""The suffixes of entry kinds that report a missed deadline."""
AFTER = N_("%(late)s（期限届满前后，系统从%(since)s到%(until)s无法访问。）")
DURING = N_("%(late)s（期限届满前后，系统从%(since)s起无法访问。）")


def outage_before(now: datetime) -> Outage | None:
    """Return the outage that took most of the 24 hours before `now`, or None if none took 15 minutes."""
    since = now - timedelta(days=1)
    recent = db.session.scalars(*_select_outage_before(since))
    overlaps = {
        candidate: rules.taken(candidate.starts_at, candidate.ends_at or now, since, now)
        for candidate in recent
    }
    outage = max(overlaps, key=overlaps.__getitem__, default=None)
    return outage if outage and overlaps[outage] >= rules.COUNTS_ON_LAST_DAY else None


@built_once
def _select_outage_before(since: datetime) -> Select[Outage]:
    return select(Outage).where(or_(Outage.ends_at > since, Outage.ends_at.is_(None)))


def with_outage(late: Sentence, outage: Outage | None) -> Sentence:
    """Return the missed-deadline message `late` with a note about `outage`, or unchanged if that is None."""
    if outage is None:
        return late
    began = {"moment": outage.starts_at.isoformat()}
    if outage.ends_at is None:
        return build_message(DURING, late=late, since=began)
    return build_message(AFTER, late=late, since=began, until={"moment": outage.ends_at.isoformat()})
