"""A re-election in the middle of the year."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from functools import partial

from micro_projects.demo.simulation.admissions import use_slips
from micro_projects.demo.simulation.installation import NAMES, NEWCOMER, RESIDENTS
from micro_projects.demo.simulation.pages import read_text
from micro_projects.demo.simulation.player import Player, Task
from micro_projects.demo.simulation.world import Mishap, World

_NEW_MEMBER = RESIDENTS[-3]
"""A resident who already has an account."""


def reelect_council(world: World, player: Player, task: Task) -> str | None:
    """Record a re-election while a payment is half signed. One seat changes, and a duty passes to a stranger."""
    installation = world.installation
    if not world.is_present(installation.admin):
        return None
    role = "finance" if world.scenario.standalone else "worker"
    members = (*installation.members[:-1], _NEW_MEMBER)
    admin = world.get_player(installation.admin)
    page = admin.follow(admin.open("/desk"), "/people", f"/{installation.place}/council", "/handover/new")
    admin.submit(
        page, answers={"members": "\n".join(NAMES[login] for login in members), role: NAMES[NEWCOMER]}
    )
    installation.public_names[_NEW_MEMBER] = NAMES[_NEW_MEMBER]
    world.delays[task.step, task.code] = world.now + timedelta(days=1)
    world.pending.append(
        Mishap("reelection", "handover.issue_slips", partial(_hand_over, members, role), moves_money=True)
    )
    return ""


def _hand_over(members: tuple[str, ...], role: str, world: World, player: Player, task: Task) -> str:
    """Hand out the slips, which are used at once."""
    slips = player.open_result(player.submit(player.open(task.url), "/slips"))
    codes = map(read_text, slips.root.xpath("//main//strong[@class='code']"))
    world.players |= use_slips(codes, world.open_browser)
    world.installation.public_names[NEWCOMER] = NAMES[NEWCOMER]
    world.installation = replace(world.installation, members=members)
    world.resigned.add(role)
    return f"the council is re-elected with a new member and a new {role}"
