"""Reconciling ballots after closing: required totals, explaining differences and blocking a result."""

from __future__ import annotations

import json
from datetime import timedelta

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DatabaseError

from builders import outages
from micro_projects.community.inbox.models import Notification
from micro_projects.deliberation.ballot_box.models import SLOTS
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.voting import hooks
from micro_projects.voting.integrity import CHECKS
from micro_projects.voting.reconciliation import actions as reconciliation_actions
from micro_projects.voting.reconciliation import queries as reconciliation_queries
from micro_projects.voting.rounds import queries
from micro_projects.web.transactions import begin_write
from support import papers
from support.lookups import find_result_notice
from support.task_lists import list_package_tasks
from support.voting import VotingScenario

pytestmark = pytest.mark.integration


def disclosed(story: VotingScenario, kind: str) -> list[dict[str, object]]:
    """The machine form of what the round disclosed of a kind, oldest first."""
    found = []
    for entry in log_queries.entries_of(story.round.ref):
        if entry.kind == kind:
            body = next(part.body for part in log_queries.parts(entry) if part.name == "facts")
            assert body is not None
            found.append(json.loads(body))
    return found


def vote_and_enter_paper(
    story: VotingScenario, ballots: list[list[str]], on_paper: int, typed: str, in_box: int
) -> None:
    """Ballots on the web and on paper; of those handed in `in_box` are found in the box and typed in."""
    story.cast_many(ballots)
    first = len(ballots) + 1
    serials = papers.handed_in(story, [f"resident{n:02d}" for n in range(first, first + on_paper)])
    papers.to_entering(story)
    papers.take_back(story, on_paper + 1, on_paper + 2)
    for worker in ("worker1", "worker2"):
        papers.enter_full_pass(story, worker, dict.fromkeys(serials[:in_box], typed))
    papers.finish(story, in_box)
    story.to(story.clock.now())


def explain(story: VotingScenario, login: str = "worker1", **words: str) -> None:
    by, round_ = story.actor(login), story.round
    with begin_write() as now:
        reconciliation_actions.explain(by, round_, words, now)


def doctor(story: VotingScenario) -> list[str]:
    return [finding.what for check in CHECKS for finding in check()]


def test_round_without_ballot_difference_is_counted_automatically(voting: VotingScenario) -> None:
    a = voting.codes[0]
    vote_and_enter_paper(voting, [[a]] * 16, 3, "2", 3)
    round_ = voting.round
    assert (round_.state, round_.ballots, round_.invalid) == ("counted", 19, 0)
    lines = reconciliation_queries.account(round_.id)
    assert [(line.pile, line.expected, line.actual) for line in lines] == [
        ("sheets", 5, 5),
        ("sealed", 16, 16),
        ("paper", 3, 3),
    ]
    assert disclosed(voting, "round.difference") == []
    assert reconciliation_queries.proof(round_.id) is None
    assert doctor(voting) == []


def test_harmless_difference_blocks_count_until_explained(voting: VotingScenario) -> None:
    """Four handed in, three in the box: nothing is opened before it is explained; the margin is far larger than one."""
    a, b, _c = voting.codes
    vote_and_enter_paper(voting, [[a], [a, b]] * 10, 4, "1", 3)
    round_ = voting.round
    assert (round_.state, round_.opened_at) == ("entering", None)
    difference = disclosed(voting, "round.difference")[0]
    assert (difference["short"], difference["over"]) == (1, 0)
    tasks = list_package_tasks("voting.reconcile", voting.actor("worker1"), round_.state_since)
    assert [item.endpoint for item in tasks] == ["voting.reconciliation"]
    assert list_package_tasks("voting.reconcile", voting.actor("resident01"), round_.state_since) == []
    voting.pass_days(1)
    assert voting.round.state == "entering"
    db.session.execute(text("INSERT INTO round_account SELECT id, 'paper', 4, 3 FROM round"))
    with pytest.raises(DatabaseError, match="round_reconciled_explained"):
        db.session.execute(text("UPDATE round SET state = 'reconciled'"))
    db.session.rollback()
    with pytest.raises(Refused) as no, begin_write() as now:
        reconciliation_actions.reconcile(voting.actor("worker1"), round_, now)
    assert no.value.refusal.code == "not_allowed"
    with pytest.raises(Refused) as no:
        explain(voting, "officer", paper="不清楚。")
    assert no.value.refusal.code == "not_allowed"
    with pytest.raises(Refused) as no:
        explain(voting, paper="  ")
    assert no.value.refusal.code == "explanation_missing"

    explain(voting, paper="第二个居民登记后把选票带走了，没有投进票箱。")
    explained = disclosed(voting, "round.explained")[0]
    assert explained["explanations"] == [{"explanation": {"part": "said-1"}, "pile": "paper"}]
    with pytest.raises(Refused) as no:
        explain(voting, paper="再说一遍。")
    assert no.value.refusal.code == "nothing_to_explain"
    voting.to(voting.clock.now())
    round_ = voting.round
    assert (round_.state, round_.ballots) == ("counted", 23)
    proof = reconciliation_queries.proof(round_.id)
    assert proof is not None
    assert (proof.missing, proof.surplus, proof.could, proof.exact) == (1, 0, False, True)
    assert disclosed(voting, "round.proven")[0]["could_change"] is False
    assert doctor(voting) == []

    voting.check()
    due = hooks.results_due(round_.place_id, voting.clock.now())[0]
    assert "少1张、多0张" in due.text.chinese()
    voting.adopt()
    assert voting.round.state == "adopted"
    notice = find_result_notice(round_.id)
    assert notice is not None
    entry = next(e for e in log_queries.entries_of(round_.ref) if e.kind == "round.adopted")
    assert entry is not None
    assert doctor(voting) == []


def close_race(voting: VotingScenario) -> None:
    """The threshold is five votes: the third project has four, and one ballot is missing."""
    a, b, c = voting.codes
    vote_and_enter_paper(voting, [[a, b]] * 16 + [[a, c]] * 4, 2, "1", 1)
    explain(voting, paper="箱里少一张，找遍了没有找到。")
    voting.to(voting.clock.now())


@pytest.mark.each_database
def test_result_cannot_be_adopted_when_difference_could_change_winner(voting: VotingScenario) -> None:
    close_race(voting)
    round_ = voting.round
    proof = reconciliation_queries.proof(round_.id)
    assert proof is not None
    assert (proof.could, proof.exact) == (True, True)
    assert json.loads(proof.witness)["supposed"] == [{"choices": [voting.codes[2]], "points": []}]
    assert hooks.results_due(round_.place_id, voting.clock.now()) == []
    with pytest.raises(Refused) as no:
        voting.adopt()
    assert no.value.refusal.code == "difference_could_change"
    assert voting.round.state == "counted"
    # nor by plain SQL
    with pytest.raises(DatabaseError, match="round_adopted_proven"):
        db.session.execute(text("UPDATE round SET state = 'adopted' WHERE state = 'counted'"))
    db.session.rollback()

    request = queries.open_void_request(voting.round.id)
    assert request is not None
    assert (request.ground, request.by_id) == ("difference", None)
    due = hooks.voids_due(voting.round.place_id, voting.clock.now())
    assert [d.code for d in due] == [voting.round.code]
    with begin_write() as now:  # the council says no: it is moved again, for nothing else is left
        hooks.void_decided(voting.round.id, "lose", voting.actor("moderator"), now)
    voting.to(voting.clock.now())
    again = queries.open_void_request(voting.round.id)
    assert again is not None
    assert again.id != request.id
    with begin_write() as now:
        hooks.void_decided(voting.round.id, "carry", voting.actor("moderator"), now)
    assert voting.round.state == "void"
    voting.pass_days(1)
    assert voting.round.number == 2
    assert doctor(voting) == []


def test_unexplained_difference_becomes_overdue_and_ballots_stay_sealed(voting: VotingScenario) -> None:
    a = voting.codes[0]
    vote_and_enter_paper(voting, [[a]] * 20, 2, "1", 1)
    round_ = voting.round
    until = reconciliation_queries.in_force(round_.id)[0].due_at
    voting.to(until - timedelta(hours=1))
    recipients = select(Notification.person_id).where(Notification.url.endswith("/reconciliation"))
    worker = db.session.scalars(recipients.where(Notification.person_id == voting.actor("worker1").id)).all()
    assert len(worker) == 2  # when it was found, and the day before the time is over
    assert voting.round.state == "entering"
    voting.to(until)
    late = disclosed(voting, "round.overdue")
    assert [facts["overdue_step"] for facts in late] == ["explaining"]
    with pytest.raises(Refused) as no:
        explain(voting, paper="来晚了。")
    assert no.value.refusal.code == "too_late_to_explain"
    with pytest.raises(DatabaseError, match="in_time"):
        db.session.execute(
            text(
                "UPDATE round_difference SET explanation = 'x', explained_by = 1, explained_at = due_at, overdue_at = NULL"
            )
        )
    db.session.rollback()
    voting.pass_days(3)
    assert (voting.round.state, voting.round.opened_at) == ("entering", None)
    assert disclosed(voting, "round.overdue") == late  # said once
    with begin_write() as now:
        hooks.void_decided(voting.round.id, "carry", voting.actor("moderator"), now)
    voting.pass_days(1)
    first = queries.round_or_404("FT-LH-2026-R1")
    assert (first.state, first.opened_at) == ("void", None)
    assert not queries.sealed(first.id)
    assert not queries.records(first.id)
    assert first.key_destroyed_at is not None
    assert doctor(voting) == []


@pytest.mark.each_database
@pytest.mark.parametrize("explains", [True, False])
def test_outage_extends_deadline_to_explain_difference(voting: VotingScenario, explains: bool) -> None:
    vote_and_enter_paper(voting, [[voting.codes[0]]] * 20, 2, "1", 1)
    first = reconciliation_queries.in_force(voting.round.id)[0].due_at
    outages.simulate_outage(voting.clock, first + timedelta(days=2))
    with pytest.raises(Refused, match="days_owed"):
        explain(voting, paper="一张没有投进票箱。")
    voting.to(voting.clock.now())
    [known] = reconciliation_queries.in_force(voting.round.id)
    assert known.due_at >= voting.clock.now() + timedelta(days=3)
    assert len(disclosed(voting, "round.difference")) == 2
    sentences = select(LogEntry.sentence).where(LogEntry.kind == "round.difference").order_by(LogEntry.index)
    assert ["无法访问" in sentence for sentence in db.session.scalars(sentences)] == [False, True]
    assert disclosed(voting, "round.overdue") == []
    if explains:
        explain(voting, paper="一张没有投进票箱。")
    voting.to(known.due_at)
    assert voting.round.state == ("counted" if explains else "entering")
    assert len(disclosed(voting, "round.overdue")) == (0 if explains else 1)
    assert doctor(voting) == []


def test_late_paper_entry_is_disclosed_once_and_still_counted(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 20)
    serials = papers.handed_in(voting, ["resident21"], spare=0)
    papers.to_entering(voting)
    until = reconciliation_queries.entering_until(voting.round)
    voting.to(until - timedelta(minutes=1))
    reminded = db.session.scalars(
        select(Notification.msgid).where(Notification.msgid.contains("纸质选票的录入"))
    ).all()
    assert reminded
    voting.to(until)
    assert [facts["overdue_step"] for facts in disclosed(voting, "round.overdue")] == ["entering"]
    voting.pass_days(2)
    assert len(disclosed(voting, "round.overdue")) == 1
    for worker in ("worker1", "worker2"):
        papers.enter_full_pass(voting, worker, {serials[0]: "2"})
    papers.finish(voting, 1, "工作人员病了。")
    voting.to(voting.clock.now())
    assert (voting.round.state, voting.round.ballots) == ("counted", 21)


def test_returning_missing_sheet_resolves_difference(voting: VotingScenario) -> None:
    """Sheets may be brought back until the round is reconciled: then nothing differs any more."""
    voting.cast_many([[voting.codes[0]]] * 20)
    serials = papers.handed_in(voting, ["resident21"], spare=2)
    papers.to_entering(voting)
    papers.take_back(voting, 2, 2)
    for worker in ("worker1", "worker2"):
        papers.enter_full_pass(voting, worker, {serials[0]: "1"})
    papers.finish(voting, 1, "有一张空白选票找不到。")
    voting.to(voting.clock.now())
    assert [row.pile for row in reconciliation_queries.in_force(voting.round.id)] == ["sheets"]
    papers.take_back(voting, 3, 3)
    voting.to(voting.clock.now())
    assert voting.round.state == "counted"
    assert reconciliation_queries.in_force(voting.round.id) == []


def overdue_for_a_sheet(story: VotingScenario) -> None:
    story.cast_many([[story.codes[0]]] * 20)
    serials = papers.handed_in(story, ["resident21"], spare=1)
    papers.to_entering(story)
    for worker in ("worker1", "worker2"):
        papers.enter_full_pass(story, worker, {serials[0]: "1"})
    papers.finish(story, 1)
    story.to(story.clock.now())
    story.to(reconciliation_queries.in_force(story.round.id)[0].due_at)


def test_sheet_returned_after_deadline_does_not_unblock_count(voting: VotingScenario, sees) -> None:
    overdue_for_a_sheet(voting)
    papers.take_back(voting, 2, 2)
    with begin_write() as now:
        hooks.void_decided(voting.round.id, "lose", voting.actor("moderator"), now)
    voting.pass_days(2)
    round_, now = voting.round, voting.clock.now()
    assert (round_.state, round_.opened_at) == ("entering", None)
    assert "不予开票，本轮投票只能经议事会表决作废" in sees("resident01", f"/rounds/{round_.code}")
    assert len(hooks.voids_due(round_.place_id, now)) == 1


def test_overdue_round_counted_by_older_release_cannot_be_adopted(voting: VotingScenario) -> None:
    overdue_for_a_sheet(voting)
    papers.take_back(voting, 2, 2)
    with begin_write() as now:
        reconciliation_queries.in_force(voting.round.id)[0].superseded_at = now
        hooks.void_decided(voting.round.id, "lose", voting.actor("moderator"), now)
    voting.pass_days(1)
    round_, now = voting.round, voting.clock.now()
    assert round_.state == "counted"
    assert (hooks.results_due(round_.place_id, now), len(hooks.voids_due(round_.place_id, now))) == (
        [],
        1,
    )
    with pytest.raises(Refused, match="difference_overdue"):
        voting.adopt()


def test_low_turnout_after_extension_leaves_web_and_paper_ballots_unopened(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 3)
    papers.handed_in(voting, ["resident04"])
    voting.close()
    assert voting.round.extended_from is not None
    voting.close()
    round_ = voting.round
    assert (round_.state, round_.resolve_by, round_.opened_at) == ("reconciled", "council", None)
    assert queries.turnout(round_.id) == {"web": 3, "paper": 1}
    assert not queries.sealed(round_.id)
    with pytest.raises(Refused) as no:
        papers.enter(voting, "worker1", "00000000", "1")
    assert no.value.refusal.code == "not_entering"
    assert doctor(voting) == []


def test_all_channels_count_towards_minimum_turnout(voting: VotingScenario) -> None:
    """5 % of 300 are 15: ten on the web and five on paper are enough."""
    vote_and_enter_paper(voting, [[voting.codes[0]]] * 10, 5, "2", 5)
    assert (voting.round.state, voting.round.extended_from, voting.round.ballots) == ("counted", None, 15)


def tamper_with_database(trigger: str, statement: str) -> None:
    """As somebody with the database file would."""
    db.session.execute(text(f"DROP TRIGGER {trigger}"))
    db.session.execute(text(statement))
    db.session.commit()


def test_deleted_sealed_ballot_shows_as_difference(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 20)
    kept = queries.sealed(voting.round.id)[1:]
    tampered = b"".join(kept).ljust(SLOTS * len(kept[0]), b"\0")
    tamper_with_database("ballot_box_filled", f"UPDATE ballot_box SET sealed = x'{tampered.hex()}'")
    voting.close()
    row = reconciliation_queries.in_force(voting.round.id)[0]
    assert (voting.round.state, row.pile, row.expected, row.actual) == ("entering", "sealed", 20, 19)
    explain(voting, sealed="数据库里少了一张，备份里也没有，已报街道。")
    voting.to(voting.clock.now())
    assert (voting.round.state, voting.round.ballots) == ("counted", 19)
    assert doctor(voting) == []
