"""Give each paper its contract or payee, and keep each balance from giving back more than it received."""

from collections.abc import Collection, Sequence
from itertools import count
from typing import Final

from sqlalchemy import func, select

from micro_projects.execution.facts import deal_rules, rules
from micro_projects.execution.facts.balances import Standing
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.queries import load_project_facts
from micro_projects.execution.papers import queries, refusals
from micro_projects.execution.papers.facts import to_fact
from micro_projects.execution.papers.models import Paper
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import Refusal

NEW: Final = 2**31 - 1
"""In place of a paper's `deal` until it is stored: its typist said that it belongs to nobody recorded so far."""


def list_expected(project_id: int, waiting: Collection[Paper]) -> list[ProjectFact]:
    """Return the project's facts as if these entered papers were confirmed."""
    return add_waiting(load_project_facts(project_id), waiting)


def add_waiting(known: Sequence[ProjectFact], waiting: Collection[Paper]) -> list[ProjectFact]:
    withdrawn = {paper.withdraws_id for paper in waiting} - {None}
    kept = [fact for fact in known if fact.paper_id not in withdrawn]
    return [*kept, *(to_fact(paper) for paper in waiting if not paper.withdraws_id)]


def find_party(paper: Paper) -> str:
    """Return the name that the paper's contract or payee has from other papers, which `assign` gives it if blank."""
    if paper.deal is None:
        return ""
    waiting = queries.list_papers(Paper.project_id == paper.project_id, Paper.id != paper.id, queries.WAITING)
    balance = rules.add_up(list_expected(paper.project_id, waiting)).balances.get(paper.deal)
    return balance.party if balance else ""


def is_overdrawn(standing: Standing) -> bool:
    """Return whether more came back than was paid or withheld. Papers without a contract yet may cover any."""
    balances = [] if None in standing.balances else standing.balances.values()
    sums = [standing.paid, standing.retention]
    sums += (amount for row in balances for amount in (row.paid - row.refunded, row.retained))
    return min(sums) < ZERO


def number_new(project_id: int, papers: Sequence[Paper]) -> None:
    """Give the next free numbers to papers that open a balance. Those of one name share it."""
    if new := [paper for paper in papers if paper.deal == NEW]:
        stored = select(func.max(Paper.deal)).where(
            Paper.project_id == project_id, Paper.deal.between(1, NEW - 1)
        )
        numbers = count(1 + (db.session.scalar(stored) or 0))
        by_name = {name: next(numbers) for name in dict.fromkeys(paper.party for paper in new)}
        for paper in new:
            paper.deal = by_name[paper.party]


def assign(project_id: int, papers: Sequence[Paper], waiting: Collection[Paper]) -> dict[Paper, Refusal]:
    """Fill in the contracts that were left blank. Return the papers that cannot be entered, each with the reason."""
    known = list_expected(project_id, [*waiting, *(paper for paper in papers if paper.withdraws_id)])
    held = {}

    def rank(paper: Paper) -> tuple[object, ...]:
        """Contracts come first, and what gives money back last."""
        kind = rules.KINDS[paper.kind]
        return kind.gives_back, paper.kind != "contract", not kind.pays, paper.deal is None, paper.amount

    for paper in sorted((paper for paper in papers if not paper.withdraws_id), key=rank):
        kind, chosen = rules.KINDS[paper.kind], paper.deal
        if kind.has_deal and not _choose(paper, rules.add_up(known), papers):
            held[paper] = refusals.WHICH_CONTRACT
        elif kind.gives_back and is_overdrawn(rules.add_up([*known, to_fact(paper)])):
            paper.deal, held[paper] = chosen, refusals.EXCESS
        else:
            known.append(to_fact(paper))
    return held


def _choose(paper: Paper, standing: Standing, together: Sequence[Paper]) -> bool:
    """Return whether the paper has its balance. A contract that was typed with it could not be offered on its form."""
    candidates, is_sure = deal_rules.find_candidates(to_fact(paper), standing)
    unseen = {other.deal for other in together if other.kind == "contract" and other is not paper}
    if is_sure and (
        paper.deal is None or (paper.party and candidates[0].deal in unseen and paper.kind != "contract")
    ):
        paper.deal = candidates[0].deal
    elif paper.deal is None:
        if candidates:
            return False
        paper.deal = NEW
        with db.session.no_autoflush:
            number_new(paper.project_id, [paper])
    if not paper.party and paper.deal in standing.balances:
        paper.party = standing.balances[paper.deal].party
    return True
