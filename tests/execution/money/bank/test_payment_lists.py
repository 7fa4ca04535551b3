"""The finance office's list, in the layouts that offices keep."""

import io
from datetime import date

import pytest
from openpyxl import Workbook
from openpyxl.comments import Comment
from openpyxl.styles import Font

from micro_projects.execution.money.bank.comparison import line_checks, list_reading, list_rows
from micro_projects.execution.money.bank.comparison import line_rules as rules
from micro_projects.execution.money.bank.comparison.list_reading import LINES
from micro_projects.execution.money.bank.comparison.rules import Comparison
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.tables import Choices
from micro_projects.tables.choices import READ
from micro_projects.tables.reading import DITTO
from micro_projects.tables.row_kinds import COUNT, LEAVE_OUT

RAMP, COOLING = ("05-10", -9100), ("05-22", -18600)
BOTH = [RAMP, COOLING]
HEAD = "支付日期,收款人,支付金额,用途\n"
PLAIN = HEAD + "2028-05-10,青松市政,9100,坡道\n2028-05-22,北辰家电,18600,空调\n"
TWO_SIDES = "日期,摘要,对方单位,收入,支出\n2028-05-10,坡道,青松市政,,9100\n2028-05-22,空调,北辰家电,,18600\n"
JUNE = HEAD + "2028-06-21,北辰家电,760,安装\n"


def save(change=lambda sheet: None, **sheets):
    book = Workbook()
    book.remove(book.active)
    for name, text in sheets.items():
        sheet = book.create_sheet(name.lstrip("_"))
        for line in text.splitlines():
            sheet.append([int(cell) if cell.isdigit() else cell or None for cell in line.split(",")])
    change(book.worksheets[0])
    book.save(file := io.BytesIO())
    return file.getvalue()


def read(data, refunds=(), **choices):
    data = data.encode() if isinstance(data, str) else data
    return list_reading.read_list(data, 2028, date(2029, 1, 9), Choices(**choices), refunds)


def list_lines(listed):
    assert listed.is_settled, (listed.faults, list(listed.sorting.asked))
    return sorted((f"{line.on:%m-%d}", line.amount.fen / 100) for line in listed.sorting.lines)


def answer(data, why, choice, refunds=()):
    """Read a list that must ask exactly one question."""
    listed = read(data, refunds)
    (doubt,) = listed.sorting.asked.keys() - listed.sorting.answers.keys()
    assert (doubt.why, listed.is_settled) == (why, False)
    return list_lines(read(data, refunds, meanings={LINES: {doubt.label: choice}}))


def refuse(data, **choices):
    with pytest.raises(Refused) as refused:
        read(data, **choices)
    return refused.value


LAYOUTS = {
    "cash book": "日期,凭证字号,摘要,借方,贷方,方向,余额\n2028-05-01,,期初余额,,,借,80000\n"
    "2028-05-10,记-1,付坡道款,,9100,借,70900\n2028-05-22,记-2,付空调款,,18600,借,52300",
    "cash book, newest first": "日期,摘要,借方,贷方,余额\n2028-05-22,空调,,18600,52300\n"
    "2028-05-10,坡道,,9100,70900\n2028-04-03,上级拨款,80000,,80000",
    "expense account": "日期,摘要,借方,贷方,余额\n2028-05-10,坡道,9100,,9100\n2028-05-22,空调,18600,,27700",
    "bank statement": "交易日期,借方金额,贷方金额,余额,对方户名\n20280403,,80000,80000,财政所\n"
    "20280510 09:30:00,9100,,70900,青松市政\n20280522,18600,,52300,北辰家电",
    "signed amounts": "交易日期,交易类型,交易金额,余额\n2028-04-01,来款,100,100\n2028-04-02,来款,100,200\n"
    "2028-04-03,来款,79800,80000\n2028-05-10,转账,-9100,70900\n2028-05-22,转账,(18600),52300",
    "dated totals": "日期,凭证字号,摘要,借方,贷方\n2028-05-10,记-1,坡道,9100,\n2028-05-22,记-2,空调,18600,\n"
    "2028-06-30,,本期合计,27700,\n2028-06-30,,本年累计,27700,",
    "totals and signatures": PLAIN + "5月小计,,27700,\n,,27700,\n制表：王会计,,日期：2028-07-01,",
    "income": TWO_SIDES + "2028-04-03,上级拨款,示例街道办事处,80000,",
    "a column of directions": "日期,类型,金额\n2028-04-03,收入,80000\n2028-05-10,支出,9100\n2028-05-22,支出,18600",
    "this payment": "项目名称,收款单位,合同金额,本次支付金额,累计支付金额,申请日期,支付日期\n"
    "坡道,青松市政,30000,9100,12000,2028-01-02,2028-05-10\n空调,北辰家电,30000,18600,18600,2028-01-02,2028-05-22",
    "voided": "支付日期,收款人名称,支付金额,支付状态\n2028-05-10,青松市政,9100,已支付\n"
    "2028-05-22,北辰家电,18600,已支付\n2028-06-06,青松市政,12480.5,已作废\n,远帆广告,450,未支付",
    "month and day": "银行存款日记账\n2028年,,凭证号,摘要,收入,支出,余额\n月,日,,,,,\n"
    "5,10,记-1,坡道,,9100,70900\n,22,记-2,空调,,18600,52300",
    "year in the title": "2028年付款清单\n付款日期,供应商,金额（万元）\n5月10日,青松市政,0.91\n5月22日,北辰家电,1.86",
    "repeated headings": PLAIN.replace("坡道\n", f"坡道\n{HEAD}"),
}


@pytest.mark.parametrize("as_workbook", [False, True])
@pytest.mark.parametrize("layout", LAYOUTS)
def test_only_the_payments_count(layout, as_workbook):
    assert list_lines(read(save(Sheet1=LAYOUTS[layout]) if as_workbook else LAYOUTS[layout])) == BOTH


@pytest.mark.parametrize(
    ("layout", "expected"),
    [
        ("dated totals", [(4, rules.TOTAL), (5, rules.TOTAL)]),
        ("income", [(4, rules.INCOME)]),
        ("voided", [(4, "支付状态：已作废"), (5, "支付状态：未支付")]),
    ],
)
def test_each_line_that_is_left_out_has_its_reason(layout, expected):
    assert [(row.line, row.why.why % row.why.facts) for row in read(LAYOUTS[layout]).omitted] == expected


def test_merged_day_belongs_to_each_of_its_lines():
    text = PLAIN.replace("坡道\n", "坡道\n,远帆广告,450,横幅\n")
    expected = [RAMP, ("05-10", -450), COOLING]
    assert list_lines(read(save(lambda sheet: sheet.merge_cells("A2:A3"), Sheet1=text))) == expected
    assert answer(text, rules.UNDATED, DITTO) == expected


@pytest.mark.parametrize(
    ("text", "side"),
    [
        ("日期,借方,贷方\n2028-04-03,80000,\n2028-05-10,,9100\n2028-05-22,,18600", rules.CREDIT),
        (
            "日期,借方,贷方,余额\n2028-05-10,9100,,9100\n2028-05-22,18600,,27700\n2028-12-31,,27700,0",
            rules.DEBIT,
        ),
        ("日期,金额\n2028-04-03,80000\n2028-05-10,-9100\n2028-05-22,-18600", rules.MINUS),
    ],
)
def test_paying_side_is_asked_unless_the_balance_proves_it(text, side):
    assert answer(text, rules.WHICH_SIDE, side) == BOTH


@pytest.mark.parametrize(
    ("text", "why"),
    [
        (PLAIN + "2028-06-06,青松市政,500,此单作废", rules.MARKED),
        (PLAIN + "以下尚未支付\n2028-06-06,青松市政,500,质保金", rules.MARKED),
        (
            "日期,金额,状态,是否作废\n2028-05-10,9100,正常,否\n2028-05-22,18600,正常,\n2028-06-06,5,正常,是",
            rules.MARKED,
        ),
        (
            "日期,金额,余额\n2028-05-10,9100,70900\n2028-05-22,18600,52300\n2028-06-06,5,52305",
            rules.LIKE_INCOME,
        ),
        (PLAIN + "2028-05-31,,27700,本月发生", rules.LIKE_TOTAL),
        (PLAIN + "2028-05-31,青松市政小计,9100,", rules.LIKE_TOTAL),
        (PLAIN + "2028-05-31,全部单位,27700,支出合计数", rules.LIKE_TOTAL),
        (PLAIN + "2028-06-06,北辰家电,760,冲记-4号凭证", rules.MARKED),
        (PLAIN + "2028-06-06,北辰家电,760,审批中", rules.MARKED),
        (PLAIN + ",远帆广告,450,横幅", rules.UNDATED),
    ],
)
def test_unsure_line_is_asked_about(text, why):
    assert answer(text, why, LEAVE_OUT) == BOTH


def test_side_that_only_some_lines_proved_is_asked_once_all_are_read():
    text = "日期,借方,贷方,状态\n2028-04-03,80000,,正常\n2028-05-10,,9100,已送行"
    sent_back = {doubt.label: side for doubt, side in read(text).sorting.answers.items()}
    assert not read(text, meanings={LINES: sent_back, "status": {"已送行": COUNT}}).is_settled


def hide(sheet):
    sheet.row_dimensions[3].hidden = True


def strike(sheet):
    sheet["C3"].font = Font(strike=True)


def comment(sheet):
    sheet["C3"].comment = Comment("已作废", "会计")


@pytest.mark.parametrize("change", [hide, strike, comment])
def test_line_that_only_its_formatting_marks_is_asked_about(change):
    data = save(change, Sheet1=PLAIN)
    (doubt,) = read(data).sorting.asked
    assert answer(data, doubt.why, doubt.options[0]) == BOTH
    assert answer(data, doubt.why, LEAVE_OUT) == [RAMP]


def test_list_of_several_communities_asks_which_count():
    text = "社区,日期,金额\n莲花,2028-05-10,9100\n莲花,2028-05-22,18600\n梅林,2028-05-22,450"
    assert {fault.value for fault in read(text).faults} == {"莲花", "梅林"}
    assert list_lines(read(text, meanings={"area": {"莲花": COUNT, "梅林": LEAVE_OUT}})) == BOTH


def test_unknown_status_is_a_question():
    text = "日期,金额,办理状态\n2028-05-10,9100,已支付\n2028-05-22,18600,已送行"
    assert [fault.value for fault in read(text).faults] == ["已送行"]
    assert list_lines(read(text, meanings={"status": {"已送行": COUNT}})) == BOTH


@pytest.mark.parametrize(
    "text",
    [
        PLAIN + "2028-06-06,北辰家电,-18600,",
        TWO_SIDES + "2028-06-06,,北辰家电,18600,",
        TWO_SIDES + "2028-06-06,退空调款,,18600,",
    ],
)
def test_money_that_comes_back_is_a_refund_or_a_reversal_as_the_auditor_says(text):
    assert answer(text, rules.LIKE_REFUND, rules.REFUND) == [*BOTH, ("06-06", 18600)]
    assert answer(text, rules.LIKE_REFUND, rules.CANCELS) == [RAMP]
    assert answer(text, rules.LIKE_REFUND, LEAVE_OUT) == BOTH


def test_income_equal_to_a_refund_in_the_ledger_is_asked_about():
    text = TWO_SIDES + "2028-06-06,往来款,南山建设,300,"
    assert answer(text, rules.LIKE_REFUND, rules.REFUND, {Money.yuan(300)}) == [*BOTH, ("06-06", 300)]


@pytest.mark.parametrize("rival", ["实付金额", "金额", "到账数额"])
def test_rival_amounts_are_a_question(rival):
    text = f"日期,支付金额,{rival}\n2028-05-10,10000,9100\n2028-05-22,18600,18600"
    (layout,) = refuse(text).facts["layouts"]
    assert [column.heading for column in layout.columns if column.suggestion] == ["支付金额", rival]
    assert list_lines(read(text, columns={"支付金额": "", rival: "out"})) == BOTH


def test_point_that_may_separate_thousands_is_a_fault():
    assert [fault.value for fault in read(PLAIN.replace("9100", "9.100")).faults] == ["9.100"]


def test_day_without_a_year_is_a_question():
    text = "日期,金额\n5月10日,9100\n5月22日,18600"
    assert {fault.why for fault in read(text).faults} == {list_rows.NO_YEAR}
    assert list_lines(read(text, meanings={"year": {"": "2028"}})) == BOTH


def test_a_sheet_for_each_month_is_one_list():
    data = save(说明="单位：元", _5月=PLAIN, _6月=JUNE, _7月=HEAD)
    assert list_lines(read(data)) == [*BOTH, ("06-21", -760)]


def test_summary_sheet_is_not_counted_as_well():
    data = save(汇总=PLAIN, _5月=PLAIN)
    assert refuse(data).refusal is list_reading.WHICH_SHEETS
    assert list_lines(read(data, sheets={"汇总": ""})) == BOTH
    assert answer(save(_5月=PLAIN, _6月=PLAIN), rules.REPEATS, LEAVE_OUT) == BOTH


def test_month_under_other_headings_is_not_passed_over():
    data = save(_5月=PLAIN, _6月="甲,乙\n2028-06-21,760", _7月="甲,乙\n2028-07-01,5")
    assert refuse(data).refusal is list_reading.NO_COLUMNS
    listed = read(data, columns={"6月!甲": "on", "6月!乙": "out"}, sheets={"6月": READ})
    assert list_lines(listed) == [*BOTH, ("06-21", -760), ("07-01", -5)]


def test_second_table_with_other_columns_is_a_fault():
    listed = read(PLAIN + "日期,付款单位,收入金额,摘要\n2028-04-03,财政所,80000,")
    assert [(fault.line, fault.why) for fault in listed.faults] == [(4, list_rows.OTHER_TABLE)]


def test_amounts_written_digit_by_digit_are_refused():
    text = "日期,摘要,支出,,,,,\n,,千,百,十,元,角,分\n2028-05-10,坡道,9,1,0,0,0,0"
    assert refuse(text).refusal is list_reading.DIGIT_COLUMNS


def check(text, agreed=(2, 3), answers=None):
    """Read a list whose rows `agreed` are in the ledger."""
    listed = read(text, meanings={LINES: answers or {}})
    lines = listed.sorting.lines
    pairs = [(None, line) for line in lines if line.line in agreed]
    return list_reading.check_lines(
        listed, Comparison(pairs, [], [], [line for line in lines if line.line not in agreed])
    )


def sum_dropped(listed):
    return len(listed.dropped), sum(abs(amount.fen) for amount in listed.dropped) / 100


REMARKED = PLAIN.replace("用途", "用途,经办人意见")


@pytest.mark.parametrize(
    "line",
    [
        "莲花社区居委会,450000,区财政下达民生微实事经费",
        "莲花社区居委会,450000,指标下达",
        "示例街道办事处,450000,收到上级拨款",
        "青松市政,450000,雨棚,此笔不付",
        "青松市政,450000,扶手,账号有误，钱没打出去，9日重付",
        "青松市政,450000,扶手,重复录入",
    ],
)
def test_line_that_only_the_list_has_is_asked_about_with_all_its_words(line):
    text = f"{REMARKED}2028-06-06,{line}"
    listed = check(text)
    (asked,) = listed.unchecked
    assert not listed.is_settled
    assert asked.written == f"2028-06-06 {line.replace(',', ' ')}"
    label = line_checks.label_line(asked)
    left_out = check(text, answers={label: LEAVE_OUT})
    assert (list_lines(left_out), sum_dropped(left_out)) == (BOTH, (1, 450_000))
    assert list_lines(check(text, answers={label: rules.PAYMENT})) == [*BOTH, ("06-06", -450_000)]
    assert list_lines(check(text, answers={label: rules.REFUND})) == [*BOTH, ("06-06", 450_000)]


def test_one_answer_settles_the_lines_that_were_shown_and_have_none_of_their_own():
    (both,) = check(PLAIN, ()).checks
    answers = {both.label: rules.PAYMENT, line_checks.label_line(both.lines[1]): LEAVE_OUT}
    assert list_lines(check(PLAIN, (), answers)) == [RAMP]
    assert not check(PLAIN + "2028-06-06,北辰家电,760,安装", (), answers).is_settled


@pytest.mark.parametrize("heading", ["经办人意见", "备注"])
def test_agreed_line_is_asked_about_if_it_has_a_rare_remark(heading):
    text = PLAIN.replace("用途", f"用途,{heading}").replace("空调", "空调,钱没打出去")
    assert [line.line for line in check(text).unchecked] == [3]


def test_agreed_line_is_asked_about_beside_its_double():
    assert {line.line for line in check(PLAIN + "2028-05-12,青松市政,9100,坡道").unchecked} == {2, 4}


@pytest.mark.parametrize(
    ("data", "choices", "expected"),
    [
        (PLAIN, {"skipped": {"": "3"}}, (1, 18600)),
        (PLAIN + "合计,,27700,", {"skipped": {"": "4"}}, (0, 0)),
        (PLAIN + "2028-06-06,张三,三万多,", {"skipped": {"": "4"}}, (1, 0)),
        (PLAIN + "2028-06-06,张三,三万多,", {"meanings": {"out": {"三万多": ""}}}, (1, 0)),
        (PLAIN + JUNE, {"heading_rows": {"": "4"}}, (2, 27700)),
        (LAYOUTS["voided"], {"meanings": {"status": {"已作废": LEAVE_OUT}}}, (0, 0)),
        (LAYOUTS["voided"], {"meanings": {"status": {"已支付": LEAVE_OUT}}}, (2, 27700)),
        (save(_5月=PLAIN, _6月=JUNE), {"sheets": {"6月": ""}}, (1, 760)),
        (save(汇总=PLAIN, _5月=PLAIN), {"sheets": {"汇总": ""}}, (0, 0)),
    ],
    ids=range(9),
)
def test_lines_that_the_auditor_leaves_out_are_added_up(data, choices, expected):
    assert sum_dropped(read(data, **choices)) == expected
