"""Matters and their course. What the rules say about who ends one, the database holds too."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index
from sqlalchemy import text as sql
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.journal.models import HasState, IsSubject
from micro_projects.db.triggers import add_check_trigger, enforce_transitions, never_deleted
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


def _one_of(column: str, codes: object) -> str:
    return f"{column} IN ({', '.join(repr(str(code)) for code in codes)})"  # type: ignore[attr-defined]


_FINALS = ", ".join(f"'{state}'" for state in sorted(MACHINE.finals))


class Matter(IsSubject, HasState, Base):
    """Something reported to be solved (诉求), with whoever has to answer it now. Its words are its turns'."""

    __tablename__ = "matter"
    __table_args__ = (
        CheckConstraint(_one_of("kind", KINDS), name="kind"),
        CheckConstraint(_one_of("topic", TOPICS), name="topic"),
        CheckConstraint(_one_of("office", OFFICES), name="office"),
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
    """The project it is about; none when it is the neighbourhood's."""
    about_kind: Mapped[str]
    """``place`` for the neighbourhood's, and then the community's code and what people call the trouble."""
    about_code: Mapped[str]
    about_title: Mapped[str]
    kind: Mapped[str]
    """A key of `rules.KINDS`."""
    topic: Mapped[str]
    """A key of `rules.TOPICS`."""
    office: Mapped[str]
    """A key of `rules.OFFICES`: who answers, or answered."""
    firm_id: Mapped[int | None] = mapped_column(ForeignKey("contractor.id"))
    """The firm whose warranty covers it: of a defect only."""
    reporter_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    """Whoever says whether it is solved; without an account somebody made known by their code only."""
    helper_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The worker who entered it for them at the counter (代办)."""
    reported_at: Mapped[datetime]
    due_at: Mapped[datetime | None]
    """When its present state should have ended: answered, asked again, let rest; none in a final one."""
    asked: Mapped[int]
    """How often the reporter was asked about the present answer."""
    reopened: Mapped[int]
    returned: Mapped[bool]
    """Whether a handler has sent it on with a reason, which is possible once."""
    answered_at: Mapped[datetime | None]
    """The first answer."""
    overdue_at: Mapped[datetime | None]
    """The first time that an answer was late."""
    joined_id: Mapped[int | None] = mapped_column(ForeignKey("matter.id"), index=True)
    """The matter about the same thing that goes on instead."""
    line_id: Mapped[int | None] = mapped_column(ForeignKey("list_line.id"), index=True)
    """The line of the duty list that it was dispatched by."""
    grid_id: Mapped[int | None] = mapped_column(ForeignKey("place.id"))
    """The grid it lies in; the subject's path is then the grid's."""
    lon: Mapped[int | None]
    """Where, as the phone or the map told it: WGS-84, in millionths of a degree."""
    lat: Mapped[int | None]
    signal_id: Mapped[int | None] = mapped_column(ForeignKey("matter.id"), index=True)
    """The signal that it raised together with others."""
    proposal_id: Mapped[int | None] = mapped_column(ForeignKey("proposal.id"), index=True)
    """What it became because it needs money; also one that came to nothing."""

    @property
    def home(self) -> str:
        """The path of its community, also when it lies in a grid."""
        return self.path if self.grid_id is None else f"{self.path.rstrip('/').rpartition('/')[0]}/"


class MatterTurn(Base):
    """One turn in the course of a matter (经过): who said or did what. Written once; shown once somebody looked."""

    __tablename__ = "matter_turn"
    __table_args__ = (
        CheckConstraint(_one_of("act", ACTS), name="act"),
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
    """With whom the matter lay, as it happened."""
    by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """None: the clock."""
    helper_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    text: Mapped[str]
    file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    at: Mapped[datetime]
    shown_at: Mapped[datetime | None]
    """Since when everybody reads it; None while words from somebody without an account were not looked at."""


enforce_transitions("matter", MACHINE)
for table in ("matter", "matter_turn"):
    never_deleted(table)
add_check_trigger(
    "matter_fixed",
    "matter",
    when="UPDATE",
    sqlite_if=(
        "COALESCE(NEW.about_id, 0) <> COALESCE(OLD.about_id, 0) OR NEW.kind <> OLD.kind OR NEW.topic <> OLD.topic "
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
# Whether it is solved says who reported it, never who answered it, not even for them at the counter.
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
# Answered by an answer that came after the last "no"; solved by a "yes" that came after the last answer.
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
# X11: no retention goes back while a defect of that very project is open; another firm is paid from it for mending.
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
