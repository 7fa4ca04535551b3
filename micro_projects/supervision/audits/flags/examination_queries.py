"""Red-flag rows together with the auditors' notes on them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from typing import Any, NamedTuple

from sqlalchemy import exists, select

from micro_projects.community.people.models import Person
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.supervision.audits import rules
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.examination_models import FlagExamination
from micro_projects.supervision.audits.flags.scope import within
from micro_projects.supervision.oversight.findings.models import Finding


class Entry(NamedTuple):
    """A flag row with its key and its notes, oldest first, each with its author's name."""

    row: Any
    key: str
    notes: Sequence[tuple[FlagExamination, str]]
    remarks: Sequence[tuple[FlagExamination, str]] = ()

    @property
    def examined(self) -> bool:
        return bool(self.notes) and self.notes[-1][0].examined


def load_notes(reader: Actor | None) -> dict[tuple[str, str], list[tuple[FlagExamination, str]]]:
    """Return the notes from areas that the reader audits independently, by flag and key, with their authors.

    A withdrawn finding no longer counts, so its lead returns to the queue. Without a reader, return all.
    """
    is_withdrawn = exists().where(
        Finding.id == FlagExamination.finding_id, Finding.state == "closed", Finding.answers == 0
    )
    query = (
        select(FlagExamination, Person.public_name)
        .join(Person, Person.id == FlagExamination.by_id)
        .where(~is_withdrawn)
        .order_by(FlagExamination.id)
    )
    if reader:
        query = query.where(within(FlagExamination.path, reader.paths("auditor")))
    roles = [(holding.role, holding.path) for holding in reader.bound_by] if reader else []
    notes = defaultdict(list)
    for note, name in db.session.execute(query):
        if rules.independent(note.path, roles):
            notes[note.flag, note.key].append((note, name))
    return notes


def build_entry(row: object, key: str, notes: Sequence[tuple[FlagExamination, str]]) -> Entry:
    """Return a row with its conclusions and its remarks apart."""
    if not notes:
        return Entry(row, key, ())
    by_kind = group_by(notes, lambda named: named[0].is_remark)
    return Entry(row, key, by_kind.get(False, []), by_kind.get(True, []))
