"""Notifications about notices and objections for objectors, handlers and authors."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.audit_trail import interested_parties
from micro_projects.community.inbox import offline_residents
from micro_projects.community.inbox import queries as inbox_queries
from micro_projects.community.inbox.actions import batch_notifications, send_notification
from micro_projects.community.people.queries import holders
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.log.notice_kinds import KINDS
from micro_projects.disclosure.objections import queries as objection_queries
from micro_projects.disclosure.objections.models import Objection
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import Subject
from micro_projects.web.i18n.messages import build_message

POSTED = N_("“%(subject)s”有新的公示：%(what)s。请您核对，如有不同意见，可在公示期内提出异议。")
RECEIVED = N_("您的异议%(code)s已登记，将于%(due)s前受理。办结前，相关事项不会进入下一步。")
ACKNOWLEDGED = N_("您的异议%(code)s已受理，将于%(due)s前答复。")
REJECTED = N_(
    "您的异议%(code)s经认定不成立。如不同意，可在%(due)s前申请复核；逾期未申请的，将按答复意见办结。"
)
HEEDED = N_("异议%(code)s的意见已采纳，所涉事项无需重新办理。提出人如不同意答复，可在%(due)s前申请复核。")
HEEDED_FINALLY = N_("异议%(code)s的意见已采纳，就此办结。答复全文已公开。")
TELL_OF_APPEAL = N_(
    "异议%(code)s已答复。提出人无法接收消息，请登记人转告本人：可在%(due)s前申请复核，窗口可以代办。"
)
LONGER = N_("因系统一度无法访问，您对异议%(code)s申请复核的期限顺延至%(due)s。")
LONGER_BY_HOLIDAYS = N_("放假安排有变，您对异议%(code)s申请复核的期限顺延到%(due)s。")
FINAL = N_("您的异议%(code)s已由区里作出最终答复：不成立。")
FINAL_BY_PANEL = N_("您的异议%(code)s已由抽签小组作出最终答复：不成立。")
UPHELD = N_("您的异议%(code)s成立，后续处理详见答复。")
HANDLE = N_("请您于%(due)s前办理异议%(code)s。")
DRAWN = N_("经抽签，您已入选办理异议%(code)s的三人小组，请于%(due)s前表决。")
DRAWN_FEWER = N_("经抽签，您已入选异议%(code)s的办理小组，请于%(due)s前表决。")
EXTENDED = {
    "outage": N_("公示%(notice)s期间系统曾无法访问，截止时间顺延到%(ends)s。"),
    "unposted": N_(
        "公示%(notice)s期满时仍无有效的张贴记录，截止时间顺延到%(ends)s。请社区工作者尽快张贴并登记。"
    ),
    "posted_late": N_("公示%(notice)s的张贴登记晚于规定时间，截止时间顺延到%(ends)s。"),
    "corrected": N_("公示%(notice)s的内容有实质性更正，截止时间顺延到%(ends)s。"),
    "taken_down": N_("公示%(notice)s未能持续张贴，截止时间顺延到%(ends)s。"),
    "calendar": N_("公示%(notice)s期间有工作日改为放假，截止时间顺延到%(ends)s。"),
}
RELEASED = N_("“%(subject)s”的%(what)s已期满，无待办结的异议，可以进入下一步。")
ANSWERED = {
    "upheld": N_("对%(subject)s的异议%(code)s成立，后续处理详见答复。"),
    "settled": N_("对%(subject)s的异议%(code)s经最终复核，认定不成立，就此办结。"),
}
ESCALATED = N_("您的异议%(code)s到期尚无办结记录，已转交下一个部门，将于%(due)s前办理。")


def notify_about_objection(
    people: Iterable[int | None], msgid: str, code: str, now: datetime, **facts: Any
) -> None:
    send_notification(people, build_message(msgid, code=code, **facts), f"/objections/{code}", now)


def pass_on(decided: Sequence[Objection], notice: Notice, now: datetime) -> None:
    """Ask workers to tell unreachable objectors of appealable rejections, without naming them."""
    offline_rejections = [
        objection for objection in decided if objection.state == "rejected" and objection.channel != "web"
    ]
    if unreached := set(
        offline_residents.without_address([objection.person_id for objection in offline_rejections])
    ):
        messages = [
            (
                build_message(TELL_OF_APPEAL, code=objection.code, due=objection.due_at),
                f"/objections/{objection.code}",
            )
            for objection in offline_rejections
            if objection.person_id in unreached
        ]
        offline_residents.ask_workers(notice.path, messages, now)


def posted(
    notice: Notice, people: Mapping[str, Iterable[int]], now: datetime, about: str | None = None
) -> None:
    """Notify people that a notice was posted. `people` maps each subject's title to the interested person ids."""
    kind_name = build_message(KINDS[notice.kind].name)
    url = _build_notice_url(notice)
    with batch_notifications():
        for title, persons in people.items():
            send_notification(
                persons, build_message(POSTED, what=kind_name, subject=title), url, now, about=about
            )


def interested(notice: Notice) -> set[int]:
    """Return the ids of people with an interest in a notice's subjects: authors, contractors and relatives."""
    return interested_parties.in_any(
        Subject(item.subject.kind, item.subject.id) for item in queries.subjects(notice.id)
    )


def extended(notice: Notice, reason: str, now: datetime) -> None:
    """Notify interested people, possible appellants and objectors; workers too if it was not posted."""
    people = interested(notice) | disclosure_hookspecs.find_possible_appellants(notice)
    if reason == "unposted":
        people |= {holder.person_id for holder in holders(notice.path, now, ("worker",))}
    notify_of_end_time(people, objection_queries.open_objectors(notice.id), EXTENDED[reason], notice, now)


def notify_of_end_time(
    people: set[int], objectors: set[int], msgid: str, notice: Notice, now: datetime
) -> None:
    """Tell `people` and `objectors` when a notice ends.

    The notification is private for anyone who receives it only as a confidential objector.
    """
    facts = {"notice": notice.code, "ends": notice.ends_at}
    shielded = (
        (objectors & objection_queries.objectors(notice.id, shielded=True)) - people if objectors else set()
    )
    send_notification(
        (people | objectors) - shielded, build_message(msgid, **facts), _build_notice_url(notice), now
    )
    send_notification(
        shielded,
        build_message(msgid, **facts, due=notice.ends_at, private=True),
        _build_notice_url(notice),
        now,
    )


def released(notice: Notice, subject: Subject, title: str, now: datetime) -> None:
    if audit_trail_hookspecs.find_interested_people.is_implemented(subject.kind):
        people = set(audit_trail_hookspecs.find_interested_people(subject.kind, subject.id))
        send_notification(
            people,
            build_message(RELEASED, what=build_message(KINDS[notice.kind].name), subject=title),
            _build_notice_url(notice),
            now,
            about=inbox_queries.subject(subject.id).code,
        )


def _build_notice_url(notice: Notice) -> str:
    return f"/notices/{notice.code}"
