"""What the cover sheet for several claims says."""

from collections.abc import Sequence
from typing import Any

from micro_projects.community.places.models import Place
from micro_projects.execution.facts.rules import KINDS
from micro_projects.execution.money.funds.real_days import to_day
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.printing.descriptions import describe_community
from micro_projects.execution.project.models import Project
from micro_projects.kernel.money import Money
from micro_projects.web import context


def gather(community: Place, claims: Sequence[tuple[Project, Paper]]) -> dict[str, Any]:
    papers = [paper for _project, paper in claims]
    return describe_community(community) | {
        "year": to_day(context.now()).year,
        "payer": "、".join(dict.fromkeys(filter(None, (paper.payer for paper in papers)))),  # zh only
        "amount": Money.sum(paper.amount for paper in papers),
        "claim_count": len(claims),
        "receipt_count": sum(len(paper.lines) for paper in papers) or None,
        "claims": [
            (project.title, number, project.code, paper.party, KINDS[paper.kind].printed_move, paper.amount)
            for number, (project, paper) in enumerate(claims, 1)
        ],
    }
