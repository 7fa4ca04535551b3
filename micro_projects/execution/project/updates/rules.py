"""Pure rules for which updates still hold, and what they add up to."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import date, datetime
from typing import NamedTuple

from micro_projects.kernel.refusal import N_

STATUSES = {
    "started": N_("已开工或开始"),
    "paused": N_("已暂停"),
    "resumed": N_("已复工或恢复"),
    "finished": N_("已完工或已举办"),
}
NO_STATUS = "other"
"""The choice that stands for an empty status."""
STATUS_CHOICES = STATUSES | {NO_STATUS: N_("其他进展")}
_PREPARING = ("funded", "procuring", "contracted")
_UNDER_WAY = (*_PREPARING, "executing", "suspended", "rectifying")


class Update(NamedTuple):
    """A posted sentence, or the officer's pause or resumption, which has no `code`."""

    day: date
    at: datetime
    status: str = ""
    text: str = ""
    resumes_on: date | None = None
    finishes_on: date | None = None
    code: str = ""
    by_staff: bool = True
    id: int = 0
    is_void: bool = False
    """It was hidden, or its contract ended. It says nothing, and revives nothing that it had replaced."""


class Marker(NamedTuple):
    """A recorded fact that can overtake updates. A `part` is a delivery that leaves work to do."""

    day: date
    kind: str


@dataclass(frozen=True, slots=True)
class Situation:
    """Where the work stands according to the updates that nothing has overtaken."""

    onset: Update | None = None
    """The update with which the present status began."""
    explanation: Update | None = None
    """The latest one that gave this status."""
    latest: Update | None = None
    finishes_on: date | None = None
    has_started: bool = False

    def __bool__(self) -> bool:
        return bool(self.latest or self.finishes_on)

    @property
    def status(self) -> str:
        return self.onset.status if self.onset else ""

    @property
    def is_paused(self) -> bool:
        return self.status == "paused"

    @property
    def sentences(self) -> list[Update]:
        """The reason for a pause, however much was posted since, and the latest update."""
        reason = self.explanation if self.is_paused else None
        return list(dict.fromkeys(filter(None, (reason, self.latest))))

    def get_stage_state(self, state: str) -> str:
        """Return the state to draw: work can start before its contract is typed."""
        return "executing" if self.has_started and state in _PREPARING else state

    def get_shown_state(self, state: str) -> str:
        return "suspended" if self.is_paused else self.get_stage_state(state)


@dataclass(frozen=True, slots=True)
class History:
    """A project's updates and markers, in any order."""

    updates: list[Update]
    markers: list[Marker]

    def list_visible(self) -> list[Update]:
        """Return the updates as they happened."""
        return [update for update in sort_updates(self.updates) if not update.is_void]

    def find_situation(self, state: str = "executing", until: date = date.max) -> Situation:
        """Return what holds at the end of the day `until` for a project in this state."""
        if state == "terminated":
            return Situation()
        situation, contracts, accepted_on = Situation(), 0, None
        is_suspended = False
        events: list[Marker | Update] = [*sorted(self.markers), *sort_updates(self.updates)]
        # An update comments on its own day's records, so it counts after them.
        for event in sorted((event for event in events if event.day <= until), key=lambda event: event.day):
            if isinstance(event, Marker):
                if not is_suspended:
                    situation = _overtake(situation, event.kind, has_contract=contracts > 0)
                contracts += {"contract": 1, "ending": -1}.get(event.kind, 0)
                accepted_on = event.day if event.kind == "acceptance" else accepted_on
                continue
            if not event.code:
                is_suspended = event.status == "paused"
            # Only the officer ends the officer's pause, and nobody waits for an acceptance held that day.
            if event.status != "paused" and (is_suspended or event.day == accepted_on):
                event = event._replace(status="")
            if not (event.is_void and event.code and is_suspended):
                situation = _add(situation, event)
        if state in _UNDER_WAY:
            return situation
        latest = situation.latest
        return Situation(latest=latest if latest and latest.status in ("", "finished") else None)


def sort_updates(updates: Iterable[Update]) -> list[Update]:
    return sorted(updates, key=lambda update: (update.day, update.at, update.id))


def _add(situation: Situation, update: Update) -> Situation:
    if update.is_void:
        return Situation(has_started=situation.has_started) if update.status else situation
    if not update.status:
        return replace(situation, latest=update, finishes_on=update.finishes_on or situation.finishes_on)
    keeps_estimate = update.status in ("started", "resumed")
    return Situation(
        onset=situation.onset if update.status == situation.status else update,
        explanation=update,
        latest=update,
        finishes_on=update.finishes_on or (situation.finishes_on if keeps_estimate else None),
        has_started=situation.has_started or update.status != "paused",
    )


def _overtake(situation: Situation, kind: str, *, has_contract: bool) -> Situation:
    if kind == "part":
        return Situation(finishes_on=situation.finishes_on)
    if kind == "ending" and situation.is_paused:  # the reason holds until somebody else signs
        return replace(situation, has_started=False)
    if kind == "contract" and (has_contract or not situation.is_paused):
        return situation
    return Situation()
