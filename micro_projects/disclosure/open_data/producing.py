"""Every file of a cycle, made from its disclosures alone: the same log gives the same bytes, wherever and whenever."""

from __future__ import annotations

from collections.abc import Mapping

from flask import current_app

from micro_projects.community.places import queries as places
from micro_projects.community.places.models import Place
from micro_projects.cycles.rules import NO_CYCLE
from micro_projects.disclosure.log.kinds import KINDS
from micro_projects.disclosure.open_data import queries
from micro_projects.disclosure.open_data.feeds import calendars
from micro_projects.disclosure.open_data.making import MAKERS, Make, make, names
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.disclosed import Disclosure, Where
from micro_projects.kernel.refusal import require_found

__all__ = ["MAKERS", "Make", "dataset", "files", "files_of_project", "make", "names", "of_place", "where"]


def files(
    place: str, year: int, upto: Mapping[str, int] | None = None, also: queries.Also = ()
) -> dict[str, bytes]:
    """All files of a cycle by name. `upto` gives sizes of logs (``{"QH": 234}``): nothing after them is told."""
    return _all(dataset(places.community(place), year, upto, also=also))


def files_of_project(
    code: str, upto: Mapping[str, int] | None = None, also: queries.Also = ()
) -> dict[str, bytes]:
    """The same files with what is about one project only."""
    place, year = queries.cycle_of_project(code)
    return _all(dataset(place, year, upto, only=code, also=also))


def _all(data: Dataset) -> dict[str, bytes]:
    return {name: body for name in names(data) if (body := make(data, name)) is not None}


def dataset(
    place: Place, year: int, upto: Mapping[str, int] | None = None, only: str = "", also: queries.Also = ()
) -> Dataset:
    """What is disclosed of a cycle, ready to be written; refused (404) when nothing is."""
    state = queries.state(place, year)
    told = queries.of_cycle(state.cycle_id, upto, also)
    if only:
        told = [one for one in told if _bears_on(one, only)]
    require_found(told or None, NO_CYCLE)
    return Dataset(where(place, year), told, only)


SHARED = ("money.", "redaction")
"""Kinds that one project's files and bundle hold of all others of its cycle."""


def _bears_on(told: Disclosure, code: str) -> bool:
    """As its bundle has it: the files are made again from that, their own time included."""
    return (
        told.about == code or told.about_kind not in ("proposal", "project") or told.kind.startswith(SHARED)
    )


NOTICES = (*(f"notice.{kind}" for kind in KINDS), "notice.extended", "notice.released")
SESSIONS = (*calendars.TOLD_BY["session"], "session.minutes", *calendars.TOLD_BY["forum"])
MOST_PAID = 500_000
NEWEST = 600
"""How many entries of the log a place's feeds go back."""


def of_place(place: Place) -> Dataset | None:
    """A place's newest notices, sessions and forums, of whatever cycle; None while there are none."""
    told = queries.of_place(place.path, (*NOTICES, *SESSIONS), NEWEST)
    return Dataset(where(place, 0), told) if told else None


PAYING = (
    *("money.commit", "money.contract", "money.replace", "project.mending"),
    *("money.pay", "money.release_retention", "money.reverse", "money.reclaim", "money.strike"),
    *("project.milestone", "money.terminate", "project.terminated"),
)
"""What tells who was paid how much, and whose advance came back."""


def of_district(place: Place) -> Dataset:
    """What was paid below a place, over all its communities and years."""
    return Dataset(where(place, 0), queries.of_place(place.path, PAYING, MOST_PAID))


def where(place: Place, year: int) -> Where:
    """A cycle's place in the world."""
    office = queries.offices(place.path).get("subdistrict", place)
    base: str = current_app.extensions["settings"].base_url.rstrip("/")
    return Where(place.code, place.name, place.name_en, office.code, office.name, year, base)
