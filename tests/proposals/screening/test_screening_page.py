"""Screening one proposal after another, and meeting a proposal's conditions."""

import pytest
from lxml import html

from builders.proposals import TEXT, Story
from builders.visitors import Visits
from micro_projects.cycles.presets import build_ruleset
from micro_projects.proposals.proposal.grounds import NEGATIVE_LIST
from micro_projects.proposals.screening.forms import USUAL_REASON

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_save_and_next_leads_through_the_waiting_proposals(story):
    first, second = (f"/proposals/{story.seconded(who=who).code}" for who in ("resident01", "resident03"))
    visits = Visits(story.app, story.clock)
    page = visits.opens("officer", f"{second}/screening")
    assert html.fromstring(page.html).xpath("//input[@name='ground']/@value") == [*NEGATIVE_LIST, ""]

    page = visits.presses("officer", page, "/screening", passed="yes", go_on="1")
    assert page.path == f"{first}/screening"
    assert "还有1件待办" in page.text
    public = visits.sees("", second)
    assert USUAL_REASON in public
    assert "核定价格" not in public

    page = visits.presses("officer", page, "/screening", 422, passed="no", ground="illegal", go_on="1")
    assert "请写明不通过或不可行的理由" in page.text
    page = visits.presses("officer", page, "/screening", reason="占用消防通道。", go_on="1")
    assert "没有其他待初审的提案" in page.text
    assert NEGATIVE_LIST["illegal"] in visits.sees("resident01", first)


def test_save_and_next_survives_the_preview_of_a_small_project(inside, clock, founded):
    story = Story(inside, clock, founded).begin(build_ruleset())
    first, second = (story.seconded(who=who).code for who in ("resident01", "resident03"))
    visits = Visits(inside, clock)
    page = visits.presses(
        "officer", f"/proposals/{first}/screening", "/screening", passed="yes", price="17000", go_on="1"
    )
    assert page.path == f"/proposals/{second}/screening"
    assert "核定价格" in visits.sees("", f"/proposals/{first}")


@pytest.mark.parametrize("path", ["/proposals/{}/screening", "/bulk/FT-LH-2026/screening"])
def test_a_blank_price_stays_an_estimate(inside, clock, founded, path):
    code = Story(inside, clock, founded).begin(build_ruleset()).seconded().code
    visits = Visits(inside, clock)
    path = path.format(code)
    answers = {"passed": "yes"} if code in path else {}
    form = visits.opens("officer", path).form("/screening")
    officer = visits.browser("officer")
    officer.confirms = False
    preview = html.fromstring(officer.post(path, data={**form.values, **answers}).text)
    shown = "".join(preview.xpath("//main//text()[not(ancestor::details[@data-signed])]"))
    assert "估算¥18,000已在初审时认可" in shown
    assert "核定价格" not in shown
    assert len(preview.find_class("bulk-entry")) == (0 if answers else len(preview.find_class("preview")))

    officer.confirms = True
    visits.presses("officer", path, "/screening", **answers)
    for page in (f"/proposals/{code}", f"/proposals/{code}/opinion"):
        public = visits.sees("", page)
        assert "估算（初审认可）" in public
        assert "核定价格" not in public


def test_bulk_screening_shows_the_text_and_folds_nothing_needed_without_scripts(story):
    story.seconded()
    page = Visits(story.app, story.clock).opens("officer", "/bulk/FT-LH-2026/screening")
    assert TEXT.wish in page.text
    folded = html.fromstring(page.html).xpath("//main//form//details[not(@open)]/summary/text()")
    assert folded == ["逐项填写风险"], "one tick can stand in for it"


def test_each_missing_condition_has_one_button_for_those_who_can_meet_it(story):
    path = f"/proposals/{story.deliberating().code}"
    visits = Visits(story.app, story.clock)
    written = ["/conditions/consent", "/conditions/maintainer"]
    for login, forms in (
        ("officer", ["/risk/assess", "/opinion/legality", *written]),
        ("worker1", ["/risk/assess", *written]),
        ("", []),
    ):
        page = html.fromstring(visits.opens(login, f"{path}/conditions").html)
        assert page.xpath("//main//li//a[contains(@class, 'button')]/@href") == [
            path + form for form in forms
        ]
