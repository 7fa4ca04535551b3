"""Notifications about the discussion of proposals. They never quote comments, questions or answers."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from micro_projects.community.inbox import actions as inbox
from micro_projects.deliberation.discussion.questions.models import Question
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.i18n.messages import build_message

ASKED = N_("提案《%(title)s》有居民向您提问，请在%(until)s前公开答复。")
ANSWERED = N_("您对提案《%(title)s》的提问已有答复。")
ANSWER_SOON = N_("提案《%(title)s》有居民向您提问，还没有答复，%(until)s到期；逾期会公开。")
ANSWER_LATE = N_("提案《%(title)s》的提问到期没有答复，已经公开，请尽快答复。")
REPLIED = N_("您对提案《%(title)s》的评论有人回复。")
COMMENTED = N_("您的提案《%(title)s》有新的评论。")
OPINION = N_("提案《%(title)s》有了专业意见，请查看价格和可行性。")
LEGALITY_LATE = N_("提案《%(title)s》的合法性意见已经逾期，没有它不能列入投票。")
OPINION_LATE = N_("提案《%(title)s》的专业意见已经逾期，议事会可以委托报价。")
MERGE_OFFERED = N_("有人建议把您的提案《%(title)s》与别的提案合并，请表示同意或不同意。")
TELL_OF_MERGE = N_(
    "有人建议合并提案《%(title)s》，提案人收不到消息。请告诉本人：要按期表示同意或不同意，窗口可以代办。"
)
MERGED = N_("提案《%(title)s》的合并已经全体提案人同意。")
MERGE_ENDED = N_("提案《%(title)s》的合并建议到期或已经失效，各自继续。")
NOT_MERGED = N_("提案《%(title)s》的合并建议没有达成一致，各自继续。")
VISIT_PLANNED = N_("您的提案《%(title)s》安排了现场踏勘：%(at)s。")
VISIT_CANCELLED = N_("提案《%(title)s》的现场踏勘取消了：%(reason)s")
VISIT_REPORTED = N_("提案《%(title)s》的现场踏勘情况已经公开。")
WITHOUT_VOTE = N_("提案《%(title)s》扣除回避后应到不足五人，不经议事会表决，接下来是商议公开。")
COUNCIL = {
    "advance": N_("议事会同意提案《%(title)s》交付表决，接下来是商议公开。"),
    "not_advance": N_("议事会没有同意提案《%(title)s》交付表决，理由见会议纪要。"),
    "defer": N_("议事会决定顺延提案《%(title)s》，下次会议再议。"),
    "refer": N_("议事会决定把提案《%(title)s》转为诉求办理。"),
}


def send(people: Iterable[int | None], msgid: str, proposal: Proposal, now: datetime) -> None:
    """Send the notification `msgid` to `people`, linking to the proposal."""
    message = build_message(msgid, title=proposal.title)
    inbox.send_notification(
        people,
        message,
        f"/proposals/{proposal.code}",
        now,
        at_once=msgid in (MERGE_OFFERED, OPINION_LATE, LEGALITY_LATE),
    )


def send_about_question(
    people: Iterable[int | None], msgid: str, proposal: Proposal, question: Question, now: datetime
) -> None:
    """Send the notification `msgid` about a question, linking to the answer form if an answer is owed."""
    facts = {"title": proposal.title, "until": question.due_at if msgid == ASKED else question.answer_by}
    used_facts = {name: value for name, value in facts.items() if f"%({name})" in msgid}
    to_answer = msgid in (ASKED, ANSWER_SOON, ANSWER_LATE)
    url = f"/questions/{question.token}/answer" if to_answer else f"/proposals/{proposal.code}/discussion"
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
    **facts: str | datetime,
) -> None:
    """Send the notification `msgid` about a site visit, linking to the proposal's visits page."""
    message = build_message(msgid, title=proposal.title, **facts)
    inbox.send_notification(people, message, f"/proposals/{proposal.code}/visits", now, at_once=at_once)
