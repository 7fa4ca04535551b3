"""Server, database and role settings do not change behaviour; unusable ones are reported at startup."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from pathlib import Path

import pytest
from click.testing import CliRunner
from flask import Flask
from psycopg import sql
from sqlalchemy import make_url, select, text

from builders.bank import Bank
from builders.projects import Works
from config import Settings
from micro_projects.app import create_app
from micro_projects.cli.main import cli
from micro_projects.community.places.models import Place
from micro_projects.execution.money.bank.models import OrderedPayment
from micro_projects.execution.money.bank.orders import actions as order_actions
from micro_projects.execution.money.bank.rules import payment_code
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.money import Money
from micro_projects.ops import backup, doctor, migrations
from micro_projects.web.transactions import begin_write
from support import ballot, founded, postgres
from support.client import Client
from support.concurrency import outcome_codes, run_concurrently
from support.databases import Databases

pytestmark = pytest.mark.postgres

UNUSUAL_SETTINGS = {
    "default_transaction_isolation": "repeatable read",
    "default_transaction_read_only": "on",
    "search_path": "nowhere",
    "timezone": "America/New_York",
    "datestyle": "German",
    "intervalstyle": "sql_standard",
    "client_encoding": "LATIN1",
    "extra_float_digits": "-10",
    "standard_conforming_strings": "off",
    "synchronous_commit": "off",
    "lock_timeout": "1ms",
}
RunAdminSql = Callable[..., None]


@pytest.fixture
def say(run_folder: Path) -> RunAdminSql:
    """Tell the run's server something as its administrator; names take the places of ``{}``."""

    def execute(statement: str, *names: str, database: str = "postgres") -> None:
        with postgres.connect(postgres.start(run_folder), database) as connection:
            connection.execute(sql.SQL(statement).format(*map(sql.Identifier, names)))

    return execute


class TestOddSettings:
    """A database whose administrator had other programs in mind."""

    @pytest.fixture
    def database_url(
        self, databases: Databases, run_folder: Path, home: Path, way: Path, say: RunAdminSql
    ) -> str:
        """A founded district in it."""
        url = databases.fresh("postgres", "founded", partial(founded.fill, run_folder))
        founded.copy_keys(run_folder, url, home)
        name = str(make_url(url).database)
        for setting, value in UNUSUAL_SETTINGS.items():
            say(f"ALTER DATABASE {{}} SET {setting} = '{value}'", name)
        port = way.name.rpartition(".")[2]
        return f"postgresql+psycopg://tests@/{name}?host={way.parent}&port={port}"

    def test_nobody_spends_the_same_money(self, works: Works, tmp_path: Path, client: Client) -> None:
        bank = Bank(works.app, works.clock, works.founded, works.cycle_id)
        bank.paid_advance()
        finance, place, code = bank.as_("finance"), bank.place, payment_code(bank.code, 1)
        backup.back_up(
            works.app, tmp_path
        )  # its own program leaves settings behind on a connection that is shared

        def order() -> None:
            with begin_write() as now:
                order_actions.make_order(finance, place, [code], now)

        assert sorted(outcome_codes(run_concurrently(bank.app, [order] * 4))) == [
            "done",
            *["not_to_order"] * 3,
        ]
        assert [payment.amount for payment in db.session.query(OrderedPayment)] == [Money.yuan(4_000)]
        assert db.session.scalar(text("SHOW synchronous_commit")) == "on"
        assert db.session.scalar(text("SHOW jit")) == "off"
        assert client.get("/c/FT-LH").status_code == 200

        def read() -> list[str]:
            """What is asked often is prepared on the server, if anybody lets it."""
            for _ in range(8):
                found = db.session.scalars(select(Place.code).order_by(Place.id)).all()
                db.session.commit()
            return list(found)

        first, *others = run_concurrently(bank.app, [read] * 4)
        assert others == [first] * 3

    def test_statements_are_prepared_unless_a_pooler_is_in_between(
        self, inside: Flask, request: pytest.FixtureRequest
    ) -> None:
        for _ in range(10):
            db.session.scalar(select(Place.code).limit(1))
        prepared_count = db.session.scalar(
            text("SELECT count(*) FROM pg_prepared_statements WHERE statement LIKE '%place%'")
        )
        assert (prepared_count > 0) is ("directly" in request.node.name)

    def test_a_connection_that_the_server_ended_just_now_is_not_used(
        self, inside: Flask, say: RunAdminSql
    ) -> None:
        assert db.session.scalar(select(Place.code).order_by(Place.id).limit(1)) == "QH"
        pid = db.session.scalar(text("SELECT pg_backend_pid()"))
        db.session.rollback()
        say(f"SELECT pg_terminate_backend({pid}, 10000)")
        assert db.session.scalar(select(Place.code).order_by(Place.id).limit(1)) == "QH"


@pytest.fixture
def district(run_folder: Path, say: RunAdminSql, databases: Databases) -> Iterator[str]:
    """The URL of an empty database that belongs to a role without any privilege of its own, called like it."""
    url = make_url(databases.bare("postgres"))
    name = str(url.database)
    say("CREATE ROLE {} LOGIN", name)
    say("ALTER DATABASE {} OWNER TO {}", name, name)
    yield url.set(username=name).render_as_string(hide_password=False)
    say("DROP DATABASE {} WITH (FORCE)", name)
    say("DROP ROLE {}", name)


@pytest.mark.founded
def test_backup_can_be_restored_under_another_database_role(
    inside: Flask, settings: Settings, clock: ManualClock, district: str, tmp_path: Path, say: RunAdminSql
) -> None:
    db.session.remove()
    ballot.stamp_newest_migration(settings.database_url)
    backup.back_up(inside, tmp_path / "copy")
    elsewhere = create_app(
        replace(settings, database_url=district, storage_url=str(tmp_path / "files")), clock
    )
    role = str(make_url(district).username)
    say("ALTER ROLE {} SET default_transaction_read_only = on", role)
    with elsewhere.app_context():
        backup.restore(elsewhere, tmp_path / "copy")
        assert [str(finding) for finding in doctor.examine(elsewhere)] == []
        with db.engine.connect() as connection:
            owners = connection.execute(
                text("SELECT DISTINCT tableowner FROM pg_tables WHERE schemaname = 'public'")
            )
            assert owners.scalars().all() == [role]
        db.session.remove()
        migrations.clear(db.engine)  # as after a back-up whose log is not whole
        assert migrations.is_empty(db.engine)
        db.engine.dispose()


UNFIT = {
    "encoded in LATIN1": "CREATE DATABASE {} TEMPLATE template0 ENCODING 'LATIN1' LOCALE 'C'",
    "session_replication_role is replica": "ALTER DATABASE {} SET session_replication_role = 'replica'",
    "tables belong to the role tests": "CREATE TABLE place (id int)",
}


@pytest.mark.parametrize("why", UNFIT)
def test_init_rejects_unsuitable_database_with_one_line_error(
    why: str, district: str, environment: dict[str, str], say: RunAdminSql, run_folder: Path
) -> None:
    name = str(make_url(district).database)
    if "TEMPLATE" in UNFIT[why]:
        say("DROP DATABASE {}", name)
    say(UNFIT[why], name, database=name if "TABLE" in UNFIT[why] else "postgres")
    given = environment | {"MICRO_PROJECTS_DATABASE_URL": district}
    stopped = CliRunner().invoke(cli, ["init"], env=given)
    assert stopped.exit_code == 2, stopped.output
    assert why in stopped.output
    assert len(stopped.output.splitlines()) == 1


def test_serve_reports_owner_of_unreadable_tables(
    district: str, environment: dict[str, str], say: RunAdminSql
) -> None:
    for table in ("place (id int)", "person_key (person_id int, wrapped bytea)"):
        say(f"CREATE TABLE {table}", database=str(make_url(district).database))
    stopped = CliRunner().invoke(cli, ["serve"], env=environment | {"MICRO_PROJECTS_DATABASE_URL": district})
    assert (stopped.exit_code, "REASSIGN OWNED BY tests" in stopped.output) == (2, True), stopped.exception


@pytest.mark.parametrize("command", ["init", "doctor", "tick"])
def test_unreachable_database_gives_one_line_cli_error(
    command: str, environment: dict[str, str], home: Path
) -> None:
    nowhere = environment | {
        "MICRO_PROJECTS_DATABASE_URL": f"postgresql+psycopg://tests@/district?host={home}"
    }
    stopped = CliRunner().invoke(cli, [command], env=nowhere)
    assert stopped.exit_code == 1
    assert len(stopped.output.splitlines()) == 1
    assert "No such file or directory" in stopped.output


@pytest.mark.founded
def test_backup_and_restore_skip_standby_listed_first_in_url(
    environment: dict[str, str], databases: Databases, cluster: Path, tmp_path: Path
) -> None:
    ballot.stamp_newest_migration(environment["MICRO_PROJECTS_DATABASE_URL"])
    behind = postgres.standby(cluster)
    for command, url in (
        ("backup", environment["MICRO_PROJECTS_DATABASE_URL"]),
        ("restore", databases.bare("postgres")),
    ):
        both = {"MICRO_PROJECTS_DATABASE_URL": url.replace("?host=", f"?host={behind}:5432&host=") + ":5432"}
        done = CliRunner().invoke(cli, [command, str(tmp_path / "copy")], env=environment | both)
        assert done.exit_code == 0, done.output
