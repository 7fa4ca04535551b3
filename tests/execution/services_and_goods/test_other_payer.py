"""A claim repays whoever really paid, once they have confirmed it and finance has verified their account."""

import pytest
from sqlalchemy import text
from sqlalchemy.exc import DatabaseError

from builders.money_checks import assert_records_are_sound, list_steps, read_figures, take_step
from builders.projects import Works
from builders.purchases import make_uploads
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import PersonKey
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.visitor import Stuck
from micro_projects.execution.bank import queries as bank_queries
from micro_projects.execution.bank.accounts.actions import open_account
from micro_projects.execution.bank.accounts.encryption import AccountDetails
from micro_projects.execution.bank.orders.actions import make_order, take_file
from micro_projects.execution.project.hook_queries import list_recused_people
from micro_projects.execution.purchases import queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.reports.dossier.payment_queries import list_payments
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]
ACCOUNT = "6222020109200077"
PAYER = "resident09"


@pytest.fixture
def works(inside, clock, founded):
    works = Works(inside, clock, founded)
    works.begin(Ruleset(procedure="simplified", by_kind=True, streamlined=True))
    works.oversee()
    return works.born(Money.yuan(6_000), "service")


def read_secret(works, login, kind):
    return people_queries.secret(works.as_(login).id, kind)


def name_payer(works, login=PAYER):
    account = {"seller_bank": "青禾银行", "seller_account": ACCOUNT}
    return {
        "payee": "other",
        "payer_name": read_secret(works, login, "name"),
        "payer_reason": "顺路代买。",
        **account,
    }


@pytest.mark.each_database
def test_resident_confirms_on_paper_and_is_paid_under_a_masked_name(works, forms, tmp_path):
    name, payer = read_secret(works, PAYER, "name"), works.as_(PAYER)
    forms.record_purchase(**name_payer(works))
    assert payer.id in list_recused_people(works.project.id)
    with pytest.raises(DatabaseError, match="payment_request_payer"), begin_write():
        db.session.execute(text("UPDATE payment_request SET verified_by = :payer"), {"payer": payer.id})
    forms.cosign()
    forms.submit("officer", "/acceptance/accept")
    works.pass_days(14)
    take_step(
        works, "finance", "bank.check_account", called=read_secret(works, PAYER, "phone"), heard=ACCOUNT
    )
    assert list_steps(works, "finance", "project.settle") == []
    release = "UPDATE payment_request SET state = 'released', released_by = :finance"
    with pytest.raises(DatabaseError, match="payment_request_payer"), begin_write():
        db.session.execute(text(release), {"finance": works.as_("finance").id})

    confirmation = f"/projects/{works.code}/purchase/payer"
    assert forms.sign_in("resident08").client.get(confirmation).status_code == 403
    assert list_steps(works, "worker1", "project.confirm_claim")
    forms.sign_in("worker1").submit(confirmation, "/payer", make_uploads("paper"))
    take_step(works, "finance", "project.settle")
    finance, place = works.as_("finance"), works.founded.place()
    with begin_write() as now:
        open_account(finance, place, "莲花社区", AccountDetails("4000020109200088", "青禾银行"), now)
        order = make_order(finance, place, [line.code for line in bank_queries.to_order(place.path)], now)
        [transfer] = take_file(finance, place, order, "csv", now).transfers
    assert (transfer.to.name, transfer.to.number) == (name, ACCOUNT)

    works.pass_days(0.01)
    assert [payment.payee for payment in list_payments(works.project)] == [payer.name]
    page = forms.open("", "/payments/1")
    assert f"款项由{payer.name}垫付" in page.text
    assert name not in page.html
    assert ACCOUNT not in page.html
    rows = works.app.test_client().get("/open-data/FT-LH/2026/payments.json").json["rows"]
    assert rows[0]["payee_type"] == "other_payer"
    assert_records_are_sound(works, tmp_path)


def test_claim_needs_a_known_other_person_and_a_reason(works, forms):
    mistakes = {
        "均没有": {"payer_name": "查无此人"},
        "须写明垫付人和原因": {"payer_reason": ""},
        "就是报销人": name_payer(works, "worker1"),
        "否则请留空": {"payee": "claimant"},
    }
    for message, fields in mistakes.items():
        with pytest.raises(Stuck, match=message):
            forms.record_purchase(**name_payer(works) | fields)


def test_whoever_accepted_the_purchase_cannot_become_its_payer(works, forms):
    forms.record_purchase()
    forms.cosign()
    forms.submit("officer", "/acceptance/accept")
    forms.submit("finance", "/payments/1/return", reason="收款人不对。")
    with pytest.raises(Stuck, match="查验或验收过"):
        forms.submit("worker1", "/purchase/receipts", declared="y", **name_payer(works, "officer"))
    forms.submit("worker1", "/purchase/receipts", declared="y", **name_payer(works))
    assert queries.find_claim(works.project.id).pays_other_payer


@pytest.mark.parametrize("erased", ["worker1", PAYER])
def test_only_finance_sees_a_confirmed_number_until_either_person_is_erased(works, forms, erased):
    forms.record_purchase(**name_payer(works))
    account = f"/contractors/{queries.find_claim(works.project.id).direct_payee}/account"
    finance = forms.sign_in("finance")
    assert f"{account}/number" not in finance.get(account).html
    take_step(works, "finance", "bank.check_account", called="0000-1", heard=ACCOUNT)
    assert ACCOUNT not in finance.get(account).html
    assert ACCOUNT in finance.submit(account, "/number").text
    assert forms.sign_in("officer").client.get(account).status_code == 403
    with begin_write():
        db.session.get_one(PersonKey, works.as_(erased).id).wrapped = None
    assert read_refusal(finance.tries(account, "/number")) == "account_number_lost"


def test_erased_payer_is_paid_by_transfer_to_the_verified_account(works, forms):
    forms.record_purchase(**name_payer(works))
    forms.submit(PAYER, "/purchase/payer")
    take_step(works, "finance", "bank.check_account", called="0000-1", heard=ACCOUNT)
    forms.cosign()
    forms.submit("officer", "/acceptance/accept")
    works.pass_days(14)
    forms.submit("finance", "/purchase/settle")
    with begin_write():
        db.session.get_one(PersonKey, works.as_(PAYER).id).wrapped = None
    account = f"/contractors/{queries.find_claim(works.project.id).direct_payee}/account"
    assert "核对尾号后转账" in forms.sign_in("finance").tries(account, "/number").text
    forms.submit("finance", "/payments/1/sent", sent_via="transfer")
    assert read_figures(works)["sent"] == 580_000
