"""Load datasets from the log and generate a cycle's files. The same log always gives the same bytes."""

from __future__ import annotations

from collections.abc import Mapping

from flask import current_app

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles.rules import NO_CYCLE
from micro_projects.disclosure.log.notice_kinds import KINDS
from micro_projects.disclosure.open_data import queries
from micro_projects.disclosure.open_data.feeds import calendars
from micro_projects.disclosure.open_data.file_generators import make, names
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.input_types import DatasetScope, Disclosure
from micro_projects.kernel.batch import Slug, split_slug
from micro_projects.kernel.refusal import require_found
from micro_projects.settings import Settings


def files(
    place: str, year: Slug, upto: Mapping[str, int] | None = None, also: queries.Also = ()
) -> dict[str, bytes]:
    """Generate all open data files of a community's budgeting cycle; return their bytes by name.

    `upto` limits the entries used to given log sizes, such as `{"QH": 234}`; `also` holds SQL conditions selecting
    additional entries.
    """
    return _generate_all_files(dataset(place_queries.community(place), year, upto, also=also))


def files_of_project(
    code: str, upto: Mapping[str, int] | None = None, also: queries.Also = ()
) -> dict[str, bytes]:
    """Generate the open data files of a project's cycle, restricted to the project `code`; return their bytes by
    name.

    `upto` limits the entries used to given log sizes; `also` holds SQL conditions selecting additional entries.
    """
    place, year = queries.cycle_of_project(code)
    return _generate_all_files(dataset(place, year, upto, only=code, also=also))


def _generate_all_files(data: Dataset) -> dict[str, bytes]:
    return {name: body for name in names(data) if (body := make(data, name)) is not None}


def dataset(
    place: Place, year: Slug, upto: Mapping[str, int] | None = None, only: str = "", also: queries.Also = ()
) -> Dataset:
    """Load a cycle's log entries, optionally for `only` one project."""
    state = queries.state(place, year)
    entries = queries.of_cycle(state.cycle_id, upto, also)
    if only:
        entries = [entry for entry in entries if _is_relevant_to_project(entry, only)]
    require_found(entries or None, NO_CYCLE)
    return Dataset(build_scope(place, year), entries, only)


SHARED = ("money.", "redaction")
"""Prefixes of the entry kinds about other projects that one project's files and evidence bundle also include."""


def _is_relevant_to_project(entry: Disclosure, code: str) -> bool:
    """Return whether a log entry belongs in the open data of the project `code`: it is about that project, is not
    about any proposal or project, or concerns money or a redaction.

    This must match its evidence bundle, from which the verifier regenerates the files and their timestamps.
    """
    return (
        entry.about == code
        or entry.about_kind not in ("proposal", "project")
        or entry.kind.startswith(SHARED)
    )


NOTICES = (*(f"notice.{kind}" for kind in KINDS), "notice.extended", "notice.released")
SESSIONS = (*calendars.TOLD_BY["session"], "session.minutes", *calendars.TOLD_BY["forum"])
MOST_PAID = 500_000
NEWEST = 600
"""The number of log entries that an area's feeds cover."""
_REVISING = (
    *("mask", "redaction", "correction"),
    *("conduct.released", "conduct.appeal_decided", "redaction.appeal_decided"),
)
"""The kinds after which earlier entries may read differently. A lifted mask leaves no record of what it covered,
so each counts for all of the area's earlier entries."""


def of_place(place: Place) -> Dataset | None:
    """Load an area's latest notices, sessions, forums and activities from all cycles; None if there are none."""
    entries = queries.of_place(
        place.path, (*NOTICES, *SESSIONS, *calendars.TOLD_BY["activity"], "correction"), NEWEST
    )
    if not entries:
        return None
    return Dataset(build_scope(place, 0), entries, revisions=queries.list_entry_times(place.path, _REVISING))


PAYING = (
    *("money.commit", "money.opening", "money.contract", "money.replace", "project.mending"),
    *("money.pay", "money.release_retention", "money.reverse", "money.reclaim", "money.strike"),
    *("project.paper", "project.paper_withdrawn", "money.paper"),
    *("correction", "project.milestone", "money.terminate", "project.terminated"),
)
"""The entry kinds needed to work out payments and returned advances per contractor."""


def of_district(place: Place) -> Dataset:
    """Load the payment entries of an area and its subareas, for all years, as a `Dataset`."""
    return Dataset(build_scope(place, 0), queries.of_place(place.path, PAYING, MOST_PAID))


def build_scope(place: Place, year: Slug) -> DatasetScope:
    """Return the metadata that a cycle's open data files need: community, sub-district office, year and base URL."""
    office = queries.offices(place.path).get("subdistrict", place)
    settings: Settings = current_app.extensions["settings"]
    budget_year, batch = split_slug(year)
    return DatasetScope(
        place.code,
        place.name,
        place.name_en,
        office.code,
        office.name,
        budget_year,
        settings.base_url.rstrip("/"),
        batch,
        settings.ocds_prefix,
        settings.oc4ids_prefix,
    )
