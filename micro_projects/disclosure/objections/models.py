"""Tables and triggers for objections, appeals, decisions and panel votes."""

from datetime import date, datetime

from sqlalchemy import (
    CheckConstraint,
    ColumnElement,
    ForeignKey,
    Index,
    UniqueConstraint,
    and_,
    false,
    or_,
    text,
)
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.audit_trail.models import HasState
from micro_projects.community.people.data_retention.rules import ERASED, build_is_erased_sql
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.disclosure.objections.rules import ANSWERED_STATES, MACHINE, OPEN, STATES
from micro_projects.extensions import Base

OPEN_STATES = OPEN
_OPEN = ", ".join(f"'{state}'" for state in OPEN)
_IS_UNIQUE = f"state IN ({_OPEN}) AND (NOT shielded OR (channel = 'web' AND reading_code IS NULL))"


class Objection(HasState, Base):
    """An objection (异议). One without a subject is against the procedure and holds every subject of the notice."""

    __tablename__ = "objection"

    @classmethod
    def concerns(cls, subject_id: object) -> ColumnElement[bool]:
        """Return the SQL condition that an objection is against this subject or against the procedure."""
        return or_(cls.subject_id.is_(None), cls.subject_id == subject_id)

    @classmethod
    def holds(cls, subject_id: object) -> ColumnElement[bool]:
        """Match an open objection that holds back (暂缓) the subject; the triggers use the same rule."""
        return and_(cls.state.in_(OPEN_STATES), cls.concerns(subject_id))

    __table_args__ = (
        Index("ix_objection_notice_id_state", "notice_id", "state"),
        UniqueConstraint("notice_id", "number"),
        # One open objection per person and target, unless a refusal would reveal a confidential one.
        Index(
            "uq_objection_open_subject",
            "notice_id",
            "person_id",
            "subject_id",
            "shielded",
            unique=True,
            sqlite_where=text(f"{_IS_UNIQUE} AND subject_id IS NOT NULL"),
            postgresql_where=text(f"{_IS_UNIQUE} AND subject_id IS NOT NULL"),
        ),
        Index(
            "uq_objection_open_procedure",
            "notice_id",
            "person_id",
            "shielded",
            unique=True,
            sqlite_where=text(f"{_IS_UNIQUE} AND subject_id IS NULL"),
            postgresql_where=text(f"{_IS_UNIQUE} AND subject_id IS NULL"),
        ),
        CheckConstraint(
            "outcome IS NULL OR outcome IN ('fact','substance','procedure','rejected','heeded')",
            name="outcome",
        ),
        CheckConstraint(
            "state <> 'upheld' OR (outcome IS NOT NULL AND outcome NOT IN ('rejected','heeded') "
            "AND answer IS NOT NULL)",
            name="upheld",
        ),
        CheckConstraint(
            "state NOT IN ('rejected','settled') OR (outcome IS NOT NULL AND outcome IN ('rejected','heeded'))",
            name="rejected",
        ),
        CheckConstraint("level BETWEEN 0 AND 2", name="level"),
        CheckConstraint("office IN ('officer','district','panel')", name="office"),
        CheckConstraint("channel IN ('web','counter','letter','phone')", name="channel"),
        CheckConstraint("standing IN ('roll','affected','supplier')", name="standing"),
        CheckConstraint("received_at <= entered_at", name="received"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    code: Mapped[str] = mapped_column(unique=True)
    """The notice's code and a sequence number, such as `FT-LH-2026-D1-O3`."""
    number: Mapped[int]
    notice_id: Mapped[int] = mapped_column(ForeignKey("notice.id"))
    subject_id: Mapped[int | None] = mapped_column(ForeignKey("subject.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    """The objector. For someone without an account, a person record is created when a worker enters the objection."""
    shielded: Mapped[bool]
    """Whether the objector's identity is hidden from everyone but the handler."""
    objector: Mapped[str]
    """The objector's public name: 张**, or 不公开 if confidential."""
    standing: Mapped[str]
    """The objector's standing: `roll`, `affected` or `supplier`."""
    affected: Mapped[str]
    """How an objector who is not on the roll says they are affected. Intended for the handler."""
    channel: Mapped[str]
    """How it was filed: `web`, `counter` or `letter`."""
    text: Mapped[str]
    received_at: Mapped[datetime]
    """When it was received. For a letter found later, the day it was put in the box."""
    entered_at: Mapped[datetime]
    """When it was entered in the system. Deadlines count from this."""
    level: Mapped[int]
    """The appeal level: 0 first instance, 1 sub-district, 2 district."""
    office: Mapped[str]
    """The authority now responsible: `officer`, `district` or `panel`."""
    handler_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), index=True)
    panel_lot_id: Mapped[int | None] = mapped_column(ForeignKey("lot.id"), index=True)
    due_at: Mapped[datetime | None] = mapped_column(index=True)
    """The deadline of the current step: acknowledgement, decision or appeal."""
    missed_at: Mapped[datetime | None]
    """The first deadline that passed without acknowledgement or decision."""
    missed_level: Mapped[int | None]
    """The latest level at which a deadline passed."""
    outcome: Mapped[str | None]
    answer: Mapped[str | None]
    decided_at: Mapped[datetime | None]
    ended_by_staff: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether a worker withdrew it, or accepted its rejection, in the objector's name."""
    reading_code: Mapped[bytes | None]
    """The hash of the code that opens it on a shared phone."""

    @property
    def state_label(self) -> str:
        return ANSWERED_STATES.get((self.state, self.outcome or ""), STATES[self.state])

    @property
    def is_late(self) -> bool:
        """Whether it still awaits the answer for which a deadline has passed."""
        return self.decided_at is None and self.state in OPEN and self.missed_level == self.level


class ObjectionAppeal(Base):
    """An objector's reasons for appealing. `level` is the level appealed to."""

    __tablename__ = "objection_appeal"

    objection_id: Mapped[int] = mapped_column(ForeignKey("objection.id"), primary_key=True)
    level: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    text: Mapped[str]
    at: Mapped[datetime]


class ObjectionDecision(Base):
    """The decision on an objection at one level, with the full reply."""

    __tablename__ = "objection_decision"

    objection_id: Mapped[int] = mapped_column(ForeignKey("objection.id"), primary_key=True)
    level: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    office: Mapped[str]
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    outcome: Mapped[str]
    answer: Mapped[str]
    at: Mapped[datetime]
    given_on: Mapped[date | None]
    """The day of an answer given earlier, in writing or in person. The time to appeal runs from `at`."""


class ObjectionVote(Base):
    """A council member's seat on an objection panel, and their vote once cast."""

    __tablename__ = "objection_vote"

    lot_id: Mapped[int] = mapped_column(ForeignKey("lot.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    objection_id: Mapped[int] = mapped_column(ForeignKey("objection.id"), index=True)
    outcome: Mapped[str | None]
    answer: Mapped[str | None]
    voted_at: Mapped[datetime | None]


enforce_transitions("objection", MACHINE)
never_deleted("objection")
never_deleted("objection_appeal")
_APPELLANT = "(SELECT person_id FROM objection WHERE id = OLD.objection_id)"
add_check_trigger(
    "objection_appeal_no_update",
    "objection_appeal",
    when="UPDATE",
    sqlite_if="NEW.objection_id <> OLD.objection_id OR NEW.level <> OLD.level OR NEW.at <> OLD.at "
    f"OR NEW.text <> '{ERASED}' OR NOT {build_is_erased_sql(_APPELLANT)}",
)
append_only("objection_decision")
never_deleted("objection_vote")
add_check_trigger(
    "objection_vote_once", "objection_vote", when="UPDATE", sqlite_if="OLD.voted_at IS NOT NULL"
)
add_check_trigger(
    "objection_fixed",
    "objection",
    when="UPDATE",
    sqlite_if=(
        "NEW.code <> OLD.code OR NEW.notice_id <> OLD.notice_id OR NEW.person_id <> OLD.person_id "
        f"OR (NEW.text <> OLD.text AND NOT (NEW.text = '{ERASED}' AND {build_is_erased_sql('OLD.person_id')})) "
        "OR NEW.received_at <> OLD.received_at OR NEW.level < OLD.level "
        "OR (NEW.subject_id IS NULL) <> (OLD.subject_id IS NULL) OR NEW.subject_id <> OLD.subject_id"
    ),
)
# An objection must be received during the notice period; 24:00 on the last day is too late.
add_check_trigger(
    "objection_in_time",
    "objection",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM notice n WHERE n.id = NEW.notice_id "
        "AND NEW.received_at >= n.posted_at AND NEW.received_at < n.ends_at)"
    ),
)
# Invariant 2, also enforced by the database: no hold is released early or despite an open objection.
add_check_trigger(
    "notice_subject_held",
    "notice_subject",
    when="UPDATE",
    columns="released_at",
    sqlite_if=(
        "NEW.released_at IS NOT NULL AND EXISTS "  # noqa: S608  # nosec B608 - states of ours
        "(SELECT 1 FROM objection o WHERE o.notice_id = NEW.notice_id "
        f"AND (o.state IN ({_OPEN}) OR o.state = 'upheld') "
        "AND (o.subject_id IS NULL OR o.subject_id = NEW.subject_id))"
    ),
)
add_check_trigger(
    "notice_subject_early",
    "notice_subject",
    when="UPDATE",
    columns="released_at",
    sqlite_if=(
        "NEW.released_at IS NOT NULL AND NOT EXISTS (SELECT 1 FROM notice n WHERE n.id = NEW.notice_id "
        "AND NEW.released_at >= CASE WHEN n.letter_box_at IS NOT NULL THEN n.gate_confirmed_at "
        "ELSE n.gate_unconfirmed_at END)"
    ),
)
