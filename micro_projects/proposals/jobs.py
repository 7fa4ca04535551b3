"""Scheduled jobs for proposals: lapse drafts, end seconding, post D1, begin deliberation and publish delays."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime

from micro_projects.community.audit_trail.time_placeholders import NOW, any_of
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.community.places.queries import calendar
from micro_projects.cycles import queries as cycle_queries
from micro_projects.disclosure.extensions.queries import has_uncompensated_outage
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.proposals import cycle_postponement, due_queries, notice_queries
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.conditions import reminders
from micro_projects.proposals.overdue_queries import MissedDeadline, filter_overdue
from micro_projects.proposals.pool import jobs as pool_jobs
from micro_projects.proposals.pool.rules import DRAFT_LIFE, compute_draft_expiry
from micro_projects.proposals.prior_review import jobs as prior_review_jobs
from micro_projects.proposals.proposal import (
    actions,
    deferral_queries,
    disclosure_actions,
    outage_extensions,
    queries,
    rules,
)
from micro_projects.proposals.proposal.models import Proposal, Rerun
from micro_projects.proposals.screening import appeal_jobs, decision_actions, overdue_actions
from micro_projects.proposals.versions import rerun_actions
from micro_projects.web.formatting import ZONE


def stale_drafts(now: datetime) -> Iterator[Due]:
    for proposal_id, cut_off, created_at in due_queries.list_drafts_before(now - DRAFT_LIFE):
        yield Due(str(proposal_id), compute_draft_expiry(cut_off, created_at))


def lapse_draft(due: Due, now: datetime) -> None:
    proposal = queries.by_id(int(due.key))
    window = cycle_queries.phases(queries.cycle_of(proposal).id)["proposing"]
    require_due(
        proposal.state == "draft"
        and window.ends_at
        and compute_draft_expiry(window.ends_at, proposal.state_since) <= now
    )
    actions.lapse(CLOCK_ACTOR, proposal, now)


def not_seconded(now: datetime) -> Iterator[Due]:
    short_cycles = due_queries.short_of_seconds(now)
    deadlines = {}
    if not short_cycles:
        return
    working_days = calendar()
    for cycle, ended in short_cycles:
        until = add_working_days(rules.window_last(ended), cycle.pack.seconding_days, working_days)
        if until <= now:
            deadlines[cycle.id] = until
    short = list(due_queries.of_cycles(deadlines.keys(), "submitted")) if deadlines else []
    for cycle_id, until in deadlines.items():
        proposal_ids = [proposal_id for proposal_id, own_cycle_id in short if own_cycle_id == cycle_id]
        extended = proposal_hookspecs.extend_seconding(proposal_ids, until, now)
        for proposal_id in proposal_ids:
            if (deadline := extended.get(proposal_id, until)) <= now:
                yield Due(str(proposal_id), deadline)


def fail_seconding(due: Due, now: datetime) -> None:
    actions.fail_seconding(CLOCK_ACTOR, queries.by_id(int(due.key)), now)


def screening_late(now: datetime) -> Iterator[Due]:
    """Yield a job item for each proposal whose screening is overdue (P4)."""
    working_days = calendar()
    done_keys = queries.done_keys("proposal.screening_overdue")
    missed = []
    for waiting in due_queries.in_state("seconded"):
        until = add_working_days(waiting.since, waiting.cycle.pack.screening_days, working_days)
        if until <= now and str(waiting.id) not in done_keys:
            missed.append(MissedDeadline(str(waiting.id), waiting.id, waiting.since, until))
    yield from filter_overdue(missed, now)


def note_screening(due: Due, now: datetime) -> None:
    proposal = queries.by_id(int(due.key))
    require_due(proposal.state == "seconded")
    overdue_actions.note_overdue(CLOCK_ACTOR, proposal, "screening", due.due_at, now)


def d1_ready(now: datetime) -> Iterator[Due]:
    """Yield a job item for each cycle whose notice of proposals (D1) can be posted (P5)."""
    for cycle_id, since in due_queries.without_d1(now):
        yield Due(str(cycle_id), since)


def post_d1(due: Due, now: datetime) -> None:
    disclosure_actions.post_d1(CLOCK_ACTOR, cycle_queries.by_id(int(due.key)), now)


def appeals_over(now: datetime) -> Iterator[Due]:
    """Yield a job item for each cycle whose period for appeals against screening has ended (P4)."""
    for cycle_id, since in due_queries.d1_over(now):
        yield Due(str(cycle_id), since)


def close_appeals(due: Due, now: datetime) -> None:
    """Close a cycle's appeals against screening. Ending the cycle later checks this job's completion record."""
    cycle = cycle_queries.by_id(int(due.key))
    notice = queries.first_notice(int(due.key), "D1")
    require_due(notice and due.due_at in (notice.ends_at, notice.gate_unconfirmed_at))
    assert notice is not None
    require_due(cycle.state == "open" and not has_uncompensated_outage(notice, now))
    disclosure_actions.close_appeals(CLOCK_ACTOR, cycle, now)


def ready_to_begin(now: datetime) -> Iterator[Due]:
    """Yield the proposals ready for deliberation (P6). The key includes the time, as this can recur."""
    for proposal_id, since in due_queries.may_begin(now):
        yield Due(f"{proposal_id}:{since.isoformat()}", since)


def begin(due: Due, now: datetime) -> None:
    disclosure_actions.begin(CLOCK_ACTOR, queries.by_id(int(due.key.partition(":")[0])), now)


def version_owed(now: datetime) -> Iterator[Due]:
    """Yield the proposals with at most three working days left for the text an objection demands."""
    owed = due_queries.list_open_reruns()
    sent = queries.done_keys("proposal.remind_version") if owed else set()
    working_days = calendar()
    for row in owed:
        at = add_working_days(row.at, rules.RERUN_DAYS - 3, working_days)
        if str(row.id) not in sent and at <= now < queries.rerun_until(row):
            yield Due(str(row.id), at)


def remind_version(due: Due, now: datetime) -> None:
    """Remind an author to write the new text. `due` carries the id of the upheld objection's demand for a new text."""
    rerun_actions.remind(CLOCK_ACTOR, queries.by_id(queries.rerun(int(due.key)).proposal_id), now)


def versions_late(now: datetime) -> Iterator[Due]:
    """Yield the proposals whose new text is overdue.

    The key includes the deadline for the demanded text, because it can be extended.
    """
    owed = due_queries.list_open_reruns()
    working_days = calendar()
    ends = {row: add_working_days(row.at, rules.RERUN_DAYS, working_days) for row in owed}
    extensions = outage_extensions.load_extended_deadlines(
        [row.proposal_id for row in owed if ends[row] <= now]
    )
    for row, original_deadline in ends.items():
        due = max(original_deadline, extensions.get(row.proposal_id, original_deadline))
        if due <= now:
            yield Due(f"{row.id}:{due.isoformat()}", due)


def expire(due: Due, now: datetime) -> None:
    """End the proposal whose demanded new version, named by `due`, was not written in time."""
    owed = queries.rerun(int(due.key.partition(":")[0]))
    rerun_actions.expire(CLOCK_ACTOR, queries.by_id(owed.proposal_id), now)


def approval_late(now: datetime) -> Iterator[Due]:
    """Yield a job item for each proposal whose approval decision is overdue (P14)."""
    working_days = calendar()
    done_keys = queries.done_keys("proposal.approval_overdue")
    missed = []
    for key, waiting in due_queries.approvals().items():
        until = add_working_days(waiting.since, waiting.cycle.pack.approval_days, working_days)
        if until <= now and key not in done_keys:
            missed.append(MissedDeadline(key, waiting.id, waiting.since, until))
    yield from filter_overdue(missed, now)


def note_approval(due: Due, now: datetime) -> None:
    proposal = queries.by_id(int(due.key.partition(":")[0]))
    require_due(proposal.state == "selected" and notice_queries.get_result_release_time(proposal.id))
    overdue_actions.note_overdue(CLOCK_ACTOR, proposal, "approval", due.due_at, now)


def refusals_over(now: datetime) -> Iterator[Due]:
    """Yield the refused proposals that nobody referred to the district for review in time (P14)."""
    working_days = calendar()
    refused = due_queries.in_state("refused")
    passed_on = due_queries.get_office_referral_deadlines([refusal.id for refusal in refused])
    done_keys = queries.done_keys("proposal.refusal_stands") if passed_on else set()
    ends = {
        refusal.id: add_working_days(refusal.since, refusal.cycle.pack.refusal_days, working_days)
        for refusal in refused
    }
    extensions = outage_extensions.load_extended_deadlines(
        [proposal_id for proposal_id, original_deadline in ends.items() if original_deadline <= now]
    )
    for waiting in refused:
        until = max(ends[waiting.id], extensions.get(waiting.id, ends[waiting.id]))
        key, until = (
            (f"{waiting.id}:office", passed_on[waiting.id])
            if waiting.id in passed_on
            else (f"{waiting.id}:{until.isoformat()}", until)
        )
        if until <= now and key not in done_keys:
            yield Due(key, until)


def refusal_stands(due: Due, now: datetime) -> None:
    """Make the refusal named by `due` final, or publish that the sub-district's decision on it is overdue."""
    proposal_id, _, occasion = due.key.partition(":")
    proposal = queries.by_id(int(proposal_id))
    if occasion == "office":
        require_due(bool(due_queries.get_office_referral_deadlines([proposal.id])))
        overdue_actions.note_overdue(CLOCK_ACTOR, proposal, "ask_district", due.due_at, now)
    else:
        decision_actions.refusal_stands(CLOCK_ACTOR, proposal, now)


def list_unfunded(now: datetime) -> Iterator[Due]:
    """Yield each proposal for which no money came by the end of its year. It would keep the accounts open."""
    for proposal_id, year in due_queries.list_unfunded(now.astimezone(ZONE).year):
        yield Due(str(proposal_id), midnight(date(year + 1, 1, 1), ZONE))


def lapse_unfunded(due: Due, now: datetime) -> None:
    """End the unfunded proposal named by `due`; its author can still carry it over."""
    proposal = queries.by_id(int(due.key))
    require_due(proposal.state == "deferred")
    actions.lapse(CLOCK_ACTOR, proposal, now)


JOBS = (
    cycle_postponement.JOB,
    *pool_jobs.JOBS,
    *prior_review_jobs.JOBS,
    Job("proposal.lapse_draft", stale_drafts, lapse_draft, among=Proposal.state == "draft"),
    Job(
        "proposal.fail_seconding",
        not_seconded,
        fail_seconding,
        among=any_of(due_queries.select_closed_windows(NOW)),
    ),
    Job("proposal.screening_overdue", screening_late, note_screening, among=Proposal.state == "seconded"),
    Job("proposal.d1", d1_ready, post_d1, among=any_of(due_queries.select_without_d1(NOW))),
    Job(rules.APPEALS_CLOSED, appeals_over, close_appeals, among=any_of(due_queries.select_d1_over(NOW))),
    Job("proposal.begin", ready_to_begin, begin, among=any_of(due_queries.select_not_begun(NOW))),
    Job("proposal.remind_version", version_owed, remind_version, among=Rerun.settled_at.is_(None)),
    Job("proposal.expire", versions_late, expire, among=Rerun.settled_at.is_(None)),
    Job("proposal.approval_overdue", approval_late, note_approval, among=Proposal.state == "selected"),
    Job("proposal.refusal_stands", refusals_over, refusal_stands, among=Proposal.state == "refused"),
    Job(
        "proposal.lapse_unfunded",
        list_unfunded,
        lapse_unfunded,
        among=(Proposal.state == "deferred") & deferral_queries.lacks_money(),
    ),
    reminders.JOB,
    *appeal_jobs.JOBS,
)
