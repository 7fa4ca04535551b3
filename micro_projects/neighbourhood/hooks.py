"""What matters answer and hear."""

from __future__ import annotations

from collections.abc import Sequence

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.execution.ending.retention_queries import Defect
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.subject import Described
from micro_projects.neighbourhood.desk import desk
from micro_projects.neighbourhood.exchange import hooks as exchange
from micro_projects.neighbourhood.mediation.queries import has_any
from micro_projects.neighbourhood.service_requests import defect_queries, page_queries, queries, rules
from micro_projects.neighbourhood.service_requests.actions import open_unsolved
from micro_projects.neighbourhood.service_requests.models import Matter
from micro_projects.neighbourhood.troubles.phone import phone_tasks
from micro_projects.neighbourhood.troubles.proposing_actions import proposal_moved
from micro_projects.neighbourhood.troubles.urgent_actions import gate_opened


def describe(ids: Sequence[int]) -> dict[int, Described]:
    """Matters as others speak of them."""
    rows = db.session.scalars(select(Matter).where(Matter.id.in_(ids)))
    return {m.id: Described(_("居民反映的%(code)s", code=m.code), f"/matters/{m.code}") for m in rows}


def project_links(project: Project, actor: Actor | None) -> list[tuple[str, str]]:
    """From a project's page to what was reported about it, and to reporting something."""
    return [
        (_("反映问题"), url_for("neighbourhood.report", about=project.code)),
        (_("居民反映及办理情况"), url_for("neighbourhood.of_project", code=project.code)),
    ]


def project_defects(project_id: int) -> list[Defect]:
    """Defects that keep a project's retention, with their names."""
    return [
        Defect(
            m.id,
            _("居民反映的%(code)s", code=m.code),
            f"/matters/{m.code}",
            rules.to_mend_since(m.topic, m.state_since, passed),
            m.state == "answered" and m.office == "contractor",
            m.reported_at,
        )
        for m, passed in defect_queries.defects_passed_on(project_id)
    ]


def turn_address(turn_id: int) -> str:
    """Where to read what somebody's phone sent."""
    return f"/matters/{queries.of_turn(turn_id).code}"


ANSWERS = exchange.ANSWERS | {
    ("turn_address", "matter"): turn_address,
    ("describe", "matter"): describe,
    ("said", "matter"): queries.said,
    ("file_only_for", "matter"): queries.photo_only_for,
    ("photo_of", "matter"): queries.photo_of,
    ("confided_to", "matter"): page_queries.confided_to,
    ("firm_defects", "contractor"): defect_queries.firm_defects,
    ("desk", "neighbourhood"): desk,
}
LISTENS = (
    ("open_findings", "project", defect_queries.open_defects),
    ("project_defects", "project", project_defects),
    ("project_links", "project", project_links),
    ("project_unsolved", "project", open_unsolved),
    ("gate_opened", "proposal", gate_opened),
    ("acted_unnamed", "person", has_any),
    ("phone_tasks", "person", phone_tasks),
    ("proposal_moved", "proposal", proposal_moved),
)
