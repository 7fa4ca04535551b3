"""Turn the rows of one setup table into lines about areas, staff and council members.

Offices leave out what a reader can see: a community is named once above its people, in a title, or in the sheet's name.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence

from micro_projects.community.people.rules import ROLES
from micro_projects.onboarding import cell_parsers, table_detection
from micro_projects.onboarding.columns import AREAS
from micro_projects.onboarding.plan import WorkbookRow
from micro_projects.tables import ParsedTable, cell_types
from micro_projects.tables.headings import Headings
from micro_projects.tables.reading import is_foot

OF_COMMUNITY = frozenset({"council_member", "moderator", "worker", "committee", "affairs"})
_DITTO = ("", "同上", "〃", '"')  # zh only
_NO_AREA = re.compile("(?:区|街道|镇)?(?:本级|机关)|[区县][级直]|全区|街道|街道办|[-/\\\\]+|无")  # zh only
_LEVELS = {
    "district": "区|县|区县",  # zh only
    "subdistrict": "街道|镇|乡|乡镇|镇街",  # zh only
    "community": "社区|村|村居",  # zh only
    "grid": "网格",  # zh only
}


def find_sections(at: Headings) -> dict[int, str]:
    """Return, by zero-based row, the lone cells that are subheadings or remarks instead of records."""
    merged_rows = {top for (top, left), (_, right) in at.sheet.merged if right > left}
    keys = {position: key for key, position in at.places.items()}
    sections = {}
    for number in range(at.below, len(at.sheet.rows)):
        filled = [(position, cell) for position, cell in enumerate(at.sheet.rows[number]) if cell != ""]
        if len(filled) != 1 or not isinstance(filled[0][1], str):
            continue
        key = keys.get(filled[0][0], "")
        text = cell_types.as_text(filled[0][1])
        areas = cell_parsers.find_areas(text)
        if key == "name":
            is_record = len(text) < 4 and not areas
        else:
            is_record = (
                key in (*AREAS, "area") and text.isalnum() and (key in (*areas, "area", "grid") or not areas)
            )
        if text and not text.isdigit() and (number in merged_rows or not is_record):
            sections[number] = text
    return sections


def read_lines(
    at: Headings, read: ParsedTable, kind: str, sections: Mapping[int, str]
) -> Iterator[tuple[str, WorkbookRow]]:
    """Yield (``places``, ``staff`` or ``members``, line) for each record of a table of that `kind`."""
    rows = {row.line - 1: dict(row.cells) for row in read.rows}
    context = _RowContext(at, kind, list(rows.values()))
    for number in range(at.below, len(at.sheet.rows)):
        if number in sections:
            context.enter_section(sections[number])
        elif number in rows:
            for name, cells in context.interpret(rows[number]):
                yield name, WorkbookRow(at.sheet.name, number + 1, cells)
        else:
            context.pass_row(number)


class _RowContext:
    """What the titles and the rows so far say about the next row."""

    def __init__(self, at: Headings, kind: str, rows: Sequence[Mapping[str, str]]) -> None:
        self.at = at
        self.kind = kind
        self.above: dict[str, str] = {}
        titles = table_detection.list_titles(at)
        for title in reversed(titles):
            self.above |= cell_parsers.find_areas(title)
        self.term = next(filter(None, map(cell_parsers.find_term, titles)), "")
        self.place = ""
        # An empty cell repeats the one above only if the table leaves it empty for people who need it.
        community_rows = [
            cells for cells in rows if cells.get("name") and self._find_role(cells) in OF_COMMUNITY
        ]
        self.repeats = {
            key
            for key in ("subdistrict", "community", "place")
            if any(not cells.get(key) for cells in community_rows)
        }

    def enter_section(self, text: str) -> None:
        """Apply a subheading such as 二、桃源社区 to the rows below it."""  # zh only
        if is_foot(text):
            return
        self._move_to(cell_parsers.find_areas(text))
        if re.search("[区县]本?级|区直", text.replace("社区", "")):  # zh only
            self.above = {}
        elif re.search("街道(?:本级|机关)", text):  # zh only
            self.above.pop("community", None)
        if self.kind != "places" and re.search("议事|工作人员", text):  # zh only
            self.kind = "members" if table_detection.COUNCIL.search(text) else "staff"

    def pass_row(self, number: int) -> None:
        """Take the areas from a row that is not read: a subtotal or a left-out row may name them for the next."""
        header = self.at
        row = self.at.sheet.rows[number]
        if row != header.sheet.rows[header.first]:
            texts = {
                key: cell_types.as_text(row[position])
                for key, position in header.places.items()
                if position < len(row)
            }
            cells = {
                key: header.choices.meanings.get(key, {}).get(text, text)
                for key, text in texts.items()
                if not is_foot(text)
            }
            self._move_to(_read_areas(cells))
            self.place = cells.get("place") or self.place

    def _move_to(self, areas: Mapping[str, str]) -> None:
        """Record newly named areas; another sub-district ends the current community."""
        if areas.get("subdistrict", self.above.get("subdistrict")) != self.above.get("subdistrict"):
            self.above.pop("community", None)
        self.above |= {key: areas[key] for key in ("subdistrict", "community") if key in areas}

    def _find_role(self, cells: Mapping[str, str]) -> str | None:
        """Return the role of a row's person, as far as it can be told without knowing the area."""
        seated = not cell_types.says_none(cell_types.compact(cells.get("seat", "")))
        if self.kind == "members" or seated or table_detection.COUNCIL.search(cells.get("category", "")):
            return "council_member"
        return cell_parsers.role(cells.get("role", ""), "subdistrict")

    def interpret(self, cells: dict[str, str]) -> Iterator[tuple[str, dict[str, str]]]:
        """Yield what a row lists, with its areas filled in."""
        if self.kind != "places" and "name" not in cells and (cells.get("role") or self._find_role(cells)):
            cells |= {"name": cells.pop("area", ""), "place": cells.get("place") or cells.pop("parent", "")}
        areas = _read_areas(cells)
        self._move_to(areas)
        if self.kind != "places" and (cells.get("name") or cells.get("national_id")):
            yield from self._interpret_person(cells, areas)
            return
        if "area" in cells and cells.get("parent"):
            cells |= dict.fromkeys(AREAS, "") | areas
        else:
            levels = AREAS[1:3] if areas.keys() & {"community", "grid"} else AREAS[1:2]
            cells |= dict.fromkeys(AREAS, "") | {key: self.above.get(key, "") for key in levels} | areas
        if "name" in cells:  # a community's contact details are public, but these may be personal
            cells |= {"address": "", "phone": ""}
        for grid in cell_parsers.list_grids(areas.get("grid", "")) if areas else ():
            yield "places", cells | {"grid": grid}

    def _interpret_person(
        self, cells: dict[str, str], areas: dict[str, str]
    ) -> Iterator[tuple[str, dict[str, str]]]:
        """Yield a person's row as a member, as staff, or as both."""
        role = self._find_role(cells)
        title = cells.get("role", "")
        if "place" in cells and not areas and (cells["place"] or "place" in self.repeats):
            cells["place"] = self.place = self.place if cells["place"] in _DITTO else cells["place"]
        # On a list of members, a workplace that is no community is their employer.
        employer = self.kind == "members" and "community" not in cell_parsers.split_path(
            cells.get("place", "")
        )
        if not cells.get("place") or areas or employer:
            areas = self._inherit(cells, role) | areas
        cells |= dict.fromkeys(AREAS, "") | areas
        if not any(cells.get(key) for key in ("term", "from", "until")):
            cells["term"] = self.term
        if role != "council_member":
            yield "staff", cells
            return
        yield "members", cells
        office = (
            "moderator" if re.search("召集人|主持人", title) else cell_parsers.role(title, "community")
        )  # zh only
        if office == "moderator":
            yield "staff", cells | {"role": ROLES[office], "grid": "", "seated": "1"}
        elif (
            self.kind == "staff"
            and office not in (None, "council_member")
            and cell_parsers.role(title, "subdistrict")
        ):
            yield "staff", cells | {"grid": "", "seated": "1"}

    def _inherit(self, cells: Mapping[str, str], role: str | None) -> dict[str, str]:
        """Return the areas that a person's row takes from the rows or titles above it."""
        title = cells.get("role", "")
        if role in ("admin", "district") or title.startswith(("区", "县")):  # zh only
            return {}
        is_subdistrict_role = role == "officer" or title.startswith(("街道", "镇"))  # zh only
        return {
            key: self.above.get(key, "")
            for key in (AREAS[1:2] if is_subdistrict_role else AREAS[1:3])
            if cells.get(key, "") in _DITTO and (cells.get(key) or key in self.repeats or key not in cells)
        }


def _read_areas(cells: Mapping[str, str]) -> dict[str, str]:
    """Return the areas that a row itself names, by level; "" where it says that there is none."""
    areas: dict[str, str] = {}
    for key in AREAS:
        text = cells.get(key, "").replace(" ", "")
        if text in _DITTO:
            continue
        path = cell_parsers.split_path(text) if key in AREAS[1:3] else {}
        if _NO_AREA.fullmatch(cell_types.compact(text).strip("()")):
            areas[key] = ""
        elif len(path) > 1 and key in path:
            areas |= path
        elif (
            cells.get("name")
            and key not in path
            and path.keys() & AREAS[: AREAS.index(key)]
            and not text.endswith("区")
        ):  # zh only
            areas |= path | {key: ""}  # a higher office written in a lower level's column
        else:
            areas[key] = text
    if (name := cells.get("area")) and not cells.get("name"):
        label = cells.get("category", "").removesuffix("级")  # zh only
        matching_levels = (key for key, pattern in _LEVELS.items() if re.fullmatch(pattern, label))
        level = next(matching_levels, None) or next(reversed(cell_parsers.split_path(name)), "community")
        if level in AREAS[2:] and cells.get("parent"):
            areas[AREAS[AREAS.index(level) - 1]] = cells["parent"]
        areas.setdefault(level, name)
    return areas
