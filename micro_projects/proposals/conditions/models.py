"""Models for ballot conditions (P10): risk assessments, consents and maintenance commitments.

Legality opinions belong to the deliberation package. Each record is tied to one text version, and the newest of
each kind counts.
"""

from datetime import date, datetime
from typing import Any

from sqlalchemy import CheckConstraint, ColumnElement, ForeignKey, Index
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.disclosure.corrections.models import build_fixed_sql, correct_only
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money
from micro_projects.proposals.conditions.rules import HIGH


class RiskAssessment(Base):
    """A public risk assessment (风险评估). Its level is computed from its aspects, not stored."""

    __tablename__ = "risk_assessment"
    __table_args__ = (Index("ix_risk_assessment_proposal_id_version", "proposal_id", "version"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"))
    version: Mapped[int]
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    assessed_on: Mapped[date | None] = mapped_column(default=None)
    """The day of the assessment, if it was entered later."""
    who: Mapped[str]
    """The public name of the assessing organisation."""
    confirms_id: Mapped[int | None] = mapped_column(ForeignKey("risk_assessment.id"))
    """The earlier assessment that this one confirms, after a hearing or for a new text."""
    hearing: Mapped[str]
    """The code of the hearing that preceded it; empty if none."""


def _redact_risk_column(text: Any, assessment_id: Any) -> ColumnElement[str]:
    """Return the redacted form of a risk assessment's column.

    Redactions apply across the proposal's assessments, since confirmations copy text.
    """
    proposal_id = redacted_columns.select_by_id(RiskAssessment.proposal_id, assessment_id)
    return redacted_columns.redact_column(text, "proposal", proposal_id, "risk.assessed", "said")


class RiskAspect(Base):
    """One aspect of a risk assessment: who is affected, the harm, its likelihood and severity, and the mitigation."""

    __tablename__ = "risk_aspect"
    __table_args__ = (
        CheckConstraint("aspect IN ('safety','noise','access','rights','cost','other')", name="aspect"),
        CheckConstraint(
            "(likelihood = 0 AND severity = 0) OR (likelihood BETWEEN 1 AND 3 AND severity BETWEEN 1 AND 3 "
            "AND affected <> '' AND harm <> '' AND measure <> '')",
            name="complete",
        ),
    )

    assessment_id: Mapped[int] = mapped_column(ForeignKey("risk_assessment.id"), primary_key=True)
    aspect: Mapped[str] = mapped_column(primary_key=True)
    likelihood: Mapped[int]
    """1 to 3; 0: does not apply."""
    severity: Mapped[int]
    affected: Mapped[str] = mapped_column()
    harm: Mapped[str] = mapped_column()
    measure: Mapped[str] = mapped_column()
    affected_told: Mapped[str] = column_property(_redact_risk_column(affected, assessment_id))
    harm_told: Mapped[str] = column_property(_redact_risk_column(harm, assessment_id))
    measure_told: Mapped[str] = column_property(_redact_risk_column(measure, assessment_id))


class WrittenPromise(Base):
    """A site owner's written consent, or a maintainer's commitment with its yearly cost."""

    __tablename__ = "written_promise"
    __table_args__ = (
        Index("ix_written_promise_proposal_id_kind", "proposal_id", "kind"),
        CheckConstraint("party IN ('committee','manager','public','other','none')", name="party"),
        CheckConstraint(
            "(kind = 'consent' AND site <> '' AND yearly_cost IS NULL AND starts_on IS NULL) OR "
            "(kind = 'maintainer' AND party = 'none' AND conditions <> '') OR "
            "(kind = 'maintainer' AND party <> 'none' AND yearly_cost IS NOT NULL AND yearly_cost >= 0 "
            "AND starts_on IS NOT NULL)",
            name="kind",
        ),
        CheckConstraint("(withdrawn_at IS NULL) = (withdrawn_by IS NULL)", name="withdrawn"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"))
    version: Mapped[int]
    kind: Mapped[str]
    """``consent``, ``maintainer``."""
    party: Mapped[str]
    who: Mapped[str] = mapped_column()
    """The owner or the maintainer, as named in public."""
    site: Mapped[str]
    """For a consent: the site concerned."""
    conditions: Mapped[str] = mapped_column()
    """Conditions set by the signer."""
    yearly_cost: Mapped[Money | None]
    """For a maintainer: the yearly maintenance cost."""
    starts_on: Mapped[date | None]
    """When maintenance starts."""
    signed_by: Mapped[str]
    """The signer's name; not public."""
    signed_on: Mapped[date | None]
    file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    """The signed document; not public. None only if the condition does not apply."""
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime] = mapped_column()
    withdrawn_at: Mapped[datetime | None] = mapped_column()
    withdrawn_on: Mapped[date | None] = mapped_column(default=None)
    """The day on which its signer took it back."""
    withdrawn_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    withdrawn_reason: Mapped[str] = mapped_column()
    who_told: Mapped[str] = column_property(
        redacted_columns.redact_column(who, "proposal", proposal_id, "proposal.condition", "person", at=at)
    )
    conditions_told: Mapped[str] = column_property(
        redacted_columns.redact_column(
            conditions, "proposal", proposal_id, "proposal.condition", "said", at=at
        )
    )
    withdrawn_reason_told: Mapped[str] = column_property(
        redacted_columns.redact_column(
            withdrawn_reason, "proposal", proposal_id, "proposal.condition", "said", at=withdrawn_at
        )
    )


correct_only("risk_assessment", {"risk": "OLD.id"}, "who", "assessed_on")
correct_only("risk_aspect", {"risk": "OLD.assessment_id"}, "affected harm measure", "likelihood severity")
never_deleted("written_promise")
_CAN_RECORD = "p.state IN ('screened_in','deliberating','deferred','advanced')"
for table in ("risk_assessment", "written_promise"):
    add_check_trigger(
        f"{table}_on_version",
        table,
        when="INSERT",
        sqlite_if=(
            "NOT EXISTS (SELECT 1 FROM proposal p WHERE p.id = NEW.proposal_id AND p.version = NEW.version "  # noqa: S608 # nosec B608 - ours
            f"AND {_CAN_RECORD})"
        ),
    )
add_check_trigger(
    "written_promise_signed",
    "written_promise",
    when="INSERT",
    sqlite_if="NEW.party <> 'none' AND (NEW.file_id IS NULL OR NEW.signed_by = '' OR NEW.signed_on IS NULL)",
)
_FIXED = ("id", "proposal_id", "version", "kind", "party", "who", "site", "conditions", "signed_by", "by_id")
add_check_trigger(
    "written_promise_fixed",
    "written_promise",
    when="UPDATE",
    sqlite_if=(
        build_fixed_sql(  # noqa: S608 # nosec B608 - ours
            "written_promise",
            {"promise": "OLD.id"},
            "who site conditions",
            "party yearly_cost starts_on signed_on",
        )
        + " AND ("
        + " OR ".join(f"NEW.{column} <> OLD.{column}" for column in _FIXED)  # nosec B608 - names of ours
        + " OR COALESCE(NEW.file_id, 0) <> COALESCE(OLD.file_id, 0) "  # noqa: S608 # nosec B608 - ours
        "OR COALESCE(NEW.yearly_cost, -1) <> COALESCE(OLD.yearly_cost, -1) OR OLD.withdrawn_at IS NOT NULL "
        "OR NOT EXISTS (SELECT 1 FROM proposal p WHERE p.id = NEW.proposal_id "
        f"AND {_CAN_RECORD}))"
    ),
)

_ASSESSED = (
    "EXISTS (SELECT 1 FROM risk_assessment r WHERE r.version = NEW.version AND r.id = "  # noqa: S608 # nosec B608 - ours
    "(SELECT MAX(n.id) FROM risk_assessment n WHERE n.proposal_id = NEW.id) "
    "AND (SELECT COUNT(*) FROM risk_aspect c WHERE c.assessment_id = r.id) = 6 "
    "AND (r.hearing <> '' OR NOT EXISTS (SELECT 1 FROM risk_assessment h "
    "JOIN risk_aspect a ON a.assessment_id = h.id WHERE h.proposal_id = NEW.id AND h.version = NEW.version "
    f"AND a.likelihood * a.severity >= {HIGH})))"
)
_LAWFUL = (
    "EXISTS (SELECT 1 FROM opinion o WHERE o.version = NEW.version AND o.favourable AND o.id = "
    "(SELECT MAX(n.id) FROM opinion n WHERE n.proposal_id = NEW.id AND n.kind = 'legality'))"
)


def _build_promise_condition(kind: str) -> str:
    """The trigger SQL is true if the newest promise of `kind` is unrevoked and for the current text."""
    return (
        "EXISTS (SELECT 1 FROM written_promise w WHERE w.version = NEW.version AND w.withdrawn_at IS NULL "  # noqa: S608 # nosec B608 - ours
        f"AND w.id = (SELECT MAX(n.id) FROM written_promise n WHERE n.proposal_id = NEW.id AND n.kind = '{kind}'))"
    )


# Enforce the conditions of P10 and P14 in the database too.
add_check_trigger(
    "proposal_conditions_met",
    "proposal",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "OLD.state = 'advanced' AND NEW.state = 'on_ballot' AND NOT "
        f"({_ASSESSED} AND {_LAWFUL} AND {_build_promise_condition('consent')} "
        f"AND {_build_promise_condition('maintainer')})"
    ),
)
add_check_trigger(
    "proposal_risk_assessed",
    "proposal",
    when="UPDATE",
    columns="state",
    sqlite_if=f"OLD.state <> 'approved' AND NEW.state = 'approved' AND NOT {_ASSESSED}",
)
