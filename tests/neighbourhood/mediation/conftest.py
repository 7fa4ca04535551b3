"""A community with mediators and a legal counsel."""

from __future__ import annotations

import pytest
from flask import Flask

from builders.visitors import Visits
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.demo.founding import Founded
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.clock import ManualClock
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write

OFFICES = {"resident02": "mediator", "moderator2": "mediator", "worker3": "counsel"}
"""The first lives with resident01."""


def grant_roles(login: str, *roles: str, place: int) -> None:
    """Somebody takes offices."""
    account = people_queries.account(login)
    assert account is not None
    with begin_write() as now:
        since = now.astimezone(ZONE).date()
        for role in roles:
            people_actions.add_role_holding(CLOCK_ACTOR, place, account.person_id, role, since, None, now)


@pytest.fixture
def database_url(databases, database_kind, request, run_folder, home):  # type: ignore[no-untyped-def]
    """The demo's district."""
    from functools import partial

    from support import founded

    url = databases.fresh(database_kind, "founded", partial(founded.fill, run_folder))
    founded.copy_keys(run_folder, url, home)
    return url


@pytest.fixture
def clock() -> ManualClock:
    """A Monday morning."""
    from conftest import START

    return ManualClock(START)


@pytest.fixture
def visits(inside: Flask, clock: ManualClock, founded: Founded) -> Visits:
    """Everybody's browsers; the offices are held."""
    for login, role in OFFICES.items():
        grant_roles(login, role, place=founded.community)
    return Visits(inside, clock)
