"""Run the data checks directly, since `doctor.examine` skips them on a database not created by migrations."""

from __future__ import annotations

from flask import current_app

from micro_projects import registry
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db

SHORT_CUTS = ("without a motion of the council", "has no printable sheet", "lacks the holidays")
"""Expected findings for tests that skip sessions, printing or next year's calendar."""


def findings() -> list[str]:
    """Run every package's data checks and return the messages, except those in `SHORT_CUTS`."""
    db.session.rollback()
    sign_due(current_app._get_current_object())
    db.session.rollback()
    checks = [check for module in registry.modules("integrity") for check in module.CHECKS]
    messages = [finding.what for check in checks for finding in check()]
    return [message for message in messages if not any(cut in message for cut in SHORT_CUTS)]
