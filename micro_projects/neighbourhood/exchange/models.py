"""Partners under agreement, what they offer, and what residents need. A need's own words are sealed."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.journal.models import HasState, IsSubject
from micro_projects.db.triggers import append_only, enforce_transitions, never_deleted
from micro_projects.extensions import Base
from micro_projects.neighbourhood.exchange.rules import CATEGORIES, NEED, PARTNER, TURNS

_CATEGORY = f"category IN ({', '.join(repr(key) for key in CATEGORIES)})"
_TURNS = f"act IN ({', '.join(repr(key) for key in TURNS)})"


class Partner(IsSubject, HasState, Base):
    """An organisation under a co-building agreement (共建协议), for a term. Its code is ``FT-LH-P1``."""

    __tablename__ = "partner"
    __table_args__ = (CheckConstraint("until_on > from_on", name="term"),)
    KIND = "partner"

    name: Mapped[str]
    terms: Mapped[str]
    """What both promise; public once it is signed."""
    contact: Mapped[str]
    """How residents reach it."""
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    """Who signs and acts for it."""
    drafted_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    from_on: Mapped[date]
    until_on: Mapped[date]
    """The first day on which it is over."""
    due_at: Mapped[datetime | None] = mapped_column(index=True)
    """When its present state ends by itself: not signed in time, or the term is over."""
    signed_at: Mapped[datetime | None]
    ended_at: Mapped[datetime | None]
    reason: Mapped[str]
    """Why it ended before its day."""


class PartnerOffer(Base):
    """One thing that a partner offers (资源)."""

    __tablename__ = "partner_offer"
    __table_args__ = (CheckConstraint(_CATEGORY, name="category"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    partner_id: Mapped[int] = mapped_column(ForeignKey("partner.id"), index=True)
    category: Mapped[str]
    text: Mapped[str]
    at: Mapped[datetime]
    withdrawn_at: Mapped[datetime | None]


class Need(IsSubject, HasState, Base):
    """What a resident needs (需求); listed, it is a service that partners can take on (服务项目). ``FT-LH-N1``."""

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
    """Who needs it, and says whether it was done."""
    helper_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The worker who entered it for them at the counter (代办)."""
    category: Mapped[str]
    words: Mapped[bytes | None]
    """In their own words, with how to reach them: sealed under their key; for workers and whoever takes it on."""
    title: Mapped[str]
    """As it is listed, in the worker's words; empty until then."""
    offer_id: Mapped[int | None] = mapped_column(ForeignKey("partner_offer.id"))
    """The resource that fits."""
    partner_id: Mapped[int | None] = mapped_column(ForeignKey("partner.id"), index=True)
    """Who does it, or did."""
    due_at: Mapped[datetime | None] = mapped_column(index=True)
    """When its present state should have ended."""
    rating: Mapped[int | None]
    proposal_id: Mapped[int | None] = mapped_column(ForeignKey("proposal.id"))
    """The proposal that it became."""


class NeedTurn(Base):
    """One turn in the course of a need (经过). Written once."""

    __tablename__ = "need_turn"
    __table_args__ = (CheckConstraint(_TURNS, name="act"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    need_id: Mapped[int] = mapped_column(ForeignKey("need.id"), index=True)
    act: Mapped[str]
    partner_id: Mapped[int | None] = mapped_column(ForeignKey("partner.id"))
    text: Mapped[str]
    """What a partner or worker said to it."""
    at: Mapped[datetime]


enforce_transitions("partner", PARTNER)
enforce_transitions("need", NEED)
for table in ("partner", "partner_offer", "need"):
    never_deleted(table)
append_only("need_turn")
