"""Each bulk table saves its ticked rows through the ordinary actions: all or none, after one preview."""

from dataclasses import replace
from datetime import timedelta
from io import BytesIO

import pytest
from sqlalchemy import select

from builders import conditions, cycles
from builders.page_navigation import Person
from builders.pictures import picture
from builders.proposals import OTHER, TEXT, Story
from micro_projects.bulk_work.links import TABLES
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people.actions import add_role_holding
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.disclosure.log.models import PostingReport
from micro_projects.disclosure.notices.actions import post_notice
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.conditions.rules import ASPECTS
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Decision
from micro_projects.proposals.proposal.transitions import transition_proposal
from micro_projects.proposals.screening.actions import prepare_screening
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.statements import SIGNED_IN, record_statements

pytestmark = pytest.mark.founded

URL, SUBMIT = "/bulk/FT-LH-2026/", "预览并提交"
FIRST, SECOND = "FT-LH-2026-001", "FT-LH-2026-002"
NOT_APPLICABLE = {f"{FIRST}-consent": "none", f"{FIRST}-maintainer": "none"}


@pytest.fixture
def story(inside, clock, founded):
    return Story(inside, clock, founded)


@pytest.fixture
def seconded(story):
    return story.begin().seconded(), story.seconded(OTHER, "resident02")


@pytest.fixture
def deliberating(story):
    both = story.begin(Ruleset(by_kind=True)).screened(), story.screened(True, OTHER, "resident02")
    story.pass_until(both[1], "deliberating")
    return both


def list_audited(act):
    return sorted(db.session.scalars(select(AuditEntry.subject_id).where(AuditEntry.act == act)))


def upload():
    return BytesIO(picture(size=(300, 200))), "scan.jpg"


def open_table(person, step, linked_from="/desk"):
    person.follow(linked_from, TABLES[step].title)
    with record_statements() as statements:
        page = person.open(URL + step)
    assert len(statements) <= SIGNED_IN + (10 if step == "approval" else 0)  # for leads and backgrounds
    return page


@pytest.mark.each_database
def test_screening_has_one_preview_and_one_audit_entry_per_proposal(app, seconded):
    officer = Person(app, "officer")
    officer.client.confirms = False
    typed = {f"{SECOND}-passed": "no", f"{SECOND}-ground": "manager_duty", f"{SECOND}-reason": "应由物业维修"}
    preview = officer.press(open_table(officer, "screening"), SUBMIT, reason="材料齐全", **typed)
    assert "初审结果：不通过" in preview.text
    assert [p.state for p in seconded] == ["seconded"] * 2
    preview = officer.press(officer.send(preview, **{"preview-back": "1"}), SUBMIT)
    assert "已保存2件" in officer.press(preview, "确认公开").text
    officer.press(preview, "确认公开")  # a second click changes nothing
    assert list_audited("proposal.screen_in") + list_audited("proposal.screen_out") == [
        p.id for p in seconded
    ]
    assert [proposal_queries.screening(p.id).reason for p in seconded] == ["材料齐全", "应由物业维修"]


def test_refused_row_is_named_and_nothing_is_saved_or_lost(app, seconded):
    officer = Person(app, "officer")
    typed = {f"{FIRST}-reason": "<b>已核对</b>", f"{SECOND}-passed": "no", f"{SECOND}-ground": "manager_duty"}
    page = officer.press(officer.follow("/c/FT-LH/2026", "批量初审"), SUBMIT, 422, **typed)
    assert f"{SECOND} {OTHER.title}：" in page.text
    assert typed.items() <= page.form("screening").values.items()
    assert list_audited("proposal.screen_in") == []
    officer.press(page, SUBMIT, rows=FIRST)
    assert [p.state == "seconded" for p in seconded] == [False, True]


def test_row_is_refused_if_a_ground_was_noted_meanwhile(app, story, seconded):
    officer = Person(app, "officer")
    stale = officer.open(URL + "screening")
    with begin_write() as now:
        prepare_screening(story.as_("worker1"), seconded[0], "manager_duty", "属于物业职责。", now)
    page = officer.press(stale, SUBMIT, 422)
    assert f"{FIRST} {TEXT.title}：您打开页面后" in page.text
    assert "社区提示可能涉及" in page.text


def test_stale_unknown_and_missing_rows_are_refused(app, seconded):
    officer = Person(app, "officer")
    stale = officer.open(URL + "screening")
    assert read_refusal(officer.press(stale, SUBMIT, 422, rows=[])) == "bulk_no_rows"
    assert "X-1不在本表中" in officer.press(stale, SUBMIT, 422, rows=[FIRST, "X-1"]).text
    officer.press(URL + "screening", SUBMIT, rows=FIRST)
    page = officer.press(stale, SUBMIT, 422, **{f"{SECOND}-version": "0"})
    assert f"{FIRST} {TEXT.title}：" in page.text
    assert f"{SECOND} {OTHER.title}：您打开页面后" in page.text


def test_each_table_needs_its_own_permission(app, seconded):
    for login, step in (("worker1", "screening"), ("officer", "posting"), ("worker9", "conditions")):
        Person(app, login).open(URL + step, 403)
    assert "/bulk/" not in Person(app, "resident01").open("/c/FT-LH/2026").html


def test_long_table_is_paginated(app, seconded, monkeypatch):
    monkeypatch.setattr("micro_projects.bulk_work.table.MAX_ROWS", 1)
    officer = Person(app, "officer")
    officer.press(officer.follow(URL + "screening", "下一页（还有1件）"), SUBMIT)
    assert list_audited("proposal.screen_in") == [seconded[1].id]


def test_simplified_screening_also_prices_and_fills_open_fields(app, story):
    story.begin(Ruleset(procedure="simplified"))
    both = story.seconded(), story.seconded(replace(OTHER, kind="", estimate=Money(0)), "resident02")
    typed = {f"{FIRST}-price": "1.5万", f"{SECOND}-kind": "service", f"{SECOND}-estimate": "6000"}
    Person(app, "officer").press(URL + "screening", SUBMIT, **typed)
    assert [opinion_queries.price(p.id) for p in both] == [Money.yuan(15_000), Money.yuan(6_000)]
    assert all("risk" in condition_queries.unmet(proposal) for proposal in both)


@pytest.mark.each_database
def test_screening_records_conditions_under_either_procedure(app, story):
    story.begin(Ruleset(procedure="simplified", by_kind=True))
    small, repriced = story.seconded(), story.seconded(replace(TEXT, title="买音响"), "resident02")
    officer = Person(app, "officer")
    officer.client.confirms = False
    typed = {"risk-who": "工作站", f"{SECOND}-price": "25000", **NOT_APPLICABLE}
    page = officer.press(URL + "screening", SUBMIT, 422, **typed)
    preview = officer.press(page, SUBMIT, **{f"risk-{aspect}-likelihood": "0" for aspect in ASPECTS})
    assert preview.text.count("采用共同的风险评估") == 2
    assert "“买音响”的价格超过简易程序限额¥20,000.00，将按一般程序办理" in preview.text
    assert preview.text.count("须另行出具分项价格") == 1
    officer.press(preview, "确认公开")
    assert condition_queries.unmet(small) == []
    assert condition_queries.unmet(repriced) == ["legality", "consent", "maintainer"]


@pytest.mark.integration
def test_opinions_share_their_author_and_document(app, deliberating):
    officer = Person(app, "officer")
    typed = {f"{FIRST}-items": "座椅，张，4，4000", f"{SECOND}-feasibility": "no"}
    shared = {"capacity": "expert", "given_by": "区设计院", "explanation": "同意", "document": upload()}
    page = officer.press(open_table(officer, "opinions"), SUBMIT, 422, **typed, **shared)
    officer.press(page, SUBMIT, **{f"{SECOND}-explanation": "地面要先修"})
    first, second = map(opinion_queries.get_current_opinions, deliberating)
    assert (first.price, second.feasible) == (Money.yuan(16_000), False)
    assert [row.explanation for row in second.of.values()] == ["同意", "地面要先修"]
    assert {row.given_by for row in first.of.values()} == {"区设计院"}
    assert (len(list_audited("deliberation.opinion")), len(list_audited("files.keep"))) == (5, 1)


@pytest.mark.integration
def test_conditions_take_shared_own_and_not_applicable_answers(app, deliberating):
    worker = Person(app, "worker1")
    typed = {"risk-who": "社区工作站", **{f"risk-{aspect}-likelihood": "0" for aspect in ASPECTS}}
    signed = {"party": "manager", "who": "莲花物业", "signed_by": "张经理", "signed_on": "2026-03-02"}
    for kind in ("consent", "maintainer"):
        typed |= {f"{kind}-{name}": value for name, value in (signed | {"document": upload()}).items()}
        typed[f"{SECOND}-{kind}"] = "signed"
    typed |= {
        "maintainer-starts_on": "2026-09-01",
        f"{SECOND}-site": "中心花园",
        f"{SECOND}-yearly_cost": "0",
    }
    typed |= NOT_APPLICABLE
    own = f"{SECOND}-consent_document"
    typed |= {f"{own}-party": "committee", f"{own}-who": "业委会"}
    page = worker.press(open_table(worker, "conditions", "/c/FT-LH/2026"), SUBMIT, 422, **typed)
    assert read_refusal(page) == "signer_needed"
    assert (
        "本行已填写文件信息"
        in worker.press(page, SUBMIT, 422, **{f"{FIRST}-consent_document-signed_by": "王"}).text
    )
    rest = {f"{own}-signed_by": "李主任", f"{own}-signed_on": "2026-03-03", f"{own}-document": upload()}
    worker.press(page, SUBMIT, **rest)
    assert [condition_queries.unmet(p) for p in deliberating] == [["legality"]] * 2
    parties = [[row.party for row in condition_queries.promises(p.id)] for p in deliberating]
    assert parties == [["none", "none"], ["manager", "committee"]]


@pytest.mark.integration
def test_notices_are_posted_and_proposals_approved_in_bulk(app, story, deliberating):
    for proposal in deliberating:
        with begin_write() as now:
            conditions.give_opinions(story.as_("officer"), proposal, proposal.estimate, now)
            conditions.meet(story.as_("officer"), proposal, now)
        story.advance(proposal)
    story.pass_days(2)
    while make_due(app):
        pass
    worker = Person(app, "worker1")
    page = open_table(worker, "posting", "/c/FT-LH/2026")
    assert "rows" not in page.form("posting").values  # the fixtures post every notice on a first board
    worker.press(
        page,
        "登记并公开",
        rows=page.form("posting").choices["rows"],
        board="东门",
        photo=upload(),
        photo_alt="东门公告栏",
    )
    reports = db.session.scalars(select(PostingReport).filter_by(board="东门")).all()
    assert (len({r.notice_id for r in reports}), len({r.file_id for r in reports})) == (2, 1)

    story.clock.forward(timedelta(days=17))
    story.pass_days(1)
    with begin_write() as now:
        for proposal in deliberating:
            for act in ("ballot", "select"):
                transition_proposal(proposal, act, by=CLOCK_ACTOR, at=now)
        refs, facts = [p.ref for p in deliberating], {"proposals": [FIRST, SECOND]}
        post_notice(CLOCK_ACTOR, "D3", story.cycle.subject, refs, build_message("决议公开"), now, facts=facts)
    assert "决议公示尚未结束" in Person(app, "officer").open(URL + "approval").text
    story.pass_days(20)
    officer = Person(app, "officer")
    typed = {"meeting_number": "街办〔2026〕9号", "meeting_on": "2026-01-05", "document": upload()}
    page = officer.press(open_table(officer, "approval"), SUBMIT, 422, **typed)
    officer.press(page, SUBMIT, meeting_on=f"{story.now.astimezone(ZONE):%Y-%m-%d}")
    assert list_audited("proposal.approve") == [p.id for p in deliberating]
    assert list(db.session.scalars(select(Decision.meeting_number))) == ["街办〔2026〕9号"] * 2


@pytest.mark.integration
@pytest.mark.not_posted
def test_unposted_notice_is_preselected_in_posting_table(app, story):
    cycles.opened(story.founded, story.now, None)
    story.pass_days(2)
    while make_due(app):
        pass
    worker = Person(app, "worker1")
    worker.client.confirms = False
    worker.press(URL + "posting", "登记并公开", board="东门", photo=upload(), photo_alt="公告栏")
    assert list(db.session.scalars(select(PostingReport.board))) == ["东门"]


@pytest.mark.integration
def test_risk_errors_and_preview_name_the_aspect(app, deliberating):
    worker = Person(app, "worker1")
    worker.client.confirms = False
    page = worker.press(URL + "conditions", SUBMIT, 422, **{"risk-who": "社区工作站"})
    assert f"风险评估：{ASPECTS['noise']}：发生的可能性" in page.text
    preview = worker.press(page, SUBMIT, **{f"risk-{aspect}-likelihood": "0" for aspect in ASPECTS})
    assert f">{ASPECTS['noise']}</th>" in preview.html


@pytest.mark.integration
def test_approval_table_keeps_a_lead_from_the_proposals_own_author(app, story):
    story.begin(Ruleset(by_kind=True))
    proposal = story.screened(True, replace(TEXT, problem="扶手已经完工，只差付款。"), "resident02")
    story.pass_until(proposal, "deliberating")
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), proposal, proposal.estimate, now)
        conditions.meet(story.as_("officer"), proposal, now)
    story.advance(proposal)
    story.pass_days(2)
    story.clock.forward(timedelta(days=17))
    story.pass_days(1)
    with begin_write() as now:
        for act in ("ballot", "select"):
            transition_proposal(proposal, act, by=CLOCK_ACTOR, at=now)
        today = now.astimezone(ZONE).date()
        add_role_holding(CLOCK_ACTOR, proposal.place_id, proposal.author_id, "officer", today, None, now)
    assert "先决议后实施" in Person(app, "officer").open(URL + "approval").text
    own_page = Person(app, "resident02").open(URL + "approval").text
    assert FIRST in own_page
    assert "先决议后实施" not in own_page
