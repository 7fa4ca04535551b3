"""Whose office or work a finding, supervisor's report or audit is about, so that they cannot silence it."""

from __future__ import annotations

import json
from collections.abc import Collection, Sequence
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.files.models import File
from micro_projects.community.people.queries import holders
from micro_projects.deliberation.moderation import post_queries
from micro_projects.deliberation.moderation.rules import (
    NO_IMPARTIAL_CONFIRMER,
    OVERSIGHT_KINDS,
    Oversight,
    PostKey,
)
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.masks.signed_parts import load_bodies
from micro_projects.disclosure.redactions.rules import OFFICES as REDACTING_OFFICES
from micro_projects.execution.on_screen.milestones.models import MilestoneCheck
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require
from micro_projects.kernel.subject import Subject
from micro_projects.supervision.oversight.findings import addressees
from micro_projects.supervision.oversight.findings import queries as finding_queries
from micro_projects.supervision.oversight.findings.models import Finding, FindingAnswer, FindingAttachment
from micro_projects.supervision.oversight.visits.models import InspectionPhoto

_FINDING_KINDS = ("finding", "finding_answer", "finding_review")
_REPORT_KINDS = ("inspection", "supervisor_report", "milestone_check")
_PROJECT_OFFICES = ("worker", "officer", "finance")
_WATCHING_ACTS = (
    "supervis",
    "inspection.",
    "finding.",
    "outside_inspection.",
    "audit.",
    "evaluation.",
    "library.",
    "files.",
    "lot.",
)
"""Audited acts on a record that are not work on it."""


def find_oversight(key: PostKey, now: datetime) -> Oversight | None:
    """Return whom a post oversees, or None for an ordinary post."""
    if key.kind == "file":
        owner = _find_owner(key.said_id)
        return find_oversight(owner, now) if owner else None
    if key.kind not in OVERSIGHT_KINDS:
        return None
    if key.kind == "milestone_check" and post_queries.load_row(*key).kind != "inspection":
        return None
    if key.kind == "inspection" and post_queries.load_row(*key).by_staff:
        return None
    post = post_queries.get_post(*key)
    if key.kind in _FINDING_KINDS:
        return _describe_finding(finding_queries.finding(post.code), now)
    if key.kind in _REPORT_KINDS:
        return _describe_report(post.code, now)
    return _describe_audit(post.path, now)


def require_impartial_confirmer(
    entry: LogEntry, file_tokens: Collection[str], requesting_office: str, now: datetime
) -> None:
    """Refuse a redaction that the office concerned would decide. Hiding has impartial reviewers instead."""
    for oversight in _list_oversight(entry, file_tokens, now):
        confirming = [office for office in REDACTING_OFFICES if office != requesting_office]
        confirmer_ids = _find_holders(entry.path, confirming, now)
        require(oversight.concerned_ids.isdisjoint(confirmer_ids), NO_IMPARTIAL_CONFIRMER)


def check_oversight_of(person_id: int, entry: LogEntry, file_tokens: Collection[str], now: datetime) -> bool:
    """Return whether an entry or file is oversight of a person's office or work."""
    return any(person_id in found.concerned_ids for found in _list_oversight(entry, file_tokens, now))


def _list_oversight(entry: LogEntry, file_tokens: Collection[str], now: datetime) -> list[Oversight]:
    file_ids = db.session.scalars(select(File.id).where(File.token.in_(file_tokens))).all()
    found = [_describe_entry(entry, now), *(find_oversight(PostKey("file", key), now) for key in file_ids)]
    return list(filter(None, found))


def _describe_entry(entry: LogEntry, now: datetime) -> Oversight | None:
    if entry.kind.startswith(("audit.", "outside_inspection")):
        return _describe_audit(entry.path, now)
    if entry.kind.startswith(("inspection", "supervision.report")) and entry.subject_code:
        by_staff = json.loads(load_bodies(entry).get("facts") or b"{}").get("by_staff")
        return None if by_staff else _describe_report(entry.subject_code, now)
    if entry.kind.startswith("finding."):
        facts = load_bodies(entry).get("facts")
        if code := json.loads(facts or b"{}").get("finding"):
            return _describe_finding(finding_queries.finding(code), now)
    return None


def _describe_finding(finding: Finding, now: datetime) -> Oversight:
    addressee_ids = addressees.find_people(finding, finding.offices, now)
    concerned_ids = {
        *addressee_ids,
        *addressees.find_people(finding, finding.offices, finding.raised_at),
        *_find_workers(Subject(finding.about_kind, finding.about_id)),
    }
    if finding.overdue_at and finding.pending:  # they may now answer for a silent addressee
        addressee_ids |= _find_holders(finding.path, ("officer", "district"), now)
    return Oversight(frozenset(concerned_ids - {finding.raised_by}), frozenset(addressee_ids))


def _describe_report(project_code: str, now: datetime) -> Oversight:
    project = project_queries.project(project_code)
    return Oversight(_find_holders(project.path, _PROJECT_OFFICES, now) | _find_workers(project.ref))


def _describe_audit(path: str, now: datetime) -> Oversight:
    """The district officer comments on every audit, but is audited only with the whole district."""
    audited = holders(path, now, (*_PROJECT_OFFICES, "district"))
    return Oversight(
        frozenset(row.person_id for row in audited if row.role != "district" or row.path == path)
    )


def _find_holders(path: str, roles: Sequence[str], now: datetime) -> frozenset[int]:
    return frozenset(holder.person_id for holder in holders(path, now, roles))


def _find_workers(subject: Subject) -> set[int]:
    """Return everybody who worked on a record or its payments, in whichever office."""
    is_own = (AuditEntry.subject_kind == subject.kind) & (AuditEntry.subject_id == subject.id)
    query = select(AuditEntry.person_id, AuditEntry.act).where(is_own | (AuditEntry.about_id == subject.id))
    rows = db.session.execute(query.distinct())
    return {person_id for person_id, act in rows if person_id and not act.startswith(_WATCHING_ACTS)}


def _find_owner(file_id: int) -> PostKey | None:
    """Return the finding or visit for which a file is evidence."""
    for kind, query in (
        ("finding", select(Finding.id)),
        ("finding", select(FindingAttachment.finding_id)),
        ("finding", select(FindingAnswer.finding_id)),
        ("inspection", select(InspectionPhoto.inspection_id)),
        ("milestone_check", select(MilestoneCheck.id)),
    ):
        if owner_id := db.session.scalar(query.filter_by(file_id=file_id).limit(1)):
            return PostKey(kind, owner_id)
    return None
