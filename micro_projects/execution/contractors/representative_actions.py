"""Commands to change a contractor's representative (更换经办人): an officer proposes and finance confirms."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people import second_person
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log.writer import disclose
from micro_projects.execution.contractors import conflict_queries, queries
from micro_projects.execution.contractors.log_names import mark_name, name_in_summary
from micro_projects.execution.contractors.models import Contractor, RepresentativeChange
from micro_projects.execution.contractors.rules import PAYEE_KINDS
from micro_projects.execution.on_screen.procurement.opening_actions import note_ties, tie_facts
from micro_projects.execution.project import award_queries, hook_queries, parties, refusals
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.web.access import NOT_ALLOWED, permit
from micro_projects.web.i18n.messages import build_message

CHANGED = N_("%(firm)s换了经办人：街道专员提出，财务确认。合同和收款账户不变。")
NAMED = N_(
    "街道提出由他人接替您担任%(firm)s的经办人，经财务确认后生效。如有误，请立即告知街道财务。理由：%(reason)s"
)
NO_LONGER = N_("%(firm)s已更换经办人，您不再代表该单位报价、提交节点或申请付款。理由：%(reason)s")
FROM_NOW = N_(
    "即日起由您担任%(firm)s的经办人，请核对单位信息和收款账户。如需更换收款账户，仍须经财务回拨电话核实。"
)
ALL_APART = N_("%(firm)s更换经办人须由财务确认，但现任财务人员均须回避，请联系管理员增设一名财务人员。")
DECLINED = N_("%(firm)s的经办人保持不变。")

NOT_A_CONTRACTOR = Refusal(
    "speaker_not_a_contractor",
    N_("该账号不存在，或当前没有承接单位岗位。"),
    N_("请核对登录名。如尚无账号或岗位，请先联系管理员开通。"),
    422,
)
SPEAKS_ALREADY = Refusal(
    "speaks_already",
    N_("该账号的使用人已担任某家单位的经办人。"),
    N_("每个账号只能担任一家单位的经办人，请更换账号。"),
    422,
)
HAS_A_PART = Refusal(
    "speaker_has_a_part",
    N_("该人员是项目“%(title)s”的提案人、监督员或提案人的同户家人，不得担任该项目承接单位的经办人。"),
    N_("请该单位另行指派人员。"),
    422,
)
NOT_APART = Refusal(
    "speaker_not_apart",
    N_("您与该单位有关联，或本人即为新经办人，不得办理此事。"),
    N_("请交由其他有权限的人员办理；如无其他人员，请管理员另行登记。"),
    403,
)
WORKS_ELSEWHERE = Refusal(
    "speaker_elsewhere",
    N_("该单位承接的项目都不在您的辖区。"),
    N_("如需更换经办人，请联系该单位承接项目所在地的街道。"),
    403,
)
NAMED_ALREADY = Refusal(
    "speaker_named", N_("已有更换经办人的申请待财务确认。"), N_("如需更改人选，请先退回原申请。")
)
NOBODY_NAMED = Refusal("no_speaker_named", N_("本次更换已办结或退回。"), N_("请刷新页面，查看现任经办人。"))


def propose(by: Actor, firm: Contractor, login: str, reason: str, now: datetime) -> RepresentativeChange:
    """Propose a contractor's new representative.

    The current representative is notified. Nothing changes until finance confirms.
    """
    require("officer" in by.roles and firm.kind not in PAYEE_KINDS, NOT_ALLOWED)
    office = require_found(queries.office_for(by, firm), WORKS_ELSEWHERE)
    permit(by, "project.propose_speaker", office.place_id, office.path)
    require(queries.open_change(firm.id) is None, NAMED_ALREADY)
    require(reason.strip(), refusals.REASON_NEEDED)
    new_id = require_found(people_queries.account(login), NOT_A_CONTRACTOR).person_id
    _require_eligible_representative(by, firm, new_id, now)
    change = RepresentativeChange(
        contractor_id=firm.id,
        place_id=office.place_id,
        path=office.path,
        old_id=firm.person_id,
        new_id=new_id,
        reason=reason,
        proposed_by=by.id,
        proposed_at=now,
        confirmed=None,
        decided_by=None,
        decided_at=None,
    )
    db.session.add(change)
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.propose_speaker", None, now, **_build_audit_details(change))
    inbox.send_notification(
        [firm.person_id],
        build_message(NAMED, firm=firm.name, reason=reason),
        _build_contractor_url(firm),
        now,
        at_once=True,
    )
    if conflict_queries.whole_finance_tied(office.path, firm.id, now, aside=(by.id, new_id)):
        recipients = {
            holder.person_id
            for holder in people_queries.holders(office.path, now, ("finance", "officer", "admin"))
        }
        inbox.send_notification(
            recipients,
            build_message(ALL_APART, firm=firm.name),
            _build_contractor_url(firm),
            now,
            at_once=True,
        )
    return change


def confirm(by: Actor, firm: Contractor, change_id: int, now: datetime) -> None:
    """Confirm and publish a change of representative.

    The bank account is unchanged; changing it still needs the usual call-back check.
    """
    change = _require_pending_change(firm, change_id)
    permit(by, "project.confirm_speaker", change.place_id, change.path)
    second_person.require_independent(by, [change.proposed_by], now, refusals.OWN_WORK)
    _require_eligible_representative(by, firm, change.new_id, now)
    change.confirmed = True
    change.decided_by = by.id
    change.decided_at = now
    db.session.flush()
    holders = queries.registration_data(firm).get("holders", "").splitlines()
    firm.holders = queries.sealed_holders(change.new_id, holders)
    firm.person_id = change.new_id
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.confirm_speaker", None, now, **_build_audit_details(change))
    message = build_message(CHANGED, firm=name_in_summary(firm))
    inbox.send_notification(
        [change.old_id],
        build_message(NO_LONGER, firm=firm.name, reason=change.reason),
        _build_contractor_url(firm),
        now,
    )
    inbox.send_notification([change.new_id], build_message(FROM_NOW, firm=firm.name), "/contractor", now)
    inbox.send_notification([change.proposed_by], message, _build_contractor_url(firm), now)
    facts = {
        "contractor": {"credit_code": firm.credit_code, "name": mark_name(firm)},
        "reason": mark_user_text(change.reason),
        "tied": _recompute_conflicts(firm, now),
    }
    disclose(
        "project.speaker_changed", message, place_id=change.place_id, path=change.path, at=now, facts=facts
    )


def decline(by: Actor, firm: Contractor, change_id: int, now: datetime) -> None:
    change = _require_pending_change(firm, change_id)
    permit(by, "project.decline_speaker", change.place_id, change.path)
    require(by.id == change.proposed_by or not conflict_queries.is_tied(by.id, firm.id, now), NOT_APART)
    change.confirmed = False
    change.decided_by = by.id
    change.decided_at = now
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.decline_speaker", None, now, **_build_audit_details(change))
    recipients = sorted({change.old_id, change.proposed_by} - {by.id})
    inbox.send_notification(
        recipients, build_message(DECLINED, firm=firm.name), _build_contractor_url(firm), now
    )


def _require_pending_change(contractor: Contractor, change_id: int) -> RepresentativeChange:
    change = require_found(queries.open_change(contractor.id), NOBODY_NAMED)
    require(change.id == change_id, NOBODY_NAMED)
    return change


def _require_eligible_representative(by: Actor, contractor: Contractor, new_id: int, now: datetime) -> None:
    """Raise `Refused` if `by` has a conflict of interest or the representative is ineligible.

    This is checked at both proposal and confirmation, which may be days apart.
    """
    require(by.id != new_id and not conflict_queries.is_tied(by.id, contractor.id, now), NOT_APART)
    candidate = people_queries.actor(new_id, now)
    require(candidate is not None and "contractor" in candidate.roles, NOT_A_CONTRACTOR)
    require(award_queries.contractor_of(new_id) is None, SPEAKS_ALREADY)
    for project in queries.works_in(contractor.id):
        involved = hook_queries.proposers(project) | parties.supervisors(project)
        require(new_id not in involved, HAS_A_PART, title=project.title)


def _recompute_conflicts(contractor: Contractor, now: datetime) -> list[dict[str, Any]]:
    """Store the conflicts and return them as log facts; such people may not award, inspect or pay."""
    ties = []
    for project, invitation in queries.live_bids(contractor.id):
        ties += note_ties(
            project, invitation, [bidder for _, bidder in award_queries.quotations(invitation.id)], now
        )
    return tie_facts(list(dict.fromkeys(ties)), [contractor])


def _build_audit_details(change: RepresentativeChange) -> dict[str, Any]:
    return {"contractor": change.contractor_id, "person": change.new_id, "place": change.place_id}


def _build_contractor_url(contractor: Contractor) -> str:
    return f"/contractors/{contractor.credit_code}"
