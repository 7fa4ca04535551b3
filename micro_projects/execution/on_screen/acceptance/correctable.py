"""The fault that an upheld objection adds to an acceptance, in the words of its answer."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.corrections.records import Correctable
from micro_projects.disclosure.corrections.rows import Cell, build_cell
from micro_projects.disclosure.objections.quoted_answers import QuotedAnswer
from micro_projects.execution.on_screen.acceptance import rules
from micro_projects.execution.on_screen.acceptance.models import Acceptance, CheckItem, CheckItemEvent
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import build_message


class _Fault(QuotedAnswer):
    kind = "fault"

    def list_cells(self) -> Sequence[Cell]:
        return [build_cell(self.row, "text", N_("问题"), "text")]


def list_fault_records(subject: SubjectRow) -> list[Correctable]:
    query = (
        select(CheckItemEvent)
        .join(CheckItem, CheckItem.id == CheckItemEvent.item_id)
        .join(Acceptance, Acceptance.id == CheckItem.acceptance_id)
        .where(Acceptance.project_id == subject.id, CheckItem.text == rules.OBJECTION)
        .where(CheckItemEvent.kind == "failed")
        .order_by(CheckItemEvent.id)
    )
    label = build_message(N_("须整改的问题"))
    page = Link("projects.project", {"code": subject.code})
    return [
        _Fault(subject, subject.code, row.id, label, page, row, row.at, number=number)
        for number, row in enumerate(db.session.scalars(query), 1)
    ]
