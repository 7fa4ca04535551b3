"""Tables for sessions, agenda items, attendance and quorum checks."""

from datetime import date, datetime
from fractions import Fraction

from sqlalchemy import (
    CheckConstraint,
    ColumnElement,
    ForeignKey,
    Index,
    ScalarSelect,
    SQLColumnExpression,
    UniqueConstraint,
    exists,
    false,
    select,
    text,
)
from sqlalchemy.orm import Mapped, column_property, declared_attr, mapped_column

from micro_projects.community.audit_trail.models import HasState, IsSubject, SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.db.text_copies import Original, ReadInCouncil, declare_copy, declare_copy_where
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.db.user_text import CopiedJson, CopiedText
from micro_projects.deliberation.council.motions.models import CouncilVote, Motion, RollPass
from micro_projects.deliberation.council.recusals.models import Challenge, Recusal
from micro_projects.deliberation.council.seats.models import CouncilMember
from micro_projects.deliberation.council.secret_votes.models import (
    SecretBallot,
    SecretMark,
    SecretSlip,
    SecretVote,
)
from micro_projects.deliberation.council.sessions import rules
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.corrections.rules import VOTED_PRICE
from micro_projects.disclosure.departures.rules import ENTRY_KIND
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.extensions import Base
from micro_projects.proposals.proposal.models import select_corrected_title

__all__ = [
    "Challenge",
    "CouncilMember",
    "CouncilVote",
    "Motion",
    "Recusal",
    "RollPass",
    "SecretBallot",
    "SecretMark",
    "SecretSlip",
    "SecretVote",
]


class CouncilSession(IsSubject, HasState, Base):
    """A council session (会议), with a code such as ``FT-LH-2026-S03`` and the URL ``/sessions/<code>``."""

    __tablename__ = "council_session"
    __table_args__ = (
        CheckConstraint("kind IN ('ordinary','third')", name="kind"),
        CheckConstraint("form IN ('council','committee')", name="form"),
        CheckConstraint("(form = 'committee') = (committee_id IS NOT NULL)", name="committee"),
        Index("ix_council_session_starts_at", "starts_at"),
    )
    KIND = "session"

    kind: Mapped[str]
    form: Mapped[str] = mapped_column(default="council")
    """``council`` for the full council, or ``committee`` for the standing committee."""
    committee_id: Mapped[int | None] = mapped_column(ForeignKey("committee.id"))
    """For a committee session, the committee whose members form the quorum base."""
    starts_at: Mapped[datetime]
    venue: Mapped[str]
    online: Mapped[str]
    """Instructions for attending online or by phone; empty if attendance is in person only."""
    quorum: Mapped[int]
    """Quorum in basis points (6667 means ⅔), copied from the cycle rules when convened."""
    majority: Mapped[int]
    minutes_days: Mapped[int]
    recall_minutes: Mapped[int] = mapped_column(default=15)
    """Minutes to wait for a lost quorum to return before the session is adjourned."""
    speech_seconds: Mapped[int] = mapped_column(default=180)
    observers: Mapped[int]
    """Number of observer (旁听) seats, copied from the cycle rules."""
    convened_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    convened_at: Mapped[datetime]
    announced_on: Mapped[date | None]
    """The day of its paper notice, if it was held without being announced here. `convened_at` is then its typing."""
    notice_days: Mapped[int | None]
    """The days of notice that the rules asked of that paper."""
    notice_scan_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    chair_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The moderator who opened the session."""
    opened_at: Mapped[datetime | None]
    quorum_lost_at: Mapped[datetime | None]
    """When the open session lost its quorum; None while it has one."""
    ended_at: Mapped[datetime | None]
    without_quorum: Mapped[bool]
    """Whether the session was adjourned for lack of quorum before deciding anything."""
    cancelled_reason: Mapped[str] = mapped_column()

    @property
    def shown_start(self) -> datetime:
        """When it really began or, until then, when it is announced to."""
        return self.opened_at or self.starts_at

    @property
    def recordable_from(self) -> datetime:
        """Its start or, if it was announced on paper, when it was first typed."""
        return max(self.starts_at, self.convened_at)

    @property
    def awaits_paper_record(self) -> bool:
        """Whether it was announced on paper and held, and its record is not yet confirmed."""
        return self.announced_on is not None and self.state == "convened"

    @property
    def third(self) -> bool:
        """Whether the sub-district convened this session after two without quorum."""
        return self.kind == "third"

    @property
    def quorum_share(self) -> Fraction:
        """The fraction of the quorum base that must be present."""
        return rules.share(self.quorum)

    @property
    def majority_share(self) -> Fraction:
        """The fraction of eligible members present that the yes votes must exceed."""
        return rules.share(self.majority)

    @declared_attr
    def cancelled_reason_told(cls) -> Mapped[str]:
        """The cancellation reason for display, masked if it has been redacted from the public log."""
        reason = redacted_columns.redact_column(
            cls.cancelled_reason, cls.KIND, cls.id, "session.cancelled", "said"
        )
        return column_property(reason, deferred=True)

    @declared_attr
    def ruleset_json(cls) -> Mapped[str | None]:
        """The rules of the session's batch, if it has one."""
        query = select(Cycle.pack_json).where(Cycle.id == SubjectRow.cycle_id, SubjectRow.id == cls.id)
        return column_property(query.correlate_except(Cycle, SubjectRow).scalar_subquery(), deferred=True)

    @declared_attr
    def has_departures(cls) -> Mapped[bool]:
        """Whether a departure from the plan was disclosed. It saves most pages a query."""
        disclosed = exists().where(
            LogEntry.subject_kind == cls.KIND, LogEntry.subject_id == cls.id, LogEntry.kind == ENTRY_KIND
        )
        return column_property(disclosed.correlate_except(LogEntry), deferred=True)


def _select_proposal_id(code: SQLColumnExpression[str]) -> ScalarSelect[int]:
    """Select the proposal with a code, which its project shares."""
    named = SubjectRow.__table__.alias("named")
    query = select(named.c.id).where(named.c.kind == "proposal", named.c.code == code)
    return query.correlate_except(named).scalar_subquery()


class AgendaItem(HasState, Base):
    """An agenda item (议题). Its title and motion text are fixed when the papers are circulated."""

    __tablename__ = "agenda_item"
    __table_args__ = (UniqueConstraint("session_id", "number"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    session_id: Mapped[int] = mapped_column(ForeignKey("council_session.id"))
    number: Mapped[int]
    purpose: Mapped[str]
    """What the motion is for: a kind of the hook `list_due_motions`, or ``free``."""
    subject_kind: Mapped[str | None]
    subject_id: Mapped[int | None] = mapped_column(ForeignKey("subject.id"), index=True)
    subject_code: Mapped[str] = mapped_column()
    url: Mapped[str]
    """Permanent URL of the item's subject and papers."""
    title: Mapped[str]
    title_facts: Mapped[CopiedJson]
    text: Mapped[str]
    text_facts: Mapped[CopiedJson]
    text_zh: Mapped[CopiedText]
    paper_hash: Mapped[bytes | None]
    """Hash of the subject's text as circulated to members, if it has a text."""
    separate: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether a member objected to taking the item together with others."""
    taken_with: Mapped[int | None]
    """The number of the item whose vote also covers this one."""
    corrected_title: Mapped[str | None] = column_property(
        select_corrected_title(_select_proposal_id(subject_code), subject_code)
    )
    has_corrected_price: Mapped[bool] = column_property(
        exists()
        .where(
            Correction.code == subject_code, Correction.kind.in_(("price", VOTED_PRICE)), Correction.accepted
        )
        .correlate_except(Correction)
    )


def _may_read_out(original: Original) -> ColumnElement[bool]:
    row = original.row
    if about_id := row.get("proposal_id") or row.get("project_id"):
        return AgendaItem.subject_id.in_([about_id])
    sessions = select(SubjectRow.id).filter_by(kind=CouncilSession.KIND, place_id=original.place_id)
    return AgendaItem.session_id.in_([row["session_id"]] if row.get("session_id") else sessions)


AGENDA_TEXTS = (AgendaItem.title_facts, AgendaItem.text_facts, AgendaItem.text_zh)
declare_copy(*AGENDA_TEXTS, key=AgendaItem.subject_id)
declare_copy_where(*AGENDA_TEXTS, where=_may_read_out, of=ReadInCouncil, is_shared=True)


class Attendance(Base):
    """One period of a member's attendance (到会). A member who leaves and returns gets a second row."""

    __tablename__ = "attendance"
    __table_args__ = (
        CheckConstraint("channel IN ('in_person','online','phone')", name="channel"),
        CheckConstraint("left_at IS NULL OR left_at >= came_at", name="times"),
        Index(
            "uq_attendance_here",
            "session_id",
            "person_id",
            unique=True,
            sqlite_where=text("left_at IS NULL"),
            postgresql_where=text("left_at IS NULL"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    session_id: Mapped[int] = mapped_column(ForeignKey("council_session.id"), index=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    channel: Mapped[str]
    came_at: Mapped[datetime]
    left_at: Mapped[datetime | None]
    entered_by: Mapped[int] = mapped_column(ForeignKey("person.id"))


class QuorumCheck(Base):
    """A head count for the quorum (法定人数) at opening, each vote's call and declaration, and closing."""

    __tablename__ = "quorum_check"
    __table_args__ = (
        CheckConstraint("occasion IN ('opening','call','declaration','closing')", name="occasion"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    session_id: Mapped[int] = mapped_column(ForeignKey("council_session.id"), index=True)
    occasion: Mapped[str]
    motion_id: Mapped[int | None] = mapped_column(ForeignKey("motion.id"))
    at: Mapped[datetime]
    present: Mapped[int]
    base: Mapped[int]
    needed: Mapped[int]


for table, machine in (
    ("council_session", rules.SESSION),
    ("agenda_item", rules.ITEM),
):
    enforce_transitions(table, machine)
    never_deleted(table)
for table in ("attendance", "recusal"):
    never_deleted(table)
append_only("quorum_check")

add_check_trigger(
    "agenda_item_frozen",
    "agenda_item",
    when="UPDATE",
    sqlite_if=(
        "NEW.session_id <> OLD.session_id OR NEW.purpose <> OLD.purpose OR NEW.text_zh <> OLD.text_zh "
        "OR NEW.text <> OLD.text OR NEW.text_facts <> OLD.text_facts "
        "OR COALESCE(NEW.subject_id, 0) <> COALESCE(OLD.subject_id, 0)"
    ),
)
add_check_trigger(
    "council_session_opened",
    "council_session",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'open' AND NOT EXISTS (SELECT 1 FROM quorum_check q "
        "WHERE q.session_id = NEW.id AND q.occasion = 'opening' AND q.present >= q.needed)"
    ),
)
add_check_trigger("recusal_fixed", "recusal", when="UPDATE", sqlite_if="1=1", postgres_if="TRUE")
