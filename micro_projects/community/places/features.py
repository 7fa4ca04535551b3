"""Optional features that a community can leave out of its menus. Their URLs and stored data stay available."""

from micro_projects.kernel.refusal import N_

FEATURES = {
    "service_requests": N_("居民诉求和服务清单"),
    "exchange": N_("邻里互助和共建单位"),
    "mediation": N_("调解和法律咨询"),
    "forums": N_("抽签产生的居民协商会"),
    "online_steps": N_("立项后逐步在线办理（不选则按纸质单据登记）"),
    "bank": N_("银行流水对账"),
    "audits": N_("抽样审计"),
    "open_data": N_("开放数据下载"),
}
