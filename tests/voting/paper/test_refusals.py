"""Refusal codes and triggers for paper ballots."""

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta

import pytest
from sqlalchemy import text
from sqlalchemy.exc import DatabaseError

from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.double_entry import actions as double_entry_actions
from micro_projects.voting.paper import actions as paper_actions
from micro_projects.voting.paper import integrity as paper_integrity
from micro_projects.voting.paper import numbers as paper_numbers
from micro_projects.voting.paper import queries as paper_queries
from micro_projects.voting.paper import run_actions, sheet_queries
from micro_projects.web.transactions import begin_write
from support import papers
from support.voting import VotingScenario

pytestmark = pytest.mark.integration


def refusal_code(action: Callable[[], object]) -> str:
    with pytest.raises(Refused) as no:
        action()
    return no.value.refusal.code


def spoil(story: VotingScenario, number: int, serial: str = "") -> None:
    with begin_write() as now:
        paper_actions.spoil(story.actor("worker1"), story.round, number, serial, now)


@pytest.fixture
def story(story: VotingScenario) -> VotingScenario:
    """Any turnout will do."""
    opened = story.open_cycle
    story.open_cycle = lambda **ruleset: opened(min_turnout=0, **ruleset)  # type: ignore[method-assign]
    return story


def test_printing_with_serial_taken_by_another_run_is_refused(frozen: VotingScenario) -> None:
    by, round_ = frozen.actor("worker1"), frozen.round
    with begin_write() as now:
        _, second = run_actions.order(by, round_, 103, now)
    _print(frozen, 1)
    known = sheet_queries.every_serial(round_.id)
    with pytest.raises(Refused, match="draw_again"), begin_write() as now:
        run_actions.print_run(by, round_, second, [*paper_numbers.draw_serials(2, known), known[7]], now)
    assert sheet_queries.every_serial(round_.id) == known


def test_print_run_is_printed_and_counted_once_or_abandoned(frozen: VotingScenario) -> None:
    by, round_ = frozen.actor("worker1"), frozen.round
    with begin_write() as now:
        run, other = run_actions.order(by, round_, 150, now)
        assert (run.first, run.last, other.first, other.last) == (1, 100, 101, 150)
    assert refusal_code(lambda: _count(frozen, 1)) == "not_printed_yet"
    _print(frozen, 1)
    assert refusal_code(lambda: _print(frozen, 1)) == "printed_already"
    assert refusal_code(lambda: papers.hand_out(frozen, 1, 10)) == "sheets_not_ready"
    _count(frozen, 1)
    assert refusal_code(lambda: _count(frozen, 1)) == "counted_already"
    _print(frozen, 2)
    with begin_write() as now:
        run_actions.give_up(by, round_, sheet_queries.run_or_404(round_.id, 2), now)
    assert len(sheet_queries.every_serial(round_.id)) == 100  # those of the other are no serials any more
    assert refusal_code(lambda: papers.hand_out(frozen, 95, 105)) == "sheets_not_ready"
    assert refusal_code(lambda: papers.hand_out(frozen, 9, 8)) == "stubs_backwards"
    assert refusal_code(lambda: papers.hand_out(frozen, 1, 8, to="officer")) == "not_a_holder"
    assert refusal_code(lambda: papers.print_sheets(frozen, 10_000)) == "too_many_sheets"
    assert papers.print_sheets(frozen, 1)
    assert paper_queries.account(round_.id).printed == 101


def test_printing_is_refused_without_paper_channel(story: VotingScenario) -> None:
    story.open_cycle(channels="web")
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    assert refusal_code(lambda: papers.print_sheets(story, 1)) == "no_paper_channel"


def test_spoiling_ballot_twice_says_it_is_already_spoiled(voting: VotingScenario) -> None:
    serials = papers.print_sheets(voting, 2)
    papers.hand_out(voting, 1, 2)
    spoil(voting, 1, serials[0])
    with pytest.raises(Refused) as no:
        spoil(voting, 2, serials[0])
    assert "已登记为写坏或退回" in no.value.refusal.why


def test_invalid_hand_ins_spoils_and_returns_are_refused(voting: VotingScenario) -> None:
    serials = papers.print_sheets(voting, 6)
    assert refusal_code(lambda: papers.hand_in(voting, "resident01", 1)) == "stub_not_handed_out"
    papers.hand_out(voting, 1, 5)
    assert refusal_code(lambda: papers.hand_in(voting, "resident01", 77)) == "no_stub"
    assert refusal_code(lambda: papers.hand_in(voting, "neighbour01", 1)) == "not_voter"
    spoil(voting, 1, serials[0])
    assert refusal_code(lambda: papers.hand_in(voting, "resident01", 1)) == "stub_ended"
    assert refusal_code(lambda: spoil(voting, 2, serials[0])) == "no_serial"
    assert refusal_code(lambda: spoil(voting, 2, "12345678")) == "wrong_serial"
    papers.hand_in(voting, "resident01", 2)
    assert papers.take_back(voting, 1, 4) == 2
    assert refusal_code(lambda: papers.take_back(voting, 1, 4)) == "nothing_to_return"
    account = paper_queries.account(voting.round.id)
    assert account == paper_queries.PaperAccount(6, 5, used=1, spoiled=1, returned=2, missing=1)
    holder = sheet_queries.by_holder(voting.round.id)[0]
    assert (holder.account.missing, holder.missing) == (1, (5,))
    papers.to_entering(voting)
    assert refusal_code(lambda: papers.hand_in(voting, "resident02", 5)) == "round_closed"
    assert refusal_code(lambda: papers.print_sheets(voting, 1)) == "too_late_to_print"
    assert refusal_code(lambda: papers.enter(voting, "worker1", serials[0], "1")) == "serial_cancelled"


def test_double_entry_needs_two_workers_and_a_third_to_settle_differences(voting: VotingScenario) -> None:
    serials = papers.handed_in(voting, ["resident01", "resident02"], spare=0)
    assert refusal_code(lambda: papers.enter(voting, "worker1", serials[0], "1")) == "not_entering"
    papers.to_entering(voting)
    a, b = serials
    papers.enter(voting, "worker1", a, "1")
    assert refusal_code(lambda: papers.enter(voting, "worker1", a, "1")) == "entered_by_you"
    foreign = paper_numbers.draw_serials(1, serials)[0]
    assert refusal_code(lambda: papers.enter(voting, "worker1", foreign, "1")) == "no_serial"
    papers.enter_full_pass(voting, "worker1", {b: "2"})
    assert refusal_code(lambda: _undo(voting, "worker1")) == "nothing_to_undo"
    assert refusal_code(lambda: papers.finish(voting, 2)) == "entered_once"
    papers.enter(voting, "worker2", a, "3")
    assert (
        refusal_code(lambda: papers.settle(voting, "worker3", a, "1")) == "no_difference"
    )  # not finished yet
    assert refusal_code(lambda: papers.finish(voting, 2)) == "passes_open"
    papers.enter_full_pass(voting, "worker2", {b: "2"})
    assert refusal_code(lambda: papers.enter(voting, "worker3", a, "1")) == "entered_by_two"
    assert refusal_code(lambda: papers.finish(voting, 2)) == "differences_open"
    assert refusal_code(lambda: papers.settle(voting, "worker2", a, "1")) == "not_a_third"
    assert refusal_code(lambda: papers.settle(voting, "worker3", b, "1")) == "no_difference"
    papers.settle(voting, "officer", a, "1")
    assert refusal_code(lambda: papers.settle(voting, "worker3", a, "3")) == "no_difference"
    assert refusal_code(lambda: papers.finish(voting, 3)) == "box_differs"
    voting.clock.forward(timedelta(days=30))
    assert refusal_code(lambda: papers.finish(voting, 2)) == "late_because"
    papers.finish(voting, 2, "两位工作人员生病。")
    assert refusal_code(lambda: papers.finish(voting, 2, "x")) == "paper_finished"
    assert refusal_code(lambda: papers.enter(voting, "worker3", a, "1")) == "paper_finished"
    assert [line.ballot.projects for line in paper_queries.contents(voting.round.id)]
    assert not [finding for check in paper_integrity.CHECKS for finding in check()]


def test_worker_can_undo_only_their_own_latest_entry(voting: VotingScenario) -> None:
    serials = papers.handed_in(voting, ["resident01", "resident02"], spare=0)
    papers.to_entering(voting)
    papers.enter(voting, "worker1", serials[0], "1")
    papers.enter(voting, "worker2", serials[1], "1")
    assert _undo(voting, "worker1") == serials[0]
    assert refusal_code(lambda: _undo(voting, "worker1")) == "nothing_to_undo"
    papers.enter_full_pass(voting, "worker1", {serials[0]: "2", serials[1]: "1"})
    papers.enter_full_pass(voting, "worker2", {serials[0]: "2"})
    assert paper_queries.entered(voting.round.id) == (2, 0, 0, 0)


TRIGGER_CASES = {
    "a run after closing": (
        "paper_run_before",
        "INSERT INTO paper_run (round_id, number, first, last, ordered_by, ordered_at) "
        "SELECT round_id, 9, 900, 901, ordered_by, ordered_at FROM paper_run",
    ),
    "a counted run changed": ("paper_run_fixed", "UPDATE paper_run SET last = last + 1"),
    "a run deleted": ("paper_run_no_delete", "DELETE FROM paper_run"),
    "a serial slipped in": (
        "paper_serial_drawn",
        "INSERT INTO paper_serial (round_id, serial, run_id, cancelled) SELECT round_id, '11111111', id, "
        "{false} FROM paper_run",
    ),
    "a serial moved": ("paper_serial_fixed", "UPDATE paper_serial SET serial = '11111111'"),
    "a serial taken away": ("paper_serial_stays", "DELETE FROM paper_serial"),
    "a serial cancelled that was read": (
        "paper_serial_entered",
        "UPDATE paper_serial SET cancelled = {true} WHERE serial IN (SELECT serial FROM paper_entry)",
    ),
    "a stub used after closing": (
        "paper_stub_used",
        "UPDATE paper_stub SET ended = 'used' WHERE issue_id IS NOT NULL AND ended = ''",
    ),
    "a stub that ended once more": (
        "paper_stub_once",
        "UPDATE paper_stub SET ended = 'spoiled', press = '' WHERE ended = 'used'",
    ),
    "a stub that begins handed out": (
        "paper_stub_begins",
        "INSERT INTO paper_stub (round_id, number, run_id, issue_id, ended, press) "
        "SELECT round_id, 999, run_id, issue_id, '', '' FROM paper_stub WHERE ended = 'used' LIMIT 1",
    ),
    "an issue changed": ("paper_issue_no_update", "UPDATE paper_issue SET last = last + 1"),
    "a line rewritten": ("paper_entry_undone", "UPDATE paper_entry SET reason = 'blank', content = ''"),
    "a line of a finished sitting taken back": (
        "paper_entry_undone",
        "UPDATE paper_entry SET undone_at = at",
    ),
    "a line deleted": ("paper_entry_no_delete", "DELETE FROM paper_entry"),
    "a third reading": (
        "paper_entry_allowed",
        "INSERT INTO paper_entry (round_id, serial, pass_id, by_id, content, reason, at) SELECT e.round_id, "
        "e.serial, p.id, p.by_id, e.content, e.reason, e.at FROM paper_entry e, paper_pass p "
        "WHERE p.finished_at IS NULL LIMIT 1",
    ),
    "the same person's second reading": (
        "uq_paper_entry_one_each|paper_entry.round_id",
        "INSERT INTO paper_entry (round_id, serial, pass_id, by_id, content, reason, at) SELECT e.round_id, "
        "e.serial, p.id, p.by_id, e.content, e.reason, e.at FROM paper_entry e, paper_pass p "
        "WHERE p.finished_at IS NULL AND e.by_id = p.by_id LIMIT 1",
    ),
    "settled by one of the two": (
        "paper_settlement_third",
        "INSERT INTO paper_settlement (round_id, serial, content, reason, by_id, at) "
        "SELECT round_id, serial, content, reason, by_id, at FROM paper_entry ORDER BY id LIMIT 1",
    ),
    "a sitting reopened": (
        "paper_pass_once",
        "UPDATE paper_pass SET finished_at = NULL WHERE finished_at IS NOT NULL",
    ),
}


@pytest.mark.each_database
def test_database_rejects_tampering_with_paper_records(voting: VotingScenario) -> None:
    serials = papers.handed_in(voting, ["resident01", "resident02"], spare=1)
    papers.to_entering(voting)
    papers.enter_full_pass(voting, "worker1", {serials[0]: "1"})
    papers.enter_full_pass(voting, "worker2", {serials[0]: "2"})
    papers.enter(voting, "worker3", serials[1], "1")
    wrong = []
    for what, (trigger, statement) in TRIGGER_CASES.items():
        postgres = db.engine.dialect.name == "postgresql"
        literals = {"true": "TRUE" if postgres else "1", "false": "FALSE" if postgres else "0"}
        try:
            db.session.execute(text(statement.format(**literals)))
            wrong.append(f"{what}: done")
        except DatabaseError as error:
            if not any(name in str(error) for name in trigger.split("|")):
                wrong.append(f"{what}: {error}"[:300])
        db.session.rollback()
    assert not wrong, "\n".join(wrong)


@pytest.mark.each_database
def test_settled_and_blank_paper_ballots_are_counted_on_both_databases(voting: VotingScenario) -> None:
    serials = papers.handed_in(voting, ["resident01", "resident02"], spare=0)
    papers.to_entering(voting)
    papers.enter_full_pass(voting, "worker1", {serials[0]: "1", serials[1]: "0"})
    papers.enter_full_pass(voting, "worker2", {serials[0]: "2", serials[1]: "0"})
    papers.settle(voting, "worker3", serials[0], "1")
    papers.finish(voting, 2)
    voting.to(voting.clock.now())
    assert (voting.round.ballots, voting.round.invalid) == (1, 1)


def test_doctor_reports_stub_and_fingerprint_mismatches(voting: VotingScenario) -> None:
    papers.handed_in(voting, ["resident01"], spare=1)
    found = {
        "stubs": "UPDATE roll_mark SET channel = 'web'",
        "fingerprints": "UPDATE paper_run SET salt = x'00'",
    }
    for check, statement in found.items():
        assert not list(getattr(paper_integrity, check)())
        for trigger in ("roll_mark_fixed", "paper_run_fixed"):
            db.session.execute(text(f"DROP TRIGGER {trigger}"))
        db.session.execute(text(statement))
        assert list(getattr(paper_integrity, check)()), check
        db.session.rollback()


def _print(story: VotingScenario, number: int) -> None:
    with begin_write() as now:
        run = sheet_queries.run_or_404(story.round.id, number)
        serials = paper_numbers.draw_serials(run.sheets, [])
        run_actions.print_run(story.actor("worker1"), story.round, run, serials, now)


def _count(story: VotingScenario, number: int) -> None:
    with begin_write() as now:
        run = sheet_queries.run_or_404(story.round.id, number)
        run_actions.count_run(story.actor("worker1"), story.round, run, now)


def _undo(story: VotingScenario, login: str) -> str:
    with begin_write() as now:
        return double_entry_actions.undo(story.actor(login), story.round, now)


def test_ballot_already_entered_cannot_be_marked_spoiled(voting: VotingScenario, client, sign_in) -> None:
    serial = papers.handed_in(voting, ["resident01"])[0]
    papers.to_entering(voting)
    papers.enter(voting, "worker2", serial, "1")
    sign_in("worker1")
    typed = {"stub": paper_numbers.stub(2), "serial": serial}
    answer = client.post(f"/rounds/{voting.round.code}/paper/stacks/spoiled", data=typed)
    assert (answer.status_code, "已在开箱后录入" in answer.text) == (409, True)
    assert paper_queries.account(voting.round.id).spoiled == 0
