"""Permissions to use the service counter and to disown an action. Each action taken there has its own permission."""

from micro_projects.kernel.refusal import N_
from micro_projects.web.access import SIGNED_IN, role

ACTS = {"counter.serve": role("worker", "admin"), "counter.disown": SIGNED_IN}

AUDIT_LABELS = {
    "people.disown": N_("声明某事项非本人办理"),
    "proposal.revise_second": N_("撤回或恢复附议"),
}
