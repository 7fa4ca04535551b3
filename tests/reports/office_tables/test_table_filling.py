"""An office's table, from its upload to each month's copy."""

from dataclasses import replace
from datetime import datetime, timedelta
from io import BytesIO
from zipfile import ZipFile

import pytest
from openpyxl import load_workbook
from sqlalchemy import func, select

from builders import ledgers, papers
from builders.cycles import dates
from builders.office_tables import TablePages, make_blank, make_table, read_case, read_rows, read_sheet
from builders.papers import FIRM, line, paper, record
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places.queries import communities, place
from micro_projects.cycles import actions as cycle_actions
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.imported.actions import import_projects
from micro_projects.execution.imported.ledger_parser import read_ledger
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.imported.opening_actions import confirm_balances
from micro_projects.execution.imported.planning import plan_import
from micro_projects.extensions import db
from micro_projects.kernel.actor import Holding
from micro_projects.kernel.money import Money
from micro_projects.reports.office_tables.models import OfficeTable, TypedCell
from micro_projects.tables import Choices
from micro_projects.web.transactions import begin_write
from support.statements import record_statements

pytestmark = pytest.mark.founded


@pytest.fixture
def ramp(works):
    """A finished ¥90,000 ramp whose last payment is of this month, and a new project."""
    works.born(Money.yuan(90_000), "works", title="小区无障碍坡道")
    works.pass_days(75)
    works.pass_days((20 - works.today().day) % 30)
    record(works, *papers.ramp(works))
    code = works.code
    works.born(Money(12_480_55), "service", "resident02", title="=1+1 长者剪发")
    works.code = code
    return works


def month_of(works, days_ago=0):
    return f"{works.today() - timedelta(days=days_ago):%Y-%m}"


def unpack(body):
    with ZipFile(BytesIO(body)) as archive:
        return b"".join(archive.read(name) for name in archive.namelist()).decode(errors="replace")


@pytest.mark.each_database
@pytest.mark.fast
def test_a_blank_table_is_filled_to_the_fen_in_its_own_layout_and_words(ramp, staff):
    body = staff.download(staff.add(read_case("monthly-progress")), month_of(ramp))
    rows, sheet, today = read_rows(body), read_sheet(body, results=False), ramp.today()
    assert rows[0][0] == f"青栎街道2026年民生微实事项目月度进度表（{today.month}月）"
    assert (rows[1][0], rows[1][9]) == ("填报单位（盖章）：莲花社区", "单位：万元")
    assert rows[4][:8] == [1, "莲花社区", "小区无障碍坡道", "工程", 9, 8.8, 6.478, 9.118]
    assert rows[5][:8] == [2, "莲花社区", "=1+1 长者剪发", "服务", 1.248055, None, 0, 0]
    assert rows[6][:8] == ["合计", None, None, None, 10.248055, 8.8, 6.478, 9.118]
    assert [row[8] for row in rows[4:7]] == pytest.approx([9.118 / 9, 0, 9.118 / 10.248055])
    assert [row[9] for row in rows[4:6]] == ["已完工", "未开工"]
    assert rows[7][9] == f"填报日期：2026年{today.month}月{today.day}日"
    assert rows[8][0].startswith("注：每月25日前")
    assert (sheet["E7"].value, sheet["I6"].value) == ("=SUM(E5:E6)", '=IF(E6=0,"",H6/E6)')
    assert {sheet[cell].number_format for cell in ("E5", "F5", "H7")} == {"#,##0.000000"}
    assert sheet["C6"].data_type == "s"
    assert {"A1:L1", "G3:I3", "A7:D7", "J8:L8"} <= set(map(str, sheet.merged_cells.ranges))
    assert all(cell.border.left.style for cell in sheet[6])
    assert (sheet.print_area, sheet.print_title_rows) == ("'进度表'!$A$1:$L$9", "$3:$4")
    assert sheet.oddFooter.center.text == "第 &P 页 共 &N 页"
    assert [str(rule.sqref) for rule in sheet.data_validations.dataValidation] == ["J5:J6"]
    assert "xl/media/image1.png" in ZipFile(BytesIO(body)).namelist()


def test_past_months_agree_with_the_ledger_and_an_empty_one_keeps_its_frame(ramp, staff, client):
    table = staff.add(make_blank("项目名称|立项金额|累计支付|本月支付|决算金额|计划完成日期|是否完工"))
    due = datetime.combine(ramp.today() - timedelta(days=15), datetime.min.time())
    for days_ago, paid, in_month, final, is_done in (
        (55, 26_400, 26_400, None, "否"),
        (30, 26_400, 0, None, "是"),
        (0, 91_180, 64_780, 94_000, "是"),
    ):
        month = month_of(ramp, days_ago)
        headings, own, *_ = read_rows(client.get(f"/reports/FT-LH/2026/ledger.xlsx?month={month}").data, 3)
        ledger = dict(zip(headings, own, strict=True))
        assert headings[-3:] == ["决算金额", "实施地点", "计划完成日期"]
        assert (ledger["已拨付"], ledger["决算金额"], ledger["计划完成日期"]) == (paid, final, due)
        row = read_rows(staff.download(table, month), 4)[0]
        assert row[1:] == [90_000, paid, in_month, final, due, is_done]
    assert read_rows(staff.download(table, "2026-01"), 4) == [[None] * 7, ["合计", 0, 0, 0, 0, None, None]]


def test_what_an_imported_ledger_had_paid_is_not_paid_this_month(works, staff, client):
    rows = (f"{ledgers.FINISHED},南门,2026", f"{ledgers.RUNNING},小广场,2026")
    ledger = ledgers.write_ledger(*rows, headings=f"{ledgers.HEADINGS},实施地点,年度")
    with begin_write() as now:
        plan = plan_import(read_ledger(ledger, Choices()), communities())
        import_projects(works.as_("officer"), plan, now)
    with begin_write() as now:
        running = db.session.scalars(select(ImportedProject).filter_by(stage="executing")).one()
        confirm_balances(works.as_("finance"), running, now, from_budget=True)
    table = staff.add(make_blank("项目名称|实施地点|累计支付|本月支付|进度"))
    assert sorted(read_rows(staff.download(table, month_of(works)), 4)) == [
        ["南门无障碍坡道", "南门", 118_750, None, "已完成"],
        ["合计", None, 133_750, 0, None],
        ["小广场照明改造", "小广场", 15_000, 0, "正在实施"],
    ]
    assert read_rows(client.get("/reports/FT-LH/2026/ledger.xlsx").data, 4)[0][-2] == "小广场"
    last_month, older = (
        sorted(read_rows(staff.download(table, month), 4))[2] for month in ("2026-02", "2026-01")
    )
    assert last_month == ["小广场照明改造", "小广场", 15_000, None, "正在实施"]
    assert older == ["小广场照明改造", "小广场", None, None, None]


def test_one_of_two_milestones_does_not_finish_the_work_even_once_it_is_on_paper(works, staff):
    works.to_execution().verified(1)
    record(works, paper(works, "payment", yuan=100, party="青禾1号工程有限公司"))
    table = staff.add(make_blank("项目名称|进度|是否完工|已完工|实施中"))
    assert read_rows(staff.download(table, month_of(works)), 4)[0][1:] == ["正在实施", "否", None, "√"]
    record(works, paper(works, "acceptance"))
    assert read_rows(staff.download(table, month_of(works)), 4)[0][2:] == ["是", "√", None]
    assert not load_standing(works.project.id).is_partly_delivered


def test_redacted_words_of_a_paper_stay_out_of_tables(ramp, staff):
    assets = [line("三栋王建家的扶手", 3_000)]
    record(ramp, paper(ramp, "handover", maintainer="王建", lines=assets))
    table = staff.add(make_blank("资产名称|原值|管护单位"))
    assert "王建" in unpack(staff.download(table, month_of(ramp)))
    index = db.session.scalar(select(func.max(LogEntry.index)).filter_by(kind="project.paper"))
    parts = db.session.scalars(select(ContentPart).filter_by(index=index))
    names = [part.name for part in parts if part.name.startswith("said") and "王建".encode() in part.body]
    why = {"ground": "personal", "reference": "第四十七条"}
    case = staff.visits.sends("officer", f"/disclosures/QH/{index}/withhold", parts=names, **why)
    staff.visits.sends("district", f"{case}/confirm")
    assert "王建" not in unpack(staff.download(table, month_of(ramp)))


@pytest.mark.fast
def test_nothing_of_last_months_table_is_stored_or_sent(ramp, staff, app):
    body = staff.download(staff.add(read_case("ledger-last-month")), month_of(ramp))
    stored = db.session.scalars(select(OfficeTable)).one()
    assert "旧" not in unpack(body) + unpack(stored.body) + stored.setup + stored.name
    assert "000-0000" not in unpack(stored.body)
    assert not list((app.extensions["settings"].common / "pending").iterdir())
    book, today = load_workbook(BytesIO(body), data_only=True), ramp.today()
    assert book.sheetnames == [f"{today.month}月台账"]
    assert "creator" not in unpack(stored.body)
    assert book.active["A1"].value.endswith(f"（截至2026年{today.month}月{today.day}日）")
    assert [cell.value for cell in book.active[6]][:8] == ["总  计", *[None] * 4, 102_480.55, 88_000, 91_180]
    assert book.active["A7"].value.split()[:2] == ["审核人：", "制表人："]


def test_receipts_and_payments_run_on_from_last_months_balance(ramp, staff, client):
    table, month = staff.add(read_case("income-and-spending")), month_of(ramp)
    opening, *_lines, closing = read_rows(
        client.get(f"/reports/FT-LH/2026/cashbook.xlsx?month={month}").data, 4
    )
    rows = read_rows(staff.download(table, month))
    assert (rows[1][0], rows[1][3]) == ("社区名称：莲花社区", f"2026年{ramp.today().month}月")
    assert (rows[3][2], rows[3][6]) == ("上月结转", opening[6])
    assert rows[4][2:7] == ["小区无障碍坡道 付款", FIRM, None, 64_780, opening[6] - 64_780]
    assert rows[5][2:7] == ["本月合计", None, 0, 64_780, closing[6]]


@pytest.mark.each_database
def test_a_subdistricts_receipts_and_payments_take_the_queries_of_one_community(ramp):
    officer, month = TablePages(ramp, "officer", "FT"), month_of(ramp)
    table = officer.add(make_blank("日期|社区|摘要|收入|支出|余额"), span="year")
    with record_statements() as of_one:
        *alone, _total = read_rows(officer.download(table, month), 4)
    neighbour, moderator = place("FT-XM"), ramp.as_("moderator")
    moderator = replace(moderator, holdings=(Holding("moderator", neighbour.id, neighbour.path),))
    with begin_write() as now:
        cycle = cycle_actions.plan(moderator, neighbour, 2026, Ruleset(pool=700_000_00), dates(now), now)
        cycle_actions.apply_council_decision(cycle.id, True, moderator, now)
        cycle_actions.open_cycle(ramp.as_("officer"), cycle, now)
    with record_statements() as of_two:
        *earlier, grant, _total = read_rows(officer.download(table, month), 4)
    assert earlier == alone
    assert grant[1:] == [neighbour.name, "核定年度资金", 700_000, None, alone[-1][5] + 700_000]
    assert len(of_two) == len(of_one)


@pytest.mark.each_database
def test_payments_alone_have_their_vouchers_and_the_years_total(ramp, staff):
    record(ramp, paper(ramp, "refund", yuan=180, document_number="记-12"))
    blank = make_table("付款日期|凭证号|收款单位|金额（元）", "", "本月合计", "本年累计", ruled="A1:D4")
    rows = read_rows(staff.download(staff.add(blank), month_of(ramp)), 2)
    assert [row[1:] for row in rows[:2]] == [[None, FIRM, 64_780], ["记-12", FIRM, -180]]
    assert [row[3] for row in rows[2:]] == [64_600, 91_000]


@pytest.mark.each_database
def test_assets_come_from_handovers_that_stand(ramp, staff):
    assets = [line("扶手", 3_000, quantity="18米", item="不锈钢"), line("标牌", 0, quantity="若干")]
    wrong, _right = record(
        ramp,
        paper(ramp, "handover", maintainer="别家"),
        paper(ramp, "handover", maintainer="物业处", lines=assets),
    )
    papers.withdraw(ramp, wrong)
    table = staff.add(make_blank("资产名称|规格型号|数量|计量单位|单价|原值|管护单位"))
    assert read_rows(staff.download(table, month_of(ramp)), 4) == [
        ["扶手", "不锈钢", 18, "米", 166.67, 3_000, "物业处"],
        ["标牌", None, "若干", None, None, None, "物业处"],
        ["合计", None, 18, None, None, 3_000, None],
    ]


def test_a_month_lists_the_handovers_of_earlier_years_unless_the_table_is_about_a_budget_year(ramp, staff):
    ramp.pass_days(220)
    record(ramp, paper(ramp, "handover", maintainer="物业处"))
    staff.url = staff.url.replace("2026", "2027")
    for title, listed in (("资产移交表", ["小区无障碍坡道", 94_000]), ("2026年度资产表", [None, None])):
        table = staff.add(make_table(title, "资产名称|原值（元）|管护单位"))
        assert read_rows(staff.download(table, month_of(ramp)), 3)[0][:2] == listed


def test_a_day_that_no_record_gives_can_be_typed_and_no_other(ramp, staff):
    table, month = staff.add(make_blank("项目名称|开工时间|计划完成时间")), month_of(ramp)
    staff.type(staff.open_typing(table, month), {0: "4月20日", 2: "年底"})
    first, second, _total = read_rows(staff.download(table, month), 4)
    assert (first[1], type(first[2]), second[1:]) == ("4月20日", datetime, [None, "年底"])


def test_a_contract_alone_does_not_say_whether_the_work_has_started(ramp, staff):
    table = staff.add(make_blank("项目名称|是否开工|类别"))
    assert read_rows(staff.download(table, month_of(ramp, 55)), 4)[0][1] is None
    assert [row[1] for row in read_rows(staff.download(table, month_of(ramp)), 4)] == ["是", "否", None]


def test_a_table_that_would_spill_over_its_page_is_fitted_to_its_width(staff):
    for columns, is_fitted in ((3, False), (12, True), (30, False)):
        table = staff.add(make_table([f"第{number}栏" for number in range(columns)]), name=f"{columns}栏")
        assert (
            bool(read_sheet(staff.download(table, "2026-01")).sheet_properties.pageSetUpPr.fitToPage)
            == is_fitted
        )


@pytest.mark.fast
def test_an_unstated_unit_must_be_chosen_and_no_answer_is_lost(ramp, staff):
    page = staff.upload(make_table("表", "事项|盘子|立项金额", "", ruled="A2:C3"))
    page = staff.save(page, 422, meaning_2="final", name="月报")
    assert page.errors.count("的单位：表上没有写明") == 2
    page = staff.save(page, unit_2="ten_thousand", unit_3="ten_thousand_rounded")
    body = staff.download(db.session.scalar(select(OfficeTable.id).filter_by(name="月报")), month_of(ramp))
    assert [row[1:] for row in read_rows(body, 3)] == [[9.4, 9], [None, 1.248055]]
    assert read_sheet(body)["C4"].number_format == "0.00"


def test_a_unit_cannot_contradict_the_sheet(staff):
    page = staff.upload(make_blank("项目名称|立项金额|备注"))
    assert "与表上写明的单位不符" in staff.save(page, 422, unit_2="ten_thousand").errors
    staff.save(page, unit_2="ten_thousand", text_A2="单位：万元")


@pytest.mark.parametrize("old", ["", "人民币：壹万元整"])
def test_the_total_is_repeated_in_capitals(ramp, staff, old):
    rows = ("项目名称|地点|立项金额（元）", "", "合计||1", f"合计（大写）|{old}", "共")
    table = staff.add(make_table(*rows, merges="B4:C4", ruled="A1:C4"), text_A5="{{完工数}}个，{{C列合计}}元")
    assert read_rows(staff.download(table, month_of(ramp)), 4) == [
        ["合计", None, 102_480.55],
        ["合计（大写）", f"{old[:4]}壹拾万贰仟肆佰捌拾元伍角伍分", None],
        ["1个，102,480.55元", None, None],
    ]


def test_a_new_version_keeps_the_corrections_of_texts_that_are_unchanged(ramp, staff):
    heading = ("旧年表", "项目名称|地点|备注", "旧甲|旧一|旧")
    table = staff.add(make_table(*heading, "另有一句"), keep_A4="y", text_A1="月报")
    assert "旧" not in db.session.scalar(select(OfficeTable.setup))
    staff.save(staff.visits.opens("worker1", f"{staff.url}/{table}/setup"), text_A1="新月报")
    staff.save(
        staff.upload(make_table(*heading, "旧乙|旧二|旧", "另有一句"), url=f"{staff.url}/{table}/setup")
    )
    rows = read_rows(staff.download(table, month_of(ramp)))
    assert (rows[0][0], rows[-1][0]) == ("新月报", "另有一句")


def test_corrected_rows_are_saved_only_once_their_new_texts_were_seen(ramp, staff):
    page = staff.upload(make_table("台账", "项目名称|地点|备注", "旧甲|旧一|旧", "另有|几句|说明"))
    assert "明细须在表头下方" in staff.save(page, 422, body_first="2").errors
    page = staff.save(page, 422, body_last="3")
    assert "重新识别" in page.errors
    assert "没有“月份”这个占位符" in staff.save(page, 422, text_B4="{{月份}}").errors
    staff.save(page, keep_A4="y", text_B4="{{条数}}个")
    rows = read_rows(staff.download(db.session.scalar(select(OfficeTable.id)), month_of(ramp)))
    assert rows[4] == ["另有", "2个", None]


@pytest.mark.each_database
def test_typed_columns_hold_from_their_month_and_outlast_a_new_file(ramp, staff):
    table = staff.add(make_blank("项目名称|存在问题|自筹资金|经办人"))
    earlier, now = month_of(ramp, 30), month_of(ramp)
    page = staff.open_typing(table, earlier)
    assert "请只填数字" in staff.type(page, {4: "三百"}, 422).errors
    staff.type(page, {2: "李明", 3: "=雨季停工", 4: "１,200.5"})
    stale = staff.open_typing(table, now)
    staff.type(staff.open_typing(table, now), {3: "", 8: "王芳"})
    staff.type(stale, {8: "赵强"}, 409)
    assert read_rows(staff.download(table, earlier), 4)[0][1:] == ["=雨季停工", 1200.5, "李明"]
    staff.save(
        staff.upload(make_blank("项目名称|经办人|自筹资金|存在问题"), url=f"{staff.url}/{table}/setup")
    )
    rows = read_rows(staff.download(table, now), 4)
    assert [row[1:] for row in rows] == [["李明", 1200.5, None], ["王芳", None, None], [None, 1200.5, None]]
    staff.visits.presses("worker1", f"{staff.url}/{table}/setup", "/delete")


def test_changing_one_answer_leaves_the_stored_table_as_it_was(ramp, staff):
    table = staff.add(read_case("monthly-progress"))
    before = read_rows(staff.download(table, month_of(ramp)))
    first, second = (staff.visits.opens("worker1", f"{staff.url}/{table}/setup") for _tab in range(2))
    staff.visits.clock.forward(timedelta(seconds=1))
    staff.save(first, word_finished="已办结")
    staff.save(second, 409, word_finished="完毕")
    before[4][9] = "已办结"
    assert read_rows(staff.download(table, month_of(ramp))) == before


@pytest.mark.fast
def test_a_subdistricts_table_serves_each_community_with_its_own_rows(ramp, staff):
    officer, neighbour = TablePages(ramp, "officer", "FT"), TablePages(ramp, "worker9", "FT-XM")
    table, month = officer.add(make_blank("社区|项目名称|备注")), month_of(ramp)
    staff.type(staff.open_typing(table, month), {1: "本社区的备注"})
    assert read_rows(officer.download(table, month), 4)[0] == ["莲花社区", "小区无障碍坡道", "本社区的备注"]
    assert read_rows(neighbour.download(table, month), 4) == [[None] * 3, ["合计", None, None]]
    assert "同名" in staff.save(staff.upload(make_blank("社区|项目名称|备注")), 409).errors
    own = staff.add(make_blank("社区|项目名称|备注"), name="自用")
    auditor = TablePages(ramp, "auditor", "FT")
    typist = people_queries.names([ramp.as_("worker1").id]).popitem()[1]
    assert f"{typist}于" in auditor.open_typing(table, month).text
    auditor.send(f"{auditor.url}/{table}", {}, 403)
    for who, path, status in (
        ("", f"FT-LH/2026/tables/{table}.xlsx", 302),
        ("resident01", f"FT-LH/2026/tables/{table}.xlsx", 403),
        ("worker9", f"FT-LH/2026/tables/{table}.xlsx", 403),
        ("worker1", f"FT/2026/tables/{table}.xlsx", 403),
        ("worker9", f"FT-XM/2026/tables/{own}.xlsx", 404),
        ("worker1", f"FT-LH/2026/tables/{table}/setup", 404),
        ("auditor", f"FT/2026/tables/{table}.xlsx", 200),
        ("auditor", f"FT/2026/tables/{table}/setup", 403),
        ("worker1", f"FT-LH/2026/tables/{table}.xlsx?month=2031-01", 422),
    ):
        assert staff.visits.browser(who).get(f"/reports/{path}").status_code == status, (who, path)
    staff.send(f"{staff.url}/{table}/delete", {}, 404)
    assert f"/tables/{table}.xlsx?month={month}" in staff.visits.opens("worker1", "/reports/FT-LH/2026").html
    assert "/tables" not in staff.visits.opens("resident01", "/reports/FT-LH/2026").html
    assert staff.visits.browser("officer").get("/reports/tables").location == officer.url
    officer.send(f"{officer.url}/{table}/delete", {})
    assert db.session.scalar(select(func.count()).select_from(TypedCell)) == 0


def test_a_refused_file_is_told_its_way_out_and_leaves_nothing(staff, app):
    assert "Word 模板" in staff.upload(read_case("self-evaluation"), 422).errors
    assert "另存为" in staff.upload(b"\xd0\xcf\x11\xe0", 422).errors
    assert not list((app.extensions["settings"].common / "pending").glob("*"))
