"""Tell people what somebody else recorded in their name, so that they can dispute it (`inbox.disputes`)."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime

from micro_projects.community.people import hookspecs
from micro_projects.community.people.activation.queries import logins
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import Sentence, build_message

_REMOVED = N_("%(name)s已将您移出名册，您不能再提案、附议或参加此后的投票。登记的原因：%(reason)s")


def mark_disputable(message: Sentence, kind: str, place_id: int, recorder_id: int | None = None) -> Sentence:
    """Give a notification the button that disputes it. Its recorder never examines the dispute."""
    facts = {"dispute": kind, "place_id": place_id, "recorder_id": recorder_id or 0}
    return replace(message, facts={**message.facts, **facts})


def notify_of_removal(
    by: Actor, person_ids: Sequence[int], place_id: int, reason: str | Sentence, now: datetime
) -> None:
    """Tell residents that they were taken off the roll."""
    message = build_message(_REMOVED, name=by.name, reason=reason)
    hookspecs.notify_people.emit(
        person_ids, mark_disputable(message, "roll", place_id, by.person_id), "/roll", now
    )


def notify_of_ending(
    by: Actor, person_id: int, message: Sentence, kind: str, place_id: int, now: datetime
) -> None:
    """Tell somebody that another person ended their ``seat`` or ``role``; in person, if they cannot sign in."""
    if by.person_id == person_id:
        return
    message = mark_disputable(message, kind, place_id, by.person_id)
    hookspecs.notify_people.emit([person_id], message, "/letters/own", now, at_once=True)
    if not logins([person_id]):
        hookspecs.inbox_unreachable.emit(person_id, now)
