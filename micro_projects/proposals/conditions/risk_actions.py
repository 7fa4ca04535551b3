"""Actions for assessing a proposal's risk and confirming an assessment (风险评估前置)."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.kernel.text import clean_line, clean_paragraphs
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.conditions import rules as condition_rules
from micro_projects.proposals.conditions.activities import waive_maintenance
from micro_projects.proposals.conditions.models import RiskAspect, RiskAssessment
from micro_projects.proposals.conditions.queries import AssessmentDetails
from micro_projects.proposals.conditions.rules import Aspect
from micro_projects.proposals.proposal import queries, rules
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.real_days import check_earlier_day
from micro_projects.proposals.proposal.transitions import require_no_interest
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

LONGEST = 400
SENTENCES = {
    "low": N_("风险评估：提案%(code)s《%(title)s》第%(version)d版为低风险，各方面和防范办法附后。"),
    "medium": N_("风险评估：提案%(code)s《%(title)s》第%(version)d版为中风险，各方面和防范办法附后。"),
    "high": N_("风险评估：提案%(code)s《%(title)s》第%(version)d版为高风险，各方面和防范办法附后。"),
}
HEARING = N_(
    "风险评估：提案%(code)s《%(title)s》第%(version)d版为高风险；要先就它开听证会并公开反馈，才能列入投票。"
)


def assess_risk(
    by: Actor, proposal: Proposal, who: str, aspects: Iterable[Aspect], now: datetime, day: date | None = None
) -> RiskAssessment:
    """Store and publish a risk assessment of the proposal's current version, made on `day`."""
    permit(by, "proposal.assess_risk", proposal.place_id, proposal.path)
    _require_can_assess(by, proposal)
    cleaned = [_clean_aspect(aspect) for aspect in aspects]
    missing = condition_rules.incomplete(cleaned)
    if missing:
        raise Refused(condition_rules.ASPECT_MISSING, aspect=condition_rules.ASPECTS[missing])
    require(clean_line(who), rules.REASON_NEEDED)
    assessed_on = check_earlier_day(proposal, day, now)
    row = _store_assessment(by, proposal, clean_line(who)[:80], cleaned, None, now, assessed_on)
    audit_trail.write_audit_entry(
        by,
        "proposal.assess_risk",
        proposal.ref,
        now,
        version=row.version,
        level=condition_rules.level(cleaned),
        hearing=row.hearing,
    )
    waive_maintenance(by, proposal, now)
    return row


def confirm_risk(by: Actor, proposal: Proposal, now: datetime) -> RiskAssessment:
    """Confirm the newest risk assessment for an amended text or after a hearing, and return the new record."""
    permit(by, "proposal.assess_risk", proposal.place_id, proposal.path)
    _require_can_assess(by, proposal)
    assessments = condition_queries.assessments(proposal.id)
    require(assessments, condition_rules.NOT_ASSESSED)
    newest = assessments[0]
    state = next(
        condition.state
        for condition in condition_queries.load_conditions([proposal])[proposal.id]
        if condition.kind == "risk"
    )
    require(state != "met", condition_rules.RISK_STANDS)
    if state == "hearing":
        require(hearing_of(proposal), condition_rules.HEARING_NEEDED)
    old = newest.assessment
    row = _store_assessment(by, proposal, old.who, newest.aspects, old.id, now)
    audit_trail.write_audit_entry(
        by,
        "proposal.assess_risk",
        proposal.ref,
        now,
        version=row.version,
        level=newest.level,
        hearing=row.hearing,
        confirms=old.version,
    )
    waive_maintenance(by, proposal, now)
    return row


def hearing_of(proposal: Proposal, *, anew: bool = False) -> str:
    """Return the code of a completed public hearing that counts for the proposal's risk assessment, or an empty
    string.

    The hearing must concern the assessed text or a later one. A confirmation inherits its hearing; a fresh
    assessment (`anew`) of a text that had no hearing does not.
    """
    if not proposal_hookspecs.find_completed_hearing.is_implemented():
        return ""
    assessments = [
        details.assessment
        for details in condition_queries.assessments(proposal.id)
        if not anew or (details.assessment.version == proposal.version and details.level == "high")
    ]
    assessed_version = next(
        (assessment.version for assessment in assessments if assessment.confirms_id is None), proposal.version
    )
    since = queries.version(proposal.id, assessed_version).made_at
    return proposal_hookspecs.find_completed_hearing(proposal.id, since) or (
        assessments[0].hearing if assessments else ""
    )


def _require_can_assess(by: Actor, proposal: Proposal) -> None:
    require(condition_rules.can_record(proposal.state), condition_rules.CONDITIONS_FIXED)
    require_no_interest(by, proposal)


def _clean_aspect(aspect: Aspect) -> Aspect:
    if not aspect.applies:
        return Aspect(aspect.aspect, aspect.likelihood, aspect.severity)
    texts = (clean_paragraphs(text)[:LONGEST] for text in (aspect.affected, aspect.harm, aspect.measure))
    return Aspect(aspect.aspect, aspect.likelihood, aspect.severity, *texts)


def _store_assessment(
    by: Actor,
    proposal: Proposal,
    assessor: str,
    aspects: list[Aspect],
    confirms: int | None,
    now: datetime,
    assessed_on: date | None = None,
) -> RiskAssessment:
    """Insert, publish and return a risk assessment. If it `confirms` another, that one's aspects are copied."""
    row = RiskAssessment(
        proposal_id=proposal.id,
        version=proposal.version,
        by_id=by.id,
        at=now,
        assessed_on=assessed_on,
        who=assessor,
        confirms_id=confirms,
        hearing=hearing_of(proposal, anew=confirms is None),
    )
    db.session.add(row)
    db.session.flush()
    stored_aspects = aspects if confirms is None else condition_queries.as_written(confirms)
    db.session.add_all(
        RiskAspect(
            assessment_id=row.id,
            aspect=aspect.aspect,
            likelihood=aspect.likelihood,
            severity=aspect.severity,
            affected=aspect.affected,
            harm=aspect.harm,
            measure=aspect.measure,
        )
        for aspect in stored_aspects
    )
    db.session.flush()
    _disclose_assessment(proposal, AssessmentDetails(row, "", aspects), now)
    return row


def _disclose_assessment(proposal: Proposal, details: AssessmentDetails, now: datetime) -> None:
    row = details.assessment
    needs_hearing = details.level == "high" and not row.hearing
    disclose_about(
        proposal,
        "risk.assessed",
        build_message(
            HEARING if needs_hearing else SENTENCES[details.level],
            code=proposal.code,
            title=proposal.title,
            version=row.version,
        ),
        at=now,
        facts={
            "proposal": proposal.code,
            "version": row.version,
            "assessed_by": row.who,
            "level": details.level,
            "aspects": [_build_aspect_facts(aspect) for aspect in details.aspects],
            "confirms_earlier": row.confirms_id is not None,
            "hearing": row.hearing or None,
            **({"happened_on": row.assessed_on.isoformat()} if row.assessed_on else {}),
        },
    )


def _build_aspect_facts(aspect: Aspect) -> dict[str, object]:
    return {
        "aspect": aspect.aspect,
        "likelihood": aspect.likelihood,
        "severity": aspect.severity,
        "affected": mark_user_text(aspect.affected),
        "harm": mark_user_text(aspect.harm),
        "measure": mark_user_text(aspect.measure),
    }
