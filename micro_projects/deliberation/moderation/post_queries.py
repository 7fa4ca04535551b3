"""Find posts of any kind through their sources: one by its key, or all on a record's pages."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.post_source import POST_SOURCES
from micro_projects.deliberation.moderation import queries, rules
from micro_projects.deliberation.moderation.models import ModerationReview
from micro_projects.extensions import Base, db
from micro_projects.kernel.refusal import require_found

SECTIONS = {
    "proposal": "proposals",
    "project": "projects",
    "imported_project": "imported-projects",
    "session": "sessions",
    "forum": "forums",
    "conversation": "conversations",
    "finding": "findings",
    "audit": "audits",
    "matter": "matters",
    "need": "needs",
    "partner": "partners",
    "community": "c",
}
"""The kinds of record whose pages show posts, with the first segment of their URLs."""


class Post(NamedTuple):
    """A post with its public text and the record on whose pages it appears."""

    kind: str
    said_id: int
    author_id: int
    place_id: int
    path: str
    record: str
    code: str
    text: str

    @property
    def key(self) -> rules.PostKey:
        return rules.PostKey(self.kind, self.said_id)

    @property
    def url(self) -> str:
        return build_record_url(self.record, self.code) + POST_SOURCES[self.kind].page


def build_record_url(record: str, code: str) -> str:
    return f"/{SECTIONS[record]}/{code}"


def get_post(kind: str, said_id: int) -> Post:
    source = POST_SOURCES[kind]
    query = source.query.where(source.key == said_id)
    return _build_post(kind, require_found(db.session.execute(query).first(), rules.NO_WORDS))


def is_public(key: rules.PostKey) -> bool:
    """Return whether a post appears on a public page, be it as a placeholder."""
    source = POST_SOURCES[key.kind]
    return (
        db.session.execute(source.query.where(source.key == key.said_id, *source.public)).first() is not None
    )


def load_row(kind: str, said_id: int) -> Any:
    source = POST_SOURCES[kind]
    return db.session.scalars(select(source.model).where(source.key == said_id)).one()


def load_series(kind: str, said_id: int) -> Sequence[Base]:
    """Return the rows that are hidden with a post: its own, or every week of an activity."""
    row = load_row(kind, said_id)
    list_series = POST_SOURCES[kind].list_series
    return list_series(row) if list_series else [row]


def list_kinds(record: str) -> list[str]:
    """Return the kinds of post that a kind of record can have."""
    return [kind for kind, source in POST_SOURCES.items() if record in source.records]


def list_posts(kind: str, code: str, before: int, limit: int) -> list[Post]:
    """Return a record's public posts of one kind, newest first. `before` is a post's number, or 0."""
    source = POST_SOURCES[kind]
    query = source.query.where(source.query.selected_columns.code == code, *source.public)
    if before:
        query = query.where(source.key < before)
    rows = db.session.execute(query.order_by(source.key.desc()).limit(limit))
    return [_build_post(kind, row) for row in rows]


def find_record(record: str, code: str) -> SubjectRow | None:
    return db.session.scalar(select(SubjectRow).filter_by(kind=record, code=code))


def find_record_review(record: str, code: str) -> ModerationReview | None:
    """Return the review that keeps a record's own text from the public. A project shares its proposal's."""
    is_about = (ModerationReview.kind == SubjectRow.kind) & (ModerationReview.said_id == SubjectRow.id)
    query = (
        select(ModerationReview)
        .join(SubjectRow, is_about)
        .where(SubjectRow.kind.in_({record, "proposal"} - {"matter"}), SubjectRow.code == code)
        .where(ModerationReview.state.in_(rules.HIDING), queries.is_latest_review())
    )
    return db.session.scalar(query.limit(1))


def _build_post(kind: str, row: Sequence[Any]) -> Post:
    said_id, author_id, place_id, path, record, code, *texts = row
    decode = POST_SOURCES[kind].decode
    return Post(
        kind,
        said_id,
        author_id,
        place_id,
        path,
        record,
        code,
        "\n".join(decode(text) for text in texts if text),
    )
