"""Mishaps that are recorded as departures from a meeting's plan."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta
from itertools import product

from micro_projects.demo.simulation.answers import format_minute
from micro_projects.demo.simulation.installation import CANDIDATE
from micro_projects.demo.simulation.player import Player, Task, require_form
from micro_projects.demo.simulation.routines import list_when_taken, take_task
from micro_projects.demo.simulation.world import Mishap, World
from micro_projects.web.formatting import ZONE


def move_meeting(world: World, player: Player, task: Task) -> str | None:
    """Meet ten minutes early or two days late, and say so in the paper record."""
    fields = require_form(player.open(task.url), "/paper").fields
    if "departure_reason" not in fields:
        return None
    is_early = world.rng.random() < 0.5 or CANDIDATE in world.players  # a by-election changes the members
    announced_at = datetime.fromisoformat(fields["started_at"].values[0]).replace(tzinfo=ZONE)
    started_at = announced_at + (timedelta(minutes=-10) if is_early else timedelta(days=2))
    ended_at = started_at + timedelta(hours=1)
    world.delays[task.step, task.code] = ended_at
    world.opinions[task.step, task.code] = {
        "started_at": format_minute(started_at),
        "ended_at": format_minute(ended_at),
        "departure_reason": "活动室另有安排。",
        "absent_told": "y",
    }
    description = f"{task.code} is held {'ten minutes early' if is_early else 'two days late'}"
    return list_when_taken(world, f"session.confirm_record {task.code}$", "moved_meeting", description)


def open_early(world: World, player: Player, task: Task) -> str:
    """Call a meeting to which everybody will come ten minutes early."""
    take_task(world, player, task)
    for meeting in player.list_tasks():
        if meeting.step == "session.hold" and meeting.time:
            world.delays[meeting.step, meeting.code] = meeting.time - timedelta(minutes=10)
    world.pending.insert(0, Mishap("early_opening", "session.hold", _chair_early))
    return ""


def _chair_early(world: World, player: Player, task: Task) -> str | None:
    """Open a meeting in the console before its time, and carry every motion there."""
    is_early = task.time and timedelta(0) < task.time - world.now <= timedelta(minutes=10)
    if not (is_early and all(map(world.is_present, world.installation.members))):
        return None
    page = player.open_result(player.submit(player.open(task.url), "/begin"))
    page = player.open_result(player.submit(page, "/attendance", {"channel": "others"}))
    page = player.open_result(player.submit(page, "/open", {"reason": "成员已经到齐。"}))
    while pattern := next(filter(page.find_form, ("/declare", "/call", r"/items/\d+/open")), None):
        if pattern == "/declare":
            all_in_favour = next(form for form in page.forms if "listed" in form.fields)
            player.send(all_in_favour, {"choice": "others"})
        page = player.open_result(player.submit(page, pattern))
    player.submit(page, "/close")
    return f"{task.code} is opened ten minutes early in the console"


def forget_record(world: World, player: Player, task: Task) -> str:
    """Let a meeting's record lapse, and enter it when asked to call the meeting again."""
    members = world.installation.members

    def record_late(world: World, player: Player, _convening: Task) -> str | None:
        if CANDIDATE in world.players or world.installation.members != members:
            return None  # a changed council must meet again
        if "late_reason" not in player.open(task.url).root.xpath("//input/@name"):
            return None
        take_task(world, player, task, {"late_reason": "召集人住院。"})
        return f"{task.code} is recorded after its deadline"

    world.delays[task.step, task.code] = world.now + timedelta(days=30)
    world.pending.append(Mishap("late_record", "session.convene", record_late))
    return ""


def fund_fewer(world: World, player: Player, task: Task) -> str | None:
    """Record that the council funded half of a proposal."""
    items = player.open(task.url).root.xpath("//fieldset[.//input[contains(@name, 'reduced_to')]]")
    for item, idea in product(items, world.authors):
        if idea.title in item.text_content():
            half = replace(idea, estimate=idea.estimate // 2)
            prefix = item.xpath("string(.//input[contains(@name, 'reduced_to')]/@name)").removesuffix("to")
            answers = {"to": str(half.estimate), "scope": "先办一半。", "reason": "另一半还能用。"}
            take_task(world, player, task, {prefix + name: value for name, value in answers.items()})
            world.authors[half] = world.authors.pop(idea)  # receipts and quotations follow
            return f"{task.code} funds half of a proposal"
    return None


def forget_box(world: World, player: Player, task: Task) -> str:
    """Leave the objection box unchecked. The mishap is listed if the council votes meanwhile."""
    world.delays[task.step, task.code] = world.now + timedelta(days=15)
    world.pending.append(Mishap("unticked_box", "session.enter_record", _record_despite_box))
    return ""


def _record_despite_box(world: World, player: Player, task: Task) -> str | None:
    if "box_empty" not in require_form(player.open(task.url), "/paper").fields:
        return None
    take_task(world, player, task)
    return f"{task.code} votes before anybody looks in the objection box"
