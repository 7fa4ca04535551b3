"""Who stands where in one project: supervisors drawn for it, the firm's person, people with an interest."""

from __future__ import annotations

from collections.abc import Mapping

from micro_projects.community.people import queries as people
from micro_projects.execution import hookspecs as project_hooks
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.firms.models import Contractor
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.project import asked_queries, award_queries, queries, refusals
from micro_projects.execution.project.models import Project
from micro_projects.execution.settlement.models import Termination
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found


def supervisors(project: Project) -> set[int]:
    """Persons drawn to supervise a project; oversight answers."""
    if not project_hooks.find_project_supervisors.is_implemented():
        return set()
    drawn: set[int] = project_hooks.find_project_supervisors(project.id)
    return drawn


def require_supervisor(by: Actor, project: Project) -> None:
    """Refuse anybody who was not drawn for this very project (invariant 9)."""
    require(by.id in supervisors(project), refusals.NOT_SUPERVISOR)
    require_no_conflict_of_interest(by, project)


def require_no_conflict_of_interest(by: Actor, project: Project) -> None:
    """Refuse its authors, their households, who speaks for its firm or is tied to it: they do not check or pay."""
    require(by.id not in asked_queries.list_recused_people(project.id), refusals.HAS_INTEREST)


def firm_of(by: Actor) -> Contractor:
    """The firm somebody speaks for."""
    return require_found(award_queries.contractor_of(by.id), refusals.NO_CONTRACTOR)


def require_contractor(by: Actor, project: Project) -> Contract:
    """The contract in force, when `by` speaks for its firm; refused for every other firm."""
    firm = firm_of(by)
    contract = queries.contract(project.id)
    require(contract is not None and contract.contractor_id == firm.id, refusals.NOT_YOUR_CONTRACT)
    assert contract is not None
    return contract


def require_going_on(project: Project) -> None:
    """Refuse while a proposal to terminate it is open: what the council carried is not overtaken."""
    ending = queries.termination(project.id)
    require(ending is None or ending.closed_at is not None, refusals.TERMINATION_OPEN)


def is_being_replaced(ending: Termination | None) -> bool:
    """Whether a project's newest termination is of its contract only, and finance has not decided."""
    return ending is not None and ending.closed_at is None and ending.contract_id is not None


def with_firm(project: Project, person_id: int) -> set[int | None]:
    """Somebody, and whoever speaks for the firm under contract."""
    contract = queries.contract(project.id)
    return {person_id, award_queries.firm_person(contract.contractor_id)} if contract else {person_id}


def payee(request: PaymentRequest) -> int:
    """Who speaks now for the firm that asked: whoever wrote the request may have left."""
    return award_queries.contractor(request.invoice_issuer).person_id


def contract_in_force(project: Project) -> Contract:
    """The contract in force; refused when there is none."""
    return require_found(queries.contract(project.id), refusals.NOT_RUNNING)


def holds(project: Project) -> list[str]:
    """A supervisor's open holds on payments, in words; oversight answers."""
    return [str(reason) for told in project_hooks.collect_payment_holds.emit(project.id) for reason in told]


def open_findings(project: Project) -> list[int]:
    """Findings not yet closed; oversight answers."""
    return [int(f) for told in project_hooks.collect_open_findings.emit(project.id) for f in told]


def hands(project: Project, who: Mapping[str, int | None]) -> dict[str, str]:
    """Who had a hand in a payment (invariant 9), each under a token kept throughout the project.

    It is a hash under the vault's key: that people differ can be told by anybody, who they are by nobody.
    """
    vault = people.vault()
    return {did: vault.index("hand", f"{project.code}:{person}").hex()[:16] for did, person in who.items()}
