"""Add perceptual hashes of photos and notes on red flags."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0060"
down_revision = '0059'
branch_labels = None
depends_on = None

GUARDS = {
    "sqlite": [
        "CREATE TRIGGER flag_examination_no_update BEFORE UPDATE ON flag_examination WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'flag_examination_no_update refused'); END",
        "CREATE TRIGGER flag_examination_no_delete BEFORE DELETE ON flag_examination WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'flag_examination_no_delete refused'); END",
        "CREATE TRIGGER file_no_delete BEFORE DELETE ON file WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'file_no_delete refused'); END",
        "CREATE TRIGGER file_fixed BEFORE UPDATE ON file WHEN NEW.token <> OLD.token OR NEW.sha256 <> OLD.sha256 OR NEW.by_id <> OLD.by_id OR NEW.path <> OLD.path OR (OLD.public AND NOT NEW.public) BEGIN SELECT RAISE(ABORT, 'file_fixed refused'); END",
        "CREATE TRIGGER site_visit_photo_of BEFORE INSERT ON site_visit_photo WHEN NOT EXISTS (SELECT 1 FROM site_visit v JOIN file f ON f.subject_id = v.proposal_id WHERE v.id = NEW.visit_id AND f.id = NEW.file_id AND f.media = 'image/jpeg' AND f.public) BEGIN SELECT RAISE(ABORT, 'site_visit_photo_of refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION flag_examination_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'flag_examination_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER flag_examination_no_update BEFORE UPDATE ON flag_examination FOR EACH ROW EXECUTE FUNCTION flag_examination_no_update()',
        "CREATE FUNCTION flag_examination_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'flag_examination_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER flag_examination_no_delete BEFORE DELETE ON flag_examination FOR EACH ROW EXECUTE FUNCTION flag_examination_no_delete()',
        "CREATE FUNCTION file_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'file_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER file_no_delete BEFORE DELETE ON file FOR EACH ROW EXECUTE FUNCTION file_no_delete()',
        "CREATE FUNCTION file_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.token <> OLD.token OR NEW.sha256 <> OLD.sha256 OR NEW.by_id <> OLD.by_id OR NEW.path <> OLD.path OR (OLD.public AND NOT NEW.public) THEN RAISE EXCEPTION 'file_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER file_fixed BEFORE UPDATE ON file FOR EACH ROW EXECUTE FUNCTION file_fixed()',
        "CREATE FUNCTION site_visit_photo_of() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM site_visit v JOIN file f ON f.subject_id = v.proposal_id WHERE v.id = NEW.visit_id AND f.id = NEW.file_id AND f.media = 'image/jpeg' AND f.public) THEN RAISE EXCEPTION 'site_visit_photo_of refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER site_visit_photo_of BEFORE INSERT ON site_visit_photo FOR EACH ROW EXECUTE FUNCTION site_visit_photo_of()',
    ],
}
GUARDED = [
    ("flag_examination_no_update", "flag_examination"),
    ("flag_examination_no_delete", "flag_examination"),
]
REPLACED = [
    ("file_no_delete", "file"),
    ("file_fixed", "file"),
    ("site_visit_photo_of", "site_visit_photo"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER file_no_delete BEFORE DELETE ON file WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'file_no_delete refused'); END",
        "CREATE TRIGGER file_fixed BEFORE UPDATE ON file WHEN NEW.token <> OLD.token OR NEW.sha256 <> OLD.sha256 OR NEW.by_id <> OLD.by_id OR NEW.path <> OLD.path OR (OLD.public AND NOT NEW.public) BEGIN SELECT RAISE(ABORT, 'file_fixed refused'); END",
        "CREATE TRIGGER site_visit_photo_of BEFORE INSERT ON site_visit_photo WHEN NOT EXISTS (SELECT 1 FROM site_visit v JOIN file f ON f.subject_id = v.proposal_id WHERE v.id = NEW.visit_id AND f.id = NEW.file_id AND f.media = 'image/jpeg' AND f.public) BEGIN SELECT RAISE(ABORT, 'site_visit_photo_of refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION file_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'file_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER file_no_delete BEFORE DELETE ON file FOR EACH ROW EXECUTE FUNCTION file_no_delete()',
        "CREATE FUNCTION file_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.token <> OLD.token OR NEW.sha256 <> OLD.sha256 OR NEW.by_id <> OLD.by_id OR NEW.path <> OLD.path OR (OLD.public AND NOT NEW.public) THEN RAISE EXCEPTION 'file_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER file_fixed BEFORE UPDATE ON file FOR EACH ROW EXECUTE FUNCTION file_fixed()',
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
    op.create_table('flag_examination',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('flag', sa.Text(), nullable=False),
    sa.Column('key', sa.Text(), nullable=False),
    sa.Column('path', sa.Text(), nullable=False),
    sa.Column('examined', sa.Boolean(), nullable=False),
    sa.Column('note', sa.Text(), nullable=False),
    sa.Column('by_id', sa.Integer(), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("note <> ''", name=op.f('ck_flag_examination_note')),
    sa.ForeignKeyConstraint(['by_id'], ['person.id'], name=op.f('fk_flag_examination_by_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_flag_examination'))
    )
    with op.batch_alter_table('file', schema=None) as batch_op:
        batch_op.add_column(sa.Column('perceptual_hash', sa.Text(), nullable=True))
        batch_op.create_index('ix_file_unhashed', ['id'], unique=False, sqlite_where=sa.text('perceptual_hash IS NULL AND width IS NOT NULL'), postgresql_where=sa.text('perceptual_hash IS NULL AND width IS NOT NULL'))

    # ### end Alembic commands ###
    if op.get_context().dialect.name != "sqlite":
        for name, table, referred, columns, keys in LATER:
            op.create_foreign_key(name, table, referred, columns, keys)
    make(GUARDS)


def downgrade() -> None:
    """Back from it."""
    drop(GUARDED + REPLACED)
    if op.get_context().dialect.name != "sqlite":
        for name, table, *_ in LATER:
            op.drop_constraint(name, table, type_="foreignkey")
    # ### commands auto generated by Alembic - please adjust! ###
    with op.batch_alter_table('file', schema=None) as batch_op:
        batch_op.drop_index('ix_file_unhashed', sqlite_where=sa.text('perceptual_hash IS NULL AND width IS NOT NULL'), postgresql_where=sa.text('perceptual_hash IS NULL AND width IS NOT NULL'))
        batch_op.drop_column('perceptual_hash')

    op.drop_table('flag_examination')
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
