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
    N_("这个项目已经签了合同或者已经终止，不能再约定或者登记出资。"),
    N_("签合同以前到账的钱才算进项目。已经到账的，请财务原路退回。"),
)
TERMS_NEEDED = Refusal("terms_needed", N_("还缺出资人的称呼或者协议编号。"), N_("请照出资协议填写。"), 422)
OVER_PLEDGED = Refusal(
    "over_pledged",
    N_("约定出资%(agreed)s，已经到账%(arrived)s，这笔%(amount)s超出了约定。"),
    N_("请核对金额；出资人愿意多出的，先另外登记一份约定。"),
)
ARRIVED_ALREADY = Refusal(
    "arrived_already",
    N_("这笔钱已经登记过：回单号和金额都一样。"),
    N_("请看资金来源页；确实是另一笔的，请填它自己的回单号。"),
)
MONEY_ARRIVED = Refusal(
    "money_arrived",
    N_("这份约定已经有钱到账，不能撤销。"),
    N_("没有用完的钱会在签合同、决算或者终止时按比例退回出资人。到账记错了的，请财务先冲销。"),
)
ENDED = Refusal("pledge_ended", N_("这份出资约定已经撤销。"), N_("还要出资的，请重新登记一份约定。"))
NO_PLEDGE = Refusal("no_pledge", N_("没有这份出资约定。"), N_("请从项目的资金来源页查找。"), 404)
NO_PROJECT = Refusal("no_project_money", N_("没有这个项目。"), N_("请从社区的项目列表查找。"), 404)
