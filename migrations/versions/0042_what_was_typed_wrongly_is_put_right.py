"""what was typed wrongly is put right."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0042"
down_revision = '0041'
branch_labels = None
depends_on = None

GUARDS = {
    "sqlite": [
        "CREATE TRIGGER strike_no_delete BEFORE DELETE ON strike WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'strike_no_delete refused'); END",
        "CREATE TRIGGER strike_starts BEFORE INSERT ON strike WHEN NEW.decided_at IS NOT NULL BEGIN SELECT RAISE(ABORT, 'strike_starts refused'); END",
        "CREATE TRIGGER strike_fixed BEFORE UPDATE ON strike WHEN OLD.decided_at IS NOT NULL OR NEW.cycle_id <> OLD.cycle_id OR NEW.number <> OLD.number OR NEW.last_number <> OLD.last_number OR NEW.amount <> OLD.amount OR NEW.reason <> OLD.reason OR NEW.proposed_by <> OLD.proposed_by OR NEW.proposed_at <> OLD.proposed_at OR COALESCE(NEW.contract_id, 0) <> COALESCE(OLD.contract_id, 0) BEGIN SELECT RAISE(ABORT, 'strike_fixed refused'); END",
        "CREATE TRIGGER posting_struck BEFORE INSERT ON posting WHEN NEW.act = 'strike' AND NOT EXISTS (SELECT 1 FROM posting p JOIN strike s ON s.cycle_id = p.cycle_id AND p.number BETWEEN s.number AND s.last_number JOIN posting f ON f.cycle_id = s.cycle_id AND f.number = s.number WHERE p.id = NEW.voucher_id AND s.confirmed AND ((f.act IN ('contribute', 'top_up') AND p.id = f.id) OR (f.act = 'reclaim' AND p.act IN ('reclaim', 'return') AND p.at = f.at)) AND p.subject_id = NEW.subject_id AND p.amount = NEW.amount AND p.debit_id = NEW.credit_id AND p.credit_id = NEW.debit_id AND NOT EXISTS (SELECT 1 FROM bank_match m WHERE m.posting_id = p.id AND m.undone_at IS NULL) AND NOT EXISTS (SELECT 1 FROM ordered_payment o WHERE p.act = 'reclaim' AND o.refund_id = p.voucher_id AND o.dropped_at IS NULL) AND NOT EXISTS (SELECT 1 FROM posting l WHERE p.act = 'contribute' AND l.subject_id = p.subject_id AND l.id > p.id AND l.act IN ('contract', 'reduce', 'settle', 'terminate'))) BEGIN SELECT RAISE(ABORT, 'posting_struck refused'); END",
        "CREATE TRIGGER bank_match_standing BEFORE INSERT ON bank_match WHEN EXISTS (SELECT 1 FROM posting k WHERE k.id = NEW.posting_id AND k.act = 'strike') OR EXISTS (SELECT 1 FROM posting k WHERE k.act = 'strike' AND k.voucher_id = NEW.posting_id) BEGIN SELECT RAISE(ABORT, 'bank_match_standing refused'); END",
        "CREATE TRIGGER invoice_correction_no_update BEFORE UPDATE ON invoice_correction WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'invoice_correction_no_update refused'); END",
        "CREATE TRIGGER invoice_correction_no_delete BEFORE DELETE ON invoice_correction WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'invoice_correction_no_delete refused'); END",
        "CREATE TRIGGER invoice_correction_typed BEFORE INSERT ON invoice_correction WHEN NOT EXISTS (SELECT 1 FROM invoice i WHERE i.payment_id = NEW.payment_id AND NOT i.is_read AND NEW.tax < i.total) BEGIN SELECT RAISE(ABORT, 'invoice_correction_typed refused'); END",
        "CREATE TRIGGER ordered_refund_owed BEFORE INSERT ON ordered_payment WHEN NEW.refund_id IS NOT NULL AND (NOT EXISTS (SELECT 1 FROM posting p JOIN ledger_account d ON d.id = p.debit_id JOIN pledge_move m ON m.id = p.voucher_id JOIN payee_account a ON a.pledge_id = m.pledge_id WHERE m.id = NEW.refund_id AND d.kind = 'contributed' AND p.amount = NEW.amount AND a.id = NEW.account_id AND a.state = 'confirmed' AND p.act = m.act AND NOT EXISTS (SELECT 1 FROM posting q JOIN posting k ON k.act = 'strike' AND k.voucher_id = q.id WHERE q.act = m.act AND q.voucher_id = m.id)) OR EXISTS (SELECT 1 FROM pledge_move m JOIN pledge g ON g.id = m.pledge_id JOIN subject s ON s.id = g.project_id JOIN money_freeze f ON f.owner_id IN (s.id, s.cycle_id) WHERE m.id = NEW.refund_id AND f.state IN ('frozen', 'thaw_asked'))) BEGIN SELECT RAISE(ABORT, 'ordered_refund_owed refused'); END",
        "CREATE TRIGGER pledge_fixed BEFORE UPDATE ON pledge WHEN OLD.ended_at IS NOT NULL OR NEW.project_id <> OLD.project_id OR NEW.amount <> OLD.amount OR NEW.party <> OLD.party OR NEW.name <> OLD.name OR NEW.condition <> OLD.condition OR NEW.document <> OLD.document OR EXISTS (SELECT 1 FROM pledge_move m WHERE m.pledge_id = NEW.id AND NOT EXISTS (SELECT 1 FROM posting q JOIN posting k ON k.act = 'strike' AND k.voucher_id = q.id WHERE q.act = m.act AND q.voucher_id = m.id)) BEGIN SELECT RAISE(ABORT, 'pledge_fixed refused'); END",
        "CREATE TRIGGER pledge_move_in BEFORE INSERT ON pledge_move WHEN NEW.act = 'contribute' AND NOT EXISTS (SELECT 1 FROM pledge p WHERE p.id = NEW.pledge_id AND p.ended_at IS NULL AND p.amount >= NEW.amount + (SELECT COALESCE(SUM(m.amount), 0) FROM pledge_move m WHERE m.pledge_id = p.id AND m.act = 'contribute' AND NOT EXISTS (SELECT 1 FROM posting q JOIN posting k ON k.act = 'strike' AND k.voucher_id = q.id WHERE q.act = m.act AND q.voucher_id = m.id))) BEGIN SELECT RAISE(ABORT, 'pledge_move_in refused'); END",
        "CREATE TRIGGER pledge_move_back BEFORE INSERT ON pledge_move WHEN NEW.act <> 'contribute' AND NEW.amount > (SELECT COALESCE(SUM(CASE WHEN m.act = 'contribute' THEN m.amount ELSE -m.amount END), 0) FROM pledge_move m WHERE m.pledge_id = NEW.pledge_id AND NOT EXISTS (SELECT 1 FROM posting q JOIN posting k ON k.act = 'strike' AND k.voucher_id = q.id WHERE q.act = m.act AND q.voucher_id = m.id)) BEGIN SELECT RAISE(ABORT, 'pledge_move_back refused'); END",
        "CREATE TRIGGER posting_pledged BEFORE INSERT ON posting WHEN NEW.act <> 'strike' AND EXISTS (SELECT 1 FROM ledger_account a WHERE a.id IN (NEW.credit_id, NEW.debit_id) AND a.kind = 'contributed') AND NOT EXISTS (SELECT 1 FROM pledge_move m JOIN pledge p ON p.id = m.pledge_id WHERE m.id = NEW.voucher_id AND m.act = NEW.act AND m.amount = NEW.amount AND p.project_id = NEW.subject_id) BEGIN SELECT RAISE(ABORT, 'posting_pledged refused'); END",
        "CREATE TRIGGER posting_flow BEFORE INSERT ON posting WHEN (NEW.act || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.debit_id)) NOT IN ('open>grant>pool', 'open>pool>variation_reserve', 'open>pool>urgent_reserve', 'top_up>grant>pool', 'bring>brought>pool', 'reserve>pool>reserved', 'release>reserved>pool', 'overshoot>urgent_reserve>reserved', 'commit>reserved>committed', 'commit>pool>committed', 'commit>urgent_reserve>committed', 'contribute>contributed>committed', 'contract>committed>contracted', 'contract>committed>pool', 'contract>committed>contributed', 'supplement>variation_reserve>contracted', 'supplement>variation_reserve>committed', 'reduce>contracted>pool', 'reduce>contracted>contributed', 'replace>contracted>committed', 'pay>contracted>paid', 'pay>contracted>retention', 'reverse>paid>contracted', 'reverse>retention>contracted', 'reverse>paid>retention', 'penalty>contracted>pool', 'settle>contracted>pool', 'settle>committed>pool', 'settle>contracted>contributed', 'settle>committed>contributed', 'terminate>contracted>pool', 'terminate>committed>pool', 'terminate>contracted>contributed', 'terminate>committed>contributed', 'reclaim>paid>pool', 'reclaim>paid>contributed', 'release_retention>retention>paid', 'carry>pool>carried', 'carry>variation_reserve>carried', 'carry>urgent_reserve>carried', 'return>pool>returned', 'return>variation_reserve>returned', 'return>urgent_reserve>returned', 'strike>committed>contributed', 'strike>pool>paid', 'strike>contributed>paid', 'strike>returned>pool', 'strike>pool>grant') BEGIN SELECT RAISE(ABORT, 'posting_flow refused'); END",
        "CREATE TRIGGER advance_owed_fixed BEFORE UPDATE ON advance_owed WHEN NEW.amount <> OLD.amount OR NEW.contract_id <> OLD.contract_id OR NEW.project_id <> OLD.project_id OR (OLD.returned_at IS NOT NULL AND (NEW.returned_at IS NOT NULL OR NOT EXISTS (SELECT 1 FROM strike s JOIN posting p ON p.cycle_id = s.cycle_id AND p.number = s.number JOIN posting k ON k.act = 'strike' AND k.voucher_id = p.id WHERE s.contract_id = OLD.contract_id AND p.act = 'reclaim' AND p.subject_id = OLD.project_id AND p.at = OLD.returned_at))) BEGIN SELECT RAISE(ABORT, 'advance_owed_fixed refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION strike_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'strike_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER strike_no_delete BEFORE DELETE ON strike FOR EACH ROW EXECUTE FUNCTION strike_no_delete()',
        "CREATE FUNCTION strike_starts() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.decided_at IS NOT NULL THEN RAISE EXCEPTION 'strike_starts refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER strike_starts BEFORE INSERT ON strike FOR EACH ROW EXECUTE FUNCTION strike_starts()',
        "CREATE FUNCTION strike_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.decided_at IS NOT NULL OR NEW.cycle_id <> OLD.cycle_id OR NEW.number <> OLD.number OR NEW.last_number <> OLD.last_number OR NEW.amount <> OLD.amount OR NEW.reason <> OLD.reason OR NEW.proposed_by <> OLD.proposed_by OR NEW.proposed_at <> OLD.proposed_at OR COALESCE(NEW.contract_id, 0) <> COALESCE(OLD.contract_id, 0) THEN RAISE EXCEPTION 'strike_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER strike_fixed BEFORE UPDATE ON strike FOR EACH ROW EXECUTE FUNCTION strike_fixed()',
        "CREATE FUNCTION posting_struck() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'strike' AND NOT EXISTS (SELECT 1 FROM posting p JOIN strike s ON s.cycle_id = p.cycle_id AND p.number BETWEEN s.number AND s.last_number JOIN posting f ON f.cycle_id = s.cycle_id AND f.number = s.number WHERE p.id = NEW.voucher_id AND s.confirmed AND ((f.act IN ('contribute', 'top_up') AND p.id = f.id) OR (f.act = 'reclaim' AND p.act IN ('reclaim', 'return') AND p.at = f.at)) AND p.subject_id = NEW.subject_id AND p.amount = NEW.amount AND p.debit_id = NEW.credit_id AND p.credit_id = NEW.debit_id AND NOT EXISTS (SELECT 1 FROM bank_match m WHERE m.posting_id = p.id AND m.undone_at IS NULL) AND NOT EXISTS (SELECT 1 FROM ordered_payment o WHERE p.act = 'reclaim' AND o.refund_id = p.voucher_id AND o.dropped_at IS NULL) AND NOT EXISTS (SELECT 1 FROM posting l WHERE p.act = 'contribute' AND l.subject_id = p.subject_id AND l.id > p.id AND l.act IN ('contract', 'reduce', 'settle', 'terminate'))) THEN RAISE EXCEPTION 'posting_struck refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_struck BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_struck()',
        "CREATE FUNCTION bank_match_standing() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM posting k WHERE k.id = NEW.posting_id AND k.act = 'strike') OR EXISTS (SELECT 1 FROM posting k WHERE k.act = 'strike' AND k.voucher_id = NEW.posting_id) THEN RAISE EXCEPTION 'bank_match_standing refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER bank_match_standing BEFORE INSERT ON bank_match FOR EACH ROW EXECUTE FUNCTION bank_match_standing()',
        "CREATE FUNCTION invoice_correction_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'invoice_correction_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER invoice_correction_no_update BEFORE UPDATE ON invoice_correction FOR EACH ROW EXECUTE FUNCTION invoice_correction_no_update()',
        "CREATE FUNCTION invoice_correction_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'invoice_correction_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER invoice_correction_no_delete BEFORE DELETE ON invoice_correction FOR EACH ROW EXECUTE FUNCTION invoice_correction_no_delete()',
        "CREATE FUNCTION invoice_correction_typed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM invoice i WHERE i.payment_id = NEW.payment_id AND NOT i.is_read AND NEW.tax < i.total) THEN RAISE EXCEPTION 'invoice_correction_typed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER invoice_correction_typed BEFORE INSERT ON invoice_correction FOR EACH ROW EXECUTE FUNCTION invoice_correction_typed()',
        "CREATE FUNCTION ordered_refund_owed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.refund_id IS NOT NULL AND (NOT EXISTS (SELECT 1 FROM posting p JOIN ledger_account d ON d.id = p.debit_id JOIN pledge_move m ON m.id = p.voucher_id JOIN payee_account a ON a.pledge_id = m.pledge_id WHERE m.id = NEW.refund_id AND d.kind = 'contributed' AND p.amount = NEW.amount AND a.id = NEW.account_id AND a.state = 'confirmed' AND p.act = m.act AND NOT EXISTS (SELECT 1 FROM posting q JOIN posting k ON k.act = 'strike' AND k.voucher_id = q.id WHERE q.act = m.act AND q.voucher_id = m.id)) OR EXISTS (SELECT 1 FROM pledge_move m JOIN pledge g ON g.id = m.pledge_id JOIN subject s ON s.id = g.project_id JOIN money_freeze f ON f.owner_id IN (s.id, s.cycle_id) WHERE m.id = NEW.refund_id AND f.state IN ('frozen', 'thaw_asked'))) THEN RAISE EXCEPTION 'ordered_refund_owed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER ordered_refund_owed BEFORE INSERT ON ordered_payment FOR EACH ROW EXECUTE FUNCTION ordered_refund_owed()',
        "CREATE FUNCTION pledge_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.ended_at IS NOT NULL OR NEW.project_id <> OLD.project_id OR NEW.amount <> OLD.amount OR NEW.party <> OLD.party OR NEW.name <> OLD.name OR NEW.condition <> OLD.condition OR NEW.document <> OLD.document OR EXISTS (SELECT 1 FROM pledge_move m WHERE m.pledge_id = NEW.id AND NOT EXISTS (SELECT 1 FROM posting q JOIN posting k ON k.act = 'strike' AND k.voucher_id = q.id WHERE q.act = m.act AND q.voucher_id = m.id)) THEN RAISE EXCEPTION 'pledge_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER pledge_fixed BEFORE UPDATE ON pledge FOR EACH ROW EXECUTE FUNCTION pledge_fixed()',
        "CREATE FUNCTION pledge_move_in() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'contribute' AND NOT EXISTS (SELECT 1 FROM pledge p WHERE p.id = NEW.pledge_id AND p.ended_at IS NULL AND p.amount >= NEW.amount + (SELECT COALESCE(SUM(m.amount), 0) FROM pledge_move m WHERE m.pledge_id = p.id AND m.act = 'contribute' AND NOT EXISTS (SELECT 1 FROM posting q JOIN posting k ON k.act = 'strike' AND k.voucher_id = q.id WHERE q.act = m.act AND q.voucher_id = m.id))) THEN RAISE EXCEPTION 'pledge_move_in refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER pledge_move_in BEFORE INSERT ON pledge_move FOR EACH ROW EXECUTE FUNCTION pledge_move_in()',
        "CREATE FUNCTION pledge_move_back() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act <> 'contribute' AND NEW.amount > (SELECT COALESCE(SUM(CASE WHEN m.act = 'contribute' THEN m.amount ELSE -m.amount END), 0) FROM pledge_move m WHERE m.pledge_id = NEW.pledge_id AND NOT EXISTS (SELECT 1 FROM posting q JOIN posting k ON k.act = 'strike' AND k.voucher_id = q.id WHERE q.act = m.act AND q.voucher_id = m.id)) THEN RAISE EXCEPTION 'pledge_move_back refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER pledge_move_back BEFORE INSERT ON pledge_move FOR EACH ROW EXECUTE FUNCTION pledge_move_back()',
        "CREATE FUNCTION posting_pledged() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act <> 'strike' AND EXISTS (SELECT 1 FROM ledger_account a WHERE a.id IN (NEW.credit_id, NEW.debit_id) AND a.kind = 'contributed') AND NOT EXISTS (SELECT 1 FROM pledge_move m JOIN pledge p ON p.id = m.pledge_id WHERE m.id = NEW.voucher_id AND m.act = NEW.act AND m.amount = NEW.amount AND p.project_id = NEW.subject_id) THEN RAISE EXCEPTION 'posting_pledged refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_pledged BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_pledged()',
        "CREATE FUNCTION posting_flow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (NEW.act || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.debit_id)) NOT IN ('open>grant>pool', 'open>pool>variation_reserve', 'open>pool>urgent_reserve', 'top_up>grant>pool', 'bring>brought>pool', 'reserve>pool>reserved', 'release>reserved>pool', 'overshoot>urgent_reserve>reserved', 'commit>reserved>committed', 'commit>pool>committed', 'commit>urgent_reserve>committed', 'contribute>contributed>committed', 'contract>committed>contracted', 'contract>committed>pool', 'contract>committed>contributed', 'supplement>variation_reserve>contracted', 'supplement>variation_reserve>committed', 'reduce>contracted>pool', 'reduce>contracted>contributed', 'replace>contracted>committed', 'pay>contracted>paid', 'pay>contracted>retention', 'reverse>paid>contracted', 'reverse>retention>contracted', 'reverse>paid>retention', 'penalty>contracted>pool', 'settle>contracted>pool', 'settle>committed>pool', 'settle>contracted>contributed', 'settle>committed>contributed', 'terminate>contracted>pool', 'terminate>committed>pool', 'terminate>contracted>contributed', 'terminate>committed>contributed', 'reclaim>paid>pool', 'reclaim>paid>contributed', 'release_retention>retention>paid', 'carry>pool>carried', 'carry>variation_reserve>carried', 'carry>urgent_reserve>carried', 'return>pool>returned', 'return>variation_reserve>returned', 'return>urgent_reserve>returned', 'strike>committed>contributed', 'strike>pool>paid', 'strike>contributed>paid', 'strike>returned>pool', 'strike>pool>grant') THEN RAISE EXCEPTION 'posting_flow refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_flow BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_flow()',
        "CREATE FUNCTION advance_owed_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.amount <> OLD.amount OR NEW.contract_id <> OLD.contract_id OR NEW.project_id <> OLD.project_id OR (OLD.returned_at IS NOT NULL AND (NEW.returned_at IS NOT NULL OR NOT EXISTS (SELECT 1 FROM strike s JOIN posting p ON p.cycle_id = s.cycle_id AND p.number = s.number JOIN posting k ON k.act = 'strike' AND k.voucher_id = p.id WHERE s.contract_id = OLD.contract_id AND p.act = 'reclaim' AND p.subject_id = OLD.project_id AND p.at = OLD.returned_at))) THEN RAISE EXCEPTION 'advance_owed_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER advance_owed_fixed BEFORE UPDATE ON advance_owed FOR EACH ROW EXECUTE FUNCTION advance_owed_fixed()',
    ],
}
GUARDED = [
    ("strike_no_delete", "strike"),
    ("strike_starts", "strike"),
    ("strike_fixed", "strike"),
    ("posting_struck", "posting"),
    ("bank_match_standing", "bank_match"),
    ("invoice_correction_no_update", "invoice_correction"),
    ("invoice_correction_no_delete", "invoice_correction"),
    ("invoice_correction_typed", "invoice_correction"),
]
REPLACED = [
    ("ordered_refund_owed", "ordered_payment"),
    ("pledge_fixed", "pledge"),
    ("pledge_move_in", "pledge_move"),
    ("pledge_move_back", "pledge_move"),
    ("posting_pledged", "posting"),
    ("posting_flow", "posting"),
    ("advance_owed_fixed", "advance_owed"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER ordered_refund_owed BEFORE INSERT ON ordered_payment WHEN NEW.refund_id IS NOT NULL AND (NOT EXISTS (SELECT 1 FROM posting p JOIN ledger_account d ON d.id = p.debit_id JOIN pledge_move m ON m.id = p.voucher_id JOIN payee_account a ON a.pledge_id = m.pledge_id WHERE m.id = NEW.refund_id AND d.kind = 'contributed' AND p.amount = NEW.amount AND a.id = NEW.account_id AND a.state = 'confirmed') OR EXISTS (SELECT 1 FROM pledge_move m JOIN pledge g ON g.id = m.pledge_id JOIN subject s ON s.id = g.project_id JOIN money_freeze f ON f.owner_id IN (s.id, s.cycle_id) WHERE m.id = NEW.refund_id AND f.state IN ('frozen', 'thaw_asked'))) BEGIN SELECT RAISE(ABORT, 'ordered_refund_owed refused'); END",
        "CREATE TRIGGER pledge_fixed BEFORE UPDATE ON pledge WHEN OLD.ended_at IS NOT NULL OR NEW.project_id <> OLD.project_id OR NEW.amount <> OLD.amount OR NEW.party <> OLD.party OR NEW.name <> OLD.name OR NEW.condition <> OLD.condition OR NEW.document <> OLD.document OR EXISTS (SELECT 1 FROM pledge_move m WHERE m.pledge_id = NEW.id) BEGIN SELECT RAISE(ABORT, 'pledge_fixed refused'); END",
        "CREATE TRIGGER pledge_move_in BEFORE INSERT ON pledge_move WHEN NEW.act = 'contribute' AND NOT EXISTS (SELECT 1 FROM pledge p WHERE p.id = NEW.pledge_id AND p.ended_at IS NULL AND p.amount >= NEW.amount + (SELECT COALESCE(SUM(m.amount), 0) FROM pledge_move m WHERE m.pledge_id = p.id AND m.act = 'contribute')) BEGIN SELECT RAISE(ABORT, 'pledge_move_in refused'); END",
        "CREATE TRIGGER pledge_move_back BEFORE INSERT ON pledge_move WHEN NEW.act <> 'contribute' AND NEW.amount > (SELECT COALESCE(SUM(CASE WHEN m.act = 'contribute' THEN m.amount ELSE -m.amount END), 0) FROM pledge_move m WHERE m.pledge_id = NEW.pledge_id) BEGIN SELECT RAISE(ABORT, 'pledge_move_back refused'); END",
        "CREATE TRIGGER posting_pledged BEFORE INSERT ON posting WHEN EXISTS (SELECT 1 FROM ledger_account a WHERE a.id IN (NEW.credit_id, NEW.debit_id) AND a.kind = 'contributed') AND NOT EXISTS (SELECT 1 FROM pledge_move m JOIN pledge p ON p.id = m.pledge_id WHERE m.id = NEW.voucher_id AND m.act = NEW.act AND m.amount = NEW.amount AND p.project_id = NEW.subject_id) BEGIN SELECT RAISE(ABORT, 'posting_pledged refused'); END",
        "CREATE TRIGGER posting_flow BEFORE INSERT ON posting WHEN (NEW.act || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.debit_id)) NOT IN ('open>grant>pool', 'open>pool>variation_reserve', 'open>pool>urgent_reserve', 'top_up>grant>pool', 'bring>brought>pool', 'reserve>pool>reserved', 'release>reserved>pool', 'overshoot>urgent_reserve>reserved', 'commit>reserved>committed', 'commit>pool>committed', 'commit>urgent_reserve>committed', 'contribute>contributed>committed', 'contract>committed>contracted', 'contract>committed>pool', 'contract>committed>contributed', 'supplement>variation_reserve>contracted', 'supplement>variation_reserve>committed', 'reduce>contracted>pool', 'reduce>contracted>contributed', 'replace>contracted>committed', 'pay>contracted>paid', 'pay>contracted>retention', 'reverse>paid>contracted', 'reverse>retention>contracted', 'reverse>paid>retention', 'penalty>contracted>pool', 'settle>contracted>pool', 'settle>committed>pool', 'settle>contracted>contributed', 'settle>committed>contributed', 'terminate>contracted>pool', 'terminate>committed>pool', 'terminate>contracted>contributed', 'terminate>committed>contributed', 'reclaim>paid>pool', 'reclaim>paid>contributed', 'release_retention>retention>paid', 'carry>pool>carried', 'carry>variation_reserve>carried', 'carry>urgent_reserve>carried', 'return>pool>returned', 'return>variation_reserve>returned', 'return>urgent_reserve>returned') BEGIN SELECT RAISE(ABORT, 'posting_flow refused'); END",
        "CREATE TRIGGER advance_owed_fixed BEFORE UPDATE ON advance_owed WHEN OLD.returned_at IS NOT NULL OR NEW.amount <> OLD.amount OR NEW.contract_id <> OLD.contract_id OR NEW.project_id <> OLD.project_id BEGIN SELECT RAISE(ABORT, 'advance_owed_fixed refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION ordered_refund_owed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.refund_id IS NOT NULL AND (NOT EXISTS (SELECT 1 FROM posting p JOIN ledger_account d ON d.id = p.debit_id JOIN pledge_move m ON m.id = p.voucher_id JOIN payee_account a ON a.pledge_id = m.pledge_id WHERE m.id = NEW.refund_id AND d.kind = 'contributed' AND p.amount = NEW.amount AND a.id = NEW.account_id AND a.state = 'confirmed') OR EXISTS (SELECT 1 FROM pledge_move m JOIN pledge g ON g.id = m.pledge_id JOIN subject s ON s.id = g.project_id JOIN money_freeze f ON f.owner_id IN (s.id, s.cycle_id) WHERE m.id = NEW.refund_id AND f.state IN ('frozen', 'thaw_asked'))) THEN RAISE EXCEPTION 'ordered_refund_owed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER ordered_refund_owed BEFORE INSERT ON ordered_payment FOR EACH ROW EXECUTE FUNCTION ordered_refund_owed()',
        "CREATE FUNCTION pledge_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.ended_at IS NOT NULL OR NEW.project_id <> OLD.project_id OR NEW.amount <> OLD.amount OR NEW.party <> OLD.party OR NEW.name <> OLD.name OR NEW.condition <> OLD.condition OR NEW.document <> OLD.document OR EXISTS (SELECT 1 FROM pledge_move m WHERE m.pledge_id = NEW.id) THEN RAISE EXCEPTION 'pledge_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER pledge_fixed BEFORE UPDATE ON pledge FOR EACH ROW EXECUTE FUNCTION pledge_fixed()',
        "CREATE FUNCTION pledge_move_in() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'contribute' AND NOT EXISTS (SELECT 1 FROM pledge p WHERE p.id = NEW.pledge_id AND p.ended_at IS NULL AND p.amount >= NEW.amount + (SELECT COALESCE(SUM(m.amount), 0) FROM pledge_move m WHERE m.pledge_id = p.id AND m.act = 'contribute')) THEN RAISE EXCEPTION 'pledge_move_in refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER pledge_move_in BEFORE INSERT ON pledge_move FOR EACH ROW EXECUTE FUNCTION pledge_move_in()',
        "CREATE FUNCTION pledge_move_back() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act <> 'contribute' AND NEW.amount > (SELECT COALESCE(SUM(CASE WHEN m.act = 'contribute' THEN m.amount ELSE -m.amount END), 0) FROM pledge_move m WHERE m.pledge_id = NEW.pledge_id) THEN RAISE EXCEPTION 'pledge_move_back refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER pledge_move_back BEFORE INSERT ON pledge_move FOR EACH ROW EXECUTE FUNCTION pledge_move_back()',
        "CREATE FUNCTION posting_pledged() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM ledger_account a WHERE a.id IN (NEW.credit_id, NEW.debit_id) AND a.kind = 'contributed') AND NOT EXISTS (SELECT 1 FROM pledge_move m JOIN pledge p ON p.id = m.pledge_id WHERE m.id = NEW.voucher_id AND m.act = NEW.act AND m.amount = NEW.amount AND p.project_id = NEW.subject_id) THEN RAISE EXCEPTION 'posting_pledged refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_pledged BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_pledged()',
        "CREATE FUNCTION posting_flow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (NEW.act || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.debit_id)) NOT IN ('open>grant>pool', 'open>pool>variation_reserve', 'open>pool>urgent_reserve', 'top_up>grant>pool', 'bring>brought>pool', 'reserve>pool>reserved', 'release>reserved>pool', 'overshoot>urgent_reserve>reserved', 'commit>reserved>committed', 'commit>pool>committed', 'commit>urgent_reserve>committed', 'contribute>contributed>committed', 'contract>committed>contracted', 'contract>committed>pool', 'contract>committed>contributed', 'supplement>variation_reserve>contracted', 'supplement>variation_reserve>committed', 'reduce>contracted>pool', 'reduce>contracted>contributed', 'replace>contracted>committed', 'pay>contracted>paid', 'pay>contracted>retention', 'reverse>paid>contracted', 'reverse>retention>contracted', 'reverse>paid>retention', 'penalty>contracted>pool', 'settle>contracted>pool', 'settle>committed>pool', 'settle>contracted>contributed', 'settle>committed>contributed', 'terminate>contracted>pool', 'terminate>committed>pool', 'terminate>contracted>contributed', 'terminate>committed>contributed', 'reclaim>paid>pool', 'reclaim>paid>contributed', 'release_retention>retention>paid', 'carry>pool>carried', 'carry>variation_reserve>carried', 'carry>urgent_reserve>carried', 'return>pool>returned', 'return>variation_reserve>returned', 'return>urgent_reserve>returned') THEN RAISE EXCEPTION 'posting_flow refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_flow BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_flow()',
        "CREATE FUNCTION advance_owed_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.returned_at IS NOT NULL OR NEW.amount <> OLD.amount OR NEW.contract_id <> OLD.contract_id OR NEW.project_id <> OLD.project_id THEN RAISE EXCEPTION 'advance_owed_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER advance_owed_fixed BEFORE UPDATE ON advance_owed FOR EACH ROW EXECUTE FUNCTION advance_owed_fixed()',
    ],
}
LATER: list[tuple[str, str, str, list[str], list[str]]] = [

]


def upgrade() -> None:
    """To this revision."""
    drop(REPLACED)
    # ### commands auto generated by Alembic - please adjust! ###
    op.create_table('strike',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('cycle_id', sa.Integer(), nullable=False),
    sa.Column('number', sa.Integer(), nullable=False),
    sa.Column('last_number', sa.Integer(), nullable=False),
    sa.Column('amount', sa.BigInteger(), nullable=False),
    sa.Column('contract_id', sa.Integer(), nullable=True),
    sa.Column('reason', sa.Text(), nullable=False),
    sa.Column('proposed_by', sa.Integer(), nullable=False),
    sa.Column('proposed_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('decided_by', sa.Integer(), nullable=True),
    sa.Column('decided_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('confirmed', sa.Boolean(), nullable=True),
    sa.Column('decided_reason', sa.Text(), nullable=True),
    sa.CheckConstraint("reason <> ''", name=op.f('ck_strike_reason')),
    sa.CheckConstraint('(decided_at IS NULL) = (confirmed IS NULL) AND (decided_at IS NULL) = (decided_by IS NULL)', name=op.f('ck_strike_decided')),
    sa.CheckConstraint('amount > 0', name=op.f('ck_strike_amount')),
    sa.CheckConstraint('decided_by <> proposed_by OR NOT confirmed', name=op.f('ck_strike_two_people')),
    sa.ForeignKeyConstraint(['contract_id'], ['contract.id'], name=op.f('fk_strike_contract_id')),
    sa.ForeignKeyConstraint(['cycle_id'], ['cycle.id'], name=op.f('fk_strike_cycle_id')),
    sa.ForeignKeyConstraint(['decided_by'], ['person.id'], name=op.f('fk_strike_decided_by')),
    sa.ForeignKeyConstraint(['proposed_by'], ['person.id'], name=op.f('fk_strike_proposed_by')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_strike'))
    )
    with op.batch_alter_table('strike', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_strike_contract_id'), ['contract_id'], unique=False)
        batch_op.create_index('ix_strike_cycle_id_number', ['cycle_id', 'number'], unique=False)
        batch_op.create_index('ix_strike_open', ['cycle_id'], unique=False, sqlite_where=sa.text('decided_at IS NULL'), postgresql_where=sa.text('decided_at IS NULL'))
        batch_op.create_index('uq_strike_once', ['cycle_id', 'number'], unique=True, sqlite_where=sa.text('confirmed IS NULL OR confirmed'), postgresql_where=sa.text('confirmed IS NULL OR confirmed'))

    op.create_table('invoice_correction',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('payment_id', sa.Integer(), nullable=False),
    sa.Column('issued_on', sa.Date(), nullable=False),
    sa.Column('tax', sa.BigInteger(), nullable=False),
    sa.Column('reason', sa.Text(), nullable=False),
    sa.Column('by_id', sa.Integer(), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("reason <> ''", name=op.f('ck_invoice_correction_reason')),
    sa.CheckConstraint('tax >= 0', name=op.f('ck_invoice_correction_tax')),
    sa.ForeignKeyConstraint(['by_id'], ['person.id'], name=op.f('fk_invoice_correction_by_id')),
    sa.ForeignKeyConstraint(['payment_id'], ['invoice.payment_id'], name=op.f('fk_invoice_correction_payment_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_invoice_correction'))
    )
    with op.batch_alter_table('invoice_correction', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_invoice_correction_payment_id'), ['payment_id'], unique=False)

    # ### end Alembic commands ###
    if op.get_context().dialect.name != "sqlite":
        for name, table, referred, columns, keys in LATER:
            op.create_foreign_key(name, table, referred, columns, keys)
    make(GUARDS)


def downgrade() -> None:
    """Back from it."""
    new = "SELECT (SELECT COUNT(*) FROM strike) + (SELECT COUNT(*) FROM invoice_correction)"
    if op.get_bind().execute(sa.text(new)).scalar():
        raise ValueError("an entry was struck or an invoice corrected, which the older version does not know")
    drop(GUARDED + REPLACED)
    if op.get_context().dialect.name != "sqlite":
        for name, table, *_ in LATER:
            op.drop_constraint(name, table, type_="foreignkey")
    # ### commands auto generated by Alembic - please adjust! ###
    with op.batch_alter_table('invoice_correction', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_invoice_correction_payment_id'))

    op.drop_table('invoice_correction')
    with op.batch_alter_table('strike', schema=None) as batch_op:
        batch_op.drop_index('uq_strike_once', sqlite_where=sa.text('confirmed IS NULL OR confirmed'), postgresql_where=sa.text('confirmed IS NULL OR confirmed'))
        batch_op.drop_index('ix_strike_open', sqlite_where=sa.text('decided_at IS NULL'), postgresql_where=sa.text('decided_at IS NULL'))
        batch_op.drop_index('ix_strike_cycle_id_number')
        batch_op.drop_index(batch_op.f('ix_strike_contract_id'))

    op.drop_table('strike')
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
