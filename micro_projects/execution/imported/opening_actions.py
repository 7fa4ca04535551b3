"""Confirm a running project's opening balances, after which it continues: on paper if it has a contract."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import second_person
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.notices.actions import require_gate
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.imported import rules
from micro_projects.execution.imported.actions import describe_line, record_source
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.imported.review_queries import load_standing
from micro_projects.execution.money.funds import actions as funds_actions
from micro_projects.execution.project import task_actions
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.size_rules import is_small_repair
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.kernel.subject import Subject
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

OPENED = N_(
    "导入的项目%(code)s“%(title)s”在本系统接续办理，期初余额经两人确认：此前已付%(paid)s，未付%(unpaid)s。"
    "此前的步骤没有在本系统公示或核实。"
)


def vouch_for_balances(by: Actor, row: ImportedProject, now: datetime) -> None:
    """Become the first person behind balances that were imported on the command line or by an administrator."""
    permit(by, "project.import", row.place_id, row.path)
    standing = load_standing(row)
    require(standing.awaits == "vouching", rules.NOT_WAITING)
    second_person.require_independent(by, standing.involved_ids, now, rules.SAME_PERSON)
    row.prepared_by = by.id
    audit_trail.write_audit_entry(
        by, "project.vouch_for_balances", None, now, place=row.place_id, code=row.code
    )


def confirm_balances(by: Actor, row: ImportedProject, now: datetime, *, from_budget: bool) -> Project:
    """Create the project at its stage in an open cycle and post its opening balances.

    They are charged to the year's budget if `from_budget`; otherwise the project brings its own money, which the
    reviewer must have approved.
    """
    permit(by, "project.confirm_opening", row.place_id, row.path)
    require(row.is_waiting, rules.NOT_WAITING)
    cycle = _require_confirmable(by, row, now, from_budget=from_budget)
    project = _create_project(row, cycle, now)
    row.confirmed_by = by.id
    row.confirmed_at = now
    row.project_id = project.id
    db.session.flush()
    if not project.on_paper and db.session.get_one(Place, row.place_id).uses("online_steps"):
        task_actions.open_task(
            project, "procure", "officer", now, due=place_queries.due_after(now, cycle.pack.procure_days)
        )
    audit_trail.apply_transition(project, MACHINE, rules.RUNNING[row.stage], by=by, at=now)
    paid = row.paid or ZERO
    moves = (
        ("pool" if from_budget else "grant", "committed", row.contracted or row.budget),
        ("committed", "contracted", row.contracted or ZERO),
        ("contracted", "paid", paid),
    )
    message = build_message(OPENED, code=project.code, title=project.title, paid=paid, unpaid=row.unpaid)
    facts = {"imported": [describe_line(row)], "became": project.state}
    funds_actions.post(by, "opening", project.subject, moves, message, now, facts=facts)
    execution_hookspecs.project_funded.emit(project, by, now)
    return project


def confirm_source(by: Actor, row: ImportedProject, now: datetime, *, from_budget: bool) -> None:
    """Confirm which money paid for a project of this year that had ended before the import."""
    permit(by, "project.confirm_opening", row.place_id, row.path)
    require(row.lacks_source and load_standing(row).awaits, rules.NOT_WAITING)
    cycle = _require_confirmable(by, row, now, from_budget=from_budget)
    record_source(by, row, cycle, now, from_budget=from_budget)


def _require_confirmable(by: Actor, row: ImportedProject, now: datetime, *, from_budget: bool) -> Cycle:
    """Check the second person, and any review and notice that the line needs. Return the batch that takes it."""
    standing = load_standing(row)
    require(standing.awaits != "vouching", rules.SAME_PERSON)
    second_person.require_independent(by, standing.involved_ids, now, rules.SAME_PERSON)
    cycle = require_found(standing.open_cycle, rules.NO_OPEN_CYCLE)
    if row.subject_id:
        require_gate(Subject(rules.SUBJECT_KIND, row.subject_id), "E9", now)
        require(from_budget != row.brings_money, rules.OTHER_SOURCE)
    else:
        require((from_budget or row.lacks_source) and not standing.grounds, rules.NEEDS_REVIEW)
    return cycle


def _create_project(row: ImportedProject, cycle: Cycle, now: datetime) -> Project:
    """Create a project without a proposal. Its code starts with the cycle's, as the verifier expects."""
    code = f"{cycle.code}-{row.code.rpartition('-')[2]}"
    subject = audit_trail.new_subject("project", code, row.place_id, row.path, cycle.id)
    approved = max(row.budget, row.contracted or ZERO)
    project = Project(
        id=subject.id,
        subject=subject,
        title=row.title,
        kind=row.kind,
        location=row.location,
        approved=approved,
        cap=max(approved, cycle.pack.cap(row.kind)),
        simplified=cycle.pack.is_small(approved),
        by_kind=cycle.pack.by_kind,
        small_repair=is_small_repair(row.kind, approved, cycle.pack),
        on_paper=bool(row.contracted),
        born_at=now,
        state=MACHINE.start,
        state_since=now,
    )
    db.session.add(project)
    db.session.flush()
    return project
