"""Queries that supply the red flags' data for the audited areas."""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import (
    BigInteger,
    Executable,
    Exists,
    ScalarSelect,
    Select,
    String,
    and_,
    cast,
    exists,
    extract,
    func,
    literal,
    select,
    union_all,
)

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.disclosure.boards.queries import is_proof_awaited
from micro_projects.disclosure.log.models import Notice, NoticeSubject, PostingReport
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.acceptance.models import Acceptance
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.procurement.models import Award, Procurement, Quotation
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.money import ZERO, Money
from micro_projects.supervision.audits.flags import rows, rules
from micro_projects.supervision.audits.flags.money_rules import LatePosting as Hung
from micro_projects.supervision.audits.flags.money_rules import flag_late_posting
from micro_projects.supervision.audits.flags.paper_queries import (
    PaperWork,
    get_opening,
    get_price,
    get_supplier_key,
)
from micro_projects.supervision.audits.flags.peers.participation_queries import join_pending_actions
from micro_projects.supervision.audits.flags.scope import is_district, place_name, subjects, within
from micro_projects.supervision.library.models import PastProject
from micro_projects.voting.rounds.models import RollMark, Round
from micro_projects.voting.rounds.rules import CHANNELS

IN_WINDOW = ("proposal.submit", "proposal.support")
BY_THE_ROLL = ("people.register", "people.renew_password", "people.activate")


class Window(NamedTuple):
    """The end of a cycle's proposing window."""

    cycle_id: int
    code: str
    ends_at: datetime


def cycles(paths: Sequence[str]) -> tuple[dict[int, Ruleset], list[Window]]:
    """Return the rules (by cycle id) and the proposing deadlines of the areas' cycles."""
    rows = db.session.execute(*_select_cycles(paths)).all()
    windows = [Window(cycle, code, ends_at) for cycle, _, code, ends_at in rows if ends_at is not None]
    return {cycle: Ruleset.thawed(ruleset_json.encode()) for cycle, ruleset_json, _, _ in rows}, windows


@built_once
def _select_cycles(below: Sequence[str]) -> Select[int, str, str, datetime | None]:
    return (
        select(Cycle.id, Cycle.pack_json, SubjectRow.code, Phase.ends_at)
        .join(SubjectRow, SubjectRow.id == Cycle.id)
        .outerjoin(Phase, and_(Phase.cycle_id == Cycle.id, Phase.name == "proposing"))
        .where(within(SubjectRow.path, below))
        .order_by(Cycle.id.desc())
    )


def load_projects_and_contracts(
    paths: Sequence[str], by_cycle: dict[int, Ruleset], on_paper: Mapping[str, PaperWork] = {}
) -> tuple[list[rows.Project], list[rows.Project], list[rows.Project]]:
    """Return three lists: by current contract, with replaced contractors' earnings, and per contract."""
    current: dict[str, rows.Project] = {}
    with_earlier_costs: dict[str, rows.Project] = {}
    signed = []
    for row in db.session.execute(*_select_projects(paths, whole=is_district(paths))):
        project = _build_project_row(row, by_cycle)
        if (work := on_paper.get(project.code)) and row.ended_at is None:
            *minor, project = _add_papers(project, work)
            signed += minor
        if project.contract is not None:
            signed.append(project)
        if row.ended_at is not None:
            project = project._replace(firm_id=None, firm=None, contract=None, signed_on=None)
            project = project._replace(varied=ZERO, variations=0, compared=False)
        current[project.code] = project
        with_earlier_costs[project.code] = (
            project._replace(contract=project.contract + Money(int(row.before or 0)))
            if project.contract
            else project
        )
    return list(current.values()), list(with_earlier_costs.values()), signed


def _add_papers(project: rows.Project, work: PaperWork) -> list[rows.Project]:
    """Return a row for each supplier on paper, the main one last."""
    passed = [fact.is_passed for fact in work.list_papers("acceptance")]
    project = project._replace(
        compared=project.compared or work.has_rivals,
        failed=project.failed + passed.count(False),
        accepted=project.accepted or any(passed),
    )
    if project.contract is not None or not work.orders:
        varied = project.varied + Money(sum(map(abs, work.changes)))
        return [project._replace(varied=varied, variations=project.variations + len(work.changes))]
    return [
        project._replace(
            firm_id=get_supplier_key(balance),
            firm=balance.party,
            contract=get_price(balance),
            signed_on=get_opening(balance).day,
            varied=Money(sum(abs(change.amount.fen) for change in balance.amendments)),
            variations=len(balance.amendments),
        )
        for balance in work.orders
        if balance.contract or balance is work.orders[-1]
    ]


@built_once
def _select_projects(below: Sequence[str], *, whole: bool) -> Select[*tuple[Any, ...]]:
    varied = select(Variation.amount).where(
        Variation.project_id == Project.id,
        Variation.contract_id == Contract.id,
        Variation.effective_at.is_not(None),
    )
    checked = select(func.count()).where(Acceptance.project_id == Project.id)
    audited = select(Project.id).join(SubjectRow, SubjectRow.id == Project.id).correlate(None)
    audited = audited.where(subjects("project", below, whole))
    return (
        select(SubjectRow.code, SubjectRow.cycle_id, Project.title, Project.kind, Project.approved)
        .add_columns(
            place_name().label("place"),
            Contractor.name.label("firm"),
            _had_competing_quotation().label("compared"),
        )
        .add_columns(Contract.contractor_id, Contract.amount, Contract.signed_on, Contract.ended_at)
        .add_columns(
            Evaluation.answers, Evaluation.yes, Evaluation.solved, PastProject.unit, PastProject.quantity
        )
        .add_columns(Evaluation.staff_answers, Evaluation.staff_yes)
        .add_columns(
            varied.with_only_columns(func.sum(func.abs(Variation.amount))).label("varied"),
            varied.with_only_columns(func.count()).label("variations"),
            checked.where(Acceptance.did_not_pass()).label("failed"),
            checked.where(Acceptance.confirmed_at.is_not(None)).label("passed"),
            _select_earlier_earnings().label("before"),
        )
        .select_from(Project)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(Place, Place.id == SubjectRow.place_id)
        # A reimbursement's contract is only a ceiling, and its payee is a staff member.
        .outerjoin(Contract, and_(Contract.project_id == Project.id, Project.purchase == ""))
        .outerjoin(Contractor, Contractor.id == Contract.contractor_id)
        .outerjoin(Evaluation, and_(Evaluation.project_id == Project.id, Evaluation.number == 1))
        .outerjoin(PastProject, PastProject.project_id == Project.id)
        .where(Project.id.in_(audited))
        .order_by(Project.id.desc(), Contract.id)
    )


def _select_earlier_earnings() -> ScalarSelect[int]:
    """Sum the fen earned under ended contracts: verified milestones plus their share of the advance."""
    ended = get_alias(Contract, "ended")
    fen = cast(Milestone.amount, BigInteger) + cast(ended.advance, BigInteger) * Milestone.weight // 100
    # FILTER rather than WHERE, so that the contract index is used
    verified = func.sum(fen).filter(Milestone.state == "verified")
    query = select(verified).join_from(ended, Milestone, Milestone.contract_id == ended.id)
    return query.where(ended.project_id == Project.id, ended.ended_at.is_not(None)).scalar_subquery()


def _had_competing_quotation() -> Exists:
    """Check the contract's award or, without a contract, the current award."""
    loser = get_alias(Quotation, "loser")
    is_its_award = (Award.id == Contract.award_id) | (Contract.id.is_(None) & Award.cancelled_at.is_(None))
    return (
        select(Procurement.id)
        .join(Quotation, Quotation.procurement_id == Procurement.id)
        .join(Award, Award.quotation_id == Quotation.id)
        .join(loser, and_(loser.procurement_id == Procurement.id, loser.id != Quotation.id))
        .where(Procurement.project_id == Project.id, Procurement.void_at.is_(None), loser.amount.is_not(None))
        .where(is_its_award)
        .exists()
    )


def _build_project_row(row: Any, by_cycle: dict[int, Ruleset]) -> rows.Project:
    ruleset = by_cycle.get(row.cycle_id or 0) or Ruleset()
    answers = row.answers
    yes = row.yes
    if (
        row.staff_yes is not None and row.staff_yes * answers > yes * row.staff_answers
    ):  # staff raised the share
        answers -= row.staff_answers
        yes -= row.staff_yes
    return rows.Project(
        code=row.code,
        title=row.title,
        kind=row.kind,
        place=row.place,
        approved=row.approved,
        firm_id=row.contractor_id,
        firm=row.firm,
        contract=row.amount,
        signed_on=row.signed_on,
        varied=Money(int(row.varied or 0)),
        variations=row.variations,
        failed=row.failed,
        accepted=bool(row.passed),
        answers=answers,
        yes=yes,
        compared_from=Money(ruleset.quotations_from),
        council_from=ruleset.variation,
        solved_from=ruleset.solved,
        unit=row.unit or "",
        quantity=row.quantity,
        compared=bool(row.compared),
        least_answers=rules.ANSWERS if row.solved is None else 1,  # a verdict had enough for its roll
    )


def _select_channel_counts(paths: Sequence[str]) -> Select[*tuple[Any, ...]]:
    """Count voters by channel in the closed, non-void rounds open both online and in person."""
    has_channel = Round.channels.contains
    closed = select(Round.id).join(SubjectRow, SubjectRow.id == Round.id).correlate(None)
    closed = closed.where(within(SubjectRow.path, paths), Round.mark_root.is_not(None))
    closed = closed.where(
        Round.state != "void", has_channel("web"), has_channel("paper") | has_channel("booth")
    )
    # FILTER avoids sorting the marks
    channel_counts = (func.count().filter(RollMark.channel == channel).label(channel) for channel in CHANNELS)
    marks = select(RollMark.round_id, *channel_counts).where(RollMark.round_id.in_(closed))
    counted = marks.group_by(RollMark.round_id).subquery()
    return (
        select(
            SubjectRow.code.label("code"),
            literal(0).label("steps"),
            *(counted.c[channel] for channel in CHANNELS),
        )
        .join(counted, SubjectRow.id == counted.c.round_id)
        .order_by(SubjectRow.code.desc())
    )


def counts(
    paths: Sequence[str], windows: Sequence[Window]
) -> tuple[dict[str, dict[str, int]], list[LastMinute]]:
    """Return voter counts by round and channel, and the cycles with a rush in proposing's last hour."""
    votes: dict[str, dict[str, int]] = {}
    steps: dict[str, int] = {}
    for code, last_hour_count, *marks in db.session.execute(
        *_select_activity_counts(paths, windows=tuple(windows))
    ):
        if any(marks):
            votes[code] = {channel: count for channel, count in zip(CHANNELS, marks, strict=True) if count}
        else:
            steps[code] = last_hour_count
    return votes, [
        LastMinute(window.code, window.ends_at, steps[str(window.cycle_id)])
        for window in windows
        if str(window.cycle_id) in steps
    ]


@built_once
def _select_activity_counts(below: Sequence[str], *, windows: tuple[Window, ...]) -> Executable:
    return union_all(select(_select_channel_counts(below).subquery()), _select_last_minute_activity(windows))


class LatePosting(NamedTuple):
    """A flag row: a notice put on the physical board late or never."""

    notice: str
    url: str
    posted_at: datetime
    due_at: datetime
    on_board_at: datetime | None
    owner: str = ""


def list_notice_postings(paths: Sequence[str], now: datetime) -> Sequence[Any]:
    """Return (code, owner code, published, first put on the board, first released) for the areas' notices."""
    return db.session.execute(*_select_postings(paths, now, whole=is_district(paths))).all()


def find_late_postings(notices: Sequence[Any], now: datetime) -> tuple[list[LatePosting], list[Hung]]:
    """Return two lists of red-flag rows: public notices put on the notice board late, and those put up just before
    they took effect. A notice is in one list at most.

    Each of `notices` is (code, owner code, published, put on the board, released).
    """
    calendar = place_queries.calendar()
    late = []
    last_minute = []
    for code, owner, posted_at, on_board_at, released_at in notices:
        due = add_working_days(posted_at, rules.POSTING_DAYS, calendar)
        if row := flag_late_posting(code, owner, on_board_at, released_at):
            last_minute.append(row)
        elif (on_board_at or now) > due:
            late.append(LatePosting(code, f"/notices/{code}", posted_at, due, on_board_at, owner))
    return late, last_minute


@built_once
def _select_postings(below: Sequence[str], now: datetime, *, whole: bool) -> Select[*tuple[Any, ...]]:
    """Select (code, owner code, publication, first posting, first release) of notices with an end."""
    first_posted_at = func.min(PostingReport.on_board_at, type_=PostingReport.at.type)
    first = select(first_posted_at).where(PostingReport.notice_id == Notice.id).scalar_subquery()
    step = func.min(NoticeSubject.released_at, type_=NoticeSubject.released_at.type)
    released = select(step).where(NoticeSubject.notice_id == Notice.id).scalar_subquery()
    in_area = within(Notice.path, below) if whole else Notice.place_id.in_(place_queries.ids_within(below))
    return (
        select(Notice.code, Notice.owner_code, Notice.posted_at, first, released)
        .where(in_area, Notice.ends_at.is_not(None), ~is_proof_awaited(now))
        .order_by(Notice.id.desc())
    )


class LastMinute(NamedTuple):
    """A flag row: a cycle with many submissions and seconds in the last hour of proposing."""

    cycle: str
    ends_at: datetime
    steps: int


def _select_last_minute_activity(windows: Sequence[Window]) -> Select[*tuple[Any, ...]]:
    """Build the red-flag query for cycles with a suspicious number and share of submissions and seconds in the last
    hour of the proposal period. Selects cycle id and that count, padded with zeros for a UNION.
    """
    asked, is_asked = join_pending_actions()
    at = func.coalesce(asked.c.asked_at, AuditEntry.at)
    seconds_left = extract("epoch", Phase.ends_at) - extract("epoch", at)
    last_hour_count = func.count().filter(seconds_left <= int(rules.LAST.total_seconds()))
    return (
        select(cast(SubjectRow.cycle_id, String), last_hour_count, *(literal(0) for _ in CHANNELS))
        .join(
            AuditEntry,
            and_(AuditEntry.subject_id == SubjectRow.id, AuditEntry.subject_kind == SubjectRow.kind),
        )
        .join(Phase, and_(Phase.cycle_id == SubjectRow.cycle_id, Phase.name == "proposing"))
        .outerjoin(asked, is_asked)
        .where(AuditEntry.act.in_(IN_WINDOW), at < Phase.ends_at)
        .where(
            SubjectRow.kind == "proposal", SubjectRow.cycle_id.in_([window.cycle_id for window in windows])
        )
        .group_by(SubjectRow.cycle_id)
        .having(
            last_hour_count >= rules.LAST_STEPS,
            last_hour_count * 100 >= func.count() * rules.LAST_SHARE,
        )
    )


class SameOrigin(NamedTuple):
    """A flag row: many residents' accounts opened or recovered from one network origin."""

    place: str
    accounts: int
    first_at: datetime
    last_at: datetime


def same_origin(paths: Sequence[str], now: datetime, since: datetime | None = None) -> list[SameOrigin]:
    """Return a red-flag row for each community and network origin (compared by keyed hash) from which many
    residents' accounts were opened or recovered within `ORIGIN_DAYS`, between `since` (by default that long ago)
    and `now`.
    """
    times_by_origin: defaultdict[tuple[str, str], list[datetime]] = defaultdict(list)
    for facts, place, at in db.session.execute(
        *_select_account_events(paths, since or now - rules.ORIGIN_DAYS)
    ):
        parsed = canonical.load(facts.encode())
        assert isinstance(parsed, dict)
        if "origin" in parsed and at <= now:  # earlier releases recorded none for activation codes
            times_by_origin[place, str(parsed["origin"])].append(at)
    flagged = []
    for (place, _), times in times_by_origin.items():
        counts = [bisect_right(times, at + rules.ORIGIN_DAYS) - index for index, at in enumerate(times)]
        if (peak := max(counts)) >= rules.SAME_ORIGIN:
            first = counts.index(peak)
            flagged.append(SameOrigin(place, peak, times[first], times[first + peak - 1]))
    return flagged


@built_once
def _select_account_events(below: Sequence[str], since: datetime) -> Select[str, str, datetime]:
    """Build the query for (audit facts, community name, time) of residents' registrations, activations and password
    resets after `since`. Accounts opened at a council meeting are left out: everybody there shares a network.
    """
    helped = select(AuditEntry.id).where(AuditEntry.on_behalf_of.is_not(None), AuditEntry.at > since)
    seconds_in = extract("epoch", AuditEntry.at) - extract("epoch", CouncilSession.starts_at)
    at_meeting = exists().where(
        SubjectRow.place_id == RollEntry.place_id,
        CouncilSession.id == SubjectRow.id,
        CouncilSession.state != "cancelled",
        seconds_in.between(-3600, 3 * 3600),
    )
    return (
        select(AuditEntry.facts, place_name(), AuditEntry.at)
        .join(RollEntry, RollEntry.person_id == AuditEntry.on_behalf_of)
        .join(Place, Place.id == RollEntry.place_id)
        .where(within(Place.path, below), RollEntry.removed_at.is_(None))
        .where(AuditEntry.act.in_(BY_THE_ROLL), AuditEntry.id.in_(helped))
        .where((AuditEntry.act == "people.renew_password") | ~at_meeting)
        .order_by(AuditEntry.id)
    )
