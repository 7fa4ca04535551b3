"""Files as offices and banks really save them, through ``micro-projects read``: the right values, or the cause."""

from __future__ import annotations

import io
import json

import openpyxl
import pytest
from click.testing import CliRunner

from micro_projects.cli.main import cli
from micro_projects.cli.validate_import import ValidationOptions, ValidationResult, validate_file
from micro_projects.kernel.money import Money
from micro_projects.voting.simulation import runner

ROLL = """\
姓名,证件号码,电话,户号,网格
张莲,999999195603050121,13800000001,1-101,FT-LH-G1
李禾,999999198807210215,13800000002,1-101,FT-LH-G1
欧阳青,999999197001020338,,2-305,FT-LH-G2
"""
HEAD = "姓名,证件号码,电话,户号,网格\n"
ONE = HEAD + "张莲,999999195603050121,,1-101,\n"
STAFF = "姓名,账号,角色,辖区,任期开始,任期结束\n张莲,zhanglian,社区工作者,FT-LH,2026-03-05,2026-12-31\n"
DAYS = "日期,上班,名称,来源,暂定\n2027-01-01,0,元旦,国务院办公厅,0\n"
BANK = (
    "交易日期,借方金额,贷方金额,余额,对方户名,对方账号,摘要,流水号\n"
    "2026-03-05,4000.00,,96000.00,青禾一号工程有限公司,755900000000011111,转账,A1\n"
)
ROUND = """\
META
key;value
num_projects;2
num_votes;2
budget;10000
vote_type;approval
rule;greedy
PROJECTS
project_id;cost;votes;name
P1;6000;2;扶手
P2;5000;1;夜灯
VOTES
voter_id;vote
1;P1,P2
2;P1
"""


def parse_file(
    kind: str,
    content: str | bytes,
    asked: ValidationOptions = ValidationOptions(),  # noqa: B008
) -> ValidationResult:
    return validate_file(kind, content if isinstance(content, bytes) else content.encode(), asked)


def xlsx(text: str) -> bytes:
    book = openpyxl.Workbook()
    for line in text.splitlines():
        book.active.append([cell or None for cell in line.split(",")])
    kept = io.BytesIO()
    book.save(kept)
    return kept.getvalue()


@pytest.mark.parametrize(
    "content",
    [
        xlsx(ROLL),
        ROLL.replace(",", "\t").encode("utf-16"),
        ROLL.replace("姓名,证件号码", "姓名*,身份证号（必填）"),
        ROLL.replace("证件号码", "身份证"),
        ROLL.replace("姓名", "姓 名")
        .replace("电话", "电 话")
        .replace("户号", "户 号")
        .replace("网格\n", "网 格\n"),
        ROLL.replace("电话", "联系电话").replace("网格\n", "所属网格\n"),
        "莲花社区居民名册（2026年7月）,,,,\n" + ROLL,
        "填表说明：电话、网格可空；户号必填；,,,,\n" + ROLL,
        ROLL + "合计,3人,,2户,\n",
        ROLL + "张小莲,999999201906010125,,1-101,FT-LH-G1\n",
        ROLL.replace("\n", ",\n").replace("网格,", "网格,户主姓名").replace("G1,", "G1,张莲"),
        "序号,"
        + ROLL.replace("\n张", "\n1,张").replace("\n李", "\n2,李").replace("\n欧", "\n3,欧")
        + "4,,,,,\n",
    ],
)
def test_roll_file_variants_yield_same_rows(content: str | bytes) -> None:
    found, clean = parse_file("roll", content), parse_file("roll", ROLL)
    assert len(clean.rows) == 3
    assert found.rows == clean.rows
    assert not found.faults


@pytest.mark.parametrize(
    ("content", "heading", "values"),
    [
        (ONE.replace("999999195603050121", "'999999195603050121"), "证件号码", ["999999195603050121"]),
        (ONE.replace("999999195603050121", "999999 19560305 0121"), "证件号码", ["999999195603050121"]),
        (ONE.replace("999999195603050121", "99999919560305005ｘ"), "证件号码", ["99999919560305005X"]),
        (
            HEAD + "陈大文,A123456(7),,1-101,\nLee Anna,H0123456789,,1-102,\n",
            "证件号码",
            ["A1234567", "H0123456789"],
        ),
        (ONE.replace("张莲", "张莲（户主）"), "姓名", ["张莲"]),
        (ONE.replace("张莲", "𬱖一").encode("gb18030"), "姓名", ["𬱖一"]),
        (ONE.replace("张莲", "买买提·艾力"), "姓名", ["买买提·艾力"]),
        (ONE.replace("0121,,", "0121,(0755)80000004,"), "电话", ["0755-80000004"]),
        (ONE.replace("0121,,", "0121,0755－80000004,"), "电话", ["0755-80000004"]),
        (ONE.replace("0121,,", "0121,138 0000 0051,"), "电话", ["13800000051"]),
        (ONE.replace("0121,,", "0121,13800000001.0,"), "电话", ["13800000001"]),
        (ONE.replace("0121,,", "0121,无,"), "电话", [""]),
        (ONE.replace(",", ";"), "户号", ["1-101"]),
        (ONE.replace("1-101", "１-１０１"), "户号", ["1-101"]),
        (ONE.replace("网格\n", "年龄段\n").replace("101,\n", "101,65岁以上\n"), "年龄段", ["65以上"]),
        (ONE.replace("网格\n", "年龄段\n").replace("101,\n", "101,35~49\n"), "年龄段", ["35-49"]),
        (ONE.replace("网格\n", "性别\n").replace("101,\n", "101,女性\n"), "性别", ["女"]),
    ],
)
def test_roll_cell_values_are_normalised(content: str | bytes, heading: str, values: list[str]) -> None:
    found = parse_file("roll", content)
    assert not found.faults
    assert [row[heading] for row in found.rows] == values


@pytest.mark.parametrize(
    ("kind", "content", "row", "why"),
    [
        ("roll", ONE.replace("999999195603050121", "9.99999E+17"), 2, "科学计数"),
        ("roll", ONE.replace("999999195603050121", "999999197504010000"), 2, "15 位"),
        ("roll", ONE.replace("1-101", "1月10日"), 2, "日期"),
        ("roll", ONE.replace("1-101", "10-Jan"), 2, "日期"),
        ("roll", ONE.replace("0121,,", "0121,13800000001,13900000001,"), 2, "逗号"),
        ("roll", ONE.replace("0121,,", "0121,13800000001/13800000002,"), 2, "两个号码"),
        (
            "roll",
            ROLL.replace("李禾,999999198807210215,13800000002,1-101", "李禾,999999198807210215,,"),
            3,
            "合并",
        ),
        ("ballots", "票号,选择\n47110815,3,7,12\n", 2, "逗号"),
        ("ballots", "票号,选择\n4.71E+07,3\n", 2, "科学计数"),
        ("ballots", "票号,选择\n47110815,3月7日\n", 2, "日期"),
        ("ballots", "票号,1号,2号,3号\n47110815,√,,√\n", 0, "每个项目各占一列"),
        ("bank", BANK.replace("755900000000011111", "7.559E+17"), 2, "对方账号"),
        ("bank", BANK.replace("借方金额", "借方金额（万元）"), 0, "万元"),
        ("bank", b"\xd0\xcf\x11\xe0" + bytes(508), 0, "另存为 XLSX"),
        ("map", b"PK\x03\x04shapes", 0, "Shapefile"),
        ("prices", "垃圾清运\t项\t1,200.00", 1, "仅有3项"),
        ("round", ROUND.replace("10000", "10,000"), 5, "逗号"),
        ("round", ROUND.replace("6000", "6000元"), 10, "6000元"),
    ],
)
def test_unreadable_content_is_reported_with_row_and_reason(
    kind: str, content: str | bytes, row: int, why: str
) -> None:
    found = parse_file(kind, content)
    assert [fault["row"] for fault in found.faults] == [row]
    assert why in found.faults[0]["why"]


@pytest.mark.parametrize(
    ("change", "to", "begins", "ends"),
    [
        ("2026-03-05", "2026/3/5", "2026-03-05", "2026-12-31"),
        ("任期结束", "任期截止", "2026-03-05", "2026-12-31"),
        ("2026-12-31", "长期", "2026-03-05", ""),
        ("FT-LH", "莲花社区", "2026-03-05", "2026-12-31"),
    ],
)
def test_staff_file_term_dates_are_parsed(change: str, to: str, begins: str, ends: str) -> None:
    found = parse_file("accounts", STAFF.replace(change, to))
    assert not found.faults + found.notes
    assert [(row["任期开始"], row["任期结束"]) for row in found.rows] == [(begins, ends)]


@pytest.mark.parametrize(
    ("content", "working"),
    [
        (xlsx(DAYS), "0"),
        (DAYS.replace("2027-01-01,0", "2027年1月1日,休"), "0"),
        (DAYS.replace("2027-01-01,0", "２０２７-０１-０１,０"), "0"),
        (DAYS.replace(",0,元旦", ",补班,元旦"), "1"),
        (DAYS + "2027-01-02,0,元旦,,\n", "0"),
    ],
)
def test_calendar_file_variants_yield_date_and_working_flag(content: str | bytes, working: str) -> None:
    found = parse_file("calendar", content)
    assert not found.faults
    assert {row["来源"] for row in found.rows} == {"国务院办公厅"}
    assert (found.rows[0]["日期"], found.rows[0]["上班"]) == ("2027-01-01", working)


def test_ballot_file_yields_number_and_choices() -> None:
    for content in ('票号,选择\n47110815,"3,7"\n', "票号,选择\n47110815,3 7\n合计,1张\n"):
        assert parse_file("ballots", content).rows == [{"票号": "47110815", "选择": "3 7"}]


def test_ballot_code_with_possibly_dropped_zero_produces_warning() -> None:
    found = parse_file("ballots", "票号,选择\n47110815,2\n47110816,02\n47110817,5\n47110818,4\n")
    assert "将代码 01 至 04 转为 1 至 4。第 2, 5 行" in found.notes[0]
    assert not found.faults
    assert not parse_file("ballots", "票号,选择\n47110816,02\n").notes


def test_bank_statement_skips_totals_and_checks_account_number() -> None:
    (line,) = parse_file("bank", BANK + "本月合计,4000.00,0.00,,,,,\n").rows
    assert (line["交易日期"], line["借方金额"], line["余额"]) == ("2026-03-05", "4000.00", "96000.00")
    quiet = parse_file("bank", BANK.splitlines()[0], ValidationOptions(Money(500), Money(500)))
    assert not quiet.rows + quiet.faults
    own = BANK.replace("交易日期", "账号,交易日期").replace("2026", "44000000000000000009,2026")
    assert not parse_file("bank", own, ValidationOptions(account="44000000000000000009")).faults
    assert (
        "其他账户"
        in parse_file("bank", own, ValidationOptions(account="4000021209200000888")).faults[0]["why"]
    )


def test_round_and_price_files_are_parsed() -> None:
    assert [row["费用"] for row in parse_file("round", ROUND).rows] == ["6000", "5000"]
    assert parse_file("prices", "不锈钢扶手，米，12，380").rows[0]["合价"] == "4560.00"


def test_sample_round_file_parses_without_errors() -> None:
    found = parse_file("round", runner.SAMPLE)
    assert [row["得票"] for row in found.rows] == ["2", "2"]
    assert not found.faults


def test_read_command_prints_json_and_fails_on_invalid_row(tmp_path) -> None:
    file = tmp_path / "roll.csv"
    file.write_text(ONE)
    good = CliRunner().invoke(cli, ["read", "roll", str(file), "--json"])
    assert good.exit_code == 0
    said = json.loads(good.stdout)
    assert (said["rows"][0]["姓名"], said["notes"], said["faults"]) == ("张莲", [], [])
    file.write_text(ONE.replace("999999195603050121", "9.99999E+17"))
    bad = CliRunner().invoke(cli, ["read", "roll", str(file)])
    assert bad.exit_code == 1
    assert "第 2 行" in bad.output
