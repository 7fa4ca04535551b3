"""Nobody hides, or reviews the hiding of, a finding about their own office or work."""

from io import BytesIO
from zipfile import ZipFile

import pytest
from sqlalchemy import select

from builders.corrections import CorrectionForms
from builders.oversight import SupervisionScenario
from builders.visitors import Visits
from micro_projects.community.people.actions import add_role_holding
from micro_projects.community.people.queries import holders
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.moderation.rules import CHAIN
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.supervision.oversight.findings import actions as finding_actions
from micro_projects.web.transactions import begin_write
from support.integrity_checks import findings

pytestmark = [pytest.mark.founded, pytest.mark.integration]
FACT = "验收以前就付清了款"
INSULT = "经办的人是个无赖"
HIDE = {"ground": "insult", "reason": "有辱骂的话。"}
REPORT = {"ground": "insult", "text": "骂人了。"}


@pytest.fixture
def works(inside, clock, founded):
    scenario = SupervisionScenario(inside, clock, founded)
    scenario.begin()
    return scenario.drawn()


@pytest.fixture
def pages(inside, clock):
    return Visits(inside, clock)


def raise_finding(works, by="auditor", others=(), naming=""):
    """Raise a finding against the officer, and return its page and its URL as a post."""
    terms = {"office": "officer", "others": others, "amount": Money.yuan(4321)}
    with begin_write() as now:
        actor = works.as_(by)
        text = f"{FACT}，{INSULT}。{naming}"
        finding = finding_actions.raise_finding(actor, works.project.subject, "serious", text, now, **terms)
        if by != "auditor":
            finding_actions.hold_payments(actor, finding, now)
    return f"/findings/{finding.code}", f"/words/finding.{finding.id}"


def test_addressee_neither_hides_nor_reviews_a_finding_but_still_reads_it(works, pages):
    page, post = raise_finding(works, by=works.seated()[0])
    assert "不能由您隐藏" in pages.sends("officer", f"{post}/hide", 403, **HIDE)
    pages.sends("council03", f"{post}/hide", 403, **HIDE)
    for reporter in ("", "officer"):  # neither is a second person
        pages.sends(reporter, f"{post}/report", **REPORT)
    review = pages.sends("moderator", f"{post}/hide", **HIDE)
    assert "已不再公开原文" in pages.sees("moderator", review)
    public = pages.sees("", page)
    assert FACT not in public
    assert all(text in public for text in ("先行隐藏", "4,321", "下一笔付款已暂缓", "查看原文"))
    for reader in ("auditor", "officer"):
        assert FACT in pages.presses(reader, review, "/words", reason="办理发现事项。").text
    pages.sends("finance", f"{review}/words", 403, reason="想看看。")
    pages.sends("moderator", f"{review}/decide", 403, outcome="hide", **HIDE)
    pages.days(5)  # the deputy moderator lets the deadline pass
    pages.sends("affairs", f"{review}/decide", outcome="hide", **HIDE)
    pages.sends(works.seated()[0], f"{review}/appeal", text="说的是事实。")
    pages.sends("officer", f"{review}/decide-appeal", 403, upheld="no", reason="维持。")
    pages.sends("district", f"{review}/decide-appeal", upheld="yes", reason="属于监督意见。")
    assert FACT in pages.sees("", page)
    assert "现任居民监督员" in pages.sees(works.seated()[0], "/account/data")


@pytest.mark.each_database
def test_members_hide_and_review_when_every_office_is_concerned(works, pages):
    page, post = raise_finding(works, others=("moderator", "district"), naming="居务监督委员会也没有过问。")
    entry = next(row for row in log_queries.entries_of(works.project.ref) if row.kind == "finding.raised")
    redaction = {"parts": "words", "ground": "personal", "reference": "第四十七条"}
    assert "不能直接遮盖" in pages.sends(
        "officer", f"/disclosures/QH/{entry.index}/withhold", 409, **redaction
    )
    review = pages.sends("council03", f"{post}/hide", **HIDE)
    for barred in ("council03", "district"):
        assert review not in pages.opens(barred, "/desk").html
        pages.sends(barred, f"{review}/decide", 403, outcome="hide", **HIDE)
    pages.days(7)  # a late review stays with the members
    pages.sends("auditor", f"{review}/abridge", 403, passages=INSULT)
    assert review in pages.opens("council04", "/desk").html
    pages.presses("council04", review, "/decide", outcome="keep", reason="属于监督意见。")
    assert FACT in pages.sees("", page)
    assert "议事会成员" in pages.sees("", "/c/FT-LH/words")
    assert findings() == []


def test_author_publishes_without_the_passage_when_nobody_can_review(works, pages):
    members = "、".join(row.name for row in holders(works.project.path, works.now, ("council_member",)))
    page, post = raise_finding(works, others=("moderator", "district"), naming=f"{members}都知情。")
    review = pages.sends("affairs", f"{post}/hide", **HIDE)
    assert review in pages.opens("auditor", "/desk").html
    pages.sends("officer", f"{review}/abridge", 403, passages=FACT)
    assert "第2行" in pages.sends("auditor", f"{review}/abridge", 422, passages=f"{INSULT}\n原文没有这句话")
    pages.presses("auditor", review, "/abridge", passages=INSULT)
    assert f"{FACT}，（已隐藏）。" in pages.sees("", page)
    assert INSULT not in pages.sees("", review) + pages.sees("moderator", review)
    assert INSULT in pages.presses("officer", review, "/words", reason="办理发现事项。").text
    assert findings() == []


def test_a_redacted_finding_stays_readable_and_its_addressees_cannot_keep_it_redacted(works, pages):
    page, post = raise_finding(works)
    entry = next(row for row in log_queries.entries_of(works.project.ref) if row.kind == "finding.raised")
    redaction = f"/redactions/QH-{entry.index}-R1"
    review = pages.sends("district", f"{post}/hide", **HIDE)
    pages.presses("officer", redaction, "/confirm")
    assert review in pages.opens("auditor", page).html
    draft = ZipFile(BytesIO(CorrectionForms(works).read("/reports/FT-LH/2026/audit.docx", "auditor").file))
    assert "可在该发现事项的页面查看" in draft.read("word/document.xml").decode()
    pages.presses("moderator", review, "/decide", outcome="keep", reason="属于监督意见。")
    # No third officer is needed, whom a small council would not have.
    assert FACT in pages.sees("", page)
    assert db.session.scalars(select(Redaction.state)).all() == ["restored"]
    assert findings() == []


def test_a_court_ordered_redaction_outlasts_the_hiding_until_its_own_appeal(works, pages):
    page, post = raise_finding(works)
    review = pages.sends("moderator", f"{post}/hide", **HIDE)
    copies = review.replace("/words/reviews/", "/redactions/copies/")
    redaction = pages.sends("officer", copies, ground="court", reference="（2026）粤0304民初1号")
    pages.presses("district", redaction, "/confirm")
    pages.presses("moderator2", review, "/decide", outcome="keep", reason="属于监督意见。")
    assert FACT not in pages.sees("", page)
    assert "不得驳回" in pages.presses("officer2", redaction, "/decide", 403, upheld="no").text
    pages.presses("officer2", redaction, "/decide", upheld="yes")
    assert FACT in pages.sees("", page)


def raise_finding_about_everybody(works, sparing=None):
    members = [row for row in holders(works.project.path, works.now, ("council_member",)) if row != sparing]
    naming = f"居务监督委员会和{'、'.join(row.name for row in members)}都知情。"
    return raise_finding(works, others=("moderator", "district"), naming=naming)


def test_an_office_concerned_hides_openly_when_nobody_is_impartial_and_cannot_bury_it(works, pages):
    page, post = raise_finding_about_everybody(works)
    entry = next(row for row in log_queries.entries_of(works.project.ref) if row.kind == "finding.raised")
    pages.sends("council03", f"{post}/hide", 403, **HIDE)
    assert "这项监督记录涉及您，但" in pages.sees("officer", f"{post}/hide")
    review = pages.sends("officer", f"{post}/hide", **HIDE)
    assert INSULT not in pages.sees("", page)
    assert "由被涉及的任职人员先行隐藏" in pages.sees("", f"/disclosures/QH/{find_hiding_entry().index}")
    assert "作出隐藏的人员是这项监督记录涉及的人" in pages.sees("", review)
    pages.sends("district", f"{review}/decide", 403, outcome="hide", **HIDE)
    pages.presses("district", f"/redactions/QH-{entry.index}-R1", "/confirm")
    assert review in pages.opens("auditor", "/desk").html
    pages.presses("auditor", review, "/abridge", passages=INSULT)
    assert f"{FACT}，（已隐藏）。" in pages.sees("", page)
    assert db.session.scalars(select(Redaction.state)).all() == ["restored"]
    assert "/redactions/copies/" in pages.opens("officer", "/desk").html  # for the passage alone
    pages.sends("officer", f"{post}/hide", 403, **HIDE)
    assert findings() == []


def find_hiding_entry():
    return db.session.scalars(select(LogEntry).filter_by(kind="conduct.suspended")).one()


def test_one_impartial_member_bars_the_offices_concerned(works, pages):
    members = holders(works.project.path, works.now, ("council_member",))
    office_ids = {row.person_id for row in holders(works.project.path, works.now, CHAIN)}
    spared = next(row for row in members if row.person_id not in office_ids)
    _page, post = raise_finding_about_everybody(works, sparing=spared)
    assert "不能由您隐藏" in pages.sends("officer", f"{post}/hide", 403, **HIDE)


def test_an_impartial_newcomer_reviews_a_hiding_by_an_office_concerned(works, pages):
    page, post = raise_finding_about_everybody(works)
    review = pages.sends("officer", f"{post}/hide", **HIDE)
    with begin_write() as now:
        newcomer = works.as_("resident01")
        place = place_queries.place("FT-LH")
        add_role_holding(works.as_("admin"), place.id, newcomer.id, "council_member", now.date(), None, now)
    assert review in pages.opens("resident01", "/desk").html
    pages.presses("resident01", review, "/decide", outcome="keep", reason="属于监督意见。")
    assert INSULT in pages.sees("", page)
