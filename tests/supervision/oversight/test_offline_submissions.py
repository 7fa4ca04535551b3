"""Offline submissions are idempotent, get displayable errors and must match their preview."""

from __future__ import annotations

import re
from concurrent.futures import ThreadPoolExecutor
from io import BytesIO

import pytest

from builders.oversight import SupervisionScenario
from builders.pictures import picture
from builders.project_pages import ProjectPages
from builders.projects import link_to_bidder
from micro_projects.community.files import storage
from micro_projects.execution.on_screen.milestones import actions as milestone_actions
from micro_projects.execution.on_screen.milestones.models import MilestoneCheck
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.supervision.oversight import queries, rules
from micro_projects.supervision.oversight.phone.models import PhoneEntry
from micro_projects.supervision.oversight.supervisors import seat_actions
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.integration]
KEY = "0123456789abcdef" * 2
JSON_HEADERS = {"Accept": "application/problem+json"}


def text(answer) -> str:
    return answer.get_data(as_text=True)


def signed_in(client, login: str):
    client.post("/sign-out")
    client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})
    return client


def visit_payload(works: SupervisionScenario, **more) -> dict:
    """A visit as the phone sends it, with what was read before."""
    title = works.project.title
    read = f"居民监督员到项目{works.code}“{title}”现场查看：1项看过，1项不符合，照片1张。"
    return {
        "key": KEY,
        "written_at": int(works.now.timestamp()) - 3600,
        "read": read,
        "visited_on": works.today().isoformat(),
        "text": "座椅已装好两张",
        "safety": "no",
        "photo1": (BytesIO(picture()), "photo.jpg"),
        "alt1": "座椅旁的电线",
        **more,
    }


def send(client, address: str, data: dict):
    return client.post(address, data=data, content_type="multipart/form-data", headers=JSON_HEADERS)


@pytest.fixture
def watched(works: SupervisionScenario, client) -> SupervisionScenario:
    works.drawn()
    signed_in(client, works.seated()[0])
    return works


def test_visit_sent_twice_is_stored_once_with_same_response(watched: SupervisionScenario, client) -> None:
    address = f"/supervise/{watched.code}/visit"
    first = send(client, address, visit_payload(watched))
    again = send(client, address, visit_payload(watched, text="etwas anderes"))
    assert first.status_code == again.status_code == 200
    assert first.json == again.json == {"url": f"/inspections/{watched.code}-V1"}
    [visit] = queries.visits(watched.project.id)
    assert (visit.photos, visit.wrong, visit.inspection.text) == (1, 1, "座椅已装好两张")
    assert len(list(storage.tokens())) == 1
    page = text(client.get(first.json["url"]))
    assert "手机时间" in page
    kept = db.session.get_one(PhoneEntry, KEY)
    assert (kept.at - kept.written_at).total_seconds() == pytest.approx(3600, abs=1)


def test_visit_is_refused_when_previewed_text_differs_from_published(
    watched: SupervisionScenario, client
) -> None:
    address = f"/supervise/{watched.code}/visit"
    other = send(client, address, visit_payload(watched, read="居民监督员没有看到问题。"))
    assert other.status_code == 409
    assert not queries.visits(watched.project.id)
    assert not list(storage.tokens())
    [sentence] = other.json["read"]
    assert "1项不符合" in sentence
    assert send(client, address, visit_payload(watched, read=sentence)).status_code == 200


@pytest.mark.parametrize(
    ("more", "said"),
    [
        ({"visited_on": "2027-01-01"}, "不能晚于今天"),
        ({"text": "", "safety": "unseen"}, "尚未填写本次查看的情况"),
        ({"alt1": ""}, "尚未填写照片"),
        ({"photo1": (BytesIO(b"no photo"), "a.jpg")}, "无法打开该照片"),
        ({"key": "short"}, "内容不完整"),
        ({"written_at": "yesterday"}, "内容不完整"),
    ],
)
def test_invalid_visit_is_refused_with_reason_and_stores_nothing(
    watched: SupervisionScenario, client, more: dict, said: str
) -> None:
    answer = send(client, f"/supervise/{watched.code}/visit", visit_payload(watched, **more))
    assert answer.status_code == 422
    assert said in answer.json["title"] + answer.json["detail"]
    assert not queries.visits(watched.project.id)
    assert not list(storage.tokens())


def test_visit_from_former_supervisor_gets_403_problem_json(watched: SupervisionScenario, client) -> None:
    with begin_write() as now:
        seat_actions.leave(watched.as_(watched.seated()[0]), watched.project, now)
    answer = send(client, f"/supervise/{watched.code}/visit", visit_payload(watched))
    assert answer.status_code == 403
    assert answer.mimetype == "application/problem+json"
    assert answer.json["title"]


def test_expired_session_redirects_phone_to_sign_in(watched: SupervisionScenario, client) -> None:
    known = client.get("/supervise/session").json
    assert set(known) == {"now", "owner", "token"}
    client.post("/sign-out")
    assert client.get("/supervise/session").status_code == 302
    assert send(client, f"/supervise/{watched.code}/visit", visit_payload(watched)).status_code == 302
    signed_in(client, watched.seated()[1])
    assert client.get("/supervise/session").json["owner"] != known["owner"]


def test_idempotency_key_of_another_supervisor_is_refused(watched: SupervisionScenario, client) -> None:
    address = f"/supervise/{watched.code}/visit"
    assert send(client, address, visit_payload(watched)).status_code == 200
    signed_in(client, watched.seated()[1])
    assert send(client, address, visit_payload(watched)).status_code == 422
    assert len(queries.visits(watched.project.id)) == 1


@pytest.mark.each_database
def test_ten_concurrent_submissions_create_one_visit(watched: SupervisionScenario, client) -> None:
    address = f"/supervise/{watched.code}/visit"
    bodies = [visit_payload(watched, photo1=(BytesIO(picture()), "photo.jpg")) for _ in range(10)]
    token = client.get("/supervise/session").json["token"]
    cookie = client.get_cookie("login", domain="127.0.0.1")

    def once(body: dict) -> str:
        other = watched.app.test_client()
        other.set_cookie("login", cookie.value, domain="127.0.0.1")
        return send(other, address, {**body, "csrf_token": token}).json["url"]

    with ThreadPoolExecutor(5) as pool:
        assert len(set(pool.map(once, bodies))) == 1
    assert len(queries.visits(watched.project.id)) == 1


def test_a_milestone_is_inspected_from_the_phone_once(watched: SupervisionScenario, client) -> None:
    watched.registered().procuring().quoted().awarded().contracted().executing().delivered(1)
    signed_in(client, watched.seated()[0])
    address = f"/supervise/{watched.code}/milestones/1"
    assert "第1步" in text(client.get(address))
    data = {
        "key": KEY,
        "written_at": int(watched.now.timestamp()),
        "passed": "yes",
        "text": "看过了",
        "photo": (BytesIO(picture()), "photo.jpg"),
        "alt": "装好的座椅",
    }
    there = {"url": f"/projects/{watched.code}/milestones/1"}
    assert send(client, address, data).json == there
    assert send(client, address, {**data, "photo": (BytesIO(picture()), "photo.jpg")}).json == there
    [check] = db.session.scalars(db.select(MilestoneCheck)).all()
    assert check.file_id
    assert 'alt="装好的座椅"' in text(client.get(there["url"]))
    late = send(client, address, {**data, "key": KEY[::-1], "photo": (BytesIO(picture()), "photo.jpg")})
    assert late.status_code == 409
    assert late.json["title"]


def test_the_tasks_are_listed_most_urgent_first(watched: SupervisionScenario, client) -> None:
    watched.registered().procuring().quoted().awarded().contracted().executing().delivered(1)
    watched.answered(watched.found(text="座椅螺丝没有拧紧"))
    signed_in(client, watched.seated()[0])
    page = text(client.get("/supervise"))
    assert page.index("查验节点") < page.index("到现场查看</a>")
    assert "复查：座椅螺丝没有拧紧" in page
    assert "查验内容：现场照片" in page
    assert f'href="/supervise/{watched.code}/milestones/1" data-keep' in page
    signed_in(client, "resident20")
    assert "您目前没有正在监督的项目" in text(client.get("/supervise"))


def test_the_ordinary_forms_work_without_scripts(watched: SupervisionScenario, client) -> None:
    watched.registered().procuring().quoted().awarded().contracted().executing().delivered(1)
    signed_in(client, watched.seated()[0])
    moved = client.get(f"/projects/{watched.code}/visits/new")
    assert moved.headers["Location"].endswith(f"/supervise/{watched.code}/visit")
    page = text(client.get(moved.headers["Location"]))
    assert f'action="/projects/{watched.code}/visits/new"' in page
    assert rules.CHECKS["safety"] in page
    inspected = client.post(
        f"/projects/{watched.code}/milestones/1/inspect",
        data={"passed": "yes", "text": "", "photo": (BytesIO(picture()), "a.jpg"), "alt": "装好的座椅"},
        content_type="multipart/form-data",
    )
    assert inspected.status_code == 303
    assert 'alt="装好的座椅"' in text(client.get(f"/projects/{watched.code}/milestones/1"))


def test_service_worker_is_served_uncached_and_other_scripts_are_404(
    watched: SupervisionScenario, client
) -> None:
    worker = client.get("/supervise/worker.js")
    assert worker.mimetype == "text/javascript"
    assert worker.headers["Service-Worker-Allowed"] == "/supervise"
    assert worker.headers["Cache-Control"] == "no-cache"
    assert client.get("/supervise/other.js").status_code == 404


@pytest.mark.each_database
@pytest.mark.parametrize(
    "statement",
    [
        "UPDATE phone_entry SET key = 'ffffffffffffffffffffffffffffffff'",
        "DELETE FROM phone_entry",
        "INSERT INTO phone_entry (key, person_id, inspection_id, written_at, at) "
        "SELECT 'ffffffffffffffffffffffffffffffff', by_id + 1, id, at, at FROM inspection",
        "INSERT INTO phone_entry (key, person_id, inspection_id, written_at, at) "
        "SELECT key, person_id, inspection_id, written_at, at FROM phone_entry",
    ],
)
def test_database_rejects_tampering_with_phone_submissions(
    watched: SupervisionScenario, client, statement: str
) -> None:
    assert send(client, f"/supervise/{watched.code}/visit", visit_payload(watched)).status_code == 200
    with pytest.raises(Exception, match=r"refused|(?i:unique)"), begin_write():
        db.session.execute(db.text(statement))


@pytest.mark.each_database
def test_supervisor_linked_to_contractor_gets_no_inspection_task(
    watched: SupervisionScenario, client
) -> None:
    watched.registered().procuring().quoted().awarded().contracted().executing().delivered(1)
    first, second = watched.seated()
    link_to_bidder(watched, first)
    assert "查验节点" not in text(signed_in(client, first).get("/supervise"))
    assert "查验节点" in text(signed_in(client, second).get("/supervise"))


def inspection(works: SupervisionScenario) -> dict:
    photo = {"photo": (BytesIO(picture()), "photo.jpg"), "alt": "装好的座椅"}
    return {"key": KEY, "written_at": int(works.now.timestamp()), "passed": "yes", "text": "看过了", **photo}


@pytest.mark.each_database
def test_resent_inspection_after_contractor_change_links_to_project(
    watched: SupervisionScenario, client
) -> None:
    watched.registered().procuring().quoted().awarded().contracted().executing().delivered(1)
    address, login = f"/supervise/{watched.code}/milestones/1", watched.seated()[0]
    assert send(signed_in(client, login), address, inspection(watched)).status_code == 200
    ProjectPages(watched.replaced()).next_firm("contractor2", 5_000)
    again = send(signed_in(client, login), address, inspection(watched))
    assert again.json == {"url": f"/projects/{watched.code}"}


@pytest.mark.each_database
def test_stale_inspection_cannot_pass_replacement_contractors_milestone(
    watched: SupervisionScenario, client
) -> None:
    watched.registered().procuring().quoted().awarded().contracted().executing().delivered(1)
    address, login = f"/supervise/{watched.code}/milestones/1", watched.seated()[0]
    shown = re.findall(r'name="page-shown" value="(\w+)"', text(signed_in(client, login).get(address)))[0]
    ProjectPages(watched.replaced()).next_firm("contractor2", 5_000)
    with begin_write() as now:
        theirs = project_queries.milestone(watched.project.id, 1)
        milestone_actions.deliver(watched.as_("contractor2"), watched.project, theirs, "已完成", now)
    late = send(signed_in(client, login), address, {**inspection(watched), "page-shown": shown})
    assert late.status_code == 409
    assert db.session.scalars(db.select(MilestoneCheck)).all() == []
