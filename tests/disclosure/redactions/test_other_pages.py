"""Redacted text disappears from proposal, council, project and contractor pages, and is not republished."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import timedelta
from io import BytesIO

import pytest
from neighbourhood.problem_reports.test_urgent import URGENT_FIELDS, order_urgent_project
from pypdf import PdfReader
from sqlalchemy import select

from builders import conditions, cycles
from builders.council import Council
from builders.objections import Objecting
from builders.oversight import SupervisionScenario
from builders.problem_reports import Neighbourhood
from builders.projects import SUPERVISOR, Works
from builders.proposals import OTHER, TEXT, Story
from builders.visitors import Visits
from micro_projects.deliberation.council.convening import actions as convening_actions
from micro_projects.deliberation.council.minutes import actions as minutes_actions
from micro_projects.deliberation.council.petitions import actions as petition_actions
from micro_projects.deliberation.council.recusals import interest_actions
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.deliberation.discussion.opinions import actions as opinion_actions
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.masks.rules import REDACTED
from micro_projects.disclosure.objections.answers import upheld_answer
from micro_projects.execution.money.funds.pledges import actions as pledge_actions
from micro_projects.execution.on_screen.contracts import pause_actions
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.conditions import actions as condition_actions
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.conditions import risk_actions
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.supervision.oversight.supervisors import seat_actions
from micro_projects.supervision.oversight.visits import report_actions
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def pages(inside, clock) -> Visits:
    return Visits(inside, clock)


def log_parts_containing(phrase: str) -> dict[int, list[str]]:
    """By entry, the parts of the log in which the words stand."""
    found: dict[int, list[str]] = {}
    db.session.rollback()
    for index, name, body in db.session.execute(
        select(ContentPart.index, ContentPart.name, ContentPart.body)
    ):
        if phrase.encode() in (body or b""):
            found.setdefault(index, []).append(name)
    return found


def pdf_text(answer) -> str:
    return "".join("".join(page.extract_text() for page in PdfReader(BytesIO(answer.data)).pages).split())


def read(pages: Visits, at: str) -> str:
    return pdf_text(pages.browser("").get(at)) if at.endswith(".pdf") else pages.sees("", at)


def redact_and_assert_hidden(pages: Visits, phrase: str, at: Sequence[str], stays: str = "") -> str:
    """A stranger reads the words on each page, and no more once the log has them nowhere; the last redaction."""
    assert [url for url in at if phrase not in read(pages, url)] == []
    why = {"ground": "personal", "reference": "第四十七条"}
    for index, names in log_parts_containing(phrase).items():
        case = pages.sends("officer", f"/disclosures/QH/{index}/withhold", parts=names, **why)
        pages.sends("district", f"{case}/confirm")
    shown = {url: read(pages, url) for url in at}
    assert [url for url in at if phrase in shown[url]] == []
    assert stays in shown[at[0]]
    return case


@pytest.mark.each_database
def test_a_redacted_answer_leaves_the_objections_page_and_the_api(inside, clock, founded) -> None:
    story = Story(inside, clock, founded).begin()
    proposal, pages, answer = story.screened(), Objecting(story), "三栋的王某确有病史。"
    while not (posted := log_queries.newest(proposal.id, "D1")):
        story.pass_days(3)
    kept, url = (pages.takes_up(pages.objects(f"resident0{n}", posted[0], proposal.code)) for n in "23")
    pages.decides(kept, "rejected")
    pages.sends(pages.handler(url), f"{url}/decide", outcome="fact", answer=answer)
    assert upheld_answer(posted[0].id, proposal.id) == answer
    redact_and_assert_hidden(pages, answer, [url], REDACTED)
    shown = [pages.browser("").get(f"/api/v1{path}").json["answers"][0]["text"] for path in (kept, url)]
    assert shown == ["经查属实。", REDACTED]
    assert upheld_answer(posted[0].id, proposal.id) == REDACTED


@pytest.mark.each_database
def test_redacted_proposal_text_is_hidden(inside, clock, founded, pages: Visits) -> None:
    story = Story(inside, clock, founded).begin()
    proposal = story.deliberating()
    with begin_write() as now:
        amendment_actions.amend(story.as_("resident01"), proposal, replace(TEXT, wish="装两张。"), now)
    own = f"/proposals/{proposal.code}"
    at = (
        own,
        f"{own}/versions/1",
        f"{own}/versions/2",
        f"/pass-on/proposal/{proposal.code}",
        "/search?q=座椅",
    )
    case = redact_and_assert_hidden(pages, TEXT.problem, at, stays=TEXT.beneficiaries)
    assert proposal.code not in pages.sees("", "/search?q=摔倒")
    pages.sends("resident01", f"{case}/appeal", text="应当公开。")
    assert "的申诉已登记" in pages.sees("resident01", "/letters")
    pages.sends("officer2", f"{case}/decide", upheld="yes")
    assert [url for url in at if TEXT.problem not in pages.sees("", url)] == []
    redact_and_assert_hidden(pages, TEXT.problem, at)
    redact_and_assert_hidden(pages, TEXT.wish, [f"{own}/versions/1"])
    assert "消防通道" not in pages.sees("", f"{own}/versions")
    pages.days(20)  # its bytes are destroyed
    with begin_write() as now:
        amendment_actions.amend(story.as_("resident01"), proposal_queries.by_id(proposal.id), TEXT, now)
    assert [url for url in at if TEXT.problem in pages.sees("", url)] == []


@pytest.mark.each_database
def test_screening_redaction_hides_only_reason(inside, clock, founded, pages: Visits) -> None:
    story = Story(inside, clock, founded).begin()
    out = story.screened(False, OTHER, "resident02")
    story.pass_until(story.screened(), "deliberating")
    assert [name[:4] for names in log_parts_containing("形式要件齐备。").values() for name in names] == [
        "said",
        "said",
    ]
    redact_and_assert_hidden(
        pages, "形式要件齐备。", [f"/proposals/{out.code}", "/notices/FT-LH-2026-D1"], stays=OTHER.problem
    )


@pytest.mark.each_database
def test_redacted_opinion_risk_and_consent_are_omitted_from_next_notice(
    inside, clock, founded, pages: Visits
) -> None:
    story = Story(inside, clock, founded).begin()
    proposal, officer = story.deliberating(), story.as_("officer")
    with begin_write() as now:
        given = opinion_actions.OpinionInput("feasibility", explanation="老张家挡着路。")
        opinion_actions.give_opinion(officer, proposal, given, now)
        opinion_actions.give_opinion(officer, proposal, conditions.priced(proposal.estimate), now)
        risk_actions.assess_risk(officer, proposal, "街道平安办", conditions.risky(1, 1), now)
        condition_actions.record_promise(officer, proposal, conditions.consent(officer, proposal, now), now)
    own = f"/proposals/{proposal.code}"
    redact_and_assert_hidden(pages, "老张家挡着路。", [f"{own}/opinion"])
    redact_and_assert_hidden(pages, "二栋住户", [f"{own}/risk"], stays="只在白天施工")
    typed = pages.opens("officer", f"{own}/risk/assess").html
    assert ("只在白天施工" in typed, "二栋住户" in typed, "（已遮盖）" in typed) == (True, False, False)
    redact_and_assert_hidden(pages, "同意在公共部位实施。", [f"{own}/conditions"], stays="三号院业主委员会")
    redact_and_assert_hidden(pages, "三号院业主委员会", [f"{own}/conditions", own])
    story.advance(proposal_queries.by_id(proposal.id))
    assert (log_parts_containing("老张家挡着路。"), log_parts_containing("三号院业主委员会")) == ({}, {})


@pytest.mark.each_database
def test_redacted_interest_is_omitted_from_next_declaration(inside, clock, founded, pages: Visits) -> None:
    council, at = Council(inside, clock, founded), ["/c/FT-LH/council/register", "/c/FT-LH/council"]
    with begin_write() as now:
        interest_actions.declare(council.member(1), founded.place(), "property", "和老张合住502", now)
    redact_and_assert_hidden(pages, "和老张合住502", at)
    clock.forward(timedelta(minutes=1))
    with begin_write() as now:
        interest_actions.declare(council.member(1), founded.place(), "property", "二栋有一间铺面", now)
    assert (log_parts_containing("和老张合住502"), "二栋有一间铺面" in pages.sees("", at[0])) == ({}, True)


@pytest.mark.each_database
def test_redacted_petition_and_cancellation_texts_are_hidden(inside, clock, founded, pages: Visits) -> None:
    council = Council(inside, clock, founded)
    session = council.convene("楼道照明")
    with begin_write() as now:
        convening_actions.cancel(council.moderator, session, "老张住院了", now)
        required = petition_actions.start(council.member(1), founded.place(), "老张占用楼道", now)
        for n in range(2, required.needed + 1):
            petition_actions.sign(council.member(n), required, now)
    redact_and_assert_hidden(pages, "老张住院了", [f"/sessions/{session.code}"])
    redact_and_assert_hidden(pages, "老张占用楼道", ["/c/FT-LH/sessions"])


@pytest.mark.each_database
def test_redacted_minutes_and_corrections_are_hidden(inside, clock, founded, pages: Visits) -> None:
    council = Council(inside, clock, founded)
    council.convene("楼道照明")
    council.open()
    council.put_off()
    council.close()
    with begin_write() as now:
        minutes_actions.suggest(council.member(1), council.session, 1, "欧阳阿姨没来", now)
        minutes_actions.decide_suggestion(council.moderator, council.session, 1, False, "老张记错了", now)
    council.draw()
    council.sign()
    at = [f"/sessions/{council.session.code}/minutes{ending}" for ending in ("", ".pdf")]
    redact_and_assert_hidden(pages, "老张记错了", at, stays="欧阳阿姨")
    redact_and_assert_hidden(pages, "欧阳阿姨", at, stays="法定人数")
    redact_and_assert_hidden(pages, "法定人数", at, stays="（已遮盖）")


@pytest.mark.each_database
def test_redacted_quotation_award_pause_and_termination_texts_are_hidden(
    inside, clock, founded, pages: Visits
) -> None:
    works = Works(inside, clock, founded)
    works.begin()
    works.to_execution()
    own = f"/projects/{works.project.code}"
    redact_and_assert_hidden(pages, "含安装", [f"{own}/procurement"], stays="报价合理")
    redact_and_assert_hidden(pages, "报价合理", [f"{own}/procurement"], stays="座椅四张")
    redact_and_assert_hidden(pages, "座椅四张", [f"{own}/procurement"])
    with begin_write() as now:
        pause_actions.suspend(
            works.as_("officer"), works.project, "老张阻工", works.today() + timedelta(5), now
        )
    redact_and_assert_hidden(pages, "老张阻工", [own, f"{own}/plan"])
    works.put_to_terminate("老板跑路了", "contractor")
    redact_and_assert_hidden(pages, "我们有困难", [own], stays="老板跑路了")
    redact_and_assert_hidden(pages, "老板跑路了", [own])


@pytest.mark.each_database
def test_redacted_suspension_reason_is_hidden(inside, clock, founded, pages: Visits) -> None:
    works = Works(inside, clock, founded)
    works.begin()
    works.to_execution().replaced("contractor")
    (index,) = db.session.scalars(select(LogEntry.index).where(LogEntry.kind == "notice.E7"))
    assert index in log_parts_containing("停工四十天")
    redact_and_assert_hidden(pages, "停工四十天", [f"/contractors/{works.firm(1).credit_code}"])


@pytest.mark.each_database
def test_redacted_acceptance_defect_is_hidden(inside, clock, founded, pages: Visits) -> None:
    works = Works(inside, clock, founded)
    works.oversee()
    works.begin()
    works.to_execution().verified(1, 2).asked_to_accept().failed(1, "老张偷工").looked_at(1)
    redact_and_assert_hidden(pages, "老张偷工", [f"/projects/{works.project.code}/acceptance"])


@pytest.mark.each_database
def test_redacted_supervisor_report_is_hidden(inside, clock, founded, pages: Visits) -> None:
    works = SupervisionScenario(inside, clock, founded)
    works.begin()
    who = works.as_(works.drawn().seated()[0])
    with begin_write() as now:
        seat_actions.leave(who, works.project, now)
        report_actions.report(who, works.project, "看了螺丝", "做得结实", "老张总不来", now)
    redact_and_assert_hidden(
        pages, "老张总不来", [f"/projects/{works.project.code}/oversight"], stays="做得结实"
    )


def test_redacted_urgent_work_description_is_hidden(inside, clock, founded, pages: Visits) -> None:
    here = Neighbourhood(inside, clock, founded)
    here.begin()
    service_request = order_urgent_project(here, inside.test_client())
    redact_and_assert_hidden(
        pages,
        URGENT_FIELDS["urgent-wish"],
        [f"/proposals/{proposal_queries.by_id(service_request.proposal_id or 0).code}"],
    )


@pytest.mark.each_database
def test_redacted_contributor_is_hidden(inside, clock, founded, pages: Visits) -> None:
    works = Works(inside, clock, founded)
    works.begin()
    terms = pledge_actions.Terms("person", "欧阳阿姨", Money.yuan(2_000), "不许老张坐", "协议 1 号")
    works.born()
    with begin_write() as now:
        pledge_actions.agree(works.as_("worker1"), works.project.subject, terms, now)
    redact_and_assert_hidden(
        pages, "欧阳阿姨", [f"/projects/{works.project.code}/sources"], stays="协议 1 号"
    )
    redact_and_assert_hidden(pages, "不许老张坐", [f"/projects/{works.project.code}/sources"])


def test_urgent_description_is_hidden_when_whole_notice_is_redacted(
    inside, clock, founded, pages: Visits
) -> None:
    here = Neighbourhood(inside, clock, founded)
    here.begin()
    proposal = proposal_queries.by_id(order_urgent_project(here, inside.test_client()).proposal_id or 0)
    (index,) = db.session.scalars(select(LogEntry.index).where(LogEntry.kind == "notice.E8"))
    why = {"ground": "personal", "reference": "第四十七条", "parts": ["text", "facts", "said-1", "said-2"]}
    pages.sends("district", pages.sends("officer", f"/disclosures/QH/{index}/withhold", **why) + "/confirm")
    assert URGENT_FIELDS["urgent-wish"] not in pages.sees("", f"/proposals/{proposal.code}")


def test_redacted_maintainer_is_not_prefilled_at_handover(inside, clock, founded, pages: Visits) -> None:
    story = Story(inside, clock, founded).begin()
    proposal, officer = story.deliberating(), story.as_("officer")
    with begin_write() as now:
        condition_actions.record_promise(
            officer, proposal, conditions.maintainer(officer, proposal, now), now
        )
    assert condition_queries.maintainer(proposal.id) == "莲花物业服务中心"
    redact_and_assert_hidden(pages, "莲花物业服务中心", [f"/proposals/{proposal.code}/conditions"])
    db.session.expire_all()
    assert condition_queries.maintainer(proposal.id) == ""


def test_redaction_placeholder_is_not_offered_to_contractors(inside, clock, founded, pages: Visits) -> None:
    works = Works(inside, clock, founded).begin()
    proposal, wish = works.deliberating(), TEXT.wish[:6]
    with begin_write() as now:
        proposal_hookspecs.proposal_approved.emit(proposal, works.as_("officer"), now)
    works.code, own = proposal.code, f"/projects/{proposal.code}"
    redact_and_assert_hidden(
        pages, wish, [f"/proposals/{proposal.code}/conditions/consent.pdf"], stays="号楼前空地"
    )
    works.oversee()
    works.seat(SUPERVISOR)
    works.registered().procuring()
    redact_and_assert_hidden(pages, "座椅四张", [f"{own}/procurement"])
    assert pages.opens("officer", f"{own}/reinvite").form().values["text"].strip() == ""
    works.quoted().awarded()
    typed = pages.opens("officer", f"{own}/contract").form().values
    contract = pdf_text(pages.browser("officer").post(f"{own}/contract/text", data=typed))
    assert [phrase for phrase in (wish, "已遮盖", "居民决议的内容") if phrase in contract] == [
        "居民决议的内容"
    ]
    works.contracted().executing().paid("advance", 4_000).verified(1, 2).paid("milestone", 3_000, 1)
    works.accepted().paid("milestone", 7_000, 2).settled()
    cycles.opened(works.founded, works.now, year=works.now.year + 1)
    works.pass_days(14)
    copied = proposal_queries.by_code(
        Visits(inside, clock).sends("resident05", f"/library/{works.code}/copy").split("/")[-2]
    )
    assert (proposal_queries.draft(copied.id).problem, proposal_queries.draft(copied.id).wish) == (
        TEXT.problem,
        "",
    )
