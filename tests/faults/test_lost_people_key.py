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
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write
from support.ballot import stamp_newest_migration
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.logs_errors]


def lose_key(app) -> None:
    settings = app.extensions["settings"]
    (settings.keys / "people-1.key").unlink()
    app.extensions.update(vault=Vault.at(settings.keys), settings=replace(settings, two_step=True))


def test_administrator_gets_back_in_with_two_step_verification(
    app, client, clock, settings, environment
) -> None:
    stamp_newest_migration(settings.database_url)
    sign_in(client, "admin")
    secret, _codes = set_up(client, clock)
    lose_key(app)
    (settings.common / "people_key_lost").touch()
    client = app.test_client()
    sign_in(client, "admin")
    assert submit_code(client, code_of(secret, clock)).refusal == "other_key"

    reset = CliRunner().invoke(register_commands(), ["people", "reset", "admin"], env=environment)
    password = reset.stdout.split(",")[-1].strip()
    client = app.test_client()
    client.post("/sign-in", data={"login": "admin", "password": password, "next": ""})
    secret = re.search(r'name="secret"[^>]*value="(\w+)"', client.get("/account/two-step").text)[1]
    client.post(
        "/account/two-step", data={"secret": secret, "code": code_of(secret, clock), "password": password}
    )
    for path in ("/admin/health", "/desk", "/account"):
        assert client.get(path).status_code == 200


def test_reset_destroys_nothing_while_the_key_is_only_misplaced(inside) -> None:
    account = queries.account("admin")
    wrapped = queries.key_of(account.person_id)
    lose_key(inside)
    with begin_write() as now:
        actions.force_password_reset(
            CLOCK_ACTOR, place_queries.district(), account, actions.hash_password(PASSWORD), now
        )
    db.session.rollback()
    assert queries.key_of(account.person_id) == wrapped
