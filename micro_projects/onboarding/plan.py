"""The setup plan: the areas, staff roles and council seats that a workbook would create. Pure data."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Any, NamedTuple

from micro_projects.community.people.role_conflicts import Conflict
from micro_projects.community.places.name_matching import LEVELS, Key
from micro_projects.kernel.refusal import N_
from micro_projects.tables import Layout, ParsedTable


class Listed(NamedTuple):
    sheet: str
    name: str
    """A key of `sheets.LISTS`."""
    read: ParsedTable


@dataclass(frozen=True, slots=True)
class WorkbookRow:
    sheet: str
    line: int
    cells: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class Remark:
    """A message about one row, or about the whole file if `line` is 0."""

    sheet: str
    line: int
    why: str
    facts: Mapping[str, Any] = field(default_factory=dict)
    key: str = ""
    """With `value` and `options`, the question that would settle a fault, as in `Fault`."""
    value: str = ""
    options: Sequence[str] = ()


@dataclass(frozen=True, slots=True)
class NewPlace:
    key: Key
    code: str
    name_en: str
    address: str = ""
    phone: str = ""

    @property
    def level(self) -> str:
        return LEVELS[len(self.key) - 1]

    @property
    def name(self) -> str:
        """The area's own name, without its parents'."""
        return self.key[-1]


@dataclass(frozen=True, slots=True)
class ListedPerson:
    """A person listed in the workbook, identified by national id or else by name and phone."""

    name: str
    national_id: str
    phone: str

    @property
    def same(self) -> tuple[str, ...]:
        return (self.national_id,) if self.national_id else (self.name, self.phone)


@dataclass(frozen=True, slots=True)
class Office:
    who: ListedPerson
    role: str
    title: str
    """The job title as written in the file."""
    place: Key
    from_on: date
    until_on: date | None
    dated: bool = True
    """Whether the file gave the start date; otherwise it is the day of the import."""


@dataclass(frozen=True, slots=True)
class Member:
    who: ListedPerson
    community: Key
    number: int
    kind: str
    name: str
    grid: Key | None
    from_on: date
    until_on: date | None
    dated: bool = True
    numbered: bool = True
    """Whether the file gave the seat number; otherwise the member takes the first free seat."""


AT_ONCE = 200
"""The most areas, roles and seats created in one transaction. Larger plans use several, the administrator first."""
TURN = 1
"""The items added per transaction, so that the write lock is held for only tens of milliseconds."""


@dataclass(frozen=True, slots=True)
class Plan:
    """Everything a workbook would create. A plan with faults is never applied."""

    district: Key
    places: Sequence[NewPlace] = ()
    offices: Sequence[Office] = ()
    members: Sequence[Member] = ()
    taken_as: Sequence[Remark] = ()
    """Notes on how wording and omissions were interpreted."""
    left_out: Sequence[Remark] = ()
    """Notes on content that was not imported, and where to enter it instead."""
    faults: Sequence[Remark] = ()
    lists: Sequence[Listed] = ()
    """The tables the plan was read from."""
    unread: Sequence[str] = ()
    """Unrecognised column headings."""
    contacts: Sequence[NewPlace] = ()
    """Existing communities, with the address and phone given in the file."""
    conflicts: Sequence[Conflict] = ()
    """Incompatible roles that somebody would hold; a warning, not a fault."""
    layouts: Sequence[Layout] = ()

    @property
    def changes(self) -> bool:
        return bool(self.places or self.contacts or self.offices or self.members)

    def humans(self) -> Collection[ListedPerson]:
        persons = [office.who for office in self.offices] + [member.who for member in self.members]
        return {person.same: person for person in persons}.values()

    def of_level(self, level: str) -> list[NewPlace]:
        return [place for place in self.places if place.level == level]

    def begun(self, today: date, at_once: int = AT_ONCE) -> tuple[Plan, Plan]:
        """Split the district setup plan into (first transaction, remainder).

        Above `at_once` items, the first holds only the district and its administrator; otherwise the remainder is
        empty.
        """
        admin_office = next(iter(self.administrators(today)), None)
        if admin_office is None or len(self.places) + len(self.offices) + len(self.members) <= at_once:
            return self, replace(self, places=(), offices=(), members=())
        top = [place for place in self.places if place.key == self.district]
        below = [place for place in self.places if place.key != self.district]
        others = [office for office in self.offices if office is not admin_office]
        first = replace(self, places=top, offices=[admin_office], members=())
        return first, replace(self, places=below, offices=others)

    def in_turns(self) -> Iterator[Plan]:
        """Yield the plan as small plans, areas first and seats last, so that other writers can run in between."""
        parts = ("places", "contacts", "offices", "members")
        empty_parts: dict[str, Any] = dict.fromkeys(parts, ())
        for part in parts:
            items = getattr(self, part)
            for start in range(0, len(items), TURN):
                yield replace(self, **empty_parts | {part: items[start : start + TURN]})

    def administrators(self, today: date) -> list[Office]:
        return [
            office
            for office in self.offices
            if office.role == "admin"
            and office.place == self.district
            and office.from_on <= today < (office.until_on or date.max)
        ]


NO_DISTRICT = N_("未填写区的名称。请在“所在单位”中写明管理员所在的区，或单独填写区的名称。")
