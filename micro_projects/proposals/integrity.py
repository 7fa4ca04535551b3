"""Data checks for proposals: invariants 1 (seconds), 2 (notice periods), 3 (text) and 11 (no decision by silence)."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from sqlalchemy import and_, exists, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure import integrity as disclosure_integrity
from micro_projects.disclosure.log.models import ContentPart, LogEntry, Notice
from micro_projects.disclosure.masks.queries import may_be_erased
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.check_result import Finding
from micro_projects.proposals.listing import queries as listing_queries
from micro_projects.proposals.prior_review.integrity import check_prior_reviews
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.models import (
    Decision,
    DisclosedText,
    Proposal,
    ProposalVersion,
    Second,
)
from micro_projects.proposals.similar import rules as similar_rules
from micro_projects.proposals.similar.models import SimilarTerm
from micro_projects.web import sole_community

SECONDS = "1 seconds"
TEXT = "3 text"
SILENCE = "11 silence"
SIMILAR = "similar"
LISTED = "listed"
BEHIND = {
    "proposal.begin": "D1",
    "proposal.ballot": "D2",
    "proposal.approve": "D3",
    "proposal.refuse": "D3",
}
"""The steps that wait for a notice to be over."""
VOTES = {"D2": "proposal.advance", "D3": "proposal.select"}
"""The step that each notice announces."""
RESOLVED = {
    "D2": ("on_ballot", "selected", "not_funded", "refused", "reconsidering", "approved", "refused_finally"),
    "D3": ("refused", "reconsidering", "approved", "refused_finally"),
}
"""States in which the text in force must be the one that notice showed."""


def seconds() -> Iterator[Finding]:
    rows = (
        select(func.count())
        .where(Second.proposal_id == Proposal.id, Second.disowned_at.is_(None))
        .correlate(Proposal)
        .scalar_subquery()
    )
    query = select(SubjectRow.code, Proposal.seconds, rows).join(SubjectRow, SubjectRow.id == Proposal.id)
    for code, stored_count, actual_count in db.session.execute(query.where(Proposal.seconds != rows)):
        yield Finding(
            SECONDS, f"proposal {code} shows {stored_count} supporters, but {actual_count} are recorded"
        )


def gates() -> Iterator[Finding]:
    """Report each step taken before the notice that it waits for (D1, D2 or D3) had ended."""
    yield from disclosure_integrity.check_actions_during_holds(
        BEHIND, votes=VOTES, reviews=("reconsidering",)
    )


def versions() -> Iterator[Finding]:
    query = select(ProposalVersion, SubjectRow.code, SubjectRow.place_id)
    for row, code, place_id in db.session.execute(
        query.join(SubjectRow, SubjectRow.id == ProposalVersion.proposal_id)
    ):
        text = queries.read_original_text(row)
        if text.hash() != row.text_hash and not may_be_erased(str(text.columns()), place_id):
            yield Finding(TEXT, f"proposal {code}: the text of version {row.number} does not match its hash")


def texts() -> Iterator[Finding]:
    """Report each proposal whose text differs from that in its latest D2 or D3 notice."""
    for kind, states in RESOLVED.items():
        newest = (
            select(func.max(DisclosedText.notice_id))
            .where(DisclosedText.proposal_id == Proposal.id, DisclosedText.kind == kind)
            .correlate(Proposal)
            .scalar_subquery()
        )
        query = (
            select(SubjectRow.code, ProposalVersion.text_hash, DisclosedText.text_hash)
            .select_from(Proposal)
            .join(SubjectRow, SubjectRow.id == Proposal.id)
            .join(
                ProposalVersion,
                and_(ProposalVersion.proposal_id == Proposal.id, ProposalVersion.number == Proposal.version),
            )
            .outerjoin(
                DisclosedText,
                and_(DisclosedText.proposal_id == Proposal.id, DisclosedText.notice_id == newest),
            )
            .where(Proposal.state.in_(states))
        )
        for code, current_hash, disclosed_hash in db.session.execute(query):
            if current_hash != disclosed_hash:
                yield Finding(TEXT, f"proposal {code}: its text differs from the text in its {kind} notice")


def disclosed() -> Iterator[Finding]:
    """Yield a finding for each logged notice or approval whose text hash differs from the stored one."""
    disclosed_hashes = {
        (code, proposal): digest
        for code, proposal, digest in db.session.execute(
            select(Notice.code, SubjectRow.code, DisclosedText.text_hash)
            .join(DisclosedText, DisclosedText.notice_id == Notice.id)
            .join(SubjectRow, SubjectRow.id == DisclosedText.proposal_id)
        )
    }
    kinds = ("notice.D1", "notice.D2", "notice.D3")
    for code, facts in _iter_log_facts(*kinds):
        for item in (*facts.get("proposals", ()), *facts.get("projects", ())):
            proposal = item.get("proposal") or item.get("code")
            stored_hash = disclosed_hashes.get((code, proposal))
            if stored_hash is not None and item.get("text_hash") != stored_hash.hex():
                yield Finding(TEXT, f"proposal {proposal}: notice {code} published a different text")
    current_hashes = {
        row[0]: row[1]
        for row in db.session.execute(
            select(SubjectRow.code, ProposalVersion.text_hash)
            .join(Proposal, Proposal.id == SubjectRow.id)
            .join(
                ProposalVersion,
                and_(ProposalVersion.proposal_id == Proposal.id, ProposalVersion.number == Proposal.version),
            )
        )
    }
    for code, facts in _iter_log_facts("proposal.approved"):
        if code not in current_hashes or facts["text_hash"] != current_hashes[code].hex():
            yield Finding(TEXT, f"proposal {code}: its text differs from the approved text")


def _iter_log_facts(*kinds: str) -> Iterator[tuple[str, Any]]:
    """Yield (subject code, facts) for log entries of these kinds, skipping destroyed or unreadable ones."""
    query = (
        select(LogEntry.subject_code, ContentPart.body)
        .join(ContentPart, and_(ContentPart.log_id == LogEntry.log_id, ContentPart.index == LogEntry.index))
        .where(LogEntry.kind.in_(kinds), ContentPart.name == "facts", ContentPart.body.is_not(None))
    )
    for code, body in db.session.execute(query):
        assert code is not None and body is not None
        try:
            yield code, canonical.load(body)
        except ValueError:
            continue  # the check of invariant 12 reports corrupt content


def check_explicit_decisions() -> Iterator[Finding]:
    for state, approved in (("approved", True), ("refused", False), ("refused_finally", False)):
        decided = exists().where(
            Decision.proposal_id == Proposal.id,
            Decision.approved.is_(approved),
        )
        if not sole_community.get().standalone:
            decided = decided.where(Decision.meeting_number != "")
        query = select(SubjectRow.code).join(Proposal, Proposal.id == SubjectRow.id)
        for code in db.session.scalars(query.where(Proposal.state == state, ~decided)):
            yield Finding(SILENCE, f"proposal {code} is {state}, but no such decision is recorded")


def similar_terms() -> Iterator[Finding]:
    stored_terms: dict[int, set[str]] = {}
    for key, term in db.session.execute(select(SimilarTerm.proposal_id, SimilarTerm.term)):
        stored_terms.setdefault(key, set()).add(term)
    query = (
        select(SubjectRow.code, Proposal.id, ProposalVersion.title, ProposalVersion.problem)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(
            ProposalVersion,
            and_(ProposalVersion.proposal_id == Proposal.id, ProposalVersion.number == Proposal.version),
        )
    )
    for code, key, title, problem in db.session.execute(query):
        if stored_terms.get(key, set()) != set(similar_rules.weights(title, problem)):
            yield Finding(SIMILAR, f"proposal {code}: its entry in the similar-proposal index is out of date")


def listed() -> Iterator[Finding]:
    stale_cycle_ids: set[int] = set()
    for model, query in listing_queries.derived().items():
        stored_rows = {
            row for row in db.session.execute(select(model.__table__)) if row[-1]
        }  # skip zero counts
        stale_cycle_ids |= {row.cycle_id for row in stored_rows ^ set(db.session.execute(query))}
    for code in db.session.scalars(select(SubjectRow.code).where(SubjectRow.id.in_(stale_cycle_ids))):
        yield Finding(LISTED, f"cycle {code}: its proposal list differs from the submitted proposals")


CHECKS = (
    seconds,
    gates,
    versions,
    texts,
    disclosed,
    check_explicit_decisions,
    check_prior_reviews,
    similar_terms,
    listed,
)
