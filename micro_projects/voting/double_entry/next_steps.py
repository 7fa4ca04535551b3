"""The next steps of paper ballots: counting print runs, double entry and rulings."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime
from functools import partial

from sqlalchemy import Executable, case, exists, func, select

from micro_projects.community.next_steps.assignment import (
    assign_step,
    involves_viewer,
    load_calendar,
)
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.voting.double_entry import queries
from micro_projects.voting.paper.models import PaperFinish, PaperPass, PaperRun, PaperStub
from micro_projects.voting.rounds.frozen_flats import find_involved
from micro_projects.voting.rounds.models import RollMark, Round
from micro_projects.voting.step_queries import OpenRound, list_resident_votes

TAKE_BACK = N_("登记退回未使用的空白选票")
ENTER = N_("录入纸质选票（每张由两人分别录入）")
FINISH = N_("两次录入均已完成，请清点票箱并结束录入")
RULE = N_("%(count)s张选票的两次录入不一致，请对照原票裁定")
_RULERS = ("worker", "officer", "moderator")
"""Who is asked first for a ruling."""

label_task("round.paper.count", NC_("task", "清点纸质选票"), Button.RECORD, detail="")
label_task("round.paper.enter", NC_("task", "录入纸质选票"), Button.ENTER)
label_task("round.paper.finish", NC_("task", "结束录入"), Button.CONFIRM)
label_task("round.paper.take_back", NC_("task", "收回空白选票"), Button.RECORD, detail="")
label_task("round.settle", NC_("task", "裁定录入差异"), Button.DECIDE)


def iter_entry_steps(scope: Scope) -> Iterator[NextStep]:
    """Yield the counting of printed ballots, the return of blank ones and the entry of those handed in."""
    if not involves_viewer(scope, *get_roles("paper.enter")):
        return
    rows = {
        row.round.id: row
        for row in list_resident_votes(scope, "frozen", "open", "entering")
        if row.round.on_paper
    }
    for round_id, run, handed_in, has_blanks_out, sole_entrant_id, is_entered in (
        db.session.execute(*_select_paper_status(list(rows))) if rows else ()
    ):
        row = rows[round_id]
        assign = partial(assign_step, scope, row.record, get_roles("paper.account"))
        if row.round.state != "entering":
            if run is not None:
                yield assign(
                    "round.paper.count",
                    N_("清点已印制的选票"),
                    row.link_to("voting.paper_run", number=run),
                    optional=True,
                )
            continue
        due = queries.deadline(row.round, scope.load_once(load_calendar))
        if handed_in:
            yield from _iter_open_entry_step(scope, row, sole_entrant_id, due, is_entered=is_entered)
        elif has_blanks_out and not row.has_difference:
            yield assign("round.paper.take_back", TAKE_BACK, row.link_to("voting.paper_stacks"), due=due)


def _iter_open_entry_step(
    scope: Scope, row: OpenRound, sole_entrant_id: int | None, due: datetime, *, is_entered: bool
) -> Iterator[NextStep]:
    """Yield the entry, for the workers if two of them can do it and else for all staff; or then its declaration."""
    assign = partial(assign_step, scope, row.record, due=due)
    if not is_entered:
        involved = find_involved(row.round.id)
        has_two = len(scope.find_people({"worker"}, row.record.place_id, excluding=involved)) > 1
        roles = {"worker"} if has_two else get_roles("paper.enter")
        page = row.link_to("voting.paper_entry")
        yield assign(roles, "round.paper.enter", ENTER, page, excluding=[sole_entrant_id, *involved])
    elif not queries.list_unsettled([row.round.id]):
        yield assign(
            get_roles("paper.finish"), "round.paper.finish", FINISH, row.link_to("voting.paper_finish")
        )


@built_once
def _select_paper_status(round_ids: Sequence[int]) -> Executable:
    """Select each round's first uncounted run, whether ballots are in or blanks out, and how far entry is."""
    uncounted_run = select(func.min(PaperRun.number)).where(
        PaperRun.round_id == Round.id,
        PaperRun.printed_at.is_not(None),
        PaperRun.counted_at.is_(None),
        PaperRun.given_up_at.is_(None),
    )
    sole_entrant = select(
        case(
            (
                (func.count(PaperPass.by_id.distinct()) == 1)
                & (func.count(PaperPass.finished_at) == func.count()),
                func.min(PaperPass.by_id),
            )
        )
    ).where(PaperPass.round_id == Round.id)
    return select(
        Round.id,
        uncounted_run.scalar_subquery(),
        case(
            (
                Round.state == "entering",
                exists().where(RollMark.round_id == Round.id, RollMark.channel == "paper"),
            )
        ),
        exists().where(
            PaperStub.round_id == Round.id, PaperStub.issue_id.is_not(None), PaperStub.ended == ""
        ),
        sole_entrant.scalar_subquery(),
        queries.match_entered_twice(Round.id),
    ).where(Round.id.in_(round_ids), ~exists().where(PaperFinish.round_id == Round.id))


def iter_ruling_steps(scope: Scope) -> Iterator[NextStep]:
    """Yield the ruling on differing entries, for those who made neither entry of some ballot."""
    rows = list_resident_votes(scope, "entering")
    unsettled = queries.list_unsettled([row.round.id for row in rows])
    for row in rows:
        entrant_ids = [
            {difference.first.by_id, difference.second.by_id}
            for difference in unsettled
            if difference.first.round_id == row.round.id
        ]
        if entrant_ids:
            barred = entrant_ids[0].intersection(*entrant_ids) | find_involved(row.round.id)
            is_local = scope.find_people(_RULERS, row.record.place_id, excluding=barred)
            yield assign_step(
                scope,
                row.record,
                _RULERS if is_local else get_roles("paper.settle"),
                name="round.settle",
                what=RULE,
                page=row.link_to("voting.paper_differences"),
                excluding=barred,
                due=queries.deadline(row.round, scope.load_once(load_calendar)),
                facts={"count": str(len(entrant_ids))},
            )
