"""Comments: permissions, timing, one level of replies, edits, corrections and notice D2."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime, timedelta

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DatabaseError

from builders.proposals import OTHER, Story
from micro_projects.deliberation.discussion.comments import actions, queries, rules
from micro_projects.deliberation.discussion.comments.models import Comment, CommentText
from micro_projects.deliberation.moderation import review_actions
from micro_projects.deliberation.moderation import review_queries as moderation_review_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.founded import PASSWORD
from support.statements import record_statements

pytestmark = [pytest.mark.integration, pytest.mark.founded]


def refused(code: str, action: Callable[[datetime], object]) -> None:
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(now)
    assert caught.value.refusal.code == code


def post_comment(
    story: Story, proposal: Proposal, text: str = "好", stance: str = "for", who: str = "resident05"
) -> Comment:
    with begin_write() as now:
        return actions.comment(story.as_(who), proposal, stance, text, now)


def sign_in(client: Client, login: str) -> None:
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303


def token_of(comment: Comment) -> str:
    rows = queries.threads(comment.proposal_id, 0, 400, None)
    every = [shown_comment for row in rows for shown_comment in (row, *row.replies)]
    return next(shown_comment.token for shown_comment in every if shown_comment.comment.id == comment.id)


@pytest.mark.fast
def test_comment_needs_resident_deliberating_proposal_and_valid_input(story: Story) -> None:
    early = story.screened()
    draft = story.draft(who="resident02")
    refused("not_deliberating", lambda now: actions.comment(story.as_("resident05"), draft, "for", "好", now))
    story.pass_until(early, "deliberating")
    proposal = proposal_queries.by_id(early.id)
    refused("not_on_roll", lambda now: actions.comment(story.as_("neighbour01"), proposal, "", "好", now))
    refused("not_listed", lambda now: actions.comment(story.as_("worker1"), proposal, "", "好", now))
    resident = story.as_("resident05")
    refused("unknown_choice", lambda now: actions.comment(resident, proposal, "maybe", "好", now))
    refused("empty_text", lambda now: actions.comment(resident, proposal, "for", " \n ", now))
    refused("text_too_long", lambda now: actions.comment(resident, proposal, "for", "好" * 1001, now))
    assert post_comment(story, proposal, stance="question").version == proposal.version


def test_replies_are_of_one_level_and_of_the_same_proposal(story: Story) -> None:
    other = story.screened(words=OTHER, who="resident02")
    proposal = story.deliberating()
    other = proposal_queries.by_id(other.id)
    first = post_comment(story, proposal)
    resident = story.as_("resident06")
    with begin_write() as now:
        below = actions.reply(resident, proposal, first, "同意", now)
    refused("one_level", lambda now: actions.reply(resident, proposal, below, "再说", now))
    refused("no_comment", lambda now: actions.reply(resident, other, first, "张冠李戴", now))
    row = queries.threads(proposal.id, 0, 10, None)[0]
    assert [reply.text for reply in row.replies] == ["同意"]
    assert row.more == 1
    assert queries.arguments([proposal.id])[proposal.id] == {"for": 1, "replies": 1}


def test_comment_can_be_edited_for_ten_minutes_and_then_only_corrected(story: Story) -> None:
    proposal = story.deliberating()
    comment = post_comment(story, proposal, "要装四张座椅。")
    author = story.as_("resident05")

    def revise(text: str, correcting: bool = False) -> Callable[[datetime], object]:
        return lambda now: actions.revise(author, proposal, comment, text, now, correcting=correcting)

    refused("same_words", revise("要装四张座椅。"))
    story.clock.forward(timedelta(minutes=9, seconds=59))
    with begin_write() as now:
        assert not actions.revise(
            author, proposal, comment, "要装五张座椅。", now, correcting=False
        ).correction
    story.clock.forward(timedelta(seconds=1))
    refused("edit_over", revise("要装六张座椅。"))
    with begin_write() as now:
        assert actions.revise(author, proposal, comment, "要装六张座椅。", now, correcting=True).correction
    row = queries.threads(proposal.id, 0, 10, None)[0]
    assert row.edited is not None
    assert [(old.text, new.text) for old, new in row.corrections] == [("要装五张座椅。", "要装六张座椅。")]
    assert queries.get_contribution_texts([comment.id])[comment.id].edition == 3
    assert queries.list_latest_visible([proposal.id], 20)[proposal.id] == [("for", "要装六张座椅。")]
    for n in range(rules.MOST_EDITIONS - 3):
        with begin_write() as now:
            actions.revise(author, proposal, comment, f"第{n}次", now, correcting=True)
    refused("enough_editions", revise("还要改", correcting=True))


def test_only_author_can_edit_comment(story: Story) -> None:
    proposal = story.deliberating()
    comment = post_comment(story, proposal)
    for who in ("resident06", "resident01"):
        by = story.as_(who)
        refused(
            "not_own_comment",
            lambda now, by=by: actions.revise(by, proposal, comment, "坏", now, correcting=False),  # type: ignore[misc]
        )
    for who in ("worker1", "moderator", "officer", "admin"):
        by = story.as_(who)
        refused(
            "not_on_roll",
            lambda now, by=by: actions.revise(by, proposal, comment, "坏", now, correcting=False),  # type: ignore[misc]
        )


@pytest.mark.each_database
def test_database_enforces_comment_rules(story: Story) -> None:
    other = story.screened(words=OTHER, who="resident02")
    proposal = story.deliberating()
    comment = post_comment(story, proposal)
    with begin_write() as now:
        below = actions.reply(story.as_("resident06"), proposal, comment, "同意", now)
    stranger, late = story.as_("resident07").id, comment.at + timedelta(minutes=11)
    new_text = "INSERT INTO comment_text (comment_id, number, author_id, text, correction, at) VALUES "
    new = "INSERT INTO comment (proposal_id, author_id, parent_id, version, stance, at) VALUES "
    at = f"'{late.astimezone().isoformat(sep=' ')}'"
    if db.engine.dialect.name == "sqlite":
        from datetime import UTC

        at = f"'{late.astimezone(UTC):%Y-%m-%d %H:%M:%S.000000}'"
    broken = {
        "comment_no_update": f"UPDATE comment SET stance = 'against' WHERE id = {comment.id}",
        "comment_no_delete": f"DELETE FROM comment WHERE id = {below.id}",
        "comment_text_no_update": f"UPDATE comment_text SET text = '坏' WHERE comment_id = {comment.id}",
        "comment_text_no_delete": f"DELETE FROM comment_text WHERE comment_id = {comment.id}",
        "comment_text_own": f"{new_text}({comment.id}, 2, {stranger}, '坏', TRUE, {at})",
        "comment_text_next": f"{new_text}({comment.id}, 3, {comment.author_id}, '好', TRUE, {at})",
        "comment_text_late": f"{new_text}({comment.id}, 2, {comment.author_id}, '好', FALSE, {at})",
        "comment_one_level": f"{new}({proposal.id}, {stranger}, {below.id}, 1, '', {at})",
        "comment_one_level ": f"{new}({other.id}, {stranger}, {comment.id}, 1, '', {at})",
        "ck_comment_reply": f"{new}({proposal.id}, {stranger}, {comment.id}, 1, 'for', {at})",
    }
    for trigger, statement in broken.items():
        with pytest.raises(DatabaseError, match=trigger.strip()):
            db.session.execute(sa.text(statement))
        db.session.rollback()
    db.session.execute(sa.text(f"{new_text}({comment.id}, 2, {comment.author_id}, '好', TRUE, {at})"))


def test_html_in_comment_is_escaped(story: Story, client: Client) -> None:
    proposal = story.deliberating()
    odd = "<script>alert(1)</script> {{ 7*7 }} %(code)s \u202e反 'or 1=1-- 🙂"
    sign_in(client, "resident05")
    here = f"/proposals/{proposal.code}"
    client.post(f"{here}/comments", data={"stance": "for", "text": odd})
    client.inspect = False  # it takes the braces for places that were not filled
    page = client.get(f"{here}/discussion").text
    assert "&lt;script&gt;alert(1)&lt;/script&gt; {{ 7*7 }} %(code)s" in page
    assert "<script>alert" not in page
    token = token_of(db.session.scalars(sa.select(Comment)).one())
    assert client.get(f"{here}/discussion/{token}").status_code == 200


def test_commenting_works_over_http(story: Story, client: Client) -> None:
    proposal = story.deliberating()
    here = f"/proposals/{proposal.code}"
    sign_in(client, "resident05")
    client.post(f"{here}/comments", data={"stance": "improve", "text": "扶手做双层。"})
    token = token_of(db.session.scalars(sa.select(Comment)).one())
    change = f"{here}/discussion/{token}/revise"
    assert "修改我的发言" in client.get(change).text
    assert client.post(change, data={"text": "扶手请做双层。"}).status_code == 303
    assert "已编辑" in client.get(f"{here}/discussion").text
    story.clock.forward(timedelta(minutes=10))
    late = client.post(change, data={"text": "扶手请做三层。"})
    assert late.status_code == 409
    assert "扶手请做三层。" in late.text  # what was typed is kept, and the next press corrects
    assert 'name="correcting"' in late.text
    assert client.post(change, data={"text": "扶手请做三层。", "correcting": "yes"}).status_code == 303
    page = client.get(f"{here}/discussion").text
    assert "<del>扶手请做双层。</del>" in page
    assert "更正，原文为：" in page
    sign_in(client, "resident06")
    assert client.get(change).status_code == 403
    assert client.post(change, data={"text": "坏"}).status_code == 403
    reply = f"{here}/discussion/{token}/replies"
    assert client.post(reply, data={"text": ""}).status_code == 422
    assert client.post(reply, data={"text": "三层太多。"}).status_code == 303
    assert "三层太多。" in client.get(f"{here}/discussion").text
    assert client.get(f"{here}/discussion?stance=against").text.count("三层太多") == 0
    assert "暂无此类评论" in client.get(f"{here}/discussion?stance=against").text
    below = token_of(db.session.scalars(sa.select(Comment).where(Comment.parent_id.is_not(None))).one())
    assert client.get(f"{here}/discussion/{below}").location.endswith(f"#{below}")
    assert client.post(f"{here}/discussion/{below}/replies", data={"text": "再说"}).status_code == 404
    assert client.get(f"{here}/discussion/nothing").status_code == 404


def test_assisted_comment_counts_toward_residents_rate_limit(story: Story, client: Client) -> None:
    proposal = story.deliberating()
    entry = proposal_queries.entry_of(story.as_("resident05").id, proposal.place_id)
    assert entry is not None
    worker = story.as_("worker1")
    for n in range(story.cycle.pack.said_per_hour):
        with begin_write() as now:
            row = actions.comment(worker, proposal, "", f"第{n}句", now, entry=entry)
        assert row.author_id == entry.person_id
    refused("too_many_said", lambda now: actions.comment(worker, proposal, "", "多", now, entry=entry))
    refused("too_many_said", lambda now: actions.comment(story.as_("resident05"), proposal, "", "多", now))
    sign_in(client, "resident05")
    here = f"/proposals/{proposal.code}"
    again = client.post(f"{here}/comments", data={"stance": "for", "text": "我写好的话"})
    assert again.status_code == 429
    assert "我写好的话" in again.text
    assert "10:00" in again.text  # an hour after the oldest of them
    post_comment(story, proposal, who="resident06")  # others are not kept
    story.clock.forward(timedelta(hours=1))
    post_comment(story, proposal)


def test_comment_page_query_count_is_constant(story: Story, client: Client) -> None:
    proposal = story.deliberating()
    here = f"/proposals/{proposal.code}/discussion"
    client.get(here)
    with record_statements() as none_asked:
        assert client.get(here).status_code == 200
    author, started = story.as_("resident05"), story.now
    with begin_write() as now:
        for n in range(300):
            parent = None
            row = Comment(
                proposal_id=proposal.id,
                author_id=author.id,
                parent_id=parent,
                version=1,
                stance="for",
                at=now,
            )
            db.session.add(row)
            db.session.flush()
            actions._store_text_edition(row, 1, f"第{n}条", False, now)
            actions.moderation_actions.register_contribution(
                "comment", row.id, author.id, proposal.place_id, now
            )
    with record_statements() as asked:
        page = client.get(here).text
    assert len(asked) == len(none_asked) <= 8
    assert "第299条" in page
    assert "第269条" not in page  # thirty a page
    last = client.get(f"{here}?after={_id_of('第30条')}").text
    assert "第29条" in last
    assert "第0条" in last
    assert started <= story.now


def _id_of(text: str) -> int:
    return db.session.scalars(sa.select(CommentText.comment_id).where(CommentText.text == text)).one()


def test_notice_counts_hidden_comments_without_showing_them(story: Story) -> None:
    proposal = story.deliberating()
    gone = post_comment(story, proposal, "他家电话82000000", "against")
    post_comment(story, proposal, "我赞成", "for", "resident06")
    contribution = moderation_review_queries.get_contribution(token_of(gone))[0]
    with begin_write() as now:
        report = review_actions.report(story.as_("resident08"), contribution, "personal", "有电话号码", now)
    with begin_write() as now:
        review = moderation_review_queries.by_id(report.review_id)
        review_actions.decide(story.as_("moderator"), review, True, "personal", "写了别人的电话。", now)
    assert queries.arguments([proposal.id])[proposal.id] == {"for": 1, "hidden": 1}
    assert queries.list_latest_visible([proposal.id], 20)[proposal.id] == [("for", "我赞成")]
    author = story.as_("resident05")
    refused(
        "comment_hidden",
        lambda now: actions.revise(author, proposal, gone, "没有电话了", now, correcting=False),
    )
    refused("comment_hidden", lambda now: actions.reply(author, proposal, gone, "回复", now))
