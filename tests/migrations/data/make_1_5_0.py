"""How `1.5.0-council.tar.xz` and its bundle were made, by the code of release 1.5.0 itself.

    git archive acef83d | tar -x -C OLD              its packages: OLD/requirements/run.txt
    cd OLD && PYTHONPATH=. python …/tests/migrations/data/make_1_5_0.py EMPTY_FOLDER

The council has shared phones and paper suppliers, and types late. It plays `tour --mishaps --on-paper` until August,
with checked residents' votes, a withdrawn award, an objection by phone, a note, a corrected place, a disputed flat and
a payment despite a lead. A supplier is suspended and the suspension lifted. It then exports the first batch's evidence.
"""

from __future__ import annotations

import sys
from datetime import timedelta
from pathlib import Path

from make_1_4_0 import BATCH, COUNCIL, create_stage, pack_release

from micro_projects.app import create_app
from micro_projects.demo.simulation import routines
from micro_projects.demo.simulation.engine import Engine
from micro_projects.demo.simulation.player import Player, Task
from micro_projects.demo.simulation.project_mishaps import fail_acceptance
from micro_projects.demo.simulation.scenario import SPRING
from micro_projects.demo.simulation.tour import create_world
from micro_projects.demo.simulation.world import Mishap, World
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.ops import migrations
from micro_projects.settings import from_environment

SEED = 1
STEPS = f"{BATCH}-003"
MEALS = f"{BATCH}B2-001"


def submit(world: World, login: str, path: str, action: str = "", **answers: str) -> None:
    player = world.get_player(login)
    player.submit(player.open(path), action, answers)


def object_by_phone(world: World, player: Player, task: Task) -> str:
    caller = {"name": "王阿姨", "phone": "13900001234", "affected": "我住在八栋。"}
    submit(world, "worker", f"/notices/{task.code}/enter", channel="phone", **caller)
    return "a neighbour objects by phone"


def withdraw_award(world: World, player: Player, task: Task) -> str:
    submit(world, "officer", f"/projects/{task.code}/withdrawal", reason="对方要求重新报价。")
    submit(world, "finance", f"/projects/{task.code}/withdrawal/decide", confirmed="yes")
    return "an award is withdrawn"


def buy_cigarettes(world: World, player: Player, task: Task) -> str:
    routines.take_task(world, player, task, {"(lines|receipts)-0-title": "香烟"})
    return "a receipt raises a high lead"


def rectify_earlier(world: World, player: Player, task: Task) -> str:
    world.opinions[task.step, task.code] = {"done_on": world.format_day(1)}
    world.delays[task.step, task.code] = world.now + timedelta(days=3)
    return "a rectification is typed late"


def correct_place(world: World, player: Player, task: Task) -> str:
    submit(world, "worker", f"/corrections/{STEPS}/location/1", **{"new-location": "八栋门前"})
    return "a place is corrected"


def add_note(world: World, player: Player, task: Task) -> str:
    submit(world, "worker", f"/corrections/{task.code}/note/1", **{"new-note": "工具箱现放在门卫室。"})
    return "a note is added"


def dispute_flat(world: World, player: Player, task: Task) -> str:
    submit(world, "resident04", "/roll", "/roll/dispute")
    return "a resident disputes the adults at her flat"


def play_until(engine: Engine, month: int) -> None:
    while engine.world.now.month < month:
        assert engine.play_turn()
        assert not engine.world.refusals, engine.world.refusals


def make_council(home: Path) -> None:
    clock = ManualClock(SPRING)
    app = create_app(from_environment({"MICRO_PROJECTS_HOME": str(home)}), clock)
    with app.app_context():
        migrations.upgrade(db.engine)
    world = create_world(app, clock, SEED, print, on_paper=True)
    extras = [
        Mishap("disputed_flat", "proposal.screen", dispute_flat),
        Mishap("phone_objection", "notice.post .*-E1", object_by_phone),
        Mishap("withdrawn_award", f"project.contract {MEALS}", withdraw_award),
        Mishap("high_lead", f"project.purchase {BATCH}-002", buy_cigarettes),
        Mishap("failed_acceptance", f"project.cosign {STEPS}", fail_acceptance),
        Mishap("late_rectification", "project.rectify", rectify_earlier),
        Mishap("wrong_place", f"project.contract {STEPS}", correct_place),
        Mishap("note", f"project.settle {BATCH}-001", add_note),
    ]
    world.pending[:0] = extras
    world.opinions["project.contract", STEPS] = {"repair_days": "15"}
    world.delays["suspension.decide", ""] = world.now + timedelta(
        days=365
    )  # a ban would stop the second contract
    engine = Engine(world)
    play_until(engine, 8)
    assert not [mishap.name for mishap in extras if mishap in world.pending]
    stage = create_stage(app)
    stage.by("officer").submit(
        f"/projects/{STEPS}/hearings/1/decide", outcome="suspend", reason="多次催促才来维修。"
    )
    stage.pass_days(14)
    stage.by("district").submit(
        f"/notices/{STEPS}-E7/suspension", outcome="clear", reason="经核实已按期修复。"
    )
    pack_release(stage, home, "1.5.0-council", f"{COUNCIL}/2025")


if __name__ == "__main__":
    make_council(Path(sys.argv[1]))
