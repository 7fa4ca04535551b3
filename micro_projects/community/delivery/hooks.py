"""Hook implementations of the delivery package."""

from __future__ import annotations

from micro_projects.community.delivery.actions import send_codes, send_phone_code, send_sign_in_code
from micro_projects.community.delivery.desk import list_tasks
from micro_projects.community.people import hookspecs as people_hooks
from micro_projects.web import hookspecs as web_hooks

BINDINGS = (
    web_hooks.list_desk_items.bind("delivery", list_tasks),
    people_hooks.send_activation_codes.bind(send_codes),
    people_hooks.send_phone_code.bind(send_phone_code),
    people_hooks.send_sign_in_code.bind(send_sign_in_code),
)
