"""After the count the server draws voters by the margin, and the result waits until members have asked them."""

from __future__ import annotations

from random import Random

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError
from voting.samples.test_voter_sample import draw_sample, facts

from builders.visitors import Visits
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Account
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.oversight.models import Finding
from micro_projects.voting import hooks
from micro_projects.voting.codes import actions as code_actions
from micro_projects.voting.rounds import provenance
from micro_projects.voting.rounds.actions import deny_voting
from micro_projects.voting.samples import actions, check_actions, check_queries
from micro_projects.voting.samples.check_queries import find_check
from micro_projects.voting.samples.models import MarkAsked, MarkSample
from micro_projects.voting.samples.rules import Checkers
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
    story.pass_days(1)  # members appointed as the first batch opens would be on probation
    story.open_cycle(min_turnout=0, min_score_floor=11)
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000})
    story.to(story.freeze().opens_at)
    return story


@pytest.fixture
@cached_state
def closed(opened: VotingScenario) -> VotingScenario:
    """Ten of twenty ballots would take the winner below its threshold, so four voters are asked."""
    opened.cast_many([opened.codes[:1]] * 20)
    opened.close()
    return opened


def find_takers(story):
    return check_queries.find_takers(story.round, find_check(story.round), story.clock.now())


def record(story, person_id, answers):
    with begin_write() as now:
        check_actions.record_answers(people_queries.actor(person_id, now), story.round, answers, now)


def ask(story, *answers):
    """Give these answers to the first open calls, and let the scheduler run."""
    for answer in answers:
        call, people = next(each for each in find_takers(story).items() if not each[0].answer)
        record(story, min(people), {call.rank: answer})
    story.to(story.clock.now())


def finish_calls(story):
    while any(not call.answer for call in find_takers(story)):
        ask(story, "yes")


def review(story, answer):
    record(
        story, story.actor("district").id, dict.fromkeys((call.rank for call in find_takers(story)), answer)
    )
    story.to(story.clock.now())


def list_motions(story):
    return [due.text.chinese() for due in hooks.results_due(story.round.place_id, story.clock.now())]


def has_task(story, login, step="sample.check"):
    return any(not line["waits"] for line in find_task_lines(story.actor(login), story.clock.now(), step))


def get_login(person_id):
    return db.session.get(Account, person_id).login


def admit(story, admitter, voter_id, **details):
    with begin_write() as now:
        audit_trail.write_audit_entry(
            admitter, "people.admit", None, now, on_behalf_of=voter_id, place=story.round.place_id, **details
        )


def assert_not_adoptable(story, refusal):
    assert list_motions(story) == []
    with pytest.raises(Refused, match=refusal), begin_write() as now:
        hooks.result_decided(story.round.id, "carry", story.actor("moderator"), now)


@pytest.mark.each_database
def test_result_waits_however_long_for_the_calls_and_its_motion_states_them(closed):
    check = find_check(closed.round)
    assert (check.population, check.margin, len(find_takers(closed))) == (20, 10, 4)
    callers = set().union(*find_takers(closed).values())
    assert len(callers) == 4
    assert all(has_task(closed, get_login(caller)) for caller in callers)
    assert count_notifications(get_login(min(callers)), "需要您核实") == 1
    assert not has_task(closed, "district")
    closed.pass_days(10)
    assert_not_adoptable(closed, "vote_check_awaited")
    ask(closed, "yes", "yes", "yes", "yes")
    assert "随机核查4张选票：4张确认属实" in list_motions(closed)[0]
    assert facts("round.checked")["safe_winners"] == closed.codes[:1]
    closed.adopt()
    assert facts("round.adopted")["vote_check"] == facts("notice.D3")["vote_check"] == "proven"


def test_unreached_voter_lengthens_the_list_and_is_published(closed):
    ask(closed, "unreached", "yes", "yes", "yes")
    assert_not_adoptable(closed, "vote_check_awaited")
    finish_calls(closed)
    published = facts("round.checked")
    assert (published["asked"], published["unreached"], published["vote_check"]) == (8, 1, "proven")


def test_narrow_result_gets_twenty_calls_and_stands_without_doubt(opened):
    opened.cast_many([opened.codes] * 11 + [opened.codes[:1]] * 29)
    opened.close()
    opened.check()
    published = facts("round.checked")
    assert (published["ballot_margin"], published["asked"], published["most_false"]) == (1, 20, 4)
    assert (published["vote_check"], published["safe_winners"]) == ("unproven", opened.codes)
    assert f"《夜间照明》（{opened.codes[1]}）维持入选。抽查不能发现所有问题" in list_motions(opened)[0]


def test_nobody_is_asked_if_office_holders_alone_carry_the_result(opened):
    for number in range(1, 15):
        opened.cast(f"council{number:02d}", opened.codes[0])
    opened.cast("resident01", opened.codes[0])
    opened.close()
    published = facts("round.checked")
    assert (published["population"], published["exempt_ballots"], published["asked"]) == (1, 14, 0)
    assert "因此没有抽查" in list_motions(opened)[0]
    assert "全部15张选票中，有14张网上选票来自任职人员" in list_motions(opened)[0]


def test_office_holders_letter_is_checkable_but_not_by_whoever_printed_it(opened):
    voter = papers.entry_of(opened, "council01").id
    code = base32.generate_code(18)
    worker = opened.actor("worker1")
    with begin_write() as now:
        code_actions.issue(worker, opened.round, {voter: code}, now)
    visits = Visits(opened.app, opened.clock)
    visits.sends("", "/vote", code=code)
    visits.presses("", visits.presses("", "/vote/ballot", "/ballot", choices=opened.codes[0]), "/cast")
    assert provenance.list_checkable_voters(opened.round) == [voter]
    assert provenance.map_involved(opened.round, [voter])[voter] >= {worker.id, opened.actor("council01").id}


@pytest.mark.each_database
def test_confirmed_account_is_left_out_of_later_checks_until_it_is_recovered(closed):
    closed.check()
    confirmed = {call.entry_id for call in check_queries.list_calls(find_check(closed.round))}
    voids.void(closed)
    closed.pass_days(7)
    closed.to(max(closed.clock.now(), closed.round.opens_at))
    closed.cast_many([closed.codes[:1]] * 20)
    recovered = provenance.map_entries(closed.round, confirmed)[min(confirmed)][0]
    admit(closed, closed.actor("worker1"), recovered.person_id, way="recovered")
    check = find_check(closed.close())
    assert (check.exempt, check.outcome) == (3, None)
    assert confirmed & {call.entry_id for call in check.drawn} == {recovered.id}


def test_others_step_in_after_five_working_days_unless_they_admitted_the_voter(closed):
    call, people = next(iter(find_takers(closed).items()))
    helper, admitter = [
        actor
        for actor in map(closed.actor, ("council01", "council02", "council03"))
        if actor.id not in people
    ][:2]
    admit(closed, admitter, provenance.map_entries(closed.round, [call.entry_id])[call.entry_id][0].person_id)
    with pytest.raises(Refused, match="not_your_call"):
        record(closed, helper.id, {1: "yes"})
    closed.to(check_queries.compute_due_time(find_check(closed.round), call))
    assert count_notifications("district", "需要您核实") == 1
    with pytest.raises(Refused, match="not_your_call"):
        record(closed, admitter.id, {1: "yes"})
    record(closed, helper.id, {1: "yes"})
    with pytest.raises(Refused, match="not_your_call"):
        record(closed, min(people), {1: "no"})


@pytest.mark.parametrize(("verdict", "upheld"), [("cleared", 0), ("upheld", 1)])
def test_one_denial_waits_for_the_reviewer_and_forces_nothing(closed, sees, verdict, upheld):
    ask(closed, "no")
    finish_calls(closed)
    assert_not_adoptable(closed, "vote_check_awaited")
    assert has_task(closed, "district", "sample.review")
    page = sees("district", f"{ROUND}/check")
    assert [words in page for words in ("复核未获确认的选票", "首次询问", "本户")] == [True, False, False]
    review(closed, verdict)
    assert f"1张被否认或查无此人（经复核成立{upheld}张）" in list_motions(closed)[0]
    assert [finding.offices for finding in db.session.scalars(select(Finding))] == [["worker"]] * upheld


def drop_rule(story):
    """Make the drawn check one of release 2.0.0, as the migration leaves it."""
    with begin_write():
        db.session.execute(text("DROP TRIGGER vote_check_fixed"))
        db.session.execute(text("UPDATE vote_check SET rule = NULL"))
    db.session.expire_all()


def test_check_of_release_2_0_proves_its_winners_by_the_old_rule(opened):
    opened.cast_many([opened.codes] * 11 + [opened.codes[:1]] * 29)
    opened.close()
    drop_rule(opened)
    opened.check()
    assert "check_rule" not in facts("round.checked")
    assert f"即使如此，《长者饭堂》（{opened.codes[0]}）仍然入选。" in list_motions(opened)[0]
    assert facts("round.checked")["safe_winners"] == opened.codes[:1]
    opened.adopt()
    assert facts("round.adopted")["winners"] == 2


def test_denials_in_a_check_of_release_2_0_leave_only_a_repeat(closed):
    drop_rule(closed)
    ask(closed, *["no", "nobody"] * 5)
    finish_calls(closed)
    review(closed, "upheld")
    assert_not_adoptable(closed, "vote_must_be_repeated")
    (motion,) = hooks.voids_due(closed.round.place_id, closed.clock.now())
    assert "虚假的选票" in motion.text.chinese()
    page = Visits(closed.app, closed.clock).sees("", f"{ROUND}/result")
    assert "只能作废后重新投票" in page
    assert "结果由议事会确认后公示" not in page


def test_member_sees_only_their_own_open_calls_and_voters_cannot_answer_online(closed, client, sign_in, sees):
    call, people = next(iter(find_takers(closed).items()))
    entry = provenance.map_entries(closed.round, [call.entry_id])[call.entry_id][0]
    name = people_queries.secrets([entry.person_id], "name")[entry.person_id]
    sign_in(get_login(entry.person_id))
    assert client.post(f"{ROUND}/asked", data={"answer": "yes"}).refusal == "not_asked"
    sign_in("worker1")
    assert client.get(f"{ROUND}/check").status_code == 403
    assert name not in sees("district", f"{ROUND}/check")
    assert "正在核查" in sees("moderator", "/c/FT-LH/sessions/new")
    assert name in sees(get_login(min(people)), f"{ROUND}/check")
    assert client.post(f"{ROUND}/check", data={}).refusal == "no_check_answers"
    assert client.post(f"{ROUND}/check", data={"voter1": "upheld"}).status_code == 422
    assert client.post(f"{ROUND}/check", data={"voter1": "yes", "voter2": "yes"}).refusal == "not_your_call"
    assert client.post(f"{ROUND}/check", data={"voter1": "yes"}).status_code == 303
    assert name not in client.get(f"{ROUND}/check").text


def test_later_doubts_stand_beside_a_clean_check_until_approval(closed, sees):
    closed.check()
    draw_sample(closed, 1)
    with begin_write() as now:
        actions.record(closed.actor("auditor"), closed.round, 1, 1, "no", now)
        actions.report(closed.actor("auditor"), closed.round, 1, now)
    expected = ("4张确认属实", "其他抽查发现1张")
    assert all(words in list_motions(closed)[0] for words in expected)
    closed.adopt()
    closed.wait_for("D3", [closed.round])
    for path in (f"{ROUND}/result", f"/proposals/{closed.codes[0]}/decision", "/bulk/FT-LH-2026/approval"):
        page = sees("officer", path)
        assert [words for words in (*expected, "名册变动") if words not in page] == [], path


@pytest.mark.each_database
def test_database_keeps_the_draw_and_each_answer(closed):
    ask(closed, "no")
    for guard, statement in (
        ("vote_check_fixed", "UPDATE vote_check SET margin = 20"),
        ("vote_call_fixed", "UPDATE vote_call SET answer = 'yes' WHERE rank = 1"),
        ("vote_call_fixed", "UPDATE vote_call SET answer = NULL WHERE rank = 1"),
        ("vote_call_fixed", "UPDATE vote_call SET rank = 99 WHERE rank = 2"),
        ("vote_call_no_delete", "DELETE FROM vote_call"),
    ):
        with pytest.raises(DBAPIError, match=guard), db.engine.begin() as plain:
            plain.execute(text(statement))


def test_council_of_six_always_has_somebody_uninvolved_once_it_is_overdue():
    duties = ("moderator", "worker", "officer", "district", "affairs", "auditor")
    roles = {person: {"council_member", duty} for person, duty in enumerate(duties)}
    random = Random(6)
    for _ in range(500):
        present, doubted, involved = (set(random.sample(range(6), random.randint(0, 6))) for _ in range(3))
        checkers = Checkers(roles, present, doubted)
        (caller,) = checkers.share_calls([involved], random)
        assert caller not in involved | doubted
        for find in (checkers.find_callers, checkers.find_reviewers):
            assert find(caller, involved, False) <= present - involved - doubted
            assert find(caller, involved, True) <= present - involved
            assert bool(find(caller, involved, True)) == bool(present - involved)


def test_each_i_have_not_voted_is_examined_and_is_no_doubt_until_upheld(opened):
    opened.cast_many([opened.codes[:1]] * 20)
    with begin_write() as now:
        for number in range(1, 12):
            deny_voting(opened.actor(f"resident{number:02d}"), opened.round, now)
    assert find_check(opened.close()).margin == 10
    assert sum(call.came_forward for call in find_takers(opened)) == 11
    opened.check()
    assert (facts("round.checked")["doubt"], facts("round.checked")["vote_check"]) == (0, "proven")
    assert "人声明没有投过票，经核实成立0人" in list_motions(opened)[0]


def test_vote_with_a_check_of_release_1_5_is_checked_afresh_and_keeps_its_denials(opened):
    opened.cast_many([opened.codes[:1]] * 20)
    voter = papers.entry_of(opened, "resident01")
    with begin_write() as now:
        sample = MarkSample(round_id=opened.round.id, number=0, population=20, size=1, at=now)
        db.session.add(sample)
        db.session.flush()
        asked = MarkAsked(sample_id=sample.id, rank=1, entry_id=voter.id)
        db.session.add(asked)
        db.session.flush()
        actions.record_answer(
            opened.actor("resident01"), opened.round, sample, asked, "no", now, is_online=True
        )
    opened.close()
    assert_not_adoptable(opened, "vote_check_awaited")
    opened.check()
    assert "其他抽查发现1张" in list_motions(opened)[0]
