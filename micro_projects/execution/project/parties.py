"""Lookups and checks for the people in a project: supervisors, the contractor and those with an interest."""

from __future__ import annotations

from collections.abc import Mapping

from micro_projects.community.people import queries as people_queries
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.execution.project import award_queries, hook_queries, queries, refusals
from micro_projects.execution.project.models import Project
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web import context

CLERKS = frozenset({"worker", "officer"})


def supervisors(project: Project) -> set[int]:
    if not execution_hookspecs.find_project_supervisors.is_implemented():
        return set()
    drawn: set[int] = execution_hookspecs.find_project_supervisors(project.id)
    return drawn


def require_supervisor(by: Actor, project: Project) -> None:
    """Raise `Refused` (403) unless `by` supervises this project and has no conflict of interest (invariant 9)."""
    require(by.id in supervisors(project), refusals.NOT_SUPERVISOR)
    require_no_conflict_of_interest(by, project)


def require_no_conflict_of_interest(by: Actor, project: Project) -> None:
    """Raise `Refused` (403) if `by` is an author, lives with one, or represents or is related to the contractor."""
    require(by.id not in hook_queries.list_recused_people(project.id), refusals.HAS_INTEREST)
    if project.is_imported:  # no opening of quotations has recorded the ties
        require(
            not execution_hookspecs.find_tied_people(project.id, [by.id], context.now()),
            refusals.HAS_INTEREST,
        )


def is_clerk(by: Actor, project: Project, firm: Contractor) -> bool:
    """Return whether `by` is staff who may enter the answers of a provider that works on paper."""
    return firm.person_id != by.person_id and by.holds(CLERKS, project.path) and firm.on_paper


def acts_for(by: Actor | None, project: Project, firm: Contractor | None) -> bool:
    """Return whether `by` represents the provider or may enter its answers."""
    return represents(by, firm) or (by is not None and firm is not None and is_clerk(by, project, firm))


def get_represented_contractor(by: Actor) -> Contractor:
    return require_found(award_queries.contractor_of(by.id), refusals.NO_CONTRACTOR)


def represents(by: Actor | None, firm: Contractor | None) -> bool:
    return by is not None and firm is not None and firm.person_id == by.person_id


def require_contractor(by: Actor, project: Project) -> Contract:
    """Return the project's current contract; raise `Refused` unless `by` represents its contractor."""
    contractor = get_represented_contractor(by)
    contract = queries.contract(project.id)
    require(contract is not None and contract.contractor_id == contractor.id, refusals.NOT_YOUR_CONTRACT)
    assert contract is not None
    return contract


def require_no_open_termination(project: Project) -> None:
    termination = queries.termination(project.id)
    require(termination is None or termination.closed_at is not None, refusals.TERMINATION_OPEN)


def is_being_replaced(ending: Termination | None) -> bool:
    """Return whether `ending` is a contractor replacement that finance has not yet decided."""
    return ending is not None and ending.closed_at is None and ending.contract_id is not None


def with_representative(project: Project, person_id: int) -> set[int | None]:
    contract = queries.contract(project.id)
    return (
        {person_id, award_queries.get_representative_id(contract.contractor_id)} if contract else {person_id}
    )


def payee(request: PaymentRequest) -> int:
    """Return the person id of the payee's current representative, who may not be the original requester."""
    return award_queries.contractor(request.invoice_issuer).person_id


def contract_in_force(project: Project) -> Contract:
    return require_found(queries.contract(project.id), refusals.NOT_RUNNING)


def holds(project: Project) -> list[str]:
    """Return the reasons for supervisors' open holds on the project's payments."""
    return [
        str(reason)
        for reasons in execution_hookspecs.collect_payment_holds.emit(project.id)
        for reason in reasons
    ]


def open_findings(project: Project) -> list[int]:
    """Return the ids of the project's unresolved findings and defects."""
    return [
        int(finding_id)
        for finding_ids in execution_hookspecs.collect_open_findings.emit(project.id)
        for finding_id in finding_ids
    ]


def pseudonymize_actors(project: Project, who: Mapping[str, int | None]) -> dict[str, str]:
    """Return `who` (step name -> person id) with each id replaced by a pseudonym that is stable within the project,
    for the public log (invariant 9).

    They are keyed hashes: anyone can see that the people differ, but not who they are.
    """
    vault = people_queries.vault()
    return {step: vault.index("hand", f"{project.code}:{person}").hex()[:16] for step, person in who.items()}
