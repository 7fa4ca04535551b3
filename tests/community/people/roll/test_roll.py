"""The roll: atomic import with row errors, removal with a reason, and checking one's own entry."""

from __future__ import annotations

import re
from io import BytesIO

import pytest

from micro_projects import tables
from micro_projects.community.people.roll import rules as roll_rules
from micro_projects.tables import rows
from support.founded import PASSWORD
from support.lookups import list_roll_entries

pytestmark = [pytest.mark.founded, pytest.mark.fast]

HEAD = "姓名,证件号码,电话,户号,网格\n"
GOOD = (
    HEAD
    + "赵甲,NEW0000001,13800000000,5001,FT-LH-G1\n钱乙,NEW0000002,,5001,第2网格\n孙丙,NEW0000003,,5002,\n"
)
ROLL = "/c/FT-LH/roll"


def sign_in(client, login):
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""}).status_code == 303


def send(client, content, encoding="utf-8", place="FT-LH"):
    data = content if isinstance(content, bytes) else content.encode(encoding)
    return client.post(f"/c/{place}/roll/import", data={"file": (BytesIO(data), "roll.csv")})


def confirm(client, answer, place="FT-LH", **pressed):
    """Press the button of a preview: `leave=1` for the one that takes people off."""
    page = answer.get_data(as_text=True)
    fields = dict(re.findall(r'name="(token|shown)" type="hidden" value="([^"]*)"', page))
    return client.post(f"/c/{place}/roll/confirm", data=fields | pressed)


def size(app, place="FT-LH"):
    from micro_projects.community.people import queries
    from micro_projects.community.places import queries as place_queries

    with app.app_context():
        return queries.roll_size(place_queries.place(place).id)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "gb18030"])
@pytest.mark.each_database
def test_a_good_file_is_previewed_then_put_on_the_roll(client, app, founded, encoding):
    sign_in(client, "worker1")
    answer = send(client, GOOD, encoding)
    assert answer.status_code == 200
    assert "暂不导入" not in answer.get_data(as_text=True)
    assert size(app) == 300
    confirmed = confirm(client, answer)
    assert confirmed.status_code == 303
    assert size(app) == 303
    assert "已导入 3 位居民" in client.get(confirmed.headers["Location"]).get_data(as_text=True)
    again = confirm(client, answer)
    assert again.status_code == 409
    assert size(app) == 303


def test_manual_column_mapping_rereads_file(client, app, founded):
    sign_in(client, "worker1")
    answer = send(client, GOOD.replace("户号", "门牌编码").replace("电话", "怎么找到"))
    page = answer.get_data(as_text=True)
    assert answer.status_code == 422
    assert "指定各列内容" in page
    fields = {
        "token": re.search('name="token" value="([^"]+)"', page)[1],
        "heading": ["门牌编码", "怎么找到"],
    }
    half = client.post(f"{ROLL}/import", data=fields | {"column": ["household", ""]})
    assert half.status_code == 200
    complete = client.post(f"{ROLL}/import", data=fields | {"column": ["household", "phone"]})
    assert "13800000000" in complete.get_data(as_text=True)
    assert "列名无法识别，未读取" not in complete.get_data(as_text=True)
    done = confirm(client, complete, heading=fields["heading"], column=["household", "phone"])
    assert done.status_code == 303
    assert size(app) == 303


def test_invalid_rows_are_all_reported_and_set_aside(client, app, founded):
    sign_in(client, "worker1")
    lines = [
        "赵甲,NEW0000001,13800000000,5001,FT-LH-G1",
        ",NEW0000002,,5001,",
        "钱乙,短,,5001,",
        "孙丙,NEW0000001,,5002,",
        "李丁,NEW0000004,不是电话,5002,",
        "周戊,NEW0000005,,,",
        "吴己,NEW0000006,,5003,第9网格",
        "郑庚,110101199003071230,,5003,",
        "王辛,11010120200307123X,,5003,",
        "冯壬,DEMO00000005,,5004,",
        "陈癸,DEMO90000001,,5004,",
        '"=HYPERLINK(""x"")",NEW0000007,,5004,',
    ]
    answer = send(client, HEAD + "\n".join(lines) + "\n")
    page = answer.get_data(as_text=True)
    for message in (
        "第 3 行：“姓名”未填写",
        "第 4 行：“证件号码”的位数",
        "第 5 行：证件号码与第2行重复",
        "第 6 行：“电话”中的“不是电话”",
        "第 7 行：“户号”未填写",
        "第 8 行：网格“第9网格”不存在",
        "第 9、10 行：“证件号码”校验未通过",
        "第 13 行：“姓名”为“=HYPERLINK(",
    ):
        assert message in page, message
    assert "第 2 行：" not in page
    assert size(app) == 300
    assert confirm(client, answer).status_code == 303
    assert size(app) == 301


def test_somebody_under_age_is_not_put_on_the_roll():
    from datetime import date

    row = rows.Row(2, {"name": "小明", "national_id": "11010120100307003X", "household": "1"})
    number = next(
        f"1101012010030700{n}{check}"
        for n in range(10)
        for check in "0123456789X"
        if not roll_rules._validate_id_number(f"1101012010030700{n}{check}", date(2060, 1, 1))
    )
    row = rows.Row(2, {**row.cells, "national_id": number})
    assert not roll_rules.read([row], {}, date(2028, 3, 7))[1]
    assert [f.why for f in roll_rules.read([row], {}, date(2028, 3, 6))[1]] == [roll_rules.UNDER_AGE]


@pytest.mark.parametrize(
    ("data", "status", "said"),
    [
        (b"PK\x03\x04 this is a workbook", 422, "无法打开"),
        ("姓名,电话\n赵甲,1\n".encode(), 422, "缺少以下列名"),
        (HEAD.encode(), 422, "没有数据行"),
        (b"a" * (tables.LARGEST + 1), 413, "MB 的上限，未能读取"),
    ],
)
def test_a_file_that_cannot_be_read_is_refused_with_what_to_do(client, app, founded, data, status, said):
    sign_in(client, "worker1")
    answer = send(client, data)
    assert answer.status_code == status
    assert said in answer.get_data(as_text=True)


def test_upload_for_one_community_cannot_be_confirmed_for_another(client, app, founded):
    sign_in(client, "admin")
    answer = confirm(client, send(client, HEAD + "赵甲,NEW0000001,,5001,\n"), "FT-XM")
    assert answer.status_code == 409
    assert size(app, "FT-XM") == 10


def test_concurrent_enrolment_elsewhere_requires_new_confirmation(client, app, founded):
    sign_in(client, "admin")
    shown = send(client, GOOD)
    other = send(client, HEAD + "钱乙,NEW0000002,,1,\n", place="FT-XM")
    assert confirm(client, other, "FT-XM").status_code == 303
    again = confirm(client, shown)
    assert again.status_code == 409
    assert "从其他社区迁入" in again.get_data(as_text=True)
    assert size(app) == 300
    assert confirm(client, again).status_code == 303
    assert (size(app), size(app, "FT-XM")) == (303, 10)


@pytest.mark.parametrize("login", ["resident01", "officer", "worker9"])
def test_roll_access_requires_roll_manager(client, founded, login):
    sign_in(client, login)
    for path in (ROLL, f"{ROLL}/import", f"{ROLL}/sample.csv"):
        if login == "worker9" and path.endswith(".csv"):
            continue  # an empty form is no secret among workers
        assert client.get(path).status_code == 403
    assert send(client, GOOD).status_code == 403


def test_worker_resets_password_and_removes_resident_with_reason(client, app, founded):
    sign_in(client, "worker1")
    page = client.get(ROLL).get_data(as_text=True)
    assert 'rel="next"' in page
    entry = page.split(f'href="{ROLL}/')[3].split('"')[0]
    at = f"{ROLL}/{entry}"
    client.get(at)
    if "忘记密码" in client.get(at).get_data(as_text=True):
        assert client.post(f"{at}/password", data={"password": "短"}).status_code == 422
        assert client.post(f"{at}/password", data={"password": "一句又长又好记的话可以吗"}).status_code == 303
    assert client.post(f"{at}/remove", data={"reason": ""}).status_code == 422
    assert client.post(f"{at}/remove", data={"reason": "搬到外区"}).status_code == 303
    assert size(app) == 299
    assert client.post(f"{at}/remove", data={"reason": "搬到外区"}).status_code == 404


def test_a_resident_without_an_account_gets_one_at_the_counter(client, app, founded):
    sign_in(client, "worker1")
    confirm(client, send(client, GOOD))
    from micro_projects.community.places import queries as place_queries

    with app.app_context():
        code = list_roll_entries(place_queries.place("FT-LH").id)[-1].code
    at = f"{ROLL}/{code}"
    assert (
        client.post(
            f"{at}/account", data={"login": "resident01", "password": "一句又长又好记的话可以吗"}
        ).status_code
        == 422
    )
    assert client.post(f"{at}/account", data={"login": "sunbing", "password": "短"}).status_code == 422
    good = {"login": "sunbing", "password": "一句又长又好记的话可以吗"}
    assert client.post(f"{at}/account", data=good).status_code == 303
    assert client.post(f"{at}/account", data={**good, "login": "sunbing2"}).status_code == 409
    client.post("/sign-out")
    assert client.post("/sign-in", data={**good, "next": ""}).status_code == 303
    assert "您已列入莲花社区名册" in client.get("/roll").get_data(as_text=True)


def test_worker_cannot_reset_officials_password(client, app, founded, clock):
    from micro_projects.community.people import actions, queries
    from micro_projects.kernel.refusal import Refused
    from micro_projects.web.transactions import begin_write

    with app.test_request_context():
        worker, admin = founded.actor("worker1", clock.now()), founded.actor("admin", clock.now())
        for login in ("officer", "council01", "neighbour01"):
            with pytest.raises(Refused) as refused, begin_write() as now:
                actions.reset_password(worker, founded.place(), queries.account(login), "x", now)
            assert refused.value.refusal.code == "not_their_account"
        with begin_write() as now:
            actions.reset_password(admin, founded.place(), queries.account("officer"), "x", now)


def test_somebody_on_no_roll_is_told_what_to_do(client, founded):
    sign_in(client, "officer")
    page = client.get("/roll").get_data(as_text=True)
    assert "未查询到您" in page
    assert "/help" in page
