"""Correcting the written explanation of a difference in the counts. The counts themselves stay."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from sqlalchemy import select

from micro_projects.community.audit_trail import interested_parties
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.corrections.records import Correctable
from micro_projects.disclosure.corrections.rows import Cell, RowRecord, build_cell
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import Subject
from micro_projects.voting.reconciliation.models import RoundDifference
from micro_projects.voting.reconciliation.rules import LONGEST_EXPLANATION, PILES
from micro_projects.web.i18n.messages import build_message

_LABEL = N_("票数差异的书面说明（%(pile)s）")


class _Explanation(RowRecord):
    kind = "explanation"
    roles = frozenset({"worker", "officer"})
    hint = N_("票数不能更正。如票数有误，请对表决结果的公示提出异议。")

    def list_cells(self) -> Sequence[Cell]:
        return [build_cell(self.row, "explanation", N_("书面说明"), "text", max_length=LONGEST_EXPLANATION)]

    def list_interested(self) -> Collection[int]:
        return interested_parties.in_any([Subject(self.subject.kind, self.subject.id)])


def list_explanation_records(subject: SubjectRow) -> list[Correctable]:
    query = select(RoundDifference).filter_by(round_id=subject.id).order_by(RoundDifference.id)
    explained = db.session.scalars(query.where(RoundDifference.explained_at.is_not(None)))
    page = Link("voting.reconciliation", {"code": subject.code})
    return [
        _Explanation(
            subject,
            subject.code,
            row.id,
            build_message(_LABEL, pile=build_message(PILES[row.pile])),
            page,
            row,
            number=number,
            is_offered=row.superseded_at is None,
        )
        for number, row in enumerate(explained, 1)
    ]
