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
}
"""Longitude and latitude in millionths of a degree, by title. Community-wide proposals have none."""


def put_on_map(stage: Stage, login: str, code: str, title: str) -> None:
    """Demo step: set a proposal's map position by a simulated click.

    Does nothing if no position is scripted for its title.
    """
    if title not in POINTS:
        return
    visitor = stage.by(login)
    page = visitor.get(f"/proposals/{code}/point")
    x, y = _to_map_pixel(stage, POINTS[title])
    # what a browser sends for a click on an image input
    values = {**page.form("/point", frozenset({"width"})).values, "x": str(x), "y": str(y)}
    answer = visitor.client.post(page.path, data=values, headers={"Referer": page.url})
    if answer.status_code != 303:
        raise Stuck(f"{login} presses the map for {title}: {answer.status_code}")


def _to_map_pixel(stage: Stage, position: tuple[int, int]) -> tuple[int, int]:
    """Return a position's pixel coordinates in the phone-sized map image."""
    with stage.app.app_context():
        map_ = map_queries.in_force(place_queries.place(stage.cast.code).id)
    assert map_ is not None
    projection = map_.drawing.to
    x, y = projection.place(*position)
    return x * SIZES[0] // projection.width, y * SIZES[0] // projection.width
