"""Stream all of a district's communities and years as one ZIP archive.

Each cycle is read once: its OCDS releases are sent immediately and its table rows are spooled to disk. Time is
linear in the data and only one cycle is in memory.
"""

from __future__ import annotations

import csv
import io
import json
from collections.abc import Generator, Iterable, Sequence
from contextlib import ExitStack
from datetime import datetime
from tempfile import SpooledTemporaryFile
from typing import IO, NamedTuple

from micro_projects.community.places.models import Place
from micro_projects.disclosure.open_data import export
from micro_projects.disclosure.open_data.ocds import package, releases
from micro_projects.disclosure.open_data.tables import dictionary_file, tables
from micro_projects.disclosure.open_data.tables.dataset import Dataset
from micro_projects.disclosure.open_data.tables.dictionary import TABLES, Column
from micro_projects.kernel.batch import Slug
from micro_projects.web.zip_stream import StreamingZip

WHOSE = (
    Column("community", "code", "社区编号", "The community's code", ""),
    Column("community_name", "text", "社区", "The community", ""),
    Column("cycle", "integer", "周期", "The year of the cycle", ""),
)
"""The leading columns of every table, which identify the community and cycle."""
BATCH = Column("batch", "integer", "批次", "The batch within the year", "")
"""Comes last, so that the other columns keep their positions."""
IN_MEMORY = 2**18
PIECE = 2**16


class Cycle(NamedTuple):
    """A community and one of its cycles."""

    place: Place
    year: Slug


def archive(district: Place, cycles: Sequence[Cycle], newest: datetime, in_words: bool) -> Generator[bytes]:
    """Yield the district's ZIP archive in chunks. With `in_words`, tables also get Chinese headings."""
    zip_stream = StreamingZip()
    with ExitStack() as open_files:
        spools = {name: open_files.enter_context(SpooledTemporaryFile(IN_MEMORY)) for name in TABLES}
        for name, spool in spools.items():
            _write_csv_rows(
                spool, [tables.headings((*WHOSE, *TABLES[name].columns, BATCH), in_words)], tables.BOM
            )
        package_writer = _OcdsPackageWriter(zip_stream, district, newest)
        for place, year in cycles:
            data = export.dataset(place, year)
            package_writer.add(data)
            for name, spool in spools.items():
                _append_table_rows(spool, name, data)
            yield zip_stream.emptied()
        package_writer.end()
        for name, spool in spools.items():
            spool.seek(0)
            with zip_stream.begin(f"{name}.csv") as file:
                while chunk := spool.read(PIECE):
                    file.write(chunk)
                    yield zip_stream.emptied()
    with zip_stream.begin("dictionary.csv") as file:
        file.write(dictionary_file.as_csv())
    yield zip_stream.ended()


def _append_table_rows(spool: IO[bytes], name: str, data: Dataset) -> None:
    """Append a cycle's rows to a temporary CSV file, prefixed with community code, name and year."""
    prefix_cells = [data.where.place, data.where.name, str(data.where.year)]
    _write_csv_rows(
        spool,
        (
            [*prefix_cells, *tables.cells(TABLES[name], row), str(data.where.batch)]
            for row in tables.rows(data, name)
        ),
    )


def _write_csv_rows(spool: IO[bytes], rows: Iterable[list[str]], prefix: str = "") -> None:
    text = io.StringIO(newline="")
    csv.writer(text, lineterminator="\r\n").writerows(rows)
    spool.write((prefix + text.getvalue()).encode())


class _OcdsPackageWriter:
    """A streaming writer for one OCDS release package. It writes nothing if empty, as OCDS forbids empty packages."""

    def __init__(self, growing: StreamingZip, district: Place, newest: datetime) -> None:
        self._growing = growing
        self._district = district
        self._newest = newest
        self._file: IO[bytes] | None = None

    def add(self, data: Dataset) -> None:
        for _ocid, process_releases in releases.iter_by_project(data):
            for release in process_releases:
                if self._file is None:
                    self._file = self._growing.begin("ocds-releases.json")
                    self._file.write(self._head(data.where.base))
                else:
                    self._file.write(b",\n")
                self._file.write(json.dumps(release, ensure_ascii=False).encode())

    def _head(self, base: str) -> bytes:
        """Return the package's opening JSON, up to the start of its list of releases."""
        head = package.head(f"{base}/open-data/district.zip", base, self._district.name, self._newest)
        return (
            json.dumps(head, ensure_ascii=False, indent=0).removesuffix("\n}").encode()
            + b',\n"releases": [\n'
        )

    def end(self) -> None:
        """Close the package's JSON and its file, if any release was written."""
        if self._file is not None:
            self._file.write(b"\n]\n}\n")
            self._file.close()
