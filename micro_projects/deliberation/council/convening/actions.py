"""Commands to convene and cancel a council session, build its agenda and notify those concerned."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail import interested_parties
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.places.models import Place
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db import bulk
from micro_projects.deliberation.council import notifications, refusals
from micro_projects.deliberation.council.committee import limits as committee_limits
from micro_projects.deliberation.council.committee.queries import Committee
from micro_projects.deliberation.council.convening import rules as convening_rules
from micro_projects.deliberation.council.convening import upcoming_motions
from micro_projects.deliberation.council.live import state_updates
from micro_projects.deliberation.council.live.state_updates import in_session
from micro_projects.deliberation.council.observers import queries as observer_queries
from micro_projects.deliberation.council.recusals.actions import find_all_recusals
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.deliberation.council.sessions import petition_queries, queries, rules
from micro_projects.deliberation.council.sessions.actions import AS_TYPED, TOPIC, new_item, url
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.deliberation.council.sessions.previews import build_notice_page
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import days_ahead
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.kernel.subject import Subject
from micro_projects.proposals.proposal import notifications as proposal_notifications
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web import slips
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import AgendaDue, Sentence, build_message
from micro_projects.web.preview import show_page

CALLED = N_("居民议事会会议%(session)s定于%(at)s在%(venue)s召开，议程共%(items)d项，居民可以旁听。")
CANCELLED = N_("居民议事会会议%(session)s取消：%(reason)s")
NOT_READY = N_(
    "有%(count)d项议题的公示在会议召开时尚未生效，不列入本次会议；如需一并审议，请将会议改至%(at)s以后。"
)
APPEAL = "proposal.readmit"


class DueMotion(NamedTuple):
    """Something that awaits a council motion, with that motion's purpose."""

    purpose: str
    due: AgendaDue

    @property
    def key(self) -> str:
        """The identifier of this entry in form fields."""
        return convening_rules.key_of(self.purpose, self.due.code)

    def is_ready_by(self, starts_at: datetime) -> bool:
        """Return whether any notice that the motion waits for can have cleared by `starts_at`."""
        return self.due.earliest is None or self.due.earliest <= starts_at


def undecided(place_id: int, now: datetime) -> list[DueMotion]:
    """Collect what awaits the council by hook, including simplified motions that only await a notice."""
    due_now = [
        DueMotion(purpose, due)
        for purpose in cycle_hookspecs.list_due_motions.kinds()
        for due in cycle_hookspecs.list_due_motions(purpose, place_id, now)
    ]
    due_keys = {motion.key for motion in due_now}
    upcoming = (DueMotion(*pair) for pair in upcoming_motions.list_upcoming_motions(place_id))
    return due_now + [motion for motion in upcoming if motion.key not in due_keys]


def due_motions(place_id: int, now: datetime) -> list[DueMotion]:
    """Return what awaits a council decision and is neither on a live agenda nor referred to the sub-district."""
    on_agenda = queries.on_live_agendas(place_id, now)
    return [
        motion
        for motion in undecided(place_id, now)
        if (motion.purpose, motion.due.subject.id) not in on_agenda
    ]


def convene(
    by: Actor,
    place: Place,
    starts_at: datetime,
    venue: str,
    now: datetime,
    *,
    online: str = "",
    topics: Iterable[str] = (),
    third: bool = False,
    committee: bool = False,
    order: Mapping[str, int] | None = None,
    left_out: Mapping[str, str] | None = None,
) -> CouncilSession:
    """Create and return a council session with its agenda, publish the notice and notify the members.

    `order` (position) and `left_out` (reason) are keyed by `rules.key_of`. `third` is an officer's attempt after
    two sessions without quorum; `committee` convenes the standing committee instead. Raises `Refused` if the notice
    is too short or the agenda is empty.
    """
    permit(by, "session.convene", place.id, place.path)
    board = (
        committee_limits.require_committee(place, starts_at.astimezone(ZONE).date()) if committee else None
    )
    petitions = [] if board else petition_queries.unmet(place.id)
    form = "committee" if board else "council"
    _require_may_convene(
        by, place, form, third=third, overdue=any(petition.overdue_at for petition in petitions)
    )
    ruleset = cycle_queries.ruleset_of(place.id)
    require(
        rules.called_in_time(now, starts_at, ruleset.convene_days),
        refusals.TOO_LATE_TO_CALL if starts_at > now else refusals.ALREADY_HELD,
        days=ruleset.convene_days,
        earliest=days_ahead(now, ruleset.convene_days),
    )
    due, omitted = _split_agenda(waiting(place.id, board, now), order or {}, left_out or {})
    all_topics = [petition.topic_told for petition in petitions] + [topic for topic in topics if topic]
    too_early = [
        motion.due.earliest for motion in due if motion.due.earliest and not motion.is_ready_by(starts_at)
    ]
    due = [motion for motion in due if motion.is_ready_by(starts_at)]
    require(
        due or all_topics or not too_early,
        upcoming_motions.BEFORE_NOTICE,
        starts=min(too_early, default=None),
    )
    require(due or all_topics, refusals.EMPTY_AGENDA)
    if too_early:
        slips.warn(build_message(NOT_READY, count=len(too_early), at={"moment": max(too_early).isoformat()}))
    session = create_session(
        by,
        place,
        ruleset,
        due,
        now,
        kind="third" if third else "ordinary",
        form=form,
        committee_id=board.row.id if board else None,
        starts_at=starts_at,
        venue=venue,
        online=online,
    )
    items = add_items(session, due, all_topics, now)
    for requirement in petitions:
        requirement.session_id = session.id
        if requirement.state == "reached":
            audit_trail.apply_transition(
                requirement, rules.REQUIREMENT, "meet", by=by, at=now, session=session.code
            )
    audit_trail.write_audit_entry(by, "session.convene", session.ref, now, items=len(items), third=third)
    find_all_recusals(session, items, now)
    _announce_session(session, items, [(motion, (left_out or {})[motion.key]) for motion in omitted], now)
    state_updates.publish_called(session, items, now)
    return session


def create_session(
    by: Actor, place: Place, ruleset: Ruleset, due: Sequence[DueMotion], now: datetime, **columns: Any
) -> CouncilSession:
    """Insert and return the session row, with the next code of the year and a copy of the cycle's meeting rules.

    The session belongs to the newest open cycle with an item on its agenda, or else to the current cycle.
    """
    year = columns["starts_at"].astimezone(ZONE).year
    code = f"{place.code}-{year}-S{queries.next_number(place.code, year):02d}"
    open_cycles = [
        candidate
        for candidate in cycle_queries.of_subjects([motion.due.subject.id for motion in due]).values()
        if candidate.state == "open"
    ]
    cycle = (
        max(open_cycles, key=lambda candidate: candidate.ordinal)
        if open_cycles
        else cycle_queries.current(place.id)
    )
    subject = audit_trail.new_subject("session", code, place.id, place.path, cycle.id if cycle else None)
    session = CouncilSession(
        id=subject.id,
        subject=subject,
        **columns,
        quorum=ruleset.quorum,
        majority=ruleset.majority,
        minutes_days=ruleset.minutes_days,
        recall_minutes=ruleset.recall_minutes,
        speech_seconds=ruleset.speech_seconds,
        observers=ruleset.observers,
        convened_by=by.id,
        convened_at=now,
        without_quorum=False,
        cancelled_reason="",
        state=rules.SESSION.start,
        state_since=now,
    )
    db.session.add(session)
    db.session.flush()
    return session


def may_convene(by: Actor, place: Place, form: str) -> bool:
    """Return whether `by` may call a session of this form now, be it only a third attempt."""
    may_step_in = form == "council" and by.holds(frozenset({"officer"}), place.path)
    overdue = may_step_in and any(petition.overdue_at for petition in petition_queries.unmet(place.id))
    for third in (False, True):
        with suppress(Refused):
            _require_may_convene(by, place, form, third=third, overdue=overdue)
            return True
    return False


def _require_may_convene(by: Actor, place: Place, form: str, *, third: bool, overdue: bool) -> None:
    """The moderator convenes, or an officer when overdue; only an officer may call a third session."""
    moderator = by.holds(frozenset({"moderator"}), place.path)
    officer = by.holds(frozenset({"officer"}), place.path)
    if third:
        require(officer, refusals.THIRD_IS_OFFICERS)
        require(rules.may_call_third(queries.without_quorum(place.id, form)), refusals.NOT_THIRD)
    else:
        require(moderator or (officer and overdue), refusals.ORDINARY_IS_MODERATORS)


def waiting(place_id: int, board: Committee | None, now: datetime) -> list[DueMotion]:
    """Return the due motions not yet on an agenda; given a committee `board`, only those within its mandate."""
    waiting = due_motions(place_id, now)
    if board is None:
        return waiting
    in_mandate = committee_limits.within(
        board, [(motion.purpose, motion.due.subject.id) for motion in waiting]
    )
    return [motion for motion, is_allowed in zip(waiting, in_mandate, strict=True) if is_allowed]


def _split_agenda(
    due: Sequence[DueMotion], order: Mapping[str, int], left_out: Mapping[str, str]
) -> tuple[list[DueMotion], list[DueMotion]]:
    """Split the due motions into (those on the agenda, in order; those left out)."""
    included, omitted = convening_rules.order_agenda(
        [(motion.purpose, motion.due.code) for motion in due], order, left_out
    )
    return [due[index] for index in included], [due[index] for index in omitted]


def add_items(
    session: CouncilSession, due: Sequence[DueMotion], topics: Sequence[str], now: datetime, after: int = 0
) -> list[AgendaItem]:
    """Append motions and free topics to the agenda.

    Number the items from `after` + 1, record their papers' hashes and notify the authors.
    """
    purposes = [(motion.purpose, motion.due.subject.id) for motion in due] + [
        (rules.FREE, None) for _ in topics
    ]
    committee_limits.require_within(session, purposes)
    urls = _load_subject_urls(due)
    items = [
        new_item(
            session,
            number,
            now,
            motion.purpose,
            motion.due.title,
            motion.due.text,
            motion.due,
            url=urls.get(motion.due.subject, ""),
        )
        for number, motion in enumerate(due, after + 1)
    ]
    items += [
        new_item(
            session,
            number,
            now,
            rules.FREE,
            title=build_message(TOPIC, topic=topic),
            text=build_message(AS_TYPED, text=topic),
        )
        for number, topic in enumerate(topics, after + len(items) + 1)
    ]
    for item, key in zip(items, bulk.reserve_ids(AgendaItem, len(items)), strict=True):
        item.id = key  # without ids, SQLite inserts the rows one at a time
    db.session.add_all(items)
    db.session.flush()
    db.session.scalars(select(AgendaItem).filter_by(session_id=session.id)).all()  # loads their corrections
    if session.announced_on is None:  # otherwise it is over, and nobody can still attend
        _notify_authors(session, due, now)
        pass_on_to_appellants(session, items, notifications.TELL_OF_SESSION, now)
    return items


def _notify_authors(session: CouncilSession, due: Sequence[DueMotion], now: datetime) -> None:
    """Notify the authors of proposals on the agenda, who may attend and speak."""
    authors = interested_parties.in_any(
        motion.due.subject for motion in due if motion.due.subject.kind == "proposal"
    )
    starts = {"moment": session.starts_at.isoformat()}
    message = Sentence(
        notifications.ON_AGENDA, {"session": session.code, "at": starts, "venue": session.venue}
    )
    inbox.send_notification(sorted(authors), message, url(session), now)


def pass_on_to_appellants(
    session: CouncilSession, items: Sequence[AgendaItem], msgid: str, now: datetime
) -> None:
    """Ask community workers to relay `msgid` to appellants on the agenda whom notifications cannot reach."""
    if ids := [item.subject_id for item in items if item.purpose == APPEAL]:
        appealed = db.session.scalars(select(Proposal).where(Proposal.id.in_(ids))).all()
        proposal_notifications.pass_on(appealed, msgid, now, at=session.starts_at, venue=session.venue)


def _load_subject_urls(due: Sequence[DueMotion]) -> dict[Subject, str]:
    urls: dict[Subject, str] = {}
    for kind in sorted({motion.due.subject.kind for motion in due}):
        if inbox_hookspecs.describe_subjects.is_implemented(kind):
            ids = [motion.due.subject.id for motion in due if motion.due.subject.kind == kind]
            urls |= {
                Subject(kind, id_): description.url
                for id_, description in inbox_hookspecs.describe_subjects(kind, ids).items()
            }
    return urls


def agenda_facts(items: Sequence[AgendaItem]) -> list[dict[str, object]]:
    return [
        {
            "code": item.subject_code,
            "number": item.number,
            "papers": item.paper_hash.hex() if item.paper_hash else None,
            "purpose": item.purpose,
            "text": mark_user_text(item.text_zh),
        }
        for item in items
    ]


def _announce_session(
    session: CouncilSession,
    items: Sequence[AgendaItem],
    omitted: Sequence[tuple[DueMotion, str]],
    now: datetime,
) -> None:
    members = member_queries.members_of(session)
    starts = {"moment": session.starts_at.isoformat()}
    inbox.send_notification(
        (member.person_id for member in members),
        Sentence(notifications.CALLED, {"session": session.code, "at": starts, "venue": session.venue}),
        url(session),
        now,
    )
    disclose_about(
        session,
        "session.called",
        Sentence(
            CALLED, {"session": session.code, "at": starts, "venue": session.venue, "items": len(items)}
        ),
        now,
        called_facts(session, items, len(members), omitted),
    )
    left_out = [(motion.due.title, reason) for motion, reason in omitted]
    show_page("session.called", lambda: build_notice_page(session, items, left_out))


def called_facts(
    session: CouncilSession,
    items: Sequence[AgendaItem],
    members: int,
    out: Sequence[tuple[DueMotion, str]] = (),
) -> dict[str, object]:
    """Return the facts for a session notice in the public log: time, venue, agenda and items left out."""
    return {
        "agenda": agenda_facts(items),
        "kind": session.kind,
        "left_out": [
            {"code": motion.due.code, "purpose": motion.purpose, "reason": mark_user_text(reason)}
            for motion, reason in out
        ],
        "members": members,
        "observers": session.observers,
        "online": session.online,
        "starts_at": session.starts_at.isoformat(),
        "venue": session.venue,
    }


def list_people_to_notify(session: CouncilSession) -> list[int]:
    """Return the person ids to notify about a session: members, observers and authors of proposals on the agenda."""
    query = select(AgendaItem.subject_id).where(
        AgendaItem.session_id == session.id, AgendaItem.subject_kind == "proposal"
    )
    proposals = [
        Subject("proposal", proposal_id)
        for proposal_id in db.session.scalars(query)
        if proposal_id is not None
    ]
    people = [member.person_id for member in member_queries.members_of(session)]
    people += [observer.row.person_id for observer in observer_queries.observers(session)]
    return list(dict.fromkeys([*people, *sorted(interested_parties.in_any(proposals))]))


def cancel(by: Actor, session: CouncilSession, reason: str, now: datetime) -> None:
    """Cancel a session before its start time, publish the reason and notify those concerned."""
    permit(by, "session.cancel", session.place_id, session.path)
    require(reason, refusals.EMPTY_REASON)
    require(now < session.starts_at, refusals.ALREADY_STARTED)
    call_off(by, session, reason, now)


@in_session
def call_off(by: Actor, session: CouncilSession, reason: str, now: datetime) -> None:
    """Cancel a session, publish the reason and notify those concerned. The caller must check the permission."""
    session.cancelled_reason = reason
    audit_trail.apply_transition(session, rules.SESSION, "cancel", by=by, at=now)
    facts = {"session": session.code, "reason": reason}
    inbox.send_notification(
        list_people_to_notify(session),
        build_message(notifications.CANCELLED, **facts, instead=True),
        url(session),
        now,
        at_once=True,
    )
    items = db.session.scalars(select(AgendaItem).filter_by(session_id=session.id, state="waiting")).all()
    pass_on_to_appellants(session, items, notifications.TELL_OF_CANCELLING, now)
    disclose_about(
        session,
        "session.cancelled",
        build_message(CANCELLED, **facts),
        now,
        {"reason": mark_user_text(reason)},
    )
