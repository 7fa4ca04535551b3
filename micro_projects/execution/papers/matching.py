"""Match projects' papers with each other and with the rules, as they are now or as they would be."""

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from datetime import date, timedelta
from typing import NamedTuple

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import selectinload

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people import matching
from micro_projects.community.people.matching import fold_name
from micro_projects.community.places import calendar_rules
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.council.recusals.interest_models import Interest
from micro_projects.execution import hookspecs
from micro_projects.execution.contractors.conflict_queries import bidders
from micro_projects.execution.contractors.models import Contractor, Suspension
from micro_projects.execution.contractors.tie_rules import Overseer, ties
from micro_projects.execution.facts import rules
from micro_projects.execution.facts.balances import Standing
from micro_projects.execution.facts.case import Contents, Period, Setting
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.outcomes import Outcome
from micro_projects.execution.facts.queries import load_other_facts
from micro_projects.execution.money.funds.real_days import to_day
from micro_projects.execution.papers.disputes import list_upheld
from micro_projects.execution.papers.facts import STANDS, to_fact
from micro_projects.execution.papers.models import Paper, PaperAnswer
from micro_projects.execution.papers.settings import load_settings, to_period
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import ZERO
from micro_projects.web.formatting import ZONE


class Forecast(NamedTuple):
    """A project as it would stand if some waiting papers were confirmed."""

    outcomes: dict[int, list[Outcome]]
    """By paper id. Only booking knows whether a reserve covers an excess, so `over_money` is never among them."""
    standing: Standing


def match_papers(project_ids: Collection[int]) -> dict[int, list[Outcome]]:
    """Return the outcomes of the papers that have any, by paper id, in a fixed number of queries."""
    papers = _load_papers(Paper.project_id.in_(project_ids), STANDS)
    ids = list({paper.project_id for paper in papers})
    if not ids:
        return {}
    settings, known = load_settings(ids), _load_unredacted(ids, papers)
    contents = _load_contents(papers, settings)
    outcomes: dict[int, list[Outcome]] = {}
    for project_id, setting in settings.items():
        outcomes |= rules.find_outcomes(known[project_id], contents, setting)
    return outcomes


def foresee(project: Project, waiting: Collection[Paper]) -> Forecast:
    withdrawn = {paper.withdraws_id for paper in waiting} - {None}
    papers = [
        *_load_papers(Paper.project_id == project.id, STANDS, Paper.id.not_in(withdrawn)),
        *(paper for paper in waiting if not paper.withdraws_id),
    ]
    known, settings = _load_unredacted([project.id], papers)[project.id], load_settings([project.id])
    settings[project.id].overspent = ZERO
    outcomes = rules.find_outcomes(known, _load_contents(papers, settings), settings[project.id])
    return Forecast(outcomes, rules.add_up(known))


def _load_papers(*conditions: ColumnElement[bool]) -> Sequence[Paper]:
    parts = map(selectinload, (Paper.signers, Paper.lines))
    return db.session.scalars(select(Paper).where(*conditions).options(*parts)).all()


def _load_unredacted(project_ids: Collection[int], papers: Sequence[Paper]) -> dict[int, list[ProjectFact]]:
    """Return the facts with these papers in place of all others. A redacted name would differ from every payee's."""
    known = load_other_facts(project_ids)
    for paper in papers:
        known[paper.project_id].append(to_fact(paper))
    return known


def _load_contents(papers: Sequence[Paper], settings: dict[int, Setting]) -> dict[int, Contents]:
    supervisors = set(hookspecs.list_past_supervisors(list(settings)))
    found, absent = defaultdict(set), defaultdict(set)
    for paper_id, code in _find_in_other_records(papers, settings):
        found[paper_id].add(code)
    answers = (
        select(PaperAnswer.paper_id, PaperAnswer.code).join(Paper).where(PaperAnswer.is_absent.is_(True))
    )
    for paper_id, code in db.session.execute(answers.where(Paper.project_id.in_(settings))):
        absent[paper_id].add(code)
    return {
        paper.id: Contents(
            signers=len({signer.person_id or fold_name(signer.name) for signer in paper.signers}),
            has_only_outsiders=bool(paper.signers) and not any(signer.person_id for signer in paper.signers),
            has_supervisor=any((paper.project_id, row.person_id) in supervisors for row in paper.signers),
            found=frozenset(found[paper.id]),
            absent=frozenset(absent[paper.id]),
        )
        for paper in papers
    }


def _find_in_other_records(
    papers: Sequence[Paper], settings: dict[int, Setting]
) -> Iterator[tuple[int, str]]:
    """Yield (paper id, code) for what a project's facts alone cannot show."""
    yield from ((paper_id, "disputed") for paper_id in list_upheld(list(settings)))
    yield from ((paper.id, "insider_payee") for paper in _list_paid_insiders(papers))
    signed = {(paper.project_id, paper.deal) for paper in papers if paper.kind == "contract"}
    suppliers = (paper for paper in papers if rules.KINDS[paper.kind].names_supplier)
    if deals := [
        row for row in suppliers if row.kind == "contract" or (row.project_id, row.deal) not in signed
    ]:
        yield from ((paper.id, "tied_supplier") for paper in _list_tied(deals))
        yield from ((paper.id, "suspended_supplier") for paper in _list_suspended(deals))
    if notices := [paper for paper in papers if paper.kind == "award_notice"]:
        calendar = place_queries.calendar()
        for paper in notices:
            assert paper.day is not None
            days = settings[paper.project_id].ruleset.notice_days["E1"]
            eve = midnight(paper.day - timedelta(days=1), ZONE)
            if to_day(calendar_rules.add_working_days(eve, days, calendar) - timedelta(days=1)) > (
                paper.until or paper.day
            ):
                yield paper.id, "short_notice"


def _list_paid_insiders(papers: Sequence[Paper]) -> list[Paper]:
    """Return the fees of those who typed a paper or signed another. Signing for one's own fee is only a receipt."""
    involved = {
        (paper.project_id, person_id)
        for paper in papers
        for person_id in (
            paper.entered_by,
            *(row.person_id for row in paper.signers if row.person_id != paper.payee_id),
        )
    }
    fees = (paper for paper in papers if paper.kind == "payment" and paper.payee_id)
    return [paper for paper in fees if (paper.project_id, paper.payee_id) in involved]


def _list_suspended(deals: Sequence[Paper]) -> list[Paper]:
    query = select(Suspension.contractor_id, Suspension.begins_at, Suspension.ends_at).where(
        Suspension.contractor_id.in_({paper.contractor_id for paper in deals}), Suspension.state == "imposed"
    )
    terms: dict[int | None, list[Period]] = defaultdict(list)
    for contractor_id, begins_at, ends_at in db.session.execute(query):
        assert begins_at is not None
        terms[contractor_id].append(to_period(begins_at, ends_at))
    return [
        paper
        for paper in deals
        if any(since < (paper.day or since) < until for since, until in terms[paper.contractor_id])
    ]


def _list_tied(deals: Sequence[Paper]) -> list[Paper]:
    """Return the deals with a business that a member has declared, or that a signer or typist is linked to."""
    query = (
        select(SubjectRow.id, Interest)
        .join(Interest, Interest.place_id == SubjectRow.place_id)
        .where(SubjectRow.id.in_({paper.project_id for paper in deals}), Interest.organisation != "")
    )
    declared = defaultdict(list)
    for project_id, interest in db.session.execute(query):
        declared[project_id, fold_name(interest.organisation)].append(interest)
    people = {
        paper.id: {paper.entered_by, *(signer.person_id for signer in paper.signers)} for paper in deals
    }
    firm_ids = {paper.contractor_id for paper in deals} - {None}
    linked: set[tuple[int | None, int | None]] = set()
    if firms := db.session.scalars(select(Contractor).where(Contractor.id.in_(firm_ids))).all():
        hashes = matching.marks_of(set(filter(None, set().union(*people.values()))))
        overseers = [Overseer(person_id, "", found) for person_id, found in hashes.items()]
        since = min(filter(None, (paper.confirmed_at or paper.entered_at for paper in deals)))
        linked = {(tie.firm, tie.person) for tie in ties(bidders(firms, since), overseers)}
    return [
        paper
        for paper in deals
        if any((paper.contractor_id, person_id) in linked for person_id in people[paper.id])
        or any(
            interest.since_on <= (paper.day or date.min) < (interest.until_on or date.max)
            for interest in declared[paper.project_id, fold_name(paper.party)]
        )
    ]
