"""Correcting the plan and the report of a site visit."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.discussion.real_days import check_day
from micro_projects.deliberation.discussion.site_visits import queries, rules
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit
from micro_projects.disclosure.corrections.rows import Cell, RowRecord, build_cell
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web.i18n.messages import build_message

_MOST_VISITS = 1000


class _Visit(RowRecord):
    kind = "visit"
    roles = frozenset({"worker", "officer", "moderator"})
    hint = N_("如时间有误，踏勘以前请取消后重新安排。")

    def list_cells(self) -> Sequence[Cell]:
        visit: queries.Visit = self.row
        cells = [
            build_cell(visit.plan, "meeting", N_("集合地点"), "line"),
            build_cell(visit.plan, "leader", N_("带队人"), "line", value=visit.led_by, names=[visit.led_by]),
            build_cell(visit.plan, "look_at", N_("踏勘内容"), "text", max_length=rules.LONGEST),
        ]
        if visit.report:
            cells += [
                build_cell(
                    visit.report,
                    "found",
                    N_("现场踏勘记录"),
                    "text",
                    value=visit.seen,
                    max_length=rules.LONGEST,
                ),
                build_cell(visit.report, "count", N_("参加人数"), "count"),
                build_cell(visit.report, "happened_on", N_("踏勘日期"), "date"),
            ]
        return cells

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        if "happened_on" in edit.values:
            check_day(proposal_queries.by_id(self.subject.id), edit.values["happened_on"], self.row.report.at)
        return super().assess(edit, now)


def list_visit_records(subject: SubjectRow) -> list[Correctable]:
    page = Link("deliberation.visits", {"code": subject.code})
    records: list[Correctable] = []
    for number, visit in enumerate(reversed(queries.of_proposal(subject.id, 0, _MOST_VISITS)), 1):
        label = build_message(N_("第%(number)d次现场踏勘"), number=number)
        records.append(_Visit(subject, subject.code, visit.plan.id, label, page, visit, number=number))
    return records
