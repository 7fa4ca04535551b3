"""Rounds, what is on the ballot, who may vote and did, sealed ballots, cast-vote records, the result."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, ForeignKeyConstraint, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.journal.models import HasState, IsSubject
from micro_projects.db.indexes import index_where, limit_column_statistics
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money
from micro_projects.voting.codes import models as code_models  # noqa: F401
from micro_projects.voting.groups import models as group_models  # noqa: F401
from micro_projects.voting.paper import models as paper_models  # noqa: F401
from micro_projects.voting.reconciliation import models as reconcile_models  # noqa: F401
from micro_projects.voting.rounds.rules import MACHINE


class Round(IsSubject, HasState, Base):
    """One residents' vote (投票轮次). Its code is ``FT-LH-2026-R1``; what is frozen never changes after."""

    __tablename__ = "round"
    __table_args__ = (
        CheckConstraint("closes_at > opens_at", name="dates"),
        CheckConstraint("budget >= 0", name="budget"),
        CheckConstraint("resolve_by IN ('residents','council')", name="resolve_by"),
        index_where(
            "ix_round_with_key",
            "public_key IS NOT NULL AND key_destroyed_at IS NULL",
            "state",
            "key_destroyed_at",
        ),
        Index("ix_round_state_since", "state_since"),
    )
    KIND = "round"

    number: Mapped[int]
    imported: Mapped[bool]
    """Brought in from a published file: no proposals, no roll, no notice of ours."""
    title: Mapped[str]
    """Of an imported round; ours are named by community and year."""
    currency: Mapped[str]
    form: Mapped[str]
    """``approval``, ``budgeted``, ``ranked`` or ``points`` (`ballot_rules.FORMS`)."""
    most: Mapped[int]
    """How many projects a ballot may choose (approval, ranked)."""
    points: Mapped[int]
    """How many points a ballot may give in all; 0 in the other forms."""
    rule: Mapped[str]
    least_floor: Mapped[int | None]
    least_share: Mapped[int | None]
    """The threshold of ``greedy_threshold``: at least the floor, and this share (basis points) of ballots."""
    least: Mapped[str | None]
    """The threshold as figured at the count, exact."""
    overshoot: Mapped[int]
    """By how many basis points of the budget the last project may exceed what remains, from the urgent reserve."""
    add_step: Mapped[Money]
    """By how much ``mes_add1`` raises what each voter has, each time."""
    tie_rule: Mapped[str]
    number_source: Mapped[str]
    """The public number a lot between equals would use, named when the round froze."""
    budget: Mapped[Money]
    unit: Mapped[str]
    """``resident`` or ``household``: whose entry on the roll is a voter."""
    channels: Mapped[str]
    """Space separated, out of ``web paper booth letter_code``."""
    roll_size: Mapped[int]
    min_turnout: Mapped[int]
    records_from: Mapped[int]
    extension_days: Mapped[int]
    entering_days: Mapped[int]
    """Working days after closing within which paper handed in before is entered."""
    receipts: Mapped[bool]
    """Whether who casts is given a code by which to find the record again."""
    keepers: Mapped[bool]
    """Whether the private key is split among three keepers, two of whom open it."""
    opens_at: Mapped[datetime]
    closes_at: Mapped[datetime]
    extended_from: Mapped[datetime | None]
    """The first closing minute, when too few voted by then."""
    resolve_by: Mapped[str]
    """``residents``; ``council`` when the pack says so or too few voted twice."""
    frozen_hash: Mapped[bytes]
    """SHA-256 of the canonical JSON of all that is frozen: the round's own identity."""
    frozen_json: Mapped[str]
    public_key: Mapped[bytes | None]
    ballot_size: Mapped[int]
    """Bytes every ballot is padded to before it is sealed."""
    mark_root: Mapped[bytes | None]
    sealed_root: Mapped[bytes | None]
    """Roots fixed at closing, before anything is opened."""
    ballots: Mapped[int | None]
    """How many valid ballots were opened or entered."""
    invalid: Mapped[int]
    """How many handed in on paper say nothing that counts."""
    opened_at: Mapped[datetime | None]
    key_destroyed_at: Mapped[datetime | None]
    void_ground: Mapped[str | None]

    @property
    def on_web(self) -> bool:
        """Whether one may vote with one's account."""
        return "web" in self.channels.split()

    @property
    def on_paper(self) -> bool:
        """Whether one may hand in a paper ballot."""
        return "paper" in self.channels.split()

    @property
    def in_points(self) -> bool:
        """Whether the rule goes by a project's points, not by how many ballots name it."""
        return self.form in ("ranked", "points")

    @property
    def without_vote(self) -> bool:
        """The pack has the council resolve: no ballot was ever asked for, unlike where too few voted."""
        return self.resolve_by == "council" and self.public_key is None


class RoundProject(Base):
    """One line of the ballot, as frozen."""

    __tablename__ = "round_project"
    __table_args__ = (
        UniqueConstraint("round_id", "code"),
        UniqueConstraint("round_id", "proposal_id"),
        CheckConstraint("cost >= 0", name="cost"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"))
    proposal_id: Mapped[int | None] = mapped_column(ForeignKey("proposal.id"), index=True)
    """None in an imported round."""
    code: Mapped[str]
    title: Mapped[str]
    text_hash: Mapped[bytes | None]
    """Of the version voted on: the same as in D2, in D3 and in the approval (invariant 3)."""
    cost: Mapped[Money]
    place: Mapped[int]
    """Its place in the frozen list, from 1; on a ballot the order is drawn anew each time."""
    exclusive_group: Mapped[str]
    withdrawn: Mapped[bool]
    official: Mapped[str]
    """The mark an imported file gives it: ``1`` for a winner."""


class RoundVoter(Base):
    """The roll as frozen: who may vote in a round."""

    __tablename__ = "round_voter"
    __table_args__ = {"sqlite_with_rowid": False}

    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"), primary_key=True)
    entry_id: Mapped[int] = mapped_column(ForeignKey("roll_entry.id"), primary_key=True)


class RoundMember(Base):
    """Who shares a household's ballot, where households vote: an entry, and the voter under whom it votes."""

    __tablename__ = "round_member"
    __table_args__ = (
        ForeignKeyConstraint(["round_id", "voter_id"], ["round_voter.round_id", "round_voter.entry_id"]),
        Index("ix_round_member_voter", "round_id", "voter_id"),
        {"sqlite_with_rowid": False},
    )

    round_id: Mapped[int] = mapped_column(primary_key=True)
    entry_id: Mapped[int] = mapped_column(ForeignKey("roll_entry.id"), primary_key=True)
    voter_id: Mapped[int]


class RoundEnrolment(Base):
    """A part of the roll as frozen, in one row until each of it has their own."""

    __tablename__ = "round_enrolment"

    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"), primary_key=True)
    part: Mapped[int] = mapped_column(primary_key=True)
    entries: Mapped[str]
    """Space separated: an entry's key; of one in a household that votes, ``entry:voter``."""


class RollMark(Base):
    """That a voter voted, and by which channel: never what, never with the ballot (invariants 4, 6)."""

    __tablename__ = "roll_mark"
    __table_args__ = (
        ForeignKeyConstraint(["round_id", "entry_id"], ["round_voter.round_id", "round_voter.entry_id"]),
        CheckConstraint("channel IN ('web','paper','booth','letter_code')", name="channel"),
        {"sqlite_with_rowid": False},
    )

    round_id: Mapped[int] = mapped_column(primary_key=True)
    entry_id: Mapped[int] = mapped_column(primary_key=True)
    channel: Mapped[str]
    salt: Mapped[bytes]


class SealedBallot(Base):
    """A ballot nobody can read before closing. One per voter; casting again replaces it; gone when opened."""

    __tablename__ = "sealed_ballot"
    __table_args__ = (
        ForeignKeyConstraint(["round_id", "entry_id"], ["roll_mark.round_id", "roll_mark.entry_id"]),
        {"sqlite_with_rowid": False},
    )

    round_id: Mapped[int] = mapped_column(primary_key=True)
    entry_id: Mapped[int] = mapped_column(primary_key=True)
    sealed: Mapped[bytes]
    salt: Mapped[bytes]


class CastVoteRecord(Base):
    """A ballot's content after opening, under a random id: nothing here leads to a voter."""

    __tablename__ = "cast_vote_record"
    __table_args__ = {"sqlite_with_rowid": False}

    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"), primary_key=True)
    id: Mapped[str] = mapped_column(primary_key=True)
    content: Mapped[str]
    """Canonical JSON, see `record_content`."""


class Tally(Base):
    """What counting found for one project (计票)."""

    __tablename__ = "tally"

    project_id: Mapped[int] = mapped_column(ForeignKey("round_project.id"), primary_key=True)
    votes: Mapped[int]
    score: Mapped[str]
    """Exact."""


class Allocation(Base):
    """Whether the rule funds a project, and why (资金分配)."""

    __tablename__ = "allocation"

    project_id: Mapped[int] = mapped_column(ForeignKey("round_project.id"), primary_key=True)
    place: Mapped[int]
    """In the order in which the rule looked at them, from 1."""
    funded: Mapped[bool]
    explanation: Mapped[str]
    """JSON of the count's explanation; empty where the council resolved."""


class VoidRequest(Base):
    """Somebody moves that a round be voided on a procedural ground; the council votes on it."""

    __tablename__ = "void_request"
    __table_args__ = (Index("ix_void_request_round_id", "round_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"))
    ground: Mapped[str]
    reason: Mapped[str]
    by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """None: moved by the program, because nothing else is left for the round."""
    at: Mapped[datetime]
    consented_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The district officer, for a second void in a cycle."""
    consented_at: Mapped[datetime | None]
    carried: Mapped[bool | None]
    decided_at: Mapped[datetime | None]


limit_column_statistics(RoundVoter.round_id, RoundMember.round_id)
limit_column_statistics(RollMark.round_id, SealedBallot.round_id, CastVoteRecord.round_id)

enforce_transitions("round", MACHINE)
for table in ("round", "round_project", "round_voter", "round_member", "roll_mark", "void_request"):
    never_deleted(table)
for table in ("cast_vote_record", "tally", "allocation"):
    append_only(table)
add_check_trigger("round_project_fixed", "round_project", when="UPDATE", sqlite_if="1=1", postgres_if="TRUE")
add_check_trigger("round_voter_fixed", "round_voter", when="UPDATE", sqlite_if="1=1", postgres_if="TRUE")
add_check_trigger("round_member_fixed", "round_member", when="UPDATE", sqlite_if="1=1", postgres_if="TRUE")

_STATE = "(SELECT state FROM round WHERE id = {row}.round_id)"
_OF_NEW, _OF_OLD = _STATE.format(row="NEW"), _STATE.format(row="OLD")
# What is frozen stays: list, roll, money, rule, key. Only the closing minute may be later, once.
_TERMS = " OR ".join(
    f"NEW.{name} <> OLD.{name}"
    for name in (
        "form most points overshoot add_step tie_rule number_source unit channels min_turnout records_from "
        "extension_days entering_days receipts keepers"
    ).split()
)
add_check_trigger("round_terms_frozen", "round", when="UPDATE", sqlite_if=_TERMS)
add_check_trigger(
    "round_frozen",
    "round",
    when="UPDATE",
    sqlite_if=(
        "NEW.frozen_hash <> OLD.frozen_hash OR NEW.frozen_json <> OLD.frozen_json OR NEW.budget <> OLD.budget "
        "OR NEW.rule <> OLD.rule OR NEW.roll_size <> OLD.roll_size OR NEW.opens_at <> OLD.opens_at "
        "OR NEW.closes_at < OLD.closes_at OR NEW.public_key <> OLD.public_key "
        "OR (NEW.closes_at <> OLD.closes_at AND (OLD.extended_from IS NOT NULL OR OLD.state <> 'open'))"
    ),
)
add_check_trigger("round_project_frozen", "round_project", when="INSERT", sqlite_if=f"{_OF_NEW} <> 'frozen'")
add_check_trigger("round_voter_frozen", "round_voter", when="INSERT", sqlite_if=f"{_OF_NEW} <> 'frozen'")
add_check_trigger("round_member_frozen", "round_member", when="INSERT", sqlite_if=f"{_OF_NEW} <> 'frozen'")
add_check_trigger(
    "round_enrolment_frozen", "round_enrolment", when="INSERT", sqlite_if=f"{_OF_NEW} <> 'frozen'"
)
add_check_trigger(
    "round_enrolment_fixed", "round_enrolment", when="UPDATE", sqlite_if="1=1", postgres_if="TRUE"
)
add_check_trigger(
    "round_enrolled",
    "round",
    when="UPDATE",
    columns="state",
    sqlite_if="NEW.state <> OLD.state AND EXISTS (SELECT 1 FROM round_enrolment WHERE round_id = NEW.id)",
)
# Invariant 4: nothing is cast, replaced or marked outside the time of voting.
add_check_trigger("sealed_ballot_cast", "sealed_ballot", when="INSERT", sqlite_if=f"{_OF_NEW} <> 'open'")
add_check_trigger("sealed_ballot_recast", "sealed_ballot", when="UPDATE", sqlite_if=f"{_OF_NEW} <> 'open'")
add_check_trigger("roll_mark_cast", "roll_mark", when="INSERT", sqlite_if=f"{_OF_NEW} <> 'open'")
# Paper handed in is final: the mark stays paper, and no sealed ballot stands beside it.
add_check_trigger(
    "roll_mark_fixed",
    "roll_mark",
    when="UPDATE",
    sqlite_if=f"{_OF_NEW} <> 'open' OR NEW.entry_id <> OLD.entry_id OR OLD.channel = 'paper'",
)
_CHANNEL = "(SELECT channel FROM roll_mark WHERE round_id = {row}.round_id AND entry_id = {row}.entry_id)"
_PAPER = f"{_CHANNEL} = 'paper'"
add_check_trigger("sealed_ballot_beside", "sealed_ballot", when="INSERT", sqlite_if=_PAPER.format(row="NEW"))
add_check_trigger("sealed_ballot_after", "sealed_ballot", when="UPDATE", sqlite_if=_PAPER.format(row="NEW"))
_IMPORTED = "(SELECT imported FROM round WHERE id = NEW.round_id)"
# Both roots stand in the log before anything is opened; a sealed ballot goes only then, or for handed-in paper.
_ROOTS = "(SELECT sealed_root FROM round WHERE id = {row}.round_id) IS NULL"
add_check_trigger(
    "sealed_ballot_opened",
    "sealed_ballot",
    when="DELETE",
    sqlite_if=f"{_ROOTS.format(row='OLD')} AND {_CHANNEL.format(row='OLD')} <> 'paper'",
)
add_check_trigger(
    "cast_vote_record_opened",
    "cast_vote_record",
    when="INSERT",
    sqlite_if=f"{_OF_NEW} <> 'reconciled' AND NOT ({_OF_NEW} = 'frozen' AND {_IMPORTED})",
)

# Tables of the package that stand in files of their own.
from micro_projects.voting.keepers.models import KeyShare, KeySplit  # noqa: E402, F401
from micro_projects.voting.samples.models import MarkAsked, MarkSample  # noqa: E402, F401
