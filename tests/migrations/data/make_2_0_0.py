"""How `2.0.0.tar.xz`, `2.0.0-council.tar.xz` and their bundles were made, by the code of release 2.0.0 itself.

    git archive 4cd5ceb | tar -x -C OLD              its packages: OLD/requirements/run.txt
    cd OLD && PYTHONPATH=. python …/tests/migrations/data/make_2_0_0.py EMPTY_FOLDER

The demo has printed forms and their scans, an open ballot box and sealed answers. Its budget is cut, two proposals are
hidden, and a place is corrected after notices have quoted it. It then exports a paper project's evidence.

The council plays `tour --mishaps --on-paper` until August, with marked and withdrawn papers and a note. It then exports
the first batch's evidence.
"""

from __future__ import annotations

import sys
from pathlib import Path

from make_1_3_0 import cut_budget
from make_1_4_0 import BATCH, COUNCIL, create_stage, hide_proposals, pack_release
from make_1_5_0 import SEED, add_note, play_until

from micro_projects.app import create_app
from micro_projects.demo import filling
from micro_projects.demo.simulation.engine import Engine
from micro_projects.demo.simulation.scenario import SPRING
from micro_projects.demo.simulation.tour import create_world
from micro_projects.demo.simulation.world import Mishap
from micro_projects.demo.stage import Stage
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.ops import migrations
from micro_projects.settings import from_environment

HANDRAIL = "FT-LH-2026-001"


def correct_place(stage: Stage) -> None:
    path = f"/corrections/{HANDRAIL}"
    stage.by("worker1").submit(f"{path}/location/1", reason="楼号写错了。", **{"new-location": "六号楼"})
    stage.by("officer").submit(path, "/1", choice="confirm")


def make_demo(home: Path) -> None:
    app = create_app(from_environment({"MICRO_PROJECTS_HOME": str(home), "MICRO_PROJECTS_DEMO": "1"}))
    with app.app_context():
        assert filling.load(app, lambda: migrations.upgrade(db.engine))
    stage = create_stage(app)
    for act in (cut_budget, hide_proposals, correct_place):
        act(stage)
    pack_release(stage, home, "2.0.0", HANDRAIL)


def make_council(home: Path) -> None:
    clock = ManualClock(SPRING)
    app = create_app(from_environment({"MICRO_PROJECTS_HOME": str(home)}), clock)
    with app.app_context():
        migrations.upgrade(db.engine)
    world = create_world(app, clock, SEED, print, on_paper=True)
    note = Mishap("note", f"project.enter_papers {BATCH}-001", add_note)
    world.pending.insert(0, note)
    play_until(Engine(world), 8)
    assert note not in world.pending
    pack_release(create_stage(app), home, "2.0.0-council", f"{COUNCIL}/2025")


if __name__ == "__main__":
    make_demo(Path(sys.argv[1]) / "demo")
    make_council(Path(sys.argv[1]) / "council")
