"""Submitting an objection on a resident's behalf."""

from __future__ import annotations

import re
from typing import Any

import pytest
from sqlalchemy import select

from builders.cycles import opened
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.objections.models import Objection
from micro_projects.extensions import db
from support.founded import PASSWORD
from support.lookups import list_roll_entries


def find_counter_link(client: Any, part: str) -> tuple[RollEntry, str]:
    """A worker finds a resident; the first link of the page with `part` in its address."""
    client.post("/sign-in", data={"login": "worker1", "password": PASSWORD, "next": ""})
    entry = list_roll_entries(place_queries.place("FT-LH").id)[45]
    page = client.get(f"/c/FT-LH/counter/{entry.code}").get_data(as_text=True)
    links = [link.replace("&amp;", "&") for link in re.findall(r'href="([^"]+)"', page)]
    return entry, next(link for link in links if part in link)


@pytest.mark.founded
def test_an_objection_is_entered_for_the_resident(client, inside, founded, clock):
    opened(founded, clock.now())
    entry, link = find_counter_link(client, "/enter?resident=")
    form = client.get(link).get_data(as_text=True)
    assert f'name="resident" value="{entry.code}"' in form
    fields = {
        "resident": entry.code,
        "channel": "counter",
        "about": "FT-LH-2026",
        "text": "资金池比去年少了一半。",
    }
    sent = client.post(link.partition("?")[0], data=fields)
    assert sent.status_code == 303, sent.get_data(as_text=True)
    row = db.session.scalars(select(Objection)).one()
    assert row.person_id == entry.person_id
    assert row.code in client.get(sent.headers["Location"]).get_data(as_text=True)
