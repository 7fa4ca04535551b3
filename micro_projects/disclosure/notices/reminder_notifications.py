"""Reminder notifications about notice and objection deadlines."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime, time, timedelta

from micro_projects.community.audit_trail import interested_parties
from micro_projects.community.inbox import milestones
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people.queries import holders
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import notifications
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections import queries as objection_queries
from micro_projects.disclosure.objections.models import Objection
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import Subject
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

ENDING = N_("公示%(notice)s将于%(ends)s截止。如有不同意见，请在截止前提出异议。")
APPEALS_ENDING = N_("您的提案未能进入商议，申诉将于%(ends)s截止。如需申诉，请在提案页提出。")
SHEET = N_("公示%(notice)s尚未登记张贴，请于今日张贴到公告栏并登记，否则公示期将顺延。")
BOX = N_("公示%(notice)s已期满，请于今日中午12点前核对意见箱，否则公示将推迟两个工作日生效。")
HANDLE = N_("异议%(code)s的办理期限即将届满，请在%(due)s前办理。逾期将转交下一个部门，并公开逾期情况。")
APPEAL = N_("如您对异议%(code)s的答复有不同意见，请在%(due)s前申请复核。逾期未申请的，将按答复意见办结。")
NOBODY = N_("异议%(code)s暂无符合条件的办理人，系统将于%(due)s重新指派。请核对本辖区专员的任期。")


def ending(notice: Notice, now: datetime) -> None:
    """Remind interested people, objectors and, for decision-stage notices (D1–D3), the council that a notice ends
    soon. Authors are reminded only if its outcome went against them, or it replaces an earlier notice.
    """
    subjects = [Subject(item.subject.kind, item.subject.id) for item in log_queries.subjects(notice.id)]
    is_correction = log_queries.entry_of(notice).supersedes is not None
    reached = {} if is_correction else milestones.find_milestones(notice.kind, subjects)
    people: set[int] = set()
    for subject_id, person_ids in interested_parties.find_by_subject(subjects).items():
        people |= person_ids - reached[subject_id].author_ids if subject_id in reached else person_ids
    if notice.kind.startswith("D") and disclosure_hookspecs.list_council_members.is_implemented():
        people |= set(disclosure_hookspecs.list_council_members(notice.place_id))
    notifications.notify_of_end_time(people, objection_queries.objectors(notice.id), ENDING, notice, now)
    # A rejected proposal is not a subject of the notice, yet its time to appeal ends with it.
    appellants = disclosure_hookspecs.find_possible_appellants(notice)
    notifications.notify_of_end_time(appellants, set(), APPEALS_ENDING, notice, now)


def remind_to_post(notice: Notice, now: datetime) -> None:
    midnight = datetime.combine(now.astimezone(ZONE).date() + timedelta(days=1), time(), ZONE)
    message = build_message(
        SHEET, notice=notice.code, until=midnight
    )  # `until` defines "today" for delayed delivery
    send_notification(_get_worker_ids(notice, now), message, f"/notices/{notice.code}/report", now)


def remind_to_check_letter_box(notice: Notice, now: datetime) -> None:
    message = build_message(BOX, notice=notice.code, until=notice.gate_confirmed_at)
    send_notification(_get_worker_ids(notice, now), message, f"/notices/{notice.code}", now)


def handle(people: Iterable[int], one: Objection, now: datetime) -> None:
    _send_objection_reminder(people, HANDLE, one, now)


def appeal(people: Iterable[int], one: Objection, now: datetime) -> None:
    _send_objection_reminder(people, APPEAL, one, now, private=one.shielded)


def warn_no_handler(people: Iterable[int], one: Objection, now: datetime) -> None:
    _send_objection_reminder(people, NOBODY, one, now)


def _send_objection_reminder(
    people: Iterable[int], msgid: str, objection: Objection, now: datetime, **more: bool
) -> None:
    send_notification(
        people,
        build_message(msgid, code=objection.code, due=objection.due_at, **more),
        f"/objections/{objection.code}",
        now,
    )


def _get_worker_ids(notice: Notice, now: datetime) -> set[int]:
    return {holder.person_id for holder in holders(notice.path, now, ("worker",))}
