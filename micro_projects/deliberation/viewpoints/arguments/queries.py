"""Queries on arguments: a proposal's ranked card, and ratings by group, which are used only for ranking."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from itertools import repeat
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, FunctionElement, Select, Text, and_, cast, func, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import Person, RollEntry
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.discussion.comments.models import Comment, CommentText
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.moderation.models import Contribution
from micro_projects.deliberation.viewpoints import rules
from micro_projects.deliberation.viewpoints.arguments.models import Argument, ArgumentMark, ArgumentRank
from micro_projects.deliberation.viewpoints.models import Conversation
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.proposals.proposal.models import Proposal
lazy from micro_projects.deliberation.viewpoints.arguments import bridging
lazy from micro_projects.deliberation.viewpoints.arguments.bridging import Marks
lazy from micro_projects.deliberation.viewpoints.groups import queries as group_queries


class RankedArgument(NamedTuple):
    """An argument prepared for display, with its author's public name, its rank and the viewer's own rating."""

    argument: Argument
    name: str
    rank: ArgumentRank
    mine: bool | None


def _build_visible_filter() -> ColumnElement[bool]:
    source = or_(
        Argument.comment_id.is_(None), Argument.comment_id.not_in(moderation_queries.hidden_ids("comment"))
    )
    return and_(Argument.id.not_in(moderation_queries.hidden_ids("argument")), source)


def is_hidden(row: Argument) -> bool:
    return (
        db.session.scalar(select(Argument.id).where(Argument.id == row.id, _build_visible_filter())) is None
    )


def on_card(ids: Sequence[int]) -> set[int]:
    """Return those of the comment ids that have already been quoted as arguments."""
    return set(db.session.scalars(select(Argument.comment_id).where(Argument.comment_id.in_(ids))))


def hidden_words(ids: Sequence[int]) -> dict[int, list[str]]:
    """Return hidden arguments quoted from comments, by proposal id, so that notices can omit them."""
    query = select(Argument).where(Argument.proposal_id.in_(ids))
    query = query.where(
        Argument.id.in_(moderation_queries.hidden_ids("argument")), Argument.comment_id.is_not(None)
    )
    texts_by_proposal: dict[int, list[str]] = {}
    for argument in db.session.scalars(query).all():
        texts_by_proposal.setdefault(argument.proposal_id, []).append(
            mask_queries.read_original(argument, "text")
        )
    return texts_by_proposal


def ranked(ids: Sequence[int], entry_id: int | None = None) -> list[RankedArgument]:
    """Return the visible arguments of these proposals in rank order, with the ratings by roll entry `entry_id`."""
    is_own_mark = and_(ArgumentMark.argument_id == Argument.id, ArgumentMark.entry_id == entry_id)
    query = (
        select(Argument, Person.public_name, ArgumentRank, ArgumentMark.agrees)
        .join(Person, Person.id == Argument.author_id)
        .join(ArgumentRank, ArgumentRank.argument_id == Argument.id)
        .outerjoin(ArgumentMark, is_own_mark)
        .where(Argument.proposal_id.in_(ids), _build_visible_filter())
        .order_by(Argument.proposal_id, ArgumentRank.place, Argument.number)
    )
    return [RankedArgument(*row) for row in db.session.execute(query)]


def report_tokens(rows: Sequence[RankedArgument]) -> dict[int, str]:
    """Return the token for reporting each argument, by id.

    A quoted argument uses its comment's token, so that both are hidden together.
    """
    sources = {
        arg.id: ("comment", arg.comment_id) if arg.comment_id else ("argument", arg.id) for arg, *_ in rows
    }
    ids_by_kind = {
        kind: [source_id for source_kind, source_id in sources.values() if source_kind == kind]
        for kind in ("comment", "argument")
    }
    statuses = moderation_queries.load_moderation_status(ids_by_kind)
    return {
        argument_id: statuses[source].token for argument_id, source in sources.items() if source in statuses
    }


class ProposalArguments(NamedTuple):
    """A proposal's ranked arguments and its latest viewpoint survey, for the proposal's page."""

    rows: list[RankedArgument]
    conversation: tuple[str, str] | None
    """The survey's (code, question), or None."""


def on_page(proposal_id: int) -> ProposalArguments:
    """Load a proposal's ranked arguments and latest survey in one query, to stay within the page's query budget."""
    rows: list[Any] = list(db.session.execute(*_select_proposal_arguments(proposal_id)))
    code, question = (rows[0][0], rows[0][1]) if rows else (None, None)
    return ProposalArguments(
        [RankedArgument(row[2], row[3], row[4], None) for row in rows if row[2] is not None],
        (code, question) if code and question else None,
    )


@built_once
def _select_proposal_arguments(proposal_id: int) -> Executable:
    newest = (
        select(Conversation.id)
        .where(Conversation.proposal_id == proposal_id)
        .order_by(Conversation.id.desc())
        .limit(1)
    )
    is_visible = and_(Argument.proposal_id == proposal_id, _build_visible_filter())
    return (
        select(SubjectRow.code, Conversation.question, Argument, Person.public_name, ArgumentRank)
        .select_from(Proposal)
        .outerjoin(Conversation, Conversation.id == newest.scalar_subquery())
        .outerjoin(SubjectRow, SubjectRow.id == Conversation.id)
        .outerjoin(Argument, is_visible)
        .outerjoin(Person, Person.id == Argument.author_id)
        .outerjoin(ArgumentRank, ArgumentRank.argument_id == Argument.id)
        .where(Proposal.id == proposal_id)
        .order_by(ArgumentRank.place, Argument.number)
    )


def argument(proposal_id: int, number: int) -> Argument:
    query = select(Argument).where(Argument.proposal_id == proposal_id, Argument.number == number)
    return require_found(db.session.scalar(query), rules.NO_ARGUMENT)


def list_authors_and_texts(proposal_id: int) -> list[tuple[int, str]]:
    """Return (author id, text) of all of a proposal's arguments in number order, including hidden ones."""
    query = select(Argument.author_id, Argument.text).where(Argument.proposal_id == proposal_id)
    return [(row[0], row[1]) for row in db.session.execute(query.order_by(Argument.number))]


def written_by(proposal_id: int, person_id: int) -> int:
    """Count a person's arguments on a proposal, excluding those that the moderator quoted from their comments."""
    is_own = (Argument.author_id == person_id) & (func.coalesce(Argument.picked_by, person_id) == person_id)
    return db.session.scalar(select(func.count()).where(Argument.proposal_id == proposal_id, is_own)) or 0


class ResidentGrouping(NamedTuple):
    """The grouping that ranks arguments; `of` gives each roll entry's group, and `all` every group."""

    basis: str
    of: dict[int, object]
    all: frozenset[object]


def groups(proposal_id: int, place_id: int) -> ResidentGrouping:
    """Return the grouping of residents across which agreement is measured when ranking a proposal's arguments.

    Uses the community's opinion groups if it has several, otherwise commenters' stances if they differ, otherwise
    residential grids.
    """
    clusters = group_queries.clusters(place_id)
    if len(set(clusters.values())) > 1:
        return ResidentGrouping("opinion", dict(clusters), frozenset(clusters.values()))
    stances = _load_commenter_stances(proposal_id, place_id)
    if len(set(stances.values())) > 1:
        return ResidentGrouping("stance", dict(stances), frozenset({"for", "against", "undecided"}))
    query = select(RollEntry.id, RollEntry.grid_id).where(RollEntry.place_id == place_id)
    rater_ids = select(ArgumentMark.entry_id).join(Argument, Argument.id == ArgumentMark.argument_id)
    rater_ids = rater_ids.where(Argument.proposal_id == proposal_id)
    grids = {row[0]: row[1] for row in db.session.execute(query.where(RollEntry.id.in_(rater_ids)))}
    return ResidentGrouping("grid", dict(grids), frozenset(grids.values()))


def _load_commenter_stances(proposal_id: int, place_id: int) -> dict[int, str]:
    """Return each commenter's latest stance for or against the proposal, keyed by roll entry id."""
    query = (
        select(RollEntry.id, Comment.stance)
        .join(RollEntry, (RollEntry.person_id == Comment.author_id) & (RollEntry.place_id == place_id))
        .where(Comment.proposal_id == proposal_id)
        .where(RollEntry.removed_at.is_(None), Comment.stance.in_(("for", "against")))
        .order_by(Comment.id)
    )
    return {row[0]: row[1] for row in db.session.execute(query)}


def marks(proposal_id: int, grouped: ResidentGrouping) -> dict[int, list[Marks]]:
    """Count ratings per group. Raters without one are undecided if grouping by stance, else ignored."""
    default_group = "undecided" if grouped.basis == "stance" else None
    order = sorted(grouped.all, key=str)
    group_of = {str(entry): group for entry, group in grouped.of.items()}.get

    def count_by_group(entries: str | None) -> Counter[object]:
        """Count an argument's raters in each group. The raters are given as space-separated roll entry ids."""
        return Counter(map(group_of, (entries or "").split(), repeat(default_group)))

    rater_ids = func.aggregate_strings(
        cast(ArgumentMark.entry_id, Text), " "
    )  # avoids fetching thousands of rows
    marks_by_argument = {}
    for argument_id, *entries in db.session.execute(_select_rating_aggregates(proposal_id, rater_ids)):
        agreeing, disagreeing = map(count_by_group, entries)
        marks_by_argument[argument_id] = [Marks(agreeing[group], disagreeing[group]) for group in order]
    return marks_by_argument


def _select_rating_aggregates(proposal_id: int, aggregate: FunctionElement[Any]) -> Select[int, Any, Any]:
    """Select each argument's id with `aggregate` over its agreeing and its disagreeing ratings."""
    agreeing, disagreeing = (aggregate.filter(ArgumentMark.agrees.is_(agrees)) for agrees in (True, False))
    return (
        select(Argument.id, agreeing, disagreeing)
        .outerjoin(ArgumentMark, ArgumentMark.argument_id == Argument.id)
        .where(Argument.proposal_id == proposal_id)
        .group_by(Argument.number, Argument.id)
    )


def ranks(proposal_id: int) -> dict[int, ArgumentRank]:
    query = select(ArgumentRank).join(Argument, Argument.id == ArgumentRank.argument_id)
    return {
        row.argument_id: row for row in db.session.scalars(query.where(Argument.proposal_id == proposal_id))
    }


def totals(proposal_id: int) -> dict[int, Marks]:
    """Return the rating totals of a proposal's arguments, keyed by argument id; unrated ones are omitted."""
    rows = db.session.execute(_select_rating_aggregates(proposal_id, func.count()))
    return {
        argument_id: Marks(agreeing, disagreeing)
        for argument_id, agreeing, disagreeing in rows
        if agreeing or disagreeing
    }


def total(argument: Argument) -> Marks:
    query = _select_rating_aggregates(argument.proposal_id, func.count()).where(Argument.id == argument.id)
    return Marks(*db.session.execute(query).one()[1:])


class Side(NamedTuple):
    """One side of the argument card, with its visible and its collapsed arguments."""

    code: str
    shown: list[RankedArgument]
    folded: list[RankedArgument]


def card(rows: Sequence[RankedArgument]) -> list[Side]:
    """Split ranked arguments into the card's two sides, limiting both to the same number of visible arguments."""
    by_side = {side: [row for row in rows if row.argument.side == side] for side in rules.SIDES}
    limit = bridging.count_shown_per_side({side: len(side_rows) for side, side_rows in by_side.items()})
    return [Side(side, side_rows[:limit], side_rows[limit:]) for side, side_rows in by_side.items()]


class QuotableComment(NamedTuple):
    """A comment that can be quoted as an argument."""

    token: str
    stance: str
    name: str
    text: str


def pickable(
    proposal_id: int, author_id: int | None, limit: int = 30, after: str = ""
) -> list[QuotableComment]:
    """Return visible comments not yet quoted, newest first; `after` is the last page's final token."""
    quoted_ids = select(Argument.comment_id).where(
        Argument.proposal_id == proposal_id, Argument.comment_id.is_not(None)
    )
    newest = select(func.max(CommentText.number)).where(CommentText.comment_id == Comment.id)
    query = (
        select(Contribution.token, Comment.stance, Person.public_name, CommentText.text)
        .select_from(Comment)
        .join(Contribution, (Contribution.kind == "comment") & (Contribution.said_id == Comment.id))
        .join(Person, Person.id == Comment.author_id)
        .join(CommentText, CommentText.comment_id == Comment.id)
        .where(CommentText.number == newest.correlate(Comment).scalar_subquery())
        .where(Comment.proposal_id == proposal_id, Comment.id.not_in(quoted_ids))
        .where(Comment.id.not_in(moderation_queries.hidden_ids("comment")))
        .order_by(Comment.id.desc())
        .limit(limit)
    )
    if author_id is not None:
        query = query.where(Comment.author_id == author_id)
    if after:
        last = select(Contribution.said_id).where(Contribution.token == after).correlate(None)
        query = query.where(Comment.id < last.scalar_subquery())
    return [QuotableComment(*row) for row in db.session.execute(query)]
