"""Pure conversion of workbook rows into a setup `Plan`, reporting every invalid row."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from datetime import date

from micro_projects.community.people.rules import ROLES
from micro_projects.community.places.name_matching import Key, strip_level_suffix
from micro_projects.kernel.refusal import N_
from micro_projects.onboarding.plan import (
    NO_DISTRICT,
    ListedPerson,
    Member,
    Office,
    Plan,
    Remark,
    WorkbookRow,
)
from micro_projects.tables.cell_types import compact, says_none
from micro_projects.tables.reading import GUESSED, RECALLED, REPLACED
lazy from micro_projects.onboarding import cell_parsers
lazy from micro_projects.onboarding.area_tree import NO_ABOVE, Tree
lazy from micro_projects.onboarding.areas import add_areas
lazy from micro_projects.onboarding.row_parser import OF_COMMUNITY
lazy from micro_projects.onboarding.sheets import Rows

EVERYBODY = "全体居民"  # zh only

_NO_ID_OR_PHONE = N_("证件号码和手机号均未填写；请至少填写一项，以便日后识别身份。")
_TWO_NAMES = N_("该证件号码在第%(other)d行对应另一姓名。")
_UNKNOWN_ROLE = N_("无法识别职务“%(role)s”。可填写：%(known)s。")
_SEAT = N_("议事会成员应填入含“席位”列的工作表，不应列入工作人员表。")
_LATER = N_("“%(role)s”不在此登记：承接单位自行注册，居民监督员由抽签产生。")
_INVALID_TERM = N_("无法识别任期“%(term)s”，请按 2027.1.1-2029.12.31 的格式填写。")
NO_TERM = N_("未填写任期。")
_BACKWARDS = N_("任期的结束日期早于开始日期。")
BESIDE = {
    _INVALID_TERM: N_("无法识别默认任期“%(term)s”，请按 2027.1.1-2029.12.31 的格式填写。"),
    _BACKWARDS: N_("默认任期的结束日期早于开始日期。"),
}
"""Variants of the term errors for the default term entered alongside the file."""
_INVALID_SEAT = N_("无法识别席位“%(seat)s”，请按“第3席”的格式填写。")
_SEAT_TAKEN = N_("%(place)s第%(number)d席和第%(other)d行重复。")
_SEATED_TWICE = N_("此人在第%(other)d行已有席位。")
_HELD_TWICE = N_("此人在第%(other)d行已担任同一职务。")
_NOT_COMMUNITY = N_("“%(place)s”不是社区。")

AS_ROLE = N_("“%(title)s”按“%(role)s”登记，共%(count)d人。")
AS_TERM = N_("议事会成员未填写任期，按工作人员的任期登记：%(from_on)s至%(last_on)s。")
AS_DISTRICT = N_("表格的“区”列中含有“%(other)s”，相应辖区也将归入%(district)s；如不应归入，请从表格中删除。")
AS_JANUARY = N_("任期中的“%(day)s”已按1月处理。表格软件可能省略10月末尾的0，如实际为10月，请填写完整日期。")
AS_SEATS = N_("未写明代表范围的席位，视为代表全体居民，由居民选举产生。")
AS_NUMBERED = N_("未填写席位号的议事会成员，按表格顺序编排席位。")
_NO_NAME = N_("未填写姓名。")
_NOWHERE = N_("未填写所在社区。")
_NO_ROLE = N_("未填写职务。")
FROM_TODAY = N_("为确保有人能登录办理业务，管理员%(name)s的任期自今天起算。")
NOT_YET = N_("%(count)d人的任期自%(from_on)s或之后开始；任期开始前可登录，但无法办理业务。")
OVER = N_("%(count)d人的任期已结束，无法履职，请核对日期。")
ENDED = N_(
    "%(name)s在%(place)s担任“%(role)s”的任期已结束，不会按本表格重新登记；如需再次任职，请管理员另行登记。"
)
LONGER = N_(
    "%(name)s在%(place)s担任“%(role)s”的任期已登记至%(last_on)s，不会按本表格延长；如需续任，"
    "请将任期开始日期改为%(from_on)s或之后。"
)
SOONER = N_("%(name)s在%(place)s担任“%(role)s”的任期已登记，不会按本表格提前开始或结束。")
SEAT_STAYS = N_(
    "%(place)s第%(number)d席仍代表“%(seat)s”，不会按本表格改为“%(other)s”；如需代表其他范围，请使用新的席位号。"
)
OTHER_NAME = N_("%(name)s的证件号码已登记在另一姓名下，本次任职也将记在该姓名下，请先核对号码。")
STRANGER = N_("%(name)s的证件号码已登记在另一姓名下。请核对号码；如确为同一人，请填写已登记的姓名。")
NOT_FREE = N_("%(place)s第%(number)d席（%(name)s）：%(why)s%(next)s")
STANDING = N_("常务委员须由议事会表决设立，本次未予登记；召集人可在社区的“议事会成员”页起草相关动议。")
WARDEN = N_("网格员未予登记；如需在系统中办理业务，请将其列入“工作人员”，并填写证件号码或手机号。")
EMPLOYER = N_("成员的工作单位未予登记，利害关系由本人登录后申报。")


def read(rows: Rows, known: Mapping[Key, str], today: date, *, district: str = "", term: str = "") -> Plan:
    """Build a setup plan from a workbook's rows.

    `known` maps existing areas to their codes; `term` is the default for rows without one.
    """
    district_key = next((key for key in known if len(key) == 1), None) or _find_district_key(rows, district)
    if district_key is None:
        return Plan(
            (),
            faults=(Remark("", 0, NO_DISTRICT),),
            lists=rows.lists,
            unread=rows.unread,
            layouts=rows.layouts,
        )
    tree = Tree(known)
    tree.add(district_key)
    add_areas(tree, rows, district_key)
    reader = _PeopleReader(tree, district_key, today, term.strip(), founding=not known)
    reader.numbers = _index_national_ids([*rows.staff, *rows.members])
    for row in sorted(rows.staff, key=lambda row: "seated" in row.cells):
        reader.office(row)
    for row in sorted(rows.members, key=lambda row: not cell_parsers.seat_number(row.cells.get("seat", ""))):
        reader.member(row)
    order = {line.sheet: index for index, line in enumerate((*rows.places, *rows.staff, *rows.members))}
    faults = [*rows.faults, *tree.faults, *reader.faults]
    guesses = [remark for remark in rows.left_out if remark.why in _READINGS]
    return Plan(
        district_key,
        tree.new,
        reader.offices,
        reader.members,
        [
            *guesses,
            *_warn_of_other_districts(rows, district_key[0], tree.codes[district_key]),
            *_warn_of_ambiguous_months(rows),
            *reader.understood(),
        ],
        [
            *reader.left_out(rows),
            *(remark for remark in rows.left_out if remark.why not in _READINGS),
            *tree.odd,
        ],
        sorted(faults, key=lambda remark: (order.get(remark.sheet, 0), remark.line)),
        rows.lists,
        rows.unread,
        tree.contacts,
        layouts=rows.layouts,
    )


def _find_district_key(rows: Rows, entered_name: str) -> Key | None:
    """Try `entered_name`, then the district column, a staff workplace and the sheet title."""
    if entered_name.strip():
        return (entered_name.strip(),)
    candidates = [row.cells.get("district", "") for row in (*rows.places, *rows.staff, *rows.members)]
    candidates += [row.cells.get("place", "") for row in rows.staff]
    matches = (
        name for name in candidates if re.fullmatch(r"\w{1,12}(?<!社)区|\w{1,12}[县市]", name)
    )  # zh only
    offices = (row.cells.get(key, "") for row in (*rows.staff, *rows.places) for key in ("place", "parent"))
    within = (cell_parsers.split_path(office).get("district") for office in offices)
    name = next(matches, rows.title) or next(filter(None, within), "")
    return (name,) if name else None


def _warn_of_other_districts(rows: Rows, name: str, code: str) -> list[Remark]:
    """Return a warning for each other district named in the file, whose areas would permanently join this one."""
    district_names = dict.fromkeys(row.cells.get("district", "") for row in rows.places)
    return [
        Remark("", 0, AS_DISTRICT, {"other": other[:40], "district": name})
        for other in district_names
        if other.upper() not in ("", code) and strip_level_suffix("district", name) not in other
    ]


def _warn_of_ambiguous_months(rows: Rows) -> list[Remark]:
    """Return a warning for each date like 2026.1, which a spreadsheet may have shortened from 2026.10."""
    days = (
        day
        for row in (*rows.staff, *rows.members)
        for day in (_get_term_start_cell(row), row.cells.get("until", ""))
    )
    return [
        Remark("", 0, AS_JANUARY, {"day": day})
        for day in dict.fromkeys(days)
        if re.fullmatch(r"\d{4}\.1", day)
    ]


def _index_national_ids(people: Sequence[WorkbookRow]) -> dict[tuple[str, str], str]:
    """Return (name, phone) -> national id for people who have exactly one id across the rows."""
    ids_by_person: dict[tuple[str, str], set[str]] = {}
    for cells in (row.cells for row in people):
        if cells.get("national_id") and cells.get("phone"):
            ids_by_person.setdefault((cells.get("name", ""), cells["phone"]), set()).add(cells["national_id"])
    return {person: numbers.pop() for person, numbers in ids_by_person.items() if len(numbers) == 1}


class _PeopleReader:
    """Accumulates staff roles, council members and faults from the rows that list people."""

    def __init__(self, tree: Tree, top: Key, today: date, term: str, *, founding: bool) -> None:
        """Start collecting staff roles and council members from a district setup workbook.

        `tree` holds the areas, `top` is the district's key and `term` the default term of office as typed.
        `founding` means that the district does not exist yet.
        """
        self.tree = tree
        self.top = top
        self.today = today
        self.founding = founding
        self.offices: list[Office] = []
        self.members: list[Member] = []
        self.faults: list[Remark] = []
        self.numbers: Mapping[tuple[str, str], str] = {}
        self._names: dict[str, tuple[str, int]] = {}
        self._seen: dict[object, int] = {}
        self._from_today: list[Remark] = []
        self._options: dict[tuple[str, Key], list[str]] = {}
        self._next_seat: dict[Key, int] = {}
        self._assumed: cell_parsers.Term | None = None
        self._beside = WorkbookRow("", 0, {"term": term})
        """A pseudo-row holding the default term entered alongside the file."""

    def _fault(self, row: WorkbookRow, message: str, **facts: object) -> None:
        """Record a fault for a row. A fault in the default term is recorded only once."""
        if row is not self._beside:
            self.faults.append(Remark(row.sheet, row.line, message, facts))
        elif (remark := Remark("", 0, BESIDE[message], facts)) not in self.faults:
            self.faults.append(remark)

    def _human(self, row: WorkbookRow) -> ListedPerson:
        """Record a fault if the person has no id or phone, or the id appears under another name."""
        name, number, phone = (row.cells.get(key, "") for key in ("name", "national_id", "phone"))
        number = number or self.numbers.get((name, phone), "")
        if not name:
            self._fault(row, _NO_NAME)
        if not number and not phone:
            self._fault(row, _NO_ID_OR_PHONE)
        first_name, first_line = self._names.setdefault(number or f"{name} {phone}", (name, row.line))
        if first_name != name:
            self._fault(row, _TWO_NAMES, other=first_line)
        return ListedPerson(name, number, phone)

    def _ask(self, row: WorkbookRow, key: str, options: Sequence[str], why: str, **facts: object) -> None:
        """Record a fault that the user can settle by saying what the cell in the column `key` means."""
        self.faults.append(Remark(row.sheet, row.line, why, facts, key, row.cells.get(key, ""), options))

    def _place(self, row: WorkbookRow, key: str, under: Key = ()) -> Key | None:
        """Return the area below `under` that the column `key` names, or record a fault and return None."""
        text = row.cells.get(key, "")
        match = self.tree.find(text, under) if text else Remark("", 0, _NOWHERE)
        if not isinstance(match, Remark):
            return match
        if (key, under) not in self._options:
            depths = {"subdistrict": (1, 2), "community": (3,), "grid": (4,)}.get(key, (1, 2, 3))
            self._options[key, under] = self.tree.list_names(under, depths)
        if len(self.tree.codes) == 1 and key == "community" and text:
            self._ask(row, "subdistrict", (), NO_ABOVE, place=text[:40])
        else:
            self._ask(row, key, self._options[key, under], match.why, **match.facts)
        return None

    def _workplace(self, row: WorkbookRow, *, local: bool) -> Key | None:
        """Return the most specific area in a person's row, or else the district unless the role is `local`."""
        cells = row.cells
        street = self._place(row, "subdistrict") if cells.get("subdistrict") else self.top
        if street is None:
            return None
        if cells.get("place") and not cells.get("community"):
            department = (
                len(street) > 1 and not local and isinstance(self.tree.find(cells["place"], street), Remark)
            )
            return street if department else self._place(row, "place", street)
        return self._place(row, "community", street) if cells.get("community") or local else street

    def _says_term(self, row: WorkbookRow) -> WorkbookRow:
        """Return `row` if it has a term of office, otherwise the pseudo-row with the default term."""
        return row if _get_term_start_cell(row) or row.cells.get("until") else self._beside

    def _term(self, row: WorkbookRow) -> cell_parsers.Term | None:
        """Parse the row's term, recording a fault if it is invalid. Returns None if the row has no term."""
        first = _get_term_start_cell(row)
        last = "" if says_none(compact(row.cells.get("until", ""))) else row.cells["until"]
        if not first and not last:
            return None
        if cell_parsers.is_open(first) and not last:
            return cell_parsers.Term(self.today, None)
        term = cell_parsers.term(first, last)
        if term is None and row is not self._beside:
            key = (
                "until" if last and cell_parsers.term(first) else "term" if row.cells.get("term") else "from"
            )
            self._ask(row, key, (), _INVALID_TERM, term=f"{first} {last}".strip()[:40])
        elif term is None:
            self._fault(row, _INVALID_TERM, term=f"{first} {last}".strip()[:40])
        elif term.until_on is not None and term.until_on <= term.from_on:
            self._fault(row, _BACKWARDS)
        return term or cell_parsers.Term(self.today, None)

    def office(self, row: WorkbookRow) -> None:
        person = self._human(row)
        title = row.cells.get("role", "")
        place = self._workplace(row, local=cell_parsers.role(title, "") in OF_COMMUNITY)
        if place and len(place) == 3 and row.cells.get("grid") and "网格" in title:  # zh only
            place = self._place(row, "grid", place)
        role = cell_parsers.role(title, _get_level(place or self.top))
        if role is None:
            role_names = [ROLES[key] for key in ROLES if key not in ("supervisor", "contractor")]
            self._ask(
                row,
                "role",
                role_names,
                _UNKNOWN_ROLE if title else _NO_ROLE,
                role=title[:40],
                known="、".join(role_names),
            )
        elif role in _ELSEWHERE:
            self._fault(row, _ELSEWHERE[role], role=title[:40])
        term_row = self._says_term(row)
        term = self._term(term_row) or (self._usual(place) if "seated" in row.cells else None)
        if term is None:
            self._fault(row, NO_TERM)
        if place is None or role is None or term is None:
            return
        dated = not cell_parsers.is_open(_get_term_start_cell(term_row))
        if self.founding and role == "admin" and place == self.top and term.from_on > self.today:
            self._from_today.append(Remark(row.sheet, row.line, FROM_TODAY, {"name": person.name}))
            term = term._replace(from_on=self.today)
            dated = False
        if "seated" in row.cells and (person.same, role, place) in self._seen:
            return
        first_line = self._seen.setdefault((person.same, role, place), row.line)
        if first_line != row.line:
            self._fault(row, _HELD_TWICE, other=first_line)
        self.offices.append(Office(person, role, title, place, *term, dated))

    def member(self, row: WorkbookRow) -> None:
        person = self._human(row)
        cells = row.cells
        place = self._workplace(row, local=True)
        number = cell_parsers.seat_number(cells.get("seat", ""))
        numbered = number is not None
        if not numbered and re.fullmatch(r"第.*席|[-\d.]*\d", cells.get("seat", "")):  # zh only
            self._ask(row, "seat", (), _INVALID_SEAT, seat=cells["seat"][:40])
        term_row = self._says_term(row)
        stated_term = self._term(term_row)
        term = stated_term or self._usual(place)
        if term is None:
            self._fault(row, NO_TERM)
        if place is None or term is None:
            return
        if len(place) != 3:
            return self._fault(row, _NOT_COMMUNITY, place=place[-1])
        number = number or self._take_seat(place)
        for key, message in (((place, number), _SEAT_TAKEN), ((place, person.same), _SEATED_TWICE)):
            first_line = self._seen.setdefault(key, row.line)
            if first_line != row.line:
                self._fault(row, message, place=place[-1], number=number, other=first_line)
        name = cells.get("speaks_for") or cell_parsers.seat_name(cells.get("seat", ""))
        grid = self._grid(row, place, name)
        kind = "grid" if grid else cell_parsers.seat_kind(name)
        seat_name = grid[-1] if grid else name or EVERYBODY
        dated = (
            not cell_parsers.is_open(_get_term_start_cell(term_row))
            if stated_term
            else self._is_written(term)
        )
        self.members.append(Member(person, place, number, kind, seat_name, grid, *term, dated, numbered))

    def _take_seat(self, community: Key) -> int:
        number = self._next_seat.get(community, 1)
        while (community, number) in self._seen:
            number += 1
        self._next_seat[community] = number
        return number

    def _is_written(self, term: cell_parsers.Term) -> bool:
        """Return whether some staff row of the setup workbook explicitly gives this term of office."""
        return any(office.dated and (office.from_on, office.until_on) == term for office in self.offices)

    def _grid(self, row: WorkbookRow, community: Key, name: str) -> Key | None:
        """Return the key of the grid that a seat represents, from the grid column or the seat's name, or None."""
        if row.cells.get("grid", ""):
            return self._place(row, "grid", community)
        match = self.tree.find(name, community) if name else None
        return match if isinstance(match, tuple) and len(match) == 4 else None

    def _usual(self, place: Key | None) -> cell_parsers.Term | None:
        """Council members default to the most common staff term in the community, or the whole file."""
        local_offices = [office for office in self.offices if office.place == place] or self.offices
        terms = Counter(
            (office.from_on, office.until_on) for office in local_offices if office.role != "admin"
        )
        if not terms:
            return None
        self._assumed = cell_parsers.Term(*terms.most_common(1)[0][0])
        return self._assumed

    def understood(self) -> list[Remark]:
        """Return preview notes on how titles, terms and seats were interpreted."""
        titles = Counter(
            (office.title, office.role) for office in self.offices if office.title != ROLES[office.role]
        )
        notes = [
            Remark("", 0, AS_ROLE, {"title": title, "role": ROLES[role], "count": count})
            for (title, role), count in titles.items()
        ]
        if self._assumed is not None:
            notes.append(Remark("", 0, AS_TERM, _format_term_dates(self._assumed)))
        if not all(member.numbered for member in self.members):
            notes.append(Remark("", 0, AS_NUMBERED))
        if any(member.name == EVERYBODY for member in self.members):
            notes.append(Remark("", 0, AS_SEATS))
        appointments: list[Office | Member] = [*self.offices, *self.members]
        if expired := {
            appointment.who.same
            for appointment in appointments
            if (appointment.until_on or date.max) <= self.today
        }:
            notes.append(Remark("", 0, OVER, {"count": len(expired)}))
        upcoming = [
            (appointment.from_on, appointment.who.same)
            for appointment in appointments
            if appointment.from_on > self.today
        ]
        if upcoming:
            first = min(from_on for from_on, _ in upcoming).isoformat()
            count = len({person for _, person in upcoming})
            notes.append(Remark("", 0, NOT_YET, {"count": count, "from_on": first}))
        return [*notes, *self._from_today]

    def left_out(self, rows: Rows) -> list[Remark]:
        """Return notes for filled columns that are not imported: standing member, employer and grid worker."""
        columns = (
            (rows.members, "standing", STANDING),
            (rows.members, "employer", EMPLOYER),
            (rows.places, "warden", WARDEN),
        )
        return [
            Remark("", 0, message)
            for lines, column, message in columns
            if any(row.cells.get(column) for row in lines)
        ]


_READINGS = (GUESSED, RECALLED, REPLACED)
_ELSEWHERE = {"council_member": _SEAT, "supervisor": _LATER, "contractor": _LATER}


def _get_term_start_cell(row: WorkbookRow) -> str:
    return row.cells.get("from") or row.cells.get("term", "")


def _get_level(place: Key) -> str:
    return ("district", "subdistrict", "community", "grid")[len(place) - 1]


def _format_term_dates(term: cell_parsers.Term) -> dict[str, str]:
    """Return a term's first and last day (inclusive) as ISO strings for a message."""
    last = term.until_on.fromordinal(term.until_on.toordinal() - 1).isoformat() if term.until_on else ""
    return {"from_on": term.from_on.isoformat(), "last_on": last}
