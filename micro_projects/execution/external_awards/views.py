"""The view that records an award made elsewhere."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.files.rules import READERS
from micro_projects.execution.blueprint import bp
from micro_projects.execution.external_awards import actions, forms, queries, rules
from micro_projects.execution.funds import queries as funds_queries
from micro_projects.execution.procurement import actions as procurement_actions
from micro_projects.execution.procurement.models import Procurement
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.form_handling import (
    attach_project_file,
    handle_project_form,
    require_project_permission,
)
from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import N_
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.preview import label_preview


@bp.route("/projects/<code>/external-award", methods=["GET", "POST"])
@allow("project.award")
def record_external_award(code: str) -> ResponseReturnValue:
    """Show and handle the one form for the bidders, the winner and the scan."""
    project = project_queries.project(code)
    form = forms.RecordAward()
    require_project_permission(project, "project.award")
    if request.method != "POST":  # a repeated submission must still reach its earlier result
        actions.require_recordable(project)

    def save_award(at: datetime) -> None:
        file_id = attach_project_file(project, form.scan.prepared, N_("采购记录"), at, public=False)
        actions.record_award(get_actor(), project, form.read_record(file_id), at)

    return handle_project_form(
        project,
        "project.award",
        form,
        save_award,
        title=_("登记系统外的采购结果"),
        lede=_("登记后将发布中选公示，并注明报价未经本系统密封。公示期满无异议后，由街道专员签订合同。"),
        label=label_preview(_("确定并公示")),
        template="execution/external_awards/record.html",
        back=url_for("projects.procurement", code=code),
        files=True,
        keep_draft=False,
        limit=funds_queries.balance(project.id, "committed"),
        bids_needed=get_ruleset(project).quotations
        if procurement_actions.method(project) == "several"
        else 1,
    )


@bp.app_template_global()
def load_external_award(project: Project, procurement: Procurement) -> dict[str, Any]:
    """Return what the procurement page says about an award made elsewhere."""
    record, scan = queries.get_record(procurement.id)
    by = get_actor_or_none()
    may_open = by is not None and by.holds(READERS, project.path)
    return {
        "record": record,
        "source": _(rules.SOURCES[procurement.source]),
        "scan": scan if may_open else None,
    }
