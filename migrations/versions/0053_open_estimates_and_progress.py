"""Allow proposals without an estimate, progress updates, and marking a report as dangerous later."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0053"
down_revision = "0052"
branch_labels = None
depends_on = None

GUARDS = {
    "sqlite": [
        "CREATE TRIGGER matter_fixed BEFORE UPDATE ON matter WHEN COALESCE(NEW.about_id, 0) <> COALESCE(OLD.about_id, 0) OR NEW.kind <> OLD.kind OR (NEW.topic <> OLD.topic AND NOT (OLD.kind = 'trouble' AND NEW.topic = 'danger')) OR NEW.reporter_id <> OLD.reporter_id OR NEW.reported_at <> OLD.reported_at OR NEW.reopened < OLD.reopened OR (OLD.returned AND NOT NEW.returned) BEGIN SELECT RAISE(ABORT, 'matter_fixed refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION matter_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF COALESCE(NEW.about_id, 0) <> COALESCE(OLD.about_id, 0) OR NEW.kind <> OLD.kind OR (NEW.topic <> OLD.topic AND NOT (OLD.kind = 'trouble' AND NEW.topic = 'danger')) OR NEW.reporter_id <> OLD.reporter_id OR NEW.reported_at <> OLD.reported_at OR NEW.reopened < OLD.reopened OR (OLD.returned AND NOT NEW.returned) THEN RAISE EXCEPTION 'matter_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER matter_fixed BEFORE UPDATE ON matter FOR EACH ROW EXECUTE FUNCTION matter_fixed()',
    ],
}
REPLACED = [
    ("matter_fixed", "matter"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER matter_fixed BEFORE UPDATE ON matter WHEN COALESCE(NEW.about_id, 0) <> COALESCE(OLD.about_id, 0) OR NEW.kind <> OLD.kind OR NEW.topic <> OLD.topic OR NEW.reporter_id <> OLD.reporter_id OR NEW.reported_at <> OLD.reported_at OR NEW.reopened < OLD.reopened OR (OLD.returned AND NOT NEW.returned) BEGIN SELECT RAISE(ABORT, 'matter_fixed refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION matter_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF COALESCE(NEW.about_id, 0) <> COALESCE(OLD.about_id, 0) OR NEW.kind <> OLD.kind OR NEW.topic <> OLD.topic OR NEW.reporter_id <> OLD.reporter_id OR NEW.reported_at <> OLD.reported_at OR NEW.reopened < OLD.reopened OR (OLD.returned AND NOT NEW.returned) THEN RAISE EXCEPTION 'matter_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER matter_fixed BEFORE UPDATE ON matter FOR EACH ROW EXECUTE FUNCTION matter_fixed()',
    ],
}
ACTS = (
    "'report', 'answer', 'return', 'pass_on', 'confirm', 'deny', 'join', 'overdue', 'ask_again', 'sort', 'invite', "
    "'part', 'price', 'propose', 'expire', 'resume', 'build'"
)


def upgrade() -> None:
    """Relax two checks and one trigger."""
    drop(REPLACED)
    replace_check("proposal_version", "estimate", "estimate >= 0")
    replace_check("matter_turn", "act", f"act IN ({ACTS}, 'progress')")
    make(GUARDS)


def downgrade() -> None:
    """Restore them, unless stored rows need the relaxed ones."""
    newer = (
        "SELECT 1 FROM proposal_version WHERE estimate = 0 OR kind = '' "
        "UNION ALL SELECT 1 FROM matter_turn WHERE act = 'progress'"
    )
    if op.get_bind().execute(sa.text(newer)).first():
        raise ValueError("the older version cannot read open estimates or progress updates")
    drop(REPLACED)
    replace_check("proposal_version", "estimate", "estimate > 0")
    replace_check("matter_turn", "act", f"act IN ({ACTS})")
    make(BEFORE)


def replace_check(table: str, name: str, condition: str) -> None:
    """Replace a check constraint. SQLite rebuilds the table, so triggers that name it are recreated."""
    triggers = []
    if op.get_context().dialect.name == "sqlite":
        query = "SELECT name, sql FROM sqlite_master WHERE type = 'trigger' AND instr(sql, ?)"
        triggers = op.get_bind().exec_driver_sql(query, (table,)).all()
    for trigger, _ in triggers:
        op.execute(f"DROP TRIGGER {trigger}")
    with op.batch_alter_table(table) as batch_op:
        batch_op.drop_constraint(batch_op.f(f"ck_{table}_{name}"), type_="check")
        batch_op.create_check_constraint(batch_op.f(f"ck_{table}_{name}"), condition)
    for _, statement in triggers:
        op.get_bind().exec_driver_sql(statement)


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
