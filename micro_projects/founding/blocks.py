"""Find the tables on a setup workbook's sheets, and what each lists."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

from micro_projects.founding import words
from micro_projects.founding.columns import AREAS, COLUMNS
from micro_projects.tables import Choices, Sheet, Table, guessing, headings, kinds
from micro_projects.tables.columns import normalize_heading
from micro_projects.tables.headings import Headings
from micro_projects.tables.workbook import Value

MOST_BLOCKS = 20
COUNCIL = re.compile("议事(?!.*(?:工作人员|干部))")  # zh only
_MEMBERS = re.compile("议事会?(?:成员|员|委员|代表)")  # zh only
_MIXED = re.compile("(?:工作人员|干部|机构).*议事")  # zh only
_OF_PEOPLE = Table(tuple(replace(one, required=one.key == "name") for one in COLUMNS.columns))


def split_blocks(sheet: Sheet) -> Iterator[Sheet]:
    """Yield the tables that stand one below another on a sheet, each with its title and its own row numbers."""
    starts, previous = [0], None
    for at, row in enumerate(sheet.rows):
        if not _is_heading_row(row) or (
            previous is not None and (at == previous + 1 or row == sheet.rows[previous])
        ):
            continue
        if previous is not None and len(starts) < MOST_BLOCKS:
            titled = sum(cell != "" for cell in sheet.rows[at - 1]) == 1
            starts.append(at - titled)
        previous = at
    for n, (start, end) in enumerate(zip(starts, [*starts[1:], len(sheet.rows)], strict=True), 1):
        name = f"{sheet.name}#{n}" if start else sheet.name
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
    at = headings.locate(sheet, COLUMNS, choices)
    places, samples = dict(at.places), guessing.sample_columns(sheet, at.below)
    free = {place: name for place, name in at.written.items() if place not in (*places.values(), *at.chosen)}
    if not places.keys().isdisjoint(("national_id", "role", "seat")):
        places |= guessing.guess_columns(
            _OF_PEOPLE, {*COLUMNS.by_key} - ({"name"} - places.keys()), free, samples
        )[0]
    if "name" in places:
        # Without a better column, these say where a person works and as what.
        if "role" not in places and "category" in places and places["category"] not in at.chosen:
            places["role"] = places.pop("category")
        for key in ("area", "employer"):
            nowhere = places.keys().isdisjoint(("place", "seat", *AREAS[1:]))
            if key in places and nowhere and not is_about_council(at) and places[key] not in at.chosen:
                places["place"] = places.pop(key)
    return replace(
        at, places=places, guessed=tuple(key for key in places if key in at.guessed or key not in at.places)
    )


def list_titles(at: Headings) -> list[str]:
    """Return the texts above a table's headings, nearest first, and then its sheet's name."""
    above = at.sheet.rows[at.sheet.top_rows.start : at.first]
    return [
        *(kinds.as_text(cell)[:200] for row in reversed(above) for cell in row if cell != ""),
        at.sheet.name,
    ]


def is_about_council(at: Headings) -> bool:
    """Return whether a table's title, sheet name or name heading says that it lists only council members."""
    titles = [*list_titles(at), at.written.get(at.places.get("name", -1), "")]
    titles = [title for title in titles if COUNCIL.search(title) and not _MIXED.search(title)]
    jobs = guessing.sample_columns(at.sheet, at.below).get(at.places.get("role", -1), ())
    staff = {words.role(str(job), "subdistrict") for job in jobs} - {None, "council_member", "moderator"}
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
