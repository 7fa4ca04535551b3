"""Under `vote_check`, the server picks voters at closing, and the result waits for a second person to ask them."""

from __future__ import annotations

from datetime import timedelta
from random import Random

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError
from voting.samples.test_voter_sample import draw_sample, facts

from builders.visitors import Visits
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.disputes.models import OwnDispute
from micro_projects.community.inbox.models import Notification
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.oversight.findings.review_queries import get_reviewer_role
from micro_projects.supervision.oversight.models import Finding
from micro_projects.voting import hooks
from micro_projects.voting.codes import actions as code_actions
from micro_projects.voting.rounds import provenance
from micro_projects.voting.samples import actions, check_actions, rules
from micro_projects.voting.samples.check_queries import find_check
from micro_projects.voting.trustees import integrity
from micro_projects.web.transactions import begin_write
from support import papers, voids
from support.notifications import count_notifications
from support.state_cache import cached_state
from support.task_lists import find_task_lines
from support.voting import VotingScenario

ROUND = "/rounds/FT-LH-2026-R1"


@pytest.fixture
@cached_state
def opened(story: VotingScenario) -> VotingScenario:
    story.open_cycle(vote_check=True, min_turnout=0, min_score_floor=1)
    story.advance({"长者饭堂": 60_000})
    story.to(story.freeze().opens_at)
    return story


@pytest.fixture
@cached_state
def closed(opened: VotingScenario) -> VotingScenario:
    """Three residents voted, so all are picked."""
    opened.cast_many([opened.codes] * 3)
    opened.close()
    return opened


def check_vote(story: VotingScenario, login: str, *answers: str) -> None:
    with begin_write() as now:
        check_actions.check_vote(story.actor(login), story.round, dict(enumerate(answers, 1)), now)


def answer_online(story: VotingScenario, **answers: str) -> None:
    with begin_write() as now:
        for login, answer in answers.items():
            actions.answer(story.actor(login), story.round, answer, now)


def list_motions(story: VotingScenario) -> list[str]:
    return [due.text.chinese() for due in hooks.results_due(story.round.place_id, story.clock.now())]


def has_task(story: VotingScenario, login: str, step: str = "sample.check") -> bool:
    return any(not line["waits"] for line in find_task_lines(story.actor(login), story.clock.now(), step))


@pytest.mark.parametrize(
    ("first", "second", "everybody", "expected"),
    [(12, 20, 40, (10, 0, 0)), (3, 20, 40, (3, 7, 0)), (3, 5, 40, (3, 2, 5)), (0, 0, 4, (0, 0, 4))],
)
def test_each_group_is_used_up_before_the_next(first, second, everybody, expected) -> None:
    picked = rules.pick_voters((range(first), range(second), range(everybody)), Random(1))
    tiers = [(voter >= first) + (voter >= second) for voter in set(picked)]
    assert tuple(tiers.count(tier) for tier in range(3)) == expected


@pytest.mark.each_database
def test_replaced_recovered_and_letter_voters_are_picked_before_the_rest(
    opened: VotingScenario, sees
) -> None:
    opened.cast_many([opened.codes] * 20)
    opened.cast("resident04", *opened.codes)  # changing one's mind is no replacement
    entries = {number: papers.entry_of(opened, f"resident{number:02d}").id for number in (1, 2, 21)}
    letters = {entries[1]: base32.generate_code(18), entries[21]: base32.generate_code(18)}
    worker = opened.actor("worker1")
    with begin_write() as now:
        code_actions.issue(worker, opened.round, letters, now)
        recovered = opened.actor("resident02").id
        audit_trail.write_audit_entry(
            worker,
            "people.admit",
            None,
            now,
            on_behalf_of=recovered,
            way="recovered",
            place=opened.round.place_id,
        )
    visits = Visits(opened.app, opened.clock)
    for code in letters.values():
        visits.sends("", "/vote", code=code)
        visits.presses("", visits.presses("", "/vote/ballot", "/ballot", choices=opened.codes[0]), "/cast")
    round_ = opened.close()
    assert provenance.list_replaced_voters(round_) == {entries[1], entries[2]}
    assert provenance.list_printed_voters(round_) == {entries[1], entries[21]}
    assert provenance.list_added_voters(round_) == set()
    assert all(worker.id in provenance.list_admitters(round_, [entry]) for entry in entries.values())
    picked = {row.entry_id for row in find_check(round_).rows}
    assert len(picked) == 10
    assert picked > set(entries.values())
    assert list(integrity.samples()) == []
    assert sees("affairs", f"{ROUND}/check").count("可能被重投过") == 2


def test_result_waits_for_the_check_and_its_motion_states_the_totals(closed: VotingScenario) -> None:
    assert list_motions(closed) == []
    with pytest.raises(Refused, match="vote_check_awaited"), begin_write() as now:
        hooks.result_decided(closed.round.id, "carry", closed.actor("moderator"), now)
    assert [has_task(closed, login) for login in ("affairs", "district")] == [True, False]
    assert count_notifications("affairs", "核实是否本人投票") == 1
    with pytest.raises(Refused, match="vote_check_not_yours_yet"):
        check_vote(closed, "district", "yes", "yes", "yes")
    with pytest.raises(Refused, match="unknown_mark_answer"):
        check_vote(closed, "affairs", "yes", "yes")
    check_vote(closed, "affairs", "yes", "yes", "unreached")
    assert not has_task(closed, "affairs")
    assert "2张确认属实，0张被否认或查无此人，1张未能核实" in list_motions(closed)[0]
    with pytest.raises(Refused, match="sample_reported"):
        check_vote(closed, "affairs", "no", "no", "no")
    closed.adopt()
    assert facts("round.adopted")["vote_check"] == facts("notice.D3")["vote_check"] == "checked"
    assert db.session.scalars(select(Finding)).all() == []


def test_only_an_online_denial_outlasts_a_visit_that_found_nobody_at_home(closed: VotingScenario) -> None:
    answer_online(closed, resident01="yes", resident02="yes", resident03="no")
    check_vote(closed, "affairs", "unreached", "unreached", "unreached")
    assert find_check(closed.round).totals == {"asked": 3, "confirmed": 0, "denied": 1, "unreached": 2}


def test_overdue_vote_is_adopted_as_not_checked_with_its_online_denials(closed: VotingScenario) -> None:
    answer_online(closed, resident01="no")
    due_at = find_check(closed.round).due_at
    closed.to(due_at - timedelta(minutes=1))
    assert list_motions(closed) == []
    closed.to(due_at)
    assert "未经核查；抽中的3张选票中，有1张被本人在网上否认" in list_motions(closed)[0]
    closed.adopt()
    assert facts("round.adopted")["vote_check"] == facts("notice.D3")["vote_check"] == "unchecked"
    assert "未经第二人核查" in Visits(closed.app, closed.clock).sees("", ROUND)


def test_reviewer_is_called_when_overdue_and_their_denial_raises_a_finding(closed: VotingScenario) -> None:
    closed.to(find_check(closed.round).due_at)
    assert has_task(closed, "district")
    assert count_notifications("district", "投票核查已逾期") == 1
    check_vote(closed, "district", "yes", "nobody", "no")
    published = facts("round.marks_sampled")
    assert (published["vote_checker"], published["denied"], published["no_such_adult"]) == ("district", 2, 1)
    finding = db.session.scalars(select(Finding)).one()
    assert finding.text.startswith("区专员核查了")
    assert get_reviewer_role(finding, closed.clock.now()) == "affairs"
    assert count_notifications("council01", "2张被否认或查无此人") == 1


def test_supervisor_who_admitted_a_picked_voter_leaves_the_check_to_the_reviewer(
    closed: VotingScenario, client, sign_in
) -> None:
    with begin_write() as now:
        voter = closed.actor("resident02").id
        audit_trail.write_audit_entry(
            closed.actor("affairs"),
            "people.admit",
            None,
            now,
            on_behalf_of=voter,
            place=closed.round.place_id,
        )
    with pytest.raises(Refused, match="admitted_the_voters"):
        check_vote(closed, "affairs", "yes", "yes", "yes")
    sign_in("affairs")
    assert client.get(f"{ROUND}/check").refusal == "admitted_the_voters"
    assert [has_task(closed, login) for login in ("affairs", "district")] == [False, True]
    check_vote(closed, "district", "yes", "yes", "yes")


def test_only_the_checker_sees_who_was_picked_and_only_until_it_is_done(
    closed: VotingScenario, client, sign_in, sees
) -> None:
    flat = papers.entry_of(closed, "resident02").household
    assert flat not in sees("worker1", ROUND) + sees("worker1", f"{ROUND}/samples")
    for login in ("worker1", "moderator", "officer", "district", "admin", "auditor"):
        sign_in(login)
        assert client.get(f"{ROUND}/check").status_code == 403
    assert client.get(f"{ROUND}/samples/0").status_code == 404
    page = sees("affairs", f"{ROUND}/check")
    assert flat in page
    assert "长者饭堂" not in page
    assert client.post(f"{ROUND}/check", data={"voter1": "yes"}).status_code == 422
    check_vote(closed, "affairs", "yes", "yes", "yes")
    assert client.get(f"{ROUND}/check").status_code == 303


@pytest.mark.each_database
def test_later_doubts_stand_beside_a_clean_check_until_approval(opened: VotingScenario, sees) -> None:
    opened.cast("resident01", *opened.codes)
    voter = papers.entry_of(opened, "resident02")
    with begin_write() as now:
        code_actions.issue(opened.actor("worker1"), opened.round, {voter.id: base32.generate_code(18)}, now)
        told = select(Notification.id).where(Notification.facts.contains('"dispute":"ballot"'))
        dispute = OwnDispute(letter_id=db.session.scalars(told).one(), kind="ballot", outcome="upheld")
        dispute.person_id = voter.person_id
        dispute.place_id = voter.place_id
        dispute.is_unreached = False
        dispute.at = now
        dispute.due_at = now
        db.session.add(dispute)
    opened.close()
    assert "正在等待第二人核查" in sees("moderator", "/c/FT-LH/sessions/new")
    check_vote(opened, "affairs", "yes")
    name = opened.actor("affairs").name
    assert count_notifications("district", f"核查人：{name}") == 1
    draw_sample(opened, 1)
    with begin_write() as now:
        actions.record(opened.actor("auditor"), opened.round, 1, 1, "no", now)
        actions.report(opened.actor("auditor"), opened.round, 1, now)
    expected = (name, "1张确认属实", "已查实1件", "审计员抽查发现1张")
    assert all(words in list_motions(opened)[0] for words in expected)
    opened.adopt()
    opened.wait_for("D3", [opened.round])
    for path in (f"{ROUND}/result", f"/proposals/{opened.codes[0]}/decision", "/bulk/FT-LH-2026/approval"):
        page = sees("officer", path)
        assert [words for words in (*expected, "名册变动") if words not in page] == [], path


def test_repeated_vote_is_checked_afresh(closed: VotingScenario) -> None:
    voids.void(closed, "false_ballots")
    assert not has_task(closed, "affairs")
    closed.pass_days(7)
    closed.to(max(closed.clock.now(), closed.round.opens_at))
    closed.cast("resident05", *closed.codes)
    assert closed.close().number == 2
    assert [row.entry_id for row in find_check(closed.round).rows] == [
        papers.entry_of(closed, "resident05").id
    ]
    assert has_task(closed, "affairs")


@pytest.mark.each_database
def test_database_allows_one_draw_and_no_change_to_an_observation(closed: VotingScenario) -> None:
    check = find_check(closed.round)
    with begin_write() as now:
        actions.record_answer(closed.actor("affairs"), closed.round, check.sample, check.rows[0], "no", now)
    columns = "INSERT INTO mark_sample (round_id, number, population, size, at) SELECT round_id,"
    for guard, statement in (
        ("(?i)unique", f"{columns} 0, 3, 3, at FROM mark_sample"),
        ("ck_mark_sample_lot", f"{columns} 1, 3, 3, at FROM mark_sample"),
        ("mark_sample_fixed", "UPDATE mark_sample SET number = 1"),
        ("mark_asked_fixed", "UPDATE mark_asked SET answer = 'yes' WHERE rank = 1"),
    ):
        with pytest.raises(DBAPIError, match=guard), db.engine.begin() as plain:
            plain.execute(text(statement))


def test_without_the_rule_nothing_waits_and_the_auditor_is_prompted(voting: VotingScenario) -> None:
    voting.cast_many([[voting.codes[0]]] * 20)
    assert not has_task(voting, "auditor", "sample.draw")
    assert find_check(voting.close()) is None
    assert has_task(voting, "auditor", "sample.draw")
    assert not has_task(voting, "affairs")
    voting.adopt()
    assert "vote_check" not in facts("round.adopted")
