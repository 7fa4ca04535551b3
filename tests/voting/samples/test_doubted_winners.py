"""Each winner is judged by its own margin: the safe ones go on, and the rest is decided again."""

from __future__ import annotations

import io
import re
from datetime import timedelta
from zipfile import ZipFile

import pytest
from sqlalchemy import select, text, update
from voting.samples.test_vote_check import ROUND, find_takers, get_login, has_task, list_motions, record
from voting.samples.test_voter_sample import facts

from builders.resolving import read_open_data_table
from builders.visitors import Visits
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.data_retention.actions import forget_person
from micro_projects.community.people.models import Account, RollEntry
from micro_projects.community.people.roll.resident_actions import Details, correct_resident
from micro_projects.community.people.sign_in.resident_actions import open_without_password
from micro_projects.deliberation.moderation import review_actions
from micro_projects.deliberation.moderation.rules import PostKey
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.ops.stuck_records import check_stuck_records
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.voting import hooks
from micro_projects.voting.integrity import check_doubts
from micro_projects.voting.results.pages import build_result_page
from micro_projects.voting.rounds import frozen_flats, queries
from micro_projects.voting.rounds.actions import deny_voting
from micro_projects.voting.samples.check_actions import prepare_report, report_check
from micro_projects.voting.samples.check_queries import load_checkers
from micro_projects.voting.samples.disowned import map_follow_ups
from micro_projects.web.transactions import begin_write
from support import papers, voids
from support.integrity_checks import findings
from support.lookups import find_result_notice
from support.notifications import count_notifications
from support.state_cache import cached_state
from support.voting import VotingScenario

BENCHES, FILM, LIGHTS = (f"FT-LH-2026-00{number}" for number in (1, 2, 3))
SHORT_CUTS = re.compile(
    r"performed (carry|advance)|screen_in|supporters, but|version 1 does not|similar-proposal"
)


@pytest.fixture
@cached_state
def opened(story: VotingScenario) -> VotingScenario:
    story.pass_days(1)  # members appointed as the first batch opens would be on probation
    story.open_cycle(min_turnout=100)
    story.advance({"添置长椅": 60_000, "露天电影": 45_000, "夜间照明": 30_000})
    story.to(story.freeze().opens_at)
    return story


@pytest.fixture
@cached_state
def doubted(opened: VotingScenario) -> VotingScenario:
    """One stolen ballot brings the film to the minimum of five. So few vote that everybody is asked."""
    opened.cast_many([[FILM]] * 5 + [[BENCHES]] * 12 + [[LIGHTS]] * 2)
    opened.close()
    answer_calls(opened, deniers=["resident05"])
    return opened


@pytest.fixture
@cached_state
def adopted(doubted: VotingScenario) -> VotingScenario:
    doubted.adopt()
    return doubted


def answer_calls(story, deniers):
    """Finish the check. The reviewer hears the same as the callers."""
    answers = {papers.entry_of(story, login).id: ("no", "upheld") for login in deniers}
    make_calls(story, answers)
    story.to(story.clock.now())


def make_calls(story, answers):
    while takers := find_takers(story):
        person_id = min(set().union(*takers.values()))
        own = [call for call, people in takers.items() if person_id in people]
        record(
            story,
            person_id,
            {call.rank: answers.get(call.entry_id, ("yes", "cleared"))[bool(call.answer)] for call in own},
        )


def list_states():
    return [proposal_queries.by_code(code).state for code in (BENCHES, FILM, LIGHTS)]


def list_problems():
    """Return what `doctor` finds, except the short cuts by which the scenario reaches its ballot."""
    return [finding for finding in findings() if not SHORT_CUTS.search(finding)]


def list_bundle_faults(tmp_path):
    (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make("FT-LH/2026")))
    return verify(str(tmp_path / "bundle.zip"), to=io.StringIO()).faults


def list_residents(first, last):
    return [f"resident{number:02d}" for number in range(first, last + 1)]


@pytest.mark.each_database
def test_winner_by_one_false_ballot_is_not_funded_and_nobody_moves_up(adopted):
    assert list_states() == ["selected", "on_ballot", "on_ballot"]
    assert facts("round.checked")["winner_margins"] == [
        {"code": BENCHES, "unseated_by": 8},
        {"code": FILM, "unseated_by": 1},
    ]
    assert (facts("round.adopted")["spent"], facts("round.adopted")["voted_again"]) == (
        60_000_00,
        [FILM, LIGHTS],
    )
    assert list_problems() == []


def test_two_losers_who_deny_voting_cannot_void_a_vote_of_25_to_3(opened, tmp_path):
    opened.cast_many([[BENCHES]] * 25 + [[FILM]] * 3)
    liars = list_residents(26, 27)
    with begin_write() as now:
        for login in liars:
            deny_voting(opened.actor(login), opened.round, now)
    opened.close()
    answer_calls(opened, deniers=liars)
    assert hooks.voids_due(opened.round.place_id, opened.clock.now()) == []
    published = facts("round.checked")
    assert published["denials_upheld"] + published["others_upheld"] == 2
    assert f"《添置长椅》（{BENCHES}）要去掉21张选票才可能落选，维持入选。" in list_motions(opened)[0]
    opened.adopt()
    assert list_states() == ["selected", "not_funded", "not_funded"]
    assert not list_bundle_faults(tmp_path)


def test_false_ballots_that_only_made_the_turnout_put_every_winner_in_doubt(story):
    story.pass_days(1)
    story.open_cycle()
    story.advance({"添置长椅": 60_000})
    story.to(story.freeze().opens_at)
    story.cast_many([[BENCHES]] * 15)  # 5 % of 300
    story.close()
    answer_calls(story, deniers=["resident05"])
    story.adopt()
    assert proposal_queries.by_code(BENCHES).state == "on_ballot"
    objection = voids.object_to(story, find_result_notice(story.round.id))
    voids.acknowledge_at_deadline(story, objection)
    story.to(find_result_notice(story.round.id).gate_unconfirmed_at)
    assert story.round.number == 1
    voids.uphold(story, objection, "substance")
    story.to(story.clock.now())
    assert (story.round.number, story.codes) == (2, [BENCHES])


def test_rest_is_voted_on_once_more_and_then_decided_by_the_council(adopted, tmp_path):
    story = adopted
    budget = story.round.budget
    story.wait_for("D3", [story.round])
    assert story.round.number == 1  # the safe winner still holds the budget
    voids.approve(story, BENCHES)
    assert (story.codes, story.round.budget) == ([FILM, LIGHTS], budget - Money.yuan(60_000))
    story.to(story.round.opens_at)
    story.cast_many([[FILM]] * 5 + [[LIGHTS]] * 2, first=30)
    story.close()
    answer_calls(story, deniers=["resident30"])
    assert "改由议事会记名逐项表决" in list_motions(story)[0]
    story.wait_for("D3", [story.adopt()])
    notice = find_result_notice(queries.round_or_404("FT-LH-2026-R2").id)
    visits = Visits(story.app, story.clock)
    assert "改由议事会记名逐项表决" in visits.sees("", f"/notices/{notice.code}")
    explained = [
        "本轮就剩余资金重新表决" in visits.sees("", path) for path in (ROUND, "/rounds/FT-LH-2026-R2")
    ]
    assert explained == [False, True]
    assert "其余项目改由议事会记名表决" in visits.sees("", "/rounds/FT-LH-2026-R2/result")
    assert (story.round.number, story.round.resolve_by) == (3, "council")
    assert list_problems() == []
    with begin_write() as now:
        for due, choice in zip(
            hooks.proposals_due(story.round.place_id, now), ("lose", "carry"), strict=True
        ):
            hooks.proposal_decided(due.subject.id, choice, story.actor("moderator"), now)
    story.to(story.clock.now())
    story.wait_for("D3", [story.round])
    voids.approve(story, LIGHTS)
    assert list_states() == ["approved", "not_funded", "approved"]
    assert list_problems() == []
    assert not list_bundle_faults(tmp_path)


def test_upheld_objection_to_the_procedure_returns_the_safe_winner_too(adopted):
    voids.uphold(adopted, voids.object_to(adopted, find_result_notice(adopted.round.id)))
    adopted.to(adopted.clock.now())
    assert (adopted.round.number, adopted.codes) == (2, [BENCHES, FILM, LIGHTS])


def test_pages_api_and_open_data_call_only_the_safe_winner_funded(adopted, client):
    visits = Visits(adopted.app, adopted.clock)
    result = visits.sees("", f"{ROUND}/result")
    assert "19 人投票，1 个项目入选" in result
    assert f"《露天电影》（{FILM}）去掉1张选票就可能落选，不予确认。" in result
    assert "重新交由居民投票" in visits.sees("", f"/proposals/{FILM}")
    assert "待重新表决" in visits.sees("", f"/notices/{find_result_notice(adopted.round.id).code}")
    assert count_notifications("resident01", "将重新交由居民投票") == 2
    projects = client.get(f"/api/v1{ROUND}/result").json["projects"]
    assert [(row["funded"], row["in_doubt"]) for row in projects] == [
        (True, False),
        (False, True),
        (False, False),
    ]
    assert [row["funded"] for row in client.get(f"{ROUND}/result.json").json["projects"]] == [
        True,
        False,
        False,
    ]
    assert [row["funded"] for row in read_open_data_table("results.csv")] == ["true", "false", "false"]
    assert [row["winners"] for row in read_open_data_table("rounds.csv")] == ["1"]


def test_pages_agree_before_adoption_that_the_rest_is_decided_again(story):
    story.pass_days(1)
    story.open_cycle(
        min_turnout=100, pool=130_000_00, caps=dict.fromkeys(("service", "goods", "works"), 90_000_00)
    )
    story.advance({"添置长椅": 60_000, "露天电影": 45_000, "夜间照明": 30_000})
    story.to(story.freeze().opens_at)
    story.cast_many([[FILM]] * 6 + [[BENCHES]] * 12 + [[LIGHTS]] * 5)
    story.close()
    visits = Visits(story.app, story.clock)
    assert "资金到此不足" in visits.sees("", f"{ROUND}/result")
    answer_calls(story, deniers=["resident04", "resident05"])
    result = visits.sees("", f"{ROUND}/result")
    assert "待重新表决" in result
    assert "资金到此不足" not in result
    for code in (FILM, LIGHTS):
        page = visits.sees("", f"/proposals/{code}")
        assert "待重新表决" in page
        assert "已终止" not in page
    with story.app.test_request_context():
        rows = build_result_page(story.round).rows
    assert ["重新表决" in row.why for row in rows] == [False, True, True]


def test_disowned_accounts_end_and_their_reviewer_follows_up_before_the_new_vote(opened, sees):
    story = opened
    story.cast_many([[FILM]] * 5 + [[BENCHES]] * 12)
    story.close()
    denier, unknown, honest = (papers.entry_of(story, login) for login in list_residents(4, 6))
    accounts = [db.session.get(Account, entry.person_id) for entry in (denier, unknown, honest)]
    epochs = [account.epoch for account in accounts]
    make_calls(story, {denier.id: ("no", "upheld"), unknown.id: ("nobody", "upheld")})
    assert [account.epoch - epoch for account, epoch in zip(accounts, epochs, strict=True)] == [1, 1, 0]
    assert [bool(account.password_hash) for account in accounts] == [False, False, True]
    story.to(story.clock.now())
    story.adopt()
    assert has_task(story, "district", "sample.follow_up")
    assert count_notifications("district", "在新一轮投票前跟进") == 1
    name = people_queries.secret(denier.person_id, "name")
    assert name in sees("district", f"{ROUND}/check")
    assert name not in sees("auditor", f"{ROUND}/check")
    with begin_write() as now:
        open_without_password(denier.person_id, now)
    assert list(map_follow_ups(story.round).values()) == [[unknown]]
    roll_size = story.round.roll_size
    story.wait_for("D3", [story.round])
    voids.approve(story, BENCHES)
    assert (story.round.number, story.round.roll_size) == (2, roll_size)
    assert not has_task(story, "district", "sample.follow_up")


def test_hidden_title_leaves_the_check(doubted, sees):
    with begin_write() as now:
        post = PostKey("proposal", proposal_queries.by_code(FILM).id)
        review_actions.hide_at_once(doubted.actor("moderator"), post, "insult", "点名辱骂邻居。", now=now)
    doubted.to(doubted.clock.now())
    with ZipFile(io.BytesIO(b"".join(bundle.make("FT-LH/2026")))) as archive:
        published = b"".join(map(archive.read, archive.namelist())).decode(errors="ignore")
    for shown in (sees("district", ROUND), sees("district", "/letters"), published):
        assert "《添置长椅》" in shown
        assert "露天电影" not in shown


def test_verifier_finds_a_margin_that_the_ballots_do_not_give(opened, tmp_path):
    opened.cast_many([[FILM]] * 5 + [[BENCHES]] * 15)  # enough for the ballots to be published
    with begin_write() as now:
        deny_voting(opened.actor("resident05"), opened.round, now)
    opened.close()
    deniers = {papers.entry_of(opened, "resident05").id: ("no", "upheld")}
    make_calls(opened, deniers)
    forged = prepare_report(opened.round)._replace(
        outcome="unproven", safe_winners=[BENCHES, FILM], margins={BENCHES: 11, FILM: 2}
    )
    with begin_write() as now:
        report_check(CLOCK_ACTOR, opened.round, now, forged)
    opened.adopt()
    assert [fault.code for _check, fault in list_bundle_faults(tmp_path)] == ["tally_other"]


def test_doctor_finds_a_doubt_that_the_answers_do_not_give(adopted):
    db.session.execute(text("DROP TRIGGER vote_check_fixed"))
    db.session.execute(text("UPDATE vote_check SET doubt = 0"))
    assert [finding.what for finding in check_doubts()] == [
        "round FT-LH-2026-R1: its vote check does not follow from the answers"
    ]


def test_reviewer_tries_the_unreached_only_if_most_are_and_can_clear_them(opened):
    opened.cast_many([[FILM]] * 5 + [[BENCHES]] * 6)
    opened.close()
    for number, (call, people) in enumerate(find_takers(opened).items()):
        record(opened, min(people), {call.rank: "unreached" if number < 6 else "yes"})
    takers = find_takers(opened)
    assert list(takers.values()) == [{opened.actor("district").id}] * 6
    record(opened, opened.actor("district").id, {next(iter(takers)).rank: "cleared"})
    assert find_takers(opened) == {}
    opened.to(opened.clock.now())
    published = facts("round.checked")
    assert (published["unreached"], published["confirmed_later"], published["doubt"]) == (5, 1, 0)


def move_in_with_author(story, person_ids):
    entries = update(RollEntry).where(RollEntry.person_id.in_({story.actor("resident01").id, *person_ids}))
    with begin_write():
        db.session.execute(entries.values(household="9-909"))


def test_authors_and_their_households_neither_call_nor_review(opened):
    opened.cast_many([[FILM]] * 5)
    housemates = {opened.actor(f"council{number:02d}").id for number in range(1, 14)}
    move_in_with_author(opened, housemates)
    with begin_write() as now:
        people_actions.add_role_holding(
            opened.actor("admin"),
            opened.round.place_id,
            opened.actor("resident01").id,
            "affairs",
            from_on=now.date(),
            until_on=now.date() + timedelta(days=30),
            now=now,
        )
    opened.close()
    call, people = next(iter(find_takers(opened).items()))
    record(opened, min(people), {call.rank: "no"})
    barred = {opened.actor("resident01").id, *housemates}
    for at in (opened.clock.now(), opened.clock.now() + timedelta(days=10)):
        opened.to(at)
        assert all(people and not people & barred for people in find_takers(opened).values())


def move(story, person_id, flat):
    with begin_write() as now:
        entry = people_queries.entry_of(person_id)
        place = queries.place_of(story.round)
        correct_resident(story.actor("worker1"), place, entry, Details(household=flat), now)


@pytest.mark.each_database
def test_moves_after_the_freezing_change_neither_the_callers_nor_the_doors(opened, sees):
    opened.cast_many([[FILM]] * 5, first=10)
    author, housemate, member, voter = (
        opened.actor(login).id for login in ("resident01", "council01", "council02", "resident10")
    )
    move_in_with_author(opened, [housemate])
    door = people_queries.entry_of(voter).household
    for person_id, flat in ((housemate, "7-707"), (member, "9-909"), (voter, "8-801"), (voter, "8-802")):
        move(opened, person_id, flat)
    with begin_write() as now:
        db.session.execute(update(RollEntry).filter_by(person_id=author).values(removed_at=now))
    assert frozen_flats.find_involved(opened.round.id) & {author, housemate, member} == {author, housemate}
    opened.close()
    entry_id = people_queries.entry_of(voter).id
    (caller,) = next(people for call, people in find_takers(opened).items() if call.entry_id == entry_id)
    page = sees(get_login(caller), f"{ROUND}/check")
    assert re.search(rf"{door} \S+（名册冻结后被改为8-802", page)
    with begin_write() as now:
        forget_person(CLOCK_ACTOR, voter, now)
    assert frozen_flats.map_former_flats(opened.round.id, [entry_id]) == {}


def test_calls_wait_for_a_substitute_if_every_office_holder_lives_with_an_author(opened):
    opened.cast_many([[FILM]] * 5, first=10)
    holders = set(load_checkers(opened.round, opened.clock.now()).roles)
    with begin_write() as now:
        for person_id in holders - set(db.session.scalars(select(RollEntry.person_id))):
            people_actions.enrol(opened.round.place_id, None, person_id, "9-909", now)
    move_in_with_author(opened, holders)
    opened.close()
    opened.to(opened.clock.now() + timedelta(days=10))
    assert any("sample.check" in finding.what for finding in check_stuck_records())
    with begin_write() as now:
        substitute = opened.actor("resident40").id
        people_actions.add_role_holding(
            opened.actor("admin"),
            opened.round.place_id,
            substitute,
            "council_member",
            from_on=now.date(),
            until_on=now.date() + timedelta(days=30),
            now=now,
            acting=True,
        )
    assert list(find_takers(opened).values()) == [{substitute}] * 5
