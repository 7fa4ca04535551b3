"""A community ten times as large, and what is done in it at once: for `large_acts.py`."""

from __future__ import annotations

import os
import random
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from datetime import date, timedelta

from acts import LockTimer
from founded import founded_application
from roll import people
from sqlalchemy import func, insert, select, update

from builders.bank import NUMBERS, Bank, Entry, csv_of, name
from builders.conditions import give_opinions
from builders.council import Council
from micro_projects.community.people import staff_import_actions
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll import import_actions, importer
from micro_projects.community.people.staff_import import RoleLine, split_into_batches
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.ballot_box import actions as box_actions
from micro_projects.deliberation.council.convening import actions as convening_actions
from micro_projects.deliberation.forums import actions as forum_actions
from micro_projects.deliberation.forums import draw_actions
from micro_projects.deliberation.viewpoints import actions as viewpoint_actions
from micro_projects.deliberation.viewpoints import sealed_answers
from micro_projects.deliberation.viewpoints.models import Participant, Statement
from micro_projects.demo import year as demo_year
from micro_projects.demo.founding import again
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.execution.money.bank.models import BankMatch
from micro_projects.execution.money.bank.rules import payment_code
from micro_projects.execution.money.bank.statements import explain_actions, explain_queries
from micro_projects.extensions import db
from micro_projects.kernel import sealing
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.money import Money
from micro_projects.onboarding import actions as onboarding_actions
from micro_projects.onboarding.plan import ListedPerson, Member, NewPlace, Office, Plan
from micro_projects.server.scheduler import tick
from micro_projects.voting.counting import Ballot
from micro_projects.voting.double_entry import actions as double_entry_actions
from micro_projects.voting.double_entry import upload
from micro_projects.voting.paper.models import PaperStub
from micro_projects.voting.paper.rules import IN_AN_ORDER
from micro_projects.voting.results import actions as result_actions
from micro_projects.voting.rounds import queries, record_content
from micro_projects.voting.rounds.models import RollMark, Round, RoundVoter
from micro_projects.voting.rounds.rules import GROUNDS
from micro_projects.voting.samples import actions as sample_actions
from micro_projects.web.transactions import begin_write
from support import papers, rundir
from support.boards import AUTO_POSTING
from support.databases import Databases
from support.staging import new_stage
from support.voting import VotingScenario
from support.year import BEGAN

PEOPLE = 20_000
BALLOTS = 10_000
PROPOSALS = 120
PROJECTS = 30
LINES = 5_000
SEATS = 400
PAPER = 3_000
TALKING = 2_000
STATEMENTS = 40
PAID = 80
STAFF = 100
NOW = BEGAN + timedelta(days=49)
"""After the day on which the founded district begins."""


@contextmanager
def community(watch: LockTimer, people_: int = PEOPLE) -> Iterator[VotingScenario]:
    """The founded district, its first community with so many people more on the roll."""
    clock = ManualClock(NOW)
    with watch.away():
        founded = founded_application(clock, kind=watch.kind)
        there = founded.__enter__()
    try:
        with there.app.app_context():
            story = VotingScenario(there.app, clock, again())
            if people_:
                put_on_roll(people_)
            yield story
    finally:
        founded.__exit__(None, None, None)


def put_on_roll(more: int) -> None:
    """So many people, in the first community."""
    place = again().place()
    lines = people(more, 1_000)
    importer.run_import(
        CLOCK_ACTOR, place, lines, import_actions.renew, leave=False, arrivals=lambda _: False
    )


def skip_blind_indexing() -> None:
    """The clock leaves out how people are found half typed: no vote asks, and `play_forum` measures those acts."""
    with begin_write():
        db.session.execute(update(RollEntry).values(has_clues=True))


def cast(round_: Round, *, alike: bool = False) -> None:
    """Ballots as voters cast them, put there in bulk; `alike`: as many for one project as for the other."""
    drawn = random.Random(1)
    codes = [line.code for line in queries.projects(round_.id)]
    query = select(RoundVoter.entry_id).where(RoundVoter.round_id == round_.id).limit(BALLOTS)
    marks = []
    sealed = []
    assert round_.public_key is not None
    for n, entry in enumerate(db.session.scalars(query)):
        chosen = (
            [codes[n % len(codes)]] if alike else drawn.sample(codes, drawn.randrange(1, round_.most + 1))
        )
        content = record_content.Content(Ballot(tuple(chosen)))
        body = record_content.payload(round_.frozen_hash, content)
        key = {"round_id": round_.id, "entry_id": entry}
        marks.append({**key, "channel": "web", "salt": os.urandom(32)})
        sealed.append(sealing.seal(round_.public_key, body, round_.ballot_size))
    with begin_write():
        db.session.execute(insert(RollMark), marks)
        for start in range(0, len(sealed), 100):
            box_actions.put(round_.id, sealed[start : start + 100])


def open_round_and_cast(watch: LockTimer, story: VotingScenario) -> None:
    """A round frozen and opened, its sealed ballots cast."""
    AUTO_POSTING.register()
    with watch.away():
        skip_blind_indexing()
        story.open_cycle()
        story.advance({f"项目{n}": 10_000 + 700 * n for n in range(PROJECTS)})
    story.freeze()
    story.to(story.round.opens_at)
    with watch.away():
        cast(story.round)


def hand_in(round_: Round) -> None:
    """Paper as voters hand it in, in bulk."""
    query = select(RoundVoter.entry_id).where(RoundVoter.round_id == round_.id).offset(BALLOTS).limit(PAPER)
    marks = [
        {"round_id": round_.id, "entry_id": entry, "channel": "paper", "salt": os.urandom(32)}
        for entry in db.session.scalars(query)
    ]
    with begin_write():
        db.session.execute(insert(RollMark), marks)
        db.session.execute(update(PaperStub).where(PaperStub.number <= PAPER).values(ended="used"))


def play_round(watch: LockTimer) -> None:
    """From the freezing to the published result, paper read from two tables, with the auditor's sample of who voted."""
    with community(watch) as story:
        open_round_and_cast(watch, story)
        sheets = PAPER + IN_AN_ORDER
        serials = [
            serial for _ in range(sheets // IN_AN_ORDER) for serial in papers.print_sheets(story, IN_AN_ORDER)
        ]
        papers.hand_out(story, 1, sheets)
        with watch.away():
            hand_in(story.round)
        papers.take_back(story, 1, sheets)
        papers.to_entering(story)
        table = "票号,选择\n" + "".join(
            f"{serial},{n % PROJECTS + 1}\n" for n, serial in enumerate(serials[:PAPER])
        )
        for worker in map(story.actor, ("worker1", "worker2")):
            round_ = story.round
            good = upload.check(round_, worker.id, table.encode()).good
            with begin_write() as now:
                double_entry_actions.enter_file(worker, round_, good, now)
        papers.finish(story, PAPER)
        assert story.close().ballots == BALLOTS + PAPER
        marks = sample_actions.marks(story.round)
        with begin_write() as now:
            sample_actions.draw(story.actor("auditor"), story.round, 20, now, marks)
        story.adopt()


def play_void(watch: LockTimer) -> None:
    """A round that is voided while people vote."""
    with community(watch) as story:
        open_round_and_cast(watch, story)
        moderator = story.actor("moderator")
        round_ = story.round
        with begin_write() as now:
            result_actions.void(moderator, round_, next(iter(GROUNDS)), now)
        tick(story.app)
        assert not queries.sealed_count(round_.id)


def play_end(watch: LockTimer) -> None:
    """What the end of a cycle does where no proposal came to a vote."""
    with community(watch, 0) as story:
        AUTO_POSTING.register()
        with watch.away():
            story.open_cycle(min_turnout=0)
            for n in range(PROPOSALS):
                story.propose(f"项目{n}", 10_000)
            story.pass_days(2)
        cycle = story.cycle
        more = True
        while more:
            with begin_write() as now:
                more = any(cycle_hookspecs.wind_up_cycle.emit(cycle, CLOCK_ACTOR, now))
        with begin_write() as now:
            cycle_hookspecs.cycle_ended.emit(cycle, CLOCK_ACTOR, now)


def play_conversation(watch: LockTimer) -> None:
    """Many answer every statement; their groups are found, and the conversation closes."""
    with community(watch, TALKING) as story:
        place = story.founded.place()
        drawn = random.Random(1)
        with watch.away(), begin_write() as now:
            seeds = [f"第{n}个说法是这样的。" for n in range(8)]
            period = (now, now + timedelta(days=10))
            talk = viewpoint_actions.open_conversation(
                story.actor("moderator"), place, "电动车能不能进楼道？", "", period, seeds, now
            )
            common = {"conversation_id": talk.id}
            more = {
                "seed": False,
                "author_id": talk.opened_by,
                "at": now,
                "agree": 0,
                "disagree": 0,
                "passed": 0,
            }
            db.session.execute(
                insert(Statement),
                [{**common, **more, "number": n, "text": f"说法{n}"} for n in range(9, STATEMENTS + 1)],
            )
            listed = select(RollEntry.id).where(RollEntry.place_id == place.id).limit(TALKING)
            sheets = {
                entry: sealed_answers.Sheet(
                    None, {n: drawn.choice((1, 0, -1)) for n in range(1, STATEMENTS + 1)}
                )
                for entry in db.session.scalars(listed)
            }
            db.session.execute(insert(Participant), [{**common, "entry_id": entry} for entry in sheets])
            sealed_answers.store_sheets(talk.id, sheets)
            sealed_answers.store_totals(talk, sealed_answers.count_answers(sheets.values()))
            talk.participants = TALKING
            talk.answers = TALKING * STATEMENTS
        story.pass_days(1)
        story.to(talk.closes_at)
        assert talk.state == "closed"


def play_staff(watch: LockTimer) -> None:
    """The operator gives the people of a table their roles."""
    with community(watch, 0) as story:
        place = story.founded.place()
        since = NOW.date()
        lines = [RoleLine(f"王{n}", f"staff{n}", "worker", place.id, since, None) for n in range(STAFF)]
        for turn in split_into_batches(lines):
            with begin_write() as now:
                staff_import_actions.import_roles(CLOCK_ACTOR, turn, {}, now)


def play_council(watch: LockTimer) -> None:
    """From the notice of all proposals, through a session left open and one that advances some, to their notice."""
    with community(watch, 0) as story:
        AUTO_POSTING.register()
        with watch.away():
            story.open_cycle()
            proposals = [story.propose(f"项目{n}", 10_000 + 70 * n) for n in range(PROPOSALS)]
        while not all(proposal.state == "deliberating" for proposal in proposals):
            story.pass_days(1)
        for proposal in proposals[:PROJECTS]:
            with watch.away(), begin_write() as now:
                give_opinions(story.actor("officer"), proposal, proposal.estimate, now)
        council = Council(story.app, story.clock, story.founded)
        for forgotten in (True, False):
            convening_actions.due_motions(story.founded.place().id, story.clock.now())  # as its view does
            council.convene()
            council.open(21)
            story.pass_days(2 * forgotten)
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
        story.wait_for("D2", proposals[:PROJECTS])


def play_forum(watch: LockTimer) -> None:
    """A forum whose participants are drawn from the whole roll; they stay silent, and others are asked."""
    with community(watch) as story:
        soon = story.clock.now() + timedelta(hours=1)
        plan = forum_actions.Plan(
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
        with begin_write() as now:
            forum = forum_actions.call(story.actor("worker1"), story.founded.place(), plan, now)
        ahead = draw_actions.snapshot_roll(forum)
        with begin_write() as now:
            draw = draw_actions.prepare(
                story.actor("worker1"), forum, "体彩排列五第26001期", soon, now, ahead
            )
        story.clock.move_to(soon)
        for login in ("worker1", "moderator"):
            with begin_write() as now:
                random_draws.enter_number(
                    story.actor(login), db.session.get_one(RandomDraw, draw.id), "47110", now
                )
        tick(story.app)
        story.pass_days(4)


def play_bank(watch: LockTimer) -> None:
    """A year's statement of the account that a community pays from."""
    with community(watch, 0) as story:
        AUTO_POSTING.register()
        bank = Bank(story.app, story.clock, story.founded)
        drawn = random.Random(1)
        with watch.away():
            bank.begin().to_execution()
            bank.with_account().confirmed()
            bank.advanced(*range(1, PAID + 1))
        bank.ordered(*range(1, PAID + 1))
        lines = [
            Entry(
                bank.today() - timedelta(days=60 - n * 60 // LINES),
                Money(drawn.randrange(-900_000, 1_000_000) * 10 + 1),
                f"第{n % 90}号公司",
                f"622200001{n % 90:08d}",
                f"货款{n}",
            )
            for n in range(LINES - PAID)
        ]
        lines += [
            Entry(bank.today(), -Money.yuan(n), name(1), NUMBERS[1], payment_code(bank.code, n))
            for n in range(1, PAID + 1)
        ]
        bank.imported(csv_of(lines, Money.yuan(90_000_000)))
        assert db.session.scalar(select(func.count()).select_from(BankMatch)) == PAID
        finance = bank.as_("finance")
        place = bank.place
        there = explain_queries.list_unrelated_lines(place)
        like = [line for line in there if line.words.name == "第7号公司"]
        # as its view does
        keys = [line.key for line in like]
        only = explain_queries.build_line_filter(like, there)
        with begin_write() as now:
            explain_actions.save_rule(
                finance, place, keys, ("第7号公司", ""), "other_money", "别的经费。", now, only
            )
        story.pass_days(35)


def play_founding(watch: LockTimer) -> None:
    """A district of twenty communities from its workbook."""
    since = date(BEGAN.year, 1, 1)
    until = date(BEGAN.year + 5, 1, 1)
    district = ("青禾区",)
    office = ("青禾区", "福田坊街道")
    communities = [(*office, f"第{n}社区") for n in range(SEATS // 20)]
    who = iter(ListedPerson(f"王{n}", "", f"138{n:08d}") for n in range(2 * SEATS))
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
    with (
        founded_application(ManualClock(BEGAN), empty=True, kind=watch.kind) as empty,
        empty.app.app_context(),
    ):
        with begin_write() as now:
            result = onboarding_actions.set_up_district(first, now)
        onboarding_actions.add_rest(rest, result.administrator)


def play_year(watch: LockTimer) -> None:
    """Every act of the demo's year, through the pages, with everybody on the roll; its sixty voters are enough."""
    demo_year.MONEY["min_turnout"] = "0"
    folder = rundir.make()
    try:
        with ExitStack() as stack:
            with watch.away():
                url = Databases(folder).fresh(watch.kind)
                stage = stack.enter_context(new_stage(folder / "home", url, BEGAN))
            with stage.app.app_context():
                put_on_roll(PEOPLE)
            demo_year.Year(stage, BEGAN.year).play()
    finally:
        rundir.remove(folder)
