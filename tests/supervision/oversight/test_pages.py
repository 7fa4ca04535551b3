"""Supervision pages: content by role, validation, preserved input and access control."""

from __future__ import annotations

import re
from io import BytesIO

import pytest

from builders.oversight import SupervisionScenario
from builders.pictures import picture
from micro_projects.community.files import storage
from micro_projects.extensions import db
from micro_projects.supervision.oversight import queries, rules
from micro_projects.supervision.oversight.findings import actions as finding_actions
from micro_projects.supervision.oversight.findings import queries as finding_queries
from micro_projects.supervision.oversight.supervisors import seat_actions
from micro_projects.supervision.oversight.visits import actions as visit_actions
from micro_projects.web.formatting import day
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.founded import PASSWORD
from support.pagination import read_all_pages
from support.statements import record_statements

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def signed_in(client, login: str):
    client.post("/sign-out")
    client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})
    return client


def text(answer) -> str:
    return answer.get_data(as_text=True)


def visit_data(works: SupervisionScenario, **more) -> dict:
    return {"visited_on": works.today().isoformat(), "text": "座椅已装好两张", "safety": "no", **more}


# -- the call -----------------------------------------------------------------------------------------


def test_resident_can_volunteer_and_withdraw_on_page(works: SupervisionScenario, client) -> None:
    works.born()
    address = f"/projects/{works.code}/supervise"
    assert "登录后报名" in text(client.get(address))
    signed_in(client, "resident11")
    unticked = client.post(address, data={})
    assert unticked.status_code == 422
    assert "请确认您与项目无利害关系" in text(unticked)
    assert client.post(address, data={"declared": "y"}).status_code == 303
    assert "您已经报名" in text(client.get(address))
    again = client.post(address, data={"declared": "y"})
    assert again.status_code == 409
    assert client.post(f"{address}/withdraw").status_code == 303
    assert "我要报名" in text(client.get(address))


def test_author_is_told_why_they_cannot_volunteer(works: SupervisionScenario, client) -> None:
    works.born()
    signed_in(client, "resident01")
    address = f"/projects/{works.code}/supervise"
    assert "您不能报名监督这个项目" in text(client.get(address))
    assert client.post(address, data={"declared": "y"}).status_code == 403


def test_draw_form_keeps_input_on_error_and_prepares_one_draw(works: SupervisionScenario, client) -> None:
    works.called()
    signed_in(client, "worker1")
    address = f"/projects/{works.code}/supervise/lot"
    late = client.post(address, data={"number_source": "昨天的号码", "number_due_at": "2026-01-01T09:00"})
    assert late.status_code == 422
    assert "昨天的号码" in text(late)
    assert read_refusal(text(late)) == "number_known"
    response = client.post(address, data={"number_source": "福彩3D", "number_due_at": "2026-12-01T09:00"})
    assert re.fullmatch(r"/lots/[0-9a-f]{12}", response.headers["Location"])
    assert client.get(response.headers["Location"]).status_code == 200
    again = client.post(address, data={"number_source": "福彩3D", "number_due_at": "2026-12-02T09:00"})
    assert again.status_code == 409


@pytest.mark.parametrize("address", ["supervise/lot", "visits/new"])
@pytest.mark.parametrize("login", ["resident20", "officer", "contractor1", "auditor"])
def test_supervision_forms_return_403_to_unrelated_users(
    works: SupervisionScenario, client, address: str, login: str
) -> None:
    works.born()
    signed_in(client, login)
    assert client.get(f"/projects/{works.code}/{address}").status_code == 403
    assert client.post(f"/projects/{works.code}/{address}").status_code == 403


# -- visits -------------------------------------------------------------------------------------------


def test_a_supervisor_records_a_visit_with_a_photo(works: SupervisionScenario, client) -> None:
    works.drawn()
    signed_in(client, works.seated()[0])
    address = f"/projects/{works.code}/visits/new"
    assert rules.CHECKS["safety"] in text(client.get(client.get(address).headers["Location"]))
    data = visit_data(works, photo1=(BytesIO(picture()), "a.jpg"), alt1="座椅旁的电线")
    response = client.post(address, data=data, content_type="multipart/form-data")
    assert response.status_code == 303
    page = text(client.get(response.headers["Location"]))
    assert "发现1项不符合" in page
    assert 'alt="座椅旁的电线"' in page
    source = re.search(r'src="(/files/[^"]+)"', page)
    assert source is not None
    assert client.get(source[1]).mimetype == "image/jpeg"
    assert "不符合" in text(client.get(f"/projects/{works.code}/oversight"))


@pytest.mark.parametrize(
    ("more", "status", "said"),
    [
        ({"photo1": (b"no photo", "a.jpg"), "alt1": "x"}, 422, "无法打开该照片"),
        ({"photo1": (picture(), "a.jpg")}, 422, "尚未填写照片"),
        ({"photo1-kept": "too.long.ago", "alt1": "座椅"}, 422, "请重新选择"),
        ({"text": "工头电话13800000051"}, 422, "手机号码或证件号码"),
        ({"alt2": "牌子上写着13800000051"}, 422, "手机号码或证件号码"),
        ({"visited_on": "2027-01-01"}, 422, "不能晚于今天"),
        ({"text": "", "safety": "unseen"}, 422, "尚未填写本次查看的情况"),
        ({"safety": "maybe"}, 422, ""),
    ],
)
def test_refused_visit_form_keeps_input_and_valid_photo(
    works: SupervisionScenario, client, more, status, said
) -> None:
    works.drawn()
    signed_in(client, works.seated()[0])
    for key, value in list(more.items()):
        if isinstance(value, tuple):
            more = {**more, key: (BytesIO(value[0]), value[1])}
    data = visit_data(works, **more)
    answer = client.post(f"/projects/{works.code}/visits/new", data=data, content_type="multipart/form-data")
    assert answer.status_code == status
    assert said in text(answer)
    assert data["text"] in text(answer)
    good = said.startswith("尚未填写照片")
    assert ("photo1-kept" in text(answer)) is good, "nobody chooses it twice"
    assert len(list(storage.tokens())) == good
    assert queries.visits(works.project.id) == []


def test_database_accepts_visits_only_from_serving_supervisors(works: SupervisionScenario) -> None:
    works.drawn()
    with pytest.raises(Exception, match="inspection_by_supervisor refused"), begin_write():
        db.session.execute(
            db.text(
                "INSERT INTO inspection (code, project_id, number, by_id, at, visited_on, text) "
                "SELECT 'x', id, 9, author_id, born_at, '2026-03-02', 'x' FROM project"
            )
        )


# -- findings -----------------------------------------------------------------------------------------


def test_finding_can_be_raised_answered_and_closed_through_pages(works: SupervisionScenario, client) -> None:
    works.drawn()
    first = works.seated()[0]
    signed_in(client, first)
    new = f"/findings/new/project/{works.code}"
    assert "同时暂缓该项目的下一笔付款" in text(client.get(new))
    empty = client.post(new, data={"severity": "defect", "text": ""})
    assert empty.status_code == 422
    response = client.post(new, data={"severity": "defect", "text": "座椅松动", "hold": "y"})
    address = response.headers["Location"]
    assert address == f"/findings/{works.code}-F1"
    page = text(client.get(address))
    assert "下一笔付款已暂缓" in page
    assert f"{address}/answer" not in page
    signed_in(client, "worker1")
    assert f"{address}/answer" in text(client.get(address))
    assert client.post(f"{address}/answer", data={"text": "已拧紧"}).status_code == 303
    twice = client.post(f"{address}/answer", data={"text": "再答一次"})
    assert twice.status_code == 409
    signed_in(client, first)
    back = client.post(f"{address}/review", data={"outcome": "send_back", "text": ""})
    assert back.status_code == 422
    assert client.post(f"{address}/review", data={"outcome": "close", "text": "好了"}).status_code == 303
    client.post("/sign-out")
    page = text(client.get(address))
    assert "该事项已办结" in page
    assert "已拧紧" in page


def test_overdue_finding_shows_who_is_responsible(works: SupervisionScenario, client) -> None:
    works.drawn()
    finding = works.found()
    works.pass_days(12)
    for address in (f"/findings/{finding.code}", f"/projects/{works.code}/oversight", "/c/FT-LH/oversight"):
        page = text(client.get(address))
        assert "逾期" in page
        assert "社区工作者、承接单位或街道专员" in page


def test_public_oversight_pages_use_constant_query_count(works: SupervisionScenario, client) -> None:
    works.drawn()
    addresses = [
        f"/projects/{works.code}/oversight",
        f"/projects/{works.code}/supervise",
        "/c/FT-LH/oversight",
    ]
    finding = works.found()
    addresses.append(f"/findings/{finding.code}")
    counts = []
    for _ in range(2):
        counts.append([])
        for address in addresses:
            with record_statements() as seen:
                assert client.get(address).status_code == 200
            counts[-1].append(len(seen))
        for n in range(6):
            works.found(text=f"第{n}处")
        works.answered(finding)
        with begin_write() as now:
            finding_actions.send_back(works.as_(works.seated()[0]), finding, "还没好", now)
    assert max(counts[0]) <= 9
    assert counts[0] == counts[1]


def test_visit_pagination_reaches_every_visit(works: SupervisionScenario, client) -> None:
    works.drawn()
    by = works.as_(works.seated()[0])
    with begin_write() as now:
        codes = [
            visit_actions.record(by, works.project, now.date(), {}, "在施工", [], now).code for _ in range(51)
        ]
    pages = read_all_pages(client, f"/projects/{works.project.code}/oversight", r'href="[^"]*/([^"/]+-V\d+)"')
    assert [code for page in pages for code in page] == codes[::-1]


def test_community_findings_use_keyset_pagination(works: SupervisionScenario, client) -> None:
    works.drawn()
    for n in range(33):
        works.found(text=f"第{n:02d}处")
    first = text(client.get("/c/FT-LH/oversight"))
    assert "第32处" in first
    assert "第01处" not in first
    following = re.search(r'href="(/c/FT-LH/oversight\?after=\d+)"', first)
    assert following is not None
    assert "第01处" in text(client.get(following[1]))


def test_auditor_can_raise_finding_but_not_answer_or_hold_payment(works: SupervisionScenario, client) -> None:
    works.drawn()
    signed_in(client, "auditor")
    new = f"/findings/new/project/{works.code}"
    page = text(client.get(new))
    assert "暂缓" not in page
    assert client.post(new, data={"severity": "serious", "text": "合同缺附件"}).status_code == 303
    assert client.post(f"/findings/{works.code}-F1/hold").status_code == 403
    assert client.post(f"/findings/{works.code}-F1/answer", data={"text": "x"}).status_code == 403
    assert finding_queries.hold_of(finding_queries.finding(f"{works.code}-F1").id) is None


@pytest.mark.parametrize(
    "address",
    [
        "/findings/none",
        "/inspections/none",
        "/findings/new/x/y",
        "/c/none/oversight",
        "/projects/none/oversight",
        "/projects/none/supervise",
    ],
)
def test_unknown_oversight_urls_return_404(works: SupervisionScenario, client, address: str) -> None:
    signed_in(client, "auditor")
    assert client.get(address).status_code == 404


def test_task_lists_show_pending_draw_answer_and_visit(works: SupervisionScenario, client) -> None:
    works.called()
    signed_in(client, "worker1")
    assert "监督员抽签" in text(client.get("/desk"))
    works.numbered(works.prepared())
    works.found()
    assert "书面答复发现事项" in text(client.get("/desk"))
    signed_in(client, works.seated()[0])
    desk, visit_url = client.get("/desk"), f"/supervise/{works.code}/visit"
    assert "到现场查看并记录" in text(desk)
    assert visit_url in desk.text
    assert client.get(visit_url).status_code == 200


def test_oversight_pages_are_translated_to_english(works: SupervisionScenario, client) -> None:
    works.drawn()
    finding = works.answered(works.found(text="loose screws"), "tightened")
    client.set_cookie("lang", "en", domain="127.0.0.1")
    signed_in(client, works.seated()[0])
    chinese = re.compile("[\u4e00-\u9fff]{4,}")
    for address, expected in (
        (f"/projects/{works.code}/oversight", "Supervision: "),
        (f"/projects/{works.code}/supervise", "What supervisors do"),
        (f"/supervise/{works.code}/visit", "Check these six points"),
        ("/supervise", "supervision tasks"),
        (f"/projects/{works.code}/supervise/guide", "Guide for resident supervisors"),
        (f"/findings/{finding.code}", "Your review"),
        (f"/findings/new/project/{works.code}", "Problems found"),
        ("/c/FT-LH/oversight", "How often auditors viewed"),
        ("/letters", "unread"),
    ):
        page = text(client.get(address))
        assert expected.lower() in page.lower(), address
        left = [m for m in chinese.findall(re.sub(r"<[^>]+>", " ", page)) if m not in works.project.title]
        assert not left or address == "/letters", (address, left)


def test_project_page_names_who_made_the_visit_after_they_left(works: SupervisionScenario, client) -> None:
    first = works.drawn().seated()[0]
    sent = signed_in(client, first).post(f"/projects/{works.code}/visits/new", data=visit_data(works))
    assert sent.status_code == 303
    with begin_write() as now:
        seat_actions.leave(works.as_(first), works.project, now)
    visitor = works.as_(first).name
    assert f"{visitor}于{day(works.today(), weekday=False)}查看" in text(
        client.get(f"/projects/{works.code}")
    )
