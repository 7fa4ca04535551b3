"""Mark printed claims as handed in or returned. It is a private reminder, and changes no figure."""

from collections.abc import Sequence
from datetime import date, datetime

from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.execution.money.funds.real_days import to_day
from micro_projects.execution.papers.models import Paper, PaperClaim
from micro_projects.execution.project.models import Project
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.real_day import check_real_day
from micro_projects.web.access import permit


def mark_claims(
    by: Actor,
    claims: Sequence[tuple[Project, Paper]],
    step: str,
    day: date | None,
    remark: str,
    now: datetime,
) -> None:
    today = to_day(now)
    for project, paper in claims:
        permit(by, "project.mark_claim", project.place_id, project.path)
        claim = paper.claim = paper.claim or PaperClaim(drafted_on=today)
        claim.step_on = check_real_day(day, today, to_day(project.born_at))
        claim.step, claim.typed_on, claim.remark = step, today, remark
        claim.drafted_on = min(claim.drafted_on, claim.step_on)
        write_audit_entry(by, "project.mark_claim", project.ref, now, paper=paper.id, step=step)
