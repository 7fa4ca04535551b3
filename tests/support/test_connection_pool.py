"""A reused connection leaks nothing from the previous test."""

import sqlite3
import subprocess
import sys

import pytest

from micro_projects.db.engine import create_engine

NAMES = "SELECT public_name FROM person"


def connect_and_read(url: str, many: int = 1) -> tuple[list[object], list[list[str]]]:
    """So many connections at once: which they were, and whom each of them read."""
    engine = create_engine(url)
    every = [engine.connect() for _ in range(many)]
    read = [list(connection.exec_driver_sql(NAMES).scalars()) for connection in every]
    own = [connection.connection.driver_connection for connection in every]
    for connection in every:
        connection.close()
    engine.dispose()
    return own, read


def execute_on_connection(url: str, *statements: str) -> object:
    engine = create_engine(url)
    with engine.connect() as connection:
        own = connection.connection.driver_connection
        for statement in statements:
            own.execute(statement)
    engine.dispose()
    return own


@pytest.mark.founded
def test_reused_connections_read_the_restored_database(databases, database_url) -> None:
    founded = databases.keep(database_url)
    url = databases.fresh("sqlite")
    empty = databases.keep(url)
    connect_and_read(
        url, 3
    )  # those that an earlier test left may have read another version of the tables, and end
    first, read = connect_and_read(url, 3)
    assert read == [[]] * 3
    databases.bring_back(url, founded)
    again, read = connect_and_read(url, 3)
    assert set(again) == set(first)
    assert read == connect_and_read(database_url)[1] * 3 != [[]] * 3
    databases.bring_back(url, empty)
    assert connect_and_read(url, 3)[1] == [[]] * 3


@pytest.mark.parametrize("change", ["PRAGMA foreign_keys = OFF", "DROP TRIGGER journal_no_delete"])
def test_connection_modified_by_a_test_is_not_reused(databases, change: str) -> None:
    url = databases.fresh("sqlite")
    changed = execute_on_connection(url, change)
    assert connect_and_read(url)[0] != [changed]
    with pytest.raises(sqlite3.ProgrammingError, match="closed"):
        changed.execute(NAMES)


@pytest.mark.founded
def test_reused_connection_sees_writes_of_another_process(database_url) -> None:
    connect_and_read(database_url)
    rename = "import sqlite3, sys; sqlite3.connect(sys.argv[1], isolation_level=None).execute(sys.argv[2])"
    file = database_url.removeprefix("sqlite:///")
    subprocess.run([sys.executable, "-c", rename, file, "UPDATE person SET public_name = '某'"], check=True)
    assert set(connect_and_read(database_url)[1][0]) == {"某"}
