"""Permissions for setup: initially anyone with the code printed in the terminal, later administrators."""

from micro_projects.community.people.appointments.rules import CONFIRMERS as OFFICES
from micro_projects.kernel.refusal import N_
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

AUDIT_LABELS = {
    "council.confirm_handover": N_("核对并确认换届"),
    "council.record_handover": N_("登记换届情况"),
    "council.return_handover": N_("退回换届登记"),
    "founding.add": N_("添加辖区、人员和席位"),
    "founding.edit_settings": N_("更改社区设置"),
    "founding.found": N_("建立辖区"),
    "people.confirm_death": N_("核实去世登记"),
    "people.decline_death": N_("退回去世登记或撤销申请"),
    "people.dispute_death": N_("申请撤销去世登记"),
    "people.report_death": N_("登记去世"),
    "people.restore_entry": N_("恢复名册记录"),
    "people.reverse_death": N_("撤销去世登记"),
}

AUDIT_TOPICS = {"founding.": N_("建立辖区")}
