"""A meeting that was announced on paper and is typed a week later is recorded under its own days."""

import re
from dataclasses import replace
from datetime import timedelta
from io import BytesIO

import pytest
from pypdf import PdfReader

from builders import conditions, resolving
from builders.corrections import CorrectionForms
from builders.objections import latest_notice
from builders.open_discussion import DiscussedBatch
from builders.page_navigation import Person
from builders.paper_meetings import Meeting
from builders.pictures import picture
from builders.proposals import TEXT
from micro_projects.cycles.presets import build_ruleset
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.sessions import queries
from micro_projects.disclosure.departures.queries import list_departures
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.ops.doctor import examine
from micro_projects.proposals.screening.actions import appeal
from micro_projects.web.formatting import ZONE, day
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

pytestmark = [pytest.mark.integration, pytest.mark.founded]

HOUR = timedelta(hours=1)
DAY = timedelta(days=1)
FORM = "/c/FT-LH/sessions/held"
HASH = re.compile("[0-9a-f]{64}")


class HeldMeeting(Meeting):
    """A meeting that nobody called on the site."""

    def __init__(self, batch):
        self.batch = batch
        self.chair = Person(batch.app, "moderator")

    def register(self, starts_at, days_ahead=3, status=200, url=FORM, **fields):
        local = starts_at.astimezone(ZONE)
        fields |= {
            "starts_at": f"{local:%Y-%m-%dT%H:%M}",
            "announced_on": str(local.date() - days_ahead * DAY),
            "venue": "二楼<b>活动室",
            "scan": (BytesIO(picture(size=(120, 160))), "notice.jpg"),
        }
        page = self.chair.press(url, "登记会议", status, **fields)
        if status == 200:
            self.url = page.path.removesuffix("/paper")
            db.session.rollback()
            self.session = queries.session(self.url.rpartition("/")[2])
        return page

    def refuse(self, starts_at, status, **fields):
        return read_refusal(self.register(starts_at, status=status, **fields).html)

    def list_marks(self):
        db.session.rollback()
        return [row.arguments["noticed"]["day"] for row in list_departures(self.session.ref)]


@pytest.fixture
def batch(app, clock, founded, inside):
    return DiscussedBatch(app, clock, founded)


def read_pdf(reader, url):
    pages = PdfReader(BytesIO(reader.client.get(url).data)).pages
    return "".join("".join(page.extract_text().split()) for page in pages)


def test_small_proposal_is_funded_under_the_true_days_and_an_absent_members_dispute_holds_approval(
    batch, tmp_path
):
    proposal = batch.begin(build_ruleset()).review()
    batch.close_window()
    batch.clear_notice(proposal, "D1")
    batch.meet_conditions(proposal)
    batch.go_to(batch.now + 5 * DAY)
    batch.summarise()
    batch.clear_notice(proposal, "D2")
    known_findings = examine(batch.app)
    notice, held_at = latest_notice(proposal, "D2"), batch.now + DAY
    batch.go_to(held_at + 20 * DAY)
    meeting, motions = HeldMeeting(batch), [f"proposal.resolve:{proposal.code}"]

    early = meeting.register(notice.ends_at - HOUR, status=409, motions=motions).text
    assert "长者茶话会”：开会时公示期尚未结束" in early
    assert "在公示期满后另行开会表决" in early
    meeting.register(held_at, motions=motions)
    batch.go_to(batch.now + DAY)  # its ten days run from the typing
    assert "session.hold" not in meeting.list_steps("moderator")
    meeting.enter(held_at)
    assert proposal.state == "on_ballot"
    meeting.confirm()
    assert latest_notice(proposal, "D3").posted_at >= batch.now
    assert meeting.list_marks() == []

    reader = Person(batch.app, "resident01")
    noticed, held, typed = (day(held_at + days * DAY, weekday=False) for days in (-3, 0, 20))
    for url in (meeting.url, f"{meeting.url}/minutes"):
        assert f"{noticed}以纸面方式通知，{held}召开，{typed}录入本站。" in reader.open(url).text
    (row,) = (
        row for row in resolving.read_open_data_table("sessions.csv") if row["code"] == meeting.session.code
    )
    assert row["called_at"][:10] == str((held_at - 3 * DAY).astimezone(ZONE).date())
    assert "您可以到会说明" not in batch.read("resident01", "/letters")
    assert "会议记录称纸面通知于" in batch.read("council20", "/letters")

    meeting.send("council20", "/disputes/new", reason="没有见过通知")
    batch.clear_notice(proposal, "D3")
    with pytest.raises(Refused) as refused:
        batch.approve(proposal)
    assert refused.value.refusal.code == "vote_disputed"
    meeting.examine("officer", outcome="stands", answer="群里有本人的回复。")
    batch.approve(proposal)

    page = reader.open(f"{meeting.url}/minutes").text
    (scan_hash,) = HASH.findall(page)
    assert f"校验码：{scan_hash[:8]} {scan_hash[8:16]}。" in page
    printed = read_pdf(reader, f"{meeting.url}/minutes.pdf")
    assert f"校验码：{scan_hash[:16]}。" in printed
    assert not HASH.search(printed)
    assert "以纸面方式通知" in read_pdf(reader, f"/projects/{proposal.code}/dossier.pdf")
    assert resolving.recount_votes(batch.council, tmp_path) == (1, 1, [])
    assert [finding for finding in examine(batch.app) if finding not in known_findings] == []


def test_consent_that_was_signed_before_the_meeting_counts_although_it_is_typed_after(batch):
    proposal = batch.begin(build_ruleset()).review(replace(TEXT, estimate=Money.yuan(6_000)))
    batch.close_window()
    batch.clear_notice(proposal, "D1")
    with begin_write() as now:
        conditions.meet(batch.as_("officer"), proposal, now, ["risk", "maintainer"])
    batch.go_to(batch.now + 5 * DAY)
    batch.summarise()
    batch.clear_notice(proposal, "D2")
    held_at = batch.now + DAY
    batch.go_to(held_at + 7 * DAY)
    assert proposal.state == "advanced"
    with begin_write() as now:
        conditions.meet(batch.as_("officer"), proposal, now, ["consent"])
    batch.council.tick()
    meeting = HeldMeeting(batch)
    meeting.register(held_at, motions=[f"proposal.resolve:{proposal.code}"])
    meeting.enter(held_at)
    meeting.confirm()
    assert proposal.state == "selected"


def test_short_notice_is_marked_and_the_mark_follows_corrections(batch):
    proposal = batch.begin(Ruleset()).deliberating()
    unpriced_at = batch.now + HOUR
    batch.go_to(batch.now + DAY)
    with begin_write() as now:
        conditions.give_opinions(batch.as_("officer"), proposal, proposal.estimate, now)
    held_at = batch.now + DAY
    batch.go_to(held_at + 7 * DAY)
    meeting, motions = HeldMeeting(batch), [f"proposal.advance:{proposal.code}"]
    assert meeting.refuse(unpriced_at, 409, motions=motions) == "held_before_text"

    meeting.register(held_at + DAY, topics="停车")
    assert read_refusal(meeting.submit(held_at, 422).html) == "paper_other_day"
    assert meeting.chair.client.post(f"{meeting.url}/begin").refusal == "held_on_paper"
    meeting.register(held_at, 2, url=f"{meeting.url}/paper-notice", motions=motions)
    assert "提前不足3天" in meeting.enter(held_at)
    meeting.confirm()
    held_on = held_at.astimezone(ZONE).date()
    assert proposal.state == "advanced"
    assert meeting.list_marks() == [str(held_on - 2 * DAY)]
    assert "提前不足3天" in Person(batch.app, "resident01").open("/reports/FT-LH/2026/disclosures").text

    forms = CorrectionForms(batch)
    for announced_on, is_marked in ((held_on - DAY, True), (held_on - 3 * DAY, False)):
        forms.correct("moderator", meeting.session.code, "meeting", {"happened_on": str(announced_on)})
        forms.confirm("officer", meeting.session.code)
        assert meeting.list_marks() == [str(announced_on)] * is_marked
    assert f"会议于{day(announced_on)}以纸面方式通知" in forms.read(f"{meeting.url}/minutes").text


def test_past_time_leads_to_the_form_which_refuses_impossible_days(batch):
    batch.go_to(batch.now + 70 * DAY)
    meeting, held_at = HeldMeeting(batch), batch.now - 7 * DAY
    typed = f"{held_at.astimezone(ZONE):%Y-%m-%dT%H:%M}"
    refused = meeting.chair.press(
        "/c/FT-LH/sessions/new", "下一步：预览将公开的通知", 422, starts_at=typed, venue="凉亭", topics="停车"
    )
    values = meeting.chair.follow(refused, "会已经开过").form("/held").values
    assert (values["starts_at"], values["venue"], values["topics"].strip()) == (typed, "凉亭", "停车")

    assert meeting.refuse(batch.now + HOUR, 422, topics="停车") == "held_meeting_ahead"
    assert meeting.refuse(batch.now - 61 * DAY, 422, topics="停车") == "held_meeting_too_old"
    assert meeting.refuse(held_at, 422, topics="停车", days_ahead=-1) == "notice_after_meeting"
    assert meeting.refuse(held_at, 422, topics="停车", days_ahead=365) == "real_day_early"
    assert meeting.refuse(held_at, 422) == "held_without_agenda"
    meeting.register(batch.now - 60 * DAY, topics="停车")
    assert "记录待确认" in Person(batch.app, "resident01").open("/c/FT-LH/sessions").text


def test_vote_cannot_precede_its_appeal_or_override_a_later_meeting(batch):
    proposal = batch.begin(Ruleset()).screened(passed=False)
    batch.go_to(batch.now + DAY)
    with begin_write() as now:
        appeal(batch.as_("resident01"), proposal, "物业合同里没有这一项。", now)
    appealed_at = batch.now
    batch.go_to(appealed_at + 3 * DAY)
    meeting, motions = HeldMeeting(batch), [f"proposal.readmit:{proposal.code}"]
    assert meeting.refuse(appealed_at - DAY / 2, 409, motions=motions) == "held_before_due"
    meeting.register(appealed_at + 2 * DAY, motions=motions)
    meeting.enter(appealed_at + 2 * DAY, **{"item-1-motion": "none"})
    meeting.confirm()
    assert meeting.refuse(appealed_at + DAY, 409, motions=motions) == "held_before_other_vote"
