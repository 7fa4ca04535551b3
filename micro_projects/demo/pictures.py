"""Illustrations that stand in for photos in the demo. Equal scenes give equal files, which keeps the snapshot small."""

from __future__ import annotations

from collections.abc import Callable
from functools import cache

from micro_projects.demo import scenes
from micro_projects.demo.canvas import Canvas

Scene = Callable[[Canvas, bool], None]
SCENES: dict[str, Scene] = {
    "坡道": scenes.draw_ramp,
    "灯": scenes.draw_street_lamps,
    "呼叫器": scenes.draw_call_button,
    "课 讲座 培训 班": scenes.draw_class,
    "公交站": scenes.draw_bus_stop,
    "花园 椅": scenes.draw_garden,
    "车库": scenes.draw_garage,
    "人行道 路面": scenes.draw_pavement,
    "楼道 台阶": scenes.draw_stairs,
    "充电": scenes.draw_charging_shed,
    "图书 绘本": scenes.draw_library,
    "食堂 茶话会": scenes.draw_table,
    "滑梯": scenes.draw_slide,
    "信报箱": scenes.draw_letter_boxes,
    "河边": scenes.draw_river,
    "幼儿园": scenes.draw_kindergarten,
    "桶站": scenes.draw_bins,
    "诊 血压": scenes.draw_clinic,
    "公告栏": scenes.draw_notice_board,
}
"""By the words, any of which a title must contain; the first match counts."""
_FIRST_DOCUMENT = 90


def illustrate(title: str, moment: str = "after") -> bytes:
    """Return a JPEG of what a title is about, ``before`` the project, during its ``work`` or ``after`` it."""
    matches = (scene for keywords, scene in SCENES.items() if any(word in title for word in keywords.split()))
    return _render_scene(next(matches, scenes.draw_garden), moment)


def picture(code: str, number: int) -> bytes:
    """Return a JPEG where no title is at hand: a notice board for number 0, a document from 90, otherwise works."""
    if number >= _FIRST_DOCUMENT:
        canvas = Canvas()
        scenes.draw_document(canvas, number - _FIRST_DOCUMENT)
        return canvas.to_jpeg()
    return illustrate(code, "work") if number else illustrate("公告栏")


@cache
def _render_scene(scene: Scene, moment: str) -> bytes:
    """Draw a scene at one moment of its project."""
    canvas = Canvas()
    scene(canvas, moment == "after")
    if moment == "work":
        scenes.add_works(canvas)
    return canvas.to_jpeg()
