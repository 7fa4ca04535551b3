"""The finding that an upheld objection opens in a project on paper, in the words of its answer."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.corrections.records import Correctable
from micro_projects.disclosure.corrections.rows import Cell, build_cell
from micro_projects.disclosure.objections.quoted_answers import QuotedAnswer
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.web.i18n.messages import build_message

_LABEL = N_("发现事项%(code)s")


class _FindingText(QuotedAnswer):
    kind = "finding"

    def list_cells(self) -> Sequence[Cell]:
        return [build_cell(self.row, "text", N_("问题"), "text", value=self.row.told)]


def list_finding_records(subject: SubjectRow) -> list[Correctable]:
    query = select(Finding).filter_by(about_id=subject.id, raised_as="objection").order_by(Finding.id)
    page = Link("projects.project", {"code": subject.code})
    records: list[Correctable] = []
    for number, row in enumerate(db.session.scalars(query), 1):
        label = build_message(_LABEL, code=row.code)
        records.append(
            _FindingText(subject, subject.code, row.id, label, page, row, row.raised_at, number=number)
        )
    return records
