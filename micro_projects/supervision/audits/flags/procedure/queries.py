"""Load the records of the procedure for some areas, in a fixed number of queries."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from operator import itemgetter
from typing import Any

from sqlalchemy import Executable, Row, case, exists, func, literal, null, select, union
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.inbox.disputes.models import OF_PAPER_RECORD, Dispute
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.models import Account, Person, RoleHolding, RollEntry
from micro_projects.community.people.requests.join_models import JoinApplication, PendingAction
from micro_projects.community.places.queries import ids_within, subjects_below
from micro_projects.cycles.models import Cycle
from micro_projects.deliberation.council.apologies.models import Apology
from micro_projects.deliberation.council.motions.models import CouncilVote, Motion
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.recusals.interest_models import Interest
from micro_projects.deliberation.council.sessions.models import AgendaItem, Attendance, CouncilSession
from micro_projects.deliberation.discussion.comments.models import Comment, CommentText
from micro_projects.deliberation.discussion.questions.models import Answer, Question
from micro_projects.deliberation.moderation.models import InterimHiding, ModerationDecision, ModerationReview
from micro_projects.disclosure.boards.models import DamageReport
from micro_projects.disclosure.log.models import Notice, NoticeSubject, PostingReport
from micro_projects.disclosure.objections.models import Objection, ObjectionDecision, ObjectionVote
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion, Second
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.procedure import query_rows
from micro_projects.supervision.audits.flags.procedure.rows import Procedures
from micro_projects.voting.rounds.models import FINAL_COST, RoundProject
from micro_projects.web.formatting import ZONE

_ACTS = ("proposal.support", "deliberation.comment", "session.confirm_record", "people.disown")
_OPENINGS = ("people.reset_password", "people.admit", "people.add_resident", "people.redeem_invitation")
_RESULT = Motion.state + ""  # or SQLite reads all motions of the district by their state
_PICTURE = (File.id.label("file_id"), File.sha256, File.perceptual_hash, File.token, File.public)


def load_procedures(paths: Sequence[str]) -> Procedures:
    votes = _load_groups(query_rows.VoteRow, _select_votes(paths))
    return Procedures(
        proposals=_load_groups(query_rows.ProposalRow, _select_proposals(paths)),
        acts=_load_groups(query_rows.ActRow, _select_acts(paths)),
        posts=_load_groups(query_rows.PostRow, _select_posts(paths)),
        meetings=_load_groups(query_rows.MeetingRow, _select_meetings(paths)),
        votes={code: list(_correct_votes(rows)) for code, rows in votes.items()},
        postings=_load_groups(query_rows.PostingRow, _select_postings(paths)),
        objections=_load_groups(query_rows.ObjectionRow, _select_objections(paths)),
        subjects=_load_groups(query_rows.SubjectCodeRow, _select_subjects(paths)),
        ties=_load_groups(query_rows.TieRow, _select_ties(paths)),
        replaced=_load_groups(query_rows.ReentryRow, _select_replaced(paths)),
        zone=ZONE,
    )


def _load_groups[Fact](row_type: type[Fact], query: Executable) -> dict[Any, list[Fact]]:
    """Group a query's rows by their first column. A column that `row_type` lacks, or the reverse, is an error."""
    groups = group_by(db.session.execute(query), itemgetter(0))
    return {key: [row_type(**row._asdict()) for row in rows] for key, rows in groups.items()}


def _correct_votes(rows: Iterable[query_rows.VoteRow]) -> Iterator[query_rows.VoteRow]:
    """Yield the votes for a motion that stand after its corrections, with the corrected count."""
    for row in rows:
        if not (choices := json.loads(row.corrected_json or "{}")):
            yield row
        elif choices.get(str(row.person_id)) == "yes":
            yield replace(
                row, ayes=list(choices.values()).count("yes"), needed=choices.get("needed", row.needed)
            )


def list_objections(proposal_ids: Sequence[int]) -> Sequence[Row[str, str, str]]:
    """Return the code and state of each objection that concerns these proposals, with the proposal's title."""
    query = select(Objection.code, Objection.state, Proposal.title).order_by(Objection.id, Proposal.id)
    query = query.where(Objection.notice_id == NoticeSubject.notice_id, Objection.concerns(Proposal.id))
    query = query.where(NoticeSubject.subject_id == Proposal.id, Proposal.id.in_(proposal_ids))
    return db.session.execute(query).all()


def _select_proposals(paths: Sequence[str]) -> Executable:
    text = ProposalVersion
    # A merge also ends a co-author's support, which nobody denied.
    denial = exists().where(AuditEntry.person_id == RollEntry.person_id, AuditEntry.act == "people.disown")
    is_disowned = exists().where(Second.proposal_id == Proposal.id, Second.disowned_at.is_not(None))
    is_disowned = is_disowned.where(RollEntry.id == Second.entry_id, Second.by_staff | denial)
    cost = select(FINAL_COST).select_from(RoundProject).where(RoundProject.proposal_id == Proposal.id)
    return (
        select(SubjectRow.code, Cycle, Proposal.author_id, Proposal.entered_by, Proposal.organisation)
        .add_columns(text.title, text.problem, text.wish, text.location, is_disowned.label("is_disowned"))
        .add_columns(text.estimate, cost.order_by(RoundProject.round_id.desc()).limit(1).label("cost"))
        .where(SubjectRow.id == Proposal.id, Cycle.id == SubjectRow.cycle_id, Proposal.number.is_not(None))
        .where(text.proposal_id == Proposal.id, text.number == Proposal.version)
        .where(Proposal.id.in_(subjects_below("proposal", paths)))
    )


def _select_acts(paths: Sequence[str]) -> Executable:
    """Select residents' acts, each with whoever entered it and the last time that staff let the resident in."""
    act = aliased(AuditEntry)
    opening = aliased(AuditEntry)
    person_id = func.coalesce(act.on_behalf_of, act.person_id)
    last = select(func.max(AuditEntry.id)).where(AuditEntry.on_behalf_of == person_id, AuditEntry.id < act.id)
    asked = select(func.min(PendingAction.asked_at)).join(JoinApplication)
    asked = asked.where(JoinApplication.person_id == act.person_id, PendingAction.done_at == act.at)
    slip = select(func.max(Activation.issued_by)).where(Activation.person_id == opening.on_behalf_of)
    issuer = slip.where(Activation.used_at == opening.at).scalar_subquery()
    has_account = exists().where(Account.person_id == act.on_behalf_of, Account.password_hash != "")
    return (
        select(SubjectRow.code, act.act, act.at, person_id.label("actor_id"), opening.facts)
        .add_columns(case((act.on_behalf_of != act.person_id, act.person_id)).label("entered_by"))
        .add_columns(asked.label("asked_at"), has_account.label("has_account"), opening.act.label("opening"))
        .add_columns(
            opening.at.label("opened_at"), func.coalesce(issuer, opening.person_id).label("opened_by")
        )
        .join_from(SubjectRow, act, (act.about_id == SubjectRow.id) & act.act.in_(_ACTS))
        .outerjoin(opening, opening.id == last.where(AuditEntry.act.in_(_OPENINGS)).scalar_subquery())
        .where(SubjectRow.place_id.in_(ids_within(paths)), SubjectRow.kind.in_(("proposal", "session")))
    )


def _select_posts(paths: Sequence[str]) -> Executable:
    """Select comments and questions, once for each decision on hiding them."""
    below = subjects_below("proposal", paths)
    review = ModerationReview
    comments = select(literal("comment"), Comment.id, Comment.proposal_id, Comment.author_id, Comment.at)
    comments = comments.add_columns(CommentText.text, Comment.stance, null()).join_from(Comment, CommentText)
    posts = (
        select(literal("question").label("kind"), Question.id, Question.proposal_id, Question.author_id)
        .add_columns(Question.at, Question.text, literal("question").label("stance"), Answer.at.label("done"))
        .outerjoin_from(Question, Answer)
        .where(Question.proposal_id.in_(below))
        .union_all(comments.where(Comment.proposal_id.in_(below), ~CommentText.correction))
        .subquery()
    )
    return (
        select(SubjectRow.code, posts, review.state, ModerationDecision.by_id)
        .add_columns(InterimHiding.by_id.label("interim_by_id"))
        .join_from(posts, SubjectRow, SubjectRow.id == posts.c.proposal_id)
        .outerjoin(review, (review.kind == posts.c.kind) & (review.said_id == posts.c.id))
        .outerjoin(ModerationDecision, ModerationDecision.review_id == review.id)
        .outerjoin(InterimHiding, InterimHiding.review_id == review.id)
    )


def _select_meetings(paths: Sequence[str]) -> Executable:
    session = CouncilSession
    disputes = select(func.count()).where(Dispute.session_id == session.id, OF_PAPER_RECORD)
    excused = select(func.count(Apology.person_id.distinct())).where(Apology.session_id == session.id)
    excused = excused.where(Attendance.session_id == session.id, Attendance.person_id == Apology.person_id)
    return (
        select(SubjectRow.place_id, SubjectRow.code, session.opened_at, session.ended_at, session.chair_id)
        .add_columns(session.speech_seconds, PaperRecord.entered_at, PaperRecord.reviewed_by, *_PICTURE)
        .add_columns(disputes.label("disputes"), disputes.where(Dispute.ending == "void").label("void"))
        .add_columns(excused.label("excused"))
        .join_from(session, SubjectRow, SubjectRow.id == session.id)
        .outerjoin(PaperRecord, (PaperRecord.session_id == session.id) & PaperRecord.confirmed)
        .outerjoin(File, File.id == PaperRecord.scan_id)
        .where(session.id.in_(subjects_below("session", paths)), session.ended_at >= session.opened_at)
        .order_by(session.opened_at, session.id)
    )


def _select_votes(paths: Sequence[str]) -> Executable:
    """Select the named votes for motions that were carried, and all corrected ones, once for each item."""
    item = aliased(AgendaItem)
    seated = select(func.max(RoleHolding.from_on)).where(RoleHolding.role == "council_member")
    seated = seated.where(RoleHolding.from_on <= func.date(Motion.declared_at))
    return (
        select(SubjectRow.code, item.subject_code, CouncilVote.person_id, Person.public_name, Motion.ayes)
        .add_columns(Motion.needed, seated.where(RoleHolding.person_id == Person.id).label("seated_on"))
        .add_columns(Motion.corrected_json)
        .where(item.session_id == SubjectRow.id, SubjectRow.id.in_(subjects_below("session", paths)))
        .where(AgendaItem.session_id == item.session_id, item.subject_id.is_not(None))
        .where(AgendaItem.number == func.coalesce(item.taken_with, item.number))
        .where(Motion.item_id == AgendaItem.id, Motion.kind == "main", _RESULT == "carried")
        .where((CouncilVote.choice == "yes") | Motion.corrected_json.is_not(None))
        .where(CouncilVote.motion_id == Motion.id, Person.id == CouncilVote.person_id)
    )


def _select_replaced(paths: Sequence[str]) -> Executable:
    """Select the results of each paper record that was entered again, and the confirmed ones, for each item."""
    old = aliased(PaperRecord)
    return (
        select(SubjectRow.code, AgendaItem.id, AgendaItem.subject_code, old.reviewed_by.label("returned_by"))
        .add_columns(old.results_json.label("before"), PaperRecord.results_json.label("after"))
        .where(old.session_id == SubjectRow.id, SubjectRow.id.in_(subjects_below("session", paths)))
        .where(PaperRecord.session_id == old.session_id, PaperRecord.confirmed, old.id < PaperRecord.id)
        .where(AgendaItem.session_id == old.session_id)
    )


def _select_postings(paths: Sequence[str]) -> Executable:
    is_credible = DamageReport.found.is_not(False) | (DamageReport.seen_by == PostingReport.by_id)
    is_gone = exists().where(DamageReport.report_id == PostingReport.id, DamageReport.what == "gone")
    return (
        select(Notice.place_id, Notice.code, Notice.owner_code, Notice.posted_at, PostingReport.by_id)
        .add_columns(File.uploaded_at, *_PICTURE, is_gone.where(is_credible).label("is_missing"))
        .outerjoin_from(PostingReport, File, File.id == PostingReport.file_id)
        .where(Notice.id == PostingReport.notice_id, Notice.place_id.in_(ids_within(paths)))
        .order_by(PostingReport.id)
    )


def _select_objections(paths: Sequence[str]) -> Executable:
    """Select objections, once for each rejection, or for each panel member who voted for it."""
    rejection = ObjectionDecision
    seat = aliased(ObjectionVote)
    panel = select(ObjectionVote.lot_id).where(ObjectionVote.voted_at == rejection.at).correlate(rejection)
    is_in_majority = (rejection.office == "panel") & seat.lot_id.in_(panel) & (seat.outcome == "rejected")
    ended = select(func.max(AuditEntry.person_id)).where(AuditEntry.subject_id == Objection.id)
    ended_by = ended.where(AuditEntry.act.in_(("objection.withdraw", "objection.accept"))).label("ended_by")
    return (
        select(Notice.place_id, Notice.code, Notice.owner_code, Objection, SubjectRow.code.label("subject"))
        .add_columns(func.coalesce(seat.person_id, rejection.by_id).label("by_id"), rejection.at, ended_by)
        .add_columns(func.coalesce(seat.answer, rejection.answer).label("answer"))
        .join_from(Notice, Objection, Objection.notice_id == Notice.id)
        .outerjoin(SubjectRow, SubjectRow.id == Objection.subject_id)
        .outerjoin(rejection, (rejection.objection_id == Objection.id) & (rejection.outcome == "rejected"))
        .outerjoin(seat, (seat.objection_id == Objection.id) & is_in_majority)
        .where(Notice.place_id.in_(ids_within(paths)))
    )


def _select_subjects(paths: Sequence[str]) -> Executable:
    """Select what each meeting voted on and each notice listed. A round stands for its proposals."""
    noticed = select(Notice.code, NoticeSubject.subject_id).join_from(Notice, NoticeSubject)
    voted = select(SubjectRow.code, AgendaItem.subject_id).where(AgendaItem.session_id == SubjectRow.id)
    voted = voted.where(Motion.item_id == AgendaItem.id, _RESULT.in_(("carried", "lost")))
    listed = union(
        noticed.where(Notice.place_id.in_(ids_within(paths))),
        voted.where(SubjectRow.id.in_(subjects_below("session", paths))),
    ).subquery()
    return (
        select(listed.c.code, SubjectRow.code.label("subject"))
        .outerjoin_from(listed, RoundProject, RoundProject.round_id == listed.c.subject_id)
        .join(SubjectRow, SubjectRow.id == func.coalesce(RoundProject.proposal_id, listed.c.subject_id))
    )


def _select_ties(paths: Sequence[str]) -> Executable:
    """Select office holders' households and interests of any date: an ended or late one escapes recusal."""
    own = aliased(RollEntry)
    holders = select(RoleHolding.person_id).where(RoleHolding.place_id.in_(ids_within(paths)))
    return union(
        select(own.person_id, RollEntry.person_id.label("kin_id"), own.household.label("name"))
        .where(RollEntry.place_id == own.place_id, RollEntry.household == own.household)
        .where(own.person_id.in_(holders), own.household != ""),
        select(Interest.person_id, Interest.kin_id, Interest.organisation).where(
            Interest.place_id.in_(ids_within(paths))
        ),
    )
