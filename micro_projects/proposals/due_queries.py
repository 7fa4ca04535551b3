"""What waits for the clock: each question one statement, and one for the calendar."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import (
    ColumnElement,
    ScalarSelect,
    Select,
    SQLColumnExpression,
    Text,
    case,
    cast,
    exists,
    func,
    literal,
    select,
)

from micro_projects.community.journal.models import DueWork, JournalEntry, SubjectRow
from micro_projects.community.journal.waiting import Moment
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.db.query_cache import get_alias
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.extensions import db
from micro_projects.proposals import hookspecs as proposal_hooks
from micro_projects.proposals.listing.models import SOME, ProposalCount, ProposalNumber
from micro_projects.proposals.proposal import rules
from micro_projects.proposals.proposal.models import Proposal, Rerun, ScreeningAppeal
from micro_projects.proposals.told_queries import approval_key as approval_key
from micro_projects.proposals.told_queries import d3_let_go as d3_let_go
from micro_projects.proposals.told_queries import is_told as is_told
from micro_projects.proposals.told_queries import let_go as let_go
from micro_projects.proposals.told_queries import told as told


class Waiting(NamedTuple):
    """A subject that waits: since when, and the pack of its cycle to count the days by."""

    id: int
    since: datetime
    cycle: Cycle


def past_window(states: Sequence[str], now: datetime) -> list[Waiting]:
    """Proposals in `states` whose cycle's proposing window is over; `since` is its end."""
    query = (
        select(Proposal.id, Phase.ends_at, Cycle)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .join(Phase, (Phase.cycle_id == Cycle.id) & (Phase.name == "proposing"))
        .where(Proposal.state.in_(states), Phase.ends_at <= now)
        .order_by(Proposal.id)
    )
    return [Waiting(row[0], row[1], row[2]) for row in db.session.execute(query) if row[1]]


def short_of_seconds(now: datetime) -> list[tuple[Cycle, datetime]]:
    """Cycles past their window in which proposals still seek seconds; since when."""
    query = select_closed_windows(now).join(Cycle, Cycle.id == Phase.cycle_id)
    rows = db.session.execute(query.with_only_columns(Cycle, Phase.ends_at))
    return [(row[0], _later(row[1])) for row in rows]


def select_closed_windows(now: Moment) -> Select[Phase]:
    """Their windows alone."""
    return _phases_with("proposing", "submitted").where(Phase.ends_at <= now)


def of_cycles(cycle_ids: Collection[int], state: str) -> list[tuple[int, int]]:
    """Their proposals in a state, each with its cycle."""
    query = select(Proposal.id, SubjectRow.cycle_id).join(SubjectRow, SubjectRow.id == Proposal.id)
    query = query.where(SubjectRow.cycle_id.in_(cycle_ids), Proposal.state == state)
    return [(row[0], row[1] or 0) for row in db.session.execute(query.order_by(Proposal.id))]


def _some(cycle_id: SQLColumnExpression[int], states: Sequence[str]) -> ColumnElement[bool]:
    """That a cycle has submitted proposals in one of `states`."""
    count = ProposalCount
    return exists().where(count.cycle_id == cycle_id, count.in_state.in_(states), SOME)


def _phases_with(name: str, state: str) -> Select[Phase]:
    """A phase of the cycles with submitted proposals in a state: `_some` would be asked of all that there ever were."""
    query = select(Phase).join(ProposalCount, ProposalCount.cycle_id == Phase.cycle_id)
    return query.where(Phase.name == name, ProposalCount.in_state == state, SOME)


def in_state(state: str) -> list[Waiting]:
    """Proposals in a state, since when."""
    query = (
        select(Proposal.id, Proposal.state_since, Cycle)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(Proposal.state == state)
        .order_by(Proposal.state_since, Proposal.id)
    )
    return [Waiting(*row) for row in db.session.execute(query)]


def appeals() -> list[Waiting]:
    """Appeals against screening that the council has not decided; since when."""
    query = (
        select(Proposal.id, ScreeningAppeal.at, Cycle)
        .join(ScreeningAppeal, ScreeningAppeal.proposal_id == Proposal.id)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(ScreeningAppeal.decided_at.is_(None), Proposal.state == "screened_out")
        .order_by(ScreeningAppeal.at, Proposal.id)
    )
    return [Waiting(*row) for row in db.session.execute(query)]


def office_limit() -> ScalarSelect[datetime | None]:
    """By when the sub-district is to decide a `Proposal`'s appeal in the council's place; NULL unless it lies there."""
    query: Select[datetime | None] = proposal_hooks.select_office_deadline("proposal.readmit", Proposal.id)
    return query.scalar_subquery()


def with_office(ids: Collection[int]) -> dict[int, datetime]:
    """The same of those among these whose appeal does."""
    query = select(Proposal.id, office_limit()).where(Proposal.id.in_(ids))
    return {one: until for one, until in db.session.execute(query) if until} if ids else {}


def asking_with_office(ids: Collection[int]) -> dict[int, datetime]:
    """Refusals of which the sub-district is to decide whether the district is asked, and by when: they do not lapse."""
    query = select(Proposal.id, asking_limit()).where(Proposal.id.in_(ids))
    return {one: until for one, until in db.session.execute(query) if until} if ids else {}


def asking_limit() -> ColumnElement[datetime | None]:
    """The same of a `Proposal`; NULL unless it lies there."""
    limit: Select[datetime | None] = proposal_hooks.select_office_deadline(
        "proposal.ask_district", Proposal.id
    )
    left = exists().where(
        JournalEntry.subject_id == Proposal.id, JournalEntry.act == "proposal.not_ask_district"
    )
    return case((~left.correlate(Proposal), limit.scalar_subquery()))


def round_over(cycle_id: SQLColumnExpression[int]) -> ColumnElement[bool]:
    """`rules.round_over` as a condition."""
    to_come = _some(cycle_id, ("on_ballot",)) | (_some(cycle_id, rules.UNDER_WAY) & _void(cycle_id))
    return (_result(cycle_id) | _some(cycle_id, rules.AFTER_BALLOT)) & ~to_come


def is_counted(cycle_id: int) -> bool:
    """The same of one cycle, now."""
    return bool(db.session.scalar(select(round_over(literal(cycle_id)))))


def has_result(cycle_id: int) -> bool:
    """Whether the result of a round that is not void was disclosed."""
    return bool(db.session.scalar(select(_result(literal(cycle_id)))))


def _result(cycle_id: SQLColumnExpression[int]) -> ColumnElement[bool]:
    void = exists().where(
        NoticeSubject.notice_id == Notice.id,
        JournalEntry.subject_id == NoticeSubject.subject_id,
        JournalEntry.act == "round.void",
    )
    return exists().where(Notice.cycle_id == cycle_id, Notice.kind == "D3", ~void.correlate(Notice))


def is_void(cycle_id: int) -> bool:
    """Whether a cycle's last round is void."""
    return bool(db.session.scalar(select(_void(literal(cycle_id)))))


def _void(cycle_id: SQLColumnExpression[int]) -> ColumnElement[bool]:
    held = get_alias(SubjectRow, "last round")
    last = select(func.max(held.id)).where(held.cycle_id == cycle_id, held.kind == "round")
    of_it = JournalEntry.subject_id == last.correlate_except(held).scalar_subquery()
    return exists().where(of_it, JournalEntry.act == "round.void").correlate_except(JournalEntry)


def has_deferred(cycle_id: int) -> bool:
    """Whether a deferred proposal of a cycle does not go on in a later one."""
    return bool(db.session.scalar(select(_not_carried(literal(cycle_id)))))


def _not_carried(cycle_id: SQLColumnExpression[int]) -> ColumnElement[bool]:
    """Asked of the cycle's own list, not of all that is deferred in the district."""
    one = ProposalNumber.proposal_id
    state = select(Proposal.state).where(Proposal.id == one).correlate(ProposalNumber).scalar_subquery()
    carried = exists().where(Proposal.carried_from_id == one).correlate(ProposalNumber)
    query = select(one).where(ProposalNumber.cycle_id == cycle_id, state == "deferred", ~carried)
    return query.correlate_except(ProposalNumber).exists()


def cycle_waits(cycle_id: SQLColumnExpression[int]) -> ColumnElement[bool]:
    """That a cycle's proposals, as `rules.unfinished` reads their states, still hold it."""
    others = [state for state in rules.BEFORE_BALLOT if state != "deferred"]
    deferred = _some(cycle_id, ("deferred",)) & _not_carried(cycle_id)
    before = ~round_over(cycle_id) & (_some(cycle_id, others) | deferred)
    undisclosed = ~exists().where(Notice.cycle_id == cycle_id, Notice.kind == "D1")
    return undisclosed | _some(cycle_id, rules.UNFINISHED) | before


def without_d1(now: datetime) -> list[tuple[int, datetime]]:
    """Open cycles past their window, every proposal seconded and screened, and no D1 yet; since when."""
    return [(row[0], _later(row[1], row[2])) for row in db.session.execute(select_without_d1(now))]


def select_without_d1(now: Moment) -> Select[int, datetime | None, datetime]:
    """The statement for it; proposals are asked by the phase, so only where that is over."""
    of_cycle = select(Proposal.id).join(SubjectRow, SubjectRow.id == Proposal.id)
    of_cycle = of_cycle.where(SubjectRow.cycle_id == Phase.cycle_id).correlate(Phase)
    pending = of_cycle.where(Proposal.state.in_(("draft", "submitted", "seconded"))).exists()
    last = (
        select(func.max(Proposal.state_since))
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .where(SubjectRow.cycle_id == Cycle.id, Proposal.submitted_at.is_not(None))
        .correlate(Cycle)
        .scalar_subquery()
    )
    posted = exists().where(Notice.cycle_id == Phase.cycle_id, Notice.kind == "D1")
    return (
        select(Cycle.id, Phase.ends_at, last)
        .join(Phase, (Phase.cycle_id == Cycle.id) & (Phase.name == "proposing"))
        .where(Cycle.state == "open", Phase.ends_at <= now, ~posted, ~pending)
    )


def d1_over(now: datetime) -> list[tuple[int, datetime]]:
    """Open cycles whose first D1 is over, and of which that was not noted; since when."""
    return [(row[0], _later(row[1])) for row in db.session.execute(select_d1_over(now))]


def select_d1_over(now: Moment) -> Select[int, datetime | None]:
    """The statement for it. One that has only appeals to wait for may gain days until its last gate."""
    over = case((_only_appeals(), Notice.gate_unconfirmed_at), else_=Notice.ends_at)
    return _first_d1().with_only_columns(Notice.cycle_id, over).where(Notice.ends_at <= now, over <= now)


def select_appealable() -> Select[int]:
    """First D1s with nobody screened in, that those screened out may still appeal under."""
    return _first_d1().where(_only_appeals())


def _first_d1() -> Select[int]:
    """Of open cycles whose appeals are not closed."""
    noted = exists().where(DueWork.job == rules.APPEALS_CLOSED, DueWork.key == cast(Cycle.id, Text))
    return (
        select(Notice.id)
        .join(Cycle, Cycle.id == Notice.cycle_id)
        .where(Cycle.state == "open", Notice.kind == "D1", Notice.number == 1, ~noted)
    )


def _only_appeals() -> ColumnElement[bool]:
    holds = exists().where(NoticeSubject.notice_id == Notice.id).correlate(Notice)
    return ~holds & _some(Notice.cycle_id, ("screened_out",))


def may_appeal(notice: Notice) -> set[int]:
    """Authors whose time to appeal against screening ends with this notice, and who have not appealed."""
    if (notice.kind, notice.number) != ("D1", 1):
        return set()
    query = select(Proposal.author_id).join(SubjectRow, SubjectRow.id == Proposal.id)
    query = query.where(SubjectRow.cycle_id == notice.cycle_id, Proposal.state == "screened_out")
    return set(db.session.scalars(query.where(~exists().where(ScreeningAppeal.proposal_id == Proposal.id))))


def owed_last() -> ColumnElement[bool]:
    """That a `Rerun` is not settled, and is its proposal's newest: of several deadlines the latest holds."""
    later = get_alias(Rerun, "later")
    newer = exists().where(later.proposal_id == Rerun.proposal_id, later.id > Rerun.id).correlate(Rerun)
    return Rerun.settled_at.is_(None) & ~newer


def owing() -> list[Rerun]:
    """New versions still owed by authors whose proposal waits for it, the longest first."""
    query = (
        select(Rerun)
        .join(Proposal, Proposal.id == Rerun.proposal_id)
        .where(owed_last(), Proposal.state.in_(("screened_in", "deliberating")))
    )
    return list(db.session.scalars(query.order_by(Rerun.at, Rerun.id)))


def select_not_begun(now: Moment) -> Select[Phase]:
    """Phases of deliberating that have come while proposals of their cycle are still only screened in."""
    return _phases_with("deliberating", "screened_in").where(Phase.starts_at <= now)


def may_begin(now: datetime) -> list[tuple[int, datetime]]:
    """Screened-in proposals whose D1 in force let them go and whose phase has come; since when."""
    return [(row[0], _later(row[1], row[2])) for row in db.session.execute(select_may_begin(now))]


def select_may_begin(now: Moment) -> Select[int, datetime | None, datetime]:
    """The statement for it."""
    newer, listed = get_alias(Notice, "newer D1"), get_alias(NoticeSubject, "newer D1")
    superseded = exists().where(
        listed.subject_id == Proposal.id,
        listed.notice_id == newer.id,
        newer.kind == "D1",
        newer.id > Notice.id,
    )
    owed = exists().where(Rerun.proposal_id == Proposal.id, Rerun.settled_at.is_(None))
    return (
        select(Proposal.id, NoticeSubject.released_at, Phase.starts_at)
        .join(NoticeSubject, NoticeSubject.subject_id == Proposal.id)
        .join(Notice, Notice.id == NoticeSubject.notice_id)
        .join(Phase, (Phase.cycle_id == Notice.cycle_id) & (Phase.name == "deliberating"))
        .where(Proposal.state == "screened_in", Notice.kind == "D1")
        .where(NoticeSubject.released_at.is_not(None), Phase.starts_at <= now, ~superseded, ~owed)
        .order_by(Proposal.id)
    )


def approvals() -> dict[str, Waiting]:
    """The same, by `approval_key`."""
    released = d3_let_go()
    query = (
        select(Proposal.id, released, Cycle, approval_key())
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(Proposal.state == "selected", released.is_not(None))
        .order_by(Proposal.id)
    )
    return {row[3]: Waiting(row[0], _later(row[1]), row[2]) for row in db.session.execute(query)}


def _later(*instants: datetime | None) -> datetime:
    """The latest of those that are there."""
    return max(at for at in instants if at is not None)
