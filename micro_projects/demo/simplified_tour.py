"""`tour --simplified`: play a batch of small proposals over HTTP and measure its days and submissions."""

from __future__ import annotations

import io
import tempfile
from collections import Counter
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path

from sqlalchemy import select

from micro_projects.demo import small_purchase
from micro_projects.demo.small_batch import CUT_OFF, START, SmallBatch
from micro_projects.demo.stage import Say, Stage
from micro_projects.demo.tour import open_stage
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.ops.doctor import examine
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.web.formatting import ZONE


@dataclass(frozen=True, slots=True)
class TourResult:
    """What the tour measured. A submission is a POST, including confirmations, by anyone but a resident."""

    days_to_approval: int
    staff_submissions_to_approval: int
    staff_submissions_to_settlement: int
    staff_submissions_to_open_year: int
    """Adopting and disclosing a ready plan, which happens once a year and precedes the batch."""
    staff_sign_ins: int
    """Not included in the submissions."""
    proposals: int
    approved: int
    tea_party_state: str
    doctor_findings: list[str]
    verify_findings: list[str]
    submissions: dict[str, dict[str, int]]
    """For each of the four counts, the POSTs by "login path"."""
    repair_submissions_to_settlement: int = 0
    repair_state: str | None = None
    """None if no repair was played."""

    @property
    def ok(self) -> bool:
        """Whether the journey was completed and both checks are clean."""
        completed = self.approved == self.proposals and self.tea_party_state == "settled"
        completed &= self.repair_state in (None, "settled")
        return completed and not self.doctor_findings and not self.verify_findings


def run_tour(say: Say) -> TourResult:
    """Play the journey on a temporary installation, reporting each step to `say`."""
    with tempfile.TemporaryDirectory(prefix="micro-projects-tour-") as folder:
        server, stage = open_stage(Path(folder), say, start=START)
        try:
            return play_journey(stage, Path(folder))
        finally:
            stage.close()
            server.shutdown()


def play_journey(stage: Stage, folder: Path) -> TourResult:
    """Take ten proposals to approval and two to settlement; verify an evidence bundle kept in `folder`."""
    batch = SmallBatch(stage)
    batch.open_year()
    counts_at_opening = _count_submissions(stage)
    batch.collect_proposals()
    batch.decide()
    counts_at_approval = _count_submissions(stage)
    small_purchase.settle(stage, batch.proposals[0])
    to_approval = counts_at_approval - counts_at_opening
    to_settlement = _count_submissions(stage) - counts_at_approval
    counts_before_repair = _count_submissions(stage)
    small_purchase.settle_repair(stage, batch.proposals[-1])
    repair_counts = _count_submissions(stage) - counts_before_repair
    stage.go(stage.clock.at + timedelta(minutes=10))  # lets the signer cover the last entries
    with stage.app.app_context():
        approvals = db.session.scalars(select(Project.born_at)).all()
        evidence = folder / "evidence.zip"
        evidence.write_bytes(b"".join(bundle.make(f"{batch.place}/{START.year}")))
        faults = verify(str(evidence), to=io.StringIO()).faults
        return TourResult(
            days_to_approval=(max(approvals).astimezone(ZONE).date() - CUT_OFF).days,
            staff_submissions_to_approval=to_approval.total(),
            staff_submissions_to_settlement=to_settlement.total(),
            staff_submissions_to_open_year=counts_at_opening.total(),
            staff_sign_ins=sum(path == "/sign-in" for _, path in _list_staff_posts(stage)),
            proposals=len(batch.proposals),
            approved=len(approvals),
            tea_party_state=project_queries.project(batch.proposals[0]).state,
            repair_submissions_to_settlement=repair_counts.total(),
            repair_state=project_queries.project(batch.proposals[-1]).state,
            doctor_findings=[f"{finding.check}: {finding.what}" for finding in examine(stage.app)],
            verify_findings=[f"{check}: {fault.where}: {fault.code}" for check, fault in faults],
            submissions={
                "to_open_year": dict(counts_at_opening),
                "to_approval": dict(to_approval),
                "to_settlement": dict(to_settlement),
                "repair_to_settlement": dict(repair_counts),
            },
        )


def _list_staff_posts(stage: Stage) -> list[tuple[str, str]]:
    """Return (login, path) of every POST so far by staff and council members."""
    return [(login, path) for login, path in stage.posts if not login.startswith("resident")]


def _count_submissions(stage: Stage) -> Counter[str]:
    """Count the staff's POSTs so far by "login path", without sign-ins and the drafting of the year's plan."""
    return Counter(
        f"{login} {path}"
        for login, path in _list_staff_posts(stage)
        if not path.endswith(("/sign-in", "/cycles/new"))
    )
