"""Repeat what freezing did outside a round's own tables, when a restore brings the round into an earlier backup."""

from __future__ import annotations

from datetime import datetime

from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.notices import actions as notice_actions
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal.transitions import transition_all, transition_each
from micro_projects.voting import hookspecs
from micro_projects.voting.freezing import queries as freezing_queries
from micro_projects.voting.rounds import queries, rules
from micro_projects.voting.rounds.models import Round


def refreeze(round_: Round, now: datetime) -> None:
    """Put its proposals on the ballot, defer the others and reserve its budget.

    Raises `Refused` if the backup lacks a step that only people can take, or has another text than was voted on.
    """
    assert round_.cycle_id is not None
    for proposal in queries.proposals_of(round_.id):
        posted = log_queries.newest(proposal.id, "D2")
        if posted and posted[1].released_at is None:  # the round shows that no objection held it
            notice_actions.release(CLOCK_ACTOR, posted[0], proposal.ref, now)
    candidates = freezing_queries.candidates([round_.cycle_id], round_.simplified)[round_.cycle_id]
    versions = freezing_queries.versions([each.proposal.id for each in candidates if each.standing.ready])
    ready = {(proposal_id, version.text_hash) for proposal_id, version in versions.items()}
    voted_on = {line.proposal_id: line.text_hash for line in queries.projects(round_.id)}
    require(voted_on.items() <= ready, rules.NOT_ROUND_YET)
    advanced = [each.proposal for each in candidates if each.proposal.state == "advanced"]
    on_ballot = [proposal for proposal in advanced if proposal.id in voted_on]
    left_off = [proposal for proposal in advanced if proposal.id not in voted_on]
    transition_each(left_off, "defer", by=CLOCK_ACTOR, at=now)
    transition_all(on_ballot, "ballot", by=CLOCK_ACTOR, at=now, round=round_.code)
    hookspecs.round_frozen.emit(round_, CLOCK_ACTOR, now)
