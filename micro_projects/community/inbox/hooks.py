"""Event listeners that notify followers and account holders."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from flask import render_template, url_for
from markupsafe import Markup
from sqlalchemy import delete, func, literal, select

from micro_projects.community.audit_trail import interested_parties
from micro_projects.community.inbox import actions, hookspecs, milestones, queries
from micro_projects.community.inbox.disputes import kinds
from micro_projects.community.inbox.disputes import next_steps as dispute_steps
from micro_projects.community.inbox.disputes.actions import ask_in_person
from micro_projects.community.inbox.disputes.models import Dispute
from micro_projects.community.inbox.models import Notification
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.extensions import db
from micro_projects.kernel.actor import UNREAD, Actor
from micro_projects.kernel.disclosure import disclosure_kinds
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import Subject
from micro_projects.web.i18n.messages import Sentence, build_message

MOVED = N_("您关注的提案《%(title)s》有新进展，请查看。")
MENDED = N_("社区窗口已更正您的名册信息。如非您本人要求，请立即联系社区。")
ON_NOTICE = N_("您关注的“%(title)s”有新的公示。如有不同意见，可在公示期内提出异议。")


def notify_of_disclosure(ref: Subject, kind: str, sentence: Sentence, now: datetime) -> None:
    """Send the summary of a new public log entry to its subject's followers, if it is news for them."""
    if disclosure_kinds[kind].is_news:
        # Authors cannot supervise their own project, so the call is not for them.
        excluded_ids = interested_parties.in_any([ref]) if kind == "supervision.open" else ()
        actions.send_to_followers(ref, sentence, now, told=excluded_ids)


def notify_of_roll_correction(person_id: int, now: datetime) -> None:
    actions.send_notification(
        [person_id], build_message(MENDED, alert=True), url_for("people.roll_check"), now, at_once=True
    )


def notify_of_notice(notice: Any, subjects: Sequence[Subject], now: datetime) -> None:
    """Notify the followers of a new notice's subjects, except interested parties, who are notified separately."""
    with queries.preload_followers([ref.id for ref in subjects]), actions.batch_notifications():
        followed_subjects = [ref for ref in subjects if queries.followers(ref.id)]
        titles = queries.titles(followed_subjects)
        interested_ids = interested_parties.find_by_subject(followed_subjects)
        reached = milestones.find_milestones(notice.kind, followed_subjects)
        for ref in followed_subjects:
            if ref.id not in reached:
                message = build_message(ON_NOTICE, title=titles[ref.id])
            elif notice.kind in milestones.FOLLOWED_NOTICES:
                message = milestones.describe_milestone(
                    reached[ref.id], titles[ref.id], notice.ends_at or now
                )
            else:
                continue
            actions.send_to_followers(ref, message, now, told=interested_ids.get(ref.id, ()))


def notify_of_transition(proposal: Any, act: str, now: datetime) -> None:
    """Notify a proposal's followers of an unusual transition, except its author, who is notified separately."""
    if act in milestones.ROUTINE_TRANSITIONS:
        return
    actions.send_to_followers(
        proposal.ref, build_message(MOVED, title=proposal.title), now, told=[proposal.author_id]
    )


def render_follow_button(proposal: Any, actor: Actor | None) -> str:
    if actor is None or actor.person_id is None or not proposal.is_public:
        return Markup()
    following = queries.follows(actor.id, proposal.id)
    return Markup(  # nosec B704 - a template of ours, escaped there
        render_template("community/follow.html", kind="proposal", code=proposal.code, following=following)
    )


def select_unread_count(person_id: Any) -> Any:
    """Return the SELECT that adds the number of subjects with unread notifications to the sign-in query."""
    unread_count = select(func.count(queries.select_topic().distinct())).where(
        Notification.person_id == person_id, Notification.read_at.is_(None)
    )
    return select(literal(UNREAD), unread_count.scalar_subquery(), literal(""), literal(0))


def delete_notifications(person_id: int) -> None:
    """Delete a person's notifications, except those that a dispute is about."""
    is_disputed = Notification.id.in_(select(Dispute.letter_id).where(Dispute.letter_id.is_not(None)))
    db.session.execute(delete(Notification).where(Notification.person_id == person_id, ~is_disputed))


BINDINGS = (
    people_hookspecs.person_erased.bind(delete_notifications),
    people_hookspecs.inbox_unreachable.bind(ask_in_person),
    hookspecs.load_disputed_record.bind("account", kinds.Account),
    hookspecs.load_disputed_record.bind("ballot", kinds.Ballot),
    hookspecs.load_disputed_record.bind("flat", kinds.Flat),
    hookspecs.load_disputed_record.bind("role", kinds.EndedRole),
    hookspecs.load_disputed_record.bind("roll", kinds.Removal),
    hookspecs.load_disputed_record.bind("seat", kinds.EndedSeat),
    next_step_hookspecs.list_next_steps.bind("disputes", dispute_steps.list_steps),
    people_hookspecs.resident_corrected.bind(notify_of_roll_correction),
    people_hookspecs.notify_people.bind(actions.send_notification),
    people_hookspecs.extend_sign_in_query.bind(select_unread_count),
)
