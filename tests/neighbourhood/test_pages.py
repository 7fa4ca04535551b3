"""The pages: reported by anybody on a phone, followed by a code, answered by its office, closed by the reporter."""

from __future__ import annotations

import re
from datetime import timedelta
from io import BytesIO

import pytest

from builders.counter import add_resident
from builders.pictures import picture
from builders.service_requests import ServiceRequestScenario
from builders.visitors import Visits
from micro_projects.community.people.queries import entry_of
from micro_projects.demo import neighbours
from micro_projects.demo.filling import browser
from micro_projects.demo.stage import Stage
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.neighbourhood.service_requests import rules
from micro_projects.neighbourhood.service_requests.actions import GuestReporter
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from support.client import read_refusal
from support.founded import PASSWORD
from support.lookups import list_roll_entries
from support.statements import record_statements

pytestmark = pytest.mark.integration


def signed_in(client, login: str):
    client.post("/sign-out")
    client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})
    return client


def text(answer) -> str:
    return answer.get_data(as_text=True)


def submit_report(client, works: ServiceRequestScenario, **more):
    data = {"topic": "work", "text": "座椅松了，坐上去会晃", **more}
    return client.post(f"/matters/new?about={works.code}", data=data)


def latest_request() -> ServiceRequest:
    return db.session.scalars(db.select(ServiceRequest).order_by(ServiceRequest.id.desc()).limit(1)).one()


def test_visitor_can_report_with_photo_and_track_by_code(in_use: ServiceRequestScenario, client) -> None:
    page = text(client.get(f"/projects/{in_use.code}"))
    assert f"/matters/new?about={in_use.code}" in page
    form = text(client.get(f"/matters/new?about={in_use.code}"))
    assert len(re.findall(r'class="(?:label|field choice-field)', form.split("<details", 2)[-2])) <= 3
    photo = (BytesIO(picture()), "here.jpg")
    sent = submit_report(client, in_use, photo=photo, name="王小明", contact="13800138000")
    assert sent.status_code == 303
    address = sent.headers["Location"].partition("?")[0]
    page = text(client.get(sent.headers["Location"]))
    code = re.search(r"查询码：([0-9A-Z]{4}(?:-[0-9A-Z]{4}){2})", page)
    assert code
    other = in_use.app.test_client()
    assert "座椅松了" not in text(other.get(address))  # nobody looked at it yet
    assert "王小明" not in text(other.get(address))
    assert "经社区审核后公开" in text(other.get("/c/FT-LH/matters"))
    assert "座椅松了" in text(signed_in(client, "worker1").get(address))
    client.post(f"{address}/show")
    page = text(other.get(address))
    assert "座椅松了" in page
    assert "<img" in page
    signed_in(client, "contractor1").post(f"{address}/answer", data={"text": "已经拧紧"})
    assert other.post(f"{address}/reply", data={"solved": "yes"}).status_code == 403
    assert other.post("/matters/follow", data={"code": "AAAA"}).status_code == 422
    typed = other.post("/matters/follow", data={"code": code[1].lower()})
    assert typed.headers["Location"].endswith(address)
    assert "问题是否已解决" in text(other.get(address))
    assert other.post(f"{address}/reply", data={"solved": "yes"}).status_code == 303
    assert latest_request().state == "solved"
    other.post("/matters/leave")
    assert "查询码：" not in text(other.get(address))


def test_anonymous_reports_are_rate_limited_per_ip_address(in_use: ServiceRequestScenario, client) -> None:
    for n in range(rules.PER_ADDRESS):
        assert submit_report(client, in_use, text=f"第{n}件").status_code == 303
    answer = submit_report(client, in_use, text="写好的话不丢")
    assert answer.status_code == 429
    assert "写好的话不丢" in text(answer)
    assert submit_report(signed_in(client, "resident05"), in_use).status_code == 303
    in_use.clock.forward(timedelta(minutes=16))
    client.post("/sign-out")
    assert submit_report(client, in_use).status_code == 303


def test_invalid_report_shows_error_and_unknown_codes_return_404(
    in_use: ServiceRequestScenario, client
) -> None:
    for wrong, says in (
        ({"text": ""}, "请填写内容，一两句话即可"),
        ({"topic": ""}, "请选择一项"),
        ({"text": "打我电话 13800138000"}, "电话号码"),
    ):
        answer = submit_report(client, in_use, **wrong)
        assert answer.status_code == 422
        assert says in text(answer)
    assert client.get("/matters/new").status_code == 404
    assert client.get("/matters/new?about=FT-LH-2026-777").status_code == 404
    assert client.get("/matters/FT-LH-2026-777-M1").status_code == 404


def test_worker_naming_resident_must_tick_on_behalf_checkbox(in_use: ServiceRequestScenario, client) -> None:
    signed_in(client, "worker1")
    sent = submit_report(client, in_use, name="李阿婆", contact="3栋门口小卖部")
    assert sent.status_code == 422
    assert all(expected in text(sent) for expected in ("请勾选此项", "小卖部", '<details class="more" open>'))
    assert submit_report(client, in_use).status_code == 303


def test_worker_can_enter_report_for_walk_in_but_not_confirm_own_answer(
    in_use: ServiceRequestScenario, client
) -> None:
    signed_in(client, "worker1")
    sent = submit_report(client, in_use, topic="other", helping="y", name="李阿婆", contact="3栋门口小卖部")
    page = text(client.get(sent.headers["Location"]))
    assert "请将查询码抄给反映人" in page
    service_request = latest_request()
    assert service_request.helper_id == in_use.as_("worker1").id
    address = f"/matters/{service_request.code}"
    assert "小卖部" in text(client.post(f"{address}/contact"))
    client.post(f"{address}/answer", data={"text": "已经换了灯泡"})
    assert (
        client.post(f"{address}/reply", data={"solved": "yes"}).status_code == 403
    )  # who answered does not confirm


@pytest.mark.each_database
def test_service_request_appears_in_relevant_task_lists_and_listings(
    in_use: ServiceRequestScenario, client
) -> None:
    service_request = in_use.report()
    for login, task_text in (("contractor1", "处理质保期内的问题"), ("resident05", "")):
        page = text(signed_in(client, login).get("/desk"))
        assert (f"/matters/{service_request.code}" in page) == bool(task_text)
    assert "座椅松了" in text(client.get("/matters/mine"))
    in_use.answer(service_request, "contractor1")
    contractor = project_queries.contractor_of(in_use.as_("contractor1").id)
    assert contractor is not None
    assert "按时修复1件" in text(client.get(f"/contractors/{contractor.credit_code}"))
    assert "已答复，请确认是否解决" in text(client.get("/desk"))
    for address in ("/c/FT-LH/matters", f"/projects/{in_use.code}/matters"):
        for show in ("", "?show=open", "?show=solved"):
            page = text(client.get(address + show))
            assert ("座椅松了" in page) == (show != "?show=solved")


def test_moderator_can_hide_service_request_text(in_use: ServiceRequestScenario, client) -> None:
    service_request = in_use.report(text="承接单位的人都是混蛋")
    page = text(signed_in(client, "resident06").get(f"/matters/{service_request.code}"))
    report = re.search(r'href="(/words/[^"]+/report)"', page)
    assert report
    client.post(report[1], data={"ground": "insult", "text": "骂人"})
    review = db.session.execute(db.text("SELECT token FROM words_review")).scalar()
    signed_in(client, "moderator").post(
        f"/words/reviews/{review}/decide", data={"outcome": "hide", "ground": "insult", "reason": "骂人"}
    )
    page = text(in_use.app.test_client().get(f"/matters/{service_request.code}"))
    assert "混蛋" not in page
    assert "已隐藏" in page


@pytest.mark.each_database
def test_photo_is_hidden_with_moderated_text_and_restored_on_appeal(
    in_use: ServiceRequestScenario, client
) -> None:
    submit_report(signed_in(client, "resident05"), in_use, photo=(BytesIO(picture()), "a.jpg"))
    here, visitor = f"/matters/{latest_request().code}", in_use.app.test_client()
    in_use.answer(latest_request(), "contractor1")
    page = text(signed_in(client, "resident06").get(here))
    photo, report = (
        re.findall(pattern, page)[0] for pattern in (r"/files/[\w-]+/480", r"/words/[\w-]+/report")
    )
    client.post(report, data={"ground": "personal", "text": "拍到了门牌"})
    with record_statements() as statements:
        assert visitor.get(photo).status_code == 200
    assert len(statements) == 1
    review = "/words/reviews/" + db.session.execute(db.text("SELECT token FROM words_review")).scalar_one()
    hide = {"outcome": "hide", "ground": "personal", "reason": "拍到了门牌"}
    assert photo in text(signed_in(client, "moderator").get(review))
    client.post(f"{review}/decide", data=hide)
    assert "/files/" not in text(visitor.get(review)) + text(client.get(review))
    assert visitor.get(photo).status_code == 404
    for login, status in (("worker1", 404), ("resident05", 200)):
        assert signed_in(client, login).get(photo).status_code == status
    assert photo in text(client.get(review))
    client.post(f"{review}/appeal", data={"text": "是我自己家的"})
    inside_the_page = 'src="data:image/jpeg;base64,/9j/'
    assert inside_the_page not in text(signed_in(client, "affairs").get(review))
    assert inside_the_page in text(client.post(f"{review}/words", data={"reason": "处理申诉"}))
    client.post(f"{review}/decide-appeal", data={"upheld": "yes", "reason": "属实"})
    assert visitor.get(photo).status_code == 200


def test_audit_file_list_does_not_reveal_unmoderated_report_text(
    in_use: ServiceRequestScenario, client
) -> None:
    assert submit_report(client, in_use, photo=(BytesIO(picture()), "a.jpg")).status_code in (200, 303)
    listed = text(signed_in(client, "auditor").get("/audit/files"))
    assert "座椅松了" not in listed
    assert f"诉求{latest_request().code}的照片" in listed


def test_service_request_pages_stay_within_query_budget(in_use: ServiceRequestScenario, client) -> None:
    service_request = in_use.report()
    for n in range(6):
        in_use.report("other", f"第{n}件", who=f"resident{10 + n}")
    contractor = project_queries.contractor_of(in_use.as_("contractor1").id)
    addresses = (
        f"/contractors/{contractor.credit_code if contractor else ''}",
        f"/matters/{service_request.code}",
        f"/matters/new?about={in_use.code}",
        f"/projects/{in_use.code}/matters",
        "/c/FT-LH/matters",
    )
    for login, most in (("", 8), ("contractor1", 12), ("resident05", 12), ("worker1", 12)):
        visitor = in_use.app.test_client()
        if login:
            signed_in(visitor, login)
        for address in addresses:
            visitor.get(address)
            with record_statements() as statements:
                assert visitor.get(address).status_code == 200
            for_repair_time = 2 if service_request.code in address else 0  # the batch's rules, the contract
            assert len(statements) <= most + for_repair_time, (login, address, statements)


def test_demo_script_creates_solved_and_open_service_requests(in_use: ServiceRequestScenario) -> None:
    stage = Stage(in_use.app, in_use.clock, lambda: browser(in_use.app), PASSWORD, lambda line: None)
    neighbours.mend(stage, in_use.code, "contractor1")
    neighbours.wonder(stage)
    stage.close()
    db.session.rollback()
    states = db.session.scalars(db.select(ServiceRequest.state).order_by(ServiceRequest.id)).all()
    assert states == ["solved", "dispatched"]


def test_worker_can_report_for_resident_from_assisted_service_page(
    in_use: ServiceRequestScenario, client
) -> None:

    entry = list_roll_entries(in_use.founded.community)[45]
    page = text(signed_in(client, "worker1").get(f"/c/FT-LH/counter/{entry.code}"))
    links = [link.replace("&amp;", "&") for link in re.findall(r'href="([^"]+)"', page)]
    link = next(link for link in links if link.startswith("/matters/new"))
    assert f'value="{entry.code}"' in text(client.get(link))
    gone = submit_report(client, in_use, resident="nobody-any-more")
    assert (gone.status_code, "座椅松了" in text(gone)) == (404, True)  # not reported as the worker's own
    sent = submit_report(client, in_use, resident=entry.code)
    assert sent.status_code == 303, text(sent)
    assert latest_request().reporter_id == entry.person_id
    assert "座椅松了" in text(client.get(sent.headers["Location"]))


def test_hazard_is_passed_to_contractor_and_merged_through_pages(in_use: ServiceRequestScenario) -> None:
    visits, first = Visits(in_use.app, in_use.clock), in_use.report()
    second = in_use.report("danger", "座椅要倒了", "resident06")
    at = f"/matters/{second.code}"
    visits.presses("worker1", at, "/pass-on", 422)
    assert "已经围起来" in visits.presses("worker1", at, "/pass-on", **{"on-text": "已经围起来"}).text
    assert in_use.read(second).office == "contractor"
    assert "请选择一项" in visits.presses("contractor1", at, "/join", 422).text
    page = visits.presses("contractor1", at, "/join", other=first.code)
    assert page.link(f"/matters/{first.code}")
    assert in_use.read(second).joined_id == first.id


def test_merge_candidates_do_not_reveal_unpublished_text(in_use: ServiceRequestScenario) -> None:
    visits, own = Visits(in_use.app, in_use.clock), in_use.report("other", "没有告示牌")
    honesty = in_use.report("honesty", "有人收了回扣", "", stranger=GuestReporter())
    unseen = in_use.report("other", "三楼那家乱扔", "", stranger=GuestReporter())
    page = visits.opens("worker1", f"/matters/{own.code}")
    assert page.form("/join").choices["other"] == ["", unseen.code]
    assert "回扣" not in page.html
    assert "三楼那家" not in page.html
    assert "/join" not in visits.opens("affairs", f"/matters/{honesty.code}").html


@pytest.mark.each_database
@pytest.mark.parametrize(("topic", "holder"), [("work", "contractor1"), ("other", "worker1")])
def test_merge_form_offers_only_requests_that_keep_deadline(
    in_use: ServiceRequestScenario, topic: str, holder: str
) -> None:
    visits, old = Visits(in_use.app, in_use.clock), in_use.report(topic)
    in_use.pass_days(2)
    new = in_use.report(topic, who="resident06")
    at = f"/matters/{old.code}"
    assert f"{at}/join" not in visits.opens(holder, at).html
    assert visits.opens(holder, f"/matters/{new.code}").form("/join").choices["other"] == ["", old.code]
    assert "与之重复的事项" in visits.sends(holder, f"{at}/join", 422, other=new.code)  # from an old tab


def test_request_reported_by_contractor_cannot_be_passed_to_it(in_use: ServiceRequestScenario) -> None:
    visits, service_request = Visits(in_use.app, in_use.clock), in_use.report(who="contractor1")
    at, due = f"/matters/{service_request.code}", service_request.due_at
    in_use.pass_days(2)
    response = visits.sends("worker1", f"{at}/pass-on", 409, **{"on-text": "请承接单位修"})
    assert read_refusal(response) == "matter_firm_reported"
    assert (in_use.read(service_request).office, in_use.read(service_request).due_at) == ("worker", due)
    assert f"{at}/pass-on" not in visits.opens("worker1", at).html


def test_assisted_service_takes_replies_and_shows_complaint_only_to_its_recorder(
    in_use: ServiceRequestScenario,
) -> None:
    from builders.visitors import Visits

    entry = list_roll_entries(in_use.founded.community)[45]
    visits, counter = Visits(in_use.app, in_use.clock), f"/c/FT-LH/counter/{entry.code}"
    money = in_use.report("honesty", "账目不对", who="worker1", resident=entry).code
    service_request = in_use.answer(
        in_use.report("other", "灯不亮", who="worker1", resident=entry), "worker1"
    )
    assert [who for who in ("worker1", "worker2", "admin") if money in visits.sees(who, counter)] == [
        "worker1"
    ]
    visits.presses(
        "worker2",
        visits.opens("worker2", counter).link(f"/matters/{service_request.code}"),
        "/reply",
        solved="yes",
    )
    assert in_use.read(service_request).state == "solved"


def test_too_expensive_form_is_hidden_from_handler_without_permission(in_use: ServiceRequestScenario) -> None:
    visits = Visits(in_use.app, in_use.clock)
    page = visits.opens("affairs", f"/matters/{in_use.report('honesty', '账目不对').code}")
    assert page.form("/answer")
    assert "/price" not in page.html


@pytest.mark.parametrize(("topic", "told"), [("honesty", [True, False]), ("other", [True, True])])
def test_hiding_assisted_integrity_complaint_notifies_only_recording_worker(
    in_use: ServiceRequestScenario, topic: str, told: list[bool]
) -> None:
    visits = Visits(in_use.app, in_use.clock)
    entry = entry_of(add_resident(visits, phone=""))
    service_request = in_use.report(topic, "管账的都是混蛋", who="worker1", resident=entry)
    page = visits.opens("resident06", f"/matters/{service_request.code}").html
    report = re.findall(r"/words/[\w-]+/report", page)[0]
    visits.presses("resident06", report, "/report", ground="insult", text="骂人")
    review = "/words/reviews/" + db.session.execute(db.text("SELECT token FROM words_review")).scalar_one()
    visits.presses("moderator", review, "/decide", outcome="hide", ground="insult", reason="骂人")
    assert ["发言已被隐藏" in visits.sees(who, "/letters") for who in ("worker1", "worker2")] == told
