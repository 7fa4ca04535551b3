"""Maps of a round's projects, for the ballot and for the round's page."""

from __future__ import annotations

from collections.abc import Sequence

from flask import url_for

from micro_projects.proposals.locations import display as location_display
from micro_projects.proposals.locations import queries as location_queries
from micro_projects.proposals.locations.display import MapDisplay, Row
from micro_projects.voting.ballots.list import BallotItem, FilteredProjects, mentions_grid
from micro_projects.voting.rounds.models import RoundProject


def on_ballot(listed: FilteredProjects) -> tuple[FilteredProjects, MapDisplay | None]:
    """Return the project list with marker numbers and grid names, and the map or None, in one query."""
    items = [*listed.items, *listed.kept]
    points = location_queries.by_codes([item.code for item in items])
    rows = [Row(number, item.code, item.title, f"#p-{item.code}") for number, item in enumerate(items, 1)]
    project_map = location_display.build_map_display(rows, points)
    if project_map is None:
        return listed, None
    grids = location_display.grid_names(points)
    numbered = [
        _add_map_marker(item, number, grids.get(item.code, "")) for number, item in enumerate(items, 1)
    ]
    return FilteredProjects(numbered[: len(listed.items)], numbered[len(listed.items) :]), project_map


def _add_map_marker(item: BallotItem, number: int, grid: str) -> BallotItem:
    """Give a ballot's item its number on the map. Also add the grid's name, unless the location text already has it."""
    return item._replace(number=number, grid=grid if grid and not mentions_grid(item.location, grid) else "")


def on_page(projects: Sequence[RoundProject]) -> MapDisplay | None:
    """Return the map marked with proposal numbers, or None. Imported projects are omitted."""
    with_proposals = [line for line in projects if line.proposal_id is not None]
    rows = [
        Row(
            _parse_proposal_number(line.code),
            line.code,
            line.title,
            url_for("proposals.proposal", code=line.code),
        )
        for line in with_proposals
    ]
    return location_display.build_map_display(
        rows, location_queries.by_codes([line.code for line in with_proposals])
    )


def _parse_proposal_number(code: str) -> int:
    return int(code.rpartition("-")[2])
