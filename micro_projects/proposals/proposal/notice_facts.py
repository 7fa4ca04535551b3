"""What notices say of a proposal's title, place, category and estimate, when they are posted and when rebuilt."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from typing import Any

from sqlalchemy import exists, select

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.corrections.queries import list_published
from micro_projects.disclosure.corrections.rules import NOTED_FIELDS, get_recorded_place
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.extensions import db
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.corrected_text import read_annotations
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion, Screening
from micro_projects.proposals.proposal.redacted_text import redact_versions


def build_title_facts(proposal: Proposal, version: ProposalVersion | None = None) -> dict[str, str]:
    """Return the corrected texts of a version, by default the latest. They stand beside its hashed text."""
    if not proposal.subject.is_corrected:
        return {}
    (text,) = redact_versions([version or queries.version(proposal.id, proposal.version)], as_hashed=True)
    return {name: mark_user_text(value) for name, value in read_annotations(proposal, text).items()}


def follow_corrections[Row](proposal_id: int, successors: Iterable[tuple[datetime, Row]]) -> Row | None:
    """Return the last of a row's dated successors that only corrections led to. Any other change came later."""
    code = select(SubjectRow.code).filter_by(id=proposal_id).scalar_subquery()
    query = select(Correction.decided_at).where(Correction.code == code, Correction.accepted)
    times = set(db.session.scalars(query))
    corrected = None
    for at, row in successors:
        if at not in times:
            break
        corrected = row
    return corrected


def find_corrected_version(version: ProposalVersion) -> ProposalVersion:
    """Return the version that has this one's corrected category and estimate."""
    query = (
        select(ProposalVersion).filter_by(proposal_id=version.proposal_id).order_by(ProposalVersion.number)
    )
    later = db.session.scalars(query.where(ProposalVersion.number > version.number))
    return follow_corrections(version.proposal_id, [(row.made_at, row) for row in later]) or version


def list_corrected_rows(facts: dict[str, Any]) -> list[tuple[Proposal, dict[str, Any]]]:
    """Return the corrected proposals that a notice's facts name, each with its facts."""
    listed = facts.get("proposals") or facts.get("projects") or [facts]
    rows = {row.get("proposal") or row.get("code"): row for row in listed}
    query = select(Proposal).join(SubjectRow, SubjectRow.id == Proposal.id)
    query = query.where(
        SubjectRow.kind == "proposal", SubjectRow.code.in_(rows), SubjectRow.is_corrected.is_(True)
    )
    return [(proposal, rows[proposal.code]) for proposal in db.session.scalars(query)]


def rebuild_texts(notice: Notice, facts: dict[str, Any], arguments: dict[str, Any]) -> None:
    """Build again what a notice quotes of each proposal's text. The hash stays that of the version as posted."""
    for proposal, row in list_corrected_rows(facts):
        query = select(ProposalVersion).filter_by(proposal_id=proposal.id).order_by(ProposalVersion.number)
        versions = db.session.scalars(query).all()
        number = row.get("version") or sum(version.made_at <= notice.posted_at for version in versions)
        version = find_corrected_version(versions[number - 1])
        text = row.get("text", {})
        built = {
            "kind": version.kind,
            "estimate": version.estimate.fen,
            **build_title_facts(proposal, version),
        }
        if "location" not in built and get_recorded_place(place := (text | row).get("location", "")) != place:
            built["location"] = version.location  # its note was taken back
        if row.get("reason") and list_published(proposal.code, "screening"):
            built["reason"] = db.session.scalar(
                select(Screening.reason_told).filter_by(proposal_id=proposal.id)
            )
        for name in set(NOTED_FIELDS) - built.keys():
            if get_recorded_place(shown := (text | row).get(name) or "") == getattr(version, name) != shown:
                built[name] = getattr(version, name)  # its note was taken back
        for name, value in built.items():
            (row if name in row else text)[name] = value
        if "title" in built and arguments.get("code") == proposal.code:
            arguments["title"] = built["title"]


def find_returned(notice: Notice, subject_ids: Sequence[int]) -> dict[int, bool]:
    """Return the proposals that went back to deliberation after this notice of its outcome."""
    is_later = (AuditEntry.at > notice.posted_at) | (
        (AuditEntry.at == notice.posted_at) & ~NoticeSubject.gated
    )
    returned = exists().where(
        AuditEntry.subject_id == NoticeSubject.subject_id, AuditEntry.act == "proposal.return", is_later
    )
    query = select(NoticeSubject.subject_id).where(NoticeSubject.notice_id == notice.id, returned)
    return dict.fromkeys(db.session.scalars(query), False)
