"""Commands for a project's call for supervisors and residents' applications (X2)."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.inbox.actions import add_followers
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.deliberation.council.recusals.queries import list_recused_from
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.proposals.proposal.page_queries import households
from micro_projects.supervision.oversight import notifications, queries, rules
from micro_projects.supervision.oversight.models import Consent, Supervision
from micro_projects.supervision.oversight.panel import volunteering
from micro_projects.supervision.oversight.panel.rules import FINISHED
from micro_projects.supervision.oversight.supervisors import seat_queries
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import Sentence, build_message

CALLED = N_(
    "项目%(code)s“%(title)s”公开征集居民监督员：与项目没有利害关系的本社区居民都可以报名，%(until)s截止，之后公开抽签。"
)
LATE = N_("项目%(code)s“%(title)s”的监督员抽签到期尚无准备记录，应由社区工作者或召集人办理，%(due)s到期。")
NOBODY = N_("项目%(code)s“%(title)s”的监督员抽签到%(due)s还不能准备：现在没有可以抽签的人，监督员仍有空缺。")


def open_call(project: Project, by: Actor, now: datetime) -> None:
    calendar = place_queries.calendar()
    until = add_working_days(now, rules.CONSENT_DAYS, calendar)
    call = Supervision(
        project_id=project.id,
        opened_at=now,
        consent_until=until,
        lot_due_at=add_working_days(now, rules.CONSENT_DAYS + rules.LOT_DAYS, calendar),
        overdue_at=None,
        load=get_ruleset(project).supervisor_load,
    )
    publish_call(project, call, build_message(CALLED, **build_message_params(project), until=until), by, now)


def publish_call(project: Project, call: Supervision, sentence: Sentence, by: Actor, now: datetime) -> None:
    """Store and publish a call for supervisors, and subscribe the proposal's backers to the project."""
    db.session.add(call)
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "supervision.open", project.ref, now, until=call.consent_until.isoformat()
    )
    if project.proposal_id and project.author_id:
        add_followers(
            notifications.list_initial_followers(project.proposal_id, project.author_id), project.ref, now
        )
    disclose_about(project, "supervision.open", sentence, at=now)


def consent(by: Actor, project: Project, now: datetime) -> None:
    """Register the actor as a volunteer supervisor of the project, or for its batch's panel."""
    permit(by, "supervision.consent", project.place_id, project.path)
    call = queries.supervision(project.id)
    if call.panel:
        volunteering.join_panel(by, call.panel, project, now)
        return
    require(call.takes_volunteers(now) and project.state not in FINISHED, rules.CALL_OVER)
    require(by.id not in related(project), rules.INTERESTED)
    require(not by.is_bound_by(rules.NOT_FREE), rules.HANDLES_IT)
    require(not seat_queries.find_at_capacity([by.id], call.load), rules.ENOUGH, most=call.load)
    row = db.session.get(Consent, (project.id, by.id))
    require(row is None or row.withdrawn_at is not None, rules.ALREADY_IN)
    if row is None:
        db.session.add(Consent(project_id=project.id, person_id=by.id, at=now, withdrawn_at=None))
    else:
        row.at = now
        row.withdrawn_at = None
    audit_trail.write_audit_entry(by, "supervision.consent", project.ref, now)


def withdraw(by: Actor, project: Project, now: datetime) -> None:
    """Withdraw the actor's application to supervise, before the call is over."""
    permit(by, "supervision.withdraw", project.place_id, project.path)
    call = queries.supervision(project.id)
    if call.panel:
        volunteering.leave_panel(by, call.panel, project, now)
        return
    require(call.takes_volunteers(now) and project.state not in FINISHED, rules.CALL_OVER)
    row = queries.consent(project.id, by.id)
    require(row is not None, rules.NOT_IN)
    assert row is not None
    row.withdrawn_at = now
    audit_trail.write_audit_entry(by, "supervision.withdraw", project.ref, now)


def interested(project: Project) -> set[int]:
    person_ids: set[int] = {project.author_id} if project.author_id else set()
    for kind, subject_id in (("project", project.id), ("proposal", project.proposal_id)):
        if subject_id and audit_trail_hookspecs.find_interested_people.is_implemented(kind):
            person_ids |= audit_trail_hookspecs.find_interested_people(kind, subject_id)
    return person_ids


def related(project: Project) -> set[int]:
    """Return those barred from supervising: people with a conflict, and the authors' households."""
    return interested(project) | households(project.proposal_id or 0)


def find_recused_members(project: Project) -> set[int]:
    """Return the council members who were recused when the project or its proposal was on an agenda."""
    return list_recused_from([project.id, project.proposal_id or 0])


def disclose_overdue(by: Actor, call: Supervision, now: datetime, *, nobody: bool = False) -> None:
    """Publish that a supervisor draw is overdue; `nobody` reports that there are no eligible candidates."""
    project = db.session.get_one(Project, call.project_id)
    permit(by, "supervision.disclose_overdue", project.place_id, project.path)
    due = call.lot_due_at
    call.overdue_at = now
    audit_trail.write_audit_entry(by, "supervision.disclose_overdue", project.ref, now)
    message = build_message(NOBODY if nobody else LATE, **build_message_params(project), due=due)
    disclose_about(project, "supervision.overdue", message, at=now)


def build_message_params(project: Project) -> dict[str, str]:
    return {"code": project.code, "title": project.title}


def url(project: Project) -> str:
    return f"/projects/{project.code}/oversight"
