"""A contractor's task list reads only the communities that can have a task for it."""

import pytest
from sqlalchemy import select

from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.portal.task_queries import list_own_places
from support.lookups import list_own_steps, list_own_steps_in

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def list_communities(works, login):
    """Return the communities that are read, having checked that the others hold no task."""
    now = works.clock.now()
    actor = works.as_(login)
    everywhere = db.session.scalars(select(Place)).all()
    assert list_own_steps(actor, now) == list_own_steps_in(everywhere, actor, now)
    return [place.code for place in list_own_places(actor) if place.level == "community"]


@pytest.mark.each_database
def test_community_is_read_while_it_invites_quotations_and_then_only_by_the_winner(works):
    works.born().registered()
    assert list_communities(works, "contractor1") == []
    works.procuring()
    assert list_communities(works, "contractor2") == ["FT-LH"]
    works.quoted().awarded()
    assert list_communities(works, "contractor1") == ["FT-LH"]
    works.contracted().executing()
    assert list_communities(works, "contractor1") == ["FT-LH"]
    assert list_communities(works, "contractor2") == []
