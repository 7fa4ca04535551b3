"""Declarations of the hooks and events for budget cycles and council motions."""

# mypy: disable-error-code="empty-body"
from __future__ import annotations

from datetime import datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, SQLColumnExpression

from micro_projects.community.next_steps.scope import Scope
from micro_projects.cycles.models import Cycle
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.hooks import Event, Hook, KindEvent, KindHook
from micro_projects.kernel.next_steps import OpenRecord
from micro_projects.web.i18n.messages import AgendaDue


class AwaitedMotion(NamedTuple):
    """A record that the council could decide at a session called now."""

    purpose: str
    subject_id: int
    record: OpenRecord
    until: datetime | None = None


@Event
def collect_awaited_motions(scope: Scope, /) -> list[AwaitedMotion]:
    """Return the subjects of `list_due_motions` in all of a scope's communities, without drafting the motions."""


@KindHook
def list_due_motions(place_id: int, now: datetime, /) -> list[AgendaDue]:
    """Return what awaits a council motion. Register per motion purpose, such as `proposal.advance`."""


@KindHook
def list_due_motions_for_subject(place_id: int, now: datetime, subject_id: int, /) -> list[AgendaDue]:
    """Return the pending motions about one subject.

    This optional hook avoids listing all of a community's due motions.
    """


@KindHook
def apply_motion_decision(subject_id: int, choice: str, by: Actor, now: datetime, /) -> None:
    """Apply the council's decision to the motion's subject.

    `choice` is `carry`, `lose` or specific to the motion's purpose, such as `defer`.
    """


@Hook
def select_rule_pack_released() -> ColumnElement[bool]:
    """Return the SQL condition on `Cycle` that the notice of its rule pack has been released."""


@Hook
def find_reusable_notice(cycle: Cycle, /) -> str | None:
    """Return the code of the notice that lets a batch with this cycle's rules start without a notice period."""


@Hook
def check_on_agenda(subject_id: int, /) -> bool:
    """Return whether a council session that is convened or under way has the subject on its agenda."""


@Hook
def check_year_closed(cycle_id: int, /) -> bool:
    """Return whether the accounts of the cycle's year are closed."""


@Event
def cycle_opened(cycle: Cycle, by: Actor, now: datetime, /) -> None:
    """A cycle was opened."""


@Event
def cycle_postponed(cycle: Cycle, days: int, now: datetime, /) -> None:
    """A cycle's remaining phases were postponed."""


@Event
def cycle_ended(cycle: Cycle, by: Actor, now: datetime, /) -> None:
    """A cycle was closed."""


@Event
def proposing_announced(cycle: Cycle, deadline: datetime, now: datetime, /) -> None:
    """Residents were invited to propose, or reminded of the deadline."""


@Event
def wind_up_cycle(cycle: Cycle, by: Actor, now: datetime, /) -> bool:
    """Close one batch of what ends with the cycle; it is emitted again until it returns False."""


@Event
def check_cycle_unfinished(cycle_id: int, /) -> bool:
    """Return whether anything in the cycle is not final yet."""


@Event
def select_cycle_unfinished(cycle_id: SQLColumnExpression[int], /) -> ColumnElement[bool]:
    """Return the SQL condition that the cycle still has something that is not final, such as a proposal or project."""


@KindEvent
def reopen_decision(subject_id: int, by: Actor, now: datetime, /) -> bool:
    """A council vote fell. Take its effect back, if that is still possible, and return whether its motion will come
    up again. The kind is the motion's purpose.
    """
