"""The pure parts of the reports."""

from datetime import UTC, date, datetime
from io import BytesIO
from types import SimpleNamespace

import pytest
from openpyxl import load_workbook

from micro_projects.execution.imported.table import LEDGER
from micro_projects.execution.project.machine import STATES
from micro_projects.kernel.money import Money
from micro_projects.reports import rules
from micro_projects.reports.compliance.export import describe_cell
from micro_projects.reports.compliance.rules import (
    Check,
    Disclosure,
    Discussion,
    check_delivery,
    check_disclosure,
    check_discussion,
    was_box_checked,
)
from micro_projects.reports.dossier.rules import (
    PROGRESS,
    build_file_name,
)
from micro_projects.reports.spreadsheet import Row, Sheet, write_workbook


def march(day):
    return datetime(2026, 3, day, tzinfo=UTC)


NOTICE = Disclosure(
    "/notice", march(2), march(9), march(9), march(4), march(3), Check(True, "/log"), march(10)
)


@pytest.mark.parametrize(
    ("change", "failures"),
    [
        ({}, []),
        ({"ends_at": march(8)}, [("公示期不足", "/notice")]),
        ({"released_at": march(8)}, [("公示期不足", "/notice")]),
        ({"released_at": march(13)}, [("未按时", "/notice")]),
        ({"released_at": None}, [("未按时", "/notice")]),
        ({"on_board_at": march(5)}, [("张贴登记过晚", "/notice")]),
        ({"on_board_at": None}, [("没有张贴记录", "/notice")]),
        ({"unanswered": "/objection"}, [("有异议未答复", "/objection")]),
        ({"verified": Check(False, "/log")}, [("日志核验未通过", "/log")]),
    ],
)
def test_notice_compliance_failures_link_to_evidence(change, failures):
    assert (
        check_disclosure([NOTICE._replace(**change)], march(12), "/project", march(20)).failures == failures
    )


def test_a_late_posting_is_told_from_a_missing_one_with_its_days(app):
    def describe(**change):
        return describe_cell(check_disclosure([NOTICE._replace(**change)], march(12), "/project", march(20)))

    with app.test_request_context():
        late = describe(on_board_at=march(8), posted_on=date(2026, 3, 2))
        assert late == "张贴登记过晚（2026年3月2日张贴，2026年3月8日录入）"
        assert describe(on_board_at=None).startswith("没有张贴记录（应于2026年3月4日")


@pytest.mark.parametrize(
    ("changes", "required", "failures", "is_unchecked"),
    [
        ([], {}, [], False),
        ([], {"E3": None}, ["没有记录"], False),
        ([{}], {"E3": march(12)}, [], False),
        ([{}], {"E3": march(9)}, ["未按时"], False),
        ([{"overdue": "/objection"}], {}, ["异议办理逾期"], False),
        ([{}, {"on_board_at": None}], {}, ["没有张贴记录"], False),
        ([{"released_at": None, "unanswered": "/objection"}], {}, [], True),
        ([{"released_at": None, "on_board_at": None, "is_binding": False}, {}], {"E3": march(12)}, [], False),
    ],
)
def test_delivery_notices_are_checked_one_by_one(changes, required, failures, is_unchecked):
    notices = [NOTICE._replace(box_checked=True, **change) for change in changes]
    cell = check_delivery({"E3": notices}, required, "/project", march(20))
    assert ([label for label, _url in cell.failures], cell.is_unchecked) == (failures, is_unchecked)


def test_objection_box_must_be_checked_before_the_notice_takes_effect():
    assert [was_box_checked(at, march(10), march(20)) for at in (march(9), march(11), None)] == [
        True,
        False,
        False,
    ]
    assert was_box_checked(None, march(10), march(9)) is None


def test_a_replaced_notice_need_not_have_been_posted():
    replaced = NOTICE._replace(released_at=None, on_board_at=None)
    assert not check_disclosure([replaced, NOTICE], march(12), "/project", march(20)).failures


def test_an_unsigned_entry_is_pending_rather_than_an_exception():
    cell = check_discussion(Discussion("/session", march(2), verified=Check(None, "/log")), "/project")
    assert cell.is_pending
    assert not cell.failures


def test_absent_and_overdue_steps_are_exceptions():
    assert check_discussion(None, "/project").failures == [("没有记录", "/project")]
    assert check_disclosure([], march(2), "/project", march(2)).failures == [("没有记录", "/project")]
    assert check_discussion(Discussion("/round", march(2), overdue=True), "/").failures == [
        ("未按时", "/round")
    ]


def test_every_project_state_is_known_to_the_reports():
    assert set(STATES) == {*PROGRESS, "terminated"} <= set(rules.STAGE_OF_STATE)


def test_every_exported_state_can_be_imported():
    assert [label for label in STATES.values() if not LEDGER.by_key["stage"].kind.looks(label)] == []


def test_report_months_are_parsed_and_listed():
    assert rules.parse_month_end("2028-02", 2027) == date(2028, 2, 29)
    assert rules.parse_month_end("12", 2027) == date(2027, 12, 31)
    assert rules.list_months(2026, date(2026, 3, 31)) == ["2026-02", "2026-01"]


def test_cells_keep_their_types_and_text_never_becomes_a_formula():
    row = Row(["=1+1", "#N/A", "a\x0bb", Money(1_234_567), date(2026, 3, 2)])
    sheet = load_workbook(BytesIO(write_workbook([Sheet("s", "=A1", "", [("h", 9)] * 5, [row])]))).active
    assert [cell.data_type for cell in (sheet["A1"], *sheet[4])] == list("ssssnd")
    assert [cell.value for cell in sheet[4]][:4] == ["=1+1", "#N/A", "ab", 12_345.67]


def test_headings_are_numbered_as_in_official_documents():
    numbers = ([2], [1, 10], [1, 21], [1, 101], [1, 110], [1, 1, 3])
    assert (
        "".join(rules.format_heading_number(levels, "zh") for levels in numbers)
        == "二、（十）（二十一）（一百零一）（一百一十）3. "
    )
    assert rules.format_heading_number([2, 3], "en") == "2.3 "


@pytest.mark.parametrize(
    ("text", "headline"),
    [
        ("多付2,800.25元。应当退回。", "多付2,800.25元"),
        ("1. Two seats are missing. See the photo.", "Two seats are missing"),
        ("字" * 20 + "，" + "字" * 30, "字" * 20),
        ("字" * 37 + "28000元", "字" * 37 + "…"),
    ],
)
def test_a_finding_is_titled_by_its_first_sentence(text, headline):
    assert rules.extract_headline(text) == headline


def test_a_caption_makes_a_safe_file_name():
    assert build_file_name(7, "../..\\改造前:\u202e.exe\n", "jpg") == "007-改造前-exe.jpg"
    assert build_file_name(7, "??", "pdf") == "007.pdf"
    assert len(build_file_name(7, "长" * 500, "jpg").encode()) < 255


@pytest.mark.parametrize(
    ("columns", "pages", "repeated"), [(16, None, None), (17, 2, "$A:$D"), (29, 3, "$A:$D")]
)
def test_a_wide_table_prints_on_several_a4_pages_that_repeat_its_first_columns(columns, pages, repeated):
    sheet = load_workbook(BytesIO(write_workbook([Sheet("s", "", "", [("h", 10)] * columns, [])]))).active
    assert (sheet.page_setup.paperSize, sheet.page_setup.fitToWidth, sheet.print_title_cols) == (
        9,
        pages,
        repeated,
    )
    last = "D" if repeated else "P"
    assert {str(cells) for cells in sheet.merged_cells} == {f"A1:{last}1", f"A2:{last}2"}


def test_a_wide_table_leaves_room_for_its_whole_title_and_note():
    table = Sheet("s", "题" * 12, "注" * 60, [("h", 10)] * 17, [])
    sheet = load_workbook(BytesIO(write_workbook([table]))).active
    assert [round(sheet.row_dimensions[number].height) for number in (1, 2)] == [56, 48]


def test_rows_are_high_enough_for_wrapped_text():
    rows = [Row([text]) for text in ("短", "长" * 6 + "\n短", "长" * 999)]
    sheet = load_workbook(BytesIO(write_workbook([Sheet("s", "", "", [("h", 10)], rows)]))).active
    assert [sheet.row_dimensions[number].height for number in (4, 5, 6)] == [18, 48, 409]


def test_the_median_of_two_durations_lies_between_them():
    projects = [
        SimpleNamespace(code="", stage="finished", days=days, ratings=0, rating_sum=0) for days in (80, 99)
    ]
    assert rules.summarise([], projects, set(), []).days == 90
