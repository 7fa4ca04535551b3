"""Generation of the setup workbook template."""

from __future__ import annotations

from collections.abc import Sequence
from functools import lru_cache
from typing import TYPE_CHECKING

from micro_projects.onboarding.sheets import GUIDE, LISTS
from micro_projects.tables.reproducible_output import to_xlsx_bytes

if TYPE_CHECKING:  # openpyxl is imported lazily to keep start-up fast
    from openpyxl import Workbook

NAME = "辖区和人员.xlsx"  # zh only
ROWS = 2000
"""The number of rows preformatted as text."""
_COLUMNS = {
    "places": ("subdistrict", "community", "grid", "address", "phone"),
    "staff": ("name", "national_id", "phone", "role", "place", "term"),
    "members": ("community", "name", "national_id", "phone", "seat", "speaks_for", "term"),
}
_TITLES = (
    "管理员",  # zh only
    "区专员",  # zh only
    "街道专员",  # zh only
    "财务",  # zh only
    "审计员",  # zh only
    "社区工作者",  # zh only
    "居委会主任",  # zh only
    "居务监督委员会主任",  # zh only
    "议事会召集人",  # zh only
)
_GUIDE: Sequence[tuple[str, str]] = (
    ("辖区", "一个网格一行。同一个街道、同一个社区可以只写第一行，下面空着。"),  # zh only
    ("地址、电话", "写社区服务窗口的，写在这个社区的第一行；会公开。"),  # zh only
    ("工作人员", "一个职务一行。至少要有一位“管理员”，所在单位写区的名称，例如：临江区。"),  # zh only
    ("任期", "写成 2027.1.1-2029.12.31，两天都包括在内。"),  # zh only
    ("议事会成员", "一个席位一行，席位写成“第1席”；“代表”写网格、楼栋或群体，可以空着。"),  # zh only
    ("证件号码", "用来认出同一个人，保存以后谁也看不到原文。没有的，写手机。"),  # zh only
)


@lru_cache(maxsize=1)
def template() -> bytes:
    from openpyxl import Workbook

    book = Workbook()
    guide = book.worksheets[0]
    guide.title = GUIDE
    for line in _GUIDE:
        guide.append(line)
    guide.column_dimensions["A"].width = 14
    guide.column_dimensions["B"].width = 90
    for name in _COLUMNS:
        _add_sheet(book, name)
    return to_xlsx_bytes(book)


def _add_sheet(book: Workbook, name: str) -> None:
    from openpyxl.styles import Alignment, Font, PatternFill
    from openpyxl.utils import get_column_letter
    from openpyxl.worksheet.datavalidation import DataValidation

    title, table = LISTS[name]
    sheet = book.create_sheet(title)
    sheet.freeze_panes = "A2"
    for column, key in enumerate(_COLUMNS[name], 1):
        head = sheet.cell(1, column, table.by_key[key].heading)
        head.font = Font(bold=True)
        head.fill = PatternFill("solid", fgColor="DDE6F0")
        head.alignment = Alignment(horizontal="center")
        letter = get_column_letter(column)
        sheet.column_dimensions[letter].width = 26 if key in ("national_id", "term", "address") else 18
        for row in range(2, ROWS):
            sheet.cell(row, column).number_format = "@"
        if key == "role":
            choices = DataValidation(type="list", formula1=f'"{",".join(_TITLES)}"', showErrorMessage=False)
            choices.add(f"{letter}2:{letter}{ROWS}")
            sheet.add_data_validation(choices)


def build_minimal_workbook(above: Sequence[str], grids: Sequence[str], name: str, phone: str) -> bytes:
    """Build a setup workbook from the short form.

    `above` is (district, subdistrict, community); `name` and `phone` are the administrator's.
    """
    from openpyxl import Workbook

    book = Workbook()
    places = book.create_sheet(LISTS["places"][0])
    staff = book.create_sheet(LISTS["staff"][0])
    book.remove(book.worksheets[0])
    for sheet, keys, table in (
        (places, ("district", "subdistrict", "community", "grid"), LISTS["places"][1]),
        (staff, ("name", "phone", "role", "place", "term"), LISTS["staff"][1]),
    ):
        sheet.append([table.by_key[key].heading for key in keys])
    for grid in grids or [""]:
        places.append([*above, grid])
    staff.append([name, phone, _TITLES[0], above[0], "长期"])  # zh only
    return to_xlsx_bytes(book)
