"""The table of corrections."""

from collections.abc import Iterable, Mapping
from datetime import datetime

from sqlalchemy import CheckConstraint, ColumnElement, ForeignKey, SQLColumnExpression, UniqueConstraint, and_
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.indexes import index_where
from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.disclosure.corrections.rules import VOTED_PRICE
from micro_projects.disclosure.masks.rules import REDACTED
from micro_projects.extensions import Base


class Correction(Base):
    """A correction (更正). Once it is decided, its prose is kept only in the log, where it can be redacted."""

    __tablename__ = "correction"
    __table_args__ = (
        UniqueConstraint("code", "number"),
        CheckConstraint("NOT accepted OR decided_by IS NOT NULL", name="decided"),
        CheckConstraint("NOT accepted OR is_clerical OR decided_by <> requested_by", name="two_people"),
        index_where("ix_correction_open", "decided_at IS NULL", "place_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    code: Mapped[str]
    """The code of the notice, proposal, project, session or batch."""
    number: Mapped[int]
    kind: Mapped[str]
    record_id: Mapped[int]
    record_number: Mapped[int]
    subject_id: Mapped[int] = mapped_column(ForeignKey("subject.id"), index=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    changes: Mapped[str]
    """JSON: each changed field's [old, new] by name."""
    reason: Mapped[str]
    is_clerical: Mapped[bool]
    confirmers: Mapped[str]
    """The roles that may confirm it, separated by spaces."""
    barred: Mapped[str]
    """The ids of the people who may not, separated by spaces."""
    requested_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    requested_at: Mapped[datetime]
    due_at: Mapped[datetime]
    accepted: Mapped[bool] = mapped_column(default=False)
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    decided_at: Mapped[datetime | None]
    """Set last: between `accepted` and this, triggers let the record change (`db.triggers.build_uncorrected_sql`)."""
    log_id: Mapped[int | None] = mapped_column(ForeignKey("log.id"))
    log_index: Mapped[int | None]

    @property
    def confirming_roles(self) -> frozenset[str]:
        return frozenset(self.confirmers.split())

    @property
    def barred_ids(self) -> frozenset[int]:
        return frozenset(map(int, self.barred.split()))


def corrects_price(
    proposal_id: SQLColumnExpression[int] | SQLColumnExpression[int | None],
) -> ColumnElement[bool]:
    """Return the condition that a correction of this proposal's voted price took effect."""
    return and_(Correction.subject_id == proposal_id, Correction.kind == VOTED_PRICE, Correction.accepted)


def build_fixed_sql(table: str, record_ids: Mapping[str, str], texts: str, values: str = "") -> str:
    """Return trigger SQL that is true unless a correction changes only the columns in `texts` and `values`.

    `record_ids` gives the record's id by kind of correction. Later, a text may still follow its redaction.
    """
    fixed = sorted({*Base.metadata.tables[table].c.keys()} - {*texts.split(), *values.split()})

    def differ(columns: Iterable[str]) -> list[str]:
        return [
            f"NEW.{name} <> OLD.{name} OR (NEW.{name} IS NULL) <> (OLD.{name} IS NULL)" for name in columns
        ]

    own = " OR ".join(f"(k.kind = '{kind}' AND k.record_id = {key})" for kind, key in record_ids.items())
    exists = f"EXISTS (SELECT 1 FROM correction k WHERE k.accepted AND ({own})"  # noqa: S608 # nosec B608 - ours
    rewritten = differ(values.split()) + [
        f"(NEW.{name} <> OLD.{name} AND '{REDACTED}' NOT IN (NEW.{name}, OLD.{name}))"
        for name in texts.split()
    ]
    too_late = f"(({' OR '.join(rewritten)}) AND NOT {exists} AND k.decided_at IS NULL))"
    return f"({' OR '.join([*differ(fixed), f'NOT {exists})', too_late])})"


def correct_only(table: str, record_ids: Mapping[str, str], texts: str, values: str = "") -> None:
    """Like `append_only`, but admit what `build_fixed_sql` does."""
    condition = build_fixed_sql(table, record_ids, texts, values)
    add_check_trigger(f"{table}_no_update", table, when="UPDATE", sqlite_if=condition)
    never_deleted(table)


never_deleted("correction")
add_check_trigger(
    "correction_fixed",
    "correction",
    when="UPDATE",
    sqlite_if="OLD.decided_at IS NOT NULL OR NEW.requested_by <> OLD.requested_by OR NEW.kind <> OLD.kind "
    "OR NEW.record_id <> OLD.record_id OR NEW.is_clerical <> OLD.is_clerical "
    "OR (NEW.changes <> OLD.changes AND NEW.decided_at IS NULL)",
)
