"""The council's hook implementations and event listeners."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from flask_babel import gettext as _
from sqlalchemy import ColumnElement, exists, select

from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.audit_trail.models import IsSubject, SubjectRow
from micro_projects.community.files import hookspecs as file_hookspecs
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.places.models import Place
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.council import next_steps, proposal_page_section
from micro_projects.deliberation.council.committee import actions as committee_actions
from micro_projects.deliberation.council.committee import rules as committee_rules
from micro_projects.deliberation.council.disputes.approval_holds import check_vote_reversed, select_hold_ends
from micro_projects.deliberation.council.disputes.records import DisputedMeeting, DisputedPaperRecord
from micro_projects.deliberation.council.minutes import actions as minutes_actions
from micro_projects.deliberation.council.minutes import notice_facts
from micro_projects.deliberation.council.minutes.actions import LOT_PURPOSE
from micro_projects.deliberation.council.minutes.correctable import list_quoting_records, list_session_records
from micro_projects.deliberation.council.minutes.models import Minutes
from micro_projects.deliberation.council.motions import repeat_votes, vote_effects
from micro_projects.deliberation.council.motions.queries import select_with_office
from micro_projects.deliberation.council.paper_records.queries import may_open_scan
from micro_projects.deliberation.council.seats import next_steps as seat_next_steps
from micro_projects.deliberation.council.seats.correctable import list_seat_records
from micro_projects.deliberation.council.seats.renewal_actions import reinstate_after_dispute
from micro_projects.deliberation.council.sessions import actions, queries
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.council.summaries import next_steps as summary_next_steps
from micro_projects.deliberation.council.summaries.notifications import announce_discussion
from micro_projects.deliberation.discussion import hookspecs as discussion_hookspecs
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.subject import SubjectLink
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.web.context import now as door_now
from micro_projects.web.formatting import ZONE


def describe(ids: Sequence[int]) -> dict[int, SubjectLink]:
    rows = db.session.execute(select(SubjectRow.id, SubjectRow.code).where(SubjectRow.id.in_(ids)))
    return {row[0]: SubjectLink(_("议事会会议%(code)s", code=row[1]), f"/sessions/{row[1]}") for row in rows}


def committee_described(ids: Sequence[int]) -> dict[int, SubjectLink]:
    rows = db.session.execute(
        select(SubjectRow.id, SubjectRow.code, Place.code)
        .join(Place, Place.id == SubjectRow.place_id)
        .where(SubjectRow.id.in_(ids))
    )
    return {
        row[0]: SubjectLink(_("常务委员会%(code)s", code=row[1]), f"/c/{row[2]}/council/committee")
        for row in rows
    }


def interested(subject_id: int) -> set[int]:
    """Return an empty set: nobody has a personal interest in a session or committee itself."""
    return set()


def panel_members(place_id: int, now: datetime | None = None) -> list[int]:
    """Return the person ids of council members in office at `now` (default: the present), for drawing a panel."""
    today = (now or door_now()).astimezone(ZONE).date()
    return [member.person_id for member in queries.members(place_id, today)]


def being_voted_on(ids: Sequence[int]) -> bool:
    query = select(Motion.id).join(AgendaItem, AgendaItem.id == Motion.item_id)
    query = query.where(Motion.state == "voting", AgendaItem.subject_id.in_(ids))
    return db.session.scalar(query.limit(1)) is not None


def decided_in_office(subject_id: int, now: datetime) -> bool:
    """Return whether the sub-district decided a motion on the subject at the instant `now`."""
    query = select(Motion.id).join(AgendaItem, AgendaItem.id == Motion.item_id)
    query = query.where(AgendaItem.subject_id == subject_id, Motion.state.in_(("granted", "denied")))
    return db.session.scalar(query.where(Motion.state_since == now).limit(1)) is not None


def is_on_agenda(subject_id: int) -> bool:
    query = select(AgendaItem.id).join(CouncilSession, CouncilSession.id == AgendaItem.session_id)
    query = query.where(
        AgendaItem.subject_id == subject_id, CouncilSession.state.in_(("convened", "checking_in", "open"))
    )
    return db.session.scalar(query.limit(1)) is not None


def minuted_elsewhere(subject: IsSubject) -> bool:
    """Return whether the subject is on the agenda of an open session that belongs to a different cycle."""
    query = select(AgendaItem.id).join(CouncilSession, CouncilSession.id == AgendaItem.session_id)
    query = query.join(SubjectRow, SubjectRow.id == CouncilSession.id).where(
        AgendaItem.subject_id == subject.id,
        CouncilSession.state == "open",
        SubjectRow.cycle_id.is_distinct_from(subject.cycle_id),
    )
    return db.session.scalar(query.limit(1)) is not None


def objection_upheld(subject_id: int, notice: Any, outcome: str, by: Actor, now: datetime) -> None:
    """Void a session's results when a procedural objection to it is upheld, making its items due again."""
    if outcome == "procedure":
        vote_effects.void_session(by, subject_id, now)


def proposals_moved(proposals: Sequence[Any], act: str, by: Actor, now: datetime) -> None:
    """Void the council's decisions on `return`: an upheld objection sent these back to deliberation."""
    if act == "return":
        decisions_void(proposals, by, now)


def decisions_void(proposals: Sequence[Any], by: Actor, now: datetime) -> None:
    """Void the council's decisions on these proposals, without changing the proposals' state."""
    vote_effects.void_about_each(by, [proposal.id for proposal in proposals], now)


def is_draw_needed() -> ColumnElement[bool]:
    """A draw of signers is needed while it is the current draw of minutes not yet final."""
    return exists().where(
        Minutes.session_id == RandomDraw.subject_id,
        Minutes.lot_id == RandomDraw.id,
        Minutes.stood_at.is_(None),
    )


def _compose_minutes(session_id: int) -> str:
    return minutes_actions.text_of(db.session.get_one(Minutes, session_id), queries.suggestions(session_id))


BINDINGS = (
    disclosure_hookspecs.compose_minutes.bind(_compose_minutes),
    disclosure_hookspecs.list_correctable.bind("seat", list_seat_records),
    disclosure_hookspecs.list_correctable.bind("session", list_session_records),
    disclosure_hookspecs.list_quoting_records.bind(list_quoting_records),
    disclosure_hookspecs.rebuild_notice.bind("D2", notice_facts.rebuild_votes),
    *(
        disclosure_hookspecs.find_void_subjects.bind(kind, repeat_votes.find_fallen_votes)
        for kind in repeat_votes.BASES
    ),
    discussion_hookspecs.get_meeting_facts.bind(notice_facts.build_meeting_facts),
    file_hookspecs.check_file_owner.bind("session", may_open_scan),
    disclosure_hookspecs.select_lot_needed.bind(LOT_PURPOSE, is_draw_needed),
    inbox_hookspecs.describe_subjects.bind("session", describe),
    audit_trail_hookspecs.find_interested_people.bind("session", interested),
    disclosure_hookspecs.list_council_members.bind(panel_members),
    proposal_hookspecs.render_council_decisions.bind(proposal_page_section.render_decisions),
    proposal_hookspecs.check_council_vote_running.bind(being_voted_on),
    cycle_hookspecs.check_on_agenda.bind(is_on_agenda),
    proposal_hookspecs.check_decided_by_office.bind(decided_in_office),
    proposal_hookspecs.select_office_deadline.bind(select_with_office),
    proposal_hookspecs.select_dispute_ends.bind(select_hold_ends),
    proposal_hookspecs.check_vote_reversed.bind(check_vote_reversed),
    proposal_hookspecs.check_minuted_in_other_cycle.bind(minuted_elsewhere),
    disclosure_hookspecs.apply_upheld_objection.bind("session", objection_upheld),
    next_step_hookspecs.list_next_steps.bind("council", next_steps.list_steps),
    next_step_hookspecs.list_next_steps.bind("council_seats", seat_next_steps.list_steps),
    next_step_hookspecs.list_next_steps.bind("council_summaries", summary_next_steps.list_steps),
    inbox_hookspecs.load_disputed_record.bind("meeting", DisputedMeeting),
    inbox_hookspecs.load_disputed_record.bind("paper_record", DisputedPaperRecord),
    disclosure_hookspecs.notice_posted.bind(announce_discussion),
    cycle_hookspecs.list_due_motions.bind(committee_rules.SET, committee_actions.list_due_establishment),
    cycle_hookspecs.apply_motion_decision.bind(
        committee_rules.SET, committee_actions.apply_establishment_vote
    ),
    cycle_hookspecs.list_due_motions.bind(committee_rules.REPORT, committee_actions.report_due),
    cycle_hookspecs.apply_motion_decision.bind(committee_rules.REPORT, committee_actions.report_decided),
    inbox_hookspecs.describe_subjects.bind("standing_committee", committee_described),
    audit_trail_hookspecs.find_interested_people.bind("standing_committee", interested),
    disclosure_hookspecs.lot_drawn.bind(LOT_PURPOSE, minutes_actions.signers_drawn),
    proposal_hookspecs.proposals_transitioned.bind(proposals_moved),
    proposal_hookspecs.decisions_voided.bind(decisions_void),
    cycle_hookspecs.collect_awaited_motions.bind(repeat_votes.list_awaited_repeats),
    cycle_hookspecs.list_due_motions.bind(repeat_votes.PURPOSE, repeat_votes.list_due_repeats),
    cycle_hookspecs.apply_motion_decision.bind(repeat_votes.PURPOSE, repeat_votes.apply_repeated_vote),
    inbox_hookspecs.reinstate_seat.bind(reinstate_after_dispute),
    people_hookspecs.role_granted.bind(actions.members_changed),
    people_hookspecs.role_ended.bind(actions.members_changed),
)
