"""Overview pages correctly state who decides a round, who may vote and when it opens."""

from __future__ import annotations

import re
from datetime import timedelta
from io import BytesIO

import pytest
from pypdf import PdfReader

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people.models import RollEntry
from micro_projects.cycles.rules import MACHINE as CYCLE
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.voting import hooks
from micro_projects.voting.results import files as result_files
from micro_projects.voting.rounds import casting, queries
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support import papers
from support.voting import VotingScenario

pytestmark = pytest.mark.integration

FRONT = ("/", "/c/FT-LH", "/c/FT-LH/2026")
RECEIVED = "选票已经收到"
ASKS_FOR_VOTES = (
    "居民正在投票",
    "去投票",
    "投票即将开始",
    "投票尚未开始",
    "待投票",
    "等待计票",
    "正在计票",
    RECEIVED,
)


def pages_containing(client, phrase, paths=FRONT):
    """The pages that say it."""
    return [path for path in paths if phrase in client.get(path).text]


def resolve(story: VotingScenario, *choices: str) -> None:
    due = hooks.proposals_due(story.round.place_id, story.clock.now())
    with begin_write() as now:
        for item, choice in zip(due, choices, strict=True):
            hooks.proposal_decided(item.subject.id, choice, story.actor("moderator"), now)
    story.to(story.clock.now())


def assert_no_page_invites_voting(story: VotingScenario, client) -> None:
    own = f"/rounds/{story.round.code}"
    pages = (
        *FRONT,
        "/c/FT-LH/2026/rounds",
        own,
        f"{own}/vote",
        f"{own}/result",
        f"{own}/find",
        f"{own}/reconciliation",
        f"/proposals/{story.codes[0]}",
    )
    assert [page for page in pages if not re.search("议事会(正在)?逐项表决", client.get(page).text)] == []
    assert {
        phrase: found for phrase in ASKS_FOR_VOTES if (found := pages_containing(client, phrase, pages))
    } == {}


@pytest.fixture
def by_council(story: VotingScenario) -> VotingScenario:
    """450,000 to decide over, by the council as the pack says."""
    story.open_cycle(resolve_by="council", pool=500_000_00)
    story.advance({"长者饭堂": 300_000, "夜间照明": 200_000, "健身角": 100_000})
    story.freeze()
    return story


def test_log_labels_council_round_budget_as_council_decision(by_council: VotingScenario, client) -> None:
    page = client.get("/log/QH/entries").text
    assert "议事会逐项表决的预算¥450,000.00" in page
    assert "居民投票的预算" not in page


def test_ballot_received_message_appears_only_after_casting(voting: VotingScenario, client, sign_in) -> None:
    with begin_write() as now:
        late = voting.actor("worker1").id
        db.session.add(
            RollEntry(
                code="late", place_id=voting.founded.community, person_id=late, household="", added_at=now
            )
        )
    for login in ("worker1", "resident01"):
        sign_in(login)
        assert pages_containing(client, RECEIVED) == []
    voting.cast("resident01", voting.codes[0])
    assert pages_containing(client, f"您的{RECEIVED}") == list(FRONT)


def test_due_but_unopened_round_is_shown_as_starting_soon(frozen: VotingScenario, client, sign_in) -> None:
    frozen.clock.move_to(frozen.round.opens_at + timedelta(seconds=1))
    sign_in("resident01")
    assert pages_containing(client, "投票即将开始") == list(FRONT)
    assert pages_containing(client, RECEIVED) == []


def test_household_member_sees_that_household_ballot_was_received(
    story: VotingScenario, client, sign_in
) -> None:
    story.open_cycle(unit="household")
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    story.to(story.round.opens_at)
    sign_in("resident02")
    assert pages_containing(client, "一人一票", ("/", "/c/FT-LH", f"/rounds/{story.round.code}")) == []
    story.cast("resident01", story.codes[0])
    assert pages_containing(client, f"您家的{RECEIVED}") == list(FRONT)


@pytest.mark.parametrize("days", [-1, 1, 40], ids=["before the days of voting", "in them", "after them"])
def test_council_round_pages_do_not_invite_residents_to_vote(
    by_council: VotingScenario, client, sign_in, days
) -> None:
    by_council.to(by_council.round.opens_at + timedelta(days=days))
    sign_in("resident01")
    assert_no_page_invites_voting(by_council, client)
    assert "第1轮议事会表决" in client.get("/c/FT-LH").text


def test_authors_task_list_does_not_mention_residents_vote_in_council_round(
    by_council: VotingScenario, client, sign_in
) -> None:
    sign_in("resident01")
    assert "已交付表决" in client.get("/me").text
    assert pages_containing(client, "居民投票", ("/me", "/desk")) == []


def test_pages_stop_inviting_votes_once_low_turnout_passes_round_to_council(
    voting: VotingScenario, client, sign_in
) -> None:
    voting.close()
    assert voting.close().resolve_by == "council"
    sign_in("resident01")
    assert_no_page_invites_voting(voting, client)
    assert "第1轮居民投票" in client.get("/c/FT-LH").text


def test_council_result_gives_reason_for_each_project(by_council: VotingScenario, client, sign_in) -> None:
    resolve(by_council, "carry", "carry", "lose")
    page = client.get(f"/rounds/{by_council.round.code}/result").text
    reasons = (
        "议事会表决通过。",
        "表决该项目时，预算仅剩 ¥150,000.00，不足以支付费用 ¥200,000.00。",
        "议事会表决未通过。",
    )
    shown = [reason.replace(".00", "") for reason in reasons]
    assert sorted(shown, key=page.index) == shown
    assert "0 票" not in page
    notice = log_queries.newest(by_council.round.id, "D3")[0]
    attached = result_files.attached_to(notice)["explanations"][1].decode()
    assert [line.partition("：")[2] for line in attached.splitlines()] == list(reasons)
    posted = client.get(f"/notices/{notice.code}").text
    assert ("结果说明" in posted, "得票" in posted) == (True, False)
    assert pages_containing(client, "议事会的表决结果正在公示") == list(FRONT)
    sign_in("resident01")
    inbox_text = client.get("/letters").text
    assert "提案《长者饭堂》已入选" in inbox_text
    assert "经议事会表决，您的提案“夜间照明”本次未入选" in inbox_text
    assert "议事会表决结果已公布" in inbox_text


@pytest.mark.parametrize("channels", ["paper", "paper booth letter_code"])
def test_round_without_web_channel_refuses_web_ballots(
    story: VotingScenario, client, sign_in, channels
) -> None:
    story.open_cycle(channels=channels, receipts=False)
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    story.to(story.round.opens_at)
    own = f"/rounds/{story.round.code}"
    with pytest.raises(Refused, match="no_web_channel"):
        story.cast("resident01", story.codes[0])
    sign_in("resident01")
    for step in ("vote", "ballot"):
        answer = client.post(f"{own}/{step}", data={"choices": story.codes[0]})
        assert (answer.status_code, "这张选票未被计入" in answer.text) == (403, True)
    assert queries.turnout(story.round.id) == {}
    pages = (*FRONT, own, f"{own}/vote")
    assert pages_containing(client, "带身份证到社区服务窗口领取纸质选票", pages) == list(pages)
    assert (
        pages_containing(client, f'href="{own}/vote"', (*pages, "/desk", "/letters", f"{own}/recorded")) == []
    )
    assert "请带身份证到社区窗口投" in client.get("/letters").text


def test_web_only_round_does_not_mention_paper_voting(story: VotingScenario, client, sign_in) -> None:
    story.open_cycle(channels="web")
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    story.to(story.round.opens_at)
    sign_in("resident01")
    assert "您可用手机投票。" in client.get("/letters").text
    assert "纸质" not in client.get("/rounds/mine").text


@pytest.mark.parametrize("channel", ["web", "paper"])
def test_voting_letter_says_that_the_vote_is_final_and_names_no_other_channel(
    story: VotingScenario, client, sign_in, channel
) -> None:
    story.open_cycle(channels=f"{channel} letter_code")
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    story.to(story.round.opens_at)
    sign_in("worker1")
    entry = papers.entry_of(story, "resident01").code
    letter = client.post(f"/rounds/{story.round.code}/letters/one", data={"entry": entry})
    letter_text = "".join(
        PdfReader(BytesIO(letter.data)).pages[0].extract_text().replace("\u200b", "").split()
    )
    assert ("不能更改" in letter_text, "登录" in letter_text, "纸质" in letter_text) == (True, False, False)
    sign_in("resident01")
    assert "纸质" not in client.get("/rounds/mine").text


@pytest.mark.parametrize("ballots", [19, 20])
def test_round_page_mentions_ballot_records_only_when_published(
    voting: VotingScenario, client, ballots
) -> None:
    voting.cast_many([voting.codes[:1]] * ballots)
    own = f"/rounds/{voting.close().code}"
    assert ("各项目的说明和匿名投票记录" in client.get(own).text) == (ballots == 20)


def test_paper_voter_is_not_invited_to_vote_again(voting: VotingScenario, client, sign_in) -> None:
    with begin_write() as now:
        casting.hand_in(voting.round, papers.entry_of(voting, "resident01").id, now)
    sign_in("resident01")
    own = f"/rounds/{voting.round.code}"
    assert pages_containing(client, f"您的{RECEIVED}") == list(FRONT)
    pages = (*FRONT, own, f"{own}/recorded", f"{own}/vote")
    assert pages_containing(client, "您已经投过票", pages) == [own, f"{own}/vote"]
    assert pages_containing(client, "我没有投过票", pages) == list(pages[3:])
    for phrase in ("改投", "重新投", "再投一次"):
        assert pages_containing(client, phrase, pages) == []


def test_my_votes_page_lists_ballot_from_low_turnout_round(voting: VotingScenario, sees) -> None:
    voting.cast("resident01", voting.codes[0])
    voting.close()
    assert voting.close().resolve_by == "council"
    assert "其中 1 轮登记了您的选票" in sees("resident01", "/rounds/mine")


def test_past_cycle_page_drops_no_cycle_message_once_new_cycle_opens(story: VotingScenario, sees) -> None:
    story.open_cycle()
    with begin_write() as now:
        audit_trail.apply_transition(story.cycle, CYCLE, "end", by=CLOCK_ACTOR, at=now)
    assert "尚未启动本年度" in sees("moderator", "/c/FT-LH/2026")
    story.year = 2027
    story.open_cycle()
    assert "尚未启动本年度" not in sees("moderator", "/c/FT-LH/2026")


def test_community_page_offers_objection_to_current_stages_notice(story: VotingScenario, client) -> None:
    story.open_cycle()
    (proposal,) = story.advance({"长者饭堂": 60_000})
    story.disclose("D1", [story.propose("夜间照明", 45_000)])
    page = client.get("/c/FT-LH").text
    assert "拟交付投票的提案" in page
    offered = re.search(r'href="/notices/([^"]+)"[^>]*>查看公示<', page)
    assert offered[1] == log_queries.newest(proposal.id, "D2")[0].code


def test_council_round_refuses_booths_and_voting_letters(story: VotingScenario, client, sign_in) -> None:
    story.open_cycle(resolve_by="council")
    story.advance({"长者饭堂": 60_000})
    own = f"/rounds/{story.freeze().code}"
    starts = story.round.opens_at.astimezone(ZONE) + timedelta(days=2)
    booth = {"venue": "南门", "starts": f"{starts:%Y-%m-%dT09:00}", "ends": f"{starts:%Y-%m-%dT12:00}"}
    entry = papers.entry_of(story, "resident01").code
    sign_in("worker1")
    assert client.post(f"{own}/booths", data=booth).refusal == "no_booths"
    assert client.post(f"{own}/letters/one", data={"entry": entry}).refusal == "no_letters"


@pytest.mark.parametrize(
    ("channels", "where"), [("web booth", "投票点"), ("web booth letter_code", "社区窗口")]
)
def test_voting_notification_names_available_offline_channels(
    story: VotingScenario, client, sign_in, channels: str, where: str
) -> None:
    story.open_cycle(channels=channels)
    story.advance({"长者饭堂": 60_000})
    story.freeze()
    story.to(story.round.opens_at)
    sign_in("resident01")
    assert f"您可用手机投票，也可到{where}投票。" in client.get("/letters").text


def test_round_with_no_ballots_goes_to_council_even_without_minimum_turnout(story: VotingScenario) -> None:
    story.open_cycle(min_turnout=0, rule="greedy")
    story.advance({"长者饭堂": 60_000})
    story.to(story.freeze().opens_at)
    assert story.close().state == "open"
    round_ = story.close()
    assert (round_.state, round_.resolve_by, round_.ballots) == ("reconciled", "council", None)
    entries = {entry.kind: entry for entry in log_queries.entries_of(round_.ref)}
    for kind in ("round.extended", "round.too_few"):
        text = b"".join(part.body for part in log_queries.parts(entries[kind])).decode()
        assert ("没有人投票" in text, "规定比例" in text) == (True, False)


@pytest.mark.parametrize(("resolve_by", "offered"), [("council", False), ("residents", True)])
def test_ballot_related_void_grounds_are_offered_only_for_residents_votes(
    story: VotingScenario, client, sign_in, resolve_by: str, offered: bool
) -> None:
    story.open_cycle(resolve_by=resolve_by)
    story.advance({"长者饭堂": 60_000})
    own = f"/rounds/{story.freeze().code}"
    sign_in("council01")
    page = client.get(own).text
    assert 'value="list"' in page
    assert {
        f'value="{ground}"' in page for ground in ("roll", "channel", "secrecy", "difference", "key")
    } == {offered}


def test_counted_round_is_not_shown_as_still_counting(voting: VotingScenario, client) -> None:
    for number in range(1, 18):
        voting.cast(f"resident{number:02d}", voting.codes[0])
    assert voting.close().state == "counted"
    assert pages_containing(client, "正在计票") == []
    assert pages_containing(client, "计票已完成") == list(FRONT)
    assert pages_containing(client, f"/rounds/{voting.round.code}/result") == list(FRONT)


def test_a_community_without_projects_offers_no_finished_ones(voting: VotingScenario, client) -> None:
    page = client.get("/c/FT-LH").text
    assert "查看往期项目" not in page
    assert "暂无项目" in page
