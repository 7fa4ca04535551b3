"""Returning, rejecting, reducing and ending through the pages, and the resulting notifications."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from builders.page_navigation import PageNavigator, published_facts
from builders.project_pages import ProjectPages
from builders.projects import SUPERVISOR, Works
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.web.transactions import begin_write

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]
WITH_PHONE = "请打13800138000"


def decide_termination_motion(works: Works, outcome: str) -> None:
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "project.terminate", works.project.id, outcome, works.as_("moderator"), now
        )


def test_returned_request_and_declined_reversal_send_notifications(works: Works, client: Client) -> None:
    works.to_execution().requested("advance", 4_000)
    people, base = PageNavigator(client), f"/projects/{works.code}"
    form = people.as_("worker1").follow(base, "核对第1号付款申请", "退回")
    assert WITH_PHONE in people.send(form, status=422, reason=WITH_PHONE).text
    assert "退回理由抬头不对" in people.send(form, reason="抬头不对").text
    assert "被退回，理由：抬头不对" in people.as_("contractor1").get("/letters")

    works.paid("advance", 4_000)
    form = people.as_("finance").follow(f"{base}/payments/2", "冲回被退回或错付的款项")
    assert "查看账户后确认" not in people.send(form, cause="bank", reason="退汇").text
    form = people.as_("officer").follow("/desk", "已经冲回", "查看账户后确认", "款项未退回")
    assert "未冲回，付款仍然有效" in people.send(form, reason="账上没有").text
    assert "已经冲回" not in people.get("/desk")
    assert "仍然有效。理由：账上没有" in people.as_("finance").get("/letters")
    assert not published_facts("money.reverse")


def test_contractor_is_notified_of_inspection_and_variation_results(works: Works, client: Client) -> None:
    works.to_execution().delivered(1)
    people, base = PageNavigator(client), f"/projects/{works.code}"
    form = people.as_(SUPERVISOR).follow(base, "查验节点")
    assert "查验不合格，退回" in people.send(form, passed="no", text="少一张。").text
    form = people.as_("contractor1").follow(base, "提出变更")
    unsaid = people.send(form, status=422, direction="more", days="5", reason="加扶手，多三百元").text
    assert "请在下方填写变化金额" in unsaid
    people.send(form, direction="more", amount="100", reason="加扶手")
    people.send(people.as_("officer").follow(base, "确认变更", "不予确认"), reason="报价里已经有")
    assert "报价里已经有" in published_facts("project.variation_ended")[0]
    form = people.as_("worker1").follow(base, "提出变更")
    people.send(form, direction="less", amount="100", reason="少一张")
    assert (
        "合同金额¥16,000（变更后¥15,900）" in people.send(people.as_("officer").follow(base, "确认变更")).text
    )
    notifications = people.as_("contractor1").get("/letters")
    for phrase in ("“第1步”未通过", "第1号变更未生效", "第2号变更已经生效"):
        assert phrase in notifications
    assert funds_queries.reconcile() == []


def test_contractor_is_notified_of_replacement_and_termination_decisions(
    works: Works, client: Client
) -> None:
    works.to_execution()
    people, base = PageNavigator(client), f"/projects/{works.code}"
    people.send(people.as_("officer").follow(base, "提请更换承接单位"), fault="nobody", reason="太慢")
    people.send(people.as_("contractor1").follow(base, "说明情况"), text="连日下雨")
    people.send(people.as_("finance").follow(base, "决定是否更换"), replace="no", reason="雨停就能做")
    for outcome in ("lose", "carry"):
        page = people.send(
            people.as_("worker1").follow(base, "提请终止"), fault="nobody", reason="场地另有用途"
        )
        assert "议事会等待表决" in page.text
        people.send(people.as_("contractor1").follow(base, "说明情况"), text="没有意见")
        decide_termination_motion(works, outcome)
    assert "签订合同后终止，未发生支出" in people.send(people.as_("officer").follow(base, "确认终止")).text
    assert len(published_facts("money.terminate")) == 1
    notifications = people.as_("contractor1").get("/letters")
    for phrase in ("财务给出的理由：雨停就能做", "未同意终止", "请停止尚未完成的工作"):
        assert phrase in notifications


def test_terminated_project_does_not_show_unearned_advance_as_spent(works: Works, client: Client) -> None:
    works.to_execution().paid("advance", 4_000).terminating()
    people, base = PageNavigator(client), f"/projects/{works.code}"
    page = people.send(people.as_("officer").follow(base, "确认终止"))
    assert "支出¥0；另有预付款¥4,000尚未退回" in page.text
    assert "已完成的工作和应退预付款¥4,000" in page.text
    assert "未发生支出" in people.send(people.as_("finance").follow(base, "到账后登记")).text


def test_reinvitation_is_offered_once_and_invalid_contract_is_not_printed(
    works: Works, client: Client
) -> None:
    works.born().registered().procuring().quoted()
    people, base = PageNavigator(client), f"/projects/{works.code}"
    people.send(people.as_("officer").follow(base, "看报价", "再次邀请报价"), text="再问一次")
    assert len(published_facts("project.invite")) == 2
    works.quoted()
    assert "再次邀请报价" not in people.as_("officer").follow(base, "看报价").text

    works.awarded()
    page, text = people.as_("officer").follow(base, "签订合同"), f"{base}/contract/text"
    assert f'formaction="{text}"' in page.html
    typed = page.form().values
    assert client.post(text, data=typed).mimetype == "application/pdf"
    for wrong, why in (({"amount": "16001"}, "¥16,000.00"), ({"milestones-0-weight": "1"}, "比重")):
        assert why in client.post(text, data=typed | wrong).text


def test_officer_can_waive_penalty_and_reject_acceptance_over_http(works: Works, client: Client) -> None:
    works.to_execution().pass_days(70)
    people, base = PageNavigator(client), f"/projects/{works.code}"
    form = people.as_("officer").follow(base, "截至今日应扣违约金¥80", "减免违约金")
    assert "由¥80.00减至¥30.00" in people.send(form, penalty="30", reason="雨季").text
    form = people.follow(base, "截至今日应扣违约金¥30", "减免违约金")
    people.send(form, penalty="0", reason="场地交晚了")
    assert "应扣违约金" not in people.get(base)

    works.verified(1, 2).asked_to_accept().looked_at()
    people.send(people.follow(base, "确认验收", "不合格，退回整改"), number="0", text="没有保修卡")
    assert works.project.state == "rectifying"
    assert len(published_facts("project.rectify")) == 1
    assert "整改" in people.as_("contractor1").get("/desk")


def test_unanswered_final_account_is_settled_as_drafted(works: Works, client: Client) -> None:
    works.to_execution().paid("advance", 4_000).verified(1, 2).paid("milestone", 3_000, 1)
    works.accepted().paid("milestone", 7_000, 2).pass_days(14)
    works.pass_days(30)
    people, base = PageNavigator(client), f"/projects/{works.code}"
    assert "已决算" in people.send(people.as_("finance").follow(base, "办理决算"), text="核对一致").text
    draft = settlement_queries.draft(works.project.id)
    assert draft is not None
    assert draft.state == "unanswered"


def test_final_account_reply_links_disappear_after_deadline(works: Works, pages: ProjectPages) -> None:
    works.to_execution().verified(1, 2).accepted().pass_days(14)
    assert "/account/agree" in pages.opens("contractor1", "/account").html
    works.pass_days(30)
    page = pages.opens("contractor1", "/account")
    assert "核对期限已过，草案维持不变" in page.text
    assert "/account/agree" not in page.html
    assert "/account/dispute" not in page.html
