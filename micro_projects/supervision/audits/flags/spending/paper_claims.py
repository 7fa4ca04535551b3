"""What a project's papers say that it spent and delivered."""

from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.supervision.audits.flags.paper_queries import PaperWork
from micro_projects.supervision.audits.flags.spending import quantity_rules
from micro_projects.supervision.audits.flags.spending.delivery_rules import count_promised_sessions
from micro_projects.supervision.audits.flags.spending.rows import Claim, Line


def add_papers(claim: Claim, work: PaperWork) -> None:
    """Deliveries are in prose, so they are measured only once accepted or settled, and if each gives a count."""
    standing, deliveries = work.standing, work.list_papers("delivery")
    claim.is_on_paper, claim.spent = True, standing.cost.fen
    claim.expenses += work.expenses
    claim.bills = work.bills
    claim.delivery_days = [fact.day for fact in deliveries]
    if not deliveries:
        return
    counted = [_count(claim, fact) for fact in deliveries]
    is_rescoped = any(fact.changes_scope for fact in work.facts)
    claim.is_complete = (
        bool(standing.account or standing.accepted_on)
        and all(counted)
        and not (is_rescoped or claim.is_imported or claim.lines)
    )
    if claim.is_complete:
        claim.lines = [line for lines in counted for line in lines]
        claim.line_ids = [0] * len(claim.lines)


def _count(claim: Claim, delivery: ProjectFact) -> list[Line]:
    """Return its items, or its session with the attendance. A whole course's paper must give the total."""
    day, text = delivery.day, delivery.text
    if claim.kind != "service":
        return [Line(day, clause, count) for clause, count in quantity_rules.list_pieces(text) if count]
    people = quantity_rules.count_people(text)
    is_clear = count_promised_sessions(claim) <= 1 or quantity_rules.read_total(text)
    return [Line(day, text, people)] if people and is_clear else []
