"""Tell voters when their ballot is replaced in a way that need not have been their own doing."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people.own_records import mark_disputable
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.voting.rounds import households, provenance, rules
from micro_projects.voting.rounds.casting_queries import CastingRound, VoterStatus
from micro_projects.voting.rounds.models import Round
from micro_projects.web.i18n.messages import build_message

_REPLACED = N_(
    "%(at)s，您或您家的选票被一张新选票取代（投票渠道：%(channel)s）。如非您或家人所投，请向居务监督委员会反映，"
    "并在截止前重新投票。"
)
_AFTER_RECOVERY = N_(
    "%(at)s，有人用找回后的账号重新投票，取代了原来的选票。如非您或家人所投，请向居务监督委员会反映。"
)


def notify_of_replacement(
    round_: Round | CastingRound,
    before: VoterStatus,
    channel: str,
    now: datetime,
    caster_id: int | None = None,
) -> None:
    """Tell the voter or household, unless the same account, in the same hands, is changing its own ballot.

    Call it before the new ballot's audit entry is written.
    """
    if before.channel is None or before.entry_id is None:
        return
    last_act = _find_last_act(round_, caster_id) if caster_id else None
    if before.channel == channel and last_act == "ballot.cast":
        return
    is_recovered = last_act not in (None, "ballot.cast")
    way = build_message(rules.CHANNELS[channel])
    message = build_message(
        _AFTER_RECOVERY if is_recovered else _REPLACED,
        at={"moment": now.isoformat()},
        channel=way,
        alert=True,
    )
    message = mark_disputable(message, "account" if is_recovered else "ballot", round_.place_id)
    people = households.people_of(round_.id, [before.entry_id])
    send_notification(people, message, f"/rounds/{round_.code}", now, at_once=True)


def _find_last_act(round_: Round | CastingRound, person_id: int) -> str | None:
    """Return the audited name of the person's last online ballot or recovery in this round, whichever is later."""
    is_ballot = (AuditEntry.person_id == person_id) & (AuditEntry.subject_id == round_.id)
    is_recovery = (AuditEntry.on_behalf_of == person_id) & provenance.IS_RECOVERY
    query = select(AuditEntry.act).where(
        (is_ballot & (AuditEntry.act == "ballot.cast")) | (is_recovery & (AuditEntry.at >= round_.opens_at))
    )
    return db.session.scalar(query.order_by(AuditEntry.id.desc()).limit(1))
