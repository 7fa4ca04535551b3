"""Ledgers are read correctly or questioned; money is never guessed."""

from decimal import Decimal
from pathlib import Path

import pytest

from builders.ledgers import FINISHED, RUNNING, write_ledger
from micro_projects.cli.validate_import import ValidationOptions, validate_file
from micro_projects.execution.imported import ledger_parser
from micro_projects.kernel.money import Money
from micro_projects.tables import Choices


def read(*rows, values=None, **options):
    return ledger_parser.read_ledger(write_ledger(*rows, **options), Choices(meanings=values or {}))


def test_ledger_with_merged_cells_is_previewed_in_yuan():
    found = validate_file(
        "projects", Path(__file__).with_name("ledger.xlsx").read_bytes(), ValidationOptions()
    )
    assert not found.faults
    assert [row["进展情况"] for row in found.rows] == ["已完成"] * 6 + ["正在实施"] * 2
    totals = [sum(Decimal(row[name]) for row in found.rows) for name in ("预算金额", "合同金额", "已支付")]
    assert totals == [533_100, 506_445, 319_181]


@pytest.mark.parametrize(
    ("words", "stages"),
    [
        ("已完工结算", ["finished"]),
        ("已完工（待验收）", ["acceptance"]),
        ("完工待验收", ["acceptance"]),
        ("Complete， awaiting acceptance", ["acceptance"]),
        ("完成60%", ["executing"]),
        ("已取消", ["terminated"]),
        ("未完成", []),
        ("验收不合格", []),
        ("暂停", []),
    ],
)
def test_ambiguous_stage_requires_clarification(words, stages):
    ledger = read(RUNNING.replace("实施中", words))
    assert [entry.line.stage for entry in ledger.entries] == stages
    assert [fault.value for fault in ledger.read.faults] == ([] if stages else [words])


def test_small_amounts_without_unit_require_clarification():
    row = FINISHED.replace("125000", "12.5").replace("118750", "11.875")
    assert [fault.key for fault in read(row).read.faults] == ["unit"]
    assert read(row, values={"unit": {"": "万元"}}).entries[0].line.paid == Money.yuan(118_750)


@pytest.mark.parametrize(
    ("row", "message"),
    [
        (RUNNING.replace("15000", "55000"), ledger_parser.OVERPAID),
        (RUNNING.replace("15000", "-15000"), ledger_parser.WRONG_AMOUNT),
        (RUNNING.replace("2025.3.18", ""), ledger_parser.NO_YEAR),
        (RUNNING.replace("有限公司", "13800138000"), ledger_parser.NOT_PUBLISHABLE),
        (RUNNING.replace("有限公司", "6222 0202 0011 2233"), ledger_parser.NOT_PUBLISHABLE),
        (FINISHED, ledger_parser.REPEATED),
    ],
)
def test_invalid_row_is_reported_with_line_number(row, message):
    assert [(fault.line, fault.why) for fault in read(FINISHED, row).read.faults] == [(3, message)]


def test_inferred_values_and_wrong_total_produce_notes():
    headings = "2025年台账（截至2026年3月）\n社区,项目名称,预算（元）,状态"
    ledger = read("莲花,购置座椅,3000,完成", ",书法班,2000,完成", "合计,,6000,", headings=headings)
    assert [(entry.community, entry.line.kind, entry.line.year) for entry in ledger.entries] == [
        ("莲花", "goods", 2025),
        ("莲花", "service", 2025),
    ]
    assert {ledger_parser.KIND_GUESSED, ledger_parser.COMMUNITY_ABOVE, ledger_parser.TOTAL_DIFFERS} <= {
        note.why for note in ledger.read.notes
    }
    assert [fault.why for fault in read("莲花,书法班,2000,进行中", headings=headings).read.faults] == [
        ledger_parser.NO_PAID
    ]


@pytest.mark.parametrize("placeholder", ["/", "／", "\\", "——", "无", "暂无"])
def test_placeholder_amount_is_parsed_as_empty(placeholder):
    assert [entry.line.paid for entry in read(RUNNING.replace("15000", placeholder)).entries] == [None]


def test_amount_marked_unknown_is_an_error():
    assert [fault.key for fault in read(RUNNING.replace("15000", "不详")).read.faults] == ["paid"]


@pytest.mark.parametrize("group", ["资金（万元）", "金额（万元）"])
def test_group_heading_applies_to_amount_columns_below(group):
    headings = f"2025年台账\n社区,项目名称,{group},,,状态\n,,批复,合同,支付,"
    ((_, _, line),) = read("莲花,坡道,5,4.8,1.2,施工中", headings=headings).entries
    assert [line.budget, line.contracted, line.paid] == [Money.yuan(n) for n in (50_000, 48_000, 12_000)]


def test_yes_no_column_gives_stage_once_values_are_mapped():
    row, headings = "莲花,坡道,5000,是", "2025年台账\n社区,项目名称,预算（元）,是否完成"
    assert [(fault.key, fault.value) for fault in read(row, headings=headings).read.faults] == [
        ("stage", "是")
    ]
    assert (
        read(row, headings=headings, values={"stage": {"是": "已完成"}}).entries[0].line.stage == "finished"
    )
