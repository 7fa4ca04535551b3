"""Tables for masks and the text that they keep aside."""

from datetime import datetime

from sqlalchemy import BigInteger, ForeignKey, ForeignKeyConstraint, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.indexes import index_not_null, index_where
from micro_projects.db.triggers import add_check_trigger, build_sibling_sql
from micro_projects.disclosure.masks.rules import PLACEHOLDERS
from micro_projects.extensions import Base


class Mask(Base):
    """One reason why a record's text is not shown. It is deleted when that reason ends."""

    __tablename__ = "mask"
    __table_args__ = (
        UniqueConstraint("cause", "table_name", "row_key"),
        index_not_null("ix_mask_pending_ground", "pending_ground"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    cause: Mapped[str]
    """The token of a moderation review, or the code of a redaction."""
    table_name: Mapped[str]
    row_key: Mapped[str]
    """The record's primary key, separated by spaces."""
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    at: Mapped[datetime]
    placeholder: Mapped[str]
    phrases: Mapped[str | None]
    """JSON: the only texts that it covers. None if it covers all the record's text and photos."""
    files: Mapped[str] = mapped_column(default="")
    """Space-separated tokens of the files that it seals."""
    pending_ground: Mapped[str | None]
    """The ground for hiding, while an officer has yet to request the redaction of the signed copies."""
    due_at: Mapped[datetime | None]
    """The deadline for that request."""
    is_linked: Mapped[bool | None]
    """Whether its copies in the log are recorded as `MaskedPassage`. Release 1.2.0 did not record them."""


class MaskedText(Base):
    """The original value of one column of one row. Masks that overlap each hold the same original."""

    __tablename__ = "masked_text"
    __table_args__ = (
        Index("ix_masked_text_cell", "table_name", "row_key", "column_name"),
        index_where("ix_masked_text_changing", "is_changing", "table_name"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    mask_id: Mapped[int] = mapped_column(ForeignKey("mask.id"), index=True)
    table_name: Mapped[str]
    row_key: Mapped[str]
    column_name: Mapped[str]
    original: Mapped[str]
    phrases: Mapped[str]
    """JSON: what this mask replaces in it."""
    shown: Mapped[str]
    """What was left in the row. If the row says something else, it has been rewritten since."""
    is_changing: Mapped[bool] = mapped_column(default=False)
    """Set only around the UPDATE of the row, which the table's triggers then allow (`db.triggers`)."""
    next_shown: Mapped[str | None]
    """The only value that this UPDATE may write."""


class MaskedPassage(Base):
    """Says that a part of a log entry quotes a mask's record."""

    __tablename__ = "masked_passage"
    __table_args__ = (
        ForeignKeyConstraint(["log_id", "index"], ["log_entry.log_id", "log_entry.index"]),
        Index("ix_masked_passage_entry", "log_id", "index"),
    )

    mask_id: Mapped[int] = mapped_column(ForeignKey("mask.id"), primary_key=True)
    log_id: Mapped[int] = mapped_column(primary_key=True)
    index: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(primary_key=True)
    phrases: Mapped[str]
    """JSON: the texts that it quotes."""


class ShownPart(Base):
    """What is rendered instead of a masked or replaced part of a log entry. It is derived from the masks."""

    __tablename__ = "shown_part"
    __table_args__ = (ForeignKeyConstraint(["log_id", "index"], ["log_entry.log_id", "log_entry.index"]),)

    log_id: Mapped[int] = mapped_column(primary_key=True)
    index: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(primary_key=True)
    body: Mapped[bytes]
    checksum: Mapped[int] = mapped_column(BigInteger)
    """Caches compare the sum of these."""


def _build_is_masked_sql(value: str, original: str = "NEW.original") -> str:
    """Return the SQL condition that `value` is `original`, with nothing but placeholders for what it lacks.

    JSON need only have a placeholder: it is serialised anew, and can be too long for a pattern.
    """
    wildcard = "'%'"
    pattern = f"replace(replace(replace({value}, '!', '!!'), {wildcard}, '!' || {wildcard}), '_', '!_')"
    stripped = value
    for placeholder in PLACEHOLDERS:
        pattern = f"replace({pattern}, '{placeholder}', {wildcard})"
        stripped = f"replace({stripped}, '{placeholder}', '')"
    return (
        f"(CASE WHEN {stripped} = {value} THEN {value} = {original} "
        f"WHEN substr({original}, 1, 1) IN ('{{', '[') THEN TRUE "
        f"ELSE {original} LIKE {pattern} ESCAPE '!' END)"
    )


def _add_layer_trigger(name: str, when: str, condition: str) -> None:
    postgres_if = condition.replace("'%'", "chr(37)")  # the driver takes a percent sign for a parameter
    add_check_trigger(name, "masked_text", when=when, sqlite_if=condition, postgres_if=postgres_if)


_INVENTS_TEXT = f"(NEW.next_shown IS NOT NULL AND NOT {_build_is_masked_sql('NEW.next_shown')})"
_FIXED = ("id", "mask_id", "table_name", "row_key", "column_name")
_IS_DESTROYED = build_sibling_sql(
    "OLD",
    "o.mask_id IN (SELECT m.id FROM mask m JOIN redaction r ON r.code = m.cause WHERE r.state = 'destroyed')",
)
_REWRITES_ORIGINAL = (
    "((NEW.original <> OLD.original OR NEW.phrases <> OLD.phrases) "
    f"AND NOT ({_IS_DESTROYED} AND {_build_is_masked_sql('NEW.original', 'OLD.original')}))"
)

# An original can only lose text, once its redaction is destroyed.
# `db.triggers.add_cell_triggers` ties it to what its row said.
_add_layer_trigger(
    "masked_text_genuine",
    "INSERT",
    f"NOT {_build_is_masked_sql('NEW.shown')} OR {_INVENTS_TEXT} OR "
    + build_sibling_sql("NEW", "o.original <> NEW.original"),
)
_add_layer_trigger(
    "masked_text_fixed",
    "UPDATE",
    " OR ".join([*(f"NEW.{name} <> OLD.{name}" for name in _FIXED), _INVENTS_TEXT, _REWRITES_ORIGINAL]),
)
_add_layer_trigger("masked_text_needed", "DELETE", "OLD.next_shown IS NOT NULL")
