"""The input types for open data: public log entries and the cycle they belong to."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from micro_projects.kernel.batch import make_slug

ATTACHED = ("records.pb", "records.csv", "result.json", "round.json")
"""The names of entry parts that are a voting round's files."""


@dataclass(frozen=True, slots=True)
class Disclosure:
    """A log entry as read for open data. Redacted parts are empty."""

    log: str
    index: int
    at: datetime
    kind: str
    about_kind: str
    """The subject's kind: `cycle`, `proposal`, `project`, `session` or `round`."""
    about: str
    """The subject's code; for a notice, the code of its owner."""
    text: str = ""
    """The binding Chinese summary."""
    facts: Mapping[str, Any] = field(default_factory=dict)
    named: Mapping[str, Any] = field(default_factory=dict)
    """The summary's message arguments; empty if the summary is redacted."""
    supersedes: int | None = None
    files: Mapping[str, bytes] = field(default_factory=dict)
    """The round files attached to a D3 notice, by part name (see `ATTACHED`)."""

    @property
    def id(self) -> str:
        """Return the entry's log code and index, such as `QH-17`."""
        return f"{self.log}-{self.index}"


@dataclass(frozen=True, slots=True)
class DatasetScope:
    """A dataset's community, year and base URL. `office` is the sub-district office, which buys and pays."""

    place: str
    name: str
    name_en: str
    office: str
    office_name: str
    year: int
    base: str
    """The base URL, such as `https://host`, without a trailing slash."""
    batch: int = 1
    ocds_prefix: str = ""
    oc4ids_prefix: str = ""
    """The publisher's registered prefixes, if any."""

    @property
    def folder(self) -> str:
        """Return the URL prefix of the cycle's data files."""
        return f"{self.base}/open-data/{self.place}/{make_slug(self.year, self.batch)}"
