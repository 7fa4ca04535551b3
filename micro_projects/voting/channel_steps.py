"""The next steps of a round's offline channels: letters, paper ballots and booths."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta

from sqlalchemy import ColumnElement, Executable, exists, select

from micro_projects.community.next_steps.assignment import (
    assign_step,
    involves_viewer,
)
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.voting.codes.models import BoothShift
from micro_projects.voting.codes.queries import TO_PRINT
from micro_projects.voting.double_entry.next_steps import iter_ruling_steps
from micro_projects.voting.paper.models import PaperRun
from micro_projects.voting.rounds.models import Round, RoundVoter
from micro_projects.voting.rounds.outage_extension import seems_closed
from micro_projects.voting.step_queries import list_resident_votes
from micro_projects.voting.trustees.queries import get_closing_time

SOON = timedelta(days=1)
LETTERS = N_("为尚无账号和投票信的居民打印投票信")
BALLOTS = N_("纸质选票尚未打印，请打印")
ANNOUNCE = N_("投票点尚未设置，请安排")
BOOTH = N_("投票点%(venue)s：办理签到、发放现场码")

label_task("round.print_letters", NC_("task", "打印投票信"), Button.PRINT, detail="")
label_task("round.print_ballots", NC_("task", "打印纸质选票"), Button.PRINT, detail="")
label_task("round.announce_booth", NC_("task", "安排投票点"), Button.ARRANGE, detail="")
label_task("round.staff_booth", NC_("task", "在投票点值守"), Button.OPEN)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return the workers' steps during a vote, which opens and closes without them, and the rulings after it."""
    if not involves_viewer(scope, *get_roles("paper.settle")):
        return []
    steps = list(iter_ruling_steps(scope))
    rows = {row.round.id: row for row in list_resident_votes(scope, "frozen", "open")}
    if not rows or not scope.is_for({"worker"}):
        return steps
    for round_id, lacks_letters, has_ballots, has_booth in db.session.execute(*_select_channels(list(rows))):
        row = rows[round_id]
        due = None if seems_closed(row.round, scope.now) else get_closing_time(row.round, scope.now)
        for channel, is_pending, name, what, endpoint in (
            ("letter_code", lacks_letters, "round.print_letters", LETTERS, "voting.letters"),
            ("paper", not has_ballots, "round.print_ballots", BALLOTS, "voting.paper"),
            ("booth", not has_booth, "round.announce_booth", ANNOUNCE, "voting.booths"),
        ):
            if is_pending and channel in row.round.channels.split():
                steps.append(
                    assign_step(
                        scope,
                        row.record,
                        {"worker"},
                        name,
                        what,
                        row.link_to(endpoint),
                        due=due,
                        optional=True,
                    )
                )
    shifts = select(BoothShift).where(
        BoothShift.round_id.in_(rows),
        BoothShift.closed_at.is_(None),
        BoothShift.ends_at > scope.now,
        BoothShift.starts_at < scope.now + SOON,
    )
    for shift in db.session.scalars(shifts.order_by(BoothShift.starts_at)):
        row = rows[shift.round_id]
        steps.append(
            assign_step(
                scope,
                row.record,
                {"worker"},
                name="round.staff_booth",
                what=BOOTH,
                page=row.link_to("voting.booth_shift", number=shift.number),
                due=shift.ends_at,
                facts={"venue": shift.venue},
                optional=True,
            )
        )
    return steps


@built_once
def _select_channels(round_ids: Sequence[int]) -> Executable:
    return select(
        Round.id, _match_unprinted_letters(), _match_ballots_printed(), _match_booth_announced()
    ).where(Round.id.in_(round_ids))


def _match_unprinted_letters() -> ColumnElement[bool]:
    return exists(
        select(RoundVoter.entry_id).where(RoundVoter.round_id == Round.id, TO_PRINT).correlate(Round)
    )


def _match_ballots_printed() -> ColumnElement[bool]:
    """Return the SQL condition that a round has a printed run of ballot papers that was not abandoned."""
    printed = PaperRun.printed_at.is_not(None) & PaperRun.given_up_at.is_(None)
    return exists().where(PaperRun.round_id == Round.id, printed)


def _match_booth_announced() -> ColumnElement[bool]:
    """Return the SQL condition that a round has a booth shift that was not cancelled before it began."""
    not_cancelled = BoothShift.closed_at.is_(None) | (BoothShift.closed_at >= BoothShift.starts_at)
    return exists().where(BoothShift.round_id == Round.id, not_cancelled)
