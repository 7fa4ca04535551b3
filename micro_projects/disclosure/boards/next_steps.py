"""The task of confirming the day of a posting that was registered late."""

from sqlalchemy import select

from micro_projects.community.next_steps.assignment import keep_signers
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.disclosure.boards import queries, rules
from micro_projects.disclosure.log.models import Notice, PostingReport
from micro_projects.disclosure.notices import display
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

label_task("notice.confirm_posting", NC_("task", "证明公示已按时张贴"), Button.CONFIRM, detail="")


def list_proof_steps(scope: Scope) -> list[NextStep]:
    """Return one step for each photo. It is optional: without it, the period merely starts again."""
    roles = get_roles("notice.confirm_posting")
    if not scope.is_for(roles):
        return []
    query = (
        select(PostingReport, Notice)
        .join(Notice, Notice.id == PostingReport.notice_id)
        .where(PostingReport.awaits_proof, Notice.place_id.in_(scope.place_ids))
        .where(PostingReport.defers_period | (PostingReport.at > scope.now - rules.KEEP_POSTED))
        .where(~queries.is_reported_missing())
        .order_by(PostingReport.id)
    )
    steps: dict[int | None, NextStep] = {}
    for report, notice in db.session.execute(query):
        page = Link("notices.notice", {"code": notice.code, "_anchor": "postings"})
        record = OpenRecord(
            kind="notice",
            code=notice.code,
            title=display.title(notice),
            stage=N_("张贴日期待证明"),
            place_id=notice.place_id,
            page=page,
            cycle_id=notice.cycle_id,
        )
        step = NextStep(
            "notice.confirm_posting",
            record,
            N_("对照照片，证明公示已按时张贴"),
            roles=roles,
            people=scope.find_people(roles, notice.place_id),
            due=max(filter(None, (report.proof_due_at, notice.ends_at))) if report.defers_period else None,
            optional=True,
        )
        steps.setdefault(report.file_id, keep_signers(scope, step, [report.by_id]))
    return list(steps.values())
