"""How long acts hold the write lock at ten times a community's size. Target: none over 50 ms."""

from __future__ import annotations

import os
import random
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import date, timedelta

from acts import Watch, tell
from founded import founded_application
from roll import people
from sqlalchemy import insert, select

from makers.bank import Bank, Entry, csv_of
from makers.conditions import opine
from makers.council import Council
from micro_projects.clockwork import tick
from micro_projects.community.people.roll import renewal_actions, renewing
from micro_projects.deliberation.forums import actions as forums
from micro_projects.deliberation.forums import draw_actions
from micro_projects.demo.founding import again
from micro_projects.disclosure.log import lots
from micro_projects.disclosure.log.models import Lot
from micro_projects.extensions import db
from micro_projects.founding import actions as founding
from micro_projects.founding.plan import Human, Member, NewPlace, Office, Plan
from micro_projects.kernel import sealing
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.calls import calls
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.money import Money
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds import queries, record_content
from micro_projects.voting.rounds.models import RollMark, Round, RoundVoter, SealedBallot
from micro_projects.voting.samples import actions as samples
from micro_projects.web.acting import act
from support.boards import HEARD, hang
from support.voting import Story
from support.year import BEGAN

PEOPLE, BALLOTS, PROPOSALS, PROJECTS, LINES, SEATS = 20_000, 10_000, 120, 30, 5_000, 400
NOW = BEGAN + timedelta(days=49)
"""After the day on which the founded district begins."""


WHY = {
    "round.unseal": "a sealed ballot goes in the very act that keeps what it says: never one without the other",
    "round.count": "each of the projects takes its step, and whoever follows it is told",
    "proposal.ballot": "a round is frozen whole: roll, list and money, and each project takes its step",
    "notice.post": "each of the proposals is put on notice, and whoever it concerns is told",
    "session.convene": "every package is asked what waits; an agenda is called whole, with who stands aside",
    "minutes.sign": "the last signature puts all that was advanced on notice",
    "people.import_roll": "a roll comes in force all at once; written before",
    "bank.import_statement": "a statement is taken over whole or not at all",
    "places.add": "the first act of a founding: the calendar of three years, the log, the administrator",
}
"""What an act that takes longer cannot leave to others."""


@contextmanager
def community(watch: Watch, people_: int = PEOPLE) -> Iterator[Story]:
    """The founded district, its first community with so many people more on the roll."""
    clock = ManualClock(NOW)
    with watch.away():
        founded = founded_application(clock)
        there = founded.__enter__()
    try:
        with there.app.app_context():
            story = Story(there.app, clock, again())
            if people_:
                place = story.founded.place()
                lines = people(people_, 1_000)
                renewing.renew(
                    CLOCK_ACTOR, place, lines, renewal_actions.renew, leave=False, arrivals=lambda _: False
                )
            yield story
    finally:
        founded.__exit__(None, None, None)


def cast(round_: Round) -> None:
    """Ballots as voters cast them, put there in bulk."""
    drawn = random.Random(1)
    codes = [line.code for line in queries.projects(round_.id)]
    query = select(RoundVoter.entry_id).where(RoundVoter.round_id == round_.id).limit(BALLOTS)
    marks, sealed = [], []
    assert round_.public_key is not None
    for entry in db.session.scalars(query):
        said = record_content.Content(Ballot(tuple(drawn.sample(codes, drawn.randrange(1, round_.most + 1)))))
        body = record_content.payload(round_.frozen_hash, said)
        one = {"round_id": round_.id, "entry_id": entry}
        marks.append({**one, "channel": "web", "salt": os.urandom(32)})
        box = sealing.seal(round_.public_key, body, round_.ballot_size)
        sealed.append({**one, "sealed": box, "salt": os.urandom(32)})
    with act():
        db.session.execute(insert(RollMark), marks)
        db.session.execute(insert(SealedBallot), sealed)


def play_round(watch: Watch) -> None:
    """From the freezing to the published result, with the auditor's sample of who voted."""
    with community(watch) as story:
        calls._listeners[HEARD] = [*calls._listeners.get(HEARD, []), hang]
        with watch.away():
            story.open_cycle()
            story.advance({f"项目{n}": 10_000 + 700 * n for n in range(PROJECTS)})
        story.freeze()
        story.to(story.round.opens_at)
        with watch.away():
            cast(story.round)
        assert story.close().state == "counted"
        marks = samples.marks(story.round)
        with act() as now:
            samples.draw(story.actor("auditor"), story.round, 20, now, marks)
        story.adopt()


def play_council(watch: Watch) -> None:
    """From the notice of all proposals, through one session that advances some of them, to the notice of those."""
    with community(watch, 0) as story:
        calls._listeners[HEARD] = [*calls._listeners.get(HEARD, []), hang]
        with watch.away():
            story.open_cycle()
            made = [story.propose(f"项目{n}", 10_000 + 70 * n) for n in range(PROPOSALS)]
        while not all(proposal.state == "deliberating" for proposal in made):
            story.pass_days(1)
        for proposal in made[:PROJECTS]:
            with watch.away(), act() as now:
                opine(story.actor("officer"), proposal, proposal.estimate, now)
        council = Council(story.app, story.clock, story.founded)
        council.convene()
        council.open(21)
        for number in range(1, PROJECTS + 1):
            council.open_item(number)
            council.call(number)
            voters = [
                n
                for n in range(1, 22)
                if council.member(n).id not in council.hall.recused(council.item(number))
            ]
            with watch.away():
                council.vote(number, yes=voters[1:])
            council.vote(number, yes=voters[:1])
            council.declare(number)
        council.close()
        council.draw()
        council.sign()
        story.wait_for("D2", made[:PROJECTS])


def play_forum(watch: Watch) -> None:
    """A forum whose participants are drawn from the whole roll."""
    with community(watch) as story:
        soon = story.clock.now() + timedelta(hours=1)
        plan = forums.Plan(
            form="talk",
            topic="楼道堆物怎么办",
            starts_at=soon + timedelta(days=10),
            venue="二楼会议室",
            method="每人三分钟。",
            chosen="lot",
            places=30,
            responsible="committee",
            parts=(("moderator", "林主持"), ("notes", "周记录")),
            dimensions=("grid", "age", "sex"),
        )
        with act() as now:
            forum = forums.call(story.actor("worker1"), story.founded.place(), plan, now)
        ahead = draw_actions.frozen(forum)
        with act() as now:
            lot = draw_actions.prepare(story.actor("worker1"), forum, "体彩排列五第26001期", soon, now, ahead)
        story.clock.move_to(soon)
        for login in ("worker1", "moderator"):
            with act() as now:
                lots.enter_number(story.actor(login), db.session.get_one(Lot, lot.id), "47110", now)
        tick(story.app)


def play_bank(watch: Watch) -> None:
    """A year's statement of the account that a community pays from."""
    with community(watch, 0) as story:
        bank = Bank(story.app, story.clock, story.founded).with_account()
        drawn = random.Random(1)
        lines = [
            Entry(
                bank.today() - timedelta(days=60 - n * 60 // LINES),
                Money(drawn.randrange(-900_000, 1_000_000)),
                f"{n % 90}号公司",
                f"622200001{n % 90:08d}",
                f"货款{n}",
            )
            for n in range(LINES)
        ]
        bank.imported(csv_of(lines, Money.yuan(90_000_000)))


def play_founding(watch: Watch) -> None:
    """A district of twenty communities from its workbook."""
    since, until = date(BEGAN.year, 1, 1), date(BEGAN.year + 5, 1, 1)
    district, office = ("青禾区",), ("青禾区", "福田坊街道")
    communities = [(*office, f"第{n}社区") for n in range(SEATS // 20)]
    who = iter(Human(f"王{n}", "", f"138{n:08d}") for n in range(2 * SEATS))
    plan = Plan(
        district,
        [
            NewPlace(district, "QH", ""),
            NewPlace(office, "FT", ""),
            *(NewPlace(key, f"FT-C{n}", "") for n, key in enumerate(communities)),
        ],
        [
            Office(next(who), "admin", "管理员", district, since, None),
            *(Office(next(who), "worker", "社工", key, since, None) for key in communities),
        ],
        [
            Member(next(who), key, n, "building", f"{n}号楼", None, "elected", since, until)
            for key in communities
            for n in range(1, 21)
        ],
    )
    first, rest = plan.begun(BEGAN.date())
    with founded_application(ManualClock(BEGAN), empty=True) as empty, empty.app.app_context():
        with act() as now:
            made = founding.found(first, now)
        founding.add_rest(rest, made.administrator)


PLAYED = {
    "council": play_council,
    "round": play_round,
    "forum": play_forum,
    "bank": play_bank,
    "founding": play_founding,
}


def main() -> None:
    """All of it, or what is named; on SQLite, its file in memory."""
    watch = Watch()
    for name in sys.argv[1:] or PLAYED:
        PLAYED[name](watch)
    print(
        f"{PEOPLE:,} on the roll, {PROPOSALS} proposals, {PROJECTS} on one agenda, {BALLOTS:,} ballots over those, "
        f"a statement of {LINES:,} lines, "
        f"a workbook with {SEATS:,} council seats. What takes longer says why."
    )
    tell(watch, WHY)


if __name__ == "__main__":
    main()
