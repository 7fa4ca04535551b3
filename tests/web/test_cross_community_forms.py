"""A refused submission does not reveal a form to another community's staff."""

from __future__ import annotations

import pytest
from flask import Flask

from builders.visitors import Visits
from micro_projects.community.people.actions import add_role_holding
from micro_projects.community.places import queries as place_queries
from micro_projects.demo.founding import OTHER
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.essential]


@pytest.mark.parametrize("form", ["cycles/new", "forums/new", "council/new", "2026/groups"])
def test_empty_post_from_another_communitys_staff_does_not_reveal_form(
    inside: Flask, clock, founded, form: str
) -> None:
    VotingScenario(inside, clock, founded).open_cycle()
    with begin_write() as now:
        stranger = founded.actor("moderator9", now).id
        add_role_holding(
            CLOCK_ACTOR, place_queries.community(OTHER).id, stranger, "admin", now.date(), None, now
        )
    visits = Visits(inside, clock)
    visits.sees("moderator9", f"/c/{OTHER}/{form}", 404 if "groups" in form else 200)
    visits.sees("moderator9", f"/c/FT-LH/{form}", 403)
    assert f'action="/c/FT-LH/{form}"' not in visits.sends("moderator9", f"/c/FT-LH/{form}", 403)
