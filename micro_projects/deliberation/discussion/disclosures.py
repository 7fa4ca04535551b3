"""The kinds of public log entry that the discussion of proposals writes."""

from __future__ import annotations

from micro_projects.deliberation.discussion.comments.rules import STANCES
from micro_projects.deliberation.discussion.opinions.rules import CAPACITIES
from micro_projects.deliberation.discussion.opinions.rules import KINDS as OPINIONS
from micro_projects.deliberation.discussion.questions.rules import ROLES_ASKED
from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "notice.D2",
        N_("商议公开"),
        N_("商议结束后，公开交付表决提案的文本、价格、专业意见、居民意见，以及商议小结或议事会表决情况。"),
        days="notice_days.D2",
        facts={
            "arguments": Fact(N_("意见统计")),
            "author": Fact(N_("撰写人")),
            "card": Fact(N_("赞成和反对的理由")),
            "comments": Fact(N_("居民意见"), labels={"text": N_("意见内容")}),
            "condition_state": Fact(N_("是否具备")),
            "conditions": Fact(N_("表决条件")),
            "discussion_summary": Fact(N_("商议小结"), "prose"),
            "merged_from": Fact(N_("并入的提案（其讨论已计入）")),
            "more_against": Fact(N_("其余反对理由条数")),
            "more_for": Fact(N_("其余赞成理由条数")),
            "motion": Fact(N_("动议"), "prose"),
            "opinions": Fact(N_("专业意见")),
            "reasons_against": Fact(N_("反对的理由")),
            "reasons_for": Fact(N_("赞成的理由")),
            "stance": Fact(N_("态度")),
            "summarised_by": Fact(N_("小结撰写人")),
            "vote": Fact(N_("议事会表决"), order=("yes", "no", "abstain")),
        },
    ),
    DisclosureKind(
        "proposal.opinion",
        N_("专业意见"),
        N_("出具合法性、可行性、价格意见，或议事会委托报价时公开。"),
        days="opinion_days",
    ),
    DisclosureKind(
        "deliberation.agenda_opinion",
        N_("议题意见"),
        N_("社区党委、居委会对议题提出意见或逾期未提出时公开。"),
        facts={"silent": Fact(N_("未提出意见"))},
    ),
    DisclosureKind(
        "question.overdue",
        N_("提问到期未登记答复"),
        N_("居民提问逾期未答复时，公开责任方和答复期限，每个提问仅公开一次。"),
        days="answer_days",
        facts={"asked_at": Fact(N_("提问时间")), "question": Fact(N_("提问编号"))},
    ),
    DisclosureKind(
        "visit.reported",
        N_("现场踏勘"),
        N_("提案现场踏勘后公开参加人员、现场情况和照片的校验值。"),
        facts={
            "led_by": Fact(N_("带队人")),
            "seen_there": Fact(N_("现场情况")),
            "site_visit": Fact(N_("踏勘")),
            "visited_at": Fact(N_("踏勘时间")),
        },
    ),
)

CODES = {
    "argument": STANCES
    | {
        "none": STANCES[""],
        "questions": N_("提问"),
        "unanswered": N_("未答复的提问"),
        "replies": N_("回复"),
        "hidden": N_("已隐藏的发言"),
    },
    "stance": STANCES | {"none": STANCES[""]},
    "capacity": CAPACITIES,
    "kind": OPINIONS,
    "question.held_by": ROLES_ASKED,
    "step": {"opinion": N_("专业意见"), "legality": OPINIONS["legality"]},
}
"""Display labels for the codes in these entries' facts, by fact key (see `kernel.disclosure.Codes`)."""

FACTS = {
    "capacity": Fact(N_("意见来源")),
    "favourable": Fact(N_("是否为肯定性结论")),
    "given_by": Fact(N_("出具方")),
    "items": Fact(N_("分项"), order=("priced", "quantity", "measured_in", "unit_price", "amount")),
    "measured_in": Fact(N_("计量单位")),
    "price": Fact(N_("价格"), "money"),
    "priced": Fact(N_("计价项目")),
    "unit_price": Fact(N_("单价"), "money"),
}
