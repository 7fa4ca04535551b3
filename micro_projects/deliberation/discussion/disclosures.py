"""The kinds of public log entry that the discussion of proposals writes."""

from __future__ import annotations

from micro_projects.deliberation.discussion.comments.rules import STANCES
from micro_projects.deliberation.discussion.opinions.rules import CAPACITIES
from micro_projects.deliberation.discussion.opinions.rules import KINDS as OPINIONS
from micro_projects.deliberation.discussion.questions.rules import ROLES_ASKED
from micro_projects.kernel.disclosure import DisclosureKind
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "notice.D2",
        N_("商议公开"),
        N_("商议结束后，公开交付表决提案的文本、价格、专业意见、居民意见，以及商议小结或议事会表决情况。"),
        "minutes.stood",
        days="notice_days.D2",
    ),
    DisclosureKind(
        "proposal.opinion",
        N_("专业意见"),
        N_("出具合法性、可行性、价格意见，或议事会委托报价时公开。"),
        "deliberation.opinion",
        days="opinion_days",
    ),
    DisclosureKind(
        "deliberation.agenda_opinion",
        N_("议题意见"),
        N_("社区党委、居委会对议题提出意见或逾期未提出时公开。"),
        "deliberation.agenda_opinion",
    ),
    DisclosureKind(
        "question.overdue",
        N_("提问到期未登记答复"),
        N_("居民提问逾期未答复时，公开责任方和答复期限，每个提问仅公开一次。"),
        "deliberation.note_unanswered",
        days="answer_days",
    ),
    DisclosureKind(
        "visit.reported",
        N_("现场踏勘"),
        N_("提案现场踏勘后公开参加人员、现场情况和照片的校验值。"),
        "deliberation.report_visit",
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
