"""Hook implementations for supervision: supervisors, payment holds, open findings and overdue supervisors."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from operator import itemgetter
from typing import Any

from flask import render_template, url_for
from flask_babel import gettext as _
from markupsafe import Markup
from sqlalchemy import ColumnElement, exists, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.queries import holders
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.hookspecs import Defect
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.hook_queries import list_recused_people
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import SubjectLink
from micro_projects.supervision.oversight import queries, rules, task_queries
from micro_projects.supervision.oversight.findings import paper_actions, review_queries, unrecovered_queries
from micro_projects.supervision.oversight.findings import queries as finding_queries
from micro_projects.supervision.oversight.findings.correctable import list_finding_records
from micro_projects.supervision.oversight.findings.rules import ANY_HANDLER
from micro_projects.supervision.oversight.machine import FINDING_STATES, FINDING_TONES
from micro_projects.supervision.oversight.models import Finding, Supervision
from micro_projects.supervision.oversight.next_steps import list_steps
from micro_projects.supervision.oversight.outside import queries as outside_queries
from micro_projects.supervision.oversight.outside.correctable import list_inspection_records
from micro_projects.supervision.oversight.outside.display import (
    describe_days,
    describe_result,
    name_inspection,
)
from micro_projects.supervision.oversight.panel.rules import FINISHED
from micro_projects.supervision.oversight.visits import photo_queries, update_queries
from micro_projects.supervision.oversight.visits.correctable import list_update_records
from micro_projects.voting import hookspecs as voting_hookspecs
from micro_projects.web.context import now
from micro_projects.web.formatting import ZONE, last_minute
lazy from micro_projects.supervision.oversight.findings import actions as finding_actions
lazy from micro_projects.supervision.oversight.panel import actions as panel_actions
lazy from micro_projects.supervision.oversight.supervisors import seat_actions, supervision_actions

SHORT = 40
"""The maximum characters of a finding's text on a payment's page."""
HOLDS = {
    "raised": N_("居民监督员已依据发现事项%(finding)s“%(text)s”暂缓付款，责任方须在%(due)s前书面答复。"),
    "answered": N_(
        "居民监督员已依据发现事项%(finding)s“%(text)s”暂缓付款。现已书面答复，待%(holder)s在%(due)s前复查。"
    ),
}
"""Messages explaining a payment hold, by the finding's state."""


def supervisors(project_id: int) -> set[int]:
    return queries.serving(project_id)


def describe(ids: Sequence[int]) -> dict[int, SubjectLink]:
    rows = db.session.scalars(select(Finding).where(Finding.id.in_(ids)))
    return {
        finding.id: SubjectLink(_("发现事项%(code)s", code=finding.code), f"/findings/{finding.code}")
        for finding in rows
    }


def payment_holds(project_id: int) -> list[str]:
    return [
        _(
            HOLDS[finding.state],
            finding=finding.code,
            text=finding.told if len(finding.told) <= SHORT else f"{finding.told[:SHORT]}…",
            due=last_minute(finding.due_at),
            holder=_(rules.REVIEWERS[review_queries.get_reviewer_role(finding, now())])
            if finding.state == "answered"
            else "",
        )
        for finding in finding_queries.holds(project_id)
    ]


def payment_part(project: Project, request: PaymentRequest, by: Actor | None) -> Markup:
    """Render the findings section of a payment's page; empty if there are none and the user cannot raise one."""
    raises = by is not None and (
        rules.office_of(by, project.path)
        or ("supervisor" in by.roles and queries.may_supervise(project.id, by.id))
    )
    rows = finding_queries.of_payment(project.id, request.number)
    page = render_template(
        "supervision/oversight/_payment.html",
        project=project,
        payment=request,
        rows=rows,
        may_raise=raises,
        states=FINDING_STATES,
        tones=FINDING_TONES,
        rules=rules,
        now=now(),
    )
    return Markup(page if rows or raises else "")  # nosec B704 - a template of ours, escaped there


def raise_after_objection(project: Project, answer: str, by: Actor, now: datetime) -> None:
    """Turn an upheld objection, which can hold nothing in a project on paper, into a finding."""
    finding_actions.raise_finding(by, project.subject, "defect", answer, now, acting_for="objection")


def open_findings(project_id: int) -> list[int]:
    return finding_queries.open_of(project_id)


def project_defects(project_id: int) -> list[Defect]:
    """Return a project's open findings as the defects that block release of its retention."""
    rows = finding_queries.open_rows(project_id)
    contract = (
        project_queries.contract(project_id)
        if rows and project_queries.by_id(project_id).retention_until
        else None
    )
    last = finding_queries.last_chances(rows)
    since = {
        finding.id: _get_rectification_start(finding, contract, last.get(finding.id)) for finding in rows
    }
    return [
        Defect(
            finding.id,
            _("发现事项%(code)s", code=finding.code),
            f"/findings/{finding.code}",
            since[finding.id],
            reported_at=finding.raised_at,
        )
        for finding in rows
    ]


def _get_rectification_start(
    finding: Finding, contract: Contract | None, last: datetime | None
) -> datetime | None:
    """Return when the contractor's period to rectify a finding began, or None if none is running.

    Only an unanswered defect raised under `contract` counts. From `last`, the final rejection, answers no longer
    stop the period.
    """
    if finding.severity not in rules.DEFECTS or finding.payment is not None:
        return None
    office = "contractor" if "contractor" in finding.offices else ANY_HANDLER
    if office not in finding.offices:
        return None
    since = last or (finding.state_since if office in finding.pending else None)
    return since if contract and contract.at <= finding.raised_at else None


def project_findings(project_id: int) -> list[dict[str, Any]]:
    """Return the findings and the outside inspections, newest first. A notice to rectify is listed once."""
    own = [
        {
            "title": _(rules.SEVERITIES[finding.severity]),
            "text": finding.told,
            "url": f"/findings/{finding.code}",
            "at": finding.raised_at,
            "by": _(rules.RAISED_AS[finding.raised_as]),
            "state": _(FINDING_STATES[finding.state]),
            "tone": FINDING_TONES[finding.state],
        }
        for finding, _name in finding_queries.of_subject(project_id)
        if not finding.outside_id
    ]
    outside = map(_describe_inspection, outside_queries.list_for_project(project_id))
    return sorted([*own, *outside], key=itemgetter("at"), reverse=True)


def _describe_inspection(inspected: outside_queries.Inspected) -> dict[str, Any]:
    inspection, finding = inspected
    state, tone = describe_result(inspected)
    return {
        "title": name_inspection(inspection),
        "text": _("：").join(
            filter(None, (describe_days(inspection.happened_on, inspection.entered_at), inspected.text))
        ),
        "url": f"/findings/{finding.code}" if finding else f"/outside-inspections/{inspection.code}",
        "at": midnight(inspection.happened_on, ZONE),
        "by": inspection.office_name_told,
        "state": state,
        "tone": tone,
    }


def funded(project: Project, by: Actor, now: datetime) -> None:
    """Open the call for supervisors when a project is funded (X2)."""
    if get_ruleset(project).supervisor_panel:
        panel_actions.add_project(project, by, now)
    else:
        supervision_actions.open_call(project, by, now)


def drawn(lot: RandomDraw, members: Sequence[int], by: Actor, now: datetime) -> None:
    """Seat a batch's panel or a project's supervisors once their random draw is complete."""
    if lot.subject_kind == "cycle":
        panel_actions.seat_drawn_panel(lot, members, by, now)
    else:
        seat_actions.seat_drawn_supervisors(lot, members, by, now)


def silent(project_id: int, what: str, by: Actor, now: datetime) -> None:
    """Replace supervisors who missed the task `what`, as reserves allow, and any recused ones (X8)."""
    began = [wait.since for wait in project_queries.list_overdue_tasks(project_id, now) if wait.what == what]
    project = project_queries.by_id(project_id)
    impartial = queries.serving(project_id) - list_recused_people(project_id)
    if impartial and not Scope({project.place_id: project.path}, now).filter_available(impartial):
        seat_actions.replace(by, project_id, sorted(impartial), "office", now)  # all are away
    seat_actions.replace_silent(by, project, max(began, default=now), now)


def marks_denied(round_: SubjectRow, text: str, by: Actor, now: datetime) -> None:
    """Raise a serious finding against a round when a sampled resident recorded as having voted denies it.

    A reviewer checks in the supervisory committee's place, so the committee reviews the answer. Those who keep the
    roll answer it, or the first other office that has somebody to.
    """
    acting_for = "" if rules.office_of(by, round_.path) else "affairs"
    offices = ("worker", "officer", "moderator")
    staffed = {holder.role for holder in holders(round_.path, now, offices) if holder.person_id != by.id}
    office = next((office for office in offices if office in staffed), ANY_HANDLER)
    finding_actions.raise_finding(by, round_, "serious", text, now, office=office, acting_for=acting_for)


def lot_wanted() -> ColumnElement[bool]:
    """Return the SQL condition that a supervisor draw is still needed, meaning a project of it is not settled."""
    is_open = Project.state.not_in(FINISHED)
    for_panel = exists().where(
        Supervision.panel_id == RandomDraw.subject_id, Project.id == Supervision.project_id, is_open
    )
    return exists().where(Project.id == RandomDraw.subject_id, is_open) | for_panel


def list_project_links(project: Project, actor: Actor | None) -> list[tuple[str, str]]:
    if project.state in FINISHED:
        return []
    return [(_("居民监督员：职责和报名"), url_for("oversight.call", code=project.code))]


BINDINGS = (
    execution_hookspecs.select_posted_photo.bind(photo_queries.select_posted_photo),
    execution_hookspecs.select_updates.bind(update_queries.select_updates),
    disclosure_hookspecs.list_correctable.bind("project", list_update_records),
    execution_hookspecs.list_unrecovered.bind(unrecovered_queries.list_unrecovered),
    execution_hookspecs.select_unrecovered_sum.bind(unrecovered_queries.select_unrecovered_sum),
    execution_hookspecs.can_volunteer.bind(task_queries.can_volunteer),
    execution_hookspecs.collect_project_links.bind(list_project_links),
    disclosure_hookspecs.list_correctable.bind("project", list_finding_records),
    disclosure_hookspecs.list_correctable.bind("project", list_inspection_records),
    disclosure_hookspecs.list_correctable.bind("cycle", list_inspection_records),
    disclosure_hookspecs.select_lot_needed.bind(queries.PURPOSE, lot_wanted),
    execution_hookspecs.find_project_supervisors.bind(supervisors),
    inbox_hookspecs.describe_subjects.bind("finding", describe),
    execution_hookspecs.select_defect_count.bind(finding_queries.count_about),
    next_step_hookspecs.list_next_steps.bind("oversight", list_steps),
    inbox_hookspecs.load_disputed_record.bind("paper", paper_actions.DisputedPaper),
    voting_hookspecs.vote_denied.bind(marks_denied),
    execution_hookspecs.project_funded.bind(funded),
    disclosure_hookspecs.lot_drawn.bind(queries.PURPOSE, drawn),
    execution_hookspecs.paper_objection_upheld.bind(raise_after_objection),
    execution_hookspecs.supervisor_overdue.bind(silent),
    execution_hookspecs.collect_payment_holds.bind(payment_holds),
    execution_hookspecs.render_payment_sections.bind(payment_part),
    execution_hookspecs.collect_open_findings.bind(open_findings),
    execution_hookspecs.collect_project_defects.bind(project_defects),
    execution_hookspecs.select_project_relations.bind(task_queries.select_project_relations),
    execution_hookspecs.select_project_periods.bind(task_queries.select_project_periods),
    execution_hookspecs.list_past_supervisors.bind(task_queries.list_past_supervisors),
    execution_hookspecs.collect_project_findings.bind(project_findings),
)
