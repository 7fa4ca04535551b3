"""Commands for answering an evaluation, once per resident: online, by phone, on paper or at the counter.

Who answered and what was answered are stored in separate, unlinkable rows; but see `answer_box`.
"""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime, timedelta
from typing import NamedTuple

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people import second_person
from micro_projects.community.people.models import RollEntry
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.parties import require_no_conflict_of_interest
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.supervision.evaluations import answer_box, notifications, queries, rules
from micro_projects.supervision.evaluations.models import (
    EvaluationInvitation,
    EvaluationMark,
)
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

CALL_AGAIN = timedelta(hours=3)
"""The minimum interval between calls to one resident."""


class Answers(NamedTuple):
    solved: bool
    satisfaction: int


def answer(by: Actor, project: Project, said: Answers, now: datetime) -> None:
    """Record a resident's own online answer to the project's evaluation (X10)."""
    permit(by, "evaluation.answer", project.place_id, project.path)
    entry = by.roll_entry(project.place_id)
    assert entry is not None
    evaluation = _require_open_evaluation(project, now)
    answer_box.remove_staff_answer(evaluation.id, entry)
    _store_answer(by, project, evaluation, entry, said, "web", now)


def record(by: Actor, project: Project, who: str, said: Answers, now: datetime) -> None:
    """Record an answer that staff enter.

    `who` is a paper questionnaire's code or, at the counter, an ID, phone or roll number.
    """
    permit(by, "evaluation.record", project.place_id, project.path)
    require_no_conflict_of_interest(by, project)
    evaluation = _require_open_evaluation(project, now)
    slip = base32.normalize_code(who)
    if base32.is_valid_code(slip, rules.SLIP):
        invitation = require_found(queries.by_slip(evaluation.id, slip), rules.NOT_DRAWN)
        _store_answer(by, project, evaluation, invitation.entry_id, said, "paper", now)
    else:
        entry = proposal_queries.entry_typed(who, project.place_id, by)
        _store_answer(by, project, evaluation, entry.id, said, "counter", now)


def list_to_confirm(by: Actor, project: Project) -> list[tuple[EvaluationMark, RollEntry]]:
    """Return the unconfirmed answers that neither `by` nor their household entered."""
    permit(by, "evaluation.confirm", project.place_id, project.path)
    require_no_conflict_of_interest(by, project)
    evaluation = require_found(queries.newest(project.id), rules.NOT_ASKING)
    involved = second_person.find_involved(by)
    return [
        (mark, entry)
        for mark, entry in db.session.execute(queries.select_unconfirmed([evaluation.id]))
        if mark.by_id not in involved
    ]


def confirm(by: Actor, project: Project, entry_codes: Collection[str], now: datetime) -> None:
    """Let the answers that colleagues entered for these residents count."""
    marks = [mark for mark, entry in list_to_confirm(by, project) if entry.code in entry_codes]
    require(marks, second_person.NOTHING_CHOSEN)
    second_person.require_proven(by, now)
    for mark in marks:
        mark.awaits_check = False
    audit_trail.write_audit_entry(by, "evaluation.confirm", project.ref, now, answers=len(marks))


def print_slips(by: Actor, project: Project, made: Evaluation, slips: int, now: datetime) -> None:
    """Write the audit entry for printing questionnaires, because they show residents' names."""
    permit(by, "evaluation.record", project.place_id, project.path)
    require_no_conflict_of_interest(by, project)
    audit_trail.write_audit_entry(
        by, "evaluation.print_slips", project.ref, now, number=made.number, slips=slips
    )


def give_call(by: Actor, project: Project, now: datetime) -> EvaluationInvitation:
    """Assign the next invited resident for a staff member to phone, auditing the access."""
    permit(by, "evaluation.record", project.place_id, project.path)
    require_no_conflict_of_interest(by, project)
    evaluation = _require_open_evaluation(project, now)
    invitation = require_found(queries.next_to_call(evaluation.id, now - CALL_AGAIN), rules.NOBODY_TO_CALL)
    invitation.caller_id = by.id
    invitation.called_at = now
    audit_trail.write_audit_entry(
        by, "evaluation.show_phone", project.ref, now, number=evaluation.number, rank=invitation.rank
    )
    return invitation


def note_call(
    by: Actor, project: Project, outcome: str, said: Answers | None, now: datetime, *, rank: int | None = None
) -> None:
    """Record the outcome of a phone call for a project's evaluation: ``answered`` (with the answers `said`),
    ``unreached`` or ``declined``.

    `rank` identifies the resident that the page showed. Raises `Refused` if the caller has since been assigned
    someone else.
    """
    permit(by, "evaluation.record", project.place_id, project.path)
    require_no_conflict_of_interest(by, project)
    evaluation = _require_open_evaluation(project, now)
    displayed_invitation = db.session.get(EvaluationInvitation, (evaluation.id, rank)) if rank else None
    require(
        displayed_invitation is None
        or not queries.has_answered(evaluation.id, displayed_invitation.entry_id),
        rules.ANSWERED,
    )
    invitation = require_found(
        queries.being_called(evaluation.id, by.id, now - CALL_AGAIN), rules.NOT_YOUR_CALL
    )
    require(rank in (None, invitation.rank), rules.OTHER_CALL)
    invitation.caller_id = None
    if outcome == "answered":
        require(said is not None, rules.WRONG_ANSWER)
        assert said is not None
        _store_answer(by, project, evaluation, invitation.entry_id, said, "phone", now)
        return
    if outcome == "declined":
        invitation.declined_at = now
    else:
        invitation.calls += 1
    audit_trail.write_audit_entry(
        by,
        "evaluation.note_call",
        project.ref,
        now,
        number=evaluation.number,
        rank=invitation.rank,
        outcome=outcome,
    )


def _require_open_evaluation(project: Project, now: datetime) -> Evaluation:
    evaluation = require_found(queries.newest(project.id), rules.NOT_ASKING)
    require(evaluation.closed_at is None and now < evaluation.closes_at, rules.OVER, at=evaluation.closes_at)
    return evaluation


def _invite_newcomer(project: Project, evaluation: Evaluation, entry_id: int) -> EvaluationInvitation | None:
    """Invite a resident who has become eligible since an open evaluation began. Return None for anybody else."""
    if not queries.admits_later(project, evaluation, db.session.get_one(RollEntry, entry_id).person_id):
        return None
    slip = base32.generate_code(rules.SLIP)
    while queries.by_slip(evaluation.id, slip):
        slip = base32.generate_code(rules.SLIP)
    evaluation.asked += 1
    evaluation.asked_later += 1
    db.session.flush()  # a trigger allows no rank above `asked`
    invitation = EvaluationInvitation(
        evaluation_id=evaluation.id, rank=evaluation.asked, entry_id=entry_id, slip=slip, calls=0
    )
    db.session.add(invitation)
    db.session.flush()
    return invitation


def _store_answer(
    by: Actor,
    project: Project,
    evaluation: Evaluation,
    entry_id: int,
    answers: Answers,
    channel: str,
    now: datetime,
) -> None:
    """Store who answered apart from the anonymous answer, and notify them if staff entered it."""
    require(answers.satisfaction in rules.MARKS, rules.WRONG_ANSWER)
    require(not queries.has_answered(evaluation.id, entry_id), rules.ANSWERED)
    invitation = queries.find_invitation(evaluation.id, entry_id) or _invite_newcomer(
        project, evaluation, entry_id
    )
    is_invited = invitation is not None
    is_assisted = channel != "web"
    marked_id = invitation.entry_id if invitation else entry_id
    said = answer_box.Answer(int(is_invited), int(answers.solved), answers.satisfaction)
    answer_box.add_answer(evaluation.id, said, marked_id if is_assisted else None)
    db.session.add(
        EvaluationMark(
            evaluation_id=evaluation.id,
            entry_id=marked_id,
            drawn=is_invited,
            channel=channel,
            by_id=by.id if is_assisted else None,
            at=now,
            awaits_check=is_assisted,
        )
    )
    db.session.flush()
    person = db.session.get_one(RollEntry, entry_id).person_id if is_assisted else None
    audit_trail.write_audit_entry(
        by,
        "evaluation.answer",
        project.ref,
        now,
        on_behalf_of=person,
        number=evaluation.number,
        channel=channel,
    )
    if is_assisted:
        message = build_message(notifications.ANSWERED_FOR_YOU, title=project.title)
        send_notification([person], message, notifications.build_answer_url(project), now, at_once=True)
