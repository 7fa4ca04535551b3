"""Findings get an amount, addressees, attachments, escalation and recoveries."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0063"
down_revision = "0062"
branch_labels = None
depends_on = None

GUARDS = {
    "sqlite": [
        "CREATE TRIGGER recovery_no_update BEFORE UPDATE ON recovery WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'recovery_no_update refused'); END",
        "CREATE TRIGGER recovery_no_delete BEFORE DELETE ON recovery WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'recovery_no_delete refused'); END",
        "CREATE TRIGGER finding_attachment_no_update BEFORE UPDATE ON finding_attachment WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'finding_attachment_no_update refused'); END",
        "CREATE TRIGGER finding_attachment_no_delete BEFORE DELETE ON finding_attachment WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'finding_attachment_no_delete refused'); END",
        "CREATE TRIGGER finding_terms_fixed BEFORE UPDATE ON finding WHEN COALESCE(NEW.amount, 0) <> COALESCE(OLD.amount, 0) OR NEW.addressees <> OLD.addressees OR COALESCE(NEW.deadline_at, NEW.raised_at) <> COALESCE(OLD.deadline_at, OLD.raised_at) BEGIN SELECT RAISE(ABORT, 'finding_terms_fixed refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION recovery_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'recovery_no_update refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER recovery_no_update BEFORE UPDATE ON recovery FOR EACH ROW EXECUTE FUNCTION recovery_no_update()",
        "CREATE FUNCTION recovery_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'recovery_no_delete refused'; END IF; RETURN OLD; END $$",
        "CREATE TRIGGER recovery_no_delete BEFORE DELETE ON recovery FOR EACH ROW EXECUTE FUNCTION recovery_no_delete()",
        "CREATE FUNCTION finding_attachment_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'finding_attachment_no_update refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER finding_attachment_no_update BEFORE UPDATE ON finding_attachment FOR EACH ROW EXECUTE FUNCTION finding_attachment_no_update()",
        "CREATE FUNCTION finding_attachment_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'finding_attachment_no_delete refused'; END IF; RETURN OLD; END $$",
        "CREATE TRIGGER finding_attachment_no_delete BEFORE DELETE ON finding_attachment FOR EACH ROW EXECUTE FUNCTION finding_attachment_no_delete()",
        "CREATE FUNCTION finding_terms_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF COALESCE(NEW.amount, 0) <> COALESCE(OLD.amount, 0) OR NEW.addressees <> OLD.addressees OR COALESCE(NEW.deadline_at, NEW.raised_at) <> COALESCE(OLD.deadline_at, OLD.raised_at) THEN RAISE EXCEPTION 'finding_terms_fixed refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER finding_terms_fixed BEFORE UPDATE ON finding FOR EACH ROW EXECUTE FUNCTION finding_terms_fixed()",
    ],
}
GUARDED = [
    ("recovery_no_update", "recovery"),
    ("recovery_no_delete", "recovery"),
    ("finding_attachment_no_update", "finding_attachment"),
    ("finding_attachment_no_delete", "finding_attachment"),
    ("finding_terms_fixed", "finding"),
]


def upgrade() -> None:
    """To this revision."""
    op.create_table(
        "finding_attachment",
        sa.Column("file_id", sa.Integer(), nullable=False),
        sa.Column("finding_id", sa.Integer(), nullable=False),
        sa.Column("answer", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["file_id"], ["file.id"], name=op.f("fk_finding_attachment_file_id")),
        sa.ForeignKeyConstraint(
            ["finding_id"], ["finding.id"], name=op.f("fk_finding_attachment_finding_id")
        ),
        sa.PrimaryKeyConstraint("file_id", name=op.f("pk_finding_attachment")),
    )
    with op.batch_alter_table("finding_attachment", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_finding_attachment_finding_id"), ["finding_id"], unique=False)

    op.create_table(
        "recovery",
        sa.Column("posting_id", sa.Integer(), nullable=False),
        sa.Column("finding_id", sa.Integer(), nullable=False),
        sa.Column("contract_id", sa.Integer(), nullable=False),
        sa.Column("amount", sa.BigInteger(), nullable=False),
        sa.Column("reference", sa.Text(), nullable=False),
        sa.CheckConstraint("amount > 0", name=op.f("ck_recovery_amount")),
        sa.ForeignKeyConstraint(["contract_id"], ["contract.id"], name=op.f("fk_recovery_contract_id")),
        sa.ForeignKeyConstraint(["finding_id"], ["subject.id"], name=op.f("fk_recovery_finding_id")),
        sa.ForeignKeyConstraint(["posting_id"], ["posting.id"], name=op.f("fk_recovery_posting_id")),
        sa.PrimaryKeyConstraint("posting_id", name=op.f("pk_recovery")),
    )
    with op.batch_alter_table("recovery", schema=None) as batch_op:
        batch_op.create_index(batch_op.f("ix_recovery_contract_id"), ["contract_id"], unique=False)
        batch_op.create_index(batch_op.f("ix_recovery_finding_id"), ["finding_id"], unique=False)

    op.add_column("finding", sa.Column("escalate_at", sa.DateTime(timezone=True), nullable=True))
    op.add_column("finding", sa.Column("amount", sa.BigInteger(), nullable=True))
    op.add_column("finding", sa.Column("deadline_at", sa.DateTime(timezone=True), nullable=True))
    op.add_column("finding", sa.Column("addressees", sa.Text(), server_default="any", nullable=False))
    op.add_column("finding", sa.Column("awaiting", sa.Text(), server_default="any", nullable=False))

    op.add_column("finding_answer", sa.Column("office", sa.Text(), server_default="any", nullable=False))
    op.add_column(
        "finding_answer", sa.Column("by_superior", sa.Boolean(), server_default=sa.false(), nullable=False)
    )

    # Finance answers separately about a payment. Findings that already have an answer keep their single addressee.
    op.execute(
        "UPDATE finding SET addressees = 'any finance', awaiting = 'any finance' "
        "WHERE payment IS NOT NULL AND state = 'raised' AND answers = 0"
    )
    make(GUARDS)


def downgrade() -> None:
    """Back from it."""
    drop(GUARDED)
    op.drop_column("finding_answer", "by_superior")
    op.drop_column("finding_answer", "office")

    op.drop_column("finding", "awaiting")
    op.drop_column("finding", "addressees")
    op.drop_column("finding", "deadline_at")
    op.drop_column("finding", "amount")
    op.drop_column("finding", "escalate_at")

    with op.batch_alter_table("recovery", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_recovery_finding_id"))
        batch_op.drop_index(batch_op.f("ix_recovery_contract_id"))

    op.drop_table("recovery")
    with op.batch_alter_table("finding_attachment", schema=None) as batch_op:
        batch_op.drop_index(batch_op.f("ix_finding_attachment_finding_id"))

    op.drop_table("finding_attachment")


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
