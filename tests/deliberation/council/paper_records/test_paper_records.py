"""A session held on paper is entered in one form and confirmed by a second attendee."""

import re
from datetime import timedelta
from io import BytesIO

import pytest
from sqlalchemy import select

from builders import counter, resolving
from builders.corrections import CorrectionForms
from builders.page_navigation import Person, published_facts
from builders.pictures import picture
from builders.projects import Works
from builders.purchases import make_uploads
from builders.visitors import Visits
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.integrity import check_transition_roles
from micro_projects.deliberation.council import integrity
from micro_projects.deliberation.council.convening.actions import due_motions
from micro_projects.deliberation.council.minutes.correctable import list_session_records
from micro_projects.deliberation.council.paper_records.queries import became_due_after, find_record
from micro_projects.disclosure.corrections.actions import confirm_correction, request_correction
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.kernel.subject import Subject
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.founded import PASSWORD
from support.statements import SIGNED_IN, record_statements
from support.task_lists import find_task_lines

pytestmark = [pytest.mark.integration, pytest.mark.founded]

CONFIRM = "核对无误，确认"


def get_tokens(council, *numbers):
    tokens = {member.person_id: member.token for member in council.hall.members}
    return [tokens[council.member(n).id] for n in numbers]


def format_time(council, minutes):
    return f"{council.session.starts_at.astimezone(ZONE) + timedelta(minutes=minutes):%Y-%m-%dT%H:%M}"


def hold_on_paper(council, *topics):
    council.convene(*topics)
    council.clock.move_to(council.session.starts_at + timedelta(days=3))


def enter(council, changes=None, status=200, attendees=16):
    fields = {
        "started_at": format_time(council, 10),
        "ended_at": format_time(council, 100),
        "present": get_tokens(council, *range(1, attendees + 1)),
        "scan": (BytesIO(picture(size=(200, 280 + council.session.id))), "record.jpg"),
    }
    moderator = Person(council.app, "moderator")
    return moderator.press(f"/sessions/{council.code}/paper", "提交记录", status, **fields | (changes or {}))


def confirm(council, status=200):
    page = Person(council.app, "council02").press(f"/sessions/{council.code}/paper/review", CONFIRM, status)
    db.session.rollback()
    return page


def run_checks():
    return [finding for check in integrity.CHECKS for finding in check()]


@pytest.mark.fast
@pytest.mark.each_database
def test_record_takes_effect_on_confirmation_with_real_times(council, waiting):
    hold_on_paper(council, "楼道照明", "停车")
    council.tick()
    Person(council.app, "moderator").follow("/desk", "补录纸面记录")
    marks = {"no": (3, 4), "abstain": (5,), "recused": (6,), "away": (7,)}
    fields = {f"item-1-{name}": get_tokens(council, *who) for name, who in marks.items()}
    fields |= {"item-2-motion": "main", "item-2-text": "换灯", "item-2-no": get_tokens(council, *range(1, 9))}
    page = enter(council, fields | {"online": get_tokens(council, 16)})
    entered_at = council.now
    assert "赞成11票，反对2票，弃权1票" in page.text
    assert (council.session.state, council.hall.motions, council.hall.attendance) == ("convened", [], [])
    notified = db.session.scalars(
        select(Notification.person_id).where(Notification.url.endswith("/paper/review"))
    )
    assert set(notified) == set(council.hall.names)

    council.clock.forward(timedelta(hours=5))
    member = Person(council.app, "council02")
    review = member.follow("/desk", "核对纸面记录")
    scan = re.search(r'href="(/files/[^"]+)"', review.html)[1]
    assert member.client.get(scan, buffered=True).status_code == 200
    assert Person(council.app, "resident01").client.get(scan).status_code in (403, 404)
    confirm(council)

    session = council.session
    assert session.state == "stood"
    assert session.opened_at == session.starts_at.replace(microsecond=0) + timedelta(minutes=10)
    assert session.ended_at == session.starts_at.replace(microsecond=0) + timedelta(minutes=100)
    results = [(m.state, m.base, m.entitled, m.ayes) for m in council.hall.motions]
    assert results == [("carried", 20, 14, 11), ("lost", 21, 16, 8)]
    assert council.item(3).state == "put_off"
    minutes = member.open(f"/sessions/{council.code}/minutes").text
    assert re.search(rf"{entered_at.astimezone(ZONE).day}日[^，]*09:00补录", minutes)
    assert f"表决时不在场：{council.hall.names[council.member(7).id]}" in minutes
    assert "线上到会1人" in minutes
    assert "抽签" not in minutes
    assert run_checks() == []


def test_verifier_recounts_a_paper_session(council, tmp_path):
    resolving.priced_proposal(council)
    hold_on_paper(council)
    marks = {"no": (3, 4), "abstain": (5,), "recused": (6,), "away": (7,)}
    enter(council, {f"item-1-{name}": get_tokens(council, *who) for name, who in marks.items()})
    confirm(council)
    assert resolving.recount_votes(council, tmp_path) == (1, 0, [])


def test_reasons_reach_minutes_and_proposal_once_confirmed(council, tmp_path):
    _story, proposal = resolving.priced_proposal(council)
    path, reasons = f"/proposals/{proposal.code}", "主要理由：老人多，<b>急用</b>。"
    hold_on_paper(council)
    assert reasons in enter(council, {"item-1-grounds": "老人多，<b>急用</b>。"}).text
    assert "急用" in Person(council.app, "moderator").open(f"/sessions/{council.code}/paper").html
    resident = Person(council.app, "resident01")
    assert "急用" not in resident.open(path).text
    confirm(council)
    assert "老人多，<b>急用</b>。" in resident.open(path).text
    assert reasons in resident.open(f"/sessions/{council.code}/minutes").text
    assert resolving.recount_votes(council, tmp_path) == (1, 0, [])


def test_invalid_paper_record_shows_error_and_keeps_input(council, waiting):
    waiting.interested = {council.member(9).id}
    hold_on_paper(council, "楼道照明")
    first_member = get_tokens(council, 1)
    for changes, error in [
        ({"started_at": format_time(council, -1)}, "会议未按通知时间"),
        ({"ended_at": format_time(council, 5)}, "结束时间须在"),
        ({"item-1-no": get_tokens(council, 20)}, "第1项：.*不在到会名单"),
        ({"item-1-no": first_member, "item-1-away": first_member}, "第1项：.*被重复勾选"),
        ({"item-1-no": get_tokens(council, 9)}, "第1项：.*须回避"),
        ({"item-1-away": get_tokens(council, 1, 2)}, "第1项：表决时人数不足"),
        ({"item-2-motion": "main"}, "第2项：未填写动议内容"),
        ({"item-2-text": "换灯"}, "第2项：.*但选择了"),
        ({"item-2-grounds": "太暗"}, "第2项：.*但选择了"),
    ]:
        page = enter(council, changes, 422)
        assert re.search(error, page.text)
        assert len(re.findall(r'checked[^>]*name="present"', page.html)) == 16
        assert 'name="scan-kept"' in page.html
    assert "请上传已签字" in enter(council, {"scan": ""}, 422).text
    assert find_record(council.session.id) is None


def test_returned_record_is_corrected_before_anyone_can_confirm(council, waiting):
    hold_on_paper(council)
    enter(council)
    path = f"/sessions/{council.code}/paper"
    for login in ("council20", "moderator"):
        assert Person(council.app, login).client.post(f"{path}/confirm").status_code == 403
    slow = Person(council.app, "council04")
    stale = slow.open(f"{path}/review")
    Person(council.app, "council03").press(f"{path}/review", "退回纸面记录", reason="表决的是顺延")
    slow.press(stale, CONFIRM, 409)
    assert "表决的是顺延" in Person(council.app, "moderator").follow("/desk", "更正被退回").text
    enter(council, {"item-1-motion": "defer", "scan": ""})
    assert read_refusal(slow.press(stale, CONFIRM, 409)) == "changed_since_shown"
    confirm(council)
    assert [choice for *_, choice in council.hall.decisive()] == ["defer"]


def test_confirmed_scan_is_replaced_once_an_attendee_has_seen_both(council, waiting):
    hold_on_paper(council)
    enter(council)
    confirm(council)
    forms = CorrectionForms(council)
    wrong = find_record(council.session.id).scan
    forms.correct("moderator", council.code, "scan", {}, make_uploads("new-scan"))
    path = f"/corrections/{council.code}"
    assert "不得确认" in forms.read(path, "council20").text
    member = forms.sign_in("council02")
    files = [link for link in member.get(path).links if "/files/" in link]
    assert [member.client.get(link).status_code for link in files] == [200, 200]
    forms.confirm("council02", council.code)
    right = find_record(council.session.id).scan
    assert (right.sha256 == wrong.sha256, right.public) == (False, False)
    assert not run_checks()


def test_member_left_off_the_record_is_added_with_her_vote(council, waiting):
    hold_on_paper(council)
    enter(council)
    confirm(council)
    forms, code, member = CorrectionForms(council), council.code, council.member(17)
    added = {f"present:{member.id}": "y", f"cast:{council.motion().id}:{member.id}": "no"}
    forms.correct("moderator", code, "attendance", added)
    forms.confirm("officer", code)
    for tail, login in (("", ""), ("/minutes", ""), ("/paper/review", "moderator")):
        text = forms.read(f"/sessions/{code}{tail}", login).text
        assert re.search(f"反对：\\s*{member.name}", text), tail
        assert "实到16人" not in text
    assert "实到17人" in text
    assert not run_checks()


def test_results_that_changed_since_entry_are_not_confirmed(council, waiting):
    hold_on_paper(council)
    enter(council)
    council.recuse(5)
    assert read_refusal(confirm(council, 409)) == "paper_enter_again"
    assert council.session.state == "convened"


def test_challenge_is_voted_on_first(council, waiting):
    hold_on_paper(council)
    council.challenge(5)
    assert read_refusal(enter(council, status=422)) == "paper_challenge_first"
    enter(council, {f"item-1-{get_tokens(council, 5)[0]}-motion": "recuse"})
    confirm(council)
    assert [(m.kind, m.ayes) for m in council.hall.motions] == [("recuse", 15), ("main", 15)]


def test_record_without_quorum_decides_nothing(council, waiting):
    hold_on_paper(council)
    assert "各项表决均无效" in enter(council, attendees=13).text
    confirm(council)
    assert (council.session.state, council.session.without_quorum, waiting.decided) == ("adjourned", True, [])


def test_unconfirmed_record_lapses_without_a_claim_about_quorum(council, waiting):
    hold_on_paper(council)
    enter(council)
    council.clock.forward(timedelta(days=8))
    council.pass_days(1)
    assert council.session.state == "convened"
    council.pass_days(1)
    assert (len(published_facts("session.unrecorded")), published_facts("session.adjourned")) == (1, [])
    assert "人数不足" not in Person(council.app, "resident01").open(f"/sessions/{council.code}").text


def test_past_session_cannot_go_live_but_can_be_reported_as_not_held(council, waiting):
    hold_on_paper(council)
    moderator = Person(council.app, "moderator")
    assert moderator.client.post(f"/sessions/{council.code}/begin").status_code == 409
    assert "台风" in moderator.press(f"/sessions/{council.code}", "登记为未召开", reason="台风").text
    assert len(due_motions(council.founded.community, council.now)) == 1


def test_pages_stay_within_the_query_budget(council, waiting):
    hold_on_paper(council, *"甲乙丙丁戊")
    enter(council)
    moderator = Person(council.app, "moderator")
    for page in ("paper", "paper/review"):
        with record_statements() as statements:
            moderator.open(f"/sessions/{council.code}/{page}")
        assert len(statements) <= SIGNED_IN


def test_notice_runs_from_confirmation_and_verifies(council, tmp_path):
    _, proposal = resolving.priced_proposal(council)
    findings = run_checks()  # the builder opens the cycle without a session
    assert became_due_after("proposal.advance", proposal.id, proposal.state_since - timedelta(seconds=1))
    hold_on_paper(council)
    enter(council)
    db.session.rollback()
    assert proposal.state == "deliberating"
    council.clock.forward(timedelta(days=1))
    confirm(council)
    assert proposal.state == "advanced"
    assert log_queries.newest(proposal.id, "D2")[0].posted_at == council.now
    assert run_checks() == findings
    assert resolving.verify_bundle(council, "FT-LH/2026", tmp_path) == []


def test_reset_password_cannot_confirm_a_meeting_but_a_first_activation_can(council, waiting):
    hold_on_paper(council)
    enter(council)
    visits, url = Visits(council.app, council.clock), f"/sessions/{council.code}/paper/confirm"
    counter.reset_password(visits, "council03")
    assert read_refusal(visits.sends("council03", url, 403)) == "password_just_reset"
    assert not find_task_lines(council.member(3), council.now, "session.confirm_record")
    with begin_write():
        people_queries.account("council02").password_hash = ""
    counter.open_account(visits, council.member(2).id, "council02", PASSWORD)
    confirm(council)
    assert council.session.state == "stood"


def test_project_page_shows_an_open_dispute_of_its_session(council, waiting):
    works = Works(council.app, council.clock, council.founded)
    works.begin()
    other_page = f"/projects/{works.born(who='resident02', title='楼道照明').code}"
    waiting.subject = Subject("proposal", works.born().project.proposal_id)
    hold_on_paper(council)
    enter(council)
    confirm(council)
    visits, url = Visits(council.app, council.clock), f"/sessions/{council.code}/disputes"
    visits.presses("council02", url, "/new", reason="那天我在住院")
    assert url in visits.opens("", f"/projects/{works.code}").html
    assert url not in visits.opens("", other_page).html
    visits.presses(
        "officer",
        visits.opens("officer", url).link("/disputes/1"),
        "",
        outcome="stands",
        answer="问了到会的人",
    )
    assert url not in visits.opens("", f"/projects/{works.code}").html


def test_administrator_cannot_confirm_what_a_reset_account_entered(council, waiting):
    hold_on_paper(council)
    visits = Visits(council.app, council.clock)
    counter.grant_role(visits, "council02", "admin")
    counter.reset_password(visits, "moderator")
    enter(council)
    assert read_refusal(confirm(council, 403)) == "chair_just_reset"


def correct_attendance(council, number):
    """Record a member as absent."""
    with begin_write() as now:
        attendance = list_session_records(council.session.subject)[0]
        absent = {f"present:{council.member(number).id}": False}
        correction = request_correction(council.as_("moderator"), attendance, absent, "记错了", now)
        confirm_correction(council.as_("officer"), correction, now)
    council.tick()


def dispute_record(council, about):
    """Confirm a record with one vote, which a member disputes."""
    hold_on_paper(council, "楼道照明")
    enter(council, {"item-1-motion": "none", "item-2-motion": "main", "item-2-text": "换灯"})
    confirm(council)
    visits = Visits(council.app, council.clock)
    visits.presses(
        "council02", f"/sessions/{council.code}/disputes", "/new", about=about, reason="那天我在住院"
    )
    return visits


def list_dispute_tasks(council):
    tasks = (("officer", "answer"), ("officer", "check"), ("moderator", "correct"))
    return [
        task for login, task in tasks if find_task_lines(council.as_(login), council.now, f"dispute.{task}")
    ]


@pytest.mark.parametrize(("outcome", "result"), [("stands", "carried"), ("void", "voided")])
def test_member_listed_as_present_disputes_a_confirmed_record(council, waiting, outcome, result):
    visits, url = dispute_record(council, "own"), f"/sessions/{council.code}/disputes"
    visits.sends("council20", f"{url}/new", 403, about="setting", reason="不在活动室")
    visits.sends("council02", f"{url}/new", 409, reason="再说一遍")
    assert "有成员提出记录不实" in visits.sees("", f"/sessions/{council.code}/minutes")
    assert ["住院" in visits.sees(who, url) for who in ("", "officer")] == [False, True]
    assert list_dispute_tasks(council) == ["answer"]
    if outcome == "void":  # it ends the other disputes too
        visits.presses("council03", url, "/new", reason="我也没有去")
    visits.presses("officer", "/disputes/1", "", outcome=outcome, answer="问了到会的人")
    counter.refresh_session()
    assert [motion.state for motion in council.hall.motions] == [result]
    assert list_dispute_tasks(council) == []
    assert "问了到会的人" in visits.sees("council02", "/letters/own")
    assert [*run_checks(), *check_transition_roles()] == []


@pytest.mark.parametrize("ending", ["已经更正", "无法更正"])
def test_upheld_dispute_stays_open_until_its_own_fact_changes_or_is_marked(council, waiting, ending):
    visits, minutes = dispute_record(council, "own"), f"/sessions/{council.code}/minutes"
    visits.presses("officer", "/disputes/1", "", 422, outcome="upheld", answer="没有改选到会情况")
    correct_attendance(council, 5)
    visits.presses("officer", "/disputes/1", "", 422, outcome="corrected", answer="改了别人的")
    absent = {f"present:{council.member(2).id}": "absent"}
    visits.presses("officer", "/disputes/1", "", outcome="upheld", answer="有住院记录", **absent)
    council.tick()
    assert list_dispute_tasks(council) == ["correct"]
    assert "等待更正" in visits.sees("", minutes)
    visits.presses("officer", "/disputes/1", "", 409, outcome="stands", answer="算了")
    if ending == "已经更正":
        correct_attendance(council, 2)
    else:
        visits.presses("officer", "/disputes/1", "", outcome="marked", answer="查不清了")
    assert list_dispute_tasks(council) == []
    assert f"记录有误，{ending}" in visits.sees("", minutes)
    assert [*run_checks(), *check_transition_roles()] == []


def test_dispute_about_others_closes_only_when_its_examiner_has_checked_the_correction(council, waiting):
    visits, minutes = dispute_record(council, "others"), f"/sessions/{council.code}/minutes"
    visits.presses("officer", "/disputes/1", "", outcome="upheld", answer="第五位成员没有到会")
    correct_attendance(council, 4)
    assert "等待更正" in visits.sees("", minutes)
    assert list_dispute_tasks(council) == ["check"]
    council.clock.forward(timedelta(minutes=1))
    visits.presses("officer", "/disputes/1", "", outcome="upheld", answer="改错了人")
    assert list_dispute_tasks(council) == ["correct"]
    correct_attendance(council, 5)
    visits.presses("officer", "/disputes/1", "", outcome="corrected", answer="与签到表一致")
    assert "记录有误，已经更正" in visits.sees("", minutes)
