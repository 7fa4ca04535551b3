"""A project's cost as pages show it."""

from micro_projects.disclosure.corrections.prices import mark_price
from micro_projects.kernel.money import Money
from micro_projects.voting.rounds.models import RoundProject


def mark_cost(cost: Money, project: RoundProject) -> Money:
    """Return a project's cost for display. Only a corrected price costs a query."""
    return mark_price(cost, project.code) if project.has_corrected_price else cost
