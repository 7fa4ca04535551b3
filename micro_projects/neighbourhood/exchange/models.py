"""Models for partners, their offers and residents' needs. The text of a need is encrypted."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, false
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.audit_trail.models import HasState, IsSubject
from micro_projects.db.text_copies import ReadInCouncil
from micro_projects.db.triggers import append_only, enforce_transitions, never_deleted
from micro_projects.db.user_text import UserText
from micro_projects.extensions import Base
from micro_projects.neighbourhood.exchange.rules import CATEGORIES, NEED, PARTNER, TURNS

_CATEGORY = f"category IN ({', '.join(repr(key) for key in CATEGORIES)})"
_TURNS = f"act IN ({', '.join(repr(key) for key in TURNS)})"


class Partner(IsSubject, HasState, Base):
    """An organisation under a co-building agreement (共建协议), for a term. Its code is ``FT-LH-P1``."""

    __tablename__ = "partner"
    __table_args__ = (CheckConstraint("until_on > from_on", name="term"),)
    KIND = "partner"

    name: Mapped[UserText]
    terms: Mapped[UserText]
    """The agreed terms; public once signed."""
    contact: Mapped[UserText]
    """Public contact details."""
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    """The person who represents the partner."""
    drafted_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    from_on: Mapped[date]
    until_on: Mapped[date]
    """The first day on which the agreement is no longer in force."""
    due_at: Mapped[datetime | None] = mapped_column(index=True)
    """The signing deadline, or the end of the term."""
    signed_at: Mapped[datetime | None]
    ended_at: Mapped[datetime | None]
    reason: Mapped[str]
    """The reason for ending early."""


class PartnerOffer(Base):
    """A resource (资源) that a partner offers."""

    __tablename__ = "partner_offer"
    __table_args__ = (CheckConstraint(_CATEGORY, name="category"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    partner_id: Mapped[int] = mapped_column(ForeignKey("partner.id"), index=True)
    category: Mapped[str]
    text: Mapped[UserText]
    at: Mapped[datetime]
    withdrawn_at: Mapped[datetime | None]


class Need(IsSubject, HasState, ReadInCouncil, Base):
    """A resident's need (需求), such as ``FT-LH-N1``. Once listed (服务项目), partners can claim it."""

    __tablename__ = "need"
    __table_args__ = (
        CheckConstraint(_CATEGORY, name="category"),
        CheckConstraint("rating BETWEEN 1 AND 3", name="rating"),
        CheckConstraint(
            "state NOT IN ('taken','done','confirmed') OR partner_id IS NOT NULL", name="partner"
        ),
        CheckConstraint("state <> 'confirmed' OR rating IS NOT NULL", name="rated"),
    )
    KIND = "need"

    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    """The resident who has the need and confirms completion."""
    helper_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The worker who entered it for them at the counter (代办)."""
    category: Mapped[str]
    words: Mapped[bytes | None]
    """The resident's text and contact details, encrypted with their key. Read by workers and the claiming partner."""
    title: Mapped[UserText]
    """The public title, written by a worker; empty until listed."""
    offer_id: Mapped[int | None] = mapped_column(ForeignKey("partner_offer.id"))
    """The matched offer."""
    partner_id: Mapped[int | None] = mapped_column(ForeignKey("partner.id"), index=True)
    """The partner that claimed the need."""
    due_at: Mapped[datetime | None] = mapped_column(index=True)
    """The deadline of the current state."""
    rating: Mapped[int | None]
    proposal_id: Mapped[int | None] = mapped_column(ForeignKey("proposal.id"))
    """The proposal created from this need."""
    by_staff: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether a worker took the latest step in the resident's name."""
    shares_contact: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether the resident read, when filing, that the partner would see their name, home and phone."""


class NeedTurn(Base):
    """An append-only entry in the history (经过) of a need."""

    __tablename__ = "need_turn"
    __table_args__ = (CheckConstraint(_TURNS, name="act"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    need_id: Mapped[int] = mapped_column(ForeignKey("need.id"), index=True)
    act: Mapped[str]
    partner_id: Mapped[int | None] = mapped_column(ForeignKey("partner.id"))
    text: Mapped[UserText]
    """The partner's or worker's comment."""
    at: Mapped[datetime]
    by_staff: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether a worker took it in the resident's name."""
    happened_on: Mapped[date | None]
    """The day on which the help was given, if it was entered later."""


enforce_transitions("partner", PARTNER)
enforce_transitions("need", NEED)
for table in ("partner", "partner_offer", "need"):
    never_deleted(table)
append_only("need_turn")
