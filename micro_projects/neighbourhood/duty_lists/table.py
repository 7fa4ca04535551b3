"""Spreadsheet formats for importing and exporting duty and service lists."""

from __future__ import annotations

import csv
from collections.abc import Iterable
from io import StringIO
from typing import Any, NamedTuple

from micro_projects.kernel.refusal import N_
from micro_projects.neighbourhood.duty_lists.rules import MOST_LINES
from micro_projects.tables import Column, Kind, Table, cell_types
from micro_projects.tables.columns import CellError
from micro_projects.tables.rows import escape_formula

LONGEST = 200
TOO_LONG = N_("“%(column)s”不得超过%(most)d个字。")
NOT_DAYS = N_("“%(column)s”须为1至60个工作日，当前填写的是“%(typed)s”。")


class Entry(NamedTuple):
    """One imported list row; a duty has no `whom`, a service no `level`."""

    name: str
    said: str = ""
    unit: str = ""
    level: str = ""
    helper: str = ""
    days: int | None = None
    ground: str = ""
    added: bool = False
    whom: str = ""
    how: str = ""
    spot: str = ""
    phone: str = ""


def _require_short_text(typed: str) -> str:
    if len(typed) > LONGEST:
        raise CellError(TOO_LONG, typed, most=LONGEST)
    return typed


def _parse_days(typed: str) -> int:
    if not typed.isascii() or not typed.isdigit() or not 1 <= int(typed) <= 60:
        raise CellError(NOT_DAYS, typed)
    return int(typed)


TEXT = cell_types.make_validated_type(_require_short_text)
_LEVEL = {
    "网格": "grid",
    "网格员": "grid",
    "社区": "worker",
    "居委会": "worker",
    "街道": "officer",
    "街道办": "officer",
    "区": "district",
    "区里": "district",
}  # zh only
LEVEL = cell_types.choice(_LEVEL)
HELPER = Kind(cell_types.choice(_LEVEL).read, "", words=cell_types.choice(_LEVEL).words)
_KEYWORDS = Column("said", "居民怎么说", TEXT, "俗称 叫法 关键词")  # zh only
_UNIT = Column("unit", "责任单位", TEXT, "承办单位 主办单位 单位 提供单位", required=True)  # zh only
_PHONE = Column("phone", "电话", cell_types.PHONE, "联系电话 咨询电话")  # zh only

DUTIES = Table(
    (
        Column("name", "事项", TEXT, "事项名称 责任事项 名称", required=True),  # zh only
        _KEYWORDS,
        _UNIT,
        Column("level", "哪一级办", LEVEL, "层级 办理层级", required=True),  # zh only
        Column(
            "days",
            "几个工作日",
            cell_types.make_validated_type(_parse_days, None),
            "时限 办理时限 工作日",
            required=True,
        ),  # zh only
        Column("ground", "依据", TEXT, "法律依据 政策依据", required=True),  # zh only
        Column("helper", "哪一级协办", HELPER, "协办 协办层级"),  # zh only
        _PHONE,
    ),
    sheets=("责任清单", "权责清单"),  # zh only
    most=MOST_LINES,
)
SERVICES = Table(
    (
        Column("name", "服务", TEXT, "服务名称 服务项目 名称", required=True),  # zh only
        _KEYWORDS,
        Column(
            "added",
            "哪一种",  # zh only
            cell_types.choice(
                {"基本": False, "基本服务": False, "增益": True, "增益性": True, "增益服务": True}, False
            ),  # zh only
            "类别 种类",  # zh only
        ),
        Column("whom", "给谁", TEXT, "服务对象 对象", required=True),  # zh only
        Column("how", "怎么办", TEXT, "办理方式 申请方式 流程", required=True),  # zh only
        Column("spot", "在哪里", TEXT, "地点 地址 服务地点", required=True),  # zh only
        _UNIT,
        _PHONE,
    ),
    sheets=("服务清单", "公共服务清单"),  # zh only
    most=MOST_LINES,
)
TABLES = {"duties": DUTIES, "services": SERVICES}


def to_csv(kind: str, entries: Iterable[Any]) -> str:
    """Return list entries as CSV text, in the format used for both publishing and import."""
    columns = TABLES[kind].columns
    text = StringIO()
    writer = csv.writer(text)
    writer.writerow([column.heading for column in columns])
    for entry in entries:
        writer.writerow([_format_cell(column, getattr(entry, column.key)) for column in columns])
    return text.getvalue()


def _format_cell(column: Column, value: Any) -> str:
    return "" if value is None else escape_formula(str(column.kind.words.get(value, value)))
