"""The integrity checks pass a completed project and report each corruption."""

from __future__ import annotations

import pytest
import sqlalchemy as sa

from builders.projects import Works
from micro_projects import registry
from micro_projects.db.triggers import TRIGGERS
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def run_integrity_checks() -> list[Finding]:
    """What every package's checks find; the maker carries the council's motions itself, without a session, and prints nothing."""
    found = [f for module in registry.modules("integrity") for check in module.CHECKS for f in check()]
    return [f for f in found if f.check != "7 council votes" and "no printable sheet" not in f.what]


def check_after_corruption(*statements: str) -> list[str]:
    """What is found once somebody with the database in their hands took the guards away and wrote."""
    db.session.rollback()
    for name in TRIGGERS:
        db.session.execute(sa.text(f"DROP TRIGGER IF EXISTS {name}"))
    db.session.execute(sa.text("DROP INDEX uq_payment_request_invoice"))
    db.session.execute(sa.text("PRAGMA ignore_check_constraints = ON"))
    for statement in statements:
        assert db.session.execute(sa.text(statement)).rowcount > 0, statement  # type: ignore[attr-defined]
    found = [f.what for f in run_integrity_checks()]
    db.session.rollback()
    db.session.execute(sa.text("PRAGMA ignore_check_constraints = OFF"))
    return found


def test_doctor_passes_closed_project_and_reports_each_corruption(works: Works) -> None:
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1)
    works.verified(2).accepted().paid("milestone", 7_000, 2).settled()
    works.evaluating().answered(9, 3)
    works.pass_days(16)
    assert works.project.state == "closed"
    assert run_integrity_checks() == []
    for expected, statement in (
        ("account pool holds", "UPDATE ledger_account SET balance = balance + 1 WHERE kind = 'pool'"),
        ("its postings add up to", "UPDATE posting SET amount = amount + 1 WHERE act = 'settle'"),
        ("public log or differs", "UPDATE posting SET amount = amount + 1 WHERE act = 'contract'"),
        ("previous posting is missing", "DELETE FROM posting WHERE number = 2"),
        ("not a permitted transfer", "UPDATE posting SET act = 'gift' WHERE act = 'pay'"),
        (
            "verified and released by three people",
            "UPDATE payment_request SET released_by = verified_by WHERE number = 2",
        ),
        ("used more than once", "UPDATE payment_request SET invoice_number = 'x'"),
        ("released amount differs", "UPDATE payment_request SET amount = amount + 1 WHERE number = 1"),
        ("without a released request", "UPDATE payment_request SET state = 'returned' WHERE number = 1"),
        (
            "inspected and verified by three",
            "UPDATE milestone SET verified_by = inspected_by WHERE number = 1",
        ),
        ("not co-signed by another", "UPDATE acceptance SET cosigned_by = NULL"),
        ("weights", "UPDATE milestone SET weight = weight - 1 WHERE number = 1"),
        ("payment plan exceeds", "UPDATE milestone SET amount = amount + 500000 WHERE number = 1"),
        ("differ from the approved amount", "UPDATE project SET approved = approved + 1"),
        ("exceeds its cap", "UPDATE project SET cap = approved - 1"),
        ("notice took effect", "UPDATE notice_subject SET released_at = NULL"),
        ("differ from its answers", "UPDATE evaluation SET yes = yes + 1"),
    ):
        found = check_after_corruption(statement)
        assert any(expected in what for what in found), (expected, found)
    assert run_integrity_checks() == []
