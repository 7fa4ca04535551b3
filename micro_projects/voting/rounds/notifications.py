"""Notifications to proposal authors and workers about a round's progress. They never mention ballot content."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.inbox.actions import batch_notifications, send_notification
from micro_projects.community.people import queries as people_queries
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.conditions.rules import LACKS
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.rules import BallotReadiness
from micro_projects.web.i18n.messages import build_message

ON_BALLOT = N_("您的提案“%(title)s”已交由居民投票，投票时间为%(opens)s至%(closes)s，名册上的居民均可参加。")
TO_COUNCIL = N_("您的提案“%(title)s”已提交居民议事会逐项表决，表决结果将予以公示。")
SELECTED = N_("您的提案“%(title)s”已入选。结果将在议事会确认后公示，公示期满后由街道审定。")
NOT_FUNDED = N_("您的提案“%(title)s”本次未入选，原因和票数差距详见结果页。")
AGAIN = N_("第%(round)s轮投票已作废，您的提案“%(title)s”将重新交由居民投票。")
BY_COUNCIL = {
    SELECTED: N_(
        "经议事会表决，您的提案“%(title)s”已入选。结果将在全部表决完毕后公示，公示期满后由街道审定。"
    ),
    NOT_FUNDED: N_("经议事会表决，您的提案“%(title)s”本次未入选，原因详见结果页。"),
    AGAIN: N_("第%(round)s轮表决已作废，您的提案“%(title)s”将重新交付表决。"),
}
"""Wordings to use instead when the council decides."""
BY_OFFICE = {
    SELECTED: N_(
        "因议事会应到成员不足五人，经街道代为决定，您的提案“%(title)s”已入选。结果将在所有提案均有结论后公示，"
        "公示期满后由街道审定。"
    ),
    NOT_FUNDED: N_(
        "因议事会应到成员不足五人，经街道代为决定，您的提案“%(title)s”本次未入选，原因详见结果页。"
    ),
}

DEFERRED = N_(
    "您的提案“%(title)s”未能列入本轮投票，予以顺延。%(why)s原有附议保留，手续齐备后可再表决，也可转入下一批。"
)
LATER_MEETING = N_(
    "您的提案“%(title)s”未能列入本次表决，仍保留在本批次。手续办结后，如资金充足，将由议事会在后续会议上表决。"
)
NO_LIST = N_(
    "上一轮作废后，您的提案“%(title)s”暂不能交付表决，予以顺延。%(why)s附议仍然保留，提案可转入下一批。"
)
HELD = N_("公示尚未结束，或仍有异议未办结。")
NEWER = N_("修改后的文本尚未公示。")
EXCLUDED = N_(
    "您的提案“%(title)s”不参加重新表决。该提案与另一提案不能同时实施，而后者已立项或有可能经复议立项。"
    "您可在下一批次重新提出。"
)
NOT_REWRITTEN = N_(
    "针对您的提案“%(title)s”内容的异议成立，现有文本无法审定，不参加重新表决。您可修改后在下一批重新提出。"
)
IN_DOUBT = N_("%(round)s已作废，剩余资金不足以实施您的提案“%(title)s”。是否重新表决，确定后将另行通知。")
NO_MONEY = N_("年度资金已无余额，不再重新表决，您的提案“%(title)s”本批次无法实施。您可在下一批次重新提出。")
TOO_LITTLE = N_("因剩余资金不足，您的提案“%(title)s”不再重新表决，本批次无法实施。您可在下一批次重新提出。")
ROLL = N_("%(round)s因名册有误而作废。请在%(until)s前更正名册，下一轮投票将以届时的名册为准。")
_DECIDED_AGAIN = {
    "residents": N_("因有选票存疑，您的提案“%(title)s”将重新交由居民投票，开始时另行通知。"),
    "council": N_("因再次有选票存疑，您的提案“%(title)s”将改由议事会记名表决。"),
}
_CHECK_ROLL = N_("%(round)s有选票存疑，将重新投票。请在结果公示期内核对名册，下一轮投票将以届时的名册为准。")
BOX = N_("%(round)s延长至%(closes)s截止。请勿开启票箱，照常接收纸质选票。")
DENIED = N_(
    "%(round)s：已登记您或您家“没有投过票”的声明，计票后将有人向您核实。如未作过该声明，请向居务监督委员会反映。"
)


def ballot_denied(people: Sequence[int], round_: Round, now: datetime) -> None:
    """Tell a voter or household of "I have not voted", which anybody with their letter, or a worker, can press."""
    message = build_message(DENIED, round=round_.code, alert=True)
    send_notification(people, message, _build_round_url(round_), now, at_once=True)


def leave_box_shut(round_: Round, now: datetime) -> None:
    """Tell the workers not to open the ballot box, when a round with paper ballots is extended."""
    if round_.on_paper:
        workers = {holder.person_id for holder in people_queries.holders(round_.path, now, ("worker",))}
        send_notification(
            workers,
            build_message(BOX, round=round_.code, closes=round_.closes_at),
            _build_round_url(round_),
            now,
        )


def put_roll_right(round_: Round, until: datetime, now: datetime) -> None:
    """Ask the workers to correct the roll by `until`, after a round was voided because of it."""
    workers = {holder.person_id for holder in people_queries.holders(round_.path, now, ("worker",))}
    url = f"/c/{queries.place_of(round_).code}/roll"
    send_notification(workers, build_message(ROLL, round=round_.code, until=until), url, now)


def announce_rest(proposals: Sequence[Proposal], round_: Round, now: datetime) -> None:
    """Tell the authors who decides their proposals next and, before a new vote, ask the workers to check the roll."""
    assert round_.rest_decided_by is not None
    with batch_notifications():
        for proposal in proposals:
            message = build_message(_DECIDED_AGAIN[round_.rest_decided_by], title=proposal.title)
            send_notification([proposal.author_id], message, f"/proposals/{proposal.code}", now)
    if round_.rest_decided_by == "residents":
        workers = {holder.person_id for holder in people_queries.holders(round_.path, now, ("worker",))}
        url = f"/c/{queries.place_of(round_).code}/roll"
        send_notification(workers, build_message(_CHECK_ROLL, round=round_.code), url, now)


def excluded(proposal: Proposal, now: datetime) -> None:
    """Notify the author that their proposal is not voted on again, because another in its exclusive group prevails."""
    url = f"/proposals/{proposal.code}"
    send_notification(
        [proposal.author_id], build_message(EXCLUDED, title=proposal.title), url, now, at_once=True
    )


def not_rewritten(proposal: Proposal, now: datetime) -> None:
    """Notify the author that their proposal is not voted on again, because an objection to its text was upheld."""
    url = f"/proposals/{proposal.code}"
    send_notification(
        [proposal.author_id], build_message(NOT_REWRITTEN, title=proposal.title), url, now, at_once=True
    )


def no_money(proposal: Proposal, now: datetime, *, some_left: bool = False) -> None:
    """Notify the author that a void round left too little money (`some_left`), or none, for another vote."""
    text = build_message(TOO_LITTLE if some_left else NO_MONEY, title=proposal.title)
    send_notification([proposal.author_id], text, f"/proposals/{proposal.code}", now)


def announce_later_meeting(proposals: Sequence[Proposal], now: datetime) -> None:
    """Tell the authors whose proposals miss a council's round that they stay in their batch."""
    with batch_notifications():
        for proposal in proposals:
            message = build_message(LATER_MEETING, title=proposal.title)
            send_notification([proposal.author_id], message, f"/proposals/{proposal.code}", now)


def deferred(proposal: Proposal, standing: BallotReadiness, now: datetime, *, no_list: bool = False) -> None:
    """Notify the author that their proposal missed the ballot, and why. `no_list`: no round follows the void one."""
    if standing.excluded:
        excluded(proposal, now)
        return
    reasons = [build_message(msgid) for kind, msgid in LACKS.items() if kind not in standing.conditions]
    if not standing.gate:
        reasons.append(build_message(HELD))
    if not standing.same_text:
        reasons.append(build_message(NEWER))
    url = f"/proposals/{proposal.code}"
    text = build_message(NO_LIST if no_list else DEFERRED, title=proposal.title, why=reasons)
    send_notification([proposal.author_id], text, url, now, at_once=True)


def on_ballot(proposals: Sequence[Proposal], round_: Round, now: datetime) -> None:
    url = _build_round_url(round_)
    by_council = round_.resolve_by == "council"
    for proposal in proposals:
        text = (
            build_message(TO_COUNCIL, title=proposal.title)
            if by_council
            else build_message(
                ON_BALLOT,
                title=proposal.title,
                opens={"moment": round_.opens_at.isoformat()},
                closes=round_.closes_at,
            )
        )
        send_notification([proposal.author_id], text, url, now)


def counted(proposals: Sequence[Proposal], round_: Round, now: datetime) -> None:
    """Notify the authors of unfunded proposals, once the count is ready for adoption."""
    for proposal in proposals:
        resolved(proposal, round_, now)


def resolved(proposal: Proposal, round_: Round, now: datetime, *, by_office: bool = False) -> None:
    """Notify only of rejection, as the notice brings good news; `by_office` means the sub-district."""
    if proposal.state == "selected":
        return
    send_notification(
        [proposal.author_id],
        build_message(
            BY_OFFICE[NOT_FUNDED] if by_office else _choose_message_variant(NOT_FUNDED, round_),
            title=proposal.title,
        ),
        _build_round_url(round_, "/result"),
        now,
    )


def again(proposal: Proposal, round_: Round, now: datetime, *, in_doubt: bool = False) -> None:
    """Tell the author that the round will be repeated; `in_doubt` means there may be no money for it."""
    text = build_message(
        IN_DOUBT if in_doubt else _choose_message_variant(AGAIN, round_),
        round=round_.code,
        title=proposal.title,
    )
    send_notification([proposal.author_id], text, _build_round_url(round_), now)


def _choose_message_variant(msgid: str, round_: Round) -> str:
    return BY_COUNCIL[msgid] if round_.resolve_by == "council" else msgid


def _build_round_url(round_: Round, page: str = "") -> str:
    return f"/rounds/{round_.code}{page}"
