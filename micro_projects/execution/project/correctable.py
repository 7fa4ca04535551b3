"""Describing the project of a hidden proposal, so that the public knows what its money pays for."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.inbox import actions as inbox
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit, Field
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.disclosure.masks.cells import Record
from micro_projects.disclosure.masks.rules import REDACTED, contains_copy, has_placeholder
from micro_projects.execution.project import description_queries, hook_queries
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.proposals.proposal.text_fields import FIELD_SPECS
from micro_projects.web.i18n.messages import build_message, translate_message

_LABELS = {"title": N_("项目名称"), "wish": N_("项目内容"), "location": N_("地点")}
STANDS_IN = N_("提案原文已隐藏，改以本说明对外公开；已表决的文本及其校验值不变。")
TELL_AUTHOR = N_("工作人员已为您的提案%(code)s补写了公开说明，请核对是否符合原意。")
UNPUBLISHABLE = Refusal(
    "description_unpublishable",
    N_("“%(field)s”未填写，或与被隐藏的文字相同。"),
    N_("请改用适合公开的表述。"),
    422,
)


@dataclass
class Description(Correctable):
    """A project's public title, content and place. The proposal stays hidden and keeps its hash (invariant 3)."""

    kind = description_queries.KIND
    roles = frozenset({"worker", "officer"})
    announcement = N_("现公布%(code)s的%(record)s，内容附后。%(effects)s")
    allows_clerical = False
    hint = N_("提案原文已隐藏。请用适合公开的文字写明获批事项，不得改变原意。")

    project: Project

    def list_fields(self) -> Sequence[Field]:
        """Return the three texts, blank until they have been written."""
        described = description_queries.load_description(self.project)
        return [
            Field(
                name,
                label,
                "text" if FIELD_SPECS[name].prose else "line",
                described.get(name, ""),
                max_length=FIELD_SPECS[name].most,
            )
            for name, label in _LABELS.items()
        ]

    def list_interested(self) -> Collection[int]:
        return hook_queries.list_recused_people(self.project.id)

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Refuse a description that is incomplete, or would publish the hidden text again."""
        hidden = mask_queries.list_fields(Record("proposal", str(self.project.proposal_id)))
        for field in self.list_fields():
            text = edit.values.get(field.name, field.value)
            is_copy = any(contains_copy(text, phrase) for _column, phrase in hidden)
            require(
                text.strip() and not has_placeholder(text) and not is_copy,
                UNPUBLISHABLE,
                field=translate_message(build_message(field.label)),
            )
        return Assessment([build_message(STANDS_IN)])

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Rename the project and tell the author. The content is read from the log."""
        project = self.project
        project.title = edit.values.get("title", project.title)
        project.location = edit.values.get("location", project.location)
        disclosure_hookspecs.title_corrected.emit(project.KIND, project.id, now)
        if project.author_id:
            message = build_message(TELL_AUTHOR, code=self.code)
            inbox.send_notification([project.author_id], message, f"/projects/{self.code}", now)

    def follow_redaction(self, now: datetime) -> None:
        """Hide a redacted title or place, or show a restored one."""
        values = correction_queries.load_new_values(self.code, self.kind)
        for name in values.keys() & {"title", "location"}:
            if REDACTED in (values[name], getattr(self.project, name)):
                setattr(self.project, name, values[name])
        disclosure_hookspecs.title_corrected.emit(self.project.KIND, self.project.id, now)


def list_description_records(project: Project) -> list[Correctable]:
    query = select(Project.id).where(Project.id == project.id, description_queries.is_proposal_hidden())
    if db.session.scalar(query) is None:
        return []
    page = Link("projects.project", {"code": project.code})
    return [
        Description(project.subject, project.code, project.id, build_message(N_("公开说明")), page, project)
    ]
