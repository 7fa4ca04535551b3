"""Correcting or withdrawing a published copy of an outside inspection."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import datetime

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit
from micro_projects.disclosure.corrections.rows import Cell, RowRecord, build_cell
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.supervision.oversight.findings import queries as finding_queries
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.supervision.oversight.outside import queries, rules
from micro_projects.supervision.oversight.outside.models import OutsideInspection
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.supervision.oversight.outside import actions, rectification_actions

_LABEL = N_("上级检查%(code)s")


@dataclass
class _InspectionRecord(RowRecord):
    kind = "outside_inspection"
    roles = frozenset(rules.CORRECTORS)
    hint = N_("如检查对象或检查结果有误，请撤回后重新登记。已有答复的整改通知不能撤回。")
    allows_clerical = False  # one character can change what another office is said to have found

    finding: Finding | None

    def list_cells(self) -> Sequence[Cell]:
        row, finding = self.row, self.finding
        text = finding.told if finding else row.text_told
        cells = [
            build_cell(row, "office_name", N_("检查单位"), "line", max_length=rules.LONGEST_NAME),
            build_cell(row, "happened_on", N_("检查日期"), "date"),
            build_cell(
                finding or row, "text", N_("检查意见"), "text", value=text, max_length=rules.LONGEST_TEXT
            ),
            build_cell(row, "deadline_on", N_("整改期限"), "date"),
        ]
        if not (finding and finding.answers):
            cells.append(build_cell(row, "is_withdrawn", N_("撤回该检查记录"), "flag"))
        return cells

    def find_obstacle(self) -> Refusal | None:
        return rules.WITHDRAWN if self.row.is_withdrawn else None

    def list_interested(self) -> Collection[int]:
        """Having entered or confirmed the copy bars nobody from confirming its correction."""
        return ()

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        day = actions.check_inspection_day(
            edit.values.get("happened_on", self.row.happened_on), self.row.year, now
        )
        rules.check_deadline(edit.values.get("deadline_on", self.row.deadline_on), day)
        for answer, _name, _text in finding_queries.list_answers(self.finding.id) if self.finding else ():
            require(day <= answer.day, rules.AFTER_ANSWER)
        return Assessment()

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        super().apply(by, edit, now)
        db.session.flush()  # a trigger lets the finding's text change only on its own
        if self.finding and "deadline_on" in edit.values:
            rectification_actions.correct_deadline(self.finding, edit.values["deadline_on"], now)
        if self.finding and edit.values.get("is_withdrawn"):
            rectification_actions.drop_rectification(by, self.finding, now)


def list_inspection_records(subject: SubjectRow) -> list[Correctable]:
    return [
        _InspectionRecord(
            subject,
            subject.code,
            row.id,
            build_message(_LABEL, code=row.code),
            Link("oversight.show_outside_inspection", {"code": row.code}),
            row,
            finding,
            number=row.number,
        )
        for row, finding in queries.list_inspections(
            OutsideInspection.about_id == subject.id, queries.IS_CONFIRMED
        )
    ]
