"""Find what is built from a corrected record, and where building it again gives something else.

No correction names its copies. Each notice and set of minutes compares itself with its own builder.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime
from typing import ClassVar

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.corrections import queries, rules
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Difference, Edit, Field
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.i18n.messages import build_message

_OUTDATED = N_("%(code)s的%(record)s与此前已确认的更正不一致，按原始记录重新生成。")


def list_subjects(code: str) -> Sequence[SubjectRow]:
    """Return the subjects with a code: a project shares its proposal's, and a notice's has none."""
    query = select(SubjectRow).where(SubjectRow.kind.in_(queries.SUBJECT_KINDS), SubjectRow.code == code)
    return db.session.scalars(query).all()


def find_differences(source: Correctable) -> Iterator[tuple[Correctable, Sequence[Difference]]]:
    """Rebuild every record that may quote `source`, and yield those that come out differently.

    Each is rebuilt only when asked for, so a notice sees the counts that the minutes before it have just stored.
    """
    records = [*queries.list_records(source.code), *source.list_quoting()]
    for subject in list_subjects(source.code):
        for group in disclosure_hookspecs.list_quoting_records.emit(subject):
            records += group
    return ((record, found) for record in records if (found := record.rebuild()))


class Rebuilding(Correctable):
    """What the corrections of an earlier release left inconsistent. Confirming it publishes the differences."""

    kind = "rebuilding"
    roles = rules.STAFF
    allows_clerical = False
    needs_reason = False
    heading = N_("按已确认的更正重新生成")
    announcement = N_("%(code)s此前的更正未在各处同步，现予补齐。%(effects)s")
    BOX: ClassVar[str] = "rebuilt"

    @classmethod
    def of(cls, record: Correctable) -> Rebuilding:
        """Return the rebuilding of all that is filed under the code of `record`, or quotes it."""
        label = build_message(N_("有关公示和纪要"))
        return cls(record.subject, record.code, record.subject.id, label, record.page)

    def list_fields(self) -> Sequence[Field]:
        return [Field(self.BOX, self.heading, "flag", False)]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Name the records that would change."""
        outdated = [record for record, _differences in find_differences(self)]
        require(outdated, rules.UNCHANGED)
        return Assessment([build_message(_OUTDATED, code=row.code, record=row.label) for row in outdated])

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Store nothing: the differences are published after it, as after any correction."""


def list_offered_records(code: str) -> list[Correctable]:
    """Return a code's records, with its rebuilding if that was proposed and is not yet confirmed."""
    records = queries.list_records(code)
    query = select(Correction.accepted).filter_by(code=code, kind=Rebuilding.kind)
    answers = db.session.scalars(query).all()
    return [*records, Rebuilding.of(records[0])] if answers and not any(answers) else records
