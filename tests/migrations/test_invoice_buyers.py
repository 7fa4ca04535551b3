"""0051 adds the buyer to invoices: stored invoices and their corrections survive, up and down."""

import pytest
import sqlalchemy as sa

from micro_projects.ops import migrations
from support.downgrades import downgrade
from support.old_rows import old_rows

pytestmark = pytest.mark.each_database
STORED = "SELECT i.seller, i.total, c.tax FROM invoice i JOIN invoice_correction c USING (payment_id)"


def test_migration_0051_keeps_invoices_corrections_and_triggers(databases, database_kind):
    engine = sa.create_engine(databases.at_schema(database_kind, "0050"), poolclass=sa.NullPool)
    with old_rows(engine) as rows:
        rows.put("place", id=1, level="community", path="QH/")
        rows.put("person", id=1)
        rows.put(
            "payment_request",
            id=1,
            amount=400,
            withheld=0,
            kind="advance",
            state="requested",
            invoice_number="AB01",
        )
        rows.put("invoice", payment_id=1, seller="青禾商行", total=400, tax=10, is_read=False)
        rows.put("invoice_correction", payment_id=1, tax=12, reason="看错了")
    for move, to in ((migrations.upgrade, "0051"), (downgrade, "0050")):
        move(engine, to)
        with engine.connect() as connection:
            assert connection.execute(sa.text(STORED)).all() == [("青禾商行", 400, 12)]
            with pytest.raises(sa.exc.DBAPIError, match="invoice_no_update"):
                connection.execute(sa.text("UPDATE invoice SET total = 500"))
