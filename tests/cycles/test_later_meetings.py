"""A proposal that misses a council meeting is decided at a later one, and every page says so beforehand."""

import re
from dataclasses import replace
from datetime import timedelta

import pytest
from deliberation.council.paper_records.test_paper_records import confirm, enter

from builders import conditions
from builders.objections import Objecting, latest_notice
from builders.open_discussion import DiscussedBatch
from builders.page_navigation import Person
from builders.proposals import TEXT
from builders.resolving import verify_bundle
from micro_projects.community.next_steps.collector import build_area_scope, collect_steps
from micro_projects.cycles.presets import build_ruleset
from micro_projects.deliberation.council.convening import obstacles
from micro_projects.deliberation.council.convening.actions import undecided
from micro_projects.deliberation.council.convening.next_steps import list_awaited_motions
from micro_projects.deliberation.council.minutes.sentence_templates import ENDED
from micro_projects.kernel.money import Money
from micro_projects.ops.doctor import examine
from micro_projects.ops.rehearsal import list_stops
from micro_projects.ops.stuck_records import check_stuck_records
from micro_projects.proposals import hooks
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.server.scheduler import add_due_times
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.web.transactions import begin_write
from support.statements import WITH_STEPS, record_statements
from support.task_lists import find_task_lines

pytestmark = [pytest.mark.founded, pytest.mark.integration]

CONVENE = "/c/FT-LH/sessions/new"


@pytest.fixture
def batch(app, clock, founded, inside):
    return DiscussedBatch(app, clock, founded)


def list_ready_steps(batch, proposal):
    """Return the required steps that somebody can take now for a proposal, apart from those of its notices."""
    scope = build_area_scope("", batch.now)
    on_offer = {(motion.purpose, motion.due.subject.id) for motion in undecided(proposal.place_id, batch.now)}
    assert {motion[:2] for motion in list_awaited_motions(scope)} <= on_offer
    assert list(check_stuck_records()) == []
    return [
        step.name
        for step in collect_steps(scope)
        if proposal.code in (step.record.code, *step.record.concerns)
        and step.name.startswith(("proposal.", "cycle.", "session."))
        and step.is_ready(batch.now)
        and not step.optional
    ]


def read_page(batch, url, login="moderator"):
    person = Person(batch.app, login)
    with record_statements() as statements:
        page = person.open(url)
    assert len(statements) <= (48 if url == CONVENE else WITH_STEPS)
    return page


def call_meeting(batch, ready):
    """Go to the start of the meeting that decides the proposal which is ready."""
    council = batch.council
    council.convene(days=16)
    batch.clear_notice(ready, "D2")
    assert batch.now < council.session.starts_at
    batch.go_to(council.session.starts_at)
    return council


def record_meeting(batch, council):
    batch.go_to(council.session.starts_at + timedelta(hours=2))
    enter(council)
    confirm(council)
    council.tick()


def approve_winner(batch, proposal):
    batch.clear_notice(proposal, "D3")
    assert list_ready_steps(batch, proposal) == ["proposal.decide"]
    batch.approve(proposal)


@pytest.mark.each_database
def test_a_proposal_under_objection_is_decided_at_the_next_meeting(batch, tmp_path):
    tea, seats = batch.begin(build_ruleset()).open_pair()
    batch.pass_days(2)
    assert list_ready_steps(batch, seats) == ["cycle.summarise"]
    assert "写商议小结" in read_page(batch, f"/proposals/{seats.code}", "resident20").text
    assert f"{seats.title} · 等待商议小结" in " ".join(read_page(batch, CONVENE).text.split())
    batch.summarise()
    assert list_ready_steps(batch, seats) == ["proposal.conditions"]
    assert obstacles.INCOMPLETE in read_page(batch, CONVENE).text
    batch.meet_conditions(tea, seats)
    assert "请通知开会" in read_page(batch, f"/proposals/{seats.code}").text
    users = Objecting(batch)
    objection = users.takes_up(users.objects("resident20", latest_notice(seats, "D2"), seats.code))
    assert (list_ready_steps(batch, tea), list_ready_steps(batch, seats)) == (["session.convene"], [])

    council = call_meeting(batch, tea)
    assert list_ready_steps(batch, tea) == ["session.hold", "session.enter_record"]
    assert read_page(batch, f"/sessions/{council.code}").text.count(obstacles.OBJECTED) == 1
    record_meeting(batch, council)
    assert (tea.state, seats.state) == ("selected", "advanced")
    assert "仍保留在本批次" in batch.read("resident02", "/letters")
    users.decides(objection, "rejected")
    batch.go_to(batch.now + timedelta(days=9))  # the objector does not appeal
    assert list_ready_steps(batch, seats) == []
    assert "在本批次继续表决" in read_page(batch, f"/proposals/{seats.code}", "resident02").text

    approve_winner(batch, tea)
    assert list_ready_steps(batch, seats) == ["session.convene"]
    batch.carry_all()
    approve_winner(batch, seats)
    assert [round_.budget for round_ in round_queries.of_cycle(batch.cycle_id)] == [
        tea.estimate,
        seats.estimate,
    ]
    assert "仅预留名单内提案所需的资金" in batch.read("resident02", "/c/FT-LH/2026")
    assert not hooks.unfinished(batch.cycle_id)
    assert verify_bundle(batch.council, "FT-LH/2026", tmp_path) == []
    assert [finding for finding in examine(batch.app) if finding.check != "schema"] == []


@pytest.mark.parametrize("budget", [200_000, TEXT.estimate.fen // 100 + 5_000])
def test_a_proposal_left_out_of_the_summary_follows_while_money_remains(batch, budget):
    batch.begin(build_ruleset("standalone", Money.yuan(budget)))
    tea, seats = batch.review(), batch.review(TEXT, "resident02")
    batch.close_window()
    users = Objecting(batch)
    objection = users.takes_up(users.objects("resident20", latest_notice(seats, "D1"), seats.code))
    batch.clear_notice(tea, "D1")
    batch.pass_days(2)
    batch.summarise()
    batch.meet_conditions(tea, seats)
    users.decides(objection, "rejected")
    record_meeting(batch, call_meeting(batch, tea))
    approve_winner(batch, tea)
    assert hooks.unfinished(batch.cycle_id)
    assert list_ready_steps(batch, seats) == ["cycle.summarise"]
    batch.summarise()
    batch.clear_notice(seats, "D2")
    expected = ("on_ballot", ["session.convene"], True) if budget == 200_000 else ("deferred", [], False)
    assert (seats.state, list_ready_steps(batch, seats), hooks.unfinished(batch.cycle_id)) == expected


def test_rehearsal_that_jumps_past_a_meeting_freezes_its_list_beforehand(batch):
    tea, _seats = batch.begin(build_ruleset()).open_pair()
    batch.pass_days(2)
    batch.summarise()
    batch.meet_conditions(tea)
    council = batch.council
    council.tick()
    days = (latest_notice(tea, "D2").gate_unconfirmed_at - batch.now).days + 2
    starts_at = council.convene(days=days).starts_at
    batch.clear_notice(tea, "D2")
    assert (batch.now < starts_at, tea.state) == (True, "advanced")
    for stop in add_due_times(list_stops(batch.now, starts_at + timedelta(days=1))):
        batch.go_to(stop)
    assert tea.state == "on_ballot"
    assert starts_at - timedelta(minutes=10) <= tea.state_since < starts_at - timedelta(minutes=9)


def test_a_latecomer_that_never_meets_its_conditions_does_not_keep_the_batch_open(batch):
    tea, seats = batch.begin(build_ruleset()).open_pair()
    batch.pass_days(2)
    batch.summarise()
    batch.meet_conditions(tea)
    record_meeting(batch, call_meeting(batch, tea))
    approve_winner(batch, tea)
    assert list_ready_steps(batch, seats) == ["proposal.conditions"]
    batch.go_to(batch.now + timedelta(days=30))
    assert (seats.state, hooks.unfinished(batch.cycle_id), batch.list_statuses()) == (
        "deferred",
        False,
        ["missed"],
    )


def test_withdrawn_repriced_and_postponed_items_under_rules_with_two_meetings(batch):
    batch.begin(replace(build_ruleset(), open_discussion=False))
    tea = batch.review()
    withdrawn, repriced, postponed = (
        batch.review(replace(TEXT, title=title), f"resident0{number}")
        for number, title in enumerate(("修台阶", "换路灯", "装扶手"), 2)
    )
    batch.close_window()
    batch.clear_notice(tea, "D1")
    batch.meet_conditions(tea, repriced, postponed)
    council = batch.council
    council.convene()
    with begin_write() as now:
        proposal_actions.withdraw(batch.as_("resident02"), withdrawn, now)
        conditions.give_opinions(batch.as_("officer"), repriced, Money.yuan(1_800), now)
    agenda = read_page(batch, f"/sessions/{council.code}", "resident20").text
    assert (ENDED["withdrawn"] in agenda, obstacles.CHANGED in agenda) == (True, True)

    batch.go_to(council.session.starts_at + timedelta(hours=2))
    (task,) = find_task_lines(council.moderator, batch.now, "session.enter_record")
    assert re.findall(r'<option selected value="(\w+)"', read_page(batch, task["url"]).html) == [
        "main",
        "none",
        "none",
        "main",
    ]
    refusals = enter(council, {"item-2-motion": "main", "item-3-motion": "main"}, 409).text
    assert f"第2项：{ENDED['withdrawn']}" in refusals
    assert f"第3项：{obstacles.CHANGED}" in refusals
    enter(council, {"item-4-motion": "defer"})
    assert ENDED["withdrawn"] in read_page(batch, f"/sessions/{council.code}/paper/review").text
    confirm(council)
    minutes = batch.read("resident02", f"/sessions/{council.code}/minutes")
    assert (minutes.count(ENDED["withdrawn"]), minutes.count("本项留待下次会议")) == (1, 1)
    assert "1项提案已撤回，1项未议决" in minutes
    assert re.search(r"留待下次会议的：第\d项", minutes)  # only the one that returns

    council.convene(
        days=10, order={f"proposal.resolve:{tea.code}": 1}
    )  # the last vote before the others' first
    batch.clear_notice(tea, "D2")
    batch.go_to(council.session.starts_at)
    record_meeting(batch, council)
    assert (tea.state, repriced.state, postponed.state) == ("selected", "advanced", "advanced")
    approve_winner(batch, tea)
    assert (repriced.state, postponed.state) == ("on_ballot", "on_ballot")
