"""Task-list items for workers about paper ballots: count a print run, return unused sheets, enter ballots."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import Executable, exists, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.expressions import in_or_below
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem
from micro_projects.voting.double_entry import queries
from micro_projects.voting.paper.models import PaperFinish, PaperRun, PaperStub
from micro_projects.voting.reconciliation.models import RoundDifference
from micro_projects.voting.rounds.models import RollMark, Round

_ROLES = frozenset({"worker"})
TAKE_BACK = N_("登记退回%(round)s没用的空白选票")


def items(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return a worker's paper-ballot tasks, in one query."""
    if not actor.roles & _ROLES:
        return []
    tasks: list[TaskItem] = []
    for round_, run, handed_in in db.session.execute(*_select_rounds_with_paper_tasks(actor)):
        facts = {"round": round_.code}
        if round_.state == "entering" and not handed_in:
            deadline = queries.deadline(round_)
            tasks.append(TaskItem(TAKE_BACK, "voting.paper_stacks", {"code": round_.code}, deadline, facts))
        elif round_.state == "entering":
            tasks.append(
                TaskItem(
                    N_("录入%(round)s的纸质选票：每张由两个人各录一遍"),
                    "voting.paper",
                    {"code": round_.code},
                    deadline=queries.deadline(round_),
                    facts=facts,
                )
            )
        else:
            args = {"code": round_.code, "number": run}
            tasks.append(TaskItem(N_("给%(round)s印好的选票点数"), "voting.paper_run", args, facts=facts))
    return tasks


@built_once
def _select_rounds_with_paper_tasks(actor: Actor) -> Executable:
    """Build the query for rounds in the actor's areas with print runs to count or paper ballots to enter."""
    handed_in = exists().where(RollMark.round_id == Round.id, RollMark.channel == "paper")
    has_outstanding_sheets = exists().where(
        PaperStub.round_id == Round.id, PaperStub.issue_id.is_not(None), PaperStub.ended == ""
    )
    awaits_return = has_outstanding_sheets & ~exists().where(RoundDifference.round_id == Round.id)
    finished = select(PaperFinish.round_id)
    return (
        select(Round, PaperRun.number, handed_in)
        .join(SubjectRow, SubjectRow.id == Round.id)
        .outerjoin(
            PaperRun,
            (PaperRun.round_id == Round.id)
            & (Round.state != "entering")
            & PaperRun.printed_at.is_not(None)
            & PaperRun.counted_at.is_(None)
            & PaperRun.given_up_at.is_(None),
        )
        .where(in_or_below(SubjectRow.path, actor.paths(*_ROLES)))
        .where(
            (Round.state.in_(("frozen", "open")) & PaperRun.id.is_not(None))
            | ((Round.state == "entering") & (handed_in | awaits_return) & Round.id.not_in(finished))
        )
        .order_by(Round.id, PaperRun.number)
    )
