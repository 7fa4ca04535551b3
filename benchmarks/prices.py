"""Looking up the cost of similar projects among 50,000 past ones while a proposal is typed.

On SQLite; the statements are those of `similar.py`, which measures both databases.
"""

from __future__ import annotations

import random
import time

from conftest import START
from similar import RUNS, application, in_bulk, random_title_and_problem
from sqlalchemy import insert, select

from machine import progress, table
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.db import bulk
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals.similar import rules as similar_rules
from micro_projects.supervision.library import queries, rules
from micro_projects.supervision.library.models import PastProject, PastTerm
from support import rundir
from support.databases import Databases

PAST = 50_000
KINDS = ("works", "goods", "service")


def fill() -> str:
    """Entries without the projects behind them; the community's path."""
    draw = random.Random(1)
    place = db.session.scalars(select(Place).where(Place.level == "community").order_by(Place.id)).first()
    assert place is not None
    where = {"place_id": place.id, "path": place.path}
    db.session.rollback()
    connection = in_bulk(orphans=True)
    for start in range(0, PAST, 2_000):
        subjects = []
        entries = []
        terms = []
        for n in range(start, start + 2_000):
            key = 1_000_000 + n
            (title, wish) = random_title_and_problem(draw, n)
            kind = KINDS[n % 3]
            subjects.append({"id": key, "kind": "project", "code": f"BENCH-{n}", **where})
            entries.append(
                {
                    **where,
                    "project_id": key,
                    "kind": kind,
                    "title": title,
                    "wish": wish,
                    "what": "x",
                    "unit": "张",
                    "quantity": draw.randrange(1, 20) * 1000,
                    "resolved": Money.yuan(30_000),
                    "cost": Money.yuan(draw.randrange(1_000, 30_000)),
                    "started_on": START.date(),
                    "in_use_on": START.date(),
                    "maintainer": "",
                    "solved": True,
                    "asked": True,
                    "lesson": "",
                    "listed_at": START,
                }
            )
            for term in similar_rules.weights(title, wish):
                terms += [(term, term_kind, key) for term_kind in (kind, "")]
        for model, rows in ((SubjectRow, subjects), (PastProject, entries)):
            connection.execute(insert(model), rows)
        bulk.insert_rows(PastTerm, "term kind project_id", terms)
    db.session.commit()
    return str(where["path"])


def time_lookups(path: str) -> tuple[list[float], int]:
    """Milliseconds of each question; how many found something."""
    draw = random.Random(2)
    times = []
    answered = 0
    for run in range(RUNS + 20):
        title, wish = random_title_and_problem(draw, run)
        kind = draw.choice(("", *KINDS))
        db.session.rollback()
        start = time.perf_counter()
        guidance = rules.guidance(queries.find_similar_projects(title, wish, kind, path), wish)
        taken = (time.perf_counter() - start) * 1000
        if run >= 20:  # the first warm the caches
            times.append(taken)
            answered += guidance is not None
    return sorted(times), answered


def main() -> None:
    """Fill, ask, say."""
    folder = rundir.make()
    databases = Databases(folder)
    try:
        progress("filling and searching")
        app = application(databases, folder, "sqlite")
        with app.app_context():
            times, answered = time_lookups(fill())
    finally:
        databases.drop_all()
        rundir.remove(folder)
    figures = [f"{times[int(len(times) * at)]:.1f} ms" for at in (0.5, 0.99)]
    print(
        table(
            ["past projects", "p50", "p99", "found something"],
            [[f"{PAST:,}", *figures, f"{answered} of {RUNS}"]],
        )
    )


if __name__ == "__main__":
    main()
