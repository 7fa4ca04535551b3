"""Queries for file rows and their stored content."""

from __future__ import annotations

from base64 import b64encode
from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from sqlalchemy import ColumnElement, Connection, Select, func, inspect, null, select

from micro_projects.community.files import hookspecs, rules, storage
from micro_projects.community.files.models import PHOTO, File
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.people.queries import list_ancestor_paths
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.formatting import ZONE

_EXPECTED = File.alt != rules.DESTROYED_ALT
"""Condition for files that are not destroyed. It uses a column that old schemas have too, for pre-upgrade backups."""


def file(token: str) -> File:
    return require_found(db.session.scalar(select(File).where(File.token == token)), rules.NO_FILE)


def token_exists(token: str) -> bool:
    return db.session.scalar(*_select_id_by_token(token)) is not None


@built_once
def _select_id_by_token(token: str) -> Select[int]:
    return select(File.id).where(File.token == token)


def openable(token: str, by: Actor | None) -> File:
    """Return the file if it is public, `by` owns it or `by` has a reader role in its area; else raise `Refused`
    (404).

    The `select_sole_file_reader` hook can restrict even a public file to one person.
    """
    row, sole_reader_id = require_found(
        db.session.execute(*_select_with_sole_reader(token)).first(), rules.NO_FILE
    )
    if sole_reader_id is not None:
        require(by is not None and by.person_id == sole_reader_id, rules.NO_FILE)
    else:
        require(row.public or (by is not None and _may_open(by, row)), rules.NO_FILE)
    return row


@built_once
def _select_with_sole_reader(token: str) -> Select[File, int | None]:
    """Select a file by token, with the id of its sole permitted reader, if any."""
    return select(File, _select_sole_reader()).where(File.token == token)


def _select_sole_reader() -> ColumnElement[int | None]:
    """Return the SQL expression for a file's sole permitted reader; NULL if it is unrestricted."""
    return func.coalesce(
        *(hookspecs.select_sole_file_reader(kind) for kind in hookspecs.select_sole_file_reader.kinds()),
        null(),
    )


def open_to_all(*which: ColumnElement[bool]) -> Sequence[File]:
    """Return the public, unredacted and unrestricted files that match the conditions `which`, newest first."""
    query = select(File).where(
        *which, File.public, File.sealed_alt.is_(None), _select_sole_reader().is_(None)
    )
    return db.session.scalars(query.order_by(File.id.desc())).all()


def list_unrestricted(condition: ColumnElement[bool]) -> Sequence[File]:
    """Return the matching files, public or not, that are neither redacted nor limited to one reader, oldest first."""
    query = select(File).where(condition, File.sealed_alt.is_(None), _select_sole_reader().is_(None))
    return sorted(db.session.scalars(query), key=lambda row: row.id)


def list_private_copies(files: Iterable[File]) -> list[File]:
    """Return the unsealed uploads of the same content as the private ones of these files, themselves included.

    A page may have been discarded or taken off a draft before, or put on the wrong community's pile.
    """
    return [
        copy
        for file in files
        if not file.public
        for copy in list_unrestricted((File.sha256 == file.sha256) & ~File.public)
        if copy.place_id == file.place_id or copy.subject_id is None
    ]


def _may_open(by: Actor, row: File) -> bool:
    """Decide by role, else by the `check_file_owner` hook, else by who uploaded the file."""
    if by.holds(rules.READERS, row.path):
        return True
    for kind in hookspecs.check_file_owner.kinds():
        if (owns := hookspecs.check_file_owner(kind, by, row)) is not None:
            return bool(owns)
    return row.by_id == by.person_id and not _was_uploaded_in_former_role(by, row)


def _was_uploaded_in_former_role(by: Actor, row: File) -> bool:
    """Return whether `by` uploaded the file in a staff role that they no longer hold."""
    day = row.uploaded_at.astimezone(ZONE).date()
    query = (
        select(RoleHolding.id)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(RoleHolding.person_id == by.person_id, Place.path.in_(list_ancestor_paths(row.path)))
        .where(RoleHolding.role.in_(rules.FOR_OTHERS - by.roles_in(row.path)))
        .where(RoleHolding.from_on <= day, RoleHolding.until_on >= day)
    )
    return db.session.scalar(query.limit(1)) is not None


def by_ids(ids: Iterable[int | None]) -> dict[int, File]:
    wanted = {file_id for file_id in ids if file_id is not None}
    if not wanted:
        return {}
    return {row.id: row for row in db.session.scalars(*_select_by_ids(list(wanted)))}


@built_once
def _select_by_ids(ids: list[int]) -> Select[File]:
    return select(File).where(File.id.in_(ids))


def body(row: File) -> bytes:
    """Return a file's content (a photo's largest rendition), for example to attach to a disclosure."""
    return storage.read(row.token, part_name(row))


def to_data_url(row: File) -> str:
    """Return the file as a ``data:`` URL, for audited viewing without a reusable link; "" if its content is gone."""
    try:
        return f"data:{row.media};base64,{b64encode(body(row)).decode()}"
    except FileNotFoundError:
        return ""


def part_name(row: File, width: int | None = None) -> str:
    """Return the name under which an upload's content is stored.

    A photo's part is named by its width (by default the largest); any other is `document`.
    """
    return str(width or rules.WIDTHS[-1]) if row.is_photo else "document"


class RecordedFile(NamedTuple):
    """A file's token, the name of a hashed part, and the hash recorded at upload."""

    token: str
    part: str
    sha256: bytes

    def list_missing(self, stored: Collection[str]) -> list[str]:
        """Return the parts that it needs and that are not `stored`."""
        needed = map(str, rules.WIDTHS) if self.part.isdecimal() else [self.part]
        return [name for name in needed if name not in stored]


def is_intact(row: File) -> bool:
    """Return whether the storage has all parts of a file. Do not call it inside a write transaction."""
    stored = storage.store().parts(row.token)
    recorded = _list_hashed_parts(row.token, row.media, row.sha256, row.pdf_sha256)
    return not any(part.list_missing(stored) for part in recorded)


def list_recorded_files() -> list[RecordedFile]:
    """Skip destroyed uploads. A scanned page that has its own PDF is listed twice."""
    return read_recorded_files(db.session.connection(), _EXPECTED)


def read_recorded_files(connection: Connection, condition: ColumnElement[bool]) -> list[RecordedFile]:
    """Read only the columns that the schema has, for pre-upgrade backups."""
    has_pdfs = any(column["name"] == "pdf_sha256" for column in inspect(connection).get_columns("file"))
    query = select(File.token, File.media, File.sha256, File.pdf_sha256 if has_pdfs else null())
    return [part for row in connection.execute(query.where(condition)) for part in _list_hashed_parts(*row)]


def _list_hashed_parts(token: str, media: str, sha256: bytes, pdf_sha256: bytes | None) -> list[RecordedFile]:
    main = RecordedFile(token, str(rules.WIDTHS[-1]) if media == PHOTO else "document", sha256)
    return [main, RecordedFile(token, "document", pdf_sha256)] if pdf_sha256 else [main]


def find_orphaned_tokens() -> set[str]:
    """Return the tokens in the storage that have no file row."""
    return set(storage.tokens()) - set(db.session.scalars(select(File.token)))


def left_over(before: float) -> list[str]:
    """Return the orphaned, destroyed or half-written storage entries last modified before the Unix time `before`."""
    return without_row(sorted(storage.old(before)))


def without_row(names: Sequence[str]) -> list[str]:
    """Return those of the storage `names` that have no file row, or whose file was destroyed."""
    batches = (names[start : start + 500] for start in range(0, len(names), 500))
    query = select(File.token).where(File.sealed_alt.is_distinct_from(""))
    recorded = {
        token for batch in batches for token in db.session.scalars(query.where(File.token.in_(batch)))
    }
    return [name for name in names if name not in recorded]


def destroyed() -> set[str]:
    return set(db.session.scalars(select(File.token).where(File.sealed_alt == "")))


def lost() -> set[str]:
    """Return the tokens of files that are missing from the storage although not destroyed."""
    return set(db.session.scalars(select(File.token).where(_EXPECTED))) - set(storage.tokens())
