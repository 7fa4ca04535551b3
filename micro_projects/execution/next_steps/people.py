"""Who can really take a project's step, and the way out if nobody can."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from functools import cached_property, partial

from sqlalchemy import (
    select,
)

from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.community.people import matching
from micro_projects.deliberation.council.recusals.interest_models import Interest
from micro_projects.execution.contractors import conflict_queries
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.queries import select_suspended
from micro_projects.execution.contractors.rules import PAYEE_KINDS
from micro_projects.execution.contractors.tie_rules import Overseer, ties
from micro_projects.execution.next_steps.queries import (
    OpenProject,
    load_buyers,
    load_open_projects,
)
from micro_projects.execution.next_steps.rows import ContractRow, TaskRow
from micro_projects.execution.on_screen.payments import queries as payment_queries
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.procurement.queries import list_barred_from_withdrawal
from micro_projects.execution.on_screen.settlement.models import RepairOrder
from micro_projects.execution.project import interest_queries, queries
from micro_projects.execution.project.step_rules import STEPS, find_barred
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, Remedy
from micro_projects.kernel.refusal import N_
lazy from micro_projects.execution.money.invoices.queries import load_paying_bodies
lazy from micro_projects.execution.money.invoices.rules import PayingBody, check_buyer

NO_SUPERVISOR = N_("须先确定居民监督员。")
SUPERVISOR_AWAY = N_("监督员目前无法办理，办理期限届满后将由他人接替。")
REACH_PROVIDER = N_("更换经办人，或改按单据登记")
OFFICER = frozenset({"officer"})
WORKER = frozenset({"worker"})


class PeopleFinder:
    """Assigns steps to people, loading what many projects share only once."""

    def __init__(self, scope: Scope) -> None:
        self.scope = scope
        self._holders: dict[tuple[frozenset[str], int], frozenset[int]] = {}

    @cached_property
    def bidders(self) -> set[int]:
        """The representatives of providers that may quote."""
        suspended = select_suspended(self.scope.now).correlate(None)
        query = select(Contractor.person_id).where(
            Contractor.kind.not_in(PAYEE_KINDS), Contractor.person_id.not_in(suspended)
        )
        return set(db.session.scalars(query))

    def find_holders(self, project: OpenProject, roles: frozenset[str]) -> frozenset[int]:
        """Return the available holders of `roles`; supervisors only if they serve on this project."""
        key = roles - {"supervisor"}, project.record.place_id
        if key not in self._holders:
            self._holders[key] = self.scope.find_people(*key)
        if "supervisor" in roles:
            return self._holders[key] | self.scope.filter_available(project.get_related("supervisor"))
        return self._holders[key]

    def find_barred(self, project: OpenProject, task: TaskRow) -> set[int | None]:
        """Return who may not do a task, by the rule of its action."""
        return set(find_barred(task.what, [task], partial(self._find_group, project, task)))

    def _find_group(self, project: OpenProject, task: TaskRow, group: str) -> Iterable[int | None]:
        if group == "project":
            firm = project.contract if project.row.proposal_id is None else None  # imported: no recorded ties
            tied = self._tied_to_firms[firm.person_id] if firm else set()
            return project.get_related(*interest_queries.RECUSED) | tied
        if group == "bidders":
            return list_barred_from_withdrawal(project.row.id)
        if group == "handlers":
            return project.get_related("handler")
        if (group == "repairer") != (task.mending_id is not None):
            return ()
        if group == "replaced_payee":
            is_current = project.contract and project.contract.id == task.contract_id
            return () if is_current else self._tied_to_replaced[task.ref_id]
        if self._declarers & self.find_holders(project, get_roles(STEPS[task.what].permission)):
            request = db.session.get_one(PaymentRequest, task.ref_id)
            return conflict_queries.barred_from(queries.by_id(project.row.id), request, self.scope.now)
        return self._tied_to_firms[task.repairer_id] if task.repairer_id else set()

    @cached_property
    def _declarers(self) -> set[int]:
        """The people with an entry in a council's register of interests."""
        return set(
            db.session.scalars(select(Interest.person_id).where(Interest.place_id.in_(self.scope.place_ids)))
        )

    @cached_property
    def _tied_to_replaced(self) -> dict[int, set[int]]:
        """The people with recorded ties to a replaced contractor, by the id of its payment request."""
        return payment_queries.load_payee_ties(
            [project.row.id for project in self.scope.load_once(load_open_projects)]
        )

    @cached_property
    def _tied_to_firms(self) -> dict[int, set[int]]:
        """The role holders whose details match a repairer's or an imported project's firm, by its representative."""
        projects = self.scope.load_once(load_open_projects)
        ids = [
            project.contract.person_id
            for project in projects
            if project.contract and not project.row.proposal_id
        ]
        is_repairer = Contractor.id.in_(select(RepairOrder.contractor_id))
        firms = db.session.scalars(
            select(Contractor).where(is_repairer | Contractor.person_id.in_(ids))
        ).all()
        roles = {role for rule in STEPS.values() if rule.impartial for role in get_roles(rule.permission)}
        staff = [key for key, actor in self.scope.actors.items() if actor.roles & roles]
        overseers = [Overseer(key, "", marks) for key, marks in matching.marks_of(staff).items()]
        return {
            bidder.person_id: {tie.person for tie in ties([bidder], overseers) if tie.person}
            for bidder in conflict_queries.bidders(firms, self.scope.now)
        }

    def assign_provider(self, step: NextStep, project: OpenProject, contract: ContractRow) -> NextStep:
        """Give a step to the contractor."""
        roles = frozenset({"contractor"})
        people = self.find_holders(project, roles) & {contract.person_id}
        if people:
            return replace(step, roles=roles, people=people)
        page = Link("projects.speaker", {"credit_code": contract.credit_code})
        return replace(
            step,
            roles=roles,
            remedy=Remedy(REACH_PROVIDER, page, OFFICER, self.find_holders(project, OFFICER)),
        )

    def assign_repairer(self, step: NextStep, project: OpenProject, person_id: int) -> NextStep:
        """Give a claim to the repairing company. Unclaimed, the order lapses."""
        people = self.find_holders(project, frozenset({"contractor"})) & {person_id}
        optional = step.optional or not people
        return replace(step, roles=frozenset({"repairer"}), people=people, optional=optional)

    def has_wrong_buyer(self, project: OpenProject, task: TaskRow) -> bool:
        names = self._buyers[task.payment_id] if task.payment_id else []
        path = self.scope.paths[project.record.place_id]
        return not all(check_buyer(name, self._paying_bodies[path]).met for name in names)

    @cached_property
    def _buyers(self) -> dict[int, list[str]]:
        projects = self.scope.load_once(load_open_projects)
        return load_buyers(
            [task.payment_id for project in projects for task in project.tasks if task.payment_id]
        )

    @cached_property
    def _paying_bodies(self) -> dict[str, list[PayingBody]]:
        return load_paying_bodies(self.scope.paths.values())
