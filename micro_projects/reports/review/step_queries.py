"""Who took part in each step of a project, and how it was recorded. No query is repeated for each person."""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Row, ScalarSelect, SQLColumnExpression, String, cast, func, literal, select, union_all

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people.models import Person, RoleHolding, RollEntry
from micro_projects.community.people.requests.join_models import JoinApplication, PendingAction
from micro_projects.deliberation.council.motions.models import CouncilVote
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.proposal_page_section import CouncilDecision
from micro_projects.deliberation.council.recusals.models import Recusal
from micro_projects.deliberation.council.sessions.models import Attendance
from micro_projects.deliberation.council.sessions.rules import CHANNELS, VOTES
from micro_projects.deliberation.council.summaries.models import DiscussionSummary
from micro_projects.deliberation.discussion.comments.models import Comment
from micro_projects.deliberation.discussion.questions.models import Question
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.log.models import Notice, NoticeSubject, PostingReport
from micro_projects.disclosure.objections.models import ObjectionVote
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal.models import Proposal, Screening, Second
from micro_projects.proposals.proposal.real_days import FIRST_ENTERED_AT
from micro_projects.voting.rounds.models import RollMark, Round, RoundProject, Tally

_Rows = Sequence[Row[*tuple[Any, ...]]]


class Supporter(NamedTuple):
    """One support: how it came in, who entered it for the resident, and when it was asked for."""

    name: str
    way: str
    entered_by: str
    at: datetime
    by_staff: bool
    is_counted: bool


class _Member(NamedTuple):
    key: int
    kind: str
    person_id: int
    name: str
    entered_by: str


def _select_name(person_id: SQLColumnExpression[int | None]) -> ScalarSelect[str]:
    return select(Person.public_name).where(Person.id == person_id).scalar_subquery()


def find_origin(proposal_id: int) -> Row[*tuple[Any, ...]] | None:
    """Return a proposal, and who wrote, entered, screened and summarised it."""
    summariser = (
        select(_select_name(DiscussionSummary.by_id))
        .join_from(DiscussionSummary, NoticeSubject, NoticeSubject.notice_id == DiscussionSummary.notice_id)
        .where(NoticeSubject.subject_id == proposal_id)
        .order_by(DiscussionSummary.notice_id.desc())
        .limit(1)
    )
    query = (
        select(FIRST_ENTERED_AT.label("entered_at"), Proposal.handed_in_on, Proposal.by_committee)
        .add_columns(_select_name(Proposal.author_id).label("author"))
        .add_columns(_select_name(Proposal.entered_by).label("entered_by"), summariser.label("summariser"))
        .add_columns(_select_name(Screening.decided_by).label("screener"))
        .outerjoin_from(Proposal, Screening, Screening.proposal_id == Proposal.id)
    )
    return db.session.execute(query.where(Proposal.id == proposal_id)).first()


def list_supporters(proposal_id: int) -> list[Supporter]:
    """Return a proposal's supports, including those that the resident disowned."""
    entries = select(AuditEntry.on_behalf_of, AuditEntry.facts, _select_name(AuditEntry.person_id)).where(
        AuditEntry.subject_id == proposal_id, AuditEntry.act == "proposal.support"
    )
    entered = {person_id: (json.loads(facts), name) for person_id, facts, name in db.session.execute(entries)}
    waited = select(func.min(PendingAction.asked_at)).where(
        PendingAction.application_id == JoinApplication.id,
        JoinApplication.person_id == RollEntry.person_id,
        (PendingAction.kind == "support") & (PendingAction.subject_id == proposal_id),
        PendingAction.done_at == Second.at,
    )
    query = select(Second, RollEntry.person_id, _select_name(RollEntry.person_id), waited.scalar_subquery())
    query = query.join_from(Second, RollEntry, RollEntry.id == Second.entry_id).order_by(Second.id)
    supporters = []
    for second, person_id, name, first_asked in db.session.execute(
        query.where(Second.proposal_id == proposal_id)
    ):
        asked_at: datetime | None = first_asked  # the subquery finds nothing unless the support waited
        facts, worker = entered.get(person_id, (None, ""))
        if second.disowned_at:
            way = N_("不再计入的附议")
        elif not second.by_staff:
            way = N_("申请加入时附议") if asked_at else N_("本人网上附议")
        elif facts is None:  # carried over from another proposal
            way = N_("工作人员代录的附议")
        else:
            way = N_("纸质签名附议") if facts.get("paper") else N_("窗口附议")
        supporters.append(
            Supporter(name, way, worker, asked_at or second.at, second.by_staff, not second.disowned_at)
        )
    return supporters


def list_commenters(proposal_id: int) -> _Rows:
    """Return who commented or asked, how often, and whether a worker entered it."""
    posts = union_all(
        *(
            select(kind.author_id, kind.by_staff).filter_by(proposal_id=proposal_id)
            for kind in (Comment, Question)
        )
    ).subquery()
    query = select(*posts.c, _select_name(posts.c.author_id).label("name"), func.count().label("posts"))
    return db.session.execute(query.group_by(*posts.c).order_by(*posts.c)).all()


def list_members(decisions: Sequence[CouncilDecision]) -> list[_Member]:
    """Return who attended, stood aside and voted by name, as corrected. A secret vote has no such rows.

    `key` is the id of the meeting, agenda item or motion. `kind` is the channel, ``added`` or ``struck`` for a
    corrected attendance, ``recused`` or the choice.
    """
    motions = {row.outcome.motion.id: row.outcome.motion for row in decisions if row.outcome.motion}
    parts = (
        (Attendance.session_id, Attendance.channel, Attendance.person_id, Attendance.entered_by),
        (Recusal.item_id, literal("recused"), Recusal.person_id, Recusal.person_id),
        (CouncilVote.motion_id, CouncilVote.choice, CouncilVote.person_id, CouncilVote.entered_by),
    )
    ids = (
        [decision.session.id for decision in decisions],
        [decision.outcome.item.id for decision in decisions],
        list(motions),
    )
    selects = (
        select(
            key.label("key"),
            kind.label("kind"),
            person.label("person_id"),
            _select_name(person).label("name"),
        )
        .add_columns(func.coalesce(_select_name(func.nullif(by, person)), "").label("entered_by"))
        .add_columns(literal("").label("changes"), literal(0).label("position"))
        .where(key.in_(keys))
        for (key, kind, person, by), keys in zip(parts, ids, strict=True)
    )
    corrections = (
        select(Correction.subject_id, Correction.kind, Person.id, Person.public_name, literal(""))
        .add_columns(Correction.changes, Correction.log_index)
        .where(Correction.subject_id.in_(ids[0]), Correction.kind == "attendance", Correction.accepted)
        .where(Person.id.in_(select(RoleHolding.person_id)))
        .where(Correction.changes.contains('"present:' + cast(Person.id, String) + '"'))
    )
    rows = db.session.execute(union_all(*selects, corrections).order_by("person_id", "position")).all()
    latest = {(row.key, row.person_id): row for row in rows if row.changes}
    members = []
    for row in rows:
        kind = row.kind
        if kind in VOTES:
            kind = motions[row.key].corrected_choices.get(row.person_id, kind)
        elif (kind in CHANNELS or row.changes) and latest.get((row.key, row.person_id), row) is not row:
            continue  # superseded by a correction
        elif row.changes:
            kind = "added" if json.loads(row.changes)[f"present:{row.person_id}"][1] else "struck"
        members.append(_Member(row.key, kind, row.person_id, row.name, row.entered_by))
    return members


def load_paper_records(decisions: Sequence[CouncilDecision]) -> dict[int, tuple[PaperRecord, str, str]]:
    """Return the confirmed paper records by meeting id, each with who entered it and who confirmed it."""
    query = select(PaperRecord, _select_name(PaperRecord.entered_by), _select_name(PaperRecord.reviewed_by))
    query = query.where(
        PaperRecord.session_id.in_(row.session.id for row in decisions), PaperRecord.confirmed
    )
    return {row[0].session_id: (row[0], row[1], row[2]) for row in db.session.execute(query)}


def list_replaced_records(decisions: Sequence[CouncilDecision]) -> Sequence[PaperRecord]:
    """Return the meetings' paper records that were entered again before confirmation, oldest first."""
    query = select(PaperRecord).where(PaperRecord.session_id.in_(row.session.id for row in decisions))
    return db.session.scalars(query.where(~PaperRecord.confirmed).order_by(PaperRecord.id)).all()


def list_seats(objection_ids: Sequence[int]) -> _Rows:
    """Return the members drawn to decide the objections, with their votes and replies."""
    seat = ObjectionVote
    query = select(seat.objection_id, seat.outcome, seat.answer, _select_name(seat.person_id).label("name"))
    query = query.where(seat.objection_id.in_(objection_ids))
    return db.session.execute(query.order_by(seat.lot_id, seat.person_id)).all()


def count_voters(proposal_id: int) -> _Rows:
    """Return the voters by channel in the proposal's adopted round, with the roll's size and the proposal's votes."""
    adopted = select(func.max(RoundProject.round_id)).where(
        RoundProject.proposal_id == proposal_id, RoundProject.round_id == Round.id, Round.state == "adopted"
    )
    of_round = (Round.roll_size, Round.id.label("round_id"), Tally.votes)
    query = (
        select(RollMark.channel, func.count().label("voters"), *of_round)
        .where(RollMark.round_id == Round.id, Round.id == adopted.correlate(None).scalar_subquery())
        .where(RoundProject.round_id == Round.id, RoundProject.proposal_id == proposal_id)
        .where(Tally.project_id == RoundProject.id)
    )
    return db.session.execute(query.group_by(RollMark.channel, *of_round).order_by(RollMark.channel)).all()


def list_postings(notices: Sequence[str]) -> _Rows:
    query = select(Notice.code, PostingReport.board, PostingReport.at, _select_name(PostingReport.by_id))
    query = query.add_columns(PostingReport.happened_on)
    query = query.where(PostingReport.notice_id == Notice.id, Notice.code.in_(notices))
    return db.session.execute(query.order_by(PostingReport.id)).all()
