"""Tables for recusals (回避) and for written challenges requesting one."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.triggers import add_check_trigger, enforce_transitions, never_deleted
from micro_projects.deliberation.council.recusals.rules import CHALLENGE
from micro_projects.deliberation.council.sessions.rules import NO_RECUSAL
from micro_projects.extensions import Base


class Recusal(Base):
    """A member's recusal (回避) from one agenda item, which removes them from its quorum base."""

    __tablename__ = "recusal"
    __table_args__ = (
        UniqueConstraint("item_id", "person_id"),
        CheckConstraint("source IN ('declared','found','challenged')", name="source"),
        CheckConstraint("(source = 'found') = (ground <> '')", name="ground"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    item_id: Mapped[int] = mapped_column(ForeignKey("agenda_item.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    source: Mapped[str]
    """``declared`` by the member, ``found`` automatically, or decided after a challenge (``challenged``)."""
    ground: Mapped[str] = mapped_column(default="")
    """For an automatic recusal, a key of `rules.GROUNDS`."""
    reason: Mapped[str]
    """The public reason: the member's own text, or a message id without placeholders."""
    at: Mapped[datetime]


class Challenge(HasState, Base):
    """A written claim (申请回避) that a member has a conflict of interest in an item. The session votes on it."""

    __tablename__ = "recusal_challenge"
    __table_args__ = (
        UniqueConstraint("item_id", "person_id", "by_id"),
        CheckConstraint("by_id <> person_id", name="other"),
        CheckConstraint("reason <> ''", name="reason"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    item_id: Mapped[int] = mapped_column(ForeignKey("agenda_item.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    """The challenged member."""
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    reason: Mapped[str]
    """The challenger's text, visible to the council but not to the public."""
    at: Mapped[datetime]


enforce_transitions("recusal_challenge", CHALLENGE)
never_deleted("recusal_challenge")
add_check_trigger(
    "recusal_challenge_fixed",
    "recusal_challenge",
    when="UPDATE",
    sqlite_if=(
        "NEW.item_id <> OLD.item_id OR NEW.person_id <> OLD.person_id OR NEW.by_id <> OLD.by_id "
        "OR NEW.reason <> OLD.reason OR NEW.at <> OLD.at"
    ),
)
_EXEMPT_PURPOSES = ", ".join(f"'{purpose}'" for purpose in sorted(NO_RECUSAL))
add_check_trigger(
    "recusal_challenge_before_decision",
    "recusal_challenge",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM agenda_item i WHERE i.id = NEW.item_id "  # noqa: S608 # nosec B608 - our own words
        f"AND i.state IN ('waiting', 'open') AND i.purpose NOT IN ({_EXEMPT_PURPOSES}))"
    ),
)
# A challenge can be marked carried only if the recusal exists.
add_check_trigger(
    "recusal_challenge_carried",
    "recusal_challenge",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'carried' AND NOT EXISTS (SELECT 1 FROM recusal r "
        "WHERE r.item_id = NEW.item_id AND r.person_id = NEW.person_id)"
    ),
)
add_check_trigger(
    "recusal_allowed",
    "recusal",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM agenda_item i WHERE i.id = NEW.item_id "  # noqa: S608 # nosec B608 - our own words
        f"AND i.purpose IN ({_EXEMPT_PURPOSES}))"
    ),
)
