"""Setting up a working district in one transaction, and extending it later."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import date, timedelta
from functools import partial

import pytest
from flask import Flask
from sqlalchemy import func, select

from micro_projects import registry
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Person, RoleHolding
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.seats.models import CouncilMember
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.onboarding import actions, queries, setup_code
from micro_projects.onboarding.plan import Plan
from micro_projects.onboarding.plan_builder import ENDED
from micro_projects.tables import read_workbook
from micro_projects.web.context import now
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.setup_workbooks import (
    NOTICE,
    PLACES,
    TERM,
    council,
    make_national_id,
    office_workbook,
    staff,
    workbook,
)

pytestmark = pytest.mark.integration


def create_district() -> actions.SetupResult:
    plan, _ = queries.build_plan(read_workbook(office_workbook()), now())
    with begin_write() as at:
        return actions.set_up_district(plan, at)


def count(table: type) -> int:
    return db.session.scalar(select(func.count()).select_from(table)) or 0


@pytest.mark.each_database
@pytest.mark.fast
def test_onboarding_creates_areas_people_council_and_calendar(inside: Flask) -> None:
    created = create_district()
    administrator = people_queries.actor(created.administrator, now())
    assert administrator is not None
    assert administrator.roles == {"admin"}
    assert (count(Place), count(CouncilMember), count(Person)) == (10, 9, 20)
    assert place_queries.calendar().years == {2026, 2027, 2028}
    kinds = set(db.session.scalars(select(LogEntry.kind)))
    assert kinds >= {"calendar.version", "people.holders", "people.role_given", "seat.made", "member.seated"}
    sign_due(inside)
    assert not [
        finding for module in registry.modules("integrity") for check in module.CHECKS for finding in check()
    ]


@pytest.mark.each_database
def test_large_onboarding_creates_administrator_first_and_can_resume(inside: Flask) -> None:
    def plan() -> Plan:
        return queries.build_plan(read_workbook(office_workbook()), now())[0]

    first, rest = plan().begun(date(2026, 3, 2), at_once=10)
    assert (len(first.places), len(first.offices), len(first.members)) == (1, 1, 0)
    with begin_write() as at:
        created = actions.set_up_district(first, at)
    actions.add_rest(next(rest.in_turns()), created.administrator)  # and then the process died
    assert 1 < count(Place) < 10
    actions.add_rest(plan(), created.administrator)
    assert (count(Place), count(CouncilMember), count(Person)) == (10, 9, 20)
    assert plan().begun(date(2026, 3, 2))[0] == plan()


@pytest.mark.fast
def test_onboarding_requires_administrator_and_runs_only_once(inside: Flask) -> None:
    plan, _ = queries.build_plan(read_workbook(workbook({"人员": staff([("社工", "青禾区")])})), now())
    with pytest.raises(Refused) as refused, begin_write() as at:
        actions.set_up_district(plan, at)
    assert refused.value.refusal.code == "no_administrator"
    assert count(Place) == 0
    create_district()
    with pytest.raises(Refused) as refused:
        create_district()
    assert refused.value.refusal.code == "founded_already"


def test_community_and_council_can_be_added_after_onboarding(inside: Flask) -> None:
    create_district()
    more = {
        "辖区": [("街道", "社区", "网格"), ("河湾街道", "芦苇社区", "")],
        "议事会": council("芦苇社区", 21, 200),
    }
    plan, existing_count = queries.build_plan(read_workbook(workbook(more)), now())
    assert "未填写任期" in plan.faults[0].why
    plan, existing_count = queries.build_plan(read_workbook(workbook(more)), now(), term=TERM)
    assert (len(plan.places), len(plan.members), existing_count) == (1, 21, 0)
    assert [len(part.members) for part in plan.in_turns()] == [0, *[1] * 21]
    actions.add_in_turns(plan, partial(actions.add_for, CLOCK_ACTOR))
    assert place_queries.named("芦苇社区").code == "HW-LW"
    plan, existing_count = queries.build_plan(read_workbook(workbook(more)), now(), term=TERM)
    assert (len(plan.places), len(plan.members), existing_count) == (0, 0, 21)
    with pytest.raises(Refused) as refused, begin_write() as at:
        actions.add_for(CLOCK_ACTOR, plan, at)
    assert refused.value.refusal.code == "nothing_new"


def test_import_adds_role_to_existing_person_without_duplicate(inside: Flask) -> None:
    create_district()
    before = count(Person)
    rows = staff([("财务", "河湾街道")])
    rows[1][1], rows[1][2] = staff()[7][1], make_national_id(6)
    plan, _ = queries.build_plan(read_workbook(workbook({"人员": rows})), now())
    with begin_write() as at:
        actions.add_for(CLOCK_ACTOR, plan, at)
    assert count(Person) == before
    person = people_queries.find_by_national_ids([make_national_id(6)])[make_national_id(6)]
    held = db.session.scalars(select(RoleHolding.role).where(RoleHolding.person_id == person))
    assert set(held) == {"worker", "finance"}


class TestPages:
    """从这里开始: one code, one workbook, one press."""

    PASSWORD = "一句好记的话，只有我知道"

    def opened(self, client: Client, app: Flask) -> None:
        from micro_projects.onboarding import setup_code

        with app.test_request_context():
            code = setup_code.new_code()
        assert client.get("/").headers["Location"] == "/start"
        assert client.post("/start", data={"code": code.lower().replace("-", " ")}).status_code == 303

    def bring(self, client: Client, data: bytes, address: str = "/start/check", **more: str) -> str:
        import io

        answer = client.post(address, data={"file": (io.BytesIO(data), "表.xlsx"), **more})
        return str(answer.get_data(as_text=True))

    def token(self, page: str) -> str:
        found = re.search(r'name="token" type="hidden" value="([^"]+)"', page)
        assert found, page[-3000:]
        return found[1]

    def test_a_district_is_founded_in_the_browser(self, client: Client, app: Flask) -> None:
        self.opened(client, app)
        page = self.bring(client, office_workbook())
        assert "即将建立青禾区" in page
        assert "“社工”按“社区工作者”登记" in page
        sent = {"token": self.token(page), "login": "admin", "password": "短"}
        assert client.post("/start/found", data=sent).status_code == 422
        sent["password"] = self.PASSWORD
        assert client.post("/start/found", data=sent).headers["Location"] == "/desk"
        assert client.get("/start").headers["Location"] == "/"
        more = self.bring(
            client, workbook({"议事会": council("香梅社区", 21, 300)}), "/people/add", term=TERM
        )
        assert "21" in more
        assert (
            client.post("/people/add/confirm", data={"token": self.token(more), "term": TERM}).status_code
            == 303
        )
        assert "第21席" in client.get("/c/FTF-XM/council").get_data(as_text=True)

    def test_a_bad_workbook_is_named_and_kept(self, client: Client, app: Flask) -> None:
        self.opened(client, app)
        rows = staff()
        rows[2][4] = "科长"
        rows[5][5] = "桃源社区"
        page = self.bring(client, workbook({"辖区": PLACES, "工作人员": rows}))
        assert "“工作人员”第 3 行" in page
        assert "“工作人员”第 6 行" in page
        assert 'name="term"' not in page
        rows = [row[:6] for row in staff()]
        page = self.bring(client, workbook({"辖区": PLACES, "工作人员": rows, "议事会成员": council()}))
        assert "未填写任期" in page
        again = client.post("/start/check", data={"token": self.token(page), "term": "2026.1.1-2028.12.31"})
        assert "即将建立" in again.get_data(as_text=True)

    def test_without_an_administrator_no_password_is_asked_for(self, client: Client, app: Flask) -> None:
        self.opened(client, app)
        page = self.bring(client, workbook({"辖区": PLACES}))
        assert "未填写本区现任管理员" in page
        assert "/start/found" not in page

    def test_a_term_beside_the_file_that_leaves_no_administrator_is_asked_for_again(
        self, client: Client, app: Flask
    ) -> None:
        self.opened(client, app)
        file = workbook({"辖区": PLACES, "工作人员": [row[:6] for row in staff()]})
        sent = {"token": self.token(self.bring(client, file)), "term": "2016.1.1-2018.12.31"}
        page = client.post("/start/check", data=sent).get_data(as_text=True)
        assert ("未填写本区现任管理员" in page, "默认任期（用于未填任期的人员）" in page) == (True, True)

    def test_typed_in(self, client: Client, app: Flask) -> None:
        self.opened(client, app)
        fields = {
            "district": "青禾区",
            "subdistrict": "河湾街道",
            "community": "柳荫社区",
            "grids": "第1网格\n第2网格",
        }
        fields |= {"name": "张莲", "phone": "13800000001"}
        page = client.post("/start/typed", data={f"typed-{name}": value for name, value in fields.items()})
        token = self.token(page.get_data(as_text=True))
        sent = {"token": token, "login": "admin", "password": self.PASSWORD}
        assert client.post("/start/found", data=sent).headers["Location"] == "/desk"

    def test_a_column_is_told_by_hand(self, client: Client, app: Flask) -> None:
        """The heading 干什么 is guessed from its cells, and can be mapped by hand."""
        self.opened(client, app)
        rows = staff()
        rows[0][rows[0].index("职务")] = "干什么"
        page = self.bring(client, workbook({"辖区": PLACES, "人员": rows, "议事会": council()}))
        assert "将“干什么”识别为“职务”" in page
        assert '<input type="hidden" name="heading" value="干什么">' in page
        fields = {"token": self.token(page), "heading": "干什么", "column": "role"}
        page = client.post("/start/check", data=fields).get_data(as_text=True)
        assert "即将建立青禾区" in page
        assert "“社工”按“社区工作者”登记" in page
        fields |= {"login": "admin", "password": self.PASSWORD}
        assert client.post("/start/found", data=fields).headers["Location"] == "/desk"

    def test_rows_are_pasted(self, client: Client, app: Flask) -> None:
        self.opened(client, app)
        assert "请选择表格文件" in client.post("/start/check", data={"pasted": ""}).get_data(as_text=True)
        rows = "\n".join("\t".join(map(str, row)) for row in staff([("管理员", "青禾区")]))
        page = client.post("/start/check", data={"pasted": rows}).get_data(as_text=True)
        assert "即将建立青禾区" in page
        sent = {"token": self.token(page), "login": "admin", "password": self.PASSWORD}
        assert client.post("/start/found", data=sent).headers["Location"] == "/desk"

    def test_without_the_code_nothing_opens(self, client: Client, app: Flask) -> None:
        assert client.post("/start/check").status_code == 403
        assert client.post("/start", data={"code": "0000-0000"}).status_code == 422
        (app.extensions["settings"].home / "last_tick").touch()
        assert "no district" in client.get("/readyz").get_data(as_text=True)


def test_administrator_tasks_list_remaining_setup_steps(client: Client, app: Flask) -> None:
    pages = TestPages()
    pages.opened(client, app)
    token = pages.token(pages.bring(client, office_workbook()))
    client.post("/start/found", data={"token": token, "login": "admin", "password": pages.PASSWORD})
    tasks_page = client.get("/desk").get_data(as_text=True)
    assert [tasks_page.index(text) for text in ("19位任职人员尚无账号", "导入莲花社区的居民名册")] == sorted(
        [tasks_page.index(text) for text in ("19位任职人员尚无账号", "导入莲花社区的居民名册")]
    )
    with app.app_context():
        before = place_queries.calendar().version
    brought = client.post("/people/holidays", data={"year": "2026", "text": NOTICE})
    assert brought.headers["Location"] == "/desk"
    with app.app_context():
        assert place_queries.calendar().version != before


def test_setup_code_works_on_all_machines_with_shared_folder(app: Flask, settings, tmp_path) -> None:
    def switch_to_machine(machine: str) -> None:
        (tmp_path / machine).mkdir()
        app.extensions["settings"] = replace(settings, home=tmp_path / machine, shared=str(settings.home))

    with app.test_request_context():
        switch_to_machine("one")
        code = setup_code.new_code()
        switch_to_machine("other")
        setup_code.verify_code(code, "127.0.0.1")
        switch_to_machine("third")
        assert setup_code.is_open()


@pytest.mark.each_database
@pytest.mark.parametrize("dismissed", [True, False])
def test_reimporting_setup_workbook_does_not_restore_dismissed_administrator(
    inside, clock, dismissed
) -> None:
    def build_plan(term: str) -> Plan:
        head = ("姓名", "手机", "职务", "所在单位", "任期")
        rows = [
            ("周明", "13500000001", "管理员", "青禾区", term),
            ("吴芳", "13500000002", "管理员", "青禾区", "长期"),
        ]
        book = workbook({"辖区": PLACES, "工作人员": [head, *rows]}, {"辖区": "A1:D1"})
        return queries.build_plan(read_workbook(book), now())[0]

    first = build_plan("2026.4.1-2026.12.31")
    with begin_write() as at:
        created = actions.set_up_district(first, at)
    if not dismissed:
        clock.forward(timedelta(days=400))
        assert len(build_plan("2027.1.1-2027.12.31").offices) == 1
        return
    with begin_write() as at:
        by, term = (
            people_queries.actor(created.administrator, at),
            people_queries.holdings(created.administrator, at)[0],
        )
        people_actions.end_role(by, created.district, people_queries.holding(term.id), date(2026, 3, 20), at)
    for days in (0, 60):
        clock.forward(timedelta(days=days))
        again = build_plan("2026.4.1-2026.12.31")
        assert (again.offices, [remark.why for remark in again.left_out if remark.facts.get("name")]) == (
            [],
            [ENDED],
        )
