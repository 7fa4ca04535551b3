"""Staff are offered a message for the residents' group when a step concerns residents."""

import pytest

from builders.proposals import TEXT, Story
from builders.sole_community import PLACE, run_wizard
from builders.visitors import Visits
from micro_projects.community.messaging import notice_slip_queries
from micro_projects.community.people import queries as people_queries
from micro_projects.server.scheduler import tick


@pytest.mark.each_database
def test_convening_offers_the_meetings_message_and_picture(app, client):
    moderator = run_wizard(app)
    convened = moderator.submit(
        f"/c/{PLACE}/sessions/new", starts_at="2026-03-09T19:00", venue="<b>活动室</b>"
    )
    share_url = f"/pass-on/meeting/{convened.path.rpartition('/')[2]}"
    assert share_url in convened.text.partition("群消息和图片已备好")[2].partition("</nav>")[0]
    assert share_url in moderator.get("/desk").text
    page = client.get(share_url).text
    assert "议事会将在&lt;b&gt;活动室&lt;/b&gt;开会" in page
    assert "开会时间：2026年3月9日 周一 19:00" in page
    assert "· 议事会会议" in client.get(f"/pass-on/week/{PLACE}").text
    assert client.get(f"{share_url}.png").mimetype == "image/png"


def test_moved_or_cancelled_meeting_says_so_to_the_group(app, client):
    moderator = run_wizard(app)
    page = moderator.submit(f"/c/{PLACE}/sessions/new", starts_at="2026-03-09T19:00", venue="活动室").path
    share_url = f"/pass-on/meeting/{page.rpartition('/')[2]}"
    assert "改期或改地点" not in client.get(share_url).text
    moderator.submit(page, "/move", venue="大堂", reason="活动室装修。")
    assert "改期或改地点" in client.get(share_url).text
    cancelled = moderator.submit(page, "/cancel", reason="台风。")
    assert share_url in cancelled.text.partition("群消息和图片已备好")[2].partition("</nav>")[0]
    assert "原定于2026年3月9日 周一 19:00的会议不再举行" in client.get(share_url).text


def test_nothing_is_shared_before_it_exists(app, client):
    run_wizard(app)
    for path in (f"call/{PLACE}-2026", f"join/{PLACE}-2026", "meeting/nothing", "week/nowhere"):
        assert client.get(f"/pass-on/{path}").status_code == 404


@pytest.mark.founded
def test_hidden_title_leaves_the_weeks_summary(inside, clock, founded):
    proposal = Story(inside, clock, founded).begin().submitted()
    pages = Visits(inside, clock)
    assert TEXT.title in pages.sees("", "/pass-on/week/FT-LH")
    pages.sends("moderator", f"/words/proposal.{proposal.id}/hide", ground="insult", reason="辱骂邻居。")
    assert TEXT.title not in pages.sees("", "/pass-on/week/FT-LH")


@pytest.mark.founded
def test_resident_with_an_account_but_no_channel_gets_a_printed_notice(inside, clock, founded):
    Story(inside, clock, founded).begin()
    tick(inside)
    tick(inside)
    [pending] = notice_slip_queries.list_pending_slips([founded.place().path], clock.now())
    recipients = {recipient.person_id for recipient in notice_slip_queries.waiting(pending.announcement)}
    assert people_queries.account("resident01").person_id in recipients
