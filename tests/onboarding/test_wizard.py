"""A council sets itself up in the browser and admits residents without ID numbers."""

from datetime import timedelta

import pytest

from builders.sole_community import (
    COMMUNITY,
    PASSWORD,
    PEOPLE,
    PLACE,
    activate,
    issue_codes,
    join,
    open_browser,
    run_wizard,
)
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.onboarding import setup_code
from micro_projects.ops import new_server
from micro_projects.web import sole_community
from micro_projects.web.i18n.messages import build_message, format_message

ANSWERS = COMMUNITY | PEOPLE | {"step": "3", "login": "admin", "password": PASSWORD}
RESIDENT = {"name": "郑居民", "household": "5栋101", "adult": "y"}


def count_residents(app):
    with app.app_context():
        return people_queries.roll_size(place_queries.place(PLACE).id)


@pytest.mark.each_database
@pytest.mark.fast
def test_wizard_creates_one_community_and_no_district(app, client):
    admin = run_wizard(app, features="mediation")
    with app.app_context():
        (place,) = place_queries.below([""])
        assert (place.level, place.parent_id) == ("community", None)
        assert place.uses("mediation")
        assert not place.uses("bank")
        assert not place.uses("online_steps")
    assert count_residents(app) == 2
    plan = admin.get(f"/c/{PLACE}/cycles/new").form(names=frozenset({"pool"})).values
    assert (plan["pool"], plan["seconders"]) == (["200000.00"], ["2"])
    assert "身份证" not in client.get(f"/c/{PLACE}").text
    assert "钱复" in client.get(f"/c/{PLACE}/responsibilities").text
    assert client.post("/start/community", data=ANSWERS).status_code == 409


def test_wizard_leaves_a_plan_that_can_be_edited_until_the_council_is_convened(app):
    moderator, form = run_wizard(app), f"/c/{PLACE}/cycles/new"
    assert "修改年度计划" in moderator.get(f"/c/{PLACE}/2026").text
    assert moderator.submit(moderator.submit(form, seconders="3", preview="1"), confirm="1").path.endswith(
        "/2026"
    )
    moderator.submit(moderator.submit(form, pool="10000", preview="1"), confirm="1")
    plan = moderator.get(form).form(names=frozenset({"pool"})).values
    assert plan["cap_works"] == ["9000.00"]
    assert plan["seconders"] + plan["proposing_from"] + plan["proposing_to"] == [
        "3",
        "2026-03-13",
        "2026-03-20",
    ]
    session = moderator.submit(f"/c/{PLACE}/sessions/new", starts_at="2026-03-06T19:00", venue="活动室")
    assert "启动2026年度" in session.text
    assert "已列入会议议程" in moderator.client.get(form).text
    assert "已列入会议议程" in moderator.client.post(form, data=plan | {"confirm": "1"}).text


@pytest.mark.parametrize(("preset", "cut_off"), [("simplified", "2026-03-20"), ("standard", "2026-04-11")])
def test_first_window_is_short_only_under_the_simplified_procedure(app, preset, cut_off):
    page = run_wizard(app, preset=preset).get(f"/c/{PLACE}/cycles/new")
    assert page.form(names=frozenset({"pool"})).values["proposing_to"] == [cut_off]


@pytest.mark.fast
def test_wizard_errors_keep_answers_and_create_nothing(client, inside):
    assert client.post("/start/community", data=ANSWERS).status_code == 403
    client.post("/start", data={"code": setup_code.new_code()})
    for change, message in (
        ({"district": "赵批"}, "赵批已担任“审批人”"),
        ({"finance": "陈一"}, "陈一已担任“管理员”"),
        ({"members": "陈一\n林二 黄三\n周四"}, "第2行无法识别"),
        ({"members": "陈一 1380000000\n林二\n周四"}, "第1行无法识别"),
        ({"members": "陈一\n林二\n陈 一"}, "第3行姓名重复"),
        ({"members": "陈一\n林二　１３８００００００５１\n林二"}, "第3行姓名重复"),
        ({"members": "陈一"}, "3至60位"),
        ({"budget": "很多"}, "最多保留两位小数"),
        ({"password": "short"}, "密码太短"),
    ):
        refused = client.post("/start/community", data=ANSWERS | change)
        assert refused.status_code == 422
        assert all(text in refused.text for text in (message, "柳荫社区", "王工"))
        assert PASSWORD not in refused.text
    assert "黄 三" in client.post("/start/community", data=ANSWERS | {"back": "1"}).text
    assert place_queries.district() is None


@pytest.mark.parametrize(("preset", "approver"), [("standalone", "审批人"), ("standard", "街道专员")])
def test_only_standalone_preset_renames_official_roles(app, clock, capsys, preset, approver):
    admin = run_wizard(app, preset=preset)
    assert f">{approver}<" in admin.get(f"/people/{PLACE}").text
    admin.client.cookies.set("lang", "en")
    assert (">Approver<" in admin.get(f"/people/{PLACE}").text) == (preset == "standalone")
    with app.app_context():
        sole_community.forget()  # as in `restore`, which begins with an empty database
        new_server.ask_ended_roles("none", clock.now())
        assert f"{approver} (officer)" in capsys.readouterr().out
        assert build_message("街道专员").chinese() == approver
        assert format_message("这条街道太暗", {}, "zh") == "这条街道太暗"


def test_an_invitation_admits_one_new_resident(app, client, clock):
    admin = run_wizard(app)
    used, doubtful, spare = issue_codes(admin, 3)
    resident = join(app, used.lower(), "郑居民", "5栋101")
    assert client.post("/join", data=RESIDENT | {"code": used, "name": "冯居民"}).status_code == 422
    member = {"code": doubtful, "name": "陈一", "household": "9栋9", "phone": "13800000002"}
    assert open_browser(app).submit("/join", **member).path == "/join/status"
    assert spare in open_browser(app).submit("/activate", code=spare).text
    assert resident.client.get(f"/c/{PLACE}/invitations").status_code == 403
    with pytest.raises(AssertionError, match="422"):
        resident.submit("/account/phone", phone="13900000001", password="wrong")
    assert resident.submit("/account/phone", phone="13900000001", password=PASSWORD).path == "/account"

    admin.submit(f"/c/{PLACE}/invitations", "/revoke")
    assert client.post("/join", data=RESIDENT | {"code": spare, "name": "冯居民"}).status_code == 422
    (old,) = issue_codes(admin, 1)
    clock.forward(timedelta(days=31))
    assert client.post("/join", data=RESIDENT | {"code": old, "name": "冯居民"}).status_code == 422
    assert count_residents(app) == 3


def test_people_are_added_later_without_id_numbers(app):
    admin = run_wizard(app)
    admin.submit(f"/c/{PLACE}/roll/new", name="褚奶奶", household="1栋101")
    role = {"login": "wei", "name": "卫会计", "role": "finance", "from_on": "2026-03-02"}
    admin.submit(f"/people/{PLACE}", **{f"giving-{name}": value for name, value in role.items()})
    (code,) = issue_codes(admin, 1)
    activate(app, "卫会计").submit("/join", **RESIDENT | {"name": "卫会计", "code": code})
    with app.app_context():
        assert people_queries.entry_of(people_queries.account("wei").person_id)
    assert count_residents(app) == 4


def test_settings_change_menus_admission_and_grids(app, client):
    admin, link = run_wizard(app), f"/c/{PLACE}/mediation"
    before = admin.get(f"/c/{PLACE}").text
    admin.submit(f"/c/{PLACE}/settings", features="mediation", needs_id_number="y", grids="第1网格\n第1网格")
    assert "身份证号码" in client.get("/register").text
    with app.app_context():
        assert [grid.code for grid in place_queries.grids(place_queries.place(PLACE).id)] == [f"{PLACE}-G1"]
    assert link in admin.get(f"/c/{PLACE}").text
    assert link not in before
