"""The lines of imported project ledgers."""

from dataclasses import fields
from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, false, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.text_copies import Attribute, Titled, declare_copy
from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.db.user_text import CopiedText, UserText
from micro_projects.execution.imported.rules import RUNNING, ImportedLine
from micro_projects.extensions import Base
from micro_projects.kernel.money import ZERO, Money


class ImportedProject(Titled, Base):
    """A project as an office's ledger described it. None of these values was verified here.

    A running one gets a `Project` in an open cycle once a second person confirms its opening balances.
    """

    __tablename__ = "imported_project"
    __table_args__ = (
        CheckConstraint("budget > 0 AND contracted >= 0 AND paid >= 0", name="money"),
        CheckConstraint("confirmed_by <> imported_by AND confirmed_by <> prepared_by", name="two_people"),
        CheckConstraint(
            "project_id IS NULL OR (confirmed_by IS NOT NULL AND withdrawn_at IS NULL)", name="confirmed"
        ),
        Index(
            "uq_imported_project_key",
            "place_id",
            "key",
            unique=True,
            sqlite_where=text("withdrawn_at IS NULL"),
            postgresql_where=text("withdrawn_at IS NULL"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    code: Mapped[str] = mapped_column(unique=True)
    key: Mapped[str]
    """Identifies the line within its community, so that importing it again adds nothing."""
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), index=True)
    path: Mapped[str]
    year: Mapped[int]
    batch: Mapped[CopiedText]
    title: Mapped[UserText]
    kind: Mapped[str]
    stage: Mapped[str]
    """A key of `rules.STAGES`: how far the project was when it was imported."""
    budget: Mapped[Money]
    contracted: Mapped[Money | None]
    paid: Mapped[Money | None]
    contractor: Mapped[CopiedText]
    """Like `batch`, it stays when the title is hidden, but a private number in it can be masked."""
    location: Mapped[UserText]
    approved_on: Mapped[date | None]
    finished_on: Mapped[date | None]
    imported_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """None for the command line."""
    imported_at: Mapped[datetime]
    prepared_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """Who vouched for the balances of a line imported on the command line or by an administrator."""
    confirmed_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    confirmed_at: Mapped[datetime | None]
    withdrawn_at: Mapped[datetime | None]
    project_id: Mapped[int | None] = mapped_column(ForeignKey("project.id"), unique=True)
    brings_money: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether it was put to the reviewer, or approved by them, as paid from outside the year's budget."""
    reviewed_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    subject_id: Mapped[int | None] = mapped_column(ForeignKey("subject.id"), index=True)
    """What notice E9 holds, once the reviewer has approved the line."""

    @property
    def line(self) -> ImportedLine:
        """What the ledger said."""
        return ImportedLine(*(getattr(self, field.name) for field in fields(ImportedLine)))

    @property
    def is_waiting(self) -> bool:
        """Whether the project is running and its opening balances are not yet confirmed."""
        return self.stage in RUNNING and self.project_id is None and self.withdrawn_at is None

    @property
    def spent(self) -> Money:
        """What a project that had ended before the import took from its source of money; otherwise zero."""
        if self.stage == "finished":
            return self.cost or self.budget
        return (self.paid or ZERO) if self.stage == "terminated" else ZERO

    @property
    def lacks_source(self) -> bool:
        """Whether the project had ended, and nobody has said which money paid for it."""
        return bool(self.spent) and self.confirmed_at is None and self.withdrawn_at is None

    @property
    def vouched_by(self) -> int | None:
        """The first of the two people behind the opening balances."""
        return self.prepared_by or self.imported_by

    @property
    def cost(self) -> Money | None:
        """What a finished project cost, if the ledger says. Part of its contract may still be unpaid."""
        return max(self.contracted or ZERO, self.paid or ZERO) or None

    @property
    def unpaid(self) -> Money:
        """What remained to be paid at the time of the import."""
        return (self.contracted or self.budget) - (self.paid or ZERO)

    @classmethod
    def get_family_keys(cls) -> tuple[Attribute, Attribute]:
        return cls.subject_id, cls.project_id


# The batch and the contractor only may quote the project. Hiding the line leaves them, but a private number is masked.
declare_copy(
    ImportedProject.title, ImportedProject.batch, ImportedProject.contractor, key=ImportedProject.project_id
)


never_deleted("imported_project")
add_check_trigger(
    "imported_project_fixed",
    "imported_project",
    when="UPDATE",
    sqlite_if=(
        "OLD.project_id IS NOT NULL OR OLD.withdrawn_at IS NOT NULL OR NEW.budget <> OLD.budget "
        "OR COALESCE(NEW.contracted, -1) <> COALESCE(OLD.contracted, -1) "
        "OR COALESCE(NEW.paid, -1) <> COALESCE(OLD.paid, -1) OR NEW.stage <> OLD.stage"
    ),
)
# Invariants 2 and 9: a reviewed line waits for its notice, and its reviewer does not confirm it.
add_check_trigger(
    "imported_project_e9",
    "imported_project",
    when="UPDATE",
    sqlite_if=(
        "NEW.confirmed_by IS NOT NULL AND NEW.withdrawn_at IS NULL AND OLD.subject_id IS NOT NULL "
        "AND (NEW.confirmed_by = OLD.reviewed_by OR "
        "NOT EXISTS (SELECT 1 FROM notice_subject s WHERE s.subject_id = OLD.subject_id AND s.released_at IS NOT NULL))"
    ),
)
