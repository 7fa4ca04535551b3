"""Discussion summaries."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0065"
down_revision = "0064"
branch_labels = None
depends_on = None

# GUARDS creates the new (GUARDED) and changed (REPLACED) triggers; BEFORE restores the changed ones.
GUARDS = {
    "sqlite": [
        "CREATE TRIGGER discussion_summary_no_update BEFORE UPDATE ON discussion_summary WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'discussion_summary_no_update refused'); END",
        "CREATE TRIGGER discussion_summary_no_delete BEFORE DELETE ON discussion_summary WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'discussion_summary_no_delete refused'); END",
        "CREATE TRIGGER deliberation_request_no_update BEFORE UPDATE ON deliberation_request WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'deliberation_request_no_update refused'); END",
        "CREATE TRIGGER deliberation_request_no_delete BEFORE DELETE ON deliberation_request WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'deliberation_request_no_delete refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION discussion_summary_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'discussion_summary_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER discussion_summary_no_update BEFORE UPDATE ON discussion_summary FOR EACH ROW EXECUTE FUNCTION discussion_summary_no_update()',
        "CREATE FUNCTION discussion_summary_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'discussion_summary_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER discussion_summary_no_delete BEFORE DELETE ON discussion_summary FOR EACH ROW EXECUTE FUNCTION discussion_summary_no_delete()',
        "CREATE FUNCTION deliberation_request_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'deliberation_request_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER deliberation_request_no_update BEFORE UPDATE ON deliberation_request FOR EACH ROW EXECUTE FUNCTION deliberation_request_no_update()',
        "CREATE FUNCTION deliberation_request_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'deliberation_request_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER deliberation_request_no_delete BEFORE DELETE ON deliberation_request FOR EACH ROW EXECUTE FUNCTION deliberation_request_no_delete()',
    ],
}
GUARDED = [
    ("discussion_summary_no_update", "discussion_summary"),
    ("discussion_summary_no_delete", "discussion_summary"),
    ("deliberation_request_no_update", "deliberation_request"),
    ("deliberation_request_no_delete", "deliberation_request"),
]
REPLACED = [

]
BEFORE = {
    "sqlite": [
    ],
    "postgresql": [
    ],
}


def upgrade() -> None:
    """Apply this migration."""
    drop_triggers(REPLACED)
    op.create_table('deliberation_request',
    sa.Column('cycle_id', sa.Integer(), nullable=False),
    sa.Column('person_id', sa.Integer(), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.ForeignKeyConstraint(['cycle_id'], ['cycle.id'], name=op.f('fk_deliberation_request_cycle_id')),
    sa.ForeignKeyConstraint(['person_id'], ['person.id'], name=op.f('fk_deliberation_request_person_id')),
    sa.PrimaryKeyConstraint('cycle_id', 'person_id', name=op.f('pk_deliberation_request'))
    )
    op.create_table('discussion_summary',
    sa.Column('notice_id', sa.Integer(), nullable=False),
    sa.Column('by_id', sa.Integer(), nullable=False),
    sa.ForeignKeyConstraint(['by_id'], ['person.id'], name=op.f('fk_discussion_summary_by_id')),
    sa.ForeignKeyConstraint(['notice_id'], ['notice.id'], name=op.f('fk_discussion_summary_notice_id')),
    sa.PrimaryKeyConstraint('notice_id', name=op.f('pk_discussion_summary'))
    )
    op.add_column('cycle', sa.Column('deliberation_requested_at', sa.DateTime(timezone=True), nullable=True))
    create_triggers(GUARDS)


def downgrade() -> None:
    """Revert this migration."""
    drop_triggers(GUARDED + REPLACED)
    op.drop_column('cycle', 'deliberation_requested_at')
    op.drop_table('discussion_summary')
    op.drop_table('deliberation_request')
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
