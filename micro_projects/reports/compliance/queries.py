"""Collect the evidence for a year's compliance report."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import replace
from datetime import date, datetime
from typing import Any, NamedTuple

from flask import url_for
from sqlalchemy import ColumnElement, Select, and_, case, func, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox.disputes.models import IS_OPEN, OF_PAPER_RECORD, Dispute
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.disclosure.departures.queries import Departure
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.facts.outcome_queries import list_published
from micro_projects.execution.facts.outcomes import Outcome
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.proposals.prior_review.models import PriorReview
from micro_projects.proposals.proposal.models import Decision, Proposal, Screening
from micro_projects.reports.compliance import rules
from micro_projects.reports.compliance.rules import Cell, Check, Discussion
from micro_projects.reports.scope import Scope
from micro_projects.voting.rounds.models import Round, RoundProject
from micro_projects.web.formatting import ZONE
lazy from micro_projects.execution.on_screen.held_steps import select_first_times
lazy from micro_projects.reports.compliance.departure_queries import group_by_project, load_departures
lazy from micro_projects.reports.compliance.log_queries import verify_entries
lazy from micro_projects.reports.compliance.notice_queries import Disclosures, NoticeFailure, load_notices
lazy from micro_projects.reports.queries import list_imported
lazy from micro_projects.supervision.audits.queue.lapse_queries import IS_ACCEPTED, REQUIRED_IN_STATES

NOTICES = ("D1", "D2", "D3", "E8")


class ComplianceRow(NamedTuple):
    """A project with one cell for each of `rules.STEPS`, and one for its delivery."""

    code: str
    title: str
    place_id: int
    url: str
    cells: list[Cell]
    exceptions: int = 0
    has_dossier: bool = True
    delivery: Cell = Cell({}, "", note=rules.IMPORTED)
    status: str = "unchecked"
    """A key of `rules.STATUSES`."""
    departures: Sequence[Departure] = ()
    """Its own and those of its meetings. They are within the rules, so they leave the status alone."""

    @property
    def steps(self) -> list[tuple[str, Cell]]:
        return [*zip(rules.STEPS, self.cells, strict=True), (rules.DELIVERY, self.delivery)]


class ComplianceReport(NamedTuple):
    """The year's projects, and the exceptions that none of their rows shows."""

    rows: Sequence[ComplianceRow]
    others: Sequence[NoticeFailure] = ()
    departures: Sequence[Departure] = ()


def load_report(scope: Scope, now: datetime) -> ComplianceReport:
    """Check the year's projects and notices. Exceptions come first, then what could not be checked."""
    verified = verify_entries(_match_entries(scope))
    notices, notice_failures = load_notices(scope, verified, now)
    departures = load_departures(scope)
    departures_by_project = group_by_project(departures)
    sessions = _load_sessions(scope, verified, {departure.code for departure in departures})
    rounds = _load_rounds(scope, verified)
    rows = []
    shared: dict[tuple[object, ...], Cell] = {}
    shown: set[tuple[str, str]] = set()
    projects = db.session.execute(_select_projects(scope)).all()
    outcomes = _load_outcomes(scope) if any(project.on_paper for project in projects) else {}
    for project in projects:
        url = f"/projects/{project.code}"
        key = project.proposal_id
        cells = _check_project(project, url, notices, sessions.get(key), rounds.get(key), now, shared)
        delivery = _check_delivery(project, url, notices, now)
        if found := outcomes.get(project.id):
            marks = list(dict.fromkeys(outcome.label for outcome in found if outcome.is_breach))
            missing = list(dict.fromkeys(outcome.label for outcome in found if outcome.is_missing))
            delivery = replace(delivery, marks=marks, missing=missing, note="")
        failures = [failure for cell in (*cells, delivery) for failure in cell.failures]
        shown.update(failures)
        is_unchecked = any(cell.is_unchecked for cell in (*cells, delivery))
        status = "exception" if failures else "unchecked" if is_unchecked else "compliant"
        rows.append(
            ComplianceRow(
                project.code,
                project.title,
                project.place_id,
                url,
                cells,
                len(failures),
                True,
                delivery,
                status,
                departures_by_project.get(project.code, ()),
            )
        )
    for imported in list_imported(scope, now):
        url = url_for("projects.show_imported", code=imported.code)
        cells = [Cell({}, url, note=rules.IMPORTED)] * len(rules.STEPS)
        rows.append(
            ComplianceRow(imported.code, imported.title, imported.place_id, url, cells, 0, False, cells[0])
        )
    rows.sort(key=lambda row: (-row.exceptions, row.status == "compliant", row.code))
    return ComplianceReport(
        rows,
        [failure for failure in notice_failures if (failure.label, failure.url) not in shown],
        departures,
    )


def _load_outcomes(scope: Scope) -> dict[int, list[Outcome]]:
    outcomes = defaultdict(list)
    for row in list_published(scope.select_subjects("project")):
        outcomes[row.project_id].append(row.outcome)
    return outcomes


def _check_delivery(project: Any, url: str, notices: Disclosures, now: datetime) -> Cell:
    """Check the notices that a project has, and those that its progress requires."""
    project_id = project.id
    state = project.project_state
    own = {kind: notices.get((project_id, kind), []) for kind in rules.DELIVERY_NOTICES}
    required: dict[str, datetime | None] = {}
    if project.contracted_at and not project.urgent_start:
        required["E1"] = project.contracted_at
    elif project.contracted_at:  # work that was stopped is paid although the notice never takes effect
        required["E1"] = None if project.stopped_at else project.paid_at
    if state in REQUIRED_IN_STATES["E3"] and project.is_accepted:
        required["E3"] = own["E4"][0].published_at if own["E4"] and not project.on_paper else None
    if state in REQUIRED_IN_STATES["E4"]:
        required["E4"] = None
    if state in REQUIRED_IN_STATES["E5"]:
        required["E5"] = None
    if project.varied_at:
        required["E6"] = project.varied_at
    return rules.check_delivery(own, required, url, now)


def _check_project(
    project: Any,
    url: str,
    notices: Disclosures,
    session: Discussion | None,
    vote: Discussion | None,
    now: datetime,
    shared: dict[tuple[object, ...], Cell],
) -> list[Cell]:
    """Return a project's six cells. An urgent project has only its notice and the council's ratification."""
    key = project.proposal_id

    def check_notices(kind: str, next_step_at: datetime) -> Cell:
        """Check once for all the projects of a batch that went through the same notices together."""
        published = notices[key, kind]
        inputs = (next_step_at, *map(id, published)) if published else (url,)
        if inputs not in shared:
            shared[inputs] = rules.check_disclosure(published, next_step_at, url, now)
        return shared[inputs]

    if key is None:
        return [Cell({}, url, note=rules.IMPORTED)] * len(rules.STEPS)
    if project.urgent_start and project.state == "withdrawn":
        return [
            *[Cell({}, url, note=rules.URGENT)] * 4,
            Cell({}, url, note=rules.STOPPED),
            rules.check_stopped_notice(notices[key, "E8"], project.paid_at, url, now),
        ]
    if project.state in ("urgent", "ratified", "not_ratified"):
        held_step_at = project.paid_at if project.urgent_start else project.born_at
        if project.on_paper and not held_step_at:  # a paper that did not wait is marked instead
            held_step_at = min(
                filter(None, (notice.released_at for notice in notices[key, "E8"])), default=None
            )
        waiting = Cell({}, url, note=rules.AWAITS_RATIFICATION)
        return [
            *[Cell({}, url, note=rules.URGENT)] * 4,
            waiting if project.state == "urgent" else rules.check_discussion(session, url),
            rules.check_disclosure(notices[key, "E8"], held_step_at, url, now),
        ]
    screened_at = midnight(project.decided_on, ZONE) if project.decided_on else project.decided_at
    is_late = _was_late(project.overdue_at, project.decided_on) or _was_late(
        project.review_overdue_at, project.reviewed_on
    )
    screening = Discussion(f"/proposals/{project.code}", screened_at, is_late) if screened_at else None
    # Its real day may lie between a notice's end and its release, which is allowed.
    approval_entered_at = project.approval_entered_at or project.born_at
    deliberation = rules.check_deliberation(session, notices[key, "D2"], url)
    effective_at = session.effective_at if session and deliberation.form == rules.BY_SESSION else None
    return [
        rules.check_discussion(screening, url),
        check_notices("D1", effective_at or deliberation.at or approval_entered_at),
        deliberation,
        check_notices("D2", vote.effective_at or vote.at if vote else approval_entered_at),
        rules.check_discussion(vote, url),
        check_notices("D3", approval_entered_at),
    ]


def _was_late(overdue_at: datetime | None, done_on: date | None) -> bool:
    """A step that was published as overdue may only have been entered late."""
    return overdue_at is not None and (done_on is None or done_on >= overdue_at.astimezone(ZONE).date())


def _select_projects(scope: Scope) -> Select[*tuple[Any, ...]]:
    """Build the query for the year's projects with their screening, which a late prior review also makes late."""
    late = _select_overdue("proposal", Proposal.id).where(LogEntry.issued_at <= Screening.decided_at)
    late_review = _select_overdue("cycle", SubjectRow.cycle_id).where(LogEntry.kind == "prior_review.overdue")
    first_at = func.min(LogEntry.issued_at)
    entered_at = select(func.max(Decision.at)).where(Decision.proposal_id == Proposal.id).scalar_subquery()
    return (
        select(SubjectRow.code, SubjectRow.place_id, Project.title, Project.proposal_id, Project.born_at)
        .add_columns(Proposal.state, Screening.decided_at, Screening.decided_on)
        .add_columns(late.with_only_columns(first_at).scalar_subquery().label("overdue_at"))
        .add_columns(late_review.with_only_columns(first_at).scalar_subquery().label("review_overdue_at"))
        .add_columns(PriorReview.held_on.label("reviewed_on"), entered_at.label("approval_entered_at"))
        .add_columns(Project.urgent_start, IS_ACCEPTED.label("is_accepted"), *select_first_times())
        .add_columns(Project.id, Project.state.label("project_state"), Project.stopped_at, Project.on_paper)
        .join_from(Project, SubjectRow, SubjectRow.id == Project.id)
        .outerjoin(Proposal, Proposal.id == Project.proposal_id)
        .outerjoin(Screening, Screening.proposal_id == Proposal.id)
        .outerjoin(PriorReview, PriorReview.proposal_id == Proposal.id)
        .where(Project.id.in_(scope.select_subjects("project")))
    )


def _select_overdue(kind: str, subject_id: Any) -> Select[int]:
    is_subject = and_(LogEntry.subject_kind == kind, LogEntry.subject_id == subject_id)
    return select(LogEntry.index).where(is_subject, LogEntry.kind.endswith(".overdue"))


def _select_proposals(scope: Scope) -> Select[int | None]:
    return select(Project.proposal_id).where(Project.id.in_(scope.select_subjects("project")))


def _match_agenda_items(scope: Scope) -> ColumnElement[bool]:
    """Return the condition for the agenda items that advanced or ratified the year's projects."""
    return and_(
        AgendaItem.subject_id.in_(_select_proposals(scope)),
        AgendaItem.purpose.in_(("proposal.advance", "proposal.ratify")),
        AgendaItem.state == "decided",
    )


def _match_entries(scope: Scope) -> ColumnElement[bool]:
    """Return the condition for the log entries of the year's notices, minutes and adopted results."""
    owners = (
        ("cycle", scope.select_cycles(), [f"notice.{kind}" for kind in NOTICES]),
        ("session", select(AgendaItem.session_id).where(_match_agenda_items(scope)), ["session.minutes"]),
        ("round", scope.select_subjects("round"), ["round.adopted"]),
        ("project", scope.select_subjects("project"), [f"notice.{kind}" for kind in rules.DELIVERY_NOTICES]),
    )
    return or_(
        *(
            and_(LogEntry.subject_kind == kind, LogEntry.subject_id.in_(ids), LogEntry.kind.in_(kinds))
            for kind, ids, kinds in owners
        )
    )


def _is_disputed() -> ColumnElement[bool]:
    """Return the condition that the record of an agenda item's session is disputed or was found untrue."""
    in_doubt = or_(IS_OPEN, Dispute.ending.in_(("void", "marked")))
    return AgendaItem.session_id.in_(select(Dispute.session_id).where(OF_PAPER_RECORD, in_doubt))


def _load_sessions(
    scope: Scope, verified: dict[str, Check], departed_codes: Collection[str]
) -> dict[int | None, Discussion]:
    """Return the session that last decided each proposal."""
    query = (
        select(AgendaItem.subject_id, AgendaItem.state_since, CouncilSession.ended_at, SubjectRow.code)
        .add_columns(_is_disputed())
        .join_from(AgendaItem, CouncilSession, CouncilSession.id == AgendaItem.session_id)
        .join(SubjectRow, SubjectRow.id == CouncilSession.id)
        .where(_match_agenda_items(scope))
        .order_by(AgendaItem.state_since)
    )
    sessions = {}
    for proposal_id, decided_at, ended_at, code, is_disputed in db.session.execute(query):
        url = f"/sessions/{code}/minutes" if code in verified else f"/sessions/{code}"
        held_at = min(decided_at, ended_at or decided_at)  # a paper meeting is entered after it ended
        sessions[proposal_id] = Discussion(
            url,
            held_at,
            verified=verified.get(code, Check(None, url)),
            is_disputed=is_disputed,
            effective_at=decided_at if code in departed_codes else None,
        )
    return sessions


def _load_rounds(scope: Scope, verified: dict[str, Check]) -> dict[int | None, Discussion]:
    """Return the adopted round of each proposal, dated by when voting began or the council resolved."""
    late = _select_overdue("round", Round.id).exists()
    last_items = (
        select(func.max(AgendaItem.id))
        .where(AgendaItem.purpose == "proposal.resolve", AgendaItem.state == "decided")
        .group_by(AgendaItem.subject_id)
        .correlate(None)
    )
    disputed = select(AgendaItem.subject_id).where(AgendaItem.id.in_(last_items), _is_disputed())
    voted_at = case((Round.resolve_by == "residents", Round.opens_at), else_=Round.state_since)
    met_at = (
        select(func.max(CouncilSession.ended_at))
        .join(AgendaItem, AgendaItem.session_id == CouncilSession.id)
        .where(AgendaItem.subject_id == RoundProject.proposal_id, Round.resolve_by != "residents")
        .where(AgendaItem.purpose == "proposal.resolve", AgendaItem.state == "decided")
    )
    query = (
        select(RoundProject.proposal_id, SubjectRow.code, voted_at, late)
        .add_columns(RoundProject.proposal_id.in_(disputed), met_at.scalar_subquery())
        .add_columns(case((Round.resolve_by == "residents", Round.closes_at)))
        .join_from(RoundProject, Round, Round.id == RoundProject.round_id)
        .join(SubjectRow, SubjectRow.id == Round.id)
        .where(Round.id.in_(scope.select_subjects("round")), Round.state == "adopted")
        .order_by(Round.id)
    )
    return {
        proposal_id: Discussion(
            f"/rounds/{code}/result",
            min(at, held_at or at),
            overdue,
            verified.get(code),
            bool(is_disputed),
            at,
            rules.BY_RESIDENTS if closes_at else rules.BY_COUNCIL,
            closes_at,
        )
        for proposal_id, code, at, overdue, is_disputed, held_at, closes_at in db.session.execute(query)
    }
