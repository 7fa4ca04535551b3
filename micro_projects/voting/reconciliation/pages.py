"""View data for reconciliation: its own page and a panel on the round's page."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from flask import render_template
from flask_babel import gettext as _
from markupsafe import Markup

from micro_projects.community.people import queries as people_queries
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.voting.paper import queries as paper_queries
from micro_projects.voting.paper.models import PaperFinish
from micro_projects.voting.reconciliation import queries as reconciliation_queries
from micro_projects.voting.reconciliation.models import RoundDifference, RoundProof
from micro_projects.voting.reconciliation.rules import ACTUAL, EXPECTED, PILES, PileCount, differing
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round

EXPLAINERS = frozenset({"worker", "moderator"})


@dataclass(frozen=True, slots=True)
class Page:
    """The reconciliation page's data. `lines` is empty until there is something to compare."""

    lines: list[PileCount]
    rows: list[dict[str, Any]]
    known: Sequence[RoundDifference]
    said_by: dict[int, str]
    """Person id → public name, for those who gave an explanation."""
    proof: RoundProof | None
    witness: dict[str, Any] | None
    """A counterexample that would change a winner, with project titles."""
    waits_for_paper: bool
    until: datetime | None
    """The deadline of the current step."""
    finish: PaperFinish | None
    void: bool = False
    waits_for_sheets: bool = False
    """No paper ballot was handed in, but blank sheets are still out."""

    @property
    def differs(self) -> list[PileCount]:
        return differing(self.lines)

    @property
    def open(self) -> bool:
        """Whether a written explanation of a ballot count discrepancy is awaited and not yet overdue."""
        ended = self.void or any(row.explained_at or row.overdue_at for row in self.known)
        return bool(self.known) and not ended


def page(round_: Round) -> Page:
    entering = round_.state == "entering"
    finish = paper_queries.finish(round_.id)
    waits_for_paper = entering and finish is None and bool(queries.turnout(round_.id).get("paper"))
    differences = reconciliation_queries.in_force(round_.id)
    lines = reconciliation_queries.account(round_.id)
    if not lines and differences:
        lines = [PileCount(row.pile, row.expected, row.actual) for row in differences]
    proof = reconciliation_queries.proof(round_.id) if differing(lines) and round_.opened_at else None
    waits_for_sheets = (
        entering
        and not (waits_for_paper or finish or differences)
        and paper_queries.account(round_.id).missing > 0
    )
    until = min((row.due_at for row in differences), default=None)
    if waits_for_paper or waits_for_sheets:
        until = reconciliation_queries.entering_until(round_)
    explainer_ids = [row.explained_by for row in differences if row.explained_by]
    return Page(
        lines=lines,
        rows=[_build_pile_row(line) for line in lines],
        known=differences,
        said_by=people_queries.names(explainer_ids) if explainer_ids else {},
        proof=proof,
        witness=_describe_example(round_, proof),
        waits_for_paper=waits_for_paper,
        until=until,
        finish=finish,
        waits_for_sheets=waits_for_sheets,
        void=round_.state == "void",
    )


def _build_pile_row(line: PileCount) -> dict[str, Any]:
    if not line.differs:
        verdict = _("一致")
    elif line.missing:
        verdict = _("少 %(n)s 张", n=line.missing)
    else:
        verdict = _("多 %(n)s 张", n=line.surplus)
    return {
        "pile": _(PILES[line.pile]),
        "expected": f"{_(EXPECTED[line.pile])} {line.expected}",
        "actual": f"{_(ACTUAL[line.pile])} {line.actual}",
        "verdict": verdict,
    }


def _describe_example(round_: Round, proof: RoundProof | None) -> dict[str, Any] | None:
    """Return display data for the example showing how a discrepancy could change the winners, or None."""
    if proof is None or not proof.witness:
        return None
    example: Any = canonical.load(proof.witness.encode())
    lines = queries.result(round_.id)
    titles = {line.project.code: line.project.current_title for line in lines}
    funded = {line.project.code for line in lines if line.allocation and line.allocation.funded}
    supposed_winners = set(example["winners"])
    supposed_ballots: dict[str, int] = {}
    for ballot in example["supposed"]:
        name = "、".join(titles[code] for code in ballot["choices"])
        supposed_ballots[name] = supposed_ballots.get(name, 0) + 1
    return {
        "removed": example["removed"],
        "supposed": supposed_ballots,
        "undecided": example["undecided"],
        "comes": [titles[code] for code in example["winners"] if code not in funded],
        "goes": [titles[code] for code in sorted(funded - supposed_winners)],
    }


def difference(round_: Round, actor: Actor | None) -> Markup:
    """Render the round page's panel on a count difference, its explanation and its effect. Two queries."""
    differences = reconciliation_queries.in_force(round_.id)
    proof = reconciliation_queries.proof(round_.id) if round_.opened_at else None
    lines = [PileCount(row.pile, row.expected, row.actual) for row in differences]
    explained = reconciliation_queries.explained(differences)
    may_explain = actor is not None and actor.holds(EXPLAINERS, round_.path)
    return Markup(  # nosec B704 - a template of ours, escaped there
        render_template(
            "voting/_reconcile.html",
            round=round_,
            rows=[_build_pile_row(line) for line in lines],
            explained=explained,
            overdue=any(row.overdue_at for row in differences),
            until=min(row.due_at for row in differences),
            proof=proof,
            may=may_explain and not explained and round_.state == "entering",
        )
    )
