"""Tables and triggers for redactions, their sealed content and appeals."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, ForeignKeyConstraint, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.triggers import add_check_trigger, enforce_transitions, never_deleted
from micro_projects.disclosure.redactions.rules import MACHINE, NUMBERS
from micro_projects.extensions import Base


class Redaction(HasState, Base):
    """A redaction of parts of one log entry, on one ground, by two people from two authorities (docs/procedure/)."""

    __tablename__ = "redaction"
    __table_args__ = (
        ForeignKeyConstraint(["log_id", "index"], ["log_entry.log_id", "log_entry.index"]),
        Index("ix_redaction_log_id_index", "log_id", "index"),
        Index(
            "uq_redaction_requested",
            "log_id",
            "index",
            unique=True,
            sqlite_where=text("state = 'requested'"),
            postgresql_where=text("state = 'requested'"),
        ),
        CheckConstraint("ground IN ('personal','statute','court')", name="ground"),
        CheckConstraint("reference <> ''", name="reference"),
        CheckConstraint("office IN ('officer','district')", name="office"),
        CheckConstraint("confirmed_by IS NULL OR confirmed_by <> requested_by", name="two_people"),
        CheckConstraint("confirmed_office IS NULL OR confirmed_office <> office", name="two_offices"),
        CheckConstraint("requested_by IS NOT NULL OR again_at IS NOT NULL", name="requested"),
        CheckConstraint(
            "state IN ('requested','declined') OR confirmed_by IS NOT NULL OR again_at IS NOT NULL",
            name="confirmed",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    code: Mapped[str] = mapped_column(unique=True)
    """The log code, entry index and a sequence number, such as `QH-17-R1`."""
    log_id: Mapped[int]
    index: Mapped[int]
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    path: Mapped[str]
    ground: Mapped[str]
    reference: Mapped[str]
    """The statute and article, or the court judgment."""
    office: Mapped[str]
    requested_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    requested_at: Mapped[datetime]
    confirmed_office: Mapped[str | None]
    confirmed_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    confirmed_at: Mapped[datetime | None]
    appeal_until: Mapped[datetime | None]
    """The deadline for appeals."""
    due_at: Mapped[datetime | None]
    """When the sealed content is destroyed, unless an appeal is open."""
    again_at: Mapped[datetime | None]
    """When it was reapplied after a backup was restored. That backup may not contain the requester or confirmer."""
    files: Mapped[str] = mapped_column(server_default="")
    """Space-separated tokens of the public photos and documents that it covers."""
    cause: Mapped[str | None] = mapped_column(index=True)
    """Shared by the requests for copies of one text, which are confirmed or declined together."""
    replacement_log_id: Mapped[int | None]
    replacement_index: Mapped[int | None]
    """The entry that publishes the parts again without the passage."""

    @property
    def replacement(self) -> tuple[int, int] | None:
        """The log id and index of that entry."""
        if self.replacement_log_id is None or self.replacement_index is None:
            return None
        return self.replacement_log_id, self.replacement_index

    @property
    def group(self) -> tuple[object, ...]:
        """Equal for redactions that are confirmed, appealed and decided together."""
        return self.cause or self.code, self.requested_by, self.confirmed_by, self.confirmed_at

    @property
    def follows_hiding(self) -> bool:
        """Whether `cause` is a moderation review's token and not a redaction's code."""
        return self.cause is not None and self.cause.isalnum()

    @property
    def removes_numbers(self) -> bool:
        """Whether it takes out only the private numbers that were masked when it was requested."""
        return self.cause is not None and self.cause.startswith(NUMBERS)


class RedactionPart(Base):
    """One part covered by a redaction, with the sealed copy of its content once it is hidden."""

    __tablename__ = "redaction_part"
    __table_args__ = (
        CheckConstraint("(body IS NULL) = (salt IS NULL)", name="together"),
        ForeignKeyConstraint(
            ["log_id", "index", "name"], ["content_part.log_id", "content_part.index", "content_part.name"]
        ),
    )

    redaction_id: Mapped[int] = mapped_column(ForeignKey("redaction.id"), primary_key=True)
    name: Mapped[str] = mapped_column(primary_key=True)
    log_id: Mapped[int]
    index: Mapped[int]
    salt: Mapped[bytes | None]
    body: Mapped[bytes | None]
    sentence_facts: Mapped[str]
    """For the `text` part, its sealed message arguments; otherwise empty."""


class RedactionAppeal(Base):
    """An appeal against a redaction, decided by an officer who took no part in it."""

    __tablename__ = "redaction_appeal"
    __table_args__ = (
        Index(
            "uq_redaction_appeal_open",
            "redaction_id",
            "person_id",
            unique=True,
            sqlite_where=text("decided_at IS NULL"),
            postgresql_where=text("decided_at IS NULL"),
        ),
        CheckConstraint("text <> ''", name="text"),
        CheckConstraint(
            "(decided_at IS NULL) = (decided_by IS NULL) AND (decided_at IS NULL) = (upheld IS NULL)",
            name="decided",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    redaction_id: Mapped[int] = mapped_column(ForeignKey("redaction.id"), index=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    text: Mapped[str]
    """The appellant's reasons, shown to the deciding officer and not published."""
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    decided_at: Mapped[datetime | None]
    upheld: Mapped[bool | None]


for table in ("redaction", "redaction_part", "redaction_appeal"):
    never_deleted(table)
enforce_transitions("redaction", MACHINE)
add_check_trigger(
    "redaction_fixed",
    "redaction",
    when="UPDATE",
    sqlite_if=(
        'NEW.log_id <> OLD.log_id OR NEW."index" <> OLD."index" OR NEW.ground <> OLD.ground '
        "OR NEW.reference <> OLD.reference OR NEW.requested_by <> OLD.requested_by OR NEW.office <> OLD.office "
        "OR NEW.confirmed_by <> OLD.confirmed_by OR NEW.appeal_until < OLD.appeal_until "
        "OR NEW.files <> OLD.files"
    ),
)
# Sealed content cannot be altered, only destroyed entirely.
add_check_trigger(
    "redaction_part_sealed",
    "redaction_part",
    when="UPDATE",
    sqlite_if=(
        "NEW.name <> OLD.name OR (OLD.body IS NOT NULL AND NEW.body IS NOT NULL "
        "AND (NEW.body <> OLD.body OR NEW.salt <> OLD.salt))"
    ),
)
add_check_trigger(
    "redaction_appeal_decided_once",
    "redaction_appeal",
    when="UPDATE",
    sqlite_if="OLD.decided_at IS NOT NULL OR NEW.text <> OLD.text OR NEW.person_id <> OLD.person_id",
)
