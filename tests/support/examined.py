"""What doctor finds in a test's data: `doctor.examine` stops before the data where no migration made the tables."""

from __future__ import annotations

from flask import current_app

from micro_projects import registry
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db

SHORT_CUTS = ("without a motion of the council", "has no printed sheet", "lacks the holidays")
"""What it rightly says of stories that skip sessions, printing and the next year's calendar."""


def findings() -> list[str]:
    """Of every package's checks, but for what the makers' short cuts explain."""
    db.session.rollback()
    sign_due(current_app._get_current_object())
    db.session.rollback()
    checks = [check for module in registry.modules("checks") for check in module.CHECKS]
    said = [one.what for check in checks for one in check()]
    return [what for what in said if not any(cut in what for cut in SHORT_CUTS)]
