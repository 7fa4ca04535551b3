"""Impartial reviewers and activity series."""

from __future__ import annotations

import json

import sqlalchemy as sa
from alembic import op

revision = "0089"
down_revision = "0088"
branch_labels = None
depends_on = None

OFFICES = "office IN ('moderator', 'affairs', 'officer', 'district')"
REVIEWERS = "office IN ('moderator', 'affairs', 'officer', 'district', 'council_member', 'author')"
TABLES = ("words_review", "words_decision", "interim_hiding")
NEWER_REVIEWS = (
    "SELECT id FROM words_review WHERE state = 'abridged' OR office IN ('council_member', 'author') "
    "UNION SELECT review_id FROM words_decision WHERE office = 'council_member' "
    "UNION SELECT review_id FROM interim_hiding WHERE office = 'council_member'"
)

# GUARDS creates the new (GUARDED) and changed (REPLACED) triggers; BEFORE restores the changed ones.
GUARDS = {
    "sqlite": [
        "CREATE TRIGGER words_review_steps BEFORE UPDATE OF state ON words_review WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('appealed>abridged', 'appealed>confirmed', 'appealed>restored', 'held>hidden', 'held>released', 'hidden>appealed', 'hidden>confirmed', 'open>abridged', 'open>held', 'open>hidden', 'open>kept', 'open>suspended', 'suspended>abridged', 'suspended>hidden', 'suspended>released') BEGIN SELECT RAISE(ABORT, 'words_review_steps refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION words_review_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('appealed>abridged', 'appealed>confirmed', 'appealed>restored', 'held>hidden', 'held>released', 'hidden>appealed', 'hidden>confirmed', 'open>abridged', 'open>held', 'open>hidden', 'open>kept', 'open>suspended', 'suspended>abridged', 'suspended>hidden', 'suspended>released') THEN RAISE EXCEPTION 'words_review_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER words_review_steps BEFORE UPDATE OF state ON words_review FOR EACH ROW EXECUTE FUNCTION words_review_steps()',
    ],
}
GUARDED = [

]
REPLACED = [
    ("words_review_steps", "words_review"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER words_review_steps BEFORE UPDATE OF state ON words_review WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('appealed>confirmed', 'appealed>restored', 'held>hidden', 'held>released', 'hidden>appealed', 'hidden>confirmed', 'open>held', 'open>hidden', 'open>kept', 'open>suspended', 'suspended>hidden', 'suspended>released') BEGIN SELECT RAISE(ABORT, 'words_review_steps refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION words_review_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('appealed>confirmed', 'appealed>restored', 'held>hidden', 'held>released', 'hidden>appealed', 'hidden>confirmed', 'open>held', 'open>hidden', 'open>kept', 'open>suspended', 'suspended>hidden', 'suspended>released') THEN RAISE EXCEPTION 'words_review_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER words_review_steps BEFORE UPDATE OF state ON words_review FOR EACH ROW EXECUTE FUNCTION words_review_steps()',
    ],
}


def upgrade() -> None:
    """Apply this migration."""
    drop_triggers(REPLACED)
    op.add_column('activity', sa.Column('series', sa.Integer(), nullable=True))
    fill_series()
    replace_office_checks(REVIEWERS)
    create_triggers(GUARDS)


def downgrade() -> None:
    """Revert this migration."""
    if op.get_bind().execute(sa.text(NEWER_REVIEWS)).first():
        raise ValueError("posts were reviewed in ways that the older version does not know")
    drop_triggers(GUARDED + REPLACED)
    replace_office_checks(OFFICES)
    op.drop_column('activity', 'series')
    create_triggers(BEFORE)


def fill_series() -> None:
    """Group the existing weekly activities by the audit entry that scheduled them."""
    connection = op.get_bind()
    scheduled = sa.text("SELECT subject_id, facts FROM journal WHERE act = 'project.schedule_activity'")
    group = sa.text(
        "UPDATE activity SET series = :first WHERE project_id = :project AND number BETWEEN :first AND :last"
    )
    for project_id, stored in connection.execute(scheduled).all():
        facts = json.loads(stored)
        if facts["count"] > 1:
            last = facts["number"] + facts["count"] - 1
            connection.execute(group, {"project": project_id, "first": facts["number"], "last": last})


def replace_office_checks(condition: str) -> None:
    """Change who may review. SQLite rebuilds the tables, which the triggers that name them do not survive."""
    triggers = []
    if op.get_context().dialect.name == "sqlite":
        rows = op.get_bind().execute(sa.text("SELECT name, tbl_name, sql FROM sqlite_master WHERE type = 'trigger'"))
        triggers = [row for row in rows if any(table in row.sql for table in TABLES)]
    drop_triggers([(row.name, row.tbl_name) for row in triggers])
    for table in TABLES:
        with op.batch_alter_table(table, schema=None) as batch_op:
            batch_op.drop_constraint(batch_op.f(f"ck_{table}_office"), type_="check")
            batch_op.create_check_constraint(batch_op.f(f"ck_{table}_office"), condition)
    create_triggers({"sqlite": [row.sql for row in triggers], "postgresql": []})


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
