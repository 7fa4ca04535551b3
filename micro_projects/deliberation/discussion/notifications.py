"""Notifications about the discussion of proposals. They never quote comments, questions or answers."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from micro_projects.community.inbox import actions as inbox
from micro_projects.deliberation.discussion.questions.models import Question
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.i18n.messages import Sentence, build_message

ASKED = N_("有居民就提案《%(title)s》向您提问，请在%(until)s前公开答复。")
ANSWERED = N_("您对提案《%(title)s》的提问已有答复。")
ANSWER_SOON = N_("居民就提案《%(title)s》向您提出的问题尚未答复，请在%(until)s前答复，逾期情况将公开。")
ANSWER_LATE = N_("居民就提案《%(title)s》提出的问题到期尚无答复记录，此情况已公开，请尽快答复。")
REPLIED = N_("您对提案《%(title)s》的评论收到了新回复。")
COMMENTED = N_("您的提案《%(title)s》有新的评论。")
OPINION = N_("提案《%(title)s》的专业意见已出具，请查看价格和可行性。")
LEGALITY_LATE = N_("提案《%(title)s》的合法性意见到期尚未登记。意见出具前，该提案无法列入选票。")
OPINION_LATE = N_("提案《%(title)s》的专业意见到期尚未登记，议事会可委托报价。")
MERGE_OFFERED = N_("有人建议将您的提案《%(title)s》与其他提案合并，请答复是否同意。")
TELL_OF_MERGE = N_(
    "有人建议将提案《%(title)s》与其他提案合并。提案人无法接收消息，请通知其按期答复是否同意，答复可由窗口代为登记。"
)
MERGED = N_("全体提案人已同意合并提案《%(title)s》。")
MERGE_ENDED = N_("提案《%(title)s》的合并建议已到期或失效，各提案继续单独办理。")
NOT_MERGED = N_("提案《%(title)s》的合并建议未达成一致，各提案继续单独办理。")
VISIT_PLANNED = N_("您的提案《%(title)s》定于%(at)s进行现场踏勘。")
VISIT_CANCELLED = N_("提案《%(title)s》的现场踏勘已取消：%(reason)s")
VISIT_REPORTED = N_("提案《%(title)s》的现场踏勘情况已经公开。")
WITHOUT_VOTE = N_("因回避后可表决的成员不足5人，提案《%(title)s》不经议事会表决，直接进入商议公开环节。")
COUNCIL = {
    "advance": N_("议事会同意将提案《%(title)s》交付表决，下一步为商议公开。"),
    "not_advance": N_("议事会未同意将提案《%(title)s》交付表决，理由见会议纪要。"),
    "defer": N_("议事会决定将提案《%(title)s》顺延至下次会议审议。"),
    "refer": N_("议事会决定将提案《%(title)s》转为诉求办理。"),
}


def send(
    people: Iterable[int | None], msgid: str, proposal: Proposal, now: datetime, *, url: str = ""
) -> None:
    message = build_message(msgid, title=proposal.title)
    inbox.send_notification(
        people,
        message,
        url or f"/proposals/{proposal.code}",
        now,
        at_once=msgid in (MERGE_OFFERED, OPINION_LATE, LEGALITY_LATE),
        about=proposal.code,
    )


def build_question_url(proposal: Proposal, token: str) -> str:
    return f"/proposals/{proposal.code}/discussion#{token}"


def send_about_question(
    people: Iterable[int | None], msgid: str, proposal: Proposal, question: Question, now: datetime
) -> None:
    """Send the notification `msgid` about a question, linking to the answer form if an answer is owed."""
    facts = {"title": proposal.title, "until": question.due_at if msgid == ASKED else question.answer_by}
    used_facts = {name: value for name, value in facts.items() if f"%({name})" in msgid}
    to_answer = msgid in (ASKED, ANSWER_SOON, ANSWER_LATE)
    url = f"/questions/{question.token}/answer" if to_answer else build_question_url(proposal, question.token)
    inbox.send_notification(
        people, build_message(msgid, **used_facts), url, now, at_once=msgid == ANSWER_LATE
    )


def visit(
    people: Iterable[int | None],
    msgid: str,
    proposal: Proposal,
    now: datetime,
    *,
    at_once: bool = False,
    token: str = "",
    **facts: str | datetime | Sentence,
) -> None:
    message = build_message(msgid, title=proposal.title, **facts)
    url = f"/proposals/{proposal.code}/visits" + (f"#{token}" if token else "")
    inbox.send_notification(people, message, url, now, at_once=at_once)
