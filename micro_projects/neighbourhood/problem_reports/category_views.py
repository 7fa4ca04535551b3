"""Views that let reporters see and correct the category of a problem."""

from __future__ import annotations

from datetime import datetime

from flask import Response, request
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.refusal import require_found
from micro_projects.kernel.text import clean_line
from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.duty_lists import queries as duty_list_queries
from micro_projects.neighbourhood.duty_lists.rules import find_best_match
from micro_projects.neighbourhood.problem_reports import joint_handling_actions, rules
from micro_projects.neighbourhood.problem_reports.forms import CategoryForm
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.neighbourhood.service_requests.handler_views import handle_request_form
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.pages import find_acting_reporter
from micro_projects.neighbourhood.service_requests.rules import LONGEST
from micro_projects.web.access import NOT_ALLOWED, allow


@bp.get("/c/<place>/matters/category")
@allow("matter.report")
def suggest_category(place: str) -> Response:
    """Respond in plain text with how a report that reads ``q`` would be routed."""
    text = clean_line(request.args.get("q", "")[:LONGEST])
    line = find_best_match(text, duty_list_queries.duties(place_queries.community(place).path))
    hints = (
        [_("如遇紧急情况，请先拨打电话：火警 119，急救 120，报警 110。")]
        if rules.suggests_danger(text)
        else []
    )
    if line:
        hints.append(
            _(
                "自动分类：%(name)s，%(days)d 个工作日内答复。如分类有误，请在下方修改。",
                name=line.name,
                days=line.days,
            )
        )
    else:
        hints.append(_("未能识别问题类型。您可在下方选择，也可由社区分类。"))
    return Response(" ".join(hints), mimetype="text/plain")


@bp.post("/matters/<code>/category")
@allow("matter.reply")
def change_category(code: str) -> ResponseReturnValue:
    form = CategoryForm(duties=duty_list_queries.duties(queries.by_code(code).home))

    def save_category(service_request: ServiceRequest, at: datetime) -> None:
        """Act as the reporter, who may be known only by a tracking code."""
        reporter, _helper = find_acting_reporter(service_request)
        joint_handling_actions.change_category(
            require_found(reporter, NOT_ALLOWED), service_request, form.duty.data, at
        )

    return handle_request_form(code, "category", form, save_category, public=False)
