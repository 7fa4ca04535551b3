"""Who has a part in a project is not asked to answer an objection to it."""

from __future__ import annotations

import pytest

from makers.objecting import Objecting, newest
from makers.projects import Works
from micro_projects.disclosure.objections import queries as objections
from support.terms import leaves, takes_office

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


def test_who_lives_with_the_author_is_not_given_it(works: Works) -> None:
    visits = Objecting(works.to_execution().verified(1, 2).accepted())
    leaves(works.founded, "officer2", "officer")
    takes_office(works.founded, "resident02", "officer", "FT")
    at = visits.objects("resident10", newest(works.project, "E3"), works.code)
    assert objections.find(at.rpartition("/")[2]).objection.handler_id != works.as_("resident02").id
