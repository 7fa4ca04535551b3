"""Commands for a forum's lifecycle: announce, cancel, open and conclude. Forums have no quorum, motions or votes."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.forums import log_facts, notifications, queries, refusals, rules
from micro_projects.deliberation.forums.models import Forum, ForumPart, ForumParticipant
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.clock import days_ahead
from micro_projects.kernel.refusal import N_, require
from micro_projects.proposals.proposal import endings
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.rules import GONE, IS_GONE
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

CALLED = N_("协商会%(forum)s定于%(at)s在%(venue)s举行，参加办法和谁负责反馈一并公开。")
HELD = N_("协商会%(forum)s已经举行，到场%(came)d人，提出意见%(points)d条，%(until)s前公开反馈。")
CANCELLED = N_("协商会%(forum)s取消：%(reason)s")
NOT_HELD = "到期没有登记开始"  # zh only


@dataclass(frozen=True, slots=True)
class Plan:
    form: str
    topic: str
    starts_at: datetime
    venue: str
    method: str
    chosen: str
    places: int
    responsible: str
    parts: Sequence[tuple[str, str]]
    """(role, name) of each organiser; roles are keys of `rules.PARTS`."""
    online: str = ""
    about: str = ""
    """Code of the proposal that the forum is about, if any."""
    invited: Sequence[tuple[str, str]] = ()
    """(name, reason for inviting) of each invitee."""
    dimensions: Sequence[str] = ()


def url(forum: Forum) -> str:
    return f"/forums/{forum.code}"


def call(by: Actor, place: Place, plan: Plan, now: datetime) -> Forum:
    """Create and publish a forum, notifying the authors of the proposal that it concerns."""
    permit(by, "forum.call", place.id, place.path)
    ruleset = cycle_queries.ruleset_of(place.id)
    _require_valid_plan(plan, now, ruleset)
    proposal = queries.proposal_of(place.id, plan.about) if plan.about else None
    require(proposal is not None or not plan.about, refusals.NO_SUBJECT, code=plan.about)
    require(proposal is None or proposal.state not in GONE, IS_GONE)
    forum = create_forum(by, place, plan, proposal, now)
    starts = {"moment": forum.starts_at.isoformat()}
    _notify_authors(forum, Sentence(notifications.ABOUT_YOURS, {"at": starts, "venue": forum.venue}), now)
    sentence = Sentence(CALLED, {"forum": forum.code, "at": starts, "venue": forum.venue})
    disclose_call(forum, sentence, now, about=plan.about, hosts=plan.parts, guests=plan.invited)
    return forum


def create_forum(by: Actor, place: Place, plan: Plan, proposal: Proposal | None, now: datetime) -> Forum:
    """Store a forum with its organisers and guests. The caller checks the permission and the plan."""
    own_cycle = open_cycle_of(proposal)
    cycle = own_cycle or cycle_queries.current(place.id)
    year = plan.starts_at.astimezone(ZONE).year
    code = f"{place.code}-{year}-T{queries.next_number(place.code, year):02d}"
    subject = audit_trail.new_subject(Forum.KIND, code, place.id, place.path, cycle.id if cycle else None)
    by_draw = plan.chosen == "lot"
    forum = Forum(
        id=subject.id,
        subject=subject,
        form=plan.form,
        topic=plan.topic,
        about_id=proposal.id if proposal else None,
        starts_at=plan.starts_at,
        venue=plan.venue,
        online=plan.online,
        method=plan.method,
        chosen=plan.chosen,
        places=len(plan.invited) if plan.chosen == "invited" else plan.places,
        dimensions=" ".join(
            dimension for dimension in rules.DIMENSIONS if by_draw and dimension in plan.dimensions
        ),
        responsible=plan.responsible,
        feedback_days=(own_cycle.pack if own_cycle else cycle_queries.ruleset_of(place.id)).feedback_days,
        called_by=by.id,
        called_at=now,
        cancelled_reason="",
        state=rules.FORUM.start,
        state_since=now,
    )
    db.session.add(forum)
    db.session.flush()
    db.session.add_all(ForumPart(forum_id=forum.id, part=part, name=name) for part, name in plan.parts)
    invited = [
        new_participant(forum, now, name=name, why=reason, by=by, flush=False)
        for name, reason in plan.invited
    ]
    audit_trail.transition_all(invited, rules.PARTICIPANT, "take", by=by, at=now, forum=code)
    audit_trail.write_audit_entry(by, "forum.call", forum.ref, now, form=plan.form, chosen=plan.chosen)
    return forum


def open_cycle_of(about: Proposal | None) -> Cycle | None:
    """Return the proposal's cycle if it is open, otherwise None. A forum on the proposal belongs to that cycle."""
    own_cycle = cycle_queries.by_id(about.cycle_id) if about and about.cycle_id else None
    return own_cycle if own_cycle and own_cycle.state == "open" else None


def _require_valid_plan(plan: Plan, now: datetime, ruleset: Ruleset) -> None:
    """Raise `Refused` unless the forum plan is complete, consistent and gives enough advance notice."""
    valid_choices = (
        plan.form in rules.FORMS,
        plan.chosen in rules.CHOSEN,
        plan.responsible in rules.RESPONSIBLE,
        all(part in rules.PARTS for part, _ in plan.parts),
    )
    require(all(valid_choices), refusals.UNKNOWN)
    require(
        rules.called_in_time(now, plan.starts_at, ruleset.convene_days),
        refusals.TOO_LATE,
        days=ruleset.convene_days,
        earliest=days_ahead(now, ruleset.convene_days),
    )
    require(any(part == "moderator" and name for part, name in plan.parts), refusals.NO_MODERATOR)
    require(any(part == "notes" and name for part, name in plan.parts), refusals.NO_MODERATOR)
    if plan.chosen == "invited":
        require(
            plan.invited and all(guest and reason for guest, reason in plan.invited), refusals.NOBODY_INVITED
        )
        require(len(plan.invited) <= rules.MOST_PLACES, refusals.NO_PLACES)
    else:
        require(not plan.invited, refusals.NOT_BY_INVITATION)
        require(1 <= plan.places <= rules.MOST_PLACES, refusals.NO_PLACES)


def new_participant(
    forum: Forum,
    now: datetime,
    *,
    person_id: int | None = None,
    name: str = "",
    why: str = "",
    code: str = "",
    reply_until: datetime | None = None,
    by: Actor | None = None,
    flush: bool = True,
) -> ForumParticipant:
    """Add an unconfirmed resident (`person_id`) or guest (`name`); `flush=False` batches inserts."""
    row = ForumParticipant(
        forum_id=forum.id,
        person_id=person_id,
        name=name,
        why=why,
        code=code,
        at=now,
        reply_until=reply_until,
        entered_by=by.person_id if by else None,
        state=rules.PARTICIPANT.start,
        state_since=now,
    )
    db.session.add(row)
    if flush:
        db.session.flush()
    return row


def _notify_authors(forum: Forum, message: Sentence, now: datetime, *, at_once: bool = False) -> None:
    """Notify the people interested in the proposal that the forum is about, if there is one."""
    if forum.about_id is not None and audit_trail_hookspecs.find_interested_people.is_implemented("proposal"):
        authors = sorted(audit_trail_hookspecs.find_interested_people("proposal", forum.about_id))
        inbox.send_notification(authors, message, url(forum), now, at_once=at_once)


def disclose_call(
    forum: Forum,
    sentence: Sentence,
    now: datetime,
    *,
    about: str | None,
    hosts: Iterable[tuple[str, str]],
    guests: Iterable[tuple[str, str]],
) -> None:
    """Publish a forum's time, venue and people."""
    facts: dict[str, Any] = {
        "about": about or None,
        "balanced_by": forum.dimensions.split(),
        "feedback_days": forum.feedback_days,
        "forum": forum.code,
        "forum_form": forum.form,
        "online": forum.online,
        "responsible": forum.responsible,
        "starts_at": forum.starts_at.isoformat(),
        "topic": forum.topic,
        "venue": forum.venue,
        **log_facts.build_announcement_facts(hosts, guests),
    }
    if forum.was_announced:
        facts |= {"chosen_by": forum.chosen, "places": forum.places, "procedure": forum.method}
    disclose_of(forum, "forum.called", sentence, now, facts)


def cancel(by: Actor, forum: Forum, reason: str, now: datetime) -> None:
    """Cancel a forum before its start time, publish the reason and notify participants and the proposal's authors."""
    permit(by, "forum.cancel", forum.place_id, forum.path)
    require(reason, refusals.EMPTY_WHY)
    require(now < forum.starts_at, refusals.STARTED)
    _cancel_forum(by, forum, "cancel", reason, now)


def cancel_forums_of_ended(proposals: Sequence[Proposal], act: str, by: Actor, now: datetime) -> None:
    """Cancel the coming forums about proposals that have ended, and tell whoever called them."""
    reasons = endings.find_ending_reasons(proposals)
    for forum in queries.list_unopened(list(reasons)) if reasons else ():
        assert forum.about_id is not None
        reason = reasons[forum.about_id]
        _cancel_forum(CLOCK_ACTOR, forum, "drop", reason, now)
        # Only the caller can reach the guests, who have no inbox.
        message = build_message(notifications.TELL_GUESTS, forum=forum.code, reason=build_message(reason))
        inbox.send_notification([forum.called_by], message, url(forum), now, at_once=True)


def _cancel_forum(by: Actor, forum: Forum, act: str, reason: str, now: datetime) -> None:
    forum.cancelled_reason = reason
    audit_trail.apply_transition(forum, rules.FORUM, act, by=by, at=now)
    is_upcoming = now < forum.starts_at
    quoted = endings.quote_reason(reason)
    tell_participants(
        forum, build_message(notifications.CANCELLED, reason=quoted, instead=True), now, at_once=is_upcoming
    )
    _notify_authors(
        forum,
        build_message(notifications.YOURS_CANCELLED, reason=quoted, instead=True),
        now,
        at_once=is_upcoming,
    )
    sentence = build_message(CANCELLED, forum=forum.code, reason=quoted)
    disclose_of(
        forum, "forum.cancelled", sentence, now, {"forum": forum.code, "reason": mark_user_text(reason)}
    )


def open_forum(by: Actor, forum: Forum, now: datetime) -> None:
    """Open a forum. Raises `Refused` if it is too early, or its participants have yet to be drawn at random."""
    permit(by, "forum.open", forum.place_id, forum.path)
    require(rules.may_open(now, forum.starts_at), refusals.TOO_EARLY, starts=forum.starts_at)
    require(forum.chosen != "lot" or forum.drawn_at is not None, refusals.NOT_DRAWN)
    audit_trail.apply_transition(forum, rules.FORUM, "open", by=by, at=now)


def hold(by: Actor, forum: Forum, now: datetime) -> None:
    """Conclude an open forum, publish the points raised and start the deadline for feedback."""
    permit(by, "forum.hold", forum.place_id, forum.path)
    require(forum.state == "open", refusals.NOT_OPEN)
    _conclude_forum(by, forum, now)


def _conclude_forum(by: Actor, forum: Forum, now: datetime) -> None:
    """Mark a forum as held, set the feedback deadline, notify the responsible role and publish the points raised."""
    until = place_queries.due_after(now, forum.feedback_days)
    forum.held_at = now
    forum.feedback_due_at = until
    audit_trail.apply_transition(forum, rules.FORUM, "hold", by=by, at=now)
    attendee_count = forum.stated_attendance or queries.count_attendees(queries.participants(forum.id))
    points = queries.points(forum.id)
    responsible = people_queries.holders(forum.path, now, [forum.responsible])
    inbox.send_notification(
        (holder.person_id for holder in responsible),
        build_message(notifications.OWE, until=until),
        url(forum),
        now,
    )
    disclose_of(
        forum,
        "forum.held",
        build_message(HELD, forum=forum.code, came=attendee_count, points=len(points), until=until),
        now,
        {
            "came": attendee_count,
            "due_at": until.isoformat(),
            "forum": forum.code,
            **(
                {"happened_on": str(forum.starts_at.astimezone(ZONE).date())}
                if forum.stated_attendance
                else {}
            ),
            "points_made": log_facts.build_point_facts(points),
            "responsible": forum.responsible,
        },
    )


def end_abandoned(by: Actor, forum: Forum, now: datetime) -> None:
    """Conclude a forum left open, or mark one never opened as not held; run by the scheduler a day after its start."""
    permit(by, "forum.forgotten", forum.place_id, forum.path)
    if forum.state == "open":
        _conclude_forum(by, forum, now)
    else:
        _cancel_forum(by, forum, "lapse", NOT_HELD, now)


def tell_participants(forum: Forum, told: Sentence, now: datetime, *, at_once: bool = False) -> None:
    rows = queries.participants(forum.id)
    people_ids: Iterable[int] = {
        participant.row.person_id
        for participant in rows
        if participant.row.person_id is not None and participant.row.state != "out"
    }
    inbox.send_notification(sorted(people_ids), told, url(forum), now, at_once=at_once)


def disclose_of(forum: Forum, kind: str, sentence: Sentence, now: datetime, facts: Mapping[str, Any]) -> None:
    disclose_about(
        forum,
        kind,
        sentence,
        at=now,
        facts=facts,
    )
