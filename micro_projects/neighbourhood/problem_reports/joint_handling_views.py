"""Views for classifying and jointly handling service requests."""

from __future__ import annotations

from flask.typing import ResponseReturnValue

from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.duty_lists import queries as duty_list_queries
from micro_projects.neighbourhood.duty_lists.rules import LEVELS
from micro_projects.neighbourhood.problem_reports import joint_handling_actions
from micro_projects.neighbourhood.problem_reports.forms import (
    AssistanceReportForm,
    ClassifyForm,
    RequestAssistanceForm,
)
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.neighbourhood.service_requests.handler_views import handle_request_form
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor


@bp.post("/matters/<code>/sort")
@allow("matter.sort")
def sort(code: str) -> ResponseReturnValue:
    form = ClassifyForm(prefix="sort-", duties=duty_list_queries.duties(queries.by_code(code).home))
    return handle_request_form(
        code,
        "sort",
        form,
        lambda service_request, at: joint_handling_actions.classify(
            get_actor(), service_request, form.duty.data, at
        ),
        public=False,
    )


@bp.post("/matters/<code>/help")
@allow("matter.ask_help")
def ask_help(code: str) -> ResponseReturnValue:
    form = RequestAssistanceForm(prefix="help-", levels=LEVELS)
    return handle_request_form(
        code,
        "help",
        form,
        lambda service_request, at: joint_handling_actions.ask_help(
            get_actor(), service_request, form.office.data, at
        ),
        public=False,
    )


@bp.post("/matters/<code>/part")
@allow("matter.do_part")
def do_part(code: str) -> ResponseReturnValue:
    form = AssistanceReportForm(prefix="part-")
    return handle_request_form(
        code,
        "part",
        form,
        lambda service_request, at: joint_handling_actions.report_assistance(
            get_actor(), service_request, form.text.data, at
        ),
        public=False,
    )
