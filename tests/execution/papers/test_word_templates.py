"""Admitting and filling a Word file."""

import runpy

import pytest
from lxml import etree

from builders import word_files as word
from builders.pictures import picture
from builders.word_files import paragraph
from micro_projects.execution.papers.printing import cleaning, placeholders, queries, rules
from micro_projects.execution.papers.printing.filling import Picture, Rows, Template
from micro_projects.kernel.refusal import Refused
from support.code import ROOT

CODE = Picture(picture("PNG", (8, 8)), 21, 21)
VALUES = {
    "项目名称": "坡道",
    "说明": "<w:br/> & {{项目名称}}\n第二行\x0b",
    "报价": Rows(("单位", "金额"), [("青禾", "100"), ("{{说明}}", "200")]),
    "票据": Rows(("单位",), []),
    "二维码": CODE,
}
TITLE = paragraph("{{项目名称}}")
ADDRESS = "https://example.invalid/linked"


def fill(body, **options):
    return Template(cleaning.clean(word.build(body, **options))).fill(VALUES, CODE)


@pytest.mark.parametrize(
    "pieces",
    [
        ("名称：{", "{", "项目", "名称}", "}。"),
        ("名称：｛｛ 项目名称　｝｝。",),
        ("名称：", *"{{项目名称}}", "。"),
    ],
)
def test_a_placeholder_is_found_however_it_was_typed_and_split(pieces):
    assert word.read_text(fill(paragraph(*pieces))) == "|名称：坡道。"


def test_headers_and_text_boxes_are_filled():
    filled = fill(
        paragraph("{{项目", xml=word.text_box(TITLE) + word.runs("名称}}")), header="{{项目名称}}表"
    )
    assert word.read_text(filled) == "|坡道|坡道"
    assert "|坡道表" in word.read_text(filled, "header")


def test_rows_repeat_and_values_stay_text():
    label = '<w:tcPr><w:vMerge w:val="restart"/></w:tcPr>' + paragraph("报价")
    rows = (
        [label, paragraph("{{报价.", "单位}}"), paragraph("{{报价。金额}}元")],
        [paragraph("无{{票据.单位}}")],
    )
    filled = fill(
        word.table(*rows) + paragraph("{{说明}}") + paragraph("{{报价2.金额}}{{报价3.金额}}：{{报价}}")
    )
    assert word.read_text(filled).split("|")[1:] == [
        *("报价", "青禾", "100元"),
        *("", "{{说明}}", "200元"),
        "无",
        "<w:br/> & {{项目名称}}第二行",
        "200：青禾、{{说明}}",
    ]


def test_unknown_and_broken_placeholders_are_listed_and_nothing_is_evaluated():
    body = paragraph("{{项目名}}{{7*7}}{{报价.电话}}{{项目名称.title}}") + paragraph("{{说明}")
    assert Template(word.build(body)).list_unknown(VALUES) == [
        "项目名",
        "7*7",
        "报价.电话",
        "项目名称.title",
        "{{说明}",
    ]
    assert word.read_text(fill(body)) == "||{{说明}"


def test_links_and_fields_become_text_but_page_numbers_stay():
    link = f'<w:hyperlink r:id="link">{word.runs("网站")}</w:hyperlink>'
    fields = word.field(" INCLUDE", f'TEXT "{ADDRESS}"', shown="引文") + word.field(
        " PAGE ", "\\* MERGEFORMAT"
    )
    simple = f'<w:fldSimple w:instr="INCLUDEPICTURE {ADDRESS}">{word.runs("图")}</w:fldSimple>'
    shape = f'<w:r><w:pict><v:shape><v:imagedata src="{ADDRESS}"/></v:shape></w:pict></w:r>'
    links = [("link", "hyperlink", ADDRESS), ("base", "attachedTemplate", ADDRESS)]
    filled = fill(TITLE + paragraph(xml=link + fields + simple + shape), links=links)
    parts = word.read_parts(filled)
    assert word.read_text(filled) == "|坡道|网站引文1图"
    assert [name for name, content in parts.items() if b"example.invalid" in content] == []
    assert parts["word/document.xml"].count(b"<w:fldChar ") == 3
    assert b" PAGE " in parts["word/document.xml"]


def draw(content=""):
    """Return a run with a drawing, as Word writes a logo."""
    office = "http://schemas.openxmlformats.org/drawingml/2006"
    return (
        f'<w:r><w:drawing><wp:inline xmlns:wp="{office}/wordprocessingDrawing" xmlns:a="{office}/main">'
        f'<wp:docPr id="100000" name="标志"/>{content}</wp:inline></w:drawing></w:r>'
    )


def test_repeated_rows_share_no_ids():
    shapes = '<v:shapetype id="box"/><v:shape id="章" o:spid="_x0000_s1026" type="#box"/>'
    cell = paragraph("{{报价.单位}}{{二维码}}", xml=f"{draw()}<w:r><w:pict>{shapes}</w:pict></w:r>")
    ids = 'xmlns:w14="http://schemas.microsoft.com/office/word/2010/wordml" w14:paraId="1A" w14:textId="77"'
    xml = word.read_parts(fill(word.table([cell]).replace("<w:tr>", f"<w:tr {ids}>")))["word/document.xml"]
    root = etree.fromstring(xml)
    assert len({one.get("id") for one in root.iter("{*}docPr")}) == 4
    assert len({one.get("id") for one in root.iter("{*}shape")}) == 2
    assert [xml.count(unique) for unique in (b"_x0000_s1026", b'id="box"', b"paraId", b"textId")] == [1] * 4


def test_picture_effects_go_with_their_extension():
    effects = (
        '<a:blip><a:extLst><a:ext uri="effects">'
        '<a14:imgProps xmlns:a14="http://schemas.microsoft.com/office/drawing/2010/main">'
        '<a14:imgLayer r:embed="layer"><a14:imgEffect/></a14:imgLayer></a14:imgProps></a:ext>'
        '<a:ext uri="resolution"/></a:extLst></a:blip>'
    )
    filled = fill(TITLE + paragraph(xml=draw(effects)), links=[("layer", "hdphoto", ADDRESS)])
    root = etree.fromstring(word.read_parts(filled)["word/document.xml"])
    assert [one.get("uri") for one in root.iter("{*}ext")] == ["resolution"]


def test_a_cleaned_template_lists_only_its_own_parts():
    parts = word.read_parts(cleaning.clean(word.build(TITLE)))
    listed = {
        one.get("PartName")[1:] for one in etree.fromstring(parts["[Content_Types].xml"]).iter("{*}Override")
    }
    assert "word/document.xml" in listed
    assert listed <= parts.keys()


def with_part(name, change):
    body = word.build(TITLE)
    return word.replace_part(body, name, change(word.read_parts(body).get(name)))


ROW = [paragraph("{{报价.单位}}")]
REFUSED = {
    "old format": (lambda: b"\xd0\xcf\x11\xe0" * 200, "not_word"),
    "cut off": (lambda: word.build(TITLE)[:-300], "not_word"),
    "macros": (
        lambda: with_part(
            "[Content_Types].xml", lambda xml: xml.replace(b"document.main", b"document.macroEnabled.main")
        ),
        "not_word",
    ),
    "entities": (
        lambda: with_part(
            "word/document.xml", lambda xml: xml.replace(b"?>", b'?><!DOCTYPE a [<!ENTITY b "c">]>', 1)
        ),
        "not_word",
    ),
    "large": (lambda: bytes(cleaning.MOST_BYTES + 1), "too_big"),
    "large unpacked": (lambda: with_part("word/document.xml", lambda xml: xml + b" " * 2**21), "too_big"),
    "many placeholders": (lambda: word.build(paragraph("{{项目名称}}" * 301)), "too_big"),
    "many repeated": (lambda: word.build(word.table([paragraph("{{报价.单位}}" * 31)])), "too_big"),
    "nested rows": (lambda: word.build(word.table([ROW[0] + word.table(ROW)])), "misplaced"),
    "no placeholder": (lambda: word.build(paragraph("项目名称")), "no_placeholder"),
    "revised": (lambda: word.build(paragraph(xml=f"<w:ins>{word.runs('{{金额}}')}</w:ins>")), "revised"),
    "object": (
        lambda: word.build(
            TITLE + paragraph(xml='<w:r><w:object><o:OLEObject r:id="sheet"/></w:object></w:r>'),
            links=[("sheet", "oleObject", ADDRESS)],
        ),
        "embeds",
    ),
}


@pytest.mark.parametrize("case", REFUSED)
def test_an_unusable_file_is_refused_with_its_reason(case):
    build, reason = REFUSED[case]
    with pytest.raises(Refused) as refused:
        placeholders.check(cleaning.clean(build()))
    assert refused.value.refusal.code == f"template_{reason}"


@pytest.mark.parametrize("kind", [kind for kind in rules.TEMPLATES if kind not in rules.ONLY_UPLOADED])
def test_our_forms_are_ordinary_templates_made_by_their_script(kind):
    body = queries.read_standard(kind)
    assert placeholders.list_unknown(Template(cleaning.clean(body))) == []
    written = runpy.run_path(str(ROOT / "scripts/word_forms.py"))["build_parts"](kind)
    assert {name: xml.decode().partition("\n")[2] for name, xml in word.read_parts(body).items()} == written
