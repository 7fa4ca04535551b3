"""Commands that hear a contractor before an officer decides whether to suspend it."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.places.queries import due_after
from micro_projects.execution.contractors import queries, rules, suspension_actions
from micro_projects.execution.contractors.conflict_queries import require_untied
from micro_projects.execution.contractors.log_names import name_in_summary
from micro_projects.execution.contractors.models import Contractor, Hearing
from micro_projects.execution.contractors.providers.actions import enter_statement
from micro_projects.execution.project import parties, refusals
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import url
from micro_projects.execution.project.queries import by_id, newest_contract
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

_INVITED = N_("街道将就项目“%(title)s”决定是否暂停您的单位承接项目，目前尚无结论。请在%(until)s前说明情况。")
_CLEARED = N_("项目%(code)s“%(title)s”：街道经核实，决定不暂停%(firm)s承接项目。")


def open_hearing(
    by: Actor, project: Project, ground: str, now: datetime, *, known_at: datetime | None = None
) -> None:
    """Ask the project's contractor to answer a possible ground for suspension. Nothing is published.

    Does nothing if it is already being heard or suspended for it, or was cleared of a fact known since `known_at`.
    """
    contract = newest_contract(project.id)
    if contract is None or queries.suspension(project.id, contract.contractor_id, ground, known_at):
        return
    earlier = db.session.scalars(select(Hearing).filter_by(project_id=project.id)).all()
    if (contract.contractor_id, ground, None) in {
        (row.contractor_id, row.ground, row.decided_at) for row in earlier
    }:
        return
    number = len(earlier) + 1
    contractor = db.session.get_one(Contractor, contract.contractor_id)
    db.session.add(
        Hearing(
            project_id=project.id, number=number, contractor_id=contractor.id, ground=ground, opened_at=now
        )
    )
    write_audit_entry(by, "project.open_hearing", project.ref, now, number=number, ground=ground)
    message = build_message(_INVITED, title=project.title, until=due_after(now, rules.HEARING_DAYS))
    send_notification(
        [contractor.person_id], message, f"{url(project)}/hearings/{number}/answer", now, at_once=True
    )


def answer_hearing(by: Actor, hearing: Hearing, text: str, now: datetime) -> None:
    """Record the contractor's answer. A late one counts too, until the officer has decided."""
    project = by_id(hearing.project_id)
    permit(by, "project.answer_hearing", project.place_id, project.path)
    contractor = db.session.get_one(Contractor, hearing.contractor_id)
    require(parties.acts_for(by, project, contractor), refusals.NOT_YOUR_CONTRACT)
    require(not (hearing.answer or hearing.decided_at), WRONG_STATE)
    require(text.strip(), refusals.REASON_NEEDED)
    if parties.is_clerk(by, project, contractor):
        enter_statement(by, project, contractor, "hearing", now)
    hearing.answer = text
    write_audit_entry(by, "project.answer_hearing", project.ref, now, number=hearing.number)


def decide_hearing(by: Actor, hearing: Hearing, reason: str, now: datetime, *, suspend: bool) -> None:
    """Post the notice of suspension (E7) once the time to answer is up, or clear the contractor at any time."""
    project = by_id(hearing.project_id)
    permit(by, "project.decide_hearing", project.place_id, project.path)
    require_untied(by.id, hearing.contractor_id, now)
    require(hearing.decided_at is None, WRONG_STATE)
    require(reason.strip(), refusals.REASON_NEEDED)
    hearing.decided_at = now
    write_audit_entry(by, "project.decide_hearing", project.ref, now, number=hearing.number, suspend=suspend)
    contractor = db.session.get_one(Contractor, hearing.contractor_id)
    if suspend:
        suspension_actions.require_time_to_answer(hearing.opened_at, now)
        suspension_actions.suspend(by, project, hearing.ground, reason, now, contractor_id=contractor.id)
        return
    message = build_message(
        _CLEARED, code=project.code, title=project.title, firm=name_in_summary(contractor)
    )
    suspension_actions.announce_decision(project, contractor, message, reason, now)
