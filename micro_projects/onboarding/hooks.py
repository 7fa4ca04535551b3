"""Hook implementations for setup: the administrator's tasks, re-elections and deaths."""

from __future__ import annotations

from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.onboarding import tasks
from micro_projects.onboarding.deaths import next_steps as death_next_steps
from micro_projects.onboarding.handover import actions, next_steps, queries
from micro_projects.web import hookspecs as web_hookspecs

BINDINGS = (
    web_hookspecs.list_desk_items.bind("founding", tasks.items),
    next_step_hookspecs.list_next_steps.bind("handovers", next_steps.list_steps),
    next_step_hookspecs.list_next_steps.bind("deaths", death_next_steps.list_steps),
    people_hookspecs.account_activated.bind(actions.pass_awaited_duties),
    people_hookspecs.select_unactivated_successors.bind(queries.select_unactivated),
)
