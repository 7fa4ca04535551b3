"""Tables for council seats (席位), members' terms, vacancies and by-elections (补选)."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.triggers import add_check_trigger, enforce_transitions, never_deleted
from micro_projects.deliberation.council.seats.rules import BY_ELECTION
from micro_projects.disclosure.corrections.models import build_fixed_sql
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.extensions import Base


class CouncilSeat(Base):
    """A council seat, representing a grid, a building or a group such as local employers or tenants."""

    __tablename__ = "council_seat"
    __table_args__ = (
        UniqueConstraint("place_id", "number"),
        CheckConstraint("kind IN ('grid','building','group')", name="kind"),
        CheckConstraint("(kind = 'grid') = (grid_id IS NOT NULL)", name="grid"),
        CheckConstraint("number > 0 AND name <> ''", name="named"),
        CheckConstraint("until_on IS NULL OR until_on > from_on", name="term"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    number: Mapped[int]
    kind: Mapped[str]
    """A key of `seat_rules.SEAT_KINDS`."""
    name: Mapped[str]
    """Name of the constituency, such as 第三网格, 三号楼 or 商户."""
    grid_id: Mapped[int | None] = mapped_column(ForeignKey("place.id"))
    from_on: Mapped[date]
    until_on: Mapped[date | None]


class CouncilMember(Base):
    """One term of a member on a seat. The term's dates are in the linked role holding, the source of truth."""

    __tablename__ = "council_member"

    holding_id: Mapped[int] = mapped_column(ForeignKey("role_holding.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), index=True)
    seat_id: Mapped[int] = mapped_column(ForeignKey("council_seat.id"), index=True)
    chosen: Mapped[str]
    """How the member was chosen: a key of `rules.CHOSEN`, or empty if nobody was asked, as during setup."""
    left_why: Mapped[str] = mapped_column(default="")
    """Why the term ended early, as a key of `seat_rules.LEFT`; empty otherwise."""
    letter_on: Mapped[date | None] = mapped_column(default=None)
    """The day of their letter of resignation. It has no effect on the term."""


class Vacancy(Base):
    """A vacancy (空缺) on a seat, with its start date and by-election deadline."""

    __tablename__ = "seat_vacancy"
    __table_args__ = (
        CheckConstraint("due_on >= since_on", name="due"),
        Index(
            "uq_seat_vacancy_open",
            "seat_id",
            unique=True,
            sqlite_where=text("filled_at IS NULL"),
            postgresql_where=text("filled_at IS NULL"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    seat_id: Mapped[int] = mapped_column(ForeignKey("council_seat.id"))
    since_on: Mapped[date]
    due_on: Mapped[date]
    early: Mapped[bool]
    """Whether the previous member left mid-term, in which case only a by-election can fill the seat."""
    noted_at: Mapped[datetime]
    overdue_at: Mapped[datetime | None]
    """When the scheduler published that the by-election is overdue."""
    filled_at: Mapped[datetime | None]


class ByElection(HasState, Base):
    """A by-election for one vacancy. It is announced, counted and then certified by the affairs supervisors."""

    __tablename__ = "by_election"
    __table_args__ = (
        CheckConstraint("how IN ('elected','representatives','building','organisation','lot')", name="how"),
        CheckConstraint("took_part IS NULL OR (took_part >= 0 AND took_part <= entitled)", name="took_part"),
        CheckConstraint("certified_by IS NULL OR certified_by <> counted_by", name="certifier"),
        Index(
            "uq_by_election_running",
            "vacancy_id",
            unique=True,
            sqlite_where=text("state IN ('announced','counted')"),
            postgresql_where=text("state IN ('announced','counted')"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), index=True)
    seat_id: Mapped[int] = mapped_column(ForeignKey("council_seat.id"))
    vacancy_id: Mapped[int] = mapped_column(ForeignKey("seat_vacancy.id"))
    how: Mapped[str]
    held_on: Mapped[date]
    happened_on: Mapped[date | None]
    """The day on which it was really held, as stated with its count."""
    announced_on: Mapped[date | None]
    """The day of its paper notice, if it was entered only after it was held."""
    notice_scan_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    venue: Mapped[str]
    until_on: Mapped[date]
    """End of the new member's term, which completes the previous member's."""
    announced_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    log_root: Mapped[bytes | None]
    """For a random draw, the public log's root hash after the candidates were published."""
    lot_number: Mapped[str] = mapped_column(default="")
    entitled: Mapped[int | None]
    took_part: Mapped[int | None]
    winner_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    counted_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    certified_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    reason: Mapped[str] = mapped_column(default="")
    """Why the by-election was voided."""
    reason_told: Mapped[str] = column_property(
        redacted_columns.redact_column_among(reason, "seat.by_election_void", LogEntry.place_id == place_id)
    )


class Candidate(Base):
    """A by-election candidate. `votes` is written once, at the count."""

    __tablename__ = "by_election_candidate"
    __table_args__ = (CheckConstraint("votes IS NULL OR votes >= 0", name="votes"),)

    by_election_id: Mapped[int] = mapped_column(ForeignKey("by_election.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    number: Mapped[int]
    votes: Mapped[int | None]


enforce_transitions("by_election", BY_ELECTION)
for table in ("council_seat", "council_member", "seat_vacancy", "by_election", "by_election_candidate"):
    never_deleted(table)
add_check_trigger(
    "council_seat_fixed",
    "council_seat",
    when="UPDATE",
    sqlite_if=(
        "NEW.place_id <> OLD.place_id OR NEW.number <> OLD.number OR NEW.kind <> OLD.kind OR NEW.name <> OLD.name "
        "OR COALESCE(NEW.grid_id, 0) <> COALESCE(OLD.grid_id, 0) OR NEW.from_on <> OLD.from_on"
    ),
)
add_check_trigger(
    "council_member_fixed",
    "council_member",
    when="UPDATE",
    sqlite_if=(
        "NEW.holding_id <> OLD.holding_id OR NEW.person_id <> OLD.person_id OR NEW.place_id <> OLD.place_id "
        "OR NEW.seat_id <> OLD.seat_id OR NEW.chosen <> OLD.chosen "
        "OR (OLD.left_why <> '' AND NEW.left_why <> OLD.left_why AND "
        + build_fixed_sql("council_member", {"leaving_reason": "OLD.holding_id"}, "", "left_why")
        + ")"
    ),
)
# Terms on a seat must not overlap, whether a member is added or a term extended.
_OVERLAPS = (
    "h.from_on < COALESCE({until}, '9999-12-31') AND {since} < COALESCE(h.until_on, '9999-12-31') "
    "AND (h.until_on IS NULL OR h.until_on > h.from_on)"
)
add_check_trigger(
    "council_member_one_sitting",
    "council_member",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM council_member m JOIN role_holding h ON h.id = m.holding_id "  # noqa: S608 # nosec B608 - our own words
        "JOIN role_holding n ON n.id = NEW.holding_id "
        "WHERE m.seat_id = NEW.seat_id AND m.holding_id <> NEW.holding_id AND "
        + _OVERLAPS.format(until="n.until_on", since="n.from_on")
        + ")"
    ),
)
add_check_trigger(
    "role_holding_one_sitting",
    "role_holding",
    when="UPDATE",
    sqlite_if=(
        "NEW.role = 'council_member' AND EXISTS (SELECT 1 FROM council_member own "  # noqa: S608 # nosec B608 - our own words
        "JOIN council_member m ON m.seat_id = own.seat_id AND m.holding_id <> own.holding_id "
        "JOIN role_holding h ON h.id = m.holding_id WHERE own.holding_id = NEW.id AND "
        + _OVERLAPS.format(until="NEW.until_on", since="NEW.from_on")
        + ")"
    ),
)
add_check_trigger(
    "council_member_of_holding",
    "council_member",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM role_holding h JOIN council_seat s ON s.place_id = h.place_id "
        "WHERE h.id = NEW.holding_id AND h.role = 'council_member' AND h.person_id = NEW.person_id "
        "AND h.place_id = NEW.place_id AND s.id = NEW.seat_id)"
    ),
)
add_check_trigger(
    "seat_vacancy_fixed",
    "seat_vacancy",
    when="UPDATE",
    sqlite_if=(
        "NEW.seat_id <> OLD.seat_id OR NEW.since_on <> OLD.since_on OR NEW.due_on <> OLD.due_on "
        "OR NEW.early <> OLD.early OR (OLD.filled_at IS NOT NULL AND NEW.filled_at IS NULL)"
    ),
)
_VOTES = (
    "(SELECT {what} FROM by_election_candidate c "
    "WHERE c.by_election_id = NEW.id AND c.person_id {is_} NEW.winner_id)"
)
add_check_trigger(
    "by_election_result",
    "by_election",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "(NEW.state = 'counted' AND (NEW.winner_id IS NULL OR NEW.counted_by IS NULL OR (NEW.how <> 'lot' AND COALESCE("
        + _VOTES.format(what="max(c.votes)", is_="=")
        + ", 0) <= COALESCE("
        + _VOTES.format(what="max(c.votes)", is_="<>")
        + ", 0)))) OR (NEW.state = 'certified' AND (NEW.certified_by IS NULL OR NEW.winner_id IS NULL))"
    ),
)
add_check_trigger(
    "by_election_fixed",
    "by_election",
    when="UPDATE",
    sqlite_if=(
        "NEW.seat_id <> OLD.seat_id OR NEW.vacancy_id <> OLD.vacancy_id OR NEW.how <> OLD.how "
        "OR NEW.held_on <> OLD.held_on OR NEW.until_on <> OLD.until_on "
        "OR (OLD.counted_by IS NOT NULL AND (COALESCE(NEW.winner_id, 0) <> COALESCE(OLD.winner_id, 0) "
        "OR COALESCE(NEW.counted_by, 0) <> OLD.counted_by "
        "OR COALESCE(NEW.took_part, 0) <> COALESCE(OLD.took_part, 0)))"
    ),
)
add_check_trigger(
    "by_election_candidate_fixed",
    "by_election_candidate",
    when="UPDATE",
    sqlite_if="OLD.votes IS NOT NULL OR NEW.person_id <> OLD.person_id OR NEW.number <> OLD.number",
)
