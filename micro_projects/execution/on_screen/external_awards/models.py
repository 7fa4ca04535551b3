"""The evidence for an award made elsewhere."""

from datetime import date

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.db.triggers import append_only
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.execution.on_screen.procurement.models import Procurement
from micro_projects.extensions import Base


class ExternalAward(Base):
    """The date, reference and scan of a procurement held outside this system (系统外采购)."""

    __tablename__ = "external_award"

    procurement_id: Mapped[int] = mapped_column(ForeignKey("procurement.id"), primary_key=True)
    awarded_on: Mapped[date]
    reference: Mapped[str] = mapped_column()
    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"))
    public_reference: Mapped[str] = column_property(
        redacted_columns.redact_column(
            reference,
            "project",
            redacted_columns.select_by_id(Procurement.project_id, procurement_id),
            "project.awarded_elsewhere",
            "said",
        )
    )


append_only("external_award")
