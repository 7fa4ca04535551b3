"""The next real thing in a project on paper: a claim to follow, a sum to pay or a paper to enter."""

from collections.abc import Iterator, Sequence
from datetime import datetime
from functools import cached_property
from typing import Any

from sqlalchemy import Row, select

from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.execution.facts.queries import load_facts
from micro_projects.execution.facts.rules import KINDS, add_up
from micro_projects.execution.money.funds.real_days import to_day
from micro_projects.execution.papers.likely import list_likely
from micro_projects.execution.payables.queries import find_held
from micro_projects.execution.payables.rules import list_payables
from micro_projects.execution.project.size_rules import PETTY, is_small
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import Money
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.web.formatting import ZONE

type ProjectRow = Row[*tuple[Any, ...]]
ENTERING, PAYING = "project.enter_papers", "project.pay"
CLAIM_TASKS = {
    "returned": (N_("付款申请被退回，请修改后再交"), NC_("task", "修改被退回的申请")),
    "drafted": (N_("付款申请已填好，请签字后交上去"), NC_("task", "交付款申请")),
    "handed_in": (N_("付款申请已交上去，付款后请录入凭证"), NC_("task", "跟进付款")),
}
"""The wording and title by a claim's step, the most pressing first. They give no sum, since a draft is not public."""
_RETAINED = (N_("到期后退还质保金%(amount)s"), NC_("task", "退还质保金"))
_SIGNED = (N_("打印的表单签好后，拍照上传"), NC_("task", "上传签好的单据"))
_DRAFT = (N_("有单据草稿尚未提交"), NC_("task", "提交单据草稿"))
_HELD = N_("付款已暂停，或尚有问题未整改")

for _what, _title in (
    *CLAIM_TASKS.values(),
    *(kind.owed_task for kind in KINDS.values() if kind.pays),
    *(kind.task for kind in KINDS.values() if kind.task),
    _RETAINED,
    _SIGNED,
    _DRAFT,
):
    label_task(_what, _title, Button.OPEN)
label_task(ENTERING, NC_("task", "录入单据"), Button.ENTER, detail="")
label_task(PAYING, NC_("task", "办理付款"), Button.OPEN)


class Agenda:
    """The facts behind the rows of `next_steps`, loaded for all of them at once."""

    def __init__(self, rows: Sequence[ProjectRow], now: datetime) -> None:
        self._rows, today = [row for row in rows if not row.has_waiting], to_day(now)
        begun = [row.id for row in self._rows if row.on_paper or row.state != "funded"]
        facts = load_facts(begun) if begun else {}
        self._kinds = {row.id: {fact.kind for fact in facts.get(row.id, ())} for row in self._rows}
        self._standings = {row.id: add_up(facts.get(row.id, ())) for row in self._rows}
        self._today = today
        self._payables = {
            row.id: list_payables(self._standings[row.id], today, is_terminated=row.state == "terminated")
            for row in self._rows
            if row.on_paper
        }
        owing = [key for key, found in self._payables.items() if any(row.is_due(today) for row in found)]
        self._held = find_held(owing, today)

    @cached_property
    def _rulesets(self) -> dict[int, Ruleset]:
        query = select(Cycle.id, Cycle.pack_json).where(Cycle.id.in_({row.cycle_id for row in self._rows}))
        return {key: Ruleset.thawed(frozen.encode()) for key, frozen in db.session.execute(query)}

    def list_steps(self, row: ProjectRow, record: OpenRecord) -> Iterator[NextStep]:
        """Yield the steps, still without their people."""
        yield from self._list_paying_steps(row, record)
        if row.missing or row.unassigned:  # that task leads to the same page
            return
        papers = Link("projects.papers", {"code": record.code})
        if row.has_printed and not row.claim_step:
            pile = Link("projects.show_pile", {"place": row.community})
            yield NextStep(ENTERING, record, _SIGNED[0], pile, optional=not row.awaits_papers)
        elif row.awaits_papers:
            yield NextStep(ENTERING, record, self._name_next_paper(row), papers)
        elif row.has_draft and not row.claim_step:
            yield NextStep(ENTERING, record, _DRAFT[0], papers, optional=True)

    def _list_paying_steps(self, row: ProjectRow, record: OpenRecord) -> Iterator[NextStep]:
        """A claim stands for what is due. Retention that is not due yet is a wait, as on screen."""
        page, payables = (
            Link("projects.list_payables", {"place": row.community}),
            self._payables.get(row.id, []),
        )
        due = [payable for payable in payables if payable.is_due(self._today)]
        kinds = list(dict.fromkeys(payable.kind for payable in due))
        if row.claim_step:
            is_optional = row.claim_step == "handed_in" or not due
            yield NextStep(PAYING, record, CLAIM_TASKS[row.claim_step][0], page, optional=is_optional)
        for kind in kinds[1:] if row.claim_step else kinds:
            facts = {"amount": Money.sum(payable.amount for payable in due if payable.kind == kind)}
            blocked = (_HELD,) if (row.id, kind) in self._held else ()
            yield NextStep(PAYING, record, KINDS[kind].owed_task[0], page, facts, blocked=blocked)
        for payable in (payable for payable in payables if payable not in due and not row.awaits_papers):
            since = midnight(payable.since, ZONE)
            yield NextStep(PAYING, record, _RETAINED[0], page, {"amount": payable.amount}, not_before=since)

    def _name_next_paper(self, row: ProjectRow) -> str:
        standing = self._standings[row.id]
        is_minor = not standing.contracts and is_small(
            row.kind if row.by_kind else "works", row.asked or row.approved, self._rulesets[row.cycle_id]
        )
        likely = list_likely(
            standing, self._kinds[row.id], (), is_small=is_minor, is_petty=row.approved <= PETTY
        )
        return next(task[0] for kind in (*likely, "account") if (task := KINDS[kind].task))
