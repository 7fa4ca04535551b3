"""Where each kind of public post is stored, so that moderation can list and hide those of any package."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

from sqlalchemy import ColumnElement, Select


@dataclass(frozen=True)
class PostSource:
    """Where the posts of one kind are stored."""

    label: str
    model: type[Any]
    key: Any
    """The SQL expression for a post's number within its kind."""
    records: tuple[str, ...]
    """The kinds of record on whose pages the posts appear."""
    query: Select[*tuple[Any, ...]]
    """Selects the fields of `post_queries.Post` from ``said_id`` to ``code``, and then the public texts."""
    public: tuple[ColumnElement[bool], ...] = ()
    """The conditions under which anybody may read a post."""
    page: str = ""
    """The rest of the URL after the record's own."""
    decode: Callable[[str], str] = str
    """Turns a stored value into the text that people read."""
    list_series: Callable[[Any], Sequence[Any]] | None = None
    """Returns the rows that were posted together with one, including it. They are hidden together."""


POST_SOURCES: dict[str, PostSource] = {}
"""Collected at startup from every package's ``posts.py``, in the order in which a record's posts are listed."""
