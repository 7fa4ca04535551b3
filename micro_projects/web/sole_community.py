"""Whether this installation serves one community without a district. It never changes, so each process caches it."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import NamedTuple

from flask import current_app, has_app_context

from micro_projects.kernel.hooks import Hook

KEY = "sole_community"


class SoleCommunity(NamedTuple):
    """The community at the root of the area tree. In a district, `code` is empty."""

    code: str = ""
    standalone: bool = False
    """Whether the council's own appointees take approvals and appeals."""


IN_DISTRICT = SoleCommunity()
_loaded_communities: set[SoleCommunity] = set()
"""Stays empty in a district, which spares `get` the context lookup: it runs for every translated message."""
_assumed_community: ContextVar[SoleCommunity | None] = ContextVar("assumed_community", default=None)


@Hook
def find_sole_community() -> SoleCommunity | None:
    """Return whether the installation serves one community without a district; None before setup."""


def load() -> None:
    """Fill the cache if setup is done. Runs before requests, write transactions, scheduler passes and commands."""
    if KEY not in current_app.extensions and (community := find_sole_community()) is not None:
        current_app.extensions[KEY] = community
        if community.code:
            _loaded_communities.add(community)


def forget() -> None:
    """Empty the cache, so that the next `load` reads the database."""
    current_app.extensions.pop(KEY, None)


@contextmanager
def assume(community: SoleCommunity) -> Iterator[None]:
    """Use another database's wording inside the block, whatever this process has cached."""
    token = _assumed_community.set(community)
    try:
        yield
    finally:
        _assumed_community.reset(token)


def get() -> SoleCommunity:
    """Return the cached value, without a query."""
    return _assumed_community.get() or (
        current_app.extensions.get(KEY, IN_DISTRICT)
        if _loaded_communities and has_app_context()
        else IN_DISTRICT
    )
