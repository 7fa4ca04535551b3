# ruff: noqa: S608 - every name in a statement comes from our own models
"""A district filled in bulk: one community as it is after its usual acts, then the others as copies of it.

The played year (`tests/support`) gives the community an open vote and years behind it. Its roll is brought, and its
ballots are cast, by the product's own functions; the log is whole and signed, and `doctor` finds nothing.
"""

from __future__ import annotations

import os
import random
import shutil
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from copying import Copier, Copy
from flask import Flask
from pages import application, list_rebuild_statements
from roll import people
from sqlalchemy import select, text

from machine import progress
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll import blind_index, blind_index_rules, import_actions, importer
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.server.scheduler import tick
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds import casting, keys, queries
from micro_projects.voting.rounds.models import Round, RoundVoter
from micro_projects.web.transactions import begin_write
from support import ballot, year
from support.databases import Databases

DATABASE = "district.sqlite3"
COMMUNITY = "FT-LH"
YEAR = 1_000_000
"""Ids of one community's year."""
KEPT = ("role_holding", "contractor", "firm_mark", "payee_account", "paying_account")
"""What the year added to what stands whatever the year."""
AFTERWARDS = "ix_person_secret_kind_blind_index"
"""An index of random values: made at once it takes a tenth of the time."""
STAYS = """
CREATE TEMP TABLE stays (of TEXT, id INTEGER, PRIMARY KEY (of, id)) WITHOUT ROWID;
INSERT INTO stays SELECT 'place', id FROM model.place WHERE path NOT LIKE 'QH/FT/FT-LH/%';
INSERT INTO stays SELECT 'role_holding', h.id FROM model.role_holding h JOIN stays s ON s.id = place_id;
INSERT INTO stays SELECT 'roll_entry', e.id FROM model.roll_entry e JOIN stays s ON of = 'place' AND s.id = place_id;
INSERT INTO stays SELECT 'person', person_id FROM model.role_holding JOIN stays s USING (id) WHERE of = 'role_holding'
UNION SELECT 'person', person_id FROM model.roll_entry JOIN stays s USING (id) WHERE of = 'roll_entry';
"""
"""The district's own places and people, and the neighbours' who are there already."""


@dataclass(frozen=True, slots=True)
class Size:
    """How many communities, and of what size each is."""

    communities: int
    people: int = 15_000
    proposals: int = 200
    ballots: int = 3_000
    years: int = 4
    """Behind the one in which the vote is open; each with its five projects."""


def fill(databases: Databases, folder: Path, home: Path, size: Size) -> Flask:
    """The application over a district of that size, its database and files in `home`."""
    progress("simulating a year through the pages, which takes minutes")
    past = year.url(databases, "sqlite", folder, home).removeprefix("sqlite:///")
    open_ = ballot.url(databases, "sqlite", folder, home).removeprefix("sqlite:///")
    shutil.copyfile(open_, home / DATABASE)
    with without_triggers(home) as connection:
        backdate_roles_and_roll(connection, past)
    app = application(f"sqlite:///{home / DATABASE}", home, ballot.current_time(folder))
    progress("filling the first community")
    with app_session(app):
        import_roll(size)
        while tick(app):
            pass
    with without_triggers(home) as connection:
        enfranchise(connection)
        propose(connection, size)
    with app_session(app):
        vote(size)
        search_terms = collect_search_terms()
    with app.app_context(), without_triggers(home) as connection:
        add_past_years(connection, past, size)
        copy_communities(connection, home, size, search_terms)
        link_copied_files(connection, home)
    progress("running the scheduler and signing the log")
    with app_session(app):
        for copy in {round_.code for round_ in queries.in_states("open")} - {ballot.ROUND}:
            shutil.copy(keys.path(ballot.ROUND), keys.path(copy))
        while tick(app):
            pass
        sign_due(app)
    return app


@contextmanager
def app_session(app: Flask) -> Iterator[None]:
    """In the application; afterwards nobody is connected to its database."""
    with app.app_context():
        try:
            yield
        finally:
            db.session.remove()
            db.engine.dispose()


@contextmanager
def without_triggers(home: Path) -> Iterator[sqlite3.Connection]:
    """The district's file with its triggers asleep: they would ask for every step. Nobody else is connected."""
    with closing(sqlite3.connect(home / DATABASE)) as connection:
        for pragma in ("journal_mode=OFF", "synchronous=OFF", "cache_size=-500000", "temp_store=MEMORY"):
            connection.execute(f"PRAGMA {pragma}")
        dropped = connection.execute(
            "SELECT type, name, sql FROM sqlite_master WHERE type = 'trigger' OR name = ?", (AFTERWARDS,)
        ).fetchall()
        for kind, name, _ in dropped:
            connection.execute(f'DROP {kind} "{name}"')
        yield connection
        for statement in (*list_rebuild_statements(), *(create_sql for _, _, create_sql in dropped)):
            connection.execute(statement)
        connection.commit()


def backdate_roles_and_roll(connection: sqlite3.Connection, past: Path) -> None:
    """People have held their offices, and stood on the roll, since before the first of the years."""
    connection.execute("ATTACH ? AS past", (str(past),))
    for table in KEPT:
        connection.execute(f"INSERT OR IGNORE INTO {table} SELECT * FROM past.{table}")
    journal = [name for _, name, *_ in connection.execute("PRAGMA table_info(journal)") if name != "id"]
    connection.execute(
        f"INSERT INTO journal ({', '.join(journal)}) SELECT {', '.join(journal)} FROM past.journal "
        "WHERE subject_kind = 'payee_account' ORDER BY id"
    )
    connection.execute("UPDATE role_holding SET from_on = '2015-01-01'")
    connection.execute("UPDATE roll_entry SET added_at = '2015' || substr(added_at, 5)")


def import_roll(size: Size) -> None:
    """Everybody else, as a file brings them."""
    place = place_queries.community(COMMUNITY)
    lines = people(size.people, 1_000)
    importer.run_import(
        CLOCK_ACTOR, place, lines, import_actions.renew, leave=False, arrivals=lambda _: False
    )
    db.session.remove()


def enfranchise(connection: sqlite3.Connection) -> None:
    """The roll of the open vote is the whole roll."""
    connection.execute(
        "INSERT OR IGNORE INTO round_voter (round_id, entry_id) SELECT r.id, e.id FROM round r, roll_entry e "
        "JOIN place p ON p.id = e.place_id WHERE p.code = ? AND e.removed_at IS NULL",
        (COMMUNITY,),
    )
    connection.execute("UPDATE round SET roll_size = (SELECT count(*) FROM round_voter)")


def propose(connection: sqlite3.Connection, size: Size) -> None:
    """More proposals that found too few to second them, like the one there is."""
    model, there = connection.execute(
        "SELECT MIN(id) FILTER (WHERE state = 'not_seconded'), count(*) FROM proposal"
    ).fetchone()
    first = connection.execute("SELECT MAX(id) FROM subject").fetchone()[0] + 1
    for n in range(size.proposals - there * (1 + size.years)):
        key = first + n
        number = there + n + 1
        code = f"{COMMUNITY}-2026-{number:03d}"
        for table, column, other in (
            ("subject", "id", {"code": code}),
            ("proposal", "id", {"number": number}),
            ("proposal_version", "proposal_id", {}),
            ("second", "proposal_id", {"id": None}),
            ("similar_term", "proposal_id", {}),
            ("journal", "about_id", {"id": None, "subject_id": key}),
        ):
            duplicate_rows(connection, table, column, model, {column: key, **other})


def duplicate_rows(
    connection: sqlite3.Connection, table: str, column: str, of: int, other: dict[str, Any]
) -> None:
    """The rows of one thing once more, with other values in some columns."""
    names = [name for _, name, *_ in connection.execute(f"PRAGMA table_info({table})")]
    values = [f":{name}" if name in other else f'"{name}"' for name in names]
    connection.execute(
        f"INSERT INTO {table} SELECT {', '.join(values)} FROM {table} WHERE {column} = :of ORDER BY 1",
        {**other, "of": of},
    )


def vote(size: Size) -> None:
    """Ballots as the web casts them, each with its line in the journal."""
    round_ = db.session.scalars(select(Round).where(Round.state == "open")).one()
    on_it = list(queries.terms(round_).costs)
    voters = db.session.scalars(select(RoundVoter.entry_id).where(RoundVoter.round_id == round_.id)).all()
    drawn = random.Random(1)
    with begin_write() as now:
        for entry in drawn.sample(voters, size.ballots):
            chosen = Ballot(tuple(drawn.sample(on_it, drawn.randint(1, round_.most))))
            casting.put_ballot(round_, entry, "web", chosen, "", now)
    journalled = (
        "INSERT INTO journal (at, person_id, act, subject_kind, subject_id, about_id, facts) SELECT :at, e.person_id, "
        "'ballot.cast', 'round', m.round_id, m.round_id, '{}' FROM roll_mark m JOIN roll_entry e ON e.id = m.entry_id"
    )
    with begin_write() as now:
        db.session.execute(text(journalled), {"at": f"{now:%Y-%m-%d %H:%M:%S.%f}"})


def collect_search_terms() -> dict[int, str]:
    """Every clue by which somebody on the community's roll is found half typed, by its mark there."""
    place = place_queries.community(COMMUNITY)
    found = {}
    entries = db.session.scalars(select(RollEntry).where(RollEntry.place_id == place.id)).all()
    for some in (entries[start : start + 500] for start in range(0, len(entries), 500)):
        secrets = blind_index.decrypt_search_fields([entry.person_id for entry in some])
        for entry in some:
            for clue in blind_index_rules.clues(
                blind_index.build_searchable_details(entry, secrets[entry.person_id])
            ):
                found[blind_index.mark(place.id, clue)] = clue
    return found


def add_past_years(connection: sqlite3.Connection, past: str, size: Size) -> None:
    """The years behind the community, each like the one that was played to its end."""
    connection.execute("ATTACH ? AS past", (past,))
    copier = Copier(connection)
    for ago in range(1, size.years + 1):
        that = 2026 - ago
        replacements = {
            "2025-": f"{that - 1}-",
            "2026-": f"{that}-",
            f"{COMMUNITY}-2026": f"{COMMUNITY}-{that}",
            f"{COMMUNITY}/2026": f"{COMMUNITY}/{that}",
            f"{COMMUNITY}-V": f"{COMMUNITY}-V{ago}",
            '"year":2026': f'"year":{that}',
        }
        copier.copy(Copy("past", ago, ago * YEAR, replacements, years=ago))
    connection.execute("UPDATE payee_account SET pledge_id = pledge_id + ?", (YEAR,))
    # Nobody is asked once more, a year after: each such lot would list the whole roll.
    connection.execute("UPDATE project SET in_use_on = NULL WHERE id > ?", (2 * YEAR,))
    connection.commit()


def copy_communities(connection: sqlite3.Connection, home: Path, size: Size, words: dict[int, str]) -> None:
    """The other communities, each like the first, people included."""
    model = home / "model.sqlite3"
    connection.execute("VACUUM INTO ?", (str(model),))
    connection.execute("ATTACH ? AS model", (str(model),))
    connection.executescript(STAYS)
    copier = Copier(connection)
    for number in range(1, size.communities):
        if number % 10 == 0:
            progress(f"copying community {number} of {size.communities}")
        more = number * YEAR * (size.years + 1)
        code = f"FT-{number:02d}"
        copier.copy(Copy("model", number, more, {COMMUNITY: code}))
        connection.execute("UPDATE place SET name = ? WHERE code = ?", (f"{number}号社区", code))
        copy_blind_index(connection, more, words)
        connection.commit()
    connection.execute("DETACH model")
    model.unlink()


def copy_blind_index(connection: sqlite3.Connection, more: int, words: dict[int, str]) -> None:
    """Keyed by the community, each clue has another mark in each."""
    (first,) = connection.execute("SELECT id FROM model.place WHERE code = ?", (COMMUNITY,)).fetchone()
    connection.execute("CREATE TEMP TABLE marked (old INTEGER PRIMARY KEY, new INTEGER)")
    marks = ((old, blind_index.mark(first + more, clue)) for old, clue in sorted(words.items()))
    connection.executemany("INSERT INTO marked VALUES (?, ?)", marks)
    connection.execute(
        "INSERT INTO roll_clue (place_id, mark, entry_id) SELECT place_id + :more, new, entry_id + :more "
        "FROM model.roll_clue JOIN marked ON old = mark WHERE place_id = :first ORDER BY new",
        {"more": more, "first": first},
    )
    connection.execute("DROP TABLE marked")


def link_copied_files(connection: sqlite3.Connection, home: Path) -> None:
    """Each copy's photos and documents: other names of the same bytes."""
    known = {path.name[8:]: path for path in (home / "files").glob("*/*")}
    for (token,) in connection.execute("SELECT token FROM file"):
        kept = home / "files" / token[:2] / token
        if not kept.exists():
            kept.mkdir(parents=True)
            for path in known[token[8:]].iterdir():
                os.link(path, kept / path.name)
