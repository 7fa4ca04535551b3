"""Task lists and queries that existed only between two releases, and so are in no release's record."""

from importlib import import_module

import pytest

pytestmark = [
    pytest.mark.filterwarnings("ignore:micro_projects.* is now:DeprecationWarning"),
    pytest.mark.fast,
]


@pytest.mark.parametrize(
    ("module", "name"),
    [
        ("deliberation.council.summaries.tasks", "list_tasks"),
        ("proposals.prior_review.tasks", "list_tasks"),
        ("neighbourhood.tasks", "list_tasks"),
        ("neighbourhood.exchange.tasks", "select_tasks"),
        ("neighbourhood.mediation.tasks", "select_tasks"),
    ],
)
def test_former_task_list_is_importable(module, name):
    assert callable(getattr(import_module(f"micro_projects.{module}"), name))


def test_former_queries_run_on_the_current_schema(inside):
    from micro_projects.deliberation.council.summaries.queries import list_open_cycles
    from micro_projects.supervision.oversight.panel.queries import find_busy_people

    assert list_open_cycles(["FT/"]) == []
    assert find_busy_people([1], load=1) == set()
