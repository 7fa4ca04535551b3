"""The next steps of council seats: by-elections, declarations of interest and members off the roll."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from posixpath import commonpath

from flask_babel import gettext as _

from micro_projects.community.next_steps.assignment import (
    assign_step,
    build_community_record,
    get_place_code,
    involves_viewer,
    offer_to_viewer,
)
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.recusals import interest_queries
from micro_projects.deliberation.council.seats import queries
from micro_projects.deliberation.council.seats.rules import bar_certifiers
from micro_projects.deliberation.council.step_queries import load_sessions
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.web.formatting import ZONE

DECLARE = N_("会议将就具体项目表决，请在会前申报利害关系")
BY_ELECTION = N_("公告补选")
COUNT = N_("录入补选结果")
CERTIFY = N_("确认补选结果")
OFF_ROLL = N_("议事会成员%(name)s已不在名册上，请登记离任")
ORGANISERS = frozenset({"committee", "worker"})

label_task("seat.count", NC_("task", "录入补选结果"), Button.ENTER)
label_task("seat.certify", NC_("task", "确认补选结果"), Button.CONFIRM)
label_task("seat.announce", NC_("task", "公告补选"), Button.ARRANGE)
label_task("seat.declare", NC_("task", "申报利害关系"), Button.WRITE)
label_task("seat.end", NC_("task", "登记成员离任"), Button.RECORD)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return the steps of vacant seats, and the viewer's own duties about membership."""
    return [*_iter_by_election_steps(scope), *_iter_declaration_steps(scope), *_iter_departure_steps(scope)]


def _build_seat_record(place: Place, number: int) -> OpenRecord:
    page = Link("council.council_seat", {"place": place.code, "number": number})
    return OpenRecord(
        kind="seat",
        code=f"{place.code}-SEAT{number}",
        title=_("议事会第%(number)d席", number=number),
        stage=N_("空缺"),
        place_id=place.id,
        page=page,
    )


def _iter_by_election_steps(scope: Scope) -> Iterator[NextStep]:
    if not involves_viewer(scope, *ORGANISERS, "affairs"):
        return
    paths = [commonpath(list(scope.paths.values()))]
    for place, election, number in queries.waiting_in(paths):
        if place.id not in scope.paths:
            continue
        assign = partial(assign_step, scope, _build_seat_record(place, number))
        if election.state == "announced":
            yield assign(ORGANISERS, "seat.count", COUNT, not_before=midnight(election.held_on, ZONE))
        else:
            yield assign(
                {"affairs"},
                "seat.certify",
                CERTIFY,
                excluding=bar_certifiers(election.counted_by, election.winner_id),
            )
    for place, seat, vacancy in queries.vacancies_in(paths):
        if place.id in scope.paths:
            record = _build_seat_record(place, seat.number)
            yield assign_step(
                scope,
                record,
                ORGANISERS,
                name="seat.announce",
                what=BY_ELECTION,
                page=Link("council.announce", record.page.args),
                due=midnight(vacancy.due_on, ZONE, 1),
            )


def _iter_declaration_steps(scope: Scope) -> Iterator[NextStep]:
    """Ask a member who has declared nothing, but only before a meeting at which an interest could matter."""
    viewer = scope.viewer
    if viewer is None or "council_member" not in viewer.roles:
        return
    council_ids = {holding.place_id for holding in viewer.holdings if holding.role == "council_member"}
    next_sessions = {
        row.session.place_id: row
        for row in reversed(scope.load_once(load_sessions))
        if row.session.place_id in council_ids
        and row.session.state == "convened"
        and scope.now < row.session.starts_at
        and any(item.subject_code and not item.purpose.startswith("cycle.") for item in row.items)
    }
    undeclared = interest_queries.undeclared(viewer.id, list(next_sessions)) if next_sessions else []
    for place_id, row in next_sessions.items():
        if (code := get_place_code(scope, place_id)) in undeclared:
            yield offer_to_viewer(
                scope,
                build_community_record(scope, place_id, _("居民议事会"), N_("议事会成员")),
                role="council_member",
                name="seat.declare",
                what=DECLARE,
                page=Link("council.interests", {"place": code}),
                due=row.session.starts_at,
            )


def _iter_departure_steps(scope: Scope) -> Iterator[NextStep]:
    viewer = scope.viewer
    if viewer is None or "admin" not in viewer.roles:
        return
    place_ids = {get_place_code(scope, place_id): place_id for place_id in scope.paths}
    for code, token, name in queries.off_roll(viewer.paths("admin"), scope.now.astimezone(ZONE).date()):
        if code in place_ids:
            page = Link("council.end_member", {"place": code, "token": token})
            yield offer_to_viewer(
                scope,
                build_community_record(scope, place_ids[code], _("居民议事会"), N_("议事会成员")),
                role="admin",
                name="seat.end",
                what=OFF_ROLL,
                page=page,
                facts={"name": name},
            )
