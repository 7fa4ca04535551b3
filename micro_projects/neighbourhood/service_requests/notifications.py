"""Notifications about service requests. They never include the report's text or its reporter."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from micro_projects.community.inbox import actions as inbox
from micro_projects.kernel.refusal import N_
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.web.i18n.messages import build_message

TO_ANSWER = N_("居民反映了“%(title)s”的问题，由您办理，请在%(due)s前答复。")
TO_KNOW = N_("居民反映的“%(title)s”问题已分派，答复期限为%(due)s，请您予以关注。")
TO_HELP = N_("居民反映了“%(title)s”的问题，请您协办，并在%(due)s前填写协办情况。")
UNSOLVED = N_(
    "居民在评价中反映“%(title)s”未能解决问题，现已安排重新办理。答复后，我们将请您确认问题是否已解决。"
)
PROGRESS = N_("您反映的“%(title)s”问题有了新进展，目前仍在办理中。")
ANSWERED = N_("您反映的“%(title)s”问题已答复，请确认是否解决。")
ASK_AGAIN = N_("距您反映的“%(title)s”问题得到答复已满四周，请在%(due)s前确认现场情况是否仍然正常。")
JOINED = N_("您反映的“%(title)s”问题也有其他居民反映，已合并办理，答复后会通知您。")
COSTLY = N_(
    "您反映的“%(title)s”问题需另行安排资金，责任单位无法自行解决。您可在%(due)s前将其转为提案，由大家决定。"
)
COSTLY_WHILE = N_(
    "您反映的“%(title)s”问题需另行安排资金，责任单位无法自行解决。您可在提案征集期内将其转为提案，"
    "最迟不超过%(due)s。如到期仍未转为提案，将继续按居民反映事项办理。"
)
PROPOSED = N_("您反映的“%(title)s”问题已转为提案。欢迎附议，支持该提案进入商议和投票。")
PROPOSED_TO_COUNCIL = N_("您反映的“%(title)s”问题已转为提案。欢迎附议，支持该提案进入商议和表决。")
BUILT = N_("针对您反映的“%(title)s”问题，相关提案经居民投票入选，现已立项。")
BUILT_BY_OFFICE = N_("针对您反映的“%(title)s”问题，街道已代替议事会作出决定，相关提案已入选并立项。")
BUILT_BY_COUNCIL = N_("针对您反映的“%(title)s”问题，相关提案经居民议事会表决入选，现已立项。")
ORDERED = N_("您反映的“%(title)s”问题情况紧急，街道已按应急项目立项，无需等待投票。")
REPAIR_STARTS = N_("您反映的“%(title)s”问题，现已批准立即抢修。")
URGENT_REQUESTED = N_("社区申请将“%(title)s”按应急事项办理，请于今日决定。")
URGENT_DECLINED = N_("“%(title)s”的应急申请未获批准，理由见详情页。")
REPLIED_FOR_YOU = N_("工作人员已代您确认“%(title)s”是否解决。如与您的意愿不符，请打开页面更改。")
_AT_ONCE = (REPAIR_STARTS, URGENT_REQUESTED, URGENT_DECLINED, REPLIED_FOR_YOU)
RESUMED = N_("您反映的“%(title)s”问题未能立项，将继续按反映事项办理，并于%(due)s前答复。")
ON = N_("您反映的“%(title)s”问题到期尚无答复记录，现已转交上一级办理，将于%(due)s前答复您。")
STILL = N_("您反映的“%(title)s”问题到期尚无答复记录，逾期情况已公开；仍由区专员办理，将于%(due)s前答复。")


MANY = N_("%(number)d件居民反映事项到期尚无答复记录，现转由您办理，期限见“待办”。")


def notify_overdue_summary(person: int, number: int, now: datetime) -> None:
    inbox.send_notification([person], build_message(MANY, number=number), "/desk", now, at_once=True)


def notify_about_request(
    people: Iterable[int | None], msgid: str, matter: ServiceRequest, now: datetime
) -> None:
    facts: dict[str, object] = {"due": matter.due_at} if "%(due)" in msgid else {}
    if matter.topic == "honesty" and msgid not in (TO_ANSWER, TO_KNOW, TO_HELP):
        facts["private"] = True
    inbox.send_notification(
        people,
        build_message(msgid, title=matter.about_title, **facts),
        f"/matters/{matter.code}",
        now,
        at_once=msgid in _AT_ONCE,
    )
