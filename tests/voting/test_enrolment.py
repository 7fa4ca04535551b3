"""A large roll is noted by the act that freezes its round, and written voter by voter in short ones."""

from __future__ import annotations

from collections.abc import Callable
from itertools import pairwise

import pytest
from sqlalchemy import event, func, select, text, update
from sqlalchemy.exc import DBAPIError, IntegrityError
from sqlalchemy.orm import Session

from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll.actions import remove_from_roll
from micro_projects.db import bulk
from micro_projects.disclosure.log import queries as notices
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import require
from micro_projects.ops import migrations
from micro_projects.server.scheduler import tick
from micro_projects.voting import checks, jobs
from micro_projects.voting.results import actions as results
from micro_projects.voting.rounds import actions, enrolment, queries
from micro_projects.voting.rounds.models import Round, RoundEnrolment, RoundMember, RoundVoter
from micro_projects.web.transactions import begin_write
from support import ballot
from support.client import Client
from support.statements import counted
from support.voting import Story

pytestmark = [pytest.mark.each_database, pytest.mark.integration]
Roll = tuple[set[int], dict[int, int]]
"""Who votes, and who under whom."""


@pytest.fixture(autouse=True)
def small_parts(monkeypatch) -> None:
    monkeypatch.setattr(enrolment, "FEW", 0)
    monkeypatch.setattr(enrolment, "PART", 64)


def noted(story: Story, unit: str) -> Roll:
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
        story.clock.move_to(notices.of_cycle(story.cycle.id)[0].gate_unconfirmed_at)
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


def written() -> Roll:
    members = db.session.execute(select(RoundMember.entry_id, RoundMember.voter_id))
    return set(db.session.scalars(select(RoundVoter.entry_id))), dict(members.all())


@pytest.mark.parametrize("unit", ["resident", "household"])
def test_the_roll_is_that_of_the_freezing_whatever_changes_meanwhile(story: Story, unit: str) -> None:
    """After each act the process may be lost: doctor finds nothing."""
    roll, steps = noted(story, unit), [0]
    assert written() == (set(), {})
    with begin_write() as now:
        db.session.execute(update(RollEntry).where(RollEntry.id % 3 == 0).values(removed_at=now))
        db.session.execute(update(RollEntry).values(household="一家"))

    def look(session) -> None:
        steps.append(session.scalar(select(func.count()).select_from(RoundVoter)))
        assert not [*checks.one_ballot()]

    event.listen(Session, "before_commit", look)
    try:
        tick(story.app)
    finally:
        event.remove(Session, "before_commit", look)
    assert written() == roll
    assert story.round.roll_size == len(roll[0])
    assert len(set(steps)) > 4
    assert max(after - before for before, after in pairwise(steps)) <= 64


@pytest.mark.parametrize("leaves", [False, True])
def test_the_roll_is_read_before_the_act_and_again_after_any_other(story: Story, leaves: bool) -> None:
    story.open_cycle()
    story.advance({"长者饭堂": 60_000})

    def not_yet(session) -> None:
        require(session.scalar(select(Round.id)) is None, enrolment.UNDER_WAY)

    event.listen(Session, "before_commit", not_yet)
    try:
        story.clock.move_to(notices.of_cycle(story.cycle.id)[0].gate_unconfirmed_at)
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
            remove_from_roll(story.actor("worker1"), place, entries.pop(), "迁出", now)
    with begin_write() as now, counted() as asked:
        job.run(due, now, ahead)
    assert sum("WHERE roll_entry.place_id =" in statement for statement in asked) == leaves
    tick(story.app)
    assert written() == ({entry.id for entry in entries}, {})
    assert story.round.roll_size == len(entries)


def test_the_clock_freezes_what_it_read_before_the_act(story: Story) -> None:
    with counted() as asked:
        noted(story, "household")
    (read,) = [at for at, statement in enumerate(asked) if "PARTITION BY roll_entry.household" in statement]
    assert "FROM due_work" in asked[read + 1] or "advisory" in asked[read + 1], "the act begins"


def test_nobody_is_told_of_half_a_roll(story: Story, client: Client, sign_in: Callable[[str], None]) -> None:
    noted(story, "resident")
    with begin_write():
        enrolment.write_some(story.round)
    sign_in("worker1")
    letters = f"/rounds/{story.round.code}/letters"
    refused = client.get(letters)
    assert (refused.status_code, "还在逐人登记" in refused.text) == (409, True)
    tick(story.app)
    assert client.get(letters).status_code == 200


@pytest.mark.parametrize("step", ["open", "void"])
@pytest.mark.database_specific
def test_a_round_takes_no_step_before_its_roll_is_whole(story: Story, step: str) -> None:
    roll = noted(story, "household")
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
            results.void(story.actor("moderator"), story.round, "roll", now)
    assert written() == roll
    with pytest.raises(DBAPIError, match="round_enrolment_frozen"), begin_write():
        db.session.add(RoundEnrolment(round_id=story.round.id, part=9, entries="1"))


def test_going_back_a_release_writes_what_waits(story: Story) -> None:
    roll = noted(story, "household")
    with begin_write():
        enrolment.write_some(story.round)
    db.session.rollback()
    ballot.stamp(db.engine.url.render_as_string(hide_password=False))
    migrations.downgrade(db.engine, "0028")
    assert written() == roll


@pytest.mark.database_specific
def test_what_is_written_in_bulk_fails_as_any_statement_does(story: Story) -> None:
    """So that a server which is lost meanwhile is told to people as one."""
    with pytest.raises(IntegrityError), begin_write():
        bulk.insert_rows(RoundVoter, "round_id entry_id", [(10**6, 10**6)])


def test_the_lines_of_a_ballot_are_written_together(story: Story) -> None:
    story.open_cycle()
    advanced = story.advance({"长者饭堂": 40_000, "夜间照明": 30_000})
    with counted() as asked:
        round_ = story.freeze()
    assert sum(statement.startswith("INSERT INTO round_project") for statement in asked) <= 1
    assert [(line.place, line.code, line.title, line.cost) for line in queries.projects(round_.id)] == [
        (at, proposal.code, proposal.title, proposal.estimate)
        for at, proposal in enumerate(advanced, start=1)
    ]
