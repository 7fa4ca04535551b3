"""Tables are parsed as intended, or each error is reported with its row."""

from __future__ import annotations

import io
import zipfile
from datetime import date
from pathlib import Path

import openpyxl
import pytest
from openpyxl.cell.rich_text import CellRichText, TextBlock
from openpyxl.cell.text import InlineFont
from openpyxl.comments import Comment

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.tables import (
    Column,
    Table,
    cell_details,
    cell_types,
    read,
    read_workbook,
    reading,
    spreadsheet,
)
from micro_projects.tables.delimited import decoded
from micro_projects.tables.workbook import pasted

PEOPLE = Table(
    (
        Column("name", "姓名", cell_types.NAME, required=True),
        Column("number", "证件号码", cell_types.IDENTITY, ("身份证号", "身份证"), required=True),
        Column("phone", "电话", cell_types.PHONE, ("手机",)),
        Column("household", "户号", cell_types.HOUSEHOLD, required=True),
        Column("paid", "金额", cell_types.AMOUNT),
    )
)
LINES = "姓名,证件号码,电话,户号\n张莲,999999195603050121,13800000001,1-101\n李禾,999999198807210215,,1-102\n"
GOOD = [("张莲", "999999195603050121", "13800000001", "1-101"), ("李禾", "999999198807210215", "", "1-102")]


def cells(found) -> list[tuple[str, ...]]:
    return [tuple(row.cells[key] for key in ("name", "number", "phone", "household")) for row in found.rows]


def read_data(text: str | bytes, table: Table = PEOPLE, **mapping):
    return read(read_workbook(text if isinstance(text, bytes) else text.encode()), table, mapping)


def xlsx(*rows, merge: str = "", title: str = "名册", more=()) -> bytes:
    book = openpyxl.Workbook()
    sheet = book.active
    sheet.title = title
    for row in rows:
        sheet.append(row)
    if merge:
        sheet.merge_cells(merge)
    for name, others in more:
        other = book.create_sheet(name)
        for row in others:
            other.append(row)
    kept = io.BytesIO()
    book.save(kept)
    return kept.getvalue()


ROWS = [line.split(",") for line in LINES.splitlines()]


def test_nul_padding_is_stripped_from_cells():
    """NUL, as a workbook writes it: PostgreSQL holds none, and `1-101` would be two households."""
    assert cells(read_data(xlsx(*([f"{cell}_x0000__x0000_" for cell in row] for row in ROWS)))) == GOOD


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "gb18030", "utf-16"])
@pytest.mark.parametrize("mark", [",", "\t", ";", "，", "|"])
def test_text_table_is_read_in_any_encoding_and_delimiter(encoding, mark):
    found = read_data(LINES.replace(",", mark).replace("\n", "\r\n").encode(encoding))
    assert cells(found) == GOOD
    assert not found.faults + found.notes


@pytest.mark.parametrize(
    "data",
    [
        xlsx(*ROWS),
        xlsx(["莲花社区居民名册"], [], *ROWS, merge="A1:D1"),
        (
            "<html><body><table>" + "".join(f"<tr><td>{'<td>'.join(row)}</tr>" for row in ROWS) + "</table>"
        ).encode("gbk"),
        (
            "<table><tr><td>名册<table>"
            + "".join(f"<tr><td>{'<td>'.join(row)}</tr>" for row in ROWS)
            + "</table></td></tr></table>"
        ).encode(),
        LINES.replace("姓名", "姓 名*").replace("证件号码", "身份证号（必填）").encode(),
        ("莲花社区居民名册,,,\n填表说明：电话可空；户号必填,,,\n" + LINES).encode(),
        ("sep=;\n" + LINES.replace(",", ";")).encode(),
        ("序号," + LINES.replace("\n张", "\n1,张").replace("\n李", "\n2,李") + "3,,,,\n").encode(),
    ],
)
def test_heading_row_is_found_in_any_position(data):
    assert cells(read_data(data)) == GOOD


def test_two_line_headings_are_combined():
    rows = [["姓名", "证件", "", "住址", ""], ["", "类型", "号码", "户号", "电话"]]
    found = read_data(xlsx(*rows, ["张莲", "身份证", "999999195603050121", "1-101", "13800000001"]))
    assert cells(found) == GOOD[:1]
    assert [note.facts["heading"] for note in found.notes] == ["证件类型"]


def test_totals_signatures_and_repeated_headings_are_skipped_with_note():
    found = read_data(LINES + ROWS_AGAIN + "合计,2人,,\n,,制表人：,王一\n")
    assert cells(found) == GOOD
    assert [note.facts["rows"] for note in found.notes] == ["4、5、6"]


def test_total_in_row_number_column_is_skipped():
    found = read_data("序号,姓名,证件号码,户号\n1,张莲,999999195603050121,1-101\n合计,1人,,\n")
    assert len(found.rows) == 1
    assert not found.faults


def test_title_row_is_not_merged_into_headings():
    found = read_data(
        "莲花社区名册,,,,\n" + LINES.replace("户号\n", "户号,备注\n").replace("1-102\n", "1-102,搬走了\n")
    )
    assert [note.facts["heading"] for note in found.notes] == ["备注"]


ROWS_AGAIN = LINES.splitlines()[0] + "\n"


def test_merged_cell_applies_to_each_of_its_rows():
    rows = [*ROWS[:2], ["李禾", "999999198807210215", "", None]]
    found = read_data(xlsx(*rows, merge="D2:D3"))
    assert [row.cells["household"] for row in found.rows] == ["1-101", "1-101"]
    assert [note.facts["heading"] for note in found.notes] == ["户号"]
    found = read_data(LINES.replace("1-102", ""))
    assert "取消合并" in found.faults[0].why


def test_reported_row_numbers_match_spreadsheet():
    found = read_data('姓名,证件号码,"电\n话",户号\n\n张莲,999999195603050121,,1-101\n李禾,x,,1-102\n')
    assert [row.line for row in found.rows] == [3]
    assert [fault.line for fault in found.faults] == [4]


def test_unread_columns_and_extra_cells_are_reported():
    text = LINES.replace("户号\n", "户号,备注\n").replace("1-102\n", "1-102,搬走了\n")
    assert [note.facts["heading"] for note in read_data(text).notes] == ["备注"]
    assert not read_data(text, 备注="").notes
    strict = Table(PEOPLE.columns, strict=True)
    with pytest.raises(Refused) as refused:
        read_data(text, strict)
    assert refused.value.facts["heading"] == "备注"
    beyond = read_data(LINES.replace("13800000001", "13800000001,13900000001"))
    assert [fault.line for fault in beyond.faults] == [2]
    assert "逗号" in beyond.faults[0].why
    bare = read_data(xlsx(ROWS[0], [*ROWS[1], "搬走了"]))
    assert bare.faults[0].facts["cell"] == "E2"


def test_unknown_heading_can_be_mapped_manually():
    text = LINES.replace("户号", "门牌")
    with pytest.raises(Refused) as refused:
        read_data(text)
    assert refused.value.facts["missing"] == "户号"
    assert "门牌" in refused.value.facts["there"]
    assert cells(read_data(text, 门牌="household")) == GOOD


def test_duplicate_heading_is_refused_unless_values_agree():
    text = "姓名,证件号码,户号,户号\n张莲,999999195603050121,1-101,1-102\n"
    with pytest.raises(Refused) as refused:
        read_data(text)
    assert refused.value.refusal.code == "column_twice"
    assert not read_data(text.replace("1-102", "1-101")).faults


def test_sheet_is_chosen_by_content_or_name_and_ambiguity_is_refused():
    other = [["说明"], ["请填写名册"]]
    assert cells(read_data(xlsx(*ROWS, more=[("说明", other), ("空表", ROWS[:1])]))) == GOOD
    twice = xlsx(*ROWS, more=[("去年", ROWS)])
    with pytest.raises(Refused) as refused:
        read_data(twice)
    assert refused.value.facts["sheets"] == "名册、去年"
    assert cells(read_data(twice, Table(PEOPLE.columns, sheets=("名册",)))) == GOOD


def test_ods_and_xls_files_are_read():
    assert cells(read_data(ods(ROWS))) == GOOD
    assert cells(read_data((Path(__file__).parent / "roll.xls").read_bytes())) == GOOD


def test_pasted_tab_separated_rows_are_read():
    assert cells(read(pasted(LINES.replace(",", "\t")), PEOPLE)) == GOOD


@pytest.mark.parametrize(
    ("kind", "cell", "value"),
    [
        (cell_types.IDENTITY, "９９９９９９ 19560305 0121", "999999195603050121"),
        (cell_types.IDENTITY, "'99999919560305005ｘ", "99999919560305005X"),
        (cell_types.IDENTITY, "A123456(7)", "A1234567"),
        (cell_types.PHONE, "138 0000 0051", "13800000051"),
        (cell_types.PHONE, 13800000051.0, "13800000051"),
        (cell_types.PHONE, "+86 138-0000-0051", "13800000051"),
        (cell_types.PHONE, "（0755）80000004", "0755-80000004"),
        (cell_types.PHONE, "0755－80000004", "0755-80000004"),
        (cell_types.PHONE, "无", ""),
        (cell_types.DAY, "2026/3/5", date(2026, 3, 5)),
        (cell_types.DAY, "２０２６年3月5日", date(2026, 3, 5)),
        (cell_types.DAY, "2026.3.5", date(2026, 3, 5)),
        (cell_types.DAY, 20260305.0, date(2026, 3, 5)),
        (cell_types.DAY, date(2026, 3, 5), date(2026, 3, 5)),
        (cell_types.day_or("长期"), "长期", None),
        (cell_types.AMOUNT, "￥1,200.00", Money(120000)),
        (cell_types.AMOUNT, "-1200.5元", Money(-120050)),
        (cell_types.AMOUNT, 1200.1, Money(120010)),
        (cell_types.AMOUNT, "1.2万元", Money(1200000)),
        (cell_types.HOUSEHOLD, "１－１０１", "1-101"),
        (cell_types.HOUSEHOLD, 101.0, "101"),
        (cell_types.NAME, "陈　一", "陈一"),
        (cell_types.NAME, "张莲（户主）", "张莲"),
        (cell_types.NAME, "𬱖一", "𬱖一"),
        (cell_types.YES_NO, "是", True),
        (cell_types.YES_NO, "0.0", False),
    ],
)
def test_cells_are_parsed_by_column_type(kind, cell, value):
    assert kind.read(cell, cell_types.ColumnFormat("")) == value


@pytest.mark.parametrize(
    ("kind", "cell", "why"),
    [
        (cell_types.IDENTITY, "9.99999E+17", cell_types.LOST),
        (cell_types.IDENTITY, 999999195603050121.0, cell_types.LOST),
        (cell_types.IDENTITY, "999999197504010000", cell_types.CUT),
        (cell_types.IDENTITY, "999999195603050122", cell_types.WRONG_ID),
        (cell_types.IDENTITY, "ABOUT999999195603050121", cell_types.NOT_ID),
        (cell_types.PHONE, "1.38E+10", cell_types.LOST),
        (cell_types.PHONE, "13800000001/13800000002", cell_types.TWO_PHONES),
        (cell_types.HOUSEHOLD, "1月10日", cell_types.BECAME_DATE),
        (cell_types.HOUSEHOLD, "10-Jan", cell_types.BECAME_DATE),
        (cell_types.HOUSEHOLD, date(2026, 1, 10), cell_types.BECAME_DATE),
        (cell_types.DAY, "3/5/2026", cell_types.WHICH_DAY),
        (cell_types.DAY, "46086", cell_types.DAY_COUNT),
        (cell_types.DAY, "2026-02-30", cell_types.NOT_DAY),
        (cell_types.AMOUNT, "10,00", cell_types.NOT_AMOUNT),
        (cell_types.AMOUNT, "1.234", cell_types.NOT_AMOUNT),
        (cell_types.NAME, "张莲（已迁出）", cell_types.NAME_REMARK),
    ],
)
def test_cells_mangled_by_spreadsheet_give_specific_errors(kind, cell, why):
    with pytest.raises(cell_types.CellError) as wrong:
        kind.read(cell, cell_types.ColumnFormat(""))
    assert wrong.value.why == why


def test_amount_is_scaled_when_heading_says_ten_thousand_yuan():
    text = LINES.replace("户号\n", "户号,金额（万元）\n").replace("1-101\n", "1-101,0.4\n")
    assert read_data(text).rows[0].cells["paid"] == Money.yuan(4000)


CONTENT = """<?xml version="1.0" encoding="UTF-8"?><office:document-content
 xmlns:office="urn:oasis:names:tc:opendocument:xmlns:office:1.0"
 xmlns:text="urn:oasis:names:tc:opendocument:xmlns:text:1.0"
 xmlns:table="urn:oasis:names:tc:opendocument:xmlns:table:1.0"><office:body><office:spreadsheet>
 <table:table table:name="名册">%s</table:table></office:spreadsheet></office:body></office:document-content>"""


MANIFEST = """<?xml version="1.0" encoding="UTF-8"?>
<manifest:manifest xmlns:manifest="urn:oasis:names:tc:opendocument:xmlns:manifest:1.0"/>"""


def ods(rows, times: int = 1) -> bytes:
    cell = '<table:table-cell office:value-type="string" table:number-columns-repeated="%d"><text:p>%s</text:p></table:table-cell>'
    lines = [
        "<table:table-row>" + "".join(cell % (1, c) if c else "<table:table-cell/>" for c in row)
        for row in rows
    ]
    lines[-1] += cell % (times, "1") if times > 1 else ""
    empty = '<table:table-row table:number-rows-repeated="1048000"><table:table-cell table:number-columns-repeated="1024"/></table:table-row>'
    kept = io.BytesIO()
    with zipfile.ZipFile(kept, "w") as packed:
        packed.writestr("mimetype", "application/vnd.oasis.opendocument.spreadsheet")
        packed.writestr("META-INF/manifest.xml", MANIFEST)
        packed.writestr("content.xml", CONTENT % ("</table:table-row>".join([*lines, empty])))
    return kept.getvalue()


def xlsx_with_wrong_size() -> bytes:
    """A sheet that declares one byte less than it unpacks to."""
    good = xlsx(*ROWS)
    packed = zipfile.ZipFile(io.BytesIO(good)).getinfo("xl/worksheets/sheet1.xml")
    size = packed.file_size.to_bytes(4, "little")
    return good.replace(size, (packed.file_size - 1).to_bytes(4, "little"))


def xlsx_with_stray_cells() -> bytes:
    """Each sheet is within the limit on cells."""
    book = openpyxl.Workbook()
    for _ in range(16):
        sheet = book.create_sheet()
        sheet["A1"], sheet["Z190000"] = "姓名", "x"
    kept = io.BytesIO()
    book.save(kept)
    return kept.getvalue()


def xlsx_with_distant_cell() -> bytes:
    book = openpyxl.Workbook()
    book.active["A1"], book.active["XFD1048576"] = "姓名", "x"
    kept = io.BytesIO()
    book.save(kept)
    return kept.getvalue()


@pytest.mark.parametrize(
    ("data", "code"),
    [
        (b"", "no_lines"),
        (b"%PDF-1.7", "not_a_table"),
        (b"\xd0\xcf\x11\xe0" + bytes(508), "not_a_table"),
        (b"PK\x03\x04" + bytes(100), "not_a_table"),
        (xlsx_with_wrong_size(), "not_a_table"),
        (xlsx_with_distant_cell(), "table_too_big"),
        (ods(ROWS * 200, 900_000), "table_too_big"),
        pytest.param(xlsx_with_stray_cells(), "table_too_big", id="many sheets"),
        pytest.param(b"a,b" + b"\n" * 1_100_000, "table_too_big", id="many lines"),
        pytest.param(b"<table><tr ss:index=1100000><td>a</table>" * 2, "table_too_big", id="many tables"),
        (b"\x00\x01\x02\xff\xfe" * 20, "not_csv"),
        (('姓名,证件号码,户号\n"张莲,1,2\n' + "李禾,1,2\n" * 9).encode(), "open_quote"),
        (LINES.splitlines()[0].encode(), "no_lines"),
        ("一,二\n1,2\n".encode(), "no_column"),
    ],
)
def test_unreadable_file_is_refused_with_cause(data, code):
    with pytest.raises(Refused) as refused:
        read_data(data)
    assert refused.value.refusal.code == code


def test_formula_without_cached_value_is_an_error_only_in_used_cells():
    total = ["合计", "", "", "=COUNTA(D2:D3)"]
    assert cells(read_data(xlsx(*ROWS, total))) == GOOD
    sheet = ("辖区", [["社区", "户数"], ["柳荫社区", "=SUM(A1:A2)"]])
    assert cells(read_data(xlsx(*ROWS, more=[sheet]))) == GOOD
    found = read_data(xlsx(*ROWS, ["张莲", "=B2", "", "1"]))
    assert [(fault.line, "公式" in fault.why) for fault in found.faults] == [(4, True)]


def test_table_over_row_limit_is_refused():
    with pytest.raises(Refused) as refused:
        read_data(LINES, Table(PEOPLE.columns, most=1))
    assert refused.value.facts == {"rows": 2, "most": 1}


def test_nul_padding_is_dropped_and_unmarked_utf16_refused() -> None:
    text = "姓名,户号\n" + "".join(f"张一{n},1-{n}\n" for n in range(40))
    assert decoded(text.encode().replace("张一1,".encode(), "张一1\0,".encode())) == text
    for encoding in ("utf-16-le", "utf-16-be"):  # 一 has a zero byte too
        with pytest.raises(Refused, match="not_csv"):  # unmarked, so it must not pass for padded GB18030
            decoded(text.encode(encoding))


@pytest.mark.parametrize("encoding", ["utf-8", "gb18030"])
@pytest.mark.parametrize(
    "text", ["*姓名,房号", "#账号：1", "姓名,房号\n（：,）：", "姓名,房号\n★×②,éü", "𬱖一"]
)
def test_short_text_with_symbols_is_decoded_exactly(text, encoding) -> None:
    assert decoded(text.encode(encoding)) == text


def test_hidden_and_struck_rows_are_skipped_in_ods_html_and_rich_text():
    book = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(ods(ROWS))) as plain, zipfile.ZipFile(book, "w") as hiding:
        for name in plain.namelist():
            parts = plain.read(name).rsplit(b"<table:table-row>", 1)
            hiding.writestr(name, b'<table:table-row table:visibility="filter">'.join(parts))
    html = "<table>" + "".join(f"<tr><td>{'<td>'.join(row)}</tr>" for row in ROWS) + "</table>"
    struck = CellRichText(TextBlock(InlineFont(strike=True), "李禾"))
    for data in (
        book.getvalue(),
        html.replace("李禾", "<s>李禾</s>"),
        xlsx(*ROWS[:2], [struck, *ROWS[2][1:]]),
    ):
        found = read_data(data)
        assert (cells(found), found.notes[0].facts["rows"]) == (GOOD[:1], "3")


def test_comments_are_noted_and_bounded(monkeypatch):
    book = openpyxl.load_workbook(io.BytesIO(xlsx(*ROWS)))
    book.active["A3"].comment = Comment("已故" * 500, "物业")
    book.save(commented := io.BytesIO())
    note = f"<office:annotation><text:p>{'已故' * 500}</text:p></office:annotation><text:p>李禾"
    with (
        zipfile.ZipFile(io.BytesIO(ods(ROWS))) as plain,
        zipfile.ZipFile(annotated := io.BytesIO(), "w") as copy,
    ):
        for name in plain.namelist():
            copy.writestr(name, plain.read(name).decode().replace("<text:p>李禾", note))
    for data in (commented.getvalue(), annotated.getvalue()):
        loaded = read_workbook(data)
        assert loaded.sheets[0].comments == {2: {0: "已故" * 100}}
        found = read(loaded, PEOPLE)
        assert (cells(found), found.notes[0].why, found.notes[0].facts["rows"]) == (
            GOOD,
            reading.COMMENTED,
            "3",
        )
    monkeypatch.setattr(spreadsheet, "MOST_COMMENTS", 0)
    for data in (commented.getvalue(), annotated.getvalue()):
        with pytest.raises(Refused) as refused:
            read_workbook(data)
        assert refused.value.refusal is spreadsheet.TOO_MUCH


def test_position_of_a_comment_is_not_its_text():
    note = '<comment ref="B6"><text><t>已故</t></text><commentPr><xdr:col>2</xdr:col></commentPr></comment>'
    assert [*cell_details.iter_xlsx_comments(note.encode())] == [(5, 1, "已故")]


def test_trailing_commas_and_missing_headings_are_tolerated():
    assert cells(read_data(LINES.replace("1-101", "1-101,,") + "合计,2人,\n")) == GOOD
    assert cells(read_data(LINES.partition("\n")[2], **{"@D": "household"})) == GOOD
