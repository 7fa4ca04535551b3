"""Open paper contracts lose a penalty that nobody entered, and notes reach a proposal's new code."""

from __future__ import annotations

import json
from datetime import timedelta

import pytest
import sqlalchemy as sa

from micro_projects.db.engine import create_engine
from micro_projects.ops import migrations
from support.old_rows import AT, old_rows

BEFORE, AFTER = "0114", "0115"
DISTRICT, COUNCIL = 101, 102
ONLINE, ON_PAPER, ON_PAPER_SINCE, ONLINE_SINCE = 1, 2, 3, 4
CONTRACTS = {
    1: (DISTRICT, ON_PAPER, {}),
    2: (COUNCIL, ONLINE, {}),
    3: (DISTRICT, ONLINE_SINCE, {}),
    4: (DISTRICT, ONLINE, {}),
    5: (DISTRICT, ON_PAPER_SINCE, {}),
    6: (COUNCIL, ON_PAPER, {"defect_days": 0}),  # entered from the paper
    7: (COUNCIL, ON_PAPER, {"ended_at": AT}),
    8: (COUNCIL, ON_PAPER, {}),  # settled
    9: (COUNCIL, ON_PAPER, {}),  # its account is agreed
}


@pytest.fixture
def engine(databases, database_kind):
    return create_engine(databases.at_schema(database_kind, BEFORE), poolclass=sa.NullPool)


def read_column(engine, query):
    with engine.connect() as connection:
        return sorted(connection.scalars(sa.text(query)))


@pytest.mark.each_database
def test_only_open_paper_contracts_lose_the_penalty_of_the_rules(engine) -> None:
    with old_rows(engine) as rows:
        rows.put("cycle", id=DISTRICT, pack_json="{}", state="open")
        rows.put("cycle", id=COUNCIL, pack_json='{"small_council":true}', state="open")
        for firm in (ONLINE, ON_PAPER, ON_PAPER_SINCE, ONLINE_SINCE):
            rows.put(
                "contractor",
                id=firm,
                person_id=firm,
                credit_code=str(firm),
                on_paper=firm in (ON_PAPER, ON_PAPER_SINCE),
                kind="company",
            )
        for firm, days, allowed in (
            (ON_PAPER, -1, True),
            (ON_PAPER_SINCE, 1, True),
            (ONLINE_SINCE, 1, False),
        ):
            facts = json.dumps({"contractor": firm, "allowed": allowed})
            rows.put("journal", act="project.set_on_paper", at=AT + timedelta(days=days), facts=facts)
        for n, (cycle_id, firm, more) in CONTRACTS.items():
            rows.put("subject", id=n, kind="project", code=str(n), cycle_id=cycle_id)
            rows.put("contract", id=n, project_id=n, contractor_id=firm, penalty=5, penalty_most=500, **more)
        rows.put("settlement", project_id=8)
        rows.put("settlement_draft", project_id=9, contract_id=9, state="agreed")
        rows.put("settlement_draft", project_id=1, contract_id=1, state="unanswered")
    migrations.upgrade(engine, AFTER)
    assert read_column(engine, "SELECT id FROM contract WHERE penalty + penalty_most = 0") == [1, 2, 3]
    with engine.connect() as connection, pytest.raises(sa.exc.DBAPIError, match="contract_fixed"):
        connection.execute(sa.text("UPDATE contract SET penalty = 0 WHERE id = 4"))


@pytest.mark.each_database
def test_carried_proposals_are_marked_and_a_pending_note_leaves_the_pool(engine) -> None:
    with old_rows(engine) as rows:
        for n, carried_from_id in ((1, None), (2, 1), (3, 2), (4, None), (5, 4)):
            rows.put("subject", id=n, kind="proposal", code=f"P{n}")
            rows.put("proposal", id=n, carried_from_id=carried_from_id, state="lapsed", kind="works")
        rows.put(
            "correction", code="P1", kind="note", subject_id=1, accepted=True, decided_by=2, decided_at=AT
        )
        rows.put("correction", code="P4", kind="title", subject_id=4, decided_at=AT)
        rows.put("correction", code="K1", kind="note", subject_id=4)
    migrations.upgrade(engine, AFTER)
    assert read_column(engine, "SELECT id FROM subject WHERE is_corrected") == [2, 3]
    assert read_column(engine, "SELECT code FROM correction") == ["P1", "P4", "P4"]
