"""PDFs: reproducible bytes, escaped text, missing glyphs, embedded fonts and standards."""

from __future__ import annotations

import hashlib
import json
import os
import subprocess
import sys
from datetime import datetime
from io import BytesIO
from typing import Any

import pypdf
import pypdfium2
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from micro_projects.web.pdf import compiler, documents
from micro_projects.web.pdf.render import pages, printable, typeset, typeset_on_one_page, unprintable

AT = datetime.fromisoformat("2026-03-02T09:00+08:00")


def document(*pieces: documents.Data, **more: Any) -> dict[str, Any]:
    frame = {"title": "会议纪要", "office": "莲花社区 · 民生微实事", "mark": "FT-LH-2026-S01"}
    return {**frame, "paper": "a4", "pieces": list(pieces), **more}


def read(pdf: bytes) -> str:
    """Its text in reading order, without the breaks that lines and spacing make."""
    text = "".join(page.extract_text() for page in pypdf.PdfReader(BytesIO(pdf)).pages)
    return "".join(text.replace("\u200b", "").split())


def squeezed(text: str) -> str:
    return "".join(text.split())


ORDINARY = document(
    documents.lead("会议定于2026年3月5日召开。"),
    documents.facts([("时间", "19:00"), ("地点", "二楼议事厅"), ("备注", "")]),
    documents.table(
        "议题", [("序号", "text"), ("内容", "text"), ("金额", "money")], [[1, "楼道灯", "¥12,000.00"]]
    ),
    documents.numbered(["第一段。", "第二段。"], [[], ["更正：十五人。"]]),
    documents.blanks("其他", 2),
    documents.signatures(["召集人", "日期"]),
)


def test_pdf_bytes_are_reproducible_across_processes() -> None:
    pdf = typeset("document", ORDINARY, dated=AT)
    assert typeset("document", ORDINARY, dated=AT) == pdf
    code = (
        "import sys, json, hashlib, datetime; from micro_projects.web.pdf.render import typeset; "
        "data = json.load(sys.stdin); "
        f"at = datetime.datetime.fromisoformat({AT.isoformat()!r}); "
        "print(hashlib.sha256(typeset('document', data, dated=at)).hexdigest())"
    )
    environment = {**os.environ, "TZ": "America/Lima", "LC_ALL": "C"}
    result = subprocess.run(
        [sys.executable, "-c", code],
        input=json.dumps(ORDINARY),
        capture_output=True,
        text=True,
        check=True,
        env=environment,
    )
    assert result.stdout.strip() == hashlib.sha256(pdf).hexdigest()
    assert typeset("document", {**ORDINARY, "title": "别的"}, dated=AT) != pdf


def test_pdf_text_is_complete_and_in_reading_order() -> None:
    text = read(typeset("document", ORDINARY, dated=AT))
    order = "会议纪要 会议定于 时间 19:00 地点 议题 序号 楼道灯 ¥12,000.00 第一段 第二段 更正 其他 召集人 FT-LH-2026-S01 第1页，共1页"
    places = [text.index(word) for word in order.split()]
    assert places == sorted(places)
    assert "备注" not in text  # a fact without a value is no line


HOSTILE = (
    '#import "x.typ": *',
    "#{ while true {} }",
    '#read("/etc/passwd") #eval("1") #sys.inputs',
    "$ x^2 $ *b* _i_ `raw` = 题 - 点 + 数 / 项 @ref <label> ~ \\ \\u{41} \\#",
    "]] } ) \" ' // 不是注释 /* 也不是 */",
    "<script>alert(1)</script> & &amp; {{ 7*7 }} {% raw %}",
    '=HYPERLINK("http://x")',
    "%(name)s %s {} {0}",
)


@pytest.mark.parametrize("text", HOSTILE)
def test_typst_markup_in_user_text_is_printed_literally(text: str) -> None:
    everywhere = document(
        documents.lead(text),
        documents.heading(text),
        documents.facts([(text, text)]),
        documents.table(text, [(text, "text"), ("金额", "money")], [[text, text]]),
        documents.numbered([text], [[text]]),
        documents.signatures([text]),
        title=text,
        mark=text,
        office=text,
    )
    shown = read(typeset("document", everywhere, dated=AT))
    assert shown.count(squeezed(text)) >= 8
    assert "莲花" not in shown


def test_user_text_cannot_read_server_files() -> None:
    """The template cannot leave its folder, whatever the data says."""
    shown = read(typeset("document", document(documents.prose('#read("../../config.py")')), dated=AT))
    assert "SECRET_KEY" not in shown
    assert "#read" in shown


@pytest.mark.parametrize(
    ("typed", "on_paper"),
    [
        ("王𠮷", "王〓"),
        ("修好了👍🏽", "修好了〓〓"),
        ("家👨‍👩‍👧", "家〓〓〓"),
        ("⅔的成员", "2/3的成员"),
        ("宽1⅓米", "宽1 1/3米"),
        ("⅓2", "1/3 2"),
        ("10⁵次", "10^5次"),
        ("10¹⁵和10⁶2", "10^15和10^6 2"),
        ("101₂和CO₂", "101_2和CO2"),
        ("10²和½和①", "10²和½和①"),
        ("\u202e倒着\u2066写\u200f", "倒着写"),
        ("空\x00字\x07符\x1b[31m", "空字符[31m"),
        ("سلام", "〓〓〓〓"),
        ("换\r\n行\u2028段", "换\n行\n段"),
        ("表\t格", "表 格"),
        ("\ud800单个代理", "〓单个代理"),
        ("\ue000私用区", "〓私用区"),
        ("王\U000f0001", "王〓"),
        ("〓", "〓"),
    ],
)
def test_invisible_characters_are_dropped_and_missing_glyphs_marked(typed: str, on_paper: str) -> None:
    assert printable(typed) == on_paper
    assert bool(unprintable(typed)) == ("〓" in on_paper and typed != "〓")
    assert squeezed(on_paper) in read(typeset("document", document(documents.lead(typed)), dated=AT))


def test_pdf_lists_characters_missing_from_font() -> None:
    shown = read(typeset("document", document(documents.lead("王𠮷和𠮷田")), dated=AT))
    assert "字库没有（U+20BB7）" in shown
    assert "字库没有" not in read(typeset("document", document(documents.lead("王小明")), dated=AT))
    assert unprintable({"a": ["𠮷", {"b": "𠮷👍"}], "n": 3}) == sorted("𠮷👍")


def test_a_long_address_is_copied_as_it_is() -> None:
    address = "https://minsheng.example.org/notices/FT-LH-2026-002-E4"
    pdf = typeset("document", document(documents.facts([("网上", address)])), dated=AT)
    assert address in pypdfium2.PdfDocument(pdf)[0].get_textpage().get_text_bounded()


@pytest.mark.parametrize("count", [22, 25, 28, 31, 34])
def test_signatures_keep_the_end_of_the_text_on_their_page(count: int) -> None:
    ending = (
        documents.numbered(["发言。"] * count + ["散会。"]),
        documents.prose("纪要已签署。"),
        documents.table("签署", [("姓名", "text")], [["魏浩然"]] * 3),
        documents.signatures(["召集人"]),
    )
    data = document(*map(documents.keep_with_next, ending), documents.issued_by("议事会", "3月1日"))
    sheets = [
        page.extract_text() for page in pypdf.PdfReader(BytesIO(typeset("document", data, dated=AT))).pages
    ]
    assert all(word in sheets[-1] for word in ("散会", "纪要已签署", "魏浩然", "召集人", "议事会"))
    assert sheets[0].count("发言") > 20


def test_a_very_long_word_stays_on_the_page() -> None:
    word = "a1b2" * 100
    pdf = typeset("document", document(documents.lead(word), documents.facts([("校验值", word)])), dated=AT)
    assert read(pdf).count(word) == 2
    reader = pypdf.PdfReader(BytesIO(pdf))
    rights: list[float] = []

    def note(text: str, cm: Any, tm: Any, font: Any, size: float) -> None:
        if text.strip():
            rights.append(cm[0] * tm[4] + cm[4])

    reader.pages[0].extract_text(visitor_text=note)
    assert max(rights) < float(reader.pages[0].mediabox.width)


def test_wide_code_wraps_without_overlapping_amount() -> None:
    credit_code, receipt, salt = (
        "91440300DEM000003A",
        "5TYZ-8ZFM-DRA1-CGKT-W1EP-EJ2H-2PNR-EE0R",
        "1b2666aa" * 4,
    )
    row = [
        "福田坊适老改造有限公司",
        credit_code,
        "¥24,924.00",
        35,
        "含全部材料、人工、运输和一年质保。",
        receipt,
        salt,
    ]
    columns = [
        (label, "text") for label in ("名称", "承接单位", "金额", "工期（天）", "包含什么", "回执", "盐")
    ]
    pdf = typeset("document", document(documents.table("报价", columns, [row])), dated=AT)
    page = pypdfium2.PdfDocument(pdf)[0]
    letters = page.get_textpage()
    boxes = [letters.get_charbox(n) for n in range(letters.count_chars())]
    shown = [letters.get_text_range(n, 1) for n in range(len(boxes))]
    amount = shown.index("¥")
    assert max(box[2] for box in boxes[shown.index("9") : shown.index("A") + 1]) < boxes[amount][0]
    assert max(box[2] for box in boxes) < page.get_width() - 50
    assert all(code in read(pdf) for code in (credit_code, receipt, salt))


def test_too_wide_table_is_printed_as_labelled_values() -> None:
    values = {"表决事项": "同意提案《三号楼前坡道加装扶手和防滑条》交付居民表决。"}
    values |= {f"第{n}种表决人数": str(n) for n in range(1, 10)}
    table = documents.table("表决结果", [(label, "text") for label in values], [list(values.values())] * 7)
    table_of_few = documents.table(
        "", [(label, "text") for label in list(values)[:3]], [list(values.values())[:3]]
    )
    pdf = typeset("document", document(table), dated=AT)
    assert pages(pdf) == 1
    assert read(pdf).count("".join(f"{label}：{value}" for label, value in values.items())) == 7
    assert "：" not in read(typeset("document", document(table_of_few), dated=AT))


def test_a_long_name_leaves_room_to_sign() -> None:
    label = "抽签成员 " + "阿卜杜热合曼·" * 2
    page = pypdfium2.PdfDocument(typeset("document", document(documents.signatures([label] * 2)), dated=AT))[
        0
    ]
    letters = page.get_textpage()
    names = [n for n in range(letters.count_chars()) if letters.get_text_range(n, 1) in "阿卜杜热合曼"]
    assert max(letters.get_charbox(n)[2] for n in names) < (210 - 19 - 30) * 72 / 25.4


@settings(max_examples=40)
@given(st.lists(st.text(max_size=60), min_size=1, max_size=4))
def test_any_text_at_all_can_be_printed(texts: list[str]) -> None:
    pieces = [
        documents.lead(texts[0]),
        documents.heading(texts[0]),
        documents.numbered(texts),
        documents.facts([(t, t) for t in texts]),
        documents.table(texts[0], [(texts[-1], "text")], [[t] for t in texts]),
        documents.signatures(texts),
    ]
    pdf = typeset("document", document(*pieces, title=texts[-1]), dated=AT)
    assert pdf.startswith(b"%PDF-1.7")


def test_pdf_embeds_font_subsets_and_declares_pdfa_and_pdfua() -> None:
    pdf = typeset("document", ORDINARY, dated=AT)
    reader = pypdf.PdfReader(BytesIO(pdf))
    fonts = [font.get_object() for font in reader.pages[0]["/Resources"]["/Font"].values()]  # type: ignore[index]
    assert fonts
    for font in fonts:
        inner = font["/DescendantFonts"][0].get_object()
        name, described = inner["/BaseFont"], inner["/FontDescriptor"].get_object()
        assert name[7] == "+"
        assert "Noto" in name
        assert len(described["/FontFile3"].get_object().get_data()) < 100_000
        assert "/ToUnicode" in font
    xmp = reader.xmp_metadata
    assert xmp is not None
    raw = xmp.stream.get_data().decode()
    assert "<pdfaid:part>2</pdfaid:part>" in raw
    assert "<pdfaid:conformance>A</pdfaid:conformance>" in raw
    assert "<pdfuaid:part>1</pdfuaid:part>" in raw
    assert reader.trailer["/Root"]["/MarkInfo"]["/Marked"]  # type: ignore[index]
    assert reader.trailer["/Root"]["/Lang"] == "zh-CN"  # type: ignore[index]
    assert reader.metadata is not None
    assert reader.metadata.title == "会议纪要"
    assert len(pdf) < 60_000


def test_slight_overflow_is_shrunk_to_one_page_but_long_text_is_not() -> None:
    def rows(n: int) -> dict[str, Any]:
        return document(
            documents.table("", [("序号", "number"), ("内容", "text")], [[k, "楼道灯坏了"] for k in range(n)])
        )

    sizes = {n: pages(typeset("document", rows(n), dated=AT)) for n in (20, 90)}
    assert sizes[20] == 1
    just_over = next(n for n in range(20, 60) if pages(typeset("document", rows(n), dated=AT)) == 2)
    assert pages(typeset_on_one_page("document", rows(just_over), dated=AT)) == 1
    long = typeset_on_one_page("document", rows(90), dated=AT)
    assert pages(long) == len(pypdf.PdfReader(BytesIO(long)).pages) == sizes[90] > 1
    assert long == typeset("document", rows(90), dated=AT)


def test_subprocess_typesetting_gives_same_bytes_and_reports_failure(monkeypatch) -> None:
    here = typeset("document", ORDINARY, dated=AT)
    monkeypatch.setattr(compiler, "own_process", True)
    assert typeset("document", ORDINARY, dated=AT) == here
    with pytest.raises(RuntimeError, match="typesetting ended with 1"):
        typeset("document", {}, dated=AT)


def test_documents_that_share_a_subprocess_are_the_same_as_alone(monkeypatch) -> None:
    documents_data = [ORDINARY, document(documents.lead("另一份")), ORDINARY]
    alone = [typeset("document", data, dated=AT) for data in documents_data]
    monkeypatch.setattr(compiler, "own_process", True)
    with compiler.share_process():
        assert [typeset("document", data, dated=AT) for data in documents_data] == alone
        for _ in range(2):  # the second finds the process gone
            with pytest.raises(RuntimeError, match="typesetting ended with 1"):
                typeset("document", {}, dated=AT)
    assert typeset("document", ORDINARY, dated=AT) == alone[0]


@pytest.mark.parametrize("size", ["a4", "large"])
@pytest.mark.parametrize(
    "long", ["！" * 90, "…" * 90, "）!" * 60, "жш" * 70, "①★" * 50, "很长的名目" * 16], ids=range(6)
)
def test_long_symbol_runs_and_labels_stay_within_margins(long: str, size: str) -> None:
    columns = [("说明", "text"), ("内容", "text")]
    pieces = (
        documents.lead(long),
        documents.facts([(long, "三号楼前坡道"), ("编号", "FT-LH-2026-001")]),
        documents.facts([("说明", long)]),
        documents.table("", columns, [["三号楼前坡道加装扶手和防滑条。" * 9, long]]),
    )
    for page in pypdfium2.PdfDocument(typeset("document", document(*pieces, paper=size), dated=AT)):
        letters = page.get_textpage()
        assert max(letters.get_charbox(n)[2] for n in range(letters.count_chars())) < page.get_width() - 40
