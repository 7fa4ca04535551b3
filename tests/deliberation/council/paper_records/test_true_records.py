"""A late record, an early opening and a reduced amount are recorded as they happened; a used scan is refused."""

import json
from dataclasses import replace
from datetime import timedelta

import pytest
from deliberation.council.paper_records.test_paper_records import confirm, enter, hold_on_paper, run_checks
from disclosure.redactions.test_takedown_of_each_kind import take_down
from sqlalchemy import select

from builders import resolving
from builders.markers import find_stored
from builders.objections import Objecting
from builders.open_discussion import DiscussedBatch
from builders.page_navigation import Person
from builders.paper_meetings import Meeting
from builders.simplified import TEA
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.places.queries import community
from micro_projects.cycles.presets import build_ruleset
from micro_projects.deliberation.council.convening.actions import convene
from micro_projects.deliberation.council.minutes import drafting, drafting_record
from micro_projects.deliberation.council.minutes.current_text import rebuild_minutes
from micro_projects.deliberation.council.minutes.models import Minutes
from micro_projects.deliberation.council.motions.models import Motion
from micro_projects.deliberation.moderation import post_queries
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.project.hook_queries import of_proposal
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.ops.doctor import examine
from micro_projects.proposals.proposal.actions import withdraw
from micro_projects.proposals.proposal.display import build_timeline
from micro_projects.web.formatting import day, moment
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

pytestmark = [pytest.mark.integration, pytest.mark.founded]

MINUTE = timedelta(minutes=1)
DAY = timedelta(days=1)
LATE = {"late_reason": "召集人住院"}
CUT = {"reduced_to": "1200", "reduced_scope": "灭火器<b>10个", "reduced_reason": "一半还能用"}
PAPER_CUT = {f"item-1-{name}": value for name, value in CUT.items()}


@pytest.fixture
def batch(app, clock, founded, inside):
    return DiscussedBatch(app, clock, founded).begin(build_ruleset())


@pytest.fixture
def meeting(batch):
    meeting = Meeting(batch, delay=10 * DAY)
    batch.clear_notice(meeting.proposal, "D2")
    return meeting


def read_facts(kind):
    entries = select(ContentPart.body).join(
        LogEntry, (LogEntry.log_id == ContentPart.log_id) & (LogEntry.index == ContentPart.index)
    )
    query = entries.where(LogEntry.kind == kind, ContentPart.name == "facts").order_by(LogEntry.index)
    return [json.loads(body) for body in db.session.scalars(query)]


def wait(meeting, days):
    meeting.batch.go_to(meeting.announced + days * DAY)
    meeting.batch.council.tick()


def refuse_record(meeting, status, **fields):
    return read_refusal(meeting.submit(meeting.announced, status, **fields).html)


def test_late_reduced_record_funds_the_smaller_amount_and_a_dispute_holds_approval(batch, meeting, tmp_path):
    known_findings = examine(batch.app)
    wait(meeting, 65)
    assert meeting.session.state == "adjourned"
    assert "逾期补录" in batch.read("moderator", meeting.url)
    assert refuse_record(meeting, 422) == "paper_late_reason_needed"
    assert (
        refuse_record(meeting, 422, **LATE, **PAPER_CUT | {"item-1-reduced_to": "1000000"})
        == "reduction_not_less"
    )
    assert meeting.session.state == "adjourned"
    assert "灭火器<b>10个" in meeting.enter(meeting.announced, **LATE, **PAPER_CUT)
    meeting.confirm()
    assert [facts["departure"] for facts in read_facts("departure")] == [
        "late_record",
        "reduced_funding",
    ]
    (line,) = read_facts("notice.D3")[-1]["projects"]
    assert line["cost"] == 1200_00
    assert line["text_hash"] == meeting.session_state.items[0].paper_hash.hex()
    assert funds_queries.sum_ballot_costs(meeting.proposal.cycle_id, "selected") == Money(1200_00)

    meeting.send("council20", "/disputes/new", reason="没有开过这个会")
    batch.clear_notice(meeting.proposal, "D3")
    with pytest.raises(Refused) as refused:
        batch.approve(meeting.proposal)
    assert refused.value.refusal.code == "vote_disputed"
    meeting.examine("officer", outcome="stands", answer="有签到表。")
    batch.approve(meeting.proposal)
    batch.council.tick()
    project = of_proposal(meeting.proposal.id)
    assert project.approved == Money(1200_00)
    assert project.procedure_amount == Money(line["asked_cost"])
    assert funds_queries.balance(project.id, "committed") == Money(1200_00)
    assert funds_queries.balance(project.cycle_id, "reserved") == Money(0)
    reader = Person(batch.app, "resident01")
    code = project.code
    notice = f"/notices/{code.rpartition('-')[0]}-D3"
    for url in (meeting.url, f"{meeting.url}/minutes", notice, f"/proposals/{code}", f"/projects/{code}"):
        assert "灭火器&lt;b&gt;10个" in reader.open(url).html
    assert "没有付诸表决" not in reader.open(f"{meeting.url}/minutes").text
    about = reader.open(f"/projects/{code}").html.partition('id="about"')[2]
    assert about.index(TEA.wish) < about.index("灭火器&lt;b&gt;10个")
    assert resolving.recount_votes(batch.council, tmp_path) == (1, 1, [])
    assert [finding for finding in examine(batch.app) if finding not in known_findings] == []


def test_older_minutes_that_name_the_replaced_motion_still_follow_a_corrected_vote(meeting):
    wait(meeting, 1)
    meeting.enter(meeting.announced, **PAPER_CUT)
    meeting.confirm()
    record = drafting_record.read(meeting.session)
    # Unsaved, since the signed text cannot be replaced.
    minutes = Minutes(paragraphs=json.dumps(drafting.draft(replace(record, lists_replaced_motions=True))))
    present = set(sorted(record.hall.load_attendees())[:-1])
    text = "".join(row.text for row in rebuild_minutes(minutes, record, present))
    assert "没有付诸表决" in text
    assert f"在场有表决权{len(present)}人" in text


def test_wording_of_a_reduction_is_taken_down_everywhere(batch, meeting, tmp_path):
    wait(meeting, 1)
    meeting.enter(meeting.announced, **PAPER_CUT | {"item-1-reduced_scope": "只给老赖家门口装十个"})
    meeting.confirm()
    batch.clear_notice(meeting.proposal, "D3")
    batch.approve(meeting.proposal)
    batch.council.tick()
    (motion,) = db.session.scalars(select(Motion).where(Motion.reduced_to.is_not(None)))
    code = meeting.proposal.code
    notice = f"/notices/{code.rpartition('-')[0]}-D3"
    urls = (meeting.url, f"{meeting.url}/minutes", notice, f"/proposals/{code}", f"/projects/{code}")
    reader = Person(batch.app, "resident01")
    assert [url for url in urls if "老赖" not in reader.open(url).html] == []

    take_down(post_queries.get_post("motion", motion.id))
    batch.council.tick()
    assert [url for url in urls if "老赖" in reader.open(url).html] == []
    assert find_stored("老赖") == set()
    assert of_proposal(meeting.proposal.id).approved == Money(1200_00)
    assert resolving.recount_votes(batch.council, tmp_path) == (1, 1, [])


def test_late_record_lapses_again_and_needs_the_same_council_within_sixty_days(batch, meeting):
    wait(meeting, 12)
    wait(meeting, 13)
    page = meeting.submit(batch.now - DAY / 2, 422, **LATE, departure_reason="停电", absent_told="y")
    assert read_refusal(page.html) == "paper_held_after_lapse"
    meeting.enter(meeting.announced, **LATE)
    wait(meeting, 24)
    assert meeting.session.state == "adjourned"
    with begin_write() as now:
        holding = db.session.query(RoleHolding).filter_by(
            person_id=batch.as_("council20").id, role="council_member"
        )
        holding.one().until_on = (now - 3 * DAY).date()
    assert refuse_record(meeting, 409, **LATE) == "paper_other_council"
    wait(meeting, 71)
    assert "提交记录" not in batch.read("moderator", f"{meeting.url}/paper")


def test_scan_of_another_meeting_is_refused_unless_that_record_was_returned(batch, meeting):
    with begin_write() as now:
        starts_at = meeting.announced + DAY
        other = convene(batch.as_("moderator"), community("FT-LH"), starts_at, "二楼", now, topics=["停车"])
    wait(meeting, 2)
    meeting.enter(meeting.announced)
    meeting.enter(meeting.announced)
    first_url = meeting.url
    meeting.url = f"/sessions/{other.code}"
    page = meeting.submit(starts_at, 422)
    assert read_refusal(page.html) == "paper_scan_used"
    assert meeting.session.code in page.text
    Person(batch.app, "council02").press(f"{first_url}/paper/review", "退回纸面记录", reason="传错了")
    meeting.enter(starts_at)


def test_full_council_opens_early_and_returns_to_the_full_amount_if_a_cut_is_lost(batch, meeting, tmp_path):
    chair = Person(batch.app, "moderator")
    console = f"{meeting.url}/chair"
    tokens = [member.token for member in meeting.session_state.members]

    def post(tail, **fields):
        return chair.client.post(meeting.url + tail, data=fields)

    def vote(choice):
        number = meeting.session_state.mains(meeting.session_state.current)[0].number
        assert post(f"/motions/{number}/call", form="open").status_code == 303
        state = meeting.session_state
        voters = [member.token for member in state.voters(state.voting)]
        assert "灭火器" in chair.open(f"{meeting.url}/projector").text
        assert post(f"/motions/{number}/votes", member=voters, choice=choice).status_code == 303
        assert post(f"/motions/{number}/declare").status_code == 303

    batch.go_to(meeting.announced - 40 * MINUTE)
    post("/begin")
    post("/attendance", member=tokens, channel="in_person")
    assert post("/open", reason="人到齐了").refusal == "not_yet_due"
    batch.go_to(meeting.announced - 10 * MINUTE)
    post("/leave", member=tokens[0])
    assert post("/open", reason="人到齐了").refusal == "not_yet_due"
    post("/attendance", member=tokens[0], channel="in_person")
    assert post("/open").refusal == "early_reason_needed"
    Person(batch.app, "resident01").press(meeting.url, "报名旁听")
    assert post("/open", reason="人到齐了").refusal == "observers_awaited"
    chair.press(console, "提前宣布开会", reason="人到齐了", observers_here="y")
    db.session.rollback()
    assert meeting.session.opened_at == meeting.session.starts_at == meeting.announced - 10 * MINUTE
    assert read_facts("departure")[0]["announced_at"] == meeting.announced.isoformat()

    post("/items/1/open")
    chair.press(console, "登记缩减方案", 422, reduced_to="1200")
    chair.press(console, "登记缩减方案", **CUT)
    chair.press(console, "恢复原方案")
    chair.press(console, "登记缩减方案", **CUT | {"reduced_to": "600"})
    vote("no")
    assert meeting.proposal.state == "on_ballot"
    assert meeting.session_state.main_motion(meeting.session_state.current).reduced_to is None
    chair.press(console, "登记缩减方案", **CUT)
    vote("yes")
    batch.council.tick()
    assert read_facts("notice.D3")[-1]["projects"][0]["cost"] == 1200_00


@pytest.mark.parametrize("is_entered", [False, True])
def test_vote_has_no_effect_if_the_author_withdraws_after_the_meeting(council, is_entered):
    story, proposal = resolving.priced_proposal(council)
    known_findings = run_checks()
    hold_on_paper(council)
    if is_entered:
        enter(council)
    visits = Objecting(story)
    visits.sends("resident01", f"/proposals/{proposal.code}/withdraw")
    if not is_entered:
        enter(council, {"item-1-motion": "main"})
    confirm(council)
    minutes = visits.sees("resident01", f"/sessions/{council.code}/minutes")
    assert "会上对本项作了表决，但提案在纸面记录确认前已经撤回" in minutes
    assert "下次会议" not in minutes
    assert "提案已撤回" in visits.sees("resident01", f"/sessions/{council.code}")
    assert run_checks() == known_findings


def test_timeline_gives_the_day_of_a_meeting_that_was_entered_later(batch, meeting):
    wait(meeting, 65)
    meeting.enter(meeting.announced, **LATE)
    meeting.confirm()
    with batch.app.test_request_context():
        steps = {step["act"]: step["when"] for step in build_timeline(meeting.proposal) if "act" in step}
        assert steps["proposal.select"] == f"{day(meeting.announced)}（{day(batch.now)}录入）"
        assert "登记" not in steps["proposal.submit"]


def test_timeline_marks_a_withdrawal_that_staff_entered(batch):
    proposal = batch.review(who="resident02")
    with begin_write() as now:
        withdraw(batch.as_("worker1"), proposal, now)
    with batch.app.test_request_context():
        assert build_timeline(proposal)[-1]["when"] == f"{moment(now)}登记"
