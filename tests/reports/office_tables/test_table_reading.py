"""What is found in an office's workbook, and proposed for it."""

from decimal import Decimal
from io import BytesIO
from zipfile import ZIP_DEFLATED, ZipFile

import pytest

from builders.office_tables import make_blank, make_table, read_case
from micro_projects.kernel.refusal import Refused
from micro_projects.reports.office_tables import formulas, meanings, texts
from micro_projects.reports.office_tables.grid import Grid
from micro_projects.reports.office_tables.layout import Layout
from micro_projects.reports.office_tables.opening import open_workbook
from micro_projects.reports.office_tables.surroundings import Surroundings
from micro_projects.reports.office_tables.survey import Survey, find_list
from support.work_counter import count_calls

pytestmark = pytest.mark.fast


def survey(body):
    opened = open_workbook(body)
    return Survey(opened, *find_list(opened))


def describe(found):
    return " ".join(column.meaning or "-" for column in found.columns)


def repack(body, changes):
    """Return a workbook with these parts added, or changed by a function."""
    output = BytesIO()
    with ZipFile(BytesIO(body)) as source, ZipFile(output, "w", ZIP_DEFLATED) as target:
        for name in {*source.namelist(), *changes}:
            change = changes.get(name, lambda content: content)
            target.writestr(name, change(source.read(name)) if callable(change) else change)
    return output.getvalue()


@pytest.mark.parametrize(
    ("case", "listing", "layout", "columns", "unit"),
    [
        (
            "monthly-progress",
            "projects",
            Layout(3, 4, 5, 9, {"total": 10}),
            "serial community title kind approved contracted paid_month paid formula stage typed typed",
            "ten_thousand",
        ),
        (
            "ledger-last-month",
            "projects",
            Layout(3, 3, 4, 21, {"total": 22}),
            "serial community title contractor approved_on approved contracted paid stage typed -",
            "yuan",
        ),
        (
            "income-and-spending",
            "cash",
            Layout(3, 3, 5, 16, {"opening": 4, "total": 17}),
            "day voucher summary party income spending balance typed",
            "yuan",
        ),
    ],
)
def test_rows_meanings_and_units_are_found(case, listing, layout, columns, unit):
    found = survey(read_case(case))
    assert (found.listing, found.layout, describe(found), found.columns[5].unit) == (
        listing,
        layout,
        columns,
        unit,
    )


HEADINGS = "序号|项目名称|立项金额|备注"


@pytest.mark.parametrize(
    ("body", "layout"),
    [
        pytest.param(
            make_table("台账", HEADINGS, "1|甲|100", "2|乙|200", "", "3|丙|50", "|合计|350", "制表：某某"),
            Layout(2, 2, 3, 6, {"total": 7}),
            id="without borders, with a gap",
        ),
        pytest.param(
            make_table(
                "台账", HEADINGS, "合计||300", "1|甲|100", "2|乙|200", "负责人|审核|制表", ruled="A2:D5"
            ),
            Layout(2, 2, 4, 5, {"total": 3}),
            id="total first, signatures without colons",
        ),
        pytest.param(
            make_table(HEADINGS, "甲|乙|1|2", "", "", "", ruled="A1:D5"),
            Layout(1, 2, 3, 5),
            id="numbered columns",
        ),
        pytest.param(make_table("台账", HEADINGS), Layout(2, 2, 3, 3), id="only a heading"),
        pytest.param(
            make_table(
                HEADINGS, "一、工程类", "1|甲|1", "合计||1", "二、服务类", "2|乙|2", "合计||2", "总计||3"
            ),
            Layout(1, 1, 2, 7, {"total": 8}),
            id="bands with their own totals",
        ),
        pytest.param(
            make_table("项目||资金|", "序号|名称|立项|支付", "1|甲|5|4", merges="A1:B1 C1:D1"),
            Layout(1, 2, 3, 3),
            id="two heading rows without vertical merges",
        ),
        pytest.param(
            make_table(
                "日期|摘要|收入|支出", "|期初余额", "", "|本月合计", "|本年累计", "|期末余额", ruled="A1:D6"
            ),
            Layout(1, 1, 3, 3, {"opening": 2, "total": 4, "cumulative": 5, "closing": 6}),
            id="all summaries of a cash book",
        ),
    ],
)
def test_the_list_is_found_however_it_is_laid_out(body, layout):
    assert survey(body).layout == layout


@pytest.mark.parametrize(
    ("heading", "meaning"),
    [
        ("资金支付情况/累计", "paid"),
        ("截至5月底累计支付（元）", "paid"),
        ("支出情况/其中：本月", "paid_month"),
        ("5月支付", "paid_month"),
        ("计划/完成时间", "due_on"),
        ("结算金额", "final"),
        ("预计支出", ""),
        ("去年同期/累计支付", ""),
        ("其中/已拨付", ""),
        ("计划/开工时间", ""),
        ("金额", ""),
    ],
)
def test_only_an_unmistakable_heading_gets_a_meaning(heading, meaning):
    assert meanings.match_heading("projects", heading.split("/")) == meaning


def test_a_unit_is_only_ever_read_from_the_sheet():
    found = survey(
        make_table("5万元以下项目表", "项目名称|立项金额|合同金额（万元）|已支付/元", "甲|3|3|30000")
    )
    assert [column.unit for column in found.columns[1:]] == ["", "ten_thousand", "yuan"]


def test_an_example_row_leaves_a_form_blank_and_its_wording_kept():
    found = survey(
        make_table(
            "表", "____街道____社区||本期共  个项目", HEADINGS, "例|某小区扶手|3000", "合计", "其他事项"
        )
    )
    assert [text.proposed for text in Surroundings(found).texts[1:-1]] == [
        "{{街镇}}{{单位}}",
        "本期共{{条数}}个项目",
        "合计",
        "其他事项",
    ]


SHEET = "xl/worksheets/sheet1.xml"
HUGE_MERGE = b'</sheetData><mergeCells><mergeCell ref="A9:XFD1048576"/></mergeCells>'


@pytest.mark.parametrize(
    ("body", "code"),
    [
        (read_case("self-evaluation"), "no_list"),
        (
            make_table("项目名称|甲|社区|乙", "地点|丙||", "内容|丁||", merges="B2:D2 B3:D3", ruled="A1:D3"),
            "no_list",
        ),
        (make_table(), "no_list"),
        (b"\xd0\xcf\x11\xe0" + bytes(600), "not_xlsx"),
        (repack(make_blank(HEADINGS), {SHEET: b"<worksheet"}), "not_xlsx"),
        (repack(make_blank(HEADINGS), {"xl/vbaProject.bin": b"x"}), "active"),
        (repack(make_blank(HEADINGS), {"xl/media/a.bin": bytes(9 * 2**20)}), "too_big"),
        (
            repack(make_blank(HEADINGS), {SHEET: lambda xml: xml.replace(b"</sheetData>", HUGE_MERGE)}),
            "too_big",
        ),
        (make_table(HEADINGS, *["1|甲"] * 2_001), "too_big"),
    ],
    ids=["grid form", "filled form", "empty", "xls", "damaged", "macro", "unpacked", "merged", "rows"],
)
def test_other_files_are_refused(body, code):
    with pytest.raises(Refused) as refused:
        survey(body)
    assert refused.value.refusal.code == f"office_table_{code}"


@pytest.mark.parametrize(
    ("title", "proposed"),
    [
        ("某街道2026年月度进度表（  月）", "某街道{{年度}}年月度进度表（{{月}}月）"),
        ("项目台账（截至2026年5月31日）", "项目台账（截至{{截止日期}}）"),
        ("青栎街道旧桐社区2026年1-5月收支表", "青栎街道{{单位}}{{年度}}年1-{{月}}月收支表"),
        ("____社区20__年第二季度汇总表", "{{单位}}{{年度}}年第{{季度}}季度汇总表"),
        ("（ 柳湾 ）社区11月份统计表（第11期）", "{{单位}}{{月}}月份统计表（第  期）"),
        ("2026年五月份各社区明细", "{{年月}}份各社区明细"),
    ],
)
def test_a_title_loses_its_period_and_community(title, proposed):
    assert texts.propose_title(title, ()) == proposed


@pytest.mark.parametrize(
    ("text", "is_above", "proposed"),
    [
        ("填报单位（盖章）：旧桐社区  单位：万元", True, "填报单位（盖章）：{{单位}} 单位：万元"),
        ("统计期间：2026.5.1-2026.5.31", True, "统计期间：{{开始日期}}至{{截止日期}}"),
        ("审核人：旧主任制表人：旧 文员", False, "审核人：制表人："),
        ("负责人：旧主任 2026年5月31日", False, "负责人："),
        ("制 表 人：旧文员  电话：000-00000001", False, "制 表 人： 电话："),
        ("2026年5月31日", False, "年 月 日"),
        ("本月新增3个项目", False, ""),
        ("说明：路灯因住户投诉暂停。", False, ""),
        ("注：请旧桐社区尽快填报。", False, ""),
        ("注：每月25日前报送。", False, "注：每月25日前报送。"),
        ("书记 马旧国", False, "书记"),
        ("居监委主任（签字）", False, "居监委主任（签字）"),
        ("石桥社区 2026年11月", True, "{{单位}} {{年月}}"),
        ("社区意见：\n（盖章） 2026年5月1日", False, "社区意见： （盖章） 年 月 日"),
        ("分管领导（签字）", False, "分管领导（签字）"),
    ],
)
def test_a_filled_table_keeps_only_the_fixed_part_of_its_texts(text, is_above, proposed):
    assert " ".join(texts.propose(text, is_above=is_above, old_values={"旧桐社区"}).split()) == proposed


@pytest.mark.parametrize(
    ("formula", "result"),
    [
        ("=A5-$B5", Decimal("7.5")),
        ('=IF(C5=0,"",A5/C5)', ""),
        ("=A5/C5", None),
        ("=IFERROR(A5/C5,0)", 0),
        ("=ROUND(SUM(A5:D5)/5,0)", 3),
        ('=IF(D5<>"",-A5*2,1)', -20),
    ],
)
def test_a_rows_own_arithmetic_is_computed_as_a_spreadsheet_would(formula, result):
    cells = {1: Decimal(10), 2: Decimal("2.5"), 3: None, 4: "文字"}
    assert formulas.compute(formulas.generalise(formula, 5), cells) == result


@pytest.mark.parametrize(
    "formula",
    ["=A4+A5", "=旧表!A5", "=[1]S!A5", '=HYPERLINK("x",A5)', '=IF(A5>0,"旧名",1)', "=A5**B5", "=5", "=A5(1)"],
)
def test_no_other_formula_is_kept(formula):
    assert formulas.generalise(formula, 5) == ""


def test_a_long_list_is_surveyed_without_looking_up_each_cells_merge():
    rows = ([row, f"{row // 3}栋扶手", *range(18)] for row in range(1, 101))
    headings = "序号|项目名称|" + "|".join(f"备注{number}" for number in range(18))
    opened = open_workbook(make_table("项目进度表", headings, *rows))
    with count_calls() as calls:
        found = Survey(opened, *find_list(opened))
        assert len(found.plain_rows) == 100
    assert calls[Grid.get_area.__code__] < 100 * 20
    assert found.list_values(2, 2) == ["0栋扶手", "1栋扶手"]
