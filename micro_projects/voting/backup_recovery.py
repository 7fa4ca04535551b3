"""Handle votes in progress after a backup is restored: later receipts, letters and sheets are unknown to the
database.
"""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.messaging import actions as messaging_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import N_
from micro_projects.voting.reconciliation.actions import move_void
from micro_projects.voting.rounds import keys, queries, void_queries
from micro_projects.voting.rounds.announcements import RESULT_IS_NEWS
from micro_projects.voting.rounds.models import Round
from micro_projects.web.i18n.messages import build_message

AGAIN = N_(
    "%(place)s的居民投票：系统恢复到了%(since)s的备份，之后投的、改的票没有留下。那以后投过的，请在截止前再投一次。"
)
AGAIN_BUT_PAPER = N_(
    "%(place)s的居民投票：系统恢复到了%(since)s的备份，之后投的、改的票没有留下。那以后投过的，请在截止前再投一次；交的是纸质选票的不要再投，请到社区窗口重新登记。"
)
FORGOTTEN = N_(
    "系统恢复到了%(since)s的备份，%(round)s之后的记录没有留下：那以后印的投票信和选票要重新印，交来的纸质选票要重新登记。少了的票补不回来的，请提出作废动议。"
)


def restored(since: datetime, now: datetime) -> None:
    """Notify staff and voters of running rounds that the database was restored to `since`.

    If a round's key is lost, a motion to void it is filed instead.
    """
    moment = {"moment": since.isoformat()}
    for round_ in queries.in_states("frozen", "open"):
        if keys.is_lost(round_):
            if now < round_.closes_at and void_queries.open_void_request(round_.id) is None:
                move_void(CLOCK_ACTOR, round_, now, "key")  # After closing, the scheduler files it.
        elif round_.resolve_by == "residents":
            _notify_of_restore(round_, moment, now)


def _notify_of_restore(round_: Round, since: dict[str, str], now: datetime) -> None:
    """Notify staff of the restore and, while voting is still possible, ask the whole roll to cast again.

    Everyone is told, because an earlier voter may have changed their ballot since the backup.
    """
    url = f"/rounds/{round_.code}"
    place = queries.place_of(round_)
    staff = {holder.person_id for holder in people_queries.holders(round_.path, now, ("worker", "moderator"))}
    send_notification(staff, build_message(FORGOTTEN, round=round_.code, since=since), url, now, at_once=True)
    if round_.opens_at <= now and (round_.extended_from is None or now < round_.closes_at):
        message = build_message(AGAIN_BUT_PAPER if round_.on_paper else AGAIN, place=place.name, since=since)
        messaging_actions.announce(
            place, round_.ref, f"restored-{now:%Y%m%d%H%M}", message, url, now + RESULT_IS_NEWS, now
        )
