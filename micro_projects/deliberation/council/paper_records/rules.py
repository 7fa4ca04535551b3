"""Pure rules for the record of a session held on paper: its content, and the checks that need no database."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import asdict, dataclass
from datetime import datetime, timedelta
from typing import Any

from micro_projects.deliberation.council.motions.vote_rules import Reduction
from micro_projects.kernel.refusal import N_, Refusal, Refused, require

RECORDABLE = ("convened", "checking_in")
"""The states of a session that was never opened in the application."""
TIME_TO_RECORD = timedelta(days=10)
"""How long a session waits for its record, and a record for confirmation. It outlasts the longest public holiday."""
LONGEST_SESSION = timedelta(hours=24)

CHAIR_RESET = Refusal(
    "chair_just_reset",
    N_("因录入人的密码近期被重设，该记录不得由管理员确认。"),
    N_("请由另一位到会成员确认。"),
    403,
)
NOT_RECORDABLE = Refusal(
    "paper_not_recordable",
    N_("本次会议已在系统中召开或已结束，无法补录。"),
    N_("如纪要有误，请在纪要页提出更正；未议决的事项请重新通知开会。"),
)
BEFORE_CALL = Refusal(
    "paper_before_call",
    N_("开始时间早于会议通知的发出时间（%(starts)s），当时议程尚未公开。"),
    N_("请核对时间。通知发出前审议的事项，须在通知后重新表决。"),
    422,
)
REASON_NEEDED = Refusal(
    "paper_reason_needed",
    N_("会议未按通知时间%(starts)s召开。"),
    N_("请保留真实时间，并填写“提前或改期的原因”。"),
    422,
)
NOT_MOVED = Refusal(
    "paper_not_moved",
    N_("会议并未提前或改期，无需填写原因。"),
    N_("请填写实际开始时间，或者清空原因。"),
    422,
)
ABSENT_NOT_TOLD = Refusal(
    "paper_absent_not_told",
    N_("有%(count)d位成员缺席。会议提前或改期的，须事先告知缺席成员。"),
    N_("如已告知，请勾选确认；如未告知，表决无效，须重新开会。"),
    422,
)
OTHER_MEMBERS = Refusal(
    "paper_other_members",
    N_("实际开会当天的在任成员与本次会议的名单不一致，无法认定法定人数。"),
    N_("请移除当日不在任的人员。如有在任成员未列入名单，须重新通知开会。"),
    422,
)
ADDED_LATER = Refusal(
    "paper_added_later",
    N_("该议题在会议结束后才列入议程。"),
    N_("请选择“未进行表决”，将该议题留待下次会议。"),
)
WRONG_END = Refusal(
    "paper_wrong_end",
    N_("结束时间须在开始后24小时内，且不得晚于当前时间。"),
    N_("请在散会后按纸面记录填写。"),
    422,
)
NOBODY_ELSE = Refusal(
    "paper_nobody_else", N_("所勾选的到会成员中，无人可核对该记录。"), N_("请按签到表勾选到会成员。"), 422
)
CHECKED_IN = Refusal(
    "paper_checked_in",
    N_("%(name)s已在系统中签到，但未勾选为到会。"),
    N_("请按签到表勾选。如属误签到，请先在主持页面为其登记退席，纪要公开后再更正到会名单。"),
    422,
)
NOT_PRESENT = Refusal(
    "paper_not_present", N_("%(name)s不在到会名单中。"), N_("请核对到会名单和本项勾选的成员。"), 422
)
MARKED_TWICE = Refusal(
    "paper_marked_twice",
    N_("%(name)s被重复勾选。"),
    N_("每位成员只能勾选反对、弃权、回避、不在场中的一项。"),
    422,
)
MUST_BE_RECUSED = Refusal(
    "paper_must_be_recused", N_("%(name)s须回避，所投的票不能计入。"), N_("请取消勾选该成员。"), 422
)
NO_QUORUM_FOR_VOTE = Refusal(
    "paper_no_quorum_for_vote",
    N_("表决时人数不足：应到%(base)d人，法定人数%(needed)d人，在场%(present)d人。"),
    N_("请核对勾选的成员。如人数确实不足，请选择“未进行表决”，留待下次会议。"),
    422,
)
CHALLENGE_FIRST = Refusal(
    "paper_challenge_first",
    N_("须先对回避申请进行表决。"),
    N_("请填写该申请的表决情况；如成员已主动回避，请勾选回避；其他情况请为本项选择“未进行表决”。"),
    422,
)
VOTED_TOO_EARLY = Refusal(
    "paper_voted_too_early",
    N_("会议召开时，该提案尚未进入可表决阶段。"),
    N_("请选择“未进行表决”，将该议题留待下次会议。"),
)
NO_RECORD = Refusal(
    "paper_no_record", N_("本次会议没有待确认的纸面记录。"), N_("请返回会议页面，查看最新进展。")
)
NOT_SECOND_ATTENDEE = Refusal(
    "paper_not_second_attendee",
    N_("纸面记录须由录入人以外的到会成员核对。"),
    N_("请交由其他到会成员办理。"),
    403,
)
ENTER_AGAIN = Refusal(
    "paper_enter_again",
    N_("录入后，成员、召集人或回避情况已发生变化，无法按原记录确认。"),
    N_("请退回，由召集人重新提交。"),
)
SCAN_USED = Refusal(
    "paper_scan_used",
    N_("该扫描件已用作会议%(session)s的签字记录。"),
    N_("请上传本次会议的签字记录，不要包含其他会议的页面。如是那次会议传错了文件，请先更正其扫描件。"),
    422,
)
WAS_HELD = Refusal(
    "paper_was_held",
    N_("本次会议已有签到或纸面记录，无法登记为未召开。"),
    N_("如会议已召开，请补录或更正纸面记录；如确未召开，请勿补录，期限过后议题自动留待下次会议。"),
)


CHOOSE_NO_VOTE = N_("请选择“未进行表决”。")


class ItemsRefused(Refused):
    """The refusals of several agenda items. It reads as the first of them."""

    def __init__(self, refusals: Sequence[Refused]) -> None:
        super().__init__(refusals[0].refusal, **refusals[0].facts)
        self.refusals = refusals


@dataclass(frozen=True, slots=True)
class PaperVote:
    """One vote on the agenda item numbered `item`. Attendees whose person id is in none of the lists voted yes."""

    item: int
    kind: str = "main"
    """The kind of motion: ``main``, ``defer``, ``refer`` or ``recuse``."""
    no: Sequence[int] = ()
    abstain: Sequence[int] = ()
    recused: Sequence[int] = ()
    away: Sequence[int] = ()
    """Attendees who were out of the room, having come late or left early."""
    recusal_reason: str = ""
    text: str = ""
    """The motion's text, on a free topic."""
    target_id: int | None = None
    """The challenged member, in a vote on a recusal."""
    grounds: str = ""
    """The main reasons given in the discussion."""
    reduction: Reduction | None = None

    def get_choice(self, person_id: int) -> str:
        """Return how a member who took part in this vote voted."""
        if person_id in self.no:
            return "no"
        return "abstain" if person_id in self.abstain else "yes"


@dataclass(frozen=True, slots=True)
class Proceedings:
    """Who attended, as {person id: channel}, and how they voted. Items without a vote wait for the next session."""

    attendance: Mapping[int, str]
    votes: Sequence[PaperVote]
    departure_reason: str = ""
    """Why the meeting was held early or on another day; empty if it was not."""
    absent_told: bool = False
    box_empty: bool = False
    """Whether an objection box that nobody recorded as checked turned out empty."""
    late_reason: str = ""
    """Why the record is entered after its deadline; empty if it is not."""

    def to_json(self) -> str:
        return json.dumps(asdict(self), ensure_ascii=False)

    @classmethod
    def from_json(cls, stored: str) -> Proceedings:
        data = json.loads(stored)
        attendance = {int(person_id): channel for person_id, channel in data["attendance"].items()}
        return cls(
            attendance,
            [_read_vote(**vote) for vote in data["votes"]],
            departure_reason=data.get("departure_reason", ""),
            absent_told=data.get("absent_told", False),
            box_empty=data.get("box_empty", False),
            late_reason=data.get("late_reason", ""),
        )

    def find_vote(self, item: int, target_id: int | None = None) -> PaperVote | None:
        """Return the vote on an item or, with `target_id`, on recusing that member from it."""
        return next((vote for vote in self.votes if (vote.item, vote.target_id) == (item, target_id)), None)

    def is_lost(self, item: int) -> bool:
        """Return whether at most half voted yes on an item, which no majority rule and no further recusal can mend."""
        vote = self.find_vote(item)
        if vote is None:
            return False
        voters = self.attendance.keys() - {*vote.recused, *vote.away}
        return 2 * len(voters - {*vote.no, *vote.abstain}) <= len(voters)

    def get_grounds(self, item: int) -> str:
        vote = self.find_vote(item)
        return vote.grounds if vote else ""


def _read_vote(reduction: tuple[int, str, str] | None = None, **stored: Any) -> PaperVote:
    return PaperVote(**stored, reduction=Reduction(*reduction) if reduction else None)


def check_end(started_at: datetime, ended_at: datetime, now: datetime) -> None:
    """Raise `Refused` unless the session is over and had a plausible length."""
    require(started_at < ended_at <= min(now, started_at + LONGEST_SESSION), WRONG_END)


def check_vote(vote: PaperVote, attendees: Collection[int], names: Mapping[int, str]) -> None:
    """Raise `Refused` if a vote names someone who did not attend, or names a member twice."""
    for person_id, times in Counter([*vote.no, *vote.abstain, *vote.recused, *vote.away]).items():
        require(person_id in attendees, NOT_PRESENT, name=names.get(person_id, ""))
        require(times == 1, MARKED_TWICE, name=names[person_id])
