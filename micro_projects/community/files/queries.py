"""Reading files: their rows, and their bytes from the storage."""

from __future__ import annotations

from base64 import b64encode
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from sqlalchemy import ColumnElement, Executable, Select, func, null, select
from sqlalchemy.orm import load_only

from micro_projects.community.files import hookspecs as file_hooks
from micro_projects.community.files import rules, storage
from micro_projects.community.files.models import File
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.people.queries import list_ancestor_paths
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.formatting import ZONE

_EXPECTED = File.alt != rules.DESTROYED_ALT
"""That a file was not destroyed, by a column which the back-up before an upgrade finds too."""


def file(token: str) -> File:
    """The file of that token; refused (404) when there is none."""
    return require_found(db.session.scalar(select(File).where(File.token == token)), rules.NO_FILE)


def is_named(token: str) -> bool:
    """Whether a row names these bytes."""
    return db.session.scalar(*_select_is_named(token)) is not None


@built_once
def _select_is_named(token: str) -> Select[int]:
    return select(File.id).where(File.token == token)


def openable(token: str, by: Actor | None) -> File:
    """The file, if `by` may open it: public, one's own, or held by a role of its place; else as if it were not.

    What it belongs to may leave it to one person alone (call ``file_only_for``), though it was public.
    """
    row: File
    row, only_for = require_found(db.session.execute(*_with_only_for(token)).first(), rules.NO_FILE)
    if only_for is not None:
        require(by is not None and by.person_id == only_for, rules.NO_FILE)
    else:
        require(row.public or (by is not None and _may_open(by, row)), rules.NO_FILE)
    return row


@built_once
def _with_only_for(token: str) -> Executable:
    return select(File, _only_for()).where(File.token == token)


def _only_for() -> ColumnElement[int]:
    return func.coalesce(
        *(file_hooks.select_sole_file_reader(kind) for kind in file_hooks.select_sole_file_reader.kinds()),
        null(),
    )


def open_to_all(*which: ColumnElement[bool]) -> Sequence[File]:
    """Those of some files that everybody can open now, newest first."""
    query = select(File).where(*which, File.public, File.sealed_alt.is_(None), _only_for().is_(None))
    return db.session.scalars(query.order_by(File.id.desc())).all()


def _may_open(by: Actor, row: File) -> bool:
    """What it belongs to says whose it is (call ``owns_file``), whoever put it there; else it is the uploader's."""
    if by.holds(rules.READERS, row.path):
        return True
    for kind in file_hooks.check_file_owner.kinds():
        if (owns := file_hooks.check_file_owner(kind, by, row)) is not None:
            return bool(owns)
    return row.by_id == by.person_id and not _of_former_office(by, row)


def _of_former_office(by: Actor, row: File) -> bool:
    """Whether they put it there in an office which they hold no more."""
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
    """Files by id, one statement."""
    wanted = {i for i in ids if i is not None}
    if not wanted:
        return {}
    return {row.id: row for row in db.session.scalars(*_by_ids(list(wanted)))}


@built_once
def _by_ids(ids: list[int]) -> Select[File]:
    return select(File).where(File.id.in_(ids))


def body(row: File) -> bytes:
    """Its bytes (a photo's largest picture), for attaching to a disclosure: `disclose(attachments=…)`."""
    return storage.read(row.token, part_name(row))


def within_page(row: File) -> str:
    """What has no address for who looks on record stands in that one answer; empty when its bytes are gone."""
    try:
        return f"data:{row.media};base64,{b64encode(body(row)).decode()}"
    except FileNotFoundError:
        return ""


def part_name(row: File, width: int | None = None) -> str:
    """The name of its part in the storage."""
    return str(width or rules.WIDTHS[-1]) if row.is_photo else "document"


class Named(NamedTuple):
    """A file as its row has it: the part that was hashed when it was uploaded, and the hash."""

    token: str
    part: str
    sha256: bytes


def named() -> list[Named]:
    """Every file that the database names; by columns that it has before an upgrade too, for its back-up."""
    query = select(File).options(load_only(File.token, File.media, File.sha256))
    rows = db.session.scalars(query.where(_EXPECTED))
    return [Named(row.token, part_name(row), row.sha256) for row in rows]


def unnamed() -> set[str]:
    """Tokens in the storage that no row names: left over when a process was killed between the two."""
    return set(storage.tokens()) - set(db.session.scalars(select(File.token)))


def left_over(before: float) -> list[str]:
    """What no row names and no page can bring back: not touched since `before`. Half-written folders as well."""
    return without_row(sorted(storage.old(before)))


def without_row(names: Sequence[str]) -> list[str]:
    """Those of them that no row names, or only as destroyed."""
    some = (names[start : start + 500] for start in range(0, len(names), 500))
    kept = select(File.token).where(File.sealed_alt.is_distinct_from(""))
    named = {token for part in some for token in db.session.scalars(kept.where(File.token.in_(part)))}
    return [name for name in names if name not in named]


def destroyed() -> set[str]:
    """Tokens of rows whose bytes are to be gone."""
    return set(db.session.scalars(select(File.token).where(File.sealed_alt == "")))


def lost() -> set[str]:
    """Tokens of rows whose bytes are gone, and were not destroyed on purpose."""
    return set(db.session.scalars(select(File.token).where(_EXPECTED))) - set(storage.tokens())
