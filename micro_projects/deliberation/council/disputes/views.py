"""The page of a paper record's disputes."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from flask import render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people import queries as people_queries
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.disputes import actions, queries, rules
from micro_projects.deliberation.council.disputes.forms import DisputeDecisionForm, DisputeForm
from micro_projects.deliberation.council.disputes.models import RecordDispute
from micro_projects.deliberation.council.paper_records.queries import find_record
from micro_projects.deliberation.council.sessions import queries as session_queries
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import publish


@bp.get("/sessions/<code>/disputes")
@allow("session.read")
def show_disputes(code: str) -> str:
    return _render_page(session_queries.session(code))


@bp.post("/sessions/<code>/disputes/new")
@allow("session.dispute_record")
def dispute_record(code: str) -> ResponseReturnValue:
    session = session_queries.session(code)
    form = DisputeForm()
    return handle_form(
        form,
        lambda at: actions.dispute_record(get_actor(), session, form.reason.data, at, form.about.data),
        lambda refused: _render_page(session, refused, dispute_form=form),
        url_for("council.show_disputes", code=code),
        within=publish,
    )


@bp.post("/sessions/<code>/disputes/decide")
@allow("session.decide_dispute")
def decide_disputes(code: str) -> ResponseReturnValue:
    """Decide the next open dispute."""
    session = session_queries.session(code)
    form = DisputeDecisionForm()

    def decide(at: datetime) -> None:
        """Decide only disputes that were shown."""
        require_unchanged(_describe_version(queries.list_disputes(session.id)))
        actions.decide_dispute(get_actor(), session, form.outcome.data, form.answer.data, at)

    return handle_form(
        form,
        decide,
        lambda refused: _render_page(session, refused, decision_form=form),
        url_for("council.show_disputes", code=code),
        within=publish,
    )


def _describe_version(disputes: Sequence[RecordDispute]) -> int:
    return sum(1 + bool(dispute.upheld_at) + bool(dispute.outcome) for dispute in disputes)


def _render_page(
    session: CouncilSession,
    refused: Refused | None = None,
    *,
    dispute_form: DisputeForm | None = None,
    decision_form: DisputeDecisionForm | None = None,
) -> str:
    by = get_actor_or_none()
    record = find_record(session.id)
    disputes = queries.list_disputes(session.id)
    record_version(_describe_version(disputes))
    names = people_queries.names([dispute.person_id for dispute in disputes])
    may_dispute = by is not None and queries.may_dispute(session, record, by.id)
    current = queries.find_next(disputes)
    outcomes = []
    if by and record and current and may(by, "session.decide_dispute", session.place_id, session.path):
        scope = Scope({session.place_id: session.path}, now(), by)
        if by.id in queries.find_examiners(scope, session, record, current).people:
            has_changed = queries.has_changed(session, current)
            outcomes = rules.list_outcomes(is_upheld=bool(current.upheld_at), has_changed=has_changed)
    decision_form = decision_form or DisputeDecisionForm(None)
    decision_form.offer(outcomes)
    return render_template(
        "deliberation/council/paper/disputes.html",
        session=session,
        disputes=disputes,
        names=names,
        reads_texts=may_dispute or may(by, "session.read_record", session.place_id, session.path),
        dispute_form=(dispute_form or DisputeForm(None))
        if by and may_dispute and by.id not in names
        else None,
        decision_form=decision_form if outcomes else None,
        current=current,
        rules=rules,
        is_off_plan=record is not None and queries.is_off_plan(session, record),
        is_back_on_plan=record is not None
        and record.confirmed
        and not (record.proceedings.late_reason or queries.is_moved(session)),
        extra=format_refusal_lines(refused),
    )
