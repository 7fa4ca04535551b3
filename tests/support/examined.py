"""Run the data checks directly, since `doctor.examine` skips them on a database not created by migrations."""

from __future__ import annotations

from flask import current_app

from micro_projects import registry
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db

SHORT_CUTS = ("without a motion of the council", "has no printed sheet", "lacks the holidays")
"""Expected findings for tests that skip sessions, printing or next year's calendar."""


def findings() -> list[str]:
    """Run every package's data checks and return the messages, except those in `SHORT_CUTS`."""
    db.session.rollback()
    sign_due(current_app._get_current_object())
    db.session.rollback()
    checks = [check for module in registry.modules("checks") for check in module.CHECKS]
    said = [one.what for check in checks for one in check()]
    return [what for what in said if not any(cut in what for cut in SHORT_CUTS)]
