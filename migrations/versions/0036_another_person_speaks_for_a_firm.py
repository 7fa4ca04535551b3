"""another person speaks for a firm; a defect is given to another firm again; a past cost includes what is owed."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0036"
down_revision = "0035"
branch_labels = None
depends_on = None

GUARDS = {
    "sqlite": [
        "CREATE TRIGGER speaker_change_no_delete BEFORE DELETE ON speaker_change WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'speaker_change_no_delete refused'); END",
        "CREATE TRIGGER speaker_change_fixed BEFORE UPDATE ON speaker_change WHEN OLD.confirmed IS NOT NULL OR NEW.contractor_id <> OLD.contractor_id OR NEW.old_id <> OLD.old_id OR NEW.new_id <> OLD.new_id OR NEW.reason <> OLD.reason OR NEW.proposed_by <> OLD.proposed_by BEGIN SELECT RAISE(ABORT, 'speaker_change_fixed refused'); END",
        "CREATE TRIGGER contractor_speaker BEFORE UPDATE OF person_id ON contractor WHEN NEW.person_id <> OLD.person_id AND NOT EXISTS (SELECT 1 FROM speaker_change s WHERE s.contractor_id = NEW.id AND s.old_id = OLD.person_id AND s.new_id = NEW.person_id AND s.confirmed) BEGIN SELECT RAISE(ABORT, 'contractor_speaker refused'); END",
        "CREATE TRIGGER mending_by_another BEFORE INSERT ON mending WHEN EXISTS (SELECT 1 FROM contract c WHERE c.project_id = NEW.project_id AND c.contractor_id = NEW.contractor_id) OR NEW.amount > (SELECT COALESCE(MAX(a.balance), 0) FROM ledger_account a WHERE a.owner_id = NEW.project_id AND a.kind = 'retention') OR EXISTS (SELECT 1 FROM mending m JOIN payment_request r ON r.mending_id = m.id WHERE m.project_id = NEW.project_id AND m.defect_id = NEW.defect_id AND r.state NOT IN ('returned','reversed')) BEGIN SELECT RAISE(ABORT, 'mending_by_another refused'); END",
        "CREATE TRIGGER past_project_cost_insert BEFORE INSERT ON past_project WHEN NOT EXISTS (SELECT 1 FROM settlement s WHERE s.project_id = NEW.project_id AND s.paid + s.retention + s.owed = NEW.cost) BEGIN SELECT RAISE(ABORT, 'past_project_cost_insert refused'); END",
        "CREATE TRIGGER past_project_cost_update BEFORE UPDATE ON past_project WHEN NOT EXISTS (SELECT 1 FROM settlement s WHERE s.project_id = NEW.project_id AND s.paid + s.retention + s.owed = NEW.cost) BEGIN SELECT RAISE(ABORT, 'past_project_cost_update refused'); END",
        "CREATE TRIGGER payment_request_issuer BEFORE INSERT ON payment_request WHEN (NEW.mending_id IS NULL AND NOT EXISTS (SELECT 1 FROM contract c JOIN contractor f ON f.id = c.contractor_id WHERE c.id = NEW.contract_id AND c.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) OR (NEW.mending_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM mending m JOIN contractor f ON f.id = m.contractor_id WHERE m.id = NEW.mending_id AND m.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) BEGIN SELECT RAISE(ABORT, 'payment_request_issuer refused'); END",
        "CREATE TRIGGER payment_request_mending BEFORE UPDATE OF state ON payment_request WHEN NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind = 'mending' AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.mending_id = NEW.mending_id AND r.state = 'released') > (SELECT m.amount FROM mending m WHERE m.id = NEW.mending_id) BEGIN SELECT RAISE(ABORT, 'payment_request_mending refused'); END",
        "CREATE TRIGGER payment_request_own_retention BEFORE UPDATE OF state ON payment_request WHEN NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('retention','mending') AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.contract_id = NEW.contract_id AND r.state = 'released' AND r.kind IN ('retention','mending')) > (SELECT COALESCE(SUM(r.withheld), 0) FROM payment_request r WHERE r.contract_id = NEW.contract_id AND r.state = 'released') BEGIN SELECT RAISE(ABORT, 'payment_request_own_retention refused'); END",
        "CREATE TRIGGER mending_no_update BEFORE UPDATE ON mending WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'mending_no_update refused'); END",
        "CREATE TRIGGER mending_no_delete BEFORE DELETE ON mending WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'mending_no_delete refused'); END",
        "CREATE TRIGGER posting_reversed BEFORE INSERT ON posting WHEN NEW.act = 'reverse' AND NOT EXISTS (SELECT 1 FROM payment_request r WHERE r.id = NEW.voucher_id AND r.project_id = NEW.subject_id AND r.state = 'reversed' AND NEW.amount = CASE WHEN (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) = 'retention' THEN r.withheld ELSE r.amount - r.withheld END AND (r.kind IN ('retention','mending')) = ((SELECT kind FROM ledger_account WHERE id = NEW.debit_id) = 'retention')) BEGIN SELECT RAISE(ABORT, 'posting_reversed refused'); END",
        "CREATE TRIGGER posting_defect BEFORE INSERT ON posting WHEN NEW.act = 'release_retention' AND EXISTS (SELECT 1 FROM matter m WHERE m.about_id = NEW.subject_id AND m.kind = 'defect' AND m.state IN ('reported', 'dispatched', 'answered')) AND NOT EXISTS (SELECT 1 FROM payment_request r WHERE r.id = NEW.voucher_id AND r.kind = 'mending') BEGIN SELECT RAISE(ABORT, 'posting_defect refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION speaker_change_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'speaker_change_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER speaker_change_no_delete BEFORE DELETE ON speaker_change FOR EACH ROW EXECUTE FUNCTION speaker_change_no_delete()',
        "CREATE FUNCTION speaker_change_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.confirmed IS NOT NULL OR NEW.contractor_id <> OLD.contractor_id OR NEW.old_id <> OLD.old_id OR NEW.new_id <> OLD.new_id OR NEW.reason <> OLD.reason OR NEW.proposed_by <> OLD.proposed_by THEN RAISE EXCEPTION 'speaker_change_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER speaker_change_fixed BEFORE UPDATE ON speaker_change FOR EACH ROW EXECUTE FUNCTION speaker_change_fixed()',
        "CREATE FUNCTION contractor_speaker() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.person_id <> OLD.person_id AND NOT EXISTS (SELECT 1 FROM speaker_change s WHERE s.contractor_id = NEW.id AND s.old_id = OLD.person_id AND s.new_id = NEW.person_id AND s.confirmed) THEN RAISE EXCEPTION 'contractor_speaker refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER contractor_speaker BEFORE UPDATE OF person_id ON contractor FOR EACH ROW EXECUTE FUNCTION contractor_speaker()',
        "CREATE FUNCTION mending_by_another() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM contract c WHERE c.project_id = NEW.project_id AND c.contractor_id = NEW.contractor_id) OR NEW.amount > (SELECT COALESCE(MAX(a.balance), 0) FROM ledger_account a WHERE a.owner_id = NEW.project_id AND a.kind = 'retention') OR EXISTS (SELECT 1 FROM mending m JOIN payment_request r ON r.mending_id = m.id WHERE m.project_id = NEW.project_id AND m.defect_id = NEW.defect_id AND r.state NOT IN ('returned','reversed')) THEN RAISE EXCEPTION 'mending_by_another refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER mending_by_another BEFORE INSERT ON mending FOR EACH ROW EXECUTE FUNCTION mending_by_another()',
        "CREATE FUNCTION past_project_cost_insert() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM settlement s WHERE s.project_id = NEW.project_id AND s.paid + s.retention + s.owed = NEW.cost) THEN RAISE EXCEPTION 'past_project_cost_insert refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER past_project_cost_insert BEFORE INSERT ON past_project FOR EACH ROW EXECUTE FUNCTION past_project_cost_insert()',
        "CREATE FUNCTION past_project_cost_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM settlement s WHERE s.project_id = NEW.project_id AND s.paid + s.retention + s.owed = NEW.cost) THEN RAISE EXCEPTION 'past_project_cost_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER past_project_cost_update BEFORE UPDATE ON past_project FOR EACH ROW EXECUTE FUNCTION past_project_cost_update()',
        "CREATE FUNCTION payment_request_issuer() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (NEW.mending_id IS NULL AND NOT EXISTS (SELECT 1 FROM contract c JOIN contractor f ON f.id = c.contractor_id WHERE c.id = NEW.contract_id AND c.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) OR (NEW.mending_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM mending m JOIN contractor f ON f.id = m.contractor_id WHERE m.id = NEW.mending_id AND m.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) THEN RAISE EXCEPTION 'payment_request_issuer refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_issuer BEFORE INSERT ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_issuer()',
        "CREATE FUNCTION payment_request_mending() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind = 'mending' AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.mending_id = NEW.mending_id AND r.state = 'released') > (SELECT m.amount FROM mending m WHERE m.id = NEW.mending_id) THEN RAISE EXCEPTION 'payment_request_mending refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_mending BEFORE UPDATE OF state ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_mending()',
        "CREATE FUNCTION payment_request_own_retention() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('retention','mending') AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.contract_id = NEW.contract_id AND r.state = 'released' AND r.kind IN ('retention','mending')) > (SELECT COALESCE(SUM(r.withheld), 0) FROM payment_request r WHERE r.contract_id = NEW.contract_id AND r.state = 'released') THEN RAISE EXCEPTION 'payment_request_own_retention refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_own_retention BEFORE UPDATE OF state ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_own_retention()',
        "CREATE FUNCTION mending_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'mending_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER mending_no_update BEFORE UPDATE ON mending FOR EACH ROW EXECUTE FUNCTION mending_no_update()',
        "CREATE FUNCTION mending_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'mending_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER mending_no_delete BEFORE DELETE ON mending FOR EACH ROW EXECUTE FUNCTION mending_no_delete()',
        "CREATE FUNCTION posting_reversed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'reverse' AND NOT EXISTS (SELECT 1 FROM payment_request r WHERE r.id = NEW.voucher_id AND r.project_id = NEW.subject_id AND r.state = 'reversed' AND NEW.amount = CASE WHEN (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) = 'retention' THEN r.withheld ELSE r.amount - r.withheld END AND (r.kind IN ('retention','mending')) = ((SELECT kind FROM ledger_account WHERE id = NEW.debit_id) = 'retention')) THEN RAISE EXCEPTION 'posting_reversed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_reversed BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_reversed()',
        "CREATE FUNCTION posting_defect() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'release_retention' AND EXISTS (SELECT 1 FROM matter m WHERE m.about_id = NEW.subject_id AND m.kind = 'defect' AND m.state IN ('reported', 'dispatched', 'answered')) AND NOT EXISTS (SELECT 1 FROM payment_request r WHERE r.id = NEW.voucher_id AND r.kind = 'mending') THEN RAISE EXCEPTION 'posting_defect refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_defect BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_defect()',
    ],
}
GUARDED = [
    ("speaker_change_no_delete", "speaker_change"),
    ("speaker_change_fixed", "speaker_change"),
    ("contractor_speaker", "contractor"),
]
REPLACED = [
    ("mending_by_another", "mending"),
    ("past_project_cost_insert", "past_project"),
    ("past_project_cost_update", "past_project"),
    ("payment_request_issuer", "payment_request"),
    ("payment_request_mending", "payment_request"),
    ("payment_request_own_retention", "payment_request"),
    ("mending_no_update", "mending"),
    ("mending_no_delete", "mending"),
    ("posting_reversed", "posting"),
    ("posting_defect", "posting"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER mending_by_another BEFORE INSERT ON mending WHEN EXISTS (SELECT 1 FROM contract c WHERE c.project_id = NEW.project_id AND c.contractor_id = NEW.contractor_id) OR NEW.amount > (SELECT COALESCE(MAX(a.balance), 0) FROM ledger_account a WHERE a.owner_id = NEW.project_id AND a.kind = 'retention') BEGIN SELECT RAISE(ABORT, 'mending_by_another refused'); END",
        "CREATE TRIGGER past_project_cost_insert BEFORE INSERT ON past_project WHEN NOT EXISTS (SELECT 1 FROM settlement s WHERE s.project_id = NEW.project_id AND s.paid + s.retention = NEW.cost) BEGIN SELECT RAISE(ABORT, 'past_project_cost_insert refused'); END",
        "CREATE TRIGGER past_project_cost_update BEFORE UPDATE ON past_project WHEN NOT EXISTS (SELECT 1 FROM settlement s WHERE s.project_id = NEW.project_id AND s.paid + s.retention = NEW.cost) BEGIN SELECT RAISE(ABORT, 'past_project_cost_update refused'); END",
        "CREATE TRIGGER payment_request_issuer BEFORE INSERT ON payment_request WHEN (NEW.mending_id IS NULL AND NOT EXISTS (SELECT 1 FROM contract c JOIN contractor f ON f.id = c.contractor_id WHERE c.id = NEW.contract_id AND c.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) OR (NEW.mending_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM mending m JOIN contractor f ON f.id = m.contractor_id WHERE m.id = NEW.mending_id AND m.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) BEGIN SELECT RAISE(ABORT, 'payment_request_issuer refused'); END",
        "CREATE TRIGGER payment_request_mending BEFORE UPDATE OF state ON payment_request WHEN NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind = 'mending' AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.mending_id = NEW.mending_id AND r.state = 'released') > (SELECT m.amount FROM mending m WHERE m.id = NEW.mending_id) BEGIN SELECT RAISE(ABORT, 'payment_request_mending refused'); END",
        "CREATE TRIGGER payment_request_own_retention BEFORE UPDATE OF state ON payment_request WHEN NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('retention','mending') AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.contract_id = NEW.contract_id AND r.state = 'released' AND r.kind IN ('retention','mending')) > (SELECT COALESCE(SUM(r.withheld), 0) FROM payment_request r WHERE r.contract_id = NEW.contract_id AND r.state = 'released') BEGIN SELECT RAISE(ABORT, 'payment_request_own_retention refused'); END",
        "CREATE TRIGGER mending_no_update BEFORE UPDATE ON mending WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'mending_no_update refused'); END",
        "CREATE TRIGGER mending_no_delete BEFORE DELETE ON mending WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'mending_no_delete refused'); END",
        "CREATE TRIGGER posting_reversed BEFORE INSERT ON posting WHEN NEW.act = 'reverse' AND NOT EXISTS (SELECT 1 FROM payment_request r WHERE r.id = NEW.voucher_id AND r.project_id = NEW.subject_id AND r.state = 'reversed' AND NEW.amount = CASE WHEN (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) = 'retention' THEN r.withheld ELSE r.amount - r.withheld END AND (r.kind IN ('retention','mending')) = ((SELECT kind FROM ledger_account WHERE id = NEW.debit_id) = 'retention')) BEGIN SELECT RAISE(ABORT, 'posting_reversed refused'); END",
        "CREATE TRIGGER posting_defect BEFORE INSERT ON posting WHEN NEW.act = 'release_retention' AND EXISTS (SELECT 1 FROM matter m WHERE m.about_id = NEW.subject_id AND m.kind = 'defect' AND m.state IN ('reported', 'dispatched', 'answered')) AND NOT EXISTS (SELECT 1 FROM payment_request r WHERE r.id = NEW.voucher_id AND r.kind = 'mending') BEGIN SELECT RAISE(ABORT, 'posting_defect refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION mending_by_another() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM contract c WHERE c.project_id = NEW.project_id AND c.contractor_id = NEW.contractor_id) OR NEW.amount > (SELECT COALESCE(MAX(a.balance), 0) FROM ledger_account a WHERE a.owner_id = NEW.project_id AND a.kind = 'retention') THEN RAISE EXCEPTION 'mending_by_another refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER mending_by_another BEFORE INSERT ON mending FOR EACH ROW EXECUTE FUNCTION mending_by_another()',
        "CREATE FUNCTION past_project_cost_insert() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM settlement s WHERE s.project_id = NEW.project_id AND s.paid + s.retention = NEW.cost) THEN RAISE EXCEPTION 'past_project_cost_insert refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER past_project_cost_insert BEFORE INSERT ON past_project FOR EACH ROW EXECUTE FUNCTION past_project_cost_insert()',
        "CREATE FUNCTION past_project_cost_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM settlement s WHERE s.project_id = NEW.project_id AND s.paid + s.retention = NEW.cost) THEN RAISE EXCEPTION 'past_project_cost_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER past_project_cost_update BEFORE UPDATE ON past_project FOR EACH ROW EXECUTE FUNCTION past_project_cost_update()',
        "CREATE FUNCTION payment_request_issuer() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (NEW.mending_id IS NULL AND NOT EXISTS (SELECT 1 FROM contract c JOIN contractor f ON f.id = c.contractor_id WHERE c.id = NEW.contract_id AND c.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) OR (NEW.mending_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM mending m JOIN contractor f ON f.id = m.contractor_id WHERE m.id = NEW.mending_id AND m.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) THEN RAISE EXCEPTION 'payment_request_issuer refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_issuer BEFORE INSERT ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_issuer()',
        "CREATE FUNCTION payment_request_mending() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind = 'mending' AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.mending_id = NEW.mending_id AND r.state = 'released') > (SELECT m.amount FROM mending m WHERE m.id = NEW.mending_id) THEN RAISE EXCEPTION 'payment_request_mending refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_mending BEFORE UPDATE OF state ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_mending()',
        "CREATE FUNCTION payment_request_own_retention() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('retention','mending') AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.contract_id = NEW.contract_id AND r.state = 'released' AND r.kind IN ('retention','mending')) > (SELECT COALESCE(SUM(r.withheld), 0) FROM payment_request r WHERE r.contract_id = NEW.contract_id AND r.state = 'released') THEN RAISE EXCEPTION 'payment_request_own_retention refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_own_retention BEFORE UPDATE OF state ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_own_retention()',
        "CREATE FUNCTION mending_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'mending_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER mending_no_update BEFORE UPDATE ON mending FOR EACH ROW EXECUTE FUNCTION mending_no_update()',
        "CREATE FUNCTION mending_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'mending_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER mending_no_delete BEFORE DELETE ON mending FOR EACH ROW EXECUTE FUNCTION mending_no_delete()',
        "CREATE FUNCTION posting_reversed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'reverse' AND NOT EXISTS (SELECT 1 FROM payment_request r WHERE r.id = NEW.voucher_id AND r.project_id = NEW.subject_id AND r.state = 'reversed' AND NEW.amount = CASE WHEN (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) = 'retention' THEN r.withheld ELSE r.amount - r.withheld END AND (r.kind IN ('retention','mending')) = ((SELECT kind FROM ledger_account WHERE id = NEW.debit_id) = 'retention')) THEN RAISE EXCEPTION 'posting_reversed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_reversed BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_reversed()',
        "CREATE FUNCTION posting_defect() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'release_retention' AND EXISTS (SELECT 1 FROM matter m WHERE m.about_id = NEW.subject_id AND m.kind = 'defect' AND m.state IN ('reported', 'dispatched', 'answered')) AND NOT EXISTS (SELECT 1 FROM payment_request r WHERE r.id = NEW.voucher_id AND r.kind = 'mending') THEN RAISE EXCEPTION 'posting_defect refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_defect BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_defect()',
    ],
}
LATER: list[tuple[str, str, str, list[str], list[str]]] = [

]


def upgrade() -> None:
    """To this revision."""
    drop(REPLACED)
    # ### commands auto generated by Alembic - please adjust! ###
    op.create_table('speaker_change',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('contractor_id', sa.Integer(), nullable=False),
    sa.Column('place_id', sa.Integer(), nullable=False),
    sa.Column('path', sa.Text(), nullable=False),
    sa.Column('old_id', sa.Integer(), nullable=False),
    sa.Column('new_id', sa.Integer(), nullable=False),
    sa.Column('reason', sa.Text(), nullable=False),
    sa.Column('proposed_by', sa.Integer(), nullable=False),
    sa.Column('proposed_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('confirmed', sa.Boolean(), nullable=True),
    sa.Column('decided_by', sa.Integer(), nullable=True),
    sa.Column('decided_at', sa.DateTime(timezone=True), nullable=True),
    sa.CheckConstraint("reason <> ''", name=op.f('ck_speaker_change_reason')),
    sa.CheckConstraint('confirmed IS NULL OR NOT confirmed OR (decided_by IS NOT NULL AND decided_by <> proposed_by)', name=op.f('ck_speaker_change_two_people')),
    sa.ForeignKeyConstraint(['contractor_id'], ['contractor.id'], name=op.f('fk_speaker_change_contractor_id')),
    sa.ForeignKeyConstraint(['decided_by'], ['person.id'], name=op.f('fk_speaker_change_decided_by')),
    sa.ForeignKeyConstraint(['new_id'], ['person.id'], name=op.f('fk_speaker_change_new_id')),
    sa.ForeignKeyConstraint(['old_id'], ['person.id'], name=op.f('fk_speaker_change_old_id')),
    sa.ForeignKeyConstraint(['place_id'], ['place.id'], name=op.f('fk_speaker_change_place_id')),
    sa.ForeignKeyConstraint(['proposed_by'], ['person.id'], name=op.f('fk_speaker_change_proposed_by')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_speaker_change'))
    )
    with op.batch_alter_table('speaker_change', schema=None) as batch_op:
        batch_op.create_index('uq_speaker_change_open', ['contractor_id'], unique=True, sqlite_where=sa.text('confirmed IS NULL'), postgresql_where=sa.text('confirmed IS NULL'))

    with op.batch_alter_table('mending', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('uq_mending_project_id_defect_id'), type_='unique')
        batch_op.create_index('ix_mending_project_id_defect_id', ['project_id', 'defect_id'], unique=False)

    # ### end Alembic commands ###
    if op.get_context().dialect.name != "sqlite":
        for name, table, referred, columns, keys in LATER:
            op.create_foreign_key(name, table, referred, columns, keys)
    cost("s.paid + s.retention + s.owed")
    make(GUARDS)


def downgrade() -> None:
    """Back from it."""
    if op.get_bind().execute(sa.text("SELECT COUNT(*) FROM speaker_change")).scalar():
        raise ValueError("another person was named for a firm, which the older version does not know")
    drop(GUARDED + REPLACED)
    if op.get_context().dialect.name != "sqlite":
        for name, table, *_ in LATER:
            op.drop_constraint(name, table, type_="foreignkey")
    # ### commands auto generated by Alembic - please adjust! ###
    with op.batch_alter_table('mending', schema=None) as batch_op:
        batch_op.drop_index('ix_mending_project_id_defect_id')
        batch_op.create_unique_constraint(batch_op.f('uq_mending_project_id_defect_id'), ['project_id', 'defect_id'])

    with op.batch_alter_table('speaker_change', schema=None) as batch_op:
        batch_op.drop_index('uq_speaker_change_open', sqlite_where=sa.text('confirmed IS NULL'), postgresql_where=sa.text('confirmed IS NULL'))

    op.drop_table('speaker_change')
    # ### end Alembic commands ###
    cost("s.paid + s.retention")
    make(BEFORE)


def cost(of_account: str) -> None:
    """What past projects cost whose final account left something owed."""
    op.execute(
        f"UPDATE past_project SET cost = (SELECT {of_account} FROM settlement s "  # noqa: S608 - our own words
        "WHERE s.project_id = past_project.project_id) "
        "WHERE project_id IN (SELECT project_id FROM settlement WHERE owed > 0)"
    )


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
