"""Scheduled jobs for reconciling a closed round and following up differences.

They make no discretionary decisions.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from micro_projects.community.audit_trail.time_placeholders import NOW
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.proposals.proposal.queries import done_keys
from micro_projects.voting.counting.explanations.could_change import Verdict
from micro_projects.voting.double_entry import queries as double_entry_queries
from micro_projects.voting.paper import queries as paper_queries
from micro_projects.voting.reconciliation import actions, notifications
from micro_projects.voting.reconciliation import queries as reconciliation_queries
from micro_projects.voting.reconciliation.models import RoundDifference
from micro_projects.voting.rounds import keys, queries
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.rules import RUNNING
from micro_projects.voting.samples.check_queries import forces_repeat

ENTERING_REMIND = "round.entering_remind"
ENTERING_LATE = "round.entering_late"
EXPLAINING_REMIND = "round.explaining_remind"


def to_reconcile(now: datetime) -> Iterator[Due]:
    """Yield the rounds ready to be reconciled: counts match or are explained, or turnout was too low to decrypt."""
    entering = reconciliation_queries.entering()
    differences = reconciliation_queries.load_differences(
        [pending.round.id for pending in entering if pending.ready and not pending.too_few]
    )
    for pending in entering:
        if pending.too_few or (
            pending.ready and _are_explained(pending.round, differences[pending.round.id])
        ):
            yield Due(str(pending.round.id), pending.round.state_since)


def _are_explained(round_: Round, differences: Sequence[RoundDifference]) -> bool:
    """Return whether all differences are explained and still current.

    The counts are rechecked only once everything is explained, to keep each scheduler run cheap.
    """
    if not reconciliation_queries.explained(differences):
        return False
    return reconciliation_queries.matches_recorded(differences, reconciliation_queries.lines(round_))


def differing(now: datetime) -> Iterator[Due]:
    """Yield the rounds whose count differences are not those recorded, except rounds already published as overdue."""
    ready = [
        pending.round
        for pending in reconciliation_queries.entering()
        if pending.ready and not pending.too_few
    ]
    differences = reconciliation_queries.load_differences([round_.id for round_ in ready])
    for round_ in ready:
        rows = differences[round_.id]
        if reconciliation_queries.matches_recorded(rows, reconciliation_queries.lines(round_)):
            continue
        if not reconciliation_queries.was_overdue(round_.id) and not reconciliation_queries.sheets_awaited(
            round_, now
        ):
            yield Due(f"{round_.id}:{max((row.id for row in rows), default=0)}", round_.state_since)


def entering_remind(now: datetime) -> Iterator[Due]:
    due_soon = [(round_, at) for round_, at, deadline in _list_entry_deadlines() if at <= now < deadline]
    finished_keys = done_keys(ENTERING_REMIND) if due_soon else frozenset()
    for round_, at in due_soon:
        if str(round_.id) not in finished_keys:
            yield Due(str(round_.id), at)


def entering_late(now: datetime) -> Iterator[Due]:
    late = [(round_, deadline) for round_, _at, deadline in _list_entry_deadlines() if deadline <= now]
    finished_keys = done_keys(ENTERING_LATE) if late else frozenset()
    for round_, deadline in late:
        if str(round_.id) not in finished_keys:
            yield Due(str(round_.id), deadline)


def _list_entry_deadlines() -> list[tuple[Round, datetime, datetime]]:
    rounds = [
        pending.round
        for pending in reconciliation_queries.entering()
        if not pending.ready and not pending.too_few
    ]
    if not rounds:
        return []
    working_days = place_queries.calendar()
    deadlines = [(round_, double_entry_queries.deadline(round_, working_days)) for round_ in rounds]
    return [
        (round_, reconciliation_queries.reminded_at(deadline, working_days), deadline)
        for round_, deadline in deadlines
    ]


def explaining_remind(now: datetime) -> Iterator[Due]:
    unexplained = list(_iter_explanation_deadlines())
    if not unexplained:
        return
    finished_keys = done_keys(EXPLAINING_REMIND)
    working_days = place_queries.calendar()
    for round_id, deadline in unexplained:
        at = reconciliation_queries.reminded_at(deadline, working_days)
        if at <= now < deadline and str(round_id) not in finished_keys:
            yield Due(str(round_id), at)


def explaining_late(now: datetime) -> Iterator[Due]:
    for round_id, deadline in _iter_explanation_deadlines():
        if deadline <= now:
            yield Due(f"{round_id}:{deadline.isoformat()}", deadline)


def _iter_explanation_deadlines() -> Iterator[tuple[int, datetime]]:
    return iter({row.round_id: row.due_at for row in reconciliation_queries.unexplained()}.items())


def to_prove(now: datetime) -> Iterator[Due]:
    """Yield the counted rounds with a difference whose effect on the winners is not yet determined."""
    for round_ in reconciliation_queries.unproven():
        yield Due(str(round_.id), round_.state_since)


def to_void(now: datetime) -> Iterator[Due]:
    """Yield a scheduler item for each voting round whose council motion to void it must be filed or withdrawn.

    One is filed, unless one is pending, if a ballot count discrepancy could change a winner or went unexplained,
    the vote check forces a repeat, or the key is lost after closing; an earlier defeat does not prevent this. A
    lost-key motion is withdrawn once the key is back or no longer needed.
    """
    for round_, motion_count in reconciliation_queries.list_rounds_to_void():
        yield Due(f"{round_.id}:{motion_count}", round_.state_since)
    for round_, motion_count in reconciliation_queries.keyless(now):
        yield Due(f"{round_.id}:{motion_count}:key", round_.closes_at)
    # Keyed by state, so that it runs once per state even if hosts disagree about the key.
    for round_ in reconciliation_queries.key_found():
        yield Due(f"{round_.id}:{round_.state}:found", now)


def _load_round(due: Due) -> Round:
    return queries.by_id(int(due.key.split(":")[0]))


def reconcile(due: Due, now: datetime) -> None:
    actions.reconcile(CLOCK_ACTOR, _load_round(due), now)


def note_difference(due: Due, now: datetime) -> None:
    round_ = _load_round(due)
    require_due(paper_queries.ready(round_) and not reconciliation_queries.sheets_awaited(round_, now))
    actions.note_difference(CLOCK_ACTOR, round_, now)


def remind_to_enter(due: Due, now: datetime) -> None:
    round_ = _load_round(due)
    notifications.enter(round_, reconciliation_queries.entering_until(round_), now)


def remind_to_explain(due: Due, now: datetime) -> None:
    round_ = _load_round(due)
    notifications.explain(round_, _require_explanation_deadline(round_), now)


def note_entering_late(due: Due, now: datetime) -> None:
    round_ = _load_round(due)
    require_due(round_.state == "entering" and not paper_queries.ready(round_))
    actions.note_overdue(CLOCK_ACTOR, round_, "entering", due.due_at, now)


def note_explaining_late(due: Due, now: datetime) -> None:
    """Publish that the due round's explanation is overdue, unless an outage extends the deadline."""
    round_ = _load_round(due)
    deadline = _require_explanation_deadline(round_)
    require_due(deadline <= now)
    if not actions.extend_explanation_deadline(CLOCK_ACTOR, round_, now):
        actions.note_overdue(CLOCK_ACTOR, round_, "explaining", deadline, now)


def _require_explanation_deadline(round_: Round) -> datetime:
    differences = reconciliation_queries.in_force(round_.id)
    require_due(round_.state == "entering" and not reconciliation_queries.explained(differences))
    return differences[-1].due_at


def prove(due: Due, now: datetime, ahead: Verdict) -> None:
    """Store and publish the verdict `ahead` on whether the due round's difference could change a winner."""
    actions.prove(CLOCK_ACTOR, _load_round(due), now, ahead)


def move_void(due: Due, now: datetime) -> None:
    """File the system's motion to void the due round, or withdraw it if the lost key is back."""
    round_ = _load_round(due)
    if due.key.endswith(":found"):
        require_due(round_ in reconciliation_queries.key_found())
        actions.withdraw_void(CLOCK_ACTOR, round_, now)
        return
    if due.key.endswith(":key"):
        require_due(round_.state in RUNNING and keys.is_lost(round_))
        actions.move_void(CLOCK_ACTOR, round_, now, "key")
        return
    require_due(round_.state in ("entering", "counted"))
    ground = "box" if round_.has_lost_box else "false_ballots" if forces_repeat(round_) else "difference"
    actions.move_void(CLOCK_ACTOR, round_, now, ground)


JOBS = (
    Job(ENTERING_REMIND, entering_remind, remind_to_enter, among=Round.state == "entering"),
    Job(ENTERING_LATE, entering_late, note_entering_late, among=Round.state == "entering"),
    Job("round.differ", differing, note_difference, among=Round.state == "entering"),
    Job(EXPLAINING_REMIND, explaining_remind, remind_to_explain, among=Round.state == "entering"),
    Job("round.explaining_late", explaining_late, note_explaining_late, among=Round.state == "entering"),
    Job("round.reconcile", to_reconcile, reconcile, among=Round.state == "entering"),
    Job(
        "round.prove",
        to_prove,
        prove,
        ahead=lambda due: actions.assess_discrepancy(_load_round(due)),
        among=Round.state == "counted",
    ),
    Job(
        "round.move_void",
        to_void,
        move_void,
        among=Round.state.in_(("open", "entering", "reconciled", "counted")) & (Round.closes_at <= NOW)
        | reconciliation_queries.MOVED_FOR_KEY,
    ),
)
