"""Reporting problems over HTTP: with photos, with or without an account, in person and on the map."""

from __future__ import annotations

import re
from io import BytesIO

import pytest
from neighbourhood.test_pages import latest_request, signed_in, text
from sqlalchemy.exc import IntegrityError

from builders.pictures import picture
from builders.problem_reports import Neighbourhood
from micro_projects.community.places import map_queries
from micro_projects.extensions import db
from micro_projects.neighbourhood.duty_lists.models import ServiceRating
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

pytestmark = pytest.mark.founded
FORM = "/c/FT-LH/matters/new"


def test_anonymous_photo_report_is_answered_and_confirmed_by_neighbour(here: Neighbourhood, client) -> None:
    form = text(client.get(FORM))
    assert form.index("拍照上传") < form.index("问题简述") < form.index("问题类型")
    assert "geolocation=(self)" in client.get(FORM).headers["Permissions-Policy"]
    data = {"text": "路灯不亮", "grid": "FT-LH-G1", "photo": (BytesIO(picture()), "lamp.jpg")}
    sent = client.post(FORM, data=data)
    assert sent.status_code == 303
    page = text(client.get(sent.headers["Location"]))
    assert re.search(r"查询码：[0-9A-Z-]{14}", page)
    assert "路灯不亮（第1网格）" in page
    assert "处置</strong>" in page
    code = latest_request().code
    signed_in(client, "officer").post(f"/matters/{code}/answer", data={"text": "换了灯泡"})
    neighbour = signed_in(here.app.test_client(), "resident06")
    assert "我也遇到了" in text(neighbour.get(f"/matters/{code}"))
    assert neighbour.post(f"/matters/{code}/also").status_code == 303
    assert neighbour.post(f"/matters/{code}/also").status_code in (303, 409)
    assert "问题是否已解决" in text(neighbour.get(f"/matters/{code}"))
    assert neighbour.post(f"/matters/{code}/reply", data={"solved": "yes"}).status_code == 303
    assert "反映人确认已解决" in text(neighbour.get("/c/FT-LH/matters?show=solved"))


def test_map_click_keeps_form_input_and_assigns_grid(here: Neighbourhood, client) -> None:
    signed_in(client, "resident05")
    map_ = map_queries.in_force(here.founded.community)
    assert map_ is not None
    area = next(candidate for candidate in map_.drawing.areas if candidate.code == "FT-LH-G2")
    per_pixel = map_.drawing.to.width / 288
    press = {"x": round(area.x / per_pixel), "y": round(area.y / per_pixel), "width": 288}
    photo = (BytesIO(picture()), "lamp.jpg")
    page = text(client.post("/c/FT-LH/matters/where", data={"text": "灯坏了", "photo": photo, **press}))
    assert "您标注的位置" in page
    assert "灯坏了</textarea>" in page
    assert "文件已上传。如需更换" in page
    lon, lat = (re.search(rf'name="{name}" type="hidden" value="(-?\d+)"', page) for name in ("lon", "lat"))
    assert lon
    assert lat
    sent = client.post(FORM, data={"text": "灯坏了", "lon": lon[1], "lat": lat[1]})
    assert sent.status_code == 303
    assert latest_request().path.endswith("/FT-LH-G2/")


def test_invalid_problem_report_shows_specific_error(here: Neighbourhood, client) -> None:
    for wrong, says in (
        ({"text": ""}, "请简要描述问题"),
        ({"text": "打我电话 13800138000"}, "电话号码"),
        ({"text": "灯坏了", "lon": "1", "lat": "1"}, "不在本社区"),
        ({"text": "灯坏了", "grid": "FT-XM"}, "问题所在位置"),
    ):
        answer = client.post(FORM, data=wrong)
        assert answer.status_code == 422
        assert says in text(answer)
    assert client.get("/c/FT/matters/new").status_code == 404


def test_duty_and_service_lists_can_be_viewed_searched_and_rated(here: Neighbourhood, client) -> None:
    assert "街道城建办" in text(client.get("/c/FT-LH/duties"))
    assert "长者食堂" in text(client.get("/search?q=饭堂"))
    assert "路灯不亮" in text(client.get("/search?q=没有灯"))
    line = re.search(r"/lists/FT-LH-S\d", text(client.get("/c/FT-LH/services")))
    assert line
    assert client.post(f"{line[0]}/rate", data={"word": "good"}).status_code == 302  # sign in first
    for login, word in (("resident05", "poor"), ("resident06", "good"), ("resident05", "good")):
        assert signed_in(client, login).post(f"{line[0]}/rate", data={"word": word}).status_code == 303
    assert "2 人" in text(client.get(line[0]))
    assert signed_in(client, "neighbour01").post(f"{line[0]}/rate", data={"word": "good"}).status_code == 403


ROWS = "事项\t居民怎么说\t责任单位\t哪一级办\t几个工作日\t依据\n"


def test_duty_list_import_validates_rows_and_publishes_new_version(here: Neighbourhood, client) -> None:
    signed_in(client, "officer")
    upload_url = "/c/FT/duties/bring"
    wrong = client.post(upload_url, data={"pasted": ROWS + "路灯不亮\t灯\t城建办\t市里\t90\t条例\n"})
    assert wrong.status_code == 422
    assert "只能填写：网格、社区、街道、区" in text(wrong)
    assert "1至60" in text(wrong)
    twice = client.post(upload_url, data={"pasted": ROWS + "路灯不亮\t灯\t城建办\t街道\t2\t条例\n" * 2})
    assert read_refusal(text(twice)) == "list_twice"
    good = client.post(upload_url, data={"pasted": ROWS + "路灯不亮\t灯\t城建办\t街道\t2\t条例\n"})
    assert good.status_code == 303
    page = text(client.get("/c/FT-LH/duties"))
    assert "第 2 版" in page
    assert "FT-D1" in page  # the line kept its code
    assert "噪音扰民" not in page
    assert "FT-D4" not in text(client.get("/search?q=噪音扰民"))
    again = client.post(upload_url, data={"pasted": client.get("/c/FT/duties.csv").get_data(as_text=True)})
    assert again.status_code == 409
    assert signed_in(client, "worker1").get(upload_url).status_code == 403


def test_database_rejects_service_rating_from_person_not_on_roll(here: Neighbourhood) -> None:
    fields = {"code": "FT-LH-S1", "place_id": here.founded.community, "word": "good", "at": here.now}
    other = ServiceRating(person_id=here.as_("neighbour01").id, **fields)
    with pytest.raises(IntegrityError, match="service_rating_on_roll refused"), begin_write():
        db.session.add(other)
