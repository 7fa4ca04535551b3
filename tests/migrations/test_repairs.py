"""0036 rebuilds the repairs table on SQLite, preserving its rows and their payment requests."""

from __future__ import annotations

import pytest
import sqlalchemy as sa

from micro_projects.db.engine import create_engine
from micro_projects.ops import migrations
from support.downgrades import downgrade
from support.old_rows import old_rows

pytestmark = pytest.mark.each_database
PAID_FOR = (
    "SELECT m.id, m.amount, m.reason, r.amount FROM mending m JOIN payment_request r ON r.mending_id = m.id"
)


def test_migration_0036_keeps_repairs_payments_and_triggers(databases, database_kind) -> None:
    engine = create_engine(databases.at_schema(database_kind, "0035"), poolclass=sa.NullPool)
    with old_rows(engine) as rows:
        rows.put("place", id=1, level="community", path="QH/")
        rows.put("person", id=1)
        for subject, kind in enumerate(("project", "proposal", "finding"), 1):
            rows.put("subject", id=subject, kind=kind, code=kind, path="QH/")
        rows.put("proposal", id=2, state="approved", kind="goods")
        rows.put("project", id=1, proposal_id=2, state="closed", kind="goods")
        rows.put("contractor", id=1)
        rows.put("mending", id=7, defect_id=3, amount=500, reason="扶手松动")
        request_fields = {"kind": "mending", "state": "requested", "invoice_number": "AB01"}
        rows.put("payment_request", mending_id=7, amount=400, withheld=0, **request_fields)
    for move, to in ((migrations.upgrade, "0036"), (downgrade, "0035")):
        move(engine, to)
        with engine.connect() as connection:
            assert connection.execute(sa.text(PAID_FOR)).all() == [(7, 500, "扶手松动", 400)]
            with pytest.raises(sa.exc.DBAPIError, match="mending_no_update"):
                connection.execute(sa.text("UPDATE mending SET amount = 1"))
