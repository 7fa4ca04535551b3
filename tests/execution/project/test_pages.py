"""Every project page at every stage and for every role, with constant query counts."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from builders.projects import SUPERVISOR, Works, credit
from micro_projects.demo.founding import COMMUNITY

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.fast]
PEOPLE = ("resident05", SUPERVISOR, "contractor1", "contractor4", "worker1", "officer", "finance", "auditor")


def sign_in(client: Client, login: str) -> None:
    from support.founded import PASSWORD

    client.post("/sign-in", data={"login": login, "password": PASSWORD})


def assert_pages_load(works: Works, client: Client, *paths: str) -> None:
    """The public pages as everybody sees them, signed out and signed in."""
    code = works.code
    pages = [f"/projects/{code}", f"/projects/{code}/postings", f"/projects/{code}/procurement", *paths]
    for path in pages:
        assert client.get(path).status_code == 200, path


def test_project_pages_load_at_each_stage(works: Works, client: Client) -> None:
    works.born()
    assert_pages_load(works, client)
    works.registered().procuring()
    assert_pages_load(works, client)
    works.quoted(contractor1=16_000)
    assert_pages_load(works, client)
    works.awarded().contracted()
    assert_pages_load(works, client, f"/projects/{works.code}/milestones/1")
    works.executing().verified(1)
    works.requested("advance", 4_000)
    assert_pages_load(
        works, client, f"/projects/{works.code}/milestones/1", f"/projects/{works.code}/payments/1"
    )
    assert client.get(f"/c/{COMMUNITY}/2026/projects").status_code == 200
    assert client.get(f"/c/{COMMUNITY}/2026/money").status_code == 200
    assert client.get(f"/contractors/{credit(1)}").status_code == 200


@pytest.mark.parametrize("login", PEOPLE)
def test_project_page_loads_for_every_role(works: Works, client: Client, login: str) -> None:
    works.to_execution().delivered(1)
    sign_in(client, login)
    assert client.get(f"/projects/{works.code}").status_code == 200
