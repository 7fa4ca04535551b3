"""Where a form's QR code is printed. The places were confirmed by reading the code from LibreOffice's pages."""

from io import BytesIO

import docx
import pytest
from docx.shared import Mm
from lxml import etree

from builders import word_files as word
from builders.word_files import W, paragraph
from micro_projects.execution.papers.printing import cleaning, placeholders, queries, rules
from micro_projects.execution.papers.printing.filling import Template

TABLE = word.table([paragraph("{{项目名称}}")])
CODE = paragraph("{{二维码}}")
NARROW = (12.7,) * 4
TOP_RIGHT = ("header", "margin right", "page 4", 21)
TOP_LEFT = ("header", "margin left", "page 4", 21)


def title(text="付款申请单", xml=""):
    run = f'<w:r><w:rPr><w:sz w:val="36"/></w:rPr><w:t>{text}</w:t></w:r>'
    return f'<w:p><w:pPr><w:jc w:val="center"/></w:pPr>{run}{xml}</w:p>'


def box(content, left, top, width, height):
    """Return a text box as Word saves it, at millimetres from the page's corner."""
    office = "http://schemas.openxmlformats.org/drawingml/2006"
    size = f'cx="{Mm(width)}" cy="{Mm(height)}"'
    return (
        f'<w:r><w:drawing><anchor xmlns="{office}/wordprocessingDrawing" xmlns:a="{office}/main" behindDoc="0">'
        f'<positionH relativeFrom="page"><posOffset>{Mm(left)}</posOffset></positionH>'
        f'<positionV relativeFrom="page"><posOffset>{Mm(top)}</posOffset></positionV><extent {size}/><wrapNone/>'
        '<wsp xmlns="http://schemas.microsoft.com/office/word/2010/wordprocessingShape">'
        f"<spPr><a:xfrm><a:ext {size}/></a:xfrm></spPr><txbx><w:txbxContent>{content}</w:txbxContent></txbx></wsp>"
        "</anchor></w:drawing></w:r>"
    )


def build(body=None, margins=(25,) * 4, edit=lambda _document: None):
    document = docx.Document(BytesIO(word.build(body or title() + TABLE)))
    section = document.sections[0]
    section.page_width, section.page_height = Mm(210), Mm(297)
    section.top_margin, section.right_margin, section.bottom_margin, section.left_margin = map(Mm, margins)
    section.header_distance = Mm(9.7)
    edit(document)
    output = BytesIO()
    document.save(output)
    return cleaning.clean(output.getvalue())


def write_header(align, name="header"):
    def edit(document):
        document.sections[0].different_first_page_header_footer = name != "header"
        line = getattr(document.sections[0], name).paragraphs[0]
        line.text, line.alignment = "编号：2028-001", align

    return edit


def add_landscape(margin):
    def edit(document):
        section = document.add_section()
        section.page_width, section.page_height = Mm(297), Mm(210)
        section.top_margin = section.right_margin = section.bottom_margin = Mm(margin)

    return edit


def add_border(document):
    border = etree.SubElement(document.element.body.sectPr, W + "pgBorders", {W + "offsetFrom": "page"})
    for side in ("top", "left", "bottom", "right"):
        etree.SubElement(border, W + side, {W + "space": "24"})


def print_example(body):
    template = Template(body)
    return placeholders.fill_example(template), template.code_fault


def list_codes(form):
    """Return each code's part, its position across and down unless it stands in the text, and its size."""
    codes = []
    for name, xml in word.read_parts(form).items():
        for picture in etree.fromstring(xml).iter("{*}pic") if name.endswith(".xml") else ():
            drawing = next(picture.iterancestors("{*}anchor", "{*}inline"))
            position = [
                f"{axis.get('relativeFrom')} {text if text.isalpha() else round(int(text) / Mm(1))}"
                for axis in drawing.iterchildren("{*}positionH", "{*}positionV")
                for text in axis.itertext()
            ]
            size = round(int(drawing.find("{*}extent").get("cx")) / Mm(1))
            codes.append((name.removeprefix("word/").rstrip("123.xml"), *position, size))
    return codes


def list_margins(form):
    return [
        dict(one.attrib)
        for one in etree.fromstring(word.read_parts(form)["word/document.xml"]).iter(W + "pgMar")
    ]


OLD_BOX = "position:absolute;margin-left:380pt;margin-top:-50pt;width:80pt;height:30pt"
CORNER_BOX = (
    "position:absolute;margin-left:470pt;margin-top:14pt;width:115pt;height:55pt;"
    "mso-position-horizontal-relative:page;mso-position-vertical-relative:page"
)
LONG_TITLE, NUMBER = "示例街道民生微实事项目申报审批表", paragraph("编号：{{项目编号}}")
LAYOUTS = {
    **{
        f"room left of the title, {name} box on its right": (
            {"body": title(LONG_TITLE, xml) + TABLE, "margins": NARROW},
            [("document", "margin left", "page 4", 18)],
        )
        for name, xml in (("old", word.text_box(NUMBER, CORNER_BOX)), ("new", box(NUMBER, 166, 5, 40, 19)))
    },
    "narrow margins": ({"margins": NARROW}, [("document", "margin right", "page 4", 18)]),
    "margins of 2 cm": ({"margins": (20,) * 4}, [("header", "margin right", "page 4", 15)]),
    "room at the side": ({"margins": (12, 32, 12, 32)}, [("header", "rightMargin 1", "page 4", 21)]),
    "room below": ({"margins": (12, 12, 30, 12)}, [("header", "margin right", "bottomMargin 1", 21)]),
    "box in the corner": ({"body": title(xml=box(paragraph("附件3"), 160, 10, 28, 11)) + TABLE}, [TOP_LEFT]),
    "old box above its line": (
        {"body": title(xml=word.text_box(paragraph("附件3"), OLD_BOX)) + TABLE},
        [TOP_LEFT],
    ),
    "header in the middle": ({"edit": write_header(1)}, [TOP_RIGHT]),
    "header on the right": ({"edit": write_header(2)}, [TOP_LEFT]),
    "different first page": ({"edit": write_header(2, "first_page_header")}, [TOP_LEFT] * 2),
    "landscape section": ({"edit": add_landscape(25)}, [TOP_RIGHT]),
    "full later section": ({"edit": add_landscape(10)}, [("document", *TOP_RIGHT[1:])]),
    "page border": ({"edit": add_border}, [("header", "margin right", "margin -15", 15)]),
    "placeholder": ({"body": title() + CODE}, [("document", 21)]),
    "placeholder in a box": ({"body": title(xml=box(CODE, 160, 5, 30, 20))}, [("document", 17)]),
}


@pytest.mark.parametrize("layout", LAYOUTS)
def test_the_code_finds_a_free_place_and_the_margins_stay(layout):
    options, codes = LAYOUTS[layout]
    template = build(**options)
    form, fault = print_example(template)
    assert (list_codes(form), fault) == (codes, "")
    assert list_margins(form) == list_margins(template)


@pytest.mark.parametrize("kind", [kind for kind in rules.TEMPLATES if kind not in rules.ONLY_UPLOADED])
def test_our_forms_have_room_at_the_top_right(kind):
    form, fault = print_example(queries.read_standard(kind))
    assert ([code for code in list_codes(form) if code[0] == "header"], fault) == ([TOP_RIGHT], "")


UNSEEN = {
    "small box": (title(xml=box(CODE, 165, 15, 25, 12)), [TOP_LEFT]),
    "thin cell": (word.table([f'<w:tcPr><w:tcW w:w="600" w:type="dxa"/></w:tcPr>{CODE}']), [TOP_RIGHT]),
    "second page": (title(xml='<w:r><w:br w:type="page"/></w:r>') + CODE, [("document", 21), TOP_RIGHT]),
    "under a box": (title(xml=box(paragraph("章"), 25, 30, 40, 40)) + CODE, [("document", 21), TOP_RIGHT]),
}


@pytest.mark.parametrize("case", UNSEEN)
def test_a_code_that_its_placeholder_may_not_show_is_printed_in_the_margin(case):
    body, codes = UNSEEN[case]
    form, fault = print_example(build(body))
    assert (list_codes(form), fault) == (codes, "moved")


@pytest.mark.parametrize(
    "body", [TABLE, title("示例街道民生微实事项目资金支付申请审批表（社区填报用）") + TABLE]
)
def test_a_full_page_gives_way_as_little_as_possible_and_says_so(body):
    form, fault = print_example(build(body, NARROW))
    assert (list_codes(form), fault) == ([("header", "margin right", "page 4", 15)], "margin_grown")
    assert round(docx.Document(BytesIO(form)).sections[0].top_margin.mm) == 19


def test_where_shapes_leave_no_room_the_code_is_printed_in_front():
    form, fault = print_example(build(title(xml=box(paragraph("底图"), 0, 0, 210, 297)) + TABLE))
    assert (list_codes(form), fault) == ([("document", *TOP_RIGHT[1:])], "no_room")


def test_the_code_in_a_line_of_fixed_height_is_not_cut_to_a_strip():
    assert b'lineRule="exact"' not in word.read_parts(print_example(build(CODE))[0])["word/document.xml"]


@pytest.mark.parametrize("top", ["25mm", "1417.3", "-1440", "", "wide"])
def test_a_margin_is_read_however_it_is_written(top):
    def edit(document):
        document.element.body.sectPr.pgMar.set(W + "top", top)

    assert list_codes(print_example(build(edit=edit))[0]) == [TOP_RIGHT]
