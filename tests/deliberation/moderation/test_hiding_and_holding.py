"""Hiding any post at once, and holding posts before publication, through the pages."""

from __future__ import annotations

from dataclasses import replace

import pytest
import sqlalchemy as sa

from builders.page_navigation import Person
from builders.proposals import OTHER, TEXT, Story
from micro_projects.community.next_steps.collector import build_area_scope, collect_steps
from micro_projects.db import user_text
from micro_projects.db.post_source import POST_SOURCES
from micro_projects.deliberation.discussion.comments import actions as comment_actions
from micro_projects.deliberation.discussion.questions import actions as question_actions
from micro_projects.deliberation.moderation import integrity, post_queries, review_actions, rules
from micro_projects.deliberation.moderation.models import ModerationReview
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.portal.board.queries import list_rows
from micro_projects.portal.personal_data import build_export
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.transactions import begin_write
from support.client import Client, read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]
INSULT = "三栋的王某是个无赖"
INSULTING = replace(TEXT, title=INSULT)
HIDE = {"ground": "insult", "reason": "点名辱骂邻居。"}


def get_review() -> ModerationReview:
    db.session.rollback()
    return db.session.scalars(sa.select(ModerationReview).order_by(ModerationReview.id.desc()).limit(1)).one()


def get_review_url() -> str:
    return f"/words/reviews/{get_review().token}"


def list_disclosed() -> list[str]:
    db.session.rollback()
    return list(
        db.session.scalars(
            sa.select(LogEntry.kind).where(LogEntry.kind.startswith("conduct.")).order_by(LogEntry.index)
        )
    )


def hide(story: Story, proposal: Proposal, who: str = "moderator") -> None:
    with begin_write() as now:
        review_actions.hide_at_once(story.as_(who), rules.PostKey("proposal", proposal.id), **HIDE, now=now)


def decide(story: Story, who: str, *, hidden: bool) -> None:
    review = get_review()
    with begin_write() as now:
        review_actions.decide(story.as_(who), review, hidden, **HIDE, now=now)


def set_policy(story: Story, mode: str, words: str = "", status: int = 200) -> None:
    Person(story.app, "admin").press("/words/policy", "保存设置", status, mode=mode, word_list=words)


def test_one_officer_hides_a_proposal_and_the_review_can_reverse_it(story: Story, client: Client) -> None:
    proposal = story.submitted(INSULTING)
    url, officer = f"/proposals/{proposal.code}", Person(story.app, "officer")
    form = officer.follow(url, "举报不当内容", "立即隐藏")
    assert (
        "引用了拟隐藏的内容"
        in officer.press(form, "立即隐藏", 422, ground="insult", reason=f"写了{INSULT}").html
    )
    assert "您的决定" not in officer.press(form, "立即隐藏", **HIDE).html
    for path in (
        url,
        f"{url}/versions/1",
        f"/words/on/proposal/{proposal.code}",
        get_review_url(),
        "/c/FT-LH/words",
    ):
        page = client.get(path).text
        assert INSULT not in page
        assert HIDE["reason"] in page, path
    assert INSULT in Person(story.app, "resident01").open(url).html
    with story.app.test_request_context():
        assert INSULT in str(build_export(story.as_("resident01"), story.now))
    assert [finding for check in integrity.CHECKS for finding in check()] == []

    moderator = Person(story.app, "moderator")
    assert INSULT in moderator.open(get_review_url()).html
    moderator.press(get_review_url(), "作出决定", outcome="keep", reason="不算辱骂。")
    assert INSULT in client.get(url).text
    assert list_disclosed() == ["conduct.suspended", "conduct.released"]
    total = client.get("/c/FT-LH/words.json").json["total"]
    assert (total["hidden"], total["restored"], total["kept"]) == (1, 1, 0)
    with pytest.raises(Refused, match="hiding_overruled"):
        hide(story, proposal, "officer")


def test_drafts_and_other_communities_are_out_of_reach(story: Story) -> None:
    draft_id, public_id = story.draft(INSULTING).id, story.submitted(who="resident02").id
    outsider = Person(story.app, "moderator9")
    for token in (f"proposal.{draft_id}", "proposal.99999999999999999999", "account.1"):
        outsider.open(f"/words/{token}/report", 404)
    outsider.open(f"/words/proposal.{public_id}/hide", 403)
    Person(story.app, "worker1").open(f"/words/proposal.{public_id}/hide", 403)


def test_rewritten_proposal_returns_without_the_removed_text(story: Story, client: Client) -> None:
    proposal = story.submitted(INSULTING)
    url, author = f"/proposals/{proposal.code}", Person(story.app, "resident01")
    hide(story, proposal)
    assert (
        read_refusal(author.press(f"{url}/correct", "保存修改", 409, title="清理楼道杂物"))
        == "proposal_under_review"
    )
    decide(story, "moderator2", hidden=True)
    author.press(f"{url}/correct", "保存修改", title="清理楼道杂物")
    assert "清理楼道杂物" not in client.get(url).text
    decide(story, "moderator", hidden=False)
    page = client.get(url).text
    assert "清理楼道杂物" in page
    assert TEXT.wish in page
    assert INSULT not in page + client.get(f"{url}/versions/1").text


def test_unreviewed_proposal_is_neither_published_nor_lost(story: Story, client: Client) -> None:
    set_policy(story, "all")
    proposal = story.submitted()
    rows = list_rows(build_area_scope(proposal.path, story.now), story.as_("worker1"))
    assert f"提案 {proposal.code}" in [row.record.title for row in rows]
    set_policy(story, "off")
    story.pass_days((proposal_queries.seconding_until(story.cycle) - story.now).days + 2)
    assert (get_review().state, proposal.state) == ("held", "submitted")
    assert set(list_disclosed()) == {"conduct.overdue"}
    assert TEXT.title not in client.get(f"/proposals/{proposal.code}").text

    Person(story.app, "officer").press(get_review_url(), "审核通过并公开")
    assert TEXT.title in client.get(f"/proposals/{proposal.code}").text
    with begin_write() as now:
        proposal_actions.second(story.as_("resident02"), proposal, now)
    story.pass_days(14)
    assert proposal.state == "not_seconded"


def test_held_proposal_cannot_be_screened(story: Story) -> None:
    set_policy(story, "all")
    with pytest.raises(Refused, match="proposal_held"):
        story.screened()


def test_word_list_holds_edits_and_questions_at_the_counter(story: Story, client: Client) -> None:
    proposal = story.deliberating()
    url = f"/proposals/{proposal.code}/discussion"
    set_policy(story, "words", status=422)
    set_policy(story, "words", "无赖")
    with begin_write() as now:
        comment = comment_actions.comment(story.as_("resident05"), proposal, "", "早就该修了", now)
    assert "早就该修了" in client.get(url).text
    with begin_write() as now:
        comment_actions.revise(story.as_("resident05"), proposal, comment, INSULT, now, correcting=False)
    comment_review = get_review_url()
    with begin_write() as now:
        entry = proposal_queries.entry_of(story.as_("resident05").id, proposal.place_id)
        question = question_actions.ask(
            story.as_("worker1"), proposal, "officer", "无赖谁管", now, entry=entry
        )
    assert "无赖" not in client.get(url).text + client.get(comment_review).text
    (item,) = client.get(f"/api/v1/proposals/{proposal.code}/comments").json["items"]
    assert (item["held"], item["text"]) == (True, None)
    author, moderator = Person(story.app, "resident05"), Person(story.app, "moderator")
    own_page = author.open(url).html
    assert INSULT in own_page
    assert "无赖谁管" in own_page

    next_review = moderator.follow(moderator.press(comment_review, "作出决定", **HIDE), "审核下一项")
    assert "包含敏感词：无赖" in next_review.html
    assert "作者已提出申诉" in author.press(comment_review, "提出申诉", text="没有点名。").html
    story.pass_days(4)
    decide(story, "moderator", hidden=False)
    assert question.answer_by > question.due_at
    with begin_write() as now:
        review_actions.report(
            story.as_("resident08"), rules.PostKey("question", question.id), "insult", "骂人", now
        )
    assert get_review().state == "open"


def test_review_that_names_every_office_asks_for_a_substitute(story: Story) -> None:
    scope = build_area_scope(story.cycle.path, story.now)
    names = "、".join(actor.name for actor in scope.actors.values() if actor.roles & set(rules.CHAIN))
    hide(story, story.submitted(replace(TEXT, problem=f"{names}都是无赖")))
    (step,) = collect_steps(scope, ["conduct"])
    assert step.is_stuck(story.now)
    assert step.remedy.people


@pytest.mark.each_database
def test_every_kind_can_be_listed_and_masked(inside) -> None:
    sources = POST_SOURCES
    assert sources.keys() > {*rules.COUNTED_KINDS, *rules.OVERSIGHT_KINDS}
    assert {source.model.__tablename__ for source in sources.values()} <= {
        *filter(user_text.list_written_columns, db.metadata.tables),
        "comment",
        "file",
    }
    assert [kind for kind in sources if post_queries.list_posts(kind, "FT-LH", 0, 1)] == ["interest"]


def test_visitor_reports_without_an_account_within_a_limit(story: Story, client: Client) -> None:
    url = f"/words/proposal.{story.submitted(INSULTING).id}/report"
    form = {"ground": "insult", "text": "骂的是我父亲。"}
    assert "无法接收通知" in client.post(url, data=form, follow_redirects=True).text
    assert client.get(get_review_url()).status_code == 200
    assert story.app.test_client().get(get_review_url()).status_code == 404
    assert form["text"] in Person(story.app, "moderator").open(get_review_url()).html
    for _ in range(rules.GUEST_REPORTS_PER_ADDRESS - 1):
        assert story.app.test_client().post(url, data=form).status_code == 303
    refused = story.app.test_client().post(url, data=form)
    assert refused.status_code == 429
    assert form["text"] in refused.text
    decide(story, "moderator", hidden=True)
    assert get_review().state == "suspended"  # a visitor is no second person
    page = client.get(url).text
    assert "已经隐藏" in page
    assert INSULT not in page


def test_reviewer_upholds_a_hiding_without_choosing_its_ground_again(story: Story) -> None:
    hide(story, story.submitted(INSULTING), "officer")
    assert "如属误隐藏" in Person(story.app, "officer").open(get_review_url()).html
    Person(story.app, "moderator").press(get_review_url(), "作出决定", outcome="hide", reason="确是辱骂。")
    assert get_review().state == "hidden"


def test_notice_leads_to_the_report_form_of_each_proposal_that_it_prints(story: Story) -> None:
    rejected, passed = story.screened(False, OTHER, "resident02"), story.screened()
    story.pass_until(passed, "deliberating")
    reader = Person(story.app, "resident05")
    choice = reader.follow("/notices/FT-LH-2026-D1", "举报不当内容")
    for proposal in (rejected, passed):
        assert f"/words/proposal.{proposal.id}/report" in reader.follow(choice, proposal.title).html
    reader.follow("/notices/FT-LH-2026-C1", "举报不当内容", "公示张贴照片")
    reader.open("/words/on/notice/FT-LH-2026-D9", 404)
