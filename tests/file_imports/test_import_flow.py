"""A file is imported without editing it: by answering the page's questions, or with the flags that a command names."""

import re
from html import unescape
from io import BytesIO
from pathlib import Path

import pytest
from click.testing import CliRunner
from sqlalchemy import select

from micro_projects.cli.main import cli
from micro_projects.community.people.commands import import_roll
from micro_projects.demo.visitor import Page
from micro_projects.extensions import db
from micro_projects.onboarding import setup_code
from micro_projects.onboarding.commands import found_command
from micro_projects.web.models import ImportMapping
from support.founded import PASSWORD
from support.setup_workbooks import workbook

pytestmark = pytest.mark.fast

FOLDER = Path(__file__).with_name("workbooks")
ROWS = [
    ["姓名", "证件号码", "哪一家", "网格", "电话"],
    ["赵甲", "NEW0000001", "甲", "东片", "13800000001/13800000002"],
    ["钱乙", "NEW0000002", "", "东片", ""],
    ["孙丙", "NEW0000003", "乙", "东片", ""],
    ["李丁", "短", "丙", "", ""],
]


def submit(client, page, button, answers=None):
    """Submit the form with that button as a browser would; `answers` are keyed by a part of the label."""
    form = next(one for one in re.findall(r"<form.*?</form>", page.text, re.S) if button in one)
    labels = re.findall(r'<label[^>]* for="([^"]+)">([^<]*)', form)
    typed = {
        next(id_ for id_, label in labels if part in label): value for part, value in (answers or {}).items()
    }
    data = {}
    for tag in re.findall(r"<input[^>]*>|<select.*?</select>", form, re.S):
        own = dict(re.findall(r'(\w+)="([^"]*)"', tag.partition(">")[0]))
        value = re.search('value="([^"]*)" selected', tag) or re.search('value="([^"]*)"', tag)
        data.setdefault(own["name"], []).append(typed.get(own.get("id"), unescape(value[1]) if value else ""))
    return client.post(re.search('action="([^"]+)"', form)[1], data=data)


@pytest.mark.founded
def test_roll_import_questions_are_answered_in_browser_and_remembered(client, app):
    def upload(sheets):
        return client.post("/c/FT-LH/roll/import", data={"file": (BytesIO(workbook(sheets)), "roll.xlsx")})

    client.post("/sign-in", data={"login": "worker1", "password": PASSWORD})
    page = submit(client, upload({"去年": ROWS[:2], "今年": ROWS}), "重新读取", {"需读取的工作表": "今年"})
    page = submit(client, page, "重新读取", {"哪一家": "household"})
    page = submit(client, page, "重新读取", {"13800000002": "13800000001", "需忽略的行": "五"})
    assert page.refusal == "bad_row_numbers"
    page = submit(client, page, "重新读取", {"需忽略的行": "5"})
    page = submit(client, page, "重新读取", {"“户号”为空时": "同上"})
    assert "“今年”第 2、3、4 行：网格“东片”不存在" in page.text
    page = submit(client, page, "重新读取", {"东片": "第2网格"})
    assert "钱乙 · 甲" in page.text
    assert submit(client, page, "/roll/confirm").headers["Location"].endswith("imported=3")

    page = upload({"新的": [ROWS[0], ["周戊", "NEW0000005", "丁", "东片", ""]]})
    assert (page.status_code, "已沿用当时的设置" in page.text) == (200, True)
    assert submit(client, page, "重新读取", {"东片": ""}).status_code == 422
    assert submit(client, page, "/roll/confirm").headers["Location"].endswith("imported=1")
    with app.app_context():
        assert "138" not in db.session.scalars(select(ImportMapping.choices)).one()


@pytest.mark.founded
def test_full_roll_import_with_hidden_rows_requires_explicit_flag(inside):
    result = CliRunner().invoke(
        import_roll, [str(FOLDER / "roll-filtered.xlsx"), "--community", "FT-LH", "--whole"]
    )
    assert (result.exit_code, "--hidden-rows skip" in result.output) == (2, True)


def test_read_command_suggests_flag_for_each_ambiguity(tmp_path):
    file = tmp_path / "roll.xlsx"
    file.write_bytes(workbook({"去年": ROWS[:2], "今年": ROWS}))
    arguments = ["read", "roll", str(file)]
    for flag, value in (
        ("--column", "哪一家=户号"),
        ("--sheet", "今年"),
        ("--value", "电话:13800000001/13800000002="),
        ("--skip-row", "3,5"),
    ):
        result = CliRunner().invoke(cli, arguments)
        assert (result.exit_code, flag in result.stderr) == (1, True)
        arguments += [flag, value]
    result = CliRunner().invoke(cli, arguments)
    assert (result.exit_code, len(result.stdout.splitlines())) == (0, 2)


@pytest.mark.integration
def test_a_flat_workbook_and_its_roll_are_imported_unedited(inside):
    arguments = [str(FOLDER / "setup-flat.xlsx"), "--yes"]
    asked = CliRunner().invoke(found_command, arguments)
    assert (asked.exit_code, "--admin" in asked.output) == (2, True)
    assert "云岭区已建立" in CliRunner().invoke(found_command, [*arguments, "--admin", "方国霞"]).output
    assert "已有任职和席位：27" in CliRunner().invoke(found_command, arguments).output
    roll = CliRunner().invoke(
        import_roll, [str(FOLDER / "roll-other-grid-names.xlsx"), "--community", "桃源社区"]
    )
    assert "“第2网格”识别为“桃源社区2网格”" in roll.output
    assert "500 residents" in roll.output


@pytest.mark.founded
def test_full_roll_import_with_unread_sheet_requires_explicit_sheet(inside, tmp_path):
    first = [["姓名", "证件号码", "户号"], ["赵甲", "NEW0000001", "1栋101"]]
    second = [["姓名", "证件号码"], ["钱乙", "11010519491231002X"]]
    file = tmp_path / "roll.xlsx"
    file.write_bytes(workbook({"一栋": first, "二栋": second, "说明": [["每年更新"]]}))
    command = [str(file), "--community", "FT-LH", "--whole"]
    result = CliRunner().invoke(import_roll, command)
    assert (result.exit_code, "unread sheets (二栋)" in result.output) == (2, True)
    assert "1 new" in CliRunner().invoke(import_roll, [*command, "--sheet", "一栋"]).output


@pytest.mark.founded
def test_ledger_questions_are_answered_in_browser_and_totals_compared(client):
    rows = [
        ["项目名称", "年度", "预算（万元）", "已支付（万元）", "状态"],
        ["一、莲花"],
        ["雨棚", 2024, 5, 1, "已完成"],
        ["雨棚", 2024, 5, 4, "已完成"],
        ["门球器材", 2024, 3000, 0.3, "已完成"],
        ["坡道", 2024, 2, "#REF!", "已完成"],
        ["合计", "", 7.3, 7.5],
    ]
    client.post("/sign-in", data={"login": "officer", "password": PASSWORD})
    asked = client.post(
        "/imported-projects", data={"file": (BytesIO(workbook({"台账": rows})), "ledger.xlsx")}
    )
    answers = {"第3、4行": "一个项目的几笔付款", "C5": "3000元", "D6": "2"}
    preview = submit(client, asked, "按此设置重新读取", answers)
    for text in ("¥73,000.00", "与合计一致", "与合计相差¥2,000.00", "¥75,000.00", "莲花社区 2024"):
        assert text in preview.text
    assert "added=3" in submit(client, preview, "导入并公开").location


@pytest.mark.integration
def test_administrator_listed_under_a_subdistrict_is_offered(inside, tmp_path):
    rows = [
        ["街道", "社区", "职务", "姓名", "电话"],
        ["青石街道", "", "管理员", "方国霞", "13800000001"],
        ["青石街道", "桃源社区", "社工", "李禾", "13800000002"],
    ]
    (tmp_path / "staff.xlsx").write_bytes(workbook({"人员": rows}))
    arguments = [str(tmp_path / "staff.xlsx"), "--yes", "--district", "云岭区", "--term", "2026-2028"]
    asked = CliRunner().invoke(found_command, arguments).output
    assert "管理员方国霞隶属青石街道" in asked
    assert "--admin '方国霞'" in asked
    assert "云岭区已建立" in CliRunner().invoke(found_command, [*arguments, "--admin", "方国霞"]).output


def test_setup_page_offers_the_administrator_listed_under_a_subdistrict(client, inside):
    rows = [
        ["区", "街道", "社区", "职务", "姓名", "电话"],
        ["云岭区", "青石街道", "", "管理员", "方国霞", "13800000001"],
        ["云岭区", "青石街道", "桃源社区", "社工", "李禾", "13800000002"],
    ]
    client.post("/start", data={"code": setup_code.new_code()})
    asked = client.post(
        "/start/check", data={"file": (BytesIO(workbook({"人员": rows})), "staff.xlsx"), "term": "2026-2028"}
    )
    assert "管理员方国霞隶属青石街道" in asked.text
    preview = submit(client, asked, "重新读取")
    assert "由方国霞担任管理员" in preview.text
    fields = Page("/start/check", 200, preview.text).form("/start/found").values
    assert (
        client.post("/start/found", data=fields | {"login": "fang", "password": PASSWORD}).status_code == 303
    )


@pytest.mark.founded
def test_options_are_translated_and_an_unusual_amount_can_be_retyped(client):
    rows = "2024年台账 项目名称,预算,已付,状态 雨棚,5000,1000,完成 雨棚,5000,4000,完成 坡道,5000,48000,完成"
    client.post("/sign-in", data={"login": "worker1", "password": PASSWORD})
    page = client.post(
        "/imported-projects?lang=en",
        headers={"Accept-Language": "en"},
        data={"pasted": rows.replace(" ", "\n")},
    ).text
    assert '<option value="不同的项目">Separate projects</option>' in page
    assert re.search(r'<datalist[^>]*>\s*<option value="48000元"', page)
