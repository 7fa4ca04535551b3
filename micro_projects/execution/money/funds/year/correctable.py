"""Correcting an older year's account, which covered one batch and listed nothing open. Nobody types a figure."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit, Field
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.money.funds import figures
from micro_projects.execution.money.funds.statement import closing_queries
from micro_projects.execution.money.funds.statement.calculation import add_up
from micro_projects.execution.money.funds.statement.totals import compute_totals
from micro_projects.execution.money.funds.year import account_disclosure, account_queries, open_items
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.web.i18n.messages import build_message

COMPLETE = Refusal(
    "account_complete",
    N_("该全年决算已涵盖全部批次，数据均取自账簿。"),
    N_("如某笔账目有误，请在相应项目中冲回或更正。"),
)


@dataclass
class OlderYearAccount(Correctable):
    """The first batch's statement, which release 1.1 and earlier published as the whole year's."""

    kind = account_queries.RECORD_KIND
    roles = frozenset({"officer", "finance"})
    hint = N_("无需填写数字。勾选后，系统将按全部批次的账簿重新计算，并列出未结清的款项，可在下一页核对。")

    cycle: Cycle
    batches: Sequence[account_queries.ClosedBatch]

    @cached_property
    def _published_amounts(self) -> dict[str, Money]:
        flows, _later = closing_queries.flow_totals_split_at(self.cycle.id, self.batches[0].closing.ends_at)
        totals = compute_totals(add_up(flows))
        return {name: getattr(totals, name) for name in figures.LEDGER} | {"owed": ZERO, "unrecovered": ZERO}

    def find_obstacle(self) -> Refusal | None:
        """Refuse once the year has its complete account."""
        return COMPLETE if account_queries.find_published(self.cycle.id) else None

    def list_fields(self) -> Sequence[Field]:
        """Return the one box to tick, and the figures that follow from it."""
        return [
            Field("restated", N_("包括全部批次和未结清的款项"), "flag", False),
            *(
                Field(name, figures.LABELS[name], "money", amount, derived=True)
                for name, amount in self._published_amounts.items()
            ),
        ]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        account = account_queries.compute_account(self.batches)
        amounts = open_items.sum_open_items(account.open_items) | account.amounts
        return Assessment(
            [account_disclosure.summarise_account(self.cycle.year, account)],
            {
                name: amounts[name]
                for name, old in self._published_amounts.items()
                if amounts.get(name, ZERO) != old
            },
            frozenset({"officer", "finance", "district"}),
        )

    def find_entry(self) -> LogEntry | None:
        closing = self.batches[0].closing
        return db.session.get(LogEntry, (closing.log_id, closing.index))

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Publish the complete account. No money moves."""
        account_disclosure.disclose_account(self.cycle, now)


def list_account_records(subject: SubjectRow) -> list[Correctable]:
    """Return the account of a closed year, under its first batch."""
    batches = account_queries.list_closed_batches(subject.id)
    if not batches or batches[0].closing.cycle_id != subject.id:
        return []
    cycle = db.session.get_one(Cycle, subject.id)
    label = build_message(N_("全年决算"))
    page = Link("funds.statement", cycle.url_args)
    return [OlderYearAccount(subject, subject.code, batches[0].closing.id, label, page, cycle, batches)]
