"""The demo's duty list and service list."""

from __future__ import annotations

from micro_projects.demo.founding import COMMUNITY
from micro_projects.demo.stage import Stage

DUTIES = (
    "事项 居民怎么说 责任单位 哪一级办 几个工作日 依据 哪一级协办",
    "路灯不亮 路灯、灯坏了、晚上黑 街道城市建设办公室 街道 5 城市照明管理规定",
    "垃圾没有清走 垃圾、臭、满了 社区工作站 社区 2 城市生活垃圾管理办法",
    "井盖坏了 井盖、下水道、坑 街道城市建设办公室 街道 1 城市道路管理条例 社区",
    "树枝挡路 树、树枝、挡住 街道城市建设办公室 街道 7 城市绿化条例",
    "楼道堆放杂物 楼道、杂物、电动车、充电 社区工作站 社区 3 消防法 街道",
    "夜里施工吵 噪声、吵、施工 街道综合行政执法队 街道 3 噪声污染防治法",
)  # zh only
"""The sub-district's duty list."""
SERVICES = (
    "服务 居民怎么说 哪一种 给谁 怎么办 在哪里 责任单位",
    "长者饭堂 吃饭、食堂、送餐 增益 60岁以上的居民 带身份证登记，当天就能吃 党群服务中心一楼 社区工作站",
    "量血压 血压、血糖、体检 基本 所有居民 工作日上午直接来 社区健康服务站 社区健康服务中心",
    "四点半课堂 放学、接孩子、作业 增益 小学生 学期开始时报名 党群服务中心二楼 社区工作站",
    "法律咨询 律师、打官司、合同 基本 所有居民 每周三下午直接来，或者网上提问 党群服务中心一楼 社区法律顾问",
)  # zh only
"""Lianhua's service list."""


def publish(stage: Stage) -> None:
    """Publish the demo's duty and service lists by pasting their rows."""
    subdistrict = COMMUNITY.partition("-")[0]
    stage.by("officer").submit(f"/c/{subdistrict}/duties/bring", pasted=_to_tab_separated(DUTIES))
    stage.by("worker1").submit(f"/c/{COMMUNITY}/services/bring", pasted=_to_tab_separated(SERVICES))


def _to_tab_separated(lines: tuple[str, ...]) -> str:
    """Convert space-separated lines to tab-separated text, as pasted from a spreadsheet."""
    return "\n".join("\t".join(line.split(" ")) for line in lines)
