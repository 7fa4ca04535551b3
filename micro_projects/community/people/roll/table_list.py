"""Find the sheets of a workbook that hold a roll, and read them as one list."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import astuple, dataclass, field, replace
from functools import reduce
from itertools import chain

from micro_projects.community.people.roll import sheet_shapes, typed_list
from micro_projects.community.people.roll.address_rules import Address, add_unit, find_address, read_band
from micro_projects.community.people.roll.file_columns import WITH_HOME, WITHOUT_IDS
from micro_projects.community.people.roll.list_reader import NO, YES, ListReader, ParsedList, Source
from micro_projects.community.people.roll.sheet_reader import SheetReader
from micro_projects.community.people.roll.sheet_shapes import list_comments, list_filled_cells, locate_row
from micro_projects.community.people.roll.table_columns import (
    adopt_address,
    adopt_columns,
    adopt_owner,
    revise_guesses,
)
from micro_projects.kernel.refusal import N_, require
from micro_projects.tables import Choices, Layout, Note, Sheet, Table, Workbook, cell_types, headings, reading
from micro_projects.tables.choices import READ
from micro_projects.tables.headings import Headings
from micro_projects.tables.rows import Fault

_WHICH_SHEETS = N_("工作表“%(sheets)s”的名称未写明楼栋，应如何读取？")
_PREFIX = "prefix"
_SHEET_ANSWERS = {
    YES: Note(N_("读取，房号相同的是同一户")),
    _PREFIX: Note(N_("读取，在房号前加上工作表名")),
    NO: Note(N_("不读取上述工作表")),
}
_ONLY_SHEET = N_("只读取“%(sheet)s”")
_NAME_OR_TITLE = N_("工作表“%(sheets)s”的名称与表内标题（%(typed)s）所写的地址不同，以哪个为准？")
_NAME_ANSWERS = {"name": Note(N_("以工作表名为准")), "title": Note(N_("以表内标题为准"))}


@dataclass(frozen=True, slots=True)
class _Part:
    """A sheet, or one of the tables side by side on it. `found` is None if it has no columns to read by."""

    sheet: Sheet
    found: Headings | None
    address: Address
    """What its name and titles say."""
    is_block: bool = False
    titles: Sequence[str] = ()
    title: Address = field(default_factory=Address)
    """What its own titles say, whatever its name does."""


def read_sheets(book: Workbook, choices: Choices, *, needs_id_number: bool) -> ParsedList:
    """Read every sheet that holds part of the roll. Raises `Refused` if none does, or if staff must map a column."""
    table = WITH_HOME if needs_id_number else WITHOUT_IDS
    sheets, parts = _find_parts(book, table, choices)
    choices = choices.recall(sheets)
    reader = ListReader(choices)
    layouts = {sheet.name: Layout(sheet.name, choices=choices) for sheet in sheets if sheet.top_rows}
    is_several = len({part.sheet.name for part in parts}) > 1
    parts = _settle_names(reader, parts)
    if unplaced := _list_unplaced(parts):
        if needs_id_number:
            raise headings.refuse_several([part.sheet for part in parts], [*layouts.values()])
        parts = _choose_parts(reader, parts, unplaced)
    tables = []
    for part in parts:
        label = part.sheet.name if is_several else ""
        if part.found is None:
            start = len(reader.households)
            _read_without_columns(reader, part, label)
            rows = (locate_row(number, row, label) for number, row in enumerate(part.sheet.rows, 1))
            typed_list.settle_first_lines(reader, start, chain([Source(0, part.sheet.name)], rows))
            layouts[part.sheet.name] = Layout(part.sheet.name, READ, choices)
        else:
            sheet_reader = SheetReader(reader, part.found, label, needs_id_number=needs_id_number)
            layouts[part.sheet.name] = sheet_reader.describe()
            with headings.offer_layouts([*layouts.values()]):
                staircase = part.address.staircase if part.is_block else ""
                tables.append(sheet_reader.read(part.address, part.titles, staircase))
    written = {key: heading for parsed in tables for key, heading in parsed.written.items()}
    unread = [*dict.fromkeys(heading for parsed in tables for heading in parsed.unread)]
    listed = reader.finish(written or typed_list.WRITTEN, unread, [*layouts.values()])
    require(listed.rows or listed.faults, reading.NO_ROWS, layouts=listed.layouts)
    names = "、".join(layout.sheet for layout in listed.layouts if layout.kind)  # zh only
    notes = [
        replace(note, facts={**note.facts, "sheet": names}) if note.why == reading.OTHER_SHEETS else note
        for note in (*reading.list_mapping_notes(listed.layouts, table), *listed.notes)
    ]
    left_out = [row for parsed in tables for row in parsed.left_out]
    return replace(listed, notes=[*{repr(note): note for note in notes}.values()], left_out=left_out)


def _find_parts(book: Workbook, table: Table, choices: Choices) -> tuple[Sequence[Sheet], list[_Part]]:
    """Return the file's sheets, and those parts of them that list residents."""
    for sheets in book.ways():
        recalled = choices.recall(sheets)
        # Among several sheets, "3" or "B" is a building.
        unit = "栋" if sum(bool(sheet.top_rows) for sheet in sheets) > 1 else ""  # zh only
        parts = [
            part
            for sheet in headings.select_sheets(sheets, recalled)
            for part in _split_sheet(
                sheet, add_unit(sheet.name, unit if len(sheet.name) < 3 else ""), table, recalled
            )
        ]
        if parts:
            return sheets, parts
    # This explains what is missing, unless an answer stands in for a column.
    found = revise_guesses(headings.find(book, table, choices), table)
    return [found.sheet], [_Part(found.sheet, found, Address())]


def _split_sheet(sheet: Sheet, name: str, table: Table, choices: Choices) -> list[_Part]:
    found = _locate(sheet, table, choices)
    sides = sheet_shapes.split_blocks(found)
    tables = sides or (sheet_shapes.split_stack(found) if table is WITHOUT_IDS else [])
    blocks = [_locate(block, table, choices) for block in tables] if len(tables) > 1 else [found]
    named = read_band(name) or Address()
    if all(set(table.needed) <= block.places.keys() for block in blocks):
        shared = [sheet.name, *(_list_titles(found) if sides else ())]
        return [
            _Part(
                block.sheet,
                block,
                named.fill_from(_read_titles(block)),
                bool(sides),
                [*shared, *_list_titles(block)],
                _find_title(_list_titles(block)),
            )
            for block in blocks
            if any(map(any, block.sheet.rows[block.below :]))
        ]
    if table is WITH_HOME or choices.columns or sheet.hidden or sheet.struck:
        return []
    first_row = " ".join(list_filled_cells(next(filter(any, sheet.rows), ())).values())
    part = _Part(sheet, None, named, title=_find_title([first_row] if read_band(first_row) else []))
    trial = ListReader(choices)
    is_grid = _read_without_columns(trial, replace(part, sheet=replace(sheet, comments={})), "")
    listed = trial.finish({})
    has_headings = len(found.places) > len(found.guessed)
    is_list = len(listed.rows) > len(listed.faults) or any(
        YES in question.options for question in listed.questions
    )
    return [part] if is_grid or (is_list and not has_headings) else []


def _locate(sheet: Sheet, table: Table, choices: Choices) -> Headings:
    found = revise_guesses(headings.locate(sheet, table, choices), table)
    return adopt_address(adopt_owner(found)) if table is WITH_HOME else adopt_columns(found)


def _list_titles(found: Headings) -> list[str]:
    """Return the text of each row above the headings."""
    return [" ".join(list_filled_cells(row).values()) for row in found.sheet.rows[: found.first] if any(row)]


def _read_titles(found: Headings) -> Address:
    """Return the address that the rows above the headings name."""
    cells = (text for row in found.sheet.rows[: found.first] for text in list_filled_cells(row).values())
    return reduce(lambda above, band: band.fill_from(above), filter(None, map(read_band, cells)), Address())


def _find_title(titles: Sequence[str]) -> Address:
    """Return the address in any of these texts. A number in a street may hold several buildings, so is none."""
    bands = (band for text in titles if (band := read_band(text)) and not band.place)
    return reduce(
        lambda above, below: below.fill_from(above), [*bands, *map(find_address, titles)], Address()
    )


def _settle_names(reader: ListReader, parts: list[_Part]) -> list[_Part]:
    """Ask which is right where a sheet's name and its title disagree, and return the parts to read."""
    doubtful = [part for part in parts if part.address.contradicts(part.title)]
    if not doubtful:
        return parts
    sheets = "、".join(part.sheet.name for part in doubtful)  # zh only
    typed = "、".join("".join(astuple(part.title)) for part in doubtful)  # zh only
    prompt = Note(_NAME_OR_TITLE, {"sheets": sheets, "typed": typed})
    answer = reader.ask(_NAME_OR_TITLE, Source(0), prompt, _NAME_ANSWERS)
    settled = []
    for part in parts:
        if not part.address.contradicts(part.title):
            settled.append(part)
        elif answer == "title":
            settled.append(replace(part, address=part.title.fill_from(part.address)))
        elif answer and part.found is None:  # its first row would be read as a band
            first_row = next(filter(any, part.sheet.rows))
            sheet = replace(part.sheet, rows=[[] if row is first_row else row for row in part.sheet.rows])
            settled.append(replace(part, sheet=sheet, address=part.address.fill_from(part.title)))
        elif answer:
            settled.append(part)
        else:
            _set_aside(reader, part.sheet, prompt)
    return settled


def _set_aside(reader: ListReader, sheet: Sheet, prompt: Note) -> None:
    fault = Fault(0, prompt.why, prompt.facts, sheet=sheet.name)
    for number, row in enumerate(sheet.rows, 1):
        reader.set_aside(locate_row(number, row, sheet.name), fault)


def _list_unplaced(parts: Sequence[_Part]) -> list[str]:
    """Return the names of those among several sheets that name no place of their own."""
    places = {part.sheet.name: part.address for part in parts}
    addresses = [*places.values(), Address()]
    return (
        [name for name, address in places.items() if addresses.count(address) > 1] if len(places) > 1 else []
    )


def _choose_parts(reader: ListReader, parts: Sequence[_Part], unplaced: Sequence[str]) -> list[_Part]:
    """Ask what the unplaced sheets are, and return the parts to read. Until staff answer, theirs are set aside."""
    prompt = Note(_WHICH_SHEETS, {"sheets": "、".join(unplaced)})  # zh only
    only = {str(number): name for number, name in enumerate(unplaced, 1) if len(unplaced) > 1}
    options = _SHEET_ANSWERS | {key: Note(_ONLY_SHEET, {"sheet": name}) for key, name in only.items()}
    answer = reader.ask(_WHICH_SHEETS, Source(0), prompt, options)
    chosen = []
    for part in parts:
        name = part.sheet.name
        if name not in unplaced or answer == YES or only.get(answer) == name:
            chosen.append(part)
        elif answer == _PREFIX:
            chosen.append(replace(part, address=replace(part.address, area=cell_types.compact(name))))
        elif not answer:
            _set_aside(reader, part.sheet, prompt)
    return chosen


def _read_without_columns(reader: ListReader, part: _Part, label: str) -> bool:
    """Read a sheet as a grid of doors, or else as typed lines; return whether it is a grid."""
    households, others = sheet_shapes.read_grid(part.sheet, part.address, label)
    is_grid = any(people.cell.has_name for household in households for people in household.people)
    if is_grid:
        reader.households += households
    else:
        rows = enumerate(part.sheet.rows, 1)
        others = [source for number, row in rows if (source := locate_row(number, row, label)).text]
    count = len(reader.households)
    typed_list.read_lines(reader, others, part.address)
    for household in reader.households[count:]:
        household.comments = list_comments(part.sheet, household.source.line)
    return is_grid
