"""What an imported ledger says was agreed and paid, as facts."""

from sqlalchemy import exists, func, select

from micro_projects.db.expressions import inline_literal
from micro_projects.execution.facts.fact import IMPORTED_DEAL
from micro_projects.execution.facts.sources import Source, select_row
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.papers.facts import STANDS
from micro_projects.execution.papers.models import Paper


def list_sources() -> list[Source]:
    """Earlier releases gave an imported contract a row on screen, and its own paper may be entered for its terms."""
    row = ImportedProject
    first_id = select(func.min(Contract.id)).where(Contract.project_id == row.project_id).scalar_subquery()
    has_paper = exists().where(
        Paper.project_id == row.project_id, Paper.kind == "contract", Paper.deal == IMPORTED_DEAL, STANDS
    )
    shared = {
        "at": row.confirmed_at,
        "party": row.contractor,
        "deal": func.coalesce(-first_id, inline_literal(IMPORTED_DEAL)),
    }
    contract = select_row(row.project_id, "contract", amount=row.contracted, **shared)
    payment = select_row(row.project_id, "payment", amount=row.paid, **shared)
    return [
        Source(
            ["contract"], contract.where(row.contracted > inline_literal(0), first_id.is_(None), ~has_paper)
        ),
        Source(["payment"], payment.where(row.paid > inline_literal(0))),
    ]
