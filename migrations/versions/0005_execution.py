"""Projects carried out by rule: what was agreed, quoted, shown, accepted and answered so far is carried over."""

from __future__ import annotations

import json
import secrets
from datetime import UTC, date, datetime, timedelta
from typing import Any
from unicodedata import normalize
from zoneinfo import ZoneInfo

import sqlalchemy as sa
from alembic import op

revision = "0005"
down_revision = "0004"
branch_labels = None
depends_on = None

GUARDS = {
    "sqlite": [
        "CREATE TRIGGER closing_no_update BEFORE UPDATE ON closing WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'closing_no_update refused'); END",
        "CREATE TRIGGER closing_no_delete BEFORE DELETE ON closing WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'closing_no_delete refused'); END",
        "CREATE TRIGGER posting_closed BEFORE INSERT ON posting WHEN EXISTS (SELECT 1 FROM closing c WHERE c.cycle_id = NEW.cycle_id AND NEW.at < c.ends_at) BEGIN SELECT RAISE(ABORT, 'posting_closed refused'); END",
        "CREATE TRIGGER posting_brought BEFORE INSERT ON posting WHEN NEW.act = 'bring' AND (EXISTS (SELECT 1 FROM posting p WHERE p.act = 'bring' AND p.voucher_id = NEW.voucher_id) OR NOT EXISTS (SELECT 1 FROM ledger_account a JOIN cycle c ON c.id = a.cycle_id JOIN subject s ON s.id = c.id JOIN cycle n ON n.id = NEW.cycle_id JOIN subject t ON t.id = n.id WHERE a.cycle_id = NEW.voucher_id AND a.kind = 'carried' AND a.balance = NEW.amount AND t.place_id = s.place_id AND n.year > c.year)) BEGIN SELECT RAISE(ABORT, 'posting_brought refused'); END",
        "CREATE TRIGGER money_freeze_steps BEFORE UPDATE OF state ON money_freeze WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('asked>declined', 'asked>frozen', 'frozen>thaw_asked', 'thaw_asked>frozen', 'thaw_asked>thawed') BEGIN SELECT RAISE(ABORT, 'money_freeze_steps refused'); END",
        "CREATE TRIGGER money_freeze_start BEFORE INSERT ON money_freeze WHEN NEW.state <> 'asked' BEGIN SELECT RAISE(ABORT, 'money_freeze_start refused'); END",
        "CREATE TRIGGER money_freeze_no_delete BEFORE DELETE ON money_freeze WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'money_freeze_no_delete refused'); END",
        "CREATE TRIGGER money_freeze_fixed BEFORE UPDATE ON money_freeze WHEN OLD.state IN ('declined','thawed') OR NEW.owner_id <> OLD.owner_id OR NEW.cycle_id <> OLD.cycle_id OR NEW.ground <> OLD.ground OR NEW.document <> OLD.document OR NEW.asked_by <> OLD.asked_by OR NEW.confirmed_by <> OLD.confirmed_by BEGIN SELECT RAISE(ABORT, 'money_freeze_fixed refused'); END",
        "CREATE TRIGGER posting_frozen BEFORE INSERT ON posting WHEN EXISTS (SELECT 1 FROM ledger_account a JOIN money_freeze f ON f.owner_id IN (a.owner_id, a.cycle_id) WHERE a.id = NEW.credit_id AND f.state IN ('frozen','thaw_asked') AND a.kind NOT IN ('brought','contributed','grant')) BEGIN SELECT RAISE(ABORT, 'posting_frozen refused'); END",
        "CREATE TRIGGER pledge_no_delete BEFORE DELETE ON pledge WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'pledge_no_delete refused'); END",
        "CREATE TRIGGER pledge_move_no_update BEFORE UPDATE ON pledge_move WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'pledge_move_no_update refused'); END",
        "CREATE TRIGGER pledge_move_no_delete BEFORE DELETE ON pledge_move WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'pledge_move_no_delete refused'); END",
        "CREATE TRIGGER pledge_fixed BEFORE UPDATE ON pledge WHEN OLD.ended_at IS NOT NULL OR NEW.project_id <> OLD.project_id OR NEW.amount <> OLD.amount OR NEW.party <> OLD.party OR NEW.name <> OLD.name OR NEW.condition <> OLD.condition OR NEW.document <> OLD.document OR EXISTS (SELECT 1 FROM pledge_move m WHERE m.pledge_id = NEW.id) BEGIN SELECT RAISE(ABORT, 'pledge_fixed refused'); END",
        "CREATE TRIGGER pledge_move_in BEFORE INSERT ON pledge_move WHEN NEW.act = 'contribute' AND NOT EXISTS (SELECT 1 FROM pledge p WHERE p.id = NEW.pledge_id AND p.ended_at IS NULL AND p.amount >= NEW.amount + (SELECT COALESCE(SUM(m.amount), 0) FROM pledge_move m WHERE m.pledge_id = p.id AND m.act = 'contribute')) BEGIN SELECT RAISE(ABORT, 'pledge_move_in refused'); END",
        "CREATE TRIGGER pledge_move_back BEFORE INSERT ON pledge_move WHEN NEW.act <> 'contribute' AND NEW.amount > (SELECT COALESCE(SUM(CASE WHEN m.act = 'contribute' THEN m.amount ELSE -m.amount END), 0) FROM pledge_move m WHERE m.pledge_id = NEW.pledge_id) BEGIN SELECT RAISE(ABORT, 'pledge_move_back refused'); END",
        "CREATE TRIGGER posting_pledged BEFORE INSERT ON posting WHEN EXISTS (SELECT 1 FROM ledger_account a WHERE a.id IN (NEW.credit_id, NEW.debit_id) AND a.kind = 'contributed') AND NOT EXISTS (SELECT 1 FROM pledge_move m JOIN pledge p ON p.id = m.pledge_id WHERE m.id = NEW.voucher_id AND m.act = NEW.act AND m.amount = NEW.amount AND p.project_id = NEW.subject_id) BEGIN SELECT RAISE(ABORT, 'posting_pledged refused'); END",
        "CREATE TRIGGER posting_before_contract BEFORE INSERT ON posting WHEN NEW.act = 'contribute' AND NOT EXISTS (SELECT 1 FROM ledger_account a WHERE a.owner_id = NEW.subject_id AND a.kind = 'committed' AND a.balance > 0) BEGIN SELECT RAISE(ABORT, 'posting_before_contract refused'); END",
        "CREATE TRIGGER top_up_steps BEFORE UPDATE OF state ON top_up WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('recorded>declined', 'recorded>posted') BEGIN SELECT RAISE(ABORT, 'top_up_steps refused'); END",
        "CREATE TRIGGER top_up_start BEFORE INSERT ON top_up WHEN NEW.state <> 'recorded' BEGIN SELECT RAISE(ABORT, 'top_up_start refused'); END",
        "CREATE TRIGGER top_up_no_delete BEFORE DELETE ON top_up WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'top_up_no_delete refused'); END",
        "CREATE TRIGGER top_up_fixed BEFORE UPDATE ON top_up WHEN OLD.state <> 'recorded' OR NEW.cycle_id <> OLD.cycle_id OR NEW.amount <> OLD.amount OR NEW.document <> OLD.document OR NEW.reason <> OLD.reason OR NEW.office <> OLD.office OR NEW.recorded_by <> OLD.recorded_by BEGIN SELECT RAISE(ABORT, 'top_up_fixed refused'); END",
        "CREATE TRIGGER posting_top_up BEFORE INSERT ON posting WHEN NEW.act = 'top_up' AND NOT EXISTS (SELECT 1 FROM top_up t WHERE t.id = NEW.voucher_id AND t.cycle_id = NEW.cycle_id AND t.state = 'posted' AND t.amount = NEW.amount) BEGIN SELECT RAISE(ABORT, 'posting_top_up refused'); END",
        "CREATE TRIGGER check_turn_no_update BEFORE UPDATE ON check_turn WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'check_turn_no_update refused'); END",
        "CREATE TRIGGER check_turn_no_delete BEFORE DELETE ON check_turn WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'check_turn_no_delete refused'); END",
        "CREATE TRIGGER impression_no_update BEFORE UPDATE ON impression WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'impression_no_update refused'); END",
        "CREATE TRIGGER impression_no_delete BEFORE DELETE ON impression WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'impression_no_delete refused'); END",
        "CREATE TRIGGER impression_answer_no_update BEFORE UPDATE ON impression_answer WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'impression_answer_no_update refused'); END",
        "CREATE TRIGGER impression_answer_no_delete BEFORE DELETE ON impression_answer WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'impression_answer_no_delete refused'); END",
        "CREATE TRIGGER check_item_steps BEFORE UPDATE OF state ON check_item WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('answered>failed', 'answered>passed', 'failed>answered', 'not_applicable>failed', 'passed>failed', 'waiting>failed', 'waiting>not_applicable', 'waiting>passed') BEGIN SELECT RAISE(ABORT, 'check_item_steps refused'); END",
        "CREATE TRIGGER check_item_start BEFORE INSERT ON check_item WHEN NEW.state <> 'waiting' BEGIN SELECT RAISE(ABORT, 'check_item_start refused'); END",
        "CREATE TRIGGER acceptance_looked_at BEFORE UPDATE ON acceptance WHEN NEW.cosigned_by IS NOT NULL AND EXISTS (SELECT 1 FROM check_item i WHERE i.acceptance_id = NEW.id AND i.state NOT IN ('passed','not_applicable')) BEGIN SELECT RAISE(ABORT, 'acceptance_looked_at refused'); END",
        "CREATE TRIGGER check_item_fixed BEFORE UPDATE ON check_item WHEN NEW.text <> OLD.text OR NEW.acceptance_id <> OLD.acceptance_id OR NEW.number <> OLD.number OR EXISTS (SELECT 1 FROM acceptance a WHERE a.id = OLD.acceptance_id AND a.confirmed_at IS NOT NULL) BEGIN SELECT RAISE(ABORT, 'check_item_fixed refused'); END",
        "CREATE TRIGGER check_turn_pictured BEFORE INSERT ON check_turn WHEN NEW.kind IN ('failed','answered') AND NEW.file_id IS NULL AND EXISTS (SELECT 1 FROM check_item i WHERE i.id = NEW.item_id AND i.pictured) BEGIN SELECT RAISE(ABORT, 'check_turn_pictured refused'); END",
        "CREATE TRIGGER check_turn_apart BEFORE INSERT ON check_turn WHEN NEW.kind <> 'answered' AND (EXISTS (SELECT 1 FROM check_item i JOIN acceptance a ON a.id = i.acceptance_id WHERE i.id = NEW.item_id AND a.requested_by = NEW.by_id) OR EXISTS (SELECT 1 FROM check_turn t WHERE t.item_id = NEW.item_id AND t.kind = 'answered' AND t.by_id = NEW.by_id)) BEGIN SELECT RAISE(ABORT, 'check_turn_apart refused'); END",
        "CREATE TRIGGER impression_heard BEFORE INSERT ON impression WHEN NOT EXISTS (SELECT 1 FROM project p WHERE p.id = NEW.project_id AND p.state IN ('acceptance','rectifying','accepted')) BEGIN SELECT RAISE(ABORT, 'impression_heard refused'); END",
        "CREATE TRIGGER impression_answer_apart BEFORE INSERT ON impression_answer WHEN EXISTS (SELECT 1 FROM impression i WHERE i.id = NEW.impression_id AND i.author_id = NEW.by_id) BEGIN SELECT RAISE(ABORT, 'impression_answer_apart refused'); END",
        "CREATE TRIGGER advance_owed_no_delete BEFORE DELETE ON advance_owed WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'advance_owed_no_delete refused'); END",
        "CREATE TRIGGER advance_owed_fixed BEFORE UPDATE ON advance_owed WHEN OLD.returned_at IS NOT NULL OR NEW.amount <> OLD.amount OR NEW.contract_id <> OLD.contract_id OR NEW.project_id <> OLD.project_id BEGIN SELECT RAISE(ABORT, 'advance_owed_fixed refused'); END",
        "CREATE TRIGGER advance_owed_paid BEFORE INSERT ON advance_owed WHEN NEW.amount > (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r JOIN contract c ON c.id = r.contract_id WHERE c.id = NEW.contract_id AND c.ended_at IS NOT NULL AND r.kind = 'advance' AND r.state = 'released') BEGIN SELECT RAISE(ABORT, 'advance_owed_paid refused'); END",
        "CREATE TRIGGER evidence_file_no_delete BEFORE DELETE ON evidence_file WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'evidence_file_no_delete refused'); END",
        "CREATE TRIGGER evidence_file_fixed BEFORE UPDATE ON evidence_file WHEN OLD.evidence_id IS NOT NULL OR OLD.withdrawn_at IS NOT NULL OR NEW.file_id <> OLD.file_id OR NEW.milestone_id <> OLD.milestone_id OR COALESCE(NEW.lon, 0) <> COALESCE(OLD.lon, 0) OR COALESCE(NEW.lat, 0) <> COALESCE(OLD.lat, 0) OR (NEW.taken_at IS NULL) <> (OLD.taken_at IS NULL) OR NEW.taken_at <> OLD.taken_at BEGIN SELECT RAISE(ABORT, 'evidence_file_fixed refused'); END",
        "CREATE TRIGGER suspension_steps BEFORE UPDATE OF state ON suspension WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('noticed>imposed', 'noticed>void') BEGIN SELECT RAISE(ABORT, 'suspension_steps refused'); END",
        "CREATE TRIGGER suspension_start BEFORE INSERT ON suspension WHEN NEW.state <> 'noticed' BEGIN SELECT RAISE(ABORT, 'suspension_start refused'); END",
        "CREATE TRIGGER firm_mark_no_delete BEFORE DELETE ON firm_mark WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'firm_mark_no_delete refused'); END",
        "CREATE TRIGGER suspension_no_delete BEFORE DELETE ON suspension WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'suspension_no_delete refused'); END",
        "CREATE TRIGGER suspension_fixed BEFORE UPDATE ON suspension WHEN OLD.state <> 'noticed' OR NEW.contractor_id <> OLD.contractor_id OR NEW.project_id <> OLD.project_id OR NEW.ground <> OLD.ground OR NEW.text <> OLD.text BEGIN SELECT RAISE(ABORT, 'suspension_fixed refused'); END",
        "CREATE TRIGGER suspension_e7 BEFORE UPDATE OF state ON suspension WHEN NEW.state = 'imposed' AND NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id WHERE n.id = NEW.notice_id AND n.kind = 'E7' AND s.subject_id = NEW.project_id AND s.released_at IS NOT NULL) BEGIN SELECT RAISE(ABORT, 'suspension_e7 refused'); END",
        "CREATE TRIGGER firm_mark_fixed BEFORE UPDATE ON firm_mark WHEN OLD.until IS NOT NULL OR NEW.contractor_id <> OLD.contractor_id OR NEW.kind <> OLD.kind OR NEW.mark <> OLD.mark OR NEW.since <> OLD.since BEGIN SELECT RAISE(ABORT, 'firm_mark_fixed refused'); END",
        "CREATE TRIGGER project_pause_no_delete BEFORE DELETE ON project_pause WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'project_pause_no_delete refused'); END",
        "CREATE TRIGGER project_pause_fixed BEFORE UPDATE ON project_pause WHEN OLD.resumed_at IS NOT NULL OR NEW.project_id <> OLD.project_id OR NEW.reason <> OLD.reason OR NEW.at <> OLD.at OR NEW.until_on <> OLD.until_on BEGIN SELECT RAISE(ABORT, 'project_pause_fixed refused'); END",
        "CREATE TRIGGER project_suspended_because BEFORE UPDATE OF state ON project WHEN OLD.state = 'executing' AND NEW.state = 'suspended' AND NOT EXISTS (SELECT 1 FROM project_pause s WHERE s.project_id = NEW.id AND s.resumed_at IS NULL) BEGIN SELECT RAISE(ABORT, 'project_suspended_because refused'); END",
        "CREATE TRIGGER project_resumed_because BEFORE UPDATE OF state ON project WHEN OLD.state = 'suspended' AND NEW.state = 'executing' AND EXISTS (SELECT 1 FROM project_pause s WHERE s.project_id = NEW.id AND s.resumed_at IS NULL) BEGIN SELECT RAISE(ABORT, 'project_resumed_because refused'); END",
        "CREATE TRIGGER payment_reversal_no_delete BEFORE DELETE ON payment_reversal WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'payment_reversal_no_delete refused'); END",
        "CREATE TRIGGER payment_request_issuer BEFORE INSERT ON payment_request WHEN (NEW.mending_id IS NULL AND NOT EXISTS (SELECT 1 FROM contract c JOIN contractor f ON f.id = c.contractor_id WHERE c.id = NEW.contract_id AND c.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) OR (NEW.mending_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM mending m JOIN contractor f ON f.id = m.contractor_id WHERE m.id = NEW.mending_id AND m.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) BEGIN SELECT RAISE(ABORT, 'payment_request_issuer refused'); END",
        "CREATE TRIGGER payment_request_reversed BEFORE UPDATE OF state ON payment_request WHEN NEW.state = 'reversed' AND NOT EXISTS (SELECT 1 FROM payment_reversal b WHERE b.request_id = NEW.id AND b.confirmed AND b.decided_by NOT IN (OLD.released_by, OLD.requested_by)) BEGIN SELECT RAISE(ABORT, 'payment_request_reversed refused'); END",
        "CREATE TRIGGER payment_reversal_starts BEFORE INSERT ON payment_reversal WHEN NEW.decided_at IS NOT NULL OR NOT EXISTS (SELECT 1 FROM payment_request r WHERE r.id = NEW.request_id AND r.state = 'released') BEGIN SELECT RAISE(ABORT, 'payment_reversal_starts refused'); END",
        "CREATE TRIGGER payment_reversal_fixed BEFORE UPDATE ON payment_reversal WHEN OLD.decided_at IS NOT NULL OR NEW.request_id <> OLD.request_id OR NEW.cause <> OLD.cause OR NEW.reason <> OLD.reason OR NEW.proposed_by <> OLD.proposed_by BEGIN SELECT RAISE(ABORT, 'payment_reversal_fixed refused'); END",
        "CREATE TRIGGER payment_request_mending BEFORE UPDATE OF state ON payment_request WHEN NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind = 'mending' AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.mending_id = NEW.mending_id AND r.state = 'released') > (SELECT m.amount FROM mending m WHERE m.id = NEW.mending_id) BEGIN SELECT RAISE(ABORT, 'payment_request_mending refused'); END",
        "CREATE TRIGGER payment_request_own_retention BEFORE UPDATE OF state ON payment_request WHEN NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('retention','mending') AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.contract_id = NEW.contract_id AND r.state = 'released' AND r.kind IN ('retention','mending')) > (SELECT COALESCE(SUM(r.withheld), 0) FROM payment_request r WHERE r.contract_id = NEW.contract_id AND r.state = 'released') BEGIN SELECT RAISE(ABORT, 'payment_request_own_retention refused'); END",
        "CREATE TRIGGER payment_request_last_part BEFORE UPDATE OF state ON payment_request WHEN NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('advance','milestone') AND NOT EXISTS (SELECT 1 FROM acceptance a WHERE a.project_id = NEW.project_id AND a.confirmed_at IS NOT NULL) AND NOT EXISTS (SELECT 1 FROM termination t WHERE t.project_id = NEW.project_id AND t.carried AND t.contract_id IS NULL) AND EXISTS (SELECT 1 FROM contract c WHERE c.id = NEW.contract_id AND c.ended_at IS NULL AND c.penalty > 0 AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.contract_id = c.id AND r.state = 'released' AND r.kind IN ('advance','milestone')) > c.advance + (SELECT COALESCE(SUM(m.amount), 0) FROM milestone m WHERE m.contract_id = c.id) + (SELECT COALESCE(SUM(v.amount), 0) FROM variation v WHERE v.contract_id = c.id AND v.state = 'effective') - c.amount * c.penalty_most / 10000) BEGIN SELECT RAISE(ABORT, 'payment_request_last_part refused'); END",
        "CREATE TRIGGER bidder_tie_no_update BEFORE UPDATE ON bidder_tie WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'bidder_tie_no_update refused'); END",
        "CREATE TRIGGER bidder_tie_no_delete BEFORE DELETE ON bidder_tie WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'bidder_tie_no_delete refused'); END",
        "CREATE TRIGGER procurement_fixed BEFORE UPDATE ON procurement WHEN NEW.opens_at <> OLD.opens_at OR NEW.public_key <> OLD.public_key OR NEW.text <> OLD.text OR NEW.need <> OLD.need OR NEW.method <> OLD.method OR NEW.attempt <> OLD.attempt OR NEW.project_id <> OLD.project_id OR OLD.void_at IS NOT NULL OR (OLD.opened_at IS NOT NULL AND COALESCE(NEW.opened_at <> OLD.opened_at, 1=1)) BEGIN SELECT RAISE(ABORT, 'procurement_fixed refused'); END",
        "CREATE TRIGGER award_quoted BEFORE INSERT ON award WHEN NOT EXISTS (SELECT 1 FROM quotation q JOIN procurement p ON p.id = q.procurement_id WHERE q.id = NEW.quotation_id AND q.contractor_id = NEW.contractor_id AND q.amount = NEW.amount AND p.project_id = NEW.project_id AND p.void_at IS NULL) BEGIN SELECT RAISE(ABORT, 'award_quoted refused'); END",
        "CREATE TRIGGER award_once BEFORE INSERT ON award WHEN EXISTS (SELECT 1 FROM award a WHERE a.quotation_id = NEW.quotation_id) BEGIN SELECT RAISE(ABORT, 'award_once refused'); END",
        "CREATE TRIGGER award_tied BEFORE INSERT ON award WHEN EXISTS (SELECT 1 FROM bidder_tie t JOIN quotation q ON q.procurement_id = t.procurement_id WHERE q.id = NEW.quotation_id AND t.contractor_id = NEW.contractor_id AND t.person_id = NEW.by_id) OR EXISTS (SELECT 1 FROM contractor c WHERE c.id = NEW.contractor_id AND c.person_id = NEW.by_id) BEGIN SELECT RAISE(ABORT, 'award_tied refused'); END",
        "CREATE TRIGGER quotation_suspended BEFORE INSERT ON quotation WHEN EXISTS (SELECT 1 FROM suspension s WHERE s.contractor_id = NEW.contractor_id AND s.state = 'imposed' AND s.begins_at <= NEW.at AND s.ends_at > NEW.at) BEGIN SELECT RAISE(ABORT, 'quotation_suspended refused'); END",
        "CREATE TRIGGER quotation_suspended_again BEFORE UPDATE OF sealed ON quotation WHEN NEW.sealed IS NOT NULL AND EXISTS (SELECT 1 FROM suspension s WHERE s.contractor_id = NEW.contractor_id AND s.state = 'imposed' AND s.begins_at <= NEW.at AND s.ends_at > NEW.at) BEGIN SELECT RAISE(ABORT, 'quotation_suspended_again refused'); END",
        "CREATE TRIGGER award_suspended BEFORE INSERT ON award WHEN EXISTS (SELECT 1 FROM suspension s WHERE s.contractor_id = NEW.contractor_id AND s.state = 'imposed' AND s.begins_at <= NEW.at AND s.ends_at > NEW.at) BEGIN SELECT RAISE(ABORT, 'award_suspended refused'); END",
        "CREATE TRIGGER settlement_draft_no_delete BEFORE DELETE ON settlement_draft WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'settlement_draft_no_delete refused'); END",
        "CREATE TRIGGER settlement_point_no_delete BEFORE DELETE ON settlement_point WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'settlement_point_no_delete refused'); END",
        "CREATE TRIGGER penalty_waiver_no_update BEFORE UPDATE ON penalty_waiver WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'penalty_waiver_no_update refused'); END",
        "CREATE TRIGGER penalty_waiver_no_delete BEFORE DELETE ON penalty_waiver WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'penalty_waiver_no_delete refused'); END",
        "CREATE TRIGGER mending_no_update BEFORE UPDATE ON mending WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'mending_no_update refused'); END",
        "CREATE TRIGGER mending_no_delete BEFORE DELETE ON mending WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'mending_no_delete refused'); END",
        "CREATE TRIGGER settlement_draft_steps BEFORE UPDATE OF state ON settlement_draft WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('answered>agreed', 'answered>insisted', 'answered>unanswered', 'disputed>answered', 'drafted>agreed', 'drafted>disputed', 'drafted>unanswered', 'insisted>decided') BEGIN SELECT RAISE(ABORT, 'settlement_draft_steps refused'); END",
        "CREATE TRIGGER settlement_draft_start BEFORE INSERT ON settlement_draft WHEN NEW.state <> 'drafted' BEGIN SELECT RAISE(ABORT, 'settlement_draft_start refused'); END",
        "CREATE TRIGGER settlement_draft_fixed BEFORE UPDATE ON settlement_draft WHEN OLD.state IN ('agreed','unanswered','decided') OR NEW.project_id <> OLD.project_id OR NEW.contract_id <> OLD.contract_id BEGIN SELECT RAISE(ABORT, 'settlement_draft_fixed refused'); END",
        "CREATE TRIGGER settlement_point_fixed BEFORE UPDATE ON settlement_point WHEN OLD.answer IS NOT NULL OR NEW.text <> OLD.text OR NEW.about <> OLD.about BEGIN SELECT RAISE(ABORT, 'settlement_point_fixed refused'); END",
        "CREATE TRIGGER termination_fixed BEFORE UPDATE ON termination WHEN NEW.reason <> OLD.reason OR NEW.fault <> OLD.fault OR (OLD.heard_at IS NOT NULL AND NEW.heard <> OLD.heard) OR COALESCE(NEW.contract_id, 0) <> COALESCE(OLD.contract_id, 0) BEGIN SELECT RAISE(ABORT, 'termination_fixed refused'); END",
        "CREATE TRIGGER contract_replaced BEFORE UPDATE OF ended_at ON contract WHEN OLD.ended_at IS NULL AND NEW.ended_at IS NOT NULL AND NOT EXISTS (SELECT 1 FROM termination t WHERE t.contract_id = NEW.id AND t.confirmed_at IS NOT NULL) BEGIN SELECT RAISE(ABORT, 'contract_replaced refused'); END",
        "CREATE TRIGGER settlement_replied BEFORE INSERT ON settlement WHEN NOT EXISTS (SELECT 1 FROM settlement_draft d WHERE d.project_id = NEW.project_id AND d.state IN ('agreed','unanswered','decided')) BEGIN SELECT RAISE(ABORT, 'settlement_replied refused'); END",
        "CREATE TRIGGER posting_penalty BEFORE INSERT ON posting WHEN NEW.act = 'penalty' AND NEW.amount + (SELECT COALESCE(SUM(p.amount), 0) FROM posting p WHERE p.subject_id = NEW.subject_id AND p.act = 'penalty') > (SELECT COALESCE(MAX(c.amount * c.penalty_most / 10000), 0) FROM contract c WHERE c.project_id = NEW.subject_id AND c.ended_at IS NULL) BEGIN SELECT RAISE(ABORT, 'posting_penalty refused'); END",
        "CREATE TRIGGER mending_by_another BEFORE INSERT ON mending WHEN EXISTS (SELECT 1 FROM contract c WHERE c.project_id = NEW.project_id AND c.contractor_id = NEW.contractor_id) OR NEW.amount > (SELECT COALESCE(MAX(a.balance), 0) FROM ledger_account a WHERE a.owner_id = NEW.project_id AND a.kind = 'retention') BEGIN SELECT RAISE(ABORT, 'mending_by_another refused'); END",
        "CREATE TRIGGER project_handed_over BEFORE UPDATE OF state ON project WHEN NEW.state = 'accepted' AND OLD.state <> NEW.state AND NOT EXISTS (SELECT 1 FROM acceptance a WHERE a.project_id = NEW.id AND a.confirmed_at IS NOT NULL AND a.maintainer IS NOT NULL AND a.number = (SELECT MAX(b.number) FROM acceptance b WHERE b.project_id = NEW.id)) BEGIN SELECT RAISE(ABORT, 'project_handed_over refused'); END",
        "CREATE TRIGGER posting_reversed BEFORE INSERT ON posting WHEN NEW.act = 'reverse' AND NOT EXISTS (SELECT 1 FROM payment_request r WHERE r.id = NEW.voucher_id AND r.project_id = NEW.subject_id AND r.state = 'reversed' AND NEW.amount = CASE WHEN (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) = 'retention' THEN r.withheld ELSE r.amount - r.withheld END AND (r.kind IN ('retention','mending')) = ((SELECT kind FROM ledger_account WHERE id = NEW.debit_id) = 'retention')) BEGIN SELECT RAISE(ABORT, 'posting_reversed refused'); END",
        "CREATE TRIGGER bank_statement_no_delete BEFORE DELETE ON bank_statement WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'bank_statement_no_delete refused'); END",
        "CREATE TRIGGER bank_match_no_delete BEFORE DELETE ON bank_match WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'bank_match_no_delete refused'); END",
        "CREATE TRIGGER bank_line_no_update BEFORE UPDATE ON bank_line WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'bank_line_no_update refused'); END",
        "CREATE TRIGGER bank_line_no_delete BEFORE DELETE ON bank_line WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'bank_line_no_delete refused'); END",
        "CREATE TRIGGER bank_statement_adds_up BEFORE UPDATE ON bank_statement WHEN OLD.whole OR NOT NEW.whole OR NEW.account_id <> OLD.account_id OR NEW.opening <> OLD.opening OR NEW.closing <> OLD.closing OR NEW.repeated <> OLD.repeated OR NEW.closing <> NEW.opening + NEW.repeated + (SELECT COALESCE(SUM(l.amount), 0) FROM bank_line l WHERE l.statement_id = NEW.id) BEGIN SELECT RAISE(ABORT, 'bank_statement_adds_up refused'); END",
        "CREATE TRIGGER bank_statement_starts BEFORE INSERT ON bank_statement WHEN NEW.whole BEGIN SELECT RAISE(ABORT, 'bank_statement_starts refused'); END",
        "CREATE TRIGGER bank_line_of_open_statement BEFORE INSERT ON bank_line WHEN NOT EXISTS (SELECT 1 FROM bank_statement s WHERE s.id = NEW.statement_id AND s.account_id = NEW.account_id AND NOT s.whole) BEGIN SELECT RAISE(ABORT, 'bank_line_of_open_statement refused'); END",
        "CREATE TRIGGER bank_match_equal BEFORE INSERT ON bank_match WHEN NEW.posting_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM posting p JOIN ledger_account d ON d.id = p.debit_id JOIN ledger_account c ON c.id = p.credit_id JOIN subject s ON s.id = p.cycle_id JOIN bank_line l ON l.id = NEW.line_id JOIN paying_account a ON a.id = l.account_id WHERE p.id = NEW.posting_id AND (d.kind IN ('contributed', 'grant', 'paid', 'returned')) <> (c.kind IN ('contributed', 'grant', 'paid', 'returned')) AND (d.kind IN ('contributed', 'grant', 'paid', 'returned')) = (l.amount < 0) AND substr(s.path, 1, length(a.path)) = a.path AND p.amount + (SELECT COALESCE(SUM(q.amount), 0) FROM bank_match m JOIN posting q ON q.id = m.posting_id WHERE m.line_id = NEW.line_id AND m.undone_at IS NULL) <= ABS(l.amount)) BEGIN SELECT RAISE(ABORT, 'bank_match_equal refused'); END",
        "CREATE TRIGGER bank_match_alone BEFORE INSERT ON bank_match WHEN EXISTS (SELECT 1 FROM bank_match m WHERE m.line_id = NEW.line_id AND m.undone_at IS NULL AND (m.posting_id IS NULL OR NEW.posting_id IS NULL)) BEGIN SELECT RAISE(ABORT, 'bank_match_alone refused'); END",
        "CREATE TRIGGER bank_match_fixed BEFORE UPDATE ON bank_match WHEN OLD.undone_at IS NOT NULL OR NEW.undone_at IS NULL OR NEW.line_id <> OLD.line_id OR NEW.ground <> OLD.ground OR COALESCE(NEW.posting_id, 0) <> COALESCE(OLD.posting_id, 0) OR NEW.reason <> OLD.reason BEGIN SELECT RAISE(ABORT, 'bank_match_fixed refused'); END",
        "CREATE TRIGGER payee_account_steps BEFORE UPDATE OF state ON payee_account WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('confirmed>replaced', 'entered>confirmed', 'entered>refused', 'entered>replaced') BEGIN SELECT RAISE(ABORT, 'payee_account_steps refused'); END",
        "CREATE TRIGGER payee_account_start BEFORE INSERT ON payee_account WHEN NEW.state <> 'entered' BEGIN SELECT RAISE(ABORT, 'payee_account_start refused'); END",
        "CREATE TRIGGER payment_order_steps BEFORE UPDATE OF state ON payment_order WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('made>called_off', 'made>sent') BEGIN SELECT RAISE(ABORT, 'payment_order_steps refused'); END",
        "CREATE TRIGGER payment_order_start BEFORE INSERT ON payment_order WHEN NEW.state <> 'made' BEGIN SELECT RAISE(ABORT, 'payment_order_start refused'); END",
        "CREATE TRIGGER payee_account_no_delete BEFORE DELETE ON payee_account WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'payee_account_no_delete refused'); END",
        "CREATE TRIGGER paying_account_no_delete BEFORE DELETE ON paying_account WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'paying_account_no_delete refused'); END",
        "CREATE TRIGGER payment_order_no_delete BEFORE DELETE ON payment_order WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'payment_order_no_delete refused'); END",
        "CREATE TRIGGER ordered_payment_no_delete BEFORE DELETE ON ordered_payment WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'ordered_payment_no_delete refused'); END",
        "CREATE TRIGGER payment_receipt_no_update BEFORE UPDATE ON payment_receipt WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'payment_receipt_no_update refused'); END",
        "CREATE TRIGGER payment_receipt_no_delete BEFORE DELETE ON payment_receipt WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'payment_receipt_no_delete refused'); END",
        "CREATE TRIGGER payee_account_fixed BEFORE UPDATE ON payee_account WHEN COALESCE(NEW.contractor_id, 0) <> COALESCE(OLD.contractor_id, 0) OR COALESCE(NEW.pledge_id, 0) <> COALESCE(OLD.pledge_id, 0) OR NEW.person_id <> OLD.person_id OR NEW.holder <> OLD.holder OR NEW.sealed <> OLD.sealed OR NEW.number_index <> OLD.number_index OR NEW.tail <> OLD.tail OR (OLD.checked_by IS NOT NULL AND (NEW.checked_by <> OLD.checked_by OR NEW.called <> OLD.called)) BEGIN SELECT RAISE(ABORT, 'payee_account_fixed refused'); END",
        "CREATE TRIGGER paying_account_fixed BEFORE UPDATE ON paying_account WHEN OLD.closed_at IS NOT NULL OR NEW.place_id <> OLD.place_id OR NEW.path <> OLD.path OR NEW.holder <> OLD.holder OR NEW.sealed <> OLD.sealed OR NEW.tail <> OLD.tail BEGIN SELECT RAISE(ABORT, 'paying_account_fixed refused'); END",
        "CREATE TRIGGER ordered_payment_owed BEFORE INSERT ON ordered_payment WHEN NEW.payment_id IS NOT NULL AND (NEW.amount <> (SELECT COALESCE(SUM(p.amount), 0) FROM posting p JOIN ledger_account d ON d.id = p.debit_id WHERE p.voucher_id = NEW.payment_id AND p.act IN ('pay', 'release_retention') AND d.kind = 'paid') OR EXISTS (SELECT 1 FROM posting p WHERE p.voucher_id = NEW.payment_id AND p.act = 'reverse') OR EXISTS (SELECT 1 FROM payment_request r JOIN subject s ON s.id = r.project_id JOIN money_freeze f ON f.owner_id IN (s.id, s.cycle_id) WHERE r.id = NEW.payment_id AND f.state IN ('frozen', 'thaw_asked')) OR NOT EXISTS (SELECT 1 FROM payee_account a JOIN contractor c ON c.id = a.contractor_id JOIN payment_request r ON r.invoice_issuer = c.credit_code WHERE a.id = NEW.account_id AND a.state = 'confirmed' AND r.id = NEW.payment_id)) BEGIN SELECT RAISE(ABORT, 'ordered_payment_owed refused'); END",
        "CREATE TRIGGER ordered_refund_owed BEFORE INSERT ON ordered_payment WHEN NEW.refund_id IS NOT NULL AND (NOT EXISTS (SELECT 1 FROM posting p JOIN ledger_account d ON d.id = p.debit_id JOIN pledge_move m ON m.id = p.voucher_id JOIN payee_account a ON a.pledge_id = m.pledge_id WHERE m.id = NEW.refund_id AND d.kind = 'contributed' AND p.amount = NEW.amount AND a.id = NEW.account_id AND a.state = 'confirmed') OR EXISTS (SELECT 1 FROM pledge_move m JOIN pledge g ON g.id = m.pledge_id JOIN subject s ON s.id = g.project_id JOIN money_freeze f ON f.owner_id IN (s.id, s.cycle_id) WHERE m.id = NEW.refund_id AND f.state IN ('frozen', 'thaw_asked'))) BEGIN SELECT RAISE(ABORT, 'ordered_refund_owed refused'); END",
        "CREATE TRIGGER ordered_payment_fixed BEFORE UPDATE ON ordered_payment WHEN OLD.dropped_at IS NOT NULL OR NEW.dropped_at IS NULL OR NEW.order_id <> OLD.order_id OR COALESCE(NEW.payment_id, 0) <> COALESCE(OLD.payment_id, 0) OR COALESCE(NEW.refund_id, 0) <> COALESCE(OLD.refund_id, 0) OR NEW.account_id <> OLD.account_id OR NEW.amount <> OLD.amount OR NOT EXISTS (SELECT 1 FROM payment_order o WHERE o.id = NEW.order_id AND o.state = 'called_off') BEGIN SELECT RAISE(ABORT, 'ordered_payment_fixed refused'); END",
        "CREATE TRIGGER payment_receipt_shown BEFORE INSERT ON payment_receipt WHEN NOT EXISTS (SELECT 1 FROM bank_match m JOIN posting p ON p.id = m.posting_id WHERE p.voucher_id = NEW.payment_id AND p.act IN ('pay', 'release_retention') AND m.undone_at IS NULL) BEGIN SELECT RAISE(ABORT, 'payment_receipt_shown refused'); END",
        "CREATE TRIGGER payment_hold_enough BEFORE INSERT ON payment_hold WHEN (SELECT COUNT(*) FROM payment_hold h WHERE h.project_id = NEW.project_id AND h.by_id = NEW.by_id) >= 2 BEGIN SELECT RAISE(ABORT, 'payment_hold_enough refused'); END",
        "CREATE TRIGGER phone_entry_no_update BEFORE UPDATE ON phone_entry WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'phone_entry_no_update refused'); END",
        "CREATE TRIGGER phone_entry_no_delete BEFORE DELETE ON phone_entry WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'phone_entry_no_delete refused'); END",
        "CREATE TRIGGER phone_entry_own BEFORE INSERT ON phone_entry WHEN NOT EXISTS (SELECT 1 FROM inspection i WHERE i.id = NEW.inspection_id AND i.by_id = NEW.person_id) AND NOT EXISTS (SELECT 1 FROM milestone_check c WHERE c.id = NEW.check_id AND c.by_id = NEW.person_id) BEGIN SELECT RAISE(ABORT, 'phone_entry_own refused'); END",
        "CREATE TRIGGER supervisor_report_no_update BEFORE UPDATE ON supervisor_report WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'supervisor_report_no_update refused'); END",
        "CREATE TRIGGER supervisor_report_no_delete BEFORE DELETE ON supervisor_report WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'supervisor_report_no_delete refused'); END",
        "CREATE TRIGGER supervisor_report_served BEFORE INSERT ON supervisor_report WHEN NOT EXISTS (SELECT 1 FROM supervisor s WHERE s.id = NEW.supervisor_id AND s.holding_id IS NOT NULL) BEGIN SELECT RAISE(ABORT, 'supervisor_report_served refused'); END",
        "CREATE TRIGGER supervisor_load BEFORE UPDATE OF state ON supervisor WHEN NEW.state = 'serving' AND OLD.state <> 'serving' AND (SELECT COUNT(*) FROM supervisor s JOIN project j ON j.id = s.project_id WHERE s.person_id = NEW.person_id AND s.state = 'serving' AND s.id <> NEW.id AND j.state NOT IN ('closed', 'closed_with_reservations', 'terminated')) >= (SELECT c.load FROM supervision c WHERE c.project_id = NEW.project_id) BEGIN SELECT RAISE(ABORT, 'supervisor_load refused'); END",
        "CREATE TRIGGER evaluation_draw_no_update BEFORE UPDATE ON evaluation_draw WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'evaluation_draw_no_update refused'); END",
        "CREATE TRIGGER evaluation_draw_no_delete BEFORE DELETE ON evaluation_draw WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'evaluation_draw_no_delete refused'); END",
        "CREATE TRIGGER evaluation_mark_no_update BEFORE UPDATE ON evaluation_mark WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'evaluation_mark_no_update refused'); END",
        "CREATE TRIGGER evaluation_mark_no_delete BEFORE DELETE ON evaluation_mark WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'evaluation_mark_no_delete refused'); END",
        "CREATE TRIGGER evaluation_asked_no_delete BEFORE DELETE ON evaluation_asked WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'evaluation_asked_no_delete refused'); END",
        "CREATE TRIGGER evaluation_asked_drawn BEFORE INSERT ON evaluation_asked WHEN NOT EXISTS (SELECT 1 FROM evaluation e JOIN evaluation_draw d ON d.project_id = e.project_id AND d.number = e.number JOIN lot_place p ON p.lot_id = d.lot_id JOIN roll_entry r ON r.person_id = p.member_id WHERE e.id = NEW.evaluation_id AND r.id = NEW.entry_id AND p.rank IS NOT NULL AND p.rank >= NEW.rank AND NEW.rank <= e.asked) BEGIN SELECT RAISE(ABORT, 'evaluation_asked_drawn refused'); END",
        "CREATE TRIGGER evaluation_asked_fixed BEFORE UPDATE ON evaluation_asked WHEN NEW.entry_id <> OLD.entry_id OR NEW.rank <> OLD.rank OR NEW.slip <> OLD.slip BEGIN SELECT RAISE(ABORT, 'evaluation_asked_fixed refused'); END",
        "CREATE TRIGGER evaluation_mark_in_time BEFORE INSERT ON evaluation_mark WHEN EXISTS (SELECT 1 FROM evaluation e WHERE e.id = NEW.evaluation_id AND (e.closed_at IS NOT NULL OR NEW.at >= e.closes_at OR NEW.at < e.opens_at)) BEGIN SELECT RAISE(ABORT, 'evaluation_mark_in_time refused'); END",
        "CREATE TRIGGER evaluation_mark_drawn BEFORE INSERT ON evaluation_mark WHEN (NEW.drawn AND NOT EXISTS (SELECT 1 FROM evaluation_asked q WHERE q.evaluation_id = NEW.evaluation_id AND q.entry_id = NEW.entry_id)) OR (NOT NEW.drawn AND EXISTS (SELECT 1 FROM evaluation_asked q WHERE q.evaluation_id = NEW.evaluation_id AND q.entry_id = NEW.entry_id)) BEGIN SELECT RAISE(ABORT, 'evaluation_mark_drawn refused'); END",
        "CREATE TRIGGER evaluation_answer_marked BEFORE INSERT ON evaluation_answer WHEN (SELECT COUNT(*) FROM evaluation_answer x WHERE x.evaluation_id = NEW.evaluation_id AND x.drawn = NEW.drawn) >= (SELECT COUNT(*) FROM evaluation_mark x WHERE x.evaluation_id = NEW.evaluation_id AND x.drawn = NEW.drawn) BEGIN SELECT RAISE(ABORT, 'evaluation_answer_marked refused'); END",
        "CREATE TRIGGER past_project_no_delete BEFORE DELETE ON past_project WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'past_project_no_delete refused'); END",
        "CREATE TRIGGER past_project_cost_insert BEFORE INSERT ON past_project WHEN NOT EXISTS (SELECT 1 FROM settlement s WHERE s.project_id = NEW.project_id AND s.paid + s.retention = NEW.cost) BEGIN SELECT RAISE(ABORT, 'past_project_cost_insert refused'); END",
        "CREATE TRIGGER past_project_cost_update BEFORE UPDATE ON past_project WHEN NOT EXISTS (SELECT 1 FROM settlement s WHERE s.project_id = NEW.project_id AND s.paid + s.retention = NEW.cost) BEGIN SELECT RAISE(ABORT, 'past_project_cost_update refused'); END",
        "CREATE TRIGGER matter_steps BEFORE UPDATE OF state ON matter WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('answered>dispatched', 'answered>failed', 'answered>silent', 'answered>solved', 'dispatched>answered', 'dispatched>joined', 'reported>dispatched', 'solved>closed', 'solved>dispatched', 'solved>failed') BEGIN SELECT RAISE(ABORT, 'matter_steps refused'); END",
        "CREATE TRIGGER matter_start BEFORE INSERT ON matter WHEN NEW.state <> 'reported' BEGIN SELECT RAISE(ABORT, 'matter_start refused'); END",
        "CREATE TRIGGER matter_no_delete BEFORE DELETE ON matter WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'matter_no_delete refused'); END",
        "CREATE TRIGGER matter_turn_no_delete BEFORE DELETE ON matter_turn WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'matter_turn_no_delete refused'); END",
        "CREATE TRIGGER matter_fixed BEFORE UPDATE ON matter WHEN NEW.about_id <> OLD.about_id OR NEW.kind <> OLD.kind OR NEW.topic <> OLD.topic OR NEW.reporter_id <> OLD.reporter_id OR NEW.reported_at <> OLD.reported_at OR NEW.reopened < OLD.reopened OR (OLD.returned AND NOT NEW.returned) BEGIN SELECT RAISE(ABORT, 'matter_fixed refused'); END",
        "CREATE TRIGGER matter_turn_fixed BEFORE UPDATE ON matter_turn WHEN OLD.shown_at IS NOT NULL OR NEW.matter_id <> OLD.matter_id OR NEW.act <> OLD.act OR NEW.text <> OLD.text OR NEW.at <> OLD.at OR COALESCE(NEW.by_id, 0) <> COALESCE(OLD.by_id, 0) OR COALESCE(NEW.helper_id, 0) <> COALESCE(OLD.helper_id, 0) OR COALESCE(NEW.file_id, 0) <> COALESCE(OLD.file_id, 0) BEGIN SELECT RAISE(ABORT, 'matter_turn_fixed refused'); END",
        "CREATE TRIGGER matter_turn_reporter BEFORE INSERT ON matter_turn WHEN (NEW.act IN ('confirm', 'deny') AND (NOT EXISTS (SELECT 1 FROM matter m WHERE (m.id = NEW.matter_id OR m.joined_id = NEW.matter_id) AND m.reporter_id = NEW.by_id) OR EXISTS (SELECT 1 FROM matter_turn t WHERE t.matter_id = NEW.matter_id AND t.act = 'answer' AND t.by_id = NEW.helper_id))) OR (NEW.act = 'answer' AND EXISTS (SELECT 1 FROM matter m WHERE (m.id = NEW.matter_id OR m.joined_id = NEW.matter_id) AND m.reporter_id = NEW.by_id)) BEGIN SELECT RAISE(ABORT, 'matter_turn_reporter refused'); END",
        "CREATE TRIGGER matter_answered BEFORE UPDATE OF state ON matter WHEN (NEW.state = 'answered' AND OLD.state <> 'answered' AND (SELECT COALESCE(MAX(t.id), 0) FROM matter_turn t WHERE t.matter_id = NEW.id AND t.act = 'answer') <= (SELECT COALESCE(MAX(t.id), 0) FROM matter_turn t WHERE t.matter_id = NEW.id AND t.act = 'deny')) OR (NEW.state IN ('solved', 'closed') AND OLD.state <> NEW.state AND ((SELECT COALESCE(MAX(t.id), 0) FROM matter_turn t WHERE t.matter_id = NEW.id AND t.act = 'answer') = 0 OR (SELECT COALESCE(MAX(t.id), 0) FROM matter_turn t WHERE t.matter_id = NEW.id AND t.act = 'confirm') < (SELECT COALESCE(MAX(t.id), 0) FROM matter_turn t WHERE t.matter_id = NEW.id AND t.act = 'answer'))) BEGIN SELECT RAISE(ABORT, 'matter_answered refused'); END",
        "CREATE TRIGGER matter_same BEFORE UPDATE OF joined_id ON matter WHEN NEW.joined_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM matter m WHERE m.id = NEW.joined_id AND m.id <> NEW.id AND m.about_id = NEW.about_id AND m.joined_id IS NULL) BEGIN SELECT RAISE(ABORT, 'matter_same refused'); END",
        "CREATE TRIGGER posting_defect BEFORE INSERT ON posting WHEN NEW.act = 'release_retention' AND EXISTS (SELECT 1 FROM matter m WHERE m.about_id = NEW.subject_id AND m.kind = 'defect' AND m.state IN ('reported', 'dispatched', 'answered')) AND NOT EXISTS (SELECT 1 FROM payment_request r WHERE r.id = NEW.voucher_id AND r.kind = 'mending') BEGIN SELECT RAISE(ABORT, 'posting_defect refused'); END",
        "CREATE TRIGGER posting_flow BEFORE INSERT ON posting WHEN (NEW.act || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.debit_id)) NOT IN ('open>grant>pool', 'open>pool>variation_reserve', 'open>pool>urgent_reserve', 'top_up>grant>pool', 'bring>brought>pool', 'reserve>pool>reserved', 'release>reserved>pool', 'overshoot>urgent_reserve>reserved', 'commit>reserved>committed', 'commit>pool>committed', 'contribute>contributed>committed', 'contract>committed>contracted', 'contract>committed>pool', 'contract>committed>contributed', 'supplement>variation_reserve>contracted', 'supplement>variation_reserve>committed', 'reduce>contracted>pool', 'reduce>contracted>contributed', 'replace>contracted>committed', 'pay>contracted>paid', 'pay>contracted>retention', 'reverse>paid>contracted', 'reverse>retention>contracted', 'reverse>paid>retention', 'penalty>contracted>pool', 'settle>contracted>pool', 'settle>committed>pool', 'settle>contracted>contributed', 'settle>committed>contributed', 'terminate>contracted>pool', 'terminate>committed>pool', 'terminate>contracted>contributed', 'terminate>committed>contributed', 'reclaim>paid>pool', 'reclaim>paid>contributed', 'release_retention>retention>paid', 'carry>pool>carried', 'carry>variation_reserve>carried', 'carry>urgent_reserve>carried', 'return>pool>returned', 'return>variation_reserve>returned', 'return>urgent_reserve>returned') BEGIN SELECT RAISE(ABORT, 'posting_flow refused'); END",
        "CREATE TRIGGER acceptance_fixed BEFORE UPDATE ON acceptance WHEN OLD.confirmed_at IS NOT NULL BEGIN SELECT RAISE(ABORT, 'acceptance_fixed refused'); END",
        "CREATE TRIGGER contract_fixed BEFORE UPDATE ON contract WHEN OLD.ended_at IS NOT NULL OR NEW.amount <> OLD.amount OR NEW.advance <> OLD.advance OR NEW.retention <> OLD.retention OR NEW.penalty <> OLD.penalty OR NEW.penalty_most <> OLD.penalty_most OR NEW.contractor_id <> OLD.contractor_id OR COALESCE(NEW.planned_on, NEW.ends_on) <> COALESCE(OLD.planned_on, OLD.ends_on) BEGIN SELECT RAISE(ABORT, 'contract_fixed refused'); END",
        "CREATE TRIGGER milestone_fixed BEFORE UPDATE ON milestone WHEN OLD.state = 'verified' OR NEW.weight <> OLD.weight OR NEW.amount <> OLD.amount OR NEW.contract_id <> OLD.contract_id OR NEW.project_id <> OLD.project_id OR COALESCE(NEW.planned_on, NEW.due_on) <> COALESCE(OLD.planned_on, OLD.due_on) BEGIN SELECT RAISE(ABORT, 'milestone_fixed refused'); END",
        "CREATE TRIGGER evaluation_closed BEFORE UPDATE ON evaluation WHEN OLD.closed_at IS NOT NULL OR NEW.asked <> OLD.asked OR NEW.project_id <> OLD.project_id BEGIN SELECT RAISE(ABORT, 'evaluation_closed refused'); END",
        "CREATE TRIGGER payment_request_steps BEFORE UPDATE OF state ON payment_request WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('released>reversed', 'requested>returned', 'requested>verified', 'verified>released', 'verified>returned') BEGIN SELECT RAISE(ABORT, 'payment_request_steps refused'); END",
        "CREATE TRIGGER payment_request_fixed BEFORE UPDATE ON payment_request WHEN OLD.state IN ('returned', 'reversed') OR (OLD.state = 'released' AND (NEW.state <> 'reversed' OR NEW.verified_by <> OLD.verified_by OR NEW.released_by <> OLD.released_by)) OR NEW.amount <> OLD.amount OR NEW.withheld <> OLD.withheld OR NEW.project_id <> OLD.project_id OR NEW.invoice_number <> OLD.invoice_number OR NEW.invoice_issuer <> OLD.invoice_issuer OR NEW.requested_by <> OLD.requested_by BEGIN SELECT RAISE(ABORT, 'payment_request_fixed refused'); END",
        "CREATE TRIGGER payment_request_within BEFORE UPDATE OF state ON payment_request WHEN NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('advance','milestone') AND NEW.amount > (SELECT COALESCE(MAX(a.balance), 0) FROM ledger_account a WHERE a.owner_id = NEW.project_id AND a.kind = 'contracted') BEGIN SELECT RAISE(ABORT, 'payment_request_within refused'); END",
        "CREATE TRIGGER quotation_in_time BEFORE INSERT ON quotation WHEN NEW.sealed IS NULL OR EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND (p.opened_at IS NOT NULL OR NEW.at >= p.opens_at)) BEGIN SELECT RAISE(ABORT, 'quotation_in_time refused'); END",
        "CREATE TRIGGER quotation_sealed BEFORE UPDATE ON quotation WHEN NEW.contractor_id <> OLD.contractor_id OR NEW.procurement_id <> OLD.procurement_id OR OLD.amount IS NOT NULL OR (NEW.amount IS NOT NULL AND (OLD.sealed IS NULL OR NEW.receipt <> OLD.receipt OR NEW.at <> OLD.at OR EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND p.opened_at IS NULL))) OR (NEW.amount IS NULL AND EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND (p.opened_at IS NOT NULL OR COALESCE(NEW.withdrawn_at, NEW.at) >= p.opens_at))) BEGIN SELECT RAISE(ABORT, 'quotation_sealed refused'); END",
        "CREATE TRIGGER evaluation_answer_no_update BEFORE UPDATE ON evaluation_answer WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'evaluation_answer_no_update refused'); END",
        "CREATE TRIGGER evaluation_answer_no_delete BEFORE DELETE ON evaluation_answer WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'evaluation_answer_no_delete refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION closing_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'closing_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER closing_no_update BEFORE UPDATE ON closing FOR EACH ROW EXECUTE FUNCTION closing_no_update()',
        "CREATE FUNCTION closing_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'closing_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER closing_no_delete BEFORE DELETE ON closing FOR EACH ROW EXECUTE FUNCTION closing_no_delete()',
        "CREATE FUNCTION posting_closed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM closing c WHERE c.cycle_id = NEW.cycle_id AND NEW.at < c.ends_at) THEN RAISE EXCEPTION 'posting_closed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_closed BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_closed()',
        "CREATE FUNCTION posting_brought() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'bring' AND (EXISTS (SELECT 1 FROM posting p WHERE p.act = 'bring' AND p.voucher_id = NEW.voucher_id) OR NOT EXISTS (SELECT 1 FROM ledger_account a JOIN cycle c ON c.id = a.cycle_id JOIN subject s ON s.id = c.id JOIN cycle n ON n.id = NEW.cycle_id JOIN subject t ON t.id = n.id WHERE a.cycle_id = NEW.voucher_id AND a.kind = 'carried' AND a.balance = NEW.amount AND t.place_id = s.place_id AND n.year > c.year)) THEN RAISE EXCEPTION 'posting_brought refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_brought BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_brought()',
        "CREATE FUNCTION money_freeze_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('asked>declined', 'asked>frozen', 'frozen>thaw_asked', 'thaw_asked>frozen', 'thaw_asked>thawed') THEN RAISE EXCEPTION 'money_freeze_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER money_freeze_steps BEFORE UPDATE OF state ON money_freeze FOR EACH ROW EXECUTE FUNCTION money_freeze_steps()',
        "CREATE FUNCTION money_freeze_start() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> 'asked' THEN RAISE EXCEPTION 'money_freeze_start refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER money_freeze_start BEFORE INSERT ON money_freeze FOR EACH ROW EXECUTE FUNCTION money_freeze_start()',
        "CREATE FUNCTION money_freeze_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'money_freeze_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER money_freeze_no_delete BEFORE DELETE ON money_freeze FOR EACH ROW EXECUTE FUNCTION money_freeze_no_delete()',
        "CREATE FUNCTION money_freeze_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state IN ('declined','thawed') OR NEW.owner_id <> OLD.owner_id OR NEW.cycle_id <> OLD.cycle_id OR NEW.ground <> OLD.ground OR NEW.document <> OLD.document OR NEW.asked_by <> OLD.asked_by OR NEW.confirmed_by <> OLD.confirmed_by THEN RAISE EXCEPTION 'money_freeze_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER money_freeze_fixed BEFORE UPDATE ON money_freeze FOR EACH ROW EXECUTE FUNCTION money_freeze_fixed()',
        "CREATE FUNCTION posting_frozen() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM ledger_account a JOIN money_freeze f ON f.owner_id IN (a.owner_id, a.cycle_id) WHERE a.id = NEW.credit_id AND f.state IN ('frozen','thaw_asked') AND a.kind NOT IN ('brought','contributed','grant')) THEN RAISE EXCEPTION 'posting_frozen refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_frozen BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_frozen()',
        "CREATE FUNCTION pledge_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'pledge_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER pledge_no_delete BEFORE DELETE ON pledge FOR EACH ROW EXECUTE FUNCTION pledge_no_delete()',
        "CREATE FUNCTION pledge_move_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'pledge_move_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER pledge_move_no_update BEFORE UPDATE ON pledge_move FOR EACH ROW EXECUTE FUNCTION pledge_move_no_update()',
        "CREATE FUNCTION pledge_move_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'pledge_move_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER pledge_move_no_delete BEFORE DELETE ON pledge_move FOR EACH ROW EXECUTE FUNCTION pledge_move_no_delete()',
        "CREATE FUNCTION pledge_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.ended_at IS NOT NULL OR NEW.project_id <> OLD.project_id OR NEW.amount <> OLD.amount OR NEW.party <> OLD.party OR NEW.name <> OLD.name OR NEW.condition <> OLD.condition OR NEW.document <> OLD.document OR EXISTS (SELECT 1 FROM pledge_move m WHERE m.pledge_id = NEW.id) THEN RAISE EXCEPTION 'pledge_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER pledge_fixed BEFORE UPDATE ON pledge FOR EACH ROW EXECUTE FUNCTION pledge_fixed()',
        "CREATE FUNCTION pledge_move_in() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'contribute' AND NOT EXISTS (SELECT 1 FROM pledge p WHERE p.id = NEW.pledge_id AND p.ended_at IS NULL AND p.amount >= NEW.amount + (SELECT COALESCE(SUM(m.amount), 0) FROM pledge_move m WHERE m.pledge_id = p.id AND m.act = 'contribute')) THEN RAISE EXCEPTION 'pledge_move_in refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER pledge_move_in BEFORE INSERT ON pledge_move FOR EACH ROW EXECUTE FUNCTION pledge_move_in()',
        "CREATE FUNCTION pledge_move_back() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act <> 'contribute' AND NEW.amount > (SELECT COALESCE(SUM(CASE WHEN m.act = 'contribute' THEN m.amount ELSE -m.amount END), 0) FROM pledge_move m WHERE m.pledge_id = NEW.pledge_id) THEN RAISE EXCEPTION 'pledge_move_back refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER pledge_move_back BEFORE INSERT ON pledge_move FOR EACH ROW EXECUTE FUNCTION pledge_move_back()',
        "CREATE FUNCTION posting_pledged() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM ledger_account a WHERE a.id IN (NEW.credit_id, NEW.debit_id) AND a.kind = 'contributed') AND NOT EXISTS (SELECT 1 FROM pledge_move m JOIN pledge p ON p.id = m.pledge_id WHERE m.id = NEW.voucher_id AND m.act = NEW.act AND m.amount = NEW.amount AND p.project_id = NEW.subject_id) THEN RAISE EXCEPTION 'posting_pledged refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_pledged BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_pledged()',
        "CREATE FUNCTION posting_before_contract() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'contribute' AND NOT EXISTS (SELECT 1 FROM ledger_account a WHERE a.owner_id = NEW.subject_id AND a.kind = 'committed' AND a.balance > 0) THEN RAISE EXCEPTION 'posting_before_contract refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_before_contract BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_before_contract()',
        "CREATE FUNCTION top_up_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('recorded>declined', 'recorded>posted') THEN RAISE EXCEPTION 'top_up_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER top_up_steps BEFORE UPDATE OF state ON top_up FOR EACH ROW EXECUTE FUNCTION top_up_steps()',
        "CREATE FUNCTION top_up_start() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> 'recorded' THEN RAISE EXCEPTION 'top_up_start refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER top_up_start BEFORE INSERT ON top_up FOR EACH ROW EXECUTE FUNCTION top_up_start()',
        "CREATE FUNCTION top_up_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'top_up_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER top_up_no_delete BEFORE DELETE ON top_up FOR EACH ROW EXECUTE FUNCTION top_up_no_delete()',
        "CREATE FUNCTION top_up_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state <> 'recorded' OR NEW.cycle_id <> OLD.cycle_id OR NEW.amount <> OLD.amount OR NEW.document <> OLD.document OR NEW.reason <> OLD.reason OR NEW.office <> OLD.office OR NEW.recorded_by <> OLD.recorded_by THEN RAISE EXCEPTION 'top_up_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER top_up_fixed BEFORE UPDATE ON top_up FOR EACH ROW EXECUTE FUNCTION top_up_fixed()',
        "CREATE FUNCTION posting_top_up() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'top_up' AND NOT EXISTS (SELECT 1 FROM top_up t WHERE t.id = NEW.voucher_id AND t.cycle_id = NEW.cycle_id AND t.state = 'posted' AND t.amount = NEW.amount) THEN RAISE EXCEPTION 'posting_top_up refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_top_up BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_top_up()',
        "CREATE FUNCTION check_turn_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'check_turn_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER check_turn_no_update BEFORE UPDATE ON check_turn FOR EACH ROW EXECUTE FUNCTION check_turn_no_update()',
        "CREATE FUNCTION check_turn_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'check_turn_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER check_turn_no_delete BEFORE DELETE ON check_turn FOR EACH ROW EXECUTE FUNCTION check_turn_no_delete()',
        "CREATE FUNCTION impression_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'impression_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER impression_no_update BEFORE UPDATE ON impression FOR EACH ROW EXECUTE FUNCTION impression_no_update()',
        "CREATE FUNCTION impression_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'impression_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER impression_no_delete BEFORE DELETE ON impression FOR EACH ROW EXECUTE FUNCTION impression_no_delete()',
        "CREATE FUNCTION impression_answer_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'impression_answer_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER impression_answer_no_update BEFORE UPDATE ON impression_answer FOR EACH ROW EXECUTE FUNCTION impression_answer_no_update()',
        "CREATE FUNCTION impression_answer_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'impression_answer_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER impression_answer_no_delete BEFORE DELETE ON impression_answer FOR EACH ROW EXECUTE FUNCTION impression_answer_no_delete()',
        "CREATE FUNCTION check_item_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('answered>failed', 'answered>passed', 'failed>answered', 'not_applicable>failed', 'passed>failed', 'waiting>failed', 'waiting>not_applicable', 'waiting>passed') THEN RAISE EXCEPTION 'check_item_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER check_item_steps BEFORE UPDATE OF state ON check_item FOR EACH ROW EXECUTE FUNCTION check_item_steps()',
        "CREATE FUNCTION check_item_start() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> 'waiting' THEN RAISE EXCEPTION 'check_item_start refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER check_item_start BEFORE INSERT ON check_item FOR EACH ROW EXECUTE FUNCTION check_item_start()',
        "CREATE FUNCTION acceptance_looked_at() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.cosigned_by IS NOT NULL AND EXISTS (SELECT 1 FROM check_item i WHERE i.acceptance_id = NEW.id AND i.state NOT IN ('passed','not_applicable')) THEN RAISE EXCEPTION 'acceptance_looked_at refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER acceptance_looked_at BEFORE UPDATE ON acceptance FOR EACH ROW EXECUTE FUNCTION acceptance_looked_at()',
        "CREATE FUNCTION check_item_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.text <> OLD.text OR NEW.acceptance_id <> OLD.acceptance_id OR NEW.number <> OLD.number OR EXISTS (SELECT 1 FROM acceptance a WHERE a.id = OLD.acceptance_id AND a.confirmed_at IS NOT NULL) THEN RAISE EXCEPTION 'check_item_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER check_item_fixed BEFORE UPDATE ON check_item FOR EACH ROW EXECUTE FUNCTION check_item_fixed()',
        "CREATE FUNCTION check_turn_pictured() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.kind IN ('failed','answered') AND NEW.file_id IS NULL AND EXISTS (SELECT 1 FROM check_item i WHERE i.id = NEW.item_id AND i.pictured) THEN RAISE EXCEPTION 'check_turn_pictured refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER check_turn_pictured BEFORE INSERT ON check_turn FOR EACH ROW EXECUTE FUNCTION check_turn_pictured()',
        "CREATE FUNCTION check_turn_apart() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.kind <> 'answered' AND (EXISTS (SELECT 1 FROM check_item i JOIN acceptance a ON a.id = i.acceptance_id WHERE i.id = NEW.item_id AND a.requested_by = NEW.by_id) OR EXISTS (SELECT 1 FROM check_turn t WHERE t.item_id = NEW.item_id AND t.kind = 'answered' AND t.by_id = NEW.by_id)) THEN RAISE EXCEPTION 'check_turn_apart refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER check_turn_apart BEFORE INSERT ON check_turn FOR EACH ROW EXECUTE FUNCTION check_turn_apart()',
        "CREATE FUNCTION impression_heard() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM project p WHERE p.id = NEW.project_id AND p.state IN ('acceptance','rectifying','accepted')) THEN RAISE EXCEPTION 'impression_heard refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER impression_heard BEFORE INSERT ON impression FOR EACH ROW EXECUTE FUNCTION impression_heard()',
        "CREATE FUNCTION impression_answer_apart() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM impression i WHERE i.id = NEW.impression_id AND i.author_id = NEW.by_id) THEN RAISE EXCEPTION 'impression_answer_apart refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER impression_answer_apart BEFORE INSERT ON impression_answer FOR EACH ROW EXECUTE FUNCTION impression_answer_apart()',
        "CREATE FUNCTION advance_owed_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'advance_owed_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER advance_owed_no_delete BEFORE DELETE ON advance_owed FOR EACH ROW EXECUTE FUNCTION advance_owed_no_delete()',
        "CREATE FUNCTION advance_owed_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.returned_at IS NOT NULL OR NEW.amount <> OLD.amount OR NEW.contract_id <> OLD.contract_id OR NEW.project_id <> OLD.project_id THEN RAISE EXCEPTION 'advance_owed_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER advance_owed_fixed BEFORE UPDATE ON advance_owed FOR EACH ROW EXECUTE FUNCTION advance_owed_fixed()',
        "CREATE FUNCTION advance_owed_paid() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.amount > (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r JOIN contract c ON c.id = r.contract_id WHERE c.id = NEW.contract_id AND c.ended_at IS NOT NULL AND r.kind = 'advance' AND r.state = 'released') THEN RAISE EXCEPTION 'advance_owed_paid refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER advance_owed_paid BEFORE INSERT ON advance_owed FOR EACH ROW EXECUTE FUNCTION advance_owed_paid()',
        "CREATE FUNCTION evidence_file_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'evidence_file_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER evidence_file_no_delete BEFORE DELETE ON evidence_file FOR EACH ROW EXECUTE FUNCTION evidence_file_no_delete()',
        "CREATE FUNCTION evidence_file_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.evidence_id IS NOT NULL OR OLD.withdrawn_at IS NOT NULL OR NEW.file_id <> OLD.file_id OR NEW.milestone_id <> OLD.milestone_id OR COALESCE(NEW.lon, 0) <> COALESCE(OLD.lon, 0) OR COALESCE(NEW.lat, 0) <> COALESCE(OLD.lat, 0) OR (NEW.taken_at IS NULL) <> (OLD.taken_at IS NULL) OR NEW.taken_at <> OLD.taken_at THEN RAISE EXCEPTION 'evidence_file_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER evidence_file_fixed BEFORE UPDATE ON evidence_file FOR EACH ROW EXECUTE FUNCTION evidence_file_fixed()',
        "CREATE FUNCTION suspension_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('noticed>imposed', 'noticed>void') THEN RAISE EXCEPTION 'suspension_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER suspension_steps BEFORE UPDATE OF state ON suspension FOR EACH ROW EXECUTE FUNCTION suspension_steps()',
        "CREATE FUNCTION suspension_start() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> 'noticed' THEN RAISE EXCEPTION 'suspension_start refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER suspension_start BEFORE INSERT ON suspension FOR EACH ROW EXECUTE FUNCTION suspension_start()',
        "CREATE FUNCTION firm_mark_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'firm_mark_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER firm_mark_no_delete BEFORE DELETE ON firm_mark FOR EACH ROW EXECUTE FUNCTION firm_mark_no_delete()',
        "CREATE FUNCTION suspension_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'suspension_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER suspension_no_delete BEFORE DELETE ON suspension FOR EACH ROW EXECUTE FUNCTION suspension_no_delete()',
        "CREATE FUNCTION suspension_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state <> 'noticed' OR NEW.contractor_id <> OLD.contractor_id OR NEW.project_id <> OLD.project_id OR NEW.ground <> OLD.ground OR NEW.text <> OLD.text THEN RAISE EXCEPTION 'suspension_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER suspension_fixed BEFORE UPDATE ON suspension FOR EACH ROW EXECUTE FUNCTION suspension_fixed()',
        "CREATE FUNCTION suspension_e7() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'imposed' AND NOT EXISTS (SELECT 1 FROM notice_subject s JOIN notice n ON n.id = s.notice_id WHERE n.id = NEW.notice_id AND n.kind = 'E7' AND s.subject_id = NEW.project_id AND s.released_at IS NOT NULL) THEN RAISE EXCEPTION 'suspension_e7 refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER suspension_e7 BEFORE UPDATE OF state ON suspension FOR EACH ROW EXECUTE FUNCTION suspension_e7()',
        "CREATE FUNCTION firm_mark_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.until IS NOT NULL OR NEW.contractor_id <> OLD.contractor_id OR NEW.kind <> OLD.kind OR NEW.mark <> OLD.mark OR NEW.since <> OLD.since THEN RAISE EXCEPTION 'firm_mark_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER firm_mark_fixed BEFORE UPDATE ON firm_mark FOR EACH ROW EXECUTE FUNCTION firm_mark_fixed()',
        "CREATE FUNCTION project_pause_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'project_pause_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER project_pause_no_delete BEFORE DELETE ON project_pause FOR EACH ROW EXECUTE FUNCTION project_pause_no_delete()',
        "CREATE FUNCTION project_pause_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.resumed_at IS NOT NULL OR NEW.project_id <> OLD.project_id OR NEW.reason <> OLD.reason OR NEW.at <> OLD.at OR NEW.until_on <> OLD.until_on THEN RAISE EXCEPTION 'project_pause_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_pause_fixed BEFORE UPDATE ON project_pause FOR EACH ROW EXECUTE FUNCTION project_pause_fixed()',
        "CREATE FUNCTION project_suspended_because() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'executing' AND NEW.state = 'suspended' AND NOT EXISTS (SELECT 1 FROM project_pause s WHERE s.project_id = NEW.id AND s.resumed_at IS NULL) THEN RAISE EXCEPTION 'project_suspended_because refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_suspended_because BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_suspended_because()',
        "CREATE FUNCTION project_resumed_because() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'suspended' AND NEW.state = 'executing' AND EXISTS (SELECT 1 FROM project_pause s WHERE s.project_id = NEW.id AND s.resumed_at IS NULL) THEN RAISE EXCEPTION 'project_resumed_because refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_resumed_because BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_resumed_because()',
        "CREATE FUNCTION payment_reversal_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'payment_reversal_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER payment_reversal_no_delete BEFORE DELETE ON payment_reversal FOR EACH ROW EXECUTE FUNCTION payment_reversal_no_delete()',
        "CREATE FUNCTION payment_request_issuer() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (NEW.mending_id IS NULL AND NOT EXISTS (SELECT 1 FROM contract c JOIN contractor f ON f.id = c.contractor_id WHERE c.id = NEW.contract_id AND c.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) OR (NEW.mending_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM mending m JOIN contractor f ON f.id = m.contractor_id WHERE m.id = NEW.mending_id AND m.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) THEN RAISE EXCEPTION 'payment_request_issuer refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_issuer BEFORE INSERT ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_issuer()',
        "CREATE FUNCTION payment_request_reversed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'reversed' AND NOT EXISTS (SELECT 1 FROM payment_reversal b WHERE b.request_id = NEW.id AND b.confirmed AND b.decided_by NOT IN (OLD.released_by, OLD.requested_by)) THEN RAISE EXCEPTION 'payment_request_reversed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_reversed BEFORE UPDATE OF state ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_reversed()',
        "CREATE FUNCTION payment_reversal_starts() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.decided_at IS NOT NULL OR NOT EXISTS (SELECT 1 FROM payment_request r WHERE r.id = NEW.request_id AND r.state = 'released') THEN RAISE EXCEPTION 'payment_reversal_starts refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_reversal_starts BEFORE INSERT ON payment_reversal FOR EACH ROW EXECUTE FUNCTION payment_reversal_starts()',
        "CREATE FUNCTION payment_reversal_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.decided_at IS NOT NULL OR NEW.request_id <> OLD.request_id OR NEW.cause <> OLD.cause OR NEW.reason <> OLD.reason OR NEW.proposed_by <> OLD.proposed_by THEN RAISE EXCEPTION 'payment_reversal_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_reversal_fixed BEFORE UPDATE ON payment_reversal FOR EACH ROW EXECUTE FUNCTION payment_reversal_fixed()',
        "CREATE FUNCTION payment_request_mending() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind = 'mending' AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.mending_id = NEW.mending_id AND r.state = 'released') > (SELECT m.amount FROM mending m WHERE m.id = NEW.mending_id) THEN RAISE EXCEPTION 'payment_request_mending refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_mending BEFORE UPDATE OF state ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_mending()',
        "CREATE FUNCTION payment_request_own_retention() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('retention','mending') AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.contract_id = NEW.contract_id AND r.state = 'released' AND r.kind IN ('retention','mending')) > (SELECT COALESCE(SUM(r.withheld), 0) FROM payment_request r WHERE r.contract_id = NEW.contract_id AND r.state = 'released') THEN RAISE EXCEPTION 'payment_request_own_retention refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_own_retention BEFORE UPDATE OF state ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_own_retention()',
        "CREATE FUNCTION payment_request_last_part() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('advance','milestone') AND NOT EXISTS (SELECT 1 FROM acceptance a WHERE a.project_id = NEW.project_id AND a.confirmed_at IS NOT NULL) AND NOT EXISTS (SELECT 1 FROM termination t WHERE t.project_id = NEW.project_id AND t.carried AND t.contract_id IS NULL) AND EXISTS (SELECT 1 FROM contract c WHERE c.id = NEW.contract_id AND c.ended_at IS NULL AND c.penalty > 0 AND NEW.amount + (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.contract_id = c.id AND r.state = 'released' AND r.kind IN ('advance','milestone')) > c.advance + (SELECT COALESCE(SUM(m.amount), 0) FROM milestone m WHERE m.contract_id = c.id) + (SELECT COALESCE(SUM(v.amount), 0) FROM variation v WHERE v.contract_id = c.id AND v.state = 'effective') - c.amount * c.penalty_most / 10000) THEN RAISE EXCEPTION 'payment_request_last_part refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_last_part BEFORE UPDATE OF state ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_last_part()',
        "CREATE FUNCTION bidder_tie_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'bidder_tie_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER bidder_tie_no_update BEFORE UPDATE ON bidder_tie FOR EACH ROW EXECUTE FUNCTION bidder_tie_no_update()',
        "CREATE FUNCTION bidder_tie_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'bidder_tie_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER bidder_tie_no_delete BEFORE DELETE ON bidder_tie FOR EACH ROW EXECUTE FUNCTION bidder_tie_no_delete()',
        "CREATE FUNCTION procurement_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.opens_at <> OLD.opens_at OR NEW.public_key <> OLD.public_key OR NEW.text <> OLD.text OR NEW.need <> OLD.need OR NEW.method <> OLD.method OR NEW.attempt <> OLD.attempt OR NEW.project_id <> OLD.project_id OR OLD.void_at IS NOT NULL OR (OLD.opened_at IS NOT NULL AND COALESCE(NEW.opened_at <> OLD.opened_at, 1=1)) THEN RAISE EXCEPTION 'procurement_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER procurement_fixed BEFORE UPDATE ON procurement FOR EACH ROW EXECUTE FUNCTION procurement_fixed()',
        "CREATE FUNCTION award_quoted() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM quotation q JOIN procurement p ON p.id = q.procurement_id WHERE q.id = NEW.quotation_id AND q.contractor_id = NEW.contractor_id AND q.amount = NEW.amount AND p.project_id = NEW.project_id AND p.void_at IS NULL) THEN RAISE EXCEPTION 'award_quoted refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER award_quoted BEFORE INSERT ON award FOR EACH ROW EXECUTE FUNCTION award_quoted()',
        "CREATE FUNCTION award_once() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM award a WHERE a.quotation_id = NEW.quotation_id) THEN RAISE EXCEPTION 'award_once refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER award_once BEFORE INSERT ON award FOR EACH ROW EXECUTE FUNCTION award_once()',
        "CREATE FUNCTION award_tied() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM bidder_tie t JOIN quotation q ON q.procurement_id = t.procurement_id WHERE q.id = NEW.quotation_id AND t.contractor_id = NEW.contractor_id AND t.person_id = NEW.by_id) OR EXISTS (SELECT 1 FROM contractor c WHERE c.id = NEW.contractor_id AND c.person_id = NEW.by_id) THEN RAISE EXCEPTION 'award_tied refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER award_tied BEFORE INSERT ON award FOR EACH ROW EXECUTE FUNCTION award_tied()',
        "CREATE FUNCTION quotation_suspended() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM suspension s WHERE s.contractor_id = NEW.contractor_id AND s.state = 'imposed' AND s.begins_at <= NEW.at AND s.ends_at > NEW.at) THEN RAISE EXCEPTION 'quotation_suspended refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER quotation_suspended BEFORE INSERT ON quotation FOR EACH ROW EXECUTE FUNCTION quotation_suspended()',
        "CREATE FUNCTION quotation_suspended_again() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.sealed IS NOT NULL AND EXISTS (SELECT 1 FROM suspension s WHERE s.contractor_id = NEW.contractor_id AND s.state = 'imposed' AND s.begins_at <= NEW.at AND s.ends_at > NEW.at) THEN RAISE EXCEPTION 'quotation_suspended_again refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER quotation_suspended_again BEFORE UPDATE OF sealed ON quotation FOR EACH ROW EXECUTE FUNCTION quotation_suspended_again()',
        "CREATE FUNCTION award_suspended() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM suspension s WHERE s.contractor_id = NEW.contractor_id AND s.state = 'imposed' AND s.begins_at <= NEW.at AND s.ends_at > NEW.at) THEN RAISE EXCEPTION 'award_suspended refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER award_suspended BEFORE INSERT ON award FOR EACH ROW EXECUTE FUNCTION award_suspended()',
        "CREATE FUNCTION settlement_draft_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'settlement_draft_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER settlement_draft_no_delete BEFORE DELETE ON settlement_draft FOR EACH ROW EXECUTE FUNCTION settlement_draft_no_delete()',
        "CREATE FUNCTION settlement_point_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'settlement_point_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER settlement_point_no_delete BEFORE DELETE ON settlement_point FOR EACH ROW EXECUTE FUNCTION settlement_point_no_delete()',
        "CREATE FUNCTION penalty_waiver_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'penalty_waiver_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER penalty_waiver_no_update BEFORE UPDATE ON penalty_waiver FOR EACH ROW EXECUTE FUNCTION penalty_waiver_no_update()',
        "CREATE FUNCTION penalty_waiver_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'penalty_waiver_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER penalty_waiver_no_delete BEFORE DELETE ON penalty_waiver FOR EACH ROW EXECUTE FUNCTION penalty_waiver_no_delete()',
        "CREATE FUNCTION mending_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'mending_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER mending_no_update BEFORE UPDATE ON mending FOR EACH ROW EXECUTE FUNCTION mending_no_update()',
        "CREATE FUNCTION mending_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'mending_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER mending_no_delete BEFORE DELETE ON mending FOR EACH ROW EXECUTE FUNCTION mending_no_delete()',
        "CREATE FUNCTION settlement_draft_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('answered>agreed', 'answered>insisted', 'answered>unanswered', 'disputed>answered', 'drafted>agreed', 'drafted>disputed', 'drafted>unanswered', 'insisted>decided') THEN RAISE EXCEPTION 'settlement_draft_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER settlement_draft_steps BEFORE UPDATE OF state ON settlement_draft FOR EACH ROW EXECUTE FUNCTION settlement_draft_steps()',
        "CREATE FUNCTION settlement_draft_start() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> 'drafted' THEN RAISE EXCEPTION 'settlement_draft_start refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER settlement_draft_start BEFORE INSERT ON settlement_draft FOR EACH ROW EXECUTE FUNCTION settlement_draft_start()',
        "CREATE FUNCTION settlement_draft_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state IN ('agreed','unanswered','decided') OR NEW.project_id <> OLD.project_id OR NEW.contract_id <> OLD.contract_id THEN RAISE EXCEPTION 'settlement_draft_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER settlement_draft_fixed BEFORE UPDATE ON settlement_draft FOR EACH ROW EXECUTE FUNCTION settlement_draft_fixed()',
        "CREATE FUNCTION settlement_point_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.answer IS NOT NULL OR NEW.text <> OLD.text OR NEW.about <> OLD.about THEN RAISE EXCEPTION 'settlement_point_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER settlement_point_fixed BEFORE UPDATE ON settlement_point FOR EACH ROW EXECUTE FUNCTION settlement_point_fixed()',
        "CREATE FUNCTION termination_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.reason <> OLD.reason OR NEW.fault <> OLD.fault OR (OLD.heard_at IS NOT NULL AND NEW.heard <> OLD.heard) OR COALESCE(NEW.contract_id, 0) <> COALESCE(OLD.contract_id, 0) THEN RAISE EXCEPTION 'termination_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER termination_fixed BEFORE UPDATE ON termination FOR EACH ROW EXECUTE FUNCTION termination_fixed()',
        "CREATE FUNCTION contract_replaced() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.ended_at IS NULL AND NEW.ended_at IS NOT NULL AND NOT EXISTS (SELECT 1 FROM termination t WHERE t.contract_id = NEW.id AND t.confirmed_at IS NOT NULL) THEN RAISE EXCEPTION 'contract_replaced refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER contract_replaced BEFORE UPDATE OF ended_at ON contract FOR EACH ROW EXECUTE FUNCTION contract_replaced()',
        "CREATE FUNCTION settlement_replied() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM settlement_draft d WHERE d.project_id = NEW.project_id AND d.state IN ('agreed','unanswered','decided')) THEN RAISE EXCEPTION 'settlement_replied refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER settlement_replied BEFORE INSERT ON settlement FOR EACH ROW EXECUTE FUNCTION settlement_replied()',
        "CREATE FUNCTION posting_penalty() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'penalty' AND NEW.amount + (SELECT COALESCE(SUM(p.amount), 0) FROM posting p WHERE p.subject_id = NEW.subject_id AND p.act = 'penalty') > (SELECT COALESCE(MAX(c.amount * c.penalty_most / 10000), 0) FROM contract c WHERE c.project_id = NEW.subject_id AND c.ended_at IS NULL) THEN RAISE EXCEPTION 'posting_penalty refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_penalty BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_penalty()',
        "CREATE FUNCTION mending_by_another() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM contract c WHERE c.project_id = NEW.project_id AND c.contractor_id = NEW.contractor_id) OR NEW.amount > (SELECT COALESCE(MAX(a.balance), 0) FROM ledger_account a WHERE a.owner_id = NEW.project_id AND a.kind = 'retention') THEN RAISE EXCEPTION 'mending_by_another refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER mending_by_another BEFORE INSERT ON mending FOR EACH ROW EXECUTE FUNCTION mending_by_another()',
        "CREATE FUNCTION project_handed_over() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'accepted' AND OLD.state <> NEW.state AND NOT EXISTS (SELECT 1 FROM acceptance a WHERE a.project_id = NEW.id AND a.confirmed_at IS NOT NULL AND a.maintainer IS NOT NULL AND a.number = (SELECT MAX(b.number) FROM acceptance b WHERE b.project_id = NEW.id)) THEN RAISE EXCEPTION 'project_handed_over refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER project_handed_over BEFORE UPDATE OF state ON project FOR EACH ROW EXECUTE FUNCTION project_handed_over()',
        "CREATE FUNCTION posting_reversed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'reverse' AND NOT EXISTS (SELECT 1 FROM payment_request r WHERE r.id = NEW.voucher_id AND r.project_id = NEW.subject_id AND r.state = 'reversed' AND NEW.amount = CASE WHEN (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) = 'retention' THEN r.withheld ELSE r.amount - r.withheld END AND (r.kind IN ('retention','mending')) = ((SELECT kind FROM ledger_account WHERE id = NEW.debit_id) = 'retention')) THEN RAISE EXCEPTION 'posting_reversed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_reversed BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_reversed()',
        "CREATE FUNCTION bank_statement_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'bank_statement_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER bank_statement_no_delete BEFORE DELETE ON bank_statement FOR EACH ROW EXECUTE FUNCTION bank_statement_no_delete()',
        "CREATE FUNCTION bank_match_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'bank_match_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER bank_match_no_delete BEFORE DELETE ON bank_match FOR EACH ROW EXECUTE FUNCTION bank_match_no_delete()',
        "CREATE FUNCTION bank_line_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'bank_line_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER bank_line_no_update BEFORE UPDATE ON bank_line FOR EACH ROW EXECUTE FUNCTION bank_line_no_update()',
        "CREATE FUNCTION bank_line_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'bank_line_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER bank_line_no_delete BEFORE DELETE ON bank_line FOR EACH ROW EXECUTE FUNCTION bank_line_no_delete()',
        "CREATE FUNCTION bank_statement_adds_up() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.whole OR NOT NEW.whole OR NEW.account_id <> OLD.account_id OR NEW.opening <> OLD.opening OR NEW.closing <> OLD.closing OR NEW.repeated <> OLD.repeated OR NEW.closing <> NEW.opening + NEW.repeated + (SELECT COALESCE(SUM(l.amount), 0) FROM bank_line l WHERE l.statement_id = NEW.id) THEN RAISE EXCEPTION 'bank_statement_adds_up refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER bank_statement_adds_up BEFORE UPDATE ON bank_statement FOR EACH ROW EXECUTE FUNCTION bank_statement_adds_up()',
        "CREATE FUNCTION bank_statement_starts() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.whole THEN RAISE EXCEPTION 'bank_statement_starts refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER bank_statement_starts BEFORE INSERT ON bank_statement FOR EACH ROW EXECUTE FUNCTION bank_statement_starts()',
        "CREATE FUNCTION bank_line_of_open_statement() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM bank_statement s WHERE s.id = NEW.statement_id AND s.account_id = NEW.account_id AND NOT s.whole) THEN RAISE EXCEPTION 'bank_line_of_open_statement refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER bank_line_of_open_statement BEFORE INSERT ON bank_line FOR EACH ROW EXECUTE FUNCTION bank_line_of_open_statement()',
        "CREATE FUNCTION bank_match_equal() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.posting_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM posting p JOIN ledger_account d ON d.id = p.debit_id JOIN ledger_account c ON c.id = p.credit_id JOIN subject s ON s.id = p.cycle_id JOIN bank_line l ON l.id = NEW.line_id JOIN paying_account a ON a.id = l.account_id WHERE p.id = NEW.posting_id AND (d.kind IN ('contributed', 'grant', 'paid', 'returned')) <> (c.kind IN ('contributed', 'grant', 'paid', 'returned')) AND (d.kind IN ('contributed', 'grant', 'paid', 'returned')) = (l.amount < 0) AND substr(s.path, 1, length(a.path)) = a.path AND p.amount + (SELECT COALESCE(SUM(q.amount), 0) FROM bank_match m JOIN posting q ON q.id = m.posting_id WHERE m.line_id = NEW.line_id AND m.undone_at IS NULL) <= ABS(l.amount)) THEN RAISE EXCEPTION 'bank_match_equal refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER bank_match_equal BEFORE INSERT ON bank_match FOR EACH ROW EXECUTE FUNCTION bank_match_equal()',
        "CREATE FUNCTION bank_match_alone() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM bank_match m WHERE m.line_id = NEW.line_id AND m.undone_at IS NULL AND (m.posting_id IS NULL OR NEW.posting_id IS NULL)) THEN RAISE EXCEPTION 'bank_match_alone refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER bank_match_alone BEFORE INSERT ON bank_match FOR EACH ROW EXECUTE FUNCTION bank_match_alone()',
        "CREATE FUNCTION bank_match_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.undone_at IS NOT NULL OR NEW.undone_at IS NULL OR NEW.line_id <> OLD.line_id OR NEW.ground <> OLD.ground OR COALESCE(NEW.posting_id, 0) <> COALESCE(OLD.posting_id, 0) OR NEW.reason <> OLD.reason THEN RAISE EXCEPTION 'bank_match_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER bank_match_fixed BEFORE UPDATE ON bank_match FOR EACH ROW EXECUTE FUNCTION bank_match_fixed()',
        "CREATE FUNCTION payee_account_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('confirmed>replaced', 'entered>confirmed', 'entered>refused', 'entered>replaced') THEN RAISE EXCEPTION 'payee_account_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payee_account_steps BEFORE UPDATE OF state ON payee_account FOR EACH ROW EXECUTE FUNCTION payee_account_steps()',
        "CREATE FUNCTION payee_account_start() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> 'entered' THEN RAISE EXCEPTION 'payee_account_start refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payee_account_start BEFORE INSERT ON payee_account FOR EACH ROW EXECUTE FUNCTION payee_account_start()',
        "CREATE FUNCTION payment_order_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('made>called_off', 'made>sent') THEN RAISE EXCEPTION 'payment_order_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_order_steps BEFORE UPDATE OF state ON payment_order FOR EACH ROW EXECUTE FUNCTION payment_order_steps()',
        "CREATE FUNCTION payment_order_start() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> 'made' THEN RAISE EXCEPTION 'payment_order_start refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_order_start BEFORE INSERT ON payment_order FOR EACH ROW EXECUTE FUNCTION payment_order_start()',
        "CREATE FUNCTION payee_account_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'payee_account_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER payee_account_no_delete BEFORE DELETE ON payee_account FOR EACH ROW EXECUTE FUNCTION payee_account_no_delete()',
        "CREATE FUNCTION paying_account_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'paying_account_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER paying_account_no_delete BEFORE DELETE ON paying_account FOR EACH ROW EXECUTE FUNCTION paying_account_no_delete()',
        "CREATE FUNCTION payment_order_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'payment_order_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER payment_order_no_delete BEFORE DELETE ON payment_order FOR EACH ROW EXECUTE FUNCTION payment_order_no_delete()',
        "CREATE FUNCTION ordered_payment_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'ordered_payment_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER ordered_payment_no_delete BEFORE DELETE ON ordered_payment FOR EACH ROW EXECUTE FUNCTION ordered_payment_no_delete()',
        "CREATE FUNCTION payment_receipt_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'payment_receipt_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_receipt_no_update BEFORE UPDATE ON payment_receipt FOR EACH ROW EXECUTE FUNCTION payment_receipt_no_update()',
        "CREATE FUNCTION payment_receipt_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'payment_receipt_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER payment_receipt_no_delete BEFORE DELETE ON payment_receipt FOR EACH ROW EXECUTE FUNCTION payment_receipt_no_delete()',
        "CREATE FUNCTION payee_account_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF COALESCE(NEW.contractor_id, 0) <> COALESCE(OLD.contractor_id, 0) OR COALESCE(NEW.pledge_id, 0) <> COALESCE(OLD.pledge_id, 0) OR NEW.person_id <> OLD.person_id OR NEW.holder <> OLD.holder OR NEW.sealed <> OLD.sealed OR NEW.number_index <> OLD.number_index OR NEW.tail <> OLD.tail OR (OLD.checked_by IS NOT NULL AND (NEW.checked_by <> OLD.checked_by OR NEW.called <> OLD.called)) THEN RAISE EXCEPTION 'payee_account_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payee_account_fixed BEFORE UPDATE ON payee_account FOR EACH ROW EXECUTE FUNCTION payee_account_fixed()',
        "CREATE FUNCTION paying_account_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.closed_at IS NOT NULL OR NEW.place_id <> OLD.place_id OR NEW.path <> OLD.path OR NEW.holder <> OLD.holder OR NEW.sealed <> OLD.sealed OR NEW.tail <> OLD.tail THEN RAISE EXCEPTION 'paying_account_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER paying_account_fixed BEFORE UPDATE ON paying_account FOR EACH ROW EXECUTE FUNCTION paying_account_fixed()',
        "CREATE FUNCTION ordered_payment_owed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.payment_id IS NOT NULL AND (NEW.amount <> (SELECT COALESCE(SUM(p.amount), 0) FROM posting p JOIN ledger_account d ON d.id = p.debit_id WHERE p.voucher_id = NEW.payment_id AND p.act IN ('pay', 'release_retention') AND d.kind = 'paid') OR EXISTS (SELECT 1 FROM posting p WHERE p.voucher_id = NEW.payment_id AND p.act = 'reverse') OR EXISTS (SELECT 1 FROM payment_request r JOIN subject s ON s.id = r.project_id JOIN money_freeze f ON f.owner_id IN (s.id, s.cycle_id) WHERE r.id = NEW.payment_id AND f.state IN ('frozen', 'thaw_asked')) OR NOT EXISTS (SELECT 1 FROM payee_account a JOIN contractor c ON c.id = a.contractor_id JOIN payment_request r ON r.invoice_issuer = c.credit_code WHERE a.id = NEW.account_id AND a.state = 'confirmed' AND r.id = NEW.payment_id)) THEN RAISE EXCEPTION 'ordered_payment_owed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER ordered_payment_owed BEFORE INSERT ON ordered_payment FOR EACH ROW EXECUTE FUNCTION ordered_payment_owed()',
        "CREATE FUNCTION ordered_refund_owed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.refund_id IS NOT NULL AND (NOT EXISTS (SELECT 1 FROM posting p JOIN ledger_account d ON d.id = p.debit_id JOIN pledge_move m ON m.id = p.voucher_id JOIN payee_account a ON a.pledge_id = m.pledge_id WHERE m.id = NEW.refund_id AND d.kind = 'contributed' AND p.amount = NEW.amount AND a.id = NEW.account_id AND a.state = 'confirmed') OR EXISTS (SELECT 1 FROM pledge_move m JOIN pledge g ON g.id = m.pledge_id JOIN subject s ON s.id = g.project_id JOIN money_freeze f ON f.owner_id IN (s.id, s.cycle_id) WHERE m.id = NEW.refund_id AND f.state IN ('frozen', 'thaw_asked'))) THEN RAISE EXCEPTION 'ordered_refund_owed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER ordered_refund_owed BEFORE INSERT ON ordered_payment FOR EACH ROW EXECUTE FUNCTION ordered_refund_owed()',
        "CREATE FUNCTION ordered_payment_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.dropped_at IS NOT NULL OR NEW.dropped_at IS NULL OR NEW.order_id <> OLD.order_id OR COALESCE(NEW.payment_id, 0) <> COALESCE(OLD.payment_id, 0) OR COALESCE(NEW.refund_id, 0) <> COALESCE(OLD.refund_id, 0) OR NEW.account_id <> OLD.account_id OR NEW.amount <> OLD.amount OR NOT EXISTS (SELECT 1 FROM payment_order o WHERE o.id = NEW.order_id AND o.state = 'called_off') THEN RAISE EXCEPTION 'ordered_payment_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER ordered_payment_fixed BEFORE UPDATE ON ordered_payment FOR EACH ROW EXECUTE FUNCTION ordered_payment_fixed()',
        "CREATE FUNCTION payment_receipt_shown() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM bank_match m JOIN posting p ON p.id = m.posting_id WHERE p.voucher_id = NEW.payment_id AND p.act IN ('pay', 'release_retention') AND m.undone_at IS NULL) THEN RAISE EXCEPTION 'payment_receipt_shown refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_receipt_shown BEFORE INSERT ON payment_receipt FOR EACH ROW EXECUTE FUNCTION payment_receipt_shown()',
        "CREATE FUNCTION payment_hold_enough() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (SELECT COUNT(*) FROM payment_hold h WHERE h.project_id = NEW.project_id AND h.by_id = NEW.by_id) >= 2 THEN RAISE EXCEPTION 'payment_hold_enough refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_hold_enough BEFORE INSERT ON payment_hold FOR EACH ROW EXECUTE FUNCTION payment_hold_enough()',
        "CREATE FUNCTION phone_entry_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'phone_entry_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER phone_entry_no_update BEFORE UPDATE ON phone_entry FOR EACH ROW EXECUTE FUNCTION phone_entry_no_update()',
        "CREATE FUNCTION phone_entry_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'phone_entry_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER phone_entry_no_delete BEFORE DELETE ON phone_entry FOR EACH ROW EXECUTE FUNCTION phone_entry_no_delete()',
        "CREATE FUNCTION phone_entry_own() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM inspection i WHERE i.id = NEW.inspection_id AND i.by_id = NEW.person_id) AND NOT EXISTS (SELECT 1 FROM milestone_check c WHERE c.id = NEW.check_id AND c.by_id = NEW.person_id) THEN RAISE EXCEPTION 'phone_entry_own refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER phone_entry_own BEFORE INSERT ON phone_entry FOR EACH ROW EXECUTE FUNCTION phone_entry_own()',
        "CREATE FUNCTION supervisor_report_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'supervisor_report_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_report_no_update BEFORE UPDATE ON supervisor_report FOR EACH ROW EXECUTE FUNCTION supervisor_report_no_update()',
        "CREATE FUNCTION supervisor_report_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'supervisor_report_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER supervisor_report_no_delete BEFORE DELETE ON supervisor_report FOR EACH ROW EXECUTE FUNCTION supervisor_report_no_delete()',
        "CREATE FUNCTION supervisor_report_served() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM supervisor s WHERE s.id = NEW.supervisor_id AND s.holding_id IS NOT NULL) THEN RAISE EXCEPTION 'supervisor_report_served refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_report_served BEFORE INSERT ON supervisor_report FOR EACH ROW EXECUTE FUNCTION supervisor_report_served()',
        "CREATE FUNCTION supervisor_load() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'serving' AND OLD.state <> 'serving' AND (SELECT COUNT(*) FROM supervisor s JOIN project j ON j.id = s.project_id WHERE s.person_id = NEW.person_id AND s.state = 'serving' AND s.id <> NEW.id AND j.state NOT IN ('closed', 'closed_with_reservations', 'terminated')) >= (SELECT c.load FROM supervision c WHERE c.project_id = NEW.project_id) THEN RAISE EXCEPTION 'supervisor_load refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER supervisor_load BEFORE UPDATE OF state ON supervisor FOR EACH ROW EXECUTE FUNCTION supervisor_load()',
        "CREATE FUNCTION evaluation_draw_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'evaluation_draw_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER evaluation_draw_no_update BEFORE UPDATE ON evaluation_draw FOR EACH ROW EXECUTE FUNCTION evaluation_draw_no_update()',
        "CREATE FUNCTION evaluation_draw_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'evaluation_draw_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER evaluation_draw_no_delete BEFORE DELETE ON evaluation_draw FOR EACH ROW EXECUTE FUNCTION evaluation_draw_no_delete()',
        "CREATE FUNCTION evaluation_mark_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'evaluation_mark_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER evaluation_mark_no_update BEFORE UPDATE ON evaluation_mark FOR EACH ROW EXECUTE FUNCTION evaluation_mark_no_update()',
        "CREATE FUNCTION evaluation_mark_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'evaluation_mark_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER evaluation_mark_no_delete BEFORE DELETE ON evaluation_mark FOR EACH ROW EXECUTE FUNCTION evaluation_mark_no_delete()',
        "CREATE FUNCTION evaluation_asked_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'evaluation_asked_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER evaluation_asked_no_delete BEFORE DELETE ON evaluation_asked FOR EACH ROW EXECUTE FUNCTION evaluation_asked_no_delete()',
        "CREATE FUNCTION evaluation_asked_drawn() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM evaluation e JOIN evaluation_draw d ON d.project_id = e.project_id AND d.number = e.number JOIN lot_place p ON p.lot_id = d.lot_id JOIN roll_entry r ON r.person_id = p.member_id WHERE e.id = NEW.evaluation_id AND r.id = NEW.entry_id AND p.rank IS NOT NULL AND p.rank >= NEW.rank AND NEW.rank <= e.asked) THEN RAISE EXCEPTION 'evaluation_asked_drawn refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER evaluation_asked_drawn BEFORE INSERT ON evaluation_asked FOR EACH ROW EXECUTE FUNCTION evaluation_asked_drawn()',
        "CREATE FUNCTION evaluation_asked_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.entry_id <> OLD.entry_id OR NEW.rank <> OLD.rank OR NEW.slip <> OLD.slip THEN RAISE EXCEPTION 'evaluation_asked_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER evaluation_asked_fixed BEFORE UPDATE ON evaluation_asked FOR EACH ROW EXECUTE FUNCTION evaluation_asked_fixed()',
        "CREATE FUNCTION evaluation_mark_in_time() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM evaluation e WHERE e.id = NEW.evaluation_id AND (e.closed_at IS NOT NULL OR NEW.at >= e.closes_at OR NEW.at < e.opens_at)) THEN RAISE EXCEPTION 'evaluation_mark_in_time refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER evaluation_mark_in_time BEFORE INSERT ON evaluation_mark FOR EACH ROW EXECUTE FUNCTION evaluation_mark_in_time()',
        "CREATE FUNCTION evaluation_mark_drawn() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (NEW.drawn AND NOT EXISTS (SELECT 1 FROM evaluation_asked q WHERE q.evaluation_id = NEW.evaluation_id AND q.entry_id = NEW.entry_id)) OR (NOT NEW.drawn AND EXISTS (SELECT 1 FROM evaluation_asked q WHERE q.evaluation_id = NEW.evaluation_id AND q.entry_id = NEW.entry_id)) THEN RAISE EXCEPTION 'evaluation_mark_drawn refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER evaluation_mark_drawn BEFORE INSERT ON evaluation_mark FOR EACH ROW EXECUTE FUNCTION evaluation_mark_drawn()',
        "CREATE FUNCTION evaluation_answer_marked() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (SELECT COUNT(*) FROM evaluation_answer x WHERE x.evaluation_id = NEW.evaluation_id AND x.drawn = NEW.drawn) >= (SELECT COUNT(*) FROM evaluation_mark x WHERE x.evaluation_id = NEW.evaluation_id AND x.drawn = NEW.drawn) THEN RAISE EXCEPTION 'evaluation_answer_marked refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER evaluation_answer_marked BEFORE INSERT ON evaluation_answer FOR EACH ROW EXECUTE FUNCTION evaluation_answer_marked()',
        "CREATE FUNCTION past_project_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'past_project_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER past_project_no_delete BEFORE DELETE ON past_project FOR EACH ROW EXECUTE FUNCTION past_project_no_delete()',
        "CREATE FUNCTION past_project_cost_insert() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM settlement s WHERE s.project_id = NEW.project_id AND s.paid + s.retention = NEW.cost) THEN RAISE EXCEPTION 'past_project_cost_insert refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER past_project_cost_insert BEFORE INSERT ON past_project FOR EACH ROW EXECUTE FUNCTION past_project_cost_insert()',
        "CREATE FUNCTION past_project_cost_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NOT EXISTS (SELECT 1 FROM settlement s WHERE s.project_id = NEW.project_id AND s.paid + s.retention = NEW.cost) THEN RAISE EXCEPTION 'past_project_cost_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER past_project_cost_update BEFORE UPDATE ON past_project FOR EACH ROW EXECUTE FUNCTION past_project_cost_update()',
        "CREATE FUNCTION matter_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('answered>dispatched', 'answered>failed', 'answered>silent', 'answered>solved', 'dispatched>answered', 'dispatched>joined', 'reported>dispatched', 'solved>closed', 'solved>dispatched', 'solved>failed') THEN RAISE EXCEPTION 'matter_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER matter_steps BEFORE UPDATE OF state ON matter FOR EACH ROW EXECUTE FUNCTION matter_steps()',
        "CREATE FUNCTION matter_start() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> 'reported' THEN RAISE EXCEPTION 'matter_start refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER matter_start BEFORE INSERT ON matter FOR EACH ROW EXECUTE FUNCTION matter_start()',
        "CREATE FUNCTION matter_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'matter_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER matter_no_delete BEFORE DELETE ON matter FOR EACH ROW EXECUTE FUNCTION matter_no_delete()',
        "CREATE FUNCTION matter_turn_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'matter_turn_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER matter_turn_no_delete BEFORE DELETE ON matter_turn FOR EACH ROW EXECUTE FUNCTION matter_turn_no_delete()',
        "CREATE FUNCTION matter_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.about_id <> OLD.about_id OR NEW.kind <> OLD.kind OR NEW.topic <> OLD.topic OR NEW.reporter_id <> OLD.reporter_id OR NEW.reported_at <> OLD.reported_at OR NEW.reopened < OLD.reopened OR (OLD.returned AND NOT NEW.returned) THEN RAISE EXCEPTION 'matter_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER matter_fixed BEFORE UPDATE ON matter FOR EACH ROW EXECUTE FUNCTION matter_fixed()',
        "CREATE FUNCTION matter_turn_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.shown_at IS NOT NULL OR NEW.matter_id <> OLD.matter_id OR NEW.act <> OLD.act OR NEW.text <> OLD.text OR NEW.at <> OLD.at OR COALESCE(NEW.by_id, 0) <> COALESCE(OLD.by_id, 0) OR COALESCE(NEW.helper_id, 0) <> COALESCE(OLD.helper_id, 0) OR COALESCE(NEW.file_id, 0) <> COALESCE(OLD.file_id, 0) THEN RAISE EXCEPTION 'matter_turn_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER matter_turn_fixed BEFORE UPDATE ON matter_turn FOR EACH ROW EXECUTE FUNCTION matter_turn_fixed()',
        "CREATE FUNCTION matter_turn_reporter() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (NEW.act IN ('confirm', 'deny') AND (NOT EXISTS (SELECT 1 FROM matter m WHERE (m.id = NEW.matter_id OR m.joined_id = NEW.matter_id) AND m.reporter_id = NEW.by_id) OR EXISTS (SELECT 1 FROM matter_turn t WHERE t.matter_id = NEW.matter_id AND t.act = 'answer' AND t.by_id = NEW.helper_id))) OR (NEW.act = 'answer' AND EXISTS (SELECT 1 FROM matter m WHERE (m.id = NEW.matter_id OR m.joined_id = NEW.matter_id) AND m.reporter_id = NEW.by_id)) THEN RAISE EXCEPTION 'matter_turn_reporter refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER matter_turn_reporter BEFORE INSERT ON matter_turn FOR EACH ROW EXECUTE FUNCTION matter_turn_reporter()',
        "CREATE FUNCTION matter_answered() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (NEW.state = 'answered' AND OLD.state <> 'answered' AND (SELECT COALESCE(MAX(t.id), 0) FROM matter_turn t WHERE t.matter_id = NEW.id AND t.act = 'answer') <= (SELECT COALESCE(MAX(t.id), 0) FROM matter_turn t WHERE t.matter_id = NEW.id AND t.act = 'deny')) OR (NEW.state IN ('solved', 'closed') AND OLD.state <> NEW.state AND ((SELECT COALESCE(MAX(t.id), 0) FROM matter_turn t WHERE t.matter_id = NEW.id AND t.act = 'answer') = 0 OR (SELECT COALESCE(MAX(t.id), 0) FROM matter_turn t WHERE t.matter_id = NEW.id AND t.act = 'confirm') < (SELECT COALESCE(MAX(t.id), 0) FROM matter_turn t WHERE t.matter_id = NEW.id AND t.act = 'answer'))) THEN RAISE EXCEPTION 'matter_answered refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER matter_answered BEFORE UPDATE OF state ON matter FOR EACH ROW EXECUTE FUNCTION matter_answered()',
        "CREATE FUNCTION matter_same() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.joined_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM matter m WHERE m.id = NEW.joined_id AND m.id <> NEW.id AND m.about_id = NEW.about_id AND m.joined_id IS NULL) THEN RAISE EXCEPTION 'matter_same refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER matter_same BEFORE UPDATE OF joined_id ON matter FOR EACH ROW EXECUTE FUNCTION matter_same()',
        "CREATE FUNCTION posting_defect() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.act = 'release_retention' AND EXISTS (SELECT 1 FROM matter m WHERE m.about_id = NEW.subject_id AND m.kind = 'defect' AND m.state IN ('reported', 'dispatched', 'answered')) AND NOT EXISTS (SELECT 1 FROM payment_request r WHERE r.id = NEW.voucher_id AND r.kind = 'mending') THEN RAISE EXCEPTION 'posting_defect refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_defect BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_defect()',
        "CREATE FUNCTION posting_flow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (NEW.act || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.debit_id)) NOT IN ('open>grant>pool', 'open>pool>variation_reserve', 'open>pool>urgent_reserve', 'top_up>grant>pool', 'bring>brought>pool', 'reserve>pool>reserved', 'release>reserved>pool', 'overshoot>urgent_reserve>reserved', 'commit>reserved>committed', 'commit>pool>committed', 'contribute>contributed>committed', 'contract>committed>contracted', 'contract>committed>pool', 'contract>committed>contributed', 'supplement>variation_reserve>contracted', 'supplement>variation_reserve>committed', 'reduce>contracted>pool', 'reduce>contracted>contributed', 'replace>contracted>committed', 'pay>contracted>paid', 'pay>contracted>retention', 'reverse>paid>contracted', 'reverse>retention>contracted', 'reverse>paid>retention', 'penalty>contracted>pool', 'settle>contracted>pool', 'settle>committed>pool', 'settle>contracted>contributed', 'settle>committed>contributed', 'terminate>contracted>pool', 'terminate>committed>pool', 'terminate>contracted>contributed', 'terminate>committed>contributed', 'reclaim>paid>pool', 'reclaim>paid>contributed', 'release_retention>retention>paid', 'carry>pool>carried', 'carry>variation_reserve>carried', 'carry>urgent_reserve>carried', 'return>pool>returned', 'return>variation_reserve>returned', 'return>urgent_reserve>returned') THEN RAISE EXCEPTION 'posting_flow refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_flow BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_flow()',
        "CREATE FUNCTION acceptance_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.confirmed_at IS NOT NULL THEN RAISE EXCEPTION 'acceptance_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER acceptance_fixed BEFORE UPDATE ON acceptance FOR EACH ROW EXECUTE FUNCTION acceptance_fixed()',
        "CREATE FUNCTION contract_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.ended_at IS NOT NULL OR NEW.amount <> OLD.amount OR NEW.advance <> OLD.advance OR NEW.retention <> OLD.retention OR NEW.penalty <> OLD.penalty OR NEW.penalty_most <> OLD.penalty_most OR NEW.contractor_id <> OLD.contractor_id OR COALESCE(NEW.planned_on, NEW.ends_on) <> COALESCE(OLD.planned_on, OLD.ends_on) THEN RAISE EXCEPTION 'contract_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER contract_fixed BEFORE UPDATE ON contract FOR EACH ROW EXECUTE FUNCTION contract_fixed()',
        "CREATE FUNCTION milestone_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'verified' OR NEW.weight <> OLD.weight OR NEW.amount <> OLD.amount OR NEW.contract_id <> OLD.contract_id OR NEW.project_id <> OLD.project_id OR COALESCE(NEW.planned_on, NEW.due_on) <> COALESCE(OLD.planned_on, OLD.due_on) THEN RAISE EXCEPTION 'milestone_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER milestone_fixed BEFORE UPDATE ON milestone FOR EACH ROW EXECUTE FUNCTION milestone_fixed()',
        "CREATE FUNCTION evaluation_closed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.closed_at IS NOT NULL OR NEW.asked <> OLD.asked OR NEW.project_id <> OLD.project_id THEN RAISE EXCEPTION 'evaluation_closed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER evaluation_closed BEFORE UPDATE ON evaluation FOR EACH ROW EXECUTE FUNCTION evaluation_closed()',
        "CREATE FUNCTION payment_request_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('released>reversed', 'requested>returned', 'requested>verified', 'verified>released', 'verified>returned') THEN RAISE EXCEPTION 'payment_request_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_steps BEFORE UPDATE OF state ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_steps()',
        "CREATE FUNCTION payment_request_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state IN ('returned', 'reversed') OR (OLD.state = 'released' AND (NEW.state <> 'reversed' OR NEW.verified_by <> OLD.verified_by OR NEW.released_by <> OLD.released_by)) OR NEW.amount <> OLD.amount OR NEW.withheld <> OLD.withheld OR NEW.project_id <> OLD.project_id OR NEW.invoice_number <> OLD.invoice_number OR NEW.invoice_issuer <> OLD.invoice_issuer OR NEW.requested_by <> OLD.requested_by THEN RAISE EXCEPTION 'payment_request_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_fixed BEFORE UPDATE ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_fixed()',
        "CREATE FUNCTION payment_request_within() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('advance','milestone') AND NEW.amount > (SELECT COALESCE(MAX(a.balance), 0) FROM ledger_account a WHERE a.owner_id = NEW.project_id AND a.kind = 'contracted') THEN RAISE EXCEPTION 'payment_request_within refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_within BEFORE UPDATE OF state ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_within()',
        "CREATE FUNCTION quotation_in_time() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.sealed IS NULL OR EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND (p.opened_at IS NOT NULL OR NEW.at >= p.opens_at)) THEN RAISE EXCEPTION 'quotation_in_time refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER quotation_in_time BEFORE INSERT ON quotation FOR EACH ROW EXECUTE FUNCTION quotation_in_time()',
        "CREATE FUNCTION quotation_sealed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.contractor_id <> OLD.contractor_id OR NEW.procurement_id <> OLD.procurement_id OR OLD.amount IS NOT NULL OR (NEW.amount IS NOT NULL AND (OLD.sealed IS NULL OR NEW.receipt <> OLD.receipt OR NEW.at <> OLD.at OR EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND p.opened_at IS NULL))) OR (NEW.amount IS NULL AND EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND (p.opened_at IS NOT NULL OR COALESCE(NEW.withdrawn_at, NEW.at) >= p.opens_at))) THEN RAISE EXCEPTION 'quotation_sealed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER quotation_sealed BEFORE UPDATE ON quotation FOR EACH ROW EXECUTE FUNCTION quotation_sealed()',
        "CREATE FUNCTION evaluation_answer_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'evaluation_answer_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER evaluation_answer_no_update BEFORE UPDATE ON evaluation_answer FOR EACH ROW EXECUTE FUNCTION evaluation_answer_no_update()',
        "CREATE FUNCTION evaluation_answer_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'evaluation_answer_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER evaluation_answer_no_delete BEFORE DELETE ON evaluation_answer FOR EACH ROW EXECUTE FUNCTION evaluation_answer_no_delete()',
    ],
}
GUARDED = [
    ("closing_no_update", "closing"),
    ("closing_no_delete", "closing"),
    ("posting_closed", "posting"),
    ("posting_brought", "posting"),
    ("money_freeze_steps", "money_freeze"),
    ("money_freeze_start", "money_freeze"),
    ("money_freeze_no_delete", "money_freeze"),
    ("money_freeze_fixed", "money_freeze"),
    ("posting_frozen", "posting"),
    ("pledge_no_delete", "pledge"),
    ("pledge_move_no_update", "pledge_move"),
    ("pledge_move_no_delete", "pledge_move"),
    ("pledge_fixed", "pledge"),
    ("pledge_move_in", "pledge_move"),
    ("pledge_move_back", "pledge_move"),
    ("posting_pledged", "posting"),
    ("posting_before_contract", "posting"),
    ("top_up_steps", "top_up"),
    ("top_up_start", "top_up"),
    ("top_up_no_delete", "top_up"),
    ("top_up_fixed", "top_up"),
    ("posting_top_up", "posting"),
    ("check_turn_no_update", "check_turn"),
    ("check_turn_no_delete", "check_turn"),
    ("impression_no_update", "impression"),
    ("impression_no_delete", "impression"),
    ("impression_answer_no_update", "impression_answer"),
    ("impression_answer_no_delete", "impression_answer"),
    ("check_item_steps", "check_item"),
    ("check_item_start", "check_item"),
    ("acceptance_looked_at", "acceptance"),
    ("check_item_fixed", "check_item"),
    ("check_turn_pictured", "check_turn"),
    ("check_turn_apart", "check_turn"),
    ("impression_heard", "impression"),
    ("impression_answer_apart", "impression_answer"),
    ("advance_owed_no_delete", "advance_owed"),
    ("advance_owed_fixed", "advance_owed"),
    ("advance_owed_paid", "advance_owed"),
    ("evidence_file_no_delete", "evidence_file"),
    ("evidence_file_fixed", "evidence_file"),
    ("suspension_steps", "suspension"),
    ("suspension_start", "suspension"),
    ("firm_mark_no_delete", "firm_mark"),
    ("suspension_no_delete", "suspension"),
    ("suspension_fixed", "suspension"),
    ("suspension_e7", "suspension"),
    ("firm_mark_fixed", "firm_mark"),
    ("project_pause_no_delete", "project_pause"),
    ("project_pause_fixed", "project_pause"),
    ("project_suspended_because", "project"),
    ("project_resumed_because", "project"),
    ("payment_reversal_no_delete", "payment_reversal"),
    ("payment_request_issuer", "payment_request"),
    ("payment_request_reversed", "payment_request"),
    ("payment_reversal_starts", "payment_reversal"),
    ("payment_reversal_fixed", "payment_reversal"),
    ("payment_request_mending", "payment_request"),
    ("payment_request_own_retention", "payment_request"),
    ("payment_request_last_part", "payment_request"),
    ("bidder_tie_no_update", "bidder_tie"),
    ("bidder_tie_no_delete", "bidder_tie"),
    ("procurement_fixed", "procurement"),
    ("award_quoted", "award"),
    ("award_once", "award"),
    ("award_tied", "award"),
    ("quotation_suspended", "quotation"),
    ("quotation_suspended_again", "quotation"),
    ("award_suspended", "award"),
    ("settlement_draft_no_delete", "settlement_draft"),
    ("settlement_point_no_delete", "settlement_point"),
    ("penalty_waiver_no_update", "penalty_waiver"),
    ("penalty_waiver_no_delete", "penalty_waiver"),
    ("mending_no_update", "mending"),
    ("mending_no_delete", "mending"),
    ("settlement_draft_steps", "settlement_draft"),
    ("settlement_draft_start", "settlement_draft"),
    ("settlement_draft_fixed", "settlement_draft"),
    ("settlement_point_fixed", "settlement_point"),
    ("termination_fixed", "termination"),
    ("contract_replaced", "contract"),
    ("settlement_replied", "settlement"),
    ("posting_penalty", "posting"),
    ("mending_by_another", "mending"),
    ("project_handed_over", "project"),
    ("posting_reversed", "posting"),
    ("bank_statement_no_delete", "bank_statement"),
    ("bank_match_no_delete", "bank_match"),
    ("bank_line_no_update", "bank_line"),
    ("bank_line_no_delete", "bank_line"),
    ("bank_statement_adds_up", "bank_statement"),
    ("bank_statement_starts", "bank_statement"),
    ("bank_line_of_open_statement", "bank_line"),
    ("bank_match_equal", "bank_match"),
    ("bank_match_alone", "bank_match"),
    ("bank_match_fixed", "bank_match"),
    ("payee_account_steps", "payee_account"),
    ("payee_account_start", "payee_account"),
    ("payment_order_steps", "payment_order"),
    ("payment_order_start", "payment_order"),
    ("payee_account_no_delete", "payee_account"),
    ("paying_account_no_delete", "paying_account"),
    ("payment_order_no_delete", "payment_order"),
    ("ordered_payment_no_delete", "ordered_payment"),
    ("payment_receipt_no_update", "payment_receipt"),
    ("payment_receipt_no_delete", "payment_receipt"),
    ("payee_account_fixed", "payee_account"),
    ("paying_account_fixed", "paying_account"),
    ("ordered_payment_owed", "ordered_payment"),
    ("ordered_refund_owed", "ordered_payment"),
    ("ordered_payment_fixed", "ordered_payment"),
    ("payment_receipt_shown", "payment_receipt"),
    ("payment_hold_enough", "payment_hold"),
    ("phone_entry_no_update", "phone_entry"),
    ("phone_entry_no_delete", "phone_entry"),
    ("phone_entry_own", "phone_entry"),
    ("supervisor_report_no_update", "supervisor_report"),
    ("supervisor_report_no_delete", "supervisor_report"),
    ("supervisor_report_served", "supervisor_report"),
    ("supervisor_load", "supervisor"),
    ("evaluation_draw_no_update", "evaluation_draw"),
    ("evaluation_draw_no_delete", "evaluation_draw"),
    ("evaluation_mark_no_update", "evaluation_mark"),
    ("evaluation_mark_no_delete", "evaluation_mark"),
    ("evaluation_asked_no_delete", "evaluation_asked"),
    ("evaluation_asked_drawn", "evaluation_asked"),
    ("evaluation_asked_fixed", "evaluation_asked"),
    ("evaluation_mark_in_time", "evaluation_mark"),
    ("evaluation_mark_drawn", "evaluation_mark"),
    ("evaluation_answer_marked", "evaluation_answer"),
    ("past_project_no_delete", "past_project"),
    ("past_project_cost_insert", "past_project"),
    ("past_project_cost_update", "past_project"),
    ("matter_steps", "matter"),
    ("matter_start", "matter"),
    ("matter_no_delete", "matter"),
    ("matter_turn_no_delete", "matter_turn"),
    ("matter_fixed", "matter"),
    ("matter_turn_fixed", "matter_turn"),
    ("matter_turn_reporter", "matter_turn"),
    ("matter_answered", "matter"),
    ("matter_same", "matter"),
    ("posting_defect", "posting"),
]
REPLACED = [
    ("posting_flow", "posting"),
    ("acceptance_fixed", "acceptance"),
    ("contract_fixed", "contract"),
    ("milestone_fixed", "milestone"),
    ("evaluation_closed", "evaluation"),
    ("payment_request_steps", "payment_request"),
    ("payment_request_fixed", "payment_request"),
    ("payment_request_within", "payment_request"),
    ("quotation_in_time", "quotation"),
    ("quotation_sealed", "quotation"),
    ("evaluation_answer_no_update", "evaluation_answer"),
    ("evaluation_answer_no_delete", "evaluation_answer"),
]
GONE: list[tuple[str, str]] = [("evaluation_answer_in_time", "evaluation_answer")]
BEFORE = {
    "sqlite": [
        "CREATE TRIGGER posting_flow BEFORE INSERT ON posting WHEN (NEW.act || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.debit_id)) NOT IN ('open>grant>pool', 'open>pool>variation_reserve', 'open>pool>urgent_reserve', 'reserve>pool>reserved', 'release>reserved>pool', 'overshoot>urgent_reserve>reserved', 'commit>reserved>committed', 'commit>pool>committed', 'contract>committed>contracted', 'contract>committed>pool', 'supplement>variation_reserve>contracted', 'reduce>contracted>pool', 'replace>contracted>committed', 'pay>contracted>paid', 'pay>contracted>retention', 'settle>contracted>pool', 'settle>committed>pool', 'terminate>contracted>pool', 'terminate>committed>pool', 'reclaim>paid>pool', 'release_retention>retention>paid', 'return>pool>returned', 'return>variation_reserve>returned', 'return>urgent_reserve>returned') BEGIN SELECT RAISE(ABORT, 'posting_flow refused'); END",
        "CREATE TRIGGER acceptance_fixed BEFORE UPDATE ON acceptance WHEN OLD.confirmed_at IS NOT NULL OR OLD.failed_at IS NOT NULL BEGIN SELECT RAISE(ABORT, 'acceptance_fixed refused'); END",
        "CREATE TRIGGER contract_fixed BEFORE UPDATE ON contract WHEN OLD.ended_at IS NOT NULL OR NEW.amount <> OLD.amount OR NEW.advance <> OLD.advance OR NEW.retention <> OLD.retention OR NEW.contractor_id <> OLD.contractor_id BEGIN SELECT RAISE(ABORT, 'contract_fixed refused'); END",
        "CREATE TRIGGER milestone_fixed BEFORE UPDATE ON milestone WHEN OLD.state = 'verified' OR NEW.weight <> OLD.weight OR NEW.amount <> OLD.amount OR NEW.contract_id <> OLD.contract_id OR NEW.project_id <> OLD.project_id BEGIN SELECT RAISE(ABORT, 'milestone_fixed refused'); END",
        "CREATE TRIGGER evaluation_closed BEFORE UPDATE ON evaluation WHEN OLD.closed_at IS NOT NULL BEGIN SELECT RAISE(ABORT, 'evaluation_closed refused'); END",
        "CREATE TRIGGER payment_request_steps BEFORE UPDATE OF state ON payment_request WHEN NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('requested>returned', 'requested>verified', 'verified>released', 'verified>returned') BEGIN SELECT RAISE(ABORT, 'payment_request_steps refused'); END",
        "CREATE TRIGGER payment_request_fixed BEFORE UPDATE ON payment_request WHEN OLD.state IN ('released', 'returned') OR NEW.amount <> OLD.amount OR NEW.withheld <> OLD.withheld OR NEW.project_id <> OLD.project_id OR NEW.invoice_number <> OLD.invoice_number OR NEW.invoice_issuer <> OLD.invoice_issuer OR NEW.requested_by <> OLD.requested_by BEGIN SELECT RAISE(ABORT, 'payment_request_fixed refused'); END",
        "CREATE TRIGGER payment_request_within BEFORE UPDATE OF state ON payment_request WHEN NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind <> 'retention' AND NEW.amount > (SELECT COALESCE(MAX(a.balance), 0) FROM ledger_account a WHERE a.owner_id = NEW.project_id AND a.kind = 'contracted') BEGIN SELECT RAISE(ABORT, 'payment_request_within refused'); END",
        "CREATE TRIGGER quotation_in_time BEFORE INSERT ON quotation WHEN EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND (p.opened_at IS NOT NULL OR NEW.at >= p.opens_at)) BEGIN SELECT RAISE(ABORT, 'quotation_in_time refused'); END",
        "CREATE TRIGGER quotation_sealed BEFORE UPDATE ON quotation WHEN NEW.contractor_id <> OLD.contractor_id OR NEW.procurement_id <> OLD.procurement_id OR EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND (p.opened_at IS NOT NULL OR NEW.at >= p.opens_at)) BEGIN SELECT RAISE(ABORT, 'quotation_sealed refused'); END",
        "CREATE TRIGGER evaluation_answer_no_update BEFORE UPDATE ON evaluation_answer WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'evaluation_answer_no_update refused'); END",
        "CREATE TRIGGER evaluation_answer_no_delete BEFORE DELETE ON evaluation_answer WHEN 1=1 BEGIN SELECT RAISE(ABORT, 'evaluation_answer_no_delete refused'); END",
        "CREATE TRIGGER evaluation_answer_in_time BEFORE INSERT ON evaluation_answer WHEN EXISTS (SELECT 1 FROM evaluation e WHERE e.id = NEW.evaluation_id AND (e.closed_at IS NOT NULL OR NEW.at >= e.closes_at OR NEW.at < e.opens_at)) BEGIN SELECT RAISE(ABORT, 'evaluation_answer_in_time refused'); END",
    ],
    "postgresql": [
        "CREATE FUNCTION posting_flow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (NEW.act || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) || '>' || (SELECT kind FROM ledger_account WHERE id = NEW.debit_id)) NOT IN ('open>grant>pool', 'open>pool>variation_reserve', 'open>pool>urgent_reserve', 'reserve>pool>reserved', 'release>reserved>pool', 'overshoot>urgent_reserve>reserved', 'commit>reserved>committed', 'commit>pool>committed', 'contract>committed>contracted', 'contract>committed>pool', 'supplement>variation_reserve>contracted', 'reduce>contracted>pool', 'replace>contracted>committed', 'pay>contracted>paid', 'pay>contracted>retention', 'settle>contracted>pool', 'settle>committed>pool', 'terminate>contracted>pool', 'terminate>committed>pool', 'reclaim>paid>pool', 'release_retention>retention>paid', 'return>pool>returned', 'return>variation_reserve>returned', 'return>urgent_reserve>returned') THEN RAISE EXCEPTION 'posting_flow refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER posting_flow BEFORE INSERT ON posting FOR EACH ROW EXECUTE FUNCTION posting_flow()',
        "CREATE FUNCTION acceptance_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.confirmed_at IS NOT NULL OR OLD.failed_at IS NOT NULL THEN RAISE EXCEPTION 'acceptance_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER acceptance_fixed BEFORE UPDATE ON acceptance FOR EACH ROW EXECUTE FUNCTION acceptance_fixed()',
        "CREATE FUNCTION contract_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.ended_at IS NOT NULL OR NEW.amount <> OLD.amount OR NEW.advance <> OLD.advance OR NEW.retention <> OLD.retention OR NEW.contractor_id <> OLD.contractor_id THEN RAISE EXCEPTION 'contract_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER contract_fixed BEFORE UPDATE ON contract FOR EACH ROW EXECUTE FUNCTION contract_fixed()',
        "CREATE FUNCTION milestone_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state = 'verified' OR NEW.weight <> OLD.weight OR NEW.amount <> OLD.amount OR NEW.contract_id <> OLD.contract_id OR NEW.project_id <> OLD.project_id THEN RAISE EXCEPTION 'milestone_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER milestone_fixed BEFORE UPDATE ON milestone FOR EACH ROW EXECUTE FUNCTION milestone_fixed()',
        "CREATE FUNCTION evaluation_closed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.closed_at IS NOT NULL THEN RAISE EXCEPTION 'evaluation_closed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER evaluation_closed BEFORE UPDATE ON evaluation FOR EACH ROW EXECUTE FUNCTION evaluation_closed()',
        "CREATE FUNCTION payment_request_steps() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state <> OLD.state AND (OLD.state || '>' || NEW.state) NOT IN ('requested>returned', 'requested>verified', 'verified>released', 'verified>returned') THEN RAISE EXCEPTION 'payment_request_steps refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_steps BEFORE UPDATE OF state ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_steps()',
        "CREATE FUNCTION payment_request_fixed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF OLD.state IN ('released', 'returned') OR NEW.amount <> OLD.amount OR NEW.withheld <> OLD.withheld OR NEW.project_id <> OLD.project_id OR NEW.invoice_number <> OLD.invoice_number OR NEW.invoice_issuer <> OLD.invoice_issuer OR NEW.requested_by <> OLD.requested_by THEN RAISE EXCEPTION 'payment_request_fixed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_fixed BEFORE UPDATE ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_fixed()',
        "CREATE FUNCTION payment_request_within() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind <> 'retention' AND NEW.amount > (SELECT COALESCE(MAX(a.balance), 0) FROM ledger_account a WHERE a.owner_id = NEW.project_id AND a.kind = 'contracted') THEN RAISE EXCEPTION 'payment_request_within refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER payment_request_within BEFORE UPDATE OF state ON payment_request FOR EACH ROW EXECUTE FUNCTION payment_request_within()',
        "CREATE FUNCTION quotation_in_time() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND (p.opened_at IS NOT NULL OR NEW.at >= p.opens_at)) THEN RAISE EXCEPTION 'quotation_in_time refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER quotation_in_time BEFORE INSERT ON quotation FOR EACH ROW EXECUTE FUNCTION quotation_in_time()',
        "CREATE FUNCTION quotation_sealed() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.contractor_id <> OLD.contractor_id OR NEW.procurement_id <> OLD.procurement_id OR EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND (p.opened_at IS NOT NULL OR NEW.at >= p.opens_at)) THEN RAISE EXCEPTION 'quotation_sealed refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER quotation_sealed BEFORE UPDATE ON quotation FOR EACH ROW EXECUTE FUNCTION quotation_sealed()',
        "CREATE FUNCTION evaluation_answer_no_update() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'evaluation_answer_no_update refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER evaluation_answer_no_update BEFORE UPDATE ON evaluation_answer FOR EACH ROW EXECUTE FUNCTION evaluation_answer_no_update()',
        "CREATE FUNCTION evaluation_answer_no_delete() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF TRUE THEN RAISE EXCEPTION 'evaluation_answer_no_delete refused'; END IF; RETURN OLD; END $$",
        'CREATE TRIGGER evaluation_answer_no_delete BEFORE DELETE ON evaluation_answer FOR EACH ROW EXECUTE FUNCTION evaluation_answer_no_delete()',
        "CREATE FUNCTION evaluation_answer_in_time() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF EXISTS (SELECT 1 FROM evaluation e WHERE e.id = NEW.evaluation_id AND (e.closed_at IS NOT NULL OR NEW.at >= e.closes_at OR NEW.at < e.opens_at)) THEN RAISE EXCEPTION 'evaluation_answer_in_time refused'; END IF; RETURN NEW; END $$",
        'CREATE TRIGGER evaluation_answer_in_time BEFORE INSERT ON evaluation_answer FOR EACH ROW EXECUTE FUNCTION evaluation_answer_in_time()',
    ],
}
LATER: list[tuple[str, str, str, list[str], list[str]]] = [

]

UP: dict[str, dict[str, list[str]]] = {
    "contractor": {
        "sqlite": [
            'CREATE TABLE contractor_new ( id INTEGER NOT NULL, person_id INTEGER NOT NULL, name TEXT NOT NULL, credit_code TEXT NOT NULL, address TEXT NOT NULL, phone TEXT NOT NULL, owner TEXT NOT NULL, holders BLOB, registered_at DATETIME NOT NULL, CONSTRAINT pk_contractor PRIMARY KEY (id), CONSTRAINT uq_contractor_person_id UNIQUE (person_id), CONSTRAINT fk_contractor_person_id FOREIGN KEY(person_id) REFERENCES person (id), CONSTRAINT uq_contractor_credit_code UNIQUE (credit_code) )',
            'INSERT INTO contractor_new ("id", "person_id", "name", "credit_code", "address", "phone", "owner", "holders", "registered_at") SELECT "id", "person_id", "name", "credit_code", "address", "phone", \'\', NULL, "registered_at" FROM contractor',
            'DROP TABLE contractor',
            'ALTER TABLE contractor_new RENAME TO contractor',
        ],
        "postgresql": [
            'ALTER TABLE contractor DISABLE TRIGGER USER',
            'ALTER TABLE contractor ADD COLUMN "owner" TEXT',
            'ALTER TABLE contractor ADD COLUMN "holders" BYTEA',
            'UPDATE contractor SET "owner" = \'\'',
            'ALTER TABLE contractor ALTER COLUMN "owner" SET NOT NULL',
            'ALTER TABLE contractor ENABLE TRIGGER USER',
        ],
    },
    "contribution": {
        "sqlite": [
            "CREATE TABLE contribution_new ( kind TEXT NOT NULL, said_id INTEGER NOT NULL, token TEXT NOT NULL, author_id INTEGER NOT NULL, place_id INTEGER NOT NULL, at DATETIME NOT NULL, month TEXT NOT NULL, CONSTRAINT pk_contribution PRIMARY KEY (kind, said_id), CONSTRAINT ck_contribution_kind CHECK (kind IN ('comment', 'question', 'argument', 'statement', 'matter', 'impression')), CONSTRAINT uq_contribution_token UNIQUE (token), CONSTRAINT fk_contribution_author_id FOREIGN KEY(author_id) REFERENCES person (id), CONSTRAINT fk_contribution_place_id FOREIGN KEY(place_id) REFERENCES place (id) )",
            'INSERT INTO contribution_new ("kind", "said_id", "token", "author_id", "place_id", "at", "month") SELECT "kind", "said_id", "token", "author_id", "place_id", "at", "month" FROM contribution',
            'DROP TABLE contribution',
            'ALTER TABLE contribution_new RENAME TO contribution',
            'CREATE INDEX ix_contribution_author_id_at ON contribution (author_id, at)',
            'CREATE INDEX ix_contribution_place_id_month ON contribution (place_id, month)',
        ],
        "postgresql": [
            'ALTER TABLE contribution DISABLE TRIGGER USER',
            'ALTER TABLE contribution DROP CONSTRAINT ck_contribution_kind',
            "ALTER TABLE contribution ADD CONSTRAINT ck_contribution_kind CHECK (kind IN ('comment', 'question', 'argument', 'statement', 'matter', 'impression'))",
            'ALTER TABLE contribution ENABLE TRIGGER USER',
        ],
    },
    "words_review": {
        "sqlite": [
            "CREATE TABLE words_review_new ( id INTEGER NOT NULL, token TEXT NOT NULL, kind TEXT NOT NULL, said_id INTEGER NOT NULL, edition INTEGER NOT NULL, author_id INTEGER NOT NULL, place_id INTEGER NOT NULL, path TEXT NOT NULL, opened_at DATETIME NOT NULL, office TEXT NOT NULL, due_at DATETIME NOT NULL, state TEXT NOT NULL, state_since DATETIME NOT NULL, CONSTRAINT pk_words_review PRIMARY KEY (id), CONSTRAINT ck_words_review_kind CHECK (kind IN ('comment', 'question', 'argument', 'statement', 'matter', 'impression')), CONSTRAINT ck_words_review_office CHECK (office IN ('moderator', 'affairs', 'officer', 'district')), CONSTRAINT uq_words_review_kind_said_id_edition UNIQUE (kind, said_id, edition), CONSTRAINT uq_words_review_token UNIQUE (token), CONSTRAINT fk_words_review_author_id FOREIGN KEY(author_id) REFERENCES person (id), CONSTRAINT fk_words_review_place_id FOREIGN KEY(place_id) REFERENCES place (id) )",
            'INSERT INTO words_review_new ("id", "token", "kind", "said_id", "edition", "author_id", "place_id", "path", "opened_at", "office", "due_at", "state", "state_since") SELECT "id", "token", "kind", "said_id", "edition", "author_id", "place_id", "path", "opened_at", "office", "due_at", "state", "state_since" FROM words_review',
            'DROP TABLE words_review',
            'ALTER TABLE words_review_new RENAME TO words_review',
            'CREATE INDEX ix_words_review_author_id ON words_review (author_id)',
            'CREATE INDEX ix_words_review_place_id_state ON words_review (place_id, state)',
            'CREATE INDEX ix_words_review_state ON words_review (state)',
        ],
        "postgresql": [
            'ALTER TABLE words_review DISABLE TRIGGER USER',
            'ALTER TABLE words_review DROP CONSTRAINT ck_words_review_kind',
            "ALTER TABLE words_review ADD CONSTRAINT ck_words_review_kind CHECK (kind IN ('comment', 'question', 'argument', 'statement', 'matter', 'impression'))",
            'ALTER TABLE words_review ENABLE TRIGGER USER',
        ],
    },
    "file": {
        "sqlite": [
            'CREATE INDEX ix_file_sha256 ON file (sha256)',
        ],
        "postgresql": [
            'CREATE INDEX ix_file_sha256 ON file (sha256)',
        ],
    },
    "proposal": {
        "sqlite": [
            'CREATE TABLE proposal_new ( author_id INTEGER NOT NULL, entered_by INTEGER, number INTEGER, version INTEGER NOT NULL, title TEXT NOT NULL, kind TEXT NOT NULL, estimate BIGINT NOT NULL, seconds INTEGER NOT NULL, submitted_at DATETIME, organisation TEXT NOT NULL, survey_answers INTEGER, similar_shown_at DATETIME, merged_into_id INTEGER, carried_from_id INTEGER, copied_from_id INTEGER, id INTEGER NOT NULL, state TEXT NOT NULL, state_since DATETIME NOT NULL, CONSTRAINT pk_proposal PRIMARY KEY (id), CONSTRAINT fk_proposal_author_id FOREIGN KEY(author_id) REFERENCES person (id), CONSTRAINT fk_proposal_entered_by FOREIGN KEY(entered_by) REFERENCES person (id), CONSTRAINT fk_proposal_merged_into_id FOREIGN KEY(merged_into_id) REFERENCES proposal (id), CONSTRAINT fk_proposal_carried_from_id FOREIGN KEY(carried_from_id) REFERENCES proposal (id), CONSTRAINT fk_proposal_copied_from_id FOREIGN KEY(copied_from_id) REFERENCES subject (id), CONSTRAINT fk_proposal_id FOREIGN KEY(id) REFERENCES subject (id) )',
            'INSERT INTO proposal_new ("author_id", "entered_by", "number", "version", "title", "kind", "estimate", "seconds", "submitted_at", "organisation", "survey_answers", "similar_shown_at", "merged_into_id", "carried_from_id", "copied_from_id", "id", "state", "state_since") SELECT "author_id", "entered_by", "number", "version", "title", "kind", "estimate", "seconds", "submitted_at", "organisation", "survey_answers", "similar_shown_at", "merged_into_id", "carried_from_id", NULL, "id", "state", "state_since" FROM proposal',
            'DROP TABLE proposal',
            'ALTER TABLE proposal_new RENAME TO proposal',
            'CREATE INDEX ix_proposal_author_id ON proposal (author_id)',
            'CREATE INDEX ix_proposal_state ON proposal (state)',
            'CREATE INDEX ix_proposal_state_id ON proposal (state, id)',
        ],
        "postgresql": [
            'ALTER TABLE proposal DISABLE TRIGGER USER',
            'ALTER TABLE proposal ADD COLUMN "copied_from_id" INTEGER',
            'ALTER TABLE proposal ADD CONSTRAINT fk_proposal_copied_from_id FOREIGN KEY(copied_from_id) REFERENCES subject (id)',
            'ALTER TABLE proposal ENABLE TRIGGER USER',
        ],
    },
    "ledger_account": {
        "sqlite": [
            "CREATE TABLE ledger_account_new ( id INTEGER NOT NULL, cycle_id INTEGER NOT NULL, owner_id INTEGER NOT NULL, kind TEXT NOT NULL, balance BIGINT NOT NULL, CONSTRAINT pk_ledger_account PRIMARY KEY (id), CONSTRAINT uq_ledger_account_owner_id_kind UNIQUE (owner_id, kind), CONSTRAINT ck_ledger_account_kind CHECK (kind IN ('brought', 'carried', 'committed', 'contracted', 'contributed', 'grant', 'paid', 'pool', 'reserved', 'retention', 'returned', 'urgent_reserve', 'variation_reserve')), CONSTRAINT ck_ledger_account_balance CHECK ((balance <= 0 AND kind IN ('brought', 'contributed', 'grant')) OR (balance >= 0 AND kind NOT IN ('brought', 'contributed', 'grant'))), CONSTRAINT ck_ledger_account_owner CHECK ((kind IN ('committed', 'contracted', 'contributed', 'paid', 'retention')) = (owner_id <> cycle_id)), CONSTRAINT fk_ledger_account_cycle_id FOREIGN KEY(cycle_id) REFERENCES cycle (id), CONSTRAINT fk_ledger_account_owner_id FOREIGN KEY(owner_id) REFERENCES subject (id) )",
            'INSERT INTO ledger_account_new ("id", "cycle_id", "owner_id", "kind", "balance") SELECT "id", "cycle_id", "owner_id", "kind", "balance" FROM ledger_account',
            'DROP TABLE ledger_account',
            'ALTER TABLE ledger_account_new RENAME TO ledger_account',
            'CREATE INDEX ix_ledger_account_cycle_id_kind ON ledger_account (cycle_id, kind)',
        ],
        "postgresql": [
            'ALTER TABLE ledger_account DISABLE TRIGGER USER',
            'ALTER TABLE ledger_account DROP CONSTRAINT ck_ledger_account_balance',
            'ALTER TABLE ledger_account DROP CONSTRAINT ck_ledger_account_kind',
            'ALTER TABLE ledger_account DROP CONSTRAINT ck_ledger_account_owner',
            "ALTER TABLE ledger_account ADD CONSTRAINT ck_ledger_account_balance CHECK ((balance <= 0 AND kind IN ('brought', 'contributed', 'grant')) OR (balance >= 0 AND kind NOT IN ('brought', 'contributed', 'grant')))",
            "ALTER TABLE ledger_account ADD CONSTRAINT ck_ledger_account_kind CHECK (kind IN ('brought', 'carried', 'committed', 'contracted', 'contributed', 'grant', 'paid', 'pool', 'reserved', 'retention', 'returned', 'urgent_reserve', 'variation_reserve'))",
            "ALTER TABLE ledger_account ADD CONSTRAINT ck_ledger_account_owner CHECK ((kind IN ('committed', 'contracted', 'contributed', 'paid', 'retention')) = (owner_id <> cycle_id))",
            'ALTER TABLE ledger_account ENABLE TRIGGER USER',
        ],
    },
    "supervision_candidate": {
        "sqlite": [
            "CREATE TABLE supervision_candidate_new ( lot_id INTEGER NOT NULL, person_id INTEGER NOT NULL, tier TEXT NOT NULL, near BOOLEAN NOT NULL, household TEXT NOT NULL, CONSTRAINT pk_supervision_candidate PRIMARY KEY (lot_id, person_id), CONSTRAINT ck_supervision_candidate_tier CHECK (tier IN ('resident','council','neighbour')), CONSTRAINT fk_supervision_candidate_lot_id FOREIGN KEY(lot_id) REFERENCES lot (id), CONSTRAINT fk_supervision_candidate_person_id FOREIGN KEY(person_id) REFERENCES person (id) )",
            'INSERT INTO supervision_candidate_new ("lot_id", "person_id", "tier", "near", "household") SELECT "lot_id", "person_id", "tier", FALSE, \'\' FROM supervision_candidate',
            'DROP TABLE supervision_candidate',
            'ALTER TABLE supervision_candidate_new RENAME TO supervision_candidate',
        ],
        "postgresql": [
            'ALTER TABLE supervision_candidate DISABLE TRIGGER USER',
            'ALTER TABLE supervision_candidate ADD COLUMN "near" BOOLEAN',
            'ALTER TABLE supervision_candidate ADD COLUMN "household" TEXT',
            'UPDATE supervision_candidate SET "near" = FALSE, "household" = \'\'',
            'ALTER TABLE supervision_candidate ALTER COLUMN "near" SET NOT NULL',
            'ALTER TABLE supervision_candidate ALTER COLUMN "household" SET NOT NULL',
            'ALTER TABLE supervision_candidate ENABLE TRIGGER USER',
        ],
    },
    "acceptance": {
        "sqlite": [
            "CREATE TABLE acceptance_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, number INTEGER NOT NULL, because TEXT NOT NULL, text TEXT NOT NULL, requested_by INTEGER NOT NULL, requested_at DATETIME NOT NULL, before_file_id INTEGER, after_file_id INTEGER, failed_at DATETIME, cosigned_by INTEGER, cosigned_at DATETIME, confirmed_by INTEGER, confirmed_at DATETIME, maintainer TEXT, signed_by TEXT, signed_on DATE, in_use_on DATE, CONSTRAINT pk_acceptance PRIMARY KEY (id), CONSTRAINT uq_acceptance_project_id_number UNIQUE (project_id, number), CONSTRAINT ck_acceptance_because CHECK (because IN ('','substance','procedure')), CONSTRAINT ck_acceptance_cosigner CHECK (cosigned_by IS NULL OR cosigned_by <> requested_by), CONSTRAINT ck_acceptance_confirmer CHECK (confirmed_by IS NULL OR (cosigned_by IS NOT NULL AND confirmed_by <> cosigned_by AND confirmed_by <> requested_by)), CONSTRAINT fk_acceptance_project_id FOREIGN KEY(project_id) REFERENCES project (id), CONSTRAINT fk_acceptance_requested_by FOREIGN KEY(requested_by) REFERENCES person (id), CONSTRAINT fk_acceptance_before_file_id FOREIGN KEY(before_file_id) REFERENCES file (id), CONSTRAINT fk_acceptance_after_file_id FOREIGN KEY(after_file_id) REFERENCES file (id), CONSTRAINT fk_acceptance_cosigned_by FOREIGN KEY(cosigned_by) REFERENCES person (id), CONSTRAINT fk_acceptance_confirmed_by FOREIGN KEY(confirmed_by) REFERENCES person (id) )",
            'INSERT INTO acceptance_new ("id", "project_id", "number", "because", "text", "requested_by", "requested_at", "before_file_id", "after_file_id", "failed_at", "cosigned_by", "cosigned_at", "confirmed_by", "confirmed_at", "maintainer", "signed_by", "signed_on", "in_use_on") SELECT "id", "project_id", "number", CASE WHEN NOT EXISTS (SELECT 1 FROM acceptance b WHERE b.project_id = acceptance.project_id AND b.number = acceptance.number - 1 AND b.confirmed_at IS NOT NULL) THEN \'\' WHEN EXISTS (SELECT 1 FROM acceptance b JOIN journal j ON j.subject_id = b.project_id AND j.at >= b.confirmed_at WHERE j.subject_kind = \'project\' AND j.act = \'project.return_to_rectify\' AND b.project_id = acceptance.project_id AND b.number = acceptance.number - 1 AND j.at <= acceptance.requested_at) THEN \'substance\' ELSE \'procedure\' END, "text", "requested_by", "requested_at", "before_file_id", "after_file_id", "failed_at", "cosigned_by", "cosigned_at", "confirmed_by", "confirmed_at", "maintainer", "signed_by", "signed_on", "in_use_on" FROM acceptance',
            'DROP TABLE acceptance',
            'ALTER TABLE acceptance_new RENAME TO acceptance',
        ],
        "postgresql": [
            'ALTER TABLE acceptance DISABLE TRIGGER USER',
            'ALTER TABLE acceptance ADD COLUMN "because" TEXT',
            'UPDATE acceptance SET "because" = CASE WHEN NOT EXISTS (SELECT 1 FROM acceptance b WHERE b.project_id = acceptance.project_id AND b.number = acceptance.number - 1 AND b.confirmed_at IS NOT NULL) THEN \'\' WHEN EXISTS (SELECT 1 FROM acceptance b JOIN journal j ON j.subject_id = b.project_id AND j.at >= b.confirmed_at WHERE j.subject_kind = \'project\' AND j.act = \'project.return_to_rectify\' AND b.project_id = acceptance.project_id AND b.number = acceptance.number - 1 AND j.at <= acceptance.requested_at) THEN \'substance\' ELSE \'procedure\' END',
            'ALTER TABLE acceptance ALTER COLUMN "because" SET NOT NULL',
            'ALTER TABLE acceptance DROP COLUMN "failed_text"',
            "ALTER TABLE acceptance ADD CONSTRAINT ck_acceptance_because CHECK (because IN ('','substance','procedure'))",
            'ALTER TABLE acceptance ENABLE TRIGGER USER',
        ],
    },
    "evaluation": {
        "sqlite": [
            'CREATE TABLE evaluation_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, number INTEGER NOT NULL, opens_at DATETIME NOT NULL, closes_at DATETIME NOT NULL, reminded_at DATETIME, closed_at DATETIME, asked INTEGER NOT NULL, answers INTEGER, yes INTEGER, satisfaction INTEGER, solved BOOLEAN, own_answers INTEGER, own_yes INTEGER, own_satisfaction INTEGER, CONSTRAINT pk_evaluation PRIMARY KEY (id), CONSTRAINT uq_evaluation_project_id_number UNIQUE (project_id, number), CONSTRAINT ck_evaluation_period CHECK (closes_at > opens_at), CONSTRAINT ck_evaluation_answers CHECK (answers IS NULL OR (answers >= 0 AND answers <= asked AND own_answers >= 0)), CONSTRAINT ck_evaluation_counts CHECK ((yes IS NULL) = (satisfaction IS NULL) AND (yes IS NULL OR (yes >= 0 AND yes <= answers AND satisfaction BETWEEN answers AND 5 * answers))), CONSTRAINT ck_evaluation_own_counts CHECK ((own_yes IS NULL) = (own_satisfaction IS NULL) AND (own_yes IS NULL OR (own_yes >= 0 AND own_yes <= own_answers AND own_satisfaction BETWEEN own_answers AND 5 * own_answers))), CONSTRAINT ck_evaluation_judged CHECK ((yes IS NULL) = (solved IS NULL)), CONSTRAINT fk_evaluation_project_id FOREIGN KEY(project_id) REFERENCES project (id) )',
            'INSERT INTO evaluation_new ("id", "project_id", "number", "opens_at", "closes_at", "reminded_at", "closed_at", "asked", "answers", "yes", "satisfaction", "solved", "own_answers", "own_yes", "own_satisfaction") SELECT "id", "project_id", "number", "opens_at", "closes_at", NULL, "closed_at", MAX(COALESCE(answers, 0), (SELECT COUNT(*) FROM roll_entry r JOIN subject s ON s.place_id = r.place_id WHERE s.id = evaluation.project_id AND r.added_at <= evaluation.opens_at AND (r.removed_at IS NULL OR r.removed_at > evaluation.opens_at))), "answers", CASE WHEN answers > 0 THEN yes END, CASE WHEN answers > 0 THEN satisfaction END, CASE WHEN answers > 0 THEN yes * 10000 >= answers * (SELECT COALESCE(json_extract(c.pack_json, \'$.solved\'), 6000) FROM subject s JOIN cycle c ON c.id = s.cycle_id WHERE s.id = evaluation.project_id) END, CASE WHEN closed_at IS NOT NULL THEN 0 END, NULL, NULL FROM evaluation',
            'DROP TABLE evaluation',
            'ALTER TABLE evaluation_new RENAME TO evaluation',
            'CREATE INDEX ix_evaluation_closes_at ON evaluation (closes_at)',
        ],
        "postgresql": [
            'ALTER TABLE evaluation DISABLE TRIGGER USER',
            'ALTER TABLE evaluation DROP CONSTRAINT ck_evaluation_counts',
            'ALTER TABLE evaluation ADD COLUMN "reminded_at" TIMESTAMP WITH TIME ZONE',
            'ALTER TABLE evaluation ADD COLUMN "asked" INTEGER',
            'ALTER TABLE evaluation ADD COLUMN "solved" BOOLEAN',
            'ALTER TABLE evaluation ADD COLUMN "own_answers" INTEGER',
            'ALTER TABLE evaluation ADD COLUMN "own_yes" INTEGER',
            'ALTER TABLE evaluation ADD COLUMN "own_satisfaction" INTEGER',
            'UPDATE evaluation SET "asked" = GREATEST(COALESCE(answers, 0), (SELECT COUNT(*) FROM roll_entry r JOIN subject s ON s.place_id = r.place_id WHERE s.id = evaluation.project_id AND r.added_at <= evaluation.opens_at AND (r.removed_at IS NULL OR r.removed_at > evaluation.opens_at))), "yes" = CASE WHEN answers > 0 THEN yes END, "satisfaction" = CASE WHEN answers > 0 THEN satisfaction END, "solved" = CASE WHEN answers > 0 THEN yes * 10000 >= answers * (SELECT COALESCE((c.pack_json::json ->> \'solved\')::integer, 6000) FROM subject s JOIN cycle c ON c.id = s.cycle_id WHERE s.id = evaluation.project_id) END, "own_answers" = CASE WHEN closed_at IS NOT NULL THEN 0 END',
            'ALTER TABLE evaluation ALTER COLUMN "asked" SET NOT NULL',
            'ALTER TABLE evaluation ADD CONSTRAINT ck_evaluation_answers CHECK (answers IS NULL OR (answers >= 0 AND answers <= asked AND own_answers >= 0))',
            'ALTER TABLE evaluation ADD CONSTRAINT ck_evaluation_counts CHECK ((yes IS NULL) = (satisfaction IS NULL) AND (yes IS NULL OR (yes >= 0 AND yes <= answers AND satisfaction BETWEEN answers AND 5 * answers)))',
            'ALTER TABLE evaluation ADD CONSTRAINT ck_evaluation_judged CHECK ((yes IS NULL) = (solved IS NULL))',
            'ALTER TABLE evaluation ADD CONSTRAINT ck_evaluation_own_counts CHECK ((own_yes IS NULL) = (own_satisfaction IS NULL) AND (own_yes IS NULL OR (own_yes >= 0 AND own_yes <= own_answers AND own_satisfaction BETWEEN own_answers AND 5 * own_answers)))',
            'CREATE INDEX ix_evaluation_closes_at ON evaluation (closes_at)',
            'ALTER TABLE evaluation ENABLE TRIGGER USER',
        ],
    },
    "posting": {
        "sqlite": [
            'CREATE TABLE posting_new ( id INTEGER NOT NULL, cycle_id INTEGER NOT NULL, number INTEGER NOT NULL, debit_id INTEGER NOT NULL, credit_id INTEGER NOT NULL, amount BIGINT NOT NULL, act TEXT NOT NULL, subject_id INTEGER NOT NULL, voucher_id INTEGER, at DATETIME NOT NULL, CONSTRAINT pk_posting PRIMARY KEY (id), CONSTRAINT uq_posting_cycle_id_number UNIQUE (cycle_id, number), CONSTRAINT uq_posting_act_voucher_id_debit_id_credit_id UNIQUE (act, voucher_id, debit_id, credit_id), CONSTRAINT ck_posting_amount CHECK (amount > 0), CONSTRAINT ck_posting_two_accounts CHECK (debit_id <> credit_id), CONSTRAINT fk_posting_cycle_id FOREIGN KEY(cycle_id) REFERENCES cycle (id), CONSTRAINT fk_posting_debit_id FOREIGN KEY(debit_id) REFERENCES ledger_account (id), CONSTRAINT fk_posting_credit_id FOREIGN KEY(credit_id) REFERENCES ledger_account (id), CONSTRAINT fk_posting_subject_id FOREIGN KEY(subject_id) REFERENCES subject (id) )',
            'INSERT INTO posting_new ("id", "cycle_id", "number", "debit_id", "credit_id", "amount", "act", "subject_id", "voucher_id", "at") SELECT "id", "cycle_id", "number", "debit_id", "credit_id", "amount", "act", "subject_id", "voucher_id", "at" FROM posting',
            'DROP TABLE posting',
            'ALTER TABLE posting_new RENAME TO posting',
            'CREATE INDEX ix_posting_credit_id ON posting (credit_id)',
            'CREATE INDEX ix_posting_debit_id ON posting (debit_id)',
            'CREATE INDEX ix_posting_subject_id_id ON posting (subject_id, id)',
        ],
        "postgresql": [
            'ALTER TABLE posting DISABLE TRIGGER USER',
            'ALTER TABLE posting DROP CONSTRAINT uq_posting_act_voucher_id_debit_id',
            'ALTER TABLE posting ADD CONSTRAINT uq_posting_act_voucher_id_debit_id_credit_id UNIQUE (act, voucher_id, debit_id, credit_id)',
            'ALTER TABLE posting ENABLE TRIGGER USER',
        ],
    },
    "procurement": {
        "sqlite": [
            "CREATE TABLE procurement_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, number INTEGER NOT NULL, attempt INTEGER NOT NULL, method TEXT NOT NULL, need INTEGER NOT NULL, text TEXT NOT NULL, public_key BLOB NOT NULL, invited_by INTEGER NOT NULL, invited_at DATETIME NOT NULL, opens_at DATETIME NOT NULL, opened_at DATETIME, opened_by INTEGER, void_at DATETIME, void_why TEXT, CONSTRAINT pk_procurement PRIMARY KEY (id), CONSTRAINT uq_procurement_project_id_number UNIQUE (project_id, number), CONSTRAINT ck_procurement_method CHECK (method IN ('single','several')), CONSTRAINT ck_procurement_attempt CHECK (attempt IN (1, 2)), CONSTRAINT ck_procurement_opened CHECK (opened_at IS NULL OR opened_at >= opens_at), CONSTRAINT ck_procurement_void CHECK ((void_at IS NULL) = (void_why IS NULL)), CONSTRAINT ck_procurement_void_why CHECK (void_why IN ('unreadable','procedure','rescoped')), CONSTRAINT fk_procurement_project_id FOREIGN KEY(project_id) REFERENCES project (id), CONSTRAINT uq_procurement_public_key UNIQUE (public_key), CONSTRAINT fk_procurement_invited_by FOREIGN KEY(invited_by) REFERENCES person (id), CONSTRAINT fk_procurement_opened_by FOREIGN KEY(opened_by) REFERENCES person (id) )",
            'INSERT INTO procurement_new ("id", "project_id", "number", "attempt", "method", "need", "text", "public_key", "invited_by", "invited_at", "opens_at", "opened_at", "opened_by", "void_at", "void_why") SELECT "id", "project_id", "number", "attempt", "method", "need", "text", CAST(\'none:\' || id AS BLOB), "invited_by", "invited_at", "opens_at", "opened_at", "opened_by", NULL, NULL FROM procurement',
            'DROP TABLE procurement',
            'ALTER TABLE procurement_new RENAME TO procurement',
        ],
        "postgresql": [
            'ALTER TABLE procurement DISABLE TRIGGER USER',
            'ALTER TABLE procurement ADD COLUMN "public_key" BYTEA',
            'ALTER TABLE procurement ADD COLUMN "void_at" TIMESTAMP WITH TIME ZONE',
            'ALTER TABLE procurement ADD COLUMN "void_why" TEXT',
            'UPDATE procurement SET "public_key" = convert_to(\'none:\' || id, \'UTF8\')',
            'ALTER TABLE procurement ALTER COLUMN "public_key" SET NOT NULL',
            'ALTER TABLE procurement ADD CONSTRAINT ck_procurement_void CHECK ((void_at IS NULL) = (void_why IS NULL))',
            "ALTER TABLE procurement ADD CONSTRAINT ck_procurement_void_why CHECK (void_why IN ('unreadable','procedure','rescoped'))",
            'ALTER TABLE procurement ADD CONSTRAINT uq_procurement_public_key UNIQUE (public_key)',
            'ALTER TABLE procurement ENABLE TRIGGER USER',
        ],
    },
    "settlement": {
        "sqlite": [
            'CREATE TABLE settlement_new ( project_id INTEGER NOT NULL, contracted BIGINT NOT NULL, supplements BIGINT NOT NULL, paid BIGINT NOT NULL, retention BIGINT NOT NULL, penalty BIGINT NOT NULL, remainder BIGINT NOT NULL, text TEXT NOT NULL, by_id INTEGER NOT NULL, at DATETIME NOT NULL, CONSTRAINT pk_settlement PRIMARY KEY (project_id), CONSTRAINT ck_settlement_penalty CHECK (penalty >= 0), CONSTRAINT fk_settlement_project_id FOREIGN KEY(project_id) REFERENCES project (id), CONSTRAINT fk_settlement_by_id FOREIGN KEY(by_id) REFERENCES person (id) )',
            'INSERT INTO settlement_new ("project_id", "contracted", "supplements", "paid", "retention", "penalty", "remainder", "text", "by_id", "at") SELECT "project_id", "contracted", "supplements", "paid", "retention", 0, "remainder", "text", "by_id", "at" FROM settlement',
            'DROP TABLE settlement',
            'ALTER TABLE settlement_new RENAME TO settlement',
        ],
        "postgresql": [
            'ALTER TABLE settlement DISABLE TRIGGER USER',
            'ALTER TABLE settlement ADD COLUMN "penalty" BIGINT',
            'UPDATE settlement SET "penalty" = 0',
            'ALTER TABLE settlement ALTER COLUMN "penalty" SET NOT NULL',
            'ALTER TABLE settlement ADD CONSTRAINT ck_settlement_penalty CHECK (penalty >= 0)',
            'ALTER TABLE settlement ENABLE TRIGGER USER',
        ],
    },
    "supervision": {
        "sqlite": [
            'CREATE TABLE supervision_new ( project_id INTEGER NOT NULL, opened_at DATETIME NOT NULL, consent_until DATETIME NOT NULL, lot_due_at DATETIME, overdue_at DATETIME, load INTEGER NOT NULL, CONSTRAINT pk_supervision PRIMARY KEY (project_id), CONSTRAINT fk_supervision_project_id FOREIGN KEY(project_id) REFERENCES project (id) )',
            'INSERT INTO supervision_new ("project_id", "opened_at", "consent_until", "lot_due_at", "overdue_at", "load") SELECT "project_id", "opened_at", "consent_until", "lot_due_at", "overdue_at", 3 FROM supervision',
            'DROP TABLE supervision',
            'ALTER TABLE supervision_new RENAME TO supervision',
            'CREATE INDEX ix_supervision_lot_due_at ON supervision (lot_due_at)',
        ],
        "postgresql": [
            'ALTER TABLE supervision DISABLE TRIGGER USER',
            'ALTER TABLE supervision ADD COLUMN "load" INTEGER',
            'UPDATE supervision SET "load" = 3',
            'ALTER TABLE supervision ALTER COLUMN "load" SET NOT NULL',
            'ALTER TABLE supervision ENABLE TRIGGER USER',
        ],
    },
    "termination": {
        "sqlite": [
            "CREATE TABLE termination_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, contract_id INTEGER, reason TEXT NOT NULL, fault TEXT NOT NULL, proposed_by INTEGER NOT NULL, proposed_at DATETIME NOT NULL, hear_until DATETIME, heard TEXT, heard_at DATETIME, carried BOOLEAN, carried_at DATETIME, confirmed_by INTEGER, confirmed_at DATETIME, closed_at DATETIME, remainder BIGINT, reclaim BIGINT, reclaim_due_at DATETIME, reclaimed_at DATETIME, CONSTRAINT pk_termination PRIMARY KEY (id), CONSTRAINT ck_termination_carried CHECK (confirmed_at IS NULL OR carried), CONSTRAINT ck_termination_fault CHECK (fault IN ('contractor', 'community', 'nobody')), CONSTRAINT ck_termination_heard CHECK (carried IS NULL OR hear_until IS NULL OR heard_at IS NOT NULL OR carried_at >= hear_until), CONSTRAINT ck_termination_two_people CHECK (contract_id IS NULL OR confirmed_by <> proposed_by), CONSTRAINT fk_termination_project_id FOREIGN KEY(project_id) REFERENCES project (id), CONSTRAINT fk_termination_contract_id FOREIGN KEY(contract_id) REFERENCES contract (id), CONSTRAINT fk_termination_proposed_by FOREIGN KEY(proposed_by) REFERENCES person (id), CONSTRAINT fk_termination_confirmed_by FOREIGN KEY(confirmed_by) REFERENCES person (id) )",
            'INSERT INTO termination_new ("id", "project_id", "reason", "fault", "proposed_by", "proposed_at", "hear_until", "heard", "heard_at", "carried", "carried_at", "confirmed_by", "confirmed_at", "closed_at", "remainder", "reclaim", "reclaim_due_at", "reclaimed_at") SELECT "id", "project_id", "reason", \'nobody\', "proposed_by", "proposed_at", NULL, NULL, NULL, "carried", "carried_at", "confirmed_by", "confirmed_at", "closed_at", "remainder", "reclaim", NULL, "reclaimed_at" FROM termination',
            'DROP TABLE termination',
            'ALTER TABLE termination_new RENAME TO termination',
            'CREATE UNIQUE INDEX uq_termination_open ON termination (project_id) WHERE closed_at IS NULL',
        ],
        "postgresql": [
            'ALTER TABLE termination DISABLE TRIGGER USER',
            'ALTER TABLE termination ADD COLUMN "contract_id" INTEGER CONSTRAINT fk_termination_contract_id REFERENCES contract (id)',
            'ALTER TABLE termination ADD COLUMN "fault" TEXT',
            'ALTER TABLE termination ADD COLUMN "hear_until" TIMESTAMP WITH TIME ZONE',
            'ALTER TABLE termination ADD COLUMN "heard" TEXT',
            'ALTER TABLE termination ADD COLUMN "heard_at" TIMESTAMP WITH TIME ZONE',
            'ALTER TABLE termination ADD COLUMN "reclaim_due_at" TIMESTAMP WITH TIME ZONE',
            'UPDATE termination SET "fault" = \'nobody\'',
            'ALTER TABLE termination ALTER COLUMN "fault" SET NOT NULL',
            "ALTER TABLE termination ADD CONSTRAINT ck_termination_fault CHECK (fault IN ('contractor', 'community', 'nobody'))",
            'ALTER TABLE termination ADD CONSTRAINT ck_termination_two_people CHECK (contract_id IS NULL OR confirmed_by <> proposed_by)',
            'ALTER TABLE termination ADD CONSTRAINT ck_termination_heard CHECK (carried IS NULL OR hear_until IS NULL OR heard_at IS NOT NULL OR carried_at >= hear_until)',
            'ALTER TABLE termination ENABLE TRIGGER USER',
        ],
    },
    "check_item": {
        "sqlite": [
            'CREATE TABLE check_item_new ( id INTEGER NOT NULL, acceptance_id INTEGER NOT NULL, number INTEGER NOT NULL, text TEXT NOT NULL, pictured BOOLEAN NOT NULL, due_at DATETIME, state TEXT NOT NULL, state_since DATETIME NOT NULL, CONSTRAINT pk_check_item PRIMARY KEY (id), CONSTRAINT uq_check_item_acceptance_id_number UNIQUE (acceptance_id, number), CONSTRAINT fk_check_item_acceptance_id FOREIGN KEY(acceptance_id) REFERENCES acceptance (id) )',
            'INSERT INTO check_item_new ("id", "acceptance_id", "number", "text", "pictured", "due_at", "state", "state_since") SELECT "id", "acceptance_id", "number", "text", FALSE, NULL, CASE WHEN passed IS NULL THEN \'waiting\' WHEN passed THEN \'passed\' ELSE \'failed\' END, (SELECT COALESCE(a.cosigned_at, a.failed_at, a.requested_at) FROM acceptance a WHERE a.id = check_item.acceptance_id) FROM check_item',
            'DROP TABLE check_item',
            'ALTER TABLE check_item_new RENAME TO check_item',
            'CREATE INDEX ix_check_item_state ON check_item (state)',
        ],
        "postgresql": [
            'ALTER TABLE check_item DISABLE TRIGGER USER',
            'ALTER TABLE check_item ADD COLUMN "pictured" BOOLEAN',
            'ALTER TABLE check_item ADD COLUMN "due_at" TIMESTAMP WITH TIME ZONE',
            'ALTER TABLE check_item ADD COLUMN "state" TEXT',
            'ALTER TABLE check_item ADD COLUMN "state_since" TIMESTAMP WITH TIME ZONE',
            'UPDATE check_item SET "pictured" = FALSE, "state" = CASE WHEN passed IS NULL THEN \'waiting\' WHEN passed THEN \'passed\' ELSE \'failed\' END, "state_since" = (SELECT COALESCE(a.cosigned_at, a.failed_at, a.requested_at) FROM acceptance a WHERE a.id = check_item.acceptance_id)',
            'ALTER TABLE check_item ALTER COLUMN "pictured" SET NOT NULL',
            'ALTER TABLE check_item ALTER COLUMN "state" SET NOT NULL',
            'ALTER TABLE check_item ALTER COLUMN "state_since" SET NOT NULL',
            'ALTER TABLE check_item DROP COLUMN "passed"',
            'CREATE INDEX ix_check_item_state ON check_item (state)',
            'ALTER TABLE check_item ENABLE TRIGGER USER',
        ],
    },
    "evaluation_answer": {
        "sqlite": [
            'CREATE TABLE evaluation_answer_new ( id BIGINT NOT NULL, evaluation_id INTEGER NOT NULL, drawn BOOLEAN NOT NULL, solved BOOLEAN NOT NULL, satisfaction INTEGER NOT NULL, CONSTRAINT pk_evaluation_answer PRIMARY KEY (id), CONSTRAINT ck_evaluation_answer_satisfaction CHECK (satisfaction BETWEEN 1 AND 5), CONSTRAINT fk_evaluation_answer_evaluation_id FOREIGN KEY(evaluation_id) REFERENCES evaluation (id) ) WITHOUT ROWID',
            'INSERT INTO evaluation_answer_new ("id", "evaluation_id", "drawn", "solved", "satisfaction") SELECT random() & 4611686018427387903, "evaluation_id", TRUE, "solved", "satisfaction" FROM evaluation_answer',
            'DROP TABLE evaluation_answer',
            'ALTER TABLE evaluation_answer_new RENAME TO evaluation_answer',
            'CREATE INDEX ix_evaluation_answer_evaluation_id ON evaluation_answer (evaluation_id)',
        ],
        "postgresql": [
            'CREATE TABLE evaluation_answer_kept AS SELECT (\'x\' || substr(replace(gen_random_uuid()::text, \'-\', \'\'), 1, 16))::bit(64)::bigint & 4611686018427387903 AS "id", "evaluation_id" AS "evaluation_id", TRUE AS "drawn", "solved" AS "solved", "satisfaction" AS "satisfaction" FROM evaluation_answer ORDER BY gen_random_uuid()',
            'DROP TABLE evaluation_answer',
            'CREATE TABLE evaluation_answer ( "id" BIGINT NOT NULL, "evaluation_id" INTEGER NOT NULL, "drawn" BOOLEAN NOT NULL, "solved" BOOLEAN NOT NULL, "satisfaction" INTEGER NOT NULL, CONSTRAINT pk_evaluation_answer PRIMARY KEY (id), CONSTRAINT ck_evaluation_answer_satisfaction CHECK (satisfaction BETWEEN 1 AND 5), CONSTRAINT fk_evaluation_answer_evaluation_id FOREIGN KEY(evaluation_id) REFERENCES evaluation (id) )',
            'INSERT INTO evaluation_answer ("id", "evaluation_id", "drawn", "solved", "satisfaction") SELECT "id", "evaluation_id", "drawn", "solved", "satisfaction" FROM evaluation_answer_kept',
            'DROP TABLE evaluation_answer_kept',
            'CREATE INDEX ix_evaluation_answer_evaluation_id ON evaluation_answer (evaluation_id)',
        ],
    },
    "quotation": {
        "sqlite": [
            'CREATE TABLE quotation_new ( id INTEGER NOT NULL, procurement_id INTEGER NOT NULL, contractor_id INTEGER NOT NULL, receipt TEXT NOT NULL, sealed BLOB, amount BIGINT, days INTEGER, text TEXT, salt TEXT, at DATETIME NOT NULL, withdrawn_at DATETIME, CONSTRAINT pk_quotation PRIMARY KEY (id), CONSTRAINT uq_quotation_procurement_id_contractor_id UNIQUE (procurement_id, contractor_id), CONSTRAINT ck_quotation_amount CHECK (amount > 0 AND days > 0), CONSTRAINT ck_quotation_whole CHECK ((amount IS NULL) = (text IS NULL) AND (amount IS NULL) = (salt IS NULL) AND (amount IS NOT NULL OR days IS NULL)), CONSTRAINT ck_quotation_one_form CHECK (CASE WHEN sealed IS NULL THEN 0 ELSE 1 END + CASE WHEN amount IS NULL THEN 0 ELSE 1 END + CASE WHEN withdrawn_at IS NULL THEN 0 ELSE 1 END = 1), CONSTRAINT fk_quotation_procurement_id FOREIGN KEY(procurement_id) REFERENCES procurement (id), CONSTRAINT fk_quotation_contractor_id FOREIGN KEY(contractor_id) REFERENCES contractor (id) )',
            'INSERT INTO quotation_new ("id", "procurement_id", "contractor_id", "receipt", "sealed", "amount", "days", "text", "salt", "at", "withdrawn_at") SELECT "id", "procurement_id", "contractor_id", \'\', NULL, "amount", NULL, "text", \'\', "at", NULL FROM quotation',
            'DROP TABLE quotation',
            'ALTER TABLE quotation_new RENAME TO quotation',
        ],
        "postgresql": [
            'ALTER TABLE quotation DISABLE TRIGGER USER',
            'ALTER TABLE quotation DROP CONSTRAINT ck_quotation_amount',
            'ALTER TABLE quotation ADD COLUMN "receipt" TEXT',
            'ALTER TABLE quotation ADD COLUMN "sealed" BYTEA',
            'ALTER TABLE quotation ADD COLUMN "days" INTEGER',
            'ALTER TABLE quotation ADD COLUMN "salt" TEXT',
            'ALTER TABLE quotation ADD COLUMN "withdrawn_at" TIMESTAMP WITH TIME ZONE',
            'ALTER TABLE quotation ALTER COLUMN "amount" DROP NOT NULL',
            'ALTER TABLE quotation ALTER COLUMN "text" DROP NOT NULL',
            'UPDATE quotation SET "receipt" = \'\', "salt" = \'\'',
            'ALTER TABLE quotation ALTER COLUMN "receipt" SET NOT NULL',
            'ALTER TABLE quotation ADD CONSTRAINT ck_quotation_amount CHECK (amount > 0 AND days > 0)',
            'ALTER TABLE quotation ADD CONSTRAINT ck_quotation_one_form CHECK (CASE WHEN sealed IS NULL THEN 0 ELSE 1 END + CASE WHEN amount IS NULL THEN 0 ELSE 1 END + CASE WHEN withdrawn_at IS NULL THEN 0 ELSE 1 END = 1)',
            'ALTER TABLE quotation ADD CONSTRAINT ck_quotation_whole CHECK ((amount IS NULL) = (text IS NULL) AND (amount IS NULL) = (salt IS NULL) AND (amount IS NOT NULL OR days IS NULL))',
            'ALTER TABLE quotation ENABLE TRIGGER USER',
        ],
    },
    "supervisor": {
        "sqlite": [
            'CREATE TABLE supervisor_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, person_id INTEGER NOT NULL, lot_id INTEGER NOT NULL, tier TEXT NOT NULL, rank INTEGER NOT NULL, holding_id INTEGER, left_for TEXT, read_at DATETIME, asked_at DATETIME, reminded_at DATETIME, state TEXT NOT NULL, state_since DATETIME NOT NULL, CONSTRAINT pk_supervisor PRIMARY KEY (id), CONSTRAINT uq_supervisor_project_id_person_id UNIQUE (project_id, person_id), CONSTRAINT uq_supervisor_project_id_rank UNIQUE (project_id, rank), CONSTRAINT fk_supervisor_project_id FOREIGN KEY(project_id) REFERENCES supervision (project_id), CONSTRAINT fk_supervisor_person_id FOREIGN KEY(person_id) REFERENCES person (id), CONSTRAINT fk_supervisor_lot_id FOREIGN KEY(lot_id) REFERENCES lot (id), CONSTRAINT fk_supervisor_holding_id FOREIGN KEY(holding_id) REFERENCES role_holding (id) )',
            'INSERT INTO supervisor_new ("id", "project_id", "person_id", "lot_id", "tier", "rank", "holding_id", "left_for", "read_at", "asked_at", "reminded_at", "state", "state_since") SELECT "id", "project_id", "person_id", "lot_id", "tier", "rank", "holding_id", "left_for", NULL, NULL, NULL, "state", "state_since" FROM supervisor',
            'DROP TABLE supervisor',
            'ALTER TABLE supervisor_new RENAME TO supervisor',
            'CREATE INDEX ix_supervisor_person_id_state ON supervisor (person_id, state)',
            'CREATE INDEX ix_supervisor_state ON supervisor (state)',
        ],
        "postgresql": [
            'ALTER TABLE supervisor DISABLE TRIGGER USER',
            'ALTER TABLE supervisor ADD COLUMN "read_at" TIMESTAMP WITH TIME ZONE',
            'ALTER TABLE supervisor ADD COLUMN "asked_at" TIMESTAMP WITH TIME ZONE',
            'ALTER TABLE supervisor ADD COLUMN "reminded_at" TIMESTAMP WITH TIME ZONE',
            'ALTER TABLE supervisor ENABLE TRIGGER USER',
        ],
    },
    "award": {
        "sqlite": [
            'CREATE INDEX ix_award_quotation_id ON award (quotation_id)',
        ],
        "postgresql": [
            'CREATE INDEX ix_award_quotation_id ON award (quotation_id)',
        ],
    },
    "contract": {
        "sqlite": [
            'CREATE TABLE contract_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, contractor_id INTEGER NOT NULL, award_id INTEGER NOT NULL, number TEXT NOT NULL, amount BIGINT NOT NULL, advance BIGINT NOT NULL, retention INTEGER NOT NULL, penalty INTEGER NOT NULL, penalty_most INTEGER NOT NULL, signed_on DATE NOT NULL, starts_on DATE NOT NULL, ends_on DATE NOT NULL, planned_on DATE, by_id INTEGER NOT NULL, at DATETIME NOT NULL, ended_at DATETIME, ended_reason TEXT, CONSTRAINT pk_contract PRIMARY KEY (id), CONSTRAINT ck_contract_amount CHECK (amount > 0 AND advance >= 0 AND advance <= amount), CONSTRAINT ck_contract_dates CHECK (ends_on > starts_on), CONSTRAINT ck_contract_penalty CHECK (penalty >= 0 AND penalty <= penalty_most), CONSTRAINT fk_contract_project_id FOREIGN KEY(project_id) REFERENCES project (id), CONSTRAINT fk_contract_contractor_id FOREIGN KEY(contractor_id) REFERENCES contractor (id), CONSTRAINT uq_contract_award_id UNIQUE (award_id), CONSTRAINT fk_contract_award_id FOREIGN KEY(award_id) REFERENCES award (id), CONSTRAINT fk_contract_by_id FOREIGN KEY(by_id) REFERENCES person (id) )',
            'INSERT INTO contract_new ("id", "project_id", "contractor_id", "award_id", "number", "amount", "advance", "retention", "penalty", "penalty_most", "signed_on", "starts_on", "ends_on", "planned_on", "by_id", "at", "ended_at", "ended_reason") SELECT "id", "project_id", "contractor_id", "award_id", "number", "amount", "advance", "retention", 0, 0, "signed_on", "starts_on", "ends_on", date(ends_on, printf(\'%+d days\', -(SELECT SUM(v.days) FROM variation v WHERE v.state = \'effective\' AND v.days <> 0 AND v.contract_id = contract.id))), "by_id", "at", "ended_at", "ended_reason" FROM contract',
            'DROP TABLE contract',
            'ALTER TABLE contract_new RENAME TO contract',
            'CREATE UNIQUE INDEX uq_contract_in_force ON contract (project_id) WHERE ended_at IS NULL',
        ],
        "postgresql": [
            'ALTER TABLE contract DISABLE TRIGGER USER',
            'ALTER TABLE contract ADD COLUMN "penalty" INTEGER',
            'ALTER TABLE contract ADD COLUMN "penalty_most" INTEGER',
            'ALTER TABLE contract ADD COLUMN "planned_on" DATE',
            'UPDATE contract SET "penalty" = 0, "penalty_most" = 0, "planned_on" = ends_on - (SELECT SUM(v.days) FROM variation v WHERE v.state = \'effective\' AND v.days <> 0 AND v.contract_id = contract.id)::integer',
            'ALTER TABLE contract ALTER COLUMN "penalty" SET NOT NULL',
            'ALTER TABLE contract ALTER COLUMN "penalty_most" SET NOT NULL',
            'ALTER TABLE contract ADD CONSTRAINT ck_contract_penalty CHECK (penalty >= 0 AND penalty <= penalty_most)',
            'ALTER TABLE contract ENABLE TRIGGER USER',
        ],
    },
    "milestone": {
        "sqlite": [
            "CREATE TABLE milestone_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, contract_id INTEGER NOT NULL, number INTEGER NOT NULL, title TEXT NOT NULL, evidence TEXT NOT NULL, weight INTEGER NOT NULL, amount BIGINT NOT NULL, due_on DATE NOT NULL, planned_on DATE, delivered_at DATETIME, delivered_by INTEGER, inspected_at DATETIME, inspected_by INTEGER, verified_at DATETIME, verified_by INTEGER, state TEXT NOT NULL, state_since DATETIME NOT NULL, CONSTRAINT pk_milestone PRIMARY KEY (id), CONSTRAINT uq_milestone_contract_id_number UNIQUE (contract_id, number), CONSTRAINT ck_milestone_weight CHECK (weight BETWEEN 1 AND 100), CONSTRAINT ck_milestone_amount CHECK (amount >= 0), CONSTRAINT ck_milestone_inspector CHECK (inspected_by IS NULL OR inspected_by <> delivered_by), CONSTRAINT ck_milestone_verifier CHECK (verified_by IS NULL OR (verified_by <> delivered_by AND verified_by <> inspected_by)), CONSTRAINT ck_milestone_three_people CHECK (state <> 'verified' OR (verified_by IS NOT NULL AND inspected_by IS NOT NULL AND delivered_by IS NOT NULL)), CONSTRAINT ck_milestone_inspected CHECK (state <> 'inspected' OR inspected_by IS NOT NULL), CONSTRAINT fk_milestone_project_id FOREIGN KEY(project_id) REFERENCES project (id), CONSTRAINT fk_milestone_contract_id FOREIGN KEY(contract_id) REFERENCES contract (id), CONSTRAINT fk_milestone_delivered_by FOREIGN KEY(delivered_by) REFERENCES person (id), CONSTRAINT fk_milestone_inspected_by FOREIGN KEY(inspected_by) REFERENCES person (id), CONSTRAINT fk_milestone_verified_by FOREIGN KEY(verified_by) REFERENCES person (id) )",
            'INSERT INTO milestone_new ("id", "project_id", "contract_id", "number", "title", "evidence", "weight", "amount", "due_on", "planned_on", "delivered_at", "delivered_by", "inspected_at", "inspected_by", "verified_at", "verified_by", "state", "state_since") SELECT "id", "project_id", "contract_id", "number", "title", "evidence", "weight", "amount", "due_on", date(due_on, printf(\'%+d days\', -(SELECT SUM(v.days) FROM variation v WHERE v.state = \'effective\' AND v.days <> 0 AND v.milestone_id = milestone.id))), "delivered_at", "delivered_by", "inspected_at", "inspected_by", "verified_at", "verified_by", "state", "state_since" FROM milestone',
            'DROP TABLE milestone',
            'ALTER TABLE milestone_new RENAME TO milestone',
            'CREATE INDEX ix_milestone_project_id ON milestone (project_id)',
            'CREATE INDEX ix_milestone_state ON milestone (state)',
        ],
        "postgresql": [
            'ALTER TABLE milestone DISABLE TRIGGER USER',
            'ALTER TABLE milestone ADD COLUMN "planned_on" DATE',
            'UPDATE milestone SET "planned_on" = due_on - (SELECT SUM(v.days) FROM variation v WHERE v.state = \'effective\' AND v.days <> 0 AND v.milestone_id = milestone.id)::integer',
            'ALTER TABLE milestone ENABLE TRIGGER USER',
        ],
    },
    "evidence": {
        "sqlite": [
            'CREATE TABLE evidence_new ( id INTEGER NOT NULL, milestone_id INTEGER NOT NULL, by_id INTEGER NOT NULL, at DATETIME NOT NULL, text TEXT NOT NULL, CONSTRAINT pk_evidence PRIMARY KEY (id), CONSTRAINT fk_evidence_milestone_id FOREIGN KEY(milestone_id) REFERENCES milestone (id), CONSTRAINT fk_evidence_by_id FOREIGN KEY(by_id) REFERENCES person (id) )',
            'INSERT INTO evidence_new ("id", "milestone_id", "by_id", "at", "text") SELECT "id", "milestone_id", "by_id", "at", "text" FROM evidence',
            'DROP TABLE evidence',
            'ALTER TABLE evidence_new RENAME TO evidence',
            'CREATE INDEX ix_evidence_milestone_id ON evidence (milestone_id)',
        ],
        "postgresql": [
            'ALTER TABLE evidence DISABLE TRIGGER USER',
            'ALTER TABLE evidence DROP CONSTRAINT fk_evidence_file_id',
            'ALTER TABLE evidence DROP COLUMN "file_id"',
            'ALTER TABLE evidence ENABLE TRIGGER USER',
        ],
    },
    "payment_request": {
        "sqlite": [
            "CREATE TABLE payment_request_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, contract_id INTEGER NOT NULL, number INTEGER NOT NULL, kind TEXT NOT NULL, milestone_id INTEGER, mending_id INTEGER, amount BIGINT NOT NULL, withheld BIGINT NOT NULL, invoice_number TEXT NOT NULL, invoice_issuer TEXT NOT NULL, file_id INTEGER, requested_by INTEGER NOT NULL, requested_at DATETIME NOT NULL, due_at DATETIME NOT NULL, verified_by INTEGER, verified_at DATETIME, released_by INTEGER, released_at DATETIME, returned_reason TEXT, state TEXT NOT NULL, state_since DATETIME NOT NULL, CONSTRAINT pk_payment_request PRIMARY KEY (id), CONSTRAINT uq_payment_request_project_id_number UNIQUE (project_id, number), CONSTRAINT ck_payment_request_kind CHECK (kind IN ('advance','milestone','retention','mending')), CONSTRAINT ck_payment_request_mending CHECK ((kind = 'mending') = (mending_id IS NOT NULL)), CONSTRAINT ck_payment_request_milestone CHECK ((kind = 'milestone') = (milestone_id IS NOT NULL)), CONSTRAINT ck_payment_request_amount CHECK (amount > 0 AND withheld >= 0 AND withheld < amount), CONSTRAINT ck_payment_request_verifier CHECK (verified_by IS NULL OR verified_by <> requested_by), CONSTRAINT ck_payment_request_three_people CHECK (released_by IS NULL OR (verified_by IS NOT NULL AND released_by <> verified_by AND released_by <> requested_by)), CONSTRAINT ck_payment_request_verified CHECK (state <> 'verified' OR verified_by IS NOT NULL), CONSTRAINT ck_payment_request_released CHECK (state <> 'released' OR released_by IS NOT NULL), CONSTRAINT ck_payment_request_invoice CHECK (invoice_number <> '' AND invoice_number = upper(replace(invoice_number, ' ', ''))), CONSTRAINT fk_payment_request_project_id FOREIGN KEY(project_id) REFERENCES project (id), CONSTRAINT fk_payment_request_contract_id FOREIGN KEY(contract_id) REFERENCES contract (id), CONSTRAINT fk_payment_request_milestone_id FOREIGN KEY(milestone_id) REFERENCES milestone (id), CONSTRAINT fk_payment_request_mending_id FOREIGN KEY(mending_id) REFERENCES mending (id), CONSTRAINT fk_payment_request_file_id FOREIGN KEY(file_id) REFERENCES file (id), CONSTRAINT fk_payment_request_requested_by FOREIGN KEY(requested_by) REFERENCES person (id), CONSTRAINT fk_payment_request_verified_by FOREIGN KEY(verified_by) REFERENCES person (id), CONSTRAINT fk_payment_request_released_by FOREIGN KEY(released_by) REFERENCES person (id) )",
            'INSERT INTO payment_request_new ("id", "project_id", "contract_id", "number", "kind", "milestone_id", "mending_id", "amount", "withheld", "invoice_number", "invoice_issuer", "file_id", "requested_by", "requested_at", "due_at", "verified_by", "verified_at", "released_by", "released_at", "returned_reason", "state", "state_since") SELECT "id", "project_id", "contract_id", "number", "kind", "milestone_id", NULL, "amount", "withheld", "invoice_number", "invoice_issuer", "file_id", "requested_by", "requested_at", "due_at", "verified_by", "verified_at", "released_by", "released_at", "returned_reason", "state", "state_since" FROM payment_request',
            'DROP TABLE payment_request',
            'ALTER TABLE payment_request_new RENAME TO payment_request',
            'CREATE INDEX ix_payment_request_contract_id ON payment_request (contract_id)',
            'CREATE INDEX ix_payment_request_state ON payment_request (state)',
            "CREATE UNIQUE INDEX uq_payment_request_invoice ON payment_request (invoice_issuer, invoice_number) WHERE state NOT IN ('returned', 'reversed')",
        ],
        "postgresql": [
            'ALTER TABLE payment_request DISABLE TRIGGER USER',
            'ALTER TABLE payment_request DROP CONSTRAINT ck_payment_request_kind',
            'DROP INDEX uq_payment_request_invoice',
            'ALTER TABLE payment_request ADD COLUMN "mending_id" INTEGER',
            "ALTER TABLE payment_request ADD CONSTRAINT ck_payment_request_invoice CHECK (invoice_number <> '' AND invoice_number = upper(replace(invoice_number, ' ', '')))",
            "ALTER TABLE payment_request ADD CONSTRAINT ck_payment_request_kind CHECK (kind IN ('advance','milestone','retention','mending'))",
            "ALTER TABLE payment_request ADD CONSTRAINT ck_payment_request_mending CHECK ((kind = 'mending') = (mending_id IS NOT NULL))",
            'ALTER TABLE payment_request ADD CONSTRAINT fk_payment_request_mending_id FOREIGN KEY(mending_id) REFERENCES mending (id)',
            "CREATE UNIQUE INDEX uq_payment_request_invoice ON payment_request (invoice_issuer, invoice_number) WHERE state NOT IN ('returned', 'reversed')",
            'ALTER TABLE payment_request ENABLE TRIGGER USER',
        ],
    },
    "variation": {
        "sqlite": [
            'CREATE TABLE variation_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, contract_id INTEGER, milestone_id INTEGER, number INTEGER NOT NULL, amount BIGINT NOT NULL, days INTEGER NOT NULL, scope BOOLEAN NOT NULL, council BOOLEAN NOT NULL, reason TEXT NOT NULL, proposed_by INTEGER NOT NULL, proposed_at DATETIME NOT NULL, decided_by INTEGER, decided_reason TEXT, effective_at DATETIME, state TEXT NOT NULL, state_since DATETIME NOT NULL, CONSTRAINT pk_variation PRIMARY KEY (id), CONSTRAINT uq_variation_project_id_number UNIQUE (project_id, number), CONSTRAINT ck_variation_contract CHECK ((contract_id IS NULL) = (milestone_id IS NULL)), CONSTRAINT ck_variation_before CHECK (contract_id IS NOT NULL OR (council AND amount >= 0 AND days = 0)), CONSTRAINT fk_variation_project_id FOREIGN KEY(project_id) REFERENCES project (id), CONSTRAINT fk_variation_contract_id FOREIGN KEY(contract_id) REFERENCES contract (id), CONSTRAINT fk_variation_milestone_id FOREIGN KEY(milestone_id) REFERENCES milestone (id), CONSTRAINT fk_variation_proposed_by FOREIGN KEY(proposed_by) REFERENCES person (id), CONSTRAINT fk_variation_decided_by FOREIGN KEY(decided_by) REFERENCES person (id) )',
            'INSERT INTO variation_new ("id", "project_id", "contract_id", "milestone_id", "number", "amount", "days", "scope", "council", "reason", "proposed_by", "proposed_at", "decided_by", "decided_reason", "effective_at", "state", "state_since") SELECT "id", "project_id", "contract_id", "milestone_id", "number", "amount", "days", "scope", "council", "reason", "proposed_by", "proposed_at", "decided_by", "decided_reason", "effective_at", "state", "state_since" FROM variation',
            'DROP TABLE variation',
            'ALTER TABLE variation_new RENAME TO variation',
            'CREATE INDEX ix_variation_state ON variation (state)',
            "CREATE UNIQUE INDEX uq_variation_open ON variation (project_id) WHERE state IN ('proposed','moved','noticed')",
        ],
        "postgresql": [
            'ALTER TABLE variation DISABLE TRIGGER USER',
            'ALTER TABLE variation ALTER COLUMN "contract_id" DROP NOT NULL',
            'ALTER TABLE variation ALTER COLUMN "milestone_id" DROP NOT NULL',
            'ALTER TABLE variation ADD CONSTRAINT ck_variation_before CHECK (contract_id IS NOT NULL OR (council AND amount >= 0 AND days = 0))',
            'ALTER TABLE variation ADD CONSTRAINT ck_variation_contract CHECK ((contract_id IS NULL) = (milestone_id IS NULL))',
            'ALTER TABLE variation ENABLE TRIGGER USER',
        ],
    },
}
"""Tables that get another shape: made anew on SQLite, altered on PostgreSQL."""
DOWN: dict[str, dict[str, list[str]]] = {
    "contractor": {
        "sqlite": [
            'CREATE TABLE contractor_new ( id INTEGER NOT NULL, person_id INTEGER NOT NULL, name TEXT NOT NULL, credit_code TEXT NOT NULL, address TEXT NOT NULL, phone TEXT NOT NULL, registered_at DATETIME NOT NULL, CONSTRAINT pk_contractor PRIMARY KEY (id), CONSTRAINT fk_contractor_person_id FOREIGN KEY(person_id) REFERENCES person (id), CONSTRAINT uq_contractor_credit_code UNIQUE (credit_code), CONSTRAINT uq_contractor_person_id UNIQUE (person_id) )',
            'INSERT INTO contractor_new ("id", "person_id", "name", "credit_code", "address", "phone", "registered_at") SELECT "id", "person_id", "name", "credit_code", "address", "phone", "registered_at" FROM contractor',
            'DROP TABLE contractor',
            'ALTER TABLE contractor_new RENAME TO contractor',
        ],
        "postgresql": [
            'ALTER TABLE contractor DISABLE TRIGGER USER',
            'ALTER TABLE contractor DROP COLUMN "owner"',
            'ALTER TABLE contractor DROP COLUMN "holders"',
            'ALTER TABLE contractor ENABLE TRIGGER USER',
        ],
    },
    "contribution": {
        "sqlite": [
            "CREATE TABLE contribution_new ( kind TEXT NOT NULL, said_id INTEGER NOT NULL, token TEXT NOT NULL, author_id INTEGER NOT NULL, place_id INTEGER NOT NULL, at DATETIME NOT NULL, month TEXT NOT NULL, CONSTRAINT pk_contribution PRIMARY KEY (kind, said_id), CONSTRAINT ck_contribution_kind CHECK (kind IN ('comment', 'question', 'argument', 'statement')), CONSTRAINT fk_contribution_author_id FOREIGN KEY(author_id) REFERENCES person (id), CONSTRAINT fk_contribution_place_id FOREIGN KEY(place_id) REFERENCES place (id), CONSTRAINT uq_contribution_token UNIQUE (token) )",
            'INSERT INTO contribution_new ("kind", "said_id", "token", "author_id", "place_id", "at", "month") SELECT "kind", "said_id", "token", "author_id", "place_id", "at", "month" FROM contribution',
            'DROP TABLE contribution',
            'ALTER TABLE contribution_new RENAME TO contribution',
            'CREATE INDEX ix_contribution_author_id_at ON contribution (author_id, at)',
            'CREATE INDEX ix_contribution_place_id_month ON contribution (place_id, month)',
        ],
        "postgresql": [
            'ALTER TABLE contribution DISABLE TRIGGER USER',
            'ALTER TABLE contribution DROP CONSTRAINT ck_contribution_kind',
            "ALTER TABLE contribution ADD CONSTRAINT ck_contribution_kind CHECK (kind IN ('comment', 'question', 'argument', 'statement'))",
            'ALTER TABLE contribution ENABLE TRIGGER USER',
        ],
    },
    "words_review": {
        "sqlite": [
            "CREATE TABLE words_review_new ( id INTEGER NOT NULL, token TEXT NOT NULL, kind TEXT NOT NULL, said_id INTEGER NOT NULL, edition INTEGER NOT NULL, author_id INTEGER NOT NULL, place_id INTEGER NOT NULL, path TEXT NOT NULL, opened_at DATETIME NOT NULL, office TEXT NOT NULL, due_at DATETIME NOT NULL, state TEXT NOT NULL, state_since DATETIME NOT NULL, CONSTRAINT pk_words_review PRIMARY KEY (id), CONSTRAINT ck_words_review_kind CHECK (kind IN ('comment', 'question', 'argument', 'statement')), CONSTRAINT ck_words_review_office CHECK (office IN ('moderator', 'affairs', 'officer', 'district')), CONSTRAINT fk_words_review_author_id FOREIGN KEY(author_id) REFERENCES person (id), CONSTRAINT fk_words_review_place_id FOREIGN KEY(place_id) REFERENCES place (id), CONSTRAINT uq_words_review_kind_said_id_edition UNIQUE (kind, said_id, edition), CONSTRAINT uq_words_review_token UNIQUE (token) )",
            'INSERT INTO words_review_new ("id", "token", "kind", "said_id", "edition", "author_id", "place_id", "path", "opened_at", "office", "due_at", "state", "state_since") SELECT "id", "token", "kind", "said_id", "edition", "author_id", "place_id", "path", "opened_at", "office", "due_at", "state", "state_since" FROM words_review',
            'DROP TABLE words_review',
            'ALTER TABLE words_review_new RENAME TO words_review',
            'CREATE INDEX ix_words_review_author_id ON words_review (author_id)',
            'CREATE INDEX ix_words_review_place_id_state ON words_review (place_id, state)',
            'CREATE INDEX ix_words_review_state ON words_review (state)',
        ],
        "postgresql": [
            'ALTER TABLE words_review DISABLE TRIGGER USER',
            'ALTER TABLE words_review DROP CONSTRAINT ck_words_review_kind',
            "ALTER TABLE words_review ADD CONSTRAINT ck_words_review_kind CHECK (kind IN ('comment', 'question', 'argument', 'statement'))",
            'ALTER TABLE words_review ENABLE TRIGGER USER',
        ],
    },
    "file": {
        "sqlite": [
            'DROP INDEX ix_file_sha256',
        ],
        "postgresql": [
            'DROP INDEX ix_file_sha256',
        ],
    },
    "proposal": {
        "sqlite": [
            'CREATE TABLE proposal_new ( author_id INTEGER NOT NULL, entered_by INTEGER, number INTEGER, version INTEGER NOT NULL, title TEXT NOT NULL, kind TEXT NOT NULL, estimate BIGINT NOT NULL, seconds INTEGER NOT NULL, submitted_at DATETIME, organisation TEXT NOT NULL, survey_answers INTEGER, similar_shown_at DATETIME, merged_into_id INTEGER, carried_from_id INTEGER, id INTEGER NOT NULL, state TEXT NOT NULL, state_since DATETIME NOT NULL, CONSTRAINT pk_proposal PRIMARY KEY (id), CONSTRAINT fk_proposal_author_id FOREIGN KEY(author_id) REFERENCES person (id), CONSTRAINT fk_proposal_carried_from_id FOREIGN KEY(carried_from_id) REFERENCES proposal (id), CONSTRAINT fk_proposal_entered_by FOREIGN KEY(entered_by) REFERENCES person (id), CONSTRAINT fk_proposal_id FOREIGN KEY(id) REFERENCES subject (id), CONSTRAINT fk_proposal_merged_into_id FOREIGN KEY(merged_into_id) REFERENCES proposal (id) )',
            'INSERT INTO proposal_new ("author_id", "entered_by", "number", "version", "title", "kind", "estimate", "seconds", "submitted_at", "organisation", "survey_answers", "similar_shown_at", "merged_into_id", "carried_from_id", "id", "state", "state_since") SELECT "author_id", "entered_by", "number", "version", "title", "kind", "estimate", "seconds", "submitted_at", "organisation", "survey_answers", "similar_shown_at", "merged_into_id", "carried_from_id", "id", "state", "state_since" FROM proposal',
            'DROP TABLE proposal',
            'ALTER TABLE proposal_new RENAME TO proposal',
            'CREATE INDEX ix_proposal_author_id ON proposal (author_id)',
            'CREATE INDEX ix_proposal_state ON proposal (state)',
            'CREATE INDEX ix_proposal_state_id ON proposal (state, id)',
        ],
        "postgresql": [
            'ALTER TABLE proposal DISABLE TRIGGER USER',
            'ALTER TABLE proposal DROP CONSTRAINT fk_proposal_copied_from_id',
            'ALTER TABLE proposal DROP COLUMN "copied_from_id"',
            'ALTER TABLE proposal ENABLE TRIGGER USER',
        ],
    },
    "ledger_account": {
        "sqlite": [
            "CREATE TABLE ledger_account_new ( id INTEGER NOT NULL, cycle_id INTEGER NOT NULL, owner_id INTEGER NOT NULL, kind TEXT NOT NULL, balance BIGINT NOT NULL, CONSTRAINT pk_ledger_account PRIMARY KEY (id), CONSTRAINT ck_ledger_account_owner CHECK ((kind IN ('committed', 'contracted', 'paid', 'retention')) = (owner_id <> cycle_id)), CONSTRAINT ck_ledger_account_balance CHECK (balance >= 0 OR kind = 'grant'), CONSTRAINT ck_ledger_account_kind CHECK (kind IN ('committed', 'contracted', 'grant', 'paid', 'pool', 'reserved', 'retention', 'returned', 'urgent_reserve', 'variation_reserve')), CONSTRAINT fk_ledger_account_cycle_id FOREIGN KEY(cycle_id) REFERENCES cycle (id), CONSTRAINT fk_ledger_account_owner_id FOREIGN KEY(owner_id) REFERENCES subject (id), CONSTRAINT uq_ledger_account_owner_id_kind UNIQUE (owner_id, kind) )",
            'INSERT INTO ledger_account_new ("id", "cycle_id", "owner_id", "kind", "balance") SELECT "id", "cycle_id", "owner_id", "kind", "balance" FROM ledger_account',
            'DROP TABLE ledger_account',
            'ALTER TABLE ledger_account_new RENAME TO ledger_account',
            'CREATE INDEX ix_ledger_account_cycle_id_kind ON ledger_account (cycle_id, kind)',
        ],
        "postgresql": [
            'ALTER TABLE ledger_account DISABLE TRIGGER USER',
            'ALTER TABLE ledger_account DROP CONSTRAINT ck_ledger_account_balance',
            'ALTER TABLE ledger_account DROP CONSTRAINT ck_ledger_account_kind',
            'ALTER TABLE ledger_account DROP CONSTRAINT ck_ledger_account_owner',
            "ALTER TABLE ledger_account ADD CONSTRAINT ck_ledger_account_balance CHECK (balance >= 0 OR kind = 'grant')",
            "ALTER TABLE ledger_account ADD CONSTRAINT ck_ledger_account_kind CHECK (kind IN ('committed', 'contracted', 'grant', 'paid', 'pool', 'reserved', 'retention', 'returned', 'urgent_reserve', 'variation_reserve'))",
            "ALTER TABLE ledger_account ADD CONSTRAINT ck_ledger_account_owner CHECK ((kind IN ('committed', 'contracted', 'paid', 'retention')) = (owner_id <> cycle_id))",
            'ALTER TABLE ledger_account ENABLE TRIGGER USER',
        ],
    },
    "supervision_candidate": {
        "sqlite": [
            "CREATE TABLE supervision_candidate_new ( lot_id INTEGER NOT NULL, person_id INTEGER NOT NULL, tier TEXT NOT NULL, CONSTRAINT pk_supervision_candidate PRIMARY KEY (lot_id, person_id), CONSTRAINT ck_supervision_candidate_tier CHECK (tier IN ('resident','council','neighbour')), CONSTRAINT fk_supervision_candidate_lot_id FOREIGN KEY(lot_id) REFERENCES lot (id), CONSTRAINT fk_supervision_candidate_person_id FOREIGN KEY(person_id) REFERENCES person (id) )",
            'INSERT INTO supervision_candidate_new ("lot_id", "person_id", "tier") SELECT "lot_id", "person_id", "tier" FROM supervision_candidate',
            'DROP TABLE supervision_candidate',
            'ALTER TABLE supervision_candidate_new RENAME TO supervision_candidate',
        ],
        "postgresql": [
            'ALTER TABLE supervision_candidate DISABLE TRIGGER USER',
            'ALTER TABLE supervision_candidate DROP COLUMN "near"',
            'ALTER TABLE supervision_candidate DROP COLUMN "household"',
            'ALTER TABLE supervision_candidate ENABLE TRIGGER USER',
        ],
    },
    "acceptance": {
        "sqlite": [
            'CREATE TABLE acceptance_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, number INTEGER NOT NULL, text TEXT NOT NULL, requested_by INTEGER NOT NULL, requested_at DATETIME NOT NULL, before_file_id INTEGER, after_file_id INTEGER, cosigned_by INTEGER, cosigned_at DATETIME, confirmed_by INTEGER, confirmed_at DATETIME, failed_at DATETIME, failed_text TEXT, maintainer TEXT, signed_by TEXT, signed_on DATE, in_use_on DATE, CONSTRAINT pk_acceptance PRIMARY KEY (id), CONSTRAINT ck_acceptance_confirmer CHECK (confirmed_by IS NULL OR (cosigned_by IS NOT NULL AND confirmed_by <> cosigned_by AND confirmed_by <> requested_by)), CONSTRAINT ck_acceptance_cosigner CHECK (cosigned_by IS NULL OR cosigned_by <> requested_by), CONSTRAINT fk_acceptance_after_file_id FOREIGN KEY(after_file_id) REFERENCES file (id), CONSTRAINT fk_acceptance_before_file_id FOREIGN KEY(before_file_id) REFERENCES file (id), CONSTRAINT fk_acceptance_confirmed_by FOREIGN KEY(confirmed_by) REFERENCES person (id), CONSTRAINT fk_acceptance_cosigned_by FOREIGN KEY(cosigned_by) REFERENCES person (id), CONSTRAINT fk_acceptance_project_id FOREIGN KEY(project_id) REFERENCES project (id), CONSTRAINT fk_acceptance_requested_by FOREIGN KEY(requested_by) REFERENCES person (id), CONSTRAINT uq_acceptance_project_id_number UNIQUE (project_id, number) )',
            'INSERT INTO acceptance_new ("id", "project_id", "number", "text", "requested_by", "requested_at", "before_file_id", "after_file_id", "cosigned_by", "cosigned_at", "confirmed_by", "confirmed_at", "failed_at", "failed_text", "maintainer", "signed_by", "signed_on", "in_use_on") SELECT "id", "project_id", "number", "text", "requested_by", "requested_at", "before_file_id", "after_file_id", "cosigned_by", "cosigned_at", "confirmed_by", "confirmed_at", "failed_at", (SELECT MAX(t.text) FROM check_turn t JOIN check_item i ON i.id = t.item_id WHERE i.acceptance_id = acceptance.id AND t.kind = \'failed\'), "maintainer", "signed_by", "signed_on", "in_use_on" FROM acceptance',
            'DROP TABLE acceptance',
            'ALTER TABLE acceptance_new RENAME TO acceptance',
        ],
        "postgresql": [
            'ALTER TABLE acceptance DISABLE TRIGGER USER',
            'ALTER TABLE acceptance DROP CONSTRAINT ck_acceptance_because',
            'ALTER TABLE acceptance ADD COLUMN "failed_text" TEXT',
            'UPDATE acceptance SET "failed_text" = (SELECT MAX(t.text) FROM check_turn t JOIN check_item i ON i.id = t.item_id WHERE i.acceptance_id = acceptance.id AND t.kind = \'failed\')',
            'ALTER TABLE acceptance DROP COLUMN "because"',
            'ALTER TABLE acceptance ENABLE TRIGGER USER',
        ],
    },
    "evaluation": {
        "sqlite": [
            'CREATE TABLE evaluation_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, number INTEGER NOT NULL, opens_at DATETIME NOT NULL, closes_at DATETIME NOT NULL, closed_at DATETIME, answers INTEGER, yes INTEGER, satisfaction INTEGER, CONSTRAINT pk_evaluation PRIMARY KEY (id), CONSTRAINT ck_evaluation_period CHECK (closes_at > opens_at), CONSTRAINT ck_evaluation_counts CHECK (yes IS NULL OR (yes >= 0 AND yes <= answers)), CONSTRAINT fk_evaluation_project_id FOREIGN KEY(project_id) REFERENCES project (id), CONSTRAINT uq_evaluation_project_id_number UNIQUE (project_id, number) )',
            'INSERT INTO evaluation_new ("id", "project_id", "number", "opens_at", "closes_at", "closed_at", "answers", "yes", "satisfaction") SELECT "id", "project_id", "number", "opens_at", "closes_at", "closed_at", answers + own_answers, CASE WHEN closed_at IS NOT NULL THEN (SELECT COUNT(*) FROM evaluation_answer a WHERE a.evaluation_id = evaluation.id AND a.solved) END, CASE WHEN closed_at IS NOT NULL THEN (SELECT COALESCE(SUM(a.satisfaction), 0) FROM evaluation_answer a WHERE a.evaluation_id = evaluation.id) END FROM evaluation',
            'DROP TABLE evaluation',
            'ALTER TABLE evaluation_new RENAME TO evaluation',
        ],
        "postgresql": [
            'ALTER TABLE evaluation DISABLE TRIGGER USER',
            'ALTER TABLE evaluation DROP CONSTRAINT ck_evaluation_answers',
            'ALTER TABLE evaluation DROP CONSTRAINT ck_evaluation_counts',
            'ALTER TABLE evaluation DROP CONSTRAINT ck_evaluation_judged',
            'ALTER TABLE evaluation DROP CONSTRAINT ck_evaluation_own_counts',
            'DROP INDEX ix_evaluation_closes_at',
            'UPDATE evaluation SET "answers" = answers + own_answers, "yes" = CASE WHEN closed_at IS NOT NULL THEN (SELECT COUNT(*) FROM evaluation_answer a WHERE a.evaluation_id = evaluation.id AND a.solved) END, "satisfaction" = CASE WHEN closed_at IS NOT NULL THEN (SELECT COALESCE(SUM(a.satisfaction), 0) FROM evaluation_answer a WHERE a.evaluation_id = evaluation.id) END',
            'ALTER TABLE evaluation DROP COLUMN "reminded_at"',
            'ALTER TABLE evaluation DROP COLUMN "asked"',
            'ALTER TABLE evaluation DROP COLUMN "solved"',
            'ALTER TABLE evaluation DROP COLUMN "own_answers"',
            'ALTER TABLE evaluation DROP COLUMN "own_yes"',
            'ALTER TABLE evaluation DROP COLUMN "own_satisfaction"',
            'ALTER TABLE evaluation ADD CONSTRAINT ck_evaluation_counts CHECK (yes IS NULL OR (yes >= 0 AND yes <= answers))',
            'ALTER TABLE evaluation ENABLE TRIGGER USER',
        ],
    },
    "posting": {
        "sqlite": [
            'CREATE TABLE posting_new ( id INTEGER NOT NULL, cycle_id INTEGER NOT NULL, number INTEGER NOT NULL, debit_id INTEGER NOT NULL, credit_id INTEGER NOT NULL, amount BIGINT NOT NULL, act TEXT NOT NULL, subject_id INTEGER NOT NULL, voucher_id INTEGER, at DATETIME NOT NULL, CONSTRAINT pk_posting PRIMARY KEY (id), CONSTRAINT ck_posting_amount CHECK (amount > 0), CONSTRAINT ck_posting_two_accounts CHECK (debit_id <> credit_id), CONSTRAINT fk_posting_credit_id FOREIGN KEY(credit_id) REFERENCES ledger_account (id), CONSTRAINT fk_posting_cycle_id FOREIGN KEY(cycle_id) REFERENCES cycle (id), CONSTRAINT fk_posting_debit_id FOREIGN KEY(debit_id) REFERENCES ledger_account (id), CONSTRAINT fk_posting_subject_id FOREIGN KEY(subject_id) REFERENCES subject (id), CONSTRAINT uq_posting_act_voucher_id_debit_id UNIQUE (act, voucher_id, debit_id), CONSTRAINT uq_posting_cycle_id_number UNIQUE (cycle_id, number) )',
            'INSERT INTO posting_new ("id", "cycle_id", "number", "debit_id", "credit_id", "amount", "act", "subject_id", "voucher_id", "at") SELECT "id", "cycle_id", "number", "debit_id", "credit_id", "amount", "act", "subject_id", "voucher_id", "at" FROM posting',
            'DROP TABLE posting',
            'ALTER TABLE posting_new RENAME TO posting',
            'CREATE INDEX ix_posting_credit_id ON posting (credit_id)',
            'CREATE INDEX ix_posting_debit_id ON posting (debit_id)',
            'CREATE INDEX ix_posting_subject_id_id ON posting (subject_id, id)',
        ],
        "postgresql": [
            'ALTER TABLE posting DISABLE TRIGGER USER',
            'ALTER TABLE posting DROP CONSTRAINT uq_posting_act_voucher_id_debit_id_credit_id',
            'ALTER TABLE posting ADD CONSTRAINT uq_posting_act_voucher_id_debit_id UNIQUE (act, voucher_id, debit_id)',
            'ALTER TABLE posting ENABLE TRIGGER USER',
        ],
    },
    "procurement": {
        "sqlite": [
            "CREATE TABLE procurement_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, number INTEGER NOT NULL, attempt INTEGER NOT NULL, method TEXT NOT NULL, need INTEGER NOT NULL, text TEXT NOT NULL, invited_by INTEGER NOT NULL, invited_at DATETIME NOT NULL, opens_at DATETIME NOT NULL, opened_at DATETIME, opened_by INTEGER, CONSTRAINT pk_procurement PRIMARY KEY (id), CONSTRAINT ck_procurement_method CHECK (method IN ('single','several')), CONSTRAINT ck_procurement_attempt CHECK (attempt IN (1, 2)), CONSTRAINT ck_procurement_opened CHECK (opened_at IS NULL OR opened_at >= opens_at), CONSTRAINT fk_procurement_invited_by FOREIGN KEY(invited_by) REFERENCES person (id), CONSTRAINT fk_procurement_opened_by FOREIGN KEY(opened_by) REFERENCES person (id), CONSTRAINT fk_procurement_project_id FOREIGN KEY(project_id) REFERENCES project (id), CONSTRAINT uq_procurement_project_id_number UNIQUE (project_id, number) )",
            'INSERT INTO procurement_new ("id", "project_id", "number", "attempt", "method", "need", "text", "invited_by", "invited_at", "opens_at", "opened_at", "opened_by") SELECT "id", "project_id", "number", "attempt", "method", "need", "text", "invited_by", "invited_at", "opens_at", "opened_at", "opened_by" FROM procurement',
            'DROP TABLE procurement',
            'ALTER TABLE procurement_new RENAME TO procurement',
        ],
        "postgresql": [
            'ALTER TABLE procurement DISABLE TRIGGER USER',
            'ALTER TABLE procurement DROP CONSTRAINT ck_procurement_void',
            'ALTER TABLE procurement DROP CONSTRAINT ck_procurement_void_why',
            'ALTER TABLE procurement DROP CONSTRAINT uq_procurement_public_key',
            'ALTER TABLE procurement DROP COLUMN "public_key"',
            'ALTER TABLE procurement DROP COLUMN "void_at"',
            'ALTER TABLE procurement DROP COLUMN "void_why"',
            'ALTER TABLE procurement ENABLE TRIGGER USER',
        ],
    },
    "settlement": {
        "sqlite": [
            'CREATE TABLE settlement_new ( project_id INTEGER NOT NULL, contracted BIGINT NOT NULL, supplements BIGINT NOT NULL, paid BIGINT NOT NULL, retention BIGINT NOT NULL, remainder BIGINT NOT NULL, text TEXT NOT NULL, by_id INTEGER NOT NULL, at DATETIME NOT NULL, CONSTRAINT pk_settlement PRIMARY KEY (project_id), CONSTRAINT fk_settlement_by_id FOREIGN KEY(by_id) REFERENCES person (id), CONSTRAINT fk_settlement_project_id FOREIGN KEY(project_id) REFERENCES project (id) )',
            'INSERT INTO settlement_new ("project_id", "contracted", "supplements", "paid", "retention", "remainder", "text", "by_id", "at") SELECT "project_id", "contracted", "supplements", "paid", "retention", "remainder", "text", "by_id", "at" FROM settlement',
            'DROP TABLE settlement',
            'ALTER TABLE settlement_new RENAME TO settlement',
        ],
        "postgresql": [
            'ALTER TABLE settlement DISABLE TRIGGER USER',
            'ALTER TABLE settlement DROP CONSTRAINT ck_settlement_penalty',
            'ALTER TABLE settlement DROP COLUMN "penalty"',
            'ALTER TABLE settlement ENABLE TRIGGER USER',
        ],
    },
    "supervision": {
        "sqlite": [
            'CREATE TABLE supervision_new ( project_id INTEGER NOT NULL, opened_at DATETIME NOT NULL, consent_until DATETIME NOT NULL, lot_due_at DATETIME, overdue_at DATETIME, CONSTRAINT pk_supervision PRIMARY KEY (project_id), CONSTRAINT fk_supervision_project_id FOREIGN KEY(project_id) REFERENCES project (id) )',
            'INSERT INTO supervision_new ("project_id", "opened_at", "consent_until", "lot_due_at", "overdue_at") SELECT "project_id", "opened_at", "consent_until", "lot_due_at", "overdue_at" FROM supervision',
            'DROP TABLE supervision',
            'ALTER TABLE supervision_new RENAME TO supervision',
            'CREATE INDEX ix_supervision_lot_due_at ON supervision (lot_due_at)',
        ],
        "postgresql": [
            'ALTER TABLE supervision DISABLE TRIGGER USER',
            'ALTER TABLE supervision DROP COLUMN "load"',
            'ALTER TABLE supervision ENABLE TRIGGER USER',
        ],
    },
    "termination": {
        "sqlite": [
            'CREATE TABLE termination_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, reason TEXT NOT NULL, proposed_by INTEGER NOT NULL, proposed_at DATETIME NOT NULL, carried BOOLEAN, carried_at DATETIME, confirmed_by INTEGER, confirmed_at DATETIME, closed_at DATETIME, remainder BIGINT, reclaim BIGINT, reclaimed_at DATETIME, CONSTRAINT pk_termination PRIMARY KEY (id), CONSTRAINT ck_termination_carried CHECK (confirmed_at IS NULL OR carried), CONSTRAINT fk_termination_confirmed_by FOREIGN KEY(confirmed_by) REFERENCES person (id), CONSTRAINT fk_termination_project_id FOREIGN KEY(project_id) REFERENCES project (id), CONSTRAINT fk_termination_proposed_by FOREIGN KEY(proposed_by) REFERENCES person (id) )',
            'INSERT INTO termination_new ("id", "project_id", "reason", "proposed_by", "proposed_at", "carried", "carried_at", "confirmed_by", "confirmed_at", "closed_at", "remainder", "reclaim", "reclaimed_at") SELECT "id", "project_id", "reason", "proposed_by", "proposed_at", "carried", "carried_at", "confirmed_by", "confirmed_at", "closed_at", "remainder", "reclaim", "reclaimed_at" FROM termination WHERE contract_id IS NULL',
            'DROP TABLE termination',
            'ALTER TABLE termination_new RENAME TO termination',
            'CREATE UNIQUE INDEX uq_termination_open ON termination (project_id) WHERE closed_at IS NULL',
        ],
        "postgresql": [
            'ALTER TABLE termination DISABLE TRIGGER USER',
            'DELETE FROM termination WHERE contract_id IS NOT NULL',
            'ALTER TABLE termination DROP CONSTRAINT ck_termination_two_people',
            'ALTER TABLE termination DROP COLUMN "contract_id"',
            'ALTER TABLE termination DROP CONSTRAINT ck_termination_fault',
            'ALTER TABLE termination DROP CONSTRAINT ck_termination_heard',
            'ALTER TABLE termination DROP COLUMN "fault"',
            'ALTER TABLE termination DROP COLUMN "hear_until"',
            'ALTER TABLE termination DROP COLUMN "heard"',
            'ALTER TABLE termination DROP COLUMN "heard_at"',
            'ALTER TABLE termination DROP COLUMN "reclaim_due_at"',
            'ALTER TABLE termination ENABLE TRIGGER USER',
        ],
    },
    "check_item": {
        "sqlite": [
            'CREATE TABLE check_item_new ( id INTEGER NOT NULL, acceptance_id INTEGER NOT NULL, number INTEGER NOT NULL, text TEXT NOT NULL, passed BOOLEAN, CONSTRAINT pk_check_item PRIMARY KEY (id), CONSTRAINT fk_check_item_acceptance_id FOREIGN KEY(acceptance_id) REFERENCES acceptance (id), CONSTRAINT uq_check_item_acceptance_id_number UNIQUE (acceptance_id, number) )',
            'INSERT INTO check_item_new ("id", "acceptance_id", "number", "text", "passed") SELECT "id", "acceptance_id", "number", "text", CASE WHEN state = \'waiting\' THEN NULL ELSE state IN (\'passed\', \'not_applicable\') END FROM check_item',
            'DROP TABLE check_item',
            'ALTER TABLE check_item_new RENAME TO check_item',
        ],
        "postgresql": [
            'ALTER TABLE check_item DISABLE TRIGGER USER',
            'DROP INDEX ix_check_item_state',
            'ALTER TABLE check_item ADD COLUMN "passed" BOOLEAN',
            'UPDATE check_item SET "passed" = CASE WHEN state = \'waiting\' THEN NULL ELSE state IN (\'passed\', \'not_applicable\') END',
            'ALTER TABLE check_item DROP COLUMN "pictured"',
            'ALTER TABLE check_item DROP COLUMN "due_at"',
            'ALTER TABLE check_item DROP COLUMN "state"',
            'ALTER TABLE check_item DROP COLUMN "state_since"',
            'ALTER TABLE check_item ENABLE TRIGGER USER',
        ],
    },
    "evaluation_answer": {
        "sqlite": [
            'CREATE TABLE evaluation_answer_new ( evaluation_id INTEGER NOT NULL, entry_id INTEGER NOT NULL, solved BOOLEAN NOT NULL, satisfaction INTEGER NOT NULL, at DATETIME NOT NULL, CONSTRAINT pk_evaluation_answer PRIMARY KEY (evaluation_id, entry_id), CONSTRAINT ck_evaluation_answer_satisfaction CHECK (satisfaction BETWEEN 1 AND 5), CONSTRAINT fk_evaluation_answer_entry_id FOREIGN KEY(entry_id) REFERENCES roll_entry (id), CONSTRAINT fk_evaluation_answer_evaluation_id FOREIGN KEY(evaluation_id) REFERENCES evaluation (id) )',
            'INSERT INTO evaluation_answer_new ("evaluation_id", "entry_id", "solved", "satisfaction", "at") SELECT "evaluation_id", entry_id, "solved", "satisfaction", at FROM (SELECT a.evaluation_id, m.entry_id, a.solved, a.satisfaction, m.at FROM (SELECT *, row_number() OVER (PARTITION BY evaluation_id ORDER BY id) AS n FROM evaluation_answer) a JOIN (SELECT *, row_number() OVER (PARTITION BY evaluation_id ORDER BY entry_id) AS n FROM evaluation_mark) m ON m.evaluation_id = a.evaluation_id AND m.n = a.n) kept',
            'DROP TABLE evaluation_answer',
            'ALTER TABLE evaluation_answer_new RENAME TO evaluation_answer',
        ],
        "postgresql": [
            'CREATE TABLE evaluation_answer_kept AS SELECT "evaluation_id" AS "evaluation_id", entry_id AS "entry_id", "solved" AS "solved", "satisfaction" AS "satisfaction", at AS "at" FROM (SELECT a.evaluation_id, m.entry_id, a.solved, a.satisfaction, m.at FROM (SELECT *, row_number() OVER (PARTITION BY evaluation_id ORDER BY id) AS n FROM evaluation_answer) a JOIN (SELECT *, row_number() OVER (PARTITION BY evaluation_id ORDER BY entry_id) AS n FROM evaluation_mark) m ON m.evaluation_id = a.evaluation_id AND m.n = a.n) kept ORDER BY gen_random_uuid()',
            'DROP TABLE evaluation_answer',
            'CREATE TABLE evaluation_answer ( "evaluation_id" INTEGER NOT NULL, "entry_id" INTEGER NOT NULL, "solved" BOOLEAN NOT NULL, "satisfaction" INTEGER NOT NULL, "at" TIMESTAMP WITH TIME ZONE NOT NULL, CONSTRAINT pk_evaluation_answer PRIMARY KEY (evaluation_id, entry_id), CONSTRAINT ck_evaluation_answer_satisfaction CHECK (satisfaction BETWEEN 1 AND 5), CONSTRAINT fk_evaluation_answer_entry_id FOREIGN KEY(entry_id) REFERENCES roll_entry (id), CONSTRAINT fk_evaluation_answer_evaluation_id FOREIGN KEY(evaluation_id) REFERENCES evaluation (id) )',
            'INSERT INTO evaluation_answer ("evaluation_id", "entry_id", "solved", "satisfaction", "at") SELECT "evaluation_id", "entry_id", "solved", "satisfaction", "at" FROM evaluation_answer_kept',
            'DROP TABLE evaluation_answer_kept',
        ],
    },
    "quotation": {
        "sqlite": [
            'CREATE TABLE quotation_new ( id INTEGER NOT NULL, procurement_id INTEGER NOT NULL, contractor_id INTEGER NOT NULL, amount BIGINT NOT NULL, text TEXT NOT NULL, at DATETIME NOT NULL, CONSTRAINT pk_quotation PRIMARY KEY (id), CONSTRAINT ck_quotation_amount CHECK (amount > 0), CONSTRAINT fk_quotation_contractor_id FOREIGN KEY(contractor_id) REFERENCES contractor (id), CONSTRAINT fk_quotation_procurement_id FOREIGN KEY(procurement_id) REFERENCES procurement (id), CONSTRAINT uq_quotation_procurement_id_contractor_id UNIQUE (procurement_id, contractor_id) )',
            'INSERT INTO quotation_new ("id", "procurement_id", "contractor_id", "amount", "text", "at") SELECT "id", "procurement_id", "contractor_id", "amount", "text", "at" FROM quotation',
            'DROP TABLE quotation',
            'ALTER TABLE quotation_new RENAME TO quotation',
        ],
        "postgresql": [
            'ALTER TABLE quotation DISABLE TRIGGER USER',
            'ALTER TABLE quotation DROP CONSTRAINT ck_quotation_amount',
            'ALTER TABLE quotation DROP CONSTRAINT ck_quotation_one_form',
            'ALTER TABLE quotation DROP CONSTRAINT ck_quotation_whole',
            'ALTER TABLE quotation ALTER COLUMN "amount" SET NOT NULL',
            'ALTER TABLE quotation ALTER COLUMN "text" SET NOT NULL',
            'ALTER TABLE quotation DROP COLUMN "receipt"',
            'ALTER TABLE quotation DROP COLUMN "sealed"',
            'ALTER TABLE quotation DROP COLUMN "days"',
            'ALTER TABLE quotation DROP COLUMN "salt"',
            'ALTER TABLE quotation DROP COLUMN "withdrawn_at"',
            'ALTER TABLE quotation ADD CONSTRAINT ck_quotation_amount CHECK (amount > 0)',
            'ALTER TABLE quotation ENABLE TRIGGER USER',
        ],
    },
    "supervisor": {
        "sqlite": [
            'CREATE TABLE supervisor_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, person_id INTEGER NOT NULL, lot_id INTEGER NOT NULL, tier TEXT NOT NULL, rank INTEGER NOT NULL, holding_id INTEGER, left_for TEXT, state TEXT NOT NULL, state_since DATETIME NOT NULL, CONSTRAINT pk_supervisor PRIMARY KEY (id), CONSTRAINT fk_supervisor_holding_id FOREIGN KEY(holding_id) REFERENCES role_holding (id), CONSTRAINT fk_supervisor_lot_id FOREIGN KEY(lot_id) REFERENCES lot (id), CONSTRAINT fk_supervisor_person_id FOREIGN KEY(person_id) REFERENCES person (id), CONSTRAINT fk_supervisor_project_id FOREIGN KEY(project_id) REFERENCES supervision (project_id), CONSTRAINT uq_supervisor_project_id_person_id UNIQUE (project_id, person_id), CONSTRAINT uq_supervisor_project_id_rank UNIQUE (project_id, rank) )',
            'INSERT INTO supervisor_new ("id", "project_id", "person_id", "lot_id", "tier", "rank", "holding_id", "left_for", "state", "state_since") SELECT "id", "project_id", "person_id", "lot_id", "tier", "rank", "holding_id", "left_for", "state", "state_since" FROM supervisor',
            'DROP TABLE supervisor',
            'ALTER TABLE supervisor_new RENAME TO supervisor',
            'CREATE INDEX ix_supervisor_person_id_state ON supervisor (person_id, state)',
            'CREATE INDEX ix_supervisor_state ON supervisor (state)',
        ],
        "postgresql": [
            'ALTER TABLE supervisor DISABLE TRIGGER USER',
            'ALTER TABLE supervisor DROP COLUMN "read_at"',
            'ALTER TABLE supervisor DROP COLUMN "asked_at"',
            'ALTER TABLE supervisor DROP COLUMN "reminded_at"',
            'ALTER TABLE supervisor ENABLE TRIGGER USER',
        ],
    },
    "award": {
        "sqlite": [
            'DROP INDEX ix_award_quotation_id',
        ],
        "postgresql": [
            'DROP INDEX ix_award_quotation_id',
        ],
    },
    "contract": {
        "sqlite": [
            'CREATE TABLE contract_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, contractor_id INTEGER NOT NULL, award_id INTEGER NOT NULL, number TEXT NOT NULL, amount BIGINT NOT NULL, advance BIGINT NOT NULL, retention INTEGER NOT NULL, signed_on DATE NOT NULL, starts_on DATE NOT NULL, ends_on DATE NOT NULL, by_id INTEGER NOT NULL, at DATETIME NOT NULL, ended_at DATETIME, ended_reason TEXT, CONSTRAINT pk_contract PRIMARY KEY (id), CONSTRAINT ck_contract_amount CHECK (amount > 0 AND advance >= 0 AND advance <= amount), CONSTRAINT ck_contract_dates CHECK (ends_on > starts_on), CONSTRAINT fk_contract_award_id FOREIGN KEY(award_id) REFERENCES award (id), CONSTRAINT fk_contract_by_id FOREIGN KEY(by_id) REFERENCES person (id), CONSTRAINT fk_contract_contractor_id FOREIGN KEY(contractor_id) REFERENCES contractor (id), CONSTRAINT fk_contract_project_id FOREIGN KEY(project_id) REFERENCES project (id), CONSTRAINT uq_contract_award_id UNIQUE (award_id) )',
            'INSERT INTO contract_new ("id", "project_id", "contractor_id", "award_id", "number", "amount", "advance", "retention", "signed_on", "starts_on", "ends_on", "by_id", "at", "ended_at", "ended_reason") SELECT "id", "project_id", "contractor_id", "award_id", "number", "amount", "advance", "retention", "signed_on", "starts_on", "ends_on", "by_id", "at", "ended_at", "ended_reason" FROM contract',
            'DROP TABLE contract',
            'ALTER TABLE contract_new RENAME TO contract',
            'CREATE UNIQUE INDEX uq_contract_in_force ON contract (project_id) WHERE ended_at IS NULL',
        ],
        "postgresql": [
            'ALTER TABLE contract DISABLE TRIGGER USER',
            'ALTER TABLE contract DROP CONSTRAINT ck_contract_penalty',
            'ALTER TABLE contract DROP COLUMN "penalty"',
            'ALTER TABLE contract DROP COLUMN "penalty_most"',
            'ALTER TABLE contract DROP COLUMN "planned_on"',
            'ALTER TABLE contract ENABLE TRIGGER USER',
        ],
    },
    "milestone": {
        "sqlite": [
            "CREATE TABLE milestone_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, contract_id INTEGER NOT NULL, number INTEGER NOT NULL, title TEXT NOT NULL, evidence TEXT NOT NULL, weight INTEGER NOT NULL, amount BIGINT NOT NULL, due_on DATE NOT NULL, delivered_at DATETIME, delivered_by INTEGER, inspected_at DATETIME, inspected_by INTEGER, verified_at DATETIME, verified_by INTEGER, state TEXT NOT NULL, state_since DATETIME NOT NULL, CONSTRAINT pk_milestone PRIMARY KEY (id), CONSTRAINT ck_milestone_inspected CHECK (state <> 'inspected' OR inspected_by IS NOT NULL), CONSTRAINT ck_milestone_three_people CHECK (state <> 'verified' OR (verified_by IS NOT NULL AND inspected_by IS NOT NULL AND delivered_by IS NOT NULL)), CONSTRAINT ck_milestone_amount CHECK (amount >= 0), CONSTRAINT ck_milestone_inspector CHECK (inspected_by IS NULL OR inspected_by <> delivered_by), CONSTRAINT ck_milestone_verifier CHECK (verified_by IS NULL OR (verified_by <> delivered_by AND verified_by <> inspected_by)), CONSTRAINT ck_milestone_weight CHECK (weight BETWEEN 1 AND 100), CONSTRAINT fk_milestone_contract_id FOREIGN KEY(contract_id) REFERENCES contract (id), CONSTRAINT fk_milestone_delivered_by FOREIGN KEY(delivered_by) REFERENCES person (id), CONSTRAINT fk_milestone_inspected_by FOREIGN KEY(inspected_by) REFERENCES person (id), CONSTRAINT fk_milestone_project_id FOREIGN KEY(project_id) REFERENCES project (id), CONSTRAINT fk_milestone_verified_by FOREIGN KEY(verified_by) REFERENCES person (id), CONSTRAINT uq_milestone_contract_id_number UNIQUE (contract_id, number) )",
            'INSERT INTO milestone_new ("id", "project_id", "contract_id", "number", "title", "evidence", "weight", "amount", "due_on", "delivered_at", "delivered_by", "inspected_at", "inspected_by", "verified_at", "verified_by", "state", "state_since") SELECT "id", "project_id", "contract_id", "number", "title", "evidence", "weight", "amount", "due_on", "delivered_at", "delivered_by", "inspected_at", "inspected_by", "verified_at", "verified_by", "state", "state_since" FROM milestone',
            'DROP TABLE milestone',
            'ALTER TABLE milestone_new RENAME TO milestone',
            'CREATE INDEX ix_milestone_project_id ON milestone (project_id)',
            'CREATE INDEX ix_milestone_state ON milestone (state)',
        ],
        "postgresql": [
            'ALTER TABLE milestone DISABLE TRIGGER USER',
            'ALTER TABLE milestone DROP COLUMN "planned_on"',
            'ALTER TABLE milestone ENABLE TRIGGER USER',
        ],
    },
    "evidence": {
        "sqlite": [
            'CREATE TABLE evidence_new ( id INTEGER NOT NULL, milestone_id INTEGER NOT NULL, by_id INTEGER NOT NULL, at DATETIME NOT NULL, text TEXT NOT NULL, file_id INTEGER, CONSTRAINT pk_evidence PRIMARY KEY (id), CONSTRAINT fk_evidence_by_id FOREIGN KEY(by_id) REFERENCES person (id), CONSTRAINT fk_evidence_file_id FOREIGN KEY(file_id) REFERENCES file (id), CONSTRAINT fk_evidence_milestone_id FOREIGN KEY(milestone_id) REFERENCES milestone (id) )',
            'INSERT INTO evidence_new ("id", "milestone_id", "by_id", "at", "text", "file_id") SELECT "id", "milestone_id", "by_id", "at", "text", (SELECT MIN(f.file_id) FROM evidence_file f WHERE f.evidence_id = evidence.id) FROM evidence',
            'DROP TABLE evidence',
            'ALTER TABLE evidence_new RENAME TO evidence',
            'CREATE INDEX ix_evidence_milestone_id ON evidence (milestone_id)',
        ],
        "postgresql": [
            'ALTER TABLE evidence DISABLE TRIGGER USER',
            'ALTER TABLE evidence ADD COLUMN "file_id" INTEGER',
            'UPDATE evidence SET "file_id" = (SELECT MIN(f.file_id) FROM evidence_file f WHERE f.evidence_id = evidence.id)',
            'ALTER TABLE evidence ADD CONSTRAINT fk_evidence_file_id FOREIGN KEY(file_id) REFERENCES file (id)',
            'ALTER TABLE evidence ENABLE TRIGGER USER',
        ],
    },
    "payment_request": {
        "sqlite": [
            "CREATE TABLE payment_request_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, contract_id INTEGER NOT NULL, number INTEGER NOT NULL, kind TEXT NOT NULL, milestone_id INTEGER, amount BIGINT NOT NULL, withheld BIGINT NOT NULL, invoice_number TEXT NOT NULL, invoice_issuer TEXT NOT NULL, file_id INTEGER, requested_by INTEGER NOT NULL, requested_at DATETIME NOT NULL, due_at DATETIME NOT NULL, verified_by INTEGER, verified_at DATETIME, released_by INTEGER, released_at DATETIME, returned_reason TEXT, state TEXT NOT NULL, state_since DATETIME NOT NULL, CONSTRAINT pk_payment_request PRIMARY KEY (id), CONSTRAINT ck_payment_request_milestone CHECK ((kind = 'milestone') = (milestone_id IS NOT NULL)), CONSTRAINT ck_payment_request_kind CHECK (kind IN ('advance','milestone','retention')), CONSTRAINT ck_payment_request_released CHECK (state <> 'released' OR released_by IS NOT NULL), CONSTRAINT ck_payment_request_verified CHECK (state <> 'verified' OR verified_by IS NOT NULL), CONSTRAINT ck_payment_request_amount CHECK (amount > 0 AND withheld >= 0 AND withheld < amount), CONSTRAINT ck_payment_request_three_people CHECK (released_by IS NULL OR (verified_by IS NOT NULL AND released_by <> verified_by AND released_by <> requested_by)), CONSTRAINT ck_payment_request_verifier CHECK (verified_by IS NULL OR verified_by <> requested_by), CONSTRAINT fk_payment_request_contract_id FOREIGN KEY(contract_id) REFERENCES contract (id), CONSTRAINT fk_payment_request_file_id FOREIGN KEY(file_id) REFERENCES file (id), CONSTRAINT fk_payment_request_milestone_id FOREIGN KEY(milestone_id) REFERENCES milestone (id), CONSTRAINT fk_payment_request_project_id FOREIGN KEY(project_id) REFERENCES project (id), CONSTRAINT fk_payment_request_released_by FOREIGN KEY(released_by) REFERENCES person (id), CONSTRAINT fk_payment_request_requested_by FOREIGN KEY(requested_by) REFERENCES person (id), CONSTRAINT fk_payment_request_verified_by FOREIGN KEY(verified_by) REFERENCES person (id), CONSTRAINT uq_payment_request_project_id_number UNIQUE (project_id, number) )",
            'INSERT INTO payment_request_new ("id", "project_id", "contract_id", "number", "kind", "milestone_id", "amount", "withheld", "invoice_number", "invoice_issuer", "file_id", "requested_by", "requested_at", "due_at", "verified_by", "verified_at", "released_by", "released_at", "returned_reason", "state", "state_since") SELECT "id", "project_id", "contract_id", "number", "kind", "milestone_id", "amount", "withheld", "invoice_number", "invoice_issuer", "file_id", "requested_by", "requested_at", "due_at", "verified_by", "verified_at", "released_by", "released_at", "returned_reason", "state", "state_since" FROM payment_request',
            'DROP TABLE payment_request',
            'ALTER TABLE payment_request_new RENAME TO payment_request',
            'CREATE INDEX ix_payment_request_contract_id ON payment_request (contract_id)',
            'CREATE INDEX ix_payment_request_state ON payment_request (state)',
            "CREATE UNIQUE INDEX uq_payment_request_invoice ON payment_request (invoice_issuer, invoice_number) WHERE state <> 'returned'",
        ],
        "postgresql": [
            'ALTER TABLE payment_request DISABLE TRIGGER USER',
            'ALTER TABLE payment_request DROP CONSTRAINT ck_payment_request_invoice',
            'ALTER TABLE payment_request DROP CONSTRAINT ck_payment_request_kind',
            'ALTER TABLE payment_request DROP CONSTRAINT ck_payment_request_mending',
            'ALTER TABLE payment_request DROP CONSTRAINT fk_payment_request_mending_id',
            'DROP INDEX uq_payment_request_invoice',
            'ALTER TABLE payment_request DROP COLUMN "mending_id"',
            "ALTER TABLE payment_request ADD CONSTRAINT ck_payment_request_kind CHECK (kind IN ('advance','milestone','retention'))",
            "CREATE UNIQUE INDEX uq_payment_request_invoice ON payment_request (invoice_issuer, invoice_number) WHERE state <> 'returned'",
            'ALTER TABLE payment_request ENABLE TRIGGER USER',
        ],
    },
    "variation": {
        "sqlite": [
            'CREATE TABLE variation_new ( id INTEGER NOT NULL, project_id INTEGER NOT NULL, contract_id INTEGER NOT NULL, milestone_id INTEGER NOT NULL, number INTEGER NOT NULL, amount BIGINT NOT NULL, days INTEGER NOT NULL, scope BOOLEAN NOT NULL, council BOOLEAN NOT NULL, reason TEXT NOT NULL, proposed_by INTEGER NOT NULL, proposed_at DATETIME NOT NULL, decided_by INTEGER, decided_reason TEXT, effective_at DATETIME, state TEXT NOT NULL, state_since DATETIME NOT NULL, CONSTRAINT pk_variation PRIMARY KEY (id), CONSTRAINT fk_variation_contract_id FOREIGN KEY(contract_id) REFERENCES contract (id), CONSTRAINT fk_variation_decided_by FOREIGN KEY(decided_by) REFERENCES person (id), CONSTRAINT fk_variation_milestone_id FOREIGN KEY(milestone_id) REFERENCES milestone (id), CONSTRAINT fk_variation_project_id FOREIGN KEY(project_id) REFERENCES project (id), CONSTRAINT fk_variation_proposed_by FOREIGN KEY(proposed_by) REFERENCES person (id), CONSTRAINT uq_variation_project_id_number UNIQUE (project_id, number) )',
            'INSERT INTO variation_new ("id", "project_id", "contract_id", "milestone_id", "number", "amount", "days", "scope", "council", "reason", "proposed_by", "proposed_at", "decided_by", "decided_reason", "effective_at", "state", "state_since") SELECT "id", "project_id", "contract_id", "milestone_id", "number", "amount", "days", "scope", "council", "reason", "proposed_by", "proposed_at", "decided_by", "decided_reason", "effective_at", "state", "state_since" FROM variation',
            'DROP TABLE variation',
            'ALTER TABLE variation_new RENAME TO variation',
            'CREATE INDEX ix_variation_state ON variation (state)',
            "CREATE UNIQUE INDEX uq_variation_open ON variation (project_id) WHERE state IN ('proposed','moved','noticed')",
        ],
        "postgresql": [
            'ALTER TABLE variation DISABLE TRIGGER USER',
            'ALTER TABLE variation DROP CONSTRAINT ck_variation_before',
            'ALTER TABLE variation DROP CONSTRAINT ck_variation_contract',
            'ALTER TABLE variation ALTER COLUMN "contract_id" SET NOT NULL',
            'ALTER TABLE variation ALTER COLUMN "milestone_id" SET NOT NULL',
            'ALTER TABLE variation ENABLE TRIGGER USER',
        ],
    },
}


def upgrade() -> None:
    """To this revision."""
    aside = guards_aside(dict([*REPLACED, *GONE]))
    op.create_table('paying_account',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('place_id', sa.Integer(), nullable=False),
    sa.Column('path', sa.Text(), nullable=False),
    sa.Column('holder', sa.Text(), nullable=False),
    sa.Column('wrapped', sa.LargeBinary(), nullable=False),
    sa.Column('sealed', sa.LargeBinary(), nullable=False),
    sa.Column('tail', sa.Text(), nullable=False),
    sa.Column('opened_by', sa.Integer(), nullable=False),
    sa.Column('opened_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('closed_at', sa.DateTime(timezone=True), nullable=True),
    sa.ForeignKeyConstraint(['opened_by'], ['person.id'], name=op.f('fk_paying_account_opened_by')),
    sa.ForeignKeyConstraint(['place_id'], ['place.id'], name=op.f('fk_paying_account_place_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_paying_account'))
    )
    with op.batch_alter_table('paying_account', schema=None) as batch_op:
        batch_op.create_index('uq_paying_account_open', ['place_id'], unique=True, sqlite_where=sa.text('closed_at IS NULL'), postgresql_where=sa.text('closed_at IS NULL'))

    op.create_table('bank_statement',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('account_id', sa.Integer(), nullable=False),
    sa.Column('place_id', sa.Integer(), nullable=False),
    sa.Column('number', sa.Integer(), nullable=False),
    sa.Column('since', sa.Date(), nullable=False),
    sa.Column('until', sa.Date(), nullable=False),
    sa.Column('opening', sa.BigInteger(), nullable=False),
    sa.Column('closing', sa.BigInteger(), nullable=False),
    sa.Column('repeated', sa.BigInteger(), nullable=False),
    sa.Column('digest', sa.LargeBinary(), nullable=False),
    sa.Column('wrapped', sa.LargeBinary(), nullable=False),
    sa.Column('by_id', sa.Integer(), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('whole', sa.Boolean(), nullable=False),
    sa.CheckConstraint('since <= until', name=op.f('ck_bank_statement_days')),
    sa.ForeignKeyConstraint(['account_id'], ['paying_account.id'], name=op.f('fk_bank_statement_account_id')),
    sa.ForeignKeyConstraint(['by_id'], ['person.id'], name=op.f('fk_bank_statement_by_id')),
    sa.ForeignKeyConstraint(['place_id'], ['place.id'], name=op.f('fk_bank_statement_place_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_bank_statement')),
    sa.UniqueConstraint('account_id', 'digest', name=op.f('uq_bank_statement_account_id_digest')),
    sa.UniqueConstraint('place_id', 'number', name=op.f('uq_bank_statement_place_id_number'))
    )
    op.create_table('firm_mark',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('contractor_id', sa.Integer(), nullable=False),
    sa.Column('kind', sa.Text(), nullable=False),
    sa.Column('mark', sa.LargeBinary(), nullable=False),
    sa.Column('since', sa.DateTime(timezone=True), nullable=False),
    sa.Column('until', sa.DateTime(timezone=True), nullable=True),
    sa.CheckConstraint("kind IN ('name','phone','address')", name=op.f('ck_firm_mark_kind')),
    sa.ForeignKeyConstraint(['contractor_id'], ['contractor.id'], name=op.f('fk_firm_mark_contractor_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_firm_mark'))
    )
    with op.batch_alter_table('firm_mark', schema=None) as batch_op:
        batch_op.create_index('ix_firm_mark_contractor_id', ['contractor_id'], unique=False)

    op.create_table('matter',
    sa.Column('about_id', sa.Integer(), nullable=False),
    sa.Column('about_kind', sa.Text(), nullable=False),
    sa.Column('about_code', sa.Text(), nullable=False),
    sa.Column('about_title', sa.Text(), nullable=False),
    sa.Column('kind', sa.Text(), nullable=False),
    sa.Column('topic', sa.Text(), nullable=False),
    sa.Column('office', sa.Text(), nullable=False),
    sa.Column('firm_id', sa.Integer(), nullable=True),
    sa.Column('reporter_id', sa.Integer(), nullable=False),
    sa.Column('helper_id', sa.Integer(), nullable=True),
    sa.Column('reported_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('due_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('asked', sa.Integer(), nullable=False),
    sa.Column('reopened', sa.Integer(), nullable=False),
    sa.Column('returned', sa.Boolean(), nullable=False),
    sa.Column('answered_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('overdue_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('joined_id', sa.Integer(), nullable=True),
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('state', sa.Text(), nullable=False),
    sa.Column('state_since', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("kind IN ('concern', 'defect', 'unsolved')", name=op.f('ck_matter_kind')),
    sa.CheckConstraint("office <> 'contractor' OR firm_id IS NOT NULL", name=op.f('ck_matter_firm')),
    sa.CheckConstraint("office IN ('contractor', 'worker', 'affairs', 'officer', 'district')", name=op.f('ck_matter_office')),
    sa.CheckConstraint("state <> 'joined' OR joined_id IS NOT NULL", name=op.f('ck_matter_joined')),
    sa.CheckConstraint("state IN ('closed', 'failed', 'joined', 'silent') OR due_at IS NOT NULL", name=op.f('ck_matter_due')),
    sa.CheckConstraint("topic IN ('work', 'danger', 'honesty', 'other')", name=op.f('ck_matter_topic')),
    sa.CheckConstraint('helper_id IS NULL OR helper_id <> reporter_id', name=op.f('ck_matter_helper')),
    sa.CheckConstraint('reopened BETWEEN 0 AND 2', name=op.f('ck_matter_reopened')),
    sa.ForeignKeyConstraint(['about_id'], ['subject.id'], name=op.f('fk_matter_about_id')),
    sa.ForeignKeyConstraint(['firm_id'], ['contractor.id'], name=op.f('fk_matter_firm_id')),
    sa.ForeignKeyConstraint(['helper_id'], ['person.id'], name=op.f('fk_matter_helper_id')),
    sa.ForeignKeyConstraint(['id'], ['subject.id'], name=op.f('fk_matter_id')),
    sa.ForeignKeyConstraint(['joined_id'], ['matter.id'], name=op.f('fk_matter_joined_id')),
    sa.ForeignKeyConstraint(['reporter_id'], ['person.id'], name=op.f('fk_matter_reporter_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_matter'))
    )
    with op.batch_alter_table('matter', schema=None) as batch_op:
        batch_op.create_index('ix_matter_about_id_state', ['about_id', 'state'], unique=False)
        batch_op.create_index('ix_matter_firm_id_kind', ['firm_id', 'kind'], unique=False)
        batch_op.create_index(batch_op.f('ix_matter_joined_id'), ['joined_id'], unique=False)
        batch_op.create_index(batch_op.f('ix_matter_reporter_id'), ['reporter_id'], unique=False)
        batch_op.create_index(batch_op.f('ix_matter_state'), ['state'], unique=False)
        batch_op.create_index('ix_matter_state_due_at', ['state', 'due_at'], unique=False)

    op.create_table('payment_order',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('account_id', sa.Integer(), nullable=False),
    sa.Column('place_id', sa.Integer(), nullable=False),
    sa.Column('number', sa.Integer(), nullable=False),
    sa.Column('total', sa.BigInteger(), nullable=False),
    sa.Column('made_by', sa.Integer(), nullable=False),
    sa.Column('made_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('reason', sa.Text(), nullable=False),
    sa.Column('state', sa.Text(), nullable=False),
    sa.Column('state_since', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("state <> 'called_off' OR reason <> ''", name=op.f('ck_payment_order_reason')),
    sa.CheckConstraint('total > 0', name=op.f('ck_payment_order_total')),
    sa.ForeignKeyConstraint(['account_id'], ['paying_account.id'], name=op.f('fk_payment_order_account_id')),
    sa.ForeignKeyConstraint(['made_by'], ['person.id'], name=op.f('fk_payment_order_made_by')),
    sa.ForeignKeyConstraint(['place_id'], ['place.id'], name=op.f('fk_payment_order_place_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_payment_order')),
    sa.UniqueConstraint('place_id', 'number', name=op.f('uq_payment_order_place_id_number'))
    )
    with op.batch_alter_table('payment_order', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_payment_order_account_id'), ['account_id'], unique=False)
        batch_op.create_index(batch_op.f('ix_payment_order_state'), ['state'], unique=False)

    op.create_table('pledge',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('project_id', sa.Integer(), nullable=False),
    sa.Column('number', sa.Integer(), nullable=False),
    sa.Column('party', sa.Text(), nullable=False),
    sa.Column('name', sa.Text(), nullable=False),
    sa.Column('amount', sa.BigInteger(), nullable=False),
    sa.Column('condition', sa.Text(), nullable=False),
    sa.Column('document', sa.Text(), nullable=False),
    sa.Column('agreed_by', sa.Integer(), nullable=False),
    sa.Column('agreed_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('ended_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('ended_reason', sa.Text(), nullable=True),
    sa.CheckConstraint("name <> '' AND document <> ''", name=op.f('ck_pledge_terms')),
    sa.CheckConstraint("party IN ('organisation','residents','person')", name=op.f('ck_pledge_party')),
    sa.CheckConstraint('(ended_at IS NULL) = (ended_reason IS NULL)', name=op.f('ck_pledge_ended')),
    sa.CheckConstraint('amount > 0', name=op.f('ck_pledge_amount')),
    sa.ForeignKeyConstraint(['agreed_by'], ['person.id'], name=op.f('fk_pledge_agreed_by')),
    sa.ForeignKeyConstraint(['project_id'], ['subject.id'], name=op.f('fk_pledge_project_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_pledge')),
    sa.UniqueConstraint('project_id', 'number', name=op.f('uq_pledge_project_id_number'))
    )
    op.create_table('closing',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('cycle_id', sa.Integer(), nullable=False),
    sa.Column('kind', sa.Text(), nullable=False),
    sa.Column('starts_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('ends_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('log_id', sa.Integer(), nullable=False),
    sa.Column('index', sa.Integer(), nullable=False),
    sa.CheckConstraint("kind IN ('month','year')", name=op.f('ck_closing_kind')),
    sa.CheckConstraint('ends_at >= starts_at', name=op.f('ck_closing_dates')),
    sa.ForeignKeyConstraint(['cycle_id'], ['cycle.id'], name=op.f('fk_closing_cycle_id')),
    sa.ForeignKeyConstraint(['log_id', 'index'], ['log_entry.log_id', 'log_entry.index'], name=op.f('fk_closing_log_id_index')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_closing')),
    sa.UniqueConstraint('cycle_id', 'kind', 'starts_at', name=op.f('uq_closing_cycle_id_kind_starts_at'))
    )
    with op.batch_alter_table('closing', schema=None) as batch_op:
        batch_op.create_index('uq_closing_year', ['cycle_id'], unique=True, sqlite_where=sa.text("kind = 'year'"), postgresql_where=sa.text("kind = 'year'"))

    op.create_table('matter_turn',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('matter_id', sa.Integer(), nullable=False),
    sa.Column('act', sa.Text(), nullable=False),
    sa.Column('office', sa.Text(), nullable=False),
    sa.Column('by_id', sa.Integer(), nullable=True),
    sa.Column('helper_id', sa.Integer(), nullable=True),
    sa.Column('text', sa.Text(), nullable=False),
    sa.Column('file_id', sa.Integer(), nullable=True),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('shown_at', sa.DateTime(timezone=True), nullable=True),
    sa.CheckConstraint("act IN ('report', 'answer', 'return', 'pass_on', 'confirm', 'deny', 'join', 'overdue', 'ask_again')", name=op.f('ck_matter_turn_act')),
    sa.ForeignKeyConstraint(['by_id'], ['person.id'], name=op.f('fk_matter_turn_by_id')),
    sa.ForeignKeyConstraint(['file_id'], ['file.id'], name=op.f('fk_matter_turn_file_id')),
    sa.ForeignKeyConstraint(['helper_id'], ['person.id'], name=op.f('fk_matter_turn_helper_id')),
    sa.ForeignKeyConstraint(['matter_id'], ['matter.id'], name=op.f('fk_matter_turn_matter_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_matter_turn'))
    )
    with op.batch_alter_table('matter_turn', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_matter_turn_matter_id'), ['matter_id'], unique=False)
        batch_op.create_index('ix_matter_turn_unseen', ['matter_id'], unique=False, sqlite_where=sa.text('shown_at IS NULL'), postgresql_where=sa.text('shown_at IS NULL'))

    op.create_table('money_freeze',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('cycle_id', sa.Integer(), nullable=False),
    sa.Column('number', sa.Integer(), nullable=False),
    sa.Column('owner_id', sa.Integer(), nullable=False),
    sa.Column('ground', sa.Text(), nullable=False),
    sa.Column('document', sa.Text(), nullable=False),
    sa.Column('asked_by', sa.Integer(), nullable=False),
    sa.Column('asked_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('confirmed_by', sa.Integer(), nullable=True),
    sa.Column('confirmed_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('thaw_document', sa.Text(), nullable=False),
    sa.Column('thaw_asked_by', sa.Integer(), nullable=True),
    sa.Column('thawed_by', sa.Integer(), nullable=True),
    sa.Column('state', sa.Text(), nullable=False),
    sa.Column('state_since', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("document <> ''", name=op.f('ck_money_freeze_document')),
    sa.CheckConstraint("ground IN ('court','audit')", name=op.f('ck_money_freeze_ground')),
    sa.CheckConstraint("state <> 'thawed' OR (thawed_by IS NOT NULL AND thaw_asked_by IS NOT NULL AND thawed_by <> thaw_asked_by AND thaw_document <> '')", name=op.f('ck_money_freeze_thawed_by_two')),
    sa.CheckConstraint("state IN ('asked','declined') OR (confirmed_by IS NOT NULL AND confirmed_by <> asked_by)", name=op.f('ck_money_freeze_two_people')),
    sa.ForeignKeyConstraint(['asked_by'], ['person.id'], name=op.f('fk_money_freeze_asked_by')),
    sa.ForeignKeyConstraint(['confirmed_by'], ['person.id'], name=op.f('fk_money_freeze_confirmed_by')),
    sa.ForeignKeyConstraint(['cycle_id'], ['cycle.id'], name=op.f('fk_money_freeze_cycle_id')),
    sa.ForeignKeyConstraint(['owner_id'], ['subject.id'], name=op.f('fk_money_freeze_owner_id')),
    sa.ForeignKeyConstraint(['thaw_asked_by'], ['person.id'], name=op.f('fk_money_freeze_thaw_asked_by')),
    sa.ForeignKeyConstraint(['thawed_by'], ['person.id'], name=op.f('fk_money_freeze_thawed_by')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_money_freeze')),
    sa.UniqueConstraint('cycle_id', 'number', name=op.f('uq_money_freeze_cycle_id_number'))
    )
    with op.batch_alter_table('money_freeze', schema=None) as batch_op:
        batch_op.create_index('ix_money_freeze_owner_id_state', ['owner_id', 'state'], unique=False)
        batch_op.create_index(batch_op.f('ix_money_freeze_state'), ['state'], unique=False)
        batch_op.create_index('uq_money_freeze_document', ['owner_id', 'document'], unique=True, sqlite_where=sa.text("state NOT IN ('declined','thawed')"), postgresql_where=sa.text("state NOT IN ('declined','thawed')"))

    op.create_table('payee_account',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('contractor_id', sa.Integer(), nullable=True),
    sa.Column('pledge_id', sa.Integer(), nullable=True),
    sa.Column('person_id', sa.Integer(), nullable=False),
    sa.Column('holder', sa.Text(), nullable=False),
    sa.Column('sealed', sa.LargeBinary(), nullable=False),
    sa.Column('number_index', sa.LargeBinary(), nullable=False),
    sa.Column('tail', sa.Text(), nullable=False),
    sa.Column('entered_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('checked_by', sa.Integer(), nullable=True),
    sa.Column('checked_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('called', sa.Text(), nullable=False),
    sa.Column('reason', sa.Text(), nullable=False),
    sa.Column('state', sa.Text(), nullable=False),
    sa.Column('state_since', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("state <> 'confirmed' OR (checked_by IS NOT NULL AND checked_at IS NOT NULL AND called <> '')", name=op.f('ck_payee_account_confirmed')),
    sa.CheckConstraint('(contractor_id IS NULL) <> (pledge_id IS NULL)', name=op.f('ck_payee_account_payee')),
    sa.CheckConstraint('checked_by IS NULL OR checked_by <> person_id', name=op.f('ck_payee_account_called_back')),
    sa.ForeignKeyConstraint(['checked_by'], ['person.id'], name=op.f('fk_payee_account_checked_by')),
    sa.ForeignKeyConstraint(['contractor_id'], ['contractor.id'], name=op.f('fk_payee_account_contractor_id')),
    sa.ForeignKeyConstraint(['person_id'], ['person.id'], name=op.f('fk_payee_account_person_id')),
    sa.ForeignKeyConstraint(['pledge_id'], ['pledge.id'], name=op.f('fk_payee_account_pledge_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_payee_account'))
    )
    with op.batch_alter_table('payee_account', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_payee_account_state'), ['state'], unique=False)
        batch_op.create_index('uq_payee_account_confirmed', ['contractor_id'], unique=True, sqlite_where=sa.text("state = 'confirmed'"), postgresql_where=sa.text("state = 'confirmed'"))
        batch_op.create_index('uq_payee_account_entered', ['contractor_id'], unique=True, sqlite_where=sa.text("state = 'entered'"), postgresql_where=sa.text("state = 'entered'"))
        batch_op.create_index('uq_payee_account_pledge_confirmed', ['pledge_id'], unique=True, sqlite_where=sa.text("state = 'confirmed'"), postgresql_where=sa.text("state = 'confirmed'"))
        batch_op.create_index('uq_payee_account_pledge_entered', ['pledge_id'], unique=True, sqlite_where=sa.text("state = 'entered'"), postgresql_where=sa.text("state = 'entered'"))
        batch_op.create_index('uq_payee_account_number', ['number_index'], unique=True, sqlite_where=sa.text("state = 'confirmed' AND contractor_id IS NOT NULL"), postgresql_where=sa.text("state = 'confirmed' AND contractor_id IS NOT NULL"))

    op.create_table('pledge_move',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('pledge_id', sa.Integer(), nullable=False),
    sa.Column('act', sa.Text(), nullable=False),
    sa.Column('amount', sa.BigInteger(), nullable=False),
    sa.Column('reference', sa.Text(), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint('amount > 0', name=op.f('ck_pledge_move_amount')),
    sa.ForeignKeyConstraint(['pledge_id'], ['pledge.id'], name=op.f('fk_pledge_move_pledge_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_pledge_move'))
    )
    with op.batch_alter_table('pledge_move', schema=None) as batch_op:
        batch_op.create_index('ix_pledge_move_pledge_id', ['pledge_id'], unique=False)

    op.create_table('top_up',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('cycle_id', sa.Integer(), nullable=False),
    sa.Column('number', sa.Integer(), nullable=False),
    sa.Column('amount', sa.BigInteger(), nullable=False),
    sa.Column('document', sa.Text(), nullable=False),
    sa.Column('reason', sa.Text(), nullable=False),
    sa.Column('office', sa.Text(), nullable=False),
    sa.Column('recorded_by', sa.Integer(), nullable=False),
    sa.Column('recorded_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('decided_office', sa.Text(), nullable=True),
    sa.Column('decided_by', sa.Integer(), nullable=True),
    sa.Column('state', sa.Text(), nullable=False),
    sa.Column('state_since', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("document <> '' AND reason <> ''", name=op.f('ck_top_up_grounds')),
    sa.CheckConstraint("state <> 'posted' OR (decided_by IS NOT NULL AND decided_by <> recorded_by AND decided_office IS NOT NULL AND decided_office <> office)", name=op.f('ck_top_up_two_people')),
    sa.CheckConstraint('amount > 0', name=op.f('ck_top_up_amount')),
    sa.ForeignKeyConstraint(['cycle_id'], ['cycle.id'], name=op.f('fk_top_up_cycle_id')),
    sa.ForeignKeyConstraint(['decided_by'], ['person.id'], name=op.f('fk_top_up_decided_by')),
    sa.ForeignKeyConstraint(['recorded_by'], ['person.id'], name=op.f('fk_top_up_recorded_by')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_top_up')),
    sa.UniqueConstraint('cycle_id', 'number', name=op.f('uq_top_up_cycle_id_number'))
    )
    with op.batch_alter_table('top_up', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_top_up_state'), ['state'], unique=False)
        batch_op.create_index('uq_top_up_document', ['cycle_id', 'document'], unique=True, sqlite_where=sa.text("state <> 'declined'"), postgresql_where=sa.text("state <> 'declined'"))

    op.create_table('evaluation_draw',
    sa.Column('project_id', sa.Integer(), nullable=False),
    sa.Column('number', sa.Integer(), autoincrement=False, nullable=False),
    sa.Column('lot_id', sa.Integer(), nullable=False),
    sa.Column('grids', sa.Text(), nullable=False),
    sa.Column('asks_at', sa.DateTime(timezone=True), nullable=False),
    sa.ForeignKeyConstraint(['lot_id'], ['lot.id'], name=op.f('fk_evaluation_draw_lot_id')),
    sa.ForeignKeyConstraint(['project_id'], ['project.id'], name=op.f('fk_evaluation_draw_project_id')),
    sa.PrimaryKeyConstraint('project_id', 'number', name=op.f('pk_evaluation_draw')),
    sa.UniqueConstraint('lot_id', name=op.f('uq_evaluation_draw_lot_id'))
    )
    op.create_table('impression',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('project_id', sa.Integer(), nullable=False),
    sa.Column('author_id', sa.Integer(), nullable=False),
    sa.Column('fault', sa.Boolean(), nullable=False),
    sa.Column('text', sa.Text(), nullable=False),
    sa.Column('file_id', sa.Integer(), nullable=True),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("text <> ''", name=op.f('ck_impression_said')),
    sa.ForeignKeyConstraint(['author_id'], ['person.id'], name=op.f('fk_impression_author_id')),
    sa.ForeignKeyConstraint(['file_id'], ['file.id'], name=op.f('fk_impression_file_id')),
    sa.ForeignKeyConstraint(['project_id'], ['project.id'], name=op.f('fk_impression_project_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_impression'))
    )
    with op.batch_alter_table('impression', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_impression_project_id'), ['project_id'], unique=False)

    op.create_table('mending',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('project_id', sa.Integer(), nullable=False),
    sa.Column('defect_id', sa.Integer(), nullable=False),
    sa.Column('contractor_id', sa.Integer(), nullable=False),
    sa.Column('amount', sa.BigInteger(), nullable=False),
    sa.Column('reason', sa.Text(), nullable=False),
    sa.Column('by_id', sa.Integer(), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("reason <> ''", name=op.f('ck_mending_reason')),
    sa.CheckConstraint('amount > 0', name=op.f('ck_mending_amount')),
    sa.ForeignKeyConstraint(['by_id'], ['person.id'], name=op.f('fk_mending_by_id')),
    sa.ForeignKeyConstraint(['contractor_id'], ['contractor.id'], name=op.f('fk_mending_contractor_id')),
    sa.ForeignKeyConstraint(['defect_id'], ['subject.id'], name=op.f('fk_mending_defect_id')),
    sa.ForeignKeyConstraint(['project_id'], ['project.id'], name=op.f('fk_mending_project_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_mending')),
    sa.UniqueConstraint('project_id', 'defect_id', name=op.f('uq_mending_project_id_defect_id'))
    )
    op.create_table('past_project',
    sa.Column('project_id', sa.Integer(), autoincrement=False, nullable=False),
    sa.Column('place_id', sa.Integer(), nullable=False),
    sa.Column('path', sa.Text(), nullable=False),
    sa.Column('kind', sa.Text(), nullable=False),
    sa.Column('title', sa.Text(), nullable=False),
    sa.Column('wish', sa.Text(), nullable=False),
    sa.Column('what', sa.Text(), nullable=False),
    sa.Column('unit', sa.Text(), nullable=False),
    sa.Column('quantity', sa.BigInteger(), nullable=True),
    sa.Column('resolved', sa.BigInteger(), nullable=False),
    sa.Column('cost', sa.BigInteger(), nullable=False),
    sa.Column('started_on', sa.Date(), nullable=False),
    sa.Column('in_use_on', sa.Date(), nullable=False),
    sa.Column('maintainer', sa.Text(), nullable=False),
    sa.Column('solved', sa.Boolean(), nullable=True),
    sa.Column('asked', sa.Boolean(), nullable=False),
    sa.Column('lesson', sa.Text(), nullable=False),
    sa.Column('listed_at', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("(unit = '') = (quantity IS NULL) AND (quantity IS NULL OR quantity > 0)", name=op.f('ck_past_project_quantity')),
    sa.CheckConstraint('cost >= 0 AND resolved > 0', name=op.f('ck_past_project_money')),
    sa.ForeignKeyConstraint(['place_id'], ['place.id'], name=op.f('fk_past_project_place_id')),
    sa.ForeignKeyConstraint(['project_id'], ['project.id'], name=op.f('fk_past_project_project_id')),
    sa.PrimaryKeyConstraint('project_id', name=op.f('pk_past_project'))
    )
    with op.batch_alter_table('past_project', schema=None) as batch_op:
        batch_op.create_index('ix_past_project_kind_project_id', ['kind', 'project_id'], unique=False)
        batch_op.create_index('ix_past_project_place_id_project_id', ['place_id', 'project_id'], unique=False)

    op.create_table('penalty_waiver',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('project_id', sa.Integer(), nullable=False),
    sa.Column('was', sa.BigInteger(), nullable=False),
    sa.Column('stands', sa.BigInteger(), nullable=False),
    sa.Column('reason', sa.Text(), nullable=False),
    sa.Column('by_id', sa.Integer(), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("reason <> ''", name=op.f('ck_penalty_waiver_reason')),
    sa.CheckConstraint('stands >= 0 AND stands < was', name=op.f('ck_penalty_waiver_less')),
    sa.ForeignKeyConstraint(['by_id'], ['person.id'], name=op.f('fk_penalty_waiver_by_id')),
    sa.ForeignKeyConstraint(['project_id'], ['project.id'], name=op.f('fk_penalty_waiver_project_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_penalty_waiver'))
    )
    with op.batch_alter_table('penalty_waiver', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_penalty_waiver_project_id'), ['project_id'], unique=False)

    op.create_table('project_pause',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('project_id', sa.Integer(), nullable=False),
    sa.Column('reason', sa.Text(), nullable=False),
    sa.Column('by_id', sa.Integer(), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('until_on', sa.Date(), nullable=False),
    sa.Column('resumed_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('resumed_by', sa.Integer(), nullable=True),
    sa.Column('resumed_reason', sa.Text(), nullable=True),
    sa.Column('days', sa.Integer(), nullable=True),
    sa.CheckConstraint('(resumed_at IS NULL) = (resumed_by IS NULL)', name=op.f('ck_project_pause_resumed')),
    sa.ForeignKeyConstraint(['by_id'], ['person.id'], name=op.f('fk_project_pause_by_id')),
    sa.ForeignKeyConstraint(['project_id'], ['project.id'], name=op.f('fk_project_pause_project_id')),
    sa.ForeignKeyConstraint(['resumed_by'], ['person.id'], name=op.f('fk_project_pause_resumed_by')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_project_pause'))
    )
    with op.batch_alter_table('project_pause', schema=None) as batch_op:
        batch_op.create_index('ix_project_pause_project_id', ['project_id'], unique=False)
        batch_op.create_index('uq_project_pause_open', ['project_id'], unique=True, sqlite_where=sa.text('resumed_at IS NULL'), postgresql_where=sa.text('resumed_at IS NULL'))

    op.create_table('suspension',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('contractor_id', sa.Integer(), nullable=False),
    sa.Column('project_id', sa.Integer(), nullable=False),
    sa.Column('ground', sa.Text(), nullable=False),
    sa.Column('text', sa.Text(), nullable=False),
    sa.Column('notice_id', sa.Integer(), nullable=False),
    sa.Column('begins_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('ends_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('state', sa.Text(), nullable=False),
    sa.Column('state_since', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("state <> 'imposed' OR begins_at IS NOT NULL", name=op.f('ck_suspension_begins')),
    sa.CheckConstraint('(begins_at IS NULL) = (ends_at IS NULL) AND ends_at > begins_at', name=op.f('ck_suspension_term')),
    sa.ForeignKeyConstraint(['contractor_id'], ['contractor.id'], name=op.f('fk_suspension_contractor_id')),
    sa.ForeignKeyConstraint(['notice_id'], ['notice.id'], name=op.f('fk_suspension_notice_id')),
    sa.ForeignKeyConstraint(['project_id'], ['project.id'], name=op.f('fk_suspension_project_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_suspension')),
    sa.UniqueConstraint('project_id', 'contractor_id', 'ground', name=op.f('uq_suspension_project_id_contractor_id_ground'))
    )
    with op.batch_alter_table('suspension', schema=None) as batch_op:
        batch_op.create_index('ix_suspension_contractor_id_ends_at', ['contractor_id', 'ends_at'], unique=False)
        batch_op.create_index(batch_op.f('ix_suspension_state'), ['state'], unique=False)

    op.create_table('bidder_tie',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('procurement_id', sa.Integer(), nullable=False),
    sa.Column('contractor_id', sa.Integer(), nullable=False),
    sa.Column('other_id', sa.Integer(), nullable=True),
    sa.Column('person_id', sa.Integer(), nullable=True),
    sa.Column('role', sa.Text(), nullable=True),
    sa.Column('why', sa.Text(), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint('(other_id IS NULL) <> (person_id IS NULL)', name=op.f('ck_bidder_tie_one_end')),
    sa.CheckConstraint('(person_id IS NULL) = (role IS NULL)', name=op.f('ck_bidder_tie_role')),
    sa.ForeignKeyConstraint(['contractor_id'], ['contractor.id'], name=op.f('fk_bidder_tie_contractor_id')),
    sa.ForeignKeyConstraint(['other_id'], ['contractor.id'], name=op.f('fk_bidder_tie_other_id')),
    sa.ForeignKeyConstraint(['person_id'], ['person.id'], name=op.f('fk_bidder_tie_person_id')),
    sa.ForeignKeyConstraint(['procurement_id'], ['procurement.id'], name=op.f('fk_bidder_tie_procurement_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_bidder_tie'))
    )
    with op.batch_alter_table('bidder_tie', schema=None) as batch_op:
        batch_op.create_index('ix_bidder_tie_procurement_id', ['procurement_id'], unique=False)

    op.create_table('evaluation_asked',
    sa.Column('evaluation_id', sa.Integer(), nullable=False),
    sa.Column('rank', sa.Integer(), autoincrement=False, nullable=False),
    sa.Column('entry_id', sa.Integer(), nullable=False),
    sa.Column('slip', sa.Text(), nullable=False),
    sa.Column('caller_id', sa.Integer(), nullable=True),
    sa.Column('called_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('calls', sa.Integer(), nullable=False),
    sa.Column('declined_at', sa.DateTime(timezone=True), nullable=True),
    sa.ForeignKeyConstraint(['caller_id'], ['person.id'], name=op.f('fk_evaluation_asked_caller_id')),
    sa.ForeignKeyConstraint(['entry_id'], ['roll_entry.id'], name=op.f('fk_evaluation_asked_entry_id')),
    sa.ForeignKeyConstraint(['evaluation_id'], ['evaluation.id'], name=op.f('fk_evaluation_asked_evaluation_id')),
    sa.PrimaryKeyConstraint('evaluation_id', 'rank', name=op.f('pk_evaluation_asked')),
    sa.UniqueConstraint('evaluation_id', 'entry_id', name=op.f('uq_evaluation_asked_evaluation_id_entry_id')),
    sa.UniqueConstraint('evaluation_id', 'slip', name=op.f('uq_evaluation_asked_evaluation_id_slip'))
    )
    with op.batch_alter_table('evaluation_asked', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_evaluation_asked_entry_id'), ['entry_id'], unique=False)

    op.create_table('evaluation_mark',
    sa.Column('evaluation_id', sa.Integer(), nullable=False),
    sa.Column('entry_id', sa.Integer(), nullable=False),
    sa.Column('drawn', sa.Boolean(), nullable=False),
    sa.Column('channel', sa.Text(), nullable=False),
    sa.Column('by_id', sa.Integer(), nullable=True),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("(channel = 'web') = (by_id IS NULL)", name=op.f('ck_evaluation_mark_helper')),
    sa.CheckConstraint("channel IN ('web','phone','paper','counter')", name=op.f('ck_evaluation_mark_channel')),
    sa.ForeignKeyConstraint(['by_id'], ['person.id'], name=op.f('fk_evaluation_mark_by_id')),
    sa.ForeignKeyConstraint(['entry_id'], ['roll_entry.id'], name=op.f('fk_evaluation_mark_entry_id')),
    sa.ForeignKeyConstraint(['evaluation_id'], ['evaluation.id'], name=op.f('fk_evaluation_mark_evaluation_id')),
    sa.PrimaryKeyConstraint('evaluation_id', 'entry_id', name=op.f('pk_evaluation_mark'))
    )
    op.create_table('impression_answer',
    sa.Column('impression_id', sa.Integer(), nullable=False),
    sa.Column('by_id', sa.Integer(), nullable=False),
    sa.Column('text', sa.Text(), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("text <> ''", name=op.f('ck_impression_answer_said')),
    sa.ForeignKeyConstraint(['by_id'], ['person.id'], name=op.f('fk_impression_answer_by_id')),
    sa.ForeignKeyConstraint(['impression_id'], ['impression.id'], name=op.f('fk_impression_answer_impression_id')),
    sa.PrimaryKeyConstraint('impression_id', name=op.f('pk_impression_answer'))
    )
    op.create_table('past_term',
    sa.Column('term', sa.Text(), nullable=False),
    sa.Column('kind', sa.Text(), nullable=False),
    sa.Column('project_id', sa.Integer(), autoincrement=False, nullable=False),
    sa.ForeignKeyConstraint(['project_id'], ['past_project.project_id'], name=op.f('fk_past_term_project_id')),
    sa.PrimaryKeyConstraint('term', 'kind', 'project_id', name=op.f('pk_past_term')),
    sqlite_with_rowid=False
    )
    with op.batch_alter_table('past_term', schema=None) as batch_op:
        batch_op.create_index('ix_past_term_project_id', ['project_id'], unique=False)

    op.create_table('check_turn',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('item_id', sa.Integer(), nullable=False),
    sa.Column('kind', sa.Text(), nullable=False),
    sa.Column('text', sa.Text(), nullable=False),
    sa.Column('file_id', sa.Integer(), nullable=True),
    sa.Column('by_id', sa.Integer(), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("kind IN ('passed','not_applicable','failed','answered')", name=op.f('ck_check_turn_kind')),
    sa.CheckConstraint("kind NOT IN ('failed','answered') OR text <> ''", name=op.f('ck_check_turn_said')),
    sa.ForeignKeyConstraint(['by_id'], ['person.id'], name=op.f('fk_check_turn_by_id')),
    sa.ForeignKeyConstraint(['file_id'], ['file.id'], name=op.f('fk_check_turn_file_id')),
    sa.ForeignKeyConstraint(['item_id'], ['check_item.id'], name=op.f('fk_check_turn_item_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_check_turn'))
    )
    with op.batch_alter_table('check_turn', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_check_turn_item_id'), ['item_id'], unique=False)

    op.create_table('supervisor_report',
    sa.Column('supervisor_id', sa.Integer(), nullable=False),
    sa.Column('looked', sa.Text(), nullable=False),
    sa.Column('good', sa.Text(), nullable=False),
    sa.Column('wrong', sa.Text(), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("looked <> '' AND good <> '' AND wrong <> ''", name=op.f('ck_supervisor_report_whole')),
    sa.ForeignKeyConstraint(['supervisor_id'], ['supervisor.id'], name=op.f('fk_supervisor_report_supervisor_id')),
    sa.PrimaryKeyConstraint('supervisor_id', name=op.f('pk_supervisor_report'))
    )
    op.create_table('advance_owed',
    sa.Column('contract_id', sa.Integer(), nullable=False),
    sa.Column('project_id', sa.Integer(), nullable=False),
    sa.Column('amount', sa.BigInteger(), nullable=False),
    sa.Column('since', sa.DateTime(timezone=True), nullable=False),
    sa.Column('due_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('returned_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('recorded_by', sa.Integer(), nullable=True),
    sa.CheckConstraint('(returned_at IS NULL) = (recorded_by IS NULL)', name=op.f('ck_advance_owed_returned')),
    sa.CheckConstraint('amount > 0', name=op.f('ck_advance_owed_amount')),
    sa.ForeignKeyConstraint(['contract_id'], ['contract.id'], name=op.f('fk_advance_owed_contract_id')),
    sa.ForeignKeyConstraint(['project_id'], ['project.id'], name=op.f('fk_advance_owed_project_id')),
    sa.ForeignKeyConstraint(['recorded_by'], ['person.id'], name=op.f('fk_advance_owed_recorded_by')),
    sa.PrimaryKeyConstraint('contract_id', name=op.f('pk_advance_owed'))
    )
    with op.batch_alter_table('advance_owed', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_advance_owed_project_id'), ['project_id'], unique=False)

    op.create_table('settlement_draft',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('project_id', sa.Integer(), nullable=False),
    sa.Column('contract_id', sa.Integer(), nullable=False),
    sa.Column('due_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('replied_by', sa.Integer(), nullable=True),
    sa.Column('answered_by', sa.Integer(), nullable=True),
    sa.Column('insisted', sa.Text(), nullable=True),
    sa.Column('decided_by', sa.Integer(), nullable=True),
    sa.Column('how', sa.Text(), nullable=True),
    sa.Column('met_on', sa.Date(), nullable=True),
    sa.Column('decision', sa.Text(), nullable=True),
    sa.Column('state', sa.Text(), nullable=False),
    sa.Column('state_since', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint("how IS NULL OR how IN ('meeting', 'decision')", name=op.f('ck_settlement_draft_how')),
    sa.CheckConstraint("state <> 'decided' OR (decided_by IS NOT NULL AND decided_by <> answered_by)", name=op.f('ck_settlement_draft_decider')),
    sa.CheckConstraint('answered_by IS NULL OR answered_by <> replied_by', name=op.f('ck_settlement_draft_answerer')),
    sa.ForeignKeyConstraint(['answered_by'], ['person.id'], name=op.f('fk_settlement_draft_answered_by')),
    sa.ForeignKeyConstraint(['contract_id'], ['contract.id'], name=op.f('fk_settlement_draft_contract_id')),
    sa.ForeignKeyConstraint(['decided_by'], ['person.id'], name=op.f('fk_settlement_draft_decided_by')),
    sa.ForeignKeyConstraint(['project_id'], ['project.id'], name=op.f('fk_settlement_draft_project_id')),
    sa.ForeignKeyConstraint(['replied_by'], ['person.id'], name=op.f('fk_settlement_draft_replied_by')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_settlement_draft')),
    sa.UniqueConstraint('project_id', name=op.f('uq_settlement_draft_project_id'))
    )
    with op.batch_alter_table('settlement_draft', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_settlement_draft_state'), ['state'], unique=False)

    op.create_table('settlement_point',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('draft_id', sa.Integer(), nullable=False),
    sa.Column('about', sa.Text(), nullable=False),
    sa.Column('text', sa.Text(), nullable=False),
    sa.Column('answer', sa.Text(), nullable=True),
    sa.CheckConstraint("about IN ('delay', 'work', 'other')", name=op.f('ck_settlement_point_about')),
    sa.CheckConstraint("text <> ''", name=op.f('ck_settlement_point_said')),
    sa.ForeignKeyConstraint(['draft_id'], ['settlement_draft.id'], name=op.f('fk_settlement_point_draft_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_settlement_point')),
    sa.UniqueConstraint('draft_id', 'about', name=op.f('uq_settlement_point_draft_id_about'))
    )
    op.create_table('bank_line',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('statement_id', sa.Integer(), nullable=False),
    sa.Column('account_id', sa.Integer(), nullable=False),
    sa.Column('number', sa.Integer(), nullable=False),
    sa.Column('mark', sa.LargeBinary(), nullable=False),
    sa.Column('booked_on', sa.Date(), nullable=False),
    sa.Column('amount', sa.BigInteger(), nullable=False),
    sa.Column('sealed', sa.LargeBinary(), nullable=False),
    sa.Column('codes', sa.Text(), nullable=False),
    sa.Column('name_index', sa.LargeBinary(), nullable=True),
    sa.Column('number_index', sa.LargeBinary(), nullable=True),
    sa.Column('returned_id', sa.Integer(), nullable=True),
    sa.CheckConstraint('amount <> 0', name=op.f('ck_bank_line_amount')),
    sa.ForeignKeyConstraint(['account_id'], ['paying_account.id'], name=op.f('fk_bank_line_account_id')),
    sa.ForeignKeyConstraint(['returned_id'], ['payment_request.id'], name=op.f('fk_bank_line_returned_id')),
    sa.ForeignKeyConstraint(['statement_id'], ['bank_statement.id'], name=op.f('fk_bank_line_statement_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_bank_line')),
    sa.UniqueConstraint('account_id', 'mark', name=op.f('uq_bank_line_account_id_mark')),
    sa.UniqueConstraint('statement_id', 'number', name=op.f('uq_bank_line_statement_id_number'))
    )
    with op.batch_alter_table('bank_line', schema=None) as batch_op:
        batch_op.create_index('ix_bank_line_account_id_booked_on', ['account_id', 'booked_on'], unique=False)
        batch_op.create_index('ix_bank_line_returned_id', ['returned_id'], unique=False)

    op.create_table('evidence_file',
    sa.Column('file_id', sa.Integer(), nullable=False),
    sa.Column('milestone_id', sa.Integer(), nullable=False),
    sa.Column('evidence_id', sa.Integer(), nullable=True),
    sa.Column('taken_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('lon', sa.Integer(), nullable=True),
    sa.Column('lat', sa.Integer(), nullable=True),
    sa.Column('withdrawn_at', sa.DateTime(timezone=True), nullable=True),
    sa.CheckConstraint('(lon IS NULL) = (lat IS NULL)', name=op.f('ck_evidence_file_spot')),
    sa.CheckConstraint('evidence_id IS NULL OR withdrawn_at IS NULL', name=op.f('ck_evidence_file_handed_in')),
    sa.ForeignKeyConstraint(['evidence_id'], ['evidence.id'], name=op.f('fk_evidence_file_evidence_id')),
    sa.ForeignKeyConstraint(['file_id'], ['file.id'], name=op.f('fk_evidence_file_file_id')),
    sa.ForeignKeyConstraint(['milestone_id'], ['milestone.id'], name=op.f('fk_evidence_file_milestone_id')),
    sa.PrimaryKeyConstraint('file_id', name=op.f('pk_evidence_file'))
    )
    with op.batch_alter_table('evidence_file', schema=None) as batch_op:
        batch_op.create_index(batch_op.f('ix_evidence_file_evidence_id'), ['evidence_id'], unique=False)
        batch_op.create_index(batch_op.f('ix_evidence_file_milestone_id'), ['milestone_id'], unique=False)

    op.create_table('ordered_payment',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('order_id', sa.Integer(), nullable=False),
    sa.Column('payment_id', sa.Integer(), nullable=True),
    sa.Column('refund_id', sa.Integer(), nullable=True),
    sa.Column('account_id', sa.Integer(), nullable=False),
    sa.Column('amount', sa.BigInteger(), nullable=False),
    sa.Column('dropped_at', sa.DateTime(timezone=True), nullable=True),
    sa.CheckConstraint('(payment_id IS NULL) <> (refund_id IS NULL)', name=op.f('ck_ordered_payment_what')),
    sa.ForeignKeyConstraint(['account_id'], ['payee_account.id'], name=op.f('fk_ordered_payment_account_id')),
    sa.ForeignKeyConstraint(['order_id'], ['payment_order.id'], name=op.f('fk_ordered_payment_order_id')),
    sa.ForeignKeyConstraint(['payment_id'], ['payment_request.id'], name=op.f('fk_ordered_payment_payment_id')),
    sa.ForeignKeyConstraint(['refund_id'], ['pledge_move.id'], name=op.f('fk_ordered_payment_refund_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_ordered_payment')),
    sa.UniqueConstraint('order_id', 'payment_id', name=op.f('uq_ordered_payment_order_id_payment_id')),
    sa.UniqueConstraint('order_id', 'refund_id', name=op.f('uq_ordered_payment_order_id_refund_id'))
    )
    with op.batch_alter_table('ordered_payment', schema=None) as batch_op:
        batch_op.create_index('ix_ordered_payment_payment_id', ['payment_id'], unique=False)
        batch_op.create_index('uq_ordered_payment_once', ['payment_id'], unique=True, sqlite_where=sa.text('dropped_at IS NULL'), postgresql_where=sa.text('dropped_at IS NULL'))
        batch_op.create_index('uq_ordered_payment_refund_once', ['refund_id'], unique=True, sqlite_where=sa.text('dropped_at IS NULL'), postgresql_where=sa.text('dropped_at IS NULL'))

    op.create_table('payment_receipt',
    sa.Column('payment_id', sa.Integer(), nullable=False),
    sa.Column('by_id', sa.Integer(), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.ForeignKeyConstraint(['by_id'], ['person.id'], name=op.f('fk_payment_receipt_by_id')),
    sa.ForeignKeyConstraint(['payment_id'], ['payment_request.id'], name=op.f('fk_payment_receipt_payment_id')),
    sa.PrimaryKeyConstraint('payment_id', name=op.f('pk_payment_receipt'))
    )
    op.create_table('payment_reversal',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('request_id', sa.Integer(), nullable=False),
    sa.Column('cause', sa.Text(), nullable=False),
    sa.Column('reason', sa.Text(), nullable=False),
    sa.Column('proposed_by', sa.Integer(), nullable=False),
    sa.Column('proposed_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('decided_by', sa.Integer(), nullable=True),
    sa.Column('decided_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('confirmed', sa.Boolean(), nullable=True),
    sa.Column('decided_reason', sa.Text(), nullable=True),
    sa.CheckConstraint("cause IN ('bank','mistake')", name=op.f('ck_payment_reversal_cause')),
    sa.CheckConstraint('(decided_at IS NULL) = (confirmed IS NULL) AND (decided_at IS NULL) = (decided_by IS NULL)', name=op.f('ck_payment_reversal_decided')),
    sa.CheckConstraint('decided_by IS NULL OR decided_by <> proposed_by', name=op.f('ck_payment_reversal_two_people')),
    sa.ForeignKeyConstraint(['decided_by'], ['person.id'], name=op.f('fk_payment_reversal_decided_by')),
    sa.ForeignKeyConstraint(['proposed_by'], ['person.id'], name=op.f('fk_payment_reversal_proposed_by')),
    sa.ForeignKeyConstraint(['request_id'], ['payment_request.id'], name=op.f('fk_payment_reversal_request_id')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_payment_reversal'))
    )
    with op.batch_alter_table('payment_reversal', schema=None) as batch_op:
        batch_op.create_index('uq_payment_reversal_once', ['request_id'], unique=True, sqlite_where=sa.text('confirmed IS NULL OR confirmed'), postgresql_where=sa.text('confirmed IS NULL OR confirmed'))

    op.create_table('phone_entry',
    sa.Column('key', sa.Text(), nullable=False),
    sa.Column('person_id', sa.Integer(), nullable=False),
    sa.Column('inspection_id', sa.Integer(), nullable=True),
    sa.Column('check_id', sa.Integer(), nullable=True),
    sa.Column('written_at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.CheckConstraint('(inspection_id IS NULL) <> (check_id IS NULL)', name=op.f('ck_phone_entry_one')),
    sa.CheckConstraint('length(key) = 32', name=op.f('ck_phone_entry_key')),
    sa.ForeignKeyConstraint(['check_id'], ['milestone_check.id'], name=op.f('fk_phone_entry_check_id')),
    sa.ForeignKeyConstraint(['inspection_id'], ['inspection.id'], name=op.f('fk_phone_entry_inspection_id')),
    sa.ForeignKeyConstraint(['person_id'], ['person.id'], name=op.f('fk_phone_entry_person_id')),
    sa.PrimaryKeyConstraint('key', name=op.f('pk_phone_entry')),
    sa.UniqueConstraint('check_id', name=op.f('uq_phone_entry_check_id')),
    sa.UniqueConstraint('inspection_id', name=op.f('uq_phone_entry_inspection_id'))
    )
    op.create_table('bank_match',
    sa.Column('id', sa.Integer(), nullable=False),
    sa.Column('line_id', sa.Integer(), nullable=False),
    sa.Column('posting_id', sa.Integer(), nullable=True),
    sa.Column('ground', sa.Text(), nullable=False),
    sa.Column('by_id', sa.Integer(), nullable=False),
    sa.Column('by_hand', sa.Boolean(), nullable=False),
    sa.Column('reason', sa.Text(), nullable=False),
    sa.Column('at', sa.DateTime(timezone=True), nullable=False),
    sa.Column('undone_at', sa.DateTime(timezone=True), nullable=True),
    sa.Column('undone_by', sa.Integer(), nullable=True),
    sa.Column('undone_reason', sa.Text(), nullable=False),
    sa.CheckConstraint("(posting_id IS NULL) = (ground <> '')", name=op.f('ck_bank_match_what')),
    sa.CheckConstraint("(undone_at IS NULL) = (undone_reason = '')", name=op.f('ck_bank_match_undone')),
    sa.CheckConstraint("NOT by_hand OR reason <> ''", name=op.f('ck_bank_match_reason')),
    sa.CheckConstraint("ground IN ('', 'fee', 'interest', 'other_money', 'bank_error')", name=op.f('ck_bank_match_ground')),
    sa.ForeignKeyConstraint(['by_id'], ['person.id'], name=op.f('fk_bank_match_by_id')),
    sa.ForeignKeyConstraint(['line_id'], ['bank_line.id'], name=op.f('fk_bank_match_line_id')),
    sa.ForeignKeyConstraint(['posting_id'], ['posting.id'], name=op.f('fk_bank_match_posting_id')),
    sa.ForeignKeyConstraint(['undone_by'], ['person.id'], name=op.f('fk_bank_match_undone_by')),
    sa.PrimaryKeyConstraint('id', name=op.f('pk_bank_match'))
    )
    with op.batch_alter_table('bank_match', schema=None) as batch_op:
        batch_op.create_index('ix_bank_match_line_id', ['line_id'], unique=False)
        batch_op.create_index('uq_bank_match_posting', ['posting_id'], unique=True, sqlite_where=sa.text('undone_at IS NULL'), postgresql_where=sa.text('undone_at IS NULL'))
    tidy_invoices()
    write_before()
    reshape(UP)
    write_after()
    if op.get_context().dialect.name != "sqlite":
        for name, table, referred, columns, keys in LATER:
            op.create_foreign_key(name, table, referred, columns, keys)
    put_back(aside)
    make(GUARDS)


def downgrade() -> None:
    """Back from it."""
    refuse_what_is_lost()
    aside = guards_aside(dict([*GUARDED, *REPLACED]))
    if op.get_context().dialect.name != "sqlite":
        for name, table, *_ in LATER:
            op.drop_constraint(name, table, type_="foreignkey")
    leave_behind()
    reshape(DOWN)
    with op.batch_alter_table('bank_match', schema=None) as batch_op:
        batch_op.drop_index('uq_bank_match_posting', sqlite_where=sa.text('undone_at IS NULL'), postgresql_where=sa.text('undone_at IS NULL'))
        batch_op.drop_index('ix_bank_match_line_id')

    op.drop_table('bank_match')
    op.drop_table('phone_entry')
    with op.batch_alter_table('payment_reversal', schema=None) as batch_op:
        batch_op.drop_index('uq_payment_reversal_once', sqlite_where=sa.text('confirmed IS NULL OR confirmed'), postgresql_where=sa.text('confirmed IS NULL OR confirmed'))

    op.drop_table('payment_reversal')
    op.drop_table('payment_receipt')
    with op.batch_alter_table('ordered_payment', schema=None) as batch_op:
        batch_op.drop_index('uq_ordered_payment_refund_once', sqlite_where=sa.text('dropped_at IS NULL'), postgresql_where=sa.text('dropped_at IS NULL'))
        batch_op.drop_index('uq_ordered_payment_once', sqlite_where=sa.text('dropped_at IS NULL'), postgresql_where=sa.text('dropped_at IS NULL'))
        batch_op.drop_index('ix_ordered_payment_payment_id')

    op.drop_table('ordered_payment')
    with op.batch_alter_table('evidence_file', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_evidence_file_milestone_id'))
        batch_op.drop_index(batch_op.f('ix_evidence_file_evidence_id'))

    op.drop_table('evidence_file')
    with op.batch_alter_table('bank_line', schema=None) as batch_op:
        batch_op.drop_index('ix_bank_line_returned_id')
        batch_op.drop_index('ix_bank_line_account_id_booked_on')

    op.drop_table('bank_line')
    op.drop_table('settlement_point')
    with op.batch_alter_table('settlement_draft', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_settlement_draft_state'))

    op.drop_table('settlement_draft')
    with op.batch_alter_table('advance_owed', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_advance_owed_project_id'))

    op.drop_table('advance_owed')
    op.drop_table('supervisor_report')
    with op.batch_alter_table('check_turn', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_check_turn_item_id'))

    op.drop_table('check_turn')
    with op.batch_alter_table('past_term', schema=None) as batch_op:
        batch_op.drop_index('ix_past_term_project_id')

    op.drop_table('past_term')
    op.drop_table('impression_answer')
    op.drop_table('evaluation_mark')
    with op.batch_alter_table('evaluation_asked', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_evaluation_asked_entry_id'))

    op.drop_table('evaluation_asked')
    with op.batch_alter_table('bidder_tie', schema=None) as batch_op:
        batch_op.drop_index('ix_bidder_tie_procurement_id')

    op.drop_table('bidder_tie')
    with op.batch_alter_table('suspension', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_suspension_state'))
        batch_op.drop_index('ix_suspension_contractor_id_ends_at')

    op.drop_table('suspension')
    with op.batch_alter_table('project_pause', schema=None) as batch_op:
        batch_op.drop_index('uq_project_pause_open', sqlite_where=sa.text('resumed_at IS NULL'), postgresql_where=sa.text('resumed_at IS NULL'))
        batch_op.drop_index('ix_project_pause_project_id')

    op.drop_table('project_pause')
    with op.batch_alter_table('penalty_waiver', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_penalty_waiver_project_id'))

    op.drop_table('penalty_waiver')
    with op.batch_alter_table('past_project', schema=None) as batch_op:
        batch_op.drop_index('ix_past_project_place_id_project_id')
        batch_op.drop_index('ix_past_project_kind_project_id')

    op.drop_table('past_project')
    op.drop_table('mending')
    with op.batch_alter_table('impression', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_impression_project_id'))

    op.drop_table('impression')
    op.drop_table('evaluation_draw')
    with op.batch_alter_table('top_up', schema=None) as batch_op:
        batch_op.drop_index('uq_top_up_document', sqlite_where=sa.text("state <> 'declined'"), postgresql_where=sa.text("state <> 'declined'"))
        batch_op.drop_index(batch_op.f('ix_top_up_state'))

    op.drop_table('top_up')
    with op.batch_alter_table('payee_account', schema=None) as batch_op:
        batch_op.drop_index('uq_payee_account_number', sqlite_where=sa.text("state = 'confirmed' AND contractor_id IS NOT NULL"), postgresql_where=sa.text("state = 'confirmed' AND contractor_id IS NOT NULL"))
        batch_op.drop_index('uq_payee_account_pledge_entered', sqlite_where=sa.text("state = 'entered'"), postgresql_where=sa.text("state = 'entered'"))
        batch_op.drop_index('uq_payee_account_pledge_confirmed', sqlite_where=sa.text("state = 'confirmed'"), postgresql_where=sa.text("state = 'confirmed'"))
        batch_op.drop_index('uq_payee_account_entered', sqlite_where=sa.text("state = 'entered'"), postgresql_where=sa.text("state = 'entered'"))
        batch_op.drop_index('uq_payee_account_confirmed', sqlite_where=sa.text("state = 'confirmed'"), postgresql_where=sa.text("state = 'confirmed'"))
        batch_op.drop_index(batch_op.f('ix_payee_account_state'))

    op.drop_table('payee_account')

    with op.batch_alter_table('pledge_move', schema=None) as batch_op:
        batch_op.drop_index('ix_pledge_move_pledge_id')

    op.drop_table('pledge_move')
    with op.batch_alter_table('money_freeze', schema=None) as batch_op:
        batch_op.drop_index('uq_money_freeze_document', sqlite_where=sa.text("state NOT IN ('declined','thawed')"), postgresql_where=sa.text("state NOT IN ('declined','thawed')"))
        batch_op.drop_index(batch_op.f('ix_money_freeze_state'))
        batch_op.drop_index('ix_money_freeze_owner_id_state')

    op.drop_table('money_freeze')
    with op.batch_alter_table('matter_turn', schema=None) as batch_op:
        batch_op.drop_index('ix_matter_turn_unseen', sqlite_where=sa.text('shown_at IS NULL'), postgresql_where=sa.text('shown_at IS NULL'))
        batch_op.drop_index(batch_op.f('ix_matter_turn_matter_id'))

    op.drop_table('matter_turn')
    with op.batch_alter_table('closing', schema=None) as batch_op:
        batch_op.drop_index('uq_closing_year', sqlite_where=sa.text("kind = 'year'"), postgresql_where=sa.text("kind = 'year'"))

    op.drop_table('closing')
    op.drop_table('pledge')
    with op.batch_alter_table('payment_order', schema=None) as batch_op:
        batch_op.drop_index(batch_op.f('ix_payment_order_state'))
        batch_op.drop_index(batch_op.f('ix_payment_order_account_id'))

    op.drop_table('payment_order')
    with op.batch_alter_table('matter', schema=None) as batch_op:
        batch_op.drop_index('ix_matter_state_due_at')
        batch_op.drop_index(batch_op.f('ix_matter_state'))
        batch_op.drop_index(batch_op.f('ix_matter_reporter_id'))
        batch_op.drop_index(batch_op.f('ix_matter_joined_id'))
        batch_op.drop_index('ix_matter_firm_id_kind')
        batch_op.drop_index('ix_matter_about_id_state')

    op.drop_table('matter')
    with op.batch_alter_table('firm_mark', schema=None) as batch_op:
        batch_op.drop_index('ix_firm_mark_contractor_id')

    op.drop_table('firm_mark')
    op.drop_table('bank_statement')
    with op.batch_alter_table('paying_account', schema=None) as batch_op:
        batch_op.drop_index('uq_paying_account_open', sqlite_where=sa.text('closed_at IS NULL'), postgresql_where=sa.text('closed_at IS NULL'))

    op.drop_table('paying_account')
    put_back(aside)
    make(BEFORE)


def make(guards: dict[str, list[str]]) -> None:
    """Guards, in the wording of the dialect."""
    for statement in guards[op.get_context().dialect.name]:
        say(statement)


def say(sql: str, **values: Any) -> None:
    """One statement; a colon in it is a colon."""
    op.get_bind().execute(sa.text(sql if values else sql.replace(":", "\\:")), values)


def reshape(tables: dict[str, dict[str, list[str]]]) -> None:
    """Give tables another shape, with their rows."""
    dialect = op.get_context().dialect.name
    if dialect == "sqlite":
        # names in other tables' foreign keys stay as they are while a table is put in another's place
        op.execute("PRAGMA legacy_alter_table=ON")
    for statements in tables.values():
        for statement in statements[dialect]:
            say(statement)
    if dialect == "sqlite":
        op.execute("PRAGMA legacy_alter_table=OFF")


def guards_aside(gone: dict[str, str]) -> list[str]:
    """Drop the guards of `gone`; on SQLite all, and return what makes the others again."""
    connection = op.get_bind()
    if connection.dialect.name != "sqlite":
        for name, table in gone.items():
            op.execute(f"DROP TRIGGER {name} ON {table}")
            op.execute(f"DROP FUNCTION {name}()")
        return []
    found = connection.exec_driver_sql("SELECT name, sql FROM sqlite_master WHERE type = 'trigger'").all()
    for name, _ in found:
        op.execute(f"DROP TRIGGER {name}")
    return [sql for name, sql in found if name not in gone]


def put_back(guards: list[str]) -> None:
    """Guards that were only set aside; and nothing points nowhere."""
    for statement in guards:
        say(statement)
    connection = op.get_bind()
    if connection.dialect.name == "sqlite":
        lost = connection.exec_driver_sql("PRAGMA foreign_key_check").all()
        if lost:
            raise ValueError(f"rows point at rows that are not there: {lost[:5]}")


def unguarded(table: str, sql: str, **values: Any) -> None:
    """One statement on a table that PostgreSQL still guards; on SQLite all guards are aside."""
    guarded = op.get_context().dialect.name == "postgresql"
    if guarded:
        op.execute(f"ALTER TABLE {table} DISABLE TRIGGER USER")
    say(sql, **values)
    if guarded:
        op.execute(f"ALTER TABLE {table} ENABLE TRIGGER USER")


def rows(sql: str, **types: Any) -> list[dict[str, Any]]:
    """What a query reads, with the types of some columns said."""
    return [dict(r) for r in op.get_bind().execute(sa.text(sql).columns(**types)).mappings()]


def put(table: str, **values: Any) -> None:
    """One row; instants in UTC."""
    kinds = {datetime: sa.DateTime(timezone=True), date: sa.Date(), bool: sa.Boolean()}
    columns = [sa.column(k, kinds.get(type(v))) for k, v in values.items()]
    op.get_bind().execute(sa.table(table, *columns).insert().values(**{k: _utc(v) for k, v in values.items()}))


def _utc(value: Any) -> Any:
    return value.astimezone(UTC) if isinstance(value, datetime) and value.tzinfo else value


AT = sa.DateTime(timezone=True)
SEEN = "见当时的公告。"  # zh only: kept words, as all that people wrote
BESIDES, OBJECTION = "清单以外发现的事项", "异议成立的事项"  # zh only: message ids
LEAST_STANDSTILL = timedelta(days=30)


# -- up: what the old shape holds that the new one keeps elsewhere ------------------------------------------


def tidy_invoices() -> None:
    """Numbers as they are compared from now on; two that would now be the same stay apart."""
    found = rows("SELECT id, invoice_issuer, invoice_number, state FROM payment_request ORDER BY id")
    taken = {(row["invoice_issuer"], row["invoice_number"]) for row in found}
    for row in found:
        tidy = "".join(normalize("NFKC", row["invoice_number"]).split()).upper() or "-"
        if tidy == row["invoice_number"]:
            continue
        while (row["invoice_issuer"], tidy) in taken:
            tidy += "-2"
        taken.add((row["invoice_issuer"], tidy))
        change = "UPDATE payment_request SET invoice_number = :tidy WHERE id = :id"
        unguarded("payment_request", change, tidy=tidy, id=row["id"])


def write_before() -> None:
    """Evidence's photos, who answered an evaluation (not what), and each look at an item of an acceptance."""
    say(
        "INSERT INTO evidence_file (file_id, milestone_id, evidence_id) SELECT file_id, milestone_id, id FROM evidence "
        "WHERE id = (SELECT MIN(o.id) FROM evidence o WHERE o.file_id = evidence.file_id)"
    )
    say(
        "INSERT INTO evaluation_mark (evaluation_id, entry_id, drawn, channel, by_id, at) "
        "SELECT evaluation_id, entry_id, TRUE, 'web', NULL, at FROM evaluation_answer ORDER BY evaluation_id, entry_id"
    )
    sent_back = (
        "(SELECT MAX(j.person_id) FROM journal j WHERE j.subject_kind = 'project' AND j.subject_id = a.project_id "
        "AND j.act = 'project.rectify' AND j.at = a.failed_at)"
    )
    say(
        "INSERT INTO check_turn (item_id, kind, text, by_id, at) SELECT i.id, 'passed', '', "  # noqa: S608 - our own words
        f"COALESCE(a.cosigned_by, {sent_back}), COALESCE(a.cosigned_at, a.failed_at) "
        "FROM check_item i JOIN acceptance a ON a.id = i.acceptance_id WHERE i.passed"
    )
    # what the officer sent back had no item of its own
    back = "a.failed_at IS NOT NULL AND NOT EXISTS (SELECT 1 FROM check_item i WHERE i.acceptance_id = a.id AND NOT i.passed)"
    for row in rows(f"SELECT a.id FROM acceptance a WHERE {back}"):  # noqa: S608 - our own words
        number = "(SELECT COALESCE(MAX(number), 0) + 1 FROM check_item WHERE acceptance_id = :id)"
        say(
            f"INSERT INTO check_item (acceptance_id, number, text, passed) VALUES (:id, {number}, :text, FALSE)",  # noqa: S608 - our own words
            id=row["id"],
            text=BESIDES,
        )
        signed = "UPDATE acceptance SET cosigned_by = NULL, cosigned_at = NULL WHERE id = :id"
        unguarded("acceptance", signed, id=row["id"])
    say(
        "INSERT INTO check_turn (item_id, kind, text, by_id, at) SELECT i.id, 'failed', "  # noqa: S608 - our own words
        f"COALESCE(NULLIF(a.failed_text, ''), :seen), COALESCE({sent_back}, a.requested_by), a.failed_at "
        "FROM check_item i JOIN acceptance a ON a.id = i.acceptance_id WHERE a.failed_at IS NOT NULL AND NOT i.passed",
        seen=SEEN,
    )


def write_after() -> None:
    """Each item's look is journalled as its step; and what is under way goes on by the new rules."""
    for kind, act in (("passed", "pass"), ("failed", "fail")):
        say(
            "INSERT INTO journal (at, person_id, act, subject_kind, subject_id, facts) SELECT t.at, t.by_id, "  # noqa: S608 - our own words
            f"'check_item.{act}', 'check_item', i.id, '{{\"from\":\"waiting\",\"project\":' || a.project_id || ',\"to\":\"{kind}\"}}' "
            "FROM check_turn t JOIN check_item i ON i.id = t.item_id JOIN acceptance a ON a.id = i.acceptance_id "
            f"WHERE t.kind = '{kind}' AND NOT EXISTS (SELECT 1 FROM journal j WHERE j.subject_kind = 'check_item' "
            "AND j.subject_id = i.id) ORDER BY t.id"
        )
    for row in rows("SELECT id FROM project WHERE state = 'rectifying'"):
        _rectifying(row["id"])
    unguarded("project_wait", "UPDATE project_wait SET title = :text WHERE what = 'rectify' AND title = ''", text=BESIDES)
    _standstills()
    _closings()
    _everybody_asked()
    _sealed_quotations()


def _rectifying(project: int) -> None:
    """Each failed item is waited for by itself. After an upheld objection, what it names is the only one."""
    [last] = rows(
        "SELECT a.id, a.number, a.text, a.requested_by, a.before_file_id, a.after_file_id, a.confirmed_at, p.state_since "  # noqa: S608 - a number
        f"FROM acceptance a JOIN project p ON p.id = a.project_id WHERE a.project_id = {project} ORDER BY a.number DESC LIMIT 1",
        state_since=AT,
    )
    if last["confirmed_at"] is not None:
        _after_objection(project, last)
    open_ = f"project_id = {project} AND what = 'rectify' AND met_at IS NULL"
    waits = rows(f"SELECT id, since, due_at FROM project_wait WHERE {open_}", since=AT, due_at=AT)  # noqa: S608 - a number
    unguarded("project_wait", f"UPDATE project_wait SET met_at = since WHERE {open_}")  # noqa: S608 - a number
    since = waits[0]["since"] if waits else last["state_since"]
    due_at = waits[0]["due_at"] if waits else None
    for item in rows(
        "SELECT i.id, i.text FROM check_item i WHERE i.state = 'failed' AND i.acceptance_id = "  # noqa: S608 - a number
        f"(SELECT MAX(id) FROM acceptance WHERE project_id = {project})"
    ):
        about = {"project_id": project, "what": "rectify", "ref_id": item["id"], "title": item["text"]}
        put("project_wait", **about, holder="contractor", since=since, due_at=due_at)


def _after_objection(project: int, last: dict[str, Any]) -> None:
    kept = {k: last[k] for k in ("text", "requested_by", "before_file_id", "after_file_id")}
    at = {"requested_at": last["state_since"], "failed_at": last["state_since"]}
    put("acceptance", project_id=project, number=last["number"] + 1, because="substance", **kept, **at)
    [made] = rows(f"SELECT MAX(id) AS id FROM acceptance WHERE project_id = {project}")  # noqa: S608 - a number
    stands = {"state": "failed", "state_since": last["state_since"], "pictured": False}
    put("check_item", acceptance_id=made["id"], number=1, text=OBJECTION, **stands)
    [item] = rows(f"SELECT id FROM check_item WHERE acceptance_id = {made['id']}")  # noqa: S608 - a number
    by = rows(
        "SELECT MAX(person_id) AS id FROM journal WHERE subject_kind = 'project' AND act = 'project.return_to_rectify' "  # noqa: S608 - a number
        f"AND subject_id = {project}"
    )[0]["id"]
    said = {"text": SEEN, "by_id": by or last["requested_by"], "at": last["state_since"]}
    put("check_turn", item_id=item["id"], kind="failed", **said)


def _standstills() -> None:
    """A project that stands still has a reason, and from now on an expected end."""
    for row in rows(
        "SELECT p.id, p.state_since, COALESCE((SELECT MAX(j.person_id) FROM journal j WHERE j.subject_kind = 'project' "
        "AND j.subject_id = p.id AND j.act = 'project.suspend' AND j.at = p.state_since), p.author_id) AS by_id, "
        "(SELECT MAX(e.sentence_facts) FROM log_entry e WHERE e.kind = 'project.suspend' AND e.subject_id = p.id "
        "AND e.issued_at = p.state_since) AS told FROM project p WHERE p.state = 'suspended'",
        state_since=AT,
    ):
        reason = json.loads(row["told"] or "{}").get("reason")
        put(
            "project_pause",
            project_id=row["id"],
            reason=reason if isinstance(reason, str) and reason else SEEN,
            by_id=row["by_id"],
            at=row["state_since"],
            until_on=(datetime.now(UTC) + LEAST_STANDSTILL).date(),
        )


def _closings() -> None:
    """Months whose statement is in the log are closed."""
    zone = ZoneInfo("Asia/Shanghai")
    seen = set()
    for row in rows(
        "SELECT log_id, \"index\", subject_id, sentence_facts FROM log_entry WHERE kind = 'money.month' "
        "AND subject_id IS NOT NULL ORDER BY log_id, \"index\""
    ):
        told = json.loads(row["sentence_facts"])
        year, month = told["year"], told["month"]
        if (row["subject_id"], year, month) in seen:
            continue
        seen.add((row["subject_id"], year, month))
        ends = datetime(year + month // 12, month % 12 + 1, 1, tzinfo=zone)
        where = {"cycle_id": row["subject_id"], "log_id": row["log_id"], "index": row["index"]}
        put("closing", kind="month", starts_at=datetime(year, month, 1, tzinfo=zone), ends_at=ends, **where)


def _everybody_asked() -> None:
    """An evaluation under way asked everybody on the roll: they can be reminded and called like those drawn."""
    alphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
    for made in rows("SELECT id, project_id FROM evaluation WHERE closed_at IS NULL"):
        entries = rows(
            "SELECT r.id FROM roll_entry r JOIN subject s ON s.place_id = r.place_id "  # noqa: S608 - a number
            f"WHERE s.id = {made['project_id']} AND (r.removed_at IS NULL OR r.id IN "
            f"(SELECT entry_id FROM evaluation_mark WHERE evaluation_id = {made['id']}))"
        )
        secrets.SystemRandom().shuffle(entries)
        slips: set[str] = set()
        while len(slips) < len(entries):
            slips.add("".join(secrets.choice(alphabet) for _ in range(6)))
        for rank, (entry, slip) in enumerate(zip(entries, slips, strict=True), 1):
            about = {"evaluation_id": made["id"], "rank": rank, "entry_id": entry["id"]}
            put("evaluation_asked", **about, slip=slip, calls=0)
        say("UPDATE evaluation SET asked = :asked WHERE id = :id", asked=len(entries), id=made["id"])


def _sealed_quotations() -> None:
    """Quotations that wait to be opened stood in clear: they are sealed as the program opens them from now on."""
    for invitation in rows(
        "SELECT p.id, p.number, s.code FROM procurement p JOIN subject s ON s.id = p.project_id WHERE p.opened_at IS NULL"
    ):
        # keys are files of the installation that is brought up, in the form its present program reads
        from micro_projects.execution.on_screen.procurement import sealing as procurement_sealing
        from micro_projects.execution.on_screen.procurement.receipt import QuotationContent

        key = procurement_sealing.pairs().make()
        say("UPDATE procurement SET public_key = :key WHERE id = :id", key=key, id=invitation["id"])
        for row in rows(
            "SELECT q.id, q.amount, q.text, f.credit_code FROM quotation q JOIN contractor f ON f.id = q.contractor_id "  # noqa: S608 - a number
            f"WHERE q.procurement_id = {invitation['id']}"
        ):
            words = row["text"][: procurement_sealing.MOST_TEXT]
            about = (invitation["code"], invitation["number"], row["credit_code"])
            quoted = QuotationContent(*about, fen=row["amount"], days=0, text=words, salt=procurement_sealing.salt())
            say(
                "UPDATE quotation SET sealed = :sealed, receipt = :receipt, amount = NULL, text = NULL, salt = NULL WHERE id = :id",
                sealed=procurement_sealing.seal(key, quoted),
                receipt=quoted.receipt(),
                id=row["id"],
            )


# -- down --------------------------------------------------------------------------------------------------

NEW_MONEY = "('top_up', 'bring', 'carry', 'contribute', 'penalty', 'reverse')"


def refuse_what_is_lost() -> None:
    """Money that moved in ways the older version does not know cannot be told by it: such a house stays."""
    for what, sql in {
        "postings": f"SELECT COUNT(*) AS n FROM posting WHERE act IN {NEW_MONEY}",  # noqa: S608 - our own words
        "payments taken back": "SELECT COUNT(*) AS n FROM payment_request WHERE state = 'reversed'",
        "variations before a contract": "SELECT COUNT(*) AS n FROM variation WHERE contract_id IS NULL",
    }.items():
        if count := rows(sql)[0]["n"]:
            raise ValueError(f"{count} {what} are of a kind that the older version does not know; nothing was changed")


def leave_behind() -> None:
    """What the older version has no words for. Quotations that wait to be opened are asked for again."""
    new = "kind IN ('matter', 'impression')"
    for table in ("report", "words_decision", "words_appeal", "hidden_reading"):
        unguarded(table, f"DELETE FROM {table} WHERE review_id IN (SELECT id FROM words_review WHERE {new})")  # noqa: S608 - our own words
    for table in ("words_review", "contribution"):
        unguarded(table, f"DELETE FROM {table} WHERE {new}")  # noqa: S608 - our own words
    unguarded("quotation", "DELETE FROM quotation WHERE amount IS NULL")
