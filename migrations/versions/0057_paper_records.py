"""Paper records of sessions, and agenda items taken together."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0057"
down_revision = "0056"
branch_labels = None
depends_on = None

GUARDS = {
    "sqlite": [
        "CREATE TRIGGER paper_record_no_delete BEFORE DELETE ON paper_record WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'paper_record_no_delete refused'); END",
        "CREATE TRIGGER paper_record_fixed BEFORE UPDATE ON paper_record WHEN OLD.reviewed_by IS NOT NULL OR NEW.session_id <> OLD.session_id OR NEW.started_at <> OLD.started_at OR NEW.ended_at <> OLD.ended_at OR NEW.proceedings_json <> OLD.proceedings_json OR NEW.results_json <> OLD.results_json OR NEW.scan_id <> OLD.scan_id OR NEW.entered_by <> OLD.entered_by OR NEW.entered_at <> OLD.entered_at BEGIN SELECT RAISE(ABORT, 'paper_record_fixed refused'); END",
        "CREATE TRIGGER committee_by_motion BEFORE UPDATE OF state ON committee WHEN NEW.state = 'in_force' AND (NOT EXISTS (SELECT 1 FROM agenda_item i JOIN motion m ON m.item_id = i.id WHERE i.subject_id = NEW.id AND i.purpose = 'committee.set' AND m.state IN ('carried', 'granted')) OR EXISTS (SELECT 1 FROM committee c JOIN subject s ON s.id = c.id JOIN subject n ON n.id = NEW.id WHERE c.id <> NEW.id AND c.state = 'in_force' AND s.place_id = n.place_id)) BEGIN SELECT RAISE(ABORT, 'committee_by_motion refused'); END",
        "CREATE TRIGGER agenda_item_within_limits BEFORE INSERT ON agenda_item WHEN EXISTS (SELECT 1 FROM council_session s WHERE s.id = NEW.session_id AND s.form = 'committee' AND NOT EXISTS (SELECT 1 FROM committee_purpose p WHERE p.committee_id = s.committee_id AND p.purpose = NEW.purpose)) BEGIN SELECT RAISE(ABORT, 'agenda_item_within_limits refused'); END",
        "CREATE TRIGGER recusal_challenge_before_decision BEFORE INSERT ON recusal_challenge WHEN NOT EXISTS (SELECT 1 FROM agenda_item i WHERE i.id = NEW.item_id AND i.state IN ('waiting', 'open') AND i.purpose NOT IN ('result.adopt', 'result.void')) BEGIN SELECT RAISE(ABORT, 'recusal_challenge_before_decision refused'); END",
        "CREATE TRIGGER recusal_allowed BEFORE INSERT ON recusal WHEN EXISTS (SELECT 1 FROM agenda_item i WHERE i.id = NEW.item_id AND i.purpose IN ('result.adopt', 'result.void')) BEGIN SELECT RAISE(ABORT, 'recusal_allowed refused'); END",
        "CREATE TRIGGER speech_asked BEFORE INSERT ON speech WHEN NOT EXISTS (SELECT 1 FROM agenda_item i WHERE i.id = NEW.item_id AND i.session_id = NEW.session_id AND i.state = 'open') OR NOT EXISTS (SELECT 1 FROM attendance a WHERE a.session_id = NEW.session_id AND a.person_id = NEW.person_id AND a.left_at IS NULL) OR EXISTS (SELECT 1 FROM recusal r WHERE r.item_id = NEW.item_id AND r.person_id = NEW.person_id) BEGIN SELECT RAISE(ABORT, 'speech_asked refused'); END",
        "CREATE TRIGGER agenda_item_steps BEFORE UPDATE OF state ON agenda_item WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('open>decided', 'open>put_off', 'waiting>open', 'waiting>put_off') BEGIN SELECT RAISE(ABORT, 'agenda_item_steps refused'); END",
        "CREATE TRIGGER agenda_item_start BEFORE INSERT ON agenda_item WHEN NEW.state <> 'waiting' BEGIN SELECT RAISE(ABORT, 'agenda_item_start refused'); END",
        "CREATE TRIGGER agenda_item_no_delete BEFORE DELETE ON agenda_item WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'agenda_item_no_delete refused'); END",
        "CREATE TRIGGER agenda_item_frozen BEFORE UPDATE ON agenda_item WHEN NEW.session_id <> OLD.session_id OR NEW.purpose <> OLD.purpose OR NEW.text_zh <> OLD.text_zh OR NEW.text <> OLD.text OR NEW.text_facts <> OLD.text_facts OR COALESCE(NEW.subject_id, 0) <> COALESCE(OLD.subject_id, 0) BEGIN SELECT RAISE(ABORT, 'agenda_item_frozen refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION paper_record_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'paper_record_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER paper_record_no_delete BEFORE DELETE ON paper_record FOR EACH ROW EXECUTE FUNCTION paper_record_no_delete()',
        "CREATE FUNCTION paper_record_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.reviewed_by IS NOT NULL OR NEW.session_id <> OLD.session_id OR NEW.started_at <> OLD.started_at OR NEW.ended_at <> OLD.ended_at OR NEW.proceedings_json <> OLD.proceedings_json OR NEW.results_json <> OLD.results_json OR NEW.scan_id <> OLD.scan_id OR NEW.entered_by <> OLD.entered_by OR NEW.entered_at <> OLD.entered_at THEN RAISE EXCEPTION 'paper_record_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER paper_record_fixed BEFORE UPDATE ON paper_record FOR EACH ROW EXECUTE FUNCTION paper_record_fixed()',
        "CREATE FUNCTION committee_by_motion() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'in_force' AND (NOT EXISTS (SELECT 1 FROM agenda_item i JOIN motion m ON m.item_id = i.id WHERE i.subject_id = NEW.id AND i.purpose = 'committee.set' AND m.state IN ('carried', 'granted')) OR EXISTS (SELECT 1 FROM committee c JOIN subject s ON s.id = c.id JOIN subject n ON n.id = NEW.id WHERE c.id <> NEW.id AND c.state = 'in_force' AND s.place_id = n.place_id)) THEN RAISE EXCEPTION 'committee_by_motion refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER committee_by_motion BEFORE UPDATE OF state ON committee FOR EACH ROW EXECUTE FUNCTION committee_by_motion()',
        "CREATE FUNCTION agenda_item_within_limits() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM council_session s WHERE s.id = NEW.session_id AND s.form = 'committee' AND NOT EXISTS (SELECT 1 FROM committee_purpose p WHERE p.committee_id = s.committee_id AND p.purpose = NEW.purpose)) THEN RAISE EXCEPTION 'agenda_item_within_limits refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER agenda_item_within_limits BEFORE INSERT ON agenda_item FOR EACH ROW EXECUTE FUNCTION agenda_item_within_limits()',
        "CREATE FUNCTION recusal_challenge_before_decision() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM agenda_item i WHERE i.id = NEW.item_id AND i.state IN ('waiting', 'open') AND i.purpose NOT IN ('result.adopt', 'result.void')) THEN RAISE EXCEPTION 'recusal_challenge_before_decision refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER recusal_challenge_before_decision BEFORE INSERT ON recusal_challenge FOR EACH ROW EXECUTE FUNCTION recusal_challenge_before_decision()',
        "CREATE FUNCTION recusal_allowed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM agenda_item i WHERE i.id = NEW.item_id AND i.purpose IN ('result.adopt', 'result.void')) THEN RAISE EXCEPTION 'recusal_allowed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER recusal_allowed BEFORE INSERT ON recusal FOR EACH ROW EXECUTE FUNCTION recusal_allowed()',
        "CREATE FUNCTION speech_asked() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM agenda_item i WHERE i.id = NEW.item_id AND i.session_id = NEW.session_id AND i.state = 'open') OR NOT EXISTS (SELECT 1 FROM attendance a WHERE a.session_id = NEW.session_id AND a.person_id = NEW.person_id AND a.left_at IS NULL) OR EXISTS (SELECT 1 FROM recusal r WHERE r.item_id = NEW.item_id AND r.person_id = NEW.person_id) THEN RAISE EXCEPTION 'speech_asked refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER speech_asked BEFORE INSERT ON speech FOR EACH ROW EXECUTE FUNCTION speech_asked()',
        "CREATE FUNCTION agenda_item_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('open>decided', 'open>put_off', 'waiting>open', 'waiting>put_off') THEN RAISE EXCEPTION 'agenda_item_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER agenda_item_steps BEFORE UPDATE OF state ON agenda_item FOR EACH ROW EXECUTE FUNCTION agenda_item_steps()',
        "CREATE FUNCTION agenda_item_start() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> 'waiting' THEN RAISE EXCEPTION 'agenda_item_start refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER agenda_item_start BEFORE INSERT ON agenda_item FOR EACH ROW EXECUTE FUNCTION agenda_item_start()',
        "CREATE FUNCTION agenda_item_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'agenda_item_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER agenda_item_no_delete BEFORE DELETE ON agenda_item FOR EACH ROW EXECUTE FUNCTION agenda_item_no_delete()',
        "CREATE FUNCTION agenda_item_frozen() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.session_id <> OLD.session_id OR NEW.purpose <> OLD.purpose OR NEW.text_zh <> OLD.text_zh OR NEW.text <> OLD.text OR NEW.text_facts <> OLD.text_facts OR COALESCE(NEW.subject_id, 0) <> COALESCE(OLD.subject_id, 0) THEN RAISE EXCEPTION 'agenda_item_frozen refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER agenda_item_frozen BEFORE UPDATE ON agenda_item FOR EACH ROW EXECUTE FUNCTION agenda_item_frozen()',
    ],
}
GUARDED = [
    ("paper_record_no_delete", "paper_record"),
    ("paper_record_fixed", "paper_record"),
]
REPLACED = [
    ("committee_by_motion", "committee"),
    ("agenda_item_within_limits", "agenda_item"),
    ("recusal_challenge_before_decision", "recusal_challenge"),
    ("recusal_allowed", "recusal"),
    ("speech_asked", "speech"),
    ("agenda_item_steps", "agenda_item"),
    ("agenda_item_start", "agenda_item"),
    ("agenda_item_no_delete", "agenda_item"),
    ("agenda_item_frozen", "agenda_item"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER committee_by_motion BEFORE UPDATE OF state ON committee WHEN NEW.state = 'in_force' AND (NOT EXISTS (SELECT 1 FROM agenda_item i JOIN motion m ON m.item_id = i.id WHERE i.subject_id = NEW.id AND i.purpose = 'committee.set' AND m.state IN ('carried', 'granted')) OR EXISTS (SELECT 1 FROM committee c JOIN subject s ON s.id = c.id JOIN subject n ON n.id = NEW.id WHERE c.id <> NEW.id AND c.state = 'in_force' AND s.place_id = n.place_id)) BEGIN SELECT RAISE(ABORT, 'committee_by_motion refused'); END",
        "CREATE TRIGGER agenda_item_within_limits BEFORE INSERT ON agenda_item WHEN EXISTS (SELECT 1 FROM council_session s WHERE s.id = NEW.session_id AND s.form = 'committee' AND NOT EXISTS (SELECT 1 FROM committee_purpose p WHERE p.committee_id = s.committee_id AND p.purpose = NEW.purpose)) BEGIN SELECT RAISE(ABORT, 'agenda_item_within_limits refused'); END",
        "CREATE TRIGGER recusal_challenge_before_decision BEFORE INSERT ON recusal_challenge WHEN NOT EXISTS (SELECT 1 FROM agenda_item i WHERE i.id = NEW.item_id AND i.state IN ('waiting', 'open') AND i.purpose NOT IN ('result.adopt', 'result.void')) BEGIN SELECT RAISE(ABORT, 'recusal_challenge_before_decision refused'); END",
        "CREATE TRIGGER recusal_allowed BEFORE INSERT ON recusal WHEN EXISTS (SELECT 1 FROM agenda_item i WHERE i.id = NEW.item_id AND i.purpose IN ('result.adopt', 'result.void')) BEGIN SELECT RAISE(ABORT, 'recusal_allowed refused'); END",
        "CREATE TRIGGER speech_asked BEFORE INSERT ON speech WHEN NOT EXISTS (SELECT 1 FROM agenda_item i WHERE i.id = NEW.item_id AND i.session_id = NEW.session_id AND i.state = 'open') OR NOT EXISTS (SELECT 1 FROM attendance a WHERE a.session_id = NEW.session_id AND a.person_id = NEW.person_id AND a.left_at IS NULL) OR EXISTS (SELECT 1 FROM recusal r WHERE r.item_id = NEW.item_id AND r.person_id = NEW.person_id) BEGIN SELECT RAISE(ABORT, 'speech_asked refused'); END",
        "CREATE TRIGGER agenda_item_steps BEFORE UPDATE OF state ON agenda_item WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('open>decided', 'open>put_off', 'waiting>open', 'waiting>put_off') BEGIN SELECT RAISE(ABORT, 'agenda_item_steps refused'); END",
        "CREATE TRIGGER agenda_item_start BEFORE INSERT ON agenda_item WHEN NEW.state <> 'waiting' BEGIN SELECT RAISE(ABORT, 'agenda_item_start refused'); END",
        "CREATE TRIGGER agenda_item_no_delete BEFORE DELETE ON agenda_item WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'agenda_item_no_delete refused'); END",
        "CREATE TRIGGER agenda_item_frozen BEFORE UPDATE ON agenda_item WHEN NEW.session_id <> OLD.session_id OR NEW.purpose <> OLD.purpose OR NEW.text_zh <> OLD.text_zh OR NEW.text <> OLD.text OR NEW.text_facts <> OLD.text_facts OR COALESCE(NEW.subject_id, 0) <> COALESCE(OLD.subject_id, 0) BEGIN SELECT RAISE(ABORT, 'agenda_item_frozen refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION committee_by_motion() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'in_force' AND (NOT EXISTS (SELECT 1 FROM agenda_item i JOIN motion m ON m.item_id = i.id WHERE i.subject_id = NEW.id AND i.purpose = 'committee.set' AND m.state IN ('carried', 'granted')) OR EXISTS (SELECT 1 FROM committee c JOIN subject s ON s.id = c.id JOIN subject n ON n.id = NEW.id WHERE c.id <> NEW.id AND c.state = 'in_force' AND s.place_id = n.place_id)) THEN RAISE EXCEPTION 'committee_by_motion refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER committee_by_motion BEFORE UPDATE OF state ON committee FOR EACH ROW EXECUTE FUNCTION committee_by_motion()',
        "CREATE FUNCTION agenda_item_within_limits() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM council_session s WHERE s.id = NEW.session_id AND s.form = 'committee' AND NOT EXISTS (SELECT 1 FROM committee_purpose p WHERE p.committee_id = s.committee_id AND p.purpose = NEW.purpose)) THEN RAISE EXCEPTION 'agenda_item_within_limits refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER agenda_item_within_limits BEFORE INSERT ON agenda_item FOR EACH ROW EXECUTE FUNCTION agenda_item_within_limits()',
        "CREATE FUNCTION recusal_challenge_before_decision() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM agenda_item i WHERE i.id = NEW.item_id AND i.state IN ('waiting', 'open') AND i.purpose NOT IN ('result.adopt', 'result.void')) THEN RAISE EXCEPTION 'recusal_challenge_before_decision refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER recusal_challenge_before_decision BEFORE INSERT ON recusal_challenge FOR EACH ROW EXECUTE FUNCTION recusal_challenge_before_decision()',
        "CREATE FUNCTION recusal_allowed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM agenda_item i WHERE i.id = NEW.item_id AND i.purpose IN ('result.adopt', 'result.void')) THEN RAISE EXCEPTION 'recusal_allowed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER recusal_allowed BEFORE INSERT ON recusal FOR EACH ROW EXECUTE FUNCTION recusal_allowed()',
        "CREATE FUNCTION speech_asked() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM agenda_item i WHERE i.id = NEW.item_id AND i.session_id = NEW.session_id AND i.state = 'open') OR NOT EXISTS (SELECT 1 FROM attendance a WHERE a.session_id = NEW.session_id AND a.person_id = NEW.person_id AND a.left_at IS NULL) OR EXISTS (SELECT 1 FROM recusal r WHERE r.item_id = NEW.item_id AND r.person_id = NEW.person_id) THEN RAISE EXCEPTION 'speech_asked refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER speech_asked BEFORE INSERT ON speech FOR EACH ROW EXECUTE FUNCTION speech_asked()',
        "CREATE FUNCTION agenda_item_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('open>decided', 'open>put_off', 'waiting>open', 'waiting>put_off') THEN RAISE EXCEPTION 'agenda_item_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER agenda_item_steps BEFORE UPDATE OF state ON agenda_item FOR EACH ROW EXECUTE FUNCTION agenda_item_steps()',
        "CREATE FUNCTION agenda_item_start() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> 'waiting' THEN RAISE EXCEPTION 'agenda_item_start refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER agenda_item_start BEFORE INSERT ON agenda_item FOR EACH ROW EXECUTE FUNCTION agenda_item_start()',
        "CREATE FUNCTION agenda_item_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'agenda_item_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER agenda_item_no_delete BEFORE DELETE ON agenda_item FOR EACH ROW EXECUTE FUNCTION agenda_item_no_delete()',
        "CREATE FUNCTION agenda_item_frozen() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.session_id <> OLD.session_id OR NEW.purpose <> OLD.purpose OR NEW.text_zh <> OLD.text_zh OR NEW.text <> OLD.text OR NEW.text_facts <> OLD.text_facts OR COALESCE(NEW.subject_id, 0) <> COALESCE(OLD.subject_id, 0) THEN RAISE EXCEPTION 'agenda_item_frozen refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER agenda_item_frozen BEFORE UPDATE ON agenda_item FOR EACH ROW EXECUTE FUNCTION agenda_item_frozen()',
    ],
}
LATER: list[tuple[str, str, str, list[str], list[str]]] = [

]


def upgrade() -> None:
    """To this revision."""
    drop(REPLACED)
    # ### commands auto generated by Alembic - please adjust! ###
    op.create_table('paper_record',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('session_id', sa.Integer(), nullable=False),
    sa.Column('started_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('ended_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('proceedings_json', sa.Text(), nullable=False),
    sa.Column('results_json', sa.Text(), nullable=False),
    sa.Column('scan_id', sa.Integer(), nullable=False),
    sa.Column('entered_by', sa.Integer(), nullable=False),
    sa.Column('entered_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('reviewed_by', sa.Integer(), nullable=True),
    sa.Column('reviewed_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('confirmed', sa.Boolean(), nullable=False),
    sa.Column('return_reason', sa.Text(), nullable=False),
    sa.CheckConstraint('reviewed_by IS NOT NULL OR NOT confirmed', name=op.f('ck_paper_record_reviewed')),
    sa.CheckConstraint('reviewed_by IS NULL OR reviewed_by <> entered_by', name=op.f('ck_paper_record_second_person')),
    sa.CheckConstraint('started_at < ended_at AND ended_at <= entered_at', name=op.f('ck_paper_record_times')),
    sa.ForeignKeyConstraint(['entered_by'], ['person.id'], name=op.f('fk_paper_record_entered_by')),
    sa.ForeignKeyConstraint(['reviewed_by'], ['person.id'], name=op.f('fk_paper_record_reviewed_by')),
    sa.ForeignKeyConstraint(['scan_id'], ['file.id'], name=op.f('fk_paper_record_scan_id')),
    sa.ForeignKeyConstraint(['session_id'], ['council_session.id'], name=op.f('fk_paper_record_session_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_paper_record'))
    )
    with op.batch_alter_table('paper_record', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_paper_record_session_id'), ['session_id'], unique=False)

    with op.batch_alter_table('agenda_item', schema=None) as batch_op:
        batch_op.add_column(sa.Column('separate', sa.Boolean(), server_default=sa.false(), nullable=False))
        batch_op.add_column(sa.Column('taken_with', sa.Integer(), nullable=True))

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
    with op.batch_alter_table('agenda_item', schema=None) as batch_op:
        batch_op.drop_column('taken_with')
        batch_op.drop_column('separate')

    with op.batch_alter_table('paper_record', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_paper_record_session_id'))

    op.drop_table('paper_record')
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
