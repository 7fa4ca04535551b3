"""The kinds of public log entries that this package writes."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_
from micro_projects.neighbourhood.duty_lists.rules import KINDS as LISTS
from micro_projects.neighbourhood.exchange import disclosures as exchange_disclosures
from micro_projects.neighbourhood.service_requests.rules import KINDS as MATTERS
from micro_projects.neighbourhood.service_requests.rules import OFFICES, STATES

KINDS = (
    DisclosureKind(
        "matter.opened",
        N_("居民反映了问题"),
        N_("居民反映项目或身边的问题时，公开编号、办理方和答复期限，不含反映内容和反映人信息。"),
        days="matter_days",
    ),
    DisclosureKind(
        "matter.answered",
        N_("反映的问题已答复"),
        N_("答复居民反映的问题时，公开答复方；答复内容见该问题的页面。"),
        days="matter_days",
    ),
    DisclosureKind(
        "matter.reopened",
        N_("反映的问题重新办理"),
        N_("反映人表示未解决时，公开重新办理的次数、办理方和答复期限。"),
        days="matter_days",
        facts={"reopened": Fact(N_("重新办理次数"))},
    ),
    DisclosureKind(
        "matter.closed",
        N_("反映的问题已办结"),
        N_("办结时公开结果：反映人确认已解决、表示未解决或未回复。"),
        facts={"became": Fact(N_("对应项目")), "joined_to": Fact(N_("并入事项"))},
    ),
    DisclosureKind(
        "matter.overdue",
        N_("反映的问题到期未登记答复"),
        N_("到期未答复时，公开办理方、答复期限和转交对象。"),
        days="matter_days",
    ),
    DisclosureKind(
        "matter.costly",
        N_("反映的问题需安排资金解决"),
        N_("责任单位无法解决时，公开办理方和转为提案的期限。"),
    ),
    DisclosureKind(
        "matter.proposed",
        N_("反映的问题转为提案"),
        N_("反映的问题转为提案时，公开其编号；提案提交后另行编号。"),
    ),
    DisclosureKind(
        "matter.resumed",
        N_("未能立项，继续办理"),
        N_("反映的问题未转为提案或提案未能立项时，公开后续办理方和答复期限。"),
        days="matter_days",
    ),
    DisclosureKind(
        "list.published",
        N_("公布清单"),
        N_(
            "启用新版责任清单或服务清单时，公开整份清单，包括各项的责任单位和办理时限，或服务对象、办理方式和地点。"
        ),
        facts={"lines": Fact(N_("项数")), "list": Fact(N_("所用清单")), "number": Fact(N_("版本号"))},
    ),
    *exchange_disclosures.KINDS,
)

CODES = {
    "matter.kind": MATTERS,
    "matter.held_by": OFFICES,
    "matter.passed_to": OFFICES,
    "matter.state": STATES,
    "list.list": LISTS,
}
"""Display labels for the codes in log entry facts."""

FACTS = {"matter": Fact(N_("诉求编号")), "partner": Fact(N_("共建协议")), "terms": Fact(N_("双方约定事项"))}
