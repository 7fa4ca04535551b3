"""Rebuilding the milestones' published days of delay from a contract's corrected dates."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from sqlalchemy import select

from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Difference, Edit, Field
from micro_projects.disclosure.corrections.rules import ENTRY_KIND, read_new_values
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.notices import page_queries
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.milestones.timeline import count_days_late
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import build_message

DAYS_LATE = N_("逾期天数")
RECOUNTED = N_("逾期天数按更正后的合同日期重新计算。")


@dataclass
class PublishedDelay(Correctable):
    """The days of delay in the milestones' entries. Pages compute theirs afresh."""

    kind = "delay"
    roles = frozenset()

    contract: Contract

    def rebuild(self) -> Sequence[Difference]:
        """Count each completed milestone's days again."""
        published = self._load_milestone_delays()
        differences = []
        for row in project_queries.milestones(self.contract.id):
            name = f"milestones-{row.number - 1}-days_late"
            if row.completed_at and name in published:
                field = Field(name, DAYS_LATE, "count", published[name], row.title)
                differences.append(Difference(field, count_days_late(row.due_on, row.completed_at)))
        return [row for row in differences if row.field.value != row.new]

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
        return ()

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        return Assessment([build_message(RECOUNTED)])

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Store nothing: open data and dossiers read the new figures from the log."""


def list_delay_records(project: Project, contract: Contract) -> list[Correctable]:
    """Return the published delay, once the contract has been corrected."""
    if not (project.subject.is_corrected and correction_queries.list_published(project.code, "contract")):
        return []
    page = Link("projects.project", {"code": project.code})
    return [
        PublishedDelay(project.subject, project.code, contract.id, build_message(DAYS_LATE), page, contract)
    ]
