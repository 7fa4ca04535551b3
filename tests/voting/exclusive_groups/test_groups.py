"""Exclusive groups: named by the moderator before freezing, frozen with the round, shown, kept; at most one is funded."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from sqlalchemy import text
from sqlalchemy.exc import IntegrityError

from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.exclusive_groups import actions as exclusive_group_actions
from micro_projects.voting.exclusive_groups import queries as exclusive_group_queries
from micro_projects.voting.exclusive_groups import rules as exclusive_group_rules
from micro_projects.voting.results import actions as result_actions
from micro_projects.voting.rounds import queries
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.voting import VotingScenario

GROUPS = "/c/FT-LH/2026/groups"


@pytest.fixture
def four(story: VotingScenario) -> VotingScenario:
    """Four proposals on their way to the ballot."""
    story.open_cycle()
    story.advance({"花园加座椅": 60_000, "花园加凉亭": 45_000, "夜间照明": 30_000, "健身角": 20_000})
    return story


def codes_of(story: VotingScenario) -> list[str]:
    return [proposal.code for proposal in exclusive_group_queries.list_ungrouped_proposals(story.cycle.id)]


def make_group(story: VotingScenario, *codes: str) -> None:
    with begin_write() as now:
        exclusive_group_actions.make(story.actor("moderator"), story.cycle, "同一个花园", codes, now)


def refusal_code(story: VotingScenario, *codes: str) -> str:
    with pytest.raises(Refused) as caught:
        make_group(story, *codes)
    return caught.value.refusal.code


def test_group_with_one_proposal_on_ballot_gets_no_label() -> None:
    assert exclusive_group_rules.assign_group_labels([[1, 2], [3, 4], [5, 6, 7]], [1, 2, 3, 5, 7]) == {
        1: "A",
        2: "A",
        5: "B",
        7: "B",
    }


def test_exclusive_group_is_shown_to_voters_and_only_one_member_is_funded(
    four: VotingScenario, client: Client, sign_in: Callable[[str], None]
) -> None:
    bench, pavilion, lamps, _ = codes_of(four)
    make_group(four, bench, pavilion)
    four.freeze()
    frozen = canonical.load(four.round.frozen_json.encode())
    assert {p["code"]: p["group"] for p in frozen["projects"] if p["group"]} == {bench: "A", pavilion: "A"}
    four.to(four.round.opens_at)
    sign_in("resident01")
    address = f"/rounds/{four.round.code}/vote"
    assert "本项目与“花园加凉亭”不能同时实施，最多入选一个" in client.get(address).get_data(as_text=True)
    review = client.post(address, data={"choices": [bench, pavilion]}).get_data(as_text=True)
    assert "“花园加座椅”、“花园加凉亭”不能同时实施" in review
    four.cast_many([[bench, pavilion]] * 12 + [[bench, lamps]] * 8)
    four.close()
    funded = [line.project.code for line in queries.result(four.round.id) if line.allocation.funded]
    assert bench in funded
    assert lamps in funded
    assert pavilion not in funded


def test_group_needs_two_eligible_proposals_not_in_another_group(four: VotingScenario) -> None:
    a, b, c, _ = codes_of(four)
    assert refusal_code(four, a, a) == "group_too_few"
    assert refusal_code(four, a, "FT-LH-2020-001") == "group_not_listed"
    make_group(four, a, b)
    assert refusal_code(four, b, c) == "group_not_listed"
    with begin_write() as now:
        group = exclusive_group_queries.group_or_404(four.cycle.id, 1)
        exclusive_group_actions.end(four.actor("moderator"), four.cycle, group, now)
    with pytest.raises(Refused) as caught, begin_write() as now:
        exclusive_group_actions.end(four.actor("moderator"), four.cycle, group, now)
    assert caught.value.refusal.code == "group_ended"
    make_group(four, b, c)
    assert [
        [p.code for p in g.members] for g in exclusive_group_queries.list_active_groups(four.cycle.id)
    ] == [[b, c]]


def test_groups_cannot_change_after_round_is_frozen(four: VotingScenario) -> None:
    a, b, c, d = codes_of(four)
    make_group(four, a, b)
    four.freeze()
    assert refusal_code(four, c, d) == "group_frozen"
    for name, statement in (
        (
            "exclusive_group_frozen_update",
            "UPDATE exclusive_group SET ended_at = made_at, ended_by = made_by",
        ),
        ("exclusive_member_frozen_update", "UPDATE exclusive_member SET ended_at = '2026-01-01 00:00:00'"),
        (
            "exclusive_group_frozen_insert",
            "INSERT INTO exclusive_group (cycle_id, number, reason, made_by, made_at) "
            "SELECT cycle_id, 9, reason, made_by, made_at FROM exclusive_group",
        ),
        (
            "exclusive_member_frozen_insert",
            "INSERT INTO exclusive_member (group_id, proposal_id) SELECT g.id, MIN(p.id) FROM exclusive_group g, "
            "proposal p WHERE p.id NOT IN (SELECT proposal_id FROM exclusive_member) GROUP BY g.id",
        ),
    ):
        with pytest.raises(IntegrityError, match=name), begin_write():
            db.session.execute(text(statement))


def test_database_rejects_deleting_or_editing_groups(four: VotingScenario) -> None:
    a, b, *_ = codes_of(four)
    make_group(four, a, b)
    for name, statement in (
        ("exclusive_group_no_delete", "DELETE FROM exclusive_group"),
        ("exclusive_member_no_delete", "DELETE FROM exclusive_member"),
        ("exclusive_group_fixed", "UPDATE exclusive_group SET reason = 'x'"),
        ("exclusive_member_fixed", "UPDATE exclusive_member SET proposal_id = proposal_id + 2"),
        (
            "exclusive_member.proposal_id",
            "INSERT INTO exclusive_member (group_id, proposal_id) SELECT group_id, proposal_id FROM exclusive_member",
        ),
    ):
        with pytest.raises(IntegrityError, match=name), begin_write():
            db.session.execute(text(statement))


def test_only_moderator_creates_and_ends_groups_on_page(
    four: VotingScenario, client: Client, sign_in: Callable[[str], None]
) -> None:
    a, b, *_ = codes_of(four)
    for login in ("resident01", "worker1", "officer"):
        sign_in(login)
        assert client.get(GROUPS).status_code == 403
        assert client.post(GROUPS, data={"proposals": [a, b], "reason": "x"}).status_code == 403
    sign_in("moderator")
    assert "互斥提案设置" in client.get(GROUPS).get_data(as_text=True)
    too_few = client.post(GROUPS, data={"proposals": [a], "reason": "同一个花园"})
    assert too_few.status_code == 422
    assert too_few.refusal == "group_too_few"
    assert "checked" in too_few.get_data(as_text=True)
    assert client.post(GROUPS, data={"proposals": [a, b], "reason": "同一个花园"}).status_code == 303
    again = client.post(GROUPS, data={"proposals": [a, b], "reason": "第二个标签页"})
    assert again.status_code == 409
    assert again.refusal == "group_not_listed"
    assert client.post(f"{GROUPS}/1/end").status_code == 303
    assert client.post(f"{GROUPS}/1/end").status_code == 409
    assert client.post(f"{GROUPS}/7/end").status_code == 404


def test_council_decision_also_funds_only_one_of_a_group(story: VotingScenario) -> None:
    story.open_cycle(resolve_by="council")
    story.advance({"花园加座椅": 60_000, "花园加凉亭": 45_000})
    make_group(story, *codes_of(story))
    story.freeze()
    with begin_write() as now:
        for line in queries.projects(story.round.id):
            assert line.proposal_id is not None
            result_actions.resolve_one(story.actor("moderator"), line.proposal_id, True, now)
    found = [line.allocation.funded for line in queries.result(story.round.id) if line.allocation]
    assert found == [True, False]
    result = story.app.test_client().get(f"/rounds/{story.round.code}/result").text
    assert "该项目与“花园加座椅”不能同时实施" in result
    for code, expected in zip(story.codes, ("议事会表决入选", "议事会表决未入选"), strict=True):
        page = story.app.test_client().get(f"/proposals/{code}").text
        assert expected in page
        assert not any(phrase in page for phrase in ("居民投票入选", "居民投票未入选"))
