"""Conditions at screening."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0067"
down_revision = "0066"
branch_labels = None
depends_on = None

# GUARDS creates the new (GUARDED) and changed (REPLACED) triggers; BEFORE restores the changed ones.
GUARDS = {
    "sqlite": [
        "CREATE TRIGGER risk_assessment_on_version BEFORE INSERT ON risk_assessment WHEN NOT EXISTS (SELECT 1 FROM proposal p WHERE p.id = NEW.proposal_id AND p.version = NEW.version AND (p.state IN ('deliberating','deferred','advanced') OR (p.simplified AND p.state = 'screened_in'))) BEGIN SELECT RAISE(ABORT, 'risk_assessment_on_version refused'); END",
        "CREATE TRIGGER written_promise_on_version BEFORE INSERT ON written_promise WHEN NOT EXISTS (SELECT 1 FROM proposal p WHERE p.id = NEW.proposal_id AND p.version = NEW.version AND (p.state IN ('deliberating','deferred','advanced') OR (p.simplified AND p.state = 'screened_in'))) BEGIN SELECT RAISE(ABORT, 'written_promise_on_version refused'); END",
        "CREATE TRIGGER written_promise_fixed BEFORE UPDATE ON written_promise WHEN NEW.id <> OLD.id OR NEW.proposal_id <> OLD.proposal_id OR NEW.version <> OLD.version OR NEW.kind <> OLD.kind OR NEW.party <> OLD.party OR NEW.who <> OLD.who OR NEW.site <> OLD.site OR NEW.conditions <> OLD.conditions OR NEW.signed_by <> OLD.signed_by OR NEW.by_id <> OLD.by_id OR COALESCE(NEW.file_id, 0) <> COALESCE(OLD.file_id, 0) OR COALESCE(NEW.yearly_cost, -1) <> COALESCE(OLD.yearly_cost, -1) OR OLD.withdrawn_at IS NOT NULL OR NOT EXISTS (SELECT 1 FROM proposal p WHERE p.id = NEW.proposal_id AND (p.state IN ('deliberating','deferred','advanced') OR (p.simplified AND p.state = 'screened_in'))) BEGIN SELECT RAISE(ABORT, 'written_promise_fixed refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION risk_assessment_on_version() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM proposal p WHERE p.id = NEW.proposal_id AND p.version = NEW.version AND (p.state IN ('deliberating','deferred','advanced') OR (p.simplified AND p.state = 'screened_in'))) THEN RAISE EXCEPTION 'risk_assessment_on_version refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER risk_assessment_on_version BEFORE INSERT ON risk_assessment FOR EACH ROW EXECUTE FUNCTION risk_assessment_on_version()',
        "CREATE FUNCTION written_promise_on_version() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM proposal p WHERE p.id = NEW.proposal_id AND p.version = NEW.version AND (p.state IN ('deliberating','deferred','advanced') OR (p.simplified AND p.state = 'screened_in'))) THEN RAISE EXCEPTION 'written_promise_on_version refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER written_promise_on_version BEFORE INSERT ON written_promise FOR EACH ROW EXECUTE FUNCTION written_promise_on_version()',
        "CREATE FUNCTION written_promise_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.id <> OLD.id OR NEW.proposal_id <> OLD.proposal_id OR NEW.version <> OLD.version OR NEW.kind <> OLD.kind OR NEW.party <> OLD.party OR NEW.who <> OLD.who OR NEW.site <> OLD.site OR NEW.conditions <> OLD.conditions OR NEW.signed_by <> OLD.signed_by OR NEW.by_id <> OLD.by_id OR COALESCE(NEW.file_id, 0) <> COALESCE(OLD.file_id, 0) OR COALESCE(NEW.yearly_cost, -1) <> COALESCE(OLD.yearly_cost, -1) OR OLD.withdrawn_at IS NOT NULL OR NOT EXISTS (SELECT 1 FROM proposal p WHERE p.id = NEW.proposal_id AND (p.state IN ('deliberating','deferred','advanced') OR (p.simplified AND p.state = 'screened_in'))) THEN RAISE EXCEPTION 'written_promise_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER written_promise_fixed BEFORE UPDATE ON written_promise FOR EACH ROW EXECUTE FUNCTION written_promise_fixed()',
    ],
}
GUARDED = [

]
REPLACED = [
    ("risk_assessment_on_version", "risk_assessment"),
    ("written_promise_on_version", "written_promise"),
    ("written_promise_fixed", "written_promise"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER risk_assessment_on_version BEFORE INSERT ON risk_assessment WHEN NOT EXISTS (SELECT 1 FROM proposal p WHERE p.id = NEW.proposal_id AND p.version = NEW.version AND p.state IN ('deliberating','deferred','advanced')) BEGIN SELECT RAISE(ABORT, 'risk_assessment_on_version refused'); END",
        "CREATE TRIGGER written_promise_on_version BEFORE INSERT ON written_promise WHEN NOT EXISTS (SELECT 1 FROM proposal p WHERE p.id = NEW.proposal_id AND p.version = NEW.version AND p.state IN ('deliberating','deferred','advanced')) BEGIN SELECT RAISE(ABORT, 'written_promise_on_version refused'); END",
        "CREATE TRIGGER written_promise_fixed BEFORE UPDATE ON written_promise WHEN NEW.id <> OLD.id OR NEW.proposal_id <> OLD.proposal_id OR NEW.version <> OLD.version OR NEW.kind <> OLD.kind OR NEW.party <> OLD.party OR NEW.who <> OLD.who OR NEW.site <> OLD.site OR NEW.conditions <> OLD.conditions OR NEW.signed_by <> OLD.signed_by OR NEW.by_id <> OLD.by_id OR COALESCE(NEW.file_id, 0) <> COALESCE(OLD.file_id, 0) OR COALESCE(NEW.yearly_cost, -1) <> COALESCE(OLD.yearly_cost, -1) OR OLD.withdrawn_at IS NOT NULL OR NOT EXISTS (SELECT 1 FROM proposal p WHERE p.id = NEW.proposal_id AND p.state IN ('deliberating','deferred','advanced')) BEGIN SELECT RAISE(ABORT, 'written_promise_fixed refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION risk_assessment_on_version() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM proposal p WHERE p.id = NEW.proposal_id AND p.version = NEW.version AND p.state IN ('deliberating','deferred','advanced')) THEN RAISE EXCEPTION 'risk_assessment_on_version refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER risk_assessment_on_version BEFORE INSERT ON risk_assessment FOR EACH ROW EXECUTE FUNCTION risk_assessment_on_version()',
        "CREATE FUNCTION written_promise_on_version() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM proposal p WHERE p.id = NEW.proposal_id AND p.version = NEW.version AND p.state IN ('deliberating','deferred','advanced')) THEN RAISE EXCEPTION 'written_promise_on_version refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER written_promise_on_version BEFORE INSERT ON written_promise FOR EACH ROW EXECUTE FUNCTION written_promise_on_version()',
        "CREATE FUNCTION written_promise_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.id <> OLD.id OR NEW.proposal_id <> OLD.proposal_id OR NEW.version <> OLD.version OR NEW.kind <> OLD.kind OR NEW.party <> OLD.party OR NEW.who <> OLD.who OR NEW.site <> OLD.site OR NEW.conditions <> OLD.conditions OR NEW.signed_by <> OLD.signed_by OR NEW.by_id <> OLD.by_id OR COALESCE(NEW.file_id, 0) <> COALESCE(OLD.file_id, 0) OR COALESCE(NEW.yearly_cost, -1) <> COALESCE(OLD.yearly_cost, -1) OR OLD.withdrawn_at IS NOT NULL OR NOT EXISTS (SELECT 1 FROM proposal p WHERE p.id = NEW.proposal_id AND p.state IN ('deliberating','deferred','advanced')) THEN RAISE EXCEPTION 'written_promise_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER written_promise_fixed BEFORE UPDATE ON written_promise FOR EACH ROW EXECUTE FUNCTION written_promise_fixed()',
    ],
}


def upgrade() -> None:
    """Apply this migration."""
    drop_triggers(REPLACED)
    create_triggers(GUARDS)


def downgrade() -> None:
    """Revert this migration."""
    drop_triggers(GUARDED + REPLACED)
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
