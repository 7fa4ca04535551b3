"""The lines of imported project ledgers."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.execution.imported.rules import RUNNING
from micro_projects.extensions import Base
from micro_projects.kernel.money import ZERO, Money


class ImportedProject(Base):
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
    batch: Mapped[str]
    title: Mapped[str]
    kind: Mapped[str]
    stage: Mapped[str]
    """A key of `rules.STAGES`: how far the project was when it was imported."""
    budget: Mapped[Money]
    contracted: Mapped[Money | None]
    paid: Mapped[Money | None]
    contractor: Mapped[str]
    location: Mapped[str]
    approved_on: Mapped[date | None]
    finished_on: Mapped[date | None]
    imported_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """None for the command line."""
    imported_at: Mapped[datetime]
    prepared_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """Who vouched for the balances of a line imported on the command line, which names nobody."""
    confirmed_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    confirmed_at: Mapped[datetime | None]
    withdrawn_at: Mapped[datetime | None]
    project_id: Mapped[int | None] = mapped_column(ForeignKey("project.id"), unique=True)

    @property
    def is_waiting(self) -> bool:
        """Whether the project is running and its opening balances are not yet confirmed."""
        return self.stage in RUNNING and self.project_id is None and self.withdrawn_at is None

    @property
    def vouched_by(self) -> int | None:
        """The first of the two people behind the opening balances."""
        return self.imported_by or self.prepared_by

    @property
    def cost(self) -> Money | None:
        """What a finished project cost, if the ledger says. Part of its contract may still be unpaid."""
        return max(self.contracted or ZERO, self.paid or ZERO) or None

    @property
    def unpaid(self) -> Money:
        """What remained to be paid at the time of the import."""
        return (self.contracted or self.budget) - (self.paid or ZERO)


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
