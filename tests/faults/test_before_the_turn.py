"""Many rows are written before an act's turn: others go on meanwhile and see none, and what they do still counts."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

import pytest
from sqlalchemy import text

from makers.bank import Bank, Entry, csv_of
from makers.rolls import lines_of
from micro_projects.clockwork import tick
from micro_projects.community.people import queries as people
from micro_projects.community.people.roll import renewal_actions, renewing, resident_actions, search
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.execution.bank.statements import actions as statement_actions
from micro_projects.execution.bank.statements import file as statement_file
from micro_projects.extensions import Overtaken, db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.entry import actions as entry_actions
from micro_projects.voting.entry import upload
from micro_projects.voting.paper import actions as paper_actions
from micro_projects.voting.results import actions as results
from micro_projects.voting.rounds.rules import GROUNDS
from micro_projects.web.acting import act
from support import papers
from support.crowd import PATIENCE, forget
from support.meanwhile import ASKS_FOR_TURN, ASKS_WHO_WAITS, meanwhile, rows, rows_in_an_act, somebody_waits
from support.voting import Story

pytestmark = [pytest.mark.founded, pytest.mark.postgres]


def test_a_roll_comes_in_force(inside, founded) -> None:
    place, in_force = founded.place(), "roll_entry WHERE removed_at IS NULL"
    new = [RollLine(n, "杨军", f"NEW{n:07d}", f"138{n:08d}", f"{n // 4}栋", None) for n in range(1001)]
    before, lines = rows(in_force), [*lines_of(place.id), *new]
    with meanwhile(rows_in_an_act(in_force)) as other:
        renewing.renew(CLOCK_ACTOR, place, lines, renewal_actions.renew, leave=True, arrivals=lambda _: True)
    assert (other[0].result(), rows(in_force)) == (before, before + 1001)


def test_residents_become_findable(inside, founded) -> None:
    with meanwhile(rows_in_an_act("roll_clue")) as other:
        tick(inside)
    assert other[0].result() == 0
    assert rows("roll_entry WHERE removed_at IS NULL AND id NOT IN (SELECT entry_id FROM roll_clue)") == 0


def test_who_is_renamed_meanwhile_is_found_by_the_new_name_alone(inside, founded, clock) -> None:
    def rename() -> None:
        by, place, entry = (
            founded.actor("worker1", clock.now()),
            founded.place(),
            people.roll(founded.community)[0],
        )
        with act() as now:
            resident_actions.mend_resident(by, place, entry, resident_actions.Details(name="欧阳改名"), now)

    entry = people.roll(founded.community)[0]
    code, old = entry.code, people.secret(entry.person_id, "name")
    with meanwhile(rename, until=somebody_waits) as other:
        tick(inside)
    other[0].result()
    tick(inside)
    forget()
    found = [
        {hit.entry.code for hit in search.search(founded.community, name).hits} for name in (old, "欧阳改名")
    ]
    assert (code in found[0], found[1]) == (False, {code})


def close(voting: Story) -> None:
    voting.clock.move_to(voting.round.closes_at)
    tick(voting.app)
    forget()


def test_ballots_are_opened(voting: Story) -> None:
    voting.cast_many([[voting.codes[0]]] * 20)
    with meanwhile(rows_in_an_act("cast_vote_record")) as other:
        close(voting)
    assert (other[0].result(), rows("cast_vote_record"), voting.round.state) == (0, 20, "counted")


def test_a_round_voided_meanwhile_is_not_opened(voting: Story, caplog) -> None:
    def void() -> None:
        by, round_ = voting.actor("moderator"), voting.round
        with act() as now:
            results.void(by, round_, next(iter(GROUNDS)), now)

    voting.cast_many([[voting.codes[0]]] * 20)
    with meanwhile(void):
        close(voting)
    assert (rows("cast_vote_record"), rows("round WHERE state = 'void' AND ballots IS NULL")) == (0, 1)
    assert not [record for record in caplog.records if record.levelname == "ERROR"]


def test_rows_that_the_act_has_no_use_for_are_not_kept(voting: Story) -> None:
    papers.print_sheets(voting, 4)
    by = voting.actor("worker1")
    stack = partial(paper_actions.write_issue, by, voting.round, 1, 4, "counter", by.id)
    with pytest.raises(Overtaken), act(first=stack):
        pass
    assert rows("paper_issue") == 0
    papers.hand_out(voting, 1, 4)
    assert rows("paper_stub WHERE issue_id IS NOT NULL") == 4


@pytest.mark.parametrize("at", [ASKS_WHO_WAITS, ASKS_FOR_TURN])
def test_it_gives_way_to_an_act_that_waits_for_its_rows(voting: Story, at: str) -> None:
    """Whether that act waits already, or begins to a moment later: it is done, and the first is refused in words."""

    def hand_out() -> None:
        by, round_ = voting.actor("worker2"), voting.round
        with act() as now:
            db.session.execute(
                text(f"SET LOCAL deadlock_timeout = '{PATIENCE}s'")
            )  # however slow this test is
            paper_actions.hand_out(by, round_, 3, 6, "counter", by.id, now)

    papers.print_sheets(voting, 6)
    with (
        meanwhile(hand_out, at, until=somebody_waits) as other,
        pytest.raises(Refused, match="sheets_not_ready"),
    ):
        papers.hand_out(voting, 1, 4)
    other[0].result()
    assert (rows("paper_issue WHERE first = 3"), rows("paper_issue")) == (1, 1)
    assert rows("paper_stub WHERE issue_id IS NOT NULL") == 4


@pytest.mark.parametrize(("readers", "entries"), [(["worker2"], 3), (["worker2", "worker3"], 2)])
def test_no_ballot_is_read_by_a_third_who_was_overtaken(
    voting: Story, readers: list[str], entries: int
) -> None:
    a, b = papers.handed_in(voting, ["resident21", "resident22"], spare=0)
    voting.cast_many([[voting.codes[0]]] * 20)
    papers.to_entering(voting)
    by, round_ = voting.actor("worker1"), voting.round
    good = upload.check(round_, by.id, f"票号,选择\n{a},1\n{b},2\n".encode()).good
    refused = []
    with meanwhile(lambda: [papers.read_by(voting, login, {b: "2"}) for login in readers]):
        try:
            with act(first=partial(entry_actions.write_file, by, round_, good)) as now:
                entry_actions.enter_file(by, round_, good, now)
        except Refused as no:
            refused.append(no.refusal.code)
    assert (rows("paper_entry"), refused) == (entries, ["entered_by_two"] * (len(readers) - 1))


@pytest.fixture
def statement(inside, clock, founded) -> Callable[..., int]:
    """Brings in a statement of these sums; its number."""
    bank = Bank(inside, clock, founded)
    bank.begin().with_account()

    def bring(*sums: int, early: bool = True) -> int:
        data = csv_of([Entry(bank.today(), Money.yuan(n), text=f"货款{n}") for n in sums], Money.yuan(1000))
        read = statement_file.read(data, bank.today(), None, None)
        ready = statement_file.ready(bank.account, data, read.statements)
        given = (bank.as_("finance"), bank.place, bank.account, ready)
        with act(first=partial(statement_actions.write_lines, *given) if early else None) as now:
            return statement_actions.import_statement(*given, now).number

    return bring


def test_a_statement_comes_in(statement) -> None:
    with meanwhile(rows_in_an_act("bank_line")) as other:
        assert statement(1, 2, 3) == 1
    assert (other[0].result(), rows("bank_line"), rows("bank_statement WHERE whole")) == (0, 3, 1)


def test_lines_that_came_in_meanwhile_are_not_kept_twice(statement) -> None:
    with meanwhile(lambda: statement(1, 2, early=False), until=somebody_waits) as other:
        assert statement(1, 2, 3) == 2
    assert (other[0].result(), rows("bank_line"), rows("bank_statement WHERE whole")) == (1, 3, 2)
