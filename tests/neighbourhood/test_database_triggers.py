"""Triggers protect the closing and text of service requests, and holds for defects, from direct SQL."""

from __future__ import annotations

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DBAPIError

from builders.service_requests import ServiceRequestScenario
from micro_projects.extensions import db

pytestmark = pytest.mark.each_database


def sql(statement: str, **values: object) -> None:
    db.session.rollback()
    try:
        db.session.execute(sa.text(statement), values)
        db.session.commit()
    finally:
        db.session.rollback()


def assert_rejected(constraint: str, statement: str, **values: object) -> None:
    with pytest.raises(DBAPIError, match=constraint):
        sql(statement, **values)


TURN = (
    "INSERT INTO matter_turn (matter_id, act, office, by_id, helper_id, text, at) "
    "VALUES (:matter, :act, 'worker', :by, :helper, '', '2026-06-01 01:00:00')"
)


def test_database_lets_only_reporter_confirm_service_request(in_use: ServiceRequestScenario) -> None:
    service_request = in_use.report()
    reporter, contractor = service_request.reporter_id, in_use.as_("contractor1").id
    assert_rejected("matter_answered", "UPDATE matter SET state = 'answered'")
    assert_rejected(
        "matter_turn_reporter", TURN, matter=service_request.id, act="answer", by=reporter, helper=None
    )
    in_use.answer(service_request, "contractor1")
    assert_rejected("matter_answered", "UPDATE matter SET state = 'solved'")
    for by in (contractor, None):
        assert_rejected(
            "matter_turn_reporter", TURN, matter=service_request.id, act="confirm", by=by, helper=None
        )
    assert_rejected(
        "matter_turn_reporter", TURN, matter=service_request.id, act="confirm", by=reporter, helper=contractor
    )
    sql(TURN, matter=service_request.id, act="confirm", by=reporter, helper=None)
    sql("UPDATE matter SET state = 'solved'")
    assert_rejected("matter_steps", "UPDATE matter SET state = 'silent'")


def test_database_rejects_deleting_or_rewriting_service_request(in_use: ServiceRequestScenario) -> None:
    in_use.report()
    assert_rejected("matter_turn_fixed", "UPDATE matter_turn SET text = 'x'")
    assert_rejected("matter_turn_no_delete", "DELETE FROM matter_turn")
    assert_rejected("matter_no_delete", "DELETE FROM matter")
    assert_rejected("matter_fixed", "UPDATE matter SET kind = 'concern'")
    assert_rejected("due", "UPDATE matter SET due_at = NULL")
    assert_rejected("firm", "UPDATE matter SET firm_id = NULL")
    assert_rejected("reopened", "UPDATE matter SET reopened = 3")
    assert_rejected("helper", "UPDATE matter SET helper_id = reporter_id")


def test_database_rejects_merge_without_valid_target_request(in_use: ServiceRequestScenario) -> None:
    in_use.report()
    assert_rejected("matter_same", "UPDATE matter SET joined_id = id")
    assert_rejected("joined", "UPDATE matter SET state = 'joined'")


def test_database_rejects_retention_payout_with_open_defect(in_use: ServiceRequestScenario) -> None:
    in_use.settled().report()
    assert_rejected(
        "posting_defect",
        "INSERT INTO posting (cycle_id, number, debit_id, credit_id, amount, act, subject_id, voucher_id, at) "
        "SELECT d.cycle_id, 999, d.id, c.id, 1, 'release_retention', d.owner_id, 1, '2027-09-01 01:00:00' "
        "FROM ledger_account d JOIN ledger_account c ON c.owner_id = d.owner_id "
        "WHERE d.kind = 'paid' AND c.kind = 'retention' AND d.owner_id = :project",
        project=in_use.project.id,
    )
