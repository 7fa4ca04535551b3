"""Tables and triggers for the public log, notices, notice holds and random draws."""

from datetime import date, datetime

from sqlalchemy import (
    CheckConstraint,
    ColumnElement,
    ForeignKey,
    ForeignKeyConstraint,
    Index,
    UniqueConstraint,
    exists,
    false,
    func,
    literal_column,
    select,
    true,
)
from sqlalchemy.ext.hybrid import hybrid_property
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.db.indexes import index_not_null, index_where, limit_column_statistics
from micro_projects.db.triggers import (
    add_check_trigger,
    add_trigger,
    append_only,
    build_uncorrected_sql,
    never_deleted,
)
from micro_projects.disclosure.boards import models as board_models
from micro_projects.disclosure.corrections.models import Correction, corrects_price
from micro_projects.disclosure.corrections.rules import PRICED_NOTICES
from micro_projects.disclosure.extensions import models as extension_models
from micro_projects.disclosure.extensions import uptime_models
from micro_projects.disclosure.masks.models import ShownPart
from micro_projects.disclosure.masks.rules import ARGUMENTS
from micro_projects.disclosure.objections import models as objection_models
from micro_projects.disclosure.printouts import models as printout_models
from micro_projects.disclosure.redactions.models import Redaction  # noqa: F401
from micro_projects.disclosure.signing import models as signing_models
from micro_projects.extensions import Base

__all__ = [
    "board_models",
    "extension_models",
    "objection_models",
    "printout_models",
    "signing_models",
    "uptime_models",
]  # imported to register their tables


class Log(Base):
    """A district's public log. `size` is the entry count and is incremented under lock on each append."""

    __tablename__ = "log"

    id: Mapped[int] = mapped_column(primary_key=True)
    code: Mapped[str] = mapped_column(unique=True)
    """The identifier in URLs: `/log/<code>`."""
    origin: Mapped[str]
    """The log's name, made from the BASE_URL host and the code at creation. It never changes."""
    size: Mapped[int]
    made_at: Mapped[datetime]


class LogEntry(Base):
    """A log entry: the canonical JSON hashed as a Merkle leaf, plus columns for display and search."""

    __tablename__ = "log_entry"
    __table_args__ = (
        # With the time, each of a project's updates finds its own entry without reading all the others.
        Index("ix_log_entry_subject", "subject_kind", "subject_id", "issued_at"),
        Index("ix_log_entry_path", "path"),
        Index("ix_log_entry_kind_log_id_index", "kind", "log_id", "index"),
        index_not_null("ix_log_entry_supersedes", "supersedes", "log_id"),
    )

    log_id: Mapped[int] = mapped_column(ForeignKey("log.id"), primary_key=True)
    index: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    entry: Mapped[bytes]
    leaf: Mapped[bytes]
    manifest: Mapped[bytes]
    content: Mapped[bytes] = mapped_column(index=True)
    kind: Mapped[str] = mapped_column(index=True)
    issued_at: Mapped[datetime]
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    path: Mapped[str]
    subject_kind: Mapped[str | None]
    subject_id: Mapped[int | None]
    subject_code: Mapped[str | None]
    sentence: Mapped[str]
    """The message id of the entry's summary, from which the English version is rendered."""
    sentence_facts: Mapped[str]
    """The message's arguments, as canonical JSON."""
    supersedes: Mapped[int | None]
    shown_instead: Mapped[bytes | None] = column_property(
        select(ShownPart.body)
        .where(
            ShownPart.log_id == log_id,
            ShownPart.index == index,
            ShownPart.name == literal_column(f"'{ARGUMENTS}'"),
        )
        .correlate_except(ShownPart)
        .scalar_subquery()
    )

    @property
    def shown_facts(self) -> str:
        """The message's arguments for rendering: masked, replaced, or empty if they are redacted."""
        return self.shown_instead.decode() if self.shown_instead else self.sentence_facts


class LogNode(Base):
    """The hash of a complete Merkle subtree (RFC 6962 §2.1). Level 0 holds the leaves."""

    __tablename__ = "log_node"

    log_id: Mapped[int] = mapped_column(ForeignKey("log.id"), primary_key=True)
    level: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    index: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    hash: Mapped[bytes]


class ContentPart(Base):
    """One part of a log entry's content, with its salt. The leaf commits only to its salted hash."""

    __tablename__ = "content_part"
    __table_args__ = (ForeignKeyConstraint(["log_id", "index"], ["log_entry.log_id", "log_entry.index"]),)

    log_id: Mapped[int] = mapped_column(primary_key=True)
    index: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    name: Mapped[str] = mapped_column(primary_key=True)
    media: Mapped[str]
    salt: Mapped[bytes | None]
    body: Mapped[bytes | None]
    """The signed bytes. Anything public uses `shown_body`."""
    shown_instead: Mapped[bytes | None] = column_property(
        select(ShownPart.body)
        .where(ShownPart.log_id == log_id, ShownPart.index == index, ShownPart.name == name)
        .correlate_except(ShownPart)
        .scalar_subquery()
    )

    @property
    def shown_body(self) -> bytes | None:
        """The content without hidden text; None if it is redacted and has no replacement."""
        return self.shown_instead or self.body

    @property
    def masked_copy(self) -> bytes | None:
        """What downloads carry instead of signed bytes that have hidden text."""
        return self.shown_instead if self.body not in (None, self.shown_instead) else None


class NoticeSubject(Base):
    """A subject that a notice holds back until the scheduler releases it."""

    __tablename__ = "notice_subject"
    __table_args__ = (
        Index("ix_notice_subject_subject_id_notice_id", "subject_id", "notice_id"),
        Index("ix_notice_subject_waiting", "released_at", "gated"),
    )

    notice_id: Mapped[int] = mapped_column(ForeignKey("notice.id"), primary_key=True)
    subject_id: Mapped[int] = mapped_column(ForeignKey("subject.id"), primary_key=True)
    released_at: Mapped[datetime | None]
    gated: Mapped[bool] = mapped_column(server_default=true())
    """False if the notice has no period or no longer applies to the subject, so that it is never released."""

    @classmethod
    def waits(cls) -> ColumnElement[bool]:
        """Return the SQL condition that a public notice holds back the subject's next step and has not released it
        yet.

        Many rows are gated and many are never released, but few are both. With a plain test PostgreSQL expects a
        fifth of the table and scans it all; a range with an opaque bound makes it expect few rows.
        """
        return cls.released_at.is_(None) & cls.gated.between(select(true()).scalar_subquery(), true())


class Notice(Base):
    """A public notice (公示): a log entry with a period, in working days, that holds back the next step."""

    __tablename__ = "notice"
    __table_args__ = (
        ForeignKeyConstraint(["log_id", "log_index"], ["log_entry.log_id", "log_entry.index"]),
        UniqueConstraint("owner_code", "kind", "number"),
        Index("ix_notice_log_index", "log_index"),
        Index("ix_notice_place_id", "place_id"),
        CheckConstraint("ends_at IS NULL OR ends_at > posted_at", name="period"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    code: Mapped[str] = mapped_column(unique=True)
    """The owner's code, the kind and a sequence number, such as `FT-LH-2026-D2.2`."""
    owner_code: Mapped[str]
    kind: Mapped[str] = mapped_column()
    number: Mapped[int]
    ordinal: Mapped[int | None]
    """For a batch's later notices, the number within their own procedure, which the title shows."""
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    path: Mapped[str]
    cycle_id: Mapped[int] = mapped_column(ForeignKey("cycle.id"), index=True)
    log_id: Mapped[int]
    log_index: Mapped[int]
    posted_at: Mapped[datetime] = mapped_column()
    ends_at: Mapped[datetime | None] = mapped_column(index=True)
    """The exclusive end: 24:00 local time on the last day. None if the notice has no period."""
    gate_confirmed_at: Mapped[datetime | None]
    gate_unconfirmed_at: Mapped[datetime | None] = mapped_column(index=True)
    simplified: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether it has the period of the simplified procedure."""
    provisional: Mapped[bool]
    """Whether the dates depend on a year whose holidays have not been announced."""
    calendar_version: Mapped[str]
    letter_box_at: Mapped[datetime | None]
    """When a worker confirmed emptying the letter box after the period ended."""
    letter_box_done_at: Mapped[datetime | None] = mapped_column(default=None)
    """When the box counts as emptied, if that was on an earlier day."""
    corrected_at: Mapped[datetime | None] = mapped_column(default=None)
    """When its text was last corrected; see `notices.current_text`."""
    void_codes: Mapped[str] = mapped_column(default="", server_default="")
    """The subjects whose basis is void, separated by spaces, or its own code for all; see `notices.voiding`."""
    void_changed_at: Mapped[datetime | None] = mapped_column(default=None)
    awaits_vote: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether it releases nothing until the council has repeated a void vote."""
    has_corrected_price: Mapped[bool] = column_property(
        exists()
        .where(
            kind.in_(PRICED_NOTICES), NoticeSubject.notice_id == id, corrects_price(NoticeSubject.subject_id)
        )
        .correlate_except(NoticeSubject, Correction)
    )
    """Whether a voted price in it was corrected, before or after it was published."""
    postponed_at: Mapped[datetime | None] = column_property(
        select(func.max(LogEntry.issued_at))
        .where(kind == "C1", LogEntry.subject_kind == "cycle", LogEntry.subject_id == cycle_id)
        .where(LogEntry.kind == "cycle.postponed", LogEntry.issued_at > posted_at)
        .correlate_except(LogEntry)
        .scalar_subquery()
    )
    """When the dates that a notice of the rules announced were last postponed."""

    @property
    def is_void(self) -> bool:
        """Whether all of it has lost its basis."""
        return self.void_codes == self.code

    def is_void_for(self, code: str) -> bool:
        """Return whether it has lost its basis for the subject with this code."""
        return self.is_void or code in self.void_codes.split()

    @hybrid_property
    def has_box(self) -> bool:
        """Whether an objection box must be checked. Under `no_objection_box`, both release times are the early one."""
        return self.gate_confirmed_at != self.gate_unconfirmed_at

    @hybrid_property
    def box_checked_at(self) -> datetime | None:
        """When the box was really emptied. Every judgement of punctuality reads this."""
        return self.letter_box_done_at or self.letter_box_at

    @box_checked_at.inplace.expression
    @classmethod
    def _select_box_checked_at(cls) -> ColumnElement[datetime | None]:
        return func.coalesce(cls.letter_box_done_at, cls.letter_box_at)


class PostingReport(Base):
    """A worker's report that a printed notice was posted on a board, with time and photo."""

    __tablename__ = "posting_report"
    __table_args__ = (
        index_where(
            "ix_posting_report_unproven", "proof_due_at IS NOT NULL AND proven_at IS NULL", "notice_id"
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    notice_id: Mapped[int] = mapped_column(ForeignKey("notice.id"), index=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    board: Mapped[str]
    is_corrected: Mapped[bool | None] = mapped_column(default=None)
    file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    happened_on: Mapped[date | None] = mapped_column(default=None)
    """The day of posting; None in reports of releases that did not ask for it."""
    proof_due_at: Mapped[datetime | None] = mapped_column(default=None)
    """Set if that day counts only once a second person confirms it. The period waits at least until then."""
    confirmed_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"), default=None)
    confirmed_at: Mapped[datetime | None] = mapped_column(default=None)
    proven_at: Mapped[datetime | None] = mapped_column(default=None)
    """The last second of the confirmed day."""
    defers_period: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether it is still open from which day the period counts. The notice releases nothing meanwhile."""

    @hybrid_property
    def awaits_proof(self) -> bool:
        return self.proof_due_at is not None and self.proven_at is None

    @awaits_proof.inplace.expression
    @classmethod
    def _select_awaits_proof(cls) -> ColumnElement[bool]:
        return cls.proof_due_at.is_not(None) & cls.proven_at.is_(None)

    @hybrid_property
    def on_board_at(self) -> datetime:
        """Since when the sheet counts as posted. Every judgement of punctuality reads this."""
        return self.proven_at or self.at

    @on_board_at.inplace.expression
    @classmethod
    def _select_on_board_at(cls) -> ColumnElement[datetime]:
        return func.coalesce(cls.proven_at, cls.at)


class RandomDraw(Base):
    """A public random draw (公开抽签), which anyone can reproduce from the published data."""

    __tablename__ = "lot"

    id: Mapped[int] = mapped_column(primary_key=True)
    code: Mapped[str] = mapped_column(unique=True)
    purpose: Mapped[str]
    """What the draw is for: a key of `random_draws.PURPOSES`."""
    subject_kind: Mapped[str]
    subject_id: Mapped[int] = mapped_column(ForeignKey("subject.id"), index=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), index=True)
    path: Mapped[str]
    number_source: Mapped[str]
    """The source of the public number, announced in advance: a lottery draw, or dice in an open session."""
    prepared_at: Mapped[datetime]
    number_due_at: Mapped[datetime]
    population_hash: Mapped[bytes]
    log_root: Mapped[bytes]
    """The log's root just after the population was published."""
    number: Mapped[str | None]
    first_entered_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    first_number: Mapped[str | None]
    second_entered_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    seed: Mapped[bytes | None]
    drawn_at: Mapped[datetime | None] = mapped_column(index=True)

    __table_args__ = (
        CheckConstraint(
            "second_entered_by IS NULL OR second_entered_by <> first_entered_by", name="two_people"
        ),
        CheckConstraint("drawn_at IS NULL OR second_entered_by IS NOT NULL", name="entered"),
    )


class DrawEntrant(Base):
    """An entrant in a draw, under a code specific to that draw. `rank` starts at 1 and is set when drawn."""

    __tablename__ = "lot_place"
    __table_args__ = (UniqueConstraint("lot_id", "member_id"),)

    lot_id: Mapped[int] = mapped_column(ForeignKey("lot.id"), primary_key=True)
    code: Mapped[str] = mapped_column(primary_key=True)
    member_id: Mapped[int]
    """A person id, or a subject id when breaking ties."""
    rank: Mapped[int | None]


class DrawPopulation(Base):
    """A large draw's population packed into one row. It is replaced by `DrawEntrant` rows when drawn."""

    __tablename__ = "lot_population"

    lot_id: Mapped[int] = mapped_column(ForeignKey("lot.id"), primary_key=True)
    places: Mapped[str]
    """The entrants, in the format of `population.Population.packed`."""


SUPPLEMENT_BEGINS = "补充公示"  # zh only
"""The prefix of a supplementary notice's message. Database triggers also contain this text."""


def build_not_released_sql(kind: str, *, since: str = "") -> str:
    """Return trigger SQL that is true if the newest `kind` notice has not released the subject `NEW.id`.

    If `since` names a column, it is also true if no notice other than supplements was posted from that time on.
    """
    notices_sql = (
        f"notice_subject s JOIN notice n ON n.id = s.notice_id "
        f"AND s.subject_id = NEW.id AND n.kind = '{kind}'"
    )
    unreleased_sql = (
        "NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL "  # noqa: S608 # nosec B608 - ours
        f"AND r.notice_id = (SELECT MAX(n.id) FROM {notices_sql}))"
    )
    if not since:
        return unreleased_sql
    return (
        f"({unreleased_sql} OR NOT EXISTS (SELECT 1 FROM {notices_sql} "  # noqa: S608 # nosec B608 - ours
        'JOIN log_entry e ON e.log_id = n.log_id AND e."index" = n.log_index '
        f"WHERE n.posted_at >= {since} AND substr(e.sentence, 1, 4) <> '{SUPPLEMENT_BEGINS}'))"
    )


limit_column_statistics(DrawEntrant.lot_id)

append_only("log_node")
for table in ("log", "log_entry", "content_part", "notice", "notice_subject", "lot", "lot_place"):
    never_deleted(table)
never_deleted("posting_report")
add_check_trigger(
    "posting_report_no_update",
    "posting_report",
    when="UPDATE",
    sqlite_if="NEW.notice_id <> OLD.notice_id OR NEW.by_id <> OLD.by_id OR NEW.at <> OLD.at OR "
    + build_uncorrected_sql("posting", "OLD.id", clerical=True),
    columns="notice_id, by_id, at, board, file_id, happened_on, is_corrected",
)
add_check_trigger(
    "posting_report_proven",
    "posting_report",
    when="UPDATE",
    sqlite_if="NEW.confirmed_by = NEW.by_id OR NEW.proven_at < OLD.proven_at "
    "OR (NEW.proven_at IS NOT NULL AND (NEW.confirmed_by IS NULL OR NEW.file_id IS NULL))",
)
# Invariant 10: the log grows one entry at a time, and each entry is inserted at the end.
add_check_trigger(
    "log_grows", "log", when="UPDATE", sqlite_if="NEW.size <> OLD.size + 1 OR NEW.origin <> OLD.origin"
)
add_trigger(
    "log_entry_at_head",
    "log_entry",
    "CREATE TRIGGER log_entry_at_head BEFORE INSERT ON log_entry "
    'WHEN NEW."index" + 1 <> (SELECT size FROM log WHERE id = NEW.log_id) '
    "BEGIN SELECT RAISE(ABORT, 'log_entry_at_head refused'); END",
    'BEGIN IF NEW."index" + 1 <> (SELECT size FROM log WHERE id = NEW.log_id) '
    "THEN RAISE EXCEPTION 'log_entry_at_head refused'; END IF; RETURN NEW; END",
    "BEFORE INSERT ON log_entry FOR EACH ROW",
)
# A notice period is never shortened, and its published details never change.
add_check_trigger(
    "notice_fixed",
    "notice",
    when="UPDATE",
    sqlite_if=(
        "NEW.ends_at < OLD.ends_at OR NEW.gate_confirmed_at < OLD.gate_confirmed_at "
        "OR NEW.log_index <> OLD.log_index OR NEW.code <> OLD.code OR NEW.posted_at <> OLD.posted_at"
    ),
)
add_check_trigger(
    "notice_subject_once",
    "notice_subject",
    when="UPDATE",
    sqlite_if="OLD.released_at IS NOT NULL OR NEW.subject_id <> OLD.subject_id",
)
# Invariant 12: a part's bytes never change. They can only be redacted together with their salt, or restored
# unchanged from the sealed copy.
add_check_trigger(
    "content_part_fixed",
    "content_part",
    when="UPDATE",
    sqlite_if=(
        'NEW.log_id <> OLD.log_id OR NEW."index" <> OLD."index" OR NEW.name <> OLD.name OR NEW.media <> OLD.media '
        "OR ((NEW.body IS NOT NULL OR NEW.salt IS NOT NULL) "
        "AND (NEW.body IS NULL OR NEW.salt IS NULL OR ((OLD.body IS NULL OR OLD.salt IS NULL "
        "OR NEW.body <> OLD.body OR NEW.salt <> OLD.salt) AND NOT EXISTS (SELECT 1 FROM redaction_part AS sealed "
        'WHERE sealed.log_id = NEW.log_id AND sealed."index" = NEW."index" AND sealed.name = NEW.name '
        "AND sealed.body = NEW.body AND sealed.salt = NEW.salt AND OLD.body IS NULL))))"
    ),
)
# Only an entry's message arguments may change (be cleared or restored), and only while its text is redacted.
add_check_trigger(
    "log_entry_no_update",
    "log_entry",
    when="UPDATE",
    sqlite_if=(
        'NEW.log_id <> OLD.log_id OR NEW."index" <> OLD."index" OR NEW.entry <> OLD.entry OR NEW.leaf <> OLD.leaf '
        "OR NEW.manifest <> OLD.manifest OR NEW.content <> OLD.content OR NEW.kind <> OLD.kind "
        "OR NEW.issued_at <> OLD.issued_at OR NEW.place_id <> OLD.place_id OR NEW.path <> OLD.path "
        "OR NEW.sentence <> OLD.sentence OR COALESCE(NEW.supersedes, -1) <> COALESCE(OLD.supersedes, -1) "
        "OR COALESCE(NEW.subject_kind, '') <> COALESCE(OLD.subject_kind, '') "
        "OR COALESCE(NEW.subject_id, -1) <> COALESCE(OLD.subject_id, -1) "
        "OR COALESCE(NEW.subject_code, '') <> COALESCE(OLD.subject_code, '') "
        "OR NOT EXISTS (SELECT 1 FROM content_part AS part WHERE part.log_id = NEW.log_id "
        'AND part."index" = NEW."index" AND part.name = \'text\' AND part.body IS NULL)'
    ),
)
add_check_trigger(
    "lot_drawn_once",
    "lot",
    when="UPDATE",
    sqlite_if="OLD.drawn_at IS NOT NULL OR NEW.population_hash <> OLD.population_hash",
)
add_check_trigger(
    "lot_population_fixed", "lot_population", when="UPDATE", sqlite_if="1=1", postgres_if="TRUE"
)
add_check_trigger(
    "lot_population_stays",
    "lot_population",
    when="DELETE",
    sqlite_if="(SELECT drawn_at FROM lot WHERE id = OLD.lot_id) IS NULL",
)
add_check_trigger(
    "lot_place_fixed",
    "lot_place",
    when="UPDATE",
    sqlite_if="OLD.rank IS NOT NULL OR NEW.code <> OLD.code OR NEW.member_id <> OLD.member_id",
)
