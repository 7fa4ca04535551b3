"""The columns that a setup workbook may have, on whichever sheet."""

from __future__ import annotations

import re
from collections.abc import Callable

from micro_projects.onboarding import cell_parsers
from micro_projects.tables import Column, Table, cell_types

_HEADINGS = """
subdistrict: 街道 镇街 街镇 乡镇 镇 街道名称 所属街道 街道办事处 街道办 办事处 乡镇街道 街道乡镇 street town
community: 社区 村居 村社 村 所在社区 所属社区 社区名称 村社区 社区村 居委会 社区居委会 行政村
grid: 网格 网格名称 所在网格 所属网格 负责网格 下辖网格 网格划分
address: 地址 办公地址 服务地址 办公地点 社区地址
code: 辖区编号 编码 代码
district: 区 区县 县区 县 行政区 区名
households: 户数
warden: 网格员 网格长 网格员姓名 网格长姓名 网格负责人
grid_count: 网格数 网格数量 网格个数
area: 辖区名称 名称 机构名称 区划名称
parent: 上级 上级辖区 上级单位 上级机构 上级名称 隶属 隶属于
category: 类别 类型 人员类别 人员类型 层级 级别 身份
name: 姓名 名字 人员 成员 工作人员 议事会成员 议事员 代表姓名 委员姓名
national_id: 证件号码 身份证号 身份证号码 公民身份号码 证件号 身份证
phone: 手机 手机号 手机号码 移动电话 电话 服务电话 联系电话 联系方式 办公电话 电话号码 mobile
role: 职务 角色 岗位 职位 系统角色 议事会职务 职责 分工 position
place: 所在单位 单位 辖区 所在辖区 任职单位 部门 机构 工作地点
seat: 席位 席位号 席次 席号 席位编号 议席
speaks_for: 代表 代表什么 席位名称 界别 代表类别 代表群体
term: 任期 任职时间 任期起止 任职期限 聘期 起止时间 起止日期 届期
from: 任期开始 任职开始 起始日期 任职起 任期起 任期自 开始日期 开始时间 起始时间 任职日期
from: 上任日期 上任时间 到任日期 到岗日期 当选日期 开始 起 start
until: 任期结束 任职结束 结束日期 任职止 任期止 任期至 结束时间 截止日期 截止时间 终止日期
until: 届满日期 届满 到期 离任日期 截止 结束 止 end
employer: 工作单位
standing: 是否常务委员 常务委员
"""  # zh only
_KINDS = {"name": cell_types.NAME, "national_id": cell_types.IDENTITY, "phone": cell_types.PHONE}
_TYPICAL = {
    "subdistrict": r"\w{1,8}(?:街道办?|街道办事处|镇|乡)",  # zh only
    "community": r"(?!.*街道)\w{1,10}(?:社区|村)",  # zh only
    "grid": r".*网格(?![员长管]).*",  # zh only
    "place": r"\w{1,20}(?:区|县|街道|办事处|镇|乡|村|局)",  # zh only
    "seat": r"第?\w{1,3}号?席.*",  # zh only
    "term": r"20[1-9]\d\D.*20\d\d.*",
}


def _build_columns() -> tuple[Column, ...]:
    names: dict[str, list[str]] = {}
    for line in _HEADINGS.strip().splitlines():
        key, _, headings = line.partition(":")
        names.setdefault(key, []).extend(headings.split())
    matchers: dict[str, Callable[[str], object]] = {
        key: re.compile(pattern).fullmatch for key, pattern in _TYPICAL.items()
    }
    matchers["role"] = lambda title: cell_parsers.role(title, "subdistrict")
    return tuple(
        Column(key, first, _KINDS.get(key, cell_types.TEXT), tuple(others), looks=matchers.get(key))
        for key, (first, *others) in names.items()
    )


COLUMNS = Table(_build_columns())
"""None is required: what a sheet lists follows from those that it has."""
AREAS = ("district", "subdistrict", "community", "grid")
