"""What people start without being asked. They get there by following links."""

from __future__ import annotations

from collections.abc import Sequence

from micro_projects.demo.executing import FIRMS
from micro_projects.demo.ideas import Idea
from micro_projects.demo.simulation import routines
from micro_projects.demo.simulation.installation import RESIDENTS
from micro_projects.demo.simulation.marks import add_post
from micro_projects.demo.simulation.world import World

# The last two residents stay free to fill an office or a seat.
AUTHORS = RESIDENTS[:3]
NEIGHBOURS = RESIDENTS[3:-2]


def begin_year(world: World) -> None:
    """Have the contractors register, and the moderator draft the plan or revise the wizard's."""
    for contractor in map(world.get_player, () if world.scenario.standalone else FIRMS):
        routines.register_firm(contractor, contractor.list_tasks()[0])
    moderator = world.get_player("moderator")
    page = moderator.open("/desk")
    if world.scenario.standalone:
        page = world.open_record(moderator, str(world.scenario.start.year))
    routines.plan_year(world, moderator, moderator.follow(page, "/cycles/new"))


def propose(ideas: Sequence[Idea], world: World) -> None:
    """Have residents submit proposals and two neighbours second each."""
    for idea in ideas:
        author = world.get_player(AUTHORS[len(world.authors) % len(AUTHORS)])
        world.authors[idea] = author.login
        names = ("title", "problem", "wish", "location", "beneficiaries", "kind", "estimate")
        answers = {name: str(getattr(idea, name)) for name in names} | {"go_on": "1"}
        post = add_post(world.posts, "proposal", "kept")
        answers |= {name: post.write(answers[name], world.rng) for name in ("problem", "wish")}
        answers["title"] += post.mark
        form_page = author.follow(world.open_home(author), "/proposals/new")
        preview = author.open_result(author.submit(form_page, answers=answers))
        receipt = author.open_result(author.submit(preview, "/submit"))
        code = receipt.path.split("/")[2]
        post.path = f"/proposals/{code}"
        for neighbour in map(world.get_player, NEIGHBOURS[:2]):
            neighbour.submit(neighbour.follow(receipt, f"/proposals/{code}"), "/second")
        world.report(author.login, f"proposes {code} {idea.title}")
