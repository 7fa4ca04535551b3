"""Re-elections, and two colleagues' confirmation of an administrator's request."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0090"
down_revision = "0089"
branch_labels = None
depends_on = None

# GUARDS creates the new (GUARDED) and changed (REPLACED) triggers; BEFORE restores the changed ones.
GUARDS = {
    "sqlite": [
        "CREATE TRIGGER handover_person_no_update BEFORE UPDATE ON handover_person WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'handover_person_no_update refused'); END",
        "CREATE TRIGGER handover_person_no_delete BEFORE DELETE ON handover_person WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'handover_person_no_delete refused'); END",
        "CREATE TRIGGER handover_no_delete BEFORE DELETE ON handover WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'handover_no_delete refused'); END",
        "CREATE TRIGGER handover_duty_no_delete BEFORE DELETE ON handover_duty WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'handover_duty_no_delete refused'); END",
        "CREATE TRIGGER handover_fixed BEFORE UPDATE ON handover WHEN NEW.place_id <> OLD.place_id OR NEW.recorded_by <> OLD.recorded_by OR NEW.scan_id <> OLD.scan_id OR NEW.held_on <> OLD.held_on OR NEW.from_on <> OLD.from_on OR NEW.until_on <> OLD.until_on OR (OLD.decided_by IS NOT NULL AND (NEW.confirmed <> OLD.confirmed OR COALESCE(NEW.decided_by, 0) <> OLD.decided_by)) BEGIN SELECT RAISE(ABORT, 'handover_fixed refused'); END",
        "CREATE TRIGGER handover_duty_fixed BEFORE UPDATE ON handover_duty WHEN OLD.passed_at IS NOT NULL OR NEW.person_id <> OLD.person_id OR NEW.role <> OLD.role OR NEW.handover_id <> OLD.handover_id BEGIN SELECT RAISE(ABORT, 'handover_duty_fixed refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION handover_person_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'handover_person_no_update refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER handover_person_no_update BEFORE UPDATE ON handover_person FOR EACH ROW EXECUTE FUNCTION handover_person_no_update()",
        "CREATE FUNCTION handover_person_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'handover_person_no_delete refused'; END IF; RETURN OLD; END $$",
        "CREATE TRIGGER handover_person_no_delete BEFORE DELETE ON handover_person FOR EACH ROW EXECUTE FUNCTION handover_person_no_delete()",
        "CREATE FUNCTION handover_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'handover_no_delete refused'; END IF; RETURN OLD; END $$",
        "CREATE TRIGGER handover_no_delete BEFORE DELETE ON handover FOR EACH ROW EXECUTE FUNCTION handover_no_delete()",
        "CREATE FUNCTION handover_duty_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'handover_duty_no_delete refused'; END IF; RETURN OLD; END $$",
        "CREATE TRIGGER handover_duty_no_delete BEFORE DELETE ON handover_duty FOR EACH ROW EXECUTE FUNCTION handover_duty_no_delete()",
        "CREATE FUNCTION handover_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.place_id <> OLD.place_id OR NEW.recorded_by <> OLD.recorded_by OR NEW.scan_id <> OLD.scan_id OR NEW.held_on <> OLD.held_on OR NEW.from_on <> OLD.from_on OR NEW.until_on <> OLD.until_on OR (OLD.decided_by IS NOT NULL AND (NEW.confirmed <> OLD.confirmed OR COALESCE(NEW.decided_by, 0) <> OLD.decided_by)) THEN RAISE EXCEPTION 'handover_fixed refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER handover_fixed BEFORE UPDATE ON handover FOR EACH ROW EXECUTE FUNCTION handover_fixed()",
        "CREATE FUNCTION handover_duty_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.passed_at IS NOT NULL OR NEW.person_id <> OLD.person_id OR NEW.role <> OLD.role OR NEW.handover_id <> OLD.handover_id THEN RAISE EXCEPTION 'handover_duty_fixed refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER handover_duty_fixed BEFORE UPDATE ON handover_duty FOR EACH ROW EXECUTE FUNCTION handover_duty_fixed()",
    ],
}
GUARDED = [
    ("handover_person_no_update", "handover_person"),
    ("handover_person_no_delete", "handover_person"),
    ("handover_no_delete", "handover"),
    ("handover_duty_no_delete", "handover_duty"),
    ("handover_fixed", "handover"),
    ("handover_duty_fixed", "handover_duty"),
]
REPLACED = []
BEFORE = {
    "sqlite": [],
    "postgresql": [],
}


def upgrade() -> None:
    """Apply this migration."""
    drop_triggers(REPLACED)
    op.create_table(
        "handover",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("place_id", sa.Integer(), nullable=False),
        sa.Column("election_kind", sa.Text(), nullable=False),
        sa.Column("held_on", sa.Date(), nullable=False),
        sa.Column("from_on", sa.Date(), nullable=False),
        sa.Column("until_on", sa.Date(), nullable=False),
        sa.Column("scan_id", sa.Integer(), nullable=False),
        sa.Column("recorded_by", sa.Integer(), nullable=False),
        sa.Column("recorded_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("confirmed", sa.Boolean(), nullable=False),
        sa.Column("decided_by", sa.Integer(), nullable=True),
        sa.Column("decided_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("closes_at", sa.DateTime(timezone=True), nullable=True),
        sa.CheckConstraint(
            "NOT confirmed OR (decided_by IS NOT NULL AND decided_by <> recorded_by)",
            name=op.f("ck_handover_two_people"),
        ),
        sa.CheckConstraint("until_on > from_on", name=op.f("ck_handover_term")),
        sa.ForeignKeyConstraint(["decided_by"], ["person.id"], name=op.f("fk_handover_decided_by")),
        sa.ForeignKeyConstraint(["place_id"], ["place.id"], name=op.f("fk_handover_place_id")),
        sa.ForeignKeyConstraint(["recorded_by"], ["person.id"], name=op.f("fk_handover_recorded_by")),
        sa.ForeignKeyConstraint(["scan_id"], ["file.id"], name=op.f("fk_handover_scan_id")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_handover")),
    )
    op.create_index(op.f("ix_handover_closes_at"), "handover", ["closes_at"], unique=False)
    op.create_index(op.f("ix_handover_place_id"), "handover", ["place_id"], unique=False)
    op.create_table(
        "handover_duty",
        sa.Column("handover_id", sa.Integer(), nullable=False),
        sa.Column("role", sa.Text(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("passed_at", sa.DateTime(timezone=True), nullable=True),
        sa.ForeignKeyConstraint(["handover_id"], ["handover.id"], name=op.f("fk_handover_duty_handover_id")),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_handover_duty_person_id")),
        sa.PrimaryKeyConstraint("handover_id", "role", name=op.f("pk_handover_duty")),
    )
    op.create_table(
        "handover_person",
        sa.Column("handover_id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("position", sa.Integer(), nullable=True),
        sa.Column("needs_slip", sa.Boolean(), nullable=False),
        sa.ForeignKeyConstraint(
            ["handover_id"], ["handover.id"], name=op.f("fk_handover_person_handover_id")
        ),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_handover_person_person_id")),
        sa.PrimaryKeyConstraint("handover_id", "person_id", name=op.f("pk_handover_person")),
    )
    op.add_column("person_request", sa.Column("administrator_id", sa.Integer(), nullable=True))
    op.add_column("person_request", sa.Column("vouched_by", sa.Integer(), nullable=True))
    create_triggers(GUARDS)


def downgrade() -> None:
    """Revert this migration."""
    drop_triggers(GUARDED + REPLACED)
    op.drop_column("person_request", "vouched_by")
    op.drop_column("person_request", "administrator_id")
    op.drop_table("handover_person")
    op.drop_table("handover_duty")
    op.drop_index(op.f("ix_handover_place_id"), table_name="handover")
    op.drop_index(op.f("ix_handover_closes_at"), table_name="handover")
    op.drop_table("handover")
    create_triggers(BEFORE)


def create_triggers(statements: dict[str, list[str]]) -> None:
    """Create triggers with the statements for the current database."""
    for statement in statements[op.get_context().dialect.name]:
        op.execute(sa.text(statement.replace(":", "\\:")))


def drop_triggers(triggers: list[tuple[str, str]]) -> None:
    """Drop the triggers given as (name, table)."""
    for name, table in reversed(triggers):
        if op.get_context().dialect.name == "sqlite":
            op.execute(f"DROP TRIGGER {name}")
        else:
            op.execute(f"DROP TRIGGER {name} ON {table}")
            op.execute(f"DROP FUNCTION {name}()")
