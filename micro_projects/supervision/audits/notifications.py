"""Notifications to audited staff and auditors."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people.queries import actor, holders
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits import queries
from micro_projects.supervision.audits.models import Audit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

OPENED = N_("审计%(code)s已开始，到%(ends)s为止；范围和要回答的问题见公开页。")
HEAR = N_("审计%(code)s的报告草稿征求您的意见，请在%(until)s前书面答复；意见全文随报告公开。")
LONGER = N_("系统曾经无法访问，对审计%(code)s的报告草稿提意见的期限顺延到%(until)s。")
RESUMED = N_("审计%(code)s收回了报告草稿，继续审计；现在不用答复，有了新的草稿会再征求意见。")
ENDED = N_("审计%(code)s终止了，不出报告。")
REPORTED = N_("审计%(code)s的报告已经公开。")
RESPONDED = N_("审计%(code)s收到对报告草稿的书面意见。")
HEARD = N_("审计%(code)s征求意见的时间已到，可以公开报告了。")
LOOK = N_("审计%(code)s有一条发现事项到了后续检查的日期。")


def to_audited(audit: Audit, msgid: str, now: datetime, *, by: Actor, **facts: Any) -> None:
    """Notify the staff of the audited area and of the areas above and below it, except `by`."""
    people = queries.get_auditee_ids(audit, now.astimezone(ZONE).date()) - {by.person_id}
    send_notification(people, build_message(msgid, code=audit.code, **facts), url(audit), now)


def to_auditors(audit: Audit, msgid: str, now: datetime) -> None:
    """Notify the area's current auditors who are independent of it."""
    auditors = {holder.person_id for holder in holders(audit.path, now, ("auditor",))}
    people = {
        person_id for person_id in auditors if queries.is_independent_auditor(actor(person_id, now), audit)
    }
    send_notification(people, build_message(msgid, code=audit.code), url(audit), now)


def url(audit: Audit) -> str:
    """Return the path of the audit's page."""
    return f"/audits/{audit.code}"
