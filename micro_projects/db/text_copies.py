"""How a model says whose text it repeats, so that `disclosure.masks` reaches it without importing it.

A declaration names the columns that are filled with the text. The rows' other maskable columns are searched too, since
they may quote it, and only the wording that is found there is masked.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import cache
from typing import Any, ClassVar, NamedTuple

from sqlalchemy import Column, ColumnElement, true
from sqlalchemy.orm import InstrumentedAttribute

from micro_projects.db.session import Base

type Attribute = InstrumentedAttribute[Any]


class Titled:
    """A proposal or project, whose title is repeated throughout the procedure.

    One that is no subject has `id`, `code` and `place_id` columns of its own.
    """

    @classmethod
    def get_family_keys(cls) -> tuple[Attribute, Attribute]:
        """Return the columns of its own subject and of one that shares its text. They are masked together."""
        raise NotImplementedError


class ReadInCouncil:
    """A post that meetings quote: under its `proposal_id` or `project_id`, else in its `session_id`, else in any."""


class NeverSent:
    """A post that notifications link to without quoting it."""


class CorrectedInPlace:
    """A post whose row is rewritten by corrections. Their entries in the log repeat its old and new text."""

    CORRECTED_AS: ClassVar[tuple[str, ...]]
    """The `kind` of each such `Correctable`."""


@dataclass(frozen=True, slots=True)
class Original:
    """The record whose copies are sought."""

    is_titled: bool
    row: Mapping[str, Any]
    family: Mapping[int, str]
    """If it is titled, the codes by subject id of its proposal, that one's continuations and its project."""
    owners: Mapping[int, str]
    """Likewise, of the subjects that it is or belongs to."""
    place_id: int
    place_code: str


class JoinedCopy(NamedTuple):
    columns: tuple[Attribute, ...]
    key: Attribute
    source: Attribute | None
    is_shared: bool
    is_refilled: bool


class MatchedCopy(NamedTuple):
    columns: tuple[Attribute, ...]
    of: type
    unless: type | tuple[()]
    where: Callable[[Original], ColumnElement[bool]]
    is_shared: bool


class Part(NamedTuple):
    key: Attribute
    owner: Attribute | None
    where: ColumnElement[bool]


JOINED_COPIES: list[JoinedCopy] = []
MATCHED_COPIES: list[MatchedCopy] = []
PARTS: list[Part] = []


def declare_copy(
    *columns: Attribute,
    key: Attribute,
    source: Attribute | None = None,
    is_shared: bool = False,
    is_refilled: bool = True,
) -> None:
    """Say that the columns repeat the text of the row that the foreign `key` names, or whose `source` equals `key`.

    That row may itself be a copy. A key to `subject` stands for the text of a proposal or project.
    `is_shared` rows also speak of other records. An `is_refilled` row that was created with a placeholder gets the
    text when the mask ends.
    """
    JOINED_COPIES.append(JoinedCopy(columns, key, source, is_shared, is_refilled))


def declare_copy_where(
    *columns: Attribute,
    where: Callable[[Original], ColumnElement[bool]],
    of: type = object,
    unless: type | tuple[()] = (),
    is_shared: bool = False,
) -> None:
    """Like `declare_copy`, for rows that no key leads to. They repeat records whose model is a subclass of `of`."""
    MATCHED_COPIES.append(MatchedCopy(columns, of, unless, where, is_shared))


def declare_part(
    key: Attribute, owner: Attribute | None = None, where: ColumnElement[bool] | None = None
) -> None:
    """Say that these rows' text and files are part of the record that the foreign `key`, or else `owner`, names."""
    PARTS.append(Part(key, owner, true() if where is None else where))


@cache
def get_model(table_name: str) -> type[Any]:
    return next(
        mapper.class_ for mapper in Base.registry.mappers if mapper.class_.__tablename__ == table_name
    )


def is_titled(table_name: str) -> bool:
    return issubclass(get_model(table_name), Titled)


def get_correction_kinds(table_name: str) -> tuple[str, ...]:
    model = get_model(table_name)
    return model.CORRECTED_AS if issubclass(model, CorrectedInPlace) else ()


def list_titled_tables() -> list[str]:
    return sorted(get_column(model.get_family_keys()[0]).table.name for model in Titled.__subclasses__())


def get_column(attribute: Attribute) -> Column[Any]:
    column: Column[Any] = attribute.class_.__table__.c[attribute.key]
    return column


def get_target(key: Attribute, named: Attribute | None) -> Column[Any]:
    """Return the column that a declaration's key is compared with."""
    if named is not None:
        return get_column(named)
    (foreign_key,) = get_column(key).foreign_keys
    return foreign_key.column
