"""Triggers protect acceptance, final accounts, termination and repairs from direct SQL."""

from __future__ import annotations

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DBAPIError

from builders.projects import SUPERVISOR, Works
from micro_projects.execution.on_screen.acceptance import feedback_actions as acceptance_feedback_actions
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.settlement import reply_actions as settlement_reply_actions
from micro_projects.execution.project.termination import termination_actions
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write

pytestmark = [
    pytest.mark.founded,
    pytest.mark.each_database,
    pytest.mark.integration,
]


def sql(statement: str, **values: object) -> None:
    db.session.rollback()
    try:
        db.session.execute(sa.text(statement), values)
        db.session.commit()
    finally:
        db.session.rollback()


def refused(trigger: str, statement: str, **values: object) -> None:
    with pytest.raises(DBAPIError, match=trigger):
        sql(statement, **values)


TURN = (
    "INSERT INTO check_turn (item_id, kind, text, file_id, by_id, at) "
    "SELECT id, :kind, :text, NULL, :by, :at FROM check_item WHERE number = :item"
)


def test_acceptance_cannot_be_signed_with_incomplete_checklist(works: Works) -> None:
    works.to_execution().verified(1, 2).asked_to_accept().looked_at(1)
    supervisor, contractor_id = works.as_(SUPERVISOR).id, works.as_("contractor1").id
    papers = works.items("passed")[-1]
    at = works.now.strftime("%Y-%m-%d %H:%M:%S")
    refused("acceptance_looked_at", "UPDATE acceptance SET cosigned_by = :by", by=supervisor)
    refused("check_item_steps", "UPDATE check_item SET state = 'answered' WHERE number = 1")
    refused("check_turn_pictured", TURN, item=1, kind="failed", text="松动", by=supervisor, at=at)
    refused("said", TURN, item=papers, kind="failed", text="", by=supervisor, at=at)
    refused("check_turn_apart", TURN, item=1, kind="passed", text="", by=contractor_id, at=at)
    refused("check_item_fixed", "UPDATE check_item SET text = 'x' WHERE number = 1")
    refused("project_handed_over", "UPDATE project SET state = 'accepted'")
    works.failed(1)
    refused("check_turn_no_update", "UPDATE check_turn SET text = 'x'")
    works.rectified()
    refused("cosigner", "UPDATE acceptance SET cosigned_by = requested_by")
    works.accepted()
    refused("acceptance_fixed", "UPDATE acceptance SET maintainer = 'x'")


def test_resident_feedback_is_immutable_and_time_limited(works: Works) -> None:
    works.to_execution()
    at = works.now.strftime("%Y-%m-%d %H:%M:%S")
    insert_sql = (
        "INSERT INTO impression (project_id, author_id, fault, text, file_id, at) "
        "SELECT id, author_id, FALSE, 'x', NULL, :at FROM project"
    )
    refused("impression_heard", insert_sql, at=at)
    works.verified(1, 2).asked_to_accept()
    with begin_write() as now:
        acceptance_feedback_actions.say_impression(
            works.as_("resident10"), works.project, "好用", True, None, now
        )
    refused("impression_no_update", "UPDATE impression SET text = 'x'")
    refused(
        "impression_answer_apart",
        "INSERT INTO impression_answer (impression_id, by_id, text, at) SELECT id, author_id, 'x', at FROM impression",
    )


def test_settlement_requires_resolved_contractor_reply(works: Works) -> None:
    works.to_execution().paid("advance", 4_000).verified(1, 2).accepted()
    works.pass_days(14)
    close = (
        "INSERT INTO settlement (project_id, contracted, supplements, paid, retention, penalty, remainder, text, "
        "by_id, at) SELECT project_id, 0, 0, 0, 0, 0, 0, 'x', :by, due_at FROM settlement_draft"
    )
    finance = works.as_("finance").id
    refused("settlement_replied", close, by=finance)
    with begin_write() as now:
        settlement_reply_actions.dispute(
            works.as_("contractor1"), works.project, {"other": "少算了运费"}, now
        )
    refused("settlement_replied", close, by=finance)
    refused("answerer", "UPDATE settlement_draft SET answered_by = replied_by")
    refused("settlement_draft_steps", "UPDATE settlement_draft SET state = 'agreed'")
    refused("settlement_point_fixed", "UPDATE settlement_point SET text = 'x'")


def test_penalty_posting_cannot_exceed_contract_cap(works: Works) -> None:
    works.to_execution()
    take = (
        "INSERT INTO posting (cycle_id, number, debit_id, credit_id, amount, act, subject_id, at) "
        "SELECT c.cycle_id, 999, d.id, c.id, :fen, 'penalty', c.owner_id, '2026-04-20' "
        "FROM ledger_account d JOIN ledger_account c ON c.cycle_id = d.cycle_id "
        "WHERE d.kind = 'pool' AND c.kind = 'contracted'"
    )
    refused("posting_penalty", take, fen=800_01)
    sql(take, fen=800_00)
    waive = "INSERT INTO penalty_waiver (project_id, was, stands, reason, by_id, at) SELECT id, 5, :left, :why, 1, born_at FROM project"
    refused("less", waive, left=5, why="x")
    refused("reason", waive, left=1, why="")


def test_termination_cannot_be_carried_before_contractor_hearing(works: Works) -> None:
    works.to_execution()
    with begin_write() as now:
        termination_actions.propose_termination(
            works.as_("worker1"), works.project, "停工", "contractor", now
        )
    refused("heard", "UPDATE termination SET carried = TRUE, carried_at = proposed_at")
    refused("termination_fixed", "UPDATE termination SET fault = 'nobody'")
    refused(
        "fault",
        "INSERT INTO termination (project_id, reason, fault, proposed_by, proposed_at, closed_at) "
        "SELECT project_id, reason, 'x', proposed_by, proposed_at, proposed_at FROM termination",
    )


def test_repair_order_requires_other_contractor_and_enough_retention(works: Works) -> None:
    works.to_execution().verified(1).paid("milestone", 3_000, 1)
    order = (
        "INSERT INTO mending (project_id, defect_id, contractor_id, amount, reason, by_id, at) "
        "SELECT p.id, p.id, c.id, :fen, 'x', 1, p.born_at FROM project p JOIN contractor c ON c.name LIKE :firm"
    )
    refused("mending_by_another", order, fen=1_00, firm="青禾1号%")
    refused("mending_by_another", order, fen=90_01, firm="青禾2号%")
    sql(order, fen=90_00, firm="青禾2号%")


def test_retention_payment_cannot_exceed_own_contracts_retention(works: Works) -> None:
    works.registered().born().to_the_end().pass_days(400)
    works.requested("retention", 300)
    more = {"amount": "amount + 1", "number": "number + 1", "invoice_number": "'B'"}
    names = [column.name for column in PaymentRequest.__table__.columns if column.name != "id"]
    sql(
        f"INSERT INTO payment_request ({', '.join(names)}) "
        f"SELECT {', '.join(more.get(name, name) for name in names)} FROM payment_request WHERE kind = 'retention'"
    )
    worker, finance = works.as_("worker1").id, works.as_("finance").id
    sql(
        "UPDATE payment_request SET state = 'verified', verified_by = :by WHERE kind = 'retention'", by=worker
    )
    release = "UPDATE payment_request SET state = 'released', released_by = :by WHERE amount = :fen"
    refused("payment_request_own_retention", release, by=finance, fen=30_001)
    sql(release, by=finance, fen=30_000)
