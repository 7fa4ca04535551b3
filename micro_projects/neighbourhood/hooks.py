"""Hook implementations and event listeners of the neighbourhood package."""

from __future__ import annotations

from collections.abc import Sequence

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.files import hookspecs as file_hooks
from micro_projects.community.letters import hookspecs as letter_hooks
from micro_projects.community.people import hookspecs as people_hooks
from micro_projects.deliberation.conduct import hookspecs as conduct_hooks
from micro_projects.disclosure import hookspecs as disclosure_hooks
from micro_projects.execution import hookspecs as project_hooks
from micro_projects.execution.hookspecs import Defect
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.subject import SubjectLink
from micro_projects.neighbourhood.desk import list_tasks
from micro_projects.neighbourhood.exchange import hooks as exchange
from micro_projects.neighbourhood.mediation.queries import has_any
from micro_projects.neighbourhood.service_requests import defect_queries, page_queries, queries, rules
from micro_projects.neighbourhood.service_requests.actions import open_unsolved
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.troubles.phone import phone_tasks
from micro_projects.neighbourhood.troubles.proposing_actions import proposal_moved
from micro_projects.neighbourhood.troubles.urgent_actions import gate_opened
from micro_projects.proposals import hookspecs as proposal_hooks
from micro_projects.supervision.evaluations import hookspecs as evaluation_hooks
from micro_projects.supervision.oversight import hookspecs as oversight_hooks
from micro_projects.web import hookspecs as web_hooks


def describe(ids: Sequence[int]) -> dict[int, SubjectLink]:
    """Return a label and URL for each service request, by id."""
    rows = db.session.scalars(select(ServiceRequest).where(ServiceRequest.id.in_(ids)))
    return {
        service_request.id: SubjectLink(
            _("居民反映的%(code)s", code=service_request.code), f"/matters/{service_request.code}"
        )
        for service_request in rows
    }


def project_links(project: Project, actor: Actor | None) -> list[tuple[str, str]]:
    """Return (label, URL) links from a project's page to reporting a problem and to its service requests."""
    return [
        (_("反映问题"), url_for("neighbourhood.report", about=project.code)),
        (_("居民反映及办理情况"), url_for("neighbourhood.of_project", code=project.code)),
    ]


def project_defects(project_id: int) -> list[Defect]:
    """Return the warranty defects, reported as service requests, that are still open and block the release of a
    project's retention money.
    """
    return [
        Defect(
            service_request.id,
            _("居民反映的%(code)s", code=service_request.code),
            f"/matters/{service_request.code}",
            rules.get_repair_start(service_request.topic, service_request.state_since, passed),
            service_request.state == "answered" and service_request.office == "contractor",
            service_request.reported_at,
        )
        for service_request, passed in defect_queries.defects_passed_on(project_id)
    ]


def turn_address(turn_id: int) -> str:
    """Return the URL of the service request that a history entry belongs to."""
    return f"/matters/{queries.of_turn(turn_id).code}"


BINDINGS = (
    *exchange.BINDINGS,
    oversight_hooks.get_service_request_url.bind(turn_address),
    letter_hooks.describe_subjects.bind("matter", describe),
    conduct_hooks.get_contributions.bind("matter", queries.load_contribution_texts),
    file_hooks.select_sole_file_reader.bind("matter", queries.photo_only_for),
    conduct_hooks.get_contribution_photo.bind("matter", queries.photo_of),
    conduct_hooks.find_confidants.bind("matter", page_queries.confided_to),
    project_hooks.count_contractor_defects.bind(defect_queries.count_contractor_defects),
    web_hooks.list_desk_items.bind("neighbourhood", list_tasks),
    project_hooks.collect_open_findings.bind(defect_queries.open_defects),
    project_hooks.collect_project_defects.bind(project_defects),
    project_hooks.collect_project_links.bind(project_links),
    evaluation_hooks.project_judged_unsolved.bind(open_unsolved),
    disclosure_hooks.notice_released.bind("proposal", gate_opened),
    people_hooks.check_anonymous_activity.bind(has_any),
    oversight_hooks.collect_phone_tasks.bind(phone_tasks),
    proposal_hooks.proposal_transitioned.bind(proposal_moved),
)
