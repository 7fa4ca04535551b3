"""What a void round keeps for a proposal that the district may still approve, followed to its end."""

from __future__ import annotations

from datetime import timedelta

import pytest
from sqlalchemy import select

from makers.batches import close_year
from makers.objecting import Objecting
from makers.visits import Visits
from micro_projects.community.delivery.models import Announcement
from micro_projects.community.letters.models import Letter
from micro_projects.disclosure.objections.models import Objection
from micro_projects.execution.funds import actions, checks, hooks, queries
from micro_projects.execution.funds.freezes import actions as freezes
from micro_projects.execution.funds.freezes.models import MoneyFreeze
from micro_projects.execution.funds.top_ups import actions as top_ups
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import queries as proposals
from micro_projects.proposals.screening import decision_actions
from micro_projects.voting import jobs
from micro_projects.voting.results import actions as results
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support import voids
from support.kept import kept
from support.voting import Story

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def year(inside, clock, founded) -> Story:
    return Story(inside, clock, founded)


def held(year: Story, *kinds: str) -> list[int]:
    assert not [finding for check in checks.CHECKS for finding in check()]
    return [queries.balance(year.cycle.id, kind).fen // 100 for kind in kinds]


def ruled(year: Story, code: str, approved: bool, who: str = "district") -> None:
    decide = decision_actions.decide_finally if who == "district" else decision_actions.decide
    with begin_write() as now:
        ruling = decision_actions.Ruling(approved, "〔2026〕2号", now.date(), "权属", ground="title")
        decide(year.actor(who), proposals.by_code(code), ruling, now)


@kept
def voided(year: Story) -> list[str]:
    """Of ¥90,000 the first is approved and the second with the district; the third lost, and the round is void."""
    caps = dict.fromkeys(("service", "goods", "works"), 60_000_00)
    year.open_cycle(pool=100_000_00, caps=caps, rule="greedy")
    year.advance({"长者饭堂": 30_000, "夜间照明": 40_000, "健身角": 15_000})
    year.freeze()
    a, b, c = codes = year.codes
    notice = voids.adopted(year, [[a, b]] * 15 + [[a]] * 2)
    voids.take_up_last(year, objection := voids.object_to(year, notice, c))
    year.to(notice.gate_unconfirmed_at)
    voids.approve(year, a)
    ruled(year, b, False, "officer")
    with begin_write() as now:
        decision_actions.asked(proposals.by_code(b).id, True, year.actor("moderator"), now)
    voids.uphold(year, objection)
    return codes


@pytest.mark.parametrize("approved", [True, False])
@pytest.mark.parametrize("early", [True, False])
def test_it_is_committed_or_goes_back_whenever_the_district_decides(
    year: Story, approved: bool, early: bool
) -> None:
    _, b, c = voided(year)
    assert held(year, "pool", "reserved") == [20_000, 40_000]
    if early:
        ruled(year, b, approved)
    year.pass_days(1)
    with begin_write() as now:
        asked = results.ask_void(year.actor("council01"), year.round, "channel", "有问题。", now)
        results.consent_void(year.actor("district"), year.round, asked, now)
        results.void_decided(year.actor("moderator"), year.round, True, now)
    year.pass_days(1)
    assert (year.round.number, year.round.budget.fen) == (3, (60 if early and not approved else 20) * 1000_00)
    year.to(voids.adopted(year, [[c]] * 20).gate_unconfirmed_at)
    voids.approve(year, c)
    if not early:
        assert held(year, "pool", "reserved") == [0, 45_000]
        ruled(year, b, approved)
    year.pass_days(1)
    assert held(year, "pool", "reserved") == [5_000 if approved else 45_000, 0]


def test_the_log_says_what_stays(year: Story) -> None:
    voided(year)
    expected = "预算中的¥20,000.00退回年度资金；¥40,000.00留给还可能经复议立项的提案"
    assert expected in Visits(year.app, year.clock).sees("", "/log/QH/entries")


def test_the_urgent_reserve_is_free_where_an_earlier_release_gave_the_whole_budget_back(year: Story) -> None:
    voided(year)
    with begin_write() as now:
        rest = [("reserved", "pool", Money.yuan(40_000))]
        message = build_message(actions.VOIDED, amount=Money.yuan(40_000))
        actions.post(year.actor("officer"), "release", year.round.subject, rest, message, now)
    assert hooks.urgent_available(year.cycle.id) == Money.yuan(5_000)


def test_the_year_closes_when_no_round_follows_and_the_refusal_stands(year: Story) -> None:
    year.open_cycle()
    year.advance({"长者饭堂": 60_000})
    year.freeze()
    [code], visits = year.codes, Objecting(year)
    notice = voids.adopted(year, [[code]] * 20)
    year.to(notice.gate_unconfirmed_at)
    ruled(year, code, False, "officer")
    visits.decides(visits.takes_up(visits.letter(notice, "procedure")), "procedure")
    year.pass_days(1)
    assert (year.round.state, year.cycle.state, held(year, "reserved")) == ("void", "open", [60_000])
    year.to(decision_actions.ask_until(proposals.by_code(code)))
    year.pass_days(2)
    close_year(year)
    assert (year.cycle.state, held(year, "pool", "reserved")) == ("ended", [0, 0])


def test_and_when_a_second_round_is_voided_before_its_notice_let_anything_go(year: Story) -> None:
    year.open_cycle(pool=100_000_00, caps=dict.fromkeys(("service", "goods", "works"), 90_000_00))
    year.advance({"长者饭堂": 85_000, "夜间照明": 4_000, "健身角": 15_000})
    year.freeze()
    a, b, _ = year.codes
    notice = voids.adopted(year, [[a]] * 17)
    voids.take_up_last(year, objection := voids.object_to(year, notice, b))
    year.to(notice.gate_unconfirmed_at)
    ruled(year, a, False, "officer")
    with begin_write() as now:
        decision_actions.asked(proposals.by_code(a).id, True, year.actor("moderator"), now)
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
    assert (year.cycle.state, held(year, "reserved")) == ("open", [85_000])
    ruled(year, a, False)
    year.pass_days(2)
    close_year(year)
    assert (year.cycle.state, held(year, "pool", "reserved")) == ("ended", [0, 0])


# -- beyond the budget, and while the money is frozen ----------------------------------------------------


@kept
def overshot(year: Story, *, with_district: bool = True) -> tuple[list[str], Objection]:
    """¥93,000 won of ¥90,000; the first is approved, the second as well or with the district; the third objected to."""
    caps = dict.fromkeys(("service", "goods", "works"), 60_000_00)
    year.open_cycle(pool=100_000_00, caps=caps, overshoot=400, rule="greedy")
    year.advance({"长者饭堂": 50_000, "夜间照明": 43_000, "健身角": 10_200})
    year.freeze()
    a, b, c = codes = year.codes
    notice = voids.adopted(year, [[a, b]] * 15 + [[a]] * 2)
    voids.take_up_last(year, objection := voids.object_to(year, notice, c))
    year.to(notice.gate_unconfirmed_at)
    voids.approve(year, a)
    ruled(year, b, not with_district, "officer")
    if with_district:
        with begin_write() as now:
            decision_actions.asked(proposals.by_code(b).id, True, year.actor("moderator"), now)
    return codes, objection


def stop(year: Story, document: str = "执保58号") -> MoneyFreeze:
    with begin_write() as now:
        row = freezes.ask(year.actor("district"), year.cycle, year.cycle.subject, "court", document, now)
        freezes.confirm(year.actor("finance"), year.cycle, row, now)
    return row


def lift(year: Story, row: MoneyFreeze) -> None:
    with begin_write() as now:
        freezes.ask_thaw(year.actor("district"), year.cycle, row, "执保58号之一", now)
        freezes.thaw(year.actor("finance"), year.cycle, row, now)


def test_what_goes_beyond_the_budget_is_kept_as_well(year: Story) -> None:
    (_, b, _), objection = overshot(year)
    voids.uphold(year, objection)
    assert held(year, "pool", "reserved", "urgent_reserve") == [0, 43_000, 2_000]
    year.pass_days(1)
    ruled(year, b, True)
    assert held(year, "pool", "reserved", "urgent_reserve") == [0, 0, 2_000]


@pytest.mark.parametrize("yuan", [10_000, 10_200])
def test_a_later_round_is_promised_no_overshoot_once_one_was_paid(year: Story, yuan: int) -> None:
    (_, _, c), objection = overshot(year, with_district=False)
    with begin_write() as now:
        row = top_ups.record(
            year.actor("district"), year.cycle, Money.yuan(yuan), "财〔2026〕9号", "追加", now
        )
        top_ups.confirm(year.actor("finance"), year.cycle, row, now)
    voids.uphold(year, objection)
    year.pass_days(1)
    if yuan < 10_200:
        assert (year.round.number, proposals.by_code(c).state) == (1, "not_funded")
    else:
        assert (year.round.number, year.round.budget, year.round.overshoot) == (2, Money.yuan(yuan), 0)


def test_a_round_is_voided_while_its_money_is_frozen_and_the_next_waits_for_it(year: Story) -> None:
    year.open_cycle()
    year.advance({"长者饭堂": 60_000})
    year.freeze()
    objection = voids.object_to(year, voids.adopted(year, [year.codes] * 20))
    first, second = stop(year), stop(year, "审决3号")
    voids.uphold(year, objection)
    lift(year, first)
    year.pass_days(1)
    assert (year.round.state, held(year, "pool", "reserved")) == ("void", [0, 1_800_000])
    lift(year, second)
    assert held(year, "pool", "reserved") == [1_800_000, 0]
    year.pass_days(1)
    assert (year.round.number, year.round.budget) == (2, Money.yuan(1_800_000))
    lift(year, stop(year, "审决4号"))
    assert held(year, "pool", "reserved") == [0, 1_800_000]


def test_no_page_promises_a_new_vote_where_none_follows(year: Story) -> None:
    year.open_cycle()
    year.advance({"长者饭堂": 60_000})
    year.freeze()
    [code], visits = year.codes, Objecting(year)
    notice = voids.adopted(year, [[code]] * 20)
    year.to(notice.gate_unconfirmed_at)
    voids.approve(year, code)
    visits.decides(visits.takes_up(visits.letter(notice, "procedure")), "procedure")
    page_text = visits.sees("resident01", f"/rounds/{year.round.code}/vote")
    assert "这一轮已经作废" in page_text
    assert "如果重新投票，开始时会另行通知" in page_text


def test_an_overshoot_is_not_kept_from_frozen_money_and_the_void_waits_for_the_thaw(year: Story) -> None:
    _, objection = overshot(year)
    order = stop(year)
    with pytest.raises(Refused, match="money_frozen"):
        voids.uphold(year, objection)
    assert (year.round.state, held(year, "reserved", "urgent_reserve")) == ("adopted", [40_000, 5_000])
    lift(year, order)
    voids.uphold(year, objection)
    assert (year.round.state, held(year, "reserved", "urgent_reserve")) == ("void", [43_000, 2_000])


def test_with_nothing_left_the_next_round_waits_for_what_the_district_refuses(year: Story) -> None:
    (_, b, c), objection = overshot(year)
    voids.uphold(year, objection)
    year.pass_days(2)
    assert (year.round.number, proposals.by_code(c).state) == (1, "on_ballot")
    assert "复议有了结果" in Visits(year.app, year.clock).sees("", f"/proposals/{c}")
    ruled(year, b, False)
    year.pass_days(1)
    assert (year.round.number, year.round.budget, year.round.overshoot) == (2, Money.yuan(43_000), 0)
    year.to(voids.adopted(year, [[c]] * 20).gate_unconfirmed_at)
    voids.approve(year, c)
    assert held(year, "pool", "reserved", "urgent_reserve") == [32_800, 0, 2_000]


@pytest.mark.parametrize("with_district", [True, False])
def test_nobody_is_asked_to_vote_over_no_money(year: Story, with_district: bool) -> None:
    (_, b, c), objection = overshot(year, with_district=with_district)
    voids.uphold(year, objection)
    if with_district:
        ruled(year, b, True)
    year.pass_days(2)
    assert (year.round.number, proposals.by_code(c).state) == (1, "not_funded")
    visits = Visits(year.app, year.clock)
    assert visits.sees("", "/log/QH/entries").count("还在等表决的提案本年度办不了") == 1
    page = visits.sees("", f"/proposals/{c}")
    assert [phrase in page for phrase in ("年度资金中已经没有钱", "查看项目进展")] == [True, False]
    assert "会重新投票" not in visits.sees("", f"/rounds/{year.round.code}")


@pytest.mark.parametrize("with_district", [True, False])
def test_no_new_vote_is_promised_while_the_money_for_one_is_in_doubt(
    year: Story, with_district: bool
) -> None:
    *_, objection = overshot(year, with_district=with_district)
    voids.uphold(year, objection)
    visits = Visits(year.app, year.clock)
    assert "会重新投票" not in visits.sees("", f"/rounds/{year.round.code}")
    log = visits.sees("", "/log/QH/entries")
    assert ("30天内重新投票" in log, "是否重新表决，另行公开" in log) == (False, True)
    year.pass_days(1)
    messages = " ".join(db.session.scalars(select(Letter.msgid).union(select(Announcement.msgid))))
    assert "是否重新表决，定了以后再告诉您" in messages
    assert "会重新交由居民投票" not in messages
    assert "重新投票开始时" not in messages


def test_a_new_vote_is_promised_where_the_money_for_one_is_there(year: Story) -> None:
    voided(year)
    visits = Visits(year.app, year.clock)
    assert "会重新投票" in visits.sees("", f"/rounds/{year.round.code}")
    assert "30天内重新投票" in visits.sees("", "/log/QH/entries")


def test_that_no_round_follows_is_one_piece_of_work_whenever_the_clock_asks(year: Story) -> None:
    *_, objection = overshot(year, with_district=False)
    voids.uphold(year, objection)
    [first], [second] = (list(jobs.to_freeze(year.clock.now() + timedelta(seconds=n))) for n in (0, 1))
    assert first.key == second.key
