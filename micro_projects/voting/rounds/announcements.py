"""Announcements to everyone on the roll: voting opened, closes tomorrow, was extended or voided, or has a result."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from sqlalchemy import update

from micro_projects.community.audit_trail.time_placeholders import NOW
from micro_projects.community.messaging import actions as messaging_actions
from micro_projects.community.messaging.models import Announcement
from micro_projects.community.messaging.queries import announced
from micro_projects.community.messaging.rules import BEGAN as FIRST
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.kernel.refusal import N_
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round
from micro_projects.web.i18n.messages import build_message

BEGAN = N_("%(place)s居民投票已开始，%(closes)s截止。您可用手机投票，也可到社区窗口投票。")
BEGAN_ON_WEB = N_("%(place)s居民投票已开始，%(closes)s截止。您可用手机投票。")
BEGAN_WITH_BOOTHS = N_("%(place)s居民投票已开始，%(closes)s截止。您可用手机投票，也可到投票点投票。")
BEGAN_AT_COUNTER = N_("%(place)s居民投票已开始，%(closes)s截止。请带身份证到社区窗口投票。")
LAST = N_("%(place)s居民投票将于%(closes)s截止。如您尚未投票，请尽快参加。")
RESULT = N_("%(place)s投票结果已公布，共%(winners)d个项目入选。如有异议，可在公示期内提出。")
RESULT_IN_PART = {
    "residents": N_(
        "%(place)s投票结果已公布，共%(winners)d个项目入选。因有选票存疑，其余项目将重新表决。如有异议，可在公示期内提出。"
    ),
    "council": N_(
        "%(place)s投票结果已公布，共%(winners)d个项目入选。因再次有选票存疑，其余项目改由议事会记名表决。"
        "如有异议，可在公示期内提出。"
    ),
}
REST_NOT_REPEATED = N_("%(place)s第%(number)d轮居民投票未获确认的项目不再重新表决，原因已公开。")
RESOLVED = N_("%(place)s议事会表决结果已公布，共%(winners)d个项目入选。如有异议，可在公示期内提出。")
RESOLVED_WITH_OFFICE = N_(
    "%(place)s各项目是否入选均已确定（议事会应到成员不足五人时由街道代为决定），共%(winners)d个项目入选。"
    "如有异议，可在公示期内提出。"
)
VOIDED = N_("%(place)s第%(number)d轮居民投票已作废，本轮选票全部无效。")
VOIDED_AGAIN = N_(
    "%(place)s第%(number)d轮居民投票已作废，本轮选票全部无效。重新投票开始时将另行通知。即使您已投过票，"
    "届时也请再投一次。"
)
NOT_REPEATED = N_("%(place)s第%(number)d轮居民投票已作废，本轮项目不再重新投票，原因已公开。")
LONGER = N_("因系统一度无法访问，%(place)s居民投票延长至%(closes)s。如您尚未投票，欢迎参加。")
VOTERS = "round.need_not_vote"
"""The recipient filter that omits those who have voted or cannot vote."""
A_DAY = timedelta(days=1)
RESULT_IS_NEWS = timedelta(days=7)


def began(round_: Round, now: datetime) -> None:
    place = db.session.get_one(Place, round_.place_id)
    without_counter = {"web": BEGAN_ON_WEB, "web booth": BEGAN_WITH_BOOTHS}
    text = without_counter.get(round_.channels, BEGAN if round_.on_web else BEGAN_AT_COUNTER)
    sentence = build_message(text, place=place.name, closes=round_.closes_at)
    messaging_actions.announce(
        place, round_.ref, FIRST, sentence, _build_vote_url(round_), round_.closes_at, now, VOTERS
    )


def announce_extension(round_: Round, now: datetime) -> None:
    """Announce to those who have not voted that voting is extended because of an outage."""
    place = db.session.get_one(Place, round_.place_id)
    sentence = build_message(LONGER, place=place.name, closes=round_.closes_at)
    occasion = f"until-{round_.closes_at:%Y%m%d}"
    messaging_actions.announce(
        place, round_.ref, occasion, sentence, _build_vote_url(round_), round_.closes_at, now, VOTERS
    )


def _build_vote_url(round_: Round) -> str:
    """Return the URL to announce: the ballot or, without web voting, the round's page."""
    return f"/rounds/{round_.code}/vote" if round_.on_web else f"/rounds/{round_.code}"


def result(round_: Round, winners: int, now: datetime, *, with_office: bool = False) -> None:
    """Announce the round's result. `with_office`: the sub-district decided some projects in the council's place."""
    place = db.session.get_one(Place, round_.place_id)
    resolved = RESOLVED_WITH_OFFICE if with_office else RESOLVED
    voted = RESULT_IN_PART[round_.rest_decided_by] if round_.rest_decided_by else RESULT
    sentence = build_message(
        resolved if round_.resolve_by == "council" else voted, place=place.name, winners=winners
    )
    url = f"/rounds/{round_.code}/result"
    messaging_actions.announce(place, round_.ref, "result", sentence, url, now + RESULT_IS_NEWS, now)


def voided(round_: Round, again: bool, now: datetime) -> None:
    _replace_announcements(round_, "void", VOIDED_AGAIN if again else VOIDED, now)


def not_repeated(round_: Round, now: datetime) -> None:
    _replace_announcements(
        round_, "not-repeated", NOT_REPEATED if round_.state == "void" else REST_NOT_REPEATED, now
    )


def expire_all(round_: Round, now: datetime) -> None:
    earlier = update(Announcement).where(Announcement.subject_id == round_.id, Announcement.until > now)
    db.session.execute(earlier.values(until=now))


def _replace_announcements(round_: Round, occasion: str, msgid: str, now: datetime) -> None:
    """Expire the round's earlier announcements and, if residents were to vote in it, announce `msgid` instead."""
    expire_all(round_, now)
    if round_.without_vote:
        return
    place = db.session.get_one(Place, round_.place_id)
    sentence = build_message(msgid, place=place.name, number=round_.number)
    messaging_actions.announce(
        place, round_.ref, occasion, sentence, f"/rounds/{round_.code}", now + RESULT_IS_NEWS, now
    )


def _build_reminder_key(round_: Round) -> str:
    """Return the occasion key of the closing reminder. It includes the date, because an extended vote ends twice."""
    return f"ends-{round_.closes_at:%Y%m%d}"


def ending(now: datetime) -> Iterator[Due]:
    """Yield the open rounds that close within a day and have had no reminder for that date."""
    closing_soon = [
        round_
        for round_ in queries.in_states("open")
        if round_.takes_ballots(now) and round_.closes_at - A_DAY <= now
    ]
    sent_keys = (
        announced([f"{round_.id}-{_build_reminder_key(round_)}" for round_ in closing_soon])
        if closing_soon
        else set()
    )
    for round_ in closing_soon:
        if f"{round_.id}-{_build_reminder_key(round_)}" not in sent_keys:
            yield Due(f"{round_.id}:{_build_reminder_key(round_)}", round_.closes_at - A_DAY)


def send_closing_reminder(due: Due, now: datetime) -> None:
    round_ = queries.by_id(int(due.key.partition(":")[0]))
    require_due(round_.takes_ballots(now))
    place = db.session.get_one(Place, round_.place_id)
    sentence = build_message(LAST, place=place.name, closes=round_.closes_at)
    url = _build_vote_url(round_)
    messaging_actions.announce(
        place, round_.ref, _build_reminder_key(round_), sentence, url, round_.closes_at, now, VOTERS
    )


JOB = Job(
    "round.remind",
    ending,
    send_closing_reminder,
    among=(Round.state == "open") & (Round.closes_at <= NOW + A_DAY),
)
