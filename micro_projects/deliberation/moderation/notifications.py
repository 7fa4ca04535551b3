"""Moderation notifications. They never contain the reported text or identify the reporter."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from micro_projects.community.inbox import actions as inbox
from micro_projects.community.inbox import offline_residents
from micro_projects.community.people.activation.queries import without_password
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.moderation import hookspecs, rules
from micro_projects.deliberation.moderation.models import ModerationReview
from micro_projects.deliberation.moderation.review_queries import Deciders
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import build_message

REPORTED = N_("有居民举报了一条发言，请在%(until)s前决定隐藏或保留，逾期情况将公开。")
APPEALED = N_("有居民对隐藏发言的决定提出申诉，请在%(until)s前处理，逾期情况将公开。")
OVERDUE = N_("有一条被举报的发言逾期未处理，现转由您办理，请在%(until)s前作出决定。")
TO_REVIEW = N_("有一项暂未公开的内容待您审核，请在%(until)s前处理，逾期情况将公开。")
ABRIDGE = N_(
    "您的监督记录被举报含有不当内容，目前没有符合条件的复核人。请在%(until)s前自行略去有关语句后公开。"
)
HELD = N_("已收到您提交的内容，将在%(until)s前完成审核，通过后公开。")
SUSPENDED = N_(
    "您发表的内容已被先行隐藏，理由见处理决定。其他处理人将在%(until)s前复核；如维持隐藏，您可申诉。"
)
RELEASED = N_("您提交的内容已通过审核并公开。")
PROPOSAL_HIDDEN = N_(
    "您的提案内容已被隐藏，理由见处理决定，提案本身未被撤销。如有异议，可在%(until)s前申诉一次。"
)
HIDDEN = N_("您的一条发言已被隐藏，理由见处理决定。如有异议，可在%(until)s前申诉一次。")
TELL_HIDDEN = N_(
    "一位居民的发言已被隐藏，但其无法接收消息。请告知本人：如有异议，可在%(until)s前申诉一次，"
    "申诉前须在窗口开通账号。"
)
LONGER = N_("因系统一度无法访问，您就发言被隐藏提出申诉的期限顺延至%(until)s。")
LONGER_BY_HOLIDAYS = N_("因放假安排调整，您就发言被隐藏提出申诉的期限顺延至%(until)s。")
HID = N_("您举报的发言已隐藏，理由见处理决定。")
KEPT = N_("您举报的发言经审核予以保留，理由见处理决定。")
APPEAL_RECEIVED = N_("您的申诉已登记，将在%(until)s前作出决定。")
RESTORED = N_("您的申诉成立，发言已经恢复显示。")
CONFIRMED = N_("您的申诉不成立，发言维持隐藏，理由见处理决定。")


def notify(people: Iterable[int | None], msgid: str, review: ModerationReview, now: datetime) -> None:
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
    # An account holder can read this in the inbox, so staff need not learn who wrote an unsigned post.
    offline_ids = without_password([review.author_id])
    if entry := offline_residents.unreached(offline_ids, review.place_id).get(review.author_id):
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
