"""Papers that somebody whom they name has disputed."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from sqlalchemy import ColumnElement, Select, and_, exists, select
from sqlalchemy.orm import aliased

from micro_projects.community.files.models import File
from micro_projects.community.inbox.disputes.actions import find_examiners
from micro_projects.community.inbox.disputes.models import IS_OPEN, Dispute
from micro_projects.community.inbox.disputes.queries import list_disputes
from micro_projects.execution.papers.models import Paper, PaperScan, PaperSigner
from micro_projects.execution.papers.queries import list_papers
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.web.context import now


def select_disputed(*conditions: ColumnElement[bool]) -> Select[int]:
    """Select the ids of the papers of these disputes, and of their corrections that may still name the disputer.

    A newly typed name may be theirs in another form, which only the examiner can tell. Corrections are left out once a
    dispute has ended as corrected.
    """
    was_payee = (Paper.payee_id == Dispute.person_id).label("was_payee")
    first = select(Dispute.paper_id, Paper.id.label("first_id"), was_payee, Dispute.person_id, Dispute.ending)
    versions = first.join(Paper, Paper.id == Dispute.paper_id).where(*conditions).cte(recursive=True)
    versions = versions.union_all(
        select(Paper.id, versions.c.first_id, versions.c.was_payee, versions.c.person_id, versions.c.ending)
        .join(versions, Paper.replaces_id == versions.c.paper_id)
        .where(versions.c.ending.is_distinct_from("corrected"))
    )
    is_named = (Paper.payee_id == versions.c.person_id) | (PaperSigner.person_id == versions.c.person_id)
    earlier = aliased(PaperSigner)
    was_signer = exists().where(earlier.paper_id == versions.c.first_id, earlier.name == PaperSigner.name)
    has_new_signer = (
        (PaperSigner.name != "") & PaperSigner.person_id.is_(None) & ~was_signer.correlate_except(earlier)
    )
    has_unknown_payee = and_(versions.c.was_payee, Paper.payee_id.is_(None), Paper.contractor_id.is_(None))
    query = select(Paper.id).join(versions, versions.c.paper_id == Paper.id)
    query = query.outerjoin(PaperSigner, PaperSigner.paper_id == Paper.id)
    return query.where(is_named | has_new_signer | has_unknown_payee)


def list_upheld(project_ids: Collection[int] | Select[int]) -> set[int]:
    """Return the ids of these projects' papers with an upheld dispute. They count until they are withdrawn."""
    query = select_disputed(Paper.project_id.in_(project_ids), Dispute.outcome == "upheld")
    return set(db.session.scalars(query))


def list_versions(dispute: Dispute) -> Sequence[Paper]:
    """Return the confirmed papers that a dispute is about."""
    return list_papers(
        Paper.id.in_(select_disputed(Dispute.id == dispute.id)), Paper.confirmed_at.is_not(None)
    )


def may_open_disputed_scan(by: Actor, file: File) -> bool | None:
    """Return True if the file is a scan of a paper that `by` is examining; None leaves it to other rules."""
    projects = select(Paper.project_id).join(PaperScan).where(PaperScan.file_id == file.id)
    papers = select(Paper.id).where(Paper.project_id.in_(projects))
    disputes = [
        row
        for row in list_disputes(IS_OPEN, Dispute.paper_id.in_(papers))
        if any(scan.file_id == file.id for paper in list_versions(row) for scan in paper.scans)
    ]
    is_examiner = (
        row.find_opinion(by.id) or by.id in find_examiners(row, now(), by).people for row in disputes
    )
    return any(is_examiner) or None
