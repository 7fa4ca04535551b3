"""Find the lapses of all years. Unlike the compliance report, these queries read only what went wrong."""

from __future__ import annotations

import json
from collections.abc import Callable, Sequence
from datetime import datetime
from functools import cache, partial

from sqlalchemy import ColumnElement, SQLColumnExpression, exists, func, or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.deliberation.discussion.comments.models import Comment
from micro_projects.deliberation.discussion.questions.models import Question
from micro_projects.deliberation.moderation.models import InterimHiding, ModerationReview
from micro_projects.deliberation.moderation.rules import HIDING, MACHINE
from micro_projects.disclosure.log.models import LogEntry, Notice, NoticeSubject
from micro_projects.disclosure.objections.models import Objection
from micro_projects.execution.facts.queries import select_facts
from micro_projects.execution.on_screen.contracts.pause_models import Pause
from micro_projects.execution.on_screen.held_steps import select_first_times
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.clock import end_of_day
from micro_projects.proposals.prior_review.models import PriorReview
from micro_projects.proposals.proposal.models import Proposal, Screening
from micro_projects.supervision.audits.flags.scope import within
from micro_projects.supervision.audits.queue.lapses import Lapse
from micro_projects.web.formatting import ZONE

_CLOSED = ("closed", "closed_with_reservations")
_SETTLED = ("settled", "evaluating", *_CLOSED)
REQUIRED_IN_STATES = {"E3": ("accepted", "settling", *_SETTLED), "E4": _SETTLED, "E5": _CLOSED}
"""The states in which a project must already have each notice."""
_ACCEPTANCES = select_facts("acceptance")
IS_ACCEPTED = Project.id.in_(select(_ACCEPTANCES.c.project_id).where(_ACCEPTANCES.c.is_passed))
"""Small and stopped projects settle without an acceptance, and so without its notice."""


def find_lapses(paths: Sequence[str], now: datetime, only: str = "") -> dict[str, list[Lapse]]:
    find_steps = cache(partial(_find_overdue_steps, paths))
    find_boxes = cache(partial(_find_unchecked_boxes, paths, now))
    finders: dict[str, Callable[[], list[Lapse]]] = {
        "missing_notice": lambda: _find_missing_notices(paths),
        "overdue_step": lambda: [
            *(step for step in find_steps() if not step.is_excused),
            *_find_overdue_hidings(paths),
        ],
        "overdue_objection": lambda: _find_overdue_objections(paths, now),
        "unchecked_box": lambda: [box for box in find_boxes() if not box.is_excused],
        "backdated_step": lambda: [
            *(step for step in find_steps() + find_boxes() if step.is_excused),
            *_find_backdated_pauses(paths),
        ],
    }
    return {code: find() for code, find in finders.items() if only in ("", code)}


def _lacks_notice(subject_id: SQLColumnExpression[int | None], kind: str) -> ColumnElement[bool]:
    return ~exists().where(
        NoticeSubject.subject_id == subject_id, Notice.id == NoticeSubject.notice_id, Notice.kind == kind
    )


def _find_missing_notices(paths: Sequence[str]) -> list[Lapse]:
    is_urgent = Proposal.state.in_(("urgent", "ratified", "not_ratified")) | Project.urgent_start
    of_proposal = dict.fromkeys(("D1", "D2", "D3"), ~is_urgent) | {"E8": is_urgent}
    _paid_at, contracted_at, varied_at = select_first_times()
    of_project: dict[str, ColumnElement[bool]] = {
        **{kind: Project.state.in_(states) for kind, states in REQUIRED_IN_STATES.items()},
        "E1": contracted_at.is_not(None),
        "E3": Project.state.in_(REQUIRED_IN_STATES["E3"]) & IS_ACCEPTED,
        "E6": varied_at.is_not(None),
    }
    missing = {kind: due & _lacks_notice(Project.proposal_id, kind) for kind, due in of_proposal.items()}
    missing |= {kind: due & _lacks_notice(Project.id, kind) for kind, due in sorted(of_project.items())}
    query = (
        select(SubjectRow.code, Project.born_at, *missing.values())
        .join_from(Project, SubjectRow, SubjectRow.id == Project.id)
        .outerjoin(Proposal, Proposal.id == Project.proposal_id)
        .where(within(SubjectRow.path, paths), or_(*missing.values()))
        .order_by(Project.id)
    )
    lapses = []
    for code, born_at, *answers in db.session.execute(query):
        kinds = " ".join(kind for kind, is_missing in zip(missing, answers, strict=True) if is_missing)
        lapses.append(Lapse(code, f"/projects/{code}/dossier", kinds, born_at))
    return lapses


def _find_overdue_steps(paths: Sequence[str]) -> list[Lapse]:
    """Return the deadlines that were published as missed. The log's index finds them; the audit trail dates them."""
    published = select(LogEntry.subject_id).where(
        LogEntry.kind.in_(("proposal.overdue", "prior_review.overdue", "round.overdue"))
    )
    reviewed = aliased(SubjectRow)
    first_review = (
        select(PriorReview)
        .join(reviewed, reviewed.id == PriorReview.proposal_id)
        .where(
            SubjectRow.kind == "cycle", reviewed.cycle_id == SubjectRow.id, PriorReview.at >= AuditEntry.at
        )
        .order_by(PriorReview.at)
        .limit(1)
    )
    reviewed_at = first_review.with_only_columns(PriorReview.at).scalar_subquery()
    reviewed_on = first_review.with_only_columns(PriorReview.held_on).scalar_subquery()
    query = (
        select(SubjectRow.code, SubjectRow.kind, AuditEntry.facts)
        .add_columns(func.coalesce(Screening.decided_at, reviewed_at))
        .add_columns(func.coalesce(Screening.decided_on, reviewed_on))
        .join_from(AuditEntry, SubjectRow, SubjectRow.id == AuditEntry.subject_id)
        .outerjoin(Screening, Screening.proposal_id == SubjectRow.id)
        .where(AuditEntry.subject_id.in_(published), within(SubjectRow.path, paths))
        .where(AuditEntry.act.in_(("proposal.overdue", "proposal.review_overdue", "round.overdue")))
        .order_by(AuditEntry.id)
    )
    lapses: dict[tuple[str, str], Lapse] = {}
    for code, kind, stored, entered_at, done_on in db.session.execute(query):
        facts = json.loads(stored)
        step = facts.get("step", "prior_review")
        done_at = end_of_day(done_on, ZONE) if done_on else entered_at
        if kind != "proposal" or step == "screening":
            url = f"/audit/journal?code={code}"
            office = "officer" if kind == "proposal" else "worker"
            due_at = datetime.fromisoformat(facts["until"])
            lapse = Lapse(code, url, step, due_at, done_at, office=office, entered_at=entered_at)
            lapses.setdefault((code, step), lapse)
    return list(lapses.values())


def _find_overdue_hidings(paths: Sequence[str]) -> list[Lapse]:
    """Return each proposal's first hidden post whose review was published as late, which leave excuses."""
    review = ModerationReview
    is_published = exists().where(LogEntry.kind == "conduct.overdue", LogEntry.issued_at == AuditEntry.at)
    query = (
        select(SubjectRow.code, AuditEntry.facts)
        .outerjoin_from(review, Comment, (review.kind == "comment") & (Comment.id == review.said_id))
        .outerjoin(Question, (review.kind == "question") & (Question.id == review.said_id))
        .join(SubjectRow, SubjectRow.id == func.coalesce(Comment.proposal_id, Question.proposal_id))
        .join(AuditEntry, (AuditEntry.subject_id == review.id) & (AuditEntry.subject_kind == MACHINE.kind))
        .where(within(review.path, paths), AuditEntry.act == "conduct.overdue", is_published)
        .where(review.state.in_(HIDING) | review.id.in_(select(InterimHiding.review_id)))
        .order_by(AuditEntry.id.desc())
    )
    deadlines = {code: json.loads(facts)["until"] for code, facts in db.session.execute(query)}
    return [
        Lapse(code, f"/proposals/{code}", "hiding", datetime.fromisoformat(until), office="officer")
        for code, until in deadlines.items()
    ]


def _find_overdue_objections(paths: Sequence[str], now: datetime) -> list[Lapse]:
    is_due = Objection.state.in_(("received", "acknowledged")) & (Objection.due_at < now)
    query = (
        select(func.coalesce(SubjectRow.code, Notice.owner_code), Objection.code, Notice.code)
        .add_columns(func.coalesce(Objection.missed_at, Objection.due_at))
        .join_from(Objection, Notice, Notice.id == Objection.notice_id)
        .outerjoin(SubjectRow, SubjectRow.id == Objection.subject_id)
        .where(within(Notice.path, paths), Objection.missed_at.is_not(None) | is_due)
        .order_by(Objection.id)
    )
    return [
        Lapse(owner, f"/objections/{code}", "objection", due_at, notice=notice, office="officer")
        for owner, code, notice, due_at in db.session.execute(query)
    ]


def _find_unchecked_boxes(paths: Sequence[str], now: datetime) -> list[Lapse]:
    still_waits = NoticeSubject.gated & (Notice.gate_unconfirmed_at <= now)
    never = Notice.letter_box_at.is_(None) & (NoticeSubject.released_at.is_not(None) | still_waits)
    query = (
        select(Notice.owner_code, Notice.code, Notice.box_checked_at, Notice.letter_box_at)
        .add_columns(func.coalesce(func.min(NoticeSubject.released_at), Notice.gate_unconfirmed_at))
        .join_from(Notice, NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .where(within(Notice.path, paths), Notice.has_box)
        .where(never | (Notice.letter_box_at > NoticeSubject.released_at))
        .group_by(Notice.id)
        .order_by(Notice.id)
    )
    return [
        Lapse(owner, f"/notices/{code}", "box", due_at, checked_at, notice=code, entered_at=entered_at)
        for owner, code, checked_at, entered_at, due_at in db.session.execute(query)
    ]


def _find_backdated_pauses(paths: Sequence[str]) -> list[Lapse]:
    """Return the pauses that were entered under an earlier day when work was overdue, and so lower a penalty."""
    first_due_on = func.min(func.coalesce(Milestone.planned_on, Milestone.due_on))
    query = (
        select(SubjectRow.code, Pause.id, Pause.paused_on, Pause.at, first_due_on)
        .join_from(Pause, SubjectRow, SubjectRow.id == Pause.project_id)
        .join(Milestone, Milestone.project_id == Pause.project_id)
        .where(within(SubjectRow.path, paths), Pause.paused_on.is_not(None))
        .where(Milestone.state != "dropped")
        .where(Milestone.delivered_at.is_(None) | (Milestone.delivered_at > Pause.at))
        .group_by(SubjectRow.code, Pause.id)
        .order_by(Pause.id)
    )
    lapses = []
    for code, pause_id, paused_on, entered_at, due_on in db.session.execute(query):
        assert paused_on is not None
        url, paused_at = f"/projects/{code}/plan#pause-{pause_id}", end_of_day(paused_on, ZONE)
        if entered_at > (due_at := end_of_day(due_on, ZONE)):
            lapses.append(
                Lapse(code, url, "pause", due_at, paused_at, office="officer", entered_at=entered_at)
            )
    return lapses
