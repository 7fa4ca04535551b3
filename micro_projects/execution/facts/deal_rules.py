"""Which contract or payee a paper belongs to, if its typist chose none. The answer is then stored."""

from micro_projects.execution.facts.balances import Balance, Standing
from micro_projects.execution.facts.fact import IMPORTED_DEAL, ProjectFact
from micro_projects.execution.facts.names import is_part_of_other, is_same_name
from micro_projects.execution.facts.rules import KINDS


def list_choices(kind: str, standing: Standing) -> list[Balance]:
    """Return what a paper can belong to. A contract can join only a payee who has none yet."""
    named = [row for row in standing.balances.values() if row.deal is not None and row.party]
    if kind == "contract":
        return [row for row in named if not (row.contract or row.is_claimant)]
    has_claimants = kind in ("invoice", "refund") or KINDS[kind].is_claim
    return [
        *standing.contracts,
        *(row for row in named if not row.contract and (has_claimants or not row.is_claimant)),
    ]


def find_candidates(fact: ProjectFact, standing: Standing) -> tuple[list[Balance], bool]:
    """Return the balances that a paper may mean, and whether there is surely just one. With none, it opens its own."""
    choices = list_choices(fact.kind, standing)
    imported = standing.balances.get(IMPORTED_DEAL)
    terms = imported and imported.contract
    if imported and terms and (fact.kind, fact.amount, None) == (terms.kind, terms.amount, terms.paper_id):
        return [imported], True  # an imported contract's own paper, entered for its terms
    if not fact.party:
        exact = standing.in_force or standing.contracts
    else:
        exact = [row for row in choices if any(is_same_name(fact.party, name) for name in row.payees)]
    if exact:
        return exact, len(exact) == 1
    if KINDS[fact.kind].gives_back:  # it can only come from where money went
        paid = [row for row in standing.balances.values() if row.payments and row.deal is not None]
        return paid, len(paid) == 1
    may_ask = "deal" in KINDS[fact.kind].fields
    return [row for row in choices if may_ask and is_part_of_other(fact.party, row.party)], False
