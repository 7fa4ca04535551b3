"""Mishaps of delivery: late or bad work, payments that go wrong, a contractor who leaves and a burst pipe."""

from __future__ import annotations

import re
from datetime import timedelta

from micro_projects.demo.ideas import Idea
from micro_projects.demo.simulation.answers import ANYTHING
from micro_projects.demo.simulation.initiatives import NEIGHBOURS
from micro_projects.demo.simulation.player import Player, Task, require_form
from micro_projects.demo.simulation.routines import list_when_taken, take_task
from micro_projects.demo.simulation.scenario import LARGE_IDEAS
from micro_projects.demo.simulation.world import Mishap, World

BURST_PIPE = Idea(
    "抢修供水主管",
    "自来水主管爆裂，整栋楼停水",
    "关阀，换掉破裂的一段。",
    "3号楼",
    "3号楼住户",
    "works",
    8000,
)


def deliver_late(world: World, player: Player, task: Task) -> str | None:
    """Deliver a milestone so late that the contract's end date passes."""
    if task.time is None:
        return None
    days = world.rng.randrange(25, 45)
    world.delays[task.step, task.code] = task.time + timedelta(days=days)
    return f"{player.login} lets a milestone of {task.code} slip by {days} days"


def fail_milestone(world: World, player: Player, task: Task) -> str:
    """Send a milestone back."""
    take_task(world, player, task, {"passed": "no", "text": "有一处没有按合同做。"})
    return f"a milestone of {task.code} fails {task.step}"


def fail_acceptance(world: World, player: Player, task: Task) -> str:
    """Fail one item of the acceptance checklist."""
    items = [
        name for name in require_form(player.open(task.url), "/cosign").fields if name.startswith("item")
    ]
    page = player.open_result(take_task(world, player, task, {world.rng.choice(items): "failed"}))
    player.submit(
        page if page.find_form("/fail") else player.follow(page, "/fail"), "/fail", {"photo|alt": ANYTHING}
    )
    return f"an item of {task.code} must be put right"


def return_claim(world: World, player: Player, task: Task) -> str:
    """Send a request for payment back to the contractor."""
    player.submit(player.follow(player.open(task.url), "/return"), "/return")
    return f"a claim of {task.code} is sent back at {task.step}"


def bounce_payment(world: World, player: Player, task: Task) -> str:
    """Release a payment and report that the bank has returned it."""
    page = player.open_result(take_task(world, player, task))
    player.submit(player.follow(page, "/reverse"), "/reverse", {"cause": "bank"})
    return list_when_taken(
        world,
        f"payment.confirm_reversal {task.code}",
        "returned_payment",
        f"the bank returns a payment of {task.code}",
    )


def withdraw_payment(world: World, player: Player, task: Task) -> str:
    """Release a payment without sending it, and then withdraw it."""
    page = player.open_result(take_task(world, player, task, {"sent_via": "later"}))
    player.submit(player.follow(page, "/reverse"), "/reverse", {"cause": "unsent"})
    return list_when_taken(
        world,
        f"payment.confirm_reversal {task.code}",
        "unsent_payment",
        f"a payment of {task.code} is withdrawn as never sent",
    )


def abandon_site(world: World, player: Player, task: Task) -> str | None:
    """Stop work, while the claim for the advance takes its course."""
    if world.find_idea(task) not in LARGE_IDEAS:
        return None
    world.delays[task.step, task.code] = world.now + timedelta(days=6)
    world.pending.insert(0, Mishap("contractor_leaves", f"project.deliver {task.code}", _end_contract))
    return ""


def _end_contract(world: World, player: Player, task: Task) -> str:
    """Ask to replace the contractor or, less often, to terminate the project."""
    found = world.find_staff(task.code, world.rng.choice(("/replace", "/replace", "/termination")))
    if found is None:  # the officer is away
        return abandon_site(world, player, task) or ""
    found[0].submit(found[1], answers={"fault": "contractor"})
    world.delays[task.step, task.code] = world.now + timedelta(days=90)
    trigger = f"project.(replace_finance|terminate_officer) {task.code}"
    world.pending.append(Mishap("contractor_leaves", trigger, _confirm_departure, moves_money=True))
    return ""


def _confirm_departure(world: World, player: Player, task: Task) -> str:
    page = player.open_result(take_task(world, player, task))
    world.delays["project.deliver", task.code] = world.now
    world.pending.append(Mishap("debt", f"debt.record_repayment {task.code}", _repay_part, moves_money=True))
    debt = re.search(r"尚欠预付款(¥[\d,.]+)", page.text)
    outcome = "gets another contractor" if task.step == "project.replace_finance" else "is terminated"
    return f"{task.code} {outcome}; the first owes {debt[1] if debt else 'nothing'}"


def _repay_part(world: World, player: Player, task: Task) -> str:
    """Record a part of an overdue advance. The rest follows, or is written off."""
    amount = world.choose_price(task, 1, 3)
    take_task(world, player, task, {"amount": amount.plain()})
    if world.rng.random() < 0.5:
        player.submit(player.follow(player.open(task.url), "/write-off"))
        list_when_taken(
            world,
            f"debt.decide_write_off {task.code}",
            "write_off",
            f"the rest of {task.code} is written off",
        )
    return f"only {amount} of {task.code} comes back at first"


def burst_pipe(world: World, player: Player, task: Task) -> str:
    """Have a neighbour report a burst main, unless one has burst already."""
    if BURST_PIPE in world.authors:
        return ""
    reporter = world.get_player(NEIGHBOURS[2])
    world.authors[BURST_PIPE] = reporter.login
    form = require_form(reporter.follow(world.open_home(reporter), "/matters/new"), "/matters/new")
    reporter.confirm(reporter.send(form, {"text": BURST_PIPE.problem, "duty": "danger"}))
    world.pending.insert(0, Mishap("burst_pipe", "matter.answer", _request_repair))
    return ""


def _request_repair(world: World, player: Player, task: Task) -> str | None:
    request = next((other for other in player.list_tasks() if other.step == "matter.request_urgent"), None)
    if request is None:
        return None
    answers = {
        f"urgent-{name}": str(getattr(BURST_PIPE, name)) for name in ("title", "wish", "kind", "estimate")
    }
    take_task(world, player, request, answers)
    description = f"{task.code} becomes an urgent repair"
    if BURST_PIPE.title in world.open_board().root.xpath(
        "//h3/a/text()"
    ):  # a substitute with the right to approve
        return description
    return list_when_taken(world, "matter.approve_urgent", "burst_pipe", description)


def resign_as_supervisor(world: World, player: Player, task: Task) -> str:
    """Step down instead of inspecting."""
    page = player.follow(world.open_record(player, task.code), "/oversight")
    player.submit(page if page.find_form("/leave") else player.follow(page, "/supervise/leave"), "/leave")
    return f"{player.login} stops supervising {task.code}"
