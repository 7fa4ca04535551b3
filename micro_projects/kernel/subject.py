"""Generic references to records (a kind and an id), so that packages can refer to each other's without imports."""

from __future__ import annotations

from typing import NamedTuple


class Subject(NamedTuple):
    """A reference to a record: its kind (``proposal``, ``project`` …) and primary key."""

    kind: str
    id: int


class SubjectLink(NamedTuple):
    """A subject's title and URL, for display by other packages."""

    title: str
    url: str
