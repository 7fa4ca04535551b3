"""Importing a roll of 20,000, renewing it, then one of 200,000. Target: the lock is held under 2 s.

Then somebody found among 50,000, half typed: statements and CPU.
"""

from __future__ import annotations

import random
import sys
import time
from dataclasses import replace
from datetime import date, timedelta
from typing import Any

from founded import founded_application
from sqlalchemy import event

from machine import format_duration, measure, progress, table
from micro_projects.community.people.roll import import_actions, importer, search
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.server.scheduler import tick
from support.statements import record_statements

BROUGHT = 20_000
MORE = 30_000
MOST = 200_000
COLUMNS = ["roll", "people", "in all", "acts", "longest lock", "median lock"]
SURNAMES = "王李张刘陈杨黄赵吴周徐孙马朱胡郭何高林罗郑梁谢宋唐许韩冯邓曹彭曾萧田董"
GIVEN = "伟芳娜秀英敏静丽强磊军洋勇艳杰娟涛明超兰霞平刚桂梅玉萍红玲志建国华文斌晨雨"
TYPED = ("王伟", "wj", "7224", "1380000", "12栋0045", "王伟 12栋", "99999919690307")


def people(count: int, first: int) -> list[RollLine]:
    """A roll as a community of that size has it: common names, four or so to a household."""
    drawn = random.Random(first)
    lines = []
    for n in range(first, first + count):
        name = drawn.choice(SURNAMES) + "".join(drawn.choices(GIVEN, k=drawn.choice((1, 2, 2))))
        born = date(1940, 1, 1) + timedelta(days=drawn.randrange(24_000))
        number = f"9999{n // 10_000 % 100:02d}{born:%Y%m%d}{n % 10_000:04d}"
        house = f"{n // 400 + 1}栋{n // 4 % 100 + 1:04d}"
        lines.append(RollLine(n, name, f"{number}", f"138{n:08d}", house, None, "35_49", "female"))
    return lines


def next_year(lines: list[RollLine]) -> list[RollLine]:
    """Everybody a year older: one in twenty gone, as many new, some moved, some with another telephone."""
    stay = [line for line in lines if line.line % 20]
    moved = [replace(x, household="9栋0909") if x.line % 33 == 0 else x for x in stay]
    called = [replace(x, phone=f"139{x.line:08d}") if x.line % 17 == 0 else x for x in moved]
    return [*called, *people(len(lines) - len(stay), 900_000)]


def measure_import(place: Any, lines: list[RollLine]) -> tuple[str, int, str, str]:
    """Seconds in all, how many acts, and how long the longest and most of them held the write lock."""
    held: list[float] = []
    began = [0.0]

    def begin(connection: Any) -> None:
        began[0] = time.perf_counter() if connection.get_execution_options().get("write") else 0.0

    def end(session: Any) -> None:
        if began[0]:
            held.append(time.perf_counter() - began[0])

    event.listen(db.engine, "begin", begin)
    event.listen(db.session, "after_commit", end)
    start = time.perf_counter()
    importer.run_import(CLOCK_ACTOR, place, lines, import_actions.renew, leave=True, arrivals=lambda _: False)
    took = time.perf_counter() - start
    event.remove(db.engine, "begin", begin)
    event.remove(db.session, "after_commit", end)
    return (
        format_duration(took),
        len(held),
        format_duration(max(held)),
        format_duration(sorted(held)[len(held) // 2]),
    )


def main() -> None:
    """On SQLite, in the demo's second community."""
    with founded_application() as founded, founded.app.app_context():
        place = place_queries.community("FT-XM")
        rows = []
        first = people(BROUGHT, 1_000)
        for what, lines in (
            ("new", first),
            ("a year later", next_year(first)),
            ("once more", next_year(first)),
        ):
            progress(f"importing: {what}")
            rows.append([what, f"{len(lines):,}", *measure_import(place, lines)])
        print(table(COLUMNS, rows), "\n")
        progress("importing more, then searching")
        measure_import(place, [*next_year(first), *people(MORE, 100_000)])
        start = time.perf_counter()
        ticked = tick(founded.app)
        print(
            f"{ticked} acts of the clock make all of them found half typed: "
            f"{format_duration(time.perf_counter() - start)}\n"
        )
        db.session.rollback()
        found = []
        for typed in TYPED:
            with record_statements() as asked:
                hits = search.search(place.id, typed)
            times = measure(lambda typed=typed: search.search(place.id, typed), clock=time.process_time)
            found.append([typed, len(hits.hits), len(asked), times])
        print(table(["typed", "found", "statements", "CPU"], found), "\n")
        if "--quick" in sys.argv:
            return
        progress(f"importing {MOST:,}")
        large = [replace(x, national_id=f"LARGE{x.line:09d}") for x in people(MOST, 1_000_000)]
        print(
            table(COLUMNS, [["new", f"{MOST:,}", *measure_import(place_queries.community("FT-LH"), large)]])
        )


if __name__ == "__main__":
    main()
