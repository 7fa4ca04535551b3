"""Mishaps of projects on paper: papers that broke a rule, and papers that were typed wrongly."""

from __future__ import annotations

from datetime import timedelta
from functools import partial

from micro_projects.demo.simulation.installation import NAMES
from micro_projects.demo.simulation.papers import STEP, count_days_to_typing, plan_papers, type_papers
from micro_projects.demo.simulation.player import Player, Task
from micro_projects.demo.simulation.project_mishaps import BURST_PIPE, burst_pipe
from micro_projects.demo.simulation.routines import list_when_taken
from micro_projects.demo.simulation.world import Mishap, Papers, World


def _find_small_purchase(world: World, task: Task) -> Papers | None:
    """Return a project's untyped papers if they include a payment in full."""
    papers = plan_papers(world, task)
    return papers if "payment" in papers and not papers["payment"]["withheld"] else None


def _list_when_confirmed(world: World, task: Task, name: str, description: str) -> str:
    return list_when_taken(world, f"project.confirm_papers {task.code}", name, description)


def buy_before_approval(world: World, player: Player, task: Task) -> str | None:
    """Record a payment of ten weeks before the other papers."""
    if not (papers := _find_small_purchase(world, task)):
        return None
    day = papers["payment"]["day"] = world.format_day(count_days_to_typing(world, papers) - 70)
    return f"{task.code} has a payment of {day}, before its approval"


def pay_for_worker(world: World, player: Player, task: Task) -> str | None:
    """Reimburse the treasurer or the moderator, who then may not confirm it."""
    if not (papers := _find_small_purchase(world, task)):
        return None
    payer = world.rng.choice(("finance", "moderator"))
    papers["reimbursement"] = papers.pop("payment") | {"party": NAMES[payer]}
    return f"the {payer} is repaid for {task.code}"


def exceed_approval(world: World, player: Player, task: Task) -> str | None:
    """Spend more than was approved."""
    if not (papers := _find_small_purchase(world, task)):
        return None
    amount = world.choose_price(task, 102, 108)
    papers["payment"]["amount"] = papers["account"]["amount"] = amount.plain()
    return f"{task.code} costs {amount}"


def repair_at_night(world: World, player: Player, task: Task) -> str:
    """Have a burst main mended on the night before its urgent order."""
    world.pending.insert(0, Mishap("night_repair", STEP, partial(_date_repair, world.format_day(-1))))
    return burst_pipe(world, player, task)


def _date_repair(night: str, world: World, player: Player, task: Task) -> str | None:
    if BURST_PIPE.title not in task.text or "delivery" not in (papers := plan_papers(world, task)):
        return None
    papers["delivery"]["day"] = night
    return f"{task.code} was repaired on {night}, before its urgent order"


def hire_on_paper(world: World, player: Player, task: Task) -> str | None:
    """Compare paper quotations instead of inviting sealed ones, which takes the project off the screen."""
    if "comparison" not in (papers := plan_papers(world, task)):
        return None
    page = player.follow(world.open_record(player, task.code), "/papers")
    type_papers(player, page, {"comparison": papers.pop("comparison")})
    world.delays[task.step, task.code] = world.now + timedelta(days=90)
    return _list_when_confirmed(world, task, "paper_contractor", f"{task.code} goes on paper")


def mistype_payment(name: str, world: World, player: Player, task: Task) -> str | None:
    """Enter a payment with the wrong scan or, for ``wrong_receipt``, too low. Correct it once it is confirmed."""
    papers = _find_small_purchase(world, task)
    if not papers or count_days_to_typing(world, papers) > 0:
        return None
    slip = {"amount": world.choose_price(task, 70, 80).plain()} if name == "wrong_receipt" else {}
    type_papers(player, player.open(task.url), {"payment": papers["payment"] | slip})
    correct = partial(_correct_payment, name, {"payment": papers.pop("payment")})
    world.pending.insert(0, Mishap(name, f"{STEP} {task.code}", correct))
    return ""


def _correct_payment(name: str, papers: Papers, world: World, player: Player, task: Task) -> str:
    links = "//details[contains(summary, '付款凭证')]//a[contains(@href, 'correct=')]/@href"
    type_papers(player, player.open(player.open(task.url).root.xpath(links)[0]), papers, "录入时弄错了。")
    return _list_when_confirmed(world, task, name, f"a payment of {task.code} is withdrawn and replaced")
