"""Realistic spreadsheets for initial setup, with titles, blank "as above" cells and totals rows."""

from __future__ import annotations

import io
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from openpyxl import Workbook

from micro_projects.demo.names import names

TERM = "2026.1.1-2028.12.31"
PLACES: Sequence[Sequence[Any]] = (
    ("青禾区民生微实事辖区一览表",),
    ("街道", "社区", "网格", "户数"),
    ("福田坊街道", "莲花社区", "第1网格", 218),
    ("", "", "第2网格", 390),
    ("", "香梅社区", "第1网格", 291),
    ("河湾街道", "柳荫社区", "第1网格", 211),
    ("合计", "", "", "=SUM(D3:D6)"),
)
OFFICES = (
    ("系统管理员", "青禾区"),
    ("区民政局审核员", "青禾区"),
    ("街道专员", "福田坊街道"),
    ("街道专员", "福田坊街道"),
    ("财务", "福田坊街道"),
    ("审计员", "福田坊街道"),
    ("社区工作者", "莲花社区"),
    ("社工", "莲花社区"),
    ("居委会主任", "莲花社区"),
    ("居务监督委员会主任", "莲花社区"),
    ("议事会召集人", "莲花社区"),
)
SEATS = 9
NOTICE = """各省、自治区、直辖市人民政府：现将2026年部分节假日安排通知如下。
一、元旦：1月1日（周四）至3日（周六）放假调休，共3天。1月4日（周日）上班。
二、春节：2月15日（农历腊月二十八、周日）至23日（农历正月初七、周一）放假调休，共9天。2月14日（周六）、2月28日（周六）上班。
三、清明节：4月4日（周六）至6日（周一）放假，共3天。
四、劳动节：5月1日（周五）至5日（周二）放假调休，共5天。5月9日（周六）上班。
五、端午节：6月19日（周五）至21日（周日）放假，共3天。
六、中秋节：9月25日（周五）至27日（周日）放假，共3天。
七、国庆节：10月1日（周四）至7日（周三）放假调休，共7天。9月20日（周日）、10月10日（周六）上班。
节假日期间，各地区、各部门要妥善安排好值班和安全、保卫等工作。"""
"""The State Council's notice for 2026, shortened."""


def make_national_id(n: int, born: str = "19800101") -> str:
    """Return a fictitious national ID number with a valid check character."""
    body = f"999999{born}{n % 1000:03d}"
    weights = (7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2)
    return body + "10X98765432"[sum(int(d) * w for d, w in zip(body, weights, strict=True)) % 11]


def staff(offices: Iterable[tuple[str, str]] = OFFICES, first: int = 0) -> list[list[Any]]:
    """Return the rows of a staff sheet for the given (job title, area) pairs."""
    rows: list[list[Any]] = [["序号", "姓名", "证件号码", "手机", "职务", "所在单位", "任期"]]
    every = [*offices]
    for n, ((title, place), name) in enumerate(
        zip(every, names(len(every), 500 + first), strict=True), first
    ):
        rows.append([n + 1, name, make_national_id(n), f"138{n:08d}", title, place, TERM])
    return rows


def council(community: str = "莲花社区", seats: int = SEATS, first: int = 100) -> list[list[Any]]:
    """Return the rows of a council members sheet, without terms."""
    rows: list[list[Any]] = [["社区", "姓名", "身份证号", "联系电话", "席位", "工作单位", "是否常务委员"]]
    for n, name in enumerate(names(seats, 600 + first)):
        phone = f"139{first + n:08d}"
        rows.append(
            [
                community,
                name,
                make_national_id(first + n),
                phone,
                f"第{n + 1}席",
                "退休",
                "是" if n < 3 else "",
            ]
        )
    return rows


def workbook(sheets: Mapping[str, Sequence[Sequence[Any]]], merged: Mapping[str, str] | None = None) -> bytes:
    """Return an XLSX file with these sheets; `merged` gives a cell range to merge per sheet."""
    book = Workbook()
    book.remove(book.worksheets[0])
    for name, rows in sheets.items():
        sheet = book.create_sheet(name)
        for row in rows:
            sheet.append([None if cell == "" else cell for cell in row])
        if merged and name in merged:
            sheet.merge_cells(merged[name])
    kept = io.BytesIO()
    book.save(kept)
    return kept.getvalue()


def office_workbook() -> bytes:
    """Return an XLSX file with areas, staff and one council."""
    sheets = {"辖区": PLACES, "工作人员": staff(), "议事会成员": council()}
    return workbook(sheets, {"辖区": "A1:D1"})


def _residents(count: int) -> list[tuple[str, str, str]]:
    """Return (name, ID number, phone) for `count` fictitious residents."""
    return [
        (name, make_national_id(300 + n, "19700303"), f"137{n:08d}")
        for n, name in enumerate(names(count, 900))
    ]


def roll(count: int = 40) -> bytes:
    """Return an XLSX resident roll with a title row and a signature line."""
    rows: list[list[Any]] = [
        ["莲花社区居民花名册"],
        ["序号", "姓名", "公民身份号码", "联系电话", "楼栋房号", "所在网格"],
    ]
    for n, (name, number, phone) in enumerate(_residents(count), 1):
        rows.append([n, name, number, phone, f"{n // 8 + 1}栋{n // 2:04d}", f"第{n % 2 + 1}网格"])
    return workbook({"花名册": [*rows, [], ["填表人：", "", "", "审核人："]]}, {"花名册": "A1:F1"})


def newcomers(count: int) -> list[dict[str, str]]:
    """Return the name, ID number and phone of the first `count` residents of `roll`."""
    return [{"name": name, "number": number, "phone": phone} for name, number, phone in _residents(count)]
