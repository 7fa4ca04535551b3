"""Finished and running projects from before migration 0005 remain usable."""

from __future__ import annotations

from datetime import date, timedelta
from typing import Any

import pytest
import sqlalchemy as sa

from micro_projects.db.engine import create_engine
from micro_projects.extensions import db
from micro_projects.ops import migrations
from micro_projects.supervision.evaluations import answer_box
from support.downgrades import downgrade
from support.old_rows import AT, OldRows, old_rows

pytestmark = pytest.mark.each_database
CLOSED, RECTIFYING, SUSPENDED, PROCURING, EVALUATING = range(11, 16)
AUTHOR, FIRM, SUPERVISOR, OFFICER = range(1, 5)


@pytest.fixture
def database_url(databases: Any, database_kind: str) -> str:
    """An application that stands at 0004."""
    url: str = databases.at_schema(database_kind, "0004")
    engine = create_engine(url, poolclass=sa.NullPool)
    with old_rows(engine) as rows:
        _insert_base_rows(rows)
        _insert_closed_project(rows)
        _insert_active_projects(rows)
    engine.dispose()
    return url


def _insert_base_rows(rows: OldRows) -> None:
    rows.put("place", id=1, level="community", path="QH/")
    for person in range(1, 5):
        rows.put("person", id=person, token=f"p{person}")
        rows.put(
            "roll_entry", id=person, code=f"r{person}", person_id=person, added_at=AT - timedelta(days=9)
        )
    rows.put("subject", id=1, kind="cycle", code="QH-2026", path="QH/", cycle_id=1)
    rows.put("cycle", id=1, year=2026, pack_json='{"notice_days":{"E1":3},"solved":6000}', state="open")
    states = ("closed", "rectifying", "suspended", "procuring", "evaluating")
    for project, state in enumerate(states, CLOSED):
        rows.put("subject", id=project + 10, kind="proposal", code=f"QH-{project}", path="QH/", cycle_id=1)
        rows.put("proposal", id=project + 10, author_id=AUTHOR, state="approved")
        rows.put("subject", id=project, kind="project", code=f"QH-{project}", path="QH/", cycle_id=1)
        rows.put("project", id=project, proposal_id=project + 10, state=state, state_since=AT, kind="goods")
    rows.put("contractor", id=1, person_id=FIRM, credit_code="C1", name="甲")


def _insert_closed_project(rows: OldRows) -> None:
    opened = {"opened_at": AT, "method": "several", "project_id": CLOSED}
    rows.put("procurement", id=1, **opened)
    rows.put("quotation", id=1, amount=500)
    for award, fallen in ((1, AT), (2, None)):  # the same quotation was chosen again
        rows.put("award", id=award, project_id=CLOSED, amount=500, cancelled_at=fallen)
    ends = {"starts_on": date(2026, 3, 2), "ends_on": date(2026, 4, 6)}
    rows.put("contract", id=1, project_id=CLOSED, award_id=2, amount=500, **ends)
    people = {"delivered_by": FIRM, "inspected_by": SUPERVISOR, "verified_by": OFFICER}
    rows.put("milestone", id=1, project_id=CLOSED, due_on=date(2026, 4, 6), state="verified", **people)
    rows.put("variation", project_id=CLOSED, days=5, state="effective")
    rows.put("file", id=1, media="application/pdf", by_id=FIRM)
    rows.put("evidence", id=1, by_id=FIRM, text="做好了", file_id=1)
    for number, invoice in ((1, "ab 01"), (2, "AB01")):
        about = {"invoice_number": invoice, "invoice_issuer": "C1", "kind": "advance", "requested_by": FIRM}
        rows.put(
            "payment_request",
            project_id=CLOSED,
            number=number,
            amount=9,
            withheld=0,
            state="requested",
            **about,
        )
    rows.put(
        "evaluation",
        id=1,
        project_id=CLOSED,
        closes_at=AT + timedelta(days=1),
        closed_at=AT,
        answers=2,
        yes=2,
        satisfaction=9,
    )
    for entry, mark in ((1, 5), (3, 4)):
        rows.put("evaluation_answer", evaluation_id=1, entry_id=entry, solved=True, satisfaction=mark)
    rows.put("log", id=1)
    log_fields = {"log_id": 1, "subject_kind": "cycle", "subject_id": 1}
    rows.put(
        "log_entry", index=0, kind="money.month", sentence_facts='{"month":12,"year":2025}', **log_fields
    )


def _insert_active_projects(rows: OldRows) -> None:
    failed = {"failed_at": AT, "failed_text": "扶手松动", "requested_by": FIRM}
    rows.put("acceptance", id=1, project_id=RECTIFYING, **failed)
    rows.put("check_item", id=1, number=1, text="扶手", passed=False)
    rows.put("check_item", id=2, number=2, text="地面", passed=True)
    rows.put(
        "journal", person_id=SUPERVISOR, act="project.rectify", subject_kind="project", subject_id=RECTIFYING
    )
    rows.put("project_wait", project_id=RECTIFYING, what="rectify", ref_id=0, holder="contractor")
    log_fields = {"log_id": 1, "subject_kind": "project", "subject_id": SUSPENDED}
    rows.put("log_entry", index=1, kind="project.suspend", sentence_facts='{"reason":"台风"}', **log_fields)
    invited = {"project_id": PROCURING, "method": "several", "opens_at": AT + timedelta(days=9)}
    rows.put("procurement", id=2, **invited)
    rows.put("quotation", id=2, procurement_id=2, amount=700, text="包安装")
    rows.put("evaluation", id=2, project_id=EVALUATING, closes_at=AT + timedelta(days=9))
    rows.put("evaluation_answer", evaluation_id=2, entry_id=3, solved=False, satisfaction=1)


def test_projects_from_schema_0004_are_readable_after_upgrade(inside: Any) -> None:
    migrations.upgrade(db.engine)
    check_work_and_payments()
    check_quotations()
    check_acceptances()
    check_evaluations()
    db.session.remove()  # PostgreSQL waits for whoever still reads
    with pytest.raises(RuntimeError, match="Sealed answers"):
        downgrade(db.engine, "0004")
    migrations.upgrade(db.engine)
    check_evaluations()
    answer_box.empty_box(2)  # as closing the evaluation does
    db.session.commit()
    db.session.remove()
    downgrade(db.engine, "0004")  # the only full downgrade with rows
    migrations.upgrade(db.engine)
    check_work_and_payments()
    check_evaluations()


def check_work_and_payments() -> None:
    from micro_projects.execution.money.funds.statement import closing_queries
    from micro_projects.execution.on_screen.milestones import queries as milestone_queries
    from micro_projects.execution.on_screen.milestones.models import Milestone
    from micro_projects.execution.on_screen.payments.models import PaymentRequest
    from micro_projects.execution.project import queries

    [evidence] = milestone_queries.history(1)
    assert [attachment.file.id for attachment in evidence.files] == [1]
    contract, milestone = queries.contract(CLOSED), db.session.get_one(Milestone, 1)
    assert contract is not None
    assert (contract.penalty, contract.planned_on) == (0, date(2026, 4, 1))
    assert milestone.planned_on == date(2026, 4, 1)
    invoices = db.session.scalars(sa.select(PaymentRequest.invoice_number).order_by(PaymentRequest.id))
    assert list(invoices) == ["AB01-2", "AB01"]
    [month] = closing_queries.closings(1)
    assert month.closing.ends_at.isoformat() == "2025-12-31T16:00:00+00:00"


def check_quotations() -> None:
    """Opened ones stay; one that waits is sealed, and only the invitation's key reads it."""
    from micro_projects.execution.on_screen.procurement import queries as procurement_queries
    from micro_projects.execution.on_screen.procurement import sealing as procurement_sealing
    from micro_projects.execution.on_screen.procurement.models import Procurement, Quotation

    opened = db.session.get_one(Quotation, 1)
    assert (opened.amount and opened.amount.fen, opened.days) == (500, None)
    [(waits, _)] = procurement_queries.sealed(2)
    key = procurement_sealing.pairs().private(db.session.get_one(Procurement, 2).public_key)
    assert waits.amount is None
    assert key is not None
    quoted = procurement_sealing.unseal(key, waits.sealed or b"", waits.receipt)
    assert quoted is not None
    assert (quoted.fen, quoted.text, quoted.contractor) == (700, "包安装", "C1")


def check_acceptances() -> None:
    """What failed is to be mended item by item; what stands still says why."""
    from micro_projects.execution.on_screen.acceptance import queries as acceptance_queries
    from micro_projects.execution.project import queries
    from micro_projects.execution.project.models import ProjectTask

    items = queries.check_items(1)
    assert [item.state for item in items] == ["failed", "passed"]
    assert acceptance_queries.newest_faults([1]) == {1: "扶手松动"}
    waits = db.session.scalars(sa.select(ProjectTask).where(ProjectTask.met_at.is_(None))).all()
    assert [(wait.what, wait.ref_id, wait.title) for wait in waits] == [("rectify", 1, "扶手")]
    pause = queries.pause(SUSPENDED)
    assert pause is not None
    assert pause.reason == "台风"


def check_evaluations() -> None:
    """Nobody's name stands beside an answer any more; who has answered, and everybody else, is still known."""
    from micro_projects.supervision.evaluations import integrity, queries

    assert {column["name"] for column in sa.inspect(db.engine).get_columns("evaluation_answer")} == {
        "id",
        "evaluation_id",
        "drawn",
        "solved",
        "satisfaction",
    }
    [course] = queries.list_rounds(CLOSED)
    evaluation = course.evaluation
    assert evaluation is not None
    assert (
        evaluation.asked,
        evaluation.answers,
        evaluation.yes,
        evaluation.satisfaction,
        evaluation.solved,
    ) == (4, 2, 2, 9, True)
    assert queries.has_answered(2, 3)
    assert {line.person_id for line in queries.list_pending_invitees(2)} == {1, 2, 4}
    assert list(integrity.answers()) == []
