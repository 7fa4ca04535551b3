"""Permissions for setup: initially anyone with the code printed in the terminal, later administrators."""

from micro_projects.community.people.appointments.rules import CONFIRMERS as OFFICES
from micro_projects.onboarding.handover.rules import CONFIRMERS, RECORDERS
from micro_projects.web.access import ANYONE, SIGNED_IN, role

ACTS = {
    "founding.found": ANYONE,
    "founding.add": role("admin"),
    "founding.edit_settings": role("admin"),
    "council.record_handover": role(*RECORDERS),
    "council.confirm_handover": role(*CONFIRMERS),
    "council.return_handover": role(*RECORDERS, *CONFIRMERS),
    "council.hand_over": SIGNED_IN,  # the outgoing council can still issue slips
    "people.report_death": role(*OFFICES),
    "people.confirm_death": role(*OFFICES),
}
