"""Models for service requests and their history, with triggers that enforce who may close one."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index
from sqlalchemy import text as sql
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.audit_trail.models import HasState, IsSubject
from micro_projects.db.expressions import build_in_condition
from micro_projects.db.text_copies import declare_copy
from micro_projects.db.triggers import add_check_trigger, enforce_transitions, never_deleted
from micro_projects.db.user_text import CopiedText, UserText
from micro_projects.extensions import Base
from micro_projects.neighbourhood.service_requests.rules import (
    ACTS,
    HOLDING,
    KINDS,
    MACHINE,
    MOST_REOPENED,
    OFFICES,
    TOPICS,
)

_FINALS = ", ".join(f"'{state}'" for state in sorted(MACHINE.finals))


class ServiceRequest(IsSubject, HasState, Base):
    """A service request (诉求) and the role assigned to it. Its text is stored in `ServiceRequestEvent`."""

    __tablename__ = "matter"
    __table_args__ = (
        CheckConstraint(build_in_condition("kind", KINDS), name="kind"),
        CheckConstraint(build_in_condition("topic", TOPICS), name="topic"),
        CheckConstraint(build_in_condition("office", OFFICES), name="office"),
        CheckConstraint("office <> 'contractor' OR firm_id IS NOT NULL", name="firm"),
        CheckConstraint(f"reopened BETWEEN 0 AND {MOST_REOPENED}", name="reopened"),
        CheckConstraint("state <> 'joined' OR joined_id IS NOT NULL", name="joined"),
        CheckConstraint(f"state IN ({_FINALS}, 'proposed') OR due_at IS NOT NULL", name="due"),
        CheckConstraint("(about_id IS NULL) = (kind IN ('trouble', 'signal'))", name="about"),
        CheckConstraint("office <> 'grid' OR grid_id IS NOT NULL", name="grid"),
        CheckConstraint("(lon IS NULL) = (lat IS NULL)", name="whole"),
        CheckConstraint("state NOT IN ('proposed', 'built') OR proposal_id IS NOT NULL", name="proposed"),
        CheckConstraint("helper_id IS NULL OR helper_id <> reporter_id", name="helper"),
        Index("ix_matter_about_id_state", "about_id", "state"),
        Index("ix_matter_state_due_at", "state", "due_at"),
        Index("ix_matter_firm_id_kind", "firm_id", "kind"),
    )
    KIND = "matter"

    about_id: Mapped[int | None] = mapped_column(ForeignKey("subject.id"))
    """The project concerned; None for a neighbourhood problem."""
    about_kind: Mapped[str]
    """``place`` for a neighbourhood problem; the next two columns then hold the community code and a generic title.
    """
    about_code: Mapped[str]
    about_title: Mapped[CopiedText]
    kind: Mapped[str]
    """A key of `rules.KINDS`."""
    topic: Mapped[str]
    """A key of `rules.TOPICS`."""
    office: Mapped[str]
    """The assigned role, a key of `rules.OFFICES`."""
    firm_id: Mapped[int | None] = mapped_column(ForeignKey("contractor.id"))
    """For a defect: the contractor whose warranty covers it."""
    reporter_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    """The reporter, who confirms whether it is solved. May be a person known only by a tracking code."""
    helper_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The worker who entered it for them at the counter (代办)."""
    reported_at: Mapped[datetime]
    due_at: Mapped[datetime | None]
    """The deadline of the current state; None in a final state."""
    asked: Mapped[int]
    """How often the reporter was asked about the present answer."""
    reopened: Mapped[int]
    returned: Mapped[bool]
    """Whether a handler has used the single chance to send it up a level."""
    answered_at: Mapped[datetime | None]
    """When it was first answered."""
    overdue_at: Mapped[datetime | None]
    """When it first became overdue."""
    joined_id: Mapped[int | None] = mapped_column(ForeignKey("matter.id"), index=True)
    """The request it was merged into."""
    line_id: Mapped[int | None] = mapped_column(ForeignKey("list_line.id"), index=True)
    """The duty list line that determined its assignment."""
    grid_id: Mapped[int | None] = mapped_column(ForeignKey("place.id"))
    """The grid it lies in; the subject's path is then the grid's."""
    lon: Mapped[int | None]
    """The reported position: WGS-84, in millionths of a degree."""
    lat: Mapped[int | None]
    signal_id: Mapped[int | None] = mapped_column(ForeignKey("matter.id"), index=True)
    """The cluster (signal) it became part of."""
    proposal_id: Mapped[int | None] = mapped_column(ForeignKey("proposal.id"), index=True)
    """The proposal made from it, even if that failed."""

    @property
    def home(self) -> str:
        """The area path of the request's community, even if it lies in a grid."""
        return self.path if self.grid_id is None else f"{self.path.rstrip('/').rpartition('/')[0]}/"


declare_copy(ServiceRequest.about_title, key=ServiceRequest.about_id)


class ServiceRequestEvent(Base):
    """An entry in the history (经过) of a service request. Immutable except for being published after review."""

    __tablename__ = "matter_turn"
    __table_args__ = (
        CheckConstraint(build_in_condition("act", ACTS), name="act"),
        Index(
            "ix_matter_turn_unseen",
            "matter_id",
            sqlite_where=sql("shown_at IS NULL"),
            postgresql_where=sql("shown_at IS NULL"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    matter_id: Mapped[int] = mapped_column(ForeignKey("matter.id"), index=True)
    act: Mapped[str]
    office: Mapped[str]
    """The role assigned at the time."""
    by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """None for the scheduler."""
    helper_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """Who entered it for the reporter or, if also `by_id`, for a contractor on paper."""
    day: Mapped[date | None]
    """The real day of a project's report or of an answer's work; for an overdue entry, the last day allowed."""
    text: Mapped[UserText]
    file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    at: Mapped[datetime]
    shown_at: Mapped[datetime | None]
    """When it became public; None while text from a reporter without an account awaits review."""


enforce_transitions("matter", MACHINE)
for table in ("matter", "matter_turn"):
    never_deleted(table)
add_check_trigger(
    "matter_fixed",
    "matter",
    when="UPDATE",
    sqlite_if=(
        "COALESCE(NEW.about_id, 0) <> COALESCE(OLD.about_id, 0) OR NEW.kind <> OLD.kind "
        "OR (NEW.topic <> OLD.topic AND NOT (OLD.kind = 'trouble' AND NEW.topic = 'danger')) "
        "OR NEW.reporter_id <> OLD.reporter_id OR NEW.reported_at <> OLD.reported_at "
        "OR NEW.reopened < OLD.reopened OR (OLD.returned AND NOT NEW.returned)"
    ),
)
add_check_trigger(
    "matter_turn_fixed",
    "matter_turn",
    when="UPDATE",
    sqlite_if=(
        "OLD.shown_at IS NOT NULL OR NEW.matter_id <> OLD.matter_id OR NEW.act <> OLD.act OR NEW.text <> OLD.text "
        "OR NEW.at <> OLD.at OR COALESCE(NEW.by_id, 0) <> COALESCE(OLD.by_id, 0) "
        "OR COALESCE(NEW.helper_id, 0) <> COALESCE(OLD.helper_id, 0) "
        "OR COALESCE(NEW.file_id, 0) <> COALESCE(OLD.file_id, 0)"
    ),
)
_REPORTER = (
    "EXISTS (SELECT 1 FROM matter m WHERE "
    "(m.id = NEW.matter_id OR m.joined_id = NEW.matter_id OR m.signal_id = NEW.matter_id) "
    "AND m.reporter_id = NEW.by_id)"
)
# Only a reporter confirms or denies a solution. Whoever answered cannot, even on a reporter's behalf.
add_check_trigger(
    "matter_turn_reporter",
    "matter_turn",
    when="INSERT",
    sqlite_if=(
        f"(NEW.act IN ('confirm', 'deny') AND (NOT {_REPORTER} OR EXISTS (SELECT 1 FROM matter_turn t "  # noqa: S608  # nosec B608 - ours
        "WHERE t.matter_id = NEW.matter_id AND t.act = 'answer' AND t.by_id = NEW.helper_id))) "
        f"OR (NEW.act = 'answer' AND {_REPORTER})"
    ),
)
_LAST = "(SELECT COALESCE(MAX(t.id), 0) FROM matter_turn t WHERE t.matter_id = NEW.id AND t.act = '{act}')"
_ANSWER, _YES, _NO = (_LAST.format(act=act) for act in ("answer", "confirm", "deny"))
# "answered" needs an answer after the last denial; "solved" needs a confirmation after the last answer.
add_check_trigger(
    "matter_answered",
    "matter",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        f"(NEW.state = 'answered' AND OLD.state <> 'answered' AND {_ANSWER} <= {_NO}) "
        f"OR (NEW.state IN ('solved', 'closed') AND OLD.state <> NEW.state AND ({_ANSWER} = 0 OR {_YES} < {_ANSWER}))"
    ),
)
add_check_trigger(
    "matter_same",
    "matter",
    when="UPDATE",
    columns="joined_id",
    sqlite_if=(
        "NEW.joined_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM matter m WHERE m.id = NEW.joined_id "
        "AND m.id <> NEW.id AND COALESCE(m.about_id, 0) = COALESCE(NEW.about_id, 0) AND m.joined_id IS NULL "
        "AND (SELECT s.place_id FROM subject s WHERE s.id = m.id) "
        "= (SELECT s.place_id FROM subject s WHERE s.id = NEW.id))"
    ),
)
# X11: retention is not released while the project has an open defect, except to pay for its repair.
_HOLDING = ", ".join(f"'{state}'" for state in HOLDING)
add_check_trigger(
    "posting_defect",
    "posting",
    when="INSERT",
    sqlite_if=(
        "NEW.act = 'release_retention' AND EXISTS (SELECT 1 FROM matter m WHERE m.about_id = NEW.subject_id "  # noqa: S608  # nosec B608 - states of ours
        f"AND m.kind = 'defect' AND m.state IN ({_HOLDING})) "
        "AND NOT EXISTS (SELECT 1 FROM payment_request r WHERE r.id = NEW.voucher_id AND r.kind = 'mending')"
    ),
)
