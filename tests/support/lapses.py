"""What an auditor reads about late steps."""

from micro_projects.extensions import db
from micro_projects.supervision.audits.queue.lapse_queries import find_lapses
from micro_projects.supervision.audits.queue.lapses import describe_lapse


def describe_lapses(path, now, *checks):
    """Return the sentences of each of the `checks`."""
    db.session.rollback()
    found = find_lapses([path], now)
    return [[describe_lapse(lapse) for lapse in found[check]] for check in checks]
