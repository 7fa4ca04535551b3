"""Whether and when a round follows a void one, and what the pages say meanwhile."""

from __future__ import annotations

from datetime import timedelta

import pytest

from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.screening import decision_actions
from micro_projects.voting import hooks
from micro_projects.voting.exclusive_groups import actions as exclusive_group_actions
from micro_projects.voting.integrity import CHECKS
from micro_projects.voting.results import actions as result_actions
from micro_projects.web.transactions import begin_write
from support import voids
from support.voting import VotingScenario

pytestmark = pytest.mark.integration

CYCLE, FIRST = "/c/FT-LH/2026", "/rounds/FT-LH-2026-R1"


def refuse(story: VotingScenario, code: str, who: str) -> None:
    decide = decision_actions.decide_finally if who == "district" else decision_actions.decide
    with begin_write() as now:
        ruling = decision_actions.Ruling(False, "〔2026〕2号", None, "权属", ground="title")
        decide(story.actor(who), proposal_queries.by_code(code), ruling, now)


def void_round_with_5000_left(
    story: VotingScenario, third: int = 15_000, *, with_district: bool = False
) -> list[str]:
    """Of ¥90,000 the first is approved, the second too or with the district; the third lost, and the round is void."""
    caps = dict.fromkeys(("service", "goods", "works"), 60_000_00)
    story.open_cycle(pool=100_000_00, caps=caps, overshoot=400)
    story.advance({"长者饭堂": 50_000, "夜间照明": 35_000, "健身角": third})
    story.freeze()
    a, b, c = codes = story.codes
    notice = voids.adopted(story, [[a, b]] * 17)
    voids.acknowledge_at_deadline(story, objection := voids.object_to(story, notice, c))
    story.to(notice.gate_unconfirmed_at)
    voids.approve(story, a)
    if with_district:
        refuse(story, b, "officer")
        with begin_write() as now:
            decision_actions.record_referral_vote(
                proposal_queries.by_code(b).id, True, story.actor("moderator"), now
            )
    else:
        voids.approve(story, b)
    voids.uphold(story, objection)
    return codes


def test_no_repeat_round_when_remaining_budget_covers_no_proposal(story: VotingScenario, sees) -> None:
    *_, c = void_round_with_5000_left(story)
    assert "将重新投票" not in sees("resident01", FIRST)
    story.pass_days(1)
    assert (story.round.number, proposal_queries.by_code(c).state) == (1, "not_funded")
    log = sees("resident01", "/log/QH/entries")
    assert ("30天内重新投票" in log, "资金中还剩¥5,000.00" in log) == (False, True)
    assert "因剩余资金不足，您的提案“健身角”不再重新表决" in sees("resident01", "/letters")
    assert "不再重新投票" in sees("resident05", "/letters")
    audit_log = sees("auditor", "/audit/journal")  # it tells of no vote that was not held
    assert ("未入选" in audit_log, "居民投票未入选" in audit_log) == (True, False)
    assert not [finding.what for check in CHECKS for finding in check()]


@pytest.mark.parametrize("cost", [5_000, 5_200], ids=["to the fen", "with the allowance"])
def test_repeat_round_is_held_when_a_proposal_just_fits_remaining_budget(
    story: VotingScenario, cost: int
) -> None:
    *_, c = void_round_with_5000_left(story, cost)
    story.pass_days(1)
    voids.adopted(story, [[c]] * 20)
    assert (story.round.number, proposal_queries.by_code(c).state) == (2, "selected")


def test_pending_district_review_delays_repeat_round_at_most_thirty_days(story: VotingScenario, sees) -> None:
    _, b, c = void_round_with_5000_left(story, with_district=True)
    story.pass_days(1)
    assert "已作废，能否重新表决取决于区里的复议" in sees("district", "/desk")
    for address in (FIRST, f"/proposals/{c}"):
        assert "资金仍不足，则不再表决" in sees("resident02", address)
    for address in ("/", "/c/FT-LH", CYCLE):  # the cycle stays at resolving while a proposal waits
        page = sees("resident02", address)
        assert ("正在审定和实施" in page, "尚有提案待重新表决" in page) == (False, True)
    assert "查看提案，提问或发表您的看法" in sees("resident02", "/c/FT-LH")
    story.to(story.round.state_since + timedelta(days=28))
    assert proposal_queries.by_code(c).state == "on_ballot"
    story.pass_days(1)
    assert [proposal_queries.by_code(code).state for code in (b, c)] == ["reconsidering", "not_funded"]
    assert funds_queries.balance(story.cycle.id, "reserved") == Money.yuan(35_000)
    assert "取决于区里的复议" not in sees("district", "/desk")
    refuse(story, b, "district")
    story.pass_days(1)
    assert (story.round.number, funds_queries.balance(story.cycle.id, "pool")) == (1, Money.yuan(40_000))


def test_unready_proposal_does_not_delay_repeat_round_beyond_thirty_days(story: VotingScenario) -> None:
    story.open_cycle(freeze_days=90)
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    story.propose("夜间照明", 45_000)
    voids.void(story)
    latest = story.clock.now() + timedelta(days=30)
    story.to(latest - timedelta(days=1))
    assert (story.round.number, story.round.opens_at <= latest) == (2, True)


def test_void_round_page_announces_repeat_vote_only_until_it_is_held(voting: VotingScenario, sees) -> None:
    voids.void(voting)
    assert "将重新投票" in sees("resident02", FIRST)
    voting.pass_days(1)
    voids.adopted(voting, [voting.codes[:1]] * 20)
    assert "将重新投票" not in sees("resident02", FIRST)


def test_void_council_round_page_announces_new_council_decision_not_ballot(
    story: VotingScenario, sees
) -> None:
    story.open_cycle(resolve_by="council")
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    voids.void(story)
    page = sees("resident02", FIRST)
    assert ("将重新投票" in page, "将重新交付表决" in page) == (False, True)


def test_proposal_timeline_does_not_mention_repeat_vote_never_held(story: VotingScenario, sees) -> None:
    *_, c = void_round_with_5000_left(story, with_district=True)
    story.to(story.clock.now() + timedelta(days=30))
    page = sees("resident02", f"/proposals/{c}")
    assert (page.count("居民投票未入选"), page.count("未重新表决，本批次不予实施")) == (1, 1)


def test_proposal_excluded_by_group_shows_that_reason_not_lack_of_money(story: VotingScenario, sees) -> None:
    story.open_cycle(pool=100_000_00, caps=dict.fromkeys(("service", "goods", "works"), 90_000_00))
    a, b, c = (
        proposal.code for proposal in story.advance({"花园凉亭": 85_000, "花园座椅": 3_000, "健身角": 15_000})
    )
    with begin_write() as now:
        exclusive_group_actions.make(story.actor("moderator"), story.cycle, "同一个花园", [a, b], now)
    story.freeze()
    notice = voids.adopted(story, [[a]] * 17)
    voids.acknowledge_at_deadline(story, objection := voids.object_to(story, notice, c))
    story.to(notice.gate_unconfirmed_at)
    voids.approve(story, a)
    voids.uphold(story, objection)
    story.to(story.clock.now())
    assert "因年度资金余额不足" in sees("resident02", f"/proposals/{c}")
    assert "与本提案互斥的提案已立项" in sees("resident02", f"/proposals/{b}")


@pytest.mark.parametrize(("who", "again"), [("residents", "内重新投票"), ("council", "内重新表决")])
def test_void_motion_and_log_name_the_kind_of_vote_to_be_repeated(
    story: VotingScenario, sees, who: str, again: str
) -> None:
    story.open_cycle(resolve_by=who)
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    assert again in sees("council01", FIRST)
    with begin_write() as now:
        result_actions.ask_void(story.actor("council01"), story.round, "list", "费用不符。", now)
        [due] = hooks.voids_due(story.round.place_id, now)
        assert again in repr(due)
        hooks.void_decided(story.round.id, "carry", story.actor("moderator"), now)
    story.to(story.clock.now())
    assert again in sees("council01", "/log/QH/entries")
