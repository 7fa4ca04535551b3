"""Queries for the projects on a ballot, read from the frozen list and the frozen proposal texts."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from sqlalchemy import Executable, and_, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.corrections.notes import read_location
from micro_projects.disclosure.corrections.prices import mark_price
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals.photos import queries as photo_queries
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.proposals.proposal.redacted_text import redact_versions
from micro_projects.voting.rounds.ballot_rules import Terms
from micro_projects.voting.rounds.models import Round, RoundProject


class BallotLine(NamedTuple):
    """One project on the ballot. `group` is its exclusive group, or empty."""

    place: int
    code: str
    title: str
    cost: Money
    group: str
    kind: str
    location: str
    photo: str = ""
    """The file token of the proposal's first photo."""


class ProjectText(NamedTuple):
    code: str
    problem: str
    wish: str
    beneficiaries: str


_SAME_TEXT = and_(
    ProposalVersion.proposal_id == RoundProject.proposal_id,
    ProposalVersion.text_hash == RoundProject.text_hash,
)


def lines(round_id: int) -> Sequence[BallotLine]:
    """Return the round's projects that are not withdrawn, in frozen order. Only corrected ones cost a query."""
    rows = db.session.connection().execute(*_select_ballot_lines(round_id)).all()
    by_code = {}
    for *values, corrected_id in rows:
        line = BallotLine._make(values)
        if corrected_id:
            proposal = db.session.get_one(Proposal, corrected_id)
            line = line._replace(
                title=proposal.labelled_title,
                location=read_location(proposal.subject, line.location),
                cost=mark_price(line.cost, line.code),
            )
        by_code[line.code] = line
    return list(by_code.values())


@built_once
def _select_ballot_lines(round_id: int) -> Executable:
    return (
        select(
            RoundProject.place,
            RoundProject.code,
            RoundProject.title,
            RoundProject.cost,
            RoundProject.exclusive_group,
            func.coalesce(ProposalVersion.kind, ""),
            func.coalesce(ProposalVersion.location, ""),
            func.coalesce(photo_queries.first(RoundProject.proposal_id), ""),
            select(SubjectRow.id)
            .where(SubjectRow.id == RoundProject.proposal_id, SubjectRow.is_corrected.is_(True))
            .scalar_subquery(),
        )
        .outerjoin(ProposalVersion, _SAME_TEXT)
        .where(RoundProject.round_id == round_id, ~RoundProject.withdrawn)
        .order_by(RoundProject.place)
    )


def load_redacted_texts(round_id: int, codes: Sequence[str]) -> dict[str, ProjectText]:
    """Return the frozen texts of the given projects by code, with redactions applied."""
    query = (
        select(RoundProject.code, ProposalVersion)
        .join(ProposalVersion, _SAME_TEXT)
        .where(RoundProject.round_id == round_id, RoundProject.code.in_(codes))
    )
    versions = {row[0]: row[1] for row in db.session.execute(query)}
    texts = zip(versions, redact_versions([*versions.values()]), strict=True)
    return {code: ProjectText(code, text.problem, text.wish, text.beneficiaries) for code, text in texts}


def load_texts(round_id: int) -> dict[str, ProjectText]:
    """Return the round's redacted texts, loading whole versions only if one is redacted or corrected."""
    version = ProposalVersion
    query = select(
        RoundProject.code,
        version.problem,
        version.wish,
        version.beneficiaries,
        version.any_withheld,
        version.is_corrected,
    )
    rows = db.session.execute(query.join(version, _SAME_TEXT).where(RoundProject.round_id == round_id)).all()
    if any(row.any_withheld or row.is_corrected for row in rows):
        return load_redacted_texts(round_id, [row.code for row in rows])
    return {row.code: ProjectText(row.code, row.problem, row.wish, row.beneficiaries) for row in rows}


def terms_of(round_: Round, shown: Sequence[BallotLine]) -> Terms:
    """Build the validation terms from projects that are already loaded, without a query."""
    costs = {line.code: line.cost.fen for line in shown}
    return Terms(round_.form, costs, round_.most, round_.points, round_.budget.fen)
