"""Reports, reviews and public counts over HTTP; hidden content stays hidden."""

from __future__ import annotations

import io
import json
import secrets
import zipfile
from datetime import timedelta

import pytest
import sqlalchemy as sa

from builders.page_navigation import Person
from builders.proposals import Story
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.deliberation.discussion import council_actions
from micro_projects.deliberation.discussion.comments import actions as comment_actions
from micro_projects.deliberation.moderation import review_actions, review_queries
from micro_projects.deliberation.moderation.models import Contribution, ModerationReview
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.founded import PASSWORD
from support.statements import record_statements
from support.terms import end_staff_role

pytestmark = [pytest.mark.founded, pytest.mark.integration]
BAD = "他家电话82000000"


def sign_in(client: Client, login: str) -> None:
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303


def post_comment(story: Story, proposal: Proposal, text: str = BAD, who: str = "resident05") -> str:
    with begin_write() as now:
        comment = comment_actions.comment(story.as_(who), proposal, "against", text, now)
    return db.session.get_one(Contribution, ("comment", comment.id)).token


def test_reported_content_is_hidden_and_restored(story: Story, client: Client) -> None:
    proposal = story.deliberating()
    token, code = post_comment(story, proposal), proposal.code
    report = f"/words/{token}/report"
    assert "提交举报" in client.get(report).text  # signed out
    sign_in(client, "resident05")
    assert "这是您自己的发言" in client.get(report).text
    sign_in(client, "resident08")
    assert client.get("/words/nothing/report").status_code == 404
    assert client.post(report, data={"text": "有电话"}).status_code == 422
    long = client.post(report, data={"ground": "personal", "text": "长" * 501})
    assert long.status_code == 422
    assert "长" * 501 in long.text
    assert client.post(report, data={"ground": "personal", "text": "有 <b>电话</b>"}).status_code == 303
    assert "已收到您的举报" in client.get(report).text
    assert client.post(report, data={"ground": "personal", "text": "再报"}).status_code == 409
    review = f"/words/reviews/{db.session.scalars(sa.select(ModerationReview.token)).one()}"
    assert "有 &lt;b&gt;" not in client.get(review).text  # how it stands; not the reports
    client.post("/sign-out")
    assert client.get(review).status_code == 404  # nobody is pilloried before anything is decided
    sign_in(client, "resident05")
    assert client.get(review).status_code == 404
    sign_in(client, "moderator9")  # another community's convener
    assert client.get(review).status_code == 404
    hide = {"outcome": "hide", "ground": "personal", "reason": "写了别人的电话。"}
    assert client.post(f"{review}/decide", data=hide).status_code == 404
    sign_in(client, "moderator")
    page = client.get(review).text
    assert BAD in page
    assert "有 &lt;b&gt;电话" in page
    assert story.as_("resident08").name not in page.replace("**", "")
    kept = client.post(f"{review}/decide", data={"outcome": "hide", "reason": "我写的说明"})
    assert kept.status_code == 422
    assert "我写的说明" in kept.text
    client.confirms = False
    assert "写了别人的电话。" in client.post(f"{review}/decide", data=hide).text  # what would be published
    assert client.get(review).text.count("您的决定")
    client.confirms = True
    assert client.post(f"{review}/decide", data=hide).status_code == 303
    sign_in(client, "resident05")
    assert BAD in client.get(f"/proposals/{code}/discussion").text  # one's own
    assert BAD in client.get(review).text
    assert client.post(f"{review}/appeal", data={"text": ""}).status_code == 422
    assert client.post(f"{review}/appeal", data={"text": "是我自己的电话。"}).status_code == 303
    assert client.post(f"{review}/words", data={"reason": "想看"}).status_code == 403
    sign_in(client, "affairs")
    assert BAD not in client.get(review).text
    assert client.post(f"{review}/words", data={"reason": ""}).status_code == 422
    assert BAD in client.post(f"{review}/words", data={"reason": "决定申诉"}).text
    assert BAD not in client.get(review).text
    assert client.post(f"{review}/decide-appeal", data={"upheld": "yes"}).status_code == 422
    again = {"upheld": "yes", "reason": "是本人的电话。"}
    assert client.post(f"{review}/decide-appeal", data=again).status_code == 303
    client.post("/sign-out")
    assert BAD in client.get(f"/proposals/{code}/discussion").text
    assert "申诉成立，已恢复显示" in client.get("/c/FT-LH/words").text
    assert "处理人员和审计人员已查看 1 次" in client.get("/c/FT-LH/words").text


def test_phone_like_code_is_not_treated_as_user_input(story: Story, client: Client) -> None:
    token = post_comment(story, story.deliberating(), "脸皮厚")
    contribution = db.session.scalars(sa.select(Contribution).where(Contribution.token == token)).one()
    with pytest.MonkeyPatch.context() as chance, begin_write() as now:
        chance.setattr(secrets, "token_hex", lambda size: "c15289870851f060")
        review_actions.report(story.as_("resident08"), contribution, "insult", "骂人", now)
    sign_in(client, "moderator")
    decide, hide = "/words/reviews/c15289870851f060/decide", {"outcome": "hide", "ground": "insult"}
    assert client.post(decide, data=hide | {"reason": "请打15289870851。"}).status_code == 422
    assert client.post(decide, data=hide | {"reason": "不合规定。"}).status_code == 303


def test_mentioned_people_and_nonreviewers_cannot_read_report(story: Story, client: Client) -> None:
    token = post_comment(story, story.deliberating(), "召集人收了好处")
    contribution = db.session.scalars(sa.select(Contribution).where(Contribution.token == token)).one()
    with begin_write() as now:
        review_actions.report(story.as_("resident08"), contribution, "insult", "我住在他楼上，听见的", now)
    review = f"/words/reviews/{db.session.scalars(sa.select(ModerationReview.token)).one()}"
    for login, reads in (("moderator", False), ("officer", False), ("affairs", True)):
        sign_in(client, login)
        assert ("我住在他楼上" in client.get(review).text) is reads


def test_hidden_content_appears_on_no_public_page(story: Story, client: Client) -> None:
    proposal = story.deliberating()
    token = post_comment(story, proposal)
    contribution = db.session.scalars(sa.select(Contribution).where(Contribution.token == token)).one()
    with begin_write() as now:
        report = review_actions.report(story.as_("resident08"), contribution, "personal", "有电话", now)
    review = db.session.get_one(ModerationReview, report.review_id)
    with begin_write() as now:
        review_actions.decide(story.as_("moderator"), review, True, "personal", "写了别人的电话。", now)
    facts = json.dumps(council_actions.disclosed_facts([proposal.id]), default=str, ensure_ascii=False)
    assert "82000000" not in facts
    assert '"hidden": 1' in facts
    here = f"/proposals/{proposal.code}"
    index = db.session.scalars(sa.select(LogEntry.index).where(LogEntry.kind == "conduct.hidden")).one()
    for path in (
        *(here, f"{here}/discussion", f"{here}/discussion/{token}", f"/words/reviews/{review.token}"),
        *(
            "/",
            "/c/FT-LH",
            "/c/FT-LH/2026",
            "/c/FT-LH/2026/questions",
            "/c/FT-LH/words",
            "/c/FT-LH/words.json",
        ),
        *("/c/FT-LH/notices.atom", "/c/FT-LH/notices", "/search?q=%E4%BB%96%E5%AE%B6", "/sitemap.xml"),
        *("/open-data/FT-LH/2026", f"/disclosures/QH/{index}", f"/disclosures/QH/{index}.json"),
    ):
        answer = client.get(path)
        assert answer.status_code == 200, path
        assert "电话82000000" not in answer.text, path
    for path in (f"/evidence/{proposal.code}.zip", "/evidence/FT-LH/2026.zip"):
        answer = client.get(path)
        held = zipfile.ZipFile(io.BytesIO(answer.data)) if answer.status_code == 200 else None
        for name in held.namelist() if held else ():
            assert b"82000000" not in held.read(name), name  # type: ignore[union-attr]
    page = client.get(f"{here}/discussion").text
    assert "这条发言已隐藏" in page
    assert "写了别人的电话。" in page
    for login in ("resident08", "worker1", "moderator", "admin"):
        sign_in(client, login)
        assert "他家电话" not in client.get(f"{here}/discussion").text
    review = review_queries.find_latest_review("comment", contribution.said_id)
    assert BAD in mask_queries.list_originals(review.token)  # hiding deletes nothing


def test_public_page_shows_moderation_counts(story: Story, client: Client) -> None:
    assert "无隐藏记录" in client.get("/c/FT-LH/words").text
    proposal = story.deliberating()
    for n, who in enumerate(("resident05", "resident06", "resident07")):
        token = post_comment(story, proposal, f"坏话{n}", who)
        contribution = db.session.scalars(sa.select(Contribution).where(Contribution.token == token)).one()
        with begin_write() as now:
            report = review_actions.report(story.as_("resident08"), contribution, "insult", "骂人", now)
        review = db.session.get_one(ModerationReview, report.review_id)
        if n < 2:
            with begin_write() as now:
                review_actions.decide(story.as_("moderator"), review, n == 0, "insult", "说明", now)
    statistics = client.get("/c/FT-LH/words.json").json
    month = story.now.astimezone().strftime("%Y-%m")
    counts = {
        "said": 3,
        "reported": 3,
        "kept": 1,
        "hidden": 1,
        "restored": 0,
        "hidden_by_ground": {"personal": 0, "insult": 1, "advertising": 0, "unlawful": 0},
    }
    assert statistics["total"] == counts
    assert statistics["months"] == [{"month": month, **counts}]
    assert statistics["waiting"] == [{"office": "moderator", "waiting": 1, "overdue": 0}]
    story.clock.forward(timedelta(days=10))
    assert "逾期 1 件" in client.get("/c/FT-LH/words").text
    with record_statements() as asked:
        client.get("/c/FT-LH/words")
    assert len(asked) <= 8
    assert client.get("/c/NOWHERE/words").status_code == 404
    for place in ("FT", "QH"):
        assert client.get(f"/c/{place}/words").status_code == 404  # communities only


def test_review_keeps_content_or_appeal_leaves_it_hidden(story: Story) -> None:
    proposal = story.deliberating()
    reporter, chair, author, affairs = (
        Person(story.app, login) for login in ("resident08", "moderator", "resident05", "affairs")
    )
    for text, outcome in (("我不赞成", "keep"), (BAD, "hide")):
        report = f"/words/{post_comment(story, proposal, text)}/report"
        reporter.client.post(report, data={"ground": "personal", "text": "有电话"})
        review = chair.open("/desk").link("/words/reviews/")
        chair.press(review, "作出决定", outcome=outcome, ground="personal", reason="看过了。")
    author.press(review, "提出申诉", text="是我自己的电话。")
    decided = affairs.press(review, "作出决定", upheld="no", reason="是邻居的电话。")
    assert "是邻居的电话。" in decided.text
    assert db.session.scalars(sa.select(ModerationReview.state).order_by(ModerationReview.id)).all() == [
        "kept",
        "confirmed",
    ]
    shown = reporter.open(f"/proposals/{proposal.code}/discussion").text
    assert ("我不赞成" in shown, BAD in shown) == (True, False)


def test_only_reviewers_access_appeal_and_hidden_content(story: Story, client: Client) -> None:
    token = post_comment(story, story.deliberating(), "召集人收了好处")
    contribution = db.session.scalars(sa.select(Contribution).where(Contribution.token == token)).one()
    with begin_write() as now:
        review_actions.report(story.as_("resident08"), contribution, "insult", "骂人", now)
        review = db.session.scalars(sa.select(ModerationReview)).one()
        review_actions.decide(story.as_("affairs"), review, True, "insult", "没有根据。", now)
        review_actions.appeal(story.as_("resident05"), review, "我在他家门口看见的", now)
    for login, decides in (("moderator", False), ("affairs", True), ("officer", True)):
        sign_in(client, login)
        page = client.get(f"/words/reviews/{review.token}").text
        assert ("我在他家门口" in page, "查看（将留下记录）" in page) == (decides, decides), login


def test_reviewed_and_kept_content_cannot_be_reported_again(story: Story, client: Client) -> None:
    token = post_comment(story, story.deliberating())
    contribution = db.session.scalars(sa.select(Contribution).where(Contribution.token == token)).one()
    with begin_write() as now:
        review_actions.report(story.as_("resident08"), contribution, "insult", "骂人", now)
        review = db.session.scalars(sa.select(ModerationReview)).one()
        review_actions.decide(story.as_("moderator"), review, False, "", "没有骂人。", now)
    sign_in(client, "resident09")
    page = client.get(f"/words/{token}/report").text
    assert "已作出处理决定" in page
    assert "提交举报" not in page


def test_auditor_without_open_audit_cannot_view_hidden_content(story: Story, client: Client) -> None:
    token = post_comment(story, story.deliberating())
    contribution = db.session.scalars(sa.select(Contribution).where(Contribution.token == token)).one()
    with begin_write() as now:
        review_actions.report(story.as_("resident08"), contribution, "personal", "有电话", now)
        review = db.session.scalars(sa.select(ModerationReview)).one()
        review_actions.decide(story.as_("moderator"), review, True, "personal", "有电话。", now)
    sign_in(client, "auditor")
    assert "查看（将留下记录）" not in client.get(f"/words/reviews/{review.token}").text


def test_audit_trail_masks_reporter_and_offers_logged_unmasking(story: Story, client: Client) -> None:
    token = post_comment(story, story.deliberating())
    sign_in(client, "resident08")
    client.post(f"/words/{token}/report", data={"ground": "personal", "text": "有电话"})
    number = db.session.scalars(sa.select(AuditEntry.id).filter_by(act="conduct.report")).one()
    sign_in(client, "auditor")
    for address in ("/audit/journal?act=conduct.", f"/audit/journal/{number}"):
        page = client.get(address).text
        assert "举报发言" in page
        assert story.as_("resident08").name not in page
    assert "查看办理人实名" in page


def test_reviewer_loses_report_access_after_term(story: Story, client: Client) -> None:
    token = post_comment(story, story.deliberating())
    sign_in(client, "resident08")
    client.post(f"/words/{token}/report", data={"ground": "personal", "text": "我是他的对门"})
    review = db.session.scalars(sa.select(ModerationReview)).one()
    at = f"/words/reviews/{review.token}"
    with begin_write() as now:
        review_actions.decide(story.as_("moderator"), review, True, "personal", "有电话", now)
    sign_in(client, "moderator")
    assert "我是他的对门" in client.get(at).text
    end_staff_role(story.founded, "moderator", "moderator")
    assert "我是他的对门" not in client.get(at).text
