"""The effects of voiding a round, and its notifications."""

from __future__ import annotations

from datetime import timedelta

import pytest

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.messaging import notice_slip_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.open_data import export
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.machine import MACHINE
from micro_projects.voting.exclusive_groups import actions as exclusive_group_actions
from micro_projects.voting.integrity import CHECKS
from micro_projects.voting.rounds import queries
from micro_projects.web.transactions import begin_write
from support import papers, voids
from support.drawings import read_cycle_links
from support.voting import CONDITIONS, VotingScenario

pytestmark = pytest.mark.integration


def test_objection_to_void_rounds_result_does_not_affect_next_round(voting: VotingScenario) -> None:
    a, _b, c = voting.codes
    notice = voids.adopted(voting, [[a]] * 20)
    first, second = voids.object_to(voting, notice), voids.object_to(voting, notice, c, "resident03")
    voids.uphold(voting, first)
    voting.to(second.due_at)  # its handler decided the first: it goes to the next office
    voids.acknowledge_at_deadline(voting, second)
    voids.adopted(voting, [[a]] * 20)
    voids.uphold(voting, second)
    voting.pass_days(1)
    assert second.state == "upheld"
    assert [round_.state for round_ in queries.of_cycle(voting.cycle.id)] == ["void", "adopted"]


def void_after_approval(story: VotingScenario, conditions_of_rival: bool = True) -> list[str]:
    """The first two exclude each other; the first is approved, then an objection to the third voids the round."""
    story.open_cycle()
    made = story.advance({"长者饭堂": 60_000, "健身角": 30_000})
    rival = story.advance({"夜间照明": 45_000}, CONDITIONS if conditions_of_rival else ())[0]
    a, b, c = made[0].code, rival.code, made[1].code
    with begin_write() as now:
        exclusive_group_actions.make(story.actor("moderator"), story.cycle, "同一块地", [a, b], now)
    story.freeze()
    notice = voids.adopted(story, [[a]] * 20)
    objection = voids.object_to(story, notice, c)
    voids.acknowledge_at_deadline(story, objection)
    story.to(notice.gate_unconfirmed_at)
    voids.approve(story, a)
    voids.uphold(story, objection)
    return [a, b, c]


def test_approved_proposal_survives_void_and_keeps_its_group_off_next_ballot(
    story: VotingScenario, sees
) -> None:
    a, b, c = codes = void_after_approval(story)
    story.pass_days(1)
    assert (story.round.number, story.codes) == (2, [c])
    assert [proposal_queries.by_code(code).state for code in codes] == ["approved", "not_funded", "on_ballot"]
    inbox_text = sees("resident01", "/letters")
    assert [f"“{title}”将重新交由" in inbox_text for title in ("长者饭堂", "夜间照明", "健身角")] == [
        False,
        False,
        True,
    ]
    assert "“夜间照明”不参加重新表决" in inbox_text
    assert "有关提案将重新投票" in sees("resident01", "/rounds/FT-LH-2026-R1")
    assert "因此本提案不参加重新表决" in sees("resident01", f"/proposals/{b}")
    entries = log_queries.entries_of(queries.round_or_404("FT-LH-2026-R1").ref)
    voided = next(entry for entry in entries if entry.kind == "round.voided")
    assert any("已经审定或者顺延的提案不变" in part.body.decode() for part in log_queries.parts(voided))
    story.to(voids.adopted(story, [[c]] * 20).gate_unconfirmed_at)
    voids.approve(story, c)
    assert "已立项的项目不受影响，不再投票：长者饭堂。" in sees("resident01", "/rounds/FT-LH-2026-R1")
    assert proposal_queries.by_code(a).state == "approved"
    assert not [finding.what for check in CHECKS for finding in check()]


@pytest.mark.parametrize(("step", "ends"), [("advance", "deferred"), ("void", "not_funded")])
def test_readvanced_rival_of_approved_proposal_stays_off_next_ballot(
    story: VotingScenario, sees, step: str, ends: str
) -> None:
    """It missed the first ballot and was advanced again; or an earlier release put it back."""
    _a, b, c = void_after_approval(story, conditions_of_rival=step == "void")
    with begin_write() as now:
        audit_trail.apply_transition(proposal_queries.by_code(b), MACHINE, step, by=CLOCK_ACTOR, at=now)
        if step == "advance":
            story.meet([proposal_queries.by_code(b)], CONDITIONS, now)
    story.pass_days(1)
    assert (story.round.number, story.codes, proposal_queries.by_code(b).state) == (2, [c], ends)
    assert "“夜间照明”不参加重新表决" in sees("resident01", "/letters")
    assert "与本提案互斥的提案已立项" in sees("resident01", f"/proposals/{b}")
    moves = export.dataset(story.founded.place(), 2026).of("proposal.moved")
    was = "advanced" if step == "advance" else "on_ballot"
    assert [(move.facts["was"], move.facts["became"]) for move in moves if move.about == b][-1:] == [
        (was, ends)
    ]


def test_lone_excluded_proposal_requeued_by_older_release_ends_unfunded(story: VotingScenario, sees) -> None:
    story.open_cycle()
    a, b = (proposal.code for proposal in story.advance({"长者饭堂": 60_000, "夜间照明": 45_000}))
    with begin_write() as now:
        exclusive_group_actions.make(story.actor("moderator"), story.cycle, "同一块地", [a, b], now)
    story.freeze()
    notice = voids.adopted(story, [[a]] * 20)
    voids.acknowledge_at_deadline(story, objection := voids.object_to(story, notice, b))
    story.to(notice.gate_unconfirmed_at)
    voids.approve(story, a)
    voids.uphold(story, objection)
    assert proposal_queries.by_code(b).state == "not_funded"
    with begin_write() as now:
        audit_trail.apply_transition(proposal_queries.by_code(b), MACHINE, "void", by=CLOCK_ACTOR, at=now)
    story.pass_days(1)
    assert (story.round.number, proposal_queries.by_code(b).state) == (1, "not_funded")
    assert "与本提案互斥的提案已立项" in sees("resident01", f"/proposals/{b}")
    assert "尚有提案待重新表决" not in sees("resident01", "/c/FT-LH/2026")
    assert not [finding.what for check in CHECKS for finding in check()]


def test_voters_are_notified_of_void_and_pages_say_ballots_do_not_count(
    voting: VotingScenario, client, sees
) -> None:
    own, a, first = f"/rounds/{voting.round.code}", voting.codes[0], voting.round
    voting.cast("resident02", a)
    voting.pass_days(1)
    voids.void(voting)
    voting.to(voting.clock.now())
    assert notice_slip_queries.announcement(first.place_id, f"{first.id}-began", voting.clock.now()) is None
    for voted_or_not in ("resident02", "resident03"):
        assert "第1轮居民投票已作废，本轮选票全部无效" in sees(voted_or_not, "/letters")
    for address in ("/recorded", "/vote"):
        page = sees("resident02", own + address)
        assert "本轮选票全部无效" in page
        assert not [phrase for phrase in ("已记录", "感谢您参加投票", "已经截止", "已截止") if phrase in page]
    refused = client.post(f"{own}/ballot", data={"choices": a})
    assert (refused.status_code, "选票全部无效" in refused.text, "仍然有效" in refused.text) == (
        409,
        True,
        False,
    )


def test_paper_pages_of_void_round_say_void_not_closed(voting: VotingScenario, client, sees) -> None:
    own = f"/rounds/{voting.round.code}"
    papers.handed_in(voting, ["resident21"])
    voids.void(voting)
    for address in ("", "/hand-in", "/entry", "/upload", "/differences", "/finish"):
        page = sees("worker1", f"{own}/paper{address}")
        assert ("本轮投票已作废" in page, "截止" in page) == (True, False), address
    refused = client.post(f"{own}/paper/finish", data={"in_box": "1"})
    assert (refused.status_code, "选票全部无效" in refused.text) == (409, True)


def test_void_for_roll_error_allows_time_to_correct_roll(voting: VotingScenario, sees) -> None:
    first, until = voting.round, place_queries.due_after(voting.clock.now(), 3)
    voids.void(voting, "roll")
    voting.to(until - timedelta(minutes=1))
    assert voting.round.number == 1
    assert "24:00前更正名册" in sees("worker1", "/letters")
    assert "前更正名册，再冻结下一轮" in sees("resident02", f"/rounds/{first.code}")
    assert "24:00前更正名册" in sees("resident02", f"/proposals/{voting.codes[0]}")
    with begin_write() as now:
        papers.entry_of(voting, "resident30").removed_at = now
    voting.to(until)
    assert (voting.round.number, voting.round.roll_size) == (2, first.roll_size - 1)


def test_cycle_page_shows_progress_of_repeat_round(voting: VotingScenario, sees, client) -> None:
    a = voting.codes[0]
    first = voids.adopted(voting, [[a]] * 20)
    voids.uphold(voting, voids.object_to(voting, first))
    voting.pass_days(1)
    assert "表决结果" not in read_cycle_links(client.get("/c/FT-LH/2026").text)
    second = voids.adopted(voting, [[a]] * 20)
    page = sees("resident02", "/c/FT-LH/2026")
    assert "投票结果正在公示" in page
    assert read_cycle_links(client.get("/c/FT-LH/2026").text)["表决结果"] == f"/notices/{second.code}"
    voting.to(second.gate_unconfirmed_at)
    assert "入选的项目正在审定和实施" in sees("resident02", "/c/FT-LH/2026")


def test_cycle_page_returns_to_deliberation_when_council_vote_is_voided(story: VotingScenario, sees) -> None:
    story.open_cycle()
    (proposal,) = story.advance({"长者饭堂": 60_000})
    voids.uphold(story, voids.object_to(story, log_queries.newest(proposal.id, "D2")[0]))
    story.pass_days(14)
    assert "正在商议各提案" in sees("resident02", "/c/FT-LH/2026")


def test_void_with_no_proposals_left_announces_no_repeat_vote(voting: VotingScenario, sees) -> None:
    notice = voids.adopted(voting, [[code] for code in voting.codes for _ in range(7)])
    first, other = voids.object_to(voting, notice), voids.object_to(voting, notice, "", "resident03")
    voids.uphold(voting, first, "substance")
    voids.uphold(voting, other)
    page = sees("resident02", f"/rounds/{voting.round.code}")
    assert ("本轮已作废" in page, "将重新投票" in page) == (True, False)
    [voided] = [entry for entry in log_queries.entries_of(voting.round.ref) if entry.kind == "round.voided"]
    assert "没有提案回到待投票状态" in voided.sentence
