"""Invited providers, those that worked on paper, and services under contract."""

import re

import pytest

from builders.bank import refused
from builders.papers import paper, record
from builders.projects import SUPERVISOR, credit
from builders.sole_community import PASSWORD, open_browser
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation.queries import helped_by
from micro_projects.demo.visitor import Stuck
from micro_projects.execution.contractors.providers import actions as provider_actions
from micro_projects.execution.contractors.rules import check_sign
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.on_screen.external_awards.integrity import check_external_awards
from micro_projects.execution.on_screen.procurement import award_actions
from micro_projects.execution.on_screen.procurement.actions import quote
from micro_projects.execution.project import award_queries, queries
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.onboarding import tasks as setup_tasks
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.integrity_checks import findings
from support.plain_sql import sql
from support.task_lists import find_task_lines
from support.terms import takes_office
from support.upgrades import run_upgrade_steps

pytestmark = pytest.mark.founded

DETAILS = {"name": "莲花曲艺社", "owner": "何社长", "address": "莲花路 9 号", "phone": "0000-3000009"}


def invite(officer, **fields):
    page = officer.submit("/contractors/invite", **DETAILS, **fields)
    db.session.rollback()
    return page, award_queries.contractor(page.path.split("/")[2])


def test_invited_social_organisation_can_activate_own_account(forms):
    officer, code = forms.sign_in("officer"), "52440300DEM000009"
    with pytest.raises(Stuck, match="422"):
        invite(officer)
    page, contractor = invite(officer, credit_code=code + check_sign(code))
    assert (contractor.kind, contractor.on_paper) == ("social", False)
    with pytest.raises(Stuck, match="已在名录中"):
        invite(officer, credit_code=contractor.credit_code)
    colleague = forms.sign_in("officer2")
    page = colleague.submit(page.path, "/activation-code")
    provider, password = forms.sign_in(""), "tea and opera on friday 7"
    chosen = provider.submit("/activate", code=re.search('<p class="code">(.*?)<', page.html)[1])
    provider.send(chosen, login="quyishe", password=password)
    assert DETAILS["name"] in provider.get("/contractor").html
    with pytest.raises(Stuck, match="尚无账号的单位"):
        colleague.send(page, "/activation-code")


@pytest.mark.integration
def test_inviter_gets_no_code_and_is_published_with_the_quotations(works, forms):
    works.born(Money.yuan(60_000)).procuring()
    officer, admin = forms.sign_in("officer"), forms.sign_in("admin")
    takes_office(works.founded, "officer", "admin", "QH")
    for number, owner in enumerate(("何社长", "吕团长")):
        details = {
            "name": f"曲艺{number}社",
            "owner": owner,
            "address": f"莲花路{number + 7}号",
            "phone": f"0000-300010{number}",
        }
        page = officer.submit("/contractors/invite", social="y", **details)
        assert read_refusal(page) == "own_invitation"
        db.session.rollback()
        contractor = award_queries.contractor(page.path.split("/")[2])
        with refused("own_invitation"), begin_write() as now:
            provider_actions.issue_activation_code(works.as_("officer"), contractor, now)
        assert not helped_by(works.as_("officer"), "QH/", [contractor.person_id], works.now)
        (task,) = find_task_lines(works.as_("admin"), works.now, "provider.hand_over_code")
        code = re.search('<p class="code">(.*?)<', admin.submit(task["url"], "/activation-code").html)[1]
        provider = open_browser(works.app)
        provider.submit(provider.submit("/activate", code=code), login=f"troupe{number}", password=PASSWORD)
    works.quoted(troupe0=58_000, troupe1=59_000)
    page = forms.open("", "/procurement").text
    assert page.count(f"由{works.as_('officer').name}邀请登记") == 2
    assert f"激活码由{works.as_('admin').name}发放" in page
    assert "没有发现关联" not in page


def test_an_officer_tied_to_a_provider_gets_no_activation_code(works, forms):
    takes_office(works.founded, "resident40", "officer", "FT")
    with begin_write() as now:
        details = works.firm(9, holders=(people_queries.secret(works.as_("resident40").id, "name"),))
        contractor = provider_actions.invite_provider(works.as_("officer"), details, "何社长", now)
    with refused("tied_to_firm"), begin_write() as now:
        provider_actions.issue_activation_code(works.as_("resident40"), contractor, now)


@pytest.mark.integration
def test_provider_that_worked_on_paper_finishes_on_papers_and_is_never_overdue(works, forms):
    works.to_execution().verified(1)
    with begin_write():
        award_queries.contractor(credit(1)).on_paper = True
    with pytest.raises(Stuck, match="403"):
        forms.open("worker1", "/milestones/2/deliver")
    run_upgrade_steps()
    works.pass_days(70)
    assert not queries.list_overdue_tasks(works.project.id, works.now)
    assert find_task_lines(works.as_("worker1"), works.now, "project.enter_papers")
    record(
        works,
        paper(works, "acceptance"),
        paper(works, "payment", yuan=16_000, party=works.firm(1).name),
        paper(works, "account", yuan=16_000),
    )
    assert (works.project.state, load_standing(works.project.id).paid) == ("settled", Money.yuan(16_000))
    assert findings() == []


def test_provider_that_worked_on_paper_takes_its_own_steps_once_it_quotes(works):
    works.born().registered().procuring()
    with begin_write():
        award_queries.contractor(credit(1)).on_paper = True
    works.quoted()
    assert not award_queries.contractor(credit(1)).on_paper


def test_administrator_is_reminded_only_of_providers_who_need_an_account(works, forms):
    def count_waiting():
        tasks = setup_tasks.items(works.as_("admin"), works.now)
        return sum(int(task.facts["count"]) for task in tasks if task.what == setup_tasks.ACCOUNTS)

    before = count_waiting()
    _, contractor = invite(forms.sign_in("officer"), social="y")
    assert count_waiting() == before + 1
    with begin_write():
        award_queries.contractor(contractor.credit_code).on_paper = True
    assert count_waiting() == before


def test_doctor_finds_an_award_made_elsewhere_without_its_scan(works):
    works.born().procuring()
    columns = "project_id, attempt, method, need, text, invited_by, invited_at, opens_at"
    sql(
        f"INSERT INTO procurement (number, public_key, source, {columns}) "
        f"SELECT 2, 'x', 'platform', {columns} FROM procurement"
    )
    assert [finding.check for finding in check_external_awards()] == ["10 log"]


@pytest.mark.integration
def test_a_one_day_service_is_delivered_and_paid_under_contract(works, forms):
    works.born(Money.yuan(6_000), "service").registered().procuring()
    contractor = award_queries.contractor(credit(1))
    with begin_write() as now:
        quote(works.as_("contractor1"), works.project, Money.yuan(6_000), 1, "", now)
    works.opened()
    with begin_write() as now:
        award_actions.award(works.as_("officer"), works.project, contractor.id, "报价合理", now)
    works.pass_days(14)
    forms.submit("officer", "/contract")
    contract = queries.contract(works.project.id)
    assert (contract.ends_on, contract.retention) == (contract.starts_on, 0)
    works.executing().pass_days(3)
    assert not queries.list_overdue_tasks(works.project.id, works.now)
    visit = forms.open(SUPERVISOR, "/visits/new").text
    assert "到场人数" in visit
    assert "围挡" not in visit
    assert "提交节点" in forms.sign_in("contractor1").get("/desk").text

    session = {
        "text": "演出一场。",
        "lines-0-delivered_on": str(contract.ends_on),
        "lines-0-title": "粤曲",
        "lines-0-quantity": "50",
    }
    with pytest.raises(Stuck, match="请添加至少一张照片"):
        forms.submit("contractor1", "/milestones/1/deliver", **session)
    forms.submit("contractor1", "/milestones/1/files", ["file"], alt="演出现场")
    forms.submit("contractor1", "/milestones/1/deliver", **session)
    works.inspected(1)
    with pytest.raises(Stuck, match="403"):
        forms.submit("contractor1", "/milestones/1/verify", passed="yes")
    forms.submit("worker2", "/milestones/1/verify", passed="yes")
    forms.submit("contractor1", "/acceptance/request", text="已完成。", asked="40", satisfied="38")
    forms.cosign()
    forms.submit("officer", "/acceptance/accept")
    forms.submit("contractor1", "/payments/new", number="00990001")
    forms.submit("worker2", "/payments/1", action="/verify")
    forms.submit("finance", "/payments/1", action="/release")
    works.pass_days(14)
    forms.submit("contractor1", "/account/agree")
    forms.submit("finance", "/settle", text="无争议。")
    account = queries.settlement(works.project.id)
    assert (account.paid, account.retention, account.penalty) == (Money.yuan(6_000), ZERO, ZERO)
    assert "粤曲" in forms.open("", "/delivery").text
    assert findings() == []
