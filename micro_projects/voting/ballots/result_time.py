"""When a voter can expect the result."""

from __future__ import annotations

from flask_babel import gettext as _

from micro_projects.voting.rounds.models import Round
from micro_projects.voting.trustees.queries import has_trustees
from micro_projects.voting.trustees.rules import RETURN_DAYS
from micro_projects.web.formatting import last_minute


def describe_result_time(round_: Round) -> str:
    """Say when the count is expected. It waits for paper ballots to be entered and for the trustees' key."""
    closes = last_minute(round_.closes_at)
    days = (round_.entering_days if round_.on_paper else 0) + (RETURN_DAYS if has_trustees(round_) else 0)
    if not days:
        return str(_("投票于%(closes)s截止，截止后不久即可查看结果。", closes=closes))
    return str(_("投票于%(closes)s截止，结果预计在截止后%(days)d个工作日内公布。", closes=closes, days=days))
