"""Commands to record the points raised at a forum and to publish the responsible role's feedback on each."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.deliberation.forums import actions, log_facts, notifications, queries, refusals, rules
from micro_projects.deliberation.forums.models import Forum, ForumPoint
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.disclosure.masks.cells import Record
from micro_projects.disclosure.masks.rules import has_placeholder
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

FEEDBACK = N_(
    "协商会%(forum)s的反馈：意见%(points)d条，采纳%(taken_up)d条，部分采纳%(partly)d条，没有采纳%(refused)d条，理由逐条公开。"
)
OVERDUE = N_("协商会%(forum)s的反馈应在%(until)s前公开，目前尚无反馈记录，由%(who)s负责。")
LONGEST_WHY = 400


def record_point(by: Actor, forum: Forum, text: str, voice: str, name: str, now: datetime) -> ForumPoint:
    """Record and return a point raised at an open forum. `voice` is the kind of speaker; `name` is optional."""
    permit(by, "forum.note", forum.place_id, forum.path)
    require(forum.state == "open", refusals.NOT_OPEN)
    require(text, refusals.NO_TEXT)
    require(voice in rules.VOICES, refusals.UNKNOWN)
    number = len(queries.points(forum.id)) + 1
    point = ForumPoint(
        forum_id=forum.id,
        number=number,
        text=text,
        voice=voice,
        name=name,
        at=now,
        entered_by=by.id,
        outcome=None,
        why="",
    )
    db.session.add(point)
    db.session.flush()
    audit_trail.write_audit_entry(by, "forum.note", forum.ref, now, point=number, voice=voice)
    return point


def feedback(by: Actor, forum: Forum, answers: Mapping[int, tuple[str, str]], now: datetime) -> None:
    """Publish the feedback on all of a forum's points and notify the participants.

    `answers` maps each point's number to (outcome, reason). Raises `Refused` if a point is unanswered or `by` does
    not hold the responsible role.
    """
    permit(by, "forum.feedback", forum.place_id, forum.path)
    role_label = rules.RESPONSIBLE[forum.responsible]
    require(
        by.holds(frozenset({forum.responsible}), forum.path),
        refusals.NOT_RESPONSIBLE,
        who=_translate_label(role_label),
    )
    rules.FORUM.target(forum.state, "answer")
    points = queries.points(forum.id)
    for point in points:
        outcome, reason = answers.get(point.number, ("", ""))
        require(outcome in rules.OUTCOMES and reason.strip(), refusals.UNANSWERED, number=point.number)
        require(len(reason) <= LONGEST_WHY, refusals.WHY_TOO_LONG, number=point.number, most=LONGEST_WHY)
        point.outcome = outcome
        point.why = reason.strip()
    db.session.flush()
    for point in points:
        if has_placeholder(point.text):  # a reply is hidden with its point, which it may repeat
            mask_actions.reapply(Record.of(point))
    forum.answered_at = now
    audit_trail.apply_transition(forum, rules.FORUM, "answer", by=by, at=now)
    counts = {
        outcome_code: sum(answered_point.outcome == outcome_code for answered_point in points)
        for outcome_code in rules.OUTCOMES
    }
    actions.tell_participants(forum, build_message(notifications.ANSWERED), now)
    actions.disclose_of(
        forum,
        "forum.feedback",
        build_message(
            FEEDBACK,
            forum=forum.code,
            points=len(points),
            taken_up=counts["taken_up"],
            partly=counts["partly"],
            refused=counts["not"],
        ),
        now,
        {
            "forum": forum.code,
            "points_answered": log_facts.build_feedback_facts(points),
            "responsible": forum.responsible,
        },
    )


def _translate_label(label: str) -> str:
    from flask_babel import gettext

    return str(gettext(label))


def overdue(by: Actor, forum: Forum, now: datetime) -> None:
    """Publish that a forum's feedback is overdue and notify the responsible role; run by the scheduler."""
    permit(by, "forum.overdue", forum.place_id, forum.path)
    assert forum.feedback_due_at is not None
    forum.overdue_at = now
    audit_trail.write_audit_entry(by, "forum.overdue", forum.ref, now, responsible=forum.responsible)
    holders = people_queries.holders(forum.path, now, [forum.responsible])
    inbox.send_notification(
        (holder.person_id for holder in holders),
        build_message(notifications.OVERDUE),
        actions.url(forum),
        now,
        at_once=True,
    )
    until = forum.feedback_due_at
    actions.disclose_of(
        forum,
        "forum.overdue",
        build_message(
            OVERDUE, forum=forum.code, until=until, who=build_message(rules.RESPONSIBLE[forum.responsible])
        ),
        now,
        {"due_at": until.isoformat(), "forum": forum.code, "responsible": forum.responsible},
    )
