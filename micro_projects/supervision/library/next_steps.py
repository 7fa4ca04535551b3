"""The optional step to record a finished project's lesson."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import (
    Executable,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.scope import Scope
from micro_projects.db.query_cache import built_once
from micro_projects.execution.next_steps.queries import build_record, select_records
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.kernel.tasks import MOST
from micro_projects.supervision.library.models import PastProject
from micro_projects.web import sole_community

LESSON = N_("简要总结经验，供其他社区参考")
_WORKER = frozenset({"worker"})

label_task("library.write_lesson", NC_("task", "总结项目经验"), Button.WRITE)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return a worker's evaluated projects that lack a lesson. They are finished, so no board lists them."""
    has_readers = not sole_community.get().code  # a lesson is for other communities
    if not has_readers or scope.viewer is None or "worker" not in scope.viewer.roles:
        return []
    return [
        NextStep(
            "library.write_lesson",
            build_record(row),
            LESSON,
            Link("library.lesson", {"code": row.code}),
            roles=_WORKER,
            people=scope.find_people(_WORKER, row.place_id),
            optional=True,
        )
        for row in db.session.execute(*_select_without_lesson(scope.place_ids))
    ]


@built_once
def _select_without_lesson(place_ids: Sequence[int]) -> Executable:
    query = select_records().join(PastProject, PastProject.project_id == Project.id)
    query = query.where(SubjectRow.place_id.in_(place_ids), PastProject.asked, PastProject.lesson == "")
    return query.order_by(Project.id).limit(MOST)
