"""Notifications about proposals. They never include a reason that names a person."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime

from micro_projects.community.inbox import actions as inbox
from micro_projects.community.inbox import offline_residents
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal import seconding_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.i18n.messages import build_message

SUBMITTED = N_("提案《%(title)s》已收到，编号%(code)s。请在%(until)s前邀请%(needed)d人附议。")
SECONDED_FOR_YOU = N_("工作人员已代您附议提案《%(title)s》。如非您本人意愿，请打开页面取消。")
UNSECONDED_FOR_YOU = N_("工作人员已代您撤回对提案《%(title)s》的附议。如非您本人意愿，请打开页面重新附议。")
CHANGED = N_("您附议的提案《%(title)s》已修改。请查看修改内容；如不再赞同，可以撤回附议。")
PHOTOS_CHANGED = N_("您附议的提案《%(title)s》的照片有变动。请查看；如不再赞同，可以撤回附议。")
JOINED = N_("您附议的提案《%(title)s》已并入另一件提案，附议随之转入。如不再赞同，可以撤回附议。")
TELL_SUPPORTERS = N_(
    "提案《%(title)s》的内容有变，%(n)d位由工作人员代为附议的居民无法接收消息。请告知本人，窗口可以代办撤回。"
)
LOST_SECONDS = N_("提案《%(title)s》修改后有人撤回附议，附议人数不足。请在截止前继续邀请邻居附议。")
NOT_SECONDED = N_("提案《%(title)s》附议人数不足，未进入本批次初审。欢迎您在下一批再次提出。")
SCREENED_OUT = N_("提案《%(title)s》未通过初审，理由见提案页。您可以向议事会申诉一次。")
WITHOUT_SECONDERS = N_("居委会提案《%(title)s》已收到，编号%(code)s。该提案无须附议，将直接进入初审。")
RETURNED = N_("提案《%(title)s》被%(body)s退回，理由见提案页。您可以在提议公开期满前向议事会申诉一次。")
TELL_OF_RETURN = N_(
    "提案《%(title)s》在前置审议中被退回，提案人无法接收消息。请告知本人：提议公开期满前可申诉一次，窗口可以代办。"
)
READMITTED = N_("提案《%(title)s》的申诉成立，结果改为初审通过，并将补充公示。")
NOT_READMITTED = N_("提案《%(title)s》的申诉不成立，维持原结果。")
AMEND = N_("对提案《%(title)s》的异议成立，请修改文本；修改后会补充公示。")
AMEND_FOR_VOTE = N_("对提案《%(title)s》的异议成立，请修改文本。修改后须重新征求意见，才能再交议事会表决。")
AMEND_DEFERRED = N_("对提案《%(title)s》的异议成立，请修改文本。修改后提案仍然顺延，不重新表决。")
UPHELD_CARRIED = N_(
    "对提案《%(title)s》的异议成立。该提案已转入下一批（%(code)s），原提案无须修改，也不重新表决。"
)
APPEALED = N_(
    "您对提案《%(title)s》的申诉已收到，议事会应在%(until)s前作出决定，会前将通知您到场说明。"
    "如扣除回避人员后议事会应到不足五人，由街道代为决定。"
)
APPEAL_PASSED_ON = N_(
    "因扣除回避人员后议事会应到不足五人，您对提案《%(title)s》的申诉改由街道在%(until)s前代为决定。"
)
APPEAL_COMES = N_("提案《%(title)s》的提案人已提出申诉，议事会应在%(until)s前作出决定，请列入下次会议议程。")
APPEAL_WAITS = N_("对提案《%(title)s》的申诉尚未作出决定，期限至%(until)s，请尽快召集会议。")
APPEAL_LATE = N_("对提案《%(title)s》的申诉到期尚无决定记录（期限%(until)s），此情况已公开。")
TAKEN_BACK = N_("提案《%(title)s》的一份书面同意或承诺被收回，重新取得前无法列入投票。")
APPROVED = N_("提案《%(title)s》已由街道审定立项，即将进入实施阶段。")
APPROVED_BY_DISTRICT = N_("提案《%(title)s》已由区里审定立项，即将进入实施阶段。")
REFUSED = N_("街道对提案《%(title)s》不予审定，依据见提案页。议事会可以提请区里复议一次。")
REFUSED_BY_DISTRICT = N_("区里对提案《%(title)s》不予审定，依据见提案页。议事会可以提请区里复议一次。")
DISTRICT_ASKED = N_("议事会已将提案《%(title)s》提请区里复议，区里作出决定后将通知您。")
DISTRICT_NOT_ASKED = N_("议事会经表决，决定不将提案《%(title)s》提请区里复议。")
REFUSED_FINALLY = N_("提案《%(title)s》不予审定，此为最终决定。")
LAPSED = N_("本批次已结束，提案《%(title)s》随之终止。")
UNSENT = N_("您的草稿《%(title)s》因长期未提交已过期。内容仍可查看，并可随时再次使用。")
POOLED = N_(
    "已收到您的提案《%(title)s》，编号%(code)s。提案已存入项目库，等待下一批办理，您现在就可以邀请邻居附议。"
)
POOL_LAPSED = N_("您的提案《%(title)s》存入项目库满一年仍未纳入批次，现已终止。如有需要，可以重新提出。")
DEFERRED = N_("提案《%(title)s》已顺延，附议保留，可转入下一批。")
AFTER_COUNT = N_(
    "提案《%(title)s》进入商议时，本批次表决已完成计票，因此顺延。附议保留，可在下一批征集时转入。"
)
MISSED_VOTE = N_("提案《%(title)s》未能列入本批次表决，已顺延。附议保留，可在下一批征集时转入。")
LAPSED_DEFERRED = N_(
    "本批次已结束，顺延的提案《%(title)s》随之终止。您可在下一批征集时再次提出，原有附议保留。"
)
TO_CARRY = N_(
    "您的提案《%(title)s》已顺延，可连同附议转入%(year)d年第%(batch)d批。"
    "请在%(until)s前到提案页办理，或请社区工作者代办。"
)
ASK_COMES = N_(
    "街道对提案《%(title)s》不予审定。议事会如需提请区里复议，应在%(until)s前表决，请列入下次会议议程。"
)
ASK_COMES_AFTER_DISTRICT = N_(
    "区里对提案《%(title)s》不予审定。议事会如需提请区里复议，应在%(until)s前表决，请列入下次会议议程。"
)
ASK_LONGER = N_("因系统一度无法访问，议事会将提案《%(title)s》提请区里复议的期限顺延至%(until)s。")
URGENT = N_(
    "“%(title)s”因情况紧急、无法等待投票，已由街道应急立项。议事会下次会议将决定是否追认，请提前查阅。"
)
CARRIED = N_("“%(title)s”已应急立项，由您经办。公示期满后开工，请提前做好准备。")
START_NOW = N_("“%(title)s”已获准按应急项目办理，请立即安排抢修，动工前拍照，并保留票据。")
RATIFIED = N_("议事会已追认应急立项“%(title)s”。")
NOT_RATIFIED = N_("议事会未追认应急立项“%(title)s”，本年度不得再应急立项。")
BY_OFFICE = {
    DISTRICT_ASKED: N_(
        "因议事会应到不足五人，街道代为决定将提案《%(title)s》提请区里复议。区里作出决定后将通知您。"
    ),
    DISTRICT_NOT_ASKED: N_("因议事会应到不足五人，街道代为决定不将提案《%(title)s》提请区里复议。"),
    RATIFIED: N_("因议事会应到不足五人，街道代为决定追认应急立项“%(title)s”。"),
    NOT_RATIFIED: N_("因议事会应到不足五人，街道代为决定不追认应急立项“%(title)s”，本年度不得再应急立项。"),
}
OVERDUE = N_("提案《%(title)s》的%(step)s到期尚无办结记录，现在也可由区里办理。")
TELL_OF_APPEAL = N_(
    "提案《%(title)s》未通过初审，提案人无法接收消息。请告知本人：提议公开期满前可申诉一次，窗口可以代办。"
)
TELL_TO_AMEND = N_(
    "对提案《%(title)s》的异议成立，提案人无法接收消息。请告知本人按期修改文本，窗口可以代办。"
)
TELL_TO_CARRY = N_(
    "顺延的提案《%(title)s》可连同附议转入%(year)d年第%(batch)d批，但提案人无法接收消息。"
    "请在%(until)s前询问本人是否转入，窗口可以代办。"
)
_AT_ONCE = frozenset(
    {
        SCREENED_OUT,
        RETURNED,
        AMEND,
        AMEND_FOR_VOTE,
        TAKEN_BACK,
        URGENT,
        CARRIED,
        START_NOW,
        APPEAL_LATE,
        OVERDUE,
    }
)
"""Messages sent immediately because a deadline is running, although they mention none."""


def send(
    people: Iterable[int | None], msgid: str, proposal: Proposal, now: datetime, **facts: object
) -> None:
    message = build_message(msgid, title=proposal.title, **facts)
    inbox.send_notification(people, message, f"/proposals/{proposal.code}", now, at_once=msgid in _AT_ONCE)


def tell_supporters(proposal: Proposal, msgid: str, now: datetime) -> None:
    """Send `msgid` under the title that they know, and ask the workers to tell those whom they entered."""
    if not proposal.seconds:
        return
    supporters = seconding_queries.load_supporters(proposal.id)
    send(supporters, msgid, proposal, now)
    assisted = [person_id for person_id, by_staff in supporters.items() if by_staff]
    if assisted and (unreached := offline_residents.without_address(assisted)):
        message = build_message(TELL_SUPPORTERS, title=proposal.title, n=len(unreached))
        offline_residents.ask_workers(proposal.path, [(message, f"/proposals/{proposal.code}")], now)


def pass_on(proposals: Sequence[Proposal], msgid: str, now: datetime, **facts: object) -> None:
    """Ask workers to relay `msgid` to unreachable authors. All proposals must be of one community."""
    authors = [proposal.author_id for proposal in proposals]
    if authors and (entries := offline_residents.unreached(authors, proposals[0].place_id)):
        place = db.session.get_one(Place, proposals[0].place_id)
        messages = [
            (
                build_message(msgid, title=proposal.title, **facts),
                f"/c/{place.code}/counter/{entries[proposal.author_id]}",
            )
            for proposal in proposals
            if proposal.author_id in entries
        ]
        offline_residents.ask_workers(place.path, messages, now)
