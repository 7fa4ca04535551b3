"""Commands for forum participation: sign up, confirm, reply to an invitation, leave and check in."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import directory
from micro_projects.deliberation.forums import actions, draw_actions, notifications, queries, refusals, rules
from micro_projects.deliberation.forums.models import Forum, ForumParticipant
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import NOT_ON_ROLL, permit
from micro_projects.web.i18n.messages import build_message


def sign_up(by: Actor, forum: Forum, why: str, now: datetime, *, entry_code: str = "") -> ForumParticipant:
    """Sign a resident up for a forum and return the participant row.

    An ``open`` forum grants the place at once; an ``affected`` one needs `why` and staff confirmation. A community
    worker passes the resident's name or roll code as `entry_code`.
    """
    permit(by, "forum.sign_up", forum.place_id, forum.path)
    require(forum.chosen in ("open", "affected"), refusals.NOT_BY_SIGN_UP)
    require(forum.state in ("called", "open"), refusals.CLOSED)
    person = _get_participant_person_id(by, forum, entry_code)
    require(queries.of_person(forum.id, person) is None, refusals.ALREADY)
    require(queries.taking_part(forum.id) < forum.places, refusals.FULL)
    require(forum.chosen == "open" or why, refusals.EMPTY_WHY)
    row = actions.new_participant(forum, now, person_id=person, why=why, by=by)
    behalf = person if person != by.id else None
    audit_trail.write_audit_entry(by, "forum.sign_up", forum.ref, now, on_behalf_of=behalf)
    if forum.chosen == "open":
        audit_trail.apply_transition(
            row, rules.PARTICIPANT, "take", by=by, at=now, on_behalf_of=behalf, forum=forum.code
        )
    return row


def confirm(by: Actor, forum: Forum, row: ForumParticipant, choice: str, now: datetime) -> None:
    """Accept (``take``) or reject (``decline``) a sign-up from someone who says they are affected, and notify them."""
    permit(by, "forum.confirm", forum.place_id, forum.path)
    require(forum.chosen == "affected" and forum.state in ("called", "open"), refusals.CLOSED)
    require(choice in ("take", "decline"), refusals.UNKNOWN)
    require(choice == "decline" or queries.taking_part(forum.id) < forum.places, refusals.FULL)
    audit_trail.apply_transition(row, rules.PARTICIPANT, choice, by=by, at=now, forum=forum.code)
    message = build_message(notifications.CONFIRMED if choice == "take" else notifications.NOT_CONFIRMED)
    inbox.send_notification([row.person_id], message, actions.url(forum), now, at_once=True)


def lineup_for(by: Actor, forum: Forum) -> draw_actions.Lineup | None:
    """Preload the draw before the write lock; None unless `by` could trigger an invitee's replacement."""
    if forum.state != "drawing":
        return None
    may_decline = (
        by.holds(frozenset({"worker"}), forum.path) or queries.of_person(forum.id, by.id) is not None
    )
    return draw_actions.lineup(forum) if may_decline else None


def reply(
    by: Actor,
    forum: Forum,
    choice: str,
    now: datetime,
    *,
    entry_code: str = "",
    participant_id: int = 0,
    ahead: draw_actions.Lineup | None = None,
) -> None:
    """Accept (``take``) or ``decline`` a drawn invitation, or leave a forum. A drawn place is refilled in draw
    order.

    A community worker acts for a resident by `entry_code`, or by `participant_id` to withdraw one who has left the
    roll.
    """
    permit(by, "forum.reply", forum.place_id, forum.path)
    require(forum.state in queries.COMING, refusals.CLOSED)
    leaves = choice == "decline" and not entry_code
    person = (
        _get_leaving_person_id(by, forum, participant_id)
        if leaves
        else _get_participant_person_id(by, forum, entry_code)
    )
    row = require_found(queries.of_person(forum.id, person), refusals.NOT_TAKING_PART)
    behalf = person if person != by.id else None
    if choice == "take":
        require(forum.chosen == "lot", refusals.NOT_LOT)
        audit_trail.apply_transition(
            row, rules.PARTICIPANT, "take", by=by, at=now, on_behalf_of=behalf, forum=forum.code
        )
        return
    require(choice == "decline", refusals.UNKNOWN)
    act = "decline" if row.state == "asked" else "leave"
    audit_trail.apply_transition(
        row, rules.PARTICIPANT, act, by=by, at=now, on_behalf_of=behalf, forum=forum.code
    )
    if forum.chosen == "lot" and forum.state == "drawing" and now < forum.starts_at:
        draw_actions.replace(by, forum, row, act, now, ahead)


def drop_unresponsive(
    by: Actor, row: ForumParticipant, now: datetime, ahead: draw_actions.Lineup | None = None
) -> None:
    """Drop a drawn invitee who did not reply in time and invite the next; run by the scheduler."""
    forum = db.session.get_one(Forum, row.forum_id)
    permit(by, "forum.silent", forum.place_id, forum.path)
    audit_trail.apply_transition(row, rules.PARTICIPANT, "pass", by=by, at=now, forum=forum.code)
    draw_actions.replace(by, forum, row, "pass", now, ahead)


def check_in(by: Actor, forum: Forum, row: ForumParticipant, now: datetime) -> None:
    """Record a participant's arrival at an open forum. For a drawn invitee, arriving counts as accepting."""
    permit(by, "forum.check_in", forum.place_id, forum.path)
    require(forum.state == "open", refusals.NOT_OPEN)
    require(row.state != "out", refusals.NOT_TAKING_PART)
    require(row.came_at is None, refusals.CAME_ALREADY)
    if row.state == "asked":
        require(forum.chosen == "lot", refusals.NOT_TAKING_PART)
        audit_trail.apply_transition(row, rules.PARTICIPANT, "take", by=by, at=now, forum=forum.code)
    row.came_at = now
    db.session.flush()
    audit_trail.write_audit_entry(by, "forum.check_in", forum.ref, now, participant=row.id)


def _get_leaving_person_id(by: Actor, forum: Forum, participant_id: int) -> int:
    """Return `by`, or the given participant when a community worker acts for them."""
    if not participant_id:
        return by.id
    require(by.holds(frozenset({"worker"}), forum.path), refusals.NOT_MINE)
    row = require_found(queries.participant(forum.id, participant_id), refusals.NOT_TAKING_PART)
    return require_found(row.person_id if row.state != "out" else None, refusals.NOT_TAKING_PART)


def _get_participant_person_id(by: Actor, forum: Forum, entry_code: str) -> int:
    """Return `by`, who must be on the roll, or the resident whom a worker names by `entry_code`."""
    if entry_code:
        require(by.holds(frozenset({"worker"}), forum.path), refusals.NOT_MINE)
        return directory.get_typed_entry(by, forum.place_id, entry_code).person_id
    require(by.roll_entry(forum.place_id) is not None, NOT_ON_ROLL)
    return by.id
