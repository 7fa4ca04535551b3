"""Read one table of a roll into households, with the address from wherever the table keeps it."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import cycle

from micro_projects.community.people.roll import name_rules
from micro_projects.community.people.roll.address_rules import (
    Address,
    add_unit,
    is_house,
    names_building,
    read_band,
    shorten_address,
)
from micro_projects.community.people.roll.file_columns import DOORS, OTHER_NAMES, ROLL, WITH_HOME
from micro_projects.community.people.roll.kind_columns import KIND_COLUMNS
from micro_projects.community.people.roll.list_reader import (
    NO,
    RESIDENT_ANSWERS,
    YES,
    Household,
    ListReader,
    People,
    Source,
    group_by_flat,
)
from micro_projects.community.people.roll.name_rules import Mention, NameCell, read_names
from micro_projects.community.people.roll.sheet_shapes import list_comments, list_filled_cells, locate_row
from micro_projects.community.people.roll.table_columns import (
    ADDRESS_KEYS,
    PERSONAL,
    NameColumn,
    classify_columns,
)
from micro_projects.kernel.refusal import N_
from micro_projects.tables import Kind, Layout, Note, ParsedTable, Table, cell_types, headings, reading
from micro_projects.tables.columns import CellError, ColumnFormat, normalize_heading
from micro_projects.tables.headings import Headings
from micro_projects.tables.row_kinds import COUNT, SORTING
from micro_projects.tables.rows import Fault, Row
from micro_projects.tables.spreadsheet import NO_RESULT
from micro_projects.tables.workbook import FORMULA_ERRORS, Value

BESIDE = N_(
    "以下各列仅用于区分住户，不单独保存：%(heading)s。系统将在“房号”“门牌号”前加上小区、楼栋和单元，作为户号。"
)
_FILLED_DOWN = N_("“%(column)s”为空的行，已按上一行读取。")
_ARE_RESIDENTS = N_("“%(heading)s”列中的人是否列入名册？")
_TELLS_APART = N_("房号相同的行，“%(heading)s”列却不同（如%(flat)s：%(typed)s）。它们是同一户吗？")
_MAY_SORT = N_("“%(column)s”列（%(typed)s）可能区分居民和其他人员，请确认。")
_NOT_IMPORTED = N_("以下各列不导入：%(heading)s。")
_APART_ANSWERS = {NO: Note(N_("不是，该列是地址的一部分")), YES: Note(N_("是同一户，不读取该列"))}
_DOOR_HEADING = re.compile("^@|门牌|房间|室|(?<!楼栋)房号")  # zh only
_LEADER = re.compile("(?:楼栋?|单元|组)长|管家")  # zh only
_BORN = re.compile(r"[\d*]{6}((?:19|20)\d\d(?:[01]\d[0-3]\d)?)[\d*]{3}")
_HEAD = re.compile("户主|业主|本人|产权人")  # zh only
_NAMES = replace(
    ROLL.by_key["name"],
    kind=Kind(lambda value, _format: value if isinstance(value, str) else cell_types.as_text(value)),
)
_ROWS_WITHOUT_IDS = Table((_NAMES, ROLL.by_key["household"], ROLL.by_key["grid"]), most=ROLL.most)
"""The columns without which a row cannot be imported. A bad phone number keeps nobody off such a roll."""


class SheetReader:
    """Adds one table's households, faults and notes to a list."""

    def __init__(self, reader: ListReader, found: Headings, label: str, *, needs_id_number: bool) -> None:
        """Prepare to read the rows below `found`. `label` is the sheet's name if several are read."""
        self._reader = reader
        self._label = label
        self._needs_id_number = needs_id_number
        self._columns = classify_columns(found, needs_id_number=needs_id_number)
        places = {sorter.key: at for at, sorter in self._columns.sorters.items()}
        self._found = replace(
            found, places={**found.places, **places, "name": self._columns.names[0].position}
        )
        self._door_position = found.places.get("household")
        heading = normalize_heading(found.written.get(found.places.get("household", -1), ""))
        # Where ID numbers are used, 户号 is a household's serial number, which a building does not qualify.
        is_serial = needs_id_number and "staircase" not in found.places and heading not in DOORS
        self._has_doors = not is_serial or _DOOR_HEADING.search(heading) is not None
        self._homes: dict[int, tuple[Address, Mapping[int, str]]] = {}
        """By row index, the address of the band above it and its own address cells."""
        self._defaults: dict[int, Mapping[str, Value] | None] = {}
        self._spoilt: dict[int, Fault] = {}
        self._first_names: set[str] = set()
        self._named: set[tuple[Address, str, str]] = set()

    def describe(self) -> Layout:
        """Return how the sheet is understood, for staff to check and change."""
        uncertain = {column.position for column in self._columns.names if not column.is_certain}
        places = {f"{key}:{at}": at for at, key in self._list_keys().items() if key and at not in uncertain}
        guesses = (f"{key}:{self._found.places[key]}" for key in self._found.guessed)
        return headings.describe(
            replace(self._found, places=places, guessed=tuple(filter(places.__contains__, guesses)))
        )

    def _list_keys(self) -> dict[int, str]:
        """Return the column key of each column that is read; "" for further people's details."""
        keys = {at: key for key, at in self._found.places.items() if at not in self._columns.unknown}
        keys |= {at: key for at, (key, _unit) in self._columns.address.items()}
        keys |= {at: sorter.key for at, sorter in self._columns.sorters.items()}
        for column in self._columns.names[1:]:
            keys |= dict.fromkeys(column.details.values(), "") | {column.position: OTHER_NAMES}
        return keys | {at: key for key, at in self._columns.names[0].details.items()}

    def read(self, address: Address, titles: Sequence[str], staircase: str = "") -> ParsedTable:
        """Read the rows below a title that names `address`, and return what the columns were called.

        `titles` are the other texts above the table.
        `staircase` also applies below later bands, as that of one of several tables side by side does.
        """
        table = ROLL if self._needs_id_number else _ROWS_WITHOUT_IDS
        keys = self._list_keys()
        found = replace(
            self._found, doubts={at: key for at, key in self._found.doubts.items() if at not in keys}
        )
        headings.require_no_doubts(found, WITH_HOME)
        self._scan_rows(address, staircase)
        self._hold_unsorted_rows()
        needed = [found.places.get(key) for key in table.by_key]
        twice = tuple(
            (first, second)
            for first, second in found.twice
            if first in needed and keys.get(second) != OTHER_NAMES and second not in needed
        )
        sorters = (
            sorter.declare(self._columns.headings[at], reads_remarks=not self._needs_id_number)
            for at, sorter in self._columns.sorters.items()
        )
        parsed = reading.read_below(
            replace(found, chosen=keys | dict(found.chosen), twice=twice, layouts=()),
            replace(table, columns=(*table.columns, *sorters)),
            self._defaults,
        )
        self._reader.notes += parsed.notes if self._needs_id_number else self._reword_notes(parsed, keys)
        if beside := [found.written[position] for position in self._columns.address]:
            self._reader.notes.append(Note(BESIDE, {"heading": "、".join(beside)}))  # zh only
        for fault in (
            *parsed.faults,
            *(self._spoilt[row.line] for row in parsed.rows if row.line in self._spoilt),
        ):
            self._reader.set_aside(self._locate(fault.line), replace(fault, sheet=self._label))
        self._first_names = {row.cells["name"] for row in parsed.rows}
        households = [self._build_household(row) for row in parsed.rows if row.line not in self._spoilt]
        households = self._reader.settle_titles(households, titles if self._has_doors else ())
        self._reader.households += self._tell_flats_apart(households)
        details = {key: found.written[at] for key, at in self._columns.names[0].details.items()}
        written = {key: heading for key, heading in parsed.written.items() if key not in KIND_COLUMNS}
        return replace(parsed, written=written | details)

    def _reword_notes(self, parsed: ParsedTable, keys: Mapping[int, str]) -> list[Note]:
        """Name the other columns by both heading rows, and not as unread: remarks in them count."""
        unread = (
            heading[:40]
            for at, heading in self._columns.headings.items()
            if at not in keys and self._found.written[at] in parsed.unread
        )
        others = Note(_NOT_IMPORTED, {"heading": "、".join(unread)})  # zh only
        return [others if note.why == reading.UNREAD else note for note in parsed.notes]

    def _locate(self, line: int) -> Source:
        return locate_row(line, self._found.sheet.rows[line - 1], self._label)

    def _get_cell(self, index: int, position: int | None) -> Value:
        row = self._found.sheet.rows[index]
        return row[position] if position is not None and position < len(row) else ""

    def _get_text(self, index: int, position: int | None) -> str:
        cell = self._get_cell(index, position)
        return "" if cell == "" else cell_types.as_text(cell)

    def _scan_rows(self, band: Address, staircase: str) -> None:
        """Find each row's address, which may be written above it, and the rows that are bands or vacant flats."""
        rows = self._found.sheet.rows
        door_heading = normalize_heading(self._found.written.get(self._found.places.get("household", -1)))
        parts: dict[int, str] = {}
        for index in range(self._found.below, len(rows)):
            door = self._get_text(index, self._door_position)
            name = self._get_text(index, self._columns.names[0].position)
            if not (door and name) or _LEADER.match(name):
                filled = list_filled_cells(rows[index]).items()
                cells = [text for at, text in filled if at != self._columns.numbering or not text.isdigit()]
                if not cells or reading.is_foot(cells[0], like_a_row=bool(door)):
                    continue
                if not name and re.search("[小合]计$", cells[0]):  # zh only
                    self._defaults[index] = None
                    continue
                if further := self._read_band_row(index, cells, door):
                    band = band.continue_with(further).fill_from(Address(staircase=staircase))
                    parts = {}
                    self._defaults[index] = None
                    continue
            is_heading = door and not door[-1].isdigit() and normalize_heading(door) == door_heading
            if not is_heading and not reading.is_total(rows[index][0]):
                parts = self._fill_address(index, parts)
                self._homes[index] = band, parts
                self._fill_row(index, door, name)
        if not self._needs_id_number:
            self._require_buildings()

    def _hold_unsorted_rows(self) -> None:
        """Set the rows aside until staff say whether a column sorts people. Several columns share out the rows."""
        faults = []
        for position, words in self._columns.unsure.items():
            heading = self._columns.headings[position]
            facts = {"column": heading, "typed": "、".join(words)[:60]}  # zh only
            faults.append(Fault(0, _MAY_SORT, facts, SORTING, heading))
        for index, fault in zip(self._homes, cycle(faults), strict=False):
            self._spoilt.setdefault(index + 1, replace(fault, line=index + 1))

    def _require_buildings(self) -> None:
        """Fill in no building if the first row has none: it may then be written beside the middle of its flats."""
        position = self._found.places.get("building", -1)
        rows = [index for index, (band, _parts) in self._homes.items() if not band.building]
        empty = [index for index in rows if not self._homes[index][1].get(position)]
        if (
            position not in self._columns.address
            or not empty
            or empty[0] != rows[0]
            or len(empty) == len(rows)
        ):
            return
        for index in rows:
            if not (
                self._get_text(index, position) or names_building(self._get_text(index, self._door_position))
            ):
                self._spoilt[index + 1] = Fault(
                    index + 1, reading.EMPTY, {"column": self._found.written[position]}
                )

    def _read_band_row(self, index: int, cells: Sequence[str], door: str) -> Address | None:
        """Return the address in a row that only names a building or the like. A lone house number is a vacant flat."""
        if len(cells) > 3 or (door and door != cells[0]):
            return None
        band = read_band(" ".join(cells))
        is_last = index + 1 == len(self._found.sheet.rows)
        next_door = "" if is_last else self._get_text(index + 1, self._door_position)
        return (
            None if band and door and is_house(band, next_door) and re.search(r"\d|^$", next_door) else band
        )

    def _fill_address(self, index: int, above: Mapping[int, str]) -> dict[int, str]:
        """Return a row's address cells. An empty one repeats the row above, unless a larger part has changed."""
        parts = {}
        has_changed = False
        for position, (key, unit) in sorted(
            self._columns.address.items(), key=lambda item: ADDRESS_KEYS.index(item[1][0])
        ):
            text = self._get_text(index, position)
            text = cell_types.compact(self._found.choices.meanings.get(key, {}).get(text, text)).removesuffix(
                ".0"
            )
            if text and not reading.is_ditto(text):
                text = "" if cell_types.says_none(text) else add_unit(text, unit)
                has_changed = has_changed or text != above.get(position, "")
            elif not text and (has_changed or (key == "address" and self._needs_id_number)):
                text = ""
            elif text := above.get(position, ""):
                self._note_filled(position)
            is_spoilt = text in FORMULA_ERRORS or text == NO_RESULT or cell_types.is_like_date(text)
            if is_spoilt and self._has_doors and not (key == "address" and self._needs_id_number):
                facts = {"column": self._found.written[position], "typed": text}
                why = cell_types.BECAME_DATE if cell_types.is_like_date(text) else reading.SPOILT
                self._spoilt[index + 1] = Fault(index + 1, why, facts, key, text)
            parts[position] = text
        return parts

    def _note_filled(self, position: int | None) -> None:
        note = Note(_FILLED_DOWN, {"column": self._found.written.get(position or 0, "")})
        if note not in self._reader.notes:
            self._reader.notes.append(note)

    def _fill_row(self, index: int, door: str, name: str) -> None:
        """Say what a row's empty name or door stands for, where the rest of the row shows it."""
        if not name and re.search(r"\d|^[A-Z东西南北中]", door):  # zh only
            if not self._needs_id_number:
                self._defaults[index] = {"name": "-"} | self._count_vacant(index)
            elif not any(
                self._get_text(index, self._found.places.get(key)) for key in ("national_id", "phone")
            ):
                self._defaults[index] = None
                self._reader.households.append(
                    Household(self._locate(index + 1), self._build_address(index, door)[0], door, [])
                )
        elif (
            not door
            and not self._needs_id_number
            and index - 1 in self._homes
            and self._is_relative(index, name)
        ):
            above = self._get_cell(index - 1, self._door_position) or (
                self._defaults.get(index - 1) or {}
            ).get("household")
            self._defaults[index] = {"household": above or reading.DITTO, "name": "-"}
            self._note_filled(self._door_position)

    def _count_vacant(self, index: int) -> dict[str, str]:
        """Ask for no kind where there is nobody."""
        is_vacant = not any(self._get_text(index, column.position) for column in self._columns.names)
        return {sorter.key: COUNT for sorter in self._columns.sorters.values() if is_vacant}

    def _is_relative(self, index: int, name: str) -> bool:
        """Return whether a row without a door continues the household above it."""
        if not name:
            return any(self._get_text(index, column.position) for column in self._columns.names[1:])
        relation = self._get_text(index, self._columns.relation)
        is_unnumbered = self._columns.numbering is not None and not self._get_text(
            index, self._columns.numbering
        )
        return read_names(name).has_name and (
            is_unnumbered or bool(relation and not _HEAD.fullmatch(relation))
        )

    def _build_address(self, index: int, door: str) -> tuple[Address, dict[str, str]]:
        """Return the address to put before a row's door, and what else tells its household from others."""
        band, parts = self._homes.get(index, (Address(), {}))
        cells: defaultdict[str, str] = defaultdict(str)
        for position, text in parts.items():
            key = self._columns.address[position][0]
            cells["estate" if key == "zone" else key] += text
        if not self._has_doors:
            return Address(), dict(cells)
        own = Address("", cells["estate"], cells["building"], cells["staircase"], cells["floor"])
        if names_building(door):
            band = Address(band.place, band.area)
        elif cells["address"] and not (self._needs_id_number or own.building or band.building):
            street = re.sub(
                rf"-?(?<!\d){re.escape(door)}[室房号]?$", "", shorten_address(cells["address"])
            )  # zh only
            own = replace(own, area=street if own.area in street else own.area + street)
        return own.fill_from(band), {"door": ""} | ({"address": cells["address"]} if cells["address"] else {})

    def _build_household(self, row: Row) -> Household:
        index = row.line - 1
        cells = {key: value for key, value in row.cells.items() if key not in KIND_COLUMNS}
        door = cells.pop("household")
        address, shared = self._build_address(index, door)
        shared |= {"grid": cells.pop("grid")} if "grid" in cells else {}
        first, *further = self._columns.names
        if self._needs_id_number:
            cells |= {key: self._get_text(index, at) for key, at in first.details.items()}
            return Household(
                Source(row.line, cells["name"], self._label),
                address,
                door,
                [People(NameCell([Mention(cells["name"])]), cells)],
                [],
                shared,
            )
        household = Household(
            self._locate(row.line), address, shorten_address(door), [], self._list_remarks(index), shared
        )
        household.comments = list_comments(self._found.sheet, row.line)
        household.people.append(self._read_people(index, first, cells["name"], door))
        sorted_out = [each.person for each in self._columns.sorters.values() if row.cells[each.key] is False]
        for column in further:
            if column.position in sorted_out:
                self._reader.note_no_resident(door, self._get_text(index, column.position))
                continue
            self._named |= {
                (address, door, mention.word)
                for people in household.people
                for mention in people.cell.mentions
            }
            people = self._read_people(index, column, str(self._get_cell(index, column.position)), door)
            is_new = any((address, door, mention.word) not in self._named for mention in people.cell.mentions)
            has_own_row = all(mention.word in self._first_names for mention in people.cell.mentions)
            if (
                is_new
                and (column.is_certain or not has_own_row)
                and self._is_resident(column, household.source)
            ):
                household.people.append(people)
            elif people.cell.remarks:
                self._reader.note_remarks(door, people.cell.remarks)
        return household

    def _list_remarks(self, index: int) -> list[str]:
        """Return a row's unread cells. One under a heading such as "date of death" stands for that heading."""
        remarks = []
        for position in self._columns.unknown:
            text = self._get_text(index, position)
            heading = re.sub("是否|日期|时间", "", self._columns.headings[position])  # zh only
            if not cell_types.says_none(text) and text != "否":  # zh only
                remarks.append(heading if name_rules.says_absent(heading) else text)
        return remarks

    def _is_resident(self, column: NameColumn, source: Source) -> bool:
        if column.is_certain:
            return True
        heading = self._columns.headings[column.position]
        prompt = Note(_ARE_RESIDENTS, {"heading": heading})
        answer = self._reader.ask((_ARE_RESIDENTS, heading), Source(0), prompt, RESIDENT_ANSWERS)
        if not answer:
            self._reader.set_aside(source, prompt)
        return answer == YES

    def _read_people(self, index: int, column: NameColumn, names: str, door: str) -> People:
        """Return a cell of names with the details that can be used."""
        people = People(read_names(names))
        for key, position in column.details.items():
            text = self._get_text(index, position)
            if cell_types.says_none(text):
                continue
            try:
                cell_format = ColumnFormat(self._found.written[position], self._found.sheet.typed)
                people.details[key] = WITH_HOME.by_key[key].kind.read(
                    self._get_cell(index, position), cell_format
                )
            except CellError:
                if key == "national_id" and (born := _BORN.match(text)):  # even a faulty number shows a child
                    people.details.setdefault("age", born[1])
                mixed = read_names(text) if key == "phone" else NameCell()
                people.cell.phones += mixed.phones
                if not mixed.phones:  # a name there was pushed out of its own column
                    people.cell.mentions += [
                        mention.doubt() for mention in mixed.mentions if not mention.readings
                    ]
                    self._reader.note_unused(door)
        if people.details.get("national_id") and len(people.cell.mentions) == 1:
            mention = people.cell.mentions[0]
            if mention.readings == ((mention.word,),):  # whoever has an ID number is a person
                people.cell.mentions = [Mention(mention.word)]
        people.cell.phones += [people.details.pop("phone")] if "phone" in people.details else []
        return people

    def _tell_flats_apart(self, households: list[Household]) -> list[Household]:
        """Ask about each unread column that differs between rows of one flat; return nothing until it is answered."""
        unread = (at for at in self._columns.unknown if at not in self._columns.sorters)
        candidates = [at for at in unread if not PERSONAL.search(self._columns.headings[at])]
        if not self._needs_id_number:
            candidates += [at for at, (key, _unit) in self._columns.address.items() if key == "address"]
        for position in candidates:
            values = self._fill_down(position)
            if not (prompt := self._compare_equal_flats(households, position, values)):
                continue
            answer = self._reader.ask(
                (_TELLS_APART, prompt.facts["heading"]), Source(0), prompt, _APART_ANSWERS
            )
            for household in households:
                if not answer:
                    self._reader.set_aside(household.source, prompt)
                elif answer == NO:
                    household.address = self._add_part(
                        household.address, position, values[household.source.line]
                    )
            if not answer:
                return []
        return households

    def _fill_down(self, position: int) -> dict[int, str]:
        """Return a column's cells by row number, with empty ones repeating the cell above."""
        values: dict[int, str] = {}
        for index in range(self._found.below, len(self._found.sheet.rows)):
            values[index + 1] = cell_types.compact(self._get_cell(index, position)) or values.get(index, "")
        return values

    def _compare_equal_flats(
        self, households: Sequence[Household], position: int, values: Mapping[int, str]
    ) -> Note | None:
        """Return the question about a column that has few values, like an address, and divides most shared flats."""
        if not 1 < len({values[each.source.line] for each in households}) <= max(2, len(households) * 2 // 3):
            return None
        shared = {
            flat: [*dict.fromkeys(values[household.source.line] for household in group)]
            for flat, group in group_by_flat(households).items()
            if len(group) > 1
        }
        divided = [flat for flat, kinds in shared.items() if len(kinds) > 1]
        if not divided or 2 * len(divided) < len(shared):
            return None
        heading = self._found.written[position].lstrip("@")
        return Note(
            _TELLS_APART,
            {"heading": heading, "flat": divided[0], "typed": "、".join(shared[divided[0]])[:40]},
        )  # zh only

    def _add_part(self, address: Address, position: int, part: str) -> Address:
        """Return the address with a further part, after the building if its column stands there."""
        part = add_unit(shorten_address(part), "-")
        if address.building and position > self._found.places.get("building", position):
            return replace(address, staircase=add_unit(address.staircase, "单元") + part)  # zh only
        return replace(address, area=address.area + part)
