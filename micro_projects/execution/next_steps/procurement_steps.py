"""The steps between an invitation to quote and its award."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from micro_projects.execution.next_steps.people import WORKER, PeopleFinder
from micro_projects.execution.next_steps.queries import OpenProject
from micro_projects.execution.next_steps.rows import TaskRow
from micro_projects.execution.on_screen.procurement.award_options import AwardChoice
from micro_projects.execution.project import interest_queries
from micro_projects.kernel.next_steps import NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

QUOTE = N_("提交密封报价")
REINVITE = N_("无符合中选条件的报价：再次邀请")
RESCOPE = N_("无符合中选条件的报价：调整内容或金额")

label_task("project.quote", NC_("task", "提交密封报价"), Button.SUBMIT)
label_task("project.reinvite", NC_("task", "再次邀请报价"), Button.INVITE)
label_task("project.decide_withdrawal", NC_("task", "决定是否撤回"), Button.DECIDE)
label_task("project.rescope", NC_("task", "调整项目内容"), Button.EDIT)


def list_quote_steps(finder: PeopleFinder, project: OpenProject, task: TaskRow) -> Iterator[NextStep]:
    """Yield the optional step to quote, until the quotations are due."""
    if task.opens_at is None or task.opens_at <= finder.scope.now or project.row.not_ratified:
        return
    roles = frozenset({"contractor"})
    invited = finder.bidders - project.get_related("bidder", *interest_queries.PROPOSERS)
    step = NextStep(
        "project.quote",
        project.record,
        QUOTE,
        project.build_link("projects.quote"),
        roles=roles,
        due=task.opens_at,
        optional=True,
    )
    yield replace(step, people=finder.find_holders(project, roles) & invited)


def adapt_award_step(
    finder: PeopleFinder, step: NextStep, project: OpenProject, choice: AwardChoice
) -> NextStep:
    """Leave the award to officers who are free to choose a bidder; if none can win, offer what helps."""
    if choice.options:
        return replace(
            step, people=step.people - frozenset.intersection(*(option.tied for option in choice.options))
        )
    # A contractor that left before doing anything has left the other quotations valid, but took its advance.
    needs_top_up = choice.lacks_money and bool(project.contracts) and not project.contracts[-1].progress
    if not needs_top_up and choice.may_reinvite:
        return replace(
            step, name="project.reinvite", what=REINVITE, page=project.build_link("projects.reinvite")
        )
    # An officer who proposed the change could not confirm it.
    return replace(
        step,
        name="project.rescope",
        what=RESCOPE,
        page=project.build_link("projects.rescope"),
        roles=WORKER,
        people=finder.find_holders(project, WORKER),
    )
