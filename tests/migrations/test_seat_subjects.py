"""0142 gives a code for corrections to each seat that already has a published reason."""

import pytest
import sqlalchemy as sa

from micro_projects.db.engine import create_engine
from micro_projects.deliberation.council.seats.rules import format_seat_code
from micro_projects.ops import migrations
from support.downgrades import downgrade
from support.old_rows import old_rows

pytestmark = pytest.mark.each_database


def test_seats_with_a_reason_get_one_subject(databases, database_kind):
    engine = create_engine(databases.at_schema(database_kind, "0140"), poolclass=sa.NullPool)
    with old_rows(engine) as rows:
        rows.put("place", id=1, code="SQ", path="/SQ/", level="district")
        for number in (1, 2, 3):
            rows.put("council_seat", id=number, number=number, kind="group")
        for seat_id, left_why in ((1, "resigned"), (2, "")):
            rows.put(
                "council_member", holding_id=seat_id, seat_id=seat_id, chosen="elected", left_why=left_why
            )
        rows.put("by_election", seat_id=3, how="elected", state="void", reason="场地停电。")
    migrations.upgrade(engine, "0142")
    downgrade(engine, "0141")
    migrations.upgrade(engine, "0142")
    with engine.connect() as connection:
        subjects = connection.execute(sa.text("SELECT kind, code, path FROM subject ORDER BY id")).all()
    assert subjects == [("seat", format_seat_code("SQ", number), "/SQ/") for number in (1, 3)]
