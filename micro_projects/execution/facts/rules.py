"""What a project's facts add up to, and what its papers then show. The order of entry never matters."""

from collections.abc import Iterable, Mapping
from datetime import date

from micro_projects.execution.facts.balances import Standing
from micro_projects.execution.facts.case import Case, Contents, Setting
from micro_projects.execution.facts.fact import STAGES, ProjectFact
from micro_projects.execution.facts.kinds import account, agreements, filed, payments, work
from micro_projects.execution.facts.kinds.base import Kind
from micro_projects.execution.facts.outcomes import Outcome

KINDS: dict[str, Kind] = {
    kind.code: kind()
    for kind in (
        filed.Application,
        filed.Reply,
        agreements.Comparison,
        agreements.AwardNotice,
        agreements.Contract,
        agreements.Change,
        agreements.Ending,
        work.Delivery,
        work.Inspection,
        work.Acceptance,
        filed.Handover,
        filed.Review,
        payments.Payment,
        payments.Reimbursement,
        payments.Invoice,
        payments.Release,
        payments.Refund,
        account.Account,
        filed.Assessment,
        filed.Note,
    )
}
"""Facts of one day count in this order."""
POSITIONS = {code: position for position, code in enumerate(KINDS)}
LABELS = {code: kind.label for code, kind in KINDS.items()}
FILED_ONLY = tuple(code for code, kind in KINDS.items() if kind.is_filed_only)
PAYING = tuple(code for code, kind in KINDS.items() if kind.pays)
SPENDING = tuple(code for code in PAYING if not KINDS[code].gives_back)
MOVING_MONEY = tuple(code for code, kind in KINDS.items() if kind.pays or kind.gives_back)
ENCLOSURES = frozenset(kind.enclosure for kind in KINDS.values()) - {""}
_RANKS = {stage: rank for rank, stage in enumerate(STAGES)}


def sort_facts(facts: Iterable[ProjectFact]) -> list[ProjectFact]:
    """Return the facts as they happened. Ties are broken by their content, never by when they were typed."""
    return sorted(
        facts,
        key=lambda fact: (
            fact.day,
            POSITIONS[fact.kind],
            bool(fact.is_passed),
            not fact.is_partial,
            fact.amount.fen,
            fact.withheld.fen,
            fact.party,
        ),
    )


def _count(fact: ProjectFact, standing: Standing) -> None:
    kind = KINDS[fact.kind]
    if not kind.is_filed_only:
        standing.days[fact.kind] = fact.day
        kind.count(fact, standing)
        if _RANKS[kind.stage] > _RANKS[standing.stage]:
            standing.stage = kind.stage


def count_facts(facts: Iterable[ProjectFact], until: date = date.max) -> Standing:
    """Like `add_up`, for a reader that needs neither lines nor each balance's part of the final account."""
    standing = Standing()
    for fact in sort_facts(fact for fact in facts if fact.day <= until):
        _count(fact, standing)
    return standing


def add_up(facts: Iterable[ProjectFact], until: date = date.max) -> Standing:
    """Return the stage and balances at the end of the day `until`."""
    standing = count_facts(facts, until)
    if standing.account:
        account.settle(standing)
    return standing


def find_outcomes(
    facts: Iterable[ProjectFact], contents: Mapping[int, Contents], setting: Setting
) -> dict[int, list[Outcome]]:
    """Match a project's papers with each other and with the rules. Return the outcomes of those that have any."""
    ordered = sort_facts(facts)
    case = Case(ordered, setting, add_up(ordered))
    money = case.final.cost - setting.overspent
    found, highest = {}, money
    for fact in ordered:
        _count(fact, case.so_far)
        outcomes = []
        if setting.overspent and (cost := min(case.so_far.cost, case.final.cost)) > highest:
            outcomes.append(Outcome("over_money", cost - highest))
            highest = cost
        if fact.paper_id is None:
            continue
        kind, paper = KINDS[fact.kind], contents[fact.paper_id]
        if not (setting.is_imported and fact.day <= setting.approved_on):  # it was signed under other rules
            if fact.day < setting.approved_on and not kind.may_precede_approval:
                outcomes.append(Outcome("before_approval", fact.amount))
            outcomes += kind.check(fact, paper, case)
        outcomes += map(Outcome, sorted(paper.found))
        if outcomes:
            found[fact.paper_id] = [
                outcome._replace(is_certain=True) if outcome.code in paper.absent else outcome
                for outcome in outcomes
            ]
    return found
