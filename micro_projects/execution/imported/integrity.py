"""Integrity checks of imported projects against invariants 2, 8 and 9."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator

from sqlalchemy import select

from micro_projects.disclosure.integrity import GATES
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.imported.review_queries import load_standing
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.kernel.money import ZERO, Money


def check_opening_balances() -> Iterator[Finding]:
    """Yield a finding unless two people confirmed each continued project, and exactly its balances were posted."""
    posted: defaultdict[int, dict[str, Money]] = defaultdict(dict)
    postings = select(Posting.subject_id, LedgerAccount.kind, Posting.amount).join(
        LedgerAccount, LedgerAccount.id == Posting.debit_id
    )
    for project_id, account, amount in db.session.execute(postings.where(Posting.act == "opening")):
        posted[project_id][account] = posted[project_id].get(account, ZERO) + amount
    query = select(Project, ImportedProject).outerjoin(
        ImportedProject, ImportedProject.project_id == Project.id
    )
    for project, row in db.session.execute(
        query.where(Project.proposal_id.is_(None) | Project.id.in_(posted))
    ):
        if row is None or len({row.vouched_by, row.confirmed_by} - {None}) < 2:  # type: ignore[redundant-expr]
            yield Finding("9 three people", f"project {project.code}: two people did not confirm its import")
            continue
        if row.subject_id and (row.reviewed_by == row.confirmed_by or not load_standing(row).is_released):
            yield Finding(
                GATES,
                f"project {project.code} was continued by its reviewer, or before notice E9 took effect",
            )
        expected = {"committed": row.contracted or row.budget, "contracted": row.contracted, "paid": row.paid}
        if posted[project.id] != {account: amount for account, amount in expected.items() if amount}:
            yield Finding("8 ledger", f"project {project.code}: its opening balances differ from the import")
