"""The next steps after a death: confirming it, and filling each duty. A vacant seat has its own."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from flask_babel import gettext as _

from micro_projects.community.next_steps.assignment import assign_step, get_place_code
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.appointments.queries import list_pending, load_linked, load_unproven
from micro_projects.community.people.appointments.rules import CONFIRMERS
from micro_projects.community.people.deaths import queries, rules
from micro_projects.community.people.deaths.queries import NamedReport
from micro_projects.community.people.leave.rules import DUTIES, OPTIONAL
from micro_projects.community.people.rules import ROLES
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord, Remedy
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

_SUFFIX = "-QS"
_ADMIN = frozenset({"admin"})

label_task("death.confirm", NC_("task", "核实去世登记"), Button.CHECK)
label_task("death.replace", NC_("task", "确定接任人"), Button.RECORD)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return the confirmation of each undecided report, and the filling of each duty that a death left."""
    if (scope.code and _SUFFIX not in scope.code) or not scope.is_for(CONFIRMERS):
        return []
    reports = queries.list_open()
    undecided = [report for report in reports if not report.row.confirmed and report.place.id in scope.paths]
    deaths = [report for report in reports if report.row.confirmed]
    return [*_iter_confirmations(scope, undecided), *_iter_replacements(scope, deaths)]


def _iter_confirmations(scope: Scope, reports: Sequence[NamedReport]) -> Iterator[NextStep]:
    if not reports:
        return
    unproven = load_unproven({*scope.actors, *(report.row.reported_by for report in reports)}, scope.now)
    for row, place, _name in reports:
        page = Link("founding.show_deaths", {"place": place.code})
        # The board is public, so an unconfirmed report does not name its subject.
        record = OpenRecord(
            kind="death",
            code=f"{place.code}{_SUFFIX}{row.id}",
            title=_("去世登记"),
            stage=N_("登记待确认"),
            place_id=place.id,
            page=page,
        )
        people = rules.find_confirmers(
            [scope.actors[key] for key in scope.find_people(CONFIRMERS, place.id)],
            place.path,
            person_id=row.person_id,
            reporter_id=row.reported_by,
            unproven=unproven,
        ) - load_linked(row.reported_by, row.reported_at)
        remedy = N_("请联系其他任职人员确认，或撤回登记")
        yield NextStep(
            "death.confirm",
            record,
            N_("核实去世登记是否有误") if row.reverses_id else N_("核实去世登记"),
            roles=CONFIRMERS & {role for key in people for role in scope.actors[key].roles} or _ADMIN,
            people=people,
            remedy=Remedy(remedy, page, CONFIRMERS, scope.filter_available([row.reported_by])),
        )


def _iter_replacements(scope: Scope, deaths: Sequence[NamedReport]) -> Iterator[NextStep]:
    """Ask the administrator for successors. Where the work can go on without one, this lapses."""
    if not deaths:
        return
    deadlines = {
        row.id: (row.decided_at or scope.now) + rules.TIME_TO_REPLACE for row, _place, _name in deaths
    }
    proposed = {(row.appointment.role, row.place.id) for row in list_pending()}
    for ended, holding in queries.list_ended_terms(deadlines, without_successor=True):
        role = holding.role
        place_id = holding.place_id
        if (
            holding.acting
            or role not in DUTIES
            or place_id not in scope.paths
            or (role, place_id) in proposed
        ):
            continue
        holders = [scope.actors[key] for key in scope.find_holders(role, place_id)]
        path = scope.paths[place_id]
        is_optional = role in OPTIONAL or any(holder.holds_own(frozenset({role}), path) for holder in holders)
        due = deadlines[ended.report_id]
        if is_optional and due <= scope.now:
            continue
        place = get_place_code(scope, place_id)
        record = OpenRecord(
            kind="death",
            code=f"{place}{_SUFFIX}{ended.report_id}-{holding.id}",
            title=_(ROLES[role]),
            stage=N_("空缺"),
            place_id=place_id,
            page=Link("people.place_roles", {"place": place, "add": 1}),
        )
        step = assign_step(scope, record, _ADMIN, "death.replace", N_("为已故人员的职务确定接任人"), due=due)
        yield replace(step, optional=is_optional)
