"""Commands for answering an evaluation, once per resident: online, by phone, on paper or at the counter.

Who answered and what was answered are stored in separate, unlinkable rows.
"""

from __future__ import annotations

import secrets
from datetime import datetime, timedelta
from typing import NamedTuple

from micro_projects.community.journal import actions as journal
from micro_projects.community.letters.actions import send_notification
from micro_projects.community.people.models import RollEntry
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.parties import require_no_conflict_of_interest
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.proposals.proposal import queries as residents
from micro_projects.supervision.evaluations import notifications, queries, rules
from micro_projects.supervision.evaluations.models import EvaluationAnswer, EvaluationAsked, EvaluationMark
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

CALL_AGAIN = timedelta(hours=3)
"""The minimum interval between calls to one resident."""


class Said(NamedTuple):
    """A resident's answers to the two evaluation questions."""

    solved: bool
    satisfaction: int


def answer(by: Actor, project: Project, said: Said, now: datetime) -> None:
    """Record a resident's own online answer to the project's evaluation (X10).

    Raises `Refused` if it is closed or they already answered.
    """
    permit(by, "evaluation.answer", project.place_id, project.path)
    entry = by.roll_entry(project.place_id)
    assert entry is not None
    _write(by, project, _open(project, now), entry, said, "web", now)


def record(by: Actor, project: Project, who: str, said: Said, now: datetime) -> None:
    """Record an answer entered by staff.

    `who` is a paper questionnaire's code or, at the counter, the resident's id, phone or roll number.
    """
    permit(by, "evaluation.record", project.place_id, project.path)
    require_no_conflict_of_interest(by, project)
    made, slip = _open(project, now), base32.normalize_code(who)
    if base32.is_valid_code(slip, rules.SLIP):
        drawn = require_found(queries.by_slip(made.id, slip), rules.NOT_DRAWN)
        _write(by, project, made, drawn.entry_id, said, "paper", now)
    else:
        entry = residents.entry_typed(who, project.place_id)
        _write(by, project, made, entry.id, said, "counter", now)


def print_slips(by: Actor, project: Project, made: Evaluation, slips: int, now: datetime) -> None:
    """Write the audit entry for printing questionnaires, because they show residents' names."""
    permit(by, "evaluation.record", project.place_id, project.path)
    require_no_conflict_of_interest(by, project)
    journal.write_audit_entry(by, "evaluation.print_slips", project.ref, now, number=made.number, slips=slips)


def give_call(by: Actor, project: Project, now: datetime) -> EvaluationAsked:
    """Assign and return the next invited resident for a staff member to phone, auditing the access.

    Raises `Refused` if there is nobody to call.
    """
    permit(by, "evaluation.record", project.place_id, project.path)
    require_no_conflict_of_interest(by, project)
    made = _open(project, now)
    asked = require_found(queries.next_to_call(made.id, now - CALL_AGAIN), rules.NOBODY_TO_CALL)
    asked.caller_id, asked.called_at = by.id, now
    journal.write_audit_entry(
        by, "evaluation.show_phone", project.ref, now, number=made.number, rank=asked.rank
    )
    return asked


def note_call(
    by: Actor, project: Project, outcome: str, said: Said | None, now: datetime, *, rank: int | None = None
) -> None:
    """Record the outcome of a phone call for a project's evaluation: ``answered`` (with the answers `said`),
    ``unreached`` or ``declined``.

    `rank` identifies the resident that the page showed. Raises `Refused` if the caller has since been assigned
    someone else.
    """
    permit(by, "evaluation.record", project.place_id, project.path)
    require_no_conflict_of_interest(by, project)
    made = _open(project, now)
    shown = db.session.get(EvaluationAsked, (made.id, rank)) if rank else None
    require(shown is None or not queries.has_answered(made.id, shown.entry_id), rules.ANSWERED)
    asked = require_found(queries.being_called(made.id, by.id, now - CALL_AGAIN), rules.NOT_YOUR_CALL)
    require(rank in (None, asked.rank), rules.OTHER_CALL)
    asked.caller_id = None
    if outcome == "answered":
        require(said is not None, rules.WRONG_ANSWER)
        assert said is not None
        _write(by, project, made, asked.entry_id, said, "phone", now)
        return
    if outcome == "declined":
        asked.declined_at = now
    else:
        asked.calls += 1
    journal.write_audit_entry(
        by, "evaluation.note_call", project.ref, now, number=made.number, rank=asked.rank, outcome=outcome
    )


def _open(project: Project, now: datetime) -> Evaluation:
    """Return the project's evaluation that is accepting answers. Raises `Refused` if there is none."""
    made = require_found(queries.newest(project.id), rules.NOT_ASKING)
    require(made.closed_at is None and now < made.closes_at, rules.OVER, at=made.closes_at)
    return made


def _write(
    by: Actor, project: Project, made: Evaluation, entry_id: int, said: Said, channel: str, now: datetime
) -> None:
    """Store that a resident answered and, separately, the anonymous answer; notify them if staff entered it.

    Raises `Refused` if they already answered.
    """
    require(said.satisfaction in rules.MARKS, rules.WRONG_ANSWER)
    require(not queries.has_answered(made.id, entry_id), rules.ANSWERED)
    asked = queries.asked(made.id, entry_id)
    drawn = asked is not None
    helped = channel != "web"
    db.session.add(
        EvaluationMark(
            evaluation_id=made.id,
            entry_id=asked.entry_id if asked else entry_id,
            drawn=drawn,
            channel=channel,
            by_id=by.id if helped else None,
            at=now,
        )
    )
    db.session.flush()
    db.session.add(
        EvaluationAnswer(
            id=secrets.randbits(62),
            evaluation_id=made.id,
            drawn=drawn,
            solved=said.solved,
            satisfaction=said.satisfaction,
        )
    )
    db.session.flush()
    person = db.session.get_one(RollEntry, entry_id).person_id if helped else None
    journal.write_audit_entry(
        by, "evaluation.answer", project.ref, now, on_behalf_of=person, number=made.number, channel=channel
    )
    if helped:
        told = build_message(notifications.WRITTEN_DOWN, title=project.title)
        send_notification([person], told, f"/projects/{project.code}/evaluation", now, at_once=True)
