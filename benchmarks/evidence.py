"""An evidence bundle for a cycle of 10,000 entries: time, size and memory."""

from __future__ import annotations

import resource
import sys
import time
from datetime import datetime, timedelta

from flask import Flask
from founded import Founded, founded_application

from machine import format_duration, progress, table
from micro_projects.cycles import actions as cycle_actions
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.founding import again
from micro_projects.disclosure.facts import redactable_parts
from micro_projects.disclosure.log import writer
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.verification.evidence import bundle, queries
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write

START = datetime.fromisoformat("2026-03-02T09:00+08:00")
SIZE = int(sys.argv[1]) if len(sys.argv) > 1 else 10_000
AT_ONCE = 500
COMMENT = "路灯晚上不亮，老人出门看不清台阶，希望能在今年冬天以前换好。" * 4


def main() -> None:
    """Fill a cycle, then make its bundle as the page does."""
    with founded_application(ManualClock(START)) as founded:
        measure_bundle(founded)


def measure_bundle(founded: Founded) -> None:
    """All figures, as a table."""
    app = founded.app
    with app.app_context():
        progress("filling the log")
        fill(app, SIZE)
        sign_due(app)
        db.session.rollback()
        progress("building the bundle")
        about = queries.scope("FT-LH/2026")
        heads = queries.heads(about)
        began = time.perf_counter()
        first = 0.0
        size = 0
        longest = before = 0.0
        for piece in bundle.stream(about, heads):
            now = time.perf_counter() - began
            first = first or now
            longest = max(longest, now - before)
            before = now
            size += len(piece)
        total = time.perf_counter() - began
    memory = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024
    rows: list[list[object]] = [
        [f"bundle of {SIZE:,} entries, whole", format_duration(total)],
        ["until its first byte", format_duration(first)],
        ["longest pause between two pieces", format_duration(longest)],
        ["size", f"{size / 1e6:.1f} MB"],
        ["memory of the process at most, filling included", f"{memory:.0f} MB"],
    ]
    print(table(["what", "measured"], rows))


def fill(app: Flask, size: int) -> None:
    """A cycle with `size` opinions disclosed, each with own words as a part of its own."""
    cycle = _cycle(app)
    for start in range(0, size, AT_ONCE):
        with begin_write() as now:
            for _n in range(start, min(start + AT_ONCE, size)):
                writer.disclose(
                    "deliberation.agenda_opinion",
                    build_message("对%(year)d年周期的议题提出意见。", year=2026),
                    place_id=cycle.place_id,
                    path=cycle.path,
                    at=now,
                    ref=cycle.ref,
                    code=cycle.code,
                    facts={
                        "cycle": cycle.code,
                        "silent": False,
                        "text": redactable_parts.mark_user_text(COMMENT),
                    },
                )


def _cycle(app: Flask) -> Cycle:
    known = again()
    clock = app.extensions["clock"]
    start = clock.now() + timedelta(days=20)
    dates = {
        "proposing": (start, start + timedelta(days=20)),
        "deliberating": (start + timedelta(days=40), None),
        "voting": (start + timedelta(days=60), None),
        "executing": (start + timedelta(days=80), None),
    }
    by = known.actor("moderator", clock.now())
    with begin_write() as now:
        cycle = cycle_actions.plan(by, known.place(), 2026, Ruleset(), dates, now)
    with begin_write() as now:
        cycle_actions.apply_council_decision(cycle.id, True, by, now)
    with begin_write() as now:
        cycle_actions.open_cycle(known.actor("officer", now), cycle, now)
    return cycle


if __name__ == "__main__":
    main()
