"""Freeze a round from the scheduler, publishing and hashing all its terms (P10), or end proposals that get no
round.
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from datetime import datetime, timedelta
from operator import attrgetter
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox.actions import batch_notifications
from micro_projects.community.inbox.queries import preload_followers
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.db import bulk
from micro_projects.deliberation.council.sessions import queries as session_queries
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.disclosure.log.writer import disclose, disclose_about
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, require
from micro_projects.proposals.proposal import notifications as proposal_notifications
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.proposals.proposal.transitions import (
    disclose_not_voted_again,
    transition_all,
    transition_each,
)
from micro_projects.voting import hookspecs as voting_hookspecs
from micro_projects.voting.exclusive_groups import queries as exclusive_group_queries
from micro_projects.voting.exclusive_groups import rules as exclusive_group_rules
from micro_projects.voting.freezing import queries as freezing_queries
from micro_projects.voting.freezing.facts import NUMBER_SOURCE, as_hex, budget_of, frozen
from micro_projects.voting.freezing.queries import Candidate
from micro_projects.voting.freezing.shortfall import funds_nothing
from micro_projects.voting.rounds import (
    announcements,
    enrolment,
    notifications,
    queries,
    record_content,
    rules,
)
from micro_projects.voting.rounds import keys as round_keys
from micro_projects.voting.rounds.households import IN_HOUSEHOLDS
from micro_projects.voting.rounds.models import Round, RoundProject
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

FROZEN = N_(
    "%(place)s%(year)d年第%(number)d轮居民投票已定：%(projects)d个项目，预算%(budget)s，名册%(roll)d人，"
    "从%(opens)s投到%(closes)s。"
)
FROZEN_COUNCIL = N_(
    "%(place)s%(year)d年第%(number)d轮决议已定：%(projects)d个项目，本轮预留%(budget)s，由居民议事会逐项表决。"
)
NO_MONEY = N_("%(round)s作废以后，年度资金中已经没有钱，不再重新表决；还在等表决的提案本年度办不了。")
TOO_LITTLE = N_(
    "%(round)s作废以后，年度资金中还剩%(left)s，不够办任何一件，不再重新表决；还在等表决的提案本年度办不了。"
)
BEFORE_SESSION = timedelta(minutes=10)
"""How long before its session a simplified round is frozen without the proposals that are not ready."""


def must_freeze_at(cycle: Cycle, candidates: Sequence[Candidate]) -> datetime | None:
    """Return when the ballot is finalised (frozen) even if some proposals are not ready; None if none is ready.

    This is the cycle's `freeze_days` working days after the earliest deliberation notice (D2) of a ready proposal,
    and no later than the deadline for repeating a void round if proposals returned from one. A session
    already called to decide simplified proposals does not wait either.
    """
    posted_times = [
        candidate.standing.d2_at
        for candidate in candidates
        if candidate.standing.ready and candidate.standing.d2_at
    ]
    if not posted_times:
        return None
    deadline = place_queries.due_after(min(posted_times), cycle.pack.freeze_days)
    simplified = candidates[0].proposal.simplified
    agenda = session_queries.live_items(cycle.place_id) if simplified else {}
    for candidate in candidates:
        if agenda_item := agenda.get(("proposal.resolve", candidate.proposal.id)):
            deadline = min(deadline, agenda_item[1] - BEFORE_SESSION)
    if any(candidate.standing.state == "on_ballot" for candidate in candidates):
        for void_round in queries.list_by_procedure(cycle.id, simplified)[-1:]:
            deadline = min(deadline, rules.repeat_by(void_round.state_since, ZONE))
    return deadline


def may_freeze(cycle: Cycle, candidates: Sequence[Candidate], now: datetime) -> bool:
    """Return whether the cycle's round may be frozen now (P10): its proposals are ready or the wait is over."""
    readiness = [candidate.standing for candidate in candidates]
    return rules.may_freeze(readiness, must_freeze_at(cycle, candidates), now)


def must_repeat_wait(previous: Round, now: datetime) -> bool:
    """Return whether a round's repeat must wait: for its result notice, a roll correction or money under review."""
    if previous.state == "adopted" and freezing_queries.is_result_open(previous, now):
        return True
    until = freezing_queries.roll_until(previous)
    return (until is not None and now < until) or freezing_queries.review_until(previous, now) is not None


def leave_unfunded(by: Actor, cycle: Cycle, now: datetime, *, simplified: bool = False) -> None:
    """End the ready proposals when the money left after a void round can fund none, so that no pointless vote is
    held.

    Publishes that the round is not repeated. Raises `Refused` if that is not yet the case.
    """
    permit(by, "round.freeze", cycle.place_id, cycle.path)
    candidates = freezing_queries.candidates([cycle.id], simplified)[cycle.id]
    rounds = queries.list_by_procedure(cycle.id, simplified)
    require(may_freeze(cycle, candidates, now) and rounds and rounds[-1].needs_repeat, rules.NOT_ROUND_YET)
    require(
        not must_repeat_wait(rounds[-1], now) and freezing_queries.lacks_money(rounds[-1]),
        rules.NOT_ROUND_YET,
    )
    ready = [candidate.proposal for candidate in candidates if candidate.standing.ready]
    remaining_budget = budget_of(cycle)
    _leave_off_ballot(
        by, [candidate for candidate in candidates if not candidate.standing.ready], now, no_list=True
    )
    with batch_notifications():
        transition_each(
            [proposal for proposal in ready if proposal.state == "on_ballot"],
            "not_fund",
            by=by,
            at=now,
            holder=rules.COUNT,
        )
        transition_each(
            [proposal for proposal in ready if proposal.state == "advanced"],
            "defer",
            by=by,
            at=now,
            no_money=True,
        )
        for proposal in ready:
            notifications.no_money(proposal, now, some_left=bool(remaining_budget))
    # Already published; these later proposals have their own log entries.
    if freezing_queries.is_not_repeated(rounds[-1]):
        return
    if rounds[-1].state == "adopted":
        message = build_message(rules.REST_NOT_REPEATED, round=rounds[-1].code)
    elif remaining_budget:
        message = build_message(TOO_LITTLE, round=rounds[-1].code, left=remaining_budget)
    else:
        message = build_message(NO_MONEY, round=rounds[-1].code)
    disclose_about(rounds[-1], rules.NOT_REPEATED, message, at=now, facts={"round": rounds[-1].code})
    announcements.not_repeated(rounds[-1], now)


def leave_excluded(by: Actor, cycle: Cycle, now: datetime, *, simplified: bool = False) -> None:
    """End proposals that an earlier release put back on the ballot although their group has a winner."""
    permit(by, "round.freeze", cycle.place_id, cycle.path)
    excluded = [
        candidate
        for candidate in freezing_queries.candidates([cycle.id], simplified)[cycle.id]
        if candidate.standing.back_in_vain
    ]
    require(excluded and not queries.unfinished(cycle.id), rules.NOT_ROUND_YET)
    _leave_off_ballot(by, excluded, now)


def list_unready_past_deadline(
    cycle: Cycle, candidates: Sequence[Candidate], now: datetime
) -> list[Candidate]:
    """Return those not ready within `freeze_days` working days of D2; empty if any proposal is ready."""
    if any(candidate.standing.ready for candidate in candidates):
        return []
    released = [
        (candidate, candidate.standing.d2_at)
        for candidate in candidates
        if candidate.standing.state == "advanced" and candidate.standing.gate
    ]
    if not released:
        return []
    calendar = place_queries.calendar()
    days = cycle.pack.freeze_days
    return [
        candidate
        for candidate, posted_at in released
        if posted_at and add_working_days(posted_at, days, calendar) <= now
    ]


def leave_unready(by: Actor, cycle: Cycle, now: datetime, *, simplified: bool = False) -> None:
    """Defer the proposals that did not become ready in time for a repeated or later round (invariant 14)."""
    permit(by, "round.freeze", cycle.place_id, cycle.path)
    overdue = list_unready_past_deadline(
        cycle, freezing_queries.candidates([cycle.id], simplified)[cycle.id], now
    )
    rounds = queries.list_by_procedure(cycle.id, simplified)
    require(overdue and rounds and (rounds[-1].needs_repeat or rounds[-1].without_vote), rules.NOT_ROUND_YET)
    if rounds[-1].needs_repeat:
        _leave_off_ballot(by, overdue, now, no_list=True)
        return
    proposals = [candidate.proposal for candidate in overdue]
    transition_each(proposals, "defer", by=by, at=now, unready=True)
    for proposal in proposals:
        proposal_notifications.send([proposal.author_id], proposal_notifications.MISSED_VOTE, proposal, now)


def freeze(
    by: Actor,
    cycle: Cycle,
    now: datetime,
    ahead: enrolment.RollSnapshot | None = None,
    *,
    simplified: bool = False,
) -> Round:
    """Create and publish the cycle's next round with every ready proposal on the ballot (P10).

    The rest get a later round if the council decides, and are deferred if residents vote.
    `ahead` is the roll as `enrolment.read` loaded it before the transaction. Each procedure has its own round, and they
    take place one after the other.
    """
    permit(by, "round.freeze", cycle.place_id, cycle.path)
    candidates = freezing_queries.candidates([cycle.id], simplified)[cycle.id]
    require(may_freeze(cycle, candidates, now), rules.NOT_ROUND_YET)
    number = queries.next_number(cycle.place_id, cycle.id)
    require(number == 1 or not queries.unfinished(cycle.id), rules.NOT_ROUND_YET)
    require(number == 1 or not freezing_queries.awaits_approval(cycle.id), rules.NOT_ROUND_YET)
    earlier = queries.list_by_procedure(cycle.id, simplified) if number > 1 else []
    for previous in earlier[-1:]:
        if previous.needs_repeat:
            require(
                not (must_repeat_wait(previous, now) or freezing_queries.lacks_money(previous)),
                rules.NOT_ROUND_YET,
            )
        else:
            require(previous.without_vote, rules.NOT_ROUND_YET)
    require(not funds_nothing(cycle, candidates), rules.NOT_ROUND_YET)  # another batch may have been first
    ready = [candidate.proposal for candidate in candidates if candidate.standing.ready]
    # Must precede any audit entry written by this transaction.
    roll = enrolment.read(cycle.pack.unit, cycle.place_id, ahead)
    left_out = [candidate for candidate in candidates if not candidate.standing.ready]
    resolve_by = cycle.pack.for_procedure(simplified).resolve_by
    if resolve_by == "council":
        notifications.announce_later_meeting(
            [candidate.proposal for candidate in left_out if candidate.standing.waits], now
        )
        left_out = [candidate for candidate in left_out if not candidate.standing.waits]
    _leave_off_ballot(by, left_out, now)
    place = db.session.get_one(Place, cycle.place_id)
    subject = audit_trail.new_subject("round", f"{cycle.code}-R{number}", place.id, cycle.path, cycle.id)
    versions = freezing_queries.versions([proposal.id for proposal in ready])
    groups = [
        [member.id for member in group.members]
        for group in exclusive_group_queries.list_active_groups(cycle.id)
    ]
    group_labels = exclusive_group_rules.assign_group_labels(groups, [proposal.id for proposal in ready])
    current_opinions = opinion_queries.in_force([proposal.id for proposal in ready])
    lines = [
        _build_ballot_row(
            round_id=subject.id,
            position=position,
            proposal=proposal,
            version=versions[proposal.id],
            group=group_labels.get(proposal.id, ""),
            opinion=current_opinions.get(proposal.id),
        )
        for position, proposal in enumerate(ready, start=1)
    ]
    if freezing_queries.is_left_to_council(earlier):
        resolve_by = "council"
    round_ = _build_round(cycle, subject, number, lines, roll.voters, now, simplified, resolve_by)
    db.session.add(round_)
    db.session.flush()
    _insert_ballot_rows(lines)
    enrolment.store_snapshot(round_, roll)
    with preload_followers([proposal.id for proposal in ready]), batch_notifications():
        transition_all(
            [proposal for proposal in ready if proposal.state == "advanced"],
            "ballot",
            by=by,
            at=now,
            round=subject.code,
        )
    audit_trail.write_audit_entry(
        by,
        "round.freeze",
        round_.ref,
        now,
        projects=len(lines),
        roll=round_.roll_size,
        hash=round_.frozen_hash.hex(),
    )
    voting_hookspecs.round_frozen.emit(round_, by, now)
    with batch_notifications():
        notifications.on_ballot(ready, round_, now)
    disclose(
        "round.frozen",
        _build_frozen_message(round_, place, cycle.year, len(lines)),
        place_id=place.id,
        path=cycle.path,
        at=now,
        ref=round_.ref,
        code=round_.code,
        facts={
            **_parse_frozen_terms(round_),
            "hash": round_.frozen_hash.hex(),
            "public_key": as_hex(round_.public_key),
        },
    )
    return round_


def _leave_off_ballot(
    by: Actor, candidates: Sequence[Candidate], now: datetime, *, no_list: bool = False
) -> None:
    """Defer those left off and end those excluded; `no_list` means that no new round is being frozen."""
    facts = {"no_list": True} if no_list else {}
    advanced = [candidate for candidate in candidates if candidate.proposal.state == "advanced"]
    returned = [candidate.proposal for candidate in candidates if candidate.proposal.state == "on_ballot"]
    with batch_notifications():
        transition_each(
            [candidate.proposal for candidate in advanced if not candidate.standing.excluded],
            "defer",
            by=by,
            at=now,
            **facts,
        )
        excluded = [candidate.proposal for candidate in advanced if candidate.standing.excluded]
        transition_each(excluded, "defer", by=by, at=now, excluded=True, **facts)
        for candidate in advanced:
            notifications.deferred(candidate.proposal, candidate.standing, now, no_list=no_list)
        transition_each(returned, "not_fund", by=by, at=now, holder=rules.COUNT)
        for proposal in returned:
            notifications.excluded(proposal, now)
    if returned:
        disclose_not_voted_again(returned, now, excluded=True)


def _build_ballot_row(
    round_id: int,
    position: int,
    proposal: Proposal,
    version: ProposalVersion,
    group: str,
    opinion: opinion_queries.CurrentOpinions | None,
) -> RoundProject:
    """Build a proposal's row on the ballot.

    Use the publicly posted text, and the expert opinion's price or else the estimate.
    """
    return RoundProject(
        round_id=round_id,
        proposal_id=proposal.id,
        code=proposal.code,
        title=proposal.labelled_title,
        text_hash=version.text_hash,
        cost=freezing_queries.cost_of(version, opinion),
        place=position,
        exclusive_group=group,
        withdrawn=False,
        official="",
    )


def _insert_ballot_rows(lines: Sequence[RoundProject]) -> None:
    """Insert the ballot rows in one statement; the ORM would send one per row to fetch its key."""
    columns = "round_id proposal_id code title text_hash place exclusive_group withdrawn official"
    get_values = attrgetter(*columns.split(), "cost.fen")
    bulk.insert_rows(RoundProject, f"{columns} cost", [get_values(line) for line in lines])


def _build_round(
    cycle: Cycle,
    subject: SubjectRow,
    number: int,
    lines: Sequence[RoundProject],
    voters: int,
    now: datetime,
    simplified: bool,
    resolve_by: str,
) -> Round:
    """Build the `Round` row with its frozen terms and their hash, creating the ballot key if residents vote."""
    ruleset = cycle.pack.for_procedure(simplified)
    earliest = now if simplified else cycle_queries.phases(cycle.id)["voting"].starts_at
    opens = rules.opening(earliest, now, place_queries.calendar().zone)
    closes = opens + timedelta(days=ruleset.round_days)
    facts: dict[str, Any] = frozen(cycle, subject, lines, voters, resolve_by, simplified=simplified) | {
        "opens_at": opens.isoformat(),
        "closes_at": closes.isoformat(),
        "frozen_at": now.isoformat(),
    }
    frozen_json = canonical.dump(facts)
    frozen_hash = hashlib.sha256(frozen_json).digest()
    return Round(
        id=subject.id,
        subject=subject,
        state=rules.MACHINE.start,
        state_since=now,
        number=number,
        imported=False,
        title="",
        currency="CNY",
        form=ruleset.ballot_form,
        most=facts["most"],
        points=facts["points"],
        rule=ruleset.rule,
        least_floor=ruleset.min_score_floor,
        least_share=ruleset.min_score_share,
        overshoot=facts["overshoot"],
        add_step=Money(ruleset.add_step),
        tie_rule="lot",
        number_source=NUMBER_SOURCE,
        budget=Money(facts["budget"]),
        unit=ruleset.unit,
        channels=ruleset.channels,
        roll_size=facts["roll_size"],
        min_turnout=ruleset.min_turnout,
        records_from=ruleset.records_from,
        extension_days=ruleset.extension_days,
        entering_days=ruleset.entering_days,
        receipts=ruleset.receipts,
        keepers=ruleset.key_keepers,
        invalid=0,
        opens_at=opens,
        closes_at=closes,
        simplified=simplified,
        resolve_by=resolve_by,
        frozen_hash=frozen_hash,
        frozen_json=frozen_json.decode(),
        public_key=round_keys.make(subject.code) if resolve_by == "residents" else None,
        ballot_size=record_content.size_for(frozen_hash, [line.code for line in lines], facts["points"]),
    )


def _build_frozen_message(round_: Round, place: Place, year: int, projects: int) -> Sentence:
    facts = {
        "place": place.name,
        "year": year,
        "number": round_.number,
        "projects": projects,
        "budget": round_.budget,
    }
    if round_.resolve_by == "council":
        return build_message(FROZEN_COUNCIL, **facts)
    msgid = IN_HOUSEHOLDS[FROZEN] if round_.unit == "household" else FROZEN
    opens = {"moment": round_.opens_at.isoformat()}
    return build_message(msgid, **facts, roll=round_.roll_size, opens=opens, closes=round_.closes_at)


def _parse_frozen_terms(round_: Round) -> dict[str, Any]:
    value: Any = canonical.load(round_.frozen_json.encode())
    return dict(value)
