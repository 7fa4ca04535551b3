"""Integrity checks for invariant 7: no vote without quorum, no recused vote counted, no result entered by hand."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from sqlalchemy import ColumnElement, and_, case, exists, func, or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.ballot_box.models import BoxPart
from micro_projects.deliberation.council.live import integrity as live_integrity
from micro_projects.deliberation.council.motions import vote_rules
from micro_projects.deliberation.council.seats import integrity as seat_integrity
from micro_projects.deliberation.council.secret_votes import queries as secret_vote_queries
from micro_projects.deliberation.council.sessions import rules
from micro_projects.deliberation.council.sessions.models import (
    AgendaItem,
    Attendance,
    CouncilSession,
    CouncilVote,
    Motion,
    QuorumCheck,
    Recusal,
    SecretBallot,
    SecretMark,
    SecretVote,
)
from micro_projects.deliberation.council.summaries import integrity as summary_integrity
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding

CHECK = "7 council votes"
BY_MOTION = (
    "cycle.carry",
    "proposal.advance",
    "proposal.not_advance",
    "proposal.vote_down",
    "proposal.refer",
    "proposal.readmit",
    "proposal.ask_district",
    "round.adopt",
)
"""Audit trail actions that may happen only as the result of a motion."""


def results() -> Iterator[Finding]:
    """Yield a finding for each declared result that contradicts its votes, the required majority or the quorum.

    The majority may be that of the session or that of the cycle to which the motion's subject belongs.
    """
    cast = [
        case(
            (Motion.form == "secret", _select_vote_count(SecretBallot, choice)),
            else_=_select_vote_count(CouncilVote, choice),
        )
        for choice in rules.VOTES
    ]
    item_subject = aliased(SubjectRow)
    ruleset_query = (
        select(Cycle.pack_json)
        .select_from(AgendaItem)
        .join(item_subject, item_subject.id == AgendaItem.subject_id)
    )
    ruleset_query = ruleset_query.join(Cycle, Cycle.id == item_subject.cycle_id).where(
        AgendaItem.id == Motion.item_id
    )
    query = (
        select(
            Motion, CouncilSession, SubjectRow.code, ruleset_query.correlate(Motion).scalar_subquery(), *cast
        )
        .join(CouncilSession, CouncilSession.id == Motion.session_id)
        .join(SubjectRow, SubjectRow.id == CouncilSession.id)
        .where(or_(Motion.declared_at.is_not(None), Motion.state.in_(("carried", "lost"))))
    )
    for motion, session, code, ruleset_json, yes, no, abstain in db.session.execute(query):
        label = f"motion {motion.number} of session {code}"
        if (motion.ayes, motion.noes, motion.abstentions) != (yes, no, abstain):
            yield Finding(CHECK, f"{label}: the declared totals differ from the recorded votes")
        needed = rules.yes_needed(motion.entitled or 0, session.majority_share)
        if ruleset_json and motion.needed != needed:
            needed = rules.yes_needed(
                motion.entitled or 0, rules.share(Ruleset.thawed(ruleset_json.encode()).majority)
            )
        carried = (motion.ayes or 0) >= needed
        if motion.needed != needed or (
            motion.state in ("carried", "lost") and carried != (motion.state == "carried")
        ):
            yield Finding(CHECK, f"{label}: the result does not follow from the required majority")
        count = rules.head_count(
            motion.entitled or 0, motion.base or 0, session.quorum_share, third=session.third
        )
        if not count.met or count.base < rules.SMALLEST_BASE:
            yield Finding(CHECK, f"{label}: the vote was held without quorum")


def _select_vote_count(table: Any, choice: str) -> Any:
    query = select(func.count()).where(table.motion_id == Motion.id, table.choice == choice)
    return query.correlate(Motion).scalar_subquery()


def recused_votes() -> Iterator[Finding]:
    """Yield a finding for each vote cast by a member who was recused before the result was declared."""
    query = (
        select(SubjectRow.code, Motion.number)
        .join(CouncilVote, CouncilVote.motion_id == Motion.id)
        .join(Recusal, and_(Recusal.item_id == Motion.item_id, Recusal.person_id == CouncilVote.person_id))
        .join(SubjectRow, SubjectRow.id == Motion.session_id)
        .where(_is_recused_before_result())
    )
    for code, number in db.session.execute(query):
        yield Finding(CHECK, f"motion {number} of session {code}: a recused member's vote is counted")


def _is_recused_before_result() -> ColumnElement[bool]:
    """Build the SQL condition that a recusal precedes the motion's result; results declared earlier stay valid."""
    return or_(Motion.declared_at.is_(None), Recusal.at < Motion.declared_at)


def openings() -> Iterator[Finding]:
    """Yield a finding for each session opened without a head count that met the quorum."""
    counted = exists().where(
        QuorumCheck.session_id == CouncilSession.id,
        QuorumCheck.occasion == "opening",
        QuorumCheck.present >= QuorumCheck.needed,
    )
    query = (
        select(SubjectRow.code)
        .join(CouncilSession, CouncilSession.id == SubjectRow.id)
        .where(or_(CouncilSession.opened_at.is_not(None), CouncilSession.state == "open"), ~counted)
    )
    for code in db.session.scalars(query):
        yield Finding(CHECK, f"session {code} was opened without quorum")


def present() -> Iterator[Finding]:
    """Yield a finding for each vote cast by a member who was not present at the time."""
    was_present = exists().where(
        Attendance.session_id == Motion.session_id,
        Attendance.person_id == CouncilVote.person_id,
        Attendance.came_at <= CouncilVote.at,
        or_(Attendance.left_at.is_(None), Attendance.left_at >= CouncilVote.at),
    )
    query = (
        select(SubjectRow.code, Motion.number)
        .select_from(CouncilVote)
        .join(Motion, Motion.id == CouncilVote.motion_id)
        .join(SubjectRow, SubjectRow.id == Motion.session_id)
    )
    for code, number in db.session.execute(query.where(~was_present)):
        yield Finding(CHECK, f"motion {number} of session {code}: an absent member's vote is counted")


def head_counts() -> Iterator[Finding]:
    """Yield a finding wherever a vote was called or declared, or a session closed, without a quorate head count."""
    for occasion in ("call", "declaration"):
        counted = exists().where(
            QuorumCheck.session_id == Motion.session_id,
            QuorumCheck.motion_id == Motion.id,
            QuorumCheck.occasion == occasion,
            QuorumCheck.present >= QuorumCheck.needed,
        )
        query = select(SubjectRow.code, Motion.number).join(SubjectRow, SubjectRow.id == Motion.session_id)
        for code, number in db.session.execute(query.where(Motion.declared_at.is_not(None), ~counted)):
            yield Finding(
                CHECK,
                f"motion {number} of session {code}: no quorum was recorded at the {occasion} of the vote",
            )
    closed = exists().where(
        AuditEntry.subject_kind == CouncilSession.KIND,
        AuditEntry.subject_id == CouncilSession.id,
        AuditEntry.act == "session.close",
    )
    counted = exists().where(
        QuorumCheck.session_id == CouncilSession.id,
        QuorumCheck.occasion == "closing",
        QuorumCheck.present >= QuorumCheck.needed,
    )
    query_closed = select(SubjectRow.code).join(CouncilSession, CouncilSession.id == SubjectRow.id)
    for code in db.session.scalars(query_closed.where(closed, ~counted)):
        yield Finding(CHECK, f"session {code} was closed without quorum")


def check_decided_by_motion() -> Iterator[Finding]:
    """Yield an integrity finding for each audit entry of an action that only the council may decide, such as
    advancing a proposal, without a motion or discussion summary on its subject at the same instant.
    """
    motion_entry = aliased(AuditEntry)
    decided = exists().where(
        AgendaItem.subject_id == AuditEntry.subject_id,
        AgendaItem.id == Motion.item_id,
        motion_entry.subject_kind == rules.MOTION.kind,
        motion_entry.subject_id == Motion.id,
        motion_entry.at == AuditEntry.at,
    )
    query = select(AuditEntry.act, AuditEntry.subject_kind, AuditEntry.subject_id)
    for act, kind, key in db.session.execute(
        query.where(AuditEntry.act.in_(BY_MOTION), ~decided, ~summary_integrity.is_summarised())
    ):
        yield Finding(CHECK, f"{kind} {key}: {act} was performed without a motion of the council")


def secret_votes() -> Iterator[Finding]:
    """Yield a finding for each inconsistent secret vote.

    A declared vote must have one ballot per voter, an undeclared one no opened ballots, and a finished one no
    sealed data left.
    """
    ballots = select(func.count()).where(SecretBallot.motion_id == Motion.id).scalar_subquery()
    marks = select(func.count()).where(SecretMark.motion_id == Motion.id).scalar_subquery()
    sealed = exists().where(BoxPart.subject_id == Motion.session_id)
    runs = exists().where(SecretVote.motion_id == Motion.id)
    in_progress = secret_vote_queries.list_sessions_voting()
    query = select(Motion, SubjectRow.code, ballots, marks, sealed, runs).join(
        SubjectRow, SubjectRow.id == Motion.session_id
    )
    for motion, code, opened, marked, closed, running in db.session.execute(
        query.where(or_(Motion.form == "secret", runs, marks > 0, ballots > 0))
    ):
        label = f"motion {motion.number} of session {code}"
        voting = motion.state == "voting" and motion.form == "secret"
        if motion.declared_at is not None and (opened != marked or marked < vote_rules.SMALLEST_SECRET):
            yield Finding(
                CHECK,
                f"{label}: {opened} secret ballots for {marked} voters; the numbers must be equal and at "
                f"least {vote_rules.SMALLEST_SECRET}",
            )
        if motion.declared_at is None and opened:
            yield Finding(CHECK, f"{label}: secret ballots were decrypted, but no result was declared")
        if (running and not voting) or (closed and motion.session_id not in in_progress):
            yield Finding(CHECK, f"{label}: encrypted votes are still stored although the vote has ended")


def secret_by_right() -> Iterator[Finding]:
    """Report secret votes that included a recused member or the target, or had to be by name."""
    recused = exists().where(
        Recusal.item_id == Motion.item_id,
        Recusal.person_id == SecretMark.person_id,
        _is_recused_before_result(),
    )
    query = (
        select(SubjectRow.code, Motion.number)
        .join(SecretMark, SecretMark.motion_id == Motion.id)
        .join(SubjectRow, SubjectRow.id == Motion.session_id)
        .where(or_(recused, SecretMark.person_id == Motion.target_id), Motion.kind != "recuse")
        .distinct()
    )
    for code, number in db.session.execute(query):
        yield Finding(CHECK, f"motion {number} of session {code}: a recused member's vote is counted")
    purposes = select(SubjectRow.code, Motion.number, Motion.kind, AgendaItem.purpose)
    purposes = purposes.join(SubjectRow, SubjectRow.id == Motion.session_id)
    purposes = purposes.join(AgendaItem, AgendaItem.id == Motion.item_id).where(Motion.form == "secret")
    for code, number, kind, purpose in db.session.execute(purposes):
        if not vote_rules.may_be_secret(kind, purpose):
            yield Finding(
                CHECK, f"motion {number} of session {code}: the vote was secret, but must be by name"
            )


CHECKS = (
    results,
    secret_votes,
    secret_by_right,
    recused_votes,
    openings,
    present,
    head_counts,
    check_decided_by_motion,
    live_integrity.check_live_state,
    live_integrity.check_speeches,
    live_integrity.paused,
    seat_integrity.one_on_a_seat,
    seat_integrity.vacancies,
    seat_integrity.set_by_motion,
    seat_integrity.reported,
    summary_integrity.check_summaries,
)
