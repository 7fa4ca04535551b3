"""Pages at 50, 5,000 and 50,000 proposals: SQL statements and CPU. Target: a constant number of statements.

With ``--against FOLDER``: the CPU of every kind of page beside another checkout.
With ``--everyday`` too: `init`, the common pages in rotation, and a community with 500 closed projects.
With ``--taking-part`` instead: a support, a comment, and first views after a restart.
"""

from __future__ import annotations

import argparse
import re
import statistics
import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from everyday import compare_everyday
from flask import Flask, template_rendered
from flask.testing import FlaskClient
from page_comparison import compare
from sqlalchemy import Connection, text
from taking_part import compare_taking_part

from config import from_environment
from machine import Times, format_duration, measure, progress, table
from micro_projects.app import create_app
from micro_projects.db.engine import create_engine
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.proposals.listing.queries import derived
from support import ballot, engines, rundir, speedups, year
from support.databases import Databases
from support.founded import PASSWORD
from support.routes import addresses
from support.statements import record_statements

SIZES = (50, 5_000, 50_000)
RUNS = 50
WARM_UP = 5
CHOICES = 200
READER = "resident01"
STAFF = ("worker1", "finance", "auditor")
CYCLE = "FT-LH-2026"
PAGES = {
    "list": "/c/FT-LH/2026/proposals",
    "proposal": f"/proposals/{CYCLE}-001",
    "cycle": "/c/FT-LH/2026",
    "home": "/",
    "community": "/c/FT-LH",
    "notice D1": f"/notices/{CYCLE}-D1",
    "session": f"/sessions/{CYCLE}-S01",
}
ONCE = {f"ballot with {CHOICES} projects": f"/rounds/{ballot.ROUND}/vote"}
"""Behind the sign-in."""
ENDED = {"project": f"/projects/{CYCLE}-001", "result": f"/rounds/{ballot.ROUND}/result"}
"""On the year that was played to its end."""


def add_proposals(connection: Connection, total: int) -> None:
    """Copies of one proposal, its text and its journal, until its cycle has `total`."""
    asked = text("SELECT id, cycle_id FROM subject WHERE kind = 'proposal' AND code = :code")
    model, cycle = connection.execute(asked, {"code": f"{CYCLE}-001"}).one()
    there = connection.execute(
        text("SELECT count(*) FROM subject WHERE kind = 'proposal' AND cycle_id = :cycle"), {"cycle": cycle}
    ).scalar_one()
    first = connection.execute(text("SELECT max(id) FROM subject")).scalar_one() + 1
    given = {"model": model, "first": first, "many": total - there, "there": there}
    named = {"id": ":first + i", "code": f"printf('{CYCLE}-%05d', :first + i)"}
    _copy(connection, "subject", "id", named, given)
    _copy(connection, "proposal", "id", {"id": ":first + i", "number": ":there + i + 1"}, given)
    _copy(connection, "proposal_version", "proposal_id", {"proposal_id": ":first + i"}, given)
    _copy(connection, "journal", "subject_id", {"id": "NULL", "subject_id": ":first + i"}, given)


def add_ballot_projects(connection: Connection) -> None:
    """Copies of one line of the ballot until it has two hundred."""
    model, there = connection.execute(text("SELECT min(id), count(*) FROM round_project")).one()
    named = {
        "id": "NULL",
        "proposal_id": "NULL",
        "code": f"printf('{CYCLE}-9%04d', i)",
        "place": ":there + i + 1",
    }
    _copy(connection, "round_project", "id", named, {"model": model, "many": CHOICES - there, "there": there})


def _copy(
    connection: Connection, table_name: str, key: str, changed: dict[str, str], given: dict[str, int]
) -> None:
    columns = [column.name for column in db.metadata.tables[table_name].columns]
    values = ", ".join(changed.get(name, f"m.{name}") for name in columns)
    numbers = "WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i + 1 < :many)"
    into = f"INSERT INTO {table_name} ({', '.join(columns)})"
    rows = f"SELECT {values} FROM n, {table_name} m WHERE m.{key} = :model AND :many > 0"  # noqa: S608 - our own names
    connection.execute(text(f"{numbers} {into} {rows}"), given)


def in_bulk(url: str, work: Callable[[Connection], None]) -> None:
    """Rows straight into a throw-away copy: its triggers, which would ask for every step, are dropped first."""
    engine = create_engine(url)
    with engine.connect().execution_options(write=True) as connection:
        names = (
            connection.execute(text("SELECT name FROM sqlite_master WHERE type = 'trigger'")).scalars().all()
        )
        for name in names:
            connection.exec_driver_sql(f'DROP TRIGGER "{name}"')
        work(connection)
        for statement in list_rebuild_statements():
            connection.exec_driver_sql(statement)
        connection.commit()
    engine.dispose()


def list_rebuild_statements() -> Iterator[str]:
    """The statements that derive the lists of proposals, where the triggers slept."""
    for model, query in derived().items():
        yield f"DELETE FROM {model.__tablename__}"  # noqa: S608 - our own names
        yield f"INSERT INTO {model.__tablename__} {query}"


def bare_flask_client(html: str) -> FlaskClient:
    """The floor: Flask rendering the same HTML, with nothing to ask and nobody to recognise."""
    app = Flask("bare")
    page = app.jinja_env.from_string("{% for part in parts %}{{ part|safe }}{% endfor %}")
    parts = html.splitlines(keepends=True)
    app.add_url_rule("/", view_func=lambda: page.render(parts=parts))
    return app.test_client()


def make_template_renderer(app: Flask, client: FlaskClient, path: str) -> Callable[[], object]:
    """The same template filled again from memory: what the page would cost without database and sign-in."""
    seen: list[tuple[object, dict[str, object]]] = []

    def hear(sender: Flask, template: object, context: dict[str, object], **more: object) -> None:
        seen.append((template, context))

    with template_rendered.connected_to(hear, app):
        client.get(path)
    template, context = seen[-1]

    def fill() -> object:
        with app.test_request_context(path):
            return template.render(context)  # type: ignore[attr-defined]

    return fill


def measure_cpu_in_turns(*works: Callable[[], object], runs: int = RUNS) -> list[Times]:
    """CPU of several things, one after the other in each turn."""
    taken: list[list[float]] = [[] for _ in works]
    for turn in range(WARM_UP + runs):
        for work, into in zip(works, taken, strict=True):
            start = time.process_time()
            work()
            if turn >= WARM_UP:
                into.append(time.process_time() - start)
    return [Times(tuple(into), WARM_UP) for into in taken]


def signed_in(app: Flask, login: str) -> FlaskClient:
    """As people do."""
    client = app.test_client()
    token = re.search(r'name="csrf_token"[^>]*value="([^"]+)"', client.get("/sign-in").text)
    assert token is not None
    who = {"login": login, "password": PASSWORD, "next": "", "csrf_token": token[1]}
    assert client.post("/sign-in", data=who).status_code == 303
    return client


def measure_pages(
    app: Flask, pages: dict[str, str], size: int, *, signed_out: bool = True
) -> Iterator[list[object]]:
    """One row per page."""
    with app.app_context():
        engines.share_compiled(db.engine)
    visitor = app.test_client()
    reader = signed_in(app, READER)
    for name, path in pages.items():
        asked = []
        for client in (visitor, reader):
            client.get(path)
            with record_statements() as statements:
                answer = client.get(path)
            asked.append(str(len(statements)) if answer.status_code == 200 else "–")
        client = visitor if signed_out else reader
        answer = client.get(path)
        assert answer.status_code == 200, (path, answer.status_code)
        floor = bare_flask_client(answer.text)
        works = [partial(client.get, path), partial(floor.get, "/")]
        if signed_out:  # a signed-in page's template asks who is reading
            with app.app_context():
                works.append(make_template_renderer(app, client, path))
        ours, flask, *filled = measure_cpu_in_turns(*works)
        yield [
            name,
            f"{size:,}",
            f"{asked[0]} / {asked[1]}",
            ours,
            filled[0] if filled else "–",
            f"{ours.median / filled[0].median:.1f} ×" if filled else "–",
            flask,
            f"{ours.median / flask.median:.1f} ×",
        ]


def application(url: str, home: Path, at: object) -> Flask:
    """The application on a database, its clock standing still."""
    environment = {
        "MICRO_PROJECTS_HOME": str(home),
        "MICRO_PROJECTS_DATABASE_URL": url,
        "MICRO_PROJECTS_BASE_URL": "http://127.0.0.1",
    }
    return create_app(from_environment(environment), ManualClock(at))  # type: ignore[arg-type]


def rows(folder: Path) -> Iterator[list[object]]:
    """Every page at every size; the ballot, the project and the result once."""
    databases = Databases(folder)
    for size in SIZES:
        progress(f"an open vote with {size:,} proposals")
        home = folder / f"open-{size}"
        url = ballot.url(databases, "sqlite", folder, home)
        in_bulk(url, lambda connection, size=size: add_proposals(connection, size))
        yield from measure_pages(application(url, home, ballot.current_time(folder)), PAGES, size)
    home = folder / "open-ballot"
    url = ballot.url(databases, "sqlite", folder, home)
    in_bulk(url, add_ballot_projects)
    yield from measure_pages(application(url, home, ballot.current_time(folder)), ONCE, 8, signed_out=False)
    for size in SIZES:
        progress(f"a finished year with {size:,} proposals")
        home = folder / f"ended-{size}"
        url = year.url(databases, "sqlite", folder, home)
        in_bulk(url, lambda connection, size=size: add_proposals(connection, size))
        yield from measure_pages(application(url, home, year.ended_at(folder)), ENDED, size)


def measure_all_page_kinds(folder: Path) -> str:
    """Each kind of page of the played year, as the first of `STAFF` sees it who may; the dearest by name."""
    progress("every kind of page")
    home = folder / "ended-all"
    app = application(year.url(Databases(folder), "sqlite", folder, home), home, year.ended_at(folder))
    clients = [signed_in(app, login) for login in STAFF]
    taken = {}
    for path in [path for _, path in addresses(app) if path]:
        answers = ((client, client.get(path, buffered=True)) for client in clients)
        client, answer = next((pair for pair in answers if pair[1].status_code == 200), (None, None))
        if client and answer.mimetype == "text/html":
            taken[path] = measure(
                partial(client.get, path), runs=7, warm_up=1, clock=time.process_time
            ).median
    dearest = sorted(taken, key=taken.get, reverse=True)[:5]
    return (
        f"All {len(taken)} kinds of pages, signed in, each the median of 7: half take under "
        f"{format_duration(statistics.median(taken.values()))}. "
        f"The slowest: {', '.join(f'`{path}` {format_duration(taken[path])}' for path in dearest)}."
    )


def main() -> None:
    """Compare with another checkout if one is named; otherwise measure growth."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--against", type=Path, metavar="FOLDER", help="the checkout to compare with")
    parser.add_argument("--runs", type=int, default=7, help="requests per page in a comparison")
    parser.add_argument("--limit", type=int, help="compare only this many URLs")
    parser.add_argument("--everyday", action="store_true", help="compare the figures that have targets")
    parser.add_argument("--taking-part", action="store_true", help="compare posts and first views")
    options = parser.parse_args()
    if (options.everyday or options.taking_part) and not options.against:
        parser.error("--everyday and --taking-part need --against FOLDER")
    if options.taking_part:
        compare_taking_part(options.against.resolve())
    elif options.everyday:
        compare_everyday(options.against.resolve(), options.runs)
    elif options.against:
        compare(options.against.resolve(), options.runs, options.limit)
    else:
        measure_growth()


def measure_growth() -> None:
    """A year played through the pages, then copies of its first proposal in bulk."""
    folder = rundir.make()
    speedups.share_template_bytecode(
        folder / "templates"
    )  # compiling belongs to the warm-up: once for all applications
    try:
        print(
            f"CPU of a request in process, {RUNS} after {WARM_UP}, by turns with the same template filled again from "
            "memory (no database, nobody signed in) and with bare Flask rendering the same HTML from a list of lines "
            "(the floor). Signed out, the ballot signed in.\n"
        )
        heads = ["page", "proposals", "statements out / in", "CPU (least / median / most)"]
        heads += ["filled from memory", "ratio", "bare Flask", "ratio"]
        print(table(heads, rows(folder)))
        print(f"\n{measure_all_page_kinds(folder)}")
    finally:
        rundir.remove(folder)


if __name__ == "__main__":
    main()
