"""Queries for proposal pages and scheduled jobs, each in a fixed number of statements."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import date, datetime
from typing import Any, NamedTuple, cast

from sqlalchemy import (
    CTE,
    ColumnElement,
    CompoundSelect,
    Select,
    Text,
    case,
    exists,
    false,
    func,
    literal,
    null,
    or_,
    select,
    sql,
    union_all,
)
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.people.models import Person, RollEntry
from micro_projects.community.places.models import CalendarVersion, Place
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.extensions.queries import unaccounted
from micro_projects.disclosure.extensions.uptime_models import Outage
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.extensions import db
from micro_projects.kernel.batch import Slug, slug_to_ordinal
from micro_projects.kernel.refusal import require_found
from micro_projects.proposals.due_queries import has_missed_vote, select_referral_deadline
from micro_projects.proposals.notice_queries import select_result_release_time
from micro_projects.proposals.photos import queries as photo_queries
from micro_projects.proposals.prior_review.models import PriorReview
from micro_projects.proposals.proposal import (
    authorship,
    deferral_queries,
    outage_extensions,
    rules,
    seconding_queries,
)
from micro_projects.proposals.proposal.author_queries import (
    is_part_of,
    select_housemates,
    select_written,
)
from micro_projects.proposals.proposal.models import (
    Decision,
    Proposal,
    ProposalDraft,
    ProposalVersion,
    Rerun,
    Screening,
    ScreeningAppeal,
    Second,
)
from micro_projects.proposals.proposal.queries import carry_until
from micro_projects.proposals.proposal.seconding_queries import seconded_by
from micro_projects.proposals.proposal.status_labels import (
    DECIDING,
    NOT_VOTED_ON,
    OFFICE,
    STEPS,
    WITHDRAWN_BY_STAFF,
)


def screenings(ids: Sequence[int]) -> dict[int, Screening]:
    rows = db.session.scalars(select(Screening).where(Screening.proposal_id.in_(ids)))
    return {row.proposal_id: row for row in rows}


def phase_start(cycle_id: int, name: str) -> datetime:
    starts: datetime = db.session.scalars(*_select_phase_start(cycle_id, name)).one()
    return starts


@built_once
def _select_phase_start(cycle_id: int, name: str) -> Select[datetime]:
    return select(Phase.starts_at).where(Phase.cycle_id == cycle_id, Phase.name == name)


def authors(proposal_id: int) -> set[int]:
    """Return the person ids of a proposal's author and the authors of all proposals merged into it."""
    return authors_of([proposal_id])[proposal_id]


def authors_of(ids: Sequence[int]) -> dict[int, set[int]]:
    """Return the authors, including those of merged proposals, by proposal id."""
    authors_by_id: dict[int, set[int]] = {proposal_id: set() for proposal_id in ids}
    for proposal_id, author in db.session.execute(*_select_authors(list(authors_by_id))):
        authors_by_id[proposal_id].add(author)
    return authors_by_id


def build_author_query(ids: Sequence[int]) -> Select[int, int]:
    parts = _select_parts(ids)
    return select(parts.c.whole, parts.c.author_id)


_select_authors = built_once(build_author_query)


def _select_parts(ids: Sequence[int]) -> CTE:
    """Build the rows that pair each proposal (`whole`) with itself and with those that it continues."""
    columns = (Proposal.id, Proposal.author_id, Proposal.carried_from_id)
    roots = select(Proposal.id.label("whole"), *columns).where(Proposal.id.in_(ids))
    parts = roots.cte("parts", recursive=True)
    return parts.union(select(parts.c.whole, *columns).where(is_part_of(Proposal, parts)))


def find_interested_ids(proposals: Iterable[Proposal]) -> dict[int, set[int | None]]:
    """Return, by proposal id, the people for whom `is_impartial` is false."""
    interested_ids = {proposal.id: {proposal.entered_by} for proposal in proposals}
    for proposal_id, *person_ids in db.session.execute(*_select_authors_and_housemates(list(interested_ids))):
        interested_ids[proposal_id].update(person_ids)
    return interested_ids


def find_authors_and_housemates(ids: Sequence[int]) -> set[int]:
    """Return everybody who wrote one of these proposals, or lives with somebody who did."""
    return {key for row in db.session.execute(*_select_authors_and_housemates(ids)) for key in row[1:]}


@built_once
def _select_authors_and_housemates(ids: Sequence[int]) -> Select[int, int, int]:
    authors = build_author_query(ids).subquery()
    own = aliased(RollEntry)
    other = aliased(RollEntry)
    return (
        select(authors.c.whole, authors.c.author_id, func.coalesce(other.person_id, authors.c.author_id))
        .select_from(authors)
        .outerjoin(
            own, (own.person_id == authors.c.author_id) & (own.household != "") & own.removed_at.is_(None)
        )
        .outerjoin(
            other,
            (other.place_id == own.place_id)
            & (other.household == own.household)
            & other.removed_at.is_(None),
        )
    )


def households(proposal_id: int) -> set[int]:
    """Return the ids of people who share a household with one of the proposal's authors."""
    return set(db.session.scalars(*select_housemates(proposal_id)))


def is_impartial(person_id: int | None) -> ColumnElement[bool]:
    """Build the SQL condition that the person has no conflict of interest in a `Proposal`."""
    return Proposal.id.not_in(select_written(person_id)) & Proposal.entered_by.is_distinct_from(person_id)


def refused(place_id: int) -> Sequence[Proposal]:
    """Return a community's refused proposals, except those the council decided not to refer to the district."""
    was_declined = exists().where(
        AuditEntry.subject_id == Proposal.id, AuditEntry.act == "proposal.not_ask_district"
    )
    query = select(Proposal).join(SubjectRow, SubjectRow.id == Proposal.id)
    query = query.where(SubjectRow.place_id == place_id, Proposal.state == "refused", ~was_declined)
    return db.session.scalars(query.order_by(Proposal.id)).all()


def submitted_from(draft_code: str, person_id: int) -> str | None:
    """Return the public code that a person's draft received on submission; None if unsubmitted or not theirs."""
    own_ids = select(Proposal.id).where(
        or_(Proposal.author_id == person_id, Proposal.entered_by == person_id)
    )
    query = (
        select(SubjectRow.code)
        .join(AuditEntry, AuditEntry.subject_id == SubjectRow.id)
        .where(
            AuditEntry.subject_id.in_(own_ids),
            AuditEntry.act.in_(("proposal.submit", "proposal.pool")),
            AuditEntry.facts.contains(f'"draft":"{draft_code}"', autoescape=True),
        )
    )
    return db.session.scalar(query)


class ProposalPage(NamedTuple):
    proposal: Proposal
    version: ProposalVersion | None
    author: str
    cycle: Cycle
    place: Place
    screening: Screening | None
    appeal: ScreeningAppeal | None
    decision: Decision | None
    draft: ProposalDraft | None
    window_ends: datetime
    merged_into: str | None
    carried_from: str | None
    copied_from: str | None
    """The code of the past project it was copied from."""
    d1_ends: datetime | None
    owed: bool
    seconded: bool
    has_photos: bool = False
    reported_as: str | None = None
    """The code of the service request it was made from."""
    carried_to: str | None = None
    let_go: datetime | None = None
    """If selected: when the D3 notice released it."""
    calendar: int | None = None
    """The current calendar edition, for computing deadlines."""
    stands_aside: bool = False
    """Whether the person `judge_id` has a conflict of interest."""
    extended: str | None = None
    """The facts of its latest deadline extension (`outage_extensions.newest`)."""
    counted: bool | None = None
    """If deferred: whether its cycle's vote is counted."""
    carry_until: datetime | None = None
    deferral: str | None = None
    """The facts of its newest deferral."""
    office_asks_by: datetime | None = None
    """If refused: `due_queries.select_referral_deadline`."""
    objected: str | None = None
    d2_let_go: bool | None = None
    """If deferred: `deferral_queries.select_notice_released`; `objected` holds `deferral_queries.objected`."""
    was_down: bool | None = None
    """If screened out: whether a D1 notice of its cycle has an outage not yet compensated."""
    assisted_seconds: int = 0
    disowned_seconds: int = 0
    voting_starts: datetime | None = None
    """The earliest day of its batch's vote under the standard procedure."""
    has_parts: bool = False
    """Whether it continues other proposals, by a merge or from an earlier batch."""

    def list_co_authors(self) -> list[str]:
        if not self.has_parts:
            return []
        parts = _select_parts([self.proposal.id])
        query = (
            select(Proposal.author_id, authorship.PUBLIC_NAME)
            .join(parts, parts.c.id == Proposal.id)
            .join(Person, Person.id == Proposal.author_id)
            .order_by(Proposal.id)
        )
        others = dict.fromkeys((person_id, name) for person_id, name in db.session.execute(query))
        others.pop((self.proposal.author_id, self.author), None)
        return [name for _, name in others]

    def find_second(self, person_id: int) -> Second | None:
        return seconding_queries.find_second(self.proposal.id, person_id)

    @property
    def takes_support(self) -> bool:
        """Whether its state lets seconds change."""
        return self.proposal.state in rules.OPEN_TO_SUPPORT and not self.carried_to


def load_proposal_page(code: str, entry_id: int = 0, judge_id: int = 0) -> ProposalPage:
    """Load a proposal and its related data in one query. Raises `Refused` (404) if there is none.

    `entry_id` is the viewer's roll entry, for `seconded`; `judge_id` is a person to check for a conflict of
    interest.
    """
    row = require_found(
        db.session.execute(*_select_proposal_page(code, entry_id, judge_id, judged=bool(judge_id))).first(),
        rules.NO_PROPOSAL,
    )
    return ProposalPage(*cast(tuple[Any, ...], row))


@built_once
def _select_proposal_page(
    code: str, entry_id: int, judge_id: int, *, judged: bool
) -> Select[*tuple[Any, ...]]:
    merged_into, carried, copied, subject = (aliased(SubjectRow) for _ in range(4))
    newest = select(func.max(Decision.id)).where(Decision.proposal_id == Proposal.id)
    d1 = select(func.min(Notice.ends_at)).where(Notice.cycle_id == Cycle.id, Notice.kind == "D1")
    had_outage = d1.with_only_columns(Notice.id).join(Outage, unaccounted()).correlate(Cycle).exists()
    owed = exists().where(Rerun.proposal_id == Proposal.id, Rerun.settled_at.is_(None))
    voting = aliased(Phase)
    voting_starts = select(voting.starts_at).where(voting.cycle_id == Cycle.id, voting.name == "voting")
    part = aliased(Proposal)
    later = aliased(Proposal)
    later_subject = aliased(SubjectRow)
    continued = (
        select(later_subject.code)
        .join(later, later.id == later_subject.id)
        .where(later.carried_from_id == Proposal.id)
    )
    return (
        select(
            Proposal,
            ProposalVersion,
            authorship.PUBLIC_NAME,
            Cycle,
            Place,
            Screening,
            ScreeningAppeal,
            Decision,
            ProposalDraft,
            Phase.ends_at,
            merged_into.code,
            carried.code,
            case((copied.kind != "matter", copied.code)),
            d1.correlate(Cycle).scalar_subquery(),
            owed,
            seconded_by(entry_id),
            photo_queries.first(Proposal.id).is_not(None),
            case((copied.kind == "matter", copied.code)),
            continued.limit(1).correlate(Proposal).scalar_subquery(),
            case((Proposal.state == "selected", select_result_release_time())),
            select(func.max(CalendarVersion.id)).scalar_subquery(),
            ~is_impartial(judge_id) if judged else false(),
            case(
                (Proposal.state.in_(("screened_in", "deliberating", "refused")), outage_extensions.newest())
            ),
            case((Proposal.state == "deferred", has_missed_vote(Cycle.id))),
            case((Proposal.state == "deferred", carry_until(subject.place_id, Cycle.year, Cycle.batch))),
            case((Proposal.state == "deferred", deferral_queries.newest(AuditEntry.facts))),
            case((Proposal.state == "refused", select_referral_deadline())),
            case((Proposal.state == inline_literal("deferred"), deferral_queries.objected())),
            case((Proposal.state == inline_literal("deferred"), deferral_queries.select_notice_released())),
            case((Proposal.state == inline_literal("screened_out"), had_outage)),
            seconding_queries.select_assisted_count(disowned=False),
            seconding_queries.select_assisted_count(disowned=True),
            voting_starts.correlate(Cycle).scalar_subquery(),
            Proposal.carried_from_id.is_not(None) | exists().where(part.merged_into_id == Proposal.id),
        )
        .join(subject, subject.id == Proposal.id)
        .join(Cycle, Cycle.id == subject.cycle_id)
        .join(Place, Place.id == subject.place_id)
        .join(Person, Person.id == Proposal.author_id)
        .join(Phase, (Phase.cycle_id == Cycle.id) & (Phase.name == "proposing"))
        .outerjoin(
            ProposalVersion,
            (ProposalVersion.proposal_id == Proposal.id) & (ProposalVersion.number == Proposal.version),
        )
        .outerjoin(Screening, Screening.proposal_id == Proposal.id)
        .outerjoin(ScreeningAppeal, ScreeningAppeal.proposal_id == Proposal.id)
        .outerjoin(Decision, Decision.id == newest.correlate(Proposal).scalar_subquery())
        .outerjoin(ProposalDraft, ProposalDraft.proposal_id == Proposal.id)
        .outerjoin(merged_into, merged_into.id == Proposal.merged_into_id)
        .outerjoin(carried, carried.id == Proposal.carried_from_id)
        .outerjoin(copied, copied.id == Proposal.copied_from_id)
        .where(subject.kind == "proposal", subject.code == code)
    )


class HistoryEvent(NamedTuple):
    at: datetime
    act: str
    notice: str | None
    person_id: int | None = None
    met_at: datetime | None = None
    """When the meeting that decided it was held; a paper record is entered later."""
    happened_on: date | None = None
    """The real day of a step that staff entered."""


_PURPOSES = {
    f"proposal.{act}": f"proposal.{purpose}"
    for purpose, acts in {
        "advance": ("advance", "not_advance", "refer"),
        "resolve": ("select", "not_fund", "vote_down"),
        "readmit": ("readmit", "not_readmit"),
        "ask_district": ("ask_district", "not_ask_district"),
        "ratify": ("ratify", "not_ratify"),
    }.items()
    for act in acts
}
"""The purpose of the agenda item that decides each step."""
# By name, since their models belong to a higher package.
_ITEM = sql.table(
    "agenda_item", *map(sql.column, ("session_id", "subject_id", "purpose", "state", "state_since"))
)
_SESSION = sql.table("council_session", sql.column("id"), sql.column("opened_at", AuditEntry.at.type))
_BY_OFFICE_FACT = '"by_office":true'
"""Marks audit facts of a decision by the sub-district. User text cannot match it, since JSON escapes its quotes."""


def load_history(proposal_id: int) -> list[HistoryEvent]:
    return [HistoryEvent(*row[:3], *row[5:]) for row in db.session.execute(*_select_history(proposal_id))]


@built_once
def _select_history(proposal_id: int) -> CompoundSelect[*tuple[Any, ...]]:
    unvoted = (AuditEntry.act == "proposal.not_fund") & ~AuditEntry.facts.contains('"round"')
    withdrawn_by_staff = (AuditEntry.act == "proposal.withdraw") & AuditEntry.on_behalf_of.is_not(None)
    by_office = AuditEntry.facts.contains(_BY_OFFICE_FACT, autoescape=True)
    met_at = select(func.max(_SESSION.c.opened_at)).where(
        _SESSION.c.id == _ITEM.c.session_id,
        _ITEM.c.subject_id == proposal_id,
        _ITEM.c.purpose == case(_PURPOSES, value=AuditEntry.act),
        _ITEM.c.state == "decided",
        _ITEM.c.state_since <= AuditEntry.at,
        ~by_office,
    )
    real_days = {
        ("submit", "pool"): select(Proposal.handed_in_on).filter_by(id=proposal_id),
        ("withdraw",): select(Proposal.withdrawn_on).filter_by(id=proposal_id),
        ("screen_in", "screen_out"): select(Screening.decided_on).filter_by(proposal_id=proposal_id),
        ("prior_review", "send_back"): select(PriorReview.held_on).filter_by(proposal_id=proposal_id),
        ("approve", "refuse"): select(func.max(Decision.meeting_on))
        .where(Decision.proposal_id == proposal_id, Decision.at == AuditEntry.at)
        .correlate(AuditEntry),
    }
    happened_on = case(
        *(
            (AuditEntry.act.in_([f"proposal.{act}" for act in names]), query.scalar_subquery())
            for names, query in real_days.items()
        )
    )
    acts = select(
        AuditEntry.at.label("at"),
        case(
            (unvoted, NOT_VOTED_ON),
            (withdrawn_by_staff, WITHDRAWN_BY_STAFF),
            (by_office, AuditEntry.act + OFFICE),
            else_=AuditEntry.act,
        ).label("act"),
        literal(None, Text()).label("notice"),
        literal(0).label("kind"),
        AuditEntry.id.label("turn"),
        AuditEntry.person_id,
        met_at.correlate(AuditEntry).scalar_subquery(),
        happened_on,
    ).where(
        AuditEntry.subject_id == proposal_id,
        AuditEntry.subject_kind == "proposal",
        AuditEntry.act.in_(STEPS),
    )
    notice_rows = (
        select(Notice.posted_at, Notice.kind, Notice.code, literal(1), Notice.id, null(), null(), null())
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .where(NoticeSubject.subject_id == proposal_id)
    )
    return union_all(acts, notice_rows).order_by("at", "kind", "turn")


def decided_by_office(ids: Sequence[int]) -> set[int]:
    """Return the ids of those proposals whose latest decision the sub-district made in the council's place."""
    query = select(AuditEntry.subject_id, AuditEntry.facts).order_by(AuditEntry.id)
    query = query.where(AuditEntry.subject_id.in_(ids), AuditEntry.subject_kind == "proposal")
    latest_facts = {row[0]: row[1] for row in db.session.execute(query.where(AuditEntry.act.in_(DECIDING)))}
    return {proposal_id for proposal_id in ids if _BY_OFFICE_FACT in latest_facts.get(proposal_id, "")}


def two_versions(proposal_id: int, number: int) -> tuple[ProposalVersion, ProposalVersion | None]:
    """Return version `number` and its predecessor, which may be None."""
    query = select(ProposalVersion).where(
        ProposalVersion.proposal_id == proposal_id, ProposalVersion.number.in_((number, number - 1))
    )
    rows = {version.number: version for version in db.session.scalars(query)}
    return require_found(rows.get(number), rules.NO_PROPOSAL), rows.get(number - 1)


def next_cycle(place_id: int, after_year: Slug) -> Cycle | None:
    query = select(Cycle).join(SubjectRow, SubjectRow.id == Cycle.id)
    query = query.where(
        SubjectRow.place_id == place_id, Cycle.ordinal > slug_to_ordinal(after_year), Cycle.state == "open"
    )
    return db.session.scalar(query.order_by(Cycle.ordinal).limit(1))
