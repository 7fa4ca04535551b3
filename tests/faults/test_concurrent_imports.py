"""Another transaction gets the lock first: a bulk write must take what it did into account."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from builders.bank import Bank, Entry, csv_of
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.roll import resident_actions, search
from micro_projects.execution.money.bank.statements import actions as statement_actions
from micro_projects.execution.money.bank.statements import upload_parsing
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.server.scheduler import tick
from micro_projects.voting.decryption import actions as decryption_actions
from micro_projects.voting.double_entry import actions as double_entry_actions
from micro_projects.voting.double_entry import upload
from micro_projects.voting.paper import actions as paper_actions
from micro_projects.voting.results import actions as result_actions
from micro_projects.voting.rounds.rules import GROUNDS
from micro_projects.web.transactions import begin_write
from support import papers
from support.concurrency import reset_session
from support.interleaving import count_committed_rows, run_before_statement
from support.lookups import list_roll_entries
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.postgres]


def test_resident_renamed_during_indexing_is_found_only_by_new_name(inside, founded, clock) -> None:
    def rename() -> None:
        by, place = founded.actor("worker1", clock.now()), founded.place()
        entry = list_roll_entries(founded.community)[0]
        with begin_write() as now:
            resident_actions.correct_resident(
                by, place, entry, resident_actions.Details(name="欧阳改名"), now
            )

    entry = list_roll_entries(founded.community)[0]
    code, old = entry.code, people_queries.secret(entry.person_id, "name")
    with run_before_statement(rename):
        tick(inside)
    tick(inside)
    reset_session()
    found = [
        {hit.entry.code for hit in search.search(founded.community, name).hits} for name in (old, "欧阳改名")
    ]
    assert (code in found[0], found[1]) == (False, {code})


def test_round_voided_during_decryption_stores_no_vote_records(
    voting: VotingScenario, monkeypatch, caplog
) -> None:
    decrypt = decryption_actions.records

    def void_and_decrypt(*given):
        by, round_ = voting.actor("moderator"), voting.round
        with begin_write() as now:
            result_actions.void(by, round_, next(iter(GROUNDS)), now)
        return decrypt(*given)

    voting.cast_many([[voting.codes[0]]] * 20)
    monkeypatch.setattr(decryption_actions, "records", void_and_decrypt)
    voting.clock.move_to(voting.round.closes_at)
    tick(voting.app)
    reset_session()
    assert (
        count_committed_rows("cast_vote_record"),
        count_committed_rows("round WHERE state = 'void' AND ballots IS NULL"),
    ) == (0, 1)
    assert not [record for record in caplog.records if record.levelname == "ERROR"]


def test_concurrent_issue_of_overlapping_ballot_sheets_is_refused(voting: VotingScenario) -> None:
    def hand_out() -> None:
        by, round_ = voting.actor("worker2"), voting.round
        with begin_write() as now:
            paper_actions.hand_out(by, round_, 3, 6, "counter", by.id, now)

    papers.print_sheets(voting, 6)
    with (
        run_before_statement(hand_out) as other,
        pytest.raises(Refused, match="sheets_not_ready"),
    ):
        papers.hand_out(voting, 1, 4)
    other[0].result()
    assert (count_committed_rows("paper_issue WHERE first = 3"), count_committed_rows("paper_issue")) == (
        1,
        1,
    )
    assert count_committed_rows("paper_stub WHERE issue_id IS NOT NULL") == 4


@pytest.mark.parametrize(("readers", "entries"), [(["worker2"], 3), (["worker2", "worker3"], 2)])
def test_ballot_upload_is_refused_if_two_others_entered_it_concurrently(
    voting: VotingScenario, readers: list[str], entries: int
) -> None:
    a, b = papers.handed_in(voting, ["resident21", "resident22"], spare=0)
    voting.cast_many([[voting.codes[0]]] * 20)
    papers.to_entering(voting)
    by, round_ = voting.actor("worker1"), voting.round
    good = upload.check(round_, by.id, f"票号,选择\n{a},1\n{b},2\n".encode()).good
    refused = []
    with run_before_statement(lambda: [papers.enter_full_pass(voting, login, {b: "2"}) for login in readers]):
        try:
            with begin_write() as now:
                double_entry_actions.enter_file(by, round_, good, now)
        except Refused as error:
            refused.append(error.refusal.code)
    assert (count_committed_rows("paper_entry"), refused) == (
        entries,
        ["entered_by_two"] * (len(readers) - 1),
    )


@pytest.fixture
def statement(inside, clock, founded) -> Callable[..., int]:
    """Brings in a statement of these sums; its number."""
    bank = Bank(inside, clock, founded)
    bank.begin().with_account()

    def bring(*sums: int) -> int:
        data = csv_of([Entry(bank.today(), Money.yuan(n), text=f"货款{n}") for n in sums], Money.yuan(1000))
        read = upload_parsing.read(data, bank.today(), None, None)
        ready = upload_parsing.prepare(bank.account, data, read.statements)
        given = (bank.as_("finance"), bank.place, bank.account, ready)
        with begin_write() as now:
            return statement_actions.import_statement(*given, now).number

    return bring


def test_concurrent_statement_imports_do_not_duplicate_lines(statement) -> None:
    with run_before_statement(lambda: statement(1, 2)) as other:
        assert statement(1, 2, 3) == 2
    assert (
        other[0].result(),
        count_committed_rows("bank_line"),
        count_committed_rows("bank_statement WHERE whole"),
    ) == (1, 3, 2)
