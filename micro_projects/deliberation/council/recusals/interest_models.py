"""The table of members' declared interests (利害关系)."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.db.text_copies import ReadInCouncil
from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.db.user_text import UserText
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.extensions import Base


class Interest(ReadInCouncil, Base):
    """One declared interest and its period. A change ends this row and adds a new one."""

    __tablename__ = "interest"
    __table_args__ = (
        CheckConstraint(
            "kind IN ('none','employer','post','kin','property','supplier','other')", name="kind"
        ),
        CheckConstraint("until_on IS NULL OR until_on >= since_on", name="term"),
        CheckConstraint("kind = 'kin' OR (kin_id IS NULL AND relation = '')", name="kin"),
        CheckConstraint("kind = 'property' OR point IS NULL", name="point"),
        CheckConstraint("kin_id IS NULL OR kin_id <> person_id", name="other"),
        Index("ix_interest_place_id_person_id", "place_id", "person_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    kind: Mapped[str]
    """A key of `interest_rules.KINDS`; ``none`` declares that the member has no interests."""
    text: Mapped[UserText] = mapped_column()
    """Public description of the interest."""
    organisation: Mapped[str] = mapped_column(default="")
    credit_code: Mapped[str] = mapped_column(default="")
    """Unified social credit code (统一社会信用代码), used to match contractors."""
    relation: Mapped[str] = mapped_column(default="")
    """For kin, the public relationship, such as father or sister."""
    kin_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The relative, if on the roll. Never public."""
    point: Mapped[bytes | None]
    """The property's ``lon,lat``, encrypted with the member's data key (`people.vault`). Never public."""
    since_on: Mapped[date]
    until_on: Mapped[date | None]
    at: Mapped[datetime] = mapped_column()
    text_told: Mapped[str] = column_property(
        redacted_columns.redact_column_among(
            text, "member.interests", LogEntry.place_id == place_id, LogEntry.issued_at == at
        )
    )


never_deleted("interest")
add_check_trigger(
    "interest_fixed",
    "interest",
    when="UPDATE",
    sqlite_if=(
        "NEW.person_id <> OLD.person_id OR NEW.place_id <> OLD.place_id OR NEW.kind <> OLD.kind "
        "OR NEW.text <> OLD.text OR NEW.organisation <> OLD.organisation OR NEW.credit_code <> OLD.credit_code "
        "OR NEW.relation <> OLD.relation OR COALESCE(NEW.kin_id, 0) <> COALESCE(OLD.kin_id, 0) "
        "OR NEW.since_on <> OLD.since_on OR OLD.until_on IS NOT NULL"
    ),
)
