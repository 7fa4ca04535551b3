"""Public log entry kinds for partner agreements. Needs are personal and are not logged publicly."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "partner.signed",
        N_("签了共建协议"),
        N_("辖区单位和社区签共建协议时公开：单位、双方约定的事、从哪天到哪天。"),
        "partner.sign",
    ),
    DisclosureKind(
        "partner.ended",
        N_("共建协议结束"),
        N_("共建协议到期，或者提前结束时公开；提前结束的，写明原因。"),
        "partner.end",
    ),
)
