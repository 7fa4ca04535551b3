"""Proposal queries for actions, scheduled jobs and other packages. Page queries are in `page_queries`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any

from sqlalchemy import Executable, ScalarSelect, Select, exists, func, select

from micro_projects.community.audit_trail.models import AuditEntry, DueWork, SubjectRow
from micro_projects.community.people import directory
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll import search
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.batch import PER_YEAR
from micro_projects.kernel.refusal import require_found
from micro_projects.proposals.listing.models import ProposalNumber
from micro_projects.proposals.listing.queries import IS_URGENT_ORDER
from micro_projects.proposals.proposal import outage_extensions, rules, text_fields
from micro_projects.proposals.proposal.models import (
    Decision,
    DisclosedText,
    Proposal,
    ProposalDraft,
    ProposalVersion,
    Rerun,
    Screening,
    ScreeningAppeal,
)
from micro_projects.proposals.proposal.text_fields import FIELD_SPECS


def by_code(code: str) -> Proposal:
    return require_found(find(code), rules.NO_PROPOSAL)


def find(code: str) -> Proposal | None:
    return db.session.scalar(*_select_by_code(code))


@built_once
def _select_by_code(code: str) -> Select[Proposal]:
    query = select(Proposal).join(SubjectRow, SubjectRow.id == Proposal.id)
    return query.where(SubjectRow.kind == "proposal", SubjectRow.code == code)


def by_id(proposal_id: int) -> Proposal:
    return db.session.get_one(Proposal, proposal_id)


def titles(codes: Sequence[str]) -> dict[str, str]:
    return {row[0]: row[1] for row in db.session.execute(*_select_titles(codes))}


@built_once
def _select_titles(codes: Sequence[str]) -> Select[str, str]:
    return (
        select(SubjectRow.code, Proposal.title)
        .join(Proposal, Proposal.id == SubjectRow.id)
        .where(SubjectRow.kind == "proposal", SubjectRow.code.in_(codes))
    )


def by_ids(ids: Sequence[int]) -> Sequence[Proposal]:
    return db.session.scalars(*_select_by_ids(ids)).all()


@built_once
def _select_by_ids(ids: Sequence[int]) -> Select[Proposal]:
    return select(Proposal).where(Proposal.id.in_(ids)).order_by(Proposal.number, Proposal.id)


def cycle_of(proposal: Proposal) -> Cycle:
    assert proposal.cycle_id is not None
    return cycle_queries.by_id(proposal.cycle_id)


def of_cycle(cycle_id: int, states: Sequence[str] = ()) -> Sequence[Proposal]:
    """Return a cycle's submitted proposals by number or, if `states` is given, all those in these states."""
    query = select(Proposal).join(SubjectRow, SubjectRow.id == Proposal.id)
    query = query.where(SubjectRow.cycle_id == cycle_id, SubjectRow.kind == "proposal")
    query = query.where(Proposal.state.in_(states) if states else Proposal.submitted_at.is_not(None))
    return db.session.scalars(query.order_by(Proposal.number, Proposal.id)).all()


def received(cycle_id: int) -> list[Proposal]:
    """Return a cycle's submitted proposals, excluding urgent orders."""
    ordered = select(NoticeSubject.subject_id).join(Notice, Notice.id == NoticeSubject.notice_id)
    ids = set(db.session.scalars(ordered.where(Notice.cycle_id == cycle_id, Notice.kind == "E8")))
    return [proposal for proposal in of_cycle(cycle_id) if proposal.id not in ids]


def urgent(place_id: int) -> Sequence[Proposal]:
    """Return a community's urgent projects that await ratification by the council."""
    return db.session.scalars(*_select_urgent(place_id)).all()


@built_once
def _select_urgent(place_id: int) -> Executable:
    query = select(Proposal).join(SubjectRow, SubjectRow.id == Proposal.id)
    query = query.where(SubjectRow.place_id == place_id, Proposal.state == "urgent")
    return query.order_by(Proposal.id)


def urgent_on_notice(cycle_id: int) -> Sequence[Proposal]:
    """Return a cycle's urgent orders that are not funded until their notice (E8) takes effect."""
    urgent = [proposal.id for proposal in of_cycle(cycle_id, ("urgent",))]
    if not urgent or cycle_queries.by_id(cycle_id).pack.urgent_start:
        return []
    query = select(Proposal).where(Proposal.id.in_(urgent), log_queries.holding("E8", Proposal.id))
    return db.session.scalars(query).all()


def states(cycle_id: int) -> set[str]:
    return set(db.session.scalars(*_select_states(cycle_id)))


@built_once
def _select_states(cycle_id: int) -> Select[str]:
    query = select(Proposal.state).join(SubjectRow, SubjectRow.id == Proposal.id).distinct()
    query = query.where(SubjectRow.cycle_id == cycle_id, SubjectRow.kind == "proposal")
    return query.where(Proposal.submitted_at.is_not(None))


def drafts_of(author_id: int, cycle_id: int) -> int:
    query = select(func.count()).select_from(Proposal).join(SubjectRow, SubjectRow.id == Proposal.id)
    query = query.where(SubjectRow.cycle_id == cycle_id, Proposal.author_id == author_id)
    return db.session.scalar(query.where(Proposal.state == "draft")) or 0


def submitted_by(author_id: int, cycle_id: int) -> int:
    """Count the proposals an author submitted in a cycle, except withdrawn, urgent and the committee's."""
    query = select(func.count()).select_from(Proposal).join(SubjectRow, SubjectRow.id == Proposal.id)
    query = query.where(SubjectRow.cycle_id == cycle_id, Proposal.author_id == author_id)
    query = query.where(
        Proposal.submitted_at.is_not(None),
        Proposal.state != "withdrawn",
        ~Proposal.by_committee,
        ~IS_URGENT_ORDER,
    )
    return db.session.scalar(query) or 0


def next_number(cycle_id: int) -> int:
    query = select(func.max(ProposalNumber.number)).where(ProposalNumber.cycle_id == cycle_id)
    return (db.session.scalar(query) or 0) + 1


def draft(proposal_id: int) -> ProposalDraft:
    return db.session.get_one(ProposalDraft, proposal_id)


def version(proposal_id: int, number: int) -> ProposalVersion:
    return require_found(db.session.get(ProposalVersion, (proposal_id, number)), rules.NO_PROPOSAL)


def versions(ids: Sequence[int]) -> dict[int, ProposalVersion]:
    if not ids:
        return {}
    return {row.proposal_id: row for row in db.session.scalars(*_select_current_versions(ids))}


@built_once
def _select_current_versions(ids: Sequence[int]) -> Select[ProposalVersion]:
    query = select(ProposalVersion).join(Proposal, Proposal.id == ProposalVersion.proposal_id)
    return query.where(Proposal.id.in_(ids), ProposalVersion.number == Proposal.version)


def read_original_text(version: ProposalVersion) -> text_fields.Text:
    """Return the text that a version's hash covers, even if it is hidden or redacted. Never show it."""
    originals: dict[str, Any] = {name: mask_queries.read_original(version, name) for name in FIELD_SPECS}
    return replace(version.words, **originals)


def text_of(version: ProposalVersion | ProposalDraft) -> text_fields.Text:
    return version.words


def text_hash(proposal_id: int, version_number: int) -> bytes:
    """Return the hash of one version's text (invariant 3)."""
    return version(proposal_id, version_number).text_hash


def hash_in_notice(proposal_id: int, kind: str) -> bytes | None:
    """Return the hash of the proposal text shown in its latest notice of `kind`, or None."""
    return db.session.scalars(*_select_hash_in_notice(proposal_id, kind)).first()


@built_once
def _select_hash_in_notice(proposal_id: int, kind: str) -> Select[bytes]:
    query = select(DisclosedText.text_hash).where(
        DisclosedText.proposal_id == proposal_id, DisclosedText.kind == kind
    )
    return query.order_by(DisclosedText.notice_id.desc()).limit(1)


def entry(code: str, place_id: int) -> RollEntry:
    query = select(RollEntry).where(
        RollEntry.code == code, RollEntry.place_id == place_id, RollEntry.removed_at.is_(None)
    )
    return require_found(db.session.scalar(query), rules.NOT_LISTED)


def entry_typed(typed: str, place_id: int, by: Actor | None = None) -> RollEntry:
    """Match a roll code, national ID or phone number, or a name if staff typed it."""
    if found := search.by_number(place_id, typed):
        return found
    return entry(directory.resolve_roll_code(by, place_id, typed) if by else typed, place_id)


def entry_of(person_id: int, place_id: int) -> RollEntry | None:
    query = select(RollEntry).where(
        RollEntry.person_id == person_id, RollEntry.place_id == place_id, RollEntry.removed_at.is_(None)
    )
    return db.session.scalar(query)


def has_standing(proposal: Proposal) -> bool:
    """Return whether a proposal's author may still propose: the committee, or a resident on the roll."""
    return proposal.by_committee or entry_of(proposal.author_id, proposal.place_id) is not None


def screening(proposal_id: int) -> Screening | None:
    return db.session.scalar(select(Screening).where(Screening.proposal_id == proposal_id))


def appeal(proposal_id: int) -> ScreeningAppeal | None:
    return db.session.get(ScreeningAppeal, proposal_id)


def appeal_until(proposal: Proposal) -> datetime | None:
    """Return the council's deadline for deciding the proposal's appeal, or None if no appeal is pending."""
    row = appeal(proposal.id)
    if row is None or row.decided_at is not None:
        return None
    return place_queries.due_after(row.at, cycle_of(proposal).pack.appeal_council_days)


def appeals_waiting(place_id: int) -> Sequence[tuple[Proposal, ScreeningAppeal]]:
    return [(row[0], row[1]) for row in db.session.execute(*_select_pending_appeals(place_id))]


@built_once
def _select_pending_appeals(place_id: int) -> Executable:
    query = (
        select(Proposal, ScreeningAppeal)
        .join(ScreeningAppeal, ScreeningAppeal.proposal_id == Proposal.id)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .where(SubjectRow.place_id == place_id, Proposal.state == "screened_out")
        .where(ScreeningAppeal.decided_at.is_(None))
    )
    return query.order_by(ScreeningAppeal.at)


def appeal_open(cycle_id: int) -> bool:
    query = (
        select(ScreeningAppeal.proposal_id)
        .join(SubjectRow, SubjectRow.id == ScreeningAppeal.proposal_id)
        .where(SubjectRow.cycle_id == cycle_id, ScreeningAppeal.decided_at.is_(None))
    )
    return db.session.scalar(query.limit(1)) is not None


def first_notice(cycle_id: int, kind: str) -> Notice | None:
    query = select(Notice).where(Notice.cycle_id == cycle_id, Notice.kind == kind)
    return db.session.scalar(query.order_by(Notice.id).limit(1))


def pending_reruns(proposal_id: int) -> Sequence[Rerun]:
    """Return the unmet demands for a new text version that the proposal can still satisfy."""
    return db.session.scalars(*_select_pending_reruns(proposal_id)).all()


@built_once
def _select_pending_reruns(proposal_id: int) -> Select[Rerun]:
    query = select(Rerun).where(Rerun.proposal_id == proposal_id, Rerun.settled_at.is_(None))
    query = query.join(Proposal, Proposal.id == Rerun.proposal_id).where(Proposal.state.in_(rules.MAY_OWE))
    return query.order_by(Rerun.id)


def rerun(rerun_id: int) -> Rerun:
    return db.session.get_one(Rerun, rerun_id)


def rerun_until(owed: Rerun) -> datetime:
    """Return the author's deadline for writing a demanded new version, including outage extensions."""
    return outage_extensions.end_of(owed.proposal_id, place_queries.due_after(owed.at, rules.RERUN_DAYS))


def rerun_pending(proposal_id: int) -> bool:
    """Return whether the author still has to write a new version after an upheld objection."""
    return bool(pending_reruns(proposal_id))


def never_rewritten(proposal_id: int) -> bool:
    """Return whether a demand for a new version was never met, whatever the proposal's state."""
    owed = exists().where(Rerun.proposal_id == proposal_id, Rerun.settled_at.is_(None))
    return bool(db.session.scalar(select(owed)))


def seconding_until(cycle: Cycle) -> datetime:
    """Return the deadline for seconding in a cycle, some working days after its proposal period ends (P3)."""
    ends = cycle_queries.phases(cycle.id)["proposing"].ends_at
    assert ends is not None
    return place_queries.due_after(rules.window_last(ends), cycle.pack.seconding_days)


def screening_until(proposal: Proposal, cycle: Cycle) -> datetime:
    """Return the officer's screening deadline, after which the district may also screen (P4)."""
    return place_queries.due_after(proposal.state_since, cycle.pack.screening_days)


def done_keys(job: str) -> set[str]:
    return set(db.session.scalars(select(DueWork.key).where(DueWork.job == job)))


def was_deferred(proposal: Proposal) -> bool:
    """Return whether a proposal is deferred, or was when its cycle ended."""
    if proposal.state == "deferred":
        return True
    if proposal.state != "lapsed":
        return False
    query = select(AuditEntry.facts).where(
        AuditEntry.subject_id == proposal.id, AuditEntry.act == "proposal.lapse"
    )
    return '"from":"deferred"' in (db.session.scalar(query.limit(1)) or "")


def carried_to(proposal_id: int) -> Proposal | None:
    return db.session.scalar(select(Proposal).where(Proposal.carried_from_id == proposal_id).limit(1))


def waits_to_be_carried(proposal: Proposal) -> bool:
    return was_deferred(proposal) and carried_to(proposal.id) is None


def may_yet_be_carried(proposal: Proposal, now: datetime) -> bool:
    """Return whether a deferred proposal can still be carried over, because the next proposal period has not ended."""
    if not waits_to_be_carried(proposal):
        return False
    cycle = cycle_of(proposal)
    until = db.session.scalar(select(carry_until(proposal.place_id, cycle.year, cycle.batch)))
    return until is None or now < until


def carry_until(place_id: Any, year: Any, batch: Any = 1) -> ScalarSelect[datetime | None]:
    """Select the end of proposing in the community's next cycle; NULL until one opens."""
    later_cycle = get_alias(Cycle, "carry")
    subject = get_alias(SubjectRow, "carry")
    phase = get_alias(Phase, "carry")
    query = select(func.min(phase.ends_at)).where(phase.cycle_id == later_cycle.id, phase.name == "proposing")
    query = query.where(
        subject.id == later_cycle.id,
        subject.place_id == place_id,
        later_cycle.ordinal > year * PER_YEAR + batch,
    )
    query = query.where(later_cycle.state.in_(("open", "ended")))
    return query.correlate_except(later_cycle, subject, phase).scalar_subquery()


def find_approval_time(proposal_id: int) -> datetime | None:
    """Return when a proposal really was approved."""
    decision = db.session.scalar(select(Decision).filter_by(proposal_id=proposal_id, approved=True))
    return decision.decided_at if decision else None
