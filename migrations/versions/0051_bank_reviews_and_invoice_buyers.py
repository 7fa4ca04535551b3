"""Second-person reviews of explained bank lines, and the buyer of an invoice."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0051"
down_revision = "0050"
branch_labels = None
depends_on = None

GUARDS = {
    "sqlite": [
        "CREATE TRIGGER bank_review_no_delete BEFORE DELETE ON bank_review WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'bank_review_no_delete refused'); END",
        "CREATE TRIGGER bank_review_fixed BEFORE UPDATE ON bank_review WHEN OLD.decided_at IS NOT NULL OR NEW.decided_at IS NULL OR NEW.line_id <> OLD.line_id OR NEW.ground <> OLD.ground OR NEW.reason <> OLD.reason OR NEW.by_id <> OLD.by_id BEGIN SELECT RAISE(ABORT, 'bank_review_fixed refused'); END",
        "CREATE TRIGGER invoice_no_update BEFORE UPDATE ON invoice WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'invoice_no_update refused'); END",
        "CREATE TRIGGER invoice_no_delete BEFORE DELETE ON invoice WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'invoice_no_delete refused'); END",
        "CREATE TRIGGER invoice_correction_typed BEFORE INSERT ON invoice_correction WHEN NOT EXISTS (SELECT 1 FROM invoice i WHERE i.payment_id = NEW.payment_id AND NOT i.is_read AND NEW.tax < i.total) BEGIN SELECT RAISE(ABORT, 'invoice_correction_typed refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION bank_review_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'bank_review_no_delete refused'; END IF; RETURN OLD; END $$",
        "CREATE TRIGGER bank_review_no_delete BEFORE DELETE ON bank_review FOR EACH ROW EXECUTE FUNCTION bank_review_no_delete()",
        "CREATE FUNCTION bank_review_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.decided_at IS NOT NULL OR NEW.decided_at IS NULL OR NEW.line_id <> OLD.line_id OR NEW.ground <> OLD.ground OR NEW.reason <> OLD.reason OR NEW.by_id <> OLD.by_id THEN RAISE EXCEPTION 'bank_review_fixed refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER bank_review_fixed BEFORE UPDATE ON bank_review FOR EACH ROW EXECUTE FUNCTION bank_review_fixed()",
        "CREATE FUNCTION invoice_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'invoice_no_update refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER invoice_no_update BEFORE UPDATE ON invoice FOR EACH ROW EXECUTE FUNCTION invoice_no_update()",
        "CREATE FUNCTION invoice_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'invoice_no_delete refused'; END IF; RETURN OLD; END $$",
        "CREATE TRIGGER invoice_no_delete BEFORE DELETE ON invoice FOR EACH ROW EXECUTE FUNCTION invoice_no_delete()",
        "CREATE FUNCTION invoice_correction_typed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM invoice i WHERE i.payment_id = NEW.payment_id AND NOT i.is_read AND NEW.tax < i.total) THEN RAISE EXCEPTION 'invoice_correction_typed refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER invoice_correction_typed BEFORE INSERT ON invoice_correction FOR EACH ROW EXECUTE FUNCTION invoice_correction_typed()",
    ],
}
GUARDED = [
    ("bank_review_no_delete", "bank_review"),
    ("bank_review_fixed", "bank_review"),
]
REPLACED = [
    ("invoice_no_update", "invoice"),
    ("invoice_no_delete", "invoice"),
    ("invoice_correction_typed", "invoice_correction"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER invoice_no_update BEFORE UPDATE ON invoice WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'invoice_no_update refused'); END",
        "CREATE TRIGGER invoice_no_delete BEFORE DELETE ON invoice WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'invoice_no_delete refused'); END",
        "CREATE TRIGGER invoice_correction_typed BEFORE INSERT ON invoice_correction WHEN NOT EXISTS (SELECT 1 FROM invoice i WHERE i.payment_id = NEW.payment_id AND NOT i.is_read AND NEW.tax < i.total) BEGIN SELECT RAISE(ABORT, 'invoice_correction_typed refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION invoice_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'invoice_no_update refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER invoice_no_update BEFORE UPDATE ON invoice FOR EACH ROW EXECUTE FUNCTION invoice_no_update()",
        "CREATE FUNCTION invoice_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'invoice_no_delete refused'; END IF; RETURN OLD; END $$",
        "CREATE TRIGGER invoice_no_delete BEFORE DELETE ON invoice FOR EACH ROW EXECUTE FUNCTION invoice_no_delete()",
        "CREATE FUNCTION invoice_correction_typed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM invoice i WHERE i.payment_id = NEW.payment_id AND NOT i.is_read AND NEW.tax < i.total) THEN RAISE EXCEPTION 'invoice_correction_typed refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER invoice_correction_typed BEFORE INSERT ON invoice_correction FOR EACH ROW EXECUTE FUNCTION invoice_correction_typed()",
    ],
}
LATER: list[tuple[str, str, str, list[str], list[str]]] = []


def upgrade() -> None:
    """To this revision."""
    drop(REPLACED)
    op.create_table(
        "bank_review",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("line_id", sa.Integer(), nullable=False),
        sa.Column("ground", sa.Text(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("rule_id", sa.Integer(), nullable=True),
        sa.Column("by_id", sa.Integer(), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("decided_by", sa.Integer(), nullable=True),
        sa.Column("decided_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("match_id", sa.Integer(), nullable=True),
        sa.Column("rejected_reason", sa.Text(), nullable=True),
        sa.CheckConstraint(
            "ground IN ('fee', 'interest', 'other_money', 'bank_error')", name=op.f("ck_bank_review_ground")
        ),
        sa.CheckConstraint("reason <> ''", name=op.f("ck_bank_review_reason")),
        sa.CheckConstraint(
            "(decided_at IS NULL) = (decided_by IS NULL)", name=op.f("ck_bank_review_decided")
        ),
        sa.CheckConstraint(
            "match_id IS NULL OR (decided_by IS NOT NULL AND decided_by <> by_id)",
            name=op.f("ck_bank_review_second_person"),
        ),
        sa.ForeignKeyConstraint(["by_id"], ["person.id"], name=op.f("fk_bank_review_by_id")),
        sa.ForeignKeyConstraint(["decided_by"], ["person.id"], name=op.f("fk_bank_review_decided_by")),
        sa.ForeignKeyConstraint(["line_id"], ["bank_line.id"], name=op.f("fk_bank_review_line_id")),
        sa.ForeignKeyConstraint(["match_id"], ["bank_match.id"], name=op.f("fk_bank_review_match_id")),
        sa.ForeignKeyConstraint(["rule_id"], ["bank_rule.id"], name=op.f("fk_bank_review_rule_id")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_bank_review")),
        sa.UniqueConstraint("match_id", name=op.f("uq_bank_review_match_id")),
    )
    with op.batch_alter_table("bank_review", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_bank_review_line_id"), ["line_id"], unique=False)
        batch_op.create_index(
            "uq_bank_review_pending",
            ["line_id"],
            unique=True,
            sqlite_where=sa.text("decided_at IS NULL"),
            postgresql_where=sa.text("decided_at IS NULL"),
        )

    with op.batch_alter_table("invoice", schema=None) as batch_op:
        batch_op.add_column(sa.Column("buyer", sa.Text(), nullable=True))
        batch_op.add_column(sa.Column("buyer_code", sa.Text(), nullable=True))

    make(GUARDS)


def downgrade() -> None:
    """Back from it."""
    drop(GUARDED + REPLACED)
    with op.batch_alter_table("invoice", schema=None) as batch_op:
        batch_op.drop_column("buyer_code")
        batch_op.drop_column("buyer")

    with op.batch_alter_table("bank_review", schema=None) as batch_op:
        batch_op.drop_index(
            "uq_bank_review_pending",
            sqlite_where=sa.text("decided_at IS NULL"),
            postgresql_where=sa.text("decided_at IS NULL"),
        )
        batch_op.drop_index(batch_op.f("ix_bank_review_line_id"))

    op.drop_table("bank_review")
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
