"""Money reserved after a void round for a proposal that the district may still approve."""

from __future__ import annotations

from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.batches import close_year
from builders.objections import Objecting
from builders.visitors import Visits
from micro_projects.community.inbox.models import Notification
from micro_projects.community.messaging.models import Announcement
from micro_projects.disclosure.objections.models import Objection
from micro_projects.execution.money.funds import actions, hooks, integrity, queries
from micro_projects.execution.money.funds.freezes import actions as freeze_actions
from micro_projects.execution.money.funds.freezes.models import MoneyFreeze
from micro_projects.execution.money.funds.top_ups import actions as top_up_actions
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.screening import decision_actions
from micro_projects.voting import jobs
from micro_projects.voting.results import actions as result_actions
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support import voids
from support.state_cache import cached_state
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def year(inside, clock, founded) -> VotingScenario:
    return VotingScenario(inside, clock, founded)


def get_checked_balances(year: VotingScenario, *kinds: str) -> list[int]:
    assert not [finding for check in integrity.CHECKS for finding in check()]
    return [queries.balance(year.cycle.id, kind).fen // 100 for kind in kinds]


def decide_proposal(year: VotingScenario, code: str, approved: bool, who: str = "district") -> None:
    decide = decision_actions.decide_finally if who == "district" else decision_actions.decide
    with begin_write() as now:
        ruling = decision_actions.Ruling(approved, "〔2026〕2号", None, "权属", ground="title")
        decide(year.actor(who), proposal_queries.by_code(code), ruling, now)


@cached_state
def void_round_with_pending_appeal(year: VotingScenario) -> list[str]:
    """Of ¥90,000 the first is approved and the second with the district; the third lost, and the round is void."""
    caps = dict.fromkeys(("service", "goods", "works"), 60_000_00)
    year.open_cycle(pool=100_000_00, caps=caps, rule="greedy")
    year.advance({"长者饭堂": 30_000, "夜间照明": 40_000, "健身角": 15_000})
    year.freeze()
    a, b, c = codes = year.codes
    notice = voids.adopted(year, [[a, b]] * 15 + [[a]] * 2)
    voids.acknowledge_at_deadline(year, objection := voids.object_to(year, notice, c))
    year.to(notice.gate_unconfirmed_at)
    voids.approve(year, a)
    decide_proposal(year, b, False, "officer")
    with begin_write() as now:
        decision_actions.record_referral_vote(
            proposal_queries.by_code(b).id, True, year.actor("moderator"), now
        )
    voids.uphold(year, objection)
    return codes


@pytest.mark.parametrize("approved", [True, False])
@pytest.mark.parametrize("early", [True, False])
def test_funds_held_for_appeal_are_committed_or_released_on_decision(
    year: VotingScenario, approved: bool, early: bool
) -> None:
    _, b, c = void_round_with_pending_appeal(year)
    assert get_checked_balances(year, "pool", "reserved") == [20_000, 40_000]
    if early:
        decide_proposal(year, b, approved)
    year.pass_days(1)
    with begin_write() as now:
        asked = result_actions.ask_void(year.actor("council01"), year.round, "channel", "有问题。", now)
        result_actions.consent_void(year.actor("district"), year.round, asked, now)
        result_actions.void_decided(year.actor("moderator"), year.round, True, now)
    year.pass_days(1)
    assert (year.round.number, year.round.budget.fen) == (3, (60 if early and not approved else 20) * 1000_00)
    year.to(voids.adopted(year, [[c]] * 20).gate_unconfirmed_at)
    voids.approve(year, c)
    if not early:
        assert get_checked_balances(year, "pool", "reserved") == [0, 45_000]
        decide_proposal(year, b, approved)
    year.pass_days(1)
    assert get_checked_balances(year, "pool", "reserved") == [5_000 if approved else 45_000, 0]


def test_voided_round_log_entry_states_released_and_reserved_amounts(year: VotingScenario) -> None:
    void_round_with_pending_appeal(year)
    expected = "预算中的¥20,000.00退回年度资金；¥40,000.00留给还可能经复议立项的提案"
    assert expected in Visits(year.app, year.clock).sees("", "/log/QH/entries")


def test_urgent_reserve_is_available_after_legacy_full_budget_release(year: VotingScenario) -> None:
    void_round_with_pending_appeal(year)
    with begin_write() as now:
        rest = [("reserved", "pool", Money.yuan(40_000))]
        message = build_message(actions.VOIDED, amount=Money.yuan(40_000))
        actions.post(year.actor("officer"), "release", year.round.subject, rest, message, now)
    assert hooks.urgent_available(year.cycle.id) == Money.yuan(5_000)


def test_year_closes_after_voided_round_once_appeal_period_expires(year: VotingScenario) -> None:
    year.open_cycle()
    year.advance({"长者饭堂": 60_000})
    year.freeze()
    [code], visits = year.codes, Objecting(year)
    notice = voids.adopted(year, [[code]] * 20)
    year.to(notice.gate_unconfirmed_at)
    decide_proposal(year, code, False, "officer")
    visits.decides(visits.takes_up(visits.letter(notice, "procedure")), "procedure")
    year.pass_days(1)
    assert (year.round.state, year.cycle.state, get_checked_balances(year, "reserved")) == (
        "void",
        "open",
        [60_000],
    )
    year.to(decision_actions.get_referral_deadline(proposal_queries.by_code(code)))
    year.pass_days(2)
    close_year(year)
    assert (year.cycle.state, get_checked_balances(year, "pool", "reserved")) == ("ended", [0, 0])


def test_year_closes_after_second_round_is_voided_during_notice(year: VotingScenario) -> None:
    year.open_cycle(pool=100_000_00, caps=dict.fromkeys(("service", "goods", "works"), 90_000_00))
    year.advance({"长者饭堂": 85_000, "夜间照明": 4_000, "健身角": 15_000})
    year.freeze()
    a, b, _ = year.codes
    notice = voids.adopted(year, [[a]] * 17)
    voids.acknowledge_at_deadline(year, objection := voids.object_to(year, notice, b))
    year.to(notice.gate_unconfirmed_at)
    decide_proposal(year, a, False, "officer")
    with begin_write() as now:
        decision_actions.record_referral_vote(
            proposal_queries.by_code(a).id, True, year.actor("moderator"), now
        )
    voids.uphold(year, objection)
    year.pass_days(1)
    notice = voids.adopted(year, [[b]] * 17)
    proposal_objection, round_objection = (
        voids.object_to(year, notice, b),
        voids.object_to(year, notice, who="resident03"),
    )
    voids.uphold(year, proposal_objection, "substance")
    voids.uphold(year, round_objection)
    year.to(year.clock.now() + timedelta(days=30))
    assert (year.cycle.state, get_checked_balances(year, "reserved")) == ("open", [85_000])
    decide_proposal(year, a, False)
    year.pass_days(2)
    close_year(year)
    assert (year.cycle.state, get_checked_balances(year, "pool", "reserved")) == ("ended", [0, 0])


# -- beyond the budget, and while the money is frozen ----------------------------------------------------


@cached_state
def prepare_over_budget_round(
    year: VotingScenario, *, with_district: bool = True
) -> tuple[list[str], Objection]:
    """¥93,000 won of ¥90,000; the first is approved, the second as well or with the district; the third objected to."""
    caps = dict.fromkeys(("service", "goods", "works"), 60_000_00)
    year.open_cycle(pool=100_000_00, caps=caps, overshoot=400, rule="greedy")
    year.advance({"长者饭堂": 50_000, "夜间照明": 43_000, "健身角": 10_200})
    year.freeze()
    a, b, c = codes = year.codes
    notice = voids.adopted(year, [[a, b]] * 15 + [[a]] * 2)
    voids.acknowledge_at_deadline(year, objection := voids.object_to(year, notice, c))
    year.to(notice.gate_unconfirmed_at)
    voids.approve(year, a)
    decide_proposal(year, b, not with_district, "officer")
    if with_district:
        with begin_write() as now:
            decision_actions.record_referral_vote(
                proposal_queries.by_code(b).id, True, year.actor("moderator"), now
            )
    return codes, objection


def freeze_funds(year: VotingScenario, document: str = "执保58号") -> MoneyFreeze:
    with begin_write() as now:
        row = freeze_actions.ask(
            year.actor("district"), year.cycle, year.cycle.subject, "court", document, now
        )
        freeze_actions.confirm(year.actor("finance"), year.cycle, row, now)
    return row


def lift_freeze(year: VotingScenario, row: MoneyFreeze) -> None:
    with begin_write() as now:
        freeze_actions.ask_thaw(year.actor("district"), year.cycle, row, "执保58号之一", now)
        freeze_actions.thaw(year.actor("finance"), year.cycle, row, now)


def test_voided_round_also_reserves_overshoot_for_pending_appeal(year: VotingScenario) -> None:
    (_, b, _), objection = prepare_over_budget_round(year)
    voids.uphold(year, objection)
    assert get_checked_balances(year, "pool", "reserved", "urgent_reserve") == [0, 43_000, 2_000]
    year.pass_days(1)
    decide_proposal(year, b, True)
    assert get_checked_balances(year, "pool", "reserved", "urgent_reserve") == [0, 0, 2_000]


@pytest.mark.parametrize("yuan", [10_000, 10_200])
def test_repeat_round_allows_no_overshoot_once_one_was_funded(year: VotingScenario, yuan: int) -> None:
    (_, _, c), objection = prepare_over_budget_round(year, with_district=False)
    with begin_write() as now:
        row = top_up_actions.record(
            year.actor("district"), year.cycle, Money.yuan(yuan), "财〔2026〕9号", "追加", now
        )
        top_up_actions.confirm(year.actor("finance"), year.cycle, row, now)
    voids.uphold(year, objection)
    year.pass_days(1)
    if yuan < 10_200:
        assert (year.round.number, proposal_queries.by_code(c).state) == (1, "not_funded")
    else:
        assert (year.round.number, year.round.budget, year.round.overshoot) == (2, Money.yuan(yuan), 0)


def test_round_voided_during_funds_freeze_is_repeated_after_last_unfreeze(year: VotingScenario) -> None:
    year.open_cycle()
    year.advance({"长者饭堂": 60_000})
    year.freeze()
    objection = voids.object_to(year, voids.adopted(year, [year.codes] * 20))
    first, second = freeze_funds(year), freeze_funds(year, "审决3号")
    voids.uphold(year, objection)
    lift_freeze(year, first)
    year.pass_days(1)
    assert (year.round.state, get_checked_balances(year, "pool", "reserved")) == ("void", [0, 1_800_000])
    lift_freeze(year, second)
    assert get_checked_balances(year, "pool", "reserved") == [1_800_000, 0]
    year.pass_days(1)
    assert (year.round.number, year.round.budget) == (2, Money.yuan(1_800_000))
    lift_freeze(year, freeze_funds(year, "审决4号"))
    assert get_checked_balances(year, "pool", "reserved") == [0, 1_800_000]


def test_vote_page_of_voided_round_does_not_promise_revote(year: VotingScenario) -> None:
    year.open_cycle()
    year.advance({"长者饭堂": 60_000})
    year.freeze()
    [code], visits = year.codes, Objecting(year)
    notice = voids.adopted(year, [[code]] * 20)
    year.to(notice.gate_unconfirmed_at)
    voids.approve(year, code)
    visits.decides(visits.takes_up(visits.letter(notice, "procedure")), "procedure")
    page_text = visits.sees("resident01", f"/rounds/{year.round.code}/vote")
    assert "本轮投票已作废" in page_text
    assert "如重新投票，将在开始时另行通知" in page_text


def test_round_with_overshoot_cannot_be_voided_while_funds_are_frozen(year: VotingScenario) -> None:
    _, objection = prepare_over_budget_round(year)
    order = freeze_funds(year)
    with pytest.raises(Refused, match="money_frozen"):
        voids.uphold(year, objection)
    assert (year.round.state, get_checked_balances(year, "reserved", "urgent_reserve")) == (
        "adopted",
        [40_000, 5_000],
    )
    lift_freeze(year, order)
    voids.uphold(year, objection)
    assert (year.round.state, get_checked_balances(year, "reserved", "urgent_reserve")) == (
        "void",
        [43_000, 2_000],
    )


def test_repeat_round_waits_for_appeal_decision_when_budget_is_empty(year: VotingScenario) -> None:
    (_, b, c), objection = prepare_over_budget_round(year)
    voids.uphold(year, objection)
    year.pass_days(2)
    assert (year.round.number, proposal_queries.by_code(c).state) == (1, "on_ballot")
    assert "复议结束后" in Visits(year.app, year.clock).sees("", f"/proposals/{c}")
    decide_proposal(year, b, False)
    year.pass_days(1)
    assert (year.round.number, year.round.budget, year.round.overshoot) == (2, Money.yuan(43_000), 0)
    year.to(voids.adopted(year, [[c]] * 20).gate_unconfirmed_at)
    voids.approve(year, c)
    assert get_checked_balances(year, "pool", "reserved", "urgent_reserve") == [32_800, 0, 2_000]


@pytest.mark.parametrize("with_district", [True, False])
def test_voided_round_is_not_repeated_without_budget(year: VotingScenario, with_district: bool) -> None:
    (_, b, c), objection = prepare_over_budget_round(year, with_district=with_district)
    voids.uphold(year, objection)
    if with_district:
        decide_proposal(year, b, True)
    year.pass_days(2)
    assert (year.round.number, proposal_queries.by_code(c).state) == (1, "not_funded")
    visits = Visits(year.app, year.clock)
    assert visits.sees("", "/log/QH/entries").count("还在等表决的提案本年度办不了") == 1
    page = visits.sees("", f"/proposals/{c}")
    assert [phrase in page for phrase in ("年度资金余额不足", "查看项目进展")] == [True, False]
    assert "将重新投票" not in visits.sees("", f"/rounds/{year.round.code}")


@pytest.mark.parametrize("with_district", [True, False])
def test_revote_is_not_announced_while_budget_is_uncertain(year: VotingScenario, with_district: bool) -> None:
    *_, objection = prepare_over_budget_round(year, with_district=with_district)
    voids.uphold(year, objection)
    visits = Visits(year.app, year.clock)
    assert "将重新投票" not in visits.sees("", f"/rounds/{year.round.code}")
    log = visits.sees("", "/log/QH/entries")
    assert ("30天内重新投票" in log, "是否重新表决，另行公开" in log) == (False, True)
    year.pass_days(1)
    messages = " ".join(db.session.scalars(select(Notification.msgid).union(select(Announcement.msgid))))
    assert "是否重新表决，确定后将另行通知" in messages
    assert "重新交由居民投票" not in messages
    assert "重新投票开始时" not in messages


def test_revote_is_announced_when_budget_is_available(year: VotingScenario) -> None:
    void_round_with_pending_appeal(year)
    visits = Visits(year.app, year.clock)
    assert "将重新投票" in visits.sees("", f"/rounds/{year.round.code}")
    assert "30天内重新投票" in visits.sees("", "/log/QH/entries")


def test_job_key_for_unrepeated_round_is_stable_over_time(year: VotingScenario) -> None:
    *_, objection = prepare_over_budget_round(year, with_district=False)
    voids.uphold(year, objection)
    [first], [second] = (list(jobs.to_freeze(year.clock.now() + timedelta(seconds=n))) for n in (0, 1))
    assert first.key == second.key
