"""The panel's public sentences, notifications and business-rule errors."""

from micro_projects.kernel.refusal import N_, Refusal

TIERS = {
    "member": N_("监督小组成员"),
    "reserve": N_("监督小组候补"),
    "council": N_("本社区议事会成员"),
    "neighbour": N_("相邻社区议事会成员"),
}

CALLED = N_("项目%(code)s“%(title)s”由本批次的居民监督小组轮流监督，本社区居民随时可以在项目页报名。")
FORMED = N_("批次%(code)s的居民监督小组有%(seats)d个名额，%(count)d人报名，不需要抽签。居民仍可随时报名。")
DRAWN = N_(
    "批次%(code)s的居民监督小组有%(seats)d个名额，已从%(count)d名报名居民中公开抽签产生，其余按顺序候补。"
)
ASSIGNED = N_("项目%(code)s“%(title)s”按轮流顺序安排了一名居民监督员，现在在任%(serving)d人。")
LEFT = N_("项目%(code)s“%(title)s”有一名居民监督员卸任，现在在任%(serving)d人。")
VACANT = N_(
    "项目%(code)s“%(title)s”暂时没有可以担任监督员的人，由社区工作者或召集人邀请居民报名；有人报名或有人监督的项目办结决算后自动安排。"
)
NAMED = N_(
    "项目%(code)s“%(title)s”没有居民可以监督，已指定一名另有职务、没有经手这个项目的议事会成员代任监督员。"
)

YOU_ARE_NAMED = N_(
    "您已被指定代任项目%(code)s“%(title)s”的监督员，请先阅读监督员须知。如有利害关系或无法担任，请辞任。"
)
DRAW_NEEDED = N_("批次%(code)s的监督小组报名人数多于名额，请在%(due)s前准备抽签。")
IN_DRAW = N_("批次%(code)s的监督小组将公开抽签产生。您的签号是%(lot_code)s，结果公布后可自行核对。")
MEMBER = N_("您已成为批次%(code)s的监督小组成员，轮到您监督项目时将另行通知。")
RESERVE = N_("您是批次%(code)s监督小组的候补成员，如有成员退出或人员不足，将通知您接替。")
YOUR_TURN = N_(
    "轮到您担任项目%(code)s“%(title)s”的居民监督员，请先阅读监督员须知。如有利害关系或无法担任，请辞任。"
)

ALREADY_JOINED = Refusal(
    "already_in",
    N_("您已报名，无需重复提交。"),
    N_("一次报名对本批次所有项目有效，轮到您监督项目时将另行通知。"),
)
NOT_JOINED = Refusal("not_in", N_("您尚未报名，无需撤回。"), N_("如想参加监督小组，可随时在项目页报名。"))
NO_DRAW = Refusal(
    "no_draw_needed", N_("监督小组当前无需抽签。"), N_("系统将轮流安排监督员，详见“项目监督员”页。")
)
BATCH_OVER = Refusal(
    "panel_over", N_("本批次的项目均已完成，不再需要监督员。"), N_("请选择正在实施的项目，在项目页报名。")
)
NO_STAND_IN_NEEDED = Refusal(
    "no_stand_in_needed",
    N_("该项目当前无法指定成员代任监督员。"),
    N_("系统将轮流安排监督员，详见“项目监督员”页。"),
)
NOT_A_CANDIDATE = Refusal(
    "cannot_stand_in", N_("该成员不得担任本项目的监督员。"), N_("请从列表中选择。"), 422
)
