"""Papers of release 2.0.0 get their contracts, and nothing is guessed."""

import pytest
import sqlalchemy as sa

from micro_projects.db.engine import create_engine
from micro_projects.ops import migrations
from support.old_rows import AT, old_rows
from support.one_migration import find_revision

PAPERS = [
    ("contract", "王建", 1),
    ("contract", "王建国", 2),
    ("ending", "王建", 1),
    ("payment", "王建国 ", 2),
    ("payment", "王", None),
    ("change", "", None),
    ("payment", "青禾商店", 3),
    ("refund", "青禾商店有限公司", 3),
    ("delivery", "", None),
]
"""Kind, party and the expected contract."""


@pytest.mark.each_database
def test_only_an_unambiguous_name_gives_a_contract_and_the_logged_marks_are_kept(databases, database_kind):
    revision = find_revision("give_papers_their_contracts")
    engine = create_engine(
        databases.at_schema(database_kind, f"{int(revision) - 1:04}"), poolclass=sa.NullPool
    )
    with old_rows(engine) as rows:
        for number, (kind, party, _deal) in enumerate(PAPERS, 1):
            signed = {
                "entered_by": 1,
                "entered_at": AT,
                "confirmed_by": 2,
                "confirmed_at": AT,
                "day": AT.date(),
            }
            rows.put(
                "paper", id=number, number=number, kind=kind, party=party, withheld=0, penalty=0, **signed
            )
        rows.put("paper_logged_marks", paper_id=4, codes="few_signers repeated")
        for person_id in (1, 2):
            rows.put("person", id=person_id, token=str(person_id))
        rows.put("place", id=1, level="community", path="SQ/")
        rows.put("subject", id=1, kind="project", code="SQ-1", place_id=1)
        rows.put("project", id=1, kind="works", state="contracted", proposal_id=None, author_id=None)
    migrations.upgrade(engine, revision)
    with engine.connect() as connection:
        deals = connection.scalars(sa.text("SELECT deal FROM paper ORDER BY id")).all()
        marks = connection.execute(sa.text("SELECT paper_id, code FROM paper_outcome ORDER BY code")).all()
    assert deals == [deal for _kind, _party, deal in PAPERS]
    assert marks == [(4, "few_signers"), (4, "repeated")]
