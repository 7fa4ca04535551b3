"""Queries on photos attached to comments and questions."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import ColumnElement, Select, and_, or_, select

from micro_projects.community.files.models import File
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.discussion.photos.models import ContributionPhoto
from micro_projects.deliberation.moderation.models import Contribution
from micro_projects.deliberation.moderation.queries import author_if_hidden
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor


def load_photos(comments: Sequence[int], questions: Sequence[int]) -> dict[tuple[str, int], File]:
    """Return the photos of these comment and question ids, keyed by (kind, id)."""
    return {
        (kind, post_id): file
        for kind, post_id, file in db.session.execute(*_select_photos(comments, questions))
    }


@built_once
def _select_photos(comments: Sequence[int], questions: Sequence[int]) -> Select[str, int, File]:
    wanted = (("comment", comments), ("question", questions))
    condition = or_(
        *(and_(ContributionPhoto.kind == kind, ContributionPhoto.said_id.in_(ids)) for kind, ids in wanted)
    )
    query = select(ContributionPhoto.kind, ContributionPhoto.said_id, File).join(
        File, File.id == ContributionPhoto.file_id
    )
    return query.where(condition)


def find_photo(kind: str, said_id: int) -> File | None:
    """Return the photo of a comment or question, or None; implements the `get_contribution_photo` hook."""
    query = select(File).join(ContributionPhoto, ContributionPhoto.file_id == File.id)
    return db.session.scalar(
        query.where(ContributionPhoto.kind == kind, ContributionPhoto.said_id == said_id)
    )


def is_authors(by: Actor, file: File) -> bool | None:
    """Return whether `by` wrote the comment or question that `file` is attached to; None if it belongs to neither."""
    join_conditions = (
        ContributionPhoto.kind == Contribution.kind,
        ContributionPhoto.said_id == Contribution.said_id,
    )
    query = select(Contribution.author_id == by.person_id).where(
        *join_conditions, ContributionPhoto.file_id == file.id
    )
    return db.session.scalar(query)


def select_sole_reader(kind: str) -> ColumnElement[int]:
    """Select the author of a hidden post, who alone may read its file; NULL if it is not hidden."""
    return author_if_hidden(
        kind, ContributionPhoto.said_id, ContributionPhoto.kind == kind, ContributionPhoto.file_id == File.id
    )
