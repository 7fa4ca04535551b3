"""Notify voters when a code is issued in their name, so that misuse is noticed. Never mentions ballot content."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.inbox.actions import send_notification
from micro_projects.kernel.refusal import N_
from micro_projects.voting.codes.models import BoothShift
from micro_projects.voting.rounds.models import Round
from micro_projects.web.i18n.messages import build_message

PRINTED = N_(
    "工作人员为您印了一封%(round)s的投票信，凭信上的码可以投您的票。如果不是您来办的，请马上告诉居务监督委员会。"
)
CHECKED_IN = N_(
    "您在%(venue)s的投票点签到了，可以当场投%(round)s的票。如果不是您本人，请马上告诉居务监督委员会，并重新投票。"
)

PRINTED_HOME = N_(
    "工作人员为您家印了一封%(round)s的投票信，凭信上的码可以投您家的票。如果不是您家里人来办的，请马上告诉居务监督委员会。"
)
CHECKED_IN_HOME = N_(
    "您家有人在%(venue)s的投票点签到了，可以当场投%(round)s的票。如果不是您家里人，请马上告诉居务监督委员会，并重新投票。"
)


def printed(people: Sequence[int], round_: Round, now: datetime) -> None:
    """Notify the voter, or the whole household, that a voting letter was printed for them at the counter."""
    text = PRINTED_HOME if round_.unit == "household" else PRINTED
    send_notification(
        people,
        build_message(text, round=round_.code, alert=True),
        f"/rounds/{round_.code}",
        now,
        at_once=True,
    )


def checked_in(people: Sequence[int], round_: Round, shift: BoothShift, now: datetime) -> None:
    """Notify the voter, or the whole household, of a check-in at a booth."""
    text = CHECKED_IN_HOME if round_.unit == "household" else CHECKED_IN
    send_notification(
        people,
        build_message(text, venue=shift.venue, round=round_.code, alert=True),
        f"/rounds/{round_.code}",
        now,
        at_once=True,
    )
