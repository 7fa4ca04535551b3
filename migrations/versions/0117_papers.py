"""Papers."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0117"
down_revision = "0116"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table(
        "paper",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("project_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=True),
        sa.Column("kind", sa.Text(), nullable=False),
        sa.Column("day", sa.Date(), nullable=True),
        sa.Column("amount", sa.BigInteger(), nullable=False),
        sa.Column("withheld", sa.BigInteger(), nullable=False),
        sa.Column("penalty", sa.BigInteger(), nullable=False),
        sa.Column("party", sa.Text(), nullable=False),
        sa.Column("contractor_id", sa.Integer(), nullable=True),
        sa.Column("payee_id", sa.Integer(), nullable=True),
        sa.Column("payer", sa.Text(), nullable=False),
        sa.Column("document_number", sa.Text(), nullable=False),
        sa.Column("text", sa.Text(), nullable=False),
        sa.Column("is_passed", sa.Boolean(), nullable=True),
        sa.Column("changes_scope", sa.Boolean(), nullable=False),
        sa.Column("until", sa.Date(), nullable=True),
        sa.Column("in_use_on", sa.Date(), nullable=True),
        sa.Column("retention_share", sa.Integer(), nullable=True),
        sa.Column("daily_penalty_share", sa.Integer(), nullable=True),
        sa.Column("warranty_months", sa.Integer(), nullable=True),
        sa.Column("repair_days", sa.Integer(), nullable=True),
        sa.Column("finding_id", sa.Integer(), nullable=True),
        sa.Column("withdraws_id", sa.Integer(), nullable=True),
        sa.Column("entered_by", sa.Integer(), nullable=True),
        sa.Column("entered_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("returned_reason", sa.Text(), nullable=False),
        sa.Column("confirmed_by", sa.Integer(), nullable=True),
        sa.Column("confirmed_at", sa.DateTime(timezone=True), nullable=True),
        sa.CheckConstraint(
            "confirmed_at IS NULL OR (confirmed_by IS NOT NULL AND entered_by IS NOT NULL AND number IS NOT NULL AND day IS NOT NULL)",
            name=op.f("ck_paper_complete"),
        ),
        sa.CheckConstraint(
            "confirmed_by <> entered_by AND confirmed_by <> payee_id", name=op.f("ck_paper_two_people")
        ),
        sa.ForeignKeyConstraint(["confirmed_by"], ["person.id"], name=op.f("fk_paper_confirmed_by")),
        sa.ForeignKeyConstraint(["contractor_id"], ["contractor.id"], name=op.f("fk_paper_contractor_id")),
        sa.ForeignKeyConstraint(["entered_by"], ["person.id"], name=op.f("fk_paper_entered_by")),
        sa.ForeignKeyConstraint(["finding_id"], ["finding.id"], name=op.f("fk_paper_finding_id")),
        sa.ForeignKeyConstraint(["payee_id"], ["person.id"], name=op.f("fk_paper_payee_id")),
        sa.ForeignKeyConstraint(["project_id"], ["project.id"], name=op.f("fk_paper_project_id")),
        sa.ForeignKeyConstraint(["withdraws_id"], ["paper.id"], name=op.f("fk_paper_withdraws_id")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_paper")),
        sa.UniqueConstraint("project_id", "number", name=op.f("uq_paper_project_id_number")),
        sa.UniqueConstraint("withdraws_id", name=op.f("uq_paper_withdraws_id")),
    )
    op.create_index(op.f("ix_paper_contractor_id"), "paper", ["contractor_id"], unique=False)
    op.create_table(
        "paper_line",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("paper_id", sa.Integer(), nullable=False),
        sa.Column("name", sa.Text(), nullable=False),
        sa.Column("amount", sa.BigInteger(), nullable=False),
        sa.Column("day", sa.Date(), nullable=True),
        sa.Column("invoice_number", sa.Text(), nullable=False),
        sa.Column("share", sa.BigInteger(), nullable=True),
        sa.ForeignKeyConstraint(["paper_id"], ["paper.id"], name=op.f("fk_paper_line_paper_id")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_paper_line")),
    )
    op.create_index(op.f("ix_paper_line_invoice_number"), "paper_line", ["invoice_number"], unique=False)
    op.create_index(op.f("ix_paper_line_paper_id"), "paper_line", ["paper_id"], unique=False)
    op.create_table(
        "paper_scan",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("paper_id", sa.Integer(), nullable=False),
        sa.Column("file_id", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["file_id"], ["file.id"], name=op.f("fk_paper_scan_file_id")),
        sa.ForeignKeyConstraint(["paper_id"], ["paper.id"], name=op.f("fk_paper_scan_paper_id")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_paper_scan")),
    )
    op.create_index(op.f("ix_paper_scan_file_id"), "paper_scan", ["file_id"], unique=False)
    op.create_index(op.f("ix_paper_scan_paper_id"), "paper_scan", ["paper_id"], unique=False)
    op.create_table(
        "paper_signer",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("paper_id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=True),
        sa.Column("name", sa.Text(), nullable=False),
        sa.ForeignKeyConstraint(["paper_id"], ["paper.id"], name=op.f("fk_paper_signer_paper_id")),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_paper_signer_person_id")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_paper_signer")),
        sa.UniqueConstraint("paper_id", "person_id", name=op.f("uq_paper_signer_paper_id_person_id")),
    )
    op.create_index(op.f("ix_paper_signer_person_id"), "paper_signer", ["person_id"], unique=False)
    op.add_column("posting", sa.Column("happened_at", sa.DateTime(timezone=True), nullable=True))
    op.add_column("project", sa.Column("on_paper", sa.Boolean(), server_default=sa.false(), nullable=False))
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.drop_column("project", "on_paper")
    op.drop_column("posting", "happened_at")
    op.drop_index(op.f("ix_paper_signer_person_id"), table_name="paper_signer")
    op.drop_table("paper_signer")
    op.drop_index(op.f("ix_paper_scan_paper_id"), table_name="paper_scan")
    op.drop_index(op.f("ix_paper_scan_file_id"), table_name="paper_scan")
    op.drop_table("paper_scan")
    op.drop_index(op.f("ix_paper_line_paper_id"), table_name="paper_line")
    op.drop_index(op.f("ix_paper_line_invoice_number"), table_name="paper_line")
    op.drop_table("paper_line")
    op.drop_index(op.f("ix_paper_contractor_id"), table_name="paper")
    op.drop_table("paper")
    triggers.create("before")
