"""Merge after screening."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0088"
down_revision = "0087"
branch_labels = None
depends_on = None

# GUARDS creates the new (GUARDED) and changed (REPLACED) triggers; BEFORE restores the changed ones.
GUARDS = {
    "sqlite": [
        "CREATE TRIGGER proposal_steps BEFORE UPDATE OF state ON proposal WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('advanced>deferred', 'advanced>deliberating', 'advanced>lapsed', 'advanced>on_ballot', 'advanced>withdrawn', 'deferred>advanced', 'deferred>deliberating', 'deferred>lapsed', 'deferred>not_advanced', 'deferred>referred', 'deferred>withdrawn', 'deliberating>advanced', 'deliberating>deferred', 'deliberating>lapsed', 'deliberating>merged', 'deliberating>not_advanced', 'deliberating>referred', 'deliberating>withdrawn', 'draft>lapsed', 'draft>pooled', 'draft>submitted', 'draft>urgent', 'draft>withdrawn', 'not_advanced>deliberating', 'not_funded>on_ballot', 'on_ballot>not_funded', 'on_ballot>selected', 'pooled>lapsed', 'pooled>submitted', 'pooled>withdrawn', 'reconsidering>approved', 'reconsidering>refused_finally', 'refused>reconsidering', 'refused>refused_finally', 'screened_in>deliberating', 'screened_in>lapsed', 'screened_in>merged', 'screened_in>screened_out', 'screened_in>withdrawn', 'screened_out>screened_in', 'seconded>lapsed', 'seconded>screened_in', 'seconded>screened_out', 'seconded>withdrawn', 'selected>approved', 'selected>deferred', 'selected>on_ballot', 'selected>refused', 'submitted>lapsed', 'submitted>not_seconded', 'submitted>seconded', 'submitted>withdrawn', 'urgent>not_ratified', 'urgent>ratified', 'urgent>withdrawn') BEGIN SELECT RAISE(ABORT, 'proposal_steps refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION proposal_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('advanced>deferred', 'advanced>deliberating', 'advanced>lapsed', 'advanced>on_ballot', 'advanced>withdrawn', 'deferred>advanced', 'deferred>deliberating', 'deferred>lapsed', 'deferred>not_advanced', 'deferred>referred', 'deferred>withdrawn', 'deliberating>advanced', 'deliberating>deferred', 'deliberating>lapsed', 'deliberating>merged', 'deliberating>not_advanced', 'deliberating>referred', 'deliberating>withdrawn', 'draft>lapsed', 'draft>pooled', 'draft>submitted', 'draft>urgent', 'draft>withdrawn', 'not_advanced>deliberating', 'not_funded>on_ballot', 'on_ballot>not_funded', 'on_ballot>selected', 'pooled>lapsed', 'pooled>submitted', 'pooled>withdrawn', 'reconsidering>approved', 'reconsidering>refused_finally', 'refused>reconsidering', 'refused>refused_finally', 'screened_in>deliberating', 'screened_in>lapsed', 'screened_in>merged', 'screened_in>screened_out', 'screened_in>withdrawn', 'screened_out>screened_in', 'seconded>lapsed', 'seconded>screened_in', 'seconded>screened_out', 'seconded>withdrawn', 'selected>approved', 'selected>deferred', 'selected>on_ballot', 'selected>refused', 'submitted>lapsed', 'submitted>not_seconded', 'submitted>seconded', 'submitted>withdrawn', 'urgent>not_ratified', 'urgent>ratified', 'urgent>withdrawn') THEN RAISE EXCEPTION 'proposal_steps refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER proposal_steps BEFORE UPDATE OF state ON proposal FOR EACH ROW EXECUTE FUNCTION proposal_steps()",
    ],
}
GUARDED = []
REPLACED = [
    ("proposal_steps", "proposal"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER proposal_steps BEFORE UPDATE OF state ON proposal WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('advanced>deferred', 'advanced>deliberating', 'advanced>lapsed', 'advanced>on_ballot', 'advanced>withdrawn', 'deferred>advanced', 'deferred>deliberating', 'deferred>lapsed', 'deferred>not_advanced', 'deferred>referred', 'deferred>withdrawn', 'deliberating>advanced', 'deliberating>deferred', 'deliberating>lapsed', 'deliberating>merged', 'deliberating>not_advanced', 'deliberating>referred', 'deliberating>withdrawn', 'draft>lapsed', 'draft>pooled', 'draft>submitted', 'draft>urgent', 'draft>withdrawn', 'not_advanced>deliberating', 'not_funded>on_ballot', 'on_ballot>not_funded', 'on_ballot>selected', 'pooled>lapsed', 'pooled>submitted', 'pooled>withdrawn', 'reconsidering>approved', 'reconsidering>refused_finally', 'refused>reconsidering', 'refused>refused_finally', 'screened_in>deliberating', 'screened_in>lapsed', 'screened_in>screened_out', 'screened_in>withdrawn', 'screened_out>screened_in', 'seconded>lapsed', 'seconded>screened_in', 'seconded>screened_out', 'seconded>withdrawn', 'selected>approved', 'selected>deferred', 'selected>on_ballot', 'selected>refused', 'submitted>lapsed', 'submitted>not_seconded', 'submitted>seconded', 'submitted>withdrawn', 'urgent>not_ratified', 'urgent>ratified', 'urgent>withdrawn') BEGIN SELECT RAISE(ABORT, 'proposal_steps refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION proposal_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('advanced>deferred', 'advanced>deliberating', 'advanced>lapsed', 'advanced>on_ballot', 'advanced>withdrawn', 'deferred>advanced', 'deferred>deliberating', 'deferred>lapsed', 'deferred>not_advanced', 'deferred>referred', 'deferred>withdrawn', 'deliberating>advanced', 'deliberating>deferred', 'deliberating>lapsed', 'deliberating>merged', 'deliberating>not_advanced', 'deliberating>referred', 'deliberating>withdrawn', 'draft>lapsed', 'draft>pooled', 'draft>submitted', 'draft>urgent', 'draft>withdrawn', 'not_advanced>deliberating', 'not_funded>on_ballot', 'on_ballot>not_funded', 'on_ballot>selected', 'pooled>lapsed', 'pooled>submitted', 'pooled>withdrawn', 'reconsidering>approved', 'reconsidering>refused_finally', 'refused>reconsidering', 'refused>refused_finally', 'screened_in>deliberating', 'screened_in>lapsed', 'screened_in>screened_out', 'screened_in>withdrawn', 'screened_out>screened_in', 'seconded>lapsed', 'seconded>screened_in', 'seconded>screened_out', 'seconded>withdrawn', 'selected>approved', 'selected>deferred', 'selected>on_ballot', 'selected>refused', 'submitted>lapsed', 'submitted>not_seconded', 'submitted>seconded', 'submitted>withdrawn', 'urgent>not_ratified', 'urgent>ratified', 'urgent>withdrawn') THEN RAISE EXCEPTION 'proposal_steps refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER proposal_steps BEFORE UPDATE OF state ON proposal FOR EACH ROW EXECUTE FUNCTION proposal_steps()",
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
