"""A contractor's new bank account takes effect only after finance confirms it by phone."""

from __future__ import annotations

import pytest
from sqlalchemy import select, update

from builders.bank import NUMBERS, OWN, Bank, Entry, csv_of, name, refused
from builders.project_pages import ProjectPages
from builders.projects import credit
from builders.visitors import Visits
from builders.warranty import get_contractor, start_third_party_repair
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import actions as people_actions
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.execution.contractors import actions as contractor_actions
from micro_projects.execution.money.bank import queries
from micro_projects.execution.money.bank.accounts import actions as account_actions
from micro_projects.execution.money.bank.accounts.encryption import AccountDetails
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
BANK = "建设银行深圳青禾支行"


def confirm(bank: Bank, heard: str, n: int = 1, login: str = "finance") -> None:
    with begin_write() as now:
        contractor = queries.contractor_in_finance_area(credit(n), bank.as_(login))
        account = queries.live_accounts(contractor=contractor.firm.id)["entered"]
        account_actions.confirm_account(bank.as_(login), contractor, account, heard, "0000-1", now)


def test_payee_account_is_confirmed_only_with_matching_number(bank: Bank) -> None:
    bank.to_execution()
    account = bank.entered()
    assert (account.state, account.tail) == ("entered", "1111")
    assert NUMBERS[1].encode() not in account.sealed
    with refused("heard_other"):
        confirm(bank, NUMBERS[2])
    confirm(bank, "7559 0000 0000 011111")
    live = queries.live_accounts(contractor=account.contractor_id)
    assert live["confirmed"].called == "0000-1"
    assert "entered" not in live


def test_old_payee_account_is_used_until_change_is_confirmed(bank: Bank) -> None:
    old = bank.paid_advance().project
    bank.entered(number="755900000000099999")
    (line,) = queries.to_order(old.path)
    assert (line.tail, line.changing) == ("1111", True)
    confirm(bank, "755900000000099999")
    (line,) = queries.to_order(old.path)
    assert (line.tail, line.changing) == ("9999", False)


def test_reentering_confirmed_account_cancels_pending_change(bank: Bank) -> None:
    bank.to_execution().confirmed()
    changed = bank.entered(number="755900000000099999")
    kept = bank.entered()
    assert kept.state == "confirmed"
    assert queries.live_accounts(contractor=changed.contractor_id) == {"confirmed": kept}
    with refused("same_account"):
        bank.entered()


@pytest.mark.parametrize(
    ("holder", "number", "code"),
    [("张三", NUMBERS[1], "account_not_the_firms"), (name(1), "1234", "not_an_account_number")],
)
def test_payee_account_with_invalid_holder_or_number_is_rejected(
    bank: Bank, holder: str, number: str, code: str
) -> None:
    bank.registered()
    with refused(code), begin_write() as now:
        account_actions.enter_account(bank.as_("contractor1"), holder, AccountDetails(number, BANK), now)


def test_two_contractors_cannot_share_payee_account(bank: Bank) -> None:
    bank.to_execution().confirmed()
    bank.born(who="resident02").procuring().quoted(contractor2=16_000).awarded("contractor2").contracted()
    bank.entered(2, NUMBERS[1])
    with refused("account_elsewhere"):
        confirm(bank, NUMBERS[1], n=2)


def test_finance_of_other_community_cannot_manage_accounts(bank: Bank) -> None:
    bank.to_execution().entered()
    with begin_write() as now:
        elsewhere = place_queries.place("FT-XM")
        person = bank.as_("worker9").id
        people_actions.add_role_holding(
            bank.as_("admin"), elsewhere.id, person, "finance", bank.today(), None, now
        )
    with refused("no_such_bank_part"):
        confirm(bank, NUMBERS[1], login="worker9")
    with refused("not_allowed"), begin_write() as now:
        account_actions.open_account(bank.as_("worker9"), bank.place, "x", AccountDetails(OWN, BANK), now)


def test_contractor_is_notified_of_account_change(bank: Bank) -> None:
    bank.to_execution().entered()
    notification = db.session.query(Notification).filter(Notification.url == "/contractor/account").one()
    assert notification.person_id == bank.as_("contractor1").id


def test_area_has_only_one_active_paying_account(bank: Bank) -> None:
    bank.with_account()
    above = place_queries.place("FT")
    with refused("paying_account_there"), begin_write() as now:
        account_actions.open_account(bank.as_("finance"), above, "街道办", AccountDetails(OWN, BANK), now)
    first = bank.account.id
    bank.with_account()
    assert bank.account.id != first


@pytest.mark.each_database
def test_renamed_contractor_must_reenter_account_before_payment(bank: Bank) -> None:
    bank.paid_advance()
    visits, new = Visits(bank.app, bank.clock), "青禾建设有限公司"
    with begin_write() as now:
        contractor_actions.register_contractor(bank.as_("contractor1"), bank.firm(1, name=new), now)
    assert "当前没有可支付的款项" in visits.sees("finance", "/c/FT-LH/bank/orders/new")
    assert "填写本单位收款账户" in visits.sees("contractor1", "/desk")
    assert "款项将付至尾号" not in visits.sees("contractor1", "/contractor/account")
    visits.sends("contractor1", "/contractor/account", holder=new, bank=BANK, number=NUMBERS[1])
    assert "冒名更换账户" in visits.sees("finance", f"/contractors/{credit(1)}/account")
    confirm(bank, NUMBERS[1])
    bank.ordered(1)
    visits.sends("finance", "/c/FT-LH/bank/orders/1/file", 200, form="xml")


@pytest.mark.each_database
def test_task_list_links_to_missing_paying_account(bank: Bank) -> None:
    """The sub-district's, while none of its communities has one; else that of the community that lacks one."""
    bank.to_execution().paid("advance", 4_000)
    visits, typed = Visits(bank.app, bank.clock), {"holder": "居委会", "bank": BANK, "number": OWN}
    assert "/c/FT/bank/account" in visits.opens("finance", "/desk").html
    visits.sends("finance", "/c/FT-XM/bank/account", **typed)
    assert "/c/FT-LH/bank/account" in visits.opens("finance", "/desk").html
    visits.sends("finance", "/c/FT-LH/bank/account", **typed)
    assert "/bank/orders/new" not in visits.opens("finance", "/desk").html  # nothing could be ordered yet
    bank.confirmed()
    assert "/c/FT-LH/bank/orders/new" in visits.opens("finance", "/desk").html


def test_community_finance_gets_no_task_for_subdistrict_account(bank: Bank) -> None:
    bank.to_execution().paid("advance", 4_000)
    with begin_write() as now:
        person = bank.as_("worker9").id
        people_actions.add_role_holding(
            bank.as_("admin"), bank.place.id, person, "finance", bank.today(), None, now
        )
    visits = Visits(bank.app, bank.clock)
    visits.sends("finance", "/c/FT/bank/account", holder="街道办", bank=BANK, number=OWN)
    bank.confirmed()
    assert "/c/FT/bank/orders/new" in visits.opens("finance", "/desk").html
    assert "/bank/" not in visits.opens("worker9", "/desk").html


def test_bank_notifications_go_to_current_representative(bank: Bank) -> None:
    bank.paid_advance().entered(number="755900000000099999")
    visits, page = Visits(bank.app, bank.clock), f"/contractors/{credit(1)}/speaker"
    visits.presses("officer", page, "/speaker", account="contractor4", reason="原经办人离职")
    visits.presses("finance", page, "/confirm")
    confirm(bank, "755900000000099999")
    bank.imported(
        csv_of([Entry(bank.today(), Money.yuan(-4_000), text=f"{bank.code}-P1")], Money.yuan(9_000))
    )
    for phrase in ("（尾号9999）已核实", "已由银行支付"):
        assert phrase in visits.sees("contractor4", "/letters")
        assert phrase not in visits.sees("contractor1", "/letters")


@pytest.mark.each_database
def test_repair_only_contractor_account_can_be_confirmed(bank: Bank) -> None:
    pages, people = ProjectPages(bank), Visits(bank.app, bank.clock)
    start_third_party_repair(pages)
    with begin_write():
        theirs = select(Contract.project_id).where(Contract.contractor_id == get_contractor(bank, 2).id)
        district = db.session.get_one(Place, bank.founded.district)
        elsewhere = update(SubjectRow).values(place_id=district.id, path=district.path)
        db.session.execute(elsewhere.where(SubjectRow.id.in_(theirs)))
    bank.entered(2)
    check = f"/contractors/{credit(2)}/account"
    assert check in people.opens("finance", "/desk").html
    people.presses("finance", check, "/account", heard=NUMBERS[2], called="0755-83001234")
    assert list(queries.live_accounts(contractor=get_contractor(bank, 2).id)) == ["confirmed"]


def test_account_under_former_contractor_name_is_not_shown_as_active(bank: Bank) -> None:
    bank.paid_advance()
    visits, new, at = Visits(bank.app, bank.clock), "青禾建设有限公司", f"/contractors/{credit(1)}/account"
    visits.sends("contractor1", "/contractor/account", holder=name(1), bank=BANK, number=NUMBERS[2])
    assert "正在使用的账户" in visits.sees("finance", at)
    with begin_write() as now:
        contractor_actions.register_contractor(bank.as_("contractor1"), bank.firm(1, name=new), now)
    visits.sends("contractor1", "/contractor/account", holder=new, bank=BANK, number=NUMBERS[1])
    page = visits.sees("finance", at)
    assert "正在使用的账户" not in page
    assert "原账户（已失效）" in page
    assert "照常使用" not in visits.sees("finance", f"{at}/refuse")
