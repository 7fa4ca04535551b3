"""Moderation: who may report and decide, hiding, the single appeal and confidentiality."""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import datetime, timedelta

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DatabaseError

from builders import holidays, outages
from builders.proposals import Story
from builders.visitors import Visits
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.leave.actions import record_leave
from micro_projects.community.people.models import RoleHolding
from micro_projects.deliberation.discussion.comments import actions as comment_actions
from micro_projects.deliberation.discussion.comments.models import Comment
from micro_projects.deliberation.discussion.questions import actions as question_actions
from micro_projects.deliberation.moderation import actions as moderation_actions
from micro_projects.deliberation.moderation import next_steps, notifications, queries, rules
from micro_projects.deliberation.moderation import review_actions as moderation_review_actions
from micro_projects.deliberation.moderation import review_queries as moderation_review_queries
from micro_projects.deliberation.moderation.models import Contribution, ModerationReview
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.server.scheduler import tick
from micro_projects.web.formatting import ZONE, last_minute
from micro_projects.web.transactions import begin_write
from support.task_lists import list_package_tasks

pytestmark = [pytest.mark.integration, pytest.mark.founded]
BAD = "他家电话82000000，大家去骂他。"


def refused(code: str, action: Callable[[datetime], object]) -> None:
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(now)
    assert caught.value.refusal.code == code


def post_comment(story: Story, proposal: Proposal, text: str = BAD, who: str = "resident05") -> Contribution:
    with begin_write() as now:
        comment = comment_actions.comment(story.as_(who), proposal, "against", text, now)
    return db.session.get_one(Contribution, ("comment", comment.id))


def reported(story: Story, contribution: Contribution, who: str = "resident08") -> ModerationReview:
    with begin_write() as now:
        return moderation_review_queries.by_id(
            moderation_review_actions.report(
                story.as_(who), contribution, "personal", "有电话", now
            ).review_id
        )


def hidden(story: Story, review: ModerationReview, who: str = "moderator") -> ModerationReview:
    with begin_write() as now:
        moderation_review_actions.decide(story.as_(who), review, True, "personal", "写了别人的电话。", now)
    return review


def count_notifications(person: int, msgid: str) -> int:
    query = sa.select(sa.func.count()).where(Notification.person_id == person, Notification.msgid == msgid)
    return db.session.scalar(query) or 0


def disclosed(kind: str) -> list[str]:
    """Everything in the parts of the entries of a kind, an entry each."""
    rows = db.session.scalars(sa.select(LogEntry).where(LogEntry.kind == kind).order_by(LogEntry.index))
    every = []
    for row in rows:
        parts = db.session.scalars(
            sa.select(ContentPart).where(ContentPart.log_id == row.log_id, ContentPart.index == row.index)
        )
        every.append("\n".join((part.body or b"").decode() for part in parts))
    return every


@pytest.mark.fast
def test_hourly_limit_uses_rolling_window() -> None:
    now = datetime.fromisoformat("2026-03-10T09:00+08:00")
    three = [now - timedelta(minutes=m) for m in (1, 30, 59)]
    assert rules.next_allowed_time(three, 4, now) is None
    assert rules.next_allowed_time(three, 3, now) == now + timedelta(minutes=1)
    assert rules.next_allowed_time([*three[:2], now - timedelta(minutes=60)], 3, now) is None


@pytest.mark.fast
def test_review_goes_to_first_uninvolved_office() -> None:
    holders = {"moderator": {1}, "affairs": {2}, "officer": {3, 4}, "district": {5}}
    assert rules.choose_deciding_role(holders, ()) == "moderator"
    assert rules.choose_deciding_role(holders, {1}) == "affairs"
    assert rules.choose_deciding_role(holders, {2}, "moderator") == "officer"
    assert rules.choose_deciding_role(holders, {3}, "affairs") == "officer"
    assert rules.choose_deciding_role({"officer": {3}}, {3}) == "district"


@pytest.mark.fast
def test_invalid_duplicate_and_own_content_reports_are_refused(story: Story) -> None:
    contribution = post_comment(story, story.deliberating())
    author, other = story.as_("resident05"), story.as_("resident08")
    refused(
        "own_words", lambda now: moderation_review_actions.report(author, contribution, "insult", "骂人", now)
    )
    refused(
        "no_ground", lambda now: moderation_review_actions.report(other, contribution, "wrong", "不对", now)
    )
    refused(
        "no_reason", lambda now: moderation_review_actions.report(other, contribution, "insult", " ", now)
    )
    refused(
        "reason_too_long",
        lambda now: moderation_review_actions.report(other, contribution, "insult", "长" * 501, now),
    )
    review = reported(story, contribution)
    refused(
        "already_reported",
        lambda now: moderation_review_actions.report(other, contribution, "insult", "再报", now),
    )
    assert reported(story, contribution, "resident09").id == review.id  # joins
    with begin_write() as now:
        moderation_review_actions.decide(story.as_("moderator"), review, False, "", "没有个人信息。", now)
    refused(
        "already_decided",
        lambda now: moderation_review_actions.report(
            story.as_("resident10"), contribution, "insult", "骂", now
        ),
    )
    assert count_notifications(other.id, notifications.KEPT) == 1
    assert count_notifications(author.id, notifications.HIDDEN) == 0
    assert disclosed("conduct.hidden") == []
    story.clock.forward(timedelta(minutes=11))
    comment = db.session.get_one(Comment, contribution.said_id)
    proposal = db.session.get_one(Proposal, comment.proposal_id)
    with begin_write() as now:
        comment_actions.revise(author, proposal, comment, "改过的话", now, correcting=True)
    assert reported(story, contribution).id != review.id  # what was changed may be reported anew


def test_reports_are_rate_limited(story: Story) -> None:
    proposal = story.deliberating()
    who = ["resident06"] * 6 + ["resident07"] * 5
    contributions = [post_comment(story, proposal, f"第{n}句", login) for n, login in enumerate(who)]
    for contribution in contributions[:10]:
        reported(story, contribution)
    other = story.as_("resident08")
    refused(
        "too_many_reports",
        lambda now: moderation_review_actions.report(other, contributions[10], "insult", "骂人", now),
    )
    assert reported(story, contributions[10], "resident09").state == "open"
    story.clock.forward(timedelta(hours=1))
    reported(story, contributions[10])


def test_reviewer_cannot_decide_on_content_by_or_about_them(story: Story) -> None:
    proposal = story.deliberating()
    moderator = story.as_("moderator")
    assert reported(story, post_comment(story, proposal)).office == "moderator"
    assert reported(story, post_comment(story, proposal, f"{moderator.name}收了好处")).office == "affairs"
    assert reported(story, post_comment(story, proposal, "召集人收了好处", "resident06")).office == "affairs"
    # who reported it steps aside: another convener decides; when both have, the committee
    contribution = post_comment(story, proposal, "坏话", "resident07")
    review = reported(story, contribution, "moderator")
    assert review.office == "moderator"
    refused(
        "not_yours_to_decide",
        lambda now: moderation_review_actions.decide(moderator, review, False, "", "我看可以", now),
    )
    assert reported(story, contribution, "moderator2").office == "affairs"


def test_involved_offices_are_skipped_in_order(story: Story) -> None:
    """A convener is the author, and one of the affairs committee is spoken of: the sub-district decides."""
    proposal = story.deliberating()
    resident, affairs = story.as_("resident05"), story.as_("affairs")
    held = next(h for h in story.as_("moderator").holdings if h.role == "moderator")
    with begin_write() as now:
        db.session.add(
            RoleHolding(
                person_id=resident.id,
                role="moderator",
                place_id=held.place_id,
                from_on=now.date(),
                until_on=None,
            )
        )
    review = reported(story, post_comment(story, proposal, f"{affairs.name}不干事"))
    assert review.office == "officer"
    for who in ("resident05", "moderator", "affairs"):
        by = story.as_(who)
        refused(
            "not_yours_to_decide",
            lambda now, by=by: moderation_review_actions.decide(by, review, True, "insult", "骂人", now),  # type: ignore[misc]
        )
    hidden(story, review, "officer")


def test_hidden_content_is_restored_on_appeal(story: Story) -> None:
    contribution = post_comment(story, story.deliberating())
    review = reported(story, contribution)
    author, moderator = story.as_("resident05"), story.as_("moderator")
    refused(
        "not_allowed",
        lambda now: moderation_review_actions.decide(author, review, True, "personal", "x", now),
    )
    refused(
        "no_ground", lambda now: moderation_review_actions.decide(moderator, review, True, "", "说明", now)
    )
    refused(
        "no_reason",
        lambda now: moderation_review_actions.decide(moderator, review, True, "personal", " ", now),
    )
    refused("not_words_author", lambda now: moderation_review_actions.appeal(moderator, review, "x", now))
    refused("wrong_state", lambda now: moderation_review_actions.appeal(author, review, "还没隐藏", now))
    hidden(story, review)
    refused(
        "wrong_state",
        lambda now: moderation_review_actions.decide(moderator, review, True, "personal", "再来", now),
    )
    why = queries.hidden("comment", [contribution.said_id])[contribution.said_id]
    assert (why.ground, why.reason, why.office, why.state) == (
        *("personal", "写了别人的电话。", "moderator", "hidden"),
    )
    [entry] = disclosed("conduct.hidden")
    assert "写了别人的电话。" in entry
    assert "82000000" not in entry
    assert author.name not in entry
    assert count_notifications(author.id, notifications.HIDDEN) == 1
    assert count_notifications(story.as_("resident08").id, notifications.HID) == 1
    refused(
        "already_hidden",
        lambda now: moderation_review_actions.report(
            story.as_("resident10"), contribution, "insult", "骂", now
        ),
    )
    with begin_write() as now:
        moderation_review_actions.appeal(author, review, "电话是我自己的。", now)
    assert review.office == "affairs"
    refused("wrong_state", lambda now: moderation_review_actions.appeal(author, review, "再申诉", now))
    refused(
        "not_allowed",
        lambda now: moderation_review_actions.decide_appeal(moderator, review, False, "维持", now),
    )
    with begin_write() as now:
        moderation_review_actions.decide_appeal(story.as_("affairs"), review, True, "是本人的电话。", now)
    assert queries.hidden("comment", [contribution.said_id]) == {}
    assert count_notifications(author.id, notifications.RESTORED) == 1
    assert "82000000" not in disclosed("conduct.appeal_decided")[0]


def test_an_appeal_from_the_affairs_committee_goes_to_the_sub_district(story: Story) -> None:
    review = reported(story, post_comment(story, story.deliberating(), "召集人收了好处"))
    hidden(story, review, "affairs")
    with begin_write() as now:
        moderation_review_actions.appeal(story.as_("resident05"), review, "有证据。", now)
    assert review.office == "officer"
    refused(
        "not_yours_to_decide",
        lambda now: moderation_review_actions.decide_appeal(story.as_("affairs"), review, False, "x", now),
    )
    with begin_write() as now:
        moderation_review_actions.decide_appeal(story.as_("officer"), review, False, "没有证据。", now)
    assert review.state == "confirmed"


def test_author_is_notified_that_appeal_was_received(story: Story) -> None:
    review, author = (
        hidden(story, reported(story, post_comment(story, story.deliberating()))),
        story.as_("resident05"),
    )
    with begin_write() as now:
        moderation_review_actions.appeal(author, review, "说的是事实。", now)
    theirs = sa.select(Notification.msgid).filter_by(person_id=author.id)
    assert sum("您的申诉已登记" in msgid for msgid in db.session.scalars(theirs)) == 1


def test_content_stays_hidden_without_timely_appeal(story: Story) -> None:
    review = hidden(story, reported(story, post_comment(story, story.deliberating())))
    due = review.due_at
    story.clock.forward(due - story.now)
    refused(
        "words_appeal_over",
        lambda now: moderation_review_actions.appeal(story.as_("resident05"), review, "晚了", now),
    )
    assert "提出申诉" not in Visits(story.app, story.clock).sees(
        "resident05", f"/words/reviews/{review.token}"
    )
    tick(story.app)
    db.session.rollback()
    assert moderation_review_queries.by_id(review.id).state == "confirmed"
    assert queries.hidden("comment", [review.said_id])


def test_outage_extends_appeal_deadline(story: Story) -> None:
    review = hidden(story, reported(story, post_comment(story, story.deliberating())))
    outages.simulate_outage(story.clock, review.due_at + timedelta(days=2))
    visits, at = Visits(story.app, story.clock), f"/words/reviews/{review.token}"
    assert "期限将顺延" in visits.sees("resident05", at)
    for who in ("resident05", ""):
        assert last_minute(review.due_at) not in visits.sees(who, at)
    assert "没有骂人" in visits.presses("resident05", at, "/appeal", 409, text="没有骂人").text
    refused(
        "days_owed",
        lambda now: moderation_review_actions.appeal(story.as_("resident05"), review, "没有骂人", now),
    )
    tick(story.app)
    db.session.rollback()
    assert (review.state, review.due_at > story.now) == ("hidden", True)
    assert count_notifications(story.as_("resident05").id, notifications.LONGER) == 1
    page = Visits(story.app, story.clock).sees("", f"/words/reviews/{review.token}")
    day = (review.due_at - timedelta(seconds=1)).astimezone(ZONE)
    assert re.search(rf"作者可在[^前]*{day.month}月{day.day}日", page)
    story.clock.move_to(review.due_at)
    tick(story.app)
    db.session.rollback()
    assert moderation_review_queries.by_id(review.id).state == "confirmed"


def test_added_holidays_extend_appeal_deadline(story: Story) -> None:
    review = hidden(story, reported(story, post_comment(story, story.deliberating())))
    first = review.due_at
    holidays.last_day_off(first)
    story.clock.move_to(first)
    tick(story.app)
    db.session.rollback()
    assert (review.state, review.due_at > first) == ("hidden", True)
    assert count_notifications(story.as_("resident05").id, notifications.LONGER) == 0
    assert count_notifications(story.as_("resident05").id, notifications.LONGER_BY_HOLIDAYS) == 1


def test_overdue_review_is_disclosed_and_escalated(story: Story) -> None:
    review_id = reported(story, post_comment(story, story.deliberating())).id
    assert [item.what for item in list_package_tasks("conduct", story.as_("moderator"), story.now)] == [
        next_steps.DECIDE["open"]
    ]
    assert list_package_tasks("conduct", story.as_("affairs"), story.now) == []
    seen = []
    for _ in range(4):
        review = moderation_review_queries.by_id(review_id)
        seen.append(review.office)
        story.clock.forward(review.due_at - story.now - timedelta(seconds=1))
        tick(story.app)
        story.clock.forward(timedelta(seconds=1))
        tick(story.app)
        tick(story.app)
        db.session.rollback()
        db.session.expire_all()
    assert seen == ["moderator", "affairs", "officer", "district"]
    assert len(disclosed("conduct.overdue")) == 4
    assert moderation_review_queries.by_id(review_id).state == "open"  # the clock decides nothing
    assert count_notifications(story.as_("affairs").id, notifications.OVERDUE) == 1
    hidden(story, moderation_review_queries.by_id(review_id), "district")


def test_hidden_question_cannot_be_answered_and_is_never_overdue(story: Story) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        question = question_actions.ask(story.as_("resident05"), proposal, "officer", BAD, now)
    hidden(story, reported(story, db.session.get_one(Contribution, ("question", question.id))))
    refused(
        "question_hidden",
        lambda now: question_actions.answer(story.as_("officer"), question, proposal, "答", now),
    )
    story.clock.forward(question.due_at - story.now + timedelta(days=1))
    tick(story.app)
    db.session.rollback()
    assert disclosed("question.overdue") == []


def test_only_deciding_office_reads_hidden_content_with_logged_reason(story: Story) -> None:
    review = hidden(story, reported(story, post_comment(story, story.deliberating())))
    refused(
        "not_allowed",
        lambda now: moderation_review_actions.read_hidden(story.as_("resident08"), review, "想看", now),
    )
    for who in ("affairs", "officer", "auditor"):  # not theirs yet; no audit runs here
        by = story.as_(who)
        refused(
            "not_yours_to_decide",
            lambda now, by=by: moderation_review_actions.read_hidden(by, review, "想看", now),  # type: ignore[misc]
        )
    with begin_write() as now:
        assert moderation_review_actions.read_hidden(story.as_("moderator"), review, "写答复要看", now) == BAD
    with begin_write() as now:
        moderation_review_actions.appeal(story.as_("resident05"), review, "不服", now)
    refused(
        "no_reason", lambda now: moderation_review_actions.read_hidden(story.as_("affairs"), review, " ", now)
    )
    with begin_write() as now:
        assert moderation_review_actions.read_hidden(story.as_("affairs"), review, "决定申诉", now) == BAD
    noted = sa.select(sa.func.count()).where(AuditEntry.act == "conduct.read_hidden")
    assert db.session.scalar(noted) == 2


@pytest.mark.each_database
def test_database_enforces_review_rules(story: Story) -> None:
    contribution = post_comment(story, story.deliberating())
    review = reported(story, contribution)
    reporter, moderator, author = (story.as_(w).id for w in ("resident08", "moderator", "resident05"))
    at = db.session.execute(sa.text("SELECT at FROM report")).scalar_one()
    decision = "INSERT INTO words_decision (review_id, on_appeal, office, by_id, outcome, ground, reason, at) VALUES "
    state = f"UPDATE words_review SET state = '{{}}' WHERE id = {review.id}"
    again = (
        "INSERT INTO words_review (token, kind, said_id, edition, author_id, place_id, path, opened_at, office, "
        "due_at, state, state_since) SELECT 'other', kind, said_id, 2, author_id, place_id, path, opened_at, "
        "office, due_at, state, state_since FROM words_review"
    )
    report = "INSERT INTO report (review_id, reporter_id, ground, text, at) VALUES "

    def breaks(trigger: str, statement: str) -> None:
        with pytest.raises(DatabaseError, match=trigger):
            db.session.execute(sa.text(statement), {"at": at} if ":at" in statement else {})
        db.session.rollback()

    breaks("words_review_no_delete", "DELETE FROM words_review")
    breaks("words_review_fixed", "UPDATE words_review SET author_id = 1")
    breaks("words_review_one", again)
    for to in ("hidden", "kept"):  # without a decision that is written down
        breaks("words_review_decided", state.format(to))
    breaks("words_review_steps", state.format("confirmed"))
    for table in ("contribution", "report"):
        breaks(f"{table}_no_update", f"UPDATE {table} SET at = at")
        breaks(f"{table}_no_delete", f"DELETE FROM {table}")
    breaks("report_apart", f"{report}({review.id}, {author}, 'insult', 'x', :at)")
    for who in (author, reporter):
        breaks(
            "words_decision_apart",
            f"{decision}({review.id}, FALSE, 'moderator', {who}, 'keep', '', 'x', :at)",
        )
    breaks(
        "ck_words_decision_ground",
        f"{decision}({review.id}, FALSE, 'moderator', {moderator}, 'hide', '', 'x', :at)",
    )
    breaks(
        "words_appeal_own",
        f"INSERT INTO words_appeal (review_id, by_id, text, at) VALUES ({review.id}, {author}, 'x', :at)",
    )
    hidden(story, review)
    breaks("words_decision_no_update", "UPDATE words_decision SET reason = 'anders'")
    breaks(
        "words_appeal_own",
        f"INSERT INTO words_appeal (review_id, by_id, text, at) VALUES ({review.id}, {reporter}, 'x', :at)",
    )
    breaks(
        "words_decision_apart",
        f"{decision}({review.id}, TRUE, 'affairs', {moderator}, 'confirm', '', 'x', :at)",
    )
    breaks(
        "comment_text_hidden",
        "INSERT INTO comment_text (comment_id, number, author_id, text, correction, at) "
        f"VALUES ({contribution.said_id}, 2, {author}, 'x', TRUE, :at)",
    )
    db.session.execute(sa.text(f"UPDATE words_review SET state_since = state_since WHERE id = {review.id}"))


@pytest.mark.fast
def test_months_use_local_time_zone() -> None:
    assert moderation_actions.month_of(datetime.fromisoformat("2026-03-31T23:59+08:00")) == "2026-03"
    assert moderation_actions.month_of(datetime.fromisoformat("2026-03-31T16:00+00:00")) == "2026-04"


def test_reporter_gets_no_review_task(story: Story) -> None:
    contribution = post_comment(story, story.deliberating())
    second = story.as_("resident09").id
    with begin_write() as now:
        place = story.founded.community
        db.session.add(RoleHolding(person_id=second, role="moderator", place_id=place, from_on=now.date()))
    assert reported(story, contribution, "moderator").office == "moderator"
    now = story.clock.now()
    task_lists = [
        list_package_tasks("conduct", story.founded.actor(login, now), now)
        for login in ("moderator", "resident09")
    ]
    assert [len(items) for items in task_lists] == [0, 1]


def test_edit_mentioning_reviewer_reassigns_review(story: Story) -> None:
    proposal = story.deliberating()
    contribution = post_comment(story, proposal)
    review = reported(story, contribution)
    with begin_write() as now:
        comment = db.session.get_one(Comment, contribution.said_id)
        comment_actions.revise(
            story.as_("resident05"), proposal, comment, f"{BAD}召集人也不管。", now, correcting=False
        )
    assert review.office == "affairs"
    assert count_notifications(story.as_("affairs").id, notifications.REPORTED) == 1
    assert hidden(story, review, "affairs").state == "hidden"


def test_reassigned_review_gets_new_deadline(story: Story) -> None:
    contribution = post_comment(story, story.deliberating())
    review = reported(story, contribution, "moderator")
    story.clock.move_to(review.due_at - timedelta(hours=1))
    assert reported(story, contribution, "moderator2").office == "affairs"
    story.clock.forward(timedelta(hours=2))
    tick(story.app)
    db.session.rollback()
    assert disclosed("conduct.overdue") == []


def test_review_moves_on_during_leave_without_blame(story: Story) -> None:
    review = reported(story, post_comment(story, story.deliberating()))
    with begin_write() as now:
        for moderator in map(story.as_, ("moderator", "moderator2")):
            record_leave(moderator, story.founded.place(), moderator.id, now.date() + timedelta(days=20), now)
    story.clock.move_to(review.due_at)
    tick(story.app)
    db.session.rollback()
    assert review.office == "affairs"
    assert not disclosed("conduct.overdue")
