"""A project's register as everybody sees it. Names and texts come from the log, so redactions apply."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any, NamedTuple

from sqlalchemy import select

from micro_projects.disclosure.browser_verification.queries import LogPosition
from micro_projects.disclosure.facts.redactable_parts import RedactedText
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry
from micro_projects.disclosure.masks.rules import REDACTED
from micro_projects.disclosure.notices.page_queries import facts_of
from micro_projects.execution.facts import rules
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.outcome_queries import load_outcomes
from micro_projects.execution.facts.outcomes import Outcome
from micro_projects.execution.facts.queries import load_project_facts
from micro_projects.execution.papers import facts
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web import formatting
from micro_projects.web.formatting import ZONE


@dataclass(frozen=True, slots=True)
class Withdrawal:
    """Why and when a paper stopped counting."""

    reason: str
    day: date
    number: int | None


class Remark(NamedTuple):
    """A breach or a missing paper, with what staff said about it."""

    outcome: Outcome
    explanation: str = ""
    answered_by: str = ""
    position: LogPosition | None = None


@dataclass(frozen=True, slots=True)
class Entry:
    """A confirmed paper or, without a `number`, a step that was taken on screen."""

    fact: ProjectFact
    number: int | None = None
    entered_on: date | None = None
    party: str = ""
    payer: str = ""
    text: str = ""
    maintainer: str = ""
    document_number: str = ""
    signers: Sequence[str] = ()
    entered_by: str = ""
    confirmed_by: str = ""
    lines: Sequence[tuple[str, Money]] = ()
    retention_share: int | None = None
    agreed_payee: str = ""
    remarks: Sequence[Remark] = ()
    withdrawal: Withdrawal | None = None
    position: LogPosition | None = None
    """Its entry in the public log, where its words can be redacted."""

    @property
    def label(self) -> str:
        return rules.LABELS[self.fact.kind]

    @property
    def marks(self) -> list[str]:
        """The codes of its breaches."""
        return [remark.outcome.code for remark in self.remarks if remark.outcome.is_breach]

    @property
    def missing(self) -> list[Outcome]:
        return [remark.outcome for remark in self.remarks if remark.outcome.is_missing]


def list_entries(project_id: int, known: Sequence[ProjectFact]) -> list[Entry]:
    """Return the register as it happened, with withdrawn papers, given the project's facts."""
    query = select(Paper).where(Paper.project_id == project_id, Paper.confirmed_at.is_not(None))
    papers = db.session.scalars(query.order_by(Paper.number)).all()
    (published, answers), outcomes = _load_published(project_id), load_outcomes([project_id])
    withdrawals = {
        paper.withdraws_id: Withdrawal(
            _show(published[paper.number].facts.get("reason")),
            paper.confirmed_at.astimezone(ZONE).date(),
            paper.number,
        )
        for paper in papers
        if paper.withdraws_id and paper.confirmed_at
    }
    entries = [Entry(fact, party=fact.party) for fact in known if not fact.paper_id]
    entries += (
        _build_entry(
            paper,
            published[paper.number],
            _add_answers(outcomes[paper.id], answers[paper.number]),
            withdrawals.get(paper.id),
        )
        for paper in papers
        if not paper.withdraws_id
    )
    return sorted(entries, key=lambda entry: (entry.fact.day, rules.POSITIONS[entry.fact.kind]))


class _Published(NamedTuple):
    facts: Mapping[str, Any] = {}
    position: LogPosition | None = None


type _ByNumber = defaultdict[int | None, _Published]


def _load_published(project_id: int) -> tuple[_ByNumber, _ByNumber]:
    """Return the logged facts of each paper, and of its latest outcomes; none where they were redacted as a whole."""
    query = (
        select(Log.code, ContentPart)
        .join_from(ContentPart, Log, Log.id == ContentPart.log_id)
        .join(LogEntry, (LogEntry.log_id == ContentPart.log_id) & (LogEntry.index == ContentPart.index))
        .where(LogEntry.subject_kind == Project.KIND, LogEntry.subject_id == project_id)
        .where(LogEntry.kind.in_(("project.paper", "project.paper_withdrawn", "project.paper_marks")))
        .order_by(ContentPart.log_id, ContentPart.index)
    )
    parts: dict[LogPosition, dict[str, ContentPart]] = defaultdict(dict)
    for log_code, part in db.session.execute(query):
        parts[LogPosition(log_code, part.index)][part.name] = part
    papers: _ByNumber = defaultdict(_Published)
    answers: _ByNumber = defaultdict(_Published)
    for position, entry_parts in parts.items():
        if logged := facts_of(entry_parts):
            (answers if "paper_marks" in logged else papers)[logged["number"]] = _Published(logged, position)
    return papers, answers


def _add_answers(outcomes: Sequence[Outcome], logged: _Published) -> list[Remark]:
    rows = (*logged.facts.get("breaches", ()), *logged.facts.get("missing_papers", ()))
    by_code = defaultdict(dict, {row.get("breach") or row.get("missing_paper"): row for row in rows})
    answers = ((outcome, by_code[outcome.code]) for outcome in outcomes)
    return [
        Remark(outcome, _show(row.get("text")), _show(row.get("answered_by")), logged.position)
        for outcome, row in answers
    ]


def _show(text: str | None) -> str:
    return REDACTED if isinstance(text, RedactedText) else text or ""


def _name_line(line: Mapping[str, Any]) -> str:
    issued_on = line.get("issued_on") and formatting.day(date.fromisoformat(line["issued_on"]), weekday=False)
    words = (_show(line.get(key)) for key in ("name", "asset_quantity", "text"))
    return " ".join(filter(None, (issued_on, *words)))


def _build_entry(
    paper: Paper, published: _Published, remarks: Sequence[Remark], withdrawal: Withdrawal | None
) -> Entry:
    assert paper.entered_at is not None
    logged = published.facts
    return Entry(
        facts.to_fact(paper, with_lines=False),
        number=paper.number,
        entered_on=paper.entered_at.astimezone(ZONE).date(),
        party=_show(logged.get("counterparty")),
        payer=_show(logged.get("paid_by")),
        text=_show(logged.get("text")),
        maintainer=_show(logged.get("maintainer")),
        document_number=_show(logged.get("document_number")),
        signers=[_show(name) for name in logged.get("signed_by", ())],
        entered_by=_show(logged.get("clerk")),
        confirmed_by=_show(logged.get("confirmed_by")),
        lines=[(_name_line(line), Money(line["fen"])) for line in logged.get("paper_lines", ())],
        retention_share=paper.retention_share,
        agreed_payee=_show(logged.get("agreed_payee")),
        remarks=remarks,
        withdrawal=withdrawal,
        position=published.position,
    )


def list_inspections(project: Project) -> list[Entry]:
    if project.state in ("approved", "funded"):
        return []
    known = rules.sort_facts(load_project_facts(project.id))
    entries = list_entries(project.id, known) if project.on_paper else list(map(Entry, known))
    return [entry for entry in reversed(entries) if not entry.withdrawal and is_visit(entry.fact, ())]


def is_visit(fact: ProjectFact, codes: Sequence[str]) -> bool:
    """Return whether a fact with these marks shows somebody inspecting the work."""
    if fact.kind == "acceptance":  # on screen, the supervisor's signature is an inspection of its own
        return "no_supervisor" not in codes if fact.paper_id else not fact.is_passed
    return fact.kind == "inspection"
