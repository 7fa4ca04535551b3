"""Which projects staff may carry out themselves, and announcing their day. Their spending is entered as papers."""

from __future__ import annotations

from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.execution.activities.queries import list_scheduled
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.project import parties, refusals
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import disclose, to_date_argument
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import url
from micro_projects.execution.project.size_rules import may_purchase
from micro_projects.execution.project.urgent import rules as urgent_rules
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import N_, require
from micro_projects.web import slips
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

ANNOUNCED = N_("项目%(code)s“%(title)s”预计%(day)s开展或到货，请居民监督员到场。")
REPAIR_ANNOUNCED = N_("项目%(code)s“%(title)s”预计%(day)s维修，请居民监督员到场。")
HAS_SCHEDULE = N_("已安排的活动不会随之改期。如需改期并通知居民，请打开相应活动，点击“修改或改期”。")


def can_purchase(project: Project) -> bool:
    """Return whether the project is small enough, contributions included, and no quotations have been invited."""
    if project.state != "funded":
        return False
    amount = max(funds_queries.balance(project.id, "committed"), project.asked or ZERO)
    return may_purchase(project.paperwork, amount, get_ruleset(project))


def uses_receipts(project: Project) -> bool:
    """Return whether the project has taken the receipt route, or still can."""
    return bool(project.purchase) or can_purchase(project)


def announce_date(by: Actor, project: Project, day: date, now: datetime) -> None:
    """Publish when the activity or delivery is planned, so that supervisors can attend."""
    permit(by, "project.announce_date", project.place_id, project.path)
    require(can_purchase(project), refusals.NOT_SMALL)
    require(day >= now.astimezone(ZONE).date(), refusals.DATE_PASSED)
    require(project.stopped_at is None, urgent_rules.STOPPED)
    project.planned_on = day
    if list_scheduled(project):
        slips.warn(build_message(HAS_SCHEDULE))
    audit_trail.write_audit_entry(by, "project.announce_date", project.ref, now)
    text = REPAIR_ANNOUNCED if project.small_repair else ANNOUNCED
    message = build_message(text, code=project.code, title=project.title, day=to_date_argument(day))
    inbox.send_notification(parties.supervisors(project), message, url(project), now)
    disclose(project, "date_announced", message, now, {"planned_on": day.isoformat()})
