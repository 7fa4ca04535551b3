"""Rules by kind, small purchases, paper documents and one-day contracts."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

import sqlalchemy as sa
from alembic import op

revision = "0055"
down_revision = '0054'
branch_labels = None
depends_on = None

GUARDS = {
    "sqlite": [
        "CREATE TRIGGER delivery_line_no_update BEFORE UPDATE ON delivery_line WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'delivery_line_no_update refused'); END",
        "CREATE TRIGGER delivery_line_no_delete BEFORE DELETE ON delivery_line WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'delivery_line_no_delete refused'); END",
        "CREATE TRIGGER project_purchase BEFORE UPDATE ON project WHEN (OLD.state = 'funded' AND NEW.state = 'contracted' AND NEW.purchase = '') OR (NEW.purchase <> OLD.purchase AND (OLD.state <> 'funded' OR NOT OLD.by_kind OR OLD.kind = 'works')) BEGIN SELECT RAISE(ABORT, 'project_purchase refused'); END",
        "CREATE TRIGGER paper_document_no_update BEFORE UPDATE ON paper_document WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'paper_document_no_update refused'); END",
        "CREATE TRIGGER paper_document_no_delete BEFORE DELETE ON paper_document WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'paper_document_no_delete refused'); END",
        "CREATE TRIGGER purchase_receipt_no_update BEFORE UPDATE ON purchase_receipt WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'purchase_receipt_no_update refused'); END",
        "CREATE TRIGGER purchase_receipt_no_delete BEFORE DELETE ON purchase_receipt WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'purchase_receipt_no_delete refused'); END",
        "CREATE TRIGGER contract_awarded BEFORE INSERT ON contract WHEN NOT EXISTS (SELECT 1 FROM award a WHERE a.id = NEW.award_id AND a.project_id = NEW.project_id AND a.contractor_id = NEW.contractor_id AND a.cancelled_at IS NULL AND a.amount >= NEW.amount) AND NOT EXISTS (SELECT 1 FROM project p WHERE p.id = NEW.project_id AND p.purchase <> '') AND NOT EXISTS (SELECT 1 FROM imported_project i WHERE i.project_id = NEW.project_id AND NEW.award_id IS NULL AND i.contracted = NEW.amount) BEGIN SELECT RAISE(ABORT, 'contract_awarded refused'); END",
        "CREATE TRIGGER settlement_draft_steps BEFORE UPDATE OF state ON settlement_draft WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('answered>agreed', 'answered>insisted', 'answered>unanswered', 'disputed>answered', 'drafted>agreed', 'drafted>disputed', 'drafted>reimbursed', 'drafted>unanswered', 'insisted>decided') BEGIN SELECT RAISE(ABORT, 'settlement_draft_steps refused'); END",
        "CREATE TRIGGER settlement_draft_fixed BEFORE UPDATE ON settlement_draft WHEN OLD.state IN ('agreed','unanswered','decided','reimbursed') OR NEW.project_id <> OLD.project_id OR NEW.contract_id <> OLD.contract_id BEGIN SELECT RAISE(ABORT, 'settlement_draft_fixed refused'); END",
        "CREATE TRIGGER settlement_replied BEFORE INSERT ON settlement WHEN NOT EXISTS (SELECT 1 FROM settlement_draft d WHERE d.project_id = NEW.project_id AND d.state IN ('agreed','unanswered','decided','reimbursed')) BEGIN SELECT RAISE(ABORT, 'settlement_replied refused'); END",
        "CREATE TRIGGER project_steps BEFORE UPDATE OF state ON project WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('acceptance>accepted', 'acceptance>rectifying', 'acceptance>terminated', 'accepted>acceptance', 'accepted>rectifying', 'accepted>settling', 'approved>contracted', 'approved>executing', 'approved>funded', 'contracted>executing', 'contracted>terminated', 'evaluating>closed', 'evaluating>closed_with_reservations', 'executing>acceptance', 'executing>procuring', 'executing>suspended', 'executing>terminated', 'funded>contracted', 'funded>procuring', 'funded>terminated', 'procuring>contracted', 'procuring>terminated', 'rectifying>acceptance', 'rectifying>terminated', 'settled>evaluating', 'settling>acceptance', 'settling>rectifying', 'settling>settled', 'suspended>executing', 'suspended>procuring', 'suspended>terminated') BEGIN SELECT RAISE(ABORT, 'project_steps refused'); END",
        "CREATE TRIGGER project_all_verified BEFORE UPDATE OF state ON project WHEN ((NEW.purchase = '' AND NEW.state = 'acceptance' AND OLD.state = 'executing') OR (NEW.purchase <> '' AND NEW.state = 'accepted')) AND EXISTS (SELECT 1 FROM milestone m JOIN contract c ON c.id = m.contract_id WHERE c.project_id = NEW.id AND c.ended_at IS NULL AND m.state <> 'verified') BEGIN SELECT RAISE(ABORT, 'project_all_verified refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION delivery_line_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'delivery_line_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER delivery_line_no_update BEFORE UPDATE ON delivery_line FOR EACH ROW EXECUTE FUNCTION delivery_line_no_update()',
        "CREATE FUNCTION delivery_line_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'delivery_line_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER delivery_line_no_delete BEFORE DELETE ON delivery_line FOR EACH ROW EXECUTE FUNCTION delivery_line_no_delete()',
        "CREATE FUNCTION project_purchase() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (OLD.state = 'funded' AND NEW.state = 'contracted' AND NEW.purchase = '') OR (NEW.purchase <> OLD.purchase AND (OLD.state <> 'funded' OR NOT OLD.by_kind OR OLD.kind = 'works')) THEN RAISE EXCEPTION 'project_purchase refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_purchase BEFORE UPDATE ON project FOR EACH ROW EXECUTE FUNCTION project_purchase()',
        "CREATE FUNCTION paper_document_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'paper_document_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER paper_document_no_update BEFORE UPDATE ON paper_document FOR EACH ROW EXECUTE FUNCTION paper_document_no_update()',
        "CREATE FUNCTION paper_document_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'paper_document_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER paper_document_no_delete BEFORE DELETE ON paper_document FOR EACH ROW EXECUTE FUNCTION paper_document_no_delete()',
        "CREATE FUNCTION purchase_receipt_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'purchase_receipt_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER purchase_receipt_no_update BEFORE UPDATE ON purchase_receipt FOR EACH ROW EXECUTE FUNCTION purchase_receipt_no_update()',
        "CREATE FUNCTION purchase_receipt_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'purchase_receipt_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER purchase_receipt_no_delete BEFORE DELETE ON purchase_receipt FOR EACH ROW EXECUTE FUNCTION purchase_receipt_no_delete()',
        "CREATE FUNCTION contract_awarded() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM award a WHERE a.id = NEW.award_id AND a.project_id = NEW.project_id AND a.contractor_id = NEW.contractor_id AND a.cancelled_at IS NULL AND a.amount >= NEW.amount) AND NOT EXISTS (SELECT 1 FROM project p WHERE p.id = NEW.project_id AND p.purchase <> '') AND NOT EXISTS (SELECT 1 FROM imported_project i WHERE i.project_id = NEW.project_id AND NEW.award_id IS NULL AND i.contracted = NEW.amount) THEN RAISE EXCEPTION 'contract_awarded refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER contract_awarded BEFORE INSERT ON contract FOR EACH ROW EXECUTE FUNCTION contract_awarded()',
        "CREATE FUNCTION settlement_draft_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('answered>agreed', 'answered>insisted', 'answered>unanswered', 'disputed>answered', 'drafted>agreed', 'drafted>disputed', 'drafted>reimbursed', 'drafted>unanswered', 'insisted>decided') THEN RAISE EXCEPTION 'settlement_draft_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER settlement_draft_steps BEFORE UPDATE OF state ON settlement_draft FOR EACH ROW EXECUTE FUNCTION settlement_draft_steps()',
        "CREATE FUNCTION settlement_draft_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state IN ('agreed','unanswered','decided','reimbursed') OR NEW.project_id <> OLD.project_id OR NEW.contract_id <> OLD.contract_id THEN RAISE EXCEPTION 'settlement_draft_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER settlement_draft_fixed BEFORE UPDATE ON settlement_draft FOR EACH ROW EXECUTE FUNCTION settlement_draft_fixed()',
        "CREATE FUNCTION settlement_replied() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM settlement_draft d WHERE d.project_id = NEW.project_id AND d.state IN ('agreed','unanswered','decided','reimbursed')) THEN RAISE EXCEPTION 'settlement_replied refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER settlement_replied BEFORE INSERT ON settlement FOR EACH ROW EXECUTE FUNCTION settlement_replied()',
        "CREATE FUNCTION project_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('acceptance>accepted', 'acceptance>rectifying', 'acceptance>terminated', 'accepted>acceptance', 'accepted>rectifying', 'accepted>settling', 'approved>contracted', 'approved>executing', 'approved>funded', 'contracted>executing', 'contracted>terminated', 'evaluating>closed', 'evaluating>closed_with_reservations', 'executing>acceptance', 'executing>procuring', 'executing>suspended', 'executing>terminated', 'funded>contracted', 'funded>procuring', 'funded>terminated', 'procuring>contracted', 'procuring>terminated', 'rectifying>acceptance', 'rectifying>terminated', 'settled>evaluating', 'settling>acceptance', 'settling>rectifying', 'settling>settled', 'suspended>executing', 'suspended>procuring', 'suspended>terminated') THEN RAISE EXCEPTION 'project_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_steps BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_steps()',
        "CREATE FUNCTION project_all_verified() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF ((NEW.purchase = '' AND NEW.state = 'acceptance' AND OLD.state = 'executing') OR (NEW.purchase <> '' AND NEW.state = 'accepted')) AND EXISTS (SELECT 1 FROM milestone m JOIN contract c ON c.id = m.contract_id WHERE c.project_id = NEW.id AND c.ended_at IS NULL AND m.state <> 'verified') THEN RAISE EXCEPTION 'project_all_verified refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_all_verified BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_all_verified()',
    ],
}
GUARDED = [
    ("delivery_line_no_update", "delivery_line"),
    ("delivery_line_no_delete", "delivery_line"),
    ("project_purchase", "project"),
    ("paper_document_no_update", "paper_document"),
    ("paper_document_no_delete", "paper_document"),
    ("purchase_receipt_no_update", "purchase_receipt"),
    ("purchase_receipt_no_delete", "purchase_receipt"),
]
REPLACED = [
    ("contract_awarded", "contract"),
    ("settlement_draft_steps", "settlement_draft"),
    ("settlement_draft_fixed", "settlement_draft"),
    ("settlement_replied", "settlement"),
    ("project_steps", "project"),
    ("project_all_verified", "project"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER contract_awarded BEFORE INSERT ON contract WHEN NOT EXISTS (SELECT 1 FROM award a WHERE a.id = NEW.award_id AND a.project_id = NEW.project_id AND a.contractor_id = NEW.contractor_id AND a.cancelled_at IS NULL AND a.amount >= NEW.amount) AND NOT EXISTS (SELECT 1 FROM imported_project i WHERE i.project_id = NEW.project_id AND NEW.award_id IS NULL AND i.contracted = NEW.amount) BEGIN SELECT RAISE(ABORT, 'contract_awarded refused'); END",
        "CREATE TRIGGER settlement_draft_steps BEFORE UPDATE OF state ON settlement_draft WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('answered>agreed', 'answered>insisted', 'answered>unanswered', 'disputed>answered', 'drafted>agreed', 'drafted>disputed', 'drafted>unanswered', 'insisted>decided') BEGIN SELECT RAISE(ABORT, 'settlement_draft_steps refused'); END",
        "CREATE TRIGGER settlement_draft_fixed BEFORE UPDATE ON settlement_draft WHEN OLD.state IN ('agreed','unanswered','decided') OR NEW.project_id <> OLD.project_id OR NEW.contract_id <> OLD.contract_id BEGIN SELECT RAISE(ABORT, 'settlement_draft_fixed refused'); END",
        "CREATE TRIGGER settlement_replied BEFORE INSERT ON settlement WHEN NOT EXISTS (SELECT 1 FROM settlement_draft d WHERE d.project_id = NEW.project_id AND d.state IN ('agreed','unanswered','decided')) BEGIN SELECT RAISE(ABORT, 'settlement_replied refused'); END",
        "CREATE TRIGGER project_steps BEFORE UPDATE OF state ON project WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('acceptance>accepted', 'acceptance>rectifying', 'acceptance>terminated', 'accepted>acceptance', 'accepted>rectifying', 'accepted>settling', 'approved>contracted', 'approved>executing', 'approved>funded', 'contracted>executing', 'contracted>terminated', 'evaluating>closed', 'evaluating>closed_with_reservations', 'executing>acceptance', 'executing>procuring', 'executing>suspended', 'executing>terminated', 'funded>procuring', 'funded>terminated', 'procuring>contracted', 'procuring>terminated', 'rectifying>acceptance', 'rectifying>terminated', 'settled>evaluating', 'settling>acceptance', 'settling>rectifying', 'settling>settled', 'suspended>executing', 'suspended>procuring', 'suspended>terminated') BEGIN SELECT RAISE(ABORT, 'project_steps refused'); END",
        "CREATE TRIGGER project_all_verified BEFORE UPDATE OF state ON project WHEN NEW.state = 'acceptance' AND OLD.state = 'executing' AND EXISTS (SELECT 1 FROM milestone m JOIN contract c ON c.id = m.contract_id WHERE c.project_id = NEW.id AND c.ended_at IS NULL AND m.state <> 'verified') BEGIN SELECT RAISE(ABORT, 'project_all_verified refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION contract_awarded() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM award a WHERE a.id = NEW.award_id AND a.project_id = NEW.project_id AND a.contractor_id = NEW.contractor_id AND a.cancelled_at IS NULL AND a.amount >= NEW.amount) AND NOT EXISTS (SELECT 1 FROM imported_project i WHERE i.project_id = NEW.project_id AND NEW.award_id IS NULL AND i.contracted = NEW.amount) THEN RAISE EXCEPTION 'contract_awarded refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER contract_awarded BEFORE INSERT ON contract FOR EACH ROW EXECUTE FUNCTION contract_awarded()',
        "CREATE FUNCTION settlement_draft_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('answered>agreed', 'answered>insisted', 'answered>unanswered', 'disputed>answered', 'drafted>agreed', 'drafted>disputed', 'drafted>unanswered', 'insisted>decided') THEN RAISE EXCEPTION 'settlement_draft_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER settlement_draft_steps BEFORE UPDATE OF state ON settlement_draft FOR EACH ROW EXECUTE FUNCTION settlement_draft_steps()',
        "CREATE FUNCTION settlement_draft_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state IN ('agreed','unanswered','decided') OR NEW.project_id <> OLD.project_id OR NEW.contract_id <> OLD.contract_id THEN RAISE EXCEPTION 'settlement_draft_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER settlement_draft_fixed BEFORE UPDATE ON settlement_draft FOR EACH ROW EXECUTE FUNCTION settlement_draft_fixed()',
        "CREATE FUNCTION settlement_replied() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM settlement_draft d WHERE d.project_id = NEW.project_id AND d.state IN ('agreed','unanswered','decided')) THEN RAISE EXCEPTION 'settlement_replied refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER settlement_replied BEFORE INSERT ON settlement FOR EACH ROW EXECUTE FUNCTION settlement_replied()',
        "CREATE FUNCTION project_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('acceptance>accepted', 'acceptance>rectifying', 'acceptance>terminated', 'accepted>acceptance', 'accepted>rectifying', 'accepted>settling', 'approved>contracted', 'approved>executing', 'approved>funded', 'contracted>executing', 'contracted>terminated', 'evaluating>closed', 'evaluating>closed_with_reservations', 'executing>acceptance', 'executing>procuring', 'executing>suspended', 'executing>terminated', 'funded>procuring', 'funded>terminated', 'procuring>contracted', 'procuring>terminated', 'rectifying>acceptance', 'rectifying>terminated', 'settled>evaluating', 'settling>acceptance', 'settling>rectifying', 'settling>settled', 'suspended>executing', 'suspended>procuring', 'suspended>terminated') THEN RAISE EXCEPTION 'project_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_steps BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_steps()',
        "CREATE FUNCTION project_all_verified() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'acceptance' AND OLD.state = 'executing' AND EXISTS (SELECT 1 FROM milestone m JOIN contract c ON c.id = m.contract_id WHERE c.project_id = NEW.id AND c.ended_at IS NULL AND m.state <> 'verified') THEN RAISE EXCEPTION 'project_all_verified refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_all_verified BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_all_verified()',
    ],
}
PROMISE_BEFORE = (
    "(kind = 'consent' AND site <> '' AND yearly_cost IS NULL AND starts_on IS NULL) OR "
    "(kind = 'maintainer' AND party <> 'none' AND yearly_cost IS NOT NULL AND yearly_cost >= 0 "
    "AND starts_on IS NOT NULL)"
)
PROMISE = PROMISE_BEFORE.replace(" OR ", " OR (kind = 'maintainer' AND party = 'none' AND conditions <> '') OR ")


def upgrade() -> None:
    """To this revision."""
    drop(REPLACED)
    op.create_table('paper_document',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('project_id', sa.Integer(), nullable=False),
    sa.Column('contractor_id', sa.Integer(), nullable=False),
    sa.Column('kind', sa.Text(), nullable=False),
    sa.Column('file_id', sa.Integer(), nullable=False),
    sa.Column('by_id', sa.Integer(), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.ForeignKeyConstraint(['by_id'], ['person.id'], name=op.f('fk_paper_document_by_id')),
    sa.ForeignKeyConstraint(['contractor_id'], ['contractor.id'], name=op.f('fk_paper_document_contractor_id')),
    sa.ForeignKeyConstraint(['file_id'], ['file.id'], name=op.f('fk_paper_document_file_id')),
    sa.ForeignKeyConstraint(['project_id'], ['project.id'], name=op.f('fk_paper_document_project_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_paper_document'))
    )
    with op.batch_alter_table('paper_document', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_paper_document_project_id'), ['project_id'], unique=False)

    op.create_table('delivery_line',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('project_id', sa.Integer(), nullable=False),
    sa.Column('evidence_id', sa.Integer(), nullable=False),
    sa.Column('delivered_on', sa.Date(), nullable=False),
    sa.Column('title', sa.Text(), nullable=False),
    sa.Column('quantity', sa.Integer(), nullable=False),
    sa.CheckConstraint('quantity > 0', name=op.f('ck_delivery_line_quantity')),
    sa.ForeignKeyConstraint(['evidence_id'], ['evidence.id'], name=op.f('fk_delivery_line_evidence_id')),
    sa.ForeignKeyConstraint(['project_id'], ['project.id'], name=op.f('fk_delivery_line_project_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_delivery_line'))
    )
    with op.batch_alter_table('delivery_line', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_delivery_line_project_id'), ['project_id'], unique=False)

    op.create_table('purchase_receipt',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('project_id', sa.Integer(), nullable=False),
    sa.Column('payment_id', sa.Integer(), nullable=False),
    sa.Column('seller', sa.Text(), nullable=False),
    sa.Column('title', sa.Text(), nullable=False),
    sa.Column('number', sa.Text(), nullable=False),
    sa.Column('issued_on', sa.Date(), nullable=False),
    sa.Column('amount', sa.BigInteger(), nullable=False),
    sa.Column('file_id', sa.Integer(), nullable=False),
    sa.CheckConstraint('amount > 0', name=op.f('ck_purchase_receipt_amount')),
    sa.ForeignKeyConstraint(['file_id'], ['file.id'], name=op.f('fk_purchase_receipt_file_id')),
    sa.ForeignKeyConstraint(['payment_id'], ['payment_request.id'], name=op.f('fk_purchase_receipt_payment_id')),
    sa.ForeignKeyConstraint(['project_id'], ['project.id'], name=op.f('fk_purchase_receipt_project_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_purchase_receipt'))
    )
    with op.batch_alter_table('purchase_receipt', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_purchase_receipt_issued_on'), ['issued_on'], unique=False)
        batch_op.create_index(batch_op.f('ix_purchase_receipt_number'), ['number'], unique=False)
        batch_op.create_index(batch_op.f('ix_purchase_receipt_payment_id'), ['payment_id'], unique=False)

    with without_triggers('acceptance'), op.batch_alter_table('acceptance', schema=None) as batch_op:
        batch_op.add_column(sa.Column('participants_asked', sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column('participants_satisfied', sa.Integer(), nullable=True))

    with without_triggers('contractor'), op.batch_alter_table('contractor', schema=None) as batch_op:
        batch_op.add_column(sa.Column('kind', sa.Text(), server_default='company', nullable=False))
        batch_op.add_column(sa.Column('on_paper', sa.Boolean(), server_default=sa.false(), nullable=False))

    with without_triggers('project'), op.batch_alter_table('project', schema=None) as batch_op:
        batch_op.add_column(sa.Column('by_kind', sa.Boolean(), server_default=sa.false(), nullable=False))
        batch_op.add_column(sa.Column('purchase', sa.Text(), server_default='', nullable=False))
        batch_op.add_column(sa.Column('planned_on', sa.Date(), nullable=True))

    with without_triggers('contract'), op.batch_alter_table('contract', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_contract_dates'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_contract_dates'), 'ends_on >= starts_on')

    with without_triggers('written_promise'), op.batch_alter_table('written_promise', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_written_promise_kind'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_written_promise_kind'), PROMISE)
    make(GUARDS)


def downgrade() -> None:
    """Back from it."""
    drop(GUARDED + REPLACED)
    with without_triggers('project'), op.batch_alter_table('project', schema=None) as batch_op:
        batch_op.drop_column('planned_on')
        batch_op.drop_column('purchase')
        batch_op.drop_column('by_kind')

    with without_triggers('contractor'), op.batch_alter_table('contractor', schema=None) as batch_op:
        batch_op.drop_column('on_paper')
        batch_op.drop_column('kind')

    with without_triggers('acceptance'), op.batch_alter_table('acceptance', schema=None) as batch_op:
        batch_op.drop_column('participants_satisfied')
        batch_op.drop_column('participants_asked')

    with op.batch_alter_table('purchase_receipt', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_purchase_receipt_payment_id'))
        batch_op.drop_index(batch_op.f('ix_purchase_receipt_number'))
        batch_op.drop_index(batch_op.f('ix_purchase_receipt_issued_on'))

    op.drop_table('purchase_receipt')
    with op.batch_alter_table('delivery_line', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_delivery_line_project_id'))

    op.drop_table('delivery_line')
    with op.batch_alter_table('paper_document', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_paper_document_project_id'))

    op.drop_table('paper_document')
    with without_triggers('contract'), op.batch_alter_table('contract', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_contract_dates'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_contract_dates'), 'ends_on > starts_on')

    with without_triggers('written_promise'), op.batch_alter_table('written_promise', schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f('ck_written_promise_kind'), type_='check')
        batch_op.create_check_constraint(batch_op.f('ck_written_promise_kind'), PROMISE_BEFORE)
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


@contextmanager
def without_triggers(table: str) -> Iterator[None]:
    """Drop the triggers that mention a table while SQLite recreates it, then restore them."""
    guards = []
    if op.get_context().dialect.name == "sqlite":
        asked = "SELECT name, sql FROM sqlite_master WHERE type = 'trigger' AND instr(sql, ?)"
        guards = op.get_bind().exec_driver_sql(asked, (table,)).all()
    for name, _ in guards:
        op.execute(f"DROP TRIGGER {name}")
    yield
    for _, statement in guards:
        op.get_bind().exec_driver_sql(statement)
