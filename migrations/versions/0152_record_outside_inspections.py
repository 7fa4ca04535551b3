"""Outside inspections, and the real days of a review, a follow-up check and a finished need."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0152"
down_revision = "0151"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table(
        "outside_inspection",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("place_id", sa.Integer(), nullable=False),
        sa.Column("number", sa.Integer(), nullable=False),
        sa.Column("code", sa.Text(), nullable=False),
        sa.Column("about_id", sa.Integer(), nullable=False),
        sa.Column("about_kind", sa.Text(), nullable=False),
        sa.Column("year", sa.Integer(), nullable=False),
        sa.Column("is_whole_year", sa.Boolean(), nullable=False),
        sa.Column("office_name", sa.Text(), nullable=False),
        sa.Column("happened_on", sa.Date(), nullable=False),
        sa.Column("result", sa.Text(), nullable=False),
        sa.Column("text", sa.Text(), nullable=False),
        sa.Column("deadline_on", sa.Date(), nullable=True),
        sa.Column("entered_by", sa.Integer(), nullable=False),
        sa.Column("entered_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("returned_reason", sa.Text(), nullable=False),
        sa.Column("confirmed_by", sa.Integer(), nullable=True),
        sa.Column("confirmed_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("is_withdrawn", sa.Boolean(), nullable=False),
        sa.CheckConstraint(
            "result IN ('clean','remarks','rectify')", name=op.f("ck_outside_inspection_result")
        ),
        sa.CheckConstraint(
            "(confirmed_by IS NULL) = (confirmed_at IS NULL)", name=op.f("ck_outside_inspection_confirmed")
        ),
        sa.CheckConstraint("confirmed_by <> entered_by", name=op.f("ck_outside_inspection_two_people")),
        sa.ForeignKeyConstraint(["about_id"], ["subject.id"], name=op.f("fk_outside_inspection_about_id")),
        sa.ForeignKeyConstraint(
            ["confirmed_by"], ["person.id"], name=op.f("fk_outside_inspection_confirmed_by")
        ),
        sa.ForeignKeyConstraint(["entered_by"], ["person.id"], name=op.f("fk_outside_inspection_entered_by")),
        sa.ForeignKeyConstraint(["place_id"], ["place.id"], name=op.f("fk_outside_inspection_place_id")),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_outside_inspection")),
        sa.UniqueConstraint("code", name=op.f("uq_outside_inspection_code")),
        sa.UniqueConstraint("place_id", "number", name=op.f("uq_outside_inspection_place_id_number")),
    )
    op.create_index(op.f("ix_outside_inspection_about_id"), "outside_inspection", ["about_id"], unique=False)
    op.create_table(
        "outside_inspection_scan",
        sa.Column("inspection_id", sa.Integer(), nullable=False),
        sa.Column("file_id", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["file_id"], ["file.id"], name=op.f("fk_outside_inspection_scan_file_id")),
        sa.ForeignKeyConstraint(
            ["inspection_id"],
            ["outside_inspection.id"],
            name=op.f("fk_outside_inspection_scan_inspection_id"),
        ),
        sa.PrimaryKeyConstraint("inspection_id", "file_id", name=op.f("pk_outside_inspection_scan")),
    )
    op.create_table(
        "outside_inspection_project",
        sa.Column("inspection_id", sa.Integer(), nullable=False),
        sa.Column("project_id", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(
            ["inspection_id"],
            ["outside_inspection.id"],
            name=op.f("fk_outside_inspection_project_inspection_id"),
        ),
        sa.ForeignKeyConstraint(
            ["project_id"], ["project.id"], name=op.f("fk_outside_inspection_project_project_id")
        ),
        sa.PrimaryKeyConstraint("inspection_id", "project_id", name=op.f("pk_outside_inspection_project")),
    )
    op.create_index(
        op.f("ix_outside_inspection_project_project_id"),
        "outside_inspection_project",
        ["project_id"],
        unique=False,
    )
    op.add_column("audit_follow_up", sa.Column("checked_on", sa.Date(), nullable=True))
    with op.batch_alter_table("finding", schema=None) as batch_op:
        batch_op.add_column(sa.Column("outside_id", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("grace_until", sa.DateTime(timezone=True), nullable=True))
        batch_op.create_index(batch_op.f("ix_finding_outside_id"), ["outside_id"], unique=False)
        batch_op.create_foreign_key(
            batch_op.f("fk_finding_outside_id"), "outside_inspection", ["outside_id"], ["id"]
        )

    op.add_column("finding_review", sa.Column("given_on", sa.Date(), nullable=True))
    op.add_column("need_turn", sa.Column("happened_on", sa.Date(), nullable=True))
    triggers.create("after")
    _replace_checks(",'outside'", " OR raised_as = 'outside'")


def downgrade() -> None:
    """Revert this migration."""
    _replace_checks("", "")
    triggers.drop("after")
    op.drop_column("need_turn", "happened_on")
    op.drop_column("finding_review", "given_on")
    with op.batch_alter_table("finding", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("fk_finding_outside_id"), type_="foreignkey")
        batch_op.drop_index(batch_op.f("ix_finding_outside_id"))
        batch_op.drop_column("grace_until")
        batch_op.drop_column("outside_id")

    op.drop_column("audit_follow_up", "checked_on")
    op.drop_index(op.f("ix_outside_inspection_project_project_id"), table_name="outside_inspection_project")
    op.drop_table("outside_inspection_project")
    op.drop_table("outside_inspection_scan")
    op.drop_index(op.f("ix_outside_inspection_about_id"), table_name="outside_inspection")
    op.drop_table("outside_inspection")
    triggers.create("before")


def _replace_checks(further_raiser: str, undated: str) -> None:
    """SQLite recreates the table, so the triggers that mention it are set aside."""
    dependent = []
    if op.get_context().dialect.name == "sqlite":
        query = "SELECT name, sql FROM sqlite_master WHERE type = 'trigger' AND instr(sql, 'finding')"
        dependent = op.get_bind().exec_driver_sql(query).all()
    for name, _ in dependent:
        op.execute(f"DROP TRIGGER {name}")
    with op.batch_alter_table("finding") as batch_op:
        for name, condition in {
            "ck_finding_raised_as": f"raised_as IN ('supervisor','auditor','affairs','objection','paper'{further_raiser})",
            "ck_finding_due": f"state <> 'answered' OR due_at IS NOT NULL{undated}",
        }.items():
            batch_op.drop_constraint(batch_op.f(name), type_="check")
            batch_op.create_check_constraint(batch_op.f(name), condition)
    for _, statement in dependent:
        op.get_bind().exec_driver_sql(statement)
