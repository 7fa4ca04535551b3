"""A merge keeps its people: their seconds, their names, their messages and their discussion."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
from sqlalchemy import select

from builders import conditions
from builders.cycles import opened
from builders.objections import Objecting, latest_notice
from builders.proposals import OTHER, TEXT, Story
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.integrity import check_transition_roles
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.discussion import council_actions
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.deliberation.discussion.comments import actions as comment_actions
from micro_projects.deliberation.discussion.site_visits import actions as visit_actions
from micro_projects.deliberation.forums import actions as forum_actions
from micro_projects.deliberation.forums import participation_actions
from micro_projects.extensions import db
from micro_projects.proposals import integrity
from micro_projects.proposals.proposal import actions, page_queries, queries, seconding_queries
from micro_projects.proposals.proposal.author_queries import select_authors, select_written
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web import paging
from micro_projects.web.transactions import begin_write
from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]
JOINT = replace(TEXT, title="座椅和软垫一起做")


@pytest.fixture
def pair(story: Story) -> tuple[Proposal, Proposal]:
    """Proposals by resident01 and resident02, under discussion."""
    other = story.screened(True, OTHER, "resident02")
    return story.deliberating(), queries.by_id(other.id)


def merge(story: Story, survivor: Proposal, other: Proposal) -> None:
    with begin_write() as now:
        offer = amendment_actions.offer_merge(story.as_("resident01"), survivor, [other], JOINT, now)
        amendment_actions.answer_merge(story.as_("resident02"), offer, other, True, now)


def carry(story: Story, proposal: Proposal) -> Proposal:
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "proposal.advance", proposal.id, "defer", story.as_("moderator"), now
        )
    later = opened(story.founded, story.now, year=2027)
    story.pass_days(14)
    with begin_write() as now:
        return actions.carry(story.as_("resident01"), proposal, later, now)


def give_second(story: Story, proposal: Proposal, login: str, state: str) -> None:
    resident = story.as_(login)
    with begin_write() as now:
        if state == "own":
            actions.second(resident, proposal, now)
        elif state:
            entry = queries.entry_of(resident.id, proposal.place_id)
            actions.second(story.as_("worker1"), proposal, now, entry=entry)
        if state == "disowned":
            actions.revise_second(resident, proposal, now, supports=False)


def read_second(story: Story, proposal: Proposal, login: str) -> str:
    person_id = story.as_(login).id
    second = seconding_queries.find_second(proposal.id, person_id)
    if second is None:
        return ""
    return "disowned" if second.disowned_at else "staff" if second.by_staff else "own"


def test_merged_seconds_keep_origin_and_state(story: Story, pair: tuple[Proposal, Proposal]) -> None:
    cases = {
        "resident20": ("disowned", "own", "own"),
        "resident21": ("", "staff", "staff"),
        "resident22": ("", "disowned", "disowned"),
        "resident23": ("disowned", "staff", "disowned"),
        "resident24": ("staff", "own", "own"),
        "resident25": ("own", "disowned", "own"),
    }
    for login, (on_survivor, on_other, _) in cases.items():
        give_second(story, pair[0], login, on_survivor)
        give_second(story, pair[1], login, on_other)
    merge(story, *pair)
    assert [read_second(story, pair[0], login) for login in cases] == [case[2] for case in cases.values()]
    assert list(integrity.seconds()) == []
    assert "非本人意愿，取消附议" in Objecting(story).sees("resident21", f"/proposals/{pair[0].code}")


def test_no_author_supports_their_joint_proposal(story: Story, pair: tuple[Proposal, Proposal]) -> None:
    if not read_second(story, pair[0], "resident02"):
        give_second(story, pair[0], "resident02", "own")
    merge(story, *pair)
    assert read_second(story, pair[0], "resident02") == ""
    assert "并非本人意愿" not in Objecting(story).sees("", f"/proposals/{pair[0].code}")
    assert list(integrity.seconds()) == []


def test_carried_second_can_still_be_disowned(story: Story) -> None:
    proposal = story.deliberating()
    give_second(story, proposal, "resident20", "staff")
    give_second(story, proposal, "resident21", "disowned")
    carried = carry(story, proposal)
    assert read_second(story, carried, "resident21") == "disowned"
    with begin_write() as now:
        actions.revise_second(story.as_("resident20"), carried, now, supports=False)
    assert carried.seconds == story.cycle.pack.seconders


def list_links(story: Story, login: str, words: str) -> list[str]:
    """Return where a person's messages with these words lead, oldest first."""
    query = select(Notification.url).where(Notification.person_id == story.as_(login).id)
    return list(db.session.scalars(query.where(Notification.msgid.contains(words)).order_by(Notification.id)))


def test_consent_page_warns_only_the_author_who_gives_up_control(
    story: Story, pair: tuple[Proposal, Proposal]
) -> None:
    with begin_write() as now:
        amendment_actions.offer_merge(story.as_("resident01"), pair[0], [pair[1]], JOINT, now)
    (link,) = list_links(story, "resident02", "请答复是否同意")
    assert "无须再征得您的同意" in Objecting(story).sees("resident02", link)
    assert "无须再征得您的同意" not in Objecting(story).sees("resident01", link)


def test_co_author_is_named_and_told_of_amendment_and_withdrawal(
    story: Story, pair: tuple[Proposal, Proposal]
) -> None:
    merge(story, *pair)
    url = f"/proposals/{pair[0].code}"
    name = page_queries.load_proposal_page(pair[1].code).author
    assert page_queries.load_proposal_page(pair[0].code).list_co_authors() == [name]
    assert "共同提案人" in Objecting(story).sees("", url)
    with begin_write() as now:
        amendment_actions.amend(story.as_("resident01"), pair[0], TEXT, now)
        actions.withdraw(story.as_("resident01"), pair[0], now)
    assert list_links(story, "resident02", "您共同提出") == [f"{url}/versions/3", url]
    assert "有新进展：已撤回" in Objecting(story).sees("resident02", "/letters")


@pytest.mark.each_database
def test_co_author_stays_an_author_after_carry_over(story: Story, pair: tuple[Proposal, Proposal]) -> None:
    merge(story, *pair)
    carried = carry(story, pair[0])
    co_author_id = pair[1].author_id
    assert co_author_id in page_queries.authors(carried.id)
    assert co_author_id in db.session.scalars(select_authors(carried.id))
    assert carried.id in db.session.scalars(select_written(co_author_id))
    assert list_links(story, "resident02", "已转入下一批") == [f"/proposals/{carried.code}"]


@pytest.mark.each_database
def test_earlier_discussion_is_linked_and_counted(story: Story, pair: tuple[Proposal, Proposal]) -> None:
    with begin_write() as now:
        comment_actions.comment(story.as_("resident20"), pair[1], "against", "软垫不耐晒。", now)
    merge(story, *pair)
    for page in ("", "/discussion"):
        html = Objecting(story).sees("", f"/proposals/{pair[0].code}{page}")
        assert f"查看合并前对《{OTHER.title}》的讨论" in html
        assert "暂无评论" not in html
    facts = council_actions.disclosed_facts([pair[0].id])[pair[0].id]
    assert facts["arguments"] == {"against": 1}
    assert facts["merged_from"] == [pair[1].code]
    with begin_write() as now:
        conditions.give_opinions(story.as_("officer"), pair[0], pair[0].estimate, now)
    story.advance(pair[0])
    assert pair[1].code in Objecting(story).sees("", f"/notices/{latest_notice(pair[0], 'D2').code}")


@pytest.mark.parametrize("ending", ["withdrawn", "merged", "not_advanced"])
def test_ending_cancels_coming_visit_and_forum(
    story: Story, pair: tuple[Proposal, Proposal], ending: str
) -> None:
    proposal = pair[1]
    moderator = story.as_("moderator")
    resident = story.as_("resident20")
    starts_at = story.now + timedelta(days=10)
    parts = [("moderator", "主持人"), ("notes", "记录人")]
    plan = forum_actions.Plan(
        "talk", "软垫", starts_at, "活动室", "轮流发言", "open", 9, "worker", parts, about=proposal.code
    )
    with begin_write() as now:
        visit = visit_actions.plan(moderator, proposal, visit_actions.Plan(starts_at, "南门", "带队人"), now)
        visit_actions.join(resident, visit, proposal, now)
        forum = forum_actions.call(moderator, story.founded.place(), plan, now)
        participation_actions.sign_up(resident, forum, "", now)
    if ending == "merged":
        merge(story, *pair)
    elif ending == "withdrawn":
        Objecting(story).sends("resident02", f"/proposals/{proposal.code}/withdraw")
    else:
        with begin_write() as now:
            council_actions.apply_decision(proposal.id, "lose", moderator, now)
    links = list_links(story, "resident20", "已取消")
    assert set(links) == {f"/proposals/{proposal.code}/visits#{visit.token}", f"/forums/{forum.code}"}
    reason = {"withdrawn": "提案已撤回", "merged": "提案已并入其他提案", "not_advanced": "提案未获通过"}[
        ending
    ]
    assert all(reason in Objecting(story).sees("resident20", link) for link in links)
    assert list_links(story, "moderator", "请告知受邀人员") == [f"/forums/{forum.code}"]
    assert list(check_transition_roles()) == []


def test_message_about_a_reply_opens_the_page_that_shows_it(story: Story, client: Client) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        parent = comment_actions.comment(story.as_("resident05"), proposal, "for", "很需要。", now)
        for number in range(paging.SIZE + 1):
            comment_actions.reply(
                story.as_(f"resident{10 + number % 20}"), proposal, parent, f"第{number}条回复。", now
            )
    (comment_link,) = list_links(story, "resident01", "有新的评论")
    assert "很需要。" in client.get(comment_link).text
    links = list_links(story, "resident05", "新回复")
    for number in (0, paging.SIZE):
        assert f"第{number}条回复。" in client.get(links[number], follow_redirects=True).text
