"""Notify voters when a code is issued in their name, so that misuse is noticed. Never mentions ballot content."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people.own_records import mark_disputable
from micro_projects.kernel.refusal import N_
from micro_projects.voting.codes.models import BoothShift
from micro_projects.voting.rounds.models import Round
from micro_projects.web.i18n.messages import build_message

PRINTED = N_(
    "工作人员已为您打印%(round)s的投票信，凭信上的投票码即可以您的名义投票。如非本人办理，"
    "请立即向居务监督委员会反映。"
)
CHECKED_IN = N_("您已在%(venue)s投票点签到，可现场参加%(round)s。如非本人签到，请立即向居务监督委员会反映。")

PRINTED_HOME = N_(
    "工作人员已为您家打印%(round)s的投票信，凭信上的投票码即可代表您家投票。如非您或家人办理，"
    "请立即向居务监督委员会反映。"
)
CHECKED_IN_HOME = N_(
    "您家已有人在%(venue)s投票点签到，可现场参加%(round)s。如非您或家人签到，请立即向居务监督委员会反映。"
)


def printed(people: Sequence[int], round_: Round, now: datetime) -> None:
    """Notify the voter, or the whole household, that a voting letter was printed for them at the counter."""
    text = PRINTED_HOME if round_.unit == "household" else PRINTED
    send_notification(
        people,
        mark_disputable(build_message(text, round=round_.code, alert=True), "ballot", round_.place_id),
        f"/rounds/{round_.code}",
        now,
        at_once=True,
    )


def checked_in(people: Sequence[int], round_: Round, shift: BoothShift, now: datetime) -> None:
    """Notify the voter, or the whole household, of a check-in at a booth."""
    text = CHECKED_IN_HOME if round_.unit == "household" else CHECKED_IN
    message = build_message(text, venue=shift.venue, round=round_.code, alert=True)
    send_notification(
        people,
        mark_disputable(message, "ballot", round_.place_id),
        f"/rounds/{round_.code}",
        now,
        at_once=True,
    )
