"""Small purchases and self-run activities, from approval to settlement."""

from datetime import timedelta

import pytest
from sqlalchemy import text
from sqlalchemy.exc import DBAPIError

from builders.objections import Objecting, latest_notice
from builders.projects import SUPERVISOR, Works
from micro_projects.demo import small_purchase
from micro_projects.demo.stage import Stage
from micro_projects.demo.visitor import Stuck
from micro_projects.execution.bank import queries as bank_queries
from micro_projects.execution.payments import actions as payment_actions
from micro_projects.execution.project import queries
from micro_projects.execution.purchases.actions import can_purchase
from micro_projects.execution.termination.termination_actions import terminate, termination_decided
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.integrity_checks import findings

pytestmark = pytest.mark.founded

COST = Money.yuan(6_000)


@pytest.mark.integration
@pytest.mark.each_database
@pytest.mark.fast
def test_small_purchase_with_its_own_draw_is_settled_in_eleven_form_submissions(works, forms):
    works.overseen = False
    works.born(COST, "service", title="长者茶话会")
    stage, sent = Stage(works.app, works.clock, forms.connect, PASSWORD, lambda line: None), []
    for login in ("worker1", "worker2", "affairs", "officer", "finance", "moderator"):
        stage.by(login).client.event_hooks["request"].append(lambda request: sent.append(request.method))
    small_purchase.settle(stage, works.code)
    assert findings() == []
    assert sent.count("POST") == 11
    project = works.project
    account, (claim,) = queries.settlement(project.id), queries.payments(project.id)
    assert (account.paid, account.retention, account.remainder) == (Money.yuan(5_820), ZERO, Money.yuan(180))
    assert len({claim.requested_by, claim.verified_by, claim.released_by}) == 3
    assert (project.state, project.retention_until, list(queries.list_open_tasks(project.id))) == (
        "settled",
        None,
        [],
    )
    record = forms.open("", "/delivery").text
    assert "43人满意" in record
    assert "街坊茶点铺" in record
    assert "管养和保修不适用" in forms.sign_in("").get(f"/notices/{works.code}-E3").text
    assert "暂无单位登记" in forms.sign_in("").get("/contractors").text
    releases = forms.sign_in("").get("/open-data/FT-LH/2026/ocds-releases.json").file
    assert b'"direct"' in releases


def test_invalid_purchase_reports_error_and_stores_nothing(works, forms):
    works.born(COST, "service")
    tomorrow = (works.today() + timedelta(days=1)).isoformat()
    for changes, message in (
        ({"receipts-0-issued_on": "2025-12-31"}, "第1张票据的日期"),
        ({"receipts-1-amount": "5"}, "请附上这张票据"),
        ({"lines-0-delivered_on": tomorrow}, "日期或数值有误"),
        ({"asked": "41"}, "反馈人数有误"),
    ):
        with pytest.raises(Stuck, match=f"422.*{message}"):
            forms.record_purchase(**changes)
    assert (works.project.state, works.project.purchase, queries.contract(works.project.id)) == (
        "funded",
        "",
        None,
    )


def test_only_small_supervised_services_and_goods_can_be_purchased(works, forms):
    works.overseen = False
    assert not can_purchase(works.born(COST, "works").project)
    assert not can_purchase(works.born(Money(20_000_01), "goods").project)
    with pytest.raises(DBAPIError), begin_write():
        db.session.execute(text("UPDATE project SET purchase = 'shop' WHERE kind = 'works'"))
    assert can_purchase(works.born(Money(20_000_00), "goods").project)
    with pytest.raises(Stuck, match="尚无可监督"):
        forms.record_purchase()


def test_older_rules_keep_retention_and_allow_no_purchase(inside, clock, founded):
    works = Works(inside, clock, founded).begin()
    assert not can_purchase(works.born(kind="service").project)
    works.registered().procuring().quoted().awarded().contracted()
    assert queries.contract(works.project.id).retention == 300


@pytest.mark.parametrize("number", ["No. 00120034", ""])
def test_receipt_cannot_be_reused_in_another_project(works, forms, number):
    first = works.born(COST, "goods").code
    forms.record_purchase()
    works.born(COST, "service")
    with pytest.raises(Stuck, match=f"已在项目{first}中使用"):
        forms.record_purchase("worker2", **{"receipts-0-number": number})


def test_buyer_cannot_verify_purchase_and_payment_waits_for_notice(works, forms):
    works.born(COST, "service")
    forms.submit("worker1", "/purchase/date", planned_on=works.today().isoformat())
    assert "请居民监督员到场" in forms.sign_in(SUPERVISOR).get("/letters").text
    forms.record_purchase(satisfied="10")
    claim = queries.payment(works.project.id, 1)
    with pytest.raises(Refused) as refused, begin_write() as now:
        payment_actions.verify_payment(works.as_("worker1"), works.project, claim, now)
    assert refused.value.refusal.status == 403
    forms.cosign()
    with pytest.raises(Stuck, match="参加者满意率未达到"):
        forms.submit("officer", "/acceptance/accept")
    forms.submit("officer", "/acceptance/accept", reason="下雨改在室内，场地偏挤。")
    with pytest.raises(Refused) as refused, begin_write() as now:
        payment_actions.release_payment(works.as_("finance"), works.project, claim, now)
    assert "公示期满后才能报销" in str(refused.value.facts["conditions"])


@pytest.mark.integration
def test_rectified_purchase_pays_corrected_claim(works, forms):
    works.born(COST, "goods")
    forms.record_purchase()
    forms.submit(SUPERVISOR, "/acceptance/items/1/fail", text="多算了一箱。")
    with pytest.raises(Stuck, match="未填写理由"):
        forms.cosign(item5="not_applicable")
    forms.cosign(item5="not_applicable", reason="折叠凳没有说明书。")
    forms.submit("officer", "/payments/1/return", reason="多算了一箱。")
    assert "更正票据" in forms.sign_in("worker1").get("/desk").text
    with pytest.raises(Stuck, match="403"):
        forms.open("worker2", "/purchase/receipts")
    forms.submit("worker1", "/purchase/receipts", declared="y", **{"receipts-0-amount": "5500"})
    forms.submit("worker1", "/acceptance/items/1/mend", text="已经更正。")
    forms.submit(SUPERVISOR, "/acceptance/items/1/again", passed="yes")
    forms.submit("officer", "/acceptance/accept", maintainer="老年协会", signed_by="保管员")
    notice = forms.sign_in("").get(f"/notices/{works.code}-E3").text
    assert "到货40件，由老年协会保管" in notice
    assert "折叠凳没有说明书" in notice
    works.pass_days(14)
    forms.submit("finance", "/payments/2/return", reason="应按折后价。")
    with pytest.raises(Stuck, match="409"):
        forms.submit("finance", "/purchase/settle")
    forms.submit("worker1", "/purchase/receipts", declared="y", **{"receipts-0-amount": "5400"})
    forms.submit("officer", "/payments/3", action="/verify")
    forms.submit("finance", "/purchase/settle")
    account = queries.settlement(works.project.id)
    assert (account.paid, account.owed, account.remainder) == (Money.yuan(5_400), ZERO, Money.yuan(600))

    forms.submit("worker1", "/payee-account", bank="青禾银行", number="4000020109200001")
    finance, payee = forms.sign_in("finance"), queries.payment(works.project.id, 3).invoice_issuer
    finance.submit(f"/contractors/{payee}/account", called="0000-1", heard="4000020109200001")
    db.session.rollback()
    (line,) = bank_queries.to_order(works.project.path)
    assert line.is_ready
    assert line.amount == account.paid
    assert findings() == []


@pytest.mark.integration
def test_upheld_objection_requires_new_acceptance_before_reimbursement(works, forms):
    works.born(COST, "service")
    forms.record_purchase()
    forms.cosign()
    forms.submit("officer", "/acceptance/accept")
    people = Objecting(works)
    people.decides(
        people.takes_up(people.objects("resident05", latest_notice(works.project, "E3"), works.code)),
        "procedure",
    )
    db.session.rollback()
    assert works.project.state == "acceptance"
    first, repeated = db.session.execute(text("SELECT * FROM acceptance ORDER BY number")).mappings()
    assert repeated["participants_asked"] > 0
    changed = {
        name: repeated[name]
        for name in first.keys() - {"id", "requested_at"}
        if repeated[name] != first[name]
    }
    cleared = "cosigned_by cosigned_at confirmed_by confirmed_at maintainer signed_by signed_on"
    assert changed == {"number": 2, "because": "procedure", **dict.fromkeys(cleared.split())}
    assert "公示期满后才能报销" in forms.open("finance", "/payments/1").text
    forms.cosign()
    forms.submit("officer", "/acceptance/accept")
    works.pass_days(14)
    forms.submit("finance", "/purchase/settle")
    assert queries.settlement(works.project.id).paid == Money.yuan(5_800)
    assert findings() == []


@pytest.mark.integration
def test_a_terminated_purchase_returns_all_its_money(works, forms):
    works.born(COST, "service")
    forms.record_purchase()
    forms.submit("officer", "/payments/1/return", reason="活动没有办。")
    forms.submit("officer", "/termination", reason="活动没有办。", fault="community")
    forms.submit("worker1", "/termination/side", text="登记错了项目。")
    with begin_write() as now:
        termination_decided(works.project, True, works.as_("moderator"), now)
        assert terminate(works.as_("officer"), works.project, now).remainder == COST
    assert not queries.list_open_tasks(works.project.id)
    assert findings() == []
    with begin_write():
        columns = "project_id, payment_id, seller, title, number, issued_on, amount, file_id"
        db.session.execute(
            text(f"INSERT INTO purchase_receipt ({columns}) SELECT {columns} FROM purchase_receipt")
        )
    assert findings() == [f"project {works.code}: payment 1 differs from its receipts"]


@pytest.mark.integration
def test_overdue_purchase_task_names_worker_instead_of_contractor(works, forms):
    works.born(COST, "goods")
    forms.record_purchase()
    forms.submit(SUPERVISOR, "/acceptance/items/1/fail", text="多算了一箱。")
    forms.cosign()
    works.pass_days(45)
    inbox = forms.sign_in("officer").get("/letters").text
    assert "社区工作者" in inbox
    assert "承接单位" not in inbox
    assert "承接单位" not in forms.open("", "").text


@pytest.mark.integration
def test_purchase_pages_state_no_contract_delay_or_unmade_check(works, forms):
    works.born(COST, "service")
    with pytest.raises(Stuck, match="写明实际情况和原因"):
        forms.open("worker1", "/vary")
    forms.record_purchase()
    for path in ("/payments", "/payments/1"):
        assert "票据和实际花费相符" not in forms.open("officer", path).text
    forms.cosign()
    forms.submit("officer", "/acceptance/accept")
    works.pass_days(14)
    forms.submit("finance", "/purchase/settle")
    for kind in ("E3", "E4"):
        notice = forms.sign_in("").get(f"/notices/{works.code}-{kind}").text
        assert "逾期天数" not in notice
        assert "合同金额" not in notice


@pytest.mark.parametrize("asked", ["", "0"])
def test_activity_needs_no_survey(works, forms, asked):
    works.born(COST, "service")
    with pytest.raises(Stuck, match="未填写满意人数"):
        forms.record_purchase(asked="30", satisfied="")
    with pytest.raises(Stuck, match="反馈人数有误"):
        forms.record_purchase(asked=asked, satisfied="5")
    forms.record_purchase(asked=asked, satisfied=asked)
    forms.cosign()
    forms.submit("officer", "/acceptance/accept")
    notice = forms.sign_in("").get(f"/notices/{works.code}-E3").text
    assert "40人次参加；未登记参加者反馈" in notice
    assert "人满意" not in notice + forms.open("", "/delivery").text
    assert "反馈属实" not in notice
    assert findings() == []
