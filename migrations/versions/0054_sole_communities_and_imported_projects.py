"""Add communities without a district, resident invitations and imported projects."""

from __future__ import annotations

import sqlalchemy as sa
from alembic import op

revision = "0054"
down_revision = "0053"
branch_labels = None
depends_on = None

GUARDS = {
    "sqlite": [
        "CREATE TRIGGER resident_invitation_no_delete BEFORE DELETE ON resident_invitation WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'resident_invitation_no_delete refused'); END",
        "CREATE TRIGGER resident_invitation_once BEFORE UPDATE ON resident_invitation WHEN OLD.used_at IS NOT NULL OR OLD.revoked_at IS NOT NULL OR NEW.mac <> OLD.mac BEGIN SELECT RAISE(ABORT, 'resident_invitation_once refused'); END",
        "CREATE TRIGGER imported_project_no_delete BEFORE DELETE ON imported_project WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'imported_project_no_delete refused'); END",
        "CREATE TRIGGER imported_project_fixed BEFORE UPDATE ON imported_project WHEN OLD.project_id IS NOT NULL OR OLD.withdrawn_at IS NOT NULL OR NEW.budget <> OLD.budget OR COALESCE(NEW.contracted, -1) <> COALESCE(OLD.contracted, -1) OR COALESCE(NEW.paid, -1) <> COALESCE(OLD.paid, -1) OR NEW.stage <> OLD.stage BEGIN SELECT RAISE(ABORT, 'imported_project_fixed refused'); END",
        "CREATE TRIGGER project_imported BEFORE UPDATE OF state ON project WHEN OLD.state = 'approved' AND NEW.state IN ('contracted', 'executing') AND NOT EXISTS (SELECT 1 FROM imported_project i WHERE i.project_id = NEW.id) BEGIN SELECT RAISE(ABORT, 'project_imported refused'); END",
        "CREATE TRIGGER posting_opening BEFORE INSERT ON posting WHEN NEW.act = 'opening' AND NOT EXISTS (SELECT 1 FROM imported_project i WHERE i.project_id = NEW.subject_id) BEGIN SELECT RAISE(ABORT, 'posting_opening refused'); END",
        "CREATE TRIGGER contract_awarded BEFORE INSERT ON contract WHEN NOT EXISTS (SELECT 1 FROM award a WHERE a.id = NEW.award_id AND a.project_id = NEW.project_id AND a.contractor_id = NEW.contractor_id AND a.cancelled_at IS NULL AND a.amount >= NEW.amount) AND NOT EXISTS (SELECT 1 FROM imported_project i WHERE i.project_id = NEW.project_id AND NEW.award_id IS NULL AND i.contracted = NEW.amount) BEGIN SELECT RAISE(ABORT, 'contract_awarded refused'); END",
        "CREATE TRIGGER posting_flow BEFORE INSERT ON posting WHEN (NEW.act || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.debit_id)) NOT IN ('open>grant>pool', 'open>pool>variation_reserve', 'open>pool>urgent_reserve', 'top_up>grant>pool', 'bring>brought>pool', 'reserve>pool>reserved', 'release>reserved>pool', 'overshoot>urgent_reserve>reserved', 'commit>reserved>committed', 'commit>pool>committed', 'commit>urgent_reserve>committed', 'contribute>contributed>committed', 'opening>grant>committed', 'opening>pool>committed', 'opening>committed>contracted', 'opening>contracted>paid', 'contract>committed>contracted', 'contract>committed>pool', 'contract>committed>contributed', 'supplement>variation_reserve>contracted', 'supplement>variation_reserve>committed', 'reduce>contracted>pool', 'reduce>contracted>contributed', 'replace>contracted>committed', 'pay>contracted>paid', 'pay>contracted>retention', 'reverse>paid>contracted', 'reverse>retention>contracted', 'reverse>paid>retention', 'penalty>contracted>pool', 'settle>contracted>pool', 'settle>committed>pool', 'settle>contracted>contributed', 'settle>committed>contributed', 'terminate>contracted>pool', 'terminate>committed>pool', 'terminate>contracted>contributed', 'terminate>committed>contributed', 'reclaim>paid>pool', 'reclaim>paid>contributed', 'release_retention>retention>paid', 'carry>pool>carried', 'carry>variation_reserve>carried', 'carry>urgent_reserve>carried', 'return>pool>returned', 'return>variation_reserve>returned', 'return>urgent_reserve>returned', 'strike>committed>contributed', 'strike>pool>paid', 'strike>contributed>paid', 'strike>returned>pool', 'strike>pool>grant') BEGIN SELECT RAISE(ABORT, 'posting_flow refused'); END",
        "CREATE TRIGGER project_steps BEFORE UPDATE OF state ON project WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('acceptance>accepted', 'acceptance>rectifying', 'acceptance>terminated', 'accepted>acceptance', 'accepted>rectifying', 'accepted>settling', 'approved>contracted', 'approved>executing', 'approved>funded', 'contracted>executing', 'contracted>terminated', 'evaluating>closed', 'evaluating>closed_with_reservations', 'executing>acceptance', 'executing>procuring', 'executing>suspended', 'executing>terminated', 'funded>procuring', 'funded>terminated', 'procuring>contracted', 'procuring>terminated', 'rectifying>acceptance', 'rectifying>terminated', 'settled>evaluating', 'settling>acceptance', 'settling>rectifying', 'settling>settled', 'suspended>executing', 'suspended>procuring', 'suspended>terminated') BEGIN SELECT RAISE(ABORT, 'project_steps refused'); END",
        "CREATE TRIGGER project_resolved BEFORE UPDATE ON project WHEN NEW.approved <> OLD.approved OR NEW.cap <> OLD.cap OR COALESCE(NEW.proposal_id, 0) <> COALESCE(OLD.proposal_id, 0) BEGIN SELECT RAISE(ABORT, 'project_resolved refused'); END",
        "CREATE TRIGGER place_no_delete BEFORE DELETE ON place WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'place_no_delete refused'); END",
        "CREATE TRIGGER place_map_of_community BEFORE INSERT ON place_map WHEN NOT EXISTS (SELECT 1 FROM place p WHERE p.id = NEW.place_id AND p.level = 'community') BEGIN SELECT RAISE(ABORT, 'place_map_of_community refused'); END",
        "CREATE TRIGGER proposal_point_grid BEFORE INSERT ON proposal_point WHEN NEW.grid_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM place g JOIN place_map m ON m.place_id = g.parent_id WHERE g.id = NEW.grid_id AND g.level = 'grid' AND m.id = NEW.map_id) BEGIN SELECT RAISE(ABORT, 'proposal_point_grid refused'); END",
        "CREATE TRIGGER impression_heard BEFORE INSERT ON impression WHEN NOT EXISTS (SELECT 1 FROM project p WHERE p.id = NEW.project_id AND p.state IN ('acceptance','rectifying','accepted')) BEGIN SELECT RAISE(ABORT, 'impression_heard refused'); END",
        "CREATE TRIGGER posting_struck BEFORE INSERT ON posting WHEN NEW.act = 'strike' AND NOT EXISTS (SELECT 1 FROM posting p JOIN strike s ON s.cycle_id = p.cycle_id AND p.number BETWEEN s.number AND s.last_number JOIN posting f ON f.cycle_id = s.cycle_id AND f.number = s.number WHERE p.id = NEW.voucher_id AND s.confirmed AND ((f.act IN ('contribute', 'top_up') AND p.id = f.id) OR (f.act = 'reclaim' AND p.act IN ('reclaim', 'return') AND p.at = f.at)) AND p.subject_id = NEW.subject_id AND p.amount = NEW.amount AND p.debit_id = NEW.credit_id AND p.credit_id = NEW.debit_id AND NOT EXISTS (SELECT 1 FROM bank_match m WHERE m.posting_id = p.id AND m.undone_at IS NULL) AND NOT EXISTS (SELECT 1 FROM ordered_payment o WHERE p.act = 'reclaim' AND o.refund_id = p.voucher_id AND o.dropped_at IS NULL) AND NOT EXISTS (SELECT 1 FROM posting l WHERE p.act = 'contribute' AND l.subject_id = p.subject_id AND l.id > p.id AND l.act IN ('contract', 'reduce', 'settle', 'terminate'))) BEGIN SELECT RAISE(ABORT, 'posting_struck refused'); END",
        "CREATE TRIGGER contract_no_delete BEFORE DELETE ON contract WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'contract_no_delete refused'); END",
        "CREATE TRIGGER contract_fixed BEFORE UPDATE ON contract WHEN OLD.ended_at IS NOT NULL OR NEW.amount <> OLD.amount OR NEW.advance <> OLD.advance OR NEW.retention <> OLD.retention OR NEW.penalty <> OLD.penalty OR NEW.penalty_most <> OLD.penalty_most OR NEW.contractor_id <> OLD.contractor_id OR COALESCE(NEW.planned_on, NEW.ends_on) <> COALESCE(OLD.planned_on, OLD.ends_on) BEGIN SELECT RAISE(ABORT, 'contract_fixed refused'); END",
        "CREATE TRIGGER contract_replaced BEFORE UPDATE OF ended_at ON contract WHEN OLD.ended_at IS NULL AND NEW.ended_at IS NOT NULL AND NOT EXISTS (SELECT 1 FROM termination t WHERE t.contract_id = NEW.id AND t.confirmed_at IS NOT NULL) BEGIN SELECT RAISE(ABORT, 'contract_replaced refused'); END",
        "CREATE TRIGGER posting_penalty BEFORE INSERT ON posting WHEN NEW.act = 'penalty' AND NEW.amount + (SELECT COALESCE(SUM(p.amount), 0) FROM posting p WHERE p.subject_id = NEW.subject_id AND p.act = 'penalty') > (SELECT COALESCE(MAX(c.amount * c.penalty_most / 10000), 0) FROM contract c WHERE c.project_id = NEW.subject_id AND c.ended_at IS NULL) BEGIN SELECT RAISE(ABORT, 'posting_penalty refused'); END",
        "CREATE TRIGGER mending_by_another BEFORE INSERT ON mending WHEN EXISTS (SELECT 1 FROM contract c WHERE c.project_id = NEW.project_id AND c.contractor_id = NEW.contractor_id) OR NEW.amount > (SELECT COALESCE(MAX(a.balance), 0) FROM ledger_account a WHERE a.owner_id = NEW.project_id AND a.kind = 'retention') OR EXISTS (SELECT 1 FROM mending m JOIN payment_request r ON r.mending_id = m.id WHERE m.project_id = NEW.project_id AND m.defect_id = NEW.defect_id AND r.state NOT IN ('returned','reversed')) BEGIN SELECT RAISE(ABORT, 'mending_by_another refused'); END",
        "CREATE TRIGGER project_suspended_because BEFORE UPDATE OF state ON project WHEN OLD.state = 'executing' AND NEW.state = 'suspended' AND NOT EXISTS (SELECT 1 FROM project_pause s WHERE s.project_id = NEW.id AND s.resumed_at IS NULL) BEGIN SELECT RAISE(ABORT, 'project_suspended_because refused'); END",
        "CREATE TRIGGER project_resumed_because BEFORE UPDATE OF state ON project WHEN OLD.state = 'suspended' AND NEW.state IN ('executing', 'procuring') AND EXISTS (SELECT 1 FROM project_pause s WHERE s.project_id = NEW.id AND s.resumed_at IS NULL) BEGIN SELECT RAISE(ABORT, 'project_resumed_because refused'); END",
        "CREATE TRIGGER milestone_plan BEFORE INSERT ON milestone WHEN EXISTS (SELECT 1 FROM contract c WHERE c.id = NEW.contract_id AND c.advance + NEW.amount + (SELECT COALESCE(SUM(m.amount), 0) FROM milestone m WHERE m.contract_id = c.id) > c.amount) BEGIN SELECT RAISE(ABORT, 'milestone_plan refused'); END",
        "CREATE TRIGGER advance_owed_paid BEFORE INSERT ON advance_owed WHEN NEW.amount > (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r JOIN contract c ON c.id = r.contract_id WHERE c.id = NEW.contract_id AND c.ended_at IS NOT NULL AND r.kind = 'advance' AND r.state = 'released') BEGIN SELECT RAISE(ABORT, 'advance_owed_paid refused'); END",
        "CREATE TRIGGER payment_request_issuer BEFORE INSERT ON payment_request WHEN (NEW.mending_id IS NULL AND NOT EXISTS (SELECT 1 FROM contract c JOIN contractor f ON f.id = c.contractor_id WHERE c.id = NEW.contract_id AND c.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) OR (NEW.mending_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM mending m JOIN contractor f ON f.id = m.contractor_id WHERE m.id = NEW.mending_id AND m.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) BEGIN SELECT RAISE(ABORT, 'payment_request_issuer refused'); END",
        "CREATE TRIGGER payment_request_last_part BEFORE UPDATE OF state ON payment_request WHEN NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('advance','milestone') AND NOT EXISTS (SELECT 1 FROM acceptance a WHERE a.project_id = NEW.project_id AND a.confirmed_at IS NOT NULL) AND NOT EXISTS (SELECT 1 FROM termination t WHERE t.project_id = NEW.project_id AND t.carried AND t.contract_id IS NULL) AND EXISTS (SELECT 1 FROM contract c WHERE c.id = NEW.contract_id AND c.ended_at IS NULL AND c.penalty > 0 AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.contract_id = c.id AND r.state = 'released' AND r.kind IN ('advance','milestone')) > c.advance + (SELECT COALESCE(SUM(m.amount), 0) FROM milestone m WHERE m.contract_id = c.id) + (SELECT COALESCE(SUM(v.amount), 0) FROM variation v WHERE v.contract_id = c.id AND v.state = 'effective') - c.amount * c.penalty_most / 10000) BEGIN SELECT RAISE(ABORT, 'payment_request_last_part refused'); END",
        "CREATE TRIGGER project_start BEFORE INSERT ON project WHEN NEW.state <> 'approved' BEGIN SELECT RAISE(ABORT, 'project_start refused'); END",
        "CREATE TRIGGER project_no_delete BEFORE DELETE ON project WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'project_no_delete refused'); END",
        "CREATE TRIGGER project_e1 BEFORE UPDATE OF state ON project WHEN OLD.state = 'procuring' AND NEW.state = 'contracted' AND NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'E1')) BEGIN SELECT RAISE(ABORT, 'project_e1 refused'); END",
        "CREATE TRIGGER project_e3 BEFORE UPDATE OF state ON project WHEN OLD.state = 'accepted' AND NEW.state = 'settling' AND NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'E3')) BEGIN SELECT RAISE(ABORT, 'project_e3 refused'); END",
        "CREATE TRIGGER project_weights BEFORE UPDATE OF state ON project WHEN NEW.state = 'contracted' AND OLD.state <> NEW.state AND (SELECT COALESCE(SUM(m.weight), 0) FROM milestone m JOIN contract c ON c.id = m.contract_id WHERE c.project_id = NEW.id AND c.ended_at IS NULL) <> 100 BEGIN SELECT RAISE(ABORT, 'project_weights refused'); END",
        "CREATE TRIGGER project_all_verified BEFORE UPDATE OF state ON project WHEN NEW.state = 'acceptance' AND OLD.state = 'executing' AND EXISTS (SELECT 1 FROM milestone m JOIN contract c ON c.id = m.contract_id WHERE c.project_id = NEW.id AND c.ended_at IS NULL AND m.state <> 'verified') BEGIN SELECT RAISE(ABORT, 'project_all_verified refused'); END",
        "CREATE TRIGGER project_handed_over BEFORE UPDATE OF state ON project WHEN NEW.state = 'accepted' AND OLD.state <> NEW.state AND NOT EXISTS (SELECT 1 FROM acceptance a WHERE a.project_id = NEW.id AND a.confirmed_at IS NOT NULL AND a.maintainer IS NOT NULL AND a.number = (SELECT MAX(b.number) FROM acceptance b WHERE b.project_id = NEW.id)) BEGIN SELECT RAISE(ABORT, 'project_handed_over refused'); END",
        "CREATE TRIGGER posting_commit BEFORE INSERT ON posting WHEN NEW.act = 'commit' AND NOT EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.subject_id AND j.approved - NEW.amount = (SELECT COALESCE(SUM(p.amount), 0) FROM posting p WHERE p.subject_id = NEW.subject_id AND p.act = NEW.act)) BEGIN SELECT RAISE(ABORT, 'posting_commit refused'); END",
        "CREATE TRIGGER posting_supplement BEFORE INSERT ON posting WHEN NEW.act = 'supplement' AND NOT EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.subject_id AND j.cap - j.approved - NEW.amount >= (SELECT COALESCE(SUM(p.amount), 0) FROM posting p WHERE p.subject_id = NEW.subject_id AND p.act = NEW.act)) BEGIN SELECT RAISE(ABORT, 'posting_supplement refused'); END",
        "CREATE TRIGGER posting_urgent BEFORE INSERT ON posting WHEN NEW.act = 'commit' AND (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) = 'urgent_reserve' AND NOT EXISTS (SELECT 1 FROM project j JOIN proposal p ON p.id = j.proposal_id WHERE j.id = NEW.subject_id AND p.state IN ('urgent', 'ratified', 'not_ratified')) BEGIN SELECT RAISE(ABORT, 'posting_urgent refused'); END",
        "CREATE TRIGGER supervisor_not_own BEFORE INSERT ON supervisor WHEN EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id) BEGIN SELECT RAISE(ABORT, 'supervisor_not_own refused'); END",
        "CREATE TRIGGER supervisor_seat_not_own BEFORE UPDATE OF state ON supervisor WHEN NEW.state = 'serving' AND (EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id)) BEGIN SELECT RAISE(ABORT, 'supervisor_seat_not_own refused'); END",
        "CREATE TRIGGER supervisor_load BEFORE UPDATE OF state ON supervisor WHEN NEW.state = 'serving' AND OLD.state <> 'serving' AND (SELECT COUNT(*) FROM supervisor s JOIN project j ON j.id = s.project_id WHERE s.person_id = NEW.person_id AND s.state = 'serving' AND s.id <> NEW.id AND j.state NOT IN ('closed', 'closed_with_reservations', 'terminated')) >= (SELECT c.load FROM supervision c WHERE c.project_id = NEW.project_id) BEGIN SELECT RAISE(ABORT, 'supervisor_load refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION resident_invitation_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'resident_invitation_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER resident_invitation_no_delete BEFORE DELETE ON resident_invitation FOR EACH ROW EXECUTE FUNCTION resident_invitation_no_delete()',
        "CREATE FUNCTION resident_invitation_once() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.used_at IS NOT NULL OR OLD.revoked_at IS NOT NULL OR NEW.mac <> OLD.mac THEN RAISE EXCEPTION 'resident_invitation_once refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER resident_invitation_once BEFORE UPDATE ON resident_invitation FOR EACH ROW EXECUTE FUNCTION resident_invitation_once()',
        "CREATE FUNCTION imported_project_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'imported_project_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER imported_project_no_delete BEFORE DELETE ON imported_project FOR EACH ROW EXECUTE FUNCTION imported_project_no_delete()',
        "CREATE FUNCTION imported_project_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.project_id IS NOT NULL OR OLD.withdrawn_at IS NOT NULL OR NEW.budget <> OLD.budget OR COALESCE(NEW.contracted, -1) <> COALESCE(OLD.contracted, -1) OR COALESCE(NEW.paid, -1) <> COALESCE(OLD.paid, -1) OR NEW.stage <> OLD.stage THEN RAISE EXCEPTION 'imported_project_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER imported_project_fixed BEFORE UPDATE ON imported_project FOR EACH ROW EXECUTE FUNCTION imported_project_fixed()',
        "CREATE FUNCTION project_imported() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'approved' AND NEW.state IN ('contracted', 'executing') AND NOT EXISTS (SELECT 1 FROM imported_project i WHERE i.project_id = NEW.id) THEN RAISE EXCEPTION 'project_imported refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_imported BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_imported()',
        "CREATE FUNCTION posting_opening() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'opening' AND NOT EXISTS (SELECT 1 FROM imported_project i WHERE i.project_id = NEW.subject_id) THEN RAISE EXCEPTION 'posting_opening refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_opening BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_opening()',
        "CREATE FUNCTION contract_awarded() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM award a WHERE a.id = NEW.award_id AND a.project_id = NEW.project_id AND a.contractor_id = NEW.contractor_id AND a.cancelled_at IS NULL AND a.amount >= NEW.amount) AND NOT EXISTS (SELECT 1 FROM imported_project i WHERE i.project_id = NEW.project_id AND NEW.award_id IS NULL AND i.contracted = NEW.amount) THEN RAISE EXCEPTION 'contract_awarded refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER contract_awarded BEFORE INSERT ON contract FOR EACH ROW EXECUTE FUNCTION contract_awarded()',
        "CREATE FUNCTION posting_flow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (NEW.act || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.debit_id)) NOT IN ('open>grant>pool', 'open>pool>variation_reserve', 'open>pool>urgent_reserve', 'top_up>grant>pool', 'bring>brought>pool', 'reserve>pool>reserved', 'release>reserved>pool', 'overshoot>urgent_reserve>reserved', 'commit>reserved>committed', 'commit>pool>committed', 'commit>urgent_reserve>committed', 'contribute>contributed>committed', 'opening>grant>committed', 'opening>pool>committed', 'opening>committed>contracted', 'opening>contracted>paid', 'contract>committed>contracted', 'contract>committed>pool', 'contract>committed>contributed', 'supplement>variation_reserve>contracted', 'supplement>variation_reserve>committed', 'reduce>contracted>pool', 'reduce>contracted>contributed', 'replace>contracted>committed', 'pay>contracted>paid', 'pay>contracted>retention', 'reverse>paid>contracted', 'reverse>retention>contracted', 'reverse>paid>retention', 'penalty>contracted>pool', 'settle>contracted>pool', 'settle>committed>pool', 'settle>contracted>contributed', 'settle>committed>contributed', 'terminate>contracted>pool', 'terminate>committed>pool', 'terminate>contracted>contributed', 'terminate>committed>contributed', 'reclaim>paid>pool', 'reclaim>paid>contributed', 'release_retention>retention>paid', 'carry>pool>carried', 'carry>variation_reserve>carried', 'carry>urgent_reserve>carried', 'return>pool>returned', 'return>variation_reserve>returned', 'return>urgent_reserve>returned', 'strike>committed>contributed', 'strike>pool>paid', 'strike>contributed>paid', 'strike>returned>pool', 'strike>pool>grant') THEN RAISE EXCEPTION 'posting_flow refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_flow BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_flow()',
        "CREATE FUNCTION project_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('acceptance>accepted', 'acceptance>rectifying', 'acceptance>terminated', 'accepted>acceptance', 'accepted>rectifying', 'accepted>settling', 'approved>contracted', 'approved>executing', 'approved>funded', 'contracted>executing', 'contracted>terminated', 'evaluating>closed', 'evaluating>closed_with_reservations', 'executing>acceptance', 'executing>procuring', 'executing>suspended', 'executing>terminated', 'funded>procuring', 'funded>terminated', 'procuring>contracted', 'procuring>terminated', 'rectifying>acceptance', 'rectifying>terminated', 'settled>evaluating', 'settling>acceptance', 'settling>rectifying', 'settling>settled', 'suspended>executing', 'suspended>procuring', 'suspended>terminated') THEN RAISE EXCEPTION 'project_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_steps BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_steps()',
        "CREATE FUNCTION project_resolved() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.approved <> OLD.approved OR NEW.cap <> OLD.cap OR COALESCE(NEW.proposal_id, 0) <> COALESCE(OLD.proposal_id, 0) THEN RAISE EXCEPTION 'project_resolved refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_resolved BEFORE UPDATE ON project FOR EACH ROW EXECUTE FUNCTION project_resolved()',
        "CREATE FUNCTION place_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'place_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER place_no_delete BEFORE DELETE ON place FOR EACH ROW EXECUTE FUNCTION place_no_delete()',
        "CREATE FUNCTION place_map_of_community() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM place p WHERE p.id = NEW.place_id AND p.level = 'community') THEN RAISE EXCEPTION 'place_map_of_community refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER place_map_of_community BEFORE INSERT ON place_map FOR EACH ROW EXECUTE FUNCTION place_map_of_community()',
        "CREATE FUNCTION proposal_point_grid() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.grid_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM place g JOIN place_map m ON m.place_id = g.parent_id WHERE g.id = NEW.grid_id AND g.level = 'grid' AND m.id = NEW.map_id) THEN RAISE EXCEPTION 'proposal_point_grid refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER proposal_point_grid BEFORE INSERT ON proposal_point FOR EACH ROW EXECUTE FUNCTION proposal_point_grid()',
        "CREATE FUNCTION impression_heard() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM project p WHERE p.id = NEW.project_id AND p.state IN ('acceptance','rectifying','accepted')) THEN RAISE EXCEPTION 'impression_heard refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER impression_heard BEFORE INSERT ON impression FOR EACH ROW EXECUTE FUNCTION impression_heard()',
        "CREATE FUNCTION posting_struck() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'strike' AND NOT EXISTS (SELECT 1 FROM posting p JOIN strike s ON s.cycle_id = p.cycle_id AND p.number BETWEEN s.number AND s.last_number JOIN posting f ON f.cycle_id = s.cycle_id AND f.number = s.number WHERE p.id = NEW.voucher_id AND s.confirmed AND ((f.act IN ('contribute', 'top_up') AND p.id = f.id) OR (f.act = 'reclaim' AND p.act IN ('reclaim', 'return') AND p.at = f.at)) AND p.subject_id = NEW.subject_id AND p.amount = NEW.amount AND p.debit_id = NEW.credit_id AND p.credit_id = NEW.debit_id AND NOT EXISTS (SELECT 1 FROM bank_match m WHERE m.posting_id = p.id AND m.undone_at IS NULL) AND NOT EXISTS (SELECT 1 FROM ordered_payment o WHERE p.act = 'reclaim' AND o.refund_id = p.voucher_id AND o.dropped_at IS NULL) AND NOT EXISTS (SELECT 1 FROM posting l WHERE p.act = 'contribute' AND l.subject_id = p.subject_id AND l.id > p.id AND l.act IN ('contract', 'reduce', 'settle', 'terminate'))) THEN RAISE EXCEPTION 'posting_struck refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_struck BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_struck()',
        "CREATE FUNCTION contract_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'contract_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER contract_no_delete BEFORE DELETE ON contract FOR EACH ROW EXECUTE FUNCTION contract_no_delete()',
        "CREATE FUNCTION contract_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.ended_at IS NOT NULL OR NEW.amount <> OLD.amount OR NEW.advance <> OLD.advance OR NEW.retention <> OLD.retention OR NEW.penalty <> OLD.penalty OR NEW.penalty_most <> OLD.penalty_most OR NEW.contractor_id <> OLD.contractor_id OR COALESCE(NEW.planned_on, NEW.ends_on) <> COALESCE(OLD.planned_on, OLD.ends_on) THEN RAISE EXCEPTION 'contract_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER contract_fixed BEFORE UPDATE ON contract FOR EACH ROW EXECUTE FUNCTION contract_fixed()',
        "CREATE FUNCTION contract_replaced() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.ended_at IS NULL AND NEW.ended_at IS NOT NULL AND NOT EXISTS (SELECT 1 FROM termination t WHERE t.contract_id = NEW.id AND t.confirmed_at IS NOT NULL) THEN RAISE EXCEPTION 'contract_replaced refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER contract_replaced BEFORE UPDATE OF ended_at ON contract FOR EACH ROW EXECUTE FUNCTION contract_replaced()',
        "CREATE FUNCTION posting_penalty() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'penalty' AND NEW.amount + (SELECT COALESCE(SUM(p.amount), 0) FROM posting p WHERE p.subject_id = NEW.subject_id AND p.act = 'penalty') > (SELECT COALESCE(MAX(c.amount * c.penalty_most / 10000), 0) FROM contract c WHERE c.project_id = NEW.subject_id AND c.ended_at IS NULL) THEN RAISE EXCEPTION 'posting_penalty refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_penalty BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_penalty()',
        "CREATE FUNCTION mending_by_another() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM contract c WHERE c.project_id = NEW.project_id AND c.contractor_id = NEW.contractor_id) OR NEW.amount > (SELECT COALESCE(MAX(a.balance), 0) FROM ledger_account a WHERE a.owner_id = NEW.project_id AND a.kind = 'retention') OR EXISTS (SELECT 1 FROM mending m JOIN payment_request r ON r.mending_id = m.id WHERE m.project_id = NEW.project_id AND m.defect_id = NEW.defect_id AND r.state NOT IN ('returned','reversed')) THEN RAISE EXCEPTION 'mending_by_another refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER mending_by_another BEFORE INSERT ON mending FOR EACH ROW EXECUTE FUNCTION mending_by_another()',
        "CREATE FUNCTION project_suspended_because() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'executing' AND NEW.state = 'suspended' AND NOT EXISTS (SELECT 1 FROM project_pause s WHERE s.project_id = NEW.id AND s.resumed_at IS NULL) THEN RAISE EXCEPTION 'project_suspended_because refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_suspended_because BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_suspended_because()',
        "CREATE FUNCTION project_resumed_because() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'suspended' AND NEW.state IN ('executing', 'procuring') AND EXISTS (SELECT 1 FROM project_pause s WHERE s.project_id = NEW.id AND s.resumed_at IS NULL) THEN RAISE EXCEPTION 'project_resumed_because refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_resumed_because BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_resumed_because()',
        "CREATE FUNCTION milestone_plan() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM contract c WHERE c.id = NEW.contract_id AND c.advance + NEW.amount + (SELECT COALESCE(SUM(m.amount), 0) FROM milestone m WHERE m.contract_id = c.id) > c.amount) THEN RAISE EXCEPTION 'milestone_plan refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER milestone_plan BEFORE INSERT ON milestone FOR EACH ROW EXECUTE FUNCTION milestone_plan()',
        "CREATE FUNCTION advance_owed_paid() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.amount > (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r JOIN contract c ON c.id = r.contract_id WHERE c.id = NEW.contract_id AND c.ended_at IS NOT NULL AND r.kind = 'advance' AND r.state = 'released') THEN RAISE EXCEPTION 'advance_owed_paid refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER advance_owed_paid BEFORE INSERT ON advance_owed FOR EACH ROW EXECUTE FUNCTION advance_owed_paid()',
        "CREATE FUNCTION payment_request_issuer() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (NEW.mending_id IS NULL AND NOT EXISTS (SELECT 1 FROM contract c JOIN contractor f ON f.id = c.contractor_id WHERE c.id = NEW.contract_id AND c.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) OR (NEW.mending_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM mending m JOIN contractor f ON f.id = m.contractor_id WHERE m.id = NEW.mending_id AND m.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) THEN RAISE EXCEPTION 'payment_request_issuer refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_issuer BEFORE INSERT ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_issuer()',
        "CREATE FUNCTION payment_request_last_part() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('advance','milestone') AND NOT EXISTS (SELECT 1 FROM acceptance a WHERE a.project_id = NEW.project_id AND a.confirmed_at IS NOT NULL) AND NOT EXISTS (SELECT 1 FROM termination t WHERE t.project_id = NEW.project_id AND t.carried AND t.contract_id IS NULL) AND EXISTS (SELECT 1 FROM contract c WHERE c.id = NEW.contract_id AND c.ended_at IS NULL AND c.penalty > 0 AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.contract_id = c.id AND r.state = 'released' AND r.kind IN ('advance','milestone')) > c.advance + (SELECT COALESCE(SUM(m.amount), 0) FROM milestone m WHERE m.contract_id = c.id) + (SELECT COALESCE(SUM(v.amount), 0) FROM variation v WHERE v.contract_id = c.id AND v.state = 'effective') - c.amount * c.penalty_most / 10000) THEN RAISE EXCEPTION 'payment_request_last_part refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_last_part BEFORE UPDATE OF state ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_last_part()',
        "CREATE FUNCTION project_start() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> 'approved' THEN RAISE EXCEPTION 'project_start refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_start BEFORE INSERT ON project FOR EACH ROW EXECUTE FUNCTION project_start()',
        "CREATE FUNCTION project_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'project_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER project_no_delete BEFORE DELETE ON project FOR EACH ROW EXECUTE FUNCTION project_no_delete()',
        "CREATE FUNCTION project_e1() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'procuring' AND NEW.state = 'contracted' AND NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'E1')) THEN RAISE EXCEPTION 'project_e1 refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_e1 BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_e1()',
        "CREATE FUNCTION project_e3() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'accepted' AND NEW.state = 'settling' AND NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'E3')) THEN RAISE EXCEPTION 'project_e3 refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_e3 BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_e3()',
        "CREATE FUNCTION project_weights() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'contracted' AND OLD.state <> NEW.state AND (SELECT COALESCE(SUM(m.weight), 0) FROM milestone m JOIN contract c ON c.id = m.contract_id WHERE c.project_id = NEW.id AND c.ended_at IS NULL) <> 100 THEN RAISE EXCEPTION 'project_weights refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_weights BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_weights()',
        "CREATE FUNCTION project_all_verified() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'acceptance' AND OLD.state = 'executing' AND EXISTS (SELECT 1 FROM milestone m JOIN contract c ON c.id = m.contract_id WHERE c.project_id = NEW.id AND c.ended_at IS NULL AND m.state <> 'verified') THEN RAISE EXCEPTION 'project_all_verified refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_all_verified BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_all_verified()',
        "CREATE FUNCTION project_handed_over() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'accepted' AND OLD.state <> NEW.state AND NOT EXISTS (SELECT 1 FROM acceptance a WHERE a.project_id = NEW.id AND a.confirmed_at IS NOT NULL AND a.maintainer IS NOT NULL AND a.number = (SELECT MAX(b.number) FROM acceptance b WHERE b.project_id = NEW.id)) THEN RAISE EXCEPTION 'project_handed_over refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_handed_over BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_handed_over()',
        "CREATE FUNCTION posting_commit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'commit' AND NOT EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.subject_id AND j.approved - NEW.amount = (SELECT COALESCE(SUM(p.amount), 0) FROM posting p WHERE p.subject_id = NEW.subject_id AND p.act = NEW.act)) THEN RAISE EXCEPTION 'posting_commit refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_commit BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_commit()',
        "CREATE FUNCTION posting_supplement() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'supplement' AND NOT EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.subject_id AND j.cap - j.approved - NEW.amount >= (SELECT COALESCE(SUM(p.amount), 0) FROM posting p WHERE p.subject_id = NEW.subject_id AND p.act = NEW.act)) THEN RAISE EXCEPTION 'posting_supplement refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_supplement BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_supplement()',
        "CREATE FUNCTION posting_urgent() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'commit' AND (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) = 'urgent_reserve' AND NOT EXISTS (SELECT 1 FROM project j JOIN proposal p ON p.id = j.proposal_id WHERE j.id = NEW.subject_id AND p.state IN ('urgent', 'ratified', 'not_ratified')) THEN RAISE EXCEPTION 'posting_urgent refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_urgent BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_urgent()',
        "CREATE FUNCTION supervisor_not_own() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id) THEN RAISE EXCEPTION 'supervisor_not_own refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_not_own BEFORE INSERT ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_not_own()',
        "CREATE FUNCTION supervisor_seat_not_own() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'serving' AND (EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id)) THEN RAISE EXCEPTION 'supervisor_seat_not_own refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_seat_not_own BEFORE UPDATE OF state ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_seat_not_own()',
        "CREATE FUNCTION supervisor_load() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'serving' AND OLD.state <> 'serving' AND (SELECT COUNT(*) FROM supervisor s JOIN project j ON j.id = s.project_id WHERE s.person_id = NEW.person_id AND s.state = 'serving' AND s.id <> NEW.id AND j.state NOT IN ('closed', 'closed_with_reservations', 'terminated')) >= (SELECT c.load FROM supervision c WHERE c.project_id = NEW.project_id) THEN RAISE EXCEPTION 'supervisor_load refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_load BEFORE UPDATE OF state ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_load()',
    ],
}
GUARDED = [
    ("resident_invitation_no_delete", "resident_invitation"),
    ("resident_invitation_once", "resident_invitation"),
    ("imported_project_no_delete", "imported_project"),
    ("imported_project_fixed", "imported_project"),
    ("project_imported", "project"),
    ("posting_opening", "posting"),
]
REPLACED = [
    ("contract_awarded", "contract"),
    ("posting_flow", "posting"),
    ("project_steps", "project"),
    ("project_resolved", "project"),
    ("place_no_delete", "place"),
    ("place_map_of_community", "place_map"),
    ("proposal_point_grid", "proposal_point"),
    ("impression_heard", "impression"),
    ("posting_struck", "posting"),
    ("contract_no_delete", "contract"),
    ("contract_fixed", "contract"),
    ("contract_replaced", "contract"),
    ("posting_penalty", "posting"),
    ("mending_by_another", "mending"),
    ("project_suspended_because", "project"),
    ("project_resumed_because", "project"),
    ("milestone_plan", "milestone"),
    ("advance_owed_paid", "advance_owed"),
    ("payment_request_issuer", "payment_request"),
    ("payment_request_last_part", "payment_request"),
    ("project_start", "project"),
    ("project_no_delete", "project"),
    ("project_e1", "project"),
    ("project_e3", "project"),
    ("project_weights", "project"),
    ("project_all_verified", "project"),
    ("project_handed_over", "project"),
    ("posting_commit", "posting"),
    ("posting_supplement", "posting"),
    ("posting_urgent", "posting"),
    ("supervisor_not_own", "supervisor"),
    ("supervisor_seat_not_own", "supervisor"),
    ("supervisor_load", "supervisor"),
]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER contract_awarded BEFORE INSERT ON contract WHEN NOT EXISTS (SELECT 1 FROM award a WHERE a.id = NEW.award_id AND a.project_id = NEW.project_id AND a.contractor_id = NEW.contractor_id AND a.cancelled_at IS NULL AND a.amount >= NEW.amount) BEGIN SELECT RAISE(ABORT, 'contract_awarded refused'); END",
        "CREATE TRIGGER posting_flow BEFORE INSERT ON posting WHEN (NEW.act || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.debit_id)) NOT IN ('open>grant>pool', 'open>pool>variation_reserve', 'open>pool>urgent_reserve', 'top_up>grant>pool', 'bring>brought>pool', 'reserve>pool>reserved', 'release>reserved>pool', 'overshoot>urgent_reserve>reserved', 'commit>reserved>committed', 'commit>pool>committed', 'commit>urgent_reserve>committed', 'contribute>contributed>committed', 'contract>committed>contracted', 'contract>committed>pool', 'contract>committed>contributed', 'supplement>variation_reserve>contracted', 'supplement>variation_reserve>committed', 'reduce>contracted>pool', 'reduce>contracted>contributed', 'replace>contracted>committed', 'pay>contracted>paid', 'pay>contracted>retention', 'reverse>paid>contracted', 'reverse>retention>contracted', 'reverse>paid>retention', 'penalty>contracted>pool', 'settle>contracted>pool', 'settle>committed>pool', 'settle>contracted>contributed', 'settle>committed>contributed', 'terminate>contracted>pool', 'terminate>committed>pool', 'terminate>contracted>contributed', 'terminate>committed>contributed', 'reclaim>paid>pool', 'reclaim>paid>contributed', 'release_retention>retention>paid', 'carry>pool>carried', 'carry>variation_reserve>carried', 'carry>urgent_reserve>carried', 'return>pool>returned', 'return>variation_reserve>returned', 'return>urgent_reserve>returned', 'strike>committed>contributed', 'strike>pool>paid', 'strike>contributed>paid', 'strike>returned>pool', 'strike>pool>grant') BEGIN SELECT RAISE(ABORT, 'posting_flow refused'); END",
        "CREATE TRIGGER project_steps BEFORE UPDATE OF state ON project WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('acceptance>accepted', 'acceptance>rectifying', 'acceptance>terminated', 'accepted>acceptance', 'accepted>rectifying', 'accepted>settling', 'approved>funded', 'contracted>executing', 'contracted>terminated', 'evaluating>closed', 'evaluating>closed_with_reservations', 'executing>acceptance', 'executing>procuring', 'executing>suspended', 'executing>terminated', 'funded>procuring', 'funded>terminated', 'procuring>contracted', 'procuring>terminated', 'rectifying>acceptance', 'rectifying>terminated', 'settled>evaluating', 'settling>acceptance', 'settling>rectifying', 'settling>settled', 'suspended>executing', 'suspended>procuring', 'suspended>terminated') BEGIN SELECT RAISE(ABORT, 'project_steps refused'); END",
        "CREATE TRIGGER project_resolved BEFORE UPDATE ON project WHEN NEW.approved <> OLD.approved OR NEW.cap <> OLD.cap OR NEW.proposal_id <> OLD.proposal_id BEGIN SELECT RAISE(ABORT, 'project_resolved refused'); END",
        "CREATE TRIGGER place_no_delete BEFORE DELETE ON place WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'place_no_delete refused'); END",
        "CREATE TRIGGER place_map_of_community BEFORE INSERT ON place_map WHEN NOT EXISTS (SELECT 1 FROM place p WHERE p.id = NEW.place_id AND p.level = 'community') BEGIN SELECT RAISE(ABORT, 'place_map_of_community refused'); END",
        "CREATE TRIGGER proposal_point_grid BEFORE INSERT ON proposal_point WHEN NEW.grid_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM place g JOIN place_map m ON m.place_id = g.parent_id WHERE g.id = NEW.grid_id AND g.level = 'grid' AND m.id = NEW.map_id) BEGIN SELECT RAISE(ABORT, 'proposal_point_grid refused'); END",
        "CREATE TRIGGER impression_heard BEFORE INSERT ON impression WHEN NOT EXISTS (SELECT 1 FROM project p WHERE p.id = NEW.project_id AND p.state IN ('acceptance','rectifying','accepted')) BEGIN SELECT RAISE(ABORT, 'impression_heard refused'); END",
        "CREATE TRIGGER posting_struck BEFORE INSERT ON posting WHEN NEW.act = 'strike' AND NOT EXISTS (SELECT 1 FROM posting p JOIN strike s ON s.cycle_id = p.cycle_id AND p.number BETWEEN s.number AND s.last_number JOIN posting f ON f.cycle_id = s.cycle_id AND f.number = s.number WHERE p.id = NEW.voucher_id AND s.confirmed AND ((f.act IN ('contribute', 'top_up') AND p.id = f.id) OR (f.act = 'reclaim' AND p.act IN ('reclaim', 'return') AND p.at = f.at)) AND p.subject_id = NEW.subject_id AND p.amount = NEW.amount AND p.debit_id = NEW.credit_id AND p.credit_id = NEW.debit_id AND NOT EXISTS (SELECT 1 FROM bank_match m WHERE m.posting_id = p.id AND m.undone_at IS NULL) AND NOT EXISTS (SELECT 1 FROM ordered_payment o WHERE p.act = 'reclaim' AND o.refund_id = p.voucher_id AND o.dropped_at IS NULL) AND NOT EXISTS (SELECT 1 FROM posting l WHERE p.act = 'contribute' AND l.subject_id = p.subject_id AND l.id > p.id AND l.act IN ('contract', 'reduce', 'settle', 'terminate'))) BEGIN SELECT RAISE(ABORT, 'posting_struck refused'); END",
        "CREATE TRIGGER contract_no_delete BEFORE DELETE ON contract WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'contract_no_delete refused'); END",
        "CREATE TRIGGER contract_fixed BEFORE UPDATE ON contract WHEN OLD.ended_at IS NOT NULL OR NEW.amount <> OLD.amount OR NEW.advance <> OLD.advance OR NEW.retention <> OLD.retention OR NEW.penalty <> OLD.penalty OR NEW.penalty_most <> OLD.penalty_most OR NEW.contractor_id <> OLD.contractor_id OR COALESCE(NEW.planned_on, NEW.ends_on) <> COALESCE(OLD.planned_on, OLD.ends_on) BEGIN SELECT RAISE(ABORT, 'contract_fixed refused'); END",
        "CREATE TRIGGER contract_replaced BEFORE UPDATE OF ended_at ON contract WHEN OLD.ended_at IS NULL AND NEW.ended_at IS NOT NULL AND NOT EXISTS (SELECT 1 FROM termination t WHERE t.contract_id = NEW.id AND t.confirmed_at IS NOT NULL) BEGIN SELECT RAISE(ABORT, 'contract_replaced refused'); END",
        "CREATE TRIGGER posting_penalty BEFORE INSERT ON posting WHEN NEW.act = 'penalty' AND NEW.amount + (SELECT COALESCE(SUM(p.amount), 0) FROM posting p WHERE p.subject_id = NEW.subject_id AND p.act = 'penalty') > (SELECT COALESCE(MAX(c.amount * c.penalty_most / 10000), 0) FROM contract c WHERE c.project_id = NEW.subject_id AND c.ended_at IS NULL) BEGIN SELECT RAISE(ABORT, 'posting_penalty refused'); END",
        "CREATE TRIGGER mending_by_another BEFORE INSERT ON mending WHEN EXISTS (SELECT 1 FROM contract c WHERE c.project_id = NEW.project_id AND c.contractor_id = NEW.contractor_id) OR NEW.amount > (SELECT COALESCE(MAX(a.balance), 0) FROM ledger_account a WHERE a.owner_id = NEW.project_id AND a.kind = 'retention') OR EXISTS (SELECT 1 FROM mending m JOIN payment_request r ON r.mending_id = m.id WHERE m.project_id = NEW.project_id AND m.defect_id = NEW.defect_id AND r.state NOT IN ('returned','reversed')) BEGIN SELECT RAISE(ABORT, 'mending_by_another refused'); END",
        "CREATE TRIGGER project_suspended_because BEFORE UPDATE OF state ON project WHEN OLD.state = 'executing' AND NEW.state = 'suspended' AND NOT EXISTS (SELECT 1 FROM project_pause s WHERE s.project_id = NEW.id AND s.resumed_at IS NULL) BEGIN SELECT RAISE(ABORT, 'project_suspended_because refused'); END",
        "CREATE TRIGGER project_resumed_because BEFORE UPDATE OF state ON project WHEN OLD.state = 'suspended' AND NEW.state IN ('executing', 'procuring') AND EXISTS (SELECT 1 FROM project_pause s WHERE s.project_id = NEW.id AND s.resumed_at IS NULL) BEGIN SELECT RAISE(ABORT, 'project_resumed_because refused'); END",
        "CREATE TRIGGER milestone_plan BEFORE INSERT ON milestone WHEN EXISTS (SELECT 1 FROM contract c WHERE c.id = NEW.contract_id AND c.advance + NEW.amount + (SELECT COALESCE(SUM(m.amount), 0) FROM milestone m WHERE m.contract_id = c.id) > c.amount) BEGIN SELECT RAISE(ABORT, 'milestone_plan refused'); END",
        "CREATE TRIGGER advance_owed_paid BEFORE INSERT ON advance_owed WHEN NEW.amount > (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r JOIN contract c ON c.id = r.contract_id WHERE c.id = NEW.contract_id AND c.ended_at IS NOT NULL AND r.kind = 'advance' AND r.state = 'released') BEGIN SELECT RAISE(ABORT, 'advance_owed_paid refused'); END",
        "CREATE TRIGGER payment_request_issuer BEFORE INSERT ON payment_request WHEN (NEW.mending_id IS NULL AND NOT EXISTS (SELECT 1 FROM contract c JOIN contractor f ON f.id = c.contractor_id WHERE c.id = NEW.contract_id AND c.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) OR (NEW.mending_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM mending m JOIN contractor f ON f.id = m.contractor_id WHERE m.id = NEW.mending_id AND m.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) BEGIN SELECT RAISE(ABORT, 'payment_request_issuer refused'); END",
        "CREATE TRIGGER payment_request_last_part BEFORE UPDATE OF state ON payment_request WHEN NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('advance','milestone') AND NOT EXISTS (SELECT 1 FROM acceptance a WHERE a.project_id = NEW.project_id AND a.confirmed_at IS NOT NULL) AND NOT EXISTS (SELECT 1 FROM termination t WHERE t.project_id = NEW.project_id AND t.carried AND t.contract_id IS NULL) AND EXISTS (SELECT 1 FROM contract c WHERE c.id = NEW.contract_id AND c.ended_at IS NULL AND c.penalty > 0 AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.contract_id = c.id AND r.state = 'released' AND r.kind IN ('advance','milestone')) > c.advance + (SELECT COALESCE(SUM(m.amount), 0) FROM milestone m WHERE m.contract_id = c.id) + (SELECT COALESCE(SUM(v.amount), 0) FROM variation v WHERE v.contract_id = c.id AND v.state = 'effective') - c.amount * c.penalty_most / 10000) BEGIN SELECT RAISE(ABORT, 'payment_request_last_part refused'); END",
        "CREATE TRIGGER project_start BEFORE INSERT ON project WHEN NEW.state <> 'approved' BEGIN SELECT RAISE(ABORT, 'project_start refused'); END",
        "CREATE TRIGGER project_no_delete BEFORE DELETE ON project WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'project_no_delete refused'); END",
        "CREATE TRIGGER project_e1 BEFORE UPDATE OF state ON project WHEN OLD.state = 'procuring' AND NEW.state = 'contracted' AND NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'E1')) BEGIN SELECT RAISE(ABORT, 'project_e1 refused'); END",
        "CREATE TRIGGER project_e3 BEFORE UPDATE OF state ON project WHEN OLD.state = 'accepted' AND NEW.state = 'settling' AND NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'E3')) BEGIN SELECT RAISE(ABORT, 'project_e3 refused'); END",
        "CREATE TRIGGER project_weights BEFORE UPDATE OF state ON project WHEN NEW.state = 'contracted' AND OLD.state <> NEW.state AND (SELECT COALESCE(SUM(m.weight), 0) FROM milestone m JOIN contract c ON c.id = m.contract_id WHERE c.project_id = NEW.id AND c.ended_at IS NULL) <> 100 BEGIN SELECT RAISE(ABORT, 'project_weights refused'); END",
        "CREATE TRIGGER project_all_verified BEFORE UPDATE OF state ON project WHEN NEW.state = 'acceptance' AND OLD.state = 'executing' AND EXISTS (SELECT 1 FROM milestone m JOIN contract c ON c.id = m.contract_id WHERE c.project_id = NEW.id AND c.ended_at IS NULL AND m.state <> 'verified') BEGIN SELECT RAISE(ABORT, 'project_all_verified refused'); END",
        "CREATE TRIGGER project_handed_over BEFORE UPDATE OF state ON project WHEN NEW.state = 'accepted' AND OLD.state <> NEW.state AND NOT EXISTS (SELECT 1 FROM acceptance a WHERE a.project_id = NEW.id AND a.confirmed_at IS NOT NULL AND a.maintainer IS NOT NULL AND a.number = (SELECT MAX(b.number) FROM acceptance b WHERE b.project_id = NEW.id)) BEGIN SELECT RAISE(ABORT, 'project_handed_over refused'); END",
        "CREATE TRIGGER posting_commit BEFORE INSERT ON posting WHEN NEW.act = 'commit' AND NOT EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.subject_id AND j.approved - NEW.amount = (SELECT COALESCE(SUM(p.amount), 0) FROM posting p WHERE p.subject_id = NEW.subject_id AND p.act = NEW.act)) BEGIN SELECT RAISE(ABORT, 'posting_commit refused'); END",
        "CREATE TRIGGER posting_supplement BEFORE INSERT ON posting WHEN NEW.act = 'supplement' AND NOT EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.subject_id AND j.cap - j.approved - NEW.amount >= (SELECT COALESCE(SUM(p.amount), 0) FROM posting p WHERE p.subject_id = NEW.subject_id AND p.act = NEW.act)) BEGIN SELECT RAISE(ABORT, 'posting_supplement refused'); END",
        "CREATE TRIGGER posting_urgent BEFORE INSERT ON posting WHEN NEW.act = 'commit' AND (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) = 'urgent_reserve' AND NOT EXISTS (SELECT 1 FROM project j JOIN proposal p ON p.id = j.proposal_id WHERE j.id = NEW.subject_id AND p.state IN ('urgent', 'ratified', 'not_ratified')) BEGIN SELECT RAISE(ABORT, 'posting_urgent refused'); END",
        "CREATE TRIGGER supervisor_not_own BEFORE INSERT ON supervisor WHEN EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id) BEGIN SELECT RAISE(ABORT, 'supervisor_not_own refused'); END",
        "CREATE TRIGGER supervisor_seat_not_own BEFORE UPDATE OF state ON supervisor WHEN NEW.state = 'serving' AND (EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id)) BEGIN SELECT RAISE(ABORT, 'supervisor_seat_not_own refused'); END",
        "CREATE TRIGGER supervisor_load BEFORE UPDATE OF state ON supervisor WHEN NEW.state = 'serving' AND OLD.state <> 'serving' AND (SELECT COUNT(*) FROM supervisor s JOIN project j ON j.id = s.project_id WHERE s.person_id = NEW.person_id AND s.state = 'serving' AND s.id <> NEW.id AND j.state NOT IN ('closed', 'closed_with_reservations', 'terminated')) >= (SELECT c.load FROM supervision c WHERE c.project_id = NEW.project_id) BEGIN SELECT RAISE(ABORT, 'supervisor_load refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION contract_awarded() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM award a WHERE a.id = NEW.award_id AND a.project_id = NEW.project_id AND a.contractor_id = NEW.contractor_id AND a.cancelled_at IS NULL AND a.amount >= NEW.amount) THEN RAISE EXCEPTION 'contract_awarded refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER contract_awarded BEFORE INSERT ON contract FOR EACH ROW EXECUTE FUNCTION contract_awarded()',
        "CREATE FUNCTION posting_flow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (NEW.act || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.debit_id)) NOT IN ('open>grant>pool', 'open>pool>variation_reserve', 'open>pool>urgent_reserve', 'top_up>grant>pool', 'bring>brought>pool', 'reserve>pool>reserved', 'release>reserved>pool', 'overshoot>urgent_reserve>reserved', 'commit>reserved>committed', 'commit>pool>committed', 'commit>urgent_reserve>committed', 'contribute>contributed>committed', 'contract>committed>contracted', 'contract>committed>pool', 'contract>committed>contributed', 'supplement>variation_reserve>contracted', 'supplement>variation_reserve>committed', 'reduce>contracted>pool', 'reduce>contracted>contributed', 'replace>contracted>committed', 'pay>contracted>paid', 'pay>contracted>retention', 'reverse>paid>contracted', 'reverse>retention>contracted', 'reverse>paid>retention', 'penalty>contracted>pool', 'settle>contracted>pool', 'settle>committed>pool', 'settle>contracted>contributed', 'settle>committed>contributed', 'terminate>contracted>pool', 'terminate>committed>pool', 'terminate>contracted>contributed', 'terminate>committed>contributed', 'reclaim>paid>pool', 'reclaim>paid>contributed', 'release_retention>retention>paid', 'carry>pool>carried', 'carry>variation_reserve>carried', 'carry>urgent_reserve>carried', 'return>pool>returned', 'return>variation_reserve>returned', 'return>urgent_reserve>returned', 'strike>committed>contributed', 'strike>pool>paid', 'strike>contributed>paid', 'strike>returned>pool', 'strike>pool>grant') THEN RAISE EXCEPTION 'posting_flow refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_flow BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_flow()',
        "CREATE FUNCTION project_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('acceptance>accepted', 'acceptance>rectifying', 'acceptance>terminated', 'accepted>acceptance', 'accepted>rectifying', 'accepted>settling', 'approved>funded', 'contracted>executing', 'contracted>terminated', 'evaluating>closed', 'evaluating>closed_with_reservations', 'executing>acceptance', 'executing>procuring', 'executing>suspended', 'executing>terminated', 'funded>procuring', 'funded>terminated', 'procuring>contracted', 'procuring>terminated', 'rectifying>acceptance', 'rectifying>terminated', 'settled>evaluating', 'settling>acceptance', 'settling>rectifying', 'settling>settled', 'suspended>executing', 'suspended>procuring', 'suspended>terminated') THEN RAISE EXCEPTION 'project_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_steps BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_steps()',
        "CREATE FUNCTION project_resolved() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.approved <> OLD.approved OR NEW.cap <> OLD.cap OR NEW.proposal_id <> OLD.proposal_id THEN RAISE EXCEPTION 'project_resolved refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_resolved BEFORE UPDATE ON project FOR EACH ROW EXECUTE FUNCTION project_resolved()',
        "CREATE FUNCTION place_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'place_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER place_no_delete BEFORE DELETE ON place FOR EACH ROW EXECUTE FUNCTION place_no_delete()',
        "CREATE FUNCTION place_map_of_community() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM place p WHERE p.id = NEW.place_id AND p.level = 'community') THEN RAISE EXCEPTION 'place_map_of_community refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER place_map_of_community BEFORE INSERT ON place_map FOR EACH ROW EXECUTE FUNCTION place_map_of_community()',
        "CREATE FUNCTION proposal_point_grid() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.grid_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM place g JOIN place_map m ON m.place_id = g.parent_id WHERE g.id = NEW.grid_id AND g.level = 'grid' AND m.id = NEW.map_id) THEN RAISE EXCEPTION 'proposal_point_grid refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER proposal_point_grid BEFORE INSERT ON proposal_point FOR EACH ROW EXECUTE FUNCTION proposal_point_grid()',
        "CREATE FUNCTION impression_heard() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM project p WHERE p.id = NEW.project_id AND p.state IN ('acceptance','rectifying','accepted')) THEN RAISE EXCEPTION 'impression_heard refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER impression_heard BEFORE INSERT ON impression FOR EACH ROW EXECUTE FUNCTION impression_heard()',
        "CREATE FUNCTION posting_struck() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'strike' AND NOT EXISTS (SELECT 1 FROM posting p JOIN strike s ON s.cycle_id = p.cycle_id AND p.number BETWEEN s.number AND s.last_number JOIN posting f ON f.cycle_id = s.cycle_id AND f.number = s.number WHERE p.id = NEW.voucher_id AND s.confirmed AND ((f.act IN ('contribute', 'top_up') AND p.id = f.id) OR (f.act = 'reclaim' AND p.act IN ('reclaim', 'return') AND p.at = f.at)) AND p.subject_id = NEW.subject_id AND p.amount = NEW.amount AND p.debit_id = NEW.credit_id AND p.credit_id = NEW.debit_id AND NOT EXISTS (SELECT 1 FROM bank_match m WHERE m.posting_id = p.id AND m.undone_at IS NULL) AND NOT EXISTS (SELECT 1 FROM ordered_payment o WHERE p.act = 'reclaim' AND o.refund_id = p.voucher_id AND o.dropped_at IS NULL) AND NOT EXISTS (SELECT 1 FROM posting l WHERE p.act = 'contribute' AND l.subject_id = p.subject_id AND l.id > p.id AND l.act IN ('contract', 'reduce', 'settle', 'terminate'))) THEN RAISE EXCEPTION 'posting_struck refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_struck BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_struck()',
        "CREATE FUNCTION contract_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'contract_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER contract_no_delete BEFORE DELETE ON contract FOR EACH ROW EXECUTE FUNCTION contract_no_delete()',
        "CREATE FUNCTION contract_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.ended_at IS NOT NULL OR NEW.amount <> OLD.amount OR NEW.advance <> OLD.advance OR NEW.retention <> OLD.retention OR NEW.penalty <> OLD.penalty OR NEW.penalty_most <> OLD.penalty_most OR NEW.contractor_id <> OLD.contractor_id OR COALESCE(NEW.planned_on, NEW.ends_on) <> COALESCE(OLD.planned_on, OLD.ends_on) THEN RAISE EXCEPTION 'contract_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER contract_fixed BEFORE UPDATE ON contract FOR EACH ROW EXECUTE FUNCTION contract_fixed()',
        "CREATE FUNCTION contract_replaced() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.ended_at IS NULL AND NEW.ended_at IS NOT NULL AND NOT EXISTS (SELECT 1 FROM termination t WHERE t.contract_id = NEW.id AND t.confirmed_at IS NOT NULL) THEN RAISE EXCEPTION 'contract_replaced refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER contract_replaced BEFORE UPDATE OF ended_at ON contract FOR EACH ROW EXECUTE FUNCTION contract_replaced()',
        "CREATE FUNCTION posting_penalty() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'penalty' AND NEW.amount + (SELECT COALESCE(SUM(p.amount), 0) FROM posting p WHERE p.subject_id = NEW.subject_id AND p.act = 'penalty') > (SELECT COALESCE(MAX(c.amount * c.penalty_most / 10000), 0) FROM contract c WHERE c.project_id = NEW.subject_id AND c.ended_at IS NULL) THEN RAISE EXCEPTION 'posting_penalty refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_penalty BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_penalty()',
        "CREATE FUNCTION mending_by_another() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM contract c WHERE c.project_id = NEW.project_id AND c.contractor_id = NEW.contractor_id) OR NEW.amount > (SELECT COALESCE(MAX(a.balance), 0) FROM ledger_account a WHERE a.owner_id = NEW.project_id AND a.kind = 'retention') OR EXISTS (SELECT 1 FROM mending m JOIN payment_request r ON r.mending_id = m.id WHERE m.project_id = NEW.project_id AND m.defect_id = NEW.defect_id AND r.state NOT IN ('returned','reversed')) THEN RAISE EXCEPTION 'mending_by_another refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER mending_by_another BEFORE INSERT ON mending FOR EACH ROW EXECUTE FUNCTION mending_by_another()',
        "CREATE FUNCTION project_suspended_because() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'executing' AND NEW.state = 'suspended' AND NOT EXISTS (SELECT 1 FROM project_pause s WHERE s.project_id = NEW.id AND s.resumed_at IS NULL) THEN RAISE EXCEPTION 'project_suspended_because refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_suspended_because BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_suspended_because()',
        "CREATE FUNCTION project_resumed_because() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'suspended' AND NEW.state IN ('executing', 'procuring') AND EXISTS (SELECT 1 FROM project_pause s WHERE s.project_id = NEW.id AND s.resumed_at IS NULL) THEN RAISE EXCEPTION 'project_resumed_because refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_resumed_because BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_resumed_because()',
        "CREATE FUNCTION milestone_plan() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM contract c WHERE c.id = NEW.contract_id AND c.advance + NEW.amount + (SELECT COALESCE(SUM(m.amount), 0) FROM milestone m WHERE m.contract_id = c.id) > c.amount) THEN RAISE EXCEPTION 'milestone_plan refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER milestone_plan BEFORE INSERT ON milestone FOR EACH ROW EXECUTE FUNCTION milestone_plan()',
        "CREATE FUNCTION advance_owed_paid() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.amount > (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r JOIN contract c ON c.id = r.contract_id WHERE c.id = NEW.contract_id AND c.ended_at IS NOT NULL AND r.kind = 'advance' AND r.state = 'released') THEN RAISE EXCEPTION 'advance_owed_paid refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER advance_owed_paid BEFORE INSERT ON advance_owed FOR EACH ROW EXECUTE FUNCTION advance_owed_paid()',
        "CREATE FUNCTION payment_request_issuer() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (NEW.mending_id IS NULL AND NOT EXISTS (SELECT 1 FROM contract c JOIN contractor f ON f.id = c.contractor_id WHERE c.id = NEW.contract_id AND c.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) OR (NEW.mending_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM mending m JOIN contractor f ON f.id = m.contractor_id WHERE m.id = NEW.mending_id AND m.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) THEN RAISE EXCEPTION 'payment_request_issuer refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_issuer BEFORE INSERT ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_issuer()',
        "CREATE FUNCTION payment_request_last_part() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('advance','milestone') AND NOT EXISTS (SELECT 1 FROM acceptance a WHERE a.project_id = NEW.project_id AND a.confirmed_at IS NOT NULL) AND NOT EXISTS (SELECT 1 FROM termination t WHERE t.project_id = NEW.project_id AND t.carried AND t.contract_id IS NULL) AND EXISTS (SELECT 1 FROM contract c WHERE c.id = NEW.contract_id AND c.ended_at IS NULL AND c.penalty > 0 AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.contract_id = c.id AND r.state = 'released' AND r.kind IN ('advance','milestone')) > c.advance + (SELECT COALESCE(SUM(m.amount), 0) FROM milestone m WHERE m.contract_id = c.id) + (SELECT COALESCE(SUM(v.amount), 0) FROM variation v WHERE v.contract_id = c.id AND v.state = 'effective') - c.amount * c.penalty_most / 10000) THEN RAISE EXCEPTION 'payment_request_last_part refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_last_part BEFORE UPDATE OF state ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_last_part()',
        "CREATE FUNCTION project_start() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> 'approved' THEN RAISE EXCEPTION 'project_start refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_start BEFORE INSERT ON project FOR EACH ROW EXECUTE FUNCTION project_start()',
        "CREATE FUNCTION project_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'project_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER project_no_delete BEFORE DELETE ON project FOR EACH ROW EXECUTE FUNCTION project_no_delete()',
        "CREATE FUNCTION project_e1() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'procuring' AND NEW.state = 'contracted' AND NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'E1')) THEN RAISE EXCEPTION 'project_e1 refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_e1 BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_e1()',
        "CREATE FUNCTION project_e3() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'accepted' AND NEW.state = 'settling' AND NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL AND r.notice_id = (SELECT MAX(n.id) FROM notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = 'E3')) THEN RAISE EXCEPTION 'project_e3 refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_e3 BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_e3()',
        "CREATE FUNCTION project_weights() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'contracted' AND OLD.state <> NEW.state AND (SELECT COALESCE(SUM(m.weight), 0) FROM milestone m JOIN contract c ON c.id = m.contract_id WHERE c.project_id = NEW.id AND c.ended_at IS NULL) <> 100 THEN RAISE EXCEPTION 'project_weights refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_weights BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_weights()',
        "CREATE FUNCTION project_all_verified() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'acceptance' AND OLD.state = 'executing' AND EXISTS (SELECT 1 FROM milestone m JOIN contract c ON c.id = m.contract_id WHERE c.project_id = NEW.id AND c.ended_at IS NULL AND m.state <> 'verified') THEN RAISE EXCEPTION 'project_all_verified refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_all_verified BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_all_verified()',
        "CREATE FUNCTION project_handed_over() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'accepted' AND OLD.state <> NEW.state AND NOT EXISTS (SELECT 1 FROM acceptance a WHERE a.project_id = NEW.id AND a.confirmed_at IS NOT NULL AND a.maintainer IS NOT NULL AND a.number = (SELECT MAX(b.number) FROM acceptance b WHERE b.project_id = NEW.id)) THEN RAISE EXCEPTION 'project_handed_over refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_handed_over BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_handed_over()',
        "CREATE FUNCTION posting_commit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'commit' AND NOT EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.subject_id AND j.approved - NEW.amount = (SELECT COALESCE(SUM(p.amount), 0) FROM posting p WHERE p.subject_id = NEW.subject_id AND p.act = NEW.act)) THEN RAISE EXCEPTION 'posting_commit refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_commit BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_commit()',
        "CREATE FUNCTION posting_supplement() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'supplement' AND NOT EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.subject_id AND j.cap - j.approved - NEW.amount >= (SELECT COALESCE(SUM(p.amount), 0) FROM posting p WHERE p.subject_id = NEW.subject_id AND p.act = NEW.act)) THEN RAISE EXCEPTION 'posting_supplement refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_supplement BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_supplement()',
        "CREATE FUNCTION posting_urgent() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'commit' AND (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) = 'urgent_reserve' AND NOT EXISTS (SELECT 1 FROM project j JOIN proposal p ON p.id = j.proposal_id WHERE j.id = NEW.subject_id AND p.state IN ('urgent', 'ratified', 'not_ratified')) THEN RAISE EXCEPTION 'posting_urgent refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_urgent BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_urgent()',
        "CREATE FUNCTION supervisor_not_own() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id) THEN RAISE EXCEPTION 'supervisor_not_own refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_not_own BEFORE INSERT ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_not_own()',
        "CREATE FUNCTION supervisor_seat_not_own() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'serving' AND (EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.project_id AND j.author_id = NEW.person_id) OR EXISTS (SELECT 1 FROM award a JOIN contractor k ON k.id = a.contractor_id WHERE a.project_id = NEW.project_id AND a.cancelled_at IS NULL AND k.person_id = NEW.person_id)) THEN RAISE EXCEPTION 'supervisor_seat_not_own refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_seat_not_own BEFORE UPDATE OF state ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_seat_not_own()',
        "CREATE FUNCTION supervisor_load() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'serving' AND OLD.state <> 'serving' AND (SELECT COUNT(*) FROM supervisor s JOIN project j ON j.id = s.project_id WHERE s.person_id = NEW.person_id AND s.state = 'serving' AND s.id <> NEW.id AND j.state NOT IN ('closed', 'closed_with_reservations', 'terminated')) >= (SELECT c.load FROM supervision c WHERE c.project_id = NEW.project_id) THEN RAISE EXCEPTION 'supervisor_load refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_load BEFORE UPDATE OF state ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_load()',
    ],
}
LATER: list[tuple[str, str, str, list[str], list[str]]] = [

]


def upgrade() -> None:
    """To this revision."""
    drop(REPLACED)
    # ### commands auto generated by Alembic - please adjust! ###
    op.create_table('resident_invitation',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('place_id', sa.Integer(), nullable=False),
    sa.Column('mac', sa.LargeBinary(), nullable=False),
    sa.Column('issued_by', sa.Integer(), nullable=False),
    sa.Column('issued_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('expires_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('used_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('revoked_at', sa.DateTime(timezone=True), nullable=True),
    sa.ForeignKeyConstraint(['issued_by'], ['person.id'], name=op.f('fk_resident_invitation_issued_by')),
    sa.ForeignKeyConstraint(['place_id'], ['place.id'], name=op.f('fk_resident_invitation_place_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_resident_invitation')),
    sa.UniqueConstraint('mac', name=op.f('uq_resident_invitation_mac'))
    )
    with op.batch_alter_table('resident_invitation', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_resident_invitation_place_id'), ['place_id'], unique=False)

    op.create_table('imported_project',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('code', sa.Text(), nullable=False),
    sa.Column('key', sa.Text(), nullable=False),
    sa.Column('place_id', sa.Integer(), nullable=False),
    sa.Column('path', sa.Text(), nullable=False),
    sa.Column('year', sa.Integer(), nullable=False),
    sa.Column('batch', sa.Text(), nullable=False),
    sa.Column('title', sa.Text(), nullable=False),
    sa.Column('kind', sa.Text(), nullable=False),
    sa.Column('stage', sa.Text(), nullable=False),
    sa.Column('budget', sa.BigInteger(), nullable=False),
    sa.Column('contracted', sa.BigInteger(), nullable=True),
    sa.Column('paid', sa.BigInteger(), nullable=True),
    sa.Column('contractor', sa.Text(), nullable=False),
    sa.Column('location', sa.Text(), nullable=False),
    sa.Column('approved_on', sa.Date(), nullable=True),
    sa.Column('finished_on', sa.Date(), nullable=True),
    sa.Column('imported_by', sa.Integer(), nullable=True),
    sa.Column('imported_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('prepared_by', sa.Integer(), nullable=True),
    sa.Column('confirmed_by', sa.Integer(), nullable=True),
    sa.Column('confirmed_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('withdrawn_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('project_id', sa.Integer(), nullable=True),
    sa.CheckConstraint('budget > 0 AND contracted >= 0 AND paid >= 0', name=op.f('ck_imported_project_money')),
    sa.CheckConstraint('confirmed_by <> imported_by AND confirmed_by <> prepared_by', name=op.f('ck_imported_project_two_people')),
    sa.CheckConstraint('project_id IS NULL OR (confirmed_by IS NOT NULL AND withdrawn_at IS NULL)', name=op.f('ck_imported_project_confirmed')),
    sa.ForeignKeyConstraint(['confirmed_by'], ['person.id'], name=op.f('fk_imported_project_confirmed_by')),
    sa.ForeignKeyConstraint(['imported_by'], ['person.id'], name=op.f('fk_imported_project_imported_by')),
    sa.ForeignKeyConstraint(['place_id'], ['place.id'], name=op.f('fk_imported_project_place_id')),
    sa.ForeignKeyConstraint(['prepared_by'], ['person.id'], name=op.f('fk_imported_project_prepared_by')),
    sa.ForeignKeyConstraint(['project_id'], ['project.id'], name=op.f('fk_imported_project_project_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_imported_project')),
    sa.UniqueConstraint('code', name=op.f('uq_imported_project_code')),
    sa.UniqueConstraint('project_id', name=op.f('uq_imported_project_project_id'))
    )
    with op.batch_alter_table('imported_project', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_imported_project_place_id'), ['place_id'], unique=False)
        batch_op.create_index('uq_imported_project_key', ['place_id', 'key'], unique=True, sqlite_where=sa.text('withdrawn_at IS NULL'), postgresql_where=sa.text('withdrawn_at IS NULL'))

    with op.batch_alter_table('contract', schema=None) as batch_op:
        batch_op.alter_column('award_id',
               existing_type=sa.INTEGER(),
               nullable=True)

    with op.batch_alter_table('place', schema=None) as batch_op:
        batch_op.add_column(sa.Column('unused_features', sa.Text(), server_default='', nullable=False))
        batch_op.add_column(sa.Column('needs_id_number', sa.Boolean(), server_default=sa.true(), nullable=False))
        batch_op.add_column(sa.Column('preset', sa.Text(), server_default='', nullable=False))
        batch_op.add_column(sa.Column('first_budget', sa.BigInteger(), nullable=True))

    with op.batch_alter_table('project', schema=None) as batch_op:
        batch_op.alter_column('proposal_id',
               existing_type=sa.INTEGER(),
               nullable=True)
        batch_op.alter_column('author_id',
               existing_type=sa.INTEGER(),
               nullable=True)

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
    with op.batch_alter_table('project', schema=None) as batch_op:
        batch_op.alter_column('author_id',
               existing_type=sa.INTEGER(),
               nullable=False)
        batch_op.alter_column('proposal_id',
               existing_type=sa.INTEGER(),
               nullable=False)

    with op.batch_alter_table('place', schema=None) as batch_op:
        batch_op.drop_column('first_budget')
        batch_op.drop_column('preset')
        batch_op.drop_column('needs_id_number')
        batch_op.drop_column('unused_features')

    with op.batch_alter_table('contract', schema=None) as batch_op:
        batch_op.alter_column('award_id',
               existing_type=sa.INTEGER(),
               nullable=False)

    with op.batch_alter_table('imported_project', schema=None) as batch_op:
        batch_op.drop_index('uq_imported_project_key', sqlite_where=sa.text('withdrawn_at IS NULL'), postgresql_where=sa.text('withdrawn_at IS NULL'))
        batch_op.drop_index(batch_op.f('ix_imported_project_place_id'))

    op.drop_table('imported_project')
    with op.batch_alter_table('resident_invitation', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_resident_invitation_place_id'))

    op.drop_table('resident_invitation')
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
