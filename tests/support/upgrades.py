"""Upgrade steps on rows that a test has stored as an earlier release left them."""

from micro_projects.community.audit_trail.upgrade_record import list_unfinished
from micro_projects.extensions import db
from micro_projects.ops import upgrades


def run_upgrade_steps() -> None:
    db.session.rollback()
    upgrades.begin()
    assert (upgrades.finish(), list_unfinished()) == ([], [])
    db.session.rollback()
