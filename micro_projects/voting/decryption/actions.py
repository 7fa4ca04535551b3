"""Decrypt the ballots after closing, count them, and destroy the key (P11, invariants 5 and 6)."""

from __future__ import annotations

import random
import secrets
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import batch_notifications
from micro_projects.community.inbox.queries import preload_followers
from micro_projects.community.places import queries as place_queries
from micro_projects.db import bulk
from micro_projects.deliberation.ballot_box import actions as box_actions
from micro_projects.deliberation.ballot_box.models import SLOTS
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.extensions import db
from micro_projects.kernel import sealing
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.jobs import pause
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, require
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import transition_all, who_decides
from micro_projects.voting.counting import Count, Explanation, explain
from micro_projects.voting.decryption import explanation_json, progress
from micro_projects.voting.decryption import queries as decryption_queries
from micro_projects.voting.paper import marks as paper_marks
from micro_projects.voting.paper import queries as paper_queries
from micro_projects.voting.reconciliation import queries as reconciliation_queries
from micro_projects.voting.reconciliation.rules import differing
from micro_projects.voting.rounds import keys as round_keys
from micro_projects.voting.rounds import notifications, queries, record_content, rules
from micro_projects.voting.rounds.actions import disclose_step, drop_sealed
from micro_projects.voting.rounds.models import (
    Allocation,
    CastVoteRecord,
    Round,
    RoundProject,
    Tally,
)
from micro_projects.voting.rounds.record_content import Content
from micro_projects.voting.rounds.rules import MACHINE
from micro_projects.web.access import permit

COUNTED = N_("%(round)s计票完成：%(ballots)d张选票，%(winners)d个项目入选，共%(spent)s，等待议事会确认。")
TIE = N_("%(round)s有项目得票和费用都相同，先后由公开抽签决定；签号与项目的对应已公布。")
AT_ONCE = 32 * SLOTS
"""Sealed ballots deleted per transaction; each is overwritten on disk."""
COUNTED_AT_ONCE = 200
"""The most ballots that a greedy rule recounts within the tie-breaking draw's own transaction."""

Record = tuple[str, str]
"""A cast-vote record: a random id and the serialised ballot."""


@dataclass(frozen=True, slots=True)
class DecryptedBallots:
    """A closed round's decrypted and paper ballots, ready to be stored as cast-vote records."""

    sealed: int
    """How many were sealed ballots; the rest are paper."""
    invalid: int
    records: Sequence[Record] = field(repr=False)


def decrypt_ballots(round_: Round) -> list[Content]:
    """Return the round's ballots in the clear.

    The sealed ballots are immutable after reconciliation, so no lock is needed.
    """
    require(round_.state == "reconciled" and round_.sealed_root is not None, rules.NOT_COUNTED)
    key = round_keys.private(round_.code)
    return [
        record_content.opened(sealing.unseal(key, sealed), round_.frozen_hash)
        for sealed in queries.sealed(round_.id)
    ]


def prepare_records(round_: Round, sealed: Sequence[Content] | None = None) -> DecryptedBallots:
    """Shuffle the paper and decrypted ballots (`sealed`, else decrypted here) into cast-vote records."""
    rows = list(decrypt_ballots(round_) if sealed is None else sealed)
    count = len(rows)
    invalid = round_.invalid
    if "paper" in round_.channels.split():
        rows += [
            paper_marks.add_dummy_receipt(content, round_.receipts)
            for content in paper_queries.contents(round_.id)
        ]
        invalid = paper_queries.entered(round_.id).invalid
    return DecryptedBallots(count, invalid, records(rows))


def unseal(
    by: Actor, round_: Round, now: datetime, rows: DecryptedBallots | Sequence[Content] | None = None
) -> None:
    """Store the round's decrypted ballots as anonymous records with random ids and order, and delete the encrypted
    ones.

    `rows` holds ballots decrypted before the transaction. If there are too many to delete at once, the scheduler
    deletes them in batches; the round counts as opened only when the last is gone.
    """
    permit(by, "round.run", round_.place_id, round_.path)
    require(round_.state == "reconciled" and round_.sealed_root is not None, rules.NOT_COUNTED)
    decrypted = rows if isinstance(rows, DecryptedBallots) else prepare_records(round_, rows)
    require(round_.ballots is None and decrypted.sealed == queries.sealed_count(round_.id), rules.NOT_COUNTED)
    _insert_records(round_.id, decrypted.records)
    round_.invalid = decrypted.invalid
    round_.ballots = len(decrypted.records)
    audit_trail.write_audit_entry(by, "round.unseal", round_.ref, now, ballots=len(decrypted.records))
    if decrypted.sealed <= AT_ONCE:
        finish_opening(by, round_, now)


def delete_sealed_batch(round_: Round) -> bool:
    """Delete one batch of a round's encrypted ballots.

    Return whether a batch was deleted; none is while they are needed or at most one batch remains.
    """
    unneeded = round_.ballots is not None or round_.state == "void" or round_.resolve_by == "council"
    surplus = queries.sealed_count(round_.id) - AT_ONCE if unneeded else 0
    if surplus > 0:
        box_actions.discard(round_.id, keep=surplus)
    return surplus > 0


def finish_opening(by: Actor, round_: Round, now: datetime) -> None:
    """Delete the last sealed ballots and mark the round as opened, once all its records are stored."""
    permit(by, "round.run", round_.place_id, round_.path)
    require(round_.ballots is not None and round_.opened_at is None, rules.NOT_COUNTED)
    round_.opened_at = now
    drop_sealed(round_)


def records(ballots: Iterable[Content]) -> Sequence[Record]:
    """Shuffle ballots into cast-vote records with sorted random ids, so that nothing reveals the casting order."""
    shuffled = list(ballots)
    random.SystemRandom().shuffle(shuffled)
    ids = sorted(secrets.token_hex(8) for _ in shuffled)
    return [(id_, record_content.record(ballot)) for id_, ballot in zip(ids, shuffled, strict=True)]


def keep_records(round_: Round, ballots: Iterable[Content]) -> None:
    """Store ballots as the round's cast-vote records, with random ids and order."""
    _insert_records(round_.id, records(ballots))


def _insert_records(round_id: int, rows: Sequence[Record]) -> None:
    db.session.flush()
    bulk.insert_rows(CastVoteRecord, "round_id id content", [(round_id, *row) for row in rows])


@dataclass(frozen=True, slots=True)
class PreparedCount:
    """A precomputed count with its explanations, the opening time it belongs to, and an independent vote tally."""

    counted: Count
    explanations: Mapping[str, Explanation]
    opened_at: datetime
    votes: Mapping[str, int] | None = None


def prepare_count(round_: Round) -> PreparedCount:
    """Count the round's records and explain the result. Records are immutable, so no lock is needed."""
    require(round_.state == "reconciled" and round_.opened_at is not None, rules.NOT_COUNTED)
    assert round_.opened_at is not None
    result = decryption_queries.counted(round_)
    opened_at = round_.opened_at
    votes = recounted(round_)
    with progress.track(round_.code) as report:
        explanations = {} if result.needs_lot else explain(result, report, pause)
    return PreparedCount(result, explanations, opened_at, votes)


def count_round(by: Actor, round_: Round, now: datetime, ahead: PreparedCount | None = None) -> None:
    """Count the round by its frozen rule and publish the result, or prepare a tie-breaking draw if one is needed
    (P11).

    `ahead` is the result of `prepare_count` from before the transaction; it is recomputed if the opening or the
    draw has changed.
    """
    permit(by, "round.run", round_.place_id, round_.path)
    _count_and_publish(by, round_, now, ahead)


def lot_drawn(round_: Round, by: Actor, now: datetime) -> None:
    """Recount a small greedy round right after its draw; other rounds are left to the scheduler."""
    is_small = (round_.ballots or 0) <= COUNTED_AT_ONCE and round_.rule.startswith("greedy")
    if round_.state == "reconciled" and is_small:
        _count_and_publish(by, round_, now)


def _is_count_current(prepared: PreparedCount, round_: Round) -> bool:
    """Return whether a precomputed count is still valid: same opening of the ballots and same tie-breaking."""
    ties = decryption_queries.ties_of(round_, queries.projects(round_.id))
    return prepared.opened_at == round_.opened_at and prepared.counted.standing.ties == ties


def _count_and_publish(
    by: Actor, round_: Round, now: datetime, prepared: PreparedCount | None = None
) -> None:
    """Count the round, publish the result and update its proposals.

    If a tie needs a draw, prepare that instead. `prepared` is a count to reuse if still valid.
    """
    require(round_.state == "reconciled" and round_.opened_at is not None, rules.NOT_COUNTED)
    result = (
        prepared if prepared is not None and _is_count_current(prepared, round_) else prepare_count(round_)
    )
    counted = result.counted
    if counted.needs_lot:
        _prepare_tie_draw(by, round_, now)
        return
    lines = keep_result(round_, counted, result.explanations)
    check(round_, result.votes)
    audit_trail.apply_transition(
        round_, MACHINE, "count", by=by, at=now, ballots=round_.ballots, winners=len(counted.winners)
    )
    funded = {
        line.proposal_id: line.code in counted.winners for line in lines if line.proposal_id is not None
    }
    with preload_followers(funded), batch_notifications():
        proposals = queries.proposals_of(round_.id)
        for wins in (True, False):
            _mark_outcome(
                by, [proposal for proposal in proposals if funded[proposal.id] == wins], wins, round_, now
            )
        # Otherwise notify only once the difference is proven harmless.
        if not differing(reconciliation_queries.account(round_.id)):
            notifications.counted(proposals, round_, now)
    disclose_step(
        round_,
        "round.counted",
        COUNTED,
        now,
        ballots=round_.ballots,
        winners=len(counted.winners),
        spent=Money(int(counted.spent)),
        missing_ballots=queries.count_missing_ballots(round_.id),
        least={"score": round_.least},
        result=as_disclosed(counted, in_points=round_.in_points),
    )


def keep_result(
    round_: Round, counted: Count, explanations: Mapping[str, Explanation]
) -> Sequence[RoundProject]:
    """Store each project's tally, allocation and explanation, and the threshold used; return the projects."""
    lines = queries.projects(round_.id)
    ranks = {code: rank for rank, code in enumerate(counted.order, start=1)}
    for line in lines:
        db.session.add_all(
            [
                Tally(
                    project_id=line.id, votes=counted.votes[line.code], score=str(counted.scores[line.code])
                ),
                Allocation(
                    project_id=line.id,
                    place=ranks[line.code],
                    funded=line.code in counted.winners,
                    explanation=explanation_json.serialize(explanations[line.code]),
                ),
            ]
        )
    threshold = counted.allocation.threshold
    round_.least = None if threshold is None else str(threshold)
    db.session.flush()
    return lines


def recounted(round_: Round) -> Mapping[str, int]:
    """Count each project's votes directly from the records, without the counting package. Needs no lock."""
    votes: Counter[str] = Counter()
    for content, times in queries.contents(round_.id):
        for code in record_content.ballot(content).projects:
            votes[code] += times
    return votes


def check(round_: Round, ahead: Mapping[str, int] | None = None) -> None:
    """Raise `RuntimeError` if the count is wrong.

    The stored votes must equal a direct recount (invariant 5); `ahead` is a precomputed one.
    """
    votes = recounted(round_) if ahead is None else ahead
    for line in queries.result(round_.id):
        if line.tally is None or line.tally.votes != votes.get(line.project.code, 0):
            raise RuntimeError(f"{round_.code}: the tally of {line.project.code} is not its records")


def resolve(by: Actor, proposal_id: int, funded: bool, round_: Round, now: datetime) -> None:
    """Mark one proposal as selected or not funded and notify its author (P11)."""
    proposal = db.session.get_one(Proposal, proposal_id)
    decider = who_decides(proposal, now)
    _mark_outcome(by, [proposal], funded, round_, now, **decider)
    notifications.resolved(proposal, round_, now, **decider)


def _mark_outcome(
    by: Actor, proposals: Sequence[Proposal], funded: bool, round_: Round, now: datetime, **decider: Any
) -> None:
    act = "select" if funded else "not_fund"
    transition_all(proposals, act, by=by, at=now, holder=rules.COUNT, round=round_.code, **decider)


def as_disclosed(counted: Count, *, in_points: bool = False) -> dict[str, Any]:
    """Return the machine-readable result to publish: order, votes, winners, spending and, with `in_points`, scores."""
    scores = {"scores": {code: int(score) for code, score in counted.scores.items()}} if in_points else {}
    return scores | {
        "order": list(counted.order),
        "spent": int(counted.spent),
        "votes": dict(counted.votes),
        "winners": list(counted.winners),
    }


def _prepare_tie_draw(by: Actor, round_: Round, now: datetime) -> RandomDraw:
    """Draw over all projects, and publish their codes before the random number is known."""
    lines = queries.projects(round_.id)
    by_id = {line.id: line.code for line in lines}
    due = rules.number_due(now, place_queries.calendar().zone)
    draw = random_draws.prepare(
        by,
        purpose="tie",
        subject=round_.subject,
        members=list(by_id),
        number_source=round_.number_source,
        number_due_at=due,
        now=now,
    )
    draw_codes = {
        entrant.code: by_id[entrant.member_id] for entrant in decryption_queries.lot_places(draw.id)
    }
    disclose_step(round_, "round.tie", TIE, now, lot=draw.code, codes=draw_codes)
    return draw


def destroy_key(by: Actor, round_: Round, now: datetime, ahead: Mapping[str, int] | None = None) -> None:
    """Destroy the round's private key, after verifying the stored count again or when nothing will be decrypted.

    Also deletes the encrypted ballots of a round that ended undecrypted. `ahead` is a precomputed recount of votes
    per project.
    """
    permit(by, "round.run", round_.place_id, round_.path)
    if round_.state in rules.COUNTED and round_.opened_at is not None:
        check(round_, ahead)
    if round_.state == "void" or round_.resolve_by == "council":
        drop_sealed(round_)
    round_keys.note_end(round_)
    round_keys.destroy(round_.code)
    round_.key_destroyed_at = now
    audit_trail.write_audit_entry(by, "round.destroy_key", round_.ref, now)
