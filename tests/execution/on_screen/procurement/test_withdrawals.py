"""An officer asks to withdraw an award or an invitation, and finance decides."""

from datetime import timedelta

import pytest

from builders import papers
from builders.objections import Objecting, latest_notice
from builders.projects import Works, credit
from builders.purchases import ProjectForms
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.contracts.actions import contract
from micro_projects.execution.on_screen.procurement import actions, sealing
from micro_projects.execution.on_screen.procurement.award_actions import award
from micro_projects.execution.on_screen.procurement.opening_actions import open_quotations
from micro_projects.execution.on_screen.procurement.withdrawal_actions import (
    confirm_withdrawal,
    request_withdrawal,
)
from micro_projects.execution.project import award_queries
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.size_rules import may_purchase
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.integrity_checks import findings
from support.plain_sql import assert_sql_rejected

pytestmark = pytest.mark.founded
REASON = "对方来电放弃。"


def act(works, login, action, *arguments):
    with begin_write() as now:
        return action(works.as_(login), works.project, *arguments, now)


def get_refusal_code(works, login, action, *arguments):
    with pytest.raises(Refused) as refused:
        act(works, login, action, *arguments)
    return refused.value.refusal.code


def choose(works, number):
    act(works, "officer", award, award_queries.contractor(credit(number)).id, "按报价顺序。")


def withdraw(works):
    act(works, "officer", request_withdrawal, REASON)
    act(works, "finance", confirm_withdrawal)


@pytest.fixture
def works(inside, clock, founded):
    """A community that can buy on receipts."""
    builder = Works(inside, clock, founded)
    builder.begin(Ruleset(procedure="simplified", by_kind=True))
    builder.oversee()
    return builder


@pytest.fixture
def quoted(works):
    """Three quotations for ¥18,000, of which the last is too dear."""
    works.born().registered().procuring()
    return works.quoted(contractor1=16_000, contractor2=17_500, contractor3=18_001)


@pytest.mark.each_database
def test_runner_up_wins_within_the_approved_amount_after_a_full_notice(quoted, pages):
    works = quoted.awarded()
    forms = ProjectForms(works)
    signing = (contract, works.terms(), works.parts())
    assert pages.offers("officer", "/withdrawal")
    forms.submit("officer", "/withdrawal", reason="想换一家。")
    assert get_refusal_code(works, "officer", *signing) == "withdrawal_open"
    assert get_refusal_code(works, "officer", request_withdrawal, REASON) == "withdrawal_open"
    assert get_refusal_code(works, "officer", confirm_withdrawal) == "not_allowed"
    assert "申请撤回中选结果" in pages.letters("contractor1")
    forms.submit("finance", "/withdrawal/decide", confirmed="no", reason="对方并未放弃。")
    assert pages.waits() == ["contract"]

    forms.submit("officer", "/withdrawal", reason=REASON)
    assert pages.offers("finance", "/withdrawal/decide")
    forms.submit("finance", "/withdrawal/decide", confirmed="yes")
    assert funds_queries.balance(works.project.id, "committed") == Money.yuan(18_000)
    for number, code in ((1, "award_fell"), (3, "too_dear")):
        bidder = award_queries.contractor(credit(number))
        assert get_refusal_code(works, "officer", award, bidder.id, "顺延。") == code
    choose(works, 2)
    assert get_refusal_code(works, "officer", *signing) == "notice_running"

    visitor = forms.sign_in("")
    assert f"{REASON}查看此后的中选结果" in visitor.get(f"/notices/{works.code}-E1").text.replace(" ", "")
    new_notice = visitor.get(f"/notices/{works.code}-E1.2").text
    assert REASON in new_notice
    assert "+¥1,500" in new_notice
    assert "查看此后的中选结果" not in new_notice
    assert "青禾1号工程有限公司的中选结果已撤回" in forms.open("", "/procurement").text
    works.pass_days(14)
    assert works.contracted().project.state == "contracted"
    assert_sql_rejected("award_withdrawal_steps", "UPDATE award_withdrawal SET state = 'proposed'")
    assert findings() == []


def test_objection_to_a_withdrawn_award_holds_the_next_one_and_bars_receipts(quoted, pages):
    works = quoted
    choose(works, 1)
    Objecting(works).objects("resident05", latest_notice(works.project, "E1"), works.code)
    withdraw(works)
    choose(works, 2)
    works.pass_days(14)
    assert get_refusal_code(works, "officer", contract, works.terms(), works.parts()) == "held"
    withdraw(works)
    withdraw(works)  # now the invitation
    assert may_purchase("goods", works.project.approved, get_ruleset(works.project))
    assert (works.project.state, pages.waits()) == ("procuring", ["award"])


def test_upheld_objection_ends_the_request(quoted, pages):
    works = quoted
    choose(works, 1)
    people = Objecting(works)
    objection = people.objects("resident05", latest_notice(works.project, "E1"), works.code)
    act(works, "officer", request_withdrawal, REASON)
    people.decides(people.takes_up(objection), "substance")
    assert pages.waits() == ["award"]
    assert get_refusal_code(works, "finance", confirm_withdrawal) == "no_withdrawal"
    assert findings() == []


def test_withdrawn_invitation_is_no_attempt_and_its_prices_stay_sealed(works, pages):
    works.born(Money.yuan(60_000), "works").registered().procuring()
    quotation = (actions.quote, Money.yuan(50_000), 30, "")
    act(works, "contractor1", *quotation)
    key = award_queries.procurement(works.project.id).public_key
    withdraw(works)
    assert sealing.pairs().private(key) is None
    assert get_refusal_code(works, "contractor2", *quotation) == "invitation_void"
    assert get_refusal_code(works, "officer", request_withdrawal, REASON) == "nothing_to_withdraw"
    works.pass_days(14)
    assert get_refusal_code(works, "officer", open_quotations) == "invitation_void"
    assert "第1次报价邀请已撤回" in pages.read("officer", "/procurement")
    assert pages.offers("officer", "/reinvite")
    assert act(works, "officer", actions.reinvite, "改了规格。", works.now + timedelta(days=14)).attempt == 1
    assert findings() == []


def test_small_purchase_returns_to_receipts(works, pages):
    works.born(Money.yuan(6_000)).procuring()
    withdraw(works)
    assert (works.project.state, pages.waits()) == ("funded", [])
    assert pages.offers("officer", "/procure")
    papers.reimburse(works)
    assert works.project.state == "settled"
    assert findings() == []
