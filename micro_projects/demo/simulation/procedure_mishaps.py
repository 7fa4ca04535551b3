"""Mishaps of people and meetings: absences, objections, withdrawals and missed dates."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import timedelta
from functools import partial

from micro_projects.demo.simulation import initiatives
from micro_projects.demo.simulation.answers import format_minute
from micro_projects.demo.simulation.installation import (
    CANDIDATE,
    DISTRICT,
    NAMES,
    OFFICE_HOLDERS,
    SUBDISTRICT,
    SUCCESSOR,
)
from micro_projects.demo.simulation.pages import Field, Page
from micro_projects.demo.simulation.player import Player, Task, require_form
from micro_projects.demo.simulation.routines import list_when_taken, take_task
from micro_projects.demo.simulation.world import Mishap, World
from micro_projects.demo.small_ideas import SMALL_IDEAS


def ignore_call(world: World, player: Player, task: Task) -> str | None:
    """Let a call for supervisors pass without a volunteer."""
    if task.time is None:
        return None
    world.delays[task.step, ""] = task.time
    return f"nobody answers the call to supervise {task.code}"


def miss_quorum(world: World, player: Player, task: Task) -> str | None:
    """Check two members in, wait, and adjourn."""
    if task.time is None or world.now < task.time or not (page := player.open(task.url)).find_form("/begin"):
        return None
    page = player.open_result(player.submit(page, "/begin"))
    members = list(require_form(page, "/attendance").fields["member"].choices)
    player.submit(page, "/attendance", {"member": members[:2], "channel": "in_person"})
    world.clock.forward(timedelta(minutes=35))
    player.submit(player.open(task.url), "/adjourn")
    return f"only two members come to {task.code}"


def recuse_members(world: World, player: Player, task: Task) -> str | None:
    """Record one or two recusals. Two leave a council of six too small to vote."""
    fields = require_form(player.open(task.url), "/paper").fields
    names = [f"{item}-recused" for item in _list_voted_items(fields)]
    field = next((fields[name] for name in names if name in fields), None)
    if field is None or not all(map(world.is_present, world.installation.members)):
        return None
    members = world.rng.sample(list(field.choices), world.rng.choice((1, 2)))
    take_task(world, player, task, {field.name: members})
    return f"{len(members)} of {len(field.choices)} members stand aside in {task.code}"


def postpone_session(world: World, player: Player, task: Task) -> str:
    """Call a meeting and then move it."""
    page = player.open_result(take_task(world, player, task))
    starts_at = (world.now + timedelta(days=world.rng.randrange(15, 22))).replace(hour=15, minute=0)
    player.submit(page, "/move", {"starts_at": format_minute(starts_at)})
    return f"{page.path.rpartition('/')[2]} is moved to {starts_at.date()}"


def postpone_item(world: World, player: Player, task: Task) -> str | None:
    """End a meeting before its last item."""
    fields = require_form(player.open(task.url), "/paper").fields
    items = _list_voted_items(fields)
    if not items:
        return None
    take_task(world, player, task, {f"{items[-1]}-motion": "none"})
    return f"{task.code} does not reach its last item"


def lose_vote(world: World, player: Player, task: Task) -> str | None:
    """Have the council vote one motion down, other than the year's plan."""
    fields = require_form(player.open(task.url), "/paper").fields
    items = _list_voted_items(fields)
    if not (items and world.authors and all(map(world.is_present, world.installation.members))):
        return None
    item = world.rng.choice(items)
    take_task(world, player, task, {f"{item}-no": list(fields[f"{item}-no"].choices)[1:]})
    return f"{task.code} rejects {item}"


def _list_voted_items(fields: Mapping[str, Field]) -> list[str]:
    """Return the prefix of each item that the paper record's form offers for a vote."""
    return [name.removesuffix("-motion") for name, field in fields.items() if field.values == ["main"]]


def take_leave(world: World, player: Player, task: Task) -> str | None:
    """Go on leave instead of taking the task."""
    if player.login not in (*OFFICE_HOLDERS, "affairs") or player.login in world.resigned:
        return None
    days = world.rng.randrange(8, 40)
    page = player.follow(player.open("/desk"), "/account", "/leave")
    player.submit(page, "/leave", {"until_on": world.format_day(days)})
    world.absences[player.login] = (world.now + timedelta(days=days)).replace(hour=0, minute=0)
    return f"the {player.login} is away for {days} days, leaving {task.step} of {task.code}"


def resign_office(world: World, player: Player, task: Task) -> str | None:
    """Have the administrator end a term today. A successor is found weeks later."""
    role = player.login
    if role not in (*OFFICE_HOLDERS, "affairs") or not world.is_present(world.installation.admin):
        return None
    if role in world.resigned:
        return None
    if world.now.date() == world.scenario.start.date():  # a term lasts at least a day
        return None
    page = _open_roles(world, role)
    terms = require_form(page, "/end").fields["ending-holding"].choices
    roles = require_form(page, "/give").fields
    label = next(field.choices[role] for name, field in roles.items() if name.endswith("role"))
    term = next(key for key, text in terms.items() if NAMES[role] in text and label in text)
    world.get_player(world.installation.admin).submit(
        page, "/end", {".*holding": term, ".*-on": world.format_day()}
    )
    world.resigned.add(role)
    days = world.rng.randrange(5, 40)
    world.plans.append((world.now + timedelta(days=days), partial(_appoint_successor, role)))
    return f"the {role} resigns before {task.step} of {task.code}; the office is vacant for {days} days"


def _open_roles(world: World, role: str) -> Page:
    """Open the administrator's page of the area in which a role is held."""
    admin = world.get_player(world.installation.admin)
    area = world.installation.place
    if not world.scenario.standalone:
        area = {
            "officer": SUBDISTRICT,
            "finance": SUBDISTRICT,
            "district": DISTRICT,
            "auditor": DISTRICT,
        }.get(role, area)
    page = admin.follow(admin.open("/desk"), "/people")
    # The link of an expiring term has the same path, but shows only that person.
    return admin.open(admin.follow(page, f"/people/{area}").path)


def _appoint_successor(role: str, world: World) -> None:
    if not world.is_present(admin := world.installation.admin):
        world.plans.append((world.absences[admin], partial(_appoint_successor, role)))
        return
    answers = {".*login": SUCCESSOR, ".*role": role, ".*from_on": world.format_day()}
    world.get_player(world.installation.admin).submit(_open_roles(world, role), "/give", answers)
    world.installation.public_names[SUCCESSOR] = NAMES[SUCCESSOR]
    world.report(world.get_player(SUCCESSOR).login, f"becomes the {role}")


def resign_seat(world: World, player: Player, task: Task) -> str:
    """Have a council member resign, which calls for a by-election."""
    member = world.get_player(world.rng.choice(list(filter(world.is_present, world.installation.members))))
    page = member.follow(member.open("/desk"), "/sessions", "/council", "/resign")
    member.submit(page, "/resign", {"on": world.format_day(1)})  # they may count in today's quorum
    world.get_player(CANDIDATE)
    world.installation.public_names[CANDIDATE] = NAMES[CANDIDATE]
    return f"{member.login} leaves the council"


def object_to_notice(world: World, player: Player, task: Task, *, upheld: bool) -> str | None:
    """Have a neighbour object. The mishap is listed once the objection is answered."""
    objector = world.get_player(initiatives.NEIGHBOURS[int(upheld)])
    notice = objector.follow(player.open(task.url), f"/notices/{task.code}")
    if not notice.find_link("/object"):
        return None
    page = objector.follow(notice, "/object")
    about = world.rng.choice(list(filter(None, require_form(page).fields["about"].choices)))
    code = objector.open_result(objector.submit(page, answers={"about": about})).path.split("/")[2]
    name = "objection_upheld" if upheld else "objection_rejected"
    world.pending.append(
        Mishap(name, f"objection.(decide|vote) {code}$", partial(_answer_objection, upheld=upheld))
    )
    return ""


def _answer_objection(world: World, player: Player, task: Task, *, upheld: bool) -> str:
    offered = require_form(player.open(task.url), "/decide|/vote").fields["outcome"].choices
    outcome = world.rng.choice([outcome for outcome in offered if (outcome != "rejected") == upheld])
    for step in ("objection.decide", "objection.vote"):
        world.opinions[step, task.code] = {"outcome": outcome}
    take_task(world, player, task)
    return f"{task.code} is answered: {outcome}"


def propose_and_regret(world: World, player: Player, task: Task) -> str:
    """Add a proposal that its author will withdraw at some point before the vote."""
    planned = {idea for ideas in world.scenario.batches for idea in ideas}
    idea = world.rng.choice([idea for idea in SMALL_IDEAS if idea not in planned])
    initiatives.propose([idea], world)
    trigger = world.rng.choice(
        ("notice.post .*-D1", "cycle.summarise|notice.check_box .*-D1", "notice.post .*-D2")
    )
    world.pending.append(Mishap("withdrawal", trigger, partial(_withdraw, world.authors[idea], idea.title)))
    return ""


def _withdraw(login: str, title: str, world: World, player: Player, task: Task) -> str | None:
    author = world.get_player(login)
    for url in world.open_board().root.xpath("//h3/a[contains(., $title)]/@href", title=title)[:1]:
        if form_url := author.open(url).find_link("/withdraw"):
            author.submit(author.open(form_url), "/withdraw")
            return f"the author withdraws {url.rpartition('/')[2]} during {task.code}"
    return None


def miss_deadline(world: World, player: Player, task: Task) -> str | None:
    """Leave a task undone until some days after its deadline."""
    if task.time is None or task.optional:
        return None
    days = world.rng.randrange(2, 12)
    world.delays[task.step, task.code] = max(task.time, world.now) + timedelta(days=days)
    return f"{task.step} of {task.code} is left until {days} days after its deadline"


def cut_budget(world: World, player: Player, task: Task) -> str | None:
    """Have finance record that the year's budget was cut."""
    if not world.is_present("finance") or "finance" in world.resigned:
        return None
    finance = world.get_player("finance")
    funds = finance.open(f"/c/{world.installation.place}/{world.scenario.start.year}/money")
    finance.submit(finance.follow(funds, "/cuts/new"), answers={"amount": "30000"})
    return list_when_taken(world, "funds.confirm_top_up", "budget_cut", "the budget is cut by 30000")


def cross_year_end(world: World, player: Player, task: Task) -> str | None:
    """Note that a year which started late has ended with work outstanding."""
    return (
        f"{task.code} still needs {task.step} in the new year"
        if world.now.year > world.scenario.start.year
        else None
    )
