"""Reviewing and hiding content covers all its copies and versions."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from sqlalchemy import select

from builders import conditions
from builders.objections import Objecting, latest_notice
from builders.proposals import Story
from micro_projects.deliberation.discussion.comments import actions as comment_actions
from micro_projects.deliberation.moderation.models import Contribution, HiddenReading, ModerationReview
from micro_projects.deliberation.viewpoints.arguments import actions as argument_actions
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
INSULT = "三号楼的老刘是个骗子。"


def commented(story: Story, text: str = INSULT) -> tuple[Proposal, str]:
    proposal = story.deliberating()
    with begin_write() as now:
        comment_actions.comment(story.as_("resident02"), proposal, "against", text, now)
    return proposal, token_of("comment")


def token_of(kind: str) -> str:
    return db.session.scalars(select(Contribution.token).where(Contribution.kind == kind)).one()


def reported(visits: Objecting, token: str) -> str:
    visits.sends("resident03", f"/words/{token}/report", ground="insult", text="这是骂人。")
    return "/words/reviews/" + db.session.scalars(select(ModerationReview.token)).one()


def hides(visits: Objecting, review: str, ground: str = "insult") -> None:
    visits.presses("moderator", review, "/decide", outcome="hide", ground=ground, reason="不合规定。")


def post_deliberation_notice(story: Story, proposal: Proposal) -> str:
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), proposal, proposal.estimate, now)
    story.advance(proposal)
    return f"/notices/{latest_notice(proposal, 'D2').code}"


def test_hidden_comment_is_removed_from_argument_card(story: Story) -> None:
    (proposal, token), visits = commented(story), Objecting(story)
    at = f"/proposals/{proposal.code}"
    visits.presses("resident02", f"{at}/comments/{token}/argument", "/argument")
    hides(visits, reported(visits, token))
    with pytest.raises(Refused, match="hidden"), begin_write() as now:
        argument_actions.rate_argument(story.as_("resident04"), proposal, 1, True, now)
    pages = (at, f"{at}/discussion", f"{at}/arguments", post_deliberation_notice(story, proposal))
    assert [page for page in pages if INSULT in visits.sees("", page)] == []


def test_hidden_argument_is_not_quoted_from_source_comment(story: Story) -> None:
    (proposal, token), visits = commented(story), Objecting(story)
    visits.presses("resident02", f"/proposals/{proposal.code}/comments/{token}/argument", "/argument")
    hides(visits, reported(visits, token_of("argument")))
    assert INSULT not in visits.sees("", post_deliberation_notice(story, proposal))


def test_review_locates_passage_quoted_in_notice_for_redaction(story: Story) -> None:
    (proposal, token), visits = commented(story, "我反对。" + INSULT), Objecting(story)
    visits.presses(
        "resident02", f"/proposals/{proposal.code}/comments/{token}/argument", "/argument", text=INSULT
    )
    post_deliberation_notice(story, proposal)
    review = reported(visits, token)
    hides(visits, review, "personal")
    copies = review.replace("/words/reviews/", "/redactions/copies/")
    assert copies in visits.opens("officer", review).html
    assert INSULT not in visits.sees("officer", copies)
    assert visits.sees("officer", copies).count("（已隐藏）") == 2
    request = visits.presses("officer", copies, copies)
    assert INSULT not in request.text
    assert INSULT in visits.presses("district", review, "/words", reason="确认遮盖前核对。").text
    assert db.session.query(HiddenReading).count() == 1
    visits.presses("district", request.path, "/confirm")
    visits.sends("district", f"{review}/words", 403, reason="再看一次。")


def corrects(story: Story, visits: Objecting, proposal: Proposal, token: str) -> None:
    at = f"/proposals/{proposal.code}/discussion/{token}/revise"
    visits.presses("resident02", at, "/revise", text="我觉得位置不好。")


@pytest.mark.parametrize("minutes", [1, 20])
def test_reviewer_sees_reported_text_after_author_edits_it(story: Story, minutes: int) -> None:
    (proposal, token), visits = commented(story), Objecting(story)
    review = reported(visits, token)
    story.clock.forward(timedelta(minutes=minutes))
    before = visits.opens("moderator", review)
    corrects(story, visits, proposal, token)
    page = visits.presses("moderator", before, "/decide", 409, outcome="keep", reason="没有问题。")
    assert INSULT in page.text
    assert "我觉得位置不好。" in page.text
    visits.sends("resident03", f"/words/{token}/report", 409, ground="insult", text="还是骂人。")
    hides(visits, review)
    assert INSULT in visits.presses("moderator", review, "/words", reason="核对。").text


def test_mentioned_person_stays_excluded_from_review_after_edit(story: Story) -> None:
    (proposal, token), visits = commented(story, story.as_("affairs").name + "是个骗子。"), Objecting(story)
    review = reported(visits, token)
    corrects(story, visits, proposal, token)
    hides(visits, review)
    visits.presses("resident02", review, "/appeal", text="已经改了。")
    assert db.session.scalars(select(ModerationReview.office)).one() == "officer"


def test_reporting_argument_also_hides_its_source_comment(story: Story) -> None:
    (proposal, token), visits = commented(story), Objecting(story)
    at = f"/proposals/{proposal.code}"
    visits.presses("resident02", f"{at}/comments/{token}/argument", "/argument")
    [offered] = re.findall(r"/words/([^/]+)/report", visits.opens("resident03", f"{at}/arguments").html)
    hides(visits, reported(visits, offered), "personal")
    pages = (at, f"{at}/discussion", f"{at}/arguments")
    assert [page for page in pages if INSULT in visits.sees("", page)] == []


def test_the_page_of_an_earlier_review_does_not_show_what_a_later_one_hid(story: Story) -> None:
    (proposal, token), visits = commented(story, "位置不好。"), Objecting(story)
    kept = reported(visits, token)
    visits.presses("moderator", kept, "/decide", outcome="keep", reason="没有问题。")
    visits.presses(
        "resident02", f"/proposals/{proposal.code}/discussion/{token}/revise", "/revise", text=INSULT
    )
    assert INSULT in visits.sees("officer", kept)
    visits.sends("resident03", f"/words/{token}/report", ground="insult", text="这是骂人。")
    hides(
        visits,
        "/words/reviews/" + db.session.scalars(select(ModerationReview.token).filter_by(state="open")).one(),
    )
    assert [who for who in ("moderator", "affairs", "officer") if INSULT in visits.sees(who, kept)] == []
    assert INSULT in visits.sees("resident02", kept)
