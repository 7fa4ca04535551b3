"""Authors correct submitted text, supply documents and are warned of deadlines."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from io import BytesIO

import pytest
from markupsafe import Markup
from pypdf import PdfReader

from builders import counter
from builders.cycles import opened
from builders.pictures import picture
from builders.proposals import TEXT, Story
from builders.visitors import Visits
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.roll.actions import remove_from_roll
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles import queries as cycle_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal import notifications, queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.versions import actions, rules
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.client import Client, read_refusal
from support.founded import PASSWORD

pytestmark = [pytest.mark.integration, pytest.mark.founded]


def try_correction(story: Story, proposal: Proposal, login: str = "resident01", **changes: object) -> str:
    try:
        with begin_write() as now:
            actions.correct(story.as_(login), proposal, replace(TEXT, **changes), now)
    except Refused as refused:
        return refused.refusal.code
    return queries.by_id(proposal.id).title


@pytest.mark.fast
def test_author_can_change_any_field_before_first_supporter(story: Story) -> None:
    proposal = story.submitted()
    assert try_correction(story, proposal, title="完全另一件事", estimate=Money.yuan(5_000)) == "完全另一件事"
    assert try_correction(story, proposal, title="完全另一件事", estimate=Money.yuan(5_000)) == "unchanged"
    assert try_correction(story, proposal, "resident02", title="别人的") == "not_author"
    assert try_correction(story, proposal, estimate=Money.yuan(90_000_000)) == "over_cap"
    assert [queries.version(proposal.id, n).title for n in (1, 2)] == [TEXT.title, "完全另一件事"]


def test_seconded_proposal_allows_only_typo_fixes_until_screening(story: Story) -> None:
    proposal = story.seconded()
    assert try_correction(story, proposal, title=f"{TEXT.title}啊") == f"{TEXT.title}啊"
    assert try_correction(story, proposal, estimate=Money.yuan(1)) == "more_than_typing"
    assert (
        try_correction(story, proposal, problem="完全不同的一段话，说的是另一个地方的另一件事情。")
        == "more_than_typing"
    )
    screened = story.screened(who="resident02", words=replace(TEXT, title="另一件"))
    assert try_correction(story, screened, "resident02", title="晚了") == "correct_too_late"


def test_typo_fix_limit_applies_to_cumulative_changes(story: Story) -> None:
    proposal = story.submitted()
    assert try_correction(story, proposal, problem="灯坏了") == TEXT.title
    story.pass_days(1)
    with begin_write() as now:
        proposal_actions.second(story.as_("resident10"), proposal, now)
    story.pass_days(1)
    assert try_correction(story, proposal, problem="灯坏了" + "一" * rules.MOST) == TEXT.title
    assert try_correction(story, proposal, problem="灯坏了" + "一" * 2 * rules.MOST) == "more_than_typing"


@pytest.mark.fast
def test_single_insertion_counts_as_typo_fix_but_long_one_does_not() -> None:
    assert rules.is_typo_fix(TEXT, replace(TEXT, wish=f"{TEXT.wish[:3]}，{TEXT.wish[3:]}"))
    assert not rules.is_typo_fix(TEXT, replace(TEXT, wish="再" * rules.MOST + "装" + TEXT.wish))


def test_author_can_correct_proposal_through_form(story: Story, client: Client) -> None:
    code = story.submitted().code
    client.post("/sign-in", data={"login": "resident01", "password": PASSWORD, "next": ""})
    assert f"/proposals/{code}/correct" in client.get(f"/proposals/{code}").text
    fields = {name: value for name, value in TEXT.columns().items() if isinstance(value, str)}
    data = fields | {"title": "改好的标题", "estimate": "3000"}
    assert client.post(f"/proposals/{code}/correct", data=data | {"title": ""}).status_code == 422
    assert client.post(f"/proposals/{code}/correct", data=data).status_code == 303
    assert "改好的标题" in client.get(f"/proposals/{code}").text


def test_late_correction_is_refused_and_typed_text_is_shown(story: Story, client: Client) -> None:
    at = f"/proposals/{story.screened().code}/correct"
    client.post("/sign-in", data={"login": "resident01", "password": PASSWORD, "next": ""})
    fields = {name: value for name, value in TEXT.columns().items() if isinstance(value, str)}
    answer = client.post(at, data=fields | {"problem": "写了很久的一段话", "estimate": "3000"})
    assert (answer.status_code, "无法在此修改文字" in answer.text) == (409, True)
    assert "写了很久的一段话" in answer.text
    assert client.get(at).status_code == 409


def test_proposal_form_names_next_batch_after_cut_off(story: Story, client: Client) -> None:
    client.post("/sign-in", data={"login": "resident01", "password": PASSWORD, "next": ""})
    new = "/c/FT-LH/2026/proposals/new"
    assert client.get(new).status_code == 200
    over = cycle_queries.phases(story.cycle_id)["proposing"].ends_at
    assert over is not None
    story.clock.move_to(over)
    assert "预计纳入2026年第2批办理" in client.get(new).text


def test_consent_and_maintenance_forms_are_available_as_pdf(story: Story, client: Client) -> None:
    code = story.deliberating().code
    assert f"/proposals/{code}/conditions/consent.pdf" in client.get(f"/proposals/{code}/conditions").text
    for kind, title in (("consent", "场地产权方同意书"), ("maintainer", "管养单位承诺书")):
        printed = client.get(f"/proposals/{code}/conditions/{kind}.pdf").data
        (page,) = PdfReader(BytesIO(printed)).pages
        assert title in page.extract_text()
        assert code in page.extract_text()
    assert client.get(f"/proposals/{code}/conditions/risk.pdf").status_code == 404


def test_editing_expired_draft_says_not_saved_and_offers_reuse(story: Story, client: Client) -> None:
    saved = story.draft().code
    new = "/c/FT-LH/2026/proposals/new"
    over = cycle_queries.phases(story.cycle_id)["proposing"].ends_at
    assert over is not None
    story.clock.move_to(over + timedelta(days=29))
    story.pass_days(1)
    client.post("/sign-in", data={"login": "resident01", "password": PASSWORD, "next": ""})
    typed = {"title": "楼道灯不亮", "problem": "晚上看不见台阶。", "save": "1"}
    response = client.post(f"/proposals/{saved}/edit", data=typed)
    assert response.status_code == 409
    assert "刚才填写的内容未保存" in response.text
    assert "晚上看不见台阶。" in response.text, "to take along"
    assert f"/proposals/{saved}" in response.text
    assert client.post(new, data=typed).status_code == 303
    assert client.post(f"/proposals/{saved}/submit").headers["Location"] == f"/proposals/{saved}"
    page = client.get(f"/proposals/{saved}").text
    assert "已过期" in page
    assert f"{new}?again={saved}" in page


def test_author_of_expired_draft_is_notified_and_can_reuse_it_next_year(story: Story, client: Client) -> None:
    saved = story.draft()
    code = saved.code
    over = cycle_queries.phases(story.cycle_id)["proposing"].ends_at
    assert over is not None
    story.clock.move_to(over + timedelta(days=30))
    tick(story.app)
    db.session.rollback()
    assert (
        db.session.scalar(db.select(Notification.url).where(Notification.msgid == notifications.UNSENT))
        == f"/proposals/{code}"
    )
    assert client.get(f"/proposals/{code}").status_code == 404, "only its author reads it"
    client.post("/sign-in", data={"login": "resident01", "password": PASSWORD, "next": ""})
    assert f"/c/FT-LH/2026/proposals/new?again={code}" in client.get(f"/proposals/{code}").text
    opened(story.founded, story.now, year=2027)
    story.clock.forward(timedelta(days=14))
    page = client.get(f"/proposals/{code}").text
    assert (link := f"/c/FT-LH/2027/proposals/new?again={code}") in page
    assert TEXT.problem in client.get(link).text
    client.post("/sign-out")
    client.post("/sign-in", data={"login": "resident02", "password": PASSWORD, "next": ""})
    assert TEXT.problem not in client.get(link).text


def test_empty_proposal_form_lists_all_missing_fields(story: Story, client: Client) -> None:
    client.post("/sign-in", data={"login": "ｒｅｓｉｄｅｎｔ０１", "password": PASSWORD, "next": ""})
    page = client.post("/c/FT-LH/2026/proposals/new", data={"go_on": "1"})
    assert page.status_code == 422
    assert Markup(page.text).striptags().count("请填写此项") == 2 * 3, "in the list above, and at each field"
    assert page.text.count("请填写标题") == 2


def test_carry_over_button_appears_only_when_next_cycle_accepts_proposals(
    story: Story, client: Client
) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "defer", story.as_("moderator"), now
        )
    address = f"/proposals/{proposal.code}"
    client.post("/sign-in", data={"login": "resident01", "password": PASSWORD, "next": ""})
    assert f"{address}/carry" not in client.get(address).text
    opened(story.founded, story.now, year=2027)
    story.pass_days(14)
    assert f"{address}/carry" in client.get(address).text


def test_proposal_of_author_removed_from_roll_cannot_be_carried_over(story: Story) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "defer", story.as_("moderator"), now
        )
        entry = queries.entry_of(proposal.author_id, proposal.place_id)
        remove_from_roll(story.as_("worker1"), place_queries.place("FT-LH"), entry, "迁出", now)
    opened(story.founded, story.now, year=2027)
    story.pass_days(14)
    visits, address = Visits(story.app, story.clock), f"/proposals/{proposal.code}"
    assert read_refusal(visits.sends("worker1", f"{address}/carry", 422)) == "not_listed"
    assert f"{address}/carry" not in visits.opens("worker1", address).html
    assert not db.session.scalars(db.select(Notification).filter_by(msgid=notifications.TO_CARRY)).all()


def test_author_removed_from_roll_sees_no_edit_links(story: Story) -> None:
    visits, draft, code = Visits(story.app, story.clock), story.draft().code, story.submitted().code
    counter.remove_resident(visits, counter.person_of("resident01"))
    ends = ("correct", "photos", "point", "withdraw")
    assert [
        end for end in ends if f"{code}/{end}" in visits.opens("resident01", f"/proposals/{code}").html
    ] == []
    assert all(f"{code}/{end}" in visits.opens("worker1", f"/proposals/{code}").html for end in ends)
    assert "请到社区服务窗口代办" in visits.sees("resident01", f"/proposals/{code}")
    for page in ("/desk", f"/proposals/{draft}"):
        assert f"{draft}/edit" not in visits.opens("resident01", page).html


def test_reusing_draft_prefills_all_fields_but_submitted_proposal_returns_404(story: Story) -> None:
    visits, new = Visits(story.app, story.clock), "/c/FT-LH/2026/proposals/new"
    draft = visits.sends(
        "resident01", new, title="书法班", organisation="老年协会", survey_answers="61", save="1"
    )
    form = visits.opens("resident01", f"{new}?again={draft.rpartition('/')[2]}").html
    assert ('value="老年协会"' in form, 'value="61"' in form) == (True, True)
    visits.sees("resident01", f"{new}?again={story.submitted().code}", 404)


def test_submission_preview_shows_organisation_and_photos(story: Story) -> None:
    visits, new = Visits(story.app, story.clock), "/c/FT-LH/2026/proposals/new"
    typed = {"title": "书法班", "save": "1"}
    assert "手机" in visits.sends("resident01", new, 422, organisation="老年协会 13800138000", **typed)
    draft = visits.sends("resident01", new, organisation="老年协会", **typed)
    visits.sends("resident01", f"{draft}/photos", photo=(BytesIO(picture()), "a.jpg"), shows="活动室的桌子")
    shown = visits.opens("resident01", f"{draft}/submit").html.partition("提交后将公开的内容")[2]
    assert ("老年协会" in shown, 'alt="活动室的桌子"' in shown) == (True, True)


def test_personal_data_export_includes_only_own_drafts(story: Story) -> None:
    story.draft()
    visits = Visits(story.app, story.clock)
    assert TEXT.problem in visits.browser("resident01").get("/account/data.json").text
    assert TEXT.problem not in visits.browser("resident02").get("/account/data.json").text
