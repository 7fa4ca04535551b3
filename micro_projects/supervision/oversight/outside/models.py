"""The tables of outside inspections."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, column_property, mapped_column, relationship

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.text_copies import CorrectedInPlace
from micro_projects.db.triggers import add_check_trigger
from micro_projects.db.user_text import UserText
from micro_projects.disclosure.corrections.models import build_fixed_sql
from micro_projects.disclosure.redactions.redacted_columns import redact_column
from micro_projects.extensions import Base
from micro_projects.kernel.subject import Subject


class OutsideInspection(CorrectedInPlace, Base):
    """An office's inspection (上级检查), as one person copied it and another compared it with its scans."""

    __tablename__ = "outside_inspection"
    __table_args__ = (
        UniqueConstraint("place_id", "number"),
        CheckConstraint("result IN ('clean','remarks','rectify')", name="result"),
        CheckConstraint("confirmed_by <> entered_by", name="two_people"),
        CheckConstraint("(confirmed_by IS NULL) = (confirmed_at IS NULL)", name="confirmed"),
    )
    CORRECTED_AS = ("outside_inspection",)

    id: Mapped[int] = mapped_column(primary_key=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    number: Mapped[int]
    code: Mapped[str] = mapped_column(unique=True)
    about_id: Mapped[int] = mapped_column(ForeignKey("subject.id"), index=True)
    """The project, if it names only one; otherwise a batch of the year."""
    about_kind: Mapped[str] = mapped_column()
    year: Mapped[int]
    is_whole_year: Mapped[bool]
    office_name: Mapped[UserText] = mapped_column()
    happened_on: Mapped[date]
    result: Mapped[str]
    text: Mapped[UserText] = mapped_column()
    """What was found. Confirming a notice to rectify moves it to the finding, so that it is hidden in one place."""
    deadline_on: Mapped[date | None]
    entered_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    entered_at: Mapped[datetime]
    returned_reason: Mapped[str] = mapped_column(default="")
    confirmed_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    confirmed_at: Mapped[datetime | None]
    is_withdrawn: Mapped[bool] = mapped_column(default=False)

    office_name_told: Mapped[str] = column_property(
        redact_column(office_name, about_kind, about_id, "outside_inspection", "said")
    )
    text_told: Mapped[str] = column_property(
        redact_column(text, about_kind, about_id, "outside_inspection", "words")
    )
    about: Mapped[SubjectRow] = relationship(lazy="joined", innerjoin=True)
    projects: Mapped[list[InspectedProject]] = relationship(cascade="all, delete-orphan")
    scans: Mapped[list[InspectionScan]] = relationship(
        cascade="all, delete-orphan", order_by="InspectionScan.file_id"
    )

    @property
    def path(self) -> str:
        return self.about.path

    @property
    def ref(self) -> Subject:
        return Subject(self.about_kind, self.about_id)

    @property
    def place_code(self) -> str:
        return self.code.rpartition("-")[0]


class InspectedProject(Base):
    """A project that an inspection names or, if it is of the whole year, that had been approved by then."""

    __tablename__ = "outside_inspection_project"

    inspection_id: Mapped[int] = mapped_column(ForeignKey("outside_inspection.id"), primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"), primary_key=True, index=True)


class InspectionScan(Base):
    """A private photograph or PDF of the office's paper."""

    __tablename__ = "outside_inspection_scan"

    inspection_id: Mapped[int] = mapped_column(ForeignKey("outside_inspection.id"), primary_key=True)
    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"), primary_key=True)


_UNCORRECTED = build_fixed_sql(
    "outside_inspection",
    {"outside_inspection": "OLD.id"},
    "office_name text",
    "happened_on deadline_on is_withdrawn",
)
add_check_trigger(
    "outside_inspection_start", "outside_inspection", when="INSERT", sqlite_if="NEW.confirmed_at IS NOT NULL"
)
add_check_trigger(
    "outside_inspection_compared",
    "outside_inspection",
    when="UPDATE",
    columns="confirmed_at",
    sqlite_if=(
        "NEW.confirmed_at IS NOT NULL "
        "AND NOT EXISTS (SELECT 1 FROM outside_inspection_scan s WHERE s.inspection_id = NEW.id)"
    ),
)
add_check_trigger(
    "outside_inspection_fixed",
    "outside_inspection",
    when="UPDATE",
    sqlite_if=f"OLD.confirmed_at IS NOT NULL AND {_UNCORRECTED}",
)
add_check_trigger(
    "outside_inspection_kept", "outside_inspection", when="DELETE", sqlite_if="OLD.confirmed_at IS NOT NULL"
)
for table in ("outside_inspection_project", "outside_inspection_scan"):
    for when, row in (("INSERT", "NEW"), ("UPDATE", "OLD"), ("DELETE", "OLD")):
        add_check_trigger(
            f"{table}_no_{when.lower()}",
            table,
            when=when,
            sqlite_if=f"(SELECT confirmed_at FROM outside_inspection WHERE id = {row}.inspection_id) IS NOT NULL",  # noqa: S608 # nosec B608 - ours
        )
