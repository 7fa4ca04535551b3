"""Correcting an update."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime

from sqlalchemy import select
from sqlalchemy.orm import undefer

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit
from micro_projects.disclosure.corrections.rows import Cell, RowRecord, build_cell
from micro_projects.execution.project.disclosure_actions import to_date_argument
from micro_projects.execution.project.queries import by_id
from micro_projects.execution.project.updates.rules import NO_STATUS, STATUS_CHOICES
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.oversight.visits.models import Inspection
from micro_projects.supervision.oversight.visits.update_rules import LONGEST, Progress, check_progress
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

_LABEL = N_("%(day)s的进展（%(code)s）")


class _Update(RowRecord):
    kind = "update"
    roles = frozenset({"worker", "officer"})
    hint = N_("此处用于改正填错的内容。情况有变化的，请发布新的进展。")

    def list_cells(self) -> Sequence[Cell]:
        row = self.row
        choices = tuple(STATUS_CHOICES.items())
        return [
            build_cell(row, "text", N_("一句话说明"), "line", value=row.told, max_length=LONGEST),
            build_cell(
                row,
                "status",
                N_("项目现在的情况"),
                "choice",
                prefix="work_",
                value=row.status or NO_STATUS,
                choices=choices,
            ),
            build_cell(row, "visited_on", N_("实际日期"), "date"),
            build_cell(row, "resumes_on", N_("预计恢复日期"), "date"),
            build_cell(row, "finishes_on", N_("预计完成日期"), "date"),
        ]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Staff answer to a supervisor, so they do not reword a supervisor's update among themselves."""
        approved_at = by_id(self.row.project_id).born_at
        check_progress(self._read(edit), *(at.astimezone(ZONE).date() for at in (approved_at, self.row.at)))
        return (
            Assessment()
            if self.row.by_staff
            else Assessment(confirmers=frozenset({"affairs", "council_member"}))
        )

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        progress = self._read(edit)
        estimates = {"resumes_on": progress.resumes_on, "finishes_on": progress.finishes_on}
        super().apply(
            by, replace(edit, values={**edit.values, **estimates, "work_status": progress.status}), now
        )

    def _read(self, edit: Edit) -> Progress:
        """An estimate goes with the status that it belonged to."""
        values = {cell.field.name: cell.field.value for cell in self.list_cells()} | dict(edit.values)
        status = "" if values["work_status"] == NO_STATUS else values["work_status"]
        resumes_on = values["resumes_on"] if status == "paused" else None
        finishes_on = None if status == "finished" else values["finishes_on"]
        return Progress(values["text"], values["visited_on"], status, resumes_on, finishes_on)


def list_update_records(subject: SubjectRow) -> list[Correctable]:
    query = select(Inspection).where(Inspection.project_id == subject.id, Inspection.shows != "")
    records: list[Correctable] = []
    for row in db.session.scalars(query.options(undefer(Inspection.told)).order_by(Inspection.number)):
        label = build_message(_LABEL, day=to_date_argument(row.visited_on), code=row.code)
        page = Link("projects.project", {"code": subject.code})
        records.append(
            _Update(
                subject,
                subject.code,
                row.id,
                label,
                page,
                row,
                number=row.number,
                is_offered=not row.is_hidden,
            )
        )
    return records
