"""Let a resident replace the evaluation answer that staff entered for them, while the evaluation is open."""

from __future__ import annotations

from sqlalchemy import delete, select

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RollEntry
from micro_projects.extensions import db
from micro_projects.supervision.evaluations.models import EvaluationAnswer, EvaluationMark, ReplaceableAnswer
from micro_projects.supervision.evaluations.queries import entries_like

_CONTEXT = "evaluation answer"


def keep_link(evaluation_id: int, entry_id: int, answer_id: int) -> None:
    """Store, encrypted, which answer staff entered for a resident."""
    vault = people_queries.vault()
    key = vault.new_key()
    sealed_id = vault.seal(key, _CONTEXT, f"{answer_id:020}")  # padded, so that its length says nothing
    db.session.add(
        ReplaceableAnswer(evaluation_id=evaluation_id, entry_id=entry_id, key=key, sealed_id=sealed_id)
    )


def find_link(evaluation_id: int, entry_id: int) -> ReplaceableAnswer | None:
    """Return the link to the resident's answer if they can replace it."""
    query = select(ReplaceableAnswer).filter_by(evaluation_id=evaluation_id)
    return db.session.scalar(query.where(ReplaceableAnswer.entry_id.in_(entries_like(entry_id))))


def _read_answer_id(link: ReplaceableAnswer) -> int:
    return int(people_queries.vault().open(link.key, _CONTEXT, link.sealed_id))


def list_staff_verdicts(evaluation_id: int) -> list[bool]:
    """Return whether each invitee's answer that is still linked says "solved".

    The answers themselves do not say who entered them, which would identify a lone one for ever.
    """
    links = db.session.scalars(select(ReplaceableAnswer).filter_by(evaluation_id=evaluation_id))
    linked_ids = {_read_answer_id(link) for link in links}
    query = select(EvaluationAnswer.id, EvaluationAnswer.solved).filter_by(
        evaluation_id=evaluation_id, drawn=True
    )
    return [solved for answer_id, solved in db.session.execute(query) if answer_id in linked_ids]


def remove_staff_answer(evaluation_id: int, entry_id: int) -> None:
    """Remove any answer that staff entered for the resident. The audit trail still shows who entered it."""
    if link := find_link(evaluation_id, entry_id):
        answer_id = _read_answer_id(link)
        db.session.execute(
            delete(EvaluationMark).filter_by(evaluation_id=evaluation_id, entry_id=link.entry_id)
        )
        db.session.execute(delete(EvaluationAnswer).filter_by(id=answer_id))
        db.session.delete(link)


def delete_links(evaluation_id: int) -> None:
    """Make all of a closed evaluation's answers final and unlinkable."""
    db.session.execute(delete(ReplaceableAnswer).filter_by(evaluation_id=evaluation_id))


def delete_links_of(person_id: int) -> None:
    """Make the answers that staff entered for a person final and unlinkable. They still count."""
    entries = select(RollEntry.id).filter_by(person_id=person_id)
    db.session.execute(delete(ReplaceableAnswer).where(ReplaceableAnswer.entry_id.in_(entries)))
