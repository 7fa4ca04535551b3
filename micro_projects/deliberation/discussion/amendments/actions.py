"""Commands to amend a proposal and to merge proposals by agreement of their authors (P7)."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import hand_over_followers
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.discussion import notifications, queries, rules
from micro_projects.deliberation.discussion.models import Merge, MergePart
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.deliberation.moderation.holding import hold_if_required
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.rules import HELD
from micro_projects.disclosure.notices.actions import require_gate
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal import (
    disclosure_actions,
    hidden_text,
    procedure_actions,
)
from micro_projects.proposals.proposal import notifications as proposal_notifications
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.second_transfer import transfer_seconds
from micro_projects.proposals.proposal.text_fields import Text
from micro_projects.proposals.proposal.transitions import (
    require_author,
    require_no_interest,
    require_no_vote,
    transition_proposal,
)
from micro_projects.web.access import permit


def may_amend(proposal: Proposal) -> bool:
    """Return whether a proposal can be amended: it is under discussion, or owes a new version after an objection."""
    if proposal.state == "screened_in":
        return _is_open_during_notice(proposal) or proposal_queries.rerun_pending(proposal.id)
    return rules.may_speak(proposal.state)


def may_merge(proposal: Proposal) -> bool:
    """Return whether an author can offer to merge a proposal under a joint text."""
    return proposal.state == "deliberating" or _is_open_during_notice(proposal)


def _is_open_during_notice(proposal: Proposal) -> bool:
    """Return whether the text may change already. D1 must first show the text that was screened."""
    return proposal.state == "screened_in" and log_queries.newest(proposal.id, "D1") is not None


def amend(by: Actor, proposal: Proposal, words: Text, now: datetime) -> None:
    """Add a new version of a proposal's text for its author. Earlier versions and their comments are retained (P7).

    Raises `Refused` if the text is unchanged or the council is voting on the proposal.
    """
    permit(by, "deliberation.amend", proposal.place_id, proposal.path)
    behalf = require_author(by, proposal)
    require(may_amend(proposal), rules.NOT_DELIBERATING)
    require_no_vote(proposal)
    words = proposal_actions.validate_text(proposal, words)
    old = hidden_text.read_original(proposal_queries.version(proposal.id, proposal.version))
    require(words != old, rules.NOTHING_CHANGED)
    proposal_actions.add_version(proposal, words, proposal.author_id, now)
    proposal_hookspecs.review_new_version(by, proposal, now)
    audit_trail.write_audit_entry(
        by, "proposal.amend", proposal.ref, now, on_behalf_of=behalf, version=proposal.version
    )
    disclosure_actions.settle_rerun(by, proposal, now)
    if words.estimate > old.estimate:
        procedure_actions.apply_limit(by, proposal, words.estimate, now)


def offer_merge(
    by: Actor, survivor: Proposal, others: Sequence[Proposal], words: Text, now: datetime
) -> Merge:
    """Create and return an offer to merge `others` into `survivor` under the joint text `words`.

    The offering author's consent is implied and the other authors are notified. If one author owns all the
    proposals, they are merged at once.
    """
    permit(by, "deliberation.merge", survivor.place_id, survivor.path)
    behalf = require_author(by, survivor)
    parts = [survivor, *others]
    can_merge = all(may_merge(proposal) and proposal.cycle_id == survivor.cycle_id for proposal in parts)
    require(can_merge, rules.NOT_DELIBERATING)
    own_ids = {
        proposal.id
        for proposal in parts
        if (proposal.author_id, proposal.by_committee) == (survivor.author_id, survivor.by_committee)
    }
    due_at = place_queries.due_after(now, rules.MERGE_DAYS)
    offer = _store_offer(by, parts, words, now, agreed_ids=own_ids, due_at=due_at)
    audit_trail.write_audit_entry(
        by,
        "proposal.offer_merge",
        survivor.ref,
        now,
        on_behalf_of=behalf,
        others=[proposal.id for proposal in others],
    )
    for proposal in others:
        if proposal.author_id != survivor.author_id:
            _notify_author(offer, notifications.MERGE_OFFERED, proposal, now)
    proposal_notifications.pass_on(
        [proposal for proposal in others if proposal.id not in own_ids], notifications.TELL_OF_MERGE, now
    )
    if len(own_ids) == len(parts):
        _merge_proposals(by, offer, now)
    else:
        hold_if_required("merge", offer.id, survivor.place_id, now)
    return offer


def suggest_merge(by: Actor, survivor: Proposal, duplicates: Sequence[Proposal], now: datetime) -> Merge:
    """Offer, at screening, to merge duplicates into a proposal whose text stays. Every author must agree.

    They have as long as notice D1 runs, so that an ignored suggestion does not delay the batch.
    """
    permit(by, "proposal.screen", survivor.place_id, survivor.path)
    cycle = proposal_queries.cycle_of(survivor)
    parts = [survivor, *duplicates]
    for proposal in parts:
        require(proposal.state == "screened_in" and proposal.cycle_id == cycle.id, rules.NOT_SCREENED)
        require_no_interest(by, proposal)
    cut_off = cycle_queries.phases(cycle.id)["proposing"].ends_at or now
    days = cycle.pack.for_procedure(any(proposal.simplified for proposal in parts)).notice_days["D1"]
    words = proposal_queries.version(survivor.id, survivor.version).words
    due_at = place_queries.due_after(max(now, cut_off), days)
    offer = _store_offer(by, parts, words, now, agreed_ids=set(), due_at=due_at)
    audit_trail.write_audit_entry(
        by, "proposal.offer_merge", survivor.ref, now, others=[proposal.id for proposal in duplicates]
    )
    for proposal in parts:
        _notify_author(offer, notifications.MERGE_OFFERED, proposal, now)
    proposal_notifications.pass_on(parts, notifications.TELL_OF_MERGE, now)
    return offer


def _store_offer(
    by: Actor,
    parts: Sequence[Proposal],
    words: Text,
    now: datetime,
    *,
    agreed_ids: set[int],
    due_at: datetime,
) -> Merge:
    survivor, *others = parts
    require(others and len({proposal.id for proposal in parts}) == len(parts), rules.MERGE_NEEDS_OTHERS)
    require(
        not any(proposal_queries.rerun_pending(proposal.id) for proposal in parts),
        proposal_rules.RERUN_PENDING,
    )
    require(not queries.open_merges([proposal.id for proposal in parts]), rules.MERGE_OPEN)
    words = proposal_actions.validate_text(survivor, words)
    proposal_actions.require_no_contact(words)
    offer = Merge(
        token=secrets.token_urlsafe(9),
        survivor_id=survivor.id,
        **words.columns(),
        offered_by=by.id,
        due_at=due_at,
        at=now,
        outcome="open",
    )
    db.session.add(offer)
    db.session.flush()
    db.session.add_all(
        MergePart(
            merge_id=offer.id,
            proposal_id=proposal.id,
            version=proposal.version,
            agreed=True if proposal.id in agreed_ids else None,
            answered_at=now if proposal.id in agreed_ids else None,
            reason="",
        )
        for proposal in parts
    )
    db.session.flush()
    return offer


def answer_merge(
    by: Actor, offer: Merge, proposal: Proposal, agreed: bool, now: datetime, *, reason: str = ""
) -> None:
    """Record an author's answer to a merge offer.

    The last agreement performs the merge. Declining requires a reason and ends the offer.
    """
    permit(by, "deliberation.answer_merge", proposal.place_id, proposal.path)
    behalf = require_author(by, proposal)
    require(offer.outcome == "open", rules.MERGE_CLOSED)
    require(now < offer.due_at, rules.MERGE_LATE)
    require(agreed or reason, rules.REASON_NEEDED)
    require(not (agreed and hidden_text.is_masked(offer.words)), hidden_text.MERGE_UNREADABLE)
    parts = queries.merge_parts(offer.id)
    part = next((merge_part for merge_part, involved, _ in parts if involved.id == proposal.id), None)
    require(part is not None and part.agreed is None, rules.MERGE_ANSWERED)
    assert part is not None
    part.agreed = agreed
    part.answered_at = now
    part.reason = "" if agreed else reason
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "proposal.answer_merge", proposal.ref, now, on_behalf_of=behalf, agreed=agreed
    )
    decided = rules.agreed({merge_part.proposal_id: merge_part.agreed for merge_part, _, _ in parts})
    if decided is False:
        offer.outcome = "declined"
        offer.closed_at = now
        hold_if_required("merge_refusal", offer.id, proposal.place_id, now)
        for _, involved, _ in parts:
            _notify_author(offer, notifications.NOT_MERGED, involved, now)
    elif decided:
        _merge_proposals(by, offer, now)


def _merge_proposals(by: Actor, offer: Merge, now: datetime) -> None:
    """Merge the proposals into the surviving one, or close the offer as stale if they have changed since."""
    parts = queries.merge_parts(offer.id)
    if not _are_parts_unchanged(parts):
        _close_offer(by, offer, "stale", now)
        return
    require_no_vote(*(proposal for _, proposal, _ in parts))
    survivor = proposal_queries.by_id(offer.survivor_id)
    for _, proposal, _ in parts:
        if proposal.id != survivor.id:
            _require_no_objections(proposal, survivor, now)
    offer.outcome = "agreed"
    offer.closed_at = now
    if words_of(offer) != proposal_queries.version(survivor.id, survivor.version).words:
        proposal_actions.add_version(survivor, words_of(offer), survivor.author_id, now)
        proposal_hookspecs.review_new_version(by, survivor, now)
        audit_trail.write_audit_entry(by, "proposal.amend", survivor.ref, now, version=survivor.version)
        procedure_actions.apply_limit(by, survivor, survivor.estimate, now)
    transfer_seconds([proposal for _, proposal, _ in parts if proposal.id != survivor.id], survivor, now)
    for _, proposal, _ in parts:
        if proposal.id != survivor.id:
            proposal_notifications.tell_supporters(proposal, proposal_notifications.JOINED, now)
            proposal.merged_into_id = survivor.id
            hand_over_followers(proposal.ref, survivor.ref, now)
            transition_proposal(proposal, "merge", by=by, at=now, into=survivor.code)
        notifications.send([proposal.author_id], notifications.MERGED, proposal, now)


def _require_no_objections(proposal: Proposal, survivor: Proposal, now: datetime) -> None:
    """Raise `Refused` if an objection to the proposal is open or still possible, since merging it would evade that.

    While both wait for the same notice nothing is evaded: an objection to the proposal then holds the survivor.
    """
    open_count = sum(log_queries.open_objections(proposal.id, kind) for kind in ("D1", "D2"))
    require(not open_count, HELD, open=open_count)
    notices = log_queries.newest_of_each([proposal.id, survivor.id], "D1")
    wait_together = proposal.state == survivor.state == "screened_in" and notices.get(
        proposal.id
    ) is notices.get(survivor.id)
    if not wait_together and opinion_queries.held(proposal):
        require_gate(proposal.ref, "D1", now)


def _are_parts_unchanged(parts: Sequence[tuple[MergePart, Proposal, str]]) -> bool:
    """Return whether every proposal in a merge offer is still under discussion, unchanged and owing no new version."""
    unchanged = all(
        proposal.state in rules.MERGEABLE and proposal.version == part.version for part, proposal, _ in parts
    )
    return unchanged and not any(proposal_queries.rerun_pending(proposal.id) for _, proposal, _ in parts)


def end_merge(by: Actor, offer: Merge, now: datetime) -> None:
    """End a merge offer that has expired or whose proposals have changed; run by the scheduler."""
    survivor = proposal_queries.by_id(offer.survivor_id)
    permit(by, "deliberation.end_merge", survivor.place_id, survivor.path)
    require(offer.outcome == "open", rules.MERGE_CLOSED)
    if not _are_parts_unchanged(queries.merge_parts(offer.id)):
        _close_offer(by, offer, "stale", now)
    elif now >= offer.due_at:
        _close_offer(by, offer, "expired", now)


def _close_offer(by: Actor, offer: Merge, outcome: str, now: datetime) -> None:
    offer.outcome = outcome
    offer.closed_at = now
    db.session.flush()
    parts = queries.merge_parts(offer.id)
    audit_trail.write_audit_entry(by, "proposal.end_merge", parts[0][1].ref, now, outcome=outcome)
    for _, proposal, _ in parts:
        _notify_author(offer, notifications.MERGE_ENDED, proposal, now)


def _notify_author(offer: Merge, msgid: str, proposal: Proposal, now: datetime) -> None:
    notifications.send([proposal.author_id], msgid, proposal, now, url=f"/merges/{offer.token}")


def words_of(offer: Merge) -> Text:
    return offer.words
