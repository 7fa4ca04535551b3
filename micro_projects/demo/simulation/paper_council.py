"""A standalone council whose suppliers all work on paper and on time, and whose staff type a week late."""

from __future__ import annotations

from datetime import timedelta

from sqlalchemy import select

from micro_projects.demo.simulation.initiatives import NEIGHBOURS
from micro_projects.demo.simulation.player import Player, Task
from micro_projects.demo.simulation.project_mishaps import hire_on_paper
from micro_projects.demo.simulation.world import Mishap, World
from micro_projects.execution.contractors.models import Suspension
from micro_projects.execution.funds.models import Posting
from micro_projects.extensions import db

_LAG = timedelta(days=7)
_BUYING = "project.(procure|record_award)"


def list_habits() -> list[Mishap]:
    """Return what this council does in place of a seed's mishaps."""
    return [
        Mishap("paper_contractor", _BUYING, _hire),
        Mishap(
            "typed_late", "(project.deliver|matter.answer|finding.answer|session.enter_record) ", _type_late
        ),
        Mishap("paper_finding", "project.deliver", _raise_finding),
        Mishap("paper_repair", "project.reply_account", _report_defect),
    ]


def _hire(world: World, player: Player, task: Task) -> str:
    world.pending.append(Mishap("paper_contractor", _BUYING, _hire))
    return hire_on_paper(world, player, task)


def _type_late(world: World, player: Player, task: Task) -> str | None:
    """Let the work be done on its last day, or a meeting be held, and leave the typing for a week."""
    key = task.step, task.code
    done_at = (
        world.now if task.step == "session.enter_record" else (task.time or world.now) - timedelta(days=1)
    )
    if key in world.delays and (task.step != "project.deliver" or done_at + _LAG <= world.now):
        return None
    world.delays[key] = done_at + _LAG
    world.opinions[key] = {"done_on|lines-0-delivered_on": done_at.date().isoformat()}
    world.pending += [habit for habit in list_habits() if habit.name == "typed_late"]
    return f"{task.step} {task.code} is typed a week after {done_at:%Y-%m-%d}"


def _raise_finding(world: World, player: Player, task: Task) -> str:
    auditor = world.get_player("auditor")
    page = auditor.follow(world.open_record(auditor, task.code), "/oversight", "/findings/new/.*")
    auditor.submit(page, answers={"office": "contractor"})
    return f"the contractor of {task.code} must answer a finding"


def _report_defect(world: World, player: Player, task: Task) -> str:
    resident = world.get_player(NEIGHBOURS[0])
    resident.submit(
        resident.follow(world.open_record(resident, task.code), "/matters/new"), answers={"topic": "work"}
    )
    return f"a resident reports a defect of {task.code}"


def list_harm() -> list[str]:
    """Return the suspensions and penalties, none of which a punctual supplier deserves."""
    suspended = [
        f"a supplier is suspended: {ground}" for ground in db.session.scalars(select(Suspension.ground))
    ]
    penalties = db.session.scalars(select(Posting.amount).filter_by(act="penalty"))
    return suspended + [f"a supplier pays a penalty of {amount}" for amount in penalties]
