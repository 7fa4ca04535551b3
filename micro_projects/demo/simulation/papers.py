"""How staff record a project on paper: the work is done first, and its papers are typed late and in any order."""

from __future__ import annotations

import re
from datetime import date, timedelta

from micro_projects.demo.simulation.answers import ANYTHING, Answers
from micro_projects.demo.simulation.pages import Page
from micro_projects.demo.simulation.player import Player, Task, require_form
from micro_projects.demo.simulation.scenario import LARGE_IDEAS
from micro_projects.demo.simulation.world import Papers, World
from micro_projects.execution.facts.rules import SPENDING
from micro_projects.kernel.money import Money

STEP, PAYING_STEP = "project.enter_papers", "project.pay"
LAG = timedelta(days=7)
_SUPPLIER, _SHOP = "何记工程队", "街坊商店"


def plan_papers(world: World, task: Task) -> Papers:
    """Return the papers that are still to be typed. The first call decides what will be signed in the next weeks."""
    if task.code not in world.papers:
        price = world.choose_price(task, 85, 97)
        is_large = world.find_idea(task) in LARGE_IDEAS
        papers = _plan_contract(world, price) if is_large else {}
        done, retention = (30, Money(price.fen * 3 // 100)) if is_large else (10, Money(0))
        world.papers[task.code] = papers | {
            "delivery": {"day": world.format_day(done)},
            "acceptance": {"day": world.format_day(done + 2), "is_passed": "yes"},
            "payment": {
                "day": world.format_day(done + 5),
                "party": _SUPPLIER if is_large else _SHOP,
                "amount": (price - retention).plain(),
                "withheld": retention.plain() if retention else "",
            },
            "account": {"day": world.format_day(done + 6), "amount": price.plain()},
        }
    return world.papers[task.code]


def _plan_contract(world: World, price: Money) -> Papers:
    deal = {"party": _SUPPLIER, "amount": price.plain()}
    comparison = {"day": world.format_day(), **deal}
    for row, loser in enumerate(("南山建设", "北岭市政")):
        comparison[f"lines-{row}-seller"] = loser
        comparison[f"lines-{row}-amount"] = (price + Money.yuan(700 + 900 * row)).plain()
    terms = {"until": world.format_day(31), "retention_share": "3", "warranty_months": "6"}
    return {
        "comparison": comparison,
        "award_notice": {"day": world.format_day(1), "until": world.format_day(11)},
        "contract": {"day": world.format_day(13), **deal, **terms, "daily_penalty_share": "0.05"},
    }


def count_days_to_typing(world: World, papers: Papers) -> int:
    """Return the days until the last of the papers is a week old."""
    return (date.fromisoformat(papers["account"]["day"]) + LAG - world.now.date()).days


def enter_papers(world: World, player: Player, task: Task, answers: Answers) -> Page:
    """Wait for the papers, type a random half, and type the rest with the final account a week later."""
    papers = plan_papers(world, task)
    page = player.open(f"/projects/{task.code}/papers")
    if not papers:
        return _deny_missing(player, page)
    if (days := count_days_to_typing(world, papers)) > 0:
        world.delays[task.step, task.code] = world.now + timedelta(days=days)
        return page
    kinds = list(papers)
    if not page.root.xpath("//*[@id='recorded']"):
        kinds = world.rng.sample([kind for kind in kinds if kind != "account"], len(kinds) // 2)
        world.delays[task.step, task.code] = world.now + LAG
    page = type_papers(player, page, {kind: papers[kind] for kind in kinds})
    for kind in kinds:
        del papers[kind]
    return page


def _deny_missing(player: Player, page: Page) -> Page:
    """Say that the papers which a mishap left missing do not exist."""
    form = require_form(page, "/papers/answers")
    return player.confirm(player.send(form, {name: "no" for name in form.fields if name.endswith("-exists")}))


def _add_invoice(paper: dict[str, str]) -> dict[str, str]:
    total = Money.parse(paper["amount"]) + Money.parse(paper.get("withheld") or "0")
    number = f"2644{paper['day'].replace('-', '')}{total.fen:08}"
    row = {"day": paper["day"], "amount": total.plain(), "invoice_number": number}
    seller = _SUPPLIER if paper["party"] == _SUPPLIER else _SHOP
    return paper | {f"lines-0-{name}": value for name, value in (row | {"seller": seller}).items()}


def type_papers(player: Player, page: Page, papers: Papers, reason: str = "") -> Page:
    """Enter one paper of each of these kinds, with a new scan and every signer whom the page offers."""
    form = require_form(page, "/papers")
    papers = {kind: _add_invoice(paper) if kind in SPENDING else paper for kind, paper in papers.items()}
    answers: dict[str, str | list[str]] = {"button": "enter", "reason": reason}
    for name, field in list(form.fields.items()):
        kind, is_of_paper, short_name = name.partition("1-")
        if is_of_paper and kind not in papers:
            del form.fields[name]  # or the player would fill in whatever that kind requires
        elif is_of_paper:
            usual: Answers = {"scans": ANYTHING, "kept_scans": [], "signers": list(field.choices)}
            if (answer := papers[kind].get(short_name, usual.get(short_name))) is not None:
                answers[name] = answer
    return player.send(form, answers)


def pay(world: World, player: Player, task: Task, answers: Answers) -> Page:
    """Record the sum that a task names, unless its voucher is among the papers still to be typed."""
    page = player.open(f"/projects/{task.code}/papers")
    if world.papers.get(task.code):
        world.delays[task.step, task.code] = world.now + LAG
        return page
    voucher = {"day": world.format_day(), "amount": re.findall(r"¥([0-9,.]*[0-9])", task.text)[0]}
    if "质保金" in task.text:
        return type_papers(player, page, {"release": voucher})
    party = "".join(require_form(page, "/papers").fields["payment1-party"].values) or _SHOP
    return type_papers(player, page, {"payment": voucher | {"party": party}})
