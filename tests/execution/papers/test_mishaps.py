"""Projects that did not go as planned are published as they went."""

from datetime import timedelta

import pytest
from sqlalchemy import func, select

from builders import papers
from builders.paper_pages import PaperPages
from builders.papers import line, paper, record
from builders.visitors import Visits
from micro_projects.community.inbox.models import Notification
from micro_projects.disclosure.log.models import Notice
from micro_projects.execution.papers.facts import load_standing
from micro_projects.execution.project.card_queries import select_cards
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web.context import now

pytestmark = pytest.mark.founded


def read(works, url):
    return Visits(works.app, works.clock).opens(papers.CONFIRMER, url).text


def read_notice(works, kind):
    code = db.session.scalar(select(Notice.code).filter_by(kind=kind).order_by(Notice.id.desc()))
    return read(works, f"/notices/{code}")


def get_card(works):
    return db.session.execute(select_cards(works.project.place_id, now())).one()


def ago(works, days):
    return works.today() - timedelta(days)


def test_a_contract_that_ended_early_counts_at_what_was_paid(approved):
    record(
        approved,
        paper(approved, "contract", ago(approved, 50), 18_000, party="宏达建筑公司"),
        paper(approved, "payment", ago(approved, 45), 5_400, party="宏达"),
        paper(approved, "ending", ago(approved, 40), party="宏达"),
        paper(approved, "contract", ago(approved, 35), 13_500, party="永固"),
        paper(approved, "change", ago(approved, 30), 1_800),
        paper(approved, "acceptance", ago(approved, 20), signers=["worker1"]),
    )
    assert load_standing(approved.project.id).cost == Money.yuan(20_700)
    page = read(approved, f"/projects/{approved.project.code}")
    assert "按已付的¥5,400计" in page
    assert "由永固承接，合同金额¥13,500（变更后¥15,300）" in page
    assert not get_card(approved).contractor
    notice = read_notice(approved, "E3")
    assert "验收单没有居民监督员签字" in notice
    assert "验收单没有居民监督员签字" in page
    assert "异议不会暂停项目" in notice
    assert "生效后" not in notice


def test_an_abandoned_class_is_not_called_completed(approved):
    record(
        approved,
        paper(approved, "delivery", ago(approved, 30), is_partial=True),
        paper(approved, "payment", ago(approved, 25), 800),
        paper(approved, "change", ago(approved, 20), -800),
        paper(approved, "account", ago(approved, 10), 800, is_partial=True),
    )
    assert (get_card(approved).stage, approved.project.in_use_on) == ("unfinished", None)
    assert "项目中途停止，没有做完" in read(approved, f"/projects/{approved.project.code}")
    notice = read_notice(approved, "E4")
    assert "没有做完" in notice
    assert "合同金额" not in notice
    assert "实际完成日期" not in notice
    approved.pass_days(40)
    assert approved.project.state == "settled"


def test_a_final_account_alone_shows_no_completion(approved):
    record(approved, paper(approved, "payment", yuan=800), paper(approved, "account", yuan=800))
    assert get_card(approved).stage == "unfinished"
    record(approved, paper(approved, "delivery", ago(approved, 5)))
    assert get_card(approved).stage == "finished"
    assert "实际完成日期" in read_notice(approved, "E4")
    assert "最近办成的事" in read(approved, "/")


def test_the_confirmer_is_warned_and_the_auditor_told(approved):
    def count_messages():
        query = select(func.count()).where(Notification.person_id == approved.as_("auditor").id)
        return db.session.scalar(query)

    papers.enter(
        approved,
        paper(approved, "reimbursement", ago(approved, 9), 1_500, lines=[line("文具店", 500)]),
        *(paper(approved, "payment", ago(approved, days), 80_000) for days in (3, 5)),
    )
    page = PaperPages(approved).open(papers.CONFIRMER).html
    for warning in ("票据合计少于报销金额", "超出已批准的", "收款人和金额相同"):
        assert warning in page
    before = count_messages()
    papers.confirm(approved)
    assert count_messages() == before + 1
