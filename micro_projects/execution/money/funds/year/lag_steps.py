"""The offer of another batch when a year's spending has fallen behind the calendar."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date
from fractions import Fraction

from flask_babel import gettext as _

from micro_projects.community.next_steps.assignment import build_community_record, get_place_code
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.cycles.next_steps import load_batches
from micro_projects.execution.money.funds.year.queries import load_totals_by_year
from micro_projects.kernel.next_steps import Link, NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.proposals.step_queries import list_in_batches
from micro_projects.web.formatting import ZONE

MONTHS = range(7, 12)
"""A batch opened in December would not be decided within the year."""
LEAST_SHARE = Fraction(1, 4)
"""Less than this is mostly the reserves, and is no reason for a batch."""
LAGS = N_("资金使用偏慢：全年%(total)s已支付%(paid)s，还有%(left)s未安排，可再征集一批提案")
_UNDECIDED = ("submitted", "seconded", "screened_in", "deliberating", "advanced", "on_ballot", "selected")

label_task("funds.open_batch", NC_("task", "开启下一批"), Button.OPEN)


def list_lag_steps(scope: Scope) -> Iterator[NextStep]:
    """Yield an offer for each community that has a larger share of its money left than of its year."""
    today = scope.now.astimezone(ZONE).date()
    roles = get_roles("cycle.open_batch")
    if today.month not in MONTHS or scope.viewer is None or scope.viewer.roles.isdisjoint(roles):
        return
    share = max(LEAST_SHARE, Fraction((date(today.year, 12, 31) - today).days, 365))
    place_ids = list(scope.paths.keys() - _find_deciding_communities(scope, today.year))
    for (place_id, year), totals in load_totals_by_year(place_ids).items():
        if year == today.year and totals.unallocated > totals.total * share:
            yield NextStep(
                "funds.open_batch",
                build_community_record(scope, place_id, _("%(year)d年度资金", year=year), N_("进行中")),
                LAGS,
                Link("cycles.next_batch", {"place": get_place_code(scope, place_id), "year": year}),
                {"total": totals.total, "paid": totals.paid, "left": totals.unallocated},
                roles=roles,
                people=scope.find_people(roles, place_id),
                optional=True,
            )


def _find_deciding_communities(scope: Scope, year: int) -> set[int]:
    """Return the communities in which a batch of this year may still allocate money."""
    batches = [batch for batch in scope.load_once(load_batches).values() if scope.now < batch.cut_off]
    batches += [batch for _row, batch in list_in_batches(scope, *_UNDECIDED)]
    return {batch.record.place_id for batch in batches if batch.cycle.year == year}
