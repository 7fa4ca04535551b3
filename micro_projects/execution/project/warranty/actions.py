"""Commands for the warranty (X11): repairs by another company paid from the retention, and its release."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.contractors import conflict_queries
from micro_projects.execution.contractors.hearing_actions import open_hearing
from micro_projects.execution.contractors.log_names import mark_name, name_in_summary
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.funds.rules import NOTHING_TO_MOVE
from micro_projects.execution.on_screen.procurement.actions import require_not_suspended
from micro_projects.execution.on_screen.procurement.opening_actions import tie_facts
from micro_projects.execution.on_screen.settlement.models import RepairOrder
from micro_projects.execution.project import award_queries, hook_queries, queries, refusals, task_actions
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import (
    MAY_ASK_RETENTION,
    MENDED_BY_OTHERS,
    MENDING_LAPSED,
    TO_MEND,
    url,
)
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.execution.project.warranty import queries as warranty_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

ORDERED = N_(
    "项目%(code)s“%(title)s”：承接单位没有按期修好“%(defect)s”，改由%(firm)s代修，费用最多%(amount)s，从质保金支付。"
    "理由：%(reason)s"
)

NO_DEFECT = Refusal(
    "no_such_defect",
    N_("该缺陷不存在或已办结。"),
    N_("请从质保页的清单中选择；已修复的缺陷无需代修。"),
    422,
)
STILL_TIME = Refusal(
    "contractor_has_time",
    N_("承接单位仍可在%(at)s前自行修复，暂不能交由其他单位。"),
    N_("请先催促承接单位，逾期仍未修复再办理代修。"),
)
SAID_TO_BE_MENDED = Refusal(
    "said_to_be_mended",
    N_("承接单位已报告修复，尚待反映人确认，暂不得交由其他单位代修。"),
    N_("如反映人表示未修复，将重新计算期限；到期仍未修复再办理代修。"),
)
TIED = Refusal(
    "mending_tied",
    N_("您与该单位存在关联，不得指定其代修。"),
    N_("请改选其他单位，或由另一位街道专员办理；如无其他人员，请管理员另行登记。"),
    403,
)
OWN_FIRM = Refusal("mending_own_firm", N_("代修单位不得为原承接单位。"), N_("请选择其他单位。"), 422)
OF_AUTHOR = Refusal(
    "own_proposal", N_("该单位的经办人是提案人或其同户家人，不得由其代修。"), N_("请选择其他单位。"), 403
)
OVER_RETENTION = Refusal(
    "over_retention",
    N_("质保金可用余额仅%(left)s，不足以支付%(amount)s。"),
    N_(
        "此处仅登记由质保金支付的部分。不足或未留质保金的，可申请应急抢修或另行提案，费用由街道向承接单位追偿。"
    ),
    422,
)
ORDERED_ALREADY = Refusal("mending_ordered", N_("该缺陷已交由其他单位代修。"), N_("代修单位和费用见质保页。"))


def order_repair(
    by: Actor, project: Project, defect_id: int, firm: Contractor, amount: Money, reason: str, now: datetime
) -> RepairOrder:
    """Order another company to repair an overdue defect, paid from the retention, and return the order.

    Payment follows the usual three-person process. The original contractor is heard about a suspension. Raises
    `Refused` if it still has time, the company is ineligible or the retention is insufficient.
    """
    permit_step(by, "project.order_mending", project)
    require(reason.strip(), refusals.REASON_NEEDED)
    require(amount > ZERO, NOTHING_TO_MOVE)
    days = get_ruleset(project).defect_days
    open_defects = {
        open_defect.defect.id: open_defect for open_defect in warranty_queries.defects(project, days)
    }
    defect, mend_until = require_found(open_defects.get(defect_id), NO_DEFECT)
    require(not defect.mended, SAID_TO_BE_MENDED)
    mend_until = require_found(mend_until, NO_DEFECT)
    require(now >= mend_until, STILL_TIME, at=mend_until)
    contract = require_found(queries.newest_contract(project.id), refusals.NOT_RUNNING)
    require(firm.id != contract.contractor_id, OWN_FIRM)
    require(firm.person_id not in hook_queries.proposers(project), OF_AUTHOR)
    require_not_suspended(firm, now)
    ties = conflict_queries.with_overseers(project, firm, now)
    require(by.id not in {tie.person for tie in ties}, TIED)
    require(defect.id not in warranty_queries.defects_under_repair(project.id, now), ORDERED_ALREADY)
    retention_left = warranty_queries.retention_requestable(contract, now)
    require(amount <= retention_left, OVER_RETENTION, left=retention_left, amount=amount)
    row = RepairOrder(
        project_id=project.id,
        defect_id=defect.id,
        contractor_id=firm.id,
        amount=amount,
        reason=reason,
        by_id=by.id,
        at=now,
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "project.order_mending", project.ref, now, defect=defect.id, fen=amount.fen
    )
    task_actions.open_task(
        project, "mend", "contractor", now, due=place_queries.due_after(now, days), ref_id=row.id
    )
    page = f"{url(project)}/warranty"
    original_representative = award_queries.get_representative_id(contract.contractor_id)
    inbox.send_notification(
        [firm.person_id], build_message(TO_MEND, title=project.title, amount=amount), page, now, at_once=True
    )
    inbox.send_notification(
        [original_representative],
        build_message(MENDED_BY_OTHERS, title=project.title, amount=amount),
        page,
        now,
    )
    message = build_message(
        ORDERED,
        code=project.code,
        title=project.title,
        defect=defect.title,
        firm=name_in_summary(firm),
        amount=amount,
        reason=reason,
    )
    facts = {
        "amount": amount.fen,
        "contractor": {"credit_code": firm.credit_code, "name": mark_name(firm)},
        "defect": defect.title,
        "reason": reason,
        **({"tied": tie_facts(ties, [firm])} if ties else {}),
    }
    disclose(project, "mending", message, now, facts)
    if warranty_queries.find_warranty(project, days).repair_days:
        open_hearing(by, project, "defect", now, known_at=defect.reported_at)
    return row


def lapse_repair_order(by: Actor, project: Project, mending: RepairOrder, now: datetime) -> None:
    permit(by, "project.lapse_mending", project.place_id, project.path)
    if not task_actions.is_open(project, "mend", mending.id):
        return
    audit_trail.write_audit_entry(by, "project.lapse_mending", project.ref, now, defect=mending.defect_id)
    task_actions.complete_task(project, "mend", now, mending.id)
    message = build_message(MENDING_LAPSED, title=project.title, days=warranty_queries.ASKED_WITHIN.days)
    inbox.send_notification(
        [award_queries.get_representative_id(mending.contractor_id)], message, f"{url(project)}/warranty", now
    )


def notify_retention_due(by: Actor, project: Project, now: datetime) -> None:
    permit(by, "project.tell_retention", project.place_id, project.path)
    audit_trail.write_audit_entry(by, "project.tell_retention", project.ref, now)
    for contract in queries.contracts(project.id):
        if (retention_left := warranty_queries.retention_requestable(contract, now)) > ZERO:
            message = build_message(MAY_ASK_RETENTION, title=project.title, amount=retention_left)
            representative_id = award_queries.get_representative_id(contract.contractor_id)
            inbox.send_notification([representative_id], message, f"{url(project)}/payments/new", now)
