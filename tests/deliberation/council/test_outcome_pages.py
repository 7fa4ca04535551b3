"""The proposal, session and minutes pages, and the printed minutes, say what was decided."""

import re
from io import BytesIO

import pypdf
import pytest

from builders.conditions import give_opinions
from builders.council import Council
from builders.proposals import TEXT, Story
from micro_projects.deliberation.council.minutes import actions as minutes_actions
from micro_projects.deliberation.council.speeches import actions as speech_actions
from micro_projects.web.transactions import begin_write
from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]
REASON = "座椅会挡住消防通道"


@pytest.fixture
def proposal_url(council: Council) -> str:
    """A proposal rejected after a speech, in a session that also passes one topic and leaves another."""
    story = Story(council.app, council.clock, council.founded).begin()
    proposal = story.deliberating()
    with begin_write() as now:
        give_opinions(story.as_("officer"), proposal, proposal.estimate, now)
    council.convene("楼道堆物", "夜间噪声")
    council.open(16)
    council.open_item(1)
    with begin_write() as now:
        speech = speech_actions.ask(council.moderator, council.session, council.member(2).id, "speech", now)
        speech_actions.give(council.moderator, council.session, speech, "", now)
        speech_actions.end(council.moderator, council.session, speech, now)
        speech_actions.write_down(council.moderator, council.session, speech, REASON, now)
    council.call(1)
    council.vote(1, yes=range(1, 5), no=range(5, 16), abstain=[16])
    council.declare(1)
    council.open_item(2)
    council.move("main", "请物业每周清理楼道一次。", item=2)
    council.second(2)
    council.call(2)
    council.vote(2, yes=range(1, 17))
    council.declare(2)
    council.close()
    return f"/proposals/{proposal.code}"


def read_printed_minutes(client: Client, council: Council) -> str:
    pages = pypdf.PdfReader(BytesIO(client.get(f"/sessions/{council.code}/minutes.pdf").data)).pages
    return "".join("".join(page.extract_text() for page in pages).replace("\u200b", "").split())


def test_pages_and_print_lead_with_the_decisions(proposal_url: str, council: Council, client: Client) -> None:
    decisions = client.get(proposal_url).text.split('id="decisions"')[1].split("</section>")[0]
    for expected in ("未通过", "赞成4票，反对11票，弃权1票", "通过需9票赞成", REASON):
        assert expected in decisions
    for url in ("/c/FT-LH/sessions", f"/sessions/{council.code}", f"/sessions/{council.code}/minutes"):
        unfolded = re.sub(r'(?s)<details class="record-fold".*?</details>', "", client.get(url).text)
        assert "1项议题通过，1项未通过，1项未议决" in unfolded
        assert unfolded.count(TEXT.title) == 1
    opening = read_printed_minutes(client, council).split("会议经过")[0]
    for expected in (
        "社区居民议事会会议纪要",
        "出席（16人）",
        "缺席（5人）",
        "4111未通过",
        "每周清理楼道一次。1600通过",
    ):
        assert expected in opening


def test_corrected_minutes_replace_attendance_and_quoted_reasons(
    proposal_url: str, council: Council, client: Client
) -> None:
    with begin_write() as now:
        minutes_actions.suggest(council.member(2), council.session, 2, "到会十六人，另有两位居民旁听。", now)
        minutes_actions.decide_suggestion(council.moderator, council.session, 1, True, "", now)
    assert REASON not in client.get(proposal_url).text
    opening = read_printed_minutes(client, council).split("会议经过")[0]
    assert "另有两位居民旁听" in opening
    assert "出席（" not in opening
