"""Projects that did not go as planned are published as they went."""

from datetime import timedelta

import pytest
from sqlalchemy import func, select

from builders import papers
from builders.paper_pages import PaperPages
from builders.papers import line, load_marks, paper, record
from builders.visitors import Visits
from micro_projects.community.inbox.models import Notification
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.execution.facts.queries import load_project_facts, load_standing
from micro_projects.execution.papers.advice import advise
from micro_projects.execution.project.card_queries import select_cards
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.ops.stuck_records import check_stuck_records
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
        paper(approved, "contract", ago(approved, 50), 18_000, party="宏达建筑有限公司"),
        paper(approved, "payment", ago(approved, 45), 5_400, party="宏达建筑"),
        paper(approved, "ending", ago(approved, 40), party="宏达建筑"),
        paper(approved, "contract", ago(approved, 35), 13_500, party="永固"),
        paper(approved, "change", ago(approved, 30), 1_800, party="永固"),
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
    assert "已停止，未完成" in read(approved, f"/projects/{approved.project.code}")
    notice = read_notice(approved, "E4")
    assert "已停止，未完成" in notice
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
    for warning in ("有没有发票或收据？", "超出已批准的", "与对方的合同"):
        assert warning in page
    before = count_messages()
    papers.confirm(approved)
    assert count_messages() == before + 1


def test_an_other_record_is_shown_and_changes_nothing(approved):
    pages = PaperPages(approved)
    pages.type(pages.open(), note1={"day": ago(approved, 80), "text": "因雨改期"})
    papers.confirm(approved)
    assert (approved.project.state, load_standing(approved.project.id).days) == ("funded", {})
    assert not load_marks([approved.project.id])
    assert "其他记录 因雨改期" in read(approved, f"/projects/{approved.code}/dossier")


def test_days_and_sums_go_under_their_own_names(approved):
    wrong = paper(approved, "payment", ago(approved, 12), 28_900)
    record(
        approved,
        paper(approved, "contract", ago(approved, 50), 28_000),
        paper(approved, "change", ago(approved, 40), 1_800),
        paper(approved, "inspection", ago(approved, 35), is_passed=False, text="垫层太薄"),
        paper(approved, "delivery", ago(approved, 30)),
        paper(
            approved, "acceptance", ago(approved, 25), is_passed=False, text="地砖松动", signers=["worker1"]
        ),
        paper(approved, "acceptance", ago(approved, 20)),
        wrong,
    )
    papers.withdraw(approved, wrong, paper(approved, "payment", ago(approved, 12), 29_800))
    record(approved, paper(approved, "account", ago(approved, 10), 29_800))
    accepted, settled = read_notice(approved, "E3"), read_notice(approved, "E4")
    assert "验收日期" in accepted
    assert ago(approved, 20).isoformat() not in accepted
    assert "实际完成日期" not in accepted
    assert all(
        words in settled for words in ("签订时的合同金额", "¥28,000", "变更后合同金额", "实际完成日期")
    )
    url = f"/projects/{approved.code}"
    assert "撤回记录的序号" in read(approved, url)
    oversight = read(approved, f"{url}/oversight")
    assert all(words in oversight for words in ("垫层太薄", "验收：地砖松动"))
    assert "暂无人提出问题" not in oversight
    postings = read(approved, f"{url}/postings")
    assert postings.count("撤回登记有误的第7号单据") == 1
    assert "入账）" in postings


def test_a_cancelled_project_is_stopped_everywhere_and_unmarked(approved):
    record(
        approved,
        paper(approved, "payment", ago(approved, 30), 500),
        paper(approved, "ending", ago(approved, 20), party=papers.FIRM),
        paper(approved, "refund", ago(approved, 10), 500),
        paper(approved, "account", ago(approved, 10), is_partial=True),
    )
    assert not load_marks([approved.project.id])
    home = f"/c/{place_queries.by_id(approved.project.place_id).code}"
    for url in (f"{home}/notices", f"{home}/projects", f"/projects/{approved.code}"):
        assert "已停止，未完成" in read(approved, url)
    assert "个项目在办" not in read(approved, home)


def test_a_stopped_project_lets_its_batch_end(approved):
    record(approved, paper(approved, "account", ago(approved, 10), is_partial=True))
    assert list(check_stuck_records()) == []
    for _ in range(2):
        approved.pass_days(25)
    assert approved.cycle.state == "ended"


def test_a_petty_activity_is_settled_on_its_delivery(works):
    works.born(Money.yuan(3_000), "service")
    with works.app.test_request_context():
        assert any(
            "即可决算" in advice for advice in advise(works.project, load_project_facts(works.project.id))
        )
    record(works, paper(works, "delivery"), paper(works, "account"))
    assert not load_marks([works.project.id])


def test_an_award_notice_from_a_paper_promises_no_pause(approved):
    record(approved, paper(approved, "comparison", ago(approved, 3), 9_000, lines=[line(papers.FIRM, 9_000)]))
    notice = read_notice(approved, "E1")
    assert "异议不会暂停项目" in notice
    assert "暂缓办理" not in notice
