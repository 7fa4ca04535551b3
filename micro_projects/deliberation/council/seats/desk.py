"""Task list entries for by-elections, declarations of interest and challenges; at most three queries per role."""

from __future__ import annotations

from datetime import datetime, time, timedelta

from micro_projects.deliberation.council.recusals import interest_queries
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.deliberation.council.seats import queries as seat_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.desk import DeskItem
from micro_projects.kernel.refusal import N_
from micro_projects.web.formatting import ZONE

DECLARE = N_("申报您的利害关系：现在公开的名单里写着“尚未申报”")
CHALLENGED = N_("有人提出您在会议%(session)s第%(item)d项应当回避：请看是否自己回避")
BY_ELECTION = N_("%(place)s议事会第%(number)d席空缺：公告补选")
COUNT = N_("%(place)s议事会第%(number)d席的补选：录入结果")
CERTIFY = N_("%(place)s议事会第%(number)d席的补选：确认结果")
OFF_ROLL = N_("议事会成员%(name)s已不在名册上：登记离任")
ORGANISERS = frozenset({"committee", "worker"})


def desk(actor: Actor, now: datetime) -> list[DeskItem]:
    """Return the actor's tasks on by-elections, undeclared interests, recusal challenges and members off the roll."""
    items = _by_elections(actor, now)
    if member_of := [h.place_id for h in actor.holdings if h.role == "council_member"]:
        for code in interest_queries.undeclared(actor.id, member_of):
            items.append(DeskItem(DECLARE, "council.interests", {"place": code}, None, {}))
        for session, number, starts_at in member_queries.challenged(actor.id):
            facts = {"session": session, "item": number}
            items.append(
                DeskItem(CHALLENGED, "council.recusals", {"code": session}, starts_at, facts, begins=True)
            )
    if administers := [h.path for h in actor.holdings if h.role == "admin"]:
        for code, token, name in seat_queries.off_roll(administers, now.astimezone(ZONE).date()):
            at = {"place": code, "token": token}
            items.append(DeskItem(OFF_ROLL, "council.end_member", at, None, {"name": name}))
    return items


def _by_elections(actor: Actor, now: datetime) -> list[DeskItem]:
    """Return the tasks to announce, count or certify by-elections in the actor's areas."""
    items: list[DeskItem] = []
    today = now.astimezone(ZONE).date()
    for place, row, number in seat_queries.waiting_in(actor.paths(*ORGANISERS, "affairs")):
        at, facts = {"place": place.code, "number": number}, {"place": place.name, "number": number}
        there = actor.roles_in(place.path)
        if row.state == "announced" and there & ORGANISERS and row.held_on <= today:
            items.append(DeskItem(COUNT, "council.council_seat", at, None, facts))
        if row.state == "counted" and "affairs" in there and actor.id not in (row.counted_by, row.winner_id):
            items.append(DeskItem(CERTIFY, "council.council_seat", at, None, facts))
    for place, seat, vacancy in seat_queries.vacancies_in(actor.paths(*ORGANISERS)):
        until = datetime.combine(vacancy.due_on + timedelta(days=1), time(), ZONE)
        at, facts = {"place": place.code, "number": seat.number}, {"place": place.name, "number": seat.number}
        items.append(DeskItem(BY_ELECTION, "council.announce", at, until, facts))
    return items
