"""A moved meeting, an unticked objection box and an early receipt are disclosed instead of refused."""

import re
from datetime import timedelta
from io import BytesIO

import pytest
from openpyxl import load_workbook
from pypdf import PdfReader

from builders import resolving
from builders.corrections import CorrectionForms
from builders.objections import Objecting
from builders.open_discussion import DiscussedBatch
from builders.page_navigation import Person
from builders.paper_meetings import Meeting
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RoleHolding
from micro_projects.cycles.presets import build_ruleset
from micro_projects.disclosure.departures.queries import list_departures
from micro_projects.disclosure.log.models import Log, LogEntry
from micro_projects.disclosure.notices.display import sentence
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.ops.doctor import examine
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.integration, pytest.mark.founded]

HOUR = timedelta(hours=1)
DAY = timedelta(days=1)
MOVED = {"departure_reason": "活动室<b>停电</b>", "absent_told": "y"}


@pytest.fixture
def batch(app, clock, founded, inside):
    return DiscussedBatch(app, clock, founded).begin(build_ruleset())


def test_unticked_box_early_start_and_early_receipt_reach_report_dossier_and_verifier(batch, tmp_path):
    meeting = Meeting(batch)
    known_findings = examine(batch.app)
    assert 'value="三楼议事厅"' in batch.read("moderator", "/c/FT-LH/sessions/new")
    started_at = meeting.announced - timedelta(minutes=10)
    batch.go_to(meeting.announced + 2 * HOUR)
    assert "登记意见箱核对结果，再提交本记录；也可在" in meeting.enter(started_at, 409, **MOVED)
    assert (
        meeting.list_steps("moderator")["session.enter_record"].not_before
        == meeting.notice.gate_unconfirmed_at
    )
    batch.clear_notice(meeting.proposal, "D2")
    batch.go_to(meeting.announced + 11 * DAY)
    assert "请开箱查看" in meeting.enter(started_at, 422, **MOVED)
    meeting.enter(started_at, box_empty="y", **MOVED)
    assert list_departures(meeting.session.ref) == []
    meeting.confirm()
    batch.clear_notice(meeting.proposal, "D3")
    batch.approve(meeting.proposal)

    assert resolving.recount_votes(batch.council, tmp_path) == (1, 1, [])
    assert [finding for finding in examine(batch.app) if finding not in known_findings] == []
    reader = Person(batch.app, "resident01")
    for url in (meeting.url, f"{meeting.url}/minutes", "/reports/FT-LH/2026/disclosures"):
        page = reader.open(url)
        assert "活动室&lt;b&gt;停电" in page.html
        assert "18:50" in page.text
        assert "表决有效" in page.text
    assert "与计划不符事项2项" in page.text
    workbook = load_workbook(BytesIO(reader.client.get("/reports/FT-LH/2026/disclosures.xlsx").data))
    assert "活动室<b>停电</b>" in [row[-1] for row in workbook["与计划不符事项"].values]
    pages = PdfReader(BytesIO(reader.client.get(f"/projects/{meeting.proposal.code}/dossier.pdf").data)).pages
    assert "".join("".join(page.extract_text().split()) for page in pages).count("与计划不符事项：") == 2
    assert reader.client.get(f"{meeting.url}/minutes.pdf").status_code == 200


def test_meeting_on_an_earlier_day_needs_a_reason_and_an_absent_members_dispute_holds_approval(
    batch, tmp_path
):
    meeting = Meeting(batch, delay=20 * DAY)
    batch.clear_notice(meeting.proposal, "D2")
    started_at = batch.now + HOUR
    batch.go_to(started_at + 2 * HOUR)
    assert "补录提前召开的会议" in batch.read("moderator", meeting.url)
    assert "请保留真实时间" in meeting.enter(started_at, 422)
    assert "5位成员缺席" in meeting.enter(started_at, 422, departure_reason="停电")
    assert "议程尚未公开" in meeting.enter(meeting.session.convened_at - DAY, 422, **MOVED)
    assert "公示期尚未结束" in meeting.enter(meeting.notice.ends_at - HOUR / 2, 409, **MOVED)
    assert "停电" in meeting.enter(started_at, **MOVED)
    batch.council.tick()
    assert meeting.session.starts_at == meeting.announced
    meeting.confirm()
    assert meeting.session.starts_at == started_at
    assert resolving.recount_votes(batch.council, tmp_path) == (1, 1, [])

    letters = batch.read("council20", "/letters")
    assert "记录称已事先告知您" in letters
    assert "纸面记录已经确认" not in letters
    meeting.send("resident01", "/disputes/new", 403, reason="没有人告诉我")
    meeting.send("council20", "/disputes/new", reason="没有人告诉我")
    batch.clear_notice(meeting.proposal, "D3")
    with pytest.raises(Refused) as refused:
        batch.approve(meeting.proposal)
    assert refused.value.refusal.code == "vote_disputed"
    assert "proposal.decide" not in meeting.list_steps("officer")
    batch.go_to(batch.now + 30 * DAY)
    meeting.examine("officer", outcome="stands", answer="群里有本人的回复。")
    assert meeting.list_steps("officer")["proposal.decide"].due > batch.now
    batch.approve(meeting.proposal)
    assert meeting.proposal.state == "approved"


def test_two_other_members_decide_if_every_officer_attended(batch):
    meeting = Meeting(batch)
    batch.clear_notice(meeting.proposal, "D2")
    batch.go_to(meeting.announced + 8 * DAY)
    assert "清空原因" in meeting.enter(meeting.announced, 422, **MOVED)
    meeting.enter(meeting.announced + 7 * DAY, **MOVED)
    meeting.confirm()
    meeting.send("council20", "/disputes/new", reason="没有人告诉我")
    with begin_write() as now:
        for holder in people_queries.holders(meeting.session.path, now, ("officer", "district")):
            for holding in db.session.query(RoleHolding).filter_by(person_id=holder.person_id):
                holding.person_id = batch.as_("council03").id
    assert "dispute.answer" in meeting.list_steps("council04")
    for login in ("council20", "moderator", "council02"):
        meeting.examine(login, 403, outcome="stands", answer="我在场。")
    meeting.examine("council04", outcome="void", answer="确实漏了。")
    meeting.examine("council04", 403, outcome="void", answer="再说一遍。")
    meeting.examine("council05", outcome="stands", answer="群里有本人的回复。")
    assert "dispute.answer" in meeting.list_steps("council06")
    meeting.examine("council06", outcome="stands", answer="看过聊天记录。")
    assert "dispute.answer" not in meeting.list_steps("council04")
    assert meeting.proposal.state == "selected"
    entry = db.session.query(LogEntry).filter_by(kind="session.dispute_decided").one()
    assert "经两位其他成员核查" in sentence(entry)
    page = Person(batch.app, "resident01").open(
        f"/disclosures/{db.session.get_one(Log, entry.log_id).code}/{entry.index}"
    )
    assert all(batch.as_(login).name in page.text for login in ("council05", "council06"))


def test_objection_found_in_the_box_after_the_meeting_cancels_its_vote(batch):
    meeting = Meeting(batch)
    batch.go_to(meeting.announced + 2 * HOUR)
    Objecting(batch).letter(meeting.notice, meeting.proposal.code)
    assert "开会时尚未办结" in meeting.enter(meeting.announced, 409, **{"item-1-motion": "main"})


def test_chair_checks_the_forgotten_box_during_a_meeting_on_screen(batch):
    meeting = Meeting(batch)
    meeting.send("moderator", "/empty-box", 409)
    council = batch.council
    council.code = meeting.session.code
    council.open()
    with pytest.raises(Refused) as refused:
        council.open_item()
    assert "意见箱尚未核对" in refused.value.refusal.why
    meeting.send("council02", "/empty-box", 403)
    Person(batch.app, "moderator").press(meeting.url, "确认箱内没有异议（先预览）")
    council.tick()
    council.open_item()
    assert council.item(1).state == "open"


def test_members_are_told_their_own_vote_and_dispute_it_from_the_message(batch):
    meeting = Meeting(batch)
    batch.clear_notice(meeting.proposal, "D2")
    batch.go_to(meeting.announced + 2 * HOUR)
    meeting.enter(meeting.announced, box_empty="y")
    meeting.confirm()
    attendee = Person(batch.app, "council03")
    letters = attendee.open("/letters").text
    assert "记录您到会。您对第1项" in letters
    assert "的表决：赞成。" in letters
    attendee.press(
        attendee.follow("/letters", "这不属实，我要反映"), "反映纸面记录不实", reason="我投了反对票。"
    )
    assert "dispute.answer" in meeting.list_steps("officer")
    absentee = Person(batch.app, "council20")
    assert "记录您缺席" in absentee.open("/letters").text
    absentee.press(
        absentee.follow("/letters", "这不属实，我要反映"), "这不属实，我要反映", reason="我到会了。"
    )
    assert "dispute.answer" in meeting.list_steps("affairs")
    assert "dispute.answer" not in meeting.list_steps("moderator")


def test_departure_follows_the_corrected_day_and_a_void_vote_is_marked_in_files(batch):
    meeting = Meeting(batch)
    batch.clear_notice(meeting.proposal, "D2")
    batch.go_to(meeting.announced + 11 * DAY)
    meeting.enter(meeting.announced + DAY, box_empty="y", **MOVED)
    meeting.confirm()
    forms, code = CorrectionForms(batch), meeting.session.code
    day = meeting.announced.astimezone(ZONE).date()

    def correct(values):
        forms.correct("moderator", code, "meeting", values)
        forms.confirm("officer", code)
        return [row for row in list_departures(meeting.session.ref) if "announced" in row.arguments]

    (moved,) = (row for row in list_departures(meeting.session.ref) if "announced" in row.arguments)
    (later,) = correct({"day": str(day + 2 * DAY), moved.reason_field: "活动室漏水"})
    assert later.reason == "活动室漏水"
    assert later.arguments["at"]["moment"].startswith(str(day + 2 * DAY))
    assert correct({"day": str(day)}) == []
    for page in ("", "/minutes", "/disputes"):
        assert not re.search("原定|改日召开", forms.read(f"/sessions/{code}{page}").text)
    meeting.send("council20", "/disputes/new", reason="没有人告诉我")
    meeting.examine("officer", outcome="void", answer="确实漏了。")
    (row,) = (
        row for row in forms.download("/open-data/FT-LH/2026/decisions.csv").splitlines() if code in row
    )
    assert ",void," in row
    printed = PdfReader(BytesIO(forms.read(f"/sessions/{code}/minutes.pdf").file))
    assert "有成员提出记录不实" in "".join(printed.pages[0].extract_text().split())
