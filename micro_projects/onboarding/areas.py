"""Collect a setup workbook's areas from all its tables, including those named only beside people."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from micro_projects.community.places.name_matching import Key, standardize_name
from micro_projects.onboarding import cell_parsers
from micro_projects.onboarding.area_tree import Tree
from micro_projects.onboarding.columns import AREAS
from micro_projects.onboarding.plan import WorkbookRow
from micro_projects.onboarding.sheets import Rows

MOST_GRIDS = 200


def add_areas(tree: Tree, rows: Rows, district: Key) -> None:
    """Add the listed areas to the tree, then those that people's rows imply."""
    people = [replace(row, cells=_read_path(row.cells, district)) for row in (*rows.staff, *rows.members)]
    subdistrict_index = _SubdistrictIndex(tree.codes, [*rows.places, *people])
    tree.read(map(subdistrict_index.complete, _number_grids(rows.places)), district)
    # Where areas are listed, an unknown name beside a person is a misspelling to ask about.
    closed_depths = {len(key) for key in tree.codes} if rows.places else set()
    if not any(row.cells.get("subdistrict") for row in rows.places):
        closed_depths &= {4}  # a list of grids need not mention every community
    has_communities = any(len(key) == 3 for key in tree.codes)
    seen_paths = set()
    for row in people:
        if has_communities and not row.cells.get("explicit"):
            continue
        cells = subdistrict_index.complete(row).cells
        names = [cells.get(level, "") for level in AREAS[1:]]
        path = tuple(names[: [*names, ""].index("")])
        if path and path not in seen_paths:
            seen_paths.add(path)
            tree.add_implied(district, path, closed_depths)


def _read_path(cells: Mapping[str, str], district: Key) -> dict[str, str]:
    """Return the areas beside a person, from their own columns or from the workplace."""
    row_areas = {level: cells[level] for level in AREAS[1:] if cells.get(level, "") not in ("", *district)}
    if "grid" in row_areas:
        row_areas["grid"] = cell_parsers.list_grids(row_areas["grid"])[0]
    path = (
        row_areas if "community" in row_areas else cell_parsers.split_path(cells.get("place", "")) | row_areas
    )
    return path | {"explicit": row_areas.get("subdistrict", "")}


def _number_grids(rows: Sequence[WorkbookRow]) -> Iterator[WorkbookRow]:
    """Yield the rows and, if the file names no grids but counts them, numbered grids."""
    names_grids = any(row.cells.get("grid") for row in rows)
    for row in rows:
        yield row
        count = row.cells.get("grid_count", "").removesuffix("个")  # zh only
        if (
            not names_grids
            and row.cells.get("community")
            and count.isdecimal()
            and int(count[:4]) <= MOST_GRIDS
        ):
            for number in range(1, int(count[:4]) + 1):
                yield replace(
                    row, cells={**row.cells, "grid": cell_parsers.list_grids(str(number))[0], "code": ""}
                )


class _SubdistrictIndex:
    """The sub-district of each community, wherever the file or the database gives it."""

    def __init__(self, known: Iterable[Key], rows: Iterable[WorkbookRow]) -> None:
        pairs = {(*key, "")[1:3]: None for key in known if len(key) > 1}
        pairs |= {(row.cells.get("subdistrict", ""), row.cells.get("community", "")): None for row in rows}
        self.streets: dict[str, dict[str, str]] = {"": {}}
        for street, community in pairs:
            for name in ("", standardize_name("community", community)) if street else ():
                self.streets.setdefault(name, {}).setdefault(standardize_name("subdistrict", street), street)

    def complete(self, row: WorkbookRow) -> WorkbookRow:
        """Return the row with its community's sub-district, if only one is possible."""
        cells = dict(row.cells)
        if not cells.get("community") and cells.get("grid"):
            cells["community"] = cell_parsers.split_path(cells["grid"]).get("community", "")
        if cells.get("community") and not cells.get("subdistrict"):
            streets = self.streets.get(standardize_name("community", cells["community"]), self.streets[""])
            cells["subdistrict"] = next(iter(streets.values())) if len(streets) == 1 else ""
        return replace(row, cells=cells)
