"""Queries for ballot conditions (P10), their deadline and conflicts of interest."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Executable, select, union_all

from micro_projects.community.people.models import Person
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.cycles.models import Cycle
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.redactions.redacted_columns import or_blank
from micro_projects.extensions import db
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.conditions import rules, union_rows
from micro_projects.proposals.conditions.models import RiskAspect, RiskAssessment, WrittenPromise
from micro_projects.proposals.conditions.rules import Aspect, ConditionRecord, ConditionStatus
from micro_projects.proposals.conditions.union_rows import Row
from micro_projects.proposals.proposal import page_queries
from micro_projects.proposals.proposal.models import Proposal


def load_conditions(proposals: Iterable[Proposal]) -> dict[int, list[ConditionStatus]]:
    """Return the status of the four ballot conditions of each proposal, by id, in one query."""
    rows = list(proposals)
    ids = [proposal.id for proposal in rows]
    records: dict[int, dict[str, ConditionRecord]] = defaultdict(dict)
    if ids:
        for row in (Row(*values) for values in db.session.execute(*_select_condition_rows(ids))):
            records[row.proposal_id][row.kind] = union_rows.to_condition_record(row)
    return {proposal.id: rules.list_statuses(records[proposal.id], proposal.version) for proposal in rows}


@built_once
def _select_condition_rows(ids: Sequence[int]) -> Executable:
    legality = (
        [proposal_hookspecs.select_legality_opinions(ids)]
        if proposal_hookspecs.select_legality_opinions.is_implemented()
        else []
    )
    return union_all(union_rows.risks(ids), union_rows.promises(ids), *legality)


def unmet(proposal: Proposal) -> list[str]:
    return rules.unmet(load_conditions([proposal])[proposal.id])


def risk_stands(proposal: Proposal) -> bool:
    """The current text needs a valid risk assessment, with a hearing if the risk is high (P14)."""
    return all(line.met for line in load_conditions([proposal])[proposal.id] if line.kind == "risk")


def freeze_by(cycle: Cycle) -> datetime | None:
    """Return when the standard procedure's ballot may be frozen, or None before its deliberation notice."""
    return find_deadline(cycle, simplified=False)


def find_deadline(cycle: Cycle, simplified: bool) -> datetime | None:
    """Return None before the deliberation notice. Simplified proposals can be decided once it ends."""
    query = select(Notice).filter_by(cycle_id=cycle.id, kind="D2", simplified=simplified)
    notice = db.session.scalar(query.order_by(Notice.id.desc() if simplified else Notice.id).limit(1))
    if notice is None:
        return None
    return notice.ends_at if simplified else freezes(cycle, notice.posted_at)


def freezes(cycle: Cycle, first_d2: datetime | None, calendar: int = 0) -> datetime | None:
    """Return when a cycle's ballot may be frozen: some working days after its first deliberation notice was posted
    at `first_d2`; None without one. `calendar` is the edition of the working-day calendar.
    """
    if first_d2 is None:
        return None
    return add_working_days(first_d2, cycle.pack.freeze_days, place_queries.edition(str(calendar)))


class AssessmentDetails(NamedTuple):
    assessment: RiskAssessment
    by: str
    aspects: list[Aspect]

    @property
    def level(self) -> str:
        return rules.level(self.aspects)


def assessments(proposal_id: int) -> list[AssessmentDetails]:
    """Return a proposal's risk assessments with redactions applied, newest first."""
    query = select(RiskAssessment, Person.public_name).join(Person, Person.id == RiskAssessment.by_id)
    query = query.where(RiskAssessment.proposal_id == proposal_id).order_by(RiskAssessment.id.desc())
    rows = db.session.execute(query).all()
    order = list(rules.ASPECTS)
    aspects_by_id: dict[int, list[Aspect]] = defaultdict(list)
    aspects = select(RiskAspect).where(RiskAspect.assessment_id.in_([row[0].id for row in rows]))
    for aspect in sorted(db.session.scalars(aspects), key=lambda aspect: order.index(aspect.aspect)):
        aspects_by_id[aspect.assessment_id].append(
            Aspect(
                aspect.aspect,
                aspect.likelihood,
                aspect.severity,
                aspect.affected_told,
                aspect.harm_told,
                aspect.measure_told,
            )
        )
    return [AssessmentDetails(row[0], row[1], aspects_by_id[row[0].id]) for row in rows]


def as_written(assessment_id: int) -> Sequence[RiskAspect]:
    """Return the aspect rows of an assessment, including their unredacted text."""
    return db.session.scalars(select(RiskAspect).where(RiskAspect.assessment_id == assessment_id)).all()


def promises(proposal_id: int) -> Sequence[WrittenPromise]:
    query = select(WrittenPromise).where(WrittenPromise.proposal_id == proposal_id)
    return db.session.scalars(query.order_by(WrittenPromise.id.desc())).all()


def promise(proposal_id: int, kind: str) -> WrittenPromise | None:
    return next((row for row in promises(proposal_id) if row.kind == kind), None)


def maintainer(proposal_id: int) -> str:
    rows = (
        candidate
        for candidate in promises(proposal_id)
        if candidate.kind == "maintainer" and candidate.withdrawn_at is None
    )
    return next(("" if row.party == "none" else or_blank(row.who_told) for row in rows), "")


def interested(proposal: Proposal, person_id: int) -> bool:
    """Return whether the person wrote or entered the proposal, or shares an author's household."""
    return person_id in page_queries.find_interested_ids([proposal])[proposal.id]
