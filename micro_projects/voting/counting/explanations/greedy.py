"""Explain why each project was or was not funded under a greedy rule."""

from __future__ import annotations

from dataclasses import replace

from micro_projects.voting.counting.budget_state import AllocationStep
from micro_projects.voting.counting.explanations.counterfactuals import WhatIf
from micro_projects.voting.counting.explanations.explanation_data import Explanation, MoreOf
from micro_projects.voting.counting.round_data import Number, Project
from micro_projects.voting.counting.rules import Count

NO_TURN = ("withdrawn", "below_threshold")


def explain_greedy(counted: Count) -> dict[str, Explanation]:
    """Return each project's explanation for a greedy count, by id in rank order, including counterfactuals."""
    allocation = counted.allocation
    assert allocation.terms is not None
    ids_by_score: dict[Number, list[str]] = {}
    for project in allocation.contest:
        ids_by_score.setdefault(counted.scores[project.id], []).append(project.id)
    projects = {project.id: project for project in counted.data.projects}
    what_if = WhatIf(
        counted.standing, allocation.terms, allocation.contest, allocation.purses, allocation.threshold
    )
    more_of: MoreOf = "voters" if counted.data.form == "approval" else "points"
    explanations: dict[str, Explanation] = {}
    funded_above: list[str] = []
    for rank, step in enumerate(allocation.turns, start=1):
        project = projects[step.project]
        explanation = add_step_details(build_base_explanation(counted, project, step, rank), step)
        others = what_if.without(project)
        extra_votes = None if step.funded else what_if.more(project, others)
        highest_cost = what_if.highest_cost(project, others)
        explanation = replace(explanation, more_votes=extra_votes, more_of=more_of, highest_cost=highest_cost)
        if step.outcome not in NO_TURN:
            tied = tuple(other for other in ids_by_score[explanation.score] if other != project.id)
            # Includes a draw among the other tied projects.
            decided = any(tie.score == explanation.score for tie in counted.ties)
            explanation = replace(explanation, above=tuple(funded_above), tied_with=tied, tie_decided=decided)
        explanations[project.id] = explanation
        if step.funded:
            funded_above.append(project.id)
    return explanations


def build_base_explanation(counted: Count, project: Project, turn: AllocationStep, place: int) -> Explanation:
    """Build the part of a project's explanation that is common to all rules and outcomes."""
    project_ties = [tie for tie in counted.ties if project.id in tie.order]
    budget = counted.data.budget
    return Explanation(
        project=project.id,
        name=project.name or project.id,
        outcome=turn.outcome,
        funded=turn.funded,
        form=counted.data.form,
        score=counted.scores[project.id],
        votes=counted.votes[project.id],
        rank=None if project.withdrawn else place,
        ranked=sum(not other.withdrawn for other in counted.data.projects),
        cost=project.cost,
        budget=budget,
        tie_rule=counted.standing.ties.rule,
        tie_decided=bool(project_ties),
        tie_open=any(tie.undrawn for tie in project_ties),
        ties=tuple(tie for tie in project_ties if tie.order[0] == project.id),
        threshold=counted.allocation.threshold,
        beyond=project.cost > budget + counted.rule.overshoot * budget,
    )


def add_step_details(plain: Explanation, turn: AllocationStep) -> Explanation:
    """Add the remaining budget, the shortfall, and what blocked or excluded the project."""
    if turn.outcome == "below_threshold" and plain.threshold is not None:
        return replace(plain, missed_by=plain.threshold - plain.score)
    if turn.outcome == "withdrawn":
        return plain
    shortfall = plain.cost - turn.remaining
    return replace(
        plain,
        remaining=turn.remaining,
        shortfall=shortfall if turn.outcome == "too_dear" else None,
        over_by=shortfall if turn.outcome == "funded_over" else None,
        blocked_by=turn.by if turn.outcome == "after_stop" else None,
        excluded_by=turn.by if turn.outcome == "excluded" else None,
        group=turn.group or None,
    )
