"""The public log, notices with their periods and gates, objections' subjects, public lots."""

from datetime import datetime

from sqlalchemy import (
    CheckConstraint,
    ColumnElement,
    ForeignKey,
    ForeignKeyConstraint,
    Index,
    UniqueConstraint,
    select,
    true,
)
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.indexes import index_of_given, limit_column_statistics
from micro_projects.db.triggers import add_check_trigger, add_trigger, append_only, never_deleted
from micro_projects.disclosure.boards import models as down_models
from micro_projects.disclosure.objections import models as objection_models
from micro_projects.disclosure.periods import models as extension_models
from micro_projects.disclosure.periods import uptime_models
from micro_projects.disclosure.redactions.models import Redaction  # noqa: F401
from micro_projects.disclosure.sheets import models as sheet_models
from micro_projects.disclosure.signing import models as log_models
from micro_projects.extensions import Base

__all__ = [
    "down_models",
    "extension_models",
    "log_models",
    "objection_models",
    "sheet_models",
    "uptime_models",
]  # their tables belong to this package


class Log(Base):
    """One public log of a district; `size` is the locked head (4-disclosure)."""

    __tablename__ = "log"

    id: Mapped[int] = mapped_column(primary_key=True)
    code: Mapped[str] = mapped_column(unique=True)
    """In addresses: ``/log/<code>``."""
    origin: Mapped[str]
    """Host of BASE_URL and the code at creation; never recomputed."""
    size: Mapped[int]
    made_at: Mapped[datetime]


class LogEntry(Base):
    """One leaf: the canonical JSON that is hashed, and what it takes to show it."""

    __tablename__ = "log_entry"
    __table_args__ = (
        Index("ix_log_entry_subject", "subject_kind", "subject_id"),
        Index("ix_log_entry_path", "path"),
        Index("ix_log_entry_kind_log_id_index", "kind", "log_id", "index"),
        index_of_given("ix_log_entry_supersedes", "supersedes", "log_id"),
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
    """The plain sentence's message id; the English page is rebuilt from it."""
    sentence_facts: Mapped[str]
    """Canonical JSON of what fills it."""
    supersedes: Mapped[int | None]


class LogNode(Base):
    """A complete subtree's hash (RFC 6962 §2.1), level 0 the leaves."""

    __tablename__ = "log_node"

    log_id: Mapped[int] = mapped_column(ForeignKey("log.id"), primary_key=True)
    level: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    index: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    hash: Mapped[bytes]


class ContentPart(Base):
    """One part of what was disclosed: its own salt and bytes; the leaf holds only hashes of them."""

    __tablename__ = "content_part"
    __table_args__ = (ForeignKeyConstraint(["log_id", "index"], ["log_entry.log_id", "log_entry.index"]),)

    log_id: Mapped[int] = mapped_column(primary_key=True)
    index: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    name: Mapped[str] = mapped_column(primary_key=True)
    media: Mapped[str]
    salt: Mapped[bytes | None]
    body: Mapped[bytes | None]


class Notice(Base):
    """A public notice (公示): an entry of the log with a period in working days that gates the next step."""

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
    """``FT-LH-2026-D2.2``: of what, which kind, the how-many-eth."""
    owner_code: Mapped[str]
    kind: Mapped[str]
    number: Mapped[int]
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    path: Mapped[str]
    cycle_id: Mapped[int] = mapped_column(ForeignKey("cycle.id"), index=True)
    log_id: Mapped[int]
    log_index: Mapped[int]
    posted_at: Mapped[datetime]
    ends_at: Mapped[datetime | None] = mapped_column(index=True)
    """24:00 local of the last day (half-open); None: nothing waits for it."""
    gate_confirmed_at: Mapped[datetime | None]
    gate_unconfirmed_at: Mapped[datetime | None] = mapped_column(index=True)
    provisional: Mapped[bool]
    """The calendar of a year it rests on is not announced yet."""
    calendar_version: Mapped[str]
    letter_box_at: Mapped[datetime | None]
    """When a worker confirmed the letter box was emptied after the end."""


class NoticeSubject(Base):
    """What a notice holds back: each of its subjects, until the clock lets it go."""

    __tablename__ = "notice_subject"
    __table_args__ = (
        Index("ix_notice_subject_subject_id_notice_id", "subject_id", "notice_id"),
        Index("ix_notice_subject_waiting", "released_at", "gated"),
    )

    notice_id: Mapped[int] = mapped_column(ForeignKey("notice.id"), primary_key=True)
    subject_id: Mapped[int] = mapped_column(ForeignKey("subject.id"), primary_key=True)
    released_at: Mapped[datetime | None]
    gated: Mapped[bool] = mapped_column(server_default=true())
    """False where the notice has no period, or what it tells has fallen: nothing is let go, the clock need not look."""

    @classmethod
    def waits(cls) -> ColumnElement[bool]:
        """That it is not let go yet.

        Many rows are gated and many never released, but few are both. PostgreSQL would expect a fifth of all years',
        and read them all; of a range with a bound that it cannot see it expects few.
        """
        return cls.released_at.is_(None) & cls.gated.between(select(true()).scalar_subquery(), true())


class PostingReport(Base):
    """A worker's report that the sheet hangs on a board: where, when, with a photo."""

    __tablename__ = "posting_report"

    id: Mapped[int] = mapped_column(primary_key=True)
    notice_id: Mapped[int] = mapped_column(ForeignKey("notice.id"), index=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    board: Mapped[str]
    file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))


class Lot(Base):
    """A public lot (公开抽签): anyone can redraw it from what is disclosed."""

    __tablename__ = "lot"

    id: Mapped[int] = mapped_column(primary_key=True)
    code: Mapped[str] = mapped_column(unique=True)
    purpose: Mapped[str]
    """Who acts on the result: ``panel``, ``signers``, ``tie``, ``supervisors``."""
    subject_kind: Mapped[str]
    subject_id: Mapped[int] = mapped_column(ForeignKey("subject.id"), index=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), index=True)
    path: Mapped[str]
    number_source: Mapped[str]
    """The public number named in advance: which lottery draw, or dice in an open session."""
    prepared_at: Mapped[datetime]
    number_due_at: Mapped[datetime]
    population_hash: Mapped[bytes]
    log_root: Mapped[bytes]
    """The log's root after the population was disclosed."""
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


class LotPlace(Base):
    """One in a lot's population, under a code drawn for this lot alone; `rank` once drawn, from 1."""

    __tablename__ = "lot_place"
    __table_args__ = (UniqueConstraint("lot_id", "member_id"),)

    lot_id: Mapped[int] = mapped_column(ForeignKey("lot.id"), primary_key=True)
    code: Mapped[str] = mapped_column(primary_key=True)
    member_id: Mapped[int]
    """A person's id, or a subject's for ties."""
    rank: Mapped[int | None]


class LotPopulation(Base):
    """A large lot's population in one row, until it is drawn: then each place has its own, with its rank."""

    __tablename__ = "lot_population"

    lot_id: Mapped[int] = mapped_column(ForeignKey("lot.id"), primary_key=True)
    places: Mapped[str]
    """As `population.Population.packed` writes them."""


SUPPLEMENT_BEGINS = "补充公示"  # zh only
"""The sentence of a notice that only adds to an earlier one; the guards hold these words too."""


def not_let_go(kind: str, *, since: str = "") -> str:
    """For a guard on a subject's table: that its newest notice of `kind` has not let it go.

    With `since`, a column: or that none was posted from then on, but supplements to earlier ones.
    """
    its = f"notice_subject s JOIN notice n ON n.id = s.notice_id AND s.subject_id = NEW.id AND n.kind = '{kind}'"
    waits = (
        "NOT EXISTS (SELECT 1 FROM notice_subject r WHERE r.subject_id = NEW.id AND r.released_at IS NOT NULL "  # noqa: S608 # nosec B608 - ours
        f"AND r.notice_id = (SELECT MAX(n.id) FROM {its}))"
    )
    if not since:
        return waits
    return (
        f"({waits} OR NOT EXISTS (SELECT 1 FROM {its} "  # noqa: S608 # nosec B608 - ours
        'JOIN log_entry e ON e.log_id = n.log_id AND e."index" = n.log_index '
        f"WHERE n.posted_at >= {since} AND substr(e.sentence, 1, 4) <> '{SUPPLEMENT_BEGINS}'))"
    )


limit_column_statistics(LotPlace.lot_id)

append_only("log_node")
for table in ("log", "log_entry", "content_part", "notice", "notice_subject", "lot", "lot_place"):
    never_deleted(table)
append_only("posting_report")
# Invariant 10: the head only grows by one, and a leaf stands exactly at it.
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
# A period is never shortened, and what was disclosed with it never changes.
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
# Invariant 12: a part's bytes are never changed; they may only be withheld together with their salt, or come back
# from the seal they were put under, as they were.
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
# Of an entry only what fills its sentence may go (and come back), while its text is withheld.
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
