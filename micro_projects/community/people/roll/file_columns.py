"""The columns of a roll file (名册) and their accepted headings."""

from __future__ import annotations

import re
from dataclasses import replace

from micro_projects.community.people.roll.kind_columns import KIND_COLUMNS
from micro_projects.tables import Column, Table, cell_types
from micro_projects.tables.columns import normalize_heading

MOST = 200_000
"""Maximum people per file."""

_BANDS = {"18-34": "18_34", "35-49": "35_49", "50-64": "50_64", "65以上": "65_up", "65+": "65_up"}
_SEXES = {
    "女": "female",
    "女性": "female",
    "f": "female",
    "男": "male",
    "男性": "male",
    "m": "male",
    "female": "female",
    "male": "male",
}

_DWELLING = re.compile(r"(?:[栋幢楼座#]|单元|^\w{1,2}-).{0,8}?(?<!\d)\d{3,4}[室房号]?$")  # zh only
_GONE = re.compile("已故|去世|死亡|[迁搬][出走离]|注销")  # zh only

ROLL = Table(
    (
        Column("name", "姓名", cell_types.NAME, "居民姓名 名字", required=True),
        Column(
            "national_id",
            "证件号码",
            cell_types.IDENTITY,
            "身份证号 身份证号码 身份证 居民身份证号码 居民身份证号 公民身份号码 公民身份证号 证件号 证件编号",
            required=True,
            may_be_empty=True,
        ),
        Column(
            "phone",
            "电话",
            cell_types.PHONE,
            "联系电话 手机 手机号 手机号码 移动电话 电话号码 联系方式 联系手机",
        ),
        Column(
            "household",
            "户号",
            cell_types.HOUSEHOLD,
            "户 户编号 家庭编号 门牌号 门牌 房号 房屋编号 楼栋房号 房间号 室号 房间 户籍编号 户口簿号",
            looks=_DWELLING.search,
            required=True,
        ),
        Column(
            "grid",
            "网格",
            cell_types.TEXT,
            "网格编号 所属网格 所在网格 网格名称 网格号",
            looks=re.compile("网格(?![员长])").search,
        ),
        Column("age_band", "年龄段", cell_types.choice(_BANDS, without="周岁及")),
        Column("sex", "性别", cell_types.choice(_SEXES)),
    ),
    most=MOST,
    warn_about=_GONE,
)

HOME = Table(
    (
        Column("estate", "小区", cell_types.TEXT, "小区名称 所在小区 楼盘 院落"),
        Column("building", "楼栋", cell_types.TEXT, "楼栋号 楼号 栋号 栋 幢号 幢 楼幢 楼座 楼宇 楼栋名称"),
        Column("staircase", "单元", cell_types.TEXT, "单元号"),
        Column(
            "address", "住址", cell_types.TEXT, "现住址 居住地址 现居住地址 家庭住址 家庭地址 详细地址 地址"
        ),
    )
).by_key
"""Optional address columns, used only to distinguish households."""
OTHER_NAMES = "other_names"
_ONLY_BY_HEADING = re.compile("(?!)").match
_FURTHER = (
    Column("zone", "分期或片区", cell_types.TEXT, looks=_ONLY_BY_HEADING),
    Column("floor", "楼层", cell_types.TEXT, "层 层号 层数 所在楼层"),
    Column("age", "年龄", cell_types.TEXT, "出生日期 出生年月 出生年月日 生日", looks=_ONLY_BY_HEADING),
    Column(OTHER_NAMES, "同户其他人", cell_types.TEXT, looks=_ONLY_BY_HEADING),
    *(replace(column, looks=_ONLY_BY_HEADING) for column in KIND_COLUMNS.values()),
)
WITH_HOME = Table((*ROLL.columns, *HOME.values(), *_FURTHER), most=MOST, warn_about=_GONE)
_LIST_HEADINGS = {
    "name": "居民姓名 名字 业主姓名 业主 业主名称 产权人姓名 产权人 权利人 所有权人 房主 "  # zh only
    "房主姓名 客户名称 客户姓名 购房人 户主姓名 户主 户名 住户姓名 住户 居住人 承租人 "  # zh only
    "租户 联系人 Owner",  # zh only
    "household": "房间号 室号 室 房间 楼栋房号 房屋号 房屋 户室 门牌号 门牌 门号 户号 户 户别 户位 "  # zh only
    "房屋编号 房间编号 房产编号 房产 房屋名称 户编号 家庭编号 房屋地址 房屋坐落 坐落 "  # zh only
    "住址 家庭住址 现住址 居住地址 现居住地址 家庭地址 详细地址 地址 户籍编号 户口簿号 Flat Room Unit",  # zh only
    "building": "楼栋号 楼号 栋号 栋 幢号 幢 楼幢 楼座 楼宇 楼栋名称 座 座号 栋数 楼 Block",  # zh only
    "staircase": "单元号 门栋 门洞 楼门 梯号",  # zh only
}
DOORS = ("门牌号", "门牌", "房号", "房间号", "室号")
"""Headings of door numbers, which recur in every building."""
_ASKS = re.compile("[您你请几哪?]|多少")  # zh only
_ASKING = re.compile(
    r"^q?[0-9]*\.?|请(?:问|填写|输入|选择|填)?|[您你]家?|的|所在|真实|(?:居?住)?在?第?(?:几|哪一?个?)|"  # zh only
    r"(?:[是叫]|为)?(?:什么|多少)|\?"  # zh only
)
_ASKED_PARTS = {"几楼": "楼层", "号楼": "楼栋", "栋楼": "楼栋", "号房": "房号"}  # zh only


def read_heading(heading: str) -> str:
    """Return a heading normalised and, if an online form words it as a question, reduced to what it asks for."""
    name = normalize_heading(heading)
    if not _ASKS.search(name):
        return name
    return next(
        (part for word, part in _ASKED_PARTS.items() if name.rstrip("?").endswith(word)),
        _ASKING.sub("", name),
    )


def relax_id_column(table: Table) -> Table:
    """Return a roll table for a community that does not use ID numbers, where their column may be missing."""
    columns = (
        replace(column, required=False) if column.key == "national_id" else column for column in table.columns
    )
    return replace(table, columns=tuple(columns))


WITHOUT_IDS = replace(
    WITH_HOME,
    columns=tuple(
        replace(
            column,
            heading="房号" if column.key == "household" else column.heading,  # zh only
            aliases=_LIST_HEADINGS.get(column.key, column.aliases),
        )
        for column in relax_id_column(WITH_HOME).columns
    ),
)
"""The columns of a list that needs no ID numbers, under the headings that property offices use."""
