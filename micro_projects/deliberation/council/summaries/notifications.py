"""Notifications about open discussions."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime

from micro_projects.community.inbox.actions import send_notification
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.deliberation.council.summaries import queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import Subject
from micro_projects.proposals.proposal import procedure
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web.i18n.messages import build_message

OPENED = N_("%(cycle)s的小额提案正在公开讨论，之后由召集人撰写小结。如需开会商议，请在小结公开前提出。")
REQUESTED = N_("有成员要求开会商议%(cycle)s的小额提案。如您也认为有必要，请在小结公开前提出。")
SESSION_REQUIRED = N_("%(cycle)s中尚未形成小结的小额提案已改为开会商议，会议由召集人另行通知。")
PUBLISHED = N_("%(cycle)s的商议小结已经公开，公示期满后表决。")


def send_about_cycle(person_ids: Iterable[int], msgid: str, cycle: Cycle, now: datetime) -> None:
    url = "/c/{place}/{year}/summary".format(**cycle.url_args)
    send_notification(sorted(person_ids), build_message(msgid, cycle=cycle.code), url, now)


def announce_discussion(notice: Notice, subjects: Sequence[Subject], now: datetime) -> None:
    """Tell the council, when notice D1 is published, that it has to ask if it wants to deliberate in a session."""
    if notice.kind != "D1" or not subjects:
        return
    ids = [subject.id for subject in subjects]
    if notice.simplified or any(proposal.simplified for proposal in proposal_queries.by_ids(ids)):
        cycle = cycle_queries.by_id(notice.cycle_id)
        if procedure.closes_by_summary(cycle):
            council = queries.load_council(cycle, now)
            send_about_cycle(council.moderator_ids | council.member_ids, OPENED, cycle, now)
