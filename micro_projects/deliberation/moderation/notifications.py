"""Moderation notifications. They never contain the reported text or identify the reporter."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from micro_projects.community.inbox import actions as inbox
from micro_projects.community.inbox import offline_residents
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.moderation import hookspecs, rules
from micro_projects.deliberation.moderation.models import ModerationReview
from micro_projects.deliberation.moderation.review_queries import Deciders
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import build_message

REPORTED = N_("有居民举报了一条发言，请在%(until)s前决定隐藏还是保留；逾期会公开。")
APPEALED = N_("有居民对隐藏发言的决定提出申诉，请在%(until)s前决定；逾期会公开。")
OVERDUE = N_("一件对发言的举报逾期没有处理，转到您这里，请在%(until)s前决定。")
TO_REVIEW = N_("有一项内容暂不公开，等您审核，请在%(until)s前决定；逾期的情况会公示。")
ABRIDGE = N_("您的监督记录被指含有不当内容，且无人可以复核。请在%(until)s前略去有关语句后公开。")
HELD = N_("您写的内容已经收到，审核通过后公开，最迟%(until)s决定。")
SUSPENDED = N_(
    "您写的内容被先行隐藏，理由见决定。另一个人会在%(until)s前复核；复核后仍然隐藏的，您可以申诉。"
)
RELEASED = N_("您写的内容通过了审核，已经公开。")
PROPOSAL_HIDDEN = N_("您的提案内容被隐藏，理由见决定；提案没有撤销。不服可以在%(until)s前申诉一次。")
HIDDEN = N_("您的一条发言被隐藏，理由见决定。不服可以在%(until)s前申诉一次。")
TELL_HIDDEN = N_(
    "有居民的一条发言被隐藏，本人收不到消息。请告诉本人：不服可以在%(until)s前申诉一次，要先在窗口开通账号。"
)
LONGER = N_("系统曾经无法访问，您对隐藏发言申诉的期限顺延到%(until)s。")
LONGER_BY_HOLIDAYS = N_("放假安排有变，您对隐藏发言申诉的期限顺延到%(until)s。")
HID = N_("您举报的发言已经隐藏，理由见决定。")
KEPT = N_("您举报的发言没有隐藏，理由见决定。")
QUOTED = N_("一条被隐藏的发言此前被公示引用，还留在公开日志里；请决定是否提出遮盖。")
APPEAL_RECEIVED = N_("您的申诉已登记，最迟%(until)s决定。")
RESTORED = N_("您的申诉成立，发言已经恢复显示。")
CONFIRMED = N_("您的申诉不成立，发言仍然隐藏，理由见决定。")


def notify(people: Iterable[int | None], msgid: str, review: ModerationReview, now: datetime) -> None:
    """Send the notification `msgid` to `people`, linking to the moderation review's page."""
    facts: dict[str, object] = {"until": review.due_at} if "%(until)" in msgid else {}
    if msgid in (HID, KEPT):
        facts["private"] = True
    inbox.send_notification(people, build_message(msgid, **facts), f"/words/reviews/{review.token}", now)


def to_author(review: ModerationReview, now: datetime) -> None:
    """Notify the author that their contribution was hidden.

    If notifications cannot reach the author, ask community workers to pass it on. Where authorship is confidential,
    only those who may know it are asked.
    """
    notify([review.author_id], PROPOSAL_HIDDEN if review.kind == "proposal" else HIDDEN, review, now)
    if entry := offline_residents.unreached([review.author_id], review.place_id).get(review.author_id):
        counter_url = f"/c/{place_queries.by_id(review.place_id).code}/counter/{entry}"
        message = build_message(TELL_HIDDEN, until=review.due_at)
        has_confidants = hookspecs.find_confidants.is_implemented(review.kind)
        if has_confidants and (confidants := hookspecs.find_confidants(review.kind, review.said_id)):
            inbox.send_notification(confidants, message, counter_url, now, at_once=True)
        else:
            offline_residents.ask_workers(review.path, [(message, counter_url)], now)


def to_office(review: ModerationReview, deciders: Deciders, msgid: str, now: datetime) -> None:
    """Send the notification `msgid` to the non-recused holders of the role that must decide the review."""
    notify(
        deciders.find_eligible(review.office),
        ABRIDGE if review.office == rules.AUTHOR else msgid,
        review,
        now,
    )
