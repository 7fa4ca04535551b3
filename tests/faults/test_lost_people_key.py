"""The way back in after losing the personal-data key (docs/admin/keys.md)."""

from __future__ import annotations

import re
from dataclasses import replace

import pytest
from click.testing import CliRunner
from community.people.sign_in.test_two_step import code_of, set_up, sign_in, submit_code

from micro_projects.cli.main import register_commands
from micro_projects.community.people import actions, queries
from micro_projects.community.people.vault import Vault
from micro_projects.web.transactions import begin_write
from support.ballot import stamp_newest_migration


def lose_key(app, *, is_declared=True, two_step=True) -> None:
    settings = app.extensions["settings"]
    (settings.keys / "people-1.key").unlink()
    if is_declared:
        (settings.common / "people_key_lost").touch()
    app.extensions.update(vault=Vault.at(settings.keys), settings=replace(settings, two_step=two_step))


@pytest.mark.founded
def test_administrator_gets_back_in_with_two_step_verification(
    app, client, clock, settings, environment
) -> None:
    stamp_newest_migration(settings.database_url)
    sign_in(client, "admin")
    secret, _codes = set_up(client, clock)
    lose_key(app)
    client = app.test_client()
    sign_in(client, "admin")
    assert submit_code(client, code_of(secret, clock)).refusal == "wrong_sign_in_code"

    reset = CliRunner().invoke(register_commands(), ["people", "reset", "admin"], env=environment)
    password = reset.stdout.split(",")[-1].strip()
    client = app.test_client()
    client.post("/sign-in", data={"login": "admin", "password": password, "next": ""})
    secret = re.search(r'name="secret"[^>]*value="(\w+)"', client.get("/account/two-step").text)[1]
    client.post(
        "/account/two-step", data={"secret": secret, "code": code_of(secret, clock), "password": password}
    )
    for path in ("/admin/health", "/desk", "/account", "/people/FT-LH"):
        assert client.get(path).status_code == 200


@pytest.mark.founded
@pytest.mark.logs_errors
def test_details_are_not_taken_for_erased_while_the_key_is_only_misplaced(app, client) -> None:
    lose_key(app, is_declared=False, two_step=False)
    sign_in(client, "worker1")
    assert client.get("/c/FT-LH/roll").refusal == "other_key"


@pytest.mark.founded
def test_lost_details_can_be_entered_again_and_the_rest_return_with_the_key(inside) -> None:
    person_id, vault = queries.account("resident01").person_id, queries.vault()
    name = queries.secret(person_id, "name")
    lose_key(inside)
    assert queries.secret(person_id, "name") is None
    with begin_write():
        actions.keep_secret(person_id, "phone", "13900000001")
    assert queries.secret(person_id, "phone") == "13900000001"
    inside.extensions["vault"] = vault
    assert queries.secret(person_id, "name") == name
