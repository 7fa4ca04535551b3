"""Fictional files in layouts that the importers were not built for, and files that were once misread."""

import re
from dataclasses import replace
from datetime import date
from pathlib import Path

import pytest

from micro_projects.cli.validate_import import ValidationOptions, validate_file
from micro_projects.execution.money.bank.statements import csv as statement_csv
from micro_projects.execution.money.bank.statements.rules import legacy_fingerprints, line_fingerprints
from micro_projects.kernel.text import public_name
from micro_projects.onboarding import plan_builder, sheets
from micro_projects.tables import Choices, cell_types, read_workbook
from micro_projects.web.pdf.render import printable

FOLDER = Path(__file__).with_name("workbooks")
TODAY = date(2026, 6, 1)
NAMES = "陈秀英 林志强 黄美玲 张伟 李桂芳 王建国 吴丽华 刘文杰 蔡敏 杨国庆 许淑珍 郑俊".split()
BANK = "交易日期,借方金额,贷方金额,余额\n2026-03-05,4.00,,96.00\n2026-03-06,,5.00,101.00\n"


def read(name, **choices):
    return validate_file(
        re.split("[-.]", name)[0], (FOLDER / name).read_bytes(), ValidationOptions(choices=Choices(**choices))
    )


def read_setup_plan(name, **options):
    return plan_builder.read(sheets.rows(read_workbook((FOLDER / name).read_bytes())), {}, TODAY, **options)


@pytest.mark.parametrize("name", ["two-level", "head-of-household", "database-export"])
def test_rolls_in_unfamiliar_layouts_are_read(name):
    found = read(f"roll-{name}.xlsx")
    assert not found.faults
    assert [(row["姓名"], row["证件号码"][6:10], row["电话"], row["户号"]) for row in found.rows] == [
        (who, str(1948 + 2 * n), f"139{20250000 + n * 137}", f"{1 + n // 6}栋{101 + n // 3}")
        for n, who in enumerate(NAMES)
    ]


@pytest.mark.parametrize("name", ["newest-first", "bilingual"])
def test_bank_statements_in_unfamiliar_layouts_are_read(name):
    (found,) = statement_csv.read((FOLDER / f"bank-{name}.xlsx").read_bytes(), TODAY).statements
    assert [line.amount.fen for line in found.lines] == [-1200000, 5000000, -350050, 1832, -1500]
    assert (found.lines[2].name, found.lines[2].text) == ("邻里文化服务中心", "FT-LH-2026-002-1")
    assert (found.opening.fen, found.account[-4:]) == (20000000, "0888")


@pytest.mark.parametrize("name", ["contact-list", "three-tables"])
def test_setup_workbooks_in_unfamiliar_layouts_are_read(name):
    found = read_setup_plan(f"setup-{name}.xlsx", term="2026.1.1-2028.12.31")
    assert not found.faults
    assert [place.name for place in found.places] == ["临川区", "云溪街道", "松岗社区", "竹园社区"]
    assert [f"{office.role}:{office.place[-1][:2]}" for office in found.offices] == (
        "officer:云溪 finance:云溪 worker:松岗 moderator:松岗 worker:竹园 affairs:竹园".split()
    )
    assert [member.who.name for member in found.members] == NAMES[4:7]


@pytest.mark.parametrize(("name", "counts"), [("flat", [1, 2, 6, 27]), ("three-sheets", [2, 3, 9, 52])])
def test_district_workbooks_give_expected_area_and_people_counts(name, counts):
    found = read_setup_plan(f"setup-{name}.xlsx")
    assert not found.faults
    assert [
        *(len(found.of_level(level)) for level in ("subdistrict", "community", "grid")),
        len(found.humans()),
    ] == counts


def test_one_supplied_value_fills_a_missing_column():
    assert "  --value '来源:=NEW'" in read("calendar.xlsx").flags
    found = read("calendar.xlsx", meanings={"source": {"": "通知"}})
    assert [(row["日期"][-2:], row["上班"]) for row in found.rows] == [
        ("03", "0"),
        ("23", "1"),
        ("26", "0"),
        ("27", "0"),
    ]
    assert not found.faults


@pytest.mark.parametrize(
    "name",
    "way-in-brackets.csv way-in-brackets-zero.csv icbc-shape.csv trailing-comma-total.csv closing-remark.xlsx heading-quchu.xlsx heading-number-and-name.xlsx".split(),
)
def test_previously_misread_bank_statements_are_read_correctly(name):
    found = read(f"bank-{name}")
    paid, received = found.rows
    assert (paid["借方金额"], paid["对方户名"]) == ("4000.00", "青禾一号工程有限公司")
    assert (received["贷方金额"], received["余额"]) == ("500.00", "96500.00")
    assert "heading" not in name or paid["对方账号"] == "755900000000011111"
    assert statement_csv.NO_OWN in found.notes


@pytest.mark.parametrize(
    "label",
    [
        "账　　号：,{}",
        "帐 号:[{}]",
        "卡号/账号：{} 2026-03-01",
        "账号(Account No.),{}",
        "账户号码：\u202d{}",
        "A/C No: {}",
    ],
)
@pytest.mark.parametrize("layout", ["{label}\n{table}", "{table}{label}\n"])
def test_another_accounts_statement_is_refused(label, layout):
    data = layout.format(label=label.format("4400-0000-0009"), table=BANK).encode()
    assert not validate_file("bank", data, ValidationOptions(account="440000000009")).faults
    assert (
        "其他账户" in validate_file("bank", data, ValidationOptions(account="440000000888")).faults[0]["why"]
    )


@pytest.mark.parametrize(
    "label", ["币种：,{}", "币　别:{} 钞汇：汇", "Currency: {}", "单位：{}", "{}账户明细"]
)
def test_only_yuan_statements_are_read(label):
    assert validate_file("bank", f"{label.format('美元')}\n{BANK}".encode(), ValidationOptions()).faults
    assert not validate_file("bank", f"{label.format('人民币')}\n{BANK}".encode(), ValidationOptions()).faults


def test_lines_imported_before_a_column_was_understood_are_recognised():
    (found,) = statement_csv.read(
        (FOLDER / "bank-heading-number-and-name.xlsx").read_bytes(), TODAY
    ).statements
    before = [replace(line, name="", number="", text=line.text[:2]) for line in found.lines]
    assert line_fingerprints(before) in legacy_fingerprints(found)


def test_ambiguous_amount_columns_require_a_column_choice():
    data = "交易日期,交易金额(支出),记账金额(支出),收入,余额\n2026-03-05,1.00,7.00,,93.00\n".encode()
    assert (
        "  --column '记账金额(支出)=借方金额（支出）'"
        in validate_file("bank", data, ValidationOptions()).flags
    )
    assert (
        validate_file("bank", data, ValidationOptions(choices=Choices({"记账金额(支出)": "out"}))).rows[0][
            "借方金额"
        ]
        == "7.00"
    )


@pytest.mark.parametrize(
    ("name", "rows", "kept"),
    [("struck-row.xlsx", "3", 3), ("filtered.xlsx", "3、5", 2), ("hidden-and-struck.xls", "3", 2)],
)
def test_hidden_rows_are_left_out_unless_wanted(name, rows, kept):
    found = read(f"roll-{name}")
    assert (len(found.rows), f"第 {rows} 行" in found.notes[0], "未读取" in found.notes[0]) == (
        kept,
        True,
        True,
    )
    assert len(read(f"roll-{name}", hidden="read").rows) == 4


def test_roll_remark_about_a_death_produces_a_note():
    assert "第 5 行标有“已故”" in "".join(read("roll-filtered.xlsx", hidden="read").notes)


@pytest.mark.parametrize(
    ("name", "column", "value"),
    [
        ("invisible-household.csv", "户号", "1栋101"),
        ("invisible-phone.xlsx", "电话", "13800000002"),
        ("name-private-use.csv", "姓名", "刘䶮"),
        ("name-extension-h.xlsx", "姓名", "叶\U0003158e"),
        ("format-last-row.xlsx", "姓名", "李禾"),
    ],
)
def test_previously_misread_or_refused_rolls_are_read_correctly(name, column, value):
    found = read(f"roll-{name}")
    assert (found.rows[1][column], found.faults) == (value, [])


def test_rare_characters_are_kept_masked_and_printed():
    assert cell_types.NAME.read("\ue123 明", cell_types.ColumnFormat("")) == "\ue123明"
    assert public_name("\ue123明") == "\ue123**"
    assert printable("刘\ue863") == "刘䶮"
    assert printable("王\U00020000") == "王〓(hē)"
