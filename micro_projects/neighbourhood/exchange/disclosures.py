"""Public log entry kinds for partner agreements. Needs are personal and are not logged publicly."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "partner.signed",
        N_("共建协议签订"),
        N_("辖区单位与社区签订共建协议时，公开单位名称、约定事项和起止日期。"),
        facts={"from_on": Fact(N_("起始日期")), "until_on": Fact(N_("到期日（当日起失效）"))},
    ),
    DisclosureKind(
        "partner.ended",
        N_("共建协议结束"),
        N_("共建协议到期或提前结束时公开；提前结束的须写明原因。"),
    ),
)
