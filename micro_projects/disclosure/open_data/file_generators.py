"""Pure generators for a cycle's data files, so that anyone with the log can reproduce them."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial

from micro_projects.disclosure.open_data.feeds import atom, calendars
from micro_projects.disclosure.open_data.ocds import oc4ids
from micro_projects.disclosure.open_data.ocds import package as ocd_package
from micro_projects.disclosure.open_data.tables import dictionary_file, tables
from micro_projects.disclosure.open_data.tables import rounds as table_rounds
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.dictionary import TABLES
from micro_projects.disclosure.open_data.tables.versions import Version

Make = Callable[[Dataset], bytes | None]


def _list_generators() -> Iterator[tuple[str, Make]]:
    for name in TABLES:
        yield f"{name}.csv", partial(tables.table_csv, name=name)
        yield f"{name}.json", partial(tables.table_json, name=name)
    yield "ocds-releases.json", ocd_package.releases
    yield "ocds-records.json", ocd_package.records
    yield "oc4ids.json", oc4ids.projects
    yield "notices.atom", _build_atom_feed
    yield "notices.ics", calendars.notices
    yield "sessions.ics", calendars.sessions
    yield "dictionary.csv", lambda _: dictionary_file.as_csv()
    yield "dictionary.json", lambda _: dictionary_file.as_object()


def _build_atom_feed(data: Dataset) -> bytes:
    return atom.feed(data, f"{data.where.folder}/notices.atom")


IN_WORDS = ".zh.csv"
"""The suffix of a table with Chinese headings. These hold the same data and are not listed separately."""
MAKERS: dict[str, Make] = dict(_list_generators())
"""The generator of each file, by its name under `/open-data/<place>/<year>/`."""


def names(data: Dataset) -> list[str]:
    """Return the names of all data files a cycle may currently have, in display order."""
    listed = (name for name in MAKERS if data.version >= Version.V2_0 or not name.startswith("papers."))
    return [*listed, *table_rounds.names(data)]


def make(data: Dataset, name: str) -> bytes | None:
    """Generate the data file `name`; return None if the name is unknown or the file has no content yet."""
    generator = MAKERS.get(name)
    if generator is None and (table := name.removesuffix(IN_WORDS)) in TABLES and table != name:
        return tables.table_in_words(data, table)
    return generator(data) if generator else table_rounds.file(data, name)
