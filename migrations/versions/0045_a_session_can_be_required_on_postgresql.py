"""a session can be required on PostgreSQL."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0045"
down_revision = "0044"
branch_labels = None
depends_on = None

GUARDS = {
    "sqlite": [
        "CREATE TRIGGER requirement_fixed BEFORE UPDATE ON requirement WHEN NEW.by <> OLD.by OR NEW.needed <> OLD.needed OR NEW.days <> OLD.days OR NEW.topic <> OLD.topic BEGIN SELECT RAISE(ABORT, 'requirement_fixed refused'); END",
    ],
    "postgresql": [
        'CREATE FUNCTION requirement_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW."by" <> OLD."by" OR NEW.needed <> OLD.needed OR NEW.days <> OLD.days OR NEW.topic <> OLD.topic THEN RAISE EXCEPTION \'requirement_fixed refused\'; END IF; RETURN NEW; END $$',
        'CREATE TRIGGER requirement_fixed BEFORE UPDATE ON requirement FOR EACH ROW EXECUTE FUNCTION requirement_fixed()',
    ],
}
REPLACED = [
    ("requirement_fixed", "requirement"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER requirement_fixed BEFORE UPDATE ON requirement WHEN NEW.by <> OLD.by OR NEW.needed <> OLD.needed OR NEW.days <> OLD.days OR NEW.topic <> OLD.topic BEGIN SELECT RAISE(ABORT, 'requirement_fixed refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION requirement_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.by <> OLD.by OR NEW.needed <> OLD.needed OR NEW.days <> OLD.days OR NEW.topic <> OLD.topic THEN RAISE EXCEPTION 'requirement_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER requirement_fixed BEFORE UPDATE ON requirement FOR EACH ROW EXECUTE FUNCTION requirement_fixed()',
    ],
}


def upgrade() -> None:
    """To this revision."""
    replace(GUARDS)


def downgrade() -> None:
    """Back from it."""
    replace(BEFORE)


def replace(guards: dict[str, list[str]]) -> None:
    """Only PostgreSQL's function is worded anew: no table is locked, and SQLite keeps what it has."""
    if op.get_context().dialect.name != "sqlite":
        op.execute(sa.text(guards["postgresql"][0].replace("CREATE", "CREATE OR REPLACE", 1)))
