"""Find the tables on a setup workbook's sheets, and what each lists."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

from micro_projects.onboarding import cell_parsers
from micro_projects.onboarding.columns import AREAS, COLUMNS
from micro_projects.tables import Choices, Sheet, Table, cell_types, guessing, headings
from micro_projects.tables.columns import normalize_heading
from micro_projects.tables.headings import Headings
from micro_projects.tables.workbook import Value

MOST_BLOCKS = 20
COUNCIL = re.compile("议事(?!.*(?:工作人员|干部))")  # zh only
_MEMBERS = re.compile("议事会?(?:成员|员|委员|代表)")  # zh only
_MIXED = re.compile("(?:工作人员|干部|机构).*议事")  # zh only
_PEOPLE_TABLE = Table(tuple(replace(column, required=column.key == "name") for column in COLUMNS.columns))


def split_blocks(sheet: Sheet) -> Iterator[Sheet]:
    """Yield the tables that stand one below another on a sheet, each with its title and its own row numbers."""
    starts = [0]
    previous = None
    for index, row in enumerate(sheet.rows):
        if not _is_heading_row(row) or (
            previous is not None and (index == previous + 1 or row == sheet.rows[previous])
        ):
            continue
        if previous is not None and len(starts) < MOST_BLOCKS:
            titled = sum(cell != "" for cell in sheet.rows[index - 1]) == 1
            starts.append(index - titled)
        previous = index
    for number, (start, end) in enumerate(zip(starts, [*starts[1:], len(sheet.rows)], strict=True), 1):
        name = f"{sheet.name}#{number}" if start else sheet.name
        yield replace(sheet, name=name, rows=[*[()] * start, *sheet.rows[start:end]])


def _is_heading_row(row: Sequence[Value]) -> bool:
    """Return whether most of a row's cells are known headings, one of them for a name or an area."""
    if not headings.is_like_headings(row):
        return False
    names = [normalize_heading(cell) for cell in row if cell != ""]
    keys = {COLUMNS.names[name][0] for name in names if name in COLUMNS.names}
    return len(keys) > max(1, len(names) / 2) and not keys.isdisjoint(("name", *AREAS))


def locate_columns(sheet: Sheet, choices: Choices) -> Headings:
    """Return a table's headings, settling the columns whose meaning depends on the others."""
    header = headings.locate(sheet, COLUMNS, choices)
    positions = dict(header.places)
    samples = guessing.sample_columns(sheet, header.below)
    unassigned = {
        position: name
        for position, name in header.written.items()
        if position not in (*positions.values(), *header.chosen)
    }
    if not positions.keys().isdisjoint(("national_id", "role", "seat")):
        positions |= guessing.guess_columns(
            _PEOPLE_TABLE, {*COLUMNS.by_key} - ({"name"} - positions.keys()), unassigned, samples
        )[0]
    if "name" in positions:
        # Without a better column, these say where a person works and as what.
        if "role" not in positions and "category" in positions and positions["category"] not in header.chosen:
            positions["role"] = positions.pop("category")
        for key in ("area", "employer"):
            lacks_area = positions.keys().isdisjoint(("place", "seat", *AREAS[1:]))
            if (
                key in positions
                and lacks_area
                and not is_about_council(header)
                and positions[key] not in header.chosen
            ):
                positions["place"] = positions.pop(key)
    return replace(
        header,
        places=positions,
        guessed=tuple(key for key in positions if key in header.guessed or key not in header.places),
    )


def list_titles(at: Headings) -> list[str]:
    """Return the texts above a table's headings, nearest first, and then its sheet's name."""
    rows_above = at.sheet.rows[at.sheet.top_rows.start : at.first]
    return [
        *(cell_types.as_text(cell)[:200] for row in reversed(rows_above) for cell in row if cell != ""),
        at.sheet.name,
    ]


def is_about_council(at: Headings) -> bool:
    """Return whether a table's title, sheet name or name heading says that it lists only council members."""
    titles = [*list_titles(at), at.written.get(at.places.get("name", -1), "")]
    titles = [title for title in titles if COUNCIL.search(title) and not _MIXED.search(title)]
    jobs = guessing.sample_columns(at.sheet, at.below).get(at.places.get("role", -1), ())
    staff = {cell_parsers.role(str(job), "subdistrict") for job in jobs} - {
        None,
        "council_member",
        "moderator",
    }
    return any(_MEMBERS.search(title) or not staff for title in titles)


def classify(at: Headings) -> str:
    """Return what a table lists: ``places``, ``staff``, ``members``, or "" for none of them."""
    keys = at.places.keys()
    if "name" in keys and (is_about_council(at) or ("seat" in keys and "role" not in keys)):
        return "members"
    has_people = "name" in keys or (
        "warden" not in keys and not keys.isdisjoint(("area", "national_id", "phone"))
    )
    if "role" in keys and has_people:
        return "staff"
    if "name" in keys:
        return "places" if {"subdistrict", "community"} <= keys else ""
    return (
        "places"
        if not keys.isdisjoint(AREAS[1:]) or {"area", "parent"} <= keys or {"area", "category"} <= keys
        else ""
    )
