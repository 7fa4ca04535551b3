"""The fictional sub-district's monthly Excel table, blank, as it would be sent to the communities."""

from __future__ import annotations

from io import BytesIO
from typing import Any

NAME = "街道月报表"
"""Not the name that an upload proposes, so that visitors can add the blank file beside it."""
FILE_NAME = "福田坊街道民生微实事项目进度表.xlsx"
_WIDTHS = {
    "序号": 5,
    "社区": 10,
    "项目名称": 27,
    "项目类别": 9,
    "承接单位": 24,
    "立项金额": 12,
    "合同金额": 12,
    "累计支付": 12,
    "决算金额": 12,
    "项目状态": 10,
    "验收日期": 12,
    "存在问题": 10,
}
_AMOUNTS = "FGHI"
_CHOICES = {"D": "工程类,货物类,服务类", "J": "筹备中,实施中,已验收,已办结,已终止"}
_HEADING, _FIRST_ROW, _LAST_ROW, _TOTAL_ROW = 4, 6, 10, 11


def build_blank() -> bytes:
    from openpyxl import Workbook  # slow to import
    from openpyxl.worksheet.datavalidation import DataValidation

    workbook = Workbook()
    sheet = workbook.active
    sheet.title = "进度表"
    for cells, text in {
        "A1:B1": "附件2",
        "A2:L2": "福田坊街道民生微实事项目进度表（    年  月）",
        "A3:D3": "填报单位（盖章）：",
        "F3:I3": "填报日期：    年  月  日",
        "K3:L3": "单位：元",
        "F4:I4": "资金情况",
        "A11:E11": "合计",
        "A13:C13": "填表人：",
        "E13:G13": "社区负责人：",
        "I13:L13": "联系电话：",
        "A14:L14": "注：本表每月25日前报街道民生微实事办公室。",
    }.items():
        sheet[cells.partition(":")[0]] = text
        sheet.merge_cells(cells)
    for column, (heading, width) in zip("ABCDEFGHIJKL", _WIDTHS.items(), strict=True):
        sheet.column_dimensions[column].width = width
        if column in _AMOUNTS:
            sheet[f"{column}{_HEADING + 1}"] = heading
            sheet[f"{column}{_TOTAL_ROW}"] = f"=SUM({column}{_FIRST_ROW}:{column}{_LAST_ROW})"
        else:
            sheet[f"{column}{_HEADING}"] = heading
            sheet.merge_cells(f"{column}{_HEADING}:{column}{_HEADING + 1}")
    for row in range(_FIRST_ROW, _LAST_ROW + 1):
        sheet[f"A{row}"] = row - _FIRST_ROW + 1
    for column, words in _CHOICES.items():
        cells = f"{column}{_FIRST_ROW}:{column}{_LAST_ROW}"
        sheet.add_data_validation(DataValidation("list", formula1=f'"{words}"', sqref=cells))
    _style(sheet)
    file = BytesIO()
    workbook.save(file)
    return file.getvalue()


def _style(sheet: Any) -> None:
    from openpyxl.styles import Alignment, Border, Font, PatternFill, Side

    line, centred = Side("thin"), Alignment("center", "center", wrap_text=True)
    for row in sheet.iter_rows():
        for cell in row:
            is_heading = _HEADING <= cell.row < _FIRST_ROW
            cell.font = Font(name="宋体", size=10.5, bold=is_heading or cell.row == _TOTAL_ROW)
            if is_heading:
                cell.fill = PatternFill("solid", fgColor="F2F2F2")
            if _HEADING <= cell.row <= _TOTAL_ROW:
                cell.border, cell.alignment = Border(line, line, line, line), centred
                sheet.row_dimensions[cell.row].height = 20 if is_heading else 26
    for row in range(_FIRST_ROW, _TOTAL_ROW + 1):
        sheet[f"K{row}"].number_format = "yyyy-mm-dd"
        for column in _AMOUNTS:
            sheet[f"{column}{row}"].number_format = "#,##0.00"
            sheet[f"{column}{row}"].alignment = Alignment("right", "center")
    sheet["A2"].font, sheet["A2"].alignment = Font(name="黑体", size=18), centred
    sheet["K3"].alignment = Alignment("right")
    sheet.row_dimensions[2].height = 36
    sheet.page_setup.orientation, sheet.page_setup.paperSize = "landscape", sheet.PAPERSIZE_A4
    sheet.sheet_properties.pageSetUpPr.fitToPage = True
