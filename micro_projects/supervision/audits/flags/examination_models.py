"""The database model for auditors' notes on red flags."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, false
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import append_only
from micro_projects.extensions import Base


class FlagExamination(Base):
    """A note that marks one row of a red flag as examined, or reopens it. The newest applies. Not public."""

    __tablename__ = "flag_examination"
    __table_args__ = (CheckConstraint("note <> ''", name="note"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    flag: Mapped[str]
    key: Mapped[str]
    """Identifies the row and its evidence; see `row_keys.compute_key`."""
    path: Mapped[str]
    """The area whose auditors may read the note."""
    examined: Mapped[bool]
    note: Mapped[str]
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    finding_id: Mapped[int | None] = mapped_column(ForeignKey("finding.id"))
    """The finding raised from the row, whose code is then the note."""
    is_remark: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether it is a reason for proceeding or a reviewer's opinion, which neither closes nor reopens the row."""


append_only("flag_examination")
