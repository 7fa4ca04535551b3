"""The next step of residents' requests that await an identity check at the counter."""

from __future__ import annotations

from collections import Counter
from datetime import datetime, timedelta

from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.assignment import get_place_code
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.community.people.recovery.queries import Recovery, list_recoveries
from micro_projects.community.people.requests import queries as request_queries
from micro_projects.community.people.requests.join_queries import find_next_deadlines
from micro_projects.community.people.requests.rules import LAPSES
from micro_projects.cycles.models import Cycle
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord, Remedy
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.voting.rounds import queries as round_queries
lazy from micro_projects.voting.freezing.queries import find_join_deadline

CHECK = N_("%(number)s 位居民待核对身份（开通账号、重设密码、更改姓名或住址）")
STAGE = N_("等待核对身份")
_DAY = timedelta(days=1)

label_task("account_request.decide", NC_("task", "核对居民申请"), Button.CHECK)
label_task("account_request.vouch", NC_("task", "核实重设密码申请"), Button.CHECK, detail="")


def list_steps(scope: Scope) -> list[NextStep]:
    """Return one step for each community's queue of requests, and for each request of an administrator."""
    if not scope.is_for(get_roles("people.vouch")):
        return []
    roles = get_roles("people.decide_request")
    place_ids = {path.split("/")[-2]: place_id for place_id, path in scope.paths.items()}
    backlogs = [backlog for backlog in request_queries.list_backlogs([""]) if backlog.code in place_ids]
    if not backlogs:
        return []
    recoveries = [row for row in list_recoveries(scope.now) if row.request.place_id in scope.paths]
    recovery_counts = Counter(row.request.place_id for row in recoveries)
    waiting_since = {place_ids[backlog.code]: backlog.since for backlog in backlogs}
    lapses = {place_id: since + LAPSES for place_id, since in waiting_since.items()}
    deadlines = (lapses, find_next_deadlines(scope.now), _find_vote_deadlines(waiting_since, scope.now))
    return [_build_recovery_step(scope, row) for row in recoveries] + [
        NextStep(
            "account_request.decide",
            OpenRecord(
                kind="account_request",
                code=backlog.code,
                title=_("居民账号及登记申请"),
                stage=STAGE,
                place_id=place_ids[backlog.code],
                page=Link("people.person_requests", {"place": backlog.code}),
                confidential=True,
            ),
            CHECK,
            facts={"number": number, "place": backlog.name},
            roles=roles,
            people=scope.find_people(roles, place_ids[backlog.code]),
            due=min(filter(None, (found.get(place_ids[backlog.code]) for found in deadlines))),
        )
        for backlog in backlogs
        if (number := backlog.number - recovery_counts[place_ids[backlog.code]])
    ]


def _find_vote_deadlines(waiting_since: dict[int, datetime], now: datetime) -> dict[int, datetime]:
    """Return, by community id, when applicants must be decided so that they miss no vote.

    That is a day before its roll can freeze or its voting closes. A roll that may freeze at any time leaves a day.
    """
    ends = [
        (row.place_id, row.closes_at)
        for row in round_queries.in_states("frozen", "open")
        if row.resolve_by == "residents" and row.closes_at > now
    ]
    open_cycles = select(Cycle).join(SubjectRow, SubjectRow.id == Cycle.id)
    open_cycles = open_cycles.where(Cycle.state == "open", SubjectRow.place_id.in_(list(waiting_since)))
    for cycle in db.session.scalars(open_cycles).all():
        if freezes_from := find_join_deadline(cycle):
            since = waiting_since[cycle.place_id]
            ends.append((cycle.place_id, freezes_from if freezes_from > since else since + _DAY))
    return {
        place_id: end - _DAY if end - _DAY > waiting_since[place_id] else end
        for place_id, end in sorted(ends, reverse=True)  # the earliest comes last, and stays
        if place_id in waiting_since
    }


def _build_recovery_step(scope: Scope, recovery: Recovery) -> NextStep:
    request = recovery.request
    page = Link("people.review_recoveries")
    people = scope.filter_available(recovery.vouchers)
    roles = get_roles("people.vouch") & {role for key in people for role in scope.actors[key].roles}
    return NextStep(
        "account_request.vouch",
        OpenRecord(
            kind="account_request",
            code=f"{get_place_code(scope, request.place_id)}-MM{request.id}",
            title=_("管理员重设密码"),
            stage=STAGE,
            place_id=request.place_id,
            page=page,
            confidential=True,
        ),
        N_("核实管理员的重设密码申请"),
        roles=roles or frozenset({"affairs"}),
        people=people,
        due=request.asked_at + LAPSES,
        remedy=Remedy(
            N_("请运维人员在服务器上运行 micro-projects people reset"),
            page,
            roles=frozenset({"admin"}),
            people=frozenset(scope.find_holders("admin", request.place_id)),
        ),
    )
