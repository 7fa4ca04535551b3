"""A batch's projects can share one panel of supervisors."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0068"
down_revision = "0067"
branch_labels = None
depends_on = None

# GUARDS creates the new (GUARDED) and changed (REPLACED) triggers; BEFORE restores the changed ones.
GUARDS = {
    "sqlite": [
        "CREATE TRIGGER supervisor_panel_no_delete BEFORE DELETE ON supervisor_panel WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'supervisor_panel_no_delete refused'); END",
        "CREATE TRIGGER supervisor_panel_volunteer_no_delete BEFORE DELETE ON supervisor_panel_volunteer WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'supervisor_panel_volunteer_no_delete refused'); END",
        "CREATE TRIGGER supervisor_fixed BEFORE UPDATE ON supervisor WHEN NEW.person_id <> OLD.person_id OR NEW.project_id <> OLD.project_id OR NEW.rank <> OLD.rank OR COALESCE(NEW.lot_id, 0) <> COALESCE(OLD.lot_id, 0) BEGIN SELECT RAISE(ABORT, 'supervisor_fixed refused'); END",
        "CREATE TRIGGER supervisor_drawn BEFORE INSERT ON supervisor WHEN NOT EXISTS (SELECT 1 FROM supervision_candidate c JOIN lot l ON l.id = c.lot_id WHERE c.lot_id = NEW.lot_id AND c.person_id = NEW.person_id AND l.drawn_at IS NOT NULL AND l.subject_id = NEW.project_id AND l.purpose = 'supervisors') AND NOT EXISTS (SELECT 1 FROM supervision s JOIN supervisor_panel p ON p.cycle_id = s.panel_id WHERE s.project_id = NEW.project_id AND NEW.lot_id IS NULL AND p.formed_at IS NOT NULL AND (EXISTS (SELECT 1 FROM supervisor_panel_volunteer v WHERE v.panel_id = p.cycle_id AND v.person_id = NEW.person_id AND v.withdrawn_at IS NULL) OR EXISTS (SELECT 1 FROM role_holding h WHERE h.person_id = NEW.person_id AND h.role = 'council_member'))) BEGIN SELECT RAISE(ABORT, 'supervisor_drawn refused'); END",
        "CREATE TRIGGER supervisor_load BEFORE UPDATE OF state ON supervisor WHEN NEW.state = 'serving' AND OLD.state <> 'serving' AND (SELECT COUNT(*) FROM supervisor s JOIN project j ON j.id = s.project_id WHERE s.person_id = NEW.person_id AND s.state = 'serving' AND s.id <> NEW.id AND j.state NOT IN ('closed', 'closed_with_reservations', 'terminated') AND ((SELECT c.panel_id FROM supervision c WHERE c.project_id = NEW.project_id) IS NULL OR j.state NOT IN ('settled', 'evaluating', 'closed', 'closed_with_reservations', 'terminated'))) >= (SELECT c.load FROM supervision c WHERE c.project_id = NEW.project_id) BEGIN SELECT RAISE(ABORT, 'supervisor_load refused'); END",
        "CREATE TRIGGER payment_hold_finding BEFORE INSERT ON payment_hold WHEN NOT EXISTS (SELECT 1 FROM finding f WHERE f.id = NEW.finding_id AND f.about_id = NEW.project_id AND f.state <> 'closed') OR NOT EXISTS (SELECT 1 FROM supervisor s WHERE s.project_id = NEW.project_id AND s.person_id = NEW.by_id AND s.state = 'serving') BEGIN SELECT RAISE(ABORT, 'payment_hold_finding refused'); END",
        "CREATE TRIGGER inspection_by_supervisor BEFORE INSERT ON inspection WHEN NOT EXISTS (SELECT 1 FROM supervisor s WHERE s.project_id = NEW.project_id AND s.person_id = NEW.by_id AND s.state = 'serving') BEGIN SELECT RAISE(ABORT, 'inspection_by_supervisor refused'); END",
        "CREATE TRIGGER supervisor_report_served BEFORE INSERT ON supervisor_report WHEN NOT EXISTS (SELECT 1 FROM supervisor s WHERE s.id = NEW.supervisor_id AND s.holding_id IS NOT NULL) BEGIN SELECT RAISE(ABORT, 'supervisor_report_served refused'); END",
        "CREATE TRIGGER supervisor_steps BEFORE UPDATE OF state ON supervisor WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('reserve>ended', 'reserve>serving', 'serving>ended') BEGIN SELECT RAISE(ABORT, 'supervisor_steps refused'); END",
        "CREATE TRIGGER supervisor_start BEFORE INSERT ON supervisor WHEN NEW.state <> 'reserve' BEGIN SELECT RAISE(ABORT, 'supervisor_start refused'); END",
        "CREATE TRIGGER supervision_no_delete BEFORE DELETE ON supervision WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'supervision_no_delete refused'); END",
        "CREATE TRIGGER supervisor_no_delete BEFORE DELETE ON supervisor WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'supervisor_no_delete refused'); END",
        "CREATE TRIGGER supervisor_not_own BEFORE INSERT ON supervisor WHEN EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id) BEGIN SELECT RAISE(ABORT, 'supervisor_not_own refused'); END",
        "CREATE TRIGGER supervisor_seat_not_own BEFORE UPDATE OF state ON supervisor WHEN NEW.state = 'serving' AND (EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id)) BEGIN SELECT RAISE(ABORT, 'supervisor_seat_not_own refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION supervisor_panel_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'supervisor_panel_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER supervisor_panel_no_delete BEFORE DELETE ON supervisor_panel FOR EACH ROW EXECUTE FUNCTION supervisor_panel_no_delete()',
        "CREATE FUNCTION supervisor_panel_volunteer_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'supervisor_panel_volunteer_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER supervisor_panel_volunteer_no_delete BEFORE DELETE ON supervisor_panel_volunteer FOR EACH ROW EXECUTE FUNCTION supervisor_panel_volunteer_no_delete()',
        "CREATE FUNCTION supervisor_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.person_id <> OLD.person_id OR NEW.project_id <> OLD.project_id OR NEW.rank <> OLD.rank OR COALESCE(NEW.lot_id, 0) <> COALESCE(OLD.lot_id, 0) THEN RAISE EXCEPTION 'supervisor_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_fixed BEFORE UPDATE ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_fixed()',
        "CREATE FUNCTION supervisor_drawn() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM supervision_candidate c JOIN lot l ON l.id = c.lot_id WHERE c.lot_id = NEW.lot_id AND c.person_id = NEW.person_id AND l.drawn_at IS NOT NULL AND l.subject_id = NEW.project_id AND l.purpose = 'supervisors') AND NOT EXISTS (SELECT 1 FROM supervision s JOIN supervisor_panel p ON p.cycle_id = s.panel_id WHERE s.project_id = NEW.project_id AND NEW.lot_id IS NULL AND p.formed_at IS NOT NULL AND (EXISTS (SELECT 1 FROM supervisor_panel_volunteer v WHERE v.panel_id = p.cycle_id AND v.person_id = NEW.person_id AND v.withdrawn_at IS NULL) OR EXISTS (SELECT 1 FROM role_holding h WHERE h.person_id = NEW.person_id AND h.role = 'council_member'))) THEN RAISE EXCEPTION 'supervisor_drawn refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_drawn BEFORE INSERT ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_drawn()',
        "CREATE FUNCTION supervisor_load() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'serving' AND OLD.state <> 'serving' AND (SELECT COUNT(*) FROM supervisor s JOIN project j ON j.id = s.project_id WHERE s.person_id = NEW.person_id AND s.state = 'serving' AND s.id <> NEW.id AND j.state NOT IN ('closed', 'closed_with_reservations', 'terminated') AND ((SELECT c.panel_id FROM supervision c WHERE c.project_id = NEW.project_id) IS NULL OR j.state NOT IN ('settled', 'evaluating', 'closed', 'closed_with_reservations', 'terminated'))) >= (SELECT c.load FROM supervision c WHERE c.project_id = NEW.project_id) THEN RAISE EXCEPTION 'supervisor_load refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_load BEFORE UPDATE OF state ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_load()',
        "CREATE FUNCTION payment_hold_finding() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM finding f WHERE f.id = NEW.finding_id AND f.about_id = NEW.project_id AND f.state <> 'closed') OR NOT EXISTS (SELECT 1 FROM supervisor s WHERE s.project_id = NEW.project_id AND s.person_id = NEW.by_id AND s.state = 'serving') THEN RAISE EXCEPTION 'payment_hold_finding refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_hold_finding BEFORE INSERT ON payment_hold FOR EACH ROW EXECUTE FUNCTION payment_hold_finding()',
        "CREATE FUNCTION inspection_by_supervisor() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM supervisor s WHERE s.project_id = NEW.project_id AND s.person_id = NEW.by_id AND s.state = 'serving') THEN RAISE EXCEPTION 'inspection_by_supervisor refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER inspection_by_supervisor BEFORE INSERT ON inspection FOR EACH ROW EXECUTE FUNCTION inspection_by_supervisor()',
        "CREATE FUNCTION supervisor_report_served() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM supervisor s WHERE s.id = NEW.supervisor_id AND s.holding_id IS NOT NULL) THEN RAISE EXCEPTION 'supervisor_report_served refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_report_served BEFORE INSERT ON supervisor_report FOR EACH ROW EXECUTE FUNCTION supervisor_report_served()',
        "CREATE FUNCTION supervisor_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('reserve>ended', 'reserve>serving', 'serving>ended') THEN RAISE EXCEPTION 'supervisor_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_steps BEFORE UPDATE OF state ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_steps()',
        "CREATE FUNCTION supervisor_start() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> 'reserve' THEN RAISE EXCEPTION 'supervisor_start refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_start BEFORE INSERT ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_start()',
        "CREATE FUNCTION supervision_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'supervision_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER supervision_no_delete BEFORE DELETE ON supervision FOR EACH ROW EXECUTE FUNCTION supervision_no_delete()',
        "CREATE FUNCTION supervisor_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'supervisor_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER supervisor_no_delete BEFORE DELETE ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_no_delete()',
        "CREATE FUNCTION supervisor_not_own() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id) THEN RAISE EXCEPTION 'supervisor_not_own refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_not_own BEFORE INSERT ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_not_own()',
        "CREATE FUNCTION supervisor_seat_not_own() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'serving' AND (EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id)) THEN RAISE EXCEPTION 'supervisor_seat_not_own refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_seat_not_own BEFORE UPDATE OF state ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_seat_not_own()',
    ],
}
GUARDED = [
    ("supervisor_panel_no_delete", "supervisor_panel"),
    ("supervisor_panel_volunteer_no_delete", "supervisor_panel_volunteer"),
]
REPLACED = [
    ("supervisor_fixed", "supervisor"),
    ("supervisor_drawn", "supervisor"),
    ("supervisor_load", "supervisor"),
    ("payment_hold_finding", "payment_hold"),
    ("inspection_by_supervisor", "inspection"),
    ("supervisor_report_served", "supervisor_report"),
    ("supervisor_steps", "supervisor"),
    ("supervisor_start", "supervisor"),
    ("supervision_no_delete", "supervision"),
    ("supervisor_no_delete", "supervisor"),
    ("supervisor_not_own", "supervisor"),
    ("supervisor_seat_not_own", "supervisor"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER supervisor_fixed BEFORE UPDATE ON supervisor WHEN NEW.person_id <> OLD.person_id OR NEW.project_id <> OLD.project_id OR NEW.rank <> OLD.rank OR NEW.lot_id <> OLD.lot_id BEGIN SELECT RAISE(ABORT, 'supervisor_fixed refused'); END",
        "CREATE TRIGGER supervisor_drawn BEFORE INSERT ON supervisor WHEN NOT EXISTS (SELECT 1 FROM supervision_candidate c JOIN lot l ON l.id = c.lot_id WHERE c.lot_id = NEW.lot_id AND c.person_id = NEW.person_id AND l.drawn_at IS NOT NULL AND l.subject_id = NEW.project_id AND l.purpose = 'supervisors') BEGIN SELECT RAISE(ABORT, 'supervisor_drawn refused'); END",
        "CREATE TRIGGER supervisor_load BEFORE UPDATE OF state ON supervisor WHEN NEW.state = 'serving' AND OLD.state <> 'serving' AND (SELECT COUNT(*) FROM supervisor s JOIN project j ON j.id = s.project_id WHERE s.person_id = NEW.person_id AND s.state = 'serving' AND s.id <> NEW.id AND j.state NOT IN ('closed', 'closed_with_reservations', 'terminated')) >= (SELECT c.load FROM supervision c WHERE c.project_id = NEW.project_id) BEGIN SELECT RAISE(ABORT, 'supervisor_load refused'); END",
        "CREATE TRIGGER payment_hold_finding BEFORE INSERT ON payment_hold WHEN NOT EXISTS (SELECT 1 FROM finding f WHERE f.id = NEW.finding_id AND f.about_id = NEW.project_id AND f.state <> 'closed') OR NOT EXISTS (SELECT 1 FROM supervisor s WHERE s.project_id = NEW.project_id AND s.person_id = NEW.by_id AND s.state = 'serving') BEGIN SELECT RAISE(ABORT, 'payment_hold_finding refused'); END",
        "CREATE TRIGGER inspection_by_supervisor BEFORE INSERT ON inspection WHEN NOT EXISTS (SELECT 1 FROM supervisor s WHERE s.project_id = NEW.project_id AND s.person_id = NEW.by_id AND s.state = 'serving') BEGIN SELECT RAISE(ABORT, 'inspection_by_supervisor refused'); END",
        "CREATE TRIGGER supervisor_report_served BEFORE INSERT ON supervisor_report WHEN NOT EXISTS (SELECT 1 FROM supervisor s WHERE s.id = NEW.supervisor_id AND s.holding_id IS NOT NULL) BEGIN SELECT RAISE(ABORT, 'supervisor_report_served refused'); END",
        "CREATE TRIGGER supervisor_steps BEFORE UPDATE OF state ON supervisor WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('reserve>ended', 'reserve>serving', 'serving>ended') BEGIN SELECT RAISE(ABORT, 'supervisor_steps refused'); END",
        "CREATE TRIGGER supervisor_start BEFORE INSERT ON supervisor WHEN NEW.state <> 'reserve' BEGIN SELECT RAISE(ABORT, 'supervisor_start refused'); END",
        "CREATE TRIGGER supervision_no_delete BEFORE DELETE ON supervision WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'supervision_no_delete refused'); END",
        "CREATE TRIGGER supervisor_no_delete BEFORE DELETE ON supervisor WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'supervisor_no_delete refused'); END",
        "CREATE TRIGGER supervisor_not_own BEFORE INSERT ON supervisor WHEN EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id) BEGIN SELECT RAISE(ABORT, 'supervisor_not_own refused'); END",
        "CREATE TRIGGER supervisor_seat_not_own BEFORE UPDATE OF state ON supervisor WHEN NEW.state = 'serving' AND (EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id)) BEGIN SELECT RAISE(ABORT, 'supervisor_seat_not_own refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION supervisor_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.person_id <> OLD.person_id OR NEW.project_id <> OLD.project_id OR NEW.rank <> OLD.rank OR NEW.lot_id <> OLD.lot_id THEN RAISE EXCEPTION 'supervisor_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_fixed BEFORE UPDATE ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_fixed()',
        "CREATE FUNCTION supervisor_drawn() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM supervision_candidate c JOIN lot l ON l.id = c.lot_id WHERE c.lot_id = NEW.lot_id AND c.person_id = NEW.person_id AND l.drawn_at IS NOT NULL AND l.subject_id = NEW.project_id AND l.purpose = 'supervisors') THEN RAISE EXCEPTION 'supervisor_drawn refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_drawn BEFORE INSERT ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_drawn()',
        "CREATE FUNCTION supervisor_load() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'serving' AND OLD.state <> 'serving' AND (SELECT COUNT(*) FROM supervisor s JOIN project j ON j.id = s.project_id WHERE s.person_id = NEW.person_id AND s.state = 'serving' AND s.id <> NEW.id AND j.state NOT IN ('closed', 'closed_with_reservations', 'terminated')) >= (SELECT c.load FROM supervision c WHERE c.project_id = NEW.project_id) THEN RAISE EXCEPTION 'supervisor_load refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_load BEFORE UPDATE OF state ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_load()',
        "CREATE FUNCTION payment_hold_finding() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM finding f WHERE f.id = NEW.finding_id AND f.about_id = NEW.project_id AND f.state <> 'closed') OR NOT EXISTS (SELECT 1 FROM supervisor s WHERE s.project_id = NEW.project_id AND s.person_id = NEW.by_id AND s.state = 'serving') THEN RAISE EXCEPTION 'payment_hold_finding refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_hold_finding BEFORE INSERT ON payment_hold FOR EACH ROW EXECUTE FUNCTION payment_hold_finding()',
        "CREATE FUNCTION inspection_by_supervisor() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM supervisor s WHERE s.project_id = NEW.project_id AND s.person_id = NEW.by_id AND s.state = 'serving') THEN RAISE EXCEPTION 'inspection_by_supervisor refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER inspection_by_supervisor BEFORE INSERT ON inspection FOR EACH ROW EXECUTE FUNCTION inspection_by_supervisor()',
        "CREATE FUNCTION supervisor_report_served() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM supervisor s WHERE s.id = NEW.supervisor_id AND s.holding_id IS NOT NULL) THEN RAISE EXCEPTION 'supervisor_report_served refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_report_served BEFORE INSERT ON supervisor_report FOR EACH ROW EXECUTE FUNCTION supervisor_report_served()',
        "CREATE FUNCTION supervisor_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('reserve>ended', 'reserve>serving', 'serving>ended') THEN RAISE EXCEPTION 'supervisor_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_steps BEFORE UPDATE OF state ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_steps()',
        "CREATE FUNCTION supervisor_start() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> 'reserve' THEN RAISE EXCEPTION 'supervisor_start refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_start BEFORE INSERT ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_start()',
        "CREATE FUNCTION supervision_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'supervision_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER supervision_no_delete BEFORE DELETE ON supervision FOR EACH ROW EXECUTE FUNCTION supervision_no_delete()',
        "CREATE FUNCTION supervisor_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'supervisor_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER supervisor_no_delete BEFORE DELETE ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_no_delete()',
        "CREATE FUNCTION supervisor_not_own() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id) THEN RAISE EXCEPTION 'supervisor_not_own refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_not_own BEFORE INSERT ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_not_own()',
        "CREATE FUNCTION supervisor_seat_not_own() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'serving' AND (EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id)) THEN RAISE EXCEPTION 'supervisor_seat_not_own refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_seat_not_own BEFORE UPDATE OF state ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_seat_not_own()',
    ],
}


def upgrade() -> None:
    """Apply this migration."""
    drop_triggers(REPLACED)
    op.create_table('supervisor_panel',
    sa.Column('cycle_id', sa.Integer(), nullable=False),
    sa.Column('call_until', sa.DateTime(timezone=True), nullable=False),
    sa.Column('seats', sa.Integer(), nullable=False),
    sa.Column('formed_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('review_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('reviews', sa.Integer(), nullable=False),
    sa.ForeignKeyConstraint(['cycle_id'], ['cycle.id'], name=op.f('fk_supervisor_panel_cycle_id')),
    sa.PrimaryKeyConstraint('cycle_id', name=op.f('pk_supervisor_panel'))
    )
    op.create_index(op.f('ix_supervisor_panel_review_at'), 'supervisor_panel', ['review_at'], unique=False)
    op.create_table('supervisor_panel_volunteer',
    sa.Column('panel_id', sa.Integer(), nullable=False),
    sa.Column('person_id', sa.Integer(), nullable=False),
    sa.Column('rank', sa.Integer(), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('withdrawn_at', sa.DateTime(timezone=True), nullable=True),
    sa.ForeignKeyConstraint(['panel_id'], ['supervisor_panel.cycle_id'], name=op.f('fk_supervisor_panel_volunteer_panel_id')),
    sa.ForeignKeyConstraint(['person_id'], ['person.id'], name=op.f('fk_supervisor_panel_volunteer_person_id')),
    sa.PrimaryKeyConstraint('panel_id', 'person_id', name=op.f('pk_supervisor_panel_volunteer'))
    )
    with op.batch_alter_table('supervision', schema=None) as batch_op:
        batch_op.add_column(sa.Column('panel_id', sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column('vacant_since', sa.DateTime(timezone=True), nullable=True))
        batch_op.create_index(batch_op.f('ix_supervision_panel_id'), ['panel_id'], unique=False)
        batch_op.create_foreign_key(batch_op.f('fk_supervision_panel_id'), 'supervisor_panel', ['panel_id'], ['cycle_id'])

    with op.batch_alter_table('supervisor', schema=None) as batch_op:
        batch_op.alter_column('lot_id',
               existing_type=sa.INTEGER(),
               nullable=True)

    create_triggers(GUARDS)


def downgrade() -> None:
    """Revert this migration."""
    drop_triggers(GUARDED + REPLACED)
    with op.batch_alter_table('supervisor', schema=None) as batch_op:
        batch_op.alter_column('lot_id',
               existing_type=sa.INTEGER(),
               nullable=False)

    with op.batch_alter_table('supervision', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('fk_supervision_panel_id'), type_='foreignkey')
        batch_op.drop_index(batch_op.f('ix_supervision_panel_id'))
        batch_op.drop_column('vacant_since')
        batch_op.drop_column('panel_id')

    op.drop_table('supervisor_panel_volunteer')
    op.drop_index(op.f('ix_supervisor_panel_review_at'), table_name='supervisor_panel')
    op.drop_table('supervisor_panel')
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
