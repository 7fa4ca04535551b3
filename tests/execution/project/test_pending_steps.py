"""A project's open task is completed by the corresponding action."""

from __future__ import annotations

import pytest

from builders.projects import Works
from micro_projects.execution.project import queries, task_actions
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


def test_complete_task_updates_only_matching_step_including_loaded_rows(works: Works) -> None:
    project = works.born().project
    with begin_write() as now:
        for number in (1, 2):
            task_actions.open_task(project, "deliver", "contractor", now, ref_id=number)
        loaded = {wait.ref_id: wait for wait in queries.list_open_tasks(project.id) if wait.what == "deliver"}
        loaded[2].ref_id = 3  # not written yet
        task_actions.complete_task(project, "deliver", now, 3)
        assert (loaded[1].met_at, loaded[2].met_at) == (None, now)
    assert [task_actions.is_open(project, "deliver", number) for number in (1, 3)] == [True, False]
