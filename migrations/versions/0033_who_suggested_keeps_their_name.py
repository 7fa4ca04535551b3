"""who suggested keeps their name."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0033"
down_revision = "0032"
branch_labels = None
depends_on = None

GUARDS = {
    "sqlite": [
        "CREATE TRIGGER minutes_suggestion_fixed BEFORE UPDATE ON minutes_suggestion WHEN NEW.text <> OLD.text OR NEW.paragraph <> OLD.paragraph OR NEW.by_name <> OLD.by_name OR OLD.state <> 'open' BEGIN SELECT RAISE(ABORT, 'minutes_suggestion_fixed refused'); END",
        "CREATE TRIGGER minutes_suggestion_no_delete BEFORE DELETE ON minutes_suggestion WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'minutes_suggestion_no_delete refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION minutes_suggestion_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.text <> OLD.text OR NEW.paragraph <> OLD.paragraph OR NEW.by_name <> OLD.by_name OR OLD.state <> 'open' THEN RAISE EXCEPTION 'minutes_suggestion_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER minutes_suggestion_fixed BEFORE UPDATE ON minutes_suggestion FOR EACH ROW EXECUTE FUNCTION minutes_suggestion_fixed()',
        "CREATE FUNCTION minutes_suggestion_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'minutes_suggestion_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER minutes_suggestion_no_delete BEFORE DELETE ON minutes_suggestion FOR EACH ROW EXECUTE FUNCTION minutes_suggestion_no_delete()',
    ],
}
REPLACED = [
    ("minutes_suggestion_fixed", "minutes_suggestion"),
    ("minutes_suggestion_no_delete", "minutes_suggestion"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER minutes_suggestion_fixed BEFORE UPDATE ON minutes_suggestion WHEN NEW.text <> OLD.text OR NEW.paragraph <> OLD.paragraph OR OLD.state <> 'open' BEGIN SELECT RAISE(ABORT, 'minutes_suggestion_fixed refused'); END",
        "CREATE TRIGGER minutes_suggestion_no_delete BEFORE DELETE ON minutes_suggestion WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'minutes_suggestion_no_delete refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION minutes_suggestion_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.text <> OLD.text OR NEW.paragraph <> OLD.paragraph OR OLD.state <> 'open' THEN RAISE EXCEPTION 'minutes_suggestion_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER minutes_suggestion_fixed BEFORE UPDATE ON minutes_suggestion FOR EACH ROW EXECUTE FUNCTION minutes_suggestion_fixed()',
        "CREATE FUNCTION minutes_suggestion_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'minutes_suggestion_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER minutes_suggestion_no_delete BEFORE DELETE ON minutes_suggestion FOR EACH ROW EXECUTE FUNCTION minutes_suggestion_no_delete()',
    ],
}


def upgrade() -> None:
    """To this revision; corrections that are there keep the name that they are shown with now."""
    drop(REPLACED)
    op.add_column("minutes_suggestion", sa.Column("by_name", sa.Text(), server_default="", nullable=False))
    op.execute("UPDATE minutes_suggestion SET by_name = (SELECT public_name FROM person WHERE person.id = by_id)")
    make(GUARDS)


def downgrade() -> None:
    """Back from it."""
    drop(REPLACED)
    with op.batch_alter_table("minutes_suggestion") as batch:
        batch.drop_column("by_name")
    make(BEFORE)


def make(guards: dict[str, list[str]]) -> None:
    """Guards, in the wording of the dialect."""
    for statement in guards[op.get_context().dialect.name]:
        op.execute(sa.text(statement.replace(":", "\\:")))


def drop(guards: list[tuple[str, str]]) -> None:
    """Guards by name and table."""
    for name, table in reversed(guards):
        if op.get_context().dialect.name == "sqlite":
            op.execute(f"DROP TRIGGER {name}")
        else:
            op.execute(f"DROP TRIGGER {name} ON {table}")
            op.execute(f"DROP FUNCTION {name}()")
