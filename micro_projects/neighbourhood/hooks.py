"""Hook implementations and event listeners of the neighbourhood package."""

from __future__ import annotations

from collections.abc import Sequence

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.files import hookspecs as file_hookspecs
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.deliberation.moderation import hookspecs as moderation_hookspecs
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.hookspecs import Defect
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.subject import SubjectLink
from micro_projects.neighbourhood.exchange import hooks as exchange_hooks
from micro_projects.neighbourhood.mediation.queries import has_any
from micro_projects.neighbourhood.next_steps import list_next_steps
from micro_projects.neighbourhood.problem_reports.funding_actions import proposal_moved
from micro_projects.neighbourhood.problem_reports.mobile_pages import phone_tasks
from micro_projects.neighbourhood.problem_reports.urgent_actions import gate_opened
from micro_projects.neighbourhood.problem_reports.urgent_queries import select_urgent_grounds
from micro_projects.neighbourhood.service_requests import defect_queries, page_queries, queries, rules
from micro_projects.neighbourhood.service_requests.actions import open_unsolved
from micro_projects.neighbourhood.service_requests.hidden_reports import is_handler
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.supervision.evaluations import hookspecs as evaluation_hookspecs
from micro_projects.supervision.oversight import hookspecs as oversight_hookspecs


def describe(ids: Sequence[int]) -> dict[int, SubjectLink]:
    rows = db.session.scalars(select(ServiceRequest).where(ServiceRequest.id.in_(ids)))
    return {
        service_request.id: SubjectLink(
            _("居民反映事项%(code)s", code=service_request.code), f"/matters/{service_request.code}"
        )
        for service_request in rows
    }


def project_links(project: Project, actor: Actor | None) -> list[tuple[str, str]]:
    return [
        (_("反映问题"), url_for("neighbourhood.report", about=project.code)),
        (_("居民反映及办理情况"), url_for("neighbourhood.of_project", code=project.code)),
    ]


def project_defects(project_id: int) -> list[Defect]:
    """Return the open warranty defects that block the release of a project's retention money."""
    return [
        Defect(
            service_request.id,
            _("居民反映事项%(code)s", code=service_request.code),
            f"/matters/{service_request.code}",
            rules.get_repair_start(service_request.topic, service_request.state_since, passed),
            service_request.state == "answered" and service_request.office == "contractor",
            service_request.reported_at,
        )
        for service_request, passed in defect_queries.defects_passed_on(project_id)
    ]


def turn_address(turn_id: int) -> str:
    return f"/matters/{queries.of_turn(turn_id).code}"


BINDINGS = (
    *exchange_hooks.BINDINGS,
    execution_hookspecs.select_urgent_grounds.bind(select_urgent_grounds),
    oversight_hookspecs.get_service_request_url.bind(turn_address),
    inbox_hookspecs.describe_subjects.bind("matter", describe),
    moderation_hookspecs.get_contributions.bind("matter", queries.load_contribution_texts),
    file_hookspecs.select_sole_file_reader.bind("matter", queries.photo_only_for),
    moderation_hookspecs.get_contribution_photo.bind("matter", queries.photo_of),
    moderation_hookspecs.check_post_handler.bind("matter", is_handler),
    moderation_hookspecs.find_confidants.bind("matter", page_queries.confided_to),
    execution_hookspecs.count_contractor_defects.bind(defect_queries.count_contractor_defects),
    next_step_hookspecs.list_next_steps.bind("neighbourhood", list_next_steps),
    execution_hookspecs.collect_open_findings.bind(defect_queries.open_defects),
    execution_hookspecs.collect_project_defects.bind(project_defects),
    execution_hookspecs.select_project_periods.bind(defect_queries.select_defect_periods),
    execution_hookspecs.select_project_relations.bind(defect_queries.select_open_defects),
    execution_hookspecs.collect_project_links.bind(project_links),
    evaluation_hookspecs.project_judged_unsolved.bind(open_unsolved),
    disclosure_hookspecs.notice_released.bind("proposal", gate_opened),
    people_hookspecs.check_anonymous_activity.bind(has_any),
    oversight_hookspecs.collect_phone_tasks.bind(phone_tasks),
    proposal_hookspecs.proposal_transitioned.bind(proposal_moved),
)
