"""Small repairs: the receipt route, and the lighter contract with a handyman."""

from dataclasses import replace
from datetime import timedelta

import pytest

from builders.projects import SUPERVISOR, Works
from builders.purchases import make_uploads
from micro_projects.cycles.presets import build_ruleset
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.pictures import illustrate
from micro_projects.demo.visitor import Stuck
from micro_projects.disclosure.log.models import ContentPart
from micro_projects.execution.contractors import queries as contractor_queries
from micro_projects.execution.project import queries
from micro_projects.execution.services_and_goods.rules import adapt_rules, may_purchase
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from support.integrity_checks import findings

pytestmark = pytest.mark.founded

COST = Money.yuan(3_400)
RULES = Ruleset(procedure="simplified", by_kind=True, small_repairs=True)


@pytest.fixture
def works(inside, clock, founded):
    builder = Works(inside, clock, founded).begin(RULES)
    builder.oversee()
    return builder.born(COST, "works", title="修补台阶")


def record_repair(forms, done_on="", **photos):
    files = make_uploads("receipts-0-scan")
    files |= {
        name: ("steps.jpg", illustrate("台阶", moment), "image/jpeg") for name, moment in photos.items()
    }
    receipt = {
        "seller": "何师傅",
        "title": "人工和水泥",
        "amount": "3300",
        "issued_on": str(forms.works.today()),
    }
    fields = {f"receipts-0-{name}": value for name, value in receipt.items()} | {"done_on": done_on}
    path = f"/projects/{forms.works.code}/purchase"
    forms.sign_in("worker1").submit(path, "/purchase", files, text="已经补好。", declared="y", **fields)
    db.session.expire_all()


@pytest.mark.parametrize(
    ("ruleset", "fen", "is_small"),
    [
        (build_ruleset(), 20_000_00, True),
        (build_ruleset("standalone"), 3_400_00, True),
        (build_ruleset(), 20_000_01, False),
        (build_ruleset("standard"), 3_400_00, False),
        (replace(RULES, small_repairs=False), 3_400_00, False),
        (replace(RULES, by_kind=False), 3_400_00, False),
    ],
)
def test_only_small_works_under_the_rule_use_receipts_and_skip_retention(ruleset, fen, is_small):
    assert may_purchase("works", Money(fen), ruleset) == is_small
    assert adapt_rules("works", Money(fen), ruleset).retention == (0 if is_small else 300)


def test_rules_without_small_repairs_keep_their_frozen_form():
    assert b"small_repairs" not in Ruleset(procedure="simplified", by_kind=True).frozen()
    assert Ruleset.thawed(RULES.frozen()) == RULES


def test_repair_entered_a_week_late_shows_its_real_day(works, forms):
    approved_on = works.today()
    works.pass_days(7)
    with pytest.raises(Stuck, match="实际完成日期有误"):
        record_repair(forms, str(approved_on - timedelta(days=1)), before="before", after="after")
    record_repair(forms, str(approved_on), before="before", after="after")
    assert "2026年3月16日 周一（2026年3月23日 周一录入）" in forms.open("", "/milestones/1").text


def test_repair_is_reimbursed_against_a_receipt_and_two_photos(works, forms):
    assert "动工前须先拍照" in forms.open("worker1").text
    assert (
        "维修，请居民监督员到场"
        in forms.submit("worker1", "/purchase/date", planned_on=str(works.today())).text
    )
    with pytest.raises(Stuck, match=r"422.*施工前的照片.*提案中的照片.*合同"):
        record_repair(forms, after="after")
    with pytest.raises(Stuck, match=r"422.*两张不得相同"):
        record_repair(forms, before="after", after="after")
    record_repair(forms, before="before", after="after")
    checklist = forms.open(SUPERVISOR, "/acceptance/cosign").text
    assert all(text in checklist for text in ("施工前的照片", "确实做好了", "何师傅"))
    forms.cosign()
    forms.submit("officer", "/acceptance/accept", maintainer="物业服务处", signed_by="经理")
    works.pass_days(14)
    assert "改造前改造后" in forms.submit("finance", "/purchase/settle").text
    account = queries.settlement(works.project.id)
    assert (account.paid, account.retention, account.remainder) == (Money.yuan(3_300), ZERO, Money.yuan(100))
    assert (works.project.retention_until, list(queries.list_open_tasks(works.project.id))) == (None, [])
    assert "完工后的照片" in forms.open("", "/delivery").text
    assert findings() == []


@pytest.mark.integration
def test_handyman_without_credit_code_gets_one_milestone_without_advance_or_retention(works, forms):
    details = {"name": "何大力", "owner": "何大力", "address": "青禾村 8 号", "phone": "0000-7654321"}
    forms.sign_in("officer").submit("/contractors/invite", individual="y", channel="paper", **details)
    ((handyman, _),) = contractor_queries.listed("何大力", works.now, 0, 2)
    assert (handyman.kind, handyman.phone, handyman.address) == ("individual", "", "")
    works.procuring()
    forms.submit("worker1", "/paper-quote", ["paper"], provider=handyman.credit_code, amount="3400", days="1")
    works.opened()
    forms.submit("officer", "/award", contractor=str(handyman.id), reason="就近维修。")
    works.pass_days(14)
    forms.submit("officer", "/contract")
    contract = queries.contract(works.project.id)
    assert (contract.advance, contract.retention, contract.starts_on) == (ZERO, 0, contract.ends_on)
    assert [milestone.amount for milestone in queries.milestones(contract.id)] == [COST]
    naming = {part.name for part in db.session.query(ContentPart) if "何大力".encode() in part.body}
    assert {name.partition("-")[0] for name in naming} == {"person"}
