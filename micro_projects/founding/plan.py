"""What would be founded, read from rows: places, offices with terms, council seats. Pure; nothing is written here."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import TYPE_CHECKING, Any

from micro_projects.community.people.role_conflicts import Conflict
from micro_projects.community.places.naming import LEVELS, Key
from micro_projects.kernel.refusal import N_

if TYPE_CHECKING:
    from micro_projects.founding.sheets import Listed


@dataclass(frozen=True, slots=True)
class Line:
    """One row of a sheet, as the spreadsheet counts it, its cells by column."""

    sheet: str
    line: int
    cells: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class Remark:
    """A sentence about a row, or about everything (`line` 0)."""

    sheet: str
    line: int
    why: str
    facts: Mapping[str, Any] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class NewPlace:
    """A place that is not there yet."""

    key: Key
    code: str
    name_en: str
    address: str = ""
    phone: str = ""

    @property
    def level(self) -> str:
        """Which of the four levels."""
        return LEVELS[len(self.key) - 1]

    @property
    def name(self) -> str:
        """Its own name."""
        return self.key[-1]


@dataclass(frozen=True, slots=True)
class Human:
    """Somebody in an office. The same number, or else the same name and telephone, is the same person."""

    name: str
    national_id: str
    phone: str

    @property
    def same(self) -> tuple[str, ...]:
        """What tells this person from others."""
        return (self.national_id,) if self.national_id else (self.name, self.phone)


@dataclass(frozen=True, slots=True)
class Office:
    """A role in a place for a term."""

    who: Human
    role: str
    title: str
    """As the file says it."""
    place: Key
    from_on: date
    until_on: date | None
    dated: bool = True
    """Whether the file says that first day; else it is the day on which the file is brought."""


@dataclass(frozen=True, slots=True)
class Member:
    """A seat on a community's council, and who sits on it."""

    who: Human
    community: Key
    number: int
    kind: str
    name: str
    grid: Key | None
    chosen: str
    from_on: date
    until_on: date | None
    dated: bool = True


AT_ONCE = 200
"""So many places, offices and seats are founded in one act; more by a chain of acts, the administrator first."""
TURN = 1
"""How many places, offices or seats one act adds: everybody else waits for some tens of milliseconds."""


@dataclass(frozen=True, slots=True)
class Plan:
    """Everything one file would found. While there is a fault nothing is."""

    district: Key
    places: Sequence[NewPlace] = ()
    offices: Sequence[Office] = ()
    members: Sequence[Member] = ()
    taken_as: Sequence[Remark] = ()
    """How words and gaps were understood."""
    left_out: Sequence[Remark] = ()
    """What has no place here, and where it belongs."""
    faults: Sequence[Remark] = ()
    lists: Sequence[Listed] = ()
    """The lists that it was read from."""
    unread: Sequence[str] = ()
    """Headings that nobody knows."""
    contacts: Sequence[NewPlace] = ()
    """Communities that are there, with the address and telephone that the file gives them."""
    conflicts: Sequence[Conflict] = ()
    """Incompatible roles that somebody would hold; a warning, not a fault."""

    @property
    def changes(self) -> bool:
        """Whether anything would be written."""
        return bool(self.places or self.contacts or self.offices or self.members)

    def humans(self) -> Collection[Human]:
        """Everybody who holds something, each once."""
        every = [one.who for one in self.offices] + [one.who for one in self.members]
        return {who.same: who for who in every}.values()

    def of_level(self, level: str) -> list[NewPlace]:
        """The new places of a level."""
        return [place for place in self.places if place.level == level]

    def begun(self, today: date, at_once: int = AT_ONCE) -> tuple[Plan, Plan]:
        """What is founded in the first act, and what follows: all and nothing, or the administrator and the rest."""
        none: dict[str, Any] = {"places": (), "offices": (), "members": ()}
        first = next(iter(self.administrators(today)), None)
        if first is None or len(self.places) + len(self.offices) + len(self.members) <= at_once:
            return self, replace(self, **none)
        top = [one for one in self.places if one.key == self.district]
        below = [one for one in self.places if one.key != self.district]
        others = [one for one in self.offices if one is not first]
        return replace(self, **none | {"places": top, "offices": [first]}), replace(
            self, places=below, offices=others
        )

    def in_turns(self) -> Iterator[Plan]:
        """The same as a chain of short plans, so that others can act in between: places first, seats last."""
        parts = ("places", "contacts", "offices", "members")
        none: dict[str, Any] = dict.fromkeys(parts, ())
        for part in parts:
            every = getattr(self, part)
            for start in range(0, len(every), TURN):
                yield replace(self, **none | {part: every[start : start + TURN]})

    def administrators(self, today: date) -> list[Office]:
        """Who administers the whole district from today on."""
        return [
            office
            for office in self.offices
            if office.role == "admin"
            and office.place == self.district
            and office.from_on <= today < (office.until_on or date.max)
        ]


NO_DISTRICT = N_("没有写是哪个区。请在“所在单位”里写上管理员所在的区，或者另外填写区的名称。")
