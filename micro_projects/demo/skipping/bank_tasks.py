"""Waiting work of finance: sending released payments to the bank."""

from __future__ import annotations

from calendar import MONDAY
from collections.abc import Iterator
from datetime import timedelta
from functools import partial

from sqlalchemy import func, select

from micro_projects.community.next_steps.collector import list_stated_steps
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.places import queries as place_queries
from micro_projects.demo import banking
from micro_projects.demo.skipping.tasks import Community, Task
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE


def plan_transfers(community: Community) -> Iterator[Task]:
    """Soon after a release and on Mondays, register the paying account if it is missing, and order the transfers."""
    last_release = db.session.scalar(select(func.max(PaymentRequest.released_at)))
    is_recent = last_release is not None and community.now - last_release < timedelta(days=1)
    if not is_recent and community.now.astimezone(ZONE).weekday() != MONDAY:
        return
    stage = community.stage
    place = place_queries.place(stage.cast.code)
    stated = list_stated_steps(Scope({place.id: place.path}, community.now), ["bank"])
    for name, step in {step.name: step for step in stated if step.is_ready(community.now)}.items():
        code = step.record.code
        if name == "bank.open_account":
            yield Task(code, partial(banking.open_paying_account, stage))
        elif name == "bank.order":
            yield Task(code, partial(banking.hand_over, stage))
