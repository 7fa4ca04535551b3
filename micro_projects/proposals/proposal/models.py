"""Models for proposals and their versions, seconds, screening, appeal and decision."""

from datetime import date, datetime

from sqlalchemy import (
    CheckConstraint,
    ForeignKey,
    Index,
    ScalarSelect,
    SQLColumnExpression,
    UniqueConstraint,
    exists,
    false,
    func,
    select,
    sql,
)
from sqlalchemy.ext.hybrid import hybrid_property
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.community.audit_trail.models import HasState, IsSubject, SubjectRow
from micro_projects.db.indexes import index_not_null, index_where
from micro_projects.db.text_copies import Attribute, ReadInCouncil, Titled, declare_copy, declare_part
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.db.user_text import UserText
from micro_projects.disclosure.corrections.models import Correction, build_fixed_sql, correct_only
from micro_projects.disclosure.log.models import build_not_released_sql
from micro_projects.disclosure.masks.rules import HIDDEN
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.extensions import Base
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal.machine import MACHINE
from micro_projects.proposals.proposal.text_fields import Text
from micro_projects.web import sole_community
from micro_projects.web.formatting import ZONE

NOTICES = ("notice.D1", "notice.D2", "notice.D3", "notice.E8")
"""Log entry kinds that contain proposal text."""
_OPINION = sql.table("opinion", *map(sql.column, ("proposal_id", "kind", "at", "explanation")))
"""By name, since its model belongs to a higher package."""


class Proposal(IsSubject, HasState, Titled, Base):
    """A proposal (提案). Its text is stored in `ProposalVersion`; the newest version is current."""

    __tablename__ = "proposal"
    __table_args__ = (
        index_not_null("ix_proposal_carried_from_id", "carried_from_id"),
        Index("ix_proposal_state_id", "state", "id"),
        index_not_null("ix_proposal_merged_into_id", "merged_into_id"),
        index_not_null("ix_proposal_entered_by", "entered_by"),
        index_not_null("ix_proposal_pool_number", "pool_number"),
        index_where("ix_proposal_review_pending", "prior_review = 'pending'", "state", "prior_review"),
    )
    KIND = "proposal"

    author_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    entered_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The worker who entered it for the author (代办)."""
    number: Mapped[int | None]
    """The sequence number within its cycle; None for a draft."""
    version: Mapped[int]
    """The number of the version in force; 0 while a draft."""
    title: Mapped[UserText]
    """That version's title, so that a list needs no join."""
    kind: Mapped[str]
    """``service``, ``goods``, ``works``."""
    estimate: Mapped[Money]
    seconds: Mapped[int]
    """The number of seconds; ``doctor`` checks it against the `second` table."""
    simplified: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether it follows the simplified procedure; decided at screening."""
    screened_price: Mapped[Money | None] = mapped_column(default=None)
    """The price by which screening chose the procedure; None for older proposals."""
    submitted_at: Mapped[datetime | None]
    handed_in_on: Mapped[date | None] = mapped_column(default=None)
    """The day on which a worker received it, if they entered it later."""
    withdrawn_on: Mapped[date | None] = mapped_column(default=None)
    """Likewise, when the author told a worker to withdraw it. It is only shown."""
    organisation: Mapped[UserText]
    """The organisation that proposes a service, if one does."""
    survey_answers: Mapped[int | None]
    """The number of responses to the organisation's needs survey."""
    similar_shown_at: Mapped[datetime | None]
    """When the author was shown similar proposals (P2)."""
    merged_into_id: Mapped[int | None] = mapped_column(ForeignKey("proposal.id"))
    carried_from_id: Mapped[int | None] = mapped_column(ForeignKey("proposal.id"))
    """The deferred proposal of the cycle before that this one continues."""
    copied_from_id: Mapped[int | None] = mapped_column(ForeignKey("subject.id"))
    """The past project it was copied from, or the service request it was made from."""
    pool_number: Mapped[int | None]
    """Its number in the community's project pool, if it ever waited there. `number` is None while it waits."""
    by_committee: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether the residents' committee made it in its own name. `author_id` is then the member who wrote it."""
    prior_review: Mapped[str] = mapped_column(default="", server_default="")
    """``pending``, ``forwarded`` or ``returned``; empty before screening, and where the rules ask for none."""

    @hybrid_property
    def is_public(self) -> bool:
        """Whether it was ever submitted, to a batch or to the project pool."""
        return self.version > 0

    def is_accepted_estimate(self, price: Money | None) -> bool:
        """Return whether `price` is just the estimate, which simplified screening accepted."""
        return self.simplified and price == self.screened_price == self.estimate

    @property
    def received_on(self) -> date | None:
        """The real day of submission; None for a draft."""
        return self.handed_in_on or (self.submitted_at and self.submitted_at.astimezone(ZONE).date())

    @property
    def labelled_title(self) -> str:
        """The title for ballots and motions, which name no author and so must mark the committee's proposals."""
        office = "工作人员" if sole_community.get().standalone else "居委会"  # zh only
        return f"{self.title}（{office}提案）" if self.by_committee else self.title  # zh only

    @classmethod
    def get_family_keys(cls) -> tuple[Attribute, Attribute]:
        return cls.id, cls.carried_from_id


# A placeholder in a proposal or its versions is hashed, or stands for something else.
declare_copy(Proposal.title, key=Proposal.id, is_refilled=False)


class HasText:
    """Mixin that adds a column for each field of a proposal's `Text`."""

    title: Mapped[UserText]
    problem: Mapped[UserText]
    """What is wrong, for whom, since when."""
    wish: Mapped[UserText]
    """What should be done."""
    location: Mapped[UserText]
    beneficiaries: Mapped[UserText]
    kind: Mapped[str]
    estimate: Mapped[Money]

    @property
    def words(self) -> Text:
        return Text.of(self)


class ProposalVersion(HasText, Base):
    """An immutable version (版本) of a proposal's text."""

    __tablename__ = "proposal_version"
    __table_args__ = (CheckConstraint("estimate >= 0", name="estimate"),)

    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"), primary_key=True)
    number: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    text_hash: Mapped[bytes]
    """SHA-256 of the canonical JSON of `words`: what is voted on (invariant 3)."""
    made_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    made_at: Mapped[datetime]
    any_withheld: Mapped[bool] = column_property(
        redacted_columns.any_withheld(
            redacted_columns.select_by_id(SubjectRow.place_id, proposal_id), NOTICES
        )
    )
    is_corrected: Mapped[bool | None] = column_property(
        redacted_columns.select_by_id(SubjectRow.is_corrected, proposal_id)
    )


declare_part(ProposalVersion.proposal_id)
declare_copy(ProposalVersion.title, key=ProposalVersion.proposal_id, is_refilled=False)


class ProposalDraft(HasText, Base):
    """The editable text of a draft; deleted on submission."""

    __tablename__ = "proposal_draft"

    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"), primary_key=True)
    saved_at: Mapped[datetime]


class DisclosedText(Base):
    """Which version of a proposal a notice of the three disclosures showed (invariant 3)."""

    __tablename__ = "disclosed_text"
    __table_args__ = (Index("ix_disclosed_text_proposal_id_kind", "proposal_id", "kind"),)

    notice_id: Mapped[int] = mapped_column(ForeignKey("notice.id"), primary_key=True)
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"), primary_key=True)
    kind: Mapped[str]
    """``D1``, ``D2``, ``D3``."""
    version: Mapped[int]
    text_hash: Mapped[bytes]


class Rerun(Base):
    """A demand for a new text version, created when an objection of substance is upheld."""

    __tablename__ = "rerun"
    __table_args__ = (
        Index("ix_rerun_proposal_id", "proposal_id"),
        index_where("ix_rerun_open", "settled_at IS NULL", "settled_at"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"))
    notice_id: Mapped[int] = mapped_column(ForeignKey("notice.id"))
    kind: Mapped[str]
    """The kind of the notice objected to."""
    version: Mapped[int]
    """The version found wrong; any later one meets the demand."""
    at: Mapped[datetime]
    settled_at: Mapped[datetime | None]


class Second(Base):
    """One resident's support (附议) that admits a proposal to screening."""

    __tablename__ = "second"
    __table_args__ = (UniqueConstraint("proposal_id", "entry_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"))
    entry_id: Mapped[int] = mapped_column(ForeignKey("roll_entry.id"))
    at: Mapped[datetime]
    by_staff: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether a worker entered it in the resident's name."""
    disowned_at: Mapped[datetime | None]
    """When the resident withdrew it or, if `by_staff`, said that it was not theirs; it then no longer counts."""

    def predates(self, version: ProposalVersion) -> bool:
        return version.number > 1 and self.at <= version.made_at


class Screening(Base):
    """The check of form and the negative list (初审), prepared by a worker, decided by an officer (P4)."""

    __tablename__ = "screening"

    id: Mapped[int] = mapped_column(primary_key=True)
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"), unique=True)
    prepared_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    prepared_ground: Mapped[str | None]
    prepared_note: Mapped[str | None]
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    decided_at: Mapped[datetime | None] = mapped_column()
    decided_on: Mapped[date | None] = mapped_column(default=None)
    """The day of the decision, if it was entered later."""
    passed: Mapped[bool | None]
    ground: Mapped[str | None]
    """A code of the negative list, when not passed."""
    reason: Mapped[str | None] = mapped_column()
    reason_told: Mapped[str | None] = column_property(
        func.coalesce(
            select(func.min(_OPINION.c.explanation))
            .where(_OPINION.c.proposal_id == proposal_id, _OPINION.c.at == decided_at)
            .where(_OPINION.c.kind == "feasibility", _OPINION.c.explanation == HIDDEN)
            .correlate_except(_OPINION)
            .scalar_subquery(),
            reason,
        )
    )
    """The simplified procedure also files the reason as the feasibility opinion, and it is hidden with that."""


class ScreeningAppeal(ReadInCouncil, Base):
    """The one appeal of a screened-out author to the council (P4)."""

    __tablename__ = "screening_appeal"
    __table_args__ = (index_where("ix_screening_appeal_open", "decided_at IS NULL", "decided_at"),)

    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"), primary_key=True)
    text: Mapped[UserText]
    at: Mapped[datetime]
    readmitted: Mapped[bool | None]
    decided_at: Mapped[datetime | None]


class Decision(Base):
    """The sub-district's or district's approval or refusal of a selected proposal (P14)."""

    __tablename__ = "decision"

    id: Mapped[int] = mapped_column(primary_key=True)
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"), index=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime] = mapped_column()
    approved: Mapped[bool]
    meeting_number: Mapped[str]
    meeting_on: Mapped[date]
    """The real day of the decision: that of the meeting, if there was one."""
    file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    """The attached decision."""
    ground: Mapped[str | None]
    """A legal ground's code, when refused."""
    reason: Mapped[str] = mapped_column()
    reason_told: Mapped[str] = column_property(
        redacted_columns.redact_column(reason, "proposal", proposal_id, "proposal.", "facts", at=at)
    )

    @property
    def decided_at(self) -> datetime:
        """When it counts as taken: on entry or, if that was on a later day, from the start of its real day."""
        return (
            self.at if self.meeting_on >= self.at.astimezone(ZONE).date() else midnight(self.meeting_on, ZONE)
        )


enforce_transitions("proposal", MACHINE)
for table in ("proposal", "second", "screening", "screening_appeal"):
    never_deleted(table)
for table in ("disclosed_text", "proposal_version"):
    append_only(table)
never_deleted("rerun")
add_check_trigger(
    "subject_code_fixed",
    "subject",
    when="UPDATE",
    columns="code",
    sqlite_if="NEW.code <> OLD.code AND NOT (OLD.kind = 'proposal' AND (substr(OLD.code, 1, 6) = 'draft-' "
    "OR EXISTS (SELECT 1 FROM proposal p WHERE p.id = OLD.id AND p.state = 'pooled')))",
)
add_check_trigger(
    "second_not_author",
    "second",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM roll_entry e JOIN proposal p ON p.author_id = e.person_id "
        "WHERE e.id = NEW.entry_id AND p.id = NEW.proposal_id)"
    ),
)
add_check_trigger(
    "screening_decided_once",
    "screening",
    when="UPDATE",
    sqlite_if="OLD.decided_at IS NOT NULL AND "
    + build_fixed_sql("screening", {"screening": "OLD.proposal_id"}, "reason", "decided_on"),
)
add_check_trigger(
    "screening_appeal_decided_once",
    "screening_appeal",
    when="UPDATE",
    sqlite_if="OLD.decided_at IS NOT NULL OR NEW.text <> OLD.text",
)
correct_only("decision", {"decision": "OLD.id"}, "meeting_number reason", "meeting_on")

# Invariant 2: no step before the current D1, D2 or D3 notice has released the proposal. A proposal advanced
# or selected again needs a new notice.
for source, target, kind, since in (
    ("screened_in", "deliberating", "D1", ""),
    ("advanced", "on_ballot", "D2", "OLD.state_since"),
    ("selected", "approved", "D3", "OLD.state_since"),
    ("selected", "refused", "D3", "OLD.state_since"),
):
    add_check_trigger(
        f"proposal_{kind.lower()}_{target}",
        "proposal",
        when="UPDATE",
        columns="state",
        sqlite_if=f"OLD.state = '{source}' AND NEW.state = '{target}' AND "
        + build_not_released_sql(kind, since=since),
    )

_SHOWN = (
    "(SELECT d.text_hash FROM disclosed_text d WHERE d.proposal_id = NEW.id AND d.kind = '{kind}' "
    "ORDER BY d.notice_id DESC LIMIT 1)"
)
_RESOLVED = (
    "EXISTS (SELECT 1 FROM proposal_version v WHERE v.proposal_id = NEW.id AND v.number = NEW.version "
    "AND v.text_hash = {D2} AND v.text_hash = {D3})"
)
# Invariant 3: only the text shown in the current D2 and D3 notices can be approved.
add_check_trigger(
    "proposal_text_resolved",
    "proposal",
    when="UPDATE",
    columns="state",
    sqlite_if="NEW.state = 'approved' AND OLD.state <> 'approved' AND NOT "
    + _RESOLVED.format(D2=_SHOWN.format(kind="D2"), D3=_SHOWN.format(kind="D3")),
)

# Import the package's other model modules so that their tables are registered.
from micro_projects.proposals.conditions.models import RiskAspect, RiskAssessment, WrittenPromise  # noqa: E402, F401
from micro_projects.proposals.locations.models import ProposalPoint  # noqa: E402, F401
from micro_projects.proposals.similar.models import SimilarTerm  # noqa: E402, F401


def select_corrected_title(
    proposal_id: SQLColumnExpression[int | None], code: SQLColumnExpression[str]
) -> ScalarSelect[str]:
    """Select a proposal's title if it was corrected, for the lists that froze the old one."""
    is_corrected = exists().where(Correction.code == code, Correction.kind == "title", Correction.accepted)
    query = select(Proposal.__table__.c.title).where(
        Proposal.__table__.c.id == proposal_id, is_corrected.correlate_except(Correction)
    )
    return query.correlate_except(Proposal.__table__).scalar_subquery()
