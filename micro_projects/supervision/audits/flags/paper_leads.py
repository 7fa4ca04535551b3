"""The leads that papers raise themselves: their marks, and payments that repeat another."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from flask_babel import gettext as _

from micro_projects.execution.papers import marks, repeats
from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.flags.check import HIGH, Check
from micro_projects.supervision.audits.flags.paper_queries import PaperWork
from micro_projects.supervision.audits.flags.spending.catalogue import COLUMNS, SpendingLead
from micro_projects.supervision.audits.flags.spending.rows import Observation

CHECKS = (
    Check(
        "marked_papers",
        N_("单据有标注"),
        N_("已登记的单据有不符合规则之处。每个项目一条疑点，标注有变化时须重新核查。补录较晚不算。"),
        COLUMNS,
        section="payments",
    ),
    Check(
        "repeated_paper",
        N_("单据可能重复付款"),
        N_(
            "付款单据与任何项目的另一笔付款票据相同、原件相同，或日期和金额相同。已声明分摊或发票号码不同的除外。"
        ),
        COLUMNS,
        seriousness=HIGH,
        section="payments",
    ),
)


class MarksLead(SpendingLead):
    """A project's marks. Its facts hold (paper number, codes), so that its key is the same in any language."""

    __slots__ = ()

    @property
    def sentence(self) -> str:
        marked = self.observation.facts["marks"]
        assert isinstance(marked, list)
        return " ".join(
            _(
                "第%(number)d号单据：%(marks)s。",
                number=number,
                marks=_("；").join(_(marks.MARKS[code]) for code in codes),
            )
            for number, codes in marked
        )


def find_leads(works: Mapping[str, PaperWork]) -> dict[str, list[SpendingLead]]:
    """Return the rows of `CHECKS`, the largest first."""
    ids = [work.project.project_id for work in works.values()]
    repeated = repeats.find_repeats(ids) if ids else {}
    marked = marks.load_marks(ids, repeated) if ids else {}
    by_marks: list[SpendingLead] = []
    by_repeats = {}
    for code, work in works.items():
        title = work.project.title
        if papers := [paper for paper in work.papers if marked.get(paper.id)]:
            facts = {"marks": sorted((paper.number, sorted(marked[paper.id])) for paper in papers)}
            fen = max(abs(paper.amount.fen) for paper in papers)
            by_marks.append(MarksLead(title, Observation(code, "%(marks)s", facts), amount=fen, page=""))
        for paper in work.papers:
            for repeat in repeated.get(paper.id, ()):
                others = () if repeat.code == code else (repeat.code,)
                values = {"code": repeat.code, "number": paper.number}
                seen = Observation(code, repeats.REASONS[repeat.reason], values, others, repeat.amount.fen)
                row = SpendingLead(title, seen, amount=seen.amount, page="")
                by_repeats[code, row.key] = row
    return {
        check.code: sorted(rows, key=lambda row: -row.amount)
        for check, rows in zip(CHECKS, (by_marks, list(by_repeats.values())), strict=True)
    }


def find_repeated_papers(projects: Sequence[Project]) -> dict[str, list[SpendingLead]]:
    """Return, for those who check these projects' requests on screen, the papers that the requests repeat."""
    titles = {project.code: project.title for project in projects}
    rows = [
        SpendingLead(
            titles[code], Observation(code, repeats.HINTS[repeat.reason], {"code": repeat.code}), page=""
        )
        for code, repeat in repeats.list_repeated_on_screen([project.id for project in projects])
    ]
    return {"repeated_paper": rows}
