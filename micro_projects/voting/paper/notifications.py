"""Notify voters when a paper ballot is handed in under their name, so that impersonation is noticed."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people.own_records import mark_disputable
from micro_projects.kernel.refusal import N_
from micro_projects.voting.rounds.models import Round
from micro_projects.web.i18n.messages import build_message

HANDED_IN = N_("%(round)s：窗口已登记您的纸质选票。如您未交过纸质选票，请向居务监督委员会反映。")
HANDED_IN_HOME = N_("%(round)s：窗口已登记您家的纸质选票。如您家未交过纸质选票，请向居务监督委员会反映。")


def handed_in(people: Sequence[int], round_: Round, now: datetime) -> None:
    """Notify the voter, or the whole household, immediately that their paper ballot was registered."""
    text = HANDED_IN_HOME if round_.unit == "household" else HANDED_IN
    send_notification(
        people,
        mark_disputable(build_message(text, round=round_.code, alert=True), "ballot", round_.place_id),
        f"/rounds/{round_.code}/recorded",
        now,
        at_once=True,
    )
