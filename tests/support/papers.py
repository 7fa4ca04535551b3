"""Test helpers for paper ballots: printing, issuing, returning and entering them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from sqlalchemy import select

from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RoleHolding, RollEntry
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.voting.double_entry import actions as double_entry_actions
from micro_projects.voting.double_entry import queries as double_entry_queries
from micro_projects.voting.paper import actions as paper_actions
from micro_projects.voting.paper import marks as paper_marks
from micro_projects.voting.paper import numbers as paper_numbers
from micro_projects.voting.paper import run_actions, sheet_queries
from micro_projects.voting.rounds import queries
from micro_projects.web.transactions import begin_write
from support.voting import VotingScenario


def entry_of(story: VotingScenario, login: str) -> RollEntry:
    """Return the roll entry of the account `login`."""
    account = people_queries.account(login)
    assert account is not None
    entry = people_queries.entry_of(account.person_id)
    assert entry is not None
    return entry


def print_sheets(story: VotingScenario, sheets: int) -> list[str]:
    """Order, print and count paper ballots; return their serial numbers, which are unrelated to stub order."""
    by, drawn = story.actor("worker1"), list[str]()
    with begin_write() as now:
        runs = [run.number for run in run_actions.order(by, story.round, sheets, now)]
    for number in runs:
        with begin_write() as now:
            run = sheet_queries.run_or_404(story.round.id, number)
            serials = paper_numbers.draw_serials(run.sheets, sheet_queries.every_serial(story.round.id))
            run_actions.print_run(by, story.round, run, serials, now)
        with begin_write() as now:
            run = sheet_queries.run_or_404(story.round.id, number)
            run_actions.count_run(by, story.round, run, now)
        drawn += serials
    return drawn


def hand_out(
    story: VotingScenario, first: int, last: int, to: str = "worker1", purpose: str = "counter"
) -> None:
    """Issue the ballots with stub numbers `first` to `last` to the staff member `to`."""
    stack = (story.actor("worker1"), story.round, first, last, purpose, story.actor(to).id)
    with begin_write() as now:
        paper_actions.hand_out(*stack, now)


def hand_in(story: VotingScenario, login: str, number: int, press: str = "") -> None:
    """Register that a resident handed in the paper ballot with stub `number`."""
    entry = entry_of(story, login)
    with begin_write() as now:
        paper_actions.hand_in(story.actor("worker1"), story.round, entry, number, press, now)


def take_back(story: VotingScenario, first: int, last: int) -> int:
    """Return the unused ballots with stub numbers `first` to `last`."""
    with begin_write() as now:
        return paper_actions.take_back(story.actor("worker1"), story.round, first, last, now)


def handed_in(story: VotingScenario, logins: Sequence[str], spare: int = 2) -> list[str]:
    """Print and issue ballots and register one from each login; return the serials of all printed ballots."""
    serials = print_sheets(story, len(logins) + spare)
    hand_out(story, 1, len(logins) + spare)
    for number, login in enumerate(logins, start=1):
        hand_in(story, login, number)
    return serials


def enter(story: VotingScenario, login: str, serial: str, typed: str) -> None:
    """Enter the marks `typed` for one paper ballot as the worker `login`."""
    round_ = story.round
    marks = paper_marks.read(typed, queries.terms(round_), double_entry_queries.numbers(round_.id))
    with begin_write() as now:
        double_entry_actions.enter(story.actor(login), round_, serial, marks, now)


def enter_full_pass(story: VotingScenario, login: str, ballots: Mapping[str, str]) -> None:
    """Enter all `ballots` (serial to marks) as one worker and finish that pass."""
    for serial, typed in ballots.items():
        enter(story, login, serial, typed)
    with begin_write() as now:
        double_entry_actions.finish_pass(story.actor(login), story.round, now)


def settle(story: VotingScenario, login: str, serial: str, typed: str) -> None:
    """Resolve a difference between the two entries of a ballot, as a third worker."""
    round_ = story.round
    marks = paper_marks.read(typed, queries.terms(round_), double_entry_queries.numbers(round_.id))
    with begin_write() as now:
        double_entry_actions.settle(story.actor(login), round_, serial, marks, now)


def finish(story: VotingScenario, in_box: int, because: str = "", login: str = "worker1") -> None:
    """Finish paper ballot entry, stating how many ballots were in the box."""
    with begin_write() as now:
        double_entry_actions.finish(story.actor(login), story.round, in_box, because, now)


def to_entering(story: VotingScenario) -> None:
    """Advance to the round's close, when paper entry begins."""
    story.to(story.round.closes_at)
    db.session.expire_all()
    assert story.round.state == "entering", story.round.state


def leave_office(story: VotingScenario, login: str, role: str) -> None:
    """End a person's role today and advance two days."""
    query = select(RoleHolding).filter_by(person_id=story.actor(login).id, role=role)
    with begin_write() as now:
        holding = db.session.scalars(query).one()
        place = db.session.get_one(Place, holding.place_id)
        people_actions.end_role(story.actor("admin"), place, holding, now.date(), now)
    story.pass_days(2)
