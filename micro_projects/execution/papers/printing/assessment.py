"""What a self-assessment (绩效自评表) says. Only the spending rate has a score by formula; the others are typed."""

from decimal import Decimal
from typing import Any

from micro_projects.execution.facts.balances import Standing
from micro_projects.execution.papers.printing import queries
from micro_projects.execution.project.models import Project
from micro_projects.kernel.money import Money

_RATE_POINTS = 10


def describe(project: Project, standing: Standing, available: Money) -> dict[str, Any]:
    rate = Decimal(standing.paid.fen) / available.fen
    rating = queries.find_rating(project.id)
    return {
        "approved_wan": _in_ten_thousands(project.approved),
        "available_wan": _in_ten_thousands(available),
        "paid_wan": _in_ten_thousands(standing.paid),
        "rate": f"{rate:.1%}",
        "rate_score": f"{min(rate, Decimal(1)) * _RATE_POINTS:.1f}",
        "available": available,
        "cost": standing.spent if standing.final is None else standing.final,
        "done_on": standing.done_on,
        "solved": rating and f"参与评价的{rating.answers}人中，{rating.yes}人认为问题已解决",  # zh only
        "satisfaction": rating and f"{rating.satisfaction / rating.answers:.1f}分（满分5分）",  # zh only
    }


def _in_ten_thousands(amount: Money) -> str:
    """Keep every fen, since rounded rows would not add up."""
    return f"{(Decimal(amount.fen) / 1_000_000).normalize():f}"
