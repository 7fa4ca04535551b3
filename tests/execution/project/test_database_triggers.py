"""Triggers enforce invariants 2, 8 and 9 and steps X4–X7 against direct SQL."""

from __future__ import annotations

import pytest

from builders.projects import Works, credit
from micro_projects.extensions import db
from support.plain_sql import assert_sql_rejected, sql

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


PAY = (
    "INSERT INTO posting (cycle_id, number, debit_id, credit_id, amount, act, subject_id, voucher_id, at) "
    "SELECT d.cycle_id, 999, d.id, c.id, :amount, 'pay', d.owner_id, :voucher, '2026-04-20 01:00:00' "
    "FROM ledger_account d JOIN ledger_account c ON c.owner_id = d.owner_id "
    "WHERE d.kind = :debit AND c.kind = 'contracted' AND d.owner_id = :project"
)


def test_payment_posting_requires_released_request(works: Works) -> None:
    works.to_execution().paid("advance", 1_000).verified(1)
    works.requested("milestone", 3_000, 1)
    project = works.project.id
    assert_sql_rejected("posting_ordered", PAY, amount=1, voucher=None, debit="paid", project=project)
    assert_sql_rejected("posting_ordered", PAY, amount=300_000, voucher=2, debit="paid", project=project)
    assert_sql_rejected("uq_posting|UNIQUE", PAY, amount=100_000, voucher=1, debit="paid", project=project)


def test_payment_requires_three_distinct_people(works: Works) -> None:
    works.to_execution().verified(1).requested("milestone", 3_000, 1)
    assert_sql_rejected("verifier", "UPDATE payment_request SET verified_by = requested_by")
    assert_sql_rejected("three_people", "UPDATE payment_request SET released_by = 1")
    sql("UPDATE payment_request SET verified_by = 1")
    assert_sql_rejected("three_people", "UPDATE payment_request SET released_by = verified_by")
    assert_sql_rejected("three_people", "UPDATE payment_request SET released_by = requested_by")
    assert_sql_rejected("payment_request_steps", "UPDATE payment_request SET state = 'released'")
    sql("UPDATE payment_request SET state = 'verified'")
    assert_sql_rejected("released", "UPDATE payment_request SET state = 'released'")
    assert_sql_rejected("payment_request_fixed", "UPDATE payment_request SET amount = amount + 1")


def test_payment_exceeding_contract_is_rejected(works: Works) -> None:
    works.to_execution()
    works.requested("advance", 4_000)
    db.session.rollback()
    sql(
        "INSERT INTO payment_request (project_id, contract_id, number, kind, amount, withheld, invoice_number, "
        "invoice_issuer, requested_by, requested_at, due_at, verified_by, released_by, state, state_since) "
        "SELECT project_id, contract_id, 9, 'advance', 1700000, 0, 'N9', invoice_issuer, requested_by, requested_at, due_at, "
        "NULL, NULL, 'requested', requested_at FROM payment_request"
    )
    sql("UPDATE payment_request SET verified_by = 1, state = 'verified' WHERE number = 9")
    sql(  # what a delay can cost is no longer kept back once the council ended the project
        "INSERT INTO termination (project_id, reason, fault, proposed_by, proposed_at, carried) "
        "SELECT project_id, 'x', 'nobody', requested_by, requested_at, TRUE FROM payment_request WHERE number = 1"
    )
    assert_sql_rejected(
        "payment_request_within",
        "UPDATE payment_request SET released_by = 2, state = 'released' WHERE number = 9",
    )


def test_payment_for_unverified_milestone_is_rejected(works: Works) -> None:
    works.to_execution().verified(1)
    works.requested("milestone", 3_000, 1)
    milestone = "UPDATE payment_request SET milestone_id = (SELECT id FROM milestone WHERE number = 2), verified_by = 1"
    sql(milestone)
    sql("UPDATE payment_request SET state = 'verified'")
    assert_sql_rejected(
        "payment_request_milestone", "UPDATE payment_request SET released_by = 2, state = 'released'"
    )


def test_invoice_number_is_unique_and_immutable(works: Works) -> None:
    works.to_execution()
    works.requested("advance", 1_000, invoice="A")
    works.requested("advance", 1_000, invoice="B")
    assert_sql_rejected("payment_request_fixed", "UPDATE payment_request SET invoice_number = 'A'")
    assert_sql_rejected(
        "UNIQUE|uq_payment_request_invoice",
        "INSERT INTO payment_request (project_id, contract_id, number, kind, amount, withheld, invoice_number, "
        "invoice_issuer, requested_by, requested_at, due_at, state, state_since) SELECT project_id, contract_id, 9, "
        "kind, 1, 0, invoice_number, invoice_issuer, requested_by, requested_at, due_at, 'requested', requested_at "
        "FROM payment_request WHERE number = 1",
    )


def test_invoice_requires_contractor_issuer_and_normalized_number(works: Works) -> None:
    works.to_execution().requested("advance", 1_000, invoice="A")
    another = (
        "INSERT INTO payment_request (project_id, contract_id, number, kind, amount, withheld, invoice_number, "
        "invoice_issuer, requested_by, requested_at, due_at, state, state_since) SELECT project_id, contract_id, 9, "
        "kind, 1, 0, :number, :issuer, requested_by, requested_at, due_at, 'requested', requested_at "
        "FROM payment_request"
    )
    own = credit(1)
    assert_sql_rejected("payment_request_issuer", another, number="B", issuer=credit(2))
    assert_sql_rejected("invoice", another, number="a", issuer=own)
    assert_sql_rejected("invoice", another, number="A 1", issuer=own)
    before = another.replace("state_since)", "state_since, used_before)").replace(
        "'requested', requested_at FROM", "'requested', requested_at, TRUE FROM"
    )
    assert_sql_rejected("payment_request_used_before", before, number="C", issuer=own)
    sql(another, number="B", issuer=own)


def test_reversal_requires_two_people_and_full_amount(works: Works) -> None:
    works.to_execution().verified(1).paid("milestone", 3_000, 1).requested("advance", 1_000)
    assert_sql_rejected(
        "payment_request_fixed", "UPDATE payment_request SET released_by = 999 WHERE number = 1"
    )
    back = "UPDATE payment_request SET state = 'reversed' WHERE number = 1"
    assert_sql_rejected("payment_request_reversed", back)
    say = (
        "INSERT INTO payment_reversal (request_id, cause, reason, proposed_by, proposed_at, decided_by, decided_at, "
        "confirmed) SELECT id, 'bank', 'x', released_by, released_at, {by}, {at}, {so} FROM payment_request "
        "WHERE number = {number}"
    )
    assert_sql_rejected(
        "payment_reversal_starts", say.format(by="verified_by", at="released_at", so="TRUE", number=1)
    )
    assert_sql_rejected("payment_reversal_starts", say.format(by="NULL", at="NULL", so="NULL", number=2))
    sql(say.format(by="NULL", at="NULL", so="NULL", number=1))
    assert_sql_rejected(
        "UNIQUE|uq_payment_reversal_once", say.format(by="NULL", at="NULL", so="NULL", number=1)
    )
    assert_sql_rejected("payment_request_reversed", back)
    decide = "UPDATE payment_reversal SET confirmed = TRUE, decided_at = proposed_at, decided_by = {by}"
    assert_sql_rejected("two_people", decide.format(by="proposed_by"))
    assert_sql_rejected("payment_reversal_fixed", "UPDATE payment_reversal SET reason = 'y'")
    sql(decide.format(by="(SELECT verified_by FROM payment_request WHERE number = 1)"))
    assert_sql_rejected("payment_reversal_fixed", "UPDATE payment_reversal SET confirmed = FALSE")
    take = PAY.replace("'pay'", "'reverse'").replace("c.kind = 'contracted'", "c.kind = :credit")
    known = {"voucher": 1, "debit": "contracted", "project": works.project.id}
    assert_sql_rejected("posting_reversed", take, amount=291_000, credit="paid", **known)
    sql(back)
    assert_sql_rejected("posting_reversed", take, amount=300_000, credit="paid", **known)
    assert_sql_rejected(
        "posting_reversed", take, amount=291_000, credit="paid", **known | {"debit": "retention"}
    )
    sql(take, amount=291_000, credit="paid", **known)
    assert_sql_rejected(
        "uq_posting|UNIQUE", take.replace("999", "998"), amount=291_000, credit="paid", **known
    )


def test_suspension_requires_reason_and_signed_dates_are_immutable(works: Works) -> None:
    works.to_execution()
    assert_sql_rejected("project_suspended_because", "UPDATE project SET state = 'suspended'")
    assert_sql_rejected("contract_fixed", "UPDATE contract SET ends_on = '2027-01-01'")
    assert_sql_rejected("milestone_fixed", "UPDATE milestone SET due_on = '2027-01-01'")
    sql(
        "INSERT INTO project_pause (project_id, reason, by_id, at, until_on) "
        "SELECT project_id, 'x', by_id, at, ends_on FROM contract"
    )
    sql("UPDATE project SET state = 'suspended'")
    assert_sql_rejected("project_resumed_because", "UPDATE project SET state = 'executing'")
    assert_sql_rejected("project_pause_fixed", "UPDATE project_pause SET reason = 'y'")
    assert_sql_rejected("project_pause_no_delete", "DELETE FROM project_pause")


def test_advance_debt_requires_ended_contract_and_cannot_exceed_paid(works: Works) -> None:
    works.to_execution().paid("advance", 4_000)
    owe = (
        "INSERT INTO advance_owed (contract_id, project_id, amount, since, due_at) "
        "SELECT id, project_id, :amount, at, at FROM contract"
    )
    assert_sql_rejected("advance_owed_paid", owe, amount=1)
    works.replaced()  # owes all of it: nothing was verified
    assert_sql_rejected("advance_owed_paid", owe, amount=400_001)
    assert_sql_rejected("advance_owed_fixed", "UPDATE advance_owed SET amount = 1")
    assert_sql_rejected("returned", "UPDATE advance_owed SET returned_at = since")
    assert_sql_rejected("advance_owed_no_delete", "DELETE FROM advance_owed")


def test_submitted_evidence_is_immutable(works: Works) -> None:
    works.to_execution().delivered(1)
    sql(
        "INSERT INTO file (token, place_id, path, by_id, media, size, sha256, alt, public, uploaded_at) "
        "SELECT 't', s.place_id, s.path, e.by_id, 'application/pdf', 1, :sha, 'x', TRUE, e.at "
        "FROM evidence e JOIN milestone m ON m.id = e.milestone_id JOIN subject s ON s.id = m.project_id",
        sha=b"x",
    )
    sql(
        "INSERT INTO evidence_file (file_id, milestone_id, evidence_id) "
        "SELECT f.id, e.milestone_id, e.id FROM file f, evidence e WHERE f.token = 't'"
    )
    assert_sql_rejected("evidence_file_fixed", "UPDATE evidence_file SET withdrawn_at = '2026-05-01'")
    assert_sql_rejected("evidence_file_no_delete", "DELETE FROM evidence_file")


def test_milestone_needs_distinct_submitter_inspector_and_verifier(works: Works) -> None:
    works.to_execution().delivered(1)
    assert_sql_rejected("inspector", "UPDATE milestone SET inspected_by = delivered_by WHERE number = 1")
    works.inspected(1)
    assert_sql_rejected("verifier", "UPDATE milestone SET verified_by = inspected_by WHERE number = 1")
    assert_sql_rejected("three_people", "UPDATE milestone SET state = 'verified' WHERE number = 1")
    assert_sql_rejected("milestone_steps", "UPDATE milestone SET state = 'verified' WHERE number = 2")


def test_milestone_weight_and_title_are_immutable(works: Works) -> None:
    works.to_execution().verified(1)
    assert_sql_rejected("milestone_fixed", "UPDATE milestone SET weight = 99 WHERE number = 2")
    assert_sql_rejected("milestone_fixed", "UPDATE milestone SET title = 'x' WHERE number = 1")


def test_invalid_project_transitions_are_rejected(works: Works) -> None:
    works.born().registered().procuring().quoted()
    assert_sql_rejected("project_on_screen", "UPDATE project SET state = 'settled'")
    assert_sql_rejected("project_e1|project_weights", "UPDATE project SET state = 'contracted'")
    assert_sql_rejected("project_resolved", "UPDATE project SET approved = approved + 1")
    assert_sql_rejected("project_no_delete", "DELETE FROM project")
    works.awarded()
    assert_sql_rejected("project_weights", "UPDATE project SET state = 'contracted'")
    works.contracted().executing()
    assert_sql_rejected("project_all_verified", "UPDATE project SET state = 'acceptance'")
    assert_sql_rejected("contract_fixed", "UPDATE contract SET amount = amount + 1")
    assert_sql_rejected("contract_fixed", "UPDATE contract SET penalty = 0")
    works.verified(1, 2).accepted()
    assert_sql_rejected("project_e3", "UPDATE project SET state = 'settling'")


def test_contracted_state_is_rejected_before_award_notice_ends(works: Works) -> None:
    from micro_projects.execution.on_screen.procurement import award_actions
    from micro_projects.execution.project import queries
    from micro_projects.web.transactions import begin_write

    works.born().registered().procuring().quoted()
    contractor = queries.contractor_of(works.as_("contractor1").id)
    assert contractor is not None
    with begin_write() as now:
        award_actions.award(works.as_("officer"), works.project, contractor.id, "报价合理", now)
    sql(
        "INSERT INTO contract (project_id, contractor_id, award_id, number, amount, advance, retention, penalty, "
        "penalty_most, signed_on, starts_on, ends_on, by_id, at) SELECT project_id, contractor_id, id, 'x', amount, 0, 300, 5, 500, "
        "'2026-04-01', '2026-04-02', '2026-05-01', by_id, at FROM award"
    )
    sql(
        "INSERT INTO milestone (project_id, contract_id, number, title, evidence, weight, amount, due_on, state, "
        "state_since) SELECT project_id, id, 1, 'x', '', 100, 0, '2026-04-20', 'planned', at FROM contract"
    )
    assert_sql_rejected("project_e1", "UPDATE project SET state = 'contracted'")


def test_supplement_above_project_cap_is_rejected(works: Works) -> None:
    works.to_execution()
    assert_sql_rejected(
        "posting_supplement",
        "INSERT INTO posting (cycle_id, number, debit_id, credit_id, amount, act, subject_id, at) "
        "SELECT d.cycle_id, 999, d.id, c.id, 20000000 - 1800000 + 1, 'supplement', d.owner_id, '2026-04-20' "
        "FROM ledger_account d JOIN ledger_account c ON c.cycle_id = d.cycle_id "
        "WHERE d.kind = 'contracted' AND c.kind = 'variation_reserve'",
    )
