"""The `doctor` check ``stuck`` (invariant 14).

Unlike the packages' integrity checks, it says nothing against the stored data: staff resolve it on the site.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from flask import current_app
from sqlalchemy import String, cast, exists, literal, select, union_all

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.collector import build_area_scope, collect_steps
from micro_projects.cycles.models import Cycle
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.rules import SESSION
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.log.queries import is_release_pending
from micro_projects.disclosure.objections.models import OPEN_STATES, Objection
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.project.models import IS_RUNNING, Project
from micro_projects.execution.project.queries import OPEN_PAYMENTS
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.kernel.next_steps import NextStep
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.rules import MACHINE as SERVICE_REQUEST
from micro_projects.proposals.proposal.machine import MACHINE as PROPOSAL
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.rules import MACHINE as ROUND
from micro_projects.web.context import now


def check_stuck_records() -> Iterator[Finding]:
    at = now()
    with current_app.test_request_context():
        steps = collect_steps(build_area_scope("", at))
    yield from (Finding("stuck", _describe_stuck_step(step)) for step in steps if step.is_stuck(at))
    covered = {code for step in steps for code in (step.record.code, *step.record.concerns)}
    pages = [step.page for step in steps if step.page and step.name.startswith("payment.")]
    covered |= {f"{page.args.get('code')}/{page.args.get('number')}" for page in pages}
    for kind, code, state in _list_open_records(at):
        if code not in covered:
            yield Finding("stuck", f"{kind} {code} is {state} but has no next step; report this as a bug")


def _describe_stuck_step(step: NextStep) -> str:
    """Say which step is stuck and who has the remedy, without names or titles."""
    roles = " or ".join(sorted(step.roles))
    problem = f"{step.record.kind} {step.record.code}: no {roles} can take the step {step.name}"
    if step.remedy and step.remedy.people:
        return f"{problem}; the remedy is a task for the {' or '.join(sorted(step.remedy.roles))}"
    return f"{problem}, and nobody can apply a remedy; appoint somebody at /people"


def _list_open_records(at: datetime) -> list[tuple[str, str, str]]:
    """Return the kind, code and state of the open records, independently of the packages that state their steps."""
    subjects = (
        select(SubjectRow.kind, SubjectRow.code, state).where(SubjectRow.id == subject_id, is_open)
        for subject_id, state, is_open in (
            (Cycle.id, Cycle.state, Cycle.state.not_in(("ended", "dropped"))),
            (Proposal.id, Proposal.state, Proposal.state.not_in((*PROPOSAL.finals, "draft"))),
            (CouncilSession.id, CouncilSession.state, CouncilSession.state.not_in(SESSION.finals)),
            (Round.id, Round.state, Round.state.not_in(ROUND.finals) & Round.imported.is_(False)),
            (Project.id, Project.state, IS_RUNNING),
            (ServiceRequest.id, ServiceRequest.state, ServiceRequest.state.not_in(SERVICE_REQUEST.finals)),
        )
    )
    objections = select(literal("objection"), Objection.code, Objection.state).where(
        Objection.state.in_(OPEN_STATES)
    )
    holds = exists().where(NoticeSubject.notice_id == Notice.id, is_release_pending()).correlate(Notice)
    notices = select(literal("notice"), Notice.code, literal("open")).where((Notice.ends_at > at) | holds)
    # A purchase's claim has no steps of its own: it goes with the acceptance and the settlement.
    payments = select(
        literal("payment"), SubjectRow.code + "/" + cast(PaymentRequest.number, String), PaymentRequest.state
    ).where(
        PaymentRequest.state.in_(OPEN_PAYMENTS),
        Project.id == PaymentRequest.project_id,
        Project.purchase == "",
        SubjectRow.id == Project.id,
    )
    records = union_all(*subjects, objections, notices, payments)
    return sorted((row[0], row[1], row[2]) for row in db.session.execute(records))
