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

OPENED = N_("审计%(code)s已开始，至%(ends)s结束。审计范围和需查明的问题见公开页面。")
HEAR = N_("现就审计%(code)s的报告草稿征求您的意见，请在%(until)s前书面答复。意见全文将随报告公开。")
LONGER = N_("因系统一度无法访问，审计%(code)s报告草稿的征求意见期限顺延至%(until)s。")
RESUMED = N_("审计%(code)s的报告草稿已收回，审计继续进行。您暂时无需答复，形成新草稿后将再次征求意见。")
ENDED = N_("审计%(code)s已终止，不再出具报告。")
REPORTED = N_("审计%(code)s的报告已经公开。")
RESPONDED = N_("审计%(code)s收到对报告草稿的书面意见。")
HEARD = N_("审计%(code)s征求意见期已满，现可公开报告。")
LOOK = N_("审计%(code)s有一条发现事项已到后续检查日期。")


def to_audited(audit: Audit, msgid: str, now: datetime, *, by: Actor, **facts: Any) -> None:
    """Notify the staff of the audited area and of the areas above and below it, except `by`."""
    people = queries.get_auditee_ids(audit, now.astimezone(ZONE).date()) - {by.person_id}
    send_notification(people, build_message(msgid, code=audit.code, **facts), url(audit), now)


def to_auditors(audit: Audit, msgid: str, now: datetime) -> None:
    auditors = {holder.person_id for holder in holders(audit.path, now, ("auditor",))}
    people = {
        person_id for person_id in auditors if queries.is_independent_auditor(actor(person_id, now), audit)
    }
    send_notification(people, build_message(msgid, code=audit.code), url(audit), now)


def url(audit: Audit) -> str:
    return f"/audits/{audit.code}"
