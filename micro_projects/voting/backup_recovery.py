"""Handle votes in progress after a backup is restored: later receipts, letters and sheets are unknown to the
database.
"""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime
from typing import Any

from sqlalchemy import func, literal, select

from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.messaging import actions as messaging_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import N_
from micro_projects.voting.reconciliation.actions import move_void
from micro_projects.voting.rounds import keys, queries, turnout_record, void_queries
from micro_projects.voting.rounds.announcements import RESULT_IS_NEWS, expire_all
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.restore_losses import publish_loss
from micro_projects.voting.samples.rules import CHECKER_ROLES
from micro_projects.web.i18n.messages import build_message

AGAIN = N_(
    "%(place)s居民投票：系统已恢复至%(since)s的备份，此后投出的选票未能全部保留。如您在此之后投过票，"
    "请在截止前重新投票。如提示已经投过票，说明您的选票仍在。"
)
AGAIN_BUT_PAPER = N_(
    "%(place)s居民投票：系统已恢复至%(since)s的备份，此后投出的选票未能全部保留。如您在此之后投过票，"
    "请在截止前重新投票；如交的是纸质选票，请勿重投，到社区窗口重新登记即可。如提示已经投过票，说明您的选票仍在。"
)
FORGOTTEN = N_(
    "系统已恢复至%(since)s的备份，%(round)s此后的记录未能保留。此后打印的投票信和选票须重新打印，"
    "收到的纸质选票须重新登记。如丢失的选票无法补回，请提出作废动议。"
)
REPEAT = N_(
    "%(place)s居民投票：系统已从备份恢复，但票箱未能恢复，本轮须作废后重新投票。重新投票开始时将另行通知，"
    "即使您已投过票，届时也请再投一次。"
)
ROUND_LOST = N_(
    "%(place)s居民投票：系统已从备份恢复，%(round)s未能恢复，须重新投票。重新投票开始时将另行通知，"
    "即使您已投过票，届时也请再投一次。"
)


def has_lost_ballots(round_: Round) -> bool:
    """Return whether an unopened box holds fewer ballots than voters are marked, as after a restore without it."""
    marks = queries.turnout(round_.id)
    return queries.sealed_count(round_.id) < sum(marks.values()) - marks.get("paper", 0)


def has_lost_marks(round_: Round) -> bool:
    return turnout_record.count_ballots(round_) > sum(queries.turnout(round_.id).values())


def restored(since: datetime, kept_ids: Collection[int], lost_codes: Collection[str], now: datetime) -> None:
    """Deal with the running rounds of a database restored to `since`.

    Those in `kept_ids` lost no ballot. Those in `lost_codes` were frozen later, and are not in the database.
    """
    for round_ in queries.in_states("frozen", "open", "closed", "entering", "reconciled"):
        may_move = void_queries.open_void_request(round_.id) is None
        if keys.is_lost(round_):
            if round_.state in ("frozen", "open") and (has_lost_ballots(round_) or has_lost_marks(round_)):
                _stop_voting(round_, since, now)
            if now < round_.closes_at and may_move:
                move_void(CLOCK_ACTOR, round_, now, "key")  # After closing, the scheduler files it.
            if round_.opens_at <= now:
                _announce(round_, REPEAT, now)
        elif round_.state not in ("frozen", "open"):
            continue  # Its box is in the backup.
        elif has_lost_ballots(round_):
            _stop_voting(round_, since, now)
            if may_move:
                move_void(CLOCK_ACTOR, round_, now, "box")
            _announce(round_, REPEAT, now)
        elif round_.resolve_by == "residents" and round_.id not in kept_ids:
            if round_.opens_at <= now:
                publish_loss(round_, "ballots", since, now)
            _ask_to_vote_again(round_, {"moment": since.isoformat()}, now)
    for code in lost_codes:
        _tell_of_lost_round(code, {"moment": since.isoformat()}, now)


def _stop_voting(round_: Round, since: datetime, now: datetime) -> None:
    round_.has_lost_box = True
    expire_all(round_, now)
    publish_loss(round_, "box", since, now)


def tell_of_lost_check(round_: Round, since: datetime, now: datetime) -> None:
    """Publish that a restore lost a drawn list or answers, and tell the council and those who oversee it."""
    people = {holder.person_id for holder in people_queries.holders(round_.path, now, CHECKER_ROLES)}
    message = publish_loss(round_, "check", since, now)
    send_notification(people, message, f"/rounds/{round_.code}", now, at_once=True)


def _tell_of_lost_round(code: str, since: dict[str, str], now: datetime) -> None:
    """Tell the roll and staff of the community with whose code the round's begins."""
    query = select(Place).where(literal(code).startswith(Place.code + "-"))
    if place := db.session.scalar(query.order_by(func.length(Place.code).desc()).limit(1)):
        url = f"/c/{place.code}"
        roll = db.session.scalars(select(RollEntry.person_id).filter_by(place_id=place.id, removed_at=None))
        send_notification(roll.all(), build_message(ROUND_LOST, place=place.name, round=code), url, now)
        _tell_staff(place.path, code, since, url, now)


def _tell_staff(path: str, code: str, since: dict[str, str], url: str, now: datetime) -> None:
    staff = {holder.person_id for holder in people_queries.holders(path, now, ("worker", "moderator"))}
    send_notification(staff, build_message(FORGOTTEN, round=code, since=since), url, now, at_once=True)


def _ask_to_vote_again(round_: Round, since: dict[str, str], now: datetime) -> None:
    """Tell staff, and the roll while it can vote, that whoever voted after the backup is no longer marked."""
    _tell_staff(round_.path, round_.code, since, f"/rounds/{round_.code}", now)
    if round_.opens_at <= now and (round_.extended_from is None or now < round_.closes_at):
        _announce(round_, AGAIN_BUT_PAPER if round_.on_paper else AGAIN, now, since=since)


def _announce(round_: Round, msgid: str, now: datetime, **facts: Any) -> None:
    place = queries.place_of(round_)
    message = build_message(msgid, place=place.name, **facts)
    key, url = f"restored-{now:%Y%m%d%H%M}", f"/rounds/{round_.code}"
    messaging_actions.announce(place, round_.ref, key, message, url, now + RESULT_IS_NEWS, now)
