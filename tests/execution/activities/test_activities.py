"""A service's activities, from the schedule through sign-up and attendance to the delivery record."""

from dataclasses import replace
from datetime import timedelta
from functools import partial
from io import BytesIO

import icalendar
import pytest
from docx import Document
from sqlalchemy.exc import DBAPIError

from builders import papers
from builders.old_purchases import store_purchase
from builders.projects import SUPERVISOR, Works
from builders.purchases import ProjectForms
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.data_retention.actions import close_account, forget_person
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.visitor import Stuck
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.disclosure.masks.rules import HIDDEN
from micro_projects.execution.activities import actions, queries
from micro_projects.execution.activities.delivery_record import suggest_feedback, suggest_lines
from micro_projects.execution.activities.models import Participant
from micro_projects.execution.activities.participation_actions import rate_activity, sign_up, take_attendance
from micro_projects.execution.activities.rules import Plan
from micro_projects.execution.on_screen.contracts import pause_actions
from micro_projects.execution.project.termination.termination_actions import terminate
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.portal.personal_data import build_export
from micro_projects.server import scheduler
from micro_projects.web.formatting import day, short_day
from micro_projects.web.transactions import begin_write
from support.concurrency import outcome_codes, reset_session, run_concurrently
from support.integrity_checks import findings
from support.notifications import count_notifications
from support.statements import record_statements

pytestmark = [pytest.mark.founded, pytest.mark.integration]

ANNA, BO, CHEN, DAI = RESIDENTS = ("resident10", "resident11", "resident12", "resident13")
FIRST, LIST = "/activities/1", "/activities/1/attendance"
PLAN_FIELDS = {"starts": "15:00", "ends": "16:30", "venue": "一楼活动室", "contact": "陈老师"}


@pytest.fixture
def works(inside, clock, founded):
    builder = Works(inside, clock, founded)
    builder.begin(Ruleset(procedure="simplified", by_kind=True))
    builder.oversee()
    return builder.born(Money.yuan(18_000), "service", title="长者手机课")


@pytest.fixture
def forms(works):
    return ProjectForms(works)


def schedule(works, *logins, weeks=1, by="worker1", **changes):
    """Schedule an hour's activity for this time tomorrow, and sign people up for each week."""
    start = works.now + timedelta(days=1)
    plan = replace(Plan(start, start + timedelta(hours=1), "一楼活动室", "陈老师 13800138000"), **changes)
    with begin_write() as now:
        activities = actions.schedule_activities(works.as_(by), works.project, plan, now, weeks)
        for activity in activities:
            for login in logins:
                sign_up(works.as_(login), activity, now)
    return activities[0]


def tick_everybody(works, activity):
    with begin_write() as now:
        ticks = {row.token: True for row in queries.list_participants(activity)}
        take_attendance(works.as_("worker1"), activity, ticks, now)


def format_day(works, days):
    return (works.today() + timedelta(days=days)).isoformat()


def read_calendar(forms):
    calendar = icalendar.Calendar.from_ical(forms.sign_in("").get("/c/FT-LH/sessions.ics").file.decode())
    return [event for event in calendar.walk("VEVENT") if "activity" in event["UID"]]


def preview(forms, login, tail, **fields):
    """Submit a form without confirming it, and return the page."""
    visitor = forms.sign_in(login)
    form = visitor.get(f"/projects/{forms.works.code}{tail}").form(tail)
    return visitor.client.post(form.action, data=form.values | fields).text


def test_self_run_activity_fills_its_record_from_ticks_and_ratings(works, forms):
    fields = {"day": format_day(works, 1), **PLAN_FIELDS}
    forms.submit("worker1", "/activities/new", capacity="3", weeks="2", author_hosts="y", **fields)
    assert works.project.planned_on.isoformat() == fields["day"]
    assert count_notifications(SUPERVISOR, "安排活动2场") >= 1
    assert "还有3个名额" in forms.open("").text
    for login in (ANNA, BO, CHEN):
        assert "已报名" in forms.sign_in(login).submit("/", "/1/join").text
        assert "我报名的活动" in forms.sign_in(login).get("/me").text
    assert "名额已满" in forms.open(DAI, FIRST).text
    assert "还有1个名额" in forms.submit(CHEN, FIRST, action="/leave").text
    forms.submit(DAI, FIRST, action="/1/join")

    activity = queries.get_activity(works.project, 1)
    works.clock.forward(activity.starts_at - works.now)
    host = forms.sign_in("resident01")
    sheet = host.get(host.get("/desk").link(LIST))
    assert "共8人" in host.send(sheet, LIST, present=sheet.form(LIST).choices["present"], walk_ins="5").text
    assert count_notifications(ANNA, "是否满意") == 0
    works.pass_days(0.1)
    assert [count_notifications(login, "是否满意") for login in RESIDENTS] == [1, 1, 0, 1]
    for login, rating in ((ANNA, "/satisfied"), (BO, "/satisfied"), (DAI, "/dissatisfied")):
        assert "人评价" not in forms.open("", FIRST).text
        forms.sign_in(login).submit("/", rating)
    assert "3人评价，2人满意" in forms.open("", FIRST).text

    assert [line["quantity"] for line in suggest_lines(works.project, works.now)] == [8]
    assert suggest_feedback(works.project, works.now) == {"asked": 3, "satisfied": 2}
    papers.reimburse(works)
    assert [event["STATUS"] for event in read_calendar(forms)] == ["CONFIRMED", "CANCELLED"]
    assert findings() == []


@pytest.mark.each_database
def test_last_place_is_given_once(works):
    activity = schedule(works, "resident20", capacity=2)

    def race(actor):
        wanted = queries.get_activity(works.project, 1)
        with begin_write() as now:
            sign_up(actor, wanted, now)

    racers = [partial(race, works.as_(login)) for login in RESIDENTS]
    reset_session()
    assert sorted(outcome_codes(run_concurrently(works.app, racers))) == ["activity_full"] * 3 + ["done"]
    with begin_write() as now:
        sign_up(works.as_("resident20"), activity, now)
    assert [row.taken for row in queries.list_for_community(activity.place_id, None, now)] == [2]
    with pytest.raises(DBAPIError, match="activity_participant_capacity"), begin_write() as now:
        db.session.add(Participant(activity_id=activity.id, token="x", signed_up_at=now))


def test_mistyped_schedule_is_refused_or_questioned(works, forms):
    fields = {"day": format_day(works, 1), **PLAN_FIELDS}
    forms.submit("worker1", "/activities/new", **fields)
    for changes, message in (
        ({}, "已安排活动"),
        ({"ends": "04:30"}, "结束时间须晚于"),
        ({"day": format_day(works, -400)}, "实际日期不能早于"),
        ({"day": format_day(works, 370)}, "一年以内"),
        ({"takes_sign_ups": "", "capacity": "5"}, "不能限制名额"),
        ({"contact": "11010519491231002X"}, "请勿填写证件号码"),
        ({"starts": "03:00"}, "为夜间"),
    ):
        assert message in preview(forms, "worker1", "/activities/new", **fields | changes)
    assert len(queries.list_activities(works.project)) == 1


def test_changes_keep_places_and_reach_participants_and_calendar(works, forms):
    schedule(works, ANNA, BO)
    (before,) = read_calendar(forms)
    assert "报名仍然有效" in preview(forms, "worker1", f"{FIRST}/edit", capacity="1")
    colleague = forms.sign_in("worker2")
    stale = colleague.get(f"/projects/{works.code}{FIRST}/edit")
    forms.submit("worker1", f"{FIRST}/edit", day=format_day(works, 3), capacity="1", reason="台风")
    with pytest.raises(Stuck, match="409"):
        colleague.send(stale, "/edit", venue="二楼")
    (after,) = read_calendar(forms)
    assert (after["UID"], after["SEQUENCE"]) == (before["UID"], 1)
    assert after["DTSTART"].dt.date() - before["DTSTART"].dt.date() == timedelta(days=2)
    assert [count_notifications(login, "改至") for login in (ANNA, BO, CHEN)] == [1, 1, 0]
    forms.submit("worker1", LIST, action="/remove")
    assert count_notifications(ANNA, "取消您") == 1
    assert "名额已满" in forms.open(ANNA, FIRST).text

    forms.submit("worker1", f"{FIRST}/cancel", reason="老师生病")
    assert count_notifications(BO, "请勿前往") == 1
    assert "活动已取消" in forms.sign_in(BO).get("/c/FT-LH/activities").text
    assert "长者手机课" not in forms.sign_in("").get("/c/FT-LH/activities").text
    forms.submit("worker1", f"{FIRST}/edit")
    assert count_notifications(BO, "恢复举办") == 1
    assert "已报名" in forms.open(BO, FIRST).text


def test_two_phones_merge_their_ticks_and_a_wrong_tick_is_undone(works, forms):
    activity = schedule(works, ANNA, BO)
    with pytest.raises(Refused, match="activity_attendance_closed"):
        tick_everybody(works, activity)
    works.clock.forward(timedelta(days=2))
    phones = [forms.sign_in(login) for login in ("worker1", "worker2")]
    pages = [phone.get(f"{activity.url}/attendance") for phone in phones]
    anna, bo = pages[0].form(LIST).choices["present"]
    phones[0].send(pages[0], LIST, present=anna, walk_ins="4")
    assert "共6人" in phones[1].send(pages[1], LIST, present=bo).text
    forms.submit(BO, FIRST, action="/satisfied")
    assert "共5人" in forms.submit("worker1", LIST, present=anna).text
    assert queries.list_for_project(works.project, None, works.now)[0].rated == 0
    assert count_notifications(ANNA, "是否满意") == 1
    with pytest.raises(Refused, match="activity_not_rateable"), begin_write() as now:
        rate_activity(works.as_(BO), activity, now, satisfied=True)
    for tail, fields in (("/cancel", {"reason": "下雨"}), ("/edit", {"day": format_day(works, 5)})):
        with pytest.raises(Stuck, match="不能取消或改期"):
            forms.submit("worker1", FIRST + tail, **fields)


def test_counter_serves_a_resident_without_an_account_and_a_walk_in(works, forms):
    activity = schedule(works, capacity=1)
    offline, walk_in = (people_queries.entry_of(works.as_(login).id).code for login in (ANNA, BO))
    with begin_write() as now:
        close_account(works.as_(ANNA), now)
    worker = forms.sign_in("worker1")
    for action, text in (("/join", "已报名"), ("/leave", "报名已取消"), ("/join", "已报名")):
        assert text in worker.submit(f"/c/FT-LH/counter/{offline}", action).text
    forms.submit("worker1", f"{FIRST}/edit", venue="二楼")
    assert count_notifications("worker2", "1位已报名居民无法接收消息") == 1
    assert "无法接收消息" in forms.open("worker1", LIST).text

    works.clock.forward(timedelta(days=1))
    for code in (offline, walk_in):
        assert "已登记到场" in forms.sign_in("worker1").submit(f"/c/FT-LH/counter/{code}", "/arrive").text
    works.clock.forward(timedelta(hours=2))
    assert "2人参加" in forms.submit("worker1", f"{FIRST}?resident={offline}", action="/satisfied").text
    forms.submit(BO, FIRST, action="/dissatisfied")
    assert "不满意" not in forms.open("worker1", f"{FIRST}?resident={walk_in}").text
    entry = people_queries.entry_of(works.as_(BO).id)
    with pytest.raises(Refused, match="activity_rated_in_person"), begin_write() as now:
        rate_activity(works.as_("worker1"), activity, now, satisfied=True, entry=entry)


def test_provider_records_each_activity_once_and_a_pause_cancels_the_rest(works, forms):
    works.registered().procuring().quoted().awarded().contracted().executing()
    activity = schedule(works, ANNA, BO, weeks=3, by="contractor1")
    for tail in (LIST, f"{FIRST}/edit", "/activities/new"):
        with pytest.raises(Stuck, match="403"):
            forms.open("contractor2", tail)
    works.clock.forward(timedelta(days=1))
    tick_everybody(works, activity)
    deliver = "/milestones/1/deliver"
    assert "签到2人，此处填写" in preview(
        forms, "contractor1", deliver, text="办完", **{"lines-0-quantity": "20"}
    )
    forms.submit("contractor1", deliver, text="办完")
    assert "2人次参加" in forms.open("").text
    assert forms.open("contractor1", "/milestones/2/deliver").form("/deliver").values["lines-0-title"] == ""

    with begin_write() as now:
        pause_actions.suspend(
            works.as_("officer"), works.project, "场地维修", works.today() + timedelta(9), now
        )
    assert count_notifications(ANNA, "请勿前往") == 2
    works.clock.forward(timedelta(days=9))
    with begin_write() as now:
        pause_actions.resume(works.as_("officer"), works.project, "修好了", now)
    assert [event["STATUS"] for event in read_calendar(forms)] == ["CONFIRMED", "CANCELLED", "CONFIRMED"]
    assert count_notifications(ANNA, "恢复举办") == 1


def test_attendance_fills_the_report_under_rules_without_session_records(inside, clock, founded):
    works = Works(inside, clock, founded)
    works.begin(Ruleset())
    works.oversee()
    works.born(
        Money.yuan(18_000), "service"
    ).registered().procuring().quoted().awarded().contracted().executing()
    activity = schedule(works, ANNA, BO, weeks=2)
    works.clock.forward(timedelta(days=1))
    tick_everybody(works, activity)
    form = ProjectForms(works).open("contractor1", "/milestones/1/deliver").form("/deliver")
    assert form.values["text"].strip() == "截至目前，已有1场活动登记签到，共2人次。"


def test_preview_shows_the_start_before_the_end(works, forms):
    page = preview(forms, "worker1", "/activities/new", day=format_day(works, 2), **PLAN_FIELDS)
    table = page.partition("<table")[2]
    assert table.index("开始时间") < table.index("结束时间")


def test_termination_cancels_coming_activities_for_good(works, forms):
    activity = schedule(works, ANNA)
    works.terminating()
    with begin_write() as now:
        terminate(works.as_("officer"), works.project, now)
    assert count_notifications(ANNA, "请勿前往") == 1
    assert "项目不再继续" in forms.open(ANNA, FIRST).text
    with pytest.raises(Refused, match="activity_cancelled"), begin_write() as now:
        sign_up(works.as_(BO), activity, now)
    with pytest.raises(Stuck, match="无法安排活动"):
        forms.open("worker1", f"{FIRST}/edit")


def test_only_organisers_see_who_takes_part(works, forms):
    activity = schedule(works, ANNA)
    (attendee,) = queries.list_attendees(activity)
    assert attendee.name in forms.open("worker1", LIST).text
    page = forms.open(BO, f"{FIRST}?resident={attendee.entry.code}")
    assert attendee.name not in page.html
    assert "已报名" not in page.text
    for login in ("resident01", ANNA, "worker9"):
        with pytest.raises(Stuck, match="403"):
            forms.open(login, LIST)
    with pytest.raises(Refused, match="not_on_roll"), begin_write() as now:
        sign_up(works.as_("neighbour01"), activity, now)


def test_erasure_frees_places_and_keeps_counts(works):
    activity = schedule(works, ANNA, BO, weeks=2)
    works.clock.forward(timedelta(days=1))
    tick_everybody(works, activity)
    with works.app.test_request_context():
        exported = build_export(works.as_(ANNA), works.now)["活动报名和签到"]
    assert [(row["project"], row["attended"]) for row in exported] == [
        ("长者手机课", True),
        ("长者手机课", False),
    ]
    with begin_write() as now:
        close_account(works.as_(ANNA), now)
        forget_person(CLOCK_ACTOR, works.as_(BO).id, now)
        take_attendance(works.as_("worker1"), activity, {}, now, walk_ins=1)
    assert (activity.attendance, queries.list_attendees(activity)) == (3, [])
    assert [row.taken for row in queries.list_for_project(works.project, None, works.now)] == [2, 0]


def test_activity_without_sign_up_needs_no_attendance(works, forms):
    schedule(works, takes_sign_ups=False)
    assert "无需报名" in forms.open(ANNA, FIRST).text
    works.clock.forward(timedelta(days=1, hours=1))
    assert LIST not in forms.sign_in("worker1").get("/desk").html
    assert "13800138000" not in forms.open("", FIRST).html
    papers.reimburse(works)
    assert works.project.state == "settled"


def test_query_counts_do_not_grow_with_activities_or_participants(works, forms):
    activity, worker = schedule(works, ANNA), forms.sign_in("worker1")
    paths = ("/c/FT-LH/activities", activity.url, f"{activity.url}/attendance")

    def count_queries():
        with record_statements() as statements:
            for path in paths:
                worker.get(path)
        return len(statements)

    count_queries()
    few = count_queries()
    schedule(works, *RESIDENTS, weeks=4, venue="二楼")
    with begin_write() as now:
        sign_up(works.as_(BO), activity, now)
    assert count_queries() == few


def test_editing_a_hidden_activity_does_not_show_it_again(works):
    schedule(works)
    with begin_write() as now:
        (activity,) = queries.list_activities(works.project)
        mask_actions.hide("review", activity, activity.place_id, now)
        plan = Plan(activity.starts_at, activity.ends_at, "二楼活动室", HIDDEN)
        actions.change_activity(works.as_("worker1"), activity, plan, now, "一楼在装修")
        assert (activity.venue, activity.reason) == (HIDDEN, HIDDEN)
        mask_actions.lift("review")
        assert (activity.venue, activity.contact) == ("二楼活动室", "陈老师 13800138000")


def test_later_weeks_are_edited_cancelled_and_put_back_together(works, forms):
    start = schedule(works, ANNA, weeks=4).day
    schedule(works, venue="另一处场地")

    def read(name):
        db.session.rollback()
        return [getattr(queries.get_activity(works.project, number), name) for number in range(1, 6)]

    forms.submit("worker1", "/activities/4/edit", title="结业课")
    told = count_notifications(ANNA, "改至")
    forms.submit("worker1", "/activities/2/edit", day=format_day(works, 15), as_series="y")
    assert [(day - start).days for day in read("day")] == [0, 14, 21, 28, 0]
    assert read("title") == ["", "", "", "结业课", ""]
    assert count_notifications(SUPERVISOR, "调整活动3场") >= 1
    assert count_notifications(ANNA, "改至") == told + 3
    forms.submit("worker1", "/activities/3/cancel", reason="老师请假", as_series="y")
    assert read("reason") == ["", "", "老师请假", "老师请假", ""]
    assert [event["STATUS"] for event in read_calendar(forms)].count("CANCELLED") == 2
    forms.submit("worker1", "/activities/3/edit", venue="二楼", as_series="y")
    assert not any(read("cancelled_at"))
    assert read("venue") == ["一楼活动室", "一楼活动室", "二楼", "二楼", "另一处场地"]
    assert findings() == []


def test_one_hiding_covers_a_series_and_one_review_restores_it(works, forms):
    first = schedule(works, weeks=3, title="保健品免费讲座")
    schedule(works, venue="另一处场地", title="手机拍照课")
    url = f"/words/activity.{first.id}/hide"
    review = forms.sign_in("officer").submit(url, ground="advertising", reason="是广告。")
    titles = [event["SUMMARY"] for event in read_calendar(forms)]
    assert sorted(titles) == ["手机拍照课", HIDDEN, HIDDEN, HIDDEN]
    assert "保健品" not in forms.open("", "/activities/3").text
    forms.sign_in("moderator").submit(review.path, "/decide", outcome="keep", reason="不是广告。")
    assert "保健品" in forms.open("", "/activities/3").text


def test_hiding_an_activity_covers_its_title_in_the_delivery_record(works, forms):
    activity = schedule(works, title="保健品免费讲座")
    works.clock.forward(timedelta(days=2))
    store_purchase(works, lines=[(activity.title, 40)])
    url = f"/words/activity.{activity.id}/hide"
    review = forms.sign_in("officer").submit(url, ground="advertising", reason="是广告。")
    assert "保健品" not in forms.open("", "/delivery").text
    forms.sign_in("moderator").submit(review.path, "/decide", outcome="keep", reason="不是广告。")
    assert "保健品" in forms.open("", "/delivery").text


def test_a_large_service_runs_its_activities_from_approval_with_or_without_papers(works):
    works.born(Money.yuan(80_000), "service", title="全年健康讲座")
    before = schedule(works, ANNA)
    papers.record(works, papers.paper(works, "comparison", yuan=78_000))
    after = schedule(works, BO, venue="二楼活动室")
    assert [queries.count_participants(activity) for activity in (before, after)] == [1, 1]
    assert findings() == []


def test_activity_leads_home_has_a_poster_and_is_rated_without_ticks(works, forms):
    activity = schedule(works, ANNA)
    visitor = works.app.test_client()
    share = f"/pass-on/activity/{works.code}-A1"
    assert share in visitor.get(activity.url).text
    assert "一楼活动室" in visitor.get(share).text
    assert "13800138000" not in visitor.get(share).text
    assert visitor.get(f"{share}.pdf").data.startswith(b"%PDF")
    assert visitor.get(f"{share}0").status_code == 404

    works.clock.forward(timedelta(days=1, hours=1))
    scheduler.tick(works.app)
    assert [count_notifications(login, "是否满意") for login in (ANNA, BO)] == [1, 0]
    assert "请评价：长者手机课" in forms.sign_in(ANNA).get("/").text
    assert "请评价：长者手机课" not in forms.sign_in(BO).get("/").text
    forms.submit(ANNA, FIRST, action="/satisfied")
    assert queries.list_for_project(works.project, None, works.now)[0].rated == 1
    assert "请评价：长者手机课" not in forms.sign_in(ANNA).get("/").text


def test_activity_recorded_afterwards_is_what_the_annual_report_tells(works, forms):
    works.pass_days(10)
    held_on = works.today() - timedelta(days=7)
    worker, page = forms.sign_in("worker1"), f"/projects/{works.code}"
    with pytest.raises(Stuck, match="实际日期不能早于"):
        worker.submit(f"{page}/activities/new", day=str(held_on - timedelta(days=30)), **PLAN_FIELDS)
    worker.submit(f"{page}/activities/new", day=str(held_on), **PLAN_FIELDS)
    worker.submit(page + LIST, walk_ins="86")
    assert f"{day(held_on)}（{day(works.today())}录入）" in worker.get(page + FIRST).text
    db.session.rollback()
    papers.reimburse(works)
    report = Document(BytesIO(forms.sign_in("officer").get("/reports/FT-LH/2026/annual.docx").file))
    text = "\n".join(paragraph.text for paragraph in report.paragraphs)
    assert f"实际情况：{short_day(held_on)}举办活动，86人参加。" in text
    assert "议定内容" not in text
