"""Hook implementations of the people package."""

from __future__ import annotations

from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people.appointments.warnings import warn_of_last_confirmer
from micro_projects.community.people.leave.tasks import list_tasks
from micro_projects.community.people.requests.join_actions import forget_phones
from micro_projects.community.people.roll.pending_removals import release
from micro_projects.community.people.sign_in.tokens import delete_sign_ins
from micro_projects.web import hookspecs as web_hookspecs

BINDINGS = (
    people_hookspecs.personal_data_erased.bind(delete_sign_ins),
    people_hookspecs.personal_data_erased.bind(forget_phones),
    people_hookspecs.person_erased.bind(release),
    people_hookspecs.role_ended.bind(warn_of_last_confirmer),
    web_hookspecs.list_desk_items.bind("leave", list_tasks),
)
