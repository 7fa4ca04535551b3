"""Notifications to staff whose top-up, freeze or instalment was rejected."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.cycles.models import Cycle
from micro_projects.execution.money.funds.instalments.models import Instalment
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import Sentence, build_message

TOP_UP_DECLINED = N_("您登记的追加拨款（%(document)s）被退回，未入账。请核对文件，必要时重新登记。")
FREEZE_DECLINED = N_("您登记的冻结（%(document)s）被退回，资金未冻结。请核对文书，必要时立即重新登记。")
FREEZE_KEPT = N_("您登记的解冻（%(document)s）被退回，资金仍处于冻结状态。请核对文书，必要时重新登记。")
_INSTALMENT_DECLINED = N_("您登记的拨款到账（%(amount)s）被退回，未公开。请核对凭证，必要时重新登记。")
OF_PREDECESSOR = N_("已离任人员登记的事项（%(document)s）被退回，未生效。请核对，必要时立即重新登记。")


def notify_rejected(
    by: Actor,
    to: int | None,
    words: Sentence,
    cycle: Cycle,
    page: str,
    now: datetime,
    office: str = "district",
) -> None:
    """Notify person `to` that the top-up or freeze of funds they recorded was rejected, or everyone with the role
    `office` if they no longer hold it.

    `by` is never notified. `page` is the link's path below the cycle's money page.
    """
    place = cycle.code.rpartition("-")[0]
    at_once = words.msgid == FREEZE_DECLINED
    recipients = {holder.person_id for holder in people_queries.holders(cycle.path, now, (office,))}
    if to in recipients:
        recipients = {to}
    else:
        words = Sentence(OF_PREDECESSOR, words.facts)
    inbox.send_notification(
        recipients - {by.id}, words, f"/c/{place}/{cycle.slug}/money/{page}", now, at_once=at_once
    )


def notify_instalment_declined(by: Actor, cycle: Cycle, row: Instalment, now: datetime) -> None:
    page = "/c/{place}/{year}/instalments/{number}".format(**cycle.url_args, number=row.number)
    message = build_message(_INSTALMENT_DECLINED, amount=row.amount)
    inbox.send_notification({row.recorded_by} - {by.id}, message, page, now)
