"""Answer for a paper's breaches and missing papers, and publish them. Doubts go only to the auditors."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import date, datetime
from typing import Any, NamedTuple

from sqlalchemy import delete, select

from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people import queries as people_queries
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.execution.facts.outcomes import DOUBTS, Outcome
from micro_projects.execution.papers import queries, refusals
from micro_projects.execution.papers.matching import match_papers
from micro_projects.execution.papers.models import Paper, PaperAnswer, PaperDoubt, PaperOutcome
from micro_projects.execution.papers.publishing import describe_paper, to_log_facts
from micro_projects.execution.papers.repeats import find_repeats
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import url
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, require
from micro_projects.web import slips
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

_FOUND = N_("项目%(code)s的第%(number)d号单据（%(paper)s）：%(outcomes)s")
_CLEARED = N_("项目%(code)s的第%(number)d号单据（%(paper)s）不再有标注。")
_BREACH, _MISSING = N_("不符合规则：%(what)s。"), N_("尚未登记：%(what)s。")
_WITH_SUM = N_("%(label)s（%(amount)s）")
_WILL_BE_MARKED = N_("%(paper)s将被公开标注：%(mark)s")
_TO_EXAMINE = N_("项目%(code)s有单据需要核查。%(papers)s")
_OF_PAPER = N_("第%(number)d号单据：%(outcomes)s")
_DOUBT = N_("疑点：%(what)s。")


class Answer(NamedTuple):
    """What somebody says about one rule and one paper. See `PaperAnswer`."""

    paper: Paper
    code: str
    is_absent: bool | None
    explanation: str


def record_answers(by: Actor, project: Project, answers: Iterable[Answer], now: datetime) -> set[int]:
    """Store the answers that say something new, and return their papers' ids. Only a paper lifts a published breach."""
    permit(by, "project.answer_for_papers", project.place_id, project.path)
    changed = set()
    for paper, code, is_absent, explanation in answers:
        require(paper.project_id == project.id, refusals.NO_PAPER)
        row = next((row for row in paper.answers if row.code == code), None)
        was = (row.is_absent, row.explanation) if row else (None, "")
        published = db.session.get(PaperOutcome, (paper.id, code))
        if is_absent is None or (published and published.is_breach):
            is_absent = was[0]
        if (is_absent, explanation) == was:
            continue
        if row is None:
            paper.answers.append(row := PaperAnswer(code=code))
        row.is_absent, row.explanation, row.by_id = is_absent, explanation, by.id
        changed.add(paper.id)
        write_audit_entry(by, "project.answer_for_papers", project.ref, now, paper=paper.id, rule=code)
    db.session.flush()
    return changed


def answer_and_disclose(by: Actor, project: Project, answers: Iterable[Answer], now: datetime) -> None:
    """Answer for waiting papers, or for published outcomes, which are then logged again."""
    permit(by, "project.answer_for_papers", project.place_id, project.path)
    if changed := record_answers(by, project, answers, now):
        disclose_outcomes(project, now, changed)


def list_public(outcomes: Iterable[Outcome]) -> list[Outcome]:
    return [outcome for outcome in outcomes if not outcome.is_doubt]


def is_logged(outcomes: Iterable[Outcome], rows: Iterable[PaperOutcome]) -> bool:
    found = {(outcome.code, outcome.is_breach, outcome.amount) for outcome in list_public(outcomes)}
    return found == {(row.code, row.is_breach, row.amount) for row in rows}


def load_logged(*conditions: Any) -> dict[int, list[PaperOutcome]]:
    logged = defaultdict(list)
    for row in db.session.scalars(select(PaperOutcome).join(Paper).where(*conditions)):
        logged[row.paper_id].append(row)
    return logged


def disclose_outcomes(
    project: Project, now: datetime, answered: Collection[int] = (), confirmed: Collection[Paper] = ()
) -> None:
    """Log each paper whose outcomes or answers changed. Tell the auditors what is new, and of `confirmed` repeats."""
    current, logged = match_papers([project.id]), load_logged(Paper.project_id == project.id)
    _store_doubts(project, current)
    moved = _find_moved(current, logged)
    news: dict[Paper, list[Outcome]] = defaultdict(list)
    for paper in queries.list_bare_papers(Paper.project_id == project.id, Paper.confirmed_at.is_not(None)):
        outcomes, rows = list_public(current.get(paper.id, ())), {row.code: row for row in logged[paper.id]}
        if is_logged(outcomes, rows.values()) and not (outcomes and paper.id in answered):
            continue
        days = moved | {code: row.since for code, row in rows.items()}
        outcomes = [row._replace(since=days.get(row.code, now.astimezone(ZONE).date())) for row in outcomes]
        for outcome in outcomes:
            if outcome.code not in rows or outcome.is_breach > rows[outcome.code].is_breach:
                news[paper].append(outcome)
                words = {"paper": describe_paper(paper), "mark": _describe(outcome)}
                slips.warn(build_message(_WILL_BE_MARKED, **words))
        _store(paper, outcomes, rows)
        _disclose_paper(project, paper, outcomes, now)
    repeats = find_repeats([project.id]) if confirmed else {}
    for paper in confirmed:
        if any(repeat.is_same_document for repeat in repeats.get(paper.id, ())):
            news[paper].append(Outcome("repeated", paper.amount))
    if news:
        _tell_auditors(project, news, now)


def list_doubts(outcomes: Mapping[int, Sequence[Outcome]]) -> set[tuple[int, str, Money]]:
    return {(key, row.code, row.amount) for key, found in outcomes.items() for row in found if row.is_doubt}


def _store_doubts(project: Project, outcomes: Mapping[int, Sequence[Outcome]]) -> None:
    own = select(Paper.id).filter_by(project_id=project.id)
    db.session.execute(delete(PaperDoubt).where(PaperDoubt.paper_id.in_(own)))
    for paper_id, code, amount in list_doubts(outcomes):
        db.session.add(PaperDoubt(paper_id=paper_id, code=code, amount=amount))


def _find_moved(
    current: Mapping[int, Sequence[Outcome]], logged: Mapping[int, Sequence[PaperOutcome]]
) -> dict[str, date]:
    """Return the first day of each rule's outcomes that leave their papers, so that a correction restarts no wait."""
    days: dict[str, date] = {}
    for paper_id, rows in logged.items():
        kept = {outcome.code for outcome in current.get(paper_id, ())}
        days |= {
            row.code: min(row.since, days.get(row.code, date.max)) for row in rows if row.code not in kept
        }
    return days


def _store(paper: Paper, outcomes: Sequence[Outcome], rows: Mapping[str, PaperOutcome]) -> None:
    lifted = rows.keys() - {outcome.code for outcome in outcomes}
    for code in lifted:
        db.session.delete(rows[code])
    if lifted:
        paper.answers = [answer for answer in paper.answers if answer.code not in lifted]
    for outcome in outcomes:
        assert outcome.since is not None
        row = rows.get(outcome.code) or PaperOutcome(paper_id=paper.id, code=outcome.code)
        row.is_breach, row.amount, row.since = outcome.is_breach, outcome.amount, outcome.since
        db.session.add(row)


def _describe(outcome: Outcome) -> Sentence:
    what = build_message(outcome.label)
    if outcome.amount:
        what = build_message(_WITH_SUM, label=what, amount=outcome.amount)
    return build_message(
        _DOUBT if outcome.code in DOUBTS else _BREACH if outcome.is_breach else _MISSING, what=what
    )


def _disclose_paper(project: Project, paper: Paper, outcomes: Sequence[Outcome], now: datetime) -> None:
    answers = {answer.code: answer for answer in paper.answers} if outcomes else {}
    names = people_queries.names([answer.by_id for answer in answers.values()]) if answers else {}

    def list_facts(outcome: Outcome, key: str) -> dict[str, Any]:
        values: dict[str, object] = {key: outcome.code, "fen": outcome.amount, "since_on": outcome.since}
        if answer := answers.get(outcome.code):
            values["text"] = mark_user_text(answer.explanation)
            values["answered_by"] = mark_person_name(names[answer.by_id])
        return to_log_facts(values)

    breaches = [outcome for outcome in outcomes if outcome.is_breach]
    details = {
        "breaches": [list_facts(outcome, "breach") for outcome in breaches],
        "missing_papers": [
            list_facts(outcome, "missing_paper") for outcome in outcomes if outcome.is_missing
        ],
    }
    facts = {"number": paper.number, "paper_marks": sorted(outcome.code for outcome in breaches)}
    words = {"code": project.code, "number": paper.number, "paper": describe_paper(paper)}
    message = (
        build_message(_FOUND, **words, outcomes=list(map(_describe, outcomes)))
        if outcomes
        else build_message(_CLEARED, **words)
    )
    disclose(project, "paper_marks", message, now, facts | to_log_facts(details))


def _tell_auditors(project: Project, news: Mapping[Paper, Sequence[Outcome]], now: datetime) -> None:
    """Send one message to the auditors or, where there is none, to the supervisory committee and the district."""
    holders = people_queries.holders(project.path, now, ("auditor",))
    holders = holders or people_queries.holders(project.path, now, ("affairs", "district"))
    papers = [
        build_message(_OF_PAPER, number=paper.number, outcomes=list(map(_describe, outcomes)))
        for paper, outcomes in news.items()
    ]
    message = build_message(_TO_EXAMINE, code=project.code, papers=papers)
    send_notification({holder.person_id for holder in holders}, message, f"{url(project)}#papers", now)
