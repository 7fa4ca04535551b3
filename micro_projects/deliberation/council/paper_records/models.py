"""The table of paper records."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column, relationship

from micro_projects.community.files.models import File
from micro_projects.db.text_copies import declare_copy
from micro_projects.db.triggers import add_check_trigger, build_uncorrected_sql, never_deleted
from micro_projects.db.user_text import CopiedJson
from micro_projects.deliberation.council.paper_records.rules import Proceedings
from micro_projects.deliberation.council.sessions.models import AgendaItem
from micro_projects.extensions import Base


class PaperRecord(Base):
    """A session's signed record as the moderator entered it. A correction is a new row; the newest one counts."""

    __tablename__ = "paper_record"
    __table_args__ = (
        CheckConstraint("started_at < ended_at AND ended_at <= entered_at", name="times"),
        CheckConstraint("reviewed_by IS NULL OR reviewed_by <> entered_by", name="second_person"),
        CheckConstraint("reviewed_by IS NOT NULL OR NOT confirmed", name="reviewed"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    session_id: Mapped[int] = mapped_column(ForeignKey("council_session.id"), index=True)
    started_at: Mapped[datetime]
    ended_at: Mapped[datetime]
    proceedings_json: Mapped[CopiedJson]
    results_json: Mapped[CopiedJson]
    """The quorum and results computed on entry, which the second attendee sees. Confirming must reproduce them."""
    scan_id: Mapped[int] = mapped_column(ForeignKey("file.id"))
    entered_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    entered_at: Mapped[datetime]
    reviewed_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The attendee who confirmed or returned the record."""
    reviewed_at: Mapped[datetime | None]
    confirmed: Mapped[bool] = mapped_column(default=False)
    return_reason: Mapped[str] = mapped_column(default="")

    scan: Mapped[File] = relationship(lazy="joined")

    @property
    def proceedings(self) -> Proceedings:
        return Proceedings.from_json(self.proceedings_json)

    @property
    def is_moved(self) -> bool:
        """Whether the meeting was held early or on another day."""
        return bool(self.proceedings.departure_reason)

    @property
    def is_off_plan(self) -> bool:
        """Whether the meeting was moved or recorded late, so that any member's dispute holds approval."""
        return self.is_moved or bool(self.proceedings.late_reason)

    def may_be_reviewed_by(self, person_id: int) -> bool:
        """Return whether the person attended and did not enter the record."""
        return person_id != self.entered_by and person_id in self.proceedings.attendance


declare_copy(
    PaperRecord.proceedings_json,
    PaperRecord.results_json,
    key=PaperRecord.session_id,
    source=AgendaItem.session_id,
    is_shared=True,
)


_ENTERED = "session_id started_at ended_at proceedings_json results_json entered_by entered_at".split()
never_deleted("paper_record")
add_check_trigger(
    "paper_record_fixed",
    "paper_record",
    when="UPDATE",
    sqlite_if=" OR ".join(
        [
            "(OLD.reviewed_by IS NOT NULL AND NEW.scan_id = OLD.scan_id)",
            "(NEW.scan_id <> OLD.scan_id AND (NOT OLD.confirmed OR NOT NEW.confirmed "
            f"OR NEW.reviewed_by <> OLD.reviewed_by OR {build_uncorrected_sql('scan', 'OLD.session_id')}))",
            *(f"NEW.{column} <> OLD.{column}" for column in _ENTERED),
        ]
    ),
)
