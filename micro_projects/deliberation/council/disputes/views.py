"""The page of a meeting's disputes."""

from __future__ import annotations

from flask import render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.inbox.disputes import actions as dispute_actions
from micro_projects.community.inbox.disputes.models import OF_PAPER_RECORD, Dispute
from micro_projects.community.inbox.disputes.queries import list_disputes
from micro_projects.community.inbox.disputes.rules import SUBJECTS
from micro_projects.community.people import queries as people_queries
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.disputes import actions, queries
from micro_projects.deliberation.council.disputes.forms import DisputeForm
from micro_projects.deliberation.council.paper_records.queries import find_record
from micro_projects.deliberation.council.sessions import queries as session_queries
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.preview import publish


@bp.get("/sessions/<code>/disputes")
@allow("session.read")
def show_disputes(code: str) -> str:
    return _render_page(session_queries.session(code), DisputeForm(None))


@bp.post("/sessions/<code>/disputes/new")
@allow("session.dispute_record")
def dispute_record(code: str) -> ResponseReturnValue:
    session = session_queries.session(code)
    form = DisputeForm()
    return handle_form(
        form,
        lambda at: actions.dispute_meeting(get_actor(), session, form.about.data, form.reason.data, at),
        lambda refused: _render_page(session, form, refused),
        url_for("council.show_disputes", code=code),
        within=publish,
    )


def _render_page(session: CouncilSession, form: DisputeForm, refused: Refused | None = None) -> str:
    """Show the disputes of a paper record to everybody, and the reader's own to them."""
    by = get_actor_or_none()
    record = find_record(session.id)
    is_shown = OF_PAPER_RECORD | (Dispute.person_id == by.id) if by else OF_PAPER_RECORD
    disputes = list_disputes(Dispute.session_id == session.id, is_shown)
    subjects = queries.list_subjects(session, by.id) if by else []
    is_disclosed = len(subjects) > 1
    undisputed = queries.list_undisputed(session, by.id) if by else []
    form.about.choices = [choice for choice in form.about.choices if choice.value in undisputed]
    if undisputed and form.about.data not in undisputed:
        form.about.data = undisputed[0]
    return render_template(
        "deliberation/council/paper/disputes.html",
        session=session,
        disputes=disputes,
        names=people_queries.names([dispute.person_id for dispute in disputes]),
        reads_texts=is_disclosed or may(by, "session.read_record", session.place_id, session.path),
        examined=[
            dispute
            for dispute in disputes
            if by
            and not dispute.closed_at
            and by.id in dispute_actions.find_examiners(dispute, now(), by).people
        ],
        form=form if undisputed else None,
        is_disclosed=is_disclosed,
        subjects=SUBJECTS,
        is_off_plan=record is not None and queries.is_off_plan(session, record),
        is_back_on_plan=record is not None
        and record.confirmed
        and not (record.proceedings.late_reason or queries.is_moved(session)),
        extra=format_refusal_lines(refused),
    )
