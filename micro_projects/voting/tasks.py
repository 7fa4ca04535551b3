"""Workers' tasks during a vote: print letters and ballots, announce and staff booths, settle differing entries."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from sqlalchemy import ColumnElement, Executable, exists, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.expressions import in_or_below
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem
from micro_projects.voting.codes.models import BoothShift
from micro_projects.voting.codes.queries import TO_PRINT
from micro_projects.voting.double_entry import queries as double_entry_queries
from micro_projects.voting.paper.models import PaperRun
from micro_projects.voting.rounds.models import Round, RoundVoter
from micro_projects.voting.trustees.queries import get_closing_time

SOON = timedelta(days=1)
LETTERS = N_("%(round)s：还有居民没有账号，也没有投票信，请打印投票信")
BALLOTS = N_("%(round)s：还没有印纸质选票，请打印")
ANNOUNCE = N_("%(round)s：还没有安排投票点，请安排")
BOOTH = N_("投票点%(venue)s：签到，给现场码")
RULE = N_("%(round)s：有%(count)s张选票两个人录得不一样，等您对照原票裁定")


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return a worker's tasks for running rounds: one query for rounds, one for booths and one per round being
    entered.
    """
    if "worker" not in actor.roles:
        return []
    rounds = db.session.execute(*_select_active_rounds(actor)).all()
    voting_rounds = {row[0].id: row[0] for row in rounds if row[0].state != "entering"}
    tasks = [
        TaskItem(
            msgid, endpoint, {"code": round_.code}, get_closing_time(round_, now), {"round": round_.code}
        )
        for round_, letters, ballots, booth in rounds
        if round_.id in voting_rounds
        for channel, is_pending, msgid, endpoint in (
            ("letter_code", letters, LETTERS, "voting.letters"),
            ("paper", not ballots, BALLOTS, "voting.paper"),
            ("booth", not booth, ANNOUNCE, "voting.booths"),
        )
        if channel in round_.channels.split() and is_pending
    ]
    tasks += _iter_booth_tasks(voting_rounds, now)
    for round_ in (row[0] for row in rounds if row[0].state == "entering"):
        tasks += _iter_ruling_tasks(round_, actor)
    return tasks


@built_once
def _select_active_rounds(actor: Actor) -> Executable:
    """Build the query for a worker's active resident votes, with the status of letters, ballot papers and booths."""
    return (
        select(Round, _match_unprinted_letters(), _match_ballots_printed(), _match_booth_announced())
        .join(SubjectRow, SubjectRow.id == Round.id)
        .where(in_or_below(SubjectRow.path, actor.paths("worker")))
        .where(Round.state.in_(("frozen", "open", "entering")), Round.resolve_by == "residents")
        .order_by(Round.closes_at)
    )


def _match_unprinted_letters() -> ColumnElement[bool]:
    """Return the SQL condition that a round has voters whose voting letter still needs printing."""
    return exists(
        select(RoundVoter.entry_id).where(RoundVoter.round_id == Round.id, TO_PRINT).correlate(Round)
    )


def _match_ballots_printed() -> ColumnElement[bool]:
    """Return the SQL condition that a round has a printed run of ballot papers that was not abandoned."""
    printed = PaperRun.printed_at.is_not(None) & PaperRun.given_up_at.is_(None)
    return exists().where(PaperRun.round_id == Round.id, printed)


def _match_booth_announced() -> ColumnElement[bool]:
    """Return the SQL condition that a round has a booth shift that was not cancelled before it began."""
    not_cancelled = BoothShift.closed_at.is_(None) | (BoothShift.closed_at >= BoothShift.starts_at)
    return exists().where(BoothShift.round_id == Round.id, not_cancelled)


def _iter_booth_tasks(rounds: dict[int, Round], now: datetime) -> Iterator[TaskItem]:
    """Yield a task for each booth shift that is in progress or starts within a day."""
    if not any("booth" in round_.channels.split() for round_ in rounds.values()):
        return
    query = select(BoothShift).where(
        BoothShift.round_id.in_(rounds),
        BoothShift.closed_at.is_(None),
        BoothShift.ends_at > now,
        BoothShift.starts_at < now + SOON,
    )
    for shift in db.session.scalars(query.order_by(BoothShift.starts_at)):
        args = {"code": rounds[shift.round_id].code, "number": shift.number}
        yield TaskItem(BOOTH, "voting.booth_shift", args, shift.ends_at, {"venue": shift.venue})


def _iter_ruling_tasks(round_: Round, actor: Actor) -> Iterator[TaskItem]:
    """Yield a task if the round has unsettled ballots that the actor may settle, having made neither entry."""
    to_settle = [
        difference
        for difference in double_entry_queries.differences(round_.id)
        if difference.settlement is None
        and actor.person_id not in (difference.first.by_id, difference.second.by_id)
    ]
    if to_settle:
        facts = {"round": round_.code, "count": str(len(to_settle))}
        until = double_entry_queries.deadline(round_)
        yield TaskItem(RULE, "voting.paper_differences", {"code": round_.code}, until, facts)
