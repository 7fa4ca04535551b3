"""Deciding simplified proposals: alone, beside standard ones, and when something holds one back."""

from dataclasses import replace

import pytest
from sqlalchemy import literal, select

from builders import conditions
from builders.objections import Objecting, latest_notice
from builders.projects import Works
from builders.proposals import OTHER, TEXT
from builders.resolving import verify_bundle
from builders.simplified import TEA, Batch
from builders.visitors import Visits
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.presets import build_ruleset
from micro_projects.cycles.queries import phases
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.convening.actions import due_motions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.ops.doctor import examine
from micro_projects.proposals import due_queries, hooks
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.web.transactions import begin_write
from support.task_lists import list_package_tasks

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def batch(app, clock, founded, inside):
    return Batch(app, clock, founded)


def advance_pair(batch, second, ruleset):
    """Take the tea party and a second proposal as far as the notice D2."""
    batch.begin(replace(ruleset, open_discussion=False))
    tea, other = batch.review(), batch.review(second, "resident02")
    batch.close_window()
    batch.clear_notice(other, "D1")
    if not other.simplified:
        batch.go_to(cycle_queries.phases(batch.cycle_id)["deliberating"].starts_at)
    with begin_write() as now:
        conditions.give_opinions(batch.as_("officer"), other, other.estimate, now)
    batch.meet_conditions(tea, other)
    batch.carry_all()
    return tea, other


def select_small_beside_large(batch):
    ruleset = replace(build_ruleset("standalone"), simplified_limit=20_000_00)
    small, large = advance_pair(batch, OTHER, ruleset)
    assert latest_notice(small, "D2").ends_at < latest_notice(large, "D2").ends_at
    batch.clear_notice(small, "D2")
    batch.carry_all()
    assert (small.state, large.state) == ("selected", "advanced")
    return small, large


@pytest.mark.each_database
def test_a_mixed_batch_decides_its_small_proposals_first(batch, tmp_path):
    small, large = select_small_beside_large(batch)
    batch.clear_notice(small, "D3")
    assert large.state == "advanced"
    assert due_queries.is_counted(batch.cycle_id, True)
    assert not due_queries.is_counted(batch.cycle_id)
    batch.approve(small)
    assert (
        len(round_queries.of_cycle(batch.cycle_id)) == 1
    )  # only the large proposal waits for the voting phase
    assert hooks.unfinished(batch.cycle_id)
    batch.go_to(phases(batch.cycle_id)["voting"].starts_at)
    first, second = round_queries.of_cycle(batch.cycle_id)
    assert (first.simplified, first.budget) == (True, TEA.estimate)
    assert (second.simplified, second.budget) == (False, batch.cycle.pack.round_budget() - TEA.estimate)
    batch.carry_all()
    batch.clear_notice(large, "D3")
    batch.approve(large)
    assert not hooks.unfinished(batch.cycle_id)
    assert not db.session.scalar(select(due_queries.cycle_waits(literal(batch.cycle_id))))
    assert verify_bundle(batch.council, "FT-LH/2026", tmp_path) == []
    assert [
        finding for finding in examine(batch.app) if finding.check != "schema"
    ] == []  # tests do not migrate


def test_a_void_simplified_round_is_repeated_without_the_large_proposal(batch):
    small, large = select_small_beside_large(batch)
    users = Objecting(batch)
    users.decides(
        users.takes_up(users.objects("resident20", latest_notice(small, "D3"), small.code)), "procedure"
    )
    batch.council.tick()
    assert [(round_.state, round_.simplified) for round_ in round_queries.of_cycle(batch.cycle_id)] == [
        ("void", True),
        ("frozen", True),
    ]
    assert (small.state, large.state) == ("on_ballot", "advanced")
    assert funds_queries.balance(batch.cycle_id, "reserved") == TEA.estimate


def test_an_objection_holds_its_proposal_but_not_the_called_session(batch):
    tea, seats = advance_pair(batch, TEXT, build_ruleset())
    council = batch.council
    session = council.convene(days=20)
    Objecting(batch).objects("resident20", latest_notice(seats, "D2"), seats.code)
    batch.clear_notice(tea, "D2")
    assert round_queries.of_cycle(batch.cycle_id) == []
    batch.go_to(session.starts_at)
    assert (tea.state, seats.state) == ("on_ballot", "advanced")
    council.open()
    council.open_item()
    assert council.item().subject_id == tea.id


def test_the_rules_can_ask_for_a_short_residents_vote(batch):
    tea, _ = advance_pair(batch, TEXT, replace(build_ruleset(), simplified_resolve_by="residents"))
    assert due_motions(tea.place_id, batch.now) == []
    batch.clear_notice(tea, "D2")
    batch.pass_days(1)
    (vote,) = round_queries.of_cycle(batch.cycle_id)
    assert (vote.state, vote.resolve_by, (vote.closes_at - vote.opens_at).days) == ("open", "residents", 3)


@pytest.mark.parametrize(("yuan", "simplified"), [(1_000, True), (1_001, False)])
def test_a_variation_beyond_the_limit_changes_the_procedure(
    app, clock, founded, inside, client, yuan, simplified
):
    works = Works(app, clock, founded).begin(Ruleset(procedure="simplified")).born(Money.yuan(20_000))
    with begin_write():
        works.project.simplified = True  # the maker skips screening
    works.registered(1, 2, 3).procuring().quoted(contractor1=19_000).awarded()
    works.contracted(amount=19_000).executing()
    milestone = db.session.scalars(select(Milestone)).first()
    with begin_write() as now:
        variation_actions.propose_variation(
            works.as_("worker1"), works.project, milestone, Money.yuan(yuan), 0, False, "加一张", now
        )
        variation_actions.confirm_variation(works.as_("officer"), works.project, now)
    assert works.project.simplified == simplified
    assert ("一般程序" in client.get(f"/projects/{works.code}").text) != simplified


def test_tasks_reminders_and_lists_follow_each_proposals_procedure(batch):
    batch.begin(replace(build_ruleset(), open_discussion=False))
    small, large = batch.review(), batch.review(OTHER, "resident02")
    batch.close_window()
    batch.clear_notice(large, "D1")
    with begin_write() as now:
        conditions.give_opinions(batch.as_("officer"), large, large.estimate, now)
    batch.carry_all()
    due = {
        task.facts["title"]: task.deadline
        for task in list_package_tasks("proposals", batch.as_("worker1"), batch.now)
    }
    assert due[small.title] == latest_notice(small, "D2").ends_at
    assert due[large.title] > latest_notice(large, "D2").ends_at
    visits = Visits(batch.app, batch.clock)
    assert "签字盖章的原件" in visits.sees("resident01", "/letters")
    assert "签字盖章的原件" not in visits.sees("resident02", "/letters")
    batch.meet_conditions(small)
    batch.clear_notice(small, "D2")
    for url in ("/", "/c/FT-LH/2026/proposals"):
        assert "已交付表决" in visits.sees("", url)
