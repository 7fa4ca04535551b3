"""Bringing the published days of delay into line with a contract's corrected dates."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import Any

from sqlalchemy import select

from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit, Field
from micro_projects.disclosure.corrections.rules import ENTRY_KIND, read_new_values
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.notices import page_queries
from micro_projects.disclosure.notices.correctable import find_notice_field
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.milestones.timeline import count_days_late
from micro_projects.execution.project import hook_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.models import Project
from micro_projects.execution.settlement import queries as settlement_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_
from micro_projects.web import context
from micro_projects.web.i18n.messages import Sentence, build_message

RECOUNT = "recounted"
DAYS_LATE = N_("逾期天数")
RECOUNTED = N_("逾期天数按更正后的合同日期重新计算。")
OUTDATED = N_("已公开的逾期天数仍按更正前的合同日期计算，需要重新计算。")


@dataclass
class PublishedDelay(Correctable):
    """The days of delay in the acceptance notice and the milestones' entries. Pages compute theirs afresh."""

    kind = "delay"
    roles = frozenset({"officer", "finance"})
    hint = N_("无需填写数字，勾选后系统将重新计算。")

    contract: Contract

    @cached_property
    def outdated(self) -> list[tuple[Field, int]]:
        """Each published figure that no longer follows from the dates, with the one that does."""
        figures = []
        if found := find_notice_field(self.subject.id, "E3", "days_late"):
            figures.append((found[1], settlement_queries.delay(self.contract, context.now()).days))
        published = self._load_milestone_delays()
        for row in project_queries.milestones(self.contract.id):
            name = f"milestones-{row.number - 1}-days_late"
            if row.completed_at and name in published:
                field = Field(name, DAYS_LATE, "count", published[name], row.title, derived=True)
                figures.append((field, count_days_late(row.due_on, row.completed_at)))
        return [(field, days) for field, days in figures if field.value != days]

    def _load_milestone_delays(self) -> dict[str, int]:
        query = (
            select(ContentPart)
            .join(LogEntry, (LogEntry.log_id == ContentPart.log_id) & (LogEntry.index == ContentPart.index))
            .where(LogEntry.subject_kind == "project", LogEntry.subject_id == self.subject.id)
            .where(LogEntry.kind.in_(("project.milestone_submitted", "project.milestone", ENTRY_KIND)))
            .where(ContentPart.name == "facts")
            .order_by(LogEntry.log_id, LogEntry.index)
        )
        delays: dict[str, int] = {}
        for part in db.session.scalars(query).all():
            facts = page_queries.facts_of({"facts": part}) or {}
            if facts.get("corrected_record") == self.kind:
                delays |= read_new_values(facts["changes"])
            elif "days_late" in facts:
                delays[f"milestones-{facts['milestone'] - 1}-days_late"] = facts["days_late"]
        return delays

    def list_fields(self) -> Sequence[Field]:
        """Return the one box to tick, and the figures that follow from it."""
        box = Field(RECOUNT, N_("按更正后的合同重新计算"), "flag", False)
        return [box, *(field for field, _days in self.outdated)]

    def list_interested(self) -> Collection[int]:
        """Return those recused from the project."""
        return hook_queries.list_recused_people(self.subject.id)

    def describe_disagreement(self) -> Sentence:
        """Say that the figures are outdated; the record is listed only while they are."""
        return build_message(OUTDATED)

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Count the days again."""
        recounted = {field.name: days for field, days in self.outdated}
        return Assessment(
            [build_message(RECOUNTED)], recounted, frozenset({"officer", "finance", "district"})
        )

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Store nothing: open data and dossiers read the new figures from the log."""

    def list_outdated(self, edit: Edit) -> Sequence[tuple[Correctable, Mapping[str, Any]]]:
        """Return the acceptance notice, if its figure has changed."""
        found = find_notice_field(self.subject.id, "E3", "days_late")
        if found is None or "days_late" not in edit.values:
            return []
        return [(found[0], {"days_late": edit.values["days_late"]})]


def list_delay_records(project: Project, contract: Contract) -> list[Correctable]:
    """Return the published delay, if a correction of the contract has outdated it."""
    if not (project.subject.is_corrected and correction_queries.list_published(project.code, "contract")):
        return []
    page = Link("projects.project", {"code": project.code})
    record = PublishedDelay(
        project.subject, project.code, contract.id, build_message(DAYS_LATE), page, contract
    )
    return [record] if record.outdated else []
