"""The public delivery record: sessions or goods, feedback, receipts and documents entered from paper."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from flask import render_template
from markupsafe import Markup

from micro_projects.community.files.rules import READERS
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.blueprint import bp
from micro_projects.execution.contractors.providers import queries as provider_queries
from micro_projects.execution.contractors.providers.rules import PAPERS
from micro_projects.execution.on_screen.services_and_goods import queries, rules
from micro_projects.execution.project import page_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.models import Project
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor_or_none


@bp.get("/projects/<code>/delivery")
@allow("project.read")
def show_delivery(code: str) -> str:
    page = page_queries.load_project_page(code)
    by = get_actor_or_none()
    return render_template(
        "execution/services_and_goods/delivery.html",
        project_page=page,
        project=page.project,
        papers=provider_queries.list_papers(page.project.id),
        paper_names=PAPERS,
        may_open=by is not None and by.holds(READERS, page.project.path),
    )


@bp.app_template_global()
def load_delivery(project: Project) -> dict[str, Any] | None:
    """Return the lines and photos of a service, goods or a reimbursed repair; None for other works."""
    has_record = project.paperwork != "works" or project.purchase
    contract = project_queries.newest_contract(project.id) if has_record else None
    if contract is None:
        return None
    lines = queries.list_lines(contract)
    by = get_actor_or_none()
    return {
        "labels": rules.LINE_LABELS.get(project.paperwork),
        "lines": lines,
        "photos": queries.list_photos(contract),
        "sheets": queries.list_sheets(lines) if by and by.holds(READERS, project.path) else [],
    }


@bp.app_template_global()
def review_spending(codes: Collection[str], only_flagged: bool = False) -> Markup:
    """Render the projects' promises and red flags, if the reader is among those who check them."""
    by = get_actor_or_none()
    return execution_hookspecs.render_spending_review(codes, by, only_flagged) if by else Markup()


bp.add_app_template_global(queries.list_unphotographed)
