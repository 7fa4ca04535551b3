"""Hook implementations of the service counter."""

from __future__ import annotations

from micro_projects.assisted_service import intents, next_steps
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.people import hookspecs as people_hookspecs

BINDINGS = (
    next_step_hookspecs.list_next_steps.bind("people", next_steps.list_steps),
    people_hookspecs.describe_intent.bind(intents.describe_intent),
    people_hookspecs.name_pending_action.bind(intents.name_pending_action),
    people_hookspecs.carry_out_intent.bind(intents.carry_out_intent),
)
