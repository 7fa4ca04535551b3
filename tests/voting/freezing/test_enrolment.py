"""A large roll is fixed when the round is frozen, and its voters are enrolled in short transactions."""

from __future__ import annotations

from collections.abc import Callable
from itertools import pairwise

import pytest
from sqlalchemy import event, func, select, text, update
from sqlalchemy.exc import DBAPIError, IntegrityError
from sqlalchemy.orm import Session

from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll.actions import decide_removals, remove_from_roll
from micro_projects.cycles import queries as cycle_queries
from micro_projects.db import bulk
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import require
from micro_projects.server.scheduler import tick
from micro_projects.voting import integrity, jobs
from micro_projects.voting.results import actions as result_actions
from micro_projects.voting.rounds import actions, enrolment, queries
from micro_projects.voting.rounds.models import Round, RoundEnrolment, RoundMember, RoundVoter
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.one_migration import downgrade_alone
from support.statements import record_statements
from support.voting import VotingScenario

pytestmark = [pytest.mark.each_database, pytest.mark.integration]
Roll = tuple[set[int], dict[int, int]]
"""Who votes, and who under whom."""


@pytest.fixture(autouse=True)
def small_parts(monkeypatch) -> None:
    monkeypatch.setattr(enrolment, "FEW", 0)
    monkeypatch.setattr(enrolment, "PART", 64)


def move_to_freezing(story: VotingScenario) -> None:
    shortlist_ends_at = log_queries.of_cycle(story.cycle.id)[0].gate_unconfirmed_at
    voting = cycle_queries.phases(story.cycle.id)["voting"]
    story.clock.move_to(max(shortlist_ends_at, voting.starts_at - jobs.ANNOUNCED))


def freeze_without_writing_voters(story: VotingScenario, unit: str) -> Roll:
    """A round is frozen, and no act that writes a voter comes through; what its roll must be."""
    story.open_cycle(unit=unit, channels="web paper booth letter_code")
    story.advance({"长者饭堂": 60_000})
    here = RollEntry.place_id == story.cycle.place_id
    with begin_write() as now:
        db.session.execute(update(RollEntry).where(here, RollEntry.id % 7 == 0).values(household=""))
        db.session.execute(update(RollEntry).where(here, RollEntry.id % 50 == 1).values(household="各处都有"))
        db.session.execute(update(RollEntry).where(here, RollEntry.id % 90 == 1).values(removed_at=now))

    def lost(session) -> None:
        require(session.scalar(select(RoundVoter.entry_id).limit(1)) is None, enrolment.UNDER_WAY)

    event.listen(Session, "before_commit", lost)
    try:
        move_to_freezing(story)
        tick(story.app)
    finally:
        event.remove(Session, "before_commit", lost)
    db.session.rollback()
    query = select(RollEntry.id, RollEntry.household).where(here, RollEntry.removed_at.is_(None))
    homes, first = dict(db.session.execute(query.order_by(RollEntry.id)).all()), {}
    shares = {
        entry_id: first.setdefault(home, entry_id)
        for entry_id, home in homes.items()
        if home and unit == "household"
    }
    return {entry_id for entry_id in homes if shares.get(entry_id, entry_id) == entry_id}, shares


def stored_voters() -> Roll:
    members = db.session.execute(select(RoundMember.entry_id, RoundMember.voter_id))
    return set(db.session.scalars(select(RoundVoter.entry_id))), dict(members.all())


@pytest.mark.parametrize("unit", ["resident", "household"])
def test_voters_written_in_batches_match_roll_at_freezing(story: VotingScenario, unit: str) -> None:
    """After each act the process may be lost: doctor finds nothing."""
    roll, steps = freeze_without_writing_voters(story, unit), [0]
    assert stored_voters() == (set(), {})
    with begin_write() as now:
        db.session.execute(update(RollEntry).where(RollEntry.id % 3 == 0).values(removed_at=now))
        db.session.execute(update(RollEntry).values(household="一家"))

    def look(session) -> None:
        steps.append(session.scalar(select(func.count()).select_from(RoundVoter)))
        assert not [*integrity.one_ballot()]

    event.listen(Session, "before_commit", look)
    try:
        tick(story.app)
    finally:
        event.remove(Session, "before_commit", look)
    assert stored_voters() == roll
    assert story.round.roll_size == len(roll[0])
    assert len(set(steps)) > 4
    assert max(after - before for before, after in pairwise(steps)) <= 64


@pytest.mark.parametrize("leaves", [False, True])
def test_freeze_rereads_roll_only_if_it_changed_after_prefetch(story: VotingScenario, leaves: bool) -> None:
    story.open_cycle()
    story.advance({"长者饭堂": 60_000})

    def not_yet(session) -> None:
        require(session.scalar(select(Round.id)) is None, enrolment.UNDER_WAY)

    event.listen(Session, "before_commit", not_yet)
    try:
        move_to_freezing(story)
        tick(story.app)
    finally:
        event.remove(Session, "before_commit", not_yet)
    db.session.rollback()
    job = next(candidate for candidate in jobs.JOBS if candidate.name == "round.freeze")
    (due,) = job.due(story.clock.now())
    ahead, place = job.ahead(due), story.founded.place()
    entries = [*db.session.scalars(select(RollEntry).where(RollEntry.place_id == place.id))]
    if leaves:
        with begin_write() as now:
            remove_from_roll(story.actor("worker1"), place, entries[-1], "迁出", now)
            decide_removals(story.actor("affairs"), place, [f"{entries.pop().id}-0"], now, confirm=True)
    with begin_write() as now, record_statements() as asked:
        job.run(due, now, ahead)
    assert sum("WHERE roll_entry.place_id =" in statement for statement in asked) == leaves
    tick(story.app)
    assert stored_voters() == ({entry.id for entry in entries}, {})
    assert story.round.roll_size == len(entries)


def test_freeze_job_reads_roll_once_before_its_transaction(story: VotingScenario) -> None:
    with record_statements() as asked:
        freeze_without_writing_voters(story, "household")
    (read,) = [at for at, statement in enumerate(asked) if "PARTITION BY coalesce" in statement]
    assert "FROM due_work" in asked[read + 1] or "advisory" in asked[read + 1], "the act begins"


def test_letters_page_is_refused_until_all_voters_are_written(
    story: VotingScenario, client: Client, sign_in: Callable[[str], None]
) -> None:
    freeze_without_writing_voters(story, "resident")
    with begin_write():
        enrolment.write_next_batch(story.round)
    sign_in("worker1")
    letters = f"/rounds/{story.round.code}/letters"
    refused = client.get(letters)
    assert (refused.status_code, "正在登记投票人" in refused.text) == (409, True)
    tick(story.app)
    assert client.get(letters).status_code == 200


@pytest.mark.parametrize("step", ["open", "void"])
def test_round_cannot_open_or_be_voided_until_all_voters_are_written(
    story: VotingScenario, step: str
) -> None:
    roll = freeze_without_writing_voters(story, "household")
    for trigger, statement in (
        ("round_enrolled", f"UPDATE round SET state = '{step}'"),
        ("round_enrolment_fixed", "UPDATE round_enrolment SET entries = '1'"),
    ):
        with pytest.raises(DBAPIError, match=trigger), begin_write():
            db.session.execute(text(statement))
    story.clock.move_to(story.round.opens_at)
    with begin_write() as now:
        if step == "open":
            actions.open_round(CLOCK_ACTOR, story.round, now)
        else:
            result_actions.void(story.actor("moderator"), story.round, "roll", now)
    assert stored_voters() == roll
    with pytest.raises(DBAPIError, match="round_enrolment_frozen"), begin_write():
        db.session.add(RoundEnrolment(round_id=story.round.id, part=9, entries="1"))


def test_downgrade_migration_writes_pending_voters(story: VotingScenario) -> None:
    roll = freeze_without_writing_voters(story, "household")
    with begin_write():
        enrolment.write_next_batch(story.round)
    downgrade_alone("0029")
    assert stored_voters() == roll


def test_bulk_insert_failure_raises_sqlalchemy_error(story: VotingScenario) -> None:
    """So that a server which is lost meanwhile is told to people as one."""
    with pytest.raises(IntegrityError), begin_write():
        bulk.insert_rows(RoundVoter, "round_id entry_id", [(10**6, 10**6)])


def test_ballot_projects_are_inserted_in_one_statement(story: VotingScenario) -> None:
    story.open_cycle()
    advanced = story.advance({"长者饭堂": 40_000, "夜间照明": 30_000})
    with record_statements() as asked:
        round_ = story.freeze()
    assert sum(statement.startswith("INSERT INTO round_project") for statement in asked) <= 1
    assert [(line.place, line.code, line.title, line.cost) for line in queries.projects(round_.id)] == [
        (at, proposal.code, proposal.title, proposal.estimate)
        for at, proposal in enumerate(advanced, start=1)
    ]
