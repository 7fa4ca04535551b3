"""An open evaluation's answers, sealed as one value under a key that is never backed up.

Rows would name their respondents by their order on disk, or by what one night's backup adds to the last.
"""

from __future__ import annotations

import json
import secrets
from typing import NamedTuple

from sqlalchemy import delete, insert, select

from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.server_keys import ServerKey
from micro_projects.db.transactions import write_transaction
from micro_projects.extensions import db
from micro_projects.supervision.evaluations.models import EvaluationAnswer, EvaluationBox, EvaluationMark
from micro_projects.supervision.evaluations.queries import entries_like


class Answer(NamedTuple):
    """One answer. The flags are 0 or 1, so that every answer is equally long when sealed."""

    drawn: int
    solved: int
    satisfaction: int


class Box(NamedTuple):
    """The anonymous answers, and by roll entry those that staff entered, which their resident can still replace."""

    final: list[Answer]
    by_staff: dict[int, Answer]

    @property
    def answers(self) -> list[Answer]:
        return [*self.final, *self.by_staff.values()]


def _get_key(evaluation_id: int) -> ServerKey:
    return ServerKey(f"ratings/{evaluation_id}")


def read_box(evaluation_id: int) -> Box:
    """Return an evaluation's box; empty if it has closed, or its key is gone."""
    row = db.session.get(EvaluationBox, evaluation_id)
    content = _get_key(evaluation_id).open(row.sealed) if row else None
    final, by_staff = json.loads(content) if content else ([], {})
    return Box([Answer(*said) for said in final], {int(key): Answer(*said) for key, said in by_staff.items()})


def _open_box(evaluation_id: int) -> Box:
    """Return the box for changing. If its key is gone, so are its answers, and everybody may answer again."""
    row = db.session.get(EvaluationBox, evaluation_id)
    if row and _get_key(evaluation_id).open(row.sealed) is None:
        db.session.delete(row)
        db.session.flush()
        db.session.execute(delete(EvaluationMark).filter_by(evaluation_id=evaluation_id))
    return read_box(evaluation_id)


def _store_box(evaluation_id: int, box: Box) -> None:
    content = json.dumps([sorted(box.final), box.by_staff]).encode()
    db.session.merge(EvaluationBox(evaluation_id=evaluation_id, sealed=_get_key(evaluation_id).seal(content)))
    db.session.flush()


def add_answer(evaluation_id: int, answer: Answer, entered_for: int | None) -> None:
    """Add an answer, before its mark is stored. `entered_for` is the resident's roll entry if staff entered it."""
    box = _open_box(evaluation_id)
    if entered_for is None:
        box.final.append(answer)
    else:
        box.by_staff[entered_for] = answer
    _store_box(evaluation_id, box)


def find_staff_answer(evaluation_id: int, entry_id: int) -> int | None:
    """Return the roll entry under which staff entered an answer that this resident can replace."""
    entered = select(EvaluationMark.entry_id).filter_by(evaluation_id=evaluation_id)
    found = db.session.scalar(
        entered.where(EvaluationMark.by_id.is_not(None), EvaluationMark.entry_id.in_(entries_like(entry_id)))
    )
    return found if found and found in read_box(evaluation_id).by_staff else None


def remove_staff_answer(evaluation_id: int, entry_id: int) -> None:
    """Remove any answer that staff entered for the resident. The audit trail still shows who entered it."""
    if found := find_staff_answer(evaluation_id, entry_id):
        box = read_box(evaluation_id)
        del box.by_staff[found]
        _store_box(evaluation_id, box)
        db.session.execute(delete(EvaluationMark).filter_by(evaluation_id=evaluation_id, entry_id=found))


def unlink_answers_of(person_id: int) -> None:
    """Make the answers that staff entered for a person final and anonymous, or discard them if unconfirmed."""
    marks = (
        select(EvaluationMark)
        .join(RollEntry, RollEntry.id == EvaluationMark.entry_id)
        .where(RollEntry.person_id == person_id)
    )
    for mark in db.session.scalars(marks).all():
        box = read_box(mark.evaluation_id)
        if mark.entry_id in box.by_staff:
            answer = box.by_staff.pop(mark.entry_id)
            if mark.awaits_check:
                db.session.delete(mark)
            else:
                box.final.append(answer)
            _store_box(mark.evaluation_id, box)


def discard_unconfirmed(evaluation_id: int) -> int:
    """Remove the answers that nobody confirmed, with their marks, and return their number."""
    box = _open_box(evaluation_id)
    marks = delete(EvaluationMark).filter_by(evaluation_id=evaluation_id, awaits_check=True)
    entry_ids = db.session.scalars(marks.returning(EvaluationMark.entry_id)).all()
    for entry_id in entry_ids:
        del box.by_staff[entry_id]
    if entry_ids:
        _store_box(evaluation_id, box)
    return len(entry_ids)


def empty_box(evaluation_id: int) -> list[bool]:
    """At closing, store the answers anonymously in random order, and destroy the box and its key.

    Returns whether each invitee's answer that staff entered says "solved". The rows do not say who entered them,
    which would identify a lone one for ever.
    """
    box = _open_box(evaluation_id)
    rows = [
        {"id": secrets.randbits(62), "evaluation_id": evaluation_id, **answer._asdict()}
        for answer in box.answers
    ]
    if rows:
        db.session.execute(insert(EvaluationAnswer), sorted(rows, key=lambda row: row["id"]))
    db.session.execute(delete(EvaluationBox).filter_by(evaluation_id=evaluation_id))
    _get_key(evaluation_id).destroy_after_commit()
    return [bool(answer.solved) for answer in box.by_staff.values() if answer.drawn]


def seal_boxes() -> None:
    """Seal the boxes that an upgrade left unsealed, and start afresh those whose key is gone."""
    for evaluation_id, sealed in db.session.execute(
        select(EvaluationBox.evaluation_id, EvaluationBox.sealed)
    ).all():
        if not _get_key(evaluation_id).has_sealed(sealed):
            with write_transaction(db.session()):
                _store_box(evaluation_id, _open_box(evaluation_id))
