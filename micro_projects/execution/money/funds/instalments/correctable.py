"""Correcting or withdrawing a published instalment."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import override

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit
from micro_projects.disclosure.corrections.rows import Cell, RowRecord, build_cell
from micro_projects.execution.money.funds.instalments import actions, queries
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import build_message

_LABEL = N_("第%(number)d笔拨款到账记录")


@dataclass
class PublishedInstalment(RowRecord):
    kind = "instalment"
    roles = frozenset({"worker", "finance", "officer"})

    cycle: Cycle

    @override
    def list_cells(self) -> Sequence[Cell]:
        return [
            build_cell(self.row, "amount", N_("到账金额"), "money"),
            build_cell(self.row, "happened_on", N_("到账日期"), "date"),
            build_cell(self.row, "is_withdrawn", N_("撤回：没有这笔拨款，或不属于本年度"), "flag"),
        ]

    @override
    def list_interested(self) -> Sequence[int]:
        return ()

    @override
    def assess(self, edit: Edit, now: datetime) -> Assessment:
        amount, day = (edit.values.get(name, getattr(self.row, name)) for name in ("amount", "happened_on"))
        actions.check_values(self.cycle, amount, day, self.row.recorded_at, own=self.row)
        return Assessment(confirmers=frozenset({"finance", "officer"}))


def list_instalment_records(subject: SubjectRow) -> list[Correctable]:
    cycle = db.session.get_one(Cycle, subject.id)
    return [
        PublishedInstalment(
            subject,
            subject.code,
            row.id,
            build_message(_LABEL, number=row.number),
            Link("funds.instalment", {**cycle.url_args, "number": row.number}),
            row,
            cycle,
            number=row.number,
        )
        for row in queries.list_instalments(subject.id)
        if row.confirmed
    ]
