"""The page on which an auditor reads an objection beside its answers."""

from flask import render_template

from micro_projects.disclosure.objections import queries, rules
from micro_projects.disclosure.objections.answers import list_answers
from micro_projects.supervision.audits.blueprint import bp
from micro_projects.supervision.audits.objection_actions import record_reading
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.transactions import begin_write


@bp.post("/audit/objections/<code>")
@allow("audit.unmask")
def read_objection(code: str) -> str:
    """Show an objection's words, in this response only, and record that. The objector is not named."""
    case = queries.find(code)
    with begin_write() as at:
        appeals = queries.appeals(case.objection.id)
        record_reading(get_actor(), case, appeals, at)
    return render_template(
        "supervision/audits/objection.html",
        objection=case.objection,
        appeals=appeals,
        answers=list_answers(case.objection.id),
        words=rules,
    )
