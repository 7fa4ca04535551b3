"""The actor of an operation: a person with their current roles and roll entries, or the scheduler."""

from __future__ import annotations

from dataclasses import dataclass, field


@dataclass(frozen=True, slots=True)
class Holding:
    """A staff role held in an area; `path` is its materialised path, such as `SZ/FT/FT-LH/`."""

    role: str
    place_id: int
    path: str
    acting: bool = False
    """Whether it is held as a substitute."""


@dataclass(frozen=True, slots=True)
class OnRoll:
    """An entry on a community's roll."""

    entry_id: int
    place_id: int
    path: str


@dataclass(frozen=True, slots=True)
class Actor:
    """The user performing an operation, loaded once per request. `person_id` is None only for the scheduler."""

    person_id: int | None
    name: str
    holdings: tuple[Holding, ...] = ()
    rolls: tuple[OnRoll, ...] = ()
    unread: int = field(default=0, compare=False)
    """Number of subjects with unread notifications, for the menu."""
    resting: tuple[Holding, ...] = ()
    """Roles that grant nothing because the session lacks two-step verification. Their restrictions still apply."""
    roles: frozenset[str] = field(init=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "roles", frozenset(holding.role for holding in self.holdings))

    @property
    def id(self) -> int:
        """Return the person's id. Must not be used on the scheduler's actor, which has none."""
        assert self.person_id is not None, "the clock is nobody"
        return self.person_id

    @property
    def bound_by(self) -> tuple[Holding, ...]:
        """Return all the actor's roles.

        Use this for prohibitions: it includes roles suspended for lack of two-step verification.
        """
        return self.holdings + self.resting

    def is_bound_by(self, roles: frozenset[str]) -> bool:
        """Return whether the actor has one of `roles`.

        Roles in any area count, including those suspended for lack of two-step verification.
        """
        return any(holding.role in roles for holding in self.bound_by)

    def holds(self, roles: frozenset[str], path: str) -> bool:
        """Return whether the actor holds any of `roles` in the area at `path` or above it."""
        return any(holding.role in roles and path.startswith(holding.path) for holding in self.holdings)

    def holds_own(self, roles: frozenset[str], path: str) -> bool:
        """Return whether the actor `holds` any of `roles` in their own right, not as a substitute."""
        return any(
            holding.role in roles and path.startswith(holding.path) and not holding.acting
            for holding in self.holdings
        )

    def roles_in(self, path: str) -> set[str]:
        return {holding.role for holding in self.holdings if path.startswith(holding.path)}

    def paths(self, *roles: str) -> list[str]:
        return [holding.path for holding in self.holdings if holding.role in roles]

    def roll_entry(self, place_id: int) -> int | None:
        """Return the id of the person's entry on the roll of the community `place_id`, or None."""
        return next((roll.entry_id for roll in self.rolls if roll.place_id == place_id), None)


UNREAD = "unread"
"""Pseudo-role that marks the unread notification count in the query that loads the signed-in user."""
CLOCK_ACTOR = Actor(None, "时钟")
"""The scheduler's actor. It may open, close, post, expire, remind and escalate, but never decides (invariant 11)."""
