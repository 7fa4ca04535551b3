"""Contributor kinds and errors for pledges (出资约定)."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_, Refusal

PARTIES = {
    "organisation": N_("单位"),
    "residents": N_("居民共同出资"),
    "person": N_("个人"),
}
"""Labels for the kinds of contributor."""

SIGNED = Refusal(
    "contract_signed",
    N_("该项目已签订合同或已终止，无法再约定或登记出资。"),
    N_("仅签订合同前到账的出资计入项目。如已到账，请财务原路退回。"),
)
SETTLED = Refusal(
    "project_settled",
    N_("该项目已决算或已终止，且没有待付的款项，无法再约定或登记出资。"),
    N_("如出资在此之前已到账，请先撤回决算表，登记出资后再重新录入；否则请财务原路退回。"),
)
TERMS_NEEDED = Refusal("terms_needed", N_("缺少出资方公开名称或协议编号。"), N_("请按出资协议填写。"), 422)
ARRIVAL_INCOMPLETE = Refusal(
    "arrival_incomplete",
    N_("到账日期和回单号只填了一项。"),
    N_("款项已全部到账的，请两项都填；否则两项都不填。"),
    422,
)
OVER_PLEDGED = Refusal(
    "over_pledged",
    N_("约定出资%(agreed)s，已到账%(arrived)s，加上本笔%(amount)s后超出了约定金额。"),
    N_("请核对金额。如出资人愿意追加，请先另行登记约定。"),
)
ARRIVED_ALREADY = Refusal(
    "arrived_already",
    N_("已有回单号和金额均相同的到账记录。"),
    N_("请查看资金来源页。如确为另一笔款项，请填写对应的回单号。"),
)
MONEY_ARRIVED = Refusal(
    "money_arrived",
    N_("该约定已有款项到账，不得撤销。"),
    N_("剩余资金将在签订合同、决算或终止时按比例退回出资人。如到账登记有误，请财务先行冲销。"),
)
ENDED = Refusal("pledge_ended", N_("该出资约定已撤销。"), N_("如仍需出资，请重新登记约定。"))
NO_PLEDGE = Refusal("no_pledge", N_("未找到该出资约定。"), N_("请从项目的资金来源页查找。"), 404)
NO_PROJECT = Refusal("no_project_money", N_("未找到该项目。"), N_("请从社区的项目列表查找。"), 404)
