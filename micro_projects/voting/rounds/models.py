"""Models for rounds, their projects and frozen rolls, roll marks, cast-vote records and results."""

from datetime import datetime

from sqlalchemy import (
    CheckConstraint,
    ForeignKey,
    ForeignKeyConstraint,
    Index,
    UniqueConstraint,
    exists,
    false,
    func,
    select,
    sql,
)
from sqlalchemy.orm import Mapped, column_property, declared_attr, mapped_column

from micro_projects.community.audit_trail.models import HasState, IsSubject
from micro_projects.db.indexes import index_where, limit_column_statistics
from micro_projects.db.text_copies import declare_copy
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.db.user_text import CopiedJson, CopiedText
from micro_projects.deliberation.council.sessions.models import AGENDA_TEXTS, AgendaItem
from micro_projects.disclosure.corrections.models import Correction, corrects_price
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal.models import select_corrected_title
from micro_projects.voting.codes import models as code_models  # noqa: F401
from micro_projects.voting.exclusive_groups import models as exclusive_group_models  # noqa: F401
from micro_projects.voting.paper import models as paper_models  # noqa: F401
from micro_projects.voting.reconciliation import models as reconciliation_models  # noqa: F401
from micro_projects.voting.rounds.rules import MACHINE

_ITEM = sql.table("agenda_item", *map(sql.column, ("id", "subject_id", "purpose")))
_MOTION = sql.table("motion", *map(sql.column, ("id", "item_id", "kind", "state")))


class Round(IsSubject, HasState, Base):
    """A voting round (投票轮次), with a code such as ``FT-LH-2026-R1``. Its frozen terms never change."""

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
    """Whether it was imported from a published file, and so has no proposals, roll or notice here."""
    title: Mapped[str]
    """An imported round's title; other rounds are named by number."""
    currency: Mapped[str]
    form: Mapped[str]
    """``approval``, ``budgeted``, ``ranked`` or ``points`` (`ballot_rules.FORMS`)."""
    most: Mapped[int]
    """Maximum number of projects on an approval or ranked ballot."""
    points: Mapped[int]
    """Total points allowed on a points ballot; 0 for other forms."""
    rule: Mapped[str]
    least_floor: Mapped[int | None]
    least_share: Mapped[int | None]
    """The ``greedy_threshold`` minimum score, in basis points of the ballots; never below `least_floor`."""
    least: Mapped[str | None]
    """The exact score threshold used in the count."""
    overshoot: Mapped[int]
    """How far the last funded project may exceed the budget, in basis points of it; paid from the urgent reserve."""
    add_step: Mapped[Money]
    """The ``mes_add1`` increment of the per-voter budget."""
    tie_rule: Mapped[str]
    number_source: Mapped[str]
    """The public random number, named at freezing, that a tie-breaking draw would use."""
    budget: Mapped[Money]
    unit: Mapped[str]
    """``resident`` or ``household``: who has one ballot."""
    channels: Mapped[str]
    """The allowed channels, space-separated, from ``web paper booth letter_code``."""
    roll_size: Mapped[int]
    min_turnout: Mapped[int]
    records_from: Mapped[int]
    extension_days: Mapped[int]
    entering_days: Mapped[int]
    """Working days after closing allowed for entering paper ballots."""
    receipts: Mapped[bool]
    """Whether voters get a receipt code with which to find their record."""
    keepers: Mapped[bool]
    """Whether the private key is split among three key trustees, two of whom can restore it."""
    opens_at: Mapped[datetime]
    closes_at: Mapped[datetime]
    extended_from: Mapped[datetime | None]
    """The original closing time, if voting was extended for low turnout."""
    simplified: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether it decides the cycle's proposals under the simplified procedure."""
    resolve_by: Mapped[str]
    """Who decides: ``residents``, or ``council`` by the cycle rules or after turnout was too low twice."""
    frozen_hash: Mapped[bytes]
    """SHA-256 of the frozen terms' canonical JSON, which identifies the round."""
    frozen_json: Mapped[str]
    public_key: Mapped[bytes | None]
    ballot_size: Mapped[int]
    """The size in bytes to which every ballot is padded before encryption."""
    mark_root: Mapped[bytes | None]
    sealed_root: Mapped[bytes | None]
    """The Merkle root of the sealed ballots; like `mark_root`, fixed at closing, before decryption."""
    ballots: Mapped[int | None]
    """The number of valid ballots, decrypted or entered from paper; None before decryption."""
    invalid: Mapped[int]
    """The number of invalid paper ballots."""
    opened_at: Mapped[datetime | None]
    key_destroyed_at: Mapped[datetime | None]
    void_ground: Mapped[str | None]
    rest_decided_by: Mapped[str | None]
    """Set if only the safe winners were adopted: whether ``residents`` or the ``council`` decide the rest."""
    has_lost_box: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Set by a restore that could not keep its ballots. It takes no more, and can only be voided."""

    def takes_ballots(self, now: datetime) -> bool:
        is_open = self.state == "open" and self.resolve_by == "residents" and not self.has_lost_box
        return is_open and now < self.closes_at

    @property
    def needs_repeat(self) -> bool:
        """Whether it ended without deciding all its proposals."""
        return self.state == "void" or self.rest_decided_by is not None

    @property
    def on_web(self) -> bool:
        return "web" in self.channels.split()

    @property
    def on_paper(self) -> bool:
        return "paper" in self.channels.split()

    @property
    def in_points(self) -> bool:
        """Whether projects are ranked by points rather than by the number of ballots naming them."""
        return self.form in ("ranked", "points")

    @property
    def without_vote(self) -> bool:
        """Whether the rules have the council decide, so no vote was ever held (unlike low turnout)."""
        return self.resolve_by == "council" and self.public_key is None

    @declared_attr
    def is_adoption_void(cls) -> Mapped[bool]:
        """Whether the council's vote to adopt the result fell, and has not been carried again."""
        votes = select(_MOTION.c.state).where(_MOTION.c.item_id == _ITEM.c.id, _ITEM.c.subject_id == cls.id)
        votes = votes.where(_MOTION.c.kind == "main", _ITEM.c.purpose.in_(("result.adopt", "motion.repeat")))
        last = votes.where(_MOTION.c.state.in_(("carried", "granted", "voided"))).order_by(
            _MOTION.c.id.desc()
        )
        last_state = last.limit(1).correlate_except(_MOTION, _ITEM).scalar_subquery()
        return column_property(func.coalesce(last_state, "") == "voided")


class RoundProject(Base):
    """One project on a round's ballot, as frozen."""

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
    code: Mapped[str] = mapped_column()
    title: Mapped[CopiedText]
    text_hash: Mapped[bytes | None]
    """Hash of the proposal text voted on; identical in D2, D3 and the approval (invariant 3)."""
    cost: Mapped[Money]
    place: Mapped[int]
    """Its position in the frozen list, from 1. Each ballot shows the projects in a random order."""
    exclusive_group: Mapped[str]
    withdrawn: Mapped[bool]
    official: Mapped[str]
    """An imported file's official flag for it: ``1`` for a winner."""
    corrected_title: Mapped[str | None] = column_property(select_corrected_title(proposal_id, code))
    has_corrected_price: Mapped[bool] = column_property(
        exists().where(corrects_price(proposal_id)).correlate_except(Correction)
    )

    @property
    def current_title(self) -> str:
        """The title to show. `title` is as it was frozen, and belongs only in what is counted or signed."""
        return self.corrected_title or self.title


declare_copy(RoundProject.title, key=RoundProject.proposal_id)
# A meeting that takes up a round names its options. The council's package cannot see rounds, so this stands here.
declare_copy(*AGENDA_TEXTS, key=AgendaItem.subject_id, source=RoundProject.round_id, is_shared=True)


class RoundVoter(Base):
    """A row of the frozen roll: an entry that has a vote in the round."""

    __tablename__ = "round_voter"
    __table_args__ = {"sqlite_with_rowid": False}

    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"), primary_key=True)
    entry_id: Mapped[int] = mapped_column(ForeignKey("roll_entry.id"), primary_key=True)


class RoundMember(Base):
    """A household member in a household round: their roll entry and the voter row under which they vote."""

    __tablename__ = "round_member"
    __table_args__ = (
        ForeignKeyConstraint(["round_id", "voter_id"], ["round_voter.round_id", "round_voter.entry_id"]),
        Index("ix_round_member_voter", "round_id", "voter_id"),
        {"sqlite_with_rowid": False},
    )

    round_id: Mapped[int] = mapped_column(primary_key=True)
    entry_id: Mapped[int] = mapped_column(ForeignKey("roll_entry.id"), primary_key=True)
    voter_id: Mapped[int]


class FrozenFlat(Base):
    """The flat, when a round was frozen, of a resident who was moved while it ran."""

    __tablename__ = "frozen_flat"

    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"), primary_key=True)
    entry_id: Mapped[int] = mapped_column(ForeignKey("roll_entry.id"), primary_key=True)
    household: Mapped[str]


class RoundEnrolment(Base):
    """A batch of the roll snapshot, stored as one row until its voter rows are written."""

    __tablename__ = "round_enrolment"

    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"), primary_key=True)
    part: Mapped[int] = mapped_column(primary_key=True)
    entries: Mapped[str]
    """Space-separated roll entry ids; ``entry:voter`` for members of a voting household."""


class RollMark(Base):
    """The record that a voter voted and by which channel, never what (invariants 4, 6)."""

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
    """Hides the mark in the published root, and recognises a resent ballot (`casting`)."""


class MissingBallot(Base):
    """A marked voter's statement that they have not voted. The vote check asks them, drawn or not."""

    __tablename__ = "missing_ballot"
    __table_args__ = (
        ForeignKeyConstraint(["round_id", "entry_id"], ["roll_mark.round_id", "roll_mark.entry_id"]),
        {"sqlite_with_rowid": False},
    )

    round_id: Mapped[int] = mapped_column(primary_key=True)
    entry_id: Mapped[int] = mapped_column(primary_key=True)


class CastVoteRecord(Base):
    """A decrypted or paper ballot's content under a random id, with no link to a voter."""

    __tablename__ = "cast_vote_record"
    __table_args__ = {"sqlite_with_rowid": False}

    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"), primary_key=True)
    id: Mapped[str] = mapped_column(primary_key=True)
    content: Mapped[str]
    """Canonical JSON, see `record_content`."""


class Tally(Base):
    """One project's votes and score (计票)."""

    __tablename__ = "tally"

    project_id: Mapped[int] = mapped_column(ForeignKey("round_project.id"), primary_key=True)
    votes: Mapped[int]
    score: Mapped[str]
    """An exact integer or fraction, as text."""


class WinnerMargin(Base):
    """The fewest false ballots that could unseat a winner. Found only if the vote check has a doubt."""

    __tablename__ = "winner_margin"

    project_id: Mapped[int] = mapped_column(ForeignKey("round_project.id"), primary_key=True)
    margin: Mapped[int]
    is_in_doubt: Mapped[bool]


class Allocation(Base):
    """Whether the count funds a project, and why (资金分配)."""

    __tablename__ = "allocation"

    project_id: Mapped[int] = mapped_column(ForeignKey("round_project.id"), primary_key=True)
    place: Mapped[int]
    """Its position in the order in which the rule considered projects, from 1."""
    funded: Mapped[bool]
    explanation: Mapped[CopiedJson]
    """The count's explanation as JSON; empty if the council decided."""
    reduced_to: Mapped[Money | None] = mapped_column(default=None)
    """The amount that the council voted for, if it is less than the project's cost."""
    is_in_doubt: Mapped[bool] = column_property(
        exists()
        .where(WinnerMargin.project_id == project_id, WinnerMargin.is_in_doubt)
        .correlate_except(WinnerMargin)
    )
    """Whether the vote check bars the adoption of this winner."""


declare_copy(Allocation.explanation, key=Allocation.project_id)


FINAL_COST = func.coalesce(
    select(Allocation.reduced_to)
    .where(Allocation.project_id == RoundProject.id)
    .correlate_except(Allocation)
    .scalar_subquery(),
    RoundProject.cost,
)
"""SQL for a `RoundProject`'s cost after any reduction."""


class VoidRequest(Base):
    """A motion to void a round on a procedural ground, decided by the council."""

    __tablename__ = "void_request"
    __table_args__ = (Index("ix_void_request_round_id", "round_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"))
    ground: Mapped[str]
    reason: Mapped[str]
    by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """None if the system filed it because voiding is the only option left."""
    at: Mapped[datetime]
    consented_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The district officer who consented to a cycle's second void."""
    consented_at: Mapped[datetime | None]
    carried: Mapped[bool | None]
    decided_at: Mapped[datetime | None]


limit_column_statistics(RoundVoter.round_id, RoundMember.round_id)
limit_column_statistics(RollMark.round_id, CastVoteRecord.round_id)

enforce_transitions("round", MACHINE)
for table in ("round", "round_project", "round_voter", "round_member", "roll_mark", "void_request"):
    never_deleted(table)
for table in ("cast_vote_record", "tally", "allocation", "missing_ballot", "winner_margin"):
    append_only(table)
add_check_trigger("round_project_fixed", "round_project", when="UPDATE", sqlite_if="1=1", postgres_if="TRUE")
add_check_trigger("round_voter_fixed", "round_voter", when="UPDATE", sqlite_if="1=1", postgres_if="TRUE")
add_check_trigger("round_member_fixed", "round_member", when="UPDATE", sqlite_if="1=1", postgres_if="TRUE")

_ROUND_STATE = "(SELECT state FROM round WHERE id = {row}.round_id)"
_OF_NEW = _ROUND_STATE.format(row="NEW")
# The frozen terms (projects, roll, budget, rule, key) cannot change. Only the closing time may move later.
_TERMS_CHANGED = " OR ".join(
    f"NEW.{name} <> OLD.{name}"
    for name in (
        "form most points overshoot add_step tie_rule number_source unit channels min_turnout records_from "
        "extension_days entering_days receipts keepers"
    ).split()
)
add_check_trigger("round_terms_frozen", "round", when="UPDATE", sqlite_if=_TERMS_CHANGED)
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
# Invariant 4: nothing is cast outside the voting period, and the first ballot is final.
add_check_trigger("roll_mark_cast", "roll_mark", when="INSERT", sqlite_if=f"{_OF_NEW} <> 'open'")
add_check_trigger("roll_mark_fixed", "roll_mark", when="UPDATE", sqlite_if="1=1", postgres_if="TRUE")
add_check_trigger("missing_ballot_open", "missing_ballot", when="INSERT", sqlite_if=f"{_OF_NEW} <> 'open'")
_IS_SHUT = "(SELECT state FROM round WHERE id = NEW.subject_id) <> 'open'"
add_check_trigger("ballot_box_started", "ballot_box", when="INSERT", sqlite_if=_IS_SHUT)
add_check_trigger("ballot_box_filled", "ballot_box", when="UPDATE", sqlite_if=_IS_SHUT)
add_check_trigger(
    "ballot_box_opened",
    "ballot_box",
    when="DELETE",
    sqlite_if="EXISTS (SELECT 1 FROM round WHERE id = OLD.subject_id AND sealed_root IS NULL)",
)
_IMPORTED = "(SELECT imported FROM round WHERE id = NEW.round_id)"
add_check_trigger(
    "cast_vote_record_opened",
    "cast_vote_record",
    when="INSERT",
    sqlite_if=f"{_OF_NEW} <> 'reconciled' AND NOT ({_OF_NEW} = 'frozen' AND {_IMPORTED})",
)

# The package's models that are defined in other files.
from micro_projects.voting.samples.models import MarkAsked, MarkSample  # noqa: E402, F401
from micro_projects.voting.trustees.models import KeyShare, KeySplit  # noqa: E402, F401
