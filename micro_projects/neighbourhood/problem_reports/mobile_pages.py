"""A grid worker's mobile task list and answer page, both usable offline."""

from __future__ import annotations

from datetime import datetime

from flask import render_template, url_for
from flask_babel import gettext as _

from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.kernel.actor import Actor
from micro_projects.neighbourhood.problem_reports.available_actions import is_asked_to_assist
from micro_projects.neighbourhood.service_requests import log_entries, queries, rules
from micro_projects.neighbourhood.service_requests.dispatching import handles
from micro_projects.neighbourhood.service_requests.forms import Answer
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.supervision.oversight.hookspecs import Task
from micro_projects.supervision.oversight.phone.views import phone
from micro_projects.web.optimistic_lock import record_version
lazy from micro_projects.supervision.oversight.phone.submissions import for_phone

MOST = 50


def phone_tasks(actor: Actor, now: datetime) -> list[Task]:
    offices = [(holding.role, holding.path) for holding in actor.holdings if holding.role == "worker"]
    if not offices:
        return []
    return [
        Task(
            service_request.about_title,
            url_for("neighbourhood.phone_answer", code=service_request.code),
            "",
            "",
            _("请到现场查看，办结后拍照并简要说明。"),
            service_request.due_at,
            True,
            True,
        )
        for service_request in queries.to_answer(actor.id, offices, MOST)
    ]


def page(matter: ServiceRequest, who: Actor) -> str:
    """Render the page for answering a request offline.

    Only the handler sees the report's text on this offline page, and never hidden text.
    """
    is_handler = matter.state == "dispatched" and handles(who, matter)
    history = queries.load_history(matter)
    reports = [entry for entry in history if is_handler and entry.act in ("report", "deny") and entry.text]
    hidden = moderation_queries.hidden("matter", [entry.id for entry in reports]) if reports else {}
    record_version(queries.get_history_version(history))
    return render_template(
        "neighbourhood/problem_reports/phone.html",
        service_request=matter,
        reports=[entry for entry in reports if entry.id not in hidden],
        has_hidden=bool(hidden),
        form=Answer(formdata=None),
        rules=rules,
        is_handler=is_handler,
        is_assisting=not is_handler and is_asked_to_assist(who, matter, history),
        sentence=for_phone(log_entries.ANSWERED, matter=matter.code),
        **phone(),
    )
