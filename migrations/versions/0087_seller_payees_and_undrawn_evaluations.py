"""Sellers as payees, evaluations without a draw, and supervisors named during the call."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0087"
down_revision = "0086"
branch_labels = None
depends_on = None

# GUARDS creates the new (GUARDED) and changed (REPLACED) triggers; BEFORE restores the changed ones.
GUARDS = {
    "sqlite": [
        "CREATE TRIGGER payment_request_seller BEFORE UPDATE ON payment_request WHEN COALESCE(NEW.direct_payee, '') <> COALESCE(OLD.direct_payee, '') OR (NEW.direct_payee IS NOT NULL AND NEW.state = 'released' AND OLD.state <> 'released' AND NOT EXISTS (SELECT 1 FROM payee_account a JOIN contractor c ON c.id = a.contractor_id WHERE c.credit_code = NEW.direct_payee AND a.state = 'confirmed' AND a.checked_by <> NEW.requested_by)) BEGIN SELECT RAISE(ABORT, 'payment_request_seller refused'); END",
        "CREATE TRIGGER ordered_payment_owed BEFORE INSERT ON ordered_payment WHEN NEW.payment_id IS NOT NULL AND (NEW.amount <> (SELECT COALESCE(SUM(p.amount), 0) FROM posting p JOIN ledger_account d ON d.id = p.debit_id WHERE p.voucher_id = NEW.payment_id AND p.act IN ('pay', 'release_retention') AND d.kind = 'paid') OR EXISTS (SELECT 1 FROM posting p WHERE p.voucher_id = NEW.payment_id AND p.act = 'reverse') OR EXISTS (SELECT 1 FROM payment_request r JOIN subject s ON s.id = r.project_id JOIN money_freeze f ON f.owner_id IN (s.id, s.cycle_id) WHERE r.id = NEW.payment_id AND f.state IN ('frozen', 'thaw_asked')) OR NOT EXISTS (SELECT 1 FROM payee_account a JOIN contractor c ON c.id = a.contractor_id JOIN payment_request r ON COALESCE(r.direct_payee, r.invoice_issuer) = c.credit_code WHERE a.id = NEW.account_id AND a.state = 'confirmed' AND r.id = NEW.payment_id)) BEGIN SELECT RAISE(ABORT, 'ordered_payment_owed refused'); END",
        "CREATE TRIGGER evaluation_asked_drawn BEFORE INSERT ON evaluation_asked WHEN NOT EXISTS (SELECT 1 FROM evaluation e JOIN evaluation_draw d ON d.project_id = e.project_id AND d.number = e.number JOIN lot_place p ON p.lot_id = d.lot_id JOIN roll_entry r ON r.person_id = p.member_id WHERE e.id = NEW.evaluation_id AND r.id = NEW.entry_id AND p.rank IS NOT NULL AND p.rank >= NEW.rank AND NEW.rank <= e.asked) AND NOT EXISTS (SELECT 1 FROM evaluation e JOIN project j ON j.id = e.project_id WHERE e.id = NEW.evaluation_id AND e.selection <> '' AND j.simplified AND NEW.rank BETWEEN 1 AND e.asked) BEGIN SELECT RAISE(ABORT, 'evaluation_asked_drawn refused'); END",
        "CREATE TRIGGER supervisor_drawn BEFORE INSERT ON supervisor WHEN NOT EXISTS (SELECT 1 FROM supervision_candidate c JOIN lot l ON l.id = c.lot_id WHERE c.lot_id = NEW.lot_id AND c.person_id = NEW.person_id AND l.drawn_at IS NOT NULL AND l.subject_id = NEW.project_id AND l.purpose = 'supervisors') AND NOT EXISTS (SELECT 1 FROM supervision s JOIN supervisor_panel p ON p.cycle_id = s.panel_id WHERE s.project_id = NEW.project_id AND NEW.lot_id IS NULL AND (p.formed_at IS NOT NULL OR NEW.tier = 'named') AND (EXISTS (SELECT 1 FROM supervisor_panel_volunteer v WHERE v.panel_id = p.cycle_id AND v.person_id = NEW.person_id AND v.withdrawn_at IS NULL) OR EXISTS (SELECT 1 FROM role_holding h WHERE h.person_id = NEW.person_id AND h.role = 'council_member'))) BEGIN SELECT RAISE(ABORT, 'supervisor_drawn refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION payment_request_seller() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF COALESCE(NEW.direct_payee, '') <> COALESCE(OLD.direct_payee, '') OR (NEW.direct_payee IS NOT NULL AND NEW.state = 'released' AND OLD.state <> 'released' AND NOT EXISTS (SELECT 1 FROM payee_account a JOIN contractor c ON c.id = a.contractor_id WHERE c.credit_code = NEW.direct_payee AND a.state = 'confirmed' AND a.checked_by <> NEW.requested_by)) THEN RAISE EXCEPTION 'payment_request_seller refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER payment_request_seller BEFORE UPDATE ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_seller()",
        "CREATE FUNCTION ordered_payment_owed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.payment_id IS NOT NULL AND (NEW.amount <> (SELECT COALESCE(SUM(p.amount), 0) FROM posting p JOIN ledger_account d ON d.id = p.debit_id WHERE p.voucher_id = NEW.payment_id AND p.act IN ('pay', 'release_retention') AND d.kind = 'paid') OR EXISTS (SELECT 1 FROM posting p WHERE p.voucher_id = NEW.payment_id AND p.act = 'reverse') OR EXISTS (SELECT 1 FROM payment_request r JOIN subject s ON s.id = r.project_id JOIN money_freeze f ON f.owner_id IN (s.id, s.cycle_id) WHERE r.id = NEW.payment_id AND f.state IN ('frozen', 'thaw_asked')) OR NOT EXISTS (SELECT 1 FROM payee_account a JOIN contractor c ON c.id = a.contractor_id JOIN payment_request r ON COALESCE(r.direct_payee, r.invoice_issuer) = c.credit_code WHERE a.id = NEW.account_id AND a.state = 'confirmed' AND r.id = NEW.payment_id)) THEN RAISE EXCEPTION 'ordered_payment_owed refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER ordered_payment_owed BEFORE INSERT ON ordered_payment FOR EACH ROW EXECUTE FUNCTION ordered_payment_owed()",
        "CREATE FUNCTION evaluation_asked_drawn() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM evaluation e JOIN evaluation_draw d ON d.project_id = e.project_id AND d.number = e.number JOIN lot_place p ON p.lot_id = d.lot_id JOIN roll_entry r ON r.person_id = p.member_id WHERE e.id = NEW.evaluation_id AND r.id = NEW.entry_id AND p.rank IS NOT NULL AND p.rank >= NEW.rank AND NEW.rank <= e.asked) AND NOT EXISTS (SELECT 1 FROM evaluation e JOIN project j ON j.id = e.project_id WHERE e.id = NEW.evaluation_id AND e.selection <> '' AND j.simplified AND NEW.rank BETWEEN 1 AND e.asked) THEN RAISE EXCEPTION 'evaluation_asked_drawn refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER evaluation_asked_drawn BEFORE INSERT ON evaluation_asked FOR EACH ROW EXECUTE FUNCTION evaluation_asked_drawn()",
        "CREATE FUNCTION supervisor_drawn() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM supervision_candidate c JOIN lot l ON l.id = c.lot_id WHERE c.lot_id = NEW.lot_id AND c.person_id = NEW.person_id AND l.drawn_at IS NOT NULL AND l.subject_id = NEW.project_id AND l.purpose = 'supervisors') AND NOT EXISTS (SELECT 1 FROM supervision s JOIN supervisor_panel p ON p.cycle_id = s.panel_id WHERE s.project_id = NEW.project_id AND NEW.lot_id IS NULL AND (p.formed_at IS NOT NULL OR NEW.tier = 'named') AND (EXISTS (SELECT 1 FROM supervisor_panel_volunteer v WHERE v.panel_id = p.cycle_id AND v.person_id = NEW.person_id AND v.withdrawn_at IS NULL) OR EXISTS (SELECT 1 FROM role_holding h WHERE h.person_id = NEW.person_id AND h.role = 'council_member'))) THEN RAISE EXCEPTION 'supervisor_drawn refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER supervisor_drawn BEFORE INSERT ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_drawn()",
    ],
}
GUARDED = [
    ("payment_request_seller", "payment_request"),
]
REPLACED = [
    ("ordered_payment_owed", "ordered_payment"),
    ("evaluation_asked_drawn", "evaluation_asked"),
    ("supervisor_drawn", "supervisor"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER ordered_payment_owed BEFORE INSERT ON ordered_payment WHEN NEW.payment_id IS NOT NULL AND (NEW.amount <> (SELECT COALESCE(SUM(p.amount), 0) FROM posting p JOIN ledger_account d ON d.id = p.debit_id WHERE p.voucher_id = NEW.payment_id AND p.act IN ('pay', 'release_retention') AND d.kind = 'paid') OR EXISTS (SELECT 1 FROM posting p WHERE p.voucher_id = NEW.payment_id AND p.act = 'reverse') OR EXISTS (SELECT 1 FROM payment_request r JOIN subject s ON s.id = r.project_id JOIN money_freeze f ON f.owner_id IN (s.id, s.cycle_id) WHERE r.id = NEW.payment_id AND f.state IN ('frozen', 'thaw_asked')) OR NOT EXISTS (SELECT 1 FROM payee_account a JOIN contractor c ON c.id = a.contractor_id JOIN payment_request r ON r.invoice_issuer = c.credit_code WHERE a.id = NEW.account_id AND a.state = 'confirmed' AND r.id = NEW.payment_id)) BEGIN SELECT RAISE(ABORT, 'ordered_payment_owed refused'); END",
        "CREATE TRIGGER evaluation_asked_drawn BEFORE INSERT ON evaluation_asked WHEN NOT EXISTS (SELECT 1 FROM evaluation e JOIN evaluation_draw d ON d.project_id = e.project_id AND d.number = e.number JOIN lot_place p ON p.lot_id = d.lot_id JOIN roll_entry r ON r.person_id = p.member_id WHERE e.id = NEW.evaluation_id AND r.id = NEW.entry_id AND p.rank IS NOT NULL AND p.rank >= NEW.rank AND NEW.rank <= e.asked) BEGIN SELECT RAISE(ABORT, 'evaluation_asked_drawn refused'); END",
        "CREATE TRIGGER supervisor_drawn BEFORE INSERT ON supervisor WHEN NOT EXISTS (SELECT 1 FROM supervision_candidate c JOIN lot l ON l.id = c.lot_id WHERE c.lot_id = NEW.lot_id AND c.person_id = NEW.person_id AND l.drawn_at IS NOT NULL AND l.subject_id = NEW.project_id AND l.purpose = 'supervisors') AND NOT EXISTS (SELECT 1 FROM supervision s JOIN supervisor_panel p ON p.cycle_id = s.panel_id WHERE s.project_id = NEW.project_id AND NEW.lot_id IS NULL AND p.formed_at IS NOT NULL AND (EXISTS (SELECT 1 FROM supervisor_panel_volunteer v WHERE v.panel_id = p.cycle_id AND v.person_id = NEW.person_id AND v.withdrawn_at IS NULL) OR EXISTS (SELECT 1 FROM role_holding h WHERE h.person_id = NEW.person_id AND h.role = 'council_member'))) BEGIN SELECT RAISE(ABORT, 'supervisor_drawn refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION ordered_payment_owed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.payment_id IS NOT NULL AND (NEW.amount <> (SELECT COALESCE(SUM(p.amount), 0) FROM posting p JOIN ledger_account d ON d.id = p.debit_id WHERE p.voucher_id = NEW.payment_id AND p.act IN ('pay', 'release_retention') AND d.kind = 'paid') OR EXISTS (SELECT 1 FROM posting p WHERE p.voucher_id = NEW.payment_id AND p.act = 'reverse') OR EXISTS (SELECT 1 FROM payment_request r JOIN subject s ON s.id = r.project_id JOIN money_freeze f ON f.owner_id IN (s.id, s.cycle_id) WHERE r.id = NEW.payment_id AND f.state IN ('frozen', 'thaw_asked')) OR NOT EXISTS (SELECT 1 FROM payee_account a JOIN contractor c ON c.id = a.contractor_id JOIN payment_request r ON r.invoice_issuer = c.credit_code WHERE a.id = NEW.account_id AND a.state = 'confirmed' AND r.id = NEW.payment_id)) THEN RAISE EXCEPTION 'ordered_payment_owed refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER ordered_payment_owed BEFORE INSERT ON ordered_payment FOR EACH ROW EXECUTE FUNCTION ordered_payment_owed()",
        "CREATE FUNCTION evaluation_asked_drawn() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM evaluation e JOIN evaluation_draw d ON d.project_id = e.project_id AND d.number = e.number JOIN lot_place p ON p.lot_id = d.lot_id JOIN roll_entry r ON r.person_id = p.member_id WHERE e.id = NEW.evaluation_id AND r.id = NEW.entry_id AND p.rank IS NOT NULL AND p.rank >= NEW.rank AND NEW.rank <= e.asked) THEN RAISE EXCEPTION 'evaluation_asked_drawn refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER evaluation_asked_drawn BEFORE INSERT ON evaluation_asked FOR EACH ROW EXECUTE FUNCTION evaluation_asked_drawn()",
        "CREATE FUNCTION supervisor_drawn() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM supervision_candidate c JOIN lot l ON l.id = c.lot_id WHERE c.lot_id = NEW.lot_id AND c.person_id = NEW.person_id AND l.drawn_at IS NOT NULL AND l.subject_id = NEW.project_id AND l.purpose = 'supervisors') AND NOT EXISTS (SELECT 1 FROM supervision s JOIN supervisor_panel p ON p.cycle_id = s.panel_id WHERE s.project_id = NEW.project_id AND NEW.lot_id IS NULL AND p.formed_at IS NOT NULL AND (EXISTS (SELECT 1 FROM supervisor_panel_volunteer v WHERE v.panel_id = p.cycle_id AND v.person_id = NEW.person_id AND v.withdrawn_at IS NULL) OR EXISTS (SELECT 1 FROM role_holding h WHERE h.person_id = NEW.person_id AND h.role = 'council_member'))) THEN RAISE EXCEPTION 'supervisor_drawn refused'; END IF; RETURN NEW; END $$",
        "CREATE TRIGGER supervisor_drawn BEFORE INSERT ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_drawn()",
    ],
}


def upgrade() -> None:
    """Apply this migration."""
    drop_triggers(REPLACED)
    op.add_column("evaluation", sa.Column("selection", sa.Text(), server_default="", nullable=False))
    op.add_column("payment_request", sa.Column("direct_payee", sa.Text(), nullable=True))
    create_triggers(GUARDS)


def downgrade() -> None:
    """Revert this migration."""
    drop_triggers(GUARDED + REPLACED)
    op.drop_column("payment_request", "direct_payee")
    op.drop_column("evaluation", "selection")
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
