"""Task list entries for by-elections, declarations of interest and challenges; at most three queries per role."""

from __future__ import annotations

from datetime import datetime, time, timedelta

from micro_projects.deliberation.council.recusals import interest_queries
from micro_projects.deliberation.council.seats import member_queries, queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem
from micro_projects.web.formatting import ZONE

DECLARE = N_("申报您的利害关系：现在公开的名单里写着“尚未申报”")
CHALLENGED = N_("有人提出您在会议%(session)s第%(item)d项应当回避：请看是否自己回避")
BY_ELECTION = N_("%(place)s议事会第%(number)d席空缺：公告补选")
COUNT = N_("%(place)s议事会第%(number)d席的补选：录入结果")
CERTIFY = N_("%(place)s议事会第%(number)d席的补选：确认结果")
OFF_ROLL = N_("议事会成员%(name)s已不在名册上：登记离任")
ORGANISERS = frozenset({"committee", "worker"})


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's tasks on by-elections, undeclared interests, recusal challenges and members off the roll."""
    items = _list_by_election_tasks(actor, now)
    if member_of := [holding.place_id for holding in actor.holdings if holding.role == "council_member"]:
        for code in interest_queries.undeclared(actor.id, member_of):
            items.append(TaskItem(DECLARE, "council.interests", {"place": code}, None, {}))
        for session, number, starts_at in member_queries.challenged(actor.id):
            facts = {"session": session, "item": number}
            items.append(
                TaskItem(CHALLENGED, "council.recusals", {"code": session}, starts_at, facts, begins=True)
            )
    if administers := [holding.path for holding in actor.holdings if holding.role == "admin"]:
        for code, token, name in queries.off_roll(administers, now.astimezone(ZONE).date()):
            url_args = {"place": code, "token": token}
            items.append(TaskItem(OFF_ROLL, "council.end_member", url_args, None, {"name": name}))
    return items


def _list_by_election_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the tasks to announce, count or certify by-elections in the actor's areas."""
    items: list[TaskItem] = []
    today = now.astimezone(ZONE).date()
    for place, row, number in queries.waiting_in(actor.paths(*ORGANISERS, "affairs")):
        url_args, facts = {"place": place.code, "number": number}, {"place": place.name, "number": number}
        local_roles = actor.roles_in(place.path)
        if row.state == "announced" and local_roles & ORGANISERS and row.held_on <= today:
            items.append(TaskItem(COUNT, "council.council_seat", url_args, None, facts))
        if (
            row.state == "counted"
            and "affairs" in local_roles
            and actor.id not in (row.counted_by, row.winner_id)
        ):
            items.append(TaskItem(CERTIFY, "council.council_seat", url_args, None, facts))
    for place, seat, vacancy in queries.vacancies_in(actor.paths(*ORGANISERS)):
        until = datetime.combine(vacancy.due_on + timedelta(days=1), time(), ZONE)
        url_args, facts = (
            {"place": place.code, "number": seat.number},
            {"place": place.name, "number": seat.number},
        )
        items.append(TaskItem(BY_ELECTION, "council.announce", url_args, until, facts))
    return items
