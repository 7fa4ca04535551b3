"""files can be withheld."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0043"
down_revision = "0042"
branch_labels = None
depends_on = None

GUARDS = {
    "sqlite": [
        'CREATE TRIGGER redaction_fixed BEFORE UPDATE ON redaction WHEN NEW.log_id <> OLD.log_id OR NEW."index" <> OLD."index" OR NEW.ground <> OLD.ground OR NEW.reference <> OLD.reference OR NEW.requested_by <> OLD.requested_by OR NEW.office <> OLD.office OR NEW.confirmed_by <> OLD.confirmed_by OR NEW.appeal_until < OLD.appeal_until OR NEW.files <> OLD.files BEGIN SELECT RAISE(ABORT, \'redaction_fixed refused\'); END',
        "CREATE TRIGGER file_no_delete BEFORE DELETE ON file WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'file_no_delete refused'); END",
        "CREATE TRIGGER file_fixed BEFORE UPDATE ON file WHEN NEW.token <> OLD.token OR NEW.sha256 <> OLD.sha256 OR NEW.by_id <> OLD.by_id OR NEW.path <> OLD.path OR (OLD.public AND NOT NEW.public) BEGIN SELECT RAISE(ABORT, 'file_fixed refused'); END",
        "CREATE TRIGGER redaction_no_delete BEFORE DELETE ON redaction WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'redaction_no_delete refused'); END",
        "CREATE TRIGGER redaction_steps BEFORE UPDATE OF state ON redaction WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('hidden>destroyed', 'hidden>restored', 'requested>declined', 'requested>hidden') BEGIN SELECT RAISE(ABORT, 'redaction_steps refused'); END",
        "CREATE TRIGGER redaction_start BEFORE INSERT ON redaction WHEN NEW.state <> 'requested' BEGIN SELECT RAISE(ABORT, 'redaction_start refused'); END",
        "CREATE TRIGGER site_visit_photo_of BEFORE INSERT ON site_visit_photo WHEN NOT EXISTS (SELECT 1 FROM site_visit v JOIN file f ON f.subject_id = v.proposal_id WHERE v.id = NEW.visit_id AND f.id = NEW.file_id AND f.media = 'image/jpeg' AND f.public) BEGIN SELECT RAISE(ABORT, 'site_visit_photo_of refused'); END",
    ],
    "postgresql": [
        'CREATE FUNCTION redaction_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.log_id <> OLD.log_id OR NEW."index" <> OLD."index" OR NEW.ground <> OLD.ground OR NEW.reference <> OLD.reference OR NEW.requested_by <> OLD.requested_by OR NEW.office <> OLD.office OR NEW.confirmed_by <> OLD.confirmed_by OR NEW.appeal_until < OLD.appeal_until OR NEW.files <> OLD.files THEN RAISE EXCEPTION \'redaction_fixed refused\'; END IF; RETURN NEW; END $$',
        'CREATE TRIGGER redaction_fixed BEFORE UPDATE ON redaction FOR EACH ROW EXECUTE FUNCTION redaction_fixed()',
        "CREATE FUNCTION file_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'file_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER file_no_delete BEFORE DELETE ON file FOR EACH ROW EXECUTE FUNCTION file_no_delete()',
        "CREATE FUNCTION file_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.token <> OLD.token OR NEW.sha256 <> OLD.sha256 OR NEW.by_id <> OLD.by_id OR NEW.path <> OLD.path OR (OLD.public AND NOT NEW.public) THEN RAISE EXCEPTION 'file_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER file_fixed BEFORE UPDATE ON file FOR EACH ROW EXECUTE FUNCTION file_fixed()',
        "CREATE FUNCTION redaction_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'redaction_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER redaction_no_delete BEFORE DELETE ON redaction FOR EACH ROW EXECUTE FUNCTION redaction_no_delete()',
        "CREATE FUNCTION redaction_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('hidden>destroyed', 'hidden>restored', 'requested>declined', 'requested>hidden') THEN RAISE EXCEPTION 'redaction_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER redaction_steps BEFORE UPDATE OF state ON redaction FOR EACH ROW EXECUTE FUNCTION redaction_steps()',
        "CREATE FUNCTION redaction_start() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> 'requested' THEN RAISE EXCEPTION 'redaction_start refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER redaction_start BEFORE INSERT ON redaction FOR EACH ROW EXECUTE FUNCTION redaction_start()',
        "CREATE FUNCTION site_visit_photo_of() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM site_visit v JOIN file f ON f.subject_id = v.proposal_id WHERE v.id = NEW.visit_id AND f.id = NEW.file_id AND f.media = 'image/jpeg' AND f.public) THEN RAISE EXCEPTION 'site_visit_photo_of refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER site_visit_photo_of BEFORE INSERT ON site_visit_photo FOR EACH ROW EXECUTE FUNCTION site_visit_photo_of()',
    ],
}
GUARDED = [

]
REPLACED = [
    ("redaction_fixed", "redaction"),
    ("file_no_delete", "file"),
    ("file_fixed", "file"),
    ("redaction_no_delete", "redaction"),
    ("redaction_steps", "redaction"),
    ("redaction_start", "redaction"),
    ("site_visit_photo_of", "site_visit_photo"),
]
BEFORE = {
    "sqlite": [
        'CREATE TRIGGER redaction_fixed BEFORE UPDATE ON redaction WHEN NEW.log_id <> OLD.log_id OR NEW."index" <> OLD."index" OR NEW.ground <> OLD.ground OR NEW.reference <> OLD.reference OR NEW.requested_by <> OLD.requested_by OR NEW.office <> OLD.office OR NEW.confirmed_by <> OLD.confirmed_by OR NEW.appeal_until < OLD.appeal_until BEGIN SELECT RAISE(ABORT, \'redaction_fixed refused\'); END',
        "CREATE TRIGGER file_no_delete BEFORE DELETE ON file WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'file_no_delete refused'); END",
        "CREATE TRIGGER file_fixed BEFORE UPDATE ON file WHEN NEW.token <> OLD.token OR NEW.sha256 <> OLD.sha256 OR NEW.by_id <> OLD.by_id OR NEW.path <> OLD.path OR (OLD.public AND NOT NEW.public) BEGIN SELECT RAISE(ABORT, 'file_fixed refused'); END",
        "CREATE TRIGGER redaction_no_delete BEFORE DELETE ON redaction WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'redaction_no_delete refused'); END",
        "CREATE TRIGGER redaction_steps BEFORE UPDATE OF state ON redaction WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('hidden>destroyed', 'hidden>restored', 'requested>declined', 'requested>hidden') BEGIN SELECT RAISE(ABORT, 'redaction_steps refused'); END",
        "CREATE TRIGGER redaction_start BEFORE INSERT ON redaction WHEN NEW.state <> 'requested' BEGIN SELECT RAISE(ABORT, 'redaction_start refused'); END",
        "CREATE TRIGGER site_visit_photo_of BEFORE INSERT ON site_visit_photo WHEN NOT EXISTS (SELECT 1 FROM site_visit v JOIN file f ON f.subject_id = v.proposal_id WHERE v.id = NEW.visit_id AND f.id = NEW.file_id AND f.media = 'image/jpeg' AND f.public) BEGIN SELECT RAISE(ABORT, 'site_visit_photo_of refused'); END",
    ],
    "postgresql": [
        'CREATE FUNCTION redaction_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.log_id <> OLD.log_id OR NEW."index" <> OLD."index" OR NEW.ground <> OLD.ground OR NEW.reference <> OLD.reference OR NEW.requested_by <> OLD.requested_by OR NEW.office <> OLD.office OR NEW.confirmed_by <> OLD.confirmed_by OR NEW.appeal_until < OLD.appeal_until THEN RAISE EXCEPTION \'redaction_fixed refused\'; END IF; RETURN NEW; END $$',
        'CREATE TRIGGER redaction_fixed BEFORE UPDATE ON redaction FOR EACH ROW EXECUTE FUNCTION redaction_fixed()',
        "CREATE FUNCTION file_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'file_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER file_no_delete BEFORE DELETE ON file FOR EACH ROW EXECUTE FUNCTION file_no_delete()',
        "CREATE FUNCTION file_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.token <> OLD.token OR NEW.sha256 <> OLD.sha256 OR NEW.by_id <> OLD.by_id OR NEW.path <> OLD.path OR (OLD.public AND NOT NEW.public) THEN RAISE EXCEPTION 'file_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER file_fixed BEFORE UPDATE ON file FOR EACH ROW EXECUTE FUNCTION file_fixed()',
        "CREATE FUNCTION redaction_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'redaction_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER redaction_no_delete BEFORE DELETE ON redaction FOR EACH ROW EXECUTE FUNCTION redaction_no_delete()',
        "CREATE FUNCTION redaction_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('hidden>destroyed', 'hidden>restored', 'requested>declined', 'requested>hidden') THEN RAISE EXCEPTION 'redaction_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER redaction_steps BEFORE UPDATE OF state ON redaction FOR EACH ROW EXECUTE FUNCTION redaction_steps()',
        "CREATE FUNCTION redaction_start() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> 'requested' THEN RAISE EXCEPTION 'redaction_start refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER redaction_start BEFORE INSERT ON redaction FOR EACH ROW EXECUTE FUNCTION redaction_start()',
        "CREATE FUNCTION site_visit_photo_of() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM site_visit v JOIN file f ON f.subject_id = v.proposal_id WHERE v.id = NEW.visit_id AND f.id = NEW.file_id AND f.media = 'image/jpeg' AND f.public) THEN RAISE EXCEPTION 'site_visit_photo_of refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER site_visit_photo_of BEFORE INSERT ON site_visit_photo FOR EACH ROW EXECUTE FUNCTION site_visit_photo_of()',
    ],
}
LATER: list[tuple[str, str, str, list[str], list[str]]] = [

]


def upgrade() -> None:
    """To this revision."""
    drop(REPLACED)
    # ### commands auto generated by Alembic - please adjust! ###
    with op.batch_alter_table('file', schema=None) as batch_op:
        batch_op.add_column(sa.Column('sealed_alt', sa.Text(), nullable=True))

    with op.batch_alter_table('redaction', schema=None) as batch_op:
        batch_op.add_column(sa.Column('files', sa.Text(), server_default='', nullable=False))

    # ### end Alembic commands ###
    if op.get_context().dialect.name != "sqlite":
        for name, table, referred, columns, keys in LATER:
            op.create_foreign_key(name, table, referred, columns, keys)
    make(GUARDS)


def downgrade() -> None:
    """Back from it."""
    if op.get_bind().execute(sa.text("SELECT COUNT(*) FROM redaction WHERE files <> ''")).scalar():
        raise ValueError("a redaction names files, which the older version would serve again")
    drop(GUARDED + REPLACED)
    if op.get_context().dialect.name != "sqlite":
        for name, table, *_ in LATER:
            op.drop_constraint(name, table, type_="foreignkey")
    # ### commands auto generated by Alembic - please adjust! ###
    with op.batch_alter_table('redaction', schema=None) as batch_op:
        batch_op.drop_column('files')

    with op.batch_alter_table('file', schema=None) as batch_op:
        batch_op.drop_column('sealed_alt')

    # ### end Alembic commands ###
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
