"""From screening to the summary under streamlined rules: short questions, duplicates and amendments."""

from dataclasses import replace
from datetime import timedelta
from io import BytesIO

import pytest

from builders.objections import Objecting, latest_notice
from builders.open_discussion import URL as SUMMARY_URL
from builders.open_discussion import DiscussedBatch
from builders.page_navigation import Person
from builders.pictures import picture
from builders.proposals import TEXT
from builders.resolving import verify_bundle
from builders.simplified import TEA
from micro_projects.cycles.presets import build_ruleset
from micro_projects.deliberation.discussion.amendments.actions import amend, may_amend, may_merge
from micro_projects.deliberation.discussion.opinions.queries import price
from micro_projects.deliberation.discussion.questions.actions import ask
from micro_projects.demo.browsing import browser
from micro_projects.kernel.money import Money
from micro_projects.ops.doctor import examine
from micro_projects.proposals.conditions.queries import assessments, promise, unmet
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]
URL = "/bulk/FT-LH-2026/"
SUBMIT = "预览并提交"


@pytest.fixture
def batch(inside, clock, founded):
    return DiscussedBatch(inside, clock, founded).begin(build_ruleset("standalone"))


def screen_duplicates(batch):
    tea = batch.seconded(TEA)
    twin = batch.seconded(replace(TEA, title="重阳茶话会"), "resident02", 14)
    officer = Person(batch.app, "officer")
    typed = {f"{tea.code}-hazard": "none", f"{tea.code}-consent": "none", f"{twin.code}-merge_into": tea.code}
    assert "均已通过初审" in officer.press(URL + "screening", SUBMIT, 422, rows=twin.code, **typed).text
    assert twin.state == "seconded"
    officer.press(URL + "screening", SUBMIT, **typed)
    return tea, twin


def agree_to_merge(batch, login):
    author = Person(batch.app, login)
    author.press(author.follow("/desk", "答复是否同意合并"), "同意合并")


def test_a_large_proposal_gets_opinions_at_screening_only_with_an_itemised_price(batch):
    priced = batch.seconded(replace(TEXT, estimate=Money.yuan(90_000)))
    unpriced = batch.seconded(replace(TEXT, title="加装电梯雨棚", estimate=Money.yuan(70_000)), "resident02")
    typed = {f"{priced.code}-items": "坡道，米，20，4000\n扶手，米，40，200", "risk-none_else": "y"}
    Person(batch.app, "officer").press(URL + "screening", SUBMIT, **typed)
    assert (price(priced.id), unmet(priced)) == (Money.yuan(88_000), ["consent", "maintainer"])
    assert (price(unpriced.id), unmet(unpriced)) == (None, ["legality", "consent", "maintainer"])


def test_a_large_proposals_own_screening_page_leads_to_its_opinions(batch):
    large = batch.seconded(replace(TEXT, estimate=Money.yuan(90_000)))
    officer = Person(batch.app, "officer")
    page = officer.press(f"/proposals/{large.code}/screening", "保存并出具专业意见", passed="yes")
    assert f'href="/proposals/{large.code}/opinion/price"' in page.html


@pytest.mark.parametrize(("days", "lists"), [(3, 2), (5, 1)])
def test_a_batch_has_a_second_list_only_for_a_shorter_notice(inside, clock, founded, days, lists):
    rules = replace(build_ruleset("standalone"), simplified_notice_days=days)
    batch = DiscussedBatch(inside, clock, founded).begin(rules)
    tea = batch.review()
    large = batch.review(replace(TEXT, estimate=Money.yuan(90_000)), "resident02")
    batch.close_window()
    assert len({latest_notice(proposal, "D1").id for proposal in (tea, large)}) == lists
    assert "小额提案正在公开讨论" in Person(batch.app, "moderator").open("/letters").text
    batch.clear_notice(tea, "D1")
    assert batch.list_statuses() == ["ready"]


def test_an_activity_has_one_question_and_a_site_needs_no_typing(batch):
    tea = batch.seconded(TEA)
    seats = batch.seconded(TEXT, "resident02")
    officer = Person(batch.app, "officer")
    page = officer.open(URL + "screening")
    assert page.html.index(TEA.title) < page.html.index('name="risk-who"')
    assert f"{tea.code}-maintainer" not in page.html
    assert page.form("screening").values[f"{seats.code}-site"] == TEXT.location
    consent = {"party": "manager", "who": "莲花物业", "signed_by": "张经理", "signed_on": "2026-03-02"}
    typed = {f"consent-{name}": value for name, value in consent.items()}
    typed |= {f"{tea.code}-hazard": "minor", f"{seats.code}-consent": "signed", "risk-none_else": "y"}
    typed |= {f"{tea.code}-consent": "none", f"{seats.code}-maintainer": "none"}
    page = officer.press(page, SUBMIT, 422, **typed)
    assert "请填写防范措施" in page.text
    scan = (BytesIO(picture(size=(300, 200))), "scan.jpg")
    officer.press(page, SUBMIT, **{f"{tea.code}-precaution": "志愿者搀扶", "consent-document": scan})
    assert unmet(tea) == unmet(seats) == []
    assert [aspect.measure for aspect in assessments(tea.id)[0].aspects if aspect.applies] == ["志愿者搀扶"]
    assert promise(seats.id, "consent").site == "提案所列地点"


def test_a_signed_document_neither_previews_nor_records_the_suggested_reason(batch):
    goods = batch.review(replace(TEA, kind="goods"))
    worker = Person(batch.app, "worker1")
    worker.client.confirms = False
    page = worker.open(URL + "conditions")
    kinds = ("consent", "maintainer")
    typed = {"maintainer-starts_on": "2026-06-01", f"{goods.code}-yearly_cost": "0", "risk-none_else": "y"}
    signed = {"party": "manager", "who": "莲花物业", "signed_by": "张经理", "signed_on": "2026-03-02"}
    for kind in kinds:
        typed |= {f"{kind}-{name}": value for name, value in signed.items()}
        typed[f"{goods.code}-{kind}"] = "signed"
        typed[f"{kind}-document"] = (BytesIO(picture(size=(300, 200))), "scan.jpg")
    preview = worker.press(page, SUBMIT, **typed)
    worker.press(preview, "确认公开")
    for kind in kinds:
        suggested = page.form("conditions").values[f"{goods.code}-{kind}_note"].strip()
        assert promise(goods.id, kind).conditions == ""
        assert suggested not in preview.text


def test_an_activitys_own_risk_form_asks_one_question_and_discards_no_rating(batch):
    tea = batch.review()
    worker = Person(batch.app, "worker1")
    url = f"/proposals/{tea.code}/risk/assess"
    worker.press(url, "公布评估", 422)
    worker.press(url, "公布评估", 422, hazard="none", **{"noise-likelihood": "3"})
    worker.press(url, "公布评估", hazard="none")
    assert unmet(tea) == ["consent"]


def test_duplicates_merged_at_screening_keep_their_conditions_and_lose_no_day(batch, tmp_path):
    tea, twin = screen_duplicates(batch)
    agree_to_merge(batch, "resident02")
    assert twin.state == "screened_in"
    agree_to_merge(batch, "resident01")
    assert (twin.state, tea.version, tea.seconds, unmet(tea)) == ("merged", 1, 4, [])
    batch.close_window()
    rows = browser(batch.app).get("/notices/FT-LH-2026-D1.json").json()["facts"]["proposals"]
    assert {row["outcome"]: bool(row["reason"]) for row in rows} == {"screened_in": True, "merged": False}
    batch.clear_notice(tea, "D1")
    Person(batch.app, "moderator").press(SUMMARY_URL, "预览小结")
    assert tea.state == "advanced"
    assert verify_bundle(batch.council, "FT-LH/2026", tmp_path) == []
    assert [finding for finding in examine(batch.app) if finding.check != "schema"] == []


def test_an_ignored_suggestion_delays_nothing_and_a_late_question_voids_the_draft(batch):
    tea, _ = screen_duplicates(batch)
    batch.close_window()
    batch.clear_notice(tea, "D1")
    assert batch.list_statuses() == ["ready", "ready"]
    moderator = Person(batch.app, "moderator")
    drafted = moderator.open(SUMMARY_URL)
    with begin_write() as now:
        ask(batch.as_("resident21"), tea, "officer", "几点开始？", now)
    assert read_refusal(moderator.press(drafted, "预览小结", 422)) == "summary_has_comments"
    assert not moderator.open(SUMMARY_URL).form("/summary").values["text"].strip()


def test_an_objection_to_a_proposal_merged_during_d1_holds_the_joint_one(batch):
    tea = batch.review()
    seats = batch.review(TEXT, "resident02")
    batch.close_window()
    author = Person(batch.app, "resident01")
    author.press(author.follow(f"/proposals/{tea.code}", "建议与其他提案合并"), "提出合并", others="2")
    agree_to_merge(batch, "resident02")
    notice = latest_notice(tea, "D1")
    Objecting(batch).objects("resident20", notice, seats.code)
    batch.go_to(notice.gate_unconfirmed_at + timedelta(minutes=1))
    assert (seats.state, batch.list_statuses()) == ("merged", ["held"])


def test_one_tick_keeps_what_an_amendment_during_d1_leaves_true(batch):
    tea = batch.seconded(TEA)
    Person(batch.app, "officer").press(
        URL + "screening", SUBMIT, **{f"{tea.code}-hazard": "none", f"{tea.code}-consent": "none"}
    )
    seats = batch.review(TEXT, "resident02")
    batch.meet_conditions(seats)  # with a counsel's opinion, which the officer cannot repeat
    assert not may_amend(tea)
    batch.close_window()
    with begin_write() as now:
        amend(batch.as_("resident01"), tea, replace(TEA, wish="改在下午举办茶话会。"), now)
        amend(
            batch.as_("resident02"), seats, replace(TEXT, location="小广场", estimate=Money.yuan(9_000)), now
        )
    assert "须另行登记：合法性意见" in Person(batch.app, "worker1").open(URL + "keeping").text
    officer = Person(batch.app, "officer")
    officer.press(officer.follow(f"/proposals/{tea.code}/opinion", "沿用意见和条件"), SUBMIT)
    assert (unmet(tea), price(tea.id)) == ([], TEA.estimate)
    assert (unmet(seats), price(seats.id)) == (["legality", "consent", "maintainer"], None)
    officer.press(URL + "opinions", SUBMIT, **{f"{seats.code}-items": "8,500"})
    assert price(seats.id) == Money.yuan(8_500)


def test_earlier_rules_keep_their_two_days_and_gain_the_permissions(inside, clock, founded):
    batch = DiscussedBatch(inside, clock, founded).begin(replace(build_ruleset(), streamlined=False))
    tea = batch.review()
    batch.close_window()
    assert (may_amend(tea), may_merge(tea), unmet(tea)) == (True, True, ["risk", "consent"])
    batch.clear_notice(tea, "D1")
    assert batch.list_statuses() == ["running"]
    batch.pass_days(2)
    assert batch.list_statuses() == ["ready"]
