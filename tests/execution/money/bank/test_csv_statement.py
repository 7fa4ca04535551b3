"""Chinese banks' CSV statements are parsed correctly, or each invalid line is reported."""

from __future__ import annotations

import csv
import io
import re
from dataclasses import replace
from datetime import date

import openpyxl
import pytest

from micro_projects.execution.money.bank.statements import csv as statement_csv
from micro_projects.execution.money.bank.statements.rules import Statement
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused

TODAY = date(2026, 4, 1)
PLAIN = """\
交易日期,借方金额,贷方金额,余额,对方户名,对方账号,摘要,用途,流水号
2026-03-05,4000.00,,96000.00,青禾1号工程有限公司,755900000000011111,转账,FT-LH-2026-901-P1,A1
2026-03-06,,500.00,96500.00,区财政局,,拨入,,A2
"""


def parse_single_statement(text: str | bytes, **balances: Money) -> Statement:
    data = text if isinstance(text, bytes) else text.encode()
    read = statement_csv.read(data, TODAY, **balances)
    assert read.faults == ()
    (statement,) = read.statements
    return statement


def faults(text: str) -> dict[int, str]:
    return {fault.line: fault.why for fault in statement_csv.read(text.encode(), TODAY).faults}


def get_refusal_code(text: str | bytes, **balances: Money) -> str:
    with pytest.raises(Refused) as refusal:
        statement_csv.read(text if isinstance(text, bytes) else text.encode(), TODAY, **balances)
    return refusal.value.refusal.code


def test_a_payment_and_its_return_in_no_clear_order_need_the_balances() -> None:
    text = (
        "交易日期,借方金额,贷方金额,余额,摘要,流水号\n"
        "2026-03-13,,4000.00,100000.00,退汇,A003\n"
        "2026-03-13,4000.00,,96000.00,P1,A002\n"
    )
    assert get_refusal_code(text) == "statement_order_unclear"
    statement = parse_single_statement(text, opening=Money.yuan(100_000))
    assert [line.serial for line in statement.lines] == ["A002", "A003"]
    assert statement.closing == Money.yuan(100_000)


def test_an_empty_balance_is_reported_by_its_row() -> None:
    text = PLAIN.replace("96000.00", "")
    with pytest.raises(Refused) as refused:
        parse_single_statement(text)
    assert (refused.value.refusal.code, refused.value.facts["rows"]) == ("balance_missing", "2")
    balances = {"opening": Money.yuan(100_000), "closing": Money.yuan(96_500)}
    assert len(parse_single_statement(text, **balances).lines) == 2


def test_plain_statement_yields_balances_dates_and_lines() -> None:
    read = parse_single_statement(PLAIN)
    assert (read.opening, read.closing) == (Money.yuan(100_000), Money.yuan(96_500))
    assert (read.since, read.until) == (date(2026, 3, 5), date(2026, 3, 6))
    paid, granted = read.lines
    assert (paid.amount, paid.name, paid.serial) == (Money.yuan(-4_000), "青禾1号工程有限公司", "A1")
    assert "FT-LH-2026-901-P1" in paid.text
    assert granted.amount == Money.yuan(500)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "gb18030", "utf-16"])
@pytest.mark.parametrize("mark", [",", ";", "\t"])
def test_encoding_and_delimiter_do_not_affect_result(encoding: str, mark: str) -> None:
    assert parse_single_statement(PLAIN.replace(",", mark).encode(encoding)) == parse_single_statement(PLAIN)


@pytest.mark.parametrize(
    ("change", "to"),
    [
        ("4000.00", '"4,000.00"'),
        ("4000.00", "４０００．００"),
        ("4000.00", "¥4000"),
        ("2026-03-05", "2026/3/5"),
        ("2026-03-05", "20260305"),
        ("2026-03-05", "2026年3月5日"),
        ("2026-03-05", "2026-03-05 10:11:12"),
        ("2026-03-05", "20260305101112"),
        ("借方金额,贷方金额", "支出,收入"),
        ("借方金额,贷方金额", "借方发生额（支取）,贷方发生额（收入）"),
        ("交易日期", "交易时间"),
        ("对方账号", "收/付方帐号"),
        ("755900000000011111", '"=""755900000000011111"""'),
        ("755900000000011111", "'755900000000011111"),
        ("交易日期,", "莲花社区账户明细,,\n打印时间：2026-04-01,,\n\n交易日期,"),
        ("拨入,,A2\n", "拨入,,A2\n合计,4000.00,500.00,,,,,,\n"),
        ("A1\n", "A1\n\n交易日期,借方金额,贷方金额,余额,对方户名,对方账号,摘要,用途,流水号\n"),
    ],
)
def test_alternative_notations_parse_identically(change: str, to: str) -> None:
    assert change in PLAIN
    read, plain = parse_single_statement(PLAIN.replace(change, to)), parse_single_statement(PLAIN)
    keep = [(line.on, line.amount, line.name, line.number, line.serial) for line in plain.lines]
    assert [(line.on, line.amount, line.name, line.number, line.serial) for line in read.lines] == keep
    assert (read.opening, read.closing) == (plain.opening, plain.closing)


def test_newest_first_statement_is_reordered_chronologically() -> None:
    heading, first, second = PLAIN.splitlines()
    read = parse_single_statement("\n".join([heading, second, first]))
    assert [line.serial for line in read.lines] == ["A1", "A2"]
    assert read.opening == Money.yuan(100_000)


@pytest.mark.parametrize(
    "text",
    [
        "日期,借贷标志,金额,余额\n2026-03-05,借,4000,96000\n2026-03-06,贷,500,96500\n",
        "交易日期[ Transaction Date ],交易金额[ Trade Amount ],交易后余额\n20260305,-4000,96000\n20260306,500,96500\n",
        "日期,支出,收入,余额\n2026-03-05,-4000,,96000\n2026-03-06,,500,96500\n",
    ],
)
def test_single_amount_column_takes_direction_from_marker_or_sign(text: str) -> None:
    assert [line.amount for line in parse_single_statement(text).lines] == [
        Money.yuan(-4_000),
        Money.yuan(500),
    ]


def test_negative_debit_is_parsed_as_credit() -> None:
    read = parse_single_statement("日期,支出,收入,余额\n2026-03-05,4000,,96000\n2026-03-06,-4000,,100000\n")
    assert [line.amount for line in read.lines] == [Money.yuan(-4_000), Money.yuan(4_000)]


def test_amount_without_direction_is_an_error() -> None:
    assert faults("日期,金额,余额\n2026-03-05,4000,96000\n") == {2: statement_csv.NO_WAY}


def test_every_invalid_line_is_reported_with_its_error() -> None:
    wrong = PLAIN + (
        "05/03/2026,1,,1,,,,,B\n2026-02-30,1,,1,,,,,C\n2026-03-07,x,,1,,,,,D\n2026-03-07,1,1,1,,,,,E\n"
        "2026-03-07,,,1,,,,,F\n2027-03-07,1,,1,,,,,G\n2026-03-07,1,,1,,,,,2.02603E+17\n"
        '2026-03-07,"1.234,50",,1,,,,,H\n'
    )
    assert faults(wrong) == {
        4: statement_csv.WHICH_DAY,
        5: statement_csv.BAD_DAY,
        6: statement_csv.BAD_SUM,
        7: statement_csv.TWO_SUMS,
        8: statement_csv.NO_SUM,
        9: statement_csv.LATER,
        10: statement_csv.LOST_SERIAL,
        11: statement_csv.BAD_SUM,
    }


def test_running_balance_detects_removed_or_altered_line() -> None:
    lines = (PLAIN + "2026-03-07,500.00,,96000.00,甲,,,,A3\n").splitlines()
    assert faults("\n".join([*lines[:2], lines[3]])) == {3: statement_csv.BREAKS}
    assert (
        faults("\n".join(lines).replace("4000.00,,", "4000.01,,", 1)) == {}
    )  # the first line opens the file
    assert faults("\n".join(lines).replace(",500.00,96500", ",500.01,96500")) == {3: statement_csv.BREAKS}


def test_file_without_balances_requires_matching_manual_balances() -> None:
    bare = "日期,支出,收入\n2026-03-05,4000,\n2026-03-06,,500\n"
    assert get_refusal_code(bare) == "needs_balances"
    assert get_refusal_code(bare, opening=Money.yuan(1), closing=Money.yuan(1)) == "statement_not_balanced"
    assert parse_single_statement(
        bare, opening=Money.yuan(100_000), closing=Money.yuan(96_500)
    ).until == date(2026, 3, 6)


def test_foreign_currency_and_multiple_accounts_are_rejected() -> None:
    assert faults("日期,支出,收入,币种\n2026-03-05,1,,美元\n") == {2: statement_csv.NOT_YUAN}
    two = "日期,支出,收入,余额,本方账号\n2026-03-05,1,,9,4000021209200001\n2026-03-05,1,,8,4000021209200002\n"
    assert faults(two) == {3: statement_csv.OTHER_OWN}


@pytest.mark.parametrize(
    ("data", "code"),
    [
        (b"", "no_lines"),
        (b"PK\x03\x04 a workbook", "not_a_table"),
        (b"\x00\x01\x02", "not_csv"),
        ("姓名,电话\n甲,1\n".encode(), "no_statement_headings"),
        (PLAIN.splitlines()[0].encode(), "no_lines"),
    ],
)
def test_non_statement_file_is_rejected(data: bytes, code: str) -> None:
    assert get_refusal_code(data) == code


ACCOUNT = "44000000000000000009"
CCB = (
    "账号,账户名称,交易时间,借方发生额/元(支取),贷方发生额/元(收入),余额,币种,对方户名,对方账号,摘要,备注,账户明细编号-交易流水号\n"
    f"{ACCOUNT},莲花社区,20260310 17:07:09,4000.00,0,96000.00,人民币元,青禾,755900000000011111,电子转账,P1,13523\n"
)


@pytest.mark.parametrize(
    "text",
    [
        CCB,
        "[HISTORYDETAIL]\n凭证号,交易时间,对方单位,对方账号,转入金额,转出金额,余额,用途,流水号\n"
        "1,2026-03-10 11:09:16,青禾,755900000000011111,,4000.00,96000.00,P1,13523\n",
        "记账日期,货币,交易金额,联机余额,交易摘要,对手信息,客户摘要,交易流水\n"
        '2026-03-10,CNY,"-4,000.00","96,000.00",转账汇款,青禾 755900000000011111,P1,13523\n',
        "交易日期,交易时间,交易金额,本次余额,对手信息,日 志 号,交易附言\n"
        "20260310,123456,-4000.00,96000.00,青禾 755900000000011111,13523,P1\n",
        "交易日期,主机交易流水号,借方发生额,贷方发生额,账户余额,摘要,对方账号,对方账号名称\n"
        "2026-03-10,13523,4000.00,0.00,96000.00,P1,755900000000011111,青禾\n",
        "交易时间,支出,收入,账户余额,交易对手,收付方账号,用途,流水号\n"
        "2026-03-10 10:00:00,4000.00,,96000.00,青禾,755900000000011111,P1,13523\n",
    ],
)
def test_column_headings_of_major_banks_are_recognized(text: str) -> None:
    (line,) = parse_single_statement(text).lines
    assert (line.on, line.amount, line.balance) == (date(2026, 3, 10), Money.yuan(-4_000), Money.yuan(96_000))
    assert (line.name, line.number, line.serial) == ("青禾", "755900000000011111", "13523")


def test_own_account_number_is_read_from_column() -> None:
    assert parse_single_statement(CCB).account == ACCOUNT


def test_xlsx_and_html_statements_parse_like_csv() -> None:
    book = openpyxl.Workbook()
    book.active.append(["莲花社区账户明细"])
    for cells in csv.reader(io.StringIO(PLAIN)):
        book.active.append(
            [float(cell) if re.fullmatch(r"\d+\.\d+", cell) else cell or None for cell in cells]
        )
    buffer = io.BytesIO()
    book.save(buffer)
    assert [replace(line, line=0) for line in parse_single_statement(buffer.getvalue()).lines] == [
        replace(line, line=0) for line in parse_single_statement(PLAIN).lines
    ]
    rows = "".join(f"<tr><td>{'</td><td>'.join(row.split(','))}</td></tr>" for row in PLAIN.splitlines())
    assert parse_single_statement(
        f"<html><body><table>{rows}</table></body></html>".encode("gbk")
    ) == parse_single_statement(PLAIN)


def test_empty_statement_gets_period_and_requires_equal_balances() -> None:
    heading = PLAIN.splitlines()[0]
    quiet = parse_single_statement(heading, opening=Money.yuan(5), closing=Money.yuan(5))
    assert (quiet.lines, quiet.since, quiet.until) == ((), date(2026, 3, 31), date(2026, 3, 31))
    quiet = parse_single_statement(
        f"起止日期：20260201-20260228\n{heading}", opening=Money.yuan(5), closing=Money.yuan(5)
    )
    assert (quiet.since, quiet.until) == (date(2026, 2, 1), date(2026, 2, 28))
    assert get_refusal_code(heading, opening=Money.yuan(5), closing=Money.yuan(6)) == "statement_not_balanced"


def test_mangled_numbers_extra_cells_and_wrong_units_are_rejected() -> None:
    assert faults(PLAIN.replace("755900000000011111", "7.559E+17")) == {2: statement_csv.LOST_NUMBER}
    assert faults("日期,支出,收入,余额\n2026-03-05,4,000.00,,96,000.00\n") == {2: statement_csv.TOO_WIDE}
    assert (
        get_refusal_code("日期,支出（万元）,收入（万元）\n2026-03-05,0.40,\n") == "statement_in_ten_thousands"
    )
    broken = '日期,支出,收入,余额,"对方\n户名"\n2026-03-05,4000,,96000,甲\n2026-03-06,x,,96000,乙\n'
    assert faults(broken) == {3: statement_csv.BAD_SUM}


def test_zero_amount_line_is_skipped_with_note() -> None:
    read = statement_csv.read((PLAIN + "2026-03-21,0.00,0.00,96500.00,,,利息税,,A3\n").encode(), TODAY)
    assert len(read.statements[0].lines) == 2
    assert read.notes[0].facts == {"rows": "4"}


def test_manual_column_mapping_is_applied() -> None:
    renamed = (
        PLAIN.replace("交易日期,借方金额", "哪天,付了")
        .replace("对方户名", "给谁")
        .replace("摘要,用途", "事由,网点")
    )
    assert [line.amount for line in parse_single_statement(renamed).lines] == [
        line.amount for line in parse_single_statement(PLAIN).lines
    ]
    column_mapping = {"哪天": "on", "付了": "out", "给谁": "name", "事由": "text"}
    read = statement_csv.read(renamed.encode(), TODAY, told=column_mapping)
    assert read.notes[0].facts["heading"] == "网点"  # guessed, because it holds a payment code
    assert [replace(line, text="") for line in read.statements[0].lines] == [
        replace(line, text="") for line in parse_single_statement(PLAIN).lines
    ]
    assert read.statements[0].lines[0].text == parse_single_statement(PLAIN).lines[0].text
    left = statement_csv.read(renamed.encode(), TODAY, told={**column_mapping, "网点": "", "对方账号": ""})
    assert (left.unread, left.statements[0].lines[0].number) == ([], "")
    assert [note.why for note in left.notes] == [statement_csv.NO_OWN]


@pytest.mark.parametrize(
    ("out", "back"),
    [
        ("2026-03-05,,", "2026-03-06,,"),
        ("2026-03-05 9:10:00,,", "2026-03-05 15:00:00,,"),
        ("2026-03-05,,0008", "2026-03-05,,0011"),
    ],
)
@pytest.mark.parametrize("way", [1, -1])
def test_two_offsetting_lines_are_ordered_oldest_first(out: str, back: str, way: int) -> None:
    lines = [f"{out},4000,,96000", f"{back},,4000,100000"][::way]
    read = parse_single_statement("\n".join(["交易日期,摘要,流水号,支出,收入,余额", *lines]))
    assert (read.opening, read.closing) == (Money.yuan(100_000), Money.yuan(100_000))


@pytest.mark.parametrize("typed", ["opening", "closing"])
def test_manual_balance_resolves_ambiguous_line_order(typed: str) -> None:
    text = "交易日期,支出,收入,余额\n2026-03-05,,4000,100000\n2026-03-05,4000,,96000"
    assert parse_single_statement(text, **{typed: Money.yuan(100_000)}).lines[0].amount == Money.yuan(-4_000)


@pytest.mark.parametrize("below", ["\u2212{}", "－{}", "({})", "（¥{}）", "{}-", "¥-{}"])
def test_negative_amount_notations_are_parsed(below: str) -> None:
    out, nought = below.format("1250.50"), below.format("0.00")
    one_column = f"交易日期,金额,余额\n2026-03-05,{out},{below.format('250.50')}\n2026-03-06,{nought},\n"
    two_columns = f"交易日期,支出,收入,余额\n2026-03-05,{out},,{below.format('250.50')}\n"
    for read in (parse_single_statement(one_column), parse_single_statement(two_columns)):
        assert ([line.amount for line in read.lines], read.opening) == ([Money(-125050)], Money.yuan(1000))


@pytest.mark.parametrize("typed", ["(-4000.00)", "-4000.00-", "(4000.00", "(见附言)"])
def test_amount_with_two_signs_or_unmatched_bracket_is_rejected(typed: str) -> None:
    (fault,) = statement_csv.read(PLAIN.replace("500.00,9", f"{typed},9").encode(), TODAY).faults
    assert (fault.line, fault.why, fault.facts) == (3, statement_csv.BAD_SUM, {"typed": typed})


@pytest.mark.parametrize(
    ("change", "to"),
    [
        ("A2\n", "A2\n总收入笔数,总收入金额,总支出笔数,总支出金额\n1,500.00,1,4000.00\n"),
        ("A2\n", "A2\n借方交易笔数:,1,借方交易金额:,4000.00\n"),
        ("A2\n", "A2\n借方发生总额,4000.00\n温馨提示：请及时核对\n"),
        ("A2\n", "A2\n2026-03-31,,,96500.00,,,期末余额,,\n"),
        ("流水号\n", "流水号\n2026-03-01,,,100000.00,,,承前余额,,\n"),
    ],
)
def test_total_and_carried_balance_rows_are_skipped(change: str, to: str) -> None:
    read = parse_single_statement(PLAIN.replace(change, to))
    assert [line.amount for line in read.lines] == [Money.yuan(-4_000), Money.yuan(500)]


def test_undated_line_after_totals_is_reported() -> None:
    assert faults(PLAIN + "总笔数,2\n,25.00,,96475.00,,,手续费,,A3\n") == {5: statement_csv.NO_DAY}


@pytest.mark.parametrize("both", ["收(付)方", "收（付）方"])
def test_combined_payee_payer_column_is_read_as_counterparty(both: str) -> None:
    headings = f"账号,交易日,交易类型,借方金额,贷方金额,余额,{both}名称,{both}账号"
    read = parse_single_statement(
        f"{headings}\n{ACCOUNT},2026-03-10,对公转账,4000,,96000,青禾,755900000000011111"
    )
    assert (read.account, read.lines[0].name, read.lines[0].number) == (ACCOUNT, "青禾", "755900000000011111")


@pytest.mark.parametrize(
    "above",
    [
        f"查询账号[ Inquirer account number ],{ACCOUNT}\t",
        f"账号:{ACCOUNT[:2]}-{ACCOUNT[2:]},户名:莲花社区",
        f"账号：{ACCOUNT},2026年3月",
        "账号,4400 0000 0000 0000 0009\n20260301-20260331",
    ],
)
def test_own_account_number_is_read_from_preamble(above: str) -> None:
    assert parse_single_statement(f"{above}\n{PLAIN}").account == ACCOUNT


def test_account_number_in_empty_statement_is_not_parsed_as_date() -> None:
    text = f"账号：4000020120315001234\n{PLAIN.splitlines()[0]}"
    quiet = parse_single_statement(text, opening=Money.yuan(5), closing=Money.yuan(5))
    assert (quiet.since, quiet.until) == (date(2026, 3, 31), date(2026, 3, 31))


@pytest.mark.parametrize(
    ("lines", "yuan"),
    [
        ("收费,-25,975", [-25]),
        ("转账,-25,975 付息,5,980", [-25, 5]),
        ("往账,-25,975 往账,25,1000 来账,5,1005", [-25, 25, 5]),
        ("借,-25,975 贷,5,980", [-25, 5]),
        ("借,25,975 借,-25,1000 贷,5,1005 贷,-5,1000", [-25, 25, 5, -5]),
        ("借,25,975 贷,-5,980", [-25, 5]),
        ("贷,-5,1005 借,25,980", [5, -25]),
        ("往账,25,975 来账,+5,980", [-25, 5]),
        ("付息,+5,1005", [5]),
        ("转出,25,975 转入,5,980", [-25, 5]),
        ("支出（转账）,25,975 收入（利息）,5,980", [-25, 5]),
    ],
)
def test_signed_amounts_are_parsed_alongside_transaction_type_column(lines: str, yuan: list[int]) -> None:
    rows = [f"2026-03-0{day},{line}" for day, line in enumerate(lines.split(), 1)]
    read = parse_single_statement("\n".join(["交易日期,交易类型,交易金额,余额", *rows]))
    assert [line.amount for line in read.lines] == [Money.yuan(amount) for amount in yuan]
    assert read.opening == Money.yuan(1_000)


def test_transaction_type_with_unsigned_amount_is_direction_error() -> None:
    assert faults("交易日期,交易类型,交易金额,余额\n2026-03-05,转账,25,975") == {2: statement_csv.NO_WAY}


def test_bracketed_payee_payer_heading_is_recognized() -> None:
    read = parse_single_statement(PLAIN.replace("对方户名,对方账号", "收(付)款人名称,收(付)款人账号"))
    assert (read.lines[0].name, read.lines[0].number) == ("青禾1号工程有限公司", "755900000000011111")


@pytest.mark.parametrize(("out", "text"), [("####", "期末余额"), ("", "上期电费")])
def test_last_line_without_amount_is_reported_not_skipped(out: str, text: str) -> None:
    assert list(faults(f"{PLAIN}2026-03-07,{out},,96000.00,,,{text},,A3\n")) == [4]


def test_non_yuan_unit_is_rejected_anywhere_in_header() -> None:
    heading, line = "日期,支出,收入,余额\n", "2026-03-05,0.40,,9.60\n"
    for lines in (
        f"账户明细,,,单位：万元\n{heading}",
        f"单位：千元\n{heading}",
        f",发生额（万元）,,\n{heading}",
        f"{heading},千元,千元,千元\n",
        "日期,支出（千元）,收入（千元）,余额\n",
    ):
        assert get_refusal_code(lines + line) == "statement_in_ten_thousands"
    for above in ("单位：元", "单位：万元村委会", "授信额度（万元）,50"):
        assert parse_single_statement(f"{above}\n{heading}{line}").closing == Money(960)
