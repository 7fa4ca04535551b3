"""Small repairs and external awards."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0066"
down_revision = "0065"
branch_labels = None
depends_on = None

# GUARDS creates the new (GUARDED) and changed (REPLACED) triggers; BEFORE restores the changed ones.
GUARDS = {
    "sqlite": [
        "CREATE TRIGGER external_award_no_update BEFORE UPDATE ON external_award WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'external_award_no_update refused'); END",
        "CREATE TRIGGER external_award_no_delete BEFORE DELETE ON external_award WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'external_award_no_delete refused'); END",
        "CREATE TRIGGER procurement_fixed BEFORE UPDATE ON procurement WHEN NEW.opens_at <> OLD.opens_at OR NEW.public_key <> OLD.public_key OR NEW.text <> OLD.text OR NEW.need <> OLD.need OR NEW.method <> OLD.method OR NEW.attempt <> OLD.attempt OR NEW.source <> OLD.source OR NEW.project_id <> OLD.project_id OR OLD.void_at IS NOT NULL OR (OLD.opened_at IS NOT NULL AND COALESCE(NEW.opened_at <> OLD.opened_at, 1=1)) BEGIN SELECT RAISE(ABORT, 'procurement_fixed refused'); END",
        "CREATE TRIGGER quotation_in_time BEFORE INSERT ON quotation WHEN (NEW.sealed IS NULL OR EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND (p.opened_at IS NOT NULL OR NEW.at >= p.opens_at))) AND NOT EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND p.source <> '' AND p.opened_at IS NULL) BEGIN SELECT RAISE(ABORT, 'quotation_in_time refused'); END",
        "CREATE TRIGGER project_purchase BEFORE UPDATE ON project WHEN (OLD.state = 'funded' AND NEW.state = 'contracted' AND NEW.purchase = '') OR (NEW.purchase <> OLD.purchase AND (OLD.state <> 'funded' OR NOT OLD.by_kind OR (OLD.kind = 'works' AND NOT OLD.small_repair))) BEGIN SELECT RAISE(ABORT, 'project_purchase refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION external_award_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'external_award_no_update refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER external_award_no_update BEFORE UPDATE ON external_award FOR EACH ROW EXECUTE FUNCTION external_award_no_update()",
        "CREATE FUNCTION external_award_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'external_award_no_delete refused'; END IF; RETURN OLD; END $$",
        "CREATE TRIGGER external_award_no_delete BEFORE DELETE ON external_award FOR EACH ROW EXECUTE FUNCTION external_award_no_delete()",
        "CREATE FUNCTION procurement_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.opens_at <> OLD.opens_at OR NEW.public_key <> OLD.public_key OR NEW.text <> OLD.text OR NEW.need <> OLD.need OR NEW.method <> OLD.method OR NEW.attempt <> OLD.attempt OR NEW.source <> OLD.source OR NEW.project_id <> OLD.project_id OR OLD.void_at IS NOT NULL OR (OLD.opened_at IS NOT NULL AND COALESCE(NEW.opened_at <> OLD.opened_at, 1=1)) THEN RAISE EXCEPTION 'procurement_fixed refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER procurement_fixed BEFORE UPDATE ON procurement FOR EACH ROW EXECUTE FUNCTION procurement_fixed()",
        "CREATE FUNCTION quotation_in_time() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (NEW.sealed IS NULL OR EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND (p.opened_at IS NOT NULL OR NEW.at >= p.opens_at))) AND NOT EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND p.source <> '' AND p.opened_at IS NULL) THEN RAISE EXCEPTION 'quotation_in_time refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER quotation_in_time BEFORE INSERT ON quotation FOR EACH ROW EXECUTE FUNCTION quotation_in_time()",
        "CREATE FUNCTION project_purchase() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (OLD.state = 'funded' AND NEW.state = 'contracted' AND NEW.purchase = '') OR (NEW.purchase <> OLD.purchase AND (OLD.state <> 'funded' OR NOT OLD.by_kind OR (OLD.kind = 'works' AND NOT OLD.small_repair))) THEN RAISE EXCEPTION 'project_purchase refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER project_purchase BEFORE UPDATE ON project FOR EACH ROW EXECUTE FUNCTION project_purchase()",
    ],
}
GUARDED = [
    ("external_award_no_update", "external_award"),
    ("external_award_no_delete", "external_award"),
]
REPLACED = [
    ("procurement_fixed", "procurement"),
    ("quotation_in_time", "quotation"),
    ("project_purchase", "project"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER procurement_fixed BEFORE UPDATE ON procurement WHEN NEW.opens_at <> OLD.opens_at OR NEW.public_key <> OLD.public_key OR NEW.text <> OLD.text OR NEW.need <> OLD.need OR NEW.method <> OLD.method OR NEW.attempt <> OLD.attempt OR NEW.project_id <> OLD.project_id OR OLD.void_at IS NOT NULL OR (OLD.opened_at IS NOT NULL AND COALESCE(NEW.opened_at <> OLD.opened_at, 1=1)) BEGIN SELECT RAISE(ABORT, 'procurement_fixed refused'); END",
        "CREATE TRIGGER quotation_in_time BEFORE INSERT ON quotation WHEN NEW.sealed IS NULL OR EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND (p.opened_at IS NOT NULL OR NEW.at >= p.opens_at)) BEGIN SELECT RAISE(ABORT, 'quotation_in_time refused'); END",
        "CREATE TRIGGER project_purchase BEFORE UPDATE ON project WHEN (OLD.state = 'funded' AND NEW.state = 'contracted' AND NEW.purchase = '') OR (NEW.purchase <> OLD.purchase AND (OLD.state <> 'funded' OR NOT OLD.by_kind OR OLD.kind = 'works')) BEGIN SELECT RAISE(ABORT, 'project_purchase refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION procurement_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.opens_at <> OLD.opens_at OR NEW.public_key <> OLD.public_key OR NEW.text <> OLD.text OR NEW.need <> OLD.need OR NEW.method <> OLD.method OR NEW.attempt <> OLD.attempt OR NEW.project_id <> OLD.project_id OR OLD.void_at IS NOT NULL OR (OLD.opened_at IS NOT NULL AND COALESCE(NEW.opened_at <> OLD.opened_at, 1=1)) THEN RAISE EXCEPTION 'procurement_fixed refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER procurement_fixed BEFORE UPDATE ON procurement FOR EACH ROW EXECUTE FUNCTION procurement_fixed()",
        "CREATE FUNCTION quotation_in_time() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.sealed IS NULL OR EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND (p.opened_at IS NOT NULL OR NEW.at >= p.opens_at)) THEN RAISE EXCEPTION 'quotation_in_time refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER quotation_in_time BEFORE INSERT ON quotation FOR EACH ROW EXECUTE FUNCTION quotation_in_time()",
        "CREATE FUNCTION project_purchase() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (OLD.state = 'funded' AND NEW.state = 'contracted' AND NEW.purchase = '') OR (NEW.purchase <> OLD.purchase AND (OLD.state <> 'funded' OR NOT OLD.by_kind OR OLD.kind = 'works')) THEN RAISE EXCEPTION 'project_purchase refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER project_purchase BEFORE UPDATE ON project FOR EACH ROW EXECUTE FUNCTION project_purchase()",
    ],
}


def upgrade() -> None:
    """Apply this migration."""
    drop_triggers(REPLACED)
    op.create_table(
        "external_award",
        sa.Column("procurement_id", sa.Integer(), nullable=False),
        sa.Column("awarded_on", sa.Date(), nullable=False),
        sa.Column("reference", sa.Text(), nullable=False),
        sa.Column("file_id", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(["file_id"], ["file.id"], name=op.f("fk_external_award_file_id")),
        sa.ForeignKeyConstraint(
            ["procurement_id"], ["procurement.id"], name=op.f("fk_external_award_procurement_id")
        ),
        sa.PrimaryKeyConstraint("procurement_id", name=op.f("pk_external_award")),
    )
    op.add_column("procurement", sa.Column("source", sa.Text(), server_default="", nullable=False))

    op.add_column(
        "project", sa.Column("small_repair", sa.Boolean(), server_default=sa.false(), nullable=False)
    )

    create_triggers(GUARDS)


def downgrade() -> None:
    """Revert this migration."""
    drop_triggers(GUARDED + REPLACED)
    op.drop_column("project", "small_repair")

    op.drop_column("procurement", "source")

    op.drop_table("external_award")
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
