"""Queries that find similar proposals in three bounded statements."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Any, NamedTuple, cast

from sqlalchemy import Select, desc, func, literal, select, union_all

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.extensions import db
from micro_projects.proposals.listing.queries import STOPPED
from micro_projects.proposals.proposal.models import Proposal, ProposalDraft, ProposalVersion
from micro_projects.proposals.proposal.seconding_queries import seconded_by
from micro_projects.proposals.similar import rules
from micro_projects.proposals.similar.models import SimilarTerm

Having = Callable[[str], Select[int]]
"""A function that builds a query for the ``id`` of each text containing a term."""


class Similar(NamedTuple):
    """A proposal like what is being written."""

    id: int
    code: str
    title: str
    state: str
    seconds: int
    author_id: int
    year: int
    cycle_open: bool


def similar(place_id: int, title: str, problem: str, but: int = 0) -> list[Similar]:
    """Return the community's submitted proposals most similar to a text, open cycles first, excluding id `but`."""
    weights = rules.weights(title, problem)
    terms = list(weights)[: rules.MOST_TERMS]
    select_by_term = _build_term_selector(place_id)
    term_counts = frequencies(select_by_term, terms)
    candidates_by_id = {
        row.id: (row, problem)
        for row, problem in _load_candidates(candidates(select_by_term, rules.rarest(term_counts)))
    }
    candidates_by_id.pop(but, None)
    common = [term for term, count in term_counts.items() if count >= rules.RARE]
    texts = [rules.Text(key, row.title, problem) for key, (row, problem) in candidates_by_id.items()]
    best = [candidates_by_id[key][0] for key in rules.most_alike(weights, texts, common)]
    return sorted(best, key=lambda row: not row.cycle_open)


def _build_term_selector(place_id: int) -> Having:
    return lambda term: select(SimilarTerm.proposal_id.label("id")).where(
        SimilarTerm.place_id == place_id, SimilarTerm.term == term
    )


def frequencies(having: Having, terms: Sequence[str]) -> dict[str, int]:
    """Count the texts per term, capped at `RARE`; `having` builds the query for a term's texts."""
    if not terms:
        return {}
    counts = []
    for number, term in enumerate(terms):
        inner = having(term).limit(rules.RARE).subquery()
        counts.append(select(literal(number), select(func.count()).select_from(inner).scalar_subquery()))
    return {terms[row[0]]: row[1] for row in db.session.execute(union_all(*counts))}


def candidates(having: Having, terms: Sequence[str]) -> list[int]:
    """Rank texts by terms matched, then newest first; `having` builds the query for a term's texts."""
    if not terms:
        return []
    shared = []
    for term in terms:
        newest = having(term).order_by(desc("id")).limit(rules.RARE).subquery()
        shared.append(select(newest.c.id))
    matches = union_all(*shared).subquery()
    query = select(matches.c.id).group_by(matches.c.id)
    query = query.order_by(func.count().desc(), matches.c.id.desc())
    return list(db.session.scalars(query.limit(rules.CANDIDATES)))


def _load_candidates(ids: Collection[int]) -> list[tuple[Similar, str]]:
    """Load candidate proposals with the start of their problem text, omitting withdrawn and stopped ones."""
    query = (
        select(
            func.substr(ProposalVersion.problem, 1, rules.PROBLEM),
            Proposal.id,
            SubjectRow.code,
            Proposal.title,
            Proposal.state,
            Proposal.seconds,
            Proposal.author_id,
            Cycle.year,
            Cycle.state == "open",
        )
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .join(
            ProposalVersion,
            (ProposalVersion.proposal_id == Proposal.id) & (ProposalVersion.number == Proposal.version),
        )
        .where(Proposal.id.in_(ids), Proposal.state != "withdrawn", ~STOPPED)
    )
    rows = db.session.execute(query)
    return [(Similar(*cast(tuple[Any, ...], row)[1:]), row[0]) for row in rows]


def versions(found: Collection[Similar], entry_id: int = 0) -> dict[str, int]:
    """Return current version numbers by code, omitting proposals that `entry_id` has seconded."""
    codes = {proposal.id: proposal.code for proposal in found}
    query = select(Proposal.id, Proposal.version).where(Proposal.id.in_(codes), ~seconded_by(entry_id))
    return {codes[key]: version for key, version in db.session.execute(query)} if codes else {}


def own_drafts(place_id: int, person_id: int, mine: Mapping[str, float]) -> list[tuple[str, str]]:
    """Return (code, title) of the person's own drafts that are similar to the weighted terms `mine`."""
    query = (
        select(Proposal.id, SubjectRow.code, ProposalDraft.title, ProposalDraft.problem)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(ProposalDraft, ProposalDraft.proposal_id == Proposal.id)
        .where(Proposal.author_id == person_id, SubjectRow.place_id == place_id)
    )
    rows = {row[0]: row for row in db.session.execute(query)}
    best = rules.most_alike(mine, [rules.Text(draft[0], draft[2], draft[3]) for draft in rows.values()])
    return [(rows[key][1], rows[key][2]) for key in best]
