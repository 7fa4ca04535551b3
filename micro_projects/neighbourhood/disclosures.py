"""The kinds of public log entries that this package writes."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind
from micro_projects.kernel.refusal import N_
from micro_projects.neighbourhood.duty_lists.rules import KINDS as LISTS
from micro_projects.neighbourhood.exchange import disclosures as exchange_disclosures
from micro_projects.neighbourhood.service_requests.rules import KINDS as MATTERS
from micro_projects.neighbourhood.service_requests.rules import OFFICES, STATES

KINDS = (
    DisclosureKind(
        "matter.opened",
        N_("居民反映了问题"),
        N_("居民反映项目或者身边的问题时公开：编号、由谁办理、什么时候答复；不含写的内容和反映的人。"),
        "matter.report",
        days="matter_days",
    ),
    DisclosureKind(
        "matter.answered",
        N_("反映的问题有了答复"),
        N_("答复居民反映的问题时公开由谁答复；答复的内容在它的页面上。"),
        "matter.answer",
        days="matter_days",
    ),
    DisclosureKind(
        "matter.reopened",
        N_("反映的问题重新办理"),
        N_("反映人说没有解决时公开：第几次重新办理、由谁办理、什么时候答复。"),
        "matter.reply",
        days="matter_days",
    ),
    DisclosureKind(
        "matter.closed",
        N_("反映的问题办理结束"),
        N_("办理结束时公开结果：反映人说解决了、没有解决，或者没有回复。"),
        "matter.reply",
    ),
    DisclosureKind(
        "matter.overdue",
        N_("反映的问题逾期没有答复"),
        N_("到期没有答复时公开：由谁办理、应在什么时候答复、转给谁。"),
        "matter.note_overdue",
        days="matter_days",
    ),
    DisclosureKind(
        "matter.costly",
        N_("反映的事要花钱"),
        N_("负责的单位办不了时公开：由谁办理、在什么时候以前可以转为提案。"),
        "matter.price",
    ),
    DisclosureKind(
        "matter.proposed",
        N_("反映的事转成了提案"),
        N_("有人把反映的事转为提案时公开编号；提案提交以后有自己的编号。"),
        "matter.propose",
    ),
    DisclosureKind(
        "matter.resumed",
        N_("没有办成项目，继续办理"),
        N_("没有人转为提案，或者提案没有成为项目时公开：由谁继续办理、什么时候答复。"),
        "matter.settle_proposal",
        days="matter_days",
    ),
    DisclosureKind(
        "list.published",
        N_("公布清单"),
        N_("启用一版责任清单或者服务清单时公开：整份表格，每一项谁办、几天内办，或者给谁、怎么办、在哪里。"),
        "list.publish_services",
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
