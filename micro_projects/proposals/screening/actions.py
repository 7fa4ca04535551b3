"""Actions for screening and its appeal (P4). Screening checks form and the negative list, never merit."""

from __future__ import annotations

from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.extensions.queries import awaits_extension
from micro_projects.disclosure.extensions.rules import DAYS_OWED
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.proposal import disclosure_actions, hidden_text, notifications, queries, rules
from micro_projects.proposals.proposal.actions import require_within_cap
from micro_projects.proposals.proposal.grounds import list_grounds
from micro_projects.proposals.proposal.models import Proposal, Screening, ScreeningAppeal
from micro_projects.proposals.proposal.real_days import check_earlier_day
from micro_projects.proposals.proposal.transitions import (
    require_author,
    require_no_interest,
    transition_proposal,
    who_decides,
)
from micro_projects.proposals.versions.actions import fill_open_fields, require_filled
from micro_projects.web.access import permit


def prepare_screening(
    by: Actor,
    proposal: Proposal,
    ground: str | None,
    note: str,
    now: datetime,
    *,
    kind: str = "",
    estimate: Money | None = None,
) -> None:
    permit(by, "proposal.prepare_screening", proposal.place_id, proposal.path)
    require(proposal.state == "seconded", WRONG_STATE)
    require(not ground or ground in list_grounds(queries.cycle_of(proposal).pack), rules.GROUND_NEEDED)
    fill_open_fields(by, proposal, now, kind=kind, estimate=estimate)
    if not ground:
        require_within_cap(queries.cycle_of(proposal), proposal)
    row = queries.screening(proposal.id) or _create_screening(proposal)
    row.prepared_by = by.id
    row.prepared_ground = ground or None
    row.prepared_note = note
    db.session.flush()
    audit_trail.write_audit_entry(by, "proposal.prepare_screening", proposal.ref, now, ground=ground or None)


def screen(
    by: Actor,
    proposal: Proposal,
    passed: bool,
    ground: str | None,
    reason: str,
    now: datetime,
    *,
    kind: str = "",
    estimate: Money | None = None,
    day: date | None = None,
) -> None:
    """Record the decision (P4), taken on `day`. The district may decide only once the officer is overdue."""
    permit(by, "proposal.screen", proposal.place_id, proposal.path)
    require(proposal.state == "seconded", WRONG_STATE)
    cycle = queries.cycle_of(proposal)
    require_turn(by, proposal, queries.screening_until(proposal, cycle), now)
    require_no_interest(by, proposal)
    hidden_text.require_not_held(proposal)
    require(passed or ground in list_grounds(cycle.pack), rules.GROUND_NEEDED)
    require(reason.strip(), rules.REASON_NEEDED)
    fill_open_fields(by, proposal, now, kind=kind, estimate=estimate)
    require_filled(proposal)
    if passed:
        require_within_cap(cycle, proposal)
    row = queries.screening(proposal.id) or _create_screening(proposal)
    proposal.simplified = cycle.pack.is_small(proposal.estimate)
    proposal.prior_review = "pending" if cycle.pack.prior_review_body else ""
    row.decided_by = by.id
    row.decided_at = now
    row.decided_on = check_earlier_day(proposal, day, now)
    row.passed = passed
    row.ground = None if passed else ground
    row.reason = reason
    db.session.flush()
    transition_proposal(proposal, "screen_in" if passed else "screen_out", by=by, at=now, ground=row.ground)
    if not passed:  # good news comes with the notice
        notifications.send([proposal.author_id], notifications.SCREENED_OUT, proposal, now)
        notifications.pass_on([proposal], notifications.TELL_OF_APPEAL, now)


def require_turn(by: Actor, proposal: Proposal, until: datetime, now: datetime) -> None:
    """Raise `Refused` unless it is the actor's turn to decide.

    The sub-district officer may always decide, and the district only after `until`.
    """
    require(by.holds(rules.get_deciding_roles(until, now), proposal.path), rules.NOT_YET_OVERDUE, until=until)


def appeal(by: Actor, proposal: Proposal, words: str, now: datetime) -> None:
    """File the author's single appeal against screening or prior review, allowed until the D1 notice ends (P4)."""
    permit(by, "proposal.appeal", proposal.place_id, proposal.path)
    behalf = require_author(by, proposal)
    require(proposal.state == "screened_out", WRONG_STATE)
    require(queries.appeal(proposal.id) is None, rules.APPEAL_USED)
    assert proposal.cycle_id is not None
    notice = queries.first_notice(proposal.cycle_id, "D1")
    until = notice.ends_at if notice else None
    require(not (notice and awaits_extension(notice, now)), DAYS_OWED)
    require(until is None or now < until, rules.APPEAL_OVER, until=until)
    require(words.strip(), rules.REASON_NEEDED)
    db.session.add(ScreeningAppeal(proposal_id=proposal.id, text=words, at=now))
    db.session.flush()
    proposal_hookspecs.review_attachment(proposal, "screening_appeal", proposal.id, now)
    audit_trail.write_audit_entry(by, "proposal.appeal", proposal.ref, now, on_behalf_of=behalf)
    due = place_queries.due_after(now, queries.cycle_of(proposal).pack.appeal_council_days)
    notifications.send([proposal.author_id], notifications.APPEALED, proposal, now, until=due)
    conveners = [holder.person_id for holder in people_queries.holders(proposal.path, now, ("moderator",))]
    notifications.send(conveners, notifications.APPEAL_COMES, proposal, now, until=due)


def appeal_decided(proposal_id: int, carried: bool, by: Actor, now: datetime) -> None:
    """Record the decision on a screening appeal.

    If the appeal is `carried`, readmit the proposal and supplement any D1 notice (P4).
    """
    proposal = queries.by_id(proposal_id)
    row = queries.appeal(proposal_id)
    require(row is not None and row.decided_at is None, WRONG_STATE)
    assert row is not None and proposal.cycle_id is not None
    row.readmitted = carried
    row.decided_at = now
    db.session.flush()
    if not carried:
        audit_trail.write_audit_entry(
            by, "proposal.not_readmit", proposal.ref, now, **who_decides(proposal, now)
        )
        notifications.send([proposal.author_id], notifications.NOT_READMITTED, proposal, now)
        return
    transition_proposal(proposal, "readmit", by=by, at=now, **who_decides(proposal, now))
    notifications.send([proposal.author_id], notifications.READMITTED, proposal, now)
    if queries.first_notice(proposal.cycle_id, "D1") is not None:
        disclosure_actions.supplement(by, "D1", proposal, now, why="readmitted")


def _create_screening(proposal: Proposal) -> Screening:
    row = Screening(proposal_id=proposal.id)
    db.session.add(row)
    return row
