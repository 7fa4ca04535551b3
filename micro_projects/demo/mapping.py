"""Map positions of the demo's proposals. The fictional map lies in the open sea."""

from __future__ import annotations

from micro_projects.community.places import map_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.demo.stage import Stage
from micro_projects.demo.visitor import Stuck
from micro_projects.proposals.locations.forms import SIZES

POINTS = {
    "三号楼前坡道加装扶手和防滑条": (114501646, 21907223),
    "小区东门到公交站补装路灯": (114511231, 21905778),
    "中心花园增设遮阳座椅": (114509198, 21901083),
    "地下车库入口加装减速带和凸面镜": (114503195, 21901264),
    "翻修整条莲花路的人行道": (114507358, 21904334),
    "楼道里的小广告清理和重新粉刷": (114504066, 21905056),
    "给电动自行车充电棚加装自动喷淋": (114507552, 21907042),
    "社区图书角增加大字书和听书机": (114505035, 21903070),
    "儿童滑梯换掉生锈的部件": (114510263, 21901354),
    "五号楼楼道加装扶手": (114503900, 21907500),
    "西门垃圾桶站加雨棚和洗手池": (114500900, 21904700),
    "修补菜市场门口的路面": (114508700, 21905000),
    "长者智能手机课": (114504500, 21902500),
    "长者食堂更新厨房设备": (114507300, 21903100),
    "篮球场加装照明灯": (114510900, 21903500),
    "河边步道翻修": (114511300, 21907200),
    "北区空地改成口袋花园": (114506400, 21907900),
    "南门公交站加建候车亭": (114505700, 21900600),
}
"""Longitude and latitude in millionths of a degree, by title. Community-wide proposals have none."""
_DEMO_POINTS = POINTS | {"为独居老人装一键呼叫器": (114503050, 21903150)}
"""The demo shows those where they are run from."""
_VISITORS_POINT = (114502000, 21905900)


def put_on_map(stage: Stage, login: str, code: str, title: str) -> None:
    """Demo step: set a proposal's map position by a simulated click.

    Does nothing if no position is scripted for its title.
    """
    points = _DEMO_POINTS if stage.app.extensions["settings"].demo else POINTS
    if title in points:
        _click_map(stage, login, code, points[title])


def pin_visitors_proposal(stage: Stage, code: str) -> None:
    """Demo step: have a worker mark a proposal whose author did not, a little apart from their last one."""
    longitude, latitude = _VISITORS_POINT
    _click_map(stage, "worker1", code, (longitude + int(code[-3:]) % 5 * 700, latitude))


def _click_map(stage: Stage, login: str, code: str, position: tuple[int, int]) -> None:
    visitor = stage.by(login)
    page = visitor.get(f"/proposals/{code}/point")
    x, y = _to_map_pixel(stage, position)
    # what a browser sends for a click on an image input
    values = {**page.form("/point", frozenset({"width"})).values, "x": str(x), "y": str(y)}
    answer = visitor.client.post(page.path, data=values, headers={"Referer": page.url})
    if answer.status_code != 303:
        raise Stuck(f"{login} presses the map for {code}: {answer.status_code}")


def _to_map_pixel(stage: Stage, position: tuple[int, int]) -> tuple[int, int]:
    """Return a position's pixel coordinates in the phone-sized map image."""
    with stage.app.app_context():
        map_ = map_queries.in_force(place_queries.place(stage.cast.code).id)
    assert map_ is not None
    projection = map_.drawing.to
    x, y = projection.place(*position)
    return x * SIZES[0] // projection.width, y * SIZES[0] // projection.width
