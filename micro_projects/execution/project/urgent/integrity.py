"""Integrity checks of urgent projects against invariant 2."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import func, select

from micro_projects.disclosure.integrity import GATES
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding


def check_urgent_projects() -> Iterator[Finding]:
    """Yield a finding for each project that started at once against its rules, or was paid during a notice."""
    for project in db.session.scalars(select(Project).where(Project.urgent_start)).all():
        query = (
            select(Notice.kind, func.min(NoticeSubject.released_at))
            .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
            .where(
                NoticeSubject.subject_id.in_((project.id, project.proposal_id)), Notice.kind.in_(("E1", "E8"))
            )
            .group_by(Notice.kind)
        )
        releases = {row[0]: row[1] or project.stopped_at for row in db.session.execute(query)}
        if "E8" not in releases or not get_ruleset(project).urgent_start:
            yield Finding(
                GATES, f"project {project.code} started at once without notice E8 or the rule for it"
            )
        paid_at = db.session.scalar(
            select(func.min(PaymentRequest.released_at)).where(PaymentRequest.project_id == project.id)
        )
        for kind, released_at in releases.items():
            if paid_at and (released_at is None or paid_at < released_at):
                yield Finding(GATES, f"project {project.code} was paid before its {kind} notice took effect")
