"""Printed sheets, and the pages that came back in piles."""

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base
from micro_projects.kernel.refusal import N_

CODE_PREFIX = "SHEET"
CODE_PATTERN = CODE_PREFIX + "[A-Z2-7]{16}"
LOOSE_TITLE = N_("单据扫描页")
"""The title of a page's file until it first joins a paper."""
MOST_SCANS = 20
"""Attachments join a draft by themselves only while it has fewer pages."""


class PrintedSheet(Base):
    """One version of a draft, as it was printed. It outlives the draft, so a late scan still finds its project."""

    __tablename__ = "printed_sheet"

    id: Mapped[int] = mapped_column(primary_key=True)
    code: Mapped[str] = mapped_column(unique=True)
    paper_id: Mapped[int | None] = mapped_column(ForeignKey("paper.id", ondelete="SET NULL"), index=True)
    project_id: Mapped[int | None] = mapped_column(ForeignKey("project.id"))
    proposal_id: Mapped[int | None] = mapped_column(ForeignKey("proposal.id"), index=True)
    """For an application that was printed before approval. It gets its project and draft then."""
    kind: Mapped[str]
    version: Mapped[str]
    """See `sheets.dump_printed_values`. Emptied once the paper is confirmed, since hiding would not reach it."""
    particulars: Mapped[str] = mapped_column(default="{}", server_default="{}")
    """As JSON, what was typed for the form alone: see `printing.forms.ParticularsForm`."""


class ScannedPage(Base):
    """An uploaded page, or a whole electronic document. It is loose while it is no paper's scan."""

    __tablename__ = "scanned_page"

    id: Mapped[int] = mapped_column(primary_key=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), index=True)
    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"), unique=True)
    sheet_id: Mapped[int | None] = mapped_column(ForeignKey("printed_sheet.id"))
    """The sheet that its code names."""
    follows_id: Mapped[int | None] = mapped_column(ForeignKey("printed_sheet.id"))
    """For a page without a code, the sheet that came just before it."""
    may_follow_id: Mapped[int | None] = mapped_column(ForeignKey("printed_sheet.id"))
    """Instead, while it could be another project's sheet whose code cannot be read. Until then the page is loose.

    Both are set if only a person can tell, because the page began a new selection of files.
    """

    @property
    def nearest_sheet_id(self) -> int | None:
        return self.sheet_id or self.follows_id or self.may_follow_id
