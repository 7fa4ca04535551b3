"""Replacing a contractor, and third-party repairs paid from the retention, over HTTP."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

import pytest

from builders.project_pages import ProjectPages
from builders.projects import Works, credit
from micro_projects.execution.contractors import performance_records
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.project import queries
from support.client import read_refusal
from support.people import People

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def pay_over_http(people: People, works: Works, login: str, what: str, amount: str, number: int) -> None:
    """Asked for by a firm, checked and released by two others."""
    base = f"/projects/{works.code}/payments"
    issuer = credit(int(login[-1]))
    page = people.as_(login).get(f"{base}/new")
    assert f'value="{what}"' in page
    people.post(f"{base}/new", what=what, amount=amount, issuer=issuer, number=f"{works.code[-3:]}-{number}")
    people.as_("worker1").post(f"{base}/{number}/verify")
    people.as_("finance").post(f"{base}/{number}/release")


def choices(page: str, name: str) -> list[str]:
    """What a list of a form offers."""
    options = page.split(f'name="{name}"')[1].split("</select>")[0]
    return re.findall(r'<option[^>]*value="([^"]+)"', options)


def test_replaced_contractor_is_paid_for_work_and_repays_unearned_advance(
    works: Works, client: Client
) -> None:
    works.to_execution().paid("advance", 4_000).verified(1)
    people, base = People(client), f"/projects/{works.code}"
    assert "提请更换承接单位" in people.as_("officer").get(base)
    people.get(f"{base}/replace")
    assert "请填写此项" in people.post(f"{base}/replace", 422, reason="")
    people.post(f"{base}/replace", reason="停工四十天", fault="contractor")
    assert "承接单位的说明期限尚未届满" in people.as_("finance").get(base)
    assert "停工四十天" in people.as_("contractor1").get(f"{base}/termination/side")
    people.post(f"{base}/termination/side", text="材料没有到货")
    assert "材料没有到货" in people.as_("finance").get(f"{base}/replace/decision")
    people.post(f"{base}/replace/decision", replace="yes")
    page = people.as_("contractor1").get(base)
    assert "原承接单位尚未退回预付款¥2,800" in page
    assert "申请付款" in page
    assert "就已核实的工作申请付款" in people.get("/desk")
    pay_over_http(people, works, "contractor1", "milestone:1", "3000", 2)
    assert "就已核实的工作申请付款" not in people.as_("contractor1").get("/desk")
    assert "暂无可申请的款项" in people.get(f"{base}/payments/new")
    people.as_("finance").get(f"{base}/reclaim")
    people.post(f"{base}/reclaim")
    people.post(f"{base}/reclaim", 409)
    assert "尚未退回预付款" not in people.get(base)
    assert funds_queries.reconcile() == []


def test_third_party_repair_is_paid_from_retention(works: Works, client: Client) -> None:
    works.registered(1, 2).born().procuring().quoted(contractor2=16_000).awarded("contractor2").contracted()
    works.born().procuring().quoted().awarded().contracted().executing().paid("advance", 4_000)
    works.verified(1, 2).paid("milestone", 3_000, 1).accepted().paid("milestone", 7_000, 2).settled()
    people, base = People(client), f"/projects/{works.code}"
    assert "尚有¥300.00质保金" in people.get(f"{base}/warranty")
    sent = people.as_("resident10").client.post(
        f"/matters/new?about={works.code}", data={"topic": "work", "text": "椅背断裂"}
    )
    assert sent.status_code == 303
    page = people.as_("officer").get(f"{base}/warranty")
    assert "尚有1件未办结" in page
    order = {"amount": "1,00.5", "reason": "催了三次没有修"}
    form = people.get(f"{base}/warranty/mend")
    for name in ("defect", "firm"):
        order[name] = choices(form, name)[-1]
    assert "最多保留两位小数" in people.post(f"{base}/warranty/mend", 422, **order)
    order["amount"] = "100"
    assert read_refusal(people.post(f"{base}/warranty/mend", 409, **order)) == "contractor_has_time"
    works.pass_days(20)
    assert "质保金可用余额仅" in people.as_("officer").post(
        f"{base}/warranty/mend", 422, **order | {"amount": "301"}
    )
    people.post(f"{base}/warranty/mend", **order)
    people.post(f"{base}/warranty/mend", 409, **order)
    assert "代修缺陷，修复后申请付款" in people.as_("contractor2").get("/desk")
    assert f"{base}/payments/new" in people.get(base)
    assert "代修费，最多¥100.00" in people.get(f"{base}/payments/new")
    repair_option = re.search(r'value="(mending:[0-9]+)"', people.get(f"{base}/payments/new"))
    assert repair_option
    pay_over_http(people, works, "contractor2", repair_option[1], "90", 4)
    assert "尚有¥210.00质保金" in people.get(f"{base}/warranty")
    assert "代修费，最多¥10.00" in people.as_("contractor2").get(f"{base}/payments/new")
    assert funds_queries.reconcile() == []


@pytest.mark.each_database
def test_repair_contractor_is_reminded_and_order_expires_after_90_days(
    works: Works, client: Client, pages: ProjectPages
) -> None:
    works.registered(1, 2).born().procuring().quoted(contractor2=16_000).awarded("contractor2").contracted()
    works.born(title="修路灯").to_the_end()
    people = People(client).as_("resident10")
    people.post(f"/matters/new?about={works.code}", topic="work", text="椅背断裂")
    works.pass_days(20)
    form = pages.opens("officer", "/warranty/mend").html
    chosen = {name: choices(form, name)[-1] for name in ("defect", "firm")}
    pages.press("officer", "/warranty/mend", amount="100", reason="催了三次没有修", **chosen)
    contractor_id = queries.contracts(works.project.id)[0].contractor_id
    late = performance_records.records([contractor_id])[contractor_id].late
    works.pass_days(89)
    assert "mend" in pages.waits()
    reminder = "项目“修路灯”中由代修单位办理的一个环节到期尚无办理记录"
    assert "由代修单位办理" in pages.read("")
    assert reminder in pages.letters("contractor2")
    assert reminder not in pages.letters("contractor1")
    works.pass_days(1)
    assert "mend" not in pages.waits()
    assert "90天内未登记您的单位就项目" in pages.letters("contractor2")
    assert performance_records.records([contractor_id])[contractor_id].late == late
