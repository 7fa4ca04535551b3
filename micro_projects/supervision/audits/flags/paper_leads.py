"""The leads that matching papers raises: breaches, papers that never came, doubts and repeats."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import datetime

from flask_babel import gettext as _
from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.facts.outcome_queries import list_published
from micro_projects.execution.facts.outcomes import BREACH_LABELS, DOUBTS, MISSING_LABELS, PATIENCE, Outcome
from micro_projects.execution.papers import repeats
from micro_projects.execution.papers.models import Paper, PaperDoubt
from micro_projects.execution.papers.queries import WAITING
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.flags.check import Check
from micro_projects.supervision.audits.flags.paper_queries import PaperWork
from micro_projects.supervision.audits.flags.scope import within
from micro_projects.supervision.audits.flags.spending.catalogue import COLUMNS, SpendingLead
from micro_projects.supervision.audits.flags.spending.rows import Observation
from micro_projects.web.formatting import ZONE

CHECKS = (
    Check(
        "marked_papers",
        N_("单据不符合规则"),
        N_("已登记的单据有不符合规则之处。每个项目一条疑点，标注有变化时须重新核查。补录较晚不算。"),
        COLUMNS,
        section="payments",
    ),
    Check(
        "missing_papers",
        N_("材料30天仍未登记"),
        N_("能说明某笔款项或某个环节的材料，公开为“尚未登记”已满30天。"),
        COLUMNS,
        sentence=N_("以下材料30天仍未登记。%(found)s"),
        section="payments",
    ),
    Check(
        "unconfirmed_papers",
        N_("单据30天仍未确认"),
        N_("单据提交核对已满30天，既未确认也未退回，因此不计入账目，也未公开。"),
        COLUMNS,
        section="payments",
    ),
    Check(
        "doubtful_papers",
        N_("单据之间需要核实"),
        N_("各单据的名称、日期或金额对照起来不合常理，但不违反规则。"),
        COLUMNS,
        section="payments",
    ),
    Check(
        "repeated_paper",
        N_("单据可能重复付款"),
        N_(
            "单据与任何项目的另一笔付款票据、原件或打印的表单相同，或收款人、日期和金额相同。"
            "已声明分摊、号码不同或转账被退回的除外。同一票据用于不同的合同或收款方，为高风险。"
        ),
        COLUMNS,
        section="payments",
    ),
)
_LABELS = {"marks": BREACH_LABELS, "missing": MISSING_LABELS, "doubts": DOUBTS}
_UNCONFIRMED = N_("%(count)d份单据提交核对已满30天，最早的一份提交于%(day)s。")
type _Found = tuple[str, int, Outcome]
"""A project's code, a paper's number and its outcome."""


class OutcomesLead(SpendingLead):
    """A project's outcomes of one sort. Its facts hold (paper number, codes), so its key needs no language."""

    __slots__ = ()

    @property
    def sentence(self) -> str:
        ((sort, papers),) = self.observation.facts.items()
        assert isinstance(papers, list)
        return " ".join(
            _(
                "第%(number)d号单据：%(marks)s。",
                number=number,
                marks=_("；").join(_(_LABELS[sort][code]) for code in codes),
            )
            for number, codes in papers
        )


def find_leads(
    paths: Sequence[str], works: Mapping[str, PaperWork], now: datetime
) -> dict[str, list[SpendingLead]]:
    """Return the rows of `CHECKS`, the largest first."""
    ids = [work.project.id for work in works.values()]
    published = [(row.project_code, row.number, row.outcome) for row in list_published(ids)] if ids else []
    papers = {fact.paper_id: (code, fact.number or 0) for code, work in works.items() for fact in work.facts}
    stored = (
        db.session.execute(select(PaperDoubt.paper_id, PaperDoubt.code, PaperDoubt.amount)) if ids else ()
    )
    doubts = ((*papers[key], Outcome(code, amount)) for key, code, amount in stored if key in papers)
    last_day = now.astimezone(ZONE).date() - PATIENCE
    found = (
        _gather("marks", works, (row for row in published if row[2].is_breach)),
        _gather(
            "missing",
            works,
            (row for row in published if row[2].is_missing and row[2].since and row[2].since <= last_day),
        ),
        _find_unconfirmed(paths, now),
        _gather("doubts", works, doubts),
        _find_repeats(works, papers) if ids else (),
    )
    return {
        check.code: sorted(rows, key=lambda row: -row.amount)
        for check, rows in zip(CHECKS, found, strict=True)
    }


def _gather(sort: str, works: Mapping[str, PaperWork], found: Iterable[_Found]) -> Iterator[SpendingLead]:
    """Yield one lead for each project."""
    projects: dict[str, dict[int, list[Outcome]]] = defaultdict(lambda: defaultdict(list))
    for code, number, outcome in found:
        projects[code][number].append(outcome)
    for code, papers in projects.items():
        codes = sorted((number, sorted(row.code for row in outcomes)) for number, outcomes in papers.items())
        fen = max(outcome.amount.fen for outcomes in papers.values() for outcome in outcomes)
        yield OutcomesLead(
            works[code].project.title, Observation(code, f"%({sort})s", {sort: codes}), amount=fen, page=""
        )


def _find_unconfirmed(paths: Sequence[str], now: datetime) -> Iterator[SpendingLead]:
    query = (
        select(
            SubjectRow.code, Project.title, func.count(), func.min(Paper.entered_at), func.max(Paper.amount)
        )
        .join_from(Paper, Project, Project.id == Paper.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(WAITING, Paper.entered_at <= now - PATIENCE, within(SubjectRow.path, paths))
        .group_by(SubjectRow.code, Project.id)
    )
    for code, title, count, first_at, amount in db.session.execute(query):
        assert first_at is not None
        facts = {"count": count, "day": first_at.astimezone(ZONE).date()}
        yield SpendingLead(title, Observation(code, _UNCONFIRMED, facts), amount=amount.fen, page="")


def _find_repeats(
    works: Mapping[str, PaperWork], papers: Mapping[int | None, tuple[str, int]]
) -> Iterable[SpendingLead]:
    leads = {}
    repeated = repeats.find_repeats([work.project.id for work in works.values()])
    for paper_id in sorted(repeated.keys() & papers.keys(), key=papers.__getitem__):
        code, number = papers[paper_id]
        for repeat in repeated[paper_id or 0]:
            others = () if repeat.code == code else (repeat.code,)
            values = {"code": repeat.code, "number": number}
            seen = Observation(
                code, repeats.REASONS[repeat.reason], values, others, repeat.amount.fen, repeat.is_serious
            )
            row = SpendingLead(works[code].project.title, seen, amount=seen.amount, page="")
            leads[code, row.key] = row
    return leads.values()


def find_repeated_papers(projects: Sequence[Project]) -> dict[str, list[SpendingLead]]:
    """Return, for those who check these projects' requests on screen, the papers that the requests repeat."""
    titles = {project.code: project.title for project in projects}
    rows = [
        SpendingLead(
            titles[code],
            Observation(
                code, repeats.HINTS[repeat.reason], {"code": repeat.code}, shows_loss=repeat.is_serious
            ),
            page="",
        )
        for code, repeat in repeats.list_repeated_on_screen([project.id for project in projects])
    ]
    return {"repeated_paper": rows}
