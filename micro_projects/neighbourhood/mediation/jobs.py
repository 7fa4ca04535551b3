"""Scheduled jobs for confidential cases: deadlines, mediator replacement and key destruction."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail.time_placeholders import TODAY
from micro_projects.community.people.models import RoleHolding
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job
from micro_projects.neighbourhood.deadline_jobs import build_deadline_job
from micro_projects.neighbourhood.mediation import actions, legal_actions, negotiation_actions, queries, rules
from micro_projects.neighbourhood.mediation.models import LegalQuestion, Mediation

_ENDED_TERMS = select(RoleHolding.id).where(
    RoleHolding.role.in_(rules.OFFICES), RoleHolding.until_on <= TODAY
)
# Without the limit, SQLite makes this a join and reads every past term first.
_A_TERM_ENDED = _ENDED_TERMS.limit(1).exists()


def out_of_office(now: datetime) -> Iterator[Due]:
    for part in queries.out_of_office(now):
        yield Due(f"{part.mediation_id}:{part.id}", now)


def replace(due: Due, now: datetime) -> None:
    actions.replace_mediator(CLOCK_ACTOR, db.session.get_one(Mediation, int(due.key.partition(":")[0])), now)


JOBS = (
    build_deadline_job("mediation.keep_time", Mediation, negotiation_actions.handle_deadline),
    build_deadline_job(
        "legal.keep_time", LegalQuestion, legal_actions.handle_deadline, queries.kept_too_long
    ),
    Job(
        "mediation.replace", out_of_office, replace, among=Mediation.state.in_(rules.MEDIATED) & _A_TERM_ENDED
    ),
)
