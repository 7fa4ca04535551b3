"""What everybody who decides on a project should know: its place, its earlier defeats and a member's authorship."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from flask_babel import gettext as _
from sqlalchemy import (
    Integer,
    Nullable,
    Row,
    Select,
    Subquery,
    and_,
    cast,
    exists,
    null,
    or_,
    select,
    union_all,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import RoleHolding
from micro_projects.db.query_cache import get_alias
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.disclosure.masks.rules import PLACEHOLDERS
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.proposals.proposal.redacted_text import redact_versions
from micro_projects.voting.rounds.models import Allocation, Round, RoundProject, Tally
from micro_projects.web.formatting import ZONE, day


def describe_backgrounds(codes: Collection[str], with_place: bool = True) -> dict[str, list[str]]:
    """Return the sentences about each proposal or project, by code. Other codes are left out."""
    rows = db.session.execute(_select_backgrounds(codes)).all() if codes else []
    versions = {row.code: row.ProposalVersion for row in rows}
    lines: dict[str, list[str]] = {code: [] for code in versions}
    for code, text in zip(versions, redact_versions(list(versions.values())), strict=True):
        if with_place and text.location:
            lines[code].append(_("提案所列地点：%(place)s", place=text.location))
    for row in rows:
        if row.seated_on and row.submitted_at:
            proposed_on = row.submitted_at.astimezone(ZONE).date()
            if row.seated_on <= proposed_on and (row.left_on is None or proposed_on < row.left_on):
                lines[row.code].append(_("本提案由议事会成员提出。"))
    for row in rows:
        if row.defeated_at:
            lines[row.code].append(_describe_defeat(row))
    return {code: list(dict.fromkeys(sentences)) for code, sentences in lines.items()}


def _describe_defeat(row: Row[*tuple[Any, ...]]) -> str:
    facts = {
        "proposal": _("本提案")
        if row.loser == row.code
        else _("名称或内容相同的提案%(code)s", code=row.loser),
        "day": day(row.defeated_at, weekday=False),
    }
    if row.Motion is None:
        sentence = _("%(proposal)s曾在%(day)s开始的居民投票中落选，得%(n)d票。", **facts, n=row.votes)
    else:
        yes, no, _abstain = row.Motion.counts
        sentence = _(
            "%(proposal)s曾于%(day)s经议事会表决未获通过：赞成%(yes)d票，反对%(no)d票。",
            **facts,
            yes=yes,
            no=no,
        )
    return str(_("%(defeat)s该次表决后被宣布无效。", defeat=sentence) if row.is_void else sentence)


def _select_backgrounds(codes: Collection[str]) -> Select[*tuple[Any, ...]]:
    """Build the query with a row for each proposal, term of its author and defeat of its title or content."""
    defeats = _select_defeats(codes)
    has_same_text = or_(
        and_(defeats.c.title == ProposalVersion.title, defeats.c.title.not_in(PLACEHOLDERS)),
        and_(defeats.c.wish == ProposalVersion.wish, defeats.c.wish.not_in([*PLACEHOLDERS, ""])),
    )
    was_rival = exists().where(
        RoundProject.round_id == defeats.c.round_id, RoundProject.proposal_id == Proposal.id
    )
    is_same = (defeats.c.proposal_id == Proposal.id) | (
        has_same_text & ~was_rival.correlate_except(RoundProject)
    )
    is_earlier = (Proposal.state != "approved") | (defeats.c.defeated_at <= Proposal.state_since)
    is_seat = RoleHolding.role.in_(("council_member", "moderator")) & (
        RoleHolding.place_id == SubjectRow.place_id
    )
    return (
        select(SubjectRow.code, SubjectRow, ProposalVersion, Nullable(Motion), Proposal.submitted_at)
        .add_columns(RoleHolding.from_on.label("seated_on"), RoleHolding.until_on.label("left_on"))
        .add_columns(defeats.c.loser, defeats.c.defeated_at, defeats.c.votes, defeats.c.is_void)
        .join_from(SubjectRow, Proposal, Proposal.id == SubjectRow.id)
        .join(
            ProposalVersion,
            (ProposalVersion.proposal_id == Proposal.id) & (ProposalVersion.number == Proposal.version),
        )
        .outerjoin(RoleHolding, (RoleHolding.person_id == Proposal.author_id) & is_seat)
        .outerjoin(defeats, and_(defeats.c.place_id == SubjectRow.place_id, is_same, is_earlier))
        .outerjoin(Motion, Motion.id == defeats.c.motion_id)
        .where(SubjectRow.kind == Proposal.KIND, SubjectRow.code.in_(codes))
        .order_by(defeats.c.defeated_at)
    )


def _select_defeats(codes: Collection[str]) -> Subquery:
    """Select the votes lost in these proposals' communities, once for each version of the loser's text."""
    asked = get_alias(SubjectRow, "asked about")
    loser = get_alias(SubjectRow, "loser")
    text = get_alias(ProposalVersion, "loser's text")
    places = select(asked.place_id).where(asked.kind == Proposal.KIND, asked.code.in_(codes))
    losers = (
        select(text.proposal_id, text.title, text.wish, loser.place_id, loser.code.label("loser"))
        .join_from(loser, text, text.proposal_id == loser.id)
        .where(loser.kind == Proposal.KIND, loser.place_id.in_(places))
    )
    in_council = (
        losers.add_columns(CouncilSession.opened_at.label("defeated_at"), Motion.id.label("motion_id"))
        .add_columns(cast(null(), Integer).label("votes"), (Motion.state == "voided").label("is_void"))
        .add_columns(cast(null(), Integer).label("round_id"))
        .join(AgendaItem, AgendaItem.subject_id == loser.id)
        .join(CouncilSession, CouncilSession.id == AgendaItem.session_id)
        .join(Motion, Motion.item_id == AgendaItem.id)
        .where(AgendaItem.purpose.in_(("proposal.advance", "proposal.resolve")))
        .where(Motion.kind == "main", Motion.reduced_to.is_(None), Motion.ayes < Motion.needed)
    )
    by_residents = (
        losers.add_columns(
            Round.opens_at, cast(null(), Integer), Tally.votes, Round.state == "void", Round.id
        )
        .join(RoundProject, RoundProject.proposal_id == loser.id)
        .join(Round, Round.id == RoundProject.round_id)
        .join(Tally, Tally.project_id == RoundProject.id)
        .join(Allocation, Allocation.project_id == RoundProject.id)
        .where(Round.resolve_by == "residents", Round.state.in_(("adopted", "void")))
        .where(~Allocation.funded, ~RoundProject.withdrawn)
    )
    return union_all(in_council, by_residents).subquery()
