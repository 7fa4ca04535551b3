"""Correcting a contract that was entered differently from the signed paper. It never exceeds the award."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from functools import cached_property
from typing import Any

from sqlalchemy import select

from micro_projects.community.inbox import actions as inbox
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit, Field
from micro_projects.execution.money.funds import project_actions
from micro_projects.execution.on_screen.contracts.actions import require_plan
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.contracts.published_delay import list_delay_records
from micro_projects.execution.on_screen.contracts.template import PlannedMilestone, Terms
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.procurement.models import Award
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.execution.on_screen.settlement import rules as settlement_rules
from micro_projects.execution.project import award_queries, hook_queries, parties, task_actions
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web import slips
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

_TERMS = ("number", "amount", "advance", "signed_on", "starts_on", "ends_on")
_OPEN_STATES = ("contracted", "executing", "suspended", "acceptance", "rectifying", "accepted", "settling")
RAISED = N_("签订合同时多退回的%(amount)s将从年度资金转回项目，不动用变更预备金。")
LOWERED = N_("多记的%(amount)s将按原资金渠道退回。")
DELAY_CHANGES = N_("逾期天数由%(old)d天变为%(new)d天。")
PENALTY_CHANGES = N_("违约金由%(old)s变为%(new)s。")
POSTED = N_("项目%(code)s的合同金额登记有误，由%(old)s更正为%(new)s。")
TELL_CONTRACTOR = N_("项目%(code)s登记的合同内容已更正，请与您持有的合同核对。")
ACCOUNT_CLOSED = Refusal(
    "contract_closed",
    N_("项目已决算或终止，合同无法再更正。"),
    N_("请添加补充说明，写明实际情况。如有多付款项，请登记发现事项并予以追回。"),
)
OVER_AWARD = Refusal(
    "correction_over_award",
    N_("更正后的合同金额不能超过%(limit)s。"),
    N_("如价格或内容确有变化，请提出变更。"),
    422,
)
BELOW_REQUESTED = Refusal(
    "correction_below_requested",
    N_("更正后的预付款或节点款不得为负数，也不得低于已申请付款的金额。"),
    N_("请一并更正各节点金额。如已申请付款，请先退回或冲回。"),
    422,
)


@dataclass
class SignedContract(Correctable):
    """The terms as signed, without later variations and pauses. Fields are named as in the contract's log entry."""

    kind = "contract"
    roles = frozenset({"officer"})
    hint = N_("请按已签署的合同填写。如签订后价格、期限或内容发生变化，请提出变更，不要在此更正。")

    project: Project
    contract: Contract

    @cached_property
    def _milestones(self) -> dict[str, Milestone]:
        """The milestones, by the prefix of their field names."""
        return {f"milestones-{row.number - 1}-": row for row in project_queries.milestones(self.contract.id)}

    def list_fields(self) -> Sequence[Field]:
        """Return the terms and each milestone's payment and date. Imported amounts are opening balances."""
        contract = self.contract
        is_imported = self.contract.award_id is None
        fields = [
            Field("number", N_("合同编号"), "code", contract.number, max_length=60),
            Field("amount", N_("合同金额"), "money", contract.amount, derived=is_imported),
            Field("advance", N_("预付款"), "money", contract.advance, optional=True, derived=is_imported),
            Field("signed_on", N_("签订日期"), "date", contract.signed_on),
            Field("starts_on", N_("开始日期"), "date", contract.starts_on),
            Field("ends_on", N_("完成日期"), "date", contract.planned_on or contract.ends_on),
        ]
        for prefix, row in self._milestones.items():
            fields += [
                Field(
                    prefix + "amount",
                    N_("节点款"),
                    "money",
                    row.amount,
                    row.title,
                    optional=True,
                    derived=is_imported,
                ),
                Field(prefix + "due_on", N_("完成日期"), "date", row.planned_on or row.due_on, row.title),
            ]
        return fields

    def find_obstacle(self) -> Refusal | None:
        """Refuse once the final account rests on the contract."""
        return None if self.project.state in _OPEN_STATES else ACCOUNT_CLOSED

    def list_interested(self) -> Collection[int]:
        return hook_queries.list_recused_people(self.project.id)

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Validate the terms as a new contract's, and against what has been requested under it."""
        parties.require_no_conflict_of_interest(edit.requester, self.project)
        parties.require_no_open_termination(self.project)
        old = {field.name: field.value for field in self.list_fields()}
        derived = self._fit_plan(old, edit.values)
        new = {**old, **edit.values, **derived}
        difference = new["amount"] - old["amount"]
        effects = []
        if difference:
            awarded = db.session.get_one(Award, self.contract.award_id).amount
            limit = min(awarded, old["amount"] + project_actions.sum_contract_savings(self.project.subject))
            require(ZERO < new["amount"] <= limit, OVER_AWARD, limit=limit)
            slips.check_amount(self.code, new["amount"], awarded, slips.AWARD)
            effects = [
                build_message(RAISED if difference > ZERO else LOWERED, amount=max(difference, -difference))
            ]
        self._require_requests_covered(new)
        plan = [
            PlannedMilestone(
                row.title, row.evidence, row.weight, new[prefix + "amount"], new[prefix + "due_on"]
            )
            for prefix, row in self._milestones.items()
        ]
        require_plan(self.project, Terms(**{name: new[name] for name in _TERMS}), plan)
        today = now.astimezone(ZONE).date()
        slips.check_signing_date(self.code, new["signed_on"], today)
        if "ends_on" in edit.values:
            slips.check_deadline(self.code, new["ends_on"], today)
        effects += self._describe_penalty(old, new, now)
        return Assessment(effects, derived, frozenset({"finance", "officer"}))

    def _describe_penalty(
        self, old: Mapping[str, Any], new: Mapping[str, Any], now: datetime
    ) -> list[Sentence]:
        """Say how the days of delay and the penalty change, as they stand today."""
        contract = self.contract
        before = settlement_queries.penalty(contract, now)
        last = max(contract.ends_on + (new["ends_on"] - old["ends_on"]), new["starts_on"])
        days = replace(before.delay, last=last).days
        penalty = settlement_rules.penalty(new["amount"], contract.penalty, contract.penalty_most, days)
        if before.waiver:
            penalty = min(penalty, before.waiver.stands)
        effects = []
        if days != before.delay.days:
            effects.append(build_message(DELAY_CHANGES, old=before.delay.days, new=days))
        if penalty != before.stands:
            effects.append(build_message(PENALTY_CHANGES, old=before.stands, new=penalty))
        return effects

    def _fit_plan(self, old: Mapping[str, Any], typed: Mapping[str, Any]) -> dict[str, Any]:
        """Let the last milestone follow a new total or end, unless the plan was corrected too."""
        new = {**old, **typed}
        last = list(self._milestones)[-1]
        derived = {}
        difference = (new["amount"] - new["advance"]) - (old["amount"] - old["advance"])
        if difference and not any(name.endswith("-amount") for name in typed):
            derived[last + "amount"] = old[last + "amount"] + difference
        due = last + "due_on"
        if (
            "ends_on" in typed
            and due not in typed
            and (old[due] == old["ends_on"] or old[due] > new["ends_on"])
        ):
            derived[due] = new["ends_on"]
        return derived

    def _require_requests_covered(self, new: Mapping[str, Any]) -> None:
        requests = [
            request
            for request in project_queries.payments(self.project.id)
            if request.contract_id == self.contract.id and request.state not in project_queries.VOID_PAYMENTS
        ]
        advances = Money.sum(request.amount for request in requests if request.kind == "advance")
        require(new["advance"] >= advances, BELOW_REQUESTED)
        variations = db.session.scalars(
            select(Variation).filter_by(contract_id=self.contract.id, state="effective")
        ).all()
        for prefix, row in self._milestones.items():
            varied = Money.sum(
                variation.amount for variation in variations if variation.milestone_id == row.id
            )
            requested = Money.sum(request.amount for request in requests if request.milestone_id == row.id)
            require(new[prefix + "amount"] >= max(ZERO, requested - varied), BELOW_REQUESTED)

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Store the terms, post the difference, move the deadlines and tell the contractor."""
        contract = self.contract
        values = edit.values
        milestones = self._milestones
        old_amount = contract.amount
        for name in _TERMS:
            if name == "ends_on" and name in values:
                _set_signed_date(contract, name, values[name])
            elif name in values:
                setattr(contract, name, values[name])
        contract.ends_on = max(contract.ends_on, contract.starts_on)
        for prefix, row in milestones.items():
            row.amount = values.get(prefix + "amount", row.amount)
            if prefix + "due_on" in values:
                _set_signed_date(row, "due_on", values[prefix + "due_on"])
        db.session.flush()
        if "amount" in values:
            message = build_message(POSTED, code=self.code, old=old_amount, new=contract.amount)
            project_actions.correct_contract(by, self.subject, old_amount, contract.amount, message, now)
        if any(name.endswith(("due_on", "ends_on")) for name in values):
            task_actions.postpone(self.project, 0, now)
        start = db.session.scalar(
            select(ProjectTask).filter_by(project_id=self.project.id, what="start", met_at=None)
        )
        if start and "starts_on" in values:
            start.due_at = max(task_actions.end_of(contract.starts_on), now)
            start.overdue_at = None
        inbox.send_notification(
            [award_queries.get_representative_id(contract.contractor_id)],
            build_message(TELL_CONTRACTOR, code=self.code),
            f"/corrections/{self.code}",
            now,
        )


def _set_signed_date(row: Contract | Milestone, column: str, signed: date) -> None:
    """Set a date as signed, keeping the days that variations and pauses have added since."""
    current = getattr(row, column)
    setattr(row, column, signed + (current - (row.planned_on or current)))
    if row.planned_on:
        row.planned_on = signed


def list_contract_records(project: Project) -> list[Correctable]:
    contract = project_queries.contract(project.id)
    if contract is None:
        return []
    label = build_message(N_("合同金额和日期"))
    page = Link("projects.project", {"code": project.code})
    return [
        SignedContract(project.subject, project.code, contract.id, label, page, project, contract),
        *list_delay_records(project, contract),
    ]
