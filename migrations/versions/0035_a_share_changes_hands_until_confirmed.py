"""a share changes hands until confirmed."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0035"
down_revision = "0034"
branch_labels = None
depends_on = None

GUARDS = {
    "sqlite": [
        "CREATE TRIGGER key_share_fixed BEFORE UPDATE ON key_share WHEN NEW.round_id <> OLD.round_id OR NEW.seat <> OLD.seat OR NEW.fingerprint <> OLD.fingerprint OR (NEW.confirmed_at IS NOT NULL AND (NEW.person_id <> OLD.person_id OR NEW.taken_at <> OLD.taken_at)) OR (OLD.confirmed_at IS NOT NULL AND NEW.confirmed_at IS NULL) OR (OLD.returned_at IS NOT NULL AND NEW.returned_at IS NULL) BEGIN SELECT RAISE(ABORT, 'key_share_fixed refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION key_share_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.round_id <> OLD.round_id OR NEW.seat <> OLD.seat OR NEW.fingerprint <> OLD.fingerprint OR (NEW.confirmed_at IS NOT NULL AND (NEW.person_id <> OLD.person_id OR NEW.taken_at <> OLD.taken_at)) OR (OLD.confirmed_at IS NOT NULL AND NEW.confirmed_at IS NULL) OR (OLD.returned_at IS NOT NULL AND NEW.returned_at IS NULL) THEN RAISE EXCEPTION 'key_share_fixed refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER key_share_fixed BEFORE UPDATE ON key_share FOR EACH ROW EXECUTE FUNCTION key_share_fixed()",
    ],
}
REPLACED = [
    ("key_share_fixed", "key_share"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER key_share_fixed BEFORE UPDATE ON key_share WHEN NEW.round_id <> OLD.round_id OR NEW.seat <> OLD.seat OR NEW.person_id <> OLD.person_id OR NEW.fingerprint <> OLD.fingerprint OR NEW.taken_at <> OLD.taken_at OR (OLD.confirmed_at IS NOT NULL AND NEW.confirmed_at IS NULL) OR (OLD.returned_at IS NOT NULL AND NEW.returned_at IS NULL) BEGIN SELECT RAISE(ABORT, 'key_share_fixed refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION key_share_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.round_id <> OLD.round_id OR NEW.seat <> OLD.seat OR NEW.person_id <> OLD.person_id OR NEW.fingerprint <> OLD.fingerprint OR NEW.taken_at <> OLD.taken_at OR (OLD.confirmed_at IS NOT NULL AND NEW.confirmed_at IS NULL) OR (OLD.returned_at IS NOT NULL AND NEW.returned_at IS NULL) THEN RAISE EXCEPTION 'key_share_fixed refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER key_share_fixed BEFORE UPDATE ON key_share FOR EACH ROW EXECUTE FUNCTION key_share_fixed()",
    ],
}


def upgrade() -> None:
    """To this revision."""
    drop(REPLACED)
    make(GUARDS)


def downgrade() -> None:
    """Back from it."""
    drop(REPLACED)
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
