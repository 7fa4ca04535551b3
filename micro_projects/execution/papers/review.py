"""What typists and confirmers are shown about papers before they count, and asked about those that do."""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import timedelta
from typing import NamedTuple

from flask_babel import gettext as _

from micro_projects.execution.facts import rules
from micro_projects.execution.facts.balances import Balance
from micro_projects.execution.facts.names import may_be_same_name
from micro_projects.execution.facts.outcomes import Outcome
from micro_projects.execution.money.funds.pledges.queries import sum_available
from micro_projects.execution.papers import facts, queries
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.page_forms import QuestionForm
from micro_projects.execution.project.models import Project
from micro_projects.web import formatting
lazy from micro_projects.execution.papers import matching, repeats

_NEAR = timedelta(days=7)


class Doubt(NamedTuple):
    """A warning for the confirmer alone, with the earlier paper that it is about."""

    text: str
    code: str = ""
    earlier: Paper | None = None
    receipt: str = ""


@dataclass(slots=True)
class Review:
    """What confirming some waiting papers would bring, also for earlier ones."""

    questions: list[QuestionForm] = field(default_factory=list)
    doubts: dict[int, list[Doubt]] = field(default_factory=lambda: defaultdict(list))
    balances: Mapping[int | None, Balance] = field(default_factory=dict)
    excess: str = ""
    """A warning if the cost would pass the project's money."""


def review_papers(
    project: Project,
    waiting: Collection[Paper],
    published: Mapping[int, Sequence[Outcome]],
    papers: Mapping[int, Paper],
) -> Review:
    """Return the breaches and missing papers that would be new. `papers` has all the project's, by id."""
    if not waiting:
        return Review()
    outcomes, standing = matching.foresee(project, waiting)
    queries.load_answers(outcomes)
    review = Review(balances=standing.balances)
    for paper_id, found in outcomes.items():
        known = {(outcome.code, outcome.is_breach) for outcome in published.get(paper_id, ())}
        for outcome in found:
            if outcome.is_doubt:
                review.doubts[paper_id].append(Doubt(_(outcome.label)))
            elif (outcome.code, outcome.is_breach) not in known:
                review.questions.append(QuestionForm.build(papers[paper_id], outcome, is_published=False))
    may_cost = any(paper.amount and not rules.KINDS[paper.kind].gives_back for paper in waiting)
    if may_cost and standing.cost > (money := sum_available(project.id, project.approved)):
        sums = {"cost": formatting.money(standing.cost), "money": formatting.money(money)}
        review.excess = _("确认后项目费用共%(cost)s，超出已批准的%(money)s，请核对金额。", **sums)
    return review


def raises_questions(project: Project, waiting: Collection[Paper]) -> bool:
    outcomes = matching.foresee(project, waiting).outcomes
    return any(not outcome.is_doubt for paper in waiting for outcome in outcomes.get(paper.id, ()))


def add_repeats(review: Review, project: Project, waiting: Collection[Paper]) -> None:
    """Put each paper's repeats first among its doubts. Other waiting papers count too."""
    found = repeats.find_repeats([project.id], facts.STANDS | queries.WAITING)
    earlier_ids = {repeat.paper_id for paper in waiting for repeat in found.get(paper.id, ())}
    earlier = (
        {paper.id: paper for paper in queries.list_papers(Paper.id.in_(earlier_ids))} if earlier_ids else {}
    )
    paying = [paper for paper in waiting if paper.kind in rules.SPENDING and not paper.withdraws_id]
    alike = queries.list_payments_of([paper.amount for paper in paying]) if paying else ()
    for paper in waiting:
        review.doubts[paper.id][:0] = (
            Doubt(
                _(repeats.HINTS[row.reason], code=row.code),
                row.code,
                earlier.get(row.paper_id or 0),
                _name_receipt(row),
            )
            for row in found.get(paper.id, ())
        )
        if paper in paying and paper.id not in found and any(_is_near(paper, other) for other in alike):
            review.doubts[paper.id].append(
                Doubt(_("前后七天内另有一笔付款的收款人和金额相同，请核对是否重复。"))
            )


def _name_receipt(repeat: repeats.Repeat) -> str:
    receipt = repeat.receipt
    words = (receipt.seller, receipt.total, receipt.issued_on, receipt.number) if receipt else ()
    return " · ".join(map(str, filter(None, words)))


def _is_near(paper: Paper, other: Paper) -> bool:
    assert paper.day is not None and other.day is not None
    return (
        other.id not in (paper.id, paper.replaces_id)
        and other.amount == paper.amount
        and abs(other.day - paper.day) <= _NEAR
        and may_be_same_name(paper.party, other.party)
    )
