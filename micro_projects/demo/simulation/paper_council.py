"""A standalone council whose suppliers all work on paper and on time, and whose staff type a week late."""

from __future__ import annotations

from datetime import timedelta
from random import Random

from sqlalchemy import select

from micro_projects.demo.simulation.catalogue import MISHAPS, choose_occasions
from micro_projects.demo.simulation.papers import LAG
from micro_projects.demo.simulation.player import Player, Task
from micro_projects.demo.simulation.world import Mishap, World
from micro_projects.execution.contractors.models import Suspension
from micro_projects.execution.money.funds.models import Posting
from micro_projects.extensions import db

_PAPER_MISHAPS = ("early_receipt", "other_payer", "night_repair", "receipt_above_approval", "wrong_receipt")
_TYPED_LATE = "(matter.answer|finding.answer|session.enter_record) "


def list_habits(rng: Random) -> list[Mishap]:
    """Return what this council does in place of a seed's mishaps."""
    mishaps = [mishap for mishap in MISHAPS if mishap.name in _PAPER_MISHAPS]
    return [*choose_occasions(mishaps, rng), Mishap("typed_late", _TYPED_LATE, _type_late)]


def _type_late(world: World, player: Player, task: Task) -> str | None:
    """Let an answer be given on its last day, or a meeting be held, and leave the typing for a week."""
    key = task.step, task.code
    done_at = (
        world.now if task.step == "session.enter_record" else (task.time or world.now) - timedelta(days=1)
    )
    if key in world.delays:
        return None
    world.delays[key] = done_at + LAG
    world.opinions[key] = {"done_on": done_at.date().isoformat()}
    world.pending.append(Mishap("typed_late", _TYPED_LATE, _type_late))
    return f"{task.step} {task.code} is typed a week after {done_at:%Y-%m-%d}"


def list_harm() -> list[str]:
    """Return the suspensions and penalties, none of which a punctual supplier deserves."""
    suspended = [
        f"a supplier is suspended: {ground}" for ground in db.session.scalars(select(Suspension.ground))
    ]
    penalties = db.session.scalars(select(Posting.amount).filter_by(act="penalty"))
    return suspended + [f"a supplier pays a penalty of {amount}" for amount in penalties]
