"""Models for paper ballots: print runs, stubs, serials, hand-outs and the two entries of each ballot.

A stub and a ballot part are printed on one sheet, but nothing records which serial went with which stub or whose
stub was used (docs/security/ballot-secrecy.md).
"""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, ForeignKeyConstraint, Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.indexes import limit_column_statistics
from micro_projects.db.triggers import add_check_trigger, append_only, never_deleted
from micro_projects.extensions import Base

_VALID_OR_NOT = "(content = '') <> (reason = '')"


class PaperRun(Base):
    """A print run (印刷批次): one PDF of at most 100 sheets, which is ordered, printed, then counted or abandoned."""

    __tablename__ = "paper_run"
    __table_args__ = (
        UniqueConstraint("round_id", "number"),
        CheckConstraint("first >= 1 AND last >= first AND last < first + 100", name="sheets"),
        CheckConstraint("counted_at IS NULL OR given_up_at IS NULL", name="one_end"),
        CheckConstraint("counted_at IS NULL OR printed_at IS NOT NULL", name="printed_first"),
        CheckConstraint("(printed_at IS NULL) = (salt IS NULL)", name="salted"),
        CheckConstraint("(counted_at IS NULL) = (serials_hash IS NULL)", name="hashed"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"))
    number: Mapped[int]
    first: Mapped[int]
    last: Mapped[int]
    """Its last stub number. The numbers of an abandoned run are never reused."""
    ordered_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    ordered_at: Mapped[datetime]
    printed_at: Mapped[datetime | None]
    """When its PDF was generated, which happens only once."""
    salt: Mapped[bytes | None]
    """Random salt, set at printing, that prevents guessing serials from `serials_hash`."""
    counted_at: Mapped[datetime | None]
    counted_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    serials_hash: Mapped[bytes | None]
    """The published hash of all the round's serials when this run was counted, so that no sheet can be added later.
    """
    given_up_at: Mapped[datetime | None]

    @property
    def sheets(self) -> int:
        return self.last - self.first + 1


class PaperSerial(Base):
    """The serial number of a ballot part. Its link to a print run is erased once the run is counted."""

    __tablename__ = "paper_serial"
    __table_args__ = {"sqlite_with_rowid": False}

    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"), primary_key=True)
    serial: Mapped[str] = mapped_column(primary_key=True)
    run_id: Mapped[int | None] = mapped_column(ForeignKey("paper_run.id"), index=True)
    """Set only while the run is printed but not yet counted."""
    cancelled: Mapped[bool]
    """Whether its sheet was recorded as spoiled or returned, with this serial typed in."""


class PaperIssue(Base):
    """A stack of sheets handed out to an accountable worker (发放)."""

    __tablename__ = "paper_issue"
    __table_args__ = (
        CheckConstraint("last >= first", name="sheets"),
        CheckConstraint("purpose IN ('counter','visit','booth')", name="purpose"),
        Index("ix_paper_issue_round_id", "round_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"))
    first: Mapped[int]
    last: Mapped[int]
    purpose: Mapped[str]
    to_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]


class PaperStub(Base):
    """The numbered stub (存根) by which a sheet is accounted for. No row links it to a voter."""

    __tablename__ = "paper_stub"
    __table_args__ = (
        CheckConstraint("ended IN ('','used','spoiled','returned')", name="ended"),
        CheckConstraint("ended = '' OR issue_id IS NOT NULL", name="handed_out"),
        CheckConstraint("press = '' OR ended = 'used'", name="press"),
        {"sqlite_with_rowid": False},
    )

    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"), primary_key=True)
    number: Mapped[int] = mapped_column(primary_key=True)
    run_id: Mapped[int] = mapped_column(ForeignKey("paper_run.id"), index=True)
    issue_id: Mapped[int | None] = mapped_column(ForeignKey("paper_issue.id"), index=True)
    ended: Mapped[str]
    """What became of the sheet. No timestamp is stored, as it could identify the voter."""
    press: Mapped[str]
    """The token of the form that used it, to tell a repeated submission from a second sheet."""


class PaperPass(Base):
    """An entry pass: one worker's keyboard session or uploaded file. Its entries are compared once it is finished."""

    __tablename__ = "paper_pass"
    __table_args__ = (
        UniqueConstraint("id", "round_id", "by_id"),
        CheckConstraint("way IN ('keyboard','file')", name="way"),
        Index(
            "uq_paper_pass_open",
            "round_id",
            "by_id",
            unique=True,
            sqlite_where=text("finished_at IS NULL"),
            postgresql_where=text("finished_at IS NULL"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"))
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    way: Mapped[str]
    began_at: Mapped[datetime]
    finished_at: Mapped[datetime | None]


class PaperEntry(Base):
    """One worker's entry of one paper ballot: its content, or the reason why it is invalid."""

    __tablename__ = "paper_entry"
    __table_args__ = (
        ForeignKeyConstraint(["round_id", "serial"], ["paper_serial.round_id", "paper_serial.serial"]),
        ForeignKeyConstraint(
            ["pass_id", "round_id", "by_id"], ["paper_pass.id", "paper_pass.round_id", "paper_pass.by_id"]
        ),
        CheckConstraint(_VALID_OR_NOT, name="valid_or_not"),
        Index(
            "uq_paper_entry_one_each",
            "round_id",
            "serial",
            "by_id",
            unique=True,
            sqlite_where=text("undone_at IS NULL"),
            postgresql_where=text("undone_at IS NULL"),
        ),
        Index("ix_paper_entry_pass_id", "pass_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    round_id: Mapped[int]
    serial: Mapped[str]
    pass_id: Mapped[int]
    by_id: Mapped[int]
    content: Mapped[str]
    """Serialised like a cast-vote record (`record_content`); empty if the ballot is invalid."""
    reason: Mapped[str]
    """A code of `rules.INVALID`; empty when valid."""
    at: Mapped[datetime]
    undone_at: Mapped[datetime | None]


class PaperSettlement(Base):
    """A third person's ruling on a ballot that two workers entered differently."""

    __tablename__ = "paper_settlement"
    __table_args__ = (
        ForeignKeyConstraint(["round_id", "serial"], ["paper_serial.round_id", "paper_serial.serial"]),
        CheckConstraint(_VALID_OR_NOT, name="valid_or_not"),
        {"sqlite_with_rowid": False},
    )

    round_id: Mapped[int] = mapped_column(primary_key=True)
    serial: Mapped[str] = mapped_column(primary_key=True)
    content: Mapped[str]
    reason: Mapped[str]
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]


class PaperFinish(Base):
    """The declaration that every ballot in the box has been entered. No entry can change afterwards."""

    __tablename__ = "paper_finish"
    __table_args__ = (CheckConstraint("in_box >= 0", name="in_box"), {"sqlite_with_rowid": False})

    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"), primary_key=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    in_box: Mapped[int]
    """The hand count of the ballots in the box."""
    because: Mapped[str]
    """The reason for finishing after the deadline; empty if on time."""


limit_column_statistics(
    PaperSerial.round_id, PaperSerial.run_id, PaperStub.round_id, PaperStub.run_id, PaperStub.issue_id
)
limit_column_statistics(PaperEntry.round_id, PaperEntry.pass_id, PaperSettlement.round_id)

for table in ("paper_issue", "paper_settlement", "paper_finish"):
    append_only(table)
for table in ("paper_run", "paper_stub", "paper_pass", "paper_entry"):
    never_deleted(table)

_ROUND_STATE = "(SELECT state FROM round WHERE id = NEW.round_id)"
_BEFORE_CLOSING = f"{_ROUND_STATE} NOT IN ('frozen','open')"
_NOT_ENTERING = f"{_ROUND_STATE} <> 'entering'"
_FINISHED = "EXISTS (SELECT 1 FROM paper_finish f WHERE f.round_id = NEW.round_id)"

add_check_trigger("paper_run_before", "paper_run", when="INSERT", sqlite_if=_BEFORE_CLOSING)
add_check_trigger(
    "paper_run_fixed",
    "paper_run",
    when="UPDATE",
    sqlite_if="NEW.id <> OLD.id OR NEW.round_id <> OLD.round_id OR NEW.number <> OLD.number "
    "OR NEW.first <> OLD.first OR NEW.last <> OLD.last OR NEW.ordered_by <> OLD.ordered_by "
    "OR OLD.counted_at IS NOT NULL OR OLD.given_up_at IS NOT NULL "
    "OR (OLD.printed_at IS NOT NULL AND (NEW.printed_at IS NULL OR NEW.printed_at <> OLD.printed_at))",
)
_RUN_OVER = (
    "(SELECT counted_at IS NOT NULL OR given_up_at IS NOT NULL FROM paper_run r WHERE r.id = NEW.run_id)"
)
# A serial is created only for a run being printed, never changes, and can be deleted only before the run is
# counted.
add_check_trigger(
    "paper_serial_drawn",
    "paper_serial",
    when="INSERT",
    sqlite_if=f"{_BEFORE_CLOSING} OR NEW.run_id IS NULL OR NEW.cancelled OR {_RUN_OVER}",
)
add_check_trigger(
    "paper_serial_fixed",
    "paper_serial",
    when="UPDATE",
    sqlite_if="NEW.serial <> OLD.serial OR NEW.round_id <> OLD.round_id OR NEW.run_id IS NOT NULL "
    "OR (OLD.cancelled AND NOT NEW.cancelled)",
)
add_check_trigger("paper_serial_stays", "paper_serial", when="DELETE", sqlite_if="OLD.run_id IS NULL")
_ENTERED = (
    "EXISTS (SELECT 1 FROM paper_entry e WHERE e.round_id = NEW.round_id AND e.serial = NEW.serial "
    "AND e.undone_at IS NULL)"
)
add_check_trigger(
    "paper_serial_entered",
    "paper_serial",
    when="UPDATE",
    sqlite_if=f"NEW.cancelled AND NOT OLD.cancelled AND {_ENTERED}",
)
# A sheet is handed out once and ends once; it can be used only while the round is open.
add_check_trigger(
    "paper_stub_begins", "paper_stub", when="INSERT", sqlite_if="NEW.issue_id IS NOT NULL OR NEW.ended <> ''"
)
add_check_trigger(
    "paper_stub_once",
    "paper_stub",
    when="UPDATE",
    sqlite_if="NEW.number <> OLD.number OR NEW.round_id <> OLD.round_id OR NEW.run_id <> OLD.run_id "
    "OR OLD.ended <> '' OR (OLD.issue_id IS NOT NULL AND NEW.issue_id <> OLD.issue_id) "
    f"OR {_ROUND_STATE} NOT IN ('frozen','open','closed','entering')",
)
add_check_trigger(
    "paper_stub_used",
    "paper_stub",
    when="UPDATE",
    sqlite_if=f"NEW.ended = 'used' AND {_ROUND_STATE} <> 'open'",
)
# A ballot is entered by at most two different people, for a valid serial of this round, before entry is
# finished.
_OTHER_ENTRIES = (
    "(SELECT COUNT(*) FROM paper_entry e WHERE e.round_id = NEW.round_id AND e.serial = NEW.serial "
    "AND e.undone_at IS NULL)"
)
_SERIAL_OUT = (
    "(SELECT cancelled OR run_id IS NOT NULL FROM paper_serial s "
    "WHERE s.round_id = NEW.round_id AND s.serial = NEW.serial)"
)
_PASS_OVER = "(SELECT finished_at IS NOT NULL FROM paper_pass p WHERE p.id = NEW.pass_id)"
add_check_trigger(
    "paper_pass_entering", "paper_pass", when="INSERT", sqlite_if=f"{_NOT_ENTERING} OR {_FINISHED}"
)
add_check_trigger(
    "paper_pass_once",
    "paper_pass",
    when="UPDATE",
    sqlite_if="OLD.finished_at IS NOT NULL OR NEW.by_id <> OLD.by_id OR NEW.round_id <> OLD.round_id "
    "OR NEW.way <> OLD.way",
)
add_check_trigger(
    "paper_entry_allowed",
    "paper_entry",
    when="INSERT",
    sqlite_if=f"{_NOT_ENTERING} OR {_FINISHED} OR {_OTHER_ENTRIES} >= 2 OR {_SERIAL_OUT} OR NEW.undone_at IS NOT NULL "
    f"OR {_PASS_OVER}",
)
add_check_trigger(
    "paper_entry_undone",
    "paper_entry",
    when="UPDATE",
    sqlite_if="NEW.id <> OLD.id OR NEW.round_id <> OLD.round_id OR NEW.serial <> OLD.serial "
    "OR NEW.pass_id <> OLD.pass_id OR NEW.by_id <> OLD.by_id OR NEW.content <> OLD.content "
    "OR NEW.reason <> OLD.reason OR NEW.at <> OLD.at OR OLD.undone_at IS NOT NULL OR NEW.undone_at IS NULL "
    f"OR {_NOT_ENTERING} OR {_PASS_OVER}",
)
# A settlement needs two differing entries in finished passes, and a third person.
_FROM_BOTH_ENTRIES = (
    "FROM paper_entry e JOIN paper_pass p ON p.id = e.pass_id WHERE e.round_id = NEW.round_id "
    "AND e.serial = NEW.serial AND e.undone_at IS NULL"
)
add_check_trigger(
    "paper_settlement_third",
    "paper_settlement",
    when="INSERT",
    sqlite_if=f"{_NOT_ENTERING} OR {_FINISHED} "
    f"OR (SELECT COUNT(*) {_FROM_BOTH_ENTRIES} AND p.finished_at IS NOT NULL) <> 2 "
    f"OR (SELECT COUNT(*) {_FROM_BOTH_ENTRIES} AND e.by_id = NEW.by_id) > 0 "
    f"OR (SELECT COUNT(DISTINCT e.content || e.reason) {_FROM_BOTH_ENTRIES}) < 2",
)
add_check_trigger("paper_finish_entering", "paper_finish", when="INSERT", sqlite_if=_NOT_ENTERING)
